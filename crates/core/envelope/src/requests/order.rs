//! An order's document and attachments, which the clerk encrypts to every approver
//! (docs/explanation/cryptography.md sections 4 and 7). The document has the ids of the accounts
//! that the order names, which the vaults never see.
//!
//! ```text
//! document = E(reference, pseudonym key version, [account], [attachment], salt, [case])
//! case     = E(order's JSON, order's salt, ticket, [validation], findings)
//! digest   = H("document", document)
//! message  = HPKE(documents key; info = E("documents", certid, digest, R, m); document)
//! file     = HPKE(key of the seed H("files", salt); info = E("documents", "file", digest, number); file)
//! ```
//! A request has only the document's digest and the subjects' pseudonyms. Each approver checks that
//! they belong together, in `bailiwick-release-checks`.

use bailiwick_types::limits::{ACCOUNT_BYTES, ORDER_BYTES, SCOPE_LINES};
use bailiwick_types::{CertificateId, Digest, Role, Slot};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::encoding::Canonical;
use crate::tags::{HashTag, HpkeTag, hash, sha256};
use crate::ticket::{OrderTicket, OrderValidation, order_digest};
use crate::{canonical_fields, canonical_serde};

/// The maximum number of attachments of one order.
pub const ATTACHMENTS: usize = 64;

/// The maximum total size in bytes of the encrypted files that are submitted with a request. They
/// must fit in one message together with up to 14 copies of the order, of 200 KiB each. A form or
/// letter takes a few hundred KiB, and larger files follow in [`FilePart`]s.
pub const FILES_BYTES: usize = 1 << 20;

/// The maximum total size in bytes of an order's files. It allows a 20 MB scan, in base64 within an
/// e-mail, with room to spare.
pub const ORIGINALS_BYTES: usize = 32 << 20;

/// The size in bytes of each [`FilePart`], except the last of a file.
pub const FILE_PART_BYTES: usize = 1 << 20;

/// The maximum total size in bytes of a request's [`FilePart`]s: [`ORIGINALS_BYTES`], plus room for
/// the encryption overhead of 64 files.
pub const FILE_PARTS_BYTES: usize = ORIGINALS_BYTES + FILE_PART_BYTES;

/// The number under which the cover note for a request's recipient is kept in [`FilePart`]s. It
/// follows the numbers of the attachments and of [`crate::found::FOUND_FILE`].
pub const COVER_NOTE_FILE: u8 = 65;

/// The maximum size in bytes of a clerk's encoded findings. It allows 256 IP addresses with their
/// details, and a little text.
pub const FINDINGS_BYTES: usize = 32 * 1024;

/// Computes the digest by which an order refers to its attachments. It is the SHA-256 of the files'
/// SHA-256 hashes, concatenated in their listed order, so it can be reproduced with `sha256sum`.
pub fn attachments_digest(attachments: &[Digest]) -> Digest {
    let digests: Vec<u8> = attachments.iter().flat_map(|digest| digest.0).collect();
    sha256(&digests)
}

/// An order as its authority wrote and signed it, with the clerk's findings about it.
#[derive(Clone, PartialEq, Eq)]
pub struct CaseDocument {
    /// The order's JSON, byte for byte, of at most 128 KiB.
    pub order: Vec<u8>,
    /// The salt of the order's digest in the ticket, chosen by the signer.
    pub order_salt: [u8; 32],
    /// The ticket with the officer's signature, as it was submitted to the vaults.
    pub ticket: OrderTicket,
    /// The signature of the authority that validated the order before it was sent, if any.
    pub validation: Option<OrderValidation>,
    /// The clerk's findings, in the canonical encoding of `bailiwick-policy`, of at most 32 KiB.
    pub findings: Vec<u8>,
}

impl CaseDocument {
    /// Computes `H("order", ..)` of the order in this document, independently of the digest in the
    /// ticket.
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

/// The plaintext of an order's document, which only approvers can decrypt.
#[derive(Clone, PartialEq, Eq)]
pub struct OrderDocument {
    /// The authority's case reference, as in the request.
    pub reference: String,
    /// The version of the pseudonym key under which the request names the accounts.
    pub pseudonym_version: u16,
    /// The ids of 1 to 256 accounts, ascending and distinct.
    pub accounts: Vec<String>,
    /// The SHA-256 of each attachment. The order itself has their [`attachments_digest`].
    pub attachments: Vec<Digest>,
    /// 32 random bytes, so that the digest says nothing about the accounts.
    pub salt: [u8; 32],
    /// The order itself. It may be `None` only under a policy that lists no instruments, and so
    /// requires no order.
    pub case: Option<CaseDocument>,
}

impl OrderDocument {
    /// Computes the document's digest, `H("document", document)`.
    pub fn digest(&self) -> Digest {
        hash(HashTag::Document, |e| self.encode(e))
    }

    /// Computes `H("files", salt)`, the seed of the key to which the order's attachments are
    /// encrypted. Only those who can decrypt the document can compute it.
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

/// An attachment of an order, encrypted so that exactly those who can decrypt the order's document
/// can read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SealedFile {
    /// The file's index in [`OrderDocument::attachments`]. Files are not identified by hash,
    /// because that could tell a vault what a form contains.
    pub number: u8,
    /// The HPKE encapsulated key, followed by the ciphertext.
    pub sealed: Bytes,
}

impl SealedFile {
    /// Returns the HPKE context, `info = E("documents", "file", digest, number)`.
    pub fn info(document: &Digest, number: u8) -> Vec<u8> {
        HpkeTag::Documents.info(|e| {
            e.text("file").digest(document).u8(number);
        })
    }
}

/// The part of an order's first file in which a desk stores the four bytes of its case number, so
/// that the vaults can find the request by it. No file has that many parts.
pub const CASE_NUMBER_PART: u8 = 254;

/// A piece of a [`SealedFile`] that is too large to be submitted with its request. Only the whole
/// file can be opened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FilePart {
    /// The file's index in [`OrderDocument::attachments`].
    pub number: u8,
    /// The position of this chunk within the encrypted attachment, counted from 0.
    pub part: u8,
    /// At most [`FILE_PART_BYTES`] of the sealed file.
    pub bytes: Bytes,
}

impl FilePart {
    /// Cuts a sealed file into parts. Anything beyond 256 parts is dropped, but no vault accepts a
    /// file that large.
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

/// An order's document, encrypted to one approver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SealedDocument {
    /// The key certificate that has the approver's key for documents.
    pub certificate: CertificateId,
    /// The digest of the plaintext, `H("document", ..)`.
    pub digest: Digest,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The HPKE encapsulated key, followed by the ciphertext.
    pub sealed: Vec<u8>,
}

impl SealedDocument {
    /// Returns the HPKE context, `info = E("documents", certid, digest, R, m)`.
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
