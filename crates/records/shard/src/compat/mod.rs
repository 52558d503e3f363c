//! The command versions of the state machines
//! (docs/decisions/0011-versions-of-commands.md). No other module has a version number.
//!
//! Replicas replay old Raft logs and run beside older builds, so every command that a release has
//! written must keep its bytes and its outcome. This module keeps that history out of the logic:
//!
//! | File | Contents |
//! |---|---|
//! | `features` | the named features, each with the version that introduced it |
//! | `wire` | the commands as the Raft log stores them, often with several variants for one job |
//! | `wire_versions` | the feature that each of those variants needs |
//! | `adopted` | the version that a shard has adopted, and so the features that it has |
//! | `unknown` | what a replica does with a version or a command that it does not know |
//! | `statement_rules` | the rules by which each version accepts a statement about a case |
//!
//! [`crate::job`] converts the stored commands, and [`crate::adoption`] moves a shard to a newer
//! version. Code that only old versions run is in `keys::compat` and `period_end::compat`.

pub(crate) mod adopted;
mod features;
mod statement_rules;
pub(crate) mod unknown;
pub(crate) mod wire;
mod wire_versions;

pub(crate) use adopted::has_feature;
pub use features::Feature;
pub(crate) use statement_rules::StatementRules;
