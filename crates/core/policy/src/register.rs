//! The register of authorities: who may issue orders, with which keys, and which contact a
//! call-back must use. Each verifier has its own copy as a TOML file beside its trust file. A shard
//! stores the same entries, and logs the digest of each change. An invalid entry causes an error,
//! and is never skipped.
//!
//! ```text
//! [[authorities]]
//! name = "tribunal-paris"              forum = "FR"              kind = "investigating-judge"
//! competences = ["identification"]     status = "active"         keys = ["<hex>"]
//! callback_contact = "+33 1 99 00 12 34"                        seals = ["<SHA-256>"]
//! title = "Tribunal judiciaire de Paris"                        encryption = "pkcs1"
//! [[authorities.officers]]
//!   name = "officer-martin"  key = "<hex>"  status = "active"
//!   valid_from = "2026-01-01T00:00:00Z"     valid_until = "2028-01-01T00:00:00Z"
//!
//! entry  = E(name, forum, kind, [competence], status, [key], contact, [officer]), and [seal] if there is one
//! digest = H("authority", entry)
//! ```
//! A title is an authority's display name, `encryption` is the form that its programs can decrypt,
//! and `language` is that of its letters. They are local to the file, and not part of the entry or
//! its digest.
//!
//! `bailiwick-shard` controls changes to the register, which take two people. Each verifier counts
//! an officer's orders from the audit log.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::{
    Canonical, DecodeError, Decoder, Encoder, Field, HashTag, IdentityKey, canonical_fields,
    canonical_serde, hash,
};
use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp, account};
use serde::Deserialize;

use crate::policy::describe_toml_error;
use crate::vocabulary::{
    AuthorityStatus, DataCategory, EncryptionForm, IssuerKind, LetterLanguage,
};

/// The maximum number of authorities in a register.
pub const AUTHORITIES: usize = 65_536;
/// The maximum number of officers of one authority.
pub const OFFICERS: usize = 256;
/// The maximum number of an authority's own keys, and separately of its seals.
pub const AUTHORITY_KEYS: usize = 16;
/// The maximum size of a register file in bytes. It leaves room for 65,536 authorities of
/// 400 bytes, with three officers of 200 bytes each.
pub const REGISTER_BYTES: usize = 64 << 20;
/// The approximate size of the pieces in which a file is parsed. The TOML parser needs many times
/// more memory than its input.
const PIECE_BYTES: usize = 64 << 10;

/// An officer who may send an authority's orders.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OfficerEntry {
    /// The officer's id, which is unique within the authority and never changes.
    pub name: Name,
    /// The officer's pinned key.
    pub key: IdentityKey,
    /// The officer's enrolment status.
    pub status: AuthorityStatus,
    /// The first instant at which the key is valid.
    pub valid_from: Timestamp,
    /// The first instant at which the key is no longer valid.
    pub valid_until: Timestamp,
}

/// An authority's entry in the register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorityEntry {
    /// The authority's id, which is never reused for another authority.
    pub name: Name,
    /// The state that the authority belongs to.
    pub forum: Jurisdiction,
    /// The role in which the authority issues or validates orders.
    pub kind: IssuerKind,
    /// The categories of data that the authority may order. If empty, it may order none.
    pub competences: BTreeSet<DataCategory>,
    /// The authority's enrolment status.
    pub status: AuthorityStatus,
    /// The authority's own signing keys. There must be at least one, unless its orders are
    /// confirmed by an electronic seal or a call-back.
    pub keys: BTreeSet<IdentityKey>,
    /// The contact for call-backs. It must have been obtained in person, and never taken from an
    /// order.
    pub callback_contact: String,
    /// The authority's officers, sorted by name.
    pub officers: Vec<OfficerEntry>,
    /// The SHA-256 hashes of the DER certificates with which the authority signs or seals
    /// documents.
    pub seals: BTreeSet<Digest>,
}

/// The reason why a register is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RegisterError {
    /// The file is longer than [`REGISTER_BYTES`], or has more than [`AUTHORITIES`] entries.
    #[error("register: {0} {1} are more than a register may have")]
    TooLarge(usize, &'static str),
    /// The file is not TOML, or a field is missing, unknown or of the wrong type.
    #[error("register: {0}")]
    Form(String),
    /// An authority is listed twice.
    #[error("register, authority {0}: listed twice")]
    Twice(Name),
    /// A field's value is not allowed.
    #[error("register, authority {authority}, field {field}: {reason}")]
    Field {
        /// The authority.
        authority: Name,
        /// The field.
        field: &'static str,
        /// The problem with the field's value.
        reason: &'static str,
    },
}

