//! Tests changes to a certificate's roster of approvers: who may make one, when it takes effect,
//! and to which requests it applies.

use std::assert_matches;

use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::certificate::Member;
use bailiwick_envelope::erasure::{EraseIntent, ErasureAttestation, ErasureStep};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::roster::{Departure, RosterUpdate, SignedRosterUpdate};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::rejection::{
    CertificateRejection, DecisionRejection, ErasureRejection, ReleaseRejection,
};
use bailiwick_shard::{CommandBody, Feature, Outcome, Rejection, query, rosters};
use bailiwick_types::store::MemoryStore;
use bailiwick_types::{Digest, Minute, RequestId, Role};

use crate::compat::version_before;
use crate::continuation;
use crate::erasures::{erase, first_period, found, settle};
use crate::holds::{agree, order, place};
use crate::replay::run;
use crate::retention::write;
use crate::world::*;

const LEFT: (Role, u8) = (Role::Workflow, 3);

/// Returns the signing keys of the successor and of its reviewer.
fn newcomer() -> (SigningKey, SigningKey) {
    (
        SigningKey::from_bytes(&[250; 32]),
        SigningKey::from_bytes(&[251; 32]),
    )
}

/// Builds an update that replaces a lost approver. The successor has the same name and new keys.
pub fn update(world: &World) -> RosterUpdate {
    let (identity, reviewer) = newcomer();
    let role = LEFT.0;
    let at = slot(LEFT.1);
    RosterUpdate {
        certificate: world.newest_certificate().certificate.body.id(),
        number: 1,
        previous: Digest([0; 32]),
        role,
        slot: at,
        departure: Departure::Lost,
        successor: Some(Member {
            slot: at,
            organisation: name(&format!("org-{role}-{at}")),
            name: member_name(role, at),
            identity: IdentityKey::of(&identity),
            reviewers: vec![IdentityKey::of(&reviewer)],
            documents: encapsulation_key(5000),
            periods: vec![encapsulation_key(5001), encapsulation_key(5002)],
        }),
    }
}

pub fn signed(update: &RosterUpdate, by: &[(Role, u8)]) -> CommandBody {
    let sign = |(role, number): &(Role, u8)| {
        let at = slot(*number);
        update.sign(*role, at, &identity(*role, at))
    };
    CommandBody::ChangeRoster(Box::new(SignedRosterUpdate {
        update: update.clone(),
        signatures: by.iter().map(sign).collect(),
    }))
}

pub const ENOUGH: [(Role, u8); 4] = [
    (Role::Workflow, 1),
    (Role::Workflow, 2),
    (Role::LegalReview, 1),
    (Role::LegalReview, 2),
];

