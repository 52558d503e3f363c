//! Phone numbers as states (docs/cryptography.md section 15): what edges and recipients ask of vaults.

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::{Minute, RecordId, ShardId, SubjectPseudonym};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::numbers::{EndingOutcome, NumberEnd, NumberSpan, NumberTag};

/// `Operation::AppendNumbers`: a block with the tags of its phone numbers; answers [`crate::session::RecordsStored`].
///
/// Vaults answer `NotFound` until all of them are upgraded. The edge then sends the block without the tags.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendNumbers {
    /// The shard.
    pub shard: ShardId,
    /// The block's wire form. Its records may have search tokens.
    pub block: Bytes,
    /// As in [`crate::session::AppendRecords`].
    pub contents: Bytes,
    /// One tag for each record, in order.
    pub numbers: Vec<NumberTag>,
}

/// `Operation::EndNumbers`: ends at most 1,000 phone numbers; answers one [`EndingOutcome`] for each.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EndNumbers {
    /// The shard that has these subjects' records.
    pub shard: ShardId,
    /// Each subject with the first minute in which it no longer had its number.
    pub endings: Vec<(SubjectPseudonym, Minute)>,
}

/// `Operation::ReadNumberSpans`: when the accounts had the numbers of at most 1,024 released or found records; answers one
/// optional [`NumberSpan`] for each.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadNumberSpans {
    /// The shard that has the records.
    pub shard: ShardId,
    /// The whole request, because only the home group stores it.
    pub request: DisclosureRequest,
    /// Each record's position and id.
    pub records: Vec<(RecordPosition, RecordId)>,
}
