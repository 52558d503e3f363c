//! The key holder: the server that has the keys of one member of one committee. It connects to the
//! leaders of its jurisdictions, follows their audit logs, and releases its shares for requests
//! that it has verified itself. It listens only on its health port, and on a local socket for its
//! own reviewers' console.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! follow       folds, stores and cosigns the audit logs of its jurisdictions
//! orders       decrypts and assesses orders, and shows them to its reviewers
//! release      checks a request, and releases the shares
//! keys         manages its private keys, from a certificate's draft to their destruction
//! succession   replaces members, and gives successors their parts of old sessions
//! reload       puts a new trust file into force
//! report       reports its own status to the vaults
//! reviewers    opens orders for its reviewers' console, and passes that console's calls on
//! wrapping     encrypts its private keys on disk
//! program      reads the command line of `bailiwick-keyholder`
//! ```
//!
//! docs/auditors/key-holder.md says in which order to read it.

pub mod config;
mod follow;
mod keys;
#[cfg(all(test, feature = "tools"))]
mod kill_tests;
mod metrics;
mod orders;
mod own_trust;
pub mod program;
mod release;
mod reload;
mod report;
pub mod reviewers;
mod succession;
pub mod wrapping;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use arc_swap::ArcSwapOption;
use bailiwick_calls::{Cluster, ClusterOptions};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::console_watch::ConsoleWatch;
use bailiwick_daemon::current::Current;
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::hardening::lock_memory;
use bailiwick_daemon::health::{self, Health, ServiceKind};
use bailiwick_daemon::publishing::confirmation;
use bailiwick_daemon::register_file;
use bailiwick_daemon::trust_in_use::read_policy;
use bailiwick_daemon::trust_source::TrustSource;
use bailiwick_daemon::{disk_space, files, process, reporting, revocations, service, watcher};
use bailiwick_envelope::release::SealedPartial;
use bailiwick_policy::Register;
use bailiwick_release_checks::{
    JurisdictionTrust, LogFollower, MemberKeys, PolicyCopies, Seat, TrustFile,
};
use bailiwick_threshold::PseudonymKey;
use bailiwick_transport::TlsIdentity;
use bailiwick_types::{Digest, Jurisdiction, Name, PeerRole, SelectionId};
use futures::future::BoxFuture;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;
use wrapping::keys_at_rest;

use crate::config::ApproverConfig;
use follow::connections::VaultConnections;
use follow::jurisdiction_follower::JurisdictionFollower;
use metrics::ApproverMetrics;

pub use follow::log_store::read_followed;
pub(crate) use keys::keystore::Keystore;
pub use orders::order_read::{CheckedOrder, PolicyResult, RuleResult};
#[cfg(feature = "full")]
pub use orders::own_copy::read_own_copy;
pub use orders::own_copy::vault_client;
pub use own_trust::trust_obstacles;
#[cfg(feature = "full")]
pub use release::dispute::{read_disputed_header, reveal_disputed_key};
pub use release::ledger::parse_ledger;
pub use succession::parts::PartsFolder;
#[cfg(feature = "full")]
pub use succession::rosters::{offer_keys, sign_update};

/// A sealed partial that is about to be sent to the vaults, which keep it for the recipient.
#[derive(Clone, Debug)]
pub struct OutgoingPartial {
    /// The partial.
    pub sealed: SealedPartial,
    /// The selection that the partial is for.
    pub selection: SelectionId,
    /// The number of records in the selection.
    pub count: u32,
}

/// A hook that replaces a sealed partial before it is sent.
pub type Tamper = Arc<dyn Fn(OutgoingPartial) -> SealedPartial + Send + Sync>;

