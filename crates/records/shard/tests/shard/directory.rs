//! Tests the directory: its nodes, its groups and their placement.

use std::assert_matches;

use bailiwick_shard::CommandVersion;
use bailiwick_shard::directory::{
    ChangeJurisdiction, CreateJurisdiction, DirectoryCommand, DirectoryCommandBody as Body,
    DirectoryOutcome, DirectoryRejection, apply, command_versions, description,
};
use bailiwick_topology::{Autopilot, ClusterView, JurisdictionState};
use bailiwick_types::store::{MemoryStore, ReadStore, Table};
use bailiwick_types::{ClusterId, CommandKey, Digest, GroupId, NodeId, ShardId, VaultNode};
use proptest::prelude::*;

use crate::world::{START, name};

fn node(id: u64, region: &str) -> VaultNode {
    VaultNode {
        id: NodeId(id),
        name: name(&format!("node-{id}")),
        region: name(region),
        address: format!("10.0.0.{id}:7000"),
    }
}

fn create(country: &str, regions: &[&str], replicas: u8, partitions: u16) -> Body {
    Body::CreateJurisdiction(CreateJurisdiction {
        jurisdiction: country.parse().unwrap(),
        allowed_regions: regions.iter().map(|region| name(region)).collect(),
        replicas,
        partitions,
        policy: Digest([1; 32]),
    })
}

#[derive(Default, Clone)]
struct Directory {
    store: MemoryStore,
    history: Vec<Vec<u8>>,
}

impl Directory {
    fn started() -> Self {
        let mut directory = Self::default();
        let nodes = vec![
            node(3, "eu"),
            node(1, "eu"),
            node(2, "us"),
            node(4, "eu"),
            node(5, "eu"),
        ];
        let outcome = directory.by(Body::Initialise {
            cluster: ClusterId([1; 16]),
            trust_domain: name("bailiwick.example"),
            nodes,
        });
        assert_eq!(outcome, DirectoryOutcome::Accepted { version: 1 });
        directory
    }

    fn by(&mut self, body: Body) -> DirectoryOutcome {
        let mut key = [0; 16];
        key[..8].copy_from_slice(&(self.history.len() as u64).to_be_bytes());
        let key = CommandKey(key);
        let by = name("operator");
        self.send(DirectoryCommand { key, by, body }.to_bytes().unwrap())
    }

    fn send(&mut self, command: Vec<u8>) -> DirectoryOutcome {
        let outcome = apply(&mut self.store, START, &command).unwrap();
        self.history.push(command);
        DirectoryOutcome::from_bytes(&outcome).unwrap()
    }

    fn rejected(&mut self, body: Body) -> DirectoryRejection {
        let before = self.store.clone();
        match self.by(body) {
            DirectoryOutcome::Rejected(rejection) => {
                assert_eq!(self.store, before);
                rejection
            }
            other => panic!("not rejected: {other:?}"),
        }
    }

    fn view(&self) -> ClusterView {
        description(&self.store).unwrap().unwrap()
    }

    fn done(&mut self, body: Body) {
        if let DirectoryOutcome::Rejected(rejection) = self.by(body) {
            panic!("{rejection}");
        }
    }

    fn version_of(&self, country: &str) -> u64 {
        let view = self.view();
        view.jurisdiction(country.parse().unwrap()).unwrap().version
    }

    fn voters(&self, group: u32) -> Vec<u64> {
        let view = description(&self.store).unwrap().unwrap();
        let group = view
            .groups
            .iter()
            .find(|entry| entry.id == GroupId(group))
            .unwrap();
        group.voters.iter().map(|node| node.0).collect()
    }
}

