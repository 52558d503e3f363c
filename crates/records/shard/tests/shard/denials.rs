//! Tests the requests and holds that select no records. Until an order is cleared, nothing that an
//! authority can be told depends on whether its targets have records.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::LeafKind;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::signers::{Grant, Right};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::{DRILL, SUBJECT_ACCESS, TicketPriority};
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_shard::rejection::DecisionRejection;
use bailiwick_shard::{
    CommandBody, CommandVersion, Entry, Feature, OrderWithFiles, Outcome, query,
};
use bailiwick_types::{Category, Digest, RequestId, RequestState as State, Role};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::compat::version_before;
use crate::holds;
use crate::orders::{person, stock_among, ticket};
use crate::searches::{record, send};
use crate::signed::{staff, trust};
use crate::world::*;

/// The account that the orders name.
const TARGET: u8 = 9;
const CALLED_BACK: Stated = Stated::CalledBack {
    contact: Digest([4; 32]),
    confirmed: true,
};

/// What a shard has about the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stored {
    Records,
    Nothing,
    /// It has only another account's address, which no search can examine.
    Unsearchable,
}

fn shard(version: CommandVersion, stored: Stored) -> World {
    let mut world = World::ready();
    world.adopt_version(version);
    world.by("vault-1", CommandBody::OpenReportPeriod);
    world.seat_panel();

    for intake in ["intake-2", "intake-3"] {
        let name = name(intake);
        world.by("operator", CommandBody::EnrolIntake { name });
    }

    let mut session = world.open("edge-1", 1);
    match stored {
        Stored::Records => {
            let records = vec![record(&mut world, TARGET, Category::Ip, 8)];
            send(&mut world, &mut session, records);
        }
        Stored::Unsearchable => {
            let records = world.records_of(1, 1);
            world.append(&mut session, records);
        }
        Stored::Nothing => {}
    }

    world
}

#[derive(Clone, Copy, Debug)]
struct Order {
    purpose: Purpose,
    priority: TicketPriority,
    is_signed: bool,
    /// Whether the issuing authority has notified the enforcing authority itself.
    is_notified: bool,
}

const ORDINARY: Order = Order {
    purpose: Purpose::History,
    priority: TicketPriority::Routine,
    is_signed: true,
    is_notified: false,
};

