//! Compares a range of keys between replicas, and decides which differences a damaged one may
//! accept.
//!
//! A page of a small run can cover most of a table's keys, although it has few rows. The asker
//! therefore sorts its rows into buckets by a hash of their keys, and sends one sum for each
//! bucket. The answer has the rows of the buckets that differ, and the SHA-256 of the whole range.
//! Nothing here uses the network.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::{Bound, Range};

use aws_lc_rs::digest::{Context, SHA256};
use bailiwick_storage::{Corrections, Salvage, StoreView};
use bailiwick_types::Digest;
use bailiwick_types::store::{Row, StoreError, Table};
use serde::{Deserialize, Serialize};

use crate::host::Host;
use crate::repair::past_states::MissingState;

/// A question takes 4 bytes for this many rows, and each lost row makes the answer this many rows
/// longer.
const BUCKET_ROWS: usize = 32;
/// The most bytes of its own rows about which a replica asks at once.
const QUESTION_BYTES: usize = 64 << 20;
/// The size in bytes above which an answer with several rows is refused.
const ANSWER_BYTES: usize = 2 << 20;
/// The bytes that the lengths of a row's key and value take in a message.
const ROW_OVERHEAD_BYTES: usize = 16;

/// A range of one table's keys, with a summary of the rows that the asker has in it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct RangeQuestion {
    pub(super) table: Table,
    pub(super) keys: Range<Vec<u8>>,
    sums: Vec<u32>,
}

/// A replica's answer to a [`RangeQuestion`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum RangeAnswer {
    Rows(DifferingRows),
    /// The answer would be too long. A range that ends before this key is short enough.
    EndBefore(Vec<u8>),
    /// The replica may be able to answer later.
    NotYet,
    /// The replica will never be able to answer.
    Never,
}

/// A replica's rows in the buckets whose sums differ from the asker's.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct DifferingRows {
    buckets: BTreeSet<u32>,
    rows: Vec<Row>,
    /// The hash of all of the replica's rows in the range.
    digest: Digest,
    /// Whether these are the rows at the asker's entry, and none of the replica's own lost pages
    /// overlaps the range.
    is_complete: bool,
    /// Whether the replica cannot go back to the asker's entry.
    pub(super) is_later: bool,
}

/// The changes that would give the asker another replica's rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Version {
    pub(super) corrections: Corrections,
    /// Whether the replicas that support this version could read the whole range at the asker's
    /// entry.
    pub(super) is_complete: bool,
}

/// How many voters must have a row before a damaged replica takes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Copies {
    Two,
    /// Only an operator may ask for this.
    One,
}

fn bucket_of(key: &[u8], buckets: usize) -> usize {
    crc32c::crc32c(key) as usize % buckets
}

fn hash_row(context: &mut Context, key: &[u8], value: &[u8]) {
    for part in [key, value] {
        context.update(&(part.len() as u64).to_le_bytes());
        context.update(part);
    }
}

fn finish(context: Context) -> Digest {
    let mut digest = Digest::default();
    digest.0.copy_from_slice(context.finish().as_ref());
    digest
}

impl RangeQuestion {
    /// Summarises the rows of `view` in `keys`, or in a first part of that range if they are many.
    pub(super) fn new(
        view: &StoreView,
        table: Table,
        keys: Range<Vec<u8>>,
    ) -> Result<Self, StoreError> {
        let mut question = Self {
            table,
            keys,
            sums: Vec::new(),
        };

        let mut rows = 0_usize;
        let mut bytes = 0_usize;
        let mut end = None;
        question.visit(view, |key, value| {
            if bytes > QUESTION_BYTES {
                end = Some(key.to_vec());
            }
            rows += 1;
            bytes += key.len() + value.len() + ROW_OVERHEAD_BYTES;
            end.is_none()
        })?;

        if let Some(end) = end {
            question.keys.end = end;
        }

        question.sums = question.sum_up(view, rows / BUCKET_ROWS + 1, |_, _| {})?;
        Ok(question)
    }

    fn visit(
        &self,
        view: &StoreView,
        take: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), StoreError> {
        let Range { start, end } = &self.keys;
        view.visit(
            self.table,
            (Bound::Included(&start[..]), Bound::Excluded(&end[..])),
            take,
        )
    }

