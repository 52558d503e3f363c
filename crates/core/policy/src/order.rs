//! Parses an authority's order from Bailiwick's own JSON format. In a parsed `Order`, all times,
//! numbers and identifiers are well-formed. The rules decide whether it is lawful.
//!
//! This module does not verify the order's signature or turn subjects into pseudonyms. An order may
//! name a person by phone number or IP address. The custody jurisdiction's policy decides whether a
//! search for that is allowed ([`Order::check_subjects`]).

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_types::account::{self, AccountError};
use bailiwick_types::limits::{ORDER_BYTES, SCOPE_LINES, TEXT_BYTES};
use bailiwick_types::{Category, Digest, Jurisdiction, Minute, Name, SubjectPseudonym, Timestamp};
use serde::Deserialize;

use crate::cause::ErrorCause;
use crate::connection::{self, Connection, ConnectionEntry};
use crate::last_address::LastAddress;
use crate::policy::Policy;
use crate::utc_offset::{UtcOffset, WrittenOffsets};
use crate::vocabulary::{
    CaseType, DataCategory, Extent, IssuerKind, Priority, SubjectRole, VictimClass,
};

/// How long before its log time a request for the current phone number may have been prepared. This
/// allows for the clerk's clock and for retries.
pub const CURRENT_NUMBER_SLACK: Duration = Duration::from_mins(15);

/// The offence that the order names.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "OffenceFile")]
pub struct Offence {
    /// The offence's code in the forum's list of offences.
    pub code: Name,
    /// A description of the conduct.
    pub label: String,
    /// The maximum sentence in years, or 0 if the order states none. Use [`Self::stated_years`] to
    /// show or judge it.
    pub maximum_years: u32,
    /// Whether the order states the maximum sentence.
    pub states_sentence: bool,
}

impl Offence {
    /// Returns the maximum sentence in years, if the order states it.
    pub fn stated_years(&self) -> Option<u32> {
        self.states_sentence.then_some(self.maximum_years)
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OffenceFile {
    code: Name,
    label: String,
    maximum_years: Option<u32>,
}

impl From<OffenceFile> for Offence {
    fn from(file: OffenceFile) -> Self {
        Self {
            code: file.code,
            label: file.label,
            maximum_years: file.maximum_years.unwrap_or(0),
            states_sentence: file.maximum_years.is_some(),
        }
    }
}

/// The authority that validated an order which its issuer may not issue alone.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Validator {
    /// The role in which the authority acted.
    pub kind: IssuerKind,
    /// The validating authority's name.
    pub authority: Name,
}

/// The threat to life that an emergency states.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Threat {
    /// The class of the victim whose life is threatened.
    pub victim: VictimClass,
    /// A description of the threat.
    pub statement: String,
}

/// The subjects, kinds of records and time window that an order asks for. Ranges and wildcards are
/// not allowed as subjects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderScope {
    /// Between 1 and 256 distinct subjects: account ids, or phone numbers and IP addresses in
    /// canonical form ([`account::number_or_address`]).
    pub subjects: Vec<String>,
    /// The ports and times that the order names with its IP addresses.
    pub connections: Vec<Connection>,
    /// The kinds of records requested, at least one.
    pub kinds: BTreeSet<Category>,
    /// The purpose of the order: to identify a user, or to obtain a history.
    pub purpose: Purpose,
    /// The first instant of the window.
    pub from: Timestamp,
    /// The first instant after the window.
    pub to: Timestamp,
    /// Whether the order names no period and so asks for the current phone number. `from` and `to`
    /// then bound the time at which it may be entered.
    pub is_current: bool,
    /// The cut-off, if the order asks for the last IP address. It then names no period, so
    /// `is_current` is set.
    pub last_address: Option<LastAddress>,
    /// How the original describes the period. It never widens the window.
    pub extent: Extent,
}

impl OrderScope {
    /// Returns the start of the window, if the original also asks for the time before it.
    pub fn unsearched_before(&self) -> Option<Timestamp> {
        (self.extent == Extent::All).then_some(self.from)
    }

    /// Returns the window for a request that is entered at `now`. That is the order's own window,
    /// or just that instant if the order asks for the current phone number.
    pub fn window_at(&self, now: Timestamp) -> (Timestamp, Timestamp) {
        if !self.is_current {
            return (self.from, self.to);
        }
        let tick = Duration::from_micros(1);
        let at = now.min(self.to.minus(tick)).max(self.from);
        (at, at.plus(tick))
    }

