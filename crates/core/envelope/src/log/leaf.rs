//! The leaves of the transparency log (docs/explanation/cryptography.md section 13). In public, a
//! leaf is only two salted commitments. The private commitment is opened at once to the roles that
//! take part. The report commitment is for the quarterly report.
//!
//! ```text
//! leaf       = E(report commitment, private commitment)
//! commitment = H("commit", salt, content)
//! salt       = H("salt", command salt, leaf's number within the command, "report" or "private")
//! ```

use bailiwick_types::{CertificateId, Digest, KeyId, Name, Quarter, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::approval::{Approval, RefusalCode};
use crate::assessment::Assessment;
use crate::change::{
    AuthorityChange, EnteredFor, LoggedOrder, PolicyChange, PreservationChange, SubjectErasure,
};
use crate::closing::PeriodClosed;
use crate::continuation::SignedContinuation;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::erasure::{EraseIntent, ErasureAttestation};
use crate::hold::{CapsuleStatement, HoldDecision, HoldOrder, SignedHoldDecision};
use crate::index::{PeriodIndex, Tombstones};
use crate::order_ending::OrderEnding;
use crate::panel::PanelDecision;
use crate::partition::{PARTITIONS, PartitionRoot};
use crate::refusal::SignedRefusal;
use crate::release::ReleaseIntent;
use crate::report::{Counted, LeafCommitments, ReportTuple};
use crate::roster::SignedRosterUpdate;
use crate::second_look::SecondLook;
use crate::selection::Selection;
use crate::statement::CaseStatement;
use crate::step::CaseStep;
use crate::tags::{HashTag, hash};
use crate::tally::{CarriedCases, Tally};
use crate::total::QuarterTotal;
use crate::{Field, canonical_fields, canonical_serde, nested_field};

/// Declares the kinds of leaves, each with its code, name and fields. Fields are encoded in the
/// order in which they are declared.
macro_rules! leaves {
    ($(
        $(#[$doc:meta])*
        $kind:ident = $code:literal $word:literal
            $({ $($(#[$field_doc:meta])* $field:ident: $type:ty,)+ })?
            $(($content:ident: $held:ty))?,
    )+) => {
        /// The event that a leaf records. This is the content behind its private commitment.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum LeafContent {
            $($(#[$doc])* $kind $({ $($(#[$field_doc])* $field: $type,)+ })? $(($held))?,)+
        }

        /// A leaf's kind.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "kebab-case")]
        #[repr(u8)]
        #[allow(
            missing_docs,
            reason = "each is the kind of the LeafContent variant of the same name"
        )]
        pub enum LeafKind {
            $($kind = $code,)+
        }

        impl LeafKind {
            /// Returns the kind's name, such as `erase-intent`.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $word,)+
                }
            }
        }

        impl LeafContent {
            /// Returns the kind of this content.
            pub fn kind(&self) -> LeafKind {
                match self {
                    $(Self::$kind { .. } => LeafKind::$kind,)+
                }
            }
        }

        impl Canonical for LeafContent {
            fn encode(&self, encoder: &mut Encoder) {
                encoder.u8(self.kind() as u8);
                match self {
                    $(Self::$kind { $($($field,)+)? $(0: $content,)? } => {
                        $($($field.put(encoder);)+)?
                        $($content.put(encoder);)?
                    })+
                }
            }

            fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
                let content = match decoder.u8("leaf.kind")? {
                    $($code => Self::$kind {
                        $($($field: Field::take(decoder, concat!("leaf.", stringify!($field)))?,)+)?
                        $(0: Field::take(decoder, concat!("leaf.", stringify!($content)))?,)?
                    },)+
                    _ => return Err(DecodeError::value("leaf.kind", "unknown kind")),
                };
                match content {
                    Self::Partitions { count } if !(1..=PARTITIONS).contains(&count) => {
                        Err(DecodeError::value("leaf.count", "not 1 to 64"))
                    }
                    content => Ok(content),
                }
            }
        }
    };
}

leaves! {
    /// The first leaf of a log, which names its origin.
    Genesis = 1 "genesis" {
        /// The log's origin line.
        origin: String,
    },
    /// An identity was enrolled in, or removed from, the jurisdiction.
    Enrolment = 2 "enrolment" {
        /// The hash of the enrolment's canonical form.
        digest: Digest,
    },
    /// A key certificate became valid.
    Certificate = 3 "certificate" {
        /// The certificate.
        certificate: CertificateId,
    },
    /// A request was accepted.
    Request = 4 "request" {
        /// The request.
        request: RequestId,
    },
    /// The list of records that match a request was fixed.
    Selection = 5 "selection" (selection: Selection),
    /// A reviewer decided.
    Decision = 6 "decision" (approval: Box<Approval>),
    /// A member is about to release.
    Release = 7 "release" (release: ReleaseIntent),
    /// The request was refused.
    Refusal = 8 "refusal" {
        /// The request.
        request: RequestId,
        /// The reason for the refusal.
        code: RefusalCode,
    },
    /// The request was recalled or withdrawn, so members release nothing more for it.
    Recall = 9 "recall" {
        /// The request.
        request: RequestId,
        /// The reason, as free text.
        reason: String,
        /// The identity that recalled the request.
        by: Name,
    },
    /// The recipient acknowledged what it received.
    Delivery = 10 "delivery" {
        /// The request.
        request: RequestId,
        /// The number of records that the recipient opened.
        count: u32,
    },
    /// The jurisdiction was frozen. Members release nothing until it is unfrozen.
    Freeze = 11 "freeze" {
        /// The reason, as free text.
        reason: String,
        /// The identity that froze the jurisdiction.
        by: Name,
    },
    /// The freeze is over.
    Unfreeze = 12 "unfreeze" {
        /// The identity that lifted the freeze.
        by: Name,
    },
    /// The jurisdiction's subjects are spread over several partitions. The first such leaf has the
    /// number with which it was created, and each later one raises that number.
    Partitions = 32 "partitions" {
        /// The number of partitions, up to 64. It is 1 only before the first growth of a single
        /// group.
        count: u16,
    },
    /// The size and root of another partition's log. Appears only in the home group's log.
    PartitionRoot = 33 "partition-root" (root: PartitionRoot),
    /// A block was stored. Appears only in the logs of partitions other than the home group.
    Block = 34 "block" {
        /// The hash of its manifest, which names session and block.
        manifest: Digest,
    },
    /// A partition fixed its part of a request's selection. Appears in that partition's log.
    Part = 35 "part" (part: Selection),
    /// A roster update, which comes into force 24 hours after this leaf.
    Roster = 21 "roster" (roster: Box<SignedRosterUpdate>),
    /// A member is about to destroy a period's keys.
    EraseIntent = 22 "erase-intent" (intent: EraseIntent),
    /// A member has destroyed a period's keys.
    Erased = 23 "erased" (erased: ErasureAttestation),
    /// A hold was entered. It protects records from deletion, and waits for its reviewers.
    Hold = 24 "hold" (hold: Box<HoldOrder>),
    /// A reviewer decided about a hold.
    HoldDecision = 25 "hold-decision" (hold_decision: HoldDecision),
    /// A caseworker made a statement about a case.
    Statement = 26 "statement" (statement: Box<CaseStatement>),
    /// An order was withdrawn or annulled, or a person stated that it stands after all.
    OrderEnding = 81 "order-ending" (order_ending: Box<OrderEnding>),
    /// A member opened the order and assessed the request.
    Assessment = 27 "assessment" (assessment: Assessment),
    /// A member of the rights panel decided on a request.
    Panel = 28 "panel" (panel: Box<PanelDecision>),
    /// An entry of the register of authorities changed.
    AuthorityChange = 29 "authority-change" (authority_change: AuthorityChange),
    /// A policy comes into force.
    PolicyChange = 30 "policy-change" (policy_change: PolicyChange),
    /// A preservation (a request to put records on hold) moved to another stage, such as active or
    /// expired.
    Preservation = 31 "preservation" (preservation: PreservationChange),
    /// The order behind a request. Appears only next to the request's own leaf.
    Order = 45 "order" (order: Box<LoggedOrder>),
    /// A user's request for erasure was answered.
    SubjectErasure = 46 "subject-erasure" (subject_erasure: SubjectErasure),
    /// This log continues an older log that lost cosigned leaves. Appears only as the second leaf.
    Continuation = 47 "continuation" (continuation: Box<SignedContinuation>),
    /// A service submitted a request or hold for a person. Appears only after that entry's own
    /// leaf.
    EnteredFor = 60 "entered-for" (entered_for: Box<EnteredFor>),
    /// A quarter of the public report begins, and the one before is closed.
    ReportPeriod = 48 "report-period" (quarter: Quarter),
    /// Cases that were open when the quarter began.
    Carried = 49 "carried" (carried: CarriedCases),
    /// An event of a case for the quarterly report, in the format that [`Self::CaseStep`] replaced.
    /// It is used in quarters that began before version 8 of the vaults' commands.
    Tally = 50 "tally" (tally: Box<Tally>),
    /// A case had an event that the quarterly report counts.
    CaseStep = 70 "case-step" (step: Box<CaseStep>),
    /// A total for a quarter that has ended. Appears only before the leaf that begins the next
    /// quarter.
    QuarterTotal = 71 "quarter-total" (total: Box<QuarterTotal>),
    /// A key period's keys are due for erasure. The leaf lists the live holds that have records in
    /// the period.
    PeriodClosed = 56 "period-closed" (closed: PeriodClosed),
    /// A member refused to release an approved request.
    MemberRefusal = 51 "member-refusal" (member_refusal: Box<SignedRefusal>),
    /// A key period's records were dropped, because they can no longer be opened.
    Shredded = 52 "shredded" {
        /// The period.
        kid: KeyId,
        /// The number of records that were dropped.
        records: u64,
    },
    /// A member keeps capsules of a hold's records of a closed period.
    Capsules = 57 "capsules" (capsules: CapsuleStatement),
    /// A sweep deleted those of a key period's records that were past their retention.
    Swept = 53 "swept" {
        /// The period.
        kid: KeyId,
        /// The number of records that were deleted.
        records: u64,
    },
    /// A running count and digest of the blocks that the home group has stored.
    Stored = 62 "stored" {
        /// The number of blocks stored since counting began.
        count: u64,
        /// The Merkle root over the hashes of their manifests. Before command version 18, it was
        /// the running digest `H("stored", previous digest, H("man", manifest))`.
        digest: Digest,
    },
    /// A commitment to each subject's records of one category in the home group. It is logged once
    /// no more records can be sealed in the key period.
    PeriodIndex = 63 "period-index" (index: PeriodIndex),
    /// Records listed in a period index were erased at their subject's request.
    Tombstones = 64 "tombstones" (tombstones: Tombstones),
    /// A filler leaf. It hides the amount of real activity from observers of the log's size.
    Padding = 72 "padding",
    /// A service looked up when a person was active.
    Lookup = 73 "lookup" {
        /// The service.
        by: Name,
        /// The service's own reference for the case, or empty if it gave none.
        case: String,
    },
    /// A recipient produced the answer for the authority, or produced it again.
    Answer = 74 "answer" {
        /// The request.
        request: RequestId,
        /// The recipient.
        by: Name,
        /// SHA-256 of the answer's manifest, which lists its files and has a secret salt.
        manifest: Digest,
    },
    /// A reviewer confirmed or took back a decision that was signed with a passkey.
    SecondLook = 75 "second-look" (second_look: Box<SecondLook>),
    /// A reviewer decided about a hold with a passkey.
    HoldPasskey = 80 "hold-passkey" (hold_passkey: Box<SignedHoldDecision>),
}

nested_field!(Assessment, LeafContent, QuarterTotal);

impl LeafContent {
    /// Returns the request that the leaf is about, if any.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            Self::Request { request }
            | Self::Refusal { request, .. }
            | Self::Recall { request, .. }
            | Self::Delivery { request, .. }
            | Self::Answer { request, .. } => Some(*request),
            Self::Selection(selection) | Self::Part(selection) => Some(selection.request),
            Self::Decision(approval) => Some(approval.statement.request),
            Self::Release(intent) => Some(intent.request),
            Self::Statement(statement) => Some(statement.request),
            Self::Assessment(assessment) => Some(assessment.request),
            Self::Panel(decision) => Some(decision.request),
            Self::Preservation(change) => change.request,
            Self::Order(order) => Some(order.request),
            Self::MemberRefusal(refusal) => Some(refusal.request),
            Self::SecondLook(look) => Some(look.statement.request),
            Self::Genesis { .. }
            | Self::Enrolment { .. }
            | Self::Certificate { .. }
            | Self::Freeze { .. }
            | Self::Unfreeze { .. }
            | Self::Partitions { .. }
            | Self::PartitionRoot(_)
            | Self::Block { .. }
            | Self::Roster(_)
            | Self::EraseIntent(_)
            | Self::Erased(_)
            | Self::Hold(_)
            | Self::HoldDecision(_)
            | Self::HoldPasskey(_)
            | Self::AuthorityChange(_)
            | Self::PolicyChange(_)
            | Self::SubjectErasure(_)
            | Self::Continuation(_)
            | Self::EnteredFor(_)
            | Self::ReportPeriod(_)
            | Self::Carried(_)
            | Self::Tally(_)
            | Self::CaseStep(_)
            | Self::QuarterTotal(_)
            | Self::PeriodClosed(_)
            | Self::Shredded { .. }
            | Self::Capsules(_)
            | Self::Swept { .. }
            | Self::Stored { .. }
            | Self::PeriodIndex(_)
            | Self::Tombstones(_)
            | Self::Lookup { .. }
            | Self::OrderEnding(_)
            | Self::Padding => None,
        }
    }
}

