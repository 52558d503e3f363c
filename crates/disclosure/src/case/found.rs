//! Whose the phone numbers and IP addresses of an order are (docs/cryptography.md section 14), as one member finds out by
//! itself. The request about them carries, for each person, a record with its search token and the values that make it.
//!
//! ```text
//! the record    an edge of the own trust file wrote it, in this jurisdiction, with this token
//! its time      an address was seen in the order's window; a number was confirmed before its end
//! the values    make the token; those of the own holder sets are what the own part of the session gives for the number or
//!               address in the order
//! ```
//! So nobody but an edge can put somebody else in the place of whom the order means: not whoever enters requests, not a vault,
//! and no member.
//!
//! Not here: whether the request asks for exactly those people ([`crate::SubjectsConfirmed`]).

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::search::{FoundError, FoundRecord, late_identifier, search_input};
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_threshold::{Identifier, OpenFileError, PseudonymKey, confirm_values};
use bailiwick_types::account::AccountError;
use bailiwick_types::{Category, KeyId, Minute, Name, SessionId, SubjectPseudonym, Timestamp};

use crate::follower::LogFollower;
use crate::keys::MemberKeys;
use crate::subjects::OpenedOrder;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// What a member holds itself, and compares whoever was found with.
pub struct FoundSources<'a> {
    /// Its private keys.
    pub keys: &'a MemberKeys,
    /// Its trust file.
    pub trust: &'a JurisdictionTrust,
    /// The pseudonym key.
    pub pseudonyms: &'a PseudonymKey,
    /// Its policy copies.
    pub policies: &'a PolicyCopies,
    /// The log as it folded it.
    pub follower: &'a LogFollower,
    /// The certificates whose keys it has.
    pub certificates: &'a [VerifiedCertificate],
    /// Its parts of sessions that were dealt to who sat in the slot before, as others re-supplied them.
    pub supplied: &'a BTreeMap<SessionId, SealedPart>,
    /// The own clock.
    pub now: Timestamp,
}

/// Why nobody counts as found by a number or an address. The message names none of them.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FoundRefusal {
    /// The own policy copy lets nobody be looked for by it: the order has to name the account.
    #[error("{0}")]
    Account(AccountError),
    /// The order, whose window counts, cannot be read.
    #[error("order: {0}")]
    Order(#[from] OrderRefusal),
    /// What shows who was found does not open, or is malformed.
    #[error("found: {0}")]
    File(#[from] OpenFileError),
    /// Somebody was found for what the order does not name.
    #[error("found: somebody was found by a number or an address that the order does not name")]
    NotNamed,
    /// The own trust file does not name the edge that wrote the record.
    #[error("found: edge {0} is not in the trust file")]
    UnknownEdge(Name),
    /// No certificate whose keys the member has is of the record's session.
    #[error("found: this member has no keys for the certificate of session {0}")]
    Certificate(SessionId),
    /// No edge wrote the record as it is shown, or its token is another one.
    #[error("found: {0}")]
    Record(#[from] FoundError),
    /// The record is another jurisdiction's, of another kind, or names its subject under another key.
    #[error("found: a record has another jurisdiction, kind or pseudonym key")]
    Elsewhere,
    /// The address was seen outside the order's window, or the number was confirmed only after it.
    #[error("found: a record is outside the order's time window")]
    OutsideWindow,
    /// The member cannot look: it has no usable part of the session, or its keys are due for erasure.
    #[error("found: this member has no usable part of session {0}")]
    NoPart(SessionId),
    /// The values are not the member's own: the record is another number's or address's.
    #[error("found: a record has another number or address than the order names")]
    OtherIdentifier,
}

impl FoundRefusal {
    /// The code that is answered to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::Account(_) => RefusalCode::ServiceNotCovered,
            Self::Order(refusal) => refusal.code,
            Self::File(_) => RefusalCode::ManifestErrors,
            // Whoever was found may be whom the order means, and this member cannot say so.
            Self::Certificate(_) | Self::NoPart(_) => RefusalCode::InsufficientInformation,
            Self::NotNamed
            | Self::UnknownEdge(_)
            | Self::Record(_)
            | Self::Elsewhere
            | Self::OutsideWindow
            | Self::OtherIdentifier => RefusalCode::Authenticity,
        }
    }
}

/// Who was found, by the texts of the order's document.
pub(crate) type FoundSubjects = BTreeMap<String, BTreeSet<SubjectPseudonym>>;

/// Finds out whose the numbers and addresses of an order are. Nobody is in the answer of whom any check fails: the first one
/// refuses all.
pub(crate) fn find_subjects(
    opened: &OpenedOrder<'_>,
    found: &FoundAccounts,
    sources: &FoundSources<'_>,
) -> Result<FoundSubjects, FoundRefusal> {
    let accounts = &opened.document().accounts;
    for identifier in accounts.iter().filter_map(|one| Identifier::named(one)) {
        sources.check_allowed(identifier.category())?;
    }
    let window = window(opened)?;
    let mut subjects = FoundSubjects::new();
    for (text, record) in &found.records {
        let identifier = Identifier::named(text)
            .filter(|_| accounts.contains(text))
            .ok_or(FoundRefusal::NotNamed)?;
        let subject = sources.subject_of(opened, &identifier, record, window)?;
        subjects.entry(text.clone()).or_default().insert(subject);
    }
    Ok(subjects)
}

