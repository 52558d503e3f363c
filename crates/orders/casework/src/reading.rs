//! Waits for the approvers to read the order of a request without records.
//!
//! Such a request stays open until its order has passed the checks. Before command version 20 it
//! ended at its entry, and has no roster. An early "no data" letter about it would differ from the
//! refusal that the same order gets if there are records, and so show whether there are any.

use std::time::Duration;

use bailiwick_answer::reply::{common_refusal, is_unsearchable, refusal_by_rule};
use bailiwick_client::intake::read_request;
use bailiwick_client::{Cluster, now};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::RuleId;
use bailiwick_types::{RequestState, Role, Timestamp};
use futures::future::BoxFuture;

/// The reason why a "no data" letter should not be sent yet.
pub const NOT_READ: &str =
    "the approvers have not read the order yet, and a rule may still refuse it";

/// The time within which running approvers assess an order.
const READING_TIME: Duration = Duration::from_mins(1);
/// The pause between two looks at a request.
const PAUSE: Duration = Duration::from_millis(250);
/// The number of pauses for which a caller waits at most, counted from the request's entry. They
/// make 20 seconds.
const PAUSES: u32 = 80;

/// Returns whether a request ended at its entry, and a committee has yet to say whether a rule
/// refuses its order. The wait ends when the request would have lapsed.
pub(crate) fn awaits_reading(view: &RequestView, now: Timestamp) -> bool {
    let Some(case) = &view.case else {
        return false;
    };

    // An approver that could not read the order speaks for its committee only after the others have
    // had their time.
    let counts = |said: &Assessment| {
        !matches!(
            said.disposition,
            AssessedDisposition::Refuse {
                rule: AssessedDisposition::NO_RULE,
                ..
            }
        ) || said.at.plus(READING_TIME) <= now
    };
    let has_read = |role: Role| {
        case.assessments
            .iter()
            .any(|said| said.role == role && counts(said))
    };

    has_ended_at_entry(view)
        && view.request.purpose != Purpose::Search
        && now < view.request.not_after
        && refusal_by_rule(view).is_none()
        && common_refusal(view).is_none()
        && !Role::ALL.into_iter().all(has_read)
}

fn has_ended_at_entry(view: &RequestView) -> bool {
    view.state == RequestState::NoData && view.rosters.is_empty()
}

/// Returns whether a slower approver has called the rights panel, after the others had ended the
/// request.
fn has_missed_panel(view: &RequestView) -> bool {
    let calls_panel =
        |said: &Assessment| matches!(said.disposition, AssessedDisposition::Escalate { .. });
    (view.state == RequestState::NoData || is_unsearchable(view))
        && view.case.iter().any(|case| {
            let is_passed_on = !case.panel.is_empty() && !case.has_panel();
            !is_passed_on && case.assessments.iter().any(calls_panel)
        })
}

/// Returns whether a request has ended without the rights panel that an approver demands, or ended
/// at its entry although its order would have needed more than a transcription and a call-back.
pub fn has_skipped_checks(view: &RequestView) -> bool {
    if !view.rosters.is_empty() {
        return has_missed_panel(view);
    }

    let by_call_back = [RuleId::R02, RuleId::R21].map(|rule| rule as u8);
    let is_obstacle = |said: &Assessment| match said.disposition {
        AssessedDisposition::Incomplete { rule } => !by_call_back.contains(&rule),
        AssessedDisposition::Escalate { .. } | AssessedDisposition::HoldForAuthority => true,
        AssessedDisposition::Review | AssessedDisposition::Refuse { .. } => false,
    };

    has_ended_at_entry(view)
        && refusal_by_rule(view).is_none()
        && view
            .case
            .iter()
            .flat_map(|case| &case.assessments)
            .any(is_obstacle)
}

/// Gives the approvers a moment to check a drill or a user's own request without records, so that it
/// is `no-data` by the time its entry returns. An authority's order goes to the reviewers, and does
/// not wait.
pub fn wait_for_checks(cluster: &Cluster, view: RequestView) -> BoxFuture<'_, RequestView> {
    let is_checked_now = |view: &RequestView| {
        view.state == RequestState::Triage
            && view.selection.count == 0
            && view.case.iter().any(|case| !case.ticket.is_of_authority())
    };
    Box::pin(wait_while(cluster, view, is_checked_now))
}

/// Works like [`wait_for_checks`], and also waits for a request that has ended at its entry.
/// Returns its latest view, and whether the approvers have yet to read it.
pub fn wait_for_reading(
    cluster: &Cluster,
    view: RequestView,
) -> BoxFuture<'_, (RequestView, bool)> {
    Box::pin(async move {
        let view = wait_for_checks(cluster, view).await;
        if !awaits_reading(&view, now()) {
            return (view, false);
        }
        let view = wait_while(cluster, view, |view| awaits_reading(view, now())).await;
        let is_unread = awaits_reading(&view, now());
        (view, is_unread)
    })
}

async fn wait_while(
    cluster: &Cluster,
    mut view: RequestView,
    waits: fn(&RequestView) -> bool,
) -> RequestView {
    for _ in 0..PAUSES {
        if !waits(&view) || view.logged_at.plus(PAUSE * PAUSES) <= now() {
            break;
        }
        tokio::time::sleep(PAUSE).await;
        match read_request(cluster, view.request.jurisdiction, view.id).await {
            Ok(latest) => view = latest,
            Err(_) => break,
        }
    }
    view
}
