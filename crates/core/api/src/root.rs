//! Messages about a jurisdiction's root, which lists the keys that may sign commands.
//!
//! A signed command uses the same operation as an unsigned one. Its payload is the usual message,
//! followed by an [`Authorisation`](bailiwick_envelope::authorisation::Authorisation).

use bailiwick_envelope::signers::{Root, SignerRoster};
use bailiwick_types::{CommandKey, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::PublishSigners`. An approver sends the home group its own list of
/// the keys that may sign commands. The home group's leader passes all approvers' lists on to the
/// other partitions.
pub type PublishSigners = (ShardId, Vec<SignerRoster>);

/// The arguments of `Procedure::ConsentToDeletion`. The call succeeds only once the group may be
/// deleted. Until then, its refusal says what is missing.
pub type ConsentToDeletion = (CommandKey, ShardId);

/// The reply to `Procedure::ReadRoot`, which takes a [`ShardId`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RootStatus {
    /// The origin of the group's log, to which a signature is bound.
    pub origin: String,
    /// The log time that a command would get now.
    pub log_time: Timestamp,
    /// The root, once a quorum of each committee has sent its list of the keys that may sign
    /// commands. Only operators and auditors receive it.
    pub root: Option<Root>,
    /// The reason that the group may not be deleted, or `None` if it may.
    pub kept_because: Option<String>,
}
