//! The reasons for which a shard rejects a command. A rejection is a normal outcome with a stable
//! code, not an error. Its message names the field and the problem.

/// Declares an enum of rejection reasons, each with its message and its machine-readable code. Add
/// new variants at the end, because replicas compare encoded outcomes, which contain the variant's
/// number.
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
            /// Returns the stable, machine-readable code of this rejection.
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
mod retraction;
mod signer;

use bailiwick_types::{
    CertificateId, Digest, KeyId, Name, RejectionCode as Code, RequestId, RequestState, Role,
    SessionId, ShardId, Slot, Timestamp,
};
use serde::{Deserialize, Serialize};

pub use case::CaseRejection;
pub use change::ChangeRejection;
pub use continuation::ContinuationRejection;
pub use erasure::ErasureRejection;
pub(crate) use erasure::UNNAMED_HOLDS;
pub use hold::{HoldRejection, RetentionRejection};
pub use partition::PartitionRejection;
pub use retraction::RetractionRejection;
pub use signer::SignerRejection;

use crate::payloads::Unused;

/// The reason that a shard rejected a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Rejection {
    /// The bytes do not decode as a command.
    #[error("malformed command")]
    Malformed,
    /// The shard has not received its genesis command yet.
    #[error("the shard is not initialised yet")]
    NotInitialised,
    /// The shard was already initialised by a different genesis command.
    #[error("the shard is initialised already, as {shard}")]
    AlreadyInitialised {
        /// The id with which the shard was initialised.
        shard: ShardId,
    },
    /// The idempotency key was already used for a different command.
    #[error("the command's key was already used for another command")]
    KeyReused,
    /// The shard is frozen.
    #[error("the shard is frozen")]
    Frozen,
    /// Only the home group (partition 0) accepts this command.
    #[error("{shard} is not its jurisdiction's home shard")]
    NotHome {
        /// The shard that received the command.
        shard: ShardId,
    },
    /// A text field is empty or too long.
    #[error("{field}: must have 1 to 1024 bytes")]
    Text {
        /// The invalid field.
        field: TextField,
    },
    /// An enrolment, a revocation or a change of the policy was rejected.
    #[error(transparent)]
    Enrolment(#[from] EnrolmentRejection),
    /// A call for keys, a key offer, a certificate's signature or a roster update was rejected.
    #[error(transparent)]
    Certificate(#[from] CertificateRejection),
    /// A session's header, or an approver's answer to it, was rejected.
    #[error(transparent)]
    Session(#[from] SessionRejection),
    /// A block of records was rejected.
    #[error(transparent)]
    Block(#[from] BlockRejection),
    /// A request, its recall or its delivery was rejected.
    #[error(transparent)]
    Request(#[from] RequestRejection),
    /// A reviewer's decision was rejected.
    #[error(transparent)]
    Decision(#[from] DecisionRejection),
    /// An approver's release or refusal was rejected.
    #[error(transparent)]
    Release(#[from] ReleaseRejection),
    /// A command about partitions was rejected, or a command lacks the data that a partitioned
    /// jurisdiction needs.
    #[error(transparent)]
    Partition(#[from] PartitionRejection),
    /// An assessment, a statement or a decision of the rights panel was rejected.
    #[error(transparent)]
    Case(#[from] CaseRejection),
    /// A change that needs two people was rejected.
    #[error(transparent)]
    Change(#[from] ChangeRejection),
    /// A hold, or a decision about one, was rejected.
    #[error(transparent)]
    Hold(#[from] HoldRejection),
    /// A retention sweep, or an erasure at a subject's request, was rejected.
    #[error(transparent)]
    Retention(#[from] RetentionRejection),
    /// The audit log waits to be continued under a new origin, or an approver's signature on that
    /// continuation was rejected.
    #[error(transparent)]
    Continuation(#[from] ContinuationRejection),
    /// A step in erasing a key period was rejected.
    #[error(transparent)]
    Erasure(#[from] ErasureRejection),
    /// A service has reached its daily limit of account lookups.
    #[error(
        "{by} has looked up {limit} accounts today, which is the limit: try again tomorrow (UTC)"
    )]
    Lookups {
        /// The service's name.
        by: Name,
        /// The number of accounts that it may look up in a day.
        limit: u32,
    },
    /// The command lacks a signature or a consent that it needs.
    #[error(transparent)]
    Signer(#[from] SignerRejection),
    /// The group has reached its daily limit of erased subjects.
    #[error("today's budget for erasing accounts is used up: try again after midnight UTC")]
    ErasuresSpent,
    /// A request or a hold does not cover a pseudonym key that is in use during its windows.
    #[error(
        "scope: it does not cover the records under pseudonym key {number}: give this machine its \
         organisation's newest bundle, and try again"
    )]
    PseudonymKeyMissing {
        /// The number of the key.
        number: u16,
    },
    /// A retraction, or a decision about one, was rejected.
    #[error(transparent)]
    Retraction(#[from] RetractionRejection),
}

impl Rejection {
    /// Returns the stable, machine-readable code of this rejection.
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
            Self::ErasuresSpent => Code::ERASURES_SPENT.into(),
            Self::PseudonymKeyMissing { .. } => Code::PSEUDONYM_KEY_MISSING.into(),
            Self::Signer(rejection) => rejection.code(),
            Self::Retraction(_) => Code::RETRACTION_REFUSED.into(),
        }
    }
}

/// A text field of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TextField {
    /// The origin of the audit log.
    Origin,
    /// The free-text reason for a freeze, recall, refusal or continuation.
    Reason,
    /// The name of the case that a lookup is for.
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
    /// The reason that an enrolment, a revocation or a change of the policy is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum EnrolmentRejection {
        /// No identity of this kind is enrolled under this name.
        #[error("{0} is not enrolled")]
        Unknown(Name) => EnrolmentUnknown,
        /// The maximum number of identities of this kind is already enrolled.
        #[error("at most {limit} can be enrolled")]
        TooMany { limit: usize } => EnrolmentTooMany,
        /// The policy is older than the current one, or is a different one with the same version.
        #[error("policy version {got} is not higher than {current}")]
        PolicyVersion { current: u32, got: u32 } => EnrolmentPolicyVersion,
        /// Another person has the seat on the rights panel.
        #[error("seat {seat} of the rights panel belongs to {person}")]
        Seat { person: Name, seat: Slot } => EnrolmentSeat,
    }
}

reasons! {
    /// The reason that a call for keys, a key offer, a certificate's signature or a roster update
    /// is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum CertificateRejection {
        /// The plan's slots are not numbered 1 to n, a name or key appears twice, or an
        /// organisation is in both committees.
        #[error("the {role} plan must name each slot from 1 to n once, and nobody twice")]
        PlanMembers { role: Role } => CertificatePlanMembers,
        /// The plan's periods are missing, too many, out of order or outside the validity.
        #[error("the plan's key periods are missing, too many, out of order or outside its validity")]
        PlanPeriods => CertificatePlanPeriods,
        /// Too many certificates still have a live key period.
        #[error(
            "at most {limit} certificates can be valid at once: wait until the oldest one's keys are destroyed, and \
             certify more days at a time"
        )]
        TooManyLive { limit: usize } => CertificateTooManyLive,
        /// Too many drafts are under way.
        #[error("at most {limit} certificates can be in preparation at once")]
        TooManyDrafts { limit: usize } => CertificateTooManyDrafts,
        /// No draft has this id.
        #[error("draft {0} does not exist")]
        UnknownDraft(Digest) => CertificateUnknownDraft,
        /// The plan has no such slot, or names a different organisation, approver or key for it.
        #[error("the offer's member is not the one planned for {role} slot {slot}")]
        NotPlanned { role: Role, slot: Slot } => CertificateNotPlanned,
        /// The offer does not have exactly one key per period, or names no reviewers.
        #[error("the offer of {role} slot {slot} needs one key per period and at least one reviewer")]
        OfferKeys { role: Role, slot: Slot } => CertificateOfferKeys,
        /// The slot has already offered different keys.
        #[error("{role} slot {slot} has already offered other keys")]
        OfferedBefore { role: Role, slot: Slot } => CertificateOfferedBefore,
        /// A signature does not verify.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => CertificateSignature,
        /// The offers do not combine into a valid certificate.
        #[error("the offers do not make a valid certificate: {reason}")]
        Body { reason: String } => CertificateBody,
        /// No draft has become this certificate.
        #[error("no certificate {0} is waiting for signatures")]
        UnknownCertificate(CertificateId) => CertificateUnknownCertificate,
        /// The roster update does not follow from the current roster, or too few eligible approvers
        /// signed it.
        #[error("this change of the roster is not possible: {reason}")]
        Roster { reason: String } => CertificateRoster,
    }
}

reasons! {
    /// The reason that a session's header, or an approver's answer to it, is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum SessionRejection {
        /// The header is for another shard.
        #[error("the session is for {named}, not for {here}")]
        WrongShard { named: ShardId, here: ShardId } => SessionWrongShard,
        /// The sender is not the edge that the header names.
        #[error("{by} sent a session that belongs to edge {edge}")]
        OtherEdge { edge: Name, by: Name } => SessionOtherEdge,
        /// The edge is not enrolled.
        #[error("edge {0} is not enrolled here")]
        NotEnrolled(Name) => SessionNotEnrolled,
        /// No valid certificate has this key period.
        #[error("key period {0} belongs to no valid certificate")]
        UnknownPeriod(KeyId) => SessionUnknownPeriod,
        /// The key period does not cover the current log time.
        #[error("key period {0} is not the current one")]
        PeriodNotNow(KeyId) => SessionPeriodNotNow,
        /// The header's times do not match the log time. Edges of release 05093598 parse the log
        /// time from this message, so it must remain the message's last word.
        #[error("the session's times do not fit the log's time {stamp}")]
        Times { stamp: Timestamp } => SessionTimes,
        /// The header is malformed, exceeds a limit or has an invalid signature.
        #[error("the header is invalid: {reason}")]
        Header { reason: String } => SessionHeader,
        /// A session with this id already exists.
        #[error("session {0} exists already")]
        Duplicate(SessionId) => SessionDuplicate,
        /// The edge used the nonce before.
        #[error("the edge has already used this nonce")]
        NonceUsed => SessionNonceUsed,
        /// The edge has opened too many sessions recently.
        #[error(
            "the edge has opened {limit} sessions within ten minutes, which is the limit: try \
             again later"
        )]
        Rate { limit: u32 } => SessionRate,
        /// No session has this id.
        #[error("session {0} does not exist")]
        Unknown(SessionId) => SessionUnknown,
        /// The session's certificate has no approver in this slot.
        #[error("the session has no {role} slot {slot}")]
        NoSuchMember { role: Role, slot: Slot } => SessionNoSuchMember,
        /// The answer's signature does not verify.
        #[error("{role} slot {slot} did not sign this answer")]
        Signature { role: Role, slot: Slot } => SessionSignature,
    }
}

reasons! {
    /// The reason that a block of records is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum BlockRejection {
        /// The bytes do not decode as a block.
        #[error("malformed block: {reason}")]
        Malformed { reason: String } => BlockMalformed,
        /// The block's session was never opened in this shard.
        #[error("session {0} does not exist")]
        UnknownSession(SessionId) => BlockUnknownSession,
        /// The sender is not the edge that opened the session.
        #[error("{by} sent a block that belongs to edge {edge}")]
        OtherEdge { edge: Name, by: Name } => BlockOtherEdge,
        /// The edge is no longer enrolled, or is now enrolled with a different key.
        #[error("edge {0} is not enrolled with the session's key")]
        NotEnrolled(Name) => BlockNotEnrolled,
        /// The session has ended.
        #[error("the session expired at {expires_at}")]
        Expired { expires_at: Timestamp } => BlockExpired,
        /// The block is not the next one in its session.
        #[error("the session's next block is {expected}, not {got}")]
        OutOfOrder { expected: u16, got: u16 } => BlockOutOfOrder,
        /// The manifest does not name the hash of the session's previous manifest.
        #[error("the manifest does not continue the session's last one")]
        Chain => BlockChain,
        /// The manifest's time is before the session's start or its previous block, or is ahead of
        /// the log time.
        #[error("the manifest's time {edge_time} does not fit the session and the cluster's time: check the edge's clock")]
        EdgeTime { edge_time: Timestamp } => BlockEdgeTime,
        /// A record's minute is in the future.
        #[error("record {index}: its time is in the future")]
        FutureMinute { index: u16 } => BlockFutureMinute,
        /// The records do not match the Merkle root in the manifest.
        #[error("the manifest's root does not match the records")]
        Root => BlockRoot,
        /// The edge's signature on the manifest does not verify.
        #[error("the edge did not sign this manifest")]
        Signature => BlockSignature,
    }
}

