//! Reads a peer's identity from the single URI name in its certificate, and describes which peer a
//! client expects.
//!
//! The common name and DNS names are never used. `verifier` checks the certificate itself: its
//! chain, validity period and revocation status.

use bailiwick_types::identity::{Identity, ParseIdentityError};
use bailiwick_types::{Name, PeerRole};
use rustls::pki_types::CertificateDer;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

/// Why a certificate does not identify an acceptable peer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    /// The peer sent no certificate.
    #[error("no certificate")]
    NoCertificate,
    /// The certificate does not parse.
    #[error("malformed certificate")]
    Malformed,
    /// The certificate does not have exactly one URI name.
    #[error("expected exactly one URI name, found {found}")]
    UriNames {
        /// The number of URI names in the certificate.
        found: usize,
    },
    /// The URI name is not a valid identity.
    #[error("the URI name is not a valid identity")]
    Parse(#[source] ParseIdentityError),
    /// The identity belongs to another trust domain.
    #[error("unexpected trust domain {found}")]
    TrustDomain {
        /// The certificate's trust domain.
        found: Name,
    },
    /// The identity has a role that is not expected here.
    #[error("unexpected role {found}")]
    Role {
        /// The certificate's role.
        found: PeerRole,
    },
    /// The identity's id is not the expected one.
    #[error("unexpected id {found}")]
    Id {
        /// The certificate's id.
        found: Name,
    },
}

/// Returns the identity in the end-entity certificate, which is the first in the chain.
///
/// # Errors
/// Returns an [`IdentityError`] unless the certificate has exactly one URI name, and that is a
/// valid identity.
///
/// # Security
/// This does not check who issued the certificate. Call it only on a verified chain.
pub fn peer_identity(certificates: &[CertificateDer<'_>]) -> Result<Identity, IdentityError> {
    let certificate = certificates.first().ok_or(IdentityError::NoCertificate)?;
    let (rest, parsed) =
        X509Certificate::from_der(certificate).map_err(|_| IdentityError::Malformed)?;
    if !rest.is_empty() {
        return Err(IdentityError::Malformed);
    }

    let names = parsed
        .subject_alternative_name()
        .map_err(|_| IdentityError::Malformed)?;
    let uris: Vec<&str> = names
        .iter()
        .flat_map(|extension| &extension.value.general_names)
        .filter_map(|name| match name {
            GeneralName::URI(uri) => Some(*uri),
            _ => None,
        })
        .collect();

    match uris.as_slice() {
        [uri] => uri.parse().map_err(IdentityError::Parse),
        other => Err(IdentityError::UriNames { found: other.len() }),
    }
}

/// The server identities that a client accepts. An empty list of roles accepts none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExpectedPeer {
    /// The roles that are acceptable.
    pub roles: Vec<PeerRole>,
    /// The id that is required, if one is.
    pub id: Option<Name>,
}

impl ExpectedPeer {
    /// Accepts any vault.
    pub fn vault() -> Self {
        Self::role(PeerRole::Vault)
    }

    /// Accepts any edge.
    pub fn edge() -> Self {
        Self::role(PeerRole::Edge)
    }

    /// Accepts any peer with this role.
    pub fn role(role: PeerRole) -> Self {
        Self {
            roles: vec![role],
            id: None,
        }
    }

    /// Additionally requires the peer to have this id.
    #[must_use]
    pub fn with_id(mut self, id: Name) -> Self {
        self.id = Some(id);
        self
    }

    /// Checks an identity against the expectation.
    ///
    /// # Errors
    /// [`IdentityError::Role`] or [`IdentityError::Id`].
    pub fn check(&self, identity: &Identity) -> Result<(), IdentityError> {
        if !self.roles.contains(&identity.role) {
            return Err(IdentityError::Role {
                found: identity.role,
            });
        }
        match &self.id {
            Some(id) if *id != identity.id => Err(IdentityError::Id {
                found: identity.id.clone(),
            }),
            _ => Ok(()),
        }
    }
}
