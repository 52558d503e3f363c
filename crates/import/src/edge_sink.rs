//! Sends the batches of an import to an edge.

use std::sync::Mutex;

use bailiwick_api::edge::{EndingInput, PutEndings, PutRecords, RecordInput, RecordResult};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_service::failure::Failure;
use bailiwick_service::failure::calls::edge_failure;

use super::transfer::Sink;

/// The edge that an import sends to, with a pool of connections: one for each batch that is sent at
/// the same time.
pub struct EdgeSink {
    first: EdgeClient,
    idle: Mutex<Vec<EdgeClient>>,
    has_endings: bool,
}

impl EdgeSink {
    /// Creates a sink that sends to `edge`.
    pub fn new(edge: EdgeClient) -> Self {
        Self {
            first: edge,
            idle: Mutex::default(),
            has_endings: false,
        }
    }

    /// Sets whether each row reports that an account no longer has its phone number
    /// ([`crate::columns::Mapping::with_endings`]).
    #[must_use]
    pub fn with_endings(self, has_endings: bool) -> Self {
        Self {
            has_endings,
            ..self
        }
    }

    fn lock_idle_clients(&self) -> std::sync::MutexGuard<'_, Vec<EdgeClient>> {
        self.idle
            .lock()
            .expect("nothing panics while it holds the idle connections")
    }
}

impl Sink for EdgeSink {
    async fn put(&self, records: Vec<RecordInput>) -> Result<Vec<RecordResult>, Failure> {
        let kept = self.lock_idle_clients().pop();
        let edge = kept.unwrap_or_else(|| self.first.clone());
        let put = if self.has_endings {
            let records = records.into_iter().map(ending).collect();
            edge.end_numbers(&PutEndings { records }).await
        } else {
            edge.put(&PutRecords { records }).await
        };
        self.lock_idle_clients().push(edge);
        put.map(|reply| reply.results)
            .map_err(|error| edge_failure(&error))
    }
}

/// Converts a row to a report that an account no longer has its phone number. The edge refuses it
/// if a value is missing.
pub(crate) fn ending(row: RecordInput) -> EndingInput {
    EndingInput {
        account: row.account,
        residence: row.residence.unwrap_or_default(),
        ended_at: row
            .phone
            .map(|phone| phone.confirmed_at)
            .unwrap_or_default(),
    }
}
