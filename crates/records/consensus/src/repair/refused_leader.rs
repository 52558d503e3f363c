//! Makes a leader give way if most voters have committed entries that it lacks.
//!
//! A voter whose disk went back in time has forgotten its latest terms, so it can help to commit
//! entries in an earlier one. The log of a replica that was away meanwhile then looks newer, and
//! wins an election. The others [refuse its entries](super::lost_entries), and its heartbeats would
//! keep them from electing another leader. It therefore resigns, and does not stand until they have
//! had time for that.

use std::sync::Mutex;

use bailiwick_locks::lock;
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use tokio::time::Instant;

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::raft::Vote;
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::member_calls::MemberCall;

/// A leader that has given way does not stand for this many of the longest election timeouts.
const ABSTENTION_TIMEOUTS: u32 = 8;

/// The refusals that a replica has made and met.
#[derive(Default)]
pub(crate) struct Refusals {
    /// The vote of the latest leader whose log contradicts this replica's committed entries.
    refused: Mutex<Option<Vote>>,
    abstains_until: Mutex<Option<Instant>>,
}

impl Refusals {
    pub(super) fn note_refused(&self, leader: Vote) {
        *lock(&self.refused) = Some(leader);
    }

    /// Answers [`MemberCall::Refuses`].
    pub(super) fn is_refused(&self, leader: Vote) -> bool {
        *lock(&self.refused) == Some(leader)
    }

    /// Returns whether the replica has just given way, and must not stand for election.
    pub(crate) fn abstains(&self) -> bool {
        lock(&self.abstains_until).is_some_and(|until| Instant::now() < until)
    }
}

impl HostedGroup {
    /// Returns whether the replica has this vote, and has committed an entry in its term.
    pub(super) fn has_committed_under(&self, leader: Vote) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let term = metrics.local_committed.map(|entry| entry.leader_id.term);
        metrics.vote == leader && term == Some(leader.leader_id.term)
    }
}

impl Host {
    /// Resigns if this node leads the group, and most voters refuse its entries. Call it
    /// periodically.
    pub(super) async fn give_way_if_refused(&self, group: &HostedGroup) {
        if group.leader() != Some(self.node()) {
            return;
        }

        let vote = group.raft.metrics().borrow_watched().vote;
        if group.has_committed_under(vote) {
            return;
        }

        let voters = group.voters();
        let target = group.target();
        let patience = self.timings().election_min;
        let mut calls = Vec::new();
        for voter in voters.iter().filter(|voter| **voter != self.node()) {
            let call = MemberCall::Refuses(vote);
            calls.push(call.send::<bool>(self.links(), *voter, target, patience));
        }

        let answers = join_all(calls).await;
        let refusals = answers.iter().flatten().filter(|refuses| **refuses).count();
        if 2 * refusals > voters.len() {
            tracing::error!(group = %group.kind, "alarm: most voters have committed entries that this leader lacks, so it resigns");
            let until = Instant::now() + self.timings().election_max * ABSTENTION_TIMEOUTS;
            *lock(&group.refusals.abstains_until) = Some(until);
            group.update_candidacy();
            group.resign(vote, MemberId(NO_MEMBER)).await;
        }
    }
}
