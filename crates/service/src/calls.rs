//! The calls whose replies are types that the client library does not offer. Most calls are in
//! [`bailiwick_client::calls`].

use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::ReadEvidence;
use bailiwick_client::calls::{Call, READ_EVIDENCE};
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_topology::ClusterView;
use bailiwick_transport::Procedure;
use bailiwick_types::{RequestId, ShardId};

use crate::packed_evidence::PackedEvidence;

/// The call of [`Procedure::ReadDirectory`].
pub const READ_DIRECTORY: Call<(), ClusterView> = Call::new(Procedure::ReadDirectory);
/// The call [`READ_EVIDENCE`], with its reply in the faster form.
pub const READ_PACKED_EVIDENCE: Call<ReadEvidence, PackedEvidence> =
    Call::new(READ_EVIDENCE.procedure());
/// The call of [`Procedure::NoteRequest`].
pub const NOTE_REQUEST: Call<(ShardId, RequestId, IntakeNote), Accepted> =
    Call::new(Procedure::NoteRequest);
