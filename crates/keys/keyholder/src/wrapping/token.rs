//! Obtains an approver's master key from a PKCS#11 token. The token's key never leaves the token,
//! which only computes `HMAC-SHA256(key, salt of the folder)`. The master key is derived from that
//! value.
//!
//! Each use initialises the vendor's library and finalises it again, so that it finds the token as
//! a new process would, and keeps no session. The library is never unloaded, because it may have
//! left a thread or an exit handler behind.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use bailiwick_locks::lock;
use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::mechanism::Mechanism;
use cryptoki::object::{Attribute, AttributeType, KeyType, ObjectClass, ObjectHandle};
use cryptoki::session::{Session, UserType};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use super::pin::{PinFile, check_attempts};

/// The libraries that this process has loaded. The lock is held for a whole use, because finalising
/// a library ends all its sessions.
static LIBRARIES: Mutex<BTreeMap<PathBuf, Pkcs11>> = Mutex::new(BTreeMap::new());

/// The location of a key in a PKCS#11 token, and of the PIN for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TokenKey {
    /// The vendor's PKCS#11 library.
    pub module: PathBuf,
    /// The token's label.
    pub token: String,
    /// The label of a secret key for HMAC in the token. The token generates the key on first use.
    pub key: String,
    /// A file whose first line is the user's PIN, readable by the approver's user only.
    pub pin_file: PathBuf,
}

/// The reason why the master key could not be obtained from a token. The cause is a wrong setup or
/// a faulty token.
#[derive(Debug, thiserror::Error)]
pub enum TokenError {
    /// The PKCS#11 library or the token returned an error.
    #[error("the token, or its library, failed to {step}")]
    Refused {
        /// The operation that failed.
        step: &'static str,
        /// The library's error.
        source: Error,
    },
    /// No token has the label, or several do.
    #[error("{found} tokens have the label {label}")]
    Token {
        /// The configured name of the PKCS#11 token.
        label: String,
        /// The number of PKCS#11 tokens that have the configured name.
        found: usize,
    },
    /// No key has the label, or several do.
    #[error("{found} secret keys on the token have the label {label}")]
    Key {
        /// The configured name of the key in the PKCS#11 token.
        label: String,
        /// The number of keys in the PKCS#11 token that have the configured name.
        found: usize,
    },
    /// The key can be exported from the token, so it protects no better than a file.
    #[error(
        "key {0} can be exported from its token, so it protects nothing: use a key that cannot be \
         exported"
    )]
    Extractable(String),
    /// The PIN file cannot be read.
    #[error("cannot read the PIN file {path}")]
    Pin {
        /// The file.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The token refused the PIN.
    #[error("the token refused the PIN in {0}; correct the file before the next start")]
    PinRefused(PathBuf),
    /// The PIN was not tried, because the token has refused it before.
    #[error(
        "the token has refused the PIN in {0} before, so it was not tried again: correct the \
         file, or `touch` it if the token's PIN was changed"
    )]
    PinRefusedBefore(PathBuf),
    /// The PIN was not tried, because one more wrong PIN would lock the token.
    #[error(
        "one more wrong PIN locks token {0}, so none was tried: log in once with the token's own \
         program, then start again"
    )]
    LastAttempt(String),
    /// The token is locked, and accepts no PIN.
    #[error("token {0} is locked by wrong PINs: its security officer must set a new one")]
    PinLocked(String),
    /// The token returned a value that is not 32 bytes long.
    #[error("the token's key gave {0} bytes, not 32")]
    Length(usize),
}

impl TokenError {
    /// Returns whether a person must fix a problem with the token's PIN before the approver tries
    /// again.
    pub fn concerns_pin(&self) -> bool {
        matches!(
            self,
            Self::PinRefused(_)
                | Self::PinRefusedBefore(_)
                | Self::LastAttempt(_)
                | Self::PinLocked(_)
        )
    }
}

fn token_error_for(step: &'static str) -> impl FnOnce(Error) -> TokenError {
    move |source| TokenError::Refused { step, source }
}

impl fmt::Display for TokenKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "key {} of token {}", self.key, self.token)
    }
}

