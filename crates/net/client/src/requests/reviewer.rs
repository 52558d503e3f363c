//! The reviewer's client, which checks a request and signs a decision on the reviewer's own device.

use bailiwick_api::request::{Decide, LookAgain};
use bailiwick_envelope::SigningKey;
pub use bailiwick_envelope::approval::checklist_digest;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_types::{Digest, Jurisdiction, RequestId, Role, ShardId, Slot, Timestamp};
use futures::TryFutureExt;
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// The reason that a decision could not be signed or submitted.
#[derive(Debug, thiserror::Error)]
pub enum ReviewError {
    /// The vault returned a different request from the one asked for.
    #[error("the vault showed a different request than {0}")]
    OtherRequest(RequestId),
    /// The vault returned the selection of a different request.
    #[error("the vault showed the records of another request")]
    OtherSelection,
    /// The call to the cluster failed.
    #[error(transparent)]
    Call(#[from] CallFailure),
}

/// A client for a reviewer, who decides for one approver's slot.
pub struct Reviewer {
    cluster: Cluster,
    role: Role,
    slot: Slot,
    key: SigningKey,
}

impl Reviewer {
    /// Creates a reviewer for a slot, with the signing key that is on this device.
    pub fn new(cluster: Cluster, role: Role, slot: Slot, key: SigningKey) -> Self {
        Self {
            cluster,
            role,
            slot,
            key,
        }
    }

    /// Signs a decision about exactly the request and selection in `view`. The digest of
    /// `checklist` is logged, so end that text with a random line if it could be guessed.
    ///
    /// # Errors
    /// Returns [`ReviewError`] if `view` is not the request `asked` with its own selection.
    pub fn sign(
        &self,
        asked: RequestId,
        view: &RequestView,
        decision: Decision,
        checklist: &str,
        now: Timestamp,
    ) -> Result<Approval, ReviewError> {
        let seat = (self.role, self.slot);
        let checklist = checklist_digest(checklist);
        let statement = statement_of(asked, view, seat, decision, checklist, now)?;
        Ok(Approval::sign(statement, &self.key))
    }

    /// Signs and sends a decision.
    ///
    /// # Errors
    /// [`ReviewError`].
    pub fn decide<'a>(
        &'a self,
        view: &'a RequestView,
        decision: Decision,
        checklist: &'a str,
    ) -> BoxFuture<'a, Result<RequestView, ReviewError>> {
        Box::pin(async move {
            let approval = self.sign(view.id, view, decision, checklist, crate::now())?;
            let shard = ShardId::home(view.request.jurisdiction);
            let message = Decide { shard, approval };
            Ok(self
                .cluster
                .ask_shard(shard, calls::DECIDE, &message)
                .await?)
        })
    }

    /// Submits a second look, which confirms a decision that a passkey signed or takes it back.
    ///
    /// # Errors
    /// [`ReviewError::Call`].
    pub fn look_again<'a>(
        &'a self,
        jurisdiction: Jurisdiction,
        decision: &'a Approval,
        action: LookAction,
    ) -> BoxFuture<'a, Result<RequestView, ReviewError>> {
        let statement = SecondLookStatement::about(decision, action, crate::now());
        let shard = ShardId::home(jurisdiction);
        let look = SecondLook::sign(statement, &self.key);
        let message = LookAgain { shard, look };
        let looked = self.cluster.ask_shard(shard, calls::LOOK_AGAIN, &message);
        Box::pin(looked.map_err(ReviewError::from))
    }
}

/// Builds the statement that a reviewer signs to decide about exactly the request and selection in
/// `view`.
///
/// # Errors
/// Returns [`ReviewError`] if `view` is not the request `asked` with its own selection.
pub fn statement_of(
    asked: RequestId,
    view: &RequestView,
    (role, slot): (Role, Slot),
    decision: Decision,
    checklist: Digest,
    now: Timestamp,
) -> Result<ApprovalStatement, ReviewError> {
    check_view(asked, view)?;
    Ok(ApprovalStatement {
        request: asked,
        selection: view.selection.id(),
        role,
        slot,
        rosters: view.rosters.clone(),
        decision,
        checklist,
        decided_at: now,
    })
}

/// Checks that `view` shows the request `asked`, with that request's own selection.
pub(crate) fn check_view(asked: RequestId, view: &RequestView) -> Result<(), ReviewError> {
    if view.id != asked || view.request.id() != asked {
        return Err(ReviewError::OtherRequest(asked));
    }
    if view.selection.request != asked {
        return Err(ReviewError::OtherSelection);
    }
    Ok(())
}
