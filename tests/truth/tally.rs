//! Counts the statements that were checked, and keeps the false ones.

use std::collections::BTreeMap;

/// The ways in which the product can fail the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    /// An account is named for a number or an address that it did not have then.
    Person,
    /// A number, address, port, protocol or time of a login is wrong.
    Value,
    Start,
    End,
    /// "No end was reported", although one was.
    NoEnd,
    /// A thief's record is not marked, or a genuine one is.
    Forgery,
    /// A record is given to the wrong user of an account id.
    User,
    /// "None" or "not held", although the provider has such records.
    NoData,
    /// "Not searched", "refused" or another result that does not fit what was done.
    Outcome,
    /// A count, or the period that the letter states.
    Summary,
    /// The time of storage, or what the certificate says about it.
    Storage,
    /// A record that the order does not cover.
    Excess,
    /// The answer lacks something that the provider was told and may disclose.
    Withheld,
    /// The letter lacks a result for a target.
    Letters,
    /// Two letters or files of one answer disagree.
    Contradiction,
    RefusedEvent,
    /// The order could not be taken to its answer, or the answer could not be read.
    Unanswered,
}

#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub(crate) statements: usize,
    pub(crate) faults: Vec<(Class, String)>,
}

impl Tally {
    /// Counts one statement.
    pub(crate) fn check(&mut self, is_true: bool, class: Class, describe: impl FnOnce() -> String) {
        self.statements += 1;
        self.require(is_true, class, describe);
    }

    /// Checks something that is not a statement, such as that nothing is missing.
    pub(crate) fn require(&mut self, holds: bool, class: Class, describe: impl FnOnce() -> String) {
        if !holds {
            self.faults.push((class, describe()));
        }
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.statements += other.statements;
        self.faults.extend(other.faults);
    }

    pub(crate) fn by_class(&self) -> BTreeMap<Class, usize> {
        let mut counts = BTreeMap::new();
        for (class, _) in &self.faults {
            *counts.entry(*class).or_default() += 1;
        }
        counts
    }
}
