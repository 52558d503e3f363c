//! Private keys at rest (docs/cryptography.md section 10): each period's key is wrapped by a key of
//! its own, and that one by the approver's master, which comes from a passphrase (argon2id), a key
//! file, a systemd credential, or a key inside a PKCS#11 token.
//!
//! ```text
//! <data>/wrapping                        how the master is had: method, argon2id's cost, salt, check
//! <data>/<jurisdiction>/keys/<id>.key    seed, under the wrapping key      may be backed up
//! <data>/<jurisdiction>/wraps/<id>.wrap  wrapping key, under the master    never backed up
//! file = E(1, salt, AES-256-GCM(HKDF-SHA256(salt, key, E("bailiwick/v1/wrap", name)), nonce 0, aad name; secret))
//! ```
//! The name says jurisdiction, id and kind, so that a file in another's place does not open. To erase a
//! period is to destroy its wrapping key: what a backup has of it opens no more.
//!
//! What it gives: a copied `keys` folder, or a disk that is read while the approver is off, says
//! nothing without the master. What it does not: a passphrase or key file on the same disk protects
//! against a copied folder only, and whoever is root while the approver runs reads its memory.

use std::io;
use std::path::{Path, PathBuf};

use aes_gcm::aead::{Aead, Payload};
use aes_gcm::{Aes256Gcm, KeyInit};
use argon2::{Algorithm, Argon2, Params, Version};
use bailiwick_envelope::{Decoder, Encoder};
use bailiwick_service::files;
use hkdf::Hkdf;
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use zeroize::Zeroizing;

pub use key_folder::KeyFolder;
pub(crate) use key_folder::key_ids;
pub(crate) use overwrite::{empty, is_erased, wipe, wipe_seed};
pub use token::{TokenError, TokenKey};

/// Bytes of a private key's seed.
pub(crate) const SEED: usize = 32;
/// Least bytes of a passphrase.
pub const PASSPHRASE_BYTES: usize = 12;
/// Longest passphrase file in bytes.
const PASSPHRASE_LIMIT: usize = 1024;
/// argon2id's memory in KiB, passes and lanes: the second choice of RFC 9106, with one lane.
const COST: (u32, u32, u32) = (64 * 1024, 3, 1);
/// The most memory in KiB and passes that a `wrapping` file may ask for: it is no denial of service.
const COST_CEILING: (u32, u32) = (1024 * 1024, 16);

/// Where the master comes from: exactly one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum MasterSource {
    /// A file with a passphrase; its first line counts. Put it on a memory file system.
    PassphraseFile(PathBuf),
    /// A file with 32 bytes, hexadecimal, that only the approver's user reads.
    KeyFile(PathBuf),
    /// The name of a systemd credential with 32 bytes, hexadecimal (`LoadCredentialEncrypted=`).
    Credential(String),
    /// A key inside a PKCS#11 token.
    #[serde(rename = "pkcs11")]
    Token(TokenKey),
}

impl MasterSource {
    /// What this choice protects, in a sentence for the operator.
    pub fn protects(&self) -> &'static str {
        match self {
            Self::PassphraseFile(_) => {
                "a stolen disk or backup is useless without the passphrase, unless the passphrase \
                 can be guessed"
            }
            Self::KeyFile(_) => {
                "a copy of the data folder is useless without the key file; a copy of the whole \
                 disk is not, if the key file is on it"
            }
            Self::Credential(_) => {
                "a stolen disk is useless without this machine's TPM or host key, with which \
                 systemd-creds encrypted the master key"
            }
            Self::Token(_) => {
                "a stolen disk or backup is useless without the token and its PIN; the token's \
                 key never leaves the token"
            }
        }
    }

    fn code(&self) -> u8 {
        match self {
            Self::PassphraseFile(_) => 1,
            Self::KeyFile(_) => 2,
            Self::Credential(_) => 3,
            Self::Token(_) => 4,
        }
    }
}

