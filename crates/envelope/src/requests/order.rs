//! An order's document as it is sealed to every member (docs/cryptography.md sections 4 and 7): the
//! accounts that the order names, by the ids that only edges and approvers ever see.
//!
//! ```text
//! document = E(reference, pseudonym key version, [account], [attachment], salt, [case])
//! case     = E(order's JSON, order's salt, ticket, [validation], findings)
//! digest   = H("document", document)
//! message  = HPKE(documents key; info = E("documents", certid, digest, R, m); document)
//! file     = HPKE(key of the seed H("files", salt); info = E("documents", "file", digest, number); file)
//! ```
//! A request carries the digest and the pseudonyms; whether they belong together is for each role to
//! check by itself (`bailiwick-disclosure`).

use bailiwick_types::limits::{ACCOUNT_BYTES, ORDER_BYTES, SCOPE_LINES};
use bailiwick_types::{CertificateId, Digest, Role, Slot};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::encoding::Canonical;
use crate::tags::{HashTag, HpkeTag, hash, sha256};
use crate::ticket::{OrderTicket, OrderValidation, order_digest};
use crate::{canonical_fields, canonical_serde};

/// Most attachments of one order.
pub const ATTACHMENTS: usize = 64;

/// Most bytes of the sealed files that are kept with one request: beside the longest copies of an order (14 of 200 KiB)
/// they fit one message. A form or letter has some hundred KiB; larger files follow in [`FilePart`]s.
pub const FILES_BYTES: usize = 1 << 20;

/// Most bytes of all files of one order: a scan of 20 MB, in base64 within an e-mail, and some more.
pub const ORIGINALS_BYTES: usize = 32 << 20;

/// Bytes of each [`FilePart`] but the last one of its file.
pub const FILE_PART_BYTES: usize = 1 << 20;

/// Most bytes of all [`FilePart`]s of one request: [`ORIGINALS_BYTES`], and 64 times what sealing adds.
pub const FILE_PARTS_BYTES: usize = ORIGINALS_BYTES + FILE_PART_BYTES;

/// The number under which the cover note for a request's recipient is kept in [`FilePart`]s. It follows the numbers of the
/// attachments and of [`crate::found::FOUND_FILE`].
pub const COVER_NOTE_FILE: u8 = 65;

/// Longest encoding of intake's findings in bytes: 256 attributed addresses and a few words.
pub const FINDINGS_BYTES: usize = 32 * 1024;

/// What an order says of the files that came with it: SHA-256 over the SHA-256 of each, 32 bytes one
/// after the other in the order in which they are listed. Anybody computes it with `sha256sum`.
pub fn attachments_digest(attachments: &[Digest]) -> Digest {
    let digests: Vec<u8> = attachments.iter().flat_map(|one| one.0).collect();
    sha256(&digests)
}

/// The order itself, as its authority wrote and signed it, and what intake found out about it.
#[derive(Clone, PartialEq, Eq)]
pub struct CaseDocument {
    /// The order's JSON, byte for byte; at most 128 KiB.
    pub order: Vec<u8>,
    /// The salt of the ticket's digest, by whoever signed.
    pub order_salt: [u8; 32],
    /// The ticket with the officer's signature, as the vault was shown it.
    pub ticket: OrderTicket,
    /// The signature of whoever validated the order before it was sent.
    pub validation: Option<OrderValidation>,
    /// Intake's findings, canonical bytes of `bailiwick-policy`; at most 32 KiB.
    pub findings: Vec<u8>,
}

impl CaseDocument {
    /// `H("order", ..)` of the order that is in here, whatever the ticket says.
    pub fn order_digest(&self) -> Digest {
        order_digest(&self.order, &self.order_salt)
    }
}

bailiwick_types::debug_as!(CaseDocument as case: "CaseDocument({} bytes, redacted)", case.order.len());

canonical_fields!(
    CaseDocument as "case": order, order_salt, ticket, validation, findings;
    "order", "too long": |case| case.order.len() <= ORDER_BYTES;
    "findings", "too long": |case| case.findings.len() <= FINDINGS_BYTES
);

