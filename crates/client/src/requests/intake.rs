//! What the disclosure workflow's service does: seal an order to the members, submit, watch, recall,
//! list labels.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::request::{
    FindRequests, LabelList, ListLabels, ListRequests, LookUp, ReadRequest, RecallRequest,
    RequestList, RequestState, RequestSummary, RequestView, SubmitRequest, SubmitWithFiles,
};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::{Member, VerifiedCertificate};
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::order::{
    FILE_PARTS_BYTES, FILES_BYTES, OrderDocument, SealedDocument, SealedFile,
};
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_threshold::{hpke, seal_file};
use bailiwick_transport::Operation;
use bailiwick_types::{
    Category, CommandKey, Digest, Jurisdiction, Minute, RequestId, Role, ShardId, Slot,
    SubjectPseudonym, Timestamp,
};
use futures::TryFutureExt;
use futures::future::BoxFuture;

use crate::certificates::{CertificatesError, live_certificate};
use crate::cluster::{CallFailure, Cluster};
use crate::partitions::shard_of;
use crate::trust::TrustFile;

/// Longest single wait for a change.
const WAIT: Duration = Duration::from_secs(20);

/// A scope line's window, rounded outward to whole minutes; how a scope is shown to reviewers.
pub fn scope_line(
    subject: SubjectPseudonym,
    mut categories: Vec<Category>,
    from: Timestamp,
    to: Timestamp,
) -> ScopeLine {
    categories.sort();
    categories.dedup();
    let (from, to) = Minute::around(from, to);
    ScopeLine {
        subject,
        categories,
        from,
        to,
    }
}

/// Why an order's document is not sealed.
#[derive(Debug, thiserror::Error)]
pub enum SealOrderError {
    /// There is no certificate to seal to, or none that the own trust file believes.
    #[error(transparent)]
    Certificate(#[from] CertificatesError),
    /// A member's key takes no message.
    #[error("invalid document key for {role} slot {slot}")]
    Key {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
}

/// Seals an order's document to every member of both roles, each copy bound to its reader.
///
/// # Errors
/// [`SealOrderError::Key`].
pub fn seal_to_members(
    certificate: &VerifiedCertificate,
    document: &OrderDocument,
) -> Result<Vec<SealedDocument>, SealOrderError> {
    let members: Vec<(Role, &Member)> = certificate.body().members().collect();
    let (id, digest, plaintext) = (certificate.id(), document.digest(), document.to_bytes());
    let seal = |(role, member): &(Role, &Member)| -> Result<SealedDocument, SealOrderError> {
        let (role, slot) = (*role, member.slot);
        let info = SealedDocument::info(&id, &digest, role, slot);
        let sealed = hpke::seal(&mut rand::rng(), &member.documents, &info, &plaintext)
            .map_err(|_| SealOrderError::Key { role, slot })?;
        Ok(SealedDocument {
            certificate: id,
            digest,
            role,
            slot,
            sealed,
        })
    };
    // X-Wing takes a tenth of a millisecond for each: half of them are another core's.
    let (first, second) = members.split_at(members.len() / 2);
    let seal_all = |members: &[_]| members.iter().map(seal).collect::<Result<Vec<_>, _>>();
    std::thread::scope(|scope| {
        let first = scope.spawn(|| seal_all(first));
        let second = seal_all(second);
        let mut sealed = first.join().expect("sealing does not panic")?;
        sealed.extend(second?);
        Ok(sealed)
    })
}

/// Seals the files that came with an order, in the order in which its document lists them, to whoever can open that. What no
/// longer fits into [`FILES_BYTES`] is left out.
pub fn seal_files(document: &OrderDocument, files: &[Vec<u8>]) -> Vec<SealedFile> {
    seal_within(FILES_BYTES, document, (0..).zip(files))
}

/// The same, and behind them what proves whom the order's numbers and addresses mean: members refuse the request without. `None`
/// where the proofs alone do not fit.
pub fn seal_files_and_proofs(
    document: &OrderDocument,
    files: &[Vec<u8>],
    found: &FoundAccounts,
) -> Option<Vec<SealedFile>> {
    let proofs = seal_file(&mut rand::rng(), document, FOUND_FILE, &found.to_bytes()).ok()?;
    let room = FILES_BYTES.checked_sub(proofs.sealed.len())?;
    let mut sealed = seal_within(room, document, (0..).zip(files));
    sealed.push(proofs);
    Some(sealed)
}

/// Seals the files that [`seal_files`] or [`seal_files_and_proofs`] left out of `small`, for
/// [`submit_large_file`](crate::large_files::submit_large_file). A file beyond 32 MiB in all is left out here, too.
pub fn seal_large_files(
    document: &OrderDocument,
    files: &[Vec<u8>],
    small: &[SealedFile],
) -> Vec<SealedFile> {
    let is_left_out =
        |(number, _): &(u8, &Vec<u8>)| small.iter().all(|file| file.number != *number);
    seal_within(
        FILE_PARTS_BYTES,
        document,
        (0..).zip(files).filter(is_left_out),
    )
}

fn seal_within<'a>(
    mut room: usize,
    document: &OrderDocument,
    files: impl Iterator<Item = (u8, &'a Vec<u8>)>,
) -> Vec<SealedFile> {
    let mut sealed = Vec::new();
    for (number, file) in files {
        let Some(left) = room.checked_sub(file.len() + hpke::OVERHEAD) else {
            continue;
        };
        if let Ok(file) = seal_file(&mut rand::rng(), document, number, file) {
            sealed.push(file);
            room = left;
        }
    }
    sealed
}

/// An intake service.
#[derive(Clone)]
pub struct Intake {
    pub(super) cluster: Cluster,
}

impl Intake {
    /// An intake service of this cluster.
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster }
    }

