//! The one letter that answers a whole order, however many requests the order needed.
//!
//! ```text
//! intake      knows every request of the order, but no record       writes the Outline
//! recipient   has the records that each jurisdiction released       adds an Enclosure for each of those requests
//! ```
//! [`outcomes`] decides what the letter says of each target, and [`print()`] lays it out.

mod compat;
mod extent;
mod letter;
mod notes;
mod outcome;
mod single;
mod summary;
#[cfg(test)]
mod tests;
mod words;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::search::SearchGap;
use bailiwick_types::{Category, Jurisdiction, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::cover::{AddressUse, Cover, Period};
use crate::formatting::format_account;
use crate::heading::Heading;
use crate::language::Language;
use crate::last_address::Unasked;
use crate::link_doubts::LinkDoubts;
use crate::order_date::OrderDate;
use crate::readable::ListedFile;
use crate::record::AnswerRecord;
use crate::retention::RetentionLimit;

use compat::OutlineFile;
#[allow(deprecated, reason = "the path stays for earlier callers")]
pub use letter::print;
pub(crate) use letter::print_package;
pub use outcome::{Outcome, outcomes};
pub use words::{refusal_reasons, stopped_reasons};

use crate::texts::order as text;

/// An order, and the state of each of its requests. It has no records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "OutlineFile", into = "OutlineFile")]
pub struct Outline {
    /// The sender, the authority and the file numbers.
    pub heading: Heading,
    /// The language of the letter, in which the reasons for refusals are written.
    pub language: Language,
    /// The law that the order cites.
    pub legal_basis: String,
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The date that the order bears. Without it, letters give the date of `issued_at` in UTC.
    pub order_date: Option<OrderDate>,
    /// The period that the order names, if it names one.
    pub period: Option<Period>,
    /// The accounts, phone numbers and IP addresses that the order names.
    pub targets: Vec<Target>,
    /// The requests, without those that were withdrawn or replaced.
    pub parts: Vec<Part>,
    /// Whether a thief may have hidden records from one of the requests. It is written only if it
    /// is set, so an earlier release refuses only the outlines that it would print wrongly.
    pub may_lack_records: bool,
    /// Whether the letter must say that it leaves out retracted records. It too is written only if
    /// it is set.
    pub has_retractions: bool,
    /// Whether a retraction that was undone late may have deleted records of a result. It too is
    /// written only if it is set.
    pub has_late_undoing: bool,
    /// Whether another jurisdiction that accepts the order has not listed its retractions in time.
    /// It too is written only if it is set.
    pub has_unchecked_retractions: bool,
    /// The times of storage whose data may be lost, as far as they can affect a result. The list
    /// too is written only if it has entries.
    pub losses: Vec<Period>,
    /// The start of the period, if the order asks for everything on record and the policy allows
    /// less.
    pub unsearched_before: Option<Timestamp>,
    /// Whether a jurisdiction that accepts the order is left out on purpose. It is written only if
    /// it is set.
    pub leaves_out_places: bool,
}

/// An account, a phone number or an IP address that an order names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Target {
    /// The target as an answer's records name it.
    pub name: String,
    /// Whether it is a phone number or an IP address. An account has neither kind.
    pub kind: Option<Category>,
    /// The ports that the order names with an IP address.
    pub ports: Vec<u16>,
}

