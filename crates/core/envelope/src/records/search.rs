//! Search tokens, which find the records of a phone number or an IP address once both committees
//! have approved a search for it (docs/explanation/cryptography.md section 14).
//!
//! ```text
//! q     = first 16 bytes of HMAC-SHA256(pseudonym key, 0 || kind || digits or address)
//! s     = H("search", sid, kind, q)
//! v     = mac(mac(kap, search, z), prf, s) for every R and A       token = first 16 bytes of H("token", v ..)
//! ```
//! A token is appended to its record's ciphertext, so the block's manifest covers it. Vaults see
//! the tokens but have no key to compute them. Two tokens of one identifier are equal only within
//! the same session.
//!
//! An address is *late* if it was seen before its session opened, for example after an import. Its
//! token is computed from [`late_identifier`] instead of `q`, so that a search finds it only for
//! the hour in which it was seen.

use bailiwick_tlog::VerifyError;
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RecordId, Role, SessionId, SlotMask,
    SubjectPseudonym, Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::block::{BatchManifest, SealedRecord};
use crate::certificate::CertificateBody;
use crate::details::{LoginDetails, SealedDetails};
use crate::encoding::{DecodeError, Decoder, Encoder};
use crate::header::{HeaderError, SessionHeader, VerifiedHeader};
use crate::keys::{IdentityKey, Signature, SignatureError};
use crate::label::Label;
use crate::request::ScopeLine;
use crate::tags::{HashTag, hash, hash_each};
use crate::{Field, canonical_fields};

/// The size of a search token in bytes.
pub const TOKEN_BYTES: usize = 16;

/// The block number in the label of a search entry, which covers a whole session rather than one
/// block. No session has this many blocks.
pub const SEARCH_BLOCK: u16 = u16::MAX;

/// The maximum number of hours in a search's window for which it looks for late addresses, meaning
/// those stored in a later session. Each hour uses 512 of the 65,536 entry indices.
pub const LATE_HOURS: u16 = 127;

/// The number of indices that a search reserves in a session for each hour that it looks at. There
/// are two (phone number and IP address) for each of at most 256 scope lines.
const INDICES: u16 = 512;

/// A token that is stored after a record's ciphertext, and lets an approved search find the record
/// by its phone number or IP address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SearchToken(pub [u8; TOKEN_BYTES]);

impl SearchToken {
    /// Computes the token from the committees' values, which must be in canonical order.
    pub fn of_values<'a>(values: impl IntoIterator<Item = &'a [u8; 32]>) -> Self {
        let digest = hash(HashTag::SearchToken, |e| {
            for value in values {
                e.bytes(value);
            }
        });
        let mut token = [0; TOKEN_BYTES];
        token.copy_from_slice(&digest.0[..TOKEN_BYTES]);
        Self(token)
    }

    /// Returns the token that follows a ciphertext of this kind, if there is one.
    pub fn behind(category: Category, ciphertext: &[u8]) -> Option<Self> {
        let suffix = ciphertext.get(SealedRecord::ciphertext_length(category)..)?;
        let (token, rest) = suffix.split_first_chunk::<TOKEN_BYTES>()?;
        (rest.is_empty() || SealedDetails::behind(category, ciphertext).is_some())
            .then_some(Self(*token))
    }
}

/// One of the shares from which a search token is computed, with the committee and the set of slots
/// whose common session key produced it.
pub type SearchValue = (Role, SlotMask, [u8; 32]);

/// Proof that a subject used a phone number or an IP address. It consists of a record with a search
/// token, and the values that produce the token.
///
/// An approver with a part of the record's session recomputes its own values for the identifier,
/// and compares them. Passing off another identifier's record would need a second hash with the
/// same first bytes.
///
/// ```text
/// found = E([header], [manifest], signature, [l], alpha, ct || token, [hash ..], [R, A, v ..])
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundRecord {
    /// The session's header.
    pub header: SessionHeader,
    /// The manifest of the record's block.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
    /// The record's label, whose subject is the person found.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The ciphertext, followed by the search token and any details.
    pub ciphertext: Vec<u8>,
    /// The inclusion proof of the record's leaf under the manifest's root, starting with its
    /// sibling.
    pub proof: Vec<Digest>,
    /// The shares from which the record's search token is computed, one for each session key, in
    /// canonical order.
    pub values: Vec<SearchValue>,
}

