//! Assembles the facts of a case, which an approver needs to evaluate the policy's rules.
//!
//! The approver takes nothing on a vault's word. It reads the order from its own encrypted copy,
//! and looks up the authority and the officer in its own register. It takes statements and the
//! rights panel's decisions from its own copy of the audit log, and counts them only if its trust
//! file allows the signer to make them.
//!
//! The rules themselves are in `bailiwick-policy`. The request's subjects are checked earlier, by
//! [`SubjectsConfirmed`].

pub mod assess;
mod contacts;
pub mod earlier_requests;
pub mod found;
pub(crate) mod last_address;
pub mod links;
pub mod panel_refusals;
pub(crate) mod received_files;
mod scope;
pub mod subjects;
mod unsigned_emergencies;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::order::{CaseDocument, OrderDocument, SealedFile, attachments_digest};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::people::PanelMember;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{
    OfficerSignature, OrderTicket, OrderValidation, TicketError, TicketPriority,
};
use bailiwick_policy::case::{
    AuthorityFact, CallbackFact, CaseFacts, DocumentFact, EarlierFact, Ending, EnforcingAnswer,
    HoldFact, NoticeFact, NotificationFact, OfficerFact, SignedBy,
};
use bailiwick_policy::law::CategoryTerms;
use bailiwick_policy::order::Validator;
use bailiwick_policy::panel::demanding_panel;
use bailiwick_policy::vocabulary::{AuthorityStatus, Party, Priority};
use bailiwick_policy::{
    AuthorityEntry, Deadlines, IntakeFindings, Law, OfficerEntry, Order, OrderRefusal, Policy,
    Register,
};
use bailiwick_types::seal::{Revocation, SealFailure};
use bailiwick_types::{Name, RequestId, SelectionId, Timestamp};

use crate::case::received_files::ReceivedFiles;
pub use crate::case::received_files::SealFinder;
use crate::earlier_requests::{Asker, EarlierRequests, Endings};
use crate::facts::{LeafPlace, utc_day};
use crate::follower::LogFollower;
use crate::follower::ended_requests::OFFICER_KNOWN;
use crate::order_history::CaseHistory;
use crate::subjects::SubjectsConfirmed;
use crate::trust::{JurisdictionTrust, PolicyCopies, Seat};

/// The approver's own data, from which it assembles the facts of a case.
#[derive(Clone, Copy, Debug)]
pub struct CaseSources<'a> {
    /// The approver's trust file.
    pub trust: &'a JurisdictionTrust,
    /// The approver's register of authorities.
    pub register: &'a Register,
    /// The approver's copies of the policies.
    pub policies: &'a PolicyCopies,
    /// The approver's view of the audit log.
    pub follower: &'a LogFollower,
    /// The requests whose content the approver has read.
    pub earlier: &'a EarlierRequests,
}

impl<'a> CaseSources<'a> {
    /// Returns the law of the state that issued the order, and that law's terms for the category of
    /// data that the request asks for.
    pub(crate) fn law_and_terms(
        &self,
        request: &DisclosureRequest,
        order: &Order,
    ) -> Option<(&'a Law, &'a CategoryTerms)> {
        let policy = self
            .policies
            .for_forum(request.forum, request.jurisdiction)?;
        let law = policy.law()?;
        let category = policy.category_of(request, Some(order));
        let terms = law.instruments.get(&order.instrument)?.terms(category)?;
        Some((law, terms))
    }
}

/// The facts of a case, as one approver has established them from its own data. Only
/// [`KnownCase::assemble`] creates this type.
#[derive(Clone)]
pub struct KnownCase {
    request: RequestId,
    selection: SelectionId,
    seat: Seat,
    asker: Asker,
    facts: Option<CaseFacts>,
    people: u32,
    repeated_subjects: usize,
}

