//! Turns an authority's order into a request, for both the intake desk and the command line. Vaults
//! never see the order itself. It is encrypted to the approvers, and each of them compares it with
//! the request.
//!
//! ```text
//! package = {"order": the order's JSON as a text, "salt": .., "ticket": .., "validation": ..}
//! ```
//! A package is an order with its officer's signature. An unsigned order can be approved only if
//! the policy has no instruments, or if it accepts a seal or a call-back and the original is
//! attached. If the policy has instruments, an unsigned emergency order is rejected at entry unless
//! both policies accept it, because it would wait for reviewers who cannot approve it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_answer::links::FitCounts;
use bailiwick_api::desk::{EnterRequest, OrderPackage};
use bailiwick_client::intake::scope_line;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::order::{ATTACHMENTS, CaseDocument, FINDINGS_BYTES, OrderDocument};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::ticket::{OrderTicket, OrderValidation, TicketPriority, order_digest};
use bailiwick_envelope::{Canonical, SigningKey};
use bailiwick_policy::emergency::EmergencyEvidence;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{ErrorCause, IntakeFindings, Order, OrderRefusal, Policy};
use bailiwick_threshold::pseudonym::order_salt;
use bailiwick_threshold::{Identifier, PseudonymKey, named_pseudonym};
use bailiwick_types::account::{self, AccountError};
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Category, Digest, Jurisdiction, Minute, Name, SubjectPseudonym, Timestamp};

use super::answer_limits::AnswerLimits;
use super::found::{AccountCounts, LateEnd};
use super::order_schema::{self, explain};
use super::plan::Demand;

/// The default limit on the number of records that a request may disclose.
pub const CAP: u32 = 100;

/// The maximum lifetime of a search request, in days: ten for the enforcing authority, and four for
/// the review. A longer lifetime would exclude more records, because their keys must outlast the
/// search.
pub(crate) const SEARCH_DAYS: u64 = 14;

/// How long one of an emergency's look-ups waits for another jurisdiction before the request is
/// made.
const EMERGENCY_PATIENCE: Duration = Duration::from_secs(3);

/// The number of seconds in a day.
const DAY: u64 = 86_400;

/// The context for entering a request: policies, keys, the clerk and the recipient.
pub struct Entry<'a> {
    /// The custody jurisdiction's policy.
    pub custody: &'a Policy,
    /// The forum's policy, or the custody jurisdiction's if that stands in for it.
    pub forum: &'a Policy,
    /// The custody jurisdiction's pseudonym key.
    pub pseudonyms: &'a PseudonymKey,
    /// The pseudonym key from which an unsigned order gets its id. It must be the same for all of the
    /// order's parts, so it is that of the first jurisdiction in the alphabet.
    pub naming_key: &'a PseudonymKey,
    /// The clerk or service that enters the request.
    pub entered_by: Name,
    /// The recipient of the records.
    pub recipient: Recipient,
    /// The time of entry. If the order is valid for longer than a request may last, the request
    /// gets the maximum lifetime, counted from this day.
    pub now: Timestamp,
    /// The salts of the order document and of the request. Retrying with the same salts produces
    /// the same request.
    pub salts: [[u8; 32]; 2],
    /// Whether the files that came with the order are also submitted. Approvers can verify an
    /// authority's seal only on files that they receive.
    pub sends_files: bool,
}

/// A request that is ready to be sealed and submitted.
pub struct Entered {
    /// The request.
    pub request: DisclosureRequest,
    /// The order's contents in plain text, to be encrypted to the approvers.
    pub document: OrderDocument,
    /// The order's ticket, for the vaults.
    pub ticket: Option<OrderTicket>,
    /// Proofs for the approvers that link the order's phone numbers and IP addresses to subjects.
    pub found: Option<FoundAccounts>,
    /// How many accounts the search found for each IP address. See [`Entered::with_counts`].
    pub account_counts: AccountCounts,
    /// The ends of numbers that the request does not rely on. See [`Entered::with_totals`].
    pub late_ends: Vec<LateEnd>,
    /// What other jurisdictions' searches add about each number and address. Only the recipient is
    /// told.
    pub elsewhere: BTreeMap<String, FitCounts>,
    /// What the order asks for, if the request has an order.
    pub ordered: Option<bailiwick_policy::order::OrderScope>,
    /// What the answer cannot cover.
    pub limits: AnswerLimits,
    /// The jurisdictions that are not asked for the last address, because they do not accept the
    /// order.
    pub out_of_reach: BTreeSet<Jurisdiction>,
}

