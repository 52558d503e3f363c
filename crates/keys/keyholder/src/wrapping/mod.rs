//! Encrypts an approver's private keys on disk (docs/explanation/cryptography.md section 10). Each
//! period's key is encrypted under a wrapping key of its own, and that under the approver's master
//! key. The master key comes from a passphrase (argon2id), a key file, a systemd credential, or a
//! key inside a PKCS#11 token.
//!
//! ```text
//! <data>/wrapping                        how the master is had: method, argon2id's cost, salt, check
//! <data>/<jurisdiction>/keys/<id>.key    seed, under the wrapping key      may be backed up
//! <data>/<jurisdiction>/wraps/<id>.wrap  wrapping key, under the master    never backed up
//! file = E(1, salt, AES-256-GCM(HKDF-SHA256(salt, key, E("bailiwick/v1/wrap", name)), nonce 0, aad name; secret))
//! ```
//! The name includes the jurisdiction, the id and the kind of file, so a file moved into another's
//! place does not decrypt. A period is erased by destroying its wrapping key, which also makes
//! backups of its seed useless.
//!
//! Without the master key, a copied `keys` folder or the disk of a stopped approver reveals
//! nothing. However, a passphrase or key file on the same disk protects only against a copied
//! folder, and root can read the keys from a running approver's memory.
//!
//! A change of the master key takes effect in one step, when `wrapping` is replaced. The new file
//! holds the former master keys, encrypted under the new one, until `change` has encrypted every
//! other file again.

use std::io;
use std::path::{Path, PathBuf};

use aes_gcm::aead::{Aead, Payload};
use aes_gcm::{Aes256Gcm, KeyInit};
use argon2::{Algorithm, Argon2, Params, Version};
use bailiwick_daemon::files;
use bailiwick_envelope::{Decoder, Encoder};
use hkdf::Hkdf;
use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use zeroize::Zeroizing;

pub use key_folder::KeyFolder;
pub(crate) use key_folder::key_ids;
use overwrite::replace_and_overwrite;
pub(crate) use overwrite::{is_erased, wipe, wipe_and_truncate, wipe_seed};
pub use token::{TokenError, TokenKey};

/// The size in bytes of a private key's seed.
pub(crate) const SEED: usize = 32;
/// The name of the file in a data folder that says how its master key is derived.
pub const HEADER_FILE: &str = "wrapping";
/// The name under which the former master keys are encrypted.
const FORMER: &str = "former master";
/// The minimum length of a passphrase in bytes.
pub const PASSPHRASE_BYTES: usize = 12;
/// The maximum length of a passphrase in bytes.
const PASSPHRASE_LIMIT: usize = 1024;
/// The argon2id parameters: memory in KiB, passes and lanes. They are the second recommended option
/// of RFC 9106, with one lane.
const COST: (u32, u32, u32) = (64 * 1024, 3, 1);
/// The maximum memory in KiB and passes that a `wrapping` file may specify, so that a bad file
/// cannot exhaust the machine.
const COST_CEILING: (u32, u32) = (1024 * 1024, 16);

/// The source of an approver's master key. Exactly one can be configured.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum MasterSource {
    /// A file whose first line is a passphrase. Put it on an in-memory file system.
    PassphraseFile(PathBuf),
    /// A file with 32 bytes in hexadecimal, which only the approver's user can read.
    KeyFile(PathBuf),
    /// The name of a systemd credential with 32 bytes in hexadecimal (`LoadCredentialEncrypted=`).
    Credential(String),
    /// A key inside a PKCS#11 token.
    #[serde(rename = "pkcs11")]
    Token(TokenKey),
}

impl MasterSource {
    /// Returns a sentence that tells the operator what this source protects against.
    pub fn describe_protection(&self) -> &'static str {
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

    /// Returns the file that holds the passphrase, the key or the token's PIN.
    #[cfg(feature = "full")]
    pub fn secret_file(&self) -> Option<&Path> {
        match self {
            Self::PassphraseFile(file) | Self::KeyFile(file) => Some(file),
            Self::Token(key) => Some(&key.pin_file),
            Self::Credential(_) => None,
        }
    }

