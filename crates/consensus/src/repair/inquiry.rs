//! Keeps a restarted replica from acting as if it still had votes or entries that its disk has lost.
//!
//! Every majority that the replica was part of has another voter, which remembers the term and the
//! entries. The replica therefore asks all other voters for the ends of their logs before it votes
//! or stores an entry. It then gives up its vote in the highest term that it has heard of. Until it
//! has caught up, it supports only candidates whose log reaches the furthest end, and that includes
//! itself. The recovery protocol of Viewstamped Replication works on the same idea.
//!
//! Waiting for a voter that is down stops a group of three, so the wait depends on the evidence:
//!
//! | The log's end is | The replica waits |
//! |---|---|
//! | lost, by its own mark or by the leader's record of what it acknowledged | without a limit |
//! | uncertain | for [`RaftTimings::inquiry_patience`] |
//! | intact, unless the whole folder went back in time | for one election timeout |
//!
//! A group's only voter has no other copy. If it knows of a loss, it does not lead, because it would
//! deny records that it has acknowledged.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex};

use bailiwick_storage::{GroupLog, LogEnd};
use bailiwick_transport::{CallError, Operation, Refusal};
use bailiwick_types::NodeId;
use bytes::Bytes;
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::VoteRequest;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::host::Host;
use crate::locks::lock;
use crate::membership::member_id::MemberId;
use crate::network::links::{LinkError, Links};
use crate::network::wire::{Target, refusal, refuse};
use crate::options::RaftTimings;
use crate::raft::{LogId, Raft, Types, Vote, current_vote, decode, encode};
use crate::repair::store::LogEnds;
use crate::storage::group_machine::run_blocking;
use crate::storage::log_store::write_durably;

/// A member id that no node has. A vote for it uses up the replica's vote in a term.
const NO_MEMBER: u64 = u64::MAX;

/// The payload of `Operation::RaftMember` that asks for a [`Position`]. Earlier releases refuse it as
/// malformed.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Question {
    pub(crate) target: Target,
    pub(crate) asker: MemberId,
}

/// How far a replica has come.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Position {
    term: u64,
    last: Option<LogId>,
    /// The voters according to its log.
    voters: BTreeSet<NodeId>,
    /// The last entry that the asker has acknowledged, if this replica leads.
    acknowledged: Option<LogId>,
}

impl Position {
    async fn read(raft: &Raft) -> io::Result<Self> {
        let position = raft.with_raft_state(|state| {
            let voters = state.membership_state.effective().membership().voter_ids();
            Self {
                term: state.vote_ref().leader_id.term,
                last: state.log_ids.last().copied(),
                voters: voters.map(|voter| MemberId(voter).node()).collect(),
                acknowledged: None,
            }
        });
        position.await.map_err(io::Error::other)
    }

    /// Returns whether this answer shows that the asker, which is at `own`, has lost entries. A
    /// later leader may have truncated what an earlier one was told.
    fn proves_loss(&self, own: &Self) -> bool {
        self.term >= own.term && self.acknowledged > own.last
    }
}

/// The position of each node that has answered.
type Answers = BTreeMap<NodeId, Position>;

/// Returns the voters that the furthest log names, because the lost entries may have changed them.
fn latest_voters(own: &Position, answers: &Answers) -> BTreeSet<NodeId> {
    answers
        .values()
        .chain([own])
        .filter(|position| !position.voters.is_empty())
        .max_by_key(|position| position.last)
        .map_or_else(BTreeSet::new, |position| position.voters.clone())
}

#[derive(Clone, Debug)]
enum Stage {
    /// The replica takes part in nothing, because these nodes have not answered.
    Asking(Vec<NodeId>),
    /// The replica takes part in nothing, because it has lost entries and is the only voter.
    Stranded,
    /// The replica stores entries, but its log does not reach this one yet.
    CatchingUp(Option<LogId>),
    Over,
}

/// Decides what a replica may do while it checks its log against the others.
#[derive(Debug)]
pub(crate) struct Inquiry(Mutex<(Stage, LogEnd)>);

impl Default for Inquiry {
    /// Returns the state of a replica that has nothing to check.
    fn default() -> Self {
        Self(Mutex::new((Stage::Over, LogEnd::Intact)))
    }
}

impl Inquiry {
    /// Returns the state in which a replica starts. It needs an [`Inquirer`] unless it is over.
    pub(crate) fn new(end: LogEnd, is_blank: bool, timings: &RaftTimings) -> Self {
        planted!(ForgetfulVoter => return Self::default());
        let is_needless = is_blank && end == LogEnd::Intact;
        if end != LogEnd::Lost && (is_needless || timings.inquiry_patience.is_zero()) {
            return Self::default();
        }
        Self(Mutex::new((Stage::Asking(Vec::new()), end)))
    }

