use bailiwick_release_checks::checks::*;
use bailiwick_release_checks::{ApprovableRelease, Checks, MemberKeys, SubjectsConfirmed};

fn skip_own_reviewer(
    keys: &MemberKeys,
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    quorum: QuorumCertificate,
    not_frozen: NotFrozen,
    subjects: SubjectsConfirmed,
    policy: PolicyPassed,
    selection: VerifiedSelection,
    labels: VerifiedLabels,
) {
    let checks = Checks { //~ E0063
        checkpoint,
        request,
        quorum,
        not_frozen,
        subjects,
        policy,
        selection,
        labels,
    };
    let _ = ApprovableRelease::new(checks, keys);
}

fn main() {}
