//! Tests when an e-mail is due, and which orders a change meets once it is done.

use bailiwick_casework::mail::changes::{ChangeAnswer, ChangeNote, ChangeStatement, Content};
use bailiwick_casework::mail::messages::{FilingAction, SenderCheck};
use bailiwick_casework::mail::service::words;
use bailiwick_casework::tasks::{CaseTask, Duty, Phase, Urgency};
use bailiwick_types::Digest;

use super::desk::{Desk, HOUR, Paper, START, answer, filed, mail, name};
use crate::correspondence::MailRecord;
use crate::reading::ReadingState;
use crate::{CaseLink, Change, Event, Refused, Seen, apply, phase};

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

    /// Receives an e-mail in the name of the court `north`, with further facts.
    fn receive_with(&mut self, change: impl FnOnce(&mut MailRecord)) -> Digest {
        let id = self.new_id();
        let mut case = mail(id, "office@north.example", Some("north"), self.now);
        change(&mut case.mail);
        self.change(id, Change::Arrived(Box::new(case)));
        id
    }

    fn receive_unverified(&mut self, text: &str) -> Digest {
        self.receive_with(|mail| {
            mail.sender = None;
            mail.check = Some(SenderCheck::Unverified);
            mail.words = words(text);
        })
    }

    fn unverified_order(&mut self, paper: &Paper) -> Digest {
        let id = self.receive_unverified("");
        self.read(id, Content::NewOrder);
        self.enter(id, paper);
        id
    }

    fn tasks(&self, id: Digest) -> Vec<CaseTask> {
        let state = phase(&self.cases, id, &Seen::default(), self.now);
        state.expect("the case").tasks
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
    desk.read(id, Content::Change);
    let note = "Unclear.".to_owned();
    desk.state(id, ChangeStatement::Close { note });

    let closed_at = desk.cases.get(id).and_then(crate::Case::done_at);
    assert!(closed_at.is_some());
    let closed = ChangeNote {
        text: "Unclear.".into(),
        closed_at,
        given_up_by: None,
    };
    assert_eq!(
        desk.conversation(id).answer,
        Some(ChangeAnswer::Yes(closed))
    );

    // A change that is opened again keeps its text.
    desk.read(id, Content::Change);
    let open = ChangeNote {
        text: "Unclear.".into(),
        ..ChangeNote::default()
    };
    assert_eq!(desk.conversation(id).answer, Some(ChangeAnswer::Yes(open)));
}

#[test]
fn an_unverified_email_holds_more_orders_the_more_credible_it_is() {
    let mut desk = Desk::new();
    let emergency = Paper {
        is_emergency: true,
        ..Paper::new("child", START)
    };
    let orders = [
        desk.unverified_order(&Paper::new("routine", START)),
        desk.unverified_order(&emergency),
        desk.order(&Paper::new("verified", START)),
    ];
    let held = |desk: &Desk| orders.map(|id| desk.cases.is_held_by_mail(id));

    for (text, is_emergency_held) in [("2027/other", false), ("Ref. 2027/child", true)] {
        let letter = desk.receive_unverified(text);
        assert_eq!(held(&desk), [true, is_emergency_held, false], "{text}");

        // Discarding it unread says nothing about the orders.
        desk.change(letter, filed(FilingAction::Discard, None, name("ada")));
        assert_eq!(held(&desk), [true, is_emergency_held, false], "{text}");

        desk.read(letter, Content::Change);
        assert_eq!(held(&desk), [true; 3], "{text}");
        desk.finish(letter);
        assert_eq!(held(&desk), [false; 3], "{text}");
    }
}

#[test]
fn a_change_lists_every_order_that_done_releases() {
    let mut desk = Desk::new();
    let mut orders = Vec::from_iter(
        (0..25).map(|number| desk.order(&Paper::new(&format!("user-{number}"), START))),
    );
    let foreign = desk.receive_from("office@south.example", Some("south"));
    desk.read(foreign, Content::NewOrder);
    orders.push(foreign);

    let change = desk.receive_with(|mail| mail.other_cases.push(CaseLink::unread(foreign)));
    desk.read(change, Content::Change);
    assert!(orders.iter().all(|id| desk.cases.is_held_by_mail(*id)));
    let listed = desk.conversation(change).earlier;
    assert!(listed.iter().map(|case| &case.id).eq(orders.iter().rev()));

    desk.finish(change);
    assert!(!orders.iter().any(|id| desk.cases.is_held_by_mail(*id)));
}

#[test]
fn an_order_that_is_typed_after_done_is_asked_about_however_late() {
    let kept = HOUR * 100;
    let mut desk = Desk::new();
    let withdrawn = desk.order(&Paper::new("withdrawn", START));
    let untyped = desk.receive();
    let change = desk.receive();
    desk.read(change, Content::Change);
    desk.change(
        change,
        filed(FilingAction::Withdraw, Some(withdrawn), name("ada")),
    );
    desk.finish(change);
    let unplaced = desk.done_change();

    desk.now = desk.now.plus(kept);
    desk.happen(Event::Expired(kept));
    desk.read(untyped, Content::NewOrder);
    desk.enter(untyped, &Paper::new("untyped", START));
    assert_eq!(desk.later(untyped), [change, unplaced]);

    let page = desk.conversation(untyped);
    let changed = &page.later[0].changed;
    assert!(
        matches!(&changed[..], [order] if order.id == withdrawn && order.subjects == "withdrawn")
    );
    let hidden = desk
        .cases
        .conversation(untyped, |case| !case.mail.versions.is_withdrawn());
    assert!(hidden.expect("the case").later[0].changed.is_empty());
}

