//! Lets a leader send entries again to a member that had already acknowledged them, but only once
//! that member has declared its loss.
//!
//! openraft's `allow_log_reversion` would accept such a member silently, while its vault went on
//! voting in other groups. That setting is therefore off. The leader holds back the member's
//! answer, tells it what it had acknowledged, and then gives openraft a permission for this one
//! case.

use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;

use bailiwick_locks::lock;
use bailiwick_transport::CallError;
use bailiwick_types::NodeId;

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::network::client::{APPEND_STALL, Network};
use crate::network::links::LinkError;
use crate::network::wire::{AppendAnswer, refusal};
use crate::raft::{LogId, Raft, Vote};
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::member_calls::MemberCall;

/// The last entry that each member has acknowledged to this node. It is noted before openraft sees
/// the answer, so unlike openraft's metrics it never lags.
#[derive(Default)]
pub(crate) struct Acknowledgements {
    /// The term in which this node led, and the entry.
    last: Mutex<BTreeMap<MemberId, (u64, LogId)>>,
    /// The group while it runs. It owns the network, so this reference must be removed at its end.
    raft: Mutex<Option<Raft>>,
}

impl Acknowledgements {
    pub(crate) fn set_raft(&self, raft: Option<Raft>) {
        *lock(&self.raft) = raft;
    }

    /// Notes that a member has acknowledged an entry to the leader with this vote.
    pub(crate) fn note(&self, member: MemberId, vote: Vote, entry: Option<LogId>) {
        if let Some(new) = entry.map(|entry| (vote.leader_id.term, entry)) {
            let mut last = lock(&self.last);
            let known = last.entry(member).or_insert(new);
            *known = new.max(*known);
        }
    }

    /// Returns whether the member has acknowledged the log up to `entry` in this term.
    fn covers(&self, member: MemberId, term: u64, entry: LogId) -> bool {
        let last = lock(&self.last).get(&member).copied();
        last.is_some_and(|(then, last)| then == term && entry.index <= last.index)
    }
}

/// Returns the vote that the leader with the vote `own` may adopt from a member's answer. A member
/// can have a later vote for that leader if a disk has gone back in time. openraft would then go on
/// leading its old term.
pub(crate) fn adoptable_vote(own: Vote, answer: Vote) -> Vote {
    let own = own.leader_id;
    let later = answer.leader_id;
    if later.term > own.term && later.voted_for == own.voted_for {
        Vote::new(later.term, NO_MEMBER)
    } else if answer.committed && later.voted_for == NO_MEMBER {
        // The member is taking a handover, and ends that term next.
        Vote::new(later.term.saturating_add(1), NO_MEMBER)
    } else {
        answer
    }
}

impl Network {
    /// Checks a member's answer to an append before openraft gets it. Fails if the member lacks an
    /// entry that it has acknowledged, and does not declare that.
    pub(crate) async fn check_answer(
        &self,
        member: MemberId,
        vote: Vote,
        answer: AppendAnswer,
    ) -> Result<AppendAnswer, LinkError> {
        if let AppendAnswer::HigherVote(higher) = answer {
            return Ok(AppendAnswer::HigherVote(adoptable_vote(vote, higher)));
        }

        planted!(LostLogEnd => return Ok(answer));

        // On simulated disks that keep all synced writes, a log that goes back shows a bug.
        #[cfg(test)]
        if !crate::simulation::damage::is_on() {
            return Ok(answer);
        }

        let term = vote.leader_id.term;
        match answer {
            AppendAnswer::Matched(entry) => self.acknowledgements.note(member, vote, entry),
            AppendAnswer::Conflict(entry) if self.acknowledgements.covers(member, term, entry) => {
                Box::pin(self.allow_reversion(member, term, entry)).await?;
            }
            AppendAnswer::Conflict(_) | AppendAnswer::HigherVote(_) => {}
        }

        Ok(answer)
    }

    async fn allow_reversion(
        &self,
        member: MemberId,
        term: u64,
        entry: LogId,
    ) -> Result<(), LinkError> {
        let node = member.node();
        let call = MemberCall::Acknowledged(term, entry);
        let is_declared: bool = match call
            .send(&self.links, node, self.target, APPEND_STALL)
            .await
        {
            // An earlier release cannot declare a loss, and would never catch up.
            Err(LinkError::Call(CallError::Refused { code, .. })) if code == refusal::MALFORMED => {
                true
            }
            answer => answer?,
        };

        if !is_declared {
            return Err(LinkError::UndeclaredLoss);
        }

        let raft = lock(&self.acknowledgements.raft).clone();
        let raft = raft.ok_or(LinkError::Deposed)?;
        let allowed = raft.trigger().allow_next_revert(&member.0, true).await;
        if !matches!(allowed, Ok(Ok(()))) {
            return Err(LinkError::Deposed);
        }

        lock(&self.acknowledgements.last).remove(&member);
        tracing::warn!(group = %self.target.kind, %node, "a member has lost entries that it had acknowledged; sending them again");
        Ok(())
    }
}

impl Host {
    /// Answers [`MemberCall::Acknowledged`]. If the replica lacks the entry, the whole vault learns
    /// of the loss before this returns `true`.
    pub(super) async fn declare_reversion(
        &self,
        from: NodeId,
        group: &HostedGroup,
        term: u64,
        entry: LogId,
    ) -> io::Result<bool> {
        // A later leader may have truncated what an earlier one was told.
        let is_lost = group
            .raft
            .with_raft_state(move |state| {
                let vote = state.vote_ref().leader_id;
                vote.term == term
                    && MemberId(vote.voted_for).node() == from
                    && state.log_ids.last().copied() < Some(entry)
            })
            .await
            .map_err(io::Error::other)?;
        if is_lost && !group.inquiry.has_loss() {
            let reports = self.loss_reports();
            reports.add(from, group.kind, &group.inquiry).await?;
        }

        Ok(is_lost)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_adopts_no_later_vote_for_itself() {
        let own = Vote::new_committed(3, 1);
        for later in [Vote::new(4, 1), Vote::new_committed(4, 1)] {
            assert_eq!(adoptable_vote(own, later), Vote::new(4, NO_MEMBER));
        }
        for vote in [own, Vote::new(4, 2)] {
            assert_eq!(adoptable_vote(own, vote), vote);
        }
    }
}
