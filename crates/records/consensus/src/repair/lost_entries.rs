//! Notices when a group has lost committed entries all the same, and has its state machine record
//! that, so that answers say that records may be missing.
//!
//! A leader always has all committed entries, unless a voter forgot them and then helped to elect
//! it. There are three signs of that:
//!
//! - A replica that kept the entries finds that the leader's log contradicts them, and refuses the
//!   leader's entries. If a second voter follows that leader, it also stops serving until an
//!   operator has saved its records.
//! - The digests show that a replica has applied other entries than the majority. Their ids are the
//!   same if the forgetful voter has led one term twice.
//! - An [inquiry](super::inquiry) ends without having ruled out a loss.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use bailiwick_transport::Refusal;
use bailiwick_types::{NodeId, Timestamp};
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use serde::{Deserialize, Serialize};

use crate::consistency::agreement::Agreement;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::network::client::APPEND_STALL;
use crate::network::server::stopped;
use crate::network::wire::{refusal, refuse};
use crate::raft::{LogId, Vote};
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::member_calls::MemberCall;
use crate::storage::group_machine::run_blocking;

/// The number of terms whose log times a replica remembers.
const REMEMBERED_TERMS: usize = 256;

/// A replica's statement that its group may have lost committed entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LossClaim {
    /// The lost entries follow whatever the leader has of this term and of earlier ones.
    pub(crate) term: u64,
    /// A log time within the loss, by which the leader sees whether it has been recorded already.
    pub(crate) time: Timestamp,
}

/// What a replica knows about entries that its group has lost.
#[derive(Default)]
pub(crate) struct LostEntries(Mutex<State>);

#[derive(Default)]
struct State {
    /// The latest log time that this process has seen in each term.
    times: BTreeMap<u64, Timestamp>,
    /// The claim that the leader lacks entries of this replica.
    claim: Option<LossClaim>,
    is_recorded: bool,
}

impl State {
    fn note_time(&mut self, term: u64, time: Timestamp) {
        self.times.insert(term, time);
        if self.times.len() > REMEMBERED_TERMS {
            self.times.pop_first();
        }
    }

    /// Returns a log time that is not after the first lost entry. A term that reaches beyond the
    /// claim's time was begun after the loss, by a voter that had forgotten later ones.
    fn start_of(&self, claim: LossClaim) -> Timestamp {
        let mut times = self.times.range(..=claim.term).map(|(_, time)| *time);
        times.rfind(|time| *time <= claim.time).unwrap_or_default()
    }
}

/// Returns the term for a [`LossClaim`] if a leader's message shows that its log lacks the entry
/// `committed`. `own` is the receiver's vote, and `entries` are some of the leader's.
fn contradiction(own: Vote, committed: LogId, leader: Vote, entries: &[LogId]) -> Option<u64> {
    let own = own.leader_id;
    let leader = leader.leader_id;
    let term = committed.leader_id.term;

    // A deposed leader need not have the entry.
    if leader.term < own.term.max(term) {
        return None;
    }
    if leader.term == term && own.term == term {
        let has_two_leaders = ![leader.voted_for, NO_MEMBER].contains(&own.voted_for);
        return has_two_leaders.then_some(term.saturating_sub(1));
    }

    // Terms never fall within one log.
    let excludes = |entry: &LogId| {
        (entry.index <= committed.index && entry.leader_id.term > term)
            || (entry.index >= committed.index && entry.leader_id.term < term)
    };
    entries.iter().any(excludes).then_some(term)
}

/// Returns the refusal for a leader that lacks committed entries.
pub(crate) fn contradicted() -> Refusal {
    let text = "this replica has committed entries that the leader lacks";
    refuse(refusal::DIFFERS, text)
}

impl HostedGroup {
    /// Answers [`MemberCall::Follows`].
    pub(super) fn follows(&self, leader: Vote) -> bool {
        let has_claim = lock(&self.lost_entries.0).claim.is_some();
        !has_claim && self.machine.serves() && self.has_committed_under(leader)
    }

