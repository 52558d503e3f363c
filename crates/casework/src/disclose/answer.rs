//! Builds the package that answers an authority: records by account, as CSV, JSON and PDF, with a
//! manifest. The input is the recipient's saved records, so a package can be rebuilt later.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use bailiwick_answer::cover::{AddressSearch, Cover, Lookup, Period};
use bailiwick_answer::package::{AnswerRecord, File, MANIFEST, NOT_KNOWN, package_without};
use bailiwick_answer::{Heading, Language, pdf};
use bailiwick_api::request::RequestView;
use bailiwick_client::Cluster;
use bailiwick_client::compat::try_log_answer;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::{HashTag, hash, sha256};
use bailiwick_service::failure::{Failure, ForFile, OrFail};
use bailiwick_service::files::create_private_folder;
use bailiwick_types::{Category, Digest, RequestId};
use clap::Args;

use super::encryption::AuthorityCertificate;
use super::kept_packages::{ABOUT, ENCRYPTED, PackageDetails};
use super::other_ports;
use crate::correspondence::OrderSaid;
use crate::correspondence::accounts::{self, People, Person, subjects, unnamed};
use crate::cover_note::{AddressNote, CoverNote, must_encrypt};
use crate::files::write_new;
use crate::keys::draw;
use crate::profile::{Profile, recipient_key};

/// What an answer says beside its records.
#[derive(Clone, Debug, Default, Args)]
pub struct AnswerOptions {
    /// The order as the authority sent it, or as it was typed in. It is needed only if the request has no cover note, because
    /// an earlier release entered it: the authority's name, language and certificate are taken from it, and the account if
    /// there is only one.
    #[arg(long, value_name = "FILE")]
    pub order: Option<PathBuf>,
    /// Which account each subject is: the file that intake made with `request accounts`.
    #[arg(long, value_name = "FILE")]
    pub accounts: Option<PathBuf>,
    /// The language of the package: en, fr or de. Defaults to the authority's.
    #[arg(long)]
    pub language: Option<Language>,
    /// Encrypt each file of the package to this certificate of the authority (PEM or DER). Only the
    /// authority can open them then.
    ///
    /// It does so with its program for encrypted e-mail, or with `openssl cms -decrypt -binary -inform DER -in answer.pdf.p7m
    /// -inkey KEY -out answer.pdf`.
    #[arg(long, value_name = "CERTIFICATE")]
    pub encrypt_to: Option<PathBuf>,
    /// Write the package in clear text although the order asks for encryption. By default it is encrypted to the certificate
    /// that came with the order.
    #[arg(long, conflicts_with = "encrypt_to")]
    pub unencrypted: bool,
    /// How the package reaches the authority, for its manifest, such as "upload to the court's portal". Defaults to the
    /// profile's `delivery`.
    #[arg(long, value_name = "MEANS")]
    pub delivery: Option<String>,
    /// Whether the package is kept for a console: in clear text, with the encrypted files in a folder of their own.
    #[arg(skip)]
    pub is_served: bool,
}

/// The placeholder for a record without an account. Earlier versions saved records without naming
/// their subject.
const NOT_STATED: &str = "account not stated";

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
    /// The request's scope.
    scope: Vec<ScopeLine>,
    is_served: bool,
    /// The salt in the package's `manifest.json`. Vaults see that file's hash, and the salt stops
    /// them from guessing the records.
    salt: Digest,
    /// The request's subjects, keyed by their pseudonymous display names.
    people: BTreeMap<String, Person>,
    /// The accounts that the order itself names, as far as the cover note says.
    named: BTreeSet<String>,
    /// Whether the request's cover note was read.
    has_note: bool,
    /// Whether the subjects were found by phone number or IP address, rather than named by account
    /// in the order.
    is_found: bool,
    /// The authority's certificate to which the files are encrypted, if there is one.
    only_for: Option<AuthorityCertificate>,
}

