//! Tells the approvers when an order arrived, so that they count its deadlines from then.

use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::Canonical;
use bailiwick_policy::IntakeFindings;
use bailiwick_types::Timestamp;
use futures::future::BoxFuture;

use crate::compat::counts_from_arrival;
use crate::entry::Entered;

/// Adds the time of arrival to the order's encrypted findings, which changes the request's id. It
/// adds nothing while the cluster is being upgraded, because an approver of an earlier release
/// refuses such findings.
///
/// # Errors
/// Returns [`CallFailure`] if the vaults do not say which version is in force.
pub fn add_arrival(
    cluster: &Cluster,
    mut entered: Entered,
    arrived_at: Option<Timestamp>,
) -> BoxFuture<'_, Result<Entered, CallFailure>> {
    Box::pin(async move {
        if arrived_at.is_some()
            && counts_from_arrival(cluster).await?
            && let Some(case) = &mut entered.document.case
            && let Ok(mut findings) = IntakeFindings::from_bytes(&case.findings)
        {
            findings.arrived_at = arrived_at;
            case.findings = findings.to_bytes();
            entered.request.documents = entered.document.digest();
        }
        Ok(entered)
    })
}