/// Enters a request for all records of subject 1.
fn ask(world: &mut World, salt: u8) -> RequestId {
    let mut request = world.request(1, salt);
    request.scope[0].from = Minute(0);
    request.not_after = world.now.plus(DAY * 3);
    match world.submit(&request) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

fn decide_as(world: &mut World, id: RequestId, person: &str, key: &SigningKey) -> Outcome {
    let statement = world.statement(id, LEFT.0, LEFT.1);
    world.by(person, decide(Approval::sign(statement, key)))
}

fn release_as(world: &mut World, id: RequestId, key: &SigningKey) -> Outcome {
    let unsigned = world.intent(id, LEFT.0, LEFT.1);
    let intent = ReleaseIntent::sign(unsigned, key);
    world.by("member", CommandBody::RecordRelease { intent })
}

/// Attack: an operator, a single committee or the departing approver tries to hand over the slot. A
/// properly signed update takes effect a day later, for the requests that are logged from then on.
#[test]
fn a_slot_changes_hands_by_both_committees_and_after_a_day() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 3);
    world.append(&mut session, records);

    let update = update(&world);
    let too_few: [&[(Role, u8)]; 4] = [
        &[],
        &ENOUGH[..3],
        &[LEFT, (Role::LegalReview, 1), (Role::LegalReview, 2)],
        &[(Role::Workflow, 1), LEFT, ENOUGH[2], ENOUGH[3]],
    ];

    for by in too_few {
        let refused = world.by("operator", signed(&update, by));
        let is_refused = matches!(
            refused,
            Outcome::Rejected(Rejection::Certificate(CertificateRejection::Roster { .. }))
        );
        assert!(is_refused, "{by:?}: {refused:?}");
    }

    let takes_effect_at = world.now.plus(DAY);
    let changed = Outcome::RosterChanged { takes_effect_at };
    let size = query::log_size(&world.store).unwrap();
    assert_eq!(world.by("operator", signed(&update, &ENOUGH)), changed);
    assert_eq!(world.by("operator", signed(&update, &ENOUGH)), changed);
    assert_eq!(query::log_size(&world.store).unwrap(), size + 1);
    assert_eq!(rosters::page(&world.store, None, 9).unwrap().len(), 1);

    let (identity_now, reviewer_now) = newcomer();
    let before = reviewer(LEFT.0, slot(LEFT.1));
    let role = LEFT.0;
    let at = slot(LEFT.1);
    let not_reviewer = Outcome::Rejected(DecisionRejection::NotReviewer { role, slot: at }.into());
    let early = ask(&mut world, 1);
    assert_eq!(world.view(early).rosters[0].roster, 0);
    assert_eq!(
        decide_as(&mut world, early, "gus", &reviewer_now),
        not_reviewer
    );

    world.now = takes_effect_at;
    let late = ask(&mut world, 2);
    assert_eq!(world.view(late).rosters[0].roster, 1);
    assert_eq!(decide_as(&mut world, late, "fay", &before), not_reviewer);

    // A request that was logged earlier keeps the roster that its decisions name.
    let decided = decide_as(&mut world, early, "fay", &before);
    assert_matches!(decided, Outcome::Decided { .. });

    let decided = decide_as(&mut world, late, "gus", &reviewer_now);
    assert_matches!(decided, Outcome::Decided { .. });

    world.approve(late);
    let refused = ReleaseRejection::Signature { role, slot: at };
    let by_departed = release_as(&mut world, late, &identity(role, at));
    assert_eq!(by_departed, Outcome::Rejected(refused.into()));

    let released = release_as(&mut world, late, &identity_now);
    assert_matches!(released, Outcome::ReleaseLogged { .. });

    let mut replica = MemoryStore::default();
    run(&mut replica, &world.history);
    assert_eq!(replica, world.store);
}

/// A vacant slot cannot help to open records. Of three approvers, one has left and one has
/// destroyed its keys, so no quorum remains.
#[test]
fn a_vacant_slot_opens_nothing() {
    let mut world = World::governed();
    world.adopt();
    write(&mut world, &[1], 1);

    let mut vacant = update(&world);
    vacant.successor = None;
    let changed = world.by("operator", signed(&vacant, &ENOUGH));
    assert_matches!(changed, Outcome::RosterChanged { .. });

    let due = first_period(&world);
    world.now = due.1;
    settle(&mut world);
    erase(&mut world, due, LEFT.0, 1);

    let hold = order(&world, 1, 1);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    assert_eq!(found(&mut world, 1, 1), 0);
}

/// Every approver that ever occupied a slot may hold its keys, so each attests to their destruction
/// separately.
#[test]
fn everybody_who_sat_in_a_slot_attests_for_itself() {
    let mut world = World::governed();
    let update = update(&world);
    let changed = world.by("operator", signed(&update, &ENOUGH));
    assert_matches!(changed, Outcome::RosterChanged { .. });

    let (kid, erase_by) = {
        let (periods, _) = query::erasures(&world.store, 0).unwrap();
        (periods[0].kid, periods[0].erase_by)
    };
    world.now = erase_by;

    let closed = world.by("vault-1", CommandBody::ClosePeriod { kid });
    assert_matches!(closed, Outcome::Swept { .. });

    let role = LEFT.0;
    let at = slot(LEFT.1);
    let mut say = |key: &SigningKey| {
        let intent = EraseIntent::sign(kid, role, at, erase_by, key);
        let attestation = ErasureAttestation::sign(kid, role, at, key);
        let steps = [
            ErasureStep::Intent(intent),
            ErasureStep::Erased(attestation),
        ];
        steps.map(|step| world.by("member", CommandBody::RecordErasure { step }))
    };

    let stranger = ErasureRejection::Signature { role, slot: at };
    let stranger = Outcome::Rejected(stranger.into());
    assert_eq!(say(&newcomer().1), [stranger.clone(), stranger]);

    for key in [identity(role, at), newcomer().0, newcomer().0] {
        assert_eq!(say(&key), [Outcome::Accepted, Outcome::Accepted]);
    }

    let size = query::log_size(&world.store).unwrap();
    let leaves = query::leaves(&world.store, 0, size as usize).unwrap();
    let attested = |leaf: &&LeafContent| matches!(leaf, LeafContent::Erased(_));
    let said = leaves.iter().map(|leaf| &leaf.content).filter(attested);
    assert_eq!(said.count(), 2);
}

