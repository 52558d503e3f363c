//! Puts a new version of the trust file into force while the approver runs.
//!
//! The approver builds a new [`Approver`] that shares the keys, the key store and the connections.
//! Each jurisdiction's follower stops between two events, and is built again from the disk, as at a
//! start. No check that was made under the old trust file therefore counts under the new one.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_calls::Cluster;
use bailiwick_daemon::current::Current;
use bailiwick_daemon::trust_source::Version;
use bailiwick_release_checks::TrustFile;
use bailiwick_types::Jurisdiction;
use tokio::runtime::Handle;
use tokio::task::{JoinSet, spawn_blocking};
use tokio_util::sync::CancellationToken;

use crate::config::ApproverConfig;
use crate::follow::jurisdiction_follower::JurisdictionFollower;
use crate::reviewers::{Questions, ReviewService};
use crate::{Approver, empty_followed_logs, own_trust, pseudonym_keys};

/// The delay before trying again to build a follower, after a fault of the disk.
const RETRY: Duration = Duration::from_secs(5);

/// The tasks that follow the logs. Each jurisdiction has exactly one, so that two followers never
/// write the same files.
pub(super) struct Followers {
    current: Arc<Current<Approver>>,
    stop: CancellationToken,
    started: BTreeSet<Jurisdiction>,
    tasks: JoinSet<()>,
}

impl Followers {
    /// Starts to follow the log of each jurisdiction that the approver serves.
    ///
    /// # Errors
    /// Fails if a follower cannot be built from the trust file and the disk.
    pub(super) async fn start(
        current: Arc<Current<Approver>>,
        stop: CancellationToken,
    ) -> anyhow::Result<Self> {
        let approver = current.get();
        let mut followers = Self {
            current,
            stop,
            started: BTreeSet::new(),
            tasks: JoinSet::new(),
        };
        for jurisdiction in &approver.config.jurisdictions {
            let follower = approver.new_follower(*jurisdiction).await?;
            followers.spawn(*jurisdiction, Some(Box::new(follower)));
        }
        Ok(followers)
    }

    fn spawn(&mut self, jurisdiction: Jurisdiction, first: Option<Box<JurisdictionFollower>>) {
        if self.started.insert(jurisdiction) {
            self.tasks.spawn(run_followers(
                jurisdiction,
                first,
                self.current.clone(),
                self.stop.clone(),
            ));
        }
    }

    /// Applies each new version of the trust file until the approver is told to stop, and then
    /// waits for the followers to end. `cluster` gets the seeds that come with each version.
    pub(super) async fn run(mut self, console: Option<Arc<Questions>>, cluster: &Cluster) {
        let source = self.current.get().source.clone();
        let mut updates = source.updates();
        let stop = self.stop.clone();
        while let Some(version) = stop.run_until_cancelled(updates.next()).await {
            match self
                .apply(version.clone(), console.as_deref(), cluster)
                .await
            {
                Ok(()) => source.confirm(&version),
                Err(error) => source.refuse(&error),
            }
        }
        while self.tasks.join_next().await.is_some() {}
    }

    async fn apply(
        &mut self,
        version: Version,
        console: Option<&Questions>,
        cluster: &Cluster,
    ) -> anyhow::Result<()> {
        let before = self.current.get();
        let (next, service) = spawn_blocking(move || {
            let next = Arc::new(before.with_new_trust(&version)?);
            let service = ReviewService::open(next.clone())?;
            next.source.save(&version)?;
            own_trust::keep_policy_copies(&next.config, &next.trust_file)?;
            anyhow::Ok((next, service))
        })
        .await??;
        if let Some(console) = console {
            console.set(service);
        }

        next.vaults.set_seeds(next.config.seeds.clone());
        cluster.set_seeds(next.config.seeds.clone());
        next.limit_to_voters(cluster);
        self.current.replace(next.clone()).replaced.cancel();

        for jurisdiction in &next.config.jurisdictions {
            if !self.started.contains(jurisdiction) {
                next.metrics.add(*jurisdiction);
                self.spawn(*jurisdiction, None);
            }
        }

        Ok(())
    }
}

/// Runs one follower after the other for a jurisdiction, until `stop` is cancelled.
async fn run_followers(
    jurisdiction: Jurisdiction,
    mut next: Option<Box<JurisdictionFollower>>,
    current: Arc<Current<Approver>>,
    stop: CancellationToken,
) {
    loop {
        if let Some(follower) = next.take() {
            Box::pin(follower.run(stop.clone())).await;
        }
        if stop.is_cancelled() {
            return;
        }

        let approver = current.get();
        if !approver.config.jurisdictions.contains(&jurisdiction) {
            stop.run_until_cancelled(approver.replaced.cancelled())
                .await;
            continue;
        }

        // Reading a long log and unwrapping keys must not hold up the other jurisdictions.
        let runtime = Handle::current();
        let built = spawn_blocking(move || {
            runtime
                .block_on(approver.new_follower(jurisdiction))
                .map(Box::new)
        });

        match built.await.unwrap_or_else(|error| Err(error.into())) {
            Ok(follower) => next = Some(follower),
            Err(error) => {
                let error = format!("{error:#}");
                tracing::error!(jurisdiction = %jurisdiction, error, "alarm: cannot follow the log under the new trust file");
                stop.run_until_cancelled(tokio::time::sleep(RETRY)).await;
            }
        }
    }
}

impl Approver {
    /// Builds the state for a new version of the trust file, with the jurisdictions and seeds that
    /// the configuration file names now. It blocks, and changes nothing.
    fn with_new_trust(&self, version: &Version) -> anyhow::Result<Self> {
        let mut config = self.config.clone();
        if let Some(file) = &self.config.file {
            let on_disk = ApproverConfig::load(file)?;
            config.jurisdictions = on_disk.jurisdictions;
            config.pseudonym_keys = on_disk.pseudonym_keys;
            config.seeds = on_disk.seeds;
        }

        let trust_file = TrustFile::parse(version.text())?;
        own_trust::check(&config, &self.keystore, &trust_file)?;
        let mut followed = empty_followed_logs(&config);
        for (jurisdiction, log) in &mut followed {
            if let Some(existing) = self.followed.get(jurisdiction) {
                *log = existing.clone();
            }
        }

        let next = Self {
            options: self.options.clone(),
            tls: self.tls.clone(),
            vaults: self.vaults.clone(),
            source: self.source.clone(),
            trust_file,
            replaced: CancellationToken::new(),
            pseudonyms: pseudonym_keys(&config)?,
            keys: self.keys.clone(),
            keystore: self.keystore.clone(),
            metrics: self.metrics.clone(),
            followed,
            console: self.console.clone(),
            reasons: self.reasons.clone(),
            disk_check: self.disk_check.clone(),
            config,
        };

        for jurisdiction in &next.config.jurisdictions {
            self.check_reloaded(&next, *jurisdiction)
                .with_context(|| jurisdiction.to_string())?;
        }

        Ok(next)
    }

    /// Finds the mistakes that would stop a follower, while the old follower still runs.
    fn check_reloaded(&self, next: &Self, jurisdiction: Jurisdiction) -> anyhow::Result<()> {
        let trust = next.jurisdiction_trust(jurisdiction)?;
        next.checked_seat(&self.keys.blocking_lock(), trust)?;
        anyhow::ensure!(!trust.voters().is_empty(), "it lists no voters");
        if let Ok(before) = self.jurisdiction_trust(jurisdiction) {
            anyhow::ensure!(
                before.origin() == trust.origin() || trust.continuation().is_some(),
                "it changes `origin` without `continues`"
            );
        }
        Ok(())
    }
}