    /// Notes that the leader lacks entries of this replica. `term` is that of the [`LossClaim`].
    pub(super) fn claim_loss(&self, term: u64) {
        let time = self.machine.log_time();
        let mut state = lock(&self.lost_entries.0);
        if state.claim.replace(LossClaim { term, time }).is_none() {
            tracing::error!(group = %self.kind, "alarm: the leader lacks committed entries, which this replica still has");
        }
    }

    /// Claims a loss if this replica on node `own`, which has been found to differ, has applied
    /// other entries than another. It does not know in which term they begin.
    pub(crate) fn claim_differing_entries(&self, own: NodeId) {
        let has_claim = lock(&self.lost_entries.0).claim.is_some();
        let mut others = self.replica_comparison(own).others.into_iter();
        if !has_claim && others.any(|other| other.differs_at.is_some()) {
            self.claim_loss(0);
        }
    }

    /// Returns whether the replica has stopped serving because it has entries that the leader
    /// lacks.
    pub(crate) fn keeps_lost_entries(&self) -> bool {
        let has_claim = lock(&self.lost_entries.0).claim.is_some();
        has_claim && !self.machine.checks().agreement().serves()
    }
}

impl Host {
    /// Refuses a leader whose `entries` contradict what this replica knows to be committed.
    /// openraft would take them for the same entries.
    pub(crate) async fn check_leader_log(
        &self,
        group: &Arc<HostedGroup>,
        leader: Vote,
        entries: Vec<LogId>,
    ) -> Result<(), Refusal> {
        let is_suspect = {
            let metrics = group.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.local_committed.is_some_and(|committed| {
                contradiction(metrics.vote, committed, leader, &entries).is_some()
            })
        };
        if is_suspect {
            Box::pin(self.examine_leader_log(group, leader, entries)).await?;
        }
        Ok(())
    }

    /// Repeats the check with the exact state, because the vote in the metrics can lag.
    async fn examine_leader_log(
        &self,
        group: &Arc<HostedGroup>,
        leader: Vote,
        entries: Vec<LogId>,
    ) -> Result<(), Refusal> {
        let state = group
            .raft
            .with_raft_state(|state| (*state.vote_ref(), state.local_committed().copied()));
        let (own, Some(committed)) = state.await.map_err(|error| stopped(&error))? else {
            return Ok(());
        };
        let Some(term) = contradiction(own, committed, leader, &entries) else {
            return Ok(());
        };

        let has_two_leaders = term < committed.leader_id.term;

        // The store can be ahead of a vote that the log has lost.
        if has_two_leaders && group.inquiry.has_loss() {
            return Ok(());
        }

        group.claim_loss(term);
        group.refusals.note_refused(leader);

        // A leader that lies must not be able to stop all sound replicas.
        if group.machine.checks().agreement().serves() && !self.is_followed(group, leader).await {
            return Err(contradicted());
        }

        let refusal = self.keep_lost_entries(group).await;
        if has_two_leaders {
            // The entries of the two leaders look alike, so the term has to end.
            group.resign(own, MemberId(NO_MEMBER)).await;
        }

        Err(refusal)
    }

    /// Returns whether a second voter follows the leader with this vote.
    async fn is_followed(&self, group: &HostedGroup, leader: Vote) -> bool {
        let mut others = group.voters();
        others.remove(&self.node());
        others.remove(&MemberId(leader.leader_id.voted_for).node());
        let target = group.target();
        let patience = self.timings().election_min;
        let ask =
            |node| MemberCall::Follows(leader).send::<bool>(self.links(), node, target, patience);
        let answers = join_all(others.into_iter().map(ask)).await;
        answers.into_iter().any(|answer| answer.unwrap_or(false))
    }

    /// Stops a replica that has entries which its group has lost, and returns the leader's refusal.
    pub(super) async fn keep_lost_entries(&self, group: &Arc<HostedGroup>) -> Refusal {
        if group.machine.checks().agreement().serves() {
            let index = group.machine.applied_index();
            let stopping = self.apply_agreement(group, Agreement::Differs { index });
            if let Err(error) = stopping.await {
                return stopped(&error);
            }
        }
        contradicted()
    }

