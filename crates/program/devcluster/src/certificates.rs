//! Issues the TLS certificates of a development cluster. One certificate authority signs one
//! certificate per identity, each with exactly one URI name.
//!
//! In a real cluster each organisation has its own authority: see docs/install.md.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use bailiwick_casework::files::write_new;
use bailiwick_ceremony::authority::{new_tls_key, signing_request};
use bailiwick_types::{Digest, Identity, Name, PeerRole, Region, Timestamp};

const DAY: Duration = Duration::from_hours(24);
/// The validity of development certificates, in days. It must exceed the longest test that does not
/// renew them, which moves the clocks by more than forty days.
pub const VALID_DAYS: i64 = 60;
/// The name of the file that lists the trusted certificate authorities.
pub(super) const AUTHORITIES: &str = "authority.pem";

/// A certificate authority with its private key.
pub struct Authority {
    issuer: bailiwick_ceremony::Authority,
    folder: PathBuf,
    trust_domain: Name,
    /// The validity period of the certificate authority and of every certificate that it issues.
    validity: Range<Timestamp>,
}

impl Authority {
    /// Creates a certificate authority, and writes `authority.pem` into `folder`. The private key
    /// stays in memory, so a copy of the folder is not enough to issue another identity.
    ///
    /// # Errors
    /// Fails if the folder cannot be written.
    pub fn create(folder: &Path, trust_domain: &Name) -> anyhow::Result<Self> {
        fs::create_dir_all(folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;
        let now = bailiwick_client::now();
        let authority = Self::new(folder, trust_domain, now.minus(DAY / 24), now)?;
        fs::write(folder.join(AUTHORITIES), authority.issuer.certificate())?;
        Ok(authority)
    }

    /// Creates a new certificate authority to replace the folder's current one. Both remain trusted
    /// for now.
    ///
    /// # Errors
    /// Fails if the folder cannot be read or written.
    pub(super) fn succeed(
        folder: &Path,
        trust_domain: &Name,
        now: Timestamp,
    ) -> anyhow::Result<Self> {
        // Backdate the validity by a year. When clocks are moved for practice, they do not move for
        // all processes at once, and they may be moved back.
        let authority = Self::new(folder, trust_domain, now.minus(DAY * 366), now)?;
        let path = folder.join(AUTHORITIES);
        let present =
            fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
        // The newest certificate authority comes first. Keep the second too, because it is still in
        // use if the last renewal was interrupted.
        let present = present
            .split_inclusive("-----END CERTIFICATE-----\n")
            .take(2);
        let all = std::iter::once(authority.issuer.certificate()).chain(present);
        replace(&path, all.collect::<String>().as_bytes())?;
        Ok(authority)
    }

    fn new(
        folder: &Path,
        trust_domain: &Name,
        begins: Timestamp,
        made_at: Timestamp,
    ) -> anyhow::Result<Self> {
        let validity = begins..made_at.plus(DAY * VALID_DAYS as u32);
        let title = format!("Bailiwick development authority of {made_at}");
        Ok(Self {
            issuer: bailiwick_ceremony::Authority::create(&title, validity.clone())?,
            folder: folder.to_owned(),
            trust_domain: trust_domain.clone(),
            validity,
        })
    }

    /// Issues a certificate, and writes `<id>.pem` and `<id>.key` into the folder. Returns the
    /// SHA-256 of the certificate's DER encoding, by which requests and trust files refer to it.
    ///
    /// # Errors
    /// Fails if the files cannot be written.
    pub fn issue(
        &self,
        role: PeerRole,
        region: Option<&Region>,
        id: &Name,
    ) -> anyhow::Result<Digest> {
        let key = new_tls_key()?;
        let (certificate, digest) = self.sign(role, region, id, &key)?;
        fs::write(self.folder.join(format!("{id}.pem")), certificate)?;
        write_new(&self.folder.join(format!("{id}.key")), key.as_bytes())?;
        Ok(digest)
    }

    /// Replaces the certificate of `id` with one from this certificate authority, for the same key.
    ///
    /// # Errors
    /// Fails if the folder has no key for `id`, or cannot be written.
    pub(super) fn renew(
        &self,
        role: PeerRole,
        region: Option<&Region>,
        id: &Name,
    ) -> anyhow::Result<()> {
        let key = self.folder.join(format!("{id}.key"));
        let key =
            fs::read_to_string(&key).with_context(|| format!("cannot read {}", key.display()))?;
        let (certificate, _) = self.sign(role, region, id, &key)?;
        let path = self.folder.join(format!("{id}.pem"));
        replace(&path, certificate.as_bytes())
    }

    fn sign(
        &self,
        role: PeerRole,
        region: Option<&Region>,
        id: &Name,
        key: &str,
    ) -> anyhow::Result<(String, Digest)> {
        let identity = Identity {
            trust_domain: self.trust_domain.clone(),
            role,
            region: region.cloned(),
            id: id.clone(),
        };
        Ok(self.issuer.issue(
            &identity,
            &["localhost", "127.0.0.1"],
            &signing_request(key, id.as_str())?,
            u64::from_le_bytes(bailiwick_random::bytes()),
            self.validity.clone(),
        )?)
    }
}

/// Replaces a file atomically, because running services may read it at any time.
fn replace(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    bailiwick_daemon::files::replace(path, text)
        .with_context(|| format!("cannot write {}", path.display()))
}
