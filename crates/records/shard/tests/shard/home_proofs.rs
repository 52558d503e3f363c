//! Tests that a further partition believes no vault about an unfreeze, the retention or the end of
//! a hold. The lying vault here chooses every message, but has no person's key.

use std::assert_matches;

use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::hold::{HoldAction, HoldOrder};
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::signers::Signers;
use bailiwick_shard::rejection::{ErasureRejection, SignerRejection as Why};
use bailiwick_shard::{CommandBody, HomeProof, Outcome, Proof, SignedHold, query};
use bailiwick_types::{Digest, Minute, Role};

use crate::holds::{agree, decide, order, place};
use crate::kept::{allow, keep, whole};
use crate::partitions::{COUNT, second_subject_in, subject_in};
use crate::retention::{kept, sweep, write};
use crate::signed::{freeze, is_frozen, publish, publishing, refused, send, staff};
use crate::world::*;

/// Returns a home group and a further partition that both have a root. The partition has records
/// of two subjects, and may delete addresses after 365 days.
fn groups(unfreeze_signers: u8) -> (World, World) {
    let mut home = World::blank();
    home.genesis();
    home.by("system", CommandBody::SetPartitions { count: COUNT });
    home.by("operator", CommandBody::StatePolicy(policy(1, 365)));
    home.furnish();

    let mut further = World::further(&home, 1);
    write(&mut further, &[subject_in(1), second_subject_in(1)], 1);
    publish(
        &mut home,
        &members(),
        &Signers::new(staff(), unfreeze_signers),
    );

    for roster in query::signer_rosters(&home.store).unwrap() {
        assert_eq!(further.by("vault-1", publishing(roster)), Outcome::Accepted);
    }

    home.adopt();
    further.adopt();
    allow(&mut further, 1, 365);
    (home, further)
}

fn prove(further: &mut World, proof: Option<HomeProof>) -> Outcome {
    further.by("vault-1", CommandBody::ProveHome(proof.expect("a proof")))
}

/// Builds the message that says that the home group is not frozen, whether or not it is.
fn not_frozen(home: &World) -> CommandBody {
    let mut state = query::home_state(&home.store).unwrap().unwrap();
    state.frozen = None;
    CommandBody::MirrorHome(state)
}

fn permission(world: &World, version: u32, max_days: u32) -> CommandBody {
    CommandBody::AllowDeletion {
        shard: world.shard,
        leaves: u64::MAX,
        policy: policy(version, max_days),
    }
}

/// Builds a history for `any_command`.
pub fn history() -> World {
    let (mut home, mut further) = groups(1);
    let order = placed(&mut home);
    prove(
        &mut further,
        Some(HomeProof::Holds(vec![signed(&home, &order)])),
    );
    further
}

#[test]
fn a_partition_stays_frozen_until_it_has_seen_the_operators_signatures() {
    let (mut home, mut further) = groups(2);
    let unproven = Why::UnprovenUnfreeze.into();
    freeze(&mut home);
    further.mirror(&home);
    assert_eq!(refused(&mut further, "liar", not_frozen(&home)), unproven);

    send(&mut home, "olga", CommandBody::Unfreeze);
    prove(&mut further, query::unfreeze_proof(&home.store).unwrap());
    assert_eq!(refused(&mut further, "liar", not_frozen(&home)), unproven);

    send(&mut home, "omar", CommandBody::Unfreeze);
    let both = query::unfreeze_proof(&home.store).unwrap();
    prove(&mut further, both.clone());
    further.mirror(&home);
    assert!(!is_frozen(&further));

    // The same signatures do not end the next freeze.
    freeze(&mut home);
    further.mirror(&home);
    prove(&mut further, both);
    assert_eq!(refused(&mut further, "liar", not_frozen(&home)), unproven);
}

#[test]
fn the_signature_on_an_unfreeze_that_a_partition_missed_ends_no_later_freeze() {
    let (mut home, mut further) = groups(1);
    freeze(&mut home);
    send(&mut home, "olga", CommandBody::Unfreeze);
    home.wait(3600);
    further.wait(3600);
    freeze(&mut home);
    further.mirror(&home);
    prove(&mut further, query::unfreeze_proof(&home.store).unwrap());
    let why = refused(&mut further, "liar", not_frozen(&home));
    assert_eq!(why, Why::UnprovenUnfreeze.into());
}

#[test]
fn a_policy_without_terms_lets_partitions_erase_once_there_are_keys() {
    let mut home = World::blank();
    home.genesis();
    home.by("system", CommandBody::SetPartitions { count: COUNT });

    let digest = Digest([5; 32]);
    let version = 1;
    home.by("system", CommandBody::SetPolicy { digest, version });

    // An operator can still state the terms, and a partition would keep the first that it is told.
    assert_eq!(query::settled_policy(&home.store).unwrap(), None);

    home.furnish();
    publish(&mut home, &members(), &Signers::new(staff(), 1));
    home.adopt();

    let policy = query::settled_policy(&home.store).unwrap().unwrap();
    assert_eq!(policy.terms.retention, None);
    let invented = permission(&home, 1, 31);
    assert_eq!(
        refused(&mut home, "liar", invented),
        Why::UnprovenPolicy.into()
    );

    let shard = home.shard;
    let leaves = 1;
    let allowed = CommandBody::AllowDeletion {
        shard,
        leaves,
        policy,
    };
    assert_eq!(home.by("vault-1", allowed), Outcome::Accepted);
}

