//! Lets courts, clerks and vaults live through seeded days against [`apply`](crate::apply) and
//! [`phase`](crate::phase). The courts know the truth, and never ask the desk for it.
//!
//! ```text
//! courts   the day's orders and e-mails, and what is true about them
//! vaults   the requests
//! day      the desk, which carries out effects and crashes, and the course of a day
//! clerk    a clerk who answers truthfully, but accepts every default
//! ```

mod clerk;
mod courts;
mod day;
mod vaults;

use std::collections::BTreeMap;
use std::ops::Range;

use day::Day;

/// The number of days that the present logic must survive.
const DAYS: u64 = 2000;

/// How often each kind of thing has happened.
type Tally = BTreeMap<&'static str, usize>;

/// The desk's logic. Each variant after the first brings back one behaviour of an earlier release.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Logic {
    Present,
    /// Only the e-mails that release 1.5.0 waited for hold an order back.
    OldComparison,
    /// An entry goes straight to the vaults.
    EntryWithoutPlan,
    /// A request that was taken back needs nothing more.
    SettledRecall,
    /// Only verified e-mails hold an order back, as in release 1.6.0.
    VerifiedOnly,
    /// A change's page lists only 20 orders, as in release 1.6.0.
    ShortList,
}

/// When the desk crashes.
#[derive(Clone, Copy, Debug)]
enum Crashes {
    /// After one in this many effects, on average.
    Random(usize),
    /// Once, after the effect with this number.
    After(usize),
}

/// Something that must never happen.
#[derive(Debug, PartialEq, Eq)]
enum Fault {
    /// Records were opened or sent, or their passphrase was given, after their order's withdrawal
    /// had arrived.
    LeftAfterWithdrawal,
    /// The same happened to the records of a version whose correction had arrived.
    LeftAfterCorrection,
    /// An unanswered order is missing from To do.
    Unlisted,
    /// The vaults have two requests for one version of an order in one jurisdiction.
    MadeTwice,
    /// To do is empty, but the vaults have a request that has neither been answered nor stopped.
    StrayRequest,
    /// To do is empty, but a court lacks the answer to its order's last version.
    Unanswered,
    /// The clerks cannot empty To do.
    Stuck,
    /// The desk has done or refused something else, with this description.
    Other(String),
}

/// The reason that the desk has stopped in the middle of its work.
enum Halt {
    Crash,
    Fault(Fault),
}

impl From<Fault> for Halt {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

/// A generator of random numbers (SplitMix64) that gives the same day for a seed on every machine.
struct Dice(u64);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % limit as u64) as usize
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }
}

/// Returns whether a court has over 20 open orders on the day with this seed.
fn is_crowded(seed: u64) -> bool {
    seed % 500 == 499
}

fn live(seed: u64, logic: Logic, crashes: Crashes) -> Result<Tally, Fault> {
    Day::new(seed, logic, crashes).live()
}

fn live_soundly(seeds: Range<u64>) -> Vec<Tally> {
    let day = |seed| {
        live(seed, Logic::Present, Crashes::Random(25))
            .unwrap_or_else(|fault| panic!("seed {seed}: {fault:?}"))
    };
    seeds.map(day).collect()
}

#[test]
fn thousands_of_days_have_no_fault_and_every_kind_of_event() {
    let days = std::thread::scope(|scope| {
        let first = scope.spawn(|| live_soundly(0..DAYS / 2));
        [
            live_soundly(DAYS / 2..DAYS),
            first.join().expect("days without a fault"),
        ]
    });

    let mut tally = Tally::new();
    for (kind, count) in days.into_iter().flatten().flatten() {
        *tally.entry(kind).or_default() += count;
    }

    for kind in [
        "order",
        "order answered",
        "emergency",
        "order from an unregistered address",
        "order in an old thread",
        "order with a withdrawal",
        "withdrawal",
        "withdrawal before its order",
        "withdrawal before its correction",
        "withdrawal of released records",
        "correction",
        "correction before its order",
        "wrong reference",
        "delay report",
        "other e-mail",
        "e-mail without DMARC",
        "change that may be forged",
        "over 20 orders listed",
        "done before an order is typed",
        "yes",
        "yes to a done change",
        "no",
        "done without a change",
        "recall",
        "takeover",
        "entry during an entry",
        "call repeated",
        "lost request traced",
        "vaults down",
        "answer failed",
        "passphrase",
        "crash",
    ] {
        assert!(
            tally.get(kind).is_some_and(|count| *count >= 10),
            "{kind} is too rare: {tally:#?}"
        );
    }

    assert!(tally["order answered"] * 3 > tally["order"], "{tally:#?}");
}

fn assert_found(logic: Logic, fault: Fault) {
    let fault = Err(fault);
    let mut days = (0..DAYS).map(|seed| live(seed, logic, Crashes::Random(25)));
    assert!(days.any(|day| day == fault), "no day ends with {fault:?}");
}

#[test]
fn a_day_has_no_fault_whichever_effect_the_desk_crashes_after() {
    for seed in DAYS..DAYS + 2 {
        let calm = live(seed, Logic::Present, Crashes::After(usize::MAX));
        for effect in 1..=calm.expect("a day without a crash")["effect"] {
            let crashes =
                live(seed, Logic::Present, Crashes::After(effect)).map(|tally| tally["crash"]);
            assert_eq!(crashes, Ok(1), "seed {seed}, effect {effect}");
        }
    }
}

#[test]
fn the_old_comparison_lets_the_records_of_a_withdrawn_order_leave() {
    assert_found(Logic::OldComparison, Fault::LeftAfterWithdrawal);
}

#[test]
fn ignoring_unverified_mail_lets_the_records_of_a_withdrawn_order_leave() {
    assert_found(Logic::VerifiedOnly, Fault::LeftAfterWithdrawal);
}

#[test]
fn a_list_of_twenty_orders_lets_the_records_of_a_changed_order_leave() {
    let has_leak = |seed| {
        matches!(
            live(seed, Logic::ShortList, Crashes::Random(25)),
            Err(Fault::LeftAfterWithdrawal | Fault::LeftAfterCorrection)
        )
    };
    assert!((0..5 * DAYS).filter(|seed| is_crowded(*seed)).any(has_leak));
}

#[test]
fn an_entry_without_a_plan_is_made_twice() {
    assert_found(Logic::EntryWithoutPlan, Fault::MadeTwice);
}

#[test]
fn settling_a_recalled_request_takes_its_order_off_the_list() {
    assert_found(Logic::SettledRecall, Fault::Unlisted);
}
