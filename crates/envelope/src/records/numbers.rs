//! When a phone number is in force (docs/cryptography.md section 15).
//!
//! A phone record starts a state: the number is in force from the minute in which it was confirmed until the minute in
//! which the account confirms another number or the backend ends it. A window therefore selects the records inside it, and
//! the last one before it, which is called the *carried* record.
//!
//! ```text
//! confirmed    A        B              C           D
//! window                      [---------------)
//! selected              B (carried)    C
//! ```
//! Vaults apply this rule to their stores, and members to the labels that they are shown.

use std::collections::BTreeMap;

use bailiwick_types::{Category, Minute, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use crate::label::Label;
use crate::request::ScopeLine;

impl ScopeLine {
    /// Whether the line asks for the phone numbers of this subject.
    pub fn asks_for_numbers_of(&self, subject: &SubjectPseudonym) -> bool {
        self.subject == *subject && self.categories.contains(&Category::Phone)
    }

    /// Whether a record could be carried into the window: it is a number of the subject from before the window.
    pub fn may_carry(&self, label: &Label) -> bool {
        label.category == Category::Phone
            && self.asks_for_numbers_of(&label.subject)
            && label.minute < self.from
    }

    /// The line that selects a number confirmed in this earlier minute, and every number from then until the window.
    pub fn carried_from(&self, confirmed: Minute) -> Self {
        Self {
            subject: self.subject,
            categories: vec![Category::Phone],
            from: confirmed,
            to: self.from,
        }
    }
}

/// Checks, label by label, that a list carries at most one minute's numbers into each window.
///
/// The labels alone cannot show that this minute is the last one before the window. A member compares
/// [`CarriedNumbers::lines`] with other voters' lists and with the log's indexes for that.
#[derive(Clone, Debug, Default)]
pub struct CarriedNumbers {
    /// For each subject and first minute of a window, the minute of the number that is in force then.
    in_force: BTreeMap<(SubjectPseudonym, Minute), Minute>,
}

impl CarriedNumbers {
    /// Whether the list may have this record, given the records that it had before.
    pub fn admits(&mut self, scope: &[ScopeLine], label: &Label) -> bool {
        let is_inside = scope
            .iter()
            .any(|line| line.covers(&label.subject, label.category, label.minute));
        if label.category != Category::Phone {
            return is_inside;
        }
        let next_window = scope
            .iter()
            .filter(|line| line.asks_for_numbers_of(&label.subject))
            .map(|line| line.from)
            .filter(|from| label.minute <= *from)
            .min();
        match next_window {
            // A number from a window's first minute has ended the one before it, so it takes the same place.
            Some(from) if !is_inside || from == label.minute => {
                let known = self.in_force.entry((label.subject, from));
                *known.or_insert(label.minute) == label.minute
            }
            _ => is_inside,
        }
    }

    /// The time from each carried number until its window. A correct list has every number that these lines cover.
    pub fn lines(&self) -> Vec<ScopeLine> {
        self.in_force
            .iter()
            .filter(|((_, window), confirmed)| *confirmed < window)
            .map(|((subject, window), confirmed)| ScopeLine {
                subject: *subject,
                categories: vec![Category::Phone],
                from: *confirmed,
                to: *window,
            })
            .collect()
    }
}

/// Tells a vault whether two records of one account have the same number.
///
/// The first two bytes name the edges' key, and the other two depend on that key, the account and the number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberTag(pub [u8; 4]);

impl NumberTag {
    /// The tag of an IP address, and of a number that was stored without a tag.
    pub const NONE: Self = Self([0; 4]);

    /// Whether two records of one account have the same number, or `None` if their tags cannot be compared.
    ///
    /// Different numbers have the same tag once in 65,536 times.
    pub fn is_same_number(self, other: Self) -> Option<bool> {
        let is_comparable =
            self != Self::NONE && other != Self::NONE && self.0[..2] == other.0[..2];
        is_comparable.then_some(self == other)
    }
}

/// When an account had a number, in whole minutes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NumberSpan {
    /// The first stored confirmation since which the account has had the number without a break.
    pub from: Minute,
    /// The first minute in which it no longer had it.
    pub end: NumberEnd,
}

impl NumberSpan {
    /// Creates a span.
    pub fn new(from: Minute, end: NumberEnd) -> Self {
        Self { from, end }
    }
}

/// How a [`NumberSpan`] ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum NumberEnd {
    /// The account still has the number.
    Open,
    /// The account confirmed another number in this minute, or the backend ended this one.
    At(Minute),
    /// The account confirmed a number in this minute, which may have been the same one: that record was deleted, or the tags
    /// cannot be compared.
    NotBefore(Minute),
}

impl NumberEnd {
    /// The first minute that the span does not cover.
    pub fn minute(self) -> Option<Minute> {
        match self {
            Self::Open => None,
            Self::At(minute) | Self::NotBefore(minute) => Some(minute),
        }
    }
}

/// What became of a backend's statement that an account's number has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum EndingOutcome {
    /// The number was ended.
    Ended,
    /// The same ending was recorded before.
    Repeated,
    /// The account had no number just before that minute.
    NoNumber,
    /// The day's budget of endings is used up. Nothing was changed.
    OverBudget,
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{RecordId, SessionId};

    use super::*;

    const SUBJECT: SubjectPseudonym = SubjectPseudonym([1; 16]);

    fn line(categories: &[Category], from: u32, to: u32) -> ScopeLine {
        ScopeLine {
            subject: SUBJECT,
            categories: categories.to_vec(),
            from: Minute(from),
            to: Minute(to),
        }
    }

    fn number(minute: u32) -> Label {
        Label {
            sid: SessionId([2; 32]),
            block: 0,
            index: 0,
            jurisdiction: "DE".parse().expect("a jurisdiction"),
            edge: "edge-1".parse().expect("a name"),
            record: RecordId([3; 16]),
            pseudonym_version: 1,
            subject: SUBJECT,
            category: Category::Phone,
            minute: Minute(minute),
        }
    }

    #[test]
    fn each_window_carries_the_numbers_of_one_minute() {
        let scope = [line(&Category::ALL, 10, 20), line(&Category::ALL, 30, 40)];
        for (minutes, is_admitted) in [
            (&[5, 5, 12, 19, 25, 39][..], true),
            (&[10, 10, 30], true),
            (&[4, 5], false),
            (&[5, 4], false),
            (&[5, 10], false),
            (&[10, 5], false),
            (&[20, 25], false),
            (&[40], false),
        ] {
            let mut carried = CarriedNumbers::default();
            let admits = |minute: &u32| carried.admits(&scope, &number(*minute));
            assert_eq!(minutes.iter().all(admits), is_admitted, "{minutes:?}");
        }
        let mut carried = CarriedNumbers::default();
        assert!(carried.admits(&scope, &number(5)) && carried.admits(&scope, &number(30)));
        assert_eq!(carried.lines(), [line(&[Category::Phone], 5, 10)]);
    }

    #[test]
    fn only_a_number_that_is_asked_for_is_carried() {
        let admits = |categories: &[Category], label: &Label| {
            CarriedNumbers::default().admits(&[line(categories, 10, 20)], label)
        };
        let address = Label {
            category: Category::Ip,
            ..number(5)
        };
        let of_another = Label {
            subject: SubjectPseudonym([9; 16]),
            ..number(5)
        };
        assert!(admits(&Category::ALL, &number(5)));
        assert!(!admits(&Category::ALL, &address));
        assert!(!admits(&Category::ALL, &of_another));
        assert!(!admits(&[Category::Ip], &number(5)));
    }
}
