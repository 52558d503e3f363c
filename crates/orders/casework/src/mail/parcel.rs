//! Packs an answer into one encrypted file, before the desk or the mail system sees it.
//!
//! ```text
//! with a certificate   answer.zip.p7m   a CMS message around a ZIP archive
//! without one          answer.zip       a ZIP archive whose files are encrypted (WinZip's AE-2)
//! an encrypted file    salt (16), passphrase check (2), AES-256-CTR, HMAC-SHA1 (10)
//! ```
//!
//! The archive includes a random receipt code. A reply that quotes it shows that somebody has
//! opened the answer. It is no proof against the provider, which made the code.

use std::num::NonZeroU32;

use aws_lc_rs::cipher::{AES_256, EncryptingKey, UnboundCipherKey};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::{hmac, pbkdf2};
use bailiwick_answer::Language;
use bailiwick_answer::archive::{Entry, archive, archive_of_encrypted, is_encrypted_archive};
use bailiwick_envelope::sha256;
use bailiwick_types::Digest;
use zeroize::Zeroizing;

use super::MailKind;
use crate::disclose::encryption::{AuthorityCertificate, is_enveloped};
use crate::texts::parcel as text;

/// The number of groups of five digits in a passphrase. The format derives its keys cheaply, so the
/// passphrase itself must resist guessing. Thirty digits have almost 100 bits.
const PASSPHRASE_GROUPS: usize = 6;
/// The number of PBKDF2 iterations, which the format fixes.
const ITERATIONS: NonZeroU32 = NonZeroU32::new(1000).expect("not zero");
/// The start of a receipt code, which [`RECEIPT_DIGITS`] hexadecimal digits follow.
const RECEIPT_PREFIX: &str = "RC-";
const RECEIPT_DIGITS: usize = 12;
/// The maximum number of receipt codes that are read from one reply.
const MAX_RECEIPTS: usize = 16;

/// An encrypted answer.
pub struct Parcel {
    /// How the answer is encrypted.
    pub kind: MailKind,
    /// The encrypted file.
    pub file: Vec<u8>,
    /// The SHA-256 of the receipt code.
    pub receipt: Digest,
    /// The passphrase, unless the answer is encrypted to a certificate.
    pub passphrase: Option<Zeroizing<String>>,
}

impl Parcel {
    /// Encrypts `files` to `certificate`, or with a new passphrase if there is none.
    ///
    /// # Errors
    /// Returns [`Unspecified`] if the files exceed 4 GiB, or the certificate's key is invalid.
    pub fn seal(
        files: &[(String, Vec<u8>)],
        certificate: Option<&AuthorityCertificate>,
        language: Language,
    ) -> Result<Self, Unspecified> {
        let digits = hex::encode_upper(bailiwick_random::bytes::<{ RECEIPT_DIGITS / 2 }>());
        let code = format!("{RECEIPT_PREFIX}{digits}");
        let request = format!("{}\r\n\r\n{code}\r\n", language.of(text::RECEIPT_REQUEST));
        let entries: Vec<Entry<'_>> = files
            .iter()
            .map(|(name, bytes)| (name.as_str(), bytes.as_slice()))
            .chain([("receipt.txt", request.as_bytes())])
            .map(|(name, bytes)| Entry { name, bytes })
            .collect();

        let receipt = sha256(code.as_bytes());
        if let Some(certificate) = certificate {
            return Ok(Self {
                kind: MailKind::AnswerForCertificate,
                file: certificate.encrypt(&archive(&entries).ok_or(Unspecified)?)?,
                receipt,
                passphrase: None,
            });
        }

        let passphrase = passphrase();
        let encrypted: Vec<Vec<u8>> = entries
            .iter()
            .map(|entry| encrypt(entry.bytes, &passphrase))
            .collect::<Result<_, _>>()?;
        let entries: Vec<Entry<'_>> = entries
            .iter()
            .zip(&encrypted)
            .map(|(entry, bytes)| Entry { bytes, ..*entry })
            .collect();

        Ok(Self {
            kind: MailKind::AnswerWithPassphrase,
            file: archive_of_encrypted(&entries).ok_or(Unspecified)?,
            receipt,
            passphrase: Some(passphrase),
        })
    }
}

impl MailKind {
    /// Returns whether `file` begins as this kind of attachment does. An unencrypted answer does
    /// not.
    pub fn fits(self, file: &[u8]) -> bool {
        match self {
            Self::Acknowledgement => false,
            Self::Letter => file.starts_with(b"%PDF-"),
            Self::AnswerForCertificate => is_enveloped(file),
            Self::AnswerWithPassphrase => is_encrypted_archive(file),
        }
    }

