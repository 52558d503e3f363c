//! Offline tools for backups: verifying snapshot files without a cluster, restoring them onto new
//! vaults, and recovering a group that has lost its quorum.
//!
//! ```text
//! header           the description at the start of a snapshot file
//! verify           checks a file against its header, row by row
//! difference       lists the rows that only one of two files has
//! checkpoint       checks a log against the last known cosigned checkpoint
//! restore          loads files into the empty folder of a stopped vault
//! recover          makes a stopped survivor a group's only voter
//! abandoned_nodes  lists the lost vaults that a survivor never talks to again
//! new_origin       continues a log that lost cosigned leaves under a new origin
//! ```
//! Nothing here uses the network, and asking for confirmation is left to the command line. No log
//! may fall below its last known cosigned size. Approvers would also refuse such a log, because
//! they have folded more.

pub mod abandoned_nodes;
pub mod checkpoint;
pub mod difference;
pub mod header;
pub mod new_origin;
pub mod recover;
pub mod restore;
pub mod verify;

pub use checkpoint::{CheckpointsError, KnownCheckpoints, LogFault};
pub use header::SnapshotHeader;
pub use recover::{RecoverError, Recovery, RecoveryOptions, Verdict, plan_recovery};
pub use restore::{RestoreError, RestoreOptions, RestorePlan, plan_restore};
pub use verify::{VerifiedSnapshot, VerifyError, verify};

/// The extension of snapshot files.
pub const EXTENSION: &str = "bwsave";
