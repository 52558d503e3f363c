//! Invents orders. Each becomes steps that the shard takes at given times, and facts in the model
//! that say what a report should make of them.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment};
use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::retraction::RetractionAction;
use bailiwick_envelope::search::TOKEN_BYTES;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{SigningKey, sha256};
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_policy::vocabulary::CaseType;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_shard::{CONTENT_BYTES, CommandBody, Entry, OrderWithFiles, Outcome};
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Category, Digest, Minute, RequestId, Role, Timestamp};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::Run;
use super::model::{Fact, Model, STATES, YearlyOrder};
use crate::notices::send_note;
use crate::orders::{ticket, validated};
use crate::world::{DAY, World, edge_key, identity, name, slot, subject};
use crate::{holds, retractions};

const MINUTE: Duration = Duration::from_mins(1);
const HOUR: Duration = Duration::from_hours(1);
const SECOND: Duration = Duration::from_secs(1);
/// The number of orders in two busy days, and of the users whom they are about.
const ORDERS: usize = 45;
const USERS: u8 = 14;
/// A subject without records, and the stand-in for a searched address.
const NOBODY: u8 = 200;

type Step = Box<dyn FnOnce(&mut Run)>;

pub struct Script {
    rng: StdRng,
    steps: Vec<(Timestamp, Step)>,
    model: Model,
    /// The number of requests so far, from which each new one gets its own number.
    requests: usize,
    /// The first of the current users, and the minute of their records.
    first_user: u8,
    stored: Minute,
}

/// An order, and the point that its story has reached.
#[derive(Clone)]
struct Case {
    ticket: OrderTicket,
    is_signed: bool,
    /// Whether the ticket has no signature, so that the order needs a call-back.
    is_transcribed: bool,
    reference: String,
    category: &'static str,
    is_search: bool,
    /// Whether the order has several requests, each with a fate of its own.
    has_parts: bool,
    subjects: Vec<u8>,
    generation: u32,
    window_minutes: u32,
    case_type: Option<CaseType>,
    /// The id and the time of the arrival, if the order came through a desk's inbox.
    arrival: Option<(Digest, Timestamp)>,
    acknowledged_at: Option<Timestamp>,
    due: Timestamp,
    now: Timestamp,
    /// The number of the current request, and the time of its entry.
    request: usize,
    entered_at: Timestamp,
    /// The entry from which the quarterly report measures times.
    received_at: Timestamp,
    /// The time at which the quarterly report counts a search's facts, which is not when they
    /// happen.
    counted_at: Option<Timestamp>,
    is_authenticated: bool,
    /// The times of all messages that clerks sent, and of each answer with records, if it was sent.
    messages: Vec<Timestamp>,
    answers: Vec<Option<Timestamp>>,
}

impl Case {
    fn is_emergency(&self) -> bool {
        self.ticket.priority == TicketPriority::Emergency
    }

    fn kinds(&self) -> Vec<Category> {
        match self.category {
            "subscriber" => vec![Category::Phone],
            "identification" => vec![Category::Ip],
            _ => Category::ALL.to_vec(),
        }
    }
}

/// Every user has one phone number, and one to three IP addresses.
fn records_of(user: u8, kind: Category) -> usize {
    if kind == Category::Phone {
        1
    } else {
        1 + usize::from(user % 3)
    }
}

/// Returns the pseudonym keys. Phone numbers are stored under the first, and addresses under the
/// second.
fn keys() -> PseudonymKey {
    PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(0))
}

