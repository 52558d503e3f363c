//! The intake desk, the HTTP service through which orders are entered. It turns orders into
//! requests for the cluster, lists the requests that wait for people by deadline, and forwards
//! decisions that people signed on their own devices. The desk makes no decisions, and every
//! approver checks its input independently.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The `routes` module has the table of all calls, and docs/reference/desk-api.md describes them.
//!
//! # Layers
//! A module imports only from its own layer and from those below it, and never in a cycle.
//! `tests/stories/architecture/layers.rs` checks the imports against this table. The calls and
//! tasks also share the running `Desk` and its methods. The store does not know the `Desk`, and
//! leaves every change of a case to `bailiwick-case`.
//!
//! ```text
//! service   openapi reload routes
//! tasks     announcements backup order_book reminders
//! calls     accounts arrivals assignments authorities call_backs cases corrections doubtful_accounts
//!           endings entering entry_plan erasures found holds letters mail missing_parts objections
//!           office order_case orders pending preservations reports requests scans signers todo
//!           user_notice yearly_report
//! shared    access entry_reply further_parts inbox_keys last_views others_requests own_register
//!           repetitions voided
//! store     inbox
//! base      config texts
//! ```

mod access;
mod accounts;
mod announcements;
mod arrivals;
mod assignments;
mod authorities;
mod backup;
mod call_backs;
mod cases;
pub mod config;
mod corrections;
mod doubtful_accounts;
mod endings;
mod entering;
mod entry_plan;
mod entry_reply;
mod erasures;
mod found;
mod further_parts;
mod holds;
mod inbox;
mod inbox_keys;
mod last_views;
mod letters;
mod mail;
mod missing_parts;
mod objections;
mod office;
mod openapi;
mod order_book;
mod order_case;
mod orders;
mod others_requests;
mod own_register;
mod pending;
mod preservations;
mod reload;
pub mod reminders;
mod repetitions;
mod reports;
mod requests;
mod routes;
mod scans;
mod signers;
mod texts;
mod todo;
mod user_notice;
mod voided;
mod yearly_report;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::Context;
use arc_swap::ArcSwap;
use bailiwick_api::compat::NO_DESK_BACKUP;
use bailiwick_api::services::JurisdictionReport;
use bailiwick_case::Event;
use bailiwick_client::leaders::LeaderWatch;
use bailiwick_client::{Cluster, ClusterOptions, TrustFile};
use bailiwick_daemon::access::{ACCESS_LOG, AccessLog, TrustedPeople};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::console_watch::ConsoleWatch;
use bailiwick_daemon::current::Current;
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::health::{self, Health, ServiceKind};
use bailiwick_daemon::reporting::{Reporting, TrustComparison};
use bailiwick_daemon::trust_source::TrustSource;
use bailiwick_daemon::{clock, disk_space, files, process, reporting, revocations, service};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::request::Recipient;
use bailiwick_locks::lock;
use bailiwick_policy::Policy;
use bailiwick_service::http;
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_threshold::PseudonymKey;
use bailiwick_transport::{Procedure, TlsIdentity};
use bailiwick_types::{Jurisdiction, Name, PeerRole};
use futures::future::BoxFuture;
use hkdf::Hkdf;
use prometheus_client::registry::Registry;
use sha2::Sha256;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use zeroize::Zeroizing;

use backup::BackupHealth;
use inbox::Inbox;
use inbox_keys::InboxKeys;
use last_views::LastViews;
use mail::Mailroom;
use others_requests::OthersRequests;
use own_register::OwnRegister;

pub use backup::DeskBackup;
pub use config::DeskConfig;
pub use openapi::openapi;

/// The deadline for a call to the cluster.
const DEADLINE: Duration = Duration::from_secs(15);

/// A policy with the text of its file. Every request refers to the digest of that text.
struct PolicyFile {
    policy: Policy,
    text: String,
}

