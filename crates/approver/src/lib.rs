//! The approver: one member of one committee. It dials out to the leaders of its jurisdictions,
//! follows their logs, and releases what it has verified itself. It listens on nothing but health, and on this
//! machine for the console of its own reviewers.
//!
//! ```text
//! follow       the logs of its jurisdictions: folded, kept on the disk, cosigned
//! orders       the orders behind requests: opened, assessed, shown to its people
//! release      the checks before a release, and the release itself
//! keys         its private keys, from the draft of a certificate to their destruction
//! succession   members that succeed others, and what they need of old sessions
//! report       what it tells the vaults about itself
//! console      what its reviewers read and hand in
//! wrapping     its private keys at rest
//! ```

pub mod config;
mod console;
mod follow;
mod keys;
#[cfg(all(test, feature = "tools"))]
mod kill_tests;
mod metrics;
mod orders;
mod own_trust;
mod release;
mod report;
mod succession;
pub mod wrapping;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use anyhow::Context;
use arc_swap::ArcSwapOption;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_disclosure::{
    JurisdictionTrust, LogFollower, MemberKeys, PolicyCopies, Seat, TrustFile,
};
use bailiwick_envelope::release::SealedPartial;
use bailiwick_policy::Register;
use bailiwick_service::data_lock::DataLock;
use bailiwick_service::hardening::lock_memory;
use bailiwick_service::health::{self, Health, ServiceKind};
use bailiwick_service::trust_in_use::{TrustInUse, read_policy};
use bailiwick_service::{files, process, reporting, service};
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
pub use orders::order_read::{OrderRead, PolicyRead, RuleRead};
pub use orders::own_copy::{find_order, read_order};
pub use own_trust::trust_obstacles;
pub use release::ledger::parse_ledger;
pub use succession::parts::PartsFolder;
pub use succession::rosters::{offer_keys, sign_update};

/// A sealed partial on its way to the spool.
#[derive(Clone, Debug)]
pub struct Outgoing {
    /// The partial.
    pub sealed: SealedPartial,
    /// The selection that it is for.
    pub selection: SelectionId,
    /// How many records the selection has.
    pub count: u32,
}

/// What replaces a sealed partial on its way out.
pub type Tamper = Arc<dyn Fn(Outgoing) -> SealedPartial + Send + Sync>;

/// What an approver may be started with besides its configuration.
#[derive(Clone, Default)]
pub struct ApproverOptions {
    /// Replaces every sealed partial on its way out: how a demonstration plays a lying member.
    ///
    /// # Security
    /// It sees only what is sealed to the recipient. Whoever runs a member's machine can send
    /// invented values anyway; that they are noticed is what the demonstration shows.
    pub tamper: Option<Tamper>,
}

/// What all followers of an approver share.
struct Approver {
    config: ApproverConfig,
    options: ApproverOptions,
    tls: Arc<TlsIdentity>,
    vaults: VaultConnections,
    /// What it goes by: its own trust file, or the last one that could be used.
    trust_in_use: TrustInUse<TrustFile>,
    pseudonyms: BTreeMap<Jurisdiction, PseudonymKey>,
    keys: Arc<Mutex<MemberKeys>>,
    keystore: Keystore,
    metrics: ApproverMetrics,
    /// The logs as they are followed, for the console's pages; none where there is no console.
    followed: BTreeMap<Jurisdiction, ArcSwapOption<LogFollower>>,
    /// Why the console is not answered.
    console_fault: OnceLock<String>,
    reasons: report::Reasons,
}

/// Runs an approver until `stop`.
///
/// # Errors
/// When the configuration, a key, a trust or policy file, or the disk does not allow it to start.
pub fn run(
    config: ApproverConfig,
    options: ApproverOptions,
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
        let tls = service::load_identity(&config.tls, &config.trust_domain)?;
        service::ensure_own(&tls, PeerRole::approver(config.role), &config.name)?;
        service::prepare_data(&config.data)?;
        let _lock = DataLock::take(&config.data).context("cannot lock the data folder")?;
        let keystore = Keystore::open(&config.data, config.wrapping.as_ref())
            .context("cannot open the key store")?;
        let trust_in_use =
            own_trust::read(&config, &keystore).context("cannot use the trust file")?;
        if rest_in_clear(&config) {
            tracing::warn!(
                "private keys are stored unencrypted: anyone who has a copy of the data folder, \
                 even an old one, has its keys; set `wrapping` and run `bailiwick key wrap`"
            );
        }
        let identity = files::read_signing_key(&config.identity_key)?;
        let keys = MemberKeys::new(config.name.clone(), identity);
        let mut pseudonyms = BTreeMap::new();
        for (code, path) in &config.pseudonym_keys {
            pseudonyms.insert(*code, files::read_pseudonym_key(path)?);
        }
        let mut registry = prometheus_client::registry::Registry::default();
        let approver = Arc::new(Approver {
            metrics: ApproverMetrics::register(&mut registry, &config.jurisdictions),
            followed: config
                .jurisdictions
                .iter()
                .filter(|_| config.console.is_some())
                .map(|of| (*of, ArcSwapOption::empty()))
                .collect(),
            console_fault: OnceLock::new(),
            reasons: report::Reasons::default(),
            keys: Arc::new(Mutex::new(keys)),
            keystore,
            trust_in_use,
            vaults: VaultConnections::new(config.seeds.clone(), tls.clone()),
            pseudonyms,
            tls,
            options,
            config,
        });
        let mut followers = tokio::task::JoinSet::new();
        for jurisdiction in approver.config.jurisdictions.clone() {
            let follower = approver.follower(jurisdiction).await?;
            followers.spawn(follower.run(stop.clone()));
        }
        let config = &approver.config;
        process::register(&mut registry, approver.clone(), &approver.tls, &config.data);
        health::serve(&config.health, approver.clone(), registry, stop.clone()).await?;
        console::start(&approver, stop.clone());
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: approver.tls.clone(),
            deadline: reporting::REPORT_PERIOD,
        });
        reporting::start(approver.clone(), cluster, stop.clone());
        tracing::info!(name = %config.name, "approver is up");
        stop.cancelled().await;
        while followers.join_next().await.is_some() {}
        Ok(())
    })
}

