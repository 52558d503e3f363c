//! Tests the counting for the quarterly report. Each event of a case is counted once, and no
//! pseudonym appears. The quarters here begin before `AnonymousTotals` is adopted, and
//! [`crate::totals`] tests the later behaviour.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::tally::{AskedCategory, CaseEvent as Event, OpenCases, Tally};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, query};
use bailiwick_types::{Digest, Minute, Quarter, RequestId, RequestState, Role};

use crate::compat::version_before;
use crate::holds::{agree, order, place};
use crate::orders::{stocked, ticket};
use crate::world::*;

pub fn leaves(world: &World) -> Vec<OpenedLeaf> {
    query::leaves(&world.store, 0, 1000).unwrap()
}

pub fn tallies(world: &World) -> Vec<Tally> {
    let tally = |leaf: OpenedLeaf| match leaf.content {
        LeafContent::Tally(tally) => Some(*tally),
        _ => None,
    };
    leaves(world).into_iter().filter_map(tally).collect()
}

/// Returns the events of all tally leaves after the first `known`, in order.
fn since(world: &World, known: usize) -> Vec<Event> {
    let tallies = tallies(world);
    tallies[known..]
        .iter()
        .flat_map(|tally| tally.events.iter())
        .collect()
}

pub fn counting(mut world: World) -> World {
    assert_eq!(
        world.by("vault-1", CommandBody::OpenReportPeriod),
        Outcome::Accepted
    );
    world
}

pub fn entered(world: &mut World, reference: &str) -> RequestId {
    let priority = TicketPriority::Routine;
    world.enter(1, Some(ticket(priority)), |request| {
        request.reference = reference.to_owned()
    })
}

pub fn answered(world: &mut World, id: RequestId) {
    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);
}

#[test]
fn cases_received_before_counting_starts_are_not_counted() {
    let mut world = stocked();
    let id = entered(&mut world, "before");
    let mut world = counting(world);
    let size = query::log_size(&world.store).unwrap();
    assert_eq!(
        world.by("vault-2", CommandBody::OpenReportPeriod),
        Outcome::Accepted
    );
    assert_eq!(
        query::log_size(&world.store).unwrap(),
        size,
        "again, nothing changes"
    );

    answered(&mut world, id);
    assert!(tallies(&world).is_empty(), "received before counting began");
    entered(&mut world, "after");
    assert_eq!(since(&world, 0), [Event::Received]);
}

/// A frozen jurisdiction's quarter must end too, because the report for the whole service waits for
/// it.
#[test]
fn a_quarter_ends_while_frozen() {
    let mut world = counting(stocked());
    world.by("vault-1", CommandBody::Adopt(CommandVersion::NEWEST));
    let reason = "a drill".to_owned();
    world.by("operator-1", CommandBody::Freeze { reason });
    let first = query::report_period(&world.store).unwrap();
    world.wait(100 * 86_400);
    let closed = world.by("vault-1", CommandBody::OpenReportPeriod);
    assert_eq!(closed, Outcome::Accepted);
    assert!(query::report_period(&world.store).unwrap() > first);
}

#[test]
fn a_disclosure_is_counted_step_by_step_with_its_users() {
    let mut world = counting(stocked());
    let id = entered(&mut world, "case");
    world.wait(3600);
    answered(&mut world, id);

    let tallies = tallies(&world);
    let events: Vec<Vec<Event>> = tallies.iter().map(|t| t.events.iter().collect()).collect();
    let expected = [
        vec![Event::Received],
        vec![Event::Authenticated],
        vec![Event::Approved],
        vec![Event::Disclosed],
    ];
    assert_eq!(events, expected);

    let first = &tallies[0];
    let last = &tallies[3];
    assert_eq!((first.minutes, last.minutes), (0, 60));
    assert_eq!(
        (first.users.len(), first.records),
        (0, 0),
        "nothing before the disclosure"
    );
    assert_eq!((last.users.len(), last.records), (1, 4));
    assert_eq!(last.class.category, Some(AskedCategory::Traffic));
    assert_eq!(last.class.instrument, Some(name("requisition")));

    let request = usize::try_from(first.case).unwrap();
    assert_eq!(leaves(&world)[request].content.request(), Some(id));

    // The same subject gets the same user tag in a second case, and the tag is not its pseudonym.
    let other = entered(&mut world, "another case");
    answered(&mut world, other);

    let again = crate::tally::tallies(&world).pop().unwrap();
    assert_eq!(again.users, last.users);
    assert_ne!(again.users[0].0, subject(1).0);
}

