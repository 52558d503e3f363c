//! Tests the changes that need two people: those of the policy and of the register of authorities.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::leaf::LeafKind;
use bailiwick_envelope::proposal::{AuthorityStatement, CallBack, Change};
use bailiwick_envelope::{Canonical, IdentityKey};
use bailiwick_policy::register::{AuthorityEntry, OfficerEntry};
use bailiwick_policy::vocabulary::{AuthorityStatus, DataCategory, IssuerKind};
use bailiwick_shard::rejection::ChangeRejection;
use bailiwick_shard::{CONFIRM_WITHIN, COOL_DOWN, CommandBody, Feature, Outcome, Rejection, query};
use bailiwick_types::{Digest, Timestamp};

use crate::world::*;

/// Builds the entry of an authority with one officer. Their test keys are derived from their names.
pub fn entry(authority: &str, officer: &str) -> AuthorityEntry {
    AuthorityEntry {
        name: name(authority),
        forum: jurisdiction(),
        kind: IssuerKind::Judge,
        competences: BTreeSet::from([DataCategory::Identification]),
        status: AuthorityStatus::Active,
        keys: BTreeSet::from([IdentityKey::of(&edge_key(authority))]),
        callback_contact: "+33 1 99 00 12 34".to_owned(),
        officers: vec![OfficerEntry {
            name: name(officer),
            key: IdentityKey::of(&edge_key(officer)),
            status: AuthorityStatus::Active,
            valid_from: START.minus(DAY),
            valid_until: START.plus(DAY * 3650),
        }],
        seals: BTreeSet::new(),
    }
}

/// Builds the change that replaces an authority's current entry with `new`, including the call-back
/// that vouches for it.
pub fn enrolment(world: &World, new: &AuthorityEntry) -> Change {
    let before = query::authority(&world.store, &new.name).unwrap();
    Change::Authority(AuthorityStatement {
        name: new.name.clone(),
        entry: new.to_bytes(),
        replaces: before.map(|row| row.entry.digest()),
        callback: Some(CallBack {
            by: name("operator-1"),
            at: world.now,
            contact: new.contact_digest(),
            finding: "the registry confirmed the keys".to_owned(),
        }),
    })
}

pub fn propose(world: &mut World, by: &str, change: &Change) -> Outcome {
    world.by(by, CommandBody::propose_change(change.clone()))
}

pub fn confirm(world: &mut World, by: &str, change: &Change) -> Outcome {
    world.by(
        by,
        CommandBody::ConfirmChange {
            change: change.id(),
        },
    )
}

fn refused(outcome: Outcome) -> ChangeRejection {
    match outcome {
        Outcome::Rejected(Rejection::Change(rejection)) => rejection,
        other => panic!("{other:?}"),
    }
}

/// Proposes and confirms a change as two different operators, and returns the time at which it
/// takes effect.
pub fn change(world: &mut World, change: &Change) -> Timestamp {
    let proposed = propose(world, "operator-1", change);
    assert_matches!(proposed, Outcome::ChangeProposed { .. });
    match confirm(world, "operator-2", change) {
        Outcome::ChangeConfirmed { takes_effect_at } => takes_effect_at,
        other => panic!("{other:?}"),
    }
}

fn version(world: &World) -> u32 {
    let info = query::shard_info(&world.store).unwrap().unwrap();
    info.policy.unwrap().1
}

fn settle(world: &mut World) {
    assert_eq!(world.by("vault-1", CommandBody::Settle), Outcome::Accepted);
}

#[test]
fn a_policy_takes_two_persons_and_a_day() {
    let mut world = World::governed();
    let next = Change::Policy(policy(2, 400));
    assert_eq!(
        refused(confirm(&mut world, "operator-2", &next)),
        ChangeRejection::Unknown(next.id())
    );

    propose(&mut world, "operator-1", &next);
    let same = refused(confirm(&mut world, "operator-1", &next));
    assert_eq!(same, ChangeRejection::SamePerson(name("operator-1")));

    let again = refused(propose(&mut world, "operator-2", &next));
    assert_eq!(
        again,
        ChangeRejection::Proposed(name("operator-1")),
        "a proposal is no confirmation"
    );

    let takes_effect_at = change(&mut world, &next);
    assert_eq!(takes_effect_at, world.now.plus(COOL_DOWN));
    world.now = Timestamp(takes_effect_at.0 - 1);
    assert!(!query::must_settle(&world.store, world.now).unwrap());

    settle(&mut world);
    assert_eq!(version(&world), 1, "not a moment earlier");
    world.now = takes_effect_at;
    assert!(query::must_settle(&world.store, world.now).unwrap());

    settle(&mut world);
    assert_eq!(version(&world), 2);
    assert_eq!(query::policy(&world.store).unwrap(), Some(policy(2, 400)));

    let older = refused(propose(
        &mut world,
        "operator-1",
        &Change::Policy(policy(2, 500)),
    ));
    assert_eq!(older, ChangeRejection::PolicyVersion { current: 2, got: 2 });
}

