//! Step 1 of a release: the checkpoint must be cosigned as the member's trust file requires, be at
//! most 10 minutes old, and match the log that the member has persisted.
//!
//! The checks before the release leaf need only a tree that the member has folded itself. The
//! values are computed only under a cosigned tree that contains that one
//! (docs/decisions/0018-one-checkpoint.md).

use bailiwick_envelope::reserve::signers_needed;
use bailiwick_tlog::cosignature::claimed_time;
use bailiwick_tlog::{Hash, NoteVerifier, SignedCheckpoint};
use bailiwick_types::limits::{CHECKPOINT_AGE, STAMP_LEAD};
use bailiwick_types::{Jurisdiction, Role, Threshold, Timestamp};

use crate::follower::{LogFollower, PersistedFollower};
use crate::trust::JurisdictionTrust;

/// The size and root hash of the audit log at the time of an approver's check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckpointReference {
    /// The jurisdiction whose log it is.
    pub jurisdiction: Jurisdiction,
    /// The number of leaves.
    pub size: u64,
    /// The Merkle root.
    pub root: Hash,
}

/// A state of the audit log that this approver has read and saved, and that one voting vault from
/// its trust file has signed. That is enough to check a request and log the intent to release, but
/// not to compute shares. It comes only from [`FoldedCheckpoint::from_persisted`], or from a
/// [`CosignedCheckpoint`], which is stronger.
#[derive(Clone, Copy, Debug)]
pub struct FoldedCheckpoint {
    reference: CheckpointReference,
}

/// A checkpoint that this follower has recomputed, and that enough members of both roles and
/// outside witnesses have recently cosigned. Only [`CosignedCheckpoint::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct CosignedCheckpoint {
    reference: CheckpointReference,
    cosigned_at: Timestamp,
}

/// A checkpoint that both committees have recently cosigned. Unlike [`CosignedCheckpoint`], it
/// needs no outside witnesses. It activates a member's keys but authorises no release, so that a
/// silent witness cannot stop edges from sealing. It comes from [`CommitteesCheckpoint::verify`],
/// or from a `CosignedCheckpoint`.
#[derive(Clone, Debug)]
pub struct CommitteesCheckpoint {
    reference: CheckpointReference,
    cosigned_at: Timestamp,
}

/// The reason that a checkpoint is not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CheckpointRefusal {
    /// The checkpoint or the follower belongs to a different log than the trust file names.
    #[error("the checkpoint belongs to another log than the one in the trust file")]
    OtherOrigin,
    /// The follower has not reached that size, or no longer remembers its root.
    #[error(
        "this member has followed only {folded} leaves of the log, and cannot check the root of \
         {size}"
    )]
    NotFolded {
        /// The checkpoint's size.
        size: u64,
        /// The number of leaves that the follower has processed.
        folded: u64,
    },
    /// The follower recomputed a different root, so the log is forked. This is an alarm, and the
    /// checkpoint is evidence.
    #[error("the log is forked: the checkpoint of {size} leaves does not match the recomputed log")]
    Fork {
        /// The size of both trees.
        size: u64,
        /// The root recomputed here.
        own: Hash,
        /// The checkpoint.
        offered: Box<SignedCheckpoint>,
    },
    /// Too few members of a role cosigned it within the last ten minutes.
    #[error("only {counted} of {needed} {role} members have cosigned recently")]
    TooFew {
        /// The role.
        role: Role,
        /// The number of fresh cosignatures.
        counted: usize,
        /// The number of cosignatures required.
        needed: usize,
    },
    /// Too few outside witnesses of the trust file cosigned it within the last ten minutes.
    #[error("only {counted} of {needed} outside witnesses have cosigned recently")]
    TooFewWitnesses {
        /// The number of fresh cosignatures by witnesses.
        counted: usize,
        /// The number required.
        needed: usize,
    },
}

impl FoldedCheckpoint {
    /// Returns the tree that was last persisted.
    ///
    /// # Errors
    /// Returns [`CheckpointRefusal::OtherOrigin`] for another log. Returns
    /// [`CheckpointRefusal::NotFolded`] while the log is being folded again and has not reached the
    /// tree that both committees cosigned. The member does not cosign in that time either.
    pub fn from_persisted(
        persisted: &PersistedFollower,
        trust: &JurisdictionTrust,
    ) -> Result<Self, CheckpointRefusal> {
        let follower = persisted.follower();
        if follower.origin() != trust.origin() {
            return Err(CheckpointRefusal::OtherOrigin);
        }

        let folded = follower.size();
        let agreed = follower.agreed().map_or(0, |(size, _)| size);
        if folded < agreed {
            let size = agreed;
            return Err(CheckpointRefusal::NotFolded { size, folded });
        }

        Ok(Self {
            reference: CheckpointReference {
                jurisdiction: trust.jurisdiction(),
                size: folded,
                root: follower.root(),
            },
        })
    }

