//! The rule by which an open e-mail holds back the orders of its sender. The desk cannot read a
//! scan, so any such e-mail may withdraw any of them, even one that arrives later.
//!
//! A change can also overtake its order. One with which a clerk is done therefore still meets each
//! order that existed when it arrived, and whose present text was entered only after she was done.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use bailiwick_casework::mail::messages::SenderCheck;
use bailiwick_envelope::sha256;
use bailiwick_policy::Order;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::{Case, Cases};

/// How long an order whose date of issue is unknown may have been under way.
const LONGEST_POST: Duration = Duration::from_secs(30 * 24 * 3600);

/// What the clerks have said about an e-mail.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Reading {
    /// How far they have come.
    pub state: ReadingState,
    /// Whether it holds back only earlier orders while it is unread, because its desk had no clerks
    /// to read it.
    pub spares_later_orders: bool,
    /// The cases that it is about, according to a clerk. Closing the e-mail does not take it out of
    /// them.
    pub marked: BTreeSet<Digest>,
    /// The clearances of the orders that it is not about.
    pub cleared: BTreeSet<Digest>,
    /// The cases that it has corrected or withdrawn.
    pub changed: BTreeSet<Digest>,
    /// The first of two clerks who close it without a reason.
    pub given_up_by: Option<Name>,
    /// The time at which a clerk was first done with its changes.
    pub done_at: Option<Timestamp>,
}

/// How far the clerks have come with an e-mail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReadingState {
    /// No clerk has said what it contains.
    #[default]
    Unread,
    /// It may change an order, and no clerk is done with it.
    Change,
    /// It holds back only the orders that it is in, or that it may have overtaken.
    Closed,
}

/// Somebody whose e-mails can hold an order back.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Sender {
    Authority(Name),
    Address(String),
}

/// The facts that decide whether an e-mail could change a case's order.
pub(crate) struct StandingOrder {
    pub(crate) id: Digest,
    pub(crate) received_at: Timestamp,
    /// The fingerprint of the e-mail that brought the order.
    pub(crate) fingerprint: Option<Digest>,
    pub(crate) senders: BTreeSet<Sender>,
    /// The value that stands for this version of the order, once it has been entered.
    pub(crate) clearance: Option<Digest>,
    /// For an emergency, the time before which no e-mail can have been about it.
    issued_at: Option<Timestamp>,
    /// See [`Case::under_way`]. It is `None` while the order awaits an entry.
    under_way: Option<RangeInclusive<Timestamp>>,
}

/// The field in which an order says how urgent it is.
#[derive(Deserialize)]
struct OrderPriority {
    priority: String,
}

impl Case {
    /// Returns how far the clerks have come with this arrival, if it is an e-mail.
    pub fn reading_state(&self) -> Option<ReadingState> {
        self.mail.reading.as_ref().map(|reading| reading.state)
    }

    pub(crate) fn is_unread(&self) -> bool {
        self.reading_state() == Some(ReadingState::Unread)
    }

    pub(crate) fn is_open_change(&self) -> bool {
        self.reading_state() == Some(ReadingState::Change)
    }

    /// Returns whether this is an e-mail that no clerk has closed.
    pub fn is_open_mail(&self) -> bool {
        self.is_unread() || self.is_open_change()
    }

    /// Returns when a clerk was first done with this e-mail, if it is a closed change.
    pub(crate) fn done_at(&self) -> Option<Timestamp> {
        self.mail
            .reading
            .as_ref()
            .filter(|_| !self.is_open_mail())?
            .done_at
    }

    pub(crate) fn is_marked_for(&self, case: Digest) -> bool {
        self.mail
            .reading
            .iter()
            .any(|reading| reading.marked.contains(&case))
    }

    /// Returns the address from which this e-mail has verifiably come.
    fn verified_address(&self) -> Option<Sender> {
        let is_vouched = matches!(
            self.mail.check,
            Some(SenderCheck::Verified | SenderCheck::Unregistered)
        );
        self.mail
            .address
            .clone()
            .filter(|_| is_vouched)
            .map(Sender::Address)
    }

    /// Returns who has verifiably sent this e-mail.
    pub(crate) fn verified_senders(&self) -> BTreeSet<Sender> {
        let authorities = self.senders().filter(|_| self.mail.sender.is_some());
        authorities
            .cloned()
            .map(Sender::Authority)
            .chain(self.verified_address())
            .collect()
    }

    /// Returns whether a clerk must compare the order with a change before that can be closed, and
    /// cannot yet.
    fn is_untyped(&self) -> bool {
        self.is_waiting()
            && (self.typed("reference").is_none() || self.typed("scope.subjects").is_none())
    }

