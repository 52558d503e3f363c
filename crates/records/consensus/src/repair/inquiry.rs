//! Keeps a restarted replica from acting as if it still had votes or entries that its disk has
//! lost.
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
//! | lost, by its own mark | without a limit |
//! | reported as lost by the leader of any group | for [`RaftTimings::loss_patience`] |
//! | uncertain | for [`RaftTimings::inquiry_patience`] |
//! | intact, unless the whole folder went back in time | for one election timeout |
//!
//! All groups share one log, so a report from one group applies to all. It cannot be checked, so
//! the wait has a limit, and the reporter itself is awaited only as if the end were uncertain. A
//! replica that cannot rule out a loss in the end has its group [record one](super::lost_entries).
//!
//! A group's only voter has no other copy. If it knows of a loss, it does not lead, because it
//! would deny records that it has acknowledged.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::{GroupLog, LogEnd, Wal};
use bailiwick_transport::{CallError, Procedure, Refusal};
use bailiwick_types::NodeId;
use bytes::Bytes;
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::VoteRequest;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::group::GroupKind;
use crate::host::Host;
use crate::membership::member_id::MemberId;
use crate::network::links::{LinkError, Links};
use crate::network::wire::{Presence, Target, refusal, refuse};
use crate::options::RaftTimings;
use crate::raft::{LogId, Raft, Types, Vote, current_vote, decode, encode};
use crate::repair::member_calls::MemberCall;
use crate::repair::store::LogEnds;
use crate::storage::group_machine::{GroupMachine, run_blocking};
use crate::storage::log_store::write_durably;

/// A member id that no node has. A vote for it uses up the replica's vote in a term.
pub(crate) const NO_MEMBER: u64 = u64::MAX;

/// The payload of `Procedure::RaftMember` that asks for a [`Position`].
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
    /// Whether its log has lost writes too. The asker learns that from a further call.
    #[serde(skip)]
    has_loss: bool,
    /// Whether it cannot pass its entries on as a leader. This needs a further call too.
    #[serde(skip)]
    cannot_lead: bool,
}

impl Position {
    async fn read(raft: &Raft) -> io::Result<Self> {
        let position = raft.with_raft_state(|state| {
            let voters = state.membership_state.effective().membership().voter_ids();
            Self {
                term: state.vote_ref().leader_id.term,
                last: state.log_ids.last().copied(),
                voters: voters.map(|voter| MemberId(voter).node()).collect(),
                ..Self::default()
            }
        });
        position.await.map_err(io::Error::other)
    }

