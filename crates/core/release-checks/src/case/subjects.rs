//! Checks that a request's subjects are the accounts that its order names.
//!
//! A request has only pseudonyms, which mean nothing to a reader. The order's document, which is
//! encrypted to every approver, has the account ids. Each approver recomputes the pseudonyms from
//! the ids. A request for a different person therefore passes only if a quorum of *each* committee
//! skips this check.
//!
//! An order can also name a person by phone number or IP address. A search must ask for exactly
//! these identifiers. For the request that follows a search, [`crate::found`] verifies who used
//! them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::{OrderDocument, SealedDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::{Canonical, DecodeError};
use bailiwick_policy::Order;
use bailiwick_threshold::pseudonym::case_hash;
use bailiwick_threshold::{Identifier, PseudonymKey, named_pseudonym, open_search_results};
use bailiwick_types::{Category, Digest, Minute, RequestId, SubjectPseudonym, Timestamp};

use crate::case::last_address::LastAddresses;
use crate::found::{
    FoundSubjects, SearchResultRefusal, SearchResultSources, find_subjects, most_people,
};
use crate::keys::{KeysError, MemberKeys};
use crate::trust::{JurisdictionTrust, Seat};

/// The approver's decrypted copy of an order's document, verified to be the document that the
/// request names. The request's subjects have not been compared with it yet. Only
/// [`OpenedOrder::open`] creates this type.
#[derive(Clone, Debug)]
pub struct OpenedOrder<'a> {
    request: &'a DisclosureRequest,
    seat: Seat,
    document: OrderDocument,
}

/// Proof that a request asks for exactly the accounts in the order that this approver decrypted, or
/// for exactly the people found by the order's numbers and addresses. Only
/// [`SubjectsConfirmed::verify`] and [`SubjectsConfirmed::verify_search_results`] create this type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectsConfirmed {
    request: RequestId,
    seat: Seat,
    document: OrderDocument,
    people: u32,
    repeated_subjects: usize,
    /// The subject and minute of each verified login by which a subject was found.
    logins: BTreeSet<(SubjectPseudonym, Minute)>,
    /// When the last of the records by which subjects were found was stored.
    linked_at: Option<Timestamp>,
    /// The latest minute among the phone records by which subjects were found.
    last_number_link: Option<Minute>,
    /// The windows of the request, if it asks for the last address.
    last_addresses: LastAddresses,
    /// The document's IP addresses, by the pseudonyms under which a search asks for them.
    addresses: BTreeMap<SubjectPseudonym, IpAddr>,
    identifiers: BTreeSet<SubjectPseudonym>,
    all_names: BTreeSet<SubjectPseudonym>,
    /// The pseudonyms of the request's subjects under all keys but the first.
    aliases: BTreeSet<SubjectPseudonym>,
    /// The keyed hash by which an ending names the request's case.
    pub(crate) case_hash: Digest,
}