#[test]
fn a_subject_without_records_is_no_user() {
    let mut world = counting(stocked());
    let id = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        let mut line = request.scope[0].clone();
        line.subject = subject(2);
        request.scope.push(line);
    });
    answered(&mut world, id);
    assert_eq!(tallies(&world).pop().unwrap().users.len(), 1);
}

#[test]
fn a_refusal_tells_its_code_and_whether_the_panel_was_called() {
    let mut world = counting(stocked());
    world.seat_panel();
    let id = entered(&mut world, "speech");
    world.assess_all(id, Says::Escalate { rule: 12 });
    let code = RefusalCode::PressOrExpression;
    for number in 1..=2 {
        world.panel(id, number, Decision::Refuse(code));
    }
    let tallies = tallies(&world);
    let last = tallies.last().unwrap();
    assert_eq!(last.refusal, Some(code));
    let events: Vec<Event> = last.events.iter().collect();
    assert_eq!(events, [Event::Refused, Event::EscalatedRefused]);
}

/// An order that is refused for its content counts as authenticated. One that is refused for its
/// sender does not.
#[test]
fn a_refusal_by_rule_tells_whether_the_order_was_believed() {
    for (rule, code, expected) in [
        (
            10,
            RefusalCode::PoliticalOffence,
            vec![Event::Authenticated, Event::Refused],
        ),
        (2, RefusalCode::Authenticity, vec![Event::Refused]),
    ] {
        let mut world = counting(stocked());
        let id = entered(&mut world, "refused");
        for number in 1..=2 {
            world.assess(id, Role::Workflow, number, Says::Refuse { rule, code });
        }
        assert_eq!(world.view(id).state, RequestState::Refused);
        assert_eq!(since(&world, 1), expected);
    }
}

/// Subjects are also informed of disclosures that were recalled, were never acknowledged, or had no
/// ticket.
#[test]
fn notice_can_be_settled_for_every_disclosure() {
    let settled = [Event::NoticeSent];
    let mut world = counting(stocked());
    let id = entered(&mut world, "never acknowledged");
    answered(&mut world, id);

    let known = tallies(&world).len();
    let mut recalled = world.clone();
    let state = world.stated(id, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, RequestState::Disclosed);
    assert_eq!(since(&world, known), settled);

    let again = world.say(id, "intake-3", Stated::NoticeSettled);
    assert_matches!(again, Outcome::Rejected(_));
    let request = id;
    let count = 1;
    world.by("desk", CommandBody::RecordDelivery { request, count });
    world.stated(id, "intake-3", Stated::NoticeSettled);
    assert_eq!(world.view(id).state, RequestState::Closed);
    assert_eq!(since(&world, known), settled, "counted once");

    recalled.stated(id, "intake-2", Stated::Annulled);
    let state = recalled.stated(id, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, RequestState::Recalled);
    assert_eq!(
        since(&recalled, known),
        [Event::Recalled, Event::NoticeSent]
    );

    let mut world = counting(stocked());
    let id = world.enter(1, None, |_| {});
    world.approve(id);
    world.disclose(id);

    let known = tallies(&world).len();
    world.stated(id, "intake-2", Stated::NoticeSettled);
    assert_eq!(since(&world, known), settled);
}

