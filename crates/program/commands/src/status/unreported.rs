//! Checks the jurisdictions whose leader sent no report on approvers and edges, which is normal
//! during an upgrade. Leaders of every release can still tell whether a jurisdiction is frozen and
//! how long its keys last.

use std::collections::BTreeMap;

use bailiwick_api::cluster::{ClusterDescription, NodeStatus};
use bailiwick_api::services::Services;
use bailiwick_client::operator::Operator;
use bailiwick_client::{Cluster, SendError, calls};
use bailiwick_health::{days_left, key_problem};
use bailiwick_service::calls::READ_DIRECTORY;
use bailiwick_topology::JurisdictionState;
use bailiwick_types::{Jurisdiction, Timestamp};
use serde::Serialize;
use tokio::time::timeout;

use super::{MAX_ELECTION_TIME, has_frozen_partition};
use crate::key::sealing_keys::SealingKeys;

/// A jurisdiction that has a leader, but whose approvers and edges could not be checked.
#[derive(Debug, Serialize)]
pub(super) struct UncheckedJurisdiction {
    pub(super) jurisdiction: Jurisdiction,
    leader: String,
    /// Whether the leader answered that it does not know the operation.
    leader_is_older: bool,
    frozen: bool,
    retired: bool,
    /// The days for which keys are certified, or `None` if the leader did not answer.
    key_days_left: Option<u64>,
    #[serde(skip)]
    lacks_keys: bool,
}

impl UncheckedJurisdiction {
    /// Finds the jurisdictions that have a leader but are missing from `services`, without asking
    /// the leaders anything yet.
    fn find(nodes: &[NodeStatus], services: Option<&Services>) -> Vec<Self> {
        let mut found = BTreeMap::new();
        for node in nodes {
            for group in &node.groups {
                if let Some(shard) = group.shard
                    && shard.partition == 0
                    && group.leader == Some(node.node)
                {
                    let jurisdiction = shard.jurisdiction;
                    let unreported = Self {
                        jurisdiction,
                        leader: node.name.to_string(),
                        leader_is_older: false,
                        frozen: group.frozen || has_frozen_partition(nodes, jurisdiction),
                        retired: false,
                        key_days_left: None,
                        lacks_keys: false,
                    };
                    found.insert(jurisdiction, unreported);
                }
            }
        }

        for needs in services.iter().flat_map(|all| &all.jurisdictions) {
            found.remove(&needs.jurisdiction);
        }

        found.into_values().collect()
    }

    /// Asks about every jurisdiction that has a leader but is missing from `services`. It uses only
    /// operations that all releases know.
    pub(super) async fn read_all(
        cluster: &Cluster,
        description: &ClusterDescription,
        nodes: &[NodeStatus],
        services: Option<&Services>,
    ) -> Vec<Self> {
        let asked = Self::find(nodes, services)
            .into_iter()
            .map(|unreported| unreported.read(cluster, description));
        futures::future::join_all(asked).await
    }

    async fn read(mut self, cluster: &Cluster, description: &ClusterDescription) -> Self {
        let jurisdiction = self.jurisdiction;
        let Some(leader) = description
            .nodes
            .iter()
            .find(|node| node.name.as_str() == self.leader)
        else {
            return self;
        };

        let answer = cluster
            .send_to_node(&leader.address, calls::READ_SERVICES, &())
            .await;
        self.leader_is_older = matches!(answer, Err(SendError::TooOld(_)));
        if !self.leader_is_older {
            return self;
        }

        let operator = Operator::new(cluster.clone());
        let directory = cluster.send(None, READ_DIRECTORY, &());
        let (certificates, directory) = tokio::join!(
            timeout(MAX_ELECTION_TIME, operator.certificates(jurisdiction)),
            timeout(MAX_ELECTION_TIME, directory)
        );
        if let Ok(Ok(certificates)) = certificates {
            let now = bailiwick_client::now();
            let until = SealingKeys::new(&certificates, None).until(now, |_| true);
            self.set_keys(until, now);
        }
        if let Ok(Ok(directory)) = directory {
            self.retired = directory.jurisdictions.iter().any(|entry| {
                entry.jurisdiction == jurisdiction && entry.state == JurisdictionState::Retired
            });
        }

        self
    }