    /// Seals what an order says in clear to every member of the jurisdiction's newest certificate, which
    /// is verified against the own trust file first: a vault that could hand out a key of its own would
    /// read every order.
    ///
    /// # Errors
    /// [`SealOrderError`].
    pub fn seal<'a>(
        &'a self,
        trust: &'a TrustFile,
        jurisdiction: Jurisdiction,
        document: &'a OrderDocument,
    ) -> BoxFuture<'a, Result<Vec<SealedDocument>, SealOrderError>> {
        Box::pin(async move {
            let now = crate::now();
            let live = live_certificate(&self.cluster, trust, jurisdiction, now).await?;
            seal_to_members(&live.certificate, document)
        })
    }

    /// Submits a request with the order behind it; the answer holds the frozen selection. Sent again, it
    /// is the same request. With a ticket the members assess it before reviewers decide.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn submit(
        &self,
        request: DisclosureRequest,
        ticket: Option<OrderTicket>,
        documents: Vec<SealedDocument>,
    ) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
        let submitted = self.submit_with_files(request, ticket, documents, Vec::new());
        Box::pin(submitted.map_ok(|(view, _)| view))
    }

    /// Submits a request as [`Intake::submit`] does, with the files that came with its order. The answer has the number of
    /// files that are kept with it: none where vault nodes are of an earlier release.
    ///
    /// # Errors
    /// [`CallFailure`]; also from such nodes for an order that no officer signed, or that names numbers or addresses: without
    /// its files, members refuse it for good.
    pub fn submit_with_files(
        &self,
        request: DisclosureRequest,
        ticket: Option<OrderTicket>,
        documents: Vec<SealedDocument>,
        files: Vec<SealedFile>,
    ) -> BoxFuture<'_, Result<(RequestView, usize), CallFailure>> {
        Box::pin(async move {
            let shard = ShardId::home(request.jurisdiction);
            let submit = SubmitRequest {
                shard,
                request,
                ticket,
                documents,
            };
            let (cluster, kept) = (&self.cluster, files.len());
            let needs_files = submit
                .ticket
                .as_ref()
                .is_some_and(|ticket| ticket.signature.is_none())
                || files.iter().any(|file| file.number == FOUND_FILE);
            let message = SubmitWithFiles { submit, files };
            if kept > 0 {
                let submitted = cluster.call(Some(shard), Operation::SubmitWithFiles, &message);
                match submitted.await {
                    Err(CallFailure::Refused(Refusal::NotFound(_))) if !needs_files => {}
                    submitted => return submitted.map(|view| (view, kept)),
                }
            }
            cluster
                .call(Some(shard), Operation::SubmitRequest, &message.submit)
                .await
                .map(|view| (view, 0))
        })
    }

    /// Recalls or withdraws a request: nothing more is released for it.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn recall<'a>(
        &'a self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        reason: &'a str,
    ) -> BoxFuture<'a, Result<RequestView, CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let key = CommandKey(rand::random());
        let message = RecallRequest {
            key,
            shard,
            request,
            reason: reason.to_owned(),
        };
        self.cluster
            .ask_shard(shard, Operation::RecallRequest, &message)
    }

    /// Recalls earlier generations of an order that members are releasing while a later one was entered. All others
    /// the shard recalls by itself; these it leaves to somebody's word. Looks at the latest 16 requests about the
    /// same subjects.
    ///
    /// # Errors
    /// [`CallFailure`]; the later request stands, and doing it again goes on.
    pub fn recall_earlier<'a>(
        &'a self,
        later: &'a DisclosureRequest,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        Box::pin(async move {
            if later.generation < 2 {
                return Ok(());
            }
            let (code, scope) = (later.jurisdiction, later.scope.iter());
            let subjects = scope.map(|line| line.subject).collect();
            let found = find_requests(&self.cluster, code, subjects, None).await?;
            let releasing = |one: &&RequestSummary| one.state == RequestState::Releasing;
            for one in found.requests.iter().filter(releasing) {
                let earlier = read_request(&self.cluster, code, one.id).await?;
                if is_replaced(&earlier, later) {
                    let reason = format!("superseded by generation {}", later.generation);
                    self.recall(code, one.id, &reason).await?;
                }
            }
            Ok(())
        })
    }

    /// What is known of a subject's records, without opening any. The log says who asked, and for which case, or that none
    /// was named. `window` is from its first minute to the one after its last. Each record has the first minute of its day,
    /// and days (UTC) are whole: a page may have more than `limit` records. If there are more, go on from the last day.
    ///
    /// # Errors
    /// [`CallFailure`]; vaults of earlier releases know no case.
    pub fn look_up<'a>(
        &'a self,
        jurisdiction: Jurisdiction,
        subject: SubjectPseudonym,
        window: (Minute, Minute),
        limit: u32,
        case: Option<&'a str>,
    ) -> BoxFuture<'a, Result<LabelList, CallFailure>> {
        Box::pin(async move {
            let shard = shard_of(&self.cluster, jurisdiction, &subject).await?;
            let (from, to) = window;
            let list = ListLabels {
                shard,
                subject,
                from,
                to,
                limit,
            };
            let Some(case) = case else {
                return self
                    .cluster
                    .call(Some(shard), Operation::ListLabels, &list)
                    .await;
            };
            let case = case.to_owned();
            let message = LookUp { list, case };
            self.cluster
                .call(Some(shard), Operation::LookUp, &message)
                .await
        })
    }
}

