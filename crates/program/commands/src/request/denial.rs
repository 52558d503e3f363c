//! Finds the request and the notes that a denial of `bailiwick request letter` needs, and explains
//! the gate's refusal.

use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::gate::Notes;
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_casework::sources::{LetterFacts, Omissions, Sources};
use bailiwick_casework::standing::Obstacle;
use bailiwick_client::named::{FindError, RequestName, find_request};
use bailiwick_client::related::was_answered;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::is_same_reference;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, RequestState};

use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::desk::{has_unread_mail, held_back};
use crate::lookup::read;

const NOT_YET: &str = "the letter cannot be written yet";
const NOT_TRUE: &str = "the letter cannot say that no data are held";

/// Finds the request of an order by its authority and file number. It looks no account up, so its
/// failure says nothing about records.
pub(super) async fn request_of(
    caller: &Caller,
    order: &OrderSaid,
    jurisdiction: Option<Jurisdiction>,
) -> Result<RequestView, Failure> {
    let name = RequestName::Short(order.reference.clone().ok_or_else(not_entered)?);
    let ids = match find_request(&caller.cluster, &name, jurisdiction, None).await {
        Err(FindError::Unknown { .. }) => Vec::new(),
        Err(FindError::Ambiguous { requests, .. }) => requests
            .iter()
            .map(|summary| (summary.jurisdiction, summary.id))
            .collect(),
        found => vec![found.or_fail("could not find out whether the order has been entered")?],
    };

    let mut views = Vec::new();
    for (place, id) in ids {
        let view = read(&caller.cluster, place, id).await?;
        if view.state != RequestState::Withdrawn
            && is_request_of(order, &view, &title(caller, &view)?)
        {
            views.push(view);
        }
    }

    if views.len() > 1 {
        let ids: Vec<String> = views
            .iter()
            .map(|view| view.id.to_string()[..8].to_owned())
            .collect();
        return Err(Failure::refused(
            NOT_YET,
            format!("the order has several requests: {}", ids.join(", ")),
            "name one of them, and add --whole-order to answer them all in one letter",
        ));
    }

    views.pop().ok_or_else(not_entered)
}

/// Refuses an `--order` whose authority or file number is not that of the request. The letter goes
/// to that order's sender, and the request's checks say nothing about another sender.
pub(super) fn check_addressee(
    caller: &Caller,
    order: &OrderSaid,
    view: &RequestView,
) -> Result<(), Failure> {
    order.check_is_of(view)?;
    if is_request_of(order, view, &title(caller, view)?) {
        return Ok(());
    }
    let request = &view.request;
    Err(Failure::usage(
        "the order and the request do not belong together",
        format!(
            "the request is for the order {} of {}, and the file does not name both",
            request.reference, request.authority
        ),
        "give the order as it was entered, in Bailiwick's own format",
    ))
}

/// Returns the display name of a request's authority.
fn title(caller: &Caller, view: &RequestView) -> Result<String, Failure> {
    caller.profile.authority(view.request.authority.to_string())
}

/// Returns whether a request has the order's file number and authority. An order names its
/// authority by its id or by its `title`.
fn is_request_of(order: &OrderSaid, view: &RequestView, title: &str) -> bool {
    let request = &view.request;
    let is_issuer = |said: &str| said == request.authority.as_str() || said == title;
    let is_reference = |said: &str| is_same_reference(said, &request.reference);
    order.authority.as_deref().is_some_and(is_issuer)
        && order.reference.as_deref().is_some_and(is_reference)
}

fn not_entered() -> Failure {
    Failure::refused(
        NOT_TRUE,
        Obstacle::NotEntered.to_string(),
        "enter the order with `bailiwick order enter`. If it has been entered, name its request",
    )
}

