//! A member's side of continuing a log under a new origin. The member accepts a continuation only
//! if its own trust file states it and its own copy of the old log does not contradict it.
//!
//! ```text
//! follower of the log before + trust file --verify--> AcceptedContinuation --sign--> signature
//!                                                                         `--> follower of the new log
//! ```
//! The new follower keeps only part of the old state: releases and the orders behind them, so that
//! no budget is reset; refusals and recalls; each authority's latest entry; and any freeze in
//! force. The requests themselves do not carry over, and nothing is released for them.

use bailiwick_envelope::certificate::{MemberSignature, TrustRoster};
use bailiwick_envelope::continuation::{Continuation, LogBefore, SignedContinuation, TreeHead};
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};

use crate::follower::LogFollower;
use crate::keys::{KeysError, MemberKeys};
use crate::trust::JurisdictionTrust;

/// A statement that a new audit log continues an old one, verified against the approver's trust
/// file and its copy of the old log. Only [`AcceptedContinuation::verify`] creates this type, and
/// an approver signs no other such statement.
#[derive(Clone, Debug)]
pub struct AcceptedContinuation {
    continuation: Continuation,
    follower: LogFollower,
}

/// The reason that a member refuses to switch to a new log.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ContinuationRefusal {
    /// The trust file names another log, but does not say that it continues the followed one.
    #[error(
        "this member follows the log {followed}, but the trust file names {trusted} and does not \
         say in `continues` that it continues the first"
    )]
    NotTold {
        /// The followed log's origin.
        followed: String,
        /// The origin in the trust file.
        trusted: String,
    },
    /// The member has followed more leaves than the trust file says were cosigned, so more was lost
    /// than its operators were told.
    #[error(
        "this member has followed {folded} leaves of {origin}, but continues.cosigned says \
         {told}, so more is lost than the trust file says: use this member's checkpoint \
         (`operator snapshot checkpoint`)"
    )]
    More {
        /// The old log's origin.
        origin: String,
        /// The number of leaves that this member has processed.
        folded: u64,
        /// The cosigned size in the trust file.
        told: u64,
    },
    /// The trust file's root for the old log differs from the one that this member computed.
    #[error(
        "continues: the {leaves} leaves of {origin} differ from those that this member has \
         followed"
    )]
    Fork {
        /// The old log's origin.
        origin: String,
        /// The size at which the roots differ.
        leaves: u64,
    },
}

impl AcceptedContinuation {
    /// Compares the trust file's description of the old log with this member's own copy of it.
    ///
    /// # Errors
    /// Returns [`ContinuationRefusal`]. The member then follows no log until its operators have
    /// resolved the conflict.
    pub fn verify(
        trust: &JurisdictionTrust,
        before: &LogFollower,
    ) -> Result<Self, ContinuationRefusal> {
        let expected = trust.continuation();

        // A member that has followed nothing yet can only rely on its trust file.
        let is_blank = before.size() == 0;
        let continuation = expected
            .filter(|expected| is_blank || expected.before.origin == before.origin())
            .ok_or_else(|| ContinuationRefusal::NotTold {
                followed: before.origin().to_owned(),
                trusted: trust.origin().to_owned(),
            })?;
        let LogBefore {
            origin,
            cosigned,
            kept,
            ..
        } = &continuation.before;

        let origin = || origin.clone();
        if before.size() > cosigned.leaves {
            return Err(ContinuationRefusal::More {
                origin: origin(),
                folded: before.size(),
                told: cosigned.leaves,
            });
        }

        let is_forked = |head: &&TreeHead| {
            let own_root = before.root_at(head.leaves);
            !is_blank && own_root.is_some_and(|own_root| own_root != head.root.0)
        };
        if let Some(head) = [kept, cosigned].into_iter().find(is_forked) {
            return Err(ContinuationRefusal::Fork {
                origin: origin(),
                leaves: head.leaves,
            });
        }

        let follower = before.for_continued_log(trust.origin());
        Ok(Self {
            continuation,
            follower,
        })
    }

    /// Returns the accepted continuation.
    pub fn continuation(&self) -> &Continuation {
        &self.continuation
    }

    /// Returns the follower for the new log, which has seen no leaves.
    pub fn follower(&self) -> &LogFollower {
        &self.follower
    }
}

impl MemberKeys {
    /// Signs an accepted continuation.
    ///
    /// # Errors
    /// Returns [`KeysError::NoSeat`] if the trust file does not list this member.
    pub fn sign_continuation(
        &self,
        trust: &JurisdictionTrust,
        accepted: &AcceptedContinuation,
    ) -> Result<MemberSignature, KeysError> {
        let seat = self.seat(trust)?;
        let continuation = accepted.continuation();
        Ok(continuation.sign(seat.role, seat.slot, self.signing_key()))
    }
}

/// The way in which the followed log must begin, according to the member's trust file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExpectedLogStart(Option<ExpectedContinuation>);

/// A continuation that the trust file states, with the members who may have signed it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ExpectedContinuation {
    continuation: Continuation,
    roster: TrustRoster,
    former: Vec<FormerMember>,
}

impl ExpectedLogStart {
    pub(crate) fn from_trust(trust: &JurisdictionTrust) -> Self {
        Self(
            trust
                .continuation()
                .map(|continuation| ExpectedContinuation {
                    continuation,
                    roster: trust.roster().clone(),
                    former: trust.former().to_vec(),
                }),
        )
    }

    /// Returns whether a leaf is allowed at `index`. If the trust file states a continuation, the
    /// second leaf must be exactly that continuation, validly signed. No other leaf may be a
    /// continuation.
    ///
    /// The continuation is new to a member that `leaves_old_log`. Any other member, such as a
    /// successor, may be reading it years after its signers have left.
    pub(crate) fn allows_leaf(&self, index: u64, leaf: &OpenedLeaf, leaves_old_log: bool) -> bool {
        let signed: Option<&SignedContinuation> = match &leaf.content {
            LeafContent::Continuation(signed) => Some(signed),
            _ => None,
        };

        let expected = if index == 1 { self.0.as_ref() } else { None };
        match (expected, signed) {
            (None, None) => true,
            (Some(expected), Some(signed)) => {
                let verified = if leaves_old_log {
                    signed.verify_new(&expected.roster, &expected.former)
                } else {
                    signed.verify_past(&expected.roster, &expected.former)
                };
                signed.continuation == expected.continuation && verified.is_ok()
            }
            _ => false,
        }
    }
}
