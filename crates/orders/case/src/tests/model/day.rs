//! The course of a day, and the desk's own work in it: it takes e-mails, carries out effects and
//! crashes.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, ChangeStatement};
use bailiwick_casework::mail::messages::SenderCheck;
use bailiwick_casework::mail::service::{Incoming, words};
use bailiwick_casework::tasks::Duty;
use bailiwick_policy::Order;
use bailiwick_types::{Digest, Name, RequestState, Timestamp};

use super::courts::{Courts, Letter, Version, time};
use super::vaults::{Request, Vaults};
use super::{Crashes, Dice, Fault, Halt, Logic, Tally, is_crowded};
use crate::compat::Comparison;
use crate::plan::Step;
use crate::tests::desk::{mail, name, store};
use crate::{
    Case, CaseLink, CaseState, Cases, Change, Effect, Event, PartChange, Seen, apply, phase,
    planned_call,
};

/// The number of turns after which the clerks must have finished.
const TURNS: usize = 700;
/// The same for a crowded day.
const CROWDED_TURNS: usize = 6000;

pub(super) struct Day {
    pub(super) dice: Dice,
    pub(super) logic: Logic,
    crashes: Crashes,
    turns: usize,
    pub(super) now: Timestamp,
    pub(super) courts: Courts,
    pub(super) vaults: Vaults,
    pub(super) cases: Cases,
    /// The cases that have been saved since they were last read from their JSON.
    saved: BTreeSet<Digest>,
    /// The e-mails that have arrived, as a clerk can read them.
    pub(super) letters: BTreeMap<Digest, Letter>,
    /// The files with the planned calls, by their case and name.
    pub(super) calls: BTreeMap<(Digest, String), Version>,
    /// The clerks who are at work.
    pub(super) clerks: Vec<Name>,
    tally: Tally,
}

impl Day {
    pub(super) fn new(seed: u64, logic: Logic, crashes: Crashes) -> Self {
        let mut dice = Dice(seed);
        Self {
            courts: Courts::new(&mut dice, is_crowded(seed)),
            turns: if is_crowded(seed) {
                CROWDED_TURNS
            } else {
                TURNS
            },
            dice,
            logic,
            crashes,
            now: time(0),
            vaults: Vaults::default(),
            cases: Cases::default(),
            saved: BTreeSet::new(),
            letters: BTreeMap::new(),
            calls: BTreeMap::new(),
            clerks: ["ada", "ben", "cleo"].map(name).into(),
            tally: Tally::new(),
        }
    }

    /// Goes on until all e-mails have arrived and To do is empty.
    pub(super) fn live(mut self) -> Result<Tally, Fault> {
        let mut todo = Vec::new();
        let mut listed_for = None;
        for turn in 0..self.turns {
            self.now = time(turn);
            self.survive(Self::receive_mail)?;
            self.review();
            self.survive(Self::work_in_background)?;
            self.survive(Self::send_mail)?;
            if matches!(self.logic, Logic::OldComparison | Logic::VerifiedOnly) {
                self.survive(Self::clear_by_old_rule)?;
            }

            // Only an effect or a request's new state can change the list.
            let states = Vec::from_iter(self.vaults.0.values().map(|request| request.state));
            let present = Some((self.tally.get("effect").copied(), states));
            if present != listed_for {
                (todo, listed_for) = (self.todo(), present);
            }

            self.check_listed(&todo)?;
            if !todo.is_empty() {
                let (id, state) = &todo[self.dice.below(todo.len())];
                self.survive(|day| day.work_on(*id, state))?;
            } else if self.courts.post.is_empty() && self.unfinished().is_empty() {
                return self.end();
            }
        }

        Err(Fault::Stuck)
    }

    pub(super) fn count(&mut self, kind: &'static str) -> usize {
        let count = self.tally.entry(kind).or_default();
        *count += 1;
        *count
    }

