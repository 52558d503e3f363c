//! Keys and signature lines of signed notes.
//!
//! Follows C2SP `signed-note`. A key is named, and its id is bound to its
//! name and type, so that a signature made as one kind never passes as
//! another:
//!
//! ```text
//! key id   = SHA-256(name || "\n" || type || public key)[0..4], big endian
//! vkey     = name "+" key id in 8 hex digits "+" base64(type || public key)
//! line     = "— " name " " base64(key id || signature)
//! type     = 0x01 Ed25519, 0x04 Ed25519 for cosignature/v1
//! ```
//!
//! The signed content is in [`crate::signed`] and [`crate::cosignature`]. The caller keeps the
//! private keys.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use ed25519_dalek::{PUBLIC_KEY_LENGTH, VerifyingKey};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::hash::sha256;

/// The maximum length of a key name in bytes.
pub const MAX_NAME_BYTES: usize = 255;

/// The maximum length of a signature in bytes, without its key id. Lines of unknown kinds are kept,
/// as the specification asks, and "post-quantum signatures can be up to nearly 5kB in size".
pub const MAX_SIGNATURE_BYTES: usize = 5 << 10;

/// Bytes of a key id.
const KEY_ID_BYTES: usize = 4;

/// The start of every signature line: an em dash and a space.
const LINE_PREFIX: &str = "\u{2014} ";

/// Implements `Display`, `FromStr` and the `String` conversions for a type, using its `parse`
/// function and the named method that formats it.
macro_rules! text_form {
    ($kind:ident, $error:ident, $to_text:ident) => {
        impl std::fmt::Display for $kind {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                formatter.write_str(&self.$to_text())
            }
        }

        impl std::str::FromStr for $kind {
            type Err = $error;

            fn from_str(text: &str) -> Result<Self, $error> {
                Self::parse(text)
            }
        }

        impl TryFrom<String> for $kind {
            type Error = $error;

            fn try_from(text: String) -> Result<Self, $error> {
                Self::parse(&text)
            }
        }

        impl From<$kind> for String {
            fn from(value: $kind) -> Self {
                value.$to_text()
            }
        }
    };
}
pub(crate) use text_form;

/// What kind of signature a key makes; the type byte of C2SP `signed-note`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum KeyType {
    /// Ed25519 over the note's text, type 0x01.
    Ed25519,
    /// Ed25519 over a time and the note's text, type 0x04 (`cosignature/v1`).
    CosignatureV1,
}

impl KeyType {
    /// Returns the type's byte on the wire.
    #[must_use]
    pub fn byte(self) -> u8 {
        match self {
            Self::Ed25519 => 0x01,
            Self::CosignatureV1 => 0x04,
        }
    }

    fn from_byte(byte: u8) -> Option<Self> {
        [Self::Ed25519, Self::CosignatureV1]
            .into_iter()
            .find(|kind| kind.byte() == byte)
    }
}

/// A named public key that can verify one kind of signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct NoteVerifier {
    name: String,
    key_type: KeyType,
    key_id: u32,
    public_key: VerifyingKey,
}

/// The reason that a verifier key is unusable or its text is malformed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum NoteVerifierError {
    /// The name is empty, too long, or has spaces, `+` or control characters.
    #[error("key name is empty, longer than {MAX_NAME_BYTES} bytes or has forbidden characters")]
    Name,
    /// The text is not `name+id+base64`.
    #[error("verifier key is not of the form name+id+base64")]
    Format,
    /// The id is not 8 hex digits in lower case, or not this key's.
    #[error("key id is not that of the name and key")]
    KeyId,
    /// The type byte is unknown.
    #[error("key type {0:#04x} is not supported: only 0x01 and 0x04 (Ed25519) are")]
    KeyType(u8),
    /// The bytes are not an Ed25519 public key, or the key has small order.
    #[error("public key is not a usable Ed25519 key")]
    PublicKey,
}

