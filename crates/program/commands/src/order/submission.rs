//! Submits a prepared request with the keys of the caller's profile, and prints the warnings.

use std::path::PathBuf;

use bailiwick_casework::custody::own_keys;
use bailiwick_casework::entry::Entered;
use bailiwick_casework::further_parts::{OrderPart, count_once};
use bailiwick_casework::profile::{policies, policies_for, pseudonym_key};
use bailiwick_casework::reading::wait_for_checks;
use bailiwick_casework::submission::{
    Duplicates, NamesakeCheck, Options, SubmissionError, Warning, adapt_lead, submit,
};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::order::OrderScope;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, RejectionCode};

use crate::caller::Caller;

/// Submits an order's request, unless there is one for the same order and `again` is false.
pub(crate) async fn enter_once(
    caller: &Caller,
    entered: Entered,
    files: &[PathBuf],
    again: bool,
) -> Result<RequestView, Failure> {
    let own_keys = own_keys(&caller.profile);
    let case = entered.request.reference.clone();
    let check = NamesakeCheck {
        keys: own_keys.iter().map(|(place, key)| (*place, key)).collect(),
        case: &case,
    };
    let duplicates = Duplicates::from_again(again);
    submit_request(caller, entered, files, duplicates, Some(check)).await
}

/// Submits a request with the files that came with its order. Returns the new request, or the
/// existing one.
pub(crate) async fn submit_request(
    caller: &Caller,
    entered: Entered,
    files: &[PathBuf],
    duplicates: Duplicates,
    namesake_check: Option<NamesakeCheck<'_>>,
) -> Result<RequestView, Failure> {
    let profile = &caller.profile;
    let files = files
        .iter()
        .map(|path| std::fs::read(path).for_file(path))
        .collect::<Result<Vec<_>, _>>()?;

    let forum_policy = entered
        .ticket
        .as_ref()
        .map(|ticket| profile.forum_policy(ticket.forum, entered.request.jurisdiction))
        .transpose()?;

    let own_keys = own_keys(profile);
    let known = policies_for(profile, entered.request.forum);
    let known: Vec<_> = known.iter().collect();
    let options = Options {
        trust: &profile.trust_file()?,
        pseudonyms: &pseudonym_key(profile, entered.request.jurisdiction)?,
        all_pseudonyms: &own_keys.iter().map(|(place, key)| (*place, key)).collect(),
        forum_policy: forum_policy.as_ref(),
        policies: &known,
        files: &files,
        received_at: None,
        entered_in: &[],
        duplicates,
        namesake_check,
    };

    let purpose = entered.request.purpose;
    let ordered = entered.ordered.clone();
    let entered = adapt_lead(&caller.cluster, entered, known.clone())
        .await
        .or_fail("nothing was entered")?;
    let submission = submit(
        &caller.cluster,
        entered.with_reach(&policies(profile)),
        options,
    )
    .await
    .inspect_err(|error| {
        if let SubmissionError::Unfinished { warnings, .. } = error {
            print_warnings(warnings);
        }
    })
    .map_err(|error| failure_of(error, purpose))?;
    print_warnings(&submission.warnings);

    if submission.view.selection.count == 0 {
        for place in &submission.unasked.named {
            note(&format!(
                "could not ask {place} for the last address: add `--unasked {place}` to `bailiwick request letter`, so that the letter says so"
            ));
        }
    }

    if submission.was_entered_before {
        print_entered_before(&submission.view);
    }

    let forum = submission.view.request.forum;
    let part = OrderPart::Request(Box::new(submission.view.clone()));
    count_order_once(caller, &part, ordered.as_ref(), forum).await;

    Ok(wait_for_checks(&caller.cluster, submission.view).await)
}

/// Makes the public report count the order of a new part only once, or warns that it may not.
pub(crate) async fn count_order_once(
    caller: &Caller,
    part: &OrderPart,
    ordered: Option<&OrderScope>,
    forum: Jurisdiction,
) {
    let jurisdictions = own_keys(&caller.profile).into_keys().collect();
    let policies = policies_for(&caller.profile, forum);
    let counted = count_once(
        &caller.cluster,
        part,
        ordered,
        jurisdictions,
        policies.iter().collect(),
    );
    if let Err(unreached) = counted.await {
        note(&unreached.to_string());
    }
}

/// Converts the error, and names the option that raises the limit if too many records match. A
/// search has no such option.
fn failure_of(error: SubmissionError, purpose: Purpose) -> Failure {
    let is_over_cap = matches!(&error, SubmissionError::Submit(failure)
        if failure.rejection_code() == Some(&RejectionCode::RequestOverCap));
    let mut failure = Failure::from(error);
    if is_over_cap && purpose != Purpose::Search {
        failure.remedy = format!(
            "raise --cap, at most to the policy's max_records, or {}",
            failure.remedy
        );
    }
    failure
}

fn print_warnings(warnings: &[Warning]) {
    for warning in warnings {
        note(&match warning {
            Warning::ReplacesIncomplete(earlier) => format!(
                "the request below replaces {}, which lacks intake's findings",
                &earlier.to_string()[..8]
            ),
            other => other.to_string(),
        });
    }
}

fn print_entered_before(view: &RequestView) {
    let by = &view.request.entered_by;
    let at = view.logged_at;
    let what = match view.request.purpose {
        Purpose::Search => "search",
        Purpose::Identify | Purpose::History => "order",
    };
    note(&format!(
        "{by} already entered this {what} at {at}: see the request below. Nothing was entered \
         now; --again enters a second request"
    ));
}

#[cfg(test)]
mod tests {
    use bailiwick_api::Refusal;
    use bailiwick_client::CallFailure;

    use super::*;

    #[test]
    fn too_many_records_lead_to_the_option_that_raises_the_limit() {
        for (purpose, has_option) in [(Purpose::History, true), (Purpose::Search, false)] {
            let error = SubmissionError::Submit(CallFailure::Refused(Refusal::Rejected {
                code: RejectionCode::RequestOverCap,
                message: String::new(),
            }));
            let remedy = failure_of(error, purpose).remedy;
            assert_eq!(remedy.contains("--cap"), has_option, "{remedy}");
        }
    }
}
