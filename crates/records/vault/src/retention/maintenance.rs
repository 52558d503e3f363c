//! The periodic maintenance that a group's leader proposes. It puts confirmed changes of the policy
//! or register into effect, and ends expired holds and unconfirmed changes. It also deletes due
//! records in small steps (a *sweep*), ends key periods, and starts each quarter of the public
//! report.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_daemon::clock;
use bailiwick_shard::{CommandBody, CommandVersion, Outcome, RetractionStep, query};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{GroupId, Quarter, ShardId, Timestamp};
use futures::future::join_all;
use tokio::time::Instant;

use super::pace::Pace;
use crate::Vault;
use crate::proposals::unexpected_outcome;
use crate::queries::{read_blocking, read_inline, read_refusal};

/// The length of one round of maintenance while work is due. A sweep fills the round with its
/// steps, and every other task takes one step in it.
const ROUND: Duration = Duration::from_millis(250);
/// How often a leader checks whether any maintenance is due.
const IDLE_PERIOD: Duration = Duration::from_secs(10);
/// The delay before retrying to end a key period.
const ERASURE_RETRY: Duration = Duration::from_mins(1);

impl Vault {
    /// Proposes the due maintenance commands while this vault leads the group. Never returns.
    pub(crate) async fn run_maintenance(&self, shard: ShardId, group: GroupId) {
        let mut state = None;
        loop {
            let begun = Instant::now();
            let more = self.maintain_once(shard, group, &mut state).await;
            if let Err(refusal) = &more {
                tracing::debug!(%shard, %refusal, "maintenance is not finished yet");
            }
            let pause = match more {
                Ok(true) => ROUND.saturating_sub(begun.elapsed()),
                _ => IDLE_PERIOD,
            };
            tokio::time::sleep(pause).await;
        }
    }

    /// Runs one round of maintenance, and returns whether more work is due at once.
    async fn maintain_once(
        &self,
        shard: ShardId,
        group: GroupId,
        state: &mut Option<LeaderState>,
    ) -> Result<bool, Refusal> {
        if !self.host.is_leader(group) {
            *state = None;
            return Ok(false);
        }

        self.versions.check_upgraded()?;

        let store = self.host.read_local(group);
        let now = clock::now();
        let store = store.map_err(read_refusal)?;
        let in_force = self.versions.in_force();

        let due = read_blocking(move || DueWork::of(&store, shard, now, in_force)).await?;
        let state = state.get_or_insert_with(|| LeaderState {
            ends_after: Instant::now(),
            asks_after: Instant::now(),
            pace: Pace::default(),
        });
        if due.count {
            self.open_report_period(shard).await;
        }

        for body in due.activations {
            if let Err(refusal) = self.propose_own(shard, body).await {
                tracing::debug!(%shard, %refusal, "a new command version is not in use yet");
            }
        }

        if due.settle {
            self.propose_own(shard, CommandBody::Settle).await?;
        }

        // A partition that does not answer simply keeps its records, and must not block the
        // maintenance here.
        if shard.partition == 0
            && due.partitions > 1
            && let Err(refusal) = self.notify_partitions(shard).await
        {
            tracing::warn!(%shard, %refusal, "cannot tell the partitions which records to keep");
        }

        if due.has_emptied_periods && state.asks_after <= Instant::now() {
            if let Err(refusal) = self.close_emptied_periods(shard).await {
                tracing::debug!(%shard, %refusal, "a lasting period is not closed yet");
            }
            state.asks_after = Instant::now() + ERASURE_RETRY;
        }

        let may_delete =
            (due.sweep || due.purge || due.retracted) && self.knows_all_holds(shard).await;
        let steps = [
            due.index.then_some(CommandBody::IndexPeriods),
            due.forget.then_some(CommandBody::Forget),
            due.confirm_endings.then_some(CommandBody::ConfirmEndings),
            (due.purge && may_delete).then_some(CommandBody::PurgeErased),
            (due.retracted && may_delete)
                .then_some(CommandBody::Retraction(RetractionStep::Delete)),
        ];

        let mut more = false;
        for step in steps.into_iter().flatten() {
            more |= self.propose_step(shard, step).await?;
        }

        if due.cover {
            self.propose_own(shard, CommandBody::CountBlocks).await?;
            more = true;
        }

        if due.sweep && may_delete {
            more |= self.sweep(shard, &mut state.pace).await?;
        } else {
            state.pace = Pace::default();
        }

        // Both delete due records and end key periods in each round of maintenance, so that neither
        // starves the other.
        let Some(step) = due.erase.filter(|step| state.may_end_periods(step)) else {
            return Ok(more);
        };

        let ended = self.propose_next_erasure(shard, step).await;
        if !matches!(ended, Ok(true)) {
            // Another partition may not be answering. Waiting for it in every round of maintenance
            // would almost stop the deletion of due records.
            state.ends_after = Instant::now() + ERASURE_RETRY;
        }

        match ended {
            Err(refusal) if !more => Err(refusal),
            ended => Ok(more || ended.unwrap_or(false)),
        }
    }

    /// Deletes due records for one round, and returns whether more remain.
    async fn sweep(&self, shard: ShardId, pace: &mut Pace) -> Result<bool, Refusal> {
        let until = Instant::now() + ROUND;
        loop {
            let begun = Instant::now();
            let steps =
                (0..pace.steps()).map(|_| self.propose_own(shard, CommandBody::SweepAndLog));
            let mut deleted = 0;

            let mut has_more = true;
            for outcome in join_all(steps).await {
                match outcome? {
                    Outcome::Swept {
                        deleted: records,
                        more,
                    } => {
                        deleted += u64::from(records);
                        has_more &= more;
                    }
                    outcome => return Err(unexpected_outcome(&outcome)),
                }
            }

            if !has_more {
                return Ok(false);
            }

            let store = self.local_view(shard)?;
            let records = read_inline(|| query::shard_info(&store))?.map_or(0, |info| info.records);
            drop(store);

            let rest = pace.note(records, deleted, begun.elapsed());
            if !rest.is_zero() {
                tokio::time::sleep(rest).await;
            }
            if until <= Instant::now() || !self.knows_all_holds(shard).await {
                return Ok(true);
            }
        }
    }

