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

/// The maximum number of sessions in one page. A header has at most 48 KiB, so a page has at most 3
/// MiB of headers. That stays below the message limit even with six holders' messages of under 2
/// KiB for each session.
pub const PAGE_SESSIONS: usize = 64;

/// The arguments of `Operation::Resupply`, which successors and holders both call. The reply is
/// [`Resupplied`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResupplyCall {
    /// The shard that has the sessions, which may be any partition.
    pub shard: ShardId,
    /// The caller's committee.
    pub role: Role,
    /// The caller's slot.
    pub slot: Slot,
    /// The step that the caller takes.
    pub step: ResupplyStep,
}

/// A successor's or a holder's step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResupplyStep {
    /// A successor asks for a page of sessions with the holders' messages. The call waits at most
    /// five seconds.
    Want(Wanted),
    /// A holder asks for a task. The call waits at most five seconds.
    Asked,
    /// A holder sends its messages for a task.
    Give {
        /// From [`ResupplyTask::task`].
        task: u64,
        /// At most one for each session of the task.
        messages: Vec<Resupply>,
    },
}

/// The sessions that a successor asks for, and the holders that it asks.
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

/// A page of old sessions, with the messages that holders have sent for them so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionPage {
    /// At most [`PAGE_SESSIONS`] with their numbers, ascending; none when there are no more.
    pub sessions: Vec<(u32, SessionHeader)>,
    /// The holders that have answered.
    pub answered: Vec<Slot>,
    /// The holders' messages.
    pub messages: Vec<Resupply>,
}

/// The sessions whose keys a holder is asked to send.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResupplyTask {
    /// Names the task in the holder's answer.
    pub task: u64,
    /// The hash of the roster update that names the successor.
    pub update: Digest,
    /// The sessions.
    pub sessions: Vec<SessionHeader>,
}
