//! Keeps a silent jurisdiction from holding up the other jurisdictions of a backend's call.
//!
//! The watch of leaders takes several seconds, because it must outlast an election. A call that has
//! to wait therefore asks the vaults itself, and gives up on a jurisdiction if none of them
//! answers.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_client::{Cluster, calls};
use bailiwick_locks::lock;
use bailiwick_types::Jurisdiction;
use futures::future::join_all;

use super::Edge;

/// How long a call waits before it asks the vaults, and for how long their answers are used.
const PAUSE: Duration = Duration::from_millis(500);
/// How long a vault may take to answer a question that needs neither a leader nor its disk.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// Asks the vaults for all waiting calls, which share the result.
#[derive(Default)]
pub(super) struct SilenceProbe(tokio::sync::Mutex<ProbeState>);

#[derive(Default)]
struct ProbeState {
    /// The latest result, with its time.
    latest: Option<(Instant, BTreeSet<Jurisdiction>)>,
    description: Option<ClusterDescription>,
}

impl SilenceProbe {
    async fn silent(&self, cluster: &Cluster) -> BTreeSet<Jurisdiction> {
        let mut state = self.0.lock().await;
        if let Some((at, silent)) = &state.latest
            && at.elapsed() < PAUSE
        {
            return silent.clone();
        }
        let silent = ask_vaults(cluster, &mut state.description).await;
        state.latest = Some((Instant::now(), silent.clone()));
        silent
    }
}

/// Returns the jurisdictions that have a group of which no voter answers. It keeps the cluster's
/// description in `known`, because every failed call to a silent region clears the client's copy.
pub(super) async fn ask_vaults(
    cluster: &Cluster,
    known: &mut Option<ClusterDescription>,
) -> BTreeSet<Jurisdiction> {
    *known = cluster.cached_description().or(known.take());
    if known.is_none() {
        let described = tokio::time::timeout(ANSWER_TIMEOUT, cluster.describe()).await;
        *known = described.ok().and_then(Result::ok);
    }
    let Some(description) = known.clone() else {
        return BTreeSet::new();
    };

    let questions: Vec<_> = description
        .nodes
        .iter()
        .map(|node| {
            cluster.send_to_node_within(&node.address, calls::DIRECTORY, &(), ANSWER_TIMEOUT)
        })
        .collect();
    let answers = join_all(questions).await;
    let alive: BTreeSet<_> = description
        .nodes
        .iter()
        .zip(&answers)
        .filter_map(|(node, answer)| answer.is_ok().then_some(node.id))
        .collect();

    let newer = answers
        .into_iter()
        .flatten()
        .find(|answer| answer.version > description.version);
    if newer.is_some() {
        *known = newer;
    }

    description
        .groups
        .iter()
        .filter(|group| !group.voters.iter().any(|voter| alive.contains(voter)))
        .filter_map(|group| Some(group.shard?.jurisdiction))
        .collect()
}

/// Decides for which jurisdictions one call waits. The call never returns to one that it has given
/// up, so a record that has missed a check is not stored.
pub(super) struct Patience<'a> {
    edge: &'a Edge,
    custodies: BTreeSet<Jurisdiction>,
    abandoned: Mutex<BTreeSet<Jurisdiction>>,
}

impl<'a> Patience<'a> {
    /// Begins a call for these `custodies`. With fewer than two, it waits for every answer.
    pub(super) fn new(edge: &'a Edge, custodies: BTreeSet<Jurisdiction>) -> Self {
        let patience = Self {
            edge,
            custodies,
            abandoned: Mutex::default(),
        };
        patience.abandon(edge.leaders.without_leader());
        patience
    }

    /// Adds the custodies of the call's next step.
    pub(super) fn extend(&mut self, custodies: BTreeSet<Jurisdiction>) {
        self.abandoned()
            .retain(|custody| self.custodies.contains(custody));
        self.custodies.extend(custodies);
        self.abandon(self.edge.leaders.without_leader());
    }

    /// Gives up the `silent` jurisdictions, unless the call has no other that they could hold up.
    pub(super) fn abandon(&self, mut silent: BTreeSet<Jurisdiction>) {
        let mut abandoned = self.abandoned();
        silent.extend(abandoned.iter());
        if !self.custodies.is_subset(&silent) {
            *abandoned = silent;
        }
    }

    /// Returns the result of `work`, or `None` once the call has given up its jurisdiction.
    pub(super) async fn wait<T>(
        &self,
        custody: Jurisdiction,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        tokio::select! {
            biased;
            () = self.until_abandoned(custody) => None,
            result = work => Some(result),
        }
    }

    /// Completes when the call gives up a jurisdiction.
    pub(super) async fn until_abandoned(&self, custody: Jurisdiction) {
        if self.custodies.len() < 2 {
            return std::future::pending().await;
        }
        while !self.is_abandoned(custody) {
            tokio::time::sleep(PAUSE).await;
            let mut silent = self.edge.silence.silent(&self.edge.cluster).await;
            silent.extend(self.edge.leaders.without_leader());
            self.abandon(silent);
        }
    }

    fn is_abandoned(&self, custody: Jurisdiction) -> bool {
        self.abandoned().contains(&custody)
    }

    fn abandoned(&self) -> MutexGuard<'_, BTreeSet<Jurisdiction>> {
        lock(&self.abandoned)
    }
}
