//! The minutes that an order without a period keeps when it is entered again. Intake moves a request
//! to them, and the approvers allow no others. Both describe the case's earlier requests, and leave
//! the decision to this module.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use crate::order::OrderScope;

/// An earlier request with the same issuing state, authority and reference.
#[derive(Clone, Copy, Debug)]
pub struct CaseEntry<'a> {
    /// What it asks for.
    pub scope: &'a [ScopeLine],
    /// Its log time.
    pub logged_at: Timestamp,
    /// Whether it is a search.
    pub is_search: bool,
    /// Whether it has the same order.
    pub is_same_order: bool,
    /// What has become of it.
    pub progress: Progress,
    /// Whether a retraction has taken effect, or was undone, since its entry.
    pub is_outdated: bool,
}

/// How far an earlier request has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It may still be answered.
    Open,
    /// An approver has released its records.
    Released,
    /// It has no records. An approver has cleared its denial, or it has ended without that, as
    /// denials did up to 1.7.0.
    Denied,
    /// It was refused or recalled, or has lapsed, without a release.
    Stopped,
}

impl CaseEntry<'_> {
    /// Returns whether the authority may repeat it because its result is outdated.
    fn has_outdated_result(&self) -> bool {
        self.is_outdated && matches!(self.progress, Progress::Released | Progress::Denied)
    }

    /// Returns the minute of an outdated search that was entered while `ordered` was valid.
    fn search_minute(&self, ordered: &OrderScope) -> Option<Minute> {
        let is_in_time = (ordered.from..ordered.to).contains(&self.logged_at);
        (self.is_search && self.is_outdated && is_in_time).then(|| self.logged_at.minute())
    }

    /// Returns how the request binds the order, if it does.
    fn bond(&self) -> Option<Bond> {
        match self.progress {
            _ if self.is_search => None,
            _ if !self.is_same_order => self.has_outdated_result().then_some(Bond::Corrected),
            Progress::Released => Some(Bond::Released),
            Progress::Denied => Some(Bond::Denied),
            Progress::Open if self.is_outdated => Some(Bond::OpenBeforeRetraction),
            Progress::Open => Some(Bond::Open),
            Progress::Stopped => None,
        }
    }
}

/// How an earlier request binds an order to its minutes. The strongest comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Bond {
    /// It has opened records under this order.
    Released,
    /// It has answered this order without records.
    Denied,
    /// It may still answer this order, and was free to choose its minutes.
    OpenBeforeRetraction,
    /// It has answered another order of the case before a retraction, and this one may repeat that.
    Corrected,
    /// It may still answer this order.
    Open,
}

/// Returns the minute of the first search for one of the `identifiers` that an order may repeat.
pub fn first_search_minute(
    ordered: &OrderScope,
    identifiers: &BTreeSet<SubjectPseudonym>,
    entries: &[CaseEntry<'_>],
) -> Option<Minute> {
    let is_wanted = |line: &ScopeLine| identifiers.contains(&line.subject);
    entries
        .iter()
        .filter(|entry| entry.has_outdated_result() && entry.scope.iter().any(is_wanted))
        .filter_map(|entry| entry.search_minute(ordered))
        .min()
}

/// The minute for each subject of one request.
#[derive(Clone, Debug, Default)]
pub struct KeptMinutes {
    /// The minute of each subject that an earlier entry binds.
    by_subject: BTreeMap<SubjectPseudonym, Minute>,
    /// The minute that applies if no subject is bound.
    otherwise: Option<Minute>,
    /// The minutes for which some entry could ask at its log time.
    allowed: BTreeSet<Minute>,
    is_contested: bool,
}

impl KeptMinutes {
    /// Finds the minutes for a request with this `scope`, given its case's `entries` in the order of
    /// the log. People whom only a repeated search for the `identifiers` has found get the minute of
    /// the first search.
    ///
    /// # Security
    /// Anything can be entered as a request. A minute therefore counts only if the order allowed it
    /// at the log time of some entry. That does not depend on what becomes of the entry, so a minute
    /// that has counted once always does.
    pub fn find(
        ordered: &OrderScope,
        scope: &[ScopeLine],
        identifiers: &BTreeSet<SubjectPseudonym>,
        entries: &[CaseEntry<'_>],
    ) -> Self {
        let mut allowed = BTreeSet::new();
        for entry in entries {
            allowed.extend(entry.search_minute(ordered));
            if !entry.is_search && (entry.is_same_order || entry.is_outdated) {
                allowed.extend(ordered.current_minutes(entry.scope, entry.logged_at));
            }
        }

        let mut lines: Vec<(Bond, &ScopeLine)> = entries
            .iter()
            .filter_map(|entry| Some((entry.bond()?, entry.scope)))
            .flat_map(|(bond, lines)| lines.iter().map(move |line| (bond, line)))
            .filter(|(_, line)| {
                line.categories.contains(&Category::Phone)
                    && allowed.contains(&line.from)
                    && scope.iter().any(|own| own.subject == line.subject)
            })
            .collect();
        lines.sort_by_key(|(bond, _)| *bond);

        let mut by_subject = BTreeMap::new();
        let mut is_contested = false;
        for (bond, line) in lines {
            let minute = *by_subject.entry(line.subject).or_insert(line.from);
            let is_open = matches!(bond, Bond::Open | Bond::OpenBeforeRetraction);
            is_contested |= is_open && minute != line.from;
        }

        Self {
            by_subject,
            otherwise: first_search_minute(ordered, identifiers, entries),
            allowed,
            is_contested,
        }
    }

    /// Lets a request that nothing binds keep the `minute` of an earlier entry. That entry may have
    /// ended since intake looked at it, or the request may replace it.
    pub fn allow_copy(&mut self, minute: Minute) {
        if self.allowed.contains(&minute) {
            self.otherwise.get_or_insert(minute);
        }
    }

    /// Returns whether an open entry has another minute for a subject than a further entry. Either
    /// may be invalid, so no minute is safe until that entry has ended or is released.
    pub fn is_contested(&self) -> bool {
        self.is_contested
    }

    /// Returns the earliest minute, unless the request is free to ask for the present.
    pub fn earliest(&self) -> Option<Minute> {
        self.by_subject.values().min().copied().or(self.otherwise)
    }

    /// Returns a subject's minute. One that no entry binds gets the earliest.
    pub fn for_subject(&self, subject: SubjectPseudonym) -> Option<Minute> {
        self.by_subject.get(&subject).copied().or(self.earliest())
    }
}
