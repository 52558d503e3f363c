//! The startup steps that all services share: hardening the process, starting the log, loading the
//! TLS identity and trust file, and listening.

use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
#[cfg(feature = "full")]
use bailiwick_calls::TrustFile;
#[cfg(feature = "full")]
use bailiwick_envelope::departed_members::members_without_reviewers;
#[cfg(feature = "full")]
use bailiwick_envelope::passkey::is_for_development;
use bailiwick_transport::{TlsFiles, TlsIdentity};
#[cfg(feature = "full")]
use bailiwick_types::Jurisdiction;
use bailiwick_types::{Name, PeerRole};
use rustix::process::{Resource, getrlimit, setrlimit};
use tokio::net::TcpListener;

use crate::config::LogSection;
use crate::hardening::hide_memory;
#[cfg(feature = "full")]
use crate::trust_in_use::TrustInUse;
#[cfg(feature = "full")]
use crate::trust_source::TrustSource;
use crate::{disk_space, files, revocations, telemetry, watcher};

/// Protects the process's memory, starts logging, and raises the limit on open files. A service
/// calls this before anything else.
///
/// # Errors
/// Returns an error if the memory cannot be protected, or if the log filter is invalid.
pub fn begin(log: &LogSection) -> anyhow::Result<()> {
    hide_memory().context("cannot keep secrets out of core dumps")?;
    telemetry::start_logging(log).context("log.filter")?;
    // The usual soft limit of 1,024 files is lower than the listeners' combined connection limits.
    let mut files = getrlimit(Resource::Nofile);
    files.current = files.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, files) {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
    Ok(())
}

/// Loads the service's TLS identity, and keeps the newest revocation lists in the data folder
/// `data`. The service must then [start its watcher](watcher::start).
///
/// # Errors
/// Returns an error if a file cannot be used.
pub fn read_identity(
    files: &TlsFiles,
    trust_domain: &Name,
    data: &Path,
) -> anyhow::Result<Arc<TlsIdentity>> {
    revocations::load(files, trust_domain, data).context("cannot load the TLS identity")
}

/// Starts the [watcher] of a service that has no signed trust file.
pub fn keep_current(tls: &Arc<TlsIdentity>) {
    watcher::start(tls, None);
}

/// Checks that the service's certificate has the configured role and name.
///
/// # Errors
/// Returns an error if the certificate belongs to another service.
pub fn ensure_own(tls: &TlsIdentity, role: PeerRole, name: &Name) -> anyhow::Result<()> {
    let identity = tls.identity();
    anyhow::ensure!(
        identity.role == role && identity.id == *name,
        "the certificate is for {identity}, but the configuration is for {role} {name}",
    );
    Ok(())
}

/// Creates the data folder, and logs an error if its disk is full.
///
/// # Errors
/// Returns an error if the folder cannot be created.
pub fn prepare_data(data: &Path) -> anyhow::Result<()> {
    files::create_private_folder(data)
        .with_context(|| format!("cannot create {}", data.display()))?;
    disk_space::warn_if_full(data);
    Ok(())
}

/// Listens on `host:port`.
///
/// # Errors
/// Returns an error that names the address if it cannot be bound.
pub async fn listen(address: &str) -> anyhow::Result<TcpListener> {
    TcpListener::bind(address)
        .await
        .with_context(|| format!("cannot listen on {address}"))
}

/// Reads the trust file of a service that encrypts data for the jurisdictions `sealed`.
///
/// # Errors
/// Returns an error if the file cannot be used and there is no copy of an earlier one.
#[cfg(feature = "full")]
pub fn trust_file(
    path: &Path,
    data: &Path,
    sealed: &[Jurisdiction],
) -> anyhow::Result<TrustInUse<TrustFile>> {
    load_trust(&TrustSource::open(path, data, None), sealed)
}

/// Works like [`trust_file`], for a file that may have to be signed.
///
/// # Errors
/// Returns an error if the file cannot be used and there is no copy of an earlier one.
#[cfg(feature = "full")]
pub fn load_trust(
    source: &TrustSource,
    sealed: &[Jurisdiction],
) -> anyhow::Result<TrustInUse<TrustFile>> {
    source.load(parse_trust, |trust| sealing_obstacles(trust, sealed))
}

/// Parses a new version of the trust file of a service that encrypts data for the jurisdictions
/// `sealed`.
///
/// # Errors
/// Returns an error if the text is invalid, or would prevent sealing.
#[cfg(feature = "full")]
pub fn check_trust(text: &str, sealed: &[Jurisdiction]) -> anyhow::Result<TrustFile> {
    let trust = parse_trust(text)?;
    let problems = sealing_obstacles(&trust, sealed);
    anyhow::ensure!(problems.is_empty(), "{}", problems.join("; "));
    Ok(trust)
}

#[cfg(feature = "full")]
fn parse_trust(text: &str) -> anyhow::Result<TrustFile> {
    let trust: TrustFile = toml::from_str(text)?;
    Ok(trust.check()?)
}

/// Returns the problems in a trust file that would prevent sealing for any of these jurisdictions.
#[cfg(feature = "full")]
fn sealing_obstacles(trust: &TrustFile, sealed: &[Jurisdiction]) -> Vec<String> {
    let problems_in = |jurisdiction: &Jurisdiction| match trust.jurisdiction(*jurisdiction) {
        None => vec![format!(
            "it does not list {jurisdiction}, for which this service encrypts records"
        )],
        Some(section) if section.voters.is_empty() && !is_for_development(&section.origin) => {
            vec![format!(
                "{jurisdiction}: `voters` is missing, so a vault of any region could get its calls"
            )]
        }
        Some(section) => members_without_reviewers(&section.roster, &section.former)
            .into_iter()
            .map(|line| format!("{jurisdiction}: {line}"))
            .collect(),
    };
    sealed.iter().flat_map(problems_in).collect()
}
