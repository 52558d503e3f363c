//! Tests that the form takes an order as its authority wrote it, without any invented fact.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::desk::EnterRequest;
use bailiwick_casework::form_times::{self, FIRST_ENTRY, OWN_DEADLINE};
use bailiwick_casework::mail::Stationery;
use bailiwick_daemon::clock;
use bailiwick_envelope::sha256;
use bailiwick_policy::Order;
use bailiwick_types::Timestamp;

use super::arrival_tests::{desk, type_in};
use super::tests::{assert_says, dropped};
use crate::testing::desk::Desk;
use crate::testing::{Page, World};

const LAW: &str = "Regulation (EU) 2023/1543";
const READY: &str = "This order can be entered";

type Typed<'a> = &'a [(&'a str, &'a str)];

/// A clerk with a scan to type in.
struct Clerk {
    desk: Arc<Desk>,
    world: World,
    cookie: String,
    path: String,
}

impl Clerk {
    async fn new() -> Self {
        let desk = desk("accepts_call_backs = true");
        let world = World::at(&desk);
        let cookie = world.cookie();
        let (path, _) = dropped(&world, &[b"%PDF-1.7"], &cookie).await;
        let letter = format!("{}/letter", path.replace("/orders", "/v1/arrivals"));
        world.office.answer(&letter, &Stationery::default());
        Self {
            desk,
            world,
            cookie,
            path,
        }
    }

    async fn types(&self, fields: Typed<'_>) -> Page {
        type_in(&self.world, &self.path, fields, &self.cookie).await
    }

    async fn types_history(&self, fields: Typed<'_>) -> Page {
        let history = [("scope.kinds", "ip"), ("scope.purpose", "history")];
        self.types(&[fields, &history].concat()).await
    }

    async fn opens(&self, page: &str) -> Page {
        self.world
            .get(&format!("{}/{page}", self.path), &self.cookie)
            .await
    }

    async fn order(&self) -> Order {
        Order::parse(&self.opens("order.json").await.text).expect("a whole order")
    }

    /// Enters the order for addresses, and returns the requests that the desk has accepted.
    async fn enters(&self, fields: Typed<'_>) -> Vec<EnterRequest> {
        let usual = [
            ("place", "DE"),
            ("recipient", "desk-1"),
            ("account", "Иван"),
            ("kind", "ip"),
        ];
        let path = format!("{}/enter", self.path);
        self.world
            .post(&path, &[fields, &usual].concat(), &self.cookie)
            .await;
        let mut entered = self.desk.entered.lock().expect("unpoisoned");
        entered.drain(..).map(|(_, ask)| ask).collect()
    }

    fn saved_time(&self, name: &str) -> Option<Timestamp> {
        let arrivals = self.desk.inbox.arrivals.lock().expect("unpoisoned");
        form_times::read(&arrivals[0].0.notes, name)
    }
}

fn at(minute: &str) -> Timestamp {
    Timestamp::parse_rfc3339(&format!("{minute}:00Z")).expect("a time")
}

#[tokio::test]
async fn the_clerk_chooses_the_law_and_the_citation_stays() {
    let clerk = Clerk::new().await;
    let cited = ("legal_basis", "Art. 5 der Verordnung 2023/1543/EU");
    let page = clerk.types(&[cited]).await;
    assert!(page.text.contains("Another law") && !page.text.contains("/enter\""));
    assert_says(&clerk.types(&[cited, ("law", LAW)]).await, &[READY]);

    let order = clerk.order().await;
    assert_eq!(
        (&*order.legal_basis, order.law.as_deref()),
        (cited.1, Some(LAW))
    );

    let page = clerk.types(&[("legal_basis", &format!("{LAW}0"))]).await;
    assert!(!page.text.contains(READY));
    let page = clerk.types(&[("law", "other")]).await;
    assert_says(
        &page,
        &["The law that this means: Check", "?step=order#law\">Change"],
    );
}

