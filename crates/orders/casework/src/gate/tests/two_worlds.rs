//! Takes the same orders through worlds that differ only in their records. Each world runs the
//! planner itself. No order is ever cleared, so an authority must be able to get the same
//! statements in all.
//!
//! The vaults are a model here. The shard's own tests show that they treat the worlds alike.

use bailiwick_answer::impossibility::Certificate;
use bailiwick_api::hold::HoldView;
use bailiwick_client::holdings::Holdings;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_policy::Policy;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::origin::Origin;
use bailiwick_testkit::parties::name;
use bailiwick_types::Category;

use super::*;
use crate::entry::tests::POLICY;
use crate::holds::coverage::tests::hold;
use crate::holds::coverage::{HoldCoverage, Preserved, cover};
use crate::letter::Form;
use crate::plan::{Action, Demand, Lookups, Options, plan};
use crate::standing::tests::Dice;
use crate::standing::{Cause, MissingPart};

const MINIMAL: &str = include_str!("../../../../../../config/policies/minimal.toml");
/// Only DE allows holds, and US accepts no order.
const PLACES: [&str; 4] = ["DE", "FR", "IT", "US"];
/// The jurisdictions with records, in each world that has any.
const WORLDS: [&[&str]; 5] = [&["DE"], &["FR"], &["US"], &["FR", "IT"], &PLACES];
const SEEDS: u64 = 80;
/// Printing is slow, so only the first seeds compare the PDFs too.
const PRINTED_SEEDS: u64 = 3;
/// An order is entered, assessed and then decided.
const STEPS: usize = 3;

/// The way in which the product works. The last two are those of release 1.5.0.
#[derive(Clone, Copy, PartialEq)]
enum Product {
    Present,
    /// An order that has records is entered only where they are.
    WithoutLead,
    /// A hold without records ends at its entry.
    EndingEmptyHolds,
}

/// What becomes of one request, with or without records.
#[derive(Clone, Copy, PartialEq)]
enum Fate {
    RefusedByRule,
    Unanswered,
    Withdrawn,
    RefusedByPanel,
    RefusedAfterPanel,
    InReview,
    RefusedByReviewers,
    LapsedInReview,
    /// Only a request outside the lead has this one.
    NotYetEntered,
}

const UNCLEARED: [Fate; 8] = [
    Fate::RefusedByRule,
    Fate::Unanswered,
    Fate::Withdrawn,
    Fate::RefusedByPanel,
    Fate::RefusedAfterPanel,
    Fate::InReview,
    Fate::RefusedByReviewers,
    Fate::LapsedInReview,
];

