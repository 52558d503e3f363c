//! Tests that a dispute between two members is judged correctly, and that a member reveals a
//! session key for nothing else.

use std::assert_matches;
use std::collections::BTreeMap;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::PartialBody;
use bailiwick_threshold::{
    DecapsulationKey, SelectedRecord, SignedPartial, VerifiedPartial, open_partial, open_records,
};
use bailiwick_types::{Role, SlotMask};

use super::world::{Case, World, france, persist, seat};
use crate::checks::CommitteesCheckpoint;
use crate::follower::LogFollower;
use crate::release::dispute::{Dispute, DisputeError, DisputedSession, Revelation};
use crate::trust::Seat;

fn auditor_key() -> DecapsulationKey {
    DecapsulationKey::from_bytes(&[0xa1; 32])
}

fn workflow_seat(slot: u8) -> Seat {
    seat(Role::Workflow, slot)
}

/// A disclosure in which workflow member 3 gave a wrong value for the key that it shares with 1.
struct Scene {
    world: World,
    /// The members' copy of the log, in which all releases are cosigned.
    log: LogFollower,
    /// The answers that the workflow members would give if all were honest.
    honest: Vec<SignedPartial>,
    dispute: Dispute,
    /// The log at the time when only workflow members 1 and 2 had released.
    early_log: LogFollower,
}

fn sign_partial(world: &World, seat: Seat, body: PartialBody) -> SignedPartial {
    let signature = body.sign(world.member(seat).keys.signing_key());
    SignedPartial { body, signature }
}

/// Seals an answer to the recipient and opens it again, as a partial travels.
fn seal_and_open(world: &mut World, seat: Seat, answer: &SignedPartial) -> VerifiedPartial {
    let place = answer.body.place;
    let to = world.recipient.encapsulation_key();
    let sealed =
        bailiwick_threshold::hpke::seal(&mut world.rng, &to, &place.info(), &answer.to_bytes());
    let partial = bailiwick_envelope::release::SealedPartial {
        place,
        sealed: sealed.unwrap(),
    };
    open_partial(
        &world.recipient,
        &partial,
        &world.member(seat).keys.identity(),
    )
    .unwrap()
}

fn release(world: &mut World, case: &Case, seat: Seat) -> VerifiedPartial {
    let approvable = world.approvable(case, seat).unwrap();
    let order = world.release_order(approvable).unwrap();
    let keys = &world
        .members
        .iter()
        .find(|member| member.seat == seat)
        .unwrap()
        .keys;
    let sealed = order.execute(keys, &mut world.rng).unwrap();
    open_partial(&world.recipient, &sealed[0], &keys.identity()).unwrap()
}

fn selected_records(world: &World, case: &Case) -> Vec<SelectedRecord> {
    case.pages[0]
        .records
        .iter()
        .map(|record| {
            let block = &world.blocks[usize::from(record.label.block)];
            SelectedRecord {
                index: record.index,
                label: record.label.clone(),
                alpha: record.alpha,
                ciphertext: block.records[usize::from(record.label.index)]
                    .ciphertext
                    .to_vec(),
                kid: world.header.body.kid,
            }
        })
        .collect()
}

fn cosigned_log(world: &mut World) -> LogFollower {
    let checkpoint = world.checkpoint();
    let mut log = persist(world.follower.clone());
    log.agree(&CommitteesCheckpoint::from(&checkpoint));
    log.follower().clone()
}

impl Scene {
    fn new() -> Self {
        let mut world = World::new();
        let case = world.approved_case();
        world.approve(&case, workflow_seat(3));

        let legal = [1, 2].map(|slot| seat(Role::LegalReview, slot));
        let mut partials =
            Vec::from([1, 2].map(|slot| release(&mut world, &case, workflow_seat(slot))));
        let early_log = cosigned_log(&mut world);

        for member_seat in [workflow_seat(3)].into_iter().chain(legal) {
            partials.push(release(&mut world, &case, member_seat));
        }

        let honest: Vec<SignedPartial> = partials[..3]
            .iter()
            .map(|partial| SignedPartial::clone(partial.signed()))
            .collect();
        let mut body = honest[2].body.clone();
        body.records[2].values[0].1[0] ^= 1;

        let lie = sign_partial(&world, workflow_seat(3), body);
        partials[2] = seal_and_open(&mut world, workflow_seat(3), &lie);

        let records = selected_records(&world, &case);
        let certificates = BTreeMap::from([(world.header.body.kid, &world.certificate)]);
        let selection = &case.selection;
        let opening = open_records(
            &certificates,
            selection.request,
            selection,
            &records,
            &partials,
        )
        .unwrap();
        let disputes = Dispute::find(selection, &records, &partials, &opening.contradicted);
        assert_eq!(disputes.len(), 1);

        let dispute = Dispute::from_bytes(&disputes[0].to_bytes()).unwrap();

        Self {
            log: cosigned_log(&mut world),
            world,
            honest,
            dispute,
            early_log,
        }
    }

    fn reveal(&mut self, seat: Seat, dispute: &Dispute) -> Result<Revelation, DisputeError> {
        let world = &mut self.world;
        let session = DisputedSession {
            certificate: world.certificate.certificate().clone(),
            header: world.header.clone(),
            supplied: None,
        };

        let keys = &world
            .members
            .iter()
            .find(|member| member.seat == seat)
            .unwrap()
            .keys;

        let to = auditor_key().encapsulation_key();
        keys.reveal(
            &mut world.rng,
            dispute,
            session,
            (&world.trust, &self.log),
            &to,
        )
    }