impl Entered {
    /// Notes which of these policies do not accept the order, if it asks for the last address.
    #[must_use]
    pub fn with_reach<'a>(mut self, policies: impl IntoIterator<Item = &'a Policy>) -> Self {
        self.out_of_reach = self.origin().out_of_reach(policies);
        self
    }

    /// Returns how long a look-up for this request may wait for another jurisdiction, within its
    /// own limit.
    pub(crate) fn patience(&self) -> Duration {
        match self.ticket.as_ref().map(|ticket| ticket.priority) {
            Some(TicketPriority::Emergency) => EMERGENCY_PATIENCE,
            _ => Duration::MAX,
        }
    }
}

/// The part of an order that a request asks for.
pub(super) struct RequestOptions {
    /// The subjects as the order names them, in ascending order.
    pub(super) accounts: Vec<String>,
    /// The request's scope, with subjects as pseudonyms, in ascending order.
    pub(super) scope: Vec<ScopeLine>,
    pub(super) purpose: Purpose,
    /// The maximum number of records, unless the caller sets another limit.
    pub(super) cap: u32,
    pub(super) found: Option<FoundAccounts>,
}

pub(super) fn refuse(code: RefusalCode, field: &'static str, reason: &str) -> OrderRefusal {
    OrderRefusal::new(code, field, reason)
}

fn canonical<T: Canonical>(field: &'static str, text: &str) -> Result<T, OrderRefusal> {
    let wrong = |reason: &str| refuse(RefusalCode::ManifestErrors, field, reason);
    let bytes = hex::decode(text).map_err(|_| wrong("not hexadecimal digits"))?;
    T::from_bytes(&bytes).map_err(|error| wrong(&error.to_string()))
}

fn parse_order(text: &str) -> Result<Order, OrderRefusal> {
    Order::parse(text).map_err(|refusal| explain::<order_schema::Order>(text, refusal))
}

fn ticket_priority(priority: Priority) -> TicketPriority {
    match priority {
        Priority::Routine => TicketPriority::Routine,
        Priority::High => TicketPriority::High,
        Priority::Emergency => TicketPriority::Emergency,
    }
}

/// Builds the unsigned ticket of an order, which holds the few facts that a vault may see.
fn ticket(order: &Order, text: &str, salt: &[u8; 32]) -> OrderTicket {
    OrderTicket {
        forum: order.forum,
        instrument: order.instrument.clone(),
        authority: order.authority.clone(),
        officer: order.officer.clone(),
        order: order_digest(text.as_bytes(), salt),
        priority: ticket_priority(order.priority),
        signature: None,
    }
}

/// Signs an order with its officer's key. This runs on the officer's own device.
///
/// # Errors
/// Returns [`OrderRefusal`] if the order cannot be parsed, so that an order that would be refused
/// is never signed.
pub fn sign_order(
    text: &str,
    salt: [u8; 32],
    key: &SigningKey,
    now: Timestamp,
) -> Result<OrderPackage, OrderRefusal> {
    let ticket = ticket(&parse_order(text)?, text, &salt);
    Ok(OrderPackage {
        order: text.to_owned(),
        salt: Some(Digest(salt)),
        ticket: Some(hex::encode(ticket.sign(key, now).to_bytes())),
        validation: None,
    })
}

/// Adds a second authority's signature to a signed order, for orders that the issuing authority may
/// not issue alone. This runs on the validating authority's device.
///
/// # Errors
/// Returns [`OrderRefusal`] if no officer has signed the order, or if `authority` cannot be its
/// validator.
pub fn validate_order(
    mut package: OrderPackage,
    authority: Name,
    key: &SigningKey,
    now: Timestamp,
) -> Result<OrderPackage, OrderRefusal> {
    let order = parse_order(&package.order)?;
    let Some(signed) = signed_parts(&package, &order)? else {
        let reason = "missing: the officer who sends the order signs first";
        let refusal = refuse(RefusalCode::Authenticity, "ticket", reason);
        return Err(refusal.because(ErrorCause::Unsigned));
    };

    let named = order.validator.as_ref();
    if authority == order.authority || named.is_some_and(|named| named.authority != authority) {
        let reason = "another authority than the issuer, and the one that the order names";
        let code = RefusalCode::InvalidIssuingAuthority;
        return Err(refuse(code, "validator", reason));
    }

    let validation = OrderValidation::sign(authority, signed.ticket.order, now, key);
    package.validation = Some(hex::encode(validation.to_bytes()));
    Ok(package)
}