/// A running desk, under one version of its trust file.
struct Desk {
    config: DeskConfig,
    cluster: Cluster,
    /// The key that signs the desk's own statements.
    statement_key: Arc<SigningKey>,
    /// The jurisdictions that the cluster had when it was last asked.
    served: ArcSwap<BTreeSet<Jurisdiction>>,
    policies: BTreeMap<Jurisdiction, PolicyFile>,
    leaders: LeaderWatch,
    trust: TrustFile,
    source: Arc<TrustSource>,
    trust_comparison: TrustComparison,
    people: TrustedPeople,
    access_log: AccessLog,
    recipients: BTreeMap<Name, Recipient>,
    custodies: BTreeMap<Jurisdiction, Custody>,
    /// The register with the authorities' contacts for call-backs. It is empty if none is
    /// configured.
    register: OwnRegister,
    inbox: Arc<Inbox>,
    last_views: Arc<LastViews>,
    mailroom: Arc<Mailroom>,
    others: Arc<OthersRequests>,
    backup: Arc<Mutex<BackupHealth>>,
    /// Held while an extension of secrecy goes to the vaults, so that an outdated one is not sent
    /// last.
    sending_extension: Arc<tokio::sync::Mutex<()>>,
    turns: Arc<entry_plan::Turns>,
    console: Arc<ConsoleWatch>,
}

/// The keys with which the desk enters requests in one custody jurisdiction.
struct Custody {
    pseudonyms: PseudonymKey,
    /// The key from which a request's salts are derived, together with the HTTP call that enters
    /// it, so that repeating the call gives the same request.
    salts: Zeroizing<[u8; 32]>,
}

fn custodies(config: &DeskConfig) -> anyhow::Result<BTreeMap<Jurisdiction, Custody>> {
    let mut custodies = BTreeMap::new();
    for (jurisdiction, path) in &config.pseudonym_keys {
        let named = || format!("pseudonym_keys.{jurisdiction}");
        let secrets = files::read_pseudonym_secrets(path).with_context(named)?;
        let mut salts = Zeroizing::new([0; 32]);
        Hkdf::<Sha256>::new(Some(b"bailiwick desk salts"), secrets.first.as_slice())
            .expand(jurisdiction.as_bytes(), salts.as_mut_slice())
            .map_err(|_| anyhow::anyhow!("derive the salts' key"))?;
        let pseudonyms = secrets.to_key();
        let custody = Custody { pseudonyms, salts };
        custodies.insert(*jurisdiction, custody);
    }
    Ok(custodies)
}

/// Opens the inbox.
fn inbox(
    config: &DeskConfig,
    custodies: &BTreeMap<Jurisdiction, Custody>,
) -> anyhow::Result<Inbox> {
    let keys = InboxKeys::load(config, custodies.values())?;
    let inbox = Inbox::open(&config.data, keys.all(), u64::from(config.inbox_gib) << 30)
        .context("cannot read the inbox")?;
    keys.save(inbox.unreadable)?;
    inbox.set_unattended(config.console.is_none());
    inbox
        .apply(Event::Started, clock::now())
        .context("cannot upgrade the inbox")?;
    Ok(inbox)
}

fn policies(config: &DeskConfig) -> anyhow::Result<BTreeMap<Jurisdiction, PolicyFile>> {
    let mut policies = BTreeMap::new();
    let folder = config.policies.display().to_string();
    for entry in std::fs::read_dir(&config.policies).with_context(|| format!("read {folder}"))? {
        let path = entry.with_context(|| format!("read {folder}"))?.path();
        if path.extension().is_none_or(|end| end != "toml") {
            continue;
        }
        let named = || format!("policy {}", path.display());
        let text = std::fs::read_to_string(&path).with_context(named)?;
        let policy = Policy::parse(&text).with_context(named)?;
        policies.insert(policy.jurisdiction(), PolicyFile { policy, text });
    }
    Ok(policies)
}

fn recipients(config: &DeskConfig) -> anyhow::Result<BTreeMap<Name, Recipient>> {
    let mut recipients = BTreeMap::new();
    for path in &config.recipients {
        let named = || format!("recipient's card {}", path.display());
        let recipient = files::read_recipient(path).with_context(named)?;
        recipients.insert(recipient.name.clone(), recipient);
    }
    Ok(recipients)
}

/// Loads the desk's own register of authorities, or returns an empty one if none is configured.
fn register(config: &DeskConfig) -> anyhow::Result<OwnRegister> {
    OwnRegister::open(config.register.clone()).context("cannot use the register")
}

/// Fails if a desk that has never run would keep its cases on one disk. A desk that already has an
/// inbox goes on, and `bailiwick status` reports it.
fn ensure_backup_if_new(config: &DeskConfig) -> anyhow::Result<()> {
    let is_new = !config.data.join(inbox::FOLDER).exists();
    anyhow::ensure!(
        config.backup.is_some() || !is_new || !is_for_production(&config.trust_domain),
        "a new desk needs a backup: add [backup] to its configuration, as in \
         docs/operators/back-up-a-desk.md"
    );
    Ok(())
}

