//! Copies a home group's settings to the jurisdiction's other partitions. The home group's leader
//! tells them which services may act and whether the jurisdiction is frozen, and receives the roots
//! of their logs in return.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::partition::{Mirror, MirrorHome, Mirrored};
use bailiwick_client::calls;
use bailiwick_envelope::certificate::KeyCertificate;
use bailiwick_envelope::partition::{HomeState, PartitionRoot};
use bailiwick_envelope::signers::Root;
use bailiwick_shard::{CommandBody, query};
use bailiwick_types::{CertificateId, Digest, GroupId, Identity, RejectionCode, ShardId};
use tokio::time::Instant;

use crate::Vault;
use crate::calls::COPY_LAYOUT;

/// How often the home group's log records the partitions' roots when no request needs them.
const ROOT_PERIOD: Duration = Duration::from_mins(10);
/// The delay between two checks for changes to mirror.
const MIRROR_PERIOD: Duration = Duration::from_millis(200);
/// The longest delay between two checks while the home group's log does not change.
const IDLE_PERIOD: Duration = Duration::from_secs(5);

/// The home group's settings, number of certificates, root, retractions in effect and number of
/// partitions.
type MirroredState = (HomeState, usize, Option<Root>, Vec<Digest>, u16);

/// The home group's state that has been mirrored to the partitions so far.
#[derive(Default)]
struct MirrorProgress {
    /// The size of the home group's log when every partition was last up to date.
    leaves: u64,
    /// The state last mirrored to each partition, with its log size set to 0 so that only real
    /// changes differ.
    states: BTreeMap<u16, MirroredState>,
    rooted_at: Option<Instant>,
}

impl Vault {
    /// Mirrors a home group's state to the other partitions while this vault leads it, and
    /// periodically logs their roots. Never returns.
    pub(crate) async fn mirror_to_partitions(&self, shard: ShardId, group: GroupId) {
        if shard.partition > 0 {
            std::future::pending::<()>().await;
        }
        let Some(mut applied) = self.host.watch_applied(group) else {
            return std::future::pending().await;
        };

        self.wait_for_several_partitions(shard).await;
        let mut progress = MirrorProgress::default();
        let mut behind = false;
        loop {
            applied.borrow_and_update();
            let tended = if self.host.is_leader(group) {
                self.mirror_once(shard, &mut progress).await
            } else {
                Ok(())
            };

            if let Err(refusal) = &tended
                && !behind
            {
                tracing::warn!(%shard, %refusal, "a partition is behind its home group");
            }

            behind = tended.is_err();
            tokio::time::sleep(MIRROR_PERIOD).await;
            if !behind {
                let _ = tokio::time::timeout(IDLE_PERIOD, applied.changed()).await;
            }
        }
    }

    async fn wait_for_several_partitions(&self, shard: ShardId) {
        loop {
            let pause = match self.partitions(shard).await {
                Ok(1) => IDLE_PERIOD,
                Ok(_) => return,
                Err(_) => MIRROR_PERIOD,
            };
            tokio::time::sleep(pause).await;
        }
    }

    async fn mirror_once(
        &self,
        shard: ShardId,
        progress: &mut MirrorProgress,
    ) -> Result<(), Refusal> {
        let leaves = self.query(shard, |store| query::log_size(store)).await?;
        let due = progress
            .rooted_at
            .is_none_or(|at| at.elapsed() >= ROOT_PERIOD);
        if leaves == progress.leaves && !due {
            return Ok(());
        }

        let (state, certificates, sizes, signers, retractions) = self
            .query(shard, |store| {
                let sizes = query::partition_sizes(store)?;
                let certificates = query::certificates(store)?.len();
                Ok((
                    query::home_state(store)?,
                    certificates,
                    sizes,
                    query::root(store)?,
                    query::retractions_in_effect(store)?,
                ))
            })
            .await?;

        let state = HomeState {
            leaves: 0,
            ..state.ok_or(Refusal::Unavailable)?
        };
        let count = self.partitions(shard).await?;
        let state = (state, certificates, signers, retractions, count);
        let behind: Vec<u16> = (1..count)
            .filter(|partition| due || progress.states.get(partition) != Some(&state))
            .collect();
        let asked = behind.into_iter().map(|partition| {
            let known = sizes.get(&partition).copied().unwrap_or(0);
            async move {
                let to = ShardId { partition, ..shard };
                (partition, self.mirror_to(to, known).await)
            }
        });

        let mut roots = Vec::new();
        let mut failed = None;
        for (partition, answer) in futures::future::join_all(asked).await {
            match answer {
                Ok(root) => {
                    progress.states.insert(partition, state.clone());
                    roots.extend(root);
                }
                Err(refusal) => failed = Some(refusal),
            }
        }

        if due && failed.is_none() {
            progress.rooted_at = Some(Instant::now());
            if !roots.is_empty() {
                self.propose_own(shard, CommandBody::RecordRoots { roots })
                    .await?;
            }
        }

        match failed {
            Some(refusal) => Err(refusal),
            None => {
                progress.leaves = leaves;
                Ok(())
            }
        }
    }

