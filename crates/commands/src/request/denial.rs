//! Gathers the facts from which [`standing`] decides whether `bailiwick request letter` may say that no
//! data are held, and explains its refusal.

use bailiwick_casework::correspondence::OrderSaid;

use bailiwick_casework::order_file::read_order;
use bailiwick_casework::profile::{Profile, policies};
use bailiwick_casework::same_case::refusing_places;
use bailiwick_casework::standing::{Obstacle, PartStanding, Stage, standing};
use bailiwick_casework::whole_order::{SearchSummary, find_whereabouts, look_up, look_up_order};
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::now;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_types::Jurisdiction;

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
        && (options.searches(profile, file)?.iter()).any(SearchSummary::fits_somebody)
    {
        let remedy = "enter the order with the same --found files";
        return Err(Failure::refused(
            NOT_TRUE,
            "the search has found somebody",
            remedy,
        ));
    }
    let Some((view, is_unread)) = own else {
        let read = options
            .order
            .as_deref()
            .and_then(|file| read_order(file).ok());
        let mut whereabouts = look_up_order(profile, cluster, order, read.as_ref()).await?;
        whereabouts.left_out = options.left_out(caller).await?;
        let checked = standing(&whereabouts, &[], false).check_denial(None);
        return checked.map_err(|obstacle| {
            Failure::refused(
                NOT_TRUE,
                obstacle.to_string(),
                "enter the order, and answer its request",
            )
        });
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
            "enter the order again once all vaults are upgraded".to_owned(),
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
