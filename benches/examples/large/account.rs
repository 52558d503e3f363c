//! Exercises one account with a million records from a single day.
//!
//! Several orders disclose all of the records, each within the cap of a request. A hold then
//! protects the records from an erasure. After the hold is released they are erased, although the
//! audit log already contains that day's index.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_client::now;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, JURISDICTIONS, OPERATOR, VAULTS};
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::joiner::done_as;
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_tests::{Running, eventually, prepared_cluster};
use bailiwick_types::Minute;
use serde_json::Value;

use crate::filling::{fill, login_record};
use crate::orders::{Orders, prepare_policy};
use crate::{DAY, own_binary, run_timed_step, stored_record_count};

const ACCOUNT: &str = "busy";
const RECORDS: u64 = 1_000_000;
/// The number of minutes over which the records are evenly spread.
const MINUTES: u32 = 1_000;
/// The age of the newest record, in minutes.
const AGO: u32 = 10;
/// How much of the current day must remain at the start, so that all records are stored on one day.
const MIN_DAY_REMAINING: Duration = Duration::from_mins(10);
/// The timeout for each step.
const PATIENCE: Duration = Duration::from_mins(30);

/// The cluster that stores the account, the program that runs people's commands against it, and the
/// minute of the oldest record.
struct BusyAccount {
    cluster: Running,
    clocks: Clocks,
    program: String,
    first: Minute,
}

pub(crate) async fn measure() -> anyhow::Result<()> {
    let left = Duration::from_secs(DAY.as_secs() - now().seconds() % DAY.as_secs());
    if left < MIN_DAY_REMAINING {
        println!("wait for midnight");
        tokio::time::sleep(left).await;
    }

    let (clocks, program) = Clocks::around(&own_binary()?)?;
    let start = prepared_cluster(&program, &[], prepare_policy);
    let busy = BusyAccount {
        cluster: run_timed_step("start a cluster", PATIENCE, start).await?,
        clocks,
        program,
        first: Minute(now().minute().0 - AGO - MINUTES),
    };

    let label = format!("store {RECORDS} records of one account");
    run_timed_step(&label, PATIENCE, busy.store_records()).await?;
    run_timed_step("disclose all of them", PATIENCE, busy.disclose_all()).await?;

    let hold = run_timed_step("place a hold", PATIENCE, busy.place_hold()).await?;
    run_timed_step("index the day", PATIENCE, busy.next_day()).await?;
    run_timed_step("erase nothing that is held", PATIENCE, busy.erase(0)).await?;
    run_timed_step("release the hold", PATIENCE, busy.release_hold(&hold)).await?;
    run_timed_step("erase the account", PATIENCE, busy.erase(RECORDS)).await?;
    run_timed_step("compare all replicas", PATIENCE, busy.is_gone()).await
}

impl BusyAccount {
    async fn run_command_as(&self, person: &str, verb: &[&str]) -> anyhow::Result<Value> {
        done_as(&self.cluster, &self.program, person, verb).await
    }

    /// Stores the records in the order in which they were seen.
    async fn store_records(&self) -> anyhow::Result<()> {
        let subject = self.cluster.subject(ACCOUNT)?;
        let begin = self.first.start();
        let gap = 60_000 * u64::from(MINUTES) / RECORDS;
        let edge = ActingEdge::of(&self.cluster, now()).await?;
        let record = move |number: u64| {
            let seen_at = begin.plus(Duration::from_millis(number * gap));
            login_record(number, u128::from(number).to_be_bytes(), subject, seen_at)
        };
        fill(edge, RECORDS, record).await
    }

    /// Discloses all records to a court. An order that exceeds the cap of a request is replaced by
    /// two orders, each for half of its time window.
    async fn disclose_all(&self) -> anyhow::Result<()> {
        let orders = Orders {
            cluster: &self.cluster,
            account: ACCOUNT,
        };
        let mut disclosed = 0;
        let mut requests = 0;

        let mut windows = vec![(self.first, Minute(self.first.0 + MINUTES))];
        while let Some((from, to)) = windows.pop() {
            let Some(request) = orders.enter_order(from, to).await? else {
                let middle = Minute(from.0.midpoint(to.0));
                windows.extend([(middle, to), (from, middle)]);
                continue;
            };
            disclosed += orders.disclose(request).await?;
            requests += 1;
            println!("  {disclosed} records for {requests} orders");
        }

        ensure!(disclosed == RECORDS, "only {disclosed} were disclosed");
        Ok(())
    }

