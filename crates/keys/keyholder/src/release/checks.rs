//! Runs the checks that an approver makes before it logs its intent to release
//! (docs/explanation/cryptography.md section 8, steps 1 to 8). The checks are in
//! `bailiwick-release-checks`, and this module only fetches their inputs in the right order.

use bailiwick_api::evidence::{PAGE_RECORDS, ReadEvidence};
use bailiwick_api::partition::ReadPart;
use bailiwick_api::request::ReadRequest;
use bailiwick_calls::calls::{self, VaultRefusal};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::RosterReference;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::evidence::{Evidence, PartPage};
use bailiwick_envelope::extensions::{RequestExtensions, RequestProperties};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_release_checks::checks::{
    DoubtfulRecords, LabelRefusal, LabelVerifier, LoggedRequest, NotFrozen, OwnReviewerApproved,
    PolicyPassed, QuorumCertificate, TouchedPartitions, VerifiedLabels, VerifiedSelection,
};
use bailiwick_release_checks::{
    Checks, ClearedDenial, DenialChecks, ReleaseEvent, ReleaseRefusal, RequestHistory,
};
use bailiwick_types::RequestId;

use super::basis::ReleaseBasis;
use super::comparison::has_room;
use super::evidence::{evidence_page, partition_page};
use super::inputs::{first_page, read_evidence};
use super::releases::{Release, ReleaseToCheck, Releases};
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, run_blocking_in_place};
use crate::follow::leader_connection::LeaderConnection;
use crate::keys::certificates::Certificates;
use crate::orders::assessment::Orders;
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

impl Releases {
    /// Checks a release against a checkpoint that covers its approvals, once the order, the
    /// selection and the other voters' answers have arrived.
    pub(super) async fn check(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
        request: RequestId,
        due: &mut ReleaseToCheck,
    ) -> Result<ReleaseEvent, FollowerError> {
        if !self.member.approver.accepts_decisions() {
            return Ok(ReleaseEvent::Unanswered);
        }

        let is_awaited = match &due.fetched.comparison {
            Some(comparison) => !comparison.is_finished(),
            None => due.is_disputed() && !has_room(&self.states),
        };
        if is_awaited {
            return Ok(ReleaseEvent::Unanswered);
        }

        // The answers will wake this release when they arrive. Until then, the approver keeps
        // cosigning.
        if due.fetched.inputs.are_awaited() {
            return Ok(ReleaseEvent::NotYet);
        }

        let basis = match self.find_release_basis(connection, certificates, request, due) {
            Ok(Some(basis)) => basis,
            Ok(None) => return Ok(ReleaseEvent::NotYet),
            Err(error) => return self.event_for_error(connection, request, error),
        };

        let is_cosigned = basis.is_cosigned;
        match self
            .check_against_basis(connection, certificates, orders, request, due, basis)
            .await
        {
            Ok(event) => Ok(event),
            Err(StepError::Refused(refusal)) if !is_cosigned => {
                tracing::debug!(shard = %self.member.shard, %request, %refusal, "not before it is cosigned");
                Ok(ReleaseEvent::RefusedAhead)
            }
            Err(error) => self.event_for_error(connection, request, error),
        }
    }

    /// Converts a failed step into an event for the release's state machine.
    ///
    /// # Errors
    /// Returns any error that must end the whole stream, and not just this release.
    pub(super) fn event_for_error(
        &self,
        connection: &LeaderConnection<'_>,
        request: RequestId,
        error: StepError,
    ) -> Result<ReleaseEvent, FollowerError> {
        match error {
            StepError::Refused(refusal) => {
                tracing::debug!(shard = %self.member.shard, %request, %refusal, "a check failed");
                Ok(ReleaseEvent::Refused {
                    refusal,
                    sizes: connection.log_sizes(),
                    is_released: self.ledger.has_release(request),
                })
            }
            StepError::Behind => Ok(ReleaseEvent::Unanswered),
            // If the leader lacks one request or cannot show it, the stream and the other requests
            // continue.
            StepError::Follower(FollowerError::Link(LinkError::Refused(refusal)))
                if !refusal.is_transient() =>
            {
                tracing::warn!(shard = %self.member.shard, %request, %refusal, "not shown");
                let is_unknown = matches!((&refusal).into(), VaultRefusal::NotFound(_));
                Ok(ReleaseEvent::Unreadable { is_unknown })
            }
            StepError::Follower(error) => Err(error),
        }
    }