fn enter(world: &mut World, order: Order, generation: u32) -> RequestId {
    let mut request = world.request(TARGET, 1);
    request.purpose = order.purpose;
    request.scope[0].categories = vec![Category::Ip];
    request.generation = generation;

    let mut ticket = ticket(order.priority);
    ticket.signature = ticket.signature.filter(|_| order.is_signed);
    let order = world.order_of(request, Some(ticket));
    let body = match (order.request.purpose, generation) {
        (Purpose::Search, _) => {
            let files = Vec::new();
            CommandBody::EnterSearch(Box::new(OrderWithFiles { order, files }))
        }
        (_, 1) => CommandBody::Enter(Entry::Order(Box::new(order))),
        _ => CommandBody::Enter(Entry::Correction(Box::new(order))),
    };

    match world.by("intake-1", body) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

/// Something that approvers or people do, whatever the request has selected.
#[derive(Clone, Debug)]
enum Step {
    /// The approvers in this many slots of each committee assess the order alike.
    Assess(u8, Says),
    State(&'static str, Stated),
    Panel(Decision),
    Review(Role, Decision),
    Wait(u64),
    Correct,
}

fn pick<T: Clone>(rng: &mut StdRng, all: &[T]) -> T {
    all[rng.random_range(0..all.len())].clone()
}

/// Invents the next step. Most are what the request waits for, and the others come at any time.
fn invent_step(rng: &mut StdRng, state: State) -> Step {
    let code = RefusalCode::PressOrExpression;
    let says = [
        Says::Review,
        Says::Escalate { rule: 12 },
        Says::Escalate { rule: 25 },
        Says::Incomplete { rule: 21 },
        Says::HoldForAuthority,
        Says::Refuse { rule: 10, code },
    ];

    let approves = rng.random_ratio(3, 4);
    let decision = if approves {
        Decision::Approve
    } else {
        Decision::Refuse(code)
    };

    let denied = Stated::CalledBack {
        contact: Digest([4; 32]),
        confirmed: false,
    };
    let steps = [
        Step::Assess(pick(rng, &[1, 2, 2, 2]), pick(rng, &says)),
        Step::Panel(decision),
        Step::Review(pick(rng, &Role::ALL), decision),
        Step::State("intake-1", Stated::Transcribed),
        Step::State("intake-2", CALLED_BACK),
        Step::State("intake-2", denied),
        Step::State("intake-2", Stated::Notified),
        Step::State("intake-3", Stated::EnforcingCleared),
        Step::State("intake-3", Stated::EnforcingObjected),
        Step::State("intake-2", Stated::Withdrawn),
        Step::Wait(pick(rng, &[1, 5, 13, 25])),
        Step::Correct,
    ];

    let awaited = match state {
        State::Escalated => 1,
        State::InReview => 2,
        _ => 0,
    };

    if rng.random_ratio(2, 3) {
        steps[awaited].clone()
    } else {
        pick(rng, &steps)
    }
}

/// Takes a step, and returns which of its commands the shard rejected. It stops once `is_over`.
fn take(
    world: &mut World,
    id: &mut RequestId,
    order: Order,
    step: &Step,
    mut is_over: impl FnMut(&World, RequestId) -> bool,
) -> Vec<bool> {
    // An assessment with the same time and content would count as a repetition.
    world.wait(1);
    let mut rejected = Vec::new();

    let commands = match step {
        Step::Assess(slots, _) => 2 * slots,
        Step::Panel(_) | Step::Review(..) => 2,
        _ => 1,
    };

    for turn in 0..commands {
        let outcome = match step {
            Step::Assess(_, says) => {
                let role = Role::ALL[usize::from(turn % 2)];
                let number = 1 + turn / 2;
                let mut unsigned = world.assessment(*id, role, number, *says);
                unsigned.notice.notified_with_order = order.is_notified;
                let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
                let turn = world.turn(*id);
                world.by("member", CommandBody::Assess { assessment, turn })
            }
            Step::State(by, what) => world.say(*id, by, what.clone()),
            Step::Panel(decision) => {
                let decision = Box::new(world.panel_decision(*id, 1 + turn, *decision));
                let by = format!("panel-{}", 1 + turn);
                world.by(&by, CommandBody::DecidePanel { decision })
            }
            Step::Review(role, decision) => world.decide(*id, *role, 1 + turn, *decision),
            Step::Wait(hours) => {
                world.pass(*hours);
                Outcome::Accepted
            }
            Step::Correct => {
                let generation = world.view(*id).request.generation + 1;
                *id = enter(world, order, generation);
                Outcome::Accepted
            }
        };

        rejected.push(matches!(outcome, Outcome::Rejected(_)));
        if is_over(world, *id) {
            break;
        }
    }

    rejected
}

/// Returns whether both committees have approved a request.
fn is_approved(view: &RequestView) -> bool {
    view.state == State::Approved
}

/// Returns a request as letters and tasks read it. Signatures of decisions cover the selection, so
/// only their verdicts are kept. No letter says which approvers have yet to read an order.
fn without_selection(mut view: RequestView) -> impl PartialEq + std::fmt::Debug {
    view.awaited
        .retain(|party| !matches!(party, Awaited::Assessment(..)));
    let case = view.case.expect("an order");
    let reviewers = Vec::from_iter(view.decisions.iter().map(|it| it.statement.decision));
    let panel = Vec::from_iter(case.panel.iter().map(|it| it.decision));

    let order = (
        case.terms,
        case.decide_by,
        case.assessments,
        case.statements,
    );

    (
        view.state,
        view.refusal,
        view.awaited,
        reviewers,
        panel,
        order,
    )
}

/// Runs one invented order in a shard with records and in one without. Returns the state in which
/// the empty request is left, or the first difference.
fn run_in_both(seed: u64, shards: &[World; 3]) -> Result<State, String> {
    let rng = &mut StdRng::seed_from_u64(seed);
    let order = Order {
        purpose: pick(rng, &[Purpose::Identify, Purpose::History, Purpose::Search]),
        priority: pick(rng, &[TicketPriority::Routine, TicketPriority::Emergency]),
        is_signed: rng.random(),
        is_notified: rng.random_ratio(1, 4),
    };
    let is_unsearchable = order.purpose == Purpose::Search && rng.random();

    let mut full = shards[0].clone();
    let mut empty = shards[1 + usize::from(is_unsearchable)].clone();
    let mut full_id = enter(&mut full, order, 1);
    let mut empty_id = enter(&mut empty, order, 1);
    assert_eq!(full.view(full_id).selection.count, 1);
    assert_eq!(empty.view(empty_id).selection.count, 0);

    let mut steps = Vec::new();
    let mut answers = (Vec::new(), Vec::new());
    let left = loop {
        let with = full.view(full_id);
        let without = empty.view(empty_id);
        let state = with.state;
        let left = without.state;
        let with = without_selection(with);
        let without = without_selection(without);
        if with != without || answers.0 != answers.1 {
            return Err(format!(
                "seed {seed}, {order:?} after {steps:?}:\n{with:?}\n{without:?}\n{answers:?}"
            ));
        }
        if state == State::Approved {
            let denial = match is_unsearchable {
                true => (State::Refused, Some(RefusalCode::InsufficientInformation)),
                false => (State::NoData, None),
            };

            empty.disclose(empty_id);
            let RequestView { state, refusal, .. } = empty.view(empty_id);
            assert_eq!((state, refusal), denial, "seed {seed}");
            break state;
        }
        if state.is_end() || steps.len() == 12 {
            break left;
        }

        let step = invent_step(rng, state);
        let stops = |world: &World, id| is_approved(&world.view(id));
        answers.0 = take(&mut full, &mut full_id, order, &step, stops);

        let mut commands_left = answers.0.len();
        answers.1 = take(&mut empty, &mut empty_id, order, &step, |_, _| {
            commands_left -= 1;
            commands_left == 0
        });
        steps.push(step);
    };

    check_backup(&full.store);
    check_backup(&empty.store);
    Ok(left)
}

fn shards(version: CommandVersion) -> [World; 3] {
    [Stored::Records, Stored::Nothing, Stored::Unsearchable].map(|stored| shard(version, stored))
}

#[test]
fn an_order_takes_the_same_way_with_and_without_records_until_it_is_cleared() {
    let shards = shards(CommandVersion::NEWEST);
    let run = |seed| run_in_both(seed, &shards).unwrap_or_else(|found| panic!("{found}"));
    let ends: BTreeSet<State> = (0..2000).map(run).collect();
    let expected = [
        State::NoData,
        State::Refused,
        State::Withdrawn,
        State::Lapsed,
        State::HeldForAuthority,
    ];
    assert!(expected.iter().all(|end| ends.contains(end)), "{ends:?}");
}

#[test]
fn the_two_worlds_differ_where_an_empty_request_ends_at_its_entry() {
    let shards = shards(version_before(Feature::OpenEmptyRequests));
    assert!((0..20).all(|seed| run_in_both(seed, &shards).is_err()));
}

#[test]
fn the_two_worlds_differ_where_an_empty_request_needs_no_reviewers() {
    let shards = shards(version_before(Feature::ReviewedDenials));
    assert!((0..100).any(|seed| run_in_both(seed, &shards).is_err()));
}

/// Returns a shard in which a court may ask for holds, with or without the target's records.
fn shard_for_holds(version: CommandVersion, has_records: bool) -> World {
    let mut world = World::blank();
    world.genesis();
    world.by("operator", CommandBody::StatePolicy(policy(1, 365)));
    let mut world = stock_among(world, &[("tribunal-paris", IssuerKind::Judge)]);
    world.adopt_version(version);
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let mut session = world.open("edge-1", 2);
    let records = world.records_of(if has_records { TARGET } else { 1 }, 2);
    world.append(&mut session, records);
    world
}

/// Enters a court's hold, and lets invented things happen to it. Returns the shard's reply to each,
/// with the hold's phase after it.
fn run_hold(seed: u64, mut world: World) -> Vec<(Outcome, Phase)> {
    let rng = &mut StdRng::seed_from_u64(seed);
    let mut order = holds::order(&world, TARGET, 1);
    order.authority = name("tribunal-paris");

    let hold = order.id();
    let mut ticket = ticket(TicketPriority::Routine);
    (ticket.authority, ticket.signature) = (order.authority.clone(), None);

    let enter = |world: &mut World, salt: u8| {
        let origin = HoldOrigin::Authority(Box::new(ticket.clone()));
        let mut order = Box::new(order.clone());
        order.salt = [salt; 32];
        world.by(
            "intake-1",
            CommandBody::Enter(Entry::Hold { order, origin }),
        )
    };

    let mut seen = Vec::new();
    let mut outcome = enter(&mut world, 1);
    for step in 2..10 {
        let view = query::hold(&world.store, hold).unwrap().expect("a hold");
        seen.push((outcome, view.phase));
        outcome = match rng.random_range(0..10) {
            0..=3 => holds::agree(&mut world, hold, HoldAction::Place, view.until),
            4 => holds::agree(&mut world, hold, HoldAction::Refuse, view.until),
            5 => holds::agree(&mut world, hold, HoldAction::Extend, view.until.plus(DAY)),
            6 => holds::agree(&mut world, hold, HoldAction::Release, view.until),
            7 => world.by("intake-1", CommandBody::CancelHold { hold }),
            8 => enter(&mut world, step),
            _ => {
                world.now = world.now.plus(DAY * 61);
                world.by("vault-1", CommandBody::Settle)
            }
        };
    }

    check_backup(&world.store);
    seen
}

#[test]
fn an_authoritys_hold_takes_the_same_steps_with_and_without_records() {
    let [full, empty] = [true, false].map(|has| shard_for_holds(CommandVersion::NEWEST, has));
    let mut phases = Vec::new();
    for seed in 0..100 {
        let seen = run_hold(seed, full.clone());
        assert_eq!(seen, run_hold(seed, empty.clone()), "seed {seed}");
        phases.extend(seen.into_iter().map(|(_, phase)| phase));
    }

    for phase in [
        Phase::Active,
        Phase::Extended,
        Phase::Released,
        Phase::Rejected,
        Phase::Cancelled,
        Phase::Expired,
    ] {
        assert!(phases.contains(&phase), "{phase:?}");
    }
}

#[test]
fn the_two_worlds_differ_where_an_empty_hold_ends_at_its_entry() {
    for (has_records, phase) in [(true, Phase::Received), (false, Phase::NotAvailable)] {
        let world = shard_for_holds(version_before(Feature::EmptyHolds), has_records);
        assert_eq!(run_hold(0, world)[0].1, phase);
    }
}

fn entered_empty(order: Order) -> (World, RequestId) {
    let mut world = shard(CommandVersion::NEWEST, Stored::Nothing);
    let id = enter(&mut world, order, 1);
    (world, id)
}

/// Returns an empty request that the panel has passed on, in a shard of this version.
fn passed_on_by_the_panel(version: CommandVersion) -> (World, RequestId) {
    let mut world = shard(version, Stored::Nothing);
    let id = enter(&mut world, ORDINARY, 1);
    world.assess_all(id, Says::Escalate { rule: 12 });
    world.panel(id, 1, Decision::Approve);
    assert_eq!(world.panel(id, 2, Decision::Approve), State::InReview);
    world.assess_all(id, Says::Review);
    (world, id)
}

/// Returns the last version in which no release follows the approval of a denial.
fn unreviewed() -> CommandVersion {
    version_before(Feature::ReviewedDenials)
}

fn approved_empty() -> (World, RequestId) {
    let (mut world, id) = entered_empty(ORDINARY);
    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::InReview);
    world.approve(id);
    (world, id)
}

#[test]
fn a_denial_needs_the_reviewers_and_then_a_quorum_of_each_committees_approvers() {
    let (mut world, id) = approved_empty();
    for (role, number) in [
        (Role::Workflow, 1),
        (Role::Workflow, 2),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ] {
        assert_eq!(world.view(id).state, State::Approved);
        let asked = query::awaiting_release(&world.store, role, slot(number), world.now, 9);
        assert_eq!(asked.unwrap(), [id]);
        world.release(id, role, number);
    }

    let view = world.view(id);
    assert_eq!((view.state, view.releases), (State::NoData, Vec::new()));
    check_backup(&world.store);
}

#[test]
fn a_denial_that_is_stopped_halfway_has_disclosed_nothing() {
    let (mut world, id) = approved_empty();
    world.release(id, Role::Workflow, 1);
    let state = world.stated(id, "intake-2", Stated::Withdrawn);
    assert_eq!(state, State::Withdrawn);
    assert_eq!(world.view(id).releases, []);
    let outcome = world.release(id, Role::Workflow, 2);
    assert_matches!(outcome, Outcome::Rejected(_));
}

#[test]
fn a_drill_and_a_users_own_request_need_no_reviewers() {
    for instrument in [DRILL, SUBJECT_ACCESS] {
        let mut world = shard(CommandVersion::NEWEST, Stored::Nothing);
        let mut ticket = ticket(TicketPriority::Routine);
        (ticket.instrument, ticket.signature) = (name(instrument), None);
        let id = world.enter(TARGET, Some(ticket), |_| {});
        world.assess_all(id, Says::Review);
        assert_eq!(world.view(id).state, State::NoData, "{instrument}");
    }
}

#[test]
fn an_upgrade_sends_only_open_requests_to_the_reviewers() {
    let mut world = shard(unreviewed(), Stored::Nothing);
    let id = enter(&mut world, ORDINARY, 1);
    let mut still_open = world.clone();
    world.assess_all(id, Says::Review);
    world.adopt();
    assert_eq!(world.view(id).state, State::NoData);

    still_open.adopt();
    still_open.assess_all(id, Says::Review);
    assert_eq!(still_open.view(id).state, State::InReview);
}

#[test]
fn only_the_reviewers_of_the_orders_certificate_decide_on_an_empty_request() {
    let (mut world, id) = passed_on_by_the_panel(CommandVersion::NEWEST);
    let role = Role::Workflow;
    let forged = Approval::sign(world.statement(id, role, 1), &person("stranger"));
    let slot = slot(1);
    assert_eq!(
        world.by("stranger", decide(forged)),
        Outcome::Rejected(DecisionRejection::NotReviewer { role, slot }.into())
    );
    world.approve(id);
    world.disclose(id);
    assert_eq!(world.view(id).state, State::NoData);
}

#[test]
fn a_denial_counts_only_distinct_reviewers_whom_the_approvers_still_trust() {
    let (mut world, id) = passed_on_by_the_panel(CommandVersion::NEWEST);
    let workflow = Role::Workflow;
    let legal = Role::LegalReview;
    let mut grants = staff();
    for (role, number, who) in [
        (workflow, 1, "anna"),
        (legal, 1, "anna"),
        (workflow, 2, "intake-1"),
        (workflow, 3, "panel-1"),
    ] {
        let key = IdentityKey::of(&reviewer(role, slot(number)));
        grants.insert(Grant::new(Right::Reviewer, name(who), key));
    }

    trust(&mut world, grants);
    let first = world.decide(id, workflow, 1, Decision::Approve);
    assert_matches!(first, Outcome::Decided { .. });

    let twice = DecisionRejection::SamePerson {
        by: name("anna"),
        role: workflow,
        slot: slot(1),
    };

    let removed = DecisionRejection::NotReviewer {
        role: legal,
        slot: slot(2),
    };
    for (role, number, rejection) in [
        (legal, 1, twice),
        (legal, 2, removed),
        (workflow, 2, DecisionRejection::OwnRequest(name("intake-1"))),
        (workflow, 3, DecisionRejection::PanelPerson(name("panel-1"))),
    ] {
        let outcome = world.decide(id, role, number, Decision::Approve);
        assert_eq!(outcome, Outcome::Rejected(rejection.into()));
    }
}

#[test]
fn a_panel_that_the_approvers_do_not_trust_permits_no_unreviewed_denial() {
    let (mut world, id) = passed_on_by_the_panel(unreviewed());
    world.assess_all(id, Says::Escalate { rule: 12 });
    world.approve(id);
    assert_eq!(world.view(id).state, State::Triage);
}

#[test]
fn one_approver_cannot_skip_the_wait_for_the_enforcing_authority() {
    let mut world = shard(unreviewed(), Stored::Nothing);
    let mut id = enter(&mut world, ORDINARY, 1);
    let honest = Order {
        is_notified: true,
        ..ORDINARY
    };
    world.assess(id, Role::LegalReview, 3, Says::Review);
    world.assess(id, Role::Workflow, 3, Says::Review);
    for (slots, state) in [(1, State::Triage), (2, State::HeldForAuthority)] {
        let step = Step::Assess(slots, Says::Review);
        take(&mut world, &mut id, honest, &step, |_, _| false);
        assert_eq!(world.view(id).state, state);
    }
}

#[test]
fn an_unsigned_order_without_records_waits_for_its_signature() {
    let mut world = World::governed();
    world.adopt();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let id = world.submitted(TARGET, 1);
    let view = world.view(id);
    assert_eq!(view.state, State::InReview);
    assert_eq!(view.awaited, [Awaited::Correction(view.request.not_after)]);
    let outcome = world.decide(id, Role::Workflow, 1, Decision::Approve);
    assert_eq!(
        outcome,
        Outcome::Rejected(DecisionRejection::NoOrder.into())
    );
}

#[test]
fn an_empty_request_keeps_no_records_from_deletion() {
    let (world, _) = entered_empty(ORDINARY);
    let (kept, _) = query::kept_by_requests(&world.store, 0, 9, world.now).unwrap();
    assert!(kept.is_empty());
}

#[test]
fn nothing_is_released_for_an_unreviewed_denial() {
    let (mut world, id) = passed_on_by_the_panel(unreviewed());
    world.approve(id);
    for (role, slot) in members() {
        let outcome = world.release(id, role, slot.number());
        assert_matches!(outcome, Outcome::Rejected(_));
        let asked = query::awaiting_release(&world.store, role, slot, world.now, 9);
        assert_eq!(asked.unwrap(), []);
    }
}

#[test]
fn a_comparison_replaces_no_call_back() {
    let (mut world, id) = entered_empty(Order {
        is_signed: false,
        ..ORDINARY
    });
    world.stated(id, "intake-1", Stated::Transcribed);
    world.assess_all(id, Says::Incomplete { rule: 21 });
    let turn = world.turn(id);
    let state = world.stated(id, "intake-2", Stated::Transcribed);
    assert_eq!((state, world.turn(id)), (State::Incomplete, turn));
    world.stated(id, "intake-2", CALLED_BACK);
    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::InReview);
}

