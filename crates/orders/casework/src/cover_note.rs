//! The cover note of a request: the details that its recipient needs to write the answer, such as
//! the account behind each pseudonym and the authority's certificate. Intake encrypts it to the
//! recipient, and the vaults store it with the order's files.
//!
//! ```text
//! seed of the request's salt = H("salt", "cover note", note)
//! sealed                     = HPKE(recipient; info = E("documents", "cover note", request); note)
//! ```
//!
//! # Security
//! The request's id covers its salt, so a vault cannot change a note without changing the request
//! that was approved. A vault can withhold the note, but the recipient still sees that the answer
//! must be encrypted. Approvers do not see the note, so only intake vouches for its contents.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use bailiwick_answer::cover::AddressUse;
use bailiwick_answer::order_date::OrderDate;
use bailiwick_client::Cluster;
use bailiwick_client::extensions::read_extensions;
use bailiwick_client::large_files::{read_large_file, submit_large_file};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::extensions::{CarryRules, RequestExtensions, RequestProperties};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::order::{COVER_NOTE_FILE, OrderDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_envelope::{Canonical, HashTag, HpkeTag, hash};
use bailiwick_order_files::Mail;
use bailiwick_policy::order::OrderScope;
use bailiwick_policy::{IntakeFindings, Order};
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::{DecapsulationKey, Identifier, PseudonymKey, hpke, named_pseudonym};
use bailiwick_types::{Category, Digest, RejectionCode, RequestId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::answer_limits::AnswerLimits;
use crate::certificate_file::is_for_encryption;
use crate::confirmations::Confirmations;
use crate::connections;
use crate::correspondence::accounts::People;
use crate::correspondence::{OrderSaid, order_date};
use crate::entry::Entered;
use crate::letter_case::one_spelling;
use crate::link_notes::LinkNotes;

/// A note is padded to a multiple of this length, which would otherwise show the vaults whether an
/// account has numbers in another jurisdiction. They learn that only if it changes the selection.
const PADDED_BYTES: usize = 4096;

/// The details that intake passes to the recipient of a request. Fields that a later release adds
/// are ignored.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CoverNote {
    /// The subjects of the request.
    pub people: People,
    /// The subjects to whom a phone number led. Only intake needs them, so they are not written.
    #[serde(skip)]
    found_by_number: BTreeSet<SubjectPseudonym>,
    /// Whether the order asks for the last address. The request's salt says so, and not the note.
    #[serde(skip)]
    is_for_last_address: bool,
    /// The subjects' pseudonyms under later pseudonym keys, each with its first pseudonym.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub aliases: BTreeMap<SubjectPseudonym, SubjectPseudonym>,
    /// The order's IP addresses by which subjects were found.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub addresses: BTreeMap<IpAddr, AddressNote>,
    /// When the linking records were stored, and how many accounts fitted.
    #[serde(skip_serializing_if = "LinkNotes::is_empty")]
    pub links: LinkNotes,
    /// Whether the request's IP records are opened only to show which logins matched.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub opens_matched_logins: bool,
    /// The accounts, numbers and addresses that the order names and the request does not.
    pub left_out: Vec<String>,
    /// For each account that the order names, the result of looking for its phone numbers in the
    /// other jurisdictions.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub confirmations: BTreeMap<String, Confirmations>,
    /// What the answer cannot cover.
    pub limits: AnswerLimits,
    /// The authority's name, as it wrote it.
    pub authority: Option<String>,
    /// The authority's postal address.
    pub address: Option<String>,
    /// The code of the authority's language.
    pub language: Option<String>,
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The date that the order bears.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order_date: Option<OrderDate>,
    /// When the order arrived, if intake recorded that before it entered the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub received_at: Option<Timestamp>,
    /// The order's period: its first instant, and the first one after it.
    pub period: Option<(Timestamp, Timestamp)>,
    /// The certificates, in DER or PEM, if the answer must be encrypted. The list is empty if the
    /// order asks for encryption without one.
    pub certificates: Option<Vec<Vec<u8>>>,
    /// The random salt that the request had before it was bound to this cover note. It prevents
    /// guessing the note's contents from the note's hash.
    salt: Digest,
}

/// What intake knows about an IP address by which a subject was found.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AddressNote {
    /// The ports and times that the order names with the address.
    pub uses: Vec<AddressUse>,
    /// How many accounts the search found.
    pub accounts_found: Option<usize>,
    /// How many of them the request leaves out because they used other ports.
    pub other_ports: usize,
    /// Whether the request opens, of each account, only the minutes in which it has logins that can
    /// have matched, and all of those. The order then asks for no IP records.
    pub opens_all_matches: bool,
}

