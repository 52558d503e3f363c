//! The wire format of the Raft messages between vaults.
//!
//! Every call's payload and every stream's header starts with an [`Addressee`], which names the
//! group, the kind of state machine that the sender expects, and the member. Small messages are
//! encoded with bincode. An append is a bincode header followed by its entries' length-prefixed
//! records, so that commands can be sliced out without copying.

use std::io;

use bailiwick_transport::Refusal;
use bailiwick_types::{GroupId, NodeId, ShardId, Timestamp};
use bytes::{Buf, BufMut, Bytes, BytesMut};
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, VoteRequest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::group::GroupKind;
use crate::membership::member_id::MemberId;
use crate::raft::{
    Entry, LogId, SnapshotMeta, Types, Vote, decode, encode, entry, malformed, record,
};

/// The maximum number of entries in one append. openraft is configured with the same limit.
pub(crate) const APPEND_ENTRIES: u64 = 1024;

/// The refusal codes of the Raft operations.
pub(crate) mod refusal {
    /// The payload is malformed.
    pub(crate) const MALFORMED: u16 = 1;
    /// This node does not run the group.
    pub(crate) const NO_SUCH_GROUP: u16 = 2;
    /// The group is not allowed on this node, or has a different state machine here.
    pub(crate) const PLACEMENT: u16 = 3;
    /// The message names a different sender than the certificate does.
    pub(crate) const IDENTITY: u16 = 4;
    /// An entry's timestamp is too far ahead of this node's clock.
    pub(crate) const STAMP: u16 = 5;
    /// The group has stopped on this node.
    pub(crate) const STOPPED: u16 = 6;
    /// The operation is not a Raft operation.
    pub(crate) const NOT_RAFT: u16 = 7;
    /// A snapshot arrived incomplete, or failed verification.
    pub(crate) const SNAPSHOT: u16 = 8;
    /// The sender is not a member of the group.
    pub(crate) const MEMBER: u16 = 9;
    /// This node's replica has diverged from others, so it cannot lead.
    pub(crate) const DIFFERS: u16 = 10;
    /// The message is addressed to a former member id of this node. The refusal's text is the
    /// current id, in decimal.
    pub(crate) const ADDRESSEE: u16 = 11;
    /// This node's replica has restarted, and is still checking its log against the others.
    pub(crate) const INQUIRING: u16 = 12;
    /// This node's replica must apply its entries before it accepts more.
    pub(crate) const BACKLOG: u16 = 13;
    /// This node's disk has no space for the entries or the snapshot.
    pub(crate) const SPACE: u16 = 14;
}

/// Builds a refusal with a readable reason, for the other node's log messages.
pub(crate) fn refuse(code: u16, reason: impl Into<String>) -> Refusal {
    Refusal::new(code, Bytes::from(reason.into()))
}

/// Which group a message is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Target {
    pub(crate) group: GroupId,
    pub(crate) kind: GroupKind,
}

/// The group and member that a message is for. A member whose id is its node number is encoded
/// without the id. A message for that member therefore never reaches a node that has rejoined under
/// a new id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Addressee {
    group: GroupId,
    member: AddressedMember,
}

/// The group's kind and, for a rejoined node, its member id. The first two variants have the same
/// encoding as a [`GroupKind`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum AddressedMember {
    Directory,
    Shard(ShardId),
    NewOfDirectory(MemberId),
    NewOfShard(ShardId, MemberId),
}

impl Addressee {
    pub(crate) fn new(target: Target, member: MemberId) -> Self {
        let is_first = member == MemberId::original(member.node());
        let member = match (target.kind, is_first) {
            (GroupKind::Directory, true) => AddressedMember::Directory,
            (GroupKind::Shard(shard), true) => AddressedMember::Shard(shard),
            (GroupKind::Directory, false) => AddressedMember::NewOfDirectory(member),
            (GroupKind::Shard(shard), false) => AddressedMember::NewOfShard(shard, member),
        };
        Self {
            group: target.group,
            member,
        }
    }

    /// Returns the addressed group, without the member.
    pub(crate) fn target(self) -> Target {
        let kind = match self.member {
            AddressedMember::Directory | AddressedMember::NewOfDirectory(_) => GroupKind::Directory,
            AddressedMember::Shard(shard) | AddressedMember::NewOfShard(shard, _) => {
                GroupKind::Shard(shard)
            }
        };
        Target {
            group: self.group,
            kind,
        }
    }

