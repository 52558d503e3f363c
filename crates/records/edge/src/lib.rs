//! The edge service, which receives records from backends as JSON over mutual TLS. It validates and
//! normalises each record, chooses its jurisdiction, pseudonymises it and seals it. It acknowledges
//! a record once a majority of the group's vaults has it on disk.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The edge is the only process that sees a record's phone number or IP address before a recipient
//! does.

mod accounts;
mod admission;
mod api;
pub mod config;
mod deferred;
mod deletions;
mod earlier_custody;
mod endings;
mod feeds;
mod high_water;
mod ingest;
mod key_choice;
mod metrics;
mod number_lookups;
mod number_rows;
mod outbox;
mod propagation;
mod put;
mod refusals;
mod reload;
mod silence;
mod thefts;
mod time_checks;
mod timed_event;
mod vault_clocks;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bailiwick_api::services::JurisdictionReport;
use bailiwick_client::leaders::LeaderWatch;
use bailiwick_client::normalise::{RangePolicy, RecordKey, Rules};
use bailiwick_client::partitions::CustodySealing;
use bailiwick_client::retention::RetentionCache;
use bailiwick_client::sealing::SealingIdentity;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_daemon::current::Current;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_daemon::health::{self, Health, ServiceKind};
use bailiwick_daemon::reporting::{Reporting, TrustComparison};
use bailiwick_daemon::trust_source::TrustSource;
use bailiwick_daemon::{disk_space, files, process, reporting, revocations, service};
use bailiwick_envelope::{HashTag, MacTag, SigningKey, hash, mac};
use bailiwick_service::http;
use bailiwick_threshold::PseudonymKey;
use bailiwick_transport::{Procedure, TlsIdentity};
use bailiwick_types::{Category, Jurisdiction, Name, PeerRole};
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;
use zeroize::Zeroizing;

use config::EdgeConfig;
use high_water::HighWaterFile;
use metrics::EdgeMetrics;
use number_lookups::NumberLookups;
use outbox::Outbox;
use thefts::StolenBackends;

/// How long an append may take before its outcome is reported as unknown.
const DEADLINE: Duration = Duration::from_secs(15);

/// One jurisdiction that this edge writes to.
struct Custody {
    pseudonym_key: PseudonymKey,
    sealing: CustodySealing,
    retention: RetentionCache,
    /// The kinds of record that can be searched by value in this jurisdiction.
    search: BTreeSet<Category>,
}

type Custodies = BTreeMap<Jurisdiction, Arc<Custody>>;

/// A running edge, under one version of its trust file.
struct Edge {
    config: EdgeConfig,
    rules: Rules,
    custodies: Custodies,
    /// The jurisdictions that were added while the edge was running, and have no session yet.
    awaited: Custodies,
    identity: Arc<SealingIdentity>,
    leaders: LeaderWatch,
    silence: Arc<silence::SilenceProbe>,
    /// Whether the edge has ever been able to store records for all of its jurisdictions at the
    /// same time.
    was_ready: AtomicBool,
    record_key: Arc<RecordKey>,
    lookups: NumberLookups,
    stolen: Arc<StolenBackends>,
    schedules: Arc<key_choice::Schedules>,
    vault_clocks: Arc<Mutex<vault_clocks::VaultClocks>>,
    cluster: Cluster,
    metrics: Arc<EdgeMetrics>,
    outbox: Arc<Outbox>,
    source: Arc<TrustSource>,
    trust_comparison: TrustComparison,
}

/// Runs an edge until `stop` is cancelled.
///
/// # Errors
/// Returns an error if a problem with the configuration, a key or trust file, the disk or a socket
/// prevents the edge from starting.
pub fn run(config: EdgeConfig, stop: CancellationToken) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        let tls = service::read_identity(&config.tls, &config.trust_domain, &config.data)?;
        service::ensure_own(&tls, PeerRole::Edge, &config.name)?;
        service::prepare_data(&config.data)?;

        let mut registry = prometheus_client::registry::Registry::default();
        let metrics = EdgeMetrics::register(&mut registry);
        let edge = Current::new(Arc::new(Edge::start(config.clone(), &tls, metrics)?));
        bailiwick_daemon::watcher::start(&tls, Some(&edge.get().source));
        revocations::follow_cluster(&edge.get().cluster, stop.clone());

        let listener = service::listen(&config.listen).await?;
        process::register(&mut registry, edge.clone(), &tls, &config.data);
        health::serve(&config.health, edge.clone(), registry, stop.clone()).await?;
        reporting::start(edge.clone(), edge.get().cluster.clone(), stop.clone());
        tracing::info!(name = %config.name, listen = config.listen, "edge is up");
        tokio::spawn(
            stop.clone()
                .run_until_cancelled_owned(deferred::run(edge.clone())),
        );

        tokio::spawn(
            stop.clone()
                .run_until_cancelled_owned(vault_clocks::follow(edge.clone())),
        );

        let routes = http::Switch::new(api::router(edge.get()));
        let router = routes.router();
        tokio::spawn(
            stop.clone()
                .run_until_cancelled_owned(thefts::follow(edge.clone())),
        );
        tokio::spawn(
            stop.clone()
                .run_until_cancelled_owned(key_choice::follow(edge.clone())),
        );

        tokio::spawn(
            stop.clone()
                .run_until_cancelled_owned(reload::run(edge, routes)),
        );
        http::serve(listener, tls, Procedure::PutRecords, router, stop).await;
        Ok(())
    })
}