#[test]
fn a_partitions_retention_changes_only_with_two_signatures_and_a_day() {
    let (mut home, mut further) = groups(1);
    let unproven = Why::UnprovenPolicy.into();
    for group in [&mut home, &mut further] {
        let shorter = permission(group, 2, 31);
        assert_eq!(refused(group, "liar", shorter), unproven);
    }

    let change = Change::Policy(policy(2, 31));
    send(
        &mut home,
        "olga",
        CommandBody::propose_change(change.clone()),
    );

    let change = change.id();
    send(&mut home, "omar", CommandBody::ConfirmChange { change });
    home.now = home.now.plus(DAY * 2);
    assert_eq!(home.by("vault-1", CommandBody::Settle), Outcome::Accepted);

    let proof = query::policy_proof(&home.store).unwrap();
    let early = CommandBody::ProveHome(proof.clone().unwrap());
    assert_eq!(refused(&mut further, "liar", early), unproven);

    further.now = START.plus(DAY * 40);
    let Some(HomeProof::Policy(genuine)) = proof.clone() else {
        panic!("{proof:?}");
    };

    let (stated, [proposal, confirmation]) = *genuine;
    for forged in [
        (policy(2, 30), [proposal, confirmation]),
        (stated, [proposal, proposal]),
    ] {
        let forged = CommandBody::ProveHome(HomeProof::Policy(Box::new(forged)));
        assert_eq!(refused(&mut further, "liar", forged), unproven);
    }

    assert_eq!(prove(&mut further, proof), Outcome::Accepted);
    let shorter = permission(&further, 2, 31);
    assert_eq!(further.by("vault-1", shorter), Outcome::Accepted);
    assert_eq!(sweep(&mut further), 8);
}

/// Places a hold on all records of a subject of the further partition.
fn placed(home: &mut World) -> HoldOrder {
    let mut order = order(home, subject_in(1), 1);
    order.scope = whole(home, 0, &[subject_in(1)]).scope;
    place(home, &order);
    agree(home, order.id(), HoldAction::Place, order.expires_at);
    order
}

fn signed(home: &World, order: &HoldOrder) -> SignedHold {
    query::signed_hold(&home.store, order.id(), home.now)
        .unwrap()
        .expect("the hold is in force, or was released")
}

/// Has the intake service erase the held subject, and returns the number of its records that stay.
fn survivors(further: &mut World) -> usize {
    allow(further, 1, 365);
    let body = CommandBody::EraseSubject {
        shard: further.shard,
        subject: subject(subject_in(1)),
    };
    let (action, _) = body.action().unwrap();
    let origin = query::shard_info(&further.store).unwrap().unwrap().origin;
    let nonce = (further.history.len() as u128).to_be_bytes();

    let key = crate::orders::person("intake-1");
    let group = (origin.as_str(), further.shard);
    let signature = Authorisation::sign(group, &action, further.now, nonce, &key);
    let outcome = further.by(
        "intake-1",
        body.with_proof(Some(Proof::Signature(signature))),
    );
    assert_matches!(outcome, Outcome::SubjectErased { .. });
    kept(further, subject_in(1))
}

#[test]
fn a_partition_keeps_held_records_until_both_committees_have_signed_the_release() {
    let (mut home, mut further) = groups(1);
    let order = placed(&mut home);
    let (listed, _) = query::signed_holds(&home.store, None, home.now).unwrap();
    prove(&mut further, Some(HomeProof::Holds(listed)));

    // The liar narrows the hold to nothing, and then does not repeat it for a month.
    let mut scope = order.scope.clone();
    scope[0].to = Minute(1);

    let id = Digest(order.id().0);
    keep(&mut further, KeptScope { id, scope });
    home.now = START.plus(DAY * 31);
    further.now = home.now;
    assert_eq!(survivors(&mut further), 6);

    // It passes on one committee's release, and a copy that names the other committee.
    let now = home.now;
    decide(
        &mut home,
        order.id(),
        HoldAction::Release,
        now,
        (Role::Workflow, 1),
    );

    let row = query::hold(&home.store, order.id()).unwrap().unwrap();
    let last_decision = row.decisions.last().unwrap().decision;
    let mut forged = last_decision;
    forged.role = Role::LegalReview;

    let half = SignedHold {
        order: order.clone(),
        decisions: vec![last_decision.into(), forged.into()],
    };
    prove(&mut further, Some(HomeProof::Holds(vec![half])));
    assert_eq!(survivors(&mut further), 6);

    decide(
        &mut home,
        order.id(),
        HoldAction::Release,
        now,
        (Role::LegalReview, 2),
    );
    prove(
        &mut further,
        Some(HomeProof::Holds(vec![signed(&home, &order)])),
    );
    assert_eq!(survivors(&mut further), 0);
}

#[test]
fn a_partition_does_not_drop_a_key_period_with_held_records() {
    let (mut home, mut further) = groups(1);
    let body = home.newest_certificate().certificate.body;
    let period = &body.periods[0];
    home.now = period.erase_by.minus(DAY);

    let order = placed(&mut home);
    further.now = home.now;
    prove(
        &mut further,
        Some(HomeProof::Holds(vec![signed(&home, &order)])),
    );

    let end = CommandBody::EndPeriod {
        kid: kid(&body.id(), 0),
    };
    further.now = period.erase_by.plus(DAY * 5);

    let held = ErasureRejection::Held(order.id()).into();
    assert_eq!(refused(&mut further, "liar", end.clone()), held);
    further.now = order.expires_at;
    further.by("vault-1", end);
    assert_eq!(kept(&further, subject_in(1)), 0);
}
