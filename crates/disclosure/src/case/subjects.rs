//! Whether a request's subjects are the accounts that the order names. The request carries pseudonyms,
//! which say nothing to whoever reads it; the order's document, sealed to every member, carries the
//! accounts. Each member recomputes the one from the other, so that a request for somebody else needs
//! t members of *each* role that look away.
//!
//! An order can name somebody by a phone number or an IP address. A search asks for exactly these. Of a request about who was
//! found, [`crate::found`] says whose they are.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::{OrderDocument, SealedDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::{Canonical, DecodeError};
use bailiwick_policy::Order;
use bailiwick_threshold::{Identifier, PseudonymKey, open_found, pseudonym};
use bailiwick_types::{Category, Digest, RequestId, SubjectPseudonym, Timestamp};

use crate::found::{FoundRefusal, FoundSources, FoundSubjects, find_subjects};
use crate::keys::{KeysError, MemberKeys};
use crate::trust::{JurisdictionTrust, Seat};

/// The member's own copy of what was sealed with a request, opened: it is the document that the request names. Whom the
/// request asks for was not compared yet. Only [`OpenedOrder::open`] makes one.
#[derive(Clone, Debug)]
pub struct OpenedOrder<'a> {
    request: &'a DisclosureRequest,
    seat: Seat,
    document: OrderDocument,
}

/// The request asks for exactly the accounts of the order, whose document this member has opened by
/// itself, or for exactly those who were found by its numbers and addresses. Only [`SubjectsConfirmed::verify`] and
/// [`SubjectsConfirmed::verify_found`] make one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectsConfirmed {
    request: RequestId,
    seat: Seat,
    document: OrderDocument,
    people: u32,
}

/// Why a request's subjects are not confirmed. No account is named in any of them.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubjectRefusal {
    /// The request is of another jurisdiction than the trust.
    #[error("the request belongs to another jurisdiction")]
    Jurisdiction,
    /// The sealed document is another member's, or not the one that the request names.
    #[error("the order was encrypted for another member, or belongs to another request")]
    OtherDocument,
    /// It does not open.
    #[error("the order cannot be decrypted")]
    Sealed(#[from] KeysError),
    /// What is inside is no document: the fault of whoever sealed it.
    #[error("the order is malformed")]
    Malformed(#[from] DecodeError),
    /// What is inside is not what the digest says: two members were sent two documents.
    #[error("the order has digest {got}, but the request names {expected}")]
    Digest {
        /// The request's.
        expected: Digest,
        /// The document's.
        got: Digest,
    },
    /// The document is of another case.
    #[error("the order belongs to another case than the request")]
    Reference,
    /// The own pseudonym key has another version.
    #[error("the order uses pseudonyms of version {got}, but this member's key has version {own}")]
    Version {
        /// The own key's.
        own: u16,
        /// The document's.
        got: u16,
    },
    /// The request asks for somebody whom the order does not name.
    #[error("scope line {line} asks for a subject that the order does not name")]
    NotNamed {
        /// The line, from 0.
        line: usize,
    },
    /// The order names somebody for whom the request does not ask.
    #[error("the order names {0} accounts that the request does not ask for")]
    NotAsked(usize),
    /// A search is about numbers and addresses alone.
    #[error("the search names an account")]
    SearchedAccount,
    /// A search takes a number for an address, or the other way round.
    #[error("scope line {line} searches for another kind of identifier than the order names")]
    Kind {
        /// The line, from 0.
        line: usize,
    },
    /// The order names a number or an address, and nothing shows who used it.
    #[error("the order names a phone number or an IP address, but nothing shows who used it")]
    NotFound,
    /// Whoever is said to have been found is not believed.
    #[error(transparent)]
    Found(#[from] FoundRefusal),
}

impl SubjectRefusal {
    /// The code that is answered to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::NotNamed { .. }
            | Self::NotAsked(_)
            | Self::Digest { .. }
            | Self::Reference
            | Self::SearchedAccount
            | Self::Kind { .. } => RefusalCode::Authenticity,
            Self::Jurisdiction | Self::Malformed(_) => RefusalCode::ManifestErrors,
            // Nobody can say who is asked for, the authority least of all.
            Self::OtherDocument | Self::Sealed(_) | Self::Version { .. } | Self::NotFound => {
                RefusalCode::InsufficientInformation
            }
            Self::Found(refusal) => refusal.code(),
        }
    }
}