    fn set_keys(&mut self, until: Timestamp, now: Timestamp) {
        self.key_days_left = Some(days_left(until, now));
        self.lacks_keys = until <= now;
    }

    /// Returns whether the leader runs an older program and answered all that it can. Otherwise the
    /// leader has failed or has just changed.
    pub(super) fn has_answered(&self) -> bool {
        self.leader_is_older && self.key_days_left.is_some()
    }

    /// Returns whether the jurisdiction is known to store no records although it should.
    pub(super) fn refuses_records(&self) -> bool {
        !self.retired && (self.frozen || self.lacks_keys)
    }

    /// Returns whether the jurisdiction is known to answer no orders.
    pub(super) fn refuses_orders(&self) -> bool {
        self.frozen
    }

    /// Returns the problems that need an operator. An older program is not one of them.
    pub(super) fn problems(&self) -> Vec<String> {
        let jurisdiction = self.jurisdiction;
        let silent = (!self.has_answered()).then(|| {
            format!(
                "{jurisdiction}: its leader {} did not report on the jurisdiction",
                self.leader
            )
        });
        let frozen = self.frozen.then(|| format!("{jurisdiction} is frozen"));
        let keys = self
            .key_days_left
            .filter(|_| !self.retired)
            .and_then(|days| key_problem(jurisdiction, days));
        [silent, frozen, keys].into_iter().flatten().collect()
    }