/// The reason that an order is not accepted as the basis of a request. No variant names an account.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CaseRefusal {
    /// The subjects were confirmed for another request.
    #[error("the subjects were confirmed for another request")]
    OtherRequest,
    /// The request or its selection is not in the approver's copy of the audit log.
    #[error("the request or its selection is not logged")]
    NotLogged,
    /// The request has an order, but no ticket for it is logged, so the order could not be counted
    /// against any limit.
    #[error("ticket: no ticket was logged for the order")]
    NoTicket,
    /// The logged ticket is not the one that was sealed with the order.
    #[error("ticket: the logged ticket differs from the one that came with the order")]
    OtherTicket,
    /// The logged number of subjects differs from the number in the request.
    #[error("order.subjects: the logged number of subjects differs from the request's")]
    SubjectCount,
    /// The ticket has the digest of a different order, so the signed order is not the one that was
    /// sent to the approver.
    #[error("ticket.order: the digest belongs to another order")]
    OtherOrder,
    /// The order cannot be parsed.
    #[error("order: {0}")]
    Order(#[from] OrderRefusal),
    /// The findings that the clerk entered cannot be parsed.
    #[error("findings: malformed")]
    Findings,
    /// The named field of the order differs from the ticket or the request.
    #[error("{0}: the order differs from its ticket or the request")]
    Differs(&'static str),
    /// The request asks for more than the order.
    #[error("{0}: the request asks for more than the order")]
    Beyond(&'static str),
    /// The order for the last address has opened another minute of one of the accounts, or still
    /// may.
    #[error("scope.last_address: this order was entered before, for another minute")]
    SecondMinute,
    /// It is not known whether the order's files have the seal that it needs.
    /// [`SealFailure::Pending`] is not final, and the driver must try again.
    #[error("seal: {0}")]
    Seal(#[from] SealFailure),
}

impl CaseRefusal {
    /// Returns the refusal code that is reported to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::OtherRequest | Self::NotLogged | Self::Findings | Self::Seal(_) => {
                RefusalCode::ManifestErrors
            }
            Self::NoTicket
            | Self::OtherTicket
            | Self::SubjectCount
            | Self::OtherOrder
            | Self::Differs(_) => RefusalCode::Authenticity,
            Self::Order(refusal) => refusal.code,
            Self::Beyond(_) => RefusalCode::Overbroad,
            Self::SecondMinute => RefusalCode::Duplicate,
        }
    }
}

