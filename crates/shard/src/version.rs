//! Command versions, which keep replicas in step while a cluster runs two different builds during
//! an upgrade (docs/decisions/0011-versions-of-commands.md).
//!
//! A replica that cannot decode a command cannot apply it as the others do. Every command therefore
//! belongs to a [`Feature`], which has the version that introduced it. Each node reports to the
//! directory the newest version that it supports, and no command is proposed before all nodes
//! support it.

pub use crate::command_version::CommandVersion;
pub use crate::compat::Feature;
pub use crate::compat::adoption::{adopted, too_new};
pub use crate::compat::wire_versions::version_of;

/// The version of [`Feature::SignedCommands`].
pub const SIGNED_COMMANDS: CommandVersion = Feature::SignedCommands.version();
/// The version of [`Feature::Tombstones`].
pub const TOMBSTONES_SINCE: CommandVersion = Feature::Tombstones.version();
/// The version of [`Feature::HomeProofs`].
pub const HOME_PROOFS_SINCE: CommandVersion = Feature::HomeProofs.version();
