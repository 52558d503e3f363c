//! The courts' orders and e-mails of one day, and the truth about them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Jurisdiction, Timestamp};

use super::{Dice, Fault};
use crate::tests::desk::{Paper, START, place};

/// Returns the time of a turn. Each party acts at most once in a turn.
pub(super) fn time(turn: usize) -> Timestamp {
    START.plus(Duration::from_secs(120 * turn as u64))
}

/// The numbers of an order and of one of its versions.
pub(super) type Version = (usize, usize);

pub(super) struct Order {
    pub(super) versions: Vec<Paper>,
    /// The jurisdictions that have its records.
    pub(super) places: Vec<Jurisdiction>,
    /// The e-mail that has brought it, once that has arrived.
    pub(super) case: Option<Digest>,
    /// The newest version that has arrived.
    pub(super) newest: usize,
    /// The oldest version whose account the withdrawal names, once that has arrived.
    withdrawn: Option<usize>,
    /// Whether it has come from an officer's own address.
    is_from_officer: bool,
    /// The changes that have arrived, but that anybody could have forged. They bind the desk only
    /// once a clerk has read them.
    unproven: BTreeMap<Digest, Amendment>,
    /// The versions and jurisdictions whose records the court has.
    pub(super) answers: BTreeSet<(usize, Jurisdiction)>,
}

impl Order {
    /// A withdrawal that names only a corrected account means nothing to anybody before that
    /// correction arrives.
    pub(super) fn is_withdrawn(&self) -> bool {
        self.withdrawn.is_some_and(|named| named <= self.newest)
    }

    pub(super) fn is_answered_in(&self, version: usize) -> bool {
        self.places
            .iter()
            .all(|place| self.answers.contains(&(version, *place)))
    }

    pub(super) fn is_unanswered(&self) -> bool {
        !self.is_withdrawn() && !(0..=self.newest).any(|version| self.is_answered_in(version))
    }
}

/// A change to an earlier order.
#[derive(Clone)]
pub(super) struct Amendment {
    pub(super) order: usize,
    pub(super) is_withdrawal: bool,
    /// The oldest version whose account it names.
    named: usize,
    /// The accounts by which a reader can recognise the order.
    pub(super) accounts: Vec<String>,
}

/// An e-mail. The desk sees only its sender, its `text` and its `thread`. The rest is in a scan.
#[derive(Clone, Default)]
pub(super) struct Letter {
    pub(super) id: Digest,
    pub(super) arrives_in: usize,
    pub(super) court: &'static str,
    /// Whether it comes from an officer's own address, which the register lacks.
    pub(super) is_from_officer: bool,
    pub(super) text: String,
    /// The order whose case number it quotes.
    pub(super) thread: Option<usize>,
    pub(super) has_wrong_reference: bool,
    pub(super) is_delay_report: bool,
    pub(super) order: Option<usize>,
    pub(super) change: Option<Amendment>,
}

#[derive(Default)]
pub(super) struct Courts {
    pub(super) orders: Vec<Order>,
    /// The e-mails that have yet to arrive.
    pub(super) post: Vec<Letter>,
    /// The court whose domain has no DMARC record, so that none of its e-mails is verified.
    pub(super) without_dmarc: Option<&'static str>,
}

impl Courts {
    pub(super) fn new(dice: &mut Dice, is_crowded: bool) -> Self {
        let mut courts = Self {
            without_dmarc: dice.one_in(3).then_some("north"),
            ..Self::default()
        };

        let count = if is_crowded { 36 } else { 2 + dice.below(2) };
        for _ in 0..count {
            let court = if dice.one_in(4) { "south" } else { "north" };
            let turn = dice.below(10);
            let mut letter = Letter {
                court,
                is_from_officer: dice.one_in(5),
                ..Letter::default()
            };
            courts.add_order(dice, &mut letter, turn);
            letter.thread = dice.one_in(5).then(|| dice.below(courts.orders.len()));
            courts.amend(dice, &letter, turn);
            courts.send(dice, letter, turn);
        }

        for is_delay_report in [false, true] {
            let order = dice.below(courts.orders.len());
            let turn = dice.below(50);
            let letter = Letter {
                court: courts.orders[order].versions[0].court,
                thread: (is_delay_report || dice.one_in(2)).then_some(order),
                is_delay_report,
                ..Letter::default()
            };
            if dice.one_in(2) {
                courts.send(dice, letter, turn);
            }
        }

        courts
    }

    /// Several orders of one investigation share their reference.
    fn add_order(&mut self, dice: &mut Dice, letter: &mut Letter, turn: usize) {
        letter.order = Some(self.orders.len());
        self.orders.push(Order {
            versions: vec![Paper {
                court: letter.court,
                reference: format!("2027/{}", dice.below(4)),
                account: format!("first-{}", self.orders.len()),
                issued_at: time(turn),
                is_emergency: dice.one_in(4),
            }],
            places: ["DE", "FR"][..1 + dice.below(2)]
                .iter()
                .copied()
                .map(place)
                .collect(),
            case: None,
            newest: 0,
            withdrawn: None,
            is_from_officer: letter.is_from_officer,
            unproven: BTreeMap::new(),
            answers: BTreeSet::new(),
        });
    }

