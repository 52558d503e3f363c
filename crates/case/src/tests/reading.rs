//! Tests when an e-mail is due, and which orders a change meets once it is done.

use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, ChangeStatement, Content};
use bailiwick_casework::mail::messages::FilingAction;
use bailiwick_casework::tasks::{Duty, Phase};
use bailiwick_types::Digest;

use super::desk::{Desk, HOUR, Paper, START, answer, filed, name};
use crate::{Change, Event, Refused, Seen, apply, phase};

impl Desk {
    pub(super) fn read(&mut self, id: Digest, content: Content) {
        self.state(id, ChangeStatement::Read { content });
    }

    /// Receives an order, and enters it.
    pub(super) fn order(&mut self, paper: &Paper) -> Digest {
        let id = self.receive();
        self.read(id, Content::NewOrder);
        self.enter(id, paper);
        id
    }

    /// Reads an e-mail as a change, and is done without finding its order.
    fn finish(&mut self, id: Digest) -> Digest {
        self.read(id, Content::Change);
        let note = "We do not have this order.".to_owned();
        self.state(id, ChangeStatement::Close { note });
        id
    }

    fn done_change(&mut self) -> Digest {
        let id = self.receive();
        self.finish(id)
    }

    fn correct(&mut self, case: Digest) {
        let id = self.receive();
        self.read(id, Content::Change);
        self.change(id, filed(FilingAction::Correct, Some(case), name("ada")));
    }
}

#[test]
fn an_unread_email_is_due_in_four_hours_whoever_has_sent_it() {
    for (court, duty) in [(Some("north"), Duty::ReadMessage), (None, Duty::SortMail)] {
        let mut desk = Desk::new();
        let id = desk.receive_from("office@north.example", court);
        let next = |desk: &Desk| {
            let state = phase(&desk.cases, id, &Seen::default(), desk.now).expect("the case");
            (
                state.phase,
                state.tasks[0].duty,
                state.tasks[0].due.map(|due| due.0),
            )
        };

        assert_eq!(
            next(&desk),
            (Phase::Unread, duty, Some(START.plus(HOUR * 4)))
        );

        desk.read(id, Content::NewOrder);
        assert_eq!(
            next(&desk),
            (Phase::ToType, Duty::Enter, Some(START.plus(HOUR * 240)))
        );
    }
}

#[test]
fn a_done_change_meets_only_an_order_that_it_may_have_overtaken() {
    let mut desk = Desk::new();
    let arrived_at = desk.now;
    let change = desk.receive();
    let seen = desk.order(&Paper::new("seen", START));
    desk.finish(change);

    let overtaken = desk.order(&Paper::new("overtaken", arrived_at));
    let newer = desk.order(&Paper::new("newer", arrived_at.plus(HOUR)));
    let foreign = desk.receive_from("office@south.example", Some("south"));
    desk.enter(
        foreign,
        &Paper {
            court: "south",
            ..Paper::new("foreign", START)
        },
    );

    for case in [seen, overtaken, newer, foreign] {
        assert_eq!(desk.cases.is_held_by_mail(case), case == overtaken);
    }

    assert_eq!(desk.later(overtaken), [change]);
    let cleared = Vec::from_iter(desk.conversation(overtaken).clearance);
    desk.state(
        change,
        ChangeStatement::Mark {
            changed: Vec::new(),
            cleared,
        },
    );
    assert!(!desk.cases.is_held_by_mail(overtaken));
}

#[test]
fn a_done_change_meets_a_text_that_was_entered_later_and_the_page_has_all_subjects() {
    let mut desk = Desk::new();
    let case = desk.order(&Paper::new("first", START));
    let change = desk.done_change();
    desk.correct(case);
    let corrected = Paper::new("second", desk.now);
    desk.change(case, Change::Typed(corrected.form()));
    assert_eq!(desk.conversation(case).subjects, "second, first");
    desk.enter(case, &corrected);
    assert_eq!(desk.conversation(case).subjects, "second, first");
    assert_eq!(desk.later(case), [change]);
}

