//! The list of tagged extensions that a request or a list of signers can have
//! (docs/explanation/cryptography.md section 3). A fact that a released format has no field for
//! gets a tag here.
//!
//! ```text
//! extensions = E([tag u16, is critical u8, value] ..)      ascending by tag
//! ```
//! A reader skips an extension that it does not know, unless the extension is critical. The reader
//! must then refuse the whole object.

use std::collections::BTreeMap;

use crate::canonical_serde;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};

pub use crate::committee::extended_roster::ExtendedRoster;
pub use crate::requests::carry_rules::CarryRules;
pub use crate::requests::properties::{RequestExtensions, RequestProperties};

/// The maximum size of an encoded list, in bytes.
pub const EXTENSIONS_BYTES: usize = 16 * 1024;

/// The kind of an extension. Requests and lists of signers share the numbers, which are never
/// reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct ExtensionTag {
    /// The number in the encoding.
    pub number: u16,
}

impl ExtensionTag {
    /// See [`RequestProperties::must_encrypt`]. The value is empty.
    pub const MUST_ENCRYPT: Self = Self::new(1);
    /// See [`RequestProperties::pseudonym_keys`]. The value has two bytes.
    pub const PSEUDONYM_KEYS: Self = Self::new(2);
    /// See [`RequestProperties::is_narrowed`]. The value is empty.
    pub const NARROWED: Self = Self::new(3);
    /// See [`ExtendedRoster::later_keys`].
    pub const LATER_KEYS: Self = Self::new(4);
    /// See [`CarryRules`].
    pub const CARRY_RULES: Self = Self::new(5);
    /// See [`RequestProperties::has_findings`]. The value is empty.
    pub const FINDINGS: Self = Self::new(6);

    /// Returns the tag with this number.
    pub const fn new(number: u16) -> Self {
        Self { number }
    }
}

/// The reason that a reader refuses an object because of its extensions.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ExtensionError {
    /// The request has a list of extensions, but it was not shown.
    #[error("the request's extensions are missing")]
    Missing,
    /// The list is not the one that the request's id covers.
    #[error("the extensions are not those that the request was entered with")]
    Changed,
    /// A later release has written an extension that readers must understand.
    #[error("extension {0} is critical, and this release does not know it: upgrade this program")]
    UnknownCritical(u16),
    /// A known extension has an invalid value.
    #[error("extension {0} has an invalid value")]
    Value(u16),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Extension {
    is_critical: bool,
    value: Vec<u8>,
}

/// A list of extensions, with at most one for each tag.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Extensions(BTreeMap<ExtensionTag, Extension>);

impl Extensions {
    /// Sets an extension that every reader must understand.
    pub fn set_critical(&mut self, tag: ExtensionTag, value: Vec<u8>) {
        let is_critical = true;
        self.0.insert(tag, Extension { is_critical, value });
    }

    /// Sets an extension that a reader may skip.
    pub fn set_optional(&mut self, tag: ExtensionTag, value: Vec<u8>) {
        let is_critical = false;
        self.0.insert(tag, Extension { is_critical, value });
    }

    /// Returns an extension's value.
    pub fn value(&self, tag: ExtensionTag) -> Option<&[u8]> {
        self.0.get(&tag).map(|extension| &extension.value[..])
    }

    /// Returns whether the list has no extension.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Checks that the reader knows every critical extension.
    ///
    /// # Errors
    /// [`ExtensionError::UnknownCritical`] names the first tag that is not in `known`.
    pub fn check_critical(&self, known: &[ExtensionTag]) -> Result<(), ExtensionError> {
        let mut entries = self.0.iter();
        match entries.find(|(tag, extension)| extension.is_critical && !known.contains(tag)) {
            Some((tag, _)) => Err(ExtensionError::UnknownCritical(tag.number)),
            None => Ok(()),
        }
    }
}

impl Canonical for Extensions {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.list(|list| {
            for (tag, extension) in &self.0 {
                list.u16(tag.number)
                    .u8(u8::from(extension.is_critical))
                    .bytes(&extension.value);
            }
        });
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        if decoder.clone().bytes("extensions")?.len() > EXTENSIONS_BYTES {
            return Err(DecodeError::value("extensions", "too long"));
        }

        let entries = decoder.each("extensions", |list| {
            let tag = ExtensionTag::new(list.u16("extensions.tag")?);
            let is_critical = match list.u8("extensions.critical")? {
                0 => false,
                1 => true,
                _ => return Err(DecodeError::value("extensions.critical", "not 0 or 1")),
            };

            let value = list.bytes("extensions.value")?.to_vec();
            Ok((tag, Extension { is_critical, value }))
        })?;
        if !entries.is_sorted_by(|a, b| a.0 < b.0) {
            return Err(DecodeError::value("extensions", "repeated or out of order"));
        }

        Ok(Self(entries.into_iter().collect()))
    }
}

canonical_serde!(Extensions);

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(entries: &[(u16, u8, &[u8])]) -> Result<Extensions, DecodeError> {
        let mut encoder = Encoder::new();
        encoder.list(|list| {
            for (tag, is_critical, value) in entries {
                list.u16(*tag).u8(*is_critical).bytes(value);
            }
        });
        Extensions::from_bytes(encoder.as_bytes())
    }

    #[test]
    fn a_list_has_one_encoding_and_a_limit() {
        let mut list = Extensions::default();
        list.set_optional(ExtensionTag::new(9), b"later".to_vec());
        list.set_critical(ExtensionTag::NARROWED, Vec::new());
        assert_eq!(decode(&[(3, 1, b""), (9, 0, b"later")]), Ok(list.clone()));
        assert_eq!(Extensions::from_bytes(&list.to_bytes()), Ok(list));
        assert!(decode(&[(9, 0, b""), (3, 1, b"")]).is_err());
        assert!(decode(&[(3, 1, b""), (3, 0, b"")]).is_err());
        assert!(decode(&[(3, 2, b"")]).is_err());
        assert!(decode(&[(9, 0, &[0; EXTENSIONS_BYTES])]).is_err());
    }
}
