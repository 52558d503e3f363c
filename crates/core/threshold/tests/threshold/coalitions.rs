//! Tests attacks by coalitions of members below the threshold, and by attackers with stolen keys.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::collections::BTreeMap;

use crate::world::*;
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_threshold::{SelectedRecord, open_part};
use bailiwick_types::{Role, SlotMask, Threshold};

/// A slot's values by holder set.
type Answer = Vec<(SlotMask, [u8; 32])>;

struct Scene {
    world: World,
    record: SelectedRecord,
    /// The values that each slot would release, by committee.
    answers: BTreeMap<Role, BTreeMap<SlotMask, Answer>>,
}

impl Scene {
    fn new(threshold: (u8, u8)) -> Self {
        let mut world = World::with_thresholds(threshold, threshold);
        let (header, mut sealer) = world.session();
        let block = world.seal(&mut sealer, &some_records());
        let record = selected_records(&header, &block, 0).remove(0);
        let x = record.label.record_input(&record.alpha);

        let mut answers: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        for (role, slot) in world.members.keys() {
            let values = world.part(&header, *role, *slot).values(0, &[(0, x)]);
            answers
                .entry(*role)
                .or_default()
                .insert(SlotMask::of(*slot), values[0].values.clone());
        }

        Self {
            world,
            record,
            answers,
        }
    }

    fn threshold(&self) -> Threshold {
        self.world.certificate.body().workflow.threshold
    }

    /// Returns all groups of exactly `size` slots.
    fn groups_of_size(&self, size: u8) -> Vec<SlotMask> {
        (0..1u8 << self.threshold().members())
            .map(SlotMask)
            .filter(|mask| mask.count() == size)
            .collect()
    }

    /// Tries to open the record with a coalition's values, substituting zeros or a known value for
    /// the missing ones. Returns whether the record opened, and how many values were missing.
    fn coalition_opens(&self, workflow: SlotMask, legal_review: SlotMask) -> (bool, usize) {
        let mut known_shares: BTreeMap<(Role, SlotMask), [u8; 32]> = BTreeMap::new();
        for (role, group) in Role::ALL.into_iter().zip([workflow, legal_review]) {
            for (slot, values) in &self.answers[&role] {
                if slot.0 & group.0 != 0 {
                    known_shares.extend(values.iter().map(|(set, value)| ((role, *set), *value)));
                }
            }
        }

        let needed: Vec<(Role, SlotMask)> = Role::ALL
            .into_iter()
            .flat_map(|role| {
                self.world
                    .certificate
                    .body()
                    .committee(role)
                    .threshold
                    .holder_sets()
                    .into_iter()
                    .map(move |set| (role, set))
            })
            .collect();

        let missing = needed
            .iter()
            .filter(|key| !known_shares.contains_key(key))
            .count();
        let opened = [[0; 32]]
            .into_iter()
            .chain(known_shares.values().copied())
            .any(|filler| {
                let values: Vec<u8> = needed
                    .iter()
                    .flat_map(|key| known_shares.get(key).copied().unwrap_or(filler))
                    .collect();
                by_hand::values_open(&self.record, &values)
            });
        (opened, missing)
    }
}

fn for_thresholds(check: impl Fn(&Scene, u8, u8)) {
    for threshold in [(2, 3), (3, 5)] {
        let scene = Scene::new(threshold);
        check(&scene, threshold.0, threshold.1);
    }
}

/// Attack: t - 1 members of each committee pool their values. Every such coalition lacks at least
/// one value of each committee. As a control, any t members of each committee open the record.
///
/// The control also runs with real processes: for 2-of-3 in
/// `tests/stories/keys_and_time/people.rs`, and for 3-of-5 in
/// `tests/stories/keys_and_time/committees.rs`.
#[test]
fn t_minus_1_all_subsets_cannot_open() {
    for_thresholds(|scene, t, _| {
        for left in scene.groups_of_size(t - 1) {
            for right in scene.groups_of_size(t - 1) {
                let (opened, missing) = scene.coalition_opens(left, right);
                assert!(!opened && missing >= 2, "{left:?} {right:?}");
            }
        }
        for left in scene.groups_of_size(t) {
            for right in scene.groups_of_size(t) {
                assert_eq!(scene.coalition_opens(left, right), (true, 0));
            }
        }
    });
}

/// Attack: all members of one committee collude with t - 1 members of the other.
#[test]
fn full_role_plus_t_minus_1_cannot_open() {
    for_thresholds(|scene, t, n| {
        let all = SlotMask(((1u16 << n) - 1) as u8);
        for few in scene.groups_of_size(t - 1) {
            for (left, right) in [(all, few), (few, all)] {
                let (opened, missing) = scene.coalition_opens(left, right);
                assert!(!opened && missing >= 1, "{left:?} {right:?}");
            }
        }
    });
}

/// Returns the session index and committee of every part that the `stolen` keys can open.
fn opened_parts(
    world: &World,
    headers: &[VerifiedHeader],
    stolen: impl Fn(Role, usize) -> bool,
) -> Vec<(usize, Role)> {
    let mut opened = Vec::new();
    for (index, header) in headers.iter().enumerate() {
        for (role, slot) in world.members.keys() {
            let keys = world.members.iter().flat_map(|((owner, _), keys)| {
                keys.periods
                    .iter()
                    .enumerate()
                    .filter(|(period, _)| stolen(*owner, *period))
                    .map(|(_, key)| key)
            });

            for key in keys {
                if open_part(header, &world.certificate, *role, *slot, key).is_ok() {
                    opened.push((index, *role));
                }
            }
        }
    }

    opened
}

/// Attack: all private keys of one committee are stolen, for all periods. They open no part of the
/// other committee, and one committee alone opens no record (see
/// `full_role_plus_t_minus_1_cannot_open`).
#[test]
fn stolen_keys_one_role_insufficient() {
    let mut world = World::new();
    let headers = vec![world.session().0];
    for role in Role::ALL {
        let opened = opened_parts(&world, &headers, |owner, _| owner == role);
        assert_eq!(opened, vec![(0, role); 3]);
    }
}

/// Attack: both committees' private keys for one period are stolen. They open only that period's
/// sessions.
#[test]
fn stolen_keys_bounded_to_period() {
    let mut world = World::new();
    let mut headers = vec![world.session().0];
    world.now = world.now.plus(DAY);
    headers.push(world.session().0);
    for period in [0, 1] {
        let opened = opened_parts(&world, &headers, |_, stolen| stolen == period);
        assert_eq!(opened.len(), 6);
        assert!(opened.iter().all(|(session, _)| *session == period));
    }
}