#[test]
fn an_unconfirmed_proposal_expires() {
    let mut world = World::governed();
    let next = Change::Policy(policy(2, 400));
    propose(&mut world, "operator-1", &next);
    world.now = world.now.plus(CONFIRM_WITHIN);
    let late = refused(confirm(&mut world, "operator-2", &next));
    assert_eq!(late, ChangeRejection::Expired { at: world.now });
    settle(&mut world);
    assert_eq!(
        (version(&world), query::changes(&world.store).unwrap()),
        (1, Vec::new())
    );
    change(&mut world, &next);
}

#[test]
fn one_operator_states_the_first_policy_until_keys_are_certified() {
    let mut world = World::governed();
    let again = world.by("operator", CommandBody::StatePolicy(policy(1, 365)));
    assert_eq!(again, Outcome::Accepted, "the same is no change");
    let other = world.by("operator", CommandBody::StatePolicy(policy(2, 365)));
    assert_eq!(refused(other), ChangeRejection::TwoPersons);
}

#[test]
fn an_enrolment_needs_a_call_back_and_a_suspension_is_immediate() {
    let mut world = World::governed();
    let court = entry("tribunal-paris", "martin");
    let Change::Authority(mut unheard) = enrolment(&world, &court) else {
        panic!("an authority");
    };
    unheard.callback = None;

    let nobody_rang = refused(propose(
        &mut world,
        "operator-1",
        &Change::Authority(unheard.clone()),
    ));
    assert_matches!(
        nobody_rang,
        ChangeRejection::CallBack { .. },
        "{nobody_rang}"
    );

    let enrolled = enrolment(&world, &court);
    world.now = change(&mut world, &enrolled);
    settle(&mut world);

    let row = query::authority(&world.store, &court.name)
        .unwrap()
        .unwrap();
    assert_eq!(
        (&row.entry, row.confirmed_by.as_str()),
        (&court, "operator-2")
    );

    // The authority is suspended while the addition of an officer is pending. The suspension takes
    // effect at once, and the earlier change does not lift it.
    let mut more = court.clone();
    more.officers.push(entry("other", "zoe").officers.remove(0));

    let more = enrolment(&world, &more);
    let later = change(&mut world, &more);
    let mut suspended = court.clone();
    suspended.status = AuthorityStatus::Suspended;

    let suspension = Change::Authority(AuthorityStatement {
        name: court.name.clone(),
        entry: suspended.to_bytes(),
        replaces: Some(court.digest()),
        callback: None,
    });
    assert_eq!(change(&mut world, &suspension), world.now);

    let leaf = query::leaves(&world.store, query::log_size(&world.store).unwrap() - 1, 1).unwrap();
    assert_eq!(leaf[0].content.kind(), LeafKind::AuthorityChange);
    world.now = later;
    settle(&mut world);

    let row = query::authority(&world.store, &court.name)
        .unwrap()
        .unwrap();
    assert_eq!(row.entry, suspended);
    assert!(
        row.callback.is_some(),
        "the evidence of the enrolment stays"
    );
}

/// Adding a seal has the usual cool-down, and needs its own command because earlier builds cannot
/// decode seals.
#[test]
fn a_new_seal_takes_a_day_like_a_new_key() {
    let mut world = World::governed();
    let mut court = entry("tribunal-paris", "martin");
    let enrolled = enrolment(&world, &court);
    world.now = change(&mut world, &enrolled);
    settle(&mut world);
    court.seals.insert(Digest([7; 32]));
    let sealed = enrolment(&world, &court);
    let proposal = CommandBody::propose_change(sealed.clone());
    assert_eq!(proposal.version(), Feature::Seals.version());
    // Earlier builds reject seals in the old command variant, so this build must too.
    let unread = CommandBody::ProposeChange(Box::new(sealed.clone()));
    let refused = world.by("operator-1", unread);
    assert_eq!(refused, Outcome::Rejected(Rejection::Malformed));
    assert_eq!(change(&mut world, &sealed), world.now.plus(COOL_DOWN));
}

#[test]
fn a_key_speaks_for_one_authority_and_a_change_names_what_it_replaces() {
    let mut world = World::governed();
    let court = entry("tribunal-paris", "martin");
    let enrolled = enrolment(&world, &court);
    world.now = change(&mut world, &enrolled);
    settle(&mut world);
    let twin = enrolment(&world, &entry("tribunal-lyon", "martin"));
    let shared = refused(propose(&mut world, "operator-1", &twin));
    assert_matches!(shared, ChangeRejection::Entry { .. }, "{shared}");
    let Change::Authority(mut stale) = enrolment(&world, &entry("tribunal-paris", "lea")) else {
        panic!("an authority");
    };
    stale.replaces = Some(Digest([1; 32]));
    let stale = refused(propose(&mut world, "operator-1", &Change::Authority(stale)));
    assert_eq!(stale, ChangeRejection::Replaced(court.name));
}
