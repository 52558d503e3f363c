//! Search tokens (docs/cryptography.md section 14): by them the records of a phone number or an IP address are found, once
//! both committees have approved that this number or address is looked for.
//!
//! ```text
//! q     = first 16 bytes of HMAC-SHA256(pseudonym key, 0 || kind || digits or address)
//! s     = H("search", sid, kind, q)
//! v     = mac(mac(kap, search, z), prf, s) for every R and A       token = first 16 bytes of H("token", v ..)
//! ```
//! A token stands behind its record's ciphertext, so that the block's manifest covers it. Vaults see tokens and hold no
//! key; tokens of one identifier are equal within a session, and only there.
//!
//! An address is *late* if it was seen before its session opened, as after an import. Its token is made of
//! [`late_identifier`] in the place of `q`, so that a search finds it only for the hour in which it was seen.

use bailiwick_tlog::VerifyError;
use bailiwick_types::{
    Category, Digest, Jurisdiction, Minute, Name, RecordId, Role, SessionId, SlotMask,
    SubjectPseudonym, Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::block::{BatchManifest, SealedRecord};
use crate::certificate::CertificateBody;
use crate::encoding::{DecodeError, Decoder, Encoder};
use crate::header::{HeaderError, SessionHeader, VerifiedHeader};
use crate::keys::{IdentityKey, Signature, SignatureError};
use crate::label::Label;
use crate::request::ScopeLine;
use crate::tags::{HashTag, hash};
use crate::{Field, canonical_fields};

/// Bytes of a token.
pub const TOKEN_BYTES: usize = 16;

/// Stands for the block of an entry that a search selects: it is about a whole session. No session has so many blocks.
pub const SEARCH_BLOCK: u16 = u16::MAX;

/// The most hours of a window in which late addresses are looked for. Each hour takes 512 of an entry's 65,536 indices.
pub const LATE_HOURS: u16 = 127;

/// The indices of one hour's entries: two kinds for each of at most 256 scope lines.
const INDICES: u16 = 512;

/// What a record has beside its ciphertext where its identifier may be looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SearchToken(pub [u8; TOKEN_BYTES]);

impl SearchToken {
    /// The token of these values, in canonical order.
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

    /// The token that stands behind the ciphertext of a record of this kind, if one does.
    pub fn behind(category: Category, ciphertext: &[u8]) -> Option<Self> {
        ciphertext
            .get(SealedRecord::ciphertext_length(category)..)?
            .try_into()
            .ok()
            .map(Self)
    }
}

/// A value of one holder set for a search input.
pub type SearchValue = (Role, SlotMask, [u8; 32]);

/// Shows whose an identifier is: a record with a token, and the values that make this token. Who has a part of the record's
/// session compares the values of its own holder sets; another identifier's record would need another hash with the same
/// first bytes.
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
    /// The edge's signature of it.
    pub signature: Signature,
    /// The record's label: its subject is who was found.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The ciphertext with the search token behind it.
    pub ciphertext: Vec<u8>,
    /// Inclusion proof of its leaf under the manifest's root, the sibling first.
    pub proof: Vec<Digest>,
    /// The values of every holder set, in canonical order.
    pub values: Vec<SearchValue>,
}

/// Why a record shows nobody: the fault of whoever sent it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FoundError {
    /// The header is refused.
    #[error("the header of the record's session is refused")]
    Header(#[from] HeaderError),
    /// Label, manifest and header are not of one block of one session.
    #[error("the record, its block and its session do not belong together")]
    Apart,
    /// The edge did not sign the manifest.
    #[error("the edge did not sign the record's block")]
    Manifest(#[from] SignatureError),
    /// The record is not in the block as it is shown.
    #[error("the record is not in its block as it is shown")]
    NotWritten(#[from] VerifyError),
    /// The record has no search token.
    #[error("the record has no search token")]
    NoToken,
    /// There is not one value for each holder set, or they make another token.
    #[error("the values do not make the record's search token")]
    Values,
}

impl FoundRecord {
    /// Checks everything that needs no key: an edge wrote this record with this token, and the values make it. The session's
    /// header is returned, with which a member then opens its part and compares its own values.
    ///
    /// # Errors
    /// [`FoundError`] names the first check that fails.
    pub fn verify(
        &self,
        certificate: &CertificateBody,
        edge_key: &IdentityKey,
    ) -> Result<VerifiedHeader, FoundError> {
        let header = self.header.clone().verify_under(certificate, edge_key)?;
        let (label, manifest, body) = (&self.label, &self.manifest, header.body());
        let together = label.sid == header.sid()
            && (manifest.sid, manifest.block) == (label.sid, label.block)
            && manifest.block < body.max_block
            && label.edge == body.edge
            && label.jurisdiction == body.shard.jurisdiction;
        if !together {
            return Err(FoundError::Apart);
        }
        manifest.verify(edge_key, &self.signature)?;
        let leaf = label.manifest_leaf_of(&self.alpha, &self.ciphertext);
        manifest.includes(label.index, &leaf, &self.proof)?;
        let token =
            SearchToken::behind(label.category, &self.ciphertext).ok_or(FoundError::NoToken)?;
        let sets = body.commitments.iter().map(|one| (one.role, one.holders));
        let are_whole = self
            .values
            .iter()
            .map(|(role, holders, _)| (*role, *holders))
            .eq(sets);
        let values = self.values.iter().map(|(_, _, value)| value);
        match are_whole && SearchToken::of_values(values) == token {
            true => Ok(header),
            false => Err(FoundError::Values),
        }
    }
}

canonical_fields!(FoundRecord as "found": header, manifest, signature, label, alpha, ciphertext, proof, values);

/// Each value as three fields.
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
            let (role, holders) = (Field::take(list, name)?, Field::take(list, name)?);
            Ok((role, holders, list.array(name)?))
        })
    }
}

