//! The accounts file, which maps the pseudonyms of a request to accounts. Intake writes it, because
//! intake has the pseudonym key, the order and the service's accounts. The recipient needs it to
//! attribute each record to an account.
//!
//! ```text
//! {"format": "bailiwick-accounts-1", "request": its id,
//!  "sealed": HPKE(recipient; info = E("documents", "accounts", request); {pseudonym: account, ..})}
//! ```
//! If any subject was found by a phone number or an IP address, the format is
//! `bailiwick-accounts-2`, and each pseudonym maps to a [`Person`].
//!
//! Only the request's recipient key can decrypt the file. It is not signed, and is handed over in
//! the same way as the order.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use bailiwick_answer::found_by::{self, SearchTarget};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::HpkeTag;
use bailiwick_envelope::case::RequestView;
use bailiwick_threshold::{DecapsulationKey, Identifier, hpke};
use bailiwick_types::{RequestId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use crate::files;

/// The file format used when the order names only accounts.
const FORMAT: &str = "bailiwick-accounts-1";
/// The file format that also records the phone number or IP address by which a subject was found.
const FOUND_FORMAT: &str = "bailiwick-accounts-2";

/// Accounts by their pseudonyms.
pub type Accounts = BTreeMap<SubjectPseudonym, String>;

/// The subjects of a request, by pseudonym.
pub type People = BTreeMap<SubjectPseudonym, Person>;

/// The known identifiers of one subject of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Person {
    /// The subject's account, if known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The phone numbers or IP addresses in the order by which the subject was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found_by: Option<String>,
}

