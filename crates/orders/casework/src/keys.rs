//! Writes and reads key files. A private key is stored as 64 hexadecimal digits, and is never
//! overwritten. A recipient's public key is stored as a card:
//!
//! ```text
//! name = "desk-1"                     # its id, as in its certificate name
//! certificate = "<64 hex digits>"     # SHA-256 of the certificate that vouches for the key
//! key = "<2,432 hex digits>"          # X-Wing encapsulation key, 1,216 bytes
//! ```

use std::path::{Path, PathBuf};

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{read_recipient, write_secret};
use bailiwick_envelope::request::Recipient;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SigningKey};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Name};
use serde::Serialize;

/// A recipient's card: the file with its name and public key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct RecipientCard {
    /// The recipient's id, as it appears in the name in its certificate.
    pub name: Name,
    /// SHA-256 of the certificate that vouches for the key.
    pub certificate: Digest,
    /// The X-Wing encapsulation key, hexadecimal.
    pub key: String,
}

impl RecipientCard {
    /// Creates the card for a recipient's public key.
    pub fn new(name: Name, certificate: Digest, key: &EncapsulationKey) -> Self {
        Self {
            name,
            certificate,
            key: hex::encode(key.as_bytes()),
        }
    }

    /// Reads a card.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that names the file and the problem.
    pub fn load(path: &Path) -> Result<Recipient, Failure> {
        read_recipient(path).for_file(path)
    }

    /// Returns the path of the card that belongs to a private key file.
    pub fn beside(private: &Path) -> PathBuf {
        private.with_extension("card.toml")
    }
}

/// Generates an Ed25519 key pair, writes the private key to a new file, and returns the public key.
///
/// # Errors
/// Fails if the file exists or cannot be written.
pub fn generate_signing_key(path: &Path) -> anyhow::Result<IdentityKey> {
    let secret = bailiwick_random::bytes::<32>();
    write_secret(path, &secret)?;
    Ok(IdentityKey::of(&SigningKey::from_bytes(&secret)))
}

/// Generates an X-Wing key pair, writes the private key to a new file, and returns the public key.
///
/// # Errors
/// Fails if the file exists or cannot be written.
pub fn generate_recipient_key(path: &Path) -> anyhow::Result<EncapsulationKey> {
    let secret = bailiwick_random::bytes::<32>();
    write_secret(path, &secret)?;
    Ok(DecapsulationKey::from_bytes(&secret).encapsulation_key())
}

/// Generates the rights panel's key pair, writes the private key to a new file, and returns the
/// public key as trust files have it.
///
/// # Errors
/// Fails if the file exists or cannot be written.
pub fn generate_panel_key(path: &Path) -> anyhow::Result<String> {
    Ok(hex::encode(generate_recipient_key(path)?.as_bytes()))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_daemon::files::read_secret;

    use super::*;

    #[test]
    fn a_recipients_card_and_private_key_belong_together() {
        let folder = tempfile::tempdir().unwrap();
        let private = folder.path().join("desk-1.key");
        let key = generate_recipient_key(&private).unwrap();
        let card = RecipientCard::new("desk-1".parse().unwrap(), Digest([7; 32]), &key);
        let path = RecipientCard::beside(&private);
        std::fs::write(&path, toml::to_string(&card).unwrap()).unwrap();
        let recipient = RecipientCard::load(&path).unwrap();
        let secret = read_secret(&private).unwrap();
        let key = DecapsulationKey::from_bytes(&secret);
        assert_eq!(recipient.key, key.encapsulation_key());
        assert!(
            generate_recipient_key(&private).is_err(),
            "a key is never overwritten"
        );
    }

    #[test]
    fn the_panels_public_key_belongs_to_its_private_key() {
        let folder = tempfile::tempdir().unwrap();
        let private = folder.path().join("panel.key");
        let public = generate_panel_key(&private).unwrap();
        assert!(generate_panel_key(&private).is_err(), "it exists already");

        let key = DecapsulationKey::from_bytes(&read_secret(&private).unwrap());
        assert_eq!(public, hex::encode(key.encapsulation_key().as_bytes()));
    }
}
