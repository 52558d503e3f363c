//! Gathers the order and the results of its searches for `bailiwick request letter`. The clerk's
//! files come first, and the desk supplies what they lack.

use std::path::Path;

use bailiwick_api::desk::KeptOrder;
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::correspondence::found::not_entered;
use bailiwick_casework::order_file::{load, read_order};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_casework::standing::Obstacle;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Order;
use bailiwick_types::account::number_or_address;

use super::denial;
use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::desk;
use crate::order::found::load_compared;

/// What a letter knows of its order. The gate decides whether that is enough.
pub(super) struct LetterOrder {
    /// The order's details.
    pub(super) said: OrderSaid,
    /// The results of its searches.
    pub(super) searches: Vec<SearchSummary>,
}

impl LetterOrder {
    /// Completes the order that the clerk has `given` with `--order`, for a letter about `view`.
    pub(super) async fn gather(
        caller: &Caller,
        options: &LetterOptions,
        given: OrderSaid,
        view: Option<&RequestView>,
    ) -> Result<Self, Failure> {
        let mut kept = None;
        if let Some(view) = view {
            given.check_is_of(view)?;
            let is_searched = |target: &String| number_or_address(target).is_some();
            if given.scope.is_none() || given.targets.iter().any(is_searched) {
                kept = ask_desk(caller, view).await;
            }
        }

        // `--order` is either the entered text, or the authority's own file.
        let (entered, original) = match options.order.as_deref() {
            Some(file) if given.scope.is_some() => (Some(file), options.original.as_deref()),
            file => (None, options.original.as_deref().or(file)),
        };
        let text = match entered {
            Some(file) => Some(load(file)?.order),
            None => kept.as_ref().map(|kept| kept.order.clone()),
        };

        let mut searches = Vec::new();
        if !options.found.is_empty() {
            let order = match entered {
                Some(file) => read_order(file)?,
                None => text
                    .as_deref()
                    .and_then(|text| Order::parse(text).ok())
                    .ok_or_else(|| denial::explain(Obstacle::NoOrderText, view))?,
            };
            searches = summarise(caller, options, &order).await?;
        }

        // A result that cannot be read is missing, and the gate then names its search.
        let mut at_desk: Vec<SearchSummary> = kept
            .and_then(|kept| serde_json::from_str(&kept.searches?).ok())
            .unwrap_or_default();
        at_desk.retain(|kept| searches.iter().all(|given| given.request != kept.request));
        searches.extend(at_desk);

        let said = match text {
            Some(text) => OrderSaid::of_kept(&text, original.map(read_original).transpose()?),
            None => given,
        };
        Ok(Self { said, searches })
    }
}

/// A refusal needs nothing from the desk, so the desk's silence is no error here.
async fn ask_desk(caller: &Caller, view: &RequestView) -> Option<KeptOrder> {
    desk::kept_order(&caller.profile, view)
        .await
        .unwrap_or_else(|error| {
            terminal::note(&format!("could not ask the desk for the order: {error:#}"));
            None
        })
}

/// Reads an authority's own file, and fails if it is no order.
fn read_original(file: &Path) -> Result<Vec<u8>, Failure> {
    OrderSaid::read(file)?;
    std::fs::read(file).for_file(file)
}

/// Summarises the results of `--found`.
async fn summarise(
    caller: &Caller,
    options: &LetterOptions,
    order: &Order,
) -> Result<Vec<SearchSummary>, Failure> {
    let results = load_compared(caller, &options.found, order).await?;
    let mut summaries = Vec::new();
    for (path, result) in options.found.iter().zip(results) {
        let key = pseudonym_key(&caller.profile, result.jurisdiction)?;
        let summary = SearchSummary::new(&result, order, &key);
        summaries.push(summary.map_err(|error| not_entered(path, error))?);
    }
    Ok(summaries)
}