/// The ticket, salt and optional validation that accompany a signed order.
struct SignedParts {
    ticket: OrderTicket,
    salt: [u8; 32],
    validation: Option<OrderValidation>,
}

/// Decodes the ticket and the validating authority's signature that accompany an order, and checks
/// that both are signed for exactly this order. Returns `None` for an unsigned order.
fn signed_parts(
    package: &OrderPackage,
    order: &Order,
) -> Result<Option<SignedParts>, OrderRefusal> {
    let (ticket, salt) = match (&package.ticket, package.salt) {
        (None, None) => return Ok(None),
        (Some(ticket), Some(salt)) => (ticket, salt),
        _ => {
            let reason = "ticket and salt go together";
            return Err(refuse(RefusalCode::Incomplete, "salt", reason));
        }
    };

    let forged = |field, reason| Err(refuse(RefusalCode::Authenticity, field, reason));
    let ticket: OrderTicket = canonical("ticket", ticket)?;
    if ticket.verify().is_err() {
        return forged("ticket", "unsigned, or not by the key that it names");
    }

    let digest = order_digest(package.order.as_bytes(), &salt.0);
    let in_ticket = (
        ticket.forum,
        &ticket.instrument,
        &ticket.authority,
        &ticket.officer,
    );
    let in_order = (
        order.forum,
        &order.instrument,
        &order.authority,
        &order.officer,
    );
    if ticket.order != digest
        || in_ticket != in_order
        || ticket.priority != ticket_priority(order.priority)
    {
        return forged("ticket", "of another order");
    }

    let validation: Option<OrderValidation> = package
        .validation
        .as_deref()
        .map(|text| canonical("validation", text))
        .transpose()?;
    let is_forged =
        |validation: &OrderValidation| validation.order != digest || validation.verify().is_err();
    if validation.as_ref().is_some_and(is_forged) {
        let reason = "of another order, or not by the key that it names";
        return forged("validation", reason);
    }

    Ok(Some(SignedParts {
        ticket,
        salt: salt.0,
        validation,
    }))
}

/// Parses the order in an `OrderPackage`, and returns it together with whether its officer signed
/// it.
///
/// # Errors
/// Returns [`OrderRefusal`] with the refusal code to send to the authority.
pub fn read_package(package: &OrderPackage) -> Result<(Order, bool), OrderRefusal> {
    let order = parse_order(&package.order)?;
    let signed = signed_parts(package, &order)?.is_some();
    Ok((order, signed))
}

