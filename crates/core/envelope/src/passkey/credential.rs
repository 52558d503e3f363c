//! The public description of a passkey: its relying party, its origin and its public key.

use std::ops::RangeInclusive;

use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_FIXED, ParsedPublicKey, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents,
    UnparsedPublicKey,
};
use ed25519_dalek::VerifyingKey;
use serde::{Deserialize, Serialize};

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::IdentityKey;
use crate::nested_field;
use crate::tags::{HashTag, hash};

/// The maximum length of a host name in bytes (RFC 1035).
const NAME_BYTES: usize = 253;
/// The maximum length of an origin in bytes: scheme, host name and port.
const ORIGIN_BYTES: usize = "https://".len() + NAME_BYTES + ":65535".len();
/// The `SubjectPublicKeyInfo` prefixes that browsers put before a P-256 point and before an Ed25519
/// key (RFC 5480, RFC 8410).
const SPKI_ES256: &[u8] =
    b"\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00";
const SPKI_EDDSA: &[u8] = b"\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00";
/// The `AlgorithmIdentifier` of an RSA key (RFC 3279).
const SPKI_RSA: &[u8] = b"\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01\x05\x00";
/// The public exponent of RSA keys, 65,537. Authenticators use no other.
const RSA_EXPONENT: [u8; 3] = [1, 0, 1];
/// The length of an RSA modulus in bytes, for 2,048 to 4,096 bits.
const MODULUS_BYTES: RangeInclusive<usize> = 256..=512;
/// The number of bytes before and after the modulus in a `SubjectPublicKeyInfo`.
const AROUND_MODULUS: (usize, usize) = (33, 5);

/// A passkey's public key, with its signature algorithm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PasskeyKey {
    /// ECDSA on P-256 with SHA-256. The point is uncompressed: the byte 4, then x and y.
    Es256([u8; 65]),
    /// Ed25519.
    EdDsa([u8; 32]),
    /// RSA with SHA-256 and the padding of PKCS #1 v1.5, as Windows Hello uses it. The bytes are
    /// the modulus of 2,048 to 4,096 bits, big-endian. The exponent is 65,537.
    Rs256(Vec<u8>),
}

/// The reason that a passkey's description is unusable. It indicates a mistake in enrolment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CredentialError {
    /// The relying party's id is not a host name.
    #[error("rp_id: write the console's host name in lower case, such as decide.example.org")]
    RelyingParty,
    /// No browser would report this origin for the relying party.
    #[error(
        "origin: write the console's address as browsers state it, such as https://decide.example.org, with nothing after \
         the name or port"
    )]
    Origin,
    /// The algorithm is not supported.
    #[error("algorithm: choose ES256, EdDSA or RS256")]
    Algorithm,
    /// The key does not fit the algorithm.
    #[error("public_key: not a key of P-256, Ed25519 or RSA with 2,048 to 4,096 bits")]
    Key,
}

impl PasskeyKey {
    /// Parses the DER `SubjectPublicKeyInfo` that a browser returns from `getPublicKey()`.
    ///
    /// # Errors
    /// Returns [`CredentialError::Key`] unless it is a valid P-256, Ed25519 or RSA key.
    pub fn from_spki(der: &[u8]) -> Result<Self, CredentialError> {
        let es256 = der.strip_prefix(SPKI_ES256).map(|key| ("ES256", key));
        let eddsa = || der.strip_prefix(SPKI_EDDSA).map(|key| ("EdDSA", key));
        let rs256 = || {
            let (before, after) = AROUND_MODULUS;
            let modulus = der.get(before..der.len().checked_sub(after)?)?;
            (rsa_spki(modulus) == der).then_some(("RS256", modulus))
        };
        let key = es256.or_else(eddsa).or_else(rs256);
        let (algorithm, key) = key.ok_or(CredentialError::Key)?;
        Self::new(algorithm, key)
    }

    /// Encodes the key as [`PasskeyKey::from_spki`] reads it.
    pub fn to_spki(&self) -> Vec<u8> {
        match self {
            Self::Es256(point) => [SPKI_ES256, &point[..]].concat(),
            Self::EdDsa(key) => [SPKI_EDDSA, &key[..]].concat(),
            Self::Rs256(modulus) => rsa_spki(modulus),
        }
    }

