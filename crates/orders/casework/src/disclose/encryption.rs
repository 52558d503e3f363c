//! Encrypts the files of an answer to the authority's certificate, as CMS messages (RFC 5652).
//! `openssl cms -decrypt` opens them. GnuPG 2.2 and NSS 3.87 need the older form for RSA.
//!
//! ```text
//! EnvelopedData: the file by AES-256-CBC, under a new key, which only the certificate's private key opens:
//!     RSA   by RSAES-OAEP with SHA-256 (RFC 4055), or on request by RSAES-PKCS1-v1_5 (RFC 3370)
//!     EC    by AES-256 key wrap, under a key of ephemeral ECDH and the X9.63 KDF with SHA-256 (RFC 5753)
//! ```
//! This module does not verify who owns the certificate. The person who makes the answer must
//! compare its fingerprint with the one that the authority gave.
//!
//! # Security
//! The encryption hides a file's contents. It does not authenticate the sender or detect changes in
//! transit.

use std::path::Path;

use aws_lc_rs::agreement::{
    self, ECDH_P256, ECDH_P384, ECDH_P521, EphemeralPrivateKey, ParsedPublicKey, UnparsedPublicKey,
};
use aws_lc_rs::cipher::{self, PaddedBlockEncryptingKey, UnboundCipherKey};
use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::key_wrap::{self, AesKek, KeyWrap};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::{
    OAEP_SHA256_MGF1SHA256, OaepPublicEncryptingKey, Pkcs1PublicEncryptingKey, PublicEncryptingKey,
};
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_envelope::sha256;
use bailiwick_policy::ErrorCause;
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_types::{Digest, Timestamp};
use x509_parser::extensions::KeyUsage;
use x509_parser::prelude::{FromDer, X509Certificate};
use yasna::models::{ObjectIdentifier, TaggedDerValue};
use yasna::tags::TAG_INTEGER;
use yasna::{DERWriter, DERWriterSeq, Tag, construct_der};
use zeroize::Zeroizing;

use crate::certificate_file::first_certificate;

pub(super) const DATA: &[u64] = &[1, 2, 840, 113_549, 1, 7, 1];
const ENVELOPED_DATA: &[u64] = &[1, 2, 840, 113_549, 1, 7, 3];
const AES_256_CBC: &[u64] = &[2, 16, 840, 1, 101, 3, 4, 1, 42];
const AES_256_WRAP: &[u64] = &[2, 16, 840, 1, 101, 3, 4, 1, 45];
const RSA_ENCRYPTION: &[u64] = &[1, 2, 840, 113_549, 1, 1, 1];
const RSAES_OAEP: &[u64] = &[1, 2, 840, 113_549, 1, 1, 7];
const MGF1: &[u64] = &[1, 2, 840, 113_549, 1, 1, 8];
pub(super) const SHA_256: &[u64] = &[2, 16, 840, 1, 101, 3, 4, 2, 1];
pub(super) const EC_PUBLIC_KEY: &[u64] = &[1, 2, 840, 10_045, 2, 1];
/// `dhSinglePass-stdDH-sha256kdf-scheme`.
const ECDH_SHA256_KDF: &[u64] = &[1, 3, 132, 1, 11, 1];

/// A certificate to which files are encrypted.
pub struct AuthorityCertificate {
    /// The certificate's subject name.
    pub subject: String,
    /// The certificate's SHA-256 fingerprint.
    pub fingerprint: Digest,
    /// The certificate itself.
    pub(crate) der: Vec<u8>,
    /// `IssuerAndSerialNumber`, by which the authority's program finds the private key.
    identifier: Vec<u8>,
    key: PublicKey,
    form: EncryptionForm,
}

enum PublicKey {
    Rsa(PublicEncryptingKey),
    /// An elliptic curve, and the public key as it is encoded in the certificate.
    Ec(&'static agreement::Algorithm, Vec<u8>),
}

/// The reason why a certificate cannot be used for encryption.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum CertificateError {
    #[error("the file has no X.509 certificate")]
    Malformed,
    #[error("the certificate is valid from {0}")]
    NotYetValid(Timestamp),
    #[error("the certificate expired at {0}")]
    Expired(Timestamp),
    #[error("the certificate is for signatures only")]
    Usage,
    #[error("the certificate has a key of another kind than RSA, P-256, P-384 and P-521")]
    Key,
}

