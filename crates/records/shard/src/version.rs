//! Command versions, which keep replicas in step while a cluster runs two different builds during
//! an upgrade (docs/decisions/0011-versions-of-commands.md).
//!
//! A replica that cannot decode a command cannot apply it as the others do. Every command therefore
//! belongs to a [`Feature`], which has the version that introduced it. Each node reports to the
//! directory the newest version that it supports, and no command is proposed before all nodes
//! support it.

use bailiwick_types::codec;

use crate::compat::wire::Command;
use crate::directory::DirectoryCommand;

pub use crate::command_version::CommandVersion;
pub use crate::compat::Feature;
pub use crate::compat::adopted::{adopted, too_new};

/// Returns the version of an encoded command for the directory or for a shard, or `None` if it does
/// not decode.
pub fn version_of(command: &[u8], of_directory: bool) -> Option<CommandVersion> {
    if of_directory {
        let command = codec::decode::<DirectoryCommand>(command).ok()?;
        Some(command.body.version())
    } else {
        let command = codec::decode::<Command>(command).ok()?;
        Some(command.body.version())
    }
}
