//! Whom a search has found for an order, as letters and the desk's cases need it.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_answer::Language;
use bailiwick_answer::attribution::{nobody_named, none_fits, partial_search};
use bailiwick_answer::link_doubts::LinkDoubts;
use bailiwick_answer::order::Matches;
use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_policy::Order;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::number_or_address;
use bailiwick_types::{RequestId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use crate::found::{FoundError, FoundFile};

/// The people whom a search found for an order, without the proofs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchSummary {
    /// The search.
    pub request: RequestId,
    /// Whether it examined all the records that it selected.
    pub(crate) is_whole: bool,
    /// For each number and address in its canonical form, the people whom the order can mean, and
    /// the counts.
    pub(crate) people: BTreeMap<String, (Vec<SubjectPseudonym>, Matches)>,
    /// For each number and address, when and by which edges the links to those people were stored.
    #[serde(default)]
    pub(crate) origins: BTreeMap<String, Vec<RecordOrigin>>,
}

impl SearchSummary {
    /// Summarises the result of a search. `key` is the pseudonym key of its jurisdiction.
    ///
    /// # Errors
    /// Returns [`FoundError::OtherOrder`] if the search covered none of the order's targets.
    pub fn new(file: &FoundFile, order: &Order, key: &PseudonymKey) -> Result<Self, FoundError> {
        let results = file.people_of(order, key)?;

        // A damaged proof is reported when the order is entered.
        let origins = results
            .iter()
            .map(|(target, searched)| {
                let links = searched
                    .people
                    .iter()
                    .flat_map(|person| file.links_of(person, order).unwrap_or_default());
                (target.clone(), links.map(|link| link.origin()).collect())
            })
            .collect();

        let people = results.into_iter().map(|(target, searched)| {
            let people = searched.people.iter().map(|person| person.subject);
            let users = searched.accounts_found();
            let fits_nobody = match searched.people.len() {
                0 => users > searched.other_ports(),
                1 => searched.needs_choice(),
                _ => false,
            };

            // A rival here can be the very account that another jurisdiction has found.
            let rivals = if searched.comparison.people.is_empty() {
                searched.rivals.len()
            } else {
                0
            };

            let matches = Matches {
                accounts: searched.people.len(),
                other_ports: searched.other_ports(),
                is_ambiguous: searched.needs_choice(),
                is_successive: searched.is_successive() && searched.needs_choice(),
                unfitting_users: if fits_nobody { users } else { 0 },
                is_outranked: searched.comparison.is_outranked,
                is_shared: searched.comparison.is_shared,
                requested: 0,
                doubts: LinkDoubts {
                    rivals: u32::try_from(rivals).unwrap_or(u32::MAX),
                    has_uncounted_rivals: rivals
                        < searched.rivals.len() + searched.comparison.rivals,
                    late_ends: searched
                        .people
                        .iter()
                        .filter(|person| person.late_end.is_some())
                        .count(),
                    ..LinkDoubts::default()
                },
            };
            (target, (people.collect(), matches))
        });

        Ok(Self {
            request: file.request,
            is_whole: file.is_whole(),
            people: people.collect(),
            origins,
        })
    }

    /// Returns the people whom the order can mean by a number or an address. Returns `None` if the
    /// search did not cover it completely.
    pub fn people_of(&self, target: &str) -> Option<Vec<SubjectPseudonym>> {
        let (people, _) = self.people.get(&number_or_address(target)?.1)?;
        self.is_whole.then(|| people.clone())
    }

    /// Returns whether the order can mean one of `subjects` by a number or an address.
    pub(crate) fn leads_to(&self, target: &str, subjects: &BTreeSet<SubjectPseudonym>) -> bool {
        number_or_address(target)
            .and_then(|(_, name)| self.people.get(&name))
            .is_some_and(|(people, _)| people.iter().any(|person| subjects.contains(person)))
    }

    /// Returns whether another jurisdiction's search has found users of the same number or address.
    pub fn has_users_elsewhere(&self) -> bool {
        self.people
            .values()
            .any(|(_, found)| found.is_outranked || found.is_shared)
    }

    /// Returns whether the search has found nobody whom the order can mean.
    pub fn is_empty(&self) -> bool {
        self.people.values().all(|(people, _)| people.is_empty())
    }

    /// Returns whether a letter that says that the search has found nobody would be false.
    pub fn fits_somebody(&self) -> bool {
        self.people
            .values()
            .any(|(people, found)| !people.is_empty() && found.unfitting_users == 0)
    }

    /// Returns a paragraph for each address that was used only with other ports or at other times
    /// than the order names. An incomplete search cannot tell that, and says so instead.
    pub(crate) fn other_users(&self, language: Language) -> Vec<String> {
        if !self.is_whole {
            return vec![partial_search(language)];
        }

        let describe = |(address, (people, matches)): (&String, &(Vec<_>, Matches))| {
            if matches.is_outranked || matches.is_shared {
                return None;
            }

            let address = address.parse().ok()?;
            if matches.unfitting_users > 0 {
                return Some(none_fits(language, address, matches.unfitting_users));
            }
            (people.is_empty() && matches.other_ports > 0)
                .then(|| nobody_named(language, address, matches.other_ports))
        };
        self.people.iter().filter_map(describe).collect()
    }
}
