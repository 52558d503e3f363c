//! Tests that no denial or result is written without the order's text and its searches' results.

use super::*;

const NUMBER: &str = "+491713920077";
const OTHER_NUMBER: &str = "+491713920078";

fn released_search(place: &str, id: u8) -> RequestView {
    let mut view = request(code(place), NUMBER, Delivered);
    view.id = RequestId([id; 32]);
    view.logged_at = Timestamp(id.into());
    view.request.purpose = Purpose::Search;
    view
}

fn with_searches(requests: &[RequestView]) -> Facts {
    Facts {
        search_lead: Some(code("DE")),
        ..facts(requests)
    }
}

#[test]
fn a_denial_and_a_result_need_the_orders_text_and_a_refusal_does_not() {
    let missing = Some(Obstacle::NoOrderText);
    for (state, expected) in [(NoData, missing), (Delivered, missing), (Refused, None)] {
        let views = [part("DE", state)];
        let mut known = facts(&views);
        let outline = outline_of(&known, Language::English);
        assert!(say(&known, Ask::Outline(&outline)).is_ok());

        known.has_order_text = false;
        assert_eq!(say(&known, Ask::Outline(&outline)).err(), expected);
        assert_eq!(say(&known, Ask::Answer(&outline)).err(), expected);
        if state != Delivered {
            assert_eq!(letter_about(&known, &views[0]).err(), expected);
        }
    }
}

#[test]
fn a_correction_needs_no_text() {
    let views = [part("DE", NoData)];
    let mut known = facts(&views);
    known.has_order_text = false;
    let heading = heading();
    assert!(
        say(
            &known,
            Ask::Correction(&heading, Language::English, &views[0])
        )
        .is_ok()
    );
}

#[test]
fn a_released_search_is_denied_only_with_a_result_that_has_nobody() {
    let views = [released_search("DE", 1)];
    let search = &views[0];
    let mut known = with_searches(&views);
    let letter = letter_about(&known, search).unwrap();
    assert!(
        letter.contains("We have carried out your order."),
        "{letter}"
    );

    let holder = [SubjectPseudonym([7; 16])];
    known.searches = vec![search_result(search.id, &[(NUMBER, &holder)])];
    assert_eq!(letter_about(&known, search), Err(Obstacle::FoundSomebody));

    known.searches = vec![search_result(RequestId([2; 32]), &[])];
    let missing = Obstacle::NoSearchResult(search.id);
    assert_eq!(letter_about(&known, search), Err(missing));
}

#[test]
fn every_search_of_the_order_needs_its_result_unless_it_was_repeated() {
    let (first, empty) = (released_search("FR", 1), part("DE", NoData));
    for (later_place, expected) in [
        ("FR", None),
        ("DE", Some(Obstacle::NoSearchResult(first.id))),
    ] {
        let views = [
            first.clone(),
            released_search(later_place, 2),
            empty.clone(),
        ];
        let mut known = with_searches(&views);
        known.searches.retain(|result| result.request != first.id);
        assert_eq!(letter_about(&known, &empty).err(), expected);

        let outline = outline_of(&known, Language::English);
        assert_eq!(say(&known, Ask::Outline(&outline)).err(), expected);
    }
}

#[test]
fn a_denial_after_a_search_names_the_numbers_that_led_to_its_subjects() {
    let (search, empty) = (released_search("DE", 1), part("DE", NoData));
    let order = OrderSaid {
        targets: [NUMBER, OTHER_NUMBER].map(String::from).into(),
        ..OrderSaid::default()
    };
    let coverage = Coverage::within_order(&empty, &order, Some(&key()));
    let mut known = with_searches(&[search.clone(), empty.clone()]);
    let mut deny = |found: &[SubjectPseudonym]| {
        known.searches = vec![search_result(
            search.id,
            &[(NUMBER, found), (OTHER_NUMBER, &[])],
        )];
        let reply = Reply::about(&empty, Language::English).unwrap();
        let content = content(&order, &empty, &coverage, reply, Language::English);
        say(&known, Ask::Letter(content)).map(|said| said.into_letter().text)
    };

    let letter = deny(&[empty.request.scope[0].subject]).unwrap();
    assert!(
        letter.contains(&format!("{NUMBER}.")) && !letter.contains(OTHER_NUMBER),
        "{letter}"
    );
    assert!(letter.contains("part of your order"), "{letter}");
    assert_eq!(deny(&[]), Err(Obstacle::NoOrderText));
}

#[test]
fn only_a_later_finished_search_for_the_same_numbers_replaces_a_search() {
    type Change = fn(&mut RequestView);
    let rows: [(&str, Change, bool); 8] = [
        ("released", |_| (), true),
        ("without records", |later| later.state = NoData, true),
        ("open", |later| later.state = InReview, false),
        (
            "no search",
            |later| later.request.purpose = Purpose::Identify,
            false,
        ),
        (
            "elsewhere",
            |later| later.request.jurisdiction = code("FR"),
            false,
        ),
        (
            "at the same time",
            |later| later.logged_at = Timestamp(1),
            false,
        ),
        ("earlier", |later| later.logged_at = Timestamp(0), false),
        (
            "another number",
            |later| later.request.scope[0].subject.0[0] ^= 1,
            false,
        ),
    ];

    for (row, change, is_replaced) in rows {
        let (first, mut later) = (released_search("DE", 1), released_search("DE", 2));
        change(&mut later);
        let mut known = with_searches(&[first.clone(), later]);
        known.searches.retain(|result| result.request != first.id);

        let expected = (!is_replaced).then_some(Obstacle::NoSearchResult(first.id));
        assert_eq!(known.check_sources().err(), expected, "{row}");
    }
}

#[test]
fn an_outdated_or_unreleased_search_needs_no_result() {
    for (state, is_outdated) in [(Delivered, true), (InReview, false)] {
        let mut search = released_search("DE", 1);
        search.state = state;
        let mut known = with_searches(&[search.clone()]);
        known.searches.clear();
        known.outdated.extend(is_outdated.then_some(search.id));
        assert_eq!(known.check_sources(), Ok(()), "{state}");
    }
}

#[test]
fn a_search_that_was_taken_back_reports_the_results_of_its_own_jurisdiction() {
    let (here, abroad) = (released_search("DE", 2), released_search("FR", 3));
    let results_for = |view: &RequestView| -> Vec<RequestId> {
        let known = with_searches(&[view.clone(), here.clone(), abroad.clone()]);
        let results = known.own_results(view).unwrap();
        results.iter().map(|result| result.request).collect()
    };

    let mut search = released_search("DE", 1);
    search.state = Withdrawn;
    assert_eq!(results_for(&search), [here.id]);
    search.state = NoData;
    assert_eq!(results_for(&search), []);
    assert_eq!(results_for(&part("DE", Withdrawn)), []);
}
