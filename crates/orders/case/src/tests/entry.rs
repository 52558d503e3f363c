//! Tests the halving of periods, the plans that are cancelled, and the task that remains after an
//! answer has left.

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::entry_plan::Period;
use bailiwick_casework::mail::Delivery;
use bailiwick_casework::mail::changes::Content;
use bailiwick_casework::mail::messages::FilingAction;
use bailiwick_casework::tasks::{Duty, Phase, RequestStanding};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Digest, RequestId, RequestState, Timestamp};

use super::desk::{Desk, HOUR, Paper, START, answer, filed, name, place};
use crate::correspondence::CLERKS_PATIENCE;
use crate::findings::{Disclosure, Findings};
use crate::plan::Step;
use crate::{Case, Change, Effect, Event, PartChange, Reader, Refused, Seen, apply, phase};

/// Plans a request about eight hours, and returns the first and the last hour of each period that
/// is sent.
fn sent_hours(
    halvings: u32,
    shortest_minutes: u32,
    is_too_large: impl Fn(u64, u64) -> bool,
) -> Vec<(u64, u64)> {
    let mut desk = Desk::new();
    let id = desk.receive();
    let step = Step {
        periods: vec![Period {
            from: START,
            to: START.plus(HOUR * 8),
            shortest_minutes,
        }],
        halvings,
        ..Paper::new("busy", START).step(place("DE"), name("ada"), START)
    };

    let hour = |at: Timestamp| at.since(START).as_secs() / 3600;
    let mut effects = desk.change(id, Change::Planned(vec![step]));
    let mut sent = Vec::new();
    while let Some(Effect::Submit(step)) = effects.pop() {
        let period = step.periods[0];
        let from = hour(period.from);
        let to = hour(period.to);
        sent.push((from, to));

        let report = || Change::Submitted {
            call: step.call,
            period: Some(period),
            is_too_large: is_too_large(from, to),
        };
        desk.change(id, report());

        // A repeated report must not skip the next period.
        effects = desk.change(id, report());
    }

    assert!(!desk.conversation(id).is_entering);
    sent
}

#[test]
fn a_period_with_too_many_records_is_halved_until_it_fits() {
    let sent = sent_hours(11, 1, |from, to| from == 0 && to > 2);
    assert_eq!(sent, [(0, 8), (0, 4), (0, 2), (2, 4), (4, 8)]);
}

#[test]
fn halving_ends_with_the_allowance_or_at_the_shortest_period() {
    assert_eq!(sent_hours(0, 1, |_, _| true), [(0, 8)]);
    assert_eq!(sent_hours(1, 1, |_, _| true), [(0, 8), (0, 4), (4, 8)]);
    assert_eq!(sent_hours(11, 180, |_, _| true), [(0, 8), (0, 4), (4, 8)]);
}

#[test]
fn the_plan_for_a_mistyped_text_does_not_go_on() {
    let mut desk = Desk::new();
    let id = desk.receive();
    let mistyped = Paper::new("innocent", START);
    desk.change(
        id,
        Change::Planned(vec![mistyped.step(place("FR"), name("ada"), START)]),
    );

    let outdated = vec![(desk.enter(id, &mistyped), false)];
    let effects = desk.change(
        id,
        Change::Retyped {
            outdated,
            by: name("ada"),
            only_in: None,
        },
    );
    assert!(matches!(effects[..], [Effect::Stop(..), Effect::Trace(_)]));
    assert!(desk.cases.get(id).is_some_and(Case::is_unanswered));
}

#[test]
fn a_takeover_cancels_the_absent_clerks_plan_and_loses_none_of_its_requests() {
    let mut desk = Desk::new();
    let id = desk.receive();
    let paper = Paper::new("suspect", START);
    let step = |code, clerk| paper.step(place(code), name(clerk), START);
    desk.change(
        id,
        Change::Planned(vec![step("DE", "ada"), step("FR", "ada")]),
    );

    let unsigned = vec![desk.enter(id, &paper)];
    let effects = desk.change(
        id,
        Change::TakenOver {
            unsigned,
            by: name("ben"),
            steps: vec![step("DE", "ben")],
        },
    );

    let reason = "a colleague has taken the order over";
    assert!(matches!(effects[0], Effect::Stop(_, given, _) if given == reason));
    let case = desk.cases.get(id).expect("the case");
    assert!(case.mail.versions.retyped.is_empty(), "no text has changed");

    let planned = case
        .planned()
        .map(|step| (step.jurisdiction, step.by.id.clone()));
    assert_eq!(Vec::from_iter(planned), [(place("DE"), name("ben"))]);

    let missing = case
        .missing_parts()
        .into_iter()
        .map(|part| part.jurisdiction);
    assert_eq!(Vec::from_iter(missing), [place("DE"), place("FR")]);
}

