//! From an authority's order to a request: what both the desk and the command line enter. The order
//! itself goes to no vault; it is sealed to the members, who compare it with the request by themselves.
//!
//! ```text
//! package = {"order": the order's JSON as a text, "salt": .., "ticket": .., "validation": ..}
//! ```
//! A package is an order with its officer's signature. An order without one may be entered where the policy has no
//! instruments, or accepts a seal or a call-back and the original comes with it; elsewhere it is never approved. An unsigned
//! emergency is not even entered there: it would wait for people who cannot approve it.

use std::time::Duration;

use bailiwick_api::desk::{EnterRequest, OrderPackage};
use bailiwick_client::intake::scope_line;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::order::{ATTACHMENTS, CaseDocument, FINDINGS_BYTES, OrderDocument};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::ticket::{OrderTicket, OrderValidation, TicketPriority, order_digest};
use bailiwick_envelope::{Canonical, SigningKey};
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{IntakeFindings, Order, OrderRefusal, Policy};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::account;
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Category, Digest, Name, SubjectPseudonym, Timestamp};

use super::search;

/// Records that a request may disclose when it names no number.
pub(super) const CAP: u32 = 100;
/// Seconds of a day.
const DAY: u64 = 86_400;

/// Who enters a request, and with what.
pub struct Entry<'a> {
    /// The custody jurisdiction's policy.
    pub custody: &'a Policy,
    /// The forum's policy.
    pub forum: &'a Policy,
    /// The custody jurisdiction's pseudonym key.
    pub pseudonyms: &'a PseudonymKey,
    /// Who enters it.
    pub entered_by: Name,
    /// Who receives.
    pub recipient: Recipient,
    /// When it is entered: an order that is valid for longer than a request may be is entered for as long as that,
    /// counted from this day.
    pub now: Timestamp,
    /// Salts of the document and of the request: whoever repeats them enters the same request.
    pub salts: [[u8; 32]; 2],
    /// Whether the files that came with the order are submitted, too: members verify a seal only on what they are shown.
    pub sends_files: bool,
}

/// A request that is ready to be sealed and submitted.
pub struct Entered {
    /// The request.
    pub request: DisclosureRequest,
    /// What the order says in clear, for the members.
    pub document: OrderDocument,
    /// The order's ticket, for the vaults.
    pub ticket: Option<OrderTicket>,
    /// What proves whom the order's numbers and addresses mean, for the members.
    pub found: Option<FoundAccounts>,
}

/// What is asked of an order.
pub(super) struct RequestOptions {
    /// Whom it is about, in the order's words; ascending.
    pub(super) accounts: Vec<String>,
    /// Whom and what it is about, in pseudonyms; ascending.
    pub(super) scope: Vec<ScopeLine>,
    pub(super) purpose: Purpose,
    /// Most records, unless the caller says so.
    pub(super) cap: u32,
    pub(super) found: Option<FoundAccounts>,
}

pub(super) fn refuse(code: RefusalCode, field: &'static str, reason: &str) -> OrderRefusal {
    OrderRefusal {
        code,
        field,
        reason: reason.to_owned(),
    }
}

fn canonical<T: Canonical>(field: &'static str, text: &str) -> Result<T, OrderRefusal> {
    let wrong = |reason: &str| refuse(RefusalCode::ManifestErrors, field, reason);
    let bytes = hex::decode(text).map_err(|_| wrong("not hexadecimal digits"))?;
    T::from_bytes(&bytes).map_err(|error| wrong(&error.to_string()))
}

fn urgency(priority: Priority) -> TicketPriority {
    match priority {
        Priority::Routine => TicketPriority::Routine,
        Priority::High => TicketPriority::High,
        Priority::Emergency => TicketPriority::Emergency,
    }
}

/// What a vault may see of an order, before anybody signs it.
fn ticket(order: &Order, text: &str, salt: &[u8; 32]) -> OrderTicket {
    OrderTicket {
        forum: order.forum,
        instrument: order.instrument.clone(),
        authority: order.authority.clone(),
        officer: order.officer.clone(),
        order: order_digest(text.as_bytes(), salt),
        priority: urgency(order.priority),
        signature: None,
    }
}

