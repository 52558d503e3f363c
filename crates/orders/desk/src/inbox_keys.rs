//! Provides the keys of the desk's inbox, and remembers those that are no longer configured.
//!
//! New data is encrypted to a key that is derived from `inbox_key`, or else from `signing_key`.
//! Either can leave the configuration while orders are waiting. The file `inbox-keys` therefore
//! holds all keys that the inbox has had, encrypted once to each of the desk's own private keys. It
//! is a JSON list of these copies in hexadecimal.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_daemon::files;
use bailiwick_threshold::{DecapsulationKey, hpke};
use hkdf::Hkdf;
use sha2::Sha256;
use zeroize::Zeroizing;

use super::{Custody, DeskConfig};

const FILE: &str = "inbox-keys";
const INBOX_LABEL: &[u8] = b"bailiwick desk inbox";
const FILE_LABEL: &[u8] = b"bailiwick desk inbox keys";

type Seed = Zeroizing<[u8; 32]>;

/// The present and former keys of an inbox.
pub(super) struct InboxKeys {
    path: PathBuf,
    /// The seeds of the keys. The first key encrypts new data.
    seeds: Vec<Seed>,
    /// The keys that are derived from the desk's own private keys, and protect the file.
    own: Vec<DecapsulationKey>,
    /// The copies in the file that none of the desk's own keys opens.
    unopened: Vec<String>,
}

impl InboxKeys {
    /// Reads the configured keys, and adds the former ones from the data folder.
    pub(super) fn load<'a>(
        config: &DeskConfig,
        custodies: impl Iterator<Item = &'a Custody>,
    ) -> anyhow::Result<Self> {
        let (mut seeds, mut own) =
            read_own_keys(config.inbox_key.as_deref(), config.signing_key.as_deref())?;

        // Up to release 1.7.0, a desk without `inbox_key` stored orders under one of these.
        for custody in custodies {
            seeds.push(derive(INBOX_LABEL, custody.salts.as_slice())?);
        }

        let tls_key = Zeroizing::new(std::fs::read(&config.tls.key).context("tls.key")?);
        own.push(derive(FILE_LABEL, &tls_key)?);
        Self::with_former(&config.data, seeds, &own)
    }

    fn with_former(data: &Path, seeds: Vec<Seed>, own: &[Seed]) -> anyhow::Result<Self> {
        let mut keys = Self {
            path: data.join(FILE),
            seeds,
            own: decapsulation_keys(own),
            unopened: Vec::new(),
        };
        let json = match std::fs::read(&keys.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(keys),
            json => json.with_context(|| format!("read {}", keys.path.display()))?,
        };

        // A damaged file must not stop the desk, because the configured keys may open everything.
        let copies: Vec<String> = serde_json::from_slice(&json).unwrap_or_else(|error| {
            tracing::warn!(%error, "the file with the inbox's former keys is damaged");
            vec![String::from_utf8_lossy(&json).into_owned()]
        });
        for copy in copies {
            let Some(opened) = keys.open(&copy) else {
                keys.unopened.push(copy);
                continue;
            };
            for seed in opened.as_chunks::<32>().0 {
                keys.add(Zeroizing::new(*seed));
            }
        }

        Ok(keys)
    }

    fn add(&mut self, seed: Seed) {
        if !self.seeds.contains(&seed) {
            self.seeds.push(seed);
        }
    }

    /// Adds the keys of a running inbox. The file no longer yields them if the desk's own keys have
    /// been replaced since it was written.
    pub(super) fn keep(&mut self, running: &[DecapsulationKey]) {
        for key in running {
            self.add(key.to_bytes());
        }
    }

    fn open(&self, copy: &str) -> Option<Zeroizing<Vec<u8>>> {
        let sealed = hex::decode(copy).ok()?;
        self.own
            .iter()
            .find_map(|key| hpke::open(key, FILE_LABEL, &sealed).ok())
    }

    /// Returns all keys. The first encrypts new data.
    pub(super) fn all(&self) -> Vec<DecapsulationKey> {
        decapsulation_keys(&self.seeds)
    }

    /// Writes the keys to the data folder. While some arrivals are unreadable, the copies that the
    /// desk cannot open are kept, because they may hold the missing key.
    pub(super) fn save(&self, unreadable_arrivals: usize) -> anyhow::Result<()> {
        let mut seeds = Zeroizing::new(Vec::with_capacity(32 * self.seeds.len()));
        for seed in &self.seeds {
            seeds.extend_from_slice(seed.as_slice());
        }

        let mut copies = Vec::new();
        for key in &self.own {
            let to = key.encapsulation_key();
            let sealed = hpke::seal(&mut bailiwick_random::rng(), &to, FILE_LABEL, &seeds)?;
            copies.push(hex::encode(sealed));
        }
        if unreadable_arrivals > 0 {
            copies.extend_from_slice(&self.unopened);
        }

        files::replace(&self.path, &serde_json::to_vec(&copies)?)
            .with_context(|| format!("write {}", self.path.display()))
    }
}

/// Returns the seeds of the inbox's keys, and those of the keys that protect their file.
///
/// The TLS key cannot stand in for both settings, because renewing it would lose every order.
fn read_own_keys(
    inbox_key: Option<&Path>,
    signing_key: Option<&Path>,
) -> anyhow::Result<(Vec<Seed>, Vec<Seed>)> {
    let mut seeds = Vec::new();
    let mut own = Vec::new();
    for (setting, path) in [("inbox_key", inbox_key), ("signing_key", signing_key)] {
        let Some(path) = path else { continue };
        let key = files::read_secret(path).context(setting)?;
        if seeds.is_empty() {
            seeds.push(derive(INBOX_LABEL, key.as_slice())?);
        }
        own.push(derive(FILE_LABEL, key.as_slice())?);
    }

    anyhow::ensure!(
        !seeds.is_empty(),
        "inbox_key: the desk has no key of its own to encrypt orders: set `inbox_key` or \
         `signing_key` to a file from `bailiwick key generate identity`"
    );
    Ok((seeds, own))
}

