//! Destroys an approver's keys when their period's retention ends (docs/explanation/cryptography.md
//! section 11).
//!
//! The approver logs its intent, destroys the private key and the key that wraps it on disk, and
//! then logs an attestation. Its disk may later be restored from a backup, so at every start it
//! destroys again all keys that the audit log says it has erased.
//!
//! ```text
//! due -> ConfirmedClosing -> EraseIntent (logged) -> destroy (durable) -> MemberKeys::erase
//!     -> ErasureAttestation (logged)
//! disk -> UnverifiedKeys -> follow the log -> reerase (durable) -> MemberKeys
//! ```
//! Keys that were read from disk cannot be used until [`UnverifiedKeys::serve`] has compared them
//! with a log that other approvers cosigned in the last few minutes.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{CertificateBody, MemberSignature, VerifiedCertificate};
use bailiwick_envelope::erasure::{EraseDecision, EraseIntent, ErasureAttestation};
use bailiwick_envelope::schedule::{
    Retention, RetentionError, ScheduleError, check_lasting, check_retention,
};
use bailiwick_types::{KeyId, Timestamp};

use crate::checks::{CommitteesCheckpoint, ConfirmedClosing};
use crate::key_lifecycle::KeyLifecycle;
use crate::keys::{DraftKeys, KeysError, MemberKeys};
use crate::trust::JurisdictionTrust;

/// The reason that a step in the life of a period's keys failed. No attestation was signed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ErasureError {
    /// The trust file gives this approver no slot, or another check of its keys failed.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The period does not belong to the certificate.
    #[error("period {0} does not belong to this certificate")]
    NoPeriod(KeyId),
    /// The key is still in memory, so an attestation of its destruction would be false.
    #[error("the private key of period {0} still exists")]
    StillHeld(KeyId),
    /// The certificate's key periods or destruction times do not fit the policy's retention.
    #[error("the certificate's key periods do not fit the policy's retention")]
    Schedule(#[from] ScheduleError),
    /// No key schedule is possible for the retention in the approver's policy.
    #[error("no keys can be made for the policy's retention")]
    Retention(#[from] RetentionError),
    /// The approver has not read the log up to the checkpoint that others cosigned.
    #[error("this member has followed {folded} leaves, but the cosigned checkpoint has {size}")]
    Behind {
        /// The number of leaves that the approver has processed.
        folded: u64,
        /// The number of leaves in the checkpoint.
        size: u64,
    },
}

/// The next step that an approver must take to destroy its keys of a closed period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErasureAction {
    /// Log this intent, before destroying anything.
    Announce(EraseIntent),
    /// The intent is logged. Destroy the encrypted copy on disk, and then the key in memory.
    Destroy,
    /// The keys are gone. Log this attestation.
    Attest(ErasureAttestation),
    /// Wait, because a hold still needs the keys.
    Wait(EraseDecision),
}

impl MemberKeys {
    /// Returns the next step towards destroying a closed period's keys. The step depends only on
    /// the log and on which keys exist, so after an interruption the caller just asks again.
    ///
    /// `grace` is the grace period for capsules, and `now` the log time. A follower's log time is
    /// capped by its own clock, so neither a fast clock nor a lying leader can destroy a key early
    /// on its own. A slow clock only delays the destruction.
    ///
    /// # Errors
    /// Returns [`ErasureError`] if the certificate has no such period or the approver has no seat.
    ///
    /// # Security
    /// Call this only for a certificate whose keys this approver has or once had. An approver that
    /// restarted without the keys cannot know what happened to them, but would attest their
    /// destruction.
    pub fn next_erasure(
        &self,
        certificate: &VerifiedCertificate,
        confirmed: &ConfirmedClosing,
        lifecycle: &KeyLifecycle,
        trust: &JurisdictionTrust,
        (grace, now): (Duration, Timestamp),
    ) -> Result<ErasureAction, ErasureError> {
        let closed = confirmed.closed();
        let kid = closed.kid;
        if lifecycle.has_announced(kid) {
            return if self.has_period_key(trust.jurisdiction(), kid) {
                Ok(ErasureAction::Destroy)
            } else {
                self.attest_erased(kid, trust).map(ErasureAction::Attest)
            };
        }

        let intent = self.erase_intent(certificate, kid, trust)?;
        let decision = lifecycle
            .decide_erasure(certificate, closed, grace, now)
            .ok_or(ErasureError::NoPeriod(kid))?;

        // Keys whose intent was logged in a predecessor of this log are already gone, regardless of
        // holds placed since.
        if decision.erases() || lifecycle.erased_at(kid).is_some() {
            Ok(ErasureAction::Announce(intent))
        } else {
            Ok(ErasureAction::Wait(decision))
        }
    }

    /// Signs a certificate body as [`MemberKeys::sign_certificate`] does, after checking its
    /// schedule. No key may be destroyed before the jurisdiction's maximum retention has passed, or
    /// outlive it by more than one period.
    ///
    /// # Errors
    /// [`ErasureError`] names the first check that fails.
    pub fn sign_certificate_within(
        &self,
        body: &CertificateBody,
        trust: &JurisdictionTrust,
        keys: &DraftKeys,
        retention: &Retention,
    ) -> Result<MemberSignature, ErasureError> {
        check_retention(body, retention)?;
        Ok(self.sign_certificate(body, trust, keys)?)
    }

