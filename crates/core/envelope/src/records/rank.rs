//! Lets a vault order the events of one subject within a minute, without showing it their seconds
//! (docs/explanation/cryptography.md section 15).
//!
//! For each subject and minute, the edges' key shuffles the 60 seconds into *slots*, and gives each
//! pair of slots a secret bit. A rank has its slot, and one share of that bit for every other slot.
//! The two shares of a pair differ exactly if the lower slot has the earlier second.
//!
//! ```text
//! rank = key id 2 | slot 1 | shares 8 | fraction 4
//! ```
//! The fraction is the microsecond plus a secret offset, which differs for each second. The slot's
//! top bit marks the first instant of a minute. Windows begin at such instants, so a vault must
//! know whether a number that ended in a window's first minute reached into the window.
//!
//! # Security
//! Apart from that mark, one rank shows nothing about its time. Ranks of different seconds show
//! only their order. Two ranks of the same second show that fact, and how far apart they are.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use bailiwick_types::{Minute, Timestamp};
use serde::{Deserialize, Serialize};

const SECONDS: usize = 60;
const MICROS_PER_SECOND: u64 = 1_000_000;
/// The number of secret bytes that shuffle a minute's seconds.
const SHUFFLE_BYTES: usize = 2 * SECONDS;
/// The bit of the slot's byte that marks the first instant of a minute.
const START: u8 = 0x80;

/// An event's place among the events of its subject in the same minute.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Rank([u8; Rank::BYTES]);

impl Rank {
    /// The length of a rank.
    pub const BYTES: usize = 15;
    /// The length of a minute's secret: 120 bytes for the shuffle and 1,770 bits for the pairs,
    /// rounded up to a multiple of 32.
    pub const SECRET_BYTES: usize = 352;
    /// The placeholder for an event whose place in its minute is not known.
    pub const NONE: Self = Self([0; Self::BYTES]);

    /// Computes the rank of `time`. `secret` belongs to the subject and the minute, `offset` to the
    /// subject and the second, and `key` identifies the key from which both were derived.
    pub fn new(
        key: [u8; 2],
        secret: &[u8; Self::SECRET_BYTES],
        offset: u32,
        time: Timestamp,
    ) -> Self {
        let (shuffle, pads) = secret.split_at(SHUFFLE_BYTES);
        let seconds = shuffle_seconds(shuffle);
        let second = (time.seconds() % SECONDS as u64) as u8;
        let slot = seconds
            .iter()
            .position(|candidate| *candidate == second)
            .expect("a shuffle keeps every second");

        let pad = |low: usize, high: usize| {
            let pair = high * (high - 1) / 2 + low;
            u64::from(pads[pair / 8] >> (pair % 8)) & 1
        };

        let mut shares = 0u64;
        for (lower, its_second) in seconds[..slot].iter().enumerate() {
            shares |= (pad(lower, slot) ^ u64::from(*its_second < second)) << lower;
        }

        for higher in slot + 1..SECONDS {
            shares |= pad(slot, higher) << higher;
        }

        let fraction = offset.wrapping_add((time.micros() % MICROS_PER_SECOND) as u32);
        let mut bytes = [0; Self::BYTES];
        bytes[..2].copy_from_slice(&key);

        let is_start = time == time.minute().start();
        bytes[2] = slot as u8 | if is_start { START } else { 0 };
        bytes[3..11].copy_from_slice(&shares.to_be_bytes());
        bytes[11..].copy_from_slice(&fraction.to_be_bytes());
        Self(bytes)
    }

    /// Removes the mark of a minute's first instant. The record of an IP address does not need it.
    #[must_use]
    pub fn without_mark(mut self) -> Self {
        self.0[2] &= !START;
        self
    }

    /// Returns whether the event is known to be later than the first instant of its minute.
    pub fn is_inside_minute(self) -> bool {
        self != Self::NONE && self.0[2] & START == 0
    }

    /// Reads a rank as a vault stores it. Bytes of any other length stand for [`Rank::NONE`].
    pub fn from_bytes(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(Self::NONE, Self)
    }

    /// Returns the bytes that a vault stores. They are empty for [`Rank::NONE`].
    pub fn as_bytes(&self) -> &[u8] {
        if *self == Self::NONE { &[] } else { &self.0 }
    }

    /// Compares two events of one subject and minute. Returns `None` if one has no rank, or if the
    /// ranks come from different keys.
    pub fn compare(self, other: Self) -> Option<Ordering> {
        self.is_comparable(other).then(|| {
            self.compare_seconds(other)
                .then(self.micros_after(other).cmp(&0))
        })
    }

