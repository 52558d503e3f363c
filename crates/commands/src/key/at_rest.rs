//! `bailiwick key audit|wrap|destroy`: inspects, encrypts and destroys the private keys in an
//! approver's data folder. These commands need no cluster.

use std::path::{Path, PathBuf};

use bailiwick_client::now;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::failure::{Failure, WithRemedy, chain};
use bailiwick_keyholder::wrapping::keys_at_rest::{self, KeyAudit, KeyState, PeriodKeyStatus};
use bailiwick_keyholder::wrapping::{KeystoreError, MasterSource, TokenKey, Wrapping};
use clap::Args;
use serde_json::json;

use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::output::{self, Output};

/// `bailiwick key wrap`.
#[derive(Clone, Debug, Args)]
pub struct WrapOptions {
    /// The approver's data folder.
    #[arg(long, value_name = "FOLDER")]
    pub data: PathBuf,
    /// The master key that wraps them.
    #[command(flatten)]
    pub master: MasterOptions,
    /// Where the key is on a token.
    #[command(flatten)]
    pub token: TokenOptions,
    /// Show what would be wrapped, and wrap nothing.
    #[arg(long)]
    pub dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

/// `bailiwick key destroy`.
#[derive(Clone, Debug, Args)]
pub struct DestroyKey {
    /// The approver's data folder.
    #[arg(long, value_name = "FOLDER")]
    pub data: PathBuf,
    /// The key id of the period, as shown by `key audit`.
    #[arg(long, value_name = "KID")]
    pub period: String,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Where the master key of an approver comes from: exactly one source.
#[derive(Clone, Debug, Args)]
#[group(required = true, multiple = false)]
pub struct MasterOptions {
    /// A file whose first line is a passphrase of at least 12 bytes (argon2id).
    #[arg(long, value_name = "FILE")]
    pub passphrase_file: Option<PathBuf>,
    /// A file with 32 bytes in hexadecimal.
    #[arg(long, value_name = "FILE")]
    pub key_file: Option<PathBuf>,
    /// A systemd credential's name, under CREDENTIALS_DIRECTORY.
    #[arg(long, value_name = "NAME")]
    pub credential: Option<String>,
    /// The token vendor's PKCS#11 library. The wrapping key never leaves the token.
    #[arg(long, value_name = "FILE", requires_all = ["token", "token_key", "pin_file"])]
    pub pkcs11_module: Option<PathBuf>,
}

/// Which key of which token.
#[derive(Clone, Debug, Args)]
pub struct TokenOptions {
    /// The token's label.
    #[arg(long, value_name = "LABEL", requires = "pkcs11_module")]
    pub token: Option<String>,
    /// The label of the token's secret key; the token makes one if it has none.
    #[arg(long, value_name = "LABEL", requires = "pkcs11_module")]
    pub token_key: Option<String>,
    /// A file whose first line is the token's user PIN.
    #[arg(long, value_name = "FILE", requires = "pkcs11_module")]
    pub pin_file: Option<PathBuf>,
}

/// Shows how the private key of each key period is stored.
///
/// # Errors
/// [`Failure`] when the folder cannot be read, or a key still exists that should have been
/// destroyed.
pub(super) fn audit(data: &Path, output: Output) -> Result<(), Failure> {
    let audit = keys_at_rest::audit(data, now()).map_err(|error| key_failure(data, &error))?;
    show(&audit, output);
    let count =
        |of: fn(&PeriodKeyStatus) -> bool| audit.periods.iter().filter(|rest| of(rest)).count();
    let plain = count(|rest| rest.state == KeyState::Plain);
    if plain > 0 {
        output::note(&format!(
            "{plain} private keys are stored unencrypted: anyone who copies this folder has \
             them. Encrypt them with `key wrap`"
        ));
    }
    let overdue = count(|rest| rest.overdue);
    if overdue == 0 {
        return Ok(());
    }
    Err(Failure::refused(
        format!("{overdue} private keys should have been destroyed by now"),
        "the approver is stopped, is waiting for a hold's capsules, or cannot write here",
        "start the approver and read its log; check the holds of these periods",
    ))
}

fn show(audit: &KeyAudit, output: Output) {
    if output.is_json() {
        output.document(audit, String::new);
        return;
    }
    output.list(
        &audit.periods,
        &[
            ("jurisdiction", |rest| rest.jurisdiction.to_string()),
            ("from", |rest| rest.not_before.to_string()),
            ("erase by", |rest| rest.erase_by.to_string()),
            ("period", |rest| {
                rest.kid.to_string().chars().take(16).collect()
            }),
            ("state", |rest| rest.state.as_str().to_owned()),
            ("", |rest| {
                (if rest.overdue { "OVERDUE" } else { "" }).to_owned()
            }),
        ],
    );
    for draft in &audit.drafts {
        let path = draft.display();
        output::note(&format!(
            "{path}: keys for a certificate that is still a draft"
        ));
    }
}

/// Encrypts the approver's unencrypted private keys, after confirmation.
///
/// # Errors
/// After a [`Failure`], the remaining keys are unchanged, and running the command again resumes the
/// work.
pub(super) fn wrap(options: &WrapOptions, output: Output) -> Result<(), Failure> {
    if options.dry_run {
        return wrap_keys(options, output);
    }
    keeping_owner(&options.data, || wrap_keys(options, output))
}

fn wrap_keys(options: &WrapOptions, output: Output) -> Result<(), Failure> {
    let data = options.data.as_path();
    let source = source(&options.master, &options.token)?;
    // A dry run only reads, so it takes no lock and the approver may keep running.
    let _lock = if options.dry_run {
        None
    } else {
        Some(lock(data, "nothing was wrapped")?)
    };
    let of = |error: KeystoreError| key_failure(data, &error);
    let plain = keys_at_rest::plain_files(data).map_err(of)?;
    if plain.is_empty() {
        let nothing = "This folder has no unencrypted private keys. Nothing was changed.";
        output.document(&json!({ "wrapped": "0" }), || nothing.to_owned());
        return Ok(());
    }
    for file in &plain {
        output::note(&format!("{}: not encrypted", file.path.display()));
    }
    let consequences = consequences(plain.len(), &source);
    if options.dry_run {
        output.dry_run(&consequences);
        return Ok(());
    }
    output::note(&consequences);
    if !options.yes && !output::confirm("Wrap these keys?")? {
        output.say("Nothing was wrapped.");
        return Ok(());
    }
    let mut rng = bailiwick_random::rng();
    let wrapping = Wrapping::open(data, &source, &mut rng).map_err(of)?;
    let mut keys = 0;
    for file in &plain {
        keys += keys_at_rest::wrap(data, file, &wrapping, &mut rng).map_err(of)?;
    }
    output.fields(&[
        ("wrapped", keys.to_string()),
        ("files removed", plain.len().to_string()),
        ("protects", source.describe_protection().to_owned()),
    ]);
    Ok(())
}

/// Destroys the approver's private key for one key period, after confirmation.
///
/// # Errors
/// After a [`Failure`], the key may still exist, and running the command again resumes the work.
pub(super) fn destroy(options: &DestroyKey, output: Output) -> Result<(), Failure> {
    let data = options.data.as_path();
    let period = options.period.as_str();
    let of = |error: KeystoreError| key_failure(data, &error);
    let audit = keys_at_rest::audit(data, now()).map_err(of)?;
    let held = |rest: &&PeriodKeyStatus| matches!(rest.state, KeyState::Plain | KeyState::Wrapped);
    let named =
        |rest: &&PeriodKeyStatus| period.len() >= 16 && rest.kid.to_string().starts_with(period);
    let Some(rest) = audit.periods.iter().filter(held).find(named) else {
        return Err(Failure::usage(
            "nothing was destroyed",
            format!("no private key of period {period} in {}", data.display()),
            "give at least 16 digits of a period that `key audit` lists as plain or wrapped",
        ));
    };
    let consequences = format!(
        "this member's private key of {}'s period from {} is destroyed for good, before {}. Once \
         too few members of a committee still have theirs, nobody can open what was sealed in \
         that period. That includes records under a hold, whose capsules are made only when keys \
         are due, and records of open requests. A request that also covers other periods then \
         fails as a whole, until {0}'s records of this period are gone. Check `bailiwick hold \
         list` and `bailiwick request list` first. Backups of this folder still contain the key: \
         destroy them too",
        rest.jurisdiction, rest.not_before, rest.erase_by
    );
    if !confirm_or_fail(options.confirm, &consequences, output)? {
        return Ok(());
    }
    keeping_owner(data, || {
        let _lock = lock(data, "nothing was destroyed")?;
        keys_at_rest::destroy(data, rest).map_err(of)
    })?;
    output.fields(&[
        ("jurisdiction", rest.jurisdiction.to_string()),
        ("period", rest.kid.to_string()),
        ("state", "destroyed".to_owned()),
        (
            "attested",
            "by the approver, in the log, when the period's keys are due".to_owned(),
        ),
    ]);
    Ok(())
}

/// Locks the data folder, so that the approver cannot start while its keys are being changed.
fn lock(data: &Path, what: &str) -> Result<DataLock, Failure> {
    DataLock::take(data).or_refused(what, "stop the approver, then run the command again")
}

fn consequences(files: usize, source: &MasterSource) -> String {
    format!(
        "The private keys of {files} certificates will each be encrypted with a key of their own, \
         under one master key. The unencrypted files are overwritten and removed.\n\
         The effect: {}.\n\
         Afterwards this approver starts only with the same master key, named as `wrapping` in \
         its configuration. Without it the approver's keys are lost, and the records of their \
         periods open only through the other members.\n\
         Earlier backups of this folder still contain the unencrypted keys: destroy them. Back up \
         `keys`, never `wraps`.",
        source.describe_protection()
    )
}

fn source(master: &MasterOptions, token: &TokenOptions) -> Result<MasterSource, Failure> {
    [
        master
            .passphrase_file
            .clone()
            .map(MasterSource::PassphraseFile),
        master.key_file.clone().map(MasterSource::KeyFile),
        master.credential.clone().map(MasterSource::Credential),
        token_key(master, token).map(MasterSource::Token),
    ]
    .into_iter()
    .flatten()
    .next()
    .ok_or_else(|| {
        Failure::usage(
            "nothing was wrapped",
            "no master key was given",
            "give --passphrase-file, --key-file, --credential or --pkcs11-module",
        )
    })
}

fn token_key(master: &MasterOptions, token: &TokenOptions) -> Option<TokenKey> {
    Some(TokenKey {
        module: master.pkcs11_module.clone()?,
        token: token.token.clone()?,
        key: token.token_key.clone()?,
        pin_file: token.pin_file.clone()?,
    })
}

fn key_failure(data: &Path, error: &KeystoreError) -> Failure {
    Failure::usage(
        format!("cannot use the keys in {}", data.display()),
        chain(error),
        "give an approver's data folder, and the master key that wrapped its keys",
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::OutputForm;

    #[test]
    fn wrap_dry_run_works_while_the_approver_runs() {
        let folder = tempfile::tempdir().expect("a folder");
        let _runs = DataLock::take(folder.path()).expect("nobody else has it");
        let master = MasterOptions {
            passphrase_file: None,
            key_file: Some(folder.path().join("master")),
            credential: None,
            pkcs11_module: None,
        };
        let token = TokenOptions {
            token: None,
            token_key: None,
            pin_file: None,
        };
        let output = Output::new(OutputForm::Json);
        let mut options = WrapOptions {
            data: folder.path().to_owned(),
            master,
            token,
            dry_run: true,
            yes: true,
        };
        assert!(wrap(&options, output).is_ok());
        options.dry_run = false;
        assert!(wrap(&options, output).is_err(), "two would write there");
    }
}
