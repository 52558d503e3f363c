//! Stores the latest checkpoint that this vault has published for each audit log, and the evidence
//! of any fork.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use anyhow::Context;
use arc_swap::ArcSwap;
use bailiwick_daemon::files;
use bailiwick_envelope::SigningKey;
use bailiwick_tlog::cosignature::claimed_time;
use bailiwick_tlog::{Checkpoint, Hash, SignedCheckpoint, sign_checkpoint};
use bailiwick_types::{Jurisdiction, Timestamp};
use tokio::sync::Semaphore;

use crate::lock;

/// The name of the file in the data folder that has the latest published checkpoints.
pub(crate) const PUBLISHED: &str = "published.json";
/// The name under which a damaged file with the published checkpoints is kept.
pub(crate) const DAMAGED_PUBLISHED: &str = "published.json.damaged";
/// The maximum number of concurrent store reads for the public, so that outside readers cannot use
/// up the vault's threads.
const MAX_CONCURRENT_READS: usize = 8;

/// The latest published checkpoint of each jurisdiction.
pub(crate) struct PublishedLogs {
    data: PathBuf,
    writing: Mutex<()>,
    logs: ArcSwap<BTreeMap<Jurisdiction, Arc<SignedCheckpoint>>>,
    pub(super) reads: Semaphore,
}

impl PublishedLogs {
    /// Loads the published checkpoints from a data folder. A damaged file is set aside, because the
    /// next publication replaces it, and is checked against this vault's own log.
    pub(crate) fn open(data: &Path) -> anyhow::Result<Self> {
        let path = data.join(PUBLISHED);
        let read = files::read_checked(&path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
        let logs: BTreeMap<Jurisdiction, Arc<SignedCheckpoint>> = match files::optional(read) {
            Ok(logs) => logs.unwrap_or_default(),
            Err(error) => {
                tracing::warn!(path = %path.display(), %error, "the file is damaged, and is set aside");
                std::fs::rename(&path, data.join(DAMAGED_PUBLISHED))
                    .with_context(|| format!("cannot set {} aside", path.display()))?;
                BTreeMap::new()
            }
        };

        Ok(Self {
            data: data.to_owned(),
            writing: Mutex::default(),
            logs: ArcSwap::from_pointee(logs),
            reads: Semaphore::new(MAX_CONCURRENT_READS),
        })
    }

    pub(super) fn checkpoint(&self, jurisdiction: Jurisdiction) -> Option<Arc<SignedCheckpoint>> {
        self.logs.load().get(&jurisdiction).cloned()
    }

    /// Returns the published checkpoint of every jurisdiction.
    pub(crate) fn all(&self) -> Arc<BTreeMap<Jurisdiction, Arc<SignedCheckpoint>>> {
        self.logs.load_full()
    }

    /// Saves a checkpoint to disk, and only then makes it public.
    pub(super) fn put(&self, jurisdiction: Jurisdiction, note: SignedCheckpoint) -> io::Result<()> {
        let _writing = lock(&self.writing);
        let mut logs = BTreeMap::clone(&self.logs.load());
        logs.insert(jurisdiction, Arc::new(note));
        files::replace_checked(&self.data.join(PUBLISHED), &serde_json::to_vec(&logs)?)?;
        self.logs.store(Arc::new(logs));
        Ok(())
    }

    /// Returns the path of a fork's evidence file, which stays there until an operator moves it
    /// away.
    pub(super) fn evidence(&self, jurisdiction: Jurisdiction) -> PathBuf {
        self.data.join(format!("fork-evidence-{jurisdiction}"))
    }

    /// Returns whether this vault has evidence of a fork that no operator has dealt with.
    pub(crate) fn is_forked(&self, jurisdiction: Jurisdiction) -> bool {
        self.evidence(jurisdiction).exists()
    }

    /// Saves both checkpoints of a fork, unless the evidence of an earlier fork is still there.
    pub(super) fn keep_fork(&self, jurisdiction: Jurisdiction, fork: &Fork) -> io::Result<()> {
        let path = self.evidence(jurisdiction);
        let text = fork.to_text();
        if path.exists() {
            Ok(())
        } else {
            files::replace(&path, text.as_bytes())
        }
    }
}

/// Two checkpoints of the same log and size with different roots.
#[derive(Debug)]
pub(super) struct Fork {
    /// The checkpoint that the committees cosigned.
    pub(super) cosigned: SignedCheckpoint,
    /// The checkpoint of this vault's own replica, signed by this vault.
    applied: SignedCheckpoint,
}

impl Fork {
    /// Pairs a cosigned checkpoint with a newly signed one for `root`, which this vault's log has
    /// at the same size.
    pub(super) fn sign(
        cosigned: SignedCheckpoint,
        root: Hash,
        name: &str,
        key: &SigningKey,
    ) -> Option<Self> {
        let own = Checkpoint {
            root,
            ..cosigned.checkpoint().clone()
        };
        let signature = sign_checkpoint(name, key, &own).ok()?;
        let applied = SignedCheckpoint::new(own, signature).ok()?;
        Some(Self { cosigned, applied })
    }

