use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys};

fn skip_subjects(
    keys: &MemberKeys,
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    not_frozen: NotFrozen,
    own_reviewer: OwnReviewerApproved,
    policy: PolicyPassed,
    selection: VerifiedSelection,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        checkpoint,
        request,
        quorum,
        not_frozen,
        own_reviewer,
        policy,
        selection,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
