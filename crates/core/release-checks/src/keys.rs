//! A member's private keys, and the few operations allowed with them. `MemberKeys` never hands a
//! key out. Period keys open session parts only inside this crate's own operations, such as an
//! acknowledgement, which reveals only yes or no, and an [`crate::ApprovableRelease`] release,
//! whose parts only [`crate::ReleaseOrder::execute`] uses.

pub mod capsules;
pub mod erasure;
pub mod held;
mod reserve;
pub mod resupply;
pub mod succession;

use std::collections::BTreeMap;
use std::iter;

use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::certificate::{
    CertificateBody, CertificateError, Member, MemberSignature, TrustedMember, VerifiedCertificate,
};
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SigningKey};
use bailiwick_threshold::{DecapsulationKey, acknowledge, hpke};
use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, Digest, Jurisdiction, KeyId, Name, RequestId, Role, Slot};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use crate::trust::{JurisdictionTrust, Seat};

/// The size of a private key in bytes.
const SEED: usize = 32;

/// New private keys for a draft certificate: one for documents, and one for each period.
pub struct DraftKeys {
    documents: DecapsulationKey,
    periods: Vec<DecapsulationKey>,
    public: PublicKeys,
}

/// The public keys that belong to a draft's private keys.
struct PublicKeys {
    documents: EncapsulationKey,
    periods: Vec<EncapsulationKey>,
}

impl DraftKeys {
    fn from_keys(documents: DecapsulationKey, periods: Vec<DecapsulationKey>) -> Self {
        let publics = periods.iter().map(DecapsulationKey::encapsulation_key);
        Self {
            public: PublicKeys {
                documents: documents.encapsulation_key(),
                periods: publics.collect(),
            },
            documents,
            periods,
        }
    }

    /// Generates keys for `periods` periods, but at most [`CERTIFICATE_PERIODS`].
    pub fn generate(rng: &mut impl CryptoRng, periods: usize) -> Self {
        let mut key = || DecapsulationKey::generate(rng).0;
        let documents = key();
        let periods = (0..periods.min(CERTIFICATE_PERIODS)).map(|_| key());
        Self::from_keys(documents, periods.collect())
    }

    /// Restores the keys from the output of [`DraftKeys::to_bytes`]. Returns `None` if the length
    /// is invalid.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (seeds, []) = bytes.as_chunks::<SEED>() else {
            return None;
        };
        let (documents, periods) = seeds.split_first()?;
        if periods.len() > CERTIFICATE_PERIODS {
            return None;
        }
        let documents = DecapsulationKey::from_bytes(documents);
        let periods = periods.iter().map(DecapsulationKey::from_bytes);
        Some(Self::from_keys(documents, periods.collect()))
    }

    /// Returns the private keys, 32 bytes each, with the documents key first. The driver must wrap
    /// and persist them before it offers the public keys.
    pub fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        // Allocate the full size at once. A buffer that grew could leave unzeroed keys behind.
        let mut bytes = Zeroizing::new(Vec::with_capacity(SEED * (1 + self.periods.len())));
        bytes.extend_from_slice(&*self.documents.to_bytes());
        for key in &self.periods {
            bytes.extend_from_slice(&*key.to_bytes());
        }
        bytes
    }

    /// Returns the public key that orders' documents are sealed to.
    pub fn documents_key(&self) -> &EncapsulationKey {
        &self.public.documents
    }

    /// Returns whether a certificate's entry has exactly these keys.
    pub fn matches_member(&self, member: &Member) -> bool {
        member.documents == self.public.documents && member.periods == self.public.periods
    }
}

bailiwick_types::debug_as!(DraftKeys as keys: "DraftKeys({} periods, redacted)", keys.periods.len());

