//! Bailiwick as a backend sees it: JSON over HTTPS to an edge, which seals the records and stores
//! them on three vaults.

use std::path::Path;

use anyhow::Context;
use bailiwick_api::edge::{RecordResult, RecordStatus};
use bailiwick_benches::cluster::BenchCluster;
use bailiwick_benches::records::to_hand_in;
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::now;
use futures::future::{LocalBoxFuture, try_join_all};

use crate::machine::disk_bytes;
use crate::system::{Footprint, Load, Sample, System, timed};

pub(crate) struct Bailiwick {
    cluster: BenchCluster,
    records: u64,
}

impl Bailiwick {
    pub(crate) async fn start(parent: &Path, servers: Option<&Path>) -> anyhow::Result<Self> {
        let program = match servers {
            Some(program) => program.to_owned(),
            None => std::env::current_exe().context("cannot find this program")?,
        };
        let cluster = Box::pin(BenchCluster::start_from(program, parent)).await?;
        Ok(Self {
            cluster,
            records: 0,
        })
    }
}

impl System for Bailiwick {
    fn name(&self) -> String {
        "Bailiwick".to_owned()
    }

    fn processes(&self) -> Vec<(String, u32)> {
        self.cluster.processes()
    }

    fn records(&self) -> u64 {
        self.records
    }

    fn store(&mut self, load: Load) -> LocalBoxFuture<'_, anyhow::Result<Sample>> {
        Box::pin(async move {
            let clients = vec![self.cluster.backend()?; load.clients];
            // A dry run opens each connection.
            let any = to_hand_in(1, now());
            try_join_all(clients.iter().map(|client| client.check(&any))).await?;
            let sample = timed(clients.iter().map(|client| send(client, load))).await?;
            self.records += sample.stored;
            Ok(sample)
        })
    }

    fn footprint(&self) -> LocalBoxFuture<'_, anyhow::Result<Footprint>> {
        Box::pin(async move {
            let data = self.cluster.vault_data();
            let log_bytes = disk_bytes(&data.join("wal"));
            Ok(Footprint {
                data_bytes: disk_bytes(&data).saturating_sub(log_bytes),
                log_bytes,
            })
        })
    }
}

/// Makes one client's calls, and returns how many records were answered `stored`.
async fn send(client: &EdgeClient, load: Load) -> anyhow::Result<u64> {
    let mut stored = 0;
    for _ in 0..load.calls {
        let call = to_hand_in(load.batch, now());
        let answer = match &call.records[..] {
            [record] => client.put_one(record).await.map(|result| vec![result]),
            _ => client.put(&call).await.map(|reply| reply.results),
        };
        let is_stored = |result: &&RecordResult| result.status == RecordStatus::Stored;
        match answer {
            Ok(results) => stored += results.iter().filter(is_stored).count() as u64,
            Err(failure) if failure.is_transient() => {}
            Err(failure) => return Err(failure.into()),
        }
    }
    Ok(stored)
}
