//! A member's side of the construction (docs/explanation/cryptography.md sections 5, 6 and 8):
//! opening and checking its part of a session, acknowledging the session, and computing its values
//! for individual records.
//!
//! This module does not check whether the member is authorised. Only `bailiwick-release-checks` calls
//! [`MemberPart::values`].

use std::fmt;

use bailiwick_envelope::acknowledgement::{SessionAcknowledgement, Verdict};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::{HeaderBody, SealedPart, VerifiedHeader};
use bailiwick_envelope::release::RecordValues;
use bailiwick_envelope::search::{SEARCH_BLOCK, SearchValue};
use bailiwick_envelope::{HpkeTag, MacTag, SigningKey};
use bailiwick_types::{Digest, Role, SessionId, Slot, SlotMask};
use subtle::{Choice, ConstantTimeEq};

use crate::hpke::{self, DecapsulationKey};
use crate::keys::{Chain, SessionKey, context_hash, decode_sets, holder_sets_with};
use crate::prf::Prf;

/// Encodes the HPKE context of a member's part, `info = E("part", H("hb", hb), R, m)`.
pub(crate) fn part_info(body_hash: &Digest, role: Role, slot: Slot) -> Vec<u8> {
    HpkeTag::Part.info(|e| {
        e.digest(body_hash).u8(role.code()).u8(slot.number());
    })
}

/// The part does not decrypt, or a key does not match its commitment. The error does not say which,
/// so that a member's answers to crafted headers cannot serve as an oracle.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("unusable session part")]
pub struct PartError;

/// A member's decrypted part of a session, with every commitment checked. Its keys are zeroed on
/// drop.
pub struct MemberPart {
    sid: SessionId,
    role: Role,
    slot: Slot,
    holders: Vec<SlotMask>,
    /// The first key `ch(0)` of the chain of block keys, for each session key that this approver
    /// has. They are ordered by the set of approvers that share the key.
    roots: Vec<Chain>,
    /// The key `f` for computing search tokens, for each session key that this approver has.
    search: Vec<Prf>,
    cursor: Cursor,
}

/// An approver's current position `ch(block)` in a session's one-way chains of block keys.
struct Cursor {
    block: u16,
    chains: Vec<Chain>,
}

impl MemberPart {
    /// Returns the session's id.
    pub fn sid(&self) -> SessionId {
        self.sid
    }

    /// Returns the member's role.
    pub fn role(&self) -> Role {
        self.role
    }

    /// Returns the member's slot.
    pub fn slot(&self) -> Slot {
        self.slot
    }

    /// Computes this approver's shares for records of one block. Each input is a record's index in
    /// the selection and the hash `x` that identifies the record. For [`SEARCH_BLOCK`], it computes
    /// the shares that find a phone number or IP address in this session.
    ///
    /// The ratchet advances from its current position, so calls in ascending block order walk
    /// through the session only once. A lower block restarts from the root.
    ///
    /// # Security
    /// Only the release procedure in `bailiwick-release-checks` may call this. A test that scans the
    /// sources enforces that.
    pub fn values(&mut self, block: u16, inputs: &[(u32, Digest)]) -> Vec<RecordValues> {
        let of_block = match block {
            SEARCH_BLOCK => Vec::new(),
            block => self.block_keys(block),
        };

        let keys = match block {
            SEARCH_BLOCK => &self.search,
            _ => &of_block,
        };

        let values_of = |(index, x): &(u32, Digest)| RecordValues {
            index: *index,
            values: self
                .holders
                .iter()
                .zip(keys)
                .map(|(holders, key)| (*holders, key.mac(MacTag::Value, &x.0)))
                .collect(),
        };
        inputs.iter().map(values_of).collect()
    }

    /// Returns whether `claimed` contains this approver's own shares for a search input, for every
    /// session key that it has. No share is revealed.
    pub fn confirms(&self, input: &Digest, claimed: &[(Role, SlotMask, [u8; 32])]) -> bool {
        let mut equal = Choice::from(1);
        for (holders, key) in self.holders.iter().zip(&self.search) {
            let of_set = |(role, set, _): &&(Role, SlotMask, [u8; 32])| {
                (*role, *set) == (self.role, *holders)
            };
            let Some((_, _, value)) = claimed.iter().find(of_set) else {
                return false;
            };
            equal &= key.mac(MacTag::Value, &input.0).ct_eq(value);
        }
        bool::from(equal)
    }

    fn block_keys(&mut self, block: u16) -> Vec<Prf> {
        if block < self.cursor.block {
            self.cursor = Cursor::start(&self.roots);
        }
        while self.cursor.block < block {
            self.cursor.chains.iter_mut().for_each(Chain::advance);
            self.cursor.block += 1;
        }
        self.cursor.chains.iter().map(Chain::block_key).collect()
    }
}

