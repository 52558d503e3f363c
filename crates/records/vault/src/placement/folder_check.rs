//! Checks that a running vault's data folder and snapshot folder hold only data that may be stored
//! on this vault.

use bailiwick_api::Refusal;
use bailiwick_api::placement::{FolderReport, Violation};
use bailiwick_consensus::GroupKind;
use bailiwick_shard::ownership::holds_session;

use crate::queries::read_blocking;
use crate::snapshots::folder;
use crate::{Vault, data_folder};

impl Vault {
    /// Inspects this vault's data folder and snapshot folder, and reports any misplaced files.
    pub(crate) async fn check_placement(&self) -> Result<FolderReport, Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let data = self.config.data.clone();
        let host = self.host.clone();
        let snapshots = self.config.snapshots.clone();
        let region = self.config.region.clone();
        let mut report = tokio::task::spawn_blocking(move || {
            let mut found = data_folder::inspect(&data, false)?;

            // A group that no longer runs here has no store in which to look up a session.
            found
                .settle(|group, sid| match host.inspect(group) {
                    Ok(store) => holds_session(&store, &sid),
                    Err(_) => Ok(false),
                })
                .map_err(data_folder::PlacementError::Store)?;

            let mut report = data_folder::judge(found, &view)?;
            if let Some(section) = snapshots {
                folder::check(&section.folder, &view, &region, &mut report);
            }

            Ok::<_, data_folder::PlacementError>(report)
        })
        .await
        .map_err(|_| Refusal::Unavailable)?
        .map_err(|error| {
            tracing::error!(%error, "cannot check the data folder");
            Refusal::Store
        })?;

        // The inspection skipped the open stores, so ask each of them which shard it holds.
        for status in self.host.group_status() {
            let GroupKind::Shard(shard) = status.kind else {
                continue;
            };

            let region = &self.config.region;
            if !self.host.admits(status.id, region) {
                report.violations.push(Violation {
                    file: format!("groups/{}", status.id),
                    reason: format!("the own regions of {shard} do not include {region}"),
                });
            }

            let kept = self.host.regions(status.id).unwrap_or_default();
            let used = kept.iter().chain([region]);
            if let Some(outside) = self.roster_regions.first_outside(shard.jurisdiction, used) {
                report.violations.push(Violation {
                    file: format!("groups/{}", status.id),
                    reason: format!(
                        "{shard} still has the region {outside}, which the roster does not allow"
                    ),
                });
            }

            let Ok(store) = self.host.inspect(status.id) else {
                continue;
            };

            let look = move || bailiwick_shard::query::shard_info(&store);
            let info = read_blocking(look).await?;
            if let Some(info) = info.filter(|info| info.shard != shard) {
                report.violations.push(Violation {
                    file: format!("groups/{}/records.redb", status.id),
                    reason: format!("a record store of {} in the place of {shard}", info.shard),
                });
            }
        }

        Ok(report)
    }
}
