//! Tests the question what an e-mail contains, across restarts. The model of the courts has the
//! long sequences.

use bailiwick_casework::mail::changes::ChangeStatement::{Close, Mark, Read};

use super::*;
use crate::access::Reach;
use crate::mail::messages::keep_within;

fn state_as(
    room: &Mailroom,
    clerk: &str,
    message: Digest,
    statement: ChangeStatement,
) -> Result<(), String> {
    outcome(
        room.inbox
            .change(message, Change::Stated(statement, name(clerk)), MONDAY),
    )
}

fn done(note: &str) -> ChangeStatement {
    Close { note: note.into() }
}

fn has(content: Content) -> ChangeStatement {
    Read { content }
}

/// Returns the statement that an e-mail is not about the order that the page of `case` now shows.
fn clearing(room: &Mailroom, case: Digest) -> ChangeStatement {
    Mark {
        changed: Vec::new(),
        cleared: Vec::from_iter(page(room, case).clearance),
    }
}

fn open_change(room: &Mailroom) -> Digest {
    let message = deliver(room, &from(COURT));
    read_as(room, message, Content::Change);
    message
}

/// Delivers an order that changes no other. It arrives at `at`, whatever the time of the other
/// e-mails.
fn order_at(room: &Mailroom, at: Timestamp) -> Digest {
    let case = new_order(room);
    let dated = room.inbox.update(case, |case| case.received_at = at);
    dated.expect("a disk");
    case
}

#[test]
fn an_e_mail_holds_earlier_and_later_orders_until_it_is_read() -> io::Result<()> {
    for has_console in [true, false] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        room.inbox.set_unattended(!has_console);

        let earlier = order_at(&room, MONDAY.minus(DAY));
        enter_another(&room, earlier, 8);
        let message = deliver(&room, &with_reference(COURT));
        let later = order_at(&room, MONDAY.plus(DAY));
        enter_another(&room, later, 9);

        let holds = || [earlier, later].map(|id| is_held(&open(&data), id));
        assert_eq!(holds(), [true, has_console]);
        read_as(&room, message, Content::NewOrder);
        assert_eq!(holds(), [false; 2]);

        // A change that rests on the e-mail proves that answer wrong.
        assert_eq!(file(&room, Move, message, later), Ok(()));
        assert_eq!(file(&room, Withdraw, message, later), Ok(()));
        assert_eq!(holds(), [true, false]);

        let finished = Change::Stated(done(""), name("mila"));
        room.inbox.change(message, finished, MONDAY.plus(DAY))?;
        assert_eq!(holds(), [false; 2]);

        // The change may have overtaken an order that is entered only now.
        let overtaken = order_at(&room, MONDAY.plus(DAY * 2));
        let order = include_str!("../../../../../../../config/order.json").to_owned();
        let entered = Change::Entered(Box::new(entry(request(), Some(order))));
        room.inbox
            .change(overtaken, entered, MONDAY.plus(DAY * 2))?;
        assert!(is_held(&open(&data), overtaken));
    }

    Ok(())
}

#[test]
fn a_court_without_dmarc_can_stop_an_emergency_by_its_reference() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let unverified = |mail| Incoming {
        is_authenticated: false,
        ..mail
    };
    let case = deliver(&room, &unverified(from(COURT)));
    read_as(&room, case, Content::NewOrder);
    let order = r#"{"reference": "26/0808", "priority": "emergency"}"#.to_owned();
    record(&room, case, entry(request(), Some(order)));

    deliver(&room, &unverified(from(COURT)));
    deliver(&room, &unverified(with_reference(STRANGER)));
    assert!(!is_held(&room, case));

    let withdrawal = deliver(&room, &unverified(with_reference(COURT)));
    assert_eq!(later(&open(&data), case), [withdrawal]);
    assert!(!post_answer(&room, case, 1));
    Ok(())
}

