//! Turns a peer's call into a command that is proposed to a group, and the command's outcome into
//! the reply. An applied command adds leaves to the jurisdiction's audit log, and each leaf takes
//! this path:
//!
//! ```text
//! Vault::propose                     the call becomes a command; the same call again is the same command
//!   cluster::versions                proposes it to the group, if every node of the cluster can apply it
//!   bailiwick-consensus              a quorum of voters has it on disk
//!   bailiwick-shard                  every replica applies it and appends its leaves
//!   cosigning::driver                a second voter confirms the new leaves, and the leader signs a checkpoint of them
//!   cosigning::approver_stream       approvers receive leaves and checkpoint, check them, and send cosignatures
//!   cosigning::rounds                a quorum of each role has signed: the checkpoint is cosigned
//!   cosigning::witnesses             outside witnesses add their signatures
//!   publication::publisher           at the end of a period the latest cosigned checkpoint is published,
//!   publication::routes              and the public reads the leaf
//! ```
//!
//! Each command has a key, which is a hash of the caller and its message, so that a retry takes
//! effect only once. A message that may be repeated on purpose carries its own key, which is
//! included in the hash.

use bailiwick_api::Refusal;
use bailiwick_client::{VaultRefusal, calls};
use bailiwick_consensus::{Leader, ProposeError};
use bailiwick_envelope::{Encoder, HashTag, hash};
use bailiwick_shard::directory::DirectoryRejection;
use bailiwick_shard::rejection::RequestRejection;
use bailiwick_shard::{Command, CommandBody, Entry, Outcome, Rejection};
use bailiwick_transport::Procedure;
use bailiwick_types::{CommandKey, GroupId, Identity, Name, RejectionCode, ShardId};
use bytes::Bytes;

use super::Vault;

/// The number of leading bytes of a block's message from which its command's idempotency key is
/// derived. They identify the session and the block.
const BLOCK_KEY_BYTES: usize = 128;

/// A call's sender, operation and message. The idempotency key of the resulting command is derived
/// from them.
pub(super) struct CallContext<'a> {
    /// The authenticated peer.
    pub(super) peer: &'a Identity,
    /// The operation that the peer called.
    pub(super) procedure: Procedure,
    /// The peer's encoded message.
    pub(super) payload: &'a Bytes,
}

impl CallContext<'_> {
    pub(super) fn key(&self) -> CommandKey {
        let payload = match self.procedure {
            // Hash only the start of a block. The shard recognises a repeated block by its session
            // and manifest, so hashing every record again would be wasted.
            Procedure::AppendBlocks => &self.payload[..self.payload.len().min(BLOCK_KEY_BYTES)],
            _ => self.payload,
        };

        command_key(|e| {
            e.text(&self.peer.to_string())
                .u16(self.procedure.code())
                .bytes(payload);
        })
    }
}

/// Derives a command's idempotency key from the fields that `question` encodes, so that equal calls
/// become the same command.
pub(super) fn command_key(question: impl FnOnce(&mut Encoder)) -> CommandKey {
    let digest = hash(HashTag::CommandKey, question);
    let mut key = [0; 16];
    key.copy_from_slice(&digest.0[..16]);
    CommandKey(key)
}