/// Builds the edge's OpenAPI document.
pub fn openapi() -> serde_json::Value {
    api::document()
}

impl Edge {
    fn start(
        config: EdgeConfig,
        tls: &Arc<TlsIdentity>,
        metrics: EdgeMetrics,
    ) -> anyhow::Result<Self> {
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: tls.clone(),
            deadline: DEADLINE,
        })
        .with_signing_key(files::read_signing_key(&config.signing_key)?);

        let high_water = HighWaterFile::open(&config.data.join("high-water"))?;
        let outbox = config.data.join("outbox");
        let outbox = Outbox::open(&outbox)
            .map_err(|error| anyhow::anyhow!("cannot create {}: {error}", outbox.display()))?;
        let jurisdictions: Vec<Jurisdiction> = config.pseudonym_keys.keys().copied().collect();
        let source = TrustSource::open(&config.trust, &config.data, config.trust_signer);
        let trusted = service::load_trust(&source, &jurisdictions)?;
        let identity = Arc::new(SealingIdentity {
            edge: config.name.clone(),
            key: files::read_signing_key(&config.signing_key)?,
            trust: trusted.trust,
            session_lifetime: config.session_lifetime(),
            high_water: Arc::new(high_water),
        });

        let custodies = start_custodies(&config, &cluster, &identity)?;
        let rules = Rules {
            ranges: RangePolicy {
                allow_documentation: config.allow_documentation_ranges,
            },
            served: custodies.keys().copied().collect(),
            unknown: Some(config.unknown),
            unserved: config.unserved,
            unplanned: config.unplanned,
            territories: config.territories.clone(),
        };

        let record_key = Arc::new(record_key(&config, &identity.key)?);
        Ok(Self {
            leaders: LeaderWatch::start(cluster.clone(), custodies.keys().copied().collect()),
            was_ready: AtomicBool::new(false),
            config,
            rules,
            record_key,
            silence: Arc::default(),
            lookups: NumberLookups::default(),
            stolen: Arc::default(),
            schedules: Arc::default(),
            vault_clocks: Arc::default(),
            cluster,
            custodies,
            awaited: Custodies::new(),
            identity,
            metrics: Arc::new(metrics),
            outbox: Arc::new(outbox),
            source,
            trust_comparison: TrustComparison::default(),
        })
    }

    fn all_custodies(&self) -> impl Iterator<Item = (&Jurisdiction, &Arc<Custody>)> {
        self.custodies.iter().chain(&self.awaited)
    }
}

/// Starts to open sessions for each configured jurisdiction.
fn start_custodies(
    config: &EdgeConfig,
    cluster: &Cluster,
    identity: &Arc<SealingIdentity>,
) -> anyhow::Result<Custodies> {
    anyhow::ensure!(
        config.pseudonym_keys.contains_key(&config.unknown),
        "unknown: {} has no entry in `pseudonym_keys`",
        config.unknown,
    );

    // Read all keys first, so that a missing one costs no sessions.
    let keys = config
        .pseudonym_keys
        .iter()
        .map(|(jurisdiction, path)| Ok((*jurisdiction, files::read_pseudonym_key(path)?)))
        .collect::<anyhow::Result<Vec<_>>>()?;
    cluster.trust_voters(&identity.trust);

    let start = |(jurisdiction, pseudonym_key): (Jurisdiction, PseudonymKey)| {
        let trusted = identity.trust.jurisdiction(jurisdiction);
        let custody = Custody {
            pseudonym_key,
            retention: RetentionCache::new(cluster.clone(), jurisdiction),
            sealing: CustodySealing::start(cluster.clone(), jurisdiction, identity.clone(), 1),
            search: trusted
                .map(|trusted| trusted.search.clone())
                .unwrap_or_default(),
        };
        (jurisdiction, Arc::new(custody))
    };

    Ok(keys.into_iter().map(start).collect())
}

/// The reason that an edge cannot store records for a jurisdiction.
enum Obstacle {
    /// A group of the jurisdiction has no leader. This is the vaults' problem, and affects every
    /// edge.
    NoLeader(Jurisdiction),
    /// The edge has no confirmed session, for the given reason.
    NoSession(Jurisdiction, String),
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoLeader(of) => write!(f, "{of}: no vault leads a group for its records"),
            Self::NoSession(of, reason) => write!(f, "{of}: no confirmed session: {reason}"),
        }
    }
}

