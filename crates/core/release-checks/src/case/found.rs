//! Verifies which subjects used the phone numbers and IP addresses that an order names
//! (docs/explanation/cryptography.md section 14).
//!
//! After a search, a second request asks about the people who were found. For each person it
//! carries one record, with the record's search token and the shares (values) that produce the
//! token. Each approver checks four things by itself:
//!
//! ```text
//! the record    an edge in the trust file wrote it, in this jurisdiction, with this token
//! its port      it is one that the order names, if the order and the record both show ports
//! its time      an address was seen in the order's window; a number was confirmed before its end
//! the values    they produce the token, and the approver's own values equal those that it
//!               computes for the order's number or address
//! ```
//! This proves that some backend had this number or address stored for this subject, at some time.
//! [`crate::links`] compares that time with the order's date. Nothing here shows that the search
//! found nobody else.
//!
//! [`crate::SubjectsConfirmed`] checks that the request asks for exactly these people.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::search::{FoundError, FoundRecord, late_identifier, search_input};
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_threshold::{Identifier, OpenFileError, PseudonymKey, confirm_values};
use bailiwick_types::account::AccountError;
use bailiwick_types::{Category, KeyId, Minute, Name, SessionId, SubjectPseudonym, Timestamp};

use crate::follower::LogFollower;
use crate::keys::MemberKeys;
use crate::subjects::OpenedOrder;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// The approver's own data, against which it verifies the results of a search.
pub struct SearchResultSources<'a> {
    /// The approver's private keys.
    pub keys: &'a MemberKeys,
    /// The approver's trust file.
    pub trust: &'a JurisdictionTrust,
    /// The pseudonym key.
    pub pseudonyms: &'a PseudonymKey,
    /// The approver's copies of the policies.
    pub policies: &'a PolicyCopies,
    /// The approver's view of the audit log.
    pub follower: &'a LogFollower,
    /// The key certificates for which the approver has keys.
    pub certificates: &'a [VerifiedCertificate],
    /// The session parts that were dealt to the slot's previous holder, and that other approvers
    /// have re-supplied.
    pub supplied: &'a BTreeMap<SessionId, SealedPart>,
    /// The time by the approver's own clock.
    pub now: Timestamp,
}

/// The reason that the results of a search are not accepted. The message names no person, number or
/// address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SearchResultRefusal {
    /// The approver's copy of the policy does not allow a search by this kind of identifier, so the
    /// order must name the account.
    #[error("{0}")]
    Account(AccountError),
    /// The order cannot be parsed, so its time window is unknown.
    #[error("order: {0}")]
    Order(#[from] OrderRefusal),
    /// The file with the search results cannot be decrypted, or is malformed.
    #[error("found: {0}")]
    File(#[from] OpenFileError),
    /// A result is for a number or an address that the order does not name.
    #[error("found: somebody was found by a number or an address that the order does not name")]
    NotNamed,
    /// The edge that wrote the record is not in the approver's trust file.
    #[error("found: edge {0} is not in the trust file")]
    UnknownEdge(Name),
    /// The record's session belongs to no key certificate for which the approver has keys.
    #[error("found: this member has no keys for the certificate of session {0}")]
    Certificate(SessionId),
    /// The record is not as an edge wrote it, or has a different search token.
    #[error("found: {0}")]
    Record(#[from] FoundError),
    /// The record has the wrong jurisdiction, kind or pseudonym key.
    #[error("found: a record has another jurisdiction, kind or pseudonym key")]
    Elsewhere,
    /// The address was seen outside the order's window, or the number was confirmed only after it.
    #[error("found: a record is outside the order's time window")]
    OutsideWindow,
    /// The approver cannot check the record, because it has no usable part of the session or the
    /// keys are due for destruction.
    #[error("found: this member has no usable part of session {0}")]
    NoPart(SessionId),
    /// The search shares that came with the record differ from those that the approver computes for
    /// the order's phone number or IP address. The record is therefore about another number or
    /// address.
    #[error("found: a record has another number or address than the order names")]
    OtherIdentifier,
    /// The login has another source port than those to which the order limits its address.
    #[error("found: a login has another port than the order names")]
    OtherPort,
}

impl SearchResultRefusal {
    /// Returns the refusal code that is reported to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::Account(_) => RefusalCode::ServiceNotCovered,
            Self::Order(refusal) => refusal.code,
            Self::File(_) => RefusalCode::ManifestErrors,
            // The result may be correct, but this approver cannot verify it.
            Self::Certificate(_) | Self::NoPart(_) => RefusalCode::InsufficientInformation,
            Self::NotNamed
            | Self::UnknownEdge(_)
            | Self::Record(_)
            | Self::Elsewhere
            | Self::OutsideWindow
            | Self::OtherPort
            | Self::OtherIdentifier => RefusalCode::Authenticity,
        }
    }
}

