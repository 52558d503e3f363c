//! Tests the replacement of members (docs/explanation/cryptography.md section 10): who may change a
//! roster, which keys a departed member still has, and how a successor gets its keys from the other
//! members.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::assert_matches;
use std::time::Duration;

use crate::world::*;
use bailiwick_envelope::certificate::Member;
use bailiwick_envelope::erasure::{ErasureAttestation, ShredState, shred_status};
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_envelope::resupply::{Resupply, ResupplyPlace};
use bailiwick_envelope::roster::{
    Departure, NotInForce, ROSTER_DELAY, ROSTER_UPDATES, Roster, RosterError, RosterUpdate,
    SignedRosterUpdate,
};
use bailiwick_envelope::{Canonical, Encoder, IdentityKey, SigningKey};
use bailiwick_threshold::{
    DecapsulationKey, ResuppliedKeys, ResupplyError, ResupplyRefusal, SessionParameters, hpke,
    open_part, open_sealed_part, open_session, resupply,
};
use bailiwick_types::{Digest, Role, Slot, SlotMask};
use rand_core::TryRng as _;

/// A new member that takes over a slot, with its private keys.
struct Successor {
    member: Member,
    identity: SigningKey,
    periods: Vec<DecapsulationKey>,
}

fn successor(world: &mut World, number: u8, name: &str) -> Successor {
    let mut seed = [0; 32];
    world.rng.try_fill_bytes(&mut seed).unwrap();
    let identity = SigningKey::from_bytes(&seed);
    let (_, documents) = DecapsulationKey::generate(&mut world.rng);
    let (periods, public) = [(); 2]
        .map(|()| DecapsulationKey::generate(&mut world.rng))
        .into_iter()
        .unzip();

    world.rng.try_fill_bytes(&mut seed).unwrap();
    let member = Member {
        slot: slot(number),
        organisation: format!("{name}-organisation").parse().unwrap(),
        name: name.parse().unwrap(),
        identity: IdentityKey::of(&identity),
        reviewers: vec![IdentityKey::of(&SigningKey::from_bytes(&seed))],
        documents,
        periods: public,
    };

    Successor {
        member,
        identity,
        periods,
    }
}

/// Builds the roster update that follows `after`, the number and id of the last update.
fn update(
    roster: &Roster,
    after: Option<(u32, Digest)>,
    role: Role,
    number: u8,
    departure: Departure,
    successor: Option<&Successor>,
) -> RosterUpdate {
    let (last, previous) = after.unwrap_or((0, Digest([0; 32])));
    RosterUpdate {
        certificate: roster.certificate().id(),
        number: last + 1,
        previous,
        role,
        slot: slot(number),
        departure,
        successor: successor.map(|successor| successor.member.clone()),
    }
}

fn sign(
    update: RosterUpdate,
    world: &World,
    workflow: &[u8],
    legal_review: &[u8],
) -> SignedRosterUpdate {
    let mut signatures = Vec::new();
    for (role, slots) in [
        (Role::Workflow, workflow),
        (Role::LegalReview, legal_review),
    ] {
        for number in slots {
            let identity = &world.members[&(role, slot(*number))].identity;
            signatures.push(update.sign(role, slot(*number), identity));
        }
    }
    SignedRosterUpdate { update, signatures }
}

/// Replaces workflow slot 1 at the current time. Returns the roster, the successor and the update's
/// id.
fn replace_member(world: &mut World, departure: Departure) -> (Roster, Successor, Digest) {
    let mut roster = Roster::new(world.certificate.clone());
    let new = successor(world, 1, "w1-b");
    let change = update(&roster, None, Role::Workflow, 1, departure, Some(&new));
    let n = world.certificate.body().workflow.threshold.members();
    let others: Vec<u8> = (2..=n).collect();
    let of_legal = world.certificate.body().legal_review.threshold.members();
    let all: Vec<u8> = (1..=of_legal).collect();
    let signed = sign(change, world, &others, &all);
    let read = SignedRosterUpdate::from_bytes(&signed.to_bytes()).unwrap();
    assert_eq!(read, signed);
    let id = roster.admit(read, world.now).unwrap();
    (roster, new, id)
}

fn holder_keys(
    world: &World,
    header: &VerifiedHeader,
    number: u8,
) -> (Slot, SigningKey, DecapsulationKey) {
    let holder_slot = slot(number);
    let identity = world.members[&(Role::Workflow, holder_slot)]
        .identity
        .clone();
    let key = world.key(header, Role::Workflow, holder_slot).to_bytes();
    (holder_slot, identity, DecapsulationKey::from_bytes(&key))
}

