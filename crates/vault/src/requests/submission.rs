//! How a request enters the log, with the order behind it.

use bailiwick_api::Refusal;
use bailiwick_api::order::SubmitFilePart;
use bailiwick_api::request::{RequestView, SubmitRequest, SubmitWithFiles};
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::request::Purpose;
use bailiwick_shard::rejection::PartitionRejection;
use bailiwick_shard::{
    CommandBody, CommandVersion, Entry, FrozenParts, OrderWithFiles, Outcome, SubmittedOrder,
};
use bailiwick_types::Name;

use crate::Vault;
use crate::proposals::{CallContext, shard_rejection};

/// The version since which the files that came with an order are kept.
const KEPT_FILES: CommandVersion = CommandVersion(9);
/// The version since which large ones are kept, too.
const KEPT_PARTS: CommandVersion = CommandVersion(14);

impl Vault {
    /// Takes a request with the files that came with the order. Refuses while a node of an earlier release could not keep
    /// them.
    pub(crate) async fn submit_with_files(
        &self,
        call: &CallContext<'_>,
        message: SubmitWithFiles,
    ) -> Result<RequestView, Refusal> {
        let missing = "room for an order's files, before all nodes are upgraded,";
        self.versions.serve(KEPT_FILES, missing)?;
        self.submit_request(call, message.submit, message.files)
            .await
    }

    /// Takes a part of a large file of an order.
    pub(crate) async fn submit_file_part(
        &self,
        call: &CallContext<'_>,
        message: SubmitFilePart,
    ) -> Result<(), Refusal> {
        let missing = "room for an order's large files, before all nodes are upgraded,";
        self.versions.serve(KEPT_PARTS, missing)?;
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
        files: Vec<SealedFile>,
    ) -> Result<RequestView, Refusal> {
        self.open_report_period(message.shard).await;
        let count = self.partitions(message.shard).await?;
        if count > 1 && message.request.purpose == Purpose::Search {
            return Err(shard_rejection(&PartitionRejection::Search.into()));
        }
        if count > 1 {
            return self.submit_parts(call, (message, files), count).await;
        }
        let (shard, id) = (message.shard, message.request.id());
        self.enter_order(&call.peer.id, (message, files), None)
            .await?;
        self.request_after_command(shard, id).await
    }

    /// Enters an order; again, it is the same request, since its id is what it says.
    pub(crate) async fn enter_order(
        &self,
        by: &Name,
        (message, files): (SubmitRequest, Vec<SealedFile>),
        parts: Option<FrozenParts>,
    ) -> Result<Outcome, Refusal> {
        let order = SubmittedOrder {
            request: Box::new(message.request),
            ticket: message.ticket,
            documents: message.documents,
            parts,
        };
        let is_of_search = order.request.purpose == Purpose::Search
            || files.iter().any(|file| file.number == FOUND_FILE);
        let body = if is_of_search {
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
