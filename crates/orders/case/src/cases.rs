//! All cases in memory, with the indexes that find a request or an open e-mail without a search.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use bailiwick_types::{Digest, RequestId, Timestamp};

use crate::part::Part;
use crate::reading::Sender;
use crate::{Case, RequestKey};

/// Some e-mails of each sender, with their times of arrival.
type MailIndex = BTreeMap<Sender, BTreeSet<(Timestamp, Digest)>>;

/// Everything that the inbox has, except for the files.
#[derive(Clone, Default)]
pub struct Cases {
    cases: BTreeMap<Digest, Case>,
    /// The parts whose case has been deleted, or never was in the inbox.
    lone: BTreeMap<RequestId, Part>,
    /// The case that has each other part.
    holders: BTreeMap<RequestId, Digest>,
    /// Each request with the cases from which it was entered. An order can arrive twice.
    entered: BTreeSet<(RequestId, Digest)>,
    /// The requests whose reply is due.
    due: BTreeSet<RequestKey>,
    /// Each case with the messages that are unread in it.
    unread: BTreeSet<(Digest, Digest)>,
    open_mail: MailIndex,
    /// The changes with which a clerk is done.
    done_changes: MailIndex,
    /// The cases in which a message was unread that can no longer be read.
    pub with_damaged_message: BTreeSet<Digest>,
    /// Whether the desk has no console, and so no clerks who could read e-mails.
    pub is_unattended: bool,
}

impl Cases {
    /// Returns the case `id`.
    pub fn get(&self, id: Digest) -> Option<&Case> {
        self.cases.get(&id)
    }

    /// Iterates over all cases with their ids.
    pub fn iter(&self) -> impl Iterator<Item = (Digest, &Case)> {
        self.cases.iter().map(|(id, case)| (*id, case))
    }

    /// Collects a value from each case that has one.
    pub fn collect<T>(&self, value: impl Fn(Digest, &Case) -> Option<T>) -> Vec<T> {
        self.iter()
            .filter_map(|(id, case)| value(id, case))
            .collect()
    }

    /// Iterates over the messages that are unread in the case `id`.
    pub(crate) fn unread_messages(&self, id: Digest) -> impl Iterator<Item = (Digest, &Case)> {
        self.unread
            .range((id, Digest([0; 32]))..=(id, Digest([u8::MAX; 32])))
            .map(|(_, message)| (*message, &self.cases[message]))
    }

    /// Returns whether a message about the case `id` is unread, including a damaged one.
    pub fn has_unread_message(&self, id: Digest) -> bool {
        self.with_damaged_message.contains(&id) || self.unread_messages(id).next().is_some()
    }

    /// Iterates over the open e-mails of a sender, oldest first.
    pub(crate) fn open_mail_of(&self, sender: &Sender) -> impl Iterator<Item = (Digest, &Case)> {
        self.open_mail
            .get(sender)
            .into_iter()
            .flatten()
            .map(|(_, id)| (*id, &self.cases[id]))
    }

    /// Iterates over the done changes of a sender that arrived during `time`, oldest first.
    pub(crate) fn done_changes_of(
        &self,
        sender: &Sender,
        time: &RangeInclusive<Timestamp>,
    ) -> impl Iterator<Item = (Digest, &Case)> {
        let first = (*time.start(), Digest([0; 32]));
        let end = *time.end();
        self.done_changes
            .get(sender)
            .into_iter()
            .flat_map(move |done| done.range(first..))
            .take_while(move |(at, _)| *at <= end)
            .map(|(_, id)| (*id, &self.cases[id]))
    }

    /// Returns the index to which an e-mail belongs, if any.
    fn index_for(&mut self, mail: &Case) -> Option<&mut MailIndex> {
        if mail.is_open_mail() {
            Some(&mut self.open_mail)
        } else {
            mail.done_at().map(|_| &mut self.done_changes)
        }
    }

    /// Returns the parts that have no case.
    pub fn lone(&self) -> &BTreeMap<RequestId, Part> {
        &self.lone
    }

    /// Returns the requests whose reply is due.
    pub fn due(&self) -> &BTreeSet<RequestKey> {
        &self.due
    }

    /// Returns the number of cases and lone parts.
    pub fn count(&self) -> usize {
        self.cases.len() + self.lone.len()
    }

    /// Iterates over the cases from which a request was entered.
    pub fn entered_from(&self, request: RequestId) -> impl Iterator<Item = Digest> {
        self.entered
            .range((request, Digest([0; 32]))..=(request, Digest([u8::MAX; 32])))
            .map(|(_, id)| *id)
    }

    /// Returns the case that has a request's part, or else the one that should get it.
    pub(crate) fn home(&self, request: RequestId) -> Option<Digest> {
        let holder = self.holders.get(&request).copied();
        holder.or_else(|| self.entered_from(request).next())
    }

    /// Returns a request's part, if one of the cases has it.
    pub fn held(&self, request: RequestId) -> Option<&Part> {
        let case = self.cases.get(self.holders.get(&request)?)?;
        case.parts.get(&request)
    }

    /// Returns a request's part, wherever it is stored.
    pub fn part(&self, request: RequestId) -> Option<&Part> {
        self.held(request).or_else(|| self.lone.get(&request))
    }

    /// Iterates over all parts, each after its request.
    pub fn parts(&self) -> impl Iterator<Item = (&RequestId, &Part)> {
        let held = self.cases.values().flat_map(|case| &case.parts);
        let is_only_lone =
            |(request, _): &(&RequestId, &Part)| !self.holders.contains_key(*request);
        held.chain(self.lone.iter().filter(is_only_lone))
    }

    /// Adds or replaces a case.
    pub fn insert(&mut self, id: Digest, case: Case) {
        self.remove(id);
        self.unread
            .extend(case.unread_in().into_iter().map(|other| (other, id)));

        if let Some(index) = self.index_for(&case) {
            for sender in case.counts_as() {
                index
                    .entry(sender)
                    .or_default()
                    .insert((case.received_at, id));
            }
        }

        self.entered
            .extend(case.entries.iter().map(|entry| (entry.request, id)));
        let requests = case.part_keys();
        self.cases.insert(id, case);

        for request in requests {
            self.holders.insert(request.1, id);
            self.index_due(request);
        }
    }

    /// Removes the case `id` with its parts, if there is one.
    pub fn remove(&mut self, id: Digest) {
        let Some(case) = self.cases.remove(&id) else {
            return;
        };
        for other in case.unread_in() {
            self.unread.remove(&(other, id));
        }

        if let Some(index) = self.index_for(&case) {
            for sender in case.counts_as() {
                let mails = index.entry(sender.clone()).or_default();
                mails.remove(&(case.received_at, id));
                if mails.is_empty() {
                    index.remove(&sender);
                }
            }
        }

        for entry in &case.entries {
            self.entered.remove(&(entry.request, id));
        }

        for request in case.part_keys() {
            self.holders.remove(&request.1);
            self.index_due(request);
        }
    }

    /// Adds, replaces or removes a lone part.
    pub fn set_lone(&mut self, request: RequestKey, part: Option<Part>) {
        match part {
            Some(part) => self.lone.insert(request.1, part),
            None => self.lone.remove(&request.1),
        };
        self.index_due(request);
    }

    fn index_due(&mut self, request: RequestKey) {
        if self.part(request.1).is_some_and(|part| part.is_due) {
            self.due.insert(request);
        } else {
            self.due.remove(&request);
        }
    }
}
