//! The recipient's side of a disclosure (docs/explanation/cryptography.md section 9). The recipient
//! collects the approvers' partials, fetches the selected records' ciphertext, opens the records,
//! compares the approvers' shares, and acknowledges the delivery.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::evidence::{PAGE_RECORDS, ReadCiphertext, ReadPartials};
use bailiwick_api::request::{AcknowledgeDelivery, LogAnswer};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::{PartialPlace, ReleaseIntent};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::{
    DecapsulationKey, OpenedAccounts, Opening, OpeningError, SelectedRecord, VerifiedPartial,
    open_records_and_accounts,
};
use bailiwick_types::{
    CommandKey, Digest, Jurisdiction, KeyId, RequestId, RequestState, Role, ShardId, Slot,
};
use futures::future::{BoxFuture, OptionFuture};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::auditor::{AuditError, read_leaf};
use crate::calls;
use crate::certificates::{CertificatesError, read_certificates};
use crate::cluster::{CallFailure, Cluster};
use crate::extensions::read_extensions;
use crate::intake::read_request;
use crate::partitions;
use crate::receipt::Step;
use crate::requests::received_partials::{ReceivedPartial, open_all};
use crate::trust::TrustFile;

/// The longest time that one call waits for more partials.
const WAIT: Duration = Duration::from_secs(1);
/// How long verified key certificates are cached before the cluster is asked again.
const CERTIFICATES_CACHED_FOR: Duration = Duration::from_mins(10);

