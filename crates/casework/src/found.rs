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
mod holders;
mod logins;
mod storage;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_client::numbers::NumberSpans;
use bailiwick_client::search::SearchResult;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::found::{FOUND_RECORDS, FoundAccounts};
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::findings::TargetFit;
use bailiwick_policy::{Order, Policy};
use bailiwick_service::http::Problem;
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{Category, Jurisdiction, Minute, RequestId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

pub use choice::choice_for;
use logins::Login;
use storage::{Storage, has_several_subjects, records_of};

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
    /// Whether several people had the number one after another in an order's period.
    #[serde(skip)]
    is_successive: bool,
}

/// A subject that a search found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FoundPerson {
    /// The person's pseudonym.
    pub subject: SubjectPseudonym,
    /// The number of the pseudonym key, if `subject` is under a successor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key: Option<u16>,
    /// The pseudonyms in the person's proofs that have been replaced with the first one.
    #[serde(skip)]
    aliases: Vec<SubjectPseudonym>,
    /// Whether the person has the number only by records that are later than an order, or suspect.
    #[serde(skip)]
    is_doubtful: bool,
    /// How many records of the person have the number or address.
    pub records: usize,
    /// The minute of the earliest matching record.
    pub first: String,
    /// The minute of the latest matching record.
    pub last: String,
    /// Each time that the person confirmed the number. Only if it was given up, or the search found several people.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    confirmations: Vec<Confirmation>,
    /// The first matching record of each key period, with the proof that it belongs to this
    /// subject. One record per period is enough, because all keys of a period are destroyed
    /// together.
    proofs: Vec<String>,
    /// The matching logins from an IP address, in the order of their minutes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    logins: Vec<Login>,
}

/// One occasion on which an account confirmed a phone number. Times are in minutes since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Confirmation {
    at: u32,
    /// When this confirmation stopped applying, because the account confirmed a number again or
    /// gave this one up. The vaults round it up to a minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<u32>,
    #[serde(default, skip_serializing_if = "Storage::is_unknown")]
    stored: Storage,
}