    /// Returns the member id that `node` must have to be the intended recipient.
    pub(crate) fn member_on(self, node: NodeId) -> MemberId {
        match self.member {
            AddressedMember::Directory | AddressedMember::Shard(_) => MemberId::original(node),
            AddressedMember::NewOfDirectory(member) | AddressedMember::NewOfShard(_, member) => {
                member
            }
        }
    }
}

/// A small message together with its addressee.
#[derive(Serialize, Deserialize)]
pub(crate) struct AddressedMessage<T> {
    pub(crate) to: Addressee,
    pub(crate) message: T,
}

/// Encodes a small message for a member of a group.
pub(crate) fn encode_addressed<T: Serialize>(to: Addressee, message: T) -> io::Result<Bytes> {
    encode(&AddressedMessage { to, message })
}

/// Decodes a small message and its addressee.
pub(crate) fn decode_addressed<T: DeserializeOwned>(
    payload: &[u8],
) -> Result<AddressedMessage<T>, Refusal> {
    decode(payload).map_err(|error| refuse(refusal::MALFORMED, error.to_string()))
}

/// The header that precedes the entries in an encoded append.
#[derive(Serialize, Deserialize)]
struct AppendHead {
    vote: Vote,
    prev_log_id: Option<LogId>,
    leader_commit: Option<LogId>,
    entries: u32,
}

/// Encodes a Raft append as its header followed by the encoded log entries. The header and every
/// entry are prefixed with a 4-byte length. Returns the message in pieces, among which are the
/// entries' own buffers.
pub(crate) fn encode_append(request: &AppendEntriesRequest<Types>) -> io::Result<Vec<Bytes>> {
    let head = encode(&AppendHead {
        vote: request.vote,
        prev_log_id: request.prev_log_id,
        leader_commit: request.leader_commit,
        entries: u32::try_from(request.entries.len()).map_err(io::Error::other)?,
    });
    let fields = 1 + request.entries.len();
    let mut lengths = BytesMut::with_capacity(4 * fields);
    let mut pieces = Vec::with_capacity(2 * fields);
    for field in std::iter::once(head).chain(request.entries.iter().map(record)) {
        let field = field?;
        lengths.put_u32_le(u32::try_from(field.len()).map_err(io::Error::other)?);
        pieces.extend([lengths.split().freeze(), field]);
    }
    Ok(pieces)
}

/// Builds a call's payload from a 4-byte length, the encoded addressee of that length, and the
/// pieces of an encoded append.
pub(crate) fn join(to: &[u8], append: &[Bytes]) -> Bytes {
    // An addressee is only a few bytes long, so the conversion cannot fail.
    let length = u32::try_from(to.len()).unwrap_or(0).to_le_bytes();
    let mut pieces = vec![&length[..], to];
    pieces.extend(append.iter().map(|piece| &piece[..]));
    pieces.concat().into()
}

/// Decodes a payload built by [`join`] into its addressee and append.
pub(crate) fn split(mut payload: Bytes) -> io::Result<(Addressee, AppendEntriesRequest<Types>)> {
    let to = decode(&take_field(&mut payload)?)?;
    Ok((to, decode_append(payload)?))
}

fn take_field(payload: &mut Bytes) -> io::Result<Bytes> {
    if payload.len() < 4 {
        return Err(malformed("truncated append"));
    }
    let length = payload.get_u32_le() as usize;
    if payload.len() < length {
        return Err(malformed("truncated append"));
    }
    Ok(payload.split_to(length))
}

/// Decodes an append; the commands share the payload's memory.
pub(crate) fn decode_append(mut payload: Bytes) -> io::Result<AppendEntriesRequest<Types>> {
    let head: AppendHead = decode(&take_field(&mut payload)?)?;
    if u64::from(head.entries) > APPEND_ENTRIES {
        return Err(malformed("too many entries in one append"));
    }

    let mut entries: Vec<Entry> = Vec::with_capacity(head.entries as usize);
    let mut next = head.prev_log_id.map_or(0, |id| id.index.saturating_add(1));
    for _ in 0..head.entries {
        let decoded = entry(&take_field(&mut payload)?)?;
        if decoded.log_id.index != next {
            return Err(malformed("append with a gap between its entries"));
        }
        next = next.saturating_add(1);
        entries.push(decoded);
    }

    if !payload.is_empty() {
        return Err(malformed("append with trailing bytes"));
    }

    Ok(AppendEntriesRequest {
        vote: head.vote,
        prev_log_id: head.prev_log_id,
        entries,
        leader_commit: head.leader_commit,
    })
}

