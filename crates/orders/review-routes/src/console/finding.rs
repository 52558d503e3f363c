//! Lets an approver's reviewers search all cases of their jurisdictions, and read the history of
//! one. Neither call opens an order.

use std::collections::BTreeMap;

use bailiwick_api::cases::{CaseHistory, CaseList, CaseSearch};
use bailiwick_api::desk::{Nothing, OfRequest};
use bailiwick_casework::mail::note::MailNote;
use bailiwick_casework::review::cases::Search;
use bailiwick_casework::review::history::{self, Signers};
use bailiwick_service::http::{Call, Problem};
use futures::future::join_all;

use super::{Console, routes};

pub(super) async fn search_cases(
    console: Call<Console>,
    params: CaseSearch,
) -> Result<CaseList, Problem> {
    let search = Search::new(&params)?;
    let places = console.jurisdictions();
    let cluster = console.cluster.clone();
    let titles: BTreeMap<_, _> = routes::authority_titles(console, Nothing {})
        .await?
        .authorities
        .into_iter()
        .map(|entry| (entry.authority, entry.title))
        .collect();
    let mut list = search.run(&cluster, &places, &titles).await;
    let reads: Vec<_> = list
        .requests
        .iter()
        .map(|detail| MailNote::read_number(&cluster, detail.jurisdiction, detail.id))
        .collect();

    for number in join_all(reads).await {
        list.case_numbers
            .push(number.map(hex::encode).unwrap_or_default());
    }

    Ok(list)
}

pub(super) async fn read_history(
    console: Call<Console>,
    request_params: OfRequest,
) -> Result<CaseHistory, Problem> {
    let place = console.place(request_params.jurisdiction)?;
    let signers = Signers::new(&place.roster, &[]).with(&place.panel);
    let events = history::events(&console.cluster, request_params, &signers).await?;
    let mut history = CaseHistory::default();
    history.events = events;
    Ok(history)
}
