//! Tells the approvers when an order arrived, so that they count its deadlines from then.

use bailiwick_envelope::Canonical;
use bailiwick_policy::IntakeFindings;
use bailiwick_types::Timestamp;

use crate::entry::Entered;

/// Adds the time of arrival to the order's encrypted findings, which changes the request's id.
pub fn add_arrival(mut entered: Entered, arrived_at: Option<Timestamp>) -> Entered {
    if arrived_at.is_some()
        && let Some(case) = &mut entered.document.case
        && let Ok(mut findings) = IntakeFindings::from_bytes(&case.findings)
    {
        findings.arrived_at = arrived_at;
        case.findings = findings.to_bytes();
        entered.request.documents = entered.document.digest();
    }
    entered
}
