//! The state machines that vaults replicate with Raft: a jurisdiction's shard, which has its
//! records, requests and audit log, and the cluster's [`directory`]. They follow
//! docs/explanation/cryptography.md sections 4 to 8.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Applying a command is deterministic. It reads only the group's own store, the leader's timestamp
//! and the command. Replicas therefore agree byte for byte, and a snapshot plus the commands after
//! it equals a full replay. A command's key makes it idempotent.
//!
//! An invalid command gives an [`Outcome::Rejected`] and changes nothing. An `Err` means that the
//! disk failed, or that the Raft log has a command from a newer build (see [`version`]).
//!
//! This crate does not decrypt records, which no vault can. It does not evaluate policies, and
//! knows a policy's file only by its digest. Nor does it read trust files. It knows their signers
//! from the rosters that approvers sign, and approvers check the rest before they release shares.
//!
//! # Layers
//! A module imports only from its own layer and from those below it, and never in a cycle.
//! `tests/stories/architecture/layers.rs` checks the imports against this table. The rows of
//! requests, holds and partitions are in a lower layer than their commands, because the layers
//! between them read them.
//!
//! ```text
//! entrances   apply audit history job ownership query
//! upkeep      continuation ended_cases losses partitions retractions
//! orders      holds requests
//! deletion    period_end retention
//! records     records report
//! rules       administration adoption
//! rows        cases keys partitioning
//! machine     clock_jump daily_budget machine padding
//! commands    command compat directory version
//! storage     log state
//! values      command_version outcome payloads rejection signatures view
//! ```

mod administration;
mod adoption;
mod apply;
pub mod audit;
mod cases;
mod clock_jump;
pub mod command;
mod command_version;
mod compat;
mod continuation;
mod daily_budget;
pub mod directory;
mod ended_cases;
pub mod history;
mod holds;
mod job;
mod keys;
mod log;
mod losses;
mod machine;
pub mod outcome;
pub mod ownership;
mod padding;
mod partitioning;
mod partitions;
mod payloads;
mod period_end;
pub mod query;
mod records;
pub mod rejection;
mod report;
mod requests;
mod retention;
mod retractions;
mod signatures;
mod state;
pub mod version;
pub mod view;

pub use administration::authorities::AuthorityRow;
pub use administration::changes::{CONFIRM_WITHIN, COOL_DOWN, ChangeRow, Confirmation};
pub use administration::residency::{ResidencyRow, ResidencyStatus, WaitingResidency};
pub use apply::apply;
pub use cases::hold_rows::{HoldRow, LoggedHoldDecision};
pub use command::{
    CertificatePlan, Command, CommandBody, Entry, FrozenParts, ListedBlock, MemberRefusal,
    OrderWithFiles, PartClaim, SubmittedOrder,
};
#[doc(hidden)]
pub use job::kinds::{JOB_KINDS, job_kind};
pub use keys::rosters;
pub use log::tiles;
pub use losses::record as record_loss;
pub use outcome::{BlockStored, Outcome};
pub use padding::{PADDING_STEP, PaddedLog};
pub use payloads::{CopiedLayout, ResidencyStep, RetractionStep};
pub use period_end::OverdueKeys;
pub use records::duplicates::CONTENT_BYTES;
pub use records::lookups::LOOKUPS_A_DAY;
pub use records::removal_budget::{ENDINGS_A_DAY, ERASURES_A_DAY};
pub use rejection::Rejection;
pub use requests::{office_queue, queue};
pub use retention::RetentionView;
pub use signatures::{HomeProof, Proof, SignedHold};
pub use state::tables::{LARGE_LOOKED_UP, LARGE_QUEUES, LARGE_SCANNED};
pub use version::{CommandVersion, Feature};