    /// Does some work. After a crash, the desk has only what it had stored.
    fn survive(&mut self, work: impl FnOnce(&mut Self) -> Result<(), Halt>) -> Result<(), Fault> {
        match work(self) {
            Ok(()) => return Ok(()),
            Err(Halt::Fault(fault)) => return Err(fault),
            Err(Halt::Crash) => self.count("crash"),
        };

        let stored = std::mem::take(&mut self.cases);
        for (id, case) in stored.iter() {
            let mut case = case.clone();
            if self.saved.remove(&id) {
                let json = serde_json::to_vec(&case).expect("a case has JSON");
                case = serde_json::from_slice(&json).expect("the case's JSON");
            }
            self.cases.insert(id, case);
        }

        for (request, part) in stored.lone() {
            self.cases
                .set_lone((part.jurisdiction, *request), Some(part.clone()));
        }

        // A crash can leave a part outside its case, so the desk gathers those when it starts.
        for (request, part) in stored.lone() {
            let gathered = Event::Part((part.jurisdiction, *request), PartChange::Gathered);
            for effect in apply(&self.cases, gathered, self.now).expect("a known part") {
                store(&mut self.cases, effect);
            }
        }

        let started = apply(&self.cases, Event::Started, self.now);
        assert!(
            started.is_ok_and(|effects| effects.is_empty()),
            "a case has lost its reading"
        );
        Ok(())
    }

    fn after_effect(&mut self) -> Result<(), Halt> {
        let number = self.count("effect");
        let crashes = match self.crashes {
            Crashes::Random(count) => self.dice.one_in(count),
            Crashes::After(effect) => number == effect,
        };
        if crashes { Err(Halt::Crash) } else { Ok(()) }
    }

    /// Carries out an event's effects on the disk, and returns those that need the vaults.
    pub(super) fn happen(&mut self, event: Event) -> Result<Vec<Effect>, Halt> {
        let effects = apply(&self.cases, event, self.now)
            .map_err(|refused| Fault::Other(format!("{refused:?}")))?;
        let mut remaining = Vec::new();
        for effect in effects {
            if let Effect::Save(id, _) = &effect {
                self.saved.insert(*id);
            }

            match store(&mut self.cases, effect) {
                None => {}
                Some(Effect::Discard(id, file)) => drop(self.calls.remove(&(id, file))),
                Some(other) => {
                    remaining.push(other);
                    continue;
                }
            }

            self.after_effect()?;
        }

        Ok(remaining)
    }

    /// Applies a change, and goes on with the vaults until nothing remains or they do not answer.
    pub(super) fn change(&mut self, id: Digest, change: Change) -> Result<(), Halt> {
        let remaining = self.happen(Event::Case(id, change))?;
        if remaining.is_empty() {
            return Ok(());
        }
        if self.dice.one_in(6) {
            self.count("vaults down");
            return Ok(());
        }

        let report = match &remaining[self.dice.below(remaining.len())] {
            Effect::Stop(key, ..) => {
                let is_due = self.cases.due().contains(key);
                let request = self.vaults.get_mut(key.1);
                let is_answered = request.state == RequestState::Delivered && !is_due;
                if !is_answered {
                    request.take_back();
                }

                self.after_effect()?;
                Change::Stopped(*key, is_answered)
            }
            Effect::Trace(step) => {
                let found = self.vaults.trace(step);
                if found
                    .iter()
                    .any(|request| self.cases.entered_from(*request).next().is_none())
                {
                    self.count("lost request traced");
                }

                self.after_effect()?;
                Change::Traced(step.call, found)
            }
            Effect::Submit(step) => {
                self.submit(id, step)?;
                Change::Submitted {
                    call: step.call,
                    period: None,
                    is_too_large: false,
                }
            }
            _ => unreachable!("the other effects need no vault"),
        };

        self.change(id, report)
    }

    /// Sends a step's call to the vaults, and records the request.
    pub(super) fn submit(&mut self, id: Digest, step: &Step) -> Result<(), Halt> {
        let version = self
            .calls
            .get(&(id, planned_call(step.call)))
            .copied()
            .ok_or_else(|| Fault::Other("a planned call was deleted".to_owned()))?;
        let paper = self.courts.paper(version).clone();
        let order = Order::parse(&paper.json()).expect("an order");
        let counts = self
            .cases
            .get(id)
            .expect("the case")
            .version_of(&order, false, false);

        let (request, is_new) = self.vaults.submit(step, version, counts, self.now)?;
        if !is_new {
            self.count("call repeated");
        }

        self.after_effect()?;
        let entered = paper.entered((step.jurisdiction, request), counts.0, step.by.id.clone());
        self.happen(Event::Case(id, entered)).map(drop)
    }

    /// The mail service delivers an e-mail until the desk has stored it.
    fn receive_mail(&mut self) -> Result<(), Halt> {
        while let Some(index) = self
            .courts
            .post
            .iter()
            .position(|letter| time(letter.arrives_in) <= self.now)
        {
            let letter = &self.courts.post[index];
            let id = letter.id;
            let case = self.read(letter);
            let outcome = self.change(id, Change::Arrived(Box::new(case)));
            if self.cases.get(id).is_some() {
                let letter = self.courts.post.remove(index);
                self.note_arrival(letter)?;
            }

            outcome?;
        }

        Ok(())
    }