    /// Returns the checkpoint's tree.
    pub fn reference(&self) -> CheckpointReference {
        self.reference
    }

    /// Returns the number of leaves in the tree.
    pub fn size(&self) -> u64 {
        self.reference.size
    }
}

impl From<&CosignedCheckpoint> for FoldedCheckpoint {
    fn from(cosigned: &CosignedCheckpoint) -> Self {
        Self {
            reference: cosigned.reference,
        }
    }
}

impl CommitteesCheckpoint {
    /// Verifies a checkpoint: the trust file's origin, the root that the follower recomputed, and
    /// cosignatures at most [`CHECKPOINT_AGE`] old by at least t and more than half of each role of
    /// the trust file's roster.
    ///
    /// # Errors
    /// [`CheckpointRefusal`] names the first check that fails.
    pub fn verify(
        signed: &SignedCheckpoint,
        trust: &JurisdictionTrust,
        follower: &LogFollower,
        now: Timestamp,
    ) -> Result<Self, CheckpointRefusal> {
        let reference = check_recomputed_root(signed, trust, follower)?;
        let mut cosigned_at = now;
        for role in Role::ALL {
            let oldest = count_role(signed, trust, role, 0, now)?;
            cosigned_at = cosigned_at.min(oldest);
        }
        Ok(Self {
            reference,
            cosigned_at,
        })
    }

    /// Returns whether a checkpoint claims enough cosignatures of some committee, but too few whose
    /// dates are fresh at `now`.
    ///
    /// # Security
    /// No signature is verified. Use the result only to tell people why a release waits.
    pub fn is_misdated(
        signed: &SignedCheckpoint,
        trust: &JurisdictionTrust,
        now: Timestamp,
    ) -> bool {
        Role::ALL.into_iter().any(|role| {
            let dates = trust
                .cosigners()
                .iter()
                .filter(|cosigner| cosigner.seat.role == role)
                .filter_map(|cosigner| claimed_time(signed.signature_of(&cosigner.verifier).ok()?))
                .map(Timestamp::from_seconds);
            let needed =
                cosignatures_needed(trust, role).max(trust.cosignatures().required_from(role));
            dates.clone().count() >= needed
                && dates.filter(|date| is_fresh(*date, now)).count() < needed
        })
    }

    /// Returns the checkpoint's tree.
    pub fn reference(&self) -> CheckpointReference {
        self.reference
    }

    /// Returns the number of leaves in the tree.
    pub fn size(&self) -> u64 {
        self.reference.size
    }
}

impl From<&CosignedCheckpoint> for CommitteesCheckpoint {
    fn from(cosigned: &CosignedCheckpoint) -> Self {
        Self {
            reference: cosigned.reference,
            cosigned_at: cosigned.cosigned_at,
        }
    }
}

impl CosignedCheckpoint {
    /// Verifies a checkpoint as [`CommitteesCheckpoint::verify`] does. It also checks for equally
    /// fresh cosignatures from as many members and outside witnesses as the trust file requires.
    ///
    /// # Errors
    /// [`CheckpointRefusal`] names the first check that fails.
    pub fn verify(
        signed: &SignedCheckpoint,
        trust: &JurisdictionTrust,
        follower: &LogFollower,
        now: Timestamp,
    ) -> Result<Self, CheckpointRefusal> {
        let committees = CommitteesCheckpoint::verify(signed, trust, follower, now)?;
        let required = trust.cosignatures();
        for role in Role::ALL {
            if required.required_from(role) > 0 {
                count_role(signed, trust, role, required.required_from(role), now)?;
            }
        }

        let has_cosigned = |key: &NoteVerifier| {
            let time = trust.verified_cosignatures.cosigned_at(key, signed);
            time.is_some_and(|time| is_fresh(time, now))
        };
        let witnesses = trust.witnesses();
        let needed = witnesses.needed();
        let counted = witnesses.count_cosigners(has_cosigned);
        if counted < needed {
            return Err(CheckpointRefusal::TooFewWitnesses { counted, needed });
        }

        let CommitteesCheckpoint {
            reference,
            cosigned_at,
        } = committees;

        Ok(Self {
            reference,
            cosigned_at,
        })
    }

