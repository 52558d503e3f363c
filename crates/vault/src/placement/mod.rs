//! Which node runs a group, and which one leads it. The directory says where groups belong; its leader moves them
//! there step by step, and each node starts and deletes its own.

mod folder_check;
mod group_reports;
mod leader_tasks;
pub(super) mod leadership;
mod own_groups;
pub(super) mod reconciler;
