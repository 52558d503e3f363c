//! Software passkeys for the people of a development cluster, so that they can decide in a browser
//! right away, without a security key.
//!
//! `keys/<person>.passkey` holds the private key: ES256 as PKCS#8, in hexadecimal. It signs as a
//! browser and an authenticator would, but never prompts the user. Such a passkey is therefore
//! valid only in development clusters: `Credential::counts_in` recognises it by its origin, which
//! has no TLS.

use std::io::ErrorKind;
use std::path::Path;

use anyhow::Context;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use bailiwick_console::{Authenticator, EnrolledPasskey, PasskeyUse};
use bailiwick_envelope::passkey::{Assertion, Credential, PasskeyKey};
use bailiwick_envelope::{Signature, sha256};
use bailiwick_types::{Digest, Name};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};

/// The WebAuthn relying party id of all development consoles.
const RP_ID: &str = "localhost";
/// The flags of `authenticatorData` for "user present" and "user verified".
const VERIFIED: u8 = 0x05;
/// The signature counter. It is always zero, as in passkeys that keep no counter.
const COUNTER: [u8; 4] = [0; 4];

/// A person's passkey in a development cluster, for signing in and for deciding.
pub struct DevelopmentPasskey {
    person: Name,
    private_key: Vec<u8>,
    key: EcdsaKeyPair,
    credential: Credential,
}

impl DevelopmentPasskey {
    /// Reads a person's passkey from the folder `keys`, or creates it if it is missing. The passkey
    /// signs for pages of `origin`.
    ///
    /// # Errors
    /// Fails if the file cannot be read or written, or does not contain a key.
    pub fn open(keys: &Path, person: Name, origin: &str) -> anyhow::Result<Self> {
        let path = keys.join(format!("{person}.passkey"));
        let text = match std::fs::read_to_string(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => make(&path),
            read => read.map_err(anyhow::Error::from),
        };
        text.and_then(|text| Self::parse(&text, person, origin))
            .with_context(|| format!("passkey {}", path.display()))
    }

    fn parse(text: &str, person: Name, origin: &str) -> anyhow::Result<Self> {
        let private_key = hex::decode(text.trim())?;
        let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &private_key)?;
        let point: &[u8] = key.public_key().as_ref();
        let credential = Credential::new(RP_ID, origin, PasskeyKey::Es256(point.try_into()?))?;
        Ok(Self {
            person,
            private_key,
            key,
            credential,
        })
    }

    /// Returns the passkey's owner.
    pub fn person(&self) -> &Name {
        &self.person
    }

    /// Returns the credential id by which browsers and consoles find the passkey, as base64url.
    pub fn id(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(self.credential.identity().0)
    }

    /// Returns the passkey's public credential.
    pub fn credential(&self) -> &Credential {
        &self.credential
    }

    /// Returns the private key as PKCS#8, for loading into a browser's virtual authenticator.
    pub fn private_key(&self) -> &[u8] {
        &self.private_key
    }

    /// Returns the passkey's entry for a console's list of people.
    pub(super) fn enrolled(&self) -> EnrolledPasskey {
        EnrolledPasskey {
            id: self.id(),
            credential: self.credential.clone(),
        }
    }

    /// Signs any challenge, without asking for confirmation.
    ///
    /// # Errors
    /// Fails if the system provides no randomness.
    pub fn answer(&self, challenge: &Digest) -> anyhow::Result<Assertion> {
        let challenge = BASE64_URL_SAFE_NO_PAD.encode(challenge.0);
        let origin = self.credential.origin();
        let client_data = format!(
            r#"{{"type":"webauthn.get","challenge":"{challenge}","origin":"{origin}","crossOrigin":false}}"#
        );

        let rp_id_hash = sha256(RP_ID.as_bytes());
        let authenticator_data = [rp_id_hash.0.as_slice(), &[VERIFIED], &COUNTER].concat();
        let client_data_hash = sha256(client_data.as_bytes());
        let signed = [authenticator_data.as_slice(), &client_data_hash.0].concat();
        let signature = self.key.sign(&SystemRandom::new(), &signed)?;
        let signature = Signature(signature.as_ref().try_into()?);
        let credential = self.credential.clone();
        let client_data = client_data.into_bytes();

        Ok(Assertion::new(
            credential,
            authenticator_data,
            client_data,
            signature,
        )?)
    }
}

impl Authenticator for DevelopmentPasskey {
    fn assert(&self, person: &Name, _use: PasskeyUse, challenge: &Digest) -> Option<Assertion> {
        if *person != self.person {
            return None;
        }
        self.answer(challenge).ok()
    }
}

/// Generates a key, and writes it to a file that only its owner can read.
fn make(path: &Path) -> anyhow::Result<String> {
    let key = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &SystemRandom::new())?;
    let text = hex::encode(key.as_ref()) + "\n";
    bailiwick_daemon::files::replace(path, text.as_bytes())?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORIGIN: &str = "http://localhost:7404";

    #[test]
    fn a_development_passkey_signs_as_a_browser_does_and_only_for_its_person() -> anyhow::Result<()>
    {
        let keys = tempfile::tempdir()?;
        let anna: Name = "anna".parse()?;
        let passkey = DevelopmentPasskey::open(keys.path(), anna.clone(), ORIGIN)?;
        let challenge = Digest([7; 32]);
        let answer = |person: &Name| passkey.assert(person, PasskeyUse::Decide, &challenge);
        let assertion = answer(&anna).context("anna signs")?;
        assert_eq!(assertion.verify(&challenge), Ok(()));
        assert!(assertion.verify(&Digest([8; 32])).is_err());
        assert!(answer(&"ben".parse()?).is_none());

        let again = DevelopmentPasskey::open(keys.path(), anna, ORIGIN)?;
        assert_eq!(again.credential(), passkey.credential());
        assert_eq!(again.id(), passkey.id());
        Ok(())
    }

    /// This is one of the safeguards that keep development credentials out of real clusters.
    #[test]
    fn a_development_passkey_counts_in_no_real_log() -> anyhow::Result<()> {
        let keys = tempfile::tempdir()?;
        let passkey = DevelopmentPasskey::open(keys.path(), "anna".parse()?, ORIGIN)?;
        assert!(passkey.credential().counts_in("bailiwick.example/FR"));
        assert!(!passkey.credential().counts_in("example.org/FR"));
        Ok(())
    }
}
