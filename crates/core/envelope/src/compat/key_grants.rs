//! A later pseudonym key in the form of a grant, which is how released vaults read it in
//! a list of signers.

use bailiwick_types::Minute;

use crate::keys::IdentityKey;
use crate::pseudonym_keys::KeySuccessor;
use crate::signers::{Grant, Right, Signers};

impl KeySuccessor {
    /// Returns the grant by which an approver says that it has this key. In place of a public key
    /// it has `fingerprint (16) || number (2) || not_before (4) || zeros`.
    pub fn to_grant(self) -> Grant {
        let mut key = [0; 32];
        key[..16].copy_from_slice(&self.fingerprint);
        key[16..18].copy_from_slice(&self.number.to_be_bytes());
        key[18..22].copy_from_slice(&self.not_before.0.to_be_bytes());
        let name = "successor".parse().expect("a word is a name");
        Grant::new(Right::PseudonymKey, name, IdentityKey(key))
    }

    /// Reads a grant that [`Self::to_grant`] has made. Returns `None` for another right.
    pub fn from_grant(grant: &Grant) -> Option<Self> {
        let (fingerprint, rest) = grant.key.0.split_first_chunk()?;
        let (number, rest) = rest.split_first_chunk()?;
        let not_before = Minute(u32::from_be_bytes(*rest.first_chunk()?));
        let later_key = Self::new(u16::from_be_bytes(*number), not_before, *fingerprint);
        grant.is_of(Right::PseudonymKey).then_some(later_key)
    }
}

impl Signers {
    /// Adds the later keys in the form that released vaults read.
    pub fn add_released_later_keys(&mut self, later_keys: &[KeySuccessor]) {
        self.grants
            .extend(later_keys.iter().map(|key| key.to_grant()));
    }

    /// Returns the later keys that the list has in the form that released approvers write.
    pub fn released_later_keys(&self) -> Vec<KeySuccessor> {
        self.grants
            .iter()
            .filter_map(KeySuccessor::from_grant)
            .collect()
    }
}