/// The reason why an order cannot be entered with a file of search results.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FoundError {
    /// The file does not contain search results, or has been altered.
    #[error("{0}")]
    Damaged(String),
    /// The file is in an unsupported format.
    #[error("another version of bailiwick wrote it")]
    Version,
    /// The search was for other numbers and addresses.
    #[error("it is what was found for another order")]
    OtherOrder,
    /// Several subjects had the number or address, and the user has not chosen among them.
    #[error("several people had the same number or address: say who is meant")]
    Choice(Box<Searched>),
    /// The person with these digits can be chosen for each of these targets, and the choice names none.
    #[error("a chosen person fits several numbers or addresses: add @ and the one that you mean")]
    SeveralTargets(String, Vec<String>),
    /// Others used the order's addresses, but nobody with a port that the order names.
    #[error("the logins from the order's address have other ports than the order names")]
    OtherPorts,
    /// Others used the order's addresses, but only long after the times that the order names.
    #[error(
        "nobody fits: the logins from the order's address are later than its time, or have other ports"
    )]
    OtherTimes,
    /// The order matches more subjects than one request may cover.
    #[error("the order means {0} people, and a request can be about {FOUND_RECORDS}")]
    TooMany(usize),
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
/// the clerk chooses them.
pub fn count_accounts(searches: &[FoundFile], order: &Order, key: &PseudonymKey) -> AccountCounts {
    let count = |address: IpAddr| {
        let results: Vec<Searched> = searches
            .iter()
            .filter_map(|search| search.meant_by(order, &address.to_string(), key))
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
/// Returns [`FoundError::OtherTimes`] or [`FoundError::OtherPorts`] if the times and ports have ruled
/// out everybody who was found.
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
        }
    }

    /// Lets an order mean as many successive holders of a number as the jurisdiction's policy allows.
    /// Without this, the user must choose among them.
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

    /// Adds when each person had the number, so that an order finds the holder during its window.
    #[must_use]
    pub fn with_spans(mut self, result: &SearchResult, spans: &NumberSpans) -> Self {
        let is_reused = has_several_subjects(result);
        for searched in self
            .searched
            .iter_mut()
            .filter(|entry| entry.kind == Category::Phone)
        {
            for person in &mut searched.people {
                let confirmations: Vec<Confirmation> =
                    records_of(result, searched.identifier, person.subject)
                        .into_iter()
                        .map(|record| Confirmation {
                            at: record.label.minute.0,
                            until: spans
                                .of(&record.label)
                                .and_then(|span| Some(span.end.minute()?.0)),
                            stored: Storage::default(),
                        })
                        .collect();
                if is_reused
                    || confirmations
                        .iter()
                        .any(|confirmation| confirmation.until.is_some())
                {
                    person.confirmations = confirmations;
                }
            }
        }
        self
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

    /// Returns a proof for each subject behind the order's phone numbers and IP addresses, or
    /// behind only those in `asked`. If an identifier matches several subjects, `chosen` selects
    /// among them by the first digits of their pseudonyms, or as [`choice_for`] writes them.
    ///
    /// # Errors
    /// Returns [`FoundError`], in particular [`FoundError::Choice`] if a choice is needed and was
    /// not made.
    pub fn proofs(
        &self,
        order: &Order,
        asked: Option<&[String]>,
        key: &PseudonymKey,
        chosen: &[String],
    ) -> Result<Vec<(String, FoundRecord)>, FoundError> {
        let asked: Option<Vec<_>> = asked.map(|asked| {
            asked
                .iter()
                .map(|subject| Identifier::parse(subject))
                .collect()
        });
        let is_asked = |subject: &str| {
            let named = Identifier::parse(subject);
            asked.as_ref().is_none_or(|asked| asked.contains(&named))
        };
        let mut results = self.people_of(order, key)?;
        results.retain(|(subject, _)| is_asked(subject));
        let mut proofs = Vec::new();
        for (subject, searched) in &results {
            let searched = Searched {
                target: Some(subject.clone()),
                ..searched.clone()
            };
            for person in searched.choose_people(&choice::of_target(chosen, subject, &results)?)? {
                let records = self.links_of(&person, order)?;
                proofs.extend(records.into_iter().map(|record| (subject.clone(), record)));
            }
        }
        Ok(proofs)
    }

    /// Returns the records that prove the link to a person in a result of [`Self::people_of`].
    pub(crate) fn links_of(
        &self,
        person: &FoundPerson,
        order: &Order,
    ) -> Result<Vec<FoundRecord>, FoundError> {
        if !person.logins.is_empty() {
            return person.login_proofs(&self.sessions);
        }
        let issued_at = Some(order.issued_at).filter(|_| !person.is_doubtful);
        Ok(vec![person.proof(order.scope.minutes().1, issued_at)?])
    }

    /// Returns the subjects who had each of an order's phone numbers and IP addresses during its
    /// window and fit it best. Identifiers that the search did not cover are skipped.
    ///
    /// # Errors
    /// Returns [`FoundError::OtherOrder`] if the search covered none of them, so that a wrong file
    /// never leads to a "no records" answer.
    pub fn people_of(
        &self,
        order: &Order,
        key: &PseudonymKey,
    ) -> Result<Vec<(String, Searched)>, FoundError> {
        let mut listed = self.searched.iter().flat_map(|searched| &searched.people);
        if listed.any(|person| person.key > Some(key.count())) {
            let reason = "it needs a newer pseudonym key: give this machine the newest bundle";
            return Err(FoundError::Damaged(reason.to_owned()));
        }
        let people: Vec<(String, Searched)> = order
            .scope
            .subjects
            .iter()
            .filter_map(|subject| Some((subject.clone(), self.meant_by(order, subject, key)?)))
            .collect();
        if people.is_empty() {
            Err(FoundError::OtherOrder)
        } else {
            Ok(people)
        }
    }

    /// Returns the subjects whom an order can mean by one of its numbers or addresses.
    fn meant_by(&self, order: &Order, subject: &str, key: &PseudonymKey) -> Option<Searched> {
        let searched = self.searched_for(subject, key)?;
        let Ok(address) = subject.parse() else {
            return Some(searched.match_holders(order, self.most_people));
        };
        let window = order.scope.minutes();
        let mut searched = searched.within_window(window.0, window.1);
        searched
            .people
            .retain_mut(|person| person.keep_logins_within(window));
        searched.match_logins(order, address);
        Some(searched)
    }

    /// Reduces the file to the minimum needed to enter `order`: the subjects who had an identifier
    /// before the order's window ended, with one or two proofs each.
    #[must_use]
    pub fn brief(mut self, order: &Order) -> Self {
        let (_, end) = order.scope.minutes();
        let connections = order.scope.connections.iter();
        let ports: BTreeSet<u16> = connections
            .filter_map(|connection| connection.port)
            .collect();
        for searched in &mut self.searched {
            // Keep subjects who had the number before the order's window. Some numbers can be
            // written in two forms, and such a subject may have taken the number over from an
            // account that had it in the other form.
            *searched = searched.within_window(Minute(0), end);
            searched
                .people
                .retain_mut(|person| person.keep_logins_within(order.scope.minutes()));
            for person in &mut searched.people {
                person.drop_needless_proofs(&ports);
                // Keep damaged proofs unchanged. They are reported when the order is entered.
                if let (Ok(earlier), Ok(last)) = (
                    person.proof(end, Some(order.issued_at)),
                    person.proof(end, None),
                ) {
                    person.proofs = [earlier, last]
                        .map(|proof| hex::encode(proof.to_bytes()))
                        .into();
                    person.proofs.dedup();
                }
            }
        }
        self
    }

    /// Maps each subject that was found to the order's phone numbers and IP addresses that led to
    /// it.
    pub fn found_by(
        &self,
        subjects: &[String],
        key: &PseudonymKey,
    ) -> BTreeMap<SubjectPseudonym, String> {
        let mut found = BTreeMap::new();
        for subject in subjects {
            for person in self
                .searched_for(subject, key)
                .into_iter()
                .flat_map(|searched| searched.people)
            {
                found
                    .entry(person.subject)
                    .and_modify(|known: &mut String| known.push_str(&format!(", {subject}")))
                    .or_insert_with(|| subject.clone());
            }
        }
        found
    }

    /// Returns the results for one identifier of an order, or `None` if it is an account or was not
    /// searched for. The results for all forms of a phone number are merged into one list, which
    /// has each person once, by their first pseudonym.
    fn searched_for(&self, subject: &str, key: &PseudonymKey) -> Option<Searched> {
        let mut forms = Identifier::parse(subject)?.forms().filter_map(|form| {
            let identifier = form.pseudonym(key);
            self.searched
                .iter()
                .find(|searched| searched.identifier == identifier)
        });
        let first = forms.next()?;
        let mut searched = Searched::new(first.identifier, first.kind, Vec::new());
        let mut positions = BTreeMap::<SubjectPseudonym, usize>::new();
        for person in std::iter::once(first)
            .chain(forms)
            .flat_map(|form| &form.people)
        {
            let person = person.by_first_pseudonym(key);
            let next = searched.people.len();
            let position = *positions.entry(person.subject).or_insert(next);
            match searched.people.get_mut(position) {
                Some(known) => known.add(&person),
                None => searched.people.push(person),
            }
        }
        Some(searched)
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
            is_successive: false,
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
        (self.people.windows(2)).any(|pair| pair[0].key != pair[1].key)
    }

    /// Returns whether the user must choose among the people.
    pub fn needs_choice(&self) -> bool {
        self.is_contested || (self.people.len() > 1 && !self.is_settled)
    }

    /// Returns whether several people had the number one after another in the order's period.
    pub fn is_successive(&self) -> bool {
        self.is_successive
    }

    /// Keeps only the subjects who had the number during a window. A subject has a number until
    /// they give it up or another account confirms it. A confirmation in the window's first minute
    /// may follow its first second, so the previous holder counts too. The search for an address has already been limited
    /// to the window.
    fn within_window(&self, Minute(start): Minute, Minute(end): Minute) -> Self {
        let last_before = self
            .people
            .iter()
            .flat_map(FoundPerson::confirmations)
            .map(|confirmation| confirmation.at)
            .filter(|at| *at < start)
            .max();
        let counts = |confirmation: &Confirmation| {
            let is_carried = Some(confirmation.at) == last_before
                && confirmation.until.is_none_or(|until| start < until);
            confirmation.at < end
                && (self.kind == Category::Ip || start <= confirmation.at || is_carried)
        };
        let mut during = self.clone();
        during
            .people
            .retain(|person| person.confirmations().iter().any(counts));
        during
    }
}