    /// Returns one number for each event of a subject and minute, by which they can be sorted.
    /// Events of the same instant get the same number. Returns `None` unless all ranks can be
    /// compared.
    ///
    /// Sort by these numbers and not with [`Rank::compare`], because a faulty edge can send ranks
    /// that contradict each other.
    pub fn sort_keys(ranks: &[Self]) -> Option<Vec<i64>> {
        if !ranks.iter().all(|rank| rank.is_comparable(ranks[0])) {
            return None;
        }
        let by_slot: BTreeMap<u8, Self> = ranks.iter().map(|rank| (rank.slot(), *rank)).collect();
        let key = |rank: &Self| {
            let earlier_seconds = by_slot
                .values()
                .filter(|other| other.compare_seconds(*rank).is_lt())
                .count() as i64;
            (earlier_seconds << 32) + i64::from(rank.micros_after(by_slot[&rank.slot()]))
        };
        Some(ranks.iter().map(key).collect())
    }

    fn is_comparable(self, other: Self) -> bool {
        let is_valid = |rank: Self| rank != Self::NONE && usize::from(rank.slot()) < SECONDS;
        is_valid(self) && is_valid(other) && self.0[..2] == other.0[..2]
    }

    fn slot(self) -> u8 {
        self.0[2] & !START
    }

    /// Returns this rank's share for the pair that it forms with a valid `slot`.
    fn share(self, slot: u8) -> u8 {
        (self.0[10 - usize::from(slot / 8)] >> (slot % 8)) & 1
    }

    fn compare_seconds(self, other: Self) -> Ordering {
        let by_slot = self.slot().cmp(&other.slot());
        if self.share(other.slot()) == other.share(self.slot()) {
            by_slot.reverse()
        } else {
            by_slot
        }
    }

    /// Returns the distance from another rank of the same second.
    fn micros_after(self, other: Self) -> i32 {
        let fraction = |Self([.., a, b, c, d]): Self| i32::from_be_bytes([a, b, c, d]);
        fraction(self).wrapping_sub(fraction(other))
    }
}

/// Returns the second that each slot stands for, by a Fisher-Yates shuffle with two secret bytes
/// for each slot.
fn shuffle_seconds(secret: &[u8]) -> [u8; SECONDS] {
    let mut seconds = [0; SECONDS];
    for (slot, draw) in (0..SECONDS).zip(secret.as_chunks().0) {
        let other = remainder(u16::from_be_bytes(*draw), slot + 1);
        seconds[slot] = seconds[other];
        seconds[other] = slot as u8;
    }
    seconds
}

/// Computes `draw % divisor` for a divisor from 1 to 60. It multiplies by the reciprocal, because
/// 60 divisions would take longer than the hashes of a rank.
#[inline]
fn remainder(draw: u16, divisor: usize) -> usize {
    const RECIPROCALS: [u64; SECONDS + 1] = {
        let mut reciprocals = [0; SECONDS + 1];
        let mut divisor = 1;
        while divisor <= SECONDS {
            reciprocals[divisor] = (1_u64 << 32).div_ceil(divisor as u64);
            divisor += 1;
        }
        reciprocals
    };
    let quotient = (u64::from(draw) * RECIPROCALS[divisor]) >> 32;
    usize::from(draw) - quotient as usize * divisor
}

/// The time of a record, an ending or a deletion, as a vault knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EventTime {
    /// The event's minute.
    pub minute: Minute,
    /// The event's place in that minute.
    pub rank: Rank,
}

impl EventTime {
    /// Creates the time of an event.
    pub fn new(minute: Minute, rank: Rank) -> Self {
        Self { minute, rank }
    }

    /// Compares two events of one subject. Returns `None` if they are from the same minute, and
    /// their ranks cannot be compared.
    pub fn compare(self, other: Self) -> Option<Ordering> {
        match self.minute.cmp(&other.minute) {
            Ordering::Equal => self.rank.compare(other.rank),
            order => Some(order),
        }
    }

    /// Rounds the time up to a whole minute. Without a rank, it counts as the start of its minute.
    pub fn rounded_up(self) -> Minute {
        Minute(
            self.minute
                .0
                .saturating_add(u32::from(self.rank.is_inside_minute())),
        )
    }

    /// Returns whether this event is known to be later than `other`.
    pub fn is_after(self, other: Self) -> bool {
        self.compare(other) == Some(Ordering::Greater)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HashTag, hash};

    fn draw(seed: u32, index: u32) -> [u8; 32] {
        hash(HashTag::Salt, |e| {
            e.u32(seed).u32(index);
        })
        .0
    }

