//! The party that asks for a hold, and the receipt that a user gets after asking for their records
//! to be erased.
//!
//! ```text
//! receipt = H("receipt", jurisdiction, subject, time, erased, held, owed, salt)
//! ```

use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Digest, Jurisdiction, SubjectPseudonym, Timestamp};

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::tags::{HashTag, hash};
use crate::ticket::OrderTicket;
use crate::{canonical_fields, canonical_serde};

/// The party that asks for a hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HoldOrigin {
    /// An authority asks, with a ticket signed by an enrolled officer. The signature is needed
    /// because criminals forge preservation requests too.
    Authority(Box<OrderTicket>),
    /// The provider itself asks, because it found a violation of its terms or received a user's
    /// report. The text is the moderation case's reference. Such a hold never enables decryption.
    Moderation(String),
}

impl Canonical for HoldOrigin {
    fn encode(&self, encoder: &mut Encoder) {
        match self {
            Self::Authority(ticket) => encoder.u8(1).list(|e| ticket.encode(e)),
            Self::Moderation(reference) => encoder.u8(2).text(reference),
        };
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        match decoder.u8("origin.kind")? {
            1 => {
                let ticket = OrderTicket::from_bytes(decoder.bytes("origin.ticket")?)?;
                Ok(Self::Authority(Box::new(ticket)))
            }
            2 => {
                let reference = decoder.text("origin.reference", TEXT_BYTES)?;
                if reference.trim().is_empty() {
                    Err(DecodeError::value("origin.reference", "empty"))
                } else {
                    Ok(Self::Moderation(reference))
                }
            }
            _ => Err(DecodeError::value("origin.kind", "unknown")),
        }
    }
}

/// The receipt for a subject who asked for their records to be erased. It is salted, so that its
/// digest in the audit log does not identify the subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasureReceipt {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The subject.
    pub subject: SubjectPseudonym,
    /// The log time of the erasure.
    pub at: Timestamp,
    /// The number of records that were erased.
    pub erased: u32,
    /// The number of records that remain because a hold or an open request needs them.
    pub held: u32,
    /// The number of records that remain because their minimum retention has not ended.
    pub owed: u32,
    /// A salt that cannot be guessed without the receipt.
    pub salt: [u8; 32],
}

impl ErasureReceipt {
    /// Computes the receipt's digest, which is written to the audit log.
    pub fn digest(&self) -> Digest {
        hash(HashTag::Receipt, |e| self.encode(e))
    }

    /// Returns whether any records could not be erased.
    pub fn refused(&self) -> bool {
        self.held > 0 || self.owed > 0
    }
}

canonical_fields!(ErasureReceipt as "receipt": jurisdiction, subject, at, erased, held, owed, salt);

canonical_serde!(HoldOrigin, ErasureReceipt);
