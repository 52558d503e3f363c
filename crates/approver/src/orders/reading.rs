//! What a member's people read of an order before they decide: its text and files, and what the member's own rules find. It is
//! handed to whoever asked: to no log and no file.
//!
//! Not here: whom those people may show it to (docs/legal-process.md, "Reading an order").

use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::Context;
use bailiwick_api::Refusal;
use bailiwick_api::order::{ReadFiles, SealedFile};
use bailiwick_client::intake::read_request;
use bailiwick_client::large_files::read_large_file;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_disclosure::{
    CaseRefusal, CaseSources, EarlierRequests, JurisdictionTrust, KnownCase, LogFollower,
    PolicyCopies, Seat, SubjectsConfirmed, evaluate_case,
};
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::order::OrderDocument;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::Evaluation;
use bailiwick_service::clock;
use bailiwick_threshold::open_file;
use bailiwick_transport::Operation;
use bailiwick_types::{Jurisdiction, RequestId, SelectionId, ShardId};
use futures::future::join_all;

use super::order_read::{OrderRead, PolicyRead};
use crate::config::ApproverConfig;
use crate::read_register;

/// Earlier requests that are read at the same time.
const AT_ONCE: usize = 32;

/// Why nothing is evaluated of an order whose numbers or addresses stand for people who were found by them. The keys that
/// tell whose they are serve the running approver alone.
const NOT_LOOKED_AT: &str = "not checked here: the order names a phone number or an IP address, \
                             and only the running approver can check who was found; see its \
                             assessment of the request";

/// The same of a request that is over for good. Vaults still show its order where the jurisdiction has been frozen since.
const ENDED: &str =
    "not checked here: the request ended long ago, and the approver only remembers that it existed";

/// What an order is judged by, once it is open: what the member believes, and the log as it has followed it.
pub(crate) struct Reader<'a> {
    /// The approver's configuration, which says where its register lies.
    pub(crate) config: &'a ApproverConfig,
    /// Its own trust file.
    pub(crate) trust: &'a JurisdictionTrust,
    /// Its own policies.
    pub(crate) policies: &'a PolicyCopies,
    /// The followed log.
    pub(crate) follower: &'a LogFollower,
    /// The requests of the jurisdiction that were read before: of those that are not here the vaults are asked.
    pub(crate) earlier: &'a Mutex<EarlierRequests>,
    /// The way to the vaults.
    pub(crate) cluster: &'a Cluster,
}