/// Options for starting an approver that are not in its configuration file.
#[derive(Clone, Default)]
pub struct ApproverOptions {
    /// A hook that replaces every sealed partial before it is sent. Demonstrations use it to
    /// simulate a lying approver.
    ///
    /// # Security
    /// The hook sees only data that is encrypted to the recipient. Anyone who controls an
    /// approver's machine can send invented shares anyway, and the demonstration shows that they
    /// are detected.
    pub tamper: Option<Tamper>,
}

/// The state that the followers of all of an approver's jurisdictions share. A new trust file
/// replaces it with another, which shares everything that changes at run time.
struct Approver {
    config: ApproverConfig,
    options: ApproverOptions,
    tls: Arc<TlsIdentity>,
    vaults: Arc<VaultConnections>,
    source: Arc<TrustSource>,
    /// The trust file in use: the configured one or, if that is unusable, the last one that worked.
    trust_file: TrustFile,
    /// Cancelled when a newer trust file is in force.
    replaced: CancellationToken,
    pseudonyms: BTreeMap<Jurisdiction, PseudonymKey>,
    keys: Arc<Mutex<MemberKeys>>,
    keystore: Arc<Keystore>,
    metrics: Arc<ApproverMetrics>,
    /// The latest folded state of each audit log, for the console's pages. Empty if there is no
    /// console.
    followed: FollowedLogs,
    console: Arc<ConsoleWatch>,
    reasons: Arc<report::WaitReasons>,
    disk_check: Arc<keys::disk_check::DiskCheck>,
}

type FollowedLogs = BTreeMap<Jurisdiction, Arc<ArcSwapOption<LogFollower>>>;

/// Runs an approver until `stop` is cancelled. `serve_console` listens on the socket of its
/// console.
///
/// # Errors
/// Fails if the approver cannot start because of its configuration, a key, a trust or policy file,
/// or the disk.
pub fn run_with(
    config: ApproverConfig,
    options: ApproverOptions,
    serve_console: reviewers::SocketServer,
    stop: CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        match lock_memory() {
            Ok(true) => {}
            Ok(false) => tracing::warn!(
                "private keys may be swapped to disk, because locked memory is limited: set \
                 LimitMEMLOCK=infinity, turn swap off, or encrypt it"
            ),
            Err(error) => {
                tracing::warn!(
                    %error,
                    "private keys may be swapped to disk, because the memory cannot be locked: \
                     turn swap off, or encrypt it"
                );
            }
        }

        let tls = service::read_identity(&config.tls, &config.trust_domain, &config.data)?;
        service::ensure_own(&tls, PeerRole::approver(config.role), &config.name)?;
        service::prepare_data(&config.data)?;

        let _lock = DataLock::take(&config.data).context("cannot lock the data folder")?;
        let keystore = Keystore::open(&config.data, config.wrapping.as_ref())
            .context("cannot open the key store")?;
        let source = own_trust::trust_source(&config);
        let trust_file =
            own_trust::read(&config, &source, &keystore).context("cannot use the trust file")?;
        watcher::start(&tls, Some(&source));

        if rest_in_clear(&config) {
            let risk = "private keys are stored unencrypted: anyone who has a copy of the data \
                        folder, even an old one, has its keys; set `wrapping` and run \
                        `bailiwick key wrap`";
            anyhow::ensure!(!is_for_production(&config.trust_domain), "{risk}");
            tracing::warn!("{risk}");
        }

        let identity = files::read_signing_key(&config.identity_key)?;
        let keys = MemberKeys::new(config.name.clone(), identity);
        let mut registry = prometheus_client::registry::Registry::default();
        let approver = Arc::new(Approver {
            metrics: Arc::new(ApproverMetrics::register(
                &mut registry,
                &config.jurisdictions,
            )),
            followed: empty_followed_logs(&config),
            console: Arc::default(),
            reasons: Arc::default(),
            disk_check: Arc::default(),
            keys: Arc::new(Mutex::new(keys)),
            keystore: Arc::new(keystore),
            source,
            trust_file,
            replaced: CancellationToken::new(),
            vaults: Arc::new(VaultConnections::new(config.seeds.clone(), tls.clone())),
            pseudonyms: pseudonym_keys(&config)?,
            tls,
            options,
            config,
        });

        let config = &approver.config;
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: approver.tls.clone(),
            deadline: reporting::REPORT_PERIOD,
        });
        approver.limit_to_voters(&cluster);
        revocations::follow_cluster(&cluster, stop.clone());

        let current = Current::new(approver.clone());
        let checks = keys::disk_check::run(current.clone());
        tokio::spawn(stop.clone().run_until_cancelled_owned(checks));

        let followers = reload::Followers::start(current.clone(), stop.clone()).await?;
        process::register(&mut registry, current.clone(), &approver.tls, &config.data);
        health::serve(&config.health, current.clone(), registry, stop.clone()).await?;

        let console = reviewers::start(&approver, serve_console, stop.clone());
        let rescues = wrapping::rescue::serve(current.clone(), stop.clone());
        reporting::start(current, cluster.clone(), stop);
        tracing::info!(name = %config.name, "approver is up");
        drop(approver);

        // A rescue must end before the lock on the data folder does.
        tokio::join!(followers.run(console, &cluster), rescues);
        Ok(())
    })
}