/// A verifier's own register of authorities. An empty register accepts no authority.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Register {
    authorities: BTreeMap<Name, AuthorityEntry>,
    titles: BTreeMap<Name, String>,
    encryption: BTreeMap<Name, EncryptionForm>,
    languages: BTreeMap<Name, LetterLanguage>,
}

impl Register {
    /// Parses a register file.
    ///
    /// # Errors
    /// [`RegisterError`] names authority, field and reason.
    pub fn parse(text: &str) -> Result<Self, RegisterError> {
        if text.len() > REGISTER_BYTES {
            return Err(RegisterError::TooLarge(text.len(), "bytes"));
        }

        let authorities = parse_in_pieces(text)?;
        let titles = titles(&authorities)?;
        let encryption = authorities
            .iter()
            .filter_map(|file| Some((file.name.clone(), file.encryption?)))
            .collect();

        let languages = authorities
            .iter()
            .filter_map(|file| Some((file.name.clone(), file.language?)))
            .collect();
        let entries: Result<Vec<_>, _> = authorities.into_iter().map(entry).collect();

        Ok(Self {
            titles,
            encryption,
            languages,
            ..Self::new(entries?)?
        })
    }

    /// Builds a register from entries.
    ///
    /// # Errors
    /// Returns [`RegisterError`] if an entry is invalid, or if an authority, a key or a seal
    /// appears twice.
    pub fn new(entries: Vec<AuthorityEntry>) -> Result<Self, RegisterError> {
        if entries.len() > AUTHORITIES {
            return Err(RegisterError::TooLarge(entries.len(), "authorities"));
        }

        let mut authorities = BTreeMap::new();
        let mut keys = BTreeSet::new();
        let mut seals = BTreeSet::new();
        for entry in entries {
            entry.check()?;
            if !entry.all_keys().all(|key| keys.insert(key)) {
                return Err(entry.wrong("keys", "one appears twice in the register"));
            }
            if !entry.seals.iter().all(|seal| seals.insert(*seal)) {
                return Err(entry.wrong("seals", "one appears twice in the register"));
            }

            let name = entry.name.clone();
            if authorities.insert(name.clone(), entry).is_some() {
                return Err(RegisterError::Twice(name));
            }
        }

        Ok(Self {
            authorities,
            ..Self::default()
        })
    }

    /// Looks up an authority by name, regardless of its status.
    pub fn authority(&self, name: &Name) -> Option<&AuthorityEntry> {
        self.authorities.get(name)
    }

    /// Looks up an officer of an authority, regardless of the status of either.
    pub fn officer(&self, authority: &Name, officer: &Name) -> Option<&OfficerEntry> {
        self.authority(authority)?.officer(officer)
    }

    /// Returns the display names of the authorities that have a title in the file.
    pub fn titles(&self) -> &BTreeMap<Name, String> {
        &self.titles
    }

    /// Returns the form in which answers are encrypted to an authority's certificate.
    pub fn encryption(&self, name: &Name) -> EncryptionForm {
        let stated = self.encryption.get(name).copied();
        stated.unwrap_or(EncryptionForm::Oaep)
    }

    /// Returns the language of an authority's letters, if the file sets one.
    pub fn language(&self, name: &Name) -> Option<LetterLanguage> {
        self.languages.get(name).copied()
    }

    /// Returns all authorities, sorted by name.
    pub fn authorities(&self) -> impl Iterator<Item = &AuthorityEntry> {
        self.authorities.values()
    }
}

impl AuthorityEntry {
    /// Returns `H("authority", entry)`, the digest that is logged when the entry changes.
    pub fn digest(&self) -> Digest {
        hash(HashTag::Authority, |e| self.encode(e))
    }

    /// Returns whether the contact digest in a call-back statement matches this entry's contact, in
    /// either its exact or its normalised spelling.
    pub fn is_contact(&self, stated: &Digest) -> bool {
        *stated == self.contact_digest() || *stated == typed_contact_digest(&self.callback_contact)
    }

    /// Returns the digest of the call-back contact, as it appears in a call-back statement.
    pub fn contact_digest(&self) -> Digest {
        contact_digest(&self.callback_contact)
    }

    /// Returns the authority's own keys, followed by those of its officers.
    pub fn all_keys(&self) -> impl Iterator<Item = IdentityKey> {
        let officers = self.officers.iter().map(|officer| officer.key);
        self.keys.iter().copied().chain(officers)
    }

    /// Looks up an officer by name.
    pub fn officer(&self, name: &Name) -> Option<&OfficerEntry> {
        self.officers.iter().find(|officer| officer.name == *name)
    }

