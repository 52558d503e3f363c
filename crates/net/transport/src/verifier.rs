//! Verifies the peer's certificate during the TLS handshake, for both clients and servers.
//!
//! webpki checks the chain, the validity period and revocation. In addition, the certificate must
//! have exactly one URI name, in our trust domain, and a client checks that the server has the
//! expected role and id. DNS names and common names are never used, because the name that a client
//! dials is only an address. The role that a certificate names determines which certificate
//! authorities may issue it. So a committee's authority cannot create vaults, and the provider's
//! cannot create approvers.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_types::{Identity, Name, PeerRole};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, RootCertStore,
    SignatureScheme,
};

use crate::peer::{ExpectedPeer, IdentityError, peer_identity};

fn certificate_error(error: IdentityError) -> Error {
    Error::InvalidCertificate(CertificateError::Other(OtherError(Arc::new(error))))
}

fn check_identity(end_entity: &CertificateDer<'_>, trust_domain: &Name) -> Result<Identity, Error> {
    let identity = peer_identity(std::slice::from_ref(end_entity)).map_err(certificate_error)?;
    if identity.trust_domain != *trust_domain {
        return Err(certificate_error(IdentityError::TrustDomain {
            found: identity.trust_domain,
        }));
    }
    Ok(identity)
}

/// A value, such as a set of certificate authorities, that is selected by a certificate's role.
#[derive(Debug, Clone)]
pub(crate) struct ByRole<T> {
    /// The value for roles that have no certificate authorities of their own.
    pub(crate) general: T,
    pub(crate) families: BTreeMap<PeerRole, T>,
}

impl<T> ByRole<T> {
    fn for_role(&self, role: PeerRole) -> &T {
        self.families.get(&role).unwrap_or(&self.general)
    }

    /// Applies `make` to every value, keeping the assignment to roles.
    pub(crate) fn map<U, E>(&self, make: impl Fn(&T) -> Result<U, E>) -> Result<ByRole<U>, E> {
        Ok(ByRole {
            general: make(&self.general)?,
            families: self
                .families
                .iter()
                .map(|(role, authorities)| Ok((*role, make(authorities)?)))
                .collect::<Result<_, E>>()?,
        })
    }
}

/// A server's verifier of client certificates. It accepts any role in our trust domain, since
/// operations are authorised separately.
#[derive(Debug)]
pub(crate) struct PeerVerifier {
    pub(crate) chains: ByRole<Arc<dyn ClientCertVerifier>>,
    pub(crate) trust_domain: Name,
}

impl ClientCertVerifier for PeerVerifier {
    /// Names no acceptable certificate authorities to the client. A client has only one
    /// certificate, and the right authority depends on its role.
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        // The identity is not trusted yet. Its role only selects the authorities to verify the
        // chain against.
        let identity = check_identity(end_entity, &self.trust_domain)?;
        self.chains
            .for_role(identity.role)
            .verify_client_cert(end_entity, intermediates, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chains
            .general
            .verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chains
            .general
            .verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.chains.general.supported_verify_schemes()
    }
}

/// One set of certificate authorities for verifying servers, with its verifier.
#[derive(Debug, Clone)]
pub(crate) struct ServerChain {
    pub(crate) chain: Arc<WebPkiServerVerifier>,
    pub(crate) roots: Arc<RootCertStore>,
}

/// A client's verifier of the server's certificate and identity.
#[derive(Debug, Clone)]
pub(crate) struct ServerVerifier {
    pub(crate) chains: ByRole<ServerChain>,
    pub(crate) algorithms: WebPkiSupportedAlgorithms,
    pub(crate) trust_domain: Name,
    pub(crate) expected: ExpectedPeer,
}

impl ServerVerifier {
    /// Verifies a server's certificate chain and revocation status, but not its DNS name. webpki's
    /// only revocation check also checks the name, as its last step, so this function ignores a
    /// name mismatch and no other error. It also verifies the chain separately first, so that
    /// security does not depend on the order of webpki's checks alone.
    fn verify_chain(
        &self,
        role: PeerRole,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<(), Error> {
        let ServerChain { chain, roots } = self.chains.for_role(role);
        let parsed = ParsedCertificate::try_from(end_entity)?;
        verify_server_cert_signed_by_trust_anchor(
            &parsed,
            roots,
            intermediates,
            now,
            self.algorithms.all,
        )?;

        let verified = chain.verify_server_cert(end_entity, intermediates, server_name, &[], now);
        match verified {
            Ok(_)
            | Err(Error::InvalidCertificate(
                CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
            )) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Verifies a server's chain as of `now` and returns its identity, without comparing it with
    /// the expected peer.
    pub(crate) fn verify(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<Identity, Error> {
        // The identity is not trusted yet. Its role only selects the authorities to verify the
        // chain against.
        let identity = check_identity(end_entity, &self.trust_domain)?;
        self.verify_chain(identity.role, end_entity, intermediates, server_name, now)?;
        Ok(identity)
    }
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let identity = self.verify(end_entity, intermediates, server_name, now)?;
        self.expected.check(&identity).map_err(certificate_error)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chains
            .general
            .chain
            .verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.chains
            .general
            .chain
            .verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.chains.general.chain.supported_verify_schemes()
    }
}
