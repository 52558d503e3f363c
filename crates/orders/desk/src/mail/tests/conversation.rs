//! Tests how messages join cases, and what a correction or a withdrawal does to a case.

mod changes;

use std::assert_matches;

use bailiwick_api::desk::TypedField;
use bailiwick_case::plan::EntryPlaces;
use bailiwick_case::{Cases, Decision, Entry};
use bailiwick_casework::mail::changes::{ChangeStatement, Content};
use bailiwick_casework::mail::messages::FilingAction::{
    self, Correct, Discard, Dismiss, FurtherOrder, Move, NewOrder, Read, Restore, Withdraw,
};
use bailiwick_casework::mail::messages::MessageState::{self, Suggested, Unread, Unsorted};
use bailiwick_casework::mail::messages::{Conversation, SenderCheck};
use bailiwick_casework::mail::service::words;
use bailiwick_order_files::superseded;

use super::*;

const STRANGER: &str = "stranger@example.org";
const DAY: Duration = Duration::from_hours(24);

fn about(cases: &[Digest], address: &str) -> Incoming {
    Incoming {
        case_numbers: cases.iter().map(Digest::short).collect(),
        ..from(address)
    }
}

fn file(
    room: &Mailroom,
    action: FilingAction,
    message: Digest,
    case: Digest,
) -> Result<(), String> {
    let decision = Decision {
        action,
        by: name("mila"),
        case: Some(case),
        due: Some(MONDAY.plus(DAY * 10)),
        superseded: Vec::new(),
    };
    outcome(room.file(message, decision, MONDAY))
}

fn state(room: &Mailroom, message: Digest, statement: ChangeStatement) {
    let stated = Change::Stated(statement, name("mila"));
    assert_eq!(outcome(room.inbox.change(message, stated, MONDAY)), Ok(()));
}

fn read_as(room: &Mailroom, message: Digest, content: Content) {
    state(room, message, ChangeStatement::Read { content });
}

fn page(room: &Mailroom, id: Digest) -> Conversation {
    let page = room.inbox.look(|cases| cases.conversation(id, |_| true));
    page.expect("an arrival")
}

/// Returns the e-mails that must be compared with the order of `case`.
fn later(room: &Mailroom, case: Digest) -> Vec<Digest> {
    page(room, case).later.iter().map(|mail| mail.id).collect()
}

fn is_held(room: &Mailroom, case: Digest) -> bool {
    room.inbox.look(|cases| cases.is_held_by_mail(case))
}

fn has_unread(room: &Mailroom, case: Digest) -> bool {
    room.inbox.look(|cases| cases.has_unread_message(case))
}

fn stored(room: &Mailroom, id: Digest) -> Case {
    room.inbox.get(id).expect("an arrival")
}

fn states(room: &Mailroom, case: Digest) -> Vec<MessageState> {
    let conversation = page(room, case);
    conversation
        .messages
        .iter()
        .map(|message| message.state)
        .collect()
}

fn own_state(room: &Mailroom, id: Digest) -> MessageState {
    page(room, id).own.state
}

fn entry(request: RequestKey, order: Option<String>) -> Entry {
    Entry {
        request,
        order: order.map(|order| EnteredOrder {
            order_id: None,
            jurisdiction: request.0,
            request: request.1,
            order,
            typed_subjects: String::new(),
            findings: None,
            files: Vec::new(),
            is_search: false,
        }),
        corrections: 0,
        is_search: false,
        is_signed: false,
        clerk: None,
        places: EntryPlaces::default(),
    }
}

fn record(room: &Mailroom, case: Digest, entry: Entry) {
    let entered = Change::Entered(Box::new(entry));
    room.inbox.change(case, entered, MONDAY).expect("a disk");
}