/// Names the outlet. A new one does not compile until it is listed here and in [`OUTLETS`].
fn outlet(ask: &Ask<'_>) -> &'static str {
    match ask {
        Ask::Acknowledgement(_) => "acknowledgement",
        Ask::Plain(_, PlainBody::Questions(_)) => "questions",
        Ask::Plain(_, PlainBody::Interim { .. }) => "interim",
        Ask::Plain(_, PlainBody::Confirmation { .. }) => "confirmation",
        Ask::Letter(Content { form: None, .. }) => "letter",
        Ask::Letter(Content { form: Some(_), .. }) => "form",
        Ask::Letters(_) => "letters",
        Ask::Answer(_) => "answer",
        Ask::Outline(_) => "outline",
        Ask::Correction(..) => "correction",
    }
}

/// The number of names that [`outlet`] returns, without the correction. Only a cleared order gets
/// that.
const OUTLETS: usize = 9;

/// The name and the contents of each file that one outlet gives.
type Heard = BTreeSet<(&'static str, Vec<(String, Vec<u8>)>)>;

/// Everything that the worlds share.
struct Story {
    seed: u64,
    forum: Jurisdiction,
    language: Language,
    policies: Vec<Policy>,
    /// The fate of a request in the lead and in each jurisdiction, for an order and its repetition.
    fates: [(Fate, [Fate; 4]); 2],
    /// The reviewers' decision on a hold.
    decision: PreservationPhase,
}

impl Story {
    fn new(seed: u64) -> Self {
        let mut dice = Dice(seed);
        let forum = dice.pick(&["DE", "DE", "BE"]);
        let mut policies = vec![Policy::parse(POLICY).unwrap()];
        for place in &PLACES[1..] {
            let mut text = MINIMAL.replace("\"FR\"", &format!("\"{place}\""));
            if *place != "US" && dice.toss() {
                text = text
                    .replace("forums = [", &format!("forums = [\"{forum}\", "))
                    .replace("tribunal-paris", "amtsgericht-berlin");
            }
            policies.push(Policy::parse(&text).unwrap());
        }

        let any = [&UNCLEARED[..], &[Fate::NotYetEntered]].concat();
        let fates = [(); 2].map(|()| (dice.pick(&UNCLEARED), PLACES.map(|_| dice.pick(&any))));
        Self {
            seed,
            forum: code(forum),
            language: dice.pick(&Language::ALL),
            policies,
            fates,
            decision: dice.pick(&[PreservationPhase::Active, PreservationPhase::Rejected]),
        }
    }

    fn leads(&self) -> Leads<'_> {
        Leads::new(&self.policies, PLACES.map(code).into())
    }

    fn view(&self, place: Jurisdiction, round: usize, fate: Fate, step: usize) -> RequestView {
        let refusal = RefusalCode::PressOrExpression;
        let [incomplete, escalate] = [
            AssessedDisposition::Incomplete { rule: 8 },
            AssessedDisposition::Escalate { rule: 25 },
        ];

        let by_rule = AssessedDisposition::Refuse {
            rule: 12,
            code: refusal,
        };
        let (states, disposition) = match fate {
            Fate::RefusedByRule => ([Refused, Refused], by_rule),
            Fate::Unanswered => ([Incomplete, RequestState::Lapsed], incomplete),
            Fate::Withdrawn => ([Incomplete, Withdrawn], incomplete),
            Fate::RefusedByPanel => ([Escalated, Refused], escalate),
            Fate::RefusedAfterPanel => ([InReview, Refused], escalate),
            Fate::RefusedByReviewers => ([InReview, Refused], AssessedDisposition::Review),
            Fate::LapsedInReview => (
                [InReview, RequestState::Lapsed],
                AssessedDisposition::Review,
            ),
            Fate::InReview | Fate::NotYetEntered => ([InReview; 2], AssessedDisposition::Review),
        };

        let mut view = request(place, "ada", RequestState::Triage);
        view.id.0[0] = round as u8;
        view.logged_at = Timestamp(round as u64);
        view.request.forum = self.forum;
        if step > 0 {
            view.state = states[step - 1];
            view.refusal = (view.state == Refused).then_some(refusal);
            assess(&mut view, disposition);
        }

        match (fate, step) {
            (Fate::RefusedByPanel, 2) => vote(&mut view, Decision::Refuse(refusal)),
            (Fate::RefusedAfterPanel, 1..) => vote(&mut view, Decision::Approve),
            _ => {}
        }

        view
    }
}

struct World<'a> {
    story: &'a Story,
    records: Vec<Jurisdiction>,
    product: Product,
}

