//! Pins the code that each rejection has in messages and HTTP responses. Callers depend on these
//! codes, so none may change.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_shard::CommandVersion;
use bailiwick_shard::directory::DirectoryRejection;
use bailiwick_shard::rejection::{
    BlockRejection, CaseRejection, CertificateRejection, ChangeRejection, ContinuationRejection,
    DecisionRejection, EnrolmentRejection, ErasureRejection, HoldRejection, PartitionRejection,
    Rejection, ReleaseRejection, RequestRejection, RetentionRejection, SessionRejection, TextField,
};
use bailiwick_types::{
    CertificateId, Digest, HoldId, KeyId, Name, NodeId, RejectionCode, RequestId, RequestState,
    Role, SessionId, ShardId, Slot, Timestamp,
};

const ROLE: Role = Role::Workflow;

fn name() -> Name {
    "somebody".parse().unwrap()
}

fn slot() -> Slot {
    Slot::new(1).unwrap()
}

fn shard() -> ShardId {
    ShardId::home("FR".parse().unwrap())
}

/// Checks a list of rejections, each against its expected code.
macro_rules! words {
    ($($rejection:expr => $word:literal,)+) => {
        $(check($rejection, $word);)+
    };
}

fn check(rejection: impl Into<Rejection>, word: &str) {
    let code = rejection.into().code();
    assert_eq!(code.as_str(), word);
    assert_eq!(
        RejectionCode::from(word.to_owned()),
        code,
        "{word} is known"
    );
}

#[test]
fn commands() {
    use Rejection as R;
    words! {
        R::Malformed => "malformed",
        R::NotInitialised => "not-initialised",
        R::AlreadyInitialised { shard: shard() } => "already-initialised",
        R::KeyReused => "key-reused",
        R::Frozen => "frozen",
        R::NotHome { shard: shard() } => "not-home",
        R::Text { field: TextField::Reason } => "text",
        R::Lookups { by: name(), limit: 1 } => "lookups-spent",
        R::ErasuresSpent => "erasures-spent",
    }
}

#[test]
fn enrolments() {
    use EnrolmentRejection as R;
    words! {
        R::Unknown(name()) => "enrolment-unknown",
        R::TooMany { limit: 1 } => "enrolment-too-many",
        R::PolicyVersion { current: 1, got: 1 } => "enrolment-policy-version",
        R::Seat { person: name(), seat: slot() } => "enrolment-seat",
    }
}

#[test]
fn certificates() {
    use CertificateRejection as R;
    words! {
        R::PlanMembers { role: ROLE } => "certificate-plan-members",
        R::PlanPeriods => "certificate-plan-periods",
        R::TooManyLive { limit: 1 } => "certificate-too-many-live",
        R::TooManyDrafts { limit: 1 } => "certificate-too-many-drafts",
        R::UnknownDraft(Digest([0; 32])) => "certificate-unknown-draft",
        R::NotPlanned { role: ROLE, slot: slot() } => "certificate-not-planned",
        R::OfferKeys { role: ROLE, slot: slot() } => "certificate-offer-keys",
        R::OfferedBefore { role: ROLE, slot: slot() } => "certificate-offered-before",
        R::Signature { role: ROLE, slot: slot() } => "certificate-signature",
        R::Body { reason: String::new() } => "certificate-body",
        R::UnknownCertificate(CertificateId([0; 32])) => "certificate-unknown-certificate",
        R::Roster { reason: String::new() } => "certificate-roster",
    }
}

#[test]
fn sessions() {
    use SessionRejection as R;

    words! {
        R::WrongShard { named: shard(), here: shard() } => "session-wrong-shard",
        R::OtherEdge { edge: name(), by: name() } => "session-other-edge",
        R::NotEnrolled(name()) => "session-not-enrolled",
        R::UnknownPeriod(KeyId([0; 32])) => "session-unknown-period",
        R::PeriodNotNow(KeyId([0; 32])) => "session-period-not-now",
        R::Times { stamp: Timestamp(0) } => "session-times",
        R::Header { reason: String::new() } => "session-header",
        R::Duplicate(SessionId([0; 32])) => "session-duplicate",
        R::NonceUsed => "session-nonce-used",
        R::Rate { limit: 1 } => "session-rate",
        R::Unknown(SessionId([0; 32])) => "session-unknown",
        R::NoSuchMember { role: ROLE, slot: slot() } => "session-no-such-member",
        R::Signature { role: ROLE, slot: slot() } => "session-signature",
    }
}

