//! The facts with which an answer restates its order, so that a court can read it without the order
//! at hand.

use std::net::IpAddr;

use bailiwick_envelope::search::SearchGap;
use bailiwick_types::{Category, Jurisdiction, Timestamp};
use serde::{Deserialize, Serialize};

use crate::last_address::LastAddressSearch;
use crate::link_facts::Links;
use crate::order_date::OrderDate;
use crate::record::{AnswerRecord, FormerHolder};
use crate::retention::RetentionLimit;

/// The details of the order that an answer states in addition to its heading and records. Unknown
/// details are omitted from the answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cover {
    /// The law that the order cites.
    pub legal_basis: Option<String>,
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The date that the order bears. Without it, letters give the date of `issued_at` in UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order_date: Option<OrderDate>,
    /// The period that the order names. The answer may cover less.
    pub ordered: Option<Period>,
    /// Whether the order names no period and asks for the current phone number. Each lookup then
    /// concerns the instant at which its period starts.
    pub is_current: bool,
    /// The search for the last address, if the order asks for it. Each lookup of IP records then
    /// ends at the order's cut-off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_address: Option<LastAddressSearch>,
    /// The jurisdiction whose records were searched.
    pub custody: Option<Jurisdiction>,
    /// When the request's records were selected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub searched_at: Option<Timestamp>,
    /// The accounts, kinds and periods for which records were looked up.
    pub asked: Vec<Lookup>,
    /// The order's IP addresses that led to accounts.
    pub addresses: Vec<AddressSearch>,
    /// How the order's numbers and addresses led to the accounts.
    #[serde(default, skip_serializing_if = "Links::is_empty")]
    pub links: Links,
    /// The accounts, numbers and addresses that the order names and this answer does not cover.
    pub left_out: Vec<String>,
    /// The accounts that a phone number led to, and that the answer does not name for that number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_holders: Vec<FormerHolder>,
    /// The means by which the answer is delivered.
    pub delivery: Option<String>,
    /// Whether a thief may have hidden records from the lookups.
    #[serde(default)]
    pub may_lack_records: bool,
    /// The number of selected records that did not open, and that the answer therefore lacks.
    #[serde(default)]
    pub unreadable_records: usize,
    /// Whether the answer must say that it leaves out retracted records.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_retractions: bool,
    /// Whether a retraction that was undone late may have deleted records of the answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_late_undoing: bool,
    /// The times of storage whose data may be lost, as far as they can affect the answer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<Period>,
    /// The stored records that the search for the order's numbers and addresses could not select.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<SearchGap>,
    /// Whether that search may have missed some of the records that it selected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_search_partial: bool,
    /// The start of the period, if the order asks for everything on record and the policy allows
    /// less.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsearched_before: Option<Timestamp>,
    /// The limits of retention that can have removed records of the period.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retention: Vec<RetentionLimit>,
    /// The state that issued the order, whose courts the certificate of authenticity addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forum: Option<Jurisdiction>,
    /// The provider's own text for that state's certificate, which replaces the built-in one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_text: Option<CertificateText>,
}

impl Cover {
    /// Returns the order's IP addresses that led to `account`.
    pub(crate) fn addresses_of(&self, account: &str) -> impl Iterator<Item = &AddressSearch> {
        self.addresses
            .iter()
            .filter(move |search| search.accounts.iter().any(|linked| linked == account))
    }
}

impl AnswerRecord {
    /// Returns whether a lost report could have changed the start or the end of this phone number.
    pub(crate) fn has_uncertain_period(&self, cover: &Cover) -> bool {
        self.is_phone() && !cover.losses.is_empty()
    }
}

/// The text that one state's courts expect in a certificate of authenticity.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CertificateText {
    /// The title, if it is not the usual one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Numbered statements about the signatory and the provider.
    pub statements: Vec<String>,
    /// Clauses about how the records were made. They cover only the records that were stored
    /// within two hours and are not marked as possibly forged, and are left out if there are none.
    pub prompt_records: Vec<String>,
    /// The paragraphs above the signature, such as an oath.
    pub declaration: Vec<String>,
}

/// An IP address in an order, and the accounts to which a search for it led.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddressSearch {
    /// The address.
    pub address: IpAddr,
    /// The ports and times that the order names with the address, as far as intake entered them.
    pub ordered: Vec<AddressUse>,
    /// How many accounts the search found, if that is known.
    pub accounts_found: Option<usize>,
    /// The accounts among them that the answer covers, exactly as their records name them.
    pub accounts: Vec<String>,
    /// How many of them the answer leaves out because they used other ports than the order names.
    pub other_ports: usize,
    /// The ports and times of those accounts' logins, as far as they had to be opened to compare
    /// them.
    pub other_logins: Vec<AddressUse>,
}

/// A use of an IP address that an order asks about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddressUse {
    /// The source port, if the order names one.
    pub port: Option<u16>,
    /// The time, if the order names one.
    pub at: Option<Timestamp>,
    /// Whether that time has no seconds, and so means the whole minute.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_whole_minute: bool,
}

/// A period of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Period {
    /// The first instant.
    pub from: Timestamp,
    /// The first instant after the period.
    pub to: Timestamp,
}

/// One lookup that an answer reports: an account, a kind of record and a period.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Lookup {
    /// The account, exactly as its records name it.
    pub account: String,
    /// The kind of record.
    pub kind: Category,
    /// The period that was searched.
    pub period: Period,
}
