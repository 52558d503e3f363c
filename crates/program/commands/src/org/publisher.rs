//! The TLS identity with which an organisation, or its courier, gives lists and bundles to the
//! vaults.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use bailiwick_ceremony::{Courier, Roster, Rosters};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::{files, revocations};
use bailiwick_transport::{AuthorityFamily, TlsFiles, TlsIdentity};
use bailiwick_types::PeerRole;
use zeroize::Zeroizing;

use super::folder::{OrgFolder, refusal};

/// A certificate with its key, and the rosters that say where the vaults are.
pub(super) struct Publisher {
    own: Roster,
    peer: Roster,
    credentials: (String, Zeroizing<String>),
    /// The folder for temporary files, and for the lists of the last exchange.
    private: PathBuf,
}

impl Publisher {
    /// Issues a certificate that is valid for a few minutes.
    pub(super) fn from_folder(folder: &OrgFolder, what: &str) -> Result<Self, Failure> {
        let organisation = &folder.organisation;
        let peer = peer_with_list(organisation.peer(), what)?;
        let credentials = organisation
            .publisher(bailiwick_client::now(), &mut bailiwick_random::rng())
            .map_err(refusal(what))?;
        Ok(Self {
            own: organisation.roster().clone(),
            peer,
            credentials,
            private: folder.private(),
        })
    }

    /// Uses the certificate of the courier whose file is in `folder`.
    pub(super) fn from_courier(
        courier: &Courier,
        folder: &Path,
        what: &str,
    ) -> Result<Self, Failure> {
        let bundle = courier.bundle().map_err(refusal(what))?;
        Ok(Self {
            peer: peer_with_list(Some(&bundle.peer), what)?,
            own: bundle.own,
            credentials: courier.credentials(),
            private: folder.to_owned(),
        })
    }

    /// Returns the addresses of the vaults.
    pub(super) fn vaults(&self) -> Vec<String> {
        let vaults = Rosters::new(&self.own, &self.peer).provider.vaults();
        vaults.into_iter().map(|vault| vault.address).collect()
    }

    /// Returns a TLS identity that has `list` as the organisation's revocation list.
    pub(super) fn identity(&self, list: &str) -> Result<Arc<TlsIdentity>, Failure> {
        let rosters = Rosters::new(&self.own, &self.peer);
        let other_list = self.peer.revocations.as_deref().unwrap_or_default();
        let (certificate, key) = &self.credentials;
        let temporary = self.private.join("publisher");
        files::create_private_folder(&temporary).for_file(&temporary)?;

        let write = |name: &str, text: &str| {
            let path = temporary.join(name);
            files::place(&path, text.as_bytes())
                .for_file(&path)
                .map(|()| path)
        };
        let tls_files = TlsFiles {
            certificate: write("certificate.pem", certificate)?,
            key: write("key.pem", key)?,
            authorities: write("workflow.pem", &rosters.provider.authority)?,
            families: vec![AuthorityFamily {
                roles: vec![PeerRole::ApproverLegalReview],
                authorities: write("legal-review.pem", &rosters.counsel.authority)?,
            }],
            revocations: Some(write("lists.pem", &format!("{list}\n{other_list}"))?),
        };

        let domain = self.own.trust_domain.clone();
        let loaded = TlsIdentity::load_with_kept_lists(tls_files, domain, self.kept_lists());
        std::fs::remove_dir_all(&temporary).for_file(&temporary)?;
        loaded.for_file(&temporary)
    }

    /// Lets the timer, which runs as the folder's owner, read the lists that root has kept.
    pub(super) fn give_kept_lists_to_owner(&self) -> Result<(), Failure> {
        let kept = self.kept_lists();
        files::optional(files::give_to_folder_owner(&kept))
            .map(drop)
            .for_file(&kept)
    }

    fn kept_lists(&self) -> PathBuf {
        self.private.join(revocations::KEPT_LISTS)
    }
}

fn peer_with_list(peer: Option<&Roster>, what: &str) -> Result<Roster, Failure> {
    peer.filter(|peer| peer.revocations.is_some()).cloned().ok_or_else(|| {
        Failure::usage(
            what,
            "services check lists only once both organisations have one",
            "accept a roster of the other organisation that has a list, with `bailiwick org trust`",
        )
    })
}
