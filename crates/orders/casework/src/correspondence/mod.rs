//! Code shared by letters and answers to authorities: extracts the details of an order in any
//! supported format, and builds a letter heading from them and from the request.

pub mod accounts;
pub mod coverage;
pub mod found;
pub mod language;
pub(crate) mod scope_words;

use std::path::Path;

use bailiwick_answer::heading::BLANK;
use bailiwick_answer::order_date::OrderDate;
use bailiwick_answer::{Heading, Language};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::case::RequestView;
use bailiwick_order_files::{Authority, Identifier, Mail, ReadError, Received};
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::{Order, UtcOffset, is_same_reference};
use bailiwick_types::account::{escaped, named};
use bailiwick_types::{Name, Timestamp};
use serde_json::Value;

use super::order_file::{load, not_read};
use crate::profile::Profile;

/// The details that an order states, for use in letters and answers. Details that the order omits
/// are absent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OrderSaid {
    /// The authority that issued the order.
    pub authority: Option<String>,
    /// The authority's postal address.
    pub address: Option<String>,
    /// The authority's file number.
    pub reference: Option<String>,
    /// The language in which to answer the authority.
    pub language: Option<Language>,
    /// The instrument, as policies name it.
    pub instrument: Option<Name>,
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The date that the order bears.
    pub order_date: Option<OrderDate>,
    /// The offence, in the order's words.
    pub offence: Option<String>,
    /// The authority that validated the order.
    pub validated_by: Option<String>,
    /// The validating authority's file number.
    pub validating_reference: Option<String>,
    /// The enforcing authority, if it was notified of the order.
    pub enforcing_authority: Option<String>,
    /// The enforcing authority's file number.
    pub enforcing_reference: Option<String>,
    /// The accounts that the order names. Empty unless the order's subjects are all accounted for
    /// here or in `identifiers`.
    pub accounts: Vec<String>,
    /// The phone numbers and IP addresses that the order names. Empty unless the order's subjects
    /// are all accounted for here or in `accounts`.
    pub identifiers: Vec<String>,
    /// All accounts, phone numbers and IP addresses that the order names.
    pub targets: Vec<String>,
    /// The ports and times that an order in Bailiwick's own format names with its IP addresses.
    pub connections: Vec<bailiwick_policy::connection::Connection>,
    /// What the order asks for, if it is a valid order in Bailiwick's own format.
    pub scope: Option<OrderScope>,
    /// The certificates that came with the order, if it asks for an encrypted answer.
    pub certificates: Option<Vec<Vec<u8>>>,
}

/// Returns the date of an order that states its time of issue with this offset.
pub(crate) fn order_date(issued_at: Timestamp, offset: UtcOffset) -> OrderDate {
    OrderDate {
        local: offset.local(issued_at),
        has_time: !offset.is_midnight(issued_at),
    }
}

impl OrderSaid {
    /// Returns the time of issue on the authority's clock, from which letters take the order's
    /// date.
    pub(crate) fn issued_locally(&self) -> Option<Timestamp> {
        self.order_date.map(|date| date.local).or(self.issued_at)
    }

    /// Reads an order file: an authority's message, a form typed by a clerk, or Bailiwick's own
    /// order format. An order in Bailiwick's format is read even if it is invalid, because the
    /// authority must still get a letter.
    ///
    /// # Errors
    /// Returns [`Failure`] if the file cannot be read or is not an order.
    pub fn read(file: &Path) -> Result<Self, Failure> {
        let bytes = std::fs::read(file).for_file(file)?;
        match bailiwick_order_files::read(&bytes) {
            Ok(received) => Ok(Self::from_received(&received)),
            Err(ReadError::Own) => {
                let text = load(file)?.order;
                let order = serde_json::from_str(&text).for_file(file)?;
                Ok(Self {
                    identifiers: numbers_and_addresses(&text),
                    ..Self::from_own_format(&order)
                })
            }
            Err(error) => Err(not_read(file, &error)),
        }
    }