impl Entry<'_> {
    /// Builds the request for an order, or for the part of it that `ask` selects.
    ///
    /// # Errors
    /// Returns [`OrderRefusal`] with the refusal code to send to the authority.
    pub fn prepare(self, ask: &EnterRequest) -> Result<Entered, OrderRefusal> {
        let order = self.read(ask)?;
        let accounts = accounts(&order, ask)?;
        check_accounts(&accounts)?;
        let subjects = accounts
            .iter()
            .map(|account| named_pseudonym(self.pseudonyms, account));
        let asked = RequestOptions {
            scope: self.scope(&order, ask, subjects)?,
            accounts,
            purpose: order.scope.purpose,
            cap: CAP,
            found: None,
        };
        self.enter(order, ask, asked)
    }

    /// Parses the order and checks that it matches the forum's policy. If the custody jurisdiction
    /// allows no search, the request must be about accounts.
    pub(super) fn read(&self, ask: &EnterRequest) -> Result<Order, OrderRefusal> {
        let order = parse_order(&ask.package.order)?;
        if !self.forum.sets_terms_for(order.forum, None) {
            let reason = "another forum's policy was taken";
            return Err(refuse(RefusalCode::ManifestErrors, "forum", reason));
        }

        // A jurisdiction that allows no search can still be asked about the order's accounts.
        let is_account = |subject: &String| account::number_or_address(subject).is_none();
        if !ask
            .subjects
            .as_ref()
            .is_some_and(|asked| asked.iter().all(is_account))
        {
            order.check_subjects(self.custody)?;
        }

        if ask.attachments.len() > ATTACHMENTS {
            let code = RefusalCode::ManifestErrors;
            return Err(refuse(code, "attachments", "too many"));
        }

        Ok(order)
    }

    /// Builds the request and the order document for the part of the order in `asked`.
    pub(super) fn enter(
        self,
        order: Order,
        ask: &EnterRequest,
        asked: RequestOptions,
    ) -> Result<Entered, OrderRefusal> {
        let case = match signed_parts(&ask.package, &order)? {
            None if order.priority == Priority::Emergency
                && self.custody.law().is_some()
                && !self.accepts_unsigned_emergency(&order, ask) =>
            {
                let reason = "missing: nobody can approve an emergency that its officer has not signed. Call the \
                              authority back now, and ask for the signed order";
                let refusal = refuse(RefusalCode::Incomplete, "ticket", reason);
                return Err(refusal.because(ErrorCause::Unsigned));
            }
            None => self.unsigned_case(&order, ask)?,
            Some(signed) => Some(CaseDocument {
                order: ask.package.order.clone().into_bytes(),
                order_salt: signed.salt,
                ticket: signed.ticket,
                validation: signed.validation,
                findings: findings(ask)?,
            }),
        };

        let ticket = case.as_ref().map(|case| case.ticket.clone());
        let document = OrderDocument {
            reference: order.reference.clone(),
            pseudonym_version: self.pseudonyms.version,
            accounts: asked.accounts,
            attachments: ask.attachments.clone(),
            salt: self.salts[0],
            case,
        };
        let mut request = DisclosureRequest {
            jurisdiction: self.custody.jurisdiction(),
            forum: order.forum,
            scope: asked.scope,
            purpose: asked.purpose,
            legal_basis: order.legal_basis,
            authority: order.authority,
            reference: order.reference,
            entered_by: self.entered_by,
            documents: document.digest(),
            recipient: self.recipient,
            cap: ask.cap.unwrap_or(asked.cap),
            not_after: order.valid_until.min(latest_end(self.now, asked.purpose)),
            forum_policy: self.forum.digest(),
            custody_policy: self.custody.digest(),
            generation: ask.generation.unwrap_or(1),
            salt: self.salts[1],
        };
        if request.purpose != Purpose::Search {
            self.pseudonyms.cover(&mut request.scope, &mut request.salt);
        }

        Ok(Entered {
            limits: AnswerLimits::new(self.custody, &request, &order.scope, self.now),
            request,
            document,
            ticket,
            found: asked.found,
            account_counts: AccountCounts::new(),
            late_ends: Vec::new(),
            elsewhere: BTreeMap::new(),
            out_of_reach: BTreeSet::new(),
            ordered: Some(order.scope),
        })
    }

    /// Returns whether the approvers can accept this emergency order without its officer's
    /// signature. They need its original for that.
    fn accepts_unsigned_emergency(&self, order: &Order, ask: &EnterRequest) -> bool {
        self.sends_files
            && !ask.attachments.is_empty()
            && EmergencyEvidence::under_both(self.forum, self.custody, &order.instrument).is_any()
    }

    /// Builds the case document for an unsigned order, if the order's files are submitted and the
    /// policy accepts the authority's electronic seal or a call-back instead of the officer's
    /// signature. The approvers verify the seal or call-back.
    fn unsigned_case(
        &self,
        order: &Order,
        ask: &EnterRequest,
    ) -> Result<Option<CaseDocument>, OrderRefusal> {
        let instrument = self
            .forum
            .law()
            .and_then(|law| law.instruments.get(&order.instrument));

        let has_files = self.sends_files && !ask.attachments.is_empty();
        if !has_files
            || !instrument
                .is_some_and(|instrument| instrument.accepts_seals || instrument.accepts_call_backs)
        {
            return Ok(None);
        }

        let text = &ask.package.order;
        let order_salt = order_salt(self.naming_key, text);
        Ok(Some(CaseDocument {
            order: text.clone().into_bytes(),
            order_salt,
            ticket: ticket(order, text, &order_salt),
            validation: None,
            findings: findings(ask)?,
        }))
    }

    /// Builds the scope for `subjects` from the order's kinds and window, narrowed as `ask`
    /// specifies.
    pub(super) fn scope(
        &self,
        order: &Order,
        ask: &EnterRequest,
        subjects: impl Iterator<Item = SubjectPseudonym>,
    ) -> Result<Vec<ScopeLine>, OrderRefusal> {
        let asked = &order.scope;
        let kinds: Vec<Category> = match &ask.kinds {
            Some(kinds) if !kinds.iter().all(|kind| asked.kinds.contains(kind)) => {
                return Err(exceeds_order("kinds"));
            }
            Some(kinds) if !kinds.is_empty() => kinds.clone(),
            _ => asked.kinds.iter().copied().collect(),
        };

        let (from, to) = window(order, ask, self.now)?;
        let mut lines = Vec::new();
        for subject in subjects {
            let Some(cutoff) = asked.last_address else {
                lines.push(scope_line(subject, kinds.clone(), from, to));
                continue;
            };

            // The window of the last address is shortened once its minute has been looked up.
            lines.extend(kinds.iter().map(|kind| match kind {
                Category::Phone => scope_line(subject, vec![*kind], from, to),
                Category::Ip => whole_window(subject, cutoff.end(self.now)),
            }));
        }

        lines.sort();
        lines.dedup();
        Ok(lines)
    }
}

