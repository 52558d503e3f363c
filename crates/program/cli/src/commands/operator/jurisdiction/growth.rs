//! `bailiwick operator jurisdiction change --partitions`: adds groups to the directory, and then
//! has the home group take them into use. Running it again completes an interrupted run.

use std::time::{Duration, Instant};

use bailiwick_client::{CallFailure, SendError, calls};
use bailiwick_commands::confirmation::ConfirmOptions;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::partition::PARTITIONS;
use bailiwick_service::failure::OrFail;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_types::{Jurisdiction, ShardId};
use bailiwick_vault::calls::READ_RESIDENCY;

use super::{Admin, entry_of};

/// How long the command waits for the new groups.
const READY_WITHIN: Duration = Duration::from_mins(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

impl Admin<'_> {
    pub(super) async fn grow(
        &self,
        jurisdiction: Jurisdiction,
        count: u16,
        expected: Option<u64>,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let what = format!("could not raise the number of partitions of {jurisdiction}");
        let view = self.view().await?;
        let entry = entry_of(&view, jurisdiction)?;
        let groups = view.group_count(jurisdiction);
        let home = ShardId::home(jurisdiction);

        // A restored home group repeats its growths one by one, so only its own number is a limit.
        let is_lower = count < groups
            && self
                .cluster
                .send(home, calls::READ_LAYOUT, &home)
                .await
                .is_ok_and(|history| count < history.latest().count());

        if is_lower || count <= entry.partitions || count > PARTITIONS {
            return Err(Failure::usage(
                what,
                format!("--partitions is {count}, and {jurisdiction} has {groups}"),
                format!("give a number above {groups}, and at most {PARTITIONS}"),
            ));
        }

        if count == groups {
            note(&format!(
                "{jurisdiction} already has {count} groups, so this only completes that growth and prints its start"
            ));
        }

        let consequences = [
            format!(
                "new IP addresses of {jurisdiction} are spread over {count} partitions; this cannot be undone"
            ),
            format!("programs and services of earlier releases no longer work in {jurisdiction}"),
        ];
        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        if groups < count {
            // The home group would refuse to grow, and unused groups make some look-ups wait.
            let status = self.cluster.send(home, READ_RESIDENCY, &home).await;
            let row = status.ok().and_then(|status| status.row);
            if row.is_some_and(|row| row.waiting_at(bailiwick_client::now()).is_some()) {
                return Err(Failure::refused(
                    what,
                    "a change of its regions or replicas is waiting",
                    "try again once that change has taken effect or is cancelled",
                ));
            }

            let expected = expected.unwrap_or(entry.version);
            self.change(
                &what,
                DirectoryCommandBody::AddGroups {
                    jurisdiction,
                    expected,
                    count,
                },
            )
            .await?;
        }

        let until = Instant::now() + READY_WITHIN;
        loop {
            match self
                .cluster
                .send_signed(home, calls::GROW, (home, count), Action::Grow(count))
                .await
            {
                Ok(true) => break,
                Ok(false) | Err(SendError::Failed(CallFailure::Deadline { .. })) => {}
                Err(error) => return Err(error).or_fail(what),
            }

            if until < Instant::now() {
                return Err(Failure::refused(
                    what,
                    "some of its groups are not ready after five minutes",
                    "check them with `bailiwick status`, then run the same command again",
                ));
            }

            tokio::time::sleep(POLL_INTERVAL).await;
        }

        let last = ShardId {
            partition: count - 1,
            ..home
        };
        let history = self
            .cluster
            .send(last, calls::READ_LAYOUT, &last)
            .await
            .or_fail(what)?;
        let start = history
            .growth_of(last.partition)
            .map(|growth| growth.start().start().to_string());
        self.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("partitions", history.latest().count().to_string()),
            ("from", start.unwrap_or_default()),
        ]);

        Ok(())
    }
}
