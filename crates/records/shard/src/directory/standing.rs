//! Directory commands that change a node's status, and the autopilot's settings.

use bailiwick_topology::{Autopilot, DiskId, NodeStanding};
use bailiwick_types::{NodeId, Timestamp};

use super::command::DirectoryRejection;
use super::state::DirectoryState;

/// The maximum duration of an autopilot setting: a year, in milliseconds.
const SETTING_CEILING_MS: u64 = 366 * 86_400 * 1000;

fn check_autopilot(autopilot: &Autopilot) -> Result<(), DirectoryRejection> {
    let refuse = |field: &str, reason: &str| {
        let field = field.to_owned();
        let reason = reason.to_owned();
        Err(DirectoryRejection::Autopilot { field, reason })
    };

    let dead = autopilot.dead_server_last_contact_threshold_ms;
    if autopilot.last_contact_threshold_ms < 500 {
        return refuse("last_contact_threshold", "less than half a second");
    }
    if dead < autopilot.last_contact_threshold_ms || dead > SETTING_CEILING_MS {
        let reason = "less than last_contact_threshold, or more than a year";
        return refuse("dead_server_last_contact_threshold", reason);
    }
    if autopilot.server_stabilization_time_ms > SETTING_CEILING_MS {
        return refuse("server_stabilization_time", "more than a year");
    }

    Ok(())
}

impl DirectoryState {
    fn standing_mut(&mut self, node: NodeId) -> Result<&mut NodeStanding, DirectoryRejection> {
        self.view
            .standings
            .iter_mut()
            .find(|standing| standing.node == node)
            .ok_or(DirectoryRejection::UnknownNode(node))
    }

    pub(super) fn begin_node(
        &mut self,
        node: NodeId,
        disk: DiskId,
    ) -> Result<(), DirectoryRejection> {
        let standing = self.standing_mut(node)?;
        match standing.disk {
            Some(known) if known != disk => Err(DirectoryRejection::OtherDisk(node)),
            _ => {
                standing.disk = Some(disk);
                Ok(())
            }
        }
    }

    pub(super) fn drain_node(
        &mut self,
        node: NodeId,
        draining: bool,
    ) -> Result<(), DirectoryRejection> {
        self.standing_mut(node)?.draining = draining;
        if !draining {
            return Ok(());
        }

        // Every group in which the node votes must be able to find enough voters elsewhere.
        for group in &self.view.groups {
            if !group.voters.contains(&node) {
                continue;
            }

            let jurisdiction = group.shard.jurisdiction;
            let Some(rules) = self.view.jurisdiction(jurisdiction) else {
                continue;
            };

            let eligible = self.view.eligible(&rules.allowed_regions);
            let needed = rules.replicas;
            if eligible < usize::from(needed) {
                return Err(DirectoryRejection::NodeNeeded {
                    node,
                    jurisdiction,
                    eligible,
                    needed,
                });
            }
        }

        Ok(())
    }

    pub(super) fn node_contact(
        &mut self,
        node: NodeId,
        lost_since: Option<Timestamp>,
    ) -> Result<(), DirectoryRejection> {
        self.standing_mut(node)?.lost_since = lost_since;
        Ok(())
    }

    pub(super) fn configure_autopilot(
        &mut self,
        autopilot: Autopilot,
    ) -> Result<(), DirectoryRejection> {
        check_autopilot(&autopilot)?;
        self.view.autopilot = autopilot;
        Ok(())
    }
}
