//! Tests what the pages show of a case's messages, and what they refuse because of them.

use std::sync::Arc;

use axum::http::StatusCode;
use bailiwick_api::desk::{KeptOrder, Nothing};
use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, ChangeStatement};
use bailiwick_casework::mail::messages::{
    Conversation, EarlierCase, Filing, FilingAction, FilingResult, Message, MessageState,
    OrderChange, SenderCheck,
};
use bailiwick_daemon::clock;
use bailiwick_types::{Digest, RequestId, Timestamp};

use crate::testing::{World, name};

const CASE: Digest = Digest([1; 32]);
const MESSAGE: Digest = Digest([3; 32]);
/// A request whose records the mock desk has released.
const REQUEST: RequestId = RequestId([2; 32]);

/// Makes the desk describe an unverified order with one message, and returns the path of its request.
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
    let order = include_str!("../../../../../../config/order.json");
    let mut kept = KeptOrder::new(order.to_owned(), CASE);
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

#[tokio::test]
async fn a_later_e_mail_is_decided_only_on_its_own_page() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let path = format!("/mail/{MESSAGE}?case={CASE}");
    for is_emergency in [false, true] {
        let request = serve(&world, MessageState::Suggested, |case| {
            case.later = std::mem::take(&mut case.messages);
            case.is_emergency = is_emergency;
        });
        let page = world.get(&request, &ada).await.text;
        assert!(page.contains(&format!(r#"href="{path}""#)), "{page}");
        assert!(!page.contains(&format!(r#"action="/mail/{MESSAGE}"#)));
        assert_eq!(page.contains("An emergency does not wait"), is_emergency);
    }
    let other = Digest([4; 32]);
    let mut own = Conversation::default();
    own.own.id = MESSAGE;
    own.answer = Some(ChangeAnswer::Open);
    own.earlier.extend([CASE, other].map(|id| EarlierCase {
        id,
        is_open: true,
        orders: vec![include_str!("../../../../../../config/order.json").to_owned()],
        clearance: (id == CASE).then_some(id),
        ..EarlierCase::default()
    }));
    let messages = format!("/v1/arrivals/{MESSAGE}/messages");
    world.office.answer(&messages, &own);
    let page = world.get(&path, &ada).await.text;
    assert!(page.contains(r#"value="no""#) && !page.contains(r#"name="changed""#));

    own.answer = Some(ChangeAnswer::Yes(ChangeNote {
        text: "<b>withdrawn".to_owned(),
        ..ChangeNote::default()
    }));
    world.office.answer(&messages, &own);
    let page = world.get(&path, &ada).await.text;
    assert_eq!(page.matches(r#"name="changed""#).count(), 2);
    assert_eq!(page.matches(r#"name="cleared""#).count(), 1);
    assert!(page.contains("account-4711") && !page.contains("<b>withdrawn"));
    assert!(!page.contains(r#"value="no""#) && !page.contains(r#"value="read""#));
    assert!(page.contains(r#"id="none-named""#));
    own.earlier[1].is_named = true;
    world.office.answer(&messages, &own);
    let page = world.get(&path, &ada).await.text;
    assert!(!page.contains(r#"id="none-named""#));

    let changes = format!("/v1/arrivals/{MESSAGE}/changes");
    world.office.answer(&changes, &Nothing {});
    let [first, second] = [CASE, other].map(|id| id.to_string());
    let fields = [
        ("changes", "mark"),
        ("cleared", first.as_str()),
        ("changed", second.as_str()),
    ];
    serve(&world, MessageState::Read, |_| {});
    for (unread_in, next) in [
        (vec![other], format!("/mail/{MESSAGE}?case={other}")),
        (vec![], format!("/orders/{CASE}/case")),
    ] {
        own.unread_in = unread_in;
        world.office.answer(&messages, &own);
        assert_eq!(world.post(&path, &fields, &ada).await.location(), next);
    }
    let posted: Vec<ChangeStatement> = world.office.posted(&changes);
    let (changed, cleared) = (vec![other], vec![CASE]);
    assert_eq!(posted[0], ChangeStatement::Mark { changed, cleared });

    // A page from before the question must not release anything.
    for garbled in [("changes", "mark"), ("action", "compare")] {
        let refused = world.post(&path, &[garbled, ("changed", "x")], &ada).await;
        assert!(refused.status.is_client_error());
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
        assert!(page.contains("withdrawn the order. It contains no new order."));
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
