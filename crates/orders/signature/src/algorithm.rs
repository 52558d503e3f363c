//! The signature algorithms that are accepted on documents, certificates and revocation lists.
//!
//! ```text
//! hash    SHA-256, SHA-384, SHA-512
//! RSA     2,048 to 8,192 bits; PKCS #1 v1.5, or PSS with any length of salt (RFC 4055)
//! ECDSA   P-256, P-384, P-521, brainpoolP256r1, brainpoolP384r1 (RFC 5639)
//! EdDSA   Ed25519
//! ```

use aws_lc_rs::digest::{Context, SHA256, SHA384, SHA512};
use aws_lc_rs::signature::{self as lc, RsaParameters, RsaPssSaltLength, VerificationAlgorithm};
use ecdsa::signature::hazmat::PrehashVerifier;

use crate::ber::{
    BIT_STRING, CONTEXT_0, CONTEXT_1, CONTEXT_2, Element, Elements, INTEGER, OBJECT_IDENTIFIER,
    SEQUENCE,
};

/// The prefix of the SHA-2 hash functions, 2.16.840.1.101.3.4.2.
const SHA2: &[u8] = b"\x60\x86\x48\x01\x65\x03\x04\x02";
/// The prefix of the algorithms of PKCS #1, 1.2.840.113549.1.1.
const PKCS1: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x01";
/// The last numbers of `rsaEncryption`, `id-mgf1` and `id-RSASSA-PSS`.
const RSA: u8 = 1;
const MGF1: u8 = 8;
const PSS: u8 = 10;
/// The prefix of ECDSA with SHA-2, 1.2.840.10045.4.3.
const ECDSA: &[u8] = b"\x2a\x86\x48\xce\x3d\x04\x03";
/// `id-ecPublicKey`, 1.2.840.10045.2.1.
const EC_KEY: &[u8] = b"\x2a\x86\x48\xce\x3d\x02\x01";
/// `id-Ed25519`, 1.3.101.112.
const ED25519: &[u8] = b"\x2b\x65\x70";
const P256: &[u8] = b"\x2a\x86\x48\xce\x3d\x03\x01\x07";
const P384: &[u8] = b"\x2b\x81\x04\x00\x22";
const P521: &[u8] = b"\x2b\x81\x04\x00\x23";
const BRAINPOOL_256: &[u8] = b"\x2b\x24\x03\x03\x02\x08\x01\x01\x07";
const BRAINPOOL_384: &[u8] = b"\x2b\x24\x03\x03\x02\x08\x01\x01\x0b";
/// The length of a PSS salt if the parameters state none (RFC 4055, section 3.1).
const DEFAULT_SALT_BYTES: u16 = 20;

/// An accepted hash function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hash {
    Sha256,
    Sha384,
    Sha512,
}

impl Hash {
    /// Reads an `AlgorithmIdentifier`. Returns `None` for any other hash function.
    pub(crate) fn read(identifier: Element<'_>) -> Option<Self> {
        let name = identifier
            .children()
            .next_if_tagged(OBJECT_IDENTIFIER)?
            .value;
        // Some signing tools name the hash function together with RSA.
        match (name.strip_prefix(SHA2), name.strip_prefix(PKCS1)) {
            (Some([1]), _) | (_, Some([11])) => Some(Self::Sha256),
            (Some([2]), _) | (_, Some([12])) => Some(Self::Sha384),
            (Some([3]), _) | (_, Some([13])) => Some(Self::Sha512),
            _ => None,
        }
    }

    /// Hashes the concatenation of `parts`.
    pub(crate) fn digest(self, parts: &[&[u8]]) -> Vec<u8> {
        let mut context = Context::new(self.pick([&SHA256, &SHA384, &SHA512]));
        for part in parts {
            context.update(part);
        }
        context.finish().as_ref().to_vec()
    }

    /// Given one value each for SHA-256, SHA-384 and SHA-512, returns the value for this hash
    /// function.
    fn pick<T>(self, [short, medium, long]: [T; 3]) -> T {
        match self {
            Self::Sha256 => short,
            Self::Sha384 => medium,
            Self::Sha512 => long,
        }
    }
}

