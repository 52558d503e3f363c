//! The chain of an organisation's signing keys, which travels in its roster and so in its bundle.
//!
//! ```text
//! request   the successor's new keys, signed with the new key     -> those who must consent
//! consent   a signature on the terms, and the signer's shared keys -> the successor
//! ```
//!
//! A new key counts if the other organisation and the old key have consented. If the old key is lost,
//! a quorum of the organisation's own approvers takes its place, unless the old key has signed
//! something newer. Each verifier takes the approvers and the other organisation's key from what it has
//! accepted before, and never from the new file. docs/operators/succession.md shows the commands.

mod request;
mod successor;

use std::collections::BTreeSet;

use bailiwick_envelope::{Encoder, IdentityKey, Signature, SignatureTag, SigningKey, keys};
use bailiwick_types::digest::parse_hex;
use bailiwick_types::{Name, Role};
use serde::{Deserialize, Serialize};

use crate::card::Kind;
use crate::error::{CeremonyError, require};
use crate::roster::{Roster, organisation_code};
use crate::signed::Document;
pub use request::{ConsentFile, RECOVERY_DAYS, SuccessionRequest, Wait};
pub(crate) use successor::Changeover;

/// The maximum number of successions, which allows one a month for twenty years.
const SUCCESSIONS: usize = 256;

/// One change of an organisation's signing key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Succession {
    pub(crate) terms: Terms,
    pub(crate) consents: Vec<Consent>,
}

/// The statement that each consent signs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Terms {
    pub(crate) from: IdentityKey,
    pub(crate) to: IdentityKey,
    /// The last version that the old key has signed. Any later version is its veto.
    pub(crate) version: u64,
}

/// One party's signature on the terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Consent {
    pub(crate) signer: IdentityKey,
    signature: String,
    /// The other organisation's own planned successions, for machines that know only an earlier key of it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    handovers: Vec<Succession>,
}

impl Terms {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .text("succession terms")
            .bytes(&self.from.0)
            .bytes(&self.to.0)
            .u64(self.version);
    }

    pub(crate) fn sign(&self, key: &SigningKey) -> Consent {
        let signature = keys::sign(key, SignatureTag::Setup, |encoder| self.encode(encoder));
        Consent {
            signer: IdentityKey::of(key),
            signature: hex::encode(signature.0),
            handovers: Vec::new(),
        }
    }

    fn is_signed(&self, consent: &Consent) -> bool {
        parse_hex(&consent.signature).is_ok_and(|bytes| {
            let encode = |encoder: &mut Encoder| self.encode(encoder);
            (consent.signer)
                .verify(SignatureTag::Setup, encode, &Signature(bytes))
                .is_ok()
        })
    }

    /// Checks that `accepted` is not a later version from the old key.
    fn check_veto(&self, accepted: &Roster) -> Result<(), CeremonyError> {
        if accepted.key == self.from && accepted.version > self.version {
            return Err(CeremonyError::Vetoed {
                version: self.version,
                accepted: accepted.version,
            });
        }
        Ok(())
    }
}

impl Consent {
    /// Returns whether the signer is `key`, or a key to which `key` has handed over.
    fn speaks_for(&self, key: IdentityKey) -> bool {
        let newest = self.handovers.iter().fold(key, |key, handover| {
            if handover.terms.from == key && handover.is_planned() {
                handover.terms.to
            } else {
                key
            }
        });
        self.signer == newest
    }
}

impl Succession {
    fn has_consent_of(&self, key: IdentityKey) -> bool {
        (self.consents.iter()).any(|consent| consent.signer == key && self.terms.is_signed(consent))
    }

    /// Returns whether the old key itself has consented.
    fn is_planned(&self) -> bool {
        self.has_consent_of(self.terms.from)
    }

    /// Returns the succession with only the old key's consent, if that key has consented.
    fn handover(&self) -> Option<Self> {
        let mut handover = self.clone();
        handover
            .consents
            .retain(|consent| consent.signer == self.terms.from);
        self.is_planned().then_some(handover)
    }

    /// Returns whether the organisation that has one of these keys has consented.
    fn is_agreed_by(&self, others: &[IdentityKey]) -> bool {
        self.consents.iter().any(|consent| {
            others.iter().any(|key| consent.speaks_for(*key)) && self.terms.is_signed(consent)
        })
    }

    /// Checks that the other organisation has consented, so that a copy of the old key is not enough.
    fn check_agreed(&self, accepted: &Roster, others: &[IdentityKey]) -> Result<(), CeremonyError> {
        require!(
            self.is_agreed_by(others),
            "the new key of {} also needs the consent of the other organisation, which runs \
             `bailiwick org consent` with the successor's request",
            accepted.organisation
        );
        Ok(())
    }

