//! Continuations, which let a log go on under a new origin after it was restored with fewer leaves
//! than had been cosigned (docs/decisions/0013-new-log-origin.md). A continuation records how much
//! was lost and which members agreed to go on.
//!
//! ```text
//! statement = E(jurisdiction, origin, origin before, cosigned leaves, root, kept leaves, root,
//!               reason)
//! signature = Sig(m, "continue", statement)
//! leaf      = E([statement], [[role, slot, signature], ..])
//! ```
//! This module does not decide whether a member should sign. Each member decides that from its own
//! copy of the log.

use std::collections::BTreeSet;
use std::fmt;

use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Digest, Jurisdiction, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::certificate::{MemberSignature, TrustRoster};
use crate::departed_members::FormerMember;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde, nested_field};

/// The maximum number of signatures on a continuation: two committees of seven.
const SIGNATURES: usize = 14;
/// The smallest quorum that a committee can have.
const SMALLEST_QUORUM: usize = 2;

/// A log's size and its Merkle root at that size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TreeHead {
    /// The number of leaves.
    pub leaves: u64,
    /// The Merkle root over those leaves.
    pub root: Digest,
}

/// A description of the earlier audit log that a new log continues, after a restore lost cosigned
/// leaves. Owners of trust files copy this TOML table into them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogBefore {
    /// The old log's origin line.
    pub origin: String,
    /// A person's explanation of why the old log ended, 1 to 1,024 bytes long.
    pub reason: String,
    /// The old log's last checkpoint that is known to be cosigned.
    pub cosigned: TreeHead,
    /// The part of the old log that was recovered.
    pub kept: TreeHead,
}

/// The statement that a new log continues an old one. Members of both committees sign it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Continuation {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The origin line of the new log.
    pub origin: String,
    /// The old log.
    pub before: LogBefore,
}

/// Too few members of a committee have signed a continuation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{have} of {needed} {role} members have signed the continuation")]
pub struct ContinuationError {
    /// The committee.
    pub role: Role,
    /// The number of distinct members with a valid signature.
    pub have: usize,
    /// The number of members that must sign.
    pub needed: usize,
}

/// Returns the origin of the log that continues `before`. It increments a final `/N`, or appends
/// `/2` if there is none.
pub fn next_origin(before: &str) -> String {
    let numbered = before.rsplit_once('/').and_then(|(name, number)| {
        let number: u32 = number.parse().ok()?;
        Some((name, number.checked_add(1)?))
    });
    match numbered {
        Some((name, next)) => format!("{name}/{next}"),
        None => format!("{before}/2"),
    }
}

impl Continuation {
    /// Returns the number of cosigned leaves that were not recovered.
    pub fn lost(&self) -> u64 {
        let LogBefore { cosigned, kept, .. } = &self.before;
        cosigned.leaves.saturating_sub(kept.leaves)
    }

    /// Signs the statement as a member: `Sig(m, "continue", statement)`.
    pub fn sign(&self, role: Role, slot: Slot, key: &SigningKey) -> MemberSignature {
        let signature = sign(key, SignatureTag::Continue, |e| self.encode(e));
        MemberSignature {
            role,
            slot,
            signature,
        }
    }

    /// Verifies a member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this statement.
    pub fn verify(
        &self,
        member: &IdentityKey,
        signature: &Signature,
    ) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Continue, |e| self.encode(e), signature)
    }
}

impl fmt::Display for Continuation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let LogBefore {
            origin,
            reason,
            cosigned,
            kept,
        } = &self.before;
        write!(
            formatter,
            "{} goes on from leaf {} of {origin}, of which {} leaves were cosigned: {} are lost ({reason})",
            self.origin,
            kept.leaves,
            cosigned.leaves,
            self.lost()
        )
    }
}

/// A continuation with its members' signatures. It is the second leaf of the new log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedContinuation {
    /// The signed statement.
    pub continuation: Continuation,
    /// The signatures, by role and slot.
    pub signatures: Vec<MemberSignature>,
}

impl SignedContinuation {
    /// Verifies that a quorum of each committee in the verifier's trust file has signed.
    ///
    /// # Errors
    /// Returns [`ContinuationError`] for the first committee with too few signatures.
    pub fn verify(&self, roster: &TrustRoster) -> Result<(), ContinuationError> {
        self.verify_new(roster, &[])
    }

    /// Verifies a continuation for a member that is leaving the old log. A quorum of each committee
    /// must have signed. A former member counts only if it was lost or has retired, because the
    /// signature of one that was stolen or removed for cause may date from after its removal.
    ///
    /// # Errors
    /// Returns [`ContinuationError`] for the first committee with too few signatures.
    pub fn verify_new(
        &self,
        roster: &TrustRoster,
        former: &[FormerMember],
    ) -> Result<(), ContinuationError> {
        let trusted = former.iter().filter(|member| !member.is_distrusted(former));
        Role::ALL.into_iter().try_for_each(|role| {
            let needed = usize::from(roster.committee(role).needed).max(SMALLEST_QUORUM);
            self.check_committee(role, roster, trusted.clone(), needed)
        })
    }

