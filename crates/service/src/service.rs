//! What services do alike: how they begin and listen, and what trust file they seal by.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bailiwick_client::TrustFile;
use bailiwick_envelope::departed_members::members_without_reviewers;
use bailiwick_transport::{TlsFiles, TlsIdentity};
use bailiwick_types::{Jurisdiction, Name, PeerRole};
use rustix::process::{Resource, getrlimit, setrlimit};
use tokio::net::TcpListener;

use crate::config::LogSection;
use crate::hardening::hide_memory;
use crate::lifecycle::Hangups;
use crate::trust_in_use::TrustInUse;
use crate::{disk_space, files, telemetry};

/// How often certificates on disk are looked at for a reload.
const RELOAD_PERIOD: Duration = Duration::from_secs(30);

/// Hides secrets and begins to log: what a service does before all else.
///
/// # Errors
/// When the system or the log's filter does not allow it.
pub fn begin(log: &LogSection) -> anyhow::Result<()> {
    hide_memory().context("cannot keep secrets out of core dumps")?;
    telemetry::start_logging(log).context("log.filter")?;
    // The usual soft limit of 1,024 files is less than the listeners' connections together.
    let mut files = getrlimit(Resource::Nofile);
    files.current = files.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, files) {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
    Ok(())
}

/// Loads the own certificate, and looks at its files for changes from now on.
///
/// # Errors
/// When a file cannot be used.
pub fn load_identity(files: &TlsFiles, trust_domain: &Name) -> anyhow::Result<Arc<TlsIdentity>> {
    let tls = TlsIdentity::load(files.clone(), trust_domain.clone())
        .context("cannot load the TLS identity")?;
    keep_current(&tls);
    Ok(tls)
}

/// Reloads an identity when its files change and on SIGHUP, until it is dropped.
pub fn keep_current(tls: &Arc<TlsIdentity>) {
    tls.watch(RELOAD_PERIOD);
    let tls = Arc::downgrade(tls);
    let mut hangups = Hangups::listen();
    tokio::spawn(async move {
        loop {
            hangups.next().await;
            let Some(tls) = tls.upgrade() else { return };
            tls.reload_and_log().await;
        }
    });
}

/// Compares the own certificate with what the configuration says of this service.
///
/// # Errors
/// When it is another service's.
pub fn ensure_own(tls: &TlsIdentity, role: PeerRole, name: &Name) -> anyhow::Result<()> {
    let identity = tls.identity();
    anyhow::ensure!(
        identity.role == role && identity.id == *name,
        "the certificate is for {identity}, but the configuration is for {role} {name}",
    );
    Ok(())
}

/// Makes the data folder, and warns when its disk is full.
///
/// # Errors
/// When the folder cannot be made.
pub fn prepare_data(data: &Path) -> anyhow::Result<()> {
    files::create_private_folder(data)
        .with_context(|| format!("cannot create {}", data.display()))?;
    disk_space::warn_if_full(data);
    Ok(())
}

/// Listens on `host:port`.
///
/// # Errors
/// When it cannot; names the address.
pub async fn listen(address: &str) -> anyhow::Result<TcpListener> {
    TcpListener::bind(address)
        .await
        .with_context(|| format!("cannot listen on {address}"))
}

/// Reads the trust file of a service that seals for these jurisdictions.
///
/// # Errors
/// When it cannot be used, and the service has had none before.
pub fn trust_file(
    path: &Path,
    data: &Path,
    sealed: &[Jurisdiction],
) -> anyhow::Result<TrustInUse<TrustFile>> {
    let parse = |text: &str| {
        let trust: TrustFile = toml::from_str(text)?;
        Ok(trust.check()?)
    };
    TrustInUse::read(path, data, parse, |trust| obstacles(trust, sealed))
}

/// Why nothing could be sealed for one of these jurisdictions.
fn obstacles(trust: &TrustFile, sealed: &[Jurisdiction]) -> Vec<String> {
    let of = |code: &Jurisdiction| match trust.jurisdiction(*code) {
        None => vec![format!(
            "it does not list {code}, for which this service encrypts records"
        )],
        Some(own) => members_without_reviewers(&own.roster, &own.former)
            .into_iter()
            .map(|line| format!("{code}: {line}"))
            .collect(),
    };
    sealed.iter().flat_map(of).collect()
}
