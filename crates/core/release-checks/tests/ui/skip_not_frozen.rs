use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys, SubjectsConfirmed};

fn skip_not_frozen(
    keys: &MemberKeys,
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    own_reviewer: OwnReviewerApproved,
    subjects: SubjectsConfirmed,
    policy: PolicyPassed,
    selection: VerifiedSelection,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        checkpoint,
        request,
        quorum,
        own_reviewer,
        subjects,
        policy,
        selection,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