/// Until every replica can accept a 33rd update, all must reject it with the released text.
#[test]
fn a_certificate_takes_a_33rd_update_once_the_shard_has_long_rosters() {
    let mut home = World::partitioned(2);
    let mut further = World::further(&home, 1);
    let mut update = update(&home);
    update.successor = None;

    let reason =
        "this certificate has reached its limit of 32 member changes: existing records keep \
                  their current members; make a new certificate for new records"
            .to_owned();
    let full = Outcome::Rejected(CertificateRejection::Roster { reason }.into());
    let apply = |world: &mut World, number: u32, body: CommandBody| {
        if number == 33 {
            world.adopt_version(version_before(Feature::LongRosters));
            assert_eq!(world.by("operator", body.clone()), full);
            world.adopt();
        }
        let outcome = world.by("operator", body);
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
    };

    for number in 1..=33 {
        update.number = number;
        apply(&mut home, number, signed(&update, &ENOUGH));
        let (_, logged) = rosters::page(&home.store, None, 99).unwrap().pop().unwrap();
        apply(
            &mut further,
            number,
            CommandBody::CopyRosterUpdate(Box::new(logged)),
        );
        update.previous = update.id();
    }
}

#[test]
fn a_new_log_repeats_the_updates_before_its_certificates() {
    let feature = Feature::RostersInNewLog;
    for (version, repeats) in [(version_before(feature), false), (feature.version(), true)] {
        let mut world = World::ready();
        world.adopt_version(version);
        let update = update(&world);
        world.by("operator", signed(&update, &ENOUGH));

        let statement = continuation::ended(&mut world, "a fire");
        for (role, number) in ENOUGH {
            continuation::sign(&mut world, &statement, role, number);
        }

        let third = query::leaves(&world.store, 2, 1).unwrap().remove(0).content;
        let is_update = matches!(third, LeafContent::Roster(signed) if signed.update == update);
        assert_eq!(is_update, repeats);
        assert_eq!(
            world.newest_certificate().leaf_index,
            2 + u64::from(repeats)
        );
    }
}

/// No certificate names the successor yet, and the new log needs its signature.
#[test]
fn a_successor_signs_for_its_slot_when_a_log_continues() {
    let feature = Feature::ContinuationsBySuccessors;
    for (version, is_adopted) in [(version_before(feature), false), (feature.version(), true)] {
        let mut world = World::ready();
        world.adopt_version(version);
        let update = update(&world);
        world.by("operator", signed(&update, &ENOUGH));
        world.now = world.now.plus(DAY);

        let statement = continuation::ended(&mut world, "a fire");
        for (role, number) in &ENOUGH[1..] {
            continuation::sign(&mut world, &statement, *role, *number);
        }

        let (role, number) = LEFT;
        let starts_log = |key: &SigningKey| {
            let mut world = world.clone();
            let body = CommandBody::SignContinuation {
                continuation: Box::new(statement.clone()),
                signature: statement.sign(role, slot(number), key),
            };
            world.by("member", body);
            query::log_size(&world.store).unwrap() > 0
        };
        assert_eq!(starts_log(&newcomer().0), is_adopted);
        assert_eq!(starts_log(&identity(role, slot(number))), !is_adopted);
    }
}
