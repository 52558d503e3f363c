//! The calls of an intake service: encrypting an order to the approvers, submitting, watching and
//! recalling requests, and looking up a subject's records.

use std::time::Duration;

use bailiwick_api::request::{
    FindRequests, ListRequests, ReadRequest, RecallRequest, RequestList, RequestSummary,
    SubmitRequest, SubmitWithFiles,
};
use bailiwick_calls::lookups;
use bailiwick_calls::orders::check_is_request;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::case::{RecallReason, RequestView};
use bailiwick_envelope::certificate::{Member, VerifiedCertificate};
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::order::{
    FILE_PARTS_BYTES, FILES_BYTES, OrderDocument, SealedDocument, SealedFile,
};
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_threshold::{hpke, seal_file};
use bailiwick_types::{
    Category, CommandKey, Digest, Jurisdiction, Minute, RequestId, RequestState, Role, ShardId,
    Slot, SubjectPseudonym, Timestamp,
};
use futures::future::BoxFuture;

use crate::calls;
use crate::certificates::{CertificatesError, live_certificate};
use crate::cluster::{CallFailure, Cluster};
use crate::trust::TrustFile;

pub use bailiwick_calls::orders::{find_request, read_request};

/// The longest time that one call waits for a request's state to change.
const WAIT: Duration = Duration::from_secs(20);

/// Builds one subject's entry in a request's scope, with its time window rounded outward to whole
/// minutes. Reviewers see the scope in this form.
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

