//! The later pseudonym keys of a jurisdiction (docs/explanation/cryptography.md section 20).
//!
//! ```text
//! alias = AES-256(HMAC-SHA256(key, "alias"), first pseudonym)
//! ```
//! An account's pseudonym under the first key stays its name in orders, holds and searches. Its
//! pseudonym under a later key, an *alias*, is a permutation of that name. A holder of the keys can
//! therefore convert in both directions without the account id, which a search does not reveal.

use std::collections::{BTreeMap, BTreeSet};

use aes_gcm::aes::Aes256;
use aes_gcm::aes::cipher::{Array, BlockCipherDecrypt, BlockCipherEncrypt, KeyInit};
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::letter_case::{all_spellings, canonical_spelling};
use bailiwick_envelope::pseudonym_keys::{KeySuccessor, ScheduledKey, last_minute, mark};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::account::unmarked;
use bailiwick_types::{Digest, Minute, SubjectPseudonym};
use zeroize::Zeroizing;

use crate::prf::Prf;
use crate::pseudonym::{Identifier, PseudonymKey, pseudonym};

/// One later key. Both secrets are zeroed on drop.
pub(crate) struct LaterKey {
    public: KeySuccessor,
    key: Prf,
    cipher: Aes256,
}

impl LaterKey {
    fn alias(&self, first: SubjectPseudonym) -> SubjectPseudonym {
        let mut block = Array::from(first.0);
        self.cipher.encrypt_block(&mut block);
        SubjectPseudonym(block.into())
    }
}

impl PseudonymKey {
    /// Adds the next key, which starts no earlier than `not_before`.
    #[must_use]
    pub fn with_successor(mut self, secret: &[u8; 32], not_before: Minute) -> Self {
        let key = Prf::new(secret);
        let mut fingerprint = [0; 16];
        fingerprint.copy_from_slice(&key.mac_concatenated(&[b"fingerprint"])[..16]);
        let cipher_key = Zeroizing::new(key.mac_concatenated(&[b"alias"]));
        self.later_keys.push(LaterKey {
            public: KeySuccessor::new(self.count().saturating_add(1), not_before, fingerprint),
            cipher: Aes256::new((&*cipher_key).into()),
            key,
        });
        self
    }

    /// Returns the number of keys, including the first.
    pub fn count(&self) -> u16 {
        self.later_keys.last().map_or(1, |last| last.public.number)
    }

    /// Iterates over the public facts about the later keys.
    pub fn successors(&self) -> impl Iterator<Item = KeySuccessor> {
        self.later_keys.iter().map(|key| key.public)
    }

    /// Iterates over a subject's pseudonyms under all keys, in the order of their numbers.
    pub fn all_pseudonyms(
        &self,
        first: SubjectPseudonym,
    ) -> impl Iterator<Item = SubjectPseudonym> {
        let aliases = self.later_keys.iter().map(move |key| key.alias(first));
        std::iter::once(first).chain(aliases)
    }

    /// Groups the accounts among an order's `names` by their canonical spelling, which is in lower
    /// case for a UUID. Returns each one's pseudonyms in every spelling and under every key.
    pub fn pseudonyms_by_account(
        &self,
        names: &[String],
    ) -> BTreeMap<String, BTreeSet<SubjectPseudonym>> {
        let mut accounts = BTreeMap::<String, BTreeSet<_>>::new();
        for name in names
            .iter()
            .filter(|name| Identifier::parse(name).is_none())
        {
            let id = unmarked(name);
            let pseudonyms = accounts.entry(canonical_spelling(id)).or_default();
            for spelling in all_spellings(id) {
                pseudonyms.extend(self.all_pseudonyms(pseudonym(self, &spelling)));
            }
        }
        accounts
    }

    /// Returns a subject's pseudonym under the key `number`. That is the first one unless `number`
    /// is a later key's.
    pub fn pseudonym_under(&self, number: u16, first: SubjectPseudonym) -> SubjectPseudonym {
        self.later_key(number).map_or(first, |key| key.alias(first))
    }

    /// Returns the first pseudonym of a label's subject, or `None` if the label's key is missing.
    pub fn first_pseudonym(
        &self,
        version: u16,
        subject: SubjectPseudonym,
    ) -> Option<SubjectPseudonym> {
        if version == self.version {
            return Some(subject);
        }
        let mut block = Array::from(subject.0);
        self.later_key(version)?.cipher.decrypt_block(&mut block);
        Some(SubjectPseudonym(block.into()))
    }

    /// Returns the text that stands for an account in the ids and tags of records under the key
    /// `number`. A thief of the edges' record key cannot compute it without that key.
    pub fn private_name(&self, number: u16, account: &str) -> Zeroizing<String> {
        Zeroizing::new(match self.later_key(number) {
            None => account.to_owned(),
            Some(later) => {
                let parts = [b"name ", account.as_bytes()];
                Digest(later.key.mac_concatenated(&parts)).to_string()
            }
        })
    }

    /// Returns the number of keys under which records in `scope` may be stored.
    pub fn needed_for(&self, scope: &[ScopeLine]) -> u16 {
        let last = last_minute(scope);
        let needed = self.successors().take_while(|key| key.not_before <= last);
        needed.last().map_or(1, |key| key.number)
    }

