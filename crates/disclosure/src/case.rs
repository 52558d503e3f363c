//! The case behind a request, as one member knows it by itself: the order from its own sealed copy, the
//! authority and officer from its own register, what people stated and the panel decided from the log
//! that it folded, and who may say so from its own trust file. Nothing in it is a vault's word.
//!
//! Not here: the rules (`bailiwick-policy` looks at the facts), and the subjects, which
//! [`SubjectsConfirmed`] has compared before.

pub mod assess;
pub mod earlier_requests;
pub mod found;
pub(crate) mod received_files;
pub mod subjects;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::order::{CaseDocument, OrderDocument, SealedFile, attachments_digest};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{
    OfficerSignature, OrderTicket, OrderValidation, TicketError, TicketPriority,
};
use bailiwick_policy::case::{
    AuthorityFact, CallbackFact, CaseFacts, DocumentFact, EnforcingAnswer, HoldFact, NoticeFact,
    NotificationFact, OfficerFact, SignedBy,
};
use bailiwick_policy::law::CategoryTerms;
use bailiwick_policy::order::Validator;
use bailiwick_policy::vocabulary::{AuthorityStatus, DataCategory, Party, Priority};
use bailiwick_policy::{
    AuthorityEntry, Deadlines, IntakeFindings, Law, OfficerEntry, Order, OrderRefusal, Register,
};
use bailiwick_signature::Revocation;
use bailiwick_types::{Category, Name, RequestId, SelectionId, Timestamp};

use crate::case::received_files::ReceivedFiles;
use crate::earlier_requests::{Asker, EarlierRequests};
use crate::facts::{LeafPlace, day_of};
use crate::follower::LogFollower;
use crate::follower::ended_requests::OFFICER_KNOWN;
use crate::order_history::CaseHistory;
use crate::subjects::SubjectsConfirmed;
use crate::trust::{JurisdictionTrust, PanelMember, PolicyCopies, Seat};

/// What a member holds itself, and looks a case up in.
#[derive(Clone, Copy, Debug)]
pub struct CaseSources<'a> {
    /// Its trust file.
    pub trust: &'a JurisdictionTrust,
    /// Its register of authorities.
    pub register: &'a Register,
    /// Its policy copies.
    pub policies: &'a PolicyCopies,
    /// The log as it folded it.
    pub follower: &'a LogFollower,
    /// The requests that it has read.
    pub earlier: &'a EarlierRequests,
}

impl<'a> CaseSources<'a> {
    /// The forum's law, and its terms for what a request asks by an order.
    pub(crate) fn terms(
        &self,
        request: &DisclosureRequest,
        order: &Order,
    ) -> Option<(&'a Law, &'a CategoryTerms)> {
        let policy = self.policies.of(request.forum)?;
        let law = policy.law()?;
        let category = DataCategory::of_request(request, Some(order), policy.identify_minutes());
        let terms = law.instruments.get(&order.instrument)?.terms(category)?;
        Some((law, terms))
    }
}

/// A case as one member knows it. Only [`KnownCase::assemble`] makes one.
#[derive(Clone)]
pub struct KnownCase {
    request: RequestId,
    selection: SelectionId,
    seat: Seat,
    asker: Asker,
    facts: Option<CaseFacts>,
    people: u32,
}

/// Why an order is not the one behind the request. No account is named in any of them.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CaseRefusal {
    /// The subjects were confirmed for another request.
    #[error("the subjects were confirmed for another request")]
    OtherRequest,
    /// The request, or this selection of it, is not in the log that was folded.
    #[error("the request or its selection is not logged")]
    NotLogged,
    /// An order came with the request and no ticket of it was logged: nobody could count it.
    #[error("ticket: no ticket was logged for the order")]
    NoTicket,
    /// The logged ticket is not the one that was sealed with the order.
    #[error("ticket: the logged ticket differs from the one that came with the order")]
    OtherTicket,
    /// The log has another number of subjects than the request.
    #[error("order.subjects: the logged number of subjects differs from the request's")]
    SubjectCount,
    /// The ticket is of another order: what was signed is not what was sealed.
    #[error("ticket.order: the digest belongs to another order")]
    OtherOrder,
    /// The order cannot be read.
    #[error("order: {0}")]
    Order(#[from] OrderRefusal),
    /// Intake's findings cannot be read.
    #[error("findings: malformed")]
    Findings,
    /// The order says something else than its ticket or the request.
    #[error("{0}: the order differs from its ticket or the request")]
    Differs(&'static str),
    /// The request asks for more than the order.
    #[error("{0}: the request asks for more than the order")]
    Beyond(&'static str),
}

impl CaseRefusal {
    /// The code that is answered to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::OtherRequest | Self::NotLogged | Self::Findings => RefusalCode::ManifestErrors,
            Self::NoTicket
            | Self::OtherTicket
            | Self::SubjectCount
            | Self::OtherOrder
            | Self::Differs(_) => RefusalCode::Authenticity,
            Self::Order(refusal) => refusal.code,
            Self::Beyond(_) => RefusalCode::Overbroad,
        }
    }
}