impl AuthorityCertificate {
    /// Reads a certificate from a PEM or DER file.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the file is not a certificate, or the certificate cannot be
    /// used for encryption at `now`.
    pub fn load(file: &Path, now: Timestamp) -> Result<Self, Failure> {
        let bytes = std::fs::read(file).for_file(file)?;
        let certificate = Self::read(&bytes, now).or_usage(
            format!("cannot encrypt to {}", file.display()),
            "ask the authority for its certificate for encryption",
        );
        certificate.map_err(|failure| failure.because(ErrorCause::UnusableCertificate))
    }

    /// Chooses the first of an order's certificates that can be used for encryption at `now`.
    ///
    /// # Errors
    /// Returns a refusal [`Failure`] if there is none. It describes the problem with the first
    /// certificate.
    pub fn of_order(certificates: &[Vec<u8>], now: Timestamp) -> Result<Self, Failure> {
        let mut fault = None;
        for certificate in certificates {
            match Self::read(certificate, now) {
                Ok(certificate) => return Ok(certificate),
                Err(error) => fault = fault.or(Some(error.to_string())),
            }
        }
        Err(Failure::refused(
            "the order asks for an encrypted answer, which cannot be made",
            fault.unwrap_or_else(|| "no certificate of the authority is at hand".to_owned()),
            "ask the authority for its certificate, and give it with --encrypt-to, or add its file in the browser. If the \
             authority accepts an answer in clear text, use --unencrypted",
        )
        .because(ErrorCause::UnusableCertificate))
    }

    /// Reads the content of a PEM or DER file. Returns `None` if it cannot be used for encryption
    /// at `now`.
    pub fn usable(file: &[u8], now: Timestamp) -> Option<Self> {
        Self::read(file, now).ok()
    }

    /// Selects the form of encryption. It matters only for an RSA key.
    #[must_use]
    pub fn in_form(self, form: EncryptionForm) -> Self {
        Self { form, ..self }
    }

    /// Reads the certificate of a kept package. Its validity was checked when the package was made.
    pub(super) fn of_package(der: &[u8]) -> Option<Self> {
        Self::from_der(der, None).ok()
    }

    fn read(file: &[u8], now: Timestamp) -> Result<Self, CertificateError> {
        let der = first_certificate(file).ok_or(CertificateError::Malformed)?;
        Self::from_der(&der, Some(now))
    }

    fn from_der(der: &[u8], now: Option<Timestamp>) -> Result<Self, CertificateError> {
        let (_, certificate) =
            X509Certificate::from_der(der).map_err(|_| CertificateError::Malformed)?;
        let instant = |seconds: i64| Timestamp::from_seconds(seconds.try_into().unwrap_or(0));
        let validity = certificate.validity();
        let from = instant(validity.not_before.timestamp());
        let until = instant(validity.not_after.timestamp());
        if now.is_some_and(|now| now < from) {
            return Err(CertificateError::NotYetValid(from));
        }
        if now.is_some_and(|now| now > until) {
            return Err(CertificateError::Expired(until));
        }

        let key = PublicKey::from_der(certificate.public_key().raw).ok_or(CertificateError::Key)?;
        let usage = certificate
            .key_usage()
            .map_err(|_| CertificateError::Malformed)?;
        if usage.is_some_and(|usage| !key.may_be_used(usage.value)) {
            return Err(CertificateError::Usage);
        }

        let serial =
            TaggedDerValue::from_tag_and_bytes(TAG_INTEGER, certificate.raw_serial().to_vec());
        let identifier = sequence(|identifier| {
            identifier.next().write_der(certificate.issuer().as_raw());
            identifier.next().write_tagged_der(&serial);
        });

        Ok(Self {
            subject: certificate.subject().to_string(),
            fingerprint: sha256(der),
            der: der.to_vec(),
            identifier,
            key,
            form: EncryptionForm::Oaep,
        })
    }