impl FoundPerson {
    fn new(
        subject: SubjectPseudonym,
        mut records: Vec<&FoundRecord>,
        sessions: &mut Vec<String>,
    ) -> Option<Self> {
        records.sort_by_key(|record| record.label.minute);
        let first = records.first()?;
        let last = records.last()?;
        let mut periods = BTreeSet::new();
        let is_address = first.label.category == Category::Ip;
        Some(Self {
            subject,
            key: Some(first.label.pseudonym_version).filter(|version| *version > 1),
            aliases: Vec::new(),
            is_doubtful: false,
            records: records.len(),
            first: first.label.minute.to_string(),
            last: last.label.minute.to_string(),
            confirmations: Vec::new(),
            proofs: records
                .iter()
                .filter(|record| !is_address && periods.insert(record.header.body.kid))
                .map(|record| hex::encode(record.to_bytes()))
                .collect(),
            logins: records
                .iter()
                .filter(|_| is_address)
                .map(|record| Login::new(record, sessions))
                .collect(),
        })
    }

    fn by_first_pseudonym(&self, key: &PseudonymKey) -> Self {
        let mut person = self.clone();
        if let Some(first) = self
            .key
            .and_then(|number| key.first_pseudonym(number, self.subject))
        {
            (person.subject, person.key) = (first, None);
            person.aliases.push(self.subject);
        }
        person
    }

