//! Gathers the facts from which [`standing`] decides whether `bailiwick request letter` may say that no
//! data are held, and explains its refusal.

use bailiwick_casework::correspondence::OrderSaid;

use bailiwick_casework::order_file::read_order;
use bailiwick_casework::profile::{Profile, policies, pseudonym_key};
use bailiwick_casework::same_case::refusing_places;
use bailiwick_casework::standing::{Obstacle, PartStanding, Stage, standing};
use bailiwick_casework::whole_order::{SearchSummary, find_whereabouts, look_up, look_up_order};
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::find_requests;
use bailiwick_client::now;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::is_same_reference;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::account::{named, number_or_address};
use bailiwick_types::{Jurisdiction, RequestState};

use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::disclose::unread_mail::{has_unread_mail, held_back};

const NOT_YET: &str = "the letter cannot be written yet";
const NOT_TRUE: &str = "the letter cannot say that no data are held";

/// Refuses a denial that would be false or early. `own` is the letter's request with whether its order
/// is unread, and `others` are the order's other requests.
pub(super) async fn check(
    caller: &Caller,
    options: &LetterOptions,
    order: &OrderSaid,
    own: Option<(&RequestView, bool)>,
    others: &[RequestView],
) -> Result<(), Failure> {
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
    let Some((view, is_unread)) = own else {
        return Box::pin(check_without_request(caller, options, order)).await;
    };
    order.check_is_of(view)?;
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
    whereabouts.left_out = options.left_out(caller).await?;
    // The letter names these jurisdictions itself.
    if view.request.asks_for_last_address() {
        whereabouts.left_out.extend(&options.unasked);
    }
    parts.push(part);
    let has_mail = has_unread_mail(profile, view).await?;
    let checked = standing(&whereabouts, &parts, has_mail).check_denial(Some(part));
    checked.map_err(|obstacle| explain(obstacle, view))
}

/// Refuses a denial without a request, unless look-ups prove it. Such a letter names no jurisdiction,
/// so none can be left out.
async fn check_without_request(
    caller: &Caller,
    options: &LetterOptions,
    order: &OrderSaid,
) -> Result<(), Failure> {
    let (profile, cluster) = (&caller.profile, &caller.cluster);
    if !names_only_accounts(order) {
        return Err(Failure::refused(
            NOT_TRUE,
            "without a request, only an order that names nothing but accounts can be checked",
            "give such an order with --order, or enter the order or its search, and name that request",
        ));
    }
    let file = options.order.as_deref();
    let read = file.and_then(|file| read_order(file).ok());
    let whereabouts = look_up_order(profile, cluster, order, read.as_ref()).await?;
    let checked = standing(&whereabouts, &[], false).check_denial(None);
    let remedy = "enter the order, and answer its request";
    checked.map_err(|obstacle| Failure::refused(NOT_TRUE, obstacle.to_string(), remedy))?;
    let failed = "could not find out whether the order has been entered";
    let served = cluster.describe().await.or_fail(failed)?.jurisdictions();
    let mut places: Vec<Jurisdiction> = profile.keyed_jurisdictions().collect();
    places.retain(|place| served.contains(place) && !whereabouts.refusing.contains(place));
    for place in places {
        let key = pseudonym_key(profile, place)?;
        let accounts = order.accounts.iter();
        let subjects = accounts.map(|it| named_pseudonym(&key, it)).collect();
        let found = find_requests(cluster, place, subjects, None).await;
        let uncleared = found.or_fail(failed)?.requests.into_iter().find(|it| {
            !matches!(it.state, RequestState::NoData | RequestState::Withdrawn)
                && order
                    .reference
                    .iter()
                    .all(|own| is_same_reference(own, &it.reference))
        });
        if let Some(request) = uncleared {
            let id = &request.id.to_string()[..8];
            let why = format!("the order has been entered in {place}");
            let remedy = format!("answer its request: `bailiwick request letter {id}`");
            return Err(Failure::refused(NOT_TRUE, why, remedy));
        }
    }
    Ok(())
}

/// Returns whether look-ups of accounts cover all that an order names.
fn names_only_accounts(order: &OrderSaid) -> bool {
    let is_account = |target: &String| {
        number_or_address(target).is_none() && !named(target).unwrap_or_default().is_empty()
    };
    !order.accounts.is_empty()
        && !order.targets.is_empty()
        && order.identifiers.is_empty()
        && order.targets.iter().all(is_account)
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

/// Returns a jurisdiction that accepts the order of `view`, and has none of its requests.
pub(super) fn unchecked_place(
    profile: &Profile,
    view: &RequestView,
    others: &[RequestView],
) -> Option<Jurisdiction> {
    let mut settled = refusing_places(&policies(profile), view);
    settled.extend(
        others
            .iter()
            .chain([view])
            .map(|it| it.request.jurisdiction),
    );
    let mut places = profile.keyed_jurisdictions();
    places.find(|place| view.case.is_some() && !settled.contains(place))
}

fn explain(obstacle: Obstacle, view: &RequestView) -> Failure {
    let id = &view.id.to_string()[..8];
    let (what, remedy) = match obstacle {
        Obstacle::UnreadMail => return held_back(NOT_YET),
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
    use super::*;

    #[test]
    fn only_an_order_for_accounts_can_be_denied_without_a_request() {
        for (accounts, targets, expected) in [
            ("ada bob", "ada bob", true),
            ("", "", false),
            ("", "ada", false),
            ("", "203.0.113.7", false),
            ("ada", "ada +4915100000001", false),
        ] {
            let list = |text: &str| text.split_whitespace().map(str::to_owned).collect();
            let order = OrderSaid {
                accounts: list(accounts),
                targets: list(targets),
                ..OrderSaid::default()
            };
            assert_eq!(names_only_accounts(&order), expected, "{targets}");
        }
    }
}