#[test]
fn a_narrower_generation_is_the_same_case_answered_in_part() {
    let mut world = counting(stocked());
    let wide = entered(&mut world, "case");
    world.assess_all(wide, Says::Review);

    let known = tallies(&world).len();
    let narrow = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        (request.reference, request.generation) = ("case".to_owned(), 2);
        request.scope[0].from = Minute(request.scope[0].from.0 + 10);
    });
    assert_eq!(world.view(wide).state, RequestState::Recalled);
    assert!(
        since(&world, known).is_empty(),
        "neither received again nor withdrawn"
    );

    answered(&mut world, narrow);
    assert_eq!(
        since(&world, known),
        [
            Event::Approved,
            Event::ApprovedNarrowed,
            Event::Disclosed,
            Event::DisclosedPartial
        ]
    );

    let cases: std::collections::BTreeSet<u64> = tallies(&world).iter().map(|t| t.case).collect();
    assert_eq!(cases.len(), 1);
}

#[test]
fn what_ends_otherwise_is_counted_too() {
    let mut world = counting(stocked());
    let withdrawn = entered(&mut world, "withdrawn");
    world.stated(withdrawn, "intake-2", Stated::Withdrawn);
    assert_eq!(since(&world, 1), [Event::Withdrawn]);
    let nothing = world.enter(9, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = "nothing".to_owned();
    });
    assert_eq!(world.view(nothing).state, RequestState::NoData);
    assert_eq!(since(&world, 2), [Event::Received, Event::NoData]);
    let late = entered(&mut world, "late");
    world.assess_all(late, Says::Review);
    let known = tallies(&world).len();
    world.pass(48);
    assert_eq!(since(&world, known), [Event::Lapsed, Event::DeadlineMissed]);
}

/// Returns a shard that counts cases, and has adopted `version` since.
fn counting_at(version: CommandVersion) -> World {
    let mut world = counting(stocked());
    world.adopt_version(version);
    world
}

/// Has two approvers of each committee state that the request was due seven days before its entry.
/// The enforcing authority, which was notified with the order, still has `window_s`.
fn assess_overdue(world: &mut World, id: RequestId, says: Says, window_s: u32) {
    for role in Role::ALL {
        for number in 1..=2 {
            let mut unsigned = world.assessment(id, role, number, says);
            unsigned.terms.decide_within_s = (-7 * 86_400_i32).cast_unsigned();
            unsigned.terms.window_s = window_s;
            unsigned.notice.notified_with_order = window_s > 0;
            let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
            let turn = world.turn(id);
            let outcome = world.by("member", CommandBody::Assess { assessment, turn });
            assert_matches!(outcome, Outcome::StateChanged { .. });
        }
    }
}

fn times_counted(world: &World, event: Event) -> usize {
    since(world, 0).iter().filter(|it| **it == event).count()
}

#[test]
fn an_order_that_is_entered_overdue_misses_its_deadline_however_it_is_decided() {
    let code = RefusalCode::Overbroad;
    for (subject, says, window_s, state) in [
        (1, Says::Review, 0, RequestState::Approved),
        (1, Says::Review, 3600, RequestState::Approved),
        (1, Says::Refuse { rule: 16, code }, 0, RequestState::Refused),
        (9, Says::Review, 0, RequestState::NoData),
    ] {
        let mut world = counting_at(CommandVersion::NEWEST);
        let id = world.enter(subject, Some(ticket(TicketPriority::Routine)), |_| {});
        assess_overdue(&mut world, id, says, window_s);

        if state != RequestState::Refused {
            let view = world.view(id);
            let due = view.logged_at.minus(Duration::from_hours(7 * 24));
            assert_eq!(view.case.unwrap().decide_by, Some(due));
            world.approve(id);
            world.wait(3700);
            world.by("vault-1", CommandBody::PassTime);
        }
        if state == RequestState::NoData {
            world.disclose(id);
        }

        assert_eq!(world.view(id).state, state);
        let missed = times_counted(&world, Event::DeadlineMissed);
        assert_eq!(missed, 1, "{state} after {window_s} s");
    }
}

