//! Binds openraft's generic types, and defines how Raft log entries are encoded.
//!
//! An encoded entry is called a *record* here. The same bytes go into the write-ahead log and over
//! the network: version (1 byte), kind (1), term (8) and index (8). For a proposal, the timestamp
//! (8) and the command follow, and for a membership its bincode. Integers are little-endian, as in
//! the codec of `bailiwick-types`. A decoded proposal keeps its record, so the log, the followers
//! and the state machine all use slices of one buffer.

use std::fmt;
use std::io;

use bailiwick_types::{Timestamp, codec};
use bytes::Bytes;
use openraft::errors::Fatal;
use openraft::{EntryPayload, Membership};
use serde::{Deserialize, Serialize};

use crate::storage::group_machine::GroupMachine;

/// A command, together with the timestamp that the leader gave it.
#[derive(Clone, Eq, Serialize, Deserialize)]
pub(crate) struct Proposal {
    /// The leader's timestamp, which advances the group's log time.
    pub(crate) stamp: Timestamp,
    /// The encoded command.
    pub(crate) command: Bytes,
    /// The record from which the proposal was decoded. It is empty for a new proposal.
    #[serde(skip)]
    record: Bytes,
}

impl Proposal {
    pub(crate) fn new(stamp: Timestamp, command: Bytes) -> Self {
        Self {
            stamp,
            command,
            record: Bytes::new(),
        }
    }
}

impl PartialEq for Proposal {
    fn eq(&self, other: &Self) -> bool {
        self.stamp == other.stamp && self.command == other.command
    }
}

impl fmt::Display for Proposal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} bytes at {}", self.command.len(), self.stamp)
    }
}

// Commands contain people's sealed records, so only their size may appear in log messages.
impl fmt::Debug for Proposal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

/// A command's encoded outcome. It is empty for log entries that are not commands.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Outcome(pub(crate) Bytes);

impl AsRef<[u8]> for Outcome {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} bytes", self.0.len())
    }
}

impl fmt::Debug for Outcome {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

openraft::declare_raft_types!(
    /// The openraft type configuration of all groups. A log id is just a term and an index, because
    /// each term has at most one leader.
    pub(crate) Types:
        D = Proposal,
        R = Outcome,
        NodeId = u64,
        Node = openraft::EmptyNode,
        LeaderId = openraft::impls::leader_id_std::LeaderId<Self::Term, Self::NodeId>,
);

pub(crate) type Raft = openraft::Raft<Types, GroupMachine>;
pub(crate) type LogId = openraft::alias::LogIdOf<Types>;
pub(crate) type Vote = openraft::alias::VoteOf<Types>;
pub(crate) type Entry = openraft::alias::EntryOf<Types>;
pub(crate) type StoredMembership = openraft::alias::StoredMembershipOf<Types>;
pub(crate) type SnapshotMeta = openraft::alias::SnapshotMetaOf<Types>;
pub(crate) type CommittedLeader = openraft::alias::CommittedLeaderIdOf<Types>;

/// The version of the encoding of Raft log entries.
const RECORD_VERSION: u8 = 1;
/// The number of bytes before the payload of an encoded Raft log entry: version, kind, term and
/// index.
const RECORD_HEAD: usize = 18;

const BLANK: u8 = 0;
const PROPOSAL: u8 = 1;
const MEMBERSHIP: u8 = 2;

/// Builds the error for bytes that are not a valid record, vote or log id. The cause is a foreign
/// or newer format, or a bug.
pub(crate) fn malformed(what: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what)
}

/// Encodes a small value with the project's codec.
pub(crate) fn encode<T: Serialize>(value: &T) -> io::Result<Bytes> {
    codec::encode(value)
        .map(Bytes::from)
        .map_err(io::Error::other)
}