    /// Places a hold on all of the account's records, and has a reviewer agree to it. Returns its
    /// id.
    async fn place_hold(&self) -> anyhow::Result<String> {
        let place = ["hold", "place", "--subject", ACCOUNT, "--case", "mod-4711"];
        let reason_arguments = [
            "--basis",
            "terms, section 4",
            "--jurisdiction",
            "FR",
            "--yes",
        ];
        let placed = self
            .run_command_as(INTAKE, &[&place[..], &reason_arguments].concat())
            .await?;
        let hold = placed["hold"].as_str().context("a hold")?.to_owned();
        let state = self.sign("anna", "agree", &hold).await?;
        ensure!(state == "active", "the hold is {state}");
        Ok(hold)
    }

    /// Has `person` sign the action `what` on a hold. Returns the hold's new state.
    async fn sign(&self, person: &str, what: &str, hold: &str) -> anyhow::Result<Value> {
        let sign = ["hold", what, hold, "--jurisdiction", "FR", "--yes"];
        Ok(self.run_command_as(person, &sign).await?["state"].take())
    }

    async fn release_hold(&self, hold: &str) -> anyhow::Result<()> {
        self.sign("anna", "release", hold).await?;
        let state = self.sign("dora", "release", hold).await?;
        ensure!(state == "released", "the hold is {state}");
        Ok(())
    }

    /// Moves all clocks into the next day, and waits until the audit log has the index of the
    /// records' day.
    async fn next_day(&self) -> anyhow::Result<()> {
        self.clocks.forward(25)?;
        eventually("the day's index in the log", PATIENCE, || async {
            let tail = ["log", "tail", "FR", "--lines", "1000"];
            let tail = self.run_command_as(AUDITOR, &tail).await?.to_string();
            Ok(tail.contains("index of").then_some(()))
        })
        .await
    }

    /// Requests the erasure of all of the account's records. Checks that `expected` records are
    /// erased and that the rest are kept.
    async fn erase(&self, expected: u64) -> anyhow::Result<()> {
        let erase = ["erase", "request", "--subject", ACCOUNT];
        let erase = [&erase[..], &["--jurisdiction", "FR", "--yes"]].concat();
        let answer = self.run_command_as(INTAKE, &erase).await?;
        let receipts = answer.as_array().context("receipts")?;
        let sum = |field: &str| -> u64 {
            receipts
                .iter()
                .filter_map(|receipt| receipt[field].as_u64())
                .sum()
        };
        let erased = sum("erased");

        let kept = sum("kept");
        ensure!(
            (erased, kept) == (expected, RECORDS - expected),
            "{erased} were erased, and {kept} kept"
        );
        Ok(())
    }

    /// Checks that every vault is up, and that the French replicas are identical and contain no
    /// records.
    async fn is_gone(&self) -> anyhow::Result<()> {
        for (number, region) in VAULTS {
            let name = format!("vault-{number}");
            self.cluster.ready(&name).await?;
            if region != JURISDICTIONS[0].1 {
                continue;
            }

            let health = self
                .cluster
                .stage
                .layout
                .service_of(&name)
                .context("a vault")?
                .health;
            eventually("a vault without the records", PATIENCE, || async {
                let left = stored_record_count(health).await?;
                ensure!(left == 0, "{name} has {left}");
                Ok(Some(()))
            })
            .await?;
        }

        let check = ["operator", "replicas", "check", "--jurisdiction", "FR"];
        let checked = self.run_command_as(OPERATOR, &check).await?;
        ensure!(checked["same"] == true, "{checked}");
        Ok(())
    }
}