    /// Verifies the continuation of a log that has already begun. The committees may have changed
    /// since, so every former member counts, and so does a smaller quorum than today's.
    ///
    /// # Errors
    /// Returns [`ContinuationError`] for the first committee with too few signatures.
    ///
    /// # Security
    /// This check does not show that the present members agree. Rely on the log only under a
    /// checkpoint that a quorum of them has cosigned. A member cosigns only if its own trust file
    /// states this continuation.
    pub fn verify_past(
        &self,
        roster: &TrustRoster,
        former: &[FormerMember],
    ) -> Result<(), ContinuationError> {
        Role::ALL
            .into_iter()
            .try_for_each(|role| self.check_committee(role, roster, former.iter(), SMALLEST_QUORUM))
    }

    /// Checks that `needed` slots have signed, each through its present member or one of `former`.
    fn check_committee<'a>(
        &self,
        role: Role,
        roster: &TrustRoster,
        former: impl Iterator<Item = &'a FormerMember>,
        needed: usize,
    ) -> Result<(), ContinuationError> {
        let has_signed = |(slot, key): &(Slot, IdentityKey)| {
            self.signatures.iter().any(|signed| {
                (signed.role, signed.slot) == (role, *slot)
                    && self.continuation.verify(key, &signed.signature).is_ok()
            })
        };

        let departed = former
            .filter(|member| member.role == role)
            .map(|member| (member.slot, member.identity));
        let slots: BTreeSet<Slot> = roster
            .committee(role)
            .members
            .iter()
            .map(|member| (member.slot, member.identity))
            .chain(departed)
            .filter(has_signed)
            .map(|(slot, _)| slot)
            .collect();

        let have = slots.len();
        if have < needed {
            return Err(ContinuationError { role, have, needed });
        }

        Ok(())
    }
}

canonical_fields!(TreeHead as "continuation": leaves, root);

impl Canonical for Continuation {
    fn encode(&self, encoder: &mut Encoder) {
        let before = &self.before;
        encoder
            .text(self.jurisdiction.as_str())
            .text(&self.origin)
            .text(&before.origin);
        before.cosigned.encode(encoder);
        before.kept.encode(encoder);
        encoder.text(&before.reason);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let jurisdiction = decoder.parse("continuation.jurisdiction")?;
        let origin = decoder.text("continuation.origin", TEXT_BYTES)?;
        let before = decoder.text("continuation.before", TEXT_BYTES)?;
        let cosigned = TreeHead::decode(decoder)?;
        let kept = TreeHead::decode(decoder)?;
        Ok(Self {
            jurisdiction,
            origin,
            before: LogBefore {
                origin: before,
                reason: decoder.text("continuation.reason", TEXT_BYTES)?,
                cosigned,
                kept,
            },
        })
    }
}

nested_field!(Continuation);

canonical_fields!(SignedContinuation as "continuation": continuation, signatures[SIGNATURES]);

canonical_serde!(SignedContinuation);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_origin_has_the_next_number() {
        assert_eq!(next_origin("a.example/FR"), "a.example/FR/2");
        assert_eq!(next_origin("a.example/FR/2"), "a.example/FR/3");
        assert_eq!(
            next_origin("a.example/FR/4294967295"),
            "a.example/FR/4294967295/2"
        );
    }

    #[test]
    fn a_continuation_is_one_encoding_and_its_signature_covers_every_field() {
        let head = |leaves: u64, byte| TreeHead {
            leaves,
            root: Digest([byte; 32]),
        };
        let continuation = Continuation {
            jurisdiction: "FR".parse().expect("a code"),
            origin: "a.example/FR/2".to_owned(),
            before: LogBefore {
                origin: "a.example/FR".to_owned(),
                reason: "a fire".to_owned(),
                cosigned: head(9, 9),
                kept: head(4, 4),
            },
        };

        let key = SigningKey::from_bytes(&[7; 32]);
        let slot = Slot::new(1).expect("a slot");
        let signed = SignedContinuation {
            signatures: vec![continuation.sign(Role::Workflow, slot, &key)],
            continuation: continuation.clone(),
        };
        let decoded = SignedContinuation::from_bytes(&signed.to_bytes()).expect("decodes");
        assert_eq!(decoded, signed);
        assert_eq!(continuation.lost(), 5);

        let identity = IdentityKey::of(&key);
        let signature = signed.signatures[0].signature;
        assert!(continuation.verify(&identity, &signature).is_ok());

        let changed: [fn(&mut Continuation); 6] = [
            |c| c.jurisdiction = "DE".parse().expect("a code"),
            |c| c.origin.push('1'),
            |c| c.before.origin.push('1'),
            |c| c.before.reason.push('!'),
            |c| c.before.cosigned.leaves -= 1,
            |c| c.before.kept.root = Digest([5; 32]),
        ];

        for change in changed {
            let mut other = continuation.clone();
            change(&mut other);
            assert!(other.verify(&identity, &signature).is_err(), "{other}");
        }
    }
}
