//! Assesses the order behind each request. The approver decrypts its own copy, reads the earlier
//! requests, and logs its findings before any reviewer decides. It repeats the checks before a
//! release. The checks themselves are in `bailiwick-release-checks`, and this module only fetches their
//! inputs at the right time.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::order::{Assess, ReadFiles, ReadOrder};
use bailiwick_api::request::ReadRequest;
use bailiwick_calls::calls::{self, VaultRefusal};
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::{OrderForMember, RequestView};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::{Register, RuleId};
use bailiwick_release_checks::case::SealFinder;
use bailiwick_release_checks::case::panel_refusals::entered_meanwhile;
use bailiwick_release_checks::checks::PolicyRefusal;
use bailiwick_release_checks::{
    CaseRefusal, CaseSources, EarlierRequests, Judgement, KnownCase, LogFollower, OpenedOrder,
    ReleaseRefusal, SubjectRefusal, SubjectsConfirmed,
};
use bailiwick_types::seal::SealFailure;
use bailiwick_types::{RequestId, SelectionId, Timestamp};

use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, run_blocking_in_place, tolerate_refusal,
};
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;
use crate::keys::certificates::Certificates;
use crate::read_register;
use crate::release::checks::{StepError, refusal_error};

/// The maximum number of requests that can wait for this approver's assessment. The busiest day has
/// a few hundred.
const PENDING_ORDERS: usize = 16_384;

/// Assesses the orders of one jurisdiction.
pub(crate) struct Orders {
    member: Arc<Member>,
    /// The requests whose orders this approver still has to assess.
    pending: BTreeSet<RequestId>,
    /// The requests to assess again, because the rights panel has since refused an earlier one.
    overtaken: BTreeSet<RequestId>,
    /// A cache of earlier requests, used to detect order shopping: asking again for data that was
    /// refused.
    earlier: EarlierRequests,
    is_waiting_for_verifier: bool,
}

impl Orders {
    pub(crate) fn new(member: Arc<Member>) -> Self {
        Self {
            member,
            pending: BTreeSet::new(),
            overtaken: BTreeSet::new(),
            earlier: EarlierRequests::default(),
            is_waiting_for_verifier: false,
        }
    }

    /// Returns the requests that have been read.
    pub(crate) fn earlier(&self) -> &EarlierRequests {
        &self.earlier
    }

    /// Adds a request to those that have been read.
    pub(crate) fn remember(&mut self, request: &DisclosureRequest) {
        self.earlier.add(request);
    }

    /// Drops the cached requests that are no longer needed.
    pub(crate) fn forget_ended(&mut self, follower: &LogFollower) {
        self.earlier.forget_ended(follower);
    }

    /// Returns whether an order must be read again, because the verifier of seals has not answered.
    pub(crate) fn waits_for_verifier(&self) -> bool {
        self.is_waiting_for_verifier
    }

    /// Ends that wait, just before the next attempt.
    pub(crate) fn end_wait_for_verifier(&mut self) {
        self.is_waiting_for_verifier = false;
    }

    /// Queues requests whose orders, according to the leader, need this approver's assessment. The
    /// queue is bounded, because the leader is not trusted.
    pub(crate) fn note_orders(&mut self, requests: Vec<RequestId>) {
        for request in requests {
            if self.pending.len() < PENDING_ORDERS {
                self.pending.insert(request);
            }
        }
    }

    /// Queues the requests that a refusal by the rights panel, or the end of an order, among the
    /// folded `leaves` may concern. The leader does not ask for these assessments.
    pub(crate) fn note_overtaken(&mut self, follower: &LogFollower, leaves: &[OpenedLeaf]) {
        for leaf in leaves {
            match &leaf.content {
                LeafContent::Refusal { request, .. } | LeafContent::Recall { request, .. } => {
                    self.overtaken.extend(entered_meanwhile(follower, *request));
                }
                LeafContent::Statement(statement) if statement.what.ends_order() => {
                    let case = follower.order_history().case(statement.request);
                    if let Some((logged, _)) = case.and_then(|case| case.order()) {
                        let open = self
                            .earlier
                            .open_beside(follower, logged.ticket.order, None);
                        self.overtaken.extend(open);
                    }
                }
                LeafContent::OrderEnding(ending) if ending.statement.what.ends_order() => {
                    let member = &self.member;
                    let key = member.approver.pseudonyms.get(&member.shard.jurisdiction);
                    let case = ending.case.zip(key);
                    let open = self.earlier.open_beside(follower, ending.order(), case);
                    self.overtaken.extend(open);
                }
                _ => {}
            }
        }
    }