/// The reason that a request's records could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum DiscloseError {
    /// The cluster did not answer, or refused.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// The key certificates could not be read or verified.
    #[error(transparent)]
    Certificates(#[from] CertificatesError),
    /// The vault returned a different request, or the request is for another recipient's key.
    #[error("the vault showed a different request than {0}, or one for another recipient")]
    OtherRequest(RequestId),
    /// No trusted key certificate covers the key period of the record with this index.
    #[error("no trusted certificate covers the key period of record {0}")]
    UnknownPeriod(u32),
    /// Too few approvers released their shares before the timeout.
    #[error("{}", not_released(*workflow, *legal_review, state))]
    NotReleased {
        /// The number of workflow approvers whose partials have arrived.
        workflow: usize,
        /// The number of legal-review approvers whose partials have arrived.
        legal_review: usize,
        /// The request's state.
        state: &'static str,
    },
    /// The partials do not open the records.
    #[error(transparent)]
    Opening(#[from] OpeningError),
}

/// The result of opening a request's records.
#[derive(Debug)]
pub struct Disclosure {
    /// The request as the vault reported it.
    pub view: RequestView,
    /// The opened records, and any approvers whose shares contradicted the others'.
    pub opening: Opening,
    /// Members whose partials were read.
    pub members: Vec<(Role, Slot)>,
    /// The log index of each approver's release leaf, as stated in its signed partials.
    pub leaves: Vec<(Role, Slot, u64)>,
}

/// The sealed records and the partials from which a request's records were opened. They are the
/// evidence against an approver whose shares contradict the others'. The vaults delete the partials
/// once the delivery is acknowledged.
#[derive(Debug)]
#[non_exhaustive]
pub struct OpeningInputs {
    /// The selected records, still sealed.
    pub records: Vec<SelectedRecord>,
    /// The approvers' signed answers.
    pub partials: Vec<VerifiedPartial>,
    /// The account ids that were sealed in the opened records. Records of earlier releases have
    /// none, and nor do records that cannot be searched.
    pub accounts: OpenedAccounts,
}

/// The reason that the release behind a partial could not be found in the audit log. An approver or
/// a vault has misbehaved, so this is an alarm. The records have already been opened at this point.
#[derive(Debug, thiserror::Error)]
pub enum ReleaseError {
    /// The leaf is not in the cosigned log.
    #[error("the leaf of {role} slot {slot} is not in the log")]
    Leaf {
        /// The member's role.
        role: Role,
        /// The member's slot.
        slot: Slot,
        /// The error from reading or verifying the leaf.
        source: AuditError,
    },
    /// The leaf is not this approver's release of this selection to this recipient.
    #[error("leaf {leaf_index} is not the release that {role} slot {slot} names")]
    OtherLeaf {
        /// The member's role.
        role: Role,
        /// The member's slot.
        slot: Slot,
        /// The leaf's index.
        leaf_index: u64,
    },
}

/// A client for a recipient whose private key is on this device.
pub struct Recipient {
    pub(super) cluster: Cluster,
    trust: TrustFile,
    /// The recipient's private key, shared with the threads that open partials.
    key: Arc<DecapsulationKey>,
    believed: Mutex<BTreeMap<Jurisdiction, CachedCertificates>>,
}

/// Verified key certificates, with the time at which they were read.
type CachedCertificates = (Instant, Arc<Vec<VerifiedCertificate>>);

/// The certificate of each key period.
pub(super) type ByPeriod<'a> = BTreeMap<KeyId, &'a VerifiedCertificate>;

/// A function that computes a result from a request's selection and the approvers' partials. It
/// also returns whether the result is complete. If it is not, more approvers may still answer.
pub(super) type Maker<T> =
    fn(RequestId, &ByPeriod<'_>, &RequestView, &ReleaseMaterial) -> Result<(T, bool), OpeningError>;

/// The outcome of a disclosure or a search (`T`), with the request's latest state and the partials
/// and sealed records that it was computed from.
pub(super) type Made<T> = (T, RequestView, ReleaseMaterial);

impl Recipient {
    /// Creates a recipient that verifies against `trust` and decrypts with `key`.
    pub fn new(cluster: Cluster, trust: TrustFile, key: DecapsulationKey) -> Self {
        Self {
            cluster,
            trust,
            key: Arc::new(key),
            believed: Mutex::default(),
        }
    }

    /// Opens a request's records as soon as enough approvers have released their shares, waiting up
    /// to `patience`. If `everybody` is true, this waits for every approver that has logged a
    /// release, and compares all their shares.
    ///
    /// # Errors
    /// [`DiscloseError`].
    pub fn open(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        patience: Duration,
        everybody: bool,
    ) -> BoxFuture<'_, Result<Disclosure, DiscloseError>> {
        let opening = self.open_with_inputs(jurisdiction, request, patience, everybody);
        Box::pin(async move { opening.await.map(|(disclosure, _)| disclosure) })
    }

    /// Opens a request's records like [`Self::open`], and also returns what they were opened from.
    ///
    /// # Errors
    /// [`DiscloseError`].
    pub fn open_with_inputs(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        patience: Duration,
        everybody: bool,
    ) -> BoxFuture<'_, Result<(Disclosure, OpeningInputs), DiscloseError>> {
        Box::pin(async move {
            let ((opening, accounts), view, collected) = self
                .collect_and_combine(open_selected, jurisdiction, request, patience, everybody)
                .await?;
            let disclosure = collected.disclosure(view, opening);
            let inputs = OpeningInputs {
                records: collected.records.unwrap_or_default().records,
                partials: collected.partials,
                accounts,
            };
            Ok((disclosure, inputs))
        })
    }

    /// Collects partials until enough approvers have released and `maker` returns a complete
    /// result, or until `patience` runs out.
    pub(super) fn collect_and_combine<T: Send + 'static>(
        &self,
        maker: Maker<T>,
        jurisdiction: Jurisdiction,
        request: RequestId,
        patience: Duration,
        everybody: bool,
    ) -> BoxFuture<'_, Result<Made<T>, DiscloseError>> {
        Box::pin(async move {
            let until = Instant::now() + patience;
            let mut view = read_request(&self.cluster, jurisdiction, request).await?;
            if view.request.id() != request
                || view.request.recipient.key != self.key.encapsulation_key()
            {
                return Err(DiscloseError::OtherRequest(request));
            }

            read_extensions(&self.cluster, &view.request).await?;
            let certificates = self.certificates(jurisdiction, &view).await?;
            let by_period = by_period(&certificates);
            let mut collected = ReleaseMaterial::default();
            loop {
                // If the partials that have arrived may be enough, open them before waiting for
                // more.
                let may_do = Instant::now() >= until
                    || has_quorum(&collected.heard(), &view, &certificates, everybody);
                let asked = collected.arrived.is_empty() || !may_do;
                self.advance(asked.then_some(request), &view, &by_period, &mut collected)
                    .await?;
                if !collected.arrived.is_empty() {
                    continue;
                }

                // Vaults delete the partials when the recipient acknowledges the records, and
                // approvers do not send them again.
                if is_received(view.state) && collected.partials.is_empty() {
                    return Err(collected.not_released(&view));
                }
                if everybody {
                    view = read_request(&self.cluster, jurisdiction, request).await?;
                }

                let is_late = Instant::now() >= until;

                // Each attempt opens all records again, so none is made while it cannot succeed.
                let is_worth_trying =
                    is_late || may_cover(&collected.partials, &view, &certificates);
                if is_worth_trying
                    && has_quorum(&collected.members(), &view, &certificates, everybody)
                {
                    if collected.records.is_none() {
                        collected.records = Some(self.ciphertexts(jurisdiction, &view).await?);
                    }

                    match maker(request, &by_period, &view, &collected) {
                        // Keep waiting for more approvers while the result is incomplete. After the
                        // timeout, return it as it is.
                        Ok((made, is_whole)) if is_whole || Instant::now() >= until => {
                            return Ok((made, view, collected));
                        }
                        Err(error) if Instant::now() >= until => return Err(error.into()),
                        Ok(_) | Err(_) => {}
                    }
                }

                if is_late {
                    let view = read_request(&self.cluster, jurisdiction, request).await?;
                    return Err(collected.not_released(&view));
                }
            }
        })
    }

    /// Returns the verified key certificates for a request's records. The cache is used if it is
    /// fresh and has all of them.
    async fn certificates(
        &self,
        jurisdiction: Jurisdiction,
        view: &RequestView,
    ) -> Result<Arc<Vec<VerifiedCertificate>>, CertificatesError> {
        let mut believed = self.believed.lock().await;
        let known = believed.get(&jurisdiction).filter(|(at, certificates)| {
            at.elapsed() < CERTIFICATES_CACHED_FOR
                && view
                    .rosters
                    .iter()
                    .all(|roster| certificates.iter().any(|c| c.id() == roster.certificate))
        });
        if let Some((_, certificates)) = known {
            return Ok(certificates.clone());
        }

        let certificates =
            read_certificates(&self.cluster, &self.trust, jurisdiction, crate::now()).await?;
        let certificates = Arc::new(certificates);
        believed.insert(jurisdiction, (Instant::now(), certificates.clone()));
        Ok(certificates)
    }

    /// Decrypts the partials that have arrived. At the same time, it fetches the sealed records if
    /// the vaults offer them yet, and waits for more partials if `asked` is set.
    async fn advance(
        &self,
        asked: Option<RequestId>,
        view: &RequestView,
        by_period: &ByPeriod<'_>,
        collected: &mut ReleaseMaterial,
    ) -> Result<(), DiscloseError> {
        let opening = open_all(&self.key, std::mem::take(&mut collected.arrived));
        // Vaults hand out the sealed records once at least one approver has logged its release.
        let is_there = is_released(view.state) || collected.known > 0;
        let fetches = collected.records.is_none() && is_there;
        let jurisdiction = view.request.jurisdiction;
        let fetching = fetches.then(|| self.ciphertexts(jurisdiction, view));
        let asking = asked.map(|id| self.collect(&view.request, id, by_period, collected));
        let fetching = OptionFuture::from(fetching);
        let asking = OptionFuture::from(asking);
        let (opened, fetched, asked) = tokio::join!(opening, fetching, asking);
        collected.partials.extend(opened);
        if let Some(Ok(records)) = fetched {
            collected.records = Some(records);
        }
        asked.unwrap_or(Ok(()))
    }

    async fn collect(
        &self,
        entered: &DisclosureRequest,
        request: RequestId,
        by_period: &ByPeriod<'_>,
        collected: &mut ReleaseMaterial,
    ) -> Result<(), DiscloseError> {
        let shard = ShardId::home(entered.jurisdiction);
        let call = match entered.has_extensions() {
            true => calls::READ_EXTENDED_PARTIALS,
            false => calls::READ_PARTIALS,
        };

        let wait_ms = WAIT.as_millis() as u32;
        let message = ReadPartials {
            shard,
            request,
            known: collected.known,
            wait_ms,
        };
        let (_, read) = self
            .cluster
            .ask_with_name(shard, call, &message, WAIT)
            .await?;

        if read.held < collected.known {
            // The leader has changed, and the new leader's list of partials starts from the
            // beginning.
            collected.begin_again();
            return Ok(());
        }

        for sealed in read.partials {
            let place = sealed.place;
            if !collected.count_if_new(place) {
                return Ok(());
            }

            let is_known = collected
                .partials
                .iter()
                .any(|partial| *partial.place() == place);
            if let Some(certificate) = by_period.get(&place.kid).filter(|_| !is_known) {
                let speakers = certificate.speakers(place.role, place.slot).collect();
                collected.arrived.push(ReceivedPartial { sealed, speakers });
            }
        }

        Ok(())
    }

    async fn ciphertexts(
        &self,
        jurisdiction: Jurisdiction,
        view: &RequestView,
    ) -> Result<FetchedSelection, DiscloseError> {
        let touched = partitions::of_request(&self.cluster, view).await?;
        let mut records: Vec<SelectedRecord> = Vec::new();
        let mut parts = Vec::new();
        for partition in touched {
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            let first = records.len() as u32;
            self.fetch_partition(shard, view, &mut records).await?;
            parts.push((shard, first..records.len() as u32));
        }

        // Only the count is checked here. The selection's root later proves that these are the
        // right records, in order.
        if records.len() == view.selection.count as usize {
            Ok(FetchedSelection { records, parts })
        } else {
            Err(DiscloseError::OtherRequest(view.id))
        }
    }

    /// Fetches the sealed records that one partition contributes to a selection, and appends them
    /// to `records`. It stops once the selection's total count is reached.
    async fn fetch_partition(
        &self,
        shard: ShardId,
        view: &RequestView,
        records: &mut Vec<SelectedRecord>,
    ) -> Result<(), DiscloseError> {
        let begin = records.len() as u32;
        while (records.len() as u32) < view.selection.count {
            let from = records.len() as u32 - begin;
            let message = ReadCiphertext {
                shard,
                request: view.id,
                from,
                limit: PAGE_RECORDS,
            };
            let page = self
                .cluster
                .ask_shard(shard, calls::READ_WHOLE_RECORDS, &message)
                .await?;
            if page.records.is_empty() {
                return Ok(());
            }

            let periods: BTreeMap<_, _> = page.periods.into_iter().collect();
            for record in page.records {
                let missing = DiscloseError::UnknownPeriod(record.index);
                let kid = *periods.get(&record.label.sid).ok_or(missing)?;
                records.push(SelectedRecord {
                    index: record.index.saturating_add(begin),
                    label: record.label,
                    alpha: record.alpha,
                    ciphertext: record.ciphertext.to_vec(),
                    kid,
                });
            }
        }

        Ok(())
    }

    /// Checks that the cosigned audit log has the release leaf that each opened partial refers to,
    /// and returns those releases. No partial may exist unless its release was logged first.
    ///
    /// # Errors
    /// Returns a [`ReleaseError`] for the first approver whose leaf is missing or wrong.
    pub fn logged_releases<'a>(
        &'a self,
        disclosure: &'a Disclosure,
    ) -> BoxFuture<'a, Result<Vec<Step>, ReleaseError>> {
        Box::pin(async move {
            let jurisdiction = disclosure.view.request.jurisdiction;
            let mut releases = Vec::with_capacity(disclosure.leaves.len());
            for (role, slot, leaf_index) in disclosure.leaves.iter().copied() {
                let leaf = read_leaf(&self.cluster, &self.trust, jurisdiction, leaf_index)
                    .await
                    .map_err(|source| ReleaseError::Leaf { role, slot, source })?;
                let member = self
                    .trust
                    .jurisdiction(jurisdiction)
                    .and_then(|trust| trust.roster.committee(role).member(slot));
                let logged = member.is_some_and(|member| match &leaf.content {
                    LeafContent::Release(intent) => {
                        self.is_release(disclosure, role, slot, intent)
                            && intent.verify(&member.identity).is_ok()
                    }
                    _ => false,
                });

                if !logged {
                    return Err(ReleaseError::OtherLeaf {
                        role,
                        slot,
                        leaf_index,
                    });
                }

                releases.push(Step {
                    role,
                    slot,
                    leaf_index,
                    logged_at: leaf.logged_at,
                });
            }

            Ok(releases)
        })
    }

    fn is_release(
        &self,
        disclosure: &Disclosure,
        role: Role,
        slot: Slot,
        intent: &ReleaseIntent,
    ) -> bool {
        let selection = &disclosure.view.selection;
        intent.request == disclosure.view.id
            && intent.selection == selection.id()
            && intent.count == selection.count
            && intent.recipient == self.key.encapsulation_key().recipient_hash()
            && (intent.role, intent.slot) == (role, slot)
    }

    /// Tells the shard that the records were received.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn acknowledge<'a>(
        &'a self,
        disclosure: &'a Disclosure,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        let view = &disclosure.view;
        let count = disclosure.opening.records.len() as u32;
        acknowledge(&self.cluster, view.request.jurisdiction, view.id, count)
    }
}

