//! Repeats a statement that ends an order, or revokes its ending, for the order's other requests.
//! Approvers see only their own jurisdiction's log, so each jurisdiction must be told.

use bailiwick_casework::same_case::{may_share_order, others_of_case};
use bailiwick_client::CallFailure;
use bailiwick_client::case::Speaker;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, RejectionCode};

use crate::caller::Caller;

const INCOMPLETE: &str =
    "the statement is logged, but may not have reached every part of the order";

/// States `what` about the other requests of the order of `view`, if it concerns the whole order.
/// An objection does not, because each state has its own enforcing authority.
///
/// # Errors
/// [`Failure`] if a jurisdiction does not answer or refuses. All others have then been told.
pub(super) async fn state(
    caller: &Caller,
    speaker: &Speaker,
    view: &RequestView,
    what: &Stated,
) -> Result<(), Failure> {
    let concerns_order = matches!(
        what,
        Stated::Withdrawn | Stated::Annulled | Stated::Reinstated
    );
    if !concerns_order || view.case.is_none() {
        return Ok(());
    }

    let cluster = caller.cluster.describe().await.or_fail(INCOMPLETE)?;
    let mut faults = Vec::new();
    for jurisdiction in cluster.jurisdictions() {
        match state_in(jurisdiction, caller, speaker, view, what).await {
            Ok(()) => {}
            Err(failure) if failure.rejection_code() == Some(&RejectionCode::NotEnrolled) => {
                note(&format!(
                    "you are not enrolled in {jurisdiction}. If the order has a part there, a colleague must state this too"
                ));
            }
            Err(failure) => faults.push(format!("{jurisdiction}: {failure}")),
        }
    }

    if faults.is_empty() {
        return Ok(());
    }
    let remedy = "run the command again, or have a colleague run it who may state this there";
    Err(Failure::refused(INCOMPLETE, faults.join("; "), remedy))
}

async fn state_in(
    jurisdiction: Jurisdiction,
    caller: &Caller,
    speaker: &Speaker,
    view: &RequestView,
    what: &Stated,
) -> Result<(), CallFailure> {
    let order = |view: &RequestView| view.case.as_ref().map(|case| case.ticket.order);
    let list = others_of_case(&caller.cluster, jurisdiction, view).await?;
    if list.more {
        note(&format!(
            "{jurisdiction} has more requests with this file number than it lists. State this about each part of the order there"
        ));
    }

    for summary in list.requests {
        let other = read_request(&caller.cluster, jurisdiction, summary.id).await?;
        let mut statements = other.case.iter().flat_map(|case| &case.statements);
        let has_ending = statements.any(|statement| statement.what.ends_order());
        if *what == Stated::Reinstated && !has_ending {
            continue;
        }

        let id = &other.id.to_string()[..8];
        if order(&other) == order(view) {
            speaker.state(jurisdiction, other.id, what.clone()).await?;
            note(&format!(
                "also stated about {id} in {jurisdiction}, which has the same order"
            ));
        } else if may_share_order(view, &other) {
            // A typed order has another digest each time, so only a person can recognise it.
            note(&format!(
                "{id} in {jurisdiction} has the same file number, and is {}. If it has the same order, state this about it too",
                other.state
            ));
        }
    }

    Ok(())
}
