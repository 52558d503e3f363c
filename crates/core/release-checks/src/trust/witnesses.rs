//! A trust file's option to require cosignatures from outside witnesses before a release. It lists
//! the witnesses' keys, and how many of them must cosign.
//!
//! ```text
//! [jurisdictions.witnesses]     needed = 1     keys = ["witness.example+<id>+<key>"]
//! ```
//! If it lists none, the cosignatures of both committees are enough. Witnesses may still be asked
//! to cosign, but no release waits for them.

use std::collections::BTreeSet;

use bailiwick_tlog::{KeyType, NoteVerifier};
use serde::Deserialize;

use crate::trust::JurisdictionTrust;

/// The outside witnesses in a trust file, and how many of them must cosign the checkpoint that a
/// release relies on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "WitnessForm")]
pub struct OutsideWitnesses {
    needed: usize,
    keys: Vec<NoteVerifier>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WitnessForm {
    needed: usize,
    keys: Vec<NoteVerifier>,
}

/// The reason that a trust file's list of witnesses is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum WitnessesError {
    /// `needed` is not between 1 and the number of keys.
    #[error("witnesses.needed: must be between 1 and the number of keys")]
    Needed,
    /// A key is not a cosigning key, or is listed twice.
    #[error("witnesses.keys: a key is not a cosigner's, or is listed twice")]
    Key,
}

impl TryFrom<WitnessForm> for OutsideWitnesses {
    type Error = WitnessesError;

    fn try_from(form: WitnessForm) -> Result<Self, WitnessesError> {
        let WitnessForm { needed, keys } = form;
        if !(1..=keys.len()).contains(&needed) {
            return Err(WitnessesError::Needed);
        }
        let mut seen_keys = BTreeSet::new();
        let is_new_cosigner = |key: &NoteVerifier| {
            key.key_type() == KeyType::CosignatureV1
                && seen_keys.insert(key.public_key().to_bytes())
        };
        if keys.iter().all(is_new_cosigner) {
            Ok(Self { needed, keys })
        } else {
            Err(WitnessesError::Key)
        }
    }
}

impl OutsideWitnesses {
    /// Returns how many witnesses must cosign, or 0 if none is required.
    pub fn needed(&self) -> usize {
        self.needed
    }

    /// Counts the witnesses that have cosigned, stopping once there are enough.
    pub(crate) fn count_cosigners(&self, has_cosigned: impl Fn(&NoteVerifier) -> bool) -> usize {
        self.keys
            .iter()
            .filter(|key| has_cosigned(key))
            .take(self.needed)
            .count()
    }
}

impl JurisdictionTrust {
    /// Returns the outside witnesses whose cosignatures a release needs.
    pub fn witnesses(&self) -> &OutsideWitnesses {
        &self.witnesses
    }
}
