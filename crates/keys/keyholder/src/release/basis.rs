//! Chooses the state of the log (the tree) against which a pending release is checked. The approver
//! first uses the tree that it has folded itself, as soon as that contains the approvals. It can
//! then post its own release leaf while the others are still cosigning them
//! (docs/decisions/0018-one-checkpoint.md).
//!
//! A check that fails on that tree is not a refusal. Only one voter has vouched for the tree, and
//! it could otherwise make every approver refuse permanently by showing a false history. The check
//! is repeated on the cosigned tree, and only that result counts.
//!
//! Leaves folded after the cosigned tree, such as a recall, can also forbid a release. That refusal
//! waits until all the leaves that were folded at the time have been cosigned
//! (`bailiwick_release_checks::release_state`).

use bailiwick_daemon::clock;
use bailiwick_envelope::approval::RosterReference;
use bailiwick_release_checks::checks::{CosignedCheckpoint, FoldedCheckpoint};
use bailiwick_types::{RequestId, SelectionId};

use super::checks::StepError;
use super::inputs::InputProgress;
use super::releases::{Release, ReleaseToCheck, Releases};
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;
use crate::keys::certificates::Certificates;
use crate::orders::assessment::Orders;

/// A state of the audit log that contains a request's approvals, against which the release is
/// checked.
pub(super) struct ReleaseBasis {
    /// The checkpoint of the audit log against which the release is checked.
    pub(crate) checkpoint: FoldedCheckpoint,
    /// The selection that this approver's reviewer approved, and the versions of the committees'
    /// membership that the approval names.
    pub(crate) approved: (SelectionId, Vec<RosterReference>),
    /// Whether other approvers have cosigned `checkpoint`.
    pub(super) is_cosigned: bool,
}

impl Releases {
    /// Advances the releases whose approvals have just been folded. All other releases wait for the
    /// next cosigned checkpoint, because most of them are blocked on something else.
    pub(crate) async fn check_ahead(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
    ) -> Result<(), FollowerError> {
        if !certificates.are_keys_active() {
            return Ok(());
        }

        let is_ready = |(request, release): &(&RequestId, &Release)| match release {
            Release::Due(due) => {
                matches!(due.fetched.inputs, InputProgress::Here(_))
                    && self
                        .folded_basis(connection, certificates, **request, due)
                        .is_some()
            }
            _ => false,
        };

        let due: Vec<RequestId> = self
            .states
            .iter()
            .filter(is_ready)
            .map(|(request, _)| *request)
            .collect();
        for request in due {
            self.advance_release(connection, certificates, orders, request)
                .await?;
        }

        Ok(())
    }

    /// Returns the checkpoint against which to check a request now, or `None` if no checkpoint
    /// covers its approvals yet. A checkpoint that is not cosigned yet is tried only once per new
    /// decision, because a check that fails for another reason would fail again after every
    /// checkpoint.
    pub(super) fn find_release_basis(
        &self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
        request: RequestId,
        due: &mut ReleaseToCheck,
    ) -> Result<Option<ReleaseBasis>, StepError> {
        if let Some(folded) = self.folded_basis(connection, certificates, request, due) {
            due.checked_ahead = folded.checkpoint.size();
            return Ok(Some(folded));
        }
        let Some(signed) = connection.cosigned() else {
            return Ok(None);
        };

        let follower = connection.log();
        let size = signed.checkpoint().size;
        let Some(approved) = self.own_approval(certificates, follower, request, size) else {
            return Ok(None);
        };

        let cosigned = connection.verify_cosigned_checkpoint(signed)?;
        Ok(Some(ReleaseBasis {
            checkpoint: FoldedCheckpoint::from(&cosigned),
            approved,
            is_cosigned: true,
        }))
    }

    /// Returns the latest folded checkpoint as the basis for checking a release, if it covers
    /// approvals that were not checked yet. Returns `None` if the checks would first have to ask
    /// the vaults for data, because cosigning must never wait for a vault that does not answer.
    fn folded_basis(
        &self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
        request: RequestId,
        due: &ReleaseToCheck,
    ) -> Option<ReleaseBasis> {
        if matches!(due.fetched.inputs, InputProgress::Unasked) || due.fetched.comparison.is_some()
        {
            return None;
        }

        let follower = connection.log();
        let last = follower.facts().request(request)?.decisions().last()?;
        if last.place.index < due.checked_ahead {
            return None;
        }

        let checkpoint =
            FoldedCheckpoint::from_persisted(connection.persisted_log(), &self.member.trust)
                .ok()?;
        let approved = self.own_approval(certificates, follower, request, checkpoint.size())?;

        self.is_being_cosigned(connection).then_some(ReleaseBasis {
            checkpoint,
            approved,
            is_cosigned: false,
        })
    }

    /// Returns whether the last cosigned checkpoint would be good enough for a release, apart from
    /// its size. While witnesses are silent or too few approvers cosign, no release leaf should be
    /// logged, because no disclosure could follow it.
    ///
    /// The signatures are not verified here, to save time. A leader that forges them gains nothing
    /// that it could not gain by withholding the next ones.
    fn is_being_cosigned(&self, connection: &LeaderConnection<'_>) -> bool {
        let follower = connection.log();
        connection.cosigned().is_some_and(|signed| {
            CosignedCheckpoint::is_claimed(signed, &self.member.trust, follower, clock::now())
        })
    }
}
