use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys, SubjectsConfirmed};

fn skip_selection(
    keys: &MemberKeys,
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    not_frozen: NotFrozen,
    own_reviewer: OwnReviewerApproved,
    subjects: SubjectsConfirmed,
    policy: PolicyPassed,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        checkpoint,
        request,
        quorum,
        not_frozen,
        own_reviewer,
        subjects,
        policy,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
