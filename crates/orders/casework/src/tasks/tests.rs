//! Tests which tasks a case has, and how cases are sorted.

use bailiwick_api::desk::OfRequest;
use bailiwick_api::schema::Schemas;
use bailiwick_envelope::case::{Awaited, Correction, PendingStep};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestId, RequestState, Role};

use super::*;

const NOW: Timestamp = Timestamp(1_800_000_000_000_000);

fn after(hours: u64) -> Timestamp {
    NOW.plus(Duration::from_secs(hours * 3600))
}

/// Builds a request whose reply is due in 240 hours.
fn request(state: RequestState, steps: &[PendingStep]) -> RequestStanding {
    RequestStanding {
        of: OfRequest {
            jurisdiction: "DE".parse().expect("a state"),
            request: RequestId([1; 32]),
        },
        state,
        purpose: Purpose::History,
        deadline: after(240),
        lapses: after(1000),
        is_emergency: false,
        steps: steps.to_vec(),
        unsent: Some(true),
        is_wrongly_entered: false,
        lacks_findings: false,
    }
}

fn message(urgency: Urgency) -> UnreadMessage {
    UnreadMessage {
        id: Digest([2; 32]),
        received_at: NOW,
        urgency,
    }
}

fn duties(tasks: &[CaseTask]) -> Vec<Duty> {
    tasks.iter().map(|task| task.duty).collect()
}

#[test]
fn a_voided_request_waits_only_to_be_entered_again() {
    let mut voided = request(RequestState::InReview, &[PendingStep::Comparison]);
    voided.is_wrongly_entered = true;
    assert_eq!(duties(&request_tasks(&voided, NOW)), [Duty::EnterAgain]);
}

#[test]
fn a_request_has_one_task_after_its_review_until_its_reply_is_sent() {
    for state in RequestState::ALL {
        let [in_time, late] = match state {
            RequestState::Disclosed => [Some(Duty::Open), Some(Duty::Missed)],
            RequestState::Delivered | RequestState::Closed => [Some(Duty::Send); 2],
            RequestState::Refused | RequestState::NoData | RequestState::Lapsed => {
                [Some(Duty::Letter); 2]
            }
            _ => [None; 2],
        };

        let mut request = request(state, &[]);
        for (now, duty) in [(NOW, in_time), (request.lapses, late)] {
            let tasks = request_tasks(&request, now);
            assert_eq!(duties(&tasks), Vec::from_iter(duty), "{state}");
        }

        request.unsent = Some(false);
        assert_eq!(request_tasks(&request, request.lapses), [], "{state}");
    }
}

#[test]
fn only_another_authority_has_longer_than_the_legal_deadline() {
    let late = after(500);
    let correction = |by| PendingStep::Correction(Correction::Order, by);
    for (step, duty, hours) in [
        (correction(late), Duty::Correction, 240),
        (correction(after(5)), Duty::Correction, 5),
        (Awaited::Panel(2).into(), Duty::Panel, 240),
        (Awaited::Validation(late).into(), Duty::Validation, 500),
        (
            Awaited::EnforcingAuthority(late).into(),
            Duty::Clearance,
            500,
        ),
    ] {
        let request = request(RequestState::Incomplete, &[step.clone(), step]);
        let found: Vec<_> = request_tasks(&request, NOW)
            .iter()
            .map(|task| (task.duty, task.due))
            .collect();
        assert_eq!(found, [(duty, Some(after(hours).into()))]);
    }
}

#[test]
fn an_unread_message_comes_before_every_other_task() {
    let approval = Awaited::Approvals(Role::Workflow, 2).into();
    let validation = Awaited::Validation(after(1)).into();
    let mut case = CaseStanding {
        requests: vec![
            request(RequestState::InReview, &[approval]),
            RequestStanding {
                is_emergency: true,
                deadline: after(8),
                ..request(RequestState::Delivered, &[validation])
            },
            request(RequestState::Disclosed, &[]),
        ],
        unread: vec![message(Urgency::Routine)],
        is_unchecked: true,
        ..CaseStanding::default()
    };

    let tasks = case_tasks(&case, NOW);
    let expected = [
        Duty::ReadMessage,
        Duty::CheckRestored,
        Duty::Open,
        Duty::Send,
        Duty::Validation,
        Duty::ApproveWorkflow,
    ];
    assert_eq!(duties(&tasks), expected);
    assert_eq!(tasks[0].rank(), (Urgency::Emergency, after(4)));

    // An earlier deadline of the case also applies to its message.
    case.requests[1].deadline = after(2);
    let first = case_tasks(&case, NOW)[0].rank();
    assert_eq!(first, (Urgency::Emergency, after(2)));
}

#[test]
fn no_strangers_mail_gets_ahead_of_an_emergency() {
    let waiting = |duty, urgency, hours| CaseStanding {
        unentered: Some(UnenteredOrder {
            duty,
            urgency,
            due: after(hours),
        }),
        ..CaseStanding::default()
    };

    let with_message = |urgency| CaseStanding {
        unread: vec![message(urgency)],
        ..CaseStanding::default()
    };
    let cases = [
        ("stranger", waiting(Duty::SortMail, Urgency::Routine, 0)),
        ("routine", waiting(Duty::Enter, Urgency::Routine, 240)),
        ("forged", waiting(Duty::Enter, Urgency::Claimed, 0)),
        ("forged reply", with_message(Urgency::Claimed)),
        ("urgent reply", with_message(Urgency::Emergency)),
        ("emergency", waiting(Duty::Enter, Urgency::Emergency, 8)),
    ]
    .map(|(title, standing)| {
        let mut case = CaseTasks::new(NOW.into());
        case.title = title.to_owned();
        case.set_tasks(&standing, NOW);
        case
    });

    let list = TodoList::new(cases.into());
    let titles: Vec<&str> = list.cases.iter().map(|case| &case.title[..]).collect();

    // The verified reply is due in four hours, and the emergency in eight.
    let expected = "urgent reply, emergency, forged, forged reply, stranger, routine";
    assert_eq!(titles.join(", "), expected);
    assert_eq!(Schemas::fault::<TodoList>(&serde_json::json!(list)), None);
}

#[test]
fn a_notice_needs_a_clerk_only_when_it_is_their_turn() {
    for (stage, hours, duty) in [
        (NoticeStage::Secret, 0, None),
        (NoticeStage::Due, 1, Some(Duty::TellUsers)),
        (NoticeStage::Confirmed, 1, None),
        (NoticeStage::Confirmed, 0, Some(Duty::ChaseNotice)),
        (NoticeStage::Reported, 1, Some(Duty::SettleNotice)),
    ] {
        let case = CaseStanding {
            notice: Some((stage, after(hours))),
            ..CaseStanding::default()
        };
        assert_eq!(duties(&case_tasks(&case, NOW)), Vec::from_iter(duty));
        assert_eq!(case.deadline(NOW), None, "the authority waits for nothing");
    }
}

#[test]
fn a_search_that_has_found_nobody_needs_only_the_answer() {
    let mut search = request(RequestState::Delivered, &[]);
    (search.purpose, search.of.request) = (Purpose::Search, RequestId([2; 32]));
    let mut case = CaseStanding {
        requests: vec![search.clone()],
        ..CaseStanding::default()
    };
    assert_eq!(duties(&case_tasks(&case, NOW)), [Duty::Find]);
    case.empty_searches.push(search.of.request);
    assert_eq!(duties(&case_tasks(&case, NOW)), [Duty::Send]);
    case.requests.push(request(RequestState::Disclosed, &[]));
    assert_eq!(duties(&case_tasks(&case, NOW)), [Duty::Open]);
}