    /// Assesses every queued request whose leaves have been folded.
    pub(crate) async fn assess_orders(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
    ) -> Result<(), FollowerError> {
        if !certificates.are_keys_active() {
            return Ok(());
        }

        for request in &self.pending | &self.overtaken {
            match self.assess_order(connection, certificates, request).await {
                Ok(true) => {}
                Ok(false) => continue,
                Err(FollowerError::Link(LinkError::Refused(refusal)))
                    if !refusal.is_transient() =>
                {
                    tracing::warn!(shard = %self.member.shard, %request, %refusal, "cannot read or assess an order");
                }
                Err(error) => return Err(error),
            }

            self.pending.remove(&request);
            self.overtaken.remove(&request);
        }

        Ok(())
    }

    /// Assesses one order, and logs the result. Returns `false` if the leaves that it needs have
    /// not been folded yet, or if only this approver's clock speaks against it.
    async fn assess_order(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        request: RequestId,
    ) -> Result<bool, FollowerError> {
        let is_asked = self.pending.contains(&request);
        if !is_asked {
            let view = self.read_request(&connection.link, request).await?;
            if !view.state.is_pending() {
                return Ok(true);
            }
        }

        let read = ReadOrder {
            shard: self.member.shard,
            request,
        };
        let order_copy: OrderForMember = connection.link.call(calls::READ_ORDER, &read).await?;
        if order_copy.request.id() != request {
            return Err(LinkError::Malformed.into());
        }
        if !self.has_folded_statements(connection, request).await? {
            return Ok(false);
        }

        let frozen = connection
            .log()
            .facts()
            .request(request)
            .and_then(|history| history.selections().first());
        let Some((selection, _)) = frozen else {
            return Ok(false);
        };

        let selection = selection.id();
        let judgement = match self
            .known_case(connection, certificates, &order_copy, selection)
            .await
        {
            Ok((_, case)) => self.judge_case(connection.log(), &order_copy.request, &case),
            Err(StepError::Refused(ReleaseRefusal::Case(CaseRefusal::NotLogged))) => None,
            Err(StepError::Refused(ReleaseRefusal::Subjects(refusal))) => {
                Some(Judgement::from_subject_refusal(request, &refusal))
            }
            Err(StepError::Refused(ReleaseRefusal::Case(refusal))) => {
                Some(Judgement::from_case_refusal(request, &refusal))
            }
            Err(StepError::Follower(error)) => return Err(error),
            Err(StepError::Refused(_) | StepError::Behind) => None,
        };

        let Some(judgement) = judgement else {
            return Ok(false);
        };

        let calls_panel = [RuleId::R20, RuleId::R25]
            .map(|rule| AssessedDisposition::Escalate { rule: rule as u8 });
        if !is_asked && !calls_panel.contains(&judgement.disposition()) {
            return Ok(true);
        }

        let disposition = judgement.disposition().as_str();
        tracing::info!(shard = %self.member.shard, %request, disposition, "assessed an order");
        self.member.approver.metrics.count_assessment(disposition);
        self.post_assessment(&connection.link, judgement, &order_copy)
            .await?;
        Ok(true)
    }

    /// Signs and logs an assessment that says why this approver refuses a request, whether or not
    /// the request came with an order.
    pub(crate) async fn refuse_order(
        &self,
        link: &Link,
        request: RequestId,
        code: RefusalCode,
    ) -> Result<(), FollowerError> {
        let read = ReadOrder {
            shard: self.member.shard,
            request,
        };
        let order_copy: Result<OrderForMember, LinkError> =
            link.call(calls::READ_ORDER, &read).await;
        match order_copy {
            Ok(order_copy) => {
                let judgement = Judgement::refused(request, code);
                self.post_assessment(link, judgement, &order_copy).await
            }
            Err(failure) => tolerate_refusal(self.member.shard, "a refused order", Err(failure)),
        }
    }

    /// Signs and logs an assessment.
    async fn post_assessment(
        &self,
        link: &Link,
        judgement: Judgement,
        order_copy: &OrderForMember,
    ) -> Result<(), FollowerError> {
        let judgement = match judgement.disposition() {
            // The order was refused before any rule was evaluated. The assessment must still say
            // how long the order has to be kept secret from its subject.
            AssessedDisposition::Refuse {
                rule: AssessedDisposition::NO_RULE,
                ..
            } => judgement.with_secrecy(self.secret_until(order_copy).await),
            _ => judgement,
        };

        let posted = self.sign_and_post(link, &judgement, order_copy.turn).await;

        tolerate_refusal(self.member.shard, "an assessment", posted)
    }

