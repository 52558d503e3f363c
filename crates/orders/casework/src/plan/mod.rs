//! Decides which searches, requests and holds to enter for an order, and in which jurisdictions.
//!
//! [`plan`] is pure. The console and the commands make the lookups, show the [`Plan`] and carry it
//! out. They differ only in their [`Options`].

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::holdings::Holdings;
use bailiwick_policy::Policy;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::number_or_address;

use crate::standing::{Cause, Finding, Whereabouts, standing};

/// The part of an order that is to be entered. It has no `Debug`, because it names people.
#[derive(Clone, Default)]
pub struct Demand {
    /// The state that issued the order. The provider's own hold has none.
    pub forum: Option<Jurisdiction>,
    /// The accounts, as the order names them.
    pub accounts: Vec<String>,
    /// The phone numbers and IP addresses, whose users only a search can find.
    pub identifiers: Vec<String>,
    /// Whether the records are to be preserved rather than disclosed.
    pub is_preservation: bool,
}

impl Demand {
    /// Describes an order to disclose the records of `subjects`.
    pub fn disclosure(forum: Jurisdiction, subjects: &[String]) -> Self {
        Self {
            forum: Some(forum),
            is_preservation: false,
            ..Self::preservation(subjects)
        }
    }

    /// Describes an order to preserve the records of `subjects`.
    pub fn preservation(subjects: &[String]) -> Self {
        let (accounts, identifiers) = subjects
            .iter()
            .cloned()
            .partition(|subject| number_or_address(subject).is_none());
        Self {
            forum: None,
            accounts,
            identifiers,
            is_preservation: true,
        }
    }
}

/// What is known about the places of an order's records.
#[derive(Clone, Default)]
pub struct Lookups {
    /// Where each of [`Demand::accounts`] has records, if they were looked up.
    pub holdings: Option<Holdings>,
    /// The jurisdictions of [`crate::search::search_places`] that the cluster serves.
    pub searchable: Vec<Jurisdiction>,
    /// The results of the searches that have run.
    pub searches: BTreeMap<Jurisdiction, SearchFinding>,
}

/// The result of the searches in one jurisdiction.
#[derive(Clone, Default)]
pub struct SearchFinding {
    /// The numbers and addresses for which somebody was found.
    pub matched: Vec<String>,
    /// Those that single nobody out, and for which the clerk has chosen nobody. The console lists
    /// them, so that the rest of the order is entered. The commands refuse such an order instead.
    pub undecided: Vec<String>,
}

/// The caller's choices.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options<'a> {
    /// The jurisdictions that the clerk has chosen. If there are none, the lookups decide. A
    /// preservation is placed only in these.
    pub chosen: &'a [Jurisdiction],
    /// The order's [lead](bailiwick_policy::lead). Its accounts are requested there with or without
    /// records, unless the clerk has chosen other jurisdictions.
    pub home: Option<Jurisdiction>,
}

/// What to enter for an order.
#[derive(Clone, Default)]
pub struct Plan {
    /// The steps, in the sequence in which they are carried out.
    pub steps: Vec<Step>,
    /// What the clerk should know, because the steps leave it out.
    pub warnings: Vec<Warning>,
}

/// One search, request or hold.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Debug))]
pub struct Step {
    /// Where to enter it.
    pub jurisdiction: Jurisdiction,
    /// What to enter.
    pub action: Action,
    /// The subjects that it names.
    pub subjects: Vec<String>,
    /// Whether it also covers the people whom the search in this jurisdiction has found.
    pub uses_search: bool,
}

/// The kind of a [`Step`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A search for the users of numbers and addresses.
    Search,
    /// A request for disclosure.
    Request,
    /// A hold.
    Hold {
        /// The number of days that the policy grants at first.
        days: u32,
    },
}

/// Something that a [`Plan`] does not cover.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Debug))]
pub enum Warning {
    /// This account has no records anywhere, so it may be misspelt.
    NoRecords(String),
    /// The lookup failed in this jurisdiction for the given reason, and nothing is entered there.
    Unchecked(Jurisdiction, String),
    /// This jurisdiction has records or people of the order, but the clerk has not chosen it.
    LeftOut(Jurisdiction),
    /// The clerk has chosen this jurisdiction, but the order means nobody there.
    Nobody(Jurisdiction),
    /// These numbers or addresses are left out in this jurisdiction, because nobody was chosen.
    Undecided(Jurisdiction, Vec<String>),
    /// The records behind the numbers and addresses cannot all be preserved before a search.
    Unsearched,
    /// This subject has or may have records in this jurisdiction, whose policy allows no holds.
    Unprotected(Jurisdiction, String),
    /// This jurisdiction allows no holds, and the accounts were not looked up.
    NoHolds(Jurisdiction),
    /// This jurisdiction is the order's lead, but the clerk has not chosen it.
    NoLead(Jurisdiction),
}

