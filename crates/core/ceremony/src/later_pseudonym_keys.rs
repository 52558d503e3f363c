//! Adds later pseudonym keys (docs/explanation/cryptography.md section 20). A roster lists them in
//! order, and never drops or changes one, because records may be stored under each.

#[cfg(feature = "full")]
use std::time::Duration;

use bailiwick_envelope::pseudonym_keys::KEYS;
#[cfg(feature = "full")]
use bailiwick_envelope::pseudonym_keys::NOTICE;
#[cfg(feature = "full")]
use bailiwick_types::{Digest, Timestamp};
use bailiwick_types::{Jurisdiction, Minute};
#[cfg(feature = "full")]
use rand_core::CryptoRng;

use crate::error::{CeremonyError, require};
#[cfg(feature = "full")]
use crate::organisation::Organisation;
use crate::roster::{PseudonymSuccessor, Roster};

impl Roster {
    /// Iterates over one jurisdiction's later keys, oldest first.
    pub fn pseudonym_successors_of(
        &self,
        jurisdiction: Jurisdiction,
    ) -> impl Iterator<Item = &PseudonymSuccessor> {
        self.pseudonym_successors
            .iter()
            .filter(move |key| key.jurisdiction == jurisdiction)
    }

    /// Returns the digests of all pseudonym keys, including the later ones.
    #[cfg(feature = "full")]
    pub(crate) fn pseudonym_digests(&self) -> Vec<Digest> {
        let later = self.pseudonym_successors.iter().map(|key| key.digest);
        let first = self.pseudonym_keys.values().copied();
        first.chain(later).collect()
    }

    /// Returns a jurisdiction whose later keys in `earlier` this roster does not begin with.
    pub(crate) fn first_forgotten_key(&self, earlier: &Self) -> Option<Jurisdiction> {
        self.pseudonym_keys.keys().copied().find(|jurisdiction| {
            let mut own = self.pseudonym_successors_of(*jurisdiction);
            earlier
                .pseudonym_successors_of(*jurisdiction)
                .any(|key| own.next() != Some(key))
        })
    }

    pub(crate) fn check_later_pseudonym_keys(&self) -> Result<(), CeremonyError> {
        for key in &self.pseudonym_successors {
            let jurisdiction = key.jurisdiction;
            let starts: Vec<Minute> = self
                .pseudonym_successors_of(jurisdiction)
                .map(|key| key.not_before)
                .collect();
            require!(
                self.pseudonym_keys.contains_key(&jurisdiction) && starts.is_sorted(),
                "the pseudonym keys of {jurisdiction} are not in order"
            );

            require!(
                starts.len() < usize::from(KEYS),
                "{jurisdiction} can have at most {KEYS} pseudonym keys"
            );
        }

        Ok(())
    }
}

#[cfg(feature = "full")]
impl Organisation {
    /// Gives every jurisdiction a new pseudonym key, and returns its earliest start. That is after
    /// `delay` and the starts of the earlier keys. Removed jurisdictions get one too, because they
    /// may return.
    ///
    /// # Errors
    /// Fails if this is not the provider, or it has no jurisdiction.
    pub fn replace_pseudonym_keys(
        &mut self,
        now: Timestamp,
        delay: Duration,
        rng: &mut impl CryptoRng,
    ) -> Result<Minute, CeremonyError> {
        require!(
            !self.roster().jurisdictions.is_empty(),
            "only a provider that has jurisdictions can replace pseudonym keys"
        );

        let mut keys = self.open_shared_keys()?.unwrap_or_default();
        let roster = &mut self.state.roster;

        // The windows of requests that have been entered already must end before the key starts.
        let earliest = now.plus(delay.max(NOTICE)).minute();
        let not_before = roster
            .pseudonym_successors
            .iter()
            .map(|key| key.not_before)
            .fold(earliest, Minute::max);

        for jurisdiction in roster.pseudonym_keys.keys() {
            roster.pseudonym_successors.push(PseudonymSuccessor {
                jurisdiction: *jurisdiction,
                digest: keys.generate(rng),
                not_before,
            });
        }

        self.keep_shared_keys(&keys, rng)?;
        Ok(not_before)
    }
}
