//! Finds out whether an account without records has some in lower case. Many messengers accept
//! `Alice` at login and store `alice`. Those may also be two people, so the clerk only gets a hint.

use bailiwick_api::desk::{AskedHoldings, OfficeDetail};
use bailiwick_types::Jurisdiction;

use super::lookup::Lookup;
use crate::visit::Visit;

/// An account without records, whose lower-case form has some.
#[derive(Clone)]
pub(super) struct LowerCaseHint {
    pub(super) account: String,
    pub(super) lower_case: String,
    pub(super) jurisdictions: Vec<Jurisdiction>,
}

/// Looks up the lower-case form of each account in `ask` for which `lookup` has found nothing.
pub(super) async fn hints(
    visit: &Visit,
    office: &OfficeDetail,
    mut ask: AskedHoldings,
    last_address: Option<&str>,
    lookup: &Lookup,
) -> Vec<LowerCaseHint> {
    let named = std::mem::take(&mut ask.accounts);
    let forms: Vec<(&String, String)> = named
        .iter()
        .map(|account| (account, account.to_lowercase()))
        .filter(|(account, lower)| !named.contains(lower) && lookup.has_no_records(account))
        .collect();
    if forms.is_empty() {
        return Vec::new();
    }

    ask.accounts = forms.iter().map(|(_, lower)| lower.clone()).collect();
    let found = Lookup::everywhere(visit, office, &ask, last_address).await;
    forms
        .into_iter()
        .map(|(account, lower_case)| LowerCaseHint {
            account: account.clone(),
            jurisdictions: found.jurisdictions_with_records(&lower_case),
            lower_case,
        })
        .filter(|hint| !hint.jurisdictions.is_empty())
        .collect()
}