    /// Returns the first key of `schedule` that has started by `minute` and is not among these
    /// keys.
    pub fn first_missing(&self, schedule: &[ScheduledKey], minute: Minute) -> Option<u16> {
        schedule
            .iter()
            .take_while(|entry| entry.starts <= minute)
            .find(|entry| self.successors().all(|own| own != entry.key))
            .map(|entry| entry.key.number)
    }

    /// Returns each of `lines`, which name first pseudonyms, under the first `keys` keys. The
    /// result is ascending and distinct.
    pub fn lines_under(&self, keys: u16, lines: &[ScopeLine]) -> Vec<ScopeLine> {
        let mut all = BTreeSet::new();
        for line in lines {
            for subject in self.all_pseudonyms(line.subject).take(usize::from(keys)) {
                all.insert(ScopeLine {
                    subject,
                    ..line.clone()
                });
            }
        }
        all.into_iter().collect()
    }

    /// Extends the scope of a request or a hold to all keys that it needs, and marks its salt.
    pub fn cover(&self, scope: &mut Vec<ScopeLine>, salt: &mut [u8; 32]) {
        let keys = self.needed_for(scope);
        *scope = self.lines_under(keys, scope);
        mark(salt, keys);
    }

    /// Maps each alias in a scope to its subject's first pseudonym.
    pub fn aliases_in(&self, scope: &[ScopeLine]) -> BTreeMap<SubjectPseudonym, SubjectPseudonym> {
        let subjects: BTreeSet<_> = scope.iter().map(|line| line.subject).collect();
        let mut aliases = BTreeMap::new();
        for first in &subjects {
            for alias in self.all_pseudonyms(*first).skip(1) {
                if subjects.contains(&alias) {
                    aliases.insert(alias, *first);
                }
            }
        }
        aliases
    }

    /// Copies search results with the first pseudonym in each label, so that a person counts once.
    /// The copies prove nothing, because the edge has signed the original labels.
    pub fn by_first_pseudonyms(&self, found: &FoundAccounts) -> FoundAccounts {
        let mut copy = found.clone();
        for (_, record) in &mut copy.records {
            let label = &mut record.label;
            if let Some(first) = self.first_pseudonym(label.pseudonym_version, label.subject) {
                label.subject = first;
            }
        }
        copy
    }

    fn later_key(&self, number: u16) -> Option<&LaterKey> {
        self.later_keys.get(usize::from(number.checked_sub(2)?))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::pseudonym_keys::marked_keys;
    use bailiwick_types::Category;

    use super::*;
    use crate::pseudonym;

    fn keys() -> PseudonymKey {
        PseudonymKey::new(1, [1; 32])
            .with_successor(&[2; 32], Minute(100))
            .with_successor(&[3; 32], Minute(200))
    }

    /// The values come from OpenSSL, by the formulas of the specification.
    #[test]
    fn aliases_follow_the_specification_and_convert_back() {
        let keys = keys();
        let first = pseudonym(&keys, "alice");
        let all: Vec<_> = keys.all_pseudonyms(first).collect();
        let texts: Vec<_> = all.iter().map(ToString::to_string).collect();
        assert_eq!(
            texts,
            [
                "b9ac4ee7242bea2f07e6764f068b5e8f",
                "9873053c925d5d627c98e6b0c31cdb34",
                "fa177c011a952184b59a71f3c6215fc5"
            ]
        );

        for (number, subject) in (1..).zip(all) {
            assert_eq!(keys.pseudonym_under(number, first), subject);
            assert_eq!(keys.first_pseudonym(number, subject), Some(first));
        }

        assert_eq!(keys.first_pseudonym(4, first), None);
        assert_eq!(*keys.private_name(1, "alice"), "alice");
        assert_eq!(
            *keys.private_name(2, "alice"),
            "9f12a4e594453d11925338d992c677bfb8dc0443b7cafc92158e6809945796b1"
        );
    }

    #[test]
    fn a_scope_gets_the_keys_that_may_start_within_it() {
        let keys = keys();
        for (to, needed) in [(100, 1), (101, 2), (200, 2), (201, 3)] {
            let mut scope = vec![ScopeLine {
                subject: pseudonym(&keys, "alice"),
                categories: vec![Category::Ip],
                from: Minute(0),
                to: Minute(to),
            }];
            let mut salt = [7; 32];
            keys.cover(&mut scope, &mut salt);
            assert_eq!((scope.len(), marked_keys(&salt)), (needed, needed as u16));
            assert_eq!(keys.aliases_in(&scope).len(), needed - 1);
            assert_eq!(salt == [7; 32], needed == 1);
        }
    }

    #[test]
    fn a_key_is_missing_once_it_has_started() {
        let scheduled = |key: KeySuccessor| ScheduledKey::new(key, Minute(key.not_before.0 + 5));
        let schedule: Vec<_> = keys().successors().map(scheduled).collect();
        let first = || PseudonymKey::new(1, [1; 32]);
        assert_eq!(first().first_missing(&schedule, Minute(104)), None);
        assert_eq!(first().first_missing(&schedule, Minute(105)), Some(2));
        let other = first().with_successor(&[9; 32], Minute(100));
        assert_eq!(other.first_missing(&schedule, Minute(105)), Some(2));
        assert_eq!(keys().first_missing(&schedule, Minute(999)), None);
    }
}