/// The subjects found for each number or address, keyed by its text in the order's document.
pub(crate) type FoundSubjects = BTreeMap<String, BTreeSet<SubjectPseudonym>>;

/// Verifies the search results and returns the subjects found for each number and address of an
/// order. If any result fails a check, all of them are refused.
pub(crate) fn find_subjects(
    opened: &OpenedOrder<'_>,
    search_results: &FoundAccounts,
    sources: &SearchResultSources<'_>,
) -> Result<FoundSubjects, SearchResultRefusal> {
    let accounts = &opened.document().accounts;
    for identifier in accounts
        .iter()
        .filter_map(|account| Identifier::parse(account))
    {
        sources.check_allowed(identifier.category())?;
    }

    let window = order_time_window(opened)?;
    let scope = order_scope(opened)?;
    let mut subjects = FoundSubjects::new();
    for (text, record) in &search_results.records {
        if !accounts.contains(text) {
            return Err(SearchResultRefusal::NotNamed);
        }
        let identifier = Identifier::parse(text).ok_or(SearchResultRefusal::NotNamed)?;
        let (from, to) = match (&identifier, &scope) {
            (Identifier::Ip(address), Some(scope)) => scope
                .address_minutes(*address)
                .ok_or(SearchResultRefusal::OutsideWindow)?,
            _ => window,
        };

        let subject = sources.verify_record_subject(opened, &identifier, record, from, to)?;
        let port = record.login().and_then(|login| login.port);
        let ports = ordered_ports(scope.as_ref(), text);
        if port
            .zip(ports)
            .is_some_and(|(port, ports)| !ports.contains(&port))
        {
            return Err(SearchResultRefusal::OtherPort);
        }

        subjects.entry(text.clone()).or_default().insert(subject);
    }

    Ok(subjects)
}

/// Returns the largest number of people found for one number or address. The users of two ports
/// that the order names count separately.
pub(crate) fn most_people(
    opened: &OpenedOrder<'_>,
    search_results: &FoundAccounts,
) -> Result<u32, SearchResultRefusal> {
    let scope = order_scope(opened)?;
    Ok(search_results.most_people_by_port(|text, _| ordered_ports(scope.as_ref(), text).is_some()))
}

/// Returns the ports to which an order limits the address `text`, if it does.
fn ordered_ports(scope: Option<&OrderScope>, text: &str) -> Option<BTreeSet<u16>> {
    scope?.ports(text.parse().ok()?)
}

/// Returns the order's scope, or `None` for a request without an order.
fn order_scope(opened: &OpenedOrder<'_>) -> Result<Option<OrderScope>, SearchResultRefusal> {
    let Some(case) = &opened.document().case else {
        return Ok(None);
    };
    Ok(Some(
        Order::parse(&String::from_utf8_lossy(&case.order))?.scope,
    ))
}

/// Returns the order's time window. For a request without an order, returns the span of the
/// request's scope.
fn order_time_window(opened: &OpenedOrder<'_>) -> Result<(Minute, Minute), SearchResultRefusal> {
    if let Some(scope) = order_scope(opened)? {
        return Ok(scope.minutes());
    }
    let lines = &opened.request().scope;
    let from = lines.iter().map(|line| line.from).min();
    let to = lines.iter().map(|line| line.to).max();
    Ok(from.zip(to).unwrap_or((Minute(0), Minute(0))))
}