/// Builds the re-supply message of an honest holder.
fn resupply_message(
    world: &mut World,
    roster: &Roster,
    id: &Digest,
    header: &VerifiedHeader,
    number: u8,
) -> Result<Resupply, ResupplyError> {
    let (holder_slot, identity, key) = holder_keys(world, header, number);
    let in_force = roster.in_force(id, world.now).unwrap();
    let part = header.header().part(Role::Workflow, holder_slot).unwrap();
    resupply(&mut world.rng, &in_force, header, part, &key, &identity)
}

#[test]
fn a_certificate_takes_decades_of_updates_up_to_its_limit() {
    let mut world = World::new();
    let mut roster = Roster::new(world.certificate.clone());
    let mut last = None;
    for number in 1..=1025 {
        // The later updates leave the slot vacant, which saves making keys.
        let new = (number <= 40).then(|| successor(&mut world, 1, &format!("w1-{number}")));
        let change = update(
            &roster,
            last,
            Role::Workflow,
            1,
            Departure::Retired,
            new.as_ref(),
        );
        let signed = sign(change, &world, &[2, 3], &[1, 2]);
        let admitted = roster.admit(signed, world.now.plus(ROSTER_DELAY * number));

        if number as usize <= ROSTER_UPDATES {
            last = Some((number, admitted.unwrap()))
        } else {
            assert_eq!(admitted, Err(RosterError::TooMany))
        }
    }

    assert_eq!(last.map(|(number, _)| number), Some(1024));
}

/// Attack: a vault, a single committee, or the removed member tries to change the roster, or a
/// member signs twice. Each attempt lacks t valid signatures from one committee.
#[test]
fn a_roster_changes_only_by_t_of_each_role() {
    let mut world = World::new();
    let new = successor(&mut world, 1, "w1-b");
    let mut roster = Roster::new(world.certificate.clone());

    let change = || {
        update(
            &Roster::new(world.certificate.clone()),
            None,
            Role::Workflow,
            1,
            Departure::Lost,
            Some(&new),
        )
    };

    let mut admit = |signed: SignedRosterUpdate| roster.admit(signed, world.now);
    let few = |role, signed| RosterError::TooFew {
        role,
        signed,
        needed: 2,
    };

    let refused = admit(sign(change(), &world, &[], &[])).unwrap_err();
    assert_eq!(refused, few(Role::Workflow, 0));
    let refused = admit(sign(change(), &world, &[2, 3], &[1])).unwrap_err();
    assert_eq!(refused, few(Role::LegalReview, 1));

    let refused = admit(sign(change(), &world, &[2], &[1, 2, 3])).unwrap_err();
    assert_eq!(refused, few(Role::Workflow, 1));
    let refused = admit(sign(change(), &world, &[1, 2], &[1, 2])).unwrap_err();
    let role = Role::Workflow;
    let slot_1 = slot(1);
    assert_eq!(refused, RosterError::MayNotSign { role, slot: slot_1 });

    let refused = admit(sign(change(), &world, &[2, 2], &[1, 2])).unwrap_err();
    assert_eq!(refused, RosterError::Order);
    let mut other = sign(change(), &world, &[2, 3], &[1, 2]);
    other.update.departure = Departure::Stolen;
    assert_matches!(admit(other), Err(RosterError::Signature { .. }));

    let mut own_key = change();
    let legal = world.certificate.body().legal_review.members[2].clone();
    own_key.successor.as_mut().unwrap().periods[1] = legal.periods[1].clone();

    let refused = admit(sign(own_key, &world, &[2, 3], &[1, 2])).unwrap_err();
    assert_eq!(refused, RosterError::UsedKey);
    let mut same_house = change();
    same_house.successor.as_mut().unwrap().organisation = legal.organisation;

    let refused = admit(sign(same_house, &world, &[2, 3], &[1, 2])).unwrap_err();
    assert_matches!(refused, RosterError::Successor(_));
    let mut out_of_order = change();
    out_of_order.number = 2;

    let refused = admit(sign(out_of_order, &world, &[2, 3], &[1, 2])).unwrap_err();
    assert_eq!(refused, RosterError::OutOfOrder { last: 0, got: 2 });
    let whole = sign(change(), &world, &[2, 3], &[1, 2]);
    assert!(admit(whole.clone()).is_ok());

    // The same update cannot be replayed, because the next one must have number 2.
    assert_matches!(admit(whole), Err(RosterError::OutOfOrder { .. }));
}