bailiwick_types::debug_as!(CoverNote as note: "CoverNote({} people, redacted)", note.people.len());

/// A serialised cover note whose hash has been stored in its request's salt, so that the request's
/// id covers the note.
pub struct BoundNote {
    bytes: Vec<u8>,
    properties: RequestProperties,
    rules: CarryRules,
}

impl CoverNote {
    /// Writes the note for a request that has not been submitted yet, and binds the request to it,
    /// which changes the request's id. `files` are the files that came with the order,
    /// `received_at` is the time of its arrival, and `thefts` are the declared ones. Returns
    /// `None` for a search, which has no answer.
    pub fn attach(
        entered: &mut Entered,
        key: &PseudonymKey,
        files: &[Vec<u8>],
        received_at: Option<Timestamp>,
        confirmations: BTreeMap<String, Confirmations>,
        thefts: &[DeclaredTheft],
    ) -> Option<BoundNote> {
        if entered.request.purpose == Purpose::Search {
            return None;
        }

        let mut note = Self::of_document(&entered.document, key);
        note.received_at = received_at;
        note.is_for_last_address = entered.ordered_last_address().is_some();
        note.confirmations = confirmations;
        note.limits = entered.limits.clone();
        note.aliases = key.aliases_in(&entered.request.scope);

        let found = entered
            .found
            .as_ref()
            .map(|found| key.by_first_pseudonyms(found));
        let proofs = found.iter().flat_map(|found| &found.records);
        note.found_by_number = proofs
            .clone()
            .filter(|(_, record)| record.label.category == Category::Phone)
            .map(|(_, record)| record.label.subject)
            .collect();

        let links: BTreeSet<_> = proofs
            .map(|(text, record)| (record.label.subject, text))
            .collect();
        for (subject, text) in links {
            let person = note.people.entry(subject).or_default();
            person.found_by = Some(match person.found_by.take() {
                Some(earlier) => format!("{earlier}, {text}"),
                None => text.clone(),
            });
        }

        note.add_addresses(entered, files);
        note.links = LinkNotes::new(entered, key);
        for file in files {
            match Mail::parse(file) {
                Some(mail) => {
                    for attachment in &mail.attachments {
                        note.read_file(&attachment.contents);
                    }
                }
                None => note.read_file(file),
            }
        }

        let signed = entered.ticket.as_ref().zip(note.issued_at);
        let known_from = signed.map(|(ticket, issued_at)| ticket.known_from(issued_at));
        let case = entered.document.case.as_ref();
        let findings = case.and_then(|case| IntakeFindings::from_bytes(&case.findings).ok());
        let has_findings = note.links.has_findings(known_from, thefts)
            || findings.is_some_and(|findings| findings.has_missing_search);
        let mut bound = note.bind(&mut entered.request);
        bound.properties.has_findings = has_findings;

        Some(bound)
    }

    /// Returns the exceptions with which the vaults select the numbers from before the request's
    /// windows.
    fn carry_rules(&self, request: &DisclosureRequest) -> CarryRules {
        let mut rules = CarryRules::default();
        for line in &request.scope {
            let first = self.aliases.get(&line.subject).unwrap_or(&line.subject);
            let is_replaced = self
                .people
                .get(first)
                .filter(|person| person.found_by.is_none())
                .and_then(|person| self.confirmations.get(person.account.as_ref()?))
                .is_some_and(|account| account.is_replaced_before(line.from));

            if let Some(late) = self
                .links
                .late_ends
                .iter()
                .find(|late| late.subject == *first)
            {
                rules.ended_late.push(line.subject);
                rules.issued_at = late.issued_at;
            } else if is_replaced && line.asks_for_numbers_of(&line.subject) {
                rules.replaced.push(line.subject);
            }
        }

        rules.ended_late.dedup();
        rules
    }