reasons! {
    /// The reason that a request, its recall or its delivery is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum RequestRejection {
        /// The sender is not enrolled as an intake service.
        #[error("{0} is not enrolled as intake")]
        NotIntake(Name) => RequestNotIntake,
        /// The sender may not act for the person or service that the request names.
        #[error("{by} sent a request entered by {entered_by}")]
        OtherPerson { entered_by: Name, by: Name } => RequestOtherPerson,
        /// The request is for another jurisdiction's records.
        #[error("the request is for another jurisdiction's records")]
        OtherJurisdiction => RequestOtherJurisdiction,
        /// The request's generation is 0, but generations start at 1.
        #[error("a request's generation begins at 1")]
        Generation => RequestGeneration,
        /// The request's end is not in the future, so it would lapse at once.
        #[error("the request ends at {not_after}, which is not in the future by the log's time")]
        Lapsed { not_after: Timestamp } => RequestLapsed,
        /// The request's cap on the number of records is 0 or too high.
        #[error("the cap of {cap} is not between 1 and {limit}")]
        Cap { cap: u32, limit: u32 } => RequestCap,
        /// The recipient is not enrolled with exactly this key and certificate.
        #[error("recipient {0} is not enrolled with this key and certificate")]
        Recipient(Name) => RequestRecipient,
        /// The jurisdiction has no policy yet.
        #[error("the jurisdiction has no policy yet: set one first")]
        NoPolicy => RequestNoPolicy,
        /// The request names a policy other than the one in force.
        #[error("the request names another policy than the one in force, {policy}")]
        Policy { policy: Digest } => RequestPolicy,
        /// A variant that is no longer used. It stays so that later variants keep their numbers,
        /// which replicas compare.
        #[error("not in use")]
        Unused9(Unused) => Malformed,
        /// The scope matches more records than the request's cap. Counting stops at one above the
        /// highest possible cap.
        #[error("the scope selects {found} records, more than the cap of {cap}")]
        OverCap { found: u32, cap: u32 } => RequestOverCap,
        /// Too many requests are open.
        #[error("at most {limit} requests can be open at once")]
        TooManyOpen { limit: u32 } => RequestTooManyOpen,
        /// No request has this id.
        #[error("request {0} does not exist")]
        Unknown(RequestId) => RequestUnknown,
        /// The action is not possible in the request's current state.
        #[error("the request is {}", state.as_str())]
        State { state: RequestState } => RequestState,
        /// Only the request's recipient may acknowledge its delivery or log an answer.
        #[error("{by} is not the request's recipient")]
        NotRecipient { by: Name } => RequestNotRecipient,
        /// The recipient reports more records than the selection has.
        #[error("{count} records cannot have been delivered, because the request has only {selected}")]
        DeliveredCount { count: u32, selected: u32 } => RequestDeliveredCount,
        /// The encrypted copies of the order are too long, or are not exactly one copy of the
        /// request's document for each approver of a valid certificate, in order.
        #[error("documents: there must be one copy of the order for each member of a valid certificate")]
        Copies => RequestCopies,
        /// The ticket names a different forum or authority than the request.
        #[error("ticket: names another forum or authority than the request")]
        Ticket => RequestTicket,
        /// The request's end is too far in the future.
        #[error("not_after: later than {latest}, which is a year and a day from now")]
        Lifetime { latest: Timestamp } => RequestLifetime,
        /// The recipient has reached its daily limit of answers.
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
        /// A request for the last address would select a second minute.
        #[error("scope: an account has a later address than the request begins with: enter the order again")]
        LaterAddress => RequestState,
    }
}

