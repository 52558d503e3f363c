//! Handles the review of a request (docs/reference/legal-process.md). Approvers fetch their
//! encrypted copies of the order and assess it, people make statements, and reviewers and the
//! rights panel decide. The vault never decrypts an order.

use bailiwick_api::Refusal;
use bailiwick_api::order::{
    Assess, DecidePanel, EndOrder, ReadFilePart, ReadFiles, ReadOrder, StateCase,
};
use bailiwick_api::request::{Decide, LookAgain, RecallRequest};
use bailiwick_daemon::clock;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::{OrderForMember, RequestView};
use bailiwick_envelope::order::{CASE_NUMBER_PART, COVER_NOTE_FILE, SealedFile};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_shard::{CommandBody, Feature, Outcome, Proof, query};
use bailiwick_types::{Identity, PeerRole, RequestId, Role, ShardId, Slot};
use bytes::Bytes;

use crate::Vault;
use crate::proposals::{CallContext, shard_rejection};
use crate::queries::read_inline;

impl Vault {
    /// Returns the calling approver's encrypted copy of a request's order.
    pub(crate) async fn read_order(
        &self,
        peer: &Identity,
        message: ReadOrder,
    ) -> Result<OrderForMember, Refusal> {
        let ReadOrder { shard, request } = message;
        let missing =
            Refusal::NotFound(format!("an order for {} behind request {request}", peer.id));
        let role = peer.role.committee().ok_or(missing.clone())?;
        // No quorum read is needed, because the approver checks the answer against its own copy of
        // the log.
        let view = self.leader_view(shard).await?;
        read_inline(|| query::order_for(&view, request, role, &peer.id))?.ok_or(missing)
    }

    /// Returns an order's encrypted attachments to an approver.
    pub(crate) async fn read_files(
        &self,
        peer: &Identity,
        message: ReadFiles,
    ) -> Result<Vec<SealedFile>, Refusal> {
        let ReadFiles { shard, request } = message;
        let missing =
            Refusal::NotFound(format!("an order for {} behind request {request}", peer.id));
        let role = peer.role.committee().ok_or(missing.clone())?;
        let view = self.leader_view(shard).await?;
        read_inline(|| query::order_files(&view, request, role, &peer.id))?.ok_or(missing)
    }

    /// Returns one part of a large attachment to an approver. A request's recipient can read only
    /// the cover note and a desk's case number, and intake only that number.
    pub(crate) async fn read_file_part(
        &self,
        peer: &Identity,
        message: ReadFilePart,
    ) -> Result<Option<Bytes>, Refusal> {
        let ReadOrder { shard, request } = message.order;
        let place = (message.number, message.part);
        let view = self.leader_view(shard).await?;
        let part = read_inline(|| match peer.role.committee() {
            Some(role) => query::order_file_part(&view, request, (role, &peer.id), place),
            None if place == (0, CASE_NUMBER_PART) => {
                query::case_number_part(&view, request, &peer.id)
            }
            None if message.number == COVER_NOTE_FILE && peer.role == PeerRole::Recipient => {
                query::cover_note_part(&view, request, &peer.id, message.part)
            }
            None => Ok(None),
        })?;
        Ok(part.map(Bytes::from))
    }

    /// Logs an approver's assessment. For a request without an order, the only possible assessment
    /// is a refusal.
    pub(crate) async fn assess(
        &self,
        call: &CallContext<'_>,
        message: Assess,
    ) -> Result<RequestView, Refusal> {
        let shard = message.shard;
        let assessment = message.assessment;
        let turn = message.turn;
        self.check_seat(call.peer, shard, assessment.role, assessment.slot)
            .await?;

        let refuses = matches!(assessment.disposition, AssessedDisposition::Refuse { .. });
        let came_without_order = refuses
            && self
                .request_after_command(shard, assessment.request)
                .await?
                .case
                .is_none();

        let body = if came_without_order {
            CommandBody::RefuseRequest { assessment }
        } else {
            CommandBody::Assess { assessment, turn }
        };
        self.change_case(call, shard, assessment.request, body)
            .await
    }

    /// Logs a person's signed statement about a request.
    pub(crate) async fn state_case(
        &self,
        call: &CallContext<'_>,
        message: StateCase,
    ) -> Result<RequestView, Refusal> {
        let StateCase { shard, statement } = message;
        let request = statement.request;
        let statement = Box::new(statement);
        let peer = &self.statement_author(call.peer, shard, &statement).await?;
        self.check_clearance(shard, &statement).await?;

        let is_handed_on = *peer != *call.peer;
        let body = if statement.is_by_passkey() {
            CommandBody::StateByPasskey {
                statement,
                service: is_handed_on.then(|| call.peer.id.clone()),
            }
        } else {
            statement_command(statement)
        };

        self.change_case(&CallContext { peer, ..*call }, shard, request, body)
            .await
    }