    /// Reads an order as a desk keeps it: the JSON that was entered, and the files that came with
    /// it. An authority's own message among those files adds its address and the other authorities.
    pub fn of_kept(order: &str, files: impl IntoIterator<Item = Vec<u8>>) -> Self {
        let entered = Self::from_own_format(&serde_json::from_str(order).unwrap_or_default());
        let received = files
            .into_iter()
            .flat_map(|file| match Mail::parse(&file) {
                Some(mail) => mail
                    .attachments
                    .into_iter()
                    .map(|attachment| attachment.contents)
                    .collect(),
                None => vec![file],
            })
            .find_map(|file| bailiwick_order_files::read(&file).ok());

        let Some(said) = received.as_ref().map(Self::from_received) else {
            return entered;
        };

        Self {
            issued_at: entered.issued_at.or(said.issued_at),
            order_date: entered.order_date.or(said.order_date),
            offence: said.offence.clone().or(entered.offence),
            validated_by: said.validated_by.clone().or(entered.validated_by),
            targets: entered.targets,
            connections: entered.connections,
            scope: entered.scope,
            ..said
        }
    }

    pub(crate) fn from_received(order: &Received) -> Self {
        let issuing = &order.issuing;
        let spoken = issuing
            .contacts
            .iter()
            .flat_map(|contact| &contact.languages);

        let name = |authority: Option<&Authority>| authority?.name.clone();
        let reference = |authority: Option<&Authority>| authority?.reference.clone();
        let people = || order.parts.iter().flat_map(|part| &part.identifiers);
        let accounts: Option<Vec<_>> = people().map(account).collect();
        let identifiers: Option<Vec<_>> = people().map(number_or_address).collect();
        let targets = people().filter_map(|person| account(person).or(number_or_address(person)));

        Self {
            authority: issuing.name.clone(),
            address: issuing
                .contacts
                .iter()
                .find_map(|contact| contact.address.clone()),
            reference: order.reference.clone(),
            language: spoken
                .map(String::as_str)
                .find_map(Language::spoken)
                .or(order.forum.map(Language::of_state)),
            instrument: order.instrument.clone(),
            issued_at: order.issued_at,
            order_date: order
                .issued_at
                .map(|at| order_date(at, order.issued_offset)),
            offence: order.offence.clone(),
            validated_by: name(order.validating.as_ref()),
            validating_reference: reference(order.validating.as_ref()),
            enforcing_authority: name(order.enforcing.as_ref()),
            enforcing_reference: reference(order.enforcing.as_ref()),
            accounts: distinct(accounts.unwrap_or_default()),
            identifiers: distinct(identifiers.unwrap_or_default()),
            targets: distinct(targets.collect()),
            connections: Vec::new(),
            scope: None,
            certificates: order.encryption.clone().map(|asked| asked.certificates),
        }
    }

    fn from_own_format(order: &Value) -> Self {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let subjects = order["scope"]["subjects"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str);

        let forum = order["forum"].as_str().and_then(|code| code.parse().ok());
        let issued = order["issued_at"].as_str().unwrap_or_default();
        let issued_at = Timestamp::parse_rfc3339(issued).ok();
        let offset = Order::parse(&order.to_string())
            .map_or_else(|_| UtcOffset::of_time(issued), |valid| valid.issued_offset);

        Self {
            authority: text(&order["authority"]),
            address: None,
            reference: text(&order["reference"]),
            language: forum.map(Language::of_state),
            instrument: order["instrument"]
                .as_str()
                .and_then(|name| name.parse().ok()),
            issued_at,
            order_date: issued_at.map(|at| order_date(at, offset)),
            offence: text(&order["offence"]["label"]),
            validated_by: text(&order["validator"]["authority"]),
            validating_reference: None,
            enforcing_authority: None,
            enforcing_reference: None,
            targets: distinct(subjects.clone().map(str::to_owned).collect()),
            connections: Order::parse(&order.to_string())
                .map_or_else(|_| Vec::new(), |order| order.scope.connections),
            scope: Order::parse(&order.to_string())
                .ok()
                .map(|valid| valid.scope),
            accounts: distinct(
                subjects
                    .filter_map(|subject| named(subject).ok())
                    .flatten()
                    .collect(),
            ),
            identifiers: Vec::new(),
            certificates: None,
        }
    }

