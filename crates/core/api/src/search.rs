//! The message with which the recipient of a search finds the records that contain a phone number
//! or an IP address (docs/explanation/cryptography.md section 14). The edges' messages for search
//! are in [`crate::session`].

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::{RequestId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::evidence::{FoundRecords, RecordOfToken};

pub use crate::session::{ReadSearchSupport, SearchSupport};

/// A search and its tokens. For an IP address, they find only records from the minutes that the
/// request covers.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FindRecords {
    /// The group that has the sessions.
    pub shard: ShardId,
    /// The id of the search request.
    pub request: RequestId,
    /// The search tokens, which are the keyed hashes by which records with a given number or
    /// address are found. Each comes with the index of the entry for which it was computed, within
    /// this group's part of the selection.
    pub tokens: Vec<(u32, [u8; 16])>,
}

/// The arguments of `Procedure::FindRecordPage`, which returns the records that have some search
/// tokens as [`FoundRecords`]. It can continue a reply that was cut short.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FindRecordPage {
    /// The search and its tokens.
    pub find: FindRecords,
    /// The number of matching records to leave out, because earlier pages had them.
    pub skip: u32,
}

impl FindRecordPage {
    /// Asks for the matching records after the first `skip`.
    pub fn new(find: FindRecords, skip: u32) -> Self {
        Self { find, skip }
    }
}

/// The arguments of `Procedure::ReadPartGaps`, with which the home group's leader asks a partition
/// which of its records a search cannot cover.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadPartGaps {
    /// The partition.
    pub shard: ShardId,
    /// The search.
    pub request: DisclosureRequest,
}

impl ReadPartGaps {
    /// Asks about this search in this partition.
    pub fn new(shard: ShardId, request: DisclosureRequest) -> Self {
        Self { shard, request }
    }
}
