//! Checks that the files named in a service's configuration exist and can be read and parsed, and
//! that only the service can read its secrets.

use std::fs::Metadata;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use bailiwick_commands::trust_check::sealing_obstacles;
use bailiwick_daemon::failure::chain;
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::trust_source::TrustSource;
use bailiwick_keyholder::trust_obstacles;
use bailiwick_release_checks::TrustFile;

use super::Finding;
use super::service::ServiceFile;

/// The permission bits that a secret file must not have: group write, and any access for other
/// users.
pub(super) const TOO_OPEN: u32 = 0o027;

/// Checks the service's secret files, public files and data folder.
pub(super) fn check(service: &ServiceFile) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (key, path) in service.secrets() {
        findings.push(secret(&key, &path));
    }
    for (key, path) in service.public_files() {
        findings.push(match key.as_str() {
            "trust" => trust(service, &path),
            _ => public(&key, &path),
        });
    }
    findings.push(data(service.data()));
    findings
}

fn secret(key: &str, path: &Path) -> Finding {
    let what = format!("{key}: {}", path.display());
    let metadata = match readable_metadata(path) {
        Ok(metadata) => metadata,
        Err(error) => return unreadable_finding(&what, &error),
    };

    let mode = metadata.permissions().mode() & 0o777;
    if mode & TOO_OPEN != 0 {
        let found = format!("{what} has mode {mode:03o}");
        let remedy = "run `chmod 0600` on it (0640 if root owns it and the service is its group); \
                      anyone who could read it until now may have the key";
        return Finding::fail("permissions", found, remedy);
    }

    let is_read = if key.starts_with("pseudonym_keys") {
        bailiwick_daemon::files::read_pseudonym_key(path).is_ok()
    } else {
        key == "tls.key" || read_secret(path).is_ok()
    };

    if !is_read {
        let found = format!("{what} does not hold 64 hexadecimal digits");
        return Finding::fail("files", found, "write it with `bailiwick key generate`");
    }

    Finding::ok("permissions", format!("{what} has mode {mode:03o}"))
}

fn public(key: &str, path: &Path) -> Finding {
    let what = format!("{key}: {}", path.display());
    if let Err(error) = readable_metadata(path) {
        return unreadable_finding(&what, &error);
    }
    Finding::ok("files", what)
}

/// Checks the trust file, including the conditions under which the service would reject it as
/// unusable.
fn trust(service: &ServiceFile, path: &Path) -> Finding {
    let what = format!("trust: {}", path.display());
    if let Err(error) = readable_metadata(path) {
        return unreadable_finding(&what, &error);
    }

    let signer = match service {
        ServiceFile::Approver(config) => config.trust_signer,
        ServiceFile::Edge(config) => config.trust_signer,
        ServiceFile::Desk(config) => config.trust_signer,
        ServiceFile::Vault(_) => None,
    };

    let text = TrustSource::open(path, service.data(), signer).read();
    if let Err(error) = &text
        && signer.is_some()
    {
        let found = format!("{what} is refused: {error:#}");
        return Finding::fail(
            "files",
            found,
            "run `bailiwick node join` with the newest bundle",
        );
    }

    let parsed = text
        .map_err(|error| format!("{error:#}"))
        .and_then(|text| TrustFile::parse(&text).map_err(|error| chain(&error)));
    let trust = match parsed {
        Ok(trust) => trust,
        Err(reason) => {
            let found = format!("{what} is not a trust file: {reason}");
            return Finding::fail("files", found, "compare it with config/trust.toml");
        }
    };

    let obstacles = match service {
        ServiceFile::Approver(config) => {
            let obstacles = trust_obstacles(config, &trust);
            obstacles.unwrap_or_else(|error| vec![format!("{error:#}")])
        }
        ServiceFile::Edge(config) => config
            .pseudonym_keys
            .keys()
            .filter(|jurisdiction| trust.jurisdiction(**jurisdiction).is_none())
            .map(|jurisdiction| format!("it has no jurisdiction {jurisdiction}"))
            .chain(sealing_obstacles(&trust))
            .collect(),
        ServiceFile::Vault(_) | ServiceFile::Desk(_) => sealing_obstacles(&trust),
    };

    if obstacles.is_empty() {
        Finding::ok("files", what)
    } else {
        let found = format!(
            "this service cannot work with {what}: {}",
            obstacles.join("; ")
        );
        let remedy = "list members that have left under `former`, with all their reviewers";
        Finding::fail("files", found, remedy)
    }
}

/// Checks the data folder's permissions. A missing folder is fine, because the service creates it.
fn data(path: &Path) -> Finding {
    let what = format!("data: {}", path.display());
    match std::fs::metadata(path) {
        Ok(metadata) if !metadata.is_dir() => Finding::fail(
            "files",
            format!("{what} is not a folder"),
            "choose a folder",
        ),
        Ok(metadata) => {
            let mode = metadata.permissions().mode() & 0o777;
            if mode & 0o007 != 0 {
                let found = format!("{what} has mode {mode:03o}");
                return Finding::warn("permissions", found, "chmod 0700 it");
            }
            Finding::ok("files", format!("{what} has mode {mode:03o}"))
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
            let found = format!("{what} does not exist yet; the service creates it");
            Finding::ok("files", found)
        }
        Err(error) => unreadable_finding(&what, &error),
    }
}

fn readable_metadata(path: &Path) -> std::io::Result<Metadata> {
    // Open the file, because the mode bits alone do not reflect access control lists and
    // capabilities.
    std::fs::File::open(path)?.metadata()
}

fn unreadable_finding(what: &str, error: &std::io::Error) -> Finding {
    let remedy = "correct the path, or the permissions of the service's user";
    Finding::fail("files", format!("{what}: {error}"), remedy)
}
