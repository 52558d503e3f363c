//! The leaves of thefts, losses, retractions, accepted endings and residency. Released approvers
//! stop cosigning at a kind of leaf that they do not know, and released auditors could never read
//! that log again. The log therefore has only the hash of such an event, in the form of an
//! enrolment.
//!
//! When a theft takes effect, one more such leaf follows: its *marker*. Its digest begins with a
//! fixed prefix, so a reader of the log knows that there is a theft without asking a vault. Each
//! step of a retraction is such a marker too.

use bailiwick_types::Digest;

#[cfg(feature = "full")]
use crate::authorisation::Action;
#[cfg(feature = "full")]
use crate::declared_loss::LossDeclaration;
#[cfg(feature = "full")]
use crate::ending::EndingAcceptance;
use crate::leaf::LeafContent;
#[cfg(feature = "full")]
use crate::residency::ResidencyEvent;
use crate::retraction::{RetractionMarker, RetractionPhase};
use crate::tags::{HashTag, hash};
use crate::theft::DeclaredTheft;
#[cfg(feature = "full")]
use crate::theft::TheftDeclaration;

/// The first bytes of a marker's digest. The rest is from the hash of the declared theft.
const MARKER_PREFIX: &[u8; 12] = b"theft notice";
/// The first bytes of the digest of a [`ResidencyEvent`], by which a reader knows that there was
/// one.
#[cfg(feature = "full")]
const RESIDENCY_PREFIX: &[u8; 9] = b"residency";
/// The first bytes of the digest of a [`LossDeclaration`], for the same purpose.
#[cfg(feature = "full")]
const LOSS_PREFIX: &[u8; 9] = b"lost data";

/// The first bytes of the digest that logs a step of a retraction. Its phase and the start of its
/// id follow.
const RETRACTION_PREFIX: &[u8; 10] = b"retraction";

impl RetractionPhase {
    /// Returns the content of the leaf that logs a step after which the retraction `id` is in this
    /// phase.
    pub fn leaf(self, id: Digest) -> LeafContent {
        let bytes = [&RETRACTION_PREFIX[..], &[self as u8], &id.0].concat();
        let digest = Digest(std::array::from_fn(|index| bytes[index]));
        LeafContent::Enrolment { digest }
    }
}

impl DeclaredTheft {
    /// Returns the digest of this theft's marker.
    pub fn marker(&self) -> Digest {
        let mut digest = hash(HashTag::CommandKey, |e| {
            self.theft.encode(e).text("").u64(self.declared_at.0);
        });
        digest.0[..MARKER_PREFIX.len()].copy_from_slice(MARKER_PREFIX);
        digest
    }

    /// Returns the content of the leaf that announces this theft.
    pub fn leaf(&self) -> LeafContent {
        let digest = self.marker();
        LeafContent::Enrolment { digest }
    }
}

#[cfg(feature = "full")]
impl ResidencyEvent {
    /// Returns the content of the leaf that logs this event.
    pub fn leaf(&self) -> LeafContent {
        let mut digest = hash(HashTag::CommandKey, |e| {
            let rules = self.rules.encode(e);
            rules.text(self.act.as_str()).text(self.by.as_str());
        });
        digest.0[..RESIDENCY_PREFIX.len()].copy_from_slice(RESIDENCY_PREFIX);
        LeafContent::Enrolment { digest }
    }
}

#[cfg(feature = "full")]
impl LossDeclaration {
    /// Returns the content of the leaf that logs this declaration.
    pub fn leaf(&self) -> LeafContent {
        let mut digest = hash(HashTag::CommandKey, |e| {
            Action::DeclareLoss(self.since).encode_fields(e);
            e.text(self.by.as_str()).u64(self.at.0);
        });
        digest.0[..LOSS_PREFIX.len()].copy_from_slice(LOSS_PREFIX);
        LeafContent::Enrolment { digest }
    }
}

impl LeafContent {
    /// Returns whether this is the leaf of a [`LossDeclaration`].
    #[cfg(feature = "full")]
    pub(crate) fn is_about_loss(&self) -> bool {
        matches!(self, Self::Enrolment { digest } if digest.0.starts_with(LOSS_PREFIX))
    }

    /// Returns whether this is the leaf of a [`ResidencyEvent`].
    #[cfg(feature = "full")]
    pub(crate) fn is_about_residency(&self) -> bool {
        matches!(self, Self::Enrolment { digest } if digest.0.starts_with(RESIDENCY_PREFIX))
    }

    /// Returns the step of a retraction that this leaf logs, if it does.
    pub fn retraction_marker(&self) -> Option<RetractionMarker> {
        let Self::Enrolment { digest } = self else {
            return None;
        };
        let (number, id) = digest.0.strip_prefix(RETRACTION_PREFIX)?.split_first()?;
        let mut phases = RetractionPhase::LOGGED.into_iter();
        Some(RetractionMarker {
            phase: phases.find(|phase| *phase as u8 == *number)?,
            id: id.try_into().ok()?,
        })
    }

    /// Returns the result of [`DeclaredTheft::marker`], if this leaf announces a theft.
    pub fn theft_marker(&self) -> Option<Digest> {
        match self {
            Self::Enrolment { digest } if digest.0.starts_with(MARKER_PREFIX) => Some(*digest),
            _ => None,
        }
    }
}

#[cfg(feature = "full")]
impl TheftDeclaration {
    /// Returns the content of the leaf that logs this declaration.
    pub fn leaf(&self) -> LeafContent {
        let digest = hash(HashTag::CommandKey, |e| {
            self.theft.encode(e).text(self.by.as_str());
        });
        LeafContent::Enrolment { digest }
    }
}

#[cfg(feature = "full")]
impl EndingAcceptance {
    /// Returns the content of the leaf that logs this acceptance.
    pub fn leaf(&self) -> LeafContent {
        let digest = hash(HashTag::CommandKey, |e| {
            e.text("accept-endings")
                .u64(self.until.0)
                .text(self.by.as_str());
        });
        LeafContent::Enrolment { digest }
    }
}
