//! Starts a vault from its configuration, and shuts it down cleanly.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::Context;
use arc_swap::ArcSwap;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_consensus::{GroupKind, GroupSpec, Host, HostOptions, RaftTimings, machines_up_to};
use bailiwick_daemon::config::{NOTE_KEY, is_for_production};
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::publishing::shelf::Shelf;
use bailiwick_daemon::{clock, files, health, lifecycle, process, service, watcher};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_service::config::VaultConfig;
use bailiwick_shard::CommandVersion;
use bailiwick_transport::{Hello, Server, ServerOptions, TlsIdentity};
use bailiwick_types::{GroupId, NodeId};
use futures::future::BoxFuture;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::cluster::disk_file::DiskFile;
use super::cluster::health::HealthWatch;
use super::cluster::pressure::reserve_bytes;
use super::cluster::relay::Relays;
use super::cluster::services::ServiceBoard;
use super::cluster::versions::Versions;
use super::cosigning::witnesses::OutsideWitness;
use super::metrics::Scrape;
use super::metrics::counters::VaultMetrics;
use super::placement::roster_regions::RosterRegions;
use super::publication::published::PublishedLogs;
use super::requests::spool::Spool;
use super::snapshots::Snapshots;
use super::{AllowedRegions, Vault};
use crate::backup::abandoned_nodes::abandoned_nodes;
use crate::backup::restore::is_unfinished;

/// The timeout for a call to another group's leader. It is shorter than the clients' timeout.
const PEER_DEADLINE: Duration = Duration::from_secs(5);
/// The maximum number of voters in the directory's group. All other vaults are learners, which
/// replicate it without voting.
const DIRECTORY_VOTERS: usize = 5;

/// Options for starting a vault that are not in its configuration file.
#[derive(Clone, Copy, Debug)]
pub struct VaultOptions {
    /// The newest command version that the vault supports. With a value below
    /// [`CommandVersion::NEWEST`], it acts like an earlier build, so that tests can simulate an
    /// upgrade.
    pub commands: CommandVersion,
    /// The protocol versions that the vault supports.
    pub hello: Hello,
}

impl Default for VaultOptions {
    fn default() -> Self {
        Self {
            commands: CommandVersion::NEWEST,
            hello: Hello::default(),
        }
    }
}

/// Runs a vault until `stop` is cancelled.
///
/// # Errors
/// Fails if the vault cannot start because of its configuration, the disk or a socket, or if the
/// cluster refuses its disk or its release.
pub fn run(
    config: VaultConfig,
    options: VaultOptions,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    run_with_regions(config, None, options, stop)
}

