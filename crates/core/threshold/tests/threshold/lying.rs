//! Tests attacks in which members or edges lie while records are being opened.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::collections::BTreeSet;

use crate::world::*;
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_threshold::adjudication::{Finding, adjudicate, session_key};
use bailiwick_threshold::{
    Opening, OpeningError, RecordToSeal, SelectedRecord, UnfitReason, VerifiedPartial,
};
use bailiwick_types::{Role, SlotMask};

struct Scene {
    world: World,
    header: VerifiedHeader,
    sealed: Vec<RecordToSeal>,
    records: Vec<SelectedRecord>,
}

impl Scene {
    fn new(workflow: (u8, u8), legal_review: (u8, u8)) -> Self {
        let mut world = World::with_thresholds(workflow, legal_review);
        let (header, mut sealer) = world.session();
        let sealed = some_records();
        let block = world.seal(&mut sealer, &sealed);
        let records = selected_records(&header, &block, 0);
        Self {
            world,
            header,
            sealed,
            records,
        }
    }

    fn honest_partials(&mut self, slots: [&[u8]; 2]) -> Vec<VerifiedPartial> {
        self.world.partials(&self.header, &self.records, slots)
    }

    /// Returns a slot's partial with every value changed by `lie(index, set, value)`.
    fn lying_partial(
        &mut self,
        role: Role,
        number: u8,
        lie: impl Fn(u32, SlotMask, &mut [u8; 32]),
    ) -> VerifiedPartial {
        let mut body = self
            .world
            .body(&self.header, &self.records, role, slot(number));
        for record in &mut body.records {
            for (set, value) in &mut record.values {
                lie(record.index, *set, value);
            }
        }
        self.world.send(&body)
    }

    fn open(&self, partials: &[VerifiedPartial]) -> Result<Opening, OpeningError> {
        self.world.open(&self.records, partials)
    }
}

fn blamed_members(opening: &Opening) -> BTreeSet<(Role, u8)> {
    opening
        .contradicted
        .iter()
        .map(|c| (c.role, c.slot.number()))
        .collect()
}

/// Attack: a member changes two values by the same difference. If values were combined with XOR,
/// the changes would cancel out, the record would open, and the honest holders would appear to have
/// lied. Values are concatenated instead, so the lie opens nothing and only the liar is
/// contradicted.
#[test]
fn xor_cancel_does_not_frame() {
    let mut scene = Scene::new((2, 3), (2, 3));

    // Slot 1 holds the sets {1,2} and {1,3}. With responders 1 and 2, both of its values are used.
    let liar = scene.lying_partial(Role::Workflow, 1, |_, _, value| value[7] ^= 0x40);
    let mut partials = vec![liar];
    partials.extend(scene.honest_partials([&[2], &[1, 2]]));
    assert_eq!(
        scene.open(&partials).unwrap_err(),
        OpeningError::Unattributed { index: 0 }
    );

    partials.extend(scene.honest_partials([&[3], &[]]));
    let opening = scene.open(&partials);
    assert!(opens_all(&opening, &scene.sealed), "{opening:?}");
    assert_eq!(
        blamed_members(&opening.unwrap()),
        BTreeSet::from([(Role::Workflow, 1)])
    );
}

/// Attack: an edge seals under a key that it shares with one member, instead of the key that it
/// committed to. The record opens with the accomplice's answer, so an honest holder appears to have
/// lied. Adjudication against the commitment clears the honest holder, and exposes the accomplice
/// and the edge.
#[test]
fn edge_member_framing_adjudicated_to_edge() {
    let mut world = World::new();
    let committed = by_hand::keys(&world);
    let header = by_hand::deal(&mut world, &committed, |_, _, _, key| key);
    let shared = (Role::Workflow, SlotMask(0b011));
    let mut used = committed.clone();
    used.insert(shared, [0xee; 32]);

    let sealed = phone(1, "33612345678");
    let records = vec![by_hand::seal(&header, &used, &sealed.plaintext)];
    let x = records[0].label.record_input(&records[0].alpha);
    let body = header.body();
    let context = by_hand::context_hash(&body.kid, &body.nonce, shared.0, shared.1);
    let planted = by_hand::record_value(&used[&shared], &context, 0, &x);

    let mut accomplice = world.body(&header, &records, Role::Workflow, slot(1));
    let values = &mut accomplice.records[0].values;
    values
        .iter_mut()
        .find(|(set, _)| *set == shared.1)
        .unwrap()
        .1 = planted;

    let mut partials = vec![world.send(&accomplice)];
    partials.extend(world.partials(&header, &records, [&[2, 3], &[1, 2]]));
    let opening = world.open(&records, &partials).unwrap();
    assert_eq!(opening.records[0].plaintext, sealed.plaintext);
    assert_eq!(
        blamed_members(&opening),
        BTreeSet::from([(Role::Workflow, 2)]),
        "framed"
    );

    let key = world.key(&header, Role::Workflow, slot(2));
    let own_key = session_key(
        &header,
        &world.certificate,
        Role::Workflow,
        slot(2),
        shared.1,
        key,
    )
    .unwrap();

    let partial_from = |number: u8| {
        let member = partials
            .iter()
            .find(|partial| {
                (partial.place().role, partial.place().slot) == (Role::Workflow, slot(number))
            })
            .unwrap();
        let values = &member.body().records[0].values;
        values.iter().find(|(set, _)| *set == shared.1).unwrap().1
    };

    let judge = |key: &[u8; 32], value: [u8; 32]| {
        adjudicate(&header, shared.0, shared.1, key, 0, &x, &value)
    };
    assert_eq!(
        judge(&own_key, partial_from(2)),
        Finding::AsCommitted,
        "the framed member is cleared"
    );
    assert_eq!(
        judge(&own_key, partial_from(1)),
        Finding::NotAsCommitted,
        "the accomplice is not"
    );
    assert_eq!(
        judge(&used[&shared], partial_from(1)),
        Finding::NotTheCommittedKey
    );
}