impl Answer {
    /// Reads the request's cover note, and then prepares the answer with it.
    ///
    /// # Errors
    /// [`Failure`] when the note cannot be read, or as [`Answer::prepare`].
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
            None => None,
        };
        Self::with_note(profile, view, options, note.unwrap_or_default())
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
        let subjects = subjects(view);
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
            // A clerk's upload must not replace the authority's usable certificate with the clerk's own.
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
        Ok(Self {
            only_for,
            cover: Cover {
                legal_basis: Some(view.request.legal_basis.clone()),
                issued_at: order.issued_at,
                custody: Some(view.request.jurisdiction),
                ordered: note.period.map(|(from, to)| Period { from, to }),
                is_current,
                asked: Vec::new(),
                addresses: Vec::new(),
                left_out: note.left_out,
                delivery: options
                    .delivery
                    .clone()
                    .or_else(|| profile.delivery.clone()),
            },
            addresses: note.addresses,
            scope: view.request.scope.clone(),
            is_served: options.is_served,
            request: view.id.to_string(),
            salt: salt(profile, view.id)?,
            people: people.collect(),
            named,
            has_note,
            is_found,
            language: order.language(options.language, Some(view)),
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

    /// Finds the subject whose display name or account is `called`. An empty name matches if the
    /// request has only one subject.
    fn person(&self, called: &str) -> Option<(&String, &Person)> {
        if called.is_empty() {
            return self
                .people
                .first_key_value()
                .filter(|_| self.people.len() == 1);
        }
        let has_account = |person: &Person| person.account.as_deref() == Some(called);
        self.people
            .get_key_value(called)
            .or_else(|| self.people.iter().find(|(_, person)| has_account(person)))
    }

    /// Fills in a record's account, and the phone number or IP address by which its subject was
    /// found.
    fn name(&self, record: &mut AnswerRecord) {
        // An earlier package may have marked the account as unknown. Strip that marker, because the
        // account may be known now.
        let called = record
            .account
            .strip_prefix(NOT_KNOWN)
            .and_then(|called| called.strip_prefix(" (")?.strip_suffix(')'))
            .unwrap_or(&record.account);
        let found_by = self
            .person(called)
            .and_then(|(_, person)| person.found_by.clone());
        let account = self.display_name(called, found_by.is_some() || record.found_by.is_some());
        record.found_by = found_by.or(record.found_by.take());
        record.account = account;
    }

    /// Returns the name under which the package lists a subject. `is_found` means that the subject
    /// was found by a phone number or an IP address.
    fn display_name(&self, called: &str, is_found: bool) -> String {
        let account = self.account(called);
        let is_known = self
            .person(called)
            .is_some_and(|(_, person)| person.account.is_some());
        if (self.is_found || is_found) && !is_known {
            format!("{NOT_KNOWN} ({account})")
        } else {
            account
        }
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
        for (account, found_by) in people.chain(with_records) {
            let identifiers = found_by.as_deref().unwrap_or_default().split(", ");
            for address in identifiers.filter_map(|identifier| identifier.parse().ok()) {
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
                }
            })
            .collect()
    }

    /// Returns the phone numbers and IP addresses that led to the account which the package lists
    /// as `account`, unless the order names that account itself.
    fn targets(&self, account: &str) -> Option<&str> {
        let (_, person) = self
            .people
            .iter()
            .find(|(name, _)| self.display_name(name, false) == account)?;
        let found_by = person.found_by.as_deref();
        found_by.filter(|_| !self.named.contains(account))
    }

    /// Returns whether `lookup` is for the logins of an account to which only IP addresses led. A
    /// package leaves such an account out if it used other ports than the order names.
    fn may_be_left_out(&self, lookup: &Lookup) -> bool {
        let is_address = |target: &str| target.parse::<IpAddr>().is_ok();
        lookup.kind == Category::Ip
            && self
                .targets(&lookup.account)
                .is_some_and(|targets| targets.split(", ").all(is_address))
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

    /// Builds the package. `kept` is the output of `disclose open --out`, or the `records.json` of
    /// an earlier package.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if `kept` cannot be parsed as records, or if it is an earlier
    /// package's file that may lack the records of an account that was ruled out by its ports.
    pub fn make(&self, kept: &Kept<'_>) -> Result<Package<'_>, Failure> {
        let mut records = kept.records()?;
        for record in &mut records {
            self.name(record);
        }
        let mut asked = self.lookups(&records);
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
            asked,
            ..self.cover.clone()
        };
        let ruled_out =
            other_ports::remove(&mut cover, &mut records, |account| self.targets(account));
        let made = package_without(
            &self.heading,
            &cover,
            &ruled_out,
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
        let package = self.make(kept)?;
        let jurisdiction = view.request.jurisdiction;
        let is_logged = try_log_answer(cluster, jurisdiction, view.id, package.manifest())
            .await
            .or_fail("could not log the answer")?;
        if self.is_served {
            package.write_served(folder)?;
        } else {
            package.write(folder)?;
        }
        Ok(Written {
            warning: pdf::warning(&package.escaped),
            records: package.records,
            is_logged,
        })
    }
}

/// The result of writing a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// How many records the package contains.
    pub records: usize,
    /// Whether the log names the package. Vault nodes of an earlier release cannot log it.
    pub is_logged: bool,
    /// A warning if the PDF cannot show some characters.
    pub warning: Option<String>,
}

/// Returns the manifest salt for a request. It is derived from the recipient's key, so a rebuilt
/// answer has the same salt. Without that key, the salt is random.
fn salt(profile: &Profile, request: RequestId) -> Result<Digest, Failure> {
    if profile.recipient_key.is_none() {
        return Ok(Digest(draw()?));
    }
    let key = recipient_key(profile)?.to_bytes();
    Ok(hash(HashTag::Salt, |e| {
        e.bytes(key.as_slice()).text("answer").bytes(&request.0);
    }))
}

/// A package in memory that has not been written to disk yet.
pub struct Package<'a> {
    /// The number of records in the package.
    pub records: usize,
    files: Vec<File>,
    escaped: BTreeSet<char>,
    only_for: Option<&'a AuthorityCertificate>,
}

