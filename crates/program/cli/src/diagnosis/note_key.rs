//! Checks that the approvers know the key with which a vault node signs checkpoints (its note key).
//! Until they do, the node may not be a leader.

use bailiwick_api::approver::Unfollowed;
use bailiwick_client::calls;

use super::Finding;
use super::peers::connect;
use super::service::ServiceFile;

const CHECK: &str = "followed";

/// Asks every vault node about the groups that it leads. Nodes that do not answer are reported by
/// another check.
pub(super) async fn check(service: &ServiceFile) -> Vec<Finding> {
    let ServiceFile::Vault(config) = service else {
        return Vec::new();
    };

    let seeds = config.seeds.iter().map(|seed| seed.address.clone());

    // Get the current list of nodes, because the cluster may have changed since the configuration
    // was written.
    let Some((cluster, described)) = connect(service, seeds.collect()).await else {
        return Vec::new();
    };

    let asked = described
        .nodes
        .iter()
        .map(|node| cluster.send_to_node(&node.address, calls::READ_FOLLOWERS, &()));
    let own = futures::future::join_all(asked)
        .await
        .into_iter()
        .flatten()
        .flatten()
        .filter(|found| found.name == config.name)
        .collect();
    findings(own)
}

fn findings(own: Vec<Unfollowed>) -> Vec<Finding> {
    if own.is_empty() {
        return vec![Finding::ok(
            CHECK,
            "no approver is known to be missing this node's note key",
        )];
    }
    own.into_iter().map(group_finding).collect()
}

fn group_finding(found: Unfollowed) -> Finding {
    let mut by: Vec<&str> = found.by.iter().map(|name| name.as_str()).collect();
    by.sort_unstable();
    by.dedup();
    let what = format!(
        "may not lead {}: its note key is unknown to {}",
        found.shard.jurisdiction,
        by.join(", ")
    );
    let remedy = "give them the key, which the node logs when it starts, for \
                  `[[jurisdictions.voters]]` in their trust files";
    Finding::warn(CHECK, what, remedy)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{NodeId, ShardId};

    use super::*;
    use crate::diagnosis::Level;

    #[test]
    fn a_node_that_may_not_lead_names_who_must_learn_its_key() {
        assert_eq!(findings(Vec::new())[0].level, Level::Ok);
        let name = |text: &str| text.parse().expect("a name");
        let found = Unfollowed {
            shard: ShardId::home("FR".parse().expect("a code")),
            node: NodeId(7),
            name: name("vault-7"),
            by: vec![name("workflow-2"), name("workflow-1")],
        };
        let told = findings(vec![found]);
        assert_eq!(told[0].level, Level::Warn);
        let expected = "may not lead FR: its note key is unknown to workflow-1, workflow-2";
        assert_eq!(told[0].found, expected);
    }
}
