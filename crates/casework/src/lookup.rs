//! The result of looking up an order's accounts in one jurisdiction, as the desk reports it and the console reads it.

use std::collections::BTreeSet;

use bailiwick_api::desk::RecordPlaces;
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::{AccountError, named};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::letter_case::other_cases;

/// Says whether a jurisdiction has records of some accounts, and of which. It has no `Debug`, because it names them.
#[derive(Clone, Serialize, Deserialize)]
pub struct LookupReply {
    /// The jurisdiction, under the heading that applies to all accounts together.
    #[serde(flatten)]
    pub places: RecordPlaces,
    /// The accounts that have records, and the other letter cases of UUIDs that have some. It is absent if the lookup
    /// failed, or if the desk runs release 1.0.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with_records: Option<Vec<String>>,
}

impl LookupReply {
    /// Builds the reply for a jurisdiction that could not be checked.
    pub fn unknown(jurisdiction: Jurisdiction) -> Self {
        Self {
            places: RecordPlaces {
                unknown: vec![jurisdiction],
                ..RecordPlaces::default()
            },
            with_records: None,
        }
    }
}

impl Described for LookupReply {
    /// Refers to `RecordPlaces` and adds a property, so that generated clients keep the type of this reply.
    fn schema(schemas: &mut Schemas) -> Value {
        let mut accounts = schemas.of::<Vec<String>>();
        accounts["description"] =
            "The accounts that have records, and the other letter cases of UUIDs that have some. \
             Absent if the jurisdiction could not be checked."
                .into();
        let mut schema = schemas.of::<RecordPlaces>();
        schema["properties"] = json!({ "with_records": accounts });
        schema
    }
}

/// The ids to look up for some accounts.
pub struct Spellings {
    /// Each id under which records may be stored, after the name under which the reply reports it.
    ids: Vec<(String, String)>,
    /// The number of ids that a request for the accounts would cover. The other letter cases of UUIDs follow them.
    pub covered: usize,
}

impl Spellings {
    /// Lists the spellings of each account.
    ///
    /// # Errors
    /// Returns [`AccountError`] if one of them is not an account id.
    pub fn new(accounts: &[String]) -> Result<Self, AccountError> {
        let mut ids = Vec::new();
        for account in accounts {
            ids.extend(named(account)?.into_iter().map(|id| (account.clone(), id)));
        }
        let covered = ids.len();
        let others = accounts
            .iter()
            .flat_map(|account| other_cases(account, accounts));
        ids.extend(others.map(|id| (id.clone(), id)));
        Ok(Self { ids, covered })
    }

    /// Returns the ids, in the sequence in which [`Self::reply`] counts them.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.ids.iter().map(|(_, id)| id.as_str())
    }

    /// Builds the reply from the indices of the ids that have records.
    pub fn reply(&self, jurisdiction: Jurisdiction, found: &BTreeSet<usize>) -> LookupReply {
        let mut names: Vec<String> = found
            .iter()
            .filter_map(|index| self.ids.get(*index))
            .map(|(name, _)| name.clone())
            .collect();
        names.dedup();
        let mut places = RecordPlaces::default();
        if found.iter().any(|index| *index < self.covered) {
            places.found.push(jurisdiction);
        } else {
            places.empty.push(jurisdiction);
        }
        LookupReply {
            places,
            with_records: Some(names),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::letter_case::tests::{LOWER, UPPER};

    fn germany() -> Jurisdiction {
        "DE".parse().expect("a state")
    }

    #[test]
    fn the_reply_names_the_accounts_with_records_as_they_were_asked_for() {
        // The first account has two spellings, so the indices of ids and accounts differ.
        let accounts = ["zoe\u{308}", "ada", "bob"].map(str::to_owned);
        let spellings = Spellings::new(&accounts).expect("accounts");
        let reply = json!(spellings.reply(germany(), &[0, 1, 3].into()));
        assert_eq!(reply["with_records"], json!(["zoe\u{308}", "bob"]));
        assert!(Schemas::fault::<LookupReply>(&reply).is_none());
        let older: RecordPlaces = serde_json::from_value(reply).expect("places");
        assert_eq!(older.found, [germany()]);
        let nothing = spellings.reply(germany(), &BTreeSet::new());
        assert_eq!(nothing.places.empty, [germany()]);
    }

    #[test]
    fn the_other_case_of_a_uuid_is_reported_under_its_own_name() {
        let spellings = Spellings::new(&[LOWER.to_owned()]).expect("an account");
        assert!(spellings.ids().eq([LOWER, UPPER]));
        let reply = spellings.reply(germany(), &[1].into());
        assert_eq!(reply.with_records, Some(vec![UPPER.to_owned()]));
        assert_eq!(reply.places.empty, [germany()]);
    }
}
