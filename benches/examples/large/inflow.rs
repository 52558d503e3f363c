//! Sends records to the edge at a steady rate, as backends do, while vaults fail and are replaced.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_api::edge::{PutRecords, RecordStatus};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::now;
use bailiwick_commands::connect::edge;
use bailiwick_devcluster::layout::BACKEND;
use bailiwick_tests::{Running, eventually, failed, ip};
use bailiwick_types::Timestamp;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// The number of records in one call. `PERIOD` is the pause between calls.
const BATCH: u32 = 100;
const PERIOD: Duration = Duration::from_millis(500);
/// How long to retry a call.
const PATIENCE: Duration = Duration::from_mins(1);

/// Statistics about the records sent so far.
#[derive(Clone, Copy, Default)]
pub(crate) struct InflowStatistics {
    /// The number of records that the edge has acknowledged.
    pub(crate) acknowledged: u64,
    /// The longest wait for an acknowledgement.
    pub(crate) longest_pause: Duration,
}

/// A background task that sends records until this value is dropped.
pub(crate) struct Inflow {
    flow: Arc<watch::Sender<InflowStatistics>>,
    task: JoinHandle<anyhow::Result<()>>,
}

impl Drop for Inflow {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Inflow {
    pub(crate) fn begin(cluster: &Running) -> anyhow::Result<Self> {
        let client = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
        let flow = Arc::new(watch::Sender::new(InflowStatistics::default()));
        let task = tokio::spawn(send_records(client, flow.clone()));
        Ok(Self { flow, task })
    }

    /// Returns the statistics so far, and resets the longest pause.
    ///
    /// # Errors
    /// Returns the error that stopped the sending task.
    pub(crate) async fn take_statistics(&mut self) -> anyhow::Result<InflowStatistics> {
        if self.task.is_finished() {
            (&mut self.task).await??;
        }
        let statistics = *self.flow.borrow();
        self.flow
            .send_modify(|flow| flow.longest_pause = Duration::ZERO);
        Ok(statistics)
    }
}

async fn send_records(
    client: EdgeClient,
    flow: Arc<watch::Sender<InflowStatistics>>,
) -> anyhow::Result<()> {
    for number in 0_u32.. {
        let seen_at = Timestamp::from_seconds(now().seconds()).to_string();
        let account = format!("inflow-{number}");
        let record = |place| ip(&account, "FR", "192.0.2.7", 1024 + place, &seen_at);
        let batch = PutRecords {
            records: (0..BATCH).map(record).collect(),
        };

        let started_at = Instant::now();
        eventually("records to be taken", PATIENCE, || async {
            let reply = client.put(&batch).await?;
            let is_there =
                |status| matches!(status, RecordStatus::Stored | RecordStatus::Duplicate);
            let are_there = reply.results.iter().all(|result| is_there(result.status));
            Ok(are_there.then_some(()))
        })
        .await?;

        flow.send_modify(|flow| {
            flow.acknowledged += u64::from(BATCH);
            flow.longest_pause = flow.longest_pause.max(started_at.elapsed());
        });
        tokio::time::sleep(PERIOD).await;
    }

    Ok(())
}