/// Enters `request` for `authority` from the version of `case` that had `corrections` corrections.
fn enter(room: &Mailroom, case: Digest, corrections: usize, request: RequestKey, authority: &str) {
    let order = format!(r#"{{"authority": "{authority}", "reference": "26/0808"}}"#);
    record(
        room,
        case,
        Entry {
            corrections,
            ..entry(request, Some(order))
        },
    );
}

/// Delivers an e-mail of the court that a clerk reads as a new order.
fn new_order(room: &Mailroom) -> Digest {
    let case = deliver(room, &from(COURT));
    read_as(room, case, Content::NewOrder);
    case
}

fn entered_case(room: &Mailroom) -> Digest {
    let case = new_order(room);
    send_all(room);
    enter(room, case, 0, request(), "tribunal-paris");
    case
}

fn to_stop(case: &Case) -> Vec<RequestKey> {
    case.mail
        .versions
        .to_stop
        .iter()
        .map(|(request, _)| *request)
        .collect()
}

#[test]
fn only_verified_mail_of_the_cases_authority_joins_it() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    let (foreign, _) = crate::inbox::testing::enter(&room.inbox, 9, false)?;
    let forged = Incoming {
        is_authenticated: false,
        ..about(&[case], COURT)
    };

    for (mail, case, state, acknowledgements) in [
        (about(&[case], COURT), case, Unread, 0),
        (forged, case, Suggested, 0),
        (about(&[case], STRANGER), case, Suggested, 1),
        (about(&[foreign], COURT), foreign, Suggested, 1),
    ] {
        let message = deliver(&room, &mail);
        assert_eq!(states(&open(&data), case), [state]);
        let sent = send_all(&room);
        assert_eq!(sent.len(), acknowledgements);
        assert!(
            sent.iter()
                .all(|sent| sent.subject.ends_with(message.short().as_str()))
        );

        let is_told = room
            .inbox
            .look(Cases::mail_notes)
            .values()
            .any(|note| note.has_unread);
        assert_eq!(is_told, state == Unread);
        assert!(!post_answer(&room, case, 1));
        assert_eq!(file(&room, Dismiss, message, case), Ok(()));
        assert_eq!(
            (states(&room, case), own_state(&room, message)),
            (vec![], Unsorted)
        );
        assert_eq!(
            file(&room, Read, message, case),
            refused(Refused::NOT_IN_CASE)
        );
        assert_eq!(file(&room, Discard, message, message), Ok(()));
        compare(&room, message, &[]);
    }

    assert!(post_answer(&room, case, 1));
    Ok(())
}

/// Says which of the `shown` cases an e-mail changes.
fn compare_with(
    room: &Mailroom,
    message: Digest,
    shown: &[Digest],
    changed: &[Digest],
) -> Result<(), String> {
    let shown = shown.to_vec();
    let changed = changed.to_vec();
    outcome(
        room.inbox
            .change(message, Change::Compared { shown, changed }, MONDAY),
    )
}

/// Marks the cases that an e-mail changes, and confirms that it changes no others.
fn compare(room: &Mailroom, message: Digest, changed: &[Digest]) {
    let all = room.inbox.collect(|id, _| Some(id));
    assert_eq!(compare_with(room, message, &all, changed), Ok(()));
}

fn enter_another(room: &Mailroom, case: Digest, number: u8) {
    let key = (request().0, RequestId([number; 32]));
    enter(room, case, 0, key, "tribunal-paris");
}

/// Returns two entered cases of the court, neither of which holds the other back.
fn two_cases(room: &Mailroom) -> [Digest; 2] {
    let cases = [entered_case(room), new_order(room)];
    enter_another(room, cases[1], 8);
    cases
}

#[test]
fn a_statement_about_one_order_releases_no_other_and_hides_no_new_one() -> io::Result<()> {
    for action in [
        NewOrder,
        FurtherOrder,
        Read,
        Dismiss,
        Move,
        Discard,
        Correct,
        Withdraw,
    ] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let [case, other] = two_cases(&room);
        let earlier = Incoming {
            received_at: MONDAY.minus(DAY),
            ..from(COURT)
        };

        let forged = Incoming {
            is_authenticated: false,
            ..from(COURT)
        };
        read_as(&room, deliver(&room, &earlier), Content::NewOrder);

        for mail in [forged, from(STRANGER)] {
            deliver(&room, &mail);
        }

        assert!(post_answer(&room, case, 1));

        let message = deliver(&room, &from(COURT));
        assert_eq!(file(&room, action, message, other), Ok(()));
        let is_listed = !matches!(action, Move | Discard);
        assert_eq!(stored(&room, message).is_waiting(), is_listed, "{action:?}");

        expire(&room, DAY, MONDAY.plus(DAY * 2))?;
        let room = open(&data);
        send_all(&room);
        assert_eq!(delivery(&room, 1), Delivery::Waiting, "{action:?}");
        assert!(!post_answer(&room, case, 2));
        assert_eq!(later(&room, case), [message]);

        compare(&room, message, &[]);
        send_all(&room);
        assert!(is_answered(&room));
        assert_eq!(stored(&room, message).is_waiting(), is_listed);
    }

    Ok(())
}