/// The reason that a member cannot or will not use its keys.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeysError {
    /// The trust file gives this identity no seat in the jurisdiction.
    #[error("this member's trust file does not list it in a committee of {0}")]
    NoSeat(Jurisdiction),
    /// The certificate is for a different jurisdiction than the trust file's entry.
    #[error("the certificate is for {got}, but the trust file's entry is for {expected}")]
    OtherJurisdiction {
        /// The jurisdiction of the trust file's entry.
        expected: Jurisdiction,
        /// The certificate's jurisdiction.
        got: Jurisdiction,
    },
    /// The certificate's entry for this member differs from its offer.
    #[error("the certificate does not have this member's own name, reviewers and keys")]
    OtherEntry,
    /// The body is malformed, or its members differ from those in the member's trust file.
    #[error("the certificate is invalid")]
    Certificate(#[from] CertificateError),
    /// The certificate's threshold is higher than the one in the member's trust file. A higher
    /// threshold tolerates fewer lost members before all records are lost, so an operator may not
    /// choose it.
    #[error(
        "the certificate needs {got} members of {role}, but this member's trust file says {own}"
    )]
    Threshold {
        /// The role.
        role: Role,
        /// The threshold in the member's trust file.
        own: u8,
        /// The threshold in the certificate.
        got: u8,
    },
    /// A member offered an invalid key, so no session could be opened under the certificate.
    #[error("a key of {role} slot {slot} is unusable: nothing can be encrypted to it")]
    Unusable {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The member has no key for this period, because it has not adopted it yet or has erased it.
    #[error("no private key for period {0}")]
    NoKey(KeyId),
    /// The header's period is not the certificate's.
    #[error("the header's key period does not belong to this certificate")]
    OtherCertificate,
    /// An order's document cannot be decrypted with this member's key.
    #[error("the document is not sealed to this member")]
    Document,
}

/// A member's identity and its period keys.
pub struct MemberKeys {
    name: Name,
    identity: SigningKey,
    periods: BTreeMap<(Jurisdiction, KeyId), DecapsulationKey>,
    documents: BTreeMap<(Jurisdiction, CertificateId), DecapsulationKey>,
}

impl MemberKeys {
    /// Creates a member with its identity key and no period keys.
    pub fn new(name: Name, identity: SigningKey) -> Self {
        Self {
            name,
            identity,
            periods: BTreeMap::new(),
            documents: BTreeMap::new(),
        }
    }

    /// Returns the member's id, which is also its cosigner name.
    pub fn name(&self) -> &Name {
        &self.name
    }

    /// Returns the member's public identity key.
    pub fn identity(&self) -> IdentityKey {
        IdentityKey::of(&self.identity)
    }

    /// Returns the member's seat in a jurisdiction, according to its trust file.
    ///
    /// # Errors
    /// [`KeysError::NoSeat`] when it has none.
    pub fn seat(&self, trust: &JurisdictionTrust) -> Result<Seat, KeysError> {
        trust
            .seat_of(&self.identity())
            .ok_or(KeysError::NoSeat(trust.jurisdiction()))
    }

    /// Adds a period's private key that the driver has unwrapped.
    pub fn insert(&mut self, jurisdiction: Jurisdiction, kid: KeyId, key: DecapsulationKey) {
        self.periods.insert((jurisdiction, kid), key);
    }

    /// Adds the private key that documents under a certificate are sealed to.
    pub fn insert_documents(
        &mut self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
        key: DecapsulationKey,
    ) {
        self.documents.insert((jurisdiction, certificate), key);
    }

    /// Returns whether the member holds a period's private key.
    pub fn has_period_key(&self, jurisdiction: Jurisdiction, kid: KeyId) -> bool {
        self.periods.contains_key(&(jurisdiction, kid))
    }

    /// Iterates over the periods whose keys the member holds for a jurisdiction.
    pub fn held_periods(&self, jurisdiction: Jurisdiction) -> impl Iterator<Item = KeyId> {
        self.periods
            .keys()
            .filter(move |(key_jurisdiction, _)| *key_jurisdiction == jurisdiction)
            .map(|(_, kid)| *kid)
    }

    /// Drops a period's private key from memory, and returns whether it was there. The driver must
    /// destroy the stored copies.
    pub fn erase(&mut self, jurisdiction: Jurisdiction, kid: KeyId) -> bool {
        self.periods.remove(&(jurisdiction, kid)).is_some()
    }

