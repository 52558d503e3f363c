//! Removes every version of a table's deleted rows from its runs, and the markers too.
//!
//! If few rows were deleted, only the pages that have them are replaced. Erasing a subject then
//! costs time in proportion to its records, whatever the size of the store. If many were, nearly
//! every page is affected, and the runs are merged instead.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::cursor::{RunCursor, SegmentCursor};
use super::folder::Allowance;
use super::layout::Access;
use super::merging::merge;
use super::patch::Patch;
use super::segment::{Description, OpenSegment, Segment};
use super::writer::{RunWriter, SegmentWriter, Target};
use super::{Run, all_segments};
use crate::damage::StoreFault;
use crate::merge::{Merge, RowVersion, Source, Sources};

/// The runs are merged if at least one in this many rows marks a deletion.
const DENSE_ONE_IN: u64 = 32;
/// Runs with scattered keys are also merged if they have a deletion for every this many pages. Such
/// deletions usually affect over a quarter of the pages, so each segment would be written anew
/// anyway.
const SCATTERED_PAGES: u64 = 3;
/// A segment is written anew if more than one in this many of its bytes would be unused.
const DEAD_ONE_IN: u64 = 4;

/// For each affected page of a segment, the ascending indexes of the rows to remove.
type Hits = BTreeMap<usize, Vec<usize>>;

/// Returns the runs without their deleted rows. They must be all runs of a table that has no rows
/// in the redb file.
pub(crate) fn purge_deleted_rows(target: Target<'_>, runs: &[Run]) -> Result<Vec<Run>, StoreFault> {
    if is_merge_cheaper(target, runs) {
        return Ok(Vec::from_iter(merge(target, runs, false)?));
    }

    let marked: Vec<Vec<Arc<Segment>>> = runs.iter().map(with_deletions).collect();
    let mut allowance = Allowance::new(target.folder);
    let mut purged = Vec::new();
    for (index, run) in runs.iter().enumerate() {
        // A row that was written after its key's deletion stays, so older markers do not count.
        let mut sources: Sources<'_> = Vec::new();
        for segments in &marked[index..] {
            sources.push(Box::new(Deletions::new(segments)?));
        }

        let mut deleted = Merge::new(sources);
        let mut writer = RunWriter::for_background_work(target, false);
        for segment in run.iter() {
            let hits = find(segment, &mut deleted)?;
            if hits.is_empty() {
                writer.add_existing_segment(Arc::clone(segment))?;
                continue;
            }

            let opened = segment.open()?;
            let old = &segment.description;
            let pages = hits.keys().map(|page| opened.index.pages[*page].length);
            let replaced: u64 = pages.chain([old.index.length]).map(u64::from).sum();
            allowance.spend(replaced as usize)?;

            if (u64::from(old.dead_bytes) + replaced) * DEAD_ONE_IN <= old.length()
                && hits.len() < opened.index.pages.len()
            {
                writer.add_existing_segment(append_version_without_hits(
                    target, segment, &opened, &hits,
                )?)?;
            } else {
                copy_without(opened, &hits, &mut writer)?;
            }
        }

        purged.extend(writer.finish()?);
    }

    Ok(purged)
}

/// Returns whether so many pages have a deleted row that finding them first would be wasted work.
fn is_merge_cheaper(target: Target<'_>, runs: &[Run]) -> bool {
    let sum = |field: fn(&Segment) -> u64| -> u64 {
        all_segments(runs).map(|segment| field(segment)).sum()
    };
    let deletions = sum(|segment| segment.description.deletions.into());
    let rows = sum(|segment| segment.description.rows.into());
    let bytes = sum(Segment::live_bytes);
    let is_scattered = target.layout.access(target.table) == Some(Access::Lookups)
        && deletions * SCATTERED_PAGES >= bytes / target.layout.page_bytes() as u64;
    // One subject's rows lie together, and removing them page by page needs little space. A merge
    // may use only half of the free space, so this leaves a margin.
    let free_bytes = target.folder.disk.free_bytes();
    let has_room = free_bytes.is_none_or(|free| free / 3 > bytes);
    deletions * DENSE_ONE_IN >= rows || (is_scattered && has_room)
}

fn with_deletions(run: &Run) -> Vec<Arc<Segment>> {
    run.iter()
        .filter(|segment| segment.description.deletions > 0)
        .cloned()
        .collect()
}

/// The rows of a run that mark a deletion.
struct Deletions<'run>(RunCursor<'run>);

impl<'run> Deletions<'run> {
    fn new(segments: &'run [Arc<Segment>]) -> Result<Self, StoreFault> {
        let mut deletions = Self(RunCursor::new(segments, Bound::Unbounded)?);
        deletions.skip_values()?;
        Ok(deletions)
    }