impl World<'_> {
    fn lookups(&self) -> Lookups {
        let mut holdings = Holdings::default();
        for place in PLACES.map(code) {
            let found = self.records.contains(&place).then_some(0);
            holdings.looked.insert(place, found.into_iter().collect());
        }
        Lookups {
            holdings: Some(holdings),
            ..Lookups::default()
        }
    }

    /// Plans and enters one order, and returns its facts after a step.
    fn enter(&self, round: usize, step: usize) -> Facts {
        let story = self.story;
        let authority = name("amtsgericht-berlin");
        let targets = ["ada".to_owned()];
        let origin = Origin {
            forum: story.forum,
            authority: Some(&authority),
            instrument: None,
        };
        let lead = story.leads().of(origin, &[]);

        let has_lead = self.product != Product::WithoutLead || self.records.is_empty();
        let options = Options {
            chosen: &[],
            home: lead.filter(|_| has_lead),
        };

        let demand = Demand::disclosure(story.forum, &targets);
        let plan = plan(&demand, &story.policies, &self.lookups(), options);
        let refusing = origin.refusing(&story.policies, false);
        let mut requests = Vec::new();

        let mut notes = notes();
        for place in plan.places(Action::Request) {
            let (of_lead, of_places) = story.fates[round];
            let position = PLACES.iter().position(|it| code(it) == place).unwrap();
            let fate = match of_places[position] {
                _ if Some(place) == lead => of_lead,
                Fate::NotYetEntered => {
                    notes.missing.push(MissingPart {
                        jurisdiction: place,
                        is_search: false,
                        cause: Cause::Announced,
                    });
                    continue;
                }
                _ if refusing.contains(&place) => Fate::RefusedByRule,
                fate => fate,
            };

            let mut view = story.view(place, round, fate, step);
            view.selection.count = u32::from(self.records.contains(&place));
            requests.push(view);
        }

        Facts {
            notes: Some(notes),
            has_order_text: true,
            ..Facts::new(&targets, requests, &story.leads(), Timestamp(0))
        }
    }

    /// Plans an order to preserve the account, and returns its holds after a step.
    fn holds(&self, step: usize) -> Vec<HoldView> {
        let demand = Demand::preservation(&["ada".to_owned()]);
        let options = Options {
            chosen: &PLACES.map(code),
            home: None,
        };
        let plan = plan(&demand, &self.story.policies, &self.lookups(), options);

        let place = |place: Jurisdiction| {
            let ends = self.product == Product::EndingEmptyHolds && !self.records.contains(&place);
            let mut hold = hold(match step {
                _ if ends => PreservationPhase::NotAvailable,
                0 => PreservationPhase::Received,
                _ => self.story.decision,
            });

            let view = request(place, "ada", Refused);
            hold.order.jurisdiction = place;
            hold.order.scope = view.request.scope;
            hold.origin = HoldOrigin::Authority(Box::new(view.case.unwrap().ticket));
            hold
        };

        plan.steps
            .iter()
            .map(|step| place(step.jurisdiction))
            .collect()
    }

    /// Asks the gate for every outlet about every request, and returns all that it writes.
    fn hear(&self, facts: &Facts, holds: &[HoldView], is_printed: bool) -> Heard {
        let language = self.story.language;
        let now = Timestamp(0);
        let order = order("ada");
        let coverage = Coverage::default();
        let holds_in = |place: Jurisdiction| {
            let mut holds = holds.to_vec();
            holds.retain(|hold| hold.order.jurisdiction == place);
            holds
        };

        let ada = [holds[0].order.scope[0].subject];
        let state = |place| (place, cover(&holds_in(place), &ada, &[Category::Ip], now));
        let held = HoldCoverage {
            subjects: vec![PLACES.map(code).map(state).into()],
        };

        let outline = outline_of(facts, language);
        let plain = PlainHeading {
            sender: &[],
            signatory: &[],
            addressee: "Amtsgericht",
            reference: Some("2026/4711"),
            case: "01010101",
            written_at: now,
            language,
        };

        let acknowledgement = Acknowledgement {
            received_at: now,
            number: Some("01010101"),
            is_authenticated: true,
            language,
        };

        let interim = PlainBody::Interim {
            has_hold: !holds.is_empty(),
            needs_search: false,
        };
        let confirmation = PlainBody::Confirmation {
            subjects: &order.targets,
            kinds: &[Category::Ip],
            coverage: &held,
        };

        let letterhead = heading();
        let mut asks = vec![
            Ask::Acknowledgement(acknowledgement),
            Ask::Plain(plain, PlainBody::Questions(vec!["Which offence?"])),
            Ask::Plain(plain, interim),
            Ask::Plain(plain, confirmation),
            Ask::Outline(&outline),
        ];
        asks.extend(is_printed.then_some(Ask::Answer(&outline)));

        let mut all = Vec::new();
        for named in &facts.requests {
            if facts.unrelated.contains(&named.id) {
                continue;
            }

            asks.push(Ask::Correction(&letterhead, language, named));
            let own = Reply::about(named, language);
            all.extend(own.map(|reply| content(&order, named, &coverage, reply, language)));

            // A clerk can also ask the gate without the lead's substitute, or give a reason of her
            // own.
            for view in [Some(named), facts.substitute(named)].into_iter().flatten() {
                let stated = [RefusalCode::Overbroad, RefusalCode::DataNotHeld].map(|code| Reply {
                    code,
                    questions: Vec::new(),
                });
                let form = Form {
                    certificate: Certificate::Production,
                    is_preserved: false,
                    holds: Preserved::of(&view.request, &holds_in(view.request.jurisdiction), now),
                };

                for reply in stated.into_iter().chain(Reply::about(view, language)) {
                    for form in [None, Some(form)] {
                        let letter = content(&order, view, &coverage, reply.clone(), language);
                        asks.push(Ask::Letter(Content { form, ..letter }));
                    }
                }
            }
        }

        asks.push(Ask::Letters(all));
        let mut heard = Heard::new();
        for ask in asks {
            let outlet = outlet(&ask);
            let is_outline = matches!(ask, Ask::Outline(_));
            let Ok(statement) = say(facts, ask) else {
                continue;
            };

            let mut files = statement.into_files();

            // The recipient prints only the parts that the outline mentions.
            if is_outline {
                let read: Outline = serde_json::from_slice(&files[0].1).unwrap();
                files[0].1 = serde_json::to_vec(&read.mentioned()).unwrap();
            }

            heard.insert((outlet, files));
        }

        heard
    }

    /// Returns what the authority can get after each step of an order, and of its repetition.
    fn play(&self) -> Vec<Heard> {
        let mut steps = Vec::new();
        for round in 0..2 {
            for step in 0..STEPS {
                let mut facts = self.enter(round, step);
                if round == 1 {
                    let earlier = self.enter(0, STEPS - 1).requests;
                    facts.unrelated = earlier.iter().map(|view| view.id).collect();
                    facts.requests = [earlier, facts.requests].concat();
                }
                let is_printed = self.story.seed < PRINTED_SEEDS && round == 0 && step > 0;
                steps.push(self.hear(&facts, &self.holds(step), is_printed));
            }
        }
        steps
    }
}