    /// Returns the JSON of each version of the order that has been entered, oldest first.
    pub(crate) fn entered_orders(&self) -> Vec<&str> {
        let mut orders = Vec::from_iter(self.entries.iter().map(|entry| entry.order.as_str()));
        orders.dedup();
        orders
    }

    /// Returns whether the present order was entered as an emergency.
    pub(crate) fn is_entered_emergency(&self) -> bool {
        self.current_entries()
            .next_back()
            .and_then(|entry| serde_json::from_str::<OrderPriority>(&entry.order).ok())
            .is_some_and(|order| order.priority == Priority::Emergency.as_str())
    }

    /// Returns the earliest time at which any version of the order existed.
    pub(crate) fn issued_at(&self) -> Option<Timestamp> {
        let unknown = LONGEST_POST * u32::from(self.mail.versions.lacks_first_date);
        self.entered_orders()
            .into_iter()
            .try_fold(self.received_at.minus(unknown), |earliest, order| {
                Some(earliest.min(Order::parse(order).ok()?.issued_at))
            })
    }

    /// Returns whether this is a change that was done before a clerk could compare it with `order`.
    fn may_have_overtaken(&self, order: &StandingOrder) -> bool {
        let times = self.done_at().zip(order.under_way.as_ref());
        times.is_some_and(|(done_at, under_way)| {
            *under_way.start() <= self.received_at && done_at <= *under_way.end()
        })
    }

    /// Returns whether this e-mail of the order's sender must be compared with `order`. A message
    /// that is unread in the case holds it back anyway.
    pub(crate) fn meets(&self, order: &StandingOrder) -> bool {
        let is_in_question = self.is_open_mail() || self.may_have_overtaken(order);
        let Some(reading) = self.mail.reading.as_ref().filter(|_| is_in_question) else {
            return false;
        };

        let is_too_early = order.issued_at.is_some_and(|at| self.received_at < at)
            || (reading.spares_later_orders && self.received_at < order.received_at);
        let is_skipped = self.is_unread() && is_too_early;
        let is_cleared = order
            .clearance
            .is_some_and(|own| reading.cleared.contains(&own));
        let is_decided = is_cleared || reading.changed.contains(&order.id);

        self.mail.may_change_order()
            && self.mail.fingerprint != order.fingerprint
            && !is_skipped
            && !is_decided
            && !self.is_unread_in(order.id)
    }
}

impl Cases {
    /// Returns the authority of a case's order, and the verified addresses from which its versions
    /// came.
    pub(crate) fn senders_of(&self, case: &Case) -> BTreeSet<Sender> {
        let addresses = case
            .mail
            .versions
            .corrections
            .iter()
            .filter_map(|correction| self.get(correction.change.message))
            .chain([case])
            .filter_map(Case::verified_address);
        case.senders()
            .cloned()
            .chain(case.authority())
            .map(Sender::Authority)
            .chain(addresses)
            .collect()
    }

    /// Describes the order of the case `id`, if it waits or has requests, and is not withdrawn.
    pub(crate) fn standing_order(&self, id: Digest) -> Option<StandingOrder> {
        let case = self
            .get(id)
            .filter(|case| !case.mail.versions.is_withdrawn())?;
        let is_entered = case.current_entries().next().is_some();

        (is_entered || case.is_unanswered()).then(|| StandingOrder {
            id,
            received_at: case.received_at,
            fingerprint: case.mail.fingerprint,
            senders: self.senders_of(case),
            clearance: is_entered.then(|| {
                let count = case.mail.versions.count();
                let orders = case.entered_orders().concat();
                sha256(format!("{id} {count} {orders}").as_bytes())
            }),
            issued_at: case
                .is_entered_emergency()
                .then(|| case.issued_at())
                .flatten(),
            under_way: case.under_way.clone().filter(|_| is_entered),
        })
    }

    /// Returns the value with which a clerk says that an e-mail is not about the entered order of
    /// the case `id`.
    pub fn clearance(&self, id: Digest) -> Option<Digest> {
        self.standing_order(id)?.clearance
    }

    /// Iterates over the done changes that must be compared with `order`. One may occur twice.
    pub(crate) fn overtaking(
        &self,
        order: &StandingOrder,
    ) -> impl Iterator<Item = (Digest, &Case)> {
        let of_sender = move |sender| {
            order
                .under_way
                .iter()
                .flat_map(move |time| self.done_changes_of(sender, time))
        };
        order
            .senders
            .iter()
            .flat_map(of_sender)
            .filter(move |(_, mail)| mail.meets(order))
    }