    /// Returns the sum of each bucket, and shows every row to `also`.
    fn sum_up(
        &self,
        view: &StoreView,
        buckets: usize,
        mut also: impl FnMut(&[u8], &[u8]),
    ) -> Result<Vec<u32>, StoreError> {
        let mut sums = vec![0_u32; buckets];
        self.visit(view, |key, value| {
            let sum = &mut sums[bucket_of(key, buckets)];
            *sum = sum.wrapping_add(crc32c::crc32c_append(crc32c::crc32c(key), value));
            also(key, value);
            true
        })?;
        Ok(sums)
    }

    /// Answers with the rows that a replica can read. `missing` says why they are not those at the
    /// asker's entry.
    pub(super) fn answer(
        &self,
        own: &Salvage,
        missing: Option<MissingState>,
    ) -> Result<RangeAnswer, StoreError> {
        let count = self.sums.len();
        if count == 0 {
            return Ok(RangeAnswer::Never);
        }

        let mut context = Context::new(&SHA256);
        let sums = self.sum_up(&own.view, count, |key, value| {
            hash_row(&mut context, key, value)
        })?;
        let differs = |bucket: usize| sums[bucket] != self.sums[bucket];
        let mut rows = Vec::new();
        let mut bytes = 0;
        let mut refusal = None;
        self.visit(&own.view, |key, value| {
            if differs(bucket_of(key, count)) {
                bytes += key.len() + value.len() + ROW_OVERHEAD_BYTES;
                if bytes > ANSWER_BYTES && !rows.is_empty() {
                    refusal = Some(RangeAnswer::EndBefore(key.to_vec()));
                } else if bytes > Host::COMMAND_BYTES {
                    refusal = Some(RangeAnswer::Never);
                } else {
                    rows.push((key.to_vec(), value.to_vec()));
                }
            }

            refusal.is_none()
        })?;

        let overlaps =
            |gap: &Range<Vec<u8>>| gap.start < self.keys.end && self.keys.start < gap.end;
        Ok(refusal.unwrap_or_else(|| {
            let buckets = (0..count).filter(|bucket| differs(*bucket));
            RangeAnswer::Rows(DifferingRows {
                buckets: buckets.map(|bucket| bucket as u32).collect(),
                rows,
                digest: finish(context),
                is_complete: missing.is_none() && !own.gaps.iter().any(overlaps),
                is_later: missing == Some(MissingState::Forgotten),
            })
        }))
    }

    /// Compares an answer with the view that this question summarises. Returns `None` if the answer
    /// has a row outside the range, or does not lead to its own digest.
    pub(super) fn compare(
        &self,
        view: &StoreView,
        answer: DifferingRows,
    ) -> Result<Option<Version>, StoreError> {
        if !answer.rows.iter().all(|(key, _)| self.keys.contains(key)) {
            return Ok(None);
        }

        let theirs = answer.rows.into_iter();
        let mut corrections: Corrections = theirs.map(|(key, value)| (key, Some(value))).collect();
        self.visit(view, |key, value| {
            let bucket = bucket_of(key, self.sums.len()) as u32;
            match corrections.get(key) {
                Some(theirs) if theirs.as_deref() == Some(value) => {
                    corrections.remove(key);
                }
                None if answer.buckets.contains(&bucket) => {
                    corrections.insert(key.to_vec(), None);
                }
                _ => {}
            }

            true
        })?;

        let is_proven = self.digest_with(view, &corrections)? == answer.digest;
        Ok(is_proven.then_some(Version {
            corrections,
            is_complete: answer.is_complete,
        }))
    }

    /// Returns the hash that the range has after the corrections.
    fn digest_with(
        &self,
        view: &StoreView,
        corrections: &Corrections,
    ) -> Result<Digest, StoreError> {
        let mut context = Context::new(&SHA256);
        let mut added = corrections
            .iter()
            .filter_map(|(key, value)| Some((key.as_slice(), value.as_deref()?)))
            .peekable();
        self.visit(view, |key, value| {
            while let Some((key, value)) = added.next_if(|(added, _)| *added < key) {
                hash_row(&mut context, key, value);
            }
            if !corrections.contains_key(key) {
                hash_row(&mut context, key, value);
            }
            true
        })?;
        added.for_each(|(key, value)| hash_row(&mut context, key, value));

        Ok(finish(context))
    }
}

/// Returns whether one voter has read the whole range at the asker's entry, and a second offers
/// exactly the same rows. Neither of them can then have left a row out or added one on its own.
pub(super) fn is_unanimous(versions: &[Version]) -> bool {
    let mut complete = versions.iter().filter(|version| version.is_complete);
    complete.any(|best| {
        let offers_same = |other: &&Version| {
            let offered = other
                .corrections
                .iter()
                .filter(|(_, value)| value.is_some());
            offered.eq(&best.corrections)
        };
        versions.iter().filter(offers_same).count() >= 2
    })
}

