//! The chain of an organisation's signing keys, which travels in its roster and so in its bundle,
//! and the statements on quorums that a roster's file encloses.

use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
#[cfg(feature = "full")]
use bailiwick_envelope::SigningKey;

use crate::card::Kind;
use crate::document::Document;
use crate::error::{CeremonyError, require};
use crate::roster::{Roster, organisation_code};
use crate::succession::{Attestation, Quorum, Succession, Terms};

/// The maximum number of successions, which allows one a month for twenty years.
const SUCCESSIONS: usize = 256;
/// How much an endorsed recovery adds to a key's rank. No chain of other successions reaches that.
const RECOVERY_RANK: u64 = 1000;

impl Roster {
    /// Returns how often the organisation's key has changed.
    pub fn generation(&self) -> usize {
        self.successions.len()
    }

    /// Returns all signing keys that the organisation has had. The present one is the last.
    pub fn signers(&self) -> Vec<IdentityKey> {
        self.successions
            .iter()
            .map(|succession| succession.terms.from)
            .chain([self.key])
            .collect()
    }

    /// Returns the [signers](Self::signers), each with its rank. The first key has rank 0, and each
    /// succession raises it. A recovery outranks every chain that the old key could have made.
    pub fn ranked_signers(&self) -> Vec<(u64, IdentityKey)> {
        (0..=self.generation())
            .map(|count| self.rank_after(count))
            .zip(self.signers())
            .collect()
    }

    /// Returns the rank of the present key.
    pub(crate) fn rank(&self) -> u64 {
        self.rank_after(self.generation())
    }

    fn rank_after(&self, count: usize) -> u64 {
        let step = |succession: &Succession| match succession.endorsement {
            Some(_) => RECOVERY_RANK,
            None => 1,
        };
        self.successions[..count].iter().map(step).sum()
    }

    /// Returns whether this roster comes after `other`. A key of a higher rank comes after all
    /// versions of another, so a thief of the old key cannot get ahead with a high version.
    pub(crate) fn is_newer_than(&self, other: &Self) -> bool {
        (self.rank(), self.version) > (other.rank(), other.version)
    }

    /// Returns the number of successions that nothing can replace, because a recovery ends them.
    pub(crate) fn final_successions(&self) -> usize {
        let last = self
            .successions
            .iter()
            .rposition(|succession| succession.endorsement.is_some());
        last.map_or(0, |position| position + 1)
    }

    /// Returns the keys since the last recovery, from any of which a further one may start.
    pub(crate) fn replaceable_signers(&self) -> Vec<IdentityKey> {
        self.signers().split_off(self.final_successions())
    }

    /// Returns the successions from the first one on that `accepted` lacks.
    pub(crate) fn successions_after(&self, accepted: &Self) -> &[Succession] {
        let pairs = self.successions.iter().zip(&accepted.successions);
        &self.successions[pairs.take_while(|(own, other)| own == other).count()..]
    }

    /// Returns the planned successions, which lead a verifier from an earlier key to the present
    /// one.
    #[cfg(feature = "full")]
    pub(crate) fn handovers(&self) -> Vec<Succession> {
        self.successions
            .iter()
            .filter_map(Succession::handover)
            .collect()
    }

    /// Checks that the successions form one chain that ends at the roster's key, and repeats no
    /// key.
    pub(crate) fn check_chain(&self) -> Result<(), CeremonyError> {
        let signers = self.signers();
        let mut links = self.successions.iter().zip(&signers[1..]);
        require!(
            self.generation() <= SUCCESSIONS
                && links.all(|(succession, next)| succession.terms.to == *next)
                && BTreeSet::from_iter(&signers).len() == signers.len(),
            "the successions of {} are not one chain of at most {SUCCESSIONS} new keys",
            self.organisation
        );
        Ok(())
    }

    /// Returns whether `key` is the roster's key, or leads to it through planned successions alone.
    pub(crate) fn descends_from(&self, key: IdentityKey) -> bool {
        let position = self.signers().iter().position(|signer| *signer == key);
        position.is_some_and(|start| self.successions[start..].iter().all(Succession::is_planned))
    }

    /// Returns the roster's approvers and their quorum.
    pub(crate) fn approver_quorum(&self) -> Quorum {
        let approvers: BTreeSet<IdentityKey> = self
            .all(Kind::Approver)
            .map(|member| member.card.identity)
            .collect();
        Quorum {
            key: self.key,
            version: self.version,
            needed: self.quorum().0,
            approvers: approvers.into_iter().collect(),
        }
    }

    /// Returns the roster's file. `peer` is the other organisation's accepted roster.
    #[cfg(feature = "full")]
    pub(crate) fn sign(
        &self,
        peer: Option<&Self>,
        key: &SigningKey,
    ) -> Result<String, CeremonyError> {
        let attestation = Attestation {
            own: self.approver_quorum().sign(key),
            accepted: peer.map(Self::approver_quorum),
        };
        Document::Roster.sign_with(self, Some(&attestation), key)
    }

    /// Returns the valid attestation in this roster's `file`. A stored roster may have none.
    pub(crate) fn attestation(&self, file: Option<&str>) -> Option<Attestation> {
        let attestation: Attestation = Document::Roster.enclosed(file?).ok()??;
        self.approver_quorum()
            .is_signed(&attestation.own)
            .then_some(attestation)
    }

    /// Describes how the old key objects to a succession, if this roster shows that it does.
    pub(crate) fn objection_to(&self, terms: &Terms) -> Option<String> {
        let signers = self.signers();
        if !signers.contains(&terms.from) || signers.contains(&terms.to) {
            return None;
        }

        let act = if self.key != terms.from {
            format!("has named another new key, with the code {}", self.code())
        } else if self.version > terms.version {
            format!(
                "has signed version {} after version {}",
                self.version, terms.version
            )
        } else {
            return None;
        };

        Some(format!(
            "the old key of {} objects to the new key {}: it {act}",
            self.organisation,
            organisation_code(terms.to)
        ))
    }

    /// Describes each succession since `accepted`, for the other organisation's administrator.
    #[cfg(feature = "full")]
    pub(crate) fn describe_successions(&self, accepted: &Self) -> Vec<String> {
        let organisation = &self.organisation;
        let mut lines = Vec::new();
        for succession in self.successions_after(accepted) {
            let named_by = if succession.is_recovery() {
                let approvers: Vec<&str> = accepted
                    .all(Kind::Approver)
                    .filter(|approver| succession.has_consent_of(approver.card.identity))
                    .map(|approver| approver.card.name.as_str())
                    .collect();

                format!(
                    "you and its approvers {}, without its old key",
                    approvers.join(", ")
                )
            } else {
                "its old key".to_owned()
            };

            lines.push(format!(
                "{organisation} has a new key with the code {}, named by {named_by}. The holder of \
                 that key appoints its committee from now on.",
                organisation_code(succession.terms.to)
            ));

            let objection = accepted.objection_to(&succession.terms);
            lines.extend(objection.map(|objection| format!("Warning: {objection}.")));
        }

        lines
    }
}