/// The reason that the proof of a search result is invalid. Its sender is at fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FoundError {
    /// The header is refused.
    #[error("the header of the record's session is refused")]
    Header(#[from] HeaderError),
    /// The label, manifest and header do not belong to the same block and session.
    #[error("the record, its block and its session do not belong together")]
    Apart,
    /// The edge did not sign the manifest.
    #[error("the edge did not sign the record's block")]
    Manifest(#[from] SignatureError),
    /// The record differs from the one in the block.
    #[error("the record is not in its block as it is shown")]
    NotWritten(#[from] VerifyError),
    /// The record has no search token.
    #[error("the record has no search token")]
    NoToken,
    /// There is not exactly one share for each of the session's keys, or the shares do not produce
    /// the record's search token.
    #[error("the values do not make the record's search token")]
    Values,
}

impl FoundRecord {
    /// Returns the port and second of the login, if the record is an IP record with details. They
    /// are genuine if [`Self::verify`] succeeds.
    pub fn login(&self) -> Option<LoginDetails> {
        let label = &self.label;
        let sealed = SealedDetails::behind(label.category, &self.ciphertext)?.login?;
        let values = self.values.iter().map(|(_, _, value)| value);
        LoginDetails::open(sealed, label.block, label.index, values)
    }

    /// Makes the checks that need no private key: an edge wrote this record with this token, and
    /// the values produce the token. Returns the session's header, with which an approver then
    /// decrypts its part and compares its own values.
    ///
    /// # Errors
    /// [`FoundError`] names the first check that fails.
    pub fn verify(
        &self,
        certificate: &CertificateBody,
        edge_key: &IdentityKey,
    ) -> Result<VerifiedHeader, FoundError> {
        let header = self.header.clone().verify_under(certificate, edge_key)?;
        let label = &self.label;
        let manifest = &self.manifest;
        let body = header.body();
        let belong_together = label.sid == header.sid()
            && (manifest.sid, manifest.block) == (label.sid, label.block)
            && manifest.block < body.max_block
            && label.edge == body.edge
            && label.jurisdiction == body.shard.jurisdiction;
        if !belong_together {
            return Err(FoundError::Apart);
        }

        manifest.verify(edge_key, &self.signature)?;
        let leaf = label.manifest_leaf_of(&self.alpha, &self.ciphertext);
        manifest.includes(label.index, &leaf, &self.proof)?;

        let token =
            SearchToken::behind(label.category, &self.ciphertext).ok_or(FoundError::NoToken)?;
        let sets = body
            .commitments
            .iter()
            .map(|commitment| (commitment.role, commitment.holders));
        let are_whole = self
            .values
            .iter()
            .map(|(role, holders, _)| (*role, *holders))
            .eq(sets);

        let values = self.values.iter().map(|(_, _, value)| value);
        if are_whole && SearchToken::of_values(values) == token {
            Ok(header)
        } else {
            Err(FoundError::Values)
        }
    }
}

canonical_fields!(FoundRecord as "found": header, manifest, signature, label, alpha, ciphertext, proof, values);

/// Each value encodes as three fields: role, holder set and value.
impl Field for Vec<SearchValue> {
    fn put(&self, encoder: &mut Encoder) {
        encoder.list(|list| {
            for (role, holders, value) in self {
                list.u8(role.code()).u8(holders.0).bytes(value);
            }
        });
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        decoder.each(name, |list| {
            let role = Field::take(list, name)?;
            let holders = Field::take(list, name)?;
            Ok((role, holders, list.array(name)?))
        })
    }
}

/// One phone number or IP address to look for in one session. A search selects these entries
/// instead of records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchEntry {
    /// The entry's number within the session: twice its scope line's number, plus one for an IP
    /// address. It takes the place of [`Label::index`], as [`SEARCH_BLOCK`] does of
    /// [`Label::block`].
    pub index: u16,
    /// The identifier's kind.
    pub category: Category,
    /// The pseudonym of the number or address.
    pub identifier: SubjectPseudonym,
    /// The input from which approvers compute their shares for finding this number or address in
    /// this session.
    pub input: Digest,
}

impl SearchEntry {
    /// Returns a search's entries for a session: one for each scope line and kind whose window
    /// overlaps the time in which the session was open.
    pub fn of_session(
        scope: &[ScopeLine],
        sid: &SessionId,
        (opened_at, expires_at): (Timestamp, Timestamp),
    ) -> Vec<Self> {
        let first = opened_at.minute();
        let last = expires_at.minute();
        (0u16..)
            .zip(scope)
            .filter(|(_, line)| first < line.to && line.from <= last)
            .flat_map(|(number, line)| {
                line.categories.iter().map(move |category| Self {
                    // A scope has at most 256 lines.
                    index: 2 * number + u16::from(category.code() - 1),
                    category: *category,
                    identifier: line.subject,
                    input: search_input(sid, *category, &line.subject),
                })
            })
            .collect()
    }

    /// Returns a search's entries for addresses that were seen before a session opened. There is
    /// one for each address in the scope and each hour of its window that began before the session.
    /// Each entry comes with the first minute of its hour.
    pub fn late_in_session(
        scope: &[ScopeLine],
        sid: &SessionId,
        opened_at: Timestamp,
    ) -> Vec<(Minute, Self)> {
        let mut entries = Vec::new();
        for (number, line) in (0..INDICES / 2).zip(scope) {
            if !line.categories.contains(&Category::Ip) {
                continue;
            }

            let hours = late_hours(line.from, line.to.min(opened_at.minute()));
            for (place, hour) in (1..=LATE_HOURS).zip(hours) {
                let identifier = late_identifier(&line.subject, hour);
                let entry = Self {
                    index: INDICES * place + 2 * number + 1,
                    category: Category::Ip,
                    identifier,
                    input: search_input(sid, Category::Ip, &identifier),
                };
                entries.push((hour, entry));
            }
        }

        entries
    }

    /// Returns every entry that a search may select in a session: those of [`Self::of_session`] and
    /// [`Self::late_in_session`].
    pub fn allowed(
        scope: &[ScopeLine],
        sid: &SessionId,
        open: (Timestamp, Timestamp),
    ) -> Vec<Self> {
        let mut entries = Self::of_session(scope, sid, open);
        let late = Self::late_in_session(scope, sid, open.0);
        entries.extend(late.into_iter().map(|(_, entry)| entry));
        entries
    }

    /// Returns the scope line that the entry with this index belongs to.
    pub fn line(scope: &[ScopeLine], index: u16) -> Option<&ScopeLine> {
        scope.get(usize::from(index % INDICES / 2))
    }

    /// Returns the entry as a placeholder record label, which is how vaults present it to approvers
    /// and recipients.
    pub fn label(&self, sid: SessionId, jurisdiction: Jurisdiction, edge: Name) -> Label {
        Label {
            sid,
            block: SEARCH_BLOCK,
            index: self.index,
            jurisdiction,
            edge,
            record: RecordId([0; 16]),
            pseudonym_version: 0,
            subject: self.identifier,
            category: self.category,
            minute: Minute(0),
        }
    }
}

/// Returns the first minute of the hour that contains `minute`.
pub fn hour_of(minute: Minute) -> Minute {
    Minute(minute.0 / 60 * 60)
}

/// Iterates over the first minute of each hour that overlaps `from..to`, for at most [`LATE_HOURS`]
/// hours.
pub fn late_hours(from: Minute, to: Minute) -> impl Iterator<Item = Minute> {
    let end = if from < to { to.0 } else { 0 };
    (hour_of(from).0..end)
        .step_by(60)
        .take(LATE_HOURS.into())
        .map(Minute)
}

/// Computes the identifier of an address that was seen in the hour of `seen` but stored in a later
/// session. It is the first 16 bytes of `H("search", "late", q, hour)`.
pub fn late_identifier(identifier: &SubjectPseudonym, seen: Minute) -> SubjectPseudonym {
    let digest = hash(HashTag::Search, |e| {
        e.text("late").bytes(&identifier.0).u32(hour_of(seen).0);
    });
    let mut late = [0; 16];
    late.copy_from_slice(&digest.0[..16]);
    SubjectPseudonym(late)
}

/// Computes [`late_identifier`] of each address and minute, several at once.
pub fn late_identifiers(addresses: &[(SubjectPseudonym, Minute)]) -> Vec<SubjectPseudonym> {
    let mut digests = vec![[0; 32]; addresses.len()];
    hash_each(HashTag::Search, &mut digests, |index, message| {
        let (identifier, seen) = addresses[index];
        message
            .field(b"late")
            .field(&identifier.0)
            .field(&hour_of(seen).0.to_be_bytes());
    });
    let truncate = |digest: &[u8; 32]| SubjectPseudonym(std::array::from_fn(|byte| digest[byte]));
    digests.iter().map(truncate).collect()
}

/// Computes `s = H("search", sid, kind, q)`, the input from which approvers compute their values
/// for one identifier in one session.
pub fn search_input(sid: &SessionId, category: Category, identifier: &SubjectPseudonym) -> Digest {
    hash(HashTag::Search, |e| {
        e.bytes(&sid.0).u8(category.code()).bytes(&identifier.0);
    })
}

/// A range of stored records that a search cannot cover, although they may have the number or
/// address that it looks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchGap {
    /// The kind of the records.
    pub category: Category,
    /// The reason that the records cannot be searched.
    pub cause: GapCause,
    /// The first minute in which one of the records may have been seen or confirmed.
    pub from: Minute,
    /// The end of the range, exclusive.
    pub to: Minute,
}

