//! Closes the gaps in one group's part of a salvaged log, before the group starts.
//!
//! The walk goes backwards from the last entry. Two entries of one term come from one leader's log,
//! so each accepted entry vouches for its predecessor in the same term. A missing entry comes from
//! the other voters, and so does one at a change of term if a truncation may be lost. An entry that
//! the store already has is purged instead.
//!
//! A fetched entry needs two copies, unless every voter has answered and none has a different one.
//! Its only holder could claim to lead and send it anyway. If no copy can be used, the log is cut
//! off there, and counts as one that has lost its end. The later entries are [handed
//! over](super::handover) first, and [accounted for](super::dropped_entries).

use std::collections::BTreeSet;
use std::io;

use bailiwick_locks::lock;
use bailiwick_storage::{GroupLog, GroupState, LogEnd, LogRecord, RecordStore};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::consistency::exchange::DigestCall;
use crate::error::HostError;
use crate::group::{GroupSpec, group_directory};
use crate::host::Host;
use crate::membership::member_id::{self, MemberId};
use crate::network::wire::Target;
use crate::options::HostOptions;
use crate::raft::{LogId, Vote, decode, encode, entry};
use crate::repair::dropped_entries::save_note;
use crate::repair::handover::Handover;
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::store::LogEnds;
use crate::storage::group_machine::{AppliedState, run_blocking};
use crate::storage::log_store::write_durably;

/// A silent voter is awaited this many times as long as one that is still repairing its own log.
const SILENCE_FACTOR: u32 = 10;

/// What a node's log has at one index.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct EntryCopy {
    /// The entry's id and record.
    entry: Option<(LogId, Vec<u8>)>,
    /// The id of the entry after it.
    next: Option<LogId>,
    /// Whether the node has not started the group yet, and so may still close gaps of its own.
    is_starting: bool,
    /// Whether the node's log begins at or before this index.
    is_covered: bool,
    /// The last entry that the log has purged.
    purged: Option<LogId>,
}

impl EntryCopy {
    /// Returns whether the log has never reached this index.
    pub(crate) fn is_absent(&self) -> bool {
        self.entry.is_none() && self.is_covered
    }

    /// Returns whether the log is known to have or to have had the entry `id`. An entry vouches for
    /// the earlier ones of its term, but a purged log says nothing about earlier terms.
    pub(super) fn shows(&self, id: LogId) -> bool {
        let own = self.entry.as_ref().map(|(own, _)| *own).or(self.purged);
        own.is_some_and(|own| own.leader_id == id.leader_id && own.index >= id.index)
    }

    /// Returns whether this is the entry that precedes `later` in every log that has `later`.
    fn precedes(&self, later: LogId) -> bool {
        self.entry.as_ref().is_some_and(|(id, _)| {
            id.index.checked_add(1) == Some(later.index)
                && (id.leader_id == later.leader_id || self.next == Some(later))
        })
    }
}

/// Returns the record before `later`, if another voter has it there, and either a second copy is
/// the same or all of the `voters` other voters have answered and none has a different one.
fn agreed_record(
    own: Option<&[u8]>,
    copies: &[EntryCopy],
    voters: usize,
    later: LogId,
) -> Option<Bytes> {
    let holders = copies.iter().filter(|copy| copy.precedes(later));
    let is_only_copy = holders.count() == 1 && copies.len() == voters;
    let is_confirmed = |record: &[u8]| {
        let others = copies.iter().filter_map(|copy| copy.entry.as_ref());
        others.filter(|(_, other)| other == record).count() + usize::from(own == Some(record)) >= 2
    };
    copies
        .iter()
        .filter(|copy| copy.precedes(later))
        .filter_map(|copy| copy.entry.as_ref())
        .filter(|(_, record)| is_only_copy || is_confirmed(record))
        .map(|(id, record)| (*id, Bytes::copy_from_slice(record)))
        .find(|(id, record)| entry(record).is_ok_and(|entry| entry.log_id == *id))
        .map(|(_, record)| record)
}

/// Returns the id and record of an entry, unless the log lacks it.
async fn read_entry(log: &GroupLog, index: u64) -> io::Result<Option<(LogId, Bytes)>> {
    let log = log.clone();
    run_blocking(move || {
        let records = log.read(index..index.saturating_add(1), 1);
        let record = records.map_err(io::Error::other)?.pop();
        record
            .map(|record| Ok((entry(&record.payload)?.log_id, record.payload)))
            .transpose()
    })
    .await
}

/// Returns the position of a group's store, unless it cannot be read. Blocks the thread.
fn stored_position(options: &HostOptions, spec: &GroupSpec) -> Option<AppliedState> {
    let path = format!("{}/records.redb", group_directory(spec.id));
    options.disk.exists(&path).ok().filter(|exists| *exists)?;
    let store = RecordStore::try_open(&options.disk, &path, &options.store).ok()?;
    AppliedState::load(&store.read()).ok()
}

