//! Writes the paragraphs below the table that limit its results: when the last address was searched
//! for, which time was not searched, and what an answer leaves open.
//!
//! # Security
//! They rest only on the results that the table shows, so they reveal no hidden, refused or open
//! part.

use std::collections::BTreeSet;

use bailiwick_types::{Category, Timestamp};

use super::letter::OrderLetter;
use super::notes::is_result;
use super::{Outcome, Status, words};
use crate::caveats::Denials;
use crate::formatting::name_search;
use crate::last_address::describe_search;
use crate::unsearched;

impl OrderLetter<'_> {
    /// Returns the paragraphs. A letter without a result has none.
    pub(super) fn about_extent(&self) -> Vec<String> {
        if !self.outcomes.iter().flatten().any(is_result) {
            return Vec::new();
        }

        let language = self.outline.language;
        let unsearched = self
            .outline
            .unsearched_before
            .map(|start| unsearched::before(start, language));

        let mut caveats = self.denials().caveats(language);
        if self
            .outcomes
            .iter()
            .flatten()
            .any(|outcome| self.gives_last_address(outcome))
        {
            caveats = format!("{} {caveats}", self.say(words::ONLY_LAST_ADDRESS));
        }

        self.last_address_searches()
            .into_iter()
            .map(|(place, search, end)| describe_search(&search, place, end, language))
            .chain(unsearched)
            .chain([caveats])
            .collect()
    }

    /// Returns the subject of a sentence in which a part has found nothing. The time of a search
    /// for the last address stands only below the table, unless it must tell two searches of one
    /// place apart.
    pub(super) fn name_search(&self, part: usize) -> String {
        let is_dated_below = self.cutoff(part).is_some() && {
            self.last_address_searches()
                .into_iter()
                .filter(|(place, ..)| *place == self.place(part))
                .count()
                == 1
        };
        let searched_at = self.searched_at(part).filter(|_| !is_dated_below);
        name_search(searched_at, self.outline.language)
    }

    /// Returns the first instant after a part's cut-off, if it has looked for the last address.
    pub(super) fn cutoff(&self, part: usize) -> Option<Timestamp> {
        let Some(enclosure) = self.enclosure(part) else {
            return self.outline.parts[part].last_address;
        };
        enclosure.cover.last_address.as_ref()?;
        Some(
            enclosure
                .cover
                .asked
                .iter()
                .find(|lookup| lookup.kind == Category::Ip)?
                .period
                .to,
        )
    }

    /// Returns whether a statement discloses the last address of its accounts.
    pub(super) fn gives_last_address(&self, outcome: &Outcome) -> bool {
        matches!(outcome, Outcome::Disclosed { part, .. } if self.cutoff(*part).is_some())
            && self.last_use(outcome).is_some()
    }

    /// Returns whether a part has looked up the phone numbers of accounts.
    pub(super) fn asks_for_numbers(&self, part: usize) -> bool {
        match (self.enclosure(part), &self.outline.parts[part].status) {
            (Some(enclosure), _) => enclosure
                .cover
                .asked
                .iter()
                .any(|lookup| lookup.kind == Category::Phone),
            (None, Status::NoData { kinds, .. }) => kinds.contains(&Category::Phone),
            (None, _) => false,
        }
    }

    fn searched_at(&self, part: usize) -> Option<Timestamp> {
        match self.enclosure(part) {
            Some(enclosure) => enclosure.cover.searched_at,
            None => self.outline.parts[part].searched_at,
        }
    }

    /// Returns the place, the dated name and the cut-off of each search for the last address.
    fn last_address_searches(&self) -> BTreeSet<(&str, String, Timestamp)> {
        self.shown_parts
            .iter()
            .filter_map(|&part| {
                let search = name_search(self.searched_at(part), self.outline.language);
                Some((self.place(part), search, self.cutoff(part)?))
            })
            .collect()
    }

    /// Collects what the table says was not found.
    fn denials(&self) -> Denials {
        let mut denials = Denials::default();
        for (target, outcomes) in self.outline.targets.iter().zip(&self.outcomes) {
            for outcome in outcomes {
                denials.records |= matches!(
                    outcome,
                    Outcome::OtherPorts(_) | Outcome::NoneFits(_) | Outcome::NoneFitsAnywhere
                );

                let Some(part) = outcome.denial() else {
                    continue;
                };

                let is_of_number = self.asks_for_numbers(part)
                    || (self.outline.parts[part].is_search && target.kind == Some(Category::Phone));
                let is_current = self
                    .enclosure(part)
                    .map_or(self.outline.period.is_none(), |annex| {
                        annex.cover.is_current
                    });
                denials.records = true;
                denials.number |= is_of_number;
                denials.current_number |= is_of_number && is_current;
                denials.last_address |= self.cutoff(part).is_some();
            }
        }

        // A disclosed account can lack one kind of record.
        for (_, annex) in &self.annexes {
            let enclosed: BTreeSet<(&str, bool)> = annex
                .records
                .iter()
                .map(|record| (record.account.as_str(), record.is_phone()))
                .collect();
            for lookup in &annex.cover.asked {
                let is_phone = lookup.kind == Category::Phone;
                if !enclosed.contains(&(lookup.account.as_str(), is_phone)) {
                    denials.records = true;
                    denials.number |= is_phone;
                    denials.current_number |= is_phone && annex.cover.is_current;
                    denials.last_address |= !is_phone && annex.cover.last_address.is_some();
                }
            }
        }

        denials
    }
}