    /// Logs an order's ending or its revocation, and drops the partials of the requests that it has
    /// stopped.
    pub(crate) async fn end_order(
        &self,
        call: &CallContext<'_>,
        message: EndOrder,
    ) -> Result<(), Refusal> {
        let EndOrder { shard, ending } = message;
        let order = ending.order();

        // A desk cannot speak for another service.
        self.statement_author(call.peer, shard, &ending.statement)
            .await?;

        // An ending also goes to jurisdictions that have never had a record or a request.
        self.turn_on(shard, Feature::OrderEndings).await?;
        self.propose(call, shard, CommandBody::EndOrder(Box::new(ending)))
            .await?;

        let ended = self
            .query(shard, move |store| query::ended_requests(store, order))
            .await?;
        for request in &ended {
            self.spool.remove(request);
        }
        Ok(())
    }

    /// Refuses one person's statement that the enforcing authority has cleared an order, if that
    /// authority was never notified. A group checks that itself only after it has adopted a
    /// command version.
    async fn check_clearance(
        &self,
        shard: ShardId,
        statement: &CaseStatement,
    ) -> Result<(), Refusal> {
        if statement.what != Stated::EnforcingCleared {
            return Ok(());
        }
        let statement = statement.clone();
        let now = clock::now();
        let refused = self
            .query(shard, move |store| {
                query::refused_clearance(store, &statement, now)
            })
            .await?;
        match refused {
            Some(rejection) => Err(shard_rejection(&rejection)),
            None => Ok(()),
        }
    }

    /// Logs a reviewer's decision.
    pub(crate) async fn decide(
        &self,
        call: &CallContext<'_>,
        message: Decide,
    ) -> Result<RequestView, Refusal> {
        let statement = &message.approval.statement;
        let id = statement.request;
        let role = statement.role;
        let slot = statement.slot;
        let key = &message.approval.reviewer;
        let peer = &self
            .author_for_slot(call.peer, message.shard, (role, slot), key)
            .await?;
        let body = CommandBody::decide(message.approval);
        self.propose(&CallContext { peer, ..*call }, message.shard, body)
            .await?;
        self.request_after_command(message.shard, id).await
    }

    /// Logs a reviewer's second look at a decision of the same slot.
    pub(crate) async fn look_again(
        &self,
        call: &CallContext<'_>,
        message: LookAgain,
    ) -> Result<RequestView, Refusal> {
        let LookAgain { shard, look } = message;
        let statement = look.statement;
        let seat = (statement.role, statement.slot);
        let peer = &self
            .author_for_slot(call.peer, shard, seat, &look.reviewer)
            .await?;

        let takes_back = look.takes_back();
        let body = CommandBody::LookAgain(Box::new(look));
        let outcome = self
            .propose(&CallContext { peer, ..*call }, shard, body)
            .await?;
        if let Outcome::StateChanged { leaf_index, .. } = outcome
            && takes_back
        {
            // Drop only the partials from before the decision was taken back. Approvers release
            // again if the request is still approved, and those partials must survive if the same
            // second look is sent again.
            self.spool.remove_before(&statement.request, leaf_index);
        }

        self.request_after_command(shard, statement.request).await
    }

    /// Returns the author of a decision for a slot. An approver may forward only decisions for its
    /// own slot.
    pub(super) async fn author_for_slot(
        &self,
        peer: &Identity,
        shard: ShardId,
        (role, slot): (Role, Slot),
        key: &IdentityKey,
    ) -> Result<Identity, Refusal> {
        if peer.role.committee().is_some() {
            self.check_seat(peer, shard, role, slot).await?;
        }
        self.decision_author(peer, shard, key).await
    }

    /// Logs a decision of the rights panel.
    pub(crate) async fn decide_panel(
        &self,
        call: &CallContext<'_>,
        message: DecidePanel,
    ) -> Result<RequestView, Refusal> {
        let DecidePanel { shard, decision } = message;
        let request = decision.request;
        let peer = &self
            .decision_author(call.peer, shard, &decision.key)
            .await?;
        let body = CommandBody::decide_panel(decision);
        self.change_case(&CallContext { peer, ..*call }, shard, request, body)
            .await
    }

    pub(crate) async fn recall(
        &self,
        call: &CallContext<'_>,
        message: RecallRequest,
        proof: Option<Proof>,
    ) -> Result<RequestView, Refusal> {
        let shard = message.shard;
        let request = message.request;
        let reason = message.reason;
        self.check_enrolled(call.peer, shard).await?;
        let body = CommandBody::RecallRequest { request, reason }.with_proof(proof);
        self.propose(call, shard, body).await?;
        self.spool.remove(&request);
        self.request_after_command(shard, request).await
    }

    async fn change_case(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        request: RequestId,
        body: CommandBody,
    ) -> Result<RequestView, Refusal> {
        self.propose(call, shard, body).await?;
        let view = self.request_after_command(shard, request).await?;
        if view.state.is_end() {
            self.spool.remove(&request);
        }
        Ok(view)
    }
}

/// Chooses the command for a statement that was signed with a key file. The group checks who may
/// make a statement that others rely on.
fn statement_command(statement: Box<CaseStatement>) -> CommandBody {
    match statement.what {
        Stated::EnforcingCleared | Stated::Validated(_) => CommandBody::Vouch { statement },
        _ => CommandBody::StateCase { statement },
    }
}