/// The repair of one group's log.
struct LogRepair<'a> {
    host: &'a Host,
    target: Target,
    log: GroupLog,
    voters: BTreeSet<NodeId>,
    /// The last entry that the store has.
    applied: Option<LogId>,
    /// Whether entries may be outdated, because a truncation may be lost.
    may_be_outdated: bool,
}

impl Host {
    /// Makes a group's log consistent again, if the write-ahead log was salvaged. This needs the
    /// other voters only if the log lacks an entry that the store lacks too. The directory waits
    /// for them. Any other group fails with [`HostError::LacksEntries`] meanwhile, so that it does
    /// not hold up the rest.
    pub(crate) async fn restore_entries(&self, spec: &GroupSpec) -> Result<(), HostError> {
        let log = self.wal().group(spec.id);
        if !self.has_damaged_log() || log.state() == GroupState::default() {
            return Ok(());
        }

        let options = self.options().clone();
        let own_spec = spec.clone();
        let stored = run_blocking(move || Ok(stored_position(&options, &own_spec)))
            .await
            .map_err(HostError::storage)?
            .unwrap_or_default();
        if log.state().vote.is_none() {
            self.restore_member_id(spec, &log, &stored).await?;
        }

        let members = stored.membership.membership().voter_ids();
        let mut voters: BTreeSet<NodeId> = members.map(|id| MemberId(id).node()).collect();
        if voters.is_empty() {
            voters = self.links().nodes();
        }

        voters.remove(&self.node());
        let repair = LogRepair {
            host: self,
            target: Target {
                group: spec.id,
                kind: spec.kind,
            },
            log,
            voters,
            applied: stored.last,
            may_be_outdated: self.wal().log_end() == LogEnd::Lost,
        };

        repair.run().await.map_err(|error| match error.kind() {
            io::ErrorKind::WouldBlock => HostError::LacksEntries(spec.id),
            _ => HostError::storage(error),
        })
    }

    /// Replaces the member id that a log has lost with its vote. The replica keeps the id that its
    /// store names, because only a voter can pass its entries on. The [inquiry](super::inquiry)
    /// makes up for the vote.
    async fn restore_member_id(
        &self,
        spec: &GroupSpec,
        log: &GroupLog,
        stored: &AppliedState,
    ) -> Result<(), HostError> {
        let members = stored.membership.membership().nodes();
        let own_ids: Vec<MemberId> = members
            .map(|(id, _)| MemberId(*id))
            .filter(|member| member.node() == self.node())
            .collect();
        let (&[member], LogEnd::Lost) = (own_ids.as_slice(), self.wal().log_end()) else {
            let assigned = member_id::assign(self.options(), log, spec, false).await;
            return assigned.map(drop);
        };

        let own_log = log.clone();
        let ends = run_blocking(move || LogEnds::read(&own_log)).await;
        let last = ends.map_err(HostError::storage)?.end().max(stored.last);
        let vote = Vote::new(last.map_or(0, |last| last.leader_id.term), NO_MEMBER);
        let drawn = Some(member).filter(|id| *id != MemberId::original(self.node()));
        let record = member_id::vote_record(&vote, drawn).map_err(HostError::storage)?;
        write_durably(|done| log.save_vote(record, done)).await
    }

    /// Returns what a node's log has at an index, unless the node is silent or still repairs that
    /// log. An earlier release, which cannot answer, counts as having purged the entry.
    pub(crate) async fn ask_entry(
        &self,
        node: NodeId,
        target: Target,
        index: u64,
    ) -> Option<EntryCopy> {
        let reply = if node == self.node() {
            Some(self.answer_entry(target, index).await.ok()?)
        } else {
            let call = encode(&DigestCall::Entry(target, index)).ok()?;
            self.ask_for_repair(target.group, node, call).await.ok()?
        };
        let copy = reply.map_or(Ok(EntryCopy::default()), |reply| decode(&reply));
        copy.ok().filter(|copy| !copy.is_starting)
    }

    /// Answers [`DigestCall::Entry`] from a member, even if the group has not started here yet.
    pub(crate) async fn answer_entry(&self, target: Target, index: u64) -> io::Result<Bytes> {
        let log = self.wal().group(target.group);
        let entry = read_entry(&log, index).await?;
        let next = read_entry(&log, index.saturating_add(1)).await?;
        let purged = log.state().purged;
        encode(&EntryCopy {
            entry: entry.map(|(id, record)| (id, record.to_vec())),
            next: next.map(|(id, _)| id),
            is_covered: purged.as_ref().is_none_or(|(upto, _)| *upto < index),
            purged: purged.map(|(_, marker)| decode(&marker)).transpose()?,
            is_starting: self.has_damaged_log() && self.find_group(target.group).is_none(),
        })
    }
}

