//! The minutes that an order without a period keeps when it is entered again. Intake moves a request
//! to them, and the approvers allow no others.

use std::collections::BTreeMap;

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

/// The minute for each subject of one request.
#[derive(Clone, Debug, Default)]
pub struct KeptMinutes {
    /// The minute of the first entry about each subject that has one.
    by_subject: BTreeMap<SubjectPseudonym, Minute>,
    /// The minute that applies if no subject has an entry.
    otherwise: Option<Minute>,
    is_contested: bool,
}

impl KeptMinutes {
    /// Finds the minutes for a request with this `scope`. The entries that bind it have the lines
    /// `answered` and `open`, each in the order of the log.
    pub fn new(
        scope: &[ScopeLine],
        answered: &[&ScopeLine],
        open: &[&ScopeLine],
        otherwise: Option<Minute>,
    ) -> Self {
        let is_relevant = |line: &&&ScopeLine| {
            line.categories.contains(&Category::Phone)
                && scope.iter().any(|own| own.subject == line.subject)
        };
        let mut by_subject = BTreeMap::new();
        for line in answered.iter().chain(open).filter(is_relevant) {
            by_subject.entry(line.subject).or_insert(line.from);
        }

        let is_contested = open
            .iter()
            .filter(is_relevant)
            .any(|line| by_subject[&line.subject] != line.from);
        Self {
            by_subject,
            otherwise,
            is_contested,
        }
    }

    /// Returns whether an open entry has another minute for a subject than a further entry. One of
    /// them is about to be refused, and until then it is unknown which minute counts.
    pub fn is_contested(&self) -> bool {
        self.is_contested
    }

    /// Returns the earliest minute, unless the request is free to ask for the present.
    pub fn first(&self) -> Option<Minute> {
        self.by_subject.values().min().copied().or(self.otherwise)
    }

    /// Returns a subject's minute. One without an earlier entry gets the earliest.
    pub fn of(&self, subject: SubjectPseudonym) -> Option<Minute> {
        self.by_subject.get(&subject).copied().or(self.first())
    }
}