    /// Creates a key, and checks that it can verify signatures.
    fn new(algorithm: &str, bytes: &[u8]) -> Result<Self, CredentialError> {
        let key = match algorithm {
            "ES256" => bytes.try_into().ok().map(Self::Es256),
            "EdDSA" => bytes.try_into().ok().map(Self::EdDsa),
            "RS256" => Some(Self::Rs256(bytes.to_vec())),
            _ => return Err(CredentialError::Algorithm),
        };
        key.filter(Self::is_usable).ok_or(CredentialError::Key)
    }

    fn is_usable(&self) -> bool {
        match self {
            Self::Es256(point) => {
                point[0] == 4 && ParsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).is_ok()
            }
            Self::EdDsa(key) => VerifyingKey::from_bytes(key).is_ok_and(|key| !key.is_weak()),
            Self::Rs256(modulus) => {
                MODULUS_BYTES.contains(&modulus.len())
                    && modulus[0] >= 0x80
                    && modulus[modulus.len() - 1] & 1 == 1
            }
        }
    }

    /// Returns the algorithm's name in the COSE registry.
    pub fn algorithm(&self) -> &'static str {
        match self {
            Self::Es256(_) => "ES256",
            Self::EdDsa(_) => "EdDSA",
            Self::Rs256(_) => "RS256",
        }
    }

    /// Returns the key's bytes as they are signed and hashed.
    pub fn as_bytes(&self) -> &[u8] {
        match self {
            Self::Es256(point) => point,
            Self::EdDsa(key) => key,
            Self::Rs256(modulus) => modulus,
        }
    }

    /// Returns the length of this key's signatures in bytes.
    pub(super) fn signature_bytes(&self) -> usize {
        match self {
            Self::Es256(_) | Self::EdDsa(_) => 64,
            Self::Rs256(modulus) => modulus.len(),
        }
    }

    /// Returns whether this key signed `message`. Only uncompressed P-256 points are accepted,
    /// although libraries also read other forms.
    pub(super) fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        match self {
            Self::Es256(point) => {
                let key = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point);
                point[0] == 4 && key.verify(message, signature).is_ok()
            }
            Self::EdDsa(key) => VerifyingKey::from_bytes(key).is_ok_and(|key| {
                ed25519_dalek::Signature::from_slice(signature)
                    .is_ok_and(|signature| key.verify_strict(message, &signature).is_ok())
            }),
            Self::Rs256(modulus) => {
                let key = RsaPublicKeyComponents {
                    n: modulus.as_slice(),
                    e: RSA_EXPONENT.as_slice(),
                };
                let algorithm = &RSA_PKCS1_2048_8192_SHA256;
                self.is_usable() && key.verify(algorithm, message, signature).is_ok()
            }
        }
    }
}

/// Encodes an RSA key as a `SubjectPublicKeyInfo`. All its lengths take two bytes, and a zero byte
/// starts both the bit string and the modulus, whose first bit is set.
fn rsa_spki(modulus: &[u8]) -> Vec<u8> {
    let element = |tag: u8, parts: &[&[u8]]| {
        let content = parts.concat();
        let length = u16::try_from(content.len()).unwrap_or(u16::MAX);
        [&[tag, 0x82][..], &length.to_be_bytes(), &content].concat()
    };
    let modulus = element(0x02, &[&[0], modulus]);
    let key = element(0x30, &[&modulus, &[0x02, 3], &RSA_EXPONENT]);
    element(0x30, &[SPKI_RSA, &element(0x03, &[&[0], &key])])
}

/// A passkey's public key, with the relying party and origin for which browsers let it sign.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "CredentialForm", into = "CredentialForm")]
pub struct Credential {
    rp_id: String,
    origin: String,
    key: PasskeyKey,
}

