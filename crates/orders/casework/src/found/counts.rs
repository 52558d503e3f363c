//! Sums up what an order's searches have found, for its request and for the reviewers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_answer::links::FitCounts;
use bailiwick_client::numbers::StoredEnd;
use bailiwick_envelope::found::{FOUND_RECORDS, FoundAccounts};
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::Order;
use bailiwick_policy::findings::TargetFit;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::{FoundError, FoundFile, Searched};

/// What a request states about the results of its order's searches.
pub struct SearchTotals {
    /// See [`count_accounts`].
    pub counts: AccountCounts,
    /// See [`count_fits`].
    pub fits: Vec<TargetFit>,
    /// The ends that have not ruled anybody out, because they came after the order.
    pub late_ends: Vec<LateEnd>,
    /// What other jurisdictions' searches add to the answer's reservations about each target.
    pub elsewhere: BTreeMap<String, FitCounts>,
    /// The targets for which another jurisdiction has a better match.
    pub outranked: Vec<String>,
}

impl SearchTotals {
    /// Sums up these searches for an order.
    pub fn new(searches: &[FoundFile], order: &Order, key: &PseudonymKey) -> Self {
        let mut late_ends = Vec::new();
        let mut elsewhere = BTreeMap::new();
        let mut outranked = Vec::new();
        for target in &order.scope.subjects {
            let mut people = Vec::new();
            for result in searches
                .iter()
                .filter_map(|search| search.meant_by(order, target, key))
            {
                let comparison = result.comparison;
                if comparison.is_outranked {
                    outranked.push(target.clone());
                }
                if comparison.is_shared || comparison.rivals > 0 {
                    let counts = FitCounts {
                        has_uncounted_rivals: comparison.rivals > 0,
                        is_shared: comparison.is_shared,
                        ..FitCounts::default()
                    };
                    elsewhere.insert(target.clone(), counts);
                }

                people.extend(result.people);
            }

            for person in people {
                if let Some(end) = person.late_end {
                    late_ends.push(LateEnd {
                        target: target.clone(),
                        subject: person.subject,
                        end,
                        issued_at: order.issued_at,
                    });
                }
            }
        }

        Self {
            counts: count_accounts(searches, order, key),
            fits: count_fits(searches, order, key),
            late_ends,
            elsewhere,
            outranked,
        }
    }

    /// Works like [`check_somebody_is_meant`].
    ///
    /// # Errors
    /// Also returns [`FoundError::Outranked`] if only people of other jurisdictions are meant.
    pub fn check(&self, found: &FoundAccounts) -> Result<(), FoundError> {
        if found.records.is_empty() && !self.outranked.is_empty() {
            return Err(FoundError::Outranked);
        }
        check_somebody_is_meant(found, &self.counts)
    }
}

/// The end of a holder's number before an order's period, which was stored after the order.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LateEnd {
    /// The number, as the order has it.
    pub target: String,
    /// The holder's first pseudonym.
    pub subject: SubjectPseudonym,
    /// The end, and when it was stored.
    pub end: StoredEnd,
    /// The order's date.
    pub issued_at: Timestamp,
}

/// Collects the proofs for all of an order's subjects into the `FoundAccounts` that the approvers
/// check.
///
/// # Errors
/// Returns [`FoundError::TooMany`] if there are more proofs than one request may have.
pub fn accounts_of(records: Vec<(String, FoundRecord)>) -> Result<FoundAccounts, FoundError> {
    if records.len() <= FOUND_RECORDS {
        Ok(FoundAccounts { records })
    } else {
        Err(FoundError::TooMany(records.len()))
    }
}

/// What the searches found for each IP address of an order.
pub type AccountCounts = BTreeMap<IpAddr, AccountCount>;

/// How many accounts used one IP address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AccountCount {
    /// The accounts that were found, whether or not the request is about them.
    pub found: usize,
    /// Those of them that used only other ports than the order names.
    pub other_ports: usize,
    /// Whether the order means none of them, although some did not use other ports.
    pub is_only_other_times: bool,
    /// Whether the results list every login, so that the proofs enclose all that can have matched.
    pub has_all_logins: bool,
}

impl AccountCount {
    /// Returns whether the address was used, but only with other ports than the order names.
    pub fn is_only_other_ports(&self) -> bool {
        self.found > 0 && self.other_ports == self.found
    }
}

/// Counts the accounts that these searches found for each IP address of an order, whether or not
/// the clerk chooses them. An address that another jurisdiction answers for is left out, or this
/// one's answer would attribute it to nobody.
pub fn count_accounts(searches: &[FoundFile], order: &Order, key: &PseudonymKey) -> AccountCounts {
    let count = |address: IpAddr| {
        let results: Vec<Searched> = searches
            .iter()
            .filter_map(|search| search.meant_by(order, &address.to_string(), key))
            .filter(|result| !result.comparison.is_outranked)
            .collect();
        let users: BTreeSet<_> = results.iter().flat_map(|result| &result.users).collect();

        let has_other_ports = |user: &SubjectPseudonym| {
            results
                .iter()
                .all(|result| result.other_ports.contains(user) || !result.users.contains(user))
        };

        let mut people = results.iter().flat_map(|result| &result.people);
        let other_ports = users.iter().filter(|user| has_other_ports(user)).count();
        let count = AccountCount {
            found: users.len(),
            other_ports,
            is_only_other_times: other_ports < users.len() && people.clone().next().is_none(),
            has_all_logins: searches.iter().all(FoundFile::is_whole)
                && people.all(|person| !person.logins.is_empty()),
        };
        (!results.is_empty()).then_some((address, count))
    };

    order.scope.addresses().filter_map(count).collect()
}

/// Lists the numbers and addresses of an order for which these searches did not find just one
/// fitting account.
pub fn count_fits(searches: &[FoundFile], order: &Order, key: &PseudonymKey) -> Vec<TargetFit> {
    let number = |count: usize, applies: bool| {
        u32::try_from(if applies { count } else { 0 }).unwrap_or(u32::MAX)
    };
    let count = |target: &String| {
        searches
            .iter()
            .filter_map(|search| search.meant_by(order, target, key))
            .map(|result| {
                let fitting = result.people.len();
                let is_chosen = result.needs_choice() && !result.is_successive;
                TargetFit {
                    target: target.clone(),
                    chosen_among: number(fitting, is_chosen),
                    successive_holders: number(fitting, result.is_successive),
                    rivals: number(result.rivals.len(), true),
                }
            })
            .filter(|fit| (fit.chosen_among, fit.successive_holders, fit.rivals) != (0, 0, 0))
            .max_by_key(|fit| (fit.chosen_among, fit.successive_holders, fit.rivals))
    };

    order.scope.subjects.iter().filter_map(count).collect()
}

/// Checks that a request would be about somebody, unless the searches found nobody at all.
///
/// # Errors
/// Returns [`FoundError::OtherTimes`] or [`FoundError::OtherPorts`] if the times and ports have
/// ruled out everybody who was found.
pub fn check_somebody_is_meant(
    found: &FoundAccounts,
    counts: &AccountCounts,
) -> Result<(), FoundError> {
    if !found.records.is_empty() {
        Ok(())
    } else if counts.values().any(|count| count.is_only_other_times) {
        Err(FoundError::OtherTimes)
    } else if counts.values().any(|count| count.other_ports > 0) {
        Err(FoundError::OtherPorts)
    } else {
        Ok(())
    }
}
