//! Rebuilds an order that release 1.3.0 has entered. That release guessed the law from the
//! citation, and the reading of a date from the state, so its forms lack both choices.

use bailiwick_envelope::sha256;

use super::draft::{DraftStatus, OrderDraft};
use super::lists::Lists;
use super::targets::{DATE_ORDER, DATE_ORDERS};

/// Returns the order with those choices that give exactly the entered text, if any do.
pub(super) fn as_entered(
    draft: &OrderDraft,
    lists: &Lists,
    unfinished: &DraftStatus,
) -> Option<DraftStatus> {
    let entered = draft.arrival.as_ref()?.entered_order?;
    let cited = unfinished.filled.value("legal_basis")?;
    let spelled = lists
        .laws()
        .into_iter()
        .map(|law| format!("{cited} [{law}]"));
    for citation in spelled.chain([cited.to_owned()]) {
        for reading in DATE_ORDERS {
            let mut guess = draft.clone();
            guess.typed.retain(|(key, _)| key != "legal_basis");
            guess
                .typed
                .push(("legal_basis".to_owned(), citation.clone()));
            guess
                .typed
                .push((DATE_ORDER.to_owned(), reading.to_owned()));

            let status = guess.build(lists);
            if matches!(&status.order, Some(Ok((_, json))) if sha256(json.as_bytes()) == entered) {
                return Some(status);
            }
        }
    }

    None
}
