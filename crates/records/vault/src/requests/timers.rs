//! Applies the deadlines of requests. When a request's timer is due, the group's leader proposes a
//! command that tells the log that time has passed.

use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::{GroupId, ShardId};

use crate::Vault;
use crate::queries::read_blocking;

/// How often a leader checks for due timers. The shortest timers run for hours.
const TIMER_PERIOD: Duration = Duration::from_secs(1);
/// How often a leader checks a group that has no timers, while no command is applied to it.
const IDLE_PERIOD: Duration = Duration::from_mins(1);

impl Vault {
    /// Proposes `PassTime` whenever a request's timer is due, while this vault leads the home
    /// group. Never returns.
    pub(crate) async fn watch_timers(&self, shard: ShardId, group: GroupId) {
        if shard.partition > 0 {
            std::future::pending::<()>().await;
        }
        let Some(mut applied) = self.host.watch_applied(group) else {
            return std::future::pending().await;
        };

        loop {
            tokio::time::sleep(TIMER_PERIOD).await;
            applied.borrow_and_update();
            let Ok(store) = self.host.read_local(group) else {
                continue;
            };

            let Some(is_due) = read_blocking(move || query::is_timer_due(&store, clock::now()))
                .await
                .ok()
                .flatten()
            else {
                // Wait for the next command. Only a command can start a timer, and a vault may have
                // hundreds of idle groups.
                tokio::select! {
                    _ = applied.changed() => {}
                    () = tokio::time::sleep(IDLE_PERIOD) => {}
                }
                continue;
            };

            if is_due && let Err(refusal) = self.propose_own(shard, CommandBody::PassTime).await {
                tracing::debug!(%shard, %refusal, "a request's timer is due, but the log does not say so yet");
            }
        }
    }
}
