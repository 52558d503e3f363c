//! Decides which vaults run a group, and which one leads it. The directory records where each group
//! belongs. The directory's leader moves groups there step by step, and each vault starts and
//! deletes its own replicas.

mod departures;
mod directory_changes;
mod folder_check;
mod group_reports;
mod leader_tasks;
pub(super) mod leadership;
mod own_groups;
pub(super) mod reconciler;
mod residency;
pub(super) mod roster_regions;