    /// Notes each IP address that led to a subject, or only to users of other ports.
    fn add_addresses(&mut self, entered: &Entered, files: &[Vec<u8>]) {
        let case = entered.document.case.as_ref();
        let findings = case.and_then(|case| IntakeFindings::from_bytes(&case.findings).ok());
        let mut scope = entered.ordered.clone();
        if let Some(scope) = &mut scope {
            connections::complete(scope, findings.as_ref(), files);
        }

        self.opens_matched_logins = scope.as_ref().is_some_and(OrderScope::opens_matched_logins);

        let mut addresses: BTreeSet<IpAddr> = entered
            .found
            .iter()
            .flat_map(|found| &found.records)
            .filter_map(|(text, _)| text.parse().ok())
            .collect();
        let counts = &entered.account_counts;
        addresses.extend(
            counts
                .iter()
                .filter(|(_, count)| count.is_only_other_ports())
                .map(|(address, _)| *address),
        );

        for address in addresses {
            let count = counts.get(&address);
            let uses = scope
                .iter()
                .flat_map(|scope| scope.connections_from(address));
            let noted = AddressNote {
                uses: uses
                    .map(|used| AddressUse {
                        port: used.port,
                        at: used.at,
                        is_whole_minute: used.is_whole_minute,
                    })
                    .collect(),
                accounts_found: count.map(|count| count.found),
                other_ports: count.map_or(0, |count| count.other_ports),
                opens_all_matches: self.opens_matched_logins
                    && count.is_some_and(|count| count.has_all_logins),
            };

            self.left_out
                .retain(|subject| *subject != address.to_string());
            self.addresses.insert(address, noted);
        }
    }

    /// Builds a note from the accounts and the order in `document`.
    pub fn of_document(document: &OrderDocument, key: &PseudonymKey) -> Self {
        let mut note = Self::default();
        for account in &document.accounts {
            if Identifier::parse(account).is_none() {
                let person = note
                    .people
                    .entry(named_pseudonym(key, account))
                    .or_default();

                // A UUID keeps the spelling that comes first, so that the answer lists it once.
                let name = person
                    .account
                    .get_or_insert_with(|| one_spelling(account))
                    .clone();
                for other in other_cases(account) {
                    let person = note.people.entry(named_pseudonym(key, &other)).or_default();
                    person.account.get_or_insert_with(|| name.clone());
                }
            }
        }

        let case = document.case.as_ref();
        let order = case.and_then(|case| Order::parse(std::str::from_utf8(&case.order).ok()?).ok());
        if let Some(order) = order {
            let asked: Vec<String> = document
                .accounts
                .iter()
                .map(|account| one_spelling(account))
                .collect();
            note.left_out = order
                .scope
                .subjects
                .iter()
                .map(|subject| one_spelling(subject))
                .collect();
            note.left_out.retain(|subject| !asked.contains(subject));
            note.left_out.sort();
            note.left_out.dedup();

            note.issued_at = Some(order.issued_at);
            note.order_date = Some(order_date(order.issued_at, order.issued_offset));

            let scope = &order.scope;
            note.period = (!scope.is_current).then_some((scope.from, scope.to));
        }

        note
    }

    /// Returns whether the order asks for the current phone number. The note then has the order's
    /// date but no period, and the request covers only the minute in which it was entered.
    pub(crate) fn is_for_current_number(&self, request: &DisclosureRequest) -> bool {
        request.asks_for_last_address()
            || (self.issued_at.is_some()
                && self.period.is_none()
                && request
                    .scope
                    .iter()
                    .filter(|line| !self.opens_matched_logins || line.categories != [Category::Ip])
                    .all(|line| line.to.0.saturating_sub(line.from.0) == 1))
    }

