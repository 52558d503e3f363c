//! Mends a replica's damaged tables with rows from the other voters, and answers their questions.
//!
//! The damaged replica asks for each lost range of keys as it was after the last entry that its own
//! store has. The rows therefore fit the rest of that store, and no leader is needed. The replica
//! then applies the entries that it has skipped meanwhile, from its own log.
//!
//! A voter that is damaged in the same range, or cannot show that entry, still answers with the
//! rows that it has. They count only if they also give the checksums that the asker has for its
//! lost pages. Where such pages overlap, two voters must offer exactly the same rows, and as many
//! as were lost.

use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_storage::{Corrections, Salvage};
use bailiwick_transport::{CallError, Procedure};
use bailiwick_types::store::StoreError;
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use futures::future::join_all;

use crate::consistency::exchange::DigestCall;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::links::LinkError;
use crate::network::wire::refusal;
use crate::raft::{LogId, decode, encode};
use crate::repair::ranges::{
    Copies, RangeAnswer, RangeQuestion, Version, agreed_version, is_unanimous,
};
use crate::storage::group_machine::{AppliedState, GroupMachine, run_blocking};

/// How long to wait for an answer. The other voter may have to apply 64 MiB of entries first.
const ANSWER_DEADLINE: Duration = Duration::from_secs(15);
/// The most bytes of rows that the repair of one table collects in memory: 64 whole files.
const MOST_FETCHED_BYTES: usize = 512 << 20;
/// The free bytes with which a failed commit is worth a restart.
const COMMIT_BYTES: u64 = 1 << 20;

/// Why a damaged store has not been mended.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum MendError {
    /// Another voter is away, behind, damaged in the same place, or contradicts the others.
    #[error("two other voters have not confirmed the lost rows")]
    Unconfirmed,
    /// The redb file is damaged, too much is lost, or a voter cannot go back to this replica's
    /// entry.
    #[error("it needs a copy of the whole store")]
    NeedsCopy,
    #[error("the disk has no room for a copy of the whole store, which takes {mib} MiB")]
    NoRoom { mib: u64 },
    #[error("its repair has failed ({0})")]
    Failed(String),
}

impl From<io::Error> for MendError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error.to_string())
    }
}

/// The repair of one table.
struct TableRepair<'a> {
    host: &'a Host,
    group: &'a HostedGroup,
    /// The last entry that the store has.
    at: LogId,
    salvage: Arc<Salvage>,
    copies: Copies,
    /// The bytes of all questions and answers so far.
    traffic: usize,
    /// Whether a voter will never be able to show the rows at this entry.
    is_refused: bool,
    /// Whether two voters have offered exactly the same rows for every range so far.
    is_unanimous: bool,
}

impl Host {
    /// Makes one attempt to mend all known damage of a replica's store. It then applies as many
    /// skipped entries as it can, so that a further attempt asks for a recent state. If no damage
    /// is left and it `may_resume`, the replica serves again.
    pub(crate) async fn mend_store(
        &self,
        group: &HostedGroup,
        copies: Copies,
        may_resume: bool,
    ) -> Result<(), MendError> {
        let _one = group.rebuild_lock.lock().await;
        if !group.machine.is_damaged() {
            return Ok(());
        }
        if group.machine.store().needs_replacement() {
            return Err(MendError::NeedsCopy);
        }

        // On a disk that is still full, the next start would fail in the same way.
        if group.machine.store().has_failed_commit() && self.has_room_for(COMMIT_BYTES) {
            let text = "a commit to a damaged record store has failed, and only a restart lets its repair go on";
            (self.options().fatal)(text);
            return Err(MendError::Failed(text.to_owned()));
        }

        let machine = group.machine.clone();
        let (at, salvages) = run_blocking(move || salvage_tables(&machine)).await?;
        let mut result = Ok(());
        for salvage in salvages {
            let repair = TableRepair {
                host: self,
                group,
                at: at.ok_or(MendError::NeedsCopy)?,
                salvage: Arc::new(salvage),
                copies,
                traffic: 0,
                is_refused: false,
                is_unanimous: true,
            };
            result = result.and(repair.run().await);
        }

        let machine = group.machine.clone();
        let log = self.wal().group(group.id);
        match run_blocking(move || machine.apply_skipped(&log, may_resume)).await? {
            true => result,
            false => Err(MendError::NeedsCopy),
        }
    }

    /// Calls another node on behalf of a repair. Returns `Ok(None)` if it runs an earlier release.
    pub(super) async fn ask_for_repair(
        &self,
        group: GroupId,
        node: NodeId,
        call: Bytes,
    ) -> Result<Option<Bytes>, LinkError> {
        let links = self.links();
        match links
            .call(group, node, Procedure::RaftDigest, call, ANSWER_DEADLINE)
            .await
        {
            Err(LinkError::Call(CallError::Refused { code, .. })) if code == refusal::MALFORMED => {
                Ok(None)
            }
            answer => answer.map(Some),
        }
    }