#[test]
fn groups_go_to_the_least_loaded_nodes_of_allowed_regions() {
    let mut directory = Directory::started();
    let outcome = directory.by(create("FR", &["eu"], 3, 1));
    let shard = ShardId::home("FR".parse().unwrap());
    let groups = vec![(GroupId(1), shard)];
    assert_eq!(outcome, DirectoryOutcome::Created { version: 2, groups });
    assert_eq!(directory.voters(1), [1, 3, 4]);

    directory.by(create("DE", &["eu"], 3, 1));
    assert_eq!(directory.voters(2), [1, 3, 5]);
    directory.by(create("US", &["us"], 1, 1));
    assert_eq!(directory.voters(3), [2]);

    directory.by(create("ES", &["eu"], 1, 3));
    assert_eq!(
        [4, 5, 6].map(|group| directory.voters(group)),
        [[4], [5], [1]]
    );

    let view = description(&directory.store).unwrap().unwrap();
    assert_eq!(view.version, 5);
    let voters: Vec<_> = view.directory_voters.iter().map(|node| node.0).collect();
    assert_eq!(voters, [1, 2, 3, 4, 5]);
}

#[test]
fn what_breaks_a_rule_is_refused() {
    let mut directory = Directory::started();
    let eligible = 1;
    let needed = 3;
    let few = DirectoryRejection::TooFewNodes { eligible, needed };
    assert_eq!(directory.rejected(create("US", &["us"], 3, 1)), few);

    // An empty list of regions allows no node.
    let eligible = 0;
    let needed = 1;
    let none = DirectoryRejection::TooFewNodes { eligible, needed };
    assert_eq!(directory.rejected(create("US", &[], 1, 1)), none);

    let even = DirectoryRejection::Replicas(2);
    assert_eq!(directory.rejected(create("FR", &["eu"], 2, 1)), even);
    let zero = DirectoryRejection::Replicas(0);
    assert_eq!(directory.rejected(create("FR", &["eu"], 0, 1)), zero);

    let zero = DirectoryRejection::Partitions(0);
    assert_eq!(directory.rejected(create("FR", &["eu"], 3, 0)), zero);
    directory.by(create("FR", &["eu"], 3, 1));

    let exists = DirectoryRejection::JurisdictionExists("FR".parse().unwrap());
    assert_eq!(directory.rejected(create("FR", &["eu"], 3, 1)), exists);
    let reused = DirectoryRejection::NodeId(NodeId(2));
    assert_eq!(
        directory.rejected(Body::AddNode {
            node: node(2, "eu")
        }),
        reused
    );

    let mut taken = node(9, "eu");
    taken.address = "10.0.0.1:7000".to_owned();
    let expected = DirectoryRejection::NodeTaken(NodeId(9));
    assert_eq!(directory.rejected(Body::AddNode { node: taken }), expected);

    let in_use = DirectoryRejection::NodeInUse(NodeId(1));
    assert_eq!(
        directory.rejected(Body::RemoveNode { node: NodeId(1) }),
        in_use
    );

    let group = GroupId(1);
    let remove = NodeId(1);
    let add = NodeId(2);
    let node = add;
    let region = name("us");
    let elsewhere = DirectoryRejection::RegionNotAllowed { node, region };
    assert_eq!(
        directory.rejected(Body::ReplaceVoter { group, remove, add }),
        elsewhere
    );

    let again = Body::Initialise {
        cluster: ClusterId([2; 16]),
        trust_domain: name("x"),
        nodes: vec![],
    };

    let cluster = ClusterId([1; 16]);
    assert_eq!(
        directory.rejected(again),
        DirectoryRejection::AlreadyInitialised(cluster)
    );
}

/// Checks the limits that docs/reference/limits.md states for nodes, partitions and replicas.
#[test]
fn a_cluster_ends_at_64_nodes_and_a_jurisdiction_at_64_partitions_of_7_replicas() {
    let mut directory = Directory::started();
    for id in 6..=64 {
        let node = node(id, "eu");
        directory.done(Body::AddNode { node });
    }

    let node = node(65, "eu");
    assert_eq!(
        directory.rejected(Body::AddNode { node }),
        DirectoryRejection::NodeCount { limit: 64 }
    );
    assert_eq!(
        directory.rejected(create("FR", &["eu"], 7, 65)),
        DirectoryRejection::Partitions(65)
    );
    assert_eq!(
        directory.rejected(create("FR", &["eu"], 9, 64)),
        DirectoryRejection::Replicas(9)
    );
    directory.done(create("FR", &["eu"], 7, 64));
}