impl Cursor {
    fn start(roots: &[Chain]) -> Self {
        Self {
            block: 0,
            chains: roots.iter().map(Chain::duplicate).collect(),
        }
    }
}

impl fmt::Debug for MemberPart {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "MemberPart({} slot {}, redacted)",
            self.role, self.slot
        )
    }
}

/// Decrypts a member's part of a session, and checks every key against the header's commitments.
///
/// # Errors
/// [`PartError`], the same for every cause.
pub fn open_part(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    role: Role,
    slot: Slot,
    key: &DecapsulationKey,
) -> Result<MemberPart, PartError> {
    let part = header.header().part(role, slot).ok_or(PartError)?;
    open_sealed_part(header, certificate, part, key)
}

/// Decrypts a part that is stored outside the header, such as one that a successor assembled by
/// re-supply and sealed to itself (docs/explanation/cryptography.md section 10). The keys are still
/// checked against the header's commitments.
///
/// # Errors
/// [`PartError`], the same for every cause.
pub fn open_sealed_part(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    part: &SealedPart,
    key: &DecapsulationKey,
) -> Result<MemberPart, PartError> {
    let role = part.role;
    let slot = part.slot;
    let keys = open_held_keys(header, certificate, part, key)?;
    let holders = keys.iter().map(|(set, _, _)| *set).collect();
    let roots: Vec<Chain> = keys
        .iter()
        .map(|(_, key, context)| key.start_chain(context))
        .collect();

    let search = keys
        .iter()
        .map(|(_, key, context)| key.search_key(context))
        .collect();
    let cursor = Cursor::start(&roots);

    Ok(MemberPart {
        sid: header.sid(),
        role,
        slot,
        holders,
        roots,
        search,
        cursor,
    })
}

/// Decrypts this approver's part of the session, and returns whether `claimed` contains its own
/// shares for a search input. No share is revealed.
///
/// # Errors
/// [`PartError`] when the part does not open, the same for every cause.
pub fn confirm_values(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    part: &SealedPart,
    key: &DecapsulationKey,
    (input, claimed): (&Digest, &[SearchValue]),
) -> Result<bool, PartError> {
    let part = open_sealed_part(header, certificate, part, key)?;
    Ok(part.confirms(input, claimed))
}

/// A session key, the set of approvers that have it, and the hash that binds it to its session.
type HeldKey = (SlotMask, SessionKey, Digest);

/// Opens a part and checks every commitment.
pub(crate) fn open_held_keys(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    part: &SealedPart,
    key: &DecapsulationKey,
) -> Result<Vec<HeldKey>, PartError> {
    let body = header.body();
    let role = part.role;
    let slot = part.slot;
    let threshold = certificate.body().committee(role).threshold;
    if certificate.period_of(&body.kid).is_none() || !threshold.has(slot) {
        return Err(PartError);
    }

    let info = part_info(&body.hash(), role, slot);
    let plaintext = hpke::open(key, &info, &part.sealed).map_err(|_| PartError)?;
    let sets = holder_sets_with(threshold, slot);
    let keys = decode_sets(&plaintext, &sets, SessionKey::new).ok_or(PartError)?;
    let mut hold = Choice::from(1);

    let mut held_keys = Vec::with_capacity(keys.len());
    for (set, key) in keys {
        let committed = header_commitment(body, role, set).ok_or(PartError)?;
        let context = context_hash(&body.kid, &body.nonce, Some((role, set)));
        hold &= key.commitment(&context).ct_eq(committed);
        held_keys.push((set, key, context));
    }

    bool::from(hold).then_some(held_keys).ok_or(PartError)
}

/// Returns the session header's commitment `c` to the key that the approvers `holders` of one
/// committee share.
pub(crate) fn header_commitment(
    body: &HeaderBody,
    role: Role,
    holders: SlotMask,
) -> Option<&[u8; 32]> {
    body.commitments
        .iter()
        .find(|commitment| commitment.role == role && commitment.holders == holders)
        .map(|commitment| &commitment.value)
}

/// Signs a member's answer to a header: `ok` if its part opens, and otherwise a complaint.
pub fn acknowledge(
    header: &VerifiedHeader,
    certificate: &VerifiedCertificate,
    role: Role,
    slot: Slot,
    key: &DecapsulationKey,
    identity: &SigningKey,
) -> SessionAcknowledgement {
    let verdict = match open_part(header, certificate, role, slot, key) {
        Ok(_) => Verdict::Ok,
        Err(PartError) => Verdict::Complaint,
    };
    SessionAcknowledgement::sign(header.sid(), role, slot, verdict, identity)
}
