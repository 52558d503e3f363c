//! The signed statements with which an organisation's key is replaced.
//!
//! ```text
//! terms        the old key, the new key, and the old key's last version
//! consent      a signature on the terms
//! quorum       an organisation's approvers, and how many of them must agree
//! endorsement  a quorum that both organisations have signed, for one succession
//! ```
//!
//! A succession is *planned* if the old key has consented, and a *recovery* if a quorum has.
//! `succession_rule` decides which of them count.

use bailiwick_envelope::{Encoder, IdentityKey, Signature, SignatureTag};
#[cfg(feature = "full")]
use bailiwick_envelope::{SigningKey, keys};
use bailiwick_types::digest::parse_hex;
use bailiwick_types::{Name, Threshold};
use serde::{Deserialize, Serialize};

use crate::error::{CeremonyError, require};

/// One change of an organisation's signing key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Succession {
    pub(crate) terms: Terms,
    pub(crate) consents: Vec<Consent>,
    /// The quorum whose consents count. Only a recovery has one, and a stored recovery may lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) endorsement: Option<Endorsement>,
}

/// The statement that each consent signs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Terms {
    pub(crate) from: IdentityKey,
    pub(crate) to: IdentityKey,
    /// The last version that the old key has signed. Any later version is its objection.
    pub(crate) version: u64,
}

/// One party's signature on a statement of this module.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Consent {
    pub(crate) signer: IdentityKey,
    signature: String,
    /// The signer's own planned successions, for verifiers that know only an earlier key of it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) handovers: Vec<Succession>,
}

/// The approvers in one version of a roster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Quorum {
    /// The roster's key.
    pub(crate) key: IdentityKey,
    pub(crate) version: u64,
    pub(crate) needed: u8,
    /// The approvers' identity keys, in ascending order.
    pub(crate) approvers: Vec<IdentityKey>,
}

/// The other organisation's statement of the quorum that it has accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Endorsement {
    pub(crate) quorum: Quorum,
    /// The signature of the quorum's own organisation. A stored roster may have none.
    pub(crate) owner: Option<Consent>,
    /// The other organisation's signature on the quorum and the terms.
    pub(crate) endorser: Consent,
}

/// The enclosure of a roster's file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attestation {
    /// The organisation's signature on its own quorum, which an endorsement passes on.
    pub(crate) own: Consent,
    /// The other organisation's quorum, as this one has accepted it.
    pub(crate) accepted: Option<Quorum>,
}

impl Terms {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .text("succession terms")
            .bytes(&self.from.0)
            .bytes(&self.to.0)
            .u64(self.version);
    }

    #[cfg(feature = "full")]
    pub(crate) fn sign(&self, key: &SigningKey) -> Consent {
        Consent::sign(key, |encoder| self.encode(encoder))
    }
}

impl Consent {
    #[cfg(feature = "full")]
    fn sign(key: &SigningKey, encode: impl Fn(&mut Encoder)) -> Self {
        Self {
            signer: IdentityKey::of(key),
            signature: hex::encode(keys::sign(key, SignatureTag::Setup, encode).0),
            handovers: Vec::new(),
        }
    }

    fn signs(&self, encode: impl Fn(&mut Encoder)) -> bool {
        parse_hex(&self.signature).is_ok_and(|bytes| {
            let signature = Signature(bytes);
            self.signer
                .verify(SignatureTag::Setup, encode, &signature)
                .is_ok()
        })
    }

    /// Returns whether the signer is one of `keys`, or a key to which one of them has handed over.
    pub(crate) fn speaks_for(&self, keys: &[IdentityKey]) -> bool {
        let follow = |key: IdentityKey, handover: &Succession| {
            if handover.terms.from == key && handover.is_planned() {
                handover.terms.to
            } else {
                key
            }
        };
        keys.iter()
            .any(|key| self.signer == self.handovers.iter().fold(*key, follow))
    }
}