impl SearchResultSources<'_> {
    fn check_allowed(&self, kind: Category) -> Result<(), SearchResultRefusal> {
        let policy = self.policies.get(self.trust.jurisdiction());
        if policy.is_some_and(|policy| policy.allows_search(kind)) {
            return Ok(());
        }
        Err(SearchResultRefusal::Account(AccountError::of_identifier(
            kind,
        )))
    }

    /// Verifies that a record has the given number or address, and returns its subject's first
    /// pseudonym.
    fn verify_record_subject(
        &self,
        opened: &OpenedOrder<'_>,
        identifier: &Identifier,
        record: &FoundRecord,
        from: Minute,
        to: Minute,
    ) -> Result<SubjectPseudonym, SearchResultRefusal> {
        let label = &record.label;
        let body = &record.header.body;
        let sid = record.header.id();
        let edge = self
            .trust
            .edge(&body.edge)
            .ok_or_else(|| SearchResultRefusal::UnknownEdge(body.edge.clone()))?;

        let certificate = self
            .certificate_for_period(&body.kid)
            .ok_or(SearchResultRefusal::Certificate(sid))?;
        let header = record.verify(certificate.body(), edge)?;
        let jurisdiction = self.trust.jurisdiction();
        let kind = identifier.category();
        if (label.jurisdiction, label.category) != (jurisdiction, kind) {
            return Err(SearchResultRefusal::Elsewhere);
        }
        let subject = self
            .pseudonyms
            .first_pseudonym(label.pseudonym_version, label.subject)
            .ok_or(SearchResultRefusal::Elsewhere)?;

        // A number belongs to its user until another user confirms it, so any confirmation before
        // the window's end counts.
        let is_seen = kind == Category::Phone || from <= label.minute;
        if !is_seen || label.minute >= to {
            return Err(SearchResultRefusal::OutsideWindow);
        }

        let no_part = SearchResultRefusal::NoPart(sid);
        let seat = opened.seat();
        let key = self
            .keys
            .period_key(jurisdiction, body.kid)
            .ok_or(no_part.clone())?;
        if self.is_due(&certificate, &body.kid) {
            return Err(no_part);
        }

        let part = self
            .supplied
            .get(&sid)
            .or_else(|| header.header().part(seat.role, seat.slot))
            .filter(|part| (part.role, part.slot) == (seat.role, seat.slot))
            .ok_or(no_part.clone())?;

        // The record's search token (the value by which a search recognises it) may have been
        // computed from another spelling of the phone number, or from the special identifier for an
        // IP address that was stored late.
        let forms = identifier
            .forms()
            .map(|form| form.pseudonym(self.pseudonyms));

        let late = (kind == Category::Ip)
            .then(|| late_identifier(&identifier.pseudonym(self.pseudonyms), label.minute));
        for searched in forms.chain(late) {
            let claimed = (&search_input(&sid, kind, &searched), &record.values[..]);
            match confirm_values(&header, &certificate, part, key, claimed) {
                Ok(true) => return Ok(subject),
                Ok(false) => {}
                Err(_) => return Err(no_part),
            }
        }

        Err(SearchResultRefusal::OtherIdentifier)
    }

    /// Returns a key period's certificate, if the trust file accepts it and it is in the audit log.
    fn certificate_for_period(&self, kid: &KeyId) -> Option<VerifiedCertificate> {
        let certificate = self
            .certificates
            .iter()
            .find(|certificate| certificate.period_of(kid).is_some())?;
        let certificate = self.trust.verify_certificate_again(certificate).ok()?;
        let is_ours = certificate.body().jurisdiction == self.trust.jurisdiction();
        let logged = self.follower.facts().certificate(certificate.id());
        (is_ours && logged.is_some()).then_some(certificate)
    }

    /// Returns whether a period's keys are due for destruction, and no logged hold or request keeps
    /// them.
    fn is_due(&self, certificate: &VerifiedCertificate, kid: &KeyId) -> bool {
        let erase_by = certificate
            .period_of(kid)
            .map(|period| certificate.body().periods[period].erase_by);
        let is_kept = || {
            self.follower
                .key_lifecycle()
                .kept_periods(self.now)
                .contains(kid)
        };
        erase_by.is_none_or(|erase_by| erase_by <= self.now && !is_kept())
    }
}
