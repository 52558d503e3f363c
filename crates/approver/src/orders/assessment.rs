//! The orders behind requests, as an approver looks at them: it opens its own sealed copy, reads what was
//! asked before, and says what it found before anybody decides. Before a release it looks again. The
//! checks are `bailiwick-disclosure`'s; here is only what must be fetched, and when.

use bailiwick_api::Refusal;
use bailiwick_api::order::{Assess, OrderForMember, ReadFiles, ReadOrder, SealedFile};
use bailiwick_api::request::{ReadRequest, RequestView};
use bailiwick_disclosure::checks::PolicyRefusal;
use bailiwick_disclosure::{
    CaseRefusal, CaseSources, Judgement, KnownCase, OpenedOrder, ReleaseRefusal, SubjectRefusal,
    SubjectsConfirmed,
};
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::Register;
use bailiwick_service::clock;
use bailiwick_transport::Operation;
use bailiwick_types::{RejectionCode, RequestId, SelectionId, Timestamp};

use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, in_place, tolerate_refusal,
};
use crate::read_register;
use crate::release::checks::{StepError, refused};

/// Most requests that wait for this member's word at once; the busiest day has a few hundred.
const PENDING_ORDERS: usize = 16_384;

impl JurisdictionFollower {
    /// Orders of these requests wait for this member's word. A hint only: bounded, because the leader
    /// is not trusted.
    pub(crate) fn note_orders(&mut self, requests: Vec<RequestId>) {
        for request in requests {
            if self.orders.len() < PENDING_ORDERS {
                self.orders.insert(request);
            }
        }
    }

