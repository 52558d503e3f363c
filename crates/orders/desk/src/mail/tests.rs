//! Tests where the desk puts e-mails, and what it records about those that it sends.

mod conversation;

use std::io;

use bailiwick_case::correspondence::{CLERKS_PATIENCE, Dispatch};
use bailiwick_case::{Case, Change, EnteredOrder, Event, PartChange, Refused, RequestKey};
use bailiwick_casework::mail::service::{Incoming, Outcome, Report, thread_id};
use bailiwick_casework::mail::{Delivery, ItemKind, MailKind, SentMail};
use bailiwick_envelope::sha256;
use bailiwick_policy::Register;
use bailiwick_testkit::parties::name;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::RequestId;
use tempfile::TempDir;

use super::incoming::STRANGERS_ACKNOWLEDGEMENTS;
use super::outgoing::RETRY_AFTER;
use super::*;

const MONDAY: Timestamp = Timestamp(1_800_000_000_000_000);
const COURT: &str = "greffe@tribunal.example";
const INBOX_BYTES: u64 = 40 << 20;
const KEPT: Duration = Duration::from_hours(30 * 24);

fn register() -> Register {
    let sample = include_str!("../../../../../config/register.toml");
    let text = sample.replace("12 34\"", &format!("12 34, {COURT}\""));
    Register::parse(&text).expect("a register")
}

fn open(data: &TempDir) -> Mailroom {
    let keys = vec![DecapsulationKey::from_bytes(&[1; 32])];
    let inbox = Inbox::open(data.path(), keys, INBOX_BYTES).expect("an inbox");
    inbox.apply(Event::Started, MONDAY).expect("a disk");
    Mailroom::new(inbox.into(), KEPT)
}

fn from(address: &str) -> Incoming {
    Incoming {
        fingerprint: Digest(bailiwick_random::bytes()),
        address: Some(address.to_owned()),
        title: "account-4711".to_owned(),
        received_at: MONDAY,
        is_authenticated: true,
        ..Incoming::default()
    }
}

/// Delivers an e-mail, with other headers each time, and returns its arrival.
fn deliver(room: &Mailroom, mail: &Incoming) -> Digest {
    let files = [bailiwick_random::bytes::<16>().to_vec()];
    let stored = room.receive(mail, &files, &register(), MONDAY);
    assert_eq!(stored.expect("a disk"), Ok(()));
    let found = room
        .inbox
        .select(|it| it.mail.fingerprint == Some(mail.fingerprint));
    assert_eq!(found.len(), 1);
    found[0].0
}

/// Returns the text of the error, if an event has been refused.
fn outcome(result: io::Result<()>) -> Result<(), String> {
    result.map_err(|error| {
        assert_eq!(error.kind(), io::ErrorKind::Other, "{error}");
        error.to_string()
    })
}

/// Returns the [`outcome`] of an event that is refused for this reason.
fn refused(Refused { field, reason, .. }: Refused) -> Result<(), String> {
    Err(format!("{field}: {reason}"))
}

fn sort(room: &Mailroom, message: Digest, is_order: bool) -> io::Result<()> {
    room.sort(message, is_order, name("mila"), MONDAY)
}

fn expire(room: &Mailroom, kept: Duration, now: Timestamp) -> io::Result<()> {
    room.inbox.apply(Event::Expired(kept), now).map(drop)
}

fn exchange(
    room: &Mailroom,
    attempt: Option<(Digest, Outcome)>,
    now: Timestamp,
) -> Option<Outgoing> {
    let faults = Vec::new();
    room.exchange(
        Report {
            attempt,
            refusal: None,
            faults,
        },
        now,
    )
    .expect("a disk")
}

fn send_all(room: &Mailroom) -> Vec<Outgoing> {
    let accept = |mail: &Outgoing| exchange(room, Some((mail.id, Outcome::Accepted)), MONDAY);
    std::iter::successors(exchange(room, None, MONDAY), accept).collect()
}

fn request() -> RequestKey {
    ("FR".parse().expect("a state"), RequestId([7; 32]))
}

/// Posts an answer to [`request`] whose id and receipt code derive from `number`.
fn post_answer(room: &Mailroom, arrival: Digest, number: u8) -> bool {
    outcome(room.post(arrival, answer_mail(number), b"PK")).is_ok()
}

fn answer_mail(number: u8) -> Dispatch {
    Dispatch {
        mail: SentMail {
            id: Digest([number; 32]),
            kind: MailKind::AnswerWithPassphrase,
            to: COURT.to_owned(),
            by: "mila".parse().ok(),
            at: MONDAY,
            delivery: Delivery::Waiting,
            refusal: None,
            changed_at: MONDAY,
        },
        subject: String::new(),
        text: String::new(),
        in_reply_to: None,
        receipt: Some(sha256(&[number])),
        completes: vec![(request(), true)],
        is_denial: false,
        is_noted: false,
        needs_call: false,
    }
}

