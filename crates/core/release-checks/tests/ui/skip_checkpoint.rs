use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys, SubjectsConfirmed};

fn skip_checkpoint(
    keys: &MemberKeys,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    not_frozen: NotFrozen,
    own_reviewer: OwnReviewerApproved,
    subjects: SubjectsConfirmed,
    policy: PolicyPassed,
    selection: VerifiedSelection,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        request,
        quorum,
        not_frozen,
        own_reviewer,
        subjects,
        policy,
        selection,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
