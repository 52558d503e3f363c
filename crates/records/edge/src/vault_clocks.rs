//! Reads the time on which most of a jurisdiction's vaults agree, and reports when the edge's clock
//! differs from it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::current::Current;
use bailiwick_locks::lock;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::{Jurisdiction, NodeId, ShardId, Timestamp};
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use tokio::time::{sleep, timeout};

use super::Edge;

/// The pause between two comparisons for the health report.
const COMPARED_EVERY: Duration = Duration::from_secs(2);
/// How long a vault may take to tell its time.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(4);

/// The time in each jurisdiction in which most vaults have answered and agree.
pub(super) type VaultTimes = BTreeMap<Jurisdiction, Timestamp>;

/// The state that outlasts a reading.
#[derive(Default)]
pub(super) struct VaultClocks {
    /// Every failed call to a silent region clears the client's own copy.
    description: Option<ClusterDescription>,
    faults: BTreeMap<Jurisdiction, String>,
    /// How far the slowest jurisdiction without a fault was behind the edge at the last reading.
    behind: Duration,
    /// How far the fastest one was ahead.
    ahead: Duration,
}

/// Keeps the edge's health report about its clock up to date.
pub(super) async fn follow(current: Arc<Current<Edge>>) {
    loop {
        sleep(COMPARED_EVERY).await;
        let edge = current.get();
        let asked_at = clock::now();
        let times = edge.served_vault_times().await;

        // The comparison is void if the edge's clock was set meanwhile.
        let answered_at = clock::now();
        if !agree(asked_at, answered_at) {
            continue;
        }

        let mut clocks = lock(&edge.vault_clocks);
        let before = std::mem::take(&mut clocks.faults);
        clocks.behind = Duration::ZERO;
        clocks.ahead = Duration::ZERO;
        for (jurisdiction, time) in times {
            if agree(asked_at, time) {
                // The vaults have read their clocks at some time during the call.
                let behind = Duration::from_micros(asked_at.0.saturating_sub(time.0));
                let ahead = Duration::from_micros(time.0.saturating_sub(answered_at.0));
                clocks.behind = clocks.behind.max(behind);
                clocks.ahead = clocks.ahead.max(ahead);
                continue;
            }

            let line = format!("{jurisdiction}: {}", describe_difference(asked_at, time));
            if !before.contains_key(&jurisdiction) {
                tracing::error!("{line}");
            }

            clocks.faults.insert(jurisdiction, line);
        }
    }
}

impl Edge {
    /// Returns a line for each jurisdiction whose vaults disagree with the edge's clock.
    pub(super) fn clock_faults(&self) -> Vec<String> {
        lock(&self.vault_clocks).faults.values().cloned().collect()
    }

    /// Returns the earliest and the latest time that a record or an ending would get if it were
    /// stored now.
    pub(super) fn storing_times(&self) -> RangeInclusive<Timestamp> {
        let clocks = lock(&self.vault_clocks);
        let now = clock::now();
        now.minus(clocks.behind)..=now.plus(clocks.ahead)
    }

    pub(super) async fn served_vault_times(&self) -> VaultTimes {
        let served = self.custodies.keys().copied().collect();
        self.vault_times(served).await
    }

    /// Asks the jurisdictions' vaults for the time. The answer is never cached, because a paused
    /// machine cannot tell how old it is: its monotonic clock stops too.
    pub(super) async fn vault_times(&self, jurisdictions: BTreeSet<Jurisdiction>) -> VaultTimes {
        let mut times = VaultTimes::new();
        if !jurisdictions.is_empty()
            && let Some(description) = self.last_description().await
        {
            let shared = group_by_voters(&description, jurisdictions);
            let readings: Vec<_> = shared
                .keys()
                .map(|voters| self.read_clocks(&description, voters))
                .collect();
            let readings = join_all(readings).await;
            for (jurisdictions, time) in shared.into_values().zip(readings) {
                times.extend(jurisdictions.into_iter().filter_map(|of| Some((of, time?))));
            }
        }
        times
    }

    pub(super) async fn vault_time(&self, jurisdiction: Jurisdiction) -> Option<Timestamp> {
        self.vault_times([jurisdiction].into())
            .await
            .remove(&jurisdiction)
    }

    async fn read_clocks(
        &self,
        description: &ClusterDescription,
        voters: &BTreeSet<NodeId>,
    ) -> Option<Timestamp> {
        let cluster = &self.cluster;
        let mut answers: FuturesUnordered<_> = voters
            .iter()
            .filter_map(|voter| description.node(*voter))
            .map(|node| {
                cluster.send_to_node_within(&node.address, calls::READ_CLOCK, &(), ANSWER_TIMEOUT)
            })
            .collect();

        let mut times = Vec::new();
        while let Some(answer) = answers.next().await {
            let Ok(time) = answer else { continue };
            times.push(time);

            if let Some(time) = majority_time(&mut times, voters.len()) {
                return Some(time);
            }
        }

        None
    }

    async fn last_description(&self) -> Option<ClusterDescription> {
        if let Some(cached) = self.cluster.cached_description() {
            lock(&self.vault_clocks).description = Some(cached);
        }
        let known = lock(&self.vault_clocks).description.clone();
        if known.is_some() {
            return known;
        }
        let described = timeout(ANSWER_TIMEOUT, self.cluster.describe()).await;
        described.ok()?.ok()
    }
}

/// Groups the jurisdictions by their voters, so that many jurisdictions on the same vaults need one
/// reading.
fn group_by_voters(
    description: &ClusterDescription,
    jurisdictions: BTreeSet<Jurisdiction>,
) -> BTreeMap<BTreeSet<NodeId>, Vec<Jurisdiction>> {
    let mut shared: BTreeMap<BTreeSet<NodeId>, Vec<Jurisdiction>> = BTreeMap::new();
    for jurisdiction in jurisdictions {
        if let Some(group) = description.group(ShardId::home(jurisdiction)) {
            let voters = group.voters.iter().copied().collect();
            shared.entry(voters).or_default().push(jurisdiction);
        }
    }
    shared
}

/// Returns whether two clocks are as close as a session requires.
pub(super) fn agree(one: Timestamp, other: Timestamp) -> bool {
    one.since(other).max(other.since(one)) <= HEADER_CLOCK_SKEW
}

pub(super) fn describe_difference(edge: Timestamp, vaults: Timestamp) -> String {
    let seconds = edge.since(vaults).max(vaults.since(edge)).as_secs();
    let side = if edge < vaults { "behind" } else { "ahead of" };
    format!("the edge's clock is {seconds} seconds {side} the clocks of most vaults")
}

/// Returns the time on which more than half of `voters` clocks agree.
fn majority_time(times: &mut [Timestamp], voters: usize) -> Option<Timestamp> {
    times.sort_unstable();
    times
        .windows(voters / 2 + 1)
        .find(|majority| agree(majority[0], majority[voters / 2]))
        .map(|majority| majority[majority.len() / 2])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_minority_of_vaults_does_not_decide_the_time() {
        for (seconds, voters, expected) in [
            (&[1000][..], 1, Some(1000)),
            (&[1000], 3, None),
            (&[1000, 1600], 3, None),
            (&[1001, 1600, 1000], 3, Some(1001)),
            (&[1000, 400, 1000], 3, Some(1000)),
            (&[400, 400, 1000, 1000], 5, None),
        ] {
            let mut times = Vec::from_iter(seconds.iter().copied().map(Timestamp::from_seconds));
            let time = majority_time(&mut times, voters).map(|time| time.seconds());
            assert_eq!(time, expected, "{seconds:?}");
        }
    }
}
