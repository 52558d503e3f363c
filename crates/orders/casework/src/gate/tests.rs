//! Tests of single decisions of the gate. The module `two_worlds` compares everything that it
//! writes.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

mod clearance;
mod sources;
mod two_worlds;
mod wording;

use std::collections::BTreeSet;

use bailiwick_answer::Reply;
use bailiwick_answer::cover::Period;
use bailiwick_answer::order::{Matches, Outcome, Part, outcomes};
use bailiwick_answer::pdf::text_of;
use bailiwick_envelope::approval::{Decision, DecisionSignature, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition, CaseTerms};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_types::RequestState::{
    Delivered, Escalated, InReview, Incomplete, NoData, Refused, Withdrawn,
};
use bailiwick_types::{Jurisdiction, RequestId, RequestState, Slot, SubjectPseudonym, Timestamp};
use serde_json::json;

use super::*;
use crate::correspondence::OrderSaid;
use crate::correspondence::coverage::Coverage;
use crate::same_case::is_ended;
use crate::search_summary::SearchSummary;
use crate::standing::tests::{assess, heading, key, order, request};
use crate::whole_order::{DoubtfulEvents, OrderRequest, WholeOrder};

fn code(code: &str) -> Jurisdiction {
    code.parse().unwrap()
}

/// Returns a request about Ada that has records, unless it has ended without any.
fn part(place: &str, state: RequestState) -> RequestView {
    let mut view = request(code(place), "ada", state);
    view.selection.count = u32::from(state != NoData);
    view.refusal = (state == Refused).then_some(RefusalCode::Overbroad);
    view
}

fn vote(view: &mut RequestView, decision: Decision) {
    let votes = [1, 2].map(|seat| PanelDecision {
        request: view.id,
        selection: view.selection.id(),
        seat: Slot::new(seat).unwrap(),
        decision,
        checklist: Digest([0; 32]),
        at: Timestamp(0),
        key: IdentityKey::of(&SigningKey::from_bytes(&[seat; 32])),
        signature: DecisionSignature::Key(Signature([0; 64])),
    });

    let case = view.case.as_mut().unwrap();
    case.panel = votes.into();
    case.terms = Some(CaseTerms {
        panel: 2,
        ..CaseTerms::default()
    });
}

fn notes() -> Notes {
    Notes {
        missing: Vec::new(),
        left_out: BTreeSet::new(),
        contradiction: None,
        has_unread_mail: false,
    }
}

/// Returns the result of a search that has found these people for each number.
fn search_result(search: RequestId, found: &[(&str, &[SubjectPseudonym])]) -> SearchSummary {
    let people: serde_json::Map<_, _> = found
        .iter()
        .map(|(number, people)| ((*number).to_owned(), json!([people, Matches::default()])))
        .collect();
    serde_json::from_value(json!({"request": search, "is_whole": true, "people": people})).unwrap()
}

/// Returns the facts of an order whose lead is DE, and whose searches have found nobody.
fn facts(requests: &[RequestView]) -> Facts {
    Facts {
        targets: vec!["ada".to_owned()],
        has_order_text: true,
        searches: requests
            .iter()
            .map(|view| search_result(view.id, &[]))
            .collect(),
        requests: requests.to_vec(),
        lead: Some(code("DE")),
        notes: Some(notes()),
        ..Facts::default()
    }
}

fn content<'a>(
    order: &'a OrderSaid,
    view: &'a RequestView,
    coverage: &'a Coverage,
    reply: Reply,
    language: Language,
) -> Content<'a> {
    let draft = Draft {
        heading: heading(),
        language,
        reply,
        order,
        view: Some(view),
        coverage,
        gaps: &[],
        policies: &[],
    };
    Content {
        draft,
        sentences: Vec::new(),
        form: None,
    }
}

fn letter_about(facts: &Facts, view: &RequestView) -> Result<String, Obstacle> {
    let order = order("ada");
    let coverage = Coverage::default();
    let language = Language::English;
    let reply = Reply::about(view, language).or(Reply::nobody_found(view, language));
    let content = content(&order, view, &coverage, reply.unwrap(), language);
    say(facts, Ask::Letter(content)).map(|said| said.into_letter().text)
}

fn outline_of(facts: &Facts, language: Language) -> Outline {
    let key = key();
    let order = order("ada");
    let is_own = |view: &&RequestView| !facts.unrelated.contains(&view.id);

    let request = |view: &RequestView| OrderRequest {
        view: view.clone(),
        key: &key,
        gaps: Vec::new(),
        is_closed: false,
        may_lack_records: false,
        losses: Vec::new(),
        events: DoubtfulEvents::default(),
        is_unread: false,
    };

    let requests: Vec<_> = facts.requests.iter().filter(is_own).map(request).collect();
    let whole = WholeOrder {
        heading: heading(),
        language,
        order: &order,
        requests: &requests,
        searches: &[],
        policies: &[],
    };
    whole.outline(facts)
}

