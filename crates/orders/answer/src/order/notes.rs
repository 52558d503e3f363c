//! Decides which reservations apply to a row of the letter's table, and numbers them so that each
//! is printed once.
//!
//! # Security
//! A row that is refused or still open has no reservation, because one could show that its target
//! has records, or where.

use std::collections::BTreeSet;

use bailiwick_envelope::search::SearchGap;
use bailiwick_types::{Category, Jurisdiction};

use super::letter::OrderLetter;
use super::{Outcome, Part, Status, words};
use crate::cover::Cover;
use crate::language::Language;
use crate::last_address::Unasked;
use crate::letter::{MAY_LACK_RECORDS, RETRACTED, RETRACTIONS_UNCHECKED, UNDONE_LATE};
use crate::loss::{self, Statements};
use crate::pdf::Paragraph;
use crate::readable::format_period;
use crate::record::AnswerRecord;
use crate::retention::RetentionLimit;
use crate::unsearched;

/// The reservations that a letter has printed so far. Each one's number follows from its position.
pub(super) struct Notes {
    language: Language,
    printed: Vec<String>,
}

impl Notes {
    pub(super) fn new(language: Language) -> Self {
        Self {
            language,
            printed: Vec::new(),
        }
    }

    /// Returns the paragraphs that state the new ones among `reservations`, and refer to the
    /// others.
    pub(super) fn cite(&mut self, reservations: Vec<String>) -> Vec<Paragraph> {
        let known = self.printed.len();
        let mut earlier = BTreeSet::new();
        let mut paragraphs = Vec::new();
        for text in reservations {
            match self.printed.iter().position(|printed| *printed == text) {
                Some(position) if position < known => {
                    earlier.insert(position + 1);
                }
                Some(_) => {}
                None => {
                    let number = (self.printed.len() + 1).to_string();
                    let label = words::note(self.language, &number);
                    paragraphs.push(Paragraph::Plain(format!("{label} {text}")));
                    self.printed.push(text);
                }
            }
        }

        let reference = match earlier.len() {
            0 => return paragraphs,
            1 => words::note_applies,
            _ => words::notes_apply,
        };

        let numbers: Vec<String> = earlier.iter().map(usize::to_string).collect();

        paragraphs.push(Paragraph::Plain(reference(
            self.language,
            &numbers.join(", "),
        )));
        paragraphs
    }
}

/// Returns whether a statement says anything about the records.
pub(super) fn is_result(outcome: &Outcome) -> bool {
    !matches!(
        outcome,
        Outcome::Open
            | Outcome::Refused
            | Outcome::NotSearched
            | Outcome::RestNotSearched
            | Outcome::OddSpelling
    )
}