impl SearchGap {
    /// Creates a gap that covers the minutes `from..to`.
    pub fn new(category: Category, cause: GapCause, from: Minute, to: Minute) -> Self {
        Self {
            category,
            cause,
            from,
            to,
        }
    }
}

/// The reason that some records cannot be searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum GapCause {
    /// The records were stored without search tokens.
    NoTokens,
    /// The records' keys will be destroyed before the search's result could be collected.
    KeysDue,
    /// The records were stored outside the time that the search covers.
    OutOfReach,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_session_kind_or_identifier_is_another_input() {
        let input = |sid, category, q| {
            search_input(&SessionId([sid; 32]), category, &SubjectPseudonym([q; 16]))
        };
        let first = input(1, Category::Phone, 1);
        assert_eq!(first, input(1, Category::Phone, 1));
        for other in [
            input(2, Category::Phone, 1),
            input(1, Category::Ip, 1),
            input(1, Category::Phone, 2),
        ] {
            assert_ne!(first, other);
        }
    }

    #[test]
    fn every_value_counts() {
        let token = SearchToken::of_values(&[[1; 32], [2; 32]]);
        assert_ne!(token, SearchToken::of_values(&[[2; 32], [1; 32]]));
        assert_ne!(token, SearchToken::of_values(&[[1; 32]]));
    }

    /// Approvers release values only for these entries, so the entries must reveal nothing about
    /// other hours.
    #[test]
    fn late_entries_cover_only_the_hours_of_the_window() {
        let subject = SubjectPseudonym([7; 16]);
        let scope = [ScopeLine {
            subject,
            categories: vec![Category::Ip],
            from: Minute(6030),
            to: Minute(6120),
        }];

        let allowed = |opened: u32| -> Vec<SubjectPseudonym> {
            let open = (Minute(opened).start(), Minute(opened + 10).start());
            SearchEntry::allowed(&scope, &SessionId([1; 32]), open)
                .iter()
                .inspect(|entry| assert_eq!(SearchEntry::line(&scope, entry.index), scope.first()))
                .map(|entry| entry.identifier)
                .collect()
        };

        let [first, second] = [6059, 6060].map(|seen| late_identifier(&subject, Minute(seen)));
        assert_ne!(first, second);
        let addresses = [6059, 6060].map(|seen| (subject, Minute(seen)));
        assert_eq!(late_identifiers(&addresses), [first, second]);
        assert_eq!(allowed(9000), [first, second]);
        assert_eq!(allowed(6050), [subject, first]);
        assert_eq!(allowed(6030), [subject]);
        assert_eq!(allowed(5000), []);
    }
}