impl Person {
    /// Returns the phone numbers and IP addresses that led to the subject.
    pub(crate) fn targets(&self) -> impl Iterator<Item = SearchTarget<'_>> {
        found_by::targets(self.found_by.as_deref())
    }

    /// Creates a `Person` from an identifier in an order. A phone number or IP address goes into
    /// `found_by`, so that it is never shown as an account.
    pub fn named(text: String) -> Self {
        let text = Some(text);
        match text.as_deref().and_then(Identifier::parse) {
            Some(_) => Self {
                account: None,
                found_by: text,
            },
            None => Self {
                account: text.map(|name| bailiwick_types::account::unmarked(&name).to_owned()),
                found_by: None,
            },
        }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct AccountsFile {
    format: String,
    request: RequestId,
    sealed: String,
}

/// Returns the display name of a subject whose account is unknown: `subject` and the first 16
/// digits of the pseudonym, which is enough to be unique. `request show` prints the first eight.
pub fn unnamed(subject: &SubjectPseudonym) -> String {
    format!("subject {}", &subject.to_string()[..16])
}

/// Returns the pseudonyms of a request's subjects.
pub fn subjects(view: &RequestView) -> BTreeSet<SubjectPseudonym> {
    view.request.scope.iter().map(|line| line.subject).collect()
}

/// Gives each of a request's `aliases` the entry of its subject's first pseudonym.
pub fn copy_to_aliases<T: Clone>(
    entries: &mut BTreeMap<SubjectPseudonym, T>,
    aliases: &BTreeMap<SubjectPseudonym, SubjectPseudonym>,
) {
    for (alias, first) in aliases {
        if let Some(entry) = entries.get(first).cloned() {
            entries.insert(*alias, entry);
        }
    }
}

/// Identifies each subject of a request. `found` gives the phone number or IP address by which a
/// search found a subject.
///
/// # Errors
/// Returns a usage [`Failure`] if a subject is in neither `accounts` nor `found`.
pub fn match_people(
    view: &RequestView,
    accounts: &Accounts,
    found: &Accounts,
) -> Result<People, Failure> {
    let asked = subjects(view);
    let known: People = asked
        .iter()
        .map(|subject| {
            let person = Person {
                account: accounts.get(subject).cloned(),
                found_by: found.get(subject).cloned(),
            };
            (*subject, person)
        })
        .filter(|(_, person)| *person != Person::default())
        .collect();

    if known.len() == asked.len() {
        Ok(known)
    } else {
        Err(Failure::usage(
            "cannot tell which accounts the request is about",
            format!(
                "the order names only {} of its {} accounts",
                known.len(),
                asked.len()
            ),
            "give the same order file, and the same --found, that you gave to `order enter`",
        ))
    }
}

/// Returns the HPKE `info`, which binds the ciphertext to this request.
fn info(request: RequestId) -> Vec<u8> {
    HpkeTag::Documents.info(|e| {
        e.text("accounts").bytes(request.as_bytes());
    })
}

/// Returns the name of the file format to use, and the serialised plaintext.
fn serialise_people(people: &People) -> (&'static str, serde_json::Result<Vec<u8>>) {
    if people.values().any(|person| person.found_by.is_some()) {
        return (FOUND_FORMAT, serde_json::to_vec(people));
    }
    let accounts: Accounts = people
        .iter()
        .filter_map(|(subject, person)| Some((*subject, person.account.clone()?)))
        .collect();
    (FORMAT, serde_json::to_vec(&accounts))
}

/// Encrypts `people` to the request's recipient, and returns the text of the accounts file.
///
/// # Errors
/// Returns a refusal [`Failure`] if the request's recipient key is unusable.
pub fn seal(view: &RequestView, people: &People) -> Result<String, Failure> {
    let what = "could not seal the accounts to the recipient";
    let wrong = |error: &dyn std::error::Error| {
        let remedy = "enter the order again with a new recipient card";
        Failure::refused(what, error.to_string(), remedy)
    };

    let (format, plaintext) = serialise_people(people);
    let plaintext = plaintext.map_err(|error| wrong(&error))?;
    let recipient = &view.request.recipient.key;
    let info = info(view.id);
    let sealed = hpke::seal(&mut bailiwick_random::rng(), recipient, &info, &plaintext);

    let file = AccountsFile {
        format: format.to_owned(),
        request: view.id,
        sealed: hex::encode(sealed.map_err(|error| wrong(&error))?),
    };
    let text = serde_json::to_string(&file).map_err(|error| wrong(&error))?;
    Ok(text + "\n")
}

/// Reads an accounts file, and decrypts it with the recipient's key.
///
/// # Errors
/// Returns a usage [`Failure`] if the file belongs to another request, or is encrypted to another
/// key.
pub fn open(file: &Path, request: RequestId, key: &DecapsulationKey) -> Result<People, Failure> {
    let stored: AccountsFile = files::parse(file, |text| serde_json::from_str(text))?;
    let wrong = |why: &str| {
        let what = format!("cannot read the accounts in {}", file.display());
        let remedy =
            "ask intake for this request's accounts file; `bailiwick request accounts` writes it";
        Failure::usage(what, why, remedy)
    };
    if ![FORMAT, FOUND_FORMAT].contains(&stored.format.as_str()) {
        return Err(wrong("another version of bailiwick wrote the file"));
    }
    if stored.request != request {
        return Err(wrong("the file belongs to another request"));
    }

    let sealed = hex::decode(&stored.sealed).for_file(file)?;
    let opened = hpke::open(key, &info(request), &sealed)
        .map_err(|_| wrong("the file is sealed to another recipient's key"))?;
    if stored.format == FOUND_FORMAT {
        return serde_json::from_slice(&opened).for_file(file);
    }

    let accounts: Accounts = serde_json::from_slice(&opened).for_file(file)?;
    let named = |(subject, account)| (subject, Person::named(account));
    Ok(accounts.into_iter().map(named).collect())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_testkit::views::{recipient, view_about};
    use bailiwick_threshold::{PseudonymKey, pseudonym};

    use super::*;

    #[test]
    fn accounts_open_for_the_recipient_of_their_request_only() {
        let key = PseudonymKey::new(1, [1; 32]);
        let view = view_about(&["alice", "zoe"].map(|account| pseudonym(&key, account)));
        let accounts = |named: &[&str]| -> Accounts {
            named
                .iter()
                .map(|account| (pseudonym(&key, account), (*account).to_owned()))
                .collect()
        };
        let order = accounts(&["zoe", "alice", "somebody-else"]);

        let nobody = Accounts::new();
        let known = match_people(&view, &order, &nobody).unwrap();
        let named: BTreeSet<&str> = known
            .values()
            .filter_map(|person| person.account.as_deref())
            .collect();
        assert_eq!(named, BTreeSet::from(["alice", "zoe"]));

        let lacking = match_people(&view, &accounts(&["alice"]), &nobody).unwrap_err();
        assert!(
            lacking.why.contains("names only 1 of its 2 accounts"),
            "{lacking}"
        );

        let file = tempfile::NamedTempFile::new().unwrap();
        let text = seal(&view, &known).unwrap();

        // The file names its format, and does not reveal the account.
        assert!(text.contains(FORMAT) && !text.contains("alice"));
        std::fs::write(file.path(), text).unwrap();
        assert_eq!(open(file.path(), view.id, &recipient()).unwrap(), known);

        let other = DecapsulationKey::from_bytes(&[9; 32]);
        let refused = open(file.path(), view.id, &other).unwrap_err();
        assert!(refused.why.contains("another recipient"), "{refused}");

        let refused = open(file.path(), RequestId([0; 32]), &recipient()).unwrap_err();
        assert!(refused.why.contains("another request"), "{refused}");
    }

    /// A subject found by a phone number may or may not have a known account. The number is never
    /// used as the account.
    #[test]
    fn found_subject_may_have_no_account() {
        let key = PseudonymKey::new(1, [1; 32]);
        let subjects = ["alice", "zoe"].map(|account| pseudonym(&key, account));
        let number = "+33612345678".to_owned();
        let found: Accounts = subjects.map(|subject| (subject, number.clone())).into();
        let accounts = Accounts::from([(subjects[0], "alice".to_owned())]);
        let view = view_about(&subjects);
        let people = match_people(&view, &accounts, &found).unwrap();
        let unknown = Person::named(number.clone());
        assert_eq!(
            (&unknown.account, &unknown.found_by),
            (&None, &Some(number))
        );
        assert_eq!(people[&subjects[1]], unknown);
        assert_eq!(people[&subjects[0]].account.as_deref(), Some("alice"));

        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), seal(&view, &people).unwrap()).unwrap();
        assert_eq!(open(file.path(), view.id, &recipient()).unwrap(), people);
    }
}
