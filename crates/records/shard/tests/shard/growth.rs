//! Tests a jurisdiction that gets more partitions.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::layout::{LayoutHistory, NOTICE};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::theft::Sender;
use bailiwick_shard::rejection::{PartitionRejection, SignerRejection};
use bailiwick_shard::{CommandBody, ERASURES_A_DAY, Feature, Outcome, Rejection, query};
use bailiwick_types::{Category, Minute, RecordId, Role, SubjectPseudonym};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::partitions::{collect_parts, enter};
use crate::retention::{kept, sweep, write};
use crate::signed::{refused, send, staff, trust};
use crate::world::*;
use crate::{continuation, deletions, erasures, holds, kept as keep_lists, thefts};

fn grow(count: u16) -> CommandBody {
    CommandBody::Grow {
        count,
        first_at: None,
    }
}

/// A jurisdiction's groups. Its methods do the work of the home group's leader.
#[derive(Clone)]
struct Groups(Vec<World>);

impl Groups {
    fn new(count: u16) -> Self {
        let mut home = World::blank();
        home.genesis();
        if count > 1 {
            home.by("system", CommandBody::SetPartitions { count });
        }
        home.by("operator", CommandBody::StatePolicy(policy(1, 365)));
        home.furnish();
        let mut groups =
            Vec::from_iter((1..count).map(|partition| World::further(&home, partition)));
        groups.insert(0, home);
        groups.iter_mut().for_each(World::adopt);
        Self(groups)
    }

    fn history(&self) -> LayoutHistory {
        query::layout_history(&self.0[0].store).unwrap()
    }

    fn wait(&mut self, seconds: u64) {
        self.0.iter_mut().for_each(|group| group.wait(seconds));
    }

    /// Adds groups, and logs the growth in the home group only.
    fn grow(&mut self, count: u16) {
        for partition in self.0.len() as u16..count {
            let mut group = World::blank();
            (group.now, group.shard.partition) = (self.0[0].now, partition);
            group.genesis();
            self.0.push(group);
        }
        assert_eq!(self.0[0].by("operator", grow(count)), Outcome::Accepted);
        self.wait(1);
    }

    /// Gives a partition the layout, the enrolments and the certificates.
    fn tell(&mut self, partition: u16) {
        let Ok([home, group]) = self.0.get_disjoint_mut([0, usize::from(partition)]) else {
            return;
        };

        if let Some(copied) = query::layout_to_copy(&home.store).unwrap() {
            assert_eq!(
                group.by("vault-1", CommandBody::CopyLayout(copied)),
                Outcome::Accepted
            );
        }

        group.mirror(home);
        let known = query::certificates(&group.store).unwrap().len();
        for view in query::certificates(&home.store)
            .unwrap()
            .into_iter()
            .skip(known)
        {
            let certificate = Box::new(view.certificate);
            let outcome = group.by("vault-1", CommandBody::InstallCertificate { certificate });
            assert_matches!(outcome, Outcome::CertificateValid { .. });
        }
    }

    /// Returns a group once it has joined. It may not have heard of later growths.
    fn joined(&mut self, partition: u16) -> &mut World {
        if query::partitions(&self.0[usize::from(partition)].store).unwrap() <= partition {
            self.tell(partition);
        }
        &mut self.0[usize::from(partition)]
    }

    /// Enters a request, and returns the number of records that it selects.
    fn select(&mut self, request: &DisclosureRequest) -> u32 {
        let layout = self.history().latest();
        let outcome = if layout.count() == 1 {
            self.0[0].submit(request)
        } else {
            let partitions = Vec::from_iter(layout.of_request(request));
            for partition in &partitions {
                self.joined(*partition);
            }
            let parts = collect_parts(&mut self.0, request, &partitions);
            enter(&mut self.0[0], &parts)
        };
        let Outcome::RequestLogged { count, .. } = outcome else {
            panic!("{outcome:?}");
        };
        count
    }

    /// Returns a subject whose addresses go to this partition.
    fn subject_in(&self, partition: u16) -> u8 {
        let layout = self.history().latest();
        (1..)
            .find(|number| layout.of_subject(&subject(*number)).last() == Some(partition))
            .unwrap()
    }
}

/// Builds histories for `any_command`: a group that has grown, and its new partition.
pub fn histories() -> Vec<World> {
    let mut groups = Groups::new(1);
    groups.grow(2);
    groups.tell(1);
    groups.0
}

