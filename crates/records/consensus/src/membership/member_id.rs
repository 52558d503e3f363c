//! The Raft member ids under which nodes take part in a group.
//!
//! Raft requires members to remember their votes and their logs. openraft's manual says, in "Node
//! IDs Must Not Be Reused": "A node ID identifies one node, holding one log, for the entire
//! lifetime of the cluster." But a node can return to a group with an empty log, if its replica was
//! moved away and back, or if its files were lost. Under its old id it could vote twice in one
//! term. Old memberships, which take effect again while it replays the log, could also make it a
//! second leader. So it rejoins under an id that the group's log has never named:
//!
//! ```text
//! bits of an id       63   62 .. 32      31 .. 0
//! the first time       0   the node's number
//! every other time     1   incarnation   the node's number
//! ```
//!
//! In a stored group, members may have their node numbers as ids. A node stores its member id next
//! to its vote, and makes it durable before telling any other node. Operators see only node
//! numbers.
//!
//! Two alternatives were rejected. If the leader assigned ids, as openraft advises, a node would
//! have to learn its id before it could open its log. And a node cannot get a new node number,
//! because certificates, configurations and trust files contain it.

use std::collections::BTreeMap;
use std::io;
use std::sync::Mutex;

use bailiwick_locks::lock;
use bailiwick_storage::{Disk, GroupLog, GroupState};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;
use openraft::{EmptyNode, Membership};
use serde::{Deserialize, Serialize};

use crate::error::HostError;
use crate::group::{GroupSpec, group_directory};
use crate::options::HostOptions;
use crate::raft::{Vote, decode, encode};
use crate::repair::log::was_in_damaged_log;
use crate::storage::log_store::write_durably;

/// The bit that marks a Raft member id as containing an incarnation number, the random number that
/// a node draws when it rejoins a group with an empty Raft log.
const HAS_INCARNATION: u64 = 1 << 63;
/// The mask for the 31 random bits (the incarnation number) that distinguish a rejoining node's
/// Raft id from its earlier ones.
const INCARNATION_MASK: u32 = u32::MAX >> 1;

/// The Raft id under which a node takes part in a group. A node that rejoins with an empty log gets
/// a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct MemberId(pub(crate) u64);

impl MemberId {
    /// Returns the id of a node that has never had data of the group, which is its node number.
    pub(crate) fn original(node: NodeId) -> Self {
        Self(node.0)
    }

    /// Returns the id for a node that may have been in the group before. Returns `None` if the node
    /// number has more than 32 bits.
    pub(crate) fn rejoined(node: NodeId, incarnation: u32) -> Option<Self> {
        planted!(ReturningMember => return Some(Self::original(node)));
        let number = u32::try_from(node.0).ok()?;
        let incarnation = u64::from(incarnation & INCARNATION_MASK);
        Some(Self(
            HAS_INCARNATION | incarnation << 32 | u64::from(number),
        ))
    }

    /// Returns the node that this member runs on.
    pub(crate) fn node(self) -> NodeId {
        if self.0 & HAS_INCARNATION == 0 {
            NodeId(self.0)
        } else {
            NodeId(self.0 & u64::from(u32::MAX))
        }
    }
}

/// Encodes the vote record for the write-ahead log: the vote in bincode, followed by the member id
/// unless that equals the node number.
pub(crate) fn vote_record(vote: &Vote, member: Option<MemberId>) -> io::Result<Bytes> {
    match member {
        Some(member) => encode(&(vote, member)),
        None => encode(vote),
    }
}

/// Decodes a vote record into the vote and the member id. The id is `None` if it equals the node
/// number.
pub(crate) fn read_vote(record: &[u8]) -> io::Result<(Vote, Option<MemberId>)> {
    // A record with only a vote is too short to decode as a pair.
    match decode::<(Vote, MemberId)>(record) {
        Ok((vote, member)) => Ok((vote, Some(member))),
        Err(_) => Ok((decode(record)?, None)),
    }
}

/// Encodes the record for a new vote, keeping the member id from the log's previous vote record.
pub(crate) fn next_vote_record(before: &GroupState, vote: &Vote) -> io::Result<Bytes> {
    let before = before.vote.as_ref().map(|record| read_vote(record));
    vote_record(vote, before.transpose()?.and_then(|(_, member)| member))
}

