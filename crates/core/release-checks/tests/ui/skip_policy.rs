use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys, SubjectsConfirmed};

fn skip_policy(
    keys: &MemberKeys,
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    not_frozen: NotFrozen,
    own_reviewer: OwnReviewerApproved,
    subjects: SubjectsConfirmed,
    selection: VerifiedSelection,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        checkpoint,
        request,
        quorum,
        not_frozen,
        own_reviewer,
        subjects,
        selection,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