impl Quorum {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .text("quorum")
            .bytes(&self.key.0)
            .u64(self.version)
            .u8(self.needed)
            .list(|list| {
                for approver in &self.approvers {
                    list.bytes(&approver.0);
                }
            });
    }

    #[cfg(feature = "full")]
    pub(crate) fn sign(&self, key: &SigningKey) -> Consent {
        Consent::sign(key, |encoder| self.encode(encoder))
    }

    /// Returns whether this is the signature of the quorum's own key.
    pub(crate) fn is_signed(&self, signature: &Consent) -> bool {
        signature.signer == self.key && signature.signs(|encoder| self.encode(encoder))
    }

    /// Returns whether both have the same approvers, and need as many of them.
    pub(crate) fn has_members_of(&self, other: &Self) -> bool {
        self.needed == other.needed && self.approvers == other.approvers
    }

    /// Returns whether this can be a working committee. A roster from the set-up may have too few
    /// approvers, and so need none of them.
    pub(crate) fn is_complete(&self) -> bool {
        self.approvers.is_sorted_by(|a, b| a < b)
            && u8::try_from(self.approvers.len())
                .is_ok_and(|size| Threshold::new(self.needed, size).is_ok())
    }

    /// Returns the other organisation's signature on this quorum, for one succession.
    #[cfg(feature = "full")]
    pub(crate) fn endorse(&self, terms: &Terms, key: &SigningKey) -> Consent {
        Consent::sign(key, |encoder| self.encode_endorsement(terms, encoder))
    }

    fn encode_endorsement(&self, terms: &Terms, encoder: &mut Encoder) {
        terms.encode(encoder.text("endorsement"));
        self.encode(encoder);
    }
}

impl Endorsement {
    /// Returns whether the organisation that has one of these keys has signed it for these terms.
    pub(crate) fn is_from(&self, others: &[IdentityKey], terms: &Terms) -> bool {
        self.endorser.speaks_for(others)
            && self
                .endorser
                .signs(|encoder| self.quorum.encode_endorsement(terms, encoder))
    }
}

impl Succession {
    pub(crate) fn has_consent_of(&self, key: IdentityKey) -> bool {
        self.consents
            .iter()
            .any(|consent| consent.signer == key && self.is_signed(consent))
    }

    fn is_signed(&self, consent: &Consent) -> bool {
        consent.signs(|encoder| self.terms.encode(encoder))
    }

    /// Returns whether the old key itself has consented.
    pub(crate) fn is_planned(&self) -> bool {
        self.has_consent_of(self.terms.from)
    }

    /// Returns whether it rests on the consent of approvers, and so makes machines wait.
    pub(crate) fn is_recovery(&self) -> bool {
        self.endorsement.is_some() || !self.is_planned()
    }

    /// Returns the succession with only the old key's consent, if that key has consented.
    #[cfg(feature = "full")]
    pub(crate) fn handover(&self) -> Option<Self> {
        let mut handover = self.clone();
        handover
            .consents
            .retain(|consent| consent.signer == self.terms.from);
        handover.endorsement = None;
        self.is_planned().then_some(handover)
    }

    /// Returns whether the organisation that has one of these keys has consented.
    pub(crate) fn is_agreed_by(&self, others: &[IdentityKey]) -> bool {
        self.consents
            .iter()
            .any(|consent| consent.speaks_for(others) && self.is_signed(consent))
    }

    /// Checks that the other organisation has consented to this new key of `organisation`.
    pub(crate) fn check_agreed(
        &self,
        organisation: &Name,
        others: &[IdentityKey],
    ) -> Result<(), CeremonyError> {
        require!(
            self.is_agreed_by(others),
            "the new key of {organisation} also needs the consent of the other organisation, which \
             runs `bailiwick org consent` with the new administrator's request"
        );
        Ok(())
    }

    /// Returns how many of a quorum's approvers have consented.
    pub(crate) fn consents_among(&self, quorum: &Quorum) -> usize {
        quorum
            .approvers
            .iter()
            .filter(|key| self.has_consent_of(**key))
            .count()
    }
}