/// Tells the shard that the recipient has received `count` records for a request.
pub(super) fn acknowledge(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    count: u32,
) -> BoxFuture<'_, Result<(), CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = AcknowledgeDelivery {
        shard,
        request,
        count,
    };
    cluster.change_shard(shard, calls::ACKNOWLEDGE_DELIVERY, &message)
}

/// Tells the shard that all records of a request were received, unless that is already recorded or
/// the request has ended. Use it if the acknowledgement failed when the records were opened.
///
/// # Errors
/// [`CallFailure`].
pub fn acknowledge_later(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> BoxFuture<'_, Result<(), CallFailure>> {
    Box::pin(async move {
        let view = read_request(cluster, jurisdiction, request).await?;
        if is_received(view.state) || view.state.is_end() {
            return Ok(());
        }
        acknowledge(cluster, jurisdiction, request, view.selection.count).await
    })
}

/// Logs that the recipient is producing the answer to the authority. `manifest` is the SHA-256 of
/// the answer's list of files. An answer that is produced again is logged again.
///
/// # Errors
/// [`CallFailure`].
pub fn log_answer(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    manifest: Digest,
) -> BoxFuture<'_, Result<(), CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = LogAnswer {
        key: CommandKey(bailiwick_random::bytes()),
        shard,
        request,
        manifest,
    };
    cluster.change_shard(shard, calls::LOG_ANSWER, &message)
}