/// One request of an order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Part {
    /// The jurisdiction that decides on it.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// Whether it only finds out who is behind phone numbers and IP addresses.
    pub is_search: bool,
    /// The positions in [`Outline::targets`] of the targets that it covers.
    pub targets: BTreeSet<usize>,
    /// Whether the jurisdiction's requests together ask for fewer kinds of record or a shorter
    /// period than the order.
    pub is_narrowed: bool,
    /// Whether it asks again for some of what an earlier request covered, and no request has asked
    /// again for the rest.
    pub is_narrower_repeat: bool,
    /// Whether a second person has compared its targets with the original.
    pub is_compared: bool,
    /// The limits of retention that can affect its result. The list is written only if it has
    /// entries.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retention: Vec<RetentionLimit>,
    /// When it looked for records. It is set only if the letter can say that it found none. A file
    /// has it in the outline's heading.
    #[serde(skip)]
    pub searched_at: Option<Timestamp>,
    /// The first instant after the cut-off, if it asks for the last address and has selected
    /// nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_address: Option<Timestamp>,
    /// The jurisdictions that could not be asked for that address. It is written only if there are
    /// any.
    #[serde(default, skip_serializing_if = "Unasked::is_empty")]
    pub unasked: Unasked,
    /// Whether only the clerks may know of it, so that the letter leaves it out. It is written only
    /// if it is set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unmentioned: bool,
    /// How far it has come.
    pub status: Status,
}

impl Part {
    /// Returns whether it has ended without a release, because the vaults had no records for it. A
    /// search without a result has [`Self::searched_at`] only in that case.
    pub fn has_no_records(&self) -> bool {
        match &self.status {
            Status::Searched(report) => report.matches.is_empty() && self.searched_at.is_some(),
            status => matches!(status, Status::NoData { .. }),
        }
    }
}

/// How far one request of an order has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// Somebody has yet to decide on it, to open its records or to run its search.
    Open,
    /// It is not carried out, for the reasons in these paragraphs.
    Refused(Vec<String>),
    /// It selected no records of these kinds and this period, so nothing was released.
    NoData {
        /// The kinds of record that it asked for.
        kinds: Vec<Category>,
        /// The period that it asked for.
        period: Period,
    },
    /// Both committees released its records, and the recipient has opened them.
    Opened,
    /// It is a search that has been run, or that had no records to examine.
    Searched(SearchReport),
}

/// The result of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SearchReport {
    /// What it found, by the position of the target.
    pub matches: BTreeMap<usize, Matches>,
    /// Whether it examined all the records that it selected, and selected some.
    pub is_whole: bool,
    /// The stored records that it could not select.
    pub gaps: Vec<SearchGap>,
    /// Whether the clerk has finished entering requests about the people that it found.
    pub is_closed: bool,
    /// What it looked for, by the position of the target. The list is written only if it has
    /// entries.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub scopes: BTreeMap<usize, SearchScope>,
}

/// What a search looked for, if the order gives a time or the search covers less than its period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SearchScope {
    /// The uses of the address for which the order gives a time.
    pub uses: Vec<AddressUse>,
    /// The period in which the address was looked for, if that is less than the order's.
    pub period: Option<Period>,
    /// Whether the search covers all that the order asks about this target, even if its part is
    /// narrowed.
    pub is_complete: bool,
}

/// The numbers of accounts that a search found for one target.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Matches {
    /// The accounts that the order can mean.
    pub accounts: usize,
    /// The accounts that used the address only with other ports than the order names.
    pub other_ports: usize,
    /// Whether several accounts match, and the order does not say which of them it means.
    pub is_ambiguous: bool,
    /// Whether the accounts had the number one after another. It is written only if it is set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_successive: bool,
    /// The accounts that used the address, if none fits the order's time well enough to be named
    /// and other ports are not the whole reason. Otherwise it is 0, and is not written.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub unfitting_users: usize,
    /// How many of the accounts are known to have been looked up for this target, with or without a
    /// result.
    #[serde(default)]
    pub requested: usize,
    /// What weakens the links to those accounts. It is written only if anything does.
    #[serde(default, skip_serializing_if = "LinkDoubts::is_empty")]
    pub doubts: LinkDoubts,
    /// Whether another jurisdiction has a better match than any account here. It is written only if
    /// it is set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_outranked: bool,
    /// Whether accounts in another jurisdiction make the match ambiguous too. It is written only if
    /// it is set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_shared: bool,
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl Matches {
    /// Returns whether the search leads to a request without a choice by the clerk.
    pub fn names_somebody(self) -> bool {
        self.accounts > 0 && !self.is_ambiguous
    }
}

