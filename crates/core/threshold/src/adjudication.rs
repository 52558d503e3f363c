//! Determines who is at fault when an approver's share of a record differs from the shares that
//! opened it: the approver or the edge (docs/explanation/cryptography.md section 9).
//!
//! An approver reveals one session key to an auditor. The auditor checks it against the commitment
//! in the session header, and recomputes the disputed share. This module has both steps. It does
//! not check that a logged request authorises revealing the key, which `bailiwick-release-checks` does.

use bailiwick_envelope::MacTag;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::{SealedPart, VerifiedHeader};
use bailiwick_types::{Digest, Role, Slot, SlotMask};
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

use crate::hpke::DecapsulationKey;
use crate::keys::{SessionKey, context_hash};
use crate::member::{PartError, header_commitment, open_held_keys};

/// An auditor's conclusion about one disputed share of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finding {
    /// The revealed session key does not match the commitment in the session header, so the
    /// approver that revealed it lied.
    NotTheCommittedKey,
    /// The disputed share matches the session key that the edge committed to, which clears the
    /// approver that gave it. If the record opens with another share, the edge sealed it under a
    /// key that it did not commit to.
    AsCommitted,
    /// The disputed share does not match the session key that the edge committed to, so the
    /// approver that gave it lied.
    NotAsCommitted,
}

/// Checks a revealed session key against the session header, and a record's disputed share,
/// `value`, against that key.
pub fn adjudicate(
    header: &VerifiedHeader,
    role: Role,
    holders: SlotMask,
    key: &[u8; 32],
    block: u16,
    x: &Digest,
    value: &[u8; 32],
) -> Finding {
    let body = header.body();
    let key = SessionKey::new(*key);
    let context = context_hash(&body.kid, &body.nonce, Some((role, holders)));
    match header_commitment(body, role, holders) {
        Some(committed) if bool::from(key.commitment(&context).ct_eq(committed)) => {}
        _ => return Finding::NotTheCommittedKey,
    }

    let mut chain = key.start_chain(&context);
    for _ in 0..block {
        chain.advance();
    }

    let expected = chain.block_key().mac(MacTag::Value, &x.0);
    if bool::from(expected.ct_eq(value)) {
        Finding::AsCommitted
    } else {
        Finding::NotAsCommitted
    }
}

/// Extracts the session key of one holder set (a subset of a committee whose approvers all have the
/// same key), so that an approver can encrypt it to the named auditor.
///
/// # Errors
/// [`PartError`] when the part does not open or the slot does not hold the set.
///
/// # Security
/// The key gives its holder set's value for every record of the session, not just one. As for a
/// release, the caller must have a logged request with its own quorum certificate.
pub fn session_key(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    role: Role,
    slot: Slot,
    holders: SlotMask,
    key: &DecapsulationKey,
) -> Result<Zeroizing<[u8; 32]>, PartError> {
    let part = header.header().part(role, slot).ok_or(PartError)?;
    session_key_of_part(header, certificate, part, holders, key)
}

/// Extracts a session key like [`session_key`], from a part that may have been re-supplied.
///
/// # Errors
/// [`PartError`] when the part does not open or its slot does not hold the set.
pub fn session_key_of_part(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    part: &SealedPart,
    holders: SlotMask,
    key: &DecapsulationKey,
) -> Result<Zeroizing<[u8; 32]>, PartError> {
    open_held_keys(header, certificate, part, key)?
        .into_iter()
        .find(|(set, _, _)| *set == holders)
        .map(|(_, key, _)| key.0)
        .ok_or(PartError)
}