/// Opens the records of a selection.
fn open_selected(
    request: RequestId,
    by_period: &ByPeriod<'_>,
    view: &RequestView,
    collected: &ReleaseMaterial,
) -> Result<((Opening, OpenedAccounts), bool), OpeningError> {
    let selected = collected.selected();
    let partials = collected.partials();
    let (opening, accounts) =
        open_records_and_accounts(by_period, request, &view.selection, selected, partials)?;
    let is_whole = opening.unopened.is_empty();
    Ok(((opening, accounts), is_whole))
}

/// Returns whether, in this state, at least one approver has logged its release.
fn is_released(state: RequestState) -> bool {
    use RequestState as State;
    matches!(
        state,
        State::Releasing | State::Disclosed | State::Delivered | State::Closed
    )
}

/// Returns whether the recipient has acknowledged the records.
fn is_received(state: RequestState) -> bool {
    matches!(state, RequestState::Delivered | RequestState::Closed)
}

fn not_released(workflow: usize, legal_review: usize, state: &str) -> String {
    let received = [RequestState::Delivered, RequestState::Closed].map(RequestState::as_str);
    if (workflow, legal_review) == (0, 0) && received.contains(&state) {
        return format!(
            "the request is {state}: its recipient has acknowledged the records, so the members' \
             parts of them were deleted"
        );
    }
    format!(
        "{workflow} workflow and {legal_review} legal-review members have released so far; the request is {state}"
    )
}

