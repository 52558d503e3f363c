//! Raft groups on real sockets and disks, with all nodes in one process. The limits on their
//! delays are checked in simulated time, in `src/simulation/delays.rs`.

#[path = "../support/mod.rs"]
mod support;

mod backlog;
mod backups;
mod cluster;
mod file_transfer;
mod forget;
mod idle_groups;
mod leader_failure;
mod losses;
mod members;
mod offline;
mod quorum;
mod regions;
mod repair;
mod replicas;
mod slow_receiver;
mod snapshots;
mod space;
mod trickle;