impl Package<'_> {
    /// Returns the SHA-256 hash of the manifest, which lists the other files.
    pub fn manifest(&self) -> Digest {
        let manifest = self.files.iter().find(|file| file.name == MANIFEST);
        sha256(&manifest.expect("every package has one").bytes)
    }

    /// Writes the files into `folder`, creating it if necessary. The names of encrypted files end
    /// in `.p7m`.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if one of the files already exists.
    pub fn write(&self, folder: &Path) -> Result<(), Failure> {
        create_private_folder(folder).for_file(folder)?;
        for file in &self.files {
            match self.only_for {
                None => write_new(&folder.join(file.name), &file.bytes)?,
                Some(certificate) => {
                    let path = folder.join(format!("{}.p7m", file.name));
                    write_new(&path, &certificate.encrypt(&file.bytes).for_file(&path)?)?;
                }
            }
        }
        Ok(())
    }

    /// Writes the files in the layout of [`super::kept_packages`]. The unencrypted manifest is
    /// written last, because its presence marks the package as complete.
    fn write_served(&self, folder: &Path) -> Result<(), Failure> {
        create_private_folder(folder).for_file(folder)?;
        if self.only_for.is_some() {
            self.write(&folder.join(ENCRYPTED))?;
        }
        let about = PackageDetails {
            encrypted_to: self
                .only_for
                .map(|to| format!("{} (SHA-256 {})", to.subject, to.fingerprint)),
            has_escapes: !self.escaped.is_empty(),
        };
        let path = folder.join(ABOUT);
        write_new(&path, &serde_json::to_vec(&about).for_file(&path)?)?;
        self.files
            .iter()
            .try_for_each(|file| write_new(&folder.join(file.name), &file.bytes))
    }
}

/// The contents and path of a file of opened records.
pub struct Kept<'a> {
    /// The file's path, for error messages.
    pub file: &'a Path,
    /// The file's contents.
    pub text: &'a str,
}

