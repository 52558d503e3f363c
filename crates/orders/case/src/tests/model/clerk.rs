//! A clerk who does the first task of a row that she can, and checks nothing that the pages do not
//! ask. She can read any e-mail's scan, and recognises an order only by an account that a page
//! shows.

use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeStatement, Content};
use bailiwick_casework::mail::messages::{Conversation, FilingAction, MessageState};
use bailiwick_casework::tasks::{Actor, Duty};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestState};

use super::courts::Version;
use super::day::Day;
use super::{Fault, Halt, Logic};
use crate::plan::Step;
use crate::tests::desk::{answer, filed};
use crate::{CaseState, Change, Event, RequestKey, planned_call};

/// The number of orders that a change's page listed in release 1.6.0.
const SHORT_LIST: usize = 20;

impl Day {
    pub(super) fn work_on(&mut self, id: Digest, state: &CaseState) -> Result<(), Halt> {
        let Some(task) = state
            .tasks
            .iter()
            .find(|task| task.duty.actor() == Actor::Clerk)
        else {
            return Ok(());
        };

        let clerk = self.clerks[self.dice.below(self.clerks.len())].clone();
        let page = self.page(id);
        match task.duty {
            Duty::ReadMessage | Duty::SortMail => {
                match task.message.filter(|message| *message != id) {
                    Some(message) => self.compare(&page, message, clerk),
                    None => self.read_mail(&page, clerk),
                }
            }
            Duty::Enter => self.enter(&page, clerk),
            Duty::Transcription => self.sign_or_take_over(&page, clerk),
            Duty::Open => self.open(&page),
            Duty::Send => self.send(&page, clerk),
            Duty::GivePassphrase => self.give_passphrase(id, clerk),
            Duty::MailFailed => {
                self.count("answer failed");
                self.change(id, Change::FailuresNoted)
            }
            duty => Err(Fault::Other(format!("no clerk expects {duty:?}")).into()),
        }
    }

    fn page(&self, id: Digest) -> Conversation {
        let mut page = self.cases.conversation(id, |_| true).expect("the case");
        if self.logic == Logic::ShortList {
            page.earlier.truncate(SHORT_LIST);
        }
        page
    }

    fn state(&mut self, mail: Digest, statement: ChangeStatement, clerk: Name) -> Result<(), Halt> {
        self.change(mail, Change::Stated(statement, clerk))
    }

    /// Returns whether an e-mail changes an order that has these subjects.
    fn is_about(&self, mail: Digest, subjects: &str) -> bool {
        let mut accounts = self.letters[&mail]
            .change
            .iter()
            .flat_map(|change| &change.accounts);
        accounts.any(|account| subjects.split(", ").any(|subject| subject == account))
    }

    /// Returns the order whose file the case's page shows.
    fn shown_order(&self, page: &Conversation) -> Option<Version> {
        let letter = &self.letters[&page.order().id];
        if page.corrections.is_empty() {
            Some((letter.order?, 0))
        } else {
            Some((letter.change.as_ref()?.order, 1))
        }
    }

    /// Returns the requests for the present version, which the case's page lists.
    fn requests(
        &self,
        page: &Conversation,
        is_wanted: impl Fn(RequestState) -> bool,
    ) -> Vec<RequestKey> {
        let mut requests = self
            .cases
            .get(page.own.id)
            .expect("the case")
            .request_keys();
        requests
            .retain(|key| !page.replaced.contains(key) && is_wanted(self.vaults.0[&key.1].state));
        requests
    }

    fn answer_question(&mut self, mail: Digest, clerk: Name) -> Result<(), Halt> {
        let letter = &self.letters[&mail];
        let content = match (letter.order, &letter.change) {
            (Some(_), None) => Content::NewOrder,
            (Some(_), Some(_)) => Content::Both,
            (None, Some(_)) => Content::Change,
            (None, None) => Content::Neither,
        };
        let outcome = self.state(mail, ChangeStatement::Read { content }, clerk);
        // A crash may have come before or after her answer was stored.
        if self.cases.get(mail).is_some_and(|mail| !mail.is_unread()) {
            self.courts.note_reading(mail);
        }
        outcome
    }

