//! Signs and submits people's statements about an open case, and the decisions of the rights panel
//! (docs/reference/legal-process.md). Each person signs on their own device. Statements are not
//! encrypted.

use bailiwick_api::order::{DecidePanel, StateCase};
use bailiwick_envelope::approval::{Decision, DecisionSignature};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_types::{Jurisdiction, Name, RequestId, ShardId, Slot, Timestamp};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::reviewer::{ReviewError, checklist_digest};

/// A client for a person who signs statements about cases: a clerk, a reviewer or a member of the
/// rights panel.
pub struct Speaker {
    cluster: Cluster,
    name: Name,
    key: SigningKey,
}

impl Speaker {
    /// Creates a client for a person whose key is on this device. `name` is the id in the person's
    /// certificate.
    pub fn new(cluster: Cluster, name: Name, key: SigningKey) -> Self {
        Self { cluster, name, key }
    }

    /// Signs and sends a statement.
    ///
    /// # Errors
    /// Returns [`CallFailure`]. A refusal names the request's state if that state does not allow
    /// the statement.
    pub fn state(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        what: Stated,
    ) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let by = self.name.clone();
        let at = crate::now();
        let statement = CaseStatement::sign(request, what, by, at, &self.key);
        let message = StateCase { shard, statement };
        self.cluster.ask_shard(shard, calls::STATE_CASE, &message)
    }
}

/// A client for a member of the rights panel.
pub struct PanelPerson {
    cluster: Cluster,
    seat: Slot,
    key: SigningKey,
}

impl PanelPerson {
    /// Creates a client for a panel member whose key is on this device.
    pub fn new(cluster: Cluster, seat: Slot, key: SigningKey) -> Self {
        Self { cluster, seat, key }
    }

    /// Signs a decision that is bound to exactly the request and selection in `view`.
    ///
    /// # Errors
    /// Returns [`ReviewError`] if the view is inconsistent, or is not of the request `asked`.
    pub fn sign(
        &self,
        asked: RequestId,
        view: &RequestView,
        decision: Decision,
        checklist: &str,
        now: Timestamp,
    ) -> Result<PanelDecision, ReviewError> {
        crate::reviewer::check_view(asked, view)?;
        let unsigned = PanelDecision {
            request: asked,
            selection: view.selection.id(),
            seat: self.seat,
            decision,
            checklist: checklist_digest(checklist),
            at: now,
            key: IdentityKey::of(&self.key),
            signature: DecisionSignature::MISSING,
        };
        Ok(PanelDecision::sign(unsigned, &self.key))
    }

    /// Signs and sends the panel member's decision, which either passes the request on to the
    /// reviewers or refuses it.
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
            let decision = self.sign(view.id, view, decision, checklist, crate::now())?;
            let shard = ShardId::home(view.request.jurisdiction);
            let message = DecidePanel { shard, decision };
            Ok(self
                .cluster
                .ask_shard(shard, calls::DECIDE_PANEL, &message)
                .await?)
        })
    }
}