/// An identifier that is looked for in one session: what a search selects in the place of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchEntry {
    /// Its number within the session: twice the scope line's, and one more for IP addresses. It stands for
    /// [`Label::index`], as [`SEARCH_BLOCK`] does for [`Label::block`].
    pub index: u16,
    /// The identifier's kind.
    pub category: Category,
    /// The scope line's subject.
    pub identifier: SubjectPseudonym,
    /// The input of the committees' values.
    pub input: Digest,
}

impl SearchEntry {
    /// What a scope looks for in a session that was open then: every line whose window the session touches.
    pub fn of_session(
        scope: &[ScopeLine],
        sid: &SessionId,
        (opened_at, expires_at): (Timestamp, Timestamp),
    ) -> Vec<Self> {
        let (first, last) = (opened_at.minute(), expires_at.minute());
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

    /// The late addresses that a scope may look for in a session: each line's address, for each hour of its window that began
    /// before the session opened. Each entry comes with the first minute of its hour.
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

    /// Every entry that a search may select in a session: those of [`Self::of_session`] and [`Self::late_in_session`].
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

    /// The scope line that the entry with this index looks for.
    pub fn line(scope: &[ScopeLine], index: u16) -> Option<&ScopeLine> {
        scope.get(usize::from(index % INDICES / 2))
    }

    /// How vaults show the entry to members and recipients: as the label of a record that there is not.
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

/// The first minute of the hour that contains a minute.
pub fn hour_of(minute: Minute) -> Minute {
    Minute(minute.0 / 60 * 60)
}

/// The first minutes of the hours that the minutes from `from` until before `to` touch; at most [`LATE_HOURS`].
pub fn late_hours(from: Minute, to: Minute) -> impl Iterator<Item = Minute> {
    let end = if from < to { to.0 } else { 0 };
    (hour_of(from).0..end)
        .step_by(60)
        .take(LATE_HOURS.into())
        .map(Minute)
}

/// The first 16 bytes of `H("search", "late", q, hour)`: what stands for an address that was seen in this minute's hour
/// and stored in a later session.
pub fn late_identifier(identifier: &SubjectPseudonym, seen: Minute) -> SubjectPseudonym {
    let digest = hash(HashTag::Search, |e| {
        e.text("late").bytes(&identifier.0).u32(hour_of(seen).0);
    });
    let mut late = [0; 16];
    late.copy_from_slice(&digest.0[..16]);
    SubjectPseudonym(late)
}

/// `s = H("search", sid, kind, q)`: the input under which the committees' values are computed for one identifier in one
/// session.
pub fn search_input(sid: &SessionId, category: Category, identifier: &SubjectPseudonym) -> Digest {
    hash(HashTag::Search, |e| {
        e.bytes(&sid.0).u8(category.code()).bytes(&identifier.0);
    })
}

/// Stored records that a search cannot look at, although they may have its number or address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SearchGap {
    /// Their kind.
    pub category: Category,
    /// Why they cannot be searched.
    pub cause: GapCause,
    /// The first minute in which one of them may have been seen or confirmed.
    pub from: Minute,
    /// The first minute after the last such one.
    pub to: Minute,
}

impl SearchGap {
    /// A gap in the minutes from `from` until before `to`.
    pub fn new(category: Category, cause: GapCause, from: Minute, to: Minute) -> Self {
        Self {
            category,
            cause,
            from,
            to,
        }
    }
}

/// Why records cannot be searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum GapCause {
    /// They were stored without search tokens.
    NoTokens,
    /// Their keys are destroyed before the search's result could be collected.
    KeysDue,
    /// They were stored outside the time that the search covers.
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

    /// Members release values for these entries only, so they must reveal nothing about other hours.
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
        assert_eq!(allowed(9000), [first, second]);
        assert_eq!(allowed(6050), [subject, first]);
        assert_eq!(allowed(6030), [subject]);
        assert_eq!(allowed(5000), []);
    }
}