    fn skip_values(&mut self) -> Result<(), StoreFault> {
        while let Some((_, Some(_))) = self.0.row() {
            self.0.advance()?;
        }
        Ok(())
    }
}

impl Source for Deletions<'_> {
    fn row(&self) -> Option<RowVersion<'_>> {
        self.0.row()
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        self.0.advance()?;
        self.skip_values()
    }
}

/// Finds a segment's rows that have one of the `deleted` keys, and moves past the segment's keys.
fn find(segment: &Segment, deleted: &mut Merge<'_>) -> Result<Hits, StoreFault> {
    let mut hits = Hits::new();
    let mut cursor = None;
    while let Some((key, _)) = deleted.row().filter(|(key, _)| *key <= segment.last_key()) {
        if key >= segment.first_key() {
            let cursor: &mut SegmentCursor = match &mut cursor {
                Some(cursor) => cursor,
                none => none.insert(SegmentCursor::starting_at(segment, key)?),
            };
            cursor.seek(key)?;
            if cursor.row().is_some_and(|(row_key, _)| row_key == key) {
                let (page, row) = cursor.page_and_row();
                hits.entry(page).or_default().push(row);
            }
        }

        deleted.advance()?;
    }

    Ok(hits)
}

fn is_hit(hits: &Hits, (page, row): (usize, usize)) -> bool {
    hits.get(&page)
        .is_some_and(|rows| rows.binary_search(&row).is_ok())
}

fn copy_without(
    opened: Arc<OpenSegment>,
    hits: &Hits,
    writer: &mut RunWriter<'_>,
) -> Result<(), StoreFault> {
    let mut cursor = SegmentCursor::at_page(opened, 0)?;
    while let Some(row) = cursor.row() {
        if !is_hit(hits, cursor.page_and_row()) {
            writer.push(row)?;
        }
        cursor.advance()?;
    }
    Ok(())
}

/// Calls `take` for each row of a page that is not among the `hits`.
fn for_each_surviving_row(
    opened: &Arc<OpenSegment>,
    page: usize,
    hits: &Hits,
    mut take: impl FnMut(RowVersion<'_>) -> Result<(), StoreFault>,
) -> Result<(), StoreFault> {
    let mut cursor = SegmentCursor::at_page(Arc::clone(opened), page)?;
    while let Some(row) = cursor.row() {
        if !is_hit(hits, cursor.page_and_row()) {
            take(row)?;
        }
        if cursor.ends_page() {
            break;
        }
        cursor.advance()?;
    }
    Ok(())
}

/// Appends a new version to a segment's file, without the rows in `hits`. At least one page must be
/// unaffected.
fn append_version_without_hits(
    target: Target<'_>,
    segment: &Segment,
    opened: &Arc<OpenSegment>,
    hits: &Hits,
) -> Result<Arc<Segment>, StoreFault> {
    let old = &segment.description;
    let mut writer = SegmentWriter::append_to(target, segment)?;
    let mut retired = Vec::from_iter(old.patched.map(|index| index.patch));
    let mut last_page = 0;
    for (page, extent) in opened.index.pages.iter().enumerate() {
        let pages_before = writer.index.pages.len();
        if hits.contains_key(&page) {
            for_each_surviving_row(opened, page, hits, |row| writer.push(row))?;
            writer.end_page()?;
            retired.push(*extent);
        } else {
            writer.index.push(*extent, opened.index.first_key(page));
        }

        if writer.index.pages.len() > pages_before {
            last_page = page;
        }
    }

    let mut last = Vec::new();
    for_each_surviving_row(opened, last_page, hits, |(key, _)| {
        key.clone_into(&mut last);
        Ok(())
    })?;

    let base = old.patched.map_or(old.index, |index| index.base);
    if target.folder.allows_patches.load(Ordering::Relaxed)
        && Patch::suffices(base, &opened.index, &writer.index)
    {
        writer.base = Some(base);
    } else {
        // The old index is retired too, because it has the first key of each page.
        retired.push(base);
        planted!(ForgottenBase => retired.retain(|part| old.patched.is_none() || *part != base));
    }

    let dead_bytes = old.dead_bytes + retired.iter().map(|extent| extent.length).sum::<u32>();
    if segment.must_zero() {
        retired.extend_from_slice(&opened.index.retired);
    }

    writer.index.retired = retired;
    let removed: usize = hits.values().map(Vec::len).sum();
    writer.finish(target.folder, |written| Description {
        filter: old.filter,
        rows: old.rows.saturating_sub(removed as u32),
        dead_bytes,
        must_zero: true,
        last,
        ..written
    })
}
