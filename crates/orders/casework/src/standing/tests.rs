//! Tests of what may be said about an order. The seeded ones compare the letters with the truth,
//! and with those of a second world that has other records.
#![allow(deprecated, reason = "these tests check the writers behind the gate")]
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use bailiwick_answer::impossibility::Certificate;
use bailiwick_answer::order::{Outcome, outcomes, print};
use bailiwick_answer::{Heading, Language, Reply};
use bailiwick_client::holdings::Holdings;
use bailiwick_envelope::approval::{
    Approval, ApprovalStatement, Decision, DecisionSignature, RefusalCode, RosterReference,
};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms};
use bailiwick_envelope::case::{CaseView, RequestView};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_testkit::parties::name;
use bailiwick_testkit::views::view_about;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{CertificateId, Digest, RequestId, RequestState, Role, Slot, Timestamp};

use super::*;
use crate::correspondence::OrderSaid;
use crate::correspondence::coverage::{Coverage, pseudonyms};
use crate::letter::Draft;
use crate::whole_order::{DoubtfulEvents, OrderRequest, WholeOrder};

const NOW: Timestamp = Timestamp(0);
const SEEDS: u64 = 3000;
/// Printing is slow, so only the first seeds compare the letters' bytes too.
const PRINTED_SEEDS: u64 = 30;

fn places() -> [Jurisdiction; 3] {
    ["DE", "FR", "US"].map(|code| code.parse().unwrap())
}

pub(crate) fn key() -> PseudonymKey {
    PseudonymKey::new(1, [1; 32])
}

/// A seeded source of choices.
pub(crate) struct Dice(pub(crate) u64);

impl Dice {
    pub(crate) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        choices[(self.0 >> 33) as usize % choices.len()]
    }

    pub(crate) fn toss(&mut self) -> bool {
        self.pick(&[false, true])
    }
}

