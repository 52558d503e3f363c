//! A cache of recently verified cosignatures on checkpoints. An approver receives a checkpoint
//! again with each new cosignature, and checks it before each step of a release, so it sees most
//! signature lines many times.
//!
//! The cache records only that a key made a signature line over a checkpoint's text, either because
//! the line was verified or because this approver has just made it. Whether the checkpoint matches
//! the approver's log, and has enough recent cosignatures, is checked every time.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard};

use bailiwick_tlog::{
    Checkpoint, NoteSignature, NoteVerifier, SignedCheckpoint, verify_cosignature,
};
use bailiwick_types::Timestamp;

use crate::follower::{CosignError, PersistedFollower};
use crate::keys::MemberKeys;
use crate::trust::JurisdictionTrust;

/// The maximum number of cached signature lines, each smaller than 1 KB. It allows fourteen
/// approvers on four checkpoints, with room to spare.
const LINES: usize = 64;

/// The verified signature lines, oldest first. All clones of one trust file share this cache.
#[derive(Debug, Default)]
pub(crate) struct VerifiedCosignatures(Mutex<VecDeque<VerifiedCosignature>>);

/// A signature line, with the key and checkpoint text that it was verified against.
#[derive(Debug)]
struct VerifiedCosignature {
    key: NoteVerifier,
    body: String,
    line: NoteSignature,
    time: Timestamp,
}

impl VerifiedCosignatures {
    /// Returns the time at which `key` cosigned a checkpoint, by the signer's clock, or `None` if
    /// the checkpoint has no valid cosignature by that key.
    pub(crate) fn cosigned_at(
        &self,
        key: &NoteVerifier,
        signed: &SignedCheckpoint,
    ) -> Option<Timestamp> {
        let line = signed.signature_of(key).ok()?;
        if let Some(time) = self.find(key, signed.body(), line) {
            return Some(time);
        }
        let time = verify_cosignature(key, signed).ok()?;
        let time = Timestamp::from_seconds(time);
        self.remember(VerifiedCosignature {
            key: key.clone(),
            body: signed.body().to_owned(),
            line: line.clone(),
            time,
        });
        Some(time)
    }

    /// Returns whether the cosignature by `key` on this checkpoint is cached, and so needs no
    /// verification.
    pub(crate) fn is_cached(&self, key: &NoteVerifier, signed: &SignedCheckpoint) -> bool {
        let line = signed.signature_of(key);
        line.is_ok_and(|line| self.find(key, signed.body(), line).is_some())
    }

    fn remember(&self, cached: VerifiedCosignature) {
        let mut lines = self.lock_lines();
        if lines.len() == LINES {
            lines.pop_front();
        }
        lines.push_back(cached);
    }

    fn find(&self, key: &NoteVerifier, body: &str, line: &NoteSignature) -> Option<Timestamp> {
        let lines = self.lock_lines();
        let same = |cached: &&VerifiedCosignature| {
            cached.line == *line && cached.body == body && cached.key == *key
        };
        lines.iter().find(same).map(|cached| cached.time)
    }

    fn lock_lines(&self) -> MutexGuard<'_, VecDeque<VerifiedCosignature>> {
        self.0
            .lock()
            .expect("nothing panics while it holds the known lines")
    }
}

impl JurisdictionTrust {
    /// Cosigns a log as [`PersistedFollower::cosign`] does, and caches the signature line so that
    /// it need not be verified when it comes back on the checkpoint. This is the only way for a
    /// line to enter the cache unverified, and it takes no line from outside.
    ///
    /// # Errors
    /// Returns the same errors as [`PersistedFollower::cosign`].
    pub fn cosign(
        &self,
        log: &PersistedFollower,
        keys: &MemberKeys,
        now: Timestamp,
    ) -> Result<NoteSignature, CosignError> {
        let line = log.cosign(keys, now)?;
        let follower = log.follower();
        let name = keys.name().as_str();
        let body = Checkpoint::new(follower.origin(), follower.size(), follower.root())
            .and_then(|checkpoint| checkpoint.body());
        let key = NoteVerifier::cosigner(name, keys.signing_key().verifying_key());
        if let (Ok(key), Ok(body)) = (key, body) {
            self.verified_cosignatures.remember(VerifiedCosignature {
                key,
                body,
                line: line.clone(),
                time: Timestamp::from_seconds(now.seconds()),
            });
        }
        Ok(line)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_tlog::cosign;

    use super::*;

    const NAME: &str = "workflow-1";

    fn key(number: u8) -> SigningKey {
        SigningKey::from_bytes(&[number; 32])
    }

    fn verifier(number: u8) -> NoteVerifier {
        NoteVerifier::cosigner(NAME, key(number).verifying_key()).expect("a key")
    }

    fn checkpoint(root: u8) -> Checkpoint {
        Checkpoint::new("bailiwick.example/FR", 3, [root; 32]).expect("valid")
    }

    fn signed_checkpoint(root: u8, line: &NoteSignature) -> SignedCheckpoint {
        SignedCheckpoint::new(checkpoint(root), line.clone()).expect("has a text")
    }

    /// A line that differs in any way from a cached one is verified on its own, and fails.
    #[test]
    fn only_the_same_line_of_the_same_key_over_the_same_text_is_known() {
        let cache = VerifiedCosignatures::default();
        let own_verifier = verifier(1);
        let line = cosign(NAME, &key(1), &checkpoint(9), 7).expect("signs");
        let time = Some(Timestamp::from_seconds(7));
        let whole = signed_checkpoint(9, &line);
        assert_eq!(cache.find(&own_verifier, whole.body(), &line), None);
        assert_eq!(cache.cosigned_at(&own_verifier, &whole), time);
        assert_eq!(cache.find(&own_verifier, whole.body(), &line), time);
        assert_eq!(cache.cosigned_at(&own_verifier, &whole), time);

        // Try a different tree, a changed time and a changed signature.
        assert_eq!(
            cache.cosigned_at(&own_verifier, &signed_checkpoint(8, &line)),
            None
        );

        for byte in [7, 8, 71] {
            let mut bytes = line.signature().to_vec();
            bytes[byte] ^= 1;
            let changed = NoteSignature::new(NAME, line.key_id(), bytes).expect("a line");
            assert_eq!(
                cache.cosigned_at(&own_verifier, &signed_checkpoint(9, &changed)),
                None
            );
        }

        // A key id has only four bytes, so another key can share it. The cache must not apply to
        // that key.
        assert_eq!(cache.find(&verifier(2), whole.body(), &line), None);

        let signature = line.signature().to_vec();
        let line = NoteSignature::new(NAME, verifier(2).key_id(), signature).expect("a line");
        let borrowed = signed_checkpoint(9, &line);
        assert_eq!(cache.cosigned_at(&verifier(2), &borrowed), None);
        assert_eq!(cache.lock_lines().len(), 1, "what fails is not remembered");
    }

    #[test]
    fn full_cache_evicts_the_oldest_line() {
        let cache = VerifiedCosignatures::default();
        let own_verifier = verifier(1);
        for root in 0..=LINES as u8 {
            let line = cosign(NAME, &key(1), &checkpoint(root), 7).expect("signs");
            assert!(
                cache
                    .cosigned_at(&own_verifier, &signed_checkpoint(root, &line))
                    .is_some()
            );
        }

        assert_eq!(cache.lock_lines().len(), LINES);
        let first = cosign(NAME, &key(1), &checkpoint(0), 7).expect("signs");
        assert_eq!(
            cache.find(&own_verifier, signed_checkpoint(0, &first).body(), &first),
            None
        );
    }
}