impl KnownCase {
    /// Assembles the case of a request whose subjects are confirmed.
    ///
    /// If the request has no order, the case has no facts, and every rule about orders fails.
    /// `files` are the order's encrypted attachments, as the vaults stored them. They are used only
    /// if no officer signed the order.
    ///
    /// # Errors
    /// Returns [`CaseRefusal`] if the order, its ticket, the request and the log do not match.
    pub fn assemble(
        subjects: &SubjectsConfirmed,
        request: &DisclosureRequest,
        selection: SelectionId,
        files: &[SealedFile],
        find_seal: SealFinder,
        sources: &CaseSources<'_>,
    ) -> Result<Self, CaseRefusal> {
        let id = request.id();
        if subjects.request() != id {
            return Err(CaseRefusal::OtherRequest);
        }

        let place = sources
            .follower
            .facts()
            .request(id)
            .filter(|history| history.selection(selection).is_some())
            .and_then(|history| history.logged())
            .ok_or(CaseRefusal::NotLogged)?;

        let document = subjects.document();
        let logged = sources.follower.order_history().case(id);
        let facts = match &document.case {
            // Reports count a request by its ticket, which could call it a drill.
            None if logged.and_then(CaseHistory::order).is_some() => {
                return Err(CaseRefusal::OtherTicket);
            }
            None => None,
            Some(case) => {
                let logged = logged.ok_or(CaseRefusal::NoTicket)?;
                let order = read_order(case, logged, request)?;
                scope::check_scope(&order, request, subjects, place, sources)?;
                subjects
                    .last_addresses()
                    .check_order(&order, request, place, sources)?;

                let assembly = CaseAssembly {
                    sources,
                    request,
                    selection,
                    place,
                    logged,
                    case,
                    files,
                    find_seal,
                };
                Some(assembly.collect_facts(subjects, order)?)
            }
        };

        Ok(Self {
            request: id,
            selection,
            seat: subjects.seat(),
            asker: sources
                .earlier
                .asking_authority(sources.follower, subjects.seat(), request),
            facts,
            people: subjects.people(),
            repeated_subjects: subjects.repeated_subjects(),
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the id of the selection for which the rights panel's decisions were counted.
    pub fn selection(&self) -> SelectionId {
        self.selection
    }

    /// Returns the seat of the approver that assembled the case.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Returns the requesting party, for the daily budgets.
    pub(crate) fn asker(&self) -> &Asker {
        &self.asker
    }

    /// Returns the facts for the policy's rules, or `None` if the request has no order.
    pub fn facts(&self) -> Option<&CaseFacts> {
        self.facts.as_ref()
    }

    /// Returns the value of [`SubjectsConfirmed::people`].
    pub(crate) fn people(&self) -> u32 {
        self.people
    }

    /// Returns the value of [`SubjectsConfirmed::repeated_subjects`].
    pub(crate) fn repeated_subjects(&self) -> usize {
        self.repeated_subjects
    }
}

bailiwick_types::debug_as!(KnownCase as case: "KnownCase({:?}, redacted)", case.request);

/// Parses the order in a document, and checks that it matches the logged ticket and the request.
fn read_order(
    case: &CaseDocument,
    logged: &CaseHistory,
    request: &DisclosureRequest,
) -> Result<Order, CaseRefusal> {
    let (logged, _) = logged.order().ok_or(CaseRefusal::NoTicket)?;
    if logged.ticket != case.ticket {
        return Err(CaseRefusal::OtherTicket);
    }

    // These subjects were already confirmed as the order's accounts, or as the users of its numbers
    // and addresses.
    if usize::from(logged.subjects) != request.subject_count() {
        return Err(CaseRefusal::SubjectCount);
    }
    if case.ticket.order != case.order_digest() {
        return Err(CaseRefusal::OtherOrder);
    }

    let text = std::str::from_utf8(&case.order).map_err(|_| CaseRefusal::Differs("order"))?;
    let order = Order::parse(text)?;
    check_names(&order, &case.ticket, request)?;
    Ok(order)
}

/// Checks that the ticket and the request, which the vaults can see, agree with the order.
fn check_names(
    order: &Order,
    ticket: &OrderTicket,
    request: &DisclosureRequest,
) -> Result<(), CaseRefusal> {
    let priority = match order.priority {
        Priority::Routine => TicketPriority::Routine,
        Priority::High => TicketPriority::High,
        Priority::Emergency => TicketPriority::Emergency,
    };

    let same = [
        (
            "forum",
            order.forum == ticket.forum && order.forum == request.forum,
        ),
        ("instrument", order.instrument == ticket.instrument),
        (
            "authority",
            order.authority == ticket.authority && order.authority == request.authority,
        ),
        ("officer", order.officer == ticket.officer),
        ("priority", priority == ticket.priority),
    ];

    match same.into_iter().find(|(_, same)| !same) {
        Some((field, _)) => Err(CaseRefusal::Differs(field)),
        None => Ok(()),
    }
}

/// The inputs from which the facts of one case are assembled.
struct CaseAssembly<'a> {
    sources: &'a CaseSources<'a>,
    request: &'a DisclosureRequest,
    selection: SelectionId,
    place: LeafPlace,
    logged: &'a CaseHistory,
    case: &'a CaseDocument,
    files: &'a [SealedFile],
    find_seal: SealFinder,
}

/// The evidence that an order is genuine: its signer and the time of signing.
struct OrderEvidence {
    signed_by: SignedBy,
    signed_at: Timestamp,
    /// The start (inclusive) and end (exclusive) of the time in which the signer could sign.
    validity: (Timestamp, Timestamp),
    validated_by: Option<Validator>,
}

impl CaseAssembly<'_> {
    fn collect_facts(
        &self,
        subjects: &SubjectsConfirmed,
        order: Order,
    ) -> Result<CaseFacts, CaseRefusal> {
        let findings =
            IntakeFindings::from_bytes(&self.case.findings).map_err(|_| CaseRefusal::Findings)?;
        let register = self.sources.register;
        let authority = register.authority(&order.authority);
        let officer = register.officer(&order.authority, &order.officer);
        let endings = Endings::collect(
            self.sources,
            self.request,
            subjects.case_hash,
            order.issued_at,
            |entry| self.unmet_validation_deadline(&order, entry),
        );

        Ok(CaseFacts {
            needs_panel_elsewhere: self.needs_panel_elsewhere(&order, &findings),
            arrived_at: findings.arrived_at,
            authority: authority.map(|entry| self.authority_fact(entry)),
            officer: officer.map(|entry| self.officer_fact(&order, entry)),
            document: self.document_fact(subjects.document(), &order)?,
            callback: self.callback_fact(authority, &order),
            notification: self.notification_fact(&order),
            notice: self.notice_fact(&order),
            // An open request acts as a hold on its records from the time that it is logged.
            hold: Some(HoldFact {
                placed_at: self.place.logged_at,
                until: self.request.not_after,
            }),
            earlier: self.earlier_facts(subjects, &endings),
            dual_criminality: findings.dual_criminality,
            conflict: findings.conflict,
            protected: findings.protected,
            points: findings.points,
            validate_by: self.validation_deadline(&order).map(|own| {
                let earlier = endings.validation_due_after(self.place.logged_at);
                earlier.map_or(own, |earlier| earlier.min(own))
            }),
            unsigned_emergencies_today: authority
                .map_or(0, |entry| self.unsigned_emergencies_today(entry)),
            panel: self.clearing_panel_members(&endings),
            is_decided_before_ending: self.is_decided_before(&endings),
            panel_refusal: self.panel_refusal(subjects),
            order,
        })
    }

    /// Returns the related earlier requests, or `None` while one may be unread.
    fn earlier_facts(
        &self,
        subjects: &SubjectsConfirmed,
        endings: &Endings,
    ) -> Option<Vec<EarlierFact>> {
        let CaseSources {
            earlier, follower, ..
        } = self.sources;
        let mut facts =
            earlier.related_earlier_requests(follower, self.place, self.request, endings)?;

        // A request for an earlier minute can need fewer pseudonym keys than the one that was
        // objected to. It still asks for the same people.
        for fact in &mut facts {
            if fact.ending == Some(Ending::Objection) {
                fact.scope.retain(|line| !subjects.is_alias(line.subject));
            }
        }
        Some(facts)
    }

    /// Returns the policy that defines the order's instrument.
    fn forum_policy(&self, order: &Order) -> Option<&Policy> {
        let policies = self.sources.policies;
        policies.for_forum(order.forum, self.request.jurisdiction)
    }

    /// Returns whether another jurisdiction's policy sends this request to the rights panel. Intake
    /// has all policies, and its word can only add the panel. In the authority's own state, which
    /// is normally the lead, the approver also checks the policies of which it has copies.
    fn needs_panel_elsewhere(&self, order: &Order, findings: &IntakeFindings) -> bool {
        let here = self.request.jurisdiction;
        let copies = self.sources.policies.all();
        findings.needs_panel_elsewhere
            || (here == order.forum && !demanding_panel(here, order, findings, &copies).is_empty())
    }

    /// Returns the evidence that the order is genuine. This is the officer's signature or, for an
    /// unsigned order, a substitute that the issuing state's policy accepts. The authority's seal
    /// is preferred to a call-back.
    fn document_fact(
        &self,
        document: &OrderDocument,
        order: &Order,
    ) -> Result<Option<DocumentFact>, SealFailure> {
        let evidence = match self.case.ticket.verify() {
            Ok(signed) => Some(self.officers_signature(order, signed)),
            Err(TicketError::Unsigned) => self.signature_substitute(document, order)?,
            Err(TicketError::Signature(_)) => None,
        };

        let Some(evidence) = evidence else {
            return Ok(None);
        };

        let (certificate_from, certificate_until) = evidence.validity;
        Ok(Some(DocumentFact {
            digest: document.digest(),
            attachments: attachments_digest(&document.attachments),
            signed_by: evidence.signed_by,
            signed_at: evidence.signed_at,
            certificate_from,
            certificate_until,
            validated_by: evidence.validated_by,
        }))
    }

    /// Returns the evidence for an unsigned order. The policy of the state that issued the order
    /// decides whether an electronic seal or a call-back may replace the officer's signature. If it
    /// accepts neither, the order must also count as unsigned under the policy of the jurisdiction
    /// that keeps the records.
    fn signature_substitute(
        &self,
        document: &OrderDocument,
        order: &Order,
    ) -> Result<Option<OrderEvidence>, SealFailure> {
        let policy = self.forum_policy(order);
        let Some(instrument) =
            policy.and_then(|policy| policy.law()?.instruments.get(&order.instrument))
        else {
            return Ok(None);
        };

        let by_call = instrument.accepts_call_backs && !document.attachments.is_empty();

        // A seal must not make an emergency fail that would be accepted without it.
        let accepted = self.emergency_evidence(order);
        let needs_call =
            order.priority == Priority::Emergency && accepted.by_call_back && !accepted.by_seal;
        let seal = if instrument.accepts_seals && !needs_call {
            self.seal(document, order)
        } else {
            Ok(None)
        };

        match seal {
            // A call-back does not depend on files that the verifier cannot read.
            Ok(None) | Err(SealFailure::TooSlow | SealFailure::Crashed) if by_call => {
                Ok(Some(self.transcription_evidence(order)))
            }
            seal => seal,
        }
    }

    fn officers_signature(&self, order: &Order, signed: &OfficerSignature) -> OrderEvidence {
        // A key's validity comes from the register. An unregistered key is never valid.
        let register = self.sources.register;
        let officer = register.officer(&order.authority, &order.officer);
        let unpinned = (signed.signed_at, signed.signed_at);
        OrderEvidence {
            signed_by: SignedBy::Officer(signed.key),
            signed_at: signed.signed_at,
            validity: officer.map_or(unpinned, |pinned| (pinned.valid_from, pinned.valid_until)),
            validated_by: self.validating_authority(order),
        }
    }

    /// Returns evidence from the authority's electronic seal on one of the order's files, if there
    /// is such a seal.
    fn seal(
        &self,
        document: &OrderDocument,
        order: &Order,
    ) -> Result<Option<OrderEvidence>, SealFailure> {
        let files = ReceivedFiles::open(document, self.files);
        let received_at = self.place.logged_at;
        let Some(authority) = self.sources.register.authority(&order.authority) else {
            return Ok(None);
        };
        let Some((file, seal)) =
            files.find_file_signed_by(authority, received_at, self.find_seal)?
        else {
            return Ok(None);
        };

        let (validated_by, validation) = match self.sealing_validator(order, &files)? {
            Some((validator, file)) => (Some(validator), Some(file)),
            None => (self.validating_authority(order), None),
        };

        Ok(Some(OrderEvidence {
            signed_by: SignedBy::Seal {
                file,
                validation,
                not_revoked: seal.revocation == Revocation::NotRevoked,
            },
            signed_at: seal.signed_at.unwrap_or(received_at),
            validity: (seal.valid_from, seal.valid_until),
            validated_by,
        }))
    }

    /// Returns the evidence for an order that a clerk typed in.
    ///
    /// The transcription counts as signed only if the signer is the person who entered the request.
    /// Otherwise a clerk could enter an order under another name, and then make the call-back too.
    fn transcription_evidence(&self, order: &Order) -> OrderEvidence {
        let is_signed = self.valid_statements().any(|(statement, _)| {
            statement.what == Stated::Transcribed && statement.by == self.request.entered_by
        });
        // A transcription has no certificate, so it is valid from its receipt until the request
        // expires.
        let received_at = self.place.logged_at;
        OrderEvidence {
            signed_by: SignedBy::Transcription { is_signed },
            signed_at: received_at,
            validity: (received_at, self.request.not_after),
            validated_by: self
                .validator_confirmed_by_call(order)
                .or_else(|| self.validating_authority(order)),
        }
    }

    /// Returns the register entry of the validating authority that an unsigned order names.
    fn validator_to_call(&self, order: &Order) -> Option<&AuthorityEntry> {
        let validator_name = order.validator.as_ref()?;
        let entry = self.sources.register.authority(&validator_name.authority)?;
        self.case.ticket.signature.is_none().then_some(entry)
    }

    /// Returns the validating authority of an unsigned order, if it confirmed the order in the last
    /// call to its registered contact. A call by the clerk who entered the request does not count.
    fn validator_confirmed_by_call(&self, order: &Order) -> Option<Validator> {
        let entry = self.validator_to_call(order)?;
        let issuer = self.sources.register.authority(&order.authority);
        let call = self
            .callback_statements()
            .rfind(|call| contacts::reached(entry, issuer, &call.contact))?;
        let counts = call.confirmed
            && call.by != self.request.entered_by
            && self.authority_status(entry) == AuthorityStatus::Active;
        counts.then(|| Validator {
            kind: entry.kind,
            authority: entry.name.clone(),
        })
    }

    /// Returns the validating authority that the order names, and the number of the file that it
    /// signed or sealed. Returns `None` if there is no such file.
    fn sealing_validator(
        &self,
        order: &Order,
        files: &ReceivedFiles,
    ) -> Result<Option<(Validator, u8)>, SealFailure> {
        let named = order.validator.as_ref();
        let Some(entry) = named.and_then(|named| self.sources.register.authority(&named.authority))
        else {
            return Ok(None);
        };
        let Some((file, _)) =
            files.find_file_signed_by(entry, self.place.logged_at, self.find_seal)?
        else {
            return Ok(None);
        };
        let validator = Validator {
            kind: entry.kind,
            authority: entry.name.clone(),
        };
        Ok((self.authority_status(entry) == AuthorityStatus::Active).then_some((validator, file)))
    }

    /// Returns an authority's status. The authority counts as suspended in two cases.
    ///
    /// If the approver's register entry is not the latest one logged, two people have changed the
    /// authority since, and it may not act until the register is updated. If the authority belongs
    /// to another state than the request names, its order would be judged under the wrong law.
    fn authority_status(&self, entry: &AuthorityEntry) -> AuthorityStatus {
        let is_latest = self
            .sources
            .follower
            .order_history()
            .authority(&entry.name)
            .is_none_or(|latest| latest == entry.digest());
        if is_latest && entry.forum == self.request.forum {
            entry.status
        } else {
            AuthorityStatus::Suspended
        }
    }

    fn authority_fact(&self, entry: &AuthorityEntry) -> AuthorityFact {
        let is_unsigned = self.case.ticket.signature.is_none();
        let logged = self.sources.follower.order_history().authority(&entry.name);
        AuthorityFact {
            is_logged: logged == Some(entry.digest()),
            name: entry.name.clone(),
            kind: entry.kind,
            status: self.authority_status(entry),
            key_pinned: !entry.keys.is_empty() || (is_unsigned && !entry.seals.is_empty()),
            competences: entry.competences.clone(),
            callback_contact: entry.contact_digest(),
        }
    }

    /// Returns the facts about an officer, including their earlier orders. Only orders signed with
    /// the officer's own key count, so an impostor can neither use up the officer's limit nor make
    /// a new officer appear established.
    fn officer_fact(&self, order: &Order, entry: &OfficerEntry) -> OfficerFact {
        let follower = self.sources.follower;
        let earlier = self.sources.earlier;
        let is_own_ticket = |ticket: &OrderTicket| {
            ticket.authority == order.authority && ticket.officer == order.officer
        };

        let mut earlier_orders = 0;
        let mut emergencies = Vec::new();
        for (logged, place) in follower.order_history().orders_of(&entry.key) {
            if place.index >= self.place.index
                || logged.ticket.order == self.case.ticket.order
                || !is_own_ticket(&logged.ticket)
            {
                continue;
            }

            let is_recent = self.place.logged_at.since(place.logged_at) <= OFFICER_KNOWN;

            // A search discloses no records, so it does not count as an answered order.
            let counts = is_recent && !earlier.is_search(logged.request);
            earlier_orders += u32::from(counts && self.is_answered(logged.request));

            let is_today = utc_day(place.logged_at) == utc_day(self.place.logged_at);
            let is_emergency = logged.ticket.priority == TicketPriority::Emergency;
            if is_today && is_emergency {
                emergencies.push((logged.ticket.order, logged.request));
            }
        }

        OfficerFact {
            name: entry.name.clone(),
            authority: order.authority.clone(),
            key: entry.key,
            status: entry.status,
            earlier_orders,
            emergencies_today: earlier.count_claims(follower, &emergencies, self.request),
        }
    }

    /// Returns whether an approver has released its shares for a request.
    fn is_answered(&self, request: RequestId) -> bool {
        let identity = |seat: Seat| {
            let committee = self.sources.trust.roster().committee(seat.role);
            committee.member(seat.slot).map(|member| member.identity)
        };
        let history = self.sources.follower.facts().request(request);
        history.is_some_and(|history| history.is_released(identity))
    }

    /// Iterates over the case's statements in log order, skipping any that are not validly signed
    /// by a person whom the approver's trust file allows to make them.
    fn valid_statements(&self) -> impl DoubleEndedIterator<Item = (&CaseStatement, LeafPlace)> {
        self.valid_statements_of(self.logged)
    }

    /// Works like [`Self::valid_statements`] for any case.
    fn valid_statements_of<'c>(
        &self,
        case: &'c CaseHistory,
    ) -> impl DoubleEndedIterator<Item = (&'c CaseStatement, LeafPlace)> {
        case.statements()
            .iter()
            .filter(move |(statement, _)| self.is_trusted(statement))
            .map(|(statement, place)| (statement, *place))
    }

