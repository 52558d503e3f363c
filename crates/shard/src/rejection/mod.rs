//! Why a command changed nothing: data with a stable code, not an error. Each names field and reason.

/// Declares why something is rejected: each reason with its text, and with the code that programs go by. Replicas compare
/// outcomes, in which a reason has its number: new ones come last.
macro_rules! reasons {
    ($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$reason_meta:meta])* $reason:ident $(($kind:ty))? $({ $($part:ident: $part_kind:ty),+ })?
            => $code:ident,)+
    }) => {
        $(#[$meta])*
        pub enum $name {
            $(
                $(#[$reason_meta])*
                $reason $(($kind))? $({
                    $(#[doc = concat!("`", stringify!($part), "` in the text.")] $part: $part_kind,)+
                })?,
            )+
        }

        impl $name {
            /// What programs go by.
            pub fn code(&self) -> bailiwick_types::RejectionCode {
                match self {
                    $(Self::$reason { .. } => bailiwick_types::RejectionCode::$code,)+
                }
            }
        }
    };
}
pub(crate) use reasons;

mod case;
mod change;
mod continuation;
mod erasure;
mod hold;
mod partition;

use bailiwick_types::{
    CertificateId, Digest, KeyId, Name, RejectionCode as Code, RequestId, Role, SessionId, ShardId,
    Slot, Timestamp,
};
use serde::{Deserialize, Serialize};

pub use case::CaseRejection;
pub use change::ChangeRejection;
pub use continuation::ContinuationRejection;
pub use erasure::ErasureRejection;
pub(crate) use erasure::UNNAMED_HOLDS;
pub use hold::{HoldRejection, RetentionRejection};
pub use partition::PartitionRejection;

use crate::command::Unused;
use crate::view::RequestState;

/// A rejected command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    /// The bytes are no command.
    #[error("malformed command")]
    Malformed,
    /// No genesis yet.
    #[error("the shard is not initialised yet")]
    NotInitialised,
    /// A second, different genesis.
    #[error("the shard is initialised already, as {shard}")]
    AlreadyInitialised {
        /// What it is.
        shard: ShardId,
    },
    /// The key was used for another command before.
    #[error("the command's key was already used for another command")]
    KeyReused,
    /// The shard is frozen.
    #[error("the shard is frozen")]
    Frozen,
    /// The command belongs to partition 0.
    #[error("{shard} is not its jurisdiction's home shard")]
    NotHome {
        /// This shard.
        shard: ShardId,
    },
    /// A text is empty or too long.
    #[error("{field}: must have 1 to 1024 bytes")]
    Text {
        /// The field.
        field: TextField,
    },
    /// An enrolment or policy change.
    #[error(transparent)]
    Enrolment(#[from] EnrolmentRejection),
    /// A call for keys, an offer or a certificate's signature.
    #[error(transparent)]
    Certificate(#[from] CertificateRejection),
    /// A session's header or answer.
    #[error(transparent)]
    Session(#[from] SessionRejection),
    /// A block.
    #[error(transparent)]
    Block(#[from] BlockRejection),
    /// A request, its recall or delivery.
    #[error(transparent)]
    Request(#[from] RequestRejection),
    /// A decision.
    #[error(transparent)]
    Decision(#[from] DecisionRejection),
    /// A release or a member's refusal.
    #[error(transparent)]
    Release(#[from] ReleaseRejection),
    /// A command about partitions, or one that lacks what they need.
    #[error(transparent)]
    Partition(#[from] PartitionRejection),
    /// An assessment, a statement or a decision of the rights panel.
    #[error(transparent)]
    Case(#[from] CaseRejection),
    /// A change that takes two persons.
    #[error(transparent)]
    Change(#[from] ChangeRejection),
    /// A preservation.
    #[error(transparent)]
    Hold(#[from] HoldRejection),
    /// A sweep, or an erasure on request.
    #[error(transparent)]
    Retention(#[from] RetentionRejection),
    /// A command while the log waits to go on, or a member's word about how.
    #[error(transparent)]
    Continuation(#[from] ContinuationRejection),
    /// A step of a key period's end.
    #[error(transparent)]
    Erasure(#[from] ErasureRejection),
    /// A service has looked up people too often.
    #[error(
        "{by} has looked up {limit} accounts today, which is the limit: try again tomorrow (UTC)"
    )]
    Lookups {
        /// The service.
        by: Name,
        /// How many accounts it may look up in a day.
        limit: u32,
    },
}

impl Rejection {
    /// What programs go by.
    pub fn code(&self) -> Code {
        match self {
            Self::Malformed => Code::Malformed,
            Self::NotInitialised => Code::NotInitialised,
            Self::AlreadyInitialised { .. } => Code::AlreadyInitialised,
            Self::KeyReused => Code::KeyReused,
            Self::Frozen => Code::Frozen,
            Self::NotHome { .. } => Code::NotHomeShard,
            Self::Text { .. } => Code::Text,
            Self::Enrolment(rejection) => rejection.code(),
            Self::Certificate(rejection) => rejection.code(),
            Self::Session(rejection) => rejection.code(),
            Self::Block(rejection) => rejection.code(),
            Self::Request(rejection) => rejection.code(),
            Self::Decision(rejection) => rejection.code(),
            Self::Release(rejection) => rejection.code(),
            Self::Partition(rejection) => rejection.code(),
            Self::Case(rejection) => rejection.code(),
            Self::Change(rejection) => rejection.code(),
            Self::Hold(rejection) => rejection.code(),
            Self::Retention(rejection) => rejection.code(),
            Self::Continuation(rejection) => rejection.code(),
            Self::Erasure(rejection) => rejection.code(),
            Self::Lookups { .. } => Code::LookupsSpent,
        }
    }
}

/// A text field of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TextField {
    /// The log's origin.
    Origin,
    /// A reason.
    Reason,
    /// A case's name.
    Case,
}

impl std::fmt::Display for TextField {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(match self {
            Self::Origin => "origin",
            Self::Reason => "reason",
            Self::Case => "case",
        })
    }
}

reasons! {
    /// Why an enrolment, revocation or policy change is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum EnrolmentRejection {
        /// Nobody of that kind has this id.
        #[error("{0} is not enrolled")]
        Unknown(Name) => EnrolmentUnknown,
        /// Too many of this kind.
        #[error("at most {limit} can be enrolled")]
        TooMany { limit: usize } => EnrolmentTooMany,
        /// An older policy, or another one under the same version.
        #[error("policy version {got} is not higher than {current}")]
        PolicyVersion { current: u32, got: u32 } => EnrolmentPolicyVersion,
        /// Another person has the seat on the rights panel.
        #[error("seat {seat} of the rights panel belongs to {person}")]
        Seat { person: Name, seat: Slot } => EnrolmentSeat,
    }
}

reasons! {
    /// Why a call for keys, an offer or a certificate's signature is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum CertificateRejection {
        /// The plan's slots are not 1 to n, or an organisation, id or key stands twice.
        #[error("the {role} plan must name each slot from 1 to n once, and nobody twice")]
        PlanMembers { role: Role } => CertificatePlanMembers,
        /// The plan's periods are missing, too many, out of order or outside the validity.
        #[error("the plan's key periods are missing, too many, out of order or outside its validity")]
        PlanPeriods => CertificatePlanPeriods,
        /// Too many certificates are live.
        #[error(
            "at most {limit} certificates can be valid at once: wait until the oldest one's keys are destroyed, and \
             certify more days at a time"
        )]
        TooManyLive { limit: usize } => CertificateTooManyLive,
        /// Too many drafts are under way.
        #[error("at most {limit} certificates can be in preparation at once")]
        TooManyDrafts { limit: usize } => CertificateTooManyDrafts,
        /// No such draft.
        #[error("draft {0} does not exist")]
        UnknownDraft(Digest) => CertificateUnknownDraft,
        /// The plan has no such member, or names another organisation, id or key for the slot.
        #[error("the offer's member is not the one planned for {role} slot {slot}")]
        NotPlanned { role: Role, slot: Slot } => CertificateNotPlanned,
        /// Not exactly one key per period, or no reviewers.
        #[error("the offer of {role} slot {slot} needs one key per period and at least one reviewer")]
        OfferKeys { role: Role, slot: Slot } => CertificateOfferKeys,
        /// The slot offered other keys before.
        #[error("{role} slot {slot} has already offered other keys")]
        OfferedBefore { role: Role, slot: Slot } => CertificateOfferedBefore,
        /// A signature does not verify.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => CertificateSignature,
        /// The certificate that the offers give is not whole.
        #[error("the offers do not make a valid certificate: {reason}")]
        Body { reason: String } => CertificateBody,
        /// No draft has become this certificate.
        #[error("no certificate {0} is waiting for signatures")]
        UnknownCertificate(CertificateId) => CertificateUnknownCertificate,
        /// An update of a certificate's roster does not follow, or too few may sign and did.
        #[error("this change of the roster is not possible: {reason}")]
        Roster { reason: String } => CertificateRoster,
    }
}

reasons! {
    /// Why a session's header or a member's answer is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum SessionRejection {
        /// Another shard's session.
        #[error("the session is for {named}, not for {here}")]
        WrongShard { named: ShardId, here: ShardId } => SessionWrongShard,
        /// Sent under another identity than the header's.
        #[error("{by} sent a session that belongs to edge {edge}")]
        OtherEdge { edge: Name, by: Name } => SessionOtherEdge,
        /// The edge is not enrolled.
        #[error("edge {0} is not enrolled here")]
        NotEnrolled(Name) => SessionNotEnrolled,
        /// No valid certificate has this key period.
        #[error("key period {0} belongs to no valid certificate")]
        UnknownPeriod(KeyId) => SessionUnknownPeriod,
        /// The key period does not cover the log's time.
        #[error("key period {0} is not the current one")]
        PeriodNotNow(KeyId) => SessionPeriodNotNow,
        /// The header's times do not fit the log's time. Edges read that time: it stays the last word.
        #[error("the session's times do not fit the log's time {stamp}")]
        Times { stamp: Timestamp } => SessionTimes,
        /// The header's form, bounds or signature.
        #[error("the header is invalid: {reason}")]
        Header { reason: String } => SessionHeader,
        /// The session exists.
        #[error("session {0} exists already")]
        Duplicate(SessionId) => SessionDuplicate,
        /// The edge used the nonce before.
        #[error("the edge has already used this nonce")]
        NonceUsed => SessionNonceUsed,
        /// Too many sessions.
        #[error(
            "the edge has opened {limit} sessions within ten minutes, which is the limit: try \
             again later"
        )]
        Rate { limit: u32 } => SessionRate,
        /// No such session.
        #[error("session {0} does not exist")]
        Unknown(SessionId) => SessionUnknown,
        /// Who answers is no member.
        #[error("the session has no {role} slot {slot}")]
        NoSuchMember { role: Role, slot: Slot } => SessionNoSuchMember,
        /// The answer's signature does not verify.
        #[error("{role} slot {slot} did not sign this answer")]
        Signature { role: Role, slot: Slot } => SessionSignature,
    }
}

reasons! {
    /// Why a block is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum BlockRejection {
        /// The bytes are no block.
        #[error("malformed block: {reason}")]
        Malformed { reason: String } => BlockMalformed,
        /// The session was never committed here.
        #[error("session {0} does not exist")]
        UnknownSession(SessionId) => BlockUnknownSession,
        /// Sent under another identity than the session's.
        #[error("{by} sent a block that belongs to edge {edge}")]
        OtherEdge { edge: Name, by: Name } => BlockOtherEdge,
        /// The edge is not enrolled any more, or with another key.
        #[error("edge {0} is not enrolled with the session's key")]
        NotEnrolled(Name) => BlockNotEnrolled,
        /// The session has ended.
        #[error("the session expired at {expires_at}")]
        Expired { expires_at: Timestamp } => BlockExpired,
        /// Not the session's next block.
        #[error("the session's next block is {expected}, not {got}")]
        OutOfOrder { expected: u16, got: u16 } => BlockOutOfOrder,
        /// The manifest names another predecessor.
        #[error("the manifest does not continue the session's last one")]
        Chain => BlockChain,
        /// The manifest's time is before the session or its last block, or ahead of the log's time.
        #[error("the manifest's time {edge_time} does not fit the session and the cluster's time: check the edge's clock")]
        EdgeTime { edge_time: Timestamp } => BlockEdgeTime,
        /// A label's minute is in the future.
        #[error("record {index}: its time is in the future")]
        FutureMinute { index: u16 } => BlockFutureMinute,
        /// The records are not those of the manifest's root.
        #[error("the manifest's root does not match the records")]
        Root => BlockRoot,
        /// The signature does not verify.
        #[error("the edge did not sign this manifest")]
        Signature => BlockSignature,
    }
}

reasons! {
    /// Why a request, its recall or its delivery is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum RequestRejection {
        /// Who sent it is not enrolled as intake.
        #[error("{0} is not enrolled as intake")]
        NotIntake(Name) => RequestNotIntake,
        /// Another person than the request names.
        #[error("{by} sent a request entered by {entered_by}")]
        OtherPerson { entered_by: Name, by: Name } => RequestOtherPerson,
        /// Another jurisdiction's records.
        #[error("the request is for another jurisdiction's records")]
        OtherJurisdiction => RequestOtherJurisdiction,
        /// Generation 0.
        #[error("a request's generation begins at 1")]
        Generation => RequestGeneration,
        /// It has lapsed, or does at once.
        #[error("the request ends at {not_after}, which is not in the future by the log's time")]
        Lapsed { not_after: Timestamp } => RequestLapsed,
        /// The cap is 0 or too high.
        #[error("the cap of {cap} is not between 1 and {limit}")]
        Cap { cap: u32, limit: u32 } => RequestCap,
        /// The recipient is not enrolled with exactly this key and certificate.
        #[error("recipient {0} is not enrolled with this key and certificate")]
        Recipient(Name) => RequestRecipient,
        /// No policy is set.
        #[error("the jurisdiction has no policy yet: set one first")]
        NoPolicy => RequestNoPolicy,
        /// The request pins another policy.
        #[error("the request names another policy than the one in force, {policy}")]
        Policy { policy: Digest } => RequestPolicy,
        /// Not in use any more. Replicas compare outcomes, so that those after it keep their numbers.
        #[error("not in use")]
        Unused9(Unused) => Malformed,
        /// More records than the cap. Counting stops one above the highest cap.
        #[error("the scope selects {found} records, more than the cap of {cap}")]
        OverCap { found: u32, cap: u32 } => RequestOverCap,
        /// Too many requests are open.
        #[error("at most {limit} requests can be open at once")]
        TooManyOpen { limit: u32 } => RequestTooManyOpen,
        /// No such request.
        #[error("request {0} does not exist")]
        Unknown(RequestId) => RequestUnknown,
        /// The state does not allow it.
        #[error("the request is {}", state.as_str())]
        State { state: RequestState } => RequestState,
        /// Only the recipient acknowledges delivery.
        #[error("{by} is not the request's recipient")]
        NotRecipient { by: Name } => RequestNotRecipient,
        /// More records delivered than selected.
        #[error("{count} records cannot have been delivered, because the request has only {selected}")]
        DeliveredCount { count: u32, selected: u32 } => RequestDeliveredCount,
        /// The sealed copies are not one for each member of a valid certificate, in order, of the document
        /// that the request names; or they are too long.
        #[error("documents: there must be one copy of the order for each member of a valid certificate")]
        Copies => RequestCopies,
        /// The ticket is of another forum or authority.
        #[error("ticket: names another forum or authority than the request")]
        Ticket => RequestTicket,
        /// It could be released for too long.
        #[error("not_after: later than {latest}, which is a year and a day from now")]
        Lifetime { latest: Timestamp } => RequestLifetime,
        /// A recipient has made too many answers.
        #[error(
            "this recipient has made {limit} answers today, which is the limit: try again \
             tomorrow (UTC)"
        )]
        Answers { limit: u32 } => RequestAnswers,
        /// The files that came with the order are too long or too many, or out of order.
        #[error("files: at most 64, in ascending order, with 1 MiB in all and 32 MiB more in parts")]
        Files => RequestFiles,
        /// Too many requests have this authority and reference.
        #[error(
            "reference: this authority already has {limit} requests with this reference, which is \
             the limit: ask the authority for a new reference"
        )]
        TooManyWithReference { limit: usize } => RequestTooManyWithReference,
    }
}