fn pseudonym_keys(config: &ApproverConfig) -> anyhow::Result<BTreeMap<Jurisdiction, PseudonymKey>> {
    config
        .pseudonym_keys
        .iter()
        .map(|(jurisdiction, path)| Ok((*jurisdiction, files::read_pseudonym_key(path)?)))
        .collect()
}

/// Returns an empty place for each jurisdiction's log, or none if there is no console.
fn empty_followed_logs(config: &ApproverConfig) -> FollowedLogs {
    config
        .jurisdictions
        .iter()
        .filter(|_| config.console.is_some())
        .map(|jurisdiction| (*jurisdiction, Arc::default()))
        .collect()
}

/// Returns whether private keys are, or will be, stored in unencrypted files that a backup would
/// include. Unreadable files are ignored here, and reported when the keys are loaded.
fn rest_in_clear(config: &ApproverConfig) -> bool {
    let left = || keys_at_rest::plain_files(&config.data).is_ok_and(|files| !files.is_empty());
    config.wrapping.is_none() || left()
}

impl Approver {
    /// Creates the follower of one jurisdiction, from this approver's trust file and policy files.
    async fn new_follower(
        self: &Arc<Self>,
        jurisdiction: Jurisdiction,
    ) -> anyhow::Result<JurisdictionFollower> {
        let trust = self.jurisdiction_trust(jurisdiction)?.clone();
        let seat = self.checked_seat(&*self.keys.lock().await, &trust)?;
        let policies = policy_copies(&self.config, &trust)?;
        let resting = self
            .resting_keys(jurisdiction)
            .await
            .context("cannot load the period keys")?;
        let follower = JurisdictionFollower::new(self.clone(), seat, trust, policies, resting)?;
        self.publish_followed_log(jurisdiction, follower.log());
        Ok(follower)
    }

    /// Returns whether people's decisions may take effect under this state's trust file. They may
    /// not while a newer bundle could have been withheld for too long.
    fn accepts_decisions(&self) -> bool {
        // A new bundle renews the confirmation only after its state has replaced this one, so the
        // order of the two tests matters.
        !confirmation::has_lapsed() && !self.replaced.is_cancelled()
    }

    /// Returns this approver's slot in a trust file, which must be the configured one.
    fn checked_seat(&self, keys: &MemberKeys, trust: &JurisdictionTrust) -> anyhow::Result<Seat> {
        let seat = keys
            .seat(trust)
            .context("cannot find this approver's slot")?;
        anyhow::ensure!(
            seat == Seat {
                role: self.config.role,
                slot: self.config.slot
            },
            "the trust file lists this approver at {} {}, but the configuration says {} {}",
            seat.role,
            seat.slot,
            self.config.role,
            self.config.slot,
        );
        Ok(seat)
    }

