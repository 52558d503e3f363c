//! Signs the list of an answer's files, as a detached CMS message (RFC 5652, section 5).
//!
//! The P-256 key is derived from the recipient's key, so there is no further secret to keep. Its
//! certificate is the same every time, and an authority recognises it by its fingerprint.
//!
//! # Security
//! The signature shows that the recipient's machine packed the files. The records in them are its
//! own, but it takes the text of a whole order's letter and forms from the clerk. It is not a
//! qualified signature, and no certificate authority vouches for it.

use aws_lc_rs::agreement::{ECDH_P256, PrivateKey};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair};
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_envelope::{HashTag, hash, sha256};
use bailiwick_types::{Digest, Name};
use yasna::models::TaggedDerValue;
use yasna::tags::{TAG_GENERALIZEDTIME, TAG_UTCTIME};
use yasna::{DERWriterSet, Tag, construct_der};
use zeroize::Zeroizing;

use super::encryption::{DATA, EC_PUBLIC_KEY, SHA_256, sequence, write_oid};
use crate::profile::{Profile, recipient_key};

const SIGNED_DATA: &[u64] = &[1, 2, 840, 113_549, 1, 7, 2];
const CONTENT_TYPE: &[u64] = &[1, 2, 840, 113_549, 1, 9, 3];
const MESSAGE_DIGEST: &[u64] = &[1, 2, 840, 113_549, 1, 9, 4];
const ECDSA_SHA256: &[u64] = &[1, 2, 840, 10_045, 4, 3, 2];
const P256: &[u64] = &[1, 2, 840, 10_045, 3, 1, 7];
const ED25519: &[u64] = &[1, 3, 101, 112];
const COMMON_NAME: &[u64] = &[2, 5, 4, 3];
const KEY_USAGE: &[u64] = &[2, 5, 29, 15];
/// The DER of the key usages `digitalSignature` and `nonRepudiation`.
const FOR_SIGNATURES: &[u8] = b"\x03\x02\x06\xc0";
const SERIAL_NUMBER: u8 = 1;

/// The key with which a recipient signs the lists of its answers' files.
pub(super) struct AnswerSigner {
    key: EcdsaKeyPair,
    /// The name of the certificate's issuer, in DER.
    issuer: Vec<u8>,
    certificate: Vec<u8>,
}

impl AnswerSigner {
    /// Derives the signer of a recipient's profile. Returns `None` if the profile has no
    /// recipient's key.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if that key cannot be read.
    pub(super) fn from_profile(profile: &Profile) -> Result<Option<Self>, Failure> {
        if profile.recipient_key.is_none() {
            return Ok(None);
        }
        let secret = recipient_key(profile)?.to_bytes();
        let signer = Self::derive(secret.as_slice(), &profile.name).map(Some);
        signer.or_usage(
            "could not derive the key that signs answers",
            "check `recipient_key` in the profile",
        )
    }

    fn derive(secret: &[u8], recipient: &Name) -> Result<Self, Unspecified> {
        let seed = |purpose: &str| {
            let digest = hash(HashTag::Salt, |encoder| {
                encoder.bytes(secret).text(purpose);
            });
            Zeroizing::new(digest.0)
        };
        let scalar = seed("answer signing key");
        let point =
            PrivateKey::from_private_key(&ECDH_P256, scalar.as_slice())?.compute_public_key()?;
        let key = EcdsaKeyPair::from_private_key_and_public_key(
            &ECDSA_P256_SHA256_ASN1_SIGNING,
            scalar.as_slice(),
            point.as_ref(),
        )?;

        // ECDSA is randomised, so a self-signed certificate would have a new fingerprint each time.
        let issuer_key =
            Ed25519KeyPair::from_seed_unchecked(seed("answer certificate key").as_slice())?;
        let issuer = name(recipient.as_str());
        let subject = name(&format!("answers of {recipient}"));
        let body = certificate_body(&issuer, &subject, point.as_ref());
        let signature = issuer_key.sign(&body);
        let signature = signature.as_ref();
        let certificate = sequence(|certificate| {
            certificate.next().write_der(&body);
            certificate.next().write_der(&algorithm(ED25519));
            certificate
                .next()
                .write_bitvec_bytes(signature, 8 * signature.len());
        });

        Ok(Self {
            key,
            issuer,
            certificate,
        })
    }

    /// Returns the SHA-256 fingerprint of the certificate.
    pub(super) fn fingerprint(&self) -> Digest {
        sha256(&self.certificate)
    }

    /// Returns the signature of `file` in DER, with the certificate.
    pub(super) fn sign(&self, file: &[u8]) -> Result<Vec<u8>, Unspecified> {
        let attributes = [
            (CONTENT_TYPE, construct_der(|kind| write_oid(kind, DATA))),
            (
                MESSAGE_DIGEST,
                construct_der(|digest| digest.write_bytes(&sha256(file).0)),
            ),
        ];

        let write_attributes = |set: &mut DERWriterSet<'_>| {
            for (kind, value) in &attributes {
                set.next().write_sequence(|attribute| {
                    write_oid(attribute.next(), kind);
                    attribute
                        .next()
                        .write_set_of(|values| values.next().write_der(value));
                });
            }
        };