    fn to_text(&self) -> String {
        let cosigned = self.cosigned.to_text();
        let applied = self.applied.to_text();
        format!("== cosigned\n{cosigned}== applied here\n{applied}")
    }
}

/// Returns the earliest time among a checkpoint's cosignatures, each by its signer's clock.
pub(crate) fn oldest_cosignature(note: &SignedCheckpoint) -> Option<Timestamp> {
    note.signatures()
        .iter()
        .filter_map(claimed_time)
        .min()
        .map(Timestamp::from_seconds)
}

#[cfg(test)]
mod tests {
    use bailiwick_tlog::cosign;

    use super::*;

    fn note(times: &[u64]) -> SignedCheckpoint {
        let checkpoint = Checkpoint::new("example/FR", 3, [9; 32]).expect("valid");
        let key = SigningKey::from_bytes(&[7; 32]);
        let signature = sign_checkpoint("vault-1", &key, &checkpoint).expect("signs");
        let mut note = SignedCheckpoint::new(checkpoint.clone(), signature).expect("valid");
        for (number, time) in (0_u8..).zip(times) {
            let name = format!("member-{number}");
            let line = cosign(&name, &key, &checkpoint, *time).expect("signs");
            note.add_signature(line).expect("another name");
        }
        note
    }

    /// The vault's own signature is ignored, because it has no date and is not a cosignature.
    #[test]
    fn the_oldest_cosignature_dates_a_note() {
        assert_eq!(oldest_cosignature(&note(&[])), None);
        let oldest = oldest_cosignature(&note(&[70, 60, 80]));
        assert_eq!(oldest, Some(Timestamp::from_seconds(60)));
    }

    /// Attack: a leader has the committees cosign a log that it does not replicate.
    #[test]
    fn another_tree_than_the_cosigned_one_is_kept_as_evidence() {
        let folder = tempfile::tempdir().expect("a folder");
        let france: Jurisdiction = "FR".parse().expect("a code");
        let published = PublishedLogs::open(folder.path()).expect("opens");
        let key = SigningKey::from_bytes(&[8; 32]);
        let fork = |root| Fork::sign(note(&[5]), root, "vault-2", &key).expect("signs");
        let first = fork([1; 32]);
        assert!(!published.is_forked(france));

        published.keep_fork(france, &first).expect("kept");
        published.keep_fork(france, &fork([2; 32])).expect("kept");
        let again = PublishedLogs::open(folder.path()).expect("opens");
        assert!(again.is_forked(france), "until somebody has looked");

        let text = std::fs::read_to_string(published.evidence(france)).expect("read");
        assert_eq!(text, first.to_text(), "the first fork stays");
        for note in [&first.cosigned, &first.applied] {
            assert!(text.contains(&note.to_text()));
        }

        let first_checkpoint = first.cosigned.checkpoint();
        let other = first.applied.checkpoint();
        assert_eq!(
            (&first_checkpoint.origin, first_checkpoint.size),
            (&other.origin, other.size)
        );
        assert_ne!(first_checkpoint.root, other.root);
    }

    #[test]
    fn published_checkpoints_survive_a_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let france: Jurisdiction = "FR".parse().expect("a code");
        let published = PublishedLogs::open(folder.path()).expect("opens");
        assert!(published.checkpoint(france).is_none());

        published.put(france, note(&[5])).expect("kept");
        let again = PublishedLogs::open(folder.path()).expect("opens");
        assert_eq!(again.checkpoint(france).as_deref(), Some(&note(&[5])));

        let path = folder.path().join(PUBLISHED);
        let changed = std::fs::read_to_string(&path)
            .expect("read")
            .replacen("FR", "FS", 1);
        for damaged in [changed.as_str(), "{"] {
            std::fs::write(&path, damaged).expect("written");
            assert!(
                PublishedLogs::open(folder.path())
                    .expect("opens")
                    .all()
                    .is_empty()
            );
            assert!(!path.exists() && folder.path().join(DAMAGED_PUBLISHED).exists());
        }
    }
}
