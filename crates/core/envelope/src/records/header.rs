//! The session header (docs/explanation/cryptography.md section 5). An edge commits the header to a
//! shard before it seals any record, and each approver decrypts its part of the session keys from
//! it.
//!
//! ```text
//! hb  = E(suite, kid, shard, edge id, edge certificate hash, nonce, opened_at, expires_at,
//!         max_block, all c)          c in canonical order: role, then holder set ascending
//! sid = H("sid", hb, all parts)      parts in canonical order: role, then slot
//! ```

use bailiwick_types::limits::{HEADER_BYTES, SESSION_BLOCKS, SESSION_LIFETIME_CEILING};
use bailiwick_types::{
    Digest, KeyId, Name, Role, SessionId, SessionNonce, ShardId, Slot, SlotMask, Threshold,
    Timestamp,
};

use crate::certificate::CertificateBody;
use crate::encoding::{Canonical, Encoder};
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{SUITE, canonical_fields, canonical_serde};

/// Computes `H("edgecert", id, key)`, which identifies the edge's enrolment in a header.
pub fn edge_certificate_hash(edge: &Name, key: &IdentityKey) -> Digest {
    hash(HashTag::EdgeCertificate, |e| {
        e.text(edge.as_str()).bytes(&key.0);
    })
}

/// The commitment to one session key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Commitment {
    /// The key's role.
    pub role: Role,
    /// The key's holder set: the slots of the approvers that receive this key.
    pub holders: SlotMask,
    /// The commitment, `c = mac(kap, com, z)`: a MAC under the session key, with which an approver
    /// can check that it received the right key.
    pub value: [u8; 32],
}

canonical_fields!(Commitment as "commitment": role, holders, value);

/// A session's parameters and key commitments, without the sealed parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeaderBody {
    /// The cipher suite. Only suite 1 exists.
    pub suite: u8,
    /// The key period that the parts are sealed to.
    pub kid: KeyId,
    /// The one shard that the session writes to.
    pub shard: ShardId,
    /// The edge.
    pub edge: Name,
    /// The [`edge_certificate_hash`] of the edge's enrolment.
    pub edge_certificate: Digest,
    /// A random value that the edge has not used before.
    pub nonce: SessionNonce,
    /// The time at which the session opened, by the edge's clock.
    pub opened_at: Timestamp,
    /// The time at which the session ends.
    pub expires_at: Timestamp,
    /// The session's limit on block numbers, exclusive.
    pub max_block: u16,
    /// One commitment per session key, in canonical order.
    pub commitments: Vec<Commitment>,
}

impl HeaderBody {
    /// Computes `H("hb", hb)`.
    pub fn hash(&self) -> Digest {
        hash(HashTag::HeaderBody, |e| self.encode(e))
    }
}

canonical_fields!(ShardId as "header": jurisdiction, partition);

canonical_fields!(
    HeaderBody as "header":
    suite, kid, shard as fields, edge, edge_certificate, nonce, opened_at, expires_at, max_block, commitments[70]
);

/// A member's session keys, encrypted to that member with HPKE.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedPart {
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The HPKE encapsulated key, followed by the ciphertext.
    pub sealed: Vec<u8>,
}

canonical_fields!(SealedPart as "part": role, slot, sealed);

/// A session's header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionHeader {
    /// The session's parameters and key commitments.
    pub body: HeaderBody,
    /// One part per member, in canonical order.
    pub parts: Vec<SealedPart>,
    /// The edge's signature, `Sig(edge, "hdr", sid)`.
    pub signature: Signature,
}

impl SessionHeader {
    /// Signs a header.
    pub fn sign(body: HeaderBody, parts: Vec<SealedPart>, edge: &SigningKey) -> Self {
        let sid = session_id(&body, &parts);
        let signature = sign(edge, SignatureTag::Header, |e| {
            e.bytes(&sid.0);
        });
        Self {
            body,
            parts,
            signature,
        }
    }

    /// Computes the session's id, `sid = H("sid", hb, all parts in order)`.
    pub fn id(&self) -> SessionId {
        session_id(&self.body, &self.parts)
    }

    /// Returns the part sealed to one member.
    pub fn part(&self, role: Role, slot: Slot) -> Option<&SealedPart> {
        self.parts
            .iter()
            .find(|part| part.role == role && part.slot == slot)
    }