/// Works like [`run`]. A vault without a bundle takes each jurisdiction's regions from
/// `regions_file`, if that exists.
///
/// # Errors
/// Fails like [`run`], or if the file is invalid.
pub fn run_with_regions(
    config: VaultConfig,
    regions_file: Option<PathBuf>,
    options: VaultOptions,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        let tls = service::read_identity(&config.tls, &config.trust_domain, &config.data)?;
        let accepted = watcher::start(&tls, None);
        service::prepare_data(&config.data)?;

        let _lock = DataLock::take(&config.data)?;
        anyhow::ensure!(
            !is_unfinished(&config.data),
            "a restore into {} was interrupted: empty the folder and restore again",
            config.data.display()
        );

        let log_was_there = config.data.join("wal").exists();
        let disk =
            DiskFile::open(&config.data, log_was_there).context("cannot check this node's disk")?;
        let allowed = AllowedRegions::default();
        let versions = Arc::new(Versions::new(options.commands));
        let mut host = host_options(&config, options, &tls, &allowed);
        let drawn = versions.clone();
        host.incarnations = Arc::new(move || drawn.draw_incarnation());
        host.severed = abandoned_nodes(&config.data)
            .context("cannot read which nodes were given up for lost")?;

        let host = Host::start(host).context("cannot open the stores")?;
        let watched_bundle = accepted.clone();
        let roster_regions = RosterRegions::load(accepted.clone(), regions_file, &host)?;
        if roster_regions.is_missing()
            && config.seeds.iter().any(|seed| seed.region != config.region)
        {
            let risk = "this vault has no file of regions, so a lying directory could take \
                        records abroad: see docs/operators/hand-written.md";
            anyhow::ensure!(!is_for_production(&config.trust_domain), "{risk}");
            tracing::warn!("{risk}");
        }

        let follow = roster_regions.clone().follow(host.clone());
        tokio::spawn(stop.clone().run_until_cancelled_owned(follow));
        let mut registry = prometheus_client::registry::Registry::default();
        let vault = Arc::new(Vault {
            note_key: note_key(&config.data)?,
            spool: Spool::default(),
            bundles: Shelf::open(watcher::bundle_folder(), accepted),
            services: ServiceBoard::default(),
            backends: Default::default(),
            relays: Relays::default(),
            cosigning: Mutex::default(),
            comparisons: Mutex::default(),
            keep_lists: Mutex::default(),
            leaving: ArcSwap::default(),
            groups: ArcSwap::default(),
            metrics: VaultMetrics::register(&mut registry),
            snapshots: Snapshots::register(&mut registry),
            backups: crate::archive::Progress::default(),
            published: PublishedLogs::open(&config.data)
                .context("cannot read the published checkpoints")?,
            witnesses: config
                .witnesses
                .iter()
                .map(OutsideWitness::new)
                .collect::<Result<_, _>>()
                .context("witnesses")?,
            started_at: clock::now(),
            peers: Cluster::new(ClusterOptions {
                seeds: config
                    .seeds
                    .iter()
                    .map(|seed| seed.address.clone())
                    .collect(),
                tls: tls.clone(),
                deadline: PEER_DEADLINE,
            }),
            host,
            allowed_regions: allowed,
            roster_regions,
            health: HealthWatch::new(watched_bundle),
            learned_peers: Mutex::default(),
            retired: ArcSwap::default(),
            disk,
            versions,
            config,
            stop: stop.clone(),
            failure: Mutex::default(),
        });
        vault.set_peers(vault.seeds());

        let others = vault
            .seeds()
            .into_iter()
            .filter(|seed| seed.id != vault.config.node)
            .map(|seed| seed.address);
        bailiwick_daemon::revocations::follow(&tls, others.collect(), stop.clone());

        let mirror = vault.bundles.clone().mirror(vault.peers.clone());
        tokio::spawn(stop.clone().run_until_cancelled_owned(mirror));
        let listener = service::listen(&vault.config.listen).await?;
        process::register(&mut registry, vault.clone(), &tls, &vault.config.data);

        let serving = ServerOptions {
            hello: options.hello,
            ..ServerOptions::default()
        };
        let server =
            Server::serve(listener, tls, vault.clone(), serving).context("cannot serve")?;
        let server = Arc::new(server);
        vault.services.watch(&server);

        registry.register_collector(Box::new(Scrape {
            vault: vault.clone(),
            server: server.clone(),
        }));
        health::serve(&vault.config.health, vault.clone(), registry, stop.clone()).await?;
        vault.serve_public().await?;
        tracing::info!(node = %vault.config.node, listen = vault.config.listen, "vault node is up");

        let entered = match vault.wait_to_join().await {
            // A directory whose log is damaged can wait minutes for the other vaults.
            Ok(joins) => stop
                .run_until_cancelled(vault.start_directory(joins))
                .await
                .unwrap_or_else(|| Err(anyhow::anyhow!("the vault was stopped"))),
            Err(refusal) => Err(refusal),
        };

        // These tasks are aborted when the set is dropped.
        let mut work = JoinSet::new();
        if entered.is_ok() {
            work.spawn(vault.clone().follow_directory());
            work.spawn(vault.clone().run_snapshot_schedule());
            work.spawn(vault.clone().run_backups());
            work.spawn(vault.clone().reconcile());
            work.spawn(vault.clone().expire_partials());
            work.spawn(vault.clone().probe_voters());
            work.spawn(vault.clone().survey_jurisdictions());
            stop.cancelled().await;
            tracing::info!("vault node is stopping");
        }

        server.shutdown();
        vault.host.shutdown().await;
        if let Some(failure) = crate::lock(&vault.failure).take() {
            return Err(failure);
        }

        match entered {
            // It is not an error if the vault was told to stop while it was waiting to join.
            Err(_) if stop.is_cancelled() => Ok(()),
            entered => entered,
        }
    })
}