#[test]
fn an_entered_order_can_also_correct_one_case_and_withdraw_another() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let cases = two_cases(&room);
    assert!(post_answer(&room, cases[0], 1));

    let message = deliver(&room, &from(COURT));
    enter_another(&room, message, 9);
    assert!(cases.iter().all(|case| is_held(&room, *case)));

    let own = compare_with(&room, message, &[], &[message]);
    assert_eq!(own, refused(Refused::NO_CASE));

    compare(&room, message, &cases);
    assert_eq!(delivery(&room, 1), Delivery::Failed);

    // A colleague's form does not undo the marks.
    assert_eq!(compare_with(&room, message, &cases, &[]), Ok(()));
    for (case, action) in cases.into_iter().zip([Correct, Withdraw]) {
        assert_eq!(states(&room, case), [Unread]);
        assert_eq!(file(&room, action, message, case), Ok(()));
        assert_eq!(to_stop(&stored(&room, case)).len(), 1);
    }

    assert_eq!(stored(&room, message).due_requests().count(), 1);
    Ok(())
}

#[test]
fn a_comparison_covers_only_the_entered_orders_that_the_clerk_has_seen() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let answered = entered_case(&room);
    room.inbox.change_part(request(), PartChange::Settled)?;

    let fax = room
        .inbox
        .add(String::new(), MONDAY, &[b"fax".to_vec()])?
        .expect("room");
    let message = deliver(&room, &from(COURT));
    assert_eq!(compare_with(&room, message, &[fax], &[]), Ok(()));
    assert!(is_held(&open(&data), answered));

    compare(&room, message, &[]);
    assert!(!is_held(&room, answered));

    // The fax turns out to be the same court's.
    enter_another(&room, fax, 8);
    let holds = || [answered, fax].map(|case| is_held(&room, case));
    assert_eq!(holds(), [false, true]);

    compare(&room, message, &[]);
    assert_eq!(holds(), [false; 2]);
    Ok(())
}

#[test]
fn a_reply_to_a_correction_holds_the_corrected_case_back() -> io::Result<()> {
    for action in [NewOrder, Move, Discard] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let correction = deliver(&room, &from(COURT));
        let before = deliver(&room, &about(&[correction], STRANGER));
        assert_eq!(file(&room, Correct, correction, case), Ok(()));
        assert_eq!(file(&room, action, correction, case), Ok(()));

        let after = deliver(&room, &about(&[correction], STRANGER));
        for reply in [before, after] {
            assert!(
                stored(&room, reply).unread_in().contains(&case),
                "{action:?}"
            );
        }
    }

    Ok(())
}

#[test]
fn the_withdrawal_of_a_correction_holds_the_corrected_case_back() -> io::Result<()> {
    for is_withdrawn_first in [true, false] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let correction = deliver(&room, &from(COURT));
        let reply = deliver(&room, &about(&[correction], STRANGER));
        let mut steps = [(Correct, correction, case), (Withdraw, reply, correction)];
        if is_withdrawn_first {
            steps.reverse();
        }

        for (action, message, target) in steps {
            assert_eq!(file(&room, action, message, target), Ok(()));
        }

        let further = deliver(&room, &about(&[reply], STRANGER));
        assert!(stored(&room, further).unread_in().contains(&case));
        assert!(stored(&room, reply).unread_in().contains(&case));
        assert_eq!(file(&room, Move, correction, case), Ok(()));
        assert!(stored(&room, reply).unread_in().contains(&case));
    }

    Ok(())
}

#[test]
fn a_message_that_leaves_its_case_unread_still_holds_it_back() -> io::Result<()> {
    for action in [NewOrder, Move, Discard] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let [case, other] = two_cases(&room);
        let message = deliver(&room, &about(&[case], STRANGER));
        assert_eq!(file(&room, action, message, other), Ok(()));
        assert!(is_held(&room, case), "{action:?}");
        assert_eq!(file(&room, Dismiss, message, case), Ok(()));
        assert!(!is_held(&room, case));
    }
    Ok(())
}

