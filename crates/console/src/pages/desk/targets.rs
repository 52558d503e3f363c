//! Turns the subjects that a clerk types, as the court wrote them, into the subjects of an order.
//!
//! A national phone number or an address with a port would otherwise be taken for an account without
//! records. The page shows how it read such a line, and asks about a line that could be two kinds.
//! Double quotes around such a line say that it is an account id.

use std::net::IpAddr;

use bailiwick_answer::Language;
use bailiwick_casework::target::{Reading, read_target};
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::marked;

use crate::words::{Text, arrival};

/// The field of an order that has its subjects.
pub(super) const SUBJECTS: &str = "scope.subjects";

/// One line that a clerk has typed as a subject.
pub(super) struct TypedTarget {
    typed: String,
    reading: Reading,
    /// The account id, if the line has it in quotes because it looks like something else.
    quoted_account: Option<String>,
}

impl TypedTarget {
    /// Reads a line of an order from an authority in `forum`.
    pub(super) fn read(typed: &str, forum: Option<Jurisdiction>) -> Self {
        let quoted_account = typed
            .strip_prefix('"')
            .and_then(|rest| rest.strip_suffix('"'))
            .filter(|account| read_target(account, forum) != Reading::AsWritten);
        Self {
            typed: typed.to_owned(),
            reading: match quoted_account {
                Some(_) => Reading::AsWritten,
                None => read_target(typed, forum),
            },
            quoted_account: quoted_account.map(marked),
        }
    }

    /// Returns the subject as the order writes it.
    pub(super) fn subject(&self) -> String {
        match &self.reading {
            Reading::Phone(number) => number.clone(),
            Reading::Address { address, .. } => address.to_string(),
            _ => self.quoted_account.as_ref().unwrap_or(&self.typed).clone(),
        }
    }

    pub(super) fn is_ambiguous(&self) -> bool {
        matches!(self.reading, Reading::Ambiguous { .. })
    }

    /// Says how the line was read, unless it enters the order as it was typed.
    pub(super) fn explanation(&self, language: Language) -> Option<String> {
        let text = match self.reading {
            Reading::Phone(_) => arrival::READ_AS_NUMBER,
            Reading::Address {
                port: Some(port), ..
            } => {
                let text = self.fill_in(arrival::READ_WITH_PORT, &self.subject(), language);
                return Some(text.replace("{port}", &port.to_string()));
            }
            Reading::Address { .. } => arrival::READ_AS_ADDRESS,
            Reading::AsWritten if self.quoted_account.is_some() => arrival::READ_AS_ACCOUNT,
            _ => return None,
        };
        Some(self.fill_in(text, &self.subject(), language))
    }

    /// Asks the clerk what an ambiguous line means.
    pub(super) fn question(&self, language: Language) -> Option<String> {
        let Reading::Ambiguous { candidate } = &self.reading else {
            return None;
        };
        Some(match candidate {
            Some(subject) if subject.parse::<IpAddr>().is_ok() => {
                self.fill_in(arrival::ACCOUNT_OR_ADDRESS, subject, language)
            }
            Some(subject) => self.fill_in(arrival::ACCOUNT_OR_CANDIDATE, subject, language),
            None => self.fill_in(arrival::ACCOUNT_OR_NUMBER, "", language),
        })
    }

    fn fill_in(&self, text: Text, subject: &str, language: Language) -> String {
        language
            .of(text)
            .replace("{subject}", subject)
            .replace("{typed}", &self.typed)
    }
}