    /// Iterates over the minutes for which a request has asked for the current phone number, if it
    /// has these `lines` and can have been entered for this order at `logged_at`.
    ///
    /// # Security
    /// A repetition of the order may open such a minute. Anything can be entered as a request, so a
    /// minute counts only if this order allowed it at that time.
    pub fn current_minutes(
        &self,
        lines: &[ScopeLine],
        logged_at: Timestamp,
    ) -> impl Iterator<Item = Minute> {
        let is_in_force = self.is_current && self.from <= logged_at;
        let (earliest, _) = self.window_at(logged_at.minus(CURRENT_NUMBER_SLACK));
        let (latest, _) = self.window_at(logged_at.plus(CURRENT_NUMBER_SLACK));
        lines
            .iter()
            .filter(move |line| is_in_force && line.categories.contains(&Category::Phone))
            .map(|line| line.from)
            .filter(move |minute| (earliest.minute()..=latest.minute()).contains(minute))
    }

    /// Returns whether a request with these `lines` asks for the phone number of about the time at
    /// which it was logged.
    pub fn asks_for_present(&self, lines: &[ScopeLine], logged_at: Timestamp) -> bool {
        self.current_minutes(lines, logged_at).next().is_some()
    }

    /// Returns the window rounded outward to whole minutes: its first minute, and the first minute
    /// after it.
    pub fn minutes(&self) -> (Minute, Minute) {
        Minute::around(self.from, self.to)
    }

    /// Returns the legal category of the data that this scope asks for.
    pub(crate) fn category(&self, identify_minutes: u32) -> DataCategory {
        let (from, to) = self.minutes();
        let line = ScopeLine {
            subject: SubjectPseudonym([0; 16]),
            categories: self.kinds.iter().copied().collect(),
            from,
            to,
        };
        DataCategory::of(self.purpose, &[line], identify_minutes)
    }
}

/// A well-formed order. Outside this crate, use [`Order::parse`] to create one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Order {
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The policy's name of the instrument.
    pub instrument: Name,
    /// The law that the order cites.
    pub legal_basis: String,
    /// The policy's name of that law, if the citation spells it differently.
    pub law: Option<String>,
    /// The issuing authority, as enrolled.
    pub authority: Name,
    /// The officer who signed the order, as enrolled.
    pub officer: Name,
    /// The role in which the authority issued the order.
    pub issuer: IssuerKind,
    /// The authority that validated the order, if any.
    pub validator: Option<Validator>,
    /// The authority's case reference.
    pub reference: String,
    /// The offence, if the order names one.
    pub offence: Option<Offence>,
    /// The type of case.
    pub case_type: CaseType,
    /// The subject's role in the case.
    pub subject_role: SubjectRole,
    /// Whether the conduct breaks the provider's terms of service.
    pub terms_violation: bool,
    /// The order's priority.
    pub priority: Priority,
    /// The threat to life, if the order states one.
    pub threat: Option<Threat>,
    /// When the order was issued.
    pub issued_at: Timestamp,
    /// The offset of the authority's clock at that time.
    pub issued_offset: UtcOffset,
    /// The offsets with which to show its other times. Intake converts these times to UTC unless
    /// their offset differs from `issued_offset`, so a time that ends in `Z` gets that offset.
    pub offsets: WrittenOffsets,
    /// The first instant at which the order is valid. The window of the requested data is
    /// independent of this, and may end later.
    pub valid_from: Timestamp,
    /// The first instant at which the order is no longer valid.
    pub valid_until: Timestamp,
    /// When the order stops being secret, if it forbids informing the subject for now.
    pub gag_until: Option<Timestamp>,
    /// The digest of the files that came with the order
    /// (`bailiwick_envelope::order::attachments_digest`).
    pub documents: Digest,
    /// The subjects and records that the order asks for.
    pub scope: OrderScope,
}

/// The reason why an order cannot be accepted. Unless the order is forged, the authority must
/// correct it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {reason} ({})", .code.as_str())]
pub struct OrderRefusal {
    /// The refusal's code.
    pub code: RefusalCode,
    /// The invalid field, or `json` if parsing failed before reaching a field.
    pub field: &'static str,
    /// A description of the problem. It never quotes the value, which could identify a person.
    pub reason: String,
    /// The specific cause, if the code and the field do not identify it.
    pub cause: Option<ErrorCause>,
}

impl OrderRefusal {
    /// Creates a refusal without a specific cause.
    pub fn new(code: RefusalCode, field: &'static str, reason: impl Into<String>) -> Self {
        Self {
            code,
            field,
            reason: reason.into(),
            cause: None,
        }
    }