fn record(world: &mut World, number: u8, category: Category, minute: Minute) -> SealedRecord {
    let ciphertext = vec![7; SealedRecord::ciphertext_length(category)];
    SealedRecord {
        category,
        ciphertext,
        ..world.record(number, minute)
    }
}

#[test]
fn a_growth_needs_an_operators_signature_and_a_higher_number() {
    let mut home = Groups::new(1).0.remove(0);
    trust(&mut home, staff());
    let signer = "an operator".to_owned();
    assert_eq!(
        refused(&mut home, "olga", grow(4)),
        SignerRejection::Unsigned { signer }.into()
    );

    let rejected = |why: PartitionRejection| Outcome::Rejected(why.into());
    let mut changing = home.clone();
    let change = Box::new(Change::Policy(policy(2, 31)));
    send(&mut changing, "olga", CommandBody::ProposeChange(change));
    assert_eq!(
        send(&mut changing, "olga", grow(4)),
        rejected(PartitionRejection::PendingPolicy)
    );
    assert_eq!(send(&mut home, "olga", grow(4)), Outcome::Accepted);

    for count in [0, 3, 65] {
        assert_eq!(
            send(&mut home, "olga", grow(count)),
            rejected(PartitionRejection::Growth { present: 4, count })
        );
    }
}

#[test]
fn a_new_partition_takes_only_its_own_addresses_from_the_start_on() {
    let mut groups = Groups(histories());
    groups.wait(NOTICE.as_secs());
    let start = groups.history().growths[0].start();
    let [stays, moves] = [0, 1].map(|partition| groups.subject_in(partition));
    let added = &mut groups.0[1];
    let mut session = added.open("edge-1", 1);
    for (number, kind, minute) in [
        (stays, Category::Ip, start),
        (moves, Category::Phone, start),
        (moves, Category::Ip, Minute(start.0 - 1)),
    ] {
        let block = session.block(added.now, vec![record(added, number, kind, minute)]);
        assert_eq!(
            refused(added, "edge-1", append(&block)),
            PartitionRejection::Subject { index: 0 }.into()
        );
    }

    let own = record(added, moves, Category::Ip, start);
    added.append(&mut session, vec![own]);

    // A request cannot leave the new partition out, and no later message changes its subjects.
    let request = groups.0[0].request(moves, 1);
    let partial = collect_parts(&mut groups.0, &request, &[0]);
    assert_eq!(
        enter(&mut groups.0[0], &partial),
        Outcome::Rejected(PartitionRejection::Touched.into())
    );
    assert_eq!(groups.select(&request), 1);

    let mut other = query::layout_to_copy(&groups.0[0].store).unwrap().unwrap();
    other.history.growths[0].count = 3;
    assert_eq!(
        refused(&mut groups.0[1], "liar", CommandBody::CopyLayout(other)),
        PartitionRejection::Count { count: 3 }.into()
    );
}

#[test]
fn a_new_partition_inherits_thefts_and_a_budget_for_deletions() {
    let mut groups = Groups::new(1);
    thefts::propose_and_confirm(&mut groups.0[0], (Sender::Backend, "backend-1"));
    groups.grow(2);

    let mut copied = query::layout_to_copy(&groups.0[0].store).unwrap().unwrap();
    assert_eq!(copied.erasures_a_day, ERASURES_A_DAY / 2);
    copied.erasures_a_day = ERASURES_A_DAY + 1;

    let mut postdated = copied.clone();
    postdated.history.growths[0].at = groups.0[1].now.plus(DAY);
    assert_eq!(
        refused(&mut groups.0[1], "liar", CommandBody::CopyLayout(postdated)),
        PartitionRejection::Count { count: 2 }.into()
    );

    groups.0[1].by("vault-1", CommandBody::CopyLayout(copied));
    groups.tell(1);
    groups.wait(3600);

    let layout = groups.history().latest();
    let added = &mut groups.0[1];
    assert_eq!(query::thefts(&added.store).unwrap().len(), 1);

    keep_lists::allow(added, 1, 365);
    let shard = added.shard;
    let last = added.now.minute();
    let records: Vec<_> = (0_u128..)
        .map(|number| SubjectPseudonym(number.to_be_bytes()))
        .filter(|subject| layout.of_subject(subject).count() == 2)
        .take(ERASURES_A_DAY as usize + 2)
        .map(|subject| SealedRecord {
            subject,
            ..record(added, 0, Category::Ip, last)
        })
        .collect();

    let mut session = added.open("edge-1", 1);
    added.append(&mut session, records.clone());
    let first_refused = records.iter().position(|&SealedRecord { subject, .. }| {
        added.by(
            "edge-1",
            CommandBody::DeleteAccount {
                shard,
                subject,
                last,
            },
        ) == Outcome::Rejected(Rejection::ErasuresSpent)
    });
    assert_eq!(first_refused, Some(records.len() - 1));
}

