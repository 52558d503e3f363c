//! Combines the traces of an account's pseudonyms in one jurisdiction
//! (docs/explanation/cryptography.md section 20). The vaults state each pseudonym's numbers alone,
//! so only this shows that a number may have begun or ended under another. It also keeps the
//! endings that a backend has sent to another jurisdiction than that of the number.
//!
//! # Security
//! No edge has signed a trace, so it only adds a reservation. It removes no record and no account.

use std::collections::BTreeSet;

use bailiwick_envelope::ending::{Doubt, NumberTrace, TraceKind};
use bailiwick_types::{Minute, RecordId};
use serde::{Deserialize, Serialize};

/// The events that connect an account's pseudonyms. Nearly all accounts have none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Split {
    /// The minutes in which a number may have passed from one pseudonym to another.
    handovers: BTreeSet<Minute>,
    /// The endings that may not have reached their number, oldest first.
    endings: BTreeSet<StrayEnding>,
    /// The endings that were reported to other jurisdictions, and may concern a number here.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    endings_elsewhere: BTreeSet<StrayEnding>,
    /// Whether the account's traces are missing or incomplete.
    pub(crate) is_unknown: bool,
}

/// An ending that names a record which is gone, or is stored under another pseudonym than its
/// number may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct StrayEnding {
    pub(crate) minute: Minute,
    /// A minute in which the account had the number or may have had it, if one is known.
    held_in: Option<Minute>,
    pub(crate) doubt: Doubt,
}

impl Split {
    /// Combines the traces of all pseudonyms of one account.
    pub(crate) fn new(traces: &[NumberTrace]) -> Self {
        let handovers: BTreeSet<Minute> = traces
            .iter()
            .filter(|trace| trace.kind == TraceKind::Handover)
            .map(|trace| trace.minute)
            .collect();

        // After an undoing, two records can have one id. An ending means the later one before it.
        let confirmed_in = |id: RecordId, ending: Minute| {
            traces
                .iter()
                .filter(|trace| trace.kind == TraceKind::Record(id))
                .map(|record| record.minute)
                .max_by_key(|minute| (*minute <= ending, *minute))
        };

        let last_confirmed_before = |minute: Minute| {
            traces
                .iter()
                .filter(|trace| matches!(trace.kind, TraceKind::Record(_)) && trace.minute < minute)
                .map(|record| record.minute)
                .max()
        };

        let stray = |trace: &NumberTrace| {
            let (held_in, doubt) = match trace.kind {
                // The retention may have deleted the named record, and kept a later one of its
                // number.
                TraceKind::EndingOfRecord(id, doubt) => (
                    confirmed_in(id, trace.minute).or_else(|| last_confirmed_before(trace.minute)),
                    doubt,
                ),
                TraceKind::EndingOfMinute(minute, doubt) => (Some(minute), doubt),
                _ => return None,
            };

            // A record that is gone can still have a number that went on under another pseudonym.
            let earliest = held_in.or(handovers.first().copied())?;
            (earliest <= trace.minute).then_some(StrayEnding {
                minute: trace.minute,
                held_in,
                doubt,
            })
        };

        Self {
            endings: traces.iter().filter_map(stray).collect(),
            endings_elsewhere: BTreeSet::new(),
            handovers,
            is_unknown: traces.iter().any(|trace| trace.kind == TraceKind::Overflow),
        }
    }

    /// Adds the first ending among other jurisdictions' `traces` after each confirmation `here`. If
    /// the account confirmed a number elsewhere in between, that limits the number already.
    pub(crate) fn add_endings_elsewhere(&mut self, traces: &[NumberTrace], here: &[Minute]) {
        let events = |held_in: Minute| traces.iter().filter(move |trace| held_in <= trace.minute);
        for (index, held_in) in here.iter().copied().enumerate() {
            // A reported move ends the former number in the minute of the new one.
            let first = events(held_in)
                .filter_map(|trace| match trace.kind {
                    TraceKind::EndingOfMinute(_, doubt) if held_in < trace.minute => {
                        Some((trace.minute, doubt))
                    }
                    _ => None,
                })
                .min();
            let Some((minute, doubt)) = first else {
                continue;
            };

            let is_replaced = here.get(index + 1).is_some_and(|next| *next <= minute)
                || events(held_in).any(|trace| {
                    matches!(trace.kind, TraceKind::Record(_)) && trace.minute <= minute
                });
            if !is_replaced {
                self.endings_elsewhere.insert(StrayEnding {
                    minute,
                    held_in: Some(held_in),
                    doubt,
                });
            }
        }
    }

    /// Forgets the endings elsewhere of numbers that were confirmed from `end` on.
    pub(crate) fn keep_before(&mut self, end: Minute) {
        self.endings_elsewhere
            .retain(|ending| ending.held_in < Some(end));
    }

    /// Takes over a later look-up's result. If that is incomplete, the known events stay too.
    pub(crate) fn update(&mut self, mut later: Self) {
        if later.is_unknown {
            later.handovers.append(&mut self.handovers);
            later.endings.append(&mut self.endings);
        }
        // A later look-up may not have asked the other jurisdictions.
        later.endings_elsewhere.append(&mut self.endings_elsewhere);
        *self = later;
    }

    /// Returns whether a number or an ending may belong to more than one pseudonym. A request
    /// shows this to its jurisdiction, so the endings elsewhere do not count.
    pub(crate) fn has_events(&self) -> bool {
        !self.handovers.is_empty() || !self.endings.is_empty()
    }

    /// Returns whether the look-up has found nothing to state.
    pub(crate) fn is_empty(&self) -> bool {
        !self.has_events() && self.endings_elsewhere.is_empty() && !self.is_unknown
    }

    /// Returns whether a period that begins in this minute may continue one under another
    /// pseudonym.
    pub(crate) fn is_handover(&self, start: Minute) -> bool {
        self.handovers.contains(&start)
    }

    /// Returns the endings from this minute on, oldest first.
    pub(crate) fn endings_since(&self, start: Minute) -> impl Iterator<Item = &StrayEnding> {
        self.endings
            .union(&self.endings_elsewhere)
            .filter(move |ending| start <= ending.minute)
    }

    /// Returns the endings that may concern the number whose period begins in this minute, oldest
    /// first.
    pub(crate) fn endings_of(&self, start: Minute) -> impl Iterator<Item = &StrayEnding> {
        self.endings_since(start)
            .filter(move |ending| Some(start) <= ending.held_in || self.is_handover(start))
    }
}