impl NoteVerifier {
    /// Creates a verifier of the given kind.
    ///
    /// # Errors
    /// The name is malformed, or the key is of small order, for which
    /// signatures prove nothing.
    pub fn new(
        name: &str,
        key_type: KeyType,
        public_key: VerifyingKey,
    ) -> Result<Self, NoteVerifierError> {
        if !is_name_valid(name) {
            return Err(NoteVerifierError::Name);
        }
        if public_key.is_weak() {
            return Err(NoteVerifierError::PublicKey);
        }
        let key_id = key_id(name, key_type, &public_key);
        Ok(Self {
            name: name.to_owned(),
            key_type,
            key_id,
            public_key,
        })
    }

    /// Creates a verifier of plain note signatures (type 0x01).
    ///
    /// # Errors
    /// See [`Self::new`].
    pub fn ed25519(name: &str, public_key: VerifyingKey) -> Result<Self, NoteVerifierError> {
        Self::new(name, KeyType::Ed25519, public_key)
    }

    /// Creates a verifier of cosignatures (type 0x04).
    ///
    /// # Errors
    /// See [`Self::new`].
    pub fn cosigner(name: &str, public_key: VerifyingKey) -> Result<Self, NoteVerifierError> {
        Self::new(name, KeyType::CosignatureV1, public_key)
    }

    /// Parses a verifier key from its text form (a vkey), `name+id+base64`.
    ///
    /// # Errors
    /// Any text that [`Self::to_vkey`] does not produce is refused.
    pub fn parse(vkey: &str) -> Result<Self, NoteVerifierError> {
        // Split at the first two "+", because base64 may contain more but a name or id may not.
        let (name, rest) = vkey.split_once('+').ok_or(NoteVerifierError::Format)?;
        let (id, key) = rest.split_once('+').ok_or(NoteVerifierError::Format)?;
        let key = BASE64_STANDARD
            .decode(key)
            .map_err(|_| NoteVerifierError::Format)?;
        let (&type_byte, key) = key.split_first().ok_or(NoteVerifierError::Format)?;
        let key_type =
            KeyType::from_byte(type_byte).ok_or(NoteVerifierError::KeyType(type_byte))?;

        let key: &[u8; PUBLIC_KEY_LENGTH] =
            key.try_into().map_err(|_| NoteVerifierError::PublicKey)?;
        let key = VerifyingKey::from_bytes(key).map_err(|_| NoteVerifierError::PublicKey)?;
        let verifier = Self::new(name, key_type, key)?;
        if id == format!("{:08x}", verifier.key_id) {
            Ok(verifier)
        } else {
            Err(NoteVerifierError::KeyId)
        }
    }

    /// Formats the key as a vkey text: `name+id+base64`.
    #[must_use]
    pub fn to_vkey(&self) -> String {
        let mut key = vec![self.key_type.byte()];
        key.extend_from_slice(self.public_key.as_bytes());
        format!(
            "{}+{:08x}+{}",
            self.name,
            self.key_id,
            BASE64_STANDARD.encode(key)
        )
    }

    /// Returns the signer's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the kind of signature that this key makes.
    #[must_use]
    pub fn key_type(&self) -> KeyType {
        self.key_type
    }

    /// Returns the key id, which is derived from the name, kind and key. It has only four bytes, so
    /// it helps to find a key but does not authenticate it.
    #[must_use]
    pub fn key_id(&self) -> u32 {
        self.key_id
    }

    /// Returns the Ed25519 public key.
    #[must_use]
    pub fn public_key(&self) -> &VerifyingKey {
        &self.public_key
    }
}

text_form!(NoteVerifier, NoteVerifierError, to_vkey);

/// One signature line of a signed checkpoint, which may not have been verified.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct NoteSignature {
    name: String,
    key_id: u32,
    signature: Vec<u8>,
}

/// The reason that a signature line is malformed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum NoteSignatureError {
    /// The name is empty, too long, or has spaces, `+` or control characters.
    #[error("signer name is empty, longer than {MAX_NAME_BYTES} bytes or has forbidden characters")]
    Name,
    /// The line is not em dash, name and base64 with single spaces between.
    #[error("line is not an em dash, a name and base64, separated by single spaces")]
    Format,
    /// The part after the key id is empty or above [`MAX_SIGNATURE_BYTES`].
    #[error("signature must have 1 to {MAX_SIGNATURE_BYTES} bytes")]
    Length,
}