impl Edge {
    fn obstacles(&self) -> Vec<Obstacle> {
        let without_leader = self.leaders.without_leader();
        let obstacle = |(&of, custody): (&Jurisdiction, &Arc<Custody>)| {
            if without_leader.contains(&of) {
                return Some(Obstacle::NoLeader(of));
            }
            Some(Obstacle::NoSession(of, custody.sealing.fault()?))
        };
        self.custodies.iter().filter_map(obstacle).collect()
    }

    /// Returns whether the edge can still store records for at least one jurisdiction.
    fn serves_despite(&self, obstacles: &[Obstacle]) -> bool {
        obstacles.len() < self.custodies.len()
    }
}

/// Loads the key that derives ranks and rows' ids. If none is configured, it derives a key from the edge's
/// signing key, which no other edge has.
fn record_key(config: &EdgeConfig, signing: &SigningKey) -> anyhow::Result<RecordKey> {
    if let Some(path) = &config.record_key {
        return Ok(RecordKey::new(*files::read_secret(path)?));
    }
    let own = hash(HashTag::Record, |e| {
        e.text(config.name.as_str());
    });
    let seed = Zeroizing::new(signing.to_bytes());
    Ok(RecordKey::new(mac(&seed, MacTag::Record, &own.0)))
}

impl Reporting for Edge {
    fn jurisdictions(&self) -> Vec<JurisdictionReport> {
        reporting::trusted_jurisdictions(&self.identity.trust, self.custodies.keys().copied())
    }

    fn trust_comparison(&self) -> &TrustComparison {
        &self.trust_comparison
    }

    fn warnings(&self) -> Vec<String> {
        self.metrics.feeds.faults(Instant::now())
    }

    fn certificate_added(self: Arc<Self>, jurisdiction: Jurisdiction) {
        tokio::spawn(async move {
            if let Some(custody) = self.custodies.get(&jurisdiction) {
                custody.sealing.refresh_certificate().await;
            }
        });
    }
}

impl Health for Edge {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Edge
    }

    fn name(&self) -> &Name {
        &self.config.name
    }

    fn listen(&self) -> Option<&str> {
        Some(&self.config.listen)
    }

    /// Returns the reasons that the edge is not ready. It is ready while it can seal for every
    /// jurisdiction. After it has been ready once, it tolerates jurisdictions without a leader as
    /// long as it can store for at least one.
    fn missing(&self) -> Vec<String> {
        let mut obstacles = self.obstacles();
        if obstacles.is_empty() {
            self.was_ready.store(true, Ordering::Relaxed);
        }
        if self.was_ready.load(Ordering::Relaxed) && self.serves_despite(&obstacles) {
            obstacles.retain(|obstacle| matches!(obstacle, Obstacle::NoSession(..)));
        }
        obstacles.iter().map(Obstacle::to_string).collect()
    }

    fn serves_in_part(&self) -> bool {
        self.serves_despite(&self.obstacles())
    }

    fn degraded(&self) -> Vec<String> {
        let awaited = self.awaited.iter().filter_map(|(jurisdiction, custody)| {
            let reason = if custody.sealing.of(0).is_some() {
                custody.sealing.fault()?
            } else {
                "the vaults do not list this jurisdiction".to_owned()
            };
            Some(format!(
                "{jurisdiction}: not served yet, because it has no session: {reason}"
            ))
        });

        let without_numbers = self.custodies.iter().filter_map(|(jurisdiction, custody)| {
            let reason = custody.sealing.number_fault()?;
            Some(format!(
                "{jurisdiction}: no phone number can be stored: {reason}"
            ))
        });

        self.source
            .fault()
            .into_iter()
            .chain(self.clock_faults())
            .chain(disk_space::fault(&self.config.data))
            .chain(awaited)
            .chain(without_numbers)
            .chain(self.cluster.tls().expiring_backends())
            .chain(self.trust_comparison.faults())
            .chain(self.obstacles().iter().map(Obstacle::to_string))
            .collect()
    }

    fn before_scrape(&self) {
        let without_leader = self.leaders.without_leader();
        for (jurisdiction, custody) in &self.custodies {
            let metrics = &self.metrics;
            let of = *jurisdiction;
            let sealing = &custody.sealing;
            metrics.leaders.set(of, !without_leader.contains(&of));
            metrics.queued.set(of, sealing.queued());
            metrics.sessions.set(of, sealing.is_ready());
            metrics.frozen.set(of, sealing.is_frozen());

            let unconfirmed = sealing.unconfirmed().as_secs();
            metrics.unconfirmed.set(of, unconfirmed);
            let contradictions = metrics.contradictions.get_or_create(&of.into());

            // Use `fetch_max`, so that two concurrent scrapes do not count the same events twice.
            contradictions
                .inner()
                .fetch_max(sealing.contradictions(), Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests;