fn by_period(certificates: &[VerifiedCertificate]) -> ByPeriod<'_> {
    let mut by_period = BTreeMap::new();
    for certificate in certificates {
        for period in 0..certificate.body().periods.len() {
            if let Some(kid) = certificate.kid(period) {
                by_period.insert(kid, certificate);
            }
        }
    }
    by_period
}

/// Returns whether the partials of `members` are enough to try opening the records. That needs a
/// quorum of each committee under every certificate that the request involves. If `everybody` is
/// true, it also needs every approver that has logged a release.
fn has_quorum(
    members: &BTreeSet<(Role, Slot)>,
    view: &RequestView,
    certificates: &[VerifiedCertificate],
    everybody: bool,
) -> bool {
    let involved = certificates.iter().filter(|certificate| {
        view.rosters
            .iter()
            .any(|roster| roster.certificate == certificate.id())
    });

    let mut any = false;
    for certificate in involved {
        any = true;
        for role in Role::ALL {
            let needed = certificate.body().committee(role).threshold.needed();
            if count_in_role(members, role) < usize::from(needed) {
                return false;
            }
        }
    }

    let all = view
        .releases
        .iter()
        .all(|(role, slot, _)| members.contains(&(*role, *slot)));
    any && (!everybody || all)
}

/// Returns whether the partials have enough shares in total for every record to open. A large
/// selection's shares arrive in many partials from each approver.
fn may_cover(
    partials: &[VerifiedPartial],
    view: &RequestView,
    certificates: &[VerifiedCertificate],
) -> bool {
    Role::ALL.into_iter().all(|role| {
        let smallest_quorum = certificates
            .iter()
            .map(|certificate| certificate.body().committee(role).threshold.needed())
            .min()
            .unwrap_or(0);
        let answers: u64 = partials
            .iter()
            .filter(|partial| partial.place().role == role)
            .map(|partial| partial.body().records.len() as u64)
            .sum();
        answers >= u64::from(smallest_quorum) * u64::from(view.selection.count)
    })
}

