//! Looks up which jurisdictions have records of an order's accounts. Clerks do this before entering
//! a request, so that an authority is not told that there are no records while another jurisdiction
//! has some.
//!
//! A lookup opens no record, and works only by whole days. Only the request itself finds out
//! whether there are records in the exact hours of the order. Each jurisdiction logs the case once
//! for all accounts, because the log's growth would otherwise reveal how many accounts an order
//! names.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::Jurisdiction;
use futures::future::{BoxFuture, join_all};

use crate::cluster::{CallFailure, Cluster};
use crate::lookups::accounts_with_records_under;

/// How long to wait for each jurisdiction's answer.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);

/// The accounts to look up, with the scope and case of the lookup.
#[derive(Clone, Copy)]
pub struct AskedAccounts<'a> {
    /// The accounts.
    pub accounts: &'a [String],
    /// The kinds of record and the time window to look for. The subject in this value is ignored.
    pub line: &'a ScopeLine,
    /// The case reference. The audit log records only [its hash](crate::case_hash).
    pub case: &'a str,
}

/// The jurisdictions in which accounts have records on the requested days. Accounts are identified
/// by their index in the lookup's list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holdings {
    /// For each jurisdiction that answered, the accounts that have records there. The set may be
    /// empty.
    pub looked: BTreeMap<Jurisdiction, BTreeSet<usize>>,
    /// The jurisdictions that could not be checked, each with the reason.
    pub unknown: BTreeMap<Jurisdiction, String>,
}

impl Holdings {
    /// Returns the jurisdictions that have records of at least one account.
    pub fn found(&self) -> Vec<Jurisdiction> {
        self.jurisdictions_where(|accounts| !accounts.is_empty())
    }

    /// Returns the jurisdictions that were checked and have no records.
    pub fn empty(&self) -> Vec<Jurisdiction> {
        self.jurisdictions_where(BTreeSet::is_empty)
    }

    /// Marks a jurisdiction as having no records. Use it after a request found none there, because
    /// a request matches by minute and is more precise than a lookup by day.
    #[must_use]
    pub fn without(mut self, jurisdiction: Jurisdiction) -> Self {
        if let Some(accounts) = self.looked.get_mut(&jurisdiction) {
            accounts.clear();
        }
        self
    }

    fn jurisdictions_where(&self, wanted: impl Fn(&BTreeSet<usize>) -> bool) -> Vec<Jurisdiction> {
        self.looked
            .iter()
            .filter(|(_, accounts)| wanted(accounts))
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect()
    }

    /// Returns whether any jurisdiction has records of the account with this index.
    pub fn has_records(&self, account: usize) -> bool {
        self.looked
            .values()
            .any(|accounts| accounts.contains(&account))
    }
}

/// Looks up the accounts in every jurisdiction of the cluster for which `keys` has the pseudonym
/// key. A UUID counts as having records if it has some in either letter case.
///
/// # Errors
/// Returns [`CallFailure`] if the list of jurisdictions cannot be read.
pub fn look_for_records<'a>(
    cluster: &'a Cluster,
    keys: &'a BTreeMap<Jurisdiction, &'a PseudonymKey>,
    asked: AskedAccounts<'a>,
) -> BoxFuture<'a, Result<Holdings, CallFailure>> {
    Box::pin(async move {
        let jurisdictions = cluster.describe().await?.jurisdictions();
        let looks = jurisdictions.into_iter().map(|jurisdiction| async move {
            let found = match keys.get(&jurisdiction) {
                Some(key) => look_up_in_jurisdiction(cluster, jurisdiction, key, asked).await,
                None => Err("this profile does not have its pseudonym key".to_owned()),
            };
            (jurisdiction, found)
        });

        let mut holdings = Holdings::default();
        for (jurisdiction, found) in join_all(looks).await {
            match found {
                Ok(accounts) => {
                    holdings.looked.insert(jurisdiction, accounts);
                }
                Err(why) => {
                    holdings.unknown.insert(jurisdiction, why);
                }
            }
        }

        Ok(holdings)
    })
}

async fn look_up_in_jurisdiction(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    key: &PseudonymKey,
    asked: AskedAccounts<'_>,
) -> Result<BTreeSet<usize>, String> {
    let mut owners = Vec::new();
    let mut lines = Vec::new();
    for (index, account) in asked.accounts.iter().enumerate() {
        for spelling in std::iter::once(account.clone()).chain(other_cases(account)) {
            owners.push(index);
            lines.push(ScopeLine {
                subject: named_pseudonym(key, &spelling),
                ..asked.line.clone()
            });
        }
    }

    let looked = accounts_with_records_under(cluster, (jurisdiction, key), &lines, asked.case);
    match tokio::time::timeout(LOOKUP_TIMEOUT, looked).await {
        Ok(Ok(with_records)) => Ok(with_records
            .into_iter()
            .filter_map(|line| owners.get(line).copied())
            .collect()),
        Ok(Err(CallFailure::Refused(refusal))) => Err(refusal.to_string()),
        Ok(Err(failure)) => Err(failure.to_string()),
        Err(_) => Err("it did not answer".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jurisdiction_without_records_is_told_from_one_that_is_unknown() {
        let [de, fr, us]: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|jurisdiction| jurisdiction.parse().expect("a state"));
        let holdings = Holdings {
            looked: [(de, [1].into()), (fr, BTreeSet::new())].into(),
            unknown: [(us, "no answer".to_owned())].into(),
        };
        assert_eq!((holdings.found(), holdings.empty()), (vec![de], vec![fr]));
        assert!(holdings.has_records(1) && !holdings.has_records(0));
        let holdings = holdings.without(de).without(us);
        assert_eq!((holdings.found(), holdings.empty()), (vec![], vec![de, fr]));
        assert!(holdings.unknown.contains_key(&us));
    }
}
