//! Checks one service on its own machine, for `config check`, `operator diagnose` and
//! `operator debug`. Each check returns findings, which have a severity level and advice on how to
//! fix any problem.
//!
//! The checks change no files, except that the disk check writes and removes a temporary file.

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
mod wrapping;

use bailiwick_commands::output::Output;
use futures::future::LocalBoxFuture;
use serde::Serialize;

use service::ServiceFile;

/// The severity of a diagnostic check's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// Everything is fine.
    Ok,
    /// The service works, but needs attention.
    Warn,
    /// The service does not work in this state, or will soon stop working.
    Fail,
}

impl Level {
    /// Returns the level as it is printed.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warn => "warn",
            Self::Fail => "FAIL",
        }
    }
}

/// One result of a diagnostic check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// The severity of the diagnostic result.
    pub level: Level,
    /// The name of the diagnostic check, such as `clock`.
    pub check: &'static str,
    /// A description of the check's result.
    pub found: String,
    /// Advice on how to fix the problem, or empty if there is no problem.
    pub remedy: String,
}

impl Finding {
    /// Creates a diagnostic result that reports no problem.
    pub fn ok(check: &'static str, found: impl Into<String>) -> Self {
        Self::new(Level::Ok, check, found, "")
    }

    /// Creates a warning.
    pub fn warn(check: &'static str, found: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::new(Level::Warn, check, found, remedy)
    }

    /// Creates a diagnostic result that reports a failure.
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

/// Runs the checks that are possible before the service starts: files, permissions, the
/// certificate's name, and ports. Certificate expiry is not checked, because it is not an error in
/// the configuration.
pub fn of_configuration(service: &ServiceFile) -> LocalBoxFuture<'_, Vec<Finding>> {
    Box::pin(async move {
        let mut findings = files::check(service);
        if let ServiceFile::Approver(config) = service {
            findings.extend(wrapping::check(&config.data, config.wrapping.as_ref()));
        }
        findings.extend(certificate::check_identity(service));
        findings.extend(ports::check(service).await);
        findings
    })
}

/// Runs all checks: those of the configuration, and also disk, clock, certificate expiry,
/// write-ahead log and every peer.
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

/// Returns the most severe level among the results of the diagnostic checks.
pub fn worst(findings: &[Finding]) -> Level {
    findings
        .iter()
        .map(|finding| finding.level)
        .max()
        .unwrap_or(Level::Ok)
}
