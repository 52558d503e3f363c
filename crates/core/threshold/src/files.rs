//! Seals and opens the files attached to an order (docs/explanation/cryptography.md section 10).
//! Their key is derived from the order's document, so the members' reviewers can read them but the
//! vaults that store them cannot.

use bailiwick_envelope::found::{FOUND_FILE, FoundAccounts};
use bailiwick_envelope::order::{OrderDocument, SealedFile};
use bailiwick_envelope::{Canonical, DecodeError, sha256};
use rand_core::CryptoRng;

use crate::hpke::{self, DecapsulationKey, OpenError, SealToError};

/// The reason that an order's file is rejected. A vault or the service that entered the order is at
/// fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpenFileError {
    /// The file was sealed for another order or under another number.
    #[error(transparent)]
    Sealed(#[from] OpenError),
    /// The file's hash or number is not the one that the order's document gives.
    #[error("the file is not the one that came with the order")]
    Other,
    /// The attachment that lists the accounts found by a search for the order's phone numbers or IP
    /// addresses cannot be decoded.
    #[error("the file does not say who was found")]
    Malformed(#[from] DecodeError),
}

fn key(document: &OrderDocument) -> DecapsulationKey {
    DecapsulationKey::from_bytes(&document.files_seed())
}

/// Seals the attachment with this number in the order's document.
///
/// # Errors
/// [`SealToError`] if the file is too long for one HPKE message.
pub fn seal_file(
    rng: &mut impl CryptoRng,
    document: &OrderDocument,
    number: u8,
    file: &[u8],
) -> Result<SealedFile, SealToError> {
    let info = SealedFile::info(&document.digest(), number);
    let sealed = hpke::seal(rng, &key(document).encapsulation_key(), &info, file)?;
    Ok(SealedFile {
        number,
        sealed: sealed.into(),
    })
}

/// Opens an attachment, and checks its hash against the order's document.
///
/// # Errors
/// [`OpenFileError`].
pub fn open_file(document: &OrderDocument, file: &SealedFile) -> Result<Vec<u8>, OpenFileError> {
    let info = SealedFile::info(&document.digest(), file.number);
    let opened = hpke::open(&key(document), &info, &file.sealed)?;
    match document.attachments.get(usize::from(file.number)) {
        Some(expected) if *expected == sha256(&opened) => Ok(opened.to_vec()),
        _ => Err(OpenFileError::Other),
    }
}

/// Opens [`FOUND_FILE`], which proves which accounts were found for an order's phone numbers and
/// addresses. The document has no hash of this file, because each proof in it is verified
/// separately.
///
/// # Errors
/// [`OpenFileError`].
pub fn open_search_results(
    document: &OrderDocument,
    file: &SealedFile,
) -> Result<FoundAccounts, OpenFileError> {
    if file.number != FOUND_FILE {
        return Err(OpenFileError::Other);
    }
    let info = SealedFile::info(&document.digest(), file.number);
    let opened = hpke::open(&key(document), &info, &file.sealed)?;
    Ok(FoundAccounts::from_bytes(&opened)?)
}

#[cfg(test)]
mod tests {
    use rand::SeedableRng;
    use rand::rngs::StdRng;

    use super::*;

    #[test]
    fn files_open_with_their_order_only_and_in_their_place() {
        let files = [b"%PDF-1.7".as_slice(), b"a signature"];
        let mut document = OrderDocument {
            reference: "2026/4711".to_owned(),
            pseudonym_version: 1,
            accounts: vec!["account-4711".to_owned()],
            attachments: files.map(sha256).to_vec(),
            salt: [1; 32],
            case: None,
        };

        let mut rng = StdRng::from_seed([2; 32]);
        let mut seal = |document: &OrderDocument, number: u8, file| {
            seal_file(&mut rng, document, number, file).expect("a short file")
        };
        let mut sealed = seal(&document, 1, files[1]);
        assert_eq!(open_file(&document, &sealed), Ok(files[1].to_vec()));

        sealed.number = 0;
        assert_eq!(open_file(&document, &sealed), Err(OpenError.into()));
        let other = seal(&document, 0, files[1]);
        assert_eq!(open_file(&document, &other), Err(OpenFileError::Other));

        sealed.number = 1;
        document.salt = [3; 32];
        assert_eq!(open_file(&document, &sealed), Err(OpenError.into()));
    }
}