    fn make_change(&mut self, mail: Digest, case: Digest, clerk: Name) -> Result<(), Halt> {
        let is_withdrawal = self.letters[&mail]
            .change
            .iter()
            .any(|change| change.is_withdrawal);
        let action = if is_withdrawal {
            FilingAction::Withdraw
        } else {
            FilingAction::Correct
        };
        self.happen(Event::Case(mail, filed(action, Some(case), clerk)))?;
        self.change(case, Change::Tick)
    }

    /// Works on an e-mail's own page.
    fn read_mail(&mut self, page: &Conversation, clerk: Name) -> Result<(), Halt> {
        let mail = page.own.id;
        match &page.answer {
            Some(ChangeAnswer::Open) => return self.answer_question(mail, clerk),
            Some(answer) if answer.has_open_note() => {}
            _ => return self.change(mail, filed(FilingAction::Discard, None, clerk)),
        }

        if page.earlier.len() > SHORT_LIST {
            self.count("over 20 orders listed");
        }
        let listed = page
            .earlier
            .iter()
            .find(|case| self.is_about(mail, &case.subjects));
        if let Some(case) = listed.map(|case| case.id).or_else(|| self.search(page)) {
            return self.make_change(mail, case, clerk);
        }
        if page.earlier.iter().any(|case| case.subjects.is_empty()) {
            self.count("done before an order is typed");
        }
        if page.changed.is_empty() {
            self.count("done without a change");
        }

        let note = if page.changed.is_empty() {
            "We do not have this order."
        } else {
            ""
        };

        self.state(
            mail,
            ChangeStatement::Close {
                note: note.to_owned(),
            },
            clerk,
        )
    }

    /// A corrected order has to be entered somewhere, so she searches the answered cases for it.
    /// For a withdrawal, she trusts the page's list.
    fn search(&self, page: &Conversation) -> Option<Digest> {
        let mail = page.own.id;
        self.letters[&mail]
            .change
            .as_ref()
            .filter(|change| !change.is_withdrawal && page.changed.is_empty())?;
        let mut answered = self
            .cases
            .iter()
            .filter(|(_, case)| !case.entries.is_empty() && !case.is_unanswered());
        let is_meant =
            |case: Conversation| case.withdrawal.is_none() && self.is_about(mail, &case.subjects);
        answered
            .find(|(id, _)| is_meant(self.page(*id)))
            .map(|(id, _)| id)
    }

    /// Says on a case's page whether an e-mail is about its order.
    fn compare(&mut self, page: &Conversation, mail: Digest, clerk: Name) -> Result<(), Halt> {
        let case = page.own.id;
        if page.later.iter().any(|later| later.id == mail) {
            let (changed, cleared) = if self.is_about(mail, &page.subjects) {
                let is_done = self
                    .cases
                    .get(mail)
                    .is_some_and(|mail| mail.done_at().is_some());
                self.count(if is_done {
                    "yes to a done change"
                } else {
                    "yes"
                });

                (vec![case], Vec::new())
            } else {
                self.count("no");
                (Vec::new(), Vec::from_iter(page.clearance))
            };

            return self.state(mail, ChangeStatement::Mark { changed, cleared }, clerk);
        }

        if let Some(unread) = [&self.page(mail), page]
            .into_iter()
            .find(|page| page.own.is_unexplained)
        {
            return self.answer_question(unread.own.id, clerk);
        }

        let in_file = self
            .shown_order(page)
            .map(|version| &self.courts.paper(version).account);
        let is_about = self.is_about(mail, &page.subjects)
            || in_file.is_some_and(|account| self.is_about(mail, account));

        let is_applied = page
            .corrections
            .iter()
            .any(|correction| correction.message == mail);
        if is_about && !is_applied {
            return self.make_change(mail, case, clerk);
        }

        let is_suggested = page
            .messages
            .iter()
            .any(|message| message.id == mail && message.state == MessageState::Suggested);
        let action = if is_suggested && !is_applied {
            FilingAction::Dismiss
        } else {
            FilingAction::Read
        };
        self.change(mail, filed(action, Some(case), clerk))
    }

