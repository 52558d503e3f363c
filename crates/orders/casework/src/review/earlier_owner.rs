//! Tells reviewers, before any record opens, whether an account id in a request has had an earlier,
//! deleted owner.

use bailiwick_api::order::ReadOrder;
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::ShardId;
use serde::{Deserialize, Serialize};

use crate::losses::READ_TIMEOUT;

/// Whether an account with one of a request's ids was deleted before the request was entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum EarlierOwner {
    /// A backend has reported such a deletion.
    Yes,
    /// The vaults have none on record.
    No,
    /// The vaults did not answer in time.
    Unknown,
}

impl EarlierOwner {
    /// Asks the vaults. Returns `None` for a search, and for a request that is no longer open.
    pub async fn read(cluster: &Cluster, view: &RequestView) -> Option<Self> {
        if !view.state.is_open() || view.request.purpose == Purpose::Search {
            return None;
        }
        let shard = ShardId::home(view.request.jurisdiction);
        let read = ReadOrder {
            shard,
            request: view.id,
        };
        let reading = cluster.send(shard, calls::HAS_EARLIER_OWNER, &read);
        Some(match tokio::time::timeout(READ_TIMEOUT, reading).await {
            Ok(Ok(true)) => Self::Yes,
            Ok(Ok(false)) => Self::No,
            _ => Self::Unknown,
        })
    }

    /// Returns the field for the command line.
    pub fn field(self) -> (&'static str, String) {
        let text = match self {
            Self::Yes => {
                "yes: an account with one of these ids was deleted, so the records may be another person's"
            }
            Self::No => "no",
            Self::Unknown => "unknown",
        };
        ("earlier owner", text.to_owned())
    }
}
