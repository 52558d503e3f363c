//! Detects replicas of a group that hold different data, decides which of them may serve, and
//! rebuilds the others.
//!
//! Raft compares only the terms and indexes of entries, never their content, so after a bit flip
//! replicas can give different answers. Every five seconds, nodes therefore compare a running
//! digest of the entries that each group has applied. This costs 2.5 % of the processor time of
//! ingest. A replica that differs from more than half of the voters stops serving and leading. It
//! still votes and accepts log entries, so that acknowledged records stay on as many disks as
//! before. If no side has a majority, none serves.
//!
//! These alternatives were rejected:
//!
//! - Only the leader compares. The leader may itself be the wrong one.
//! - The digest is a command in the log. Changing it would then need a new command version.
//! - A disputed group keeps working. An acknowledged block could then be on only one disk.
//! - Repair is automatic. The wrong side may hold records that no other replica has. Only a replica
//!   that has found its own files damaged is repaired without an operator; see [`crate::repair`].

pub(crate) mod agreement;
pub(crate) mod comparison;
pub(crate) mod content_digest;
pub(crate) mod exchange;
pub(crate) mod rebuild;
pub(crate) mod replica_checks;
pub(crate) mod running_digest;
