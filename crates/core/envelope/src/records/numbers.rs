//! Decides which of a subject's phone numbers was in force at a given time
//! (docs/explanation/cryptography.md section 15).
//!
//! A number is in force from the minute in which it was confirmed until the account confirms
//! another number or the backend ends it. A request's window therefore selects the phone records
//! inside it, and also the last one before it, which is called the *carried* record.
//!
//! ```text
//! confirmed    A        B              C           D
//! window                      [---------------)
//! selected              B (carried)    C
//! ```
//! Vaults apply this rule to their stores, and approvers to the labels that the vaults send them.

use std::collections::BTreeMap;

use bailiwick_types::{Category, Minute, RecordId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::label::Label;
use crate::request::ScopeLine;

impl ScopeLine {
    /// Returns whether this scope line asks for the phone numbers of `subject`.
    pub fn asks_for_numbers_of(&self, subject: &SubjectPseudonym) -> bool {
        self.subject == *subject && self.categories.contains(&Category::Phone)
    }

    /// Returns whether a record is a phone number of this scope line's subject from before its time
    /// window. Such a number may still have been in use when the window began.
    pub fn may_carry(&self, label: &Label) -> bool {
        label.category == Category::Phone
            && self.asks_for_numbers_of(&label.subject)
            && label.minute < self.from
    }

    /// Returns a scope line for the subject's phone numbers from the earlier minute `confirmed`
    /// until this line's window begins.
    pub fn carried_from(&self, confirmed: Minute) -> Self {
        Self {
            subject: self.subject,
            categories: vec![Category::Phone],
            from: confirmed,
            to: self.from,
        }
    }
}

/// Checks, label by label, that the phone numbers which a selection carries into a window from
/// before it are all from one minute. Doubtful records, which end no number, may follow that
/// minute.
///
/// The labels alone cannot show that this is the last such minute before the window. For that, an
/// approver compares [`CarriedNumbers::lines`] with other vaults' lists and with the logged
/// indexes.
#[derive(Clone, Debug, Default)]
pub struct CarriedNumbers {
    /// For each subject and start of a window, the minute of the earliest carried record, and that
    /// of the latest one that is not doubtful.
    in_force: BTreeMap<(SubjectPseudonym, Minute), (Minute, Option<Minute>)>,
}

impl CarriedNumbers {
    /// Returns whether a selection may contain this record, given the records that were checked
    /// before it.
    ///
    /// `is_doubtful` says that the record may be forged, or was stored too late to end a number.
    pub fn admits(&mut self, scope: &[ScopeLine], label: &Label, is_doubtful: bool) -> bool {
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
            .filter(|from| label.minute < *from)
            .min();
        match next_window {
            // A number that was confirmed in the window's first minute does not exclude a carried
            // one, which may have been in force for the first seconds.
            Some(from) if !is_inside => {
                let (earliest, last_sound) = self
                    .in_force
                    .entry((label.subject, from))
                    .or_insert((label.minute, None));
                *earliest = label.minute.min(*earliest);
                *last_sound = (!is_doubtful).then_some(label.minute).max(*last_sound);
                *last_sound <= Some(*earliest)
            }
            _ => is_inside,
        }
    }

    /// Returns, for each selected phone number that was confirmed before a request's time window,
    /// the time from its confirmation until the window begins. A correct selection has all of the
    /// subject's phone records from that time.
    pub fn lines(&self) -> Vec<ScopeLine> {
        self.in_force
            .iter()
            .map(|((subject, window), (confirmed, _))| ScopeLine {
                subject: *subject,
                categories: vec![Category::Phone],
                from: *confirmed,
                to: *window,
            })
            .collect()
    }
}

/// A short tag by which a vault can tell whether two records of one account have the same phone
/// number.
///
/// The first two bytes identify the edges' key. The other two depend on that key, the account and
/// the number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberTag(pub [u8; 4]);

impl NumberTag {
    /// The placeholder for a record without a keyed hash of its phone number: an IP address, or a
    /// number that was stored without one.
    pub const NONE: Self = Self([0; 4]);

    /// Returns whether two records of one account have the same number, or `None` if their tags
    /// cannot be compared.
    ///
    /// Different numbers have the same tag once in 65,536 times.
    pub fn is_same_number(self, other: Self) -> Option<bool> {
        let is_comparable =
            self != Self::NONE && other != Self::NONE && self.0[..2] == other.0[..2];
        is_comparable.then_some(self == other)
    }
}

/// The time during which an account had a phone number, in whole minutes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NumberSpan {
    /// The minute of the first stored confirmation since which the account has had the number
    /// without a break.
    pub from: Minute,
    /// The minute in which the account stopped having the number, if that is known. It can be the
    /// minute `from`.
    pub end: NumberEnd,
}

impl NumberSpan {
    /// Creates a span.
    pub fn new(from: Minute, end: NumberEnd) -> Self {
        Self { from, end }
    }
}

/// A phone record's span under its own pseudonym, and the record that this span may continue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NumberLink {
    /// The record's id.
    pub record: RecordId,
    /// The record's span.
    pub span: NumberSpan,
    /// The id of a record of the same number under an earlier pseudonym key, if nothing under this
    /// pseudonym lies between the two.
    pub earlier: Option<RecordId>,
}