fn host_options(
    config: &VaultConfig,
    build: VaultOptions,
    tls: &Arc<TlsIdentity>,
    allowed: &AllowedRegions,
) -> HostOptions {
    let mut options = HostOptions::new(config.node, config.data.clone(), tls.clone());
    options.timings = RaftTimings {
        heartbeat: Duration::from_millis(config.raft.heartbeat_ms),
        election_min: Duration::from_millis(config.raft.election_min_ms),
        election_max: Duration::from_millis(config.raft.election_max_ms),
        ..RaftTimings::default()
    };
    options.set_memory_budget(usize::from(config.cache_mib) << 20);
    if let Some(mib_per_group) = config.cache_mib_per_group {
        options.growth = crate::memory::growth(config.cache_mib, mib_per_group);
    }

    if config.backup.is_some() {
        options.backup_bytes = crate::archive::WAITING_BYTES;
    }

    options.hello = build.hello;
    options.reserve_bytes = reserve_bytes(&config.data);

    // With fewer vaults, the others have no majority that could take this one back.
    options.replaces_damaged_log = config.seeds.len() >= 3;
    options.fatal = Arc::new(|reason| {
        tracing::error!(reason, "the disk failed; this process ends");
        lifecycle::abort();
    });
    if build.commands < CommandVersion::NEWEST {
        options.machines = machines_up_to(build.commands);
    }

    let allowed = allowed.clone();
    let region = config.region.clone();

    // The vault itself refuses any group whose jurisdiction is unknown, or does not allow this
    // region.
    options.placement = Arc::new(move |kind| match kind {
        GroupKind::Directory => true,
        GroupKind::Shard(shard) => allowed
            .load()
            .get(&shard.jurisdiction)
            .is_some_and(|regions| regions.contains(&region)),
    });

    options
}

/// Loads the key with which this vault signs checkpoints, generating it on the first start.
/// Approvers' trust files must list its public key. It signs only checkpoints of committed and
/// applied leaves.
fn note_key(data: &Path) -> anyhow::Result<SigningKey> {
    let path = data.join(NOTE_KEY);
    if !path.exists() {
        let mut secret = zeroize::Zeroizing::new([0; 32]);
        bailiwick_random::fill(secret.as_mut_slice());
        files::write_secret(&path, &secret)?;
    }
    let key = files::read_signing_key(&path)?;
    files::keep_checked(&path).with_context(|| format!("cannot use {}", path.display()))?;
    tracing::info!(key = %IdentityKey::of(&key), "this key signs checkpoints: approvers' trust files must list it");
    Ok(key)
}

impl Vault {
    /// Starts this vault's replica of the directory. A vault that joins an existing cluster does
    /// not create a new directory.
    async fn start_directory(&self, joins: bool) -> anyhow::Result<()> {
        let seeds = if joins { &[][..] } else { &self.config.seeds };
        let mut ids: Vec<NodeId> = seeds.iter().map(|seed| seed.id).collect();
        ids.sort();

        let most = ids.len().min(DIRECTORY_VOTERS);
        let voters = if most > 0 && most.is_multiple_of(2) {
            most - 1
        } else {
            most
        };

        let learners = ids.split_off(voters);
        let spec = GroupSpec {
            id: GroupId::DIRECTORY,
            kind: GroupKind::Directory,
            voters: ids,
            learners,
        };
        self.host
            .ensure_group(spec)
            .await
            .context("cannot start the directory")?;

        self.check_build().await
    }
}