/// Returns the arrival of an order that has been acknowledged, and whose answer is due.
fn case(room: &Mailroom) -> Digest {
    let arrival = deliver(room, &from(COURT));
    send_all(room);
    room.inbox
        .change_part(request(), PartChange::Due)
        .expect("a disk");
    arrival
}

fn is_answered(room: &Mailroom) -> bool {
    let is_due = room.inbox.is_due(request());
    assert_eq!(room.inbox.sent(request()).is_none(), is_due);
    !is_due
}

fn delivery(room: &Mailroom, number: u8) -> Delivery {
    let found = room.find_dispatch(|it| it.mail.id == Digest([number; 32]));
    found.expect("an e-mail").1.mail.delivery
}

fn kinds(room: &Mailroom) -> Vec<ItemKind> {
    room.unsorted().iter().map(|item| item.kind).collect()
}

#[test]
fn an_order_is_one_arrival_with_one_acknowledgement_across_restarts() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let mail = from(COURT);
    let arrival = deliver(&open(&data), &mail);
    assert_eq!(deliver(&open(&data), &mail), arrival);

    let unreported = exchange(&open(&data), None, MONDAY).expect("an e-mail");
    let sent = send_all(&open(&data));
    assert!(sent.len() == 1 && sent[0].id == unreported.id && sent[0].to == COURT);
    assert_eq!(
        sent[0].subject,
        format!("Notre dossier {}", arrival.short())
    );

    // The case number is random, and can have the account's digits.
    let text = sent[0].text.replace(arrival.short().as_str(), "");
    assert!(text.contains("2027-01-15 08:00 UTC") && !text.contains("4711"));

    let room = open(&data);
    deliver(&room, &mail);
    assert!(send_all(&room).is_empty());
    assert_eq!(room.inbox.measure(Case::is_waiting).0, 1);
    Ok(())
}

#[test]
fn an_order_that_the_desk_may_have_forgotten_is_listed_but_not_acknowledged() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    for (age, acknowledgements) in [(KEPT, 0), (KEPT / 30 * 29, 1)] {
        let mail = Incoming {
            received_at: MONDAY.minus(age),
            ..from(COURT)
        };
        let stored = room.inbox.get(deliver(&room, &mail)).expect("stored");
        assert!(stored.is_waiting() && stored.received_at == mail.received_at);
        assert_eq!(send_all(&room).len(), acknowledgements);
    }
    Ok(())
}

#[test]
fn a_restored_case_sends_no_answer_until_it_is_checked() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let inbox = crate::inbox::testing::open(data.path(), 1)?;
    let (case, _) = crate::inbox::testing::enter(&inbox, 7, false)?;
    let (second_copy, _) = crate::inbox::testing::enter(&inbox, 8, false)?;
    let room = Mailroom::new(inbox, KEPT);
    room.inbox
        .update(case, |case| case.restored_from = Some(MONDAY))?;
    assert!(!post_answer(&room, case, 1) && !post_answer(&room, second_copy, 1));
    room.inbox.update(case, |case| case.restored_from = None)?;
    assert!(post_answer(&room, case, 1));
    Ok(())
}

#[test]
fn forged_automatic_and_repeated_mail_gets_no_acknowledgement() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let forged = Incoming {
        is_authenticated: false,
        ..from(COURT)
    };
    let arrival = room.inbox.get(deliver(&room, &forged)).expect("an arrival");
    assert!(arrival.is_waiting() && arrival.title.contains("(unverified)"));

    let automatic = Incoming {
        is_automatic: true,
        ..from(COURT)
    };
    deliver(&room, &automatic);
    assert!(send_all(&room).is_empty());

    for _ in 0..=STRANGERS_ACKNOWLEDGEMENTS {
        deliver(&room, &from("new@court.example"));
    }

    assert_eq!(send_all(&room).len(), STRANGERS_ACKNOWLEDGEMENTS);
    Ok(())
}