    /// Returns whether a group knows of all holds, and so may delete due records.
    async fn knows_all_holds(&self, shard: ShardId) -> bool {
        shard.partition == 0 || self.confirm_notified(shard).await.is_ok()
    }

    /// Proposes a command that does one batch of maintenance, such as deleting due records, and
    /// returns whether more batches remain.
    pub(crate) async fn propose_step(
        &self,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<bool, Refusal> {
        match self.propose_own(shard, body).await? {
            Outcome::Swept { more, .. } => Ok(more),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Opens the current quarter of the report, closing the previous one, so that cases are counted
    /// from the very first.
    pub(crate) async fn open_report_period(&self, shard: ShardId) {
        let Some(group) = self
            .group(shard)
            .ok()
            .filter(|group| self.host.is_leader(*group))
        else {
            return;
        };

        let Ok(store) = self.host.read_local(group) else {
            return;
        };

        let counted = read_inline(|| query::report_period(&store));
        if !counted.is_ok_and(|counted| counted < Some(Quarter::of(clock::now()))) {
            return;
        }

        // Adopt the version in force first, because a whole quarter is counted by the rules of the
        // version in use at its start.
        let in_force = self.versions.in_force();
        let adopted = read_inline(|| query::adopted_version(&store));
        if adopted.is_ok_and(|adopted| adopted < in_force)
            && let Err(refusal) = self.propose_own(shard, CommandBody::Adopt(in_force)).await
        {
            tracing::debug!(%shard, %refusal, "a new command version is not in use yet");
        }

        if let Err(refusal) = self.propose_own(shard, CommandBody::OpenReportPeriod).await {
            tracing::debug!(%shard, %refusal, "the report's new quarter is not open yet");
        }
    }
}

/// The maintenance state that a vault keeps while it leads a group.
struct LeaderState {
    /// The earliest time at which to retry ending the key periods that are waiting for other
    /// partitions.
    ends_after: Instant,
    /// The earliest time at which to ask the other partitions again whether lasting periods are
    /// empty.
    asks_after: Instant,
    pace: Pace,
}

impl LeaderState {
    fn may_end_periods(&self, step: &CommandBody) -> bool {
        matches!(step, CommandBody::ClosePeriod { .. }) || self.ends_after <= Instant::now()
    }
}

/// The maintenance tasks that are due in a group.
#[derive(Default)]
struct DueWork {
    partitions: u16,
    settle: bool,
    sweep: bool,
    /// Whether records of erased subjects wait for deletion.
    purge: bool,
    /// Whether retracted records wait for deletion.
    retracted: bool,
    /// Whether endings that were over the daily budget can be confirmed.
    confirm_endings: bool,
    /// Whether a quarter of the report must be opened or closed.
    count: bool,
    activations: Vec<CommandBody>,
    erase: Option<CommandBody>,
    /// Whether a lasting period is empty in the home group, and may be in the other partitions too.
    has_emptied_periods: bool,
    index: bool,
    /// Whether the tree of blocks lacks older blocks, or its root must be logged.
    cover: bool,
    forget: bool,
}

impl DueWork {
    fn of(
        store: &dyn ReadStore,
        shard: ShardId,
        now: Timestamp,
        in_force: CommandVersion,
    ) -> Result<Self, StoreError> {
        let partitions = query::partitions(store)?;
        let forget = query::must_forget(store, now)?;
        let known = Self {
            partitions,
            forget,
            ..Self::default()
        };
        if query::shard_info(store)?.is_none_or(|info| info.frozen.is_some()) {
            return Ok(known);
        }

        let is_home = shard.partition == 0;

        // Once the jurisdiction has a key certificate, quarters without any request are reported
        // too, as zeros.
        let behind = query::report_period(store)? < Some(Quarter::of(now));
        Ok(Self {
            settle: query::must_settle(store, now)?,
            sweep: query::retention(store, now)?.due_since.is_some(),
            purge: query::must_purge(store, now)?,
            retracted: query::due_retraction(store, now)?.is_some(),
            confirm_endings: query::must_confirm_endings(store, now)?,
            count: is_home && behind && !query::certificates(store)?.is_empty(),
            activations: activations(store, shard, in_force)?,
            erase: query::next_erasure(store, now)?,
            has_emptied_periods: is_home && !query::emptied_lasting_periods(store, now)?.is_empty(),
            index: is_home && query::must_index(store, now)?,
            cover: is_home && query::must_cover_blocks(store, now)?,
            ..known
        })
    }
}

/// Returns the commands that permanently enable new behaviour. A group that is created during an
/// upgrade adopts the version in force, and the newest one afterwards.
fn activations(
    store: &dyn ReadStore,
    shard: ShardId,
    in_force: CommandVersion,
) -> Result<Vec<CommandBody>, StoreError> {
    let mut activations = Vec::new();
    if shard.partition == 0 && !query::counts_blocks(store)? {
        activations.push(CommandBody::CountBlocks);
    }
    if query::adopted_version(store)? < in_force {
        activations.push(CommandBody::Adopt(in_force));
    }
    Ok(activations)
}