    /// Checks the header's structure, limits and signature, given the edge's enrolled key and the
    /// certificate's thresholds. The shard separately checks the period, the time and the
    /// enrolment.
    ///
    /// # Errors
    /// [`HeaderError`] names the first check that fails.
    pub fn verify(
        self,
        edge_key: &IdentityKey,
        workflow: Threshold,
        legal_review: Threshold,
    ) -> Result<VerifiedHeader, HeaderError> {
        let body = &self.body;
        if body.suite != SUITE {
            return Err(HeaderError::Suite(body.suite));
        }

        let length = self.to_bytes().len();
        if length > HEADER_BYTES {
            return Err(HeaderError::Oversize(length));
        }

        let lifetime = body.expires_at.since(body.opened_at);
        if body.expires_at <= body.opened_at || lifetime > SESSION_LIFETIME_CEILING {
            return Err(HeaderError::Lifetime);
        }
        if body.max_block == 0 || body.max_block > SESSION_BLOCKS {
            return Err(HeaderError::Blocks(body.max_block));
        }

        let thresholds = [
            (Role::Workflow, workflow),
            (Role::LegalReview, legal_review),
        ];
        self.check_order(thresholds)?;
        if body.edge_certificate != edge_certificate_hash(&body.edge, edge_key) {
            return Err(HeaderError::EdgeCertificate);
        }

        let sid = self.verify_signature(edge_key)?;
        Ok(VerifiedHeader { header: self, sid })
    }

    /// Calls [`SessionHeader::verify`] with the thresholds of `certificate`.
    ///
    /// # Errors
    /// [`HeaderError`] names the first check that fails.
    pub fn verify_under(
        self,
        certificate: &CertificateBody,
        edge_key: &IdentityKey,
    ) -> Result<VerifiedHeader, HeaderError> {
        let [workflow, legal_review] = Role::ALL.map(|role| certificate.committee(role).threshold);
        self.verify(edge_key, workflow, legal_review)
    }

    /// Verifies only the edge's signature, which shows that the edge opened this session, and
    /// returns the session's id.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign it.
    pub fn verify_signature(&self, edge_key: &IdentityKey) -> Result<SessionId, SignatureError> {
        let sid = self.id();
        let encode = |e: &mut Encoder| {
            e.bytes(&sid.0);
        };
        edge_key.verify(SignatureTag::Header, encode, &self.signature)?;
        Ok(sid)
    }

    fn check_order(&self, thresholds: [(Role, Threshold); 2]) -> Result<(), HeaderError> {
        let sets = thresholds
            .iter()
            .flat_map(|(role, t)| t.holder_sets().into_iter().map(move |set| (*role, set)));
        if !self
            .body
            .commitments
            .iter()
            .map(|commitment| (commitment.role, commitment.holders))
            .eq(sets)
        {
            return Err(HeaderError::Commitments);
        }

        let slots = thresholds
            .iter()
            .flat_map(|(role, t)| t.slots().map(move |slot| (*role, slot)));
        if !self
            .parts
            .iter()
            .map(|part| (part.role, part.slot))
            .eq(slots)
        {
            return Err(HeaderError::Parts);
        }

        Ok(())
    }
}

fn session_id(body: &HeaderBody, parts: &[SealedPart]) -> SessionId {
    let digest = hash(HashTag::SessionId, |e| {
        e.list(|e| body.encode(e)).items(parts);
    });
    SessionId(digest.0)
}

canonical_fields!(SessionHeader as "header": body, parts[2 * usize::from(Slot::LIMIT)], signature);

/// A header whose structure and signature have been verified. Only [`SessionHeader::verify`]
/// creates this type.
#[derive(Clone, Debug)]
pub struct VerifiedHeader {
    header: SessionHeader,
    sid: SessionId,
}

impl VerifiedHeader {
    /// Returns the session's id.
    pub fn sid(&self) -> SessionId {
        self.sid
    }

    /// Returns the header.
    pub fn header(&self) -> &SessionHeader {
        &self.header
    }

    /// Returns the header's body.
    pub fn body(&self) -> &HeaderBody {
        &self.header.body
    }

    /// Frees the other members' parts, which are most of a header. Afterwards only [`Self::sid`]
    /// gives the session's id, because it can no longer be computed from the header.
    pub fn keep_only_part(&mut self, role: Role, slot: Slot) {
        self.header.parts = self.header.part(role, slot).into_iter().cloned().collect();
    }
}

/// The reason that a header is rejected. It indicates a faulty edge or a forgery.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HeaderError {
    /// The header uses an unknown cipher suite.
    #[error("suite {0} is unknown")]
    Suite(u8),
    /// The header exceeds the size limit.
    #[error("the header has {0} bytes, more than any header can have")]
    Oversize(usize),
    /// The session's lifetime is not positive, or is over an hour.
    #[error("the session ends before it opens, or lives longer than an hour")]
    Lifetime,
    /// `max_block` is outside 1 to 4,096.
    #[error("max_block {0} is outside 1 to 4096")]
    Blocks(u16),
    /// The commitments are not exactly one per session key, in order.
    #[error("the commitments are not one per holder set, in order")]
    Commitments,
    /// The parts are not exactly one per member, in order.
    #[error("the parts are not one per member, in order")]
    Parts,
    /// The header does not match the enrolled edge's id and key.
    #[error("the header names another edge certificate")]
    EdgeCertificate,
    /// The signature does not verify.
    #[error("the edge did not sign this header")]
    Signature(#[from] SignatureError),
}

canonical_serde!(SessionHeader);