/// Attack: a member is removed for cause, and keeps a copy of its keys. It can still open the parts
/// that were dealt to it, so it still counts for old sessions, for the effective threshold, and for
/// whether a period is shredded. It can open nothing that is dealt after the update.
#[test]
fn removed_member_still_counts() {
    let mut world = World::new();
    let (old, mut sealer) = world.session();
    let sealed = some_records();
    let block = world.seal(&mut sealer, &sealed);
    let records = selected_records(&old, &block, 0);
    let (roster, new, id) = replace_member(&mut world, Departure::RemovedForCause);
    world.now = world.now.plus(ROSTER_DELAY);

    let with_the_removed = world.partials(&old, &records, [&[1, 2], &[1, 2]]);
    assert!(opens_all(&world.open(&records, &with_the_removed), &sealed));
    assert_eq!(roster.standing().roles[0].effective, 1);

    let both = [0, 1].map(|period| world.certificate.kid(period).unwrap());
    assert_eq!(roster.exposed_periods(&id), both);

    let certificate = roster.seated_at(world.now);
    assert_eq!(
        (certificate.id(), roster.number_at(world.now)),
        (world.certificate.id(), 1)
    );

    let parameters = SessionParameters {
        certificate: &certificate,
        ..world.parameters()
    };
    let (header, _) = open_session(&mut FixedRng::new(3), parameters).unwrap();
    let header = world.verify(header).unwrap();
    let removed = world.key(&header, Role::Workflow, slot(1));

    let opens = |key: &DecapsulationKey| {
        open_part(&header, &certificate, Role::Workflow, slot(1), key).is_ok()
    };
    assert!(!opens(removed));
    assert!(opens(&new.periods[1]));

    let kid = both[0];
    let attest = |(role, slot, key): (Role, Slot, &SigningKey)| {
        ErasureAttestation::sign(kid, role, slot, key)
    };
    let of_workflow = |number| {
        let seat = (Role::Workflow, slot(number));
        (seat.0, seat.1, &world.members[&seat].identity)
    };
    let mut attested = vec![
        attest((Role::Workflow, slot(1), &new.identity)),
        attest(of_workflow(2)),
        attest(of_workflow(3)),
    ];

    let claimed = |attested: &[_]| shred_status(&roster, kid, attested).unwrap();
    let status = claimed(&attested);
    assert_eq!(
        status.state,
        ShredState::UnreadableIfNobodyLied(Role::Workflow)
    );
    assert_eq!(status.roles[0].missing, SlotMask(0b001));

    attested.push(attest(of_workflow(1)));
    assert_eq!(
        claimed(&attested).state,
        ShredState::Shredded(Role::Workflow)
    );
}

/// Attack: slots are stolen one after another while the console still shows 3-of-5. Each theft or
/// removal must lower the effective threshold as soon as it is logged, once per slot. Losses and
/// retirements do not lower it.
#[test]
fn effective_threshold_shown() {
    let mut world = World::with_thresholds((3, 5), (3, 5));
    let mut roster = Roster::new(world.certificate.clone());
    let summary = |roster: &Roster| {
        let thresholds = roster.standing();
        let stop = thresholds.new_sessions_must_stop();
        let destroy = thresholds.early_destruction_is_proposed();
        (thresholds.roles.map(|role| role.effective), stop, destroy)
    };
    assert_eq!(summary(&roster), ([3, 3], false, false));

    let steps = [
        (1, Departure::Lost, [3, 3], false),
        (2, Departure::Stolen, [2, 3], false),
        (3, Departure::RemovedForCause, [1, 3], true),
    ];

    let mut last = None;
    let mut identities: Vec<SigningKey> = Vec::new();
    for (number, departure, effective, stops) in steps {
        let new = successor(&mut world, number, &format!("w{number}-b"));
        let change = update(&roster, last, Role::Workflow, number, departure, Some(&new));
        let mut signed = sign(change.clone(), &world, &[4, 5], &[1, 2, 3]);
        if number == 1 {
            signed = sign(change, &world, &[2, 4, 5], &[1, 2, 3]);
        } else {
            // The successor in the previous slot may sign only after a day.
            let early = roster.admit(signed.clone(), world.now).unwrap_err();
            assert_matches!(early, RosterError::TooFew { signed: 2, .. });

            let first = change.sign(
                Role::Workflow,
                slot(number - 1),
                &identities[usize::from(number) - 2],
            );
            signed.signatures.insert(0, first);

            let early = roster.admit(signed.clone(), world.now).unwrap_err();
            assert_matches!(early, RosterError::MayNotSign { .. });
            world.now = world.now.plus(ROSTER_DELAY);
        }

        let id = roster.admit(signed, world.now).unwrap();
        assert_eq!(summary(&roster), (effective, stops, stops), "slot {number}");
        last = Some((u32::from(number), id));
        identities.push(new.identity);
    }

    assert_eq!(roster.standing().roles[0].against, SlotMask(0b110));

    let mut vacant = Roster::new(world.certificate.clone());
    let change = update(&vacant, None, Role::LegalReview, 5, Departure::Lost, None);
    vacant
        .admit(sign(change, &world, &[1, 2, 3], &[1, 2, 3]), world.now)
        .unwrap();
    assert_eq!(summary(&vacant), ([3, 3], true, false));

    let later = world.now.plus(ROSTER_DELAY);
    let seated = vacant.seated_at(later);
    assert!(seated.body().legal_review.member(slot(5)).is_none());
}