    /// Returns whether `key` may sign for the authority at time `at`. The authority must be active,
    /// and the key must be its own, or an active officer's that is valid at that time.
    pub fn speaks(&self, key: &IdentityKey, at: Timestamp) -> bool {
        let officer = |officer: &OfficerEntry| {
            officer.key == *key && officer.status == AuthorityStatus::Active && officer.covers(at)
        };
        self.status == AuthorityStatus::Active
            && (self.keys.contains(key) || self.officers.iter().any(officer))
    }

    /// Returns whether this entry allows nothing that the authority's `old` entry did not.
    pub fn restricts(&self, old: &Self) -> bool {
        if self.status != AuthorityStatus::Active {
            return true;
        }
        let known = |officer: &OfficerEntry| {
            officer.status != AuthorityStatus::Active || old.officers.contains(officer)
        };
        old.status == AuthorityStatus::Active
            && (old.forum, old.kind, &old.callback_contact)
                == (self.forum, self.kind, &self.callback_contact)
            && self.competences.is_subset(&old.competences)
            && self.keys.is_subset(&old.keys)
            && self.seals.is_subset(&old.seals)
            && self.officers.iter().all(known)
    }

    /// Validates this entry.
    ///
    /// # Errors
    /// Returns [`RegisterError::Field`] for the first invalid field.
    pub fn check(&self) -> Result<(), RegisterError> {
        let contact = self.callback_contact.as_str();
        if contact.trim().is_empty() || contact.len() > TEXT_BYTES {
            return Err(self.wrong("callback_contact", "empty or too long"));
        }
        if self.keys.len() > AUTHORITY_KEYS {
            return Err(self.wrong("keys", "more than 16"));
        }
        if self.seals.len() > AUTHORITY_KEYS {
            return Err(self.wrong("seals", "more than 16"));
        }
        if self.officers.len() > OFFICERS {
            return Err(self.wrong("officers", "more than 256"));
        }

        if !self.officers.is_sorted_by(|a, b| a.name < b.name) {
            return Err(self.wrong("officers", "must be sorted by name, each listed once"));
        }

        if self
            .officers
            .iter()
            .any(|officer| officer.valid_from >= officer.valid_until)
        {
            return Err(self.wrong("officers.valid_until", "ends before it starts"));
        }

        Ok(())
    }

    fn wrong(&self, field: &'static str, reason: &'static str) -> RegisterError {
        let authority = self.name.clone();
        RegisterError::Field {
            authority,
            field,
            reason,
        }
    }
}

impl OfficerEntry {
    /// Returns whether the officer's key is valid at time `at`.
    pub fn covers(&self, at: Timestamp) -> bool {
        self.valid_from <= at && at < self.valid_until
    }
}

/// Computes `H("contact", contact)` after normalising a contact that a caller typed. Separators in
/// a phone number and letter case in an address are ignored.
pub fn typed_contact_digest(contact: &str) -> Digest {
    let contact: String = account::plain(contact).split_whitespace().collect();

    // A copied number may include a `tel:` prefix, and often starts with a parenthesis.
    let number = contact
        .strip_prefix("tel:")
        .unwrap_or(&contact)
        .trim_start_matches('(');
    let is_number = number.starts_with(['+', '0']) && !number.contains('@');
    let plain = if is_number {
        let digits: String = number
            .replace("(0)", "")
            .chars()
            .filter(char::is_ascii_digit)
            .collect();
        match digits.strip_prefix("00") {
            Some(international) => format!("+{international}"),
            None if number.starts_with('+') => format!("+{digits}"),
            None => digits,
        }
    } else {
        contact.to_lowercase()
    };

    contact_digest(&plain)
}

