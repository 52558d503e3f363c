//! Says which partitions have a subject's records, also after a jurisdiction has grown
//! (docs/explanation/cryptography.md, "Partitions").
//!
//! ```text
//! first partition    partition_of(subject, first count); it keeps the phone numbers for good
//! growth from M to N p = floor(h * N / 2^64), h = the first 8 bytes of H("partition", pseudonym, N)
//!                    later addresses go to p if p >= M, and otherwise stay where they went before
//! ```
//! A subject moves only to a new partition, so the subjects of an existing partition never change.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::partition::{PARTITIONS, partition_of, scale};
use crate::request::{DisclosureRequest, Purpose, ScopeLine};
use crate::tags::{HashTag, hash};

/// The time between a growth and the first address that its partitions accept. Edges learn of it
/// meanwhile, and no deletion that was sent without the new partitions covers so late an address.
pub const NOTICE: Duration = Duration::from_mins(30);

/// Every number of partitions that a jurisdiction has had.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    first: u16,
    /// Bit `n - 1` is set if the jurisdiction has grown to `n` partitions.
    later: u64,
}

impl Layout {
    /// Returns the layout of a jurisdiction that was created with `first` partitions.
    pub fn new(first: u16) -> Self {
        let first = first.clamp(1, PARTITIONS);
        Self { first, later: 0 }
    }

    /// Returns the layout after a growth, or `None` unless `count` is higher and at most 64.
    pub fn grown_to(self, count: u16) -> Option<Self> {
        (self.count() < count && count <= PARTITIONS).then(|| Self {
            later: self.later | (1 << (count - 1)),
            ..self
        })
    }

    /// Returns the first number of partitions. Only these have phone numbers.
    pub fn first(self) -> u16 {
        self.first
    }

    /// Returns the number of partitions.
    pub fn count(self) -> u16 {
        let highest = u64::BITS - self.later.leading_zeros();
        self.first.max(highest as u16)
    }

    /// Returns whether partitions have been added.
    pub fn has_grown(self) -> bool {
        self.later != 0
    }

    /// Returns the partition that has a subject's phone numbers and endings.
    pub fn of_numbers(self, subject: &SubjectPseudonym) -> u16 {
        partition_of(subject, self.first)
    }

    /// Iterates in ascending order over the partitions that may have records of a subject.
    pub fn of_subject(self, subject: &SubjectPseudonym) -> impl Iterator<Item = u16> + use<> {
        Moves {
            subject: *subject,
            first: Some(self.of_numbers(subject)),
            count: self.first,
            later: self.later,
        }
    }

    /// Iterates in ascending order over the partitions that may have these kinds of a subject's
    /// records.
    pub fn of_kinds(
        self,
        subject: &SubjectPseudonym,
        kinds: &[Category],
    ) -> impl Iterator<Item = u16> + use<> {
        self.for_kinds(kinds).of_subject(subject)
    }

    /// Returns whether a partition may have records of a scope line, whatever its window is.
    pub fn concerns(self, line: &ScopeLine, partition: u16) -> bool {
        self.of_kinds(&line.subject, &line.categories)
            .any(|found| found == partition)
    }

    /// Returns the partitions that each contribute a part to a request's selection.
    pub fn of_request(self, request: &DisclosureRequest) -> BTreeSet<u16> {
        let mut partitions = BTreeSet::new();
        for line in &request.scope {
            if request.purpose == Purpose::Search {
                partitions.extend(0..self.for_kinds(&line.categories).count());
            } else {
                partitions.extend(self.of_kinds(&line.subject, &line.categories));
            }
        }
        partitions
    }

    fn for_kinds(self, kinds: &[Category]) -> Self {
        if kinds.contains(&Category::Ip) {
            self
        } else {
            Self::new(self.first)
        }
    }
}

/// A subject's first partition, and then each one to which a growth has moved its addresses.
struct Moves {
    subject: SubjectPseudonym,
    first: Option<u16>,
    count: u16,
    later: u64,
}

impl Iterator for Moves {
    type Item = u16;

    fn next(&mut self) -> Option<u16> {
        while self.first.is_none() && self.later != 0 {
            let before = self.count;
            self.count = self.later.trailing_zeros() as u16 + 1;
            self.later &= self.later - 1;
            let digest = hash(HashTag::Partition, |e| {
                e.bytes(&self.subject.0).u16(self.count);
            });
            let partition = scale(&digest, self.count);
            if partition >= before {
                return Some(partition);
            }
        }
        self.first.take()
    }
}