    /// Returns the name of this kind's attachment, if it has one.
    pub fn file_name(self) -> Option<&'static str> {
        match self {
            Self::Acknowledgement => None,
            Self::Letter => Some("letter.pdf"),
            Self::AnswerForCertificate => Some("answer.zip.p7m"),
            Self::AnswerWithPassphrase => Some("answer.zip"),
        }
    }
}

/// Returns the SHA-256 of each receipt code in a text.
pub fn receipts_in(text: &str) -> Vec<Digest> {
    text.to_ascii_uppercase()
        .split(RECEIPT_PREFIX)
        .skip(1)
        .filter_map(|rest| rest.get(..RECEIPT_DIGITS))
        .filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()))
        .map(|digits| sha256(format!("{RECEIPT_PREFIX}{digits}").as_bytes()))
        .take(MAX_RECEIPTS)
        .collect()
}

/// Returns a new passphrase. It has only digits, which can be dictated in any language.
fn passphrase() -> Zeroizing<String> {
    let group = |_| u64::from_le_bytes(bailiwick_random::bytes()) % 100_000;
    let groups: [u64; PASSPHRASE_GROUPS] = std::array::from_fn(group);
    Zeroizing::new(groups.map(|group| format!("{group:05}")).join("-"))
}

/// Encrypts one file of a ZIP archive.
fn encrypt(file: &[u8], passphrase: &str) -> Result<Vec<u8>, Unspecified> {
    let salt: [u8; 16] = bailiwick_random::bytes();
    let mut keys = Zeroizing::new([0; 66]);
    let algorithm = pbkdf2::PBKDF2_HMAC_SHA1;
    let secret = passphrase.as_bytes();
    pbkdf2::derive(algorithm, ITERATIONS, &salt, secret, keys.as_mut_slice());

    // The format's counter is little-endian, unlike that of the library's CTR mode.
    let mut stream: Vec<u8> = (1_u128..)
        .take(file.len().div_ceil(16))
        .flat_map(u128::to_le_bytes)
        .collect();
    EncryptingKey::ecb(UnboundCipherKey::new(&AES_256, &keys[..32])?)?.encrypt(&mut stream)?;
    let encrypted: Vec<u8> = file.iter().zip(stream).map(|(a, b)| a ^ b).collect();

    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &keys[32..64]);
    let tag = hmac::sign(&key, &encrypted);
    Ok([&salt[..], &keys[64..], &encrypted, &tag.as_ref()[..10]].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer() -> (Vec<u8>, Parcel) {
        let records = b"%PDF-1.7 +4915112345671\n".repeat(333);
        let files = [("answer.pdf".to_owned(), records.clone())];
        let parcel = Parcel::seal(&files, None, Language::German).expect("a parcel");
        (records, parcel)
    }

    #[test]
    fn a_parcel_shows_neither_records_nor_its_code() {
        let (records, parcel) = answer();
        let text = String::from_utf8_lossy(&parcel.file);
        assert!(!text.contains("4915112345671") && receipts_in(&text).is_empty());
        assert!(parcel.kind.fits(&parcel.file));
        assert_ne!(parcel.passphrase, answer().1.passphrase);

        let entry = Entry {
            name: "answer.pdf",
            bytes: &records,
        };
        let plain = archive(&[entry]).expect("an archive");
        for kind in [
            MailKind::AnswerForCertificate,
            MailKind::AnswerWithPassphrase,
        ] {
            assert!(!kind.fits(&plain) && !kind.fits(&records), "{kind:?}");
        }
    }

    #[cfg(feature = "tools")]
    #[test]
    fn libarchive_opens_a_parcel_only_with_its_passphrase() -> anyhow::Result<()> {
        let (records, parcel) = answer();
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(&file, &parcel.file)?;

        let open = |passphrase: &str, name: &str| {
            std::process::Command::new("bsdtar")
                .args(["-xO", "--passphrase", passphrase, "-f"])
                .arg(file.path())
                .arg(name)
                .output()
        };

        let passphrase = parcel.passphrase.expect("a passphrase");
        let opened = open(&passphrase, "answer.pdf")?;
        assert!(opened.status.success() && opened.stdout == records);

        let request = String::from_utf8(open(&passphrase, "receipt.txt")?.stdout)?;
        assert_eq!(receipts_in(&request.to_lowercase()), [parcel.receipt]);
        assert!(!open("00000", "answer.pdf")?.status.success());
        Ok(())
    }
}