/// Stores the users' records, and one address that a search can examine.
fn store_records(world: &mut World, first_user: u8) {
    world.certificate();
    let minute = world.now.minute();
    let record = |world: &mut World, user: u8, category: Category| SealedRecord {
        category,
        subject: keys().pseudonym_under(1 + u16::from(category == Category::Ip), subject(user)),
        ciphertext: vec![user; SealedRecord::ciphertext_length(category)],
        ..world.record(user, minute)
    };

    let mut records = Vec::new();
    for user in first_user..first_user + USERS {
        for kind in Category::ALL {
            records.extend((0..records_of(user, kind)).map(|_| record(world, user, kind)));
        }
    }

    let mut session = world.open("edge-1", first_user);
    world.append(&mut session, records);
    let mut searchable = record(world, NOBODY - 1, Category::Ip);
    searchable.ciphertext.extend([8; TOKEN_BYTES]);

    let block = world
        .open("edge-1", first_user + 1)
        .block(world.now, vec![searchable]);
    let body = CommandBody::AppendSearchable {
        block: block.to_wire().into(),
        contents: vec![1; CONTENT_BYTES].into(),
    };
    let outcome = world.by("edge-1", body);
    assert_matches!(outcome, Outcome::BlockStored(_));
}

/// Enters a case's current request, and takes the facts that a desk would have about it.
fn submit(run: &mut Run, case: &Case, stored: Minute) {
    let world = &mut run.world;
    let line = |user: &u8| ScopeLine {
        subject: subject(*user),
        categories: case.kinds(),
        from: Minute(stored.0 - 5),
        to: Minute(stored.0 - 5 + case.window_minutes),
    };

    let mut request = world.request(1, 1);
    request.forum = case.ticket.forum;
    request.scope = case.subjects.iter().map(line).collect();
    request.reference.clone_from(&case.reference);
    request.generation = case.generation;
    request.salt = sha256(&case.request.to_be_bytes()).0;
    request.purpose = match case.category {
        _ if case.is_search => Purpose::Search,
        "traffic" => Purpose::History,
        _ => Purpose::Identify,
    };

    if !case.is_search {
        keys().cover(&mut request.scope, &mut request.salt);
    }

    let aliases = keys().aliases_in(&request.scope);
    let mut signed = case
        .ticket
        .clone()
        .sign(&SigningKey::from_bytes(&[77; 32]), world.now);
    if case.is_transcribed {
        signed.signature = None;
    }

    let order = world.order_of(request, case.is_signed.then_some(signed));
    let files = Vec::new();
    let body = if case.is_search {
        CommandBody::EnterSearch(Box::new(OrderWithFiles { order, files }))
    } else {
        CommandBody::Enter(Entry::Order(Box::new(order)))
    };

    let id = match world.by("intake-1", body) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    };

    if !case.is_search && world.view(id).state.is_open() {
        // Intake cannot name a user outside the scope, or speak for another service.
        let stranger = aliases.keys().map(|alias| (*alias, subject(0))).collect();
        for (by, aliases, is_accepted) in [
            ("intake-1", stranger, false),
            ("intake-2", aliases.clone(), false),
            ("intake-1", aliases, true),
        ] {
            let outcome = send_note(world, by, id, &IntakeNote::Aliases(aliases));
            assert_eq!(outcome == Outcome::Accepted, is_accepted, "{outcome:?}");
        }
    }

    let mut facts = RequestFacts::new(&world.view(id), world.now);
    facts.case_type = case.case_type.map(|case_type| case_type.to_string());
    facts.order_ids.extend(case.arrival.map(|(id, _)| id));
    facts.arrived_at = case.arrival.map(|(_, at)| at);
    facts.acknowledged_at = case.acknowledged_at;
    run.requests.insert(case.request, (id, facts));
}

impl Script {
    pub fn new(seed: u64) -> Self {
        Self {
            rng: StdRng::seed_from_u64(seed),
            steps: Vec::new(),
            model: Model::default(),
            requests: 0,
            first_user: 0,
            stored: Minute(0),
        }
    }

    /// Returns the steps in the order of their times, and the model.
    pub(super) fn finish(mut self) -> (Vec<(Timestamp, Step)>, Model) {
        self.steps.sort_by_key(|(at, _)| *at);
        (self.steps, self.model)
    }