/// Checks the limit in docs/reference/limits.md. It exists because removed nodes' names stay
/// reserved, and the whole directory is one row.
#[test]
fn a_cluster_removes_at_most_512_nodes() {
    let mut directory = Directory::started();
    for id in 6..6 + 512 {
        let node = node(id, "eu");
        directory.done(Body::AddNode { node });
        directory.done(Body::RemoveNode { node: NodeId(id) });
    }

    let node = node(1000, "eu");
    directory.done(Body::AddNode { node });
    let refused = directory.rejected(Body::RemoveNode { node: NodeId(1000) });
    assert_eq!(refused, DirectoryRejection::NodeCount { limit: 512 });
    assert_eq!(
        refused.to_string(),
        "the cluster has removed 512 nodes and cannot remove more: drain the node and leave it listed"
    );

    let too_many = DirectoryRejection::NodeCount { limit: 64 };
    assert_eq!(too_many.to_string(), "a cluster has 1 to 64 nodes");
}

#[test]
fn a_node_is_replaced_and_its_id_never_comes_back() {
    let mut directory = Directory::started();
    directory.by(create("FR", &["eu"], 3, 1));
    let group = GroupId(1);
    let remove = NodeId(1);
    let add = NodeId(5);
    directory.by(Body::ReplaceVoter { group, remove, add });
    assert_eq!(directory.voters(1), [3, 4, 5]);

    // An initial voter cannot be removed before the group has started, because one of them creates
    // the group.
    let in_use = DirectoryRejection::NodeInUse(NodeId(1));
    let remove = Body::RemoveNode { node: NodeId(1) };
    assert_eq!(directory.rejected(remove.clone()), in_use);

    let members = vec![NodeId(3), NodeId(4), NodeId(5)];
    directory.done(Body::GroupMembers { group, members });
    directory.done(remove);
    directory.by(Body::RemoveNode { node: NodeId(2) });

    let voters: Vec<_> = description(&directory.store)
        .unwrap()
        .unwrap()
        .directory_voters
        .iter()
        .map(|node| node.0)
        .collect();
    assert_eq!(voters, [3, 4, 5]);

    let reused = DirectoryRejection::NodeId(NodeId(1));
    assert_eq!(
        directory.rejected(Body::AddNode {
            node: node(1, "eu")
        }),
        reused
    );

    let added = directory.by(Body::AddNode {
        node: node(6, "eu"),
    });
    assert_eq!(added, DirectoryOutcome::Accepted { version: 7 });
}

#[test]
fn a_retried_command_is_the_same_command() {
    let mut directory = Directory::started();
    let first = directory.by(create("FR", &["eu"], 3, 1));
    let command = directory.history.last().unwrap().clone();
    directory.by(create("DE", &["eu"], 3, 1));
    let before = directory.store.clone();
    assert_eq!(directory.send(command), first);
    assert_eq!(directory.store, before);
}

fn change(directory: &Directory, country: &str, regions: &[&str]) -> ChangeJurisdiction {
    ChangeJurisdiction {
        jurisdiction: country.parse().unwrap(),
        expected: directory.version_of(country),
        allowed_regions: Some(regions.iter().map(|region| name(region)).collect()),
        replicas: None,
        policy: None,
    }
}

