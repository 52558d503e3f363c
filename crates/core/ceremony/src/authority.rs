//! An organisation's certificate authority, which issues TLS certificates and revocation lists.
//!
//! The authority takes only the public key from a signing request. It sets the name and all
//! extensions itself.

use std::ops::Range;

#[cfg(feature = "full")]
use bailiwick_envelope::sha256;
use bailiwick_types::Timestamp;
#[cfg(feature = "full")]
use bailiwick_types::{Digest, Identity};
#[cfg(feature = "full")]
use rcgen::{
    BasicConstraints, CertificateRevocationListParams, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyIdMethod, KeyUsagePurpose, RevokedCertParams, SanType,
};
use rcgen::{CertificateParams, CertificateSigningRequestParams, DnType, KeyPair, PublicKeyData};
#[cfg(feature = "full")]
use time::OffsetDateTime;
use x509_parser::pem::{Pem, parse_x509_pem};
use x509_parser::prelude::{CertificateRevocationList, FromDer};
use x509_parser::time::ASN1Time;
use zeroize::Zeroizing;

use crate::error::{CeremonyError, require};

/// The maximum size of an organisation's certificate authorities as PEM, in bytes.
const AUTHORITIES_BYTES: usize = 64 << 10;
/// The maximum size of its revocation lists as PEM, in bytes. Services must be able to load the
/// lists of both organisations from one file.
const LISTS_BYTES: usize = 1 << 20;

/// A certificate authority with its private key.
#[cfg(feature = "full")]
pub struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: String,
}

#[cfg(feature = "full")]
impl Authority {
    /// Creates a certificate authority with a new key.
    ///
    /// # Errors
    /// Fails if the TLS library cannot make the key or the certificate.
    pub fn create(title: &str, validity: Range<Timestamp>) -> Result<Self, CeremonyError> {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.distinguished_name.push(DnType::CommonName, title);
        params.not_before = to_date_time(validity.start)?;
        params.not_after = to_date_time(validity.end)?;
        let key = new_key_pair()?;
        Ok(Self {
            certificate: params.self_signed(&key)?.pem(),
            issuer: Issuer::new(params, key),
        })
    }

    /// Loads a certificate authority from its certificate and its private key, both as PEM.
    ///
    /// # Errors
    /// Fails if either cannot be parsed.
    pub fn load(certificate: &str, key: &str) -> Result<Self, CeremonyError> {
        Ok(Self {
            issuer: Issuer::from_ca_cert_pem(certificate, KeyPair::from_pem(key)?)?,
            certificate: certificate.to_owned(),
        })
    }

    /// Returns the authority's own certificate, as PEM.
    pub fn certificate(&self) -> &str {
        &self.certificate
    }

    /// Returns the authority's private key, as PEM.
    pub fn private_key(&self) -> Zeroizing<String> {
        Zeroizing::new(self.issuer.key().serialize_pem())
    }

    /// Issues a certificate for the key in a signing request. Returns it as PEM, with the SHA-256
    /// of its DER encoding. `hosts` are the DNS names and IP addresses that other programs check.
    ///
    /// # Errors
    /// Fails if the request is not signed by its own key, or a host name is invalid.
    pub fn issue(
        &self,
        identity: &Identity,
        hosts: &[&str],
        request: &str,
        serial: u64,
        validity: Range<Timestamp>,
    ) -> Result<(String, Digest), CeremonyError> {
        let key = CertificateSigningRequestParams::from_pem(request)?.public_key;
        let hosts: Vec<String> = hosts.iter().map(|host| (*host).to_owned()).collect();
        let mut params = CertificateParams::new(hosts)?;
        params
            .subject_alt_names
            .insert(0, SanType::URI(identity.to_string().try_into()?));
        params
            .distinguished_name
            .push(DnType::CommonName, identity.id.as_str());

        params.serial_number = Some(serial.into());

        // Strict verifiers, such as Python 3.13, need this extension.
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ServerAuth,
            ExtendedKeyUsagePurpose::ClientAuth,
        ];
        params.not_before = to_date_time(validity.start)?;
        params.not_after = to_date_time(validity.end)?;

        let certificate = params.signed_by(&key, &self.issuer)?;
        Ok((certificate.pem(), sha256(certificate.der())))
    }

    /// Signs a revocation list, and returns it as PEM. `revoked` has the serial number and the time
    /// of each revocation.
    ///
    /// # Errors
    /// Fails if the validity is empty.
    pub fn revocation_list(
        &self,
        number: u64,
        revoked: impl IntoIterator<Item = (u64, Timestamp)>,
        validity: Range<Timestamp>,
    ) -> Result<String, CeremonyError> {
        let mut revoked_certs = Vec::new();
        for (serial, revoked_at) in revoked {
            revoked_certs.push(RevokedCertParams {
                serial_number: serial.into(),
                revocation_time: to_date_time(revoked_at)?,
                reason_code: None,
                invalidity_date: None,
            });
        }

        let params = CertificateRevocationListParams {
            this_update: to_date_time(validity.start)?,
            next_update: to_date_time(validity.end)?,
            crl_number: number.into(),
            issuing_distribution_point: None,
            revoked_certs,
            key_identifier_method: KeyIdMethod::Sha256,
        };
        Ok(params.signed_by(&self.issuer)?.pem()?)
    }
}

/// Generates a private TLS key, as PEM.
///
/// # Errors
/// Fails if the TLS library cannot make a key.
pub fn new_tls_key() -> Result<Zeroizing<String>, CeremonyError> {
    Ok(Zeroizing::new(new_key_pair()?.serialize_pem()))
}