    fn note_arrival(&mut self, letter: Letter) -> Result<(), Fault> {
        for kind in self.courts.note_arrival(&letter) {
            self.count(kind);
        }

        let withdrawn = letter
            .change
            .as_ref()
            .filter(|change| change.is_withdrawal)
            .map(|change| change.order);
        if self.vaults.0.values().any(|request| {
            Some(request.version.0) == withdrawn && request.state == RequestState::Disclosed
        }) {
            self.count("withdrawal of released records");
        }

        let is_waited_for = |(id, _): (Digest, &Case)| {
            self.cases
                .later_mail(id, usize::MAX)
                .into_iter()
                .chain(self.cases.unread_messages(id))
                .any(|(mail, _)| mail == letter.id)
        };

        if letter.is_delay_report && self.cases.iter().any(is_waited_for) {
            return Err(Fault::Other(
                "a delay report holds an order back".to_owned(),
            ));
        }

        self.letters.insert(letter.id, letter);
        Ok(())
    }

    /// Returns what the desk learns from an e-mail without a clerk.
    fn read(&self, letter: &Letter) -> Case {
        let quoted = letter
            .thread
            .and_then(|order| self.courts.orders[order].case);
        let incoming = Incoming {
            case_numbers: Vec::from_iter(quoted.map(|id| id.short())),
            ..Incoming::default()
        };
        let cases = self.cases.find_cases(&incoming, None);

        let court = (!letter.is_from_officer && !letter.is_delay_report).then_some(letter.court);
        let mailbox = match court {
            Some(_) => "office",
            None if letter.is_delay_report => "postmaster",
            None => "officer",
        };

        let mut case = mail(
            letter.id,
            &format!("{mailbox}@{}.example", letter.court),
            court,
            self.now,
        );
        let mail = &mut case.mail;
        mail.words = words(&letter.text);
        let mut named = Vec::new();
        if self.courts.without_dmarc == Some(letter.court) {
            mail.check = Some(SenderCheck::Unverified);
            mail.sender = None;
            mail.is_untrusted = true;
        } else {
            named = self
                .cases
                .find_by_reference(letter.id, &mail.authorities, &mail.words, &cases);
        }

        mail.is_aside |= !cases.is_empty();
        mail.reply_to = cases.first().copied();
        mail.other_cases
            .extend(cases.into_iter().skip(1).chain(named).map(CaseLink::unread));
        mail.is_report = letter.is_delay_report && mail.reply_to.is_some();
        mail.is_auto_reply = mail.is_report;

        case
    }

    /// Reviewers approve requests, and sometimes one is withdrawn or recalled although its order
    /// stands.
    fn review(&mut self) {
        let mut recalls = 0;
        for request in self.vaults.0.values_mut() {
            if request.state == RequestState::InReview && self.dice.one_in(2) {
                request.state = RequestState::Disclosed;
            } else if is_pending(&self.courts, request) && self.dice.one_in(120) {
                request.take_back();
                recalls += 1;
            }
        }
        *self.tally.entry("recall").or_default() += recalls;
    }

    /// Returns the cases for which the vaults have something to do.
    fn unfinished(&self) -> Vec<Digest> {
        self.cases.collect(|id, case| {
            (!case.plan.is_empty() || !case.mail.versions.to_stop.is_empty()).then_some(id)
        })
    }

    fn work_in_background(&mut self) -> Result<(), Halt> {
        for id in self.unfinished() {
            if self.dice.one_in(4) {
                self.change(id, Change::Tick)?;
            }
        }
        for key in self.cases.due().clone() {
            if self.vaults.0[&key.1].state.is_end() && self.dice.one_in(2) {
                let change = match self.logic {
                    Logic::SettledRecall => PartChange::Settled,
                    _ => PartChange::TakenBack,
                };
                self.happen(Event::Part(key, change))?;
            }
        }
        Ok(())
    }

