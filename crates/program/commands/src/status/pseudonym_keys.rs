//! Lists the later pseudonym keys of each jurisdiction, and when they start.

use bailiwick_client::Cluster;
use bailiwick_client::pseudonym_keys::read_schedule;
use bailiwick_types::{Jurisdiction, Minute};
use futures::future::join_all;
use serde::Serialize;
use tokio::time::timeout;

use super::MAX_ELECTION_TIME;

/// The last minute of the year 9999. A hold without an end can delay a key for longer.
const LAST_DATE: Minute = Minute(4_223_371_679);

/// A later key that a quorum of each committee has.
#[derive(Debug, Serialize)]
pub(super) struct KeyRow {
    jurisdiction: Jurisdiction,
    number: u16,
    /// The first minute whose events are stored under the key.
    starts: String,
}

impl KeyRow {
    /// Asks each jurisdiction. One that does not answer has no rows.
    pub(super) async fn read(cluster: &Cluster, jurisdictions: Vec<Jurisdiction>) -> Vec<Self> {
        let asked = jurisdictions.into_iter().map(|jurisdiction| async move {
            let reply = timeout(MAX_ELECTION_TIME, read_schedule(cluster, jurisdiction)).await;
            reply
                .into_iter()
                .flatten()
                .flatten()
                .map(move |entry| Self {
                    jurisdiction,
                    number: entry.key.number,
                    starts: entry.starts.min(LAST_DATE).to_string(),
                })
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    pub(super) fn line(&self) -> String {
        format!(
            "{}: pseudonym key {} is for records from {} on",
            self.jurisdiction, self.number, self.starts
        )
    }
}