impl Credential {
    /// Creates the credential of a passkey that signs for the relying party `rp_id` on pages of
    /// `origin`.
    ///
    /// # Errors
    /// Returns [`CredentialError`] if no browser would allow that combination.
    pub fn new(rp_id: &str, origin: &str, key: PasskeyKey) -> Result<Self, CredentialError> {
        if !is_host_name(rp_id) {
            return Err(CredentialError::RelyingParty);
        }
        if !is_origin(origin, rp_id) {
            return Err(CredentialError::Origin);
        }
        Ok(Self {
            rp_id: rp_id.to_owned(),
            origin: origin.to_owned(),
            key,
        })
    }

    /// Returns the relying party's id, which is a host name.
    pub fn rp_id(&self) -> &str {
        &self.rp_id
    }

    /// Returns the origin of the pages on which the passkey signs.
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Returns the public key.
    pub fn key(&self) -> &PasskeyKey {
        &self.key
    }

    /// Computes `H("credential", credential)`. Certificates and trust files use this in place of a
    /// public key, which pins the relying party and origin as well as the key.
    pub fn identity(&self) -> IdentityKey {
        IdentityKey(hash(HashTag::Credential, |e| self.encode(e)).0)
    }

    /// Returns a fingerprint that two people can read to each other to compare a passkey. It has
    /// the first 80 bits of the identity, enough to make finding another passkey that matches
    /// infeasible.
    pub fn digits_to_compare(&self) -> String {
        let identity = self.identity().to_string();
        [0, 4, 8, 12, 16]
            .map(|index| &identity[index..index + 4])
            .join(" ")
    }

    /// Returns whether the passkey is accepted in the log with origin line `log`. Only development
    /// clusters accept pages without TLS.
    pub fn counts_in(&self, log: &str) -> bool {
        self.origin.starts_with("https://") || is_for_development(log)
    }
}

/// Returns whether a log's origin line belongs to a development cluster, which means that its host
/// is under the reserved domain `.example` (RFC 2606).
pub fn is_for_development(log: &str) -> bool {
    let host = log.split('/').next().unwrap_or_default();
    host.ends_with(".example")
}

impl Canonical for Credential {
    fn encode(&self, encoder: &mut Encoder) {
        let algorithm = match self.key {
            PasskeyKey::Es256(_) => 1,
            PasskeyKey::EdDsa(_) => 2,
            PasskeyKey::Rs256(_) => 3,
        };
        encoder
            .text(&self.rp_id)
            .text(&self.origin)
            .u8(algorithm)
            .bytes(self.key.as_bytes());
    }

    /// Decodes the names and key without validating them. They were checked when their hash was put
    /// into a trust file.
    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            rp_id: decoder.text("credential.rp_id", NAME_BYTES)?,
            origin: decoder.text("credential.origin", ORIGIN_BYTES)?,
            key: match decoder.u8("credential.algorithm")? {
                1 => PasskeyKey::Es256(decoder.array("credential.key")?),
                2 => PasskeyKey::EdDsa(decoder.array("credential.key")?),
                3 => match decoder.bytes("credential.key")? {
                    key if MODULUS_BYTES.contains(&key.len()) => PasskeyKey::Rs256(key.to_vec()),
                    _ => return Err(DecodeError::value("credential.key", "impossible length")),
                },
                _ => return Err(DecodeError::value("credential.algorithm", "unknown")),
            },
        })
    }
}

nested_field!(Credential);

/// A passkey as it is written in a trust file.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct CredentialForm {
    rp_id: String,
    origin: String,
    algorithm: String,
    /// The public key in hexadecimal.
    public_key: String,
}

impl TryFrom<CredentialForm> for Credential {
    type Error = CredentialError;

    fn try_from(form: CredentialForm) -> Result<Self, CredentialError> {
        let key = hex::decode(&form.public_key).map_err(|_| CredentialError::Key)?;
        let key = PasskeyKey::new(&form.algorithm, &key)?;
        Self::new(&form.rp_id, &form.origin, key)
    }
}

impl From<Credential> for CredentialForm {
    fn from(credential: Credential) -> Self {
        Self {
            algorithm: credential.key.algorithm().to_owned(),
            public_key: hex::encode(credential.key.as_bytes()),
            rp_id: credential.rp_id,
            origin: credential.origin,
        }
    }
}

