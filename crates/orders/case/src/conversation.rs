//! Describes a case's messages for the console, and for the note to its reviewers.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote};
use bailiwick_casework::mail::messages::{
    ChangedOrder, Conversation, EarlierCase, Message, MessageState,
};
use bailiwick_casework::mail::note::MailNote;
use bailiwick_casework::tasks::LISTED_MAILS;
use bailiwick_policy::Order;
use bailiwick_types::Digest;

use crate::reading::ReadingState;
use crate::reference::has_reference;
use crate::{Case, Cases, RequestKey};

impl Case {
    /// Lists the subjects of all versions, the newest first, because an e-mail may name those of
    /// any.
    fn subjects(&self) -> String {
        let mut subjects: Vec<String> = Vec::new();
        if self.current_entries().next().is_none() {
            subjects.extend(self.typed("scope.subjects").map(str::to_owned));
        }

        let orders = self
            .entered_orders()
            .into_iter()
            .rev()
            .filter_map(|order| Order::parse(order).ok());
        for subject in orders.flat_map(|order| order.scope.subjects) {
            if !subjects.contains(&subject) {
                subjects.push(subject);
            }
        }
        subjects.join(", ")
    }

    /// Returns the order's reference, or its title until that has been typed.
    fn name(&self) -> String {
        self.references()
            .next()
            .unwrap_or_else(|| self.subject().to_owned())
    }

    /// Iterates over the cases that this e-mail has corrected or withdrawn.
    fn changed(&self) -> impl Iterator<Item = Digest> {
        self.mail
            .reading
            .iter()
            .flat_map(|reading| &reading.changed)
            .copied()
    }

    fn answer(&self, is_visible: bool) -> Option<ChangeAnswer> {
        let reading = self.mail.reading.as_ref()?;
        let comments = if is_visible { &self.comments[..] } else { &[] };
        let texts = comments.iter().map(|comment| comment.text.as_str());
        Some(match reading.state {
            ReadingState::Unread => ChangeAnswer::Open,
            ReadingState::Closed if reading.done_at.is_none() => ChangeAnswer::No,
            ReadingState::Closed | ReadingState::Change => ChangeAnswer::Yes(ChangeNote {
                given_up_by: reading.given_up_by.clone(),
                text: texts.collect::<Vec<_>>().join("\n"),
                closed_at: self.done_at(),
            }),
        })
    }
}

impl Cases {
    /// Describes the arrival `id` with its messages. Only a reader who `may_see` a case gets its
    /// subjects and comments.
    pub fn conversation(
        &self,
        id: Digest,
        may_see: impl Fn(&Case) -> bool,
    ) -> Option<Conversation> {
        let case = self.get(id)?;
        let home = case
            .mail
            .home()
            .and_then(|home| Some((home, self.get(home)?)));
        let is_visible = may_see(case);
        let mut messages = self.collect(|other, message| {
            if !message.is_in(id) {
                return None;
            }
            let mut described = message.describe(other, Some((id, case)));
            if is_visible && may_see(message) {
                described.comments.clone_from(&message.comments);
            }
            Some(described)
        });
        messages.sort_by_key(|message| message.at);

        let later = self
            .later_mail(id, LISTED_MAILS)
            .into_iter()
            .map(|(other, mail)| Message {
                state: MessageState::Suggested,
                is_holding: true,
                note: if may_see(mail) {
                    mail.comments.last().map(|comment| comment.text.clone())
                } else {
                    None
                },
                changed: self.changed_orders(mail, &may_see),
                ..mail.describe(other, Some((id, case)))
            });

        let earlier = if case.is_open_change() {
            self.orders_in_question(case, &may_see)
        } else {
            Vec::new()
        };

        let versions = &case.mail.versions;

        Some(Conversation {
            own: case.describe(id, home),
            messages,
            later: later.collect(),
            earlier,
            answer: case.answer(is_visible),
            changed: case.changed().collect(),
            clearance: if is_visible { self.clearance(id) } else { None },
            reference: case.references().next().unwrap_or_default(),
            subjects: if is_visible {
                case.subjects()
            } else {
                String::new()
            },
            comments: if is_visible {
                case.comments.clone()
            } else {
                Vec::new()
            },
            is_emergency: case.is_entered_emergency(),
            sent: case
                .mail
                .dispatches
                .iter()
                .map(|sent| sent.mail.clone())
                .collect(),
            passphrase_calls: case.mail.passphrase_calls.clone(),
            corrections: versions
                .corrections
                .iter()
                .map(|version| version.change.clone())
                .collect(),
            withdrawal: versions.withdrawal.clone(),
            replaced: case
                .request_keys()
                .into_iter()
                .filter(|(_, request)| versions.is_replaced(*request))
                .collect(),
            holds: case.holds.clone(),
            awaits_entry: versions.awaits_entry(),
            is_entering: case.planned().next().is_some(),
            is_withdrawing: !versions.to_stop.is_empty(),
            is_entered: !case.entries.is_empty(),
            unread_in: case.unread_in(),
            has_damaged_message: self.with_damaged_message.contains(&id),
        })
    }