/// The reason that an approver cannot match a request's subjects to the accounts in its order. No
/// variant names an account.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubjectRefusal {
    /// The request belongs to a different jurisdiction than the trust file.
    #[error("the request belongs to another jurisdiction")]
    Jurisdiction,
    /// The encrypted document is for another approver, or is not the one that the request names.
    #[error("the order was encrypted for another member, or belongs to another request")]
    OtherDocument,
    /// The document cannot be decrypted.
    #[error("the order cannot be decrypted")]
    Sealed(#[from] KeysError),
    /// The decrypted bytes are not a valid document. The sender is at fault.
    #[error("the order is malformed")]
    Malformed(#[from] DecodeError),
    /// The decrypted document does not have the request's digest, so approvers may have been sent
    /// different documents.
    #[error("the order has digest {got}, but the request names {expected}")]
    Digest {
        /// The digest in the request.
        expected: Digest,
        /// The digest of the decrypted document.
        got: Digest,
    },
    /// The document has a different case reference than the request.
    #[error("the order belongs to another case than the request")]
    Reference,
    /// The document needs a different version of the pseudonym key than the approver has.
    #[error("the order uses pseudonyms of version {got}, but this member's key has version {own}")]
    Version {
        /// The version of the approver's key.
        own: u16,
        /// The version that the document names.
        got: u16,
    },
    /// The request asks for a subject that the order does not name.
    #[error("scope line {line} asks for a subject that the order does not name")]
    NotNamed {
        /// The index of the scope line, counted from 0.
        line: usize,
    },
    /// The order names this many subjects that the request does not ask for.
    #[error("the order names {0} accounts that the request does not ask for")]
    NotAsked(usize),
    /// The order of a search names an account, but may name only numbers and addresses.
    #[error("the search names an account")]
    SearchedAccount,
    /// A search treats a phone number as an IP address, or the reverse.
    #[error("scope line {line} searches for another kind of identifier than the order names")]
    Kind {
        /// The index of the scope line, counted from 0.
        line: usize,
    },
    /// The order names a number or an address, but the request has no search result for it.
    #[error("the order names a phone number or an IP address, but nothing shows who used it")]
    NotFound,
    /// The request's search results failed verification.
    #[error(transparent)]
    Found(#[from] SearchResultRefusal),
    /// The request covers fewer pseudonym keys than its windows need, or more than the approver
    /// has.
    #[error(
        "the request covers {got} pseudonym keys, but by this member's bundle it needs {needed}"
    )]
    Keys {
        /// The number of the approver's keys that may be in use during the request's windows.
        needed: u16,
        /// The number that the request claims.
        got: u16,
    },
    /// The scope does not ask for the same records under each pseudonym key.
    #[error("the request does not ask for the same records under each pseudonym key")]
    Aliases,
    /// A request for the last address has several windows of addresses for one account.
    #[error("the request asks for more than one last address of an account")]
    SeveralLastAddresses,
    /// The request's carry rules have another date than the order.
    #[error("the request's extensions have another date than the order")]
    OrderDate,
    /// A record or an end was stored after the order, and the request does not say that it has
    /// findings.
    #[error(
        "the request rests on a record that was stored after the order, but does not make reviewers \
         answer for that: enter the order again with a current desk or command"
    )]
    FindingsNotStated,
}

impl SubjectRefusal {
    /// Returns the refusal code that is reported to the authority.
    pub fn code(&self) -> RefusalCode {
        match self {
            Self::NotNamed { .. }
            | Self::NotAsked(_)
            | Self::Digest { .. }
            | Self::Reference
            | Self::Aliases
            | Self::OrderDate
            | Self::SearchedAccount
            | Self::Kind { .. } => RefusalCode::Authenticity,
            Self::SeveralLastAddresses => RefusalCode::Overbroad,
            Self::Jurisdiction | Self::Malformed(_) => RefusalCode::ManifestErrors,
            // The subjects cannot be determined, and the authority is not at fault.
            Self::OtherDocument
            | Self::Sealed(_)
            | Self::Version { .. }
            | Self::Keys { .. }
            | Self::FindingsNotStated
            | Self::NotFound => RefusalCode::InsufficientInformation,
            Self::Found(refusal) => refusal.code(),
        }
    }
}

impl<'a> OpenedOrder<'a> {
    /// Decrypts the approver's copy of the order's document, and checks that it belongs to the
    /// request.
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
        let role = seat.role;
        let slot = seat.slot;
        if (sealed.role, sealed.slot, sealed.digest) != (role, slot, request.documents) {
            return Err(SubjectRefusal::OtherDocument);
        }

        let certificate = sealed.certificate;
        let info = SealedDocument::info(&certificate, &sealed.digest, role, slot);
        let opened = keys.open_document(jurisdiction, certificate, &info, &sealed.sealed)?;
        let document = OrderDocument::from_bytes(&opened)?;
        let expected = request.documents;
        let got = document.digest();
        if expected != got {
            return Err(SubjectRefusal::Digest { expected, got });
        }
        if document.reference != request.reference {
            return Err(SubjectRefusal::Reference);
        }

        let own_version = pseudonyms.version;
        let got = document.pseudonym_version;
        if own_version != got {
            return Err(SubjectRefusal::Version {
                own: own_version,
                got,
            });
        }

