//! Makes what a node knows about its own damage outlast a restart, and tells its groups about it.
//!
//! A start does not read all files, so a replica would forget that its store is damaged, and could
//! lead. The file `damaged` in the group's folder therefore describes the damage until it has been
//! repaired. The doubts about the write-ahead log are kept in its own mark.

use std::io;
use std::sync::Weak;
use std::time::Duration;

use bailiwick_storage::Disk;
use bailiwick_transport::ticks::until_tick;
use tokio::time::sleep;

use crate::host::Host;
use crate::storage::group_machine::{GroupMachine, run_blocking};

/// The name of the file that describes the damage of a group's store.
pub const DAMAGE_NOTE: &str = "damaged";
/// The number of bytes of the description that are read.
const NOTE_BYTES: u64 = 1024;
/// How often the state of each replica is saved and reported.
const PERIOD: Duration = Duration::from_millis(100);

/// Returns the damage that an earlier process noted in a group's folder. Blocks the thread.
pub(crate) fn noted_damage(disk: &dyn Disk, directory: &str) -> io::Result<Option<String>> {
    let path = format!("{directory}/{DAMAGE_NOTE}");
    if !disk.exists(&path)? {
        return Ok(None);
    }
    let read = disk.open(&path).and_then(|file| {
        let mut bytes = vec![0; file.length()?.min(NOTE_BYTES) as usize];
        file.read_at(0, &mut bytes)?;
        String::from_utf8(bytes).map_err(io::Error::other)
    });
    // The note counts even if it cannot be read.
    let text = read.ok().filter(|text| !text.is_empty());
    let unknown = || format!("{directory} is damaged, according to {path}");
    Ok(Some(text.unwrap_or_else(unknown)))
}

/// Durably writes or removes the note. Blocks the thread.
fn save_note(machine: &GroupMachine, damage: Option<String>) -> io::Result<()> {
    let disk = machine.disk();
    let path = machine.path(DAMAGE_NOTE);
    match damage {
        Some(damage) => {
            let file = disk.create(&path)?;
            file.write_at(0, damage.as_bytes())?;
            file.sync_data()?;
        }
        None if disk.exists(&path)? => disk.remove(&path)?,
        None => {}
    }
    disk.sync_directory(machine.directory())
}

impl Host {
    /// Brings the notes of all groups up to date.
    pub(crate) async fn save_damage_notes(&self) {
        for group in self.all() {
            let damage = group.machine.store().damage();
            let is_damaged = damage.is_some();
            if is_damaged == group.has_damage_note() {
                continue;
            }

            // A group that is being removed must get no new file.
            let _one = self.lock_files().await;
            if self.find_group(group.id).is_none() {
                continue;
            }

            let machine = group.machine.clone();
            match run_blocking(move || save_note(&machine, damage)).await {
                Ok(()) => group.set_damage_note(is_damaged),
                Err(error) => tracing::debug!(%error, "cannot save the state of a replica yet"),
            }
        }
    }
}

/// Saves the replicas' damage periodically, until the host is dropped.
pub(crate) async fn save(host: Weak<Host>) {
    loop {
        sleep(until_tick(PERIOD)).await;
        let Some(host) = host.upgrade() else { return };
        host.save_damage_notes().await;
    }
}

/// Deals with lost entries and removes former stores periodically, until the host is dropped.
pub(crate) async fn report(host: Weak<Host>) {
    loop {
        sleep(until_tick(2 * PERIOD)).await;
        let Some(host) = host.upgrade() else { return };
        for group in host.all() {
            Box::pin(host.give_way_if_refused(&group)).await;
            Box::pin(host.report_lost_entries(&group)).await;
            if let Err(error) = Box::pin(host.report_dropped_entries(&group)).await {
                tracing::debug!(group = %group.kind, %error, "cannot account for dropped entries yet");
            }
            if let Err(error) = group.remove_former_store().await {
                tracing::warn!(group = %group.kind, %error, "cannot remove the former store");
            }
        }
    }
}