#[test]
fn a_draining_node_is_replaced_where_there_is_another_and_needed_where_not() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 1));
    directory.done(create("US", &["us"], 1, 1));

    let drain = |id, draining| Body::DrainNode {
        node: NodeId(id),
        draining,
    };
    let needed = DirectoryRejection::NodeNeeded {
        node: NodeId(2),
        jurisdiction: "US".parse().unwrap(),
        eligible: 0,
        needed: 1,
    };
    assert_eq!(directory.rejected(drain(2, true)), needed);

    // A dry run must predict correctly which shards would stay on a drained node.
    let view = description(&directory.store).unwrap().unwrap();
    let us = ShardId::home("US".parse().unwrap());
    assert_eq!(view.stays_when_drained(NodeId(2)), [us]);
    assert_eq!(view.stays_when_drained(NodeId(3)), []);
    assert_eq!(directory.voters(1), [1, 3, 4]);

    directory.done(drain(3, true));
    assert_eq!(directory.voters(1), [1, 4, 5]);

    // Placement is stable, so groups do not move back when the draining stops.
    directory.done(drain(3, false));
    assert_eq!(directory.voters(1), [1, 4, 5]);

    // The group reports that the node is still a member, so it cannot be removed yet.
    let members = vec![NodeId(1), NodeId(3), NodeId(4)];
    directory.done(Body::GroupMembers {
        group: GroupId(1),
        members,
    });

    let remove = || Body::RemoveNode { node: NodeId(3) };
    let in_use = DirectoryRejection::NodeInUse(NodeId(3));
    assert_eq!(directory.rejected(remove()), in_use);

    let members = vec![NodeId(1), NodeId(4), NodeId(5)];
    directory.done(Body::GroupMembers {
        group: GroupId(1),
        members,
    });
    directory.done(remove());

    let mut reused = node(9, "eu");
    reused.name = name("node-3");
    let taken = DirectoryRejection::NodeTaken(NodeId(9));
    assert_eq!(directory.rejected(Body::AddNode { node: reused }), taken);
}

#[test]
fn a_lost_node_is_replaced_and_stays_for_want_of_another() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 1));
    directory.done(create("US", &["us"], 1, 1));

    let lost = |id| Body::NodeContact {
        node: NodeId(id),
        lost_since: Some(START),
    };
    directory.done(lost(2));
    assert_eq!(directory.voters(2), [2]);

    directory.done(lost(1));
    assert_eq!(directory.voters(1), [3, 4, 5]);
    directory.done(lost(4));
    assert_eq!(directory.voters(1), [3, 4, 5]);

    // When a lost node comes back, it can replace another lost one.
    directory.done(Body::NodeContact {
        node: NodeId(1),
        lost_since: None,
    });
    assert_eq!(directory.voters(1), [1, 3, 5]);

    // With automatic cleanup off, a lost node keeps its groups until an operator moves them.
    let by_hand = Autopilot {
        cleanup_dead_servers: false,
        ..Autopilot::default()
    };
    directory.done(Body::ConfigureAutopilot(by_hand));
    directory.done(lost(1));
    assert_eq!(directory.voters(1), [1, 3, 5]);

    let impossible = Autopilot {
        dead_server_last_contact_threshold_ms: 1,
        ..by_hand
    };
    let refused = directory.rejected(Body::ConfigureAutopilot(impossible));
    assert_matches!(refused, DirectoryRejection::Autopilot { .. });
}

#[test]
fn a_jurisdiction_leaves_a_region_step_by_step() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 1, 1));
    assert_eq!(directory.voters(1), [1]);

    let fr = "FR".parse().unwrap();
    let eu = name("eu");
    let us = name("us");
    let stale = ChangeJurisdiction {
        expected: 1,
        ..change(&directory, "FR", &["us"])
    };
    let rejection = directory.rejected(Body::ChangeJurisdiction(stale));
    assert_matches!(rejection, DirectoryRejection::Version { found: 2, .. });

    directory.done(Body::ChangeJurisdiction(change(&directory, "FR", &["us"])));
    assert_eq!(directory.voters(1), [2]);
    let view = directory.view();
    assert!(view.may_hold(fr, &eu) && view.may_hold(fr, &us));
    assert!(view.groups[0].belongs_on(NodeId(1)));

    // The old region stays allowed while its node is still a member, and not after that.
    for (members, holds) in [(vec![NodeId(1), NodeId(2)], true), (vec![NodeId(2)], false)] {
        let group = GroupId(1);
        directory.done(Body::GroupMembers { group, members });
        assert_eq!(directory.view().may_hold(fr, &eu), holds);
    }

    assert!(!directory.view().groups[0].belongs_on(NodeId(1)));
    let nobody = change(&directory, "FR", &["mars"]);
    let eligible = 0;
    let needed = 1;
    let few = DirectoryRejection::TooFewNodes { eligible, needed };
    assert_eq!(directory.rejected(Body::ChangeJurisdiction(nobody)), few);
}