fn said(facts: &Facts) -> Vec<Outcome> {
    let outline = outline_of(facts, Language::English);
    Vec::from_iter(outcomes(&outline, &[]).remove(0))
}

#[test]
fn a_missing_fact_blocks_a_denial() {
    let views = [part("DE", NoData)];
    let known = facts(&views);
    assert!(letter_about(&known, &views[0]).unwrap().contains("no data"));
    assert_eq!(said(&known), [Outcome::NotHeld { part: 0 }]);

    let without_notes = Facts {
        notes: None,
        ..known.clone()
    };
    let outline = outline_of(&known, Language::English);
    assert_eq!(
        say(&without_notes, Ask::Outline(&outline)),
        Err(Obstacle::Unknown)
    );
    assert_eq!(said(&without_notes), [Outcome::Open]);

    let without_lead = Facts {
        lead: None,
        ..known
    };
    for facts in [without_notes, without_lead, Facts::default()] {
        assert_eq!(letter_about(&facts, &views[0]), Err(Obstacle::Unknown));
    }
}

#[test]
fn a_denial_mentions_an_earlier_retraction_and_is_withheld_after_a_later_one() {
    let views = [part("DE", NoData)];
    let mentions = |facts: &Facts| {
        let letter = letter_about(facts, &views[0]).unwrap();
        let outline = outline_of(facts, Language::English);
        assert!(letter.contains("Deleted and retracted records are not included."));
        [
            letter.contains("We have retracted"),
            outline.has_retractions,
        ]
    };
    let mut facts = facts(&views);
    assert_eq!(mentions(&facts), [false; 2]);
    facts.with_retractions = vec![views[0].id];
    assert_eq!(mentions(&facts), [true; 2]);
    facts.outdated = vec![views[0].id];
    assert_eq!(letter_about(&facts, &views[0]), Err(Obstacle::Retracted));
    assert_eq!(said(&facts), [Outcome::Open]);
}

#[test]
fn no_denial_is_written_once_its_order_has_ended() {
    let with_ending = |mut view: RequestView, what: &Stated, at| {
        let by = "anna".parse().unwrap();
        let statement = CaseStatement::unsigned(view.id, what.clone(), by, at);
        view.case.as_mut().unwrap().statements.push(statement);
        view
    };
    let denied = part("DE", NoData);
    let (before, after) = (denied.logged_at, Timestamp(denied.logged_at.0 + 1));

    for what in [Stated::Withdrawn, Stated::Annulled] {
        let views = [with_ending(denied.clone(), &what, before)];
        assert_eq!(
            letter_about(&facts(&views), &views[0]),
            Err(Obstacle::Ended)
        );
        assert_eq!(said(&facts(&views)), [Outcome::Open]);

        // Approvers judge an ending from before the entry, because it may have been revoked.
        for (at, has_ended) in [(after, true), (before, false)] {
            let other = with_ending(part("FR", Withdrawn), &what, at);
            let obstacle = letter_about(&facts(&[other, denied.clone()]), &denied).err();
            assert_eq!(obstacle == Some(Obstacle::Ended), has_ended);
        }
    }

    let objected = with_ending(part("FR", Refused), &Stated::EnforcingObjected, after);
    let views = [objected, denied.clone()];
    assert!(!is_ended(&denied, &views), "another state has objected");

    let outline = outline_of(&facts(&views), Language::English);
    let is_denial = |part: &&Part| part.has_no_records();
    let denial = outline.parts.iter().find(is_denial);
    assert_eq!(denial.map(|part| part.request), Some(denied.id));
}

#[test]
fn a_denial_after_a_late_undoing_has_a_reservation() {
    let views = [part("DE", NoData)];
    let mut facts = facts(&views);
    for is_due in [false, true] {
        if is_due {
            facts.with_late_undoing = vec![views[0].id];
        }
        let letter = letter_about(&facts, &views[0]).unwrap();
        assert_eq!(letter.contains("We had retracted"), is_due);
        assert_eq!(
            outline_of(&facts, Language::English).has_late_undoing,
            is_due
        );
    }
}

#[test]
fn a_denial_has_a_reservation_if_a_jurisdiction_has_not_listed_its_retractions() {
    let views = [part("DE", NoData)];
    let mut facts = facts(&views);
    for is_due in [false, true] {
        if is_due {
            facts.with_unchecked_retractions = vec![views[0].id];
        }
        let letter = letter_about(&facts, &views[0]).unwrap();
        assert_eq!(letter.contains("One of our systems did not"), is_due);
        let outline = outline_of(&facts, Language::English);
        assert_eq!(outline.has_unchecked_retractions, is_due);
    }
}