impl Vault {
    pub(super) async fn propose(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Outcome, Refusal> {
        self.propose_keyed(call.key(), &call.peer.id, shard, body)
            .await
    }

    /// Proposes a command in the name of `by`, with a random idempotency key. A retry is then not
    /// recognised, so use it only for commands that are safe to apply twice.
    pub(super) async fn propose_as(
        &self,
        by: &Name,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Outcome, Refusal> {
        let key = CommandKey(bailiwick_random::bytes());
        self.propose_keyed(key, by, shard, body).await
    }

    /// Proposes a command that is safe to apply twice, and whose outcome may differ when the same
    /// message is sent again later. A signed message is the exception: its signature can be used
    /// only once, so a retry gets the first outcome.
    pub(super) async fn propose_repeatable(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        body: CommandBody,
        proof: Option<bailiwick_shard::Proof>,
    ) -> Result<Outcome, Refusal> {
        if proof.is_some() {
            self.propose(call, shard, body.with_proof(proof)).await
        } else {
            self.propose_as(&call.peer.id, shard, body).await
        }
    }

    /// Proposes a command in this vault's own name, with a random idempotency key. A retry is then
    /// not recognised, so use it only for commands that are safe to apply twice.
    pub(super) async fn propose_own(
        &self,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Outcome, Refusal> {
        self.propose_as(self.name(), shard, body).await
    }

    /// Proposes a command in the name of `by`. It takes effect only once, however often it is
    /// proposed with this key.
    pub(super) async fn propose_keyed(
        &self,
        key: CommandKey,
        by: &Name,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Outcome, Refusal> {
        let group = self.group(shard)?;
        self.check_serving(&body, shard)?;
        let command = Command {
            key,
            salt: bailiwick_random::bytes(),
            by: by.clone(),
            body,
        };
        let command = self.versions.admit(&command)?;
        let outcome = self.submit(group, command).await?;
        match Outcome::from_bytes(&outcome).map_err(|_| Refusal::Store)? {
            Outcome::Rejected(rejection) => Err(shard_rejection(&rejection)),
            outcome => Ok(outcome),
        }
    }

    /// Refuses to add anything new to a retired jurisdiction.
    fn check_serving(&self, body: &CommandBody, shard: ShardId) -> Result<(), Refusal> {
        let brings = body.is_block()
            || matches!(
                body,
                CommandBody::OpenSession { .. }
                    | CommandBody::CallForKeys(_)
                    | CommandBody::CallWithReserves(..)
                    | CommandBody::Enter(Entry::Order(_) | Entry::Correction(_))
                    | CommandBody::EnterWithFiles(_)
                    | CommandBody::EnterSearch(_)
            );
        let is_retired = self.retired.load().contains(&shard.jurisdiction);
        refuse_unless(!brings || !is_retired, RejectionCode::Retired, || {
            format!("{} is retired and accepts nothing new", shard.jurisdiction)
        })
    }
}

/// Returns a rejection with this code and message unless `holds` is true.
pub(super) fn refuse_unless(
    holds: bool,
    code: RejectionCode,
    message: impl FnOnce() -> String,
) -> Result<(), Refusal> {
    if holds {
        Ok(())
    } else {
        Err(Refusal::Rejected {
            code,
            message: message(),
        })
    }
}

/// Returns the refusal that redirects a caller to the group's leader.
pub(super) fn not_leader(leader: Option<Leader>) -> Refusal {
    let leader = leader.map(|leader| (leader.id, leader.address));
    Refusal::NotLeader { leader }
}

pub(super) fn shard_rejection(rejection: &Rejection) -> Refusal {
    // This is temporary, because the leader is about to propose the shard's first command.
    if *rejection == Rejection::NotInitialised {
        return Refusal::Unavailable;
    }
    if let Rejection::Request(RequestRejection::OverCap { found, cap }) = *rejection {
        return VaultRefusal::OverCap { found, cap }.into();
    }
    Refusal::Rejected {
        code: rejection.code(),
        message: rejection.to_string(),
    }
}

/// Converts a rejection by the directory into a `Refusal` with a stable code.
pub(super) fn directory_rejection(rejection: &DirectoryRejection) -> Refusal {
    Refusal::Rejected {
        code: rejection.code(),
        message: rejection.to_string(),
    }
}

pub(super) fn unexpected_outcome(outcome: &Outcome) -> Refusal {
    tracing::error!(?outcome, "unexpected outcome from the state machine");
    Refusal::Store
}

pub(super) fn propose_refusal(error: ProposeError) -> Refusal {
    match error {
        ProposeError::NotLeader { leader } => not_leader(leader),
        ProposeError::Retry | ProposeError::Differs(_) | ProposeError::ShuttingDown => {
            Refusal::Unavailable
        }
        // This vault has not joined the cluster yet.
        ProposeError::NoSuchGroup(GroupId::DIRECTORY) => Refusal::Unavailable,
        ProposeError::Unknown => Refusal::Unknown,
        ProposeError::NoSuchGroup(group) => calls::missing_group(group),
        ProposeError::Overloaded => Refusal::Overloaded,
        ProposeError::TooLarge { length } => {
            Refusal::Malformed(format!("the command is too long ({length} bytes)"))
        }
    }
}