    /// Returns the approvers of `roster` that have consented.
    fn approvers<'a>(&self, roster: &'a Roster) -> Vec<&'a str> {
        (roster.all(Kind::Approver))
            .filter(|approver| self.has_consent_of(approver.card.identity))
            .map(|approver| approver.card.name.as_str())
            .collect()
    }

    /// Checks that the old key has consented, or those who take its place. `accepted` is the
    /// organisation's roster that the verifier trusts, and `others` has the other organisation's keys.
    fn check(&self, accepted: &Roster, others: &[IdentityKey]) -> Result<(), CeremonyError> {
        if self.is_planned() {
            return Ok(());
        }
        self.terms.check_veto(accepted)?;
        let (needed, _) = accepted.quorum();
        let count = self.approvers(accepted).len();
        let missing = if count < usize::from(needed) {
            format!("{needed} of its approvers (it has {count})")
        } else if !self.is_agreed_by(others) {
            "the other organisation".to_owned()
        } else {
            return Ok(());
        };
        Err(CeremonyError::NoConsent {
            organisation: accepted.organisation.clone(),
            missing,
        })
    }
}

impl Roster {
    /// Returns how often the organisation's key has changed.
    pub fn generation(&self) -> usize {
        self.successions.len()
    }

    /// Returns all signing keys that the organisation has had. The present one is the last.
    pub fn signers(&self) -> Vec<IdentityKey> {
        (self.successions.iter())
            .map(|succession| succession.terms.from)
            .chain([self.key])
            .collect()
    }

    /// Returns whether this roster comes after `other`. A later key comes after all versions of an
    /// earlier one, so a thief of the old key cannot get ahead with a high version.
    pub(crate) fn is_newer_than(&self, other: &Self) -> bool {
        (self.generation(), self.version) > (other.generation(), other.version)
    }

    /// Checks that the successions form one chain that ends at the roster's key, and repeats no key.
    pub(crate) fn check_chain(&self) -> Result<(), CeremonyError> {
        let signers = self.signers();
        let is_linked = (self.successions.iter().zip(&signers[1..]))
            .all(|(succession, next)| succession.terms.to == *next);
        require!(
            self.generation() <= SUCCESSIONS
                && is_linked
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

    /// Checks that this roster has the key of `accepted`, or a rightful successor of it. `others` has the
    /// keys of the other organisation, and `document` is the file that the roster came in.
    pub(crate) fn check_succeeds(
        &self,
        accepted: &Self,
        others: &[IdentityKey],
        document: Document,
    ) -> Result<(), CeremonyError> {
        let organisation = &accepted.organisation;
        let known = accepted.signers();
        if !self.signers().starts_with(&known)
            || !self.successions.starts_with(&accepted.successions)
        {
            if self.key != accepted.key && known.contains(&self.key) {
                let organisation = organisation.clone();
                return Err(CeremonyError::ReplacedKey {
                    document,
                    organisation,
                });
            }
            return Err(CeremonyError::OtherSigner(document));
        }
        require!(
            self.key == accepted.key || self.place() == accepted.place(),
            "the successor of {organisation} must keep its name, committee and trust domain"
        );
        (self.successions[accepted.generation()..].iter())
            .try_for_each(|succession| succession.check(accepted, others))
    }

    /// Checks that the organisation with the key `other` has consented to each succession since
    /// `accepted`. Only the organisation's own machines need this, because the other organisation
    /// decides by itself which rosters it accepts.
    pub(crate) fn check_agreed_since(
        &self,
        accepted: &Self,
        other: IdentityKey,
    ) -> Result<(), CeremonyError> {
        self.successions
            .iter()
            .skip(accepted.generation())
            .try_for_each(|succession| succession.check_agreed(accepted, &[other]))
    }

    fn place(&self) -> (&Name, Role, &Name) {
        (&self.organisation, self.committee, &self.trust_domain)
    }

    /// Describes each succession since `accepted`, for the other organisation's administrator.
    pub(crate) fn successions_since(&self, accepted: &Self) -> Vec<String> {
        let organisation = &self.organisation;
        (self.successions.iter().skip(accepted.generation()))
            .map(|succession| {
                let named_by = if succession.is_planned() {
                    "its old key".to_owned()
                } else {
                    let approvers = succession.approvers(accepted).join(", ");
                    format!("you and its approvers {approvers}, without its old key")
                };
                format!(
                    "{organisation} has a new key with the code {}, named by {named_by}. The holder \
                     of that key appoints its committee from now on.",
                    organisation_code(succession.terms.to)
                )
            })
            .collect()
    }
}
