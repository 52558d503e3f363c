//! Seals the account id in a record's details, and opens it (docs/explanation/cryptography.md
//! section 14).
//!
//! ```text
//! account = AES-256-GCM(k, nonce 1, aad = x, account id padded with zeros)
//! ```
//! `k` is the record's own key, which encrypts the record under nonce 0 and nothing else.

use std::collections::BTreeMap;

use aes_gcm::KeyInit;
use aes_gcm::aead::{AeadInOut, Nonce};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_types::{Digest, SubjectPseudonym};
use zeroize::Zeroizing;

use crate::sealing::Aes256Gcm;

/// The account ids in the records that a recipient has opened. Its `Debug` output is redacted.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct OpenedAccounts(BTreeMap<SubjectPseudonym, Option<String>>);

bailiwick_types::debug_as!(OpenedAccounts as accounts: "OpenedAccounts({}, redacted)", accounts.0.len());

impl OpenedAccounts {
    /// Notes the id that one record of `subject` has.
    pub(crate) fn insert(&mut self, subject: SubjectPseudonym, account: String) {
        self.0
            .entry(subject)
            .and_modify(|known| *known = known.take().filter(|known| *known == account))
            .or_insert(Some(account));
    }

    /// Iterates over the subjects and their account ids. It leaves out a subject whose records
    /// disagree, which only a faulty edge can cause.
    pub fn iter(&self) -> impl Iterator<Item = (&SubjectPseudonym, &str)> {
        self.0
            .iter()
            .filter_map(|(subject, account)| Some((subject, account.as_deref()?)))
    }
}

fn nonce() -> Nonce<Aes256Gcm> {
    let mut nonce = Nonce::<Aes256Gcm>::default();
    nonce[11] = 1;
    nonce
}

/// Pads and encrypts an account id at the end of `sealed`, which must have the capacity for it.
/// Reallocating would leave a copy of the id in memory.
pub(crate) fn append_account(
    sealed: &mut Vec<u8>,
    cipher: &Aes256Gcm,
    x: &Digest,
    account: &str,
    padding: AccountPadding,
) {
    let start = sealed.len();
    sealed.extend_from_slice(account.as_bytes());
    sealed.resize(start + padding.bytes(), 0);
    let tag = cipher
        .encrypt_inout_detached(&nonce(), &x.0, (&mut sealed[start..]).into())
        .expect("a padded id is far below the AEAD's limit");
    sealed.extend_from_slice(&tag);
}

/// Decrypts an account id. Returns `None` if it was altered, or is not a valid id.
pub(crate) fn open_account(key: &[u8; 32], x: &Digest, sealed: &[u8]) -> Option<String> {
    let (body, tag) = sealed.split_last_chunk::<16>()?;
    let mut padded = Zeroizing::new(body.to_vec());
    Aes256Gcm::new(key.into())
        .decrypt_inout_detached(&nonce(), &x.0, padded.as_mut_slice().into(), tag.into())
        .ok()?;
    let account = std::str::from_utf8(&padded).ok()?.trim_end_matches('\0');
    let is_valid = bailiwick_types::account::stored(account).is_ok();
    is_valid.then(|| account.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subject_whose_records_disagree_has_no_account() {
        let [one, other] = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
        let mut accounts = OpenedAccounts::default();
        for (subject, account) in [
            (one, "a"),
            (other, "b"),
            (one, "a"),
            (other, "c"),
            (other, "c"),
        ] {
            accounts.insert(subject, account.to_owned());
        }
        assert_eq!(accounts.iter().collect::<Vec<_>>(), [(&one, "a")]);
    }
}