/// The package of one request, as far as the letter prints it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enclosure {
    /// The request.
    pub request: RequestId,
    /// What was looked up.
    pub cover: Cover,
    /// The records, as the package's `records.json` has them.
    pub records: Vec<AnswerRecord>,
    /// The package's files with the records, which its certificate lists.
    pub files: Vec<ListedFile>,
}

/// The id of a part whose request has yet to be entered.
const NO_REQUEST: RequestId = RequestId([0; 32]);

impl Outline {
    /// Adds an open part for a request that has yet to be entered. It stands for every target, so
    /// that the letter does not show which of them have records there.
    pub fn add_missing(&mut self, jurisdiction: Jurisdiction, is_search: bool) {
        self.parts.push(Part {
            jurisdiction,
            request: NO_REQUEST,
            is_search,
            targets: (0..self.targets.len()).collect(),
            is_narrowed: false,
            is_narrower_repeat: false,
            is_compared: false,
            retention: Vec::new(),
            searched_at: None,
            last_address: None,
            unasked: Unasked::default(),
            is_unmentioned: false,
            status: Status::Open,
        });
    }

    /// Returns the outline without the parts that only the clerks may know of.
    pub fn mentioned(&self) -> Self {
        let mut outline = self.clone();
        outline.parts.retain(|part| !part.is_unmentioned);
        outline
    }

    /// Notes where each request that has found no last address could not ask. The cover of opened
    /// records says that itself.
    pub fn add_unasked(&mut self, unasked: impl Fn(&Part) -> Unasked) {
        for part in &mut self.parts {
            if part.last_address.is_some() {
                part.unasked = unasked(part);
            }
        }
    }

    /// Returns the parts whose requests have yet to be entered.
    pub fn missing(&self) -> impl Iterator<Item = &Part> {
        self.parts
            .iter()
            .filter(|part| part.request == NO_REQUEST && part.status == Status::Open)
    }

    /// Returns whether a part is open, or is a search that has found people whom a request has yet
    /// to follow.
    pub fn is_unfinished(&self, part: &Part) -> bool {
        let has_request = |position: &usize| {
            self.parts.iter().any(|other| {
                !other.is_search
                    && !other.is_unmentioned
                    && other.jurisdiction == part.jurisdiction
                    && other.targets.contains(position)
            })
        };

        match &part.status {
            Status::Open => true,
            Status::Searched(report) if !report.is_closed => report
                .matches
                .iter()
                .any(|(position, matches)| matches.names_somebody() && !has_request(position)),
            _ => false,
        }
    }

    /// Returns whether the letter's table accounts for every record of an enclosure.
    pub fn lists(&self, enclosure: &Enclosure) -> bool {
        let is_target = |name: &str| self.targets.iter().any(|target| target.name == name);
        let has_unassigned = outcomes(self, std::slice::from_ref(enclosure))
            .iter()
            .zip(&self.targets)
            .filter(|(_, target)| target.kind.is_some())
            .flat_map(|(said, _)| said)
            .any(|outcome| matches!(outcome, Outcome::Unassigned { .. }));
        enclosure.records.iter().all(|record| {
            is_target(&record.account)
                || record.targets().any(|target| is_target(target.name))
                || (record.found_by.is_none() && has_unassigned)
        })
    }

    /// Returns the parts whose records have been opened. Only those can be enclosed.
    pub fn opened(&self) -> impl Iterator<Item = &Part> {
        self.parts
            .iter()
            .filter(|part| part.status == Status::Opened)
    }
}

impl Target {
    /// Names the target together with its ports.
    pub fn label(&self, language: Language) -> String {
        let port = language.of(text::PORT);
        let ports = self.ports.iter().map(|number| format!(", {port} {number}"));
        format_account(&self.name, language) + &ports.collect::<String>()
    }
}
