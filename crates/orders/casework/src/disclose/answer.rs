//! Builds the package that answers an authority: records by account, as CSV, JSON and PDF, with a
//! manifest. The input is the recipient's saved records, so a package can be rebuilt later.

mod earlier_owners;
mod kept;
mod moved_accounts;
mod opened_accounts;
mod options;
mod package;
mod revised;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::Path;

use bailiwick_answer::cover::{AddressSearch, AddressUse, Cover, Lookup, Period};
use bailiwick_answer::found_by::{self, SearchTarget};
use bailiwick_answer::last_address::LastAddressSearch;
use bailiwick_answer::package::{AccountName, AnswerRecord};
use bailiwick_answer::{Heading, Language, pdf};
use bailiwick_client::Cluster;
use bailiwick_client::recipient::log_answer;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_policy::connection::CLOCK_MARGIN_SECONDS;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::Identifier;
use bailiwick_types::{Category, Digest, Minute, RequestId, SubjectPseudonym, Timestamp};

use super::encryption::AuthorityCertificate;
use super::handout::Handout;
use super::other_ports;
use super::thefts::Thefts;
use crate::confirmations::Confirmations;
use crate::correspondence::OrderSaid;
use crate::correspondence::accounts::{self, People, Person, subjects, unnamed};
use crate::cover_note::{AddressNote, CoverNote, must_encrypt, needs_note};
use crate::declared_thefts::{may_have_hidden, read_declared};
use crate::disclose::findings::Findings;
use crate::link_notes::LinkNotes;
use crate::losses::Inquiry;
use crate::profile::{Profile, recipient_key};
use crate::retractions::Retractions;

pub use kept::Kept;
pub use options::AnswerOptions;
pub use package::Package;
pub(crate) use revised::Origin;
pub use revised::current_package;

/// The placeholder for a record without an account. Earlier versions saved records without naming
/// their subject.
const NOT_STATED: &str = "account not stated";

const ALL_MINUTES: (Minute, Minute) = (Minute(0), Minute(u32::MAX));

/// Returns the minutes in which an address can have been searched: the order's period, or else the
/// time around its `uses`.
fn searched_minutes(ordered: Option<Period>, uses: &[AddressUse]) -> (Minute, Minute) {
    if let Some(period) = ordered {
        return Minute::around(period.from, period.to);
    }

    let seconds = |used: &AddressUse| Some(used.at?.seconds());
    let last_second =
        |used: &AddressUse| Some(seconds(used)? + 59 * u64::from(used.is_whole_minute));
    let first = uses.iter().filter_map(seconds).min();
    match first.zip(uses.iter().filter_map(last_second).max()) {
        Some((first, last)) => Minute::around(
            Timestamp::from_seconds(first.saturating_sub(CLOCK_MARGIN_SECONDS)),
            Timestamp::from_seconds(last + CLOCK_MARGIN_SECONDS + 1),
        ),
        None => ALL_MINUTES,
    }
}

/// All the information needed to answer one request, except its records.
pub struct Answer {
    request: String,
    heading: Heading,
    language: Language,
    /// The order's facts. The lists `asked` and `addresses` are empty here, and are filled in when
    /// the package is made.
    cover: Cover,
    /// What intake has noted about the IP addresses by which subjects were found.
    addresses: BTreeMap<IpAddr, AddressNote>,
    links: LinkNotes,
    /// Whether the request's IP records are opened only to show which logins matched.
    opens_matched_logins: bool,
    /// The number of IP records in the request's selection.
    logins: usize,
    /// The request's scope.
    scope: Vec<ScopeLine>,
    is_served: bool,
    /// The salt in the package's `manifest.json`. Vaults see that file's hash, and the salt stops
    /// them from guessing the records.
    salt: Digest,
    /// The request's subjects, keyed by their pseudonymous display names.
    people: BTreeMap<String, Person>,
    /// The display names of the subjects' further pseudonyms, each with its key in `people`.
    aliases: BTreeMap<String, String>,
    /// Whether `people` has a subject once for each pseudonym key, because the cover note is
    /// missing.
    has_unmatched_aliases: bool,
    /// The accounts that the order itself names, as far as the cover note says.
    named: BTreeSet<String>,
    /// The results of intake's lookup of those accounts in the other jurisdictions.
    confirmations: BTreeMap<String, Confirmations>,
    /// Whether the request's cover note was read.
    has_note: bool,
    /// Whether the subjects were found by phone number or IP address, rather than named by account
    /// in the order.
    is_found: bool,
    /// The authority's certificate to which the files are encrypted, if there is one.
    only_for: Option<AuthorityCertificate>,
    handout: Handout,
    thefts: Thefts,
}