impl NumberLink {
    /// Creates a link.
    pub fn new(record: RecordId, span: NumberSpan, earlier: Option<RecordId>) -> Self {
        Self {
            record,
            span,
            earlier,
        }
    }

    /// Returns the minute since which the account has had the number under any pseudonym. An
    /// earlier record among `links` counts only if its own span lasts until this one begins.
    pub fn start(&self, links: &[Self]) -> Minute {
        let earlier = links.iter().find(|other| {
            Some(other.record) == self.earlier
                && other.span.from < self.span.from
                && other.span.end.minute() == Some(self.span.from)
        });
        earlier.map_or(self.span.from, |earlier| earlier.start(links))
    }
}

/// The end of a [`NumberSpan`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum NumberEnd {
    /// No end is known.
    Open,
    /// The account confirmed another number in this minute, or the backend ended this one.
    At(Minute),
    /// The account had the phone number at least until this minute, when it confirmed a number that
    /// may have been the same. The vault cannot tell, because the later record was deleted or the
    /// two records' keyed hashes of the number cannot be compared.
    NotBefore(Minute),
}

impl NumberEnd {
    /// Returns the first minute that the span does not cover, or `None` if it is still open.
    pub fn minute(self) -> Option<Minute> {
        match self {
            Self::Open => None,
            Self::At(minute) | Self::NotBefore(minute) => Some(minute),
        }
    }
}

/// An end of a phone number, with the time at which the vaults learnt of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StoredEnd {
    /// The end, rounded up to a minute.
    pub minute: Minute,
    /// The log time at which the ending arrived, or the edge's time when it sealed the next number.
    /// It is 0 if the vaults do not know it.
    pub stored_at: Timestamp,
}

impl StoredEnd {
    /// Creates an end.
    pub fn new(minute: Minute, stored_at: Timestamp) -> Self {
        Self { minute, stored_at }
    }
}

/// The result of a backend's report that an account no longer has its phone number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum EndingOutcome {
    /// The number was ended.
    Ended,
    /// The backend had already reported the same end of this phone number.
    Repeated,
    /// The account had no number just before the reported minute.
    NoNumber,
    /// The daily limit on ending phone numbers is reached, so no number was ended.
    OverBudget,
}

/// The phone numbers in use that are stored only under one ordinary key period, and so will be lost
/// with its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ExpiringNumbers {
    /// The time at which the period's keys are destroyed.
    pub lost_at: Timestamp,
    /// How many numbers are lost then.
    pub count: u64,
    /// Whether the count is estimated from a sample, because the period has many records.
    pub is_estimate: bool,
}

impl ExpiringNumbers {
    /// Creates the entry for one key period.
    pub fn new(lost_at: Timestamp, count: u64, is_estimate: bool) -> Self {
        Self {
            lost_at,
            count,
            is_estimate,
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::SessionId;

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

    fn phone_label(minute: u32) -> Label {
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
            (&[5, 10], true),
            (&[10, 4, 5], false),
            (&[20, 25], false),
            (&[40], false),
        ] {
            let mut carried = CarriedNumbers::default();
            let admits = |minute: &u32| carried.admits(&scope, &phone_label(*minute), false);
            assert_eq!(minutes.iter().all(admits), is_admitted, "{minutes:?}");
        }

        let mut carried = CarriedNumbers::default();
        assert!(
            carried.admits(&scope, &phone_label(5), false)
                && carried.admits(&scope, &phone_label(30), false)
        );
        assert_eq!(carried.lines(), [line(&[Category::Phone], 5, 10)]);
    }

    #[test]
    fn only_doubtful_records_may_follow_the_carried_minute() {
        let scope = [line(&Category::ALL, 10, 20)];
        for (records, is_admitted) in [
            (&[(3, false), (5, true), (7, true)][..], true),
            (&[(7, true), (5, true), (3, false)], true),
            (&[(3, true), (5, true)], true),
            (&[(3, true), (5, false)], false),
            (&[(5, false), (7, true), (3, false)], false),
        ] {
            let mut carried = CarriedNumbers::default();
            let admits = |(minute, is_doubtful): &(u32, bool)| {
                carried.admits(&scope, &phone_label(*minute), *is_doubtful)
            };
            assert_eq!(records.iter().all(admits), is_admitted, "{records:?}");
            assert_eq!(carried.lines(), [line(&[Category::Phone], 3, 10)]);
        }
    }

    #[test]
    fn only_a_number_that_is_asked_for_is_carried() {
        let admits = |categories: &[Category], label: &Label| {
            CarriedNumbers::default().admits(&[line(categories, 10, 20)], label, false)
        };
        let address = Label {
            category: Category::Ip,
            ..phone_label(5)
        };
        let of_another = Label {
            subject: SubjectPseudonym([9; 16]),
            ..phone_label(5)
        };
        assert!(admits(&Category::ALL, &phone_label(5)));
        assert!(!admits(&Category::ALL, &address));
        assert!(!admits(&Category::ALL, &of_another));
        assert!(!admits(&[Category::Ip], &phone_label(5)));
    }
}