#[test]
fn an_answer_by_hand_does_not_end_an_order_whose_other_request_was_taken_back() {
    for is_taken_back_first in [false, true] {
        let mut desk = Desk::new();
        let id = desk.receive();
        let paper = Paper::new("suspect", START);
        desk.read(id, Content::NewOrder);

        let home = desk.enter(id, &paper);
        let abroad = (place("FR"), RequestId([7; 32]));
        desk.change(id, paper.entered(abroad, 0, name("ada")));

        let mut events = [
            Event::Part(home, PartChange::Answered(name("ada"))),
            Event::Part(abroad, PartChange::TakenBack),
        ];
        events.rotate_left(usize::from(is_taken_back_first));

        for event in events {
            desk.happen(event);
        }

        assert_eq!(
            duties(&desk, id, Reader::Person),
            (Phase::Entering, vec![Duty::Enter])
        );
    }
}

#[test]
fn only_a_person_is_asked_to_enter_an_order_again_whose_request_was_taken_back() {
    let mut desk = Desk::new();
    let id = desk.receive();
    desk.read(id, Content::NewOrder);
    let request = desk.enter(id, &Paper::new("suspect", START));
    desk.happen(Event::Part(request, PartChange::TakenBack));
    assert_eq!(duties(&desk, id, Reader::Person).1, [Duty::Enter]);
    assert_eq!(duties(&desk, id, Reader::Program).1, []);
}

/// Returns a desk with a case whose answer has left.
fn answered() -> (Desk, Digest) {
    let mut desk = Desk::new();
    let id = desk.receive();
    desk.read(id, Content::NewOrder);
    let request = desk.enter(id, &Paper::new("suspect", START));
    let mail = desk.new_id();
    desk.change(id, answer(mail, &[request], name("ada"), desk.now));
    desk.change(id, Change::Delivered(mail, Delivery::Sent));
    (desk, id)
}

fn duties(desk: &Desk, id: Digest, reader: Reader) -> (Phase, Vec<Duty>) {
    let seen = Seen {
        reader,
        ..Seen::default()
    };
    let state = phase(&desk.cases, id, &seen, desk.now).expect("the case");
    (
        state.phase,
        state.tasks.iter().map(|task| task.duty).collect(),
    )
}

#[test]
fn giving_the_passphrase_is_a_persons_task_until_she_ticks_it() {
    let (mut desk, id) = answered();
    assert_eq!(
        duties(&desk, id, Reader::Person),
        (Phase::ToSend, vec![Duty::GivePassphrase])
    );
    assert_eq!(duties(&desk, id, Reader::Program), (Phase::Sent, vec![]));
    let at = desk.now;
    for _ in 0..2 {
        desk.change(id, Change::PassphraseGiven(name("ben")));
    }
    assert_eq!(duties(&desk, id, Reader::Person), (Phase::Sent, vec![]));
    assert_eq!(desk.conversation(id).passphrase_calls, [(name("ben"), at)]);
}

#[test]
fn the_passphrase_comes_before_the_notice_to_the_users() {
    let (mut desk, id) = answered();
    let (jurisdiction, request) = desk.cases.get(id).expect("the case").request_keys()[0];
    let findings = Findings {
        entries: 1,
        is_over: true,
        disclosed: Some(Disclosure {
            forum: jurisdiction,
            authority: name("court"),
            reference: String::new(),
            legal_basis: String::new(),
            approved_at: START,
        }),
        unsettled: vec![OfRequest {
            jurisdiction,
            request,
        }],
        ..Findings::default()
    };
    desk.change(id, Change::Reviewed(findings, Vec::new()));

    let seen = Seen {
        notice_time: Some(HOUR),
        ..Seen::default()
    };
    let state = phase(&desk.cases, id, &seen, desk.now).expect("the case");
    let duties: Vec<Duty> = state.tasks.iter().map(|task| task.duty).collect();
    assert_eq!(duties, [Duty::GivePassphrase, Duty::TellUsers]);
}

#[test]
fn the_passphrase_waits_for_a_later_email_and_is_not_given_for_a_changed_order() {
    for (action, expected) in [
        (FilingAction::Withdraw, (Phase::Withdrawn, vec![])),
        (FilingAction::Correct, (Phase::ToType, vec![Duty::Enter])),
    ] {
        let (mut desk, id) = answered();
        let mail = desk.receive();
        assert_eq!(
            duties(&desk, id, Reader::Person).1,
            [Duty::ReadMessage, Duty::GivePassphrase]
        );
        desk.read(mail, Content::Change);
        desk.change(mail, filed(action, Some(id), name("ada")));
        assert_eq!(duties(&desk, id, Reader::Person), expected);
    }
}