    /// Hands the waiting answers to a mail server that is sometimes slow.
    fn send_mail(&mut self) -> Result<(), Halt> {
        let waiting = self
            .cases
            .dispatches()
            .filter(|(_, sent)| sent.is_waiting());
        for (id, sent) in Vec::from_iter(waiting.map(|(id, sent)| (id, sent.clone()))) {
            if sent.expires_at() <= self.now {
                self.change(id, Change::Delivered(sent.mail.id, Delivery::Failed))?;
            } else if !self.cases.is_held_back(id, &sent) && self.dice.one_in(2) {
                for ((place, request), _) in &sent.completes {
                    let (order, version) = self.vaults.0[request].version;
                    self.courts.check_wanted((order, version))?;
                    self.courts.orders[order].answers.insert((version, *place));
                }
                self.after_effect()?;
                self.change(id, Change::Delivered(sent.mail.id, Delivery::Sent))?;
            }
        }

        Ok(())
    }

    /// Clears each order of the e-mails that did not hold it back in an earlier release.
    fn clear_by_old_rule(&mut self) -> Result<(), Halt> {
        let mut clearances = Vec::new();
        for (id, case) in self.cases.iter() {
            let Some(order) = self.cases.standing_order(id) else {
                continue;
            };

            for (message, mail) in self.cases.later_mail(id, usize::MAX) {
                let note = ChangeNote {
                    closed_at: mail.done_at(),
                    ..ChangeNote::default()
                };
                let old = Comparison {
                    answer: if mail.is_unread() {
                        ChangeAnswer::Open
                    } else {
                        ChangeAnswer::Yes(note)
                    },
                    holds_later_orders: true,
                    ..Comparison::default()
                };

                let holds = if self.logic == Logic::VerifiedOnly {
                    mail.mail.check != Some(SenderCheck::Unverified)
                } else {
                    old.is_pending(mail, &order, case)
                        && (!case.is_entered_emergency() || old.names(mail, id, case))
                };
                clearances.extend(
                    order
                        .clearance
                        .filter(|_| !holds)
                        .map(|clearance| (message, clearance)),
                );
            }
        }

        clearances.into_iter().try_for_each(|(message, clearance)| {
            let mark = ChangeStatement::Mark {
                changed: Vec::new(),
                cleared: vec![clearance],
            };
            self.change(message, Change::Stated(mark, name("desk")))
        })
    }

    /// The desk reads the requests that are open, or whose reply is due.
    fn todo(&self) -> Vec<(Digest, CaseState)> {
        self.cases.collect(|id, case| {
            let shown = |key| {
                let is_due = self.cases.due().contains(&key);
                let request = &self.vaults.0[&key.1];
                (is_due || request.state.is_open()).then(|| request.standing(key.1, is_due))
            };
            let requests = Vec::from_iter(case.request_keys().into_iter().filter_map(shown));
            let seen = Seen {
                requests: &requests,
                ..Seen::default()
            };

            Some((
                id,
                phase(&self.cases, id, &seen, self.now).filter(CaseState::is_open)?,
            ))
        })
    }

    /// An order needs a row with its deadline. Until it is read, a task in the case of its thread
    /// is enough.
    fn check_listed(&self, todo: &[(Digest, CaseState)]) -> Result<(), Fault> {
        let is_listed = |case: Digest| {
            todo.iter().any(|(id, state)| {
                let mut tasks = state.tasks.iter();
                (*id == case && state.due.is_some())
                    || tasks
                        .any(|task| task.duty == Duty::ReadMessage && task.message == Some(case))
            })
        };

        let unanswered = self
            .courts
            .orders
            .iter()
            .filter(|order| order.is_unanswered());

        unanswered
            .filter_map(|order| order.case)
            .all(is_listed)
            .then_some(())
            .ok_or(Fault::Unlisted)
    }

    fn end(mut self) -> Result<Tally, Fault> {
        let standing = Vec::from_iter(
            self.courts
                .orders
                .iter()
                .filter(|order| !order.is_withdrawn()),
        );
        if !standing
            .iter()
            .all(|order| order.is_answered_in(order.newest))
        {
            return Err(Fault::Unanswered);
        }

        if self
            .vaults
            .0
            .values()
            .any(|request| is_pending(&self.courts, request))
        {
            return Err(Fault::StrayRequest);
        }

        self.tally.insert("order answered", standing.len());
        Ok(self.tally)
    }
}

/// Returns whether a request has neither ended nor reached its court.
fn is_pending(courts: &Courts, request: &Request) -> bool {
    let (order, version) = request.version;
    let has_left = request.state == RequestState::Delivered
        && courts.orders[order]
            .answers
            .contains(&(version, request.place));
    !request.state.is_end() && !has_left
}