/// Attack: exactly t members answer, and one of them lies. No record opens, and no member is
/// blamed, since any of them could be the liar.
#[test]
fn liar_at_exactly_t_is_reported_unattributed() {
    let mut scene = Scene::new((2, 3), (2, 3));
    for role in Role::ALL {
        let liar = scene.lying_partial(role, 2, |_, _, value| value[0] ^= 1);
        let honest: [&[u8]; 2] = match role {
            Role::Workflow => [&[1], &[1, 3]],
            Role::LegalReview => [&[1, 3], &[1]],
        };
        let mut partials = scene.honest_partials(honest);
        partials.push(liar);
        let refused = scene.open(&partials).unwrap_err();
        assert_eq!(refused, OpeningError::Unattributed { index: 0 });
    }
}

/// Attack: lying members try to make the recipient search for ever. With 14 different answers, it
/// tries 35 x 35 pairs of subsets for a record and then stops. The next record opens at once with
/// the last successful pair.
#[test]
fn subset_search_bounded() {
    let mut scene = Scene::new((4, 7), (4, 7));
    let mut partials = Vec::new();
    for role in Role::ALL {
        for number in 1..=7 {
            partials.push(scene.lying_partial(role, number, |index, _, value| {
                if index == 1 {
                    value[0] ^= number;
                }
            }));
        }
    }

    let opening = scene.open(&partials).unwrap();
    assert_eq!(opening.tried, 1 + 35 * 35 + 1);
    let opened: Vec<u32> = opening.records.iter().map(|record| record.index).collect();
    assert_eq!(opened, [0, 2]);

    let error = OpeningError::EdgeFaultOrTooManyLiars { index: 1 };
    assert_eq!(
        (opening.unopened[0].index, &opening.unopened[0].error),
        (1, &error)
    );
}

/// Up to n - t liars in each committee cannot prevent opening, whether they send wrong values,
/// values for other sets, or none. They are reported as contradicted.
#[test]
fn liars_up_to_n_minus_t_do_not_prevent_opening() {
    let mut scene = Scene::new((3, 5), (2, 3));
    let mut partials = vec![
        scene.lying_partial(Role::Workflow, 1, |index, set, value| {
            value[3] ^= set.0 ^ index as u8
        }),
        scene.lying_partial(Role::LegalReview, 3, |_, _, value| *value = [0; 32]),
    ];

    let mut malformed = scene
        .world
        .body(&scene.header, &scene.records, Role::Workflow, slot(4));
    malformed.records[1].values.pop();
    partials.push(scene.world.send(&malformed));
    partials.extend(scene.honest_partials([&[2, 3, 5], &[1, 2]]));

    let opening = scene.open(&partials);
    assert!(opens_all(&opening, &scene.sealed), "{opening:?}");
    let opening = opening.unwrap();
    let liars = [
        (Role::Workflow, 1),
        (Role::Workflow, 4),
        (Role::LegalReview, 3),
    ];
    assert_eq!(blamed_members(&opening), BTreeSet::from(liars));

    // The search remembers the successful pair, so liars cause extra tries only for the first
    // record.
    assert!(opening.tried <= 3 + 10 * 3, "{}", opening.tried);

    for contradiction in &opening.contradicted {
        let identity = &scene.world.members[&(contradiction.role, contradiction.slot)].identity;
        let public = bailiwick_envelope::IdentityKey::of(identity);
        assert_eq!(
            contradiction.signed.verify(&public),
            Ok(()),
            "evidence stands alone"
        );
    }
}

/// Attack: a member sends two different bodies for one chunk. The first is used, and the second is
/// kept as evidence. An exact repeat is ignored.
#[test]
fn one_body_per_slot() {
    let mut scene = Scene::new((2, 3), (2, 3));
    let mut partials = scene.honest_partials([&[1, 2], &[1, 2]]);
    partials.extend(scene.honest_partials([&[1], &[]]));

    // A member that answers again after a crash has a new leaf but the same values, which is not a
    // fault.
    let mut again = scene
        .world
        .body(&scene.header, &scene.records, Role::Workflow, slot(1));
    again.place.leaf_index += 1;
    partials.push(scene.world.send(&again));
    partials.push(scene.lying_partial(Role::Workflow, 1, |_, _, value| value[0] ^= 1));

    let opening = scene.open(&partials);
    assert!(opens_all(&opening, &scene.sealed));
    let reasons: Vec<_> = opening
        .unwrap()
        .unfit
        .iter()
        .map(|unfit| unfit.reason)
        .collect();
    assert_eq!(reasons, [UnfitReason::SecondBody]);
}