#[test]
fn an_e_mail_without_a_stored_reading_holds_only_what_it_held_before() -> io::Result<()> {
    for state in ["waiting", "explained", "closed", "entered", "dismissed"] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let message = deliver(&room, &from(COURT));
        if state == "entered" {
            enter_another(&room, message, 8);
        }

        let mut old = stored(&room, message);
        old.mail.reading = None;
        old.mail.is_explained = state == "explained";
        old.closed_at = (state == "closed").then_some(MONDAY);
        old.mail
            .dismissed_from
            .extend((state == "dismissed").then_some(case));
        room.inbox
            .write(message, "case", &serde_json::to_vec(&old)?)?;

        let room = open(&data);
        assert_eq!(is_held(&room, case), state == "waiting", "{state}");
        enter_another(&room, message, 8);
        assert_eq!(is_held(&open(&data), case), state == "waiting");

        // A desk without a console has no clerk who could read it.
        room.inbox.set_unattended(true);
        enter_another(&room, message, 9);
        assert!(!is_held(&room, case));
    }

    Ok(())
}

#[test]
fn later_mail_holds_a_copy_of_an_answer_only_until_its_receipt_is_confirmed() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    assert!(post_answer(&room, case, 1));

    send_all(&room);
    deliver(&room, &from(COURT));
    let (_, mut copy) = room.find_dispatch(Dispatch::has_result).expect("an answer");
    copy.mail.id = Digest([2; 32]);
    copy.mail.delivery = Delivery::Waiting;
    copy.completes.clear();
    assert!(outcome(room.post(case, copy.clone(), b"PK")).is_err());

    room.advance(case, Digest([1; 32]), Delivery::Confirmed, MONDAY)?;
    assert!(!post_answer(&room, case, 3), "a new answer still waits");
    assert!(outcome(room.post(case, copy.clone(), b"PK")).is_ok());

    send_all(&room);
    assert_eq!(delivery(&room, 2), Delivery::Sent);

    let unanswered = (request().0, RequestId([8; 32]));
    enter(&room, case, 0, unanswered, "tribunal-paris");
    assert!(room.inbox.look(|cases| cases.is_held_back(case, &copy)));
    Ok(())
}

#[test]
fn an_emergency_waits_for_all_mail_that_came_after_it_was_issued() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = new_order(&room);
    let order = include_str!("../../../../../../config/order.json").replace("routine", "emergency");
    let issued_at = bailiwick_policy::Order::parse(&order)
        .expect("an order")
        .issued_at;
    record(&room, case, entry(request(), Some(order)));

    let deliver_at = |received_at| {
        deliver(
            &room,
            &Incoming {
                received_at,
                ..from(COURT)
            },
        )
    };

    let old = deliver_at(issued_at.minus(DAY));
    assert!(page(&room, case).is_emergency && post_answer(&room, case, 1));

    let overtaking = deliver_at(MONDAY.minus(DAY));
    assert_eq!(later(&room, case), [overtaking]);
    assert!(!post_answer(&room, case, 2));

    read_as(&room, old, Content::Change);
    assert_eq!(later(&room, case), [old, overtaking]);
    Ok(())
}

#[test]
fn a_servers_report_goes_into_the_history_only_if_it_answers_the_desks_e_mail() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    assert!(post_answer(&room, case, 1));

    let report = |references| Incoming {
        is_report: true,
        is_automatic: true,
        is_authenticated: false,
        references,
        ..about(&[case], "mailer-daemon@example.org")
    };

    let delay = deliver(&room, &report(vec![Digest([1; 32])]));
    assert_eq!(states(&open(&data), case), [MessageState::Read]);
    assert!(!stored(&room, delay).is_open_mail() && kinds(&room).is_empty());
    assert!(!is_held(&room, case) && delivery(&room, 1) == Delivery::Waiting);

    deliver(&room, &report(Vec::new()));
    assert!(is_held(&room, case));
    Ok(())
}

#[test]
fn an_automatic_reply_holds_nothing_back_unless_a_clerk_moves_it_in() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    assert!(post_answer(&room, case, 1));
    let [_, unmatched] = [about(&[case], COURT), from(COURT)].map(|mut mail| {
        mail.is_auto_reply = true;
        deliver(&room, &mail)
    });
    send_all(&room);
    assert!(is_answered(&room) && !is_held(&room, case));
    assert!(kinds(&room).is_empty() && stored(&room, unmatched).is_discarded());
    assert_eq!(states(&room, case), [MessageState::Read]);
    assert_eq!(file(&room, Move, unmatched, case), Ok(()));
    assert!(is_held(&room, case));
    Ok(())
}