    /// Returns whether a statement is validly signed by a person whom the approver's trust file
    /// allows to make it.
    fn is_trusted(&self, statement: &CaseStatement) -> bool {
        let trust = self.sources.trust;
        trust.may_state(statement) && statement.verify_in(trust.origin()).is_ok()
    }

    /// Iterates over the valid statements about call-backs, in log order.
    fn callback_statements(&self) -> impl DoubleEndedIterator<Item = CallbackFact> {
        self.valid_statements()
            .filter_map(|(statement, _)| match statement.what {
                Stated::CalledBack { contact, confirmed } => Some(CallbackFact {
                    by: statement.by.clone(),
                    contact,
                    confirmed,
                }),
                _ => None,
            })
    }

    /// Returns the call-back that counts, which is the last call to the issuing authority.
    ///
    /// The validator of an unsigned order is called separately. Its confirmation does not replace
    /// the issuer's, but its denial counts as a denial by the issuer.
    fn callback_fact(
        &self,
        authority: Option<&AuthorityEntry>,
        order: &Order,
    ) -> Option<CallbackFact> {
        let validator = self.validator_to_call(order);
        self.callback_statements().rev().find_map(|call| {
            let reached = |entry: Option<&AuthorityEntry>, other| {
                entry.is_some_and(|entry| contacts::reached(entry, other, &call.contact))
            };

            // A denial at a shared switchboard counts, whichever of the two authorities gave it.
            let is_denied = !call.confirmed
                && authority.is_some_and(|entry| contacts::names(entry, &call.contact));
            if !is_denied && !reached(authority, validator) {
                if !reached(validator, authority) {
                    return Some(call);
                }
                if call.confirmed {
                    return None;
                }
            }

            let contact = authority?.contact_digest();
            Some(CallbackFact { contact, ..call })
        })
    }

