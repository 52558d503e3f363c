//! Tests what happens to a record that was removed from the vaults' disks. If only the leader has
//! lost it, no other voter confirms its selection, and a sound replica answers. If all vaults have
//! lost it, they agree on the selection, and only the audit log's index of that day reveals the
//! loss. A retracted record is in that index too, but does not count as lost.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, OPERATOR};
use bailiwick_storage::RecordStore;
use bailiwick_tests::{eventually, failed};
use bailiwick_types::Timestamp;
use bailiwick_types::store::ReadStore;

use super::{A_DAY, ENDS, FRANCE, Story, text};

/// The kind of the tables that index a shard's records by subject. There is one per key period.
const SUBJECTS: u16 = 25;
/// A quorum of reviewers from each committee.
const PEOPLE: [&str; 4] = ["anna", "ben", "dora", "emil"];

/// The age at which a record can no longer be in transit, so that a selection must include it.
const SURELY_THERE: Duration = Duration::from_mins(5);

/// Deletes the last entry of the subject index, so that its record can no longer be found.
fn hide_a_record(store: &RecordStore) -> anyhow::Result<()> {
    let view = store.read();
    let subjects = view
        .tables()?
        .into_iter()
        .filter(|table| table.kind == SUBJECTS)
        .min()
        .context("a table of subjects")?;
    let (last, _) = view.last(subjects)?.context("a record")?;
    store.write(|rows| rows.delete(subjects, &last))?;
    Ok(())
}

impl Story {
    /// Waits until an approver has refused with the reason `why`, and checks that none releases the
    /// remaining records.
    async fn is_refused(&self, request: &str, why: &str) -> anyhow::Result<()> {
        eventually("the members to miss a record", ENDS, || async {
            let shown = self.done(INTAKE, &["request", "show", request])?;
            ensure!(shown.to_string().contains(why), "the request is {shown}");
            Ok(Some(()))
        })
        .await?;
        let opened = self.open(request, "3")?;
        ensure!(opened.is_err(), "without the record: {opened:?}");
        let releases = self.cluster.view(request.parse()?).await?.releases;
        ensure!(releases.is_empty(), "{releases:?}");
        Ok(())
    }

    /// Retracts the one record that was stored before `until`. It stays on the disks for a week.
    fn retract_first_record(&self, until: Timestamp) -> anyhow::Result<()> {
        let from = until.minus(A_DAY);
        let enter = format!(
            "retraction enter --stored-from {from} --stored-until {until} --reason wrong \
             --jurisdiction {FRANCE}"
        );
        let entered = self.done(INTAKE, &Vec::from_iter(enter.split(' ')))?;
        ensure!(entered["records"] == "1", "{entered}");

        let id = text(&entered, "retraction")?;
        let agree = [
            "retraction",
            "agree",
            &id,
            "--jurisdiction",
            FRANCE,
            "--yes",
        ];
        self.done("anna", &agree)?;
        let agreed = self.done("dora", &agree)?;
        ensure!(agreed["state"] == "in-effect", "{agreed}");
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_the_leader_has_lost_is_still_disclosed() -> anyhow::Result<()> {
    let mut story = Story::begin(30).await?;
    story.put("old", "192.0.2.7")?;
    story.put("old", "192.0.2.8")?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(SURELY_THERE);
    story.pass(&operator, later).await?;

    let leader = story.cluster.stage.leader().await.map_err(failed)?;
    story
        .change_stores(super::FRANCE, Some(&leader), hide_a_record)
        .await?;

    let transfer = ["operator", "transfer", "--jurisdiction", FRANCE];
    story.done(OPERATOR, &[&transfer[..], &["--to", &leader]].concat())?;

    let window = [story.ago(60), story.ago(1)];
    let request = eventually("a leader that can enter the request", ENDS, || async {
        story.request("old", &window, "lacking").map(Some)
    })
    .await?;
    story.approve(&request, &PEOPLE)?;

    let opened = story
        .open(&request, "60")?
        .map_err(anyhow::Error::msg)?
        .to_string();
    ensure!(
        opened.contains("192.0.2.7") && opened.contains("192.0.2.8"),
        "{opened}"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_all_vaults_have_lost_is_missed() -> anyhow::Result<()> {
    let mut story = Story::begin(30).await?;
    story.put("old", "192.0.2.6")?;
    let between = story.clocks.now();
    story.put("old", "192.0.2.7")?;
    story.put("old", "192.0.2.8")?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(Duration::from_hours(25));
    story.pass(&operator, later).await?;

    let is_indexed = || async {
        let log = story.done(AUDITOR, &["log", "tail", FRANCE])?.to_string();
        Ok(log.contains("index of 3 ip records").then_some(()))
    };
    eventually("an index of the first day", ENDS, is_indexed).await?;

    let request = story.request_old("whole")?;
    story.approve(&request, &PEOPLE)?;
    let opened = story.open(&request, "60")?.map_err(anyhow::Error::msg)?;
    ensure!(opened.to_string().contains("192.0.2.8"), "{opened}");

    // The approvers accept a selection without an indexed record once the leader has proven that
    // it was stored in a retraction's time.
    story.retract_first_record(between)?;
    let request = story.request_old("retracted")?;
    story.approve(&request, &PEOPLE)?;
    let opened = story
        .open(&request, "60")?
        .map_err(anyhow::Error::msg)?
        .to_string();
    let disclosed = ["192.0.2.6", "192.0.2.7", "192.0.2.8"].map(|address| opened.contains(address));
    ensure!(disclosed == [false, true, true], "{opened}");

    story
        .change_stores(super::FRANCE, None, hide_a_record)
        .await?;

    let request = story.request_old("lacking")?;
    story.approve(&request, &PEOPLE)?;
    story
        .is_refused(&request, "a different index of period")
        .await
}