    /// Adds the specific cause.
    #[must_use]
    pub fn because(mut self, cause: ErrorCause) -> Self {
        self.cause = Some(cause);
        self
    }
}

fn refuse(code: RefusalCode, field: &'static str, reason: impl Into<String>) -> OrderRefusal {
    OrderRefusal::new(code, field, reason)
}

fn missing(field: &'static str, reason: &str) -> OrderRefusal {
    refuse(RefusalCode::Incomplete, field, reason).because(ErrorCause::Missing)
}

fn ends_before_start(field: &'static str, reason: &str) -> OrderRefusal {
    refuse(RefusalCode::ManifestErrors, field, reason).because(ErrorCause::EndBeforeStart)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OrderFile {
    forum: String,
    instrument: Name,
    #[serde(default)]
    legal_basis: String,
    law: Option<String>,
    authority: Name,
    officer: Name,
    issuer: IssuerKind,
    validator: Option<Validator>,
    #[serde(default)]
    reference: String,
    offence: Option<Offence>,
    case_type: CaseType,
    subject_role: SubjectRole,
    terms_violation: bool,
    priority: Priority,
    threat: Option<Threat>,
    issued_at: String,
    valid_from: String,
    valid_until: String,
    gag_until: Option<String>,
    documents: Digest,
    scope: ScopeFile,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ScopeFile {
    subjects: Vec<String>,
    #[serde(default)]
    connections: Vec<ConnectionEntry>,
    kinds: BTreeSet<Category>,
    purpose: Option<Purpose>,
    from: Option<String>,
    to: Option<String>,
    #[serde(default)]
    last_address: bool,
    day_end: Option<String>,
    extent: Option<Extent>,
}

impl Order {
    /// Parses an order from one JSON object. A byte-order mark, unknown keys and duplicate keys are
    /// rejected.
    ///
    /// # Errors
    /// Returns [`OrderRefusal`] with the refusal code to send to the authority.
    pub fn parse(text: &str) -> Result<Self, OrderRefusal> {
        if text.len() > ORDER_BYTES {
            let reason = format!("more than {ORDER_BYTES} bytes");
            return Err(refuse(RefusalCode::ManifestErrors, "json", reason));
        }
        if text.starts_with('\u{feff}') {
            let reason = "begins with a byte-order mark";
            return Err(refuse(RefusalCode::ManifestErrors, "json", reason));
        }
        let file: OrderFile = serde_json::from_str(text)
            .map_err(|error| refuse(RefusalCode::ManifestErrors, "json", describe(&error)))?;
        Self::from_file(file)
    }

    pub(crate) fn from_file(file: OrderFile) -> Result<Self, OrderRefusal> {
        let stated = [
            file.scope.from.as_deref(),
            file.scope.to.as_deref(),
            Some(file.valid_until.as_str()),
            file.gag_until.as_deref(),
        ]
        .map(|text| text.and_then(UtcOffset::stated_in));

        let mut order = Self {
            offsets: WrittenOffsets::default(),
            scope: scope(file.scope, &file.issued_at, &file.valid_until)?,
            issued_at: instant("issued_at", &file.issued_at)?,
            issued_offset: UtcOffset::of_time(&file.issued_at),
            valid_from: instant("valid_from", &file.valid_from)?,
            valid_until: instant("valid_until", &file.valid_until)?,
            gag_until: file
                .gag_until
                .map(|text| instant("gag_until", &text))
                .transpose()?,
            forum: file
                .forum
                .parse::<Jurisdiction>()
                .map_err(|error| refuse(RefusalCode::ManifestErrors, "forum", error.to_string()))?,
            instrument: file.instrument,
            legal_basis: file.legal_basis,
            law: file.law,
            authority: file.authority,
            officer: file.officer,
            issuer: file.issuer,
            validator: file.validator,
            reference: file.reference,
            offence: file.offence,
            case_type: file.case_type,
            subject_role: file.subject_role,
            terms_violation: file.terms_violation,
            priority: file.priority,
            threat: file.threat,
            documents: file.documents,
        };

        // An order may give the start and the end of its day in UTC.
        if order.issued_offset.is_utc()
            && let Some(end) = order.scope.last_address.and_then(|last| last.day_end())
        {
            order.issued_offset = UtcOffset::of_day(order.issued_at, end).unwrap_or_default();
        }

        let [from, to, valid_until, gag_until] = stated.map(|it| it.unwrap_or(order.issued_offset));
        order.offsets = WrittenOffsets {
            from,
            to,
            valid_until,
            gag_until,
        };
        order.check_texts()?;

        if order.valid_from >= order.valid_until {
            return Err(ends_before_start("valid_until", "ends before it starts"));
        }

        Ok(order)
    }

    /// Returns whether the order is an emergency about a victim, such as a missing person.
    pub fn is_victim_emergency(&self) -> bool {
        self.priority == Priority::Emergency && self.subject_role == SubjectRole::Victim
    }

    /// Checks that the custody jurisdiction's policy allows a search for each phone number and IP
    /// address in the order. If not, the authority must name the account instead.
    ///
    /// # Errors
    /// Returns [`OrderRefusal`] with the refusal code to send to the authority.
    pub fn check_subjects(&self, custody: &Policy) -> Result<(), OrderRefusal> {
        match self.not_searched(custody) {
            None => Ok(()),
            Some(kind) => Err(not_an_account(AccountError::of_identifier(kind))),
        }
    }

    /// Returns the kind of the first phone number or IP address for which the policy allows no
    /// search.
    pub(crate) fn not_searched(&self, custody: &Policy) -> Option<Category> {
        self.scope.subjects.iter().find_map(|subject| {
            let (kind, _) = account::number_or_address(subject)?;
            (!custody.allows_search(kind)).then_some(kind)
        })
    }

    fn check_texts(&self) -> Result<(), OrderRefusal> {
        let label = self.offence.as_ref().map_or("-", |offence| &offence.label);
        let threat = self.threat.as_ref().map_or("-", |threat| &threat.statement);
        for (field, text) in [
            ("legal_basis", self.legal_basis.as_str()),
            ("law", self.law.as_deref().unwrap_or("-")),
            ("reference", &self.reference),
            ("offence.label", label),
            ("threat.statement", threat),
        ] {
            if text.trim().is_empty() {
                return Err(missing(field, "missing"));
            }
            if text.len() > TEXT_BYTES {
                let reason = format!("longer than {TEXT_BYTES} bytes");
                return Err(refuse(RefusalCode::ManifestErrors, field, reason));
            }
        }

        Ok(())
    }
}

/// Describes a JSON error without quoting the offending value.
pub(crate) fn describe(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let place = format!("line {} column {}", error.line(), error.column());

    // Key names are safe to show, but quoted values come from the sender and may identify a person.
    if text.starts_with("unknown variant") {
        // The allowed values are our own, and come after the sender's.
        let allowed = text.rsplit_once("`, expected ").map(|(_, allowed)| allowed);
        return allowed.map_or_else(
            || format!("unknown variant at {place}"),
            |allowed| format!("unknown variant, expected {allowed}"),
        );
    }

    let named = ["missing field", "unknown field", "duplicate field"];
    match named.iter().find(|kind| text.starts_with(**kind)) {
        Some(kind) => {
            let key = text[kind.len()..].split('`').nth(1).unwrap_or_default();
            let known = key.len() <= 64 && key.bytes().all(|b| b.is_ascii_graphic());
            let key = if known { key } else { "a key" };
            format!("{kind} {key} at {place}")
        }
        None if error.is_data() => format!("a value of the wrong kind at {place}"),
        None => format!("invalid JSON at {place}"),
    }
}

fn instant(field: &'static str, text: &str) -> Result<Timestamp, OrderRefusal> {
    Timestamp::parse_rfc3339(text)
        .map_err(|error| refuse(RefusalCode::ManifestErrors, field, error.to_string()))
}

fn scope(file: ScopeFile, issued_at: &str, valid_until: &str) -> Result<OrderScope, OrderRefusal> {
    let count = file.subjects.len();
    if count == 0 {
        let refusal = refuse(RefusalCode::Incomplete, "scope.subjects", "none");
        return Err(refusal.because(ErrorCause::AccountCount));
    }
    if count > SCOPE_LINES {
        let reason = format!("{count} subjects are more than {SCOPE_LINES}");
        return Err(refuse(RefusalCode::Overbroad, "scope.subjects", reason));
    }

    let subjects = file
        .subjects
        .iter()
        .map(|text| subject(text))
        .collect::<Result<Vec<_>, _>>()?
        .concat();
    let distinct: BTreeSet<&String> = subjects.iter().collect();
    if distinct.len() < subjects.len() {
        let reason = "a subject is named twice";
        let refusal = refuse(RefusalCode::ManifestErrors, "scope.subjects", reason);
        return Err(refusal.because(ErrorCause::DuplicateSubject));
    }

    if file.kinds.is_empty() {
        return Err(refuse(RefusalCode::Incomplete, "scope.kinds", "none"));
    }

    let purpose = file
        .purpose
        // An order cannot have the purpose `search`. Intake derives a search from an order.
        .filter(|purpose| *purpose != Purpose::Search)
        .ok_or_else(|| missing("scope.purpose", "missing: identify or history"))?;

    let unbounded = || {
        refuse(RefusalCode::Overbroad, "scope.to", "the window has no end")
            .because(ErrorCause::NoEnd)
    };
    let last_address = last_address(&file, &subjects, issued_at)?;
    let is_current = last_address.is_some()
        || (file.from.is_none() && file.to.is_none() && !file.kinds.contains(&Category::Ip));

    let extent = file.extent.unwrap_or(Extent::Stated);
    let fits = match extent {
        Extent::Stated => true,
        Extent::ToDate | Extent::All => !is_current,
        Extent::Other => last_address.is_some(),
    };

    if !fits {
        let reason =
            "to-date and all need scope.from and scope.to, and other needs scope.last_address";
        return Err(refuse(RefusalCode::ManifestErrors, "scope.extent", reason));
    }

    let (from, to) = if is_current {
        (
            instant("issued_at", issued_at)?,
            instant("valid_until", valid_until)?,
        )
    } else {
        let reason = "missing: only an order for the current phone number or the last address needs no period";
        let from = file.from.ok_or_else(|| missing("scope.from", reason))?;
        (
            instant("scope.from", &from)?,
            instant("scope.to", &file.to.ok_or_else(unbounded)?)?,
        )
    };

    if from >= to {
        let (field, reason) = if is_current {
            ("valid_until", "ends before the order was issued")
        } else {
            ("scope.to", "the window ends before it starts")
        };
        return Err(ends_before_start(field, reason));
    }

    Ok(OrderScope {
        connections: connection::parse(&file.connections, &subjects)?,
        subjects,
        kinds: file.kinds,
        purpose,
        from,
        to,
        is_current,
        last_address,
        extent,
    })
}

/// Parses the cut-off of an order for the last address.
fn last_address(
    file: &ScopeFile,
    subjects: &[String],
    issued_at: &str,
) -> Result<Option<LastAddress>, OrderRefusal> {
    let wrong = |field, reason| Err(refuse(RefusalCode::ManifestErrors, field, reason));
    if !file.last_address {
        return match file.day_end {
            Some(_) => wrong("scope.day_end", "only an order for the last address has it"),
            None => Ok(None),
        };
    }

    let is_address = |subject: &String| {
        account::number_or_address(subject).is_some_and(|(kind, _)| kind == Category::Ip)
    };
    let field = "scope.last_address";
    if file.from.is_some() || file.to.is_some() {
        return wrong(field, "an order for the last address names no period");
    }
    if !file.kinds.contains(&Category::Ip) {
        return wrong(field, "scope.kinds does not ask for IP addresses");
    }

    if subjects.iter().any(is_address) {
        return wrong(
            field,
            "an order for the last address names only accounts and phone numbers",
        );
    }

    let day_end = file
        .day_end
        .as_deref()
        .map(|end| instant("scope.day_end", end));
    match LastAddress::new(instant("issued_at", issued_at)?, day_end.transpose()?) {
        None => wrong(
            "scope.day_end",
            "not the end of the day that begins at issued_at",
        ),
        cutoff => Ok(cutoff),
    }
}

/// Parses one subject of an order: an account, a phone number or an IP address. Ranges and
/// wildcards are rejected (R16). `account(ID)` names the one account with exactly that id, if the
/// id alone would be read as something else.
fn subject(text: &str) -> Result<Vec<String>, OrderRefusal> {
    match account::number_or_address(text) {
        Some((_, subject)) => Ok(vec![subject]),
        None => account::named(text).map_err(not_an_account),
    }
}

fn not_an_account(reason: AccountError) -> OrderRefusal {
    let code = match reason {
        AccountError::Wildcard | AccountError::Range => RefusalCode::Overbroad,
        AccountError::Number | AccountError::Address => RefusalCode::ServiceNotCovered,
        AccountError::Empty
        | AccountError::TooLong
        | AccountError::ControlCharacter
        | AccountError::Invisible => RefusalCode::ManifestErrors,
    };
    refuse(code, "scope.subjects", reason.to_string()).because(reason.into())
}
