//! The messages of `Procedure::Attend`, the stream from which an approver learns of work. The
//! approver connects to the home group's leader, which then sends it events. The events only
//! announce work. The approver bases its decisions on data that it has verified itself.
//!
//! ```text
//! approver -> leader   Attend (the stream's header)
//! leader   -> approver Event ..
//! approver -> leader   Answer ..
//! ```

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_types::{Name, NodeId, RequestId, Role, ShardId, Slot, codec};
use serde::{Deserialize, Serialize};

use crate::session::CertificateDraft;

/// The stream's header, which identifies the approver and its position in the log.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Attend {
    /// The home shard.
    pub shard: ShardId,
    /// The approver's role.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The number of leaves that the approver has processed and persisted.
    pub log_size: u64,
}

/// The maximum number of leaves in one event. More leaves are sent in several events.
pub const EVENT_LEAVES: usize = 1024;
/// The maximum number of session headers in one event.
pub const EVENT_SESSIONS: usize = 32;

/// A message from the leader to an approver.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Event {
    /// The log grew. The approver processes these leaves, which end exactly at the checkpoint, and
    /// cosigns the checkpoint.
    Checkpoint {
        /// The leader's signed checkpoint, as a note.
        note: String,
        /// The leaves from the approver's position up to the checkpoint's size.
        leaves: Vec<OpenedLeaf>,
    },
    /// A checkpoint has cosignatures from a quorum, and more than half, of each committee. The
    /// leader may have counted them by name and date without verifying them yet.
    Cosigned {
        /// The checkpoint with its cosignatures, as a note.
        note: String,
    },
    /// The headers of edges' sessions that this approver has not acknowledged or refused yet.
    Sessions(Vec<SessionHeader>),
    /// Draft key certificates that still need this approver's keys or signature.
    Drafts(Vec<CertificateDraft>),
    /// Approved requests that this approver has neither released nor refused. The list is only a
    /// hint, which the approver checks against the audit log.
    Approved(Vec<RequestId>),
    /// Requests whose order this member has not assessed yet, or must assess again because of a new
    /// statement. Only a hint.
    Triage(Vec<RequestId>),
}

/// Inspects an event that failed to decode, and returns the kind code of its first leaf that this
/// build cannot read.
pub fn unreadable_leaf(event: &[u8]) -> Option<u8> {
    // Decode the layout of `Event::Checkpoint`, but keep the leaves as bytes.
    let (variant, _, leaves): (u32, String, Vec<Vec<u8>>) = codec::decode(event).ok()?;
    match variant {
        0 => leaves
            .iter()
            .find_map(|leaf| OpenedLeaf::unreadable_kind(leaf)),
        _ => None,
    }
}

/// A message from an approver to the leader. Everything else that an approver sends is a separate
/// call.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The approver cosigns the checkpoint of this size. It has processed and persisted all leaves
    /// below that size.
    Cosignature {
        /// The checkpoint's size.
        size: u64,
        /// The cosignature, as a signature line of a signed note.
        line: String,
    },
    /// The approver refuses to cosign, for example because of a fork or a bad proof. This is an
    /// alarm.
    Refused {
        /// The checkpoint's size.
        size: u64,
        /// The reason for the refusal.
        reason: String,
    },
}

/// The arguments of `Procedure::NameVoters`, by which an approver reports the vaults whose
/// checkpoints its trust file accepts. The group uses this only to choose a leader. It does not
/// replace the approver's own checks.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NameVoters {
    /// The home shard.
    pub shard: ShardId,
    /// The approver's role.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The name of each accepted vault, with the public key that verifies its checkpoints.
    pub voters: Vec<(Name, IdentityKey)>,
}

/// A voter that may not lead, because too few approvers accept its checkpoints.
/// `Procedure::ReadFollowers`, which takes no arguments, lists these for the groups that a node
/// leads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unfollowed {
    /// The home shard.
    pub shard: ShardId,
    /// The voter.
    pub node: NodeId,
    /// The voter's id, as it appears in the name of its certificate.
    pub name: Name,
    /// The approvers whose trust files do not list the voter with its key.
    pub by: Vec<Name>,
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Canonical;
    use bailiwick_envelope::leaf::LeafContent;
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn a_leaf_of_a_newer_build_is_named_by_its_kind() {
        let leaf = OpenedLeaf::new(Timestamp(1), LeafContent::Padding, &[1; 32], 0);
        let known = leaf.to_bytes();
        let note = "a note".to_owned();
        let leaves = vec![leaf];
        let event = Event::Checkpoint { note, leaves };
        let event = codec::encode(&event).expect("encodes");

        let with = |leaves: &[&[u8]]| {
            let leaves: Vec<Vec<u8>> = leaves.iter().map(|leaf| leaf.to_vec()).collect();
            codec::encode(&(0_u32, "a note", leaves)).expect("encodes")
        };
        assert_eq!(with(&[&known]), event);
        assert_eq!(unreadable_leaf(&event), None);

        // The leaf's kind code follows the time (12 bytes) and two lengths.
        let mut newer = known.clone();
        assert_eq!(std::mem::replace(&mut newer[20], 200), 72);

        let event = with(&[&known, &newer]);
        assert!(codec::decode::<Event>(&event).is_err());
        assert_eq!(unreadable_leaf(&event), Some(200));
    }
}
