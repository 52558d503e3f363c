//! `bailiwick operator diagnose|debug`: checks a service from its own machine, and writes a bundle
//! of diagnostic files to share with support staff.

use std::path::{Path, PathBuf};

use bailiwick_commands::connect;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::output::Output;
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_daemon::runtime;
use clap::Args;

use crate::diagnosis::bundle::Bundle;
use crate::diagnosis::service::ServiceFile;
use crate::diagnosis::{Finding, Level, of_service, print, worst};

/// `bailiwick operator diagnose`.
#[derive(Clone, Debug, Args)]
pub struct DiagnoseOptions {
    /// The configuration of the service on this machine.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
}

/// `bailiwick operator debug`.
#[derive(Clone, Debug, Args)]
pub struct DebugOptions {
    /// The folder for the bundle; it must not exist yet.
    #[arg(long, value_name = "DIR")]
    pub out: PathBuf,
    /// The configuration of a service on this machine; may be repeated.
    #[arg(long = "config", value_name = "FILE", required = true)]
    pub configs: Vec<PathBuf>,
    /// A log file whose last lines are included, without addresses and numbers; may be repeated.
    #[arg(long = "log", value_name = "FILE")]
    pub logs: Vec<PathBuf>,
}

/// Loads a service's configuration.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file, the invalid key and the reason.
pub fn load(path: &Path) -> Result<ServiceFile, Failure> {
    ServiceFile::load(path).or_usage(
        format!("{} is not a service's configuration", path.display()),
        "correct the named key; config/ has a commented sample of each kind",
    )
}

/// Fails if any finding of a diagnosis has the level `FAIL`.
///
/// # Errors
/// Returns a [`Failure`] (refused) with the number of failed checks.
pub fn ensure_no_failures(what: &str, findings: &[Finding]) -> Result<(), Failure> {
    let failed = findings
        .iter()
        .filter(|finding| finding.level == Level::Fail);
    match worst(findings) {
        Level::Fail => Err(Failure::refused(
            format!("{what} has problems"),
            format!("{} checks failed, see the lines above", failed.count()),
            "follow the advice in those lines, from the top",
        )),
        Level::Ok | Level::Warn => Ok(()),
    }
}

/// Diagnoses a service.
///
/// # Errors
/// [`Failure`] when the configuration does not load, or a check fails.
pub(super) fn diagnose(options: &DiagnoseOptions, output: Output) -> Result<(), Failure> {
    runtime::block_on(async {
        let service = load(&options.config)?;
        let findings = of_service(&service).await;
        print(&findings, output);
        ensure_no_failures(
            &format!("{} {}", service.kind().as_str(), service.name()),
            &findings,
        )
    })
}

/// Writes a bundle of diagnostic files.
///
/// # Errors
/// [`Failure`] when a configuration or log does not load, or the bundle cannot be written.
pub(super) fn debug(options: &DebugOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let profile = global
        .profile
        .as_ref()
        .map(|_| global.profile())
        .transpose()?;

    let output = global.output();
    runtime::block_on(async {
        let services = options
            .configs
            .iter()
            .map(|path| load(path))
            .collect::<Result<Vec<_>, _>>()?;
        let mut bundle = Bundle::create(&options.out, &services)?;
        for service in &services {
            bundle.add_service(service).await?;
        }

        for log in &options.logs {
            bundle.add_log(log)?;
        }

        if let Some(profile) = profile {
            bundle.add_cluster(&connect::cluster(&profile)?).await?;
        }

        output.list(
            bundle.entries(),
            &[
                ("file", |entry| entry.file.clone()),
                ("bytes", |entry| entry.bytes.to_string()),
            ],
        );
        output.say(&format!(
            "{} is ready; read it before you share it",
            options.out.display()
        ));

        Ok(())
    })
}