    /// Adds holds and orders from 20 hours before `middle` until 12 hours after it. One order is
    /// entered in the last second before `middle`, and one exactly then.
    pub fn add_busy_days(&mut self, middle: Timestamp) {
        let start = middle.minus(HOUR * 20);
        self.first_user += 20;
        self.stored = start.minute();

        let first_user = self.first_user;
        self.at(start, move |run| store_records(&mut run.world, first_user));
        for order in 0..ORDERS {
            let entered_at = match order {
                0 => middle.minus(SECOND),
                1 => middle,
                _ => start.plus(self.minutes(32 * 60)),
            };
            self.add_order(entered_at);
        }

        for hold in 0..3 {
            let placed_at = start.plus(self.minutes(32 * 60));
            self.add_hold(placed_at, hold);
        }

        for agreed in 0..4 {
            self.add_retraction(middle.minus(HOUR * (1 + agreed)), agreed);
        }
    }

    /// Adds a retraction that covers no record. Of the three `steps`, two put it into effect, and
    /// the last undoes it.
    fn add_retraction(&mut self, entered_at: Timestamp, steps: u32) {
        let retraction = retractions::since(entered_at, entered_at);
        let entered = retraction.clone();
        self.at(entered_at, move |run| {
            retractions::enter(&mut run.world, &entered)
        });

        let story = [
            (1, RetractionAction::Agree, &Role::ALL[..1], vec![]),
            (
                3,
                RetractionAction::Agree,
                &Role::ALL[1..],
                vec![Fact::Event("approved"), Fact::TimeToDecide(3 * 3600)],
            ),
            (
                50,
                RetractionAction::Undo,
                &Role::ALL[..],
                vec![Fact::Event("recalled")],
            ),
        ];

        for (hours, action, roles, facts) in story.into_iter().take(steps as usize) {
            let at = entered_at.plus(HOUR * hours);
            let retraction = retraction.clone();
            let roles = roles.to_vec();
            self.at(at, move |run| {
                retractions::act(&mut run.world, &retraction, action, &roles)
            });

            let facts = facts
                .into_iter()
                .map(|fact| (at, "FR retraction  ".to_owned(), fact));
            self.model.facts.extend(facts);
        }
    }

    fn minutes(&mut self, most: u32) -> Duration {
        MINUTE * self.rng.random_range(1..=most)
    }