reasons! {
    /// Why a decision is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum DecisionRejection {
        /// No such request.
        #[error("request {0} does not exist")]
        UnknownRequest(RequestId) => DecisionUnknownRequest,
        /// The request does not wait for decisions.
        #[error("the request is {}", state.as_str())]
        NotInReview { state: RequestState } => DecisionNotInReview,
        /// Another selection.
        #[error("the decision is about another selection of records than the request's")]
        Selection => DecisionSelection,
        /// Other rosters.
        #[error("the decision does not name exactly the rosters involved")]
        Rosters => DecisionRosters,
        /// The signature does not verify.
        #[error("the reviewer did not sign this decision")]
        Signature => DecisionSignature,
        /// The key is no reviewer of the slot in every certificate involved.
        #[error(
            "this key does not belong to a reviewer of {role} slot {slot} in every certificate \
             involved"
        )]
        NotReviewer { role: Role, slot: Slot } => DecisionNotReviewer,
        /// Who entered the request does not decide on it.
        #[error("{0} entered the request, so may not decide on it")]
        OwnRequest(Name) => DecisionOwnRequest,
        /// One person decides once.
        #[error("{by} has already decided for {role} slot {slot}")]
        SamePerson { by: Name, role: Role, slot: Slot } => DecisionSamePerson,
        /// The slot has decided otherwise.
        #[error("{role} slot {slot} has already decided")]
        SlotDecided { role: Role, slot: Slot } => DecisionSlotDecided,
        /// One person decides for one body.
        #[error("{0} has already decided for the rights panel")]
        PanelPerson(Name) => DecisionPanelPerson,
        /// No authority's ticket came with the request, and the policy in force judges orders.
        #[error("order: the request came without one, and the policy in force requires one")]
        NoOrder => DecisionNoOrder,
        /// There is no such decision to look at again.
        #[error(
            "decision: the slot has no such decision that was signed with a passkey; only those \
             can be taken back or confirmed"
        )]
        Unknown => DecisionUnknown,
        /// A passkey decides again as before.
        #[error(
            "the same decision, signed with this passkey, was taken back: sign it with the key \
             file"
        )]
        TakenBack => DecisionTakenBack,
        /// It cannot be confirmed like this.
        #[error("only an approval can be confirmed, and only with a key file")]
        Confirmation => DecisionConfirmation,
    }
}