#[test]
fn a_done_change_meets_an_order_whose_first_version_was_never_entered() {
    let mut desk = Desk::new();
    let change = desk.done_change();
    let case = desk.receive();
    desk.read(case, Content::NewOrder);
    desk.correct(case);
    desk.enter(case, &Paper::new("corrected", desk.now));
    assert_eq!(desk.later(case), [change]);
}

#[test]
fn a_done_change_is_kept_like_a_closed_case_and_while_it_holds_an_order_back() {
    let kept = HOUR * 100;
    let mut desk = Desk::new();
    let change = desk.done_change();
    let case = desk.receive();
    desk.read(case, Content::NewOrder);
    desk.happen(Event::Expired(kept));

    let request = desk.enter(case, &Paper::new("overtaken", START));
    desk.now = desk.now.plus(kept);
    desk.happen(Event::Expired(kept));
    assert_eq!(desk.later(case), [change]);

    let posted = Event::Case(
        case,
        answer(desk.new_id(), &[request], name("ada"), desk.now),
    );
    assert_eq!(
        apply(&desk.cases, posted, desk.now).err(),
        Some(Refused::UNREAD)
    );

    let cleared = Vec::from_iter(desk.conversation(case).clearance);
    desk.state(
        change,
        ChangeStatement::Mark {
            changed: Vec::new(),
            cleared,
        },
    );
    desk.happen(Event::Expired(kept));
    assert!(desk.cases.get(change).is_none());
}

#[test]
fn a_change_whose_own_order_was_closed_is_kept_from_the_time_of_done() {
    let kept = HOUR * 100;
    let mut desk = Desk::new();
    let change = desk.receive();
    desk.read(change, Content::Both);
    desk.change(change, Change::Closed(name("ada")));
    desk.now = desk.now.plus(kept);
    desk.state(
        change,
        ChangeStatement::Close {
            note: "It names no order of ours.".to_owned(),
        },
    );

    for is_kept in [true, false] {
        desk.happen(Event::Expired(kept));
        assert_eq!(desk.cases.get(change).is_some(), is_kept);
        desk.now = desk.now.plus(kept);
    }
}

#[test]
fn a_strangers_email_may_be_evicted_unless_it_is_a_done_change() {
    let mut desk = Desk::new();
    let advertisement = desk.receive_from("sales@shop.example", None);
    desk.read(advertisement, Content::Neither);
    let change = desk.receive_from("officer@north.example", None);
    desk.finish(change);
    for id in [advertisement, change] {
        let evicted = apply(&desk.cases, Event::Case(id, Change::Evicted), desk.now);
        assert_eq!(evicted.is_ok(), id == advertisement);
    }
}

#[test]
fn a_finished_change_has_a_closed_note_and_only_other_closed_emails_have_a_no() {
    let mut desk = Desk::new();
    let harmless = desk.receive();
    desk.read(harmless, Content::Neither);
    assert_eq!(desk.conversation(harmless).answer, Some(ChangeAnswer::No));

    let id = desk.receive();
    let yes = |text: &str| ChangeStatement::Yes { note: text.into() };
    desk.state(id, yes("Unclear."));

    for clerk in ["ada", "bea"] {
        desk.change(id, Change::Stated(ChangeStatement::GiveUp, name(clerk)));
    }

    let closed_at = desk.cases.get(id).and_then(crate::Case::done_at);
    assert!(closed_at.is_some());
    let closed = ChangeNote {
        text: "Unclear.".into(),
        closed_at,
        given_up_by: Some(name("ada")),
    };
    assert_eq!(
        desk.conversation(id).answer,
        Some(ChangeAnswer::Yes(closed))
    );

    // A change that is opened again forgets who has given it up.
    desk.state(id, yes("A withdrawal."));
    let open = ChangeNote {
        text: "Unclear.\nA withdrawal.".into(),
        ..ChangeNote::default()
    };
    assert_eq!(desk.conversation(id).answer, Some(ChangeAnswer::Yes(open)));
}