    /// Perhaps corrects the order in `first`, and perhaps withdraws it.
    fn amend(&mut self, dice: &mut Dice, first: &Letter, mut turn: usize) {
        let order = first.order.expect("an order");
        for is_withdrawal in [false, true] {
            if dice.below(5) >= 2 {
                continue;
            }

            turn += if dice.one_in(3) {
                dice.below(3)
            } else {
                dice.below(35)
            };

            let versions = &mut self.orders[order].versions;
            let named = dice.below(versions.len());
            let accounts = versions[named..]
                .iter()
                .map(|paper| paper.account.clone())
                .collect();

            if !is_withdrawal {
                let account = format!("corrected-{order}");
                let issued_at = time(turn);
                versions.push(Paper {
                    account,
                    issued_at,
                    ..versions[0].clone()
                });
            }

            let mut letter = Letter {
                court: first.court,
                is_from_officer: first.is_from_officer && dice.one_in(2),
                change: Some(Amendment {
                    order,
                    is_withdrawal,
                    named,
                    accounts,
                }),
                ..Letter::default()
            };
            self.refer(dice, &mut letter, order);

            if is_withdrawal && dice.one_in(5) {
                self.add_order(dice, &mut letter, turn);
            }

            self.send(dice, letter, turn);
        }
    }

    /// Has a letter name its order rightly, wrongly, or only in its scan.
    fn refer(&self, dice: &mut Dice, letter: &mut Letter, order: usize) {
        let reference = &self.orders[order].versions[0].reference;
        match dice.below(6) {
            0 => letter.text.clone_from(reference),
            1 => letter.thread = Some(order),
            2 => {
                letter.text = format!("2027/{}", dice.below(5));
                letter.has_wrong_reference = letter.text != *reference;
            }
            3 => {
                letter.thread = Some(dice.below(self.orders.len()));
                letter.has_wrong_reference = letter.thread != Some(order);
            }
            _ => {}
        }
    }

    /// Some e-mails are slow, so that later ones overtake them.
    fn send(&mut self, dice: &mut Dice, mut letter: Letter, turn: usize) {
        letter.id = sha256(&dice.below(usize::MAX).to_be_bytes());
        letter.arrives_in = turn + if dice.one_in(3) { dice.below(30) } else { 0 };
        self.post.push(letter);
    }

    /// Returns whether an order must wait for a letter that nobody has read.
    fn is_credible(&self, letter: &Letter, number: usize) -> bool {
        let order = &self.orders[number];
        let is_in_thread = letter.thread == Some(number) && order.case.is_some();
        if self.without_dmarc != Some(letter.court) || is_in_thread {
            return true;
        }

        let paper = &order.versions[0];
        letter.is_from_officer == order.is_from_officer
            && (!paper.is_emergency || letter.text == paper.reference)
    }

    /// Records that a clerk has called a letter a change.
    pub(super) fn note_reading(&mut self, letter: Digest) {
        for order in &mut self.orders {
            order.unproven.remove(&letter);
        }
    }

    /// Records that the desk has stored a letter, and returns the kinds of event that this is.
    pub(super) fn note_arrival(&mut self, letter: &Letter) -> Vec<&'static str> {
        let is_other = letter.order.is_none() && letter.change.is_none();
        let mut kinds = vec![
            ("wrong reference", letter.has_wrong_reference),
            ("delay report", letter.is_delay_report),
            (
                "e-mail without DMARC",
                self.without_dmarc == Some(letter.court),
            ),
            ("other e-mail", is_other && !letter.is_delay_report),
        ];
        if let Some(number) = letter.order {
            let is_reply = letter
                .thread
                .is_some_and(|other| self.orders[other].case.is_some());
            let order = &mut self.orders[number];
            order.case = Some(letter.id);
            kinds.extend([
                ("order", true),
                ("emergency", order.versions[0].is_emergency),
                ("order from an unregistered address", letter.is_from_officer),
                ("order in an old thread", is_reply),
                ("order with a withdrawal", letter.change.is_some()),
            ]);
        }

        if let Some(change) = &letter.change {
            let is_credible = self.is_credible(letter, change.order);
            kinds.push(("change that may be forged", !is_credible));

            let order = &mut self.orders[change.order];
            if !is_credible {
                order.unproven.insert(letter.id, change.clone());
            }
            if change.is_withdrawal {
                order.withdrawn = Some(change.named);
                kinds.extend([
                    ("withdrawal", true),
                    ("withdrawal before its order", order.case.is_none()),
                    (
                        "withdrawal before its correction",
                        order.newest + 1 < order.versions.len(),
                    ),
                ]);
            } else {
                order.newest += 1;
                kinds.extend([
                    ("correction", true),
                    ("correction before its order", order.case.is_none()),
                ]);
            }
        }

        kinds
            .into_iter()
            .filter_map(|(kind, is_so)| is_so.then_some(kind))
            .collect()
    }

    pub(super) fn paper(&self, (order, version): Version) -> &Paper {
        &self.orders[order].versions[version]
    }

    /// Checks that the court still wants the records of a version, as far as the desk must believe.
    pub(super) fn check_wanted(&self, (order, version): Version) -> Result<(), Fault> {
        let order = &self.orders[order];
        let (withdrawals, corrections): (Vec<_>, Vec<_>) = order
            .unproven
            .values()
            .partition(|change| change.is_withdrawal);
        let newest = order.newest - corrections.len();

        if withdrawals.is_empty() && order.withdrawn.is_some_and(|named| named <= newest) {
            Err(Fault::LeftAfterWithdrawal)
        } else if version < newest {
            Err(Fault::LeftAfterCorrection)
        } else {
            Ok(())
        }
    }
}