#[test]
fn a_strangers_automatic_replies_cannot_fill_the_inbox() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let first = deliver(&room, &from(STRANGER));
    for byte in 0..12 {
        let reply = Incoming {
            is_auto_reply: true,
            ..about(&[first], STRANGER)
        };
        let files = [vec![byte; INBOX_BYTES as usize / 40]];
        assert_eq!(room.receive(&reply, &files, &register(), MONDAY)?, Ok(()));
    }

    let (count, used) = room.inbox.measure(|_| true);
    assert!(count > 2 && used < INBOX_BYTES / 3, "{count} take {used}");
    Ok(())
}

#[test]
fn one_e_mail_starts_several_cases_and_its_follow_up_holds_them_all() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let first = deliver(&room, &with_reference(COURT));
    assert_eq!(file(&room, FurtherOrder, first, first), Ok(()));

    let second = room.start_further_case(first)?.expect("room");
    assert_eq!(
        room.start_further_case(first)?,
        Some(second),
        "a second click"
    );
    assert_eq!(send_all(&room).len(), 1, "one acknowledgement");

    let room = open(&data);
    let own = page(&room, second).own;
    assert!(own.sender == SenderCheck::Verified && own.at == MONDAY && own.id != first);

    let original = stored(&room, first).files[0];
    assert_eq!(sha256(&room.inbox.file(second, &original)?), original);
    enter(&room, second, 0, request(), "tribunal-paris");
    assert!(stored(&room, first).is_waiting() && !is_held(&room, second));

    let follow_up = deliver(&room, &about(&[first], COURT));
    assert_eq!(stored(&room, follow_up).unread_in(), [first, second]);
    Ok(())
}

fn with_reference(address: &str) -> Incoming {
    Incoming {
        words: words("Rectification, dossier 26/0808"),
        ..from(address)
    }
}

#[test]
fn an_e_mail_with_only_the_authoritys_reference_holds_the_case_back() -> io::Result<()> {
    for action in [Dismiss, Read, Correct, Withdraw] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let forged = Incoming {
            is_authenticated: false,
            ..with_reference(COURT)
        };
        deliver(&room, &forged);
        deliver(&room, &with_reference(STRANGER));
        assert!(states(&room, case).is_empty() && post_answer(&room, case, 1));

        let message = deliver(&room, &with_reference(COURT));
        assert_eq!(states(&open(&data), case), [Suggested]);
        assert_eq!(delivery(&room, 1), Delivery::Failed);
        assert!(!post_answer(&room, case, 2) && stored(&room, message).is_waiting());
        assert!(room.inbox.look(Cases::mail_notes)[&request()].has_unread);

        assert_eq!(file(&room, action, message, case), Ok(()));
        assert!(stored(&room, message).is_waiting() && !is_held(&room, case));
        assert_eq!(file(&room, Move, message, case), Ok(()));
        assert!(!stored(&room, message).is_waiting());
        assert_eq!(is_held(&room, case), action == Dismiss);
    }

    Ok(())
}

#[test]
fn an_e_mail_with_an_open_orders_reference_gets_no_second_number() -> io::Result<()> {
    for is_entered in [true, false] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = deliver(&room, &from(COURT));
        send_all(&room);

        if is_entered {
            enter(&room, case, 0, request(), "tribunal-paris");
        } else {
            let typed = TypedField::new("reference".to_owned(), "26/0808".to_owned());
            room.inbox
                .update(case, |case| case.notes.typed = vec![typed])?;
        }

        let message = deliver(&room, &with_reference(COURT));
        let sent = send_all(&room);
        assert!(sent.len() == 1 && sent[0].subject == "Votre message");
        assert!(!sent[0].text.contains(message.short().as_str()));
        assert_eq!(states(&room, case), [Suggested]);

        let own = page(&room, message);
        assert_eq!(own.unread_in, [case]);
    }

    Ok(())
}

