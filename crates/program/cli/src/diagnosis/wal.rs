//! Checks a vault node's write-ahead log, and the key with which it signs checkpoints (its note
//! key). The check inspects only the file system, and does not open files that a running node uses.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use super::Finding;
use super::service::ServiceFile;

/// The total size of a vault's write-ahead log files above which the diagnosis assumes that old
/// entries are not being removed.
const LARGE_WAL_BYTES: u64 = 4 << 30;

/// Checks a vault's write-ahead log and its key for signing checkpoints. Returns no results for
/// other services.
pub(super) fn check(service: &ServiceFile) -> Vec<Finding> {
    let ServiceFile::Vault(config) = service else {
        return Vec::new();
    };
    if !config.data.is_dir() {
        let found =
            "no data: start this node only if it is new; if it has lost its data, replace it";
        return vec![Finding::ok("write-ahead log", found)];
    }
    vec![segments(&config.data.join("wal")), note_key(&config.data)]
}

fn segments(folder: &Path) -> Finding {
    let listed = match std::fs::read_dir(folder) {
        Ok(listed) => listed,
        Err(error) => {
            let found = format!("{}: {error}", folder.display());
            let remedy = "if the node ran here before, its disk is damaged: replace the node with \
                          one that has a new id; never restart it empty under the old id";
            return Finding::fail("write-ahead log", found, remedy);
        }
    };

    let mut numbers = Vec::new();
    let mut bytes = 0;
    for entry in listed.flatten() {
        let number = entry
            .file_name()
            .to_string_lossy()
            .strip_suffix(".wal")
            .and_then(|number| u64::from_str_radix(number, 16).ok());
        if let Some(number) = number {
            numbers.push(number);
            bytes += entry.metadata().map_or(0, |metadata| metadata.len());
        }
    }

    if numbers.is_empty() {
        let remedy = "files were deleted; replace the node with one that has a new id";
        return Finding::fail("write-ahead log", "it has no segment", remedy);
    }

    numbers.sort_unstable();
    let mebibytes = bytes >> 20;
    let found = format!("{} segments, {mebibytes} MiB", numbers.len());
    if let Some(gap) = numbers.windows(2).find(|pair| pair[1] != pair[0] + 1) {
        let found = format!("segment {:016x}.wal is missing", gap[0] + 1);
        let remedy = "check the disk; at its next start the node asks the other voters for what it \
                      has lost, if the cluster has at least three vaults";
        return Finding::fail("write-ahead log", found, remedy);
    }

    if bytes > LARGE_WAL_BYTES {
        let remedy = "a follower lags or is down: `bailiwick status`";
        return Finding::warn("write-ahead log", found, remedy);
    }

    Finding::ok("write-ahead log", found)
}

fn note_key(data: &Path) -> Finding {
    match std::fs::metadata(data.join("note.key")) {
        Ok(metadata) if metadata.permissions().mode() & 0o077 != 0 => {
            let found = "note.key can be read by others";
            Finding::fail(
                "permissions",
                found,
                "run `chmod 0600` on it, and tell the auditors",
            )
        }
        Ok(_) => Finding::ok("permissions", "only the service can read note.key"),
        Err(error) => {
            let found = format!("note.key: {error}");
            let remedy =
                "run this as the service's user; the node creates the key when it first starts";
            Finding::warn("permissions", found, remedy)
        }
    }
}
