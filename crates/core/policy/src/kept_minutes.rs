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
}

impl KeptMinutes {
    /// Finds the minutes for a request with this `scope`. `earlier` has the lines of the entries that
    /// bind it, in the order of the log.
    pub fn new<'a>(
        scope: &[ScopeLine],
        earlier: impl IntoIterator<Item = &'a ScopeLine>,
        otherwise: Option<Minute>,
    ) -> Self {
        let mut by_subject = BTreeMap::new();
        for line in earlier {
            let is_asked = scope.iter().any(|own| own.subject == line.subject);
            if is_asked && line.categories.contains(&Category::Phone) {
                by_subject.entry(line.subject).or_insert(line.from);
            }
        }
        Self {
            by_subject,
            otherwise,
        }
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
