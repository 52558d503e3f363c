//! Checks that an approver's wrapping key would open its keys at the next start.
//!
//! It never logs in to a token, because a wrong PIN would use up one of the token's attempts.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use bailiwick_commands::key::at_rest::FINISH_CHANGE;
use bailiwick_daemon::failure::chain;
use bailiwick_keyholder::wrapping::keys_at_rest::{self, KeyState};
use bailiwick_keyholder::wrapping::{HEADER_FILE, MasterSource, Wrapping, change};

use super::Finding;
use super::files::TOO_OPEN;

const CHECK: &str = "wrapping";
const LOST: &str = "put it back; if it is lost, do not stop a running approver, and see \
                    `bailiwick key rescue` in docs/operators/wrapping-key.md";

/// Checks the configured wrapping key against the data folder.
pub(super) fn check(data: &Path, source: Option<&MasterSource>) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(path) = source.and_then(MasterSource::secret_file) {
        let what = path.display().to_string();
        let file = match path.metadata() {
            Ok(file) => file,
            Err(error) => return vec![Finding::fail(CHECK, format!("{what}: {error}"), LOST)],
        };

        // Reading a pipe would take the secret away from the approver.
        if !file.is_file() {
            return vec![Finding::warn(
                CHECK,
                format!("{what} is not a file, so it was not tried"),
                "check the path",
            )];
        }

        let mode = file.permissions().mode() & 0o777;
        if mode & TOO_OPEN != 0 {
            let remedy = "run `chmod 0600` on it, and change the key if others may have read it";
            findings.push(Finding::warn(
                "permissions",
                format!("{what} has mode {mode:03o}"),
                remedy,
            ));
        }
    }

    findings.extend(check_opens(data, source));
    if change::is_unfinished(data).is_ok_and(|is_unfinished| is_unfinished) {
        let found = "some keys may still be under an earlier wrapping key";
        findings.push(Finding::warn(CHECK, found, FINISH_CHANGE));
    }

    findings
}

fn check_opens(data: &Path, source: Option<&MasterSource>) -> Option<Finding> {
    let header = data.join(HEADER_FILE);
    if source.is_none() && !header.exists() {
        return None;
    }

    let Some(source) = source.filter(|_| header.exists()) else {
        let periods = keys_at_rest::audit(data, bailiwick_daemon::clock::now())
            .ok()?
            .periods;

        let missing = match source {
            Some(_) => format!("{} is missing", header.display()),
            None => "the configuration has no `wrapping`".to_owned(),
        };

        return periods
            .iter()
            .any(|period| period.state == KeyState::Wrapped)
            .then(|| Finding::fail(CHECK, format!("the keys are wrapped, but {missing}"), LOST));
    };

    if matches!(source, MasterSource::Token(_) | MasterSource::Credential(_)) {
        let found = "only the approver tries a token or a credential; its /readyz has the result";
        return Some(Finding::ok(CHECK, found));
    }

    Some(match Wrapping::reopen(data, source) {
        Ok(_) => Finding::ok(CHECK, "the wrapping key opens the data folder"),
        Err(error) => Finding::fail(CHECK, chain(&error), LOST),
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_daemon::files::write_secret;

    use super::*;
    use crate::diagnosis::{Level, worst};

    #[test]
    fn a_missing_or_replaced_key_fails() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let data = folder.path();
        let key = folder.path().join("wrapping.key");
        let source = MasterSource::KeyFile(key.clone());
        let level = || worst(&check(data, Some(&source)));
        write_secret(&key, &[1; 32])?;
        assert_eq!(level(), Level::Ok, "before the first start");
        assert!(!data.join(HEADER_FILE).exists());

        Wrapping::open(data, &source, &mut bailiwick_random::rng())?;
        assert_eq!(level(), Level::Ok);
        std::fs::set_permissions(&key, PermissionsExt::from_mode(0o644))?;
        assert_eq!(level(), Level::Warn);

        std::fs::remove_file(&key)?;
        assert_eq!(level(), Level::Fail);
        write_secret(&key, &[2; 32])?;
        assert_eq!(level(), Level::Fail);
        Ok(())
    }
}
