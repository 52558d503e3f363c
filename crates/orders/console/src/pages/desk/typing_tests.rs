//! Tests the order's form, its errors, and the page with the answers.

use bailiwick_api::desk::AuthorityCard;

use super::arrival_tests::{desk, type_in};
use super::tests::{assert_says, dropped};
use crate::testing::{Page, World, name};

const FORM: &str = "Type the order";

/// Returns the heading of the form, which is empty on the page with the answers.
fn step(page: &Page) -> &str {
    let (_, rest) = page
        .text
        .split_once("id=\"fill-in\" tabindex=\"-1\">")
        .expect("the form");
    rest.split('<').next().unwrap_or_default()
}

/// Presses the button of the form on `page`, and returns the next page.
async fn save(world: &World, order: &str, page: &Page, typed: &[(&str, &str)]) -> Page {
    let cookie = world.cookie();
    let button = page.value("name=\"step\" value");
    let form = [typed, &[("step", button.as_str())]].concat();
    let saved = world.post(order, &form, &cookie).await;
    world.get(saved.location(), &cookie).await
}

#[tokio::test]
async fn one_form_leads_to_the_answers_and_names_every_missing_field() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let (order, mut page) = dropped(&world, &[b"%PDF-1.7"], &world.cookie()).await;
    assert!(step(&page) == FORM && !page.text.contains("id=\"errors\""));

    let mut typed = Vec::new();
    for (more, next, errors) in [
        (&[][..], FORM, &["authority"][..]),
        (&[("authority", "amtsgericht-berlin")], FORM, &[]),
        (
            &[
                ("officer", "judge-weber"),
                ("legal_basis", "Article 5"),
                ("scope.subjects", "Иван"),
                ("subject_role", "suspect"),
                ("offence.label", "sold goods that never existed"),
                ("offence.code", "fraud"),
            ],
            FORM,
            &["reference", "law", "issued_at", "asked", "terms_violation"],
        ),
        (
            &[
                ("reference", "1 Gs <7>"),
                ("law", "Regulation (EU) 2023/1543"),
                ("issued_at", "2021-03-02T08:00"),
                ("asked", "number"),
                ("terms_violation", "true"),
            ],
            "",
            &[],
        ),
    ] {
        typed.extend_from_slice(more);
        page = save(&world, &order, &page, &typed).await;
        assert_eq!(step(&page), next, "{more:?}");
        assert_eq!(page.text.matches("class=\"error\"").count(), errors.len());

        for field in errors {
            assert_says(&page, &[&format!("<li><a href=\"#{field}\">")]);
        }

        assert_eq!(page.text.contains("/enter\""), next.is_empty());
    }

    assert_says(
        &page,
        &["2022, 08:00 UTC</bdi><small>The order names no end"],
    );

    let change = format!("{order}?step=data#scope.subjects");
    assert_says(
        &page,
        &["<bdi>1 Gs &#60;7&#62;</bdi>", "2021-03-02 08:00", &change],
    );

    // A change returns straight to the answers.
    let page = world
        .get(&format!("{order}?step=order"), &world.cookie())
        .await;
    assert!(step(&page) == FORM && !page.text.contains("/enter\""));
    assert_eq!(step(&save(&world, &order, &page, &typed).await), "");
}

#[tokio::test]
async fn an_error_leads_to_its_field() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    let wrong = [("gag_until", "soon"), ("offence.maximum_years", "five")];
    let page = type_in(&world, &order, &wrong, &mila).await;
    assert_eq!(step(&page), FORM);
    assert_says(
        &page,
        &["href=\"#gag_until\"", "href=\"#offence.maximum_years\""],
    );
}