#[tokio::test]
async fn a_copied_character_is_corrected_or_confirmed_before_the_entry() {
    let clerk = Clerk::new().await;
    let issued = ("issued_at", "2026-11-23T09:00");
    let pasted = [issued, ("scope.subjects", "ada\u{2010}7")];
    let page = clerk.types(&pasted).await;
    assert_says(
        &page,
        &[
            "look-alike character U+2010",
            "If the original shows ada-7,",
        ],
    );
    assert!(!page.text.contains("/enter\""));

    let confirmed = ("scope.subjects", "\"ada\u{2010}7\"");
    let page = clerk.types(&[issued, confirmed]).await;
    assert_says(&page, &["Only this exact spelling is looked up"]);
    assert_eq!(clerk.order().await.scope.subjects, ["ada\u{2010}7"]);

    // An order that was entered without the question stays as it is.
    let entered = clerk.opens("order.json").await.text;
    clerk.types(&pasted).await;
    clerk.desk.inbox.arrivals.lock().expect("unpoisoned")[0]
        .0
        .entered_order = Some(sha256(entered.as_bytes()));
    assert_eq!(clerk.opens("order.json").await.text, entered);
}

#[tokio::test]
async fn an_order_of_the_last_release_keeps_its_bytes() {
    let clerk = Clerk::new().await;
    let issued = ("issued_at", "2026-11-23T09:00");
    let guessed = format!("VO (EU) 2023/1543 [{LAW}]");
    let choices = [
        issued,
        ("legal_basis", &guessed),
        ("law", LAW),
        ("scope.extent", "stated"),
    ];
    clerk.types(&choices).await;

    let entered = clerk.opens("order.json").await.text;
    assert!(!entered.contains("\"law\"") && !entered.contains("extent"));
    clerk
        .types(&[issued, ("legal_basis", "VO (EU) 2023/1543")])
        .await;
    clerk.desk.inbox.arrivals.lock().expect("unpoisoned")[0]
        .0
        .entered_order = Some(sha256(entered.as_bytes()));
    assert_eq!(clerk.opens("order.json").await.text, entered);
}

#[tokio::test]
async fn an_open_period_ends_at_the_issue() {
    let clerk = Clerk::new().await;
    for (zone, issued, end) in [
        ("Europe/Berlin", "2025-11-23T09:00", "2025-11-23T08:01"),
        ("", "2025-11-23T00:00:00+01:00", "2025-11-23T23:00"),
        ("Asia/Kolkata", "2025-11-23T00:00", "2025-11-23T18:30"),
        ("America/New_York", "2025-11-02T00:00", "2025-11-03T05:00"),
        ("America/Santiago", "2025-09-06T00:00", "2025-09-07T04:00"),
    ] {
        let zone = ("zone", zone);
        let issued = ("issued_at", issued);
        let from = ("scope.from", "2025-09-01T00:00");
        clerk
            .types_history(&[zone, issued, ("scope.extent", "to-date"), from])
            .await;

        let scope = clerk.order().await.scope;
        assert_eq!((scope.to, scope.unsearched_before()), (at(end), None));

        let page = clerk
            .types_history(&[zone, issued, ("scope.extent", "all")])
            .await;
        assert_says(&page, &["the time before it is not searched"]);

        let scope = clerk.order().await.scope;
        let start = at(end).minus(Duration::from_hours(185 * 24));
        assert_eq!(
            (scope.to, scope.unsearched_before()),
            (at(end), Some(start))
        );

        let page = clerk
            .types_history(&[zone, issued, ("scope.extent", "all"), from])
            .await;
        assert_says(&page, &["id=\"scope.from-error\">This does not fit"]);
    }
}

#[tokio::test]
async fn the_form_says_at_once_whether_a_victim_gets_an_exception() {
    let missing = [
        ("priority", "emergency"),
        ("subject_role", "victim"),
        ("terms_violation", "false"),
    ];
    let threat = [("threat.victim", "child"), ("threat.statement", "missing")];

    let settings =
        "accepts_call_backs = true\nemergency_by_call_back = true\nemergency_for_victims = true";
    for (settings, is_on) in [(settings, true), ("accepts_call_backs = true", false)] {
        let world = World::at(&desk(settings));
        let cookie = world.cookie();
        let (path, _) = dropped(&world, &[b"%PDF-1.7"], &cookie).await;
        let unfinished = type_in(&world, &path, &missing, &cookie).await.text;
        assert_eq!(
            unfinished.contains("makes no exception"),
            !is_on,
            "{unfinished}"
        );

        let whole = type_in(&world, &path, &[&missing[..], &threat].concat(), &cookie)
            .await
            .text;
        assert_eq!(
            whole.contains("The rights panel decides whether"),
            is_on,
            "{whole}"
        );
    }
}

