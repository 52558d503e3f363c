//! `bailiwick request letter --whole-order`: finds all requests of an order, and writes the outline of the one letter that
//! answers it.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_answer::order::print;
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::disclose::thefts::may_lack_records;
use bailiwick_casework::files::write_new;
use bailiwick_casework::losses;
use bailiwick_casework::profile::{policies, pseudonym_key};
use bailiwick_casework::reading::wait_for_reading;
use bailiwick_casework::same_case::{refusing_places, silent_places};
use bailiwick_casework::standing::{Cause, PartStanding, Standing, standing};
use bailiwick_casework::whole_order::{DoubtfulEvents, OrderRequest, WholeOrder, find_whereabouts};
use bailiwick_client::now;
use bailiwick_client::search::search_gaps;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Policy;
use bailiwick_service::failure::OrFail;

use super::letter::LetterOptions;
use crate::caller::Caller;
use crate::disclose::unread_mail::{has_unread_mail, held_back};
use crate::options::instant;
use crate::order::requests::{NOT_FOUND, requests_of};

/// Tells the clerk where the order has yet to be entered.
fn report_missing(standing: &Standing) {
    let partial = "The letter is therefore a partial answer, unless it only refuses or you add --jurisdiction";
    let silent = "With --jurisdiction, the letter does not say so";
    for (parts, effect) in [(standing.missing(), partial), (standing.left_out(), silent)] {
        for part in parts {
            let place = part.jurisdiction;
            note(&match &part.cause {
                Cause::Search => format!(
                    "{place} allows this search too, but `bailiwick request search` has not entered it there. {effect}"
                ),
                Cause::Records => format!(
                    "the order also concerns records in {place}, but `bailiwick order enter` has not entered it there. {effect}"
                ),
                Cause::FailedLookup(why) => format!(
                    "the order may also concern records in {place}, where the look-up has failed: {why}. {effect}"
                ),
                Cause::Announced => {
                    format!("{place} does not answer, so the letter is a partial answer")
                }
            });
        }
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
    super::denial::check_addressee(caller, &said, view)?;
    let refusing = refusing_places(&policies(profile), view);
    let places = profile.keyed_jurisdictions().collect();
    let silent = silent_places(&caller.cluster, view, places).await;
    let views = requests_of(caller, view, &silent).await?;
    let mut keys = BTreeMap::new();
    for jurisdiction in views.iter().map(|it| it.request.jurisdiction) {
        keys.insert(jurisdiction, pseudonym_key(profile, jurisdiction)?);
    }
    let searches = options.searches(profile, file)?;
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
    let policies: Vec<Policy> = keys
        .keys()
        .copied()
        .chain([view.request.forum])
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
    let mut whereabouts =
        Box::pin(find_whereabouts(profile, &caller.cluster, &said, &views)).await?;
    whereabouts.left_out = options.left_out(caller).await?;
    let mut parts: Vec<PartStanding> = requests
        .iter()
        .filter_map(|it| PartStanding::of(&it.view, &said.targets, it.is_unread, now()))
        .collect();
    for place in silent {
        if refusing.contains(&place) {
            note(&format!(
                "{place} does not answer, and does not accept this order. If it was entered there, the letter lacks that refusal"
            ));
        } else {
            // The order may have a request there, so not even --jurisdiction makes the letter final.
            parts.push(PartStanding::missing(place, false));
        }
    }
    let is_pdf = out
        .extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("pdf"));
    // The recipient asks the desk itself before it adds records to an outline.
    let has_mail =
        (is_pdf || outline.opened().next().is_none()) && has_unread_mail(profile, view).await?;
    let standing = standing(&whereabouts, &parts, has_mail);
    if standing.is_held_back() {
        return Err(held_back("the answer is held back"));
    }
    report_missing(&standing);
    standing.complete(&mut outline);
    let (name, bytes) = if is_pdf {
        ("letter", print(&outline, &[]).bytes)
    } else {
        let json = serde_json::to_vec_pretty(&outline).for_file(out)?;
        ("outline", json)
    };
    write_new(out, &bytes)?;
    caller.output.fields(&[(name, out.display().to_string())]);
    Ok(())
}
