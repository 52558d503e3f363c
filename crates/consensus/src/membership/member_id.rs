//! As whom a node takes part in a group.
//!
//! Raft rests on members that remember their votes and their logs. openraft's manual, "Node IDs Must Not Be Reused":
//! "A node ID identifies one node, holding one log, for the entire lifetime of the cluster." A node may well come to
//! a group with an empty log again: its replica moved away and back, or its files were lost. As the member that it
//! was it could vote twice in a term, and memberships of long ago, which take effect again while it replays the log,
//! could make it a leader beside the real one. So it takes part under an id that no log of the group has named:
//!
//! ```text
//! bits of an id       63   62 .. 32      31 .. 0
//! the first time       0   the node's number
//! every other time     1   incarnation   the node's number
//! ```
//!
//! The members of every group of an earlier build have their nodes' numbers as ids, and keep them. Which id a log is
//! of stands in it beside the vote, durable before another node hears of it. People see the nodes' numbers only.
//!
//! Rejected: ids that the leader gives, as openraft advises, since a node would have to be told who it is before it can open
//! its log; new numbers for nodes, since certificates, configurations and trust files name them.

use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;

use bailiwick_storage::{Disk, GroupLog, GroupState};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use openraft::{EmptyNode, Membership};
use serde::{Deserialize, Serialize};

use crate::error::HostError;
use crate::group::GroupSpec;
use crate::hosted_group::directory;
use crate::locks::lock;
use crate::options::HostOptions;
use crate::raft::{Vote, decode, encode};
use crate::storage::log_store::written;

/// Marks an id that has an incarnation.
const HAS_INCARNATION: u64 = 1 << 63;
/// Incarnations have 31 bits.
const INCARNATIONS: u32 = u32::MAX >> 1;

/// As whom a node takes part in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct MemberId(pub(crate) u64);

impl MemberId {
    /// The id of a node that never had anything of the group.
    pub(crate) fn original(node: NodeId) -> Self {
        Self(node.0)
    }

    /// The id of a node that may have had something of it; `None` for a number of more than 32 bits.
    pub(crate) fn rejoined(node: NodeId, incarnation: u32) -> Option<Self> {
        planted!(ReturningMember => return Some(Self::original(node)));
        let number = u32::try_from(node.0).ok()?;
        let incarnation = u64::from(incarnation & INCARNATIONS);
        Some(Self(
            HAS_INCARNATION | incarnation << 32 | u64::from(number),
        ))
    }

    /// The node that it is.
    pub(crate) fn node(self) -> NodeId {
        if self.0 & HAS_INCARNATION == 0 {
            NodeId(self.0)
        } else {
            NodeId(self.0 & u64::from(u32::MAX))
        }
    }
}

/// What a log keeps as its vote: the vote's bincode, and behind it the member's id unless it is the node's number.
pub(crate) fn vote_record(vote: &Vote, member: Option<MemberId>) -> io::Result<Bytes> {
    match member {
        Some(member) => encode(&(vote, member)),
        None => encode(vote),
    }
}

/// The vote of a record, and the id if it is not the node's number.
pub(crate) fn read_vote(record: &[u8]) -> io::Result<(Vote, Option<MemberId>)> {
    // The vote alone is too short for both.
    match decode::<(Vote, MemberId)>(record) {
        Ok((vote, member)) => Ok((vote, Some(member))),
        Err(_) => Ok((decode(record)?, None)),
    }
}

/// The record of a vote in a log that may have another already: of the same member.
pub(crate) fn next_vote_record(before: &GroupState, vote: &Vote) -> io::Result<Bytes> {
    let before = before.vote.as_ref().map(|record| read_vote(record));
    vote_record(vote, before.transpose()?.and_then(|(_, member)| member))
}

/// Whether a log has nothing but, at most, the id of its member: no entry, no vote, no trace of earlier ones.
pub(crate) fn is_blank(state: &GroupState) -> bool {
    let has_voted = state
        .vote
        .as_ref()
        .map(|record| read_vote(record))
        .is_some_and(|vote| vote.map_or(true, |(vote, _)| vote.leader_id.term > 0));
    let without_vote = GroupState {
        vote: None,
        ..state.clone()
    };
    !has_voted && without_vote == GroupState::default()
}

/// Whom a log is of; `None` for one that has nothing.
pub(crate) fn in_log(state: &GroupState, node: NodeId) -> io::Result<Option<MemberId>> {
    let first = MemberId::original(node);
    match &state.vote {
        Some(record) => Ok(Some(read_vote(record)?.1.unwrap_or(first))),
        None => Ok((*state != GroupState::default()).then_some(first)),
    }
}

/// Whether a group was on this disk and was removed: its folder stays, and is empty.
pub(crate) fn was_removed(disk: &dyn Disk, group: GroupId) -> io::Result<bool> {
    let directory = directory(group);
    Ok(disk.exists(&directory)? && disk.list(&directory)?.is_empty())
}