/// Runs a desk until `stop` is cancelled.
///
/// # Errors
/// Returns an error if a problem with the configuration, a key or policy file, the disk or a socket
/// prevents the desk from starting.
pub fn run(config: DeskConfig, stop: CancellationToken) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(async move {
        service::begin(&config.log)?;
        let tls = service::read_identity(&config.tls, &config.trust_domain, &config.data)?;
        service::ensure_own(&tls, PeerRole::Intake, &config.name)?;
        ensure_backup_if_new(&config)?;
        service::prepare_data(&config.data)?;

        let _lock = DataLock::take(&config.data)?;
        let desk = Arc::new(Desk::start(config.clone(), &tls)?);
        bailiwick_daemon::watcher::start(&tls, Some(&desk.source));
        revocations::follow_cluster(&desk.cluster, stop.clone());

        let mut registry = Registry::default();
        let metrics = reminders::ReminderMetrics::register(&mut registry);
        registry.register_collector(Box::new(inbox::RoomMetrics(desk.inbox.clone())));
        let sender = config
            .reminders
            .as_ref()
            .map(|section| reminders::Reminders::new(section, &config.tls, desk.inbox.clone()))
            .transpose()?;

        // The background tasks are aborted when this set is dropped.
        let mut tasks = JoinSet::new();
        if let Some(section) = config.backup.clone() {
            let data = config.data.clone();
            let health = desk.backup.clone();
            tasks.spawn(backup::keep_writing(
                section,
                data,
                desk.inbox.clone(),
                health,
            ));
        }

        let routes = reload::Routes::new(&desk);
        desk.answer_console(routes.console.router(), stop.clone());
        let router = routes.programs.router();
        let current = Current::new(desk);
        tasks.spawn(reload::run(current.clone(), routes));
        tasks.spawn(reminders::watch(current.clone(), sender, metrics));
        mail::socket::serve(&current, stop.clone());

        if let Some(section) = config.notices.clone() {
            let webhook = match &config.reminders {
                Some(reminders) if section.webhook => {
                    Some(reminders::Webhook::new(reminders, &config.tls)?)
                }
                _ => None,
            };
            tasks.spawn(announcements::watch(current.clone(), section, webhook));
        }

        let listener = service::listen(&config.listen).await?;
        process::register(&mut registry, current.clone(), &tls, &config.data);
        health::serve(&config.health, current.clone(), registry, stop.clone()).await?;
        reporting::start(current.clone(), current.get().cluster.clone(), stop.clone());
        tracing::info!(name = %config.name, listen = config.listen, "desk is up");
        http::serve(listener, tls, Procedure::UseDesk, router, stop).await;
        Ok(())
    })
}

