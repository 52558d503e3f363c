//! Bailiwick as a backend sees it: JSON over HTTPS to an edge, which seals the records and stores
//! them on three vaults.

use std::path::Path;

use anyhow::Context;
use bailiwick_benches::cluster::BenchCluster;
use futures::future::{LocalBoxFuture, try_join_all};

use crate::backend::Backend;
use crate::machine::disk_bytes;
use crate::system::{Footprint, Load, Sample, System, run_clients_timed};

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
            let (address, tls) = self.cluster.backend()?;
            let connecting = (0..load.clients).map(|_| Backend::connect(&address, &tls));
            let mut clients = try_join_all(connecting).await?;
            let sample =
                run_clients_timed(clients.iter_mut().map(|client| send(client, load))).await?;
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
async fn send(client: &mut Backend, load: Load) -> anyhow::Result<u64> {
    let mut stored = 0;
    for _ in 0..load.calls {
        stored += client.store(load.batch).await?;
    }
    Ok(stored)
}
