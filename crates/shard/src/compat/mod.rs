//! Everything that the state machines know about command versions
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
//! | `conversion` | the job that each variant stands for, and the contents that it must reject |
//! | `block_commands` | the blocks in each of the variants that store records |
//! | `adopted` | the version that a shard has adopted, and so the features that it has |
//! | `adoption` | how a shard moves to a newer version, and what it does with an unknown one |
//! | `statement_rules` | the rules by which each version accepts a statement about a case |
//! | `short_rosters` | the limit on roster updates in a shard without [`Feature::LongRosters`] |
//! | `period_scans` | the code that ends key periods in a shard without [`Feature::LivePeriods`] |

pub(crate) mod adopted;
pub(crate) mod adoption;
pub(crate) mod block_commands;
pub(crate) mod conversion;
mod features;
pub(crate) mod period_scans;
pub(crate) mod short_rosters;
mod statement_rules;
pub(crate) mod wire;
mod wire_versions;

pub(crate) use adopted::has_feature;
pub use features::Feature;
pub(crate) use statement_rules::StatementRules;