    /// Returns when the enforcing authority was notified of the order, and how it answered.
    ///
    /// If the issuing authority notifies it, the time to object begins when the request is logged.
    /// Otherwise it begins at the log time of the first `notified` statement. An objection
    /// overrides all other statements. Consent counts only if it is logged after the notification
    /// and stated by as many people as the issuing state's policy requires. The people who entered
    /// the request or stated the notification do not count among them.
    fn notification_fact(&self, order: &Order) -> Option<NotificationFact> {
        let notify = self
            .sources
            .law_and_terms(self.request, order)
            .and_then(|(_, terms)| terms.notify);
        let first = |kind: Stated| {
            self.valid_statements()
                .find(|(statement, _)| statement.what == kind)
        };
        let notified = first(Stated::Notified);

        let start = match notify.map(|notify| notify.by) {
            Some(Party::IssuingAuthority) => Some(self.place),
            Some(Party::Provider) | None => notified.map(|(_, place)| place),
        };

        let objected = first(Stated::EnforcingObjected);
        let is_own = |by: &Name| {
            let has_notified = notified.is_some_and(|(statement, _)| statement.by == *by);
            *by == self.request.entered_by || has_notified
        };
        let clearing: BTreeSet<&Name> = self
            .valid_statements()
            .filter(|(statement, _)| statement.what == Stated::EnforcingCleared)
            .filter(|(_, place)| start.is_some_and(|start| start.index < place.index))
            .map(|(statement, _)| &statement.by)
            .filter(|by| !is_own(by))
            .collect();

        let confirmations = notify.map_or(1, |notify| notify.confirmations());
        let answer = match objected {
            Some(_) => EnforcingAnswer::Objected,
            None if clearing.len() >= usize::from(confirmations) => EnforcingAnswer::Cleared,
            None => EnforcingAnswer::None,
        };

        let start = start.or(objected.map(|(_, place)| place))?;
        Some(NotificationFact {
            notified_at: start.logged_at,
            answer,
        })
    }