    /// Drops a certificate's documents key from memory, and returns whether it was there. The
    /// driver must destroy the stored copies.
    pub fn erase_documents(
        &mut self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
    ) -> bool {
        let key = (jurisdiction, certificate);
        self.documents.remove(&key).is_some()
    }

    /// Returns the same member without period or documents keys, for a driver to load keys into.
    #[must_use]
    pub fn without_keys(&self) -> Self {
        Self::new(self.name.clone(), self.identity.clone())
    }

    /// Adds the keys of a jurisdiction that [`crate::UnverifiedKeys::serve`] returned.
    pub fn resume(&mut self, served: Self) {
        self.periods.extend(served.periods);
        self.documents.extend(served.documents);
    }

    /// Drops the keys of all other jurisdictions from memory.
    pub(crate) fn keep_only(&mut self, jurisdiction: Jurisdiction) {
        self.periods
            .retain(|(key_jurisdiction, _), _| *key_jurisdiction == jurisdiction);
        self.documents
            .retain(|(key_jurisdiction, _), _| *key_jurisdiction == jurisdiction);
    }

    /// Signs an offer of new keys for a draft, with the name and reviewers from the member's trust
    /// file.
    ///
    /// # Errors
    /// [`KeysError::NoSeat`].
    pub fn offer(
        &self,
        draft: Digest,
        trust: &JurisdictionTrust,
        keys: &DraftKeys,
    ) -> Result<KeyOffer, KeysError> {
        let (role, member) = self.entry_with(trust, keys)?;
        Ok(KeyOffer::sign(draft, role, member, &self.identity))
    }

    /// Returns the member's role, and its entry for a certificate with these keys.
    fn entry_with(
        &self,
        trust: &JurisdictionTrust,
        keys: &DraftKeys,
    ) -> Result<(Role, Member), KeysError> {
        let (seat, own_entry) = self.own_entry(trust)?;
        let member = Member {
            slot: seat.slot,
            organisation: own_entry.organisation.clone(),
            name: own_entry.name.clone(),
            identity: own_entry.identity,
            reviewers: own_entry
                .reviewers
                .iter()
                .map(|reviewer| reviewer.key)
                .collect(),
            documents: keys.public.documents.clone(),
            periods: keys.public.periods.clone(),
        };
        Ok((seat.role, member))
    }

    /// Signs a certificate body, provided that its entry for this member has exactly the keys that
    /// it offered, and that all members match its trust file.
    ///
    /// # Errors
    /// [`KeysError`] names the first check that fails.
    ///
    /// # Security
    /// Without these checks, a vault could insert its own keys into the certificate.
    pub fn sign_certificate(
        &self,
        body: &CertificateBody,
        trust: &JurisdictionTrust,
        keys: &DraftKeys,
    ) -> Result<MemberSignature, KeysError> {
        self.sign_body(body, trust, |entry| keys.matches_member(entry))
    }

    /// Signs a body whose members match the trust file, if `has_own_keys` accepts this member's
    /// entry.
    fn sign_body(
        &self,
        body: &CertificateBody,
        trust: &JurisdictionTrust,
        has_own_keys: impl Fn(&Member) -> bool,
    ) -> Result<MemberSignature, KeysError> {
        let (seat, _) = self.own_entry(trust)?;
        let expected = trust.jurisdiction();
        let got = body.jurisdiction;
        if expected != got {
            return Err(KeysError::OtherJurisdiction { expected, got });
        }

        body.check()?;
        for role in Role::ALL {
            let offered = body.committee(role);
            trust.check_committee(role, offered)?;
            let own_threshold = trust.roster().committee(role).needed;
            let got = offered.threshold.needed();
            if got != own_threshold {
                return Err(KeysError::Threshold {
                    role,
                    own: own_threshold,
                    got,
                });
            }
        }

        for (role, member) in body.members() {
            check_usable(role, member)?;
        }

        let entry = body.committee(seat.role).member(seat.slot);
        if !entry.is_some_and(|entry| has_own_keys(entry) && entry.identity == self.identity()) {
            return Err(KeysError::OtherEntry);
        }

        Ok(MemberSignature {
            role: seat.role,
            slot: seat.slot,
            signature: body.sign(&self.identity),
        })
    }