#[test]
fn a_reply_to_a_waiting_order_holds_an_entered_one_with_its_reference() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    let waiting = deliver(&room, &from(COURT));
    let typed = TypedField::new("reference".to_owned(), "26/0808".to_owned());
    room.inbox
        .update(waiting, |case| case.notes.typed = vec![typed])?;

    let reply = Incoming {
        case_numbers: vec![waiting.short()],
        ..with_reference(COURT)
    };
    assert_eq!(
        stored(&room, deliver(&room, &reply)).unread_in(),
        [waiting, case]
    );
    Ok(())
}

#[test]
fn a_damaged_message_holds_its_case_back_unless_it_was_read() -> io::Result<()> {
    for is_read in [false, true] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let other = deliver(&room, &from(COURT));
        compare(&room, other, &[]);

        let message = deliver(&room, &about(&[case], COURT));
        if is_read {
            assert_eq!(file(&room, Read, message, case), Ok(()));
        }

        std::fs::write(data.path().join(format!("inbox/{message}/case")), "damage")?;

        let room = open(&data);
        assert_eq!(post_answer(&room, case, 1), is_read);
        assert_eq!(has_unread(&room, case), !is_read);

        let shown = page(&room, case);
        assert_eq!(shown.has_damaged_message, !is_read);
        assert!(post_answer(&room, other, 2));

        // The backup has the message from before it was linked.
        room.inbox
            .add_missing(message, &Case::default(), MONDAY, |_| None)?;
        assert_eq!(has_unread(&open(&data), case), !is_read);
    }

    Ok(())
}

#[test]
fn an_order_waits_for_the_e_mails_that_came_before_it_was_entered() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let [case, correction] = [(); 2].map(|()| deliver(&room, &with_reference(COURT)));
    enter(&room, case, 0, request(), "tribunal-paris");
    assert!(is_held(&room, case) && later(&room, case) == [correction]);

    // A further request of the case does not undo a dismissal.
    assert_eq!(file(&room, Dismiss, correction, case), Ok(()));
    enter_another(&room, case, 8);
    assert!(!is_held(&room, case));
    Ok(())
}

#[test]
fn an_e_mail_about_two_cases_is_read_for_each() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let cases = [(); 2].map(|()| deliver(&room, &from(COURT)));
    let message = deliver(&room, &about(&cases, STRANGER));
    for case in cases {
        assert_eq!(states(&room, case), [Suggested]);
        assert_eq!(file(&room, Move, message, case), Ok(()));
        assert_eq!(states(&room, case), [Unread]);
    }
    for (number, case) in (1..).zip(cases) {
        assert!(!post_answer(&room, case, number));
        assert_eq!(file(&room, Read, message, case), Ok(()));
        assert!(post_answer(&room, case, number));
    }
    Ok(())
}

#[test]
fn a_follow_up_stays_with_the_message_that_it_is_about() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);

    // The court sends a new order in the old thread, and then corrects that order.
    let second_order = deliver(&room, &about(&[case], COURT));
    let correction = deliver(&room, &about(&[second_order], COURT));
    assert_eq!(states(&room, case), [Unread; 2]);
    assert_eq!(file(&room, NewOrder, second_order, case), Ok(()));
    assert!(stored(&room, second_order).is_waiting());
    assert!(
        stored(&room, correction)
            .unread_in()
            .contains(&second_order)
    );

    let third_order = deliver(&room, &from(COURT));
    assert_eq!(file(&room, Move, second_order, third_order), Ok(()));
    assert_eq!(states(&room, third_order), [Unread; 2]);

    for (message, target, error) in [
        (case, third_order, Refused::ENTERED),
        (third_order, third_order, Refused::OWN_CASE),
        (third_order, second_order, Refused::NO_CASE),
    ] {
        assert_eq!(file(&room, Move, message, target), refused(error));
    }

    Ok(())
}

#[test]
fn an_e_mail_about_a_second_copy_holds_back_the_first() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    let copy = deliver(&room, &from(COURT));
    record(&room, copy, entry(request(), None));
    compare(&room, copy, &[]);
    assert!(post_answer(&room, case, 1));
    deliver(&room, &about(&[copy], COURT));
    assert_eq!(
        (states(&room, case), states(&room, copy)),
        (vec![Unread], vec![])
    );
    assert_eq!(delivery(&room, 1), Delivery::Failed);
    Ok(())
}