    /// Encrypts a file to this certificate, and returns the CMS message in DER.
    ///
    /// # Errors
    /// Returns [`Unspecified`] if the system's random number generator fails or the key is invalid.
    pub fn encrypt(&self, file: &[u8]) -> Result<Vec<u8>, Unspecified> {
        let mut key = Zeroizing::new([0_u8; 32]);
        bailiwick_random::fill(key.as_mut());
        let key: &[u8; 32] = &key;
        let cipher = UnboundCipherKey::new(&cipher::AES_256, key)?;
        let mut encrypted = file.to_vec();
        let context = PaddedBlockEncryptingKey::cbc_pkcs7(cipher)?.encrypt(&mut encrypted)?;
        let iv = <&[u8]>::try_from(&context)?;

        // The version is 0 if every `RecipientInfo` has version 0, and 2 otherwise (RFC 5652,
        // section 6.1).
        let (version, recipient) = match &self.key {
            PublicKey::Rsa(public) if self.form == EncryptionForm::Pkcs1 => {
                (0, self.transport_by_pkcs1(public, key)?)
            }
            PublicKey::Rsa(public) => (0, self.transport(public, key)?),
            PublicKey::Ec(curve, public) => (2, self.agree(curve, public, key)?),
        };

        let enveloped = sequence(|enveloped| {
            enveloped.next().write_u8(version);
            let recipients = enveloped.next();
            recipients.write_set_of(|recipients| recipients.next().write_der(&recipient));
            enveloped.next().write_sequence(|content| {
                write_oid(content.next(), DATA);
                content.next().write_sequence(|algorithm| {
                    write_oid(algorithm.next(), AES_256_CBC);
                    algorithm.next().write_bytes(iv);
                });

                let tagged = content.next();
                tagged
                    .write_tagged_implicit(Tag::context(0), |bytes| bytes.write_bytes(&encrypted));
            });
        });

        Ok(sequence(|message| {
            write_oid(message.next(), ENVELOPED_DATA);
            let tagged = message.next();
            tagged.write_tagged(Tag::context(0), |content| content.write_der(&enveloped));
        }))
    }

    /// Encodes a `KeyTransRecipientInfo`, which contains the content key encrypted with RSA.
    fn transport(
        &self,
        public: &PublicEncryptingKey,
        key: &[u8; 32],
    ) -> Result<Vec<u8>, Unspecified> {
        let public = OaepPublicEncryptingKey::new(public.clone())?;
        let mut encrypted = vec![0; public.ciphertext_size()];
        let encrypted = public.encrypt(&OAEP_SHA256_MGF1SHA256, key, &mut encrypted, None)?;
        let hash = sequence(|hash| write_oid(hash.next(), SHA_256));

        Ok(sequence(|info| {
            info.next().write_u8(0);
            info.next().write_der(&self.identifier);
            info.next().write_sequence(|algorithm| {
                write_oid(algorithm.next(), RSAES_OAEP);
                algorithm.next().write_sequence(|parameters| {
                    let digest = parameters.next();
                    digest.write_tagged(Tag::context(0), |digest| digest.write_der(&hash));
                    let mask = parameters.next();
                    mask.write_tagged(Tag::context(1), |mask| {
                        mask.write_sequence(|mask| {
                            write_oid(mask.next(), MGF1);
                            mask.next().write_der(&hash);
                        });
                    });
                });
            });
            info.next().write_bytes(encrypted);
        }))
    }

    /// Works like [`Self::transport`], with the padding of PKCS #1 v1.5.
    fn transport_by_pkcs1(
        &self,
        public: &PublicEncryptingKey,
        key: &[u8; 32],
    ) -> Result<Vec<u8>, Unspecified> {
        let public = Pkcs1PublicEncryptingKey::new(public.clone())?;
        let mut encrypted = vec![0; public.ciphertext_size()];
        let encrypted = public.encrypt(key, &mut encrypted)?;
        Ok(sequence(|info| {
            info.next().write_u8(0);
            info.next().write_der(&self.identifier);
            info.next().write_sequence(|algorithm| {
                write_oid(algorithm.next(), RSA_ENCRYPTION);
                algorithm.next().write_null();
            });
            info.next().write_bytes(encrypted);
        }))
    }

    /// Encodes a `[1] KeyAgreeRecipientInfo`, which contains the content key wrapped under a key
    /// from ECDH.
    fn agree(
        &self,
        curve: &'static agreement::Algorithm,
        public: &[u8],
        key: &[u8; 32],
    ) -> Result<Vec<u8>, Unspecified> {
        let wrap = sequence(|wrap| write_oid(wrap.next(), AES_256_WRAP));
        let (point, wrapped) = wrap_key(curve, public, &wrap, key)?;
        let info = |info: &mut DERWriterSeq<'_>| {
            info.next().write_u8(3);
            info.next().write_tagged(Tag::context(0), |originator| {
                originator.write_tagged_implicit(Tag::context(1), |key| {
                    key.write_sequence(|key| {
                        let algorithm = key.next();
                        algorithm
                            .write_sequence(|sequence| write_oid(sequence.next(), EC_PUBLIC_KEY));
                        key.next().write_bitvec_bytes(&point, 8 * point.len());
                    });
                });
            });

            info.next().write_sequence(|algorithm| {
                write_oid(algorithm.next(), ECDH_SHA256_KDF);
                algorithm.next().write_der(&wrap);
            });
            info.next().write_sequence(|keys| {
                keys.next().write_sequence(|key| {
                    key.next().write_der(&self.identifier);
                    key.next().write_bytes(&wrapped);
                });
            });
        };