        // The attributes are signed as a `SET OF`, and sent under another tag (section 5.4).
        let signed = construct_der(|writer| writer.write_set_of(write_attributes));
        let signature = self.key.sign(&SystemRandom::new(), &signed)?;
        let signer = sequence(|signer| {
            signer.next().write_u8(1);
            signer.next().write_sequence(|identifier| {
                identifier.next().write_der(&self.issuer);
                identifier.next().write_u8(SERIAL_NUMBER);
            });
            signer.next().write_der(&algorithm(SHA_256));
            signer
                .next()
                .write_tagged_implicit(Tag::context(0), |set| set.write_set_of(write_attributes));
            signer.next().write_der(&algorithm(ECDSA_SHA256));
            signer.next().write_bytes(signature.as_ref());
        });

        let data = sequence(|data| {
            data.next().write_u8(1);
            data.next()
                .write_set_of(|set| set.next().write_der(&algorithm(SHA_256)));
            data.next()
                .write_sequence(|content| write_oid(content.next(), DATA));
            data.next()
                .write_tagged_implicit(Tag::context(0), |tagged| {
                    tagged.write_set_of(|set| set.next().write_der(&self.certificate));
                });
            data.next()
                .write_set_of(|set| set.next().write_der(&signer));
        });

        Ok(sequence(|message| {
            write_oid(message.next(), SIGNED_DATA);
            message
                .next()
                .write_tagged(Tag::context(0), |content| content.write_der(&data));
        }))
    }
}

/// Encodes an `AlgorithmIdentifier` without parameters.
fn algorithm(id: &[u64]) -> Vec<u8> {
    sequence(|algorithm| write_oid(algorithm.next(), id))
}

/// Encodes a `Name` that has only a common name.
fn name(common_name: &str) -> Vec<u8> {
    let attribute = sequence(|attribute| {
        write_oid(attribute.next(), COMMON_NAME);
        attribute.next().write_utf8_string(common_name);
    });
    sequence(|name| {
        name.next()
            .write_set_of(|set| set.next().write_der(&attribute))
    })
}

/// Encodes a `TBSCertificate` for a P-256 key. It never expires (RFC 5280, section 4.1.2.5),
/// because a court may check an answer years later.
fn certificate_body(issuer: &[u8], subject: &[u8], point: &[u8]) -> Vec<u8> {
    let usage = sequence(|extension| {
        write_oid(extension.next(), KEY_USAGE);
        extension.next().write_bool(true);
        extension.next().write_bytes(FOR_SIGNATURES);
    });

    sequence(|body| {
        body.next()
            .write_tagged(Tag::context(0), |version| version.write_u8(2));
        body.next().write_u8(SERIAL_NUMBER);
        body.next().write_der(&algorithm(ED25519));
        body.next().write_der(issuer);
        body.next().write_sequence(|validity| {
            for (tag, time) in [
                (TAG_UTCTIME, "200101000000Z"),
                (TAG_GENERALIZEDTIME, "99991231235959Z"),
            ] {
                let time = TaggedDerValue::from_tag_and_bytes(tag, time.as_bytes().to_vec());
                validity.next().write_tagged_der(&time);
            }
        });

        body.next().write_der(subject);
        body.next().write_sequence(|key| {
            key.next().write_sequence(|algorithm| {
                write_oid(algorithm.next(), EC_PUBLIC_KEY);
                write_oid(algorithm.next(), P256);
            });
            key.next().write_bitvec_bytes(point, 8 * point.len());
        });

        body.next().write_tagged(Tag::context(3), |extensions| {
            extensions.write_sequence(|extensions| extensions.next().write_der(&usage));
        });
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::parties::name;

    use super::*;

    fn signer(secret: u8) -> AnswerSigner {
        AnswerSigner::derive(&[secret; 32], &name("desk-1")).expect("a signer")
    }

    #[test]
    fn the_fingerprint_changes_only_with_the_recipients_key() {
        assert_eq!(signer(1).fingerprint(), signer(1).fingerprint());
        assert_ne!(signer(1).fingerprint(), signer(2).fingerprint());
    }

    #[cfg(feature = "tools")]
    #[test]
    fn openssl_accepts_the_signature_only_for_its_file_and_signer() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let folder = folder.path();
        std::fs::write(folder.join("list.p7s"), signer(1).sign(b"the list\n")?)?;

        for (list, secret, is_valid) in [
            ("the list\n", 1, true),
            ("the List\n", 1, false),
            ("the list\n", 2, false),
        ] {
            std::fs::write(folder.join("list"), list)?;
            std::fs::write(folder.join("signer.der"), signer(secret).certificate)?;
            let script = "openssl x509 -inform DER -in signer.der -out signer.pem
                openssl cms -verify -binary -inform DER -in list.p7s -content list \
                    -CAfile signer.pem -partial_chain";
            let run = std::process::Command::new("sh")
                .args(["-ec", script])
                .current_dir(folder)
                .output()?;
            assert_eq!(run.status.success(), is_valid, "{run:?}");
        }

        Ok(())
    }
}