#[test]
fn a_discard_can_be_undone() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let message = deliver(&room, &from(STRANGER));
    assert_eq!(file(&room, Discard, message, message), Ok(()));
    assert_eq!((room.unsorted().len(), room.discarded().len()), (0, 1));
    assert_eq!(file(&open(&data), Restore, message, message), Ok(()));
    assert_eq!(own_state(&open(&data), message), Unsorted);
    let case = entered_case(&room);
    assert_eq!(file(&room, Discard, case, case), refused(Refused::ENTERED));
    Ok(())
}

#[test]
fn a_correction_replaces_the_order_in_its_case() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    let field = |name: &str| TypedField::new(name.to_owned(), "a".to_owned());
    room.inbox.update(case, |case| {
        case.notes.typed = vec![field("scope.subjects"), field("law"), field("reference")];
    })?;

    let message = deliver(&room, &about(&[case], COURT));
    room.inbox
        .update(message, |message| message.received_at = MONDAY.plus(DAY))?;
    assert_eq!(
        stored(&room, case).current_entries().count(),
        1,
        "only a clerk applies it"
    );

    for _ in 0..2 {
        assert_eq!(file(&room, Correct, message, case), Ok(()));
    }

    let room = open(&data);
    let corrected = stored(&room, case);
    assert!(corrected.is_waiting() && corrected.current_entries().next().is_none());
    assert!(corrected.notes.typed == [field("reference")]);
    assert_eq!(to_stop(&corrected), [request()]);

    let files = stored(&room, message).files;
    assert_eq!(corrected.order_files(), files);
    let [present, wrapped] = corrected.files_to_enter()[..] else {
        panic!("each version has one file");
    };

    let first = room.inbox.file(case, &corrected.files[0])?;
    let shown = room.inbox.file(case, &wrapped)?;
    assert!(present == files[0] && sha256(&shown) == wrapped);
    assert!(shown.is_ascii() && superseded::original(&shown) == Some(first));

    let original = room.inbox.file(case, &files[0])?;
    assert_eq!(
        room.inbox.add(String::new(), MONDAY, &[original])?,
        Some(case)
    );
    assert_eq!(
        corrected.deadline(DAY * 10),
        MONDAY.plus(DAY * 10),
        "no extension"
    );
    assert_eq!(
        corrected.deadline(DAY),
        MONDAY.plus(DAY * 2),
        "an emergency"
    );
    assert_eq!(room.inbox.measure(Case::is_waiting).0, 1);
    assert_eq!(
        file(&room, Dismiss, message, case),
        refused(Refused::IN_USE)
    );

    // A colleague was still entering the old version.
    let [late, new] = [8, 9].map(|number| (request().0, RequestId([number; 32])));
    enter(&room, case, 0, late, "tribunal-paris");
    assert!(stored(&room, case).is_waiting());

    enter(&room, case, 1, new, "tribunal-lyon");
    let entered = stored(&room, case);
    assert!(!entered.is_waiting() && entered.entries.len() == 3);
    assert_eq!(to_stop(&entered), [request(), late]);
    assert!(!post_answer(&room, case, 1), "it answers the old version");

    let notes = Vec::from_iter(room.inbox.look(Cases::mail_notes));
    assert_matches!(notes[..], [(key, note)]
        if key == new && note.is_corrected && note.sender == SenderCheck::OtherAuthority);
    assert!(
        notes[0]
            .1
            .case_number
            .is_some_and(|number| case.0.starts_with(&number))
    );
    Ok(())
}

#[test]
fn a_withdrawal_stops_a_case_until_a_clerk_corrects_it() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    assert!(post_answer(&room, case, 1));
    assert_eq!(file(&room, Withdraw, case, case), Ok(()));
    assert_eq!(delivery(&room, 1), Delivery::Failed);
    assert!(!post_answer(&room, case, 2));
    assert_eq!(to_stop(&stored(&room, case)), [request()]);

    let waiting = deliver(&room, &from(COURT));
    assert_eq!(file(&room, Withdraw, waiting, waiting), Ok(()));
    assert_eq!(file(&room, Restore, waiting, waiting), Ok(()));
    assert!(!stored(&room, waiting).is_waiting());
    assert_eq!(file(&room, Correct, waiting, waiting), Ok(()));
    assert!(stored(&room, waiting).is_waiting());
    Ok(())
}

