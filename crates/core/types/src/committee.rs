//! Types that describe the two committees between which every key is split: their roles, slots,
//! thresholds and holder sets.
//!
//! Keys are split by replicated secret sharing (Ito, Saito, Nishizeki 1987). A committee with `n`
//! slots and threshold `t` has one key for each *holder set*, which is any subset of `n - t + 1`
//! slots. Any `t` slots together include a member of every set, and `t - 1` slots miss at least one
//! set.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::worded_enum;

worded_enum! {
    /// One of the two committees.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    #[repr(u8)]
    pub enum Role {
        /// The workflow committee, which the provider's disclosure office typically runs.
        Workflow = 1 => "workflow",
        /// The legal-review committee, which a separate organisation such as a law firm runs.
        LegalReview = 2 => "legal-review",
    }
}

impl Role {
    /// Returns the byte that represents the role in canonical encodings: workflow is 1, and legal
    /// review is 2.
    pub fn code(self) -> u8 {
        self as u8
    }

    /// Returns the role with this byte.
    pub fn from_code(code: u8) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.code() == code)
    }
}

impl fmt::Display for Role {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// The text is neither `workflow` nor `legal-review`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected 'workflow' or 'legal-review'")]
pub struct ParseRoleError;

impl FromStr for Role {
    type Err = ParseRoleError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::from_word(text).ok_or(ParseRoleError)
    }
}

/// An approver's numbered place in its committee, from 1 to 7.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "u8", into = "u8")]
pub struct Slot(u8);

impl Slot {
    /// The highest slot.
    pub const LIMIT: u8 = 7;

    /// Creates a slot from its number.
    ///
    /// # Errors
    /// [`SlotError`] outside 1 to 7.
    pub fn new(number: u8) -> Result<Self, SlotError> {
        if (1..=Self::LIMIT).contains(&number) {
            Ok(Self(number))
        } else {
            Err(SlotError(number))
        }
    }

    /// Returns the slot's number, from 1 to 7.
    pub fn number(self) -> u8 {
        self.0
    }
}

impl fmt::Display for Slot {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.0)
    }
}

impl TryFrom<u8> for Slot {
    type Error = SlotError;

    fn try_from(number: u8) -> Result<Self, Self::Error> {
        Self::new(number)
    }
}

impl From<Slot> for u8 {
    fn from(slot: Slot) -> Self {
        slot.0
    }
}

/// The number is not a valid slot.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("slot {0} is outside 1 to 7")]
pub struct SlotError(pub u8);

/// A set of a committee's slots as a bit mask, in which bit `slot - 1` stands for a slot.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
pub struct SlotMask(pub u8);

impl SlotMask {
    /// Creates a set that contains only `slot`.
    pub fn of(slot: Slot) -> Self {
        Self(1 << (slot.number() - 1))
    }

    /// Returns this set with `slot` added.
    #[must_use]
    pub fn with(self, slot: Slot) -> Self {
        Self(self.0 | Self::of(slot).0)
    }

    /// Returns whether the set contains `slot`.
    pub fn contains(self, slot: Slot) -> bool {
        self.0 & Self::of(slot).0 != 0
    }

    /// Returns the number of slots in the set.
    pub fn count(self) -> u8 {
        self.0.count_ones() as u8
    }

    /// Iterates over the slots in ascending order.
    pub fn slots(self) -> impl Iterator<Item = Slot> {
        (1..=Slot::LIMIT)
            .map(Slot)
            .filter(move |slot| self.contains(*slot))
    }
}

impl FromIterator<Slot> for SlotMask {
    fn from_iter<I: IntoIterator<Item = Slot>>(slots: I) -> Self {
        slots.into_iter().fold(Self::default(), Self::with)
    }
}

/// A committee's quorum `t` and size `n`, where `2 <= t < n <= 7`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "(u8, u8)", into = "(u8, u8)")]
pub struct Threshold {
    needed: u8,
    members: u8,
}

impl Threshold {
    /// Creates a threshold of `needed` out of `members`.
    ///
    /// # Errors
    /// [`ThresholdError`] unless `2 <= needed < members <= 7`. A single member is never a quorum.
    pub fn new(needed: u8, members: u8) -> Result<Self, ThresholdError> {
        if needed >= 2 && needed < members && members <= Slot::LIMIT {
            Ok(Self { needed, members })
        } else {
            Err(ThresholdError { needed, members })
        }
    }

    /// Returns the number of members that must act (`t`).
    pub fn needed(self) -> u8 {
        self.needed
    }

    /// Returns the number of members (`n`). Their slots are 1 to `n`.
    pub fn members(self) -> u8 {
        self.members
    }

    /// Iterates over all slots of the role in ascending order.
    pub fn slots(self) -> impl Iterator<Item = Slot> {
        (1..=self.members).map(Slot)
    }

    /// Returns whether the role has this slot.
    pub fn has(self, slot: Slot) -> bool {
        slot.number() <= self.members
    }

    /// Returns the holder sets, which are all subsets of `n - t + 1` slots, in canonical order
    /// (mask ascending). There are at most 35.
    pub fn holder_sets(self) -> Vec<SlotMask> {
        let size = self.members - self.needed + 1;
        (1..1u16 << self.members)
            .map(|mask| SlotMask(mask as u8))
            .filter(|set| set.count() == size)
            .collect()
    }
}

impl fmt::Display for Threshold {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}-of-{}", self.needed, self.members)
    }
}

impl TryFrom<(u8, u8)> for Threshold {
    type Error = ThresholdError;

    fn try_from((needed, members): (u8, u8)) -> Result<Self, Self::Error> {
        Self::new(needed, members)
    }
}

impl From<Threshold> for (u8, u8) {
    fn from(threshold: Threshold) -> Self {
        (threshold.needed, threshold.members)
    }
}

/// The two numbers are not a valid threshold.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid threshold {needed} of {members}: 2 <= needed < members <= 7")]
pub struct ThresholdError {
    /// The quorum that was given.
    pub needed: u8,
    /// The committee size that was given.
    pub members: u8,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_t_members_meet_every_holder_set_and_fewer_miss_one() {
        for members in 3..=7u8 {
            for needed in 2..members {
                let threshold = Threshold::new(needed, members).expect("within bounds");
                let sets = threshold.holder_sets();
                assert!(sets.len() <= 35);
                for mask in 0..1u16 << members {
                    let group = SlotMask(mask as u8);
                    let meets = sets.iter().all(|set| set.0 & group.0 != 0);
                    assert_eq!(meets, group.count() >= needed, "{threshold} {group:?}");
                }
            }
        }
    }

    #[test]
    fn a_quorum_of_zero_or_one_is_refused_at_parse() {
        for (needed, members) in [(0, 3), (1, 3), (3, 3), (4, 3), (2, 8), (2, 2)] {
            assert!(Threshold::new(needed, members).is_err());
        }
    }
}