reasons! {
    /// The reason that a reviewer's decision is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum DecisionRejection {
        /// No request has this id.
        #[error("request {0} does not exist")]
        UnknownRequest(RequestId) => DecisionUnknownRequest,
        /// The request's current state does not accept this decision.
        #[error("the request is {}", state.as_str())]
        NotInReview { state: RequestState } => DecisionNotInReview,
        /// The decision names a selection other than the request's.
        #[error("the decision is about another selection of records than the request's")]
        Selection => DecisionSelection,
        /// The decision names rosters other than those of the request's certificates.
        #[error("the decision does not name exactly the rosters involved")]
        Rosters => DecisionRosters,
        /// The reviewer's signature does not verify.
        #[error("the reviewer did not sign this decision")]
        Signature => DecisionSignature,
        /// The key does not belong to a reviewer of this slot in every certificate involved.
        #[error(
            "this key does not belong to a reviewer of {role} slot {slot} in every certificate \
             involved; a new reviewer can decide on older records only if the request was entered \
             at least a day after a key certificate named them"
        )]
        NotReviewer { role: Role, slot: Slot } => DecisionNotReviewer,
        /// The person who entered a request may not decide on it.
        #[error("{0} entered the request, so may not decide on it")]
        OwnRequest(Name) => DecisionOwnRequest,
        /// The person has already decided on this request for another slot.
        #[error("{by} has already decided for {role} slot {slot}")]
        SamePerson { by: Name, role: Role, slot: Slot } => DecisionSamePerson,
        /// The slot has already made a different decision.
        #[error("{role} slot {slot} has already decided")]
        SlotDecided { role: Role, slot: Slot } => DecisionSlotDecided,
        /// The person has already decided on this request for the rights panel.
        #[error("{0} has already decided for the rights panel")]
        PanelPerson(Name) => DecisionPanelPerson,
        /// The request has no ticket from an authority, and the policy in force requires one.
        #[error("order: the request came without one, and the policy in force requires one")]
        NoOrder => DecisionNoOrder,
        /// The second look does not refer to a current decision that was signed with a passkey.
        #[error(
            "decision: the slot has no such decision that was signed with a passkey; only those \
             can be taken back or confirmed"
        )]
        Unknown => DecisionUnknown,
        /// The same passkey repeats a decision that was taken back.
        #[error(
            "the same decision, signed with this passkey, was taken back: sign it with the key \
             file"
        )]
        TakenBack => DecisionTakenBack,
        /// A second look can confirm only an approval, and must be signed with a key file to do so.
        #[error("only an approval can be confirmed, and only with a key file")]
        Confirmation => DecisionConfirmation,
    }
}