    /// Assesses every noted request whose leaves were folded.
    pub(crate) async fn assess_orders(&mut self, link: &Link) -> Result<(), FollowerError> {
        if self.resting.is_some() {
            return Ok(());
        }
        for request in self.orders.clone() {
            match self.assess(link, request).await {
                Ok(true) => {
                    self.orders.remove(&request);
                }
                Ok(false) => {}
                Err(FollowerError::Link(LinkError::Refused(refusal)))
                    if !refusal.is_transient() =>
                {
                    tracing::warn!(shard = %self.shard, %request, %refusal, "cannot read or assess an order");
                    self.orders.remove(&request);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Says what it found about one order; `false` while the log that says so is not folded.
    async fn assess(&mut self, link: &Link, request: RequestId) -> Result<bool, FollowerError> {
        let read = ReadOrder {
            shard: self.shard,
            request,
        };
        let found: OrderForMember = link.call(Operation::ReadOrder, &read).await?;
        if found.request.id() != request {
            return Err(LinkError::Malformed.into());
        }
        if !self.has_folded_statements(link, request).await? {
            return Ok(false);
        }
        let frozen = self
            .log
            .follower()
            .facts()
            .request(request)
            .and_then(|history| history.selections().first());
        let Some((selection, _)) = frozen else {
            return Ok(false);
        };
        let selection = selection.id();
        let judged = match self.known_case(link, &found, selection).await {
            Ok((_, case)) => self.judge(&found.request, &case),
            Err(StepError::Refused(ReleaseRefusal::Case(CaseRefusal::NotLogged))) => None,
            Err(StepError::Refused(ReleaseRefusal::Subjects(refusal))) => {
                Some(Judgement::of_subjects(request, &refusal))
            }
            Err(StepError::Refused(ReleaseRefusal::Case(refusal))) => {
                Some(Judgement::of_case(request, &refusal))
            }
            Err(StepError::Follower(error)) => return Err(error),
            Err(StepError::Refused(_) | StepError::Behind) => None,
        };
        let Some(judgement) = judged else {
            return Ok(false);
        };
        let disposition = judgement.disposition().as_str();
        tracing::info!(shard = %self.shard, %request, disposition, "assessed an order");
        self.approver.metrics.assessed(disposition);
        self.post(link, judgement, &found).await?;
        Ok(true)
    }

    /// Signs and logs why a request is not answered by this member, whether an order came with it or not.
    pub(crate) async fn refuse_order(
        &self,
        link: &Link,
        request: RequestId,
        code: RefusalCode,
    ) -> Result<(), FollowerError> {
        let read = ReadOrder {
            shard: self.shard,
            request,
        };
        let found: Result<OrderForMember, LinkError> = link.call(Operation::ReadOrder, &read).await;
        match found {
            Ok(found) => {
                let judgement = Judgement::refused(request, code);
                self.post(link, judgement, &found).await
            }
            Err(failure) => tolerate_refusal(self.shard, "a refused order", Err(failure)),
        }
    }

    /// Signs and logs what was found. Until the last vault is upgraded, without what earlier builds cannot read: a
    /// request does not wait for that.
    async fn post(
        &self,
        link: &Link,
        judgement: Judgement,
        found: &OrderForMember,
    ) -> Result<(), FollowerError> {
        let judgement = match judgement.disposition() {
            // The order was not judged, and may be secret all the same.
            AssessedDisposition::Refuse { rule: 0, .. } => {
                judgement.with_secrecy(self.secret_until(found).await)
            }
            _ => judgement,
        };
        let mut posted = self.sign_and_post(link, &judgement, found.turn).await;
        if let Err(LinkError::Refused(Refusal::Rejected { code, .. })) = &posted
            && *code == RejectionCode::UpgradeFirst
        {
            let readable = judgement.without_notice();
            posted = self.sign_and_post(link, &readable, found.turn).await;
        }
        tolerate_refusal(self.shard, "an assessment", posted)
    }

    /// Until when an order is secret, as far as this member can open it.
    async fn secret_until(&self, found: &OrderForMember) -> Option<Timestamp> {
        let pseudonyms = self.approver.pseudonyms.get(&self.shard.jurisdiction)?;
        let keys = self.approver.keys.lock().await;
        let (request, sealed) = (&found.request, &found.sealed);
        let opened = OpenedOrder::open(&keys, &self.trust, pseudonyms, request, sealed);
        opened.ok()?.secret_until()
    }

    async fn sign_and_post(
        &self,
        link: &Link,
        judgement: &Judgement,
        turn: u32,
    ) -> Result<(), LinkError> {
        let keys = self.approver.keys.lock().await;
        let assessment = keys.assess(judgement, self.seat, clock::now());
        drop(keys);
        let message = Assess {
            shard: self.shard,
            assessment,
            turn,
        };
        let _: RequestView = link.call(Operation::Assess, &message).await?;
        Ok(())
    }

    /// Whether everything that the leader has of people's words is folded: this member was asked because
    /// of the last of them, and would be asked no more after an answer without it.
    async fn has_folded_statements(
        &self,
        link: &Link,
        request: RequestId,
    ) -> Result<bool, FollowerError> {
        let shown = self.read_request(link, request).await?;
        let order_history = self.log.follower().order_history();
        let Some((stated, folded)) = shown.case.zip(order_history.case(request)) else {
            return Ok(false);
        };
        Ok(stated.statements.len() <= folded.statements().len()
            && stated.panel.len() <= folded.panel().len())
    }

    async fn read_request(
        &self,
        link: &Link,
        request: RequestId,
    ) -> Result<RequestView, LinkError> {
        let read = ReadRequest {
            shard: self.shard,
            request,
            unless: None,
            wait_ms: 0,
        };
        link.call(Operation::ReadRequest, &read).await
    }

    fn judge(&self, request: &DisclosureRequest, case: &KnownCase) -> Option<Judgement> {
        let register = self.register();
        match Judgement::of(case, request, &self.sources(&register), clock::now()) {
            Ok(judgement) => Some(judgement),
            Err(PolicyRefusal::NoCopy(of)) => {
                tracing::warn!(shard = %self.shard, %of, "this member has no copy of the policy");
                Some(Judgement::without_policy(request.id()))
            }
            Err(_) => None,
        }
    }

    /// Opens the own copy of what was sealed, compares the subjects, and assembles the case.
    pub(crate) async fn known_case(
        &mut self,
        link: &Link,
        found: &OrderForMember,
        selection: SelectionId,
    ) -> Result<(SubjectsConfirmed, KnownCase), StepError> {
        let (request, jurisdiction) = (&found.request, self.shard.jurisdiction);
        let approver = self.approver.clone();
        let Some(pseudonyms) = approver.pseudonyms.get(&jurisdiction) else {
            // Refused at the start; nothing is confirmed without it.
            return Err(StepError::Behind);
        };
        // Sealed under the newest certificate: the records may all be under others.
        if !self.certificates.contains_key(&found.sealed.certificate) {
            self.fetch_certificates(link).await?;
        }
        let keys = approver.keys.lock().await;
        let opened =
            SubjectsConfirmed::verify(&keys, &self.trust, pseudonyms, request, &found.sealed);
        drop(keys);
        let opened = match opened {
            Err(SubjectRefusal::NotFound) => {
                let files = self.read_files(link, request.id()).await?;
                let follower = self.log.follower();
                let own = (&self.trust, pseudonyms, &self.policies, follower);
                in_place(|| approver.confirm_found(found, &files, own))?
                    .map_err(FollowerError::from)?
            }
            opened => opened,
        };
        let subjects = opened.map_err(refused)?;
        let unread = match subjects.has_order() {
            true => self.unread_before(request.id()),
            false => {
                let follower = self.log.follower();
                let (earlier, seat) = (&self.earlier, self.seat);
                earlier.unread_releases(follower, seat, request.id())
            }
        };
        self.read_earlier(link, unread).await?;
        // What is answered now need not be shown again to count in this day's budget.
        self.earlier.note(request);
        // People change the file while this runs: it is read for each order, and for nothing else.
        let register = match subjects.has_order() {
            true => self.register(),
            false => Register::default(),
        };
        let files = self.files(link, &subjects).await?;
        let sources = self.sources(&register);
        let assemble = || KnownCase::assemble(&subjects, request, selection, &files, &sources);
        let case = match files.is_empty() {
            true => assemble(),
            // Seals on long files take a while to verify.
            false => in_place(assemble)?,
        };
        Ok((subjects, case.map_err(refused)?))
    }

    /// The files that came with an order that no officer signed: one of them may have its authority's seal. Vaults that keep
    /// none of them prove nothing.
    async fn files(
        &self,
        link: &Link,
        subjects: &SubjectsConfirmed,
    ) -> Result<Vec<SealedFile>, LinkError> {
        match subjects.has_unsigned_order() {
            true => self.read_files(link, subjects.request()).await,
            false => Ok(Vec::new()),
        }
    }

    /// What the vaults keep of the files that came with an order, with what shows who was found.
    async fn read_files(
        &self,
        link: &Link,
        request: RequestId,
    ) -> Result<Vec<SealedFile>, LinkError> {
        let shard = self.shard;
        let read = ReadFiles { shard, request };
        match link.call(Operation::ReadFiles, &read).await {
            Err(LinkError::NotServed | LinkError::Refused(Refusal::NotFound(_))) => Ok(Vec::new()),
            files => files,
        }
    }

    fn sources<'a>(&'a self, register: &'a Register) -> CaseSources<'a> {
        CaseSources {
            trust: &self.trust,
            register,
            policies: &self.policies,
            follower: self.log.follower(),
            earlier: &self.earlier,
        }
    }

    /// Every request that the log had before this one and that was not read.
    fn unread_before(&self, request: RequestId) -> Vec<RequestId> {
        let follower = self.log.follower();
        follower
            .facts()
            .request(request)
            .and_then(|history| history.logged())
            .map_or_else(Vec::new, |place| self.earlier.unread(follower, place))
    }

    /// Reads earlier requests. One that a leader does not show, or shows another one for, stays unread: nobody has
    /// looked then, which no rule takes for a pass. One that ended so long ago that vaults forget it stops nothing.
    async fn read_earlier(
        &mut self,
        link: &Link,
        unread: Vec<RequestId>,
    ) -> Result<(), FollowerError> {
        for earlier in unread {
            match self.read_request(link, earlier).await {
                Ok(view) => {
                    if let Err(error) = self.earlier.learn(earlier, &view.request) {
                        tracing::error!(shard = %self.shard, %error, "alarm: the vaults withhold an earlier request");
                    }
                }
                Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
                    let follower = self.log.follower();
                    let is_missing = matches!(refusal, Refusal::NotFound(_));
                    if !is_missing || !self.earlier.note_missing(follower, earlier) {
                        tracing::error!(shard = %self.shard, request = %earlier, %refusal, "cannot read an earlier request");
                    }
                }
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    /// The own register. Without a file that can be read no authority is known.
    fn register(&self) -> Register {
        read_register(&self.approver.config, &self.trust).unwrap_or_else(|error| {
            let error = format!("{error:#}");
            tracing::error!(shard = %self.shard, error, "cannot use the register of authorities, so no authority is known");
            Register::default()
        })
    }
}
