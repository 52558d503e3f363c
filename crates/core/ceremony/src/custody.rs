//! Says which jurisdiction keeps each country's records under a bundle, and finds the countries
//! whose custody a new bundle changes. Stored records never move, so their endings must follow
//! them.

#[cfg(feature = "full")]
use std::collections::{BTreeMap, BTreeSet};
#[cfg(feature = "full")]
use std::fmt;

use bailiwick_types::Jurisdiction;

use crate::bundle::Bundle;
#[cfg(feature = "full")]
use crate::error::{CeremonyError, require};
#[cfg(feature = "full")]
use crate::roster::Roster;
use crate::services::EarlierCustody;
#[cfg(feature = "full")]
use crate::services::{ServiceSettings, Unserved};

#[cfg(feature = "full")]
impl EarlierCustody {
    /// Returns the table that says this at the end of an organisation's settings.
    pub fn to_settings(self) -> String {
        let country = self
            .country
            .map_or(String::new(), |code| format!("country = \"{code}\"\n"));
        let until = self
            .until
            .map_or(String::new(), |until| format!("until = {until}\n"));
        format!(
            "\n# {self}. Delete this table to stop that.\n[[earlier_custody]]\n{country}kept_in = \"{}\"\n{until}",
            self.kept_in
        )
    }
}

#[cfg(feature = "full")]
impl fmt::Display for EarlierCustody {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let country = self
            .country
            .as_ref()
            .map_or("other countries", |country| country.as_str());
        let kept_in = self.kept_in;
        write!(
            f,
            "{kept_in} may have numbers of users in {country}, so it gets their endings too"
        )
    }
}

impl Bundle {
    /// Returns the jurisdiction that keeps the records whose country is not known. Only the
    /// provider's bundle names one.
    pub fn default_jurisdiction(&self) -> Option<Jurisdiction> {
        let first = self.own.jurisdictions.first().map(|served| served.code);
        self.services
            .edge
            .as_ref()
            .and_then(|edge| edge.unknown)
            .or(first)
    }

    /// Lists the earlier custodies whose jurisdictions still exist.
    pub fn earlier_custodies(&self) -> Vec<EarlierCustody> {
        let mut all = self.services.earlier_custody.clone();
        all.retain(|earlier| self.serves(earlier.kept_in));
        all
    }

    fn serves(&self, jurisdiction: Jurisdiction) -> bool {
        self.own
            .jurisdictions
            .iter()
            .any(|served| served.code == jurisdiction)
    }
}

#[cfg(feature = "full")]
impl Bundle {
    /// Returns whether the default jurisdiction also keeps the records of countries without one.
    pub fn keeps_other_countries(&self) -> bool {
        self.services
            .edge
            .iter()
            .any(|edge| edge.unserved == Some(Unserved::Unknown))
    }

    /// Lists the earlier custodies that arise if this bundle follows `before`, and that it lacks.
    pub fn custodies_left_since(&self, before: &Self) -> BTreeSet<EarlierCustody> {
        let old = before.keepers();
        let new = self.keepers();
        let of_others = self
            .services
            .earlier_custody
            .iter()
            .filter(|earlier| earlier.country.is_none())
            .map(|earlier| earlier.kept_in);

        let mut left = BTreeSet::new();
        for &country in old.keys().chain(new.keys()) {
            let keepers: Vec<Jurisdiction> = match old.get(&country) {
                Some(keeper) => vec![*keeper],
                None if country.is_none() => Vec::new(),
                None => old
                    .get(&None)
                    .copied()
                    .into_iter()
                    .chain(of_others.clone())
                    .collect(),
            };

            let present = new.get(&country).or(new.get(&None));
            left.extend(
                keepers
                    .into_iter()
                    .filter(|keeper| Some(keeper) != present && self.serves(*keeper))
                    .map(|kept_in| EarlierCustody {
                        country,
                        kept_in,
                        until: None,
                    }),
            );
        }

        for &known in &self.services.earlier_custody {
            left.remove(&EarlierCustody {
                until: None,
                ..known
            });
        }

        left
    }

    /// Maps each country to the jurisdiction that keeps its numbers. `None` stands for all others.
    fn keepers(&self) -> BTreeMap<Option<Jurisdiction>, Jurisdiction> {
        let served = &self.own.jurisdictions;
        let keeps_others = self.keeps_other_countries()
            || (self.services.store_foreign_numbers && served.len() == 1);
        let others = self.default_jurisdiction().filter(|_| keeps_others);
        self.services
            .edge
            .iter()
            .flat_map(|edge| edge.territories.clone())
            .chain(served.iter().map(|served| (served.code, served.code)))
            .map(|(country, keeper)| (Some(country), keeper))
            .chain(others.map(|keeper| (None, keeper)))
            .collect()
    }
}

#[cfg(feature = "full")]
impl ServiceSettings {
    /// Checks the jurisdictions that the settings name, because an edge does not start with wrong
    /// ones.
    pub(crate) fn check_custody(&self, own: &Roster) -> Result<(), CeremonyError> {
        let serves = |code: Jurisdiction| own.jurisdictions.iter().any(|it| it.code == code);
        let edge = self.edge.clone().unwrap_or_default();
        if let Some(default) = edge.unknown {
            require!(
                serves(default),
                "settings: [edge]: `unknown` names {default}, which has no policy"
            );
        }

        for (territory, state) in edge.territories {
            require!(
                !serves(territory),
                "settings: [edge]: `territories` has {territory}, which has a policy of its own"
            );
            require!(
                serves(state),
                "settings: [edge]: `territories` gives {territory} to {state}, which has no policy"
            );
        }

        for EarlierCustody { kept_in, .. } in &self.earlier_custody {
            require!(
                own.pseudonym_keys.contains_key(kept_in),
                "settings: [[earlier_custody]]: `kept_in` names {kept_in}, which never had a policy"
            );
        }

        Ok(())
    }
}