impl Reader<'_> {
    /// Evaluates the own policies over an order that was opened, if its subjects are confirmed.
    ///
    /// # Errors
    /// When the log does not have the request yet, or a file or an earlier request cannot be read.
    pub(crate) async fn read(
        &self,
        (seat, document): (Seat, &OrderDocument),
        subjects: Option<&SubjectsConfirmed>,
        request: &DisclosureRequest,
    ) -> anyhow::Result<OrderRead> {
        let frozen = self
            .follower
            .facts()
            .request(request.id())
            .and_then(|history| history.selections().first())
            .map(|(selection, _)| selection.id());
        anyhow::ensure!(
            frozen.is_some() || self.follower.ended().has(request.id()),
            "the approver has not read the request in the log yet: make sure that it is \
             running, then try again"
        );
        if document.case.is_some() {
            self.read_earlier(request.id()).await?;
        }
        let mut files = self.files(request.id()).await?;
        let (refusal, policies) = match (frozen, subjects) {
            (None, _) => (Some(ENDED.to_owned()), Vec::new()),
            (_, None) => (Some(NOT_LOOKED_AT.to_owned()), Vec::new()),
            (Some(selection), Some(subjects)) => {
                match self.judge(subjects, request, selection, &files)? {
                    Ok(evaluations) => (None, evaluations.iter().map(PolicyRead::of).collect()),
                    Err(refusal) => (Some(refusal.to_string()), Vec::new()),
                }
            }
        };
        files.retain(|file| file.number != FOUND_FILE);
        let text = document
            .case
            .as_ref()
            .map(|case| String::from_utf8_lossy(&case.order).into_owned());
        let order = text
            .clone()
            .map(|text| serde_json::from_str(&text).unwrap_or_else(|_| text.into()));
        let open = |file: &SealedFile| {
            let opened = open_file(document, file)
                .with_context(|| format!("cannot open file {}", file.number + 1))?;
            Ok((usize::from(file.number), opened))
        };
        Ok(OrderRead {
            request: request.id(),
            jurisdiction: self.trust.jurisdiction(),
            role: seat.role,
            slot: seat.slot,
            reference: document.reference.clone(),
            accounts: document.accounts.clone(),
            files: document.attachments.clone(),
            contents: files.iter().map(open).collect::<anyhow::Result<_>>()?,
            order,
            text,
            refusal,
            policies,
        })
    }

    /// The files that came with the order, as far as they are kept, and what shows who was found.
    pub(crate) async fn files(&self, request: RequestId) -> anyhow::Result<Vec<SealedFile>> {
        small_files(self.cluster, self.trust.jurisdiction(), request).await
    }

    fn judge(
        &self,
        subjects: &SubjectsConfirmed,
        request: &DisclosureRequest,
        selection: SelectionId,
        files: &[SealedFile],
    ) -> anyhow::Result<Result<Vec<(Jurisdiction, Evaluation)>, CaseRefusal>> {
        let register = read_register(self.config, self.trust)?;
        let sources = CaseSources {
            trust: self.trust,
            register: &register,
            policies: self.policies,
            follower: self.follower,
            earlier: &self.known(),
        };
        match KnownCase::assemble(subjects, request, selection, files, &sources) {
            Ok(case) => Ok(Ok(evaluate_case(&case, request, &sources, clock::now())?)),
            Err(refusal) => Ok(Err(refusal)),
        }
    }

    /// Reads every request that the log had before this one. One that is not shown stays unread, and rule R20 says so.
    async fn read_earlier(&self, request: RequestId) -> anyhow::Result<()> {
        let Some(place) = self
            .follower
            .facts()
            .request(request)
            .and_then(|history| history.logged())
        else {
            return Ok(());
        };
        self.known().forget_ended(self.follower);
        let code = self.trust.jurisdiction();
        let unread = self.known().unread(self.follower, place);
        for chunk in unread.chunks(AT_ONCE) {
            let reads = chunk
                .iter()
                .map(|earlier| read_request(self.cluster, code, *earlier));
            for (earlier, asked) in chunk.iter().zip(join_all(reads).await) {
                match asked {
                    Ok(view) => self.known().learn(*earlier, &view.request)?,
                    Err(CallFailure::Refused(Refusal::NotFound(_))) => {
                        self.known().note_missing(self.follower, *earlier);
                    }
                    Err(CallFailure::Refused(_)) => {}
                    Err(failure) => return Err(failure).context("cannot read an earlier request"),
                }
            }
        }
        Ok(())
    }

    fn known(&self) -> MutexGuard<'_, EarlierRequests> {
        self.earlier.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn small_files(
    cluster: &Cluster,
    code: Jurisdiction,
    request: RequestId,
) -> anyhow::Result<Vec<SealedFile>> {
    let shard = ShardId::home(code);
    let read = ReadFiles { shard, request };
    match cluster.call(Some(shard), Operation::ReadFiles, &read).await {
        // Vaults of earlier releases keep none.
        Err(CallFailure::Refused(Refusal::NotFound(_))) => Ok(Vec::new()),
        asked => asked.context("cannot read the files that came with the order"),
    }
}

/// One file of an order, however large. `None` if the vaults do not have it whole, or have another one than the order names.
pub(crate) async fn order_file(
    cluster: &Cluster,
    request: &DisclosureRequest,
    document: &OrderDocument,
    number: u8,
) -> anyhow::Result<Option<Vec<u8>>> {
    let code = request.jurisdiction;
    let id = request.id();
    let small = small_files(cluster, code, id).await?;
    let sealed = match small.into_iter().find(|file| file.number == number) {
        Some(file) => Some(file),
        None => read_large_file(cluster, code, id, number)
            .await
            .context("cannot read a file that came with the order")?,
    };
    Ok(sealed.and_then(|file| open_file(document, &file).ok()))
}
