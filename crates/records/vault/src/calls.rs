//! The calls whose messages are types of the vault's own crates. A call whose message is private to
//! this crate stands beside that type. All other calls are in [`bailiwick_client::calls`] and
//! [`bailiwick_service::calls`].

use std::collections::BTreeSet;

use bailiwick_api::cluster::Accepted;
use bailiwick_client::calls::{Call, SignedCall};
use bailiwick_consensus::{GroupReport, ReplicaComparison};
use bailiwick_envelope::residency::Residency;
use bailiwick_envelope::retraction::{RecordFilter, Retraction, RetractionState};
use bailiwick_envelope::retraction_review::{Protection, RetractionSize};
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_shard::query::ProtectedLines;
use bailiwick_shard::{CopiedLayout, ResidencyRow, ResidencyStatus};
use bailiwick_transport::Procedure;
use bailiwick_types::{CommandKey, Jurisdiction, ShardId, SubjectPseudonym};

/// The call of [`Procedure::ChangeDirectory`].
pub const CHANGE_DIRECTORY: Call<(CommandKey, DirectoryCommandBody), Accepted> =
    Call::new(Procedure::ChangeDirectory);
/// The call of [`Procedure::ReportGroups`].
pub const REPORT_GROUPS: Call<(), Vec<GroupReport>> = Call::new(Procedure::ReportGroups);
/// The call of [`Procedure::ReadReplicas`].
pub const READ_REPLICAS: Call<(), Vec<ReplicaComparison>> = Call::new(Procedure::ReadReplicas);
/// The call of [`Procedure::CopyLayout`].
pub(crate) const COPY_LAYOUT: Call<(ShardId, CopiedLayout), Accepted> =
    Call::new(Procedure::CopyLayout);
/// The call of [`Procedure::MeasureRetraction`].
pub(crate) const MEASURE_RETRACTION: Call<
    (ShardId, Retraction, BTreeSet<SubjectPseudonym>),
    RetractionSize,
> = Call::new(Procedure::MeasureRetraction);
/// The call of [`Procedure::FindProtection`].
pub(crate) const FIND_PROTECTION: Call<(ShardId, RecordFilter, ProtectedLines), Protection> =
    Call::new(Procedure::FindProtection);
/// The call of [`Procedure::CopyRetraction`].
pub(crate) const COPY_RETRACTION: Call<(ShardId, RetractionState), Accepted> =
    Call::new(Procedure::CopyRetraction);
/// The call of [`Procedure::ChangeResidency`].
pub const CHANGE_RESIDENCY: SignedCall<(ShardId, Residency), ResidencyRow> =
    SignedCall::new(Procedure::ChangeResidency);
/// The call of [`Procedure::ReadResidency`].
pub const READ_RESIDENCY: Call<ShardId, ResidencyStatus> = Call::new(Procedure::ReadResidency);
/// The call of [`Procedure::FollowResidency`].
pub const FOLLOW_RESIDENCY: Call<Jurisdiction, Accepted> = Call::new(Procedure::FollowResidency);
