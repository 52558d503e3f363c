//! The rule by which an open e-mail holds back the orders of its sender. The desk cannot read a
//! scan, so any such e-mail may withdraw any of them, even one that arrives later.
//!
//! A change can also overtake its order. One with which a clerk is done therefore still meets each
//! order that existed when it arrived, and whose present text was entered only after she was done.
//!
//! Some courts have no DMARC record, and anybody can forge their address. An unverified e-mail
//! therefore holds back only the orders that came unverified from its address, until a clerk calls
//! it a change. From then on it counts as if it were verified.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use bailiwick_casework::mail::messages::SenderCheck;
use bailiwick_envelope::sha256;
use bailiwick_policy::Order;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::reference::has_reference;
use crate::{Case, Cases};

/// How long an order whose date of issue is unknown may have been under way.
const LONGEST_POST: Duration = Duration::from_hours(30 * 24);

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
    /// The clerk who agreed to close it without a reason. Only stored e-mails have one.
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
    /// Anybody who writes under this address.
    Unverified(String),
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
    /// The facts that only an order has which was entered as an emergency.
    emergency: Option<Emergency>,
    /// See [`Case::under_way`]. It is `None` while the order awaits an entry.
    under_way: Option<RangeInclusive<Timestamp>>,
}

/// The facts that spare an emergency the wait for some unread e-mails.
struct Emergency {
    /// The time before which no e-mail can have been about it.
    issued_at: Option<Timestamp>,
    references: Vec<String>,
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
        let reading = self.mail.reading.as_ref()?;
        if self.is_open_mail() {
            None
        } else {
            reading.done_at
        }
    }

    pub(crate) fn is_marked_for(&self, case: Digest) -> bool {
        self.mail
            .reading
            .iter()
            .any(|reading| reading.marked.contains(&case))
    }

    /// Returns whether the mail server vouches for this e-mail's address.
    fn is_verified(&self) -> bool {
        self.mail.sender.is_some()
            || matches!(
                self.mail.check,
                Some(SenderCheck::Verified | SenderCheck::Unregistered)
            )
    }

    /// Returns whether a clerk has ever called this e-mail a change. It can have become unread
    /// again since, and must then hold back no fewer orders.
    fn is_called_change(&self) -> bool {
        let reading = self.mail.reading.as_ref();
        self.is_open_change() || reading.is_some_and(|reading| reading.done_at.is_some())
    }

    /// Returns the senders whose orders this e-mail can hold back.
    pub(crate) fn counts_as(&self) -> BTreeSet<Sender> {
        let address = self.mail.address.clone();
        if !self.is_verified() && !self.is_called_change() {
            return address.map(Sender::Unverified).into_iter().collect();
        }

        self.senders()
            .cloned()
            .map(Sender::Authority)
            .chain(address.map(Sender::Address))
            .collect()
    }

    /// Returns the senders who can hold back an order because it came in this e-mail.
    fn origins(&self) -> Vec<Sender> {
        let Some(address) = &self.mail.address else {
            return Vec::new();
        };

        let mut origins = vec![Sender::Address(address.clone())];
        if !self.is_verified() {
            origins.push(Sender::Unverified(address.clone()));
        }
        origins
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

    /// Returns whether `order` goes on although no clerk has read this e-mail of its sender.
    fn spares(&self, reading: &Reading, order: &StandingOrder) -> bool {
        if reading.spares_later_orders && self.received_at < order.received_at {
            return true;
        }
        let Some(emergency) = &order.emergency else {
            return false;
        };

        // A forger must know the reference in order to delay an emergency.
        let is_quoted = |reference: &String| has_reference(&self.mail.words, reference);
        let is_credible = self.is_verified() || emergency.references.iter().any(is_quoted);
        !is_credible || emergency.issued_at.is_some_and(|at| self.received_at < at)
    }

    /// Returns whether this e-mail counts as one of the order's sender, and must be compared with
    /// the order.
    pub(crate) fn holds(&self, order: &StandingOrder) -> bool {
        !self.counts_as().is_disjoint(&order.senders) && self.meets(order)
    }

    /// Returns whether this e-mail of the order's sender must be compared with `order`. A message
    /// that is unread in the case holds it back anyway.
    fn meets(&self, order: &StandingOrder) -> bool {
        let is_in_question = self.is_open_mail() || self.may_have_overtaken(order);
        let Some(reading) = &self.mail.reading else {
            return false;
        };
        if !is_in_question || (!self.is_called_change() && self.spares(reading, order)) {
            return false;
        }

        let is_cleared = order
            .clearance
            .is_some_and(|own| reading.cleared.contains(&own));
        let is_decided = is_cleared || reading.changed.contains(&order.id);

        self.mail.may_change_order()
            && self.mail.fingerprint != order.fingerprint
            && !is_decided
            && !self.is_unread_in(order.id)
    }
}

impl Cases {
    /// Returns the authority of a case's order, and the addresses from which its versions came.
    pub(crate) fn senders_of(&self, case: &Case) -> BTreeSet<Sender> {
        let addresses = case
            .mail
            .versions
            .corrections
            .iter()
            .filter_map(|correction| self.get(correction.change.message))
            .chain([case])
            .flat_map(Case::origins);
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
            emergency: case.is_entered_emergency().then(|| Emergency {
                issued_at: case.issued_at(),
                references: case.references().collect(),
            }),
            under_way: if is_entered {
                case.under_way.clone()
            } else {
                None
            },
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
        let is_met = |order: StandingOrder| mail.holds(&order);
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
        let senders = mail.counts_as();
        let has_brought_order = |(other, case): (Digest, &Case)| {
            other != id
                && case.mail.address == mail.mail.address
                && case.origins().iter().any(|origin| senders.contains(origin))
                && (self.standing_order(other).is_some()
                    || case.cases().any(|own| self.rests_on(own, other)))
        };
        mail.senders().next().is_some() || self.iter().any(has_brought_order)
    }

    fn rests_on(&self, case: Digest, message: Digest) -> bool {
        self.get(case)
            .is_some_and(|case| case.mail.versions.rests_on(message))
    }
}