    /// Adopts the draft's private keys once its certificate is complete.
    ///
    /// # Errors
    /// [`KeysError::OtherEntry`] when the certificate carries other keys for this member.
    pub fn adopt(
        &mut self,
        certificate: &VerifiedCertificate,
        trust: &JurisdictionTrust,
        keys: DraftKeys,
    ) -> Result<(), KeysError> {
        let (seat, _) = self.own_entry(trust)?;
        let body = certificate.body();
        let entry = body.committee(seat.role).member(seat.slot);
        if !entry.is_some_and(|entry| keys.matches_member(entry)) {
            return Err(KeysError::OtherEntry);
        }
        for (period, key) in keys.periods.into_iter().enumerate() {
            if let Some(kid) = certificate.kid(period) {
                self.insert(body.jurisdiction, kid, key);
            }
        }
        self.insert_documents(body.jurisdiction, certificate.id(), keys.documents);
        Ok(())
    }

    /// Answers a session header. This opens the member's part, checks every commitment, erases the
    /// part, and signs `ok` or a complaint.
    ///
    /// # Errors
    /// Returns [`KeysError`] if the member has no seat or no key for the period. That is not a
    /// complaint.
    pub fn acknowledge(
        &self,
        header: &VerifiedHeader,
        certificate: &VerifiedCertificate,
        trust: &JurisdictionTrust,
    ) -> Result<SessionAcknowledgement, KeysError> {
        let seat = self.seat(trust)?;
        let kid = header.body().kid;
        if certificate.period_of(&kid).is_none() {
            return Err(KeysError::OtherCertificate);
        }

        let key = self
            .period_key(trust.jurisdiction(), kid)
            .ok_or(KeysError::NoKey(kid))?;
        let role = seat.role;
        let slot = seat.slot;

        Ok(acknowledge(
            header,
            certificate,
            role,
            slot,
            key,
            &self.identity,
        ))
    }

    /// Opens an order's document that is sealed to this member under a certificate. A documents key
    /// cannot open a session part, because all keys in a certificate are distinct.
    ///
    /// # Errors
    /// [`KeysError::Document`] when it is not sealed to this member under this context.
    pub fn open_document(
        &self,
        jurisdiction: Jurisdiction,
        certificate: CertificateId,
        info: &[u8],
        sealed: &[u8],
    ) -> Result<Zeroizing<Vec<u8>>, KeysError> {
        let key = self
            .documents
            .get(&(jurisdiction, certificate))
            .ok_or(KeysError::Document)?;
        hpke::open(key, info, sealed).map_err(|_| KeysError::Document)
    }

    pub(crate) fn period_key(
        &self,
        jurisdiction: Jurisdiction,
        kid: KeyId,
    ) -> Option<&DecapsulationKey> {
        self.periods.get(&(jurisdiction, kid))
    }

    /// Signs the result of checking this member's disk, with the requests that wait for it.
    pub fn sign_key_check(&self, check: &mut KeyCheck, waiting: &[(RequestId, String)]) {
        check.sign(waiting, &self.identity);
    }

    pub(crate) fn signing_key(&self) -> &SigningKey {
        &self.identity
    }

    fn own_entry<'a>(
        &self,
        trust: &'a JurisdictionTrust,
    ) -> Result<(Seat, &'a TrustedMember), KeysError> {
        let seat = self.seat(trust)?;
        let member = trust
            .roster()
            .committee(seat.role)
            .member(seat.slot)
            .ok_or(KeysError::NoSeat(trust.jurisdiction()))?;
        Ok((seat, member))
    }
}

/// Checks that messages can be sealed to every key that a member offers.
pub(crate) fn check_usable(role: Role, member: &Member) -> Result<(), KeysError> {
    let is_usable = iter::once(&member.documents)
        .chain(&member.periods)
        .all(|key| hpke::check_recipient(key).is_ok());
    if is_usable {
        Ok(())
    } else {
        Err(KeysError::Unusable {
            role,
            slot: member.slot,
        })
    }
}

bailiwick_types::debug_as!(MemberKeys as keys: "MemberKeys({:?}, {} periods, redacted)", keys.name, keys.periods.len());
