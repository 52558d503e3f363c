//! Tests what the gate's statements say, once it has decided that they may be written.

use super::*;

#[test]
fn an_acknowledgement_asks_for_a_reply_only_if_its_sender_is_unchecked() {
    for is_authenticated in [true, false] {
        let mail = Acknowledgement {
            received_at: Timestamp(0),
            number: Some("01010101"),
            is_authenticated,
            language: Language::English,
        };
        let statement = say(&Facts::default(), Ask::Acknowledgement(mail)).unwrap();
        assert_eq!(statement.subject(), "Your message");

        let text = statement.into_letter().text;
        assert_eq!(
            text.contains("Its case number is 01010101."),
            is_authenticated,
            "{text}"
        );
        assert_eq!(text.contains("Please reply"), !is_authenticated, "{text}");
    }
}

#[test]
fn an_unread_mail_holds_back_a_denial_but_not_a_refusal() {
    for (state, expected) in [(NoData, Some(Obstacle::UnreadMail)), (Refused, None)] {
        let mut known = facts(&[part("DE", state)]);
        known.notes.as_mut().unwrap().has_unread_mail = true;
        let outline = outline_of(&known, Language::English);
        assert_eq!(say(&known, Ask::Outline(&outline)).err(), expected);
    }
}

#[test]
fn the_same_letter_is_written_only_once() {
    let order = order("ada");
    let coverage = Coverage::default();
    let language = Language::English;
    let views = [part("DE", Refused)];
    let letter = || {
        let reply = Reply::about(&views[0], language).unwrap();
        content(&order, &views[0], &coverage, reply, language)
    };

    let known = facts(&views);
    let once = say(&known, Ask::Letter(letter())).unwrap();
    assert_eq!(
        say(&known, Ask::Letters(vec![letter(), letter()])),
        Ok(once)
    );
}

#[test]
fn an_earlier_answer_is_another_part_unless_it_is_outdated_and_repeated() {
    for (is_outdated, earlier_place, is_partial) in
        [(true, "DE", false), (false, "DE", true), (true, "FR", true)]
    {
        let mut earlier = part(earlier_place, Delivered);
        (earlier.id, earlier.logged_at) = (RequestId([9; 32]), Timestamp(0));
        let mut later = part("DE", Refused);
        later.logged_at = Timestamp(1);

        let mut known = facts(&[earlier.clone(), later.clone()]);
        known.outdated.extend(is_outdated.then_some(earlier.id));
        let letter = letter_about(&known, &later).unwrap();
        assert_eq!(
            letter.contains("part of your order"),
            is_partial,
            "{letter}"
        );
    }
}