    /// Returns who must inform the subject, or until when the order forbids it. A gag in the order
    /// takes precedence over the issuing state's policy.
    fn notice_fact(&self, order: &Order) -> Option<NoticeFact> {
        if let Some(until) = order.gag_until {
            return Some(NoticeFact::Gagged { until });
        }
        let policy = self.forum_policy(order)?;
        Some(match policy.law()?.informs(&order.instrument) {
            Party::Provider => NoticeFact::ProviderInforms,
            Party::IssuingAuthority => NoticeFact::AuthorityInforms,
        })
    }

    /// Returns the authority that validated the order, before or after it was sent, with the kind
    /// that the approver's register gives it.
    ///
    /// If several authorities did, this prefers the one that the order names, and then one that the
    /// issuing state's policy allows. Otherwise a validation that does not count could hide a later
    /// one that does.
    fn validating_authority(&self, order: &Order) -> Option<Validator> {
        let later = self
            .valid_statements()
            .filter_map(|(statement, _)| match &statement.what {
                Stated::Validated(validation) => Some(&**validation),
                _ => None,
            });

        let valid = |validation: &OrderValidation| {
            let entry = self.sources.register.authority(&validation.authority)?;
            let is_signed = is_signed_validation(validation, &self.case.ticket, entry);
            let genuine = self.authority_status(entry) == AuthorityStatus::Active
                && (is_signed || self.is_validated_on_paper(order, entry));

            genuine.then(|| Validator {
                kind: entry.kind,
                authority: entry.name.clone(),
            })
        };

        let validators = self.case.validation.iter().chain(later).filter_map(valid);
        let terms = self.sources.law_and_terms(self.request, order);
        validators.min_by_key(|validator| {
            let is_named = order.validator.as_ref() == Some(validator);
            let may_validate =
                terms.is_some_and(|(_, terms)| terms.issuers.contains(&validator.kind));
            (!is_named, !may_validate)
        })
    }

