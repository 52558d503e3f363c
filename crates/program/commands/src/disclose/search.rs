//! `bailiwick disclose search`: finds the subjects who used the phone numbers or IP addresses in an
//! order, once both committees have approved the search.
//!
//! The search opens no record and reveals no account name. It yields only pseudonyms, with which a
//! clerk then enters the order.

use std::path::{Path, PathBuf};

use bailiwick_answer::{Language, unsearched};
use bailiwick_casework::correspondence::found::{FoundFile, in_words};
use bailiwick_casework::custody::loss_field;
use bailiwick_casework::disclose::lapse::{patience, too_late};
use bailiwick_casework::disclose::thefts::read_declared;
use bailiwick_casework::files::write_new;
use bailiwick_casework::found::Searched;
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::retractions::Retractions;
use bailiwick_client::Cluster;
use bailiwick_client::named::RequestName;
use bailiwick_client::recipient::Recipient;
use bailiwick_client::search::{SearchResult, search_gaps};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::search_failure;
use bailiwick_types::{Category, Jurisdiction};
use clap::Args;

use super::access::blame_freeze;
use crate::caller::Caller;
use crate::lookup::read_named;

/// `bailiwick disclose search`.
#[derive(Clone, Debug, Args)]
pub struct SearchOptions {
    /// The search: its id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the search is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The new file for intake, which enters the order with it.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    /// How many seconds to wait for the approvers.
    #[arg(long, default_value_t = 60)]
    pub wait_seconds: u64,
}

/// Refuses a request that is not a search.
pub(super) fn check_is_search(view: &RequestView) -> Result<(), Failure> {
    if view.request.purpose != Purpose::Search {
        return Err(Failure::usage(
            "nobody was searched for",
            "the request is for records, and no search",
            "open them with `bailiwick disclose open`",
        ));
    }
    Ok(())
}

/// Runs an approved search, waiting up to `wait` seconds for the approvers. The search is not
/// acknowledged yet, so it can be run again.
pub(super) async fn search(
    cluster: &Cluster,
    recipient: &Recipient,
    view: &RequestView,
    wait: u64,
) -> Result<(SearchResult, FoundFile), Failure> {
    let what = "nobody was searched for";
    let outcome = recipient
        .search(view.request.jurisdiction, view.id, patience(view, wait))
        .await;
    if let Err(error) = &outcome {
        blame_freeze(cluster, view, error, what).await?;
    }

    let result = outcome.map_err(|error| {
        let remedy = "enter the search again: `bailiwick request search --again`";
        too_late(view, &error, [what, remedy]).unwrap_or_else(|| search_failure(&error))
    })?;
    let labels = result
        .findings
        .iter()
        .map(|finding| &finding.record.label)
        .collect();

    let spans = recipient
        .number_spans(&result.view.request, labels)
        .await
        .or_fail("could not read when the accounts had the number")?;
    Retractions::for_answer(cluster, view, false).await?;

    let thefts = read_declared(cluster, view).await?;
    let found = FoundFile::new(&result)
        .with_spans(&result, &spans)
        .with_storage(&result, &thefts);
    Ok((result, found))
}

/// Runs the search, and writes the result to a file before the approvers' shares are deleted.
pub(super) async fn run(caller: &Caller, options: &SearchOptions) -> Result<(), Failure> {
    let recipient = caller.recipient()?;
    let view = read_named(caller, &options.request, options.jurisdiction).await?;
    check_is_search(&view)?;
    crate::desk::check_mail(caller, &view).await?;

    let wait = options.wait_seconds;
    let gaps = search_gaps(&caller.cluster, &view)
        .await
        .or_fail("could not find out which records the search covers")?;
    let (result, found) = search(&caller.cluster, &recipient, &view, wait).await?;
    super::access::record(&caller.profile, "open-search", &view)?;

    let text = serde_json::to_string_pretty(&found).for_file(&options.out)?;
    write_new(&options.out, (text + "\n").as_bytes())?;

    let is_number = |searched: &&Searched| searched.kind == Category::Phone;
    let has_forms = found.searched.iter().filter(is_number).count() > 1;
    let words = found.searched.iter().map(|searched| {
        let digits = &searched.identifier.to_string()[..8];

        // A phone number can be written in two forms. Its other form may have a match, which is
        // printed on a separate line.
        let said = if has_forms && is_number(&searched) && searched.people.is_empty() {
            "nobody had this number in this form".to_owned()
        } else {
            in_words(searched)
        };
        (searched.kind.as_str(), format!("{digits}: {said}"))
    });

    let mut fields: Vec<(&str, String)> = words.collect();
    let describe = |gap| unsearched::describe(gap, Language::English);
    fields.extend(gaps.iter().map(|gap| ("not searched", describe(gap))));

    let inquiry = Inquiry::of_request(&view.request, bailiwick_client::now());
    fields.extend(loss_field(&caller.cluster, &inquiry, vec![view.request.jurisdiction]).await);
    fields.push(("found", options.out.display().to_string()));

    let next = next_step(found.has_people(), &view.id.to_string()[..8], &options.out);
    fields.push(("next", next));
    caller.output.fields(&fields);
    if has_forms {
        terminal::note(
            "a number that its country has written in two forms has a line for each form",
        );
    }

    let is_shared =
        |searched: &Searched| searched.kind == Category::Ip && searched.people.len() > 1;
    if found.searched.iter().any(is_shared) {
        terminal::note(
            "the search lists every user of an address. `bailiwick order enter` compares their logins with the order's \
             port and time",
        );
    }

    if result.has_more {
        terminal::note(
            "more people may have used it: the vaults could not list all its records of one session",
        );
    }

    if !result.is_whole {
        terminal::note(
            "more people may have used it: some sessions could not be searched. Run it again when more members have \
             released, with another file for --out",
        );
        return Ok(());
    }

    recipient
        .acknowledge_search(&result)
        .await
        .or_fail("could not acknowledge what was found")
}

/// Says what intake does with the result. The recipient does not have the order, so only
/// `order enter` can tell whether its period, port and time leave several people to choose from.
fn next_step(has_people: bool, search: &str, file: &Path) -> String {
    let file = file.display();
    let enter =
        format!("bailiwick order enter ORDER --found {file} --recipient CARD --findings FINDINGS");
    if has_people {
        format!("intake enters the order: {enter}")
    } else {
        format!(
            "if the order also names accounts, intake enters it: {enter}; otherwise intake tells the authority: \
             bailiwick request letter {search} --order ORDER --found {file} --code data_not_held"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_advice_leaves_the_choice_of_a_person_to_order_enter() {
        for has_people in [true, false] {
            let advice = next_step(has_people, "0a1b2c3d", Path::new("found.json"));
            assert!(advice.contains("order enter ORDER --found found.json"));
            assert!(!advice.contains("--person"), "{advice}");
            assert_eq!(advice.contains("data_not_held"), !has_people);
        }
    }
}
