//! Tests how the order form finds an authority, and what a clerk can do before it is registered.

use bailiwick_api::desk::{AuthorityCard, HoldCases};
use bailiwick_casework::mail::{NewMail, Stationery};

use super::arrival_tests::{desk, type_in};
use super::office::tests::hold;
use super::tests::{assert_says, dropped};
use crate::testing::{Page, World, name};

fn court(number: usize) -> AuthorityCard {
    let forum = "DE".parse().expect("a state");
    let mut card = AuthorityCard::new(name(&format!("ag-{number}")), forum, "court".to_owned());
    card.title = Some(format!("Amtsgericht <{number}>"));
    card
}

fn can_enter(page: &Page) -> bool {
    page.text.contains("/enter\"")
}

#[tokio::test]
async fn a_large_register_is_searched_and_never_listed() {
    let desk = desk("accepts_call_backs = true");
    *desk.inbox.others.lock().expect("unpoisoned") = (0..500).map(court).collect();
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, page) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    let options = |page: &Page| page.text.matches("<option value=\"ag-").count();
    assert_says(&page, &["type=\"search\" id=\"authority_name\""]);
    assert_eq!(options(&page), 0);

    let found = world
        .get(&format!("{order}/authorities?q=t%20%3C471"), &mila)
        .await;
    assert_eq!(
        found.text,
        r#"[["ag-471","Amtsgericht <471> [ag-471] (DE)"]]"#
    );

    world
        .post(&order, &[("authority_name", "gericht")], &mila)
        .await;
    assert_eq!(options(&world.get(&order, &mila).await), 20);

    let page = type_in(&world, &order, &[("authority", "ag-471")], &mila).await;
    assert_says(&page, &["<option value=\"ag-471\" selected>"]);
    assert!(options(&page) == 1 && can_enter(&page) && !page.text.contains("<471>"));
}

#[tokio::test]
async fn an_order_is_typed_preserved_and_answered_while_its_authority_waits() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    let mut typed = [
        ("authority", "not-listed"),
        ("authority_name", "Amtsgericht Kiel"),
        ("forum", "DE"),
        ("issuer", "court"),
        ("scope.subjects", "ada"),
    ];
    let page = type_in(&world, &order, &typed, &mila).await;

    let waiting = format!("{order}/waiting");
    assert_says(&page, &["not active in the register", "Дело-7", &waiting]);
    assert!(!can_enter(&page));

    // The letter speaks of a hold only once there is one, and cannot be e-mailed yet.
    let upstream = format!("{}/letter", order.replace("/orders", "/v1/arrivals"));
    world.office.answer(&upstream, &Stationery::default());

    let mut holds = HoldCases::default();
    world.office.answer("/v1/preservations", &holds);
    let is_preserved = |page: &Page| page.text.contains("zu einer Sicherung geführt");
    let page = world.get(&waiting, &mila).await;
    assert_says(&page, &["Amtsgericht Kiel", "Ihr Zeichen: Дело-7"]);
    assert!(!is_preserved(&page) && !page.text.contains("formaction"));

    let case = page.value("name=\"case\" value");
    world.post(&waiting, &[("case", "outdated")], &mila).await;
    world.post(&waiting, &[("case", &case)], &mila).await;

    let placed = desk.holds.lock().expect("unpoisoned").clone();
    assert!(
        matches!(&placed[..], [it] if it.subjects == ["ada"] && it.ticket.is_none() && it.case == Some(case.clone()))
    );

    // Only a hold with records can be rejected, so the letter must not show that.
    for state in ["rejected", "not-available", "received"] {
        holds.holds = vec![hold(state, 60, &[])];
        holds.holds[0].moderation_case = Some(case.clone());
        world.office.answer("/v1/preservations", &holds);
        assert!(is_preserved(&world.get(&waiting, &mila).await), "{state}");
    }

    // The desk's register gets the authority during the day's wait. The clerk also corrects the
    // account.
    let mut card = court(1);
    card.awaited_in = vec![card.forum];
    *desk.inbox.others.lock().expect("unpoisoned") = vec![card];
    (typed[0].1, typed[4].1) = ("ag-1", "ida");

    let page = type_in(&world, &order, &typed, &mila).await;
    assert_says(&page, &["has not taken effect in the register of DE"]);
    assert!(!can_enter(&page));

    let stationery = Stationery {
        address: Some("post@ag.example".to_owned()),
        ..Stationery::default()
    };
    world.office.answer(&upstream, &stationery);

    let page = world.get(&waiting, &mila).await;
    assert!(!is_preserved(&page), "the hold is about another account");
    let [id, to] = ["id", "to"].map(|name| page.value(&format!("name=\"{name}\" value")));
    let letter = [("text", "Дело-7"), ("id", &id), ("to", &to)];
    world.post(&page.value("formaction"), &letter, &mila).await;

    let sent = world.office.posted::<NewMail>(&upstream);
    assert!(matches!(&sent[..], [it] if it.shown_address == "post@ag.example"));

    *desk.inbox.others.lock().expect("unpoisoned") = vec![court(1)];
    let page = world.get(&order, &mila).await;
    assert!(
        can_enter(&page) && !page.text.contains(&waiting),
        "{}",
        page.text
    );
}
