//! The calls whose replies are types that the client library does not offer. Most calls are in
//! [`bailiwick_client::calls`].

use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls::Call;
use bailiwick_health::Observation;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_topology::ClusterView;
use bailiwick_transport::Procedure;
use bailiwick_types::{Name, PeerRole, RequestId, ShardId};

/// The call of [`Procedure::ReadDirectory`].
pub const READ_DIRECTORY: Call<(), ClusterView> = Call::new(Procedure::ReadDirectory);
/// The call of [`Procedure::ReadHealth`].
pub const READ_HEALTH: Call<ShardId, Observation> = Call::new(Procedure::ReadHealth);
/// The call of [`Procedure::ListApprovers`].
pub const LIST_APPROVERS: Call<(), Vec<(PeerRole, Name)>> = Call::new(Procedure::ListApprovers);
/// The call of [`Procedure::NoteRequest`].
pub const NOTE_REQUEST: Call<(ShardId, RequestId, IntakeNote), Accepted> =
    Call::new(Procedure::NoteRequest);
/// The call of [`Procedure::ReadCounted`].
pub const READ_COUNTED: Call<(ShardId, RequestId), bool> = Call::new(Procedure::ReadCounted);
