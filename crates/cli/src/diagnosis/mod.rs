//! Checks one service on its own machine, for `config check`, `operator diagnose` and `operator
//! debug`. Each check returns findings with a level and, if something is wrong, what to do about
//! it.
//!
//! Nothing here changes a file, except for one probe of the disk, which is removed again.

pub mod bundle;
mod certificate;
mod clocks;
mod disk;
mod files;
mod note_key;
mod peers;
pub(crate) mod ports;
pub mod scrub;
pub mod service;
mod time;
mod wal;

use bailiwick_commands::output::Output;
use futures::future::LocalBoxFuture;
use serde::Serialize;

use service::ServiceFile;

/// How bad a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// Everything is fine.
    Ok,
    /// It works, but needs attention.
    Warn,
    /// The service does not work like this, or not for long.
    Fail,
}

impl Level {
    /// The word.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warn => "warn",
            Self::Fail => "FAIL",
        }
    }
}

/// One line of a diagnosis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// The level.
    pub level: Level,
    /// The name of the check.
    pub check: &'static str,
    /// What was found.
    pub found: String,
    /// What to do about it; empty when nothing is.
    pub remedy: String,
}

impl Finding {
    /// Everything is fine.
    pub fn ok(check: &'static str, found: impl Into<String>) -> Self {
        Self::new(Level::Ok, check, found, "")
    }

    /// A warning.
    pub fn warn(check: &'static str, found: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::new(Level::Warn, check, found, remedy)
    }

    /// An error.
    pub fn fail(check: &'static str, found: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::new(Level::Fail, check, found, remedy)
    }

    fn new(
        level: Level,
        check: &'static str,
        found: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            level,
            check,
            found: found.into(),
            remedy: remedy.into(),
        }
    }
}

/// The checks that are possible before the service runs: files, permissions, the certificate's
/// name, ports. An expired certificate is not an error in the configuration.
pub fn of_configuration(service: &ServiceFile) -> LocalBoxFuture<'_, Vec<Finding>> {
    Box::pin(async move {
        let mut findings = files::check(service);
        findings.extend(certificate::check_identity(service));
        findings.extend(ports::check(service).await);
        findings
    })
}

/// All checks: also disk, clock, the certificate's expiry, write-ahead log, and every peer.
pub fn of_service(service: &ServiceFile) -> LocalBoxFuture<'_, Vec<Finding>> {
    Box::pin(async move {
        let mut findings = of_configuration(service).await;
        findings.extend(certificate::check_life(service));
        findings.extend(disk::check(service));
        findings.extend(time::check(service));
        findings.extend(wal::check(service));
        findings.extend(peers::check(service).await);
        findings.extend(clocks::check(service).await);
        findings.extend(note_key::check(service).await);
        findings
    })
}

/// Prints a diagnosis, one line per finding.
pub fn print(findings: &[Finding], output: Output) {
    output.list(
        findings,
        &[
            ("level", |finding| finding.level.as_str().to_owned()),
            ("check", |finding| finding.check.to_owned()),
            ("found", |finding| finding.found.clone()),
            ("to do", |finding| finding.remedy.clone()),
        ],
    );
}

/// The worst level of a diagnosis.
pub fn worst(findings: &[Finding]) -> Level {
    findings
        .iter()
        .map(|finding| finding.level)
        .max()
        .unwrap_or(Level::Ok)
}