    /// Returns the ranks of these microseconds of a minute, under the secrets of `seed`.
    fn ranks(seed: u32, micros: &[u64]) -> Vec<Rank> {
        let secret: Vec<u8> = (0..11).flat_map(|index| draw(seed, index)).collect();
        let secret = secret.try_into().expect("11 times 32 bytes");
        let rank = |micros: &u64| {
            let time = Timestamp(*micros);
            let [a, b, c, d, ..] = draw(seed, 100 + time.seconds() as u32);
            Rank::new([1, 2], &secret, u32::from_be_bytes([a, b, c, d]), time)
        };
        micros.iter().map(rank).collect()
    }

    #[test]
    fn the_remainder_is_exact() {
        for divisor in 1..=SECONDS {
            let is_exact = |draw: u16| remainder(draw, divisor) == usize::from(draw) % divisor;
            assert!((0..=u16::MAX).all(is_exact), "{divisor}");
        }
    }

    /// New ranks must compare with stored ones, so the shuffle and the pads may never change.
    #[test]
    fn slots_and_shares_equal_the_definition() {
        for (seed, second) in (0..120).zip((0..SECONDS).cycle()) {
            let secret: Vec<u8> = (0..11).flat_map(|index| draw(seed, index)).collect();
            let (shuffle, pads) = secret.split_at(SHUFFLE_BYTES);
            let mut seconds: Vec<usize> = (0..SECONDS).collect();
            for slot in 1..SECONDS {
                let draw = u16::from_be_bytes([shuffle[2 * slot], shuffle[2 * slot + 1]]);
                seconds.swap(slot, usize::from(draw) % (slot + 1));
            }

            let rank = ranks(seed, &[second as u64 * MICROS_PER_SECOND])[0];
            let slot = usize::from(rank.slot());
            assert_eq!(seconds[slot], second);

            for other in 0..64 {
                let low = slot.min(other);
                let high = slot.max(other);
                let expected = low != high && high < SECONDS && {
                    let pair = high * (high - 1) / 2 + low;
                    let pad = (pads[pair / 8] >> (pair % 8)) & 1 == 1;
                    let is_earlier = seconds.get(other).is_some_and(|time| *time < second);
                    pad != (other < slot && is_earlier)
                };
                assert_eq!(rank.share(other as u8) == 1, expected);
            }
        }
    }

    #[test]
    fn ranks_have_the_order_of_their_times() {
        let micros: Vec<u64> = (0..60)
            .flat_map(|second| [0, 1, 999_999].map(|micro| second * MICROS_PER_SECOND + micro))
            .collect();
        for seed in 0..4 {
            let ranks = ranks(seed, &micros);
            for (first, rank) in ranks.iter().enumerate() {
                for (second, other) in ranks.iter().enumerate() {
                    assert_eq!(rank.compare(*other), Some(first.cmp(&second)));
                }
            }
            assert!(!ranks[0].is_inside_minute() && ranks[1].is_inside_minute());
            let keys = Rank::sort_keys(&ranks).expect("ranks of one key");
            assert!(keys.is_sorted_by(|key, next| key < next));
        }
    }

    /// The distance of two events does not show in their slots, nor in the number of equal shares.
    #[test]
    fn ranks_of_near_and_distant_seconds_look_alike() {
        let averages = |second: u64| {
            let mut slots = 0.0;
            let mut bits = 0.0;
            for seed in 0..400 {
                let pair = ranks(seed, &[0, second * MICROS_PER_SECOND]);
                slots += f64::from(pair[0].slot().abs_diff(pair[1].slot()));
                let is_equal = |slot: &u8| pair[0].share(*slot) == pair[1].share(*slot);
                bits += (0..60).filter(is_equal).count() as f64;
            }
            (slots / 400.0, bits / 400.0)
        };
        let near = averages(1);
        let distant = averages(59);
        assert!((near.0 - distant.0).abs() < 4.0, "{near:?} {distant:?}");
        assert!((near.1 - distant.1).abs() < 1.5, "{near:?} {distant:?}");
    }

    #[test]
    fn missing_foreign_and_damaged_ranks_have_no_order() {
        let rank = ranks(0, &[5])[0];
        let changed = |at: usize| {
            let mut bytes = rank.0;
            bytes[at] = 200;
            Rank(bytes)
        };
        for other in [Rank::NONE, changed(0), changed(2)] {
            assert_eq!(rank.compare(other), None);
            assert_eq!(Rank::sort_keys(&[other, rank]), None);
        }
    }
}
