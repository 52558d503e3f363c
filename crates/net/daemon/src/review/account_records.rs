//! Looks up where the accounts of a request have records, for its reviewers.

use std::collections::BTreeMap;

use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_calls::Cluster;
use bailiwick_calls::holdings::{AskedAccounts, Holdings, look_for_records};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::number_or_address;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Where one account of a request has records, for its reviewers. It has no `Debug`, because it
/// names the account.
#[derive(Clone, Serialize, Deserialize)]
pub struct AccountRecords {
    /// The account, as the order names it.
    pub account: String,
    /// The jurisdictions that have records of it, of the requested kinds and days.
    pub found: Vec<Jurisdiction>,
    /// The jurisdictions that could not be checked.
    pub unknown: Vec<Jurisdiction>,
}

impl AccountRecords {
    /// Looks up the accounts among a request's `targets` in each jurisdiction of `keys`. The lookup
    /// is logged under `case`.
    pub async fn look_up(
        cluster: &Cluster,
        keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
        request: &DisclosureRequest,
        targets: &[String],
        case: &str,
    ) -> Vec<Self> {
        let mut accounts = targets.to_vec();
        accounts.retain(|target| number_or_address(target).is_none());
        let Some(line) = request.lookup_line().filter(|_| !accounts.is_empty()) else {
            return Vec::new();
        };

        let asked = AskedAccounts {
            accounts: &accounts,
            line: &line,
            case,
        };
        let holdings = look_for_records(cluster, keys, asked)
            .await
            .unwrap_or_else(|error| Holdings {
                unknown: keys
                    .keys()
                    .map(|place| (*place, error.to_string()))
                    .collect(),
                ..Holdings::default()
            });
        Self::from_holdings(accounts, &holdings)
    }

    fn from_holdings(accounts: Vec<String>, holdings: &Holdings) -> Vec<Self> {
        let describe = |(index, account): (usize, String)| Self {
            account,
            found: holdings
                .looked
                .iter()
                .filter(|(_, with_records)| with_records.contains(&index))
                .map(|(place, _)| *place)
                .collect(),
            unknown: holdings.unknown.keys().copied().collect(),
        };
        accounts.into_iter().enumerate().map(describe).collect()
    }
}

impl Described for AccountRecords {
    const NAME: Option<&'static str> = Some("AccountRecords");

    fn schema(schemas: &mut Schemas) -> Value {
        Object::new("Where one account of a request has records.")
            .field::<String>(
                schemas,
                "account",
                "The account, as the order names it.",
                false,
            )
            .field::<Vec<Jurisdiction>>(
                schemas,
                "found",
                "The jurisdictions that have records of it.",
                false,
            )
            .field::<Vec<Jurisdiction>>(
                schemas,
                "unknown",
                "The jurisdictions that could not be checked.",
                false,
            )
            .finish(false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn germany() -> Jurisdiction {
        "DE".parse().expect("a state")
    }

    #[test]
    fn reviewers_are_told_of_each_account_separately() {
        let holdings = Holdings {
            looked: [(germany(), [1].into())].into(),
            ..Holdings::default()
        };
        let records =
            AccountRecords::from_holdings(vec!["misspelt".to_owned(), "ada".to_owned()], &holdings);
        assert!(records[0].found.is_empty());
        assert_eq!(
            (records[1].account.as_str(), &records[1].found[..]),
            ("ada", &[germany()][..])
        );
    }
}
