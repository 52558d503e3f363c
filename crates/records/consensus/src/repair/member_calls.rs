//! The calls by which the members of a group tell each other about losses and lack of space, and
//! check each other's history. They travel as [`DigestCall::Member`].

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::{Procedure, Refusal};
use bailiwick_types::NodeId;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::consistency::exchange::DigestCall;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::links::{LinkError, Links};
use crate::network::regions::RegionList;
use crate::network::wire::{Target, refusal, refuse};
use crate::raft::{LogId, Vote, decode, encode};
use crate::repair::lost_entries::LossClaim;
use crate::space::Space;

/// A call from one member of a group to another. New variants must be appended.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum MemberCall {
    /// Asks whether the receiver has been shown that its log lost writes, and has not made up for
    /// them yet. The answer is a `bool`.
    HasLoss,
    /// The leader of this term says that the receiver has acknowledged this entry. The answer is a
    /// `bool`: whether the receiver declares that it has lost the entry.
    Acknowledged(u64, LogId),
    /// Asks whether the receiver serves, and has committed an entry of the leader with this
    /// vote. The answer is a `bool`.
    Follows(Vote),
    /// Asks the leader to record that the group may have lost committed entries.
    RecordLoss(LossClaim),
    /// Asks how the receiver's store relates to this head of a history. The answer is a `Fit`.
    CompareHistory(Vec<u8>),
    /// Tells the leader that the caller lacks space. The answer is a `bool`: whether the group
    /// still accepts records.
    LacksSpace(Space),
    /// Asks whether the receiver cannot become the leader, however long its log is. The answer is a
    /// `bool`.
    CannotLead,
    /// Asks whether the log of the leader with this vote contradicts the receiver's committed
    /// entries. The answer is a `bool`.
    Refuses(Vote),
    /// The leader says that the group's backup has the entries up to this index.
    BackedUp(u64),
    /// The leader names the group's regions before it adds the receiver. The answer is a `bool`:
    /// whether the receiver keeps to them.
    Regions(RegionList),
    /// Asks how far the receiver's log has come. The answer is an `Option<LogReach>`.
    Reach,
    /// Hands over an encoded append with entries that the caller must cut off, the last of which
    /// has this id. The answer is a `bool`: whether the receiver has stored the append.
    Take(LogId, Vec<u8>),
}

impl MemberCall {
    /// Sends the call to a node, and decodes its answer.
    pub(crate) async fn send<T: DeserializeOwned>(
        self,
        links: &Links,
        to: NodeId,
        target: Target,
        deadline: Duration,
    ) -> Result<T, LinkError> {
        let payload = encode(&DigestCall::Member(target, self)).map_err(LinkError::Malformed)?;
        let answer = links.call(target.group, to, Procedure::RaftDigest, payload, deadline);
        decode(&answer.await?).map_err(LinkError::Malformed)
    }
}

impl Host {
    /// Answers a call from the member on node `from`.
    pub(crate) async fn answer_member(
        &self,
        from: NodeId,
        group: &Arc<HostedGroup>,
        call: MemberCall,
    ) -> Result<Bytes, Refusal> {
        let answer = async {
            match call {
                MemberCall::HasLoss => encode(&group.inquiry.has_loss()),
                MemberCall::Acknowledged(term, entry) => {
                    encode(&self.declare_reversion(from, group, term, entry).await?)
                }
                MemberCall::Follows(leader) => encode(&group.follows(leader)),
                MemberCall::RecordLoss(claim) => {
                    encode(&self.record_loss(from, group, claim).await?)
                }
                MemberCall::CompareHistory(head) => encode(&group.compare_history(head).await?),
                MemberCall::LacksSpace(space) => encode(&self.note_shortage(from, group, space)),
                MemberCall::CannotLead => encode(&group.cannot_lead()),
                MemberCall::Refuses(leader) => encode(&group.refusals.is_refused(leader)),
                MemberCall::Regions(list) => encode(&self.accept_regions(group, list).await),
                MemberCall::Reach => {
                    // Entries that a handover is still writing must not count, because the caller
                    // drops its own.
                    let _one = group.repair.answering.lock().await;
                    encode(&group.log_reach(from).await?)
                }
                MemberCall::Take(last, append) => {
                    encode(&self.take_entries(from, group, last, append).await?)
                }
                MemberCall::BackedUp(last) => {
                    group.note_backup(from, last);
                    encode(&())
                }
            }
        };
        let failed = |error: io::Error| refuse(refusal::STOPPED, error.to_string());
        Box::pin(answer).await.map_err(failed)
    }
}
