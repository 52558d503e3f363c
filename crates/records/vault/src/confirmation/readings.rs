//! The reads that a second voter repeats on its own replica before the leader uses their result.
//!
//! Voters compare hashes of the encoded results, so a release must not change what a reading
//! returns for the same rows. It adds a new reading instead.

use std::ops::Range;

use bailiwick_api::confirmations::{ConfirmationPage, LookUpConfirmations, TRACES_PER_SUBJECT};
use bailiwick_api::numbers::{ReadNumberLinks, ReadNumberSpans, ReadPartDoubts};
use bailiwick_api::request::ListLabels;
use bailiwick_api::search::{FindRecordPage, ReadPartGaps};
use bailiwick_envelope::ending::DoubtfulEnding;
use bailiwick_envelope::evidence::{FoundRecords, LabelList};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::numbers::{NumberLink, NumberSpan, StoredEnd};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::search::{SearchGap, SearchToken};
use bailiwick_envelope::sha256;
use bailiwick_shard::query;
use bailiwick_tlog::Hash;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Minute, RequestId, RequestState, SelectionId, Timestamp, codec};
use serde::{Deserialize, Serialize};

use crate::queries::MAX_LIST_ROWS;

/// A read whose result depends only on a replica's rows.
pub(crate) trait Reading: Clone + Into<AnyReading> + Send + Sync + 'static {
    /// The result.
    type Output: Serialize + Send + 'static;

    /// Reads a replica.
    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError>;

    /// Reads a replica, and also returns the hash by which voters compare the result.
    fn read_with_digest(
        &self,
        store: &dyn ReadStore,
    ) -> Result<(Self::Output, Digest), StoreError> {
        let output = self.read(store)?;
        let bytes = codec::encode_file(&output).map_err(|error| StoreError(error.to_string()))?;
        Ok((output, sha256(&bytes)))
    }
}

/// Declares [`AnyReading`] with one variant for each type of reading.
macro_rules! readings {
    ($($reading:ident),* $(,)?) => {
        /// A reading as it is sent to another voter.
        #[derive(Serialize, Deserialize)]
        pub(crate) enum AnyReading {
            $($reading(Box<$reading>),)*
        }

        impl AnyReading {
            /// Returns the hash of the reading's result on this replica.
            pub(super) fn digest(&self, store: &dyn ReadStore) -> Result<Digest, StoreError> {
                match self {
                    $(Self::$reading(reading) => Ok(reading.read_with_digest(store)?.1),)*
                }
            }
        }

        $(impl From<$reading> for AnyReading {
            fn from(reading: $reading) -> Self {
                Self::$reading(Box::new(reading))
            }
        })*
    };
}

// The position in this list is the code on the wire, so add new readings at the end.
readings![
    LogRange,
    Selections,
    Part,
    ListLabels,
    LinesWithRecords,
    FindRecordPage,
    SearchGaps,
    ReadNumberSpans,
    ReadPartGaps,
    LookUpConfirmations,
    ReadPartDoubts,
    NumberEnds,
    ReadNumberLinks,
    LastAddresses,
];

/// Reads some leaves of the audit log, and the root hash of the log that ends with them. The result
/// is `None` if the log is shorter.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct LogRange(pub(crate) Range<u64>);

impl Reading for LogRange {
    type Output = Option<(Vec<OpenedLeaf>, Hash)>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        let Range { start, end } = self.0;
        let Some(root) = query::log_root(store, end)? else {
            return Ok(None);
        };
        let leaves = query::leaves(store, start, end.saturating_sub(start) as usize)?;
        Ok(Some((leaves, root)))
    }
}

/// Reads each request's selection, and whether the request has ended as `no-data`.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Selections {
    pub(crate) requests: Vec<RequestId>,
    /// The leader's time, so that all voters judge deadlines alike.
    pub(crate) now: Timestamp,
}

impl Reading for Selections {
    type Output = Vec<(Option<SelectionId>, bool)>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        self.requests
            .iter()
            .map(|id| {
                let state = query::request_state(store, *id, self.now)?;
                let selection = query::frozen_selection(store, *id)?;
                Ok((selection, state == Some(RequestState::NoData)))
            })
            .collect()
    }
}

/// Reads the id of the part that one partition contributes to a request's selection.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Part(pub(crate) RequestId);

impl Reading for Part {
    type Output = Option<SelectionId>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        Ok(query::frozen_part(store, self.0)?.map(|part| part.selection.id()))
    }
}

impl Reading for ListLabels {
    type Output = LabelList;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        let limit = self.limit.min(MAX_LIST_ROWS) as usize;
        query::labels(store, self.subject, self.from, self.to, limit)
    }
}

/// Reads which lines of a scope have records.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct LinesWithRecords(pub(crate) Vec<ScopeLine>);

impl Reading for LinesWithRecords {
    type Output = Vec<u32>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::lines_with_records(store, &self.0)
    }
}

/// Reads the last minute with an IP record in each line of a scope.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct LastAddresses(pub(crate) Vec<ScopeLine>);

impl Reading for LastAddresses {
    type Output = Vec<Option<Minute>>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        self.0
            .iter()
            .map(|line| query::last_address(store, line))
            .collect()
    }
}

impl Reading for LookUpConfirmations {
    type Output = ConfirmationPage;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        let evidence = query::confirmations(store, self.shard, &self.subjects, self.after)?;
        let all = if self.wants_traces {
            query::number_traces(store, &self.subjects)?
        } else if self.after.is_none() {
            query::unnamed_endings(store, &self.subjects)?
        } else {
            Vec::new()
        };
        let traces = all
            .chunk_by(|a, b| a.subject == b.subject)
            .flat_map(|of_subject| of_subject.iter().take(TRACES_PER_SUBJECT + 1).copied())
            .collect();
        Ok(ConfirmationPage::new(evidence, traces))
    }
}

impl Reading for FindRecordPage {
    type Output = Option<FoundRecords>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        let tokens: Vec<_> = self
            .find
            .tokens
            .iter()
            .map(|(index, token)| (*index, SearchToken(*token)))
            .collect();
        query::page_of_tokens(store, self.find.request, &tokens, self.skip as usize)
    }
}

/// Reads which stored records a search cannot cover.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct SearchGaps(pub(crate) RequestId);

impl Reading for SearchGaps {
    type Output = Option<Vec<SearchGap>>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::search_gaps(store, self.0)
    }
}

impl Reading for ReadPartGaps {
    type Output = Vec<SearchGap>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::find_gaps(store, &self.request)
    }
}

impl Reading for ReadPartDoubts {
    type Output = Vec<DoubtfulEnding>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::doubtful_endings(store, &self.request)
    }
}

/// Reads when the ends of the numbers that a search has found were stored.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct NumberEnds(pub(crate) ReadNumberSpans);

impl Reading for NumberEnds {
    type Output = Vec<Vec<StoredEnd>>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::number_ends(store, &self.0.request, &self.0.records)
    }
}

impl Reading for ReadNumberLinks {
    type Output = Vec<NumberLink>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::number_links(store, &self.request, &self.records)
    }
}

impl Reading for ReadNumberSpans {
    type Output = Vec<Option<NumberSpan>>;

    fn read(&self, store: &dyn ReadStore) -> Result<Self::Output, StoreError> {
        query::number_spans(store, &self.request, &self.records)
    }
}