#[test]
fn unknown_senders_are_listed_apart_and_cannot_fill_the_inbox() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let first_order = deliver(&room, &from("new@court.example"));
    let store = |address: &str, byte: u8| {
        let files = [vec![byte; INBOX_BYTES as usize / 6]];
        let stored = room.receive(&from(address), &files, &register(), MONDAY);
        stored.expect("a disk").is_ok()
    };
    assert!(store("junk@example.org", 1) && !store("junk@example.org", 2) && store(COURT, 3));
    assert_eq!(kinds(&room), [ItemKind::Unknown; 2]);
    assert_eq!(room.inbox.measure(Case::is_waiting).0, 1);

    sort(&room, first_order, true)?;
    sort(&room, first_order, false)?;
    assert!(
        room.inbox
            .get(first_order)
            .is_some_and(|it| it.is_waiting())
    );

    sort(&room, room.unsorted()[0].arrival, false)?;
    assert!(kinds(&open(&data)).is_empty() && store("junk@example.org", 2));
    Ok(())
}

#[test]
fn the_inbox_warns_before_it_is_full_and_then_leaves_an_order_in_the_mailbox() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let receive = |room: &Mailroom, mail: &Incoming, byte: u8| {
        let files = [vec![byte; INBOX_BYTES as usize / 20]];
        room.receive(mail, &files, &register(), MONDAY)
    };

    let mut warned = Vec::new();
    let refused = loop {
        let mail = from(COURT);
        if receive(&room, &mail, warned.len() as u8)?.is_err() {
            break mail;
        }
        let (_, used) = room.inbox.measure(|_| true);
        let is_warned = room.inbox.room_fault().is_some();
        assert_eq!(is_warned, used * 5 >= INBOX_BYTES * 4);
        warned.push(is_warned);
    };
    assert!(warned.contains(&false) && warned.contains(&true));
    assert!(room.inbox.faults().is_empty(), "it is no damage");

    // The mail service offers the e-mail again, and the operator has raised the limit.
    let keys = vec![DecapsulationKey::from_bytes(&[1; 32])];
    let room = Mailroom::new(
        Inbox::open(data.path(), keys, 2 * INBOX_BYTES)?.into(),
        KEPT,
    );
    assert_eq!(receive(&room, &refused, u8::MAX)?, Ok(()));
    assert_eq!(room.inbox.measure(Case::is_waiting).0, warned.len() + 1);
    assert_eq!(room.inbox.room_fault(), None);
    Ok(())
}

#[test]
fn a_request_is_answered_only_while_its_e_mail_is_delivered() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let arrival = case(&room);
    assert!(post_answer(&room, arrival, 1) && !post_answer(&room, arrival, 1));

    let id = Digest([1; 32]);
    assert!(exchange(&room, Some((id, Outcome::Deferred)), MONDAY).is_none());
    assert!(!is_answered(&room));

    let again = exchange(&room, None, MONDAY.plus(RETRY_AFTER)).expect("an e-mail");
    assert_eq!(again.attachment, Some(("answer.zip".into(), "UEs=".into())));
    send_all(&room);
    assert!(is_answered(&room) && room.inbox.read(arrival, &id.to_string()).is_err());

    let bounce = Incoming {
        is_bounce: true,
        references: vec![Digest([9; 32]), id],
        ..from("mailer-daemon@example.org")
    };

    let first_sent = |is_automatic| room.inbox.get(arrival)?.mail.first_sent(is_automatic);
    assert_eq!([true, false].map(first_sent), [Some(MONDAY); 2]);
    let bounce = deliver(&room, &bounce);
    assert!(delivery(&room, 1) == Delivery::Bounced && !is_answered(&room));
    assert_eq!([true, false].map(first_sent), [Some(MONDAY), None]);
    assert_eq!(kinds(&room), [ItemKind::Bounce]);

    sort(&room, bounce, false)?;

    // A reply shows that the answer was opened only if it has the code.
    assert!(post_answer(&room, arrival, 2));
    send_all(&room);

    for (code, expected) in [(3, Delivery::Sent), (2, Delivery::Confirmed)] {
        let reply = Incoming {
            references: vec![Digest([2; 32])],
            receipts: vec![sha256(&[code])],
            ..from(COURT)
        };
        deliver(&room, &reply);
        assert!(delivery(&open(&data), 2) == expected && is_answered(&room));
    }

    assert_eq!(kinds(&room), [ItemKind::Reply; 2]);
    assert_eq!(room.inbox.measure(Case::is_waiting).0, 1, "only the order");

    expire(&room, Duration::ZERO, Timestamp(u64::MAX))?;
    assert_eq!(room.items(|it| it.mail.reply_to == Some(arrival)).len(), 3);
    Ok(())
}