/// A follower's answer to one append of a stream.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum AppendAnswer {
    Matched(Option<LogId>),
    Conflict(LogId),
    HigherVote(Vote),
}

impl From<AppendResult<Types>> for AppendAnswer {
    fn from(result: AppendResult<Types>) -> Self {
        match result {
            Ok(matched) => Self::Matched(matched),
            Err(AppendError::Conflict { log_id, hint: _ }) => Self::Conflict(log_id),
            Err(AppendError::HigherVote(vote)) => Self::HigherVote(vote),
        }
    }
}

impl From<AppendAnswer> for AppendResult<Types> {
    fn from(answer: AppendAnswer) -> Self {
        match answer {
            AppendAnswer::Matched(matched) => Ok(matched),
            AppendAnswer::Conflict(log_id) => Err(AppendError::Conflict { log_id, hint: None }),
            AppendAnswer::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        }
    }
}

/// A request for a vote or a pre-vote. It replaces openraft's own type, because release 1.7.0
/// reads this form during a rolling upgrade.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Candidacy {
    vote: Vote,
    last_log_id: Option<LogId>,
    /// Whether the leader of the term before has asked the candidate to take over.
    is_transfer: bool,
}

impl From<VoteRequest<Types>> for Candidacy {
    fn from(request: VoteRequest<Types>) -> Self {
        Self {
            vote: request.vote,
            last_log_id: request.last_log_id,
            is_transfer: request.leadership_transfer_from.is_some(),
        }
    }
}

impl Candidacy {
    /// Returns the request for a voter whose vote is `own`. A term has at most one leader, so the
    /// terms show whether a transfer comes from the leader that this voter follows.
    pub(crate) fn into_request(self, own: Vote) -> VoteRequest<Types> {
        let is_next_term = self.vote.leader_id.term.checked_sub(1) == Some(own.leader_id.term);
        VoteRequest {
            vote: self.vote,
            last_log_id: self.last_log_id,
            leadership_transfer_from: (self.is_transfer && is_next_term).then_some(own),
        }
    }
}

/// The header of a snapshot stream.
#[derive(Serialize, Deserialize)]
pub(crate) struct SnapshotHead {
    pub(crate) vote: Vote,
    pub(crate) meta: SnapshotMeta,
    /// The length in bytes of the stream's first part: the rows, or else the list of files.
    pub(crate) length: u64,
}

/// The form in which a snapshot is sent. It follows the [`SnapshotHead`], except for `Rows`, which
/// is the default.
///
/// ```text
/// Rows    sender:   a snapshot file with all rows
///         receiver: the answer, once it has loaded them
/// Files   sender:   the list of the store's files
///         receiver: for each file, whether it lacks it
///         sender:   those files, in order; the length of a snapshot file with the other rows; that file
///         receiver: the answer, once it has loaded them
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum SnapshotForm {
    Rows,
    Files,
}

/// Decodes the header of a snapshot stream.
pub(crate) fn snapshot_header(
    header: &[u8],
) -> Result<(Addressee, SnapshotHead, SnapshotForm), Refusal> {
    if let Ok(AddressedMessage { to, message }) = decode_addressed::<SnapshotHead>(header) {
        return Ok((to, message, SnapshotForm::Rows));
    }
    let AddressedMessage { to, message } =
        decode_addressed::<(SnapshotHead, SnapshotForm)>(header)?;
    Ok((to, message.0, message.1))
}

/// A node's answer when asked for its member id in a group and its current time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Presence {
    /// The member id under which the node takes part in the group.
    pub(crate) member: MemberId,
    /// The current time on the node's clock.
    pub(crate) clock: Timestamp,
}

/// A request to transfer leadership. It mirrors openraft's request type, whose fields are private.
#[derive(Serialize, Deserialize)]
pub(crate) struct Transfer {
    pub(crate) from_leader: Vote,
    pub(crate) to: MemberId,
    pub(crate) last_log_id: Option<LogId>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::{Proposal, log_id};
    use openraft::EntryPayload;
    use openraft::raft::VoteResponse;

    fn hex(encoded: io::Result<Bytes>) -> String {
        encoded
            .expect("encodes")
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect()
    }

    fn message(request: &AppendEntriesRequest<Types>) -> io::Result<Bytes> {
        Ok(encode_append(request)?.concat().into())
    }

