//! Finds records that are stored under a UUID in another letter case than an order's.
//!
//! Pseudonyms depend on the letter case, and approvers release only the accounts that an order names. Such records
//! therefore cannot be added to the request, and the clerk has to be told of them.

use std::collections::BTreeMap;

use bailiwick_client::Cluster;
use bailiwick_client::holdings::{AskedAccounts, Holdings, look_for_records};
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::plain;

use crate::submission::Warning;

/// The number of hexadecimal digits in each group of a UUID (RFC 9562, section 4).
const UUID_GROUPS: [usize; 5] = [8, 4, 4, 4, 12];

/// Returns the spellings in lower and in upper case of an account that is a UUID, unless they are among `accounts`.
pub fn other_cases(account: &str, accounts: &[String]) -> Vec<String> {
    let id = plain(account);
    let is_uuid = id.split('-').map(str::len).eq(UUID_GROUPS)
        && id
            .bytes()
            .all(|byte| byte == b'-' || byte.is_ascii_hexdigit());
    if !is_uuid {
        return Vec::new();
    }
    [id.to_ascii_lowercase(), id.to_ascii_uppercase()]
        .into_iter()
        .filter(|other| other != id && !accounts.contains(other))
        .collect()
}

/// Looks up the other spellings of the UUIDs among the accounts, and warns if they have records or could not be looked
/// up. Other accounts cause no lookup.
pub async fn letter_case_warning(
    cluster: &Cluster,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
    asked: AskedAccounts<'_>,
) -> Option<Warning> {
    let others: Vec<String> = asked
        .accounts
        .iter()
        .flat_map(|account| other_cases(account, asked.accounts))
        .collect();
    if others.is_empty() {
        return None;
    }
    let asked = AskedAccounts {
        accounts: &others,
        ..asked
    };
    let holdings = look_for_records(cluster, keys, asked).await.ok();
    holdings.map_or(Some(Warning::LetterCaseUnchecked), |holdings| {
        warning_for(&holdings, keys)
    })
}

fn warning_for(
    holdings: &Holdings,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
) -> Option<Warning> {
    let found = holdings.found();
    if !found.is_empty() {
        return Some(Warning::OtherLetterCase(found));
    }
    let has_failed = keys
        .keys()
        .any(|place| holdings.unknown.contains_key(place));
    has_failed.then_some(Warning::LetterCaseUnchecked)
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) const LOWER: &str = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    pub(crate) const UPPER: &str = "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6";

    #[test]
    fn only_a_uuid_has_other_cases() {
        assert_eq!(other_cases(LOWER, &[]), [UPPER]);
        assert_eq!(other_cases(UPPER, &[]), [LOWER]);
        assert_eq!(other_cases(&LOWER.replace('f', "F"), &[]), [LOWER, UPPER]);
        assert!(other_cases(LOWER, &[UPPER.to_owned()]).is_empty());
        for account in ["Alice", &LOWER[1..], &LOWER.replace('f', "g")] {
            assert!(other_cases(account, &[]).is_empty(), "{account}");
        }
    }

    #[test]
    fn the_clerk_is_warned_unless_the_other_case_has_no_records() {
        let germany: Jurisdiction = "DE".parse().expect("a state");
        let key = PseudonymKey::new(1, [1; 32]);
        let keys = BTreeMap::from([(germany, &key)]);
        let code = |holdings: &Holdings| warning_for(holdings, &keys).map(|warning| warning.code());
        let mut holdings = Holdings::default();
        holdings.looked.insert(germany, [0].into());
        assert_eq!(code(&holdings), Some("other_letter_case"));
        assert_eq!(code(&holdings.without(germany)), None);
        let mut failed = Holdings::default();
        failed
            .unknown
            .insert(germany, "it did not answer".to_owned());
        assert_eq!(code(&failed), Some("letter_case_unchecked"));
    }
}
