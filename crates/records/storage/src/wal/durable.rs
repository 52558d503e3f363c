//! Tracks the durable state of the write-ahead log, which is the state that replaying all segments
//! would give.
//!
//! Recovery builds it from the segments, and the writer updates it after every synced batch. Both
//! use [`DurableRecords::apply`]. It lags behind the state that callers see (see
//! [`super::shared`]). It alone decides which segments are still needed, so a segment is deleted
//! only when the records that supersede it are on disk.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::GroupId;
use bytes::Bytes;

use super::format::Kind;

/// The position of a record in the log's segment files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Location {
    /// The segment's sequence number.
    pub(super) segment: u64,
    /// The record's byte offset in the segment.
    pub(super) offset: u64,
    /// The record's length in bytes, including its header.
    pub(super) length: u32,
}

/// One group's live records on disk, that is, those not superseded, truncated or purged.
#[derive(Debug, Default)]
pub(super) struct DurableGroup {
    pub(super) entries: BTreeMap<u64, Location>,
    pub(super) vote: Option<(Bytes, Location)>,
    pub(super) committed: Option<(Bytes, Location)>,
    pub(super) purged: Option<(u64, Bytes, Location)>,
}

impl DurableGroup {
    /// Returns the locations of the group's vote, commit position and purge marker.
    pub(super) fn state_locations(&self) -> impl Iterator<Item = Location> {
        let vote = self.vote.as_ref().map(|(_, location)| *location);
        let committed = self.committed.as_ref().map(|(_, location)| *location);
        let purged = self.purged.as_ref().map(|(_, _, location)| *location);
        [vote, committed, purged].into_iter().flatten()
    }

    /// Returns the first entry whose index does not follow the previous entry or the purge marker.
    pub(super) fn first_gap(&self) -> Option<Location> {
        let mut expected = self.purged.as_ref().map(|(upto, _, _)| upto.checked_add(1));
        for (index, location) in &self.entries {
            if expected.is_some_and(|expected| expected != Some(*index)) {
                return Some(*location);
            }
            expected = Some(index.checked_add(1));
        }
        None
    }
}

/// The live records of all groups, and the number of live bytes in each segment.
#[derive(Debug, Default)]
pub(super) struct DurableRecords {
    pub(super) groups: BTreeMap<GroupId, DurableGroup>,
    /// Groups whose removal is on disk, but whose data may still be in older segments.
    pub(super) removed: BTreeSet<GroupId>,
    /// The oldest segment that was still needed when segments were last deleted.
    pub(super) floor: u64,
    live: BTreeMap<u64, u64>,
}

impl DurableRecords {
    /// Returns the total size in bytes of a segment's live records.
    pub(super) fn live_bytes(&self, segment: u64) -> u64 {
        self.live.get(&segment).copied().unwrap_or(0)
    }

    /// Returns the total size in bytes of all live records.
    pub(super) fn total_live_bytes(&self) -> u64 {
        self.live.values().sum()
    }

    /// Updates the state with one record. Records must be applied in log order.
    pub(super) fn apply(
        &mut self,
        group: GroupId,
        kind: Kind,
        index: u64,
        payload: &Bytes,
        location: Location,
    ) {
        match kind {
            Kind::Batch => {}
            Kind::Floor => self.floor = index,
            Kind::Remove => {
                self.removed.insert(group);
                let state = self.groups.remove(&group).unwrap_or_default();
                self.release_all(state.entries.values().copied());
                self.release_all(state.state_locations());
            }
            Kind::Entry | Kind::Moved => {
                self.count_as_live(location);
                let entries = &mut self.groups.entry(group).or_default().entries;
                let old = entries.insert(index, location);
                self.release_all(old);
            }
            Kind::Truncate => {
                let entries = &mut self.groups.entry(group).or_default().entries;
                let dropped = entries.split_off(&index);
                self.release_all(dropped.into_values());
            }
            Kind::Purge => {
                self.count_as_live(location);
                let state = self.groups.entry(group).or_default();
                let remaining = index
                    .checked_add(1)
                    .map(|next| state.entries.split_off(&next));
                let dropped = std::mem::replace(&mut state.entries, remaining.unwrap_or_default());
                let old = state.purged.replace((index, payload.clone(), location));
                self.release_all(dropped.into_values());
                self.release_all(old.map(|(_, _, location)| location));
            }
            Kind::Vote => {
                self.count_as_live(location);
                let state = self.groups.entry(group).or_default();
                let old = state.vote.replace((payload.clone(), location));
                self.release_all(old.map(|(_, location)| location));
            }
            Kind::Committed => {
                self.count_as_live(location);
                let state = self.groups.entry(group).or_default();
                let old = state.committed.replace((payload.clone(), location));
                self.release_all(old.map(|(_, location)| location));
            }
        }
    }

    /// Drops the entries before gaps, until all groups together lack at most `room` entries between
    /// their first and last ones. Returns whether it dropped any.
    pub(super) fn limit_gaps(&mut self, mut room: u64) -> bool {
        let mut dropped = Vec::new();
        for group in self.groups.values_mut() {
            let indexes = group.entries.keys().copied().rev();
            let mut neighbours = indexes.clone().zip(indexes.skip(1));
            let too_wide = neighbours.find(|(later, earlier)| {
                let left = room.checked_sub(later - earlier - 1);
                room = left.unwrap_or(room);
                left.is_none()
            });
            if let Some((first, _)) = too_wide {
                let kept = group.entries.split_off(&first);
                dropped.extend(std::mem::replace(&mut group.entries, kept).into_values());
            }
        }

        let has_dropped = !dropped.is_empty();
        self.release_all(dropped);
        has_dropped
    }

    /// Stops tracking a segment that has been deleted.
    pub(super) fn forget_segment(&mut self, segment: u64) {
        let live = self.live.remove(&segment).unwrap_or(0);
        debug_assert_eq!(
            live, 0,
            "a segment is deleted only when nothing of it counts"
        );
    }

    fn count_as_live(&mut self, location: Location) {
        *self.live.entry(location.segment).or_default() += u64::from(location.length);
    }

    fn release_all(&mut self, locations: impl IntoIterator<Item = Location>) {
        for location in locations {
            if let Some(live) = self.live.get_mut(&location.segment) {
                *live = live.saturating_sub(u64::from(location.length));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_entries_before_a_gap_without_room_are_dropped() {
        let mut records = DurableRecords::default();
        let location = Location {
            segment: 1,
            offset: 0,
            length: 30,
        };
        for (group, index) in [(1, 1), (1, 2), (1, 6), (2, 1), (2, 4), (2, 6)] {
            records.apply(GroupId(group), Kind::Entry, index, &Bytes::new(), location);
        }
        assert!(!records.limit_gaps(6));
        assert!(records.limit_gaps(5));
        let kept = |group| Vec::from_iter(records.groups[&GroupId(group)].entries.keys().copied());
        assert_eq!([kept(1), kept(2)], [vec![1, 2, 6], vec![4, 6]]);
        assert_eq!(records.total_live_bytes(), 5 * 30);
    }
}
