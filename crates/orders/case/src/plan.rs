//! The requests of an order that have yet to be sent, and the jurisdictions that an entry brings
//! into question.

use bailiwick_casework::entry_plan::Period;
use bailiwick_casework::mail::messages::OrderChange;
use bailiwick_casework::standing::{Finding, Whereabouts};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::Case;

/// The entry of an order in one jurisdiction. It is stored before anything is sent, and until
/// everything has been.
#[derive(Clone, Serialize, Deserialize)]
pub struct Step {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// Whether it enters a search.
    pub is_search: bool,
    /// The SHA-256 of the call, which is the case's file [`planned_call`](crate::planned_call).
    pub call: Digest,
    /// The SHA-256 of the order's text.
    pub order: Digest,
    /// The authority's reference.
    pub reference: String,
    /// The caller. The same call of the same caller always gives the same request.
    pub by: Identity,
    /// The clerk in whose name it is entered, if that is not the caller.
    pub clerk: Option<Name>,
    /// The time at which it was planned.
    pub at: Timestamp,
    /// The periods that remain, the next one first. There are none if one request covers the order.
    pub periods: Vec<Period>,
    /// The number of times that a period may still be halved.
    pub halvings: u32,
    /// The decision that has cancelled the step. A request that was sent just before must then be
    /// found and stopped.
    pub cancelled: Option<OrderChange>,
}

/// What one entry shows about the jurisdictions that its order needs.
#[derive(Clone, Default)]
pub struct EntryPlaces {
    /// The accounts that the request names.
    pub accounts: Vec<String>,
    /// The other jurisdictions that must be asked about them.
    pub others: Vec<Jurisdiction>,
    /// The jurisdictions that do not accept the order.
    pub refusing: Vec<Jurisdiction>,
    /// The jurisdictions that allow its search.
    pub searchable: Vec<Jurisdiction>,
}

impl EntryPlaces {
    /// Records an entry in `here`. The other jurisdictions count as failed until they have
    /// answered.
    pub fn add_to(&self, here: Jurisdiction, whereabouts: &mut Whereabouts) {
        whereabouts.refusing = self.refusing.iter().copied().collect();
        whereabouts.searchable.extend(&self.searchable);
        for account in &self.accounts {
            whereabouts.note(here, account, Finding::Requested);
        }
        for jurisdiction in &self.others {
            whereabouts.expect(*jurisdiction, &self.accounts);
        }
    }
}

impl Step {
    /// Returns the jurisdiction, and whether the step enters a search.
    pub(crate) fn part(&self) -> (Jurisdiction, bool) {
        (self.jurisdiction, self.is_search)
    }

    /// Returns whether both steps make the same requests.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        (self.call, &self.by, &self.clerk) == (other.call, &other.by, &other.clerk)
    }

    /// Returns the halves of the next period, if it may be halved.
    pub fn halves(&self) -> Option<Vec<Period>> {
        if self.halvings == 0 {
            return None;
        }
        self.periods.first()?.divide(2)
    }

    /// Moves on from the next period, or halves it. The vaults do not say when the records are
    /// from. Returns whether anything remains.
    pub(crate) fn advance(&mut self, is_too_large: bool) -> bool {
        if self.periods.is_empty() {
            return false;
        }
        let halves = if is_too_large { self.halves() } else { None };
        self.halvings -= u32::from(halves.is_some());
        self.periods.splice(..1, halves.into_iter().flatten());
        !self.periods.is_empty()
    }
}

impl Case {
    /// Iterates over the steps that have yet to be sent.
    pub fn planned(&self) -> impl Iterator<Item = &Step> {
        self.plan.iter().filter(|step| step.cancelled.is_none())
    }

    /// Cancels steps in favour of `successors`. The order then lacks each of their requests that
    /// has neither been recorded nor been planned again.
    pub(crate) fn abandon_steps(
        &mut self,
        change: &OrderChange,
        is_meant: impl Fn(&Step) -> bool,
        successors: &[Step],
    ) {
        let is_recorded = |step: &Step| {
            step.periods.is_empty()
                && self.standing_entries().any(|entry| {
                    (entry.jurisdiction, entry.is_search) == step.part()
                        && sha256(entry.order.as_bytes()) == step.order
                })
        };

        let is_lacking = |step: &&Step| {
            is_meant(step)
                && !is_recorded(step)
                && successors
                    .iter()
                    .all(|new| new.jurisdiction != step.jurisdiction)
        };

        let lacking: Vec<_> = self.planned().filter(is_lacking).map(Step::part).collect();
        self.mail.versions.missing.extend(lacking);
        self.cancel_steps(change, is_meant);
    }

    pub(crate) fn cancel_steps(&mut self, change: &OrderChange, is_meant: impl Fn(&Step) -> bool) {
        for step in self.plan.iter_mut().filter(|step| is_meant(step)) {
            step.cancelled.get_or_insert_with(|| change.clone());
        }
    }
}

/// Records the results of look-ups. A failed one makes the order wait for that jurisdiction, unless
/// it has answered before, and any other replaces a failed one.
pub fn add_findings(whereabouts: &mut Whereabouts, findings: Vec<(Jurisdiction, String, Finding)>) {
    for (jurisdiction, account, finding) in findings {
        match finding {
            Finding::Failed(_) => whereabouts.expect(jurisdiction, &[account]),
            finding => whereabouts.resolve(jurisdiction, &account, finding),
        }
    }
}
