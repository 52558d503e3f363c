//! The limits and the answer of `POST /v1/ingest`, the edge's route for log shippers. Its HTTP
//! status alone tells a caller whether to send the records again.

use serde::{Deserialize, Serialize};

use crate::edge::FieldError;
use crate::schema::shapes;

/// The maximum size of the HTTP body of `POST /v1/ingest`. It exceeds the default batch sizes of
/// common log-forwarding tools, because they drop a batch that is refused as too large.
pub const INGEST_BODY_BYTES: usize = 16 << 20;
/// The maximum number of records in one call. A valid record has at least 60 bytes, so only a body
/// of invalid ones can reach it.
pub const INGEST_RECORDS: usize = INGEST_BODY_BYTES / 60;
/// The maximum number of refused records that an answer describes.
pub const LISTED_REFUSALS: usize = 100;

shapes! {
    /// The outcome of a call after which no record has to be sent again.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct Ingested {
        /// The number of records that this call stored.
        pub stored: u32,
        /// The number of records that were stored before.
        pub duplicate: u32,
        /// The number of invalid records. Sending them again would not help.
        pub refused: u32,
        /// The first 100 invalid records.
        pub refusals: Vec<RefusedRecord>,
    }

    /// An invalid record of a call.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct RefusedRecord {
        /// The record's position in the call, from 1. Empty lines do not count.
        pub record: u32,
        /// The reason that the record was refused.
        pub error: FieldError,
    }
}

impl Ingested {
    /// Counts the call's next record as refused.
    pub fn refuse(&mut self, error: FieldError) {
        self.refused += 1;
        if self.refusals.len() < LISTED_REFUSALS {
            let record = self.stored + self.duplicate + self.refused;
            self.refusals.push(RefusedRecord { record, error });
        }
    }
}
