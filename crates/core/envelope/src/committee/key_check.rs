//! An approver's signed statement of which key periods it can open from its disk, and of the
//! requests that wait for it. It informs operators, and no release depends on it.
//!
//! ```text
//! Sig(identity, "signers", "key check", jurisdiction, time, locked, [certid, held, lost], [request, reason])
//! ```
//! A list of signers begins with a jurisdiction's code, so neither signature can pass for the
//! other.
//!
//! # Security
//! A check can show that a hold or a request exists, so it is only for its jurisdiction's vaults.

use bailiwick_types::{CertificateId, Jurisdiction, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::SignatureTag;

/// What an approver has of one key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Holding {
    /// Its disk has all that it needs to open the period's records.
    Held,
    /// It should be able to open the records, but its disk lacks a key or capsules.
    Lost,
    /// It joined later, and has not received the period's keys.
    NotReceived,
}

/// What an approver has of each period of one key certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateKeys {
    certificate: CertificateId,
    /// Bit `n` of these two fields stands for the period with index `n`.
    held: u64,
    lost: u64,
}

impl CertificateKeys {
    /// Describes a certificate's periods, which must be given in their order.
    pub fn new(certificate: CertificateId, periods: impl IntoIterator<Item = Holding>) -> Self {
        let mut held = 0;
        let mut lost = 0;
        for (index, holding) in (0..u64::BITS).zip(periods) {
            held |= u64::from(holding == Holding::Held) << index;
            lost |= u64::from(holding == Holding::Lost) << index;
        }
        Self {
            certificate,
            held,
            lost,
        }
    }

    /// Returns what the approver has of the period with this index.
    pub fn period(&self, index: u16) -> Holding {
        let bit = 1u64.checked_shl(index.into()).unwrap_or_default();
        match (self.held & bit, self.lost & bit) {
            (0, 0) => Holding::NotReceived,
            (_, 0) => Holding::Held,
            _ => Holding::Lost,
        }
    }

    /// Returns the certificate's id.
    pub fn certificate(&self) -> CertificateId {
        self.certificate
    }
}

/// The result of an approver's latest check of its disk, in one jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeyCheck {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The time of signing, by the approver's clock.
    pub signed_at: Timestamp,
    /// Whether the approver could not get its wrapping key, and so could read no wrapped key.
    pub is_locked: bool,
    /// The certificates that were checked. Nothing is known about any other.
    pub certificates: Vec<CertificateKeys>,
    signature: Signature,
}

impl KeyCheck {
    /// Creates a check that is not signed yet.
    pub fn new(
        jurisdiction: Jurisdiction,
        signed_at: Timestamp,
        is_locked: bool,
        certificates: Vec<CertificateKeys>,
    ) -> Self {
        Self {
            jurisdiction,
            signed_at,
            is_locked,
            certificates,
            signature: Signature::MISSING,
        }
    }

    /// Signs the check together with the waiting requests of the report that it is sent with.
    pub fn sign(&mut self, waiting: &[(RequestId, String)], key: &SigningKey) {
        self.signature = sign(key, SignatureTag::Signers, |e| self.encode(waiting, e));
    }

    /// Verifies that an approver has signed this check and these waiting requests.
    ///
    /// # Errors
    /// [`SignatureError`] if it has not.
    pub fn verify(
        &self,
        waiting: &[(RequestId, String)],
        approver: &IdentityKey,
    ) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.encode(waiting, e);
        approver.verify(SignatureTag::Signers, fill, &self.signature)
    }

    fn encode(&self, waiting: &[(RequestId, String)], encoder: &mut Encoder) {
        encoder.text("key check").text(self.jurisdiction.as_str());
        encoder.u64(self.signed_at.0).u8(self.is_locked.into());
        encoder.list(|e| {
            for keys in &self.certificates {
                e.bytes(&keys.certificate.0).u64(keys.held).u64(keys.lost);
            }
        });
        encoder.list(|e| {
            for (request, reason) in waiting {
                e.bytes(&request.0).text(reason);
            }
        });
    }
}