    /// Stores the calls for a version, and returns their steps.
    fn steps(
        &mut self,
        id: Digest,
        version: Version,
        places: &[Jurisdiction],
        clerk: &Name,
    ) -> Vec<Step> {
        let paper = self.courts.paper(version);
        let steps = Vec::from_iter(
            places
                .iter()
                .map(|place| paper.step(*place, clerk.clone(), self.now)),
        );
        self.calls.extend(
            steps
                .iter()
                .map(|step| ((id, planned_call(step.call)), version)),
        );
        steps
    }

    /// Types the order, or enters it wherever the page shows no request. She may fall ill right
    /// afterwards.
    fn enter(&mut self, page: &Conversation, clerk: Name) -> Result<(), Halt> {
        let id = page.own.id;
        let version = self
            .shown_order(page)
            .ok_or_else(|| Fault::Other("the form has opened for no order".to_owned()))?;
        let paper = self.courts.paper(version);
        if !page.subjects.contains(&paper.account) {
            return self.change(id, Change::Typed(paper.form()));
        }

        let entered = self.requests(page, |state| !state.is_end());
        let mut places = self.courts.orders[version.0].places.clone();
        places.retain(|place| entered.iter().all(|key| key.0 != *place));
        if page.is_entering {
            self.count("entry during an entry");
        }
        if self.clerks.len() > 1 && self.dice.one_in(6) {
            self.clerks.retain(|other| *other != clerk);
        }

        let steps = self.steps(id, version, &places, &clerk);
        match self.logic {
            Logic::EntryWithoutPlan => steps.iter().try_for_each(|step| self.submit(id, step)),
            _ => self.change(id, Change::Planned(steps)),
        }
    }

    /// The clerk who has entered a request signs it, unless she is absent.
    fn sign_or_take_over(&mut self, page: &Conversation, clerk: Name) -> Result<(), Halt> {
        let mut unsigned = self.requests(page, |state| state == RequestState::Incomplete);
        unsigned.retain(|key| {
            let request = self.vaults.get_mut(key.1);
            let is_present = self.clerks.contains(&request.by);
            if is_present {
                request.state = RequestState::InReview;
            }
            !is_present
        });

        let Some(first) = unsigned.first() else {
            return Ok(());
        };

        let places = Vec::from_iter(unsigned.iter().map(|key| key.0));
        let steps = self.steps(
            page.own.id,
            self.vaults.0[&first.1].version,
            &places,
            &clerk,
        );
        self.count("takeover");

        self.change(
            page.own.id,
            Change::TakenOver {
                unsigned,
                by: clerk,
                steps,
            },
        )
    }

    /// She relies on the order of the tasks, and does not ask whether the records are held back.
    fn open(&mut self, page: &Conversation) -> Result<(), Halt> {
        for (_, id) in self.requests(page, |state| state == RequestState::Disclosed) {
            let request = self.vaults.get_mut(id);
            self.courts.check_wanted(request.version)?;
            request.state = RequestState::Delivered;
        }
        Ok(())
    }

    /// Sends the records that the clerk has opened, even if another jurisdiction's records are
    /// still to come.
    fn send(&mut self, page: &Conversation, clerk: Name) -> Result<(), Halt> {
        if page
            .sent
            .iter()
            .any(|sent| sent.delivery == Delivery::Waiting)
        {
            return Ok(());
        }
        let mut opened = self.requests(page, |state| state == RequestState::Delivered);
        opened.retain(|key| self.cases.due().contains(key));
        let id = sha256(&self.now.micros().to_be_bytes());
        self.change(page.own.id, answer(id, &opened, clerk, self.now))
    }

    fn give_passphrase(&mut self, id: Digest, clerk: Name) -> Result<(), Halt> {
        let dispatches = &self.cases.get(id).expect("the case").mail.dispatches;
        let latest = dispatches
            .iter()
            .rfind(|sent| sent.awaits_call())
            .expect("an answer");
        for ((_, request), _) in &latest.completes {
            self.courts.check_wanted(self.vaults.0[request].version)?;
        }
        self.count("passphrase");
        self.change(id, Change::PassphraseGiven(clerk))
    }
}