/// Returns a typed order's request that has entered the checks, and whose call-back is confirmed.
pub(crate) fn request(place: Jurisdiction, target: &str, state: RequestState) -> RequestView {
    let mut view = view_about(&pseudonyms(&key(), target));
    view.id = RequestId([place.as_str().as_bytes()[0]; 32]);
    view.request.jurisdiction = place;
    view.request.not_after = Timestamp(u64::MAX);
    view.state = state;
    view.rosters = vec![RosterReference {
        certificate: CertificateId([1; 32]),
        roster: 0,
    }];

    let call = Stated::CalledBack {
        contact: Digest([1; 32]),
        confirmed: true,
    };
    view.case = Some(CaseView {
        ticket: OrderTicket {
            forum: view.request.forum,
            instrument: name("order"),
            authority: name("court"),
            officer: name("officer"),
            order: Digest([5; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        },
        terms: None,
        assessments: Vec::new(),
        statements: vec![CaseStatement::unsigned(
            view.id,
            call,
            name("colleague"),
            NOW,
        )],
        panel: Vec::new(),
        decide_by: None,
    });

    view
}

pub(crate) fn assess(view: &mut RequestView, disposition: AssessedDisposition) {
    let said = Role::ALL.map(|role| Assessment {
        request: view.id,
        role,
        slot: Slot::new(1).unwrap(),
        disposition,
        findings: Digest([0; 32]),
        terms: Default::default(),
        quorum: Default::default(),
        notice: Default::default(),
        at: NOW,
        signature: Signature([0; 64]),
    });
    view.case.as_mut().unwrap().assessments = said.into();
}

pub(crate) fn order(target: &str) -> OrderSaid {
    OrderSaid {
        targets: vec![target.to_owned()],
        ..OrderSaid::default()
    }
}

pub(crate) fn heading() -> Heading {
    Heading {
        sender: Vec::new(),
        signatory: Vec::new(),
        authority: "Amtsgericht".to_owned(),
        reference: "2026/4711".to_owned(),
        case: "01010101".to_owned(),
        received_at: NOW,
        written_at: NOW,
    }
}

/// Returns an order's standing, and the outline of its answer.
fn answer(order: &OrderSaid, views: &[RequestView], known: &Whereabouts) -> (Standing, Outline) {
    let key = key();
    let requests: Vec<OrderRequest<'_>> = views
        .iter()
        .cloned()
        .map(|view| OrderRequest {
            view,
            key: &key,
            gaps: Vec::new(),
            is_closed: false,
            may_lack_records: false,
            losses: Vec::new(),
            events: DoubtfulEvents::default(),
            is_unread: false,
        })
        .collect();

    let whole = WholeOrder {
        heading: heading(),
        language: Language::English,
        order,
        requests: &requests,
        searches: &[],
        policies: &[],
    };

    let parts = PartStanding::of_others(views, &order.targets, NOW);
    let standing = standing(known, &parts, false);
    let mut outline = whole.unchecked_outline();
    standing.complete(&mut outline);
    (standing, outline)
}

fn part(place: Jurisdiction, stage: Stage) -> PartStanding {
    PartStanding {
        stage,
        ..PartStanding::missing(place, false)
    }
}

fn causes(known: &Whereabouts) -> Vec<Cause> {
    let standing = standing(known, &[], false);
    standing
        .missing()
        .iter()
        .map(|it| it.cause.clone())
        .collect()
}

#[test]
fn a_failed_lookup_leaves_a_missing_part_until_it_is_settled() {
    let [_, fr, _] = places();
    let accounts = ["ada".to_owned()];
    let mut failed = Whereabouts::default();
    failed.expect(fr, &accounts);
    assert_eq!(causes(&failed), [Cause::FailedLookup(String::new())]);

    let after = |change: fn(&mut Whereabouts, Jurisdiction)| {
        let mut known = failed.clone();
        change(&mut known, fr);

        // A further entry asks for the same look-up.
        known.expect(fr, &accounts);
        (causes(&known), known.unresolved().len())
    };

    let settled = (Vec::new(), 0);
    assert_eq!(
        after(|it, fr| it.resolve(fr, "ada", Finding::Empty)),
        settled
    );
    assert_eq!(
        after(|it, fr| it.note(fr, "ada", Finding::Requested)),
        settled
    );
    assert_eq!(after(|it, fr| it.left_out.extend([fr])), settled);
    assert_eq!(after(|it, fr| it.refusing.extend([fr])).0, []);
    assert_eq!(
        after(|it, fr| it.resolve(fr, "ada", Finding::Records)),
        (vec![Cause::Records], 0)
    );
    assert_eq!(after(|it, fr| it.note(fr, "bob", Finding::Requested)).1, 1);
}

#[test]
fn a_search_is_needed_wherever_it_is_allowed_and_accepted() {
    let [de, fr, us] = places();
    let mut known = Whereabouts::default();
    known.searchable = [de, fr, us].into();
    known.refusing = [us].into();

    let search = PartStanding {
        is_search: true,
        ..part(de, Stage::Released)
    };
    let standing = standing(&known, &[search, part(fr, Stage::Denial)], false);

    let needed = MissingPart {
        jurisdiction: fr,
        is_search: true,
        cause: Cause::Search,
    };
    assert_eq!(standing.missing(), [needed]);
    assert_eq!(
        standing.check_denial(Some(search)),
        Err(Obstacle::Missing(fr))
    );
}

#[test]
fn a_denial_needs_its_own_checks_and_those_of_the_other_parts() {
    use Stage::{Denial, Missing, Refusal, Released, Unchecked, Uncompared, Unread, Waiting};

    let [de, fr, _] = places();
    for (own, other, has_mail, expected) in [
        (Denial, Denial, false, Ok(())),
        (Denial, Released, false, Ok(())),
        (Denial, Denial, true, Err(Obstacle::UnreadMail)),
        (Denial, Missing, false, Err(Obstacle::Missing(fr))),
        (Denial, Waiting, false, Err(Obstacle::OtherPart(fr))),
        (Denial, Refusal, false, Err(Obstacle::OtherPart(fr))),
        (Released, Refusal, false, Ok(())),
        (Released, Missing, true, Err(Obstacle::UnreadMail)),
        (Waiting, Denial, false, Err(Obstacle::Undecided)),
        (Refusal, Denial, false, Err(Obstacle::Refused)),
        (Unread, Denial, false, Err(Obstacle::Unread)),
        (Unchecked, Denial, false, Err(Obstacle::Unchecked)),
        (Uncompared, Denial, false, Err(Obstacle::Uncompared)),
    ] {
        let parts = [part(de, own), part(fr, other)];
        let standing = standing(&Whereabouts::default(), &parts, has_mail);
        assert_eq!(standing.check_denial(Some(parts[0])), expected, "{parts:?}");
    }
}

#[test]
fn an_order_without_a_request_is_never_denied() {
    let [de, ..] = places();
    for parts in [&[][..], &[part(de, Stage::Denial)]] {
        let standing = standing(&Whereabouts::default(), parts, false);
        assert_eq!(standing.check_denial(None), Err(Obstacle::NotEntered));
    }
}

#[test]
fn mail_holds_back_records_and_denials_but_no_refusal() {
    for (stage, is_held_back) in [
        (Stage::Released, true),
        (Stage::Denial, true),
        (Stage::Refusal, false),
        (Stage::Waiting, false),
    ] {
        let parts = [part(places()[0], stage)];
        let held = |has_mail| standing(&Whereabouts::default(), &parts, has_mail).is_held_back();
        assert_eq!(
            (held(true), held(false)),
            (is_held_back, false),
            "{stage:?}"
        );
    }
}

#[test]
fn a_request_that_ended_at_its_entry_is_entered_again_if_it_met_an_obstacle() {
    use AssessedDisposition::{Escalate, HoldForAuthority, Incomplete, Review};

    for (disposition, expected) in [
        (Review, Stage::Denial),
        (Incomplete { rule: 2 }, Stage::Denial),
        (Incomplete { rule: 9 }, Stage::Unchecked),
        (Escalate { rule: 25 }, Stage::Unchecked),
        (HoldForAuthority, Stage::Unchecked),
    ] {
        let mut view = request(places()[0], "ada", RequestState::NoData);
        assess(&mut view, disposition);

        // The vaults have applied the other obstacles before they ended a request with a roster.
        let with_roster = match disposition {
            Escalate { .. } => Stage::Unchecked,
            _ => Stage::Denial,
        };
        assert_eq!(Stage::of(&view, &[], false, NOW), Some(with_roster));

        view.rosters.clear();
        assert_eq!(Stage::of(&view, &[], false, NOW), Some(expected));
    }
}

#[test]
fn a_call_for_the_panel_stops_a_denial_until_the_panel_has_passed_it_on() {
    let mut view = request(places()[0], "ada", RequestState::NoData);
    view.case.as_mut().unwrap().terms = Some(CaseTerms {
        panel: 2,
        ..CaseTerms::default()
    });
    assess(&mut view, AssessedDisposition::Review);
    assert_eq!(Stage::of(&view, &[], false, NOW), Some(Stage::Denial));

    assess(&mut view, AssessedDisposition::Escalate { rule: 25 });
    for (seat, expected) in [(1, Stage::Unchecked), (2, Stage::Denial)] {
        assert_eq!(Stage::of(&view, &[], false, NOW), Some(Stage::Unchecked));
        let vote = PanelDecision {
            request: view.id,
            selection: view.selection.id(),
            seat: Slot::new(seat).unwrap(),
            decision: Decision::Approve,
            checklist: Digest([0; 32]),
            at: NOW,
            key: IdentityKey::of(&SigningKey::from_bytes(&[1; 32])),
            signature: DecisionSignature::Key(Signature([0; 64])),
        };
        view.case.as_mut().unwrap().panel.push(vote);
        assert_eq!(Stage::of(&view, &[], false, NOW), Some(expected));
    }
}

#[test]
fn a_later_result_replaces_a_request_only_if_it_covers_it() {
    use RequestState::{InReview, Lapsed, NoData};

    let [_, fr, us] = places();
    for (place, target, state, logged_at, expected) in [
        (fr, "ada", NoData, 2, 1),
        (fr, "ada", NoData, 0, 2),
        (fr, "ada", InReview, 2, 2),
        (fr, "bob", NoData, 2, 2),
        (us, "ada", NoData, 2, 2),
    ] {
        let mut views = [request(fr, "ada", Lapsed), request(place, target, state)];
        views[0].logged_at = Timestamp(1);
        views[1].logged_at = Timestamp(logged_at);
        let parts = PartStanding::of_others(&views, &[], NOW);
        assert_eq!(parts.len(), expected, "{place} {target} {state}");
    }
}

#[test]
fn a_withdrawn_request_with_records_is_missing_beside_a_result() {
    use RequestState::{InReview, NoData, Refused, Withdrawn};

    let [de, fr, _] = places();
    for (state, count, is_entered_again, is_missing) in [
        (NoData, 1, false, true),
        (NoData, 1, true, false),
        (NoData, 0, false, false),
        (Refused, 1, false, false),
        (Withdrawn, 1, false, false),
    ] {
        let mut views = vec![request(de, "ada", state), request(fr, "ada", Withdrawn)];
        views[1].selection.count = count;
        views.extend(is_entered_again.then(|| request(fr, "ada", InReview)));
        let expected = Vec::from_iter(is_missing.then(|| PartStanding::missing(fr, false)));
        assert_eq!(PartStanding::taken_back(&views, NOW), expected, "{state}");
    }

    for (targets, purpose, is_missing) in [
        (["ada", "bob"], Purpose::History, false),
        (["ada", "eve"], Purpose::History, true),
        (["ada", "bob"], Purpose::Search, true),
    ] {
        let mut views = vec![request(fr, "ada", Withdrawn), request(de, "ada", NoData)];
        views[0].selection.count = 1;
        views[0]
            .request
            .scope
            .extend(request(fr, "bob", Withdrawn).request.scope);

        for target in targets {
            let mut later = request(fr, target, InReview);
            (later.request.purpose, later.request.generation) = (purpose, 2);
            views.push(later);
        }

        let missing = PartStanding::taken_back(&views, NOW);
        assert_eq!(missing.len(), usize::from(is_missing), "{targets:?}");
    }
}

#[test]
fn a_refusal_by_reviewers_denies_no_records() {
    let mut view = request(places()[0], "ada", RequestState::Refused);
    view.refusal = Some(RefusalCode::DataNotHeld);
    let reply = Reply::about(&view, Language::English).unwrap();
    assert_eq!(reply.code, RefusalCode::DeFactoImpossibility);
}

#[test]
fn no_letter_is_final_or_denies_while_a_jurisdiction_may_have_more() {
    use RequestState::{Delivered, InReview, Incomplete, NoData, Refused};

    let order = order("ada");
    let accounts = ["ada".to_owned()];
    let mut finals = 0;
    let mut denials = 0;
    for seed in 0..SEEDS {
        let mut dice = Dice(seed);
        let mut known = Whereabouts::default();
        let mut holdings = Holdings::default();
        let mut views = Vec::new();
        let mut is_over = true;
        let mut has_refusal = false;
        let mut has_release = false;

        let mut has_records_elsewhere = false;
        for (index, place) in places().into_iter().enumerate() {
            let has_records = dice.toss();
            let accepts = dice.toss();
            known.refusing.extend((!accepts).then_some(place));

            if index == 0 || dice.toss() {
                let result = if has_records { Delivered } else { NoData };
                let state = dice.pick(&[result, result, result, InReview, Incomplete, Refused]);
                let mut view = request(place, "ada", state);
                view.refusal = (state == Refused).then_some(RefusalCode::Overbroad);
                views.push(view);
                known.note(place, "ada", Finding::Requested);
                is_over &= !state.is_open();
                has_refusal |= state == Refused;
                has_release |= state == Delivered;
                continue;
            }

            let is_silent = dice.toss();
            let is_left_out = dice.pick(&[false, false, true]);
            if is_silent {
                holdings.unknown.insert(place, "no answer".to_owned());
            } else {
                holdings
                    .looked
                    .insert(place, has_records.then_some(0).into_iter().collect());
            }

            known.left_out.extend(is_left_out.then_some(place));
            is_over &= is_left_out || !(is_silent && accepts);
            has_records_elsewhere |= has_records && !is_silent && !is_left_out;
        }

        // A letter that only refuses must not show that there are records elsewhere.
        let says_open = !is_over || (has_records_elsewhere && (has_release || !has_refusal));
        is_over &= !has_records_elsewhere;
        known.note_holdings(&holdings, &accounts);

        let (standing, outline) = answer(&order, &views, &known);
        let said = outcomes(&outline, &[]).remove(0);
        assert_eq!(standing.is_final(), is_over, "seed {seed}");
        assert_eq!(
            Standing::of_outline(&outline, false).is_final(),
            is_over,
            "seed {seed}"
        );
        assert_eq!(said.contains(&Outcome::Open), says_open, "seed {seed}");

        let may_deny = views[0].state == NoData && is_over && !has_refusal;
        assert_eq!(
            said.contains(&Outcome::NotHeld { part: 0 }),
            may_deny,
            "seed {seed}"
        );

        if views[0].state != Delivered {
            let own = PartStanding::of(&views[0], &[], false, NOW);
            assert_eq!(standing.check_denial(own).is_ok(), may_deny, "seed {seed}");
        }

        finals += u32::from(is_over);
        denials += u32::from(may_deny);
    }

    assert!(finals > 300 && denials > 100, "{finals} {denials}");
}

/// Returns a request whose order has not been cleared.
fn uncleared(dice: &mut Dice, place: Jurisdiction, target: &str) -> RequestView {
    use RequestState::{
        Escalated, HeldForAuthority, InReview, Incomplete, Lapsed, Refused, Triage, Withdrawn,
    };

    let states = [
        Triage,
        Incomplete,
        Escalated,
        HeldForAuthority,
        InReview,
        Refused,
        Refused,
        Lapsed,
        Withdrawn,
    ];
    let mut view = request(place, target, dice.pick(&states));
    if target != "ada" {
        view.request.purpose = Purpose::Search;
    }

    let code = dice.pick(&[
        RefusalCode::InsufficientInformation,
        RefusalCode::PressOrExpression,
        RefusalCode::DataNotHeld,
    ]);

    let rule = dice.pick(&[2, 9, 12, 28]);
    match view.state {
        Refused if dice.toss() => assess(&mut view, AssessedDisposition::Refuse { rule, code }),
        Refused => {
            let statement = ApprovalStatement {
                request: view.id,
                selection: view.selection.id(),
                role: Role::LegalReview,
                slot: Slot::new(1).unwrap(),
                rosters: Vec::new(),
                decision: Decision::Refuse(code),
                checklist: Digest([0; 32]),
                decided_at: NOW,
            };
            view.decisions = vec![Approval::sign(statement, &SigningKey::from_bytes(&[1; 32]))];
        }
        Incomplete | Lapsed => assess(&mut view, AssessedDisposition::Incomplete { rule }),
        _ => assess(&mut view, AssessedDisposition::Escalate { rule }),
    }

    view.refusal = (view.state == Refused).then_some(code);
    view
}

/// Returns everything that a clerk could write to the authority about these requests.
fn obtainable(
    order: &OrderSaid,
    views: &[RequestView],
    known: &Whereabouts,
) -> (Outline, Vec<String>) {
    let (standing, outline) = answer(order, views, known);
    let mut texts = Vec::new();
    for view in views {
        assert!(!is_denial(view), "{view:?}");
        if let Some(own) = PartStanding::of(view, &order.targets, false, NOW) {
            texts.push(standing.check_denial(Some(own)).unwrap_err().to_string());
        }
        let Some(reply) = Reply::about(view, Language::English) else {
            continue;
        };

        let coverage = Coverage::within_order(view, order, Some(&key()));
        let draft = || Draft {
            heading: heading(),
            language: Language::English,
            reply: reply.clone(),
            order,
            view: Some(view),
            coverage: &coverage,
            gaps: &[],
            policies: &[],
        };

        texts.push(draft().letter().text);
        texts.push(draft().form(Certificate::Production, None, false).text);
    }

    (outline, texts)
}

#[test]
fn an_uncleared_order_gets_the_same_letters_with_and_without_records() {
    for seed in 0..SEEDS {
        let mut dice = Dice(seed);
        let target = dice.pick(&["ada", "203.0.113.7"]);
        let count = dice.pick(&[1, 2, 3]);
        let places = places().into_iter().take(count);
        let empty: Vec<RequestView> = places
            .map(|place| uncleared(&mut dice, place, target))
            .collect();
        let mut full = empty.clone();

        for (index, view) in full.iter_mut().enumerate() {
            view.selection.count = u32::from(index == 0 || dice.toss());
        }

        // A jurisdiction without a request is silent in both worlds, or has records in one.
        let mut nowhere = Whereabouts::default();
        let mut elsewhere = Whereabouts::default();
        for place in self::places().into_iter().skip(count) {
            if dice.pick(&[false, false, true]) {
                nowhere.expect(place, &[target.to_owned()]);
                elsewhere.expect(place, &[target.to_owned()]);
                elsewhere.note(place, "bob", Finding::Records);
            } else {
                elsewhere.note(place, target, Finding::Records);
            }
        }

        let order = order(target);
        let (without, letters) = obtainable(&order, &empty, &nowhere);
        let (with, same_letters) = obtainable(&order, &full, &elsewhere);
        assert_eq!(letters, same_letters, "seed {seed}");
        assert_eq!(outcomes(&without, &[]), outcomes(&with, &[]), "seed {seed}");

        if seed < PRINTED_SEEDS {
            assert!(
                print(&without, &[]).bytes == print(&with, &[]).bytes,
                "seed {seed}"
            );
        }

        // The clerks still learn of every missing part.
        assert_eq!(with.missing().count(), 3 - count, "seed {seed}");
        assert_eq!(without, with.mentioned(), "seed {seed}");
    }
}