    /// Returns the trust file's section for a jurisdiction.
    fn jurisdiction_trust(&self, jurisdiction: Jurisdiction) -> anyhow::Result<&JurisdictionTrust> {
        self.trust_file
            .jurisdiction(jurisdiction)
            .with_context(|| format!("the trust file has no jurisdiction {jurisdiction}"))
    }

    /// Makes a client send each jurisdiction's calls only to the regions of its voters in the trust
    /// file.
    fn limit_to_voters(&self, cluster: &Cluster) {
        for jurisdiction in &self.config.jurisdictions {
            if let Ok(trust) = self.jurisdiction_trust(*jurisdiction) {
                let names = trust.voters().iter().map(|voter| voter.name().parse());
                cluster.set_voters(*jurisdiction, names.flatten().collect());
            }
        }
    }

    /// Publishes a copy of a followed log for the console's pages, so that they need not read the
    /// disk. The copy is cheap.
    fn publish_followed_log(&self, jurisdiction: Jurisdiction, log: &LogFollower) {
        if let Some(published) = self.followed.get(&jurisdiction) {
            published.store(Some(Arc::new(log.clone())));
        }
    }
}

/// Resolves a path from the trust file, relative to that file's folder.
fn beside_trust(config: &ApproverConfig, path: &str) -> PathBuf {
    config.trust.parent().unwrap_or(Path::new(".")).join(path)
}

/// Reads this approver's copies of the policies that the trust file names for a jurisdiction.
fn policy_copies(
    config: &ApproverConfig,
    trust: &JurisdictionTrust,
) -> anyhow::Result<PolicyCopies> {
    let mut policies = Vec::new();
    for reference in trust.policies() {
        let path = beside_trust(config, &reference.path);
        policies.push(read_policy(&path, &config.data, reference.digest)?);
    }
    PolicyCopies::new(trust, policies).context("cannot check the policy copies")
}

/// Returns this approver's register of authorities as it is on disk now, because people edit it
/// while the approver runs. If the trust file names no register, no authority is known.
fn read_register(
    config: &ApproverConfig,
    trust: &JurisdictionTrust,
) -> anyhow::Result<Arc<Register>> {
    match trust.register() {
        Some(path) => register_file::read(&beside_trust(config, path)),
        None => Ok(Arc::default()),
    }
}

/// Returns the digest of this approver's register file, or `None` if there is none or it cannot be
/// read.
fn register_digest(config: &ApproverConfig, trust: &JurisdictionTrust) -> Option<Digest> {
    register_file::digest(&beside_trust(config, trust.register()?))
}

impl Health for Approver {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Approver
    }

    fn name(&self) -> &Name {
        &self.config.name
    }

    fn missing(&self) -> Vec<String> {
        let all = &self.config.jurisdictions;
        let data = &self.config.data;
        let mut problems = self.metrics.readiness_problems(all, data);
        // An approver that is not ready shows only these lines, and invites a restart.
        problems.extend(self.wrapping_fault().filter(|_| !problems.is_empty()));
        problems
    }

    fn degraded(&self) -> Vec<String> {
        let without_budget = self
            .config
            .jurisdictions
            .iter()
            .filter(|jurisdiction| self.jurisdiction_trust(**jurisdiction).is_ok_and(|trust| trust.budget().orders.allows_none()))
            .map(|jurisdiction| format!("{jurisdiction}: its trust file has no budget of orders, so it answers none: set `budget.orders`"));
        self.source
            .fault()
            .into_iter()
            .chain(self.console.fault(std::time::Instant::now()))
            .chain(disk_space::fault(&self.config.data))
            .chain(self.reasons.trust.faults())
            .chain(self.wrapping_fault())
            .chain(without_budget)
            .collect()
    }
}

#[cfg(test)]
mod tests;