impl KnownCase {
    /// Assembles the case behind a request whose subjects are confirmed. A document without an order
    /// gives a case without facts, under which every rule about an order fails. `files` are those that came with the order, as
    /// the vaults kept them: they matter where no officer signed it.
    ///
    /// # Errors
    /// [`CaseRefusal`] names what does not belong together.
    pub fn assemble(
        subjects: &SubjectsConfirmed,
        request: &DisclosureRequest,
        selection: SelectionId,
        files: &[SealedFile],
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
        let facts = match &document.case {
            None => None,
            Some(case) => {
                let logged = sources
                    .follower
                    .order_history()
                    .case(id)
                    .ok_or(CaseRefusal::NoTicket)?;
                let order = read_order(case, logged, request, &document.accounts)?;
                let assembly = Assembly {
                    sources,
                    request,
                    selection,
                    place,
                    logged,
                    case,
                    files,
                };
                Some(assembly.facts(subjects, order)?)
            }
        };
        Ok(Self {
            request: id,
            selection,
            seat: subjects.seat(),
            asker: sources
                .earlier
                .asker(sources.follower, subjects.seat(), request),
            facts,
            people: subjects.people(),
        })
    }

    /// The request.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// The selection that the panel's decisions are about.
    pub fn selection(&self) -> SelectionId {
        self.selection
    }

    /// The member that knows it.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Who asks, for the day's budget.
    pub(crate) fn asker(&self) -> &Asker {
        &self.asker
    }

    /// What the rules look at. `None`: no order came with the request.
    pub fn facts(&self) -> Option<&CaseFacts> {
        self.facts.as_ref()
    }

    /// [`SubjectsConfirmed::people`].
    pub(crate) fn people(&self) -> u32 {
        self.people
    }
}

bailiwick_types::debug_as!(KnownCase as case: "KnownCase({:?}, redacted)", case.request);

/// The order of a document, if it is the one that the logged ticket and the request speak of.
fn read_order(
    case: &CaseDocument,
    logged: &CaseHistory,
    request: &DisclosureRequest,
    accounts: &[String],
) -> Result<Order, CaseRefusal> {
    let (logged, _) = logged.order().ok_or(CaseRefusal::NoTicket)?;
    if logged.ticket != case.ticket {
        return Err(CaseRefusal::OtherTicket);
    }
    // Those are the document's accounts, by what was confirmed, or who was found for them.
    let subjects: BTreeSet<_> = request.scope.iter().map(|line| line.subject).collect();
    if usize::from(logged.subjects) != subjects.len() {
        return Err(CaseRefusal::SubjectCount);
    }
    if case.ticket.order != case.order_digest() {
        return Err(CaseRefusal::OtherOrder);
    }
    let text = std::str::from_utf8(&case.order).map_err(|_| CaseRefusal::Differs("order"))?;
    let order = Order::parse(text)?;
    check_names(&order, &case.ticket, request)?;
    check_scope(&order, request, accounts)?;
    Ok(order)
}

/// What a vault is shown of an order must be what the order says.
fn check_names(
    order: &Order,
    ticket: &OrderTicket,
    request: &DisclosureRequest,
) -> Result<(), CaseRefusal> {
    let urgent = match order.priority {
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
        ("priority", urgent == ticket.priority),
    ];
    match same.into_iter().find(|(_, same)| !same) {
        Some((field, _)) => Err(CaseRefusal::Differs(field)),
        None => Ok(()),
    }
}