/// Whether private keys rest, or will rest, in files that a backup would take along. What cannot be read is named when
/// the keys are loaded.
fn rest_in_clear(config: &ApproverConfig) -> bool {
    let left = || keys_at_rest::plain_files(&config.data).is_ok_and(|files| !files.is_empty());
    config.wrapping.is_none() || left()
}

impl Approver {
    /// The follower of one jurisdiction, from its own trust and policy files.
    async fn follower(
        self: &Arc<Self>,
        jurisdiction: Jurisdiction,
    ) -> anyhow::Result<JurisdictionFollower> {
        let trust = self.trust(jurisdiction)?.clone();
        let seat = self
            .keys
            .lock()
            .await
            .seat(&trust)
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
        let policies = policy_copies(&self.config, &trust)?;
        let resting = self
            .resting_keys(jurisdiction)
            .await
            .context("cannot load the period keys")?;
        let follower = JurisdictionFollower::new(self.clone(), seat, trust, policies, resting)?;
        self.show_followed(jurisdiction, follower.log.follower());
        Ok(follower)
    }

    /// Whom it believes in a jurisdiction.
    fn trust(&self, of: Jurisdiction) -> anyhow::Result<&JurisdictionTrust> {
        self.trust_in_use
            .trust
            .jurisdiction(of)
            .with_context(|| format!("the trust file has no jurisdiction {of}"))
    }

    /// Keeps a followed log for the console's pages, which must not read the disk. A copy costs little.
    fn show_followed(&self, of: Jurisdiction, log: &LogFollower) {
        if let Some(shown) = self.followed.get(&of) {
            shown.store(Some(Arc::new(log.clone())));
        }
    }
}

/// Where a file lies that the trust file names.
fn beside_trust(config: &ApproverConfig, path: &str) -> PathBuf {
    config.trust.parent().unwrap_or(Path::new(".")).join(path)
}

/// The own copies of the policies that a jurisdiction's trust names.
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

/// The own register of authorities as it now is on disk: people change it while an approver runs. Without one
/// no authority is known.
fn read_register(config: &ApproverConfig, trust: &JurisdictionTrust) -> anyhow::Result<Register> {
    let Some(path) = trust.register() else {
        return Ok(Register::default());
    };
    let path = beside_trust(config, path);
    let text = std::fs::read_to_string(&path)
        .with_context(|| format!("cannot read {}", path.display()))?;
    Register::parse(&text).with_context(|| format!("cannot parse {}", path.display()))
}

/// Digest of the own register's file as it now is; `None` without one that can be read.
fn register_digest(config: &ApproverConfig, trust: &JurisdictionTrust) -> Option<Digest> {
    let path = beside_trust(config, trust.register()?);
    let register = std::fs::read(path).ok()?;
    Some(bailiwick_envelope::sha256(&register))
}

impl Health for Approver {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Approver
    }

    fn name(&self) -> &Name {
        &self.config.name
    }

    fn missing(&self) -> Vec<String> {
        self.metrics.missing(&self.config.jurisdictions)
    }

    fn degraded(&self) -> Vec<String> {
        let without_budget = self
            .config
            .jurisdictions
            .iter()
            .filter(|code| self.trust(**code).is_ok_and(|trust| trust.budget().orders.allows_none()))
            .map(|code| format!("{code}: its trust file has no budget of orders, so it answers none: set `budget.orders`"));
        self.trust_in_use
            .fault
            .iter()
            .chain(self.console_fault.get())
            .cloned()
            .chain(self.reasons.trust.faults())
            .chain(without_budget)
            .collect()
    }
}
