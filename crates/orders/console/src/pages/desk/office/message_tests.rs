//! Tests what the pages show of a case's messages, and what they refuse because of them.

use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{KeptOrder, Nothing, RequestDetail};
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, ChangeStatement, Content};
use bailiwick_casework::mail::messages::{
    ChangedOrder, Comment, Conversation, EarlierCase, Filing, FilingAction, FilingResult, Message,
    MessageState, NewComment, OrderChange, SenderCheck,
};
use bailiwick_casework::mail::{ItemKind, MailItem, Mailbox};
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty, Urgency};
use bailiwick_daemon::clock;
use bailiwick_envelope::case::{Correction, PendingStep};
use bailiwick_types::{Digest, RequestId, RequestState, Timestamp};

use crate::testing::desk::Desk;
use crate::testing::{World, name, request};

const ORDER: &str = include_str!("../../../../../../../config/order.json");
const CASE: Digest = Digest([1; 32]);
const MESSAGE: Digest = Digest([3; 32]);
/// A request whose records the mock desk has released.
const REQUEST: RequestId = RequestId([2; 32]);

/// Makes the desk describe an unverified order with one message, and returns the path of its
/// request.
fn serve(world: &World, state: MessageState, change: impl FnOnce(&mut Conversation)) -> String {
    let message = Message {
        id: MESSAGE,
        title: "<b>Wrong account".to_owned(),
        state,
        case: Some(CASE),
        ..Message::default()
    };
    let own = Conversation {
        own: message.clone(),
        ..Conversation::default()
    };
    world
        .office
        .answer(&format!("/v1/arrivals/{MESSAGE}/messages"), &own);

    let mut case = Conversation::default();
    (case.own.id, case.own.sender) = (CASE, SenderCheck::Unverified);
    case.messages.push(message);
    change(&mut case);
    world
        .office
        .answer(&format!("/v1/arrivals/{CASE}/messages"), &case);

    let mut kept = KeptOrder::new(ORDER.to_owned(), CASE);
    kept.has_unread_mail = Some(state != MessageState::Read);
    let path = format!("/requests/DE/{REQUEST}");
    world.office.answer(&format!("/v1{path}/order"), &kept);
    path
}