impl OrderLetter<'_> {
    /// Returns the reservations about one statement on the target at `position`.
    pub(super) fn of_outcome(&self, position: usize, outcome: &Outcome) -> Vec<String> {
        if !is_result(outcome) {
            return Vec::new();
        }

        let sources = self.sources(position, outcome);
        let mut reservations = Vec::new();
        if let Some(part) = outcome.denial()
            && let Some(enclosure) = self.enclosure(part)
            && let Some(search) = self.address_search(position, enclosure)
        {
            // The annex names the accounts to which the address led, although they have no records.
            let records = &enclosure.records;
            let has_none = |account: &&String| records.iter().all(|own| own.account != **account);
            for account in search.accounts.iter().filter(has_none) {
                let cover = &enclosure.cover;
                let language = self.outline.language;
                let link = (&*self.outline.targets[position].name, account.as_str());
                reservations.extend(search.reservations(account, records, language));
                reservations.extend(crate::links::reservations(cover, link, records, language));
            }
        }

        if reservations.is_empty() {
            reservations.extend(self.about_unnamed(position, outcome, &sources));
        }

        if self.outline.targets[position].kind == Some(Category::Phone)
            && matches!(
                outcome,
                Outcome::NothingOfAccount { .. } | Outcome::NothingOfAccounts { .. }
            )
        {
            reservations.push(self.say(crate::elsewhere::HOLDER_NOT_CHECKED).to_owned());
        }

        reservations.extend(self.about_unasked(position, &sources));
        reservations.extend(self.about_gaps(position, outcome, &sources));
        reservations.extend(self.about_retention(position, outcome, &sources));

        for enclosure in sources
            .iter()
            .filter_map(|(number, _)| self.enclosure(*number))
        {
            let count = enclosure.cover.unreadable_records;
            let language = self.outline.language;
            if count > 0 {
                let missing = words::unreadable_records(language, count);
                reservations.push(format!("{missing} {}", self.say(words::UNREADABLE_EFFECT)));
            }
        }

        let any_cover = |says: fn(&Cover) -> bool| {
            sources
                .iter()
                .filter_map(|(number, _)| self.enclosure(*number))
                .any(|enclosure| says(&enclosure.cover))
        };
        if self.outline.may_lack_records || any_cover(|cover| cover.may_lack_records) {
            reservations.push(self.say(MAY_LACK_RECORDS).to_owned());
        }
        if self.outline.has_retractions || any_cover(|cover| cover.has_retractions) {
            reservations.push(self.say(RETRACTED).to_owned());
        }
        if self.outline.has_late_undoing || any_cover(|cover| cover.has_late_undoing) {
            reservations.push(self.say(UNDONE_LATE).to_owned());
        }
        if self.outline.has_unchecked_retractions {
            reservations.push(self.say(RETRACTIONS_UNCHECKED).to_owned());
        }
        if !self.outline.losses.is_empty() || any_cover(|cover| !cover.losses.is_empty()) {
            reservations.extend(self.about_losses());
        }

        reservations
    }

    /// Restates the times that the order names with the address at `position`, and gives the period
    /// searched if that is less than the order's.
    pub(super) fn about_times(&self, position: usize, outcome: &Outcome) -> Vec<String> {
        if !is_result(outcome) {
            return Vec::new();
        }

        let mut uses = Vec::new();
        let mut periods = BTreeSet::new();
        for (number, part) in self.sources(position, outcome) {
            if let Status::Searched(report) = &part.status
                && let Some(scope) = report.scopes.get(&position)
            {
                uses.extend_from_slice(&scope.uses);
                periods.extend(scope.period);
            }

            if let Some(enclosure) = self.enclosure(number)
                && let Some(search) = self.address_search(position, enclosure)
            {
                uses.extend_from_slice(&search.ordered);
            }
        }

        let language = self.outline.language;
        let searched = |period| words::period_searched(language, &format_period(period));
        uses.into_iter()
            .filter(|used| used.at.is_some())
            .map(|used| used.restate(language))
            .chain(periods.into_iter().map(searched))
            .collect()
    }

    /// Returns the reservations about the accounts that a search found, if a statement counts them
    /// but does not name them. It leaves out those that a note about a named account has stated.
    fn about_unnamed(
        &self,
        position: usize,
        outcome: &Outcome,
        sources: &[(usize, &Part)],
    ) -> Vec<String> {
        let counts_accounts = matches!(
            outcome,
            Outcome::NothingOfAccount { .. }
                | Outcome::NothingOfAccounts { .. }
                | Outcome::Ambiguous(_)
                | Outcome::Shared
                | Outcome::SuccessiveHolders(_)
        );

        let target = &self.outline.targets[position].name;
        let language = self.outline.language;
        let mut reservations = Vec::new();
        for (_, search) in sources {
            if let Status::Searched(report) = &search.status
                && let Some(matches) = report.matches.get(&position)
                && counts_accounts
            {
                let mut doubts = matches.doubts;

                // Several requests can be about the same account.
                let mut counted = BTreeSet::new();
                for (part, cover, account) in self.named_accounts(position) {
                    if self.outline.parts[part].jurisdiction == search.jurisdiction
                        && counted.insert(account)
                    {
                        doubts = doubts.without_stated(cover, (target.as_str(), account));
                    }
                }

                reservations.extend(doubts.reservations(target, language));
            }
        }

        if (counts_accounts || matches!(outcome, Outcome::Disclosed { .. }))
            && self.has_partial_count(position)
        {
            reservations.push(words::counted_apart(language, target));
        }

        reservations
    }

    /// Returns whether the letter can count a target's accounts in one of several searched
    /// jurisdictions. It does not show whether the others have any.
    fn has_partial_count(&self, position: usize) -> bool {
        let mut places = BTreeSet::new();
        let mut most = 0;
        for part in &self.outline.parts {
            if let Status::Searched(report) = &part.status
                && let Some(matches) = report.matches.get(&position)
            {
                places.insert(part.jurisdiction);
                most = most.max(matches.accounts);
            }
        }
        places.len() > 1 && most > 1
    }

    /// Returns the parts on which a statement rests, with their positions: its own, and the
    /// searches for its target. One that names no jurisdiction rests on those of every
    /// jurisdiction.
    fn sources(&self, position: usize, outcome: &Outcome) -> Vec<(usize, &Part)> {
        let own = match outcome {
            Outcome::Disclosed { part, .. }
            | Outcome::FormerHolder { part, .. }
            | Outcome::Unassigned { part }
            | Outcome::Unreadable { part }
            | Outcome::SearchIncomplete { part } => Some(*part),
            _ => outcome.denial(),
        };

        let parts = &self.outline.parts;
        let is_source = |(number, part): &(usize, &Part)| match (own, &part.status) {
            (Some(own), _) if own == *number => true,
            (_, Status::Searched(_)) => {
                part.targets.contains(&position)
                    && own.is_none_or(|own| parts[own].jurisdiction == part.jurisdiction)
            }
            // An annex can say that nobody is named, and why.
            (None, Status::Opened) => part.targets.contains(&position),
            _ => false,
        };

        parts.iter().enumerate().filter(is_source).collect()
    }

    /// Names the jurisdictions that could not be asked for a target's last address, unless the
    /// target's row has their own result.
    fn about_unasked(&self, position: usize, sources: &[(usize, &Part)]) -> Vec<String> {
        let is_found = self.outline.targets[position].kind.is_some();

        // Each jurisdiction's search can have found another account.
        let answered: Vec<Jurisdiction> = self.outcomes[position]
            .iter()
            .filter(|outcome| is_result(outcome) && !is_found)
            .flat_map(|outcome| self.sources(position, outcome))
            .filter(|(number, _)| self.unasked(*number).is_some())
            .map(|(_, part)| part.jurisdiction)
            .collect();

        sources
            .iter()
            .filter_map(|(number, _)| {
                let unasked = self.unasked(*number)?.without(&answered);
                unasked.reservation(is_found, self.outline.language)
            })
            .collect()
    }

    /// Returns where a part could not ask, or `None` if it has not looked for the last address.
    fn unasked(&self, number: usize) -> Option<&Unasked> {
        let part = &self.outline.parts[number];
        match self.enclosure(number) {
            Some(enclosure) => Some(&enclosure.cover.last_address.as_ref()?.unasked),
            None => part.last_address.map(|_| &part.unasked),
        }
    }

    /// Names the records that the search for a target could not examine, whatever it has found.
    fn about_gaps(
        &self,
        position: usize,
        outcome: &Outcome,
        sources: &[(usize, &Part)],
    ) -> Vec<String> {
        let Some(kind) = self.outline.targets[position].kind else {
            return Vec::new();
        };

        let mut gaps = BTreeSet::<&SearchGap>::new();
        let mut is_partial = false;
        let mut has_report = false;
        for (_, part) in sources {
            if let Status::Searched(report) = &part.status {
                gaps.extend(&report.gaps);
                is_partial |= !report.is_whole && report.matches.contains_key(&position);
                has_report = true;
            }
        }

        for enclosure in sources.iter().filter_map(|(part, _)| self.enclosure(*part)) {
            // Intake has read the gaps twice, and their bounds may have moved in between.
            if !has_report || gaps.is_empty() {
                gaps.extend(&enclosure.cover.gaps);
            }
            is_partial |= enclosure.cover.is_search_partial;
        }

        let gaps: Vec<_> = gaps
            .into_iter()
            .filter(|gap| gap.category == kind)
            .collect();
        let says_so = matches!(outcome, Outcome::SearchIncomplete { .. });
        let partial = (is_partial && !says_so).then(|| self.say(words::PARTIAL_SEARCH).to_owned());

        unsearched::reservation(&gaps, self.outline.language)
            .into_iter()
            .chain(partial)
            .collect()
    }

    /// Says from which day the kinds of record on which a statement rests are kept.
    fn about_retention(
        &self,
        position: usize,
        outcome: &Outcome,
        sources: &[(usize, &Part)],
    ) -> Vec<String> {
        let searched = self.outline.targets[position].kind;
        let mut affected: BTreeSet<(Jurisdiction, Category)> = BTreeSet::new();
        for (number, part) in sources {
            let is_asked = |kind| match self.enclosure(*number) {
                Some(enclosure) => enclosure.cover.asked.iter().any(|asked| asked.kind == kind),
                None => !part.is_search,
            };
            let kinds = self
                .limits(*number)
                .map(|limit| limit.kind)
                .filter(|kind| Some(*kind) == searched || is_asked(*kind));
            affected.extend(kinds.map(|kind| (part.jurisdiction, kind)));
        }

        if affected.is_empty() {
            return Vec::new();
        }

        // An order's requests are entered at different times, and the latest limit holds for them
        // all. A request whose result the letter hides must not show in that time.
        let describe = |(place, kind)| {
            let latest = self
                .shown_parts
                .iter()
                .filter(|part| self.outline.parts[**part].jurisdiction == place)
                .flat_map(|part| self.limits(*part))
                .filter(|limit| limit.kind == kind)
                .max_by_key(|limit| limit.kept_from)?;

            // The retention cannot have removed a newer address than one that it still keeps.
            let is_harmless = kind == Category::Ip
                && self.gives_last_address(outcome)
                && self.last_use(outcome) >= Some(latest.kept_from);
            (!is_harmless).then(|| latest.describe(place, self.outline.language))
        };

        affected.into_iter().filter_map(describe).collect()
    }

    /// Returns the positions of the parts on which any result in the table rests.
    pub(super) fn parts_with_results(&self) -> BTreeSet<usize> {
        let mut parts = BTreeSet::new();
        for (position, outcomes) in self.outcomes.iter().enumerate() {
            for outcome in outcomes.iter().filter(|outcome| is_result(outcome)) {
                let sources = self.sources(position, outcome);
                parts.extend(sources.iter().map(|(number, _)| number));
            }
        }
        parts
    }

    fn limits(&self, part: usize) -> impl Iterator<Item = &RetentionLimit> {
        let enclosure = self.enclosure(part).into_iter();
        let of_package = enclosure.flat_map(|enclosure| &enclosure.cover.retention);
        self.outline.parts[part].retention.iter().chain(of_package)
    }

    /// Returns the one reservation about all the losses that can affect the letter.
    fn about_losses(&self) -> Option<String> {
        let outline = self.outline;
        let enclosures = || self.annexes.iter().map(|(_, enclosure)| enclosure);
        let of_annexes = enclosures().flat_map(|enclosure| &enclosure.cover.losses);
        let losses: Vec<_> = outline.losses.iter().chain(of_annexes).copied().collect();
        let records = || enclosures().flat_map(|enclosure| &enclosure.records);
        let statements = Statements {
            has_records: records().next().is_some(),
            has_numbers: records().any(AnswerRecord::is_phone),
            has_search: outline.targets.iter().any(|target| target.kind.is_some()),
        };
        loss::full_reservation(&losses, statements, outline.language)
    }
}
