//! Takes a change of regions or replicas, or a retirement, to each of a jurisdiction's groups.
//! Running a command again completes an interrupted run.

use std::time::{Duration, Instant};

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::residency::Residency;
use bailiwick_service::failure::OrFail;
use bailiwick_shard::ResidencyRow;
use bailiwick_shard::directory::DirectoryRejection;
use bailiwick_topology::{ClusterView, JurisdictionEntry};
use bailiwick_types::{Jurisdiction, ShardId};
use bailiwick_vault::calls::{CHANGE_RESIDENCY, FOLLOW_RESIDENCY, READ_RESIDENCY};

use super::{Admin, entry_of};

/// How long the command waits for the directory to have rules that are in force. An unused
/// partition takes up to eleven seconds to copy them.
const FOLLOWED_WITHIN: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The consequence that a change which needs consent adds to its confirmation.
pub(super) const TWO_OPERATORS: &str = "two operators must run this command within three days. It takes effect a day after the \
     second, unless a freeze or another change cancels it";

impl Admin<'_> {
    /// Returns the rules that a jurisdiction's home group keeps. Returns `None` if the directory
    /// alone decides, because the jurisdiction has no keys.
    pub(super) async fn kept_rules(
        &self,
        what: &str,
        view: &ClusterView,
        entry: &JurisdictionEntry,
    ) -> Result<Option<Residency>, Failure> {
        let home = ShardId::home(entry.jurisdiction);
        if view.group_of(home).is_none_or(|group| !group.begun) {
            return Ok(None);
        }
        let status = self
            .cluster
            .send(home, READ_RESIDENCY, &home)
            .await
            .or_fail(what)?;
        // A group that has not adopted its rules yet is about to take those of the directory.
        let listed = || Residency::new(entry.allowed_regions.clone(), entry.replicas, false);
        let rules = status.row.map_or_else(listed, |row| row.rules);
        Ok(status.has_keys.then_some(rules))
    }

    /// Asks every group for new rules. Returns the field of the output that says what they wait
    /// for, if they are not in force.
    pub(super) async fn ask_for_rules(
        &self,
        what: &str,
        view: &ClusterView,
        entry: &JurisdictionEntry,
        expected: Option<u64>,
        rules: Residency,
    ) -> Result<Option<(&'static str, String)>, Failure> {
        let jurisdiction = entry.jurisdiction;
        let found = entry.version;
        if let Some(expected) = expected.filter(|expected| *expected != found) {
            let stale = DirectoryRejection::Version {
                jurisdiction,
                expected,
                found,
            };
            let remedy = "read the version with `bailiwick operator jurisdiction list`";
            return Err(Failure::refused(what, stale.to_string(), remedy));
        }

        let mut waiting = Vec::new();
        for partition in 0..view.group_count(jurisdiction) {
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            let status = self.cluster.send(shard, READ_RESIDENCY, &shard);

            // A partition that is not in use yet copies its home group's rules.
            if partition > 0 && !status.await.or_fail(what)?.has_keys {
                continue;
            }

            let action = Action::ChangeResidency(rules.clone());
            let row: ResidencyRow = self
                .cluster
                .send_signed(shard, CHANGE_RESIDENCY, (shard, rules.clone()), action)
                .await
                .or_fail(what)?;
            if row.rules != rules {
                waiting.push(
                    row.waiting
                        .filter(|change| change.rules == rules && change.is_confirmed),
                );
            }
        }

        if waiting.contains(&None) {
            note(
                "nothing has changed yet: another operator must run the same command within three days",
            );
            return Ok(Some(("awaits", "a second operator".to_owned())));
        }

        if waiting.is_empty() {
            self.update_directory(what, jurisdiction, &rules).await?;
        }

        let due_at = waiting
            .into_iter()
            .flatten()
            .map(|change| change.due_at)
            .max();
        Ok(due_at.map(|due_at| ("changes at", due_at.to_string())))
    }

    /// Has the directory take over the rules. It asks the groups' followers too, which may be a
    /// moment behind.
    async fn update_directory(
        &self,
        what: &str,
        jurisdiction: Jurisdiction,
        rules: &Residency,
    ) -> Result<(), Failure> {
        let until = Instant::now() + FOLLOWED_WITHIN;
        loop {
            let followed = self
                .cluster
                .send(None, FOLLOW_RESIDENCY, &jurisdiction)
                .await;
            let view = self.view().await?;
            let entry = entry_of(&view, jurisdiction)?;
            let is_listed =
                entry.allowed_regions == rules.regions && entry.replicas == rules.replicas;
            if is_listed || until < Instant::now() {
                return followed.map(drop).or_fail(what);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}