    /// Signs a certificate body for a jurisdiction whose policy states no retention. Each period
    /// must last at most a week, and its keys must be kept afterwards for a time in the range
    /// `retention`. This stops a proposer from getting keys signed that are destroyed at once, or
    /// never.
    ///
    /// # Errors
    /// [`ErasureError`] names the first check that fails.
    pub fn sign_certificate_lasting(
        &self,
        body: &CertificateBody,
        trust: &JurisdictionTrust,
        keys: &DraftKeys,
        retention: &RangeInclusive<Duration>,
    ) -> Result<MemberSignature, ErasureError> {
        check_lasting(body, retention)?;
        Ok(self.sign_certificate(body, trust, keys)?)
    }

    /// Signs the intent that must be logged before a period's keys are destroyed.
    ///
    /// # Errors
    /// Returns [`ErasureError`] if the certificate has no such period or the approver has no seat.
    pub(crate) fn erase_intent(
        &self,
        certificate: &VerifiedCertificate,
        kid: KeyId,
        trust: &JurisdictionTrust,
    ) -> Result<EraseIntent, ErasureError> {
        let seat = self.seat(trust)?;
        let erase_by = certificate
            .period_of(&kid)
            .and_then(|index| certificate.body().periods.get(index))
            .ok_or(ErasureError::NoPeriod(kid))?
            .erase_by;
        let key = self.signing_key();
        Ok(EraseIntent::sign(kid, seat.role, seat.slot, erase_by, key))
    }

    /// Signs an attestation that a period's keys are destroyed. Call this after the encrypted copy
    /// on disk is durably gone and [`MemberKeys::erase`] has dropped the key from memory.
    ///
    /// # Errors
    /// Returns [`ErasureError::StillHeld`] while the key is in memory.
    pub(crate) fn attest_erased(
        &self,
        kid: KeyId,
        trust: &JurisdictionTrust,
    ) -> Result<ErasureAttestation, ErasureError> {
        let seat = self.seat(trust)?;
        if self.has_period_key(trust.jurisdiction(), kid) {
            return Err(ErasureError::StillHeld(kid));
        }
        let key = self.signing_key();
        Ok(ErasureAttestation::sign(kid, seat.role, seat.slot, key))
    }
}

/// The key periods whose destruction this approver has attested, in this log or an earlier one.
/// They are collected separately because a log that continues another does not repeat finished
/// erasures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnErasures(BTreeSet<KeyId>);

impl OwnErasures {
    /// Collects the attestations signed by `member` from those that a vault has sent, and ignores
    /// the rest.
    pub fn from_attestations(member: &IdentityKey, attestations: &[ErasureAttestation]) -> Self {
        let own_attestations = attestations
            .iter()
            .filter(|attestation| attestation.verify(member).is_ok());
        Self(
            own_attestations
                .map(|attestation| attestation.kid)
                .collect(),
        )
    }

    /// Adds the periods from another page of attestations.
    pub fn append(&mut self, mut other: Self) {
        self.0.append(&mut other.0);
    }

    /// Returns whether the approver has attested the destruction of this period's keys.
    pub fn contains(&self, kid: &KeyId) -> bool {
        self.0.contains(kid)
    }
}

/// An approver's keys as read from its disk, which may be a backup from before some were destroyed.
/// They cannot decrypt, sign or release anything yet.
#[derive(Debug)]
pub struct UnverifiedKeys(MemberKeys);

impl UnverifiedKeys {
    /// Wraps the keys that the approver service has read from disk and decrypted.
    pub fn new(keys: MemberKeys) -> Self {
        Self(keys)
    }

    /// Returns the public identity key of the keys' owner.
    pub fn identity(&self) -> IdentityKey {
        self.0.identity()
    }

    /// Destroys again every key that the log or the approver's earlier attestations list as erased.
    /// Returns the keys that may be used, and the periods that were destroyed again. `destroy` must
    /// return only after the encrypted copy on disk is durably gone.
    ///
    /// Keys are stored separately for each jurisdiction. Keys of any other jurisdiction than the
    /// checkpoint's are dropped from memory.
    ///
    /// # Errors
    /// Returns [`ErasureError`] before anything is destroyed, or the error from `destroy`.
    ///
    /// # Security
    /// Restoring a backup also restores an older state of the followed log. This function therefore
    /// requires that the log has been read up to a checkpoint that others cosigned within the last
    /// ten minutes.
    pub fn serve<E: From<ErasureError>>(
        mut self,
        checkpoint: &CommitteesCheckpoint,
        lifecycle: &KeyLifecycle,
        attested: &OwnErasures,
        mut destroy: impl FnMut(KeyId) -> Result<(), E>,
    ) -> Result<(MemberKeys, Vec<KeyId>), E> {
        let folded = lifecycle.size();
        let size = checkpoint.size();
        if folded < size {
            return Err(ErasureError::Behind { folded, size }.into());
        }

        let jurisdiction = checkpoint.reference().jurisdiction;

        // A key that is due but not listed as erased may be waiting for a hold's capsules.
        // `next_erasure` decides about it once the keys are in use.
        let held_periods = self.0.held_periods(jurisdiction);
        let is_erased = |kid: &KeyId| lifecycle.erased_at(*kid).is_some() || attested.contains(kid);
        let to_erase_again: Vec<KeyId> = held_periods.filter(is_erased).collect();
        for kid in &to_erase_again {
            destroy(*kid)?;
            self.0.erase(jurisdiction, *kid);
        }

        self.0.keep_only(jurisdiction);
        Ok((self.0, to_erase_again))
    }
}