    /// Explains what could be checked under a leader with an older program.
    pub(super) fn note(&self) -> Option<String> {
        self.key_days_left.map(|days| {
            format!(
                "{}: approvers and edges are not checked while {} leads with an older program \
                 (days of keys: {days})",
                self.jurisdiction, self.leader
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bailiwick_api::cluster::GroupStatus;
    use bailiwick_api::services::{ConnectedService, JurisdictionNeeds};
    use bailiwick_types::{GroupId, NodeId, PeerRole, ShardId};

    use super::super::Document;
    use super::super::evidence::Evidence;
    use super::super::services::Overview;
    use super::*;

    fn day(number: u64) -> Timestamp {
        Timestamp::from_seconds(number * 24 * 60 * 60)
    }

    fn leader(id: u32, code: &str) -> NodeStatus {
        let node = NodeId(id.into());
        let group = GroupStatus {
            id: GroupId(id),
            shard: Some(ShardId::home(code.parse().expect("a code"))),
            leader: Some(node),
            term: 1,
            last_log: 0,
            applied: 0,
            voters: vec![node],
            records: 0,
            leaves: 0,
            frozen: false,
        };

        NodeStatus {
            node,
            name: format!("vault-{id}").parse().expect("a name"),
            region: "eu".parse().expect("a region"),
            version: "0".to_owned(),
            started_at: Timestamp(0),
            groups: vec![group],
        }
    }

    /// Returns the answer of an upgraded vault that leads a healthy jurisdiction.
    fn healthy(code: &str) -> Services {
        let mut services = Services::default();
        for (role, name) in [
            (PeerRole::Edge, "edge-1"),
            (PeerRole::ApproverWorkflow, "workflow-1"),
            (PeerRole::ApproverWorkflow, "workflow-2"),
            (PeerRole::ApproverLegalReview, "legal-1"),
            (PeerRole::ApproverLegalReview, "legal-2"),
        ] {
            let service = ConnectedService::new(role, name.parse().expect("a name"), None);
            services.connected.push(service);
        }
        let mut needs = JurisdictionNeeds::new(code.parse().expect("a code"), day(20));
        needs.edges = vec!["edge-1".parse().expect("a name")];
        services.jurisdictions.push(needs);
        services
    }

    /// Concludes the status on day 0. Every leader that is missing from `services` runs an older
    /// program and has keys for 20 days, unless `change` says otherwise.
    fn status(
        nodes: &[NodeStatus],
        services: Option<&Services>,
        change: impl Fn(&mut UncheckedJurisdiction),
    ) -> Document {
        let mut unreported = UncheckedJurisdiction::find(nodes, services);
        for entry in &mut unreported {
            entry.leader_is_older = true;
            entry.set_keys(day(20), day(0));
            change(entry);
        }

        let mut document = Document {
            can_lose: Default::default(),
            faulty_replicas: Vec::new(),
            backups: Vec::new(),
            missing_for_production: None,
            custody: None,
            cluster: None,
            commands: None,
            groups: Vec::new(),
            may_not_lead: Vec::new(),
            down: Vec::new(),
            at_risk: Vec::new(),
            faults: Vec::new(),
            refusing: Vec::new(),
            bundles: Vec::new(),
            stores_records: None,
            answers_orders: None,
            system: services.map(|services| {
                let evidence = Evidence::list(services, &[], None, None);
                Overview::evaluate(services, &evidence, None, day(0))
            }),
            unreported,
            without_root: Vec::new(),
            thefts: Default::default(),
            losses: Default::default(),
            pseudonym_keys: Vec::new(),
            retractions: Vec::new(),
            key_reserves: Vec::new(),
            problems: Vec::new(),
            stopped: BTreeSet::new(),
        };
        document.conclude();

        document
    }

    fn verdict(document: &Document) -> (Option<bool>, Option<bool>) {
        (document.stores_records, document.answers_orders)
    }

    #[test]
    fn an_older_leader_is_neither_an_outage_nor_proof_of_health() {
        let nodes = [leader(1, "FR"), leader(2, "DE")];
        for (services, unknown) in [
            (None, "DE, FR"),
            (Some(Services::default()), "DE, FR"),
            (Some(healthy("FR")), "DE"),
        ] {
            let document = status(&nodes, services.as_ref(), |_| {});
            assert_eq!(document.problems, Vec::<String>::new());
            assert_eq!(verdict(&document), (None, None));
            assert_eq!(
                document.verdict(),
                format!(
                    "records can be stored: unknown ({unknown}); \
                     orders can be answered: unknown ({unknown})"
                )
            );
        }

        let upgraded = status(&nodes[..1], Some(&healthy("FR")), |_| {});
        assert_eq!(verdict(&upgraded), (Some(true), Some(true)));
    }

    #[test]
    fn a_freeze_and_missing_keys_are_found_under_an_older_leader() {
        let mut nodes = [leader(1, "FR")];
        let without_keys = status(&nodes, None, |entry| entry.set_keys(day(0), day(0)));
        assert_eq!(verdict(&without_keys), (Some(false), None));
        assert!(without_keys.problems[0].starts_with("FR has keys for less than 5 days"));

        let retired = status(&nodes, None, |entry| {
            entry.set_keys(day(0), day(0));
            entry.retired = true;
        });
        assert_eq!(retired.problems, Vec::<String>::new());
        assert_eq!(verdict(&retired), (None, None));

        nodes[0].groups[0].frozen = true;
        let frozen = status(&nodes, None, |_| {});
        assert_eq!(frozen.problems, ["FR is frozen"]);
        assert_eq!(verdict(&frozen), (Some(false), Some(false)));
    }

    #[test]
    fn a_leader_that_fails_to_answer_is_a_problem() {
        let nodes = [leader(1, "FR")];
        let problem = ["FR: its leader vault-1 did not report on the jurisdiction"];
        let current = status(&nodes, None, |entry| entry.leader_is_older = false);
        assert_eq!(current.problems, problem);
        let older = status(&nodes, None, |entry| entry.key_days_left = None);
        assert_eq!(older.problems, problem);
    }
}