/// Decodes a value that `encode` produced.
pub(crate) fn decode<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    codec::decode(bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Returns the approximate length of an encoded Raft log entry in bytes, for limiting message
/// sizes.
pub(crate) fn record_length(entry: &Entry) -> usize {
    RECORD_HEAD
        + match &entry.payload {
            EntryPayload::Blank => 0,
            EntryPayload::Normal(proposal) => 8 + proposal.command.len(),
            EntryPayload::Membership(_) => 1024,
        }
}

/// Encodes a Raft log entry and passes the bytes to `take` in several slices, without copying the
/// command.
pub(crate) fn record_pieces(entry: &Entry, mut take: impl FnMut(&[u8])) -> io::Result<()> {
    let kind = match &entry.payload {
        EntryPayload::Blank => BLANK,
        EntryPayload::Normal(_) => PROPOSAL,
        EntryPayload::Membership(_) => MEMBERSHIP,
    };
    take(&[RECORD_VERSION, kind]);
    take(&entry.log_id.leader_id.term.to_le_bytes());
    take(&entry.log_id.index.to_le_bytes());

    match &entry.payload {
        EntryPayload::Blank => {}
        EntryPayload::Normal(proposal) => {
            take(&proposal.stamp.micros().to_le_bytes());
            take(&proposal.command);
        }
        EntryPayload::Membership(membership) => take(&encode(membership)?),
    }

    Ok(())
}

/// Encodes a Raft log entry for the write-ahead log and the network. A proposal that is unchanged
/// since it was decoded is not copied.
pub(crate) fn record(entry: &Entry) -> io::Result<Bytes> {
    if let EntryPayload::Normal(proposal) = &entry.payload
        && let Ok(decoded) = self::entry(&proposal.record)
        && let EntryPayload::Normal(original) = decoded.payload
        && (decoded.log_id, original.stamp) == (entry.log_id, proposal.stamp)
        && std::ptr::eq::<[u8]>(&*original.command, &*proposal.command)
    {
        return Ok(original.record);
    }
    let mut bytes = Vec::with_capacity(record_length(entry));
    record_pieces(entry, |piece| bytes.extend_from_slice(piece))?;
    Ok(bytes.into())
}

/// Decodes a Raft log entry. The command shares the input's memory instead of being copied.
pub(crate) fn entry(record: &Bytes) -> io::Result<Entry> {
    let (head, rest) = record
        .split_first_chunk::<RECORD_HEAD>()
        .ok_or_else(|| malformed("truncated log record"))?;
    let [version, kind, numbers @ ..] = head;
    if *version != RECORD_VERSION {
        return Err(malformed("unknown log record version"));
    }

    let (term, index) = numbers.split_at(8);
    let number = |bytes: &[u8]| {
        bytes
            .iter()
            .rev()
            .fold(0, |sum, byte| (sum << 8) | u64::from(*byte))
    };

    let payload = match (*kind, rest.len()) {
        (BLANK, 0) => EntryPayload::Blank,
        (PROPOSAL, 8..) => EntryPayload::Normal(Proposal {
            stamp: Timestamp(number(&rest[..8])),
            command: record.slice(RECORD_HEAD + 8..),
            record: record.clone(),
        }),
        (MEMBERSHIP, _) => {
            EntryPayload::Membership(decode::<Membership<u64, openraft::EmptyNode>>(rest)?)
        }
        _ => return Err(malformed("unknown log record type, or wrong length")),
    };

    Ok(Entry {
        log_id: log_id(number(term), number(index)),
        payload,
    })
}

/// Extracts the command from an encoded Raft log entry. Returns `None` for an entry without a
/// command.
///
/// # Errors
/// Fails if the bytes are not a valid entry.
pub fn command_of_record(record: &[u8]) -> io::Result<Option<Bytes>> {
    Ok(match entry(&Bytes::copy_from_slice(record))?.payload {
        EntryPayload::Normal(proposal) => Some(proposal.command),
        EntryPayload::Blank | EntryPayload::Membership(_) => None,
    })
}

/// Returns a replica's vote. Unlike the one in the metrics, it need not be on disk yet.
pub(crate) async fn current_vote(raft: &Raft) -> Result<Vote, Fatal<Types>> {
    raft.with_raft_state(|state| *state.vote_ref()).await
}

/// Returns the index of a log id, or 0 for `None`.
pub(crate) fn index_or_zero(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index)
}

/// Builds a log id from a term and an index.
pub(crate) fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(CommittedLeader::from(term), index)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    fn entries() -> [Entry; 3] {
        let voters = BTreeSet::from([1, 2]);
        let nodes = BTreeMap::from([(1, openraft::EmptyNode {}), (2, openraft::EmptyNode {})]);
        let membership = Membership::new(vec![voters], nodes).expect("every voter is a node");
        let proposal = Proposal::new(Timestamp(0x0102), Bytes::from_static(b"ab"));
        let payloads = [
            EntryPayload::Blank,
            EntryPayload::Normal(proposal),
            EntryPayload::Membership(membership),
        ];
        payloads.map(|payload| Entry {
            log_id: log_id(3, 7),
            payload,
        })
    }

    fn hex(bytes: &[u8]) -> String {
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// These bytes are stored on disk, so version 1 of the encoding must never change.
    #[test]
    fn golden_records() {
        let head = "03000000000000000700000000000000";
        let ids = "01000000000000000200000000000000";
        let expected = [
            format!("0100{head}"),
            format!("0101{head}02010000000000006162"),
            format!("0102{head}01000000000000000200000000000000{ids}0200000000000000{ids}"),
        ];

        for (original, expected) in entries().into_iter().zip(expected) {
            let bytes = record(&original).expect("encodes");
            assert_eq!(hex(&bytes), expected);
            assert_eq!(entry(&bytes).expect("decodes"), original);
        }

        let vote = encode(&Vote::new_committed(3, 1)).expect("encodes");
        assert_eq!(hex(&vote), "030000000000000001010000000000000001");
        let marker = encode(&log_id(3, 7)).expect("encodes");
        assert_eq!(hex(&marker), head);
    }

    #[test]
    fn a_decoded_entry_reuses_its_record_unless_it_was_changed() {
        let [_, proposal, _] = entries();
        let bytes = record(&proposal).expect("encodes");
        let decoded = entry(&bytes).expect("decodes");
        assert_eq!(record(&decoded).expect("encodes").as_ptr(), bytes.as_ptr());

        let changes: [fn(&mut LogId, &mut Proposal); 4] = [
            |id, _| id.index += 1,
            |_, proposal| proposal.stamp = Timestamp(9),
            |_, proposal| proposal.command = Bytes::from_static(b"cd"),
            |_, proposal| proposal.command.truncate(1),
        ];
        for change in changes {
            let mut changed = decoded.clone();
            let EntryPayload::Normal(proposal) = &mut changed.payload else {
                panic!("a proposal");
            };
            change(&mut changed.log_id, proposal);
            let bytes = record(&changed).expect("encodes");
            assert_eq!(entry(&bytes).expect("decodes"), changed);
        }
    }

    #[test]
    fn malformed_records_are_errors() {
        for original in entries() {
            let bytes = record(&original).expect("encodes");
            let least = if matches!(original.payload, EntryPayload::Normal(_)) {
                RECORD_HEAD + 8
            } else {
                bytes.len()
            };
            for length in 0..least {
                assert!(entry(&bytes.slice(..length)).is_err(), "{length}");
            }

            for (at, value) in [(0, 2), (1, 3)] {
                let mut other = bytes.to_vec();
                other[at] = value;
                assert!(entry(&Bytes::from(other)).is_err(), "byte {at}");
            }
        }
    }
}