        Ok(Self {
            request,
            seat,
            document,
        })
    }

    /// Returns the request.
    pub fn request(&self) -> &'a DisclosureRequest {
        self.request
    }

    /// Returns the decrypted document, which contains the order if the request has one.
    ///
    /// # Security
    /// See [`SubjectsConfirmed::document`].
    pub fn document(&self) -> &OrderDocument {
        &self.document
    }

    /// Returns the time until which the order is secret, or [`NoticeTerms::NEVER_SECRET`]. Returns
    /// `None` if there is no order or it cannot be parsed.
    pub fn secret_until(&self) -> Option<Timestamp> {
        let case = self.document.case.as_ref()?;
        let text = std::str::from_utf8(&case.order).ok()?;
        let order = Order::parse(text).ok()?;
        Some(order.gag_until.unwrap_or(NoticeTerms::NEVER_SECRET))
    }

    /// Returns the seat of the approver that decrypted the document.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Decrypts the search results for the order's numbers and addresses from the request's files.
    /// The results are not verified yet.
    ///
    /// # Errors
    /// Returns [`SubjectRefusal`] if the file with the results cannot be decrypted or is malformed.
    pub fn open_search_results(
        &self,
        files: &[SealedFile],
    ) -> Result<FoundAccounts, SubjectRefusal> {
        let Some(file) = files.iter().find(|file| file.number == FOUND_FILE) else {
            return Ok(FoundAccounts::default());
        };
        Ok(open_search_results(&self.document, file).map_err(SearchResultRefusal::from)?)
    }

    /// Compares the request's subjects with those of the document.
    fn confirm_subjects(
        self,
        pseudonyms: &PseudonymKey,
        found_subjects: &FoundSubjects,
    ) -> Result<SubjectsConfirmed, SubjectRefusal> {
        let named_subjects = match self.request.purpose {
            Purpose::Search => self.search_pseudonyms(pseudonyms)?,
            Purpose::Identify | Purpose::History => {
                self.named_pseudonyms(pseudonyms, found_subjects)?
            }
        };
        check_keys(self.request, pseudonyms, &named_subjects)?;

        let mut addresses = BTreeMap::new();
        for account in &self.document.accounts {
            if let Some(Identifier::Ip(address)) = Identifier::parse(account) {
                let first = Identifier::Ip(address).pseudonym(pseudonyms);
                let subjects = pseudonyms.all_pseudonyms(first);
                addresses.extend(subjects.map(|subject| (subject, address)));
            }
        }

        let accounts = &self.document.accounts;
        let identifiers: BTreeSet<SubjectPseudonym> = accounts
            .iter()
            .filter_map(|account| Identifier::parse(account))
            .flat_map(|identifier| identifier.forms())
            .map(|form| form.pseudonym(pseudonyms))
            .collect();
        let all_names = pseudonyms
            .pseudonyms_by_account(accounts)
            .into_values()
            .flatten()
            .chain(identifiers.iter().copied())
            .chain(named_subjects.iter().copied())
            .collect();

        Ok(SubjectsConfirmed {
            addresses,
            identifiers,
            all_names,
            aliases: named_subjects
                .iter()
                .flat_map(|first| pseudonyms.all_pseudonyms(*first).skip(1))
                .collect(),
            case_hash: case_hash(pseudonyms, &self.request.authority, &self.request.reference),
            last_addresses: LastAddresses::verify(
                self.request,
                accounts,
                &named_subjects,
                pseudonyms,
            )?,
            request: self.request.id(),
            seat: self.seat,
            repeated_subjects: self.count_repeated(pseudonyms, named_subjects),
            document: self.document,
            people: 0,
            logins: BTreeSet::new(),
            linked_at: None,
            last_number_link: None,
        })
    }

    /// Counts the subjects that are left over when each UUID of the document keeps one letter case.
    fn count_repeated(
        &self,
        pseudonyms: &PseudonymKey,
        mut subjects: BTreeSet<SubjectPseudonym>,
    ) -> usize {
        let all = subjects.len();
        for account in &self.document.accounts {
            if subjects.contains(&named_pseudonym(pseudonyms, account)) {
                for other in other_cases(account) {
                    subjects.remove(&named_pseudonym(pseudonyms, &other));
                }
            }
        }
        all - subjects.len()
    }

    /// Returns the pseudonyms of the document's accounts, and of the people found by its numbers
    /// and addresses. A request may also include a UUID's other letter case.
    fn named_pseudonyms(
        &self,
        pseudonyms: &PseudonymKey,
        found_subjects: &FoundSubjects,
    ) -> Result<BTreeSet<SubjectPseudonym>, SubjectRefusal> {
        let mut named_subjects: BTreeSet<SubjectPseudonym> = BTreeSet::new();
        for account in &self.document.accounts {
            if Identifier::parse(account).is_some() {
                named_subjects.extend(
                    found_subjects
                        .get(account)
                        .ok_or(SubjectRefusal::NotFound)?,
                );
            } else {
                named_subjects.insert(named_pseudonym(pseudonyms, account));
                for other in other_cases(account) {
                    let subject = named_pseudonym(pseudonyms, &other);
                    if self
                        .request
                        .scope
                        .iter()
                        .any(|line| line.subject == subject)
                    {
                        named_subjects.insert(subject);
                    }
                }
            }
        }

        Ok(named_subjects)
    }

    /// Returns the pseudonyms by which a search refers to the document's numbers and addresses, and
    /// checks that each scope line has its identifier's kind. A search may also include a number's
    /// alternative form.
    fn search_pseudonyms(
        &self,
        pseudonyms: &PseudonymKey,
    ) -> Result<BTreeSet<SubjectPseudonym>, SubjectRefusal> {
        let requested_subjects: BTreeSet<_> =
            self.request.scope.iter().map(|line| line.subject).collect();
        let mut named_subjects: BTreeMap<SubjectPseudonym, Category> = BTreeMap::new();
        for account in &self.document.accounts {
            let identifier = Identifier::parse(account).ok_or(SubjectRefusal::SearchedAccount)?;
            for form in identifier.forms() {
                let subject = form.pseudonym(pseudonyms);
                if form == identifier || requested_subjects.contains(&subject) {
                    named_subjects.insert(subject, form.category());
                }
            }
        }

        let has_other_kind = |line: &ScopeLine| {
            let kind = named_subjects.get(&line.subject);
            kind.is_some_and(|kind| line.categories != [*kind])
        };
        match self.request.scope.iter().position(has_other_kind) {
            Some(line) => Err(SubjectRefusal::Kind { line }),
            None => Ok(named_subjects.into_keys().collect()),
        }
    }
}