    /// Checks that a request was entered for this order, by comparing their file numbers. Passes if
    /// the order has none.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that shows both file numbers if they differ.
    pub fn check_is_of(&self, view: &RequestView) -> Result<(), Failure> {
        let entered = &view.request.reference;
        match &self.reference {
            Some(said) if !is_same_reference(said, entered) => Err(Failure::usage(
                "the order and the request do not belong together",
                format!("the order's file number is {said}, and the request's {entered}"),
                "give the order that the request was entered for",
            )),
            _ => Ok(()),
        }
    }

    /// Returns the language for a letter. In order of preference, that is `chosen`, the authority's
    /// language, the language of the request's forum, or English.
    pub fn language(&self, chosen: Option<Language>, view: Option<&RequestView>) -> Language {
        let forum = view.map(|view| Language::of_state(view.request.forum));
        chosen
            .or(self.language)
            .or(forum)
            .unwrap_or(Language::English)
    }

    /// Works like [`Self::language`], but prefers the language in the profile's register to the
    /// order's own.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile's register of authorities cannot be read.
    pub fn letter_language(
        &self,
        profile: &Profile,
        chosen: Option<Language>,
        view: Option<&RequestView>,
    ) -> Result<Language, Failure> {
        let authority = view
            .map(|view| view.request.authority.clone())
            .or_else(|| self.authority.as_ref()?.parse().ok());
        let registered = match authority {
            Some(id) => language::registered_language(&profile.read_register()?, &id),
            None => None,
        };
        Ok(self.language(chosen.or(registered), view))
    }

    /// Builds the heading of a letter. Fields that are in neither the order nor the request are
    /// left blank, to be filled in by hand.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile's register of authorities cannot be read.
    pub fn heading(
        &self,
        profile: &Profile,
        view: Option<&RequestView>,
    ) -> Result<Heading, Failure> {
        let request = view.map(|view| &view.request);
        let entered_authority = request.map(|request| request.authority.to_string());
        let entered_reference = request.map(|request| request.reference.clone());
        let said = |text: Option<String>| text.unwrap_or_else(|| BLANK.to_owned());
        let authority = self.authority.clone().or(entered_authority);
        let now = bailiwick_client::now();
        Ok(Heading {
            sender: profile.letterhead.clone(),
            signatory: profile.signatory.clone(),
            authority: said(authority.map(|id| profile.authority(id)).transpose()?),
            reference: said(self.reference.clone().or(entered_reference)),
            case: said(view.map(|view| view.id.to_string()[..8].to_owned())),
            received_at: view.map_or(now, |view| view.logged_at),
            written_at: now,
        })
    }
}

/// Returns the subject by which an order names the identifier, if that is an account.
pub fn account(identifier: &Identifier) -> Option<String> {
    match identifier {
        Identifier::Account(account) => Some(escaped(account)),
        _ => None,
    }
}

/// Returns the phone numbers and IP addresses in an order of Bailiwick's own format, each in its
/// canonical spelling.
fn numbers_and_addresses(order: &str) -> Vec<String> {
    let others = Order::parse(order)
        .map_or(Vec::new(), |order| order.scope.subjects)
        .into_iter()
        .filter(|subject| named(subject).is_err())
        .collect();
    distinct(others)
}

/// Returns the identifier as text if it is a phone number or an IP address.
pub fn number_or_address(identifier: &Identifier) -> Option<String> {
    match identifier {
        Identifier::Phone(number) => Some(number.clone()),
        Identifier::Address(seen) => Some(seen.address.to_string()),
        Identifier::Account(_) | Identifier::Other { .. } => None,
    }
}

