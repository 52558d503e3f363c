//! Runs a vault's duties as the leader of a group. It proposes the first commands of a new group,
//! and then runs all the leader's background tasks until another vault takes over.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::{CommandKey, GroupId, Name, ShardId};

use crate::Vault;

impl Vault {
    /// Runs the leader's tasks whenever this node leads the group.
    pub(super) async fn lead_group(self: Arc<Self>, shard: ShardId, group: GroupId) {
        let Some(mut leadership) = self.host.watch_leadership(group) else {
            return;
        };

        loop {
            if *leadership.borrow_and_update() == Some(self.config.node) {
                self.initialise_group(shard, group).await;
                let cosigning = self.cosigning(shard);
                tokio::select! {
                    () = self.drive_cosigning(&cosigning, shard, group) => {}
                    () = self.mirror_to_partitions(shard, group) => {}
                    () = self.tend_residency(shard, group) => {}
                    () = self.watch_timers(shard, group) => {}
                    () = self.log_due_updates(shard) => {}
                    () = self.run_maintenance(shard, group) => {}
                    () = self.collect_witness_signatures(&cosigning, shard) => {}
                    changed = leadership.changed() => if changed.is_err() { return },
                    () = self.stop.cancelled() => return,
                }

                cosigning.reset();
                if shard.partition == 0 {
                    self.keep_lists().forget(shard.jurisdiction);
                }

                continue;
            }

            tokio::select! {
                changed = leadership.changed() => if changed.is_err() { return },
                () = self.stop.cancelled() => return,
            }
        }
    }

    /// Proposes the first commands of a new shard, which initialise it and set its policy. Their
    /// idempotency keys are fixed, so that they take effect once even if two leaders propose them.
    async fn initialise_group(&self, shard: ShardId, group: GroupId) {
        while self.host.is_leader(group) {
            let proposed = match self.first_command(shard).await {
                Ok(None) => return,
                Ok(Some(body)) => {
                    let number = match body {
                        CommandBody::Genesis { .. } => 1,
                        CommandBody::SetPolicy { .. } => 2,
                        _ => 3,
                    };
                    let key = CommandKey([number; 16]);
                    self.propose_keyed(key, self.name(), shard, body).await
                }
                Err(refusal) => Err(refusal),
            };

            if let Err(refusal) = proposed {
                tracing::debug!(%shard, %refusal, "cannot initialise the shard yet");
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    }

    /// Returns the next command that a new shard needs, if any. The order is genesis, the number of
    /// partitions if there are several, and, in the home group, the policy.
    async fn first_command(&self, shard: ShardId) -> Result<Option<CommandBody>, Refusal> {
        let (info, partitions) = self
            .query(shard, |store| {
                Ok((query::shard_info(store)?, query::layout(store)?.first()))
            })
            .await?;

        let cluster = self.local_directory().ok_or(Refusal::Unavailable)?;
        let Some(info) = info else {
            return Ok(Some(CommandBody::Genesis {
                cluster: cluster.cluster,
                shard,
                origin: log_origin(&self.config.trust_domain, shard),
            }));
        };

        let Some(entry) = cluster.jurisdiction(shard.jurisdiction) else {
            // A fully initialised shard can run even if the directory does not list its
            // jurisdiction.
            let whole = info.policy.is_some() || partitions > 1;
            return if whole {
                Ok(None)
            } else {
                Err(Refusal::NotFound(format!("{shard} in the directory")))
            };
        };

        let count = entry.partitions;
        let digest = entry.policy;
        Ok(match (shard.partition, info.policy) {
            // A group that was added later gets the layout from the home group.
            _ if partitions != count && shard.partition < count => {
                Some(CommandBody::SetPartitions { count })
            }
            (0, None) => Some(CommandBody::SetPolicy { digest, version: 1 }),
            _ => None,
        })
    }
}

/// Returns the origin of a shard's log: the trust domain and the jurisdiction, plus the partition's
/// number outside the home group.
fn log_origin(trust_domain: &Name, shard: ShardId) -> String {
    match shard.partition {
        0 => format!("{trust_domain}/{}", shard.jurisdiction),
        _ => format!("{trust_domain}/{shard}"),
    }
}