    fn pseudonyms(&self) -> impl Iterator<Item = &SubjectPseudonym> {
        std::iter::once(&self.subject).chain(&self.aliases)
    }

    /// Merges in the same subject's search results under another pseudonym key, or for another way of
    /// writing the same phone number.
    fn add(&mut self, other: &Self) {
        self.aliases.extend_from_slice(&other.aliases);
        self.add_logins(other);
        self.confirmations = [self.confirmations(), other.confirmations()].concat();
        self.records += other.records;
        self.first = other.first.as_str().min(&self.first).to_owned();
        self.last = other.last.as_str().max(&self.last).to_owned();
        self.proofs.extend_from_slice(&other.proofs);
    }

    /// Returns the times at which the subject confirmed the phone number. If the search results
    /// list none, uses the times of the first and last matching records.
    fn confirmations(&self) -> Vec<Confirmation> {
        if !self.confirmations.is_empty() {
            return self.confirmations.clone();
        }
        [&self.first, &self.last]
            .into_iter()
            .filter_map(|text| Timestamp::parse_rfc3339(text).ok())
            .map(|at| Confirmation {
                at: at.minute().0,
                until: None,
                stored: Storage::default(),
            })
            .collect()
    }

    /// Returns a record which proves that this subject had the number or address before `end`, the
    /// end of the order's window. Approvers accept no later record.
    ///
    /// If there are several, returns the one stored last, because approvers need its period's keys
    /// to check it and those are destroyed last. Those stored by `issued_at` come first, because a
    /// later one would be a finding for the reviewers.
    fn proof(&self, end: Minute, issued_at: Option<Timestamp>) -> Result<FoundRecord, FoundError> {
        self.proofs
            .iter()
            .map(|proof| self.read(proof))
            .collect::<Result<Vec<FoundRecord>, _>>()
            .map_err(FoundError::Damaged)?
            .into_iter()
            .filter(|record| record.label.minute < end)
            .max_by_key(|record| {
                let is_earlier = issued_at.is_some_and(|at| !record.origin().is_after(at));
                (is_earlier, record.header.body.opened_at)
            })
            .ok_or_else(|| FoundError::Damaged("a proof is missing".to_owned()))
    }

