//! The checks of docs/explanation/cryptography.md section 8, one in each file. Each check returns a
//! value with private fields, so holding that value proves that the check passed. The value records
//! its checkpoint and request, so results for different requests cannot be combined.

mod checkpoint;
mod closing;
mod confirmed;
mod doubtful;
mod freeze;
mod in_office;
mod indexed;
mod labels;
mod later_reviewers;
mod logged;
mod omitted;
mod own_reviewer;
mod partitions;
pub(crate) mod policy;
mod quorum;
mod request;
mod retractions;
mod selection;

pub use checkpoint::{
    CheckpointReference, CheckpointRefusal, CommitteesCheckpoint, CosignedCheckpoint,
    FoldedCheckpoint,
};
pub use closing::{ClosingAnswer, ClosingRefusal, ConfirmedClosing};
pub use confirmed::{ConfirmationRefusal, ConfirmedSelection, VoterAnswer};
pub use doubtful::DoubtfulRecords;
pub use freeze::{FrozenRefusal, NotFrozen};
pub use in_office::approvers_in_office;
pub use indexed::{IndexRefusal, IndexVerifier, IndexedSelection};
pub use labels::{LabelRefusal, LabelVerifier, VerifiedLabels};
pub use later_reviewers::{LaterReviewers, day_old_certificate};
pub use logged::{ReleaseLogged, ReleaseLoggedRefusal};
pub use omitted::{ListComparison, ListedRecords, OmittedRecord};
pub use own_reviewer::{OwnReviewerApproved, OwnReviewerRefusal};
pub use partitions::{PartitionRefusal, TouchedPartitions};
pub use policy::{PolicyPassed, PolicyRefusal};
pub use quorum::{CountedDecision, QuorumCertificate, QuorumRefusal};
pub use request::{LoggedRequest, RequestRefusal};
pub use retractions::SignedRetractions;
pub use selection::{SelectionRefusal, VerifiedSelection};

pub(crate) use labels::{SessionEvidence, VerifiedRecord};
pub(crate) use request::check_alive;
