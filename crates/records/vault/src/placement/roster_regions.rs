//! Follows the regions that the provider's roster gives each jurisdiction. They come from the
//! vault's signed bundle, or from a file beside a hand-written configuration, so no other vault can
//! change them.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use arc_swap::ArcSwapOption;
use bailiwick_api::Refusal;
use bailiwick_consensus::Host;
use bailiwick_daemon::files;
use bailiwick_daemon::watcher::{AcceptedBundle, bundle_folder};
use bailiwick_types::{Jurisdiction, Region, RejectionCode};

const RELOAD_PERIOD: Duration = Duration::from_secs(1);

type RegionTable = BTreeMap<Jurisdiction, Vec<Region>>;

/// Each jurisdiction's regions, if this vault has a bundle or a file with them.
pub(crate) struct RosterRegions {
    bundle: AcceptedBundle,
    file: Option<PathBuf>,
    table: ArcSwapOption<RegionTable>,
}

impl RosterRegions {
    /// Reads the regions, and makes them the host's ceiling.
    pub(crate) fn load(
        bundle: AcceptedBundle,
        file: Option<PathBuf>,
        host: &Host,
    ) -> anyhow::Result<Arc<Self>> {
        let table = ArcSwapOption::empty();
        let regions = Self {
            bundle,
            file,
            table,
        };
        regions.reload(host)?;
        Ok(Arc::new(regions))
    }

    pub(crate) fn is_missing(&self) -> bool {
        self.table.load().is_none()
    }

    /// Keeps the host's ceiling up to date. Never returns.
    pub(crate) async fn follow(self: Arc<Self>, host: Arc<Host>) {
        let mut reported = None;
        loop {
            tokio::time::sleep(RELOAD_PERIOD).await;
            let fault = self.reload(&host).err().map(|error| format!("{error:#}"));
            if let Some(error) = fault.as_ref().filter(|_| fault != reported) {
                tracing::error!(%error, "the earlier regions stay in use");
            }
            reported = fault;
        }
    }

    fn reload(&self, host: &Host) -> anyhow::Result<()> {
        if let Some(table) = self.read()?
            && self.table.load().as_deref() != Some(&table)
        {
            host.set_ceiling(table.clone());
            self.table.store(Some(Arc::new(table)));
            tracing::info!("the roster's regions are loaded");
        }
        Ok(())
    }

    fn read(&self) -> anyhow::Result<Option<RegionTable>> {
        if let Some(bundle) = self.bundle.borrow().as_ref() {
            return Ok(Some(
                bundle
                    .own
                    .jurisdictions
                    .iter()
                    .map(|entry| (entry.code, entry.regions.clone()))
                    .collect(),
            ));
        }

        anyhow::ensure!(bundle_folder().is_none(), "cannot read the accepted bundle");
        let Some(path) = &self.file else {
            return Ok(None);
        };

        let context = || format!("cannot use {}", path.display());
        let text = files::optional(std::fs::read_to_string(path)).with_context(context)?;
        text.map(|text| toml::from_str(&text))
            .transpose()
            .with_context(context)
    }

    /// Returns the first of these regions that the roster does not give a jurisdiction which it
    /// lists.
    pub(crate) fn first_outside<'a>(
        &self,
        code: Jurisdiction,
        regions: impl IntoIterator<Item = &'a Region>,
    ) -> Option<&'a Region> {
        let table = self.table.load_full()?;
        let listed = table.get(&code)?;
        regions.into_iter().find(|region| !listed.contains(region))
    }

    /// Refuses an operator's change from the `present` regions if it adds one outside the roster.
    pub(crate) fn check_change(
        &self,
        code: Jurisdiction,
        present: &[Region],
        wanted: &[Region],
    ) -> Result<(), Refusal> {
        let added = wanted.iter().filter(|region| !present.contains(region));
        let Some(region) = self.first_outside(code, added) else {
            return Ok(());
        };

        let remedy = match self.file.as_ref().filter(|_| self.bundle.borrow().is_none()) {
            Some(path) => format!(
                "add it to {} and that file of each other vault, and add its vaults to the trust files",
                path.display()
            ),
            None => "name the old and the new regions with `bailiwick org admit --region`, and hand out the bundles".to_owned(),
        };

        Err(Refusal::Rejected {
            code: RejectionCode::Placement,
            message: format!(
                "the roster does not allow {code} in the region {region}: first {remedy}"
            ),
        })
    }
}