impl LogRepair<'_> {
    async fn run(&self) -> io::Result<()> {
        let later = self.restore_unapplied().await?;
        self.check_applied(later).await?;

        // openraft applies entries up to the hint at once, so it must name an entry of this log.
        let hint = self.log.state().committed;
        let committed = hint
            .map(|hint| decode::<Option<LogId>>(&hint))
            .transpose()?
            .flatten();
        if let Some(committed) = committed.filter(|id| Some(*id) > self.applied)
            && read_entry(&self.log, committed.index)
                .await?
                .is_none_or(|(id, _)| id != committed)
        {
            self.log.save_committed(encode(&self.applied)?);
        }

        let flushed = write_durably(|done| self.log.flush(done)).await;
        flushed.map_err(io::Error::other)
    }

    /// Returns the first index that is not purged.
    fn start(&self) -> u64 {
        self.log.state().purged.map_or(0, |(upto, _)| upto + 1)
    }

    fn follows(&self, own: LogId, later: Option<LogId>) -> bool {
        !self.may_be_outdated || later.is_none_or(|later| later.leader_id == own.leader_id)
    }

    /// Restores the entries that the store lacks, and returns the id of the first one that is left.
    async fn restore_unapplied(&self) -> io::Result<Option<LogId>> {
        let start = self.start().max(self.applied.map_or(0, |id| id.index + 1));
        let end = self.log.state().last.map_or(0, |last| last + 1);
        let mut later = None;
        for index in (start..end).rev() {
            let own = read_entry(&self.log, index).await?;
            let own_id = own.as_ref().map(|(id, _)| *id);
            if own_id.is_some_and(|id| self.follows(id, later)) {
                later = own_id;
                continue;
            }

            let own_record = own.as_ref().map(|(_, record)| &record[..]);
            if let Some(next) = later
                && let Some(payload) = self.fetch(index, own_record, next).await?
            {
                later = Some(entry(&payload)?.log_id);
                let record = LogRecord { index, payload };
                let filled = write_durably(|done| self.log.fill(record, done)).await;
                filled.map_err(io::Error::other)?;
                tracing::info!(group = %self.target.kind, index, "restored an entry of the damaged log");
                continue;
            }

            self.note_dropped_entries().await?;
            self.cut_off_after(own_id.map(|_| index).or(index.checked_sub(1)))
                .await?;
            later = own_id;
            if self.log.state().last.is_none() {
                break;
            }
        }

        Ok(later)
    }

    /// Purges the entries that the store has, up to the last one that is missing or may be
    /// outdated. `later` is the entry after the store's last one.
    async fn check_applied(&self, mut later: Option<LogId>) -> io::Result<()> {
        let Some(applied) = self.applied.filter(|id| id.index >= self.start()) else {
            return Ok(());
        };

        let own = read_entry(&self.log, applied.index)
            .await?
            .map(|(id, _)| id);
        if own != Some(applied) {
            let is_outdated = |later: LogId| {
                later < applied || own.is_some_and(|own| own.leader_id == later.leader_id)
            };
            if later.is_some_and(is_outdated) {
                self.cut_off_after(Some(applied.index)).await?;
            }
            return self.purge(applied).await;
        }

        later = own;
        for index in (self.start()..applied.index).rev() {
            let own = read_entry(&self.log, index).await?.map(|(id, _)| id);
            if !own.is_some_and(|own| self.follows(own, later)) {
                return self.purge(later.unwrap_or(applied)).await;
            }
            later = own;
        }

        Ok(())
    }

    async fn purge(&self, upto: LogId) -> io::Result<()> {
        let marker = encode(&upto)?;
        let purged = write_durably(|done| self.log.purge(upto.index, marker, done)).await;
        purged.map_err(io::Error::other)
    }

    async fn note_dropped_entries(&self) -> io::Result<()> {
        let disk = self.host.options().disk.clone();
        let log = self.log.clone();
        let group = self.target.group;
        run_blocking(move || match LogEnds::read(&log)?.end() {
            Some(last) => save_note(&*disk, group, last),
            None => Ok(()),
        })
        .await
    }

    async fn cut_off_after(&self, last: Option<u64>) -> io::Result<()> {
        tracing::error!(group = %self.target.kind, last, "alarm: the other voters cannot supply an entry that this log has lost; the log now ends before it");
        let wal = self.host.wal().clone();
        run_blocking(move || wal.set_log_end(LogEnd::Lost).map_err(io::Error::other)).await?;
        let truncated = write_durably(|done| self.log.truncate_after(last, done)).await;
        truncated.map_err(io::Error::other)
    }

    /// Offers the entries from `first` on to the other voters. Returns `false` if another attempt
    /// may do better.
    async fn hand_over(&self, first: LogId, holders: &BTreeSet<NodeId>) -> io::Result<bool> {
        let log = self.log.clone();
        let ends = run_blocking(move || LogEnds::read(&log)).await?;
        let handover = Handover {
            links: self.host.links(),
            target: self.target,
            log: &self.log,
            first,
            last: ends.end().unwrap_or(first),
            holders,
        };
        Box::pin(handover.run(&self.voters)).await
    }

    /// Returns whether a voter is silent, or still has time to repair its own log. That time begins
    /// once all voters answer, because a vault may start long after this one.
    fn awaits_a_voter(&self, copies: &[EntryCopy]) -> bool {
        let mut last_silence = lock(&self.host.disk_health().last_silence);
        if copies.len() < self.voters.len() {
            *last_silence = Instant::now();
            return true;
        }
        last_silence.elapsed() < self.host.timings().inquiry_patience
            && copies.iter().any(|copy| copy.is_starting)
    }

    /// Asks for the record before `later`, until the voters agree or no better answer can be
    /// expected. In that case the entries from `later` on have been offered to the other voters.
    async fn fetch(
        &self,
        index: u64,
        own: Option<&[u8]>,
        later: LogId,
    ) -> io::Result<Option<Bytes>> {
        let host = self.host;
        let call = encode(&DigestCall::Entry(self.target, index))?;
        loop {
            let mut calls = Vec::new();
            for voter in &self.voters {
                calls.push(host.ask_for_repair(self.target.group, *voter, call.clone()));
            }

            let mut copies: Vec<EntryCopy> = Vec::new();
            let mut holders = BTreeSet::new();
            let replies = join_all(calls).await;
            for (voter, reply) in self.voters.iter().zip(replies) {
                let Ok(reply) = reply else { continue };
                let copy: EntryCopy = reply
                    .and_then(|bytes| decode(&bytes).ok())
                    .unwrap_or_default();
                if copy.purged.is_some_and(|purged| purged.index >= index) {
                    holders.insert(*voter);
                }

                copies.push(copy);
            }

            if let Some(record) = agreed_record(own, &copies, self.voters.len(), later) {
                return Ok(Some(record));
            }

            let health = host.disk_health();
            let patience = host.timings().inquiry_patience;
            let is_late = |factor: u32| health.opened_at.elapsed() >= patience * factor;
            let is_waiting = self.awaits_a_voter(&copies);

            // The handover begins before the deadline, because it may need several attempts.
            if !is_waiting || is_late(SILENCE_FACTOR - 1) {
                let is_final = self.hand_over(later, &holders).await? && !is_waiting;
                if is_final || is_late(SILENCE_FACTOR) {
                    return Ok(None);
                }
            }

            if host.is_closed() || self.target.group != GroupId::DIRECTORY {
                return Err(io::ErrorKind::WouldBlock.into());
            }

            sleep(host.timings().heartbeat).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::raft::{Entry, log_id, record};

    #[test]
    fn an_entry_needs_two_copies_and_must_lead_to_the_next_one() {
        let copy = |term, next_term| {
            let entry = Entry {
                log_id: log_id(term, 7),
                payload: EntryPayload::Blank,
            };

            EntryCopy {
                entry: Some((entry.log_id, record(&entry).expect("encodes").to_vec())),
                next: Some(log_id(next_term, 8)),
                is_starting: false,
                is_covered: true,
                purged: None,
            }
        };

        let term_of = |own: Option<EntryCopy>, copies: &[EntryCopy]| {
            let own = own.and_then(|own| own.entry).map(|(_, record)| record);
            let record = agreed_record(own.as_deref(), copies, 2, log_id(3, 8))?;
            Some(entry(&record).expect("decodes").log_id.leader_id.term)
        };
        assert_eq!(term_of(None, &[copy(3, 4), copy(3, 4)]), Some(3));
        assert_eq!(term_of(None, &[copy(2, 3), copy(2, 2)]), Some(2));
        assert_eq!(term_of(Some(copy(2, 3)), &[copy(2, 3)]), Some(2));
        assert_eq!(term_of(None, &[copy(3, 3)]), None, "one voter's word");
        assert_eq!(term_of(Some(copy(1, 3)), &[copy(2, 3)]), None);

        let has_purged = EntryCopy::default();
        assert_eq!(term_of(None, &[copy(3, 3), has_purged]), Some(3));
        assert_eq!(
            term_of(None, &[copy(3, 3), copy(1, 1)]),
            Some(3),
            "the only copy"
        );

        let rival = [copy(3, 3), copy(2, 3)];
        assert_eq!(term_of(None, &rival), None, "the voters disagree");
        assert_eq!(term_of(None, &[copy(2, 2), copy(2, 2)]), None, "outdated");
    }
}
