//! Under which tree a release that is due is checked. First under the one that this member has folded itself, as soon as
//! that has the approvals: its own leaf is posted while others still cosign them (docs/decisions/0018-one-checkpoint.md).
//!
//! What fails there is no refusal. One voter alone has vouched for that tree, and could have each member refuse for good
//! by a history of its own. It is checked again under the tree that others have cosigned, and only that is believed.
//!
//! What was folded since can forbid a release too, such as a recall. That refusal waits until others have cosigned all
//! that was folded when it came (`bailiwick_disclosure::release_state`).

use bailiwick_disclosure::checks::{CosignedCheckpoint, FoldedCheckpoint};
use bailiwick_envelope::approval::RosterReference;
use bailiwick_service::clock;
use bailiwick_types::{RequestId, SelectionId};

use super::checks::StepError;
use super::inputs::Inputs;
use super::releases::{Due, Release};
use crate::follow::connections::Link;
use crate::follow::jurisdiction_follower::{FollowerError, JurisdictionFollower};

/// A tree with the approvals of a request.
pub(super) struct ReleaseBasis {
    /// The tree.
    pub(crate) checkpoint: FoldedCheckpoint,
    /// The selection that a reviewer of the own slot approved, and the rosters.
    pub(crate) approved: (SelectionId, Vec<RosterReference>),
    /// Whether others have cosigned it.
    pub(super) is_cosigned: bool,
}

impl JurisdictionFollower {
    /// Goes on with releases whose approvals were folded just now. All others wait until the log is cosigned: most of
    /// them wait for something else.
    pub(crate) async fn check_ahead(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.resting.is_some() {
            return Ok(());
        }
        let is_ready = |(request, release): &(&RequestId, &Release)| match release {
            Release::Due(due) => {
                matches!(due.fetched.inputs, Inputs::Here(_))
                    && self.folded_basis(**request, due).is_some()
            }
            _ => false,
        };
        let due: Vec<RequestId> = self
            .releases
            .iter()
            .filter(is_ready)
            .map(|(request, _)| *request)
            .collect();
        for request in due {
            self.advance_release(link, request).await?;
        }
        Ok(())
    }

    /// Under which tree a request is to be checked now; `None` while none has its approvals. Under the folded one it is
    /// checked once for every decision: what fails for want of anything else would fail at each step of the log.
    pub(super) fn basis(
        &self,
        link: &Link,
        request: RequestId,
        due: &mut Due,
    ) -> Result<Option<ReleaseBasis>, StepError> {
        if let Some(folded) = self.folded_basis(request, due) {
            due.checked_ahead = folded.checkpoint.size();
            return Ok(Some(folded));
        }
        let Some(signed) = &self.cosigned else {
            return Ok(None);
        };
        let (follower, size) = (self.log.follower(), signed.checkpoint().size);
        let Some(approved) = self.own_approval(follower, request, size) else {
            return Ok(None);
        };
        let cosigned = self.cosigned_checkpoint(link, signed)?;
        Ok(Some(ReleaseBasis {
            checkpoint: FoldedCheckpoint::from(&cosigned),
            approved,
            is_cosigned: true,
        }))
    }

    /// The tree that was folded last, if it has approvals that were not looked at, and everything is at hand to look at
    /// them: nobody's cosignature may wait for a vault that does not answer.
    fn folded_basis(&self, request: RequestId, due: &Due) -> Option<ReleaseBasis> {
        if matches!(due.fetched.inputs, Inputs::Unasked) || due.fetched.comparison.is_some() {
            return None;
        }
        let follower = self.log.follower();
        let last = follower.facts().request(request)?.decisions().last()?;
        if last.place.index < due.checked_ahead {
            return None;
        }
        let checkpoint = FoldedCheckpoint::of(&self.log, &self.trust).ok()?;
        let approved = self.own_approval(follower, request, checkpoint.size())?;
        self.is_being_cosigned().then_some(ReleaseBasis {
            checkpoint,
            approved,
            is_cosigned: false,
        })
    }

    /// Whether the last tree that others cosigned would do for a release, but for its size. While witnesses are silent, or
    /// too few members cosign, no leaf is to say that a request is disclosed: nothing would follow. The lines are not
    /// verified while a release waits: a leader that forges them gains what it gains by keeping the next ones back.
    fn is_being_cosigned(&self) -> bool {
        let follower = self.log.follower();
        self.cosigned.as_ref().is_some_and(|signed| {
            CosignedCheckpoint::is_claimed(signed, &self.trust, follower, clock::now())
        })
    }
}