#[test]
fn a_refused_e_mail_leaves_no_attachment_and_replaces_none() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let arrival = case(&room);
    let attachment = |number| room.inbox.read(arrival, &Digest([number; 32]).to_string());
    assert!(post_answer(&room, arrival, 1));

    let again = room.post(arrival, answer_mail(1), b"other");
    assert_eq!(outcome(again), refused(Refused::REPEATED));
    assert_eq!(attachment(1)?, b"PK");

    let follow_up = Incoming {
        case_numbers: vec![arrival.short()],
        ..from(COURT)
    };
    deliver(&room, &follow_up);

    let held = room.post(arrival, answer_mail(2), b"PK");
    assert_eq!(outcome(held), refused(Refused::UNREAD));
    assert!(attachment(2).is_err());
    Ok(())
}

#[test]
fn a_discarded_e_mail_is_not_deleted_for_room_while_it_can_hold_an_order_back() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let address = "new@court.example";
    sort(&room, deliver(&room, &from(address)), true)?;
    let store = |address: &str, byte: u8| {
        let files = [vec![byte; INBOX_BYTES as usize / 6]];
        let stored = room.receive(&from(address), &files, &register(), MONDAY);
        stored.expect("a disk").is_ok()
    };
    assert!(store(address, 1));
    let message = room.unsorted()[0].arrival;
    sort(&room, message, false)?;
    assert_eq!(room.discarded().len(), 1);
    assert!(!store("junk@example.org", 2) && room.inbox.get(message).is_some());
    Ok(())
}

#[test]
fn no_answer_leaves_while_a_follow_up_is_unread() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let order = Incoming {
        message_id: Some("<Order@tribunal.example>".to_owned()),
        ..from(COURT)
    };
    let arrival = deliver(&room, &order);
    let acknowledgement = send_all(&room)[0].id;

    let number = vec![arrival.short()];
    let follow_ups = [
        Incoming {
            references: vec![acknowledgement],
            ..from(COURT)
        },
        Incoming {
            thread: vec![thread_id("order@tribunal.example")],
            ..from(COURT)
        },
        Incoming {
            case_numbers: number.clone(),
            ..from(COURT)
        },
        Incoming {
            case_numbers: number,
            ..from("stranger@example.org")
        },
    ];

    for (answer, follow_up) in (1..).zip(&follow_ups) {
        assert!(post_answer(&room, arrival, answer));
        let reply = deliver(&room, follow_up);
        assert_eq!(
            delivery(&room, answer),
            Delivery::Failed,
            "it was still waiting"
        );
        assert!(!post_answer(&open(&data), arrival, 100));
        sort(&room, reply, false)?;
    }

    assert_eq!(room.inbox.measure(Case::is_waiting).0, 1, "only the order");
    let [to_stranger] = &send_all(&room)[..] else {
        panic!("only the stranger is acknowledged");
    };
    assert!(to_stranger.to != COURT && !to_stranger.text.contains(arrival.short().as_str()));
    Ok(())
}

#[test]
fn a_follow_up_holds_back_a_denial_but_no_other_letter() -> io::Result<()> {
    for is_denial in [false, true] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let arrival = case(&room);
        let post = |number| {
            let mut letter = answer_mail(number);
            (letter.mail.kind, letter.is_denial) = (MailKind::Letter, is_denial);
            outcome(room.post(arrival, letter, b"%PDF"))
        };
        assert_eq!(post(1), Ok(()));

        let follow_up = Incoming {
            case_numbers: vec![arrival.short()],
            ..from(COURT)
        };
        deliver(&room, &follow_up);
        assert_eq!(delivery(&room, 1) == Delivery::Failed, is_denial);

        // No second letter about a request is taken while the first one waits.
        send_all(&room);
        assert_eq!(delivery(&room, 1) == Delivery::Sent, !is_denial);
        assert_eq!(post(2).is_err(), is_denial);
    }

    Ok(())
}

#[test]
fn only_a_verified_authority_can_announce_an_emergency() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    for (address, is_authenticated, is_emergency) in [
        (COURT, true, true),
        (COURT, false, false),
        ("stranger@example.org", true, false),
    ] {
        let mail = Incoming {
            is_urgent: true,
            is_authenticated,
            ..from(address)
        };
        let arrival = room.inbox.get(deliver(&room, &mail)).expect("an arrival");
        assert_eq!(arrival.notes.emergency, is_emergency);
    }

    Ok(())
}

#[test]
fn a_refused_answer_returns_to_the_clerk_with_the_servers_words() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let arrival = case(&room);
    assert!(post_answer(&room, arrival, 1));

    let report = Report {
        attempt: Some((Digest([1; 32]), Outcome::Refused)),
        refusal: Some("552 Too big".to_owned()),
        faults: Vec::new(),
    };
    assert!(room.exchange(report, MONDAY)?.is_none());
    assert!(delivery(&room, 1) == Delivery::Failed && !is_answered(&room));

    drop(room);
    let listed = open(&data).unsorted();
    assert_eq!(listed[0].kind, ItemKind::Failure);
    assert!(
        listed[0].title.ends_with(": 552 Too big"),
        "{}",
        listed[0].title
    );
    Ok(())
}