/// Computes `H("contact", contact)`, ignoring whitespace.
pub fn contact_digest(contact: &str) -> Digest {
    let contact: String = contact.split_whitespace().collect();
    hash(HashTag::Contact, |e| {
        e.text(&contact);
    })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RegisterFile {
    #[serde(default)]
    authorities: Vec<AuthorityFile>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AuthorityFile {
    name: Name,
    forum: Jurisdiction,
    kind: IssuerKind,
    competences: BTreeSet<DataCategory>,
    status: AuthorityStatus,
    keys: BTreeSet<IdentityKey>,
    callback_contact: String,
    #[serde(default)]
    officers: Vec<OfficerFile>,
    #[serde(default)]
    seals: BTreeSet<Digest>,
    title: Option<String>,
    encryption: Option<EncryptionForm>,
    language: Option<LetterLanguage>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OfficerFile {
    name: Name,
    key: IdentityKey,
    status: AuthorityStatus,
    valid_from: String,
    valid_until: String,
}

/// Parses a file in pieces that each begin with an authority.
fn parse_in_pieces(text: &str) -> Result<Vec<AuthorityFile>, RegisterError> {
    let mut authorities = Vec::new();
    let mut start = 0;
    while start < text.len() {
        let end = text[start..]
            .match_indices("\n[[authorities]]")
            .find(|(offset, _)| *offset >= PIECE_BYTES)
            .map_or(text.len(), |(offset, _)| start + offset + 1);
        let Ok(piece) = toml::from_str::<RegisterFile>(&text[start..end]) else {
            // The cut may have split a text of several lines, and an error must name the right
            // line.
            return toml::from_str::<RegisterFile>(text)
                .map(|file| file.authorities)
                .map_err(|error| RegisterError::Form(describe_toml_error(text, &error)));
        };
        authorities.extend(piece.authorities);
        start = end;
    }

    Ok(authorities)
}

/// Collects the authorities' titles, and checks that each is a single non-empty line.
fn titles(authorities: &[AuthorityFile]) -> Result<BTreeMap<Name, String>, RegisterError> {
    let mut titles = BTreeMap::new();
    for AuthorityFile { name, title, .. } in authorities {
        let Some(title) = title else {
            continue;
        };

        let is_empty = title.trim().is_empty();
        if is_empty || title.len() > TEXT_BYTES || title.contains(char::is_control) {
            return Err(RegisterError::Field {
                authority: name.clone(),
                field: "title",
                reason: "empty, too long or no line",
            });
        }

        titles.insert(name.clone(), title.clone());
    }

    Ok(titles)
}

/// Converts an authority from the file to an entry. The file may list the officers in any order.
fn entry(file: AuthorityFile) -> Result<AuthorityEntry, RegisterError> {
    let instant = |field, text: &str| {
        Timestamp::parse_rfc3339(text).map_err(|_| RegisterError::Field {
            authority: file.name.clone(),
            field,
            reason: "no instant of RFC 3339 with an offset",
        })
    };

    let officer = |officer: OfficerFile| {
        Ok(OfficerEntry {
            valid_from: instant("officers.valid_from", &officer.valid_from)?,
            valid_until: instant("officers.valid_until", &officer.valid_until)?,
            name: officer.name,
            key: officer.key,
            status: officer.status,
        })
    };

    let officers: Result<Vec<_>, RegisterError> = file.officers.into_iter().map(officer).collect();
    let mut officers = officers?;
    officers.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(AuthorityEntry {
        name: file.name,
        forum: file.forum,
        kind: file.kind,
        competences: file.competences,
        status: file.status,
        keys: file.keys,
        callback_contact: file.callback_contact,
        officers,
        seals: file.seals,
    })
}

canonical_fields!(OfficerEntry as "officer": name, key, status, valid_from, valid_until);

impl Canonical for AuthorityEntry {
    fn encode(&self, encoder: &mut Encoder) {
        self.name.put(encoder);
        self.forum.put(encoder);
        self.kind.put(encoder);
        self.competences.put(encoder);
        self.status.put(encoder);
        self.keys.put(encoder);
        self.callback_contact.put(encoder);
        encoder.items(&self.officers);
        // Omit an empty list of certificates for electronic seals, so that the register entry has
        // the same digest as in earlier versions.
        if !self.seals.is_empty() {
            self.seals.put(encoder);
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let entry = Self {
            name: Field::take(decoder, "authority.name")?,
            forum: Field::take(decoder, "authority.forum")?,
            kind: Field::take(decoder, "authority.kind")?,
            competences: Field::take(decoder, "authority.competences")?,
            status: Field::take(decoder, "authority.status")?,
            keys: Field::take(decoder, "authority.keys")?,
            callback_contact: Field::take(decoder, "authority.contact")?,
            officers: decoder.items("authority.officers", OFFICERS)?,
            seals: seals(decoder)?,
        };

        match entry.check() {
            Ok(()) => Ok(entry),
            Err(_) => Err(DecodeError::value(
                "authority",
                "not one that may stand in a register",
            )),
        }
    }
}

/// Decodes the optional list of certificate hashes for electronic seals at the end of an
/// authority's register entry.
fn seals(decoder: &mut Decoder<'_>) -> Result<BTreeSet<Digest>, DecodeError> {
    if decoder.is_empty() {
        return Ok(BTreeSet::new());
    }
    let seals: BTreeSet<_> = Field::take(decoder, "authority.seals")?;
    if seals.is_empty() {
        Err(DecodeError::value("authority.seals", "an empty list"))
    } else {
        Ok(seals)
    }
}

canonical_serde!(AuthorityEntry);
