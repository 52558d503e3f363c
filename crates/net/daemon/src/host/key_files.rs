//! Reads and writes key files, and reads recipients' public cards. A key file holds a 32-byte
//! secret in hexadecimal, is written only once, and is readable only by its owner.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use bailiwick_envelope::pseudonym_keys::KEYS;
use bailiwick_envelope::request::Recipient;
use bailiwick_envelope::{EncapsulationKey, SigningKey};
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Digest, Minute, Name, Timestamp};
use zeroize::Zeroizing;

use super::files::sync_parent;

/// A key file that cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// The file cannot be read or written.
    #[error("key file {path}")]
    Io {
        /// The file.
        path: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// The file's content is not 64 hexadecimal digits.
    #[error("key file {path} does not hold 64 hexadecimal digits")]
    Form {
        /// The file.
        path: PathBuf,
    },
}

/// The version of the first key in a pseudonym key's file.
pub const PSEUDONYM_VERSION: u16 = 1;

/// Reads 32 secret bytes.
///
/// # Errors
/// [`KeyFileError`] names the file.
pub fn read_secret(path: &Path) -> Result<Zeroizing<[u8; 32]>, KeyFileError> {
    let io = |source| KeyFileError::Io {
        path: path.to_owned(),
        source,
    };
    let text = Zeroizing::new(std::fs::read_to_string(path).map_err(io)?);
    let mut bytes = Zeroizing::new([0; 32]);
    hex::decode_to_slice(text.trim(), bytes.as_mut_slice()).map_err(|_| KeyFileError::Form {
        path: path.to_owned(),
    })?;
    Ok(bytes)
}

/// The content of a pseudonym key's file. The first line has the first key. Each further line has a
/// later key, a space, and the time before which it does not start.
pub struct PseudonymSecrets {
    /// The first key.
    pub first: Zeroizing<[u8; 32]>,
    /// The later keys, oldest first, each with its earliest start.
    pub successors: Vec<(Zeroizing<[u8; 32]>, Minute)>,
}

impl PseudonymSecrets {
    /// Returns the keys in the form that computes pseudonyms.
    pub fn to_key(&self) -> PseudonymKey {
        let first = PseudonymKey::new(PSEUDONYM_VERSION, *self.first);
        self.successors.iter().fold(first, |key, (secret, start)| {
            key.with_successor(secret, *start)
        })
    }

    fn parse(text: &str) -> Option<Self> {
        let secret = |digits: &str| {
            let mut bytes = Zeroizing::new([0; 32]);
            hex::decode_to_slice(digits.trim(), bytes.as_mut_slice()).ok()?;
            Some(bytes)
        };
        let later_key = |line: &str| {
            let (digits, time) = line.trim().split_once(' ')?;
            Some((
                secret(digits)?,
                Timestamp::parse_rfc3339(time).ok()?.minute(),
            ))
        };

        let mut lines = text.trim().lines();
        let first = secret(lines.next()?)?;
        let successors: Vec<_> = lines.map(later_key).collect::<Option<_>>()?;
        let is_valid = successors.len() < usize::from(KEYS)
            && successors.is_sorted_by_key(|(_, start)| *start);
        is_valid.then_some(Self { first, successors })
    }
}

/// Reads the secrets in the file of a jurisdiction's pseudonym key.
///
/// # Errors
/// [`KeyFileError`] names the file.
pub fn read_pseudonym_secrets(path: &Path) -> Result<PseudonymSecrets, KeyFileError> {
    let path = path.to_owned();
    match std::fs::read_to_string(&path).map(Zeroizing::new) {
        Ok(text) => PseudonymSecrets::parse(&text).ok_or(KeyFileError::Form { path }),
        Err(source) => Err(KeyFileError::Io { path, source }),
    }
}

/// Reads all keys of a jurisdiction's pseudonyms.
///
/// # Errors
/// [`KeyFileError`] names the file.
pub fn read_pseudonym_key(path: &Path) -> Result<PseudonymKey, KeyFileError> {
    Ok(read_pseudonym_secrets(path)?.to_key())
}

/// Writes 32 secret bytes to a new file that only its owner reads.
///
/// # Errors
/// [`KeyFileError::Io`], also when the file exists: a key is never overwritten.
pub fn write_secret(path: &Path, secret: &[u8; 32]) -> Result<(), KeyFileError> {
    let io = |source| KeyFileError::Io {
        path: path.to_owned(),
        source,
    };
    let text = Zeroizing::new(hex::encode(secret) + "\n");
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .map_err(io)?;
    file.write_all(text.as_bytes())
        .and_then(|()| file.sync_all())
        .map_err(io)?;
    sync_parent(path).map_err(io)
}

/// Reads a signing key.
///
/// # Errors
/// [`KeyFileError`] names the file.
pub fn read_signing_key(path: &Path) -> Result<SigningKey, KeyFileError> {
    read_secret(path).map(|secret| SigningKey::from_bytes(&secret))
}

/// The reason that a recipient's card, the file with its name and public key, cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum CardError {
    /// The file with the recipient's public key cannot be read.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The file with the recipient's public key has the wrong format.
    #[error(transparent)]
    Form(#[from] toml::de::Error),
    /// The public key in the recipient's file is not hexadecimal.
    #[error("key: {0}")]
    Digits(#[from] hex::FromHexError),
    /// The key in the recipient's file is not a valid public key.
    #[error("key: {0}")]
    Key(#[from] bailiwick_envelope::DecodeError),
}

#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct Card {
    name: Name,
    certificate: Digest,
    key: String,
}

/// Reads a recipient's public key card, as `bailiwick key generate recipient` writes it.
///
/// # Errors
/// [`CardError`].
pub fn read_recipient(path: &Path) -> Result<Recipient, CardError> {
    let card: Card = toml::from_str(&std::fs::read_to_string(path)?)?;
    Ok(Recipient {
        name: card.name,
        key: EncapsulationKey::new(&hex::decode(&card.key)?)?,
        certificate: card.certificate,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pseudonym_key_file_is_read_whole_or_not_at_all() {
        let key = "ab".repeat(32);
        let count = |rest: &str| {
            Some(
                PseudonymSecrets::parse(&format!("{key}\n{rest}"))?
                    .to_key()
                    .count(),
            )
        };
        let line = |day| format!("{key} 2030-01-0{day}T00:00:00Z\n");
        assert_eq!(count(""), Some(1));
        assert_eq!(count(&(line(1) + &line(2))), Some(3));
        for wrong in [line(2) + &line(1), line(0), key.clone(), line(1).repeat(16)] {
            assert_eq!(count(&wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_key_is_never_overwritten_and_only_its_owner_reads_it() {
        use std::os::unix::fs::PermissionsExt;
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("key");
        write_secret(&path, &[7; 32]).expect("written");
        assert_eq!(*read_secret(&path).expect("read"), [7; 32]);
        assert!(write_secret(&path, &[8; 32]).is_err());
        let mode = std::fs::metadata(&path)
            .expect("there")
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, 0o600);
    }
}