    /// Returns whether the replica may store a leader's entries or snapshot.
    pub(crate) fn admits_leaders(&self) -> bool {
        matches!(lock(&self.0).0, Stage::CatchingUp(_) | Stage::Over)
    }

    /// Returns whether the replica may stand for election. A group's only voter wins without a request
    /// that [`Self::admits_candidate`] could stop.
    pub(crate) fn admits_candidacy(&self) -> bool {
        self.log_end() != LogEnd::Lost || self.admits_leaders()
    }

    /// Returns whether the replica may send or answer this request for a vote.
    pub(crate) fn admits_candidate(&self, request: &VoteRequest<Types>) -> bool {
        match lock(&self.0).0 {
            Stage::Asking(_) | Stage::Stranded => false,
            Stage::CatchingUp(furthest) => request.last_log_id >= furthest,
            Stage::Over => true,
        }
    }

    /// Returns the doubt about the log that the replica has not resolved yet.
    pub(crate) fn log_end(&self) -> LogEnd {
        lock(&self.0).1
    }

    /// Says why the group cannot count on the replica, unless it is only starting.
    pub(crate) fn fault(&self) -> Option<String> {
        let state = lock(&self.0);
        let cause = match state.1 {
            LogEnd::Intact => return None,
            LogEnd::Uncertain => "may have lost",
            LogEnd::Lost => "has lost",
        };
        let condition = match &state.0 {
            Stage::Asking(silent) if !silent.is_empty() => {
                let nodes: Vec<String> = silent.iter().map(|node| format!("node {node}")).collect();
                format!("it has heard from {}", nodes.join(" and "))
            }
            Stage::Stranded => {
                let text = "this replica has lost the end of its log, and there is no other voter";
                return Some(text.to_owned());
            }
            _ => "it has caught up".to_owned(),
        };
        Some(format!(
            "this replica {cause} the end of its log, and does not vote until {condition}"
        ))
    }
}

/// The task that carries out one replica's inquiry.
pub(crate) struct Inquirer {
    pub(crate) inquiry: Arc<Inquiry>,
    pub(crate) question: Question,
    pub(crate) raft: Raft,
    pub(crate) log: GroupLog,
    pub(crate) links: Arc<Links>,
    pub(crate) timings: RaftTimings,
}

impl Inquirer {
    /// Runs the inquiry to its end. It stays unfinished if the group or its log stops.
    pub(crate) async fn run(self) {
        if let Err(error) = self.inquire().await {
            tracing::warn!(group = %self.question.target.kind, %error, "cannot check this replica's log against the others");
        }
    }

    async fn inquire(&self) -> io::Result<()> {
        if self.inquiry.admits_leaders() {
            return Ok(());
        }
        let begun = Instant::now();
        let (own, answers) = self.ask_voters(begun).await?;
        let term = answers.values().map(|answer| answer.term).max();
        if let Some(term) = term.filter(|term| *term > own.term) {
            // Only a transfer overrides the lease that a restarted replica grants its last leader.
            let vote = current_vote(&self.raft).await.map_err(io::Error::other)?;
            let request = VoteRequest {
                leadership_transfer_from: Some(vote),
                ..VoteRequest::new(Vote::new(term, NO_MEMBER), own.last)
            };
            self.raft.vote(request).await.map_err(io::Error::other)?;
        }
        let furthest = answers.values().filter_map(|answer| answer.last).max();
        lock(&self.inquiry.0).0 = Stage::CatchingUp(furthest);
        while self.stored_end().await? < furthest && self.is_patient(begun) {
            sleep(self.timings.heartbeat / 5).await;
        }
        if self.inquiry.log_end() != LogEnd::Intact {
            // The doubt must not leave the disk before the entries that resolve it are there.
            let flushed = write_durably(|done| self.log.flush(done)).await;
            flushed.map_err(io::Error::other)?;
        }
        *lock(&self.inquiry.0) = (Stage::Over, LogEnd::Intact);
        Ok(())
    }

    fn is_patient(&self, begun: Instant) -> bool {
        let patience = self.timings.inquiry_patience;
        match self.inquiry.log_end() {
            LogEnd::Intact => begun.elapsed() < patience.min(self.timings.election_max),
            LogEnd::Uncertain => begun.elapsed() < patience,
            LogEnd::Lost => true,
        }
    }

    async fn stored_end(&self) -> io::Result<Option<LogId>> {
        let log = self.log.clone();
        Ok(run_blocking(move || LogEnds::read(&log)).await?.end())
    }