/// One increase in the number of partitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Growth {
    /// The new number of partitions.
    pub count: u16,
    /// The log time at which the home group first accepted it.
    pub at: Timestamp,
    /// The log time of its leaf. It is later than `at` if the growth was repeated after a restore.
    pub logged_at: Timestamp,
}

impl Growth {
    /// Describes a growth.
    pub fn new(count: u16, at: Timestamp, logged_at: Timestamp) -> Self {
        Self {
            count,
            at,
            logged_at,
        }
    }

    /// Returns the first minute whose addresses go to the new partitions.
    pub fn start(&self) -> Minute {
        Minute(self.at.plus(NOTICE).minute().0.saturating_add(1))
    }
}

/// A jurisdiction's first number of partitions, and each growth since.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LayoutHistory {
    /// The number of partitions with which the jurisdiction was created.
    pub first: u16,
    /// The growths, oldest first.
    pub growths: Vec<Growth>,
}

impl LayoutHistory {
    /// Describes a jurisdiction's partitions.
    pub fn new(first: u16, growths: Vec<Growth>) -> Self {
        Self { first, growths }
    }

    /// Returns the layout after every growth, including one that has not started.
    pub fn latest(&self) -> Layout {
        self.layout_while(|_| true)
    }

    /// Returns the layout of a request that was logged at this time.
    pub fn at_time(&self, logged_at: Timestamp) -> Layout {
        self.layout_while(|growth| growth.logged_at < logged_at)
    }

    /// Returns the layout for the records of a minute.
    pub fn at_minute(&self, minute: Minute) -> Layout {
        self.layout_while(|growth| growth.start() <= minute)
    }

    /// Returns the partition to which a record should be sent. A repeated record gets the same one.
    pub fn route(&self, subject: &SubjectPseudonym, kind: Category, minute: Minute) -> u16 {
        let partitions = self.at_minute(minute).of_kinds(subject, &[kind]);
        partitions.last().unwrap_or_default()
    }

    /// Returns the growth that added a partition, or `None` if no growth did.
    pub fn growth_of(&self, partition: u16) -> Option<&Growth> {
        let growth = self.growths.iter().find(|growth| partition < growth.count);
        growth.filter(|_| partition >= self.first)
    }

    fn layout_while(&self, applies: impl Fn(&Growth) -> bool) -> Layout {
        self.growths
            .iter()
            .take_while(|growth| applies(growth))
            .fold(Layout::new(self.first), |layout, growth| {
                layout.grown_to(growth.count).unwrap_or(layout)
            })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_growth_spreads_addresses_evenly_and_only_to_new_partitions() {
        let before = Layout::new(2).grown_to(3).expect("higher");
        let after = before.grown_to(8).expect("higher");
        let mut shares = [0; 8];
        for number in 0..8000_u128 {
            let subject = SubjectPseudonym(number.to_be_bytes());
            let old = after
                .of_subject(&subject)
                .filter(|partition| *partition < 3);
            assert!(old.eq(before.of_subject(&subject)));
            assert!(
                after
                    .of_kinds(&subject, &[Category::Phone])
                    .eq([partition_of(&subject, 2)])
            );
            shares[usize::from(after.of_subject(&subject).last().expect("one"))] += 1;
        }

        assert!(
            shares.iter().all(|share| (900..1100).contains(share)),
            "{shares:?}"
        );
        assert_eq!([0, 8, 65].map(|count| after.grown_to(count)), [None; 3]);
    }

    /// The expected values were computed with an independent SHA-256 implementation.
    #[test]
    fn a_subjects_partitions_are_fixed() {
        let layout = [4, 8, 64]
            .into_iter()
            .try_fold(Layout::new(1), Layout::grown_to)
            .expect("ascending");
        let found = [0, 1, 255]
            .map(|byte| Vec::from_iter(layout.of_subject(&SubjectPseudonym([byte; 16]))));
        assert_eq!(
            found,
            [vec![0, 2, 7, 59], vec![0, 3, 57], vec![0, 3, 4, 15]]
        );
    }
}
