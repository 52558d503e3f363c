//! Tests the page of a case whose order has an approved part and a refused one.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_answer::cover::Period;
use bailiwick_answer::order::{Matches, Outline, SearchReport, Status};
use bailiwick_api::cases::{CaseList, OrderCase};
use bailiwick_api::desk::{KeptOrder, OfRequest, RequestDetail, SignerDetail};
use bailiwick_casework::mail::messages::{Conversation, EnteredHold, OrderChange};
use bailiwick_casework::mail::{CaseMail, NewMail};
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty, Phase, Urgency};
use bailiwick_daemon::clock;
use bailiwick_envelope::case::{Correction, PendingStep};
use bailiwick_envelope::statement::Stated;
use bailiwick_types::{Category, Digest, HoldId, RequestId, RequestState};
use serde_json::json;

use crate::pages::desk::tests::{assert_says, dropped, signed};
use crate::pages::standing::duty_name;
use crate::testing::desk::{Desk, VOIDED};
use crate::testing::{World, name, request};
use crate::words::{case_page, desk};

const ORDER: &str = include_str!("../../../../../../../config/order.json");
/// Two of the mock desk's requests. The records of the first are ready to be opened.
const APPROVED: RequestId = RequestId([2; 32]);
const REFUSED: RequestId = RequestId([8; 32]);

fn path(request: RequestId) -> String {
    format!("/requests/DE/{request}")
}

/// Makes both requests the parts of one case, and returns its id. `second` is what the letter says
/// about the refused part.
async fn two_parts(world: &World, cookie: &str, second: Status) -> Digest {
    changed_parts(world, cookie, second, |_| {}).await
}

async fn changed_parts(
    world: &World,
    cookie: &str,
    second: Status,
    change: fn(&mut Outline),
) -> Digest {
    changed_case(world, cookie, second, |_, outline| change(outline)).await
}

async fn changed_case(
    world: &World,
    cookie: &str,
    second: Status,
    change: impl FnOnce(&mut OrderCase, &mut Outline),
) -> Digest {
    let (order, _) = dropped(world, &[signed(ORDER).as_bytes()], cookie).await;
    let id: Digest = order["/orders/".len()..].parse().expect("an id");
    let mut case = OrderCase::default();
    let mut parts = Vec::new();
    for (part, state, status) in [
        (APPROVED, RequestState::Disclosed, Status::Open),
        (REFUSED, RequestState::Refused, second),
    ] {
        case.requests.push(RequestDetail {
            id: part,
            state,
            waits_for: Vec::new(),
            lapses: clock::now().plus(Duration::from_hours(1)).into(),
            unsent: Some(true),
            ..request()
        });

        parts.push(json!({
            "jurisdiction": "DE", "request": part, "is_search": false, "targets": [0], "status": status,
            "is_narrowed": false, "is_narrower_repeat": false, "is_compared": true,
        }));

        let kept = KeptOrder::new(ORDER.to_owned(), id);
        world
            .office
            .answer(&format!("/v1{}/order", path(part)), &kept);
    }

    let heading = json!({
        "sender": [], "signatory": [], "authority": "", "reference": "", "case": "",
        "received_at": clock::now(), "written_at": clock::now(),
    });
    let outline = json!({
        "heading": heading, "language": Language::English, "legal_basis": "", "parts": parts,
        "targets": [{"name": "account-4711", "ports": []}],
    });
    let mut outline = serde_json::from_str(&outline.to_string()).expect("an outline");
    change(&mut case, &mut outline);
    case.outline = serde_json::to_string(&outline).expect("JSON");

    world
        .office
        .answer(&format!("/v1/arrivals/{id}/case"), &case);

    let mail = CaseMail {
        arrival: id,
        address: Some("post@ag.example".to_owned()),
        ..CaseMail::default()
    };
    world
        .office
        .answer(&format!("/v1{}/mail", path(APPROVED)), &mail);

    id
}