fn decapsulation_keys(seeds: &[Seed]) -> Vec<DecapsulationKey> {
    seeds
        .iter()
        .map(|seed| DecapsulationKey::from_bytes(seed))
        .collect()
}

fn derive(label: &[u8], secret: &[u8]) -> anyhow::Result<Seed> {
    let mut seed = Zeroizing::new([0; 32]);
    Hkdf::<Sha256>::new(Some(label), secret)
        .expand(&[], seed.as_mut_slice())
        .map_err(|_| anyhow::anyhow!("derive the inbox's key"))?;
    Ok(seed)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;
    use crate::inbox::Inbox;

    /// Opens an inbox as a desk does when it starts. Each number stands for a key.
    fn start(data: &Path, configured: &[u8], own: &[u8]) -> Inbox {
        let seeds = |keys: &[u8]| -> Vec<Seed> {
            keys.iter().map(|key| Zeroizing::new([*key; 32])).collect()
        };
        let keys = InboxKeys::with_former(data, seeds(configured), &seeds(own)).expect("keys");
        let inbox = Inbox::open(data, keys.all(), u64::MAX).expect("an inbox");
        keys.save(inbox.unreadable).expect("a disk");
        inbox
    }

    fn folder_with_an_order(configured: &[u8], own: &[u8]) -> tempfile::TempDir {
        let data = tempfile::tempdir().expect("a folder");
        let added = start(data.path(), configured, own).add(
            String::new(),
            Timestamp(0),
            &[b"an order".to_vec()],
        );
        assert!(added.expect("a disk").is_some());
        data
    }

    fn readable(data: &tempfile::TempDir, configured: &[u8], own: &[u8]) -> usize {
        start(data.path(), configured, own).select(|_| true).len()
    }

    #[test]
    fn an_order_stays_readable_while_every_key_is_replaced_in_turn() {
        let data = folder_with_an_order(&[1, 2], &[10, 20]);
        assert_eq!(readable(&data, &[2], &[10, 20]), 1);
        assert_eq!(readable(&data, &[3], &[11, 20]), 1);
        assert_eq!(readable(&data, &[4], &[11, 21]), 1);
        assert_eq!(readable(&data, &[4], &[10, 20]), 0, "replaced keys");
    }

    #[test]
    fn the_other_keys_open_nothing_without_one_of_the_desks_own() {
        let data = folder_with_an_order(&[9, 1, 2], &[10]);
        assert_eq!(readable(&data, &[1, 2], &[1, 2]), 0);
    }

    #[test]
    fn starting_with_the_wrong_keys_loses_nothing() {
        let data = folder_with_an_order(&[1], &[10]);
        assert_eq!(readable(&data, &[2], &[11]), 0);
        assert_eq!(readable(&data, &[2], &[11]), 0);
        assert_eq!(readable(&data, &[2], &[10]), 1);
    }

    #[test]
    fn the_key_of_an_orders_files_is_kept_although_its_notes_have_a_newer_one() {
        let data = folder_with_an_order(&[1], &[10]);
        let inbox = start(data.path(), &[2], &[10]);
        let (id, arrival) = inbox.select(|_| true).remove(0);
        inbox.update(id, |_| ()).expect("a disk");
        assert_eq!(start(data.path(), &[2], &[11]).unreadable, 1);
        let file = start(data.path(), &[2], &[10]).file(id, &arrival.files[0]);
        assert_eq!(file.expect("readable"), b"an order");
    }

    #[test]
    fn a_running_desk_keeps_its_keys_when_its_own_are_replaced() {
        let data = folder_with_an_order(&[1], &[10]);
        let running = start(data.path(), &[2], &[10]);
        let own = [Zeroizing::new([11; 32])];
        let mut keys = InboxKeys::with_former(data.path(), Vec::new(), &own).expect("keys");
        keys.keep(&running.keys());
        keys.save(running.unreadable).expect("a disk");
        assert_eq!(readable(&data, &[2], &[11]), 1);
    }

    #[test]
    fn the_configured_key_is_enough_if_the_file_is_damaged_or_missing() -> std::io::Result<()> {
        let data = folder_with_an_order(&[1], &[10]);
        std::fs::write(data.path().join(FILE), [0xff, 0])?;
        assert_eq!(readable(&data, &[1], &[11]), 1);
        std::fs::remove_file(data.path().join(FILE))?;
        assert_eq!(readable(&data, &[1], &[12]), 1);
        Ok(())
    }

    #[test]
    fn new_orders_are_encrypted_under_a_key_that_only_the_desk_has() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let [inbox, signing] = ["inbox.key", "signing.key"].map(|name| folder.path().join(name));
        for path in [&inbox, &signing] {
            bailiwick_casework::keys::generate_signing_key(path)?;
        }

        for (inbox_key, used) in [(Some(inbox.as_path()), &inbox), (None, &signing)] {
            let (seeds, _) = read_own_keys(inbox_key, Some(signing.as_path()))?;
            let expected = derive(INBOX_LABEL, files::read_secret(used)?.as_slice())?;
            assert!(seeds == [expected]);
        }

        let refusal = read_own_keys(None, None).err().context("a refusal")?;
        assert!(refusal.to_string().starts_with("inbox_key: "));
        Ok(())
    }
}