impl Kept<'_> {
    /// Returns whether this is a package's `records.json`, which is an array. The file of `disclose
    /// open --out` has one record on each line.
    fn is_from_package(&self) -> bool {
        self.text.trim_start().starts_with('[')
    }

    fn records(&self) -> Result<Vec<AnswerRecord>, Failure> {
        let read: Result<Vec<AnswerRecord>, _> = if self.is_from_package() {
            serde_json::from_str(self.text)
        } else {
            self.text.lines().map(serde_json::from_str).collect()
        };
        read.for_file(self.file)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_answer::cover::AddressUse;
    use bailiwick_testkit::views::{recipient, view_about};
    use bailiwick_types::{Minute, SubjectPseudonym};

    use super::*;

    /// The start of a saved record. The current version appends an `account` field, and earlier
    /// versions did not.
    const RECORD: &str = r#"{"index":0,"record":"0b1c","kind":"ip","value":"192.0.2.7","port":4001,"transport":"tcp","event":"login","accuracy_ms":0,"at":"2026-12-01T08:00:00Z""#;

    fn line(subject: Option<&SubjectPseudonym>) -> String {
        match subject {
            Some(subject) => format!("{RECORD},\"account\":\"{}\"}}\n", unnamed(subject)),
            None => format!("{RECORD}}}\n"),
        }
    }

    fn profile(folder: &Path) -> Profile {
        let text = "name = \"desk-1\"\ntrust_domain = \"bailiwick.example\"\n\
            recipient_key = \"desk-1.key\"\n\
            [tls]\ncertificate = \"a\"\nkey = \"b\"\nauthorities = \"c\"\n";
        let key = folder.join("desk-1.key");
        bailiwick_service::files::write_secret(&key, &recipient().to_bytes()).unwrap();
        Profile::parse(text, folder).unwrap()
    }

    fn accounts_in(folder: &Path, name: &str) -> Vec<String> {
        let text = std::fs::read_to_string(folder.join(name).join("records.json")).unwrap();
        serde_json::from_str::<Vec<AnswerRecord>>(&text)
            .unwrap()
            .into_iter()
            .map(|record| record.account)
            .collect()
    }

    #[test]
    fn package_names_accounts_and_can_be_rebuilt_from_its_records() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
        let profile = profile(folder);
        let view = view_about(&people);
        let text = people
            .iter()
            .map(|subject| line(Some(subject)))
            .collect::<String>();
        let kept = |text| Kept { file: folder, text };

        let nameless = Answer::prepare(&profile, &view, &AnswerOptions::default()).unwrap();
        let package = nameless.make(&kept(&text)).unwrap();
        assert_eq!(package.records, 2);
        package.write(&folder.join("first")).unwrap();
        let called = people.each_ref().map(unnamed);
        assert_eq!(accounts_in(folder, "first"), called);
        let again = package.write(&folder.join("first"));
        assert!(
            again.unwrap_err().what.contains("records.csv"),
            "nothing is overwritten"
        );

        let known: People = people
            .into_iter()
            .zip(["zoe", "alice"].map(|account| Person::named(account.to_owned())))
            .collect();
        let sealed = folder.join("accounts");
        std::fs::write(&sealed, accounts::seal(&view, &known).unwrap()).unwrap();
        let options = AnswerOptions {
            accounts: Some(sealed),
            ..AnswerOptions::default()
        };
        let named = Answer::prepare(&profile, &view, &options).unwrap();
        let records = std::fs::read_to_string(folder.join("first/records.json")).unwrap();
        let package = named.make(&kept(&records)).unwrap();
        package.write(&folder.join("second")).unwrap();
        assert_eq!(accounts_in(folder, "second"), ["alice", "zoe"]);
    }

    #[test]
    fn an_encrypted_package_has_nothing_in_clear() {
        let folder = tempfile::tempdir().unwrap();
        let profile = profile(folder.path());
        let folder = folder.path();
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = rcgen::CertificateParams::default()
            .self_signed(&key)
            .unwrap();
        let file = folder.join("authority.pem");
        std::fs::write(&file, certificate.pem()).unwrap();
        let options = AnswerOptions {
            encrypt_to: Some(file),
            ..AnswerOptions::default()
        };
        let person = SubjectPseudonym([1; 16]);
        let answer = Answer::prepare(&profile, &view_about(&[person]), &options).unwrap();
        let text = line(None);
        let kept = Kept {
            file: folder,
            text: &text,
        };
        let package = answer.make(&kept).unwrap();
        package.write(&folder.join("answer")).unwrap();
        let mut names = Vec::new();
        for entry in std::fs::read_dir(folder.join("answer")).unwrap() {
            let path = entry.unwrap().path();
            let bytes = std::fs::read(&path).unwrap();
            assert!(
                !bytes.windows(9).any(|part| part == b"192.0.2.7"),
                "{path:?}"
            );
            names.push(path.file_name().unwrap().to_owned());
        }
        names.sort();
        let expected = ["answer.pdf", "manifest.json", "records.csv", "records.json"];
        assert_eq!(
            names,
            expected.map(|name| std::ffi::OsString::from(format!("{name}.p7m")))
        );
    }

    #[test]
    fn old_records_are_attributed_only_to_a_sole_subject() {
        let folder = tempfile::tempdir().unwrap();
        let profile = profile(folder.path());
        let folder = folder.path();
        let order = folder.join("order.json");
        let text = include_str!("../../../../config/order.json");
        std::fs::write(&order, text).unwrap();
        let options = AnswerOptions {
            order: Some(order),
            ..AnswerOptions::default()
        };
        let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
        for (people, expected) in [(&people[..1], "account-4711"), (&people[..], NOT_STATED)] {
            let answer = Answer::prepare(&profile, &view_about(people), &options).unwrap();
            let text = line(None);
            let kept = Kept {
                file: folder,
                text: &text,
            };
            let package = answer.make(&kept).unwrap();
            package.write(&folder.join(expected)).unwrap();
            assert_eq!(accounts_in(folder, expected), [expected]);
        }
    }

    /// The order names two accounts, but only one was entered. Unless the recipient is told which
    /// account that is, the authority would get a pseudonym that means nothing to it.
    #[test]
    fn unknown_account_comes_with_lookup_instructions() {
        let folder = tempfile::tempdir().unwrap();
        let profile = profile(folder.path());
        let folder = folder.path();
        let order = folder.join("order.json");
        let text = include_str!("../../../../config/order.json");
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let lacking = |accounts: &str, is_package| {
            std::fs::write(&order, text.replace("\"account-4711\"", accounts)).unwrap();
            let options = AnswerOptions {
                order: Some(order.clone()),
                ..AnswerOptions::default()
            };
            let answer = Answer::prepare(&profile, &view, &options).unwrap();
            answer.lacking_accounts(is_package)
        };
        assert_eq!(lacking("\"alice\"", true), None);
        assert_eq!(lacking("\"alice\", \"zoe\"", false), None);
        let told = lacking("\"alice\", \"zoe\"", true).unwrap();
        let request = &view.id.to_string()[..8];
        let command = format!("`bailiwick request accounts {request} --order ORDER --out FILE`");
        assert!(told.contains(&command), "{told}");
    }

    /// The authority already knows the phone number, and is asking for the account.
    #[test]
    fn a_number_is_never_shown_as_the_account() {
        let folder = tempfile::tempdir().unwrap();
        let profile = profile(folder.path());
        let folder = folder.path();
        let order = folder.join("order.json");
        let number = "+33612345678";
        let text = include_str!("../../../../config/order.json");
        std::fs::write(&order, text.replace("account-4711", number)).unwrap();
        let person = SubjectPseudonym([1; 16]);
        let view = view_about(&[person]);
        let mut options = AnswerOptions {
            order: Some(order),
            ..AnswerOptions::default()
        };
        let answer = Answer::prepare(&profile, &view, &options).unwrap();
        assert_eq!(answer.account(&unnamed(&person)), unnamed(&person));
        let text = line(Some(&person));
        let kept = |text| Kept { file: folder, text };
        let package = answer.make(&kept(&text)).unwrap();
        package.write(&folder.join("unknown")).unwrap();
        let unknown = format!("not known ({})", unnamed(&person));
        assert_eq!(accounts_in(folder, "unknown"), [unknown]);

        // Intake has since identified the account.
        let known = Person {
            account: Some("alice".to_owned()),
            found_by: Some(number.to_owned()),
        };
        let sealed = folder.join("accounts");
        let people = People::from([(person, known)]);
        std::fs::write(&sealed, accounts::seal(&view, &people).unwrap()).unwrap();
        options.accounts = Some(sealed);
        let answer = Answer::prepare(&profile, &view, &options).unwrap();
        let text = std::fs::read_to_string(folder.join("unknown/records.json")).unwrap();
        let package = answer.make(&kept(&text)).unwrap();
        package.write(&folder.join("known")).unwrap();
        assert_eq!(accounts_in(folder, "known"), ["alice"]);
        let table = std::fs::read_to_string(folder.join("known/records.csv")).unwrap();
        assert!(table.ends_with(",'+33612345678\n"), "{table}");
    }

    const SHARED: &str = "192.0.2.7";
    const NUMBER: &str = "+491713920078";

    /// Prepares the answer to an order for these ports of an address that two accounts used. The
    /// request is about one of them, `neighbour`, and for these kinds of records.
    fn about_neighbour(ports: &[Option<u16>], found_by: &str, kinds: &[Category]) -> Answer {
        let folder = tempfile::tempdir().unwrap();
        let subject = SubjectPseudonym([1; 16]);
        let mut view = view_about(&[subject]);
        view.request.scope[0].categories = kinds.to_vec();
        let mut note = CoverNote::default();
        note.period = Some((Minute(0).start(), Minute(60).start()));
        note.people.entry(subject).or_default().found_by = Some(found_by.to_owned());
        let noted = note.addresses.entry(SHARED.parse().unwrap()).or_default();
        noted.accounts_found = Some(2);
        noted.uses = ports
            .iter()
            .map(|&port| AddressUse { port, at: None })
            .collect();
        let file = folder.path().join("accounts");
        let people = People::from([(subject, Person::named("neighbour".to_owned()))]);
        std::fs::write(&file, accounts::seal(&view, &people).unwrap()).unwrap();
        let options = AnswerOptions {
            language: Some(Language::English),
            accounts: Some(file),
            ..AnswerOptions::default()
        };
        Answer::with_note(&profile(folder.path()), &view, &options, note).unwrap()
    }

    /// Returns the saved records of `neighbour`: a phone number, and a login from each port.
    fn neighbours_records(ports: &[Option<u16>]) -> String {
        let record = |kind: &str, value: &str, port: Option<u16>| {
            serde_json::json!({
                "account": "neighbour", "record": "0b1c", "at": "2026-12-01T08:00:00Z",
                "kind": kind, "value": value, "port": port,
            })
        };
        let logins = ports.iter().map(|port| record("ip", SHARED, *port));
        let records = logins.chain([record("phone", NUMBER, None)]);
        let lines: Vec<String> = records.map(|record| record.to_string()).collect();
        lines.join("\n")
    }

    /// Returns the texts of `records.csv`, `records.json` and `answer.pdf`.
    fn texts(answer: &Answer, text: &str) -> [String; 3] {
        let file = Path::new("records");
        let files = answer.make(&Kept { file, text }).unwrap().files;
        let plain = |index: usize| String::from_utf8(files[index].bytes.clone()).unwrap();
        let letter = pdf::text_of(&files[2].bytes).unwrap();
        [plain(0), plain(1), letter.replace('\n', " ")]
    }

    #[test]
    fn an_account_that_used_another_port_is_in_no_file_and_stops_a_rebuild() {
        let answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Phone, Category::Ip]);
        let made = texts(&answer, &neighbours_records(&[Some(41001), Some(41002)]));
        for secret in ["neighbour", NUMBER, "41001"] {
            assert!(!made.concat().contains(secret), "{secret}: {made:?}");
        }
        for said in [
            "Your order names: port 52002",
            "Accounts found: 2 Of these, in this answer: 0 Of these, with other ports: 1",
            "Others used this address",
            "We therefore attribute this address to nobody.",
            "This answer does not compare the ports of the remaining accounts",
        ] {
            assert!(made[2].contains(said), "{said}: {}", made[2]);
        }
        let (file, text) = (Path::new("records.json"), made[1].as_str());
        let refused = answer.make(&Kept { file, text }).err().unwrap();
        assert!(refused.remedy.contains("disclose open --out"), "{refused}");
    }

    #[test]
    fn nobody_is_ruled_out_unless_the_whole_ordered_period_was_opened() {
        for (minutes, is_named) in [
            (Some((1, 60)), false),
            (Some((0, 60)), true),
            (Some((1, 61)), true),
            (None, true),
        ] {
            let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Ip]);
            answer.scope[0].from = Minute(1);
            answer.cover.ordered = minutes.map(|(from, to)| Period {
                from: Minute(from).start(),
                to: Minute(to).start(),
            });
            let [_, _, letter] = texts(&answer, &neighbours_records(&[Some(41001)]));
            assert_eq!(letter.contains("neighbour"), is_named, "{minutes:?}");
        }
    }

    #[test]
    fn a_rebuild_without_the_cover_note_omits_an_account_without_records() {
        let folder = tempfile::tempdir().unwrap();
        let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
        let (profile, view) = (profile(folder.path()), view_about(&people));
        let mut noted = CoverNote::default();
        noted.people.entry(people[0]).or_default();
        for (note, is_listed) in [(noted, true), (CoverNote::default(), false)] {
            let answer =
                Answer::with_note(&profile, &view, &AnswerOptions::default(), note).unwrap();
            let [_, json, _] = texts(&answer, &line(Some(&people[0])));
            let [_, _, letter] = texts(&answer, &json);
            assert_eq!(letter.contains(&"02".repeat(8)), is_listed, "{letter}");
        }
    }

    #[test]
    fn a_letter_that_names_one_user_does_not_attribute_the_address_to_the_other() {
        let mut answer = about_neighbour(&[Some(52002)], SHARED, &[Category::Ip]);
        let mut scope = answer.scope[0].clone();
        scope.subject = SubjectPseudonym([2; 16]);
        let suspect = Person {
            account: Some("suspect".to_owned()),
            found_by: Some(SHARED.to_owned()),
        };
        answer.people.insert(unnamed(&scope.subject), suspect);
        answer.scope.push(scope);
        let suspects = neighbours_records(&[Some(52002)]).replace("neighbour", "suspect");
        let text = format!("{suspects}\n{}", neighbours_records(&[Some(41001)]));
        let [_, _, letter] = texts(&answer, &text);
        for said in [
            "Account: suspect",
            "We do not attribute this address to them.",
        ] {
            assert!(letter.contains(said), "{said}: {letter}");
        }
        assert!(!letter.contains("neighbour"), "{letter}");
    }

    #[test]
    fn an_account_is_named_unless_its_opened_logins_rule_it_out() {
        let (ordered, other) = (Some(52002), Some(41001));
        let both = [Category::Phone, Category::Ip];
        for (ports, logins, kinds, said) in [
            (
                vec![ordered],
                vec![other, ordered],
                &both[..],
                "52002 same port",
            ),
            (
                vec![ordered, other],
                vec![other],
                &both[..],
                "41001 same port",
            ),
            (
                vec![ordered],
                vec![other, None],
                &both[..],
                "did not store one",
            ),
            (
                vec![ordered, None],
                vec![other],
                &both[..],
                "does not establish",
            ),
            (vec![], vec![other], &both[..], "does not establish"),
            (vec![ordered], vec![], &both[..1], "We do not know the port"),
            (vec![ordered], vec![], &both[..], "We do not know the port"),
        ] {
            let answer = about_neighbour(&ports, SHARED, kinds);
            let [table, _, letter] = texts(&answer, &neighbours_records(&logins));
            assert!(table.contains(NUMBER), "{said}: {table}");
            for said in [said, "in this answer: 1", "Account: neighbour"] {
                assert!(letter.contains(said), "{said}: {letter}");
            }
            assert!(!letter.contains("with other ports"), "{letter}");
        }
    }

    #[test]
    fn an_account_that_the_order_also_asks_for_otherwise_loses_only_its_link_to_the_address() {
        let both = [Category::Phone, Category::Ip];
        let by_number = about_neighbour(&[Some(52002)], &format!("{NUMBER}, {SHARED}"), &both);
        let mut by_name = about_neighbour(&[Some(52002)], SHARED, &both);
        by_name.named.insert("neighbour".to_owned());
        for (answer, found_by) in [(by_number, Some(NUMBER)), (by_name, None)] {
            let [_, json, letter] = texts(&answer, &neighbours_records(&[Some(41001)]));
            let records: Vec<AnswerRecord> = serde_json::from_str(&json).unwrap();
            let links: Vec<_> = records.iter().map(|one| one.found_by.as_deref()).collect();
            assert_eq!(links, [found_by; 2]);
            assert!(
                letter.contains("We therefore attribute this address to nobody."),
                "{letter}"
            );
        }
    }

    /// Returns an ETSI order that contains `certificate`.
    fn order_with_certificate(certificate: &str) -> String {
        include_str!("encrypt-the-answer.xml").replace("CERTIFICATE", certificate)
    }

    #[test]
    fn an_order_with_a_certificate_is_answered_encrypted_or_not_at_all() {
        let folder = tempfile::tempdir().unwrap();
        let profile = profile(folder.path());
        let folder = folder.path();
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = rcgen::CertificateParams::default()
            .self_signed(&key)
            .unwrap();
        let pem = certificate.pem();
        let base64: String = pem.lines().filter(|line| !line.starts_with('-')).collect();
        let order = folder.join("order.xml");
        let mut options = AnswerOptions {
            order: Some(order.clone()),
            ..AnswerOptions::default()
        };
        let view = view_about(&[SubjectPseudonym([1; 16])]);

        std::fs::write(&order, order_with_certificate(&base64)).unwrap();
        let answer = Answer::prepare(&profile, &view, &options).unwrap();
        assert_eq!(
            answer.only_for().unwrap().fingerprint,
            sha256(certificate.der())
        );
        let text = line(None);
        let kept = Kept {
            file: folder,
            text: &text,
        };
        let served = folder.join("served");
        answer.make(&kept).unwrap().write_served(&served).unwrap();
        let zip = crate::disclose::kept_packages::zipped(&served).unwrap();
        let zip = String::from_utf8_lossy(&zip);
        assert!(zip.contains("records.csv.p7m") && !zip.contains("192.0.2.7"));

        let upload = folder.join("clerk.pem");
        let clerks_key = rcgen::KeyPair::generate().unwrap();
        let clerks = rcgen::CertificateParams::default()
            .self_signed(&clerks_key)
            .unwrap();
        std::fs::write(&upload, clerks.pem()).unwrap();
        let uploaded = AnswerOptions {
            encrypt_to: Some(upload),
            is_served: true,
            ..options.clone()
        };
        let chosen = || {
            let answer = Answer::prepare(&profile, &view, &uploaded).unwrap();
            answer.only_for().unwrap().fingerprint
        };
        assert_eq!(chosen(), sha256(certificate.der()));

        std::fs::write(&order, order_with_certificate("AAAA")).unwrap();
        assert_eq!(chosen(), sha256(clerks.der()));
        let stopped = Answer::prepare(&profile, &view, &options).err().unwrap();
        assert!(stopped.why.contains("no X.509 certificate"), "{stopped}");
        options.unencrypted = true;
        assert!(
            Answer::prepare(&profile, &view, &options)
                .unwrap()
                .only_for()
                .is_none()
        );
    }

    #[test]
    fn an_account_without_records_is_named_only_where_that_is_certain() {
        let folder = tempfile::tempdir().unwrap();
        let people = [1, 2].map(|byte| SubjectPseudonym([byte; 16]));
        let view = view_about(&people);
        let answer =
            Answer::prepare(&profile(folder.path()), &view, &AnswerOptions::default()).unwrap();
        let printed = |text: &str| {
            let package = answer
                .make(&Kept {
                    file: folder.path(),
                    text,
                })
                .unwrap();
            pdf::text_of(&package.files[2].bytes).unwrap()
        };
        let first = line(Some(&people[0]));
        // The PDF's table wraps the name of a subject without a known account, so look only for the
        // digits of the pseudonym.
        let second = "02".repeat(8);
        assert!(printed(&first).contains(&second));
        // The records now name the account `alice`, which could be either subject, so the PDF must
        // not say that the second subject has no records.
        let renamed = printed(&first.replace(&unnamed(&people[0]), "alice"));
        assert!(!renamed.contains(&second), "{renamed}");
    }

    #[test]
    fn a_withheld_note_does_not_lead_to_an_answer_in_clear_text() {
        let folder = tempfile::tempdir().unwrap();
        let mut view = view_about(&[SubjectPseudonym([1; 16])]);
        let mut note = CoverNote::default();
        note.certificates = Some(vec![b"a certificate".to_vec()]);
        note.bind(&mut view.request);
        let prepared = Answer::prepare(&profile(folder.path()), &view, &AnswerOptions::default());
        assert!(prepared.err().unwrap().what.contains("encrypted answer"));
    }
}
