//! The result of looking up an order's accounts for clerks and reviewers, as services report it and
//! the console reads it.

use std::collections::BTreeSet;

use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::RecordPlaces;
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_daemon::review::links::LinkReport;
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::{AccountError, named};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::mail::note::MailNote;
use crate::review::doubts::Doubts;
use crate::review::earlier_owner::EarlierOwner;

/// Says whether a jurisdiction has records of some accounts, and of which. It has no `Debug`,
/// because it names them.
#[derive(Clone, Serialize, Deserialize)]
pub struct LookupReply {
    /// The jurisdiction, under the heading that applies to all accounts together.
    #[serde(flatten)]
    pub places: RecordPlaces,
    /// The accounts that have records. It is absent if the lookup failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with_records: Option<Vec<String>>,
    /// Those of them whose only record is a phone number that was replaced in another jurisdiction
    /// before the period. An order for disclosure need not be entered for them, but a hold must.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaced: Vec<String>,
    /// Whether a restore or a recovery may have lost such records.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_be_lost: bool,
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
            replaced: Vec::new(),
            may_be_lost: false,
        }
    }

    /// Treats the accounts that have only a replaced phone number as having no records.
    pub fn remove_replaced(&mut self) {
        let replaced = std::mem::take(&mut self.replaced);
        if let Some(accounts) = &mut self.with_records {
            accounts.retain(|account| !replaced.contains(account));
            if accounts.is_empty() {
                self.places.empty.append(&mut self.places.found);
            }
        }
    }
}

impl Described for LookupReply {
    /// Refers to `RecordPlaces` and adds a property, so that generated clients keep the type of
    /// this reply.
    fn schema(schemas: &mut Schemas) -> Value {
        let mut accounts = schemas.of::<Vec<String>>();
        accounts["description"] =
            "The accounts that have records. Absent if the jurisdiction could not be checked."
                .into();
        let mut replaced = schemas.of::<Vec<String>>();
        replaced["description"] =
            "Those of them whose only record is a phone number that was replaced before the period."
                .into();
        let mut schema = schemas.of::<RecordPlaces>();
        schema["properties"] = json!({ "with_records": accounts, "replaced": replaced, "may_be_lost": loss_schema(schemas) });
        schema
    }
}

fn loss_schema(schemas: &mut Schemas) -> Value {
    let mut schema = schemas.of::<bool>();
    schema["description"] = "True if a restore or a recovery may have lost such records.".into();
    schema
}

/// The ids to look up for some accounts.
pub struct Spellings {
    /// Each id under which records may be stored, after the name under which the reply reports it.
    ids: Vec<(String, String)>,
    /// The number of ids that an order for the accounts names. The other letter cases of UUIDs
    /// follow them.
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
        for account in accounts {
            ids.extend(
                other_cases(account)
                    .into_iter()
                    .map(|id| (account.clone(), id)),
            );
        }
        Ok(Self { ids, covered })
    }

    /// Returns the ids, in the sequence in which [`Self::reply`] counts them.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.ids.iter().map(|(_, id)| id.as_str())
    }

    /// Returns the names of the accounts all of whose ids among `found` are among `replaced`.
    pub fn fully_replaced(
        &self,
        found: &BTreeSet<usize>,
        replaced: &BTreeSet<usize>,
    ) -> Vec<String> {
        let name = |index: &usize| self.ids.get(*index).map(|(name, _)| name.clone());
        let others: BTreeSet<String> = found.difference(replaced).filter_map(name).collect();
        let names: BTreeSet<String> = replaced.iter().filter_map(name).collect();
        names.difference(&others).cloned().collect()
    }

    /// Builds the reply from the indices of the ids that have records.
    pub fn reply(&self, jurisdiction: Jurisdiction, found: &BTreeSet<usize>) -> LookupReply {
        let mut names: Vec<String> = found
            .iter()
            .filter_map(|index| self.ids.get(*index))
            .map(|(name, _)| name.clone())
            .collect();
        let mut seen = BTreeSet::new();
        names.retain(|name| seen.insert(name.clone()));

        let mut places = RecordPlaces::default();
        if names.is_empty() {
            places.empty.push(jurisdiction);
        } else {
            places.found.push(jurisdiction);
        }

        LookupReply {
            places,
            with_records: Some(names),
            replaced: Vec::new(),
            may_be_lost: false,
        }
    }
}

/// An approver's reply about a case.
#[derive(Serialize, Deserialize)]
pub struct CaseReply {
    /// The request and its order.
    #[serde(flatten)]
    pub file: CaseFile,
    /// The jurisdictions whose earlier requests could not be read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_missing: Vec<Jurisdiction>,
    /// The jurisdictions that accept an order for the last address, and that intake could not ask.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unasked: Vec<Jurisdiction>,
    /// Whether intake's list of those jurisdictions could not be read.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unasked_unknown: bool,
    /// Where each account has records. It is empty once the request is no longer open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub records: Vec<AccountRecords>,
    /// How many accounts used each of the order's IP addresses, as intake states it. No people are
    /// listed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matches: Vec<bailiwick_api::desk::MatchedBy>,
    /// The approver's findings about each number and address, if the request follows a search.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkReport>,
    /// Whether a restore or a recovery may have lost records that concern the request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_be_lost: bool,
    /// The reported ends of the accounts' phone numbers that the selection ignores.
    #[serde(default, skip_serializing_if = "Doubts::is_empty")]
    pub doubts: Doubts,
    /// Whether an account id has had an earlier owner. Only an open request for records has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_owner: Option<EarlierOwner>,
    /// The desk's note about the order's sender and unread messages.
    #[serde(default, skip_serializing_if = "MailNote::is_empty")]
    pub mail: MailNote,
}

