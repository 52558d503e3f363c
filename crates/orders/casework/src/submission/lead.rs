//! Adapts the findings of an order's lead, so that they depend on other jurisdictions' policies but
//! not on the order's other parts.

use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::Canonical;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::panel::demanding_panel;
use bailiwick_policy::{IntakeFindings, Order, Policy};
use futures::future::BoxFuture;

use crate::entry::Entered;

/// If the request is its order's lead, this demands the rights panel where another accepting
/// jurisdiction would, and keeps a missing search from its approvers. Either changes the request's
/// id.
///
/// # Errors
/// Returns [`CallFailure`] if the vaults do not list their jurisdictions.
pub fn adapt_lead<'a>(
    cluster: &'a Cluster,
    mut entered: Entered,
    policies: Vec<&'a Policy>,
) -> BoxFuture<'a, Result<Entered, CallFailure>> {
    Box::pin(async move {
        let here = entered.request.jurisdiction;
        if let Some(case) = &mut entered.document.case
            && let Ok(mut findings) = IntakeFindings::from_bytes(&case.findings)
            && let Ok(order) = Order::parse(&String::from_utf8_lossy(&case.order))
            && let demanding = demanding_panel(here, &order, &findings, &policies)
            && (findings.has_missing_search || !demanding.is_empty())
        {
            let served = cluster.describe().await?.jurisdictions();
            let is_demanded = demanding
                .iter()
                .any(|jurisdiction| served.contains(jurisdiction));
            let leads = Leads::new(policies, served);
            if [leads.of_order(&order), leads.of_search(&order)].contains(&Some(here)) {
                findings.has_missing_search = false;
                findings.needs_panel_elsewhere |= is_demanded;
                case.findings = findings.to_bytes();
                entered.request.documents = entered.document.digest();
            }
        }

        Ok(entered)
    })
}