#[test]
fn capsules_from_before_a_growth_still_open_held_records() {
    let mut groups = Groups::new(1);
    let home = &mut groups.0[0];
    write(home, &[1, 2], 1);

    let hold = holds::order(home, 1, 1);
    holds::place(home, &hold);
    holds::agree(home, hold.id(), HoldAction::Place, hold.expires_at);

    let due = erasures::first_period(home);
    home.now = due.1;
    home.certificate();
    groups.grow(4);
    assert!(query::is_dropped(&groups.joined(3).store, &due.0).unwrap());

    let home = &mut groups.0[0];
    erasures::settle(home);
    let held = erasures::closings(home).remove(0).holds[0];
    assert_eq!(held.count, 6);
    assert!(
        query::held_evidence(&home.store, (hold.id(), due.0), 0, 10)
            .unwrap()
            .is_some()
    );

    for (role, slot) in members() {
        home.by("member", erasures::keep(due.0, &held, role, slot.number()));
    }

    for number in 1..=3 {
        erasures::erase(home, due, Role::Workflow, number);
    }

    for (number, selected) in [(1, 6), (2, 0)] {
        let mut request = groups.0[0].request(number, number);
        request.scope[0].from = Minute(0);
        assert_eq!(groups.select(&request), selected);
    }
}

#[test]
fn a_continued_log_repeats_every_number() {
    let mut groups = Groups(histories());
    groups.grow(5);
    let home = &mut groups.0[0];
    let counts = |home: &World| -> Vec<u16> {
        query::leaves(&home.store, 0, 100)
            .unwrap()
            .iter()
            .filter_map(|leaf| match leaf.content {
                LeafContent::Partitions { count } => Some(count),
                _ => None,
            })
            .collect()
    };

    assert_eq!(counts(home), [1, 2, 5]);
    let next = continuation::ended(home, "a fire");
    for role in Role::ALL {
        for number in [1, 2] {
            continuation::sign(home, &next, role, number);
        }
    }

    assert_eq!(counts(home), [1, 2, 5]);
}

const SUBJECTS: u8 = 6;

/// The groups of a random run, and what they should have.
struct Model {
    groups: Groups,
    rng: StdRng,
    /// The layout of an edge that seldom hears from the home group.
    stale: LayoutHistory,
    sent: Vec<SealedRecord>,
    /// The subject of each stored record, by its partition and id.
    stored: BTreeMap<(u16, RecordId), u8>,
    /// The minute of each subject's latest deletion.
    deleted: BTreeMap<u8, Minute>,
}

impl Model {
    fn step(&mut self, step: u8) {
        let number = self.rng.random_range(0..SUBJECTS);
        let history = self.groups.history();
        let count = history.latest().count();
        let partition = self.rng.random_range(0..count);

        let now = self.groups.0[0].now.minute();
        match self.rng.random_range(0..16) {
            0 => self.groups.grow(count + self.rng.random_range(1..4)),
            1 => self.groups.tell(partition),
            2 => self.stale = history,
            3 | 4 => self.repeat_layout_command(partition),
            5 => {
                for partition in history.latest().of_subject(&subject(number)) {
                    let group = self.groups.joined(partition);

                    // A group that was alone needs no permission.
                    if partition > 0 || history.first > 1 {
                        keep_lists::allow(group, 1, 365);
                    }

                    let outcome = deletions::delete(group, number);
                    assert_matches!(outcome, Outcome::AccountDeleted { .. });
                }

                self.deleted.insert(number, now);
            }
            6 | 7 if !self.sent.is_empty() => {
                let again = self.sent[self.rng.random_range(0..self.sent.len())].clone();
                self.store(again, step);
            }
            8 => self.check_request(number, step),
            _ => {
                let kind = if self.rng.random_ratio(1, 5) {
                    Category::Phone
                } else {
                    Category::Ip
                };

                let minute = Minute(now.0 + 5 - self.rng.random_range(0..40));
                let new = record(&mut self.groups.0[0], number, kind, minute);
                self.sent.push(new.clone());
                self.store(new, step);
            }
        }

        self.groups.wait(self.rng.random_range(1..600));
    }