    /// Returns whether a checkpoint matches the recomputed tree and claims a fresh cosignature from
    /// every signer that [`Self::verify`] requires.
    ///
    /// # Security
    /// No signature is verified, so a leader can make this return either value. Use it only as a
    /// hint that the next checkpoint is likely to be cosigned too, and never to authorise anything.
    pub fn is_claimed(
        signed: &SignedCheckpoint,
        trust: &JurisdictionTrust,
        follower: &LogFollower,
        now: Timestamp,
    ) -> bool {
        let has_fresh_signature = |key: &NoteVerifier| {
            let time = signed.signature_of(key).ok().and_then(claimed_time);
            time.is_some_and(|time| is_fresh(Timestamp::from_seconds(time), now))
        };
        let has_quorum = |role: Role| {
            let cosigners = trust
                .cosigners()
                .iter()
                .filter(|cosigner| {
                    cosigner.seat.role == role && has_fresh_signature(&cosigner.verifier)
                })
                .count();
            cosigners
                >= cosignatures_needed(trust, role).max(trust.cosignatures().required_from(role))
        };

        check_recomputed_root(signed, trust, follower).is_ok()
            && Role::ALL.into_iter().all(has_quorum)
            && trust.witnesses().count_cosigners(has_fresh_signature) >= trust.witnesses().needed()
    }

    /// Returns the checkpoint's tree.
    pub fn reference(&self) -> CheckpointReference {
        self.reference
    }

    /// Returns the number of leaves in the tree.
    pub fn size(&self) -> u64 {
        self.reference.size
    }

    /// Returns the time of the oldest counted cosignature, by its signer's clock.
    pub fn cosigned_at(&self) -> Timestamp {
        self.cosigned_at
    }

    /// Returns whether the oldest counted cosignature is still fresh at `now`.
    pub(crate) fn is_fresh(&self, now: Timestamp) -> bool {
        is_fresh(self.cosigned_at, now)
    }
}

fn is_fresh(time: Timestamp, now: Timestamp) -> bool {
    now.since(time) <= CHECKPOINT_AGE && time <= now.plus(STAMP_LEAD)
}

/// Checks that a checkpoint has the root that the follower recomputed, and returns its tree.
fn check_recomputed_root(
    signed: &SignedCheckpoint,
    trust: &JurisdictionTrust,
    follower: &LogFollower,
) -> Result<CheckpointReference, CheckpointRefusal> {
    let offered = signed.checkpoint();
    if offered.origin != trust.origin() || follower.origin() != trust.origin() {
        return Err(CheckpointRefusal::OtherOrigin);
    }

    // A follower that is catching up after a fork lacks leaves that the member has acted on, such
    // as a recall.
    let own_root = match follower.root_at(offered.size) {
        Some(root) if !follower.is_catching_up() => root,
        _ => {
            return Err(CheckpointRefusal::NotFolded {
                size: offered.size,
                folded: follower.size(),
            });
        }
    };

    if own_root != offered.root {
        return Err(CheckpointRefusal::Fork {
            size: offered.size,
            own: own_root,
            offered: Box::new(signed.clone()),
        });
    }

    Ok(CheckpointReference {
        jurisdiction: trust.jurisdiction(),
        size: offered.size,
        root: offered.root,
    })
}

/// Returns the number of cosignatures that a checkpoint needs from a committee: at least its
/// quorum, and more than half of its members (docs/explanation/cryptography.md section 13). It is
/// never below two, so an empty committee can never suffice.
fn cosignatures_needed(trust: &JurisdictionTrust, role: Role) -> usize {
    let committee = trust.roster().committee(role);
    let quorum = committee.needed.max(2);
    let size = u8::try_from(committee.members.len()).unwrap_or(u8::MAX);
    usize::from(Threshold::new(quorum, size).map_or(quorum.max(size), signers_needed))
}

/// Checks that a role has at least `required` fresh cosignatures, and no fewer than
/// `cosignatures_needed` requires. Returns the time of the oldest. Cosignatures that were verified
/// before are counted first, and no more are verified once there are enough.
fn count_role(
    signed: &SignedCheckpoint,
    trust: &JurisdictionTrust,
    role: Role,
    required: usize,
    now: Timestamp,
) -> Result<Timestamp, CheckpointRefusal> {
    let cache = &trust.verified_cosignatures;
    let mut keys: Vec<&NoteVerifier> = trust
        .cosigners()
        .iter()
        .filter(|cosigner| cosigner.seat.role == role)
        .map(|cosigner| &cosigner.verifier)
        .collect();
    keys.sort_by_cached_key(|key| !cache.is_cached(key, signed));

    let needed = cosignatures_needed(trust, role).max(required);
    let counted: Vec<Timestamp> = keys
        .into_iter()
        .filter_map(|key| cache.cosigned_at(key, signed))
        .filter(|time| is_fresh(*time, now))
        .take(needed)
        .collect();

    match counted.iter().min() {
        Some(oldest) if counted.len() == needed => Ok(*oldest),
        _ => Err(CheckpointRefusal::TooFew {
            role,
            counted: counted.len(),
            needed,
        }),
    }
}
