//! The rules that decide which later e-mails of an authority a clerk must compare with a case. They
//! read no clock and no disk. The module `mail::later` holds the case's records back until then.

use std::collections::BTreeSet;

use bailiwick_policy::vocabulary::Priority;
use bailiwick_types::{Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

use super::Case;

/// The clerks' statements about an e-mail and the earlier cases of its authority.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Comparison {
    /// The cases for which a clerk has said whether the e-mail changes them.
    pub(crate) cases: BTreeSet<Digest>,
    /// Whether a clerk has confirmed that it changes no others. That covers the answered cases, of
    /// which there can be thousands, for as long as they stay answered.
    pub(crate) is_confirmed: bool,
    /// The cases that it does not cover, because they were outside that clerk's jurisdictions.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) unseen: BTreeSet<Digest>,
}

/// The facts that decide whether a later e-mail could change a case's order.
pub(crate) struct StandingOrder {
    id: Digest,
    received_at: Timestamp,
    /// The fingerprint of the e-mail that brought the order.
    fingerprint: Option<Digest>,
    authorities: Vec<Name>,
    pub(crate) is_open: bool,
}

/// The field in which an order says how urgent it is.
#[derive(Deserialize)]
struct OrderPriority {
    priority: String,
}

impl Case {
    /// Gives an e-mail that an earlier release stored its comparison, if it held cases back there.
    pub(crate) fn begin_comparison(&mut self) {
        if self.mail.comparison.is_none()
            && self.is_mailed()
            && !self.mail.is_explained
            && self.entries.is_empty()
            && self.closed_at.is_none()
        {
            self.mail.comparison = Some(Comparison {
                cases: self.mail.dismissed_from.clone(),
                ..Comparison::default()
            });
        }
    }

    /// Ends the hold of an e-mail that a program has entered or closed at a desk without a console.
    /// Such a desk has no clerk who could compare it.
    pub(crate) fn waive_comparison(&mut self) {
        self.mail.comparison = None;
    }

    /// Returns the comparison, if this is a registered authority's verified e-mail that needs one.
    pub(crate) fn comparison(&self) -> Option<&Comparison> {
        let is_needed = self.mail.sender.is_some() && self.mail.may_change_order();
        self.mail.comparison.as_ref().filter(|_| is_needed)
    }

    /// Returns whether this e-mail needs a comparison, and no clerk has confirmed one.
    pub(crate) fn is_unexplained(&self) -> bool {
        self.comparison()
            .is_some_and(|comparison| !comparison.is_confirmed)
    }

    /// Returns whether a confirmation covers `case` while that is answered.
    pub(crate) fn is_confirmed_for(&self, case: Digest) -> bool {
        self.comparison()
            .is_some_and(|comparison| comparison.is_confirmed && !comparison.unseen.contains(&case))
    }

    pub(crate) fn is_compared_with(&self, case: Digest) -> bool {
        self.comparison()
            .is_some_and(|comparison| comparison.cases.contains(&case))
    }

    /// Records that a clerk has said whether this e-mail changes `case`.
    pub(crate) fn note_compared(&mut self, case: Digest) {
        if let Some(comparison) = &mut self.mail.comparison {
            comparison.cases.insert(case);
        }
    }

    pub(crate) fn is_unanswered(&self) -> bool {
        self.is_waiting() || self.is_partly_entered() || self.due_requests().next().is_some()
    }

    /// Describes the order of this case, whose id is `id`, if it waits or is entered, and is not withdrawn.
    pub(crate) fn standing_order(&self, id: Digest) -> Option<StandingOrder> {
        let has_order = self.is_waiting() || self.current_entries().next().is_some();
        (has_order && !self.mail.versions.is_withdrawn()).then(|| StandingOrder {
            id,
            received_at: self.received_at,
            fingerprint: self.mail.fingerprint,
            authorities: self.senders().cloned().chain(self.authority()).collect(),
            is_open: self.is_unanswered(),
        })
    }

    /// Returns whether this e-mail could be about `order`, although it does not match its case.
    pub(crate) fn could_change(&self, order: &StandingOrder) -> bool {
        self.received_at >= order.received_at
            && self.comparison().is_some()
            && self.mail.fingerprint != order.fingerprint
            && !self.is_in(order.id)
            && self.senders().any(|name| order.authorities.contains(name))
    }

    /// Returns whether this e-mail could be about `order`, and no clerk's statement covers that.
    pub(crate) fn is_later_mail(&self, order: &StandingOrder) -> bool {
        self.could_change(order)
            && !self.is_compared_with(order.id)
            && (order.is_open || !self.is_confirmed_for(order.id))
    }

    /// Returns whether the present order was entered as an emergency.
    pub(crate) fn is_entered_emergency(&self) -> bool {
        self.current_entries()
            .next_back()
            .and_then(|entry| serde_json::from_str::<OrderPriority>(&entry.order).ok())
            .is_some_and(|order| order.priority == Priority::Emergency.as_str())
    }
}