#[test]
fn a_denial_has_a_reservation_if_another_jurisdiction_may_have_lost_records() {
    let loss = Period {
        from: Timestamp(0),
        to: Timestamp(60_000_000),
    };
    for (state, losses, is_due) in [
        (NoData, vec![], false),
        (NoData, vec![loss], true),
        (Refused, vec![loss], false),
    ] {
        let views = [part("DE", state)];
        let mut facts = facts(&views);
        facts.losses_abroad.insert(views[0].id, losses);

        let letter = letter_about(&facts, &views[0]).unwrap();
        assert_eq!(letter.contains("we may have lost"), is_due, "{letter}");
        let outline = outline_of(&facts, Language::English);
        assert_eq!(outline.losses == [loss], is_due, "{state:?}");
    }
}

#[test]
fn a_correction_has_the_same_words_with_and_without_records() {
    for language in Language::ALL {
        let correct = |state| {
            let views = [part("DE", state)];
            let heading = heading();
            say(
                &facts(&views),
                Ask::Correction(&heading, language, &views[0]),
            )
        };
        assert_eq!(correct(NoData).unwrap(), correct(Delivered).unwrap());

        for unanswered in [Refused, Escalated, Incomplete] {
            assert!(correct(unanswered).is_err(), "{unanswered:?}");
        }
    }

    // A denial may have been sent before the order needed its lead.
    let views = [part("FR", NoData)];
    let heading = heading();
    let mut facts = facts(&views);
    let correct = |facts: &Facts| {
        say(
            facts,
            Ask::Correction(&heading, Language::English, &views[0]),
        )
    };
    assert_eq!(correct(&facts), Err(Obstacle::Lead(code("DE"))));

    facts.sent = vec![views[0].id];
    assert!(correct(&facts).is_ok());
}

#[test]
fn a_correction_does_not_invite_a_withdrawn_order() {
    for (state, is_withdrawn, invites) in [
        (Delivered, false, true),
        (NoData, true, false),
        (RequestState::Recalled, false, false),
    ] {
        let views = [part("DE", state)];
        let mut facts = facts(&views);
        facts.sent = vec![views[0].id];

        let said = correction(
            &facts,
            &heading(),
            Language::English,
            &views[0],
            is_withdrawn,
        );
        let text = said.unwrap().into_letter().text.replace('\n', " ");
        assert!(text.contains("may be wrong or incomplete"), "{text}");
        assert!(text.contains("does not say whether we hold"), "{text}");
        assert_eq!(text.contains("the order again"), invites, "{text}");
    }
}

#[test]
fn without_its_lead_an_order_is_refused_but_not_denied() {
    let refused = [part("FR", Refused)];
    assert!(letter_about(&facts(&refused), &refused[0]).is_ok());
    assert_eq!(said(&facts(&refused)), [Outcome::Refused]);
    let empty = [part("FR", NoData)];
    assert_eq!(
        letter_about(&facts(&empty), &empty[0]),
        Err(Obstacle::Lead(code("DE")))
    );
    assert_eq!(said(&facts(&empty)), [Outcome::Open]);
}

#[test]
fn another_part_is_heard_once_the_lead_is_cleared() {
    use AssessedDisposition::{Escalate, Review};

    let abroad = part("FR", Refused);
    for (state, disposition, is_heard) in [
        (NoData, Review, true),
        (InReview, Review, false),
        (Refused, Review, false),
        (Delivered, Escalate { rule: 25 }, true),
        (InReview, Escalate { rule: 25 }, false),
        (Escalated, Escalate { rule: 25 }, false),
        (Refused, Escalate { rule: 25 }, false),
        (
            Incomplete,
            AssessedDisposition::Incomplete { rule: 2 },
            false,
        ),
        (
            Withdrawn,
            AssessedDisposition::Incomplete { rule: 2 },
            false,
        ),
    ] {
        let mut lead = part("DE", state);
        assess(&mut lead, disposition);
        vote(&mut lead, Decision::Approve);

        let facts = facts(&[abroad.clone(), lead.clone()]);
        assert_eq!(
            letter_about(&facts, &abroad).is_ok(),
            is_heard,
            "{state} {disposition:?}"
        );
        assert_eq!(
            facts.substitute(&abroad).map(|view| view.id),
            (!is_heard).then_some(lead.id)
        );
    }
}

#[test]
fn neither_a_silent_lead_nor_an_earlier_order_clears_an_order() {
    let abroad = part("FR", Refused);
    let mut silent = facts(std::slice::from_ref(&abroad));
    silent.silent = vec![code("DE")];
    let mut earlier = part("DE", NoData);
    earlier.id = RequestId([9; 32]);
    let mut repeated = facts(&[earlier.clone(), part("DE", Incomplete), abroad.clone()]);
    repeated.unrelated = vec![earlier.id];
    for facts in [silent, repeated] {
        assert_eq!(
            letter_about(&facts, &abroad),
            Err(Obstacle::Lead(code("DE")))
        );
    }
}