/// Makes a key on P-256. The default of rcgen is P-384, with which handshakes take longer.
fn new_key_pair() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
}

/// Returns a signing request for a private TLS key, both as PEM.
///
/// # Errors
/// Fails if the key cannot be parsed.
pub fn signing_request(key: &str, name: &str) -> Result<String, CeremonyError> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    Ok(params.serialize_request(&KeyPair::from_pem(key)?)?.pem()?)
}

/// Returns whether a signing request is for this private TLS key. Both are PEM.
pub fn is_request_for(request: &str, key: &str) -> bool {
    let request = CertificateSigningRequestParams::from_pem(request);
    request.is_ok_and(|request| {
        KeyPair::from_pem(key).is_ok_and(|key| key.der_bytes() == request.public_key.der_bytes())
    })
}

/// Checks that a signing request is signed by its own key.
pub(crate) fn check_request(request: &str) -> Result<(), CeremonyError> {
    CertificateSigningRequestParams::from_pem(request)?;
    Ok(())
}

/// Returns the subject names of the certificates in a PEM text.
///
/// # Errors
/// Fails if the text has no certificate, or has anything else, such as a private key.
pub(crate) fn certificate_subjects(authorities: &str) -> Result<Vec<Vec<u8>>, CeremonyError> {
    parse_pem_blocks(authorities, "CERTIFICATE", AUTHORITIES_BYTES)?
        .iter()
        .map(|block| {
            let certificate = block.parse_x509().map_err(certificate_error)?;
            Ok(certificate.subject().as_raw().to_vec())
        })
        .collect()
}

/// Checks that each revocation list is signed by one of the authorities. A list under the other
/// organisation's name could otherwise lock that organisation out.
pub(crate) fn check_lists(lists: &str, authorities: &str) -> Result<(), CeremonyError> {
    let authorities = parse_pem_blocks(authorities, "CERTIFICATE", AUTHORITIES_BYTES)?;
    for block in parse_pem_blocks(lists, "X509 CRL", LISTS_BYTES)? {
        let (_, list) =
            CertificateRevocationList::from_der(&block.contents).map_err(certificate_error)?;
        let is_signed_by_authority = authorities.iter().any(|block| {
            block.parse_x509().is_ok_and(|authority| {
                authority.subject().as_raw() == list.issuer().as_raw()
                    && list.verify_signature(authority.public_key()).is_ok()
            })
        });
        require!(
            is_signed_by_authority,
            "a revocation list is not signed by the organisation's certificate authority"
        );
    }

    Ok(())
}

/// Returns the time in which a certificate, given as PEM, is valid.
pub(crate) fn certificate_validity(certificate: &str) -> Result<Range<Timestamp>, CeremonyError> {
    let (_, block) = parse_x509_pem(certificate.as_bytes()).map_err(certificate_error)?;
    let certificate = block.parse_x509().map_err(certificate_error)?;
    let validity = certificate.validity();
    Ok(to_timestamp(validity.not_before)..to_timestamp(validity.not_after))
}

/// Returns the date of the latest revocation list in a PEM text.
pub(crate) fn latest_list_date(lists: &str) -> Result<Timestamp, CeremonyError> {
    let mut latest = Timestamp::default();
    for block in parse_pem_blocks(lists, "X509 CRL", LISTS_BYTES)? {
        let (_, list) =
            CertificateRevocationList::from_der(&block.contents).map_err(certificate_error)?;
        latest = latest.max(to_timestamp(list.last_update()));
    }
    Ok(latest)
}

/// Parses a PEM text whose blocks must all have the given label.
///
/// # Security
/// Services read the same text with another parser, which also ends a line at a lone carriage
/// return. The text must be plain enough that both parsers find the same blocks.
fn parse_pem_blocks(text: &str, label: &str, most_bytes: usize) -> Result<Vec<Pem>, CeremonyError> {
    /// The most certificates or lists that one organisation needs, with room for a changeover.
    const MOST: usize = 16;
    require!(
        text.len() <= most_bytes,
        "the PEM blocks of the type {label} have more than {most_bytes} bytes"
    );

    let blocks: Vec<Pem> = Pem::iter_from_buffer(text.as_bytes())
        .take(MOST + 1)
        .collect::<Result<_, _>>()
        .map_err(certificate_error)?;
    let begin = format!("-----BEGIN {label}-----");
    let end = format!("-----END {label}-----");
    let is_plain = text.lines().map(str::trim_end).all(|line| {
        !line.contains('\r') && (line == begin || line == end || !line.contains("-----"))
    });
    require!(
        is_plain
            && (1..=MOST).contains(&blocks.len())
            && text.matches(&begin).count() == blocks.len(),
        "expected 1 to {MOST} PEM blocks of the type {label}, and no others"
    );

    Ok(blocks)
}

fn certificate_error(error: impl ToString) -> CeremonyError {
    CeremonyError::Certificate(error.to_string())
}

fn to_timestamp(at: ASN1Time) -> Timestamp {
    Timestamp::from_seconds(u64::try_from(at.timestamp()).unwrap_or(0))
}

#[cfg(feature = "full")]
fn to_date_time(at: Timestamp) -> Result<OffsetDateTime, CeremonyError> {
    let seconds = i64::try_from(at.seconds()).map_err(certificate_error)?;
    OffsetDateTime::from_unix_timestamp(seconds).map_err(certificate_error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_tls_key_is_on_p_256() {
        let key = KeyPair::from_pem(&new_tls_key().expect("a key")).expect("PEM");
        assert_eq!(key.algorithm(), &rcgen::PKCS_ECDSA_P256_SHA256);
    }
}