/// Any t other members can re-supply a slot's keys. The successor then computes the same values as
/// the departed member would have, and can re-supply others in turn.
#[test]
fn any_t_others_replace_a_lost_machine() {
    let mut world = World::with_thresholds((3, 5), (2, 3));
    let (header, mut sealer) = world.session();
    let block = world.seal(&mut sealer, &some_records());
    let records = selected_records(&header, &block, 0);
    let before = values(&mut world.part(&header, Role::Workflow, slot(1)), &records);
    let (roster, new, id) = replace_member(&mut world, Departure::Lost);
    world.now = world.now.plus(ROSTER_DELAY);

    for others in [[2, 3, 4], [2, 3, 5], [2, 4, 5], [3, 4, 5]] {
        let in_force = roster.in_force(&id, world.now).unwrap();
        let mut taken = ResuppliedKeys::new(&header, in_force).unwrap();
        for (index, number) in others.into_iter().enumerate() {
            assert!(!taken.missing().is_empty(), "after {index} of {others:?}");
            let sent = resupply_message(&mut world, &roster, &id, &header, number).unwrap();
            let sent = Resupply::from_bytes(&sent.to_bytes()).unwrap();
            taken.add_message(&sent, &new.periods[0]).unwrap();
        }

        let part = taken.into_part(&mut world.rng).unwrap();
        let certificate = roster.seated_at(world.now);
        let mut opened = open_sealed_part(&header, &certificate, &part, &new.periods[0]).unwrap();
        assert!(values(&mut opened, &records) == before, "{others:?}");

        // The part is sealed only to the successor's key for this period, so it is erased with the
        // period.
        assert!(open_sealed_part(&header, &certificate, &part, &new.periods[1]).is_err());
    }
}

