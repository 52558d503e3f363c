//! Lets tests tamper with the record stores of stopped vaults.

use std::path::Path;
use std::sync::Arc;

use anyhow::ensure;
use bailiwick_shard::query;
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions};
use bailiwick_tests::failed;

use super::Story;

/// Opens a jurisdiction's record store in a stopped vault's data folder.
fn open_store(data: &Path, code: &str) -> anyhow::Result<Option<RecordStore>> {
    for group in std::fs::read_dir(data.join("groups"))? {
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(group?.path()));
        let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
        let info = query::shard_info(&store.read())?;
        if info.is_some_and(|info| info.shard.jurisdiction.as_str() == code) {
            return Ok(Some(store));
        }
    }
    Ok(None)
}

impl Story {
    /// Stops all vaults, or only the named one, applies `change` to each record store of `code`,
    /// and restarts them.
    pub(super) async fn change_stores(
        &mut self,
        code: &str,
        only: Option<&str>,
        change: impl Fn(&RecordStore) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let vaults: Vec<String> = self
            .cluster
            .stage
            .layout
            .services()
            .iter()
            .map(|service| service.name.to_string())
            .filter(|name| match only {
                Some(only) => name == only,
                None => name.starts_with("vault-"),
            })
            .collect();

        for vault in &vaults {
            self.cluster.stage.stop(vault).map_err(failed)?;
        }

        let mut changed = 0;
        for vault in &vaults {
            if let Some(store) = open_store(&self.data(vault), code)? {
                change(&store)?;
                store.checkpoint()?;
                changed += 1;
            }
        }

        let least = if only.is_some() { 1 } else { 3 };
        ensure!(changed >= least, "{changed} vaults have records of {code}");
        for vault in &vaults {
            self.cluster.stage.start_one(vault).map_err(failed)?;
        }

        for vault in &vaults {
            self.cluster.ready(vault).await?;
        }

        Ok(())
    }
}