impl<'a> OpenedOrder<'a> {
    /// Opens the member's own copy of the order's document.
    ///
    /// # Errors
    /// [`SubjectRefusal`] names the first check that fails.
    pub fn open(
        keys: &MemberKeys,
        trust: &JurisdictionTrust,
        pseudonyms: &PseudonymKey,
        request: &'a DisclosureRequest,
        sealed: &SealedDocument,
    ) -> Result<Self, SubjectRefusal> {
        let jurisdiction = trust.jurisdiction();
        if request.jurisdiction != jurisdiction {
            return Err(SubjectRefusal::Jurisdiction);
        }
        let seat = keys.seat(trust)?;
        let (role, slot) = (seat.role, seat.slot);
        if (sealed.role, sealed.slot, sealed.digest) != (role, slot, request.documents) {
            return Err(SubjectRefusal::OtherDocument);
        }
        let certificate = sealed.certificate;
        let info = SealedDocument::info(&certificate, &sealed.digest, role, slot);
        let opened = keys.open_document(jurisdiction, certificate, &info, &sealed.sealed)?;
        let document = OrderDocument::from_bytes(&opened)?;
        let (expected, got) = (request.documents, document.digest());
        if expected != got {
            return Err(SubjectRefusal::Digest { expected, got });
        }
        if document.reference != request.reference {
            return Err(SubjectRefusal::Reference);
        }
        let (own, got) = (pseudonyms.version, document.pseudonym_version);
        if own != got {
            return Err(SubjectRefusal::Version { own, got });
        }
        Ok(Self {
            request,
            seat,
            document,
        })
    }

    /// The request.
    pub fn request(&self) -> &'a DisclosureRequest {
        self.request
    }

    /// What was sealed, with the order in it where one came.
    ///
    /// # Security
    /// As [`SubjectsConfirmed::document`].
    pub fn document(&self) -> &OrderDocument {
        &self.document
    }

    /// Until when the order is secret, or [`NoticeTerms::NEVER_SECRET`]; `None` where none came, or it cannot be read.
    pub fn secret_until(&self) -> Option<Timestamp> {
        let case = self.document.case.as_ref()?;
        let text = std::str::from_utf8(&case.order).ok()?;
        let order = Order::parse(text).ok()?;
        Some(order.gag_until.unwrap_or(NoticeTerms::NEVER_SECRET))
    }

    /// The member that opened it.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Who is said to have been found for the order's numbers and addresses, by the files that came with the request.
    ///
    /// # Errors
    /// [`SubjectRefusal`] when what says so does not open, or is malformed.
    pub fn found(&self, files: &[SealedFile]) -> Result<FoundAccounts, SubjectRefusal> {
        let Some(file) = files.iter().find(|file| file.number == FOUND_FILE) else {
            return Ok(FoundAccounts::default());
        };
        Ok(open_found(&self.document, file).map_err(FoundRefusal::from)?)
    }

    /// Compares the request's subjects with those of the document.
    fn confirm(
        self,
        pseudonyms: &PseudonymKey,
        found: &FoundSubjects,
    ) -> Result<SubjectsConfirmed, SubjectRefusal> {
        let named = match self.request.purpose {
            Purpose::Search => self.searched(pseudonyms)?,
            Purpose::Identify | Purpose::History => self.named(pseudonyms, found)?,
        };
        check_subjects(&self.request.scope, &named)?;
        Ok(SubjectsConfirmed {
            request: self.request.id(),
            seat: self.seat,
            document: self.document,
            people: 0,
        })
    }

    /// The pseudonyms of the document's accounts, and of those who were found by its numbers and addresses.
    fn named(
        &self,
        pseudonyms: &PseudonymKey,
        found: &FoundSubjects,
    ) -> Result<BTreeSet<SubjectPseudonym>, SubjectRefusal> {
        let mut named: BTreeSet<SubjectPseudonym> = BTreeSet::new();
        for account in &self.document.accounts {
            if Identifier::named(account).is_some() {
                named.extend(found.get(account).ok_or(SubjectRefusal::NotFound)?);
            } else {
                named.insert(pseudonym(pseudonyms, account));
            }
        }
        Ok(named)
    }

    /// What stands in a search for the document's numbers and addresses. Each line looks for one, as what it is. A search
    /// may also look for a number's other form.
    fn searched(
        &self,
        pseudonyms: &PseudonymKey,
    ) -> Result<BTreeSet<SubjectPseudonym>, SubjectRefusal> {
        let asked: BTreeSet<_> = self.request.scope.iter().map(|line| line.subject).collect();
        let mut named: BTreeMap<SubjectPseudonym, Category> = BTreeMap::new();
        for account in &self.document.accounts {
            let identifier = Identifier::named(account).ok_or(SubjectRefusal::SearchedAccount)?;
            for form in identifier.forms() {
                let subject = form.pseudonym(pseudonyms);
                if form == identifier || asked.contains(&subject) {
                    named.insert(subject, form.category());
                }
            }
        }
        let is_other = |line: &ScopeLine| {
            let kind = named.get(&line.subject);
            kind.is_some_and(|kind| line.categories != [*kind])
        };
        match self.request.scope.iter().position(is_other) {
            Some(line) => Err(SubjectRefusal::Kind { line }),
            None => Ok(named.into_keys().collect()),
        }
    }
}

