//! Chooses how much disk space a vault keeps for orders and deletions, and reports what it refuses
//! for lack of space. `bailiwick-consensus` measures the disk and refuses the commands.

use std::path::Path;

use bailiwick_api::cluster::RefusingGroup;
use bailiwick_consensus::Space;
use bailiwick_daemon::disk_space::disk_space;

use crate::Vault;

/// The smallest reserve: two segments of the write-ahead log.
const LEAST_RESERVE_BYTES: u64 = 32 << 20;
/// The largest reserve.
const MOST_RESERVE_BYTES: u64 = 1 << 30;

/// Returns the reserve of a data folder, which is a twentieth of its disk within these limits. A
/// file system that reports no size gets none.
pub(crate) fn reserve_bytes(data: &Path) -> u64 {
    match disk_space(data) {
        Ok(disk) if disk.size > 0 => {
            (disk.size / 20).clamp(LEAST_RESERVE_BYTES, MOST_RESERVE_BYTES)
        }
        _ => 0,
    }
}

impl Vault {
    /// Returns the groups that this vault leads, but in which it refuses new records.
    pub(crate) fn read_refusing_groups(&self) -> Vec<RefusingGroup> {
        let groups = self.groups.load();
        groups
            .iter()
            .filter_map(|(shard, group)| {
                let space = self.host.group_space(*group)?;
                let refuses_all = space == Space::Full || self.host.read_local(*group).is_err();
                let refuses = refuses_all || space == Space::Short;
                refuses.then(|| RefusingGroup::new(*shard, refuses_all))
            })
            .collect()
    }

    /// Returns one line if the disk is nearly full, and one for each former store that takes up
    /// space.
    pub(super) fn space_faults(&self) -> Vec<String> {
        let shortage = match self.host.space() {
            Space::Ample => None,
            Space::Short => Some("the disk is nearly full, and has no space for new records"),
            Space::Full => Some("the disk is full, and has no space for records or orders"),
        };

        let former_stores = self
            .host
            .group_status()
            .into_iter()
            .filter(|group| self.host.has_unconfirmed_snapshot(group.id))
            .map(|group| {
                format!(
                    "{}: no second voter has confirmed a snapshot, so the former store is kept",
                    group.kind
                )
            });
        let shortage = shortage.map(str::to_owned);
        shortage.into_iter().chain(former_stores).collect()
    }
}