impl Described for CaseReply {
    /// Refers to `CaseFile` and adds a property, so that generated clients keep the type of this
    /// reply.
    fn schema(schemas: &mut Schemas) -> Value {
        let mut records = schemas.of::<Vec<AccountRecords>>();
        records["description"] =
            "Where each account has records, while the request is open.".into();

        let mut matches = schemas.of::<Vec<bailiwick_api::desk::MatchedBy>>();
        matches["description"] = "How many accounts used each of the order's IP addresses.".into();
        let mut schema = schemas.of::<CaseFile>();
        schema["properties"] =
            json!({ "records": records, "matches": matches, "may_be_lost": loss_schema(schemas) });

        let jurisdictions = schemas.of::<Vec<Jurisdiction>>();
        for (name, mut property, description) in [
            (
                "earlier_missing",
                jurisdictions.clone(),
                "The jurisdictions whose earlier requests could not be read.",
            ),
            (
                "unasked",
                jurisdictions,
                "The jurisdictions that could not be asked for the last address.",
            ),
            (
                "is_unasked_unknown",
                schemas.of::<bool>(),
                "True if `unasked` could not be read.",
            ),
        ] {
            property["description"] = description.into();
            schema["properties"][name] = property;
        }

        let mut links = schemas.of::<Vec<LinkReport>>();
        links["description"] = "The findings about how each person was found.".into();
        schema["properties"]["links"] = links;
        schema["properties"]["doubts"] = schemas.of::<Doubts>();
        schema["properties"]["earlier_owner"] = json!({
            "type": "string",
            "enum": ["yes", "no", "unknown"],
            "description": "Whether an account with one of an open request's ids has been deleted.",
        });
        schema["properties"]["mail"] = schemas.of::<MailNote>();

        schema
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
    fn a_jurisdiction_with_only_replaced_numbers_has_no_records_for_an_order() {
        let spellings = Spellings::new(&[LOWER.to_owned()]).expect("an account");
        let found = [0, 1].into();
        for (replaced, is_left) in [(&[0][..], true), (&[0, 1], false)] {
            let mut reply = spellings.reply(germany(), &found);
            reply.replaced = spellings.fully_replaced(&found, &replaced.iter().copied().collect());
            assert!(Schemas::fault::<LookupReply>(&json!(reply)).is_none());
            reply.remove_replaced();
            assert_eq!(reply.places.found.contains(&germany()), is_left);
            assert_eq!(reply.places.empty.contains(&germany()), !is_left);
        }
    }

    #[test]
    fn the_other_case_of_a_uuid_is_reported_under_the_name_in_the_order() {
        let spellings = Spellings::new(&[LOWER.to_owned()]).expect("an account");
        assert!(spellings.ids().eq([LOWER, UPPER]));
        let reply = spellings.reply(germany(), &[1].into());
        assert_eq!(reply.with_records, Some(vec![LOWER.to_owned()]));
        assert_eq!(reply.places.found, [germany()]);
    }

    #[test]
    fn the_schema_of_a_case_describes_the_approvers_additions() {
        let mut schemas = Schemas::default();
        let schema = CaseReply::schema(&mut schemas);
        let components = schemas.into_components();
        let faulty_field = |name: &str, value: Value| {
            let property = schema["properties"].get(name).expect("a property");
            bailiwick_api::schema::fault(property, &components, &value, name)
                .map(|fault| fault.field)
        };

        let ends = json!([
            {"doubtful_end": "2026-11-20T18:00Z", "doubtful_because": "theft"},
            {"doubtful_end": "2026-11-20T18:00Z", "doubtful_because": "unmatched",
             "ended_by": "2026-11-21T18:00Z"},
        ]);
        let doubts = Doubts {
            ends: serde_json::from_value(ends).expect("doubtful ends"),
            ..Doubts::default()
        };
        for (name, value) in [
            ("doubts", json!(doubts)),
            ("earlier_missing", json!([germany()])),
            ("unasked", json!([germany()])),
            ("is_unasked_unknown", json!(true)),
            ("may_be_lost", json!(true)),
            ("earlier_owner", json!(EarlierOwner::Yes)),
            ("earlier_owner", json!(EarlierOwner::No)),
            ("earlier_owner", json!(EarlierOwner::Unknown)),
            ("mail", json!(MailNote::default())),
        ] {
            assert_eq!(faulty_field(name, value), None);
        }

        let mut incomplete = json!(doubts);
        incomplete["ends"][0] = json!({"doubtful_because": "theft"});
        let field = faulty_field("doubts", incomplete);
        assert_eq!(field.as_deref(), Some("doubts.ends[0].doubtful_end"));
    }
}
