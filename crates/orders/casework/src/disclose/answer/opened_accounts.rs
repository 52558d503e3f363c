//! Names the subjects that a search found by the account ids that were sealed in their records.

use std::collections::BTreeSet;

use bailiwick_answer::package::AccountName;
use bailiwick_daemon::failure::Failure;
use bailiwick_threshold::{OpenedAccounts, PseudonymKey, pseudonym};
use serde::Deserialize;

use super::{Answer, Kept};
use crate::correspondence::accounts::unnamed;

/// The fields of a saved record that link a subject to its sealed account id.
#[derive(Deserialize)]
struct Link {
    subject: String,
    account: String,
}

impl Answer {
    /// Takes the accounts of subjects that have none yet from the opened records. With `key`, an id
    /// counts only if it has its record's pseudonym.
    ///
    /// Returns the pseudonymous names of those subjects under every pseudonym key. Each of their
    /// saved records needs its name, because the one with the id may be left out of the file.
    pub fn add_opened_accounts(
        &mut self,
        opened: &OpenedAccounts,
        key: Option<&PseudonymKey>,
    ) -> BTreeSet<String> {
        let accounts = opened
            .iter()
            .filter(|(subject, account)| {
                key.is_none_or(|key| {
                    key.all_pseudonyms(pseudonym(key, account))
                        .any(|own| own == **subject)
                })
            })
            .map(|(subject, account)| (unnamed(subject), account));
        self.add_accounts(accounts)
    }

    /// Adds accounts by the names of their subjects, and returns all names of those that had none.
    pub(super) fn add_accounts<'a>(
        &mut self,
        accounts: impl Iterator<Item = (String, &'a str)>,
    ) -> BTreeSet<String> {
        let firsts: BTreeSet<String> = accounts
            .filter_map(|(name, account)| self.add_account(&name, account))
            .collect();
        self.aliases
            .iter()
            .filter(|(_, first)| firsts.contains(*first))
            .map(|(alias, _)| alias)
            .chain(&firsts)
            .cloned()
            .collect()
    }

    /// Takes the same accounts from saved records. A package does not say which subject an account
    /// is, so there the number or address that led to it must tell.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if `kept` cannot be parsed as records.
    pub fn add_kept_accounts(&mut self, kept: &Kept<'_>) -> Result<(), Failure> {
        if !kept.is_from_package() {
            for link in kept
                .text
                .lines()
                .filter_map(|line| serde_json::from_str::<Link>(line).ok())
            {
                self.add_account(&link.subject, &link.account);
            }

            return Ok(());
        }

        for record in kept.records()? {
            let names: Vec<String> = self
                .people
                .iter()
                .filter(|(_, person)| {
                    person.found_by.is_some() && person.found_by == record.found_by
                })
                .map(|(name, _)| name.clone())
                .collect();

            if let [name] = &names[..]
                && matches!(record.account_name(), AccountName::Known(_))
                && self.person(&record.account).is_none()
            {
                self.add_account(name, &record.account);
            }
        }

        Ok(())
    }

    /// Returns whether a subject that a search found still has no account.
    pub fn needs_list(&self) -> bool {
        self.people
            .values()
            .any(|person| person.found_by.is_some() && person.account.is_none())
    }

    /// Sets the account of a subject that has none, and then returns the subject's first name.
    fn add_account(&mut self, name: &str, account: &str) -> Option<String> {
        let first = self.aliases.get(name).map_or(name, String::as_str);
        let person = self
            .people
            .get_mut(first)
            .filter(|person| person.account.is_none())?;
        person.account = Some(account.to_owned());
        Some(first.to_owned())
    }
}
