//! What the desk knows about one request of a case, apart from its order. A part names no user,
//! authority or reference, so it can outlive its case for the yearly sheet.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_answer::last_address::Unasked;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_types::{Digest, Jurisdiction, Name, Quarter, Timestamp};
use serde::{Deserialize, Serialize};

/// The number of past years for which the yearly sheet can be built.
pub const PAST_YEARS: u32 = 3;
/// How long the desk remembers who sent a reply. Vaults delete most requests 400 days after their
/// end.
pub const SENDER_KEPT: Duration = Duration::from_hours(730 * 24);

/// One request of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// Whether the authority still needs an answer or a letter. Vaults do not know this.
    pub is_due: bool,
    /// When the answer or the letter was sent, and by whom.
    pub sent: Option<(Timestamp, Name)>,
    /// The ids of the reminders that the webhook has accepted, for as long as they apply.
    pub reminders: BTreeSet<Digest>,
    /// The request's line for the yearly sheet.
    pub facts: Option<RequestFacts>,
    /// The jurisdictions that could not be asked for the last address, if the request has found no
    /// records.
    #[serde(default, skip_serializing_if = "Unasked::is_empty")]
    pub unasked: Unasked,
    /// The program that entered the request in a clerk's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub typed_by: Option<Name>,
    /// The time up to which retractions have not affected the answer, or have been reported to its
    /// authority.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrected_at: Option<Timestamp>,
}

impl Part {
    /// Creates a part about which nothing is known. The inbox does not store such a part.
    pub fn new(jurisdiction: Jurisdiction) -> Self {
        Self {
            jurisdiction,
            is_due: false,
            sent: None,
            reminders: BTreeSet::new(),
            facts: None,
            unasked: Unasked::default(),
            typed_by: None,
            corrected_at: None,
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::new(self.jurisdiction)
    }

    /// Returns when the answer or the letter was sent.
    pub fn sent_at(&self) -> Option<Timestamp> {
        self.sent.as_ref().map(|(at, _)| *at)
    }

    /// Records that the reply was sent. The yearly sheet keeps the time of the first one.
    pub(crate) fn note_sent(&mut self, by: &Name, now: Timestamp) {
        self.is_due = false;
        self.sent = Some((now, by.clone()));
        if let Some(facts) = &mut self.facts {
            facts.replied_at.get_or_insert(now);
        }
    }

    /// Records that the reply has not reached the authority after all.
    pub fn note_bounce(&mut self) {
        self.is_due = true;
        self.sent = None;
        if let Some(facts) = &mut self.facts {
            facts.replied_at = None;
        }
    }

    /// Adds what another copy of the part knows, such as a backup's. A reply that either copy lists
    /// as due stays due, unless the other knows that it was sent. Repeating this changes nothing.
    pub(crate) fn merge(&mut self, other: &Self) {
        if other.sent_at() > self.sent_at() {
            self.sent.clone_from(&other.sent);
            self.is_due = other.is_due;
        } else if self.sent.is_none() {
            self.is_due |= other.is_due;
        }

        self.reminders.extend(&other.reminders);
        if self.unasked.is_empty() {
            self.unasked.clone_from(&other.unasked);
        }

        self.corrected_at = self.corrected_at.max(other.corrected_at);
        self.typed_by = self.typed_by.take().or(other.typed_by.clone());

        // Facts without a type of case came from the vaults, which can supply them again.
        let worth = |part: &Self| part.facts.as_ref().map(|facts| facts.case_type.is_some());
        if worth(other) > worth(self) {
            self.facts.clone_from(&other.facts);
        }
    }

    /// Forgets the sender of an old reply, and a line that is too old for any yearly sheet.
    pub(crate) fn forget_old(&mut self, now: Timestamp) {
        self.sent.take_if(|(at, _)| at.plus(SENDER_KEPT) <= now);
        // One more year is kept, so that a request in January still joins its order of December.
        let first_year = Quarter::of(now).year() - PAST_YEARS - 1;
        let is_old = |facts: &mut RequestFacts| Quarter::of(facts.logged_at).year() < first_year;
        if self.facts.take_if(is_old).is_some() {
            self.reminders.clear();
            self.unasked = Unasked::default();
            self.typed_by = None;
        }
    }
}
