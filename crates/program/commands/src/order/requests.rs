//! Finds all requests of one order.

use bailiwick_casework::same_case::{may_share_order, others_of_case};
use bailiwick_client::CallFailure;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;

use crate::caller::Caller;

pub(crate) const NOT_FOUND: &str = "could not read all requests of the order";

/// Returns the requests of `view`'s order in the profile's jurisdictions except the `skipped` ones,
/// the oldest first.
pub(crate) async fn requests_of(
    caller: &Caller,
    view: &RequestView,
    skipped: &[Jurisdiction],
) -> Result<Vec<RequestView>, Failure> {
    let mut views = vec![view.clone()];
    for jurisdiction in caller.profile.keyed_jurisdictions() {
        if skipped.contains(&jurisdiction) {
            continue;
        }

        let list = others_of_case(&caller.cluster, jurisdiction, view)
            .await
            .map_err(CallFailure::from)
            .or_fail(NOT_FOUND)?;
        if list.more {
            let why =
                format!("{jurisdiction} has more requests with this file number than it lists");
            return Err(Failure::refused(
                NOT_FOUND,
                why,
                "answer each request by itself",
            ));
        }

        for summary in list.requests {
            let other = read_request(&caller.cluster, jurisdiction, summary.id).await;
            views.push(other.or_fail(NOT_FOUND)?);
        }
    }

    views.retain(|other| may_share_order(view, other));
    views.sort_by_key(|view| view.logged_at);
    Ok(views)
}