    fn method_code(&self) -> u8 {
        match self {
            Self::PassphraseFile(_) => 1,
            Self::KeyFile(_) => 2,
            Self::Credential(_) => 3,
            Self::Token(_) => 4,
        }
    }
}

/// The reason why an approver cannot use the data on its disk, wrapped or not. The cause is a wrong
/// setup or a faulty disk.
#[derive(Debug, thiserror::Error)]
pub enum KeystoreError {
    /// A file cannot be read or written.
    #[error("{path}")]
    Io {
        /// The file.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// A key file or credential does not hold 64 hexadecimal digits.
    #[error(transparent)]
    KeyFile(#[from] files::KeyFileError),
    /// The passphrase is too short or too long.
    #[error("the passphrase in {0} has fewer than {PASSPHRASE_BYTES} or more than 1,024 bytes")]
    Passphrase(PathBuf),
    /// The service manager provided no credentials.
    #[error("credential {0}: CREDENTIALS_DIRECTORY is not set; start the approver under systemd")]
    NoCredentials(String),
    /// The master key could not be obtained from the token.
    #[error("{key}")]
    Token {
        /// The token and the key that were asked for.
        key: TokenKey,
        /// The token's error.
        source: Box<TokenError>,
    },
    /// The folder's keys were wrapped with a different method or master key.
    #[error("{0}: these keys were wrapped with another passphrase, key file, credential or token")]
    OtherMaster(PathBuf),
    /// A file does not have the content that its name implies.
    #[error("{path} is damaged: {reason}")]
    Damaged {
        /// The file.
        path: PathBuf,
        /// A description of the damage.
        reason: &'static str,
    },
}

impl KeystoreError {
    /// Returns whether any cause of `error` is a problem with a token's PIN. If so, restarting with
    /// the same PIN would only bring the token closer to being locked.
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

/// Returns a function that converts an I/O error into a `KeystoreError` that names `path`.
pub(crate) fn io_error_for(path: &Path) -> impl FnOnce(io::Error) -> KeystoreError {
    let path = path.to_owned();
    move |source| KeystoreError::Io { path, source }
}

/// Returns the error for a file with invalid content.
pub(crate) fn damaged_file_error(path: &Path, reason: &'static str) -> KeystoreError {
    let path = path.to_owned();
    KeystoreError::Damaged { path, reason }
}

/// An approver's master key, ready to wrap and unwrap secrets. It is zeroed on drop, is redacted in
/// `Debug`, and cannot be cloned.
pub struct Wrapping {
    master: Zeroizing<[u8; 32]>,
    /// The earlier master keys under which files may still be, one after the other. It is empty
    /// unless a change is unfinished.
    former: Zeroizing<Vec<u8>>,
}

impl Wrapping {
    /// Derives the master key of a data folder. On first use it stores the method, its cost, a salt
    /// and a check value in the folder, so that a wrong passphrase can be told apart from a damaged
    /// file.
    ///
    /// # Errors
    /// [`KeystoreError`], which names the file. Nothing has been unwrapped.
    pub fn open(
        data: &Path,
        source: &MasterSource,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, KeystoreError> {
        match read(&data.join(HEADER_FILE))? {
            Some(_) => Self::reopen(data, source),
            None => Self::create(data, source, Zeroizing::default(), rng),
        }
    }

    /// Works like [`Wrapping::open`], but only for a folder that has a master key already.
    ///
    /// # Errors
    /// [`KeystoreError`], which names the file.
    pub fn reopen(data: &Path, source: &MasterSource) -> Result<Self, KeystoreError> {
        let path = data.join(HEADER_FILE);
        let header = WrappingHeader::read(&path)?;
        if header.method != source.method_code() {
            return Err(KeystoreError::OtherMaster(path));
        }

        let secret = read_master_secret(source, &header.salt, false, data)?;
        let master = header.derive_master_key(&secret, &path)?;
        if header.check != *derive_key(&master, &header.salt, "check") {
            return Err(KeystoreError::OtherMaster(path));
        }

        let former = match &header.former {
            Some(sealed) => unseal(&master, FORMER, sealed)
                .ok_or_else(|| damaged_file_error(&path, "its former master keys do not open"))?,
            None => Zeroizing::default(),
        };
        Ok(Self { master, former })
    }

    /// Gives a folder a new master key from `source`, which also opens the files under `former`.
    fn create(
        data: &Path,
        source: &MasterSource,
        former: Zeroizing<Vec<u8>>,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, KeystoreError> {
        let path = data.join(HEADER_FILE);
        let mut header = WrappingHeader::generate(source, rng);
        let secret = read_master_secret(source, &header.salt, true, data)?;
        // Existing keys are entrusted only to a source that gives the same secret again. A token
        // could forget its new key at the end of the session.
        if !former.is_empty() && secret != read_master_secret(source, &header.salt, false, data)? {
            return Err(KeystoreError::OtherMaster(path));
        }
        let master = header.derive_master_key(&secret, &path)?;
        header.check = *derive_key(&master, &header.salt, "check");
        header.former = (!former.is_empty()).then(|| seal(&master, FORMER, &former, rng));
        replace_and_overwrite(&path, &header.to_bytes()).map_err(io_error_for(&path))?;
        Ok(Self { master, former })
    }

    /// Makes the folder open with `source`, and no longer with the source of this master key.
    fn hand_over(&self, data: &Path, source: &MasterSource) -> Result<Self, KeystoreError> {
        let former = Zeroizing::new([&self.master[..], &self.former[..]].concat());
        Self::create(data, source, former, &mut bailiwick_random::rng())
    }

    fn masters(&self) -> impl Iterator<Item = &[u8; 32]> {
        std::iter::once(&*self.master).chain(self.former.as_chunks::<32>().0)
    }

    /// Encrypts a secret under the master key, bound to `name`.
    pub fn seal(&self, name: &str, secret: &[u8], rng: &mut impl CryptoRng) -> Vec<u8> {
        seal(&self.master, name, secret, rng)
    }

    /// Decrypts the output of [`Wrapping::seal`] for the same name. Returns `None` for any other
    /// input.
    pub fn unseal(&self, name: &str, sealed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        self.masters().find_map(|key| unseal(key, name, sealed))
    }
}

bailiwick_types::debug_as!(Wrapping: "Wrapping(redacted)");

/// The content of the file `wrapping`: `E(1, method, memory in KiB, passes, lanes, salt, check)`.
/// During a change, the version is 2, and the encrypted former master keys follow.
struct WrappingHeader {
    method: u8,
    cost: (u32, u32, u32),
    salt: [u8; 32],
    check: [u8; 32],
    former: Option<Vec<u8>>,
}

impl WrappingHeader {
    fn generate(source: &MasterSource, rng: &mut impl CryptoRng) -> Self {
        let mut salt = [0; 32];
        rng.fill_bytes(&mut salt);
        Self {
            method: source.method_code(),
            cost: COST,
            salt,
            check: [0; 32],
            former: None,
        }
    }

    fn read(path: &Path) -> Result<Self, KeystoreError> {
        let bytes = files::read_checked(path).map_err(io_error_for(path))?;
        Self::from_bytes(&bytes)
            .ok_or_else(|| damaged_file_error(path, "it does not say how the keys were wrapped"))
    }

    fn to_bytes(&self) -> Vec<u8> {
        let mut encoder = Encoder::new();
        let (memory, passes, lanes) = self.cost;
        let version = if self.former.is_some() { 2 } else { 1 };
        encoder.u8(version).u8(self.method);
        encoder.u32(memory).u32(passes).u32(lanes);
        encoder.bytes(&self.salt).bytes(&self.check);
        if let Some(sealed) = &self.former {
            encoder.bytes(sealed);
        }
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
            former: match version {
                1 => None,
                2 => Some(decoder.bytes("wrapping.former").ok()?.to_vec()),
                _ => return None,
            },
        };

        decoder.finish().ok()?;
        let bounded = memory <= COST_CEILING.0 && passes <= COST_CEILING.1 && lanes == COST.2;
        bounded.then_some(note)
    }

    /// Derives the master key, with argon2id from a passphrase, or with HKDF from 32 random bytes.
    fn derive_master_key(
        &self,
        secret: &[u8],
        path: &Path,
    ) -> Result<Zeroizing<[u8; 32]>, KeystoreError> {
        let mut master = Zeroizing::new([0; 32]);
        if self.method != 1 {
            let key = secret
                .try_into()
                .expect("a key file or token gives 32 bytes");
            return Ok(derive_key(&Zeroizing::new(key), &self.salt, "master"));
        }
        let damaged = |_| damaged_file_error(path, "its cost is not valid for argon2id");
        let (memory, passes, lanes) = self.cost;
        let cost = Params::new(memory, passes, lanes, Some(32)).map_err(damaged)?;
        Argon2::new(Algorithm::Argon2id, Version::V0x13, cost)
            .hash_password_into(secret, &self.salt, master.as_mut_slice())
            .map_err(damaged)?;
        Ok(master)
    }
}

/// Reads the secret from which the master key is derived. A token may generate its key only if
/// `first` is true.
fn read_master_secret(
    source: &MasterSource,
    salt: &[u8; 32],
    first: bool,
    data: &Path,
) -> Result<Zeroizing<Vec<u8>>, KeystoreError> {
    let path = match source {
        MasterSource::PassphraseFile(path) => return read_passphrase(path),
        MasterSource::KeyFile(path) => path.clone(),
        MasterSource::Credential(name) => {
            let folder = std::env::var_os("CREDENTIALS_DIRECTORY")
                .ok_or_else(|| KeystoreError::NoCredentials(name.clone()))?;
            PathBuf::from(folder).join(name)
        }
        MasterSource::Token(key) => {
            return key
                .compute_secret(salt, first, data)
                .map_err(|source| KeystoreError::Token {
                    key: key.clone(),
                    source: Box::new(source),
                });
        }
    };

    Ok(Zeroizing::new(files::read_secret(&path)?.to_vec()))
}

fn read_passphrase(path: &Path) -> Result<Zeroizing<Vec<u8>>, KeystoreError> {
    let content = Zeroizing::new(std::fs::read(path).map_err(io_error_for(path))?);
    let line = content.split(|byte| *byte == b'\n').next().unwrap_or(&[]);
    if (PASSPHRASE_BYTES..=PASSPHRASE_LIMIT).contains(&line.len()) {
        Ok(Zeroizing::new(line.to_vec()))
    } else {
        Err(KeystoreError::Passphrase(path.to_owned()))
    }
}

/// Returns `HKDF-SHA256(salt, key, E("bailiwick/v1/wrap", name))`.
fn derive_key(key: &[u8; 32], salt: &[u8; 32], name: &str) -> Zeroizing<[u8; 32]> {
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
    let derived = derive_key(key, &salt, name);
    let payload = Payload {
        msg: secret,
        aad: name.as_bytes(),
    };
    // A zero nonce is safe, because the key is derived with a fresh salt and encrypts only this
    // message.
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
    let derived = derive_key(key, &salt, name);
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

/// Reads a file into memory that is zeroed on drop. Returns `None` if the file does not exist.
pub(crate) fn read(path: &Path) -> Result<Option<Zeroizing<Vec<u8>>>, KeystoreError> {
    let bytes = files::optional(files::read_checked(path)).map_err(io_error_for(path))?;
    Ok(bytes.map(Zeroizing::new))
}

#[cfg(feature = "full")]
pub mod change;
mod key_folder;
pub mod keys_at_rest;
mod overwrite;
mod pin;
pub mod rescue;
mod token;

#[cfg(test)]
pub(crate) mod change_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod token_tests;