impl SubjectsConfirmed {
    /// Decrypts the approver's copy of the order's document and recomputes every pseudonym. If the
    /// order names numbers or addresses, this accepts only the search for them.
    ///
    /// # Errors
    /// [`SubjectRefusal`] names the first check that fails.
    ///
    /// # Security
    /// The pseudonym key must come from the approver's own files, never from a vault or a message.
    pub fn verify(
        keys: &MemberKeys,
        trust: &JurisdictionTrust,
        pseudonyms: &PseudonymKey,
        request: &DisclosureRequest,
        sealed: &SealedDocument,
    ) -> Result<Self, SubjectRefusal> {
        let opened = OpenedOrder::open(keys, trust, pseudonyms, request, sealed)?;
        opened.confirm_subjects(pseudonyms, &FoundSubjects::new())
    }

    /// Confirms the subjects of a request about the people whom a search found by the order's
    /// numbers and addresses.
    ///
    /// # Errors
    /// [`SubjectRefusal`] names the first check that fails.
    ///
    /// # Security
    /// `search_results` is not trusted. See [`crate::found`] for how it is verified.
    pub fn verify_search_results(
        opened: OpenedOrder<'_>,
        search_results: &FoundAccounts,
        sources: &SearchResultSources<'_>,
    ) -> Result<Self, SubjectRefusal> {
        let subjects = find_subjects(&opened, search_results, sources)?;
        let keys = sources.pseudonyms;
        let search_results = keys.by_first_pseudonyms(search_results);
        Ok(Self {
            people: most_people(&opened, &search_results)?,
            last_number_link: search_results
                .records
                .iter()
                .filter(|(_, record)| record.label.category == Category::Phone)
                .map(|(_, record)| record.label.minute)
                .max(),
            linked_at: search_results
                .records
                .iter()
                .map(|(_, record)| record.manifest.edge_time)
                .max(),
            logins: search_results
                .records
                .iter()
                .map(|(_, record)| &record.label)
                .filter(|label| label.category == Category::Ip)
                .flat_map(|label| {
                    keys.all_pseudonyms(label.subject)
                        .map(|subject| (subject, label.minute))
                })
                .collect(),
            ..opened.confirm_subjects(sources.pseudonyms, &subjects)?
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns how many of the request's subjects only repeat another, as its UUID in a different
    /// letter case.
    pub(crate) fn repeated_subjects(&self) -> usize {
        self.repeated_subjects
    }

    /// Returns whether the document contains the order itself, and not only the accounts.
    pub fn has_order(&self) -> bool {
        self.document.case.is_some()
    }

    /// Returns whether the document contains an order that no officer signed. In that case the
    /// authority may have sealed one of the attached files instead.
    pub fn has_unsigned_order(&self) -> bool {
        let case = self.document.case.as_ref();
        case.is_some_and(|case| case.ticket.signature.is_none())
    }

    /// Returns the decrypted document, which contains the order if the request has one.
    ///
    /// # Security
    /// The document names people and their alleged offences. Show it only to the approver's own
    /// reviewers, and never log it.
    pub fn document(&self) -> &OrderDocument {
        &self.document
    }

    /// Returns the seat of the approver that made the check.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Returns whether a scope line asks only for IP records, and begins and ends with the minute
    /// of a login by which its subject was found.
    pub(crate) fn is_matched_logins(&self, line: &ScopeLine) -> bool {
        let is_proven = |minute| self.logins.contains(&(line.subject, minute));
        line.categories == [Category::Ip]
            && is_proven(line.from)
            && is_proven(Minute(line.to.0.saturating_sub(1)))
    }

    /// Returns the pseudonyms by which another request may name one of these subjects: the
    /// accounts, numbers and addresses in every spelling, and the people who were found. Every
    /// request has its subjects' first pseudonyms, whichever later keys it also covers.
    pub(crate) fn all_names(&self) -> &BTreeSet<SubjectPseudonym> {
        &self.all_names
    }

    /// Returns whether a pseudonym stands for one of the request's subjects under a later key.
    pub(crate) fn is_alias(&self, subject: SubjectPseudonym) -> bool {
        self.aliases.contains(&subject)
    }

    /// Returns whether a subject was found by a number that it confirmed after `minute`.
    pub(crate) fn has_holder_after(&self, minute: Minute) -> bool {
        self.last_number_link > Some(minute)
    }

    /// Returns the pseudonyms by which a search asks for the document's numbers and addresses.
    pub(crate) fn identifiers(&self) -> &BTreeSet<SubjectPseudonym> {
        &self.identifiers
    }

    /// Returns the IP address that a line of a search asks for.
    pub(crate) fn address_of(&self, line: &ScopeLine) -> Option<IpAddr> {
        self.addresses.get(&line.subject).copied()
    }

    /// Returns the window in which the request asks for each account's last address.
    pub(crate) fn last_addresses(&self) -> &LastAddresses {
        &self.last_addresses
    }

    /// Returns the order's date, if there is an order.
    pub(crate) fn issued_at(&self) -> Option<Timestamp> {
        let text = std::str::from_utf8(&self.document.case.as_ref()?.order).ok()?;
        Some(Order::parse(text).ok()?.issued_at)
    }

    /// Returns whether a subject was found by a record that was stored when the provider could have
    /// seen the order.
    pub(crate) fn has_late_link(&self) -> bool {
        let (Some(case), Some(linked_at)) = (&self.document.case, self.linked_at) else {
            return false;
        };
        self.issued_at()
            .is_some_and(|date| linked_at.seconds() > case.ticket.known_from(date).seconds())
    }

    /// Returns the largest number of people found for any one number or address of the order, or 0
    /// if the order names only accounts.
    pub fn people(&self) -> u32 {
        self.people
    }
}

/// Checks that a request names exactly the subjects with the first pseudonyms `named_subjects`, and
/// has each of their lines under every key that may be in use during its windows.
///
/// The approver's own keys decide that, and not the vaults' schedule. A vault could otherwise hide
/// records by denying that a key has started.
fn check_keys(
    request: &DisclosureRequest,
    pseudonyms: &PseudonymKey,
    named_subjects: &BTreeSet<SubjectPseudonym>,
) -> Result<(), SubjectRefusal> {
    let needed = pseudonyms.needed_for(&request.scope);
    let got = request.pseudonym_keys();
    if request.purpose != Purpose::Search && needed != got {
        return Err(SubjectRefusal::Keys { needed, got });
    }

    let all_subjects = named_subjects
        .iter()
        .flat_map(|first| pseudonyms.all_pseudonyms(*first).take(usize::from(got)))
        .collect();
    check_subjects(&request.scope, &all_subjects)?;

    let mut first_lines = request.scope.clone();
    first_lines.retain(|line| named_subjects.contains(&line.subject));
    if got > 1 && pseudonyms.lines_under(got, &first_lines) != request.scope {
        return Err(SubjectRefusal::Aliases);
    }

    Ok(())
}

/// Checks that a scope names all subjects in `named_subjects`, and no others.
fn check_subjects(
    scope: &[ScopeLine],
    named_subjects: &BTreeSet<SubjectPseudonym>,
) -> Result<(), SubjectRefusal> {
    let not_named = scope
        .iter()
        .position(|line| !named_subjects.contains(&line.subject));
    if let Some(line) = not_named {
        return Err(SubjectRefusal::NotNamed { line });
    }

    let requested_subjects: BTreeSet<SubjectPseudonym> =
        scope.iter().map(|line| line.subject).collect();
    match named_subjects.len() - requested_subjects.len() {
        0 => Ok(()),
        left => Err(SubjectRefusal::NotAsked(left)),
    }
}
