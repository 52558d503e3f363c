//! Checks that a second vault agrees on which holds and requests still need a key period, before an
//! approver destroys the period's keys.
//!
//! An approver reads the audit log from a single vault. That vault could show a forked log in which
//! nothing needs the keys, and they would be gone before the fork is noticed. The approver
//! therefore asks a second voting vault what its own replica found, as it does for a selection
//! ([`crate::checks::ConfirmedSelection`]).

use std::collections::BTreeSet;

use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_types::{KeyId, Name, Role, Slot};

use crate::checks::checkpoint::CommitteesCheckpoint;
use crate::checks::confirmed::VOTERS;
use crate::key_lifecycle::KeyLifecycle;
use crate::trust::{JurisdictionTrust, Seat};

/// A vault's account of how a key period was closed, as received directly from that vault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClosingAnswer {
    /// The vault, as its TLS certificate names it.
    pub voter: Name,
    /// The holds and requests that still need the period's keys.
    pub closed: PeriodClosed,
    /// The approvers that have logged their intent to destroy their keys of the period.
    pub intents: Vec<(Role, Slot)>,
}

/// Proof that a cosigned checkpoint covers the closing of a key period, and that two vaults agree
/// on which holds and requests still need its keys. Only [`ConfirmedClosing::verify`] creates this
/// type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfirmedClosing(PeriodClosed);

/// The reason that a period's keys may not be destroyed yet.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClosingRefusal {
    /// The cosigned checkpoint covers no leaf that closes the period.
    #[error("the cosigned log does not say that period {0} is closed")]
    NotLogged(KeyId),
    /// Another vault names different holds, or lacks the approver's intent to destroy the keys
    /// although the followed log has it. The vaults may just be at different points in the log. If
    /// the difference persists, one of them is lying.
    #[error("voter {voter} closed the period with other holds or records")]
    Contradicted {
        /// The vault that disagrees.
        voter: Name,
    },
    /// Too few voters have answered.
    #[error("only {confirmed} of {needed} voters confirm how the period was closed")]
    TooFew {
        /// The number of vaults that agree.
        confirmed: usize,
        /// The number that must agree.
        needed: usize,
    },
}

impl ConfirmedClosing {
    /// Compares the closing of a period in the followed log with the answers of other vaults.
    /// `leader` is the vault that served the log. If the trust file lists only one vault, its log
    /// is enough.
    ///
    /// # Errors
    /// Returns [`ClosingRefusal`] if the closing is not confirmed. The approver must then keep the
    /// keys.
    pub fn verify(
        checkpoint: &CommitteesCheckpoint,
        lifecycle: &KeyLifecycle,
        (kid, seat): (KeyId, Seat),
        answers: &[ClosingAnswer],
        leader: &Name,
        trust: &JurisdictionTrust,
    ) -> Result<Self, ClosingRefusal> {
        if checkpoint.reference().jurisdiction != trust.jurisdiction() {
            return Err(ClosingRefusal::NotLogged(kid));
        }

        let (_, closed) = lifecycle
            .closing(kid)
            .filter(|(index, _)| *index < checkpoint.size())
            .ok_or(ClosingRefusal::NotLogged(kid))?;

        let announced = lifecycle.has_announced(kid);
        let mut agreeing = vec![leader];
        for answer in answers {
            let voter = &answer.voter;
            let is_trusted = trust
                .voters()
                .iter()
                .any(|trusted| trusted.name() == voter.as_str());
            if !is_trusted || agreeing.contains(&voter) {
                continue;
            }

            let intends = answer.intents.contains(&(seat.role, seat.slot));
            if answer.closed != *closed || (announced && !intends) {
                let voter = voter.clone();
                return Err(ClosingRefusal::Contradicted { voter });
            }

            agreeing.push(voter);
        }

        let confirmed = agreeing.len();
        let needed = VOTERS.min(trust.voters().len());
        if confirmed >= needed {
            Ok(Self(closed.clone()))
        } else {
            Err(ClosingRefusal::TooFew { confirmed, needed })
        }
    }

    /// Checks the `answers` of the vaults of a partition other than the home group. Two of them
    /// must have no records left in this lasting period, because the home group cannot see that.
    ///
    /// # Errors
    /// Returns [`ClosingRefusal::TooFew`] otherwise. The approver must then keep the keys.
    pub fn check_partition_is_empty(
        &self,
        answers: &[ClosingAnswer],
        trust: &JurisdictionTrust,
    ) -> Result<(), ClosingRefusal> {
        let confirms = |voter: &str| {
            answers
                .iter()
                .any(|answer| answer.voter.as_str() == voter && answer.closed.kid == self.0.kid)
        };
        let voters: BTreeSet<&str> = trust.voters().iter().map(|voter| voter.name()).collect();
        let needed = voters.len().clamp(1, VOTERS);
        let confirmed = voters.into_iter().filter(|voter| confirms(voter)).count();
        if confirmed >= needed {
            Ok(())
        } else {
            Err(ClosingRefusal::TooFew { confirmed, needed })
        }
    }

    /// Returns the holds and requests that still need the period's keys.
    pub fn closed(&self) -> &PeriodClosed {
        &self.0
    }
}