fn distinct(mut accounts: Vec<String>) -> Vec<String> {
    accounts.sort();
    accounts.dedup();
    accounts
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    const CERTIFICATE: &str = r#"
form = "epoc"
authority = { state = "BE", issuing = "Tribunal de Liège", issuing_file = "2026/4711" }
identifiers = { users = ["zoe", "alice"], from = 2026-12-01, to = 2026-12-02 }
data = { subscriber = true }
issuing = { kind = "court", date = 2026-12-21, address = "Rue Exemple 1, Liège", languages = ["nl", "fr"] }
"#;

    fn read(text: &str) -> OrderSaid {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), text).unwrap();
        OrderSaid::read(file.path()).unwrap()
    }

    #[test]
    fn a_refusal_has_the_date_that_even_an_invalid_order_bears() {
        for issued in ["2026-12-30T00:00:00+01:00", "2026-12-30T20:00:00-08:00"] {
            let order = serde_json::json!({ "issued_at": issued }).to_string();
            let local = OrderSaid::of_kept(&order, [])
                .issued_locally()
                .expect("a date");
            assert_eq!(Language::English.date(local), "30 December 2026");
        }
    }

    #[test]
    fn a_letter_takes_over_what_the_authority_wrote() {
        let said = read(CERTIFICATE);
        assert_eq!(said.authority.as_deref(), Some("Tribunal de Liège"));
        assert_eq!(said.address.as_deref(), Some("Rue Exemple 1, Liège"));
        assert_eq!(said.reference.as_deref(), Some("2026/4711"));
        assert_eq!(said.accounts, ["alice", "zoe"]);
        assert_eq!(said.language(None, None), Language::French);

        let chosen = Some(Language::German);
        assert_eq!(said.language(chosen, None), Language::German);
        let users = r#"users = ["zoe", "alice"]"#;
        let number = r#"users = ["zoe"], phone_numbers = ["+49 30 1234567"]"#;
        let numbered = read(&CERTIFICATE.replace(users, number));
        assert!(
            numbered.accounts.is_empty() && numbered.identifiers.is_empty(),
            "not everybody is named by an account, nor by a number"
        );

        let numbered = read(&CERTIFICATE.replace(users, r#"phone_numbers = ["+49 30 1234567"]"#));
        assert_eq!(numbered.identifiers, ["+49301234567"]);
    }

    /// An order in Bailiwick's own format has only the authority's id, so the name must come from
    /// the register.
    #[test]
    fn a_letter_is_addressed_to_the_authority_by_its_name() {
        let folder = tempfile::tempdir().unwrap();
        let register = include_str!("../../../../../config/register.toml");
        std::fs::write(folder.path().join("register.toml"), register).unwrap();

        let text = "name = \"desk-1\"\ntrust_domain = \"bailiwick.example\"\nregister = \"register.toml\"\n\
            [tls]\ncertificate = \"a\"\nkey = \"b\"\nauthorities = \"c\"\n";
        let profile = Profile::parse(text, folder.path()).unwrap();
        for (said, written) in [
            ("tribunal-paris", "Tribunal judiciaire de Paris"),
            ("amtsgericht-hamburg", "Amtsgericht Hamburg"),
            ("Tribunal de Liège", "Tribunal de Liège"),
        ] {
            let order = OrderSaid {
                authority: Some(said.to_owned()),
                ..OrderSaid::default()
            };
            assert_eq!(order.heading(&profile, None).unwrap().authority, written);
        }
    }

    #[test]
    fn a_kept_order_has_its_date_and_the_details_of_its_original() {
        let order = include_str!("../../../../../config/order.json");
        let issued_at = Timestamp::parse_rfc3339("2026-11-23T09:00:00Z").ok();
        assert_eq!(OrderSaid::of_kept(order, []).issued_at, issued_at);
        let said = OrderSaid::of_kept(order, [b"%PDF-".to_vec(), CERTIFICATE.into()]);
        assert_eq!(said.address.as_deref(), Some("Rue Exemple 1, Liège"));
        assert_eq!(said.issued_at, issued_at);
        let offence = Some("sold goods that never existed");
        assert_eq!(said.offence.as_deref(), offence);
    }

    /// A court whose order describes the offence incorrectly must still get a letter that says so.
    #[test]
    fn an_order_that_is_refused_is_read_for_its_letter() {
        let order = include_str!("../../../../../config/order.json");
        let faulty = order.replace("\"maximum_years\": 5", "\"maximum_years\": \"five\"");
        assert_ne!(faulty, order);
        let said = read(&faulty);
        assert_eq!(said.authority.as_deref(), Some("amtsgericht-berlin"));
        assert_eq!(said.language, Some(Language::German));
        assert_eq!(said.accounts, ["account-4711"]);
        let valid = OrderSaid {
            scope: None,
            ..read(order)
        };
        assert_eq!(valid, said);
    }
}