impl TokenKey {
    /// Computes the 32 bytes of `HMAC-SHA256(key, salt)` inside the token. If `make` is true and
    /// the key does not exist, generates it as sensitive and not extractable. `data` is the
    /// approver's data folder, where a refused PIN is recorded.
    ///
    /// # Errors
    /// [`TokenError`], which says what is missing or what the token refused.
    pub(super) fn compute_secret(
        &self,
        salt: &[u8; 32],
        make: bool,
        data: &Path,
    ) -> Result<Zeroizing<Vec<u8>>, TokenError> {
        let mut libraries = lock(&LIBRARIES);
        let library = match libraries.entry(self.module.clone()) {
            Entry::Occupied(loaded) => loaded.into_mut(),
            Entry::Vacant(place) => {
                place.insert(Pkcs11::new(&self.module).map_err(token_error_for("load"))?)
            }
        };

        match library.initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK)) {
            // The previous use may have failed to finalise it.
            Ok(()) | Err(Error::Pkcs11(RvError::CryptokiAlreadyInitialized, _)) => {}
            Err(source) => return Err(token_error_for("start")(source)),
        }

        let secret = self
            .open_session(library, data)
            .and_then(|session| self.sign(&session, salt, make));
        if let Err(error) = library.clone().finalize() {
            tracing::warn!(%error, "cannot finalise the token's library");
        }

        secret
    }

    fn sign(
        &self,
        session: &Session,
        salt: &[u8; 32],
        make: bool,
    ) -> Result<Zeroizing<Vec<u8>>, TokenError> {
        let key = match (self.find(session)?, make) {
            (Some(key), _) => key,
            (None, true) => self.generate_key(|template| {
                session.generate_key(&Mechanism::GenericSecretKeyGen, template)
            })?,
            (None, false) => return Err(self.key_lookup_error(0)),
        };
        self.check_not_extractable(session, key)?;

        let mac = session
            .sign(&Mechanism::Sha256Hmac, key, salt)
            .map_err(token_error_for("compute with the key"))?;
        let mac = Zeroizing::new(mac);
        match mac.len() {
            32 => Ok(mac),
            other => Err(TokenError::Length(other)),
        }
    }

    fn open_session(&self, library: &Pkcs11, data: &Path) -> Result<Session, TokenError> {
        let slots = library.get_slots_with_initialized_token();
        let mut matching_slots = Vec::new();
        for slot in slots.map_err(token_error_for("list tokens"))? {
            let info = library
                .get_token_info(slot)
                .map_err(token_error_for("report its label"))?;
            if info.label().trim_end() == self.token {
                matching_slots.push((slot, info));
            }
        }

        let [(slot, info)] = &matching_slots[..] else {
            let label = self.token.clone();
            let count = matching_slots.len();
            return Err(TokenError::Token {
                label,
                found: count,
            });
        };

        let session = library
            .open_rw_session(*slot)
            .map_err(token_error_for("open a session"))?;
        check_attempts(info)?;

        let (file, pin) = PinFile::read(&self.pin_file, data)?;
        match session.login(UserType::User, Some(&pin)) {
            Ok(()) => file.clear_refusal(),
            Err(Error::Pkcs11(RvError::UserAlreadyLoggedIn, _)) => {}
            Err(Error::Pkcs11(RvError::PinLocked, _)) => {
                return Err(TokenError::PinLocked(self.token.clone()));
            }
            Err(Error::Pkcs11(
                RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange,
                _,
            )) => return Err(file.record_refusal()),
            Err(source) => return Err(token_error_for("accept the PIN")(source)),
        }

        Ok(session)
    }

    fn label_attribute(&self) -> Attribute {
        Attribute::Label(self.key.as_bytes().to_vec())
    }

    fn key_lookup_error(&self, count: usize) -> TokenError {
        let label = self.key.clone();
        TokenError::Key {
            label,
            found: count,
        }
    }

    fn find(&self, session: &Session) -> Result<Option<ObjectHandle>, TokenError> {
        let template = [
            Attribute::Class(ObjectClass::SECRET_KEY),
            self.label_attribute(),
        ];
        let objects = session.find_objects(&template);
        match objects.map_err(token_error_for("search for the key"))?[..] {
            [] => Ok(None),
            [key] => Ok(Some(key)),
            ref several => Err(self.key_lookup_error(several.len())),
        }
    }

    /// Has `generate` make a generic secret of 32 bytes. If the token refuses that template, asks
    /// for a key of the type for HMAC-SHA256 without a length, as a YubiHSM 2 demands.
    pub(super) fn generate_key<T>(
        &self,
        mut generate: impl FnMut(&[Attribute]) -> Result<T, Error>,
    ) -> Result<T, TokenError> {
        let common = [
            Attribute::Class(ObjectClass::SECRET_KEY),
            Attribute::Token(true),
            Attribute::Private(true),
            Attribute::Sensitive(true),
            Attribute::Extractable(false),
            Attribute::Sign(true),
            self.label_attribute(),
        ];
        let mut generate_as = |kind: &[Attribute]| generate(&[&common[..], kind].concat());

        let generic = Attribute::KeyType(KeyType::GENERIC_SECRET);
        match generate_as(&[generic, Attribute::ValueLen(32.into())]) {
            // After any other error the key may exist, and a second one would share its label.
            Err(Error::Pkcs11(
                RvError::AttributeValueInvalid
                | RvError::AttributeTypeInvalid
                | RvError::TemplateInconsistent,
                _,
            )) => generate_as(&[Attribute::KeyType(KeyType::SHA256_HMAC)]),
            result => result,
        }
        .map_err(token_error_for("make a key"))
    }

    /// Checks that the key cannot be exported. An exportable key would protect no better than a
    /// file.
    fn check_not_extractable(
        &self,
        session: &Session,
        key: ObjectHandle,
    ) -> Result<(), TokenError> {
        let attribute_types = [AttributeType::Sensitive, AttributeType::Extractable];
        let attributes = session
            .get_attributes(key, &attribute_types)
            .map_err(token_error_for("describe the key"))?;
        let stays = attributes.contains(&Attribute::Sensitive(true))
            && attributes.contains(&Attribute::Extractable(false));
        if stays {
            Ok(())
        } else {
            Err(TokenError::Extractable(self.key.clone()))
        }
    }
}