fn count_in_role(members: &BTreeSet<(Role, Slot)>, role: Role) -> usize {
    members.iter().filter(|(of, _)| *of == role).count()
}

/// The partials and ciphertext that a recipient has collected for one request.
#[derive(Default)]
pub(super) struct ReleaseMaterial {
    known: u32,
    /// The partials that the recipient has already read from the current leader.
    read: BTreeSet<PartialPlace>,
    /// Partials that are not opened yet.
    arrived: Vec<ReceivedPartial>,
    partials: Vec<VerifiedPartial>,
    /// The selection's ciphertext.
    records: Option<FetchedSelection>,
}

/// A selection's sealed records, with the range of indices that each group contributed.
#[derive(Default)]
struct FetchedSelection {
    records: Vec<SelectedRecord>,
    parts: Vec<(ShardId, Range<u32>)>,
}

impl ReleaseMaterial {
    /// Returns the selected records' ciphertext, as the shard sent it.
    pub(super) fn selected(&self) -> &[SelectedRecord] {
        self.records
            .as_ref()
            .map_or(&[], |fetched| &fetched.records)
    }

    /// Returns the range of the selection's indices that each group contributed.
    pub(super) fn parts(&self) -> &[(ShardId, Range<u32>)] {
        self.records.as_ref().map_or(&[], |fetched| &fetched.parts)
    }

