//! Tests the findings about the records that link an order's numbers and addresses to accounts.

use std::time::Duration;

use bailiwick_envelope::coverage::BlockProof;
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
use bailiwick_policy::Order;
use bailiwick_policy::connection::Connection;
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::Digest;

use super::found::{ADDRESS, NUMBER, search_for_proof, world};
use super::world::{NOON, name};
use crate::links::{EarlierBlocks, LinkCheck, check_links};

const SECOND: Duration = Duration::from_secs(1);

/// Attack: the provider's edge backdates a block, and its vault shows a leaf that suits it.
#[test]
fn only_a_leaf_of_the_own_log_from_before_the_order_covers_a_block() {
    let mut world = world();
    let record = search_for_proof(&mut world, NUMBER);
    let digest = Digest(leaf_hash(&record.manifest.hash().0));
    world.log_leaf(LeafContent::Stored { count: 1, digest });
    world.sync();

    let tree = MerkleTree::from_leaves(
        world
            .leaves
            .iter()
            .map(|leaf| leaf_hash(&leaf.data()))
            .collect::<Vec<_>>(),
    );

    let index = world.leaves.len() - 1;
    let proven = ProvenLeaf {
        index: index as u64,
        leaf: world.leaves[index].clone(),
        proof: tree
            .prove(index as u64)
            .unwrap()
            .into_iter()
            .map(Digest)
            .collect(),
    };
    let logged_at = proven.leaf.logged_at;

    let verify =
        |proven, partition, until| EarlierBlocks::verify(&world.follower, proven, partition, until);
    let blocks = verify(&proven, 0, logged_at).unwrap();
    let proof = BlockProof::new(0, None, Vec::new());
    assert!(blocks.covers(&record, &proof));

    let mut planted = record.clone();
    planted.manifest.block += 1;
    assert!(!blocks.covers(&planted, &proof));

    let issued_at = logged_at.minus(SECOND);
    assert!(verify(&proven, 0, issued_at).is_none());
    assert!(verify(&proven, 1, logged_at).is_none());

    let mut backdated = proven.clone();
    backdated.leaf.logged_at = issued_at;
    assert!(verify(&backdated, 0, issued_at).is_none());
}

#[test]
fn a_late_uncovered_or_suspect_link_is_a_finding() {
    let mut world = world();
    for target in [NUMBER, ADDRESS] {
        let record = search_for_proof(&mut world, target);
        let stored_at = record.manifest.edge_time;
        let seen_at = record.label.minute.start();
        let found = FoundAccounts {
            records: vec![(target.to_owned(), record)],
        };

        let mut order = Order::parse(include_str!("../../../../../config/order.json")).unwrap();
        order.issued_at = stored_at;
        let check = |order: &Order, thefts: &[DeclaredTheft], is_covered: bool| {
            check_links(order, &found, &world.trust, thefts, |_| is_covered)[target].clone()
        };

        let sound = LinkCheck {
            stored_at,
            ..LinkCheck::default()
        };
        assert_eq!(check(&order, &[], true), sound);
        assert!(check(&order, &[], false).is_uncovered);

        let theft = Theft::new(Sender::Backend, name("backend-1"), stored_at);
        let declared = DeclaredTheft::new(theft, NOON.plus(3600 * SECOND));
        assert!(check(&order, &[declared], true).is_suspect);

        order.issued_at = stored_at.minus(SECOND);
        assert!(check(&order, &[], true).is_after_order);
        order.scope.connections = vec![Connection {
            at: Some(seen_at.minus(2400 * SECOND)),
            ..Connection::any(ADDRESS.parse().unwrap())
        }];
        assert_eq!(check(&order, &[], true).is_other_time, target == ADDRESS);
    }
}

/// Attack: a vault leaves a theft out of its reply, or gives it a later start.
#[test]
fn a_vault_cannot_hide_a_theft_that_the_log_has_announced() {
    let mut world = world();
    let declared =
        |since| DeclaredTheft::new(Theft::new(Sender::Backend, name("backend-1"), since), NOON);
    let theft = declared(NOON.minus(60 * SECOND));
    world.log_leaf(LeafContent::Enrolment {
        digest: Digest([1; 32]),
    });
    world.sync();
    assert!(!world.follower.has_hidden_theft(&[]));
    world.log_leaf(theft.leaf());
    world.sync();
    assert!(world.follower.has_hidden_theft(&[]));
    assert!(world.follower.has_hidden_theft(&[declared(NOON)]));
    assert!(!world.follower.has_hidden_theft(&[declared(NOON), theft]));
}
