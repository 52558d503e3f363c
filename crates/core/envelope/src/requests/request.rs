//! The disclosure request (docs/explanation/cryptography.md section 7). It specifies the subjects
//! and records, the recipient, the legal basis, the expiry time and the policies that apply.
//!
//! ```text
//! rd = H("req", req)
//! ```

use bailiwick_types::limits::{DELIVERY_TIME, SCOPE_LINES};
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RequestId, SubjectPseudonym, Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::encoding::Canonical;
#[cfg(feature = "full")]
use crate::encoding::Encoder;
use crate::keys::EncapsulationKey;
use crate::label::Label;
use crate::tags::{HashTag, hash};
use crate::{canonical_fields, canonical_serde};

/// The purpose of a request. The policy derives the legal category of the data from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum Purpose {
    /// The request only identifies the user at a known point in time.
    Identify = 1,
    /// The request asks for a history, which is traffic data.
    History = 2,
    /// Only to find the user of a phone number or an IP address. No record is opened.
    /// [`ScopeLine::subject`] stands for the number or address, and the selection consists of the
    /// sessions in which it may have been sealed.
    Search = 3,
}

/// One line of a scope: a subject, the categories of records, and a window of whole minutes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ScopeLine {
    /// The subject.
    pub subject: SubjectPseudonym,
    /// The kinds, ascending and distinct; at least one.
    pub categories: Vec<Category>,
    /// The first minute of the window, inclusive.
    pub from: Minute,
    /// The end of the window, exclusive.
    pub to: Minute,
}

impl ScopeLine {
    /// Returns whether this line covers a record with the given subject, category and minute.
    pub fn covers(&self, subject: &SubjectPseudonym, category: Category, minute: Minute) -> bool {
        self.subject == *subject
            && self.categories.contains(&category)
            && self.from <= minute
            && minute < self.to
    }
}

canonical_fields!(
    ScopeLine as "scope": subject, categories, from, to;
    "categories", "empty, repeated or out of order":
        |line| !line.categories.is_empty() && line.categories.is_sorted_by(|a, b| a < b);
    "to", "the window ends before it starts": |line| line.from < line.to
);

/// The recipient to which approvers encrypt their shares.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipient {
    /// The recipient's id, as in its certificate name.
    pub name: Name,
    /// The recipient's public X-Wing key, to which the shares are encrypted.
    pub key: EncapsulationKey,
    /// SHA-256 of the certificate that vouches for the key.
    pub certificate: Digest,
}

canonical_fields!(Recipient as "recipient": name, key, certificate);

/// One request for disclosure in one custody jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DisclosureRequest {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The records requested, as 1 to 256 lines, ascending and distinct.
    pub scope: Vec<ScopeLine>,
    /// The purpose of the request.
    pub purpose: Purpose,
    /// The law that the order cites.
    pub legal_basis: String,
    /// The authority, as enrolled.
    pub authority: Name,
    /// The authority's case reference.
    pub reference: String,
    /// The person who entered the request, who may not also decide on it.
    pub entered_by: Name,
    /// The digest of the order's document, which is encrypted to the approvers.
    pub documents: Digest,
    /// The recipient to which approvers encrypt their shares.
    pub recipient: Recipient,
    /// The maximum number of records that may be disclosed.
    pub cap: u32,
    /// The request lapses at this instant.
    pub not_after: Timestamp,
    /// The digest of the issuing state's policy.
    pub forum_policy: Digest,
    /// The digest of the custody jurisdiction's policy.
    pub custody_policy: Digest,
    /// The request's version. It starts at 1, and increases each time the request is narrowed or
    /// corrected.
    pub generation: u32,
    /// 32 random bytes, so that the digest says nothing about the scope.
    pub salt: [u8; 32],
}

impl DisclosureRequest {
    /// Computes the request's id, `rd = H("req", req)`.
    pub fn id(&self) -> RequestId {
        RequestId(hash(HashTag::Request, |e| self.encode(e)).0)
    }

    /// Returns the time from which the request no longer protects any record from deletion,
    /// regardless of its outcome. A search selects only sessions whose keys are due at or after
    /// this time, so it never delays their erasure.
    pub fn kept_until(&self) -> Timestamp {
        self.not_after.plus(DELIVERY_TIME)
    }

    /// Returns whether a label is in the request's custody jurisdiction and within a line of its
    /// scope.
    pub fn covers(&self, label: &Label) -> bool {
        label.jurisdiction == self.jurisdiction
            && self
                .scope
                .iter()
                .any(|line| line.covers(&label.subject, label.category, label.minute))
    }

    /// Iterates over the lines that ask for a subject's last address. There are none unless
    /// [`Self::asks_for_last_address`] holds.
    pub fn last_address_lines(&self) -> impl Iterator<Item = &ScopeLine> {
        self.scope
            .iter()
            .filter(|line| self.asks_for_last_address() && line.categories.contains(&Category::Ip))
    }

    /// Returns the kinds and the window with which to look up where the request's accounts have
    /// records. The window of a last address belongs to one account, and other jurisdictions must
    /// not learn it.
    pub fn lookup_line(&self) -> Option<ScopeLine> {
        let mut line = self.scope.first()?.clone();
        if let Some(last) = self.last_address_lines().next() {
            line.categories.push(Category::Ip);
            line.categories.dedup();
            (line.from, line.to) = (Minute(0), line.to.max(last.to));
        }
        Some(line)
    }

    /// Encodes the fields up to `entered_by`, which identify the subjects, the authority and the
    /// case. An excerpt hides these fields.
    #[cfg(feature = "full")]
    pub(crate) fn encode_particulars(&self, encoder: &mut Encoder) {
        encoder
            .text(self.jurisdiction.as_str())
            .text(self.forum.as_str())
            .items(&self.scope)
            .u8(self.purpose as u8)
            .text(&self.legal_basis)
            .text(self.authority.as_str())
            .text(&self.reference)
            .text(self.entered_by.as_str());
    }
}

canonical_fields!(
    DisclosureRequest as "request":
    jurisdiction, forum, scope[SCOPE_LINES], purpose, legal_basis, authority, reference, entered_by, documents, recipient,
    cap, not_after, forum_policy, custody_policy, generation, salt;
    "scope", "empty, repeated or out of order": |request| is_scope(&request.scope)
);

/// Returns whether `lines` is a valid scope: not empty, ascending and distinct.
pub(crate) fn is_scope(lines: &[ScopeLine]) -> bool {
    !lines.is_empty() && lines.is_sorted_by(|a, b| a < b)
}

canonical_serde!(DisclosureRequest, ScopeLine);