/// The reason that an order's document could not be encrypted to the approvers.
#[derive(Debug, thiserror::Error)]
pub enum SealOrderError {
    /// There is no current key certificate that the caller's trust file accepts.
    #[error(transparent)]
    Certificate(#[from] CertificatesError),
    /// An approver's document key is invalid.
    #[error("invalid document key for {role} slot {slot}")]
    Key {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
}

/// Encrypts an order's document to every approver of both committees. Each copy is bound to its
/// approver's committee and slot.
///
/// # Errors
/// [`SealOrderError::Key`].
pub fn seal_to_members(
    certificate: &VerifiedCertificate,
    document: &OrderDocument,
) -> Result<Vec<SealedDocument>, SealOrderError> {
    let members: Vec<(Role, &Member)> = certificate.body().members().collect();
    let id = certificate.id();
    let digest = document.digest();
    let plaintext = document.to_bytes();
    let seal = |(role, member): &(Role, &Member)| -> Result<SealedDocument, SealOrderError> {
        let role = *role;
        let slot = member.slot;
        let info = SealedDocument::info(&id, &digest, role, slot);
        let sealed = hpke::seal(
            &mut bailiwick_random::rng(),
            &member.documents,
            &info,
            &plaintext,
        )
        .map_err(|_| SealOrderError::Key { role, slot })?;

        Ok(SealedDocument {
            certificate: id,
            digest,
            role,
            slot,
            sealed,
        })
    };

    // Encrypting the order (with X-Wing) takes about 0.1 ms for each approver, so do half of the
    // approvers on another thread.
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

/// Encrypts the files that came with an order, so that only readers of its document can decrypt
/// them. `files` must be in the order in which the document lists them. Files that do not fit
/// within [`FILES_BYTES`] are left out.
pub fn seal_files(document: &OrderDocument, files: &[Vec<u8>]) -> Vec<SealedFile> {
    seal_within(FILES_BYTES, document, (0..).zip(files))
}

/// Encrypts an order's files, followed by the proofs of which subjects its phone numbers and
/// addresses refer to. Approvers refuse the request without those proofs. Returns `None` if the
/// proofs alone exceed the size limit.
pub fn seal_files_and_proofs(
    document: &OrderDocument,
    files: &[Vec<u8>],
    found: &FoundAccounts,
) -> Option<Vec<SealedFile>> {
    let proofs = seal_file(
        &mut bailiwick_random::rng(),
        document,
        FOUND_FILE,
        &found.to_bytes(),
    )
    .ok()?;
    let room = FILES_BYTES.checked_sub(proofs.sealed.len())?;
    let mut sealed = seal_within(room, document, (0..).zip(files));
    sealed.push(proofs);
    Some(sealed)
}

/// Encrypts the files that [`seal_files`] or [`seal_files_and_proofs`] left out of `small`, for
/// [`submit_large_file`](crate::large_files::submit_large_file). Files that would bring the total
/// above 32 MiB are left out here too.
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
        if let Ok(file) = seal_file(&mut bailiwick_random::rng(), document, number, file) {
            sealed.push(file);
            room = left;
        }
    }
    sealed
}

/// A client for the calls of an intake service.
#[derive(Clone)]
pub struct Intake {
    pub(crate) cluster: Cluster,
}

impl Intake {
    /// Creates an intake client for `cluster`.
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster }
    }

    /// Encrypts an order's document to every approver of the jurisdiction's current key
    /// certificate. The certificate is first verified against `trust`, because a vault that could
    /// substitute its own key could read every order.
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

    /// Submits a request with its order, and returns a view that includes the frozen selection.
    /// Submitting the same request again has no further effect. If there is a ticket, the approvers
    /// assess the order before reviewers decide.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn submit(
        &self,
        request: DisclosureRequest,
        ticket: Option<OrderTicket>,
        documents: Vec<SealedDocument>,
    ) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
        self.submit_extended((request, None), ticket, documents, Vec::new())
    }

    /// Submits a request like [`Intake::submit`], with the files that came with its order, and with
    /// the list of extensions to which it is bound, if it has one.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn submit_extended(
        &self,
        (request, extensions): (DisclosureRequest, Option<RequestExtensions>),
        ticket: Option<OrderTicket>,
        documents: Vec<SealedDocument>,
        files: Vec<SealedFile>,
    ) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
        let shard = ShardId::home(request.jurisdiction);
        let submit = SubmitRequest {
            shard,
            request,
            ticket,
            documents,
        };
        let message = SubmitWithFiles { submit, files };
        let cluster = &self.cluster;
        match extensions {
            Some(list) => cluster.ask_shard(shard, calls::SUBMIT_EXTENDED, &(message, list)),
            None if message.files.is_empty() => {
                cluster.ask_shard(shard, calls::SUBMIT_REQUEST, &message.submit)
            }
            None => cluster.ask_shard(shard, calls::SUBMIT_WITH_FILES, &message),
        }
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
        let key = CommandKey(bailiwick_random::bytes());
        let message = RecallRequest {
            key,
            shard,
            request,
            reason: reason.to_owned(),
        };
        let reason = reason.to_owned();
        let action = Action::Recall { request, reason };
        self.cluster
            .ask_signed(shard, calls::RECALL_REQUEST, message, action)
    }

    /// Recalls earlier generations of an order that approvers were already releasing when `later`
    /// was entered. The shard recalls earlier generations in other states by itself, but these need
    /// an explicit recall. Only the latest 16 requests about the same subjects are checked.
    ///
    /// # Errors
    /// Returns [`CallFailure`]. The later request stays in place, and calling this again resumes
    /// the work.
    pub fn recall_earlier<'a>(
        &'a self,
        later: &'a DisclosureRequest,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        Box::pin(async move {
            if later.generation < 2 {
                return Ok(());
            }

            let jurisdiction = later.jurisdiction;
            let subjects = later.scope.iter().map(|line| line.subject).collect();
            let found = find_requests(&self.cluster, jurisdiction, subjects, None).await?;
            let releasing = |summary: &&RequestSummary| summary.state == RequestState::Releasing;
            for summary in found.requests.iter().filter(releasing) {
                let earlier = read_request(&self.cluster, jurisdiction, summary.id).await?;
                if is_replaced(&earlier, later) {
                    let reason = RecallReason::Superseded(later.generation).to_string();
                    self.recall(jurisdiction, summary.id, &reason).await?;
                }
            }

            Ok(())
        })
    }

    /// Lists the labels of a subject's records, without opening any. The audit log records the
    /// caller and the case, or that no case was given.
    ///
    /// `window` has an inclusive start and an exclusive end. Each label shows only the first minute
    /// of its UTC day. Days are never split, so a page may have more than `limit` records. If there
    /// are more, continue from the last day.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn look_up<'a>(
        &'a self,
        jurisdiction: Jurisdiction,
        subject: SubjectPseudonym,
        window: (Minute, Minute),
        limit: u32,
        case: Option<&'a str>,
    ) -> BoxFuture<'a, Result<LabelList, CallFailure>> {
        Box::pin(lookups::list_labels(
            &self.cluster,
            jurisdiction,
            subject,
            window,
            limit,
            case,
        ))
    }
}

/// Returns whether `earlier` is being released although `later`, a newer generation of the same
/// order, has replaced it.
pub fn is_replaced(earlier: &RequestView, later: &DisclosureRequest) -> bool {
    let known = &earlier.request;
    earlier.state == RequestState::Releasing
        && known.generation < later.generation
        && (known.forum, &known.authority, &known.reference)
            == (later.forum, &later.authority, &later.reference)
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
        let (_, view) = cluster
            .ask_with_name(shard, calls::READ_REQUEST, &message, WAIT)
            .await?;
        check_is_request(view, request)
    })
}

/// Finds the latest requests that concern one of these subjects, or the order with this digest,
/// with the newest last. Intake services and reviewers may call this.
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
    cluster.ask_shard(shard, calls::FIND_REQUESTS, &message)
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
    cluster.ask_shard(shard, calls::LIST_REQUESTS, &message)
}