#[tokio::test]
async fn a_period_keeps_its_dates_when_the_clocks_change() {
    for (zone, [issued, from, to], dates) in [
        (
            "Europe/Berlin",
            ["2026-11-23T09:00", "2026-07-01T00:00", "2026-11-20T23:59"],
            [
                "1 Jul 2026, 00:00 UTC+02:00<",
                "20 Nov 2026, 23:59:59 UTC+01:00<",
            ],
        ),
        (
            "Europe/London",
            ["2026-07-01T09:00", "2026-01-01T00:00", "2026-01-31T23:59"],
            ["1 Jan 2026, 00:00 UTC<", "31 Jan 2026, 23:59:59 UTC<"],
        ),
    ] {
        let typed = [
            ("zone", zone),
            ("issued_at", issued),
            ("scope.from", from),
            ("scope.to", to),
        ];
        assert_says(&Clerk::new().await.types_history(&typed).await, &dates);
    }
}

#[tokio::test]
async fn a_period_until_today_ends_at_the_first_entry() {
    // It is about noon in this zone, so the day does not end during the test.
    let now = clock::now();
    let zone = format!("{:+03}:00", 12 - (now.seconds() / 3600 % 24) as i64);
    let today = &now.to_string()[..10];
    for end in [("scope.extent", "to-date"), ("scope.to", today)] {
        let clerk = Clerk::new().await;
        let typed = [
            ("zone", &*zone),
            ("issued_at", today),
            ("scope.from", today),
            end,
        ];
        assert_says(&clerk.types_history(&typed).await, &[READY]);

        let requests = clerk.enters(&[]).await;
        let entry = clerk.saved_time(FIRST_ENTRY).expect("a first entry");
        let order = Order::parse(&requests[0].package.order).expect("an order");
        assert_eq!(order.scope.to.minute().0, entry.minute().0 + 1);

        // An hour after the first entry, the period has not grown.
        let hour = Duration::from_hours(1);
        {
            let mut arrivals = clerk.desk.inbox.arrivals.lock().expect("unpoisoned");
            let notes = &mut arrivals[0].0.notes;
            notes.typed.retain(|field| field.name != FIRST_ENTRY);
            form_times::add(notes, FIRST_ENTRY, Some(entry.minus(hour)));
        }

        assert!(
            clerk.order().await.scope.to >= order.scope.to,
            "a failed attempt ends nothing"
        );

        clerk.desk.inbox.arrivals.lock().expect("unpoisoned")[0]
            .0
            .entered_order = Some(sha256(requests[0].package.order.as_bytes()));
        clerk.types_history(&typed).await;
        clerk.enters(&[]).await;
        assert_eq!(clerk.order().await.scope.to, order.scope.to.minus(hour));
    }
}

#[tokio::test]
async fn an_unstated_sentence_is_no_number_and_matters_only_for_a_threshold() {
    let clerk = Clerk::new().await;
    let unstated = ("offence.maximum_years", "");
    let page = clerk.types(&[unstated]).await;
    assert_says(&page, &[READY, "maximum sentence not stated"]);

    let page = clerk
        .types_history(&[unstated, ("scope.extent", "all")])
        .await;
    assert_says(&page, &["Would be incomplete</b> The order does not state"]);
    assert_says(
        &clerk.opens("question").await,
        &["Mit welcher Höchststrafe"],
    );

    let page = clerk
        .types_history(&[(unstated.0, "0"), ("scope.extent", "all")])
        .await;
    assert_says(&page, &["Would be refused</b> The offence is not serious"]);
}