impl NoteSignature {
    /// Creates a signature line from its parts. `signature` does not include the key id.
    ///
    /// # Errors
    /// The name is malformed or the signature empty or too long.
    pub fn new(name: &str, key_id: u32, signature: Vec<u8>) -> Result<Self, NoteSignatureError> {
        if !is_name_valid(name) {
            return Err(NoteSignatureError::Name);
        }
        if signature.is_empty() || signature.len() > MAX_SIGNATURE_BYTES {
            return Err(NoteSignatureError::Length);
        }
        Ok(Self {
            name: name.to_owned(),
            key_id,
            signature,
        })
    }

    /// Parses one line, without its newline.
    ///
    /// # Errors
    /// Any line that [`Self::to_line`] does not produce is refused.
    pub fn parse(line: &str) -> Result<Self, NoteSignatureError> {
        let (name, encoded) = line
            .strip_prefix(LINE_PREFIX)
            .ok_or(NoteSignatureError::Format)?
            .split_once(' ')
            .ok_or(NoteSignatureError::Format)?;
        if encoded.len() > encoded_bytes(MAX_SIGNATURE_BYTES) {
            return Err(NoteSignatureError::Length);
        }
        let bytes = BASE64_STANDARD
            .decode(encoded)
            .map_err(|_| NoteSignatureError::Format)?;
        let (key_id, signature) = bytes
            .split_first_chunk::<KEY_ID_BYTES>()
            .ok_or(NoteSignatureError::Length)?;
        Self::new(name, u32::from_be_bytes(*key_id), signature.to_vec())
    }

    /// Formats the line, without a newline.
    #[must_use]
    pub fn to_line(&self) -> String {
        let mut bytes = self.key_id.to_be_bytes().to_vec();
        bytes.extend_from_slice(&self.signature);
        format!(
            "{LINE_PREFIX}{} {}",
            self.name,
            BASE64_STANDARD.encode(bytes)
        )
    }

    /// Returns the name that the signer claims.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the key id that the signer claims.
    #[must_use]
    pub fn key_id(&self) -> u32 {
        self.key_id
    }

    /// Returns the signature bytes, without the key id.
    #[must_use]
    pub fn signature(&self) -> &[u8] {
        &self.signature
    }

    /// Returns whether this signature line has the name and id of the given key. The signature is
    /// not verified.
    #[must_use]
    pub fn claims(&self, verifier: &NoteVerifier) -> bool {
        self.name == verifier.name && self.key_id == verifier.key_id
    }
}

text_form!(NoteSignature, NoteSignatureError, to_line);

/// Returns the maximum length of a signature line with its newline, for a signature of at most
/// `signature_bytes` without the key id.
pub(crate) const fn line_bytes(signature_bytes: usize) -> usize {
    LINE_PREFIX.len() + MAX_NAME_BYTES + 1 + encoded_bytes(signature_bytes) + 1
}

const fn encoded_bytes(signature_bytes: usize) -> usize {
    (KEY_ID_BYTES + signature_bytes).div_ceil(3) * 4
}

pub(crate) fn key_id(name: &str, key_type: KeyType, public_key: &VerifyingKey) -> u32 {
    let key = [key_type.byte()];
    let message = [name.as_bytes(), b"\n", &key, public_key.as_bytes()].concat();
    let [a, b, c, d, ..] = sha256(&message);
    u32::from_be_bytes([a, b, c, d])
}

/// Returns whether `name` is a valid key name. C2SP `signed-note` says that it must be "non-empty
/// and MUST NOT contain any Unicode spaces or plus (U+002B) characters". A note may also contain no
/// control characters except newlines.
#[must_use]
pub fn is_name_valid(name: &str) -> bool {
    !name.is_empty()
        && name.len() <= MAX_NAME_BYTES
        && !name
            .chars()
            .any(|c| c == '+' || c.is_whitespace() || c.is_control())
}