#[test]
fn blocks() {
    use BlockRejection as R;
    words! {
        R::Malformed { reason: String::new() } => "block-malformed",
        R::UnknownSession(SessionId([0; 32])) => "block-unknown-session",
        R::OtherEdge { edge: name(), by: name() } => "block-other-edge",
        R::NotEnrolled(name()) => "block-not-enrolled",
        R::Expired { expires_at: Timestamp(0) } => "block-expired",
        R::OutOfOrder { expected: 1, got: 1 } => "block-out-of-order",
        R::Chain => "block-chain",
        R::EdgeTime { edge_time: Timestamp(0) } => "block-edge-time",
        R::FutureMinute { index: 1 } => "block-future-minute",
        R::Root => "block-root",
        R::Signature => "block-signature",
    }
}

#[test]
fn requests() {
    use RequestRejection as R;

    words! {
        R::NotIntake(name()) => "request-not-intake",
        R::OtherPerson { entered_by: name(), by: name() } => "request-other-person",
        R::OtherJurisdiction => "request-other-jurisdiction",
        R::Generation => "request-generation",
        R::Lapsed { not_after: Timestamp(0) } => "request-lapsed",
        R::Cap { cap: 1, limit: 1 } => "request-cap",
        R::Recipient(name()) => "request-recipient",
        R::NoPolicy => "request-no-policy",
        R::Policy { policy: Digest([0; 32]) } => "request-policy",
        R::OverCap { found: 1, cap: 1 } => "request-over-cap",
        R::TooManyOpen { limit: 1 } => "request-too-many-open",
        R::Unknown(RequestId([0; 32])) => "request-unknown",
        R::State { state: RequestState::InReview } => "request-state",
        R::NotRecipient { by: name() } => "request-not-recipient",
        R::DeliveredCount { count: 1, selected: 1 } => "request-delivered-count",
        R::Copies => "request-copies",
        R::Ticket => "request-ticket",
        R::Lifetime { latest: Timestamp(0) } => "request-lifetime",
        R::Answers { limit: 1 } => "request-answers",
        R::Files => "request-files",
        R::TooManyWithReference { limit: 1 } => "request-too-many-with-reference",
        R::LaterAddress => "request-state",
    }
}

#[test]
fn decisions() {
    use DecisionRejection as R;

    words! {
        R::UnknownRequest(RequestId([0; 32])) => "decision-unknown-request",
        R::NotInReview { state: RequestState::InReview } => "decision-not-in-review",
        R::Selection => "decision-selection",
        R::Rosters => "decision-rosters",
        R::Signature => "decision-signature",
        R::NotReviewer { role: ROLE, slot: slot() } => "decision-not-reviewer",
        R::OwnRequest(name()) => "decision-own-request",
        R::SamePerson { by: name(), role: ROLE, slot: slot() } => "decision-same-person",
        R::SlotDecided { role: ROLE, slot: slot() } => "decision-slot-decided",
        R::PanelPerson(name()) => "decision-panel-person",
        R::NoOrder => "decision-no-order",
        R::Unknown => "decision-unknown",
        R::TakenBack => "decision-taken-back",
        R::Confirmation => "decision-confirmation",
    }
}

#[test]
fn releases() {
    use ReleaseRejection as R;
    words! {
        R::UnknownRequest(RequestId([0; 32])) => "release-unknown-request",
        R::NotApproved { state: RequestState::InReview } => "release-not-approved",
        R::Selection => "release-selection",
        R::Count { selected: 1, got: 1 } => "release-count",
        R::Recipient => "release-recipient",
        R::NoSuchMember { role: ROLE, slot: slot() } => "release-no-such-member",
        R::Signature { role: ROLE, slot: slot() } => "release-signature",
    }
}

#[test]
fn cases() {
    use CaseRejection as R;

    words! {
        R::NoOrder => "case-no-order",
        R::State { state: RequestState::InReview, event: String::new() } => "case-state",
        R::Turn { asked: 1, got: 1 } => "case-turn",
        R::Member { role: ROLE, slot: slot() } => "case-member",
        R::Signature(name()) => "case-signature",
        R::Person(name()) => "case-person",
        R::OwnRequest(name()) => "case-own-request",
        R::TooMany { limit: 1 } => "case-too-many",
        R::Validation => "case-validation",
        R::ObjectionLate => "case-objection-late",
        R::SeatDecided { seat: slot() } => "case-seat-decided",
        R::Selection => "case-selection",
        R::Order => "case-order",
        R::SamePerson(name()) => "case-same-person",
        R::Validator(name()) => "case-validator",
        R::NotNotified => "case-not-notified",
        R::AuthorityNotifies => "case-authority-notifies",
        R::Secret { until: Timestamp(0) } => "case-secret",
        R::SameCase => "case-same-case",
        R::Unread => "case-unread",
    }
}