#[test]
fn released_records_do_not_wait_for_the_lead() {
    let waiting = facts(&[
        part("FR", Delivered),
        part("US", Refused),
        part("DE", Incomplete),
    ]);
    assert_eq!(said(&waiting), [Outcome::NotEnclosed, Outcome::Open]);
    // The lead's refusal must not say that nothing was disclosed.
    let views = [part("FR", Delivered), part("DE", Refused)];
    let letter = letter_about(&facts(&views), &views[1]).unwrap();
    assert!(letter.contains("part of your order"), "{letter}");
}

#[test]
fn a_panels_refusal_blocks_even_the_denial_of_a_released_search() {
    let mut search = part("DE", Delivered);
    search.request.purpose = Purpose::Search;
    for (decision, is_blocked) in [
        (Decision::Approve, false),
        (Decision::Refuse(RefusalCode::PressOrExpression), true),
    ] {
        let mut refused = part("FR", Refused);
        vote(&mut refused, decision);
        let known = facts(&[search.clone(), refused.clone()]);
        let obstacle = letter_about(&known, &search).err();
        assert_eq!(obstacle, is_blocked.then_some(Obstacle::Panel(code("FR"))));
        let outline = outline_of(&facts(&[part("DE", NoData), refused]), Language::English);
        assert_eq!(outline.parts[0].has_no_records(), !is_blocked);
    }
}

#[test]
fn the_letters_of_an_order_have_no_jurisdiction_in_their_names() {
    let order = order("ada");
    let coverage = Coverage::default();
    let language = Language::English;
    for (states, expected) in [
        ([NoData, NoData], &["letter.txt", "letter-2.txt"][..]),
        ([NoData, Refused], &["letter.txt"]),
        ([Refused, Refused], &["letter.txt"]),
    ] {
        let views = [part("DE", states[0]), part("FR", states[1])];
        let contents = views.iter().map(|view| {
            let reply = Reply::about(view, language).unwrap();
            content(&order, view, &coverage, reply, language)
        });
        let statement = say(&facts(&views), Ask::Letters(contents.collect())).unwrap();
        let (names, _): (Vec<String>, Vec<Vec<u8>>) = statement.into_files().into_iter().unzip();
        assert_eq!(names, expected);
    }
}

#[test]
fn a_result_that_leaves_a_jurisdiction_out_is_partial() {
    for (state, is_partial) in [(NoData, true), (Refused, false)] {
        let views = [part("DE", state)];
        let mut facts = facts(&views);
        facts.notes.as_mut().unwrap().left_out.insert(code("FR"));

        let letter = letter_about(&facts, &views[0]).unwrap();
        assert_eq!(
            letter.contains("part of your order"),
            is_partial,
            "{letter}"
        );
        assert!(!letter.contains("separately"), "{letter}");

        let outline = outline_of(&facts, Language::English);
        let pdf = say(&facts, Ask::Answer(&outline)).unwrap().into_bytes();
        let text = text_of(&pdf).unwrap();
        assert_eq!(text.contains("Partial answer"), is_partial, "{text}");
    }
}

/// Earlier releases refuse an unknown field of a part, and would mention a part that has none.
#[test]
fn an_unmentioned_part_has_a_field_of_its_own() {
    let known = facts(&[part("FR", Refused), part("DE", Incomplete)]);
    let outline = outline_of(&known, Language::English);
    let json = serde_json::to_value(&outline).unwrap();
    assert_eq!(json["parts"][0]["is_unmentioned"], true);
    assert!(json["parts"][1].get("is_unmentioned").is_none());
    let read = |text: String| serde_json::from_str::<Outline>(&text).unwrap();
    assert_eq!(read(json.to_string()), outline);

    let mut released = outline.mentioned();
    released.add_missing(code("FR"), false);
    released.parts[1].targets.clear();
    let read = read(serde_json::to_string(&released).unwrap());
    assert_eq!(read.mentioned(), outline.mentioned());
}

#[test]
fn a_search_stands_for_no_request_about_accounts() {
    let mut search = part("FR", Refused);
    (search.id, search.request.purpose) = (RequestId([9; 32]), Purpose::Search);
    let abroad = part("FR", Refused);
    let mut known = facts(&[search.clone(), abroad.clone(), part("DE", Incomplete)]);
    known.search_lead = Some(code("FR"));
    assert_eq!(known.check_heard(&search), Ok(()));
    assert_eq!(known.check_heard(&abroad), Err(Obstacle::Lead(code("DE"))));
    known.requests.remove(1);
    known.notes.as_mut().unwrap().left_out.insert(code("FR"));
    assert_eq!(known.unanswered_place(), Some(code("FR")));
}
