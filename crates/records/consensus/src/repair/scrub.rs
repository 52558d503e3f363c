//! Reads all of this node's files in the background, so that damage is found while the other
//! replicas are still sound.
//!
//! A pass reads 8 MiB a second, or as much more as it needs to end within eight hours. The pause
//! after it is a hundred times as long, but at most eight hours. Every byte is therefore read at
//! least once a day, and those of a small node every few minutes. Damage seldom comes alone, so a
//! repair ends the pause.

use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bailiwick_storage::{RecordStore, Scrub, Wal};
use tokio::time::{Instant, sleep_until, timeout};

use crate::error::with_causes;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::write_durably;

/// The speed of a pass, unless it would then take too long.
const BYTES_PER_SECOND: u64 = 8 << 20;
/// The longest duration of a pass, and of the pause after it.
const LONGEST_PASS: Duration = Duration::from_hours(8);
/// The pause after a pass lasts this many times as long as the pass.
const PAUSE_FACTOR: u32 = 100;

/// Returns how long the reading of `bytes` may take in a pass over `total` bytes.
fn reading_time(bytes: u64, total: u64) -> Duration {
    let speed = BYTES_PER_SECOND.max(total.div_ceil(LONGEST_PASS.as_secs()));
    Duration::from_secs_f64(bytes as f64 / speed as f64)
}

/// Runs one pass after another, until the host is dropped.
pub(crate) async fn watch(host: Weak<Host>) {
    let mut pause = Duration::ZERO;
    loop {
        let Some(strong) = host.upgrade() else { return };
        let least = strong.timings().scrub_pause;
        let repairs = strong.disk_health().repairs.clone();
        drop(strong);
        let _ = timeout(pause.max(least), repairs.notified()).await;
        let begun = Instant::now();
        scrub_all(&host).await;
        pause = LONGEST_PASS.min(begun.elapsed() * PAUSE_FACTOR);
    }
}

async fn scrub_all(host: &Weak<Host>) {
    let Some(strong) = host.upgrade() else { return };
    let groups = strong.all();
    let total = groups.iter().map(|group| group.machine.store_bytes()).sum();
    let weak_groups: Vec<Weak<HostedGroup>> = groups.iter().map(Arc::downgrade).collect();
    let segments = strong.wal().segments();
    drop((strong, groups));

    for segment in segments {
        let begun = Instant::now();
        let Some(strong) = host.upgrade() else { return };
        let bytes = strong.scrub_log(segment).await;
        drop(strong);
        sleep_until(begun + reading_time(bytes, total)).await;
    }

    for group in weak_groups {
        if let Err(error) = scrub_group(&group, total).await {
            tracing::warn!(%error, "checking a record store failed");
        }
    }
}

/// Reads one group's store. It holds the group only during a step, so that the group can be closed.
async fn scrub_group(group: &Weak<HostedGroup>, total: u64) -> io::Result<()> {
    let sound_store = || {
        let store = group.upgrade()?.machine.store().clone();
        (!store.needs_replacement()).then_some(store)
    };
    let mut next = sound_store().map(|store| Scrub::new(&store));
    while let Some(scrub) = next.take()
        && let Some(store) = sound_store()
    {
        let begun = Instant::now();
        if let Some((scrub, bytes)) = scrub_step(scrub, store).await? {
            next = Some(scrub);
            sleep_until(begun + reading_time(bytes, total)).await;
        }
    }
    Ok(())
}

/// Runs one step of a scrub. Returns the scrub with the number of bytes read, or `None` at its end.
/// A damaged segment file is no error, because the store notes it and the other files must be read
/// too.
pub(crate) async fn scrub_step(
    mut scrub: Scrub,
    store: RecordStore,
) -> io::Result<Option<(Scrub, u64)>> {
    run_blocking(move || match scrub.step(&store) {
        Ok(bytes) => Ok(bytes.map(|bytes| (scrub, bytes))),
        Err(_) if store.is_damaged() && !store.needs_replacement() => Ok(Some((scrub, 0))),
        Err(error) => Err(io::Error::other(error)),
    })
    .await
}

impl Host {
    /// Reads one segment of the write-ahead log, and returns the number of bytes read. Damage in
    /// records that are no longer needed is removed by writing the log anew. Other damage ends the
    /// process, because only a start can salvage the log.
    async fn scrub_log(&self, segment: u64) -> u64 {
        let wal: Wal = self.wal().clone();
        let error = match run_blocking(move || Ok(wal.scrub(segment))).await {
            Ok(Ok(bytes)) => return bytes,
            Ok(Err(error)) if error.is_damage() => with_causes(&error),
            _ => return 0,
        };
        tracing::error!(error, "alarm: the write-ahead log is damaged");
        self.note_damage();
        match write_durably(|done| self.wal().forget_purged(done)).await {
            Ok(()) => tracing::info!("the write-ahead log is repaired, and has lost nothing"),
            Err(_) if self.is_closed() => {}
            Err(error) => (self.options().fatal)(&error.to_string()),
        }
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pass_is_slow_but_ends_in_time() {
        assert_eq!(reading_time(8 << 20, 1 << 30), Duration::from_secs(1));
        for total in [1 << 30, 1 << 38, 1 << 42] {
            assert!(reading_time(total, total) <= LONGEST_PASS);
        }
    }
}
