//! Forwards a reviewer's statement that an ended order stands after all.

use bailiwick_api::desk::{OfRequest, RequestDetail, SignedObject};
use bailiwick_casework::order_endings::{self, NamedOrder};
use bailiwick_casework::review::views;
use bailiwick_client::intake::read_request;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_service::http::{Call, Problem, check_signature, signed};

use super::Console;

/// Logs the statement in each of the reviewer's jurisdictions, whether or not it has a request for
/// the order. The vaults and every approver check the signature again.
pub(super) async fn submit_revocation(
    console: Call<Console>,
    params: OfRequest,
    body: SignedObject,
) -> Result<RequestDetail, Problem> {
    let origin = &console.place(params.jurisdiction)?.origin;
    let statement: CaseStatement = signed(&body)?;
    if statement.what != Stated::Reinstated || statement.by != console.caller.id {
        let reason = "a reviewer can only state in her own name that an order stands";
        return Err(Problem::input("signed", "authenticity", reason));
    }

    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    let order = NamedOrder::behind(&view)
        .filter(|order| order.subject() == statement.request)
        .ok_or_else(|| Problem::input("signed.request", "other", "it is about another order"))?;
    check_signature(true, "signed.request", statement.verify_in(origin))?;

    // A silent jurisdiction must not hold the others up.
    let mut outcome = Ok(());
    for place in &console.facts.detail.jurisdictions {
        let ending = order.ending(statement.clone(), None);
        outcome = outcome.and(order_endings::log(&console.cluster, *place, ending).await);
    }
    outcome?;

    let view = read_request(&console.cluster, params.jurisdiction, params.request).await?;
    Ok(views::detail(&view))
}
