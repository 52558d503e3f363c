//! Puts a new version of the trust file into force while the edge runs, without refusing a record.
//!
//! The edge opens sessions under the new trust file while the old ones still take records, and only
//! then switches. A new jurisdiction is served once it has a session, because the other
//! organisation and the operator may need hours to add it. Until then, its records are treated as
//! before, except that an edge which keeps other countries' records has them sent again.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_client::leaders::LeaderWatch;
use bailiwick_client::normalise::{Rules, Unserved};
use bailiwick_client::sealing::SealingIdentity;
use bailiwick_daemon::current::Current;
use bailiwick_daemon::reporting::Reporting;
use bailiwick_daemon::service;
use bailiwick_daemon::trust_source::Version;
use bailiwick_service::http::Switch;
use bailiwick_types::Jurisdiction;
use bailiwick_types::limits::SESSION_LIFETIME;
use tokio::time::{sleep, timeout};

use super::config::EdgeConfig;
use super::{Custodies, DEADLINE, Edge, api, start_custodies};

/// How long the old sessions stay in use while there are no new ones. When an approver hangs, a
/// session takes ten seconds to open. The new file may also forbid the current keys, so the wait
/// must end.
const SESSION_PATIENCE: Duration = Duration::from_secs(20);
/// How often to check whether sessions have opened.
const LOOK_PERIOD: Duration = Duration::from_millis(200);

/// Applies each new version of the trust file, and starts to serve new jurisdictions.
pub(super) async fn run(current: Arc<Current<Edge>>, routes: Switch) {
    let source = current.get().source.clone();
    let mut updates = source.updates();
    let switch = |next: Edge| {
        let next = Arc::new(next);
        routes.set(api::router(next.clone()));
        tokio::spawn(retire(current.replace(next.clone())));

        // If keys were certified while the new sessions opened, only the old state has heard of it.
        for jurisdiction in next.custodies.keys() {
            next.clone().certificate_added(*jurisdiction);
        }
    };

    loop {
        let edge = current.get();
        tokio::select! {
            version = updates.next() => match edge.reloaded(&version).await {
                Ok(next) => {
                    switch(next);
                    source.confirm(&version);
                }
                Err(error) => source.refuse(&error),
            },
            () = edge.until_awaited_is_ready() => {
                let all = edge.all_custodies().map(|(jurisdiction, custody)| (*jurisdiction, custody.clone()));
                switch(edge.with(edge.config.clone(), edge.identity.clone(), all.collect()));
            }
        }
    }
}

/// Keeps a replaced state until its calls have ended, and a second voter has confirmed its blocks.
async fn retire(edge: Arc<Edge>) {
    sleep(2 * DEADLINE).await;
    let is_confirmed = || {
        edge.custodies
            .values()
            .all(|custody| custody.sealing.unconfirmed().is_zero())
    };
    let _ = timeout(SESSION_LIFETIME, until(is_confirmed)).await;
}

async fn until(holds: impl Fn() -> bool) {
    while !holds() {
        sleep(LOOK_PERIOD).await;
    }
}

impl Edge {
    /// Fails for a new jurisdiction that has no session yet. The sender must then try again.
    pub(super) fn check_not_awaited(&self, custody: Jurisdiction) -> Result<(), FieldError> {
        if !self.awaited.contains_key(&custody) {
            return Ok(());
        }
        let message = format!("{custody} is not served yet: send this again later");
        let code = FieldErrorCode::NoSession;
        Err(FieldError::new("residence", code, &message))
    }

    async fn until_awaited_is_ready(&self) {
        if self.awaited.is_empty() {
            return std::future::pending().await;
        }
        until(|| {
            self.awaited
                .values()
                .any(|custody| custody.sealing.is_ready())
        })
        .await;
    }