/// A request may be narrower than its order, never wider. Windows are rounded outward to whole minutes. A search asks for no
/// data: its kinds are those of the numbers and addresses that the order names.
fn check_scope(
    order: &Order,
    request: &DisclosureRequest,
    accounts: &[String],
) -> Result<(), CaseRefusal> {
    let asked = &order.scope;
    let (from, to) = asked.minutes();
    let is_search = request.purpose == Purpose::Search;
    let mut lines = request.scope.iter();
    let kinds = |categories: &[Category]| categories.iter().all(|kind| asked.kinds.contains(kind));
    // A number is looked for in all that is stored.
    let is_bounded = |line: &ScopeLine| !is_search || line.categories != [Category::Phone];
    let field = if !accounts.iter().all(|one| asked.subjects.contains(one)) {
        "scope.subjects"
    } else if !is_search && lines.clone().any(|line| !kinds(&line.categories)) {
        "scope.kinds"
    } else if lines.any(|line| is_bounded(line) && (line.from < from || line.to > to)) {
        "scope.window"
    } else if request.purpose == Purpose::History && asked.purpose != Purpose::History {
        "scope.purpose"
    } else {
        return Ok(());
    };
    Err(CaseRefusal::Beyond(field))
}

/// What the facts of one case are assembled from.
struct Assembly<'a> {
    sources: &'a CaseSources<'a>,
    request: &'a DisclosureRequest,
    selection: SelectionId,
    place: LeafPlace,
    logged: &'a CaseHistory,
    case: &'a CaseDocument,
    files: &'a [SealedFile],
}

/// Who vouches for an order, and when they did.
struct OrderEvidence {
    signed_by: SignedBy,
    signed_at: Timestamp,
    /// The first instant at which the signer could sign, and the first one after that time.
    validity: (Timestamp, Timestamp),
    validated_by: Option<Validator>,
}

