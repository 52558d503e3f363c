//! Saves the entries behind a gap that no log can close, before the replica cuts them off.
//!
//! Another voter's store may have the lost entry, although its log lacks the later ones. That voter
//! takes them, and then has everything that a leader needs.
//!
//! The receiver takes only a log that is further than its own and continues its committed entries.
//! It could have had that log from the leader that wrote it, so elections stay safe. It
//! acknowledges and commits nothing. The sender must be a voter, which could also claim to lead and
//! send entries.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use bailiwick_storage::GroupLog;
use bailiwick_transport::CallError;
use bailiwick_types::NodeId;
use futures::future::join_all;
use openraft::raft::{AppendEntriesRequest, VoteRequest};
use serde::{Deserialize, Serialize};

use crate::consistency::replica_checks::EntryHandling;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::network::client::APPEND_STALL;
use crate::network::links::{LinkError, Links};
use crate::network::wire::{APPEND_ENTRIES, Target, decode_append, encode_append, refusal};
use crate::raft::{Entry, LogId, Types, Vote, current_vote, entry};
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::member_calls::MemberCall;
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::READ_BYTES;

/// How far the log of a voter that can lead has come.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct LogReach {
    committed: LogId,
    last: LogId,
}

/// The entries from `first` to `last`, which follow a gap in this node's log.
pub(super) struct Handover<'a> {
    pub(super) links: &'a Links,
    pub(super) target: Target,
    pub(super) log: &'a GroupLog,
    pub(super) first: LogId,
    pub(super) last: LogId,
    /// The voters that have purged the lost entry, and so have it in their stores.
    pub(super) holders: &'a BTreeSet<NodeId>,
}

impl Handover<'_> {
    /// Sends the entries to one of the other `voters`, unless one is as far or none can use them.
    /// Returns `false` if another attempt may do better.
    pub(super) async fn run(&self, voters: &BTreeSet<NodeId>) -> io::Result<bool> {
        let ask = |voter: &NodeId| {
            MemberCall::Reach.send::<Option<LogReach>>(
                self.links,
                *voter,
                self.target,
                APPEND_STALL,
            )
        };

        let questions: Vec<_> = voters.iter().map(ask).collect();
        let answers = join_all(questions).await;
        let mut reaches = answers.iter().flatten().flatten();
        if reaches.any(|reach| reach.last >= self.last) {
            return Ok(true);
        }

        let mut is_final = true;
        for (voter, answer) in voters.iter().zip(answers) {
            match answer {
                Ok(Some(reach)) if self.continues(reach.committed).await? => {
                    if self.send(*voter, reach.committed).await? {
                        tracing::info!(group = %self.target.kind, node = %voter, "another voter has taken the entries behind this log's gap");
                        return Ok(true);
                    }
                    is_final = false;
                }
                Ok(_) => {}
                // A node refuses if it has not started the group yet.
                Err(LinkError::Call(CallError::Refused { code, .. })) => {
                    is_final &= code != refusal::NO_SUCH_GROUP || !self.holders.contains(voter);
                }
                Err(_) => is_final = false,
            }
        }

        Ok(is_final)
    }

    /// Returns whether every log with these entries has `id` among them, or directly before them.
    async fn continues(&self, id: LogId) -> io::Result<bool> {
        if id.index < self.first.index {
            return Ok(id.index + 1 == self.first.index && id.leader_id == self.first.leader_id);
        }
        let own = self.read(id.index, 1).await?;
        Ok(own.first().is_some_and(|own| own.log_id == id))
    }

    async fn read(&self, start: u64, count: u64) -> io::Result<Vec<Entry>> {
        let log = self.log.clone();
        let range = start..start.saturating_add(count);
        run_blocking(move || {
            let records = log.read(range, READ_BYTES).map_err(io::Error::other)?;
            records
                .iter()
                .map(|record| entry(&record.payload))
                .collect()
        })
        .await
    }

    /// Sends the entries after `previous`, and returns whether the voter has stored all of them.
    async fn send(&self, voter: NodeId, mut previous: LogId) -> io::Result<bool> {
        loop {
            let entries = self.read(previous.index + 1, APPEND_ENTRIES).await?;
            let Some(end) = entries.last().map(|entry| entry.log_id) else {
                return Ok(previous == self.last);
            };

            let append = encode_append(&AppendEntriesRequest {
                vote: Vote::new(0, NO_MEMBER),
                prev_log_id: Some(previous),
                entries,
                leader_commit: None,
            })?;
            let call = MemberCall::Take(self.last, append.concat());
            let is_stored = call.send::<bool>(self.links, voter, self.target, APPEND_STALL);
            if !is_stored.await.unwrap_or(false) {
                return Ok(false);
            }

            previous = end;
        }
    }
}

