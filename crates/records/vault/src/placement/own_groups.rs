//! Keeps this vault's replicas in line with the directory. It starts the groups that are placed on
//! this vault, and deletes those that have moved away.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::{GroupKind, GroupSpec};
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::{GroupId, NodeId};
use tokio::time::Instant;

use crate::Vault;

/// How often the directory is checked when nothing signals a change.
const FOLLOW_PERIOD: Duration = Duration::from_secs(2);
/// How often the disk is scanned for groups that do not belong here, while the directory is
/// unchanged.
const SCAN_PERIOD: Duration = Duration::from_secs(30);

/// The directory's version when a scan of the disk last found no group to delete, and the time
/// until which that result stays valid.
type DiskScan = Option<(u64, Instant)>;

impl Vault {
    /// Applies every change of the directory to this vault, until the vault stops.
    pub(crate) async fn follow_directory(self: Arc<Self>) {
        let Some(mut applied) = self.host.watch_applied(GroupId::DIRECTORY) else {
            return;
        };
        let mut scan = None;
        loop {
            self.apply_directory(&mut scan).await;
            tokio::select! {
                changed = applied.changed() => if changed.is_err() { return },
                () = tokio::time::sleep(FOLLOW_PERIOD) => {}
                () = self.stop.cancelled() => return,
            }
        }
    }

    async fn apply_directory(self: &Arc<Self>, scan: &mut DiskScan) {
        let node = self.config.node;
        let Some(view) = self.local_directory() else {
            self.look_for_leader().await;
            return;
        };
        self.learn_peers(&view);
        self.look_for_leader().await;
        self.register_disk(view.standing(node).disk).await;
        self.sync_versions(&view).await;

        if self.versions.is_downgraded(node) {
            return;
        }

        let is_scanned =
            scan.is_some_and(|(of, until)| of == view.version && Instant::now() < until);
        let mut leaving = if is_scanned {
            Vec::new()
        } else {
            self.host.stored_groups().unwrap_or_else(|error| {
                tracing::error!(%error, "cannot list the groups on this node's disk");
                Vec::new()
            })
        };
        leaving.retain(|group| !is_placed_on(&view, *group, node));

        if leaving.is_empty() && !is_scanned {
            *scan = Some((view.version, Instant::now() + SCAN_PERIOD));
        }

        // This vault's replica of the directory may be out of date, so ask the directory's leader
        // before deleting or creating a group.
        let fresh = if self.needs_current_directory(&view, &leaving) {
            self.current_directory().await
        } else {
            None
        };

        let certain = fresh.is_some();
        let view = fresh.unwrap_or(view);
        for group in &view.groups {
            let makes = self.must_create(group);
            if !group.belongs_on(node) || self.group(group.shard).is_ok() || (makes && !certain) {
                continue;
            }
            self.start_group(group).await;
        }

        // Delete a group only if both the leader's answer and this vault's own replica say so.
        leaving.retain(|group| certain && !is_placed_on(&view, *group, node));
        self.leaving.store(Arc::new(leaving.clone()));

        for group in leaving {
            if self.may_delete(&view, group).await {
                self.delete_group(group).await;
            }
        }

        self.leaving.store(Arc::default());
    }

    /// Returns whether this vault must create the group: it was chosen to, has no data of the
    /// group, and the group has never had a leader.
    fn must_create(&self, group: &GroupEntry) -> bool {
        let maker = group.id.maker(&group.first_voters) == Some(self.config.node);
        maker && !group.begun && self.host.is_blank(group.id)
    }

    fn needs_current_directory(&self, view: &ClusterView, leaving: &[GroupId]) -> bool {
        let unopened = |group: &&GroupEntry| self.group(group.shard).is_err();
        let makes = view
            .groups
            .iter()
            .filter(unopened)
            .any(|group| self.must_create(group));
        makes || !leaving.is_empty()
    }

    async fn start_group(self: &Arc<Self>, group: &GroupEntry) {
        let mut spec = GroupSpec {
            id: group.id,
            kind: GroupKind::Shard(group.shard),
            voters: group.first_voters.clone(),
            learners: Vec::new(),
        };

        // A group is created only once.
        let started = if group.begun {
            spec.voters.retain(|voter| group.members.contains(voter));
            self.host.join_group(spec)
        } else {
            self.host.ensure_group(spec)
        };

        match started.await {
            Ok(()) => {
                let mut groups = BTreeMap::clone(&self.groups.load());
                groups.insert(group.shard, group.id);
                self.groups.store(Arc::new(groups));
                tokio::spawn(self.clone().lead_group(group.shard, group.id));
                tokio::spawn(self.clone().compact_deletions(group.shard, group.id));
            }
            Err(error) => tracing::error!(group = %group.shard, %error, "cannot start a group"),
        }
    }

    /// Deletes a group that does not belong here any more, with all its files.
    async fn delete_group(&self, group: GroupId) {
        let mut groups = BTreeMap::clone(&self.groups.load());
        groups.retain(|_, known| *known != group);
        self.groups.store(Arc::new(groups));
        match self.host.remove_group(group).await {
            Ok(()) => tracing::info!(
                group = self.group_name(group),
                "deleted a group that other nodes run now"
            ),
            Err(error) => {
                tracing::error!(group = self.group_name(group), %error, "cannot delete a group that other nodes run now")
            }
        }
    }
}

/// Returns whether the directory places a group on a vault. The directory itself belongs on every
/// vault.
fn is_placed_on(view: &ClusterView, group: GroupId, node: NodeId) -> bool {
    let known = view.groups.iter().find(|known| known.id == group);
    group == GroupId::DIRECTORY || known.is_some_and(|known| known.belongs_on(node))
}