    /// Runs checks 1 to 7 of docs/explanation/cryptography.md section 8, and prepares the intent to
    /// release. A request without records needs only checks 1 to 5.
    async fn check_against_basis(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
        request: RequestId,
        due: &mut ReleaseToCheck,
        basis: ReleaseBasis,
    ) -> Result<ReleaseEvent, StepError> {
        let history = connection.log().facts().request(request);
        let is_denial = history.is_some_and(RequestHistory::has_selected_nothing);
        // No check follows a denial's leaf, so its approvals must already be cosigned.
        if is_denial && !basis.is_cosigned {
            return Ok(ReleaseEvent::RefusedAhead);
        }
        if is_denial && self.has_ended(&connection.link, request).await? {
            return Ok(ReleaseEvent::DenialSettled);
        }

        let (checkpoint, (selection, rosters)) = (basis.checkpoint, basis.approved);
        let inputs = self
            .cached_or_fetched_inputs(connection, request, due)
            .await?;
        if inputs.order.request.id() != request {
            return Err(LinkError::Malformed.into());
        }

        let extensions = self
            .read_known_extensions(&connection.link, &inputs.order.request)
            .await?;
        let is_loaded =
            |roster: &RosterReference| certificates.verified().contains_key(&roster.certificate);
        if !rosters.iter().all(is_loaded) {
            certificates.fetch_certificates(connection).await?;
        }

        // Later certificates name the reviewers who have joined since the records were stored.
        certificates.fetch_logged_certificates(connection).await?;

        // Cache the request, so that it is not fetched again once it has lapsed.
        orders.remember(&inputs.order.request);
        let now = clock::now();
        let follower = connection.log();
        let bytes = inputs.order.request.to_bytes();
        let logged = LoggedRequest::verify(&bytes, &checkpoint, follower, &self.member.trust, now)
            .map_err(refusal_error)?;

        let named: Vec<VerifiedCertificate> = rosters
            .iter()
            .filter_map(|roster| certificates.verified().get(&roster.certificate).cloned())
            .collect();
        let quorum = QuorumCertificate::verify(
            &checkpoint,
            follower,
            &logged,
            selection,
            (&named, certificates.verified(), certificates.seen_updates()),
            &self.member.trust,
            now,
        )
        .map_err(refusal_error)?;

        let not_frozen = NotFrozen::verify(&checkpoint, follower).map_err(refusal_error)?;
        let own_reviewer =
            OwnReviewerApproved::verify(&quorum, self.member.seat).map_err(refusal_error)?;

        // Take the register's digest before the case is looked up in it. If the file changes in
        // between, all the checks are then repeated.
        let register = register_digest(&self.member.approver.config, &self.member.trust);
        let (subjects, case) = orders
            .known_case(connection, certificates, &inputs.order, selection)
            .await?;

        let follower = connection.log();
        let policy = PolicyPassed::verify(
            &self.member.policies,
            &self.member.trust,
            follower,
            &logged,
            &quorum,
            &case,
            now,
        )
        .map_err(refusal_error)?;

        // Include this approver's other pending releases, whose intents have been sent to the
        // leader but are not counted in any budget yet.
        let posted = self.states.values().filter_map(Release::posted);
        policy
            .check_budget_with_posted(posted, &self.member.trust, follower, &quorum, now)
            .map_err(refusal_error)?;
        due.note_room();

        if is_denial {
            let checks = DenialChecks {
                request: &logged,
                quorum: &quorum,
                not_frozen: &not_frozen,
                own_reviewer: &own_reviewer,
                policy: &policy,
            };
            let keys = self.member.approver.keys.lock().await;
            let denial = ClearedDenial::new(checks, &keys).map_err(refusal_error)?;
            return Ok(ReleaseEvent::Denied(Box::new(denial)));
        }

        let touched =
            TouchedPartitions::verify(&checkpoint, follower, &logged).map_err(refusal_error)?;
        let mut doubtful =
            DoubtfulRecords::verify(&subjects, logged.request(), extensions.as_ref())
                .map_err(refusal_error)?;
        self.ensure_thefts_are_declared(connection, &touched)
            .await?;

        let first = &inputs.evidence;
        let mut labels = self
            .fetch_verified_labels(
                connection,
                &logged,
                &quorum,
                &touched,
                first,
                doubtful.clone(),
            )
            .await;

        // Thefts are rare, so they are read only for a selection that needs them.
        if let Err(StepError::Refused(ReleaseRefusal::Labels(LabelRefusal::OutOfScope {
            ..
        }))) = labels
        {
            for partition in touched.partitions() {
                doubtful.add_thefts(self.read_thefts(&connection.link, partition).await?);
            }
            labels = self
                .fetch_verified_labels(connection, &logged, &quorum, &touched, first, doubtful)
                .await;
        }

        let labels = labels?;
        let labels = labels.with_retractions(connection.read_retractions().await?);
        let confirmed = self
            .confirm_selection(connection, &inputs.voter_answers, &logged, &labels, due)
            .await?;

        let indexed = self
            .check_against_indexes(connection, &checkpoint, &logged, &labels, due)
            .await?;
        let follower = connection.log();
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

        let capsules = self
            .member
            .load_release_capsules(connection.log(), &checks.labels, now)
            .await?;
        let approver = self.member.approver.clone();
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

    /// Returns whether the leader says that a request has ended. No leaf says so when other
    /// approvers have cleared its denial.
    async fn has_ended(&self, link: &Link, request: RequestId) -> Result<bool, LinkError> {
        let read = ReadRequest {
            shard: self.member.shard,
            request,
            unless: None,
            wait_ms: 0,
        };
        let view: RequestView = link.call(calls::READ_REQUEST, &read).await?;
        Ok(view.state.is_end())
    }

    /// Reads a request's extensions. The release is postponed while the leader withholds them, or
    /// while this release of the approver does not know a critical one.
    async fn read_known_extensions(
        &self,
        link: &Link,
        request: &DisclosureRequest,
    ) -> Result<Option<RequestExtensions>, StepError> {
        if !request.has_extensions() {
            return Ok(None);
        }
        let shard = self.member.shard;
        let id = request.id();
        let shown = link.call(calls::READ_EXTENSIONS, &(shard, id)).await?;
        if let Err(error) = RequestProperties::verify(request, shown.as_ref()) {
            tracing::warn!(%shard, request = %id, %error, "a release waits");
            return Err(StepError::Behind);
        }
        Ok(shown)
    }

    /// Postpones a release until the leader shows the thefts that the log has announced, and each
    /// of the request's partitions has declared the thefts of edges that the trust file lists.
    async fn ensure_thefts_are_declared(
        &mut self,
        connection: &LeaderConnection<'_>,
        touched: &TouchedPartitions,
    ) -> Result<(), StepError> {
        if !connection.log().theft_markers().is_empty() {
            let shown = self.read_thefts(&connection.link, 0).await?;
            if connection.log().has_hidden_theft(&shown) {
                tracing::error!(shard = %self.member.shard, "alarm: the leader does not show a theft that is in the log, so releases wait");
                return Err(StepError::Behind);
            }
        }

        if self.member.trust.undeclared_theft(&[]).is_none() {
            return Ok(());
        }

        for partition in touched.partitions() {
            let declared = self.read_thefts(&connection.link, partition).await?;
            if let Some(theft) = self.member.trust.undeclared_theft(&declared) {
                let shard = self.member.partition_shard(partition);
                tracing::debug!(%shard, %theft, "a release waits until two operators have declared this theft");
                return Err(StepError::Behind);
            }
        }

        Ok(())
    }

    /// Asks a partition's leader for the declared thefts.
    async fn read_thefts(
        &mut self,
        link: &Link,
        partition: u16,
    ) -> Result<Vec<DeclaredTheft>, StepError> {
        let approver = self.member.approver.clone();
        let shard = self.member.partition_shard(partition);
        let call = calls::READ_THEFTS;
        let reply = match partition {
            0 => link.call(call, &shard).await,
            _ => self.partitions.read(&approver, shard, call, &shard).await,
        };
        reply.map_err(|error| {
            tracing::warn!(%shard, %error, "cannot read the declared thefts yet");
            StepError::Behind
        })
    }

    /// Fetches and verifies every label of the selection, page by page in each partition.
    async fn fetch_verified_labels(
        &mut self,
        connection: &LeaderConnection<'_>,
        request: &LoggedRequest,
        quorum: &QuorumCertificate,
        touched: &TouchedPartitions,
        first: &Evidence,
        doubtful: DoubtfulRecords,
    ) -> Result<VerifiedLabels, StepError> {
        let trust = self.member.trust.clone();
        let now = clock::now();
        let dated = (now, connection.log().key_lifecycle().kept_periods(now));
        let mut verifier = LabelVerifier::new(request, quorum, touched, &trust, dated)
            .map_err(refusal_error)?
            .for_seat(self.member.seat)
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
                        let first = first_page(self.member.shard, request.id());
                        let read = ReadEvidence { from, ..first };
                        read_evidence(&connection.link, &read).await?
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
        let shard = self.member.partition_shard(partition);
        let read = ReadPart {
            shard,
            request,
            from,
            limit: PAGE_RECORDS,
            size: touched.size_of(partition),
        };

        let approver = self.member.approver.clone();
        self.partitions
            .read(&approver, shard, calls::READ_PART, &read)
            .await
            .map_err(|error| {
                tracing::warn!(%shard, %request, %error, "cannot read a part of the selection yet");
                StepError::Behind
            })
    }
}
