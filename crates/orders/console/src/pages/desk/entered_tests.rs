//! Tests what the console sends to the desk's route for entering an order, and what it makes of the
//! reply.

use std::sync::Arc;

use bailiwick_api::desk::RequestDetail;
use bailiwick_types::Digest;
use serde_json::{Value, json};

use super::tests::{assert_says, dropped, signed};
use crate::testing::desk::Desk;
use crate::testing::{Page, World, name, request};

const ORDER: &str = include_str!("../../../../../../config/order.json");
const FIELDS: [(&str, &str); 5] = [
    ("place", "DE"),
    ("place", "FR"),
    ("recipient", "desk-1"),
    ("account", "account-4711"),
    ("kind", "ip"),
];

fn entered() -> RequestDetail {
    RequestDetail {
        entered_by: name("ada"),
        ..request()
    }
}

fn problem(code: &str) -> Value {
    json!({"error": {"field": "request", "code": code, "message": "refused", "matched": 150}})
}

/// Enters the sample order in two jurisdictions, with `more` fields.
async fn enter(desk: &Arc<Desk>, more: &[(&str, &str)]) -> Page {
    let world = World::at(desk);
    let ada = world.cookie();
    let (order, _) = dropped(&world, &[signed(ORDER).as_bytes()], &ada).await;
    let fields = [&FIELDS, more].concat();
    world.post(&format!("{order}/enter"), &fields, &ada).await
}

#[tokio::test]
async fn one_plan_has_all_jurisdictions_and_the_number_of_periods() {
    let desk = Arc::new(Desk::default());
    let garbled = enter(&desk, &[("divide", "DE")]).await;
    assert_eq!(garbled.status, 400);
    enter(&desk, &[("divide", "DE"), ("periods", "3")]).await;
    let plans = desk.plans.lock().expect("unpoisoned");
    assert_eq!(plans.len(), 1);
    let mut periods: Vec<_> = plans[0]
        .requests
        .iter()
        .map(|it| (it.jurisdiction.as_str(), it.periods))
        .collect();
    periods.sort_unstable();
    assert_eq!(periods, [("DE", Some(3)), ("FR", None)]);
}

#[tokio::test]
async fn each_period_has_its_result_and_a_failed_vault_is_tried_again() {
    let desk = Arc::new(Desk::default());
    let [start, middle, end] = ["00", "30", "59"].map(|at| format!("2026-11-20T18:{at}:00Z"));
    *desk.plan_reply.lock().expect("unpoisoned") = Some(json!({"requests": [
        {"jurisdiction": "DE", "from": start, "to": middle, "entered": entered()},
        {"jurisdiction": "DE", "from": middle, "to": end, "status": 409, "problem": problem("request-over-cap")},
        {"jurisdiction": "FR", "status": 503, "problem": problem("unavailable")},
    ]}));

    let page = enter(&desk, &[("divide", "DE"), ("periods", "2")]).await;
    assert_says(
        &page,
        &[
            "Only a part of the order has been entered",
            "18:59",
            "At least 150 records match",
            "The desk keeps trying by itself.",
        ],
    );
    assert_eq!(page.text.matches("It was not entered here.").count(), 1);
}

#[tokio::test]
async fn a_takeover_shows_its_requests_or_else_the_form() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let id = Digest([1; 32]);
    let form = format!("/orders/{id}/takeover");
    let route = format!("/v1/arrivals/{id}/takeover");
    world.office.answer(&route, &json!({"requests": []}));

    let reply = world.post(&form, &[], &ada).await;
    assert_eq!(reply.location(), format!("/orders/{id}"));

    let requests = [json!({"jurisdiction": "DE", "entered": entered()})];
    world.office.answer(&route, &json!({"requests": requests}));
    let link = format!("/requests/DE/{}", entered().id);
    assert_says(&world.post(&form, &[], &ada).await, &[&link]);

    let conflict = axum::http::StatusCode::CONFLICT;
    world
        .office
        .answer_with(conflict, &route, &problem("not_unsigned"));

    let refused = world.post(&form, &[], &ada).await;
    assert!(refused.text.contains("No request of this case waits"));
}