fn exceeds_order(field: &'static str) -> OrderRefusal {
    refuse(RefusalCode::Overbroad, field, "wider than the order").because(ErrorCause::BeyondOrder)
}

pub(super) fn reversed_window() -> OrderRefusal {
    let reason = "the window ends before it starts";
    refuse(RefusalCode::ManifestErrors, "to", reason).because(ErrorCause::EndBeforeStart)
}

/// Returns the request's time window: the order's, or a shorter one within it.
pub(super) fn window(
    order: &Order,
    ask: &EnterRequest,
    now: Timestamp,
) -> Result<(Timestamp, Timestamp), OrderRefusal> {
    let asked = &order.scope;
    if asked.is_current {
        return Ok(asked.window_at(now));
    }
    let from = ask.from.map_or(asked.from, |from| from.0);
    let to = ask.to.map_or(asked.to, |to| to.0);
    if from < asked.from || to > asked.to {
        return Err(exceeds_order("from, to"));
    }
    if from >= to {
        return Err(reversed_window());
    }
    Ok((from, to))
}

/// Returns the latest allowed expiry of a request that is entered at `now`. It changes only once a
/// day, so that a retry produces the same request.
fn latest_end(now: Timestamp, purpose: Purpose) -> Timestamp {
    let lifetime = match purpose {
        Purpose::Identify | Purpose::History => REQUEST_LIFETIME,
        Purpose::Search => Duration::from_secs(SEARCH_DAYS * DAY),
    };
    Timestamp::from_seconds(now.seconds() / DAY * DAY).plus(lifetime)
}

/// Returns the request's subjects as the order names them, in ascending order: all of the order's
/// subjects, or the subset in `ask`.
pub(super) fn accounts(order: &Order, ask: &EnterRequest) -> Result<Vec<String>, OrderRefusal> {
    let named = &order.scope.subjects;
    let mut accounts = match &ask.subjects {
        None => named.clone(),
        Some(subjects) => {
            let asked = subjects
                .iter()
                .map(|subject| resolve_subject(subject, named))
                .collect::<Result<Vec<_>, _>>()
                .unwrap_or_default()
                .concat();
            if asked.len() < subjects.len() || !asked.iter().all(|subject| named.contains(subject))
            {
                let reason = "the order does not name one of them";
                let refusal = refuse(RefusalCode::Overbroad, "subjects", reason);
                return Err(refusal.because(ErrorCause::BeyondOrder));
            }

            asked
        }
    };

    accounts.sort();
    accounts.dedup();
    if accounts.is_empty() {
        Err(refuse(RefusalCode::Incomplete, "subjects", "none").because(ErrorCause::AccountCount))
    } else {
        Ok(accounts)
    }
}

/// Returns the part of its order that `ask` selects.
///
/// # Errors
/// Returns [`OrderRefusal`] if the order is invalid, or does not name a selected subject.
pub fn demand(ask: &EnterRequest) -> Result<Demand, OrderRefusal> {
    let order = parse_order(&ask.package.order)?;
    Ok(Demand::disclosure(order.forum, &accounts(&order, ask)?))
}

/// Returns the accounts among the subjects that `ask` selects from its order. They need no search.
///
/// # Errors
/// As [`demand`].
pub fn accounts_without_search(ask: &EnterRequest) -> Result<Vec<String>, OrderRefusal> {
    Ok(demand(ask)?.accounts)
}

