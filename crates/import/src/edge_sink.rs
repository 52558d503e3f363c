//! Sends the batches of an import to an edge.

use std::sync::Mutex;

use bailiwick_api::edge::{PutRecords, RecordInput, RecordResult};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_service::failure::Failure;
use bailiwick_service::failure::calls::edge_failure;

use super::transfer::Sink;

/// The edge that an import sends to, with a pool of connections: one for each batch that is sent at
/// the same time.
pub struct EdgeSink {
    first: EdgeClient,
    idle: Mutex<Vec<EdgeClient>>,
}

impl EdgeSink {
    /// A sink of this edge.
    pub fn new(edge: EdgeClient) -> Self {
        Self {
            first: edge,
            idle: Mutex::default(),
        }
    }

    fn idle(&self) -> std::sync::MutexGuard<'_, Vec<EdgeClient>> {
        self.idle
            .lock()
            .expect("nothing panics while it holds the idle connections")
    }
}

impl Sink for EdgeSink {
    async fn put(&self, records: Vec<RecordInput>) -> Result<Vec<RecordResult>, Failure> {
        let kept = self.idle().pop();
        let edge = kept.unwrap_or_else(|| self.first.clone());
        let put = edge.put(&PutRecords { records }).await;
        self.idle().push(edge);
        put.map(|reply| reply.results)
            .map_err(|error| edge_failure(&error))
    }
}