#[test]
fn a_retired_jurisdiction_is_deleted_and_its_code_never_comes_back() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 1));
    let jurisdiction = "FR".parse().unwrap();
    let delete = |expected| Body::DeleteJurisdiction {
        jurisdiction,
        expected,
    };

    let serving = DirectoryRejection::JurisdictionState {
        jurisdiction,
        state: JurisdictionState::Serving,
    };
    assert_eq!(directory.rejected(delete(2)), serving);

    directory.done(Body::RetireJurisdiction {
        jurisdiction,
        expected: 2,
    });
    assert_eq!(directory.view().groups.len(), 1);

    directory.done(delete(3));
    assert!(directory.view().groups.is_empty());
    assert!(!directory.view().may_hold(jurisdiction, &name("eu")));

    let exists = DirectoryRejection::JurisdictionExists(jurisdiction);
    assert_eq!(directory.rejected(create("FR", &["eu"], 3, 1)), exists);
}

#[test]
fn a_node_begins_with_one_disk_for_good() {
    let mut directory = Directory::started();
    let begin = |byte| Body::BeginNode {
        node: NodeId(1),
        disk: Digest([byte; 32]),
    };
    directory.done(begin(1));
    directory.done(begin(1));
    let other = DirectoryRejection::OtherDisk(NodeId(1));
    assert_eq!(directory.rejected(begin(2)), other);
}

