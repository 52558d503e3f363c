//! Handles the submission of a request, which enters it in the audit log together with its
//! encrypted order.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::order::SubmitFilePart;
use bailiwick_api::request::{SubmitRequest, SubmitWithFiles};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_shard::{
    CommandBody, Entry, FrozenParts, OrderWithFiles, Outcome, SubmittedOrder, query,
};
use bailiwick_types::{Identity, Name, RequestId, ShardId};

use crate::Vault;
use crate::proposals::CallContext;

/// The parts of a submission that only some requests have.
#[derive(Clone, Default)]
pub(crate) struct Enclosures {
    files: Vec<SealedFile>,
    pub(crate) extensions: Option<RequestExtensions>,
}

impl Vault {
    /// Accepts a request with its attachments and its list of extensions.
    pub(crate) async fn submit_extended(
        &self,
        call: &CallContext<'_>,
        (message, extensions): (SubmitWithFiles, RequestExtensions),
    ) -> Result<RequestView, Refusal> {
        let enclosures = Enclosures {
            files: message.files,
            extensions: Some(extensions),
        };
        self.submit_request(call, message.submit, enclosures).await
    }

    /// Returns a request's list of extensions.
    pub(crate) async fn read_extensions(
        &self,
        peer: &Identity,
        (shard, request): (ShardId, RequestId),
    ) -> Result<Option<RequestExtensions>, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, move |store| {
            query::request_extensions(store, request)
        })
        .await
    }

    /// Stores intake's note about a request.
    pub(crate) async fn note_request(
        &self,
        peer: &Identity,
        (shard, request, note): (ShardId, RequestId, IntakeNote),
    ) -> Result<Accepted, Refusal> {
        let body = CommandBody::NoteRequest(request, note);
        self.propose_as(&peer.id, shard, body).await?;
        Ok(Accepted)
    }

    /// Returns whether the report counts a request or a hold.
    pub(crate) async fn read_counted(
        &self,
        peer: &Identity,
        (shard, id): (ShardId, RequestId),
    ) -> Result<bool, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, move |store| query::is_counted(store, &id.0))
            .await
    }

    /// Accepts a request together with its order's attachments.
    pub(crate) async fn submit_with_files(
        &self,
        call: &CallContext<'_>,
        message: SubmitWithFiles,
    ) -> Result<RequestView, Refusal> {
        let enclosures = Enclosures {
            files: message.files,
            extensions: None,
        };
        self.submit_request(call, message.submit, enclosures).await
    }

    /// Stores one part of a large attachment of an order.
    pub(crate) async fn submit_file_part(
        &self,
        call: &CallContext<'_>,
        message: SubmitFilePart,
    ) -> Result<(), Refusal> {
        let body = CommandBody::KeepFilePart {
            request: message.request,
            part: message.part,
        };
        self.propose_as(&call.peer.id, message.shard, body).await?;
        Ok(())
    }

    pub(crate) async fn submit_request(
        &self,
        call: &CallContext<'_>,
        message: SubmitRequest,
        enclosures: Enclosures,
    ) -> Result<RequestView, Refusal> {
        self.open_report_period(message.shard).await;
        let shard = message.shard;
        self.check_knows_partitions(shard).await?;
        let layout = self.layout(shard).await?;
        match self.submit_under(call, message, enclosures, layout).await {
            // The jurisdiction has grown during this call, so the caller should send it again.
            Err(Refusal::Rejected { .. }) if self.layout(shard).await? != layout => {
                Err(Refusal::Unavailable)
            }
            submitted => submitted,
        }
    }

    async fn submit_under(
        &self,
        call: &CallContext<'_>,
        message: SubmitRequest,
        enclosures: Enclosures,
        layout: Layout,
    ) -> Result<RequestView, Refusal> {
        if layout.count() > 1 {
            return self.submit_parts(call, message, enclosures, layout).await;
        }

        let shard = message.shard;
        let id = message.request.id();
        self.enter_order(&call.peer.id, message, enclosures, None)
            .await?;
        self.entered_request(shard, id).await
    }

    /// Proposes the command that enters an order. Repeating it gives the same request, because a
    /// request's id is derived from its content.
    pub(crate) async fn enter_order(
        &self,
        by: &Name,
        message: SubmitRequest,
        enclosures: Enclosures,
        parts: Option<FrozenParts>,
    ) -> Result<Outcome, Refusal> {
        let order = SubmittedOrder {
            request: Box::new(message.request),
            ticket: message.ticket,
            documents: message.documents,
            parts,
        };

        let Enclosures { files, extensions } = enclosures;
        let is_of_search = order.request.purpose == Purpose::Search
            || files.iter().any(|file| file.number == FOUND_FILE);
        let body = if let Some(extensions) = extensions {
            CommandBody::EnterExtended(Box::new((OrderWithFiles { order, files }, extensions)))
        } else if is_of_search {
            CommandBody::EnterSearch(Box::new(OrderWithFiles { order, files }))
        } else if !files.is_empty() {
            CommandBody::EnterWithFiles(Box::new(OrderWithFiles { order, files }))
        } else if order.request.generation > 1 {
            CommandBody::Enter(Entry::Correction(Box::new(order)))
        } else {
            CommandBody::Enter(Entry::Order(Box::new(order)))
        };

        self.propose_as(by, message.shard, body).await
    }
}