#[test]
fn an_order_stays_unanswered_if_the_trace_for_another_one_stops_its_request() {
    let mut desk = Desk::new();
    let [cancelled, other] = [(); 2].map(|()| desk.receive());
    let paper = Paper::new("suspect", START);
    let step = paper.step(place("DE"), name("ada"), START);
    let call = step.call;
    desk.change(cancelled, Change::Planned(vec![step]));
    desk.change(cancelled, Change::Abandoned(call, name("ada")));

    // The other order has the same reference, and the desk has yet to record its request.
    let request = (place("DE"), RequestId([9; 32]));
    let effects = desk.change(cancelled, Change::Traced(call, vec![request.1]));
    assert!(matches!(effects[..], [.., Effect::Stop(key, ..)] if key == request));
    desk.change(other, paper.entered(request, 0, name("ada")));

    desk.change(cancelled, Change::Stopped(request, false));
    assert!(desk.cases.get(other).is_some_and(Case::is_unanswered));
}

#[test]
fn a_case_is_not_ready_to_send_while_one_of_its_parts_is_in_review() {
    use bailiwick_api::desk::OfRequest;
    use bailiwick_casework::tasks::RequestStanding;
    use bailiwick_envelope::case::{Awaited, PendingStep};
    use bailiwick_envelope::request::Purpose;
    use bailiwick_types::{RequestState, Role};

    let mut desk = Desk::new();
    let paper = Paper::new("suspect", START);
    let id = desk.order(&paper);
    let (jurisdiction, request) = desk.enter(id, &paper);
    let refused = RequestStanding {
        of: OfRequest {
            jurisdiction,
            request,
        },
        state: RequestState::Refused,
        purpose: Purpose::History,
        deadline: START.plus(HOUR * 240),
        lapses: START.plus(HOUR * 240),
        is_emergency: false,
        steps: Vec::new(),
        unsent: Some(true),
        is_wrongly_entered: false,
        lacks_findings: false,
    };
    let in_review = RequestStanding {
        state: RequestState::InReview,
        steps: vec![PendingStep::Action(Awaited::Approvals(Role::Workflow, 2))],
        ..refused.clone()
    };

    let requests = [refused, in_review];
    for (count, expected) in [(1, Phase::ToSend), (2, Phase::Checking)] {
        let seen = Seen {
            requests: &requests[..count],
            ..Seen::default()
        };
        let state = phase(&desk.cases, id, &seen, desk.now).expect("the case");
        assert_eq!(state.phase, expected);
    }
}

#[test]
fn an_answer_is_no_task_and_is_not_sent_twice_while_its_e_mail_waits() {
    let mut desk = Desk::new();
    let id = desk.receive();
    desk.read(id, Content::NewOrder);
    let (jurisdiction, request) = desk.enter(id, &Paper::new("suspect", START));
    let opened = [RequestStanding {
        of: OfRequest {
            jurisdiction,
            request,
        },
        state: RequestState::Delivered,
        purpose: Purpose::History,
        deadline: START.plus(HOUR * 240),
        lapses: START.plus(HOUR * 240),
        is_emergency: false,
        steps: Vec::new(),
        unsent: Some(true),
        is_wrongly_entered: false,
        lacks_findings: false,
    }];

    let posted_at = desk.now;
    let mail = desk.new_id();
    let post = |mail, at| answer(mail, &[(jurisdiction, request)], name("ada"), at);
    desk.change(id, post(mail, posted_at));

    let check = |desk: &Desk, now: Timestamp, is_open: bool| {
        for reader in [Reader::Person, Reader::Program] {
            let seen = Seen {
                requests: &opened,
                reader,
                ..Seen::default()
            };
            let state = phase(&desk.cases, id, &seen, now).expect("the case");
            let has_task = state.tasks.iter().any(|task| task.duty == Duty::Send);
            assert_eq!(has_task, is_open || reader == Reader::Program);
            assert_eq!(state.phase, Phase::ToSend);
            assert!(state.due.is_some());
        }

        let second = Event::Case(id, post(Digest([2; 32]), now));
        let refusal = apply(&desk.cases, second, now).err();
        assert_eq!(refusal, (!is_open).then_some(Refused::BEING_SENT));
    };

    check(&desk, posted_at, false);
    check(&desk, posted_at.plus(CLERKS_PATIENCE), true);
    desk.change(id, Change::Delivered(mail, Delivery::Failed));
    check(&desk, posted_at, true);
}

#[test]
fn a_case_with_two_signed_orders_is_neither_withdrawn_nor_corrected() {
    for (accounts, expected) in [
        (&["first"][..], None),
        (&["first", "second"], Some(Refused::SEVERAL_ORDERS)),
    ] {
        let mut desk = Desk::new();
        let id = desk.receive();
        for account in accounts {
            let request = (place("DE"), RequestId(desk.new_id().0));
            let mut entered = Paper::new(account, START).entered(request, 0, name("ada"));
            if let Change::Entered(entry) = &mut entered {
                entry.is_signed = true;
            }
            desk.change(id, entered);
        }

        for action in [FilingAction::Withdraw, FilingAction::Correct] {
            let event = Event::Case(id, filed(action, None, name("ada")));
            assert_eq!(apply(&desk.cases, event, desk.now).err(), expected);
        }
    }
}
