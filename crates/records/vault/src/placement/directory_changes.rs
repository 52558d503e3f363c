//! Handles a change of regions or replicas, or a retirement, that an operator sends to the
//! directory, as programs up to 1.2.0 do.
//!
//! A change that needs two operators is refused. For any other, the caller is redirected to each
//! group's leader in turn, and at last to the directory's. Each group thus sees the operator's own
//! certificate, and takes no vault's word for the change.

use bailiwick_api::Refusal;
use bailiwick_envelope::residency::Residency;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_types::RejectionCode;

use super::residency::listed_rules;
use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};

impl Vault {
    /// Applies an operator's change of the directory to the rules that the groups keep. Returns the
    /// command that the directory then needs.
    pub(crate) async fn change_groups_first(
        &self,
        call: &CallContext<'_>,
        mut body: DirectoryCommandBody,
    ) -> Result<DirectoryCommandBody, Refusal> {
        let has_policy = matches!(&body, DirectoryCommandBody::ChangeJurisdiction(change) if change.policy.is_some());
        let (jurisdiction, expected, regions, replicas, is_retired) = match &mut body {
            DirectoryCommandBody::RetireJurisdiction {
                jurisdiction,
                expected,
            } => (*jurisdiction, expected, None, None, true),
            DirectoryCommandBody::ChangeJurisdiction(change)
                if change.allowed_regions.is_some() || change.replicas.is_some() =>
            {
                let regions = change.allowed_regions.clone();
                (
                    change.jurisdiction,
                    &mut change.expected,
                    regions,
                    change.replicas,
                    false,
                )
            }
            _ => return Ok(body),
        };

        self.versions.check_upgraded()?;

        let view = self.current_directory().await.ok_or(Refusal::Unavailable)?;
        let Some(entry) = view.jurisdiction(jurisdiction) else {
            return Ok(body);
        };

        for group in &view.groups {
            if group.shard.jurisdiction != jurisdiction {
                continue;
            }
            let Some(kept) = self.binding_rules(group).await? else {
                continue;
            };

            let wanted = Residency::new(
                regions.as_ref().unwrap_or(&kept.regions).clone(),
                replicas.unwrap_or(kept.replicas),
                is_retired || kept.is_retired,
            );
            let is_harmless = !wanted.needs_consent(&kept);
            refuse_unless(is_harmless, RejectionCode::ChangeTwoPersons, || {
                format!(
                    "a new region, fewer replicas and the retirement of {jurisdiction} take two \
                     operators and a day: upgrade this program, and run the command again"
                )
            })?;

            if kept == wanted {
                // The directory may have followed the groups while the caller was on its way back.
                if listed_rules(entry) == wanted && !has_policy {
                    *expected = entry.version;
                }
            } else if *expected == entry.version {
                if self.group(group.shard).is_err() {
                    let leader = bailiwick_random::choose(&group.members)
                        .and_then(|member| view.node(*member))
                        .map(|node| (node.id, node.address.clone()));
                    return Err(Refusal::NotLeader { leader });
                }

                self.change_residency(call, (group.shard, wanted), None)
                    .await?;
            }
        }

        let wanted = regions.unwrap_or_default();
        self.roster_regions
            .check_change(jurisdiction, &entry.allowed_regions, &wanted)?;
        Ok(body)
    }
}