/// Decides as whom this node takes part from now on, and notes it in the group's log, which is empty. `is_new`: the disk
/// has no trace of the group. It is this node's disk since the beginning: the directory lets no other one in.
pub(crate) async fn assign(
    options: &HostOptions,
    log: &GroupLog,
    spec: &GroupSpec,
    is_new: bool,
) -> Result<MemberId, HostError> {
    let first = MemberId::original(options.node);
    let drawn =
        || (options.incarnations)().and_then(|drawn| MemberId::rejoined(options.node, drawn));
    let founds = spec.founders().any(|node| node == options.node);
    let member = match (is_new, founds) {
        // Whoever makes the group names its first members by their numbers.
        (true, true) => first,
        (true, false) => drawn().unwrap_or(first),
        (false, _) => drawn().ok_or(HostError::CannotRejoin(spec.id))?,
    };
    let drawn = Some(member).filter(|id| *id != first);
    let record = vote_record(&Vote::new(0, member.0), drawn).map_err(HostError::storage)?;
    written(|done| log.save_vote(record, done)).await?;
    if member != first {
        tracing::info!(group = %spec.kind, "this node joins the group as a new member");
    }
    Ok(member)
}

/// A node in a group's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Seat {
    pub(crate) member: MemberId,
    pub(crate) is_voter: bool,
}

/// As whom nodes take part in a group now, as far as they have said.
#[derive(Debug, Default)]
pub(crate) struct KnownMembers(Mutex<BTreeMap<NodeId, MemberId>>);

impl KnownMembers {
    /// A node says who it is; for others it does not speak.
    pub(crate) fn note(&self, node: NodeId, member: MemberId) {
        if member.node() == node {
            lock(&self.0).insert(node, member);
        }
    }

    /// The members of a membership, each node once. A node that has another identity by now does
    /// not count.
    pub(crate) fn seats(&self, membership: &Membership<u64, EmptyNode>) -> BTreeMap<NodeId, Seat> {
        let known = lock(&self.0);
        let mut seats: BTreeMap<NodeId, Seat> = BTreeMap::new();
        for seat in all_seats(membership) {
            let node = seat.member.node();
            if known.get(&node).is_some_and(|said| *said != seat.member) {
                continue;
            }
            // Of a node that says nothing its vote counts, and then the id that came later.
            let better =
                |other: &Seat| (other.is_voter, other.member) < (seat.is_voter, seat.member);
            if seats.get(&node).is_none_or(better) {
                seats.insert(node, seat);
            }
        }
        seats
    }

    /// The members whose nodes say that they are somebody else by now.
    pub(crate) fn replaced(&self, membership: &Membership<u64, EmptyNode>) -> Vec<Seat> {
        let known = lock(&self.0);
        let is_former = |seat: &Seat| {
            let said = known.get(&seat.member.node());
            said.is_some_and(|said| *said != seat.member)
        };
        all_seats(membership).filter(is_former).collect()
    }
}

fn all_seats(membership: &Membership<u64, EmptyNode>) -> impl Iterator<Item = Seat> {
    let voters: Vec<u64> = membership.voter_ids().collect();
    membership.nodes().map(move |(id, _)| Seat {
        member: MemberId(*id),
        is_voter: voters.contains(id),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// These ids are in logs: they may never change.
    #[test]
    fn golden_ids() {
        let (node, large) = (NodeId(7), NodeId(1 << 40));
        let again = MemberId::rejoined(node, 0x8000_0005).expect("a small number");
        assert_eq!(
            (MemberId::original(node).0, again.0),
            (7, 0x8000_0005_0000_0007)
        );
        assert_eq!(
            (again.node(), MemberId::original(large).node()),
            (node, large)
        );
        assert_eq!(MemberId::rejoined(large, 1), None);
    }

    /// A log of an earlier build has the vote alone; one that has an id keeps it through every vote.
    #[test]
    fn a_vote_record_says_whose_it_is() {
        let vote = Vote::new_committed(3, 1);
        let plain = encode(&vote).expect("encodes");
        assert_eq!(vote_record(&vote, None).expect("encodes"), plain);
        assert_eq!(read_vote(&plain).expect("decodes"), (vote, None));
        let again = MemberId::rejoined(NodeId(1), 9);
        let record = vote_record(&Vote::new(0, 1), again).expect("encodes");
        let mut state = GroupState {
            vote: Some(record),
            ..GroupState::default()
        };
        assert!(is_blank(&state));
        let next = next_vote_record(&state, &vote).expect("encodes");
        assert_eq!(read_vote(&next).expect("decodes"), (vote, again));
        state.vote = Some(next);
        assert!(!is_blank(&state));
        assert_eq!(in_log(&state, NodeId(1)).expect("decodes"), again);
        assert!(read_vote(&plain[1..]).is_err());
    }

    #[test]
    fn a_node_that_came_back_is_not_who_it_was() {
        let again =
            |incarnation| MemberId::rejoined(NodeId(3), incarnation).expect("a small number");
        let voters = BTreeSet::from([1, 2, 3]);
        let nodes: BTreeMap<u64, EmptyNode> =
            [1, 2, 3, again(5).0].map(|id| (id, EmptyNode {})).into();
        let membership = Membership::new(vec![voters], nodes).expect("every voter is a node");
        let known_members = KnownMembers::default();
        let seat = |known_members: &KnownMembers| {
            known_members.seats(&membership).get(&NodeId(3)).copied()
        };
        let old = Seat {
            member: MemberId(3),
            is_voter: true,
        };
        assert_eq!(seat(&known_members), Some(old), "it has said nothing");
        known_members.note(NodeId(2), again(5));
        assert!(
            known_members.replaced(&membership).is_empty(),
            "another speaks for it"
        );
        known_members.note(NodeId(3), again(5));
        assert_eq!(seat(&known_members).map(|seat| seat.member), Some(again(5)));
        assert_eq!(known_members.replaced(&membership), [old]);
        known_members.note(NodeId(3), again(6));
        assert_eq!(seat(&known_members), None);
        assert_eq!(known_members.replaced(&membership).len(), 2);
    }
}