        Ok(construct_der(|writer| {
            writer.write_tagged_implicit(Tag::context(1), |writer| writer.write_sequence(info));
        }))
    }
}

impl PublicKey {
    /// Parses a `SubjectPublicKeyInfo`. Returns `None` for an unsupported type of key.
    fn from_der(info: &[u8]) -> Option<Self> {
        if let Ok(key) = PublicEncryptingKey::from_der(info) {
            return Some(Self::Rsa(key));
        }
        let is_on_curve = |&curve: &&'static agreement::Algorithm| {
            ParsedPublicKey::try_from(UnparsedPublicKey::new(curve, info)).is_ok()
        };
        let curve = [&ECDH_P256, &ECDH_P384, &ECDH_P521]
            .into_iter()
            .find(is_on_curve)?;
        Some(Self::Ec(curve, info.to_vec()))
    }

    fn may_be_used(&self, usage: &KeyUsage) -> bool {
        match self {
            // Regulation (EU) 2025/1550, Annex 6.4, asks for dataEncipherment.
            Self::Rsa(_) => usage.key_encipherment() || usage.data_encipherment(),
            Self::Ec(..) => usage.key_agreement(),
        }
    }
}

/// Wraps `key` for the holder of `public`, using ephemeral ECDH. Returns the ephemeral public key
/// and the wrapped key.
fn wrap_key(
    curve: &'static agreement::Algorithm,
    public: &[u8],
    wrap: &[u8],
    key: &[u8; 32],
) -> Result<(Vec<u8>, Vec<u8>), Unspecified> {
    let own = EphemeralPrivateKey::generate(curve, &SystemRandom::new())?;
    let point = own.compute_public_key()?;
    let other = UnparsedPublicKey::new(curve, public);
    let agreed =
        agreement::agree_ephemeral(own, other, Unspecified, |secret| Ok(derive(secret, wrap)))?;
    let mut wrapped = vec![0; key.len() + 8];
    AesKek::new(&key_wrap::AES_256, agreed.as_ref())?.wrap(key, &mut wrapped)?;
    Ok((point.as_ref().to_vec(), wrapped))
}

/// Derives a 32-byte key with the X9.63 KDF and SHA-256. The input includes the key wrap algorithm
/// and the key's length in bits (`ECC-CMS-SharedInfo`, RFC 5753, section 7.2).
fn derive(secret: &[u8], wrap: &[u8]) -> aws_lc_rs::digest::Digest {
    let shared = sequence(|shared| {
        shared.next().write_der(wrap);
        let tagged = shared.next();
        tagged.write_tagged(Tag::context(2), |bits| {
            bits.write_bytes(&256_u32.to_be_bytes())
        });
    });
    let counter = 1_u32.to_be_bytes();
    digest(&SHA256, &[secret, &counter, &shared].concat())
}

/// Returns whether `file` begins as the result of [`AuthorityCertificate::encrypt`] does.
pub(crate) fn is_enveloped(file: &[u8]) -> bool {
    let kind = construct_der(|writer| write_oid(writer, ENVELOPED_DATA));
    // The outer sequence's tag and length take two to six bytes.
    file.starts_with(&[0x30])
        && (2..=6).any(|at| file.get(at..).is_some_and(|rest| rest.starts_with(&kind)))
}