/// Attack: a holder re-supplies wrong keys, so that the successor's answers would be wrong. The
/// holder's signed message proves its fault, and three honest holders still complete the slot's
/// keys.
#[test]
fn lying_resupply_detected() {
    let mut world = World::with_thresholds((3, 5), (2, 3));
    let (header, _) = world.session();
    let (roster, new, id) = replace_member(&mut world, Departure::Lost);
    world.now = world.now.plus(ROSTER_DELAY);

    let honest: Vec<Resupply> = [3, 4, 5]
        .map(|number| resupply_message(&mut world, &roster, &id, &header, number).unwrap())
        .into();
    let in_force = roster.in_force(&id, world.now).unwrap();
    let (liar, identity, key) = holder_keys(&world, &header, 2);
    let place = ResupplyPlace {
        sid: header.sid(),
        update: id,
        role: Role::Workflow,
        slot: slot(1),
        holder: liar,
    };

    let own_sets: Vec<SlotMask> = world
        .certificate
        .body()
        .workflow
        .threshold
        .holder_sets()
        .into_iter()
        .filter(|set| set.contains(liar))
        .collect();

    let part = &header.header().part(Role::Workflow, liar).unwrap().sealed;
    let info = by_hand::part_info(header.body(), Role::Workflow, liar);
    let part = hpke::open(&key, &info, part).unwrap();
    let truth = |set: &SlotMask| -> [u8; 32] {
        let offset = own_sets.iter().position(|own_set| own_set == set).unwrap() * (5 + 36) + 9;
        part[offset..offset + 32].try_into().unwrap()
    };

    let shared: Vec<SlotMask> = own_sets
        .iter()
        .copied()
        .filter(|s| s.contains(slot(1)))
        .collect();

    let mut say = |sent: &[(SlotMask, [u8; 32])]| {
        let mut plaintext = Encoder::new();
        for (set, key) in sent {
            plaintext.u8(set.0).bytes(key);
        }
        let to = &new.member.periods[0];
        let sealed = hpke::seal(&mut world.rng, to, &place.info(), plaintext.as_bytes()).unwrap();
        Resupply::sign(place, sealed, &identity)
    };

    let mut taken = ResuppliedKeys::new(&header, in_force).unwrap();
    let all = taken.missing();
    let mut keys: Vec<_> = shared.iter().map(|set| (*set, truth(set))).collect();
    let lies = shared.len();
    for lie in 0..lies {
        keys[lie].1[31] ^= 1;
        let refused = taken.add_message(&say(&keys), &new.periods[0]).unwrap_err();
        let holder = liar;
        let holders = shared[lie];
        assert_eq!(
            refused,
            ResupplyRefusal::NotTheCommittedKey { holder, holders }
        );
        keys[lie].1[31] ^= 1;
    }

    keys.swap(0, 1);
    let refused = taken.add_message(&say(&keys), &new.periods[0]).unwrap_err();
    assert_eq!(refused, ResupplyRefusal::Sets(liar));

    let refused = taken
        .add_message(&say(&keys[..2]), &new.periods[0])
        .unwrap_err();
    assert_eq!(refused, ResupplyRefusal::Sets(liar));
    assert_eq!(taken.missing(), all, "nothing of the lies was taken");

    for sent in &honest {
        taken.add_message(sent, &new.periods[0]).unwrap();
    }

    assert!(taken.missing().is_empty());
    assert!(taken.into_part(&mut FixedRng::new(4)).is_ok());

    // As a control, the same message with the correct keys is accepted.
    keys.swap(0, 1);
    let mut again = ResuppliedKeys::new(&header, in_force).unwrap();
    assert_eq!(again.add_message(&say(&keys), &new.periods[0]), Ok(()));
}

/// Attack: a holder is asked for its old keys without a roster update, with an update that too few
/// members signed, or with one for another certificate. Or a successor is sent keys for an update
/// that it does not know.
#[test]
fn resupply_without_update_refused() {
    let mut world = World::new();
    let (header, _) = world.session();
    let mut roster = Roster::new(world.certificate.clone());
    let thief = successor(&mut world, 1, "w1-b");
    let change = update(
        &roster,
        None,
        Role::Workflow,
        1,
        Departure::Lost,
        Some(&thief),
    );

    let id = change.id();
    let later = world.now.plus(ROSTER_DELAY * 2);
    let few = sign(change, &world, &[2, 3], &[1]);
    assert!(roster.admit(few, world.now).is_err());

    // `resupply` needs an `UpdateInForce`, which only a roster that admitted the update can
    // provide.
    assert_eq!(
        roster.in_force(&id, later).map(|_| ()),
        Err(NotInForce::Unknown(id))
    );

    // A valid update for another certificate gives no access to this certificate's sessions.
    let (foreign_roster, _, foreign) = {
        let mut other = World::with_thresholds((2, 3), (2, 4));
        replace_member(&mut other, Departure::Lost)
    };

    let in_force = foreign_roster.in_force(&foreign, later).unwrap();
    let (holder_slot, identity, key) = holder_keys(&world, &header, 2);
    let part = header.header().part(Role::Workflow, holder_slot).unwrap();
    let refused = resupply(&mut world.rng, &in_force, &header, part, &key, &identity)
        .map(|_| ())
        .unwrap_err();

    let expected = [
        ResupplyError::NotAHolder(holder_slot),
        ResupplyError::OtherCertificate,
    ];
    assert!(expected.contains(&refused), "{refused:?}");
    assert!(ResuppliedKeys::new(&header, in_force).is_none());

    // The successor rejects a message that names a different update from its own.
    let (roster, new, id) = replace_member(&mut world, Departure::Lost);
    world.now = later;

    let sent = resupply_message(&mut world, &roster, &id, &header, 2).unwrap();
    let in_force = roster.in_force(&id, later).unwrap();
    let mut taken = ResuppliedKeys::new(&header, in_force).unwrap();
    let elsewhere = ResupplyPlace {
        update: flip_first_bit(&id),
        ..sent.place
    };
    let moved = Resupply::sign(elsewhere, sent.sealed.clone(), &identity);
    assert_eq!(
        taken.add_message(&moved, &new.periods[0]),
        Err(ResupplyRefusal::OtherPlace)
    );
    assert_eq!(taken.add_message(&sent, &new.periods[0]), Ok(()));
}

