//! Finds the cases that an e-mail names, and decides whether an e-mail to an authority may leave.

use std::cmp::Reverse;

use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::service::Incoming;
use bailiwick_types::{Digest, Name, Timestamp};

use crate::correspondence::Dispatch;
use crate::reference::has_reference;
use crate::{Case, Cases, Refused};

/// An arrival to which an incoming e-mail refers.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Match {
    /// The signs of the match, the strongest first, and the time of arrival.
    rank: Reverse<([bool; 4], Timestamp)>,
    /// The case in which the arrival is filed, if it is a message.
    home: Option<Digest>,
    id: Digest,
    is_discarded: bool,
}

impl Match {
    /// Iterates over the arrival's case, and the arrival itself.
    fn ids(&self) -> impl Iterator<Item = Digest> {
        self.home.into_iter().chain([self.id])
    }
}

impl Case {
    /// Returns whether this order still needs its reply, and an e-mail of `authorities` with these
    /// words names it.
    fn is_named_by(&self, authorities: &[Name], mail_words: &str) -> bool {
        (self.is_waiting() || self.due_requests().next().is_some())
            && self.is_of(authorities)
            && self
                .references()
                .any(|reference| has_reference(mail_words, &reference))
    }
}

impl Cases {
    /// Returns the one case that has this id or number. A request's number, and that of a message
    /// in a case, also stand for the case.
    ///
    /// # Errors
    /// Refuses a number that no case has, or more than one.
    pub fn find_case(&self, number: &str) -> Result<Digest, Refused> {
        let number = number
            .split('/')
            .next()
            .unwrap_or_default()
            .trim()
            .to_ascii_lowercase();
        let mut found = self.collect(|id, stored| {
            let is_named = id.to_string() == number || stored.has_number(id, &number);
            is_named.then(|| stored.mail.home().unwrap_or(id))
        });
        found.sort_unstable();
        found.dedup();

        match found[..] {
            [case] => Ok(case),
            _ => Err(Refused::NO_CASE),
        }
    }

    /// Returns the cases that the verified e-mail `own` names by their reference. Returns none if
    /// an entered one is among `known`, because the e-mail then says which order of the
    /// investigation it means. Only a verified sender counts, because a suspect can know the
    /// reference.
    pub fn find_by_reference(
        &self,
        own: Digest,
        authorities: &[Name],
        mail_words: &str,
        known: &[Digest],
    ) -> Vec<Digest> {
        let mut cases = self.collect(|id, case| {
            (id != own && case.is_named_by(authorities, mail_words)).then_some(id)
        });
        let is_meant = |id: &Digest| {
            known.contains(id) && self.get(*id).is_some_and(|case| !case.is_waiting())
        };
        if cases.iter().any(is_meant) {
            cases.clear();
        }
        cases.retain(|id| !known.contains(id));
        cases
    }

    /// Returns the cases that `mail` is about, the most likely first: that of the desk's `answered`
    /// e-mail, those whose numbers it quotes, and those of its thread. A message that it refers to
    /// follows its case, because a clerk may yet make that message an order. The cases that such a
    /// message has corrected or withdrawn come last, wherever it has been filed.
    pub fn find_cases(&self, mail: &Incoming, answered: Option<Digest>) -> Vec<Digest> {
        let mut matches = self.collect(|id, stored| {
            let signs = [
                answered == Some(id),
                mail.case_numbers
                    .iter()
                    .any(|number| stored.has_number(id, number)),
                stored
                    .mail
                    .thread_id
                    .is_some_and(|own| mail.thread.contains(&own)),
                // The authority was given one number for all orders of its e-mail.
                stored.mail.came_with.is_some_and(|first| {
                    answered == Some(first) || mail.case_numbers.contains(&first.short())
                }),
            ];

            signs.contains(&true).then(|| Match {
                rank: Reverse((signs, stored.received_at)),
                home: stored.mail.home(),
                id,
                is_discarded: stored.is_discarded(),
            })
        });
        matches.sort_unstable();

        let changed = self.collect(|id, case| {
            matches
                .iter()
                .flat_map(Match::ids)
                .any(|message| case.mail.versions.rests_on(message))
                .then_some(id)
        });

        let mut cases = Vec::new();
        for case in matches
            .iter()
            .filter(|found| !found.is_discarded)
            .flat_map(Match::ids)
            .chain(changed)
            .flat_map(|id| self.cases_of_order(id))
        {
            if !cases.contains(&case) {
                cases.push(case);
            }
        }

        cases
    }

    /// Returns the cases that have the requests for the order of the arrival `id`, or else that
    /// arrival. An e-mail about a second copy of an order must hold back the records of the first.
    fn cases_of_order(&self, id: Digest) -> Vec<Digest> {
        let Some(stored) = self.get(id) else {
            return Vec::new();
        };
        let entered = stored.entries.iter().map(|entry| &entry.request);
        let mut cases: Vec<Digest> = entered
            .chain(&stored.mail.requests)
            .flat_map(|request| self.entered_from(*request))
            .collect();
        if cases.is_empty() || stored.is_waiting() {
            cases.push(id);
        }
        cases.sort_by_key(|case| *case != id);
        cases
    }

    /// Iterates over the e-mails to authorities, each after the id of its case.
    pub fn dispatches(&self) -> impl Iterator<Item = (Digest, &Dispatch)> {
        self.iter()
            .flat_map(|(id, case)| case.mail.dispatches.iter().map(move |sent| (id, sent)))
    }

    /// Returns an e-mail to an authority, after the id of its case.
    pub fn find_dispatch(
        &self,
        is_wanted: impl Fn(&Dispatch) -> bool,
    ) -> Option<(Digest, &Dispatch)> {
        self.dispatches().find(|(_, sent)| is_wanted(sent))
    }

    /// Returns whether an unread e-mail keeps `dispatch` from being sent. One that confirms the
    /// receipt of an answer does not hold up a copy of that answer. After that confirmation,
    /// neither does an e-mail that does not match the case, because the authority already has the
    /// records.
    pub fn is_held_back(&self, case: Digest, dispatch: &Dispatch) -> bool {
        let is_copy = dispatch.completes.is_empty();
        let mut unread = self.unread_messages(case);
        dispatch.has_result()
            && (unread.any(|(_, reply)| !(is_copy && reply.mail.confirms_receipt))
                || self.with_damaged_message.contains(&case)
                || (self.waits_for_later_mail(case)
                    && !(is_copy && self.is_whole_answer_confirmed(case))))
    }

    fn is_whole_answer_confirmed(&self, case: Digest) -> bool {
        self.get(case).is_some_and(|case| {
            case.current_entries().all(|entry| {
                case.mail
                    .dispatches
                    .iter()
                    .filter(|sent| sent.mail.delivery == Delivery::Confirmed)
                    .flat_map(|sent| &sent.completes)
                    .any(|((_, request), _)| *request == entry.request)
            })
        })
    }
}
