//! `bailiwick key audit|wrap|destroy`: inspects, encrypts and destroys the private keys in an
//! approver's data folder. These commands need no cluster.

use std::io::ErrorKind::{InvalidInput, ReadOnlyFilesystem};
use std::path::{Path, PathBuf};

use bailiwick_client::now;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::failure::{Failure, WithRemedy, chain};
use bailiwick_daemon::{files, terminal};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::wrapping::keys_at_rest::{self, KeyAudit, KeyState, PeriodKeyStatus};
use bailiwick_keyholder::wrapping::{
    HEADER_FILE, KeystoreError, MasterSource, TokenError, TokenKey, Wrapping, change,
};
use clap::Args;
use serde_json::json;

use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::output::{self, Output};

/// What to do about a change of the master key that has not ended.
pub const FINISH_CHANGE: &str =
    "stop the approver, and run `bailiwick key wrap` with the new key to finish the change";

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
    /// Change the master key: this approver's configuration names the present one, and the other
    /// options the new one.
    #[arg(long, value_name = "FILE")]
    pub from_config: Option<PathBuf>,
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
/// [`Failure`] when the folder cannot be read or is no approver's, or a key still exists that
/// should have been destroyed.
pub(super) fn audit(data: &Path, output: Output) -> Result<(), Failure> {
    ensure_data_folder(data)?;
    let audit = keys_at_rest::audit(data, now()).map_err(|error| key_failure(data, &error))?;
    show(&audit, output);

    let count =
        |of: fn(&PeriodKeyStatus) -> bool| audit.periods.iter().filter(|rest| of(rest)).count();
    let plain = count(|rest| rest.state == KeyState::Plain);
    if plain > 0 {
        terminal::note(&format!(
            "{plain} private keys are stored unencrypted: anyone who copies this folder has \
             them. Encrypt them with `key wrap`"
        ));
    }

    if change::is_unfinished(data).is_ok_and(|is_unfinished| is_unfinished) {
        terminal::note(&format!(
            "Some keys may still be under an earlier master key: {FINISH_CHANGE}"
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

/// Fails for a folder that no approver has used, in which finding no keys would prove nothing.
fn ensure_data_folder(data: &Path) -> Result<(), Failure> {
    if keys_at_rest::is_data_folder(data).map_err(|error| key_failure(data, &error))? {
        return Ok(());
    }
    let inner = data.join("data");
    Err(Failure::usage(
        format!("{} is not an approver's data folder", data.display()),
        "it has neither a jurisdiction's folder nor the file `wrapping`",
        match keys_at_rest::is_data_folder(&inner) {
            Ok(true) => format!("give --data {}", inner.display()),
            _ => "give the data folder of an approver that has run".to_owned(),
        },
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
        terminal::note(&format!(
            "{path}: keys for a certificate that is still a draft"
        ));
    }
}

/// Encrypts the approver's unencrypted private keys, or changes their master key, after
/// confirmation.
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

    // An approver that has not run yet has an empty folder.
    if files::entries(data).is_ok_and(|paths| paths.iter().any(|path| !path.ends_with("lock"))) {
        ensure_data_folder(data)?;
    }

    let old = match &options.from_config {
        Some(config) => configured_source(config, data)?,
        None => None,
    };

    // A dry run only reads, so it takes no lock and the approver may keep running.
    let _lock = if options.dry_run {
        None
    } else {
        Some(lock(data, "nothing was wrapped")?)
    };

    let of = |error: KeystoreError| key_failure(data, &error);
    let plain = keys_at_rest::plain_files(data).map_err(of)?;
    let has_master = data.join(HEADER_FILE).exists();
    let is_change = has_master && old.is_some() || change::is_unfinished(data).map_err(of)?;
    if plain.is_empty() && !is_change {
        if has_master && !options.dry_run {
            Wrapping::reopen(data, &source).map_err(of)?;
        }
        let nothing = "This folder has no unencrypted private keys. Nothing was changed.";
        output.document(&json!({ "wrapped": "0" }), || nothing.to_owned());
        return Ok(());
    }

    for file in &plain {
        terminal::note(&format!("{}: not encrypted", file.path.display()));
    }

    let consequences = if is_change {
        change_consequences(&source)
    } else {
        consequences(plain.len(), &source)
    };

    if options.dry_run {
        output.dry_run(&consequences);
        return Ok(());
    }

    terminal::note(&consequences);
    if !options.yes && !output::confirm("Wrap these keys?")? {
        output.say("Nothing was wrapped.");
        return Ok(());
    }

    let mut rng = bailiwick_random::rng();
    sync_secret_file(&source)?;
    let wrapping = match (Wrapping::open(data, &source, &mut rng), &old) {
        (Err(error), Some(old)) if is_other_master(&error) => {
            Wrapping::reopen(data, old).and_then(|old| change::begin(data, &old, &source))
        }
        (opened, _) => opened,
    }
    .map_err(of)?;

    let mut fields = Vec::new();
    if is_change {
        let count = change::finish(data, &wrapping, &mut rng).or_refused(
            "the new master key opens the keys, but the change is unfinished",
            "fix the cause, and run the same command again",
        )?;
        fields.push(("files encrypted again", count.to_string()));
    }

    let mut keys = 0;
    for file in &plain {
        keys += keys_at_rest::wrap(data, file, &wrapping, &mut rng).map_err(of)?;
    }

    fields.extend([
        ("wrapped", keys.to_string()),
        ("files removed", plain.len().to_string()),
        ("protects", source.describe_protection().to_owned()),
    ]);
    output.fields(&fields);
    Ok(())
}

/// Returns the master key that the configuration of the approver with this data folder names.
fn configured_source(path: &Path, data: &Path) -> Result<Option<MasterSource>, Failure> {
    let config = load_approver(path)?;
    if config.data.canonicalize().ok() != data.canonicalize().ok() {
        return Err(Failure::usage(
            "nothing was wrapped",
            format!(
                "{} belongs to the data folder {}",
                path.display(),
                config.data.display()
            ),
            "give the configuration and the data folder of the same approver",
        ));
    }
    Ok(config.wrapping)
}

pub(super) fn load_approver(path: &Path) -> Result<ApproverConfig, Failure> {
    ApproverConfig::load(path).or_usage(
        format!("cannot use {}", path.display()),
        "give the approver's configuration",
    )
}

/// Returns whether a source works, but is not the one that has wrapped the folder's keys.
fn is_other_master(error: &KeystoreError) -> bool {
    match error {
        KeystoreError::Token { source, .. } => matches!(**source, TokenError::Key { found: 0, .. }),
        other => matches!(other, KeystoreError::OtherMaster(_)),
    }
}

/// Syncs the file of a new secret. If it was written just now, a power cut could otherwise lose it
/// after the keys have come to depend on it.
pub(super) fn sync_secret_file(source: &MasterSource) -> Result<(), Failure> {
    let Some(path) = source.secret_file().filter(|path| path.is_file()) else {
        return Ok(());
    };
    let synced = std::fs::File::open(path).and_then(|file| file.sync_all());
    match synced.and_then(|()| files::sync_parent(path)) {
        // A read-only medium cannot be synced, and need not be.
        Err(error) if !matches!(error.kind(), InvalidInput | ReadOnlyFilesystem) => {
            Err(Failure::file(path, &error))
        }
        _ => Ok(()),
    }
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

fn change_consequences(source: &MasterSource) -> String {
    format!(
        "All private keys in this folder will be encrypted under the new master key, and the \
         present one will no longer open them.\n\
         The effect: {}.\n\
         Afterwards this approver starts only if `wrapping` in its configuration names the new \
         key. If this command is interrupted, run it again.\n\
         Earlier copies of this folder still open with the present key: destroy both.",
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
        "give an approver's data folder, and the master key that wrapped its keys; to change that \
         key, also give `key wrap` a configuration that names it, with --from-config",
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::OutputForm;

    fn wrap_options(data: &Path, key: &Path) -> WrapOptions {
        WrapOptions {
            data: data.to_owned(),
            master: MasterOptions {
                passphrase_file: None,
                key_file: Some(key.to_owned()),
                credential: None,
                pkcs11_module: None,
            },
            token: TokenOptions {
                token: None,
                token_key: None,
                pin_file: None,
            },
            from_config: None,
            dry_run: false,
            yes: true,
        }
    }

    #[test]
    fn wrap_dry_run_works_while_the_approver_runs() {
        let folder = tempfile::tempdir().expect("a folder");
        let _runs = DataLock::take(folder.path()).expect("nobody else has it");
        let output = Output::new(OutputForm::Json);
        let mut options = wrap_options(folder.path(), &folder.path().join("master"));
        options.dry_run = true;
        assert!(wrap(&options, output).is_ok());
        options.dry_run = false;
        assert!(wrap(&options, output).is_err(), "two would write there");
    }

    #[test]
    fn the_folder_above_the_data_folder_is_refused() {
        let state = tempfile::tempdir().expect("a folder");
        let data = state.path().join("data");
        std::fs::create_dir_all(data.join("FR")).expect("made");
        let output = Output::new(OutputForm::Json);
        assert!(audit(&data, output).is_ok());
        let options = wrap_options(state.path(), &state.path().join("key"));
        for result in [audit(state.path(), output), wrap(&options, output)] {
            let text = result.expect_err("no data folder").to_string();
            assert!(
                text.contains(&format!("--data {}", data.display())),
                "{text}"
            );
        }
        assert!(audit(&data.join("FR"), output).is_err(), "an empty folder");
    }

    #[test]
    fn the_master_key_changes_only_if_the_present_one_is_named() {
        let folder = tempfile::tempdir().expect("a folder");
        let [data, old, new, config] =
            ["data", "old.key", "new.key", "approver.toml"].map(|name| folder.path().join(name));
        std::fs::create_dir(&data).expect("made");
        files::write_secret(&old, &[1; 32]).expect("written");
        files::write_secret(&new, &[2; 32]).expect("written");

        let source = |key: &Path| MasterSource::KeyFile(key.to_owned());
        Wrapping::open(&data, &source(&old), &mut bailiwick_random::rng()).expect("opens");
        let opening = || [&old, &new].map(|key| Wrapping::reopen(&data, &source(key)).is_ok());
        let output = Output::new(OutputForm::Json);
        let mut options = wrap_options(&data, &new);
        let text = wrap(&options, output).expect_err("another key").to_string();
        assert!(text.contains("--from-config"), "{text}");

        let sample = include_str!("../../../../../config/approver-workflow.toml");
        let sample = sample.replace("credential = \"wrapping-key\"", "key-file = \"old.key\"");
        std::fs::write(&config, &sample).expect("written");
        options.from_config = Some(config.clone());

        let text = wrap(&options, output)
            .expect_err("another folder")
            .to_string();
        assert!(text.contains("belongs to the data folder"), "{text}");

        let own = sample.replace("\"/var/lib/bailiwick\"", "\"data\"");
        std::fs::write(&config, own).expect("written");
        options.dry_run = true;
        wrap(&options, output).expect("a dry run");
        assert_eq!(opening(), [true, false]);

        // The second run is that of an operator who does not know whether the first has ended.
        options.dry_run = false;
        for _ in 0..2 {
            wrap(&options, output).expect("changed");
            assert_eq!(opening(), [false, true]);
            assert!(!change::is_unfinished(&data).expect("read"));
        }
    }
}
