//! Refuses an account id that is more likely a phone number or an IP address. Taken for an account,
//! it has no records, so a hold would preserve nothing, and a letter would deny what exists.

use std::collections::BTreeMap;

use bailiwick_client::holdings::{AskedAccounts, look_for_records};
use bailiwick_client::intake::{Intake, scope_line};
use bailiwick_client::normalise::may_be_phone;
use bailiwick_client::normalise::target::may_be_address;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::ErrorCause;
use bailiwick_service::http::Problem;
use bailiwick_threshold::pseudonym;
use bailiwick_types::account::{AccountError, marked, number_or_address, plain};
use bailiwick_types::{Category, Identity, Jurisdiction, Timestamp};

use super::Desk;
use super::access::attributed;

/// Returns the refusal of an account in `field` that looks like a record of this kind.
pub(super) fn not_an_account(field: &'static str, kind: Category) -> Problem {
    let error = AccountError::of_identifier(kind);
    let reason =
        format!("{error}: name the account, or set accounts_as_written if this really is its id");
    Problem::input(field, error.code(), &reason).because(ErrorCause::from(error))
}

impl Desk {
    /// Refuses an order whose `subjects` have a phone number in national form, or an address among
    /// other words, unless an account with that id has records.
    pub(super) async fn check_subjects(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
        subjects: &[String],
        case: &str,
    ) -> Result<(), Problem> {
        let doubtful: Vec<&String> = subjects
            .iter()
            .filter(|subject| number_or_address(subject).is_none())
            .filter(|subject| may_be_phone(subject) || may_be_address(subject))
            .collect();
        if self
            .all_have_records(caller, jurisdiction, &doubtful, case)
            .await?
        {
            return Ok(());
        }

        let kind = if doubtful.iter().any(|subject| may_be_address(subject)) {
            Category::Ip
        } else {
            Category::Phone
        };
        Err(not_an_account("order.scope.subjects", kind))
    }

    /// Returns whether each of `ids` has records as an account, in `jurisdiction` or another of the
    /// caller's. The look-ups are logged under `case`.
    pub(super) async fn all_have_records(
        &self,
        caller: &Identity,
        jurisdiction: Jurisdiction,
        ids: &[&String],
        case: &str,
    ) -> Result<bool, Problem> {
        let key = &self.custody(jurisdiction)?.pseudonyms;
        let line = |account: &String| {
            let subject = pseudonym(key, plain(account));
            scope_line(subject, Category::ALL.to_vec(), Timestamp(0), clock::now())
        };
        let lines: Vec<ScopeLine> = ids.iter().copied().map(line).collect();
        let Some(line) = lines.first() else {
            return Ok(true);
        };

        let case = &attributed(case, &caller.id);
        let here = Intake::new(self.cluster.clone())
            .accounts_with_records((jurisdiction, key), &lines, case)
            .await?;
        let accounts: Vec<String> = (0..ids.len())
            .filter(|index| !here.contains(index))
            .map(|index| marked(plain(ids[index])))
            .collect();
        if accounts.is_empty() {
            return Ok(true);
        }

        let as_clerk = self.jurisdictions_for(caller, Post::Clerk)?;
        let keys: BTreeMap<_, _> = self
            .custodies
            .iter()
            .filter(|(other, _)| **other != jurisdiction && as_clerk.contains(other))
            .map(|(other, custody)| (*other, &custody.pseudonyms))
            .collect();

        let asked = AskedAccounts {
            accounts: &accounts,
            line,
            case,
        };
        let elsewhere = look_for_records(&self.cluster, &keys, asked).await?;
        Ok((0..accounts.len()).all(|index| elsewhere.has_records(index)))
    }
}