impl Assembly<'_> {
    fn facts(&self, subjects: &SubjectsConfirmed, order: Order) -> Result<CaseFacts, CaseRefusal> {
        let findings =
            IntakeFindings::from_bytes(&self.case.findings).map_err(|_| CaseRefusal::Findings)?;
        let register = self.sources.register;
        let authority = register.authority(&order.authority);
        let officer = register.officer(&order.authority, &order.officer);
        let earlier = self.sources.earlier;
        Ok(CaseFacts {
            authority: authority.map(|entry| self.authority(entry)),
            officer: officer.map(|entry| self.officer(&order, entry)),
            document: self.document(subjects.document(), &order),
            callback: self.callback(authority, &order),
            notification: self.notification(&order),
            notice: self.notice(&order),
            // What an open request asks about is kept from its own leaf on.
            hold: Some(HoldFact {
                placed_at: self.place.logged_at,
                until: self.request.not_after,
            }),
            earlier: earlier.before(self.sources.follower, self.place, self.request),
            dual_criminality: findings.dual_criminality,
            conflict: findings.conflict,
            protected: findings.protected,
            points: findings.points,
            validate_by: self.validate_by(&order),
            panel: self.panel(),
            order,
        })
    }

    /// The evidence that the order is genuine: its officer's signature or, without one, whatever the forum's policy
    /// accepts in its place. A seal comes before a call-back.
    fn document(&self, document: &OrderDocument, order: &Order) -> Option<DocumentFact> {
        let evidence = match self.case.ticket.verify() {
            Ok(signed) => self.officers_signature(order, signed),
            Err(TicketError::Unsigned) => {
                // The rules of another custody jurisdiction leave this to the forum. If the forum accepts nothing, the
                // order must count as unsigned there, too.
                let law = self.sources.policies.of(order.forum)?.law()?;
                let instrument = law.instruments.get(&order.instrument)?;
                let can_be_compared = !document.attachments.is_empty();
                let by_call = instrument.accepts_call_backs && can_be_compared;
                instrument
                    .accepts_seals
                    .then(|| self.seal(document, order))
                    .flatten()
                    .or_else(|| by_call.then(|| self.transcription(order)))?
            }
            Err(TicketError::Signature(_)) => return None,
        };
        let (certificate_from, certificate_until) = evidence.validity;
        Some(DocumentFact {
            digest: document.digest(),
            attachments: attachments_digest(&document.attachments),
            signed_by: evidence.signed_by,
            signed_at: evidence.signed_at,
            certificate_from,
            certificate_until,
            validated_by: evidence.validated_by,
        })
    }

    fn officers_signature(&self, order: &Order, signed: &OfficerSignature) -> OrderEvidence {
        // A pinned key has its validity from the register; one that is not pinned has none.
        let register = self.sources.register;
        let officer = register.officer(&order.authority, &order.officer);
        let unpinned = (signed.signed_at, signed.signed_at);
        OrderEvidence {
            signed_by: SignedBy::Officer(signed.key),
            signed_at: signed.signed_at,
            validity: officer.map_or(unpinned, |known| (known.valid_from, known.valid_until)),
            validated_by: self.validator(order),
        }
    }

    /// The authority's seal on one of the order's files.
    fn seal(&self, document: &OrderDocument, order: &Order) -> Option<OrderEvidence> {
        let files = ReceivedFiles::open(document, self.files);
        let received_at = self.place.logged_at;
        let authority = self.sources.register.authority(&order.authority)?;
        let (file, seal) = files.signed_by(authority, received_at)?;
        let (validated_by, validation) = match self.sealing_validator(order, &files) {
            Some((validator, file)) => (Some(validator), Some(file)),
            None => (self.validator(order), None),
        };
        Some(OrderEvidence {
            signed_by: SignedBy::Seal {
                file,
                validation,
                not_revoked: seal.revocation == Revocation::NotRevoked,
            },
            signed_at: seal.signed_at.unwrap_or(received_at),
            validity: (seal.valid_from, seal.valid_until),
            validated_by,
        })
    }

    /// An order that a clerk typed in. Only the person whom the request names as its author can sign it: a clerk who
    /// enters an order under another name could otherwise make the call-back, too.
    fn transcription(&self, order: &Order) -> OrderEvidence {
        let is_signed = self.stated().any(|(statement, _)| {
            statement.what == Stated::Transcribed && statement.by == self.request.entered_by
        });
        // No certificate limits it, so it counts from its receipt for as long as the request lasts.
        let received_at = self.place.logged_at;
        OrderEvidence {
            signed_by: SignedBy::Transcription { is_signed },
            signed_at: received_at,
            validity: (received_at, self.request.not_after),
            validated_by: self
                .called_validator(order)
                .or_else(|| self.validator(order)),
        }
    }

    /// The authority that an unsigned order names as its validator.
    fn validator_to_call(&self, order: &Order) -> Option<&AuthorityEntry> {
        let named = order.validator.as_ref()?;
        let entry = self.sources.register.authority(&named.authority)?;
        self.case.ticket.signature.is_none().then_some(entry)
    }

    /// That authority, if it confirmed the order in the last call to its own contact, and the clerk did not make that call.
    fn called_validator(&self, order: &Order) -> Option<Validator> {
        let entry = self.validator_to_call(order)?;
        let call = self.calls().rfind(|call| entry.is_contact(&call.contact))?;
        let counts = call.confirmed
            && call.by != self.request.entered_by
            && self.status(entry) == AuthorityStatus::Active;
        counts.then(|| Validator {
            kind: entry.kind,
            authority: entry.name.clone(),
        })
    }

    /// The validator that the order names, if it signed or sealed one of the files, too, and which one.
    fn sealing_validator(&self, order: &Order, files: &ReceivedFiles) -> Option<(Validator, u8)> {
        let named = order.validator.as_ref()?;
        let entry = self.sources.register.authority(&named.authority)?;
        let (file, _) = files.signed_by(entry, self.place.logged_at)?;
        let validator = Validator {
            kind: entry.kind,
            authority: entry.name.clone(),
        };
        (self.status(entry) == AuthorityStatus::Active).then_some((validator, file))
    }

    /// An entry that is not the latest one logged is of an authority that was changed since, by two
    /// persons: it may not act until the own register says the same. Nor may one of another state: its
    /// order would be judged by a law that is not its own.
    fn status(&self, entry: &AuthorityEntry) -> AuthorityStatus {
        let is_latest = self
            .sources
            .follower
            .order_history()
            .authority(&entry.name)
            .is_none_or(|latest| latest == entry.digest());
        match is_latest && entry.forum == self.request.forum {
            true => entry.status,
            false => AuthorityStatus::Suspended,
        }
    }

    fn authority(&self, entry: &AuthorityEntry) -> AuthorityFact {
        let is_unsigned = self.case.ticket.signature.is_none();
        AuthorityFact {
            name: entry.name.clone(),
            kind: entry.kind,
            status: self.status(entry),
            key_pinned: !entry.keys.is_empty() || (is_unsigned && !entry.seals.is_empty()),
            competences: entry.competences.clone(),
            callback_contact: entry.contact_digest(),
        }
    }

    /// Counts only orders that the officer's own key signed: nobody else can use up the officer's cap,
    /// or make an unknown officer look like one of long standing.
    fn officer(&self, order: &Order, entry: &OfficerEntry) -> OfficerFact {
        let (follower, earlier) = (self.sources.follower, self.sources.earlier);
        let own = |ticket: &OrderTicket| {
            ticket.authority == order.authority && ticket.officer == order.officer
        };
        let (mut earlier_orders, mut emergencies) = (0, Vec::new());
        for (logged, place) in follower.order_history().orders_of(&entry.key) {
            if place.index >= self.place.index
                || logged.ticket.order == self.case.ticket.order
                || !own(&logged.ticket)
            {
                continue;
            }
            let is_recent = self.place.logged_at.since(place.logged_at) <= OFFICER_KNOWN;
            // Whoever was only looked for is not disclosed.
            let counts = is_recent && !earlier.is_search(logged.request);
            earlier_orders += u32::from(counts && self.is_answered(logged.request));
            let today = day_of(place.logged_at) == day_of(self.place.logged_at);
            let urgent = logged.ticket.priority == TicketPriority::Emergency;
            if today && urgent {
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

    /// Whether a member has released a request.
    fn is_answered(&self, request: RequestId) -> bool {
        let identity = |seat: Seat| {
            let committee = self.sources.trust.roster().committee(seat.role);
            committee.member(seat.slot).map(|member| member.identity)
        };
        let history = self.sources.follower.facts().request(request);
        history.is_some_and(|history| history.is_released(identity))
    }

    /// Statements by people whom the own trust file lets state them, in order of the log.
    fn stated(&self) -> impl DoubleEndedIterator<Item = (&CaseStatement, LeafPlace)> {
        let trust = self.sources.trust;
        let known = |statement: &CaseStatement| {
            trust.may_state(statement) && statement.verify_in(trust.origin()).is_ok()
        };
        self.logged
            .statements()
            .iter()
            .filter(move |(statement, _)| known(statement))
            .map(|(statement, place)| (statement, *place))
    }

    /// All calls that count, in order of the log.
    fn calls(&self) -> impl DoubleEndedIterator<Item = CallbackFact> {
        self.stated()
            .filter_map(|(statement, _)| match statement.what {
                Stated::CalledBack { contact, confirmed } => Some(CallbackFact {
                    by: statement.by.clone(),
                    contact,
                    confirmed,
                }),
                _ => None,
            })
    }

    /// The last call to the issuing authority counts. The validator of an unsigned order is called separately: its
    /// confirmation does not replace the issuer's, and its denial counts as the issuer's.
    fn callback(&self, authority: Option<&AuthorityEntry>, order: &Order) -> Option<CallbackFact> {
        let validator = self.validator_to_call(order);
        self.calls().rev().find_map(|call| {
            let reached = |entry: &AuthorityEntry| entry.is_contact(&call.contact);
            if !authority.is_some_and(reached) {
                if !validator.is_some_and(reached) {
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

    /// The enforcing authority's window begins with the order where the issuing authority notifies it, else with the
    /// first notification that somebody stated, by log time. An objection stands whatever is stated beside it. Its
    /// consent follows the notification, and takes as many persons as the forum's policy asks for: neither who entered
    /// the request nor who notified it is one of them.
    fn notification(&self, order: &Order) -> Option<NotificationFact> {
        let notify = self
            .sources
            .terms(self.request, order)
            .and_then(|(_, terms)| terms.notify);
        let first = |what: Stated| self.stated().find(|(statement, _)| statement.what == what);
        let notified = first(Stated::Notified);
        let begun = match notify.map(|notify| notify.by) {
            Some(Party::IssuingAuthority) => Some(self.place),
            Some(Party::Provider) | None => notified.map(|(_, place)| place),
        };
        let objected = first(Stated::EnforcingObjected);
        let is_own = |by: &Name| {
            let has_notified = notified.is_some_and(|(known, _)| known.by == *by);
            *by == self.request.entered_by || has_notified
        };
        let clearing: BTreeSet<&Name> = self
            .stated()
            .filter(|(statement, _)| statement.what == Stated::EnforcingCleared)
            .filter(|(_, place)| begun.is_some_and(|begun| begun.index < place.index))
            .map(|(statement, _)| &statement.by)
            .filter(|by| !is_own(by))
            .collect();
        let confirmations = notify.map_or(1, |notify| notify.confirmations());
        let answer = match objected {
            Some(_) => EnforcingAnswer::Objected,
            None if clearing.len() >= usize::from(confirmations) => EnforcingAnswer::Cleared,
            None => EnforcingAnswer::None,
        };
        let begun = begun.or(objected.map(|(_, place)| place))?;
        Some(NotificationFact {
            notified_at: begun.logged_at,
            answer,
        })
    }

    /// The sealed order records the gag; without one the forum's policy says who informs.
    fn notice(&self, order: &Order) -> Option<NoticeFact> {
        if let Some(until) = order.gag_until {
            return Some(NoticeFact::Gagged { until });
        }
        let policy = self.sources.policies.of(order.forum)?;
        Some(match policy.law()?.informs(&order.instrument) {
            Party::Provider => NoticeFact::ProviderInforms,
            Party::IssuingAuthority => NoticeFact::AuthorityInforms,
        })
    }

    /// Who validated the order, before it was sent or afterwards, in the role of the own register. Several may have:
    /// whom the order names comes first, then who may by the forum's policy. Else the first one would hide who counts.
    fn validator(&self, order: &Order) -> Option<Validator> {
        let later = self
            .stated()
            .filter_map(|(statement, _)| match &statement.what {
                Stated::Validated(validation) => Some(&**validation),
                _ => None,
            });
        let valid = |validation: &OrderValidation| {
            let entry = self.sources.register.authority(&validation.authority)?;
            let genuine = validation.order == self.case.ticket.order
                && validation.verify().is_ok()
                && self.status(entry) == AuthorityStatus::Active
                && entry.speaks(&validation.key, validation.signed_at);
            genuine.then(|| Validator {
                kind: entry.kind,
                authority: entry.name.clone(),
            })
        };
        let validators = self.case.validation.iter().chain(later).filter_map(valid);
        let terms = self.sources.terms(self.request, order);
        validators.min_by_key(|one| {
            let is_named = order.validator.as_ref() == Some(one);
            let may_validate = terms.is_some_and(|(_, terms)| terms.issuers.contains(&one.kind));
            (!is_named, !may_validate)
        })
    }

    /// The timer of the later validation, as the forum's policy sets it at receipt.
    fn validate_by(&self, order: &Order) -> Option<Timestamp> {
        let (law, terms) = self.sources.terms(self.request, order)?;
        let (received, expires) = (self.place.logged_at, order.valid_until);
        Deadlines::new(&law.intake, terms, order.priority, false, received, expires)
            .ok()?
            .validate_by
    }

    /// Persons of the own trust file's panel who let this request and selection go on. Who refused, too
    /// or instead, is none of them.
    fn panel(&self) -> Vec<Name> {
        let trust = self.sources.trust;
        let seated = |one: &PanelDecision| {
            let is_theirs = |known: &&PanelMember| (known.seat, known.key) == (one.seat, one.key);
            trust.panel().iter().find(is_theirs)
        };
        let mut lets_go_on: BTreeMap<&Name, bool> = BTreeMap::new();
        for (decision, _) in self.logged.panel() {
            let is_about = decision.selection == self.selection;
            if let Some(member) = seated(decision).filter(|_| is_about)
                && decision.verify_in(trust.origin()).is_ok()
            {
                let approves = decision.decision == Decision::Approve;
                *lets_go_on.entry(&member.person).or_insert(true) &= approves;
            }
        }
        lets_go_on
            .into_iter()
            .filter(|(_, approves)| *approves)
            .map(|(person, _)| person.clone())
            .collect()
    }
}