impl Desk {
    fn start(config: DeskConfig, tls: &Arc<TlsIdentity>) -> anyhow::Result<Self> {
        let mut cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: tls.clone(),
            deadline: DEADLINE,
        });

        // A jurisdiction that lists no signers goes by the desk's certificate, and accepts any key.
        let mut statement_key = SigningKey::from_bytes(&bailiwick_random::bytes());
        if let Some(path) = &config.signing_key {
            statement_key = bailiwick_daemon::files::read_signing_key(path)
                .with_context(|| format!("cannot read {}", path.display()))?;
            cluster = cluster.with_signing_key(statement_key.clone());
        }

        let policies = policies(&config)?;
        let jurisdictions = policies.keys().copied().collect();
        let custodies = custodies(&config)?;
        let sealed: Vec<Jurisdiction> = custodies.keys().copied().collect();
        let source = TrustSource::open(&config.trust, &config.data, config.trust_signer);
        let trusted = service::load_trust(&source, &sealed)?;
        cluster.trust_voters(&trusted.trust);

        let inbox = Arc::new(inbox(&config, &custodies)?);
        Ok(Self {
            leaders: LeaderWatch::start(cluster.clone(), jurisdictions),
            trust: trusted.trust,
            trust_comparison: TrustComparison::default(),
            people: TrustedPeople::from_source(source.clone()),
            source,
            access_log: AccessLog::new(config.data.join(ACCESS_LOG)),
            recipients: recipients(&config)?,
            mailroom: Arc::new(Mailroom::new(inbox.clone(), config.kept_time())),
            inbox,
            custodies,
            register: register(&config)?,
            last_views: Arc::default(),
            sending_extension: Arc::default(),
            turns: Arc::default(),
            others: Arc::default(),
            backup: Arc::default(),
            console: Arc::default(),
            config,
            cluster,
            statement_key: Arc::new(statement_key),
            served: ArcSwap::default(),
            policies,
        })
    }

    /// Starts the background tasks that work with this state.
    fn start_tasks(self: &Arc<Self>) -> JoinSet<()> {
        let mut tasks = JoinSet::new();
        tasks.spawn(arrivals::tidy(self.clone()));
        tasks.spawn(mail::vaults::keep_informed(self.clone()));
        tasks.spawn(endings::keep_logging(self.clone()));
        tasks.spawn(entry_plan::keep_entering(self.clone()));
        tasks.spawn(order_book::keep_book(self.clone()));
        // Only the console needs to find requests that were entered elsewhere for this desk's
        // recipients. A case management system keeps track of its own requests.
        if self.config.console.is_some() {
            for jurisdiction in self.custodies.keys() {
                tasks.spawn(others_requests::watch(self.clone(), *jurisdiction));
            }
        }
        tasks
    }

    /// Starts to serve the local console, if the configuration names a socket for it. The console
    /// makes the same calls as over HTTPS, on behalf of the signed-in clerk. If the socket cannot
    /// be opened, the rest of the desk keeps running.
    fn answer_console(&self, router: axum::Router, stop: CancellationToken) {
        let Some(section) = &self.config.console else {
            return;
        };
        let caller = LocalCaller {
            role: access::PERSON,
            trust_domain: self.config.trust_domain.clone(),
        };
        let served = serve_local(section, caller, router, stop.clone())
            .and_then(|_| self.console.listen(section, &self.config.data, stop));
        if let Err(error) = served {
            let socket = section.socket.display();
            let fault = format!("its clerks' console is not answered: listen on {socket}: {error}");
            self.console.fail(fault);
        }
    }
}

impl Reporting for Desk {
    fn jurisdictions(&self) -> Vec<JurisdictionReport> {
        let mut reports =
            reporting::trusted_jurisdictions(&self.trust, self.custodies.keys().copied());
        for report in &mut reports {
            report.policies.extend(
                self.policies
                    .get(&report.jurisdiction)
                    .map(|file| file.policy.digest()),
            );
        }
        reports
    }

    fn warnings(&self) -> Vec<String> {
        if self.config.backup.is_none() {
            vec![NO_DESK_BACKUP.to_owned()]
        } else {
            Vec::new()
        }
    }

    fn trust_comparison(&self) -> &TrustComparison {
        &self.trust_comparison
    }
}

impl Health for Desk {
    fn kind(&self) -> ServiceKind {
        ServiceKind::Desk
    }

    fn name(&self) -> &Name {
        &self.config.name
    }

    fn listen(&self) -> Option<&str> {
        Some(&self.config.listen)
    }

    fn missing(&self) -> Vec<String> {
        if self.config.callers.is_empty() {
            vec!["callers: empty, so nobody may call".to_owned()]
        } else {
            Vec::new()
        }
    }

    fn degraded(&self) -> Vec<String> {
        let without_leader = self
            .leaders
            .without_leader()
            .into_iter()
            .map(|jurisdiction| format!("{jurisdiction}: no vault leads its requests"));

        let backup = lock(&self.backup).fault();

        let mut faults: Vec<String> = self
            .source
            .fault()
            .into_iter()
            .chain(self.console.fault(Instant::now()))
            .chain(disk_space::fault(&self.config.data))
            .chain(self.inbox.faults())
            .chain(self.inbox.room_fault())
            .chain(backup)
            .chain(self.trust_comparison.faults())
            .chain(self.register.fault())
            .chain(without_leader)
            .collect();
        if self.config.mail.is_some() {
            faults.extend(self.mailroom.faults(Instant::now()));
        }
        faults
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_new_desk_for_real_records_needs_a_backup_to_start() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let sample = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../config/desk.toml");
        let mut config = DeskConfig::load(std::path::Path::new(sample))?;
        config.data = folder.path().to_owned();
        config.trust_domain = "example.org".parse()?;
        ensure_backup_if_new(&config)?;

        config.backup = None;
        assert!(ensure_backup_if_new(&config).is_err());
        ensure_backup_if_new(&DeskConfig {
            trust_domain: "bailiwick.example".parse()?,
            ..config.clone()
        })?;

        inbox::testing::open(folder.path(), 1)?;
        ensure_backup_if_new(&config)
    }
}