/// Returns the names that a clerk's `subject` stands for. An account that the order marks may be
/// given by its id alone, unless the order also has that text as a subject of its own.
fn resolve_subject(subject: &str, named: &[String]) -> Result<Vec<String>, account::AccountError> {
    let names = match account::number_or_address(subject) {
        Some((_, identifier)) => Ok(vec![identifier]),
        None => account::named(subject),
    };
    if names.iter().flatten().any(|name| named.contains(name)) {
        names
    } else {
        account::named(&account::marked(subject))
    }
}

fn findings(ask: &EnterRequest) -> Result<Vec<u8>, OrderRefusal> {
    let findings = match &ask.findings {
        Some(text) => IntakeFindings::parse(text)
            .map_err(|refusal| explain::<order_schema::Findings>(text, refusal))?
            .to_bytes(),
        None => IntakeFindings::default().to_bytes(),
    };
    if findings.len() <= FINDINGS_BYTES {
        Ok(findings)
    } else {
        Err(refuse(RefusalCode::ManifestErrors, "findings", "too long"))
    }
}

/// Returns the line for all of a subject's addresses before `end`.
pub(crate) fn whole_window(subject: SubjectPseudonym, end: Minute) -> ScopeLine {
    ScopeLine {
        subject,
        categories: vec![Category::Ip],
        from: Minute(0),
        to: end,
    }
}

/// Rejects a phone number or IP address where an account is required. The error suggests a search,
/// since the policy allows it.
fn check_accounts(subjects: &[String]) -> Result<(), OrderRefusal> {
    match kinds(subjects).first() {
        None => Ok(()),
        Some(kind) => {
            let reason = AccountError::of_identifier(*kind);
            let remedy = "find whose it is with `bailiwick request search`";
            Err(no_account(&format!("{reason}: {remedy}")))
        }
    }
}

/// Returns the kinds of the phone numbers and IP addresses among `subjects`. Accounts are ignored.
pub(super) fn kinds(subjects: &[String]) -> BTreeSet<Category> {
    subjects
        .iter()
        .filter_map(|subject| Some(Identifier::parse(subject)?.category()))
        .collect()
}

pub(super) fn no_account(reason: &str) -> OrderRefusal {
    refuse(RefusalCode::ServiceNotCovered, "scope.subjects", reason)
        .because(ErrorCause::NotAnAccount)
}

#[cfg(test)]
pub(super) mod tests {
    use bailiwick_threshold::DecapsulationKey;

    use super::*;

    pub(crate) const POLICY: &str = include_str!("../../../../config/policies/EU.toml");
    pub(crate) const ORDER: &str = include_str!("../../../../config/order.json");

    fn entered(until: &str, now: Timestamp) -> DisclosureRequest {
        let order = ORDER.replace("2026-12-23T09:00:00Z", until);
        prepared(order, now).expect("an order").request
    }

    /// Prepares a request for an unsigned order.
    fn prepared(order: String, now: Timestamp) -> Result<Entered, OrderRefusal> {
        prepared_under(POLICY, Vec::new(), true, order, now)
    }

    fn prepared_under(
        policy: &str,
        attachments: Vec<Digest>,
        sends_files: bool,
        order: String,
        now: Timestamp,
    ) -> Result<Entered, OrderRefusal> {
        let policy = Policy::parse(policy).expect("a policy");
        let key = PseudonymKey::new(1, [1; 32]);
        let entry = Entry {
            now,
            sends_files,
            ..entry(&policy, &key)
        };
        entry.prepare(&ask(order, attachments))
    }

    /// Returns an `Entry` that uses `policy` for both custody and forum.
    pub(crate) fn entry<'a>(policy: &'a Policy, key: &'a PseudonymKey) -> Entry<'a> {
        let name = |text: &str| text.parse::<Name>().expect("a name");
        Entry {
            custody: policy,
            forum: policy,
            pseudonyms: key,
            naming_key: key,
            entered_by: name("clerk"),
            recipient: Recipient {
                name: name("desk-1"),
                key: DecapsulationKey::from_bytes(&[2; 32]).encapsulation_key(),
                certificate: Digest([3; 32]),
            },
            now: Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant"),
            salts: [[4; 32], [5; 32]],
            sends_files: true,
        }
    }