#[tokio::test]
async fn no_route_gives_out_records_until_a_message_is_settled() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    for (state, is_replaced, part) in [
        (MessageState::Unread, false, Some(r#"id="unread""#)),
        (MessageState::Suggested, false, Some(r#"value="dismiss""#)),
        (MessageState::Read, true, Some("have not confirmed yet")),
        (MessageState::Read, false, None),
    ] {
        let request = serve(&world, state, |case| {
            case.is_withdrawing = is_replaced;
            case.replaced
                .extend(is_replaced.then_some(("DE".parse().expect("a state"), REQUEST)));
        });
        let page = world.get(&request, &ada).await.text;
        assert!(page.contains("Unverified sender") && !page.contains("<b>Wrong"));
        assert!(part.is_none_or(|part| page.contains(part)), "{state:?}");

        for reply in [
            world.drop(&format!("{request}/answer"), &[], &ada).await,
            world.post(&format!("{request}/search"), &[], &ada).await,
            world.get(&format!("/packages/{REQUEST}"), &ada).await,
        ] {
            assert_eq!(
                reply.status == StatusCode::CONFLICT,
                part.is_some(),
                "{state:?}"
            );
        }
    }
}

#[tokio::test]
async fn a_case_shows_its_first_arrival_and_what_its_messages_call_for() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let other = Digest([4; 32]);
    let request = serve(&world, MessageState::Suggested, |case| {
        case.own.at = Timestamp::from_seconds(1_800_000_000);
        case.corrections.push(OrderChange {
            message: MESSAGE,
            by: name("ada"),
            at: clock::now(),
        });
        case.unread_in.push(other);
        case.has_damaged_message = true;
    });

    let page = world.get(&request, &ada).await.text;
    let link = format!("/orders/{other}/case");
    for text in [
        "15 Jan 2027, 08:00 UTC</time></dd>",
        link.as_str(),
        "is damaged on the desk",
        "call the number in the register before you dismiss it",
    ] {
        assert!(page.contains(text), "{text}: {page}");
    }

    // The mock desk has no requests for this case, as after a correction.
    let refused = world.post(&format!("/orders/{CASE}/mail"), &[], &ada).await;
    assert_eq!(refused.status, StatusCode::NOT_FOUND);
    assert!(refused.text.contains(&format!("/orders/{CASE}/case")));
}

/// Makes the desk describe an e-mail that belongs to no case, and accept every statement about it.
fn serve_mail(world: &World, answer: ChangeAnswer, change: impl FnOnce(&mut Conversation)) {
    let mut mail = Conversation::default();
    (mail.own.id, mail.answer) = (MESSAGE, Some(answer));
    change(&mut mail);
    let path = format!("/v1/arrivals/{MESSAGE}");
    world.office.answer(&format!("{path}/messages"), &mail);
    world.office.answer(&format!("{path}/changes"), &Nothing {});
}

fn statements(world: &World) -> Vec<ChangeStatement> {
    world
        .office
        .posted(&format!("/v1/arrivals/{MESSAGE}/changes"))
}

fn has_button(page: &str, id: &str) -> bool {
    page.contains(&format!(r#"<button id="{id}""#))
}

#[tokio::test]
async fn an_unread_e_mail_asks_one_question_in_the_place_of_its_form() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let mail = format!("/mail/{MESSAGE}");
    let form = format!("/orders/{MESSAGE}");
    let answers = [
        ("new-order", Content::NewOrder, form.as_str()),
        ("change", Content::Change, mail.as_str()),
        ("both", Content::Both, mail.as_str()),
        ("neither", Content::Neither, "/"),
    ];

    serve_mail(&world, ChangeAnswer::Open, |_| {});
    for path in [&mail, &form, &format!("{form}/case")] {
        let page = world.get(path, &ada).await.text;
        assert!(
            answers.iter().all(|(id, ..)| has_button(&page, id)),
            "{page}"
        );
        assert!(!page.contains(r#"id="typing""#) && !has_button(&page, "withdraw"));
    }

    assert_eq!(statements(&world), []);
    for (action, content, next) in answers {
        let path = format!("{mail}?case={MESSAGE}");
        let reply = world.post(&path, &[("action", action)], &ada).await;
        assert_eq!(reply.location(), next);
        assert_eq!(
            statements(&world).pop(),
            Some(ChangeStatement::Read { content })
        );
    }
}

#[tokio::test]
async fn a_strangers_e_mail_leads_to_its_question_and_a_cut_list_to_the_rest() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let item = MailItem {
        arrival: MESSAGE,
        kind: ItemKind::Unknown,
        title: "A first order".to_owned(),
        at: clock::now(),
        case: None,
        is_emergency: false,
    };
    let mailbox = Mailbox {
        items: vec![item.clone(); 41],
        discarded: vec![item; 201],
        faults: Vec::new(),
    };
    world.office.answer("/v1/mail", &mailbox);

    for (path, rows, links) in [("/mail", 240, 2), ("/mail?all=true", 242, 0)] {
        let page = world.get(path, &ada).await.text;
        assert_eq!(page.matches(">A first order</a>").count(), rows);
        assert_eq!(page.matches("/mail?all=true").count(), links);
        assert!(page.contains(&format!(r#"href="/orders/{MESSAGE}" id="mail-0""#)));
    }

    for answer in [ChangeAnswer::Open, ChangeAnswer::No] {
        serve_mail(&world, answer, |mail| {
            mail.own.state = MessageState::Unsorted
        });
        let page = world.get(&format!("/orders/{MESSAGE}"), &ada).await.text;
        assert!(has_button(&page, "new-order") && has_button(&page, "change"));
    }
}

#[tokio::test]
async fn a_change_offers_its_orders_and_needs_a_reason_if_it_changes_none() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    for has_changed in [false, true] {
        serve_mail(&world, ChangeAnswer::Yes(ChangeNote::default()), |mail| {
            mail.own.state = MessageState::Unsorted;
            mail.earlier.push(EarlierCase {
                id: Digest([4; 32]),
                orders: vec![ORDER.to_owned()],
                ..EarlierCase::default()
            });

            mail.changed.extend(has_changed.then_some(CASE));
        });

        let page = world.get(&format!("/orders/{MESSAGE}"), &ada).await.text;
        assert!(
            has_button(&page, "withdraw-1") && page.contains("account-4711"),
            "{page}"
        );
        assert!(!page.contains(r#"id="typing""#) && !has_button(&page, "neither"));
        assert!(has_button(&page, "done"));
        assert_eq!(page.contains("say why"), !has_changed);
    }

    let fields = [("changes", "close"), ("changes-note", " by telephone ")];
    let reply = world.post(&format!("/mail/{MESSAGE}"), &fields, &ada).await;
    assert_eq!(reply.location(), "/");

    let note = "by telephone".to_owned();
    assert_eq!(statements(&world), [ChangeStatement::Close { note }]);
}

/// Makes the desk describe an open change that holds back this many orders.
fn serve_change(world: &World, count: u8) {
    serve_mail(world, ChangeAnswer::Yes(ChangeNote::default()), |mail| {
        mail.own.state = MessageState::Unsorted;
        mail.earlier.extend((0..count).map(|number| EarlierCase {
            id: Digest([number; 32]),
            name: format!("{number} Js/27"),
            subjects: format!("Zoë-{number}x"),
            clearance: Some(Digest([100 + number; 32])),
            ..EarlierCase::default()
        }));
    });
}

#[tokio::test]
async fn a_change_lists_all_its_orders_until_the_clerk_narrows_them() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_change(&world, 30);
    for (search, count) in [
        ("", 30),
        ("zoe-29x", 1),
        ("27+Js%2F27+27x", 1),
        ("%3Ci%3E", 0),
    ] {
        let page = world
            .get(&format!("/mail/{MESSAGE}?q={search}"), &ada)
            .await
            .text;
        assert_eq!(page.matches(r#"id="order-"#).count(), count, "{search}");
        let note = format!("Orders that match: {count} of 30.");
        assert_eq!(page.contains(&note), !search.is_empty(), "{page}");
        assert!(!page.contains("<i>"));
    }
}

#[tokio::test]
async fn done_releases_no_order_that_was_entered_after_the_page_was_loaded() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let path = format!("/mail/{MESSAGE}");
    for (shown, present) in [(0, 1), (2, 3), (2, 2), (3, 2)] {
        serve_change(&world, shown);
        let page = world.get(&path, &ada).await.text;
        let (_, rest) = page.split_once(r#"name="listed" value=""#).expect("a list");
        let (listed, _) = rest.split_once('"').expect("its end");

        serve_change(&world, present);
        let before = statements(&world).len();
        let fields = [
            ("changes", "close"),
            ("changes-note", "Not ours"),
            ("listed", listed),
        ];
        let reply = world.post(&path, &fields, &ada).await;
        let is_refused = present > shown;
        assert_eq!(statements(&world).len() == before, is_refused);
        for text in ["A further order has been entered", "Not ours</textarea>"] {
            assert_eq!(reply.text.contains(text), is_refused, "{text}");
        }
    }
}

#[tokio::test]
async fn a_case_without_tasks_is_not_idle_while_it_asks_about_an_e_mail() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let tasks = CaseTasks::new(clock::now().into());
    world
        .office
        .answer(&format!("/v1/arrivals/{CASE}/tasks"), &tasks);

    for asks in [false, true] {
        let request = serve(&world, MessageState::Read, |case| {
            if asks {
                case.later = std::mem::take(&mut case.messages);
                case.clearance = Some(Digest([9; 32]));
            }
        });
        let page = world.get(&request, &ada).await.text;
        assert_eq!(has_button(&page, "not-about-1"), asks, "{page}");
        assert_eq!(page.contains(r#"id="idle""#), !asks, "{page}");
    }
}

#[tokio::test]
async fn a_case_asks_about_each_open_e_mail_without_a_default() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let clearance = Digest([9; 32]);
    for is_entered in [false, true] {
        let request = serve(&world, MessageState::Suggested, |case| {
            case.later = std::mem::take(&mut case.messages);
            case.later[0].changed.push(ChangedOrder {
                id: Digest([4; 32]),
                name: "7 Js 1/27".to_owned(),
                subjects: "account-0815".to_owned(),
            });
            case.subjects = "account-4711".to_owned();
            case.clearance = is_entered.then_some(clearance);
        });
        let page = world.get(&request, &ada).await.text;
        let (_, later) = page.split_once(r#"id="later" open"#).expect("an open list");
        let (later, _) = later.split_once("</details>").expect("its end");
        assert!(later.contains(&format!("/orders/{MESSAGE}/original")));
        assert!(later.contains("7 Js 1/27</a> · account-0815"));
        assert!(later.contains("account-4711") && !later.contains("checked"));
        assert!(!page.contains(r#"id="next""#), "{page}");

        for id in ["about-1", "not-about-1"] {
            assert_eq!(has_button(later, id), is_entered);
        }
    }

    serve_mail(&world, ChangeAnswer::Open, |_| {});
    let path = format!("/mail/{MESSAGE}?case={CASE}");
    for (name, value, next) in [
        ("cleared", clearance, format!("/orders/{CASE}/case")),
        ("changed", CASE, path.clone()),
    ] {
        let value = value.to_string();
        let reply = world
            .post(&path, &[("changes", "mark"), (name, &value)], &ada)
            .await;
        assert_eq!(reply.location(), next);
    }

    // A page of an earlier release must not release anything.
    for garbled in [
        ("changes", "mark"),
        ("changes", "no"),
        ("action", "compare"),
    ] {
        let refused = world.post(&path, &[garbled, ("changed", "x")], &ada).await;
        assert!(refused.status.is_client_error());
    }

    let mark = |changed, cleared| ChangeStatement::Mark { changed, cleared };
    assert_eq!(
        statements(&world),
        [mark(vec![], vec![clearance]), mark(vec![CASE], vec![])]
    );
}

#[tokio::test]
async fn a_comment_is_sent_as_typed_and_shown_as_text() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let request = serve(&world, MessageState::Read, |case| {
        case.comments.push(Comment {
            by: name("noah"),
            at: clock::now(),
            text: "<i>Call after two".to_owned(),
        });
        case.messages[0].comments.push(Comment {
            by: name("ada"),
            at: clock::now(),
            text: "The judge has confirmed it".to_owned(),
        });
    });
    let page = world.get(&request, &ada).await.text;
    assert!(page.contains("<b>noah</b> commented") && page.contains("Call after two"));
    let (top, rest) = page.split_once(r#"id="next""#).expect("a next step");
    assert!(top.contains("Call after two") && rest.contains("The judge has confirmed it"));
    assert!(has_button(&page, "add-comment") && !page.contains("<i>Call"));

    let route = format!("/v1/arrivals/{CASE}/comments");
    world.office.answer(&route, &Nothing {});
    let fields = [("text", "One\r\nTwo "), ("back", request.as_str())];
    let reply = world
        .post(&format!("/orders/{CASE}/comments"), &fields, &ada)
        .await;
    assert_eq!(reply.location(), request);

    let posted: Vec<NewComment> = world.office.posted(&route);
    assert!(matches!(&posted[..], [comment] if comment.text == "One\nTwo"));
}

#[tokio::test]
async fn the_passphrase_stays_a_task_until_it_is_ticked() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    for is_given in [false, true] {
        let request = serve(&world, MessageState::Read, |case| {
            case.passphrase_calls
                .extend(is_given.then(|| (name("ada"), clock::now())));
        });
        let mut case = CaseTasks::new(clock::now().into());
        let task = CaseTask::new(Duty::GivePassphrase, Urgency::Routine, None);
        case.tasks.extend((!is_given).then_some(task));
        world
            .office
            .answer(&format!("/v1/arrivals/{CASE}/tasks"), &case);

        let page = world.get(&request, &ada).await.text;
        assert_eq!(has_button(&page, "passphrase-given"), !is_given);
        assert_eq!(page.contains("gave the authority the passphrase"), is_given);
    }

    let route = format!("/v1/arrivals/{CASE}/passphrase");
    world.office.answer(&route, &Nothing {});
    let reply = world
        .post(&format!("/orders/{CASE}/passphrase"), &[], &ada)
        .await;
    assert_eq!(reply.location(), format!("/orders/{CASE}/case"));
    assert_eq!(world.office.posted::<Nothing>(&route).len(), 1);
}

#[tokio::test]
async fn only_a_colleague_can_take_over_an_unsigned_transcription() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let ada = world.cookie();
    let path = serve(&world, MessageState::Read, |_| {});
    for (clerk, is_signed) in [("noah", false), ("noah", true), ("ada", false)] {
        let mut detail = RequestDetail {
            id: REQUEST,
            state: RequestState::Incomplete,
            entered_by: name(clerk),
            ..request()
        };

        let missing = if is_signed {
            Correction::CallBack(name(clerk))
        } else {
            Correction::Transcription(name(clerk))
        };
        detail.set_steps(&[PendingStep::Correction(missing, detail.lapses.0)]);
        *desk.changed.lock().expect("unpoisoned") = Some(detail);

        let page = world.get(&path, &ada).await.text;
        assert_eq!(
            has_button(&page, "take-over"),
            clerk == "noah" && !is_signed
        );
    }
}

#[tokio::test]
async fn a_message_offers_only_the_decisions_that_fit_it() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let path = format!("/mail/{MESSAGE}");
    let all = [
        "read",
        "correct",
        "withdraw",
        "new-order",
        "dismiss",
        "move",
    ];

    for (state, is_order, offered) in [
        (MessageState::Unread, false, &all[..]),
        (MessageState::Read, false, &all[1..]),
        (MessageState::Read, true, &["withdraw"][..]),
    ] {
        serve(&world, state, |case| {
            case.corrections.extend(is_order.then(|| OrderChange {
                message: MESSAGE,
                by: name("ada"),
                at: clock::now(),
            }));
        });

        let page = world.get(&path, &ada).await.text;
        for action in all {
            let is_offered = page.contains(&format!(r#"<button id="{action}""#));
            assert_eq!(is_offered, offered.contains(&action), "{state:?} {action}");
        }
    }

    let filing = format!("/v1/arrivals/{MESSAGE}/filing");
    world
        .office
        .answer(&filing, &FilingResult { case: Some(CASE) });

    let reply = world.post(&path, &[("action", "correct")], &ada).await;
    assert_eq!(reply.location(), format!("/orders/{CASE}"));
    let posted: Vec<Filing> = world.office.posted(&filing);
    assert!(matches!(&posted[..], [filing] if filing.action == FilingAction::Correct));
}

#[tokio::test]
async fn the_number_of_a_sorted_message_leads_to_the_message_and_to_no_form() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve(&world, MessageState::Read, |_| {});

    for (state, case, is_order) in [
        (MessageState::Read, Some(CASE), false),
        (MessageState::Unread, Some(CASE), false),
        (MessageState::Discarded, None, false),
        (MessageState::Discarded, None, true),
    ] {
        serve_mail(&world, ChangeAnswer::No, |mail| {
            mail.own.state = state;
            mail.own.case = case;
            mail.own.is_order = is_order;
        });

        for path in [
            format!("/orders/{MESSAGE}"),
            format!("/orders/{MESSAGE}/case"),
        ] {
            let page = world.get(&path, &ada).await.text;
            let is_message = page.contains(r#"<h1 class="subject">"#);
            assert_eq!(is_message, !is_order, "{state:?}: {page}");
            let leads_to_case = page.contains(&format!("/orders/{CASE}/case"));
            assert_eq!(leads_to_case, case.is_some(), "{state:?}: {page}");
        }
    }
}
