//! The marks in the salt of a request or a hold. Each replaces some of the salt's bytes.
//!
//! ```text
//! bytes  0 to  7   "encrypt:"             the answer must be encrypted
//! bytes  8 to 11   "ext1"                 the other bytes are the hash of a list of extensions
//!                  "last"                 the same, and the request asks for the last address
//! bytes 24 to 31   "pseudo", count u16    the number of pseudonym keys, if there are several
//! ```
//! A further fact belongs in the list, unless approvers need it to judge *later* requests. The
//! vaults delete a list long before its request, so such a fact takes another word in bytes 8 to 11
//! (docs/decisions/0033-last-address.md).

use crate::extensions::RequestProperties;
use crate::hold::HoldOrder;
use crate::request::{DisclosureRequest, Purpose};

const MUST_ENCRYPT: &[u8; 8] = b"encrypt:";
const HAS_LIST: &[u8; 4] = b"ext1";
const LAST_ADDRESS: &[u8; 4] = b"last";
const HAS_LIST_AT: usize = 8;
const KEYS: &[u8; 6] = b"pseudo";
const KEYS_AT: usize = 24;

/// The marks in a request's salt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SaltMarks {
    must_encrypt: bool,
    pub(crate) has_list: bool,
    pub(crate) is_for_last_address: bool,
    pseudonym_keys: u16,
}

impl SaltMarks {
    pub(crate) fn read(request: &DisclosureRequest) -> Self {
        let is_for_last_address = request.salt[HAS_LIST_AT..].starts_with(LAST_ADDRESS);
        Self {
            must_encrypt: request.must_encrypt(),
            has_list: is_for_last_address || request.salt[HAS_LIST_AT..].starts_with(HAS_LIST),
            is_for_last_address,
            pseudonym_keys: request.pseudonym_keys(),
        }
    }

    pub(crate) fn without_list(properties: &RequestProperties) -> Self {
        Self {
            must_encrypt: properties.must_encrypt,
            has_list: false,
            is_for_last_address: false,
            pseudonym_keys: properties.pseudonym_keys,
        }
    }

    pub(crate) fn with_list(properties: &RequestProperties) -> Self {
        Self {
            has_list: true,
            is_for_last_address: properties.is_for_last_address,
            ..Self::without_list(properties)
        }
    }

    /// Returns the properties that the marks alone state.
    pub(crate) fn properties(self) -> RequestProperties {
        let mut properties = RequestProperties::under_keys(self.pseudonym_keys);
        properties.must_encrypt = self.must_encrypt;
        properties
    }

    /// Returns `salt` with these marks.
    pub(crate) fn write(self, mut salt: [u8; 32]) -> [u8; 32] {
        if self.must_encrypt {
            salt[..MUST_ENCRYPT.len()].copy_from_slice(MUST_ENCRYPT);
        }
        if self.has_list {
            let word = if self.is_for_last_address {
                LAST_ADDRESS
            } else {
                HAS_LIST
            };
            salt[HAS_LIST_AT..][..word.len()].copy_from_slice(word);
        }
        mark(&mut salt, self.pseudonym_keys);
        salt
    }
}

/// Notes in the salt of a request or a hold that its scope has each line under this many keys. A
/// salt for one key stays as it is.
pub fn mark(salt: &mut [u8; 32], keys: u16) {
    if keys > 1 {
        let (mark, count) = salt[KEYS_AT..].split_at_mut(KEYS.len());
        mark.copy_from_slice(KEYS);
        count.copy_from_slice(&keys.to_be_bytes());
    }
}

/// Returns the number of keys that a salt claims.
pub fn marked_keys(salt: &[u8; 32]) -> u16 {
    match salt[KEYS_AT..].strip_prefix(KEYS) {
        Some(&[high, low]) => u16::from_be_bytes([high, low]).max(1),
        _ => 1,
    }
}

impl DisclosureRequest {
    /// Returns [`RequestProperties::must_encrypt`], without the request's list of extensions.
    pub fn must_encrypt(&self) -> bool {
        self.salt.starts_with(MUST_ENCRYPT)
    }

    /// Returns [`RequestProperties::is_for_last_address`], without the request's list of
    /// extensions. It is false for a search.
    pub fn asks_for_last_address(&self) -> bool {
        self.purpose != Purpose::Search && self.has_last_address_mark()
    }

    /// Returns whether the salt has the mark of a request for the last address, whatever the
    /// purpose is.
    pub fn has_last_address_mark(&self) -> bool {
        SaltMarks::read(self).is_for_last_address
    }

    /// Returns the number of pseudonym keys under which the scope names each subject. A search uses
    /// only the first key.
    ///
    /// # Security
    /// This is intake's claim. An approver checks it against the scope before it relies on it.
    pub fn pseudonym_keys(&self) -> u16 {
        match self.purpose {
            Purpose::Search => 1,
            Purpose::Identify | Purpose::History => marked_keys(&self.salt),
        }
    }
}

impl HoldOrder {
    /// Returns the number of pseudonym keys under which the scope names each subject.
    pub fn pseudonym_keys(&self) -> u16 {
        marked_keys(&self.salt)
    }
}