    /// Mirrors a change of enrolments, or a freeze, and returns once every partition has it. If a
    /// partition does not answer, the change still stands, and the leader keeps trying in the
    /// background.
    pub(crate) async fn wait_for_partitions(&self, shard: ShardId) -> Result<Accepted, Refusal> {
        let count = self.partitions(shard).await?;
        let answers = (1..count).map(|partition| async move {
            self.mirror_to(ShardId { partition, ..shard }, 0)
                .await
                .map_err(|refusal| (partition, refusal))
        });
        for answer in futures::future::join_all(answers).await {
            if let Err((partition, refusal)) = answer {
                tracing::warn!(%shard, partition, %refusal, "a partition has not applied a change yet");
                return Err(Refusal::Unknown);
            }
        }
        Ok(Accepted)
    }

    /// Mirrors the home group's state to a partition, and returns the root of the partition's log.
    pub(super) async fn mirror_to(
        &self,
        shard: ShardId,
        known: u64,
    ) -> Result<Option<PartitionRoot>, Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let (state, certificates, unfreeze, layout) = self
            .query(home, |store| {
                let certificates = query::certificates(store)?;
                let unfreeze = query::unfreeze_proof(store)?;
                Ok((
                    query::home_state(store)?,
                    certificates,
                    unfreeze,
                    query::layout_to_copy(store)?,
                ))
            })
            .await?;

        let state = state.ok_or(Refusal::Unavailable)?;
        if let Some(layout) = layout {
            let Accepted = self
                .call_group(shard, COPY_LAYOUT, &(shard, layout))
                .await?;
        }

        let what = Mirror::Settings(state);
        let message = MirrorHome { shard, what, known };
        let send = || self.call_group(shard, calls::MIRROR_HOME, &message);
        let mut mirrored: Mirrored = match send().await {
            // The partition wants the signatures that end its freeze. The operators may have
            // changed during the freeze, so it gets their list first.
            Err(Refusal::Rejected {
                code: RejectionCode::SignatureNeeded,
                ..
            }) => {
                self.mirror_signers(shard).await?;
                self.send_proof(shard, unfreeze).await?;
                send().await?
            }
            answer => answer?,
        };

        let has: BTreeSet<CertificateId> = mirrored.certificates.iter().copied().collect();
        let missing: Vec<KeyCertificate> = certificates
            .into_iter()
            .map(|found| found.certificate)
            .filter(|certificate| !has.contains(&certificate.body.id()))
            .collect();
        if has.is_empty() && !missing.is_empty() {
            self.check_ready_for_keys(shard).await?;
        }

        for certificate in missing {
            // The partition needs these to count the successors that the certificate keeps.
            self.mirror_roster_updates(shard, &mirrored.certificates)
                .await?;
            let what = Mirror::Certificate(Box::new(certificate));
            let message = MirrorHome { shard, what, known };
            mirrored = self.call_group(shard, calls::MIRROR_HOME, &message).await?;
        }

        self.mirror_roster_updates(shard, &mirrored.certificates)
            .await?;
        self.mirror_signers(shard).await?;
        self.mirror_retractions(shard).await?;
        Ok(mirrored.root)
    }

    /// Applies a change that the home group's leader mirrors to this partition.
    pub(crate) async fn mirror_home(
        &self,
        peer: &Identity,
        message: MirrorHome,
    ) -> Result<Mirrored, Refusal> {
        let MirrorHome { shard, what, known } = message;
        self.check_region(peer, shard.jurisdiction)?;
        self.check_home(peer, shard.jurisdiction)?;

        // A group that does not know its subjects would accept a hold without protecting anything.
        self.check_has_joined(shard).await?;
        let body = mirror_command(shard, what);

        // Do not propose a second command for a key period that is already ending. The home group's
        // leader repeats its call for as long as another partition does not answer.
        let has_begun = match body {
            CommandBody::EndPeriod { kid } => {
                self.query(shard, move |store| query::is_dropped(store, &kid))
                    .await?
            }
            _ => false,
        };
        if !has_begun {
            self.propose_own(shard, body).await?;
        }

        let (certificates, root) = self
            .query(shard, move |store| {
                let certificates = query::certificates(store)?
                    .into_iter()
                    .map(|found| found.certificate.body.id())
                    .collect();
                Ok((certificates, query::partition_root(store, known)?))
            })
            .await?;
        Ok(Mirrored { certificates, root })
    }
}

/// Converts a message from the home group into the command that applies it in a partition.
pub(super) fn mirror_command(shard: ShardId, what: Mirror) -> CommandBody {
    match what {
        Mirror::Settings(home) => CommandBody::MirrorHome(home),
        Mirror::Certificate(certificate) => CommandBody::InstallCertificate { certificate },
        Mirror::End(kid) => CommandBody::EndPeriod { kid },
        Mirror::Freeze { request, spent } => CommandBody::FreezeLivePart { request, spent },
        Mirror::Keep(kept) => CommandBody::KeepRecords { shard, kept },
        Mirror::Delete { leaves, policy } => CommandBody::AllowDeletion {
            shard,
            leaves,
            policy,
        },
    }
}