/// What an order says in clear.
#[derive(Clone, PartialEq, Eq)]
pub struct OrderDocument {
    /// The authority's case reference, as in the request.
    pub reference: String,
    /// The version of the pseudonym key under which the request names the accounts.
    pub pseudonym_version: u16,
    /// The accounts, ascending and distinct; 1 to 256.
    pub accounts: Vec<String>,
    /// SHA-256 of each file that came with it; [`attachments_digest`] of them stands in the order.
    pub attachments: Vec<Digest>,
    /// 32 random bytes, so that the digest says nothing about the accounts.
    pub salt: [u8; 32],
    /// The order itself. `None`: only under policies without instruments.
    pub case: Option<CaseDocument>,
}

impl OrderDocument {
    /// `H("document", document)`.
    pub fn digest(&self) -> Digest {
        hash(HashTag::Document, |e| self.encode(e))
    }

    /// `H("files", salt)`: the seed of the key to which the files that came with the order are sealed. Whoever can open
    /// the document has it, and nobody else.
    pub fn files_seed(&self) -> [u8; 32] {
        let seed = hash(HashTag::Files, |e| {
            e.bytes(&self.salt);
        });
        seed.0
    }
}

bailiwick_types::debug_as!(OrderDocument as order: "OrderDocument({} accounts, redacted)", order.accounts.len());

canonical_fields!(
    OrderDocument as "order": reference, pseudonym_version, accounts, attachments, salt, case;
    "accounts", "none, or too many": |order| (1..=SCOPE_LINES).contains(&order.accounts.len());
    "accounts", "repeated or out of order": |order| order.accounts.is_sorted_by(|a, b| a < b);
    "accounts", "too long": |order| order.accounts.iter().all(|account| account.len() <= ACCOUNT_BYTES);
    "attachments", "too many": |order| order.attachments.len() <= ATTACHMENTS
);

/// A file that came with an order, sealed to everybody who can open the order's document.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedFile {
    /// Its place among [`OrderDocument::attachments`]. Its hash would tell a vault what is in a form.
    pub number: u8,
    /// Encapsulated key and ciphertext.
    pub sealed: Bytes,
}

impl SealedFile {
    /// `info = E("documents", "file", digest, number)`.
    pub fn info(document: &Digest, number: u8) -> Vec<u8> {
        HpkeTag::Documents.info(|e| {
            e.text("file").digest(document).u8(number);
        })
    }
}

/// A piece of a [`SealedFile`] that is too large to be submitted with its request. Only the whole file can be opened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FilePart {
    /// The file's place among [`OrderDocument::attachments`].
    pub number: u8,
    /// The part's place in the file, from 0.
    pub part: u8,
    /// At most [`FILE_PART_BYTES`] of the sealed file.
    pub bytes: Bytes,
}

impl FilePart {
    /// Cuts a sealed file into parts. A file of more than 256 parts loses its end, but no vault takes so many.
    pub fn of(file: &SealedFile) -> impl Iterator<Item = Self> {
        (0..=u8::MAX)
            .zip(file.sealed.chunks(FILE_PART_BYTES))
            .map(|(part, bytes)| Self {
                number: file.number,
                part,
                bytes: file.sealed.slice_ref(bytes),
            })
    }
}

/// A document sealed to one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedDocument {
    /// The certificate whose documents keys it is sealed to.
    pub certificate: CertificateId,
    /// `H("document", ..)` of what is inside.
    pub digest: Digest,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// Encapsulated key and ciphertext.
    pub sealed: Vec<u8>,
}

impl SealedDocument {
    /// `info = E("documents", certid, digest, R, m)`.
    pub fn info(certificate: &CertificateId, digest: &Digest, role: Role, slot: Slot) -> Vec<u8> {
        HpkeTag::Documents.info(|e| {
            e.bytes(&certificate.0)
                .digest(digest)
                .u8(role.code())
                .u8(slot.number());
        })
    }
}

canonical_fields!(SealedDocument as "document": certificate, digest, role, slot, sealed);

canonical_serde!(SealedDocument);