    /// Answers [`DigestCall::Range`]. A damaged replica answers too, with the rows that it can
    /// read.
    pub(crate) async fn answer_range(
        &self,
        group: &HostedGroup,
        at: LogId,
        question: RangeQuestion,
    ) -> io::Result<Bytes> {
        let _one = group.repair.answering.lock().await;
        let machine = group.machine.clone();
        let log = self.wal().group(group.id);
        run_blocking(move || {
            if machine.store().needs_replacement() || !machine.checks().agreement().serves() {
                return encode(&RangeAnswer::NotYet);
            }
            let (view, missing) = match machine.view_after(at, &log) {
                Ok(view) => (view, None),
                Err(missing) => (Arc::new(machine.view()), Some(missing)),
            };
            let own = view.salvage(question.table).map_err(io::Error::other)?;
            encode(&question.answer(&own, missing).map_err(io::Error::other)?)
        })
        .await
    }
}

/// Returns the last entry that a store has, and the readable parts of its damaged tables.
fn salvage_tables(machine: &GroupMachine) -> io::Result<(Option<LogId>, Vec<Salvage>)> {
    let view = machine.view_between_entries();
    let salvages: Result<Vec<_>, _> = machine
        .store()
        .damaged_tables()
        .into_iter()
        .map(|table| view.salvage(table))
        .collect();
    Ok((
        AppliedState::load(&view)?.last,
        salvages.map_err(io::Error::other)?,
    ))
}

impl TableRepair<'_> {
    async fn run(mut self) -> Result<(), MendError> {
        let mut corrections = Corrections::new();
        let mut is_complete = true;
        let mut bytes = 0_usize;
        for mut gap in self.salvage.gaps.clone() {
            while gap.start < gap.end {
                let (version, end) = self.fetch(gap.clone()).await?;
                for (key, value) in version.corrections {
                    bytes += key.len() + value.as_ref().map_or(0, Vec::len);
                    corrections.insert(key, value);
                }

                if bytes > MOST_FETCHED_BYTES {
                    return Err(MendError::NeedsCopy);
                }

                is_complete &= version.is_complete;
                gap.start = end;
            }
        }

        if !is_complete && !self.salvage.matches_lost_pages(&corrections) {
            if !self.is_unanimous {
                return Err(self.lack_of_agreement());
            }

            let offered = corrections.clone();
            let fits = self.read(move |own| Ok(own.fits_lost_pages(&offered)?));
            if !fits.await? {
                return Err(self.lack_of_agreement());
            }
        }

        let rows = corrections.len();
        let machine = self.group.machine.clone();
        let salvage = self.salvage.clone();
        run_blocking(move || {
            machine.keep_past_state();
            let mended = machine.store().mend(&salvage, &corrections);
            mended.map_err(io::Error::other)
        })
        .await?;
        tracing::info!(group = %self.group.kind, table = %self.salvage.table, rows, transferred_bytes = self.traffic, "mended a damaged table");

        Ok(())
    }

    /// Returns the agreed corrections for a first part of `keys`, and the key before which it ends.
    async fn fetch(&mut self, mut keys: Range<Vec<u8>>) -> Result<(Version, Vec<u8>), MendError> {
        loop {
            let question = self
                .read(move |own| RangeQuestion::new(&own.view, own.table, keys))
                .await?;
            let answers = self.ask_voters(&question).await?;
            let shorter = answers.iter().filter_map(|answer| match answer {
                RangeAnswer::EndBefore(end) => Some(end),
                _ => None,
            });

            let is_inside =
                |end: &&Vec<u8>| question.keys.start < **end && **end < question.keys.end;
            if let Some(end) = shorter.filter(is_inside).min() {
                keys = question.keys.start.clone()..end.clone();
                continue;
            }

            self.is_refused |= answers.iter().any(|answer| match answer {
                RangeAnswer::Rows(rows) => rows.is_later,
                RangeAnswer::Never => true,
                RangeAnswer::EndBefore(_) | RangeAnswer::NotYet => false,
            });

            let end = question.keys.end.clone();
            let compare = move |own: &Salvage| {
                let mut versions = Vec::new();
                for answer in answers {
                    if let RangeAnswer::Rows(rows) = answer {
                        versions.extend(question.compare(&own.view, rows)?);
                    }
                }
                Ok(versions)
            };

            let versions: Vec<Version> = self.read(compare).await?;
            self.is_unanimous &= is_unanimous(&versions);
            let version = agreed_version(versions, self.copies);
            return Ok((version.ok_or_else(|| self.lack_of_agreement())?, end));
        }
    }

    fn lack_of_agreement(&self) -> MendError {
        match self.is_refused {
            true => MendError::NeedsCopy,
            false => MendError::Unconfirmed,
        }
    }

    async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Salvage) -> Result<T, StoreError> + Send + 'static,
    ) -> io::Result<T> {
        let salvage = self.salvage.clone();
        run_blocking(move || work(&salvage).map_err(io::Error::other)).await
    }

    /// Returns at most one answer from each other voter.
    async fn ask_voters(&mut self, question: &RangeQuestion) -> io::Result<Vec<RangeAnswer>> {
        let host = self.host;
        let call = encode(&DigestCall::Range(
            self.group.target(),
            self.at,
            question.clone(),
        ))?;

        let mut voters = self.group.voters();
        voters.remove(&host.node());
        let mut calls = Vec::new();
        for voter in voters {
            calls.push(host.ask_for_repair(self.group.id, voter, call.clone()));
        }

        let mut answers = Vec::new();
        for reply in join_all(calls).await.into_iter().flatten() {
            self.traffic += call.len() + reply.as_ref().map_or(0, Bytes::len);
            answers.extend(match reply {
                Some(bytes) => decode(&bytes).ok(),
                None => Some(RangeAnswer::Never),
            });
        }

        Ok(answers)
    }
}