    /// Stores this cover note's hash in the request's salt, so that the request's id changes and
    /// now covers the note.
    pub fn bind(mut self, request: &mut DisclosureRequest) -> BoundNote {
        self.salt = Digest(request.salt);
        let mut bytes = serde_json::to_vec(&self).expect("all keys of a note are texts");
        bytes.resize(bytes.len().next_multiple_of(PADDED_BYTES), b' ');

        let mut properties = RequestProperties::under_keys(request.pseudonym_keys());
        properties.must_encrypt = self.certificates.is_some();

        // These properties need no list of extensions, so every release can take the request.
        properties.bind(request, seed_of(&bytes));
        let rules = self.carry_rules(request);
        properties.is_for_last_address = self.is_for_last_address;
        properties.is_narrowed =
            self.narrows_answer() || self.may_open_former_numbers(request) || !rules.is_empty();

        BoundNote {
            bytes,
            properties,
            rules,
        }
    }

    /// Returns whether the request opens records that the answer must leave out, or rests on a link
    /// or a period that it must qualify. A recipient of an earlier release then gets no shares.
    fn narrows_answer(&self) -> bool {
        self.opens_matched_logins
            || self.is_for_last_address
            || self
                .addresses
                .values()
                .flat_map(|address| &address.uses)
                .any(|used| used.port.is_some() || used.is_whole_minute)
            || self.links.has_reservation(self.issued_at)
            || self.links.concerns_others()
            || self.limits.unsearched_before.is_some()
            || self
                .confirmations
                .values()
                .any(|account| account.split.has_events())
    }

    /// Returns whether the recipient may have to leave out a former holder, or a number that was
    /// replaced in another jurisdiction. An account that a search found cannot be looked up
    /// earlier.
    fn may_open_former_numbers(&self, request: &DisclosureRequest) -> bool {
        request.scope.iter().any(|line| {
            let first = self.aliases.get(&line.subject).unwrap_or(&line.subject);
            let is_found = self
                .people
                .get(first)
                .is_some_and(|person| person.found_by.is_some());
            self.found_by_number.contains(first)
                || (is_found && line.asks_for_numbers_of(&line.subject))
        })
    }

    /// Reads a request's note for its recipient. Returns `None` if the vaults have none: an earlier
    /// release entered the request, or it ended a month ago.
    ///
    /// # Errors
    /// [`Failure`] when the vaults do not answer, or show a note that the request is not bound to.
    /// A request with extensions also fails without its note, because its answer would say too
    /// much.
    pub async fn read(
        cluster: &Cluster,
        view: &RequestView,
        key: &DecapsulationKey,
    ) -> Result<Option<Self>, Failure> {
        let what = "could not read the request's cover note";
        let request = &view.request;
        let file = read_large_file(cluster, request.jurisdiction, view.id, COVER_NOTE_FILE)
            .await
            .or_fail(what)?;
        match file {
            Some(file) => {
                let extensions = read_extensions(cluster, request).await.or_fail(what)?;
                Self::open(request, extensions.as_ref(), key, &file.sealed).map(Some)
            }
            None if needs_note(view) => Err(Failure::refused(
                what,
                "the vaults do not have it, and it says which records the answer must leave out",
                "withdraw the request if it is still open, and enter the order again",
            )),
            None => Ok(None),
        }
    }

    fn open(
        request: &DisclosureRequest,
        extensions: Option<&RequestExtensions>,
        key: &DecapsulationKey,
        sealed: &[u8],
    ) -> Result<Self, Failure> {
        let open = |is_guarded| hpke::open(key, &info(request.id(), is_guarded), sealed).ok();
        open(false)
            .or_else(|| open(true))
            .filter(|bytes| request.has_seed(seed_of(bytes), extensions))
            .and_then(|bytes| serde_json::from_slice(&bytes).ok())
            .ok_or_else(|| {
                Failure::refused(
                    "could not read the request's cover note",
                    "it is sealed to another key, or it is not the note that intake wrote",
                    "check `recipient_key` in the profile; if it is right, tell the operators of the vaults",
                )
            })
    }

