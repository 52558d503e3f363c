//! Messages for re-supply, in which other members (the *holders*) give a slot's successor their
//! keys of old sessions. The leader only relays the messages in memory. It cannot decrypt them, and
//! neither side trusts it.
//!
//! ```text
//! successor  Want { after }  ------------------------------------>  Page: sessions, and what the holders gave
//! holder           Asked  -> Task: the same sessions  -> Give ->
//! ```

use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::resupply::Resupply;
use bailiwick_types::{Digest, KeyId, Role, ShardId, Slot};
use serde::{Deserialize, Serialize};

/// The maximum number of sessions in one page sent to a successor during re-supply. A session's
/// header has at most 48 KiB, so a page has at most 3 MiB of headers. That stays below the message
/// limit even if six approvers each add under 2 KiB of keys for each session.
pub const PAGE_SESSIONS: usize = 64;

/// The arguments of `Procedure::Resupply`. Both a successor and the approvers that re-supply it
/// with keys call this operation. The reply is [`Resupplied`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResupplyCall {
    /// The shard that has the sessions, which may be any partition.
    pub shard: ShardId,
    /// The caller's committee.
    pub role: Role,
    /// The caller's slot.
    pub slot: Slot,
    /// The caller's action in the re-supply: asking for keys, asking for work, or sending keys.
    pub step: ResupplyStep,
}

/// One action in a re-supply, taken by the successor or by an approver that sends it keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResupplyStep {
    /// A successor asks for a page of old sessions, with the keys that other approvers have sent
    /// for them. The call waits at most five seconds.
    Want(Wanted),
    /// An approver asks whether a successor is waiting for its keys of any sessions. The call waits
    /// at most five seconds.
    Asked,
    /// An approver sends the session keys that it was asked for, encrypted to the successor.
    Give {
        /// The id of the request for keys that this answers, from [`ResupplyTask::task`].
        task: u64,
        /// The keys encrypted to the successor, in at most one message for each requested session.
        messages: Vec<Resupply>,
    },
}

/// The old sessions whose keys a successor asks for, and the approvers that it asks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wanted {
    /// The hash of the roster update that names the successor.
    pub update: Digest,
    /// The key period.
    pub kid: KeyId,
    /// Return sessions whose numbers are above this. Use 0 for the first page.
    pub after: u32,
    /// The slots of the same committee that should answer.
    pub holders: Vec<Slot>,
}

/// The leader's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Resupplied {
    /// The reply to [`ResupplyStep::Want`].
    Page(SessionPage),
    /// The reply to [`ResupplyStep::Asked`], or `None` if no successor is waiting.
    Task(Option<ResupplyTask>),
    /// The reply to [`ResupplyStep::Give`].
    Taken,
}

/// A page of old sessions, with the encrypted keys that other approvers have sent the successor for
/// them so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionPage {
    /// At most [`PAGE_SESSIONS`] with their numbers, ascending; none when there are no more.
    pub sessions: Vec<(u32, SessionHeader)>,
    /// The slots of the approvers that have answered the successor's request for keys.
    pub answered: Vec<Slot>,
    /// The session keys that other approvers have encrypted to the successor.
    pub messages: Vec<Resupply>,
}

/// The old sessions whose keys an approver is asked to send to a successor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResupplyTask {
    /// The id of this request for session keys, which the approver repeats in its answer.
    pub task: u64,
    /// The hash of the roster update that names the successor.
    pub update: Digest,
    /// The sessions.
    pub sessions: Vec<SessionHeader>,
}
