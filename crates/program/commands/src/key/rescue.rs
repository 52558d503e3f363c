//! `bailiwick key rescue`: asks a running approver to wrap its keys under the key that its
//! configuration names. The request and the reply are files, and this command sees no key.

use std::fs::{self, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bailiwick_daemon::data_lock::DataLock;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::{files, terminal};
use bailiwick_keyholder::wrapping::MasterSource;
use bailiwick_keyholder::wrapping::change;
use bailiwick_keyholder::wrapping::rescue::{REPLY_FILE, REQUEST_LIFETIME, RescueRequest};
use clap::Args;

use super::at_rest::{FINISH_CHANGE, load_approver, sync_secret_file};
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::output::Output;

const WHAT: &str = "the keys were not rescued";
const KEEP_RUNNING: &str = "do not stop the approver; fix the cause, and run the command again";

/// `bailiwick key rescue`.
#[derive(Clone, Debug, Args)]
pub struct RescueOptions {
    /// The running approver's configuration, whose `wrapping` names the new key.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Leaves a request for the approver, after confirmation, and waits for its reply.
///
/// # Errors
/// [`Failure`] when the caller is not root, the approver does not reply, or it cannot use the key.
pub(super) fn run(options: &RescueOptions, output: Output) -> Result<(), Failure> {
    if !rustix::process::geteuid().is_root() {
        let why = "an approver takes this request only from root";
        return Err(Failure::refused(WHAT, why, "run the command as root"));
    }

    let path = std::path::absolute(&options.config)
        .map_err(|error| Failure::file(&options.config, &error))?;
    let config = load_approver(&path)?;
    let wrapping = config.wrapping.ok_or_else(|| {
        let why = format!("{} has no `wrapping`", path.display());
        Failure::usage(WHAT, why, "name the new key there")
    })?;

    if !config.data.join("lock").exists() || DataLock::take(&config.data).is_ok() {
        return Err(Failure::refused(
            WHAT,
            "the approver does not run, so its keys are not in memory",
            "put the lost key back, or see docs/operators/replace-an-approver.md",
        ));
    }

    check_secret_file(&wrapping)?;
    let key =
        toml::Value::try_from(&wrapping).map_or_else(|_| String::new(), |key| key.to_string());
    let consequences = format!(
        "the private keys of {} are wrapped under {key}. Anyone who has that key can then open \
         them, and the former key no longer does",
        config.name
    );
    if !confirm_or_fail(options.confirm, &consequences, output)? {
        return Ok(());
    }

    sync_secret_file(&wrapping)?;
    let id = bailiwick_random::number();
    ask(&RescueRequest { id, wrapping }, &path, &config.data)?;
    output.fields(&[("approver", config.name.to_string()), ("wrapping", key)]);
    terminal::note(
        "Restart the approver only once `bailiwick status` no longer names it. If its disk lacks \
         keys, keep it running and replace it.",
    );

    if change::is_unfinished(&config.data).is_ok_and(|is_unfinished| is_unfinished) {
        terminal::note(&format!("When convenient, {FINISH_CHANGE}."));
    }

    Ok(())
}

/// Fails unless the file of the new secret exists, and other users have no access to it.
fn check_secret_file(source: &MasterSource) -> Result<(), Failure> {
    let Some(path) = source.secret_file() else {
        return Ok(());
    };
    let why = match fs::metadata(path) {
        Ok(file) if file.permissions().mode() & 0o027 == 0 => return Ok(()),
        Ok(_) => format!("other users can read or change {}", path.display()),
        Err(error) => format!("{}: {error}", path.display()),
    };
    let remedy = "do not stop the approver; write a new secret there that only its user can read, as \
                  in docs/operators/wrapping-key.md";
    Err(Failure::usage(WHAT, why, remedy))
}

/// Writes the request beside the configuration, and removes it when the wait for a reply has ended.
fn ask(request: &RescueRequest, config: &Path, data: &Path) -> Result<(), Failure> {
    let path = RescueRequest::path(config);
    write_request(&path, request).map_err(|error| Failure::file(&path, &error))?;
    let reply = await_reply(&data.join(REPLY_FILE), request.id);
    // A request that stays behind expires.
    let _ = fs::remove_file(&path);
    match reply {
        Some(error) if error.is_empty() => Ok(()),
        Some(error) => Err(Failure::refused(WHAT, error, KEEP_RUNNING)),
        None => Err(Failure::refused(
            "the keys may not have been rescued",
            "the approver has not replied within a minute",
            "do not stop the approver; read its log, and check that it was started with this \
             configuration and with release 1.6.0 or later",
        )),
    }
}

fn write_request(path: &Path, request: &RescueRequest) -> io::Result<()> {
    files::optional(fs::remove_file(path))?;
    let mut options = OpenOptions::new();
    let file = options
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)?;
    serde_json::to_writer(&file, request)?;
    file.set_permissions(Permissions::from_mode(0o644))
}

/// Returns the error in the approver's reply, which is empty on success.
fn await_reply(path: &Path, id: u32) -> Option<String> {
    let start = Instant::now();
    while start.elapsed() < REQUEST_LIFETIME {
        let reply = fs::read_to_string(path).unwrap_or_default();
        if let Some(error) = reply.strip_prefix(&format!("{id} ")) {
            return Some(error.to_owned());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_reply_to_this_request_counts() {
        let folder = tempfile::tempdir().expect("a folder");
        let config = folder.path().join("approver.toml");
        let request = RescueRequest {
            id: 7,
            wrapping: MasterSource::Credential("key".to_owned()),
        };

        let reply = folder.path().join(REPLY_FILE);
        fs::write(&reply, "71 ").expect("an earlier success");
        let path = RescueRequest::path(&config);
        let failure = std::thread::scope(|scope| {
            let command = scope.spawn(|| ask(&request, &config, folder.path()));
            let is_readable = |file: fs::Metadata| file.permissions().mode() & 0o777 == 0o644;
            while !command.is_finished() && !fs::metadata(&path).is_ok_and(is_readable) {
                std::thread::sleep(Duration::from_millis(5));
            }

            let written = serde_json::from_slice(&fs::read(&path).expect("a request"));
            assert_eq!(written.ok().as_ref(), Some(&request));
            files::replace(&reply, b"7 no token").expect("replied");
            command.join().expect("no panic").expect_err("refused")
        });
        assert!(failure.to_string().contains("no token"), "{failure}");
        assert!(!path.exists());
    }

    #[test]
    fn a_new_key_must_exist_and_be_private() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("key");
        let source = MasterSource::KeyFile(path.clone());
        assert!(check_secret_file(&source).is_err());
        files::write_secret(&path, &[1; 32]).expect("written");
        for (mode, is_private) in [(0o600, true), (0o640, true), (0o660, false), (0o604, false)] {
            fs::set_permissions(&path, Permissions::from_mode(mode)).expect("set");
            assert_eq!(check_secret_file(&source).is_ok(), is_private, "{mode:o}");
        }
    }
}