    /// Repeats an earlier growth, or delivers an outdated copy of the layout.
    fn repeat_layout_command(&mut self, partition: u16) {
        let Some(mut copied) = query::layout_to_copy(&self.groups.0[0].store).unwrap() else {
            return;
        };
        let before = copied.history.clone();
        copied
            .history
            .growths
            .truncate(self.rng.random_range(1..=before.growths.len()));
        let body = match partition {
            0 => grow(copied.history.latest().count()),
            _ => CommandBody::CopyLayout(copied),
        };
        self.groups.joined(partition).by("vault-1", body);
        assert_eq!(self.groups.history(), before);
    }

    fn store(&mut self, record: SealedRecord, nonce: u8) {
        let known = if self.rng.random_ratio(1, 4) {
            self.stale.clone()
        } else {
            self.groups.history()
        };

        let partition = known.route(&record.subject, record.category, record.minute);
        let number = record.subject.0[0];

        // The policy also keeps an address that arrives after its account's deletion. The added
        // groups of this test adopt no version, so they still drop it.
        let adopted = query::adopted_version(&self.groups.joined(partition).store).unwrap();
        let is_kept_late = record.category == Category::Ip && Feature::LateRecords.is_in(adopted);
        let deleted = self.deleted.get(&number);
        if is_kept_late || deleted.is_none_or(|last| *last < record.minute) {
            self.stored.insert((partition, record.record), number);
        }

        let group = self.groups.joined(partition);
        let mut session = group.open("edge-1", nonce);
        group.append(&mut session, vec![record]);
    }

    fn count(&self, number: u8) -> usize {
        self.stored.values().filter(|of| **of == number).count()
    }

    /// The policy keeps a deleted account's records for 30 days, so a request selects them too.
    fn check_request(&mut self, number: u8, salt: u8) {
        let request = self.groups.0[0].request(number, salt);
        assert_eq!(self.groups.select(&request) as usize, self.count(number));
    }

    /// Lets the retention pass while some subjects are held.
    fn check_holds(&mut self) {
        let held = BTreeSet::from([(); 2].map(|()| self.rng.random_range(0..SUBJECTS)));
        for partition in 0..self.groups.history().latest().count() {
            let group = self.groups.joined(partition);
            group.now = group.now.plus(DAY * 731);
            let scope = keep_lists::whole(group, 1, &Vec::from_iter(held.iter().copied()));
            keep_lists::keep(group, scope);
            keep_lists::allow(group, 1, 365);
            deletions::purge(group);
            sweep(group);
        }

        for number in 0..SUBJECTS {
            let left: usize = self.groups.0.iter().map(|group| kept(group, number)).sum();
            assert_eq!(
                left,
                if held.contains(&number) {
                    self.count(number)
                } else {
                    0
                }
            );
        }
    }
}

/// `BAILIWICK_SEEDS` sets the number of runs.
#[test]
fn no_record_is_missed_while_partitions_are_added_amid_lost_and_repeated_commands() {
    let seeds = std::env::var("BAILIWICK_SEEDS").map_or(24, |seeds| seeds.parse().unwrap());
    let starts = [1, 2, 3].map(Groups::new);
    let mut in_added_partitions = 0;
    for (seed, groups) in (0..seeds).zip(starts.iter().cycle()) {
        let run = std::panic::catch_unwind(|| {
            let mut model = Model {
                groups: groups.clone(),
                rng: StdRng::seed_from_u64(seed),
                stale: groups.history(),
                sent: Vec::new(),
                stored: BTreeMap::new(),
                deleted: BTreeMap::new(),
            };
            (0..50).for_each(|step| model.step(step));
            (0..SUBJECTS).for_each(|number| model.check_request(number, 100 + number));
            model.check_holds();
            for group in &model.groups.0 {
                check_backup(&group.store);
            }

            model
                .stored
                .keys()
                .filter(|(partition, _)| *partition >= model.stale.first)
                .count()
        });
        in_added_partitions += run.unwrap_or_else(|_| panic!("with seed {seed}"));
    }

    assert!(in_added_partitions > 0);
}
