//! Signs the ending of a request's order, or its revocation, and logs it in every jurisdiction that
//! accepts the order. Approvers see only their own jurisdiction's log, so each must be told.

use bailiwick_casework::order_endings::{self, NamedOrder};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_casework::same_case::{may_share_order, others_of_case};
use bailiwick_client::CallFailure;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use futures::future::join_all;

use crate::caller::Caller;
use crate::display::show;

const INCOMPLETE: &str =
    "the statement is logged, but may not have reached every part of the order";

/// States `what` about the whole order of `view`.
///
/// # Errors
/// [`Failure`] if a jurisdiction does not answer or refuses. Unless that is the request's own, all
/// others have been told.
pub(super) async fn state(
    caller: &Caller,
    key: &SigningKey,
    view: &RequestView,
    what: Stated,
) -> Result<(), Failure> {
    let profile = &caller.profile;
    let order = NamedOrder::behind(view).ok_or_else(|| {
        let reason = "the request has no order";
        Failure::refused("nothing was signed", reason, "use `request recall`")
    })?;
    let by = profile.name.clone();
    let statement = CaseStatement::sign(order.subject(), what, by, bailiwick_client::now(), key);
    let log_in = async |place: Jurisdiction| {
        let key = pseudonym_key(profile, place).ok();
        let ending = order.ending(statement.clone(), key.as_ref());
        order_endings::log(&caller.cluster, place, ending).await
    };

    let here = view.request.jurisdiction;
    log_in(here)
        .await
        .or_fail("could not submit the statement")?;

    let cluster = caller.cluster.describe().await.or_fail(INCOMPLETE)?;
    let policies: Vec<Policy> = cluster
        .jurisdictions()
        .into_iter()
        .filter_map(|place| profile.policy(place, None).ok())
        .collect();
    let mut places = order.accepting(cluster.jurisdictions(), &policies);
    places.retain(|place| *place != here);
    let outcomes = join_all(places.iter().map(|place| log_in(*place))).await;

    let mut faults = Vec::new();
    for (place, outcome) in places.into_iter().zip(outcomes).chain([(here, Ok(()))]) {
        let outcome = match outcome {
            Ok(()) => name_other_parts(caller, place, view).await,
            failed => failed,
        };
        faults.extend(outcome.err().map(|failure| format!("{place}: {failure}")));
    }

    let after = read_request(&caller.cluster, here, view.id).await;
    show(&after.or_fail(INCOMPLETE)?, caller.output);
    if faults.is_empty() {
        return Ok(());
    }
    let remedy = "run the command again, or have a colleague run it who may state this there";
    Err(Failure::refused(INCOMPLETE, faults.join("; "), remedy))
}

/// Names the order's other requests in `place`, and those that may be for a differently typed copy.
/// Only a person can recognise such a copy.
async fn name_other_parts(
    caller: &Caller,
    place: Jurisdiction,
    view: &RequestView,
) -> Result<(), CallFailure> {
    let order_id = |view: &RequestView| view.case.as_ref().map(|case| case.ticket.order);
    let list = others_of_case(&caller.cluster, place, view).await?;
    if list.more {
        note(&format!(
            "{place} has more requests with this file number than it lists"
        ));
    }

    for summary in list.requests {
        let other = read_request(&caller.cluster, place, summary.id).await?;
        let id = &other.id.to_string()[..8];
        let state = other.state;
        if order_id(&other) == order_id(view) {
            note(&format!(
                "{id} in {place} has the same order, and is {state}"
            ));
        } else if may_share_order(view, &other) {
            note(&format!(
                "{id} in {place} has the same file number, and is {state}. If it has the same order, state this about it too"
            ));
        }
    }

    Ok(())
}