/// Returns the version that enough voters support, from those of different voters.
///
/// If two of them cannot read the whole range at the asker's entry, this returns the corrections
/// that two have in common, as an incomplete version. Rows may be missing from it or be outdated,
/// so the caller must check it against the checksums of its lost pages.
pub(super) fn agreed_version(mut versions: Vec<Version>, copies: Copies) -> Option<Version> {
    let complete: Vec<&Version> = versions
        .iter()
        .filter(|version| version.is_complete)
        .collect();
    for version in &complete {
        let support = complete.iter().filter(|other| *other == version).count();
        if support >= 2 || (copies == Copies::One && complete.len() == 1) {
            return Some(Version::clone(version));
        }
    }

    let added = |version: &Version| version.corrections.values().flatten().count();
    versions.sort_by_key(|version| Reverse((version.is_complete, added(version))));
    let (best, others) = versions.split_first()?;
    let needs_witness = copies == Copies::Two || best.is_complete;
    if needs_witness && others.is_empty() {
        return None;
    }

    let mut corrections = best.corrections.clone();
    corrections.retain(|key, value| {
        let has_it = |other: &Version| other.corrections.get(key) == Some(&*value);
        // An incomplete version also lacks rows that were never deleted.
        (value.is_some() || best.is_complete) && (!needs_witness || others.iter().any(has_it))
    });

    Some(Version {
        corrections,
        is_complete: false,
    })
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_storage::{
        Access, Layout, RecordStore, RecordStoreOptions, Scrub, SimulatedDisk,
    };
    use bailiwick_types::store::{ALL_KEYS, ReadStore};

    use super::*;
    use crate::raft::encode;

    const TABLE: Table = Table::new(1);

    fn version(is_complete: bool, corrections: &[(u8, Option<u8>)]) -> Version {
        let row = |(key, value): &(u8, Option<u8>)| (vec![*key], value.map(|value| vec![value]));
        Version {
            corrections: corrections.iter().map(row).collect(),
            is_complete,
        }
    }

    #[test]
    fn one_voter_can_neither_plant_nor_hide_nor_revive_a_row() {
        // The asker has lost row 1, and the marker that row 2 is deleted.
        let truth = [(1, Some(1)), (2, None)];
        let honest = version(true, &truth);
        let agreed = |versions: &[&Version], copies: Copies| {
            agreed_version(versions.iter().copied().cloned().collect(), copies)
        };
        assert_eq!(agreed(&[&honest], Copies::Two), None);
        assert_eq!(agreed(&[&honest], Copies::One).as_ref(), Some(&honest));
        assert_eq!(
            agreed(&[&honest, &honest], Copies::Two).as_ref(),
            Some(&honest)
        );

        let lies: [&[_]; 5] = [
            &[truth[0], truth[1], (9, Some(9))],
            &[truth[0], truth[1], (3, None)],
            &[(1, Some(9)), truth[1]],
            &[truth[1]],
            &[truth[0]],
        ];

        for lie in lies {
            let liar = version(true, lie);
            let outvoted = agreed(&[&liar, &honest, &honest], Copies::Two);
            assert_eq!(outvoted.as_ref(), Some(&honest), "{lie:?}");

            for copies in [Copies::Two, Copies::One] {
                let common = agreed(&[&liar, &honest], copies).expect("two voters");
                let is_true = |(key, value): (&Vec<u8>, &Option<Vec<u8>>)| {
                    honest.corrections.get(key) == Some(value)
                };
                assert!(
                    !common.is_complete && common.corrections.iter().all(is_true),
                    "{lie:?}"
                );
            }
        }

        // These voters lack row 3, because they are behind or have lost it.
        let partial = version(false, &[truth[0], truth[1], (3, None)]);
        assert_eq!(agreed(&[&partial], Copies::Two), None);

        let alone = agreed(&[&version(false, &[]), &partial], Copies::One);
        assert_eq!(alone, Some(version(false, &truth[..1])));
        let common = agreed(&[&partial, &honest], Copies::Two);
        assert_eq!(common, Some(version(false, &truth)));

        let common = agreed(&[&partial, &partial], Copies::Two);
        assert_eq!(common, Some(version(false, &truth[..1])));
    }

    #[test]
    fn overlapping_lost_pages_need_the_same_rows_from_two_voters_and_the_right_number() {
        let disk = SimulatedDisk::new(1);
        let options = RecordStoreOptions::default();
        let store = RecordStore::open(&disk.shared(), "store", &options).expect("a store");
        let layout = Layout::new(1, &[(TABLE.kind, Access::Ranges)]);
        store.use_files(&layout).expect("committed");

        for keys in [[1, 3, 5], [2, 4, 6]] {
            let written = store.write_durably(|rows| {
                keys.into_iter()
                    .try_for_each(|key| rows.put(TABLE, &[key], &[key]))
            });
            written.expect("written");
        }

        for path in disk.paths().iter().filter(|path| path.ends_with(".rows")) {
            assert!(disk.flip_bit(path, 20, 0));
        }

        let mut scrub = Scrub::new(&store);
        while !matches!(scrub.step(&store), Ok(None)) {}
        let salvage = store.read().salvage(TABLE).expect("salvaged");
        let offer = |is_complete, keys: &[u8]| {
            let rows: Vec<_> = keys.iter().map(|key| (*key, Some(*key))).collect();
            version(is_complete, &rows)
        };
        let fits = |keys: &[u8]| salvage.fits_lost_pages(&offer(true, keys).corrections);

        let all = [1, 2, 3, 4, 5, 6];
        assert!(!salvage.matches_lost_pages(&offer(true, &all).corrections));
        assert_eq!(fits(&all), Ok(true));
        assert_eq!(fits(&[1, 2, 4, 5, 6]), Ok(false), "a hidden row");
        assert_eq!(fits(&[0, 1, 3, 4, 5, 6]), Ok(false), "another first key");

        let mut behind = offer(false, &all);
        behind.corrections.insert(vec![7], None);
        assert!(is_unanimous(&[offer(true, &all), behind.clone()]));
        assert!(!is_unanimous(&[offer(true, &all[..5]), behind.clone()]));
        assert!(!is_unanimous(&[offer(true, &all), offer(false, &all[..5])]));
        assert!(!is_unanimous(&[behind.clone(), behind]));
        assert!(!is_unanimous(&[offer(true, &all)]));
    }

    /// The worst case: the only page of a small run covers nearly all keys of its table.
    #[test]
    fn the_traffic_depends_on_the_lost_rows_and_not_on_their_range() {
        let store_on = |disk: &SimulatedDisk| {
            let options = RecordStoreOptions::default();
            let store = RecordStore::open(&disk.shared(), "store", &options).expect("a store");
            let layout = Layout::new(1, &[(TABLE.kind, Access::Ranges)]);
            store.use_files(&layout).expect("committed");

            for numbers in [0..40_000_u32, 40_000..40_010] {
                let written = store.write_durably(|rows| {
                    numbers
                        .map(|number| number.wrapping_mul(0x9e37_79b9))
                        .try_for_each(|key| rows.put(TABLE, &key.to_be_bytes(), &[key as u8; 100]))
                });
                written.expect("written");
            }

            store
        };

        let disk = SimulatedDisk::new(1);
        let damaged = store_on(&disk);
        let sound = store_on(&SimulatedDisk::new(2));
        let newest = disk.paths().into_iter().max().expect("a file");
        assert!(disk.flip_bit(&newest, 20, 0));

        let rows = |store: &RecordStore| store.read().scan(TABLE, ALL_KEYS, usize::MAX);
        assert!(rows(&damaged).is_err());

        let salvage = damaged.read().salvage(TABLE).expect("salvaged");
        let question =
            RangeQuestion::new(&salvage.view, TABLE, salvage.gaps[0].clone()).expect("summarised");
        assert!(question.sums.len() * BUCKET_ROWS > 30_000);

        let answer = question.answer(&sound.read().salvage(TABLE).expect("sound"), None);
        let Ok(RangeAnswer::Rows(answer)) = answer else {
            panic!("{answer:?}");
        };

        let traffic = encode(&(&question, &answer)).expect("encodes").len() as u64;
        assert!(
            traffic * 50 < sound.file_bytes().expect("known"),
            "{traffic}"
        );

        let mut forged = answer.clone();
        forged.rows[0].1[0] ^= 1;
        assert_matches!(question.compare(&salvage.view, forged), Ok(None));

        let version = question.compare(&salvage.view, answer).expect("readable");
        let corrections = version.expect("proven").corrections;
        assert!(corrections.len() == 10 && salvage.matches_lost_pages(&corrections));

        damaged.mend(&salvage, &corrections).expect("mended");
        assert!(rows(&damaged).expect("sound") == rows(&sound).expect("sound"));
    }
}