/// Returns whether a group's log holds at most a member id: no entry, no real vote, and no trace of
/// earlier ones.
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

/// Returns the member id that a group's log belongs to, or `None` if the log is completely empty.
pub(crate) fn in_log(state: &GroupState, node: NodeId) -> io::Result<Option<MemberId>> {
    let first = MemberId::original(node);
    match &state.vote {
        Some(record) => Ok(Some(read_vote(record)?.1.unwrap_or(first))),
        None => Ok((*state != GroupState::default()).then_some(first)),
    }
}

/// Returns whether the group was once on this disk and was removed, which leaves an empty folder.
pub(super) fn was_removed(disk: &dyn Disk, group: GroupId) -> io::Result<bool> {
    let directory = group_directory(group);
    Ok(disk.exists(&directory)? && disk.list(&directory)?.is_empty())
}

/// Assigns the member id for an empty log, unless only the group's store can decide it.
///
/// An empty folder is the sign that the group was on this node before. The id must be saved first,
/// because a new file erases that sign, and a crash or a full disk can leave a new group's folder
/// empty.
pub(crate) async fn assign_before_files(
    options: &HostOptions,
    log: &GroupLog,
    spec: &GroupSpec,
) -> Result<Option<MemberId>, HostError> {
    let disk = &*options.disk;
    let is_new = !disk
        .exists(&group_directory(spec.id))
        .map_err(HostError::storage)?;
    if is_new
        || was_removed(disk, spec.id).map_err(HostError::storage)?
        || was_in_damaged_log(options, spec.id).map_err(HostError::storage)?
    {
        return assign(options, log, spec, is_new).await.map(Some);
    }
    Ok(None)
}

/// Chooses this node's member id for a group, and saves it in the group's empty log. `is_new` means
/// that the disk has no trace of the group. That proves that the node was never a member, because
/// the directory does not admit a node with a different disk.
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
        // The node that initialises the group names the first members by their node numbers.
        (true, true) => first,
        (true, false) => drawn().unwrap_or(first),
        (false, _) => drawn().ok_or(HostError::CannotRejoin(spec.id))?,
    };

    let drawn = Some(member).filter(|id| *id != first);
    let record = vote_record(&Vote::new(0, member.0), drawn).map_err(HostError::storage)?;
    write_durably(|done| log.save_vote(record, done)).await?;
    if member != first {
        tracing::info!(group = %spec.kind, "this node joins the group as a new member");
    }

    Ok(member)
}

/// A node's place in a group's membership: its member id, and whether it votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Seat {
    pub(crate) member: MemberId,
    pub(crate) is_voter: bool,
}

/// The current member ids that the other nodes have reported for themselves.
#[derive(Debug, Default)]
pub(crate) struct KnownMembers(Mutex<BTreeMap<NodeId, MemberId>>);

impl KnownMembers {
    /// Records the member id that `node` reports. An id that belongs to another node is ignored.
    pub(crate) fn note(&self, node: NodeId, member: MemberId) {
        if member.node() == node {
            lock(&self.0).insert(node, member);
        }
    }

    /// Returns the Raft id and voting status of each node in `membership`. Ids that their nodes no
    /// longer use are left out.
    pub(crate) fn seats(&self, membership: &Membership<u64, EmptyNode>) -> BTreeMap<NodeId, Seat> {
        let known = lock(&self.0);
        let mut seats: BTreeMap<NodeId, Seat> = BTreeMap::new();
        for seat in all_seats(membership) {
            let node = seat.member.node();
            if known.get(&node).is_some_and(|said| *said != seat.member) {
                continue;
            }

            // If a node with several ids has not reported one, prefer a voter, and then the higher
            // id.
            let better =
                |other: &Seat| (other.is_voter, other.member) < (seat.is_voter, seat.member);
            if seats.get(&node).is_none_or(better) {
                seats.insert(node, seat);
            }
        }

        seats
    }

    /// Returns the members whose nodes now report a different member id.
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

    /// These ids are stored in logs, so their encoding must never change.
    #[test]
    fn golden_ids() {
        let node = NodeId(7);
        let large = NodeId(1 << 40);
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

    /// A log from an earlier release stores only the vote. A log with a member id keeps that id
    /// through every later vote.
    #[test]
    fn vote_record_keeps_the_member_id() {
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
    fn rejoined_node_has_a_new_member_id() {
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
