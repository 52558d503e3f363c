//! The calls whose messages are types of the vault's own crates. All other calls are in
//! [`bailiwick_client::calls`] and [`bailiwick_service::calls`].

use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls::Call;
use bailiwick_consensus::{GroupReport, ReplicaComparison};
use bailiwick_shard::CopiedLayout;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_transport::Procedure;
use bailiwick_types::{CommandKey, ShardId};

use crate::access::root::SignerUpdate;
use crate::confirmation::{RepeatReading, VoterResult};
use crate::placement::reconciler::StepGroup;

/// The call of [`Procedure::ChangeDirectory`].
pub const CHANGE_DIRECTORY: Call<(CommandKey, DirectoryCommandBody), Accepted> =
    Call::new(Procedure::ChangeDirectory);
/// The call of [`Procedure::ReportGroups`].
pub const REPORT_GROUPS: Call<(), Vec<GroupReport>> = Call::new(Procedure::ReportGroups);
/// The call of [`Procedure::ReadReplicas`].
pub const READ_REPLICAS: Call<(), Vec<ReplicaComparison>> = Call::new(Procedure::ReadReplicas);
/// The call of [`Procedure::RaftCheckpoint`].
pub(crate) const REPEAT_READING: Call<RepeatReading, VoterResult> =
    Call::new(Procedure::RaftCheckpoint);
/// The call of [`Procedure::StepGroup`].
pub(crate) const STEP_GROUP: Call<StepGroup, Accepted> = Call::new(Procedure::StepGroup);
/// The call of [`Procedure::PublishSigners`] by a vault, which sends another message than an
/// approver.
pub(crate) const COPY_SIGNERS: Call<(ShardId, SignerUpdate), Accepted> =
    Call::new(Procedure::PublishSigners);
/// The call of [`Procedure::CopyLayout`].
pub(crate) const COPY_LAYOUT: Call<(ShardId, CopiedLayout), Accepted> =
    Call::new(Procedure::CopyLayout);