#[tokio::test]
async fn the_desk_gets_the_orders_own_deadline_in_utc() {
    let clerk = Clerk::new().await;
    for (typed, saved) in [
        ("2027-03-01T12:00", Some("2027-03-01T06:30")),
        ("2027-03-01", Some("2027-03-01T18:29")),
        ("soon", None),
    ] {
        let page = clerk
            .types(&[("zone", "Asia/Kolkata"), ("answer_by", typed)])
            .await;
        assert_eq!(clerk.saved_time(OWN_DEADLINE), saved.map(at));
        assert_eq!(
            page.text.contains("id=\"answer_by-error\""),
            saved.is_none()
        );
    }
}

#[tokio::test]
async fn the_clerk_chooses_between_both_readings_of_a_date() {
    let clerk = Clerk::new().await;
    let line = ("scope.subjects", "203.0.113.70, 10/11/2025 21:14 UTC");
    let page = clerk.types(&[line]).await;
    assert_says(
        &page,
        &["10 Nov 2025 (day first)", "11 Oct 2025 (month first)"],
    );
    assert_eq!(clerk.opens("order.json").await.status, 404);
    for (choice, time) in [
        ("day-first", "2025-11-10T21:14"),
        ("month-first", "2025-10-11T21:14"),
    ] {
        clerk.types(&[line, ("date_order", choice)]).await;
        assert_eq!(clerk.order().await.scope.connections[0].at, Some(at(time)));
    }
}

#[tokio::test]
async fn an_order_that_cannot_be_expressed_leads_to_the_last_address_or_a_question() {
    let clerk = Clerk::new().await;
    let other = ("scope.extent", "other");
    let last = ("scope.last_address", "true");
    let page = clerk.types_history(&[other]).await;
    assert_says(
        &page,
        &["We can select only a period", "id=\"ask-authority\""],
    );
    assert_says(
        &clerk.opens("question").await,
        &["Wir können die Datensätze"],
    );

    let page = clerk.types_history(&[other, last]).await;
    assert_says(&page, &[READY, "a selection that we cannot make"]);

    let page = clerk
        .types_history(&[last, ("scope.from", "2025-09-01")])
        .await;
    assert_says(&page, &["id=\"scope.from-error\">This does not fit"]);
}

/// Returns whether the form hides a field, even without its script.
fn hides(page: &Page, field: &str) -> bool {
    let (before, _) = page
        .text
        .split_once(&format!(" id=\"{field}\""))
        .expect(field);
    let (_, tag) = before.rsplit_once("<div class=\"field").expect("a field");
    tag.split('\n')
        .next()
        .is_some_and(|it| it.ends_with(" hidden>"))
}

#[tokio::test]
async fn a_needless_field_is_hidden_while_it_is_empty_and_its_value_is_never_dropped() {
    let clerk = Clerk::new().await;
    let last = ("asked", "number-last");
    let period = ("asked", "number-period");
    let from = ("scope.from", "2025-09-01");
    let to = ("scope.to", "2025-09-02");
    let extent = |word| ("scope.extent", word);
    let threat = [("threat.victim", "child"), ("threat.statement", "taken")];
    let fields = ["scope.extent", "scope.from", "scope.to", "threat.statement"];

    for (typed, hidden, refused) in [
        (&[last][..], [true, true, true, true], None),
        (&[last, extent("other")], [false, true, true, true], None),
        (&[last, extent("stated")], [false, true, true, true], None),
        (&[last, extent("all")], [false, true, true, true], Some(0)),
        (&[last, from], [true, false, true, true], Some(1)),
        (&[last, to], [true, true, false, true], Some(2)),
        (&[period, from, to], [false, false, false, true], None),
        (&[period, extent("all")], [false, true, true, true], None),
        (
            &[period, extent("to-date"), from],
            [false, false, true, true],
            None,
        ),
        (
            &[period, extent("to-date"), from, to],
            [false, false, false, true],
            Some(2),
        ),
        (
            &[last, threat[0], threat[1]],
            [true, true, true, false],
            None,
        ),
    ] {
        let page = clerk.types(&[typed, &[("scope.kinds", "")]].concat()).await;
        assert_eq!(fields.map(|it| hides(&page, it)), hidden, "{typed:?}");
        let has_error = |field: &&str| page.text.contains(&format!("id=\"{field}-error\""));
        assert_eq!(fields.iter().position(has_error), refused, "{typed:?}");
        assert_eq!(
            clerk.opens("order.json").await.status == 200,
            refused.is_none()
        );
    }

    assert!(clerk.order().await.threat.is_some());
    let page = clerk.types(&[("priority", "emergency")]).await;
    assert!(!hides(&page, "threat.victim") && !page.text.contains("\"fold\" open"));

    let page = clerk.types(&[("gag_until", "2099-01-01T00:00")]).await;

    // A click on "preserve" must not erase the saved date.
    let field = "<div class=\"field\">\n<label for=\"gag_until\">";
    assert_says(&page, &["\"fold\" open", field]);
}

