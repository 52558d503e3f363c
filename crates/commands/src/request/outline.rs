//! `bailiwick request letter --whole-order`: finds all requests of an order, and writes the outline of the one letter that
//! answers it.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_answer::order::{Outline, print};
use bailiwick_casework::correspondence::{OrderSaid, found};
use bailiwick_casework::disclose::thefts::may_lack_records;
use bailiwick_casework::files::write_new;
use bailiwick_casework::losses;
use bailiwick_casework::order_file::read_order;
use bailiwick_casework::profile::{policies, pseudonym_key};
use bailiwick_casework::reading::wait_for_reading;
use bailiwick_casework::same_case::{refusing_places, silent_places};
use bailiwick_casework::whole_order::{
    DoubtfulEvents, MissingRequests, OrderRequest, SearchSummary, WholeOrder,
};
use bailiwick_client::search::search_gaps;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;

use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::options::instant;
use crate::order::found::load_compared;
use crate::order::requests::{NOT_FOUND, requests_of};

/// Tells the clerk where the order has yet to be entered. The letter leaves those parts open, unless the clerk has
/// `chosen` the jurisdiction.
fn report_missing(missing: &MissingRequests, chosen: bool, outline: &mut Outline) {
    let mut report = |place: Jurisdiction, is_search: bool, problem: String| {
        let effect = if chosen {
            "With --jurisdiction, the letter does not say so"
        } else {
            outline.add_missing(place, is_search);
            "The letter is therefore a partial answer, unless you add --jurisdiction"
        };
        note(&format!("{problem}. {effect}"));
    };
    for place in &missing.searches {
        let problem = format!(
            "{place} allows this search too, but `bailiwick request search` has not entered it there"
        );
        report(*place, true, problem);
    }
    for place in &missing.disclosures {
        let problem = format!(
            "the order also concerns records in {place}, but `bailiwick order enter` has not entered it there"
        );
        report(*place, false, problem);
    }
    for (place, why) in &missing.unchecked {
        let problem = format!(
            "the order may also concern records in {place}, where the look-up has failed: {why}"
        );
        report(*place, false, problem);
    }
}

/// Writes the outline to `out`, or the letter without any records if that is a PDF.
pub(super) async fn run(
    caller: &Caller,
    options: &LetterOptions,
    view: &RequestView,
    [file, out]: [&Path; 2],
) -> Result<(), Failure> {
    let profile = &caller.profile;
    let said = OrderSaid::read(file)?;
    said.check_is_of(view)?;
    let refusing = refusing_places(&policies(profile), view);
    let dispensable = if view.request.asks_for_last_address() {
        profile.keyed_jurisdictions().collect()
    } else {
        refusing.clone()
    };
    let silent = silent_places(&caller.cluster, view, dispensable).await;
    let views = requests_of(caller, view, &silent).await?;
    let mut keys = BTreeMap::new();
    for jurisdiction in views.iter().map(|it| it.request.jurisdiction) {
        keys.insert(jurisdiction, pseudonym_key(profile, jurisdiction)?);
    }
    let mut searches = Vec::new();
    if !options.found.is_empty() {
        let order = read_order(file)?;
        let results = load_compared(profile, &options.found, &order)?;
        for (path, result) in options.found.iter().zip(results) {
            let key = pseudonym_key(profile, result.jurisdiction)?;
            let summary = SearchSummary::new(&result, &order, &key);
            searches.push(summary.map_err(|error| found::not_entered(path, error))?);
        }
    }
    let mut requests = Vec::new();
    for view in &views {
        let jurisdiction = view.request.jurisdiction;
        let (latest, is_unread) = wait_for_reading(&caller.cluster, view.clone()).await;
        requests.push(OrderRequest {
            view: latest,
            is_unread,
            key: &keys[&jurisdiction],
            gaps: search_gaps(&caller.cluster, view)
                .await
                .or_fail(NOT_FOUND)?,
            may_lack_records: may_lack_records(&caller.cluster, view)
                .await
                .or_fail("could not find out whether a theft has been declared")?,
            losses: losses::of_result(&caller.cluster, view)
                .await
                .or_fail("could not find out whether records have been lost")?,
            events: DoubtfulEvents::read(&caller.cluster, view)
                .await
                .or_fail("could not read the thefts and the doubtful endings")?,
            is_closed: views.iter().any(|later| {
                later.request.jurisdiction == jurisdiction
                    && later.request.purpose != Purpose::Search
                    && later.logged_at > view.logged_at
            }),
        });
    }
    let policies: Vec<Policy> = (keys.keys().copied().chain([view.request.forum]))
        .filter_map(|jurisdiction| profile.policy(jurisdiction, None).ok())
        .collect();
    let mut heading = said.heading(profile, views.first())?;
    if let Some(received) = &options.received {
        heading.received_at = instant("received", received)?;
    }
    let policies: Vec<&Policy> = policies.iter().collect();
    let whole = WholeOrder {
        heading,
        language: said.letter_language(profile, options.language, Some(view))?,
        order: &said,
        requests: &requests,
        searches: &searches,
        policies: &policies,
    };
    let mut outline = whole.outline();
    outline.add_unasked(|_| options.unasked());
    let mut missing = Box::pin(MissingRequests::find(
        profile,
        &caller.cluster,
        &said,
        &views,
    ))
    .await?;
    for place in silent {
        if refusing.contains(&place) {
            note(&format!(
                "{place} does not answer, and does not accept this order. If it was entered there, the letter lacks that refusal"
            ));
        } else {
            // The order may have a request there, so not even --jurisdiction makes the letter final.
            missing.unchecked.remove(&place);
            outline.add_missing(place, false);
            note(&format!(
                "{place} does not answer, so the letter is a partial answer"
            ));
        }
    }
    report_missing(&missing, options.jurisdiction.is_some(), &mut outline);
    let (name, bytes) = match out.extension() {
        Some(ending) if ending.eq_ignore_ascii_case("pdf") => {
            ("letter", print(&outline, &[]).bytes)
        }
        _ => (
            "outline",
            serde_json::to_vec_pretty(&outline).for_file(out)?,
        ),
    };
    write_new(out, &bytes)?;
    caller.output.fields(&[(name, out.display().to_string())]);
    Ok(())
}