/// No approver checks an unreviewed denial again, so a statement must not pass unread.
#[test]
fn a_denial_waits_until_the_approvers_have_read_the_latest_statement() {
    let (mut world, id) = passed_on_by_the_panel(unreviewed());
    world.stated(id, "intake-2", CALLED_BACK);
    world.approve(id);
    assert_eq!(world.view(id).state, State::Triage);
    world.wait(1);
    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::NoData);
}

#[test]
fn a_denial_waits_for_the_enforcing_authority() {
    let order = Order {
        is_notified: true,
        ..ORDINARY
    };
    let (mut world, mut id) = entered_empty(order);
    for (step, state) in [
        (Step::Assess(2, Says::Review), State::InReview),
        (
            Step::Review(Role::Workflow, Decision::Approve),
            State::InReview,
        ),
        (
            Step::Review(Role::LegalReview, Decision::Approve),
            State::HeldForAuthority,
        ),
        (Step::Wait(5), State::Approved),
    ] {
        take(&mut world, &mut id, order, &step, |_, _| false);
        assert_eq!(world.view(id).state, state, "{step:?}");
    }
}

#[test]
fn a_search_that_skipped_records_is_refused_without_a_refusal_in_the_log() {
    let mut world = shard(CommandVersion::NEWEST, Stored::Unsearchable);
    let search = Order {
        purpose: Purpose::Search,
        ..ORDINARY
    };
    let id = enter(&mut world, search, 1);
    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);
    assert_eq!(world.view(id).state, State::Refused);
    let leaves = query::leaves(&world.store, 0, 1000).unwrap();
    let mut kinds = leaves.iter().map(|leaf| leaf.content.kind());
    assert!(!kinds.any(|kind| kind == LeafKind::Refusal));
}

#[test]
fn a_request_that_ended_before_the_upgrade_stays_as_it_is() {
    let before = version_before(Feature::OpenEmptyRequests);
    let mut world = shard(before, Stored::Nothing);
    let id = enter(&mut world, ORDINARY, 1);
    world.adopt();
    world.assess_all(id, Says::Escalate { rule: 12 });
    let view = world.view(id);
    assert_eq!((view.state, view.rosters), (State::NoData, Vec::new()));
}
