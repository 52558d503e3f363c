//! Tests that the upgrade sets nothing free that an e-mail held back in release 1.5.0.

use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, Content};
use bailiwick_casework::mail::service::words;
use bailiwick_types::{Digest, Timestamp};
use serde_json::{Value, json};

use super::desk::{Desk, HOUR, Paper, START, mail};
use crate::Event;

const MAIL: Digest = Digest([7; 32]);

/// Returns the comparison of an e-mail with a note, as release 1.5.0 stored it.
fn noted(text: &str, closed_at: Option<Timestamp>) -> Value {
    let note = ChangeNote {
        text: text.to_owned(),
        closed_at,
        given_up_by: None,
    };
    json!({"holds_later_orders": true, "answer": ChangeAnswer::Yes(note)})
}

impl Desk {
    /// Upgrades the desk, which has an e-mail of release 1.5.0 with this text and this comparison.
    fn upgrade(&mut self, at: Timestamp, text: &str, comparison: Value) {
        let mut old = mail(MAIL, "office@north.example", Some("north"), at);
        old.mail.words = words(text);
        old.mail.comparison = serde_json::from_value(comparison).expect("a comparison");
        self.cases.insert(MAIL, old);
        for (id, mut case) in self.cases.collect(|id, case| Some((id, case.clone()))) {
            case.under_way = None;
            self.cases.insert(id, case);
        }
        self.happen(Event::Started);
    }
}

#[test]
fn an_order_is_held_back_after_the_upgrade_exactly_if_it_was_before() {
    let before = START.minus(HOUR * 9);
    let after = START.plus(HOUR * 2);
    let open = || json!({"holds_later_orders": true});
    let reference = "2027/suspect";
    let table = [
        (
            "an e-mail of an earlier release",
            after,
            "",
            Value::Null,
            false,
            true,
        ),
        ("an older one", before, "", Value::Null, false, false),
        ("an unanswered e-mail", before, "", open(), false, true),
        (
            "a confirmed list",
            after,
            "",
            json!({"is_confirmed": true}),
            false,
            true,
        ),
        (
            "an e-mail that names an emergency",
            before,
            reference,
            open(),
            true,
            true,
        ),
        (
            "an older e-mail that names none",
            before,
            "",
            open(),
            true,
            false,
        ),
        (
            "a No",
            after,
            "",
            json!({"answer": ChangeAnswer::No}),
            false,
            false,
        ),
        (
            "an open note",
            before,
            "",
            noted("a withdrawal", None),
            false,
            true,
        ),
        (
            "a note closed after the order came",
            after,
            "",
            noted("a withdrawal", Some(after)),
            false,
            true,
        ),
        (
            "an older note that names it",
            before,
            "",
            noted(reference, Some(before)),
            false,
            true,
        ),
        (
            "an older note that does not",
            before,
            "",
            noted("a withdrawal", Some(before)),
            false,
            false,
        ),
    ];

    for (kind, at, text, comparison, is_emergency, is_held) in table {
        let mut desk = Desk::new();
        let case = desk.order(&Paper {
            is_emergency,
            ..Paper::new("suspect", START)
        });
        desk.upgrade(at, text, comparison);
        assert_eq!(desk.cases.is_held_by_mail(case), is_held, "{kind}");

        let again = crate::apply(&desk.cases, Event::Started, desk.now);
        assert!(
            again.is_ok_and(|effects| effects.is_empty()),
            "{kind} is upgraded twice"
        );
    }
}

#[test]
fn a_closed_note_counts_as_done_and_becomes_a_comment() {
    let mut desk = Desk::new();
    let at = START.minus(HOUR * 9);
    desk.upgrade(at, "", noted("a withdrawal", Some(at)));

    let page = desk.conversation(MAIL);
    assert_eq!(page.comments[0].text, "a withdrawal");
    let note = page
        .answer
        .as_ref()
        .and_then(ChangeAnswer::note)
        .expect("a note");
    assert_eq!(
        (note.text.as_str(), note.closed_at.is_some()),
        ("a withdrawal", true)
    );

    let overtaken = desk.order(&Paper::new("overtaken", at));
    let newer = desk.order(&Paper::new("newer", START));
    assert_eq!(
        (desk.later(overtaken), desk.later(newer)),
        (vec![MAIL], vec![])
    );
}

#[test]
fn a_closed_note_stays_closed_for_an_untyped_order_and_still_holds_it_back() {
    let mut desk = Desk::new();
    let untyped = desk.receive();
    desk.read(untyped, Content::NewOrder);
    let at = desk.now;
    desk.upgrade(at, "", noted("a withdrawal", Some(at)));
    assert!(
        desk.cases
            .get(MAIL)
            .is_some_and(|mail| !mail.is_open_mail())
    );

    desk.enter(untyped, &Paper::new("untyped", START));
    assert_eq!(desk.later(untyped), [MAIL]);
}
