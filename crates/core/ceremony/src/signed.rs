//! The signed text form of cards, rosters and bundles.
//!
//! ```text
//! # Bailiwick roster, format 1. This file is public. Any change breaks its signature.
//! # encloses <base64 of a further text, which is optional>
//! <TOML>
//! # signature <base64 of Sig(key, "setup", "roster", all lines above)>
//! ```
//! The files travel by e-mail, so a byte order mark, Windows line endings and blank lines at either
//! end are ignored. The enclosure is a comment in TOML.

use bailiwick_envelope::{IdentityKey, Signature, SignatureTag, SigningKey, keys};
use bailiwick_policy::describe_toml_error;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::document::Document;
use crate::error::{CeremonyError, invalid_input_error, require};

/// The maximum size of a card, roster or bundle in bytes. A member takes about 4 KB, a
/// jurisdiction about 40 KB, and a bundle's register of authorities up to 64 MiB.
pub const DOCUMENT_BYTES: usize = 80 << 20;

const ENCLOSURE_LINE: &str = "# encloses ";
const SIGNATURE_LINE: &str = "# signature ";

impl Document {
    fn heading(self) -> String {
        format!("# Bailiwick {self}, format 1.")
    }

    /// Returns the kind of document that a text says it is.
    pub fn detect(text: &str) -> Option<Self> {
        let text = text.trim_start_matches('\u{feff}').trim_start();
        Self::ALL
            .into_iter()
            .find(|kind| text.starts_with(&kind.heading()))
    }

    pub(crate) fn sign(
        self,
        value: &impl Serialize,
        key: &SigningKey,
    ) -> Result<String, CeremonyError> {
        self.sign_enclosing(value, None, key)
    }

    /// Signs a document together with an unchanged text, such as the file of another document.
    pub(crate) fn sign_enclosing(
        self,
        value: &impl Serialize,
        enclosure: Option<&str>,
        key: &SigningKey,
    ) -> Result<String, CeremonyError> {
        let enclosure = enclosure.map_or_else(String::new, |text| {
            format!("{ENCLOSURE_LINE}{}\n", BASE64_STANDARD.encode(text))
        });
        let body = format!(
            "{} This file is public. Any change breaks its signature.\n{enclosure}{}",
            self.heading(),
            toml::to_string(value).map_err(invalid_input_error)?
        );
        let signature = keys::sign(key, SignatureTag::Setup, |e| {
            e.text(self.as_str()).bytes(body.as_bytes());
        });
        let signature = BASE64_STANDARD.encode(signature.0);
        let text = format!("{body}{SIGNATURE_LINE}{signature}\n");
        require!(
            text.len() <= DOCUMENT_BYTES,
            "the {self} would be larger than {DOCUMENT_BYTES} bytes"
        );

        Ok(text)
    }

    /// Returns the text that a verified document encloses.
    pub(crate) fn enclosure(self, text: &str) -> Result<Option<String>, CeremonyError> {
        let mut lines = text.trim_start_matches('\u{feff}').trim_start().lines();
        let Some(encoded) = lines
            .nth(1)
            .and_then(|line| line.strip_prefix(ENCLOSURE_LINE))
        else {
            return Ok(None);
        };
        let bytes = BASE64_STANDARD.decode(encoded).ok();
        match bytes.map(String::from_utf8) {
            Some(Ok(enclosure)) => Ok(Some(enclosure)),
            _ => Err(CeremonyError::Malformed {
                document: self,
                reason: "its enclosure is not a text in base64".to_owned(),
            }),
        }
    }

    /// Signs a document that encloses a value as TOML.
    #[cfg(feature = "full")]
    pub(crate) fn sign_with(
        self,
        value: &impl Serialize,
        enclosed: Option<&impl Serialize>,
        key: &SigningKey,
    ) -> Result<String, CeremonyError> {
        let enclosure = enclosed.map(toml::to_string).transpose();
        self.sign_enclosing(
            value,
            enclosure.map_err(invalid_input_error)?.as_deref(),
            key,
        )
    }

    /// Returns the value that a verified document encloses as TOML.
    pub(crate) fn enclosed<T: DeserializeOwned>(
        self,
        text: &str,
    ) -> Result<Option<T>, CeremonyError> {
        let parse = |enclosure: String| {
            toml::from_str(&enclosure).map_err(|error| CeremonyError::Malformed {
                document: self,
                reason: format!("its enclosure: {}", describe_toml_error(&enclosure, &error)),
            })
        };
        self.enclosure(text)?.map(parse).transpose()
    }

    /// Parses a document, and verifies it with the key that `signer` finds in it. The caller must
    /// still decide whether it trusts that key.
    pub(crate) fn verify<T: DeserializeOwned>(
        self,
        text: &str,
        signer: impl FnOnce(&T) -> IdentityKey,
    ) -> Result<T, CeremonyError> {
        let malformed = |reason: String| CeremonyError::Malformed {
            document: self,
            reason,
        };
        if text.len() > DOCUMENT_BYTES {
            return Err(malformed(format!("it has over {DOCUMENT_BYTES} bytes")));
        }

        match Self::detect(text) {
            Some(kind) if kind == self => {}
            Some(kind) => return Err(malformed(format!("it is a {kind}"))),
            None => return Err(malformed(format!("expected `{}`", self.heading()))),
        }

        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        let (body, signature) = text
            .trim()
            .rsplit_once(SIGNATURE_LINE)
            .and_then(|(body, signature)| {
                let bytes = BASE64_STANDARD.decode(signature).ok()?;
                Some((body, Signature(bytes.try_into().ok()?)))
            })
            .ok_or_else(|| malformed("its last line is not a signature".to_owned()))?;
        let value: T =
            toml::from_str(body).map_err(|error| malformed(describe_toml_error(body, &error)))?;
        signer(&value)
            .verify(
                SignatureTag::Setup,
                |e| {
                    e.text(self.as_str()).bytes(body.as_bytes());
                },
                &signature,
            )
            .map_err(|_| CeremonyError::Signature(self))?;

        Ok(value)
    }
}