    fn one_in(&mut self, cases: u32) -> bool {
        self.rng.random_range(0..cases) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.random_range(0..choices.len())]
    }

    fn at(&mut self, at: Timestamp, step: impl FnOnce(&mut Run) + 'static) {
        self.steps.push((at, Box::new(step)));
    }

    /// Lets up to `minutes` pass, and then takes a step with the case's current request.
    fn then(
        &mut self,
        case: &mut Case,
        minutes: u32,
        step: impl FnOnce(&mut World, RequestId) + 'static,
    ) {
        case.now = case.now.plus(self.minutes(minutes));
        let number = case.request;
        self.at(case.now, move |run| {
            step(&mut run.world, run.requests[&number].0);
            run.refresh(number);
        });
    }

    /// Stops the case's current request within `minutes`. An ending would stop the order's other
    /// parts too, so a single part is only recalled.
    fn stop(&mut self, case: &mut Case, minutes: u32, ending: Stated) {
        let has_parts = case.has_parts;
        self.then(case, minutes, move |world, request| {
            if has_parts {
                let reason = "entered by mistake".to_owned();
                let outcome = world.by("intake-1", CommandBody::RecallRequest { request, reason });
                assert_matches!(outcome, Outcome::StateChanged { .. });
            } else {
                world.stated(request, "intake-2", ending);
            }
        });
    }

    fn note(&mut self, case: &Case, fact: Fact) {
        let OrderTicket {
            forum,
            instrument,
            priority,
            ..
        } = &case.ticket;
        let class = if case.is_signed {
            format!(
                "{forum} {instrument} {} {}",
                case.category,
                priority.as_str()
            )
        } else {
            format!("{forum}  {} ", case.category)
        };

        self.model
            .facts
            .push((case.counted_at.unwrap_or(case.now), class, fact));
    }

    fn count(&mut self, case: &Case, column: &'static str) {
        self.note(case, Fact::Event(column));
    }

    /// A hold is never agreed to, is released, or expires.
    fn add_hold(&mut self, placed_at: Timestamp, kind: u8) {
        let mut order = holds::order(&World::blank(), self.first_user, self.first_user + kind);
        order.scope[0].from = self.stored;
        order.scope[0].to = Minute(self.stored.0 + 1);
        order.placed_at = placed_at;
        order.expires_at = placed_at.plus(DAY * 60);

        let id = order.id();
        let until = order.expires_at;
        let mut facts = vec![(placed_at, Fact::Event("preservation_received"))];
        self.at(placed_at, move |run| {
            drop(holds::place(&mut run.world, &order))
        });

        if kind > 0 {
            let agreed_at = placed_at.plus(self.minutes(300));
            self.at(agreed_at, move |run| {
                drop(holds::agree(&mut run.world, id, HoldAction::Place, until))
            });

            let ended_at = if kind == 1 {
                agreed_at.plus(self.minutes(30 * 1440))
            } else {
                until
            };

            self.at(ended_at, move |run| {
                match kind {
                    1 => holds::agree(&mut run.world, id, HoldAction::Release, until),
                    _ => run.world.by("vault-1", CommandBody::Settle),
                };
            });
            facts.push((agreed_at, Fact::Open("preservation_active_end", 1)));
            facts.push((ended_at, Fact::Open("preservation_active_end", -1)));
        }

        let facts = facts
            .into_iter()
            .map(|(at, fact)| (at, "FR moderation  ".to_owned(), fact));
        self.model.facts.extend(facts);
    }

    fn add_order(&mut self, entered_at: Timestamp) {
        let mut case = self.invent(entered_at);
        let first = case.clone();
        match self.rng.random_range(0..20) {
            0 => self.search_for_nobody(&mut case),
            1 | 2 => {
                case.has_parts = true;
                self.search_and_answer(&mut case);
            }
            3 | 4 => self.correct(&mut case),
            5 => self.wait_for_signature(&mut case),
            // The order is also entered for other users, as if their records were kept elsewhere.
            6 | 7 => {
                case.has_parts = true;
                self.handle(&mut case);
                case.now = entered_at.plus(self.minutes(60));
                case.subjects = vec![self.first_user];
                self.handle(&mut case);
            }
            // A case can have several orders.
            8..=11 => {
                case.reference = "one order for each suspect".to_owned();
                self.handle(&mut case);
            }
            12 | 13 => self.refuse_unproven(&mut case),
            // The order's lead has no records, and a further part has some.
            14 | 15 => {
                let subjects = std::mem::replace(&mut case.subjects, vec![NOBODY]);
                self.receive(&mut case);
                self.assess(&mut case, Says::Review);
                self.deny(&mut case);
                (case.now, case.subjects) = (entered_at.plus(MINUTE), subjects);
                self.handle(&mut case);
            }
            _ => self.handle(&mut case),
        }

        let arrived_at = first.arrival.map(|(_, at)| at);
        let since_arrival = |at: Timestamp| Some(at.seconds() - arrived_at?.seconds());
        let automatic = first
            .acknowledged_at
            .and_then(since_arrival)
            .map(|seconds| if seconds > 3600 { seconds } else { 0 });

        let by_clerks = case.messages.iter().filter_map(|at| since_arrival(*at));
        let is_answered = !case.answers.contains(&None);
        let last_answer = case.answers.iter().flatten().max().filter(|_| is_answered);
        let state = STATES
            .iter()
            .find(|(code, ..)| *code == first.ticket.forum.as_str());
        self.model.orders.push(YearlyOrder {
            scope: state
                .unwrap()
                .2
                .filter(|_| first.ticket.instrument.as_str() != "drill"),
            received_at: arrived_at.unwrap_or(entered_at),
            case_type: case.case_type,
            seconds_to_inform: by_clerks.chain(automatic).min(),
            seconds_to_answer: last_answer.and_then(|at| since_arrival(*at)),
        });
    }

    fn invent(&mut self, entered_at: Timestamp) -> Case {
        let number = self.model.orders.len();
        let mut ticket = ticket(TicketPriority::Routine);
        ticket.order = sha256(format!("order {number}").as_bytes());

        let mut category = "traffic";

        // Many orders are alike, so that their row has enough disclosures to show users and
        // records.
        if !self.one_in(3) {
            ticket.forum = self.pick(&STATES).0.parse().unwrap();
            ticket.instrument =
                name(self.pick(&["requisition", "warrant", "warrant", "warrant", "drill"]));
            ticket.priority = self.pick(&[TicketPriority::Routine, TicketPriority::Emergency]);
            category = self.pick(&["subscriber", "identification", "traffic"]);
        }

        // An order comes through the inbox, from a program, or from the command line.
        let way = self.pick(&["inbox", "inbox", "inbox", "program", "command"]);

        // The odd seconds keep every deadline apart from the other times, which are whole minutes.
        let wait = self.pick(&[60, 60, 600]);
        let arrived_at = entered_at.minus(self.minutes(wait) + SECOND * 30);
        let arrival =
            (way == "inbox").then(|| (sha256(format!("arrival {number}").as_bytes()), arrived_at));

        let delay = self.pick(&[
            None,
            None,
            None,
            Some(MINUTE),
            Some(HOUR),
            Some(HOUR + SECOND),
            Some(HOUR * 9),
        ]);

        let user = self.first_user + self.rng.random_range(0..USERS - 1);
        Case {
            ticket,
            is_signed: true,
            is_transcribed: false,
            reference: format!("case {number}"),
            category,
            is_search: false,
            has_parts: false,
            subjects: [vec![user], vec![user, user + 1], vec![user, NOBODY]][number % 3].clone(),
            generation: 1,
            window_minutes: 30,
            case_type: (way != "command").then(|| self.pick(CaseType::ALL)),
            arrival,
            acknowledged_at: arrival.and(delay).map(|delay| arrived_at.plus(delay)),
            due: arrived_at.plus(HOUR * 8),
            now: entered_at,
            request: 0,
            entered_at,
            received_at: entered_at,
            counted_at: None,
            is_authenticated: false,
            messages: Vec::new(),
            answers: Vec::new(),
        }
    }

    fn enter(&mut self, case: &mut Case) {
        self.requests += 1;
        case.request = self.requests;
        case.entered_at = case.now;
        let entered = case.clone();
        let stored = self.stored;
        self.at(case.now, move |run| submit(run, &entered, stored));
    }

    /// Enters a request that the quarterly report counts as a new one.
    fn receive(&mut self, case: &mut Case) {
        self.enter(case);
        case.received_at = case.now;
        case.is_authenticated = false;
        self.count(case, "received");
        self.note(case, Fact::Open("pending_end", 1));
    }

    fn assess(&mut self, case: &mut Case, says: Says) {
        self.assess_by(case, &Role::ALL, says);
    }

    /// Has two approvers of these committees say the same, with the time that is left until the
    /// deadline.
    fn assess_by(&mut self, case: &mut Case, roles: &'static [Role], says: Says) {
        let left = case.due.seconds().wrapping_sub(case.entered_at.seconds()) as u32;
        self.then(case, 60, move |world, id| {
            for (role, number) in roles
                .iter()
                .copied()
                .flat_map(|role| [(role, 1), (role, 2)])
            {
                let mut unsigned = world.assessment(id, role, number, says);
                unsigned.terms.decide_within_s = left;
                let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
                let turn = world.turn(id);
                let outcome = world.by("member", CommandBody::Assess { assessment, turn });
                assert_matches!(outcome, Outcome::StateChanged { .. });
            }
        });

        let is_genuine = roles == Role::ALL
            && !case.is_transcribed
            && !matches!(
                says,
                Says::Refuse {
                    code: RefusalCode::Authenticity,
                    ..
                } | Says::Refuse { rule: ..=7, .. }
                    | Says::Incomplete { rule: ..=7 }
            );

        if is_genuine && !std::mem::replace(&mut case.is_authenticated, true) {
            self.count(case, "authenticated");
            self.note(
                case,
                Fact::TimeToAuthenticate(case.now.since(case.received_at).as_secs()),
            );
        }
    }

    /// Notes an approval, a refusal, a denial or a lapse.
    fn check_deadline(&mut self, case: &Case) {
        if case.now > case.due {
            self.count(case, "deadline_missed");
        }
    }

    fn note_decision(&mut self, case: &Case) {
        self.check_deadline(case);
        self.note(
            case,
            Fact::TimeToDecide(case.now.since(case.received_at).as_secs()),
        );
    }

    fn end(&mut self, case: &Case, column: &'static str) {
        self.count(case, column);
        self.note(case, Fact::Open("pending_end", -1));
    }

    /// Has a clerk send the current request's answer or refusal, unless the clerk forgets it.
    fn reply(&mut self, case: &mut Case) -> Option<Timestamp> {
        if self.one_in(8) {
            return None;
        }
        let number = case.request;
        let at = case.now.plus(self.minutes(1440));
        self.at(at, move |run| {
            run.requests.get_mut(&number).unwrap().1.replied_at = Some(at)
        });
        case.messages.push(at);
        Some(at)
    }

    /// Takes a new request to one of the ends that it can have.
    fn handle(&mut self, case: &mut Case) {
        let fate = self.rng.random_range(0..18);

        // A request without records can be refused or left incomplete too.
        if fate < 2 || (matches!(fate, 2..=4 | 9) && self.one_in(3)) {
            case.subjects = vec![NOBODY];
        }

        self.receive(case);
        match fate {
            0 => {
                self.assess(case, Says::Review);
                self.deny(case);
            }
            1 => {
                self.assess(case, Says::Escalate { rule: 12 });
                self.count(case, "escalated");
                self.then(case, 60, |world, id| {
                    world.panel(id, 1, Decision::Approve);
                    world.panel(id, 2, Decision::Approve);
                });
                if !case.ticket.is_of_authority() {
                    self.assess(case, Says::Review);
                    self.then(case, 400, |world, id| world.approve(id));
                }
                self.deny(case);
            }
            2..=4 => {
                let (rule, code) = [
                    (2, RefusalCode::Authenticity),
                    (10, RefusalCode::PoliticalOffence),
                    (18, RefusalCode::NotReachableUseMla),
                ][fate - 2];

                // The approvers were down, perhaps until after the deadline.
                case.now = case.now.plus(self.minutes(600));
                self.assess(case, Says::Refuse { rule, code });
                self.refuse(case, code);
            }
            5 | 6 => self.escalate(case),
            7 => {
                self.assess(case, Says::Review);
                self.stop(case, 600, Stated::Withdrawn);
                self.end(case, "withdrawn");
            }
            // The reviewers never decide, so an emergency lacks its validation, or the request
            // expires.
            8 => {
                self.assess(case, Says::Review);
                case.now = case
                    .entered_at
                    .plus(if case.is_emergency() { HOUR * 12 } else { DAY });
                self.check_deadline(case);
                self.end(case, "lapsed");
            }
            // The authority, or the provider's own staff, never supplies what is missing.
            9 => {
                let rule = self.pick(&[2, 9, 9]);
                self.assess(case, Says::Incomplete { rule });
                if rule == 9 {
                    self.count(case, "returned_incomplete");
                }

                case.now = case.now.plus(HOUR * 2);
                self.check_deadline(case);
                self.end(case, "lapsed");
            }
            _ => {
                self.assess(case, Says::Review);
                self.answer(case);
            }
        }
    }

    /// Approvers refuse an order under a later rule, although it has not been found genuine.
    fn refuse_unproven(&mut self, case: &mut Case) {
        let cause = self.pick(&["no call-back", "denied", "one committee"]);
        case.is_transcribed = cause == "no call-back";
        self.receive(case);

        let (rule, code) = match cause {
            "denied" => (21, RefusalCode::Authenticity),
            _ => (10, RefusalCode::PoliticalOffence),
        };

        let roles = if cause == "one committee" {
            &[Role::Workflow][..]
        } else {
            &Role::ALL
        };
        self.assess_by(case, roles, Says::Refuse { rule, code });

        // An order counts as overdue at its entry once the other committee has read it too.
        if roles != Role::ALL && case.entered_at > case.due {
            let mut read = case.clone();
            self.assess_by(
                &mut read,
                &[Role::LegalReview],
                Says::Incomplete { rule: 2 },
            );
            self.check_deadline(&read);
            case.due = Timestamp(u64::MAX);
        }

        self.refuse(case, code);
    }

    /// The reviewers and the approvers clear a denial, which is not counted as an approval. A
    /// drill has ended by now.
    fn deny(&mut self, case: &mut Case) {
        if case.ticket.is_of_authority() {
            self.then(case, 400, |world, id| world.approve(id));
            self.then(case, 30, |world, id| world.disclose(id));
        }
        self.check_deadline(case);
        self.end(case, "no_data");
        self.reply(case);
    }

    fn refuse(&mut self, case: &mut Case, code: RefusalCode) {
        self.note_decision(case);
        self.note(case, Fact::Refusal(code.as_str()));
        self.note(case, Fact::Open("pending_end", -1));
        self.reply(case);
    }

    /// A rule or a reviewer calls the rights panel, which refuses the request or lets it go on.
    fn escalate(&mut self, case: &mut Case) {
        let code = RefusalCode::PressOrExpression;
        let is_objection = self.one_in(3);
        if is_objection {
            self.assess(case, Says::Review);
            self.then(case, 60, move |world, id| {
                world.decide(id, Role::Workflow, 3, Decision::Refuse(code));
            });
        } else {
            self.assess(case, Says::Escalate { rule: 12 });
        }

        self.count(case, "escalated");
        let is_refused = is_objection || self.one_in(2);
        let decision = if is_refused {
            Decision::Refuse(code)
        } else {
            Decision::Approve
        };

        self.then(case, 60, move |world, id| {
            world.panel(id, 1, decision);
            world.panel(id, 2, decision);
        });

        if is_refused {
            self.count(case, "escalated_refused");
            self.refuse(case, code);
        } else {
            self.answer(case);
        }
    }

    /// The order goes back to the authority, whose correction may be narrower and of another type.
    fn correct(&mut self, case: &mut Case) {
        self.receive(case);
        self.assess(case, Says::Incomplete { rule: 9 });
        self.count(case, "returned_incomplete");

        let number = case.request;
        let at = case.now;
        self.at(at, move |run| {
            run.requests.get_mut(&number).unwrap().1.written_at = Some(at)
        });
        case.messages.push(at);
        case.now = case.now.plus(self.minutes(100));
        case.generation = 2;
        case.window_minutes = self.pick(&[20, 30]);
        case.case_type = case.case_type.and(Some(self.pick(CaseType::ALL)));
        self.arrive_again(case);
        self.enter(case);
        self.assess(case, Says::Review);
        self.answer(case);
    }

    /// The order is entered unsigned. That request lapses, and the signed order takes its place.
    fn wait_for_signature(&mut self, case: &mut Case) {
        let mut unsigned = case.clone();
        unsigned.is_signed = false;
        self.receive(&mut unsigned);
        unsigned.now = unsigned.now.plus(DAY);
        self.end(&unsigned, "lapsed");
        case.now = case.now.plus(self.minutes(200));
        self.arrive_again(case);
        self.handle(case);
    }

    /// A new version of the order arrives, which shares no id with the first.
    fn arrive_again(&mut self, case: &mut Case) {
        case.ticket.order = sha256(&case.ticket.order.0);
        case.arrival = case.arrival.map(|(id, _)| (sha256(&id.0), case.now));
        case.acknowledged_at = None;
    }

    /// Takes an order's search to its release, and returns it.
    fn search(&mut self, case: &Case, counted_at: Timestamp) -> Case {
        let mut search = case.clone();
        search.is_search = true;
        search.counted_at = Some(counted_at);
        self.receive(&mut search);
        self.assess(&mut search, Says::Review);
        self.then(&mut search, 60, |world, id| {
            world.approve(id);
            world.disclose(id);
        });
        search
    }

    /// The report counts the search in the quarter in which it expires.
    fn search_for_nobody(&mut self, case: &mut Case) {
        case.category = "identification";
        case.ticket.priority = TicketPriority::Routine;
        let search = self.search(case, case.now.plus(DAY).minus(SECOND));
        self.count(&search, "approved");
        self.note_decision(&search);
        self.end(&search, "no_data");
    }

    /// The report counts the search and its request as one, when that request is entered.
    fn search_and_answer(&mut self, case: &mut Case) {
        case.category = "identification";
        case.ticket.priority = TicketPriority::Routine;
        let followed_at = case.now.plus(HOUR * 3);
        self.search(case, followed_at);
        case.is_authenticated = true;
        case.now = followed_at;
        self.enter(case);
        self.assess(case, Says::Review);
        self.answer(case);
    }

    /// Takes a request from its review to its disclosure, and perhaps to a recall and a notice.
    fn answer(&mut self, case: &mut Case) {
        let is_narrowed = case.window_minutes < 30;
        self.then(case, 500, |world, id| world.approve(id));
        self.count(case, "approved");
        self.note_decision(case);
        if is_narrowed {
            self.count(case, "approved_narrowed");
        }

        self.then(case, 30, |world, id| world.disclose(id));
        self.end(
            case,
            if is_narrowed {
                "disclosed_partial"
            } else {
                "disclosed_full"
            },
        );

        let users: Vec<u8> = case
            .subjects
            .iter()
            .copied()
            .filter(|user| *user != NOBODY)
            .collect();

        let kinds = case.kinds();
        let records = users
            .iter()
            .flat_map(|user| kinds.iter().map(|kind| records_of(*user, *kind)));
        self.note(case, Fact::Disclosure(users.clone(), records.sum()));
        self.note(case, Fact::Open("gagged_end", 1));

        if !self.one_in(10) {
            self.then(case, 20, |world, request| {
                world.by("desk", CommandBody::RecordDelivery { request, count: 1 });
            });
            let sent_at = self.reply(case);
            case.answers.push(sent_at);
        }

        // The register has only a French judge. Other emergencies are recalled after twelve hours.
        let is_validated = case.is_emergency() && case.ticket.forum.as_str() == "FR";
        if is_validated {
            let validation = validated(case.ticket.order, &edge_key("judge"));
            self.then(case, 20, |world, id| {
                world.stated(id, "intake-2", validation);
            });
        }

        case.now = case.entered_at.plus(HOUR * 12);
        if case.is_emergency() && !is_validated {
            self.count(case, "recalled");
        } else if self.one_in(10) {
            self.stop(case, 1440, Stated::Annulled);
            self.count(case, "recalled");
        }

        if self.one_in(2) {
            self.then(case, 3 * 1440, |world, id| {
                world.stated(id, "intake-2", Stated::NoticeSettled);
            });
            self.count(case, "notices_sent");
            self.note(case, Fact::Open("gagged_end", -1));
        }
    }
}