    /// Has the leader record the losses that this replica knows of. Call it periodically.
    pub(super) async fn report_lost_entries(&self, group: &HostedGroup) {
        let (applied, time) = group.machine.position();
        let unrecorded = {
            let mut state = lock(&group.lost_entries.0);
            if let Some(applied) = applied.filter(|_| group.machine.serves()) {
                state.note_time(applied.leader_id.term, time);
                if std::mem::take(&mut state.is_recorded) {
                    state.claim = None;
                }
            }

            state.claim.filter(|_| !state.is_recorded)
        };

        if let Some(claim) = unrecorded
            && self.send_claim(group, claim).await
        {
            lock(&group.lost_entries.0).is_recorded = true;
        }

        if let Some(term) = group.inquiry.unrecorded_loss()
            && self.acting_leader(group).is_some()
            && !group.voters().is_empty()
        {
            let time = self.now().max(time);
            // The leader takes only a voter's word.
            let is_voter = group.voters().contains(&self.node());
            if !is_voter || self.send_claim(group, LossClaim { term, time }).await {
                group.inquiry.note_recorded();
            }
        }
    }

    /// Returns whether the leader has recorded the loss.
    pub(super) async fn send_claim(&self, group: &HostedGroup, claim: LossClaim) -> bool {
        match self.acting_leader(group) {
            Some(leader) if leader == self.node() => {
                self.record_loss(leader, group, claim).await.is_ok()
            }
            Some(leader) => MemberCall::RecordLoss(claim)
                .send::<()>(self.links(), leader, group.target(), APPEND_STALL)
                .await
                .is_ok(),
            None => false,
        }
    }

    /// Answers [`MemberCall::RecordLoss`]. One voter's word is enough, because it may have the only
    /// copy, and because it could propose the same command as a leader.
    pub(super) async fn record_loss(
        &self,
        from: NodeId,
        group: &HostedGroup,
        claim: LossClaim,
    ) -> io::Result<()> {
        if !group.voters().contains(&from) {
            return Err(io::Error::other("only a voter can report a loss"));
        }

        let view = self.read(group.id).await.map_err(io::Error::other)?;
        let start = lock(&group.lost_entries.0).start_of(claim);
        let machine = group.machine.state_machine().clone();
        let command = run_blocking(move || {
            let Some(history) = machine.history() else {
                return Ok(None);
            };
            let command = history.loss_command(&view, start, claim.time);
            command.map_err(io::Error::other)
        });
        if let Some(command) = command.await? {
            let proposed = self.propose(group.id, command.into()).await;
            proposed.map_err(io::Error::other)?;
            tracing::error!(group = %group.kind, node = %from, since = %start, "alarm: committed entries may be lost; answers now say that records may be missing");
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::log_id;

    #[test]
    fn only_a_current_leader_without_a_committed_entry_shows_a_loss() {
        let own = Vote::new_committed(4, 1);
        let check = |(term, leader), (entry_term, index)| {
            let leader = Vote::new_committed(term, leader);
            contradiction(own, log_id(3, 10), leader, &[log_id(entry_term, index)])
        };
        assert_eq!(check((5, 2), (5, 10)), Some(3), "another entry 10");
        assert_eq!(check((5, 2), (5, 7)), Some(3), "a later term before it");
        assert_eq!(check((5, 2), (2, 12)), Some(3), "an earlier term after it");

        for entry in [(2, 7), (3, 7), (3, 10), (3, 12), (5, 11)] {
            assert_eq!(check((5, 2), entry), None, "{entry:?}");
        }

        assert_eq!(check((3, 2), (2, 12)), None, "a deposed leader");

        let rival = |own| contradiction(own, log_id(4, 10), Vote::new_committed(4, 2), &[]);
        assert_eq!(rival(Vote::new(4, 1)), Some(3), "two leaders of one term");
        assert_eq!(rival(Vote::new_committed(4, 2)), None);
        assert_eq!(rival(Vote::new(4, NO_MEMBER)), None);
    }

    #[test]
    fn a_loss_begins_where_the_leaders_entries_of_that_term_end() {
        let mut state = State::default();
        for (term, time) in [(2, 10), (2, 20), (5, 90)] {
            state.note_time(term, Timestamp(time));
        }
        let time = Timestamp(50);
        let start = |term| state.start_of(LossClaim { term, time }).0;
        assert_eq!([1, 2, 4, 5].map(start), [0, 20, 20, 20]);
    }
}
