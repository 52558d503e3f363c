//! Merges runs, so that a read has few to consult.
//!
//! A run is merged with all newer ones when they are seven times its size together. A row is thus
//! copied once each time its table has grown eightfold. Segments that overlap no other are not
//! copied at all.

use std::sync::Arc;

use bailiwick_types::store::ALL_KEYS;

use super::layout::Layout;
use super::segment::Segment;
use super::writer::{RunWriter, Target};
use super::{Run, row_sources};
use crate::damage::StoreFault;
use crate::merge::Merge;

/// How many times larger than a run the newer ones must be before they are merged with it.
const GROWTH: u64 = 7;
/// In a table that is no longer written, newer runs are merged with one that is at most this many
/// times their size.
const QUIET_RATIO: u64 = 4;
/// The maximum size of a merge, in full segment files. That is 2 GiB, or about ten seconds during
/// which no other merge of the store runs.
const MAX_MERGE_FILES: u64 = 256;

/// Returns the index of the oldest run that should now be merged with all newer ones, if any.
pub(crate) fn oldest_run_to_merge(runs: &[Run], layout: &Layout, is_quiet: bool) -> Option<usize> {
    // Tiny runs count as equal, because opening them costs more than copying them.
    let least = layout.file_bytes() / 128;
    let mut newer = 0;
    let mut oldest = None;
    for (index, run) in runs.iter().enumerate().rev() {
        let run_bytes = least.max(run.iter().map(|segment| segment.live_bytes()).sum());
        if newer + run_bytes > MAX_MERGE_FILES * layout.file_bytes() {
            break;
        }
        if newer >= GROWTH * run_bytes || (is_quiet && newer * QUIET_RATIO >= run_bytes) {
            oldest = Some(index);
        }
        newer += run_bytes;
    }
    oldest
}

/// Merges runs into one. Deletions can be left out only if the table has no older rows.
pub(crate) fn merge(
    target: Target<'_>,
    runs: &[Run],
    keeps_deletions: bool,
) -> Result<Option<Run>, StoreFault> {
    let mut writer = RunWriter::for_background_work(target, keeps_deletions);
    for cluster in overlapping_groups(runs) {
        if let [(_, only)] = cluster[..]
            && only.live_bytes() >= target.layout.small_file_bytes()
            && (writer.keeps_deletions || only.description.deletions == 0)
        {
            writer.add_existing_segment(Arc::clone(only))?;
            continue;
        }

        let of_run = |run: usize| -> Run {
            let own_segments = cluster.iter().filter(|(from, _)| *from == run);
            own_segments
                .map(|(_, segment)| Arc::clone(segment))
                .collect()
        };
        let parts: Vec<Run> = (0..runs.len()).map(of_run).collect();
        writer.push_all(Merge::new(row_sources(&parts, ALL_KEYS)?))?;
    }

    writer.finish()
}

/// Segments whose key ranges overlap, each with the index of its run.
type OverlappingSegments<'runs> = Vec<(usize, &'runs Arc<Segment>)>;

/// Groups the runs' segments so that no two groups overlap, in the order of their keys.
fn overlapping_groups(runs: &[Run]) -> Vec<OverlappingSegments<'_>> {
    let mut segments: OverlappingSegments<'_> = runs
        .iter()
        .enumerate()
        .flat_map(|(run_index, run)| run.iter().map(move |segment| (run_index, segment)))
        .collect();
    segments.sort_by(|first, other| first.1.first_key().cmp(other.1.first_key()));

    let mut clusters: Vec<OverlappingSegments<'_>> = Vec::new();
    let mut greatest: &[u8] = &[];
    for (run, segment) in segments {
        match clusters.last_mut() {
            Some(cluster) if segment.first_key() <= greatest => cluster.push((run, segment)),
            _ => clusters.push(vec![(run, segment)]),
        }
        greatest = greatest.max(segment.last_key());
    }

    clusters
}