/// A leaf of the audit log in full: its content and log time, with the salts needed to recompute
/// the hashes that the public sees.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenedLeaf {
    /// The log time at which the leaf was logged.
    pub logged_at: Timestamp,
    /// The event that the leaf records.
    pub content: LeafContent,
    /// The salt of the report commitment.
    pub report_salt: Digest,
    /// The salt of the private commitment.
    pub private_salt: Digest,
}

impl OpenedLeaf {
    /// Creates a leaf, deriving its salts from the command's salt and the leaf's number within the
    /// command.
    pub fn new(
        logged_at: Timestamp,
        content: LeafContent,
        command_salt: &[u8; 32],
        number: u32,
    ) -> Self {
        let salt = |which: &str| {
            hash(HashTag::Salt, |e| {
                e.bytes(command_salt).u32(number).text(which);
            })
        };
        Self {
            logged_at,
            content,
            report_salt: salt("report"),
            private_salt: salt("private"),
        }
    }

    /// Returns the kind code of an encoded leaf if this build cannot decode its content, which a
    /// newer build may have written. Returns `None` if the content decodes or the kind cannot be
    /// read.
    pub fn unreadable_kind(leaf: &[u8]) -> Option<u8> {
        let mut leaf = Decoder::new(leaf);
        leaf.u64("leaf.logged_at").ok()?;
        let content = leaf.bytes("leaf.content").ok()?;
        let kind = Decoder::new(content).u8("leaf.kind").ok()?;
        LeafContent::from_bytes(content).is_err().then_some(kind)
    }