    /// Adds details from a file that came with the order: a message or form from the authority, or
    /// its encryption certificate.
    fn read_file(&mut self, file: &[u8]) {
        if is_for_encryption(file) {
            self.certificates
                .get_or_insert_default()
                .push(file.to_vec());
        } else if let Ok(received) = bailiwick_order_files::read(file) {
            let said = OrderSaid::from_received(&received);
            self.authority = self.authority.take().or(said.authority);
            self.address = self.address.take().or(said.address);

            let language = said.language.map(|language| language.to_string());
            self.language = self.language.take().or(language);
            if let Some(certificates) = said.certificates {
                self.certificates
                    .get_or_insert_default()
                    .extend(certificates);
            }
        }
    }
}

impl BoundNote {
    /// Binds the request to a list of extensions if it needs one, which changes the request's id
    /// again. The list must be submitted with the request.
    pub fn extend(&self, request: &mut DisclosureRequest) -> Option<RequestExtensions> {
        if !(self.properties.is_narrowed || self.properties.has_findings) {
            return None;
        }
        self.bind_extensions(request)
    }

    /// Returns whether the request opens records that its answer must leave out.
    pub(crate) fn is_narrowed(&self) -> bool {
        self.properties.is_narrowed
    }

    fn bind_extensions(&self, request: &mut DisclosureRequest) -> Option<RequestExtensions> {
        self.properties
            .bind_with_rules(request, seed_of(&self.bytes), &self.rules)
    }

    /// Encrypts the note to the recipient and stores it in the vaults with its request. Returns a
    /// warning if that fails.
    pub async fn submit(&self, cluster: &Cluster, view: &RequestView) -> Option<String> {
        if !view.state.is_open() {
            return None;
        }

        let warning = |why: &dyn std::fmt::Display| {
            let request = &view.id.to_string()[..8];
            if needs_note(view) {
                return format!(
                    "the vaults did not keep the cover note for the answer ({why}), so no answer can \
                     be written. Withdraw request {request}, and enter the order again"
                );
            }

            format!(
                "the vaults did not keep the cover note for the answer ({why}). Give the recipient the order's file, and \
                 the file that `bailiwick request accounts {request}` writes"
            )
        };

        let file = match self.seal(&view.request) {
            Ok(file) => file,
            Err(error) => return Some(warning(&error)),
        };

        let failure = submit_large_file(cluster, view.request.jurisdiction, view.id, &file)
            .await
            .err()?;

        // The approvers may have refused the request in the meantime. It then needs no cover note.
        let has_ended = failure
            .rejection_code()
            .is_some_and(|code| *code != RejectionCode::UpgradeFirst);
        (!has_ended).then(|| warning(&failure))
    }

    fn seal(&self, request: &DisclosureRequest) -> Result<SealedFile, hpke::SealToError> {
        let recipient = &request.recipient.key;
        let is_guarded = self.is_narrowed() && !request.has_extensions();
        let sealed = hpke::seal(
            &mut bailiwick_random::rng(),
            recipient,
            &info(request.id(), is_guarded),
            &self.bytes,
        )?;
        Ok(SealedFile {
            number: COVER_NOTE_FILE,
            sealed: sealed.into(),
        })
    }
}

/// Returns whether an answer without the request's cover note would disclose too much.
pub(crate) fn needs_note(view: &RequestView) -> bool {
    view.request.has_extensions() && view.selection.count > 0
}

/// Returns whether a request's order asks for an encrypted answer. This works even without the
/// cover note.
pub fn must_encrypt(request: &DisclosureRequest) -> bool {
    request.must_encrypt()
}

fn seed_of(note: &[u8]) -> [u8; 32] {
    let Digest(seed) = hash(HashTag::Salt, |e| {
        e.text("cover note").bytes(note);
    });
    seed
}

