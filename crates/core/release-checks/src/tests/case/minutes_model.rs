//! Plays random histories of two orders for the current numbers of two accounts. Clerks enter them
//! honestly and dishonestly, and the vault is slow to log refusals. The model is the promise alone:
//! an order opens one minute for each account, and an honest entry is accepted.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::retraction::RetractionPhase::InEffect;
use bailiwick_policy::Order;
use bailiwick_policy::kept_minutes::{CaseEntry, KeptMinutes, Progress};
use bailiwick_types::{Digest, Minute, Role, Timestamp};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::super::world::{Case, seat, subject};
use super::duplicates::{log_recall, log_release};
use super::repetitions::{about_accounts, log_steps};
use super::story::Story;

const SEEDS: u64 = 24;
const STEPS: u8 = 40;

/// A request, and what has happened to it.
struct Entry {
    order: u8,
    asked: Vec<(u8, Timestamp)>,
    logged_at: Timestamp,
    is_accepted: bool,
    progress: Progress,
    is_before_retraction: bool,
    logged: Case,
}

struct History {
    seed: u64,
    rng: StdRng,
    story: Story,
    entries: Vec<Entry>,
    /// The minute that each order has opened for each account.
    opened: BTreeMap<(u8, u8), Minute>,
    /// How often an order has opened a minute for an account again.
    repetitions: usize,
}

impl History {
    /// Enters a request, and returns whether an approver accepts its minutes.
    fn enter(&mut self, salt: u8, order: u8, asked: Vec<(u8, Timestamp)>) -> bool {
        let story = &mut self.story;
        let mut filing = about_accounts(story, salt, &asked);
        filing.attachments = vec![Digest([order; 32])];
        let (request, ticket) = story.seal(filing);
        let mut logged = story.world.find(&request);
        logged.selection.count = u32::from(self.rng.random_bool(0.7));
        story.submit_selection(&logged, ticket);
        story.world.sync();

        let approver = seat(Role::Workflow, 1);
        let is_accepted = story.world.assemble_case(&logged, approver).is_ok();
        self.entries.push(Entry {
            order,
            asked,
            logged_at: story.world.now,
            is_accepted,
            progress: Progress::Open,
            is_before_retraction: false,
            logged,
        });
        is_accepted
    }

    fn recall_where(&mut self, is_meant: impl Fn(&Entry) -> bool) {
        for entry in &mut self.entries {
            if entry.progress == Progress::Open && is_meant(entry) {
                log_recall(&mut self.story, &entry.logged);
                entry.progress = Progress::Stopped;
            }
        }
    }

    /// Returns the minutes that intake would choose.
    fn kept_minutes(&mut self, order: u8, accounts: &[u8]) -> KeptMinutes {
        let now = self.story.world.now;
        let present: Vec<_> = accounts.iter().map(|account| (*account, now)).collect();
        let filing = about_accounts(&mut self.story, 0, &present);
        let text = filing
            .order
            .replace("DOCUMENTS", &Digest([0; 32]).to_string());
        let ordered = Order::parse(&text).unwrap().scope;
        let entries: Vec<CaseEntry<'_>> = self
            .entries
            .iter()
            .map(|entry| CaseEntry {
                scope: &entry.logged.request.scope,
                logged_at: entry.logged_at,
                is_search: false,
                is_same_order: entry.order == order,
                progress: entry.progress,
                is_outdated: entry.is_before_retraction,
            })
            .collect();
        KeptMinutes::find(&ordered, &filing.request.scope, &BTreeSet::new(), &entries)
    }