/// The minutes that the order is about; of a request without an order, those that it asks for.
fn window(opened: &OpenedOrder<'_>) -> Result<(Minute, Minute), FoundRefusal> {
    if let Some(case) = &opened.document().case {
        let order = Order::parse(&String::from_utf8_lossy(&case.order))?;
        return Ok(order.scope.minutes());
    }
    let lines = &opened.request().scope;
    let from = lines.iter().map(|line| line.from).min();
    let to = lines.iter().map(|line| line.to).max();
    Ok(from.zip(to).unwrap_or((Minute(0), Minute(0))))
}

impl FoundSources<'_> {
    fn check_allowed(&self, kind: Category) -> Result<(), FoundRefusal> {
        let policy = self.policies.of(self.trust.jurisdiction());
        if policy.is_some_and(|policy| policy.allows_search(kind)) {
            return Ok(());
        }
        Err(FoundRefusal::Account(AccountError::of_identifier(kind)))
    }

    /// The subject of a record that shows whose a number or an address is.
    fn subject_of(
        &self,
        opened: &OpenedOrder<'_>,
        identifier: &Identifier,
        record: &FoundRecord,
        (from, to): (Minute, Minute),
    ) -> Result<SubjectPseudonym, FoundRefusal> {
        let (label, body, sid) = (&record.label, &record.header.body, record.header.id());
        let edge = self
            .trust
            .edge(&body.edge)
            .ok_or_else(|| FoundRefusal::UnknownEdge(body.edge.clone()))?;
        let certificate = self
            .certificate_of(&body.kid)
            .ok_or(FoundRefusal::Certificate(sid))?;
        let header = record.verify(certificate.body(), edge)?;
        let (jurisdiction, kind) = (self.trust.jurisdiction(), identifier.category());
        let expected = (jurisdiction, kind, self.pseudonyms.version);
        if (label.jurisdiction, label.category, label.pseudonym_version) != expected {
            return Err(FoundRefusal::Elsewhere);
        }
        // A number stays whose it was until somebody else confirms it: any time before the window's end will do.
        let is_seen = kind == Category::Phone || from <= label.minute;
        if !is_seen || label.minute >= to {
            return Err(FoundRefusal::OutsideWindow);
        }
        let no_part = FoundRefusal::NoPart(sid);
        let seat = opened.seat();
        let key = self
            .keys
            .period_key(jurisdiction, body.kid)
            .filter(|_| !self.is_due(&certificate, &body.kid))
            .ok_or(no_part.clone())?;
        let part = self
            .supplied
            .get(&sid)
            .or_else(|| header.header().part(seat.role, seat.slot))
            .filter(|part| (part.role, part.slot) == (seat.role, seat.slot))
            .ok_or(no_part.clone())?;
        // The record may have another form of the number, or an address that was stored late.
        let forms = identifier
            .forms()
            .map(|form| form.pseudonym(self.pseudonyms));
        let late = (kind == Category::Ip)
            .then(|| late_identifier(&identifier.pseudonym(self.pseudonyms), label.minute));
        for searched in forms.chain(late) {
            let shown = (&search_input(&sid, kind, &searched), &record.values[..]);
            match confirm_values(&header, &certificate, part, key, shown) {
                Ok(true) => return Ok(label.subject),
                Ok(false) => {}
                Err(_) => return Err(no_part),
            }
        }
        Err(FoundRefusal::OtherIdentifier)
    }

    /// The certificate of a key period, if the own trust file and the log have it.
    fn certificate_of(&self, kid: &KeyId) -> Option<VerifiedCertificate> {
        let certificate = self
            .certificates
            .iter()
            .find(|one| one.period_of(kid).is_some())?;
        let certificate = self.trust.verify_certificate_again(certificate).ok()?;
        let is_ours = certificate.body().jurisdiction == self.trust.jurisdiction();
        let logged = self.follower.facts().certificate(certificate.id());
        (is_ours && logged.is_some()).then_some(certificate)
    }

    /// Whether a period's keys are due for erasure, and not kept for anything that the log names.
    fn is_due(&self, certificate: &VerifiedCertificate, kid: &KeyId) -> bool {
        let erase_by = certificate
            .period_of(kid)
            .map(|period| certificate.body().periods[period].erase_by);
        let is_kept = || self.follower.key_lifecycle().kept(self.now).contains(kid);
        erase_by.is_none_or(|erase_by| erase_by <= self.now && !is_kept())
    }
}
