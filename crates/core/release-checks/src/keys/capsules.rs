//! An approver's capsules, loaded from its disk for a release (docs/explanation/cryptography.md
//! section 11).
//!
//! A release from capsules needs its own approved request, and passes the same checks as any other
//! release. Only [`crate::ReleaseOrder`] decrypts capsules.

use std::collections::BTreeMap;

use bailiwick_envelope::hold::Capsule;
use bailiwick_threshold::HoldKey;
use bailiwick_types::{Digest, HoldId, KeyId};

/// Capsules of held records, with the keys of their holds.
#[derive(Debug, Default)]
pub struct KeptCapsules {
    holds: Vec<(HoldId, HoldKey)>,
    /// The capsules by key period and the record's key input `x`, each with its hold's index in
    /// `holds`.
    records: BTreeMap<(KeyId, Digest), (usize, Capsule)>,
}

impl KeptCapsules {
    /// Adds the capsules of one active hold, as read from disk. A capsule's own fields are verified
    /// only when it is decrypted.
    pub fn add(&mut self, hold: HoldId, key: HoldKey, capsules: Vec<Capsule>) {
        let index = self.holds.len();
        self.holds.push((hold, key));
        for capsule in capsules {
            let place = (capsule.place.kid, capsule.place.x);
            self.records.entry(place).or_insert((index, capsule));
        }
    }

    /// Returns a record's capsule, with its hold's id and key.
    pub(crate) fn find(&self, kid: KeyId, x: Digest) -> Option<(HoldId, &HoldKey, &Capsule)> {
        let (index, capsule) = self.records.get(&(kid, x))?;
        let (hold, key) = self.holds.get(*index)?;
        Some((*hold, key, capsule))
    }
}
