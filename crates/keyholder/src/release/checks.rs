//! Runs the checks that an approver makes before it logs its intent to release
//! (docs/explanation/cryptography.md section 8, steps 1 to 8). The checks are in `bailiwick-disclosure`, and
//! this module only fetches their inputs in the right order.

use bailiwick_api::evidence::{PAGE_RECORDS, ReadEvidence};
use bailiwick_api::partition::ReadPart;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_disclosure::checks::{
    CheckpointRefusal, CommitteesCheckpoint, CosignedCheckpoint, DoubtfulRecords, LabelRefusal,
    LabelVerifier, LoggedRequest, NotFrozen, OwnReviewerApproved, PolicyPassed, QuorumCertificate,
    TouchedPartitions, VerifiedLabels, VerifiedSelection,
};
use bailiwick_disclosure::{
    Checks, ForkEvidence, LogSizes, ReleaseEvent, ReleaseRefusal, VouchedCheckpoint,
};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::RosterReference;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::evidence::{Evidence, PartPage};
use bailiwick_envelope::extensions::{RequestExtensions, RequestProperties};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::RequestId;

use super::basis::ReleaseBasis;
use super::evidence::{evidence_page, partition_page};
use super::inputs::{first_page, read_evidence};
use super::releases::{Release, ReleaseToCheck};
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, run_blocking_in_place,
};
use crate::follow::voters::has_room;
use crate::register_digest;

/// The reason why a step of a release did not succeed.
pub(crate) enum StepError {
    /// A check failed. This is a normal outcome, not a fault.
    Refused(ReleaseRefusal),
    /// The connection to the leader or this approver's disk failed.
    Follower(FollowerError),
    /// A partition has not answered, or a voter is still sending its selection. The release is
    /// retried later.
    Behind,
}

impl From<FollowerError> for StepError {
    fn from(error: FollowerError) -> Self {
        Self::Follower(error)
    }
}

impl From<LinkError> for StepError {
    fn from(error: LinkError) -> Self {
        Self::Follower(error.into())
    }
}

/// Wraps the refusal from a failed check in a `StepError`.
pub(crate) fn refusal_error(refusal: impl Into<ReleaseRefusal>) -> StepError {
    StepError::Refused(refusal.into())
}

impl JurisdictionFollower {
    /// Checks a release against a checkpoint that covers its approvals, once the order, the
    /// selection and the other voters' answers have arrived.
    pub(super) async fn check(
        &mut self,
        link: &Link,
        request: RequestId,
        due: &mut ReleaseToCheck,
    ) -> Result<ReleaseEvent, FollowerError> {
        if !self.approver.accepts_decisions() {
            return Ok(ReleaseEvent::Unanswered);
        }
        let is_awaited = match &due.fetched.comparison {
            Some(comparison) => !comparison.is_finished(),
            None => due.is_disputed() && !has_room(&self.releases),
        };
        if is_awaited {
            return Ok(ReleaseEvent::Unanswered);
        }
        // The answers will wake this release when they arrive. Until then, the approver keeps
        // cosigning.
        if due.fetched.inputs.are_awaited() {
            return Ok(ReleaseEvent::NotYet);
        }
        let basis = match self.find_release_basis(link, request, due) {
            Ok(Some(basis)) => basis,
            Ok(None) => return Ok(ReleaseEvent::NotYet),
            Err(error) => return self.event_for_error(request, error),
        };
        let is_cosigned = basis.is_cosigned;
        match self.check_against_basis(link, request, due, basis).await {
            Ok(event) => Ok(event),
            Err(StepError::Refused(refusal)) if !is_cosigned => {
                tracing::debug!(shard = %self.shard, %request, %refusal, "not before it is cosigned");
                Ok(ReleaseEvent::RefusedAhead)
            }
            Err(error) => self.event_for_error(request, error),
        }
    }

