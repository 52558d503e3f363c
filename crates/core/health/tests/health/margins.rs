//! Generates years of lost disks, restored copies, replacements, changes of committee and key
//! rotations, and compares the reported margin with a model that tries to open every record.
//!
//! In the model, a record is masked with one pad for each set of `needed - 1` slots. A slot gets
//! the pads of the sets that it is not in, as in the real scheme, so any `needed` slots together
//! have them all.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::key_check::{CertificateKeys, Holding};
use bailiwick_health::{Assessment, StoredPeriod, assess};
use bailiwick_types::{CertificateId, Role, Threshold};

use crate::samples::{CERTIFICATE, NOW, approver, committee, sound};

const PERIODS: u16 = 3;
const SEEDS: u64 = 60;
const STEPS: usize = 30;

/// A certificate's number, and the index of one of its periods.
type Period = (usize, u16);
/// The pads of each period, by the set of slots that they belong to.
type Disk = BTreeMap<Period, BTreeMap<u32, u64>>;

struct Random(u64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 31)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed ^ (mixed >> 29)
    }

    fn below(&mut self, limit: usize) -> usize {
        (self.next() % limit as u64) as usize
    }
}

#[derive(Default)]
struct Machine {
    name: String,
    disk: Disk,
    old_copy: Disk,
    /// The certificates that it has signed.
    signed: BTreeSet<usize>,
    /// The certificates in which it has been given its predecessor's slot.
    inherited: BTreeSet<usize>,
}

struct Record {
    period: Period,
    plain: u64,
    masked: u64,
}

struct World {
    random: Random,
    machines: Vec<Machine>,
    needed: u8,
    hired: usize,
    certificates: Vec<Threshold>,
    /// The sum of each period's pads, which only the edge uses.
    masks: BTreeMap<Period, u64>,
    records: Vec<Record>,
}

fn pads_of(disks: &[&Disk], period: Period) -> BTreeMap<u32, u64> {
    let all = disks.iter().filter_map(|disk| disk.get(&period)).flatten();
    all.map(|(set, pad)| (*set, *pad)).collect()
}

impl World {
    fn new(seed: u64) -> Self {
        let mut world = Self {
            random: Random(seed),
            machines: Vec::new(),
            needed: 0,
            hired: 0,
            certificates: Vec::new(),
            masks: BTreeMap::new(),
            records: Vec::new(),
        };
        world.change_committee();
        world
    }

    fn hire(&mut self) -> Machine {
        self.hired += 1;
        let name = format!("legal-{}", self.hired);
        Machine {
            name,
            ..Machine::default()
        }
    }

    fn change_committee(&mut self) {
        let size = 3 + self.random.below(3);
        self.needed = 2 + self.random.below(size - 2) as u8;
        self.machines.truncate(size);
        while self.machines.len() < size {
            let machine = self.hire();
            self.machines.push(machine);
        }
        self.rotate_keys();
    }

    fn rotate_keys(&mut self) {
        let number = self.certificates.len();
        let size = self.machines.len();
        self.certificates
            .push(Threshold::new(self.needed, size as u8).unwrap());

        for period in (0..PERIODS).map(|index| (number, index)) {
            for set in
                (0..1u32 << size).filter(|set| set.count_ones() + 1 == u32::from(self.needed))
            {
                let pad = self.random.next();
                *self.masks.entry(period).or_default() ^= pad;
                for (slot, machine) in self.machines.iter_mut().enumerate() {
                    machine.signed.insert(number);
                    if set & (1 << slot) == 0 {
                        machine.disk.entry(period).or_default().insert(set, pad);
                    }
                }
            }
        }
    }

    /// Gives a successor its slot in older certificates. It gets the pads that a quorum of the
    /// others still has.
    fn resupply(&mut self, slot: usize) {
        for (number, threshold) in self.certificates.iter().enumerate() {
            if slot >= usize::from(threshold.members())
                || self.machines[slot].signed.contains(&number)
            {
                continue;
            }

            self.machines[slot].inherited.insert(number);
            for period in (0..PERIODS).map(|index| (number, index)) {
                let disks: Vec<&Disk> = self.machines.iter().map(|other| &other.disk).collect();
                let mut pads = pads_of(&disks, period);
                if pads.values().fold(0, |sum, pad| sum ^ pad) == self.masks[&period] {
                    pads.retain(|set, _| set & (1 << slot) == 0);
                    self.machines[slot].disk.insert(period, pads);
                }
            }
        }
    }