    /// Asks until all other voters have answered or the time is up. Returns this replica's position
    /// and the answers.
    async fn ask_voters(&self, begun: Instant) -> io::Result<(Position, Answers)> {
        let mut answers = Answers::new();
        loop {
            // A new group's first voter learns the members only after it has started.
            let own = Position::read(&self.raft).await?;
            let asked = self.nodes_to_ask(&own, &answers);
            let replies = join_all(asked.into_iter().map(|node| self.ask(node))).await;
            answers.extend(replies.into_iter().flatten());
            if self.inquiry.log_end() != LogEnd::Lost
                && answers.values().any(|answer| answer.proves_loss(&own))
            {
                tracing::error!(group = %self.question.target.kind, "alarm: this replica has lost entries that it had acknowledged");
                lock(&self.inquiry.0).1 = LogEnd::Lost;
            }
            let mut silent = self.nodes_to_ask(&own, &answers);
            silent.retain(|node| !answers.contains_key(node));
            let is_complete = silent.is_empty() && !(answers.is_empty() && own.voters.is_empty());
            let stage = if self.is_stranded(&latest_voters(&own, &answers)) {
                Stage::Stranded
            } else if is_complete || !self.is_patient(begun) {
                return Ok((own, answers));
            } else {
                Stage::Asking(silent)
            };
            lock(&self.inquiry.0).0 = stage;
            sleep(self.timings.heartbeat / 2).await;
        }
    }

    /// Returns the other voters. Every node may be one if no log names any voter, or if this replica
    /// seems to be the only one but has lost entries.
    fn nodes_to_ask(&self, own: &Position, answers: &Answers) -> Vec<NodeId> {
        let mut nodes = latest_voters(own, answers);
        if nodes.is_empty() || self.is_stranded(&nodes) {
            nodes = self.links.nodes();
        }
        nodes.remove(&self.question.asker.node());
        nodes.into_iter().collect()
    }

    fn is_stranded(&self, voters: &BTreeSet<NodeId>) -> bool {
        self.inquiry.log_end() == LogEnd::Lost && voters.iter().eq([&self.question.asker.node()])
    }

    async fn ask(&self, voter: NodeId) -> Option<(NodeId, Position)> {
        let payload = encode(&self.question).ok()?;
        let patience = self.timings.election_min;
        let asked = self
            .links
            .call(voter, Operation::RaftMember, payload, patience);
        match asked.await {
            Ok(answer) => Some((voter, decode(&answer).ok()?)),
            // An earlier release can never answer, and waiting for it would stop an upgrade.
            Err(LinkError::Call(CallError::Refused { code, .. })) if code == refusal::MALFORMED => {
                Some((voter, Position::default()))
            }
            Err(_) => None,
        }
    }
}

impl Host {
    /// Answers a [`Question`]. The asker need not be a member, because it may have lost the entry that
    /// removed it.
    pub(crate) async fn answer_inquiry(&self, question: Question) -> Result<Bytes, Refusal> {
        let Question { target, asker } = question;
        let group = self
            .find_group(target.group)
            .filter(|group| group.kind == target.kind)
            .ok_or_else(|| refuse(refusal::NO_SUCH_GROUP, target.group.to_string()))?;
        let stopped = |error: io::Error| refuse(refusal::STOPPED, error.to_string());
        let mut position = Position::read(&group.raft).await.map_err(stopped)?;
        let metrics = group.raft.metrics().borrow_watched().clone();
        position.acknowledged = metrics
            .replication
            .filter(|_| metrics.current_term == position.term)
            .and_then(|members| *members.get(&asker.0)?);
        encode(&position).map_err(stopped)
    }

    /// Saves the worst doubt that a replica still has about the write-ahead log, so that a restart
    /// neither forgets it nor repeats one that is resolved.
    pub(super) async fn save_log_end(&self) -> io::Result<()> {
        let saved = self.wal().log_end();
        let groups = self.all();
        let doubts = groups.iter().map(|group| group.inquiry.log_end());
        let worst = doubts.max().unwrap_or(LogEnd::Intact);
        if saved.max(worst) == LogEnd::Lost {
            self.note_damage();
        }
        let is_open = |id| groups.iter().any(|group| group.id == id);
        if worst == saved || (worst < saved && !self.stored_groups()?.into_iter().all(is_open)) {
            return Ok(());
        }
        let wal = self.wal().clone();
        run_blocking(move || wal.set_log_end(worst).map_err(io::Error::other)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::log_id;

    #[test]
    fn only_a_current_leader_can_prove_a_loss() {
        let own = Position {
            term: 4,
            last: Some(log_id(3, 7)),
            ..Position::default()
        };
        let proves = |term, acknowledged| {
            let answer = Position {
                term,
                acknowledged,
                ..Position::default()
            };
            answer.proves_loss(&own)
        };
        assert!(proves(4, Some(log_id(4, 8))));
        assert!(!proves(4, Some(log_id(3, 7))), "nothing is missing");
        assert!(!proves(3, Some(log_id(3, 9))), "term 4 has truncated it");
        assert!(!proves(5, None), "a follower knows nothing");
    }
}