    /// Converts a failed step into an event for the release's state machine.
    ///
    /// # Errors
    /// Returns any error that must end the whole stream, and not just this release.
    pub(super) fn event_for_error(
        &self,
        request: RequestId,
        error: StepError,
    ) -> Result<ReleaseEvent, FollowerError> {
        match error {
            StepError::Refused(refusal) => {
                tracing::debug!(shard = %self.shard, %request, %refusal, "a check failed");
                Ok(ReleaseEvent::Refused {
                    refusal,
                    sizes: self.log_sizes(),
                    is_released: self.ledger.has_release(request),
                })
            }
            StepError::Behind => Ok(ReleaseEvent::Unanswered),
            // If the leader lacks one request or cannot show it, the stream and the other requests
            // continue.
            StepError::Follower(FollowerError::Link(LinkError::Refused(refusal)))
                if !refusal.is_transient() =>
            {
                tracing::warn!(shard = %self.shard, %request, %refusal, "not shown");
                let is_unknown = calls::READ_EVIDENCE.is_missing_item(&refusal);
                Ok(ReleaseEvent::Unreadable { is_unknown })
            }
            StepError::Follower(error) => Err(error),
        }
    }

    /// Returns the sizes of the folded and the cosigned log. Both matter, because the checks use
    /// the cosigned tree but also read the leaves folded since.
    pub(super) fn log_sizes(&self) -> LogSizes {
        LogSizes {
            folded: self.log.follower().size(),
            cosigned: self
                .cosigned
                .as_ref()
                .map_or(0, |signed| signed.checkpoint().size),
        }
    }

    /// Runs checks 1 to 7 of docs/explanation/cryptography.md section 8, and prepares the intent to release.
    async fn check_against_basis(
        &mut self,
        link: &Link,
        request: RequestId,
        due: &mut ReleaseToCheck,
        basis: ReleaseBasis,
    ) -> Result<ReleaseEvent, StepError> {
        let (checkpoint, (selection, rosters)) = (basis.checkpoint, basis.approved);
        let inputs = self.cached_or_fetched_inputs(link, request, due).await?;
        if inputs.order.request.id() != request {
            return Err(LinkError::Malformed.into());
        }
        let extensions = self
            .read_known_extensions(link, &inputs.order.request)
            .await?;
        let is_loaded =
            |roster: &RosterReference| self.certificates.contains_key(&roster.certificate);
        if !rosters.iter().all(is_loaded) {
            self.fetch_certificates(link).await?;
        }
        // Later certificates name the reviewers who have joined since the records were stored.
        self.fetch_logged_certificates(link).await?;
        // Cache the request, so that it is not fetched again once it has lapsed.
        self.earlier.add(&inputs.order.request);
        let now = clock::now();
        let follower = self.log.follower();
        let bytes = inputs.order.request.to_bytes();
        let logged = LoggedRequest::verify(&bytes, &checkpoint, follower, &self.trust, now)
            .map_err(refusal_error)?;
        let certificates: Vec<VerifiedCertificate> = rosters
            .iter()
            .filter_map(|roster| self.certificates.get(&roster.certificate).cloned())
            .collect();
        let quorum = QuorumCertificate::verify_among(
            &checkpoint,
            follower,
            &logged,
            selection,
            (&certificates, &self.certificates, &self.seen_updates),
            &self.trust,
            now,
        )
        .map_err(refusal_error)?;
        let not_frozen = NotFrozen::verify(&checkpoint, follower).map_err(refusal_error)?;
        let own_reviewer =
            OwnReviewerApproved::verify(&quorum, self.seat).map_err(refusal_error)?;
        // Take the register's digest before the case is looked up in it. If the file changes in
        // between, all the checks are then repeated.
        let register = register_digest(&self.approver.config, &self.trust);
        let (subjects, case) = self.known_case(link, &inputs.order, selection).await?;
        let follower = self.log.follower();
        let policy = PolicyPassed::verify(
            &self.policies,
            &self.trust,
            follower,
            &logged,
            &quorum,
            &case,
            now,
        )
        .map_err(refusal_error)?;
        // Include this approver's other pending releases, whose intents have been sent to the
        // leader but are not counted in any budget yet.
        let posted = self.releases.values().filter_map(Release::approvable);
        policy
            .check_budget_with_posted(posted, &self.trust, follower, &quorum, now)
            .map_err(refusal_error)?;
        due.note_room();
        let touched =
            TouchedPartitions::verify(&checkpoint, follower, &logged).map_err(refusal_error)?;
        let mut doubtful =
            DoubtfulRecords::verify(&subjects, logged.request(), extensions.as_ref())
                .map_err(refusal_error)?;
        self.ensure_thefts_are_declared(link, &touched).await?;
        let first = &inputs.evidence;
        let mut labels = self
            .fetch_verified_labels(link, &logged, &quorum, &touched, first, doubtful.clone())
            .await;
        // Thefts are rare, so they are read only for a selection that needs them.
        if let Err(StepError::Refused(ReleaseRefusal::Labels(LabelRefusal::OutOfScope {
            ..
        }))) = labels
        {
            for partition in touched.partitions() {
                doubtful.add_thefts(self.read_thefts(link, partition).await?);
            }
            labels = self
                .fetch_verified_labels(link, &logged, &quorum, &touched, first, doubtful)
                .await;
        }
        let labels = labels?;
        let confirmed = self
            .confirm_selection(link, &inputs.voter_answers, &logged, &labels, due)
            .await?;
        let indexed = self
            .check_against_indexes(link, &checkpoint, &logged, &labels, due)
            .await?;
        let follower = self.log.follower();
        let compared = (&confirmed, &indexed);
        let selection =
            VerifiedSelection::verify(&checkpoint, follower, &logged, &labels, compared)
                .map_err(refusal_error)?;
        let checks = Checks {
            selection,
            request: logged,
            checkpoint,
            quorum,
            not_frozen,
            own_reviewer,
            subjects,
            policy,
            labels,
        };
        let capsules = self.load_release_capsules(&checks.labels, now).await?;
        let approver = self.approver.clone();
        let Some(approvable) =
            run_blocking_in_place(|| approver.prepare_approvable(checks, capsules))??
        else {
            return Ok(ReleaseEvent::Unsupplied);
        };
        Ok(ReleaseEvent::Passed {
            approvable: Box::new(approvable),
            register,
        })
    }

