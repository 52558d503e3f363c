//! The directory, which is the cluster's own replicated state machine. It records the nodes, the
//! groups, and the jurisdictions with their placement rules. It holds no data about subjects.
//!
//! The directory does not track leaders, and only states the desired membership of each group.
//! Vault nodes carry out the changes, and report by command whether a node is alive.

mod command;
mod jurisdictions;
mod placement;
mod restore;
mod standing;
mod state;
mod versions;

pub use command::{
    CreateJurisdiction, DirectoryCommand, DirectoryCommandBody, DirectoryOutcome,
    DirectoryRejection,
};
pub use jurisdictions::ChangeJurisdiction;
pub use restore::{RelocateError, relocate};
pub use state::{NODE_LIMIT, apply, description};
pub use versions::{CommandVersions, command_versions};

pub(crate) use jurisdictions::{REGION_LIMIT, REPLICA_LIMIT};