reasons! {
    /// Why a release or a member's refusal is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ReleaseRejection {
        /// No such request.
        #[error("request {0} does not exist")]
        UnknownRequest(RequestId) => ReleaseUnknownRequest,
        /// Not approved, or recalled, refused or lapsed.
        #[error("the request is {}", state.as_str())]
        NotApproved { state: RequestState } => ReleaseNotApproved,
        /// Another selection.
        #[error("the release is for another selection of records than the approved one")]
        Selection => ReleaseSelection,
        /// Another number of records.
        #[error("the release is for {got} records, but the selection has {selected}")]
        Count { selected: u32, got: u32 } => ReleaseCount,
        /// Another recipient.
        #[error("the release is for another recipient than the approved one")]
        Recipient => ReleaseRecipient,
        /// The certificates involved have no such slot.
        #[error("{role} slot {slot} is not in every certificate involved")]
        NoSuchMember { role: Role, slot: Slot } => ReleaseNoSuchMember,
        /// The signature does not verify, or the peer is not the member.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => ReleaseSignature,
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::codec;

    use super::*;

    /// Replicas of two builds compare the outcomes of what they have applied.
    #[test]
    fn what_follows_an_unused_rejection_keeps_its_number() {
        let over = RequestRejection::OverCap { found: 2, cap: 1 };
        let bytes = codec::encode(&over).expect("encodes");
        assert_eq!(bytes.first_chunk(), Some(&10_u32.to_le_bytes()));
    }
}