    /// Verifies that enough approvers have cosigned a checkpoint. If the leader signed it and it
    /// contradicts the folded log, it is reported as a fork, regardless of its cosignatures.
    pub(crate) fn verify_cosigned_checkpoint(
        &self,
        link: &Link,
        signed: &SignedCheckpoint,
    ) -> Result<CosignedCheckpoint, StepError> {
        let follower = self.log.follower();
        let verified = CosignedCheckpoint::verify(signed, &self.trust, follower, clock::now());
        self.or_fork(link, signed, verified)
    }

    /// Verifies a checkpoint's cosignatures from both committees, without requiring those of
    /// outside witnesses. That is enough to activate the keys.
    pub(crate) fn committees_checkpoint(
        &self,
        link: &Link,
        signed: &SignedCheckpoint,
    ) -> Result<CommitteesCheckpoint, StepError> {
        let follower = self.log.follower();
        let verified = CommitteesCheckpoint::verify(signed, &self.trust, follower, clock::now());
        self.or_fork(link, signed, verified)
    }

    fn or_fork<Checkpoint>(
        &self,
        link: &Link,
        signed: &SignedCheckpoint,
        verified: Result<Checkpoint, CheckpointRefusal>,
    ) -> Result<Checkpoint, StepError> {
        let follower = self.log.follower();
        let vouched = || VouchedCheckpoint::verify(signed.clone(), &self.trust, link.node_name());
        match verified {
            Err(CheckpointRefusal::Fork { .. }) if vouched().is_ok() => Err(StepError::Follower(
                FollowerError::Fork(Box::new(ForkEvidence {
                    offered: signed.clone(),
                    folded: follower.last_checkpoint().cloned(),
                    others: Vec::new(),
                })),
            )),
            other => other.map_err(refusal_error),
        }
    }

    /// Reads a request's extensions. The release is postponed while the leader withholds them, or
    /// while this release of the approver does not know a critical one.
    async fn read_known_extensions(
        &mut self,
        link: &Link,
        request: &DisclosureRequest,
    ) -> Result<Option<RequestExtensions>, StepError> {
        if !request.has_extensions() {
            return Ok(None);
        }
        let (shard, id) = (self.shard, request.id());
        let shown = link.call(calls::READ_EXTENSIONS, &(shard, id)).await?;
        if let Err(error) = RequestProperties::verify(request, shown.as_ref()) {
            tracing::warn!(%shard, request = %id, %error, "a release waits");
            return Err(StepError::Behind);
        }
        Ok(shown)
    }

