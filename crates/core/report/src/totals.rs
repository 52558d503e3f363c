//! Checks that a quarter's totals of users and records equal the sums over its cases. The numbers
//! for individual cases are not published, so the check needs the full audit log. [`crate::Counts`]
//! compares the numbers of cases.
//!
//! The number of distinct users for a country cannot be verified, because the log names no subject.
//! This module checks only that the cluster's figure is within possible bounds.

use std::collections::BTreeMap;

use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::tally::{CaseClass, CaseEvent};
use bailiwick_envelope::total::{CROWD, Disclosed, QuarterTotal};
use bailiwick_types::Jurisdiction;

/// The reason that a quarter's totals are rejected. The leader at the time is at fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TotalsError {
    /// A row's total of users or records does not match its disclosures, or is published for too
    /// few of them.
    #[error(
        "the quarter's total of a row of {forum} does not match the sum of its {disclosures} \
         disclosures"
    )]
    Class {
        /// The country that asked.
        forum: Jurisdiction,
        /// The number of disclosures in that row.
        disclosures: u32,
    },
    /// A country's number of users is zero, or higher than is possible.
    #[error("the log says {said} users for {forum}, but its disclosures concern at most {most}")]
    Country {
        /// The country.
        forum: Jurisdiction,
        /// The number in the log.
        said: u64,
        /// The sum of the users in all of the country's disclosures.
        most: u64,
    },
}

/// Checks the totals among the leaves of one quarter. A quarter without totals always passes.
///
/// # Errors
/// [`TotalsError`] names the country.
pub fn check_totals<'a>(
    quarter: impl IntoIterator<Item = &'a OpenedLeaf>,
) -> Result<(), TotalsError> {
    let mut classes: BTreeMap<&CaseClass, (u32, Disclosed)> = BTreeMap::new();
    let mut countries: BTreeMap<Jurisdiction, u64> = BTreeMap::new();
    let mut stated_users = BTreeMap::new();
    let mut is_over = false;
    for leaf in quarter {
        match &leaf.content {
            LeafContent::CaseStep(step) if step.counted.events.contains(CaseEvent::Disclosed) => {
                let class = &step.counted.class;
                let (disclosures, sum) = classes.entry(class).or_default();
                *disclosures += 1;
                sum.users += u64::from(step.users);
                sum.records += u64::from(step.records);
                if class.is_of_authority() {
                    *countries.entry(class.forum).or_default() += u64::from(step.users);
                }
            }
            LeafContent::QuarterTotal(total) => match &**total {
                QuarterTotal::Begin { .. } => is_over = true,
                QuarterTotal::Steps { .. } => {}
                QuarterTotal::Class {
                    class, disclosed, ..
                } => {
                    let (disclosures, sum) = classes.get(class).copied().unwrap_or_default();
                    if *disclosed != (disclosures >= CROWD).then_some(sum) {
                        let forum = class.forum;
                        return Err(TotalsError::Class { forum, disclosures });
                    }
                }
                QuarterTotal::Country { forum, users } => {
                    stated_users.insert(*forum, u64::from(*users));
                }
            },
            _ => {}
        }
    }

    if !is_over {
        return Ok(());
    }

    for forum in stated_users.keys().chain(countries.keys()).copied() {
        let most = countries.get(&forum).copied().unwrap_or(0);
        let stated_users = stated_users.get(&forum).copied().unwrap_or(0);
        let is_possible = stated_users == most || (u64::from(CROWD)..most).contains(&stated_users);
        if !is_possible {
            return Err(TotalsError::Country {
                forum,
                said: stated_users,
                most,
            });
        }
    }

    Ok(())
}
