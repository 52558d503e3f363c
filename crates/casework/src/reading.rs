//! Keeps a request without records unanswered until the approvers have read its order.
//!
//! Such a request ends at once, but a rule may still refuse the order. An early "no data" letter would differ from the
//! refusal that the same order gets if there are records, and so show whether there are any.

use std::time::Duration;

use bailiwick_answer::reply::{common_refusal, refusal_by_rule};
use bailiwick_client::intake::read_request;
use bailiwick_client::{Cluster, now};
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestState, Role, Timestamp};
use futures::future::BoxFuture;

use crate::compat::reads_ended_orders;

/// The reason why a "no data" letter should not be sent yet.
pub const NOT_READ: &str =
    "the approvers have not read the order yet, and a rule may still refuse it";

/// The time within which running approvers assess an order.
const READING_TIME: Duration = Duration::from_secs(60);
/// The pause between two looks at a request.
const PAUSE: Duration = Duration::from_millis(250);
/// The number of pauses for which a caller waits at most, counted from the request's entry. They make 20 seconds.
const PAUSES: u32 = 80;

/// Returns whether a request found no records, and a committee has yet to say whether a rule refuses its order. The wait
/// ends when the request would have lapsed.
pub(crate) fn awaits_reading(view: &RequestView, now: Timestamp) -> bool {
    let Some(case) = &view.case else {
        return false;
    };
    // An approver that could not read the order speaks for its committee only after the others have had their time.
    let counts = |said: &Assessment| {
        !matches!(
            said.disposition,
            AssessedDisposition::Refuse { rule: 0, .. }
        ) || said.at.plus(READING_TIME) <= now
    };
    let has_read =
        |role: Role| (case.assessments.iter()).any(|said| said.role == role && counts(said));
    view.state == RequestState::NoData
        && view.request.purpose != Purpose::Search
        && now < view.request.not_after
        && refusal_by_rule(view).is_none()
        && common_refusal(view).is_none()
        && !Role::ALL.into_iter().all(has_read)
}

/// Gives the approvers a moment to read the order of a request that has just ended without records. Returns its latest
/// view, and whether they have yet to read it. It returns at once if the vaults are too old to ask the approvers.
pub fn wait_for_reading(
    cluster: &Cluster,
    mut view: RequestView,
) -> BoxFuture<'_, (RequestView, bool)> {
    Box::pin(async move {
        if !awaits_reading(&view, now()) || !reads_ended_orders(cluster).await {
            return (view, false);
        }
        for _ in 0..PAUSES {
            if !awaits_reading(&view, now()) || view.logged_at.plus(PAUSE * PAUSES) <= now() {
                break;
            }
            tokio::time::sleep(PAUSE).await;
            match read_request(cluster, view.request.jurisdiction, view.id).await {
                Ok(latest) => view = latest,
                Err(_) => break,
            }
        }
        let is_unread = awaits_reading(&view, now());
        (view, is_unread)
    })
}