fn play(story: &Story, records: &[&str], product: Product) -> Vec<Heard> {
    let records = records.iter().copied().map(code).collect();
    let world = World {
        story,
        records,
        product,
    };
    world.play()
}

/// Returns the outlets whose statements differ between two worlds.
fn leaks(with: &[Heard], without: &[Heard]) -> BTreeSet<&'static str> {
    with.iter()
        .zip(without)
        .flat_map(|(with, without)| with.symmetric_difference(without))
        .map(|(outlet, _)| *outlet)
        .collect()
}

#[test]
fn an_authority_hears_the_same_wherever_the_records_are() {
    let mut outlets = BTreeSet::new();
    for seed in 0..SEEDS {
        let story = Story::new(seed);
        let without = play(&story, &[], Product::Present);
        outlets.extend(without.iter().flatten().map(|(outlet, _)| *outlet));
        for records in WORLDS {
            let leaks = leaks(&play(&story, records, Product::Present), &without);
            assert!(
                leaks.is_empty(),
                "seed {seed}, records in {records:?}: {leaks:?}"
            );
        }
    }
    assert_eq!(outlets.len(), OUTLETS, "{outlets:?}");
}

#[test]
fn the_worlds_differ_without_a_lead_and_with_holds_that_end() {
    for (product, records, expected) in [
        (
            Product::WithoutLead,
            "US",
            &["form", "letter", "letters", "outline"][..],
        ),
        (Product::EndingEmptyHolds, "DE", &["confirmation"]),
    ] {
        let mut found = BTreeSet::new();
        for story in (PRINTED_SEEDS..20).map(Story::new) {
            found.extend(leaks(
                &play(&story, &[records], product),
                &play(&story, &[], product),
            ));
        }

        assert!(
            expected.iter().all(|outlet| found.contains(outlet)),
            "{found:?}"
        );
    }
}
