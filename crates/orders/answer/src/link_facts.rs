//! The facts about how an order's numbers and addresses led to accounts. [`crate::links`] words
//! them.

use std::collections::BTreeMap;

use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

/// How the numbers and addresses of an order led to the accounts in an answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Links {
    /// The records with which intake proved the links to the approvers.
    pub records: Vec<LinkingRecord>,
    /// The counts for each number or address that did not lead to just one account.
    pub fits: BTreeMap<String, FitCounts>,
    /// The ends that would have ruled out an account, had they been stored before the order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ignored_ends: Vec<IgnoredEnd>,
}

impl Links {
    /// Returns whether there are neither records nor counts.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty() && self.fits.is_empty()
    }

    /// Marks the records that a thief may have sent, and returns whether any is newly marked.
    pub fn mark_thefts(&mut self, thefts: &[DeclaredTheft]) -> bool {
        let mut has_changed = false;
        for record in self.records.iter_mut().filter(|record| !record.is_suspect) {
            record.is_suspect = record.origin.is_suspect(thefts);
            has_changed |= record.is_suspect;
        }
        has_changed
    }
}

/// A report that an account no longer had an order's number when the period began, which was stored
/// after the order was issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IgnoredEnd {
    /// The number.
    pub target: String,
    /// The account, exactly as its records name it.
    pub account: String,
    /// When the report was stored.
    pub stored_at: Timestamp,
    /// The order's date.
    pub issued_at: Timestamp,
}

/// A record that links a phone number or an IP address to an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkingRecord {
    /// The number or address.
    pub target: String,
    /// The account, exactly as its records name it.
    pub account: String,
    /// When and by which edge the record was stored.
    pub origin: RecordOrigin,
    /// Whether a thief may have sent it.
    pub is_suspect: bool,
}

/// How many accounts fit a phone number or an IP address. A count that does not apply is 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FitCounts {
    /// The accounts that fit, if the order singles none out and the clerk chose.
    pub chosen_among: u32,
    /// The accounts that had the number one after another.
    pub successive_holders: u32,
    /// The accounts that fit only by records that were stored after the order, or may be forged.
    pub rivals: u32,
    /// Whether there are such records whose accounts cannot be told from those of another
    /// jurisdiction.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_uncounted_rivals: bool,
    /// Whether the clerk chose among the accounts of several jurisdictions. They cannot be counted,
    /// because one account has another pseudonym in each.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
    /// Whether the search in another jurisdiction has given no complete result.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_missing_search: bool,
}