/// Attack: t members of each committee are coerced for an hour. An update must be in the audit log
/// for a day before any key is re-supplied, so that others can notice it and freeze the
/// jurisdiction.
#[test]
fn resupply_before_delay_refused() {
    let mut world = World::new();
    let (header, _) = world.session();
    let (roster, new, id) = replace_member(&mut world, Departure::Stolen);
    let since = world.now.plus(ROSTER_DELAY);
    assert_eq!(ROSTER_DELAY, Duration::from_hours(24));

    for early in [world.now, since.minus(Duration::from_micros(1))] {
        let refused = roster.in_force(&id, early).map(|_| ());
        assert_eq!(refused, Err(NotInForce::TooEarly { since }));
        assert_eq!(roster.number_at(early), 0);
        let dealt_to = roster.seated_at(early);
        assert_eq!(dealt_to.body(), world.certificate.body());
    }

    world.now = since;
    let sent = resupply_message(&mut world, &roster, &id, &header, 2).unwrap();
    let in_force = roster.in_force(&id, since).unwrap();
    let mut taken = ResuppliedKeys::new(&header, in_force).unwrap();
    assert_eq!(taken.add_message(&sent, &new.periods[0]), Ok(()));

    // The successor's key for the next period cannot open this session's message.
    assert!(taken.add_message(&sent, &new.periods[1]).is_err());
}

/// Attack: a re-supply message is forged by a vault, by one member in another's name, by the
/// removed member for its old slot, or by the successor itself.
#[test]
fn unsigned_resupply_rejected() {
    let mut world = World::new();
    let (header, _) = world.session();
    let (roster, new, id) = replace_member(&mut world, Departure::RemovedForCause);
    world.now = world.now.plus(ROSTER_DELAY);

    let sent = resupply_message(&mut world, &roster, &id, &header, 2).unwrap();
    let in_force = roster.in_force(&id, world.now).unwrap();
    let mut taken = ResuppliedKeys::new(&header, in_force).unwrap();
    let all = taken.missing();
    let legal = world.members[&(Role::LegalReview, slot(2))]
        .identity
        .clone();

    let third = world.members[&(Role::Workflow, slot(3))].identity.clone();
    let removed = world.members[&(Role::Workflow, slot(1))].identity.clone();
    for liar in [&legal, &third, &removed, &new.identity] {
        let forged = Resupply::sign(sent.place, sent.sealed.clone(), liar);
        let refused = taken.add_message(&forged, &new.periods[0]).unwrap_err();
        assert_matches!(refused, ResupplyRefusal::Signature { .. });
    }

    let mut changed = sent.clone();
    changed.sealed[1130] ^= 1;
    let refused = taken.add_message(&changed, &new.periods[0]).unwrap_err();
    assert_matches!(refused, ResupplyRefusal::Signature { .. });

    for (number, key) in [(1, &removed), (1, &new.identity), (7, &third)] {
        let place = ResupplyPlace {
            holder: slot(number),
            ..sent.place
        };
        let forged = Resupply::sign(place, sent.sealed.clone(), key);
        let refused = taken.add_message(&forged, &new.periods[0]).unwrap_err();
        assert_eq!(refused, ResupplyRefusal::NotAHolder(slot(number)));
    }

    assert_eq!(taken.missing(), all);

    // The removed member cannot build a message either, although it still has its keys.
    let (holder_slot, identity, key) = holder_keys(&world, &header, 1);
    let part = header.header().part(Role::Workflow, holder_slot).unwrap();
    let message = resupply(&mut world.rng, &in_force, &header, part, &key, &identity);
    assert_eq!(
        message.map(|_| ()),
        Err(ResupplyError::NotAHolder(holder_slot))
    );
    assert_eq!(taken.add_message(&sent, &new.periods[0]), Ok(()));
}