    /// Returns the time until which an order is secret, if this approver can decrypt it.
    async fn secret_until(&self, order_copy: &OrderForMember) -> Option<Timestamp> {
        let member = &self.member;
        let pseudonyms = member.approver.pseudonyms.get(&member.shard.jurisdiction)?;
        let keys = member.approver.keys.lock().await;
        let request = &order_copy.request;
        let sealed = &order_copy.sealed;
        let opened = OpenedOrder::open(&keys, &member.trust, pseudonyms, request, sealed);
        opened.ok()?.secret_until()
    }

    async fn sign_and_post(
        &self,
        link: &Link,
        judgement: &Judgement,
        turn: u32,
    ) -> Result<(), LinkError> {
        let keys = self.member.approver.keys.lock().await;
        let assessment = keys.assess(judgement, self.member.seat, clock::now());
        drop(keys);
        let message = Assess {
            shard: self.member.shard,
            assessment,
            turn,
        };
        let _: RequestView = link.call(calls::ASSESS, &message).await?;
        Ok(())
    }

    /// Returns whether all of the leader's statements and panel decisions on a request have been
    /// folded. The latest of them is what triggered this assessment. If the approver answered
    /// without it, the leader would not ask again.
    async fn has_folded_statements(
        &self,
        connection: &LeaderConnection<'_>,
        request: RequestId,
    ) -> Result<bool, FollowerError> {
        let view = self.read_request(&connection.link, request).await?;
        let order_history = connection.log().order_history();
        let Some((case_view, folded)) = view.case.zip(order_history.case(request)) else {
            return Ok(false);
        };

        // A view also has the statements about the whole order, which ask for no assessment.
        let statements = case_view.statements.iter();
        let own = statements.filter(|statement| statement.request == request);
        Ok(own.count() <= folded.statements().len()
            && case_view.panel.len() <= folded.panel().len())
    }

    async fn read_request(
        &self,
        link: &Link,
        request: RequestId,
    ) -> Result<RequestView, LinkError> {
        let read = ReadRequest {
            shard: self.member.shard,
            request,
            unless: None,
            wait_ms: 0,
        };
        link.call(calls::READ_REQUEST, &read).await
    }

    fn judge_case(
        &self,
        follower: &LogFollower,
        request: &DisclosureRequest,
        case: &KnownCase,
    ) -> Option<Judgement> {
        let register = self.register();
        match Judgement::evaluate_to_sign(
            case,
            request,
            &self.case_sources(follower, &register),
            clock::now(),
        ) {
            Ok(judgement) => judgement,
            Err(PolicyRefusal::NoCopy(jurisdiction)) => {
                tracing::warn!(shard = %self.member.shard, of = %jurisdiction, "this member has no copy of the policy");
                Some(Judgement::without_policy(request.id()))
            }
            Err(_) => None,
        }
    }

    /// Decrypts this approver's copy of the order, checks that it names the request's subjects, and
    /// assembles the case for the rules.
    pub(crate) async fn known_case(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        order_copy: &OrderForMember,
        selection: SelectionId,
    ) -> Result<(SubjectsConfirmed, KnownCase), StepError> {
        let request = &order_copy.request;
        let jurisdiction = self.member.shard.jurisdiction;
        let approver = self.member.approver.clone();
        let Some(pseudonyms) = approver.pseudonyms.get(&jurisdiction) else {
            // A missing pseudonym key is already refused at startup. No subject can be confirmed
            // without it.
            return Err(StepError::Behind);
        };

        // The order is sealed under the newest certificate, which may not have been fetched if all
        // the records are under older ones.
        if !certificates
            .verified()
            .contains_key(&order_copy.sealed.certificate)
        {
            certificates.fetch_certificates(connection).await?;
        }

        let keys = approver.keys.lock().await;
        let opened = SubjectsConfirmed::verify(
            &keys,
            &self.member.trust,
            pseudonyms,
            request,
            &order_copy.sealed,
        );

        drop(keys);
        let opened = match opened {
            Err(SubjectRefusal::NotFound) => {
                let files = self.read_files(&connection.link, request.id()).await?;
                let follower = connection.log();
                let own_sources = (
                    &self.member.trust,
                    pseudonyms,
                    &self.member.policies,
                    follower,
                );

                run_blocking_in_place(|| {
                    approver.confirm_search_results(order_copy, &files, own_sources)
                })?
                .map_err(FollowerError::from)?
            }
            opened => opened,
        };

        let subjects = opened.map_err(refusal_error)?;
        let unread = if subjects.has_order() {
            self.earlier_requests_to_fetch(connection.log(), request)
        } else {
            let follower = connection.log();
            let earlier = &self.earlier;
            let seat = self.member.seat;
            earlier.unread_releases(follower, seat, request.id())
        };
        self.read_earlier(connection, unread).await?;
        if subjects.has_order() {
            let retractions = connection.read_retractions().await?;
            self.earlier.add_retractions(&retractions);
        }

        // Cache this request, so that it counts towards today's budget without being fetched again.
        self.earlier.add(request);

        // People edit the register while the approver runs, so it is read afresh for each order. A
        // request without an order does not need it.
        let register = if subjects.has_order() {
            self.register()
        } else {
            Arc::default()
        };

        let files = self.fetch_attachments(&connection.link, &subjects).await?;
        let sources = self.case_sources(connection.log(), &register);

        // Do not wait for the verifier, because the log must be cosigned in the meantime.
        let find_seal: SealFinder = |files, signers, at| {
            bailiwick_sandbox_client::find_seal(files, signers, at, Duration::ZERO)
        };
        let assemble =
            || KnownCase::assemble(&subjects, request, selection, &files, find_seal, &sources);
        let case = match files.is_empty() {
            true => assemble(),
            // Decrypting large files is slow.
            false => run_blocking_in_place(assemble)?,
        };

        if matches!(case, Err(CaseRefusal::Seal(SealFailure::Pending))) {
            self.is_waiting_for_verifier = true;
            return Err(StepError::Behind);
        }

        Ok((subjects, case.map_err(refusal_error)?))
    }