#[test]
fn an_answer_that_waits_too_long_is_not_sent_and_shows_in_the_health() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let arrival = case(&room);
    assert!(post_answer(&room, arrival, 1));
    assert!(exchange(&room, None, MONDAY.plus(CLERKS_PATIENCE)).is_none());
    assert!(delivery(&room, 1) == Delivery::Failed && !is_answered(&room));
    assert_eq!(kinds(&room), [ItemKind::Failure]);

    let fault = "mail: cases with an e-mail that was not sent: 1";
    assert_eq!(room.faults(Instant::now()), [fault]);
    sort(&room, arrival, false)?;
    assert!(room.faults(Instant::now()).is_empty());

    let faults = vec!["no sendmail".to_owned()];
    let attempt = None;
    room.exchange(
        Report {
            attempt,
            refusal: None,
            faults,
        },
        MONDAY,
    )?;
    assert_eq!(room.faults(Instant::now()), ["mail: no sendmail"]);
    assert!(room.faults(Instant::now() + MAX_SILENCE * 2)[0].contains("has not called"));
    Ok(())
}

#[test]
fn only_the_active_authority_of_all_requests_is_written_to() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let mut arrival = room.inbox.get(case(&room)).expect("an arrival");

    let entry = |forum: &str, authority: &str| {
        EnteredOrder {
 order_id: None,
        is_search: false,
        jurisdiction: request().0,
        request: request().1,
        findings: None,
        order: serde_json::json!({
            "forum": forum, "instrument": "order", "legal_basis": "a law", "authority": authority,
            "officer": "officer-martin", "issuer": "court", "reference": "thief@example.org",
            "offence": {"code": "fraud", "label": "fraud", "maximum_years": 5},
            "case_type": "fraud", "subject_role": "suspect", "terms_violation": true,
            "priority": "routine", "issued_at": "2027-01-01T00:00:00Z", "valid_from": "2027-01-01T00:00:00Z",
            "valid_until": "2027-02-01T00:00:00Z", "documents": Digest([1; 32]),
            "scope": {"subjects": ["a"], "kinds": ["phone"], "purpose": "identify",
                "from": "2026-12-01T00:00:00Z", "to": "2026-12-02T00:00:00Z"},
        })
        .to_string(),
        typed_subjects: String::new(),
        files: Vec::new(),
    }
    };

    let paris = entry("FR", "tribunal-paris");
    let sample = include_str!("../../../../../config/register.toml");
    let suspended = sample.replacen("status = \"active\"", "status = \"suspended\"", 1);
    let suspended = Register::parse(&suspended).expect("a register");
    for (entries, register, is_written_to) in [
        (vec![paris.clone(), paris.clone()], register(), true),
        (vec![paris.clone()], suspended, false),
        (vec![paris, entry("FR", "tribunal-lyon")], register(), false),
        (vec![entry("DE", "tribunal-paris")], register(), false),
    ] {
        arrival.entries = entries;
        assert_eq!(
            clerks::addressee(&register, &arrival).is_some(),
            is_written_to
        );
    }

    Ok(())
}

#[test]
fn a_letter_about_a_waiting_order_goes_only_to_a_registered_address() {
    use base64::prelude::{BASE64_STANDARD, Engine};

    let sample = include_str!("../../../../../config/register.toml");
    let pending = sample.replace("12 34\"", &format!("12 34, {COURT}\""));
    let pending =
        Register::parse(&pending.replacen("\"active\"", "\"pending\"", 1)).expect("valid");
    for (register, authority, to, file, is_sent) in [
        (register(), "tribunal-paris", COURT, "%PDF-1.7", true),
        (
            register(),
            "tribunal-paris",
            "thief@example.org",
            "%PDF-1.7",
            false,
        ),
        (register(), "tribunal-lyon", COURT, "%PDF-1.7", false),
        (register(), "tribunal-paris", COURT, "records", false),
        (pending, "tribunal-paris", COURT, "%PDF-1.7", false),
    ] {
        let new = bailiwick_casework::mail::NewMail {
            id: Digest([1; 32]),
            shown_address: to.to_owned(),
            kind: MailKind::Letter,
            file: BASE64_STANDARD.encode(file),
            receipt: None,
            requests: Vec::new(),
        };
        let checked = interim::check(&register, &authority.parse().expect("a name"), &new);
        assert_eq!(checked.is_ok(), is_sent, "{authority} {to} {file}");
    }
}
