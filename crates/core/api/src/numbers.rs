//! Messages that track which phone number an account had at which time
//! (docs/explanation/cryptography.md section 15). Edges and recipients send them to vaults.

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::{Name, RecordId, ShardId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::ending::{
    Doubt, DoubtfulEnding, Ending, EndingAcceptance, EndingKind, EndingReceipt, NumberTrace,
    Successor, TraceKind, UnconfirmedEndings, WaitingEnding,
};
pub use bailiwick_envelope::numbers::{
    EndingOutcome, ExpiringNumbers, NumberEnd, NumberLink, NumberSpan, NumberTag, StoredEnd,
};
pub use bailiwick_envelope::rank::{EventTime, Rank};

/// The arguments of `Procedure::ReportEndings`, which stores up to 1,000 endings of phone numbers.
/// The reply has one [`EndingReceipt`] for each. `Procedure::KeepEndings` takes the same arguments,
/// and replies with an optional [`WaitingEnding`] for each.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReportEndings {
    /// The shard that has these subjects' records.
    pub shard: ShardId,
    /// The backend whose call led to the endings.
    pub backend: Option<Name>,
    /// The endings.
    pub endings: Vec<Ending>,
}

impl ReportEndings {
    /// Creates the arguments.
    pub fn new(shard: ShardId, backend: Option<Name>, endings: Vec<Ending>) -> Self {
        Self {
            shard,
            backend,
            endings,
        }
    }
}

/// The arguments of `Procedure::FindNumbers`, which asks whether each of up to 1,024 subjects has a
/// phone record or an ending. `Procedure::FindEndable` also says yes for every erased subject. The
/// vaults store nothing about either question.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FindNumbers {
    /// The shard that would have these subjects' records.
    pub shard: ShardId,
    /// The subjects.
    pub subjects: Vec<SubjectPseudonym>,
}

impl FindNumbers {
    /// Creates the arguments.
    pub fn new(shard: ShardId, subjects: Vec<SubjectPseudonym>) -> Self {
        Self { shard, subjects }
    }
}

/// The arguments of `Procedure::ReadNumberSpans`, which asks during which time each account had a
/// phone number. It takes up to 1,024 records that were released or found by a search. The reply
/// has one optional [`NumberSpan`] for each record. `Procedure::ReadNumberEnds` takes the same
/// arguments, and replies with a list of [`StoredEnd`] for each record.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadNumberSpans {
    /// The shard that has the records.
    pub shard: ShardId,
    /// The disclosure request in full, because partitions other than the home group do not store
    /// it.
    pub request: DisclosureRequest,
    /// Each record's position and id.
    pub records: Vec<(RecordPosition, RecordId)>,
}

/// The arguments of `Procedure::ReadNumberLinks`, which takes up to 1,024 ids. The reply has a
/// [`NumberLink`] for each that belongs to a phone record of the request's subjects in this shard.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadNumberLinks {
    /// The partition.
    pub shard: ShardId,
    /// The request in full, because only the home group stores it.
    pub request: DisclosureRequest,
    /// The records' ids.
    pub records: Vec<RecordId>,
}

impl ReadNumberLinks {
    /// Creates the arguments.
    pub fn new(shard: ShardId, request: DisclosureRequest, records: Vec<RecordId>) -> Self {
        Self {
            shard,
            request,
            records,
        }
    }
}

/// The arguments of `Procedure::ReadPartDoubts`. The reply is a list of [`DoubtfulEnding`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadPartDoubts {
    /// The partition.
    pub shard: ShardId,
    /// The request in full, because only the home group stores it.
    pub request: DisclosureRequest,
}

impl ReadPartDoubts {
    /// Creates the arguments.
    pub fn new(shard: ShardId, request: DisclosureRequest) -> Self {
        Self { shard, request }
    }
}

/// The arguments of `Procedure::CountExpiringNumbers`, which counts the phone numbers that are
/// still in use but will become unreadable when their period's keys are destroyed. The reply has
/// one [`ExpiringNumbers`] for each key period that has such numbers and is not a lasting period.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct CountExpiringNumbers {
    /// The shard whose numbers are counted.
    pub shard: ShardId,
}