impl Answer {
    /// Makes the letter quote the number of the desk's case, in place of the request's own.
    pub fn set_case(&mut self, case_id: Digest) {
        self.heading.case = case_id.short();
    }

    /// Reads the request's cover note, the declared thefts and the losses, and prepares the answer
    /// with them.
    ///
    /// # Errors
    /// [`Failure`] when those cannot be read, or as [`Answer::prepare`].
    pub async fn load(
        profile: &Profile,
        cluster: &Cluster,
        view: &RequestView,
        options: &AnswerOptions,
    ) -> Result<Self, Failure> {
        // Only the recipient's key decrypts the cover note. Users without that key may still
        // rebuild an answer from its records.
        let note = match &profile.recipient_key {
            Some(_) => CoverNote::read(cluster, view, &recipient_key(profile)?).await?,
            None if needs_note(view) => {
                return Err(Failure::refused(
                    "could not prepare the answer",
                    "only the request's cover note says which records the answer must leave out, \
                     and this profile has no `recipient_key` to open it",
                    "use the recipient's profile",
                ));
            }
            None => None,
        };

        let declared = read_declared(cluster, view).await?;
        let mut answer = Self::with_note(profile, view, options, note.unwrap_or_default())?;
        answer.set_thefts(declared, view);

        let retractions = Retractions::for_answer(cluster, view, answer.is_found).await?;
        let lines = answer.lines_with_search(view);
        answer.cover.has_retractions = retractions.must_mention_for(&lines, view.logged_at);
        answer.cover.has_late_undoing = retractions.may_have_deleted(&lines);

        let inquiry = answer.inquiry(view);
        answer.cover.losses = inquiry
            .losses(cluster, view.request.jurisdiction)
            .await
            .or_fail("could not find out whether records have been lost")?;
        Ok(answer)
    }

    /// Returns the request's lines. If a search has chosen its accounts, further lines have the
    /// kinds and dates of the records on which the search's results can depend.
    fn lines_with_search(&self, view: &RequestView) -> Vec<ScopeLine> {
        let mut lines = view.request.scope.clone();
        let Some(subject) = lines.first().map(|line| line.subject) else {
            return lines;
        };
        let line = |kind, (from, to)| ScopeLine {
            subject,
            categories: vec![kind],
            from,
            to,
        };

        // The answer also gives the result for an address that has led to nobody.
        let ordered = self.cover.ordered;
        for note in self.addresses.values() {
            lines.push(line(Category::Ip, searched_minutes(ordered, &note.uses)));
        }
        if !self.is_found {
            return lines;
        }

        let mut kinds: BTreeSet<Category> = self
            .people
            .values()
            .flat_map(Person::targets)
            .map(|target| target.kind())
            .collect();
        if kinds.is_empty() {
            kinds.extend(Category::ALL);
        }

        if kinds.contains(&Category::Phone) {
            lines.push(line(Category::Phone, ALL_MINUTES));
        }
        if kinds.contains(&Category::Ip) && self.addresses.is_empty() {
            lines.push(line(Category::Ip, searched_minutes(ordered, &[])));
        }
        lines
    }

