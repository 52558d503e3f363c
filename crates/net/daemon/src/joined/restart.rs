//! Notices when a bundle changes a setting that a service reads only at its start.

use std::path::Path;
use std::sync::{Mutex, OnceLock};

use bailiwick_ceremony::Bundle;
use bailiwick_locks::lock;
use toml::Table;

use super::{MemberFolder, read_document};

/// The generated keys that no service reloads.
const READ_AT_START: [&str; 5] = ["backup", "health", "listen", "public", "tls"];

/// The keys of this service's own file, and the whole configuration with which it has started.
static STARTED: OnceLock<(Table, Table)> = OnceLock::new();
static WARNING: Mutex<Option<String>> = Mutex::new(None);

/// Remembers the configuration at `path`, with which this process is starting.
pub(crate) fn note_start(path: &Path) -> anyhow::Result<()> {
    let base = path.parent().unwrap_or(Path::new("."));
    if let Some((member, own_keys)) = MemberFolder::from_bundle_key(&read_document(path)?, base)? {
        let started = member.configuration(&member.accepted()?, own_keys.clone())?;
        STARTED.get_or_init(|| (own_keys, started));
    }
    Ok(())
}

/// Compares the configuration that an accepted bundle gives with the one in use.
pub(crate) fn compare(member: &MemberFolder, bundle: &Bundle) {
    if let Some((own_keys, started)) = STARTED.get()
        && let Ok(wanted) = member.configuration(bundle, own_keys.clone())
    {
        let warning = describe_changes(started, &wanted);
        if let Some(line) = &warning {
            tracing::warn!("{line}");
        }
        *lock(&WARNING) = warning;
    }
}

/// Returns the line for `status`, if this service needs a restart.
pub(crate) fn warning() -> Option<String> {
    let warning = lock(&WARNING);
    warning.clone()
}

fn describe_changes(started: &Table, wanted: &Table) -> Option<String> {
    let changed: Vec<&str> = READ_AT_START
        .into_iter()
        .filter(|key| started.get(*key) != wanted.get(*key))
        .collect();
    let keys = changed.join(", ");
    (!keys.is_empty()).then(|| format!("restart it to apply the changed settings: {keys}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_setting_that_is_not_reloaded_needs_a_restart() -> anyhow::Result<()> {
        let started: Table = "seeds = ['a']\nbackup.folder = 'x'".parse()?;
        for (wanted, keys) in [
            ("seeds = ['b']\nbackup.folder = 'x'", None),
            ("backup.folder = 'y'", Some("backup")),
            ("public.listen = 'z'", Some("backup, public")),
        ] {
            let line = describe_changes(&started, &wanted.parse()?);
            let named = line.as_deref().and_then(|line| line.split(": ").nth(1));
            assert_eq!(named, keys, "{wanted}");
        }
        Ok(())
    }
}
