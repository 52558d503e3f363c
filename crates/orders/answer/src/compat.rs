//! The words with which a package's field `account` says that the account is unknown. Packages that
//! earlier releases stored have only these words, so they must not change.

use crate::record::{AccountName, AnswerRecord};

/// The prefix of the account field if the account is unknown. An identifier in parentheses follows
/// it, to distinguish the subject from others.
pub const NOT_KNOWN: &str = "not known";

impl AccountName {
    /// Parses the text of [`Self::listed`].
    pub fn from_listed(account: &str) -> Self {
        let subject = account
            .strip_prefix(NOT_KNOWN)
            .and_then(|rest| rest.strip_circumfix(" (", ')'));
        match subject {
            Some(subject) => Self::Unknown(subject.to_owned()),
            None => Self::Known(account.to_owned()),
        }
    }

    /// Returns the text of a package's field `account`.
    pub fn listed(&self) -> String {
        match self {
            Self::Known(account) => account.clone(),
            Self::Unknown(subject) => format!("{NOT_KNOWN} ({subject})"),
        }
    }
}

impl AnswerRecord {
    /// Returns whose record this is.
    pub fn account_name(&self) -> AccountName {
        match &self.unidentified_subject {
            Some(subject) => AccountName::Unknown(subject.clone()),
            None => AccountName::from_listed(&self.account),
        }
    }

    /// Sets whose record this is.
    pub fn set_account_name(&mut self, name: AccountName) {
        self.account = name.listed();
        self.unidentified_subject = match name {
            AccountName::Known(_) => None,
            AccountName::Unknown(subject) => Some(subject),
        };
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn released_record(account: &str) -> AnswerRecord {
        let record = json!({
            "account": account, "kind": "phone", "value": "+33199001215",
            "at": "2026-12-01T08:00:00Z", "record": "0b1c",
        });
        serde_json::from_value(record).expect("a record")
    }

    #[test]
    fn an_unknown_account_does_not_depend_on_its_words() {
        let unknown = AccountName::Unknown("subject 0b1c".to_owned());
        let mut record = released_record("alice");
        record.set_account_name(unknown.clone());
        record.account = "inconnu".to_owned();
        assert_eq!(record.account_name(), unknown);

        let known = AccountName::Known("not known to us".to_owned());
        record.set_account_name(known.clone());
        assert_eq!(record.account_name(), known);
    }

    #[test]
    fn released_packages_mark_an_unknown_account_with_words() {
        let name = released_record("not known (subject 0b1c)").account_name();
        assert_eq!(name, AccountName::Unknown("subject 0b1c".to_owned()));
        assert_eq!(name.listed(), "not known (subject 0b1c)");
    }
}
