//! Leaf contents that record the order behind a request, changes to the register of authorities, to
//! policies and to preservations, and erasures that users asked for. None of them names a subject.

use bailiwick_types::{Digest, HoldId, Jurisdiction, Name, RequestId, Timestamp, worded_enum};
use serde::{Deserialize, Serialize};

use crate::ticket::OrderTicket;
use crate::{canonical_fields, canonical_serde};

/// A summary of the order behind a request. It is logged with the request, so that every verifier
/// gets the same count of orders for each authority and officer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedOrder {
    /// The request.
    pub request: RequestId,
    /// The number of distinct subjects that the request asks about, from 1 to 256.
    pub subjects: u16,
    /// The order's ticket.
    pub ticket: OrderTicket,
}

canonical_fields!(LoggedOrder as "order": request, subjects, ticket);

/// A change to one entry in the register of authorities.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorityChange {
    /// The authority.
    pub authority: Name,
    /// The digest of the authority's new entry.
    pub digest: Digest,
}

canonical_fields!(AuthorityChange as "authority": authority, digest);

/// A new policy that a second person has confirmed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChange {
    /// The jurisdiction that the policy belongs to.
    pub jurisdiction: Jurisdiction,
    /// The policy's version.
    pub version: u32,
    /// The digest of the policy file, `H("policy", file)`.
    pub digest: Digest,
    /// The time at which the waiting period after the second person's confirmation ends, and the
    /// new policy comes into force.
    pub in_force: Timestamp,
}

canonical_fields!(PolicyChange as "policy": jurisdiction, version, digest, in_force);

worded_enum! {
    /// The stage that a preservation (a request to put records on hold) has reached.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    #[repr(u8)]
    #[allow(missing_docs, reason = "docs/reference/legal-process.md explains the states")]
    pub enum PreservationPhase {
        Received = 1 => "received",
        Active = 2 => "active",
        Extended = 3 => "extended",
        Linked = 4 => "linked",
        Released = 5 => "released",
        Rejected = 6 => "rejected",
        NotAvailable = 7 => "not-available",
        Cancelled = 8 => "cancelled",
        Expired = 9 => "expired",
    }
}

impl PreservationPhase {
    /// Returns whether records are protected from deletion in this phase.
    pub fn holds(self) -> bool {
        matches!(self, Self::Active | Self::Extended | Self::Linked)
    }
}

/// The move of a preservation (a request to put records on hold) to another stage, such as active
/// or expired. It never allows a record to be decrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PreservationChange {
    /// The preservation's id, `H("holdorder", order)`.
    pub preservation: HoldId,
    /// The new phase.
    pub phase: PreservationPhase,
    /// The time at which the preservation stops protecting records.
    pub until: Timestamp,
    /// The request that the preservation is linked to, if any.
    pub request: Option<RequestId>,
}

canonical_fields!(PreservationChange as "preservation": preservation, phase, until, request);

/// The outcome of a user's request to erase their records. The receipt is salted, so its digest
/// does not identify the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SubjectErasure {
    /// The digest of the erasure's receipt.
    pub receipt: Digest,
    /// The number of records that were deleted.
    pub records: u32,
    /// Whether a hold or a retention duty prevented some records from being deleted.
    pub refused: bool,
}

canonical_fields!(SubjectErasure as "erasure": receipt, records, refused);

/// A service's statement that it entered a request or a hold for a person whom it had
/// authenticated. Only the service vouches for this. Neither the service nor the person may decide
/// on the entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnteredFor {
    /// The request's or the hold's id.
    pub entry: Digest,
    /// The person who entered it.
    pub person: Name,
    /// The service that submitted it.
    pub service: Name,
}

canonical_fields!(EnteredFor as "entered": entry, person, service);

canonical_serde!(
    EnteredFor,
    LoggedOrder,
    AuthorityChange,
    PolicyChange,
    PreservationChange,
    SubjectErasure,
);
