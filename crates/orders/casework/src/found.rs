//! The file of search results. The recipient of a search gives it to intake, which uses it to enter
//! a request about the subjects found, on the command line or through the intake desk.
//!
//! ```text
//! {"format": "bailiwick-found-1", "request": the search, "jurisdiction": "DE", "searched": [{"identifier": its pseudonym,
//!   "kind": "phone", "people": [{"subject": pseudonym, "records": 1, "first": .., "last": .., "proofs": [hexadecimal]}]}]}
//! ```
//! For an IP address, each person has `logins` with their ports and seconds instead of `proofs`.
//! The file identifies subjects only by pseudonym. It is not signed, because each approver checks
//! the proofs by itself.

mod choice;
mod comparison;
mod counts;
mod error;
mod first_minute;
mod holders;
mod logins;
mod matching;
mod person;
mod storage;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::numbers::StoredEnd;
use bailiwick_client::search::SearchResult;
use bailiwick_policy::Policy;
use bailiwick_types::{Category, Jurisdiction, RequestId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

pub use choice::choice_for;
pub use comparison::{Comparison, compare};
pub use counts::{
    AccountCount, AccountCounts, LateEnd, SearchTotals, accounts_of, check_somebody_is_meant,
    count_accounts, count_fits,
};
pub use error::FoundError;
use logins::Login;
use person::people;
use storage::Storage;

/// The identifier of the file format that this version writes and reads.
const FORMAT: &str = "bailiwick-found-1";

/// The results of a search in one jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FoundFile {
    format: String,
    /// The id of the search request.
    pub request: RequestId,
    /// The jurisdiction that was searched.
    pub jurisdiction: Jurisdiction,
    /// The results for each phone number and IP address.
    pub searched: Vec<Searched>,
    /// The session headers with which the proofs of logins begin, in hexadecimal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    sessions: Vec<String>,
    /// Whether the search may have missed some of the records that it covers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    incomplete: bool,
    /// For how many people the policy lets one number stand. See [`Self::under`].
    #[serde(skip)]
    most_people: u32,
    /// The people whom other jurisdictions' searches found for each number and address. See
    /// [`compare`].
    #[serde(skip)]
    elsewhere: BTreeMap<String, Vec<FoundPerson>>,
}

/// The search results for one phone number or IP address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Searched {
    /// The pseudonym of the number or address, as it appears in the search's scope.
    pub identifier: SubjectPseudonym,
    /// Whether the identifier is a phone number or an IP address.
    pub kind: Category,
    /// The subjects whose records contain the number or address.
    pub people: Vec<FoundPerson>,
    /// The number or address as the order has it, if the user is asked to choose among the people.
    #[serde(skip)]
    pub target: Option<String>,
    /// The subjects who used the address in an order's window, whether or not the order means them.
    #[serde(skip)]
    users: BTreeSet<SubjectPseudonym>,
    /// The subjects all of whose logins have other ports than an order names.
    #[serde(skip)]
    other_ports: BTreeSet<SubjectPseudonym>,
    /// The subjects who fit an order only by records that were stored after it or may be forged,
    /// while others fit by earlier ones.
    #[serde(skip)]
    pub rivals: Vec<FoundPerson>,
    /// Whether an order means all of `people`, if there are several.
    #[serde(skip)]
    is_settled: bool,
    /// Whether an order's best fit is too weak to single out even one subject.
    #[serde(skip)]
    is_contested: bool,
    /// The subjects who fit an order only weakly, if the search may have missed a better fit. No
    /// request can be about them, but a hold keeps their records.
    #[serde(skip)]
    barred: BTreeSet<SubjectPseudonym>,
    /// Whether several people had the number one after another in an order's period.
    #[serde(skip)]
    is_successive: bool,
    /// How the people compare with those of other jurisdictions.
    #[serde(skip)]
    pub comparison: Comparison,
}

/// A subject that a search found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FoundPerson {
    /// The person's pseudonym.
    pub subject: SubjectPseudonym,
    /// The number of the pseudonym key, if `subject` is under a later key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key: Option<u16>,
    /// The pseudonyms in the person's proofs that have been replaced with the first one.
    #[serde(skip)]
    aliases: Vec<SubjectPseudonym>,
    /// Whether the person has the number only by records that are later than an order, or suspect.
    #[serde(skip)]
    is_doubtful: bool,
    /// The end of the person's number before an order's window, if it was stored after that order.
    #[serde(skip)]
    pub late_end: Option<StoredEnd>,
    /// How many records of the person have the number or address.
    pub records: usize,
    /// The minute of the earliest matching record.
    pub first: String,
    /// The minute of the latest matching record.
    pub last: String,
    /// Each time that the person confirmed the number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    confirmations: Vec<Confirmation>,
    /// The first matching record of each key period and those that were stored last, with the proof
    /// that they belong to this subject. A proof also shows when its record was stored.
    proofs: Vec<String>,
    /// The matching logins from an IP address, in the order of their minutes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    logins: Vec<Login>,
}