impl Plan {
    /// Returns the jurisdictions of the steps whose action is `action`.
    pub fn places(&self, action: Action) -> Vec<Jurisdiction> {
        self.steps
            .iter()
            .filter(|step| step.action == action)
            .map(|step| step.jurisdiction)
            .collect()
    }
}

/// Plans an order. `policies` are those that the caller has, in any sequence.
pub fn plan(demand: &Demand, policies: &[Policy], lookups: &Lookups, options: Options<'_>) -> Plan {
    let planner = Planner {
        demand,
        policies,
        lookups,
        options,
    };
    if demand.is_preservation {
        planner.holds()
    } else if !demand.identifiers.is_empty() && lookups.searches.is_empty() {
        planner.searches()
    } else {
        planner.requests()
    }
}

struct Planner<'a> {
    demand: &'a Demand,
    policies: &'a [Policy],
    lookups: &'a Lookups,
    options: Options<'a>,
}

impl Planner<'_> {
    fn policy(&self, jurisdiction: Jurisdiction) -> Option<&Policy> {
        self.policies
            .iter()
            .find(|policy| policy.jurisdiction() == jurisdiction)
    }

    fn chosen(&self) -> BTreeSet<Jurisdiction> {
        self.options.chosen.iter().copied().collect()
    }

    fn search(&self, jurisdiction: Jurisdiction) -> Step {
        Step {
            jurisdiction,
            action: Action::Search,
            subjects: self.demand.identifiers.clone(),
            uses_search: false,
        }
    }

    /// Returns the demand's numbers and addresses that the search in `jurisdiction` lists under
    /// `list`.
    fn listed(
        &self,
        jurisdiction: Jurisdiction,
        list: fn(&SearchFinding) -> &Vec<String>,
    ) -> Vec<String> {
        // A search names a number in its canonical form, however the authority wrote it.
        let listed: Vec<_> = self
            .lookups
            .searches
            .get(&jurisdiction)
            .map(list)
            .into_iter()
            .flatten()
            .map(|name| number_or_address(name))
            .collect();
        let mut identifiers = self.demand.identifiers.clone();
        identifiers.retain(|subject| listed.contains(&number_or_address(subject)));
        identifiers
    }

    /// Returns whether the order means one of the people whom the search in `jurisdiction` has
    /// found.
    fn has_people(&self, jurisdiction: Jurisdiction) -> bool {
        let undecided = self.listed(jurisdiction, |finding| &finding.undecided);
        let matched = self.listed(jurisdiction, |finding| &finding.matched);
        matched.iter().any(|subject| !undecided.contains(subject))
    }

    fn searches(&self) -> Plan {
        let mut jurisdictions = self.chosen();
        if jurisdictions.is_empty() {
            jurisdictions.extend(&self.lookups.searchable);
        }
        // If no jurisdiction allows the search, the policy of the lead supplies the refusal.
        if jurisdictions.is_empty() {
            jurisdictions.extend(self.options.home);
        }
        Plan {
            steps: jurisdictions
                .into_iter()
                .map(|jurisdiction| self.search(jurisdiction))
                .collect(),
            warnings: Vec::new(),
        }
    }

    fn requests(&self) -> Plan {
        let Demand {
            accounts,
            identifiers,
            ..
        } = self.demand;

        let mut jurisdictions = Vec::from_iter(self.chosen());
        if jurisdictions.is_empty() {
            jurisdictions = self.likely_jurisdictions();
        }

        jurisdictions.sort_by_key(|jurisdiction| !self.has_people(*jurisdiction));
        let mut plan = Plan::default();
        for jurisdiction in jurisdictions {
            let uses_search = self.has_people(jurisdiction);
            let undecided = self.listed(jurisdiction, |finding| &finding.undecided);
            let mut subjects = accounts.clone();
            if uses_search {
                let decided = identifiers.iter().filter(|name| !undecided.contains(name));
                subjects.extend(decided.cloned());
            }

            if !undecided.is_empty() {
                plan.warnings
                    .push(Warning::Undecided(jurisdiction, undecided));
            } else if subjects.is_empty() {
                plan.warnings.push(Warning::Nobody(jurisdiction));
            }

            if !subjects.is_empty() {
                plan.steps.push(Step {
                    jurisdiction,
                    action: Action::Request,
                    subjects,
                    uses_search,
                });
            }
        }

        let gaps = self.gaps(&plan.places(Action::Request));
        plan.warnings.extend(gaps);
        plan
    }

    /// Returns the jurisdictions in which a search has found people whom the order means.
    fn jurisdictions_with_people(&self) -> BTreeSet<Jurisdiction> {
        self.lookups
            .searches
            .keys()
            .copied()
            .filter(|jurisdiction| self.has_people(*jurisdiction))
            .collect()
    }

    /// Returns the jurisdiction in which the order's accounts are always requested. An order
    /// without accounts has only its search there.
    fn lead(&self) -> Option<Jurisdiction> {
        if self.demand.accounts.is_empty() {
            return None;
        }
        self.options.home
    }

    /// Returns the jurisdictions for the requests, if the clerk has chosen none. A lead without
    /// records comes last, so that it cannot delay the others.
    fn likely_jurisdictions(&self) -> Vec<Jurisdiction> {
        let mut jurisdictions = self.jurisdictions_with_people();
        if let Some(holdings) = &self.lookups.holdings {
            let is_searched =
                |jurisdiction: &&Jurisdiction| self.lookups.searches.contains_key(*jurisdiction);
            jurisdictions.extend(holdings.found());
            jurisdictions.extend(holdings.unknown.keys().filter(is_searched));
        }
        let lead = self.lead().filter(|lead| !jurisdictions.contains(lead));
        jurisdictions.into_iter().chain(lead).collect()
    }

    /// Describes what the clerk would miss if the order were entered only in `jurisdictions`.
    fn gaps(&self, jurisdictions: &[Jurisdiction]) -> Vec<Warning> {
        let mut warnings = Vec::new();
        let mut whereabouts = Whereabouts::default();
        if let Some(holdings) = &self.lookups.holdings {
            // If nothing at all was found, the request's own result says so.
            let is_plain = holdings.found().is_empty() && self.lookups.searches.is_empty();
            let is_notable = !is_plain && !holdings.looked.is_empty();
            for (index, account) in self.demand.accounts.iter().enumerate() {
                if is_notable && !holdings.has_records(index) {
                    warnings.push(Warning::NoRecords(account.clone()));
                }
            }

            whereabouts.note_holdings(holdings, &self.demand.accounts);
        }

        for jurisdiction in self.jurisdictions_with_people() {
            for subject in self.listed(jurisdiction, |finding| &finding.matched) {
                whereabouts.note(jurisdiction, &subject, Finding::Records);
            }
        }

        let standing = standing(&whereabouts, &[], false);
        for part in standing.missing() {
            match &part.cause {
                _ if jurisdictions.contains(&part.jurisdiction) => {}
                Cause::FailedLookup(why) => {
                    warnings.push(Warning::Unchecked(part.jurisdiction, why.clone()));
                }
                _ => warnings.push(Warning::LeftOut(part.jurisdiction)),
            }
        }

        if let Some(lead) = self.lead()
            && !jurisdictions.contains(&lead)
        {
            warnings.push(Warning::NoLead(lead));
        }
        warnings
    }

    /// Plans a hold wherever one is allowed, with or without records, because a lookup can fail.
    fn holds(&self) -> Plan {
        let Lookups {
            searchable,
            searches,
            ..
        } = self.lookups;

        let mut subjects = &self.demand.accounts;

        // With nothing else to preserve, the desk checks whether the numbers are account ids.
        if subjects.is_empty() && searches.is_empty() {
            subjects = &self.demand.identifiers;
        }

        let mut plan = Plan::default();
        for jurisdiction in self.chosen() {
            let matched = self.listed(jurisdiction, |finding| &finding.matched);
            match self.policy(jurisdiction).and_then(Policy::law) {
                None => plan
                    .warnings
                    .extend(self.unprotected(jurisdiction, matched)),
                Some(_) if subjects.is_empty() && matched.is_empty() => {}
                Some(law) => plan.steps.push(Step {
                    jurisdiction,
                    action: Action::Hold {
                        days: law.preservation.initial_days,
                    },
                    subjects: subjects.clone(),
                    uses_search: !matched.is_empty(),
                }),
            }
        }

        if !self.demand.identifiers.is_empty() {
            let mut pending = searchable.clone();
            pending.retain(|jurisdiction| !searches.contains_key(jurisdiction));
            if searches.is_empty() || !pending.is_empty() {
                plan.warnings.push(Warning::Unsearched);
            }
            let steps = pending
                .into_iter()
                .map(|jurisdiction| self.search(jurisdiction));
            plan.steps.extend(steps);
        }

        plan
    }

    /// Names the subjects that stay unprotected in a jurisdiction that allows no holds. A search
    /// has found people there for the `matched` ones.
    fn unprotected(&self, jurisdiction: Jurisdiction, matched: Vec<String>) -> Vec<Warning> {
        let Some(holdings) = &self.lookups.holdings else {
            return vec![Warning::NoHolds(jurisdiction)];
        };
        let with_records = holdings.looked.get(&jurisdiction);
        self.demand
            .accounts
            .iter()
            .enumerate()
            .filter(|(index, _)| with_records.is_none_or(|found| found.contains(index)))
            .map(|(_, account)| account.clone())
            .chain(matched)
            .map(|subject| Warning::Unprotected(jurisdiction, subject))
            .collect()
    }
}