    fn request() -> AppendEntriesRequest<Types> {
        AppendEntriesRequest {
            vote: Vote::new_committed(3, 1),
            prev_log_id: Some(log_id(2, 6)),
            entries: vec![
                Entry {
                    log_id: log_id(3, 7),
                    payload: EntryPayload::Blank,
                },
                Entry {
                    log_id: log_id(3, 8),
                    payload: EntryPayload::Normal(Proposal::new(
                        Timestamp(5),
                        Bytes::from_static(b"command"),
                    )),
                },
            ],
            leader_commit: Some(log_id(2, 5)),
        }
    }

    #[test]
    fn appends_round_trip() {
        let sent = request();
        let encoded = message(&request()).expect("encodes");
        let decoded = decode_append(encoded).expect("decodes");
        assert_eq!(decoded.vote, sent.vote);
        assert_eq!(decoded.prev_log_id, sent.prev_log_id);
        assert_eq!(decoded.entries, sent.entries);
        assert_eq!(decoded.leader_commit, sent.leader_commit);
    }

    /// Nodes of two releases exchange these bytes during an upgrade, so protocol version 1 must
    /// keep this encoding.
    #[test]
    fn golden_append() {
        let two = "0200000000000000";
        let three = "0300000000000000";
        let expected = [
            "38000000", // the head's length
            three,
            "010100000000000000",
            "01", // vote: term, voted for, committed
            "01",
            two,
            "0600000000000000", // previous
            "01",
            two,
            "0500000000000000", // committed by the leader
            "02000000",         // entries
            "12000000",
            "0100",
            three,
            "0700000000000000",
            "21000000",
            "0101",
            three,
            "0800000000000000",
            "0500000000000000",
            "636f6d6d616e64",
        ];
        assert_eq!(hex(message(&request())), expected.concat());
    }

    #[test]
    fn golden_votes() {
        let vote = Vote::new(3, 1);
        let last = Some(log_id(2, 6));
        let vote_hex = "030000000000000001010000000000000000";
        let last_hex = "0102000000000000000600000000000000";
        for (from, flag) in [(None, "00"), (Some(Vote::new_committed(2, 2)), "01")] {
            let candidacy = Candidacy::from(VoteRequest {
                leadership_transfer_from: from,
                ..VoteRequest::new(vote, last)
            });
            assert_eq!(hex(encode(&candidacy)), [vote_hex, last_hex, flag].concat());
        }
        let granted = VoteResponse::<Types>::new(vote, last, true);
        assert_eq!(hex(encode(&granted)), [vote_hex, "01", last_hex].concat());
    }

    #[test]
    fn a_transfer_overrides_only_the_lease_of_the_term_before() {
        let overrides = |is_transfer, term| {
            let candidacy = Candidacy {
                vote: Vote::new(3, 1),
                last_log_id: None,
                is_transfer,
            };
            let own = Vote::new_committed(term, 2);
            candidacy.into_request(own).leadership_transfer_from == Some(own)
        };
        assert_eq!(
            [1, 2, 3].map(|term| overrides(true, term)),
            [false, true, false]
        );
        assert!(!overrides(false, 2));
    }

    /// A message that is addressed with only a `Target` must reach every member whose id is its
    /// node number.
    #[test]
    fn a_member_that_is_its_nodes_number_is_addressed_by_the_group_alone() {
        let node = NodeId(2);
        let again = MemberId::rejoined(node, 5).expect("a small number");
        let shard = GroupKind::Shard(ShardId::home("FR".parse().expect("a code")));
        for kind in [GroupKind::Directory, shard] {
            let group = GroupId(3);
            let target = Target { group, kind };
            let bytes = |to: &Addressee| encode(to).expect("encodes");
            let first = Addressee::new(target, MemberId::original(node));
            assert_eq!(bytes(&first), encode(&target).expect("encodes"));
            assert_eq!(first.member_on(node), MemberId::original(node));

            let second = Addressee::new(target, again);
            assert_eq!(second.member_on(node), again);
            assert!(decode::<Target>(&bytes(&second)).is_err());

            for to in [first, second] {
                assert_eq!(to.target(), target);
                assert_eq!(decode::<Addressee>(&bytes(&to)).expect("decodes"), to);
            }
        }
    }

    #[test]
    fn malformed_appends_are_errors() {
        let encoded = message(&request()).expect("encodes");
        for length in 0..encoded.len() {
            assert!(decode_append(encoded.slice(..length)).is_err(), "{length}");
        }
        let mut longer = BytesMut::from(&encoded[..]);
        longer.put_u8(0);
        assert!(decode_append(longer.freeze()).is_err());
        let mut gap = request();
        gap.prev_log_id = Some(log_id(2, 5));
        let gap = message(&gap).expect("encodes");
        assert!(decode_append(gap).is_err());
    }
}
