//! Prepares an order for an approver's reviewers to read before they decide: its text, its
//! attachments, and the findings of the approver's rules. The result goes only to the caller, and
//! is never logged or written to a file.
//!
//! For the rules on showing an order to others, see docs/reference/legal-process.md, "Reading an
//! order".

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::order::ReadFiles;
use bailiwick_calls::orders::{find_request, read_files, read_large_file};
use bailiwick_calls::{CallFailure, Cluster, calls};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::order::{OrderDocument, SealedFile};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_locks::lock;
use bailiwick_policy::Evaluation;
use bailiwick_policy::IntakeFindings;
use bailiwick_release_checks::case::SealFinder;
use bailiwick_release_checks::checks::SignedRetractions;
use bailiwick_release_checks::{
    CaseRefusal, CaseSources, EarlierRequests, JurisdictionTrust, KnownCase, LogFollower,
    PolicyCopies, Seat, SubjectsConfirmed, evaluate_case,
};
use bailiwick_threshold::open_file;
use bailiwick_types::seal::SealFailure;
use bailiwick_types::{Jurisdiction, RequestId, SelectionId, ShardId};
use futures::future::join_all;

use super::order_read::{CheckedOrder, PolicyResult};
use crate::config::ApproverConfig;
use crate::read_register;

/// The number of earlier requests to fetch concurrently.
const AT_ONCE: usize = 32;
/// How long a reader waits for the verification of an order's seal, and how often the result is
/// asked for.
const SEAL_WAIT: Duration = Duration::from_secs(5);
const SEAL_POLL: Duration = Duration::from_millis(100);

/// The explanation shown instead of findings if the order identifies its subjects by phone number
/// or IP address. Only the running approver uses the keys that can check who was found.
const SUBJECTS_NOT_CHECKED: &str = "not checked here: the order names a phone number or an IP address, \
                             and only the running approver can check who was found; see its \
                             assessment of the request";

/// The explanation shown instead of findings if the request ended long ago. The vaults still have
/// its order if the jurisdiction has been frozen since.
const ENDED: &str =
    "not checked here: the request ended long ago, and the approver only remembers that it existed";

/// Evaluates a decrypted order against an approver's trust file, policies and followed log.
pub(crate) struct OrderEvaluator<'a> {
    /// The approver's configuration, which is needed to locate its register.
    pub(crate) config: &'a ApproverConfig,
    /// The jurisdiction's section of the approver's trust file.
    pub(crate) trust: &'a JurisdictionTrust,
    /// The approver's copies of the policies.
    pub(crate) policies: &'a PolicyCopies,
    /// The followed log.
    pub(crate) follower: &'a LogFollower,
    /// A cache of the jurisdiction's earlier requests. Those that it lacks are fetched from the
    /// vaults.
    pub(crate) earlier: &'a Mutex<EarlierRequests>,
    /// The client for the vaults.
    pub(crate) cluster: &'a Cluster,
}

