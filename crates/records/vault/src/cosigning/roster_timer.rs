//! Adds a leaf to an idle audit log once a roster update is due. Approvers take the time from the
//! log's last leaf, so a successor would otherwise get no older keys until something else is
//! logged.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_daemon::clock;
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{ShardId, Timestamp};

use super::cosigners::roster_updates;
use crate::Vault;
use crate::queries::read_blocking;

const POLL_PERIOD: Duration = Duration::from_secs(20);
/// The multiple to which a vault that publishes no log pads it. Another vault may publish that
/// size.
const SIZE_STEP: u16 = 64;

impl Vault {
    /// Pads the log whenever a roster update has come into force after its last leaf. Never
    /// returns.
    pub(crate) async fn log_due_updates(&self, shard: ShardId) {
        if shard.partition > 0 {
            std::future::pending::<()>().await;
        }
        let mut seen = None;
        loop {
            tokio::time::sleep(POLL_PERIOD).await;
            if let Err(refusal) = self.log_due_update(shard, &mut seen).await {
                tracing::debug!(%shard, %refusal, "cannot tell the log that a roster update is due");
            }
        }
    }

    /// `seen` is the log's size at the last poll and, once it has stayed the same, its next due
    /// update.
    async fn log_due_update(
        &self,
        shard: ShardId,
        seen: &mut Option<(u64, NextUpdate)>,
    ) -> Result<(), Refusal> {
        let store = self.local_view(shard)?;
        let before = *seen;
        let (size, next) = read_blocking(move || {
            let size = query::shard_info(&store)?.map_or(0, |info| info.leaves);

            // The updates are large, so they are read only once for each size at which the log
            // rests.
            let next = match before {
                Some((same, NextUpdate::Unread)) if same == size => next_update(&store, size)?,
                Some((same, next)) if same == size => next,
                _ => NextUpdate::Unread,
            };
            Ok((size, next))
        })
        .await?;
        *seen = Some((size, next));

        if let NextUpdate::At(end) = next
            && end <= clock::now()
        {
            let step = self
                .config
                .public
                .as_ref()
                .map_or(SIZE_STEP, |public| public.size_step);
            self.propose_own(shard, CommandBody::Pad { end, step })
                .await?;
        }

        Ok(())
    }
}

/// The first roster update that comes into force after the log's last leaf.
#[derive(Clone, Copy)]
enum NextUpdate {
    Unread,
    None,
    At(Timestamp),
}

fn next_update(store: &dyn ReadStore, size: u64) -> Result<NextUpdate, StoreError> {
    let Some(last) = query::leaves(store, size.saturating_sub(1), 1)?.pop() else {
        return Ok(NextUpdate::None);
    };
    let times = roster_updates(store)?
        .into_iter()
        .map(|update| update.in_force_at());
    let next = times.filter(|at| last.logged_at < *at).min();
    Ok(next.map_or(NextUpdate::None, NextUpdate::At))
}
