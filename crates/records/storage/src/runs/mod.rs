//! Stores large tables as sorted runs of segment files (docs/decisions/0027-record-store.md).
//!
//! A *run* is a list of segments whose keys ascend without overlapping. Each checkpoint adds one
//! run to every table that it changes, with a marker for each deleted row. If several runs have a
//! key, the newest decides. This is a log-structured merge tree (O'Neil et al., 1996).
//!
//! - [`page`], [`index`], [`patch`] and [`segment`] define the files, and [`writer`] writes them.
//! - [`catalogue`] lists each table's runs, and [`folder`] names and removes the files.
//! - [`merging`] keeps the number of runs small, and [`purging`] removes deleted rows.
//! - [`salvaging`] saves the sound pages of a damaged file.

mod catalogue;
mod cursor;
mod folder;
mod index;
mod layout;
pub(crate) mod merging;
mod page;
mod patch;
pub(crate) mod purging;
pub(crate) mod salvaging;
mod segment;
mod writer;

use std::sync::Arc;

use bailiwick_types::store::KeyRange;

use crate::damage::StoreFault;
use crate::filter::KeyHash;
use crate::key::{compare, is_after, is_before};
use crate::merge::{LookupResult, Sources};

pub(crate) use catalogue::Catalogue;
use cursor::RunCursor;
pub use folder::is_segment_of;
pub(crate) use folder::{Allowance, Folder};
pub use layout::{Access, Layout};
pub use segment::segment_owner;
pub(crate) use segment::{Description, Segment, check_file};
pub(crate) use writer::{RunWriter, Target};

/// The number of runs whose filters a lookup asks at once.
const PROBED_TOGETHER: usize = 8;

/// One or more segments whose keys ascend without overlapping. Lists of runs are ordered oldest
/// first.
pub(crate) type Run = Arc<[Arc<Segment>]>;

/// Returns the newest version of a row in the runs, if there is one: its value, or `None` if the
/// row was deleted.
pub(crate) fn get(runs: &[Run], key: &[u8]) -> Result<LookupResult, StoreFault> {
    if runs.is_empty() {
        return Ok(None);
    }

    let hash = KeyHash::from_key(key);
    for runs in runs.rchunks(PROBED_TOGETHER) {
        let mut candidates: [Option<&Segment>; PROBED_TOGETHER] =
            std::array::from_fn(|index| segment_for_key(runs.get(index)?, key));
        Segment::retain_possible_matches(&mut candidates, hash);

        for segment in candidates.into_iter().rev().flatten() {
            if segment.may_have(hash)?
                && let Some(row) = segment.get(key)?
            {
                return Ok(Some(row));
            }
        }
    }

    Ok(None)
}

/// Looks up those of `keys` whose entry in `results` is still `None`. The keys are sorted first, so
/// that each segment's filter is asked once for all keys in its range.
pub(crate) fn get_many(
    runs: &[Run],
    keys: &[&[u8]],
    results: &mut [LookupResult],
) -> Result<(), StoreFault> {
    if runs.is_empty() {
        return Ok(());
    }

    let mut wanted: Vec<(&[u8], usize)> = keys.iter().copied().zip(0..).collect();
    wanted.retain(|(_, index)| results[*index].is_none());
    wanted.sort_unstable_by(|first, other| compare(first.0, other.0));

    let hashes: Vec<KeyHash> = wanted
        .iter()
        .map(|(key, _)| KeyHash::from_key(key))
        .collect();
    for run in runs.iter().rev() {
        let mut start = 0;
        while let Some((first, _)) = wanted.get(start) {
            let Some(segment) = segment_for_key(run, first) else {
                start += 1;
                continue;
            };

            let count = wanted[start..]
                .partition_point(|(key, _)| compare(key, segment.last_key()).is_le());
            for candidate in segment.possible_matches(&hashes[start..start + count])? {
                let (key, index) = wanted[start + candidate];
                if results[index].is_none() {
                    results[index] = segment.get(key)?;
                }
            }

            start += count;
        }
    }

    Ok(())
}

/// Returns the run's only segment that can have a key.
fn segment_for_key<'run>(run: &'run [Arc<Segment>], key: &[u8]) -> Option<&'run Segment> {
    let index = run.partition_point(|segment| compare(segment.last_key(), key).is_lt());
    let segment: &Segment = run.get(index)?;
    compare(segment.first_key(), key).is_le().then_some(segment)
}

/// Returns each run's rows from the start of a key range, newest run first. The rows may go on
/// beyond the range's end.
pub(crate) fn row_sources<'runs>(
    runs: &'runs [Run],
    keys: KeyRange<'_>,
) -> Result<Sources<'runs>, StoreFault> {
    let mut sources: Sources<'runs> = Vec::new();
    let hash = KeyHash::common_to_range(keys);
    for run in runs.iter().rev() {
        let run = &run[run.partition_point(|segment| is_before(segment.last_key(), keys.0))..];
        let run = &run[..run.partition_point(|segment| !is_after(segment.first_key(), keys.1))];
        let may_have = match (run, hash) {
            ([], _) => false,
            ([only], Some(hash)) => only.may_have(hash)?,
            _ => true,
        };
        if may_have {
            sources.push(Box::new(RunCursor::new(run, keys.0)?));
        }
    }
    Ok(sources)
}

/// Returns the greatest key in the runs, which may be that of a deleted row.
pub(crate) fn greatest_key(runs: &[Run]) -> Option<&[u8]> {
    runs.iter()
        .filter_map(|run| Some(run.last()?.last_key()))
        .max()
}

pub(crate) fn all_segments(runs: &[Run]) -> impl Iterator<Item = &Arc<Segment>> {
    runs.iter().flat_map(|run| run.iter())
}

/// Returns whether any of the runs marks a row as deleted.
pub(crate) fn has_deletions(runs: &[Run]) -> bool {
    all_segments(runs).any(|segment| segment.description.deletions > 0)
}

/// Makes a run of segments, or returns `None` if there are none.
fn run_from_segments(segments: Vec<Arc<Segment>>) -> Option<Run> {
    (!segments.is_empty()).then(|| segments.into())
}