impl OrderEvaluator<'_> {
    /// Presents a decrypted order and, if its subjects are confirmed, evaluates the approver's
    /// policies on it.
    ///
    /// # Errors
    /// Fails if the followed log does not have the request yet, or if a file or an earlier request
    /// cannot be read.
    pub(crate) async fn read(
        &self,
        seat: Seat,
        document: &OrderDocument,
        subjects: Option<&SubjectsConfirmed>,
        request: &DisclosureRequest,
    ) -> anyhow::Result<CheckedOrder> {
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
            self.read_earlier(request).await?;
        }

        let mut files = self.fetch_attachments(request.id()).await?;
        let (refusal, policies) = match (frozen, subjects) {
            (None, _) => (Some(ENDED.to_owned()), Vec::new()),
            (_, None) => (Some(SUBJECTS_NOT_CHECKED.to_owned()), Vec::new()),
            (Some(selection), Some(subjects)) => {
                let end = tokio::time::Instant::now() + SEAL_WAIT;
                let evaluated = loop {
                    let evaluated = self.evaluate_policies(subjects, request, selection, &files)?;
                    let is_pending =
                        matches!(evaluated, Err(CaseRefusal::Seal(SealFailure::Pending)));
                    if !is_pending || tokio::time::Instant::now() >= end {
                        break evaluated;
                    }
                    tokio::time::sleep(SEAL_POLL).await;
                };

                match evaluated {
                    Ok(evaluations) => (
                        None,
                        evaluations
                            .iter()
                            .map(PolicyResult::from_evaluation)
                            .collect(),
                    ),
                    Err(refusal) => (Some(refusal.to_string()), Vec::new()),
                }
            }
        };

        let links = self.link_reports(document, request, &files).await?;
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

        Ok(CheckedOrder {
            request: request.id(),
            jurisdiction: self.trust.jurisdiction(),
            role: seat.role,
            slot: seat.slot,
            reference: document.reference.clone(),
            accounts: document.accounts.clone(),
            records: Vec::new(),
            may_be_lost: false,
            searches: document
                .case
                .iter()
                .filter_map(|case| IntakeFindings::from_bytes(&case.findings).ok())
                .flat_map(|findings| findings.searches)
                .collect(),
            links,
            files: document.attachments.clone(),
            contents: files.iter().map(open).collect::<anyhow::Result<_>>()?,
            order,
            text,
            refusal,
            policies,
        })
    }

    /// Fetches the order's attachments that the vaults store, and the file that shows which
    /// subjects a search found.
    pub(crate) async fn fetch_attachments(
        &self,
        request: RequestId,
    ) -> anyhow::Result<Vec<SealedFile>> {
        small_files(self.cluster, self.trust.jurisdiction(), request).await
    }

    fn evaluate_policies(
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
            earlier: &self.lock_earlier_requests(),
        };
        let find_seal: SealFinder = |files, signers, at| {
            bailiwick_sandbox_client::find_seal(files, signers, at, Duration::ZERO)
        };
        match KnownCase::assemble(subjects, request, selection, files, find_seal, &sources) {
            Ok(case) => Ok(Ok(evaluate_case(&case, request, &sources, clock::now())?)),
            Err(refusal) => Ok(Err(refusal)),
        }
    }

    /// Fetches every request that was logged before this one. A request that the vaults refuse to
    /// show stays unread, and rule R20 reports that.
    async fn read_earlier(&self, request: &DisclosureRequest) -> anyhow::Result<()> {
        let Some(place) = self
            .follower
            .facts()
            .request(request.id())
            .and_then(|history| history.logged())
        else {
            return Ok(());
        };

        self.lock_earlier_requests().forget_ended(self.follower);
        let jurisdiction = self.trust.jurisdiction();
        let unread = self
            .lock_earlier_requests()
            .to_fetch(self.follower, place, request);
        for chunk in unread.chunks(AT_ONCE) {
            let reads = chunk
                .iter()
                .map(|earlier| find_request(self.cluster, jurisdiction, *earlier));
            for (earlier, reply) in chunk.iter().zip(join_all(reads).await) {
                match reply {
                    Ok(Some(view)) => {
                        let mut known = self.lock_earlier_requests();
                        known.add_fetched(*earlier, &view.request)?;
                        known.note_state(*earlier, view.state);
                    }
                    Ok(None) => {
                        self.lock_earlier_requests()
                            .note_missing(self.follower, *earlier);
                    }
                    Err(CallFailure::Refused(_)) => {}
                    Err(failure) => return Err(failure).context("cannot read an earlier request"),
                }
            }
        }

        self.read_retractions().await
    }

    /// Reads the retractions that the log has announced, after which orders may be repeated. A
    /// vault that withholds one only has a repetition refused.
    async fn read_retractions(&self) -> anyhow::Result<()> {
        let shard = ShardId::home(self.trust.jurisdiction());
        let mut shown: Vec<RetractionState> = Vec::new();

        // Each retraction has at least one marker, so a vault cannot keep this loop going.
        while shown.len() < self.follower.retraction_markers().len() {
            let read = (shard, shown.last().map(|last| last.retraction.id()));
            let reply = self
                .cluster
                .send(shard, calls::READ_RETRACTIONS, &read)
                .await;
            let page = reply.context("cannot read the retractions")?;
            if page.is_empty() {
                break;
            }
            shown.extend(page);
        }

        let signed = SignedRetractions::verify(shown, self.trust);
        self.lock_earlier_requests().add_retractions(&signed);
        Ok(())
    }

    fn lock_earlier_requests(&self) -> MutexGuard<'_, EarlierRequests> {
        lock(self.earlier)
    }
}

async fn small_files(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> anyhow::Result<Vec<SealedFile>> {
    let shard = ShardId::home(jurisdiction);
    let read = ReadFiles { shard, request };
    read_files(cluster, read)
        .await
        .context("cannot read the files that came with the order")
}

/// Fetches and decrypts one attachment of an order, whatever its size. Returns `None` if the vaults
/// do not have all of it, or if it is not the file that the order names.
pub(crate) async fn order_file(
    cluster: &Cluster,
    request: &DisclosureRequest,
    document: &OrderDocument,
    number: u8,
) -> anyhow::Result<Option<Vec<u8>>> {
    let jurisdiction = request.jurisdiction;
    let id = request.id();
    let small = small_files(cluster, jurisdiction, id).await?;
    let sealed = match small.into_iter().find(|file| file.number == number) {
        Some(file) => Some(file),
        None => read_large_file(cluster, jurisdiction, id, number)
            .await
            .context("cannot read a file that came with the order")?,
    };
    Ok(sealed.and_then(|file| open_file(document, &file).ok()))
}