#[tokio::test]
async fn a_voided_request_is_offered_again_with_its_findings_and_a_refused_one_is_not() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = changed_case(&world, &ada, Status::Refused(Vec::new()), |case, _| {
        case.requests.push(RequestDetail {
            id: VOIDED,
            ..request()
        });
    })
    .await;
    let mut kept = KeptOrder::new(ORDER.to_owned(), id);
    kept.findings = Some(r#"{"protected": ["lawyer"]}"#.to_owned());

    world
        .office
        .answer(&format!("/v1{}/order", path(VOIDED)), &kept);

    for (request, is_offered) in [(REFUSED, false), (APPROVED, false), (VOIDED, true)] {
        let renew = format!("{}/renew", path(request));
        let page = world.get(&path(request), &ada).await.text;
        assert_eq!(page.contains(&renew), is_offered, "{page}");

        let opened = world.post(&renew, &[], &ada).await;
        let form = world.get(opened.location(), &ada).await.text;
        assert_eq!(form.contains("was-narrowed"), is_offered, "{form}");
        assert_eq!(
            form.contains(r#"value="lawyer" checked"#),
            is_offered,
            "{form}"
        );
    }

    let form = [
        ("recipient", "desk-1"),
        ("kind", "ip"),
        ("account", "account-4711"),
        ("was-narrowed", "checked"),
    ];
    for (sent, is_stopped) in [(&form[..3], true), (&form[..], false)] {
        let page = world
            .post(&format!("/orders/{id}/enter"), sent, &ada)
            .await
            .text;
        assert_eq!(
            page.contains("covered only a part of the order"),
            is_stopped,
            "{page}"
        );
    }
}

#[tokio::test]
async fn a_case_with_several_parts_has_the_badge_of_its_phase() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = two_parts(&world, &ada, Status::Refused(Vec::new())).await;
    for (phase, duty, is_held_back, badge) in [
        (Phase::Checking, Duty::CallBack, true, "In progress"),
        (Phase::Cleared, Duty::Open, false, "Released"),
        (Phase::Cleared, Duty::Open, true, "Held back"),
        (Phase::ToSend, Duty::Letter, false, "To send"),
        (Phase::Sent, Duty::Notice, false, "Closed"),
    ] {
        let case = CaseTasks {
            phase: Some(phase),
            tasks: vec![CaseTask::new(duty, Urgency::Routine, None)],
            ..CaseTasks::new(clock::now().into())
        };
        world
            .office
            .answer(&format!("/v1/arrivals/{id}/tasks"), &case);
        let mut kept = KeptOrder::new(ORDER.to_owned(), id);
        kept.has_unread_mail = Some(is_held_back);
        world
            .office
            .answer(&format!("/v1{}/order", path(APPROVED)), &kept);

        let page = world.get(&path(APPROVED), &ada).await.text;
        let lead = page.lines().find(|line| line.contains(r#"class="lead""#));
        assert!(
            lead.is_some_and(|lead| lead.contains(&format!(">{badge}</b>"))),
            "{lead:?}"
        );
    }
}

#[tokio::test]
async fn the_list_and_the_page_offer_no_records_that_are_held_back() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = two_parts(&world, &ada, Status::Refused(Vec::new())).await;
    let mut open = CaseTask::new(Duty::Open, Urgency::Routine, None);
    open.request = Some(OfRequest {
        jurisdiction: request().jurisdiction,
        request: APPROVED,
    });
    let mut read = CaseTask::new(Duty::ReadMessage, Urgency::Routine, None);
    read.message = Some(Digest([3; 32]));

    for (tasks, is_held_back) in [(vec![open.clone()], false), (vec![read, open], true)] {
        serve_tasks(&world, id, Phase::Cleared, tasks);
        let mut kept = KeptOrder::new(ORDER.to_owned(), id);
        kept.has_unread_mail = Some(is_held_back);
        world
            .office
            .answer(&format!("/v1{}/order", path(APPROVED)), &kept);

        let list = list_with(&world, &ada, id, RequestState::Disclosed).await;
        for page in [list, world.get(&path(APPROVED), &ada).await.text] {
            assert_eq!(page.contains(">Held back</b>"), is_held_back, "{page}");
            for text in [">Ready to open</b>", "Open the records"] {
                assert_eq!(page.contains(text), !is_held_back, "{text}: {page}");
            }
        }
    }
}

#[tokio::test]
async fn the_list_calls_a_recalled_request_withdrawn_if_its_order_is() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = Digest([4; 32]);
    for (phase, badge) in [(Phase::Withdrawn, "Withdrawn"), (Phase::Sent, "Recalled")] {
        serve_tasks(&world, id, phase, Vec::new());
        let list = list_with(&world, &ada, id, RequestState::Recalled).await;
        assert!(list.contains(&format!(">{badge}</b>")), "{list}");
    }
}