    fn read(&self, proof: &str) -> Result<FoundRecord, String> {
        let bytes = hex::decode(proof).map_err(|error| error.to_string())?;
        let record = FoundRecord::from_bytes(&bytes).map_err(|error| error.to_string())?;
        if self
            .pseudonyms()
            .any(|subject| *subject == record.label.subject)
        {
            Ok(record)
        } else {
            Err("a proof is about another person".to_owned())
        }
    }
}

/// Groups records by subject.
fn people<'a>(
    records: impl Iterator<Item = &'a FoundRecord>,
    sessions: &mut Vec<String>,
) -> Vec<FoundPerson> {
    let mut people: BTreeMap<SubjectPseudonym, Vec<&FoundRecord>> = BTreeMap::new();
    for record in records {
        people.entry(record.label.subject).or_default().push(record);
    }
    people
        .into_iter()
        .filter_map(|(subject, records)| FoundPerson::new(subject, records, sessions))
        .collect()
}

impl From<FoundError> for Problem {
    fn from(error: FoundError) -> Self {
        let (field, code) = match &error {
            // Do not pass on the parser's message, because it may quote a value from the file.
            FoundError::Damaged(_) => {
                let reason = "no file as `bailiwick disclose search` writes it";
                return Self::input("found", "malformed", reason);
            }
            FoundError::Version => ("found", "version"),
            FoundError::OtherOrder => ("found", "other_order"),
            FoundError::OtherPorts => ("found", "other_ports"),
            FoundError::OtherTimes => ("found", "other_times"),
            FoundError::Choice(_) | FoundError::SeveralTargets(..) => ("people", "choice"),
            FoundError::TooMany(_) => ("enter.subjects", "length"),
        };
        Self::input(field, code, &error.to_string())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::block::BatchManifest;
    use bailiwick_envelope::header::{HeaderBody, SessionHeader};
    use bailiwick_envelope::label::Label;
    use bailiwick_envelope::{Signature, SigningKey};
    use bailiwick_types::{Digest, KeyId, Name, RecordId, SessionNonce, ShardId};

    use super::*;
    use crate::entry::tests::ORDER;

    pub(super) fn searched(people: &[u8]) -> Searched {
        let person = |first: &u8| FoundPerson {
            subject: SubjectPseudonym([*first; 16]),
            key: None,
            aliases: Vec::new(),
            is_doubtful: false,
            records: 1,
            first: "2026-12-01T08:00:00Z".to_owned(),
            last: "2026-12-01T08:00:00Z".to_owned(),
            confirmations: Vec::new(),
            proofs: Vec::new(),
            logins: Vec::new(),
        };
        let people = people.iter().map(person).collect();
        Searched::new(SubjectPseudonym([9; 16]), Category::Ip, people)
    }

    fn file(searched: Vec<Searched>) -> FoundFile {
        FoundFile {
            format: FORMAT.to_owned(),
            request: RequestId([1; 32]),
            jurisdiction: "DE".parse().expect("a jurisdiction"),
            searched,
            sessions: Vec::new(),
            incomplete: false,
            most_people: 0,
        }
    }

    #[test]
    fn a_person_who_was_found_under_two_keys_counts_once() {
        let key = PseudonymKey::new(1, [1; 32]).with_successor(&[2; 32], Minute(0));
        let mut order = Order::parse(ORDER).expect("an order");
        order.scope.subjects = vec!["203.0.113.7".to_owned()];
        let (start, _) = order.scope.minutes();
        let first = SubjectPseudonym([1; 16]);
        let records = [1, 2].map(|number| {
            let mut login = record(start.0 + u32::from(number) - 1, 1);
            login.label.category = Category::Ip;
            login.label.pseudonym_version = number;
            login.label.subject = key.pseudonym_under(number, first);
            login
        });
        let address = Identifier::parse("203.0.113.7").expect("an address");
        let mut file = file(Vec::new());
        let people = people(records.iter(), &mut file.sessions);
        file.searched = vec![Searched::new(address.pseudonym(&key), Category::Ip, people)];
        let file = FoundFile::parse(&serde_json::to_string(&file).expect("JSON")).expect("a file");

        let (_, result) = &file.people_of(&order, &key).expect("people")[0];
        assert!(file.searched[0].mixes_keys() && !result.mixes_keys());
        assert_eq!(
            (result.accounts_found(), result.people[0].subject),
            (1, first)
        );
        let proofs = file
            .proofs(&order, None, &key, &[])
            .expect("no choice is needed");
        assert!(proofs.iter().map(|(_, proof)| proof).eq(&records));
        assert!(
            file.people_of(&order, &PseudonymKey::new(1, [1; 32]))
                .is_err()
        );
    }

    /// Returns a phone record that was confirmed in `minute` and stored in key period `period`.
    fn record(minute: u32, period: u8) -> FoundRecord {
        let jurisdiction: Jurisdiction = "DE".parse().expect("a jurisdiction");
        let edge: Name = "edge-1".parse().expect("a name");
        let body = HeaderBody {
            suite: 1,
            kid: KeyId([period; 32]),
            shard: ShardId::home(jurisdiction),
            edge: edge.clone(),
            edge_certificate: Digest::default(),
            nonce: SessionNonce([1; 16]),
            opened_at: Timestamp(u64::from(period)),
            expires_at: Timestamp(u64::from(period) + 1),
            max_block: 1,
            commitments: Vec::new(),
        };
        let header = SessionHeader::sign(body, Vec::new(), &SigningKey::from_bytes(&[1; 32]));
        let label = Label {
            sid: header.id(),
            block: 0,
            index: 0,
            jurisdiction,
            edge,
            record: RecordId([1; 16]),
            pseudonym_version: 1,
            subject: SubjectPseudonym([1; 16]),
            category: Category::Phone,
            minute: Minute(minute),
        };
        let manifest = BatchManifest {
            sid: label.sid,
            block: 0,
            count: 1,
            root: Digest::default(),
            previous: Digest::default(),
            edge_time: Timestamp(1),
        };
        FoundRecord {
            header,
            manifest,
            signature: Signature([1; 64]),
            label,
            alpha: Digest::default(),
            ciphertext: Vec::new(),
            proof: Vec::new(),
            values: Vec::new(),
        }
    }

    /// A review may take weeks, and an approver cannot check a proof once it has destroyed the keys
    /// of the record's period.
    #[test]
    fn the_proof_is_in_time_and_its_keys_last_longest() {
        for (records, end, proof) in [
            // The number was confirmed again before the order's window ended, and once more after
            // it.
            ([(2, 1), (5, 2), (9, 3)], 9, 5),
            // The number was confirmed three times, and the last two confirmations are in the same
            // key period. Only the last is too late for the order's window.
            ([(2, 1), (5, 2), (9, 2)], 9, 5),
            // The earliest confirmation was imported last.
            ([(2, 3), (5, 1), (7, 2)], 9, 2),
        ] {
            let records = records.map(|(minute, period)| record(minute, period));
            let minute = people(records.iter(), &mut Vec::new())[0]
                .proof(Minute(end), None)
                .map(|record| record.label.minute);
            assert_eq!(minute, Ok(Minute(proof)));
        }
    }

    #[test]
    fn a_holder_is_proven_by_a_record_from_before_the_order_if_there_is_one() {
        let mut records = [record(2, 1), record(5, 2)];
        records[1].manifest.edge_time = Timestamp::from_seconds(9);
        let person = &people(records.iter(), &mut Vec::new())[0];
        for (issued_at, proof) in [(8, 0), (9, 1)] {
            let issued_at = Some(Timestamp::from_seconds(issued_at));
            assert_eq!(
                person.proof(Minute(9), issued_at).as_ref(),
                Ok(&records[proof])
            );
        }
    }

    /// The user must choose explicitly, because a request about the wrong subject would disclose
    /// that subject's data.
    #[test]
    fn several_matches_require_an_explicit_choice() {
        let subjects = |searched: &Searched, chosen: &[&str]| {
            let chosen: Vec<String> = chosen.iter().map(|prefix| (*prefix).to_owned()).collect();
            let people = searched.clone().choose_people(&chosen);
            people.map(|people| {
                people
                    .iter()
                    .map(|person| person.subject.0[0])
                    .collect::<Vec<_>>()
            })
        };
        assert_eq!(subjects(&searched(&[]), &[]), Ok(Vec::new()));
        assert_eq!(subjects(&searched(&[1]), &[]), Ok(vec![1]));
        let several = searched(&[1, 2]);
        let nobody = Err(FoundError::Choice(Box::new(several.clone())));
        assert_eq!(subjects(&several, &[]), nobody);
        assert_eq!(subjects(&several, &["02020202"]), Ok(vec![2]));
        assert_eq!(subjects(&several, &["02"]), nobody, "too short to be sure");
    }

    #[test]
    fn every_account_that_used_an_address_is_counted_once() {
        let address = "203.0.113.7";
        let key = PseudonymKey::new(1, [1; 32]);
        let order = Order::parse(&ORDER.replace("account-4711", address)).expect("an order");
        let search = |people: &[u8]| {
            let mut searched = searched(people);
            searched.identifier = Identifier::parse(address)
                .expect("no account")
                .pseudonym(&key);
            for person in &mut searched.people {
                person.first = order.scope.from.to_string();
            }
            file(vec![searched])
        };
        let counts = count_accounts(&[search(&[1, 2]), search(&[2, 3])], &order, &key);
        assert_eq!(
            Vec::from_iter(counts.values().map(|count| count.found)),
            [3]
        );
    }

    /// A request opens the logins between the two proofs, so they must enclose all that matched.
    #[test]
    fn the_proofs_of_an_address_are_its_first_and_last_login() {
        let address = "203.0.113.7";
        let key = PseudonymKey::new(1, [1; 32]);
        let order = Order::parse(&ORDER.replace("account-4711", address)).expect("an order");
        let (Minute(start), _) = order.scope.minutes();
        let logins =
            [(start - 1, 1), (start, 1), (start + 1, 2), (start + 2, 1)].map(|(minute, period)| {
                let mut login = record(minute, period);
                login.label.category = Category::Ip;
                login
            });
        let mut whole = file(Vec::new());
        let identifier = Identifier::parse(address)
            .expect("no account")
            .pseudonym(&key);
        let users = people(logins.iter(), &mut whole.sessions);
        whole
            .searched
            .push(Searched::new(identifier, Category::Ip, users));
        assert_eq!(whole.sessions.len(), 2);
        let ends = [1, 3].map(|index| (address.to_owned(), logins[index].clone()));
        for written in [whole.clone().brief(&order), whole] {
            let read = FoundFile::parse(&serde_json::to_string(&written).expect("JSON"));
            let proofs = read.expect("a file").proofs(&order, None, &key, &[]);
            assert_eq!(proofs, Ok(ends.to_vec()));
        }
    }

    /// A subject who got the number after the order's window must not be matched.
    #[test]
    fn later_holders_of_a_number_are_excluded() {
        let first = Timestamp::parse_rfc3339("2026-12-01T08:00:00Z").expect("an instant");
        let found = |end: Minute| searched(&[1]).within_window(Minute(0), end).people.len();
        assert_eq!(found(first.minute()), 0);
        assert_eq!(found(Minute(first.minute().0 + 1)), 1);
    }

    #[test]
    fn a_reused_number_leads_to_its_holder_during_the_window() {
        let mut number = searched(&[1, 2]);
        number.kind = Category::Phone;
        let confirmed = |at, until| Confirmation {
            at,
            until,
            stored: Storage::default(),
        };
        // The first account's backend never said that it had lost the number.
        number.people[0].confirmations = vec![confirmed(10, None), confirmed(70, None)];
        number.people[1].confirmations = vec![confirmed(30, Some(50))];
        for (window, holders) in [
            ((0, 10), &[][..]),
            ((15, 30), &[1]),
            ((29, 31), &[1, 2]),
            // The number may have changed hands at any second of its minute.
            ((30, 31), &[1, 2]),
            ((31, 32), &[2]),
            ((40, 60), &[2]),
            ((50, 70), &[]),
            ((80, 90), &[1]),
        ] {
            let during = number.within_window(Minute(window.0), Minute(window.1));
            let found: Vec<u8> = during
                .people
                .iter()
                .map(|person| person.subject.0[0])
                .collect();
            assert_eq!(found, holders, "{window:?}");
        }
    }

    /// The clerks' console stores and sends only the reduced search results that `brief` returns,
    /// so they must still prove who had the number.
    #[test]
    fn brief_keeps_one_proof_per_holder_in_time() {
        let number = "+33612345678";
        let key = PseudonymKey::new(1, [1; 32]);
        let order = |number| Order::parse(&ORDER.replace("account-4711", number));
        let [other, order] =
            ["+33612345679", number].map(|subject| order(subject).expect("an order"));
        let (_, Minute(end)) = order.scope.minutes();
        let [first, last, mut late] =
            [(end - 9, 1), (end - 1, 2), (end, 3)].map(|(minute, period)| record(minute, period));
        late.label.subject = SubjectPseudonym([2; 16]);
        let named = Identifier::parse(number).expect("no account");
        let found = file(vec![Searched::new(
            named.pseudonym(&key),
            Category::Phone,
            people([&first, &last, &late].into_iter(), &mut Vec::new()),
        )]);
        let brief = found.clone().brief(&order);
        let [person] = &brief.searched[0].people[..] else {
            panic!("{:?}", brief.searched);
        };
        assert_eq!(person.proofs, [hex::encode(last.to_bytes())]);
        let proven = Ok(vec![(number.to_owned(), last)]);
        for file in [found, brief] {
            assert_eq!(file.proofs(&order, None, &key, &[]), proven);
            let account = ["account-4711".to_owned()];
            let nobody = file.proofs(&order, Some(&account), &key, &[]);
            assert_eq!(nobody, Ok(Vec::new()), "only the account is asked about");
            let mistaken = file.proofs(&other, None, &key, &[]);
            assert_eq!(mistaken, Err(FoundError::OtherOrder));
        }
    }

    /// A phone number can be written in two forms. A second account took the number over in the
    /// other form, and gave it up before the order's window, so the order matches neither account.
    #[test]
    fn brief_keeps_the_holder_who_ended_a_claim_under_another_form() {
        let number = "+541123456789";
        let key = PseudonymKey::new(1, [1; 32]);
        let order = Order::parse(&ORDER.replace("account-4711", number)).expect("an order");
        let (Minute(start), _) = order.scope.minutes();
        let form = |digits: &str, person: u8, at: u32, until: Option<u32>| {
            let mut form = searched(&[person]);
            form.identifier = Identifier::Phone(digits.to_owned()).pseudonym(&key);
            form.kind = Category::Phone;
            form.people[0].confirmations = vec![Confirmation {
                at,
                until,
                stored: Storage::default(),
            }];
            form
        };
        let found = file(vec![
            form("541123456789", 1, start - 90, None),
            form("5491123456789", 2, start - 60, Some(start - 30)),
        ]);
        for file in [found.clone().brief(&order), found] {
            let holders = file.people_of(&order, &key).expect("searched");
            assert_eq!(holders[0].1.people, []);
        }
    }

    /// If a phone number can be written in two forms and a search finds a different subject for
    /// each, the user must choose between the subjects.
    #[test]
    fn both_forms_of_a_number_have_one_list_of_people() {
        let key = PseudonymKey::new(1, [1; 32]);
        let form = |digits: &str, people: &[u8]| Searched {
            identifier: Identifier::Phone(digits.to_owned()).pseudonym(&key),
            kind: Category::Phone,
            ..searched(people)
        };
        let results = file(vec![
            form("541123456789", &[1]),
            form("5491123456789", &[1, 2]),
        ]);
        let found = results
            .searched_for("+541123456789", &key)
            .expect("searched");
        let records: Vec<usize> = found.people.iter().map(|person| person.records).collect();
        assert_eq!(records, [2, 1]);
        assert!(matches!(
            found.choose_people(&[]),
            Err(FoundError::Choice(_))
        ));
    }
}