    /// Returns the oldest e-mails that must be compared with the order of the case `id`. An order
    /// that has not been entered cannot be cleared, so only the known changes are listed for it.
    pub(crate) fn later_mail(&self, id: Digest, limit: usize) -> Vec<(Digest, &Case)> {
        let Some(order) = self.standing_order(id) else {
            return Vec::new();
        };

        let is_listed = |mail: &Case| {
            mail.meets(&order) && (order.clearance.is_some() || mail.is_open_change())
        };
        let mut later = Vec::new();
        for sender in &order.senders {
            later.extend(
                self.open_mail_of(sender)
                    .filter(|(_, mail)| is_listed(mail))
                    .take(limit),
            );
        }

        later.extend(self.overtaking(&order));
        later.sort_by_key(|(id, mail)| (mail.received_at, *id));
        later.dedup_by_key(|(id, _)| *id);
        later.truncate(limit);
        later
    }

    /// Returns whether an e-mail outside the entered case `id` must be compared with it.
    pub(crate) fn waits_for_later_mail(&self, id: Digest) -> bool {
        self.get(id)
            .is_some_and(|case| case.current_entries().next().is_some())
            && !self.later_mail(id, 1).is_empty()
    }

    /// Returns the unfinished orders that the e-mail `id` holds back, and that closing it would
    /// release.
    pub fn held_by(&self, id: Digest) -> Vec<Digest> {
        let Some(mail) = self.get(id) else {
            return Vec::new();
        };
        let senders = mail.verified_senders();
        let is_met =
            |order: StandingOrder| mail.meets(&order) && !senders.is_disjoint(&order.senders);
        self.collect(|other, case| {
            let is_held = (case.is_unanswered() || case.awaits_passphrase())
                && (mail.is_unread_in(other) || self.standing_order(other).is_some_and(is_met));
            is_held.then_some(other)
        })
    }

    /// Returns whether any message keeps the records of the case `id` from being opened, sent or
    /// denied.
    pub fn is_held_by_mail(&self, id: Digest) -> bool {
        self.has_unread_message(id) || self.waits_for_later_mail(id)
    }

    /// Returns whether a request's records must not be opened. That is also so while the vaults
    /// have yet to learn that its order has been changed.
    pub fn holds_back(&self, request: RequestId) -> bool {
        let is_stopping = |id| {
            let to_stop = self
                .get(id)
                .map_or(&[][..], |case| &case.mail.versions.to_stop);
            to_stop.iter().any(|(key, _)| key.1 == request)
        };
        self.entered_from(request)
            .any(|id| self.is_held_by_mail(id) || is_stopping(id))
    }

    /// Returns whether the e-mail `id` comes from somebody who has, or can get, an order to hold
    /// back.
    pub(crate) fn can_hold(&self, id: Digest, mail: &Case) -> bool {
        let is_of_address = |address: Sender| {
            self.iter().any(|(other, case)| {
                other != id
                    && case.verified_address().as_ref() == Some(&address)
                    && (self.standing_order(other).is_some()
                        || case.cases().any(|own| self.rests_on(own, other)))
            })
        };
        mail.mail.sender.is_some() || mail.verified_address().is_some_and(is_of_address)
    }

    fn rests_on(&self, case: Digest, message: Digest) -> bool {
        self.get(case)
            .is_some_and(|case| case.mail.versions.rests_on(message))
    }

    /// Returns the arrivals that the change `id` may be about, and that no clerk could recognise
    /// yet. That includes those which came after it, because closing it would release them too.
    pub(crate) fn untyped(&self, id: Digest, mail: &Case) -> Vec<(Digest, &Case)> {
        let senders = mail.verified_senders();
        let changed: BTreeSet<Digest> = mail
            .mail
            .reading
            .iter()
            .flat_map(|reading| &reading.changed)
            .copied()
            .chain([id])
            .collect();

        let is_in_question = |(other, case): &(Digest, &Case)| {
            if changed.contains(other) || case.mail.fingerprint == mail.mail.fingerprint {
                return false;
            }
            let has_no_authority = || case.senders().next().is_none() && case.authority().is_none();
            (case.is_unread() && !case.verified_senders().is_disjoint(&senders))
                || (case.is_untyped()
                    && (has_no_authority() || !self.senders_of(case).is_disjoint(&senders)))
        };

        let mut untyped: Vec<_> = self
            .iter()
            .filter(|_| !senders.is_empty())
            .filter(is_in_question)
            .collect();
        untyped.sort_by_key(|(_, case)| case.received_at);
        untyped
    }
}
