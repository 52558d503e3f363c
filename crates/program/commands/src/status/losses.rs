//! Lists the times for which groups may have lost records. They are not problems, because a loss
//! stays for ever.

use std::collections::BTreeSet;

use bailiwick_casework::losses;
use bailiwick_client::Cluster;
use bailiwick_envelope::loss::Loss;
use bailiwick_types::{Jurisdiction, ShardId};
use futures::future::join_all;
use serde::Serialize;
use tokio::time::timeout;

use super::MAX_ELECTION_TIME;
use crate::output::listed;

/// The losses that the groups remember.
#[derive(Debug, Default, Serialize)]
pub(super) struct LossReport {
    losses: Vec<LossRow>,
    /// The jurisdictions in which a group did not say which losses it has.
    losses_unknown: BTreeSet<Jurisdiction>,
}

/// One loss of one group.
#[derive(Debug, Serialize)]
struct LossRow {
    jurisdiction: Jurisdiction,
    partition: u16,
    from: String,
    /// Absent until the group has accepted a command again.
    until: Option<String>,
}

impl LossReport {
    /// Asks each of `shards`, except those of the jurisdictions in `stopped`.
    pub(super) async fn read(
        cluster: &Cluster,
        shards: Vec<ShardId>,
        stopped: &BTreeSet<Jurisdiction>,
    ) -> Self {
        let asked = shards.into_iter().map(|shard| async move {
            if stopped.contains(&shard.jurisdiction) {
                return (shard, None);
            }
            let reply = timeout(MAX_ELECTION_TIME, losses::read(cluster, shard)).await;
            (shard, reply.ok().and_then(Result::ok))
        });
        Self::new(join_all(asked).await)
    }

    fn new(replies: Vec<(ShardId, Option<Vec<Loss>>)>) -> Self {
        let mut report = Self::default();
        for (shard, reply) in replies {
            let Some(losses) = reply else {
                report.losses_unknown.insert(shard.jurisdiction);
                continue;
            };
            report.losses.extend(losses.iter().map(|loss| LossRow {
                jurisdiction: shard.jurisdiction,
                partition: shard.partition,
                from: loss.from.to_string(),
                until: loss.until.map(|until| until.to_string()),
            }));
        }
        report
    }

    /// Returns one line for each loss. The last line names the jurisdictions that could not be
    /// asked.
    pub(super) fn lines(&self) -> Vec<String> {
        let describe = |row: &LossRow| {
            let until = row.until.as_deref().unwrap_or("now");
            format!(
                "may have lost records in {}/{}: those stored from {} until {until}",
                row.jurisdiction, row.partition, row.from
            )
        };
        let unknown = (!self.losses_unknown.is_empty()).then(|| {
            let codes = listed(&self.losses_unknown, "");
            format!("losses could not be read in {codes}")
        });
        self.losses.iter().map(describe).chain(unknown).collect()
    }
}
