//! Creates a peer's private folder, with a TLS certificate that its servers and clients share.

use std::fs::{Permissions, set_permissions, write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use anyhow::Context;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
};
use tempfile::TempDir;

/// The file with the certificate authority's certificate.
pub(crate) const AUTHORITY: &str = "authority.pem";
/// The file with the certificate for 127.0.0.1 and [`USER`].
pub(crate) const CERTIFICATE: &str = "certificate.pem";
/// The file with the certificate's private key.
pub(crate) const KEY: &str = "key.pem";
/// The certificate's common name.
pub(crate) const USER: &str = "bench";

/// Creates a folder under `parent` that only its owner can read, with the three files.
pub(crate) fn create(parent: &Path) -> anyhow::Result<TempDir> {
    let folder = tempfile::Builder::new()
        .permissions(Permissions::from_mode(0o700))
        .tempdir_in(parent)
        .with_context(|| format!("cannot create a folder in {}", parent.display()))?;
    let authority_key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);

    let authority_pem = authority.self_signed(&authority_key)?.pem();
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let mut leaf = CertificateParams::new(vec!["127.0.0.1".to_owned()])?;
    leaf.distinguished_name.push(DnType::CommonName, USER);
    leaf.extended_key_usages = vec![
        ExtendedKeyUsagePurpose::ServerAuth,
        ExtendedKeyUsagePurpose::ClientAuth,
    ];

    let leaf = leaf.signed_by(&key, &Issuer::new(authority, authority_key))?;
    for (name, pem) in [
        (AUTHORITY, authority_pem),
        (CERTIFICATE, leaf.pem()),
        (KEY, key.serialize_pem()),
    ] {
        let path = folder.path().join(name);
        write(&path, pem)?;
        set_permissions(&path, Permissions::from_mode(0o600))?;
    }

    Ok(folder)
}