#[test]
fn a_failed_lookup_is_retried_and_any_other_result_stays() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let sender = |case| page(&room, case).own.sender;
    let unchecked = |address| Incoming {
        is_authenticated: false,
        has_failed_lookup: true,
        is_urgent: true,
        ..from(address)
    };
    let first = unchecked(COURT);
    let case = deliver(&room, &first);

    deliver(&room, &unchecked(STRANGER));
    let sent = send_all(&room);
    assert!(sent.len() == 1 && sent[0].to == COURT && sent[0].text.contains("DNS"));
    assert_eq!(sender(case), SenderCheck::LookupFailed);

    deliver(&room, &about(&[case], COURT));
    assert_eq!(states(&room, case), [Unread], "the court's confirmation");
    let again = |first: &Incoming| Incoming {
        other_fingerprint: Some(first.fingerprint),
        is_urgent: true,
        ..from(COURT)
    };
    assert_eq!(deliver(&room, &again(&first)), case);
    assert!(sender(case) == SenderCheck::Verified && stored(&room, case).notes.emergency);
    assert!(send_all(&room).is_empty());

    let forged = Incoming {
        is_authenticated: false,
        ..from(COURT)
    };
    let case = deliver(&room, &forged);
    enter(&room, case, 0, request(), "tribunal-paris");
    assert_ne!(deliver(&room, &again(&forged)), case);
    assert_eq!(
        room.inbox.look(Cases::mail_notes)[&request()].sender,
        SenderCheck::Unverified
    );

    // Earlier releases have only the title.
    room.inbox.update(case, |case| case.mail.check = None)?;
    assert_eq!(sender(case), SenderCheck::Unverified);
    Ok(())
}

#[test]
fn entering_a_changed_order_replaces_the_requests_for_its_earlier_text() {
    let data = TempDir::new().expect("a folder");
    let room = open(&data);
    let case = deliver(&room, &from(COURT));
    let text = |subjects: &str| {
        include_str!("../../../../../../config/order.json").replace("\"account-4711\"", subjects)
    };
    let order = |subjects| bailiwick_policy::Order::parse(&text(subjects)).expect("an order");
    let typed = r#""user-7", "+33612345678""#;

    let [search, records] = [1, 2].map(|byte| (request().0, RequestId([byte; 32])));
    for (key, is_search) in [(search, true), (records, false)] {
        let mut entry = Entry {
            is_search,
            ..entry(key, Some(text(typed)))
        };
        entry.order.as_mut().expect("an order").is_search = is_search;
        record(&room, case, entry);
    }

    let other_account = order(r#""user-1", "+33612345678""#);
    let other_number = order(r#""user-7", "+33612345679""#);
    let before = stored(&room, case);
    let both = [(search, true), (records, false)];
    assert_eq!(before.outdated_by(&order(typed), false, false), []);
    assert_eq!(before.outdated_by(&other_number, false, false), both);
    assert_eq!(before.outdated_by(&other_account, true, false), both);

    let outdated = before.outdated_by(&other_account, false, false);
    assert_eq!(outdated, [(records, false)]);

    // Another reference can be a typing error only if neither order is signed.
    let mut second = other_number.clone();
    second.reference.push_str("-2");
    assert_eq!(before.outdated_by(&second, false, false), both);
    assert_eq!(before.outdated_by(&second, false, true), []);
    assert_eq!(before.outdated_by(&other_number, false, true), both);

    let mut signed = before.clone();
    signed.mail.versions.signed.extend([search.1, records.1]);
    assert_eq!(signed.outdated_by(&second, false, false), []);
    assert!(signed.has_other_order(&second) && !before.has_other_order(&order(typed)));
    assert!(before.mail.versions.retyped.is_empty());

    for _ in 0..2 {
        let retyped = Change::Retyped {
            outdated: outdated.clone(),
            by: name("mila"),
            only_in: None,
        };
        room.inbox.change(case, retyped, MONDAY).expect("a disk");
    }

    let after = stored(&room, case);
    assert_eq!(to_stop(&after), [records]);
    assert!(after.mail.versions.retyped.iter().eq([&records.1]));
    assert!(
        after
            .current_entries()
            .map(|entry| entry.request)
            .eq([search.1])
    );

    let version = after.version_of(&other_account, false, false);
    assert_eq!(version, before.version_of(&other_account, false, false));

    // Changing the order back must not lead to the request that was stopped.
    assert_ne!(
        after.version_of(&order(typed), false, false),
        before.version_of(&order(typed), false, false)
    );
}