impl SubjectsConfirmed {
    /// Opens the member's own copy of the order's document and recomputes every pseudonym. Of a request whose order names
    /// numbers or addresses nothing is confirmed, unless it is the search for them.
    ///
    /// # Errors
    /// [`SubjectRefusal`] names the first check that fails.
    ///
    /// # Security
    /// The pseudonym key is the member's own, from its own files: not sent, and not a vault's.
    pub fn verify(
        keys: &MemberKeys,
        trust: &JurisdictionTrust,
        pseudonyms: &PseudonymKey,
        request: &DisclosureRequest,
        sealed: &SealedDocument,
    ) -> Result<Self, SubjectRefusal> {
        let opened = OpenedOrder::open(keys, trust, pseudonyms, request, sealed)?;
        opened.confirm(pseudonyms, &FoundSubjects::new())
    }

    /// The same of a request about who was found by the order's numbers and addresses.
    ///
    /// # Errors
    /// [`SubjectRefusal`] names the first check that fails.
    ///
    /// # Security
    /// Nothing in `found` is believed: see [`crate::found`].
    pub fn verify_found(
        opened: OpenedOrder<'_>,
        found: &FoundAccounts,
        sources: &FoundSources<'_>,
    ) -> Result<Self, SubjectRefusal> {
        let subjects = find_subjects(&opened, found, sources)?;
        Ok(Self {
            people: found.most_people(),
            ..opened.confirm(sources.pseudonyms, &subjects)?
        })
    }

    /// The request.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Whether the order itself was sealed with the accounts.
    pub fn has_order(&self) -> bool {
        self.document.case.is_some()
    }

    /// Whether an order came that no officer signed: its authority may have sealed one of the files.
    pub fn has_unsigned_order(&self) -> bool {
        let case = self.document.case.as_ref();
        case.is_some_and(|case| case.ticket.signature.is_none())
    }

    /// What was sealed, with the order in it where one came.
    ///
    /// # Security
    /// It names people and what they are accused of: for the member's own reviewers to read, and for no log.
    pub fn document(&self) -> &OrderDocument {
        &self.document
    }

    /// The member that confirmed it.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Most people who were found by one number or address of the order; 0 where it names accounts.
    pub fn people(&self) -> u32 {
        self.people
    }
}

/// Whether a scope names all of them, and nobody else.
fn check_subjects(
    scope: &[ScopeLine],
    named: &BTreeSet<SubjectPseudonym>,
) -> Result<(), SubjectRefusal> {
    let not_named = scope.iter().position(|line| !named.contains(&line.subject));
    if let Some(line) = not_named {
        return Err(SubjectRefusal::NotNamed { line });
    }
    let asked: BTreeSet<SubjectPseudonym> = scope.iter().map(|line| line.subject).collect();
    match named.len() - asked.len() {
        0 => Ok(()),
        left => Err(SubjectRefusal::NotAsked(left)),
    }
}