    /// Returns whether this answer says that the asker, which is at `own`, has lost entries. A
    /// later leader may have truncated what an earlier one was told.
    fn reports_loss(&self, own: &Self) -> bool {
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

/// Passes a leader's report of a loss on to all groups of this node.
pub(crate) struct LossReports {
    wal: Wal,
    /// The nodes that have reported a loss since the start.
    reporters: watch::Sender<BTreeSet<NodeId>>,
}

impl LossReports {
    pub(crate) fn new(wal: Wal) -> Self {
        let reporters = watch::Sender::default();
        Self { wal, reporters }
    }

    /// Durably notes that node `from` says that this node has lost entries of a group, and begins
    /// that group's `inquiry` anew.
    pub(super) async fn add(
        &self,
        from: NodeId,
        group: GroupKind,
        inquiry: &Inquiry,
    ) -> io::Result<()> {
        tracing::error!(%group, leader = %from, "alarm: this replica has lost entries that it had acknowledged");
        inquiry.state().accept_report();
        let wal = self.wal.clone();
        let saved = run_blocking(move || {
            let end = wal.log_end().max(LogEnd::Reported);
            wal.set_log_end(end).map_err(io::Error::other)
        });

        // Running groups must not wait for the disk, and a group that is starting must not miss
        // both.
        let announce = || {
            self.reporters.send_modify(|reporters| {
                reporters.insert(from);
            });
        };
        announce();

        let saved = saved.await;
        announce();
        saved
    }

    /// Returns whether any node has reported a loss since the start.
    pub(crate) fn has_any(&self) -> bool {
        !self.reporters.borrow().is_empty()
    }

    /// Returns whether a loss rests on the word of this node alone.
    fn is_only_reporter(&self, node: NodeId) -> bool {
        self.reporters.borrow().iter().eq([&node])
    }
}

#[derive(Debug)]
struct State {
    stage: Stage,
    end: LogEnd,
    /// Until then, a report from another group begins the inquiry anew even if it is over. It is
    /// `None` once all voters have answered and the replica has caught up.
    open_until: Option<Instant>,
    reports: watch::Receiver<BTreeSet<NodeId>>,
    /// The term of the replica's last entry, if its group has yet to record a possible loss.
    unrecorded_loss: Option<u64>,
}

impl State {
    fn accept_report(&mut self) {
        if self.end < LogEnd::Reported {
            (self.stage, self.end) = (Stage::Asking(Vec::new()), LogEnd::Reported);
        }
    }
}

/// Decides what a replica may do while it checks its log against the others.
#[derive(Debug)]
pub(crate) struct Inquiry(Mutex<State>);

impl Inquiry {
    /// Returns the state in which a replica starts. It needs an [`Inquirer`].
    pub(crate) fn new(reports: &LossReports, is_blank: bool, timings: &RaftTimings) -> Self {
        let receiver = reports.reporters.subscribe();
        let end = reports.wal.log_end();
        let patience = timings.inquiry_patience;
        let mut state = State {
            stage: Stage::Over,
            end: LogEnd::Intact,
            open_until: None,
            reports: receiver,
            unrecorded_loss: None,
        };
        planted!(ForgetfulVoter => return Self(Mutex::new(state)));

        let is_needless = is_blank && end == LogEnd::Intact;
        if end >= LogEnd::Reported || !(is_needless || patience.is_zero()) {
            (state.stage, state.end) = (Stage::Asking(Vec::new()), end);
        }

        // A replica is blank, too, if the disk went back to a time before its group was created.
        state.open_until = Some(Instant::now() + patience);
        Self(Mutex::new(state))
    }

    /// Locks the state, and first applies the reports that other groups have had since.
    fn state(&self) -> MutexGuard<'_, State> {
        let mut state = lock(&self.0);
        if state.reports.has_changed().unwrap_or(false) {
            state.reports.mark_unchanged();
            let is_open = state.open_until.is_some_and(|until| Instant::now() < until);
            if is_open || !matches!(state.stage, Stage::Over) {
                state.accept_report();
            }
        }
        state
    }

    /// Moves on to `stage`, unless the doubt is no longer `end`. Returns whether it did.
    fn advance(&self, end: LogEnd, stage: Stage) -> bool {
        let mut state = self.state();
        if state.end == end {
            state.stage = stage;
        }
        state.end == end
    }

    /// Returns whether the replica may store a leader's entries or snapshot.
    pub(crate) fn admits_leaders(&self) -> bool {
        matches!(self.state().stage, Stage::CatchingUp(_) | Stage::Over)
    }

    /// Returns whether the replica may stand for election, and lead. A group's only voter wins
    /// without a request that [`Self::admits_candidate`] could stop.
    pub(crate) fn admits_candidacy(&self) -> bool {
        !self.has_loss() || self.admits_leaders()
    }

    /// Returns whether the replica may send or answer this request for a vote.
    pub(crate) fn admits_candidate(&self, request: &VoteRequest<Types>) -> bool {
        match self.state().stage {
            Stage::Asking(_) | Stage::Stranded => false,
            Stage::CatchingUp(furthest) => request.last_log_id >= furthest,
            Stage::Over => true,
        }
    }

    /// Returns the doubt about the log that the replica has not resolved yet.
    pub(crate) fn log_end(&self) -> LogEnd {
        self.state().end
    }

    /// Returns whether the log has lost writes, by its own mark or by a leader's word, and the
    /// replica has not made up for them yet.
    pub(crate) fn has_loss(&self) -> bool {
        self.log_end() >= LogEnd::Reported
    }

    /// Returns the term of the replica's last entry at the inquiry, if the group may have lost
    /// later ones and has not recorded that yet.
    pub(super) fn unrecorded_loss(&self) -> Option<u64> {
        self.state().unrecorded_loss
    }

    pub(super) fn note_recorded(&self) {
        self.state().unrecorded_loss = None;
    }

    /// Returns the doubt with which the replica would have to start again after a crash.
    fn lasting_doubt(&self) -> LogEnd {
        let state = self.state();
        match state.unrecorded_loss {
            Some(_) => state.end.max(LogEnd::Reported),
            None => state.end,
        }
    }

    /// Says why the group cannot count on the replica, unless it is only starting.
    pub(crate) fn fault(&self) -> Option<String> {
        let state = self.state();
        let cause = match state.end {
            LogEnd::Intact => return None,
            LogEnd::Uncertain => "may have lost",
            LogEnd::Reported | LogEnd::Lost => "has lost",
        };

        let condition = match &state.stage {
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

/// What a replica has found out by asking.
struct Findings {
    node: NodeId,
    own: Position,
    answers: Answers,
    /// The voters that have not answered.
    silent: Vec<NodeId>,
    /// The doubt under which it asked.
    end: LogEnd,
    /// Whether it may be a first voter whose disk went back to a time before the group.
    may_have_lost_all: bool,
}

impl Findings {
    /// Returns whether this replica and the `others` could have committed an entry on their own.
    fn is_majority_with(&self, others: usize) -> bool {
        let voters = latest_voters(&self.own, &self.answers);
        voters.contains(&self.node) && 2 * (others + 1) > voters.len()
    }

    /// Returns whether an entry may have been committed that no answering voter still has.
    fn may_have_lost_entries(&self) -> bool {
        let forgetful = self.answers.values().filter(|answer| answer.has_loss);
        let has_history = self
            .answers
            .values()
            .chain([&self.own])
            .any(|position| position.last.is_some_and(|last| last.leader_id.term > 0));
        (self.end >= LogEnd::Reported || self.may_have_lost_all)
            && has_history
            && self.is_majority_with(self.silent.len() + forgetful.count())
    }
}

/// The task that carries out one replica's inquiries.
pub(crate) struct Inquirer {
    pub(crate) inquiry: Arc<Inquiry>,
    pub(crate) reports: Arc<LossReports>,
    pub(crate) question: Question,
    pub(crate) raft: Raft,
    pub(crate) log: GroupLog,
    pub(crate) machine: GroupMachine,
    pub(crate) links: Arc<Links>,
    pub(crate) timings: RaftTimings,
}

impl Inquirer {
    /// Runs the inquiry, and runs it again whenever a report has reopened it. It stays unfinished
    /// if the group or its log stops.
    pub(crate) async fn run(self) {
        let mut reports = self.reports.reporters.subscribe();
        loop {
            while !self.inquiry.admits_leaders() {
                if let Err(error) = self.inquire().await {
                    tracing::warn!(group = %self.question.target.kind, %error, "cannot check this replica's log against the others");
                    return;
                }
            }
            if reports.changed().await.is_err() {
                return;
            }
        }
    }

    /// Runs one inquiry. It ends early if a report has reopened it.
    async fn inquire(&self) -> io::Result<()> {
        let findings = self.ask_voters().await?;
        let Findings { own, answers, .. } = &findings;
        let end = findings.end;
        let term = answers.values().map(|answer| answer.term).max();
        if let Some(term) = term.filter(|term| *term > own.term) {
            // Only a transfer overrides the lease that a restarted replica grants its last leader.
            let vote = current_vote(&self.raft).await.map_err(io::Error::other)?;
            let request = VoteRequest {
                leadership_transfer_from: Some(vote),
                ..VoteRequest::new(Vote::new(term, NO_MEMBER), own.last)
            };
            let voted = self.raft.vote(request).await.map_err(io::Error::other)?;

            // A handover may have extended the log meanwhile, and the inquiry then begins anew.
            if voted.vote.leader_id.term < term {
                return Ok(());
            }
        }

        // The entries of a replica that cannot lead are given up once a loss is noted.
        let is_loss_noted = self.inquiry.unrecorded_loss().is_some();
        let furthest = answers
            .values()
            .filter(|answer| !(is_loss_noted && answer.cannot_lead))
            .filter_map(|answer| answer.last)
            .max();

        let note_loss = |last: Option<LogId>| {
            let term = last.map_or(0, |last| last.leader_id.term);
            self.inquiry.state().unrecorded_loss.get_or_insert(term);
        };
        if findings.may_have_lost_entries() {
            note_loss(furthest.max(own.last));
        }
        if !self.inquiry.advance(end, Stage::CatchingUp(furthest)) {
            return Ok(());
        }

        let has_caught_up = self.catch_up(&findings, furthest).await?;
        let is_abandoned = findings.may_have_lost_all && !self.hears_leader();
        if !has_caught_up && (end >= LogEnd::Reported || is_abandoned) {
            note_loss(self.stored_end().await?);
        }
        if !self.inquiry.admits_leaders() {
            return Ok(());
        }
        if end != LogEnd::Intact {
            // The doubt must not leave the disk before the entries that resolve it are there.
            let flushed = write_durably(|done| self.log.flush(done)).await;
            flushed.map_err(io::Error::other)?;
        }

        let mut state = self.inquiry.state();
        if state.end == end {
            (state.stage, state.end) = (Stage::Over, LogEnd::Intact);
            if end >= LogEnd::Reported || (has_caught_up && findings.silent.is_empty()) {
                state.open_until = None;
            }
        }

        Ok(())
    }

    /// Returns how long a replica with the doubt `end` waits for these nodes.
    fn patience(&self, end: LogEnd, awaited: &[NodeId]) -> Duration {
        let patience = self.timings.inquiry_patience;
        let is_reporter = |node: &NodeId| self.reports.is_only_reporter(*node);
        match end {
            LogEnd::Intact => patience.min(self.timings.election_max),
            LogEnd::Uncertain => patience,
            LogEnd::Reported if awaited.iter().all(is_reporter) => patience,
            LogEnd::Reported => self.timings.loss_patience,
            LogEnd::Lost => Duration::MAX,
        }
    }

    /// Waits until the log reaches `furthest`. Returns `false` if the time is up first, or if the
    /// inquiry must begin anew because no voter can send that entry any more.
    async fn catch_up(&self, findings: &Findings, furthest: Option<LogId>) -> io::Result<bool> {
        let begun = Instant::now();
        while self.inquiry.log_end() == findings.end {
            let stored = self.stored_end().await?;
            if stored >= furthest {
                return Ok(true);
            }

            let ahead: Vec<NodeId> = findings
                .answers
                .iter()
                .filter(|(_, answer)| answer.last > stored)
                .map(|(node, _)| *node)
                .collect();

            let is_late = |patience: Duration| begun.elapsed() >= patience;
            let committed = self.leader_commit();
            if committed.is_some() && findings.end >= LogEnd::Reported {
                // A leader has all committed entries, so a further end may be made up.
                if stored >= committed && is_late(self.timings.inquiry_patience) {
                    return Ok(true);
                }
            } else if is_late(self.patience(findings.end, &ahead)) {
                break;
            } else if is_late(self.timings.inquiry_patience) {
                if self.is_gone(furthest, findings).await? {
                    self.inquiry
                        .advance(findings.end, Stage::Asking(Vec::new()));
                    break;
                }
                sleep(self.timings.election_min).await;
            }

            sleep(self.timings.heartbeat / 5).await;
        }

        Ok(false)
    }

    /// Returns whether all nodes whose logs reached `furthest` say that they end before it now, or
    /// that they cannot pass it on.
    async fn is_gone(&self, furthest: Option<LogId>, findings: &Findings) -> io::Result<bool> {
        let own = Position::read(&self.raft).await?;
        for (node, earlier) in &findings.answers {
            if earlier.last == furthest {
                let answer = self.ask(*node, &own).await?;
                if answer.is_none_or(|(_, now)| now.last >= furthest && !now.cannot_lead) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    fn hears_leader(&self) -> bool {
        let since = self.machine.recorders().since_heard();
        since.is_some_and(|since| since < self.timings.patience())
    }

    /// Returns the last entry that the leader has committed in its own term, if it is still heard.
    fn leader_commit(&self) -> Option<LogId> {
        if !self.hears_leader() {
            return None;
        }
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let is_current = |entry: &LogId| entry.leader_id.term == metrics.current_term;
        metrics.cluster_committed.filter(is_current)
    }

    async fn stored_end(&self) -> io::Result<Option<LogId>> {
        let log = self.log.clone();
        Ok(run_blocking(move || LogEnds::read(&log)).await?.end())
    }

    /// Asks until all other voters have answered or the time is up.
    async fn ask_voters(&self) -> io::Result<Findings> {
        let mut begun = Instant::now();
        let mut answers = Answers::new();
        loop {
            // A new group's first voter learns the members only after it has started.
            let own = Position::read(&self.raft).await?;
            let asked = self.nodes_to_ask(&own, &answers);
            let replies = asked.into_iter().map(|node| self.ask(node, &own));
            for reply in join_all(replies).await {
                answers.extend(reply?);
            }

            let mut silent = self.nodes_to_ask(&own, &answers);
            silent.retain(|node| !answers.contains_key(node));
            let is_complete = silent.is_empty() && !(answers.is_empty() && own.voters.is_empty());
            let is_stranded = self.is_stranded(&latest_voters(&own, &answers));
            let end = self.inquiry.log_end();
            let node = self.question.asker.node();
            let may_have_lost_all = end == LogEnd::Uncertain
                && own.last.is_none()
                && self.question.asker == MemberId::original(node);
            if may_have_lost_all && answers.is_empty() {
                // It does not know yet whom it is waiting for.
                begun = Instant::now();
            }

            let findings = Findings {
                node,
                own,
                answers,
                silent,
                end,
                may_have_lost_all,
            };

            // Otherwise every majority has a voter that has answered.
            let is_needed = findings.is_majority_with(findings.silent.len());
            let awaited = if is_needed { &findings.silent[..] } else { &[] };
            let stage = if is_stranded {
                Stage::Stranded
            } else if is_complete || begun.elapsed() >= self.patience(end, awaited) {
                return Ok(findings);
            } else {
                Stage::Asking(findings.silent)
            };

            answers = findings.answers;
            self.inquiry.advance(end, stage);
            sleep(self.timings.heartbeat / 2).await;
        }
    }

    /// Returns the other voters. Every node may be one if no log names any voter, or if this
    /// replica seems to be the only one but has lost entries.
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

    /// Asks one voter for its position, and passes on its report of a loss at once.
    async fn ask(&self, voter: NodeId, own: &Position) -> io::Result<Option<(NodeId, Position)>> {
        let target = self.question.target;
        let patience = self.timings.election_min;
        let payload = encode(&self.question)?;
        let asked = self.links.call(
            target.group,
            voter,
            Procedure::RaftMember,
            payload,
            patience,
        );

        let answer: Option<Position> = match asked.await {
            Ok(answer) => decode(&answer).ok(),
            // An earlier release can never answer, and waiting for it would stop an upgrade.
            Err(LinkError::Call(CallError::Refused { code, .. })) if code == refusal::MALFORMED => {
                Some(Position::default())
            }
            Err(_) => None,
        };

        let Some(mut answer) = answer else {
            return Ok(None);
        };
        if !self.inquiry.has_loss() && answer.reports_loss(own) {
            self.reports.add(voter, target.kind, &self.inquiry).await?;
        }

        if self.inquiry.has_loss() {
            let asked = MemberCall::HasLoss.send::<bool>(&self.links, voter, target, patience);
            answer.has_loss = asked.await.unwrap_or(false);
            let asked = MemberCall::CannotLead.send::<bool>(&self.links, voter, target, patience);
            answer.cannot_lead = asked.await.unwrap_or(answer.voters.is_empty());
        } else if own.last.is_none() && answer.last.is_none() {
            let Some(has_new_id) = self.has_new_id(voter).await else {
                return Ok(None);
            };
            answer.has_loss = has_new_id;
        }

        Ok(Some((voter, answer)))
    }

    /// Returns whether a node has given up its first member id, as it does when it has lost its
    /// whole log. Returns `None` if it is silent.
    async fn has_new_id(&self, node: NodeId) -> Option<bool> {
        let target = self.question.target;
        let patience = self.timings.election_min;
        let question = encode(&target).ok()?;
        let asked = self.links.call(
            target.group,
            node,
            Procedure::RaftMember,
            question,
            patience,
        );

        let presence = match asked.await {
            Ok(reply) => decode(&reply).ok(),
            // The node does not count this one as a member.
            Err(LinkError::Call(CallError::Refused { .. } | CallError::NotServed)) => None,
            Err(_) => return None,
        };
        Some(presence.is_some_and(|Presence { member, .. }| member != MemberId::original(node)))
    }
}

impl Host {
    /// Answers a [`Question`]. The asker need not be a member, because it may have lost the entry
    /// that removed it.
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
        let doubts = groups.iter().map(|group| group.inquiry.lasting_doubt());
        let worst = doubts.max().unwrap_or(LogEnd::Intact);
        if saved.max(worst) >= LogEnd::Reported {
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
    fn only_a_current_leader_can_report_a_loss() {
        let own = Position {
            term: 4,
            last: Some(log_id(3, 7)),
            ..Position::default()
        };
        let reports = |term, acknowledged| {
            let answer = Position {
                term,
                acknowledged,
                ..Position::default()
            };
            answer.reports_loss(&own)
        };

        assert!(reports(4, Some(log_id(4, 8))));
        assert!(!reports(4, Some(log_id(3, 7))), "nothing is missing");
        assert!(!reports(3, Some(log_id(3, 9))), "term 4 has truncated it");
        assert!(!reports(5, None), "a follower knows nothing");
    }
}
