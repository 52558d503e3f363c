//! Checks that a member could load the TLS files of a new bundle. A running service keeps its old
//! files if it cannot, but it would not start again.

use std::path::Path;

use bailiwick_ceremony::Bundle;
use bailiwick_ceremony::authority::is_request_for;
use bailiwick_transport::tls::check_loadable;
use zeroize::Zeroizing;

use super::MemberFolder;

const KEY_END: &str = "-----END PRIVATE KEY-----\n";

/// The refusal of a bundle whose certificate for this member is for another private key.
#[derive(Debug, thiserror::Error)]
#[error(
    "its certificate for this member is for a key that tls/key.pem lacks: run `bailiwick node \
     renew` here, and have the request answered with `bailiwick org renew --revoke`"
)]
pub struct MissingTlsKey;

impl MemberFolder {
    /// Fails if the bundle's authorities or lists cannot be loaded, or if it would replace a
    /// certificate whose key this member has with one whose key it lacks.
    pub(super) fn check_usable(&self, bundle: &Bundle) -> anyhow::Result<()> {
        for roster in bundle.rosters().both() {
            check_loadable(&roster.authority, roster.revocations.as_deref()).map_err(|reason| {
                let name = &roster.organisation;
                anyhow::anyhow!("the authority or the list of {name} cannot be loaded: {reason}")
            })?;
        }

        let name = &self.node.name;

        // If the key file cannot be read, no bundle is better than another.
        let keys = read_tls_keys(&self.paths().tls_key).unwrap_or_default();
        let has_key = |bundle: &Bundle| {
            bundle.own.member(name).is_some_and(|member| {
                keys.iter()
                    .any(|key| is_request_for(&member.card.request, key))
            })
        };

        if bundle.certificates.contains_key(name)
            && !has_key(bundle)
            && self.accepted().is_ok_and(|accepted| has_key(&accepted))
        {
            return Err(MissingTlsKey.into());
        }

        Ok(())
    }
}

/// Reads the private keys in a member's TLS key file, each as PEM. There are several during a
/// renewal.
///
/// # Errors
/// Fails if the file cannot be read.
pub fn read_tls_keys(path: &Path) -> std::io::Result<Vec<Zeroizing<String>>> {
    let text = Zeroizing::new(std::fs::read_to_string(path)?);
    Ok(text
        .split_inclusive(KEY_END)
        .map(|key| Zeroizing::new(key.to_owned()))
        .collect())
}
