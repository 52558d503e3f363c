//! Connects to every vault node over mutual TLS with the service's own certificate, and checks the
//! identity and version of the node that answers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_client::{CallFailure, Cluster, ClusterOptions, calls};
use tokio::task::JoinSet;

use super::service::{Peer, ServiceFile};
use super::{Finding, certificate};

/// The timeout for a call to one peer.
const DEADLINE: Duration = Duration::from_secs(5);
/// The duration above which a peer is reported as slow. The first call takes four round trips, and
/// the default Raft timings suit round trips of up to 300 ms.
const SLOW_FIRST_CALL: Duration = Duration::from_millis(4 * 300);

/// Checks all peers concurrently. Returns no findings if the service's certificate cannot be
/// loaded, which another check reports.
pub(super) async fn check(service: &ServiceFile) -> Vec<Finding> {
    let Ok(tls) = certificate::load(service) else {
        return Vec::new();
    };

    let status = matches!(service, ServiceFile::Vault(_));
    let mut asked = JoinSet::new();
    for (place, peer) in service.peers().into_iter().enumerate() {
        let cluster = Cluster::new(ClusterOptions {
            seeds: vec![peer.address.clone()],
            tls: tls.clone(),
            deadline: DEADLINE,
        });
        asked.spawn(async move { (place, ask(cluster, peer, status).await) });
    }

    // If a peer's task panics, that peer is left out of the findings.
    let mut answers: BTreeMap<usize, _> = BTreeMap::new();
    while let Some(answer) = asked.join_next().await {
        answers.extend(answer.ok());
    }

    let mut findings = Vec::new();
    let mut versions = BTreeSet::new();
    for (finding, version) in answers.into_values() {
        findings.push(finding);
        versions.extend(version);
    }

    if let Some(finding) = compare(&versions) {
        findings.push(finding);
    }

    findings
}

/// Connects to the cluster with the service's certificate, and returns the connection and the
/// cluster's description of its nodes.
pub(super) async fn connect(
    service: &ServiceFile,
    seeds: Vec<String>,
) -> Option<(Cluster, ClusterDescription)> {
    let cluster = Cluster::new(ClusterOptions {
        seeds,
        tls: certificate::load(service).ok()?,
        deadline: DEADLINE,
    });
    let described = cluster.describe().await.ok()?;
    Some((cluster, described))
}

fn compare(versions: &BTreeSet<String>) -> Option<Finding> {
    let own = env!("CARGO_PKG_VERSION");
    let others: Vec<&str> = versions
        .iter()
        .map(String::as_str)
        .filter(|version| *version != own)
        .collect();
    if versions.is_empty() {
        return None;
    }
    if others.is_empty() {
        return Some(Finding::ok("versions", format!("all peers run {own}")));
    }
    let found = format!("this service runs {own}, its peers {}", others.join(", "));
    let remedy = "this is normal during an upgrade; finish the upgrade within a day";
    Some(Finding::warn("versions", found, remedy))
}

async fn ask(cluster: Cluster, peer: Peer, status: bool) -> (Finding, Option<String>) {
    let address = &peer.address;
    let begun = Instant::now();
    let described = cluster.send_to_node(address, calls::DIRECTORY, &()).await;
    let took = begun.elapsed();

    let described = match described {
        Ok(described) => described,
        Err(error) => {
            let remedy = "check that it is running, that its port is reachable from here, and \
                          that both trust each other's certificate authorities";
            let found = CallFailure::from(error).of_question(address);
            return (Finding::fail("peers", found, remedy), None);
        }
    };

    let answered = described.answered_by;
    if let Some(expected) = peer.node.filter(|expected| *expected != answered) {
        let found = format!("{address} is node {answered}, but the seeds say {expected}");
        return (Finding::fail("peers", found, "correct the seeds"), None);
    }

    // Approvers and edges may not read a node's status, so they cannot check its version.
    let version = match status {
        false => None,
        true => cluster
            .send_to_node(address, calls::STATUS, &())
            .await
            .ok()
            .map(|status| status.version),
    };

    let found = format!("{address} is node {answered}, answered in {took:.0?}");
    let finding = if described.cluster.is_none() {
        let remedy = "initialise the cluster: `bailiwick operator init`";
        Finding::warn("peers", format!("{found}, not initialised"), remedy)
    } else if took > SLOW_FIRST_CALL {
        let remedy =
            "the first call includes a handshake; if it stays slow, raise the timings in [raft]";
        Finding::warn("peers", found, remedy)
    } else {
        Finding::ok("peers", found)
    };

    (finding, version)
}