    /// Returns the bytes that are appended to the log: `E(report commitment, private commitment)`.
    pub fn data(&self) -> Vec<u8> {
        self.commitments().data()
    }

    /// Computes the leaf's two commitments.
    pub fn commitments(&self) -> LeafCommitments {
        LeafCommitments {
            report: self.report_tuple().commitment(&self.report_salt),
            private: hash(HashTag::Commitment, |e| {
                e.digest(&self.private_salt)
                    .u64(self.logged_at.0)
                    .list(|e| self.content.encode(e));
            }),
        }
    }

    /// Returns the part of the leaf that the quarterly report may use: its kind, its day, a
    /// refusal's code, and any counts.
    pub fn report_tuple(&self) -> ReportTuple {
        let code = match &self.content {
            LeafContent::Refusal { code, .. } => *code as u8,
            _ => 0,
        };

        ReportTuple {
            kind: self.content.kind() as u8,
            day: (self.logged_at.seconds() / 86_400) as u32,
            code,
            counted: match &self.content {
                LeafContent::ReportPeriod(quarter) => Counted::Period(*quarter),
                LeafContent::Carried(carried) => Counted::Carried(carried.clone()),
                LeafContent::Tally(tally) => Counted::Tally(tally.clone()),
                LeafContent::CaseStep(step) => Counted::Step(Box::new(step.counted.clone())),
                LeafContent::QuarterTotal(total) => Counted::Total(total.clone()),
                _ => Counted::Nothing,
            },
        }
    }
}

canonical_fields!(OpenedLeaf as "leaf": logged_at, content, report_salt, private_salt);

canonical_serde!(OpenedLeaf);