/// If the last sound voter leaves and only draining nodes remain, one of those becomes the voter.
#[test]
fn a_directory_is_never_without_a_voter() {
    let mut directory = Directory::started();
    let drain = |id| Body::DrainNode {
        node: NodeId(id),
        draining: true,
    };
    for body in [
        Body::RemoveNode { node: NodeId(3) },
        drain(4),
        Body::RemoveNode { node: NodeId(1) },
        drain(5),
        Body::RemoveNode { node: NodeId(2) },
    ] {
        directory.by(body);
        let voters = directory.view().directory_voters;
        assert_eq!(voters.len() % 2, 1, "{voters:?}");
    }
}
/// Only one designated node may create a group. If that node is lost first, the group must be
/// placed again or it would wait forever.
#[test]
fn a_group_whose_maker_is_lost_is_placed_anew() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 1));
    let again = Body::PlaceAnew { group: GroupId(1) };
    let stands = DirectoryRejection::GroupStands(GroupId(1));
    assert_eq!(directory.rejected(again.clone()), stands);

    let first = directory.view().groups[0].first_voters.clone();
    let maker = GroupId(1).maker(&first).unwrap();
    directory.done(Body::NodeContact {
        node: maker,
        lost_since: Some(START),
    });
    directory.done(again.clone());

    let view = directory.view();
    let group = &view.groups[0];
    assert_eq!((group.id, group.shard.partition), (GroupId(2), 0));
    assert!(!group.first_voters.contains(&maker), "{group:?}");
    assert_eq!(
        directory.rejected(again),
        DirectoryRejection::UnknownGroup(GroupId(1))
    );

    // A group that has had a leader is never placed again, regardless of which nodes are lost.
    let members = group.first_voters.clone();
    let group = GroupId(2);
    directory.done(Body::GroupMembers { group, members });

    let maker = group.maker(&view.groups[0].first_voters).unwrap();
    directory.done(Body::NodeContact {
        node: maker,
        lost_since: Some(START),
    });

    let stands = DirectoryRejection::GroupStands(group);
    assert_eq!(directory.rejected(Body::PlaceAnew { group }), stands);
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn directory_is_total_and_deterministic(
        steps in proptest::collection::vec((0..14u8, 0..9u64, 0..4u8), 0..60),
        noise in any::<Vec<u8>>(),
    ) {
        let mut directory = Directory::started();
        for (kind, a, b) in steps {
            let region = ["eu", "us"][usize::from(b & 1)];
            let group = GroupId(a as u32);
            let remove = NodeId(u64::from(b));
            let add = NodeId(a);
            let country = ["FR", "DE", "US", "GB"][usize::from(b)];
            directory.by(match kind {
                0 => Body::AddNode { node: node(a + 3, region) },
                1 => Body::RemoveNode { node: NodeId(a) },
                2 => Body::ReplaceVoter { group, remove, add },
                3 => Body::ChangeAddress { node: NodeId(a), address: format!("h{b}:1") },
                4 => Body::DrainNode { node: NodeId(a), draining: b < 2 },
                5 => Body::NodeContact {
                    node: NodeId(a),
                    lost_since: (b < 2).then_some(START),
                },
                6 => Body::GroupMembers { group, members: vec![NodeId(a), remove] },
                7 | 8 => {
                    let known = directory.view();
                    let Some(entry) = known.jurisdictions.first() else { continue };
                    let jurisdiction = entry.jurisdiction;
                    let expected = entry.version;
                    match a {
                        0 => Body::RetireJurisdiction { jurisdiction, expected },
                        1 => Body::DeleteJurisdiction { jurisdiction, expected },
                        _ => Body::ChangeJurisdiction(ChangeJurisdiction {
                            jurisdiction,
                            expected,
                            allowed_regions: Some(vec![name(region)]),
                            replicas: (b > 1).then_some(b),
                            policy: None,
                        }),
                    }
                }
                9 => Body::PlaceAnew { group },
                _ => create(country, &[region], a as u8 % 4, u16::from(b)),
            });
            let view = description(&directory.store).unwrap().unwrap();
            for group in &view.groups {
                let rules = view.jurisdiction(group.shard.jurisdiction).unwrap();
                prop_assert_eq!(group.voters.len(), usize::from(rules.replicas));
                for voter in &group.voters {
                    let region = &view.node(*voter).unwrap().region;
                    prop_assert!(rules.allowed_regions.contains(region));
                }
            }
            prop_assert_eq!(view.directory_voters.len() % 2, 1);
        }
        directory.send(noise);
        let mut replica = MemoryStore::default();
        for command in &directory.history {
            apply(&mut replica, START, command).unwrap();
        }
        prop_assert_eq!(replica, directory.store);
    }
}

/// The version in force is the highest one that all nodes support. It rises when the last older
/// node is upgraded or removed, and never falls.
#[test]
fn a_version_is_in_force_when_the_last_node_applies_it() {
    let mut directory = Directory::started();
    let first = CommandVersion::FIRST;
    let second = CommandVersion(first.0 + 1);
    let says = |node, newest| Body::NodeCommands {
        node: NodeId(node),
        newest,
    };

    let in_force = |directory: &Directory| command_versions(&directory.store).unwrap().in_force;
    let behind = |directory: &Directory| {
        let versions = command_versions(&directory.store).unwrap();
        let view = directory.view();
        Vec::from_iter(versions.behind(&view, second).iter().map(|node| node.id))
    };

    for node in 1..=4 {
        directory.by(says(node, second));
        assert_eq!(in_force(&directory), first, "node 5 has said nothing");
    }

    // The new version is not in force yet, so a node may still go back to its earlier build.
    directory.by(says(4, first));
    assert_eq!(behind(&directory), [NodeId(4), NodeId(5)]);
    directory.by(says(5, second));
    assert_eq!(in_force(&directory), first);
    assert_eq!(behind(&directory), [NodeId(4)]);

    directory.by(says(4, second));
    assert_eq!(in_force(&directory), second);
    let newest = first;
    let in_force_now = second;
    assert_eq!(
        directory.rejected(says(3, first)),
        DirectoryRejection::TooOld {
            node: NodeId(3),
            newest,
            in_force: in_force_now
        }
    );

    // A new node that has not reported its version does not lower the version in force.
    directory.by(Body::AddNode {
        node: node(6, "eu"),
    });
    assert_eq!(in_force(&directory), second);
    assert_eq!(
        directory.rejected(says(9, second)),
        DirectoryRejection::UnknownNode(NodeId(9))
    );
}

