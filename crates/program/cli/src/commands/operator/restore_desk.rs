//! `bailiwick operator restore-desk`: gives a stopped desk the cases from its backup.

use std::path::PathBuf;

use bailiwick_commands::output::{Output, listed};
use bailiwick_daemon::clock;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_desk::{DeskBackup, DeskConfig};
use bailiwick_service::backup_key::BackupKey;
use bailiwick_types::Digest;
use clap::Args;

/// `bailiwick operator restore-desk`.
#[derive(Debug, Args)]
pub struct RestoreDeskOptions {
    /// The folder of the desk's backup.
    folder: PathBuf,
    /// The private key of that backup.
    #[arg(long, value_name = "FILE")]
    backup_key: PathBuf,
    /// The stopped desk's configuration. The desk keeps the cases that it already has.
    #[arg(long, value_name = "FILE", required_unless_present = "dry_run")]
    config: Option<PathBuf>,
    /// Take the copy of this day, such as 2027-01-31. Defaults to the newest.
    #[arg(long)]
    day: Option<String>,
    /// Only decrypt and verify the backup.
    #[arg(long)]
    dry_run: bool,
}

/// Runs `bailiwick operator restore-desk`.
///
/// # Errors
/// [`Failure`] when the backup is unreadable or incomplete, or the desk is still running.
pub(super) fn run(options: &RestoreDeskOptions, output: Output) -> Result<(), Failure> {
    let key = BackupKey::read(&options.backup_key)?;
    let backup = DeskBackup::open(&options.folder, key, options.day.clone(), clock::now())
        .or_refused(
            "the backup could not be read",
            "check the folder and the key, or choose an earlier copy with --day",
        )?;
    let mut fields = vec![
        ("taken at", backup.taken_at().to_string()),
        ("arrivals", backup.arrivals().to_string()),
    ];

    if let Some(path) = options.config.as_ref().filter(|_| !options.dry_run) {
        let config = DeskConfig::load(path).for_file(path)?;
        let restored = keeping_owner(&config.data, || {
            backup.restore(&config).or_refused(
                "the desk was not restored",
                "stop the desk, fix the cause, and run the command again",
            )
        })?;
        fields.push(("restored", restored.to_string()));
    }

    output.fields(&fields);
    let incomplete = backup.incomplete_arrivals();
    let mut faults = backup.skipped().to_vec();
    let remedy = if incomplete.is_empty() {
        "the readable copies were used: have the clerks check that no case is missing"
    } else {
        let numbers = listed(incomplete.iter().map(Digest::short), "");
        faults.push(format!("it lacks originals of the cases {numbers}"));
        "unless the desk still has them, ask those authorities for their files again"
    };

    if faults.is_empty() {
        return Ok(());
    }

    Err(Failure::refused(
        "the backup is incomplete",
        faults.join("; "),
        remedy,
    ))
}
