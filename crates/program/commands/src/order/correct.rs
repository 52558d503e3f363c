//! `bailiwick order correct`: stops the requests for an order's earlier text, as the desk does
//! after a correction.
//!
//! The clerk must name one of them, because one file number can have several orders. They end
//! before the new text is entered, so a failure in between releases nothing about a stranger.

use bailiwick_casework::correspondence::found::load;
use bailiwick_casework::order_file::read_order;
use bailiwick_casework::profile::policies;
use bailiwick_casework::same_case::{refusing_places, silent_places};
use bailiwick_client::intake::Intake;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;

use super::EnterOptions;
use super::requests::requests_of;
use crate::caller::Caller;
use crate::lookup::read_named;

/// Stops the `replaced` requests, and the others of their signed orders. A search stays if its
/// result is given for the new text. The call can be repeated.
pub(super) async fn stop_earlier(
    caller: &Caller,
    replaced: &[RequestName],
    options: &EnterOptions,
) -> Result<(), Failure> {
    read_order(&options.file)?;
    let mut skipped = Vec::new();
    for path in &options.found {
        skipped.push(load(path)?.request);
    }

    let mut named = Vec::new();
    for name in replaced {
        let view = read_named(caller, name, None).await?;

        // A file number also names the corrected request, which a repeated call must not stop.
        let digits = name.to_string().to_lowercase();
        if digits.len() < 8 || !view.id.to_string().starts_with(&digits) {
            return Err(Failure::usage(
                "could not correct the order",
                format!("--replaces: {name} is a file number"),
                "give the id of the earlier request",
            ));
        }

        named.push(view);
    }

    // These must end even if another jurisdiction does not answer.
    for view in &named {
        if !skipped.contains(&view.id) {
            stop(caller, view).await?;
            skipped.push(view.id);
        }
    }

    for view in &named {
        let is_signed = view
            .case
            .as_ref()
            .is_some_and(|case| case.ticket.signature.is_some());
        let refusing = refusing_places(&policies(&caller.profile), view);
        let silent = silent_places(&caller.cluster, view, refusing).await;
        for place in &silent {
            note(&format!(
                "{place} does not answer, and does not accept this order. If it has an open request for it, recall that later"
            ));
        }

        for other in requests_of(caller, view, &silent).await? {
            if skipped.contains(&other.id) || other.state.is_end() {
                continue;
            }

            skipped.push(other.id);
            if is_signed {
                stop(caller, &other).await?;
            } else {
                note(&format!(
                    "{} has the same file number. If it is for the earlier text too, add it with --replaces",
                    describe(&other)
                ));
            }
        }
    }

    Ok(())
}

async fn stop(caller: &Caller, view: &RequestView) -> Result<(), Failure> {
    if !view.state.is_end() {
        Intake::new(caller.cluster.clone())
            .recall(
                view.request.jurisdiction,
                view.id,
                "the order was corrected",
            )
            .await
            .or_fail(format!("could not stop {}", describe(view)))?;
        note(&format!("{} is stopped", describe(view)));
    }
    Ok(())
}

fn describe(view: &RequestView) -> String {
    format!(
        "request {} in {}",
        &view.id.to_string()[..8],
        view.request.jurisdiction
    )
}
