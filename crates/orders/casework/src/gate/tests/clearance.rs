//! Tests when an order counts as cleared, and which of its requests can clear it.

use bailiwick_answer::order::{SearchReport, Status};
use bailiwick_types::RequestState::{Approved, Disclosed, HeldForAuthority, Recalled, Triage};
use bailiwick_types::Role;

use super::*;

const NUMBER: &str = "+491713920077";

fn search(place: &str, state: RequestState) -> RequestView {
    let mut view = part(place, state);
    view.id.0[0] = 9;
    view.request.purpose = Purpose::Search;
    view
}

fn released(mut view: RequestView) -> RequestView {
    view.releases = vec![(Role::Workflow, Slot::new(1).unwrap(), 4)];
    view
}

/// Returns whether the authority may hear about a refusal abroad, beside this lead.
fn clears(mut lead: RequestView, disposition: AssessedDisposition, is_unread: bool) -> bool {
    assess(&mut lead, disposition);
    vote(&mut lead, Decision::Approve);

    let abroad = part("FR", Refused);
    let mut known = facts(&[abroad.clone(), lead.clone()]);
    known.unread.extend(is_unread.then_some(lead.id));
    letter_about(&known, &abroad).is_ok()
}

#[test]
fn a_lead_without_records_clears_nothing_until_its_order_is_read() {
    let review = AssessedDisposition::Review;
    assert!(clears(part("DE", NoData), review, false));
    assert!(!clears(part("DE", NoData), review, true));
}

#[test]
fn a_lead_that_needed_the_panel_is_cleared_by_a_release() {
    let escalate = AssessedDisposition::Escalate { rule: 25 };
    assert!(clears(part("DE", Disclosed), escalate, false));
    assert!(clears(released(part("DE", Recalled)), escalate, false));
    assert!(!clears(part("DE", Recalled), escalate, false));
}

#[test]
fn a_lead_is_cleared_only_once_the_approvers_have_checked_its_approvals() {
    for (state, is_cleared) in [
        (Triage, false),
        (Incomplete, false),
        (HeldForAuthority, false),
        (InReview, false),
        (Escalated, false),
        (Approved, false),
        (Disclosed, true),
    ] {
        let found = clears(part("DE", state), AssessedDisposition::Review, false);
        assert_eq!(found, is_cleared, "{state}");
    }
}

#[test]
fn a_released_request_is_heard_even_if_it_belongs_to_an_earlier_arrival() {
    let waiting = Err(Obstacle::Lead(code("DE")));
    for (view, expected) in [
        (part("FR", Delivered), Ok(())),
        (search("FR", Delivered), Ok(())),
        (released(part("FR", Recalled)), Ok(())),
        (part("FR", Recalled), waiting),
    ] {
        let mut known = facts(&[view.clone(), part("DE", Incomplete)]);
        known.unrelated = vec![view.id];
        assert_eq!(known.check_heard(&view), expected, "{}", view.state);
    }
}

#[test]
fn a_cleared_search_allows_no_denial_about_accounts() {
    let empty = part("FR", NoData);
    let mut known = facts(&[search("DE", NoData), part("DE", Incomplete), empty.clone()]);
    known.search_lead = Some(code("DE"));
    assert_eq!(
        letter_about(&known, &empty),
        Err(Obstacle::Lead(code("DE")))
    );
}

#[test]
fn only_a_search_in_the_same_jurisdiction_replaces_a_withdrawn_search() {
    let refused = Err(Obstacle::Refused);
    for (mut withdrawn, other, expected) in [
        (search("DE", Withdrawn), search("DE", NoData), Ok(())),
        (search("DE", Withdrawn), search("FR", NoData), refused),
        (search("DE", Withdrawn), part("DE", NoData), refused),
        (part("DE", Withdrawn), search("DE", NoData), refused),
    ] {
        withdrawn.id = RequestId([1; 32]);
        let mut known = facts(&[withdrawn.clone(), other]);
        known.search_lead = Some(code("DE"));
        assert_eq!(known.check_denial(&withdrawn), expected);
    }
}

#[test]
fn a_search_in_the_lead_does_not_hide_that_its_request_is_missing() {
    let known = facts(&[search("DE", Refused), part("FR", NoData)]);
    let outline = outline_of(&known, Language::English);
    let missing = outline
        .missing()
        .map(|part| (part.jurisdiction, part.is_search));
    assert_eq!(Vec::from_iter(missing), [(code("DE"), false)]);
}

#[test]
fn a_search_that_found_no_account_is_withheld_like_a_denial() {
    let mut known = facts(&[part("DE", NoData)]);
    let outline = outline_of(&known, Language::English);
    known.notes = None;

    for (accounts, is_withheld) in [(0, true), (1, false)] {
        let found = Matches {
            accounts,
            ..Matches::default()
        };
        let searched = Status::Searched(SearchReport {
            matches: [(0, found)].into(),
            ..SearchReport::default()
        });

        let mut outline = outline.clone();
        outline.parts[0].status = searched.clone();
        known.complete(&mut outline);

        let expected = if is_withheld { Status::Open } else { searched };
        assert_eq!(outline.parts[0].status, expected);
    }
}

#[test]
fn a_jurisdiction_is_answered_by_a_request_or_by_a_search_for_all_targets() {
    for (view, targets, expected) in [
        (part("FR", NoData), &["ada"][..], None),
        (search("FR", NoData), &[NUMBER], None),
        (search("FR", NoData), &[NUMBER, "ada"], Some(code("FR"))),
    ] {
        let mut known = facts(&[view]);
        known.targets = targets.iter().copied().map(String::from).collect();
        known.notes.as_mut().unwrap().left_out.insert(code("FR"));
        assert_eq!(known.unanswered_place(), expected, "{targets:?}");
    }
}