    /// Describes the orders that an e-mail has corrected or withdrawn.
    fn changed_orders(&self, mail: &Case, may_see: impl Fn(&Case) -> bool) -> Vec<ChangedOrder> {
        mail.changed()
            .filter_map(|id| Some((id, self.get(id)?)))
            .filter(|(_, case)| may_see(case))
            .map(|(id, case)| ChangedOrder {
                id,
                name: case.name(),
                subjects: case.subjects(),
            })
            .collect()
    }

    /// Lists the orders that an open change may be about: those that its text names, and then the
    /// unfinished ones, the newest first.
    ///
    /// The list must never be cut. *Done* releases every order that the change holds back, and
    /// this list is the only place at which the clerk has seen them.
    fn orders_in_question(&self, mail: &Case, may_see: impl Fn(&Case) -> bool) -> Vec<EarlierCase> {
        let senders = mail.counts_as();
        let mut orders = self.collect(|id, case| {
            let is_own = case.mail.fingerprint == mail.mail.fingerprint;
            if is_own || !may_see(case) || mail.changed().any(|changed| changed == id) {
                return None;
            }
            let order = self.standing_order(id)?;
            if order.senders.is_disjoint(&senders) && !mail.is_unread_in(id) {
                return None;
            }

            let is_named = case
                .references()
                .chain([id.short().to_string()])
                .any(|name| has_reference(&mail.mail.words, &name));
            if !is_named && !case.is_unanswered() && !case.awaits_passphrase() {
                return None;
            }

            let reading = mail.mail.reading.as_ref()?;
            Some(EarlierCase {
                id,
                name: case.name(),
                at: case.received_at,
                is_open: case.is_unanswered(),
                is_compared: order
                    .clearance
                    .is_some_and(|own| reading.cleared.contains(&own)),
                is_named,
                orders: case
                    .entered_orders()
                    .into_iter()
                    .map(str::to_owned)
                    .collect(),
                clearance: order.clearance,
                subjects: case.subjects(),
            })
        });

        orders.sort_by_key(|order| (!order.is_named, Reverse(order.at)));
        orders
    }

    /// Returns the note to the reviewers of each request that still needs its reply.
    pub fn mail_notes(&self) -> BTreeMap<RequestKey, MailNote> {
        let mut notes = BTreeMap::new();
        for (id, case) in self
            .iter()
            .filter(|(_, case)| case.due_requests().next().is_some())
        {
            let latest = case.mail.versions.corrections.last();
            let order = latest.and_then(|latest| self.get(latest.change.message));
            let is_credible = |message: &Case| {
                message.is_from_authority_of(case)
                    || message.state_in(id, case) == MessageState::Unread
            };
            let note = MailNote {
                case_number: id.0.first_chunk().copied(),
                sender: order.unwrap_or(case).sender_check(case),
                has_unread: self.with_damaged_message.contains(&id)
                    || self
                        .unread_messages(id)
                        .any(|(_, message)| is_credible(message)),
                is_corrected: latest.is_some(),
                is_unknown: false,
            };
            notes.extend(case.due_requests().map(|request| (request, note)));
        }

        notes
    }
}