#[test]
fn only_a_request_that_the_authority_must_correct_counts_as_returned() {
    let mut world = counting_at(CommandVersion::NEWEST);
    let id = entered(&mut world, "typed");
    for rule in [2, 6, 11, 21] {
        world.assess_all(id, Says::Incomplete { rule });
        assert_eq!(world.view(id).state, RequestState::Incomplete);
    }
    let call = Stated::CalledBack {
        contact: Digest([1; 32]),
        confirmed: true,
    };
    world.stated(id, "intake-2", call);
    assert_eq!(times_counted(&world, Event::ReturnedIncomplete), 0);
    world.assess_all(id, Says::Incomplete { rule: 9 });
    assert_eq!(times_counted(&world, Event::ReturnedIncomplete), 1);
}

/// A replay under an earlier command version must count the same events.
#[test]
fn delays_are_counted_as_before_until_every_vault_is_upgraded() {
    let mut world = counting_at(version_before(Feature::DeadlinesFromArrival));
    let id = entered(&mut world, "typed");
    world.assess_all(id, Says::Incomplete { rule: 2 });
    assert_eq!(times_counted(&world, Event::ReturnedIncomplete), 1);
    assess_overdue(&mut world, id, Says::Review, 0);
    world.approve(id);
    assert_eq!(times_counted(&world, Event::DeadlineMissed), 0);
}

#[test]
fn a_preservation_is_counted_from_its_receipt_to_its_end() {
    let mut world = counting(World::governed());
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 2);
    world.append(&mut session, records);

    let order = order(&world, 1, 1);
    let id = order.id();
    let until = order.expires_at;
    place(&mut world, &order);
    agree(&mut world, id, HoldAction::Place, until);
    agree(&mut world, id, HoldAction::Release, until);

    let expected = [
        Event::PreservationReceived,
        Event::PreservationActive,
        Event::PreservationEnded,
    ];
    assert_eq!(since(&world, 0), expected);
}

/// A new quarter starts with the counts of open cases, and with a new key so that its user tags
/// cannot be linked to the previous quarter's.
#[test]
fn a_quarter_hands_on_what_is_open_and_forgets_its_key() {
    let mut world = counting(stocked());
    let quarter = Quarter::of(world.now);
    let open = entered(&mut world, "open");
    world.assess_all(open, Says::Review);

    let closed = entered(&mut world, "closed");
    answered(&mut world, closed);
    let before = tallies(&world).pop().unwrap().users;
    let period = |world: &World| query::report_period(&world.store).unwrap();
    assert_eq!(period(&world), Some(quarter));

    world.now = quarter.end().plus(Duration::from_secs(1));
    world.by("vault-1", CommandBody::OpenReportPeriod);
    assert_eq!(period(&world), Some(quarter.next()));

    let end: Vec<OpenedLeaf> = leaves(&world).into_iter().rev().take(2).collect();
    let LeafContent::Carried(carried) = &end[0].content else {
        panic!("{:?}", end[0].content);
    };

    let expected = OpenCases {
        pending: 1,
        untold: 1,
        preserved: 0,
    };
    assert_eq!(carried.open, expected);
    assert_eq!(end[1].content, LeafContent::ReportPeriod(quarter.next()));

    world.certificate();
    let mut session = world.open("edge-1", 9);
    let records = world.records_of(1, 2);
    world.append(&mut session, records);

    let next = entered(&mut world, "next quarter");
    answered(&mut world, next);
    assert_ne!(tallies(&world).pop().unwrap().users, before);
}

/// The first counted event of a quarter opens that quarter by itself, so that no event is counted
/// in a quarter that has ended.
#[test]
fn a_case_opens_the_quarter_that_it_falls_into() {
    let mut world = counting(stocked());
    let quarter = Quarter::of(world.now);
    entered(&mut world, "open");
    world.now = quarter.end();
    world.by("vault-1", CommandBody::PassTime);
    let kinds: Vec<&str> = leaves(&world)
        .iter()
        .map(|leaf| leaf.content.kind().as_str())
        .collect();
    assert_eq!(
        kinds[kinds.len() - 3..],
        ["report-period", "carried", "tally"]
    );
}