    /// Postpones a release until the leader shows the thefts that the log has announced, and each of the
    /// request's partitions has declared the thefts of edges that the trust file lists.
    async fn ensure_thefts_are_declared(
        &mut self,
        link: &Link,
        touched: &TouchedPartitions,
    ) -> Result<(), StepError> {
        if !self.log.follower().theft_markers().is_empty() {
            let shown = self.read_thefts(link, 0).await?;
            if self.log.follower().has_hidden_theft(&shown) {
                tracing::error!(shard = %self.shard, "alarm: the leader does not show a theft that is in the log, so releases wait");
                return Err(StepError::Behind);
            }
        }
        if self.trust.undeclared_theft(&[]).is_none() {
            return Ok(());
        }
        for partition in touched.partitions() {
            let declared = self.read_thefts(link, partition).await?;
            if let Some(theft) = self.trust.undeclared_theft(&declared) {
                let shard = self.partition_shard(partition);
                tracing::debug!(%shard, %theft, "a release waits until two operators have declared this theft");
                return Err(StepError::Behind);
            }
        }
        Ok(())
    }

    /// Asks a partition's leader for the declared thefts. A vault of an earlier release has none.
    async fn read_thefts(
        &mut self,
        link: &Link,
        partition: u16,
    ) -> Result<Vec<DeclaredTheft>, StepError> {
        let approver = self.approver.clone();
        let shard = self.partition_shard(partition);
        let call = calls::READ_THEFTS;
        let reply = match partition {
            0 => link.call(call, &shard).await,
            _ => self.partitions.read(&approver, shard, call, &shard).await,
        };
        match reply {
            Ok(thefts) => Ok(thefts),
            Err(LinkError::Refused(refusal)) if call.is_too_old(&refusal) => Ok(Vec::new()),
            Err(error) => {
                tracing::warn!(%shard, %error, "cannot read the declared thefts yet");
                Err(StepError::Behind)
            }
        }
    }

    /// Fetches and verifies every label of the selection, page by page in each partition.
    async fn fetch_verified_labels(
        &mut self,
        link: &Link,
        request: &LoggedRequest,
        quorum: &QuorumCertificate,
        touched: &TouchedPartitions,
        first: &Evidence,
        doubtful: DoubtfulRecords,
    ) -> Result<VerifiedLabels, StepError> {
        let trust = self.trust.clone();
        let now = clock::now();
        let dated = (now, self.log.follower().key_lifecycle().kept_periods(now));
        let mut verifier = LabelVerifier::new(request, quorum, touched, &trust, dated)
            .map_err(refusal_error)?
            .for_seat(self.seat)
            .with_doubtful(doubtful);
        for partition in touched.partitions() {
            while !verifier.is_complete(partition) {
                let from = verifier.next_index(partition);
                if partition > 0 {
                    let page = self
                        .fetch_partition_page(request.id(), partition, from, touched)
                        .await?;
                    let evidence = partition_page(page.evidence, page.blocks);
                    verifier
                        .part_page(partition, &page.part, &evidence)
                        .map_err(refusal_error)?;
                    continue;
                }
                // The home group's part may be empty, in which case the verifier still needs one
                // empty page.
                let page: Evidence = match from {
                    0 => first.clone(),
                    from => {
                        let first = first_page(self.shard, request.id());
                        let read = ReadEvidence { from, ..first };
                        read_evidence(link, &read).await?
                    }
                };
                verifier
                    .verify_page(&evidence_page(page))
                    .map_err(refusal_error)?;
            }
        }
        verifier.finish().map_err(refusal_error)
    }

    /// Fetches one page of a selection from the leader of a partition other than the home group.
    async fn fetch_partition_page(
        &mut self,
        request: RequestId,
        partition: u16,
        from: u32,
        touched: &TouchedPartitions,
    ) -> Result<PartPage, StepError> {
        let shard = self.partition_shard(partition);
        let read = ReadPart {
            shard,
            request,
            from,
            limit: PAGE_RECORDS,
            size: touched.size_of(partition),
        };
        let approver = self.approver.clone();
        self.partitions
            .read(&approver, shard, calls::READ_PART, &read)
            .await
            .map_err(|error| {
                tracing::warn!(%shard, %request, %error, "cannot read a part of the selection yet");
                StepError::Behind
            })
    }
}