    /// Describes the stored events on which the answer depends.
    fn inquiry(&self, view: &RequestView) -> Inquiry {
        // The end of a number is read when its record is opened, and not when it is selected.
        let asked_at = match view.selection.phones {
            0 => view.logged_at,
            _ => view.logged_at.max(bailiwick_client::now()),
        };
        let inquiry = Inquiry::of_request(&view.request, asked_at);
        if !self.is_found {
            return inquiry;
        }

        let mut targets = self.people.values().flat_map(Person::targets).peekable();
        let is_by_address =
            targets.peek().is_some() && targets.all(|target| target.kind() == Category::Ip);
        let from = match self.cover.ordered {
            Some(period) if is_by_address => period.from,
            _ => Timestamp(0),
        };
        inquiry.with_search(from)
    }

    /// Returns the warnings about records that may have been hidden or lost.
    pub fn warnings(&self) -> impl Iterator<Item = &'static str> {
        let loss = (!self.cover.losses.is_empty()).then_some(
            "a system failure may have lost records, so this result may be incomplete, and a \
             phone number may have ended. The answer's package says so",
        );
        self.theft_warning().into_iter().chain(loss)
    }

    fn set_thefts(&mut self, declared: Vec<DeclaredTheft>, view: &RequestView) {
        self.cover.may_lack_records = may_have_hidden(&declared, view.logged_at);
        self.thefts = Thefts::around(declared, view.logged_at);
    }

    /// Notes that the records are opened only now, so that their opening marks them for all thefts.
    pub fn expect_fresh_records(&mut self) {
        self.thefts.earlier.append(&mut self.thefts.later);
    }

    /// Returns a warning if a thief may have hidden records from the request.
    pub fn theft_warning(&self) -> Option<&'static str> {
        self.cover.may_lack_records.then_some(
            "this request was entered between a theft and its declaration, or before the vaults' \
             upgrade, so it may lack records. Its answer says so, and only a new request finds \
             records that the thief had hidden",
        )
    }

    /// Prepares the answer to a request that has no cover note. This can be done before any record
    /// is opened.
    ///
    /// # Errors
    /// Returns [`Failure`] if a file cannot be read, or belongs to another request.
    pub fn prepare(
        profile: &Profile,
        view: &RequestView,
        options: &AnswerOptions,
    ) -> Result<Self, Failure> {
        Self::with_note(profile, view, options, CoverNote::default())
    }

    fn with_note(
        profile: &Profile,
        view: &RequestView,
        options: &AnswerOptions,
        note: CoverNote,
    ) -> Result<Self, Failure> {
        let mut order = options
            .order
            .as_deref()
            .map(OrderSaid::read)
            .transpose()?
            .unwrap_or_default();
        order.check_is_of(view)?;

        let has_note = note != CoverNote::default();
        let is_current = note.is_for_current_number(&view.request);
        order.authority = note.authority.or(order.authority);
        order.address = note.address.or(order.address);
        order.language = note
            .language
            .and_then(|code| code.parse().ok())
            .or(order.language);
        order.issued_at = note.issued_at.or(order.issued_at);

        // A vault can withhold the cover note. The request's salt therefore also says whether the
        // answer must be encrypted, and a vault cannot change that.
        let marked = must_encrypt(&view.request).then(Vec::new);
        order.certificates = note.certificates.or(order.certificates).or(marked);

        let mut sealed = match &options.accounts {
            Some(file) => accounts::open(file, view.id, &recipient_key(profile)?)?,
            None => People::new(),
        };

        let named = note
            .people
            .values()
            .filter_map(|noted| noted.account.clone())
            .collect();

        for (subject, noted) in note.people {
            let person = sealed.entry(subject).or_default();
            person.account = noted.account.or(person.account.take());
            person.found_by = noted.found_by.or(person.found_by.take());
        }

        let mut subjects = subjects(view);
        let mut aliases = note.aliases;
        if aliases.is_empty()
            && view.request.subject_count() == 1
            && let Some(first) = subjects.first()
        {
            aliases.extend(subjects.iter().skip(1).map(|alias| (*alias, *first)));
        }

        subjects.retain(|subject| !aliases.contains_key(subject));
        let mut scope = view.request.scope.clone();
        scope.retain(|line| subjects.contains(&line.subject));

        let only = match (subjects.len(), &order.accounts[..], &order.identifiers[..]) {
            (1, [name], []) | (1, [], [name]) => Person::named(name.clone()),
            _ => Person::default(),
        };

        let is_named = order.identifiers.is_empty() || !order.accounts.is_empty();
        let is_found = !is_named || sealed.values().any(|person| person.found_by.is_some());
        let people = subjects.iter().map(|subject| {
            let person = sealed.get(subject).unwrap_or(&only);
            (unnamed(subject), person.clone())
        });

        let now = bailiwick_client::now();
        let only_for = match (&options.encrypt_to, &order.certificates) {
            // A clerk's upload must not replace the authority's usable certificate with the clerk's
            // own.
            (Some(file), Some(given)) if options.is_served => Some(
                AuthorityCertificate::of_order(given, now)
                    .or_else(|_| AuthorityCertificate::load(file, now))?,
            ),
            (Some(file), _) => Some(AuthorityCertificate::load(file, now)?),
            (None, Some(given)) if !options.unencrypted => {
                Some(AuthorityCertificate::of_order(given, now)?)
            }
            (None, _) => None,
        };

        let mut heading = order.heading(profile, Some(view))?;
        heading.received_at = note.received_at.unwrap_or(heading.received_at);
        if let Some(address) = &order.address {
            heading.authority = format!("{}\n{address}", heading.authority);
        }

        let authority = only_for.as_ref().map(|_| &view.request.authority);
        let handout = Handout::new(profile, authority)?;
        Ok(Self {
            only_for: only_for.map(|certificate| certificate.in_form(handout.form)),
            handout,
            thefts: Thefts::default(),
            cover: Cover {
                legal_basis: Some(view.request.legal_basis.clone()),
                issued_at: order.issued_at,
                order_date: note.order_date.or(order.order_date),
                custody: Some(view.request.jurisdiction),
                searched_at: Some(view.logged_at),
                ordered: note.period.map(|(from, to)| Period { from, to }),
                is_current,
                last_address: view
                    .request
                    .last_address_lines()
                    .next()
                    .map(|_| LastAddressSearch {
                        searched_at: view.logged_at,
                        unasked: note.limits.unasked,
                    }),
                asked: Vec::new(),
                addresses: Vec::new(),
                links: Default::default(),
                left_out: note.left_out,
                former_holders: Vec::new(),
                gaps: note.limits.gaps,
                is_search_partial: note.limits.is_search_partial,
                retention: [note.limits.retention, note.limits.unstated_retention].concat(),
                may_lack_records: false,
                unreadable_records: 0,
                has_retractions: false,
                has_late_undoing: false,
                losses: Vec::new(),
                unsearched_before: note.limits.unsearched_before,
                forum: Some(view.request.forum),
                certificate_text: profile.certificate_texts.get(&view.request.forum).cloned(),
                delivery: options
                    .delivery
                    .clone()
                    .or_else(|| profile.delivery.clone()),
            },
            addresses: note.addresses,
            links: note.links,
            opens_matched_logins: note.opens_matched_logins,
            logins: view.selection.count.saturating_sub(view.selection.phones) as usize,
            scope,
            aliases: aliases
                .iter()
                .map(|(alias, first)| (unnamed(alias), unnamed(first)))
                .collect(),
            has_unmatched_aliases: subjects.len() > view.request.subject_count(),
            is_served: options.is_served,
            request: view.id.to_string(),
            salt: salt(profile, view.id)?,
            people: people.collect(),
            named,
            confirmations: note.confirmations,
            has_note,
            is_found,
            language: order.letter_language(profile, options.language, Some(view))?,
            heading,
        })
    }

    /// Returns the account of the subject that a record names as `called`. If the account is
    /// unknown, returns the subject's display name.
    pub fn account(&self, called: &str) -> String {
        match self.person(called) {
            Some((pseudonym, person)) => person.account.as_ref().unwrap_or(pseudonym).clone(),
            None if called.is_empty() => NOT_STATED.to_owned(),
            None => called.to_owned(),
        }
    }

    /// Returns whether a phone number in the order led to the subject that a record names as
    /// `called`.
    pub fn is_found_by_number(&self, called: &str) -> bool {
        !self.numbers_leading_to(called).is_empty()
    }

    /// Returns whether a subject was found by this phone number, although its end was reported
    /// after the order.
    pub fn has_late_end(&self, subject: &SubjectPseudonym, digits: &str) -> bool {
        let number = Identifier::Phone(digits.to_owned());
        let person = self.person(&unnamed(subject));
        self.links.late_ends.iter().any(|late| {
            let target = Identifier::parse(&late.target);
            person.is_some_and(|(name, _)| *name == unnamed(&late.subject))
                && target.is_some_and(|target| target.forms().any(|form| form == number))
        })
    }

    /// Finds the subject whose display name or account is `called`. An empty name matches if the
    /// request has only one subject.
    fn person(&self, called: &str) -> Option<(&String, &Person)> {
        if called.is_empty() {
            return if self.people.len() == 1 {
                self.people.first_key_value()
            } else {
                None
            };
        }

        // Each letter case of a UUID is a subject, and a search leads to only one of them.
        let spellings = self
            .people
            .iter()
            .filter(|(_, person)| person.account.as_deref() == Some(called));
        self.people
            .get_key_value(self.aliases.get(called).map_or(called, String::as_str))
            .or_else(|| spellings.min_by_key(|(_, person)| person.found_by.is_none()))
    }

    /// Fills in a record's account, and the phone number or IP address by which its subject was
    /// found.
    fn name(&self, record: &mut AnswerRecord) {
        // An account that was unknown in an earlier package may be known now.
        let (AccountName::Known(called) | AccountName::Unknown(called)) = &record.account_name();
        let found_by = self
            .person(called)
            .and_then(|(_, person)| person.found_by.clone());
        let account = self.account_name(called, found_by.is_some() || record.found_by.is_some());
        record.found_by = found_by.or(record.found_by.take());
        record.set_account_name(account);
    }

    /// Returns the name under which the package lists a subject. `is_found` means that the subject
    /// was found by a phone number or an IP address.
    fn account_name(&self, called: &str, is_found: bool) -> AccountName {
        let account = self.account(called);
        let is_known = self
            .person(called)
            .is_some_and(|(_, person)| person.account.is_some());
        if (self.is_found || is_found) && !is_known {
            AccountName::Unknown(account)
        } else {
            AccountName::Known(account)
        }
    }

    /// Returns [`Self::account_name`] as a text.
    fn display_name(&self, called: &str, is_found: bool) -> String {
        self.account_name(called, is_found).listed()
    }

    /// Lists the accounts, kinds and periods that were looked up, using the same account names as
    /// the records.
    fn lookups(&self, records: &[AnswerRecord]) -> Vec<Lookup> {
        let mut asked = Vec::new();
        for line in &self.scope {
            let period = Period {
                from: line.from.start(),
                to: line.to.start(),
            };
            asked.extend(line.categories.iter().map(|kind| Lookup {
                account: self.display_name(&unnamed(&line.subject), false),
                kind: *kind,
                period,
            }));
        }

        // Saved records may use account names that are unknown here. In that case, do not claim
        // that any account has no records, because it could be false.
        let named: BTreeSet<&str> = records
            .iter()
            .map(|record| record.account.as_str())
            .collect();
        if !named
            .iter()
            .all(|name| asked.iter().any(|line| line.account == *name))
        {
            asked.retain(|line| named.contains(line.account.as_str()));
        }

        asked
    }

    /// Lists the order's IP addresses that led to accounts which the letter names. That includes
    /// accounts without records, because naming them also links them to the address.
    fn address_searches(&self, lookups: &[Lookup], records: &[AnswerRecord]) -> Vec<AddressSearch> {
        let people = self
            .people
            .iter()
            .map(|(name, person)| (self.display_name(name, false), &person.found_by))
            .filter(|(account, _)| lookups.iter().any(|lookup| lookup.account == *account));

        let with_records = records
            .iter()
            .map(|record| (record.account.clone(), &record.found_by));
        let mut accounts = BTreeMap::<IpAddr, BTreeSet<String>>::new();
        for (address, _) in self
            .addresses
            .iter()
            .filter(|(_, noted)| noted.other_ports > 0)
        {
            accounts.entry(*address).or_default();
        }

        for (account, stored) in people.chain(with_records) {
            for address in found_by::targets(stored.as_deref()).filter_map(|target| target.address)
            {
                accounts.entry(address).or_default().insert(account.clone());
            }
        }

        accounts
            .into_iter()
            .map(|(address, accounts)| {
                let noted = self.addresses.get(&address).cloned().unwrap_or_default();
                AddressSearch {
                    address,
                    ordered: noted.uses,
                    accounts_found: noted.accounts_found,
                    accounts: accounts.into_iter().collect(),
                    other_ports: noted.other_ports,
                    other_logins: Vec::new(),
                }
            })
            .collect()
    }

    /// Returns the phone numbers and IP addresses that led to the account which the package lists
    /// as `account`, unless the order names that account itself.
    fn targets(&self, account: &str) -> Vec<SearchTarget<'_>> {
        if self.named.contains(account) {
            return Vec::new();
        }
        self.people
            .iter()
            .find(|(name, _)| self.display_name(name, false) == account)
            .map_or_else(Vec::new, |(_, person)| person.targets().collect())
    }

    /// Returns whether `lookup` is for the logins of an account to which only IP addresses led. A
    /// package leaves such an account out if it used other ports than the order names.
    fn may_be_left_out(&self, lookup: &Lookup) -> bool {
        let targets = self.targets(&lookup.account);
        lookup.kind == Category::Ip
            && !targets.is_empty()
            && targets.iter().all(|target| target.kind() == Category::Ip)
    }

    /// Returns instructions for looking up the accounts, if a subject's account is unknown and is
    /// needed. It is needed in a package for the authority, after a search, and when there are
    /// several subjects.
    pub fn lacking_accounts(&self, is_package: bool) -> Option<String> {
        let is_unnamed = self.people.values().any(|person| person.account.is_none());
        let matters = is_package || self.is_found || self.people.len() > 1;
        let (intake, search) = if self.is_found {
            ("looks for it", " --found FOUND --among LIST")
        } else {
            ("names it", "")
        };
        let request = &self.request[..8];
        (is_unnamed && matters).then(|| {
            format!(
                "nobody has said whose account it is: intake {intake} with `bailiwick request accounts {request} --order \
                 ORDER{search} --out FILE`, and with --accounts and that file `bailiwick disclose package` writes the answer \
                 again"
            )
        })
    }

    /// Returns the certificate to which the answer's files are encrypted, if any.
    pub fn only_for(&self) -> Option<&AuthorityCertificate> {
        self.only_for.as_ref()
    }

    /// Returns how the answer is signed and encrypted.
    pub fn handout(&self) -> &Handout {
        &self.handout
    }

    /// Builds the package. `kept` is the output of `disclose open --out`, or the `records.json` of
    /// an earlier package.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if `kept` cannot be parsed as records, or if it is an earlier
    /// package's file that may lack the records of an account that was ruled out by its ports.
    pub fn make(&self, kept: &Kept<'_>) -> Result<Package<'_>, Failure> {
        if self.has_unmatched_aliases && self.people.values().any(|person| person.account.is_none())
        {
            return Err(Failure::usage(
                "cannot write the answer",
                "each account has several pseudonyms, and nothing says which belong together",
                "give --accounts the file that `bailiwick request accounts` writes",
            ));
        }

        let mut records = kept.records()?;
        for record in &mut records {
            self.name(record);
        }

        let opened_by = bailiwick_client::now();
        self.thefts.mark(&mut records, opened_by);

        let logins = records
            .iter()
            .filter(|record| record.kind == Category::Ip.as_str())
            .count();
        let unreadable_records = kept.unreadable_records()?;
        let lacks_logins = logins + unreadable_records < self.logins;
        if !kept.is_from_package() && !self.addresses.is_empty() && lacks_logins {
            return Err(Failure::usage(
                format!("cannot write the answer from {}", kept.file.display()),
                "it lacks some of the request's logins, and one of those may have the ordered port",
                "open the records again when more members have released",
            ));
        }

        let mut asked = self.lookups(&records);
        self.check_has_holders(kept, &asked, &records)?;
        if kept.is_from_package() {
            // That package may have left out a user of another port, so an account without records
            // in its file can still have some.
            let is_enclosed = |lookup: &Lookup| {
                records
                    .iter()
                    .any(|record| record.account == lookup.account)
            };
            let is_lost = |lookup: &Lookup| self.may_be_left_out(lookup) && !is_enclosed(lookup);

            if asked.iter().any(is_lost) {
                return Err(Failure::usage(
                    format!("cannot write the answer again from {}", kept.file.display()),
                    "it has no record of an account that was found only by an IP address, so the \
                     earlier package may have left that account out because of its ports",
                    "give --records the file that `bailiwick disclose open --out` wrote; if there \
                     is none, use the earlier package",
                ));
            }

            asked.retain(|lookup| self.has_note || is_enclosed(lookup));
        }

        let mut cover = Cover {
            addresses: self.address_searches(&asked, &records),
            links: self
                .links
                .for_answer(|subject| self.display_name(&unnamed(subject), true)),
            asked,
            unreadable_records,
            ..self.cover.clone()
        };
        other_ports::remove(
            &mut cover,
            &mut records,
            |account| self.targets(account),
            |address| {
                self.addresses
                    .get(&address)
                    .is_some_and(|noted| noted.opens_all_matches)
            },
        );

        self.remove_former_holders(&mut cover, &mut records);
        self.thefts.mark_links(&mut cover);
        if self.opens_matched_logins {
            other_ports::keep_matched_logins(&mut cover, &mut records);
        }

        let made = crate::gate::package(
            &self.heading,
            &cover,
            self.language,
            &self.request,
            &self.salt,
            records,
        )
        .for_file(kept.file)?;

        Ok(Package {
            records: made.records,
            files: made.files,
            escaped: made.escaped,
            only_for: self.only_for(),
            findings: Findings {
                cover,
                certificate: self.only_for().map(|certificate| certificate.der.clone()),
                origin: Some(Origin {
                    heading: self.heading.clone(),
                    language: self.language,
                    salt: self.salt,
                    opened_by,
                    thefts: [&self.thefts.earlier[..], &self.thefts.later[..]].concat(),
                }),
            },
        })
    }

    /// Makes the package, records its manifest in the log, and then writes it into a folder.
    ///
    /// # Errors
    /// [`Failure`] when the package cannot be made, logged or written.
    pub async fn write_logged(
        &self,
        cluster: &Cluster,
        view: &RequestView,
        kept: &Kept<'_>,
        folder: &Path,
    ) -> Result<Written, Failure> {
        let mut package = self.make(kept)?;
        let jurisdiction = view.request.jurisdiction;
        log_answer(cluster, jurisdiction, view.id, package.manifest())
            .await
            .or_fail("could not log the answer")?;

        if self.is_served {
            package.write_served(folder)?;
        } else {
            package.sign(&self.handout)?;
            package.write(folder)?;
        }

        Ok(Written {
            warning: pdf::warning(&package.escaped),
            records: package.records,
        })
    }
}

/// The result of writing a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// How many records the package contains.
    pub records: usize,
    /// A warning if the PDF cannot show some characters.
    pub warning: Option<String>,
}

/// Returns the manifest salt for a request. It is derived from the recipient's key, so a rebuilt
/// answer has the same salt. Without that key, the salt is random.
fn salt(profile: &Profile, request: RequestId) -> Result<Digest, Failure> {
    if profile.recipient_key.is_none() {
        return Ok(Digest(bailiwick_random::bytes()));
    }
    let key = recipient_key(profile)?.to_bytes();
    Ok(hash(HashTag::Salt, |e| {
        e.bytes(key.as_slice()).text("answer").bytes(&request.0);
    }))
}