#[tokio::test]
async fn an_ambiguous_zone_offers_its_meanings() {
    let clerk = Clerk::new().await;
    let issued = ("issued_at", "2025-11-23T09:00");
    for (word, meaning, instant) in [
        ("IST", "IST:Asia/Kolkata", "2025-11-23T03:30"),
        ("cst", "CST:Asia/Shanghai", "2025-11-23T01:00"),
        ("BST", "BST:Asia/Dhaka", "2025-11-23T03:00"),
    ] {
        let line = format!("203.0.113.70, 2025-11-23 09:00:00 {word}");
        for place in [("zone", word), ("scope.subjects", &line)] {
            // The meaning of another abbreviation settles nothing.
            let stale = ("zone_meaning", "AST:Asia/Riyadh");
            let page = clerk
                .types(&[issued, place, stale, ("answer_by", "2025-11-30")])
                .await;
            assert_says(&page, &["id=\"zone_meaning-error\"", meaning]);
            assert_eq!(page.text.matches("class=\"error\"").count(), 1, "{place:?}");
            assert_eq!(clerk.opens("order.json").await.status, 404);

            clerk.types(&[issued, place, (stale.0, meaning)]).await;
            let order = clerk.order().await;
            let used = order.scope.connections.first().and_then(|it| it.at);
            assert_eq!(used.unwrap_or(order.issued_at), at(instant), "{place:?}");
        }
    }

    // A chosen meaning stays in view for as long as it applies.
    let manila = [issued, ("zone", "PST"), ("zone_meaning", "PST:Asia/Manila")];
    assert_says(
        &clerk.types(&manila).await,
        &["<bdi>Asia/Manila (UTC+08:00)"],
    );

    // An order that 1.4.0 entered with British time stays whole, but a correction to IST counts.
    for (before, after, status) in [("+01:00", "BST", 200), ("", "IST", 404)] {
        clerk.types(&[issued, ("zone", before)]).await;
        let entered = clerk.opens("order.json").await.text;
        clerk.types(&[issued, ("zone", after)]).await;
        clerk.desk.inbox.arrivals.lock().expect("unpoisoned")[0]
            .0
            .entered_order = Some(sha256(entered.as_bytes()));
        assert_eq!(clerk.opens("order.json").await.status, status, "{after}");
    }
}

#[tokio::test]
async fn our_default_end_of_validity_is_not_called_the_orders() {
    let clerk = Clerk::new().await;
    let issued = ("issued_at", "2021-03-02T08:00");
    let days = bailiwick_types::limits::REQUEST_LIFETIME.as_secs() / 86_400;
    let ours = format!("{days} days old. That limit is our own default");
    for (end, is_ours) in [("", true), ("2021-04-02T08:00", false)] {
        let page = clerk.types(&[issued, ("valid_until", end)]).await.text;
        assert_eq!(page.contains(&ours), is_ours);
        assert_eq!(page.contains("The order is valid from"), !is_ours);
    }
}

#[tokio::test]
async fn an_order_for_the_current_number_offers_to_ask_for_a_period() {
    let clerk = Clerk::new().await;
    assert_says(
        &clerk.types(&[]).await,
        &["<p class=\"soft\">A closed or banned account"],
    );
    assert_says(
        &clerk.opens("question").await,
        &["Eine Anordnung ohne Zeitraum"],
    );
}