#[test]
fn an_open_change_keeps_the_deadline_and_the_urgency_of_an_unread_email() {
    for (is_verified, urgency) in [(true, Urgency::Emergency), (false, Urgency::Claimed)] {
        let mut desk = Desk::new();
        let id = desk.receive_with(|mail| {
            mail.is_urgent = true;
            mail.sender = is_verified.then(|| name("north"));
        });
        let unread = desk.tasks(id).remove(0);
        assert_eq!(unread.rank(), (urgency, START.plus(HOUR * 4)));

        desk.read(id, Content::Change);
        assert_eq!(desk.tasks(id), [unread]);
    }
}

#[test]
fn an_automatic_reply_is_no_task_unless_it_is_a_bounce_or_a_clerk_doubts_it() {
    let mut desk = Desk::new();
    let case = desk.order(&Paper::new("suspect", START));
    for (home, is_bounce) in [(Some(case), false), (None, false), (Some(case), true)] {
        let reply = desk.receive_with(|mail| {
            mail.is_auto_reply = true;
            mail.is_bounce = is_bounce;
            mail.is_aside = home.is_some();
            mail.reply_to = home;
        });
        assert_eq!(desk.tasks(reply).is_empty(), !is_bounce);
        let history = desk.conversation(case).messages;
        assert_eq!(history.iter().any(|mail| mail.id == reply), home.is_some());
        assert!(!desk.cases.is_held_by_mail(case));
    }

    let doubted = desk.receive_with(|mail| mail.is_auto_reply = true);
    desk.read(doubted, Content::Change);
    assert_eq!(desk.later(case), [doubted]);
}

#[test]
fn a_copy_that_calls_itself_automatic_does_not_bury_the_genuine_email() {
    for is_automatic in [true, false] {
        let mut desk = Desk::new();
        let id = desk.receive_with(|mail| mail.is_auto_reply = true);
        let mut later = mail(id, "office@north.example", Some("north"), desk.now).mail;
        later.is_auto_reply = is_automatic;
        desk.change(id, Change::Redelivered(String::new(), Box::new(later)));
        assert_eq!(desk.tasks(id).is_empty(), is_automatic);
    }
}

#[test]
fn the_reason_for_done_is_in_the_history_of_the_changed_case() {
    let mut desk = Desk::new();
    let case = desk.order(&Paper::new("suspect", START));
    let change = desk.receive();
    desk.read(change, Content::Change);
    desk.change(
        change,
        filed(FilingAction::Withdraw, Some(case), name("ada")),
    );
    let note = "The judge has confirmed it.".to_owned();
    desk.state(change, ChangeStatement::Close { note: note.clone() });

    assert_eq!(desk.conversation(case).messages[0].comments[0].text, note);
    let hidden = desk
        .cases
        .conversation(case, |case| case.entries.is_empty());
    assert!(hidden.expect("the case").messages[0].comments.is_empty());
}

#[test]
fn putting_a_finished_change_back_on_the_list_frees_no_order() {
    for is_emergency in [false, true] {
        let mut desk = Desk::new();
        let change = desk.receive_unverified("");
        desk.finish(change);
        let case = desk.order(&Paper {
            is_emergency,
            ..Paper::new("overtaken", START)
        });
        assert_eq!(desk.later(case), [change]);

        desk.change(change, filed(FilingAction::Restore, None, name("ada")));
        assert_eq!(desk.conversation(change).answer, Some(ChangeAnswer::Open));
        assert_eq!(desk.later(case), [change]);
    }
}

#[test]
fn discarding_frees_no_order_that_was_corrected_from_the_same_unregistered_address() {
    const OFFICER: &str = "officer@north.example";
    let mut desk = Desk::new();
    let case = desk.order(&Paper::new("first", START));
    let correction = desk.receive_from(OFFICER, None);
    desk.read(correction, Content::Change);
    desk.change(
        correction,
        filed(FilingAction::Correct, Some(case), name("ada")),
    );
    desk.enter(case, &Paper::new("second", desk.now));
    desk.finish(correction);
    assert!(!desk.cases.is_held_by_mail(case));

    for (address, state) in [
        ("sales@shop.example", ReadingState::Closed),
        (OFFICER, ReadingState::Unread),
    ] {
        let letter = desk.receive_from(address, None);
        desk.change(letter, filed(FilingAction::Discard, None, name("ada")));
        let stored = desk.cases.get(letter).expect("the e-mail");
        assert_eq!(stored.reading_state(), Some(state));
        assert_eq!(desk.cases.is_held_by_mail(case), address == OFFICER);
    }
}

#[test]
fn the_arrival_of_a_version_can_be_dated_until_it_is_entered() {
    let mut desk = Desk::new();
    let case = desk.receive();
    desk.read(case, Content::NewOrder);

    let refusal = |desk: &Desk, at| {
        let dated = apply(&desk.cases, Event::Case(case, Change::Dated(at)), desk.now);
        dated.err().map(|refused| refused.code)
    };
    let arrival_and_deadline = |desk: &Desk| {
        let stored = desk.cases.get(case).expect("the case");
        (stored.received_at, stored.deadline(HOUR * 8))
    };

    assert_eq!(refusal(&desk, desk.now), None);
    assert_eq!(refusal(&desk, desk.now.plus(HOUR)), Some("future"));

    let first = START.minus(HOUR * 3);
    desk.change(case, Change::Dated(first));
    assert_eq!(arrival_and_deadline(&desk), (first, first.plus(HOUR * 8)));

    desk.enter(case, &Paper::new("first", first));
    assert_eq!(refusal(&desk, START), Some("conflict"));

    // A correction has its own time of arrival, and leaves that of the first version alone.
    let second = desk.now.minus(HOUR);
    desk.correct(case);
    desk.change(case, Change::Dated(second));
    assert_eq!(arrival_and_deadline(&desk), (first, second.plus(HOUR * 8)));
}