pub(super) fn sequence(fill: impl FnOnce(&mut DERWriterSeq<'_>)) -> Vec<u8> {
    construct_der(|writer| writer.write_sequence(fill))
}

pub(super) fn write_oid(writer: DERWriter<'_>, components: &[u64]) {
    writer.write_oid(&ObjectIdentifier::from_slice(components));
}

#[cfg(test)]
#[cfg(feature = "tools")]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::process::Command;

    use super::*;

    fn openssl(folder: &Path, arguments: &str) {
        let run = Command::new("openssl")
            .args(arguments.split(' '))
            .current_dir(folder)
            .output()
            .unwrap();
        assert!(run.status.success(), "openssl {arguments}: {run:?}");
    }

    /// Creates a self-signed certificate with a new key.
    fn certificate(folder: &Path, key: &str, usage: &str) {
        let arguments = format!(
            "req -x509 -newkey {key} -nodes -subj /O=Court/CN=Registry -days 2 -keyout key -out certificate \
             -addext keyUsage={usage}"
        );
        openssl(folder, &arguments);
    }

    #[test]
    fn openssl_opens_what_was_encrypted_to_a_certificate() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        let file = b"account,kind,value\n".repeat(50);
        for (key, usage) in [
            ("rsa:2048", "keyEncipherment"),
            ("rsa:2048", "dataEncipherment"),
            ("ec -pkeyopt ec_paramgen_curve:P-256", "keyAgreement"),
            ("ec -pkeyopt ec_paramgen_curve:P-384", "keyAgreement"),
        ] {
            certificate(folder, key, usage);
            let now = bailiwick_client::now();
            let read = AuthorityCertificate::load(&folder.join("certificate"), now).unwrap();
            assert!(read.subject.contains("Registry"), "{}", read.subject);

            let sealed = read.encrypt(&file).unwrap();
            assert!(is_enveloped(&sealed) && !is_enveloped(&read.der));
            std::fs::write(folder.join("sealed"), sealed).unwrap();

            let open = "cms -decrypt -binary -inform DER -in sealed -recip certificate -inkey key -out opened";
            openssl(folder, open);
            assert_eq!(std::fs::read(folder.join("opened")).unwrap(), file, "{key}");
        }
    }

    #[test]
    fn gnupg_and_nss_open_the_older_form() {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path();
        certificate(folder, "rsa:2048", "keyEncipherment");

        let read = AuthorityCertificate::load(&folder.join("certificate"), bailiwick_client::now())
            .unwrap()
            .in_form(EncryptionForm::Pkcs1);
        let sealed = read.encrypt(b"an answer").unwrap();
        std::fs::write(folder.join("sealed"), sealed).unwrap();

        let script = "trap 'gpgconf --homedir . --kill gpg-agent' EXIT
            openssl pkcs12 -export -in certificate -inkey key -out pair -passout pass:word \
                -keypbe PBE-SHA1-3DES -certpbe NONE -macalg sha1
            certutil -N -d . --empty-password
            pk12util -d . -i pair -W word
            cmsutil -D -d . -i sealed -o by-nss
            echo s2k-count 65536 > gpg-agent.conf
            gnupg='gpgsm --homedir . --batch --disable-dirmngr --pinentry-mode loopback --passphrase-fd 0'
            echo word | $gnupg --import pair
            echo word | $gnupg --output by-gnupg --decrypt sealed";
        let run = Command::new("sh")
            .args(["-ec", script])
            .current_dir(folder)
            .output()
            .unwrap();
        assert!(run.status.success(), "{run:?}");

        for opened in ["by-nss", "by-gnupg"] {
            assert_eq!(std::fs::read(folder.join(opened)).unwrap(), b"an answer");
        }
    }

    #[test]
    fn what_cannot_be_encrypted_to_is_refused_by_name() {
        let folder = tempfile::tempdir().unwrap();
        let (folder, file) = (folder.path(), folder.path().join("certificate"));

        // OpenSSL dates each certificate when it creates it, which is later than this line.
        let now = bailiwick_client::now().plus(std::time::Duration::from_hours(1));
        let refused = |now| AuthorityCertificate::load(&file, now).err().unwrap().why;
        certificate(
            folder,
            "ec -pkeyopt ec_paramgen_curve:P-256",
            "nonRepudiation",
        );
        assert_eq!(refused(now), CertificateError::Usage.to_string());

        let in_a_week = now.plus(std::time::Duration::from_hours(7 * 24));
        assert!(refused(in_a_week).contains("expired at"));
        certificate(folder, "ed25519", "digitalSignature");
        assert_eq!(refused(now), CertificateError::Key.to_string());

        // If the first certificate is damaged, the next one in the file must not be used instead.
        certificate(
            folder,
            "ec -pkeyopt ec_paramgen_curve:P-256",
            "keyAgreement",
        );

        let sound = std::fs::read_to_string(&file).unwrap();
        assert!(AuthorityCertificate::load(&file, now).is_ok());
        std::fs::write(&file, format!("\u{feff}{sound}{sound}")).unwrap();
        assert!(AuthorityCertificate::load(&file, now).is_ok());

        for (whole, damaged) in [
            ("MII", "M*I"),
            ("-----BEGIN", "----BEGIN"),
            ("BEGIN CERTIFICATE", "BEGIN TRUSTED CERTIFICATE"),
            ("-----END CERTIFICATE-----\n", ""),
        ] {
            let damaged = sound.replacen(whole, damaged, 1);
            std::fs::write(&file, damaged + &sound).unwrap();
            let expected = CertificateError::Malformed.to_string();
            assert_eq!(refused(now), expected, "{whole}");
        }

        std::fs::write(&file, "no certificate").unwrap();
        assert_eq!(refused(now), CertificateError::Malformed.to_string());
    }
}