/// The parameters of a signature. Its algorithm follows from the type of the key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scheme {
    hash: Hash,
    /// The length of the salt in bytes, if this is RSA-PSS.
    salt: Option<u16>,
}

impl Scheme {
    /// Reads the `AlgorithmIdentifier` of a signature on a certificate or a revocation list.
    /// Returns `None` if it is not accepted.
    fn read(identifier: Element<'_>) -> Option<Self> {
        let mut parts = identifier.children();
        let name = parts.next_if_tagged(OBJECT_IDENTIFIER)?.value;
        let hash = match (name.strip_prefix(PKCS1), name.strip_prefix(ECDSA)) {
            (Some([PSS]), _) => return Self::from_pss_parameters(parts.next_if_tagged(SEQUENCE)?),
            (Some([11]), _) | (_, Some([2])) => Hash::Sha256,
            (Some([12]), _) | (_, Some([3])) => Hash::Sha384,
            (Some([13]), _) | (_, Some([4])) => Hash::Sha512,
            _ if name == ED25519 => Hash::Sha512,
            _ => return None,
        };
        Some(Self { hash, salt: None })
    }

    /// Reads the `AlgorithmIdentifier` of a signature in a CMS message. It often names only the
    /// type of the key, so the signer's `hash` applies unless the signature is RSA-PSS.
    pub(crate) fn from_signer_algorithm(identifier: Element<'_>, hash: Hash) -> Option<Self> {
        let name = identifier
            .children()
            .next_if_tagged(OBJECT_IDENTIFIER)?
            .value;
        match name.strip_prefix(PKCS1) {
            Some([PSS]) => Self::read(identifier),
            _ => Some(Self { hash, salt: None }),
        }
    }

    /// Reads `RSASSA-PSS-params`. The mask must use the same hash function as the message.
    fn from_pss_parameters(parameters: Element<'_>) -> Option<Self> {
        let mut parts = parameters.children();
        let hash = Hash::read(
            parts
                .next_if_tagged(CONTEXT_0)?
                .children()
                .next_if_tagged(SEQUENCE)?,
        )?;

        let mask = parts
            .next_if_tagged(CONTEXT_1)?
            .children()
            .next_if_tagged(SEQUENCE)?;
        let mut mask = mask.children();
        let function = mask
            .next_if_tagged(OBJECT_IDENTIFIER)?
            .value
            .strip_prefix(PKCS1)?;
        if function != [MGF1] || Hash::read(mask.next_if_tagged(SEQUENCE)?)? != hash {
            return None;
        }

        let salt = match parts.next_if_tagged(CONTEXT_2) {
            None => DEFAULT_SALT_BYTES,
            Some(salt) => match *salt.children().next_if_tagged(INTEGER)?.value {
                [low] => u16::from(low),
                [high, low] => u16::from_be_bytes([high, low]),
                _ => return None,
            },
        };

        let salt = Some(salt);
        Some(Self { hash, salt })
    }

    /// Returns whether `signature` is valid for `message` under `key`, a `SubjectPublicKeyInfo`.
    /// Returns `None` if the type or size of the key is not accepted.
    pub(crate) fn verify(self, key: &[u8], message: &[u8], signature: &[u8]) -> Option<bool> {
        let mut info = Elements(key).next_if_tagged(SEQUENCE)?.children();
        let mut kind = info.next_if_tagged(SEQUENCE)?.children();
        let key = info.next_if_tagged(BIT_STRING)?.value.strip_prefix(&[0])?;
        let name = kind.next_if_tagged(OBJECT_IDENTIFIER)?.value;
        if let Some([RSA | PSS]) = name.strip_prefix(PKCS1) {
            let rsa = self.rsa_parameters();
            let bits = RsaParameters::public_modulus_len(key).ok()?;
            return (rsa.min_modulus_len()..=rsa.max_modulus_len())
                .contains(&bits)
                .then(|| rsa.verify_sig(key, message, signature).is_ok());
        }

        match name {
            ED25519 => Some(lc::ED25519.verify_sig(key, message, signature).is_ok()),
            EC_KEY => {
                let curve = kind.next_if_tagged(OBJECT_IDENTIFIER)?.value;
                self.verify_ecdsa(curve, key, message, signature)
            }
            _ => None,
        }
    }