impl HostedGroup {
    /// Answers [`MemberCall::Reach`].
    pub(super) async fn log_reach(&self, from: NodeId) -> io::Result<Option<LogReach>> {
        let is_sound = !self.cannot_lead() && self.machine.checks().agreement().serves();
        if !is_sound || !self.voters().contains(&from) {
            return Ok(None);
        }
        let reach = self.raft.with_raft_state(|state| {
            let committed = *state.local_committed()?;
            let last = *state.log_ids.last()?;
            Some(LogReach { committed, last })
        });
        reach.await.map_err(io::Error::other)
    }

    /// Stores some entries of a log that ends with `last`, and returns whether it did.
    ///
    /// openraft takes entries only from a leader, so the replica follows [`NO_MEMBER`] for one
    /// term. It votes first: a real leader that gets in after that makes the append fail, and so
    /// loses no entry.
    async fn append_without_leader(
        &self,
        from: NodeId,
        last: LogId,
        mut request: AppendEntriesRequest<Types>,
    ) -> io::Result<bool> {
        let _one = self.repair.answering.lock().await;
        let ids = request.entries.iter().map(|entry| entry.log_id);
        let ids: Vec<LogId> = request.prev_log_id.into_iter().chain(ids).collect();

        // openraft does not compare the entries that it knows to be committed.
        let keeps_committed = |LogReach { committed, .. }| {
            ids.contains(&committed) || ids.first().is_some_and(|id| id.index > committed.index)
        };
        let own = current_vote(&self.raft).await.map_err(io::Error::other)?;
        let term = own.leader_id.term.max(last.leader_id.term);
        let is_valid = ids.iter().chain([&last]).is_sorted() && term.checked_add(2).is_some();
        if !is_valid || !self.log_reach(from).await?.is_some_and(keeps_committed) {
            return Ok(false);
        }

        let vote = Vote::new_committed(term + 1, NO_MEMBER);

        // The vote is granted only if `last` is at least as far as this log. Until then, a leader
        // can commit more.
        let voted = self.raft.vote(VoteRequest {
            leadership_transfer_from: Some(own),
            ..VoteRequest::new(Vote::new(vote.leader_id.term, NO_MEMBER), Some(last))
        });
        if !voted.await.map_err(io::Error::other)?.vote_granted
            || !self.log_reach(from).await?.is_some_and(keeps_committed)
        {
            return Ok(false);
        }

        (request.vote, request.leader_commit) = (vote, None);
        let appended = self.raft.append_entries(request).await;

        // A real leader of the same term would be refused for ever.
        self.resign(vote, MemberId(NO_MEMBER)).await;
        Ok(appended.map_err(io::Error::other)?.is_ok())
    }
}

impl Host {
    /// Answers [`MemberCall::Take`].
    pub(super) async fn take_entries(
        &self,
        from: NodeId,
        group: &Arc<HostedGroup>,
        last: LogId,
        append: Vec<u8>,
    ) -> io::Result<bool> {
        let request = decode_append(append.into())?;
        if group.machine.checks().entries() != EntryHandling::Applied
            || !self.has_space_for_entries(group, &request)
        {
            return Ok(false);
        }
        tracing::warn!(group = %group.kind, node = %from, last = last.index, "a replica with a damaged log hands its last entries over");
        // The task finishes even if the caller disconnects.
        let group = group.clone();
        tokio::spawn(async move { group.append_without_leader(from, last, request).await }).await?
    }
}