    /// Enters an order as intake would, once the vault has logged all refusals. If an open entry
    /// disagrees with an answer that the order corrects, the clerk must first recall it.
    fn enter_honestly(&mut self, salt: u8, order: u8, accounts: &[u8]) {
        self.recall_where(|entry| !entry.is_accepted);
        if self.kept_minutes(order, accounts).is_contested() {
            let is_corrected = |entry: &Entry| {
                entry.order != order
                    && entry.is_before_retraction
                    && matches!(entry.progress, Progress::Released | Progress::Denied)
            };
            assert!(self.entries.iter().any(is_corrected), "seed {}", self.seed);
            self.recall_where(|entry| entry.order == order);
        }

        let (kept, now) = (self.kept_minutes(order, accounts), self.story.world.now);
        let time_for = |account: u8| {
            kept.for_subject(subject(account))
                .map_or(now, Minute::start)
        };
        let asked = accounts
            .iter()
            .map(|account| (*account, time_for(*account)))
            .collect();
        let is_accepted = self.enter(salt, order, asked);
        assert!(is_accepted, "seed {}, step {salt}", self.seed);
    }

    /// Enters any minutes that have occurred, one near the present, or one that is yet to come.
    fn enter_dishonestly(&mut self, salt: u8, order: u8, accounts: &[u8]) {
        let now = self.story.world.now;
        let mut times = vec![
            now,
            now,
            now.minus(Duration::from_mins(3)),
            now.plus(Duration::from_mins(20)),
        ];
        times.extend(self.entries.iter().map(|entry| entry.asked[0].1));
        let asked = accounts
            .iter()
            .map(|account| (*account, *times.choose(&mut self.rng).unwrap()))
            .collect();
        self.enter(salt, order, asked);
    }

    /// Releases or recalls an open request. Reviewers approve whatever approvers accept.
    fn finish_one(&mut self) {
        let open: Vec<usize> = (0..self.entries.len())
            .filter(|index| self.entries[*index].progress == Progress::Open)
            .collect();
        let Some(&index) = open.choose(&mut self.rng) else {
            return;
        };

        let entry = &mut self.entries[index];
        if !entry.is_accepted || self.rng.random_bool(0.5) {
            log_recall(&mut self.story, &entry.logged);
            entry.progress = Progress::Stopped;
            return;
        }

        log_release(&mut self.story, &entry.logged);
        entry.progress = match entry.logged.selection.count {
            0 => Progress::Denied,
            _ => Progress::Released,
        };
        for (account, at) in &entry.asked {
            if let Some(first) = self.opened.insert((entry.order, *account), at.minute()) {
                assert_eq!(first, at.minute(), "seed {}, entry {index}", self.seed);
                self.repetitions += 1;
            }
        }
    }
}

/// Plays one history, and returns it.
fn play(seed: u64) -> History {
    let mut history = History {
        seed,
        rng: StdRng::seed_from_u64(seed),
        story: Story::new(),
        entries: Vec::new(),
        opened: BTreeMap::new(),
        repetitions: 0,
    };
    let retraction_step = history.rng.random_range(0..STEPS / 2);

    for step in 0..STEPS {
        let rng = &mut history.rng;
        let seconds = *[1, 70, 1200].choose(rng).unwrap();
        let world = &mut history.story.world;
        world.now = world.now.plus(Duration::from_secs(seconds));
        if step == retraction_step {
            log_steps(&mut history.story, 1, &[InEffect]);
            for entry in &mut history.entries {
                entry.is_before_retraction = true;
            }
        }

        let order = rng.random_range(1..=2);
        let accounts = *[&[1][..], &[2], &[1, 2]].choose(rng).unwrap();
        match rng.random_range(0..10) {
            0 | 1 => history.enter_honestly(step, order, accounts),
            2..=5 => history.enter_dishonestly(step, order, accounts),
            _ => history.finish_one(),
        }
    }
    history
}

#[test]
fn an_order_opens_one_minute_for_each_account_and_accepts_every_honest_entry() {
    let (mut repetitions, mut refusals) = (0, 0);
    for history in (0..SEEDS).map(play) {
        repetitions += history.repetitions;
        refusals += history
            .entries
            .iter()
            .filter(|entry| !entry.is_accepted)
            .count();
    }
    assert!(
        repetitions > 20 && refusals > 20,
        "{repetitions} {refusals}"
    );
}