/// Signs an order as its officer, on the officer's own device.
///
/// # Errors
/// [`OrderRefusal`] when the order cannot be read: what would be refused is not signed.
pub fn sign_order(
    text: &str,
    salt: [u8; 32],
    key: &SigningKey,
    now: Timestamp,
) -> Result<OrderPackage, OrderRefusal> {
    let ticket = ticket(&Order::parse(text)?, text, &salt);
    Ok(OrderPackage {
        order: text.to_owned(),
        salt: Some(Digest(salt)),
        ticket: Some(hex::encode(ticket.sign(key, now).to_bytes())),
        validation: None,
    })
}

/// Signs, on the device of the authority that validates it, an order that its issuer may not issue alone; the
/// package has the signature in it then.
///
/// # Errors
/// [`OrderRefusal`] when no officer signed the order, or when this authority cannot be its validator.
pub fn validate_order(
    mut package: OrderPackage,
    authority: Name,
    key: &SigningKey,
    now: Timestamp,
) -> Result<OrderPackage, OrderRefusal> {
    let order = Order::parse(&package.order)?;
    let Some(signed) = signed_parts(&package, &order)? else {
        let reason = "missing: the officer who sends the order signs first";
        return Err(refuse(RefusalCode::Authenticity, "ticket", reason));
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

/// What the authority signed of a package.
struct SignedParts {
    ticket: OrderTicket,
    salt: [u8; 32],
    validation: Option<OrderValidation>,
}

/// The ticket and validation of a package, when its signatures are of exactly this order.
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
    let said = (
        ticket.forum,
        &ticket.instrument,
        &ticket.authority,
        &ticket.officer,
    );
    let says = (
        order.forum,
        &order.instrument,
        &order.authority,
        &order.officer,
    );
    if ticket.order != digest || said != says || ticket.priority != urgency(order.priority) {
        return forged("ticket", "of another order");
    }
    let validation: Option<OrderValidation> = package
        .validation
        .as_deref()
        .map(|text| canonical("validation", text))
        .transpose()?;
    let is_forged = |one: &OrderValidation| one.order != digest || one.verify().is_err();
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

/// Reads a package: the order, and whether its officer signed it.
///
/// # Errors
/// [`OrderRefusal`] with the code that is answered to the authority.
pub fn read_package(package: &OrderPackage) -> Result<(Order, bool), OrderRefusal> {
    let order = Order::parse(&package.order)?;
    let signed = signed_parts(package, &order)?.is_some();
    Ok((order, signed))
}

impl Entry<'_> {
    /// Makes the request of an order, or a narrower one.
    ///
    /// # Errors
    /// [`OrderRefusal`] with the code that is answered to the authority.
    pub fn prepare(self, ask: &EnterRequest) -> Result<Entered, OrderRefusal> {
        let order = self.read(ask)?;
        let accounts = accounts(&order, ask)?;
        search::check_accounts(&accounts)?;
        let subjects = accounts
            .iter()
            .map(|account| pseudonym(self.pseudonyms, account));
        let asked = RequestOptions {
            scope: self.scope(&order, ask, subjects)?,
            accounts,
            purpose: order.scope.purpose,
            cap: CAP,
            found: None,
        };
        self.enter(order, ask, asked)
    }

    /// Reads the order, which must be of the forum's, and name accounts where the custody jurisdiction allows no search.
    pub(super) fn read(&self, ask: &EnterRequest) -> Result<Order, OrderRefusal> {
        let order = Order::parse(&ask.package.order)?;
        if order.forum != self.forum.jurisdiction() {
            let reason = "another forum's policy was taken";
            return Err(refuse(RefusalCode::ManifestErrors, "forum", reason));
        }
        order.check_subjects(self.custody)?;
        if ask.attachments.len() > ATTACHMENTS {
            let code = RefusalCode::ManifestErrors;
            return Err(refuse(code, "attachments", "too many"));
        }
        Ok(order)
    }

    /// Makes the request of what is asked of an order.
    pub(super) fn enter(
        self,
        order: Order,
        ask: &EnterRequest,
        asked: RequestOptions,
    ) -> Result<Entered, OrderRefusal> {
        let case = match signed_parts(&ask.package, &order)? {
            None if order.priority == Priority::Emergency && self.custody.law().is_some() => {
                let reason = "missing: nobody can approve an emergency that its officer has not signed. Call the \
                              authority back now, and ask for the signed order";
                return Err(refuse(RefusalCode::Incomplete, "ticket", reason));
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
        let request = DisclosureRequest {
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
        Ok(Entered {
            request,
            document,
            ticket,
            found: asked.found,
        })
    }

    /// An order that no officer signed, where a seal or a call-back may stand for that. The members verify either.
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
        if !has_files || !instrument.is_some_and(|one| one.accepts_seals || one.accepts_call_backs)
        {
            return Ok(None);
        }
        let (text, order_salt) = (&ask.package.order, self.salts[0]);
        Ok(Some(CaseDocument {
            order: text.clone().into_bytes(),
            order_salt,
            ticket: ticket(order, text, &order_salt),
            validation: None,
            findings: findings(ask)?,
        }))
    }

    /// What the order asks for about these people, or less.
    pub(super) fn scope(
        &self,
        order: &Order,
        ask: &EnterRequest,
        subjects: impl Iterator<Item = SubjectPseudonym>,
    ) -> Result<Vec<ScopeLine>, OrderRefusal> {
        let asked = &order.scope;
        let kinds: Vec<Category> = match &ask.kinds {
            Some(kinds) if !kinds.iter().all(|kind| asked.kinds.contains(kind)) => {
                return Err(beyond("kinds"));
            }
            Some(kinds) if !kinds.is_empty() => kinds.clone(),
            _ => asked.kinds.iter().copied().collect(),
        };
        let (from, to) = window(order, ask, self.now)?;
        let mut lines: Vec<ScopeLine> = subjects
            .map(|subject| scope_line(subject, kinds.clone(), from, to))
            .collect();
        lines.sort();
        lines.dedup();
        Ok(lines)
    }
}

fn beyond(field: &'static str) -> OrderRefusal {
    refuse(RefusalCode::Overbroad, field, "wider than the order")
}

/// The window asked for: the order's, or a shorter one within it.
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
        return Err(beyond("from, to"));
    }
    if from >= to {
        let reason = "the window ends before it starts";
        return Err(refuse(RefusalCode::ManifestErrors, "to", reason));
    }
    Ok((from, to))
}

/// The latest end of a request that is entered now. It changes once a day, so that a repeated call is the same
/// request.
fn latest_end(now: Timestamp, purpose: Purpose) -> Timestamp {
    let lifetime = match purpose {
        Purpose::Identify | Purpose::History => REQUEST_LIFETIME,
        Purpose::Search => Duration::from_secs(search::DAYS * DAY),
    };
    Timestamp::from_seconds(now.seconds() / DAY * DAY).plus(lifetime)
}

/// Whom it is about, in the order's words, ascending: everybody whom it names, or fewer.
pub(super) fn accounts(order: &Order, ask: &EnterRequest) -> Result<Vec<String>, OrderRefusal> {
    let named = &order.scope.subjects;
    let mut accounts = match &ask.subjects {
        None => named.clone(),
        Some(subjects) => {
            let asked = subjects
                .iter()
                .map(|subject| match account::number_or_address(subject) {
                    Some((_, identifier)) => Ok(vec![identifier]),
                    None => account::named(subject),
                })
                .collect::<Result<Vec<_>, _>>()
                .unwrap_or_default()
                .concat();
            if asked.len() < subjects.len() || !asked.iter().all(|subject| named.contains(subject))
            {
                let reason = "the order does not name one of them";
                return Err(refuse(RefusalCode::Overbroad, "subjects", reason));
            }
            asked
        }
    };
    accounts.sort();
    accounts.dedup();
    match accounts.is_empty() {
        true => Err(refuse(RefusalCode::Incomplete, "subjects", "none")),
        false => Ok(accounts),
    }
}

fn findings(ask: &EnterRequest) -> Result<Vec<u8>, OrderRefusal> {
    let findings = match &ask.findings {
        Some(text) => IntakeFindings::parse(text)?.to_bytes(),
        None => IntakeFindings::default().to_bytes(),
    };
    match findings.len() <= FINDINGS_BYTES {
        true => Ok(findings),
        false => Err(refuse(RefusalCode::ManifestErrors, "findings", "too long")),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use bailiwick_threshold::DecapsulationKey;

    use super::*;

    pub(crate) const POLICY: &str = include_str!("../../../config/policies/EU.toml");
    pub(crate) const ORDER: &str = include_str!("../../../config/order.json");

    fn entered(until: &str, now: Timestamp) -> DisclosureRequest {
        let order = ORDER.replace("2026-12-23T09:00:00Z", until);
        prepared(order, now).expect("an order").request
    }

    /// What becomes of an order that nobody signed.
    fn prepared(order: String, now: Timestamp) -> Result<Entered, OrderRefusal> {
        prepared_under(POLICY, (Vec::new(), true), order, now)
    }

    fn prepared_under(
        policy: &str,
        (attachments, sends_files): (Vec<Digest>, bool),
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

    /// Who enters requests, under one policy.
    pub(crate) fn entry<'a>(policy: &'a Policy, key: &'a PseudonymKey) -> Entry<'a> {
        let name = |text: &str| text.parse::<Name>().expect("a name");
        Entry {
            custody: policy,
            forum: policy,
            pseudonyms: key,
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

    /// All that an order asks for.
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

    /// Among ordinary requests it would wait for approvals that nobody can give.
    #[test]
    fn an_emergency_that_nobody_signed_is_refused_at_once() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        assert!(prepared(ORDER.to_owned(), now).is_ok());
        let threat = r#""emergency", "threat": {"victim": "child", "statement": "taken"}"#;
        let urgent = ORDER.replace(r#""routine""#, threat);
        let refusal = prepared(urgent, now).err().expect("nobody signed it");
        let said = (refusal.code, refusal.field);
        assert_eq!(said, (RefusalCode::Incomplete, "ticket"));
    }

    /// Whether there is a seal, and whose, each member finds out by itself.
    #[test]
    fn members_are_shown_an_order_that_may_be_sealed() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        let accepting = POLICY.replacen("informs = ", "accepts_seals = true\ninforms = ", 1);
        let file = [Digest([7; 32])];
        let ticket = |policy: &str, files: &[Digest], sends_files| {
            let files = (files.to_vec(), sends_files);
            let entered = prepared_under(policy, files, ORDER.to_owned(), now);
            entered.expect("an order").ticket
        };
        assert_eq!(ticket(POLICY, &file, true), None);
        assert_eq!(ticket(&accepting, &[], true), None);
        assert_eq!(ticket(&accepting, &file, false), None);
        let ticket = ticket(&accepting, &file, true).expect("something to look at");
        assert_eq!(ticket.signature, None);
    }

    /// The shard refuses what may be released for longer; whoever repeats a call must not enter a second request.
    #[test]
    fn an_order_of_years_is_entered_for_as_long_as_a_request_may_last() {
        let now = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        let [short, long] = ["2027-01-01T00:00:00Z", "2031-01-01T00:00:00Z"];
        let until = Timestamp::parse_rfc3339(short).expect("an instant");
        assert_eq!(entered(short, now).not_after, until);
        let request = entered(long, now);
        assert!(request.not_after <= now.plus(REQUEST_LIFETIME));
        assert!(request.not_after > now.plus(REQUEST_LIFETIME).minus(Duration::from_secs(DAY)));
        let again = entered(long, now.plus(Duration::from_secs(3600)));
        assert_eq!(again.id(), request.id());
    }
}