#[tokio::test]
async fn one_choice_sets_the_records_and_the_single_fields_still_do() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    let ip = ("scope.kinds", "ip");
    let history = ("scope.purpose", "history");

    let last = ("scope.last_address", "true");
    for (sent, saved, shown) in [
        (&[][..], "phone", Some("number")),
        (
            &[("asked", "number-last")],
            "phone ip identify true",
            Some("number-last"),
        ),
        (
            &[("asked", "number-period"), last],
            "phone ip identify",
            Some("number-period"),
        ),
        (
            &[("asked", "number-history")],
            "phone ip history",
            Some("number-history"),
        ),
        (&[("asked", "last")], "ip identify true", Some("last")),
        (&[("asked", "period")], "ip identify", Some("period")),
        (
            &[("asked", "number"), ip, last],
            "phone identify",
            Some("number"),
        ),
        (
            &[("asked", "number"), ip, history],
            "ip history",
            Some("history"),
        ),
        (&[ip, history, last], "ip history true", None),
    ] {
        let page = type_in(&world, &order, sent, &mila).await;
        let mut typed = desk.inbox.arrivals.lock().expect("unpoisoned")[0]
            .0
            .notes
            .typed
            .clone();
        typed.retain(|field| super::asked::FIELDS.contains(&field.name.as_str()));

        let values: Vec<&str> = typed.iter().map(|field| field.value.as_str()).collect();
        assert_eq!(values.join(" "), saved);
        match shown {
            Some(word) => assert_says(&page, &[&format!("\"asked\" value=\"{word}\" checked")]),
            None => assert_says(&page, &["\"field\">\n<fieldset id=\"scope.kinds\""]),
        }
    }
}

#[tokio::test]
async fn offences_of_speech_come_first_and_listed_ones_are_folded_unless_chosen() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    for (code, is_folded) in [("fraud", true), ("terrorist-offence", false)] {
        let page = type_in(&world, &order, &[("offence.code", code)], &mila)
            .await
            .text;
        let (speech, rest) = page.split_once(">Other offences<").expect("a group");
        let (ordinary, listed) = rest
            .split_once(">The order names an offence")
            .expect("a group");
        assert_eq!(ordinary.ends_with("<summary"), is_folded);

        for (group, code) in [
            (speech, "insulting-the-state"),
            (speech, "defamation"),
            (ordinary, "terrorism"),
            (listed, "terrorist-offence"),
        ] {
            let option = format!("name=\"offence.code\" value=\"{code}\"");
            assert!(
                group.contains(&option) && page.matches(&option).count() == 1,
                "{code}"
            );
        }
    }
}

#[tokio::test]
async fn a_verified_sender_is_filled_in_and_can_be_changed() {
    let desk = desk("accepts_call_backs = true");
    let sender = name("sta-kiel");
    let forum = "DE".parse().expect("a state");
    let card = AuthorityCard::new(sender.clone(), forum, "prosecutor".to_owned());
    *desk.inbox.others.lock().expect("unpoisoned") = vec![card];

    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;
    desk.inbox.arrivals.lock().expect("unpoisoned")[0].0.sender = Some(sender);

    let title = format!(
        "[{}] StA <post@sta.example>: <7>",
        &order["/orders/".len()..][..8]
    );
    desk.inbox.arrivals.lock().expect("unpoisoned")[0].0.title = title;

    let page = world.get(&order, &mila).await;
    assert_eq!(step(&page), FORM);
    assert_says(
        &page,
        &[
            "<h1>StA: &#60;7&#62;</h1>",
            "id=\"prefilled\"",
            "value=\"sta-kiel\" selected",
            "name=\"officer\" value=\"not-listed\" checked",
        ],
    );

    let page = type_in(&world, &order, &[], &mila).await;
    assert_says(&page, &["value=\"amtsgericht-berlin\" selected"]);
    assert!(!page.text.contains("id=\"prefilled\""));
}

#[tokio::test]
async fn an_urgent_e_mail_stays_an_emergency_until_the_clerk_chooses() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let (order, page) = dropped(&world, &[b"%PDF-1.7"], &world.cookie()).await;
    let arrivals = || desk.inbox.arrivals.lock().expect("unpoisoned");
    arrivals()[0].0.announced_as_urgent = Some(true);
    let mut typed = vec![("authority", "amtsgericht-berlin")];
    let page = save(&world, &order, &page, &typed).await;
    assert!(!page.text.contains("value=\"routine\" checked"));
    let page = save(&world, &order, &page, &typed).await;
    assert_says(&page, &["id=\"priority-error\""]);
    assert!(arrivals()[0].0.notes.emergency);
    typed.push(("priority", "routine"));
    save(&world, &order, &page, &typed).await;
    assert!(!arrivals()[0].0.notes.emergency);
}