    fn rsa_parameters(self) -> RsaParameters {
        let Some(salt) = self.salt else {
            return self.hash.pick([
                lc::RSA_PKCS1_2048_8192_SHA256,
                lc::RSA_PKCS1_2048_8192_SHA384,
                lc::RSA_PKCS1_2048_8192_SHA512,
            ]);
        };
        let pss = self.hash.pick([
            lc::RSA_PSS_2048_8192_SHA256,
            lc::RSA_PSS_2048_8192_SHA384,
            lc::RSA_PSS_2048_8192_SHA512,
        ]);
        pss.with_pss_salt_length(RsaPssSaltLength::Custom(salt))
    }

    fn verify_ecdsa(
        self,
        curve: &[u8],
        key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Option<bool> {
        // German signature cards may write `r || s` instead of DER (BSI TR-03111, section 5.2.1).
        macro_rules! brainpool {
            ($curve:ty) => {{
                let key = ecdsa::VerifyingKey::<$curve>::from_sec1_bytes(key).ok()?;
                let digest = self.hash.digest(&[message]);
                ecdsa::Signature::<$curve>::from_der(signature)
                    .or_else(|_| ecdsa::Signature::<$curve>::from_slice(signature))
                    .is_ok_and(|signature| key.verify_prehash(&digest, &signature).is_ok())
            }};
        }

        let algorithms = match curve {
            BRAINPOOL_256 => return Some(brainpool!(bp256::r1::BrainpoolP256r1)),
            BRAINPOOL_384 => return Some(brainpool!(bp384::r1::BrainpoolP384r1)),
            P256 => [
                lc::ECDSA_P256_SHA256_ASN1,
                lc::ECDSA_P256_SHA384_ASN1,
                lc::ECDSA_P256_SHA512_ASN1,
            ],
            P384 => [
                lc::ECDSA_P384_SHA256_ASN1,
                lc::ECDSA_P384_SHA384_ASN1,
                lc::ECDSA_P384_SHA512_ASN1,
            ],
            P521 => [
                lc::ECDSA_P521_SHA256_ASN1,
                lc::ECDSA_P521_SHA384_ASN1,
                lc::ECDSA_P521_SHA512_ASN1,
            ],
            _ => return None,
        };

        let algorithm = self.hash.pick(algorithms);
        Some(algorithm.verify_sig(key, message, signature).is_ok())
    }
}

/// Returns whether `key`, a `SubjectPublicKeyInfo`, signed a certificate or a revocation list.
/// Returns `None` if the algorithm is not accepted, or the object is malformed.
pub(crate) fn has_signed(key: &[u8], object: &[u8]) -> Option<bool> {
    let mut parts = Elements(object).next_if_tagged(SEQUENCE)?.children();
    let signed = parts.next_if_tagged(SEQUENCE)?;
    let scheme = Scheme::read(parts.next_if_tagged(SEQUENCE)?)?;
    let signature = parts.next_if_tagged(BIT_STRING)?.value.strip_prefix(&[0])?;
    scheme.verify(key, signed.encoding, signature)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hash_function_may_be_named_together_with_rsa() {
        let read = |prefix: &[u8], last: u8| {
            let der = [&b"\x30\x0b\x06\x09"[..], prefix, &[last]].concat();
            Hash::read(Elements(&der).next()?)
        };
        assert_eq!(read(SHA2, 1), Some(Hash::Sha256));
        assert_eq!(read(PKCS1, 11), Some(Hash::Sha256));
        assert_eq!(read(PKCS1, 5), None, "SHA-1");
    }
}