/// One occasion on which an account confirmed a phone number. Times are in minutes since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Confirmation {
    at: u32,
    /// When this confirmation stopped applying, because the account confirmed a number again or
    /// gave this one up. The vaults round it up to a minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<u32>,
    /// The reports that have led to `until`, each with the time at which it was stored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ends: Vec<StoredEnd>,
    #[serde(default, skip_serializing_if = "Storage::is_unknown")]
    stored: Storage,
}

impl FoundFile {
    /// Builds the results file from the result of a search. The search's recipient calls this.
    pub fn new(result: &SearchResult) -> Self {
        let request = &result.view.request;
        let mut searched = Vec::new();
        let mut sessions = Vec::new();
        for line in &request.scope {
            for kind in &line.categories {
                let records = result
                    .findings
                    .iter()
                    .filter(|finding| finding.identifier == line.subject)
                    .map(|finding| &finding.record)
                    .filter(|record| record.label.category == *kind);
                let people = people(records, &mut sessions);
                searched.push(Searched::new(line.subject, *kind, people));
            }
        }

        Self {
            format: FORMAT.to_owned(),
            request: result.view.id,
            jurisdiction: request.jurisdiction,
            searched,
            sessions,
            incomplete: result.has_more || !result.is_whole,
            most_people: 0,
            elsewhere: BTreeMap::new(),
        }
    }

    /// Lets an order mean as many successive holders of a number as the jurisdiction's policy
    /// allows. Without this, the user must choose among them.
    #[must_use]
    pub fn under(mut self, policy: Option<&Policy>) -> Self {
        let search = policy.and_then(Policy::search);
        self.most_people = search.map_or(0, |search| search.max_people);
        self
    }

    /// Returns whether the search read every matching record of the sessions that it covers.
    pub fn is_whole(&self) -> bool {
        !self.incomplete
    }

    /// Parses the text of a results file.
    ///
    /// # Errors
    /// Returns [`FoundError::Damaged`] if the text is malformed, or [`FoundError::Version`] if its
    /// format is unsupported.
    pub fn parse(text: &str) -> Result<Self, FoundError> {
        let file: Self =
            serde_json::from_str(text).map_err(|error| FoundError::Damaged(error.to_string()))?;
        if file.format == FORMAT {
            Ok(file)
        } else {
            Err(FoundError::Version)
        }
    }

    /// Returns whether any number or address matched several subjects, so that the user may have to
    /// choose.
    pub fn has_choice(&self) -> bool {
        self.searched
            .iter()
            .any(|searched| searched.people.len() > 1)
    }

    /// Returns whether the search found any subject.
    pub fn has_people(&self) -> bool {
        self.searched
            .iter()
            .any(|searched| !searched.people.is_empty())
    }
}

impl Searched {
    fn new(identifier: SubjectPseudonym, kind: Category, people: Vec<FoundPerson>) -> Self {
        Self {
            identifier,
            kind,
            people,
            target: None,
            users: BTreeSet::new(),
            other_ports: BTreeSet::new(),
            rivals: Vec::new(),
            is_settled: false,
            is_contested: false,
            barred: BTreeSet::new(),
            is_successive: false,
            comparison: Comparison::default(),
        }
    }

    /// Returns how many accounts had the number or used the address. In a result of
    /// [`FoundFile::people_of`], this includes those whom the order does not mean.
    pub fn accounts_found(&self) -> usize {
        self.users.len().max(self.people.len())
    }

    /// Returns how many accounts [`FoundFile::people_of`] ruled out by their ports.
    pub fn other_ports(&self) -> usize {
        self.other_ports.len()
    }

    /// Returns whether one account may be listed several times, because the people have pseudonyms
    /// under different keys. A result of [`FoundFile::people_of`] lists each account once.
    pub fn mixes_keys(&self) -> bool {
        self.people
            .array_windows()
            .any(|[first, next]| first.key != next.key)
    }

    /// Returns whether the user must choose among the people.
    pub fn needs_choice(&self) -> bool {
        self.is_contested || (self.people.len() > 1 && !self.is_settled)
    }

    /// Returns whether several people had the number one after another in the order's period.
    pub fn is_successive(&self) -> bool {
        self.is_successive
    }
}
