//! Messages that submit, decide, read and deliver requests for disclosure, and that look up a
//! subject's activity.

use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::order::{SealedDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_types::{
    CommandKey, Digest, Jurisdiction, Minute, Name, RequestId, ShardId, Slot, SubjectPseudonym,
    Timestamp,
};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::case::RequestView;
pub use bailiwick_envelope::evidence::LabelList;
pub use bailiwick_types::RequestState;

/// The arguments of `Procedure::SubmitRequest`, which enters a request for disclosure. The reply is
/// [`RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubmitRequest {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: DisclosureRequest,
    /// The order's ticket, which approvers require if the policy defines instruments. Approvers
    /// assess a request with a ticket before reviewers see it. A request without one goes straight
    /// to the reviewers.
    pub ticket: Option<OrderTicket>,
    /// The order's document, encrypted separately to each approver that one valid key certificate
    /// lists. Every copy carries the document digest that the request names.
    pub documents: Vec<SealedDocument>,
}

/// The arguments of `Procedure::SubmitWithFiles`, which enters a request together with its order's
/// files. The reply is [`RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SubmitWithFiles {
    /// The request, in the same form as without files.
    pub submit: SubmitRequest,
    /// The files, ascending by number.
    pub files: Vec<SealedFile>,
}

/// The arguments of `Procedure::Decide`, which submits a reviewer's decision. The reply is
/// [`RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Decide {
    /// The home shard.
    pub shard: ShardId,
    /// The signed decision.
    pub approval: Approval,
}

/// The arguments of `Procedure::LookAgain`, which submits a reviewer's second look. The reply is
/// [`RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LookAgain {
    /// The home shard.
    pub shard: ShardId,
    /// The signed outcome of the reviewer's second look at their decision.
    pub look: SecondLook,
}

/// The arguments of `Procedure::RecallRequest`, which stops all further releases for a request. The
/// reply is [`RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecallRequest {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The reason, as free text.
    pub reason: String,
}

/// The arguments of `Procedure::Freeze`, which stops or resumes all releases and writes in a
/// jurisdiction. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Freeze {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// True to freeze, and false to unfreeze.
    pub frozen: bool,
    /// The reason, as free text.
    pub reason: String,
}

/// The arguments of `Procedure::ReadRequest`, which returns a [`RequestView`]. It waits up to
/// `wait_ms` for the request's state to differ from `unless`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadRequest {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The state that the caller knows.
    pub unless: Option<RequestState>,
    /// How long to wait, at most 30,000 ms.
    pub wait_ms: u32,
}

/// The arguments of `Procedure::ListRequests`, which returns a page of requests as a
/// [`RequestList`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ListRequests {
    /// The home shard.
    pub shard: ShardId,
    /// Begin after this request.
    pub after: Option<RequestId>,
    /// The maximum number of requests to return, up to 1,000.
    pub limit: u32,
    /// Only requests that wait for decisions.
    pub open_only: bool,
}

/// The arguments of `Procedure::FindRequests`, which finds the latest requests that concern one of
/// these subjects or this order. The reply is a [`RequestList`] with the newest last.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FindRequests {
    /// The home shard.
    pub shard: ShardId,
    /// The subjects, at most 256. A pseudonym is meaningful only in its own jurisdiction.
    pub subjects: Vec<SubjectPseudonym>,
    /// The digest of an order, as in its ticket: the same in every jurisdiction.
    pub order: Option<Digest>,
}

/// The arguments of `Procedure::FindNamed`, which finds the latest requests that match an id prefix
/// or a case reference. The reply is a [`RequestList`] with the newest last. Nodes of earlier
/// releases do not support it, so with them only a full id finds a request.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FindNamed {
    /// The home shard.
    pub shard: ShardId,
    /// The first 8 or more digits of a request's id, or the case reference of its order.
    pub name: String,
}

/// A page of requests.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RequestList {
    /// The requests.
    pub requests: Vec<RequestSummary>,
    /// Whether there are more.
    pub more: bool,
}

/// A summary of one request in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestSummary {
    /// The request.
    pub id: RequestId,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The authority.
    pub authority: Name,
    /// The authority's case reference.
    pub reference: String,
    /// The request's state.
    pub state: RequestState,
    /// How many records were found.
    pub count: u32,
    /// The time at which the request lapses.
    pub not_after: Timestamp,
    /// Workflow slots that approved.
    pub workflow_approvals: Vec<Slot>,
    /// Legal-review slots that approved.
    pub legal_approvals: Vec<Slot>,
}

/// The arguments of `Procedure::AcknowledgeDelivery`, by which a recipient confirms that it opened
/// the records. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AcknowledgeDelivery {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// How many records were opened.
    pub count: u32,
}

/// The arguments of `Procedure::LogAnswer`, which a recipient calls before it writes the answer to
/// an authority. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogAnswer {
    /// The idempotency key, which lets the vault recognise a retry. An answer that is produced
    /// again needs a new key.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// SHA-256 of the file that lists the contents of the package for the authority.
    pub manifest: Digest,
}

/// The arguments of `Procedure::ListLabels`, which looks up a subject's records. The reply is a
/// [`LabelList`] that covers every UTC day that the window touches.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ListLabels {
    /// The shard.
    pub shard: ShardId,
    /// The subject.
    pub subject: SubjectPseudonym,
    /// First minute, inclusive.
    pub from: Minute,
    /// First minute after the window.
    pub to: Minute,
    /// The page size in records, up to 1,000. Pages consist of whole days: a page ends with the day
    /// on which it reaches this many records, but always covers at least two days.
    pub limit: u32,
}

/// The arguments of `Procedure::LookUp`, which is like `ListLabels` but also names a case for the
/// log. The reply is [`LabelList`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LookUp {
    /// The subject and time window whose record labels are to be listed.
    pub list: ListLabels,
    /// The caller's own reference for the case.
    pub case: String,
}

/// The arguments of `Procedure::LogLookup`, which one vault sends to another to log a lookup before
/// answering it. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogLookup {
    /// The home shard.
    pub shard: ShardId,
    /// The service that makes the lookup.
    pub by: Name,
    /// The idempotency key. The same lookup has the same key for a few minutes, so it is logged
    /// only once.
    pub key: CommandKey,
    /// The caller's reference for the case, or empty if it gave none.
    pub case: String,
}

/// The arguments of `Procedure::LookUpAccounts`, which asks whether each of an order's accounts has
/// records on the UTC days that the order's time window for that account touches. The lookup is
/// logged once for all accounts. The reply is [`FoundAccounts`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LookUpAccounts {
    /// The group that is asked.
    pub shard: ShardId,
    /// The order's whole scope, including subjects whose records are in other partitions. The home
    /// group uses it to recognise that calls to several partitions belong to the same lookup.
    pub lines: Vec<ScopeLine>,
    /// The caller's own reference for the case.
    pub case: String,
}

/// The accounts for which a group has records.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FoundAccounts {
    /// The accounts that have records, as ascending zero-based indices into the scope that the
    /// caller sent.
    pub lines: Vec<u32>,
}

/// The arguments of `Procedure::LogLookups`, which is like [`LogLookup`] but for a lookup of
/// several accounts. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogLookups {
    /// The service that looks up the accounts, and its case reference. One idempotency key covers
    /// all the accounts.
    pub look: LogLookup,
    /// The number of accounts looked up.
    pub accounts: u32,
}