/// Returns the context in which a note is sealed. A recipient of an earlier release cannot open a
/// guarded note, and so stops before it asks for shares. Extensions have that effect too, once the
/// vaults take them.
fn info(request: RequestId, is_guarded: bool) -> Vec<u8> {
    let kind = if is_guarded {
        "narrowing cover note"
    } else {
        "cover note"
    };
    HpkeTag::Documents.info(|e| {
        e.text(kind).bytes(request.as_bytes());
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_testkit::views::{recipient, view_about};

    use super::*;

    fn document(accounts: &[&str]) -> OrderDocument {
        OrderDocument {
            reference: "2026/4711".to_owned(),
            pseudonym_version: 1,
            accounts: accounts
                .iter()
                .map(|account| (*account).to_owned())
                .collect(),
            attachments: Vec::new(),
            salt: [1; 32],
            case: None,
        }
    }

    #[test]
    fn only_a_request_whose_answer_is_narrowed_is_kept_from_released_recipients() {
        let login = |port| AddressNote {
            uses: vec![AddressUse {
                port,
                at: None,
                is_whole_minute: false,
            }],
            ..AddressNote::default()
        };

        for (opens_matched_logins, port, is_narrowed) in [
            (false, None, false),
            (true, None, true),
            (false, Some(4000), true),
        ] {
            let note = CoverNote {
                opens_matched_logins,
                addresses: [(IpAddr::from([203, 0, 113, 9]), login(port))].into(),
                ..CoverNote::default()
            };

            let mut request = view_about(&[]).request;
            let bound = note.bind(&mut request);
            let extensions = bound.bind_extensions(&mut request);
            assert_eq!(request.has_extensions(), is_narrowed);

            let sealed = bound.seal(&request).unwrap().sealed;
            let open = |shown| CoverNote::open(&request, shown, &recipient(), &sealed);
            assert!(open(extensions.as_ref()).is_ok());
            assert_eq!(open(None).is_err(), is_narrowed);
        }
    }

    #[test]
    fn a_narrowed_answer_is_kept_from_released_recipients_without_extensions_too() {
        for is_narrowed in [false, true] {
            let note = CoverNote {
                opens_matched_logins: is_narrowed,
                ..CoverNote::default()
            };
            let mut request = view_about(&[]).request;
            let bound = note.bind(&mut request);
            let sealed = bound.seal(&request).unwrap().sealed;
            assert!(CoverNote::open(&request, None, &recipient(), &sealed).is_ok());
            let as_released = hpke::open(&recipient(), &info(request.id(), false), &sealed);
            assert_eq!(as_released.is_err(), is_narrowed);
        }
    }

    #[test]
    fn a_found_account_that_may_have_moved_is_kept_from_released_recipients() {
        use Category::{Ip, Phone};

        let subject = SubjectPseudonym([1; 16]);
        for (found_by, asked, is_narrowed) in [
            (None, Phone, false),
            (Some(Ip), Ip, false),
            (Some(Ip), Phone, true),
            (Some(Phone), Ip, true),
        ] {
            let mut request = view_about(&[subject]).request;
            request.scope[0].categories = vec![asked];
            let mut note = CoverNote::default();
            note.people.entry(subject).or_default().found_by =
                found_by.map(|_| "a target".to_owned());
            note.found_by_number
                .extend((found_by == Some(Phone)).then_some(subject));
            note.bind(&mut request).bind_extensions(&mut request);
            assert_eq!(request.has_extensions(), is_narrowed, "{found_by:?}");
        }
    }

    #[test]
    fn the_vaults_are_told_to_leave_out_a_number_that_was_replaced_elsewhere() {
        let key = PseudonymKey::new(1, [1; 32]);
        let subject = named_pseudonym(&key, "ada");
        for (here, elsewhere, is_left_out) in [
            (&[10][..], &[50][..], true),
            (&[10, 150], &[50], true),
            (&[10, 60], &[50], false),
            (&[10], &[100], false),
            (&[150], &[50], false),
        ] {
            let mut request = view_about(&[]).request;
            request.scope = vec![bailiwick_envelope::request::ScopeLine {
                subject,
                categories: vec![Category::Phone],
                from: bailiwick_types::Minute(100),
                to: bailiwick_types::Minute(200),
            }];

            let mut note = CoverNote::of_document(&document(&["ada"]), &key);
            let found = crate::confirmations::tests::confirmed(here, elsewhere);
            note.confirmations.insert("ada".to_owned(), found);

            let extensions = note.bind(&mut request).bind_extensions(&mut request);
            let replaced = extensions.map(|list| list.carry_rules().replaced);
            assert_eq!(
                replaced,
                is_left_out.then(|| vec![subject]),
                "{here:?} {elsewhere:?}"
            );
        }
    }

    #[test]
    fn an_earlier_release_may_not_answer_about_an_account_whose_numbers_are_split() {
        use bailiwick_envelope::ending::{NumberTrace, TraceKind};

        let key = PseudonymKey::new(1, [1; 32]);
        let subject = named_pseudonym(&key, "ada");
        let minute = bailiwick_types::Minute(20);
        let handover = NumberTrace::new(subject, minute, TraceKind::Handover);
        for traces in [&[][..], &[handover]] {
            let mut found = crate::confirmations::tests::confirmed(&[], &[]);
            found.split = crate::confirmations::split::Split::new(traces);
            let mut note = CoverNote::of_document(&document(&["ada"]), &key);
            note.confirmations.insert("ada".to_owned(), found);
            assert_eq!(note.narrows_answer(), !traces.is_empty());
        }
    }

    /// Anyone can seal a note to the recipient's public key, so a vault could swap the names of two
    /// suspects.
    #[test]
    fn only_the_note_that_the_request_is_bound_to_opens() {
        let key = PseudonymKey::new(1, [1; 32]);
        let mut request = view_about(&[]).request;
        let note = CoverNote::of_document(&document(&["Иван", "Петр"]), &key);
        let forged = CoverNote::of_document(&document(&["Петр"]), &key).bind(&mut request.clone());
        let bound = note.bind(&mut request);

        let open = |note: &BoundNote| {
            CoverNote::open(
                &request,
                None,
                &recipient(),
                &note.seal(&request).unwrap().sealed,
            )
        };

        let people = open(&bound).unwrap().people;
        assert_eq!(
            people[&named_pseudonym(&key, "Иван")].account.as_deref(),
            Some("Иван")
        );
        assert!(open(&forged).is_err());
        assert!(!must_encrypt(&request));
    }

    #[test]
    fn both_cases_of_a_uuid_are_one_account() {
        use crate::letter_case::tests::{LOWER, UPPER};

        let key = PseudonymKey::new(1, [1; 32]);
        for accounts in [&[LOWER][..], &[UPPER, LOWER]] {
            let people = CoverNote::of_document(&document(accounts), &key).people;
            for spelling in [LOWER, UPPER] {
                let person = &people[&named_pseudonym(&key, spelling)];
                assert_eq!(person.account.as_deref(), Some(accounts[0]));
            }
        }
    }

    #[test]
    fn only_an_order_without_a_period_is_for_the_current_number() {
        let mut request = view_about(&[bailiwick_types::SubjectPseudonym([1; 16])]).request;
        let at = Timestamp(0);
        for (issued_at, period, minutes, is_current) in [
            (Some(at), None, 1, true),
            (Some(at), None, 2, false),
            (Some(at), Some((at, at)), 1, false),
            (None, None, 1, false),
        ] {
            request.scope[0].to.0 = request.scope[0].from.0 + minutes;
            let note = CoverNote {
                issued_at,
                period,
                ..CoverNote::default()
            };
            assert_eq!(note.is_for_current_number(&request), is_current);
        }
    }

    #[test]
    fn a_certificate_for_encryption_among_the_files_marks_the_request() {
        use rcgen::KeyUsagePurpose::{DigitalSignature, KeyAgreement};

        for (usage, is_marked) in [(KeyAgreement, true), (DigitalSignature, false)] {
            let mut parameters = rcgen::CertificateParams::default();
            parameters.key_usages = vec![usage];
            let certificate = parameters
                .self_signed(&rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap())
                .unwrap();
            for file in [certificate.pem().into_bytes(), certificate.der().to_vec()] {
                let mut note = CoverNote::default();
                note.read_file(&file);
                let mut request = view_about(&[]).request;
                note.bind(&mut request);
                assert_eq!(must_encrypt(&request), is_marked);
            }
        }
    }
}