    /// Returns an `EnterRequest` for the full scope of an unsigned order.
    pub(crate) fn ask(order: String, attachments: Vec<Digest>) -> EnterRequest {
        let package = OrderPackage {
            order,
            salt: None,
            ticket: None,
            validation: None,
        };
        EnterRequest {
            attachments,
            ..EnterRequest::new(package, "desk-1".parse().expect("a name"))
        }
    }

    /// If an unsigned emergency order were entered, its request would wait among ordinary requests
    /// for approvals that cannot be given.
    #[test]
    fn an_emergency_that_nobody_signed_is_refused_at_once() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        assert!(prepared(ORDER.to_owned(), now).is_ok());
        let threat = r#""emergency", "threat": {"victim": "child", "statement": "taken"}"#;
        let urgent = ORDER.replace(r#""routine""#, threat);
        let refusal = prepared(urgent.clone(), now)
            .err()
            .expect("nobody signed it");
        let said = (refusal.code, refusal.field);
        assert_eq!(said, (RefusalCode::Incomplete, "ticket"));

        let accepting = POLICY.replace("# emergency_by_call_back", "emergency_by_call_back");
        for (policy, sends_files, is_entered) in [
            (POLICY, true, false),
            (&accepting, false, false),
            (&accepting, true, true),
        ] {
            let files = vec![Digest([1; 32])];
            let entered = prepared_under(policy, files, sends_files, urgent.clone(), now);
            let has_ticket = entered.ok().map(|entered| entered.ticket.is_some());
            assert_eq!(has_ticket, is_entered.then_some(true));
        }
    }

    #[test]
    fn a_marked_account_can_be_chosen_by_its_id() {
        let chosen = |ordered: &[&str], subject: &str| {
            let mut order = Order::parse(ORDER).expect("an order");
            order.scope.subjects = ordered
                .iter()
                .map(|subject| (*subject).to_owned())
                .collect();

            let mut ask = ask(ORDER.to_owned(), Vec::new());
            ask.subjects = Some(vec![subject.to_owned()]);
            accounts(&order, &ask).map_err(|refusal| refusal.code)
        };

        let [number, account] = ["+4930901820", "account(+4930901820)"];
        assert_eq!(
            chosen(&["alice", account], number),
            Ok(vec![account.to_owned()])
        );
        assert_eq!(
            chosen(&["alice", account], account),
            Ok(vec![account.to_owned()])
        );
        assert_eq!(
            chosen(&[number, account], number),
            Ok(vec![number.to_owned()])
        );
        assert_eq!(chosen(&["alice"], number), Err(RefusalCode::Overbroad));
        assert_eq!(chosen(&[number], account), Err(RefusalCode::Overbroad));
    }

    /// Each approver checks by itself whether the files have an authority's seal, and which
    /// authority made it.
    #[test]
    fn members_are_shown_an_order_that_may_be_sealed() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        let [plain, accepting] = ["", "accepts_seals = true"]
            .map(|setting| POLICY.replace("accepts_call_backs = true", setting));
        let file = [Digest([7; 32])];
        let ticket = |policy: &str, files: &[Digest], sends_files| {
            let entered =
                prepared_under(policy, files.to_vec(), sends_files, ORDER.to_owned(), now);
            entered.expect("an order").ticket
        };
        assert_eq!(ticket(&plain, &file, true), None);
        assert_eq!(ticket(&accepting, &[], true), None);
        assert_eq!(ticket(&accepting, &file, false), None);
        let ticket = ticket(&accepting, &file, true).expect("something to look at");
        assert_eq!(ticket.signature, None);
    }

    /// The shard rejects a request that would last longer. A retry must also produce the same
    /// request, not a second one.
    #[test]
    fn an_order_of_years_is_entered_for_as_long_as_a_request_may_last() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        let [short, long] = ["2027-01-01T00:00:00Z", "2031-01-01T00:00:00Z"];
        let until = Timestamp::parse_rfc3339(short).expect("an instant");
        assert_eq!(entered(short, now).not_after, until);
        let request = entered(long, now);
        assert!(request.not_after <= now.plus(REQUEST_LIFETIME));
        assert!(request.not_after > now.plus(REQUEST_LIFETIME).minus(Duration::from_secs(DAY)));
        let again = entered(long, now.plus(Duration::from_hours(1)));
        assert_eq!(again.id(), request.id());
    }
}