/// Returns whether `text` is a lower-case host name. Browsers reject IP addresses here, so the last
/// label must not be a number.
fn is_host_name(text: &str) -> bool {
    let is_label = |label: &str| {
        let is_part = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
        (1..=63).contains(&label.len()) && label.bytes().all(is_part)
    };
    let last = text.rsplit('.').next().unwrap_or_default();
    text.len() <= NAME_BYTES
        && text.split('.').all(is_label)
        && !last.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether browsers let pages of `origin` use the passkeys of `rp_id`. The host must be
/// `rp_id` or a subdomain of it, and must use TLS unless it is `localhost`.
fn is_origin(origin: &str, rp_id: &str) -> bool {
    let (rest, usual_port) = match origin.split_once("://") {
        Some(("https", rest)) => (rest, 443),
        Some(("http", rest)) if rp_id == "localhost" => (rest, 80),
        _ => return false,
    };

    let (host, port) = match rest.split_once(':') {
        Some((host, port)) => (host, Some(port)),
        None => (rest, None),
    };

    let is_below = host
        .strip_suffix(rp_id)
        .is_some_and(|below| below.is_empty() || below.ends_with('.'));

    // Browsers omit the default port.
    let is_stated = |port: &str| {
        let number: Result<u16, _> = port.parse();
        number.is_ok_and(|number| number != usual_port && number.to_string() == port)
    };
    is_below && is_host_name(host) && port.is_none_or(is_stated)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key() -> PasskeyKey {
        let key = crate::SigningKey::from_bytes(&[1; 32]);
        PasskeyKey::EdDsa(key.verifying_key().to_bytes())
    }

    #[test]
    fn origin_must_match_the_relying_party() {
        let new = |rp_id: &str, origin: &str| Credential::new(rp_id, origin, key()).map(drop);
        for (rp_id, origin) in [
            ("decide.example.org", "https://decide.example.org"),
            ("example.org", "https://decide.example.org:8443"),
            ("localhost", "http://localhost:7404"),
            ("localhost", "https://localhost"),
        ] {
            assert_eq!(new(rp_id, origin), Ok(()), "{origin}");
        }

        for origin in [
            "https://example.org/",
            "https://example.org:443",
            "https://example.org:08443",
            "https://example.org:",
            "https://badexample.org",
            "https://Example.org",
            "https://.example.org",
            "http://example.org",
            "example.org",
        ] {
            assert_eq!(new("example.org", origin), Err(CredentialError::Origin));
        }

        for rp_id in [
            "",
            "Example.org",
            "example..org",
            "192.0.2.7",
            "example.org:1",
        ] {
            let origin = format!("https://{rp_id}");
            assert_eq!(new(rp_id, &origin), Err(CredentialError::RelyingParty));
        }
    }

    #[test]
    fn a_page_without_tls_counts_in_development_alone() {
        let local = Credential::new("localhost", "http://localhost:7404", key()).expect("local");
        assert!(local.counts_in("bailiwick.example/FR"));
        for log in [
            "example.org/FR",
            "bailiwick.example.org/FR",
            "org/.example",
            "",
        ] {
            assert!(!local.counts_in(log), "{log}");
        }
        let other = Credential::new("example.org", "https://example.org", key()).expect("TLS");
        assert!(other.counts_in("example.org/FR"));
    }

    /// A key that cannot verify signatures must not get into a trust file.
    #[test]
    fn key_must_be_valid_for_its_algorithm() {
        let key = key();
        let spki = [SPKI_EDDSA, key.as_bytes()].concat();
        assert_eq!(PasskeyKey::from_spki(&spki), Ok(key));
        for der in [
            &spki[1..],
            &spki[..40],
            &[SPKI_ES256, &[4; 65]].concat(),
            &[SPKI_EDDSA, &[0; 32]].concat(),
        ] {
            assert_eq!(PasskeyKey::from_spki(der), Err(CredentialError::Key));
        }
    }
}