#[test]
fn a_clearance_covers_only_the_version_that_a_clerk_can_see() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let case = entered_case(&room);
    let message = open_change(&room);
    for (reach, count) in [(Reach::NOWHERE, 0), (Reach::EVERYWHERE, 1)] {
        let mut cleared = Vec::from_iter(page(&room, case).clearance);
        let shown = room.inbox.look(|cases| {
            keep_within(&reach, cases, &mut cleared);
            cases.conversation(message, |case| crate::order_case::covers(&reach, case))
        });
        assert_eq!(
            (cleared.len(), shown.expect("a page").earlier.len()),
            (count, count)
        );
    }

    let form = clearing(&room, case);
    state(&room, message, form.clone());
    assert!(!is_held(&open(&data), case));

    enter(
        &room,
        case,
        0,
        (request().0, RequestId([8; 32])),
        "tribunal-lyon",
    );
    state(&room, message, form);
    assert!(is_held(&room, case));
    assert_eq!(page(&room, message).earlier[0].orders.len(), 2);

    state(&room, message, clearing(&room, case));
    assert!(!is_held(&room, case));
    Ok(())
}

#[test]
fn an_older_correction_makes_the_later_changes_unread_again() -> io::Result<()> {
    for action in [Correct, Withdraw] {
        let data = tempfile::tempdir()?;
        let room = open(&data);
        let case = entered_case(&room);
        let [older, newer] = [(); 2].map(|()| deliver(&room, &about(&[case], COURT)));
        room.inbox
            .update(newer, |mail| mail.received_at = MONDAY.plus(DAY))?;
        assert_eq!(file(&room, action, newer, case), Ok(()));
        assert_eq!(
            state_as(&room, "mila", newer, has(Content::Neither)),
            refused(Refused::HAS_CHANGED)
        );
        assert_eq!(file(&room, Correct, older, case), Ok(()));
        assert_eq!(stored(&room, newer).unread_in(), [case]);
        assert_eq!(file(&room, action, newer, case), Ok(()));
        assert!(!has_unread(&room, case));
    }

    Ok(())
}

#[test]
fn a_change_stays_until_it_is_explained() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let message = deliver(&room, &from(COURT));
    assert_eq!(file(&room, Discard, message, message), Ok(()));

    for (statement, result) in [
        (done("a duplicate"), refused(Refused::NOT_ASKED)),
        (has(Content::Change), Ok(())),
        (has(Content::Neither), refused(Refused::NOT_ASKED)),
        (done(" "), refused(Refused::UNEXPLAINED)),
        (done(&"x".repeat(4001)), refused(Refused::NOTE_LENGTH)),
    ] {
        assert_eq!(state_as(&room, "mila", message, statement), result);
    }

    expire(&room, DAY, MONDAY.plus(DAY * 9))?;
    assert!(stored(&room, message).is_open_mail());
    assert_eq!(
        state_as(&room, "noah", message, done("a duplicate")),
        Ok(())
    );
    assert!(!stored(&room, message).is_open_mail());

    expire(&room, DAY, MONDAY.plus(DAY * 9))?;
    assert!(room.inbox.get(message).is_none());
    Ok(())
}

#[test]
fn a_statement_that_release_1_4_0_stored_keeps_its_scope() -> io::Result<()> {
    let data = tempfile::tempdir()?;
    let room = open(&data);
    let times = [MONDAY, MONDAY, MONDAY, MONDAY.plus(DAY)];
    let cases @ [typed, untyped, unlisted, later] = times.map(|at| order_at(&room, at));
    enter_another(&room, typed, 7);

    let message = deliver(&room, &from(COURT));
    let mut old = serde_json::to_value(stored(&room, message))?;
    old["mail"]["reading"] = serde_json::Value::Null;
    old["mail"]["comparison"] =
        serde_json::json!({"cases": [typed, untyped], "is_confirmed": true});
    room.inbox
        .write(message, "case", &serde_json::to_vec(&old)?)?;

    let room = open(&data);
    for (case, number) in [(untyped, 8), (unlisted, 9), (later, 10)] {
        enter_another(&room, case, number);
    }

    assert_eq!(
        cases.map(|case| is_held(&room, case)),
        [false, true, true, false]
    );
    assert!(page(&room, message).own.is_unexplained);
    Ok(())
}
