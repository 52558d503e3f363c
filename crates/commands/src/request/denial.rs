//! Gathers the facts from which [`standing`] decides whether `bailiwick request letter` may say that no
//! data are held, and explains its refusal.

use std::collections::BTreeSet;

use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::profile::policies;
use bailiwick_casework::same_case::refusing_places;
use bailiwick_casework::standing::{Obstacle, PartStanding, Stage, standing};
use bailiwick_casework::whole_order::{SearchSummary, find_whereabouts, look_up};
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::named::{FindError, RequestName, find_request};
use bailiwick_client::now;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::{Policy, is_same_reference};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, RequestState};

use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::disclose::unread_mail::{has_unread_mail, held_back};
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

/// Refuses an `--order` whose authority or file number is not that of the request. The letter goes to
/// that order's sender, and the request's checks say nothing about another sender.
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

/// Returns whether a request has the order's file number and authority. An order names its authority
/// by its id or by its `title`.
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

/// Refuses a denial that would be false or early. `own` is the letter's request with whether its order
/// is unread, and `others` are the order's other requests. Returns a jurisdiction that may have records
/// and that the letter does not answer for.
pub(super) async fn check(
    caller: &Caller,
    options: &LetterOptions,
    order: &OrderSaid,
    own: Option<(&RequestView, bool)>,
    others: &[RequestView],
) -> Result<Option<Jurisdiction>, Failure> {
    let (profile, cluster) = (&caller.profile, &caller.cluster);
    if let Some(file) = &options.order
        && options
            .searches(profile, file)?
            .iter()
            .any(SearchSummary::fits_somebody)
    {
        let remedy = "enter the order with the same --found files";
        return Err(Failure::refused(
            NOT_TRUE,
            "the search has found somebody",
            remedy,
        ));
    }
    let (view, is_unread) = own.ok_or_else(not_entered)?;
    if options.order.is_some() {
        check_addressee(caller, order, view)?;
    }
    let mut parts = PartStanding::of_others(others, &order.targets, now());
    // A reference can lead to a search that was taken back. The one that replaced it then decides.
    let is_search = view.request.purpose == Purpose::Search;
    let replacement = parts.iter().copied().rfind(|other| {
        is_search && other.is_search && other.jurisdiction == view.request.jurisdiction
    });
    let part = PartStanding::of(view, &order.targets, is_unread, now())
        .or(replacement)
        .ok_or_else(|| explain(Obstacle::Refused, view))?;
    let is_answered = part.stage == Stage::Released && !part.is_search;
    if is_answered && !lacks_some(caller, order, view).await? {
        let why = "the request has disclosed records of each of its accounts and kinds";
        return Err(Failure::refused(
            NOT_TRUE,
            why,
            "give another reason with --code",
        ));
    }
    let mut whereabouts = Default::default();
    // Only a denial that nothing else forbids is worth the logged look-ups.
    if part.stage.has_result() && !is_answered {
        let views = [others, std::slice::from_ref(view)].concat();
        whereabouts = find_whereabouts(profile, cluster, order, &views).await?;
    }
    let mut left_out = options.left_out(caller).await?;
    whereabouts.left_out.clone_from(&left_out);
    // The letter names these jurisdictions itself.
    if view.request.asks_for_last_address() {
        whereabouts.left_out.extend(&options.unasked);
    }
    parts.push(part);
    let has_mail = has_unread_mail(profile, view).await?;
    standing(&whereabouts, &parts, has_mail)
        .check_denial(Some(part))
        .map_err(|obstacle| explain(obstacle, view))?;
    // The policies alone decide whether the letter is partial, so its heading shows no records.
    let policies = policies(profile);
    let refusing = if options.jurisdiction.is_some() {
        let closed = policies
            .iter()
            .filter(|policy| !policy.reach().forums.contains(&view.request.forum));
        closed.map(Policy::jurisdiction).collect()
    } else {
        refusing_places(&policies, view)
    };
    if order.targets.is_empty() {
        // Nothing could be looked up.
        left_out.extend(
            profile
                .keyed_jurisdictions()
                .filter(|_| view.case.is_some()),
        );
    } else if part.is_search {
        left_out.retain(|place| whereabouts.searchable.contains(place));
    }
    Ok(unanswered_place(left_out, &refusing, &parts))
}

/// Returns one of the `unchecked` jurisdictions that accepts the order, and has none of its `parts`.
/// The result does not depend on that jurisdiction's records.
fn unanswered_place(
    unchecked: BTreeSet<Jurisdiction>,
    refusing: &[Jurisdiction],
    parts: &[PartStanding],
) -> Option<Jurisdiction> {
    unchecked.into_iter().find(|place| {
        !refusing.contains(place) && parts.iter().all(|part| part.jurisdiction != *place)
    })
}

/// Returns whether an answered request has found no records of one of its accounts or kinds. Without
/// the order's accounts, only a request for one kind of one subject is known to lack nothing.
async fn lacks_some(
    caller: &Caller,
    order: &OrderSaid,
    view: &RequestView,
) -> Result<bool, Failure> {
    let request = &view.request;
    let Some(line) = request.scope.first() else {
        return Ok(false);
    };
    if order.accounts.is_empty() {
        let mut lines = request.scope.iter();
        let has_kinds =
            lines.any(|other| other.categories.len() > 1 || other.categories != line.categories);
        return Ok(has_kinds || request.subject_count().max(order.targets.len()) > 1);
    }
    let mut lines = Vec::new();
    for line in &request.scope {
        for kind in &line.categories {
            if lines
                .iter()
                .all(|known: &ScopeLine| known.categories != [*kind])
            {
                lines.push(ScopeLine {
                    categories: vec![*kind],
                    ..line.clone()
                });
            }
        }
    }
    for line in &lines {
        let asked = AskedAccounts {
            accounts: &order.accounts,
            line,
            case: &request.reference,
        };
        let here = [request.jurisdiction];
        let holdings = look_up(&caller.profile, &caller.cluster, asked, &here).await?;
        let found = holdings.looked.get(&request.jurisdiction);
        if found.is_some_and(|found| found.len() < order.accounts.len()) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn explain(obstacle: Obstacle, view: &RequestView) -> Failure {
    let id = &view.id.to_string()[..8];
    let (what, remedy) = match obstacle {
        Obstacle::UnreadMail => return held_back(NOT_YET),
        Obstacle::NotEntered => return not_entered(),
        Obstacle::Refused => (NOT_TRUE, "leave out --code".to_owned()),
        Obstacle::Undecided | Obstacle::Unread => (
            NOT_YET,
            format!("`bailiwick request show {id}` says what it waits for"),
        ),
        Obstacle::Unchecked => (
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
        Obstacle::OtherPart(_) => (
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

    #[test]
    fn a_jurisdiction_is_unanswered_if_it_accepts_the_order_and_has_no_part() {
        let [de, fr, us] = ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        let part = |jurisdiction| PartStanding {
            jurisdiction,
            is_search: false,
            stage: Stage::Denial,
        };
        let unanswered = |refusing: &[Jurisdiction], parts: &[PartStanding]| {
            unanswered_place(BTreeSet::from([de, fr, us]), refusing, parts)
        };
        assert_eq!(unanswered(&[us], &[part(de)]), Some(fr));
        assert_eq!(unanswered(&[fr, us], &[part(de)]), None);
        assert_eq!(unanswered(&[us], &[part(de), part(fr)]), None);
    }
}