    /// Fetches the attachments of an order that no officer signed, because one of them may carry
    /// the authority's seal. If the vaults have no files, that proves nothing either way.
    async fn fetch_attachments(
        &self,
        link: &Link,
        subjects: &SubjectsConfirmed,
    ) -> Result<Vec<SealedFile>, LinkError> {
        if subjects.has_unsigned_order() {
            self.read_files(link, subjects.request()).await
        } else {
            Ok(Vec::new())
        }
    }

    /// Fetches an order's attachments from the vaults, together with the file that shows which
    /// subjects a search found.
    async fn read_files(
        &self,
        link: &Link,
        request: RequestId,
    ) -> Result<Vec<SealedFile>, LinkError> {
        let shard = self.member.shard;
        let read = ReadFiles { shard, request };
        link.call(calls::READ_FILES, &read).await
    }

    fn case_sources<'a>(
        &'a self,
        follower: &'a LogFollower,
        register: &'a Register,
    ) -> CaseSources<'a> {
        CaseSources {
            trust: &self.member.trust,
            register,
            policies: &self.member.policies,
            follower,
            earlier: &self.earlier,
        }
    }

    /// Returns the requests that were logged before `request`, and must be fetched to check it.
    fn earlier_requests_to_fetch(
        &self,
        follower: &LogFollower,
        request: &DisclosureRequest,
    ) -> Vec<RequestId> {
        follower
            .facts()
            .request(request.id())
            .and_then(|history| history.logged())
            .map_or_else(Vec::new, |place| {
                self.earlier.to_fetch(follower, place, request)
            })
    }

    /// Fetches earlier requests. A request that the leader withholds or substitutes stays unread,
    /// and no rule treats an unread request as a pass. A request that ended so long ago that the
    /// vaults have forgotten it blocks nothing.
    async fn read_earlier(
        &mut self,
        connection: &LeaderConnection<'_>,
        unread: Vec<RequestId>,
    ) -> Result<(), FollowerError> {
        for earlier in unread {
            match self.read_request(&connection.link, earlier).await {
                Ok(view) => {
                    if let Err(error) = self.earlier.add_fetched(earlier, &view.request) {
                        tracing::error!(shard = %self.member.shard, %error, "alarm: the vaults withhold an earlier request");
                    }
                    self.earlier.note_state(earlier, view.state);
                }
                Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
                    let follower = connection.log();
                    let is_missing = matches!((&refusal).into(), VaultRefusal::NotFound(_));
                    if !is_missing || !self.earlier.note_missing(follower, earlier) {
                        tracing::error!(shard = %self.member.shard, request = %earlier, %refusal, "cannot read an earlier request");
                    }
                }
                Err(error) => return Err(error.into()),
            }
        }

        Ok(())
    }

    /// Reads this approver's register of authorities. If the file cannot be read, returns an empty
    /// register.
    fn register(&self) -> Arc<Register> {
        read_register(&self.member.approver.config, &self.member.trust).unwrap_or_else(|error| {
            let error = format!("{error:#}");
            tracing::error!(shard = %self.member.shard, error, "cannot use the register of authorities, so no authority is known");
            Arc::default()
        })
    }
}