    /// Returns the deadline for validating the order afterwards, which the issuing state's policy
    /// counts from the order's receipt.
    fn validation_deadline(&self, order: &Order) -> Option<Timestamp> {
        let (law, terms) = self.sources.law_and_terms(self.request, order)?;
        let received = self.place.logged_at;
        let expires = order.valid_until;
        Deadlines::new(&law.intake, terms, order.priority, false, received, expires)
            .ok()?
            .validate_by
    }

    /// Returns the time by which an `earlier` entry had to be validated, if the order still awaits
    /// its validation.
    fn unmet_validation_deadline(&self, order: &Order, earlier: &CaseHistory) -> Option<Timestamp> {
        let (entered, place) = earlier.order()?;
        if !self.awaits_validation(order) || self.place.index < place.index {
            return None;
        }

        // A validation that was stated about one request counts for all requests of its order.
        let orders = self.sources.follower.order_history();
        let is_unvalidated = orders
            .requests()
            .filter_map(|id| orders.case(*id))
            .filter(|case| {
                let logged = case.order();
                logged.is_some_and(|(logged, _)| logged.ticket.order == entered.ticket.order)
            })
            .all(|case| self.is_unvalidated_emergency(order, case));

        let allowed = self.validation_deadline(order)?.since(self.place.logged_at);
        is_unvalidated.then(|| place.logged_at.plus(allowed))
    }

