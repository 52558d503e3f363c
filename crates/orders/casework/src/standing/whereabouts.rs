//! What is known about the jurisdictions in which an order may need a request.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_client::holdings::Holdings;
use bailiwick_types::Jurisdiction;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::PartStanding;

/// The results of an order's look-ups, and the clerk's choices. It has no `Debug`, because it names
/// accounts.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Whereabouts {
    /// What is known about each account in each jurisdiction.
    accounts: BTreeMap<Jurisdiction, BTreeMap<String, Finding>>,
    /// The jurisdictions that allow the order's search, once that has been entered anywhere.
    pub searchable: BTreeSet<Jurisdiction>,
    /// The jurisdictions that do not accept the order. Only their records count, and not their
    /// silence.
    pub refusing: BTreeSet<Jurisdiction>,
    /// The jurisdictions that a clerk has left out on purpose.
    pub left_out: BTreeSet<Jurisdiction>,
}

/// What is known about one account in one jurisdiction. A later variant outweighs an earlier one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Finding {
    /// It has no records there.
    Empty,
    /// No look-up has succeeded. The reason is empty if it is not known.
    Failed(String),
    /// It has records there.
    Records,
    /// A request there names it.
    Requested,
}

/// A request that an order needs, and lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingPart {
    /// Where it belongs.
    pub jurisdiction: Jurisdiction,
    /// Whether it is a search.
    pub is_search: bool,
    /// Why the order needs it.
    pub cause: Cause,
}

/// The reasons for which an order needs a request in a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The jurisdiction has records of the order's accounts.
    Records,
    /// The look-up there has failed for this reason.
    FailedLookup(String),
    /// The jurisdiction allows the order's search.
    Search,
    /// The caller has said so.
    Announced,
}

/// A caller's decision about the jurisdictions that an order lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MissingChoice {
    /// The jurisdictions to leave out on purpose.
    pub leave_out: Vec<Jurisdiction>,
}

impl Described for MissingChoice {
    const NAME: Option<&'static str> = Some("MissingChoice");

    fn schema(schemas: &mut Schemas) -> Value {
        let meaning = "The jurisdictions to leave out. The answer then says nothing about them.";
        Object::new("A decision about the jurisdictions that an order lacks.")
            .field::<Vec<Jurisdiction>>(schemas, "leave_out", meaning, false)
            .finish(true)
    }
}

impl Whereabouts {
    /// Returns whether nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Records a finding, unless a weightier one is known.
    pub fn note(&mut self, jurisdiction: Jurisdiction, account: &str, finding: Finding) {
        let known = self.finding(jurisdiction, account, Finding::Empty);
        if *known < finding {
            *known = finding;
        }
    }

    /// Records the result of looking up `accounts`.
    pub fn note_holdings(&mut self, holdings: &Holdings, accounts: &[String]) {
        for (index, account) in accounts.iter().enumerate() {
            for (jurisdiction, found) in &holdings.looked {
                if found.contains(&index) {
                    self.note(*jurisdiction, account, Finding::Records);
                }
            }
            for (jurisdiction, why) in &holdings.unknown {
                self.note(*jurisdiction, account, Finding::Failed(why.clone()));
            }
        }
    }

    /// Records that `accounts` have to be looked up in `jurisdiction`, unless they have been. They
    /// count as failed until [`Self::resolve`] is called, so an interrupted caller leaves the
    /// answer partial.
    pub fn expect(&mut self, jurisdiction: Jurisdiction, accounts: &[String]) {
        for account in accounts {
            self.finding(jurisdiction, account, Finding::Failed(String::new()));
        }
    }

    /// Replaces a failed look-up with its result.
    pub fn resolve(&mut self, jurisdiction: Jurisdiction, account: &str, finding: Finding) {
        let known = self.accounts.get_mut(&jurisdiction);
        if let Some(known @ Finding::Failed(_)) = known.and_then(|known| known.get_mut(account)) {
            *known = finding;
        }
    }

    /// Returns the accounts whose look-up has yet to succeed, for each jurisdiction that is not
    /// left out.
    pub fn unresolved(&self) -> BTreeMap<Jurisdiction, Vec<String>> {
        let mut unresolved = BTreeMap::<Jurisdiction, Vec<String>>::new();
        for (jurisdiction, findings) in &self.accounts {
            for (account, finding) in findings {
                if matches!(finding, Finding::Failed(_)) && !self.left_out.contains(jurisdiction) {
                    unresolved
                        .entry(*jurisdiction)
                        .or_default()
                        .push(account.clone());
                }
            }
        }
        unresolved
    }

    fn finding(
        &mut self,
        jurisdiction: Jurisdiction,
        account: &str,
        first: Finding,
    ) -> &mut Finding {
        let findings = self.accounts.entry(jurisdiction).or_default();
        findings.entry(account.to_owned()).or_insert(first)
    }

    /// Lists the requests that the order needs besides the `entered` ones.
    pub(super) fn needs(&self, entered: &[PartStanding]) -> impl Iterator<Item = MissingPart> {
        let searches = self
            .searchable
            .difference(&self.refusing)
            .filter(|jurisdiction| {
                !entered
                    .iter()
                    .any(|part| part.is_search && part.jurisdiction == **jurisdiction)
            });

        let requests = self.accounts.iter().filter_map(|(jurisdiction, findings)| {
            let open = findings
                .values()
                .filter(|finding| **finding != Finding::Requested);
            let failure = open.clone().find_map(|finding| match finding {
                Finding::Failed(why) if !self.refusing.contains(jurisdiction) => Some(why.clone()),
                _ => None,
            });

            // A failure comes first, because it does not depend on the records.
            let has_records = open.max() == Some(&Finding::Records);
            let cause = match failure {
                Some(why) => Cause::FailedLookup(why),
                None if has_records => Cause::Records,
                None => return None,
            };
            Some((jurisdiction, cause))
        });
        let needs = searches
            .map(|jurisdiction| (jurisdiction, Cause::Search))
            .chain(requests);

        needs.map(|(jurisdiction, cause)| MissingPart {
            jurisdiction: *jurisdiction,
            is_search: cause == Cause::Search,
            cause,
        })
    }
}
