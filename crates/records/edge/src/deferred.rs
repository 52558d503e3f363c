//! Delivers the entries of the outbox in the background: the numbers and endings that another
//! letter case or pseudonym key has not heard of yet.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::edge::BATCH_RECORDS;
use bailiwick_daemon::current::Current;
use bailiwick_types::Jurisdiction;
use serde::de::DeserializeOwned;
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use super::Edge;
use super::endings::CopiedEnding;
use super::propagation::PlaceUpdate;
use super::timed_event::TimedEvent;

/// The pause between two attempts to deliver the outbox.
const PAUSE: Duration = Duration::from_secs(2);
/// The shortest time between two warnings in the log.
const WARNING_PAUSE: Duration = Duration::from_mins(1);
/// The start of the name of a jurisdiction's queue.
const UPDATES: &str = "numbers-";
/// The start of the name of a queue in which a stored outbox may have endings that were over the
/// budget.
const OLD_ENDINGS: &str = "endings-";
/// The largest size of a queue, which is enough for about 3.5 million numbers.
const QUEUE_BYTES: u64 = 1 << 30;

/// The progress in one queue.
struct Cursor<T> {
    /// The offset after the entries that have been read.
    offset: u64,
    /// The entries that have been read and are not delivered yet.
    waiting: Vec<TimedEvent<T>>,
}

impl<T: DeserializeOwned + Send + 'static> Cursor<T> {
    fn new() -> Self {
        Self {
            offset: 0,
            waiting: Vec::new(),
        }
    }

    /// Reads the next entries unless some are waiting. Returns whether there are any to deliver.
    async fn fill(&mut self, edge: &Edge, name: &str) -> io::Result<bool> {
        if self.waiting.is_empty() {
            let outbox = edge.outbox.clone();
            let name = name.to_owned();
            let offset = self.offset;
            (self.waiting, self.offset) =
                spawn_blocking(move || outbox.read(&name, offset, BATCH_RECORDS)).await??;
        }
        Ok(!self.waiting.is_empty())
    }
}

impl Edge {
    /// Writes entries for a jurisdiction to the outbox.
    pub(super) async fn defer(
        &self,
        jurisdiction: Jurisdiction,
        entries: Vec<TimedEvent<PlaceUpdate>>,
    ) -> io::Result<()> {
        let outbox = self.outbox.clone();
        let name = format!("{UPDATES}{jurisdiction}");
        spawn_blocking(move || outbox.push(&name, &entries, QUEUE_BYTES)).await?
    }

    async fn deliver_numbers(
        &self,
        name: &str,
        cursor: &mut Cursor<PlaceUpdate>,
    ) -> anyhow::Result<()> {
        while cursor.fill(self, name).await? {
            self.reconcile(&cursor.waiting).await?;
            cursor.waiting.clear();
        }
        Ok(())
    }

    /// Has the vaults store the endings in such a stored queue. They confirm them as far as the
    /// budget has room.
    async fn deliver_old_endings(
        self: &Arc<Self>,
        name: &str,
        cursor: &mut Cursor<CopiedEnding>,
    ) -> anyhow::Result<()> {
        while cursor.fill(self, name).await? {
            let mut endings = Vec::new();
            let mut updates = Vec::new();
            for entry in &cursor.waiting {
                let Some((own, copies)) = entry.to_send(&self.stolen) else {
                    continue;
                };
                endings.push(own);
                updates.extend(copies.into_iter().map(|copy| TimedEvent {
                    accepted_at: entry.accepted_at,
                    event: PlaceUpdate::Kept(copy),
                }));
            }

            self.keep_all(&endings).await?;
            self.propagate(updates).await;
            cursor.waiting.clear();
        }

        Ok(())
    }
}

/// Delivers the outbox for as long as the edge runs.
pub(super) async fn run(current: Arc<Current<Edge>>) {
    let mut numbers = BTreeMap::new();
    let mut endings = BTreeMap::new();
    let mut warned_at: Option<Instant> = None;
    loop {
        let edge = current.get();
        let outbox = edge.outbox.clone();
        let listed = spawn_blocking(move || outbox.sizes())
            .await
            .unwrap_or_else(|error| Err(error.into()));
        let sizes = listed.unwrap_or_else(|error| {
            tracing::warn!(%error, "cannot list the outbox");
            BTreeMap::new()
        });
        edge.metrics
            .outbox
            .set(sizes.values().sum::<u64>().try_into().unwrap_or(i64::MAX));

        edge.metrics
            .outbox_damage
            .set(edge.outbox.damaged_at_seconds().cast_signed());

        for name in sizes.into_keys() {
            let delivered = if name.starts_with(UPDATES) {
                let cursor = numbers.entry(name.clone()).or_insert_with(Cursor::new);
                edge.deliver_numbers(&name, cursor).await
            } else if name.starts_with(OLD_ENDINGS) {
                let cursor = endings.entry(name.clone()).or_insert_with(Cursor::new);
                edge.deliver_old_endings(&name, cursor).await
            } else {
                continue;
            };

            if let Err(error) = delivered
                && warned_at.is_none_or(|at| at.elapsed() >= WARNING_PAUSE)
            {
                tracing::warn!(queue = name, %error, "endings of phone numbers wait in the outbox");
                warned_at = Some(Instant::now());
            }
        }

        drop(edge);
        tokio::time::sleep(PAUSE).await;
    }
}