    /// Returns the reason that workflow member 1 reveals nothing for a changed dispute.
    fn refusal_after_change(&mut self, change: impl FnOnce(&Self, &mut Dispute)) -> DisputeError {
        let mut dispute = self.dispute.clone();
        change(self, &mut dispute);
        self.reveal(workflow_seat(1), &dispute).unwrap_err()
    }
}

#[test]
fn a_dispute_clears_the_honest_member_and_names_the_liar() {
    let mut scene = Scene::new();
    let dispute = scene.dispute.clone();
    assert_eq!((dispute.index, dispute.holders), (2, SlotMask(0b101)));

    let revelation = scene.reveal(workflow_seat(1), &dispute).unwrap();
    let revelation = Revelation::from_bytes(&revelation.to_bytes()).unwrap();
    let verdict = revelation.judge(&scene.world.trust, &auditor_key());
    assert_eq!(
        verdict,
        Ok([(workflow_seat(3), false), (workflow_seat(1), true)])
    );

    // If the edge had sealed under the liar's value, the honest member would have been the one that
    // is contradicted.
    let mut framed = dispute;
    framed.answers.reverse();

    let revelation = scene.reveal(workflow_seat(1), &framed).unwrap();
    let verdict = revelation.judge(&scene.world.trust, &auditor_key());
    assert_eq!(
        verdict,
        Ok([(workflow_seat(1), true), (workflow_seat(3), false)])
    );

    let stranger = DecapsulationKey::from_bytes(&[0xa2; 32]);
    let verdict = revelation.judge(&scene.world.trust, &stranger);
    assert_eq!(verdict, Err(DisputeError::OtherAuditor));
}

#[test]
fn no_key_is_revealed_without_a_logged_and_contradicted_release() {
    let mut scene = Scene::new();
    let agreeing =
        scene.refusal_after_change(|scene, dispute| dispute.answers[0] = scene.honest[2].clone());
    assert_eq!(agreeing, DisputeError::NoContradiction);

    let unsigned = scene
        .refusal_after_change(|_, dispute| dispute.answers[0].body.records[2].values[0].1[1] ^= 1);
    assert_eq!(unsigned, DisputeError::NotSigned(workflow_seat(3)));

    let other_record = scene.refusal_after_change(|_, dispute| dispute.label.block = 0);
    assert_eq!(other_record, DisputeError::NotSelected);

    // The liar asks for the one key of member 1 that it does not hold itself.
    let foreign_key = scene.refusal_after_change(|scene, dispute| {
        let mut body = scene.honest[2].body.clone();
        body.records[2].values.insert(0, (SlotMask(0b011), [0; 32]));
        dispute.answers[0] = sign_partial(&scene.world, workflow_seat(3), body);
        dispute.holders = SlotMask(0b011);
    });
    assert_eq!(foreign_key, DisputeError::NoContradiction);

    // The other committee's values always differ, and prove nothing.
    let other_committee = scene.refusal_after_change(|scene, dispute| {
        let mut body = dispute.answers[0].body.clone();
        body.place.role = Role::LegalReview;
        dispute.answers[0] = sign_partial(&scene.world, seat(Role::LegalReview, 3), body);
    });
    assert_eq!(other_committee, DisputeError::NoContradiction);

    let dispute = scene.dispute.clone();
    let outsider = scene.reveal(workflow_seat(2), &dispute).unwrap_err();
    assert_eq!(outsider, DisputeError::NotAParty);

    let liar = scene.reveal(workflow_seat(3), &dispute).unwrap_err();
    assert_eq!(liar, DisputeError::OwnValueWrong);

    let cosigned = std::mem::replace(&mut scene.log, scene.world.follower.clone());
    assert_eq!(
        scene.refusal_after_change(|_, _| ()),
        DisputeError::NotLogged
    );

    scene.log = cosigned;
    let kid = scene.world.header.body.kid;
    assert!(scene.world.members[0].keys.erase(france(), kid));
    assert_matches!(scene.refusal_after_change(|_, _| ()), DisputeError::Keys(_));
}

/// A thief with only a member's identity key can sign a wrong answer, but leaves no release.
#[test]
fn no_key_is_revealed_against_a_member_that_logged_no_release() {
    let mut scene = Scene::new();
    scene.log = scene.early_log.clone();
    let refusal = scene.refusal_after_change(|_, _| ());
    assert_eq!(refusal, DisputeError::OtherNotLogged(workflow_seat(3)));
}

#[test]
fn no_key_is_revealed_during_a_freeze_or_after_a_recall() {
    let mut scene = Scene::new();
    let dispute = scene.dispute.clone();
    let request = dispute.selection.request;
    let by = || "operator".parse().unwrap();
    let reason = || "a suspicion".to_owned();
    let steps = [
        (
            LeafContent::Freeze {
                reason: reason(),
                by: by(),
            },
            Some(DisputeError::Stopped),
        ),
        (LeafContent::Unfreeze { by: by() }, None),
        (
            LeafContent::Recall {
                request,
                reason: reason(),
                by: by(),
            },
            Some(DisputeError::Stopped),
        ),
    ];

    for (leaf, expected) in steps {
        scene.world.log_leaf(leaf);
        scene.log = cosigned_log(&mut scene.world);
        assert_eq!(scene.reveal(workflow_seat(1), &dispute).err(), expected);
    }
}