#[test]
fn changes() {
    use ChangeRejection as R;
    words! {
        R::Unknown(Digest([0; 32])) => "change-unknown",
        R::Proposed(name()) => "change-proposed",
        R::SamePerson(name()) => "change-same-person",
        R::Confirmed(name()) => "change-confirmed",
        R::Expired { at: Timestamp(0) } => "change-expired",
        R::Replaced(name()) => "change-replaced",
        R::Unchanged => "change-unchanged",
        R::Entry { reason: String::new() } => "change-entry",
        R::CallBack { reason: String::new() } => "change-callback",
        R::PolicyVersion { current: 1, got: 1 } => "change-policy-version",
        R::TwoPersons => "change-two-persons",
        R::TooMany { limit: 1 } => "change-too-many",
    }
}

#[test]
fn continuations() {
    use ContinuationRejection as R;
    words! {
        R::Closed => "continuation-closed",
        R::NoCommittee => "continuation-no-committee",
        R::Other => "continuation-other",
        R::Signature { role: ROLE, slot: slot() } => "continuation-signature",
    }
}

#[test]
fn erasures() {
    use ErasureRejection as R;
    words! {
        R::UnknownPeriod(KeyId([0; 32])) => "erasure-unknown-period",
        R::NotDue { erase_by: Timestamp(0) } => "erasure-not-due",
        R::NotClosed => "erasure-not-closed",
        R::NoSuchMember { role: ROLE, slot: slot() } => "erasure-no-such-member",
        R::Signature { role: ROLE, slot: slot() } => "erasure-signature",
        R::NoIntent { role: ROLE, slot: slot() } => "erasure-no-intent",
        R::KeysRemain => "erasure-keys-remain",
        R::Held(HoldId([0; 32])) => "erasure-held",
        R::OtherRecords(HoldId([0; 32])) => "erasure-other-records",
    }
}

#[test]
fn holds() {
    use HoldRejection as R;

    words! {
        R::Unknown(HoldId([0; 32])) => "hold-unknown",
        R::NoTerms => "hold-no-terms",
        R::OtherJurisdiction => "hold-other-jurisdiction",
        R::PlacedAt => "hold-placed-at",
        R::Period { days: 1 } => "hold-period",
        R::Authority { reason: String::new() } => "hold-authority",
        R::Replayed => "hold-replayed",
        R::TooMany { limit: 1 } => "hold-too-many",
        R::Phase { phase: PreservationPhase::Active } => "hold-phase",
        R::Extensions { allowed: 1 } => "hold-extensions",
        R::Until => "hold-until",
        R::NotReviewer { role: ROLE, slot: slot() } => "hold-not-reviewer",
        R::Signature => "hold-signature",
        R::SamePerson(name()) => "hold-same-person",
        R::OtherSubjects => "hold-other-subjects",
    }
}

#[test]
fn retention() {
    use RetentionRejection as R;
    words! {
        R::NoTerms => "retention-no-terms",
        R::Partitioned => "retention-partitioned",
        R::OtherPartition => "retention-other-partition",
    }
}

#[test]
fn partitions() {
    use PartitionRejection as R;
    words! {
        R::Count { count: 1 } => "partition-count",
        R::NotFurther => "partition-not-further",
        R::Subject { index: 1 } => "partition-subject",
        R::Root { partition: 1 } => "partition-root",
        R::Part { partition: 1 } => "partition-part",
        R::Touched => "partition-touched",
        R::Whole => "partition-whole",
        R::Missing => "partition-parts-missing",
        R::Spent { partition: 1 } => "partition-spent",
        R::Search => "partition-search",
        R::Growth { present: 2, count: 1 } => "partition-count",
        R::PendingPolicy => "partition-count",
    }
}

/// Directory rejections that an operator can act on have their own codes, and the others share one.
#[test]
fn directory() {
    use DirectoryRejection as R;

    let node = NodeId(1);
    let jurisdiction = shard().jurisdiction;
    let region = name();
    let eligible = 1;
    let needed = 3;
    let newest = CommandVersion::FIRST;
    let in_force = CommandVersion::NEWEST;
    let words = [
        (R::NotInitialised, "not_initialised"),
        (R::UnknownNode(node), "unknown_node"),
        (R::NodeInUse(node), "node_in_use"),
        (R::OtherDisk(node), "other_disk"),
        (R::UnknownJurisdiction(jurisdiction), "unknown_jurisdiction"),
        (
            R::Version {
                jurisdiction,
                expected: 1,
                found: 2,
            },
            "version",
        ),
        (
            R::NodeNeeded {
                node,
                jurisdiction,
                eligible,
                needed,
            },
            "node_needed",
        ),
        (R::TooFewNodes { eligible, needed }, "too_few_nodes"),
        (R::RegionNotAllowed { node, region }, "region_not_allowed"),
        (
            R::TooOld {
                node,
                newest,
                in_force,
            },
            "too_old",
        ),
        (R::KeyReused, "directory"),
        (R::Replicas(2), "directory"),
    ];

    for (rejection, word) in words {
        assert_eq!(rejection.code().as_str(), word, "{rejection}");
    }
}
