//! Finds out whether a group accepts the details that may follow a record's search token
//! (docs/explanation/cryptography.md section 14). The question also makes a new group adopt the
//! command version that has them.

use std::time::Duration;

use bailiwick_api::search::ReadSearchSupport;
use bailiwick_types::ShardId;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::calls;
use crate::cluster::Cluster;

/// How long to wait before asking again after the group did not say yes.
const RECHECK_AFTER: Duration = Duration::from_millis(500);
/// How long records wait for the group's answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);

/// A cache of whether one group accepts details.
pub(crate) struct DetailSupport {
    cluster: Cluster,
    shard: ShardId,
    /// The group's latest answer, and when it was given.
    answer: Mutex<Option<(bool, Instant)>>,
}

impl DetailSupport {
    pub(crate) fn new(cluster: &Cluster, shard: ShardId) -> Self {
        Self {
            cluster: cluster.clone(),
            shard,
            answer: Mutex::default(),
        }
    }

    /// Returns whether records with search tokens should get details now. Once a group accepts
    /// them, it always does.
    pub(crate) async fn is_supported(&self) -> bool {
        let mut answer = self.answer.lock().await;
        match *answer {
            Some((true, _)) => return true,
            Some((false, at)) if at.elapsed() < RECHECK_AFTER => return false,
            _ => {}
        }

        let shard = self.shard;
        let message = ReadSearchSupport { shard };
        let asked = self.cluster.send(shard, calls::DETAIL_SUPPORT, &message);
        let reply = timeout(ANSWER_TIMEOUT, asked).await;
        let is_supported = matches!(reply, Ok(Ok(support)) if support.is_supported);
        *answer = Some((is_supported, Instant::now()));
        is_supported
    }
}
