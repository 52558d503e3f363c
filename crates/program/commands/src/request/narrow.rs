//! `bailiwick request narrow`: replaces a request with one that covers less of the same order, or
//! replaces an incomplete request with one for the corrected order.
//!
//! `bailiwick_policy::revision` defines which replacements are allowed. That check runs before the
//! new request is sent.

use bailiwick_casework::submission::Duplicates;
use bailiwick_client::intake::Intake;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::revision::{RevisionError, check_correction, check_narrowing};
use bailiwick_service::failure::OrFail;
use bailiwick_types::RequestState;

use crate::caller::Caller;
use crate::display::show;
use crate::lookup::{locate, read};
use crate::order::found::missing_searches;
use crate::order::submission::submit_request;
use crate::order::{EnterOptions, prepare, prepare_search};

/// Enters a request for a smaller scope of the same order, and makes sure that the earlier request
/// has ended.
pub(super) async fn run(
    caller: &Caller,
    request: &RequestName,
    options: &EnterOptions,
) -> Result<(), Failure> {
    if options.jurisdictions.len() > 1 {
        let why = "a request belongs to one jurisdiction; narrow linked requests one at a time";
        let remedy = "give --jurisdiction once, and run it again for the others";
        return Err(Failure::usage("nothing was entered", why, remedy));
    }

    let jurisdiction = options.jurisdictions.first().copied();
    let (jurisdiction, request) = locate(caller, request, jurisdiction).await?;
    let known = read(&caller.cluster, jurisdiction, request).await?;
    if !known.state.is_open() {
        return Err(Failure::refused(
            "nothing was entered",
            format!("the request is {}", known.state.as_str()),
            "enter the order again with `bailiwick order enter`",
        ));
    }

    let next = known.request.generation.saturating_add(1);
    let mut options = EnterOptions {
        cap: options.cap.or(Some(known.request.cap)),
        generation: options.generation.or(Some(next)),
        ..options.clone()
    };
    let mut entered = match known.request.purpose {
        Purpose::Search => prepare_search(&caller.profile, jurisdiction, &options)?,
        Purpose::Identify | Purpose::History => {
            // The request's jurisdiction is given, so another one's search is no reason to wait.
            options.jurisdictions = vec![jurisdiction];
            let missing = missing_searches(caller, &options).await?;
            prepare(caller, jurisdiction, &options)
                .await?
                .with_missing(&missing)
        }
    };

    if let Err(error) = revise(known.state, &known.request, &mut entered.request) {
        return Err(Failure::refused(
            "nothing was entered",
            error.to_string(),
            "ask for less of the same order; to ask for anything else, use `bailiwick order enter`",
        ));
    }

    let files = &options.attachments;
    let later = submit_request(caller, entered, files, Duplicates::Ignore, None).await?;
    let mut earlier = read(&caller.cluster, jurisdiction, request).await?;
    if earlier.state.is_open() {
        let intake = Intake::new(caller.cluster.clone());
        let reason = "superseded by a later generation";
        let recalled = intake.recall(jurisdiction, request, reason).await;
        let what = format!("{} was entered, but {request} is still open", later.id);
        earlier = recalled.or_fail(what)?;
    }

    show(&later, caller.output);
    if earlier.state.is_end() {
        Ok(())
    } else {
        Err(Failure::refused(
            format!("could not replace {request}"),
            format!("it has become {} in the meantime", earlier.state.as_str()),
            "if its disclosed records must be deleted, run `bailiwick request recall`",
        ))
    }
}

/// Checks that a request may replace an earlier one. A replacement with a smaller scope never
/// expires later than the request that it replaces.
fn revise(
    state: RequestState,
    earlier: &DisclosureRequest,
    later: &mut DisclosureRequest,
) -> Result<(), RevisionError> {
    if state == RequestState::Incomplete {
        return check_correction(earlier, later);
    }
    later.not_after = later.not_after.min(earlier.not_after);
    check_narrowing(earlier, later)
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Minute, SubjectPseudonym, Timestamp};

    use super::*;

    fn request(generation: u32, minutes: u32) -> DisclosureRequest {
        let mut request = view_about(&[SubjectPseudonym([1; 16])]).request;
        request.scope[0].to = Minute(minutes);
        request.not_after = Timestamp::from_seconds(u64::from(generation) * 3600);
        request.generation = generation;
        request
    }

    /// If a request for another case or a wider scope were accepted here, it would not replace the
    /// earlier request, which would keep its approvals.
    #[test]
    fn only_less_of_the_same_order_takes_a_requests_place() {
        let earlier = request(1, 60);
        let replaces = |state, later: &mut DisclosureRequest| revise(state, &earlier, later);
        let reviewed = RequestState::InReview;
        let mut narrower = request(2, 30);
        assert_eq!(replaces(reviewed, &mut narrower), Ok(()));
        assert_eq!(narrower.not_after, earlier.not_after);

        let mut other = request(2, 30);
        other.reference = "case 2".to_owned();
        let differs = Err(RevisionError::Differs("reference"));
        assert_eq!(replaces(reviewed, &mut other), differs);

        let wider = Err(RevisionError::Wider("scope"));
        assert_eq!(replaces(reviewed, &mut request(2, 90)), wider);

        // A correction of an incomplete order may change anything except the fields that identify
        // the order.
        let incomplete = RequestState::Incomplete;
        assert_eq!(replaces(incomplete, &mut request(2, 90)), Ok(()));
        assert_eq!(replaces(incomplete, &mut other), differs);
    }
}