    /// Returns the partials that have been decrypted and verified.
    pub(super) fn partials(&self) -> &[VerifiedPartial] {
        &self.partials
    }

    /// Counts one more partial as read from the leader, and returns false if it was already read. A
    /// repeat means that a new leader lists the partials in a different order. Some may have been
    /// skipped, so reading starts again from the first.
    fn count_if_new(&mut self, place: PartialPlace) -> bool {
        let is_new = self.read.insert(place);
        if is_new {
            self.known += 1
        } else {
            self.begin_again()
        }
        is_new
    }

    fn begin_again(&mut self) {
        self.known = 0;
        self.read.clear();
    }

    fn disclosure(&self, view: RequestView, opening: Opening) -> Disclosure {
        let place = |partial: &VerifiedPartial| {
            let place = partial.place();
            (place.role, place.slot, place.leaf_index)
        };
        let mut leaves: Vec<_> = self.partials.iter().map(place).collect();
        leaves.sort();
        leaves.dedup();
        Disclosure {
            view,
            opening,
            members: self.members().into_iter().collect(),
            leaves,
        }
    }

    /// Returns the approvers whose partials have been opened.
    fn members(&self) -> BTreeSet<(Role, Slot)> {
        self.partials
            .iter()
            .map(VerifiedPartial::place)
            .map(|place| (place.role, place.slot))
            .collect()
    }

    /// Returns the approvers whose partials have arrived, whether opened or not.
    fn heard(&self) -> BTreeSet<(Role, Slot)> {
        let mut heard = self.members();
        heard.extend(self.arrived.iter().map(ReceivedPartial::member));
        heard
    }

    fn not_released(&self, view: &RequestView) -> DiscloseError {
        let members = self.members();
        DiscloseError::NotReleased {
            workflow: count_in_role(&members, Role::Workflow),
            legal_review: count_in_role(&members, Role::LegalReview),
            state: view.state.as_str(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delivered_request_is_not_said_to_wait_for_members() {
        let said = |workflow, state: RequestState| not_released(workflow, 0, state.as_str());
        assert!(said(0, RequestState::Delivered).contains("has acknowledged the records"));
        assert!(said(0, RequestState::Approved).starts_with("0 workflow and 0 legal-review"));
        assert!(said(1, RequestState::Delivered).starts_with("1 workflow"));
    }

    #[test]
    fn reading_restarts_when_a_new_leader_reorders_partials() {
        let place = |slot| PartialPlace {
            request: RequestId([1; 32]),
            leaf_index: u64::from(slot),
            kid: KeyId([1; 32]),
            role: Role::Workflow,
            slot: Slot::new(slot).expect("a slot"),
            chunk: 0,
        };

        let mut collected = ReleaseMaterial::default();
        assert!(
            [1, 2]
                .into_iter()
                .all(|slot| collected.count_if_new(place(slot)))
        );

        // The new leader received the partials in the order 3, 1, 2. After skipping the two known
        // ones, the recipient reads 2 again.
        assert!(!collected.count_if_new(place(2)));
        assert_eq!(collected.known, 0);
        assert!(
            [3, 1, 2]
                .into_iter()
                .all(|slot| collected.count_if_new(place(slot)))
        );
    }
}