    /// Builds the state for a new version of the trust file, with the jurisdictions and seeds that
    /// the configuration file names now, and waits for its sessions.
    async fn reloaded(&self, version: &Version) -> anyhow::Result<Self> {
        let mut config = self.config.clone();
        if let Some(file) = &self.config.file {
            let on_disk = EdgeConfig::load(file)?;
            config.pseudonym_keys = on_disk.pseudonym_keys;
            config.seeds = on_disk.seeds;
            config.unserved = on_disk.unserved;
            config.earlier_custody = on_disk.earlier_custody;
            config.territories = on_disk.territories;
            config.store_only = on_disk.store_only;
            config.store_foreign_numbers = on_disk.store_foreign_numbers;

            if config.pseudonym_keys.contains_key(&on_disk.unknown) {
                config.unknown = on_disk.unknown;
            }
        }

        let jurisdictions: Vec<Jurisdiction> = config.pseudonym_keys.keys().copied().collect();
        let identity = Arc::new(SealingIdentity {
            edge: self.identity.edge.clone(),
            key: self.identity.key.clone(),
            trust: service::check_trust(version.text(), &jurisdictions)?,
            session_lifetime: self.identity.session_lifetime,
            high_water: self.identity.high_water.clone(),
        });
        let all = start_custodies(&config, &self.cluster, &identity)?;

        self.source.save(version)?;
        self.cluster.set_seeds(config.seeds.clone());
        let has_caught_up = || {
            all.iter().all(|(jurisdiction, new)| {
                let is_working = self
                    .custodies
                    .get(jurisdiction)
                    .is_some_and(|old| old.sealing.is_ready());
                !is_working || new.sealing.fault().is_none()
            })
        };

        let _ = timeout(SESSION_PATIENCE, until(has_caught_up)).await;
        Ok(self.with(config, identity, all))
    }

    /// Builds a state that serves those of `all` that this one serves, and those that have a
    /// session.
    fn with(&self, config: EdgeConfig, identity: Arc<SealingIdentity>, all: Custodies) -> Self {
        let (custodies, awaited): (Custodies, Custodies) =
            all.into_iter().partition(|(jurisdiction, custody)| {
                self.custodies.contains_key(jurisdiction) || custody.sealing.is_ready()
            });
        for jurisdiction in custodies
            .keys()
            .filter(|jurisdiction| !self.custodies.contains_key(jurisdiction))
        {
            tracing::info!(%jurisdiction, "serving a new jurisdiction");
        }

        // Other edges may already serve an awaited jurisdiction, so its records must not go
        // elsewhere.
        let reserved = awaited
            .keys()
            .filter(|_| config.unserved == Unserved::Unknown);
        let served: BTreeSet<Jurisdiction> = custodies.keys().chain(reserved).copied().collect();

        // While a jurisdiction is awaited, a territory may still need the state that it had before.
        let before = self
            .rules
            .territories
            .iter()
            .filter(|_| !awaited.is_empty());
        let territories: BTreeMap<Jurisdiction, Jurisdiction> = before
            .chain(&config.territories)
            .map(|(territory, state)| (*territory, *state))
            .filter(|(territory, state)| !served.contains(territory) && served.contains(state))
            .collect();
        let rules = Rules {
            // A new default takes over once it is served.
            unknown: served.get(&config.unknown).copied().or(self.rules.unknown),
            served,
            unserved: config.unserved,
            territories,
            ..self.rules.clone()
        };

        Self {
            leaders: LeaderWatch::start(self.cluster.clone(), custodies.keys().copied().collect()),
            was_ready: AtomicBool::new(self.was_ready.load(Ordering::Relaxed)),
            config,
            rules,
            custodies,
            awaited,
            identity,
            record_key: self.record_key.clone(),
            lookups: self.lookups.clone(),
            vault_clocks: self.vault_clocks.clone(),
            silence: self.silence.clone(),
            stolen: self.stolen.clone(),
            schedules: self.schedules.clone(),
            cluster: self.cluster.clone(),
            metrics: self.metrics.clone(),
            outbox: self.outbox.clone(),
            source: self.source.clone(),
            trust_comparison: self.trust_comparison.clone(),
        }
    }
}