fn serve_tasks(world: &World, id: Digest, phase: Phase, tasks: Vec<CaseTask>) {
    let case = CaseTasks {
        arrival: Some(id),
        phase: Some(phase),
        tasks,
        ..CaseTasks::new(clock::now().into())
    };
    world
        .office
        .answer(&format!("/v1/arrivals/{id}/tasks"), &case);
}

/// Returns the list of all cases, in which the case `id` has one request.
async fn list_with(world: &World, cookie: &str, id: Digest, state: RequestState) -> String {
    let mut list = CaseList::default();
    list.requests.push(RequestDetail {
        id: APPROVED,
        state,
        waits_for: Vec::new(),
        lapses: clock::now().plus(Duration::from_hours(1)).into(),
        unsent: Some(true),
        ..request()
    });
    let parts = json!([{"request": APPROVED, "arrival": id}]);
    list.arrivals = serde_json::from_str(&parts.to_string()).expect("parts");

    *world.approver.found.lock().expect("unpoisoned") = Some(list);
    world.get("/cases", cookie).await.text
}

#[tokio::test]
async fn the_next_step_is_the_first_task_that_the_desk_lists() {
    use Duty::{GivePassphrase, Letter, MailFailed, Open, ReadMessage, TellUsers};

    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = two_parts(&world, &ada, Status::Refused(Vec::new())).await;
    let task = |duty: &Duty| {
        let of = |part| OfRequest {
            jurisdiction: request().jurisdiction,
            request: part,
        };
        let mut task = CaseTask::new(*duty, Urgency::Routine, None);
        match duty {
            Open => task.request = Some(of(APPROVED)),
            Letter => task.request = Some(of(REFUSED)),
            ReadMessage => task.message = Some(Digest([3; 32])),
            _ => {}
        }
        task
    };

    // The requests stay the same, and would by themselves always ask for the records to be opened.
    for (duties, next) in [
        (&[Open, Letter][..], Some(Open)),
        (&[Letter], Some(Letter)),
        (&[MailFailed, Open], Some(MailFailed)),
        (&[Open, TellUsers], Some(Open)),
        (&[GivePassphrase, TellUsers], Some(GivePassphrase)),
        (&[ReadMessage, Open], None),
        (&[], None),
    ] {
        let case = CaseTasks {
            arrival: Some(id),
            tasks: duties.iter().map(task).collect(),
            ..CaseTasks::new(clock::now().into())
        };
        world
            .office
            .answer(&format!("/v1/arrivals/{id}/tasks"), &case);

        let page = world.get(&format!("/orders/{id}/case"), &ada).await.text;
        let headings: Vec<&str> = page
            .lines()
            .filter(|line| line.contains(r#"<h2 id="next">"#))
            .collect();
        assert_eq!(headings.len(), usize::from(next.is_some()), "{duties:?}");
        if let Some(duty) = next {
            let name = duty_name(Language::English, duty);
            assert!(headings[0].contains(name), "{duties:?}: {headings:?}");
        }

        let opens = page.contains(&format!("{}/answer\"", path(APPROVED)));
        assert_eq!(opens, duties.contains(&Open), "{duties:?}");
        assert_eq!(page.contains(r#"id="idle""#), duties.is_empty());
    }
}

#[tokio::test]
async fn every_address_of_a_case_shows_its_state_its_next_step_and_its_history() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = two_parts(&world, &ada, Status::Refused(Vec::new())).await;
    for address in [
        format!("/orders/{id}"),
        format!("/orders/{id}/case"),
        path(APPROVED),
    ] {
        let page = world.get(&address, &ada).await.text;
        let mut rest = page.as_str();
        for text in [
            format!("Case number <b>{}</b>", id.short()).as_str(),
            "In progress</b>",
            r#"<h2 id="next">Open the records</h2>"#,
            &format!("href=\"{}\"", path(REFUSED)),
            r#"id="history""#,
            "entered the request",
            "stopped the request",
        ] {
            let found = rest.split_once(text);
            (_, rest) = found.unwrap_or_else(|| panic!("{address} lacks {text}: {page}"));
        }

        assert_eq!(page.matches(r#"id="next""#).count(), 1, "{page}");
        assert!(!page.contains("This order can be entered"), "{page}");
    }

    let refused = world.get(&path(REFUSED), &ada).await;
    assert_says(
        &refused,
        &[&id.short(), &format!("{}/letter\"", path(REFUSED))],
    );
    assert!(
        !refused
            .text
            .contains(&format!("{}/answer\"", path(APPROVED)))
    );
}

#[tokio::test]
async fn a_withdrawn_order_keeps_its_sent_letter_unless_a_request_was_recalled() {
    for (state, has_letter) in [
        (RequestState::Refused, true),
        (RequestState::Recalled, false),
    ] {
        let world = World::at(&Arc::default());
        let ada = world.cookie();
        let id = changed_case(&world, &ada, Status::Refused(Vec::new()), |case, _| {
            case.requests[1].state = state;
            case.requests[1].unsent = Some(false);
        })
        .await;

        let conversation = Conversation {
            withdrawal: Some(OrderChange {
                message: id,
                by: name("noah"),
                at: clock::now(),
            }),
            ..Conversation::default()
        };
        let messages = format!("/v1/arrivals/{id}/messages");
        world.office.answer(&messages, &conversation);

        let download = world.get(&format!("/orders/{id}/answer"), &ada).await;
        assert_eq!(download.status.is_success(), has_letter, "{state:?}");
    }
}

#[tokio::test]
async fn two_orders_of_one_arrival_get_no_common_letter() {
    for (reference, has_letter) in [("1 JS 47-26", true), ("1 Js 48/26", false)] {
        let world = World::at(&Arc::default());
        let ada = world.cookie();
        let id = changed_case(&world, &ada, Status::Refused(Vec::new()), |case, _| {
            case.requests[0].reference = "1 Js 47/26".to_owned();
            case.requests[1].reference = reference.to_owned();
        })
        .await;
        let letter = format!("/orders/{id}/answer");

        let page = world.get(&path(REFUSED), &ada).await.text;
        assert_eq!(page.contains(&letter), has_letter, "{page}");
        assert_eq!(page.contains("requests of another order"), !has_letter);
        assert!(page.contains(&format!("{}/letter\"", path(REFUSED))));

        let download = world.get(&letter, &ada).await;
        assert_eq!(download.status.is_success(), has_letter);
    }
}

#[tokio::test]
async fn a_case_leads_to_the_letter_about_its_wrong_answer() {
    use bailiwick_api::desk::Pending;

    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let ada = world.cookie();
    let mut sent = RequestDetail {
        state: RequestState::Closed,
        unsent: Some(false),
        ..request()
    };
    sent.set_steps(&[]);
    let own = sent.id;
    *desk.changed.lock().expect("unpoisoned") = Some(sent);

    for (wrong, is_due) in [(own, true), (REFUSED, false)] {
        let mut view = bailiwick_testkit::views::view_about(&[]);
        view.id = wrong;
        let mut pending = Pending::default();
        pending.corrections = vec![bailiwick_api::desk::CorrectionTask::new(
            &view,
            clock::now(),
        )];
        world.office.answer("/v1/pending", &pending);

        let page = world.get(&path(own), &ada).await.text;
        assert_eq!(page.contains("/corrections/"), is_due, "{page}");
        let idle = Language::English.of(desk::NOTHING_TO_DO);
        assert_eq!(page.contains(idle), !is_due, "{page}");
    }
}

#[tokio::test]
async fn the_history_has_the_earlier_version_and_the_holds() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let (order, _) = dropped(&world, &[signed(ORDER).as_bytes()], &ada).await;
    let jurisdiction = request().jurisdiction;
    let hold = HoldId([7; 32]);
    let conversation = Conversation {
        replaced: vec![(jurisdiction, APPROVED)],
        holds: vec![EnteredHold {
            jurisdiction,
            id: hold,
            by: name("noah"),
            at: clock::now(),
        }],
        ..Conversation::default()
    };

    let messages = format!("/v1/arrivals/{}/messages", &order["/orders/".len()..]);
    world.office.answer(&messages, &conversation);
    assert_says(
        &world.get(&order, &ada).await,
        &[
            "entered the request",
            "Earlier version",
            &format!("/holds/{jurisdiction}/{hold}\">entered a hold"),
        ],
    );
}

#[tokio::test]
async fn one_button_opens_and_sends_only_a_whole_answer() {
    let send = format!("{}/send", path(APPROVED));
    for (second, is_offered) in [(Status::Refused(Vec::new()), true), (Status::Open, false)] {
        let desk = Arc::new(Desk::default());
        let world = World::at(&desk);
        let ada = world.cookie();
        two_parts(&world, &ada, second).await;

        let page = world.get(&path(APPROVED), &ada).await.text;
        let button = Language::English.of(case_page::OPEN_AND_SEND);
        assert_eq!(
            page.contains(button) && page.contains(&send),
            is_offered,
            "{page}"
        );

        // The mock's outline still calls the part open afterwards, so the letter would lack the
        // records.
        let id = Digest([3; 32]).to_string();
        let part = APPROVED.to_string();
        let form = [
            ("id", id.as_str()),
            ("to", "post@ag.example"),
            ("part", &part),
        ];
        assert_eq!(
            world.post(&send, &form, &ada).await.location(),
            path(APPROVED)
        );
        assert_eq!(desk.opened.lock().expect("unpoisoned").len(), 1);

        let mail = format!("/v1{}/mail", path(APPROVED));
        assert!(world.office.posted::<NewMail>(&mail).is_empty());
    }
}

#[tokio::test]
async fn a_clerk_signs_her_transcription_on_the_page_of_the_case() {
    let desk = Arc::new(Desk::default());
    *desk.signer.lock().expect("unpoisoned") = Some(SignerDetail {
        ready: true,
        seat: None,
        states: vec!["transcribed".to_owned()],
    });

    let world = World::at(&desk);
    let ada = world.cookie();
    let address = path(RequestId([1; 32]));
    let mut kept = KeptOrder::new(ORDER.to_owned(), Digest([7; 32]));
    let findings =
        json!({"protected": ["journalist"], "points": [{"address": "192.0.2.7", "port": 4711}]});
    kept.findings = Some(findings.to_string());
    world.office.answer(&format!("/v1{address}/order"), &kept);

    for (clerk, is_offered) in [("noah", false), ("ada", true)] {
        let mut typed = RequestDetail {
            state: RequestState::Incomplete,
            entered_by: name(clerk),
            ..request()
        };

        let lacking = Correction::Transcription(name(clerk));
        typed.set_steps(&[PendingStep::Correction(lacking, clock::now())]);
        *desk.changed.lock().expect("unpoisoned") = Some(typed);

        let page = world.get(&address, &ada).await;
        assert_eq!(
            page.text.contains("data-challenge"),
            is_offered,
            "{}",
            page.text
        );
        assert_eq!(page.text.contains("Enter it in my name"), !is_offered);
        assert!(
            !page
                .text
                .contains(Language::English.of(desk::NOTHING_TO_DO))
        );

        if is_offered {
            assert_says(
                &page,
                &["A journalist", "192.0.2.7:4711", "your terms of service"],
            );
            world.sign_here(&address, &page, &ada).await;
        }
    }

    let signed = desk.statements.lock().expect("unpoisoned");
    let stated: Vec<_> = signed.iter().map(|statement| &statement.what).collect();
    assert_eq!(stated, [&Stated::Transcribed]);
}

#[tokio::test]
async fn the_order_is_folded_below_the_signature_only_directly_after_its_entry() {
    let desk = Arc::new(Desk::default());
    *desk.signer.lock().expect("unpoisoned") = Some(SignerDetail {
        ready: true,
        seat: None,
        states: vec!["transcribed".to_owned()],
    });

    let mut typed = RequestDetail {
        id: APPROVED,
        state: RequestState::Incomplete,
        entered_by: name("ada"),
        ..request()
    };

    let lacking = Correction::Transcription(name("ada"));
    typed.set_steps(&[PendingStep::Correction(lacking, clock::now())]);
    *desk.changed.lock().expect("unpoisoned") = Some(typed.clone());

    let world = World::at(&desk);
    let ada = world.cookie();
    let id = changed_case(&world, &ada, Status::Open, |case, _| {
        case.requests[0] = typed
    })
    .await;

    let fields = [
        ("place", "DE"),
        ("recipient", "desk-1"),
        ("account", "account-4711"),
        ("kind", "ip"),
    ];
    let entered = world
        .post(&format!("/orders/{id}/enter"), &fields, &ada)
        .await;

    let later = world.get(&format!("/orders/{id}/case"), &ada).await;
    for (page, is_folded) in [(entered.text, true), (later.text, false)] {
        let (above, below) = page.split_once("data-challenge").expect("a signature");
        assert!(above.contains(r#"id="summary""#), "{page}");
        assert_eq!(
            above.contains(Language::English.of(case_page::JUST_COMPARED)),
            is_folded,
            "{page}"
        );
        assert_eq!(
            below.contains(r#"<details id="the-order">"#),
            is_folded,
            "{page}"
        );

        let table = if is_folded { below } else { above };
        assert!(table.contains("your terms of service"), "{page}");
        assert_eq!(page.matches("your terms of service").count(), 1, "{page}");
    }
}

#[tokio::test]
async fn a_clerk_learns_whom_to_ask_about_a_request_above_a_budget() {
    use bailiwick_api::desk::MemberWords;
    use bailiwick_envelope::case::Awaited;
    use bailiwick_types::{Role, Slot};

    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let ada = world.cookie();
    let reason = "1200 records are more than the 1000";
    for state in [RequestState::Approved, RequestState::Failed] {
        let mut stuck = RequestDetail { state, ..request() };
        stuck.set_steps(&[PendingStep::Action(Awaited::Releases(Role::Workflow, 2))]);
        stuck.not_released.push(MemberWords {
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            reason: reason.to_owned(),
        });
        *desk.changed.lock().expect("unpoisoned") = Some(stuck);

        let page = world.get(&path(RequestId([1; 32])), &ada).await;
        let says = |text| page.text.contains(Language::English.of(text));
        let has_failed = state == RequestState::Failed;
        assert_eq!(says(desk::RELEASE_HINT), !has_failed);
        assert_eq!(says(desk::NOTHING_TO_DO), !has_failed);
        assert_eq!(says(desk::NOT_RELEASED), has_failed);
        assert_eq!(page.text.contains(reason), has_failed);
    }
}

#[tokio::test]
async fn a_missing_request_is_the_next_step() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let add = |outline: &mut Outline| outline.add_missing("FR".parse().expect("a state"), false);
    changed_parts(&world, &ada, Status::Refused(Vec::new()), add).await;
    let page = world.get(&path(APPROVED), &ada).await;
    assert_says(&page, &["Enter the order in FR</a></h2>"]);
    assert_eq!(page.text.matches(r#"id="next""#).count(), 1);
    assert!(
        !page
            .text
            .contains(Language::English.of(case_page::OPEN_AND_SEND))
    );
}

#[tokio::test]
async fn a_clerk_leaves_a_missing_part_out_on_purpose() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let add = |outline: &mut Outline| outline.add_missing("FR".parse().expect("a state"), false);
    let id = changed_parts(&world, &ada, Status::Refused(Vec::new()), add).await;
    let form = format!("/orders/{id}/missing");
    let upstream = format!("/v1/arrivals/{id}/missing");
    assert_says(
        &world.get(&path(APPROVED), &ada).await,
        &[&form, "Leave FR out of the answer"],
    );

    world.office.answer(&upstream, &json!({}));
    world.post(&form, &[], &ada).await;
    world.post(&form, &[("leave_out", "FR")], &ada).await;
    assert_eq!(
        world.office.posted::<serde_json::Value>(&upstream),
        [json!({"leave_out": []}), json!({"leave_out": ["FR"]})]
    );
}

#[tokio::test]
async fn unread_mail_holds_back_the_download_of_a_denial() {
    for has_mail in [false, true] {
        let world = World::at(&Arc::default());
        let ada = world.cookie();
        let empty = Status::NoData {
            kinds: vec![Category::Ip],
            period: Period {
                from: clock::now(),
                to: clock::now(),
            },
        };
        let id = changed_parts(&world, &ada, empty, |outline| drop(outline.parts.remove(0))).await;
        let mut kept = KeptOrder::new(ORDER.to_owned(), id);
        kept.has_unread_mail = Some(has_mail);

        world
            .office
            .answer(&format!("/v1{}/order", path(APPROVED)), &kept);

        let download = world.get(&format!("/orders/{id}/answer"), &ada).await;
        assert_eq!(download.status, if has_mail { 409 } else { 200 });
    }
}

#[tokio::test]
async fn an_order_that_fails_in_one_jurisdiction_is_entered_nowhere() {
    let mock = Arc::new(Desk::default());
    let world = World::at(&mock);
    let ada = world.cookie();
    let (order, _) = dropped(&world, &[signed(ORDER).as_bytes()], &ada).await;
    let fields = [
        ("place", "DE"),
        ("place", "NL"),
        ("recipient", "desk-1"),
        ("account", "account-4711"),
        ("kind", "ip"),
    ];
    let page = world.post(&format!("{order}/enter"), &fields, &ada).await;
    assert_says(&page, &[Language::English.of(desk::ENTERED_NOWHERE)]);
    assert!(mock.entered.lock().expect("unpoisoned").is_empty());
}

#[tokio::test]
async fn a_search_that_names_nobody_leads_on_to_the_accounts() {
    let world = World::at(&Arc::default());
    let searched = Status::Searched(SearchReport::default());
    changed_parts(&world, &world.cookie(), searched, |outline| {
        outline.parts[1].is_search = true;
        outline.parts[1].targets.clear();
        assert!(!super::parts::awaits_entry(outline));
        outline.parts.remove(0);
        assert!(super::parts::awaits_entry(outline));
    })
    .await;
}

#[tokio::test]
async fn a_search_is_followed_once_the_request_about_its_people_is_entered() {
    use RequestState::{Disclosed, Withdrawn};

    let world = World::at(&Arc::default());
    changed_parts(&world, &world.cookie(), Status::Open, |outline| {
        for (state, is_closed, is_followed) in [
            (Some(Disclosed), true, true),
            (Some(Disclosed), false, false),
            (Some(Withdrawn), true, false),
            (None, true, false),
        ] {
            let found = Matches {
                accounts: 1,
                ..Matches::default()
            };
            outline.parts[1].status = Status::Searched(SearchReport {
                matches: [(0, found)].into(),
                is_closed,
                ..SearchReport::default()
            });

            let mut case = OrderCase::default();
            case.requests
                .extend(state.map(|state| RequestDetail { state, ..request() }));
            assert_eq!(
                super::parts::has_followed_searches(&case, outline),
                is_followed
            );
        }
    })
    .await;
}

#[tokio::test]
async fn a_clerk_who_may_not_open_records_is_told_who_can() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    two_parts(&world, &ada, Status::Refused(Vec::new())).await;

    for (barred, can_open) in [("noah", true), ("ada", false)] {
        *world.barred.lock().expect("unpoisoned") = barred;
        let page = world.get(&path(APPROVED), &ada).await.text;
        let form = format!("{}/answer\"", path(APPROVED));
        assert_eq!(page.contains(&form), can_open, "{page}");
        assert_eq!(
            page.contains("A clerk who may open records"),
            !can_open,
            "{page}"
        );
    }
}

#[tokio::test]
async fn an_answer_that_is_being_sent_is_not_offered_again() {
    use bailiwick_casework::mail::{Delivery, MailKind, SentMail};

    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let ada = world.cookie();
    let id = changed_case(&world, &ada, Status::Refused(Vec::new()), |case, _| {
        case.requests[0].state = RequestState::Delivered;
        *desk.changed.lock().expect("unpoisoned") = Some(case.requests[0].clone());
    })
    .await;
    let mut send = CaseTask::new(Duty::Send, Urgency::Routine, None);
    send.request = Some(OfRequest {
        jurisdiction: request().jurisdiction,
        request: APPROVED,
    });

    // The desk lists the task again once the e-mail has failed or expired.
    for (delivery, duty) in [
        (Delivery::Waiting, None),
        (Delivery::Waiting, Some(Duty::Send)),
        (Delivery::Waiting, Some(Duty::Find)),
        (Delivery::Failed, Some(Duty::Send)),
    ] {
        let is_listed = duty.is_some();
        let tasks = Vec::from_iter(duty.map(|duty| {
            let mut task = send.clone();
            task.duty = duty;
            task
        }));
        serve_tasks(&world, id, Phase::ToSend, tasks);
        let mail = CaseMail {
            arrival: id,
            address: Some("post@ag.example".to_owned()),
            sent: vec![SentMail {
                id,
                kind: MailKind::AnswerForCertificate,
                to: String::new(),
                by: Some(name("ada")),
                at: clock::now(),
                delivery,
                refusal: None,
                changed_at: clock::now(),
            }],
            ..CaseMail::default()
        };
        world
            .office
            .answer(&format!("/v1{}/mail", path(APPROVED)), &mail);

        let page = world.get(&path(APPROVED), &ada).await.text;
        assert_eq!(page.contains("is being sent"), !is_listed, "{page}");
        if duty == Some(Duty::Find) {
            continue;
        }

        for offer in [
            &format!("/orders/{id}/mail\""),
            &format!("/orders/{id}/sent\""),
            "Send the answer",
        ] {
            assert_eq!(page.contains(offer), is_listed, "{offer}: {page}");
        }

        let list = list_with(&world, &ada, id, RequestState::Delivered).await;
        assert_eq!(list.contains("Send the answer"), is_listed, "{list}");
    }
}
