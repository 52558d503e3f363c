//! Finds out whether a shard accepts records with search tokens (docs/explanation/cryptography.md
//! section 14). During an upgrade it may not. Records are then sealed without tokens, so they are
//! stored as usual but cannot be found by a search.

use std::time::Duration;

use bailiwick_api::search::{ReadSearchSupport, SearchSupport};
use bailiwick_types::ShardId;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::calls::{self, Call};
use crate::cluster::{Cluster, SendError};
use crate::compat;
use crate::trust::TrustFile;

/// How long to remember that a shard does not accept searchable records before asking it again.
const RECHECK_AFTER: Duration = Duration::from_millis(500);
/// How long records wait for a shard to say whether it accepts searchable records.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);

/// A cache of whether one shard accepts search tokens, the keyed hashes that an edge adds to
/// records so that a search can find them.
pub(crate) struct TokenSupport {
    cluster: Cluster,
    shard: ShardId,
    /// Whether the edge wants to add search tokens to this shard's records.
    is_wanted: bool,
    said: Said,
    /// What the shard said about the details that may follow a token.
    said_of_details: Said,
}

/// A shard's latest answer, and when it was given.
type Said = Mutex<Option<(bool, Instant)>>;

impl TokenSupport {
    /// Creates the cache of whether a shard accepts searchable records, without asking it yet. The
    /// edge wants to make records searchable if the trust file enables search for some kind of
    /// record.
    pub(crate) fn new(cluster: &Cluster, shard: ShardId, trust: &TrustFile) -> Self {
        Self {
            cluster: cluster.clone(),
            shard,
            is_wanted: trust
                .jurisdiction(shard.jurisdiction)
                .is_some_and(|trusted| !trusted.search.is_empty()),
            said: Mutex::default(),
            said_of_details: Mutex::default(),
        }
    }

    /// Returns whether records should get search tokens now. Once a cluster accepts them, it always
    /// does.
    pub(crate) async fn should_add_tokens(&self) -> bool {
        self.is_wanted && self.ask(&self.said, calls::SEARCH_SUPPORT).await
    }

    /// Returns whether records with search tokens should also get details now. Once a shard accepts
    /// them, it always does.
    pub(crate) async fn should_add_details(&self) -> bool {
        self.ask(&self.said_of_details, calls::DETAIL_SUPPORT).await
    }

    async fn ask(&self, said: &Said, call: Call<ReadSearchSupport, SearchSupport>) -> bool {
        let mut said = said.lock().await;
        match *said {
            Some((true, _)) => return true,
            Some((false, at)) if at.elapsed() < RECHECK_AFTER => return false,
            _ => {}
        }

        let shard = self.shard;

        let message = ReadSearchSupport { shard };
        let asked = self.cluster.send(shard, call, &message);

        // Any failure counts as a no.
        let are_taken = match timeout(ANSWER_TIMEOUT, asked).await {
            Ok(Ok(support)) => support.is_supported,
            _ => false,
        };
        *said = Some((are_taken, Instant::now()));
        are_taken
    }

    /// Returns whether a block failed because this vault does not support search tokens, although
    /// another vault did. If so, tokens are switched off, and the caller seals the same records
    /// again without them.
    pub(crate) async fn disable_if_unsupported(&self, error: &SendError) -> bool {
        let is_unsupported = compat::is_unsupported(error);
        if is_unsupported {
            *self.said.lock().await = Some((false, Instant::now()));
        }
        is_unsupported
    }
}