    /// Returns whether the order is an emergency that another authority has yet to validate.
    fn awaits_validation(&self, order: &Order) -> bool {
        let Some((_, terms)) = self.sources.law_and_terms(self.request, order) else {
            return false;
        };
        let is_validated = self
            .validating_authority(order)
            .is_some_and(|validator| terms.issuers.contains(&validator.kind));

        self.validation_deadline(order).is_some()
            && !terms.issuers.contains(&order.issuer)
            && !is_validated
    }

    /// Returns whether an `earlier` entry of the order is an emergency, and no authority that may
    /// validate it is proven to have done so.
    fn is_unvalidated_emergency(&self, order: &Order, earlier: &CaseHistory) -> bool {
        let Some((logged, _)) = earlier.order() else {
            return false;
        };
        let ticket = &logged.ticket;
        let terms = self.sources.law_and_terms(self.request, order);

        let validates = |statement: &CaseStatement| {
            let Stated::Validated(validation) = &statement.what else {
                return false;
            };
            let Some(entry) = self.sources.register.authority(&validation.authority) else {
                return false;
            };
            entry.forum == order.forum
                && terms.is_some_and(|(_, terms)| terms.issuers.contains(&entry.kind))
                && self.authority_status(entry) == AuthorityStatus::Active
                && (is_signed_validation(validation, ticket, entry)
                    || self.has_paper_validation(earlier, ticket, entry))
        };

        ticket.priority == TicketPriority::Emergency
            && !self
                .valid_statements_of(earlier)
                .any(|(statement, _)| validates(statement))
    }

    /// Returns whether a reviewer has decided on the request before one of the `endings`.
    fn is_decided_before(&self, endings: &Endings) -> bool {
        let history = self.sources.follower.facts().request(self.request.id());
        history
            .into_iter()
            .flat_map(|history| history.decisions())
            .any(|decision| {
                !endings.are_before(decision.place, decision.approval.statement.decided_at)
            })
    }

    /// Returns the rights panel members in the approver's trust file who cleared this request and
    /// selection. A member who has also refused it is left out, and so is a consent from before
    /// one of the `endings`.
    fn clearing_panel_members(&self, endings: &Endings) -> Vec<Name> {
        let votes = self
            .logged
            .panel()
            .iter()
            .filter(|(vote, _)| vote.selection == self.selection)
            .filter(|(vote, place)| {
                vote.decision != Decision::Approve || endings.are_before(*place, vote.at)
            })
            .map(|(vote, _)| vote);
        consenting_members(self.sources.trust, votes)
    }
}

/// Returns whether an officer of `validator` has signed a validation of the order with this ticket.
fn is_signed_validation(
    validation: &OrderValidation,
    ticket: &OrderTicket,
    validator: &AuthorityEntry,
) -> bool {
    validation.order == ticket.order
        && validation.verify().is_ok()
        && validator.speaks(&validation.key, validation.signed_at)
}

/// Returns the rights panel members in `trust` who have signed a consent among `votes`, and no
/// refusal. Each person is listed once.
fn consenting_members<'a>(
    trust: &JurisdictionTrust,
    votes: impl Iterator<Item = &'a PanelDecision>,
) -> Vec<Name> {
    let mut consents: BTreeMap<&Name, bool> = BTreeMap::new();
    for vote in votes {
        let is_signer = |member: &&PanelMember| (member.seat, member.key) == (vote.seat, vote.key);
        if let Some(member) = trust.panel().iter().find(is_signer)
            && vote.verify_in(trust.origin()).is_ok()
        {
            *consents.entry(&member.person).or_insert(true) &= vote.decision == Decision::Approve;
        }
    }
    consents
        .into_iter()
        .filter(|(_, approves)| *approves)
        .map(|(person, _)| person.clone())
        .collect()
}
