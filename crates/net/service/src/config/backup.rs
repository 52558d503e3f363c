//! The section `[backup]` of a vault's configuration. docs/backup.md explains how it is used.

use std::path::{Path, PathBuf};

use bailiwick_daemon::config::{ConfigError, parse, rebase, refuse};
use bailiwick_types::Region;
use serde::{Deserialize, Serialize};

/// The longest time between two increments. A backup then stays within five minutes even if one
/// upload has to be repeated.
const MAX_EVERY_SECONDS: u64 = 120;
const DAY_SECONDS: u64 = 86_400;

/// Settings for the continuous backup of the groups that a vault leads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupSection {
    /// The writer's key, which `bailiwick key generate backup` makes. It cannot read a backup.
    pub key: PathBuf,
    /// The folder for the backups, on another disk than `data`. Give either this key or
    /// `[backup.bucket]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<PathBuf>,
    /// The region of the folder or bucket. A jurisdiction that does not allow it is not backed up.
    /// The default is the vault's own region.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<Region>,
    /// The time between two increments, at most 120.
    #[serde(default = "default_every_seconds")]
    pub every_seconds: u64,
    /// The time between two full copies of a group, at most half of `keep_days`.
    #[serde(default = "default_base_every_seconds")]
    pub base_every_seconds: u64,
    /// The size from which a group gets a full copy only once in half of `keep_days`. Without this
    /// key, all groups follow `base_every_seconds`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub large_group_gib: Option<u32>,
    /// How long a backup is kept. Vaults delete older files in a folder. A bucket needs a lifecycle
    /// rule with this age.
    #[serde(default = "default_keep_days")]
    pub keep_days: u32,
    /// No effect. Commands that are not in the backup yet wait in the write-ahead log.
    #[serde(default = "default_buffer_mib")]
    pub buffer_mib: u16,
    /// An S3-compatible bucket for the backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bucket: Option<BucketSection>,
}

impl BackupSection {
    /// Reads the section from a vault's configuration, or from a file that has only this section.
    /// The result always has a `region`.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (file, base): (BackupFile, _) = parse(path)?;
        let mut section = file.into_section(path)?;
        section.rebase(&base);
        Ok(section)
    }

    /// Checks the text of a file that [`BackupSection::load`] will read. `path` is named in errors.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the key and the reason.
    pub fn check_text(text: &str, path: &Path) -> Result<(), ConfigError> {
        let file: BackupFile = toml::from_str(text).map_err(|error| ConfigError::Parse {
            path: path.to_owned(),
            reason: error.message().to_owned(),
        })?;
        file.into_section(path).map(drop)
    }

    /// Returns the time in seconds between two full copies of a group whose store has this size.
    pub fn base_period_seconds(&self, store_bytes: u64) -> u64 {
        match self.large_group_gib {
            Some(gib) if store_bytes >= u64::from(gib) << 30 => self.longest_base_period_seconds(),
            _ => self.base_every_seconds,
        }
    }

    /// Returns the longest time between two full copies. It leaves as much time again to write the
    /// next one before the last one expires.
    fn longest_base_period_seconds(&self) -> u64 {
        u64::from(self.keep_days) * DAY_SECONDS / 2
    }

    /// Resolves the section's relative paths against the folder `base`.
    pub(super) fn rebase(&mut self, base: &Path) {
        let credentials = self.bucket.as_mut().map(|bucket| &mut bucket.credentials);
        let paths = [Some(&mut self.key), self.folder.as_mut(), credentials];
        rebase(base, paths.into_iter().flatten());
    }

    /// Checks the section's values. `path` is named in errors.
    pub(super) fn check(&self, path: &Path) -> Result<(), ConfigError> {
        if self.folder.is_some() == self.bucket.is_some() {
            let reason = "needs either `folder` or the section `bucket`, but not both";
            return Err(refuse(path, "backup", reason));
        }
        if !(1..=MAX_EVERY_SECONDS).contains(&self.every_seconds) {
            let reason = format!("must be between 1 and {MAX_EVERY_SECONDS}");
            return Err(refuse(path, "backup.every_seconds", &reason));
        }
        if self.keep_days == 0 {
            return Err(refuse(path, "backup.keep_days", "must be at least 1"));
        }

        let longest = self.longest_base_period_seconds();
        if !(1..=longest).contains(&self.base_every_seconds) {
            let reason = format!("must be between 1 and {longest}, which is half of keep_days");
            return Err(refuse(path, "backup.base_every_seconds", &reason));
        }
        if self.large_group_gib == Some(0) {
            return Err(refuse(path, "backup.large_group_gib", "must be at least 1"));
        }

        self.bucket.iter().try_for_each(|bucket| bucket.check(path))
    }
}

/// An S3-compatible bucket.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BucketSection {
    /// The address of the storage service, such as `https://s3.example.org`. Only an address with
    /// `http://` is used without TLS.
    pub endpoint: String,
    /// The bucket's name.
    pub name: String,
    /// A TOML file with `access_key_id`, `secret_access_key` and optionally `session_token`. It is
    /// read for each request, so it can be replaced while the vault runs.
    pub credentials: PathBuf,
    /// The storage service's own name for the bucket's region, with which requests are signed.
    #[serde(default = "default_signing_region")]
    pub signing_region: String,
    /// Whether the bucket's name goes in front of the endpoint's host name, and not into the path.
    #[serde(default)]
    pub virtual_host: bool,
}