/// Whether members are releasing a request in whose place a later generation of the same order was entered.
pub fn is_replaced(earlier: &RequestView, later: &DisclosureRequest) -> bool {
    let known = &earlier.request;
    earlier.state == RequestState::Releasing
        && known.generation < later.generation
        && (known.forum, &known.authority, &known.reference)
            == (later.forum, &later.authority, &later.reference)
}

/// Reads one request. Any role that takes part in one may.
///
/// # Errors
/// [`CallFailure`].
pub fn read_request(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = ReadRequest {
        shard,
        request,
        unless: None,
        wait_ms: 0,
    };
    cluster.ask_shard(shard, Operation::ReadRequest, &message)
}

/// Waits until a request has left `state`, or for at most 20 s.
///
/// # Errors
/// [`CallFailure`].
pub fn watch_request(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    state: RequestState,
) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        let wait_ms = WAIT.as_millis() as u32;
        let message = ReadRequest {
            shard,
            request,
            unless: Some(state),
            wait_ms,
        };
        cluster
            .call_waiting(Some(shard), Operation::ReadRequest, &message, WAIT)
            .await
    })
}

/// The latest requests about one of these subjects, or of the order with this digest, the latest last; for
/// intake services and reviewers.
///
/// # Errors
/// [`CallFailure`].
pub fn find_requests(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    subjects: Vec<SubjectPseudonym>,
    order: Option<Digest>,
) -> BoxFuture<'_, Result<RequestList, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = FindRequests {
        shard,
        subjects,
        order,
    };
    cluster.ask_shard(shard, Operation::FindRequests, &message)
}

/// Lists requests.
///
/// # Errors
/// [`CallFailure`].
pub fn list_requests(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    after: Option<RequestId>,
    limit: u32,
    open_only: bool,
) -> BoxFuture<'_, Result<RequestList, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = ListRequests {
        shard,
        after,
        limit,
        open_only,
    };
    cluster.ask_shard(shard, Operation::ListRequests, &message)
}
