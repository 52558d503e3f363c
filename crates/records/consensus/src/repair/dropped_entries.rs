//! Accounts for the sound entries that a replica drops when it cuts its log off at a gap.
//!
//! The replica may have acknowledged them, and the disk with their only other copy may have gone
//! back in time without anybody noticing. The file `dropped` in the group's folder therefore names
//! the last one, until the leader has shown that it has this entry, or has recorded a possible
//! loss.

use std::io;
use std::sync::atomic::Ordering;

use bailiwick_storage::Disk;
use bailiwick_types::GroupId;

use crate::group::group_directory;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::raft::{LogId, decode, encode, log_id};
use crate::repair::lost_entries::LossClaim;
use crate::storage::group_machine::run_blocking;

/// The name of the file with the id of the last entry that a replica has dropped.
pub const DROPPED_NOTE: &str = "dropped";

fn note_path(group: GroupId) -> String {
    format!("{}/{DROPPED_NOTE}", group_directory(group))
}

/// Returns the entry that the note names, or one that no log has if the note is damaged. Blocks the
/// thread.
fn read_note(disk: &dyn Disk, group: GroupId) -> io::Result<Option<LogId>> {
    if !disk.exists(&note_path(group))? {
        return Ok(None);
    }
    let unknown = log_id(0, u64::MAX - 1);
    let mut bytes = encode(&unknown)?.to_vec();
    let read = disk.open(&note_path(group))?.read_at(0, &mut bytes);
    Ok(Some(read.and_then(|()| decode(&bytes)).unwrap_or(unknown)))
}

/// Durably notes that the entries up to `last` are about to be dropped. Blocks the thread.
pub(super) fn save_note(disk: &dyn Disk, group: GroupId, last: LogId) -> io::Result<()> {
    if read_note(disk, group)? >= Some(last) {
        return Ok(());
    }
    disk.create_directory(&group_directory(group))?;
    let file = disk.create(&note_path(group))?;
    file.write_at(0, &encode(&last)?)?;
    file.sync_data()?;
    disk.sync_directory(&group_directory(group))
}

impl Host {
    /// Has the leader record a possible loss unless it shows the last entry that this replica has
    /// dropped. Call it periodically.
    pub(super) async fn report_dropped_entries(&self, group: &HostedGroup) -> io::Result<()> {
        let is_settled = &group.repair.has_settled_drops;
        if is_settled.load(Ordering::Relaxed) || group.inquiry.has_loss() {
            return Ok(());
        }

        // The leader takes only a voter's word.
        if !group.voters().contains(&self.node()) {
            return Ok(());
        }

        let disk = self.options().disk.clone();
        let id = group.id;
        let Some(last) = run_blocking(move || read_note(&*disk, id)).await? else {
            is_settled.store(true, Ordering::Relaxed);
            return Ok(());
        };
        let Some(leader) = self.acting_leader(group) else {
            return Ok(());
        };
        let Some(copy) = self.ask_entry(leader, group.target(), last.index).await else {
            return Ok(());
        };

        let claim = LossClaim {
            term: last.leader_id.term,
            time: self.now().max(group.machine.log_time()),
        };
        if copy.shows(last) || self.send_claim(group, claim).await {
            let disk = self.options().disk.clone();
            run_blocking(move || disk.remove(&note_path(id))).await?;
        }

        Ok(())
    }
}