    fn step(&mut self) {
        let slot = self.random.below(self.machines.len());
        match self.random.below(16) {
            0 => self.machines[slot].disk.clear(),
            1 => self.machines[slot].old_copy = self.machines[slot].disk.clone(),
            2 => self.machines[slot].disk = self.machines[slot].old_copy.clone(),
            3 => {
                self.machines[slot] = self.hire();
                self.rotate_keys();
            }
            4 | 5 => (0..self.machines.len()).for_each(|slot| self.resupply(slot)),
            6 => self.change_committee(),
            7 | 8 => self.rotate_keys(),
            9..=11 if !self.records.is_empty() => drop(self.records.remove(0)),
            _ => {
                let index = self.random.below(PERIODS.into()) as u16;
                let period = (self.certificates.len() - 1, index);
                let plain = self.random.next();
                let masked = plain ^ self.masks[&period];
                self.records.push(Record {
                    period,
                    plain,
                    masked,
                });
            }
        }
    }

    /// Returns the number of approvers that can be lost, whichever they are, or -1 if a record is
    /// lost already.
    fn true_margin(&self) -> i32 {
        let loses_a_record = |gone: &u32| {
            let machines = self.machines.iter().enumerate();
            let left = machines.filter(|(slot, _)| gone & (1 << slot) == 0);
            let disks: Vec<&Disk> = left.map(|(_, machine)| &machine.disk).collect();
            self.records.iter().any(|record| {
                let pads = pads_of(&disks, record.period);
                pads.values().fold(record.masked, |text, pad| text ^ pad) != record.plain
            })
        };
        let fatal = (0..1u32 << self.machines.len()).filter(loses_a_record);
        fatal.map(|gone| gone.count_ones() as i32).min().unwrap() - 1
    }

    /// Assesses the approvers' reports, of which `holds` gives each period's entry.
    fn assess(&self, holds: fn(&Machine, Period) -> bool) -> Assessment {
        let id = |number: usize| CertificateId([number as u8; 32]);
        let role = Role::LegalReview;
        let mut observation = sound();
        let names: Vec<&str> = self.machines.iter().map(|machine| &*machine.name).collect();
        observation.committees[1] = committee(role, self.needed, &names);

        let numbers = 0..self.certificates.len();
        let whole = |number| CertificateKeys::new(id(number), [Holding::Held; PERIODS as usize]);
        for (seen, name) in observation.sightings.iter_mut().zip(["w1", "w2", "w3"]) {
            *seen = approver(Role::Workflow, name, numbers.clone().map(whole).collect());
        }

        for machine in &self.machines {
            let keys = |number| {
                let holding = |index| match holds(machine, (number, index)) {
                    true => Holding::Held,
                    false if machine.signed.contains(&number) => Holding::Lost,
                    false => Holding::NotReceived,
                };
                CertificateKeys::new(id(number), (0..PERIODS).map(holding))
            };

            let checked = numbers.clone().map(keys).collect();
            observation
                .sightings
                .push(approver(role, &machine.name, checked));
        }

        let [workflow, _] = observation.periods[0].thresholds;
        observation
            .periods
            .retain(|period| period.certificate != CERTIFICATE);
        observation
            .periods
            .extend(self.records.iter().map(|record| StoredPeriod {
                certificate: id(record.period.0),
                index: record.period.1,
                thresholds: [workflow, self.certificates[record.period.0]],
            }));

        assess(&observation, NOW)
    }
}

#[test]
fn the_reported_margin_is_the_true_one_and_a_count_of_slots_is_not() {
    let on_disk = |machine: &Machine, period| machine.disk.contains_key(&period);
    let by_slot = |machine: &Machine, (number, _): Period| {
        machine.signed.contains(&number) || machine.inherited.contains(&number)
    };
    let mut margins_met = BTreeSet::new();

    let mut is_a_loss_hidden_by_slots = false;
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for step in 0..STEPS {
            world.step();
            let health = world.assess(on_disk);
            let Some(margin) = health.key_margins.get(1) else {
                assert!(world.records.is_empty() && health.answers_orders);
                continue;
            };

            let truth = world.true_margin();
            let place = format!("seed {seed}, step {step}: {margin:?}");
            assert_eq!(
                (margin.least.max(-1), margin.most.max(-1)),
                (truth, truth),
                "{place}"
            );
            assert_eq!(health.answers_orders, truth >= 0, "{place}");

            margins_met.insert(truth);
            if truth < 0 && !is_a_loss_hidden_by_slots {
                is_a_loss_hidden_by_slots = world.assess(by_slot).answers_orders;
            }
        }
    }

    assert_eq!(margins_met, BTreeSet::from([-1, 0, 1, 2, 3]));
    assert!(is_a_loss_hidden_by_slots);
}