/// Finds out what the vaults' requests do not show about a denial.
pub(super) async fn notes(
    caller: &Caller,
    options: &LetterOptions,
    sources: &Sources<'_>,
    letter: &LetterFacts,
) -> Result<Notes, Failure> {
    let profile = &caller.profile;
    let view = &letter.view;
    if options.order.is_some() {
        check_addressee(caller, sources.order, view)?;
    }

    let mut notes = if was_answered(view) {
        sources.look_up_answered(profile, view).await?
    } else {
        let mut omissions = Omissions {
            only: options.jurisdiction,
            ..Omissions::default()
        };
        if view.request.asks_for_last_address() {
            omissions.unasked = &options.unasked;
        }

        sources
            .look_up(profile, &letter.facts, view, omissions)
            .await?
            .0
    };

    // The gate checks the search's own result. With a user in any other, the authority needs the
    // letter about the whole order.
    let has_users = |search: &SearchSummary| search.fits_somebody() || search.has_users_elsewhere();
    if view.request.purpose == Purpose::Search && letter.facts.searches.iter().any(has_users) {
        notes.contradiction = Some(Obstacle::FoundSomebody);
    }

    notes.has_unread_mail = has_unread_mail(caller, view).await?;
    Ok(notes)
}

/// Says what the clerk can do about an obstacle to the letter about `view`.
pub(super) fn explain(obstacle: Obstacle, view: Option<&RequestView>) -> Failure {
    let Some(view) = view else {
        return not_entered();
    };

    let id = &view.id.to_string()[..8];
    let (what, remedy) = match obstacle {
        Obstacle::UnreadMail => return held_back(NOT_YET),
        Obstacle::NotEntered => return not_entered(),
        Obstacle::Refused => (NOT_TRUE, "leave out --code".to_owned()),
        Obstacle::Ended => (
            "no letter was written",
            "an order that has ended gets no answer".to_owned(),
        ),
        Obstacle::Undecided | Obstacle::Unread => (
            NOT_YET,
            format!("`bailiwick request show {id}` says what it waits for"),
        ),
        Obstacle::Unchecked | Obstacle::Retracted => (
            NOT_YET,
            format!(
                "enter it again with --generation {}",
                view.request.generation.saturating_add(1)
            ),
        ),
        Obstacle::Uncompared => (
            NOT_YET,
            format!("have a colleague compare them, and run `bailiwick request state {id} transcribed`"),
        ),
        Obstacle::Missing(_) => (
            NOT_YET,
            "enter it there, write a partial answer with --whole-order, or leave that part out with --jurisdiction".to_owned(),
        ),
        Obstacle::Lead(lead) => (
            NOT_YET,
            format!("enter it with `bailiwick order enter --jurisdiction {lead}`, or wait for its request there"),
        ),
        Obstacle::FoundSomebody => (
            NOT_TRUE,
            "enter the order with the search's results (--found), or answer it with --whole-order".to_owned(),
        ),
        Obstacle::NoOrderText => (
            NOT_YET,
            "give the file that was entered with --order, and any file of the authority with --original".to_owned(),
        ),
        Obstacle::NoSearchResult(search) => (
            NOT_YET,
            format!(
                "give the file of `bailiwick disclose search {}` with --found. If that is lost, run `bailiwick request search --again`",
                &search.to_string()[..8]
            ),
        ),
        Obstacle::HasRecords => (NOT_TRUE, "give another reason with --code".to_owned()),
        Obstacle::Unknown => (NOT_YET, "add the jurisdictions' policies to the profile".to_owned()),
        Obstacle::OtherPart(_) | Obstacle::Panel(_) => (
            NOT_YET,
            "answer all parts in one letter with --whole-order".to_owned(),
        ),
    };

    Failure::refused(what, obstacle.to_string(), remedy)
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::SubjectPseudonym;

    use super::*;

    #[test]
    fn only_the_same_authoritys_request_stands_for_an_order() {
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        view.request.authority = "berlin".parse().expect("a name");
        view.request.reference = "2026/7".to_owned();

        for (authority, reference, expected) in [
            (Some("berlin"), Some("2026/7"), true),
            (Some("Amtsgericht Berlin"), Some("2026/7"), true),
            (Some("berlin"), Some("2026/8"), false),
            (Some("berlin"), None, false),
            (Some("unknown-police"), Some("2026/7"), false),
            (None, Some("2026/7"), false),
        ] {
            let order = OrderSaid {
                authority: authority.map(str::to_owned),
                reference: reference.map(str::to_owned),
                ..OrderSaid::default()
            };
            let is_found = is_request_of(&order, &view, "Amtsgericht Berlin");
            assert_eq!(is_found, expected, "{authority:?} {reference:?}");
        }
    }
}