impl BucketSection {
    fn check(&self, path: &Path) -> Result<(), ConfigError> {
        let is_plain = |text: &str, marks: &str| {
            !text.is_empty()
                && text
                    .chars()
                    .all(|character| character.is_ascii_alphanumeric() || marks.contains(character))
        };

        let host = self
            .endpoint
            .strip_prefix("https://")
            .or_else(|| self.endpoint.strip_prefix("http://"));
        if !host.is_some_and(|host| is_plain(host.trim_end_matches('/'), "-._:[]")) {
            let reason = "must be https://HOST[:PORT], or the same with http:// to do without TLS";
            return Err(refuse(path, "backup.bucket.endpoint", reason));
        }

        for (key, value) in [
            ("backup.bucket.name", &self.name),
            ("backup.bucket.signing_region", &self.signing_region),
        ] {
            if !is_plain(value, "-._") {
                let reason = "must consist of letters, digits, dashes, dots and underscores";
                return Err(refuse(path, key, reason));
            }
        }

        Ok(())
    }
}

/// The keys of a configuration that say where its backups are.
#[derive(Deserialize)]
struct BackupFile {
    region: Option<Region>,
    backup: Option<BackupSection>,
}

impl BackupFile {
    fn into_section(self, path: &Path) -> Result<BackupSection, ConfigError> {
        let missing = |key| refuse(path, key, "is missing; see docs/backup.md");
        let mut section = self.backup.ok_or_else(|| missing("backup"))?;
        section.check(path)?;
        let region = section.region.or(self.region);
        section.region = Some(region.ok_or_else(|| missing("backup.region"))?);
        Ok(section)
    }
}

fn default_every_seconds() -> u64 {
    60
}

fn default_base_every_seconds() -> u64 {
    DAY_SECONDS
}

fn default_keep_days() -> u32 {
    7
}

fn default_buffer_mib() -> u16 {
    128
}

/// Returns the region that most S3-compatible servers accept if they have no regions.
fn default_signing_region() -> String {
    "us-east-1".to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "region = 'eu'\n[backup]\nkey = 'backup.writer'\n#\n\
        [backup.bucket]\nendpoint = 'https://s3.example'\nname = 'eu'\ncredentials = 'secret'\n";

    #[test]
    fn the_section_gets_its_region_and_paths_from_the_file() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("vault.toml");
        std::fs::write(&path, FILE.replace('#', "buffer_mib = 64")).expect("written");
        let section = BackupSection::load(&path).expect("valid");
        assert_eq!(section.region, "eu".parse().ok());
        assert_eq!(section.key, folder.path().join("backup.writer"));
        let bucket = section.bucket.expect("a bucket");
        assert_eq!(bucket.credentials, folder.path().join("secret"));
    }

    #[test]
    fn only_a_large_group_waits_for_half_of_the_days_that_are_kept() {
        const GIB: u64 = 1 << 30;
        for (keys, store_bytes, hours) in [
            ("", 500 * GIB, 24),
            ("large_group_gib = 10", 10 * GIB - 1, 24),
            ("large_group_gib = 10", 10 * GIB, 84),
            ("large_group_gib = 10\nkeep_days = 2", 10 * GIB, 24),
            ("large_group_gib = 10\nkeep_days = 14", 10 * GIB, 168),
            ("large_group_gib = 10\nbase_every_seconds = 3600", GIB, 1),
        ] {
            let file: BackupFile = toml::from_str(&FILE.replace('#', keys)).expect("parsed");
            let section = file.into_section(Path::new("file")).expect("valid");
            let period = section.base_period_seconds(store_bytes);
            assert_eq!(period, hours * 3600, "{keys}, {store_bytes} bytes");
        }
    }

    #[test]
    fn a_wrong_value_is_refused_by_its_key() {
        for (old, new, expected) in [
            ("#", "folder = '/mnt'", "backup: needs either"),
            ("#", "every_seconds = 0", "backup.every_seconds"),
            ("#", "every_seconds = 121", "backup.every_seconds"),
            ("#", "keep_days = 0", "backup.keep_days"),
            ("#", "keep_days = 1", "between 1 and 43200"),
            ("#", "large_group_gib = 0", "backup.large_group_gib"),
            ("#", "keep = 7", "unknown field `keep`"),
            ("https://", "", "backup.bucket.endpoint"),
            ("https://", "https://user:word@", "backup.bucket.endpoint"),
            ("name = 'eu'", "name = 'eu/old'", "backup.bucket.name"),
            ("region = 'eu'", "", "backup.region"),
        ] {
            let checked = BackupSection::check_text(&FILE.replace(old, new), Path::new("file"));
            let refused = checked.expect_err(new).to_string();
            assert!(refused.contains(expected), "{refused}");
        }
    }
}