/// Why an approver cannot use what it keeps on its disk, wrapped or not: the operator's or the disk's fault.
#[derive(Debug, thiserror::Error)]
pub enum KeystoreError {
    /// A file cannot be read or written.
    #[error("{path}")]
    Io {
        /// The file.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// A key file or credential does not hold 64 hexadecimal digits.
    #[error(transparent)]
    KeyFile(#[from] files::KeyFileError),
    /// The passphrase is too short or too long.
    #[error("the passphrase in {0} has fewer than {PASSPHRASE_BYTES} or more than 1,024 bytes")]
    Passphrase(PathBuf),
    /// The service manager gave no credentials.
    #[error("credential {0}: CREDENTIALS_DIRECTORY is not set; start the approver under systemd")]
    NoCredentials(String),
    /// The token gives no master.
    #[error("{key}")]
    Token {
        /// Which key of which token.
        key: TokenKey,
        /// Why.
        source: Box<TokenError>,
    },
    /// The folder's keys are wrapped by another method, or another master.
    #[error("{0}: these keys were wrapped with another passphrase, key file, credential or token")]
    OtherMaster(PathBuf),
    /// A file is not what its name says.
    #[error("{path} is damaged: {reason}")]
    Damaged {
        /// The file.
        path: PathBuf,
        /// How.
        reason: &'static str,
    },
}

impl KeystoreError {
    /// Whether a token's PIN is in the way, among the causes of `error`: then another start with the same
    /// PIN only brings the token closer to being locked.
    pub fn concerns_pin(error: &anyhow::Error) -> bool {
        error
            .chain()
            .filter_map(|cause| {
                cause
                    .downcast_ref::<Box<TokenError>>()
                    .map(Box::as_ref)
                    .or_else(|| cause.downcast_ref::<TokenError>())
            })
            .any(TokenError::concerns_pin)
    }
}

/// Turns the disk's error into one that names the file.
pub(crate) fn io_at(path: &Path) -> impl FnOnce(io::Error) -> KeystoreError {
    let path = path.to_owned();
    move |source| KeystoreError::Io { path, source }
}

/// The error of a file that is not what its name says.
pub(crate) fn damaged(path: &Path, reason: &'static str) -> KeystoreError {
    let path = path.to_owned();
    KeystoreError::Damaged { path, reason }
}

/// An approver's master, ready to wrap and unwrap. Zeroed on drop, redacted `Debug`, no `Clone`.
pub struct Wrapping {
    master: Zeroizing<[u8; 32]>,
}

impl Wrapping {
    /// The master of a data folder. The first time, the folder notes the method, its cost, a salt and
    /// a check value, so that a wrong passphrase is told from a damaged file.
    ///
    /// # Errors
    /// [`KeystoreError`] names the file; nothing was unwrapped.
    pub fn open(
        data: &Path,
        source: &MasterSource,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, KeystoreError> {
        let path = data.join("wrapping");
        let (mut note, known) = match read(&path)? {
            Some(bytes) => {
                let note = WrappingHeader::from_bytes(&bytes)
                    .ok_or_else(|| damaged(&path, "it does not say how the keys were wrapped"))?;
                (note, true)
            }
            None => (WrappingHeader::draw(source, rng), false),
        };
        if note.method != source.code() {
            return Err(KeystoreError::OtherMaster(path));
        }
        let wrapping = Self {
            master: note.derive(&secret_of(source, &note.salt, !known, data)?, &path)?,
        };
        let check = derive(&wrapping.master, &note.salt, "check");
        if !known {
            note.check = *check;
            files::replace(&path, &note.to_bytes()).map_err(io_at(&path))?;
        } else if note.check != *check {
            return Err(KeystoreError::OtherMaster(path));
        }
        Ok(wrapping)
    }

    /// Wraps a secret under the master and a name.
    pub fn seal(&self, name: &str, secret: &[u8], rng: &mut impl CryptoRng) -> Vec<u8> {
        seal(&self.master, name, secret, rng)
    }

    /// Unwraps what [`Wrapping::seal`] made under the same name; `None` for anything else.
    pub fn unseal(&self, name: &str, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        unseal(&self.master, name, sealed)
    }
}

bailiwick_types::debug_as!(Wrapping: "Wrapping(redacted)");

/// The file `wrapping`: `E(1, method, memory in KiB, passes, lanes, salt, check)`.
struct WrappingHeader {
    method: u8,
    cost: (u32, u32, u32),
    salt: [u8; 32],
    check: [u8; 32],
}

impl WrappingHeader {
    fn draw(source: &MasterSource, rng: &mut impl CryptoRng) -> Self {
        let mut salt = [0; 32];
        rng.fill_bytes(&mut salt);
        Self {
            method: source.code(),
            cost: COST,
            salt,
            check: [0; 32],
        }
    }

    fn to_bytes(&self) -> Vec<u8> {
        let mut encoder = Encoder::new();
        let (memory, passes, lanes) = self.cost;
        encoder.u8(1).u8(self.method);
        encoder.u32(memory).u32(passes).u32(lanes);
        encoder.bytes(&self.salt).bytes(&self.check);
        encoder.finish()
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let mut decoder = Decoder::new(bytes);
        let version = decoder.u8("wrapping.version").ok()?;
        let method = decoder.u8("wrapping.method").ok()?;
        let memory = decoder.u32("wrapping.memory").ok()?;
        let passes = decoder.u32("wrapping.passes").ok()?;
        let lanes = decoder.u32("wrapping.lanes").ok()?;
        let note = Self {
            method,
            cost: (memory, passes, lanes),
            salt: decoder.array("wrapping.salt").ok()?,
            check: decoder.array("wrapping.check").ok()?,
        };
        decoder.finish().ok()?;
        let bounded = memory <= COST_CEILING.0 && passes <= COST_CEILING.1 && lanes == COST.2;
        (version == 1 && bounded).then_some(note)
    }

    /// The master: argon2id of a passphrase; of 32 random bytes, their own HKDF.
    fn derive(&self, secret: &[u8], path: &Path) -> Result<Zeroizing<[u8; 32]>, KeystoreError> {
        let mut master = Zeroizing::new([0; 32]);
        if self.method != 1 {
            let key = secret
                .try_into()
                .expect("a key file or token gives 32 bytes");
            return Ok(derive(&Zeroizing::new(key), &self.salt, "master"));
        }
        let damaged = |_| damaged(path, "its cost is not valid for argon2id");
        let (memory, passes, lanes) = self.cost;
        let cost = Params::new(memory, passes, lanes, Some(32)).map_err(damaged)?;
        Argon2::new(Algorithm::Argon2id, Version::V0x13, cost)
            .hash_password_into(secret, &self.salt, master.as_mut_slice())
            .map_err(damaged)?;
        Ok(master)
    }
}

/// What the master is derived from. A token makes its key the first time only.
fn secret_of(
    source: &MasterSource,
    salt: &[u8; 32],
    first: bool,
    data: &Path,
) -> Result<Zeroizing<Vec<u8>>, KeystoreError> {
    let path = match source {
        MasterSource::PassphraseFile(path) => return passphrase(path),
        MasterSource::KeyFile(path) => path.clone(),
        MasterSource::Credential(name) => {
            let folder = std::env::var_os("CREDENTIALS_DIRECTORY")
                .ok_or_else(|| KeystoreError::NoCredentials(name.clone()))?;
            PathBuf::from(folder).join(name)
        }
        MasterSource::Token(key) => {
            return key
                .secret(salt, first, data)
                .map_err(|source| KeystoreError::Token {
                    key: key.clone(),
                    source: Box::new(source),
                });
        }
    };
    Ok(Zeroizing::new(files::read_secret(&path)?.to_vec()))
}

fn passphrase(path: &Path) -> Result<Zeroizing<Vec<u8>>, KeystoreError> {
    let content = Zeroizing::new(std::fs::read(path).map_err(io_at(path))?);
    let line = content.split(|byte| *byte == b'\n').next().unwrap_or(&[]);
    if (PASSPHRASE_BYTES..=PASSPHRASE_LIMIT).contains(&line.len()) {
        Ok(Zeroizing::new(line.to_vec()))
    } else {
        Err(KeystoreError::Passphrase(path.to_owned()))
    }
}

/// `HKDF-SHA256(salt, key, E("bailiwick/v1/wrap", name))`.
fn derive(key: &[u8; 32], salt: &[u8; 32], name: &str) -> Zeroizing<[u8; 32]> {
    let mut info = Encoder::new();
    info.text("bailiwick/v1/wrap").text(name);
    let mut derived = Zeroizing::new([0; 32]);
    Hkdf::<Sha256>::new(Some(salt), key)
        .expand(info.as_bytes(), derived.as_mut_slice())
        .expect("HKDF-SHA256 gives 32 bytes");
    derived
}

fn seal(key: &[u8; 32], name: &str, secret: &[u8], rng: &mut impl CryptoRng) -> Vec<u8> {
    let mut salt = [0; 32];
    rng.fill_bytes(&mut salt);
    let derived = derive(key, &salt, name);
    let payload = Payload {
        msg: secret,
        aad: name.as_bytes(),
    };
    // The derived key has a fresh salt and seals this one message: hence the zero nonce.
    let sealed = Aes256Gcm::new((&*derived).into()).encrypt(&[0; 12].into(), payload);
    let mut encoder = Encoder::new();
    encoder.u8(1).bytes(&salt);
    encoder.bytes(&sealed.expect("a key is far below the cipher's limit"));
    encoder.finish()
}

fn unseal(key: &[u8; 32], name: &str, file: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let mut decoder = Decoder::new(file);
    let version = decoder.u8("wrapped.version").ok()?;
    let salt = decoder.array("wrapped.salt").ok()?;
    let sealed = decoder.bytes("wrapped.sealed").ok()?;
    decoder.finish().ok()?;
    let derived = derive(key, &salt, name);
    let payload = Payload {
        msg: sealed,
        aad: name.as_bytes(),
    };
    Aes256Gcm::new((&*derived).into())
        .decrypt(&[0; 12].into(), payload)
        .ok()
        .filter(|_| version == 1)
        .map(Zeroizing::new)
}

/// What a file holds, if it is there.
pub(crate) fn read(path: &Path) -> Result<Option<Zeroizing<Vec<u8>>>, KeystoreError> {
    let bytes = files::optional(std::fs::read(path)).map_err(io_at(path))?;
    Ok(bytes.map(Zeroizing::new))
}

mod key_folder;
pub mod keys_at_rest;
mod overwrite;
mod pin;
mod token;

#[cfg(test)]
mod tests;
