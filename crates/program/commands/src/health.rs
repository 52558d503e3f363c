//! Asks each jurisdiction's leader what it knows of the members, and judges the jurisdiction with
//! the function from which that leader makes its metrics.

use std::time::Duration;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_api::services::{JurisdictionNeeds, Services};
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_health::{Assessment, Committee, Observation, assess};
use bailiwick_service::calls::READ_HEALTH;
use bailiwick_types::{Jurisdiction, Name, PeerRole, ShardId};
use futures::future::join_all;
use tokio::time::timeout;

/// How long to wait for a leader, which includes an election.
const READ_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a leader may take to notice that another vault has started.
const NOTICE_TIME: Duration = Duration::from_secs(15);

/// Asks a jurisdiction's leader. Returns `None` if it does not answer.
async fn observe(cluster: &Cluster, jurisdiction: Jurisdiction) -> Option<Observation> {
    let shard = ShardId::home(jurisdiction);
    let reading = cluster.send(shard, READ_HEALTH, &shard);
    timeout(READ_TIMEOUT, reading).await.ok()?.ok()
}

/// Returns an observation of each of the jurisdictions in `services`, whose leader answers.
pub(crate) async fn observe_all(
    cluster: &Cluster,
    services: Option<&Services>,
    nodes: &[NodeStatus],
    only: Option<Jurisdiction>,
) -> Vec<Observation> {
    let asked = services
        .into_iter()
        .flat_map(|services| &services.jurisdictions)
        .filter(|needs| only.is_none_or(|only| only == needs.jurisdiction))
        .map(|needs| observe(cluster, needs.jurisdiction));
    let mut observations: Vec<Observation> = join_all(asked).await.into_iter().flatten().collect();

    // This command has just asked every vault, and has its own line for one that did not answer.
    let now = bailiwick_client::now();
    let has_long_run = |name: &Name| {
        let is_old = |node: &NodeStatus| now.since(node.started_at) > NOTICE_TIME;
        nodes.iter().any(|node| node.name == *name && is_old(node))
    };
    for observation in &mut observations {
        let mut vaults = std::mem::take(&mut observation.vaults);
        vaults.retain(|name| {
            observation.sighting(PeerRole::Vault, name).is_some() || has_long_run(name)
        });
        observation.vaults = vaults;
    }

    observations
}

/// Completes the leader's observation with the reports that other vaults have, or builds one from
/// them alone. The trust file, if there is one, says which approvers are expected.
pub(crate) fn complete(
    observed: Option<&Observation>,
    needs: &JurisdictionNeeds,
    services: &Services,
    trust: Option<&TrustFile>,
) -> Observation {
    let mut observation = observed
        .cloned()
        .unwrap_or_else(|| Observation::new(needs.clone()));
    observation.needs = needs.clone();
    for service in &services.connected {
        let known = observation.sighting(service.role, &service.name);
        if service.role != PeerRole::Vault && known.is_none() {
            observation.sightings.push(service.clone().into());
        }
    }
    trust_committees(&mut observation, trust);
    observation
}

fn trust_committees(observation: &mut Observation, trust: Option<&TrustFile>) {
    let jurisdiction = observation.needs.jurisdiction;
    if let Some(trusted) = trust.and_then(|trust| trust.jurisdiction(jurisdiction)) {
        observation.committees = Committee::both(&trusted.roster);
    }
}

/// Judges one jurisdiction by its leader's word alone, if that leader gives it.
pub(crate) async fn assess_one(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    trust: Option<&TrustFile>,
) -> Option<Assessment> {
    let mut observation = observe(cluster, jurisdiction).await?;
    trust_committees(&mut observation, trust);
    Some(assess(&observation, bailiwick_client::now()))
}
