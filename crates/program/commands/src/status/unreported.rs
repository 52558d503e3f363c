//! Finds the jurisdictions whose leader sent no report on approvers and edges, because it has
//! failed or has just changed.

use std::collections::BTreeMap;

use bailiwick_api::cluster::NodeStatus;
use bailiwick_api::services::Services;
use bailiwick_types::Jurisdiction;
use serde::Serialize;

use super::has_frozen_partition;

/// A jurisdiction that has a leader, but whose approvers and edges could not be checked.
#[derive(Debug, Serialize)]
pub(super) struct UncheckedJurisdiction {
    pub(super) jurisdiction: Jurisdiction,
    leader: String,
    pub(super) frozen: bool,
}

impl UncheckedJurisdiction {
    /// Finds the jurisdictions that have a leader but are missing from `services`.
    pub(super) fn find(nodes: &[NodeStatus], services: Option<&Services>) -> Vec<Self> {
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
                        frozen: group.frozen || has_frozen_partition(nodes, jurisdiction),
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

    /// Returns the problems that need an operator.
    pub(super) fn problems(&self) -> Vec<String> {
        let jurisdiction = self.jurisdiction;
        let leader = &self.leader;
        let mut problems = vec![format!(
            "{jurisdiction}: its leader {leader} did not report on the jurisdiction"
        )];
        if self.frozen {
            problems.push(format!("{jurisdiction} is frozen"));
        }
        problems
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bailiwick_api::cluster::GroupStatus;
    use bailiwick_api::services::{ConnectedService, JurisdictionNeeds};
    use bailiwick_types::{GroupId, NodeId, PeerRole, ShardId, Timestamp};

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

    /// Returns the answer of a vault that leads a healthy jurisdiction.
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

    /// Concludes the status on day 0.
    fn status(nodes: &[NodeStatus], services: Option<&Services>) -> Document {
        let unreported = UncheckedJurisdiction::find(nodes, services);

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
    fn a_silent_leader_is_a_problem_but_proves_no_outage() {
        let nodes = [leader(1, "FR"), leader(2, "DE")];
        for (services, unknown) in [
            (None, "DE, FR"),
            (Some(Services::default()), "DE, FR"),
            (Some(healthy("FR")), "DE"),
        ] {
            let document = status(&nodes, services.as_ref());
            let problem = "DE: its leader vault-2 did not report on the jurisdiction";
            assert_eq!(document.problems[0], problem);
            assert_eq!(document.problems.len(), unknown.split(", ").count());
            assert_eq!(verdict(&document), (None, None));
            assert_eq!(
                document.verdict(),
                format!(
                    "records can be stored: unknown ({unknown}); \
                     orders can be answered: unknown ({unknown})"
                )
            );
        }

        let reported = status(&nodes[..1], Some(&healthy("FR")));
        assert_eq!(verdict(&reported), (Some(true), Some(true)));
    }

    #[test]
    fn a_freeze_is_found_under_a_silent_leader() {
        let mut nodes = [leader(1, "FR")];
        nodes[0].groups[0].frozen = true;
        let frozen = status(&nodes, None);
        assert_eq!(frozen.problems[1..], ["FR is frozen"]);
        assert_eq!(verdict(&frozen), (Some(false), Some(false)));
    }
}