reasons! {
    /// The reason that an approver's release or refusal is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ReleaseRejection {
        /// No request has this id.
        #[error("request {0} does not exist")]
        UnknownRequest(RequestId) => ReleaseUnknownRequest,
        /// The request is not approved yet, or was recalled or refused, or has lapsed.
        #[error("the request is {}", state.as_str())]
        NotApproved { state: RequestState } => ReleaseNotApproved,
        /// The release names a selection other than the approved one.
        #[error("the release is for another selection of records than the approved one")]
        Selection => ReleaseSelection,
        /// The release's number of records differs from the selection's.
        #[error("the release is for {got} records, but the selection has {selected}")]
        Count { selected: u32, got: u32 } => ReleaseCount,
        /// The release names a recipient other than the request's.
        #[error("the release is for another recipient than the approved one")]
        Recipient => ReleaseRecipient,
        /// This slot is missing or vacant in one of the certificates involved.
        #[error("{role} slot {slot} is not in every certificate involved")]
        NoSuchMember { role: Role, slot: Slot } => ReleaseNoSuchMember,
        /// The signature does not verify, or the sender of an unsigned refusal is not the approver.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => ReleaseSignature,
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::codec;

    use super::*;

    /// The variant numbers must be stable, because replicas of different builds compare their
    /// encoded outcomes.
    #[test]
    fn variants_after_an_unused_rejection_keep_their_numbers() {
        let over = RequestRejection::OverCap { found: 2, cap: 1 };
        let bytes = codec::encode(&over).expect("encodes");
        assert_eq!(bytes.first_chunk(), Some(&10_u32.to_le_bytes()));
    }
}