/// Replaces the oldest machine every month for three years. The test fails if a group keeps a voter
/// that has left, or if the directory keeps more about a removed node than the entry that reserves
/// its name.
#[test]
fn voters_are_replaced_for_years() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 1));
    let bytes = |directory: &Directory| {
        let row = directory.store.get(Table::new(60), &[]).unwrap();
        row.unwrap().len()
    };

    let group = GroupId(1);
    let before = bytes(&directory);
    for id in 6..42 {
        let nodes = directory.view().nodes;
        let is_european = |node: &&VaultNode| node.region == name("eu");
        let oldest = nodes.iter().find(is_european).unwrap().id;
        directory.done(Body::AddNode {
            node: node(id, "eu"),
        });
        directory.done(Body::DrainNode {
            node: oldest,
            draining: true,
        });

        let members = directory.view().groups[0].voters.clone();
        assert!(members.len() == 3 && !members.contains(&oldest));
        directory.done(Body::GroupMembers { group, members });
        directory.done(Body::RemoveNode { node: oldest });
    }

    let nodes = directory.view().nodes.len();
    let grown = bytes(&directory) - before;
    assert_eq!(nodes, 5);
    assert!(grown < 36 * 64, "{grown} bytes for 36 machines");
}

/// A command from a newer build must not be rejected as malformed, because this replica would then
/// diverge from the others.
#[test]
fn a_command_of_a_newer_build_stops_a_replica() {
    let mut directory = Directory::started();
    let command = DirectoryCommand {
        key: CommandKey([7; 16]),
        by: name("operator"),
        body: Body::DrainNode {
            node: NodeId(1),
            draining: true,
        },
    };
    let mut bytes = command.to_bytes().unwrap();

    let variant = 16 + 8 + "operator".len();
    assert_eq!(bytes[variant..variant + 4], 7u32.to_le_bytes());
    bytes[variant..variant + 4].copy_from_slice(&1000u32.to_le_bytes());

    let stopped = apply(&mut directory.store, START, &bytes).unwrap_err();
    assert!(stopped.0.contains("start a newer build"), "{stopped}");

    // Garbage is merely rejected, even if it starts with the number of a known variant.
    let mut garbage = vec![b"garbage".to_vec()];
    for known in 0..15u32 {
        let mut cut = bytes[..variant].to_vec();
        cut.extend(known.to_le_bytes());
        garbage.push(cut);
    }

    for bytes in garbage {
        let outcome = apply(&mut directory.store, START, &bytes).unwrap();
        assert_eq!(
            DirectoryOutcome::from_bytes(&outcome).unwrap(),
            DirectoryOutcome::Rejected(DirectoryRejection::Malformed)
        );
    }
}

#[test]
fn added_groups_follow_the_existing_ones() {
    let mut directory = Directory::started();
    directory.done(create("FR", &["eu"], 3, 2));
    let jurisdiction = "FR".parse().unwrap();
    let add = |expected, count| Body::AddGroups {
        jurisdiction,
        expected,
        count,
    };
    assert_eq!(
        directory.rejected(add(2, 65)),
        DirectoryRejection::Partitions(65)
    );

    directory.done(add(2, 5));
    directory.done(add(3, 4));
    let view = directory.view();
    assert!(
        view.groups
            .iter()
            .map(|group| group.shard.partition)
            .eq(0..5)
    );
    assert_eq!(view.jurisdiction(jurisdiction).unwrap().partitions, 2);
}
