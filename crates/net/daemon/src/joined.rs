//! The folder of a machine or person that has joined an organisation with `bailiwick node join`.
//!
//! ```text
//! <folder>/node.toml              the member's name, and the organisation's key once it has joined
//! <folder>/organisation.bundle    the last bundle that the owner has copied here
//! <folder>/identity.key, encryption.key, wrapping.key, tls/key.pem
//! <state>/data/                   the service's data
//! <state>/bundle/                 the files of the accepted bundle, and the bundle itself
//! ```
//! A configuration or profile with the key `bundle` gets all keys that it lacks from the accepted
//! bundle. A bundle is accepted only if the organisation has signed it, it continues the previous
//! one, and the member can work with it. Bundles come only from this folder, unless the accepted
//! one has turned [publishing](crate::publishing) on.

pub mod recoveries;
pub(crate) mod restart;
mod usability;

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;

use anyhow::Context;
use bailiwick_ceremony::configuration::{Generator, Paths, overlay};
use bailiwick_ceremony::{Bundle, DOCUMENT_BYTES, Kind, UnpackedFile};
use bailiwick_envelope::{IdentityKey, sha256};
use bailiwick_locks::lock;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Name};
use serde::{Deserialize, Serialize};

use crate::accepted_bundle;
use crate::config::NOTE_KEY;
use crate::files;
use crate::host::open_folder::OpenFolder;
use crate::register_file::{Stamp, stamp};
pub use usability::{MissingTlsKey, read_tls_keys};

/// The name of the file that describes the member.
pub const NODE_FILE: &str = "node.toml";
/// The name under which a new bundle is copied into the folder.
pub const BUNDLE_FILE: &str = "organisation.bundle";
/// The name of the folder that has the files of the accepted bundle.
const UNPACKED_FOLDER: &str = "bundle";
/// The name of the accepted bundle in that folder.
pub(crate) const ACCEPTED_FILE: &str = "accepted.bundle";
/// The key of a configuration or profile that names the bundle.
const BUNDLE_KEY: &str = "bundle";
/// The key of a profile that names the desk.
const DESK_KEY: &str = "desk";
/// How often a running service looks for a new bundle.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The reason that this process has refused the bundle in its folder.
static FAULT: Mutex<Option<String>> = Mutex::new(None);
/// The digests of the last copied bundle that was found to be superseded, and of the accepted one.
/// It saves parsing both again every second.
static SUPERSEDED: Mutex<Option<[Digest; 2]>> = Mutex::new(None);

/// The content of `node.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeFile {
    /// The member's id.
    pub name: Name,
    /// The member's role.
    pub kind: Kind,
    /// The member's public identity key.
    pub identity: IdentityKey,
    /// The folder that the service may write to. The default is the member's folder.
    pub state: Option<PathBuf>,
    /// The key of the organisation that the member has joined.
    pub organisation: Option<IdentityKey>,
}

/// A member's folder.
#[derive(Clone, Debug)]
pub struct MemberFolder {
    /// The folder's absolute path.
    pub folder: PathBuf,
    /// The content of its `node.toml`.
    pub node: NodeFile,
    /// The file in which new bundles arrive.
    pub offered: PathBuf,
}

impl MemberFolder {
    /// Opens a member's folder.
    ///
    /// # Errors
    /// Fails if the folder has no valid `node.toml`.
    pub fn open(folder: &Path) -> anyhow::Result<Self> {
        let folder = std::path::absolute(folder)?;
        let path = folder.join(NODE_FILE);
        let node = toml::from_str(&read_document(&path)?)
            .with_context(|| format!("cannot parse {}", path.display()))?;
        Ok(Self {
            offered: folder.join(BUNDLE_FILE),
            folder,
            node,
        })
    }

    /// Opens the folder of the bundle that a configuration or profile names. Returns `None` if the
    /// file was written by hand.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or the bundle is not in a member's folder.
    pub fn from_config(path: &Path) -> anyhow::Result<Option<Self>> {
        let base = path.parent().unwrap_or(Path::new("."));
        Ok(Self::from_bundle_key(&read_document(path)?, base)?.map(|(joined, _)| joined))
    }

    /// Returns the folder that a file's key `bundle` names, and the file's other keys.
    fn from_bundle_key(text: &str, base: &Path) -> anyhow::Result<Option<(Self, toml::Table)>> {
        // The file's own parser reports any syntax error.
        let mut own_keys: toml::Table = text.parse().unwrap_or_default();
        let Some(bundle_path) = own_keys.remove(BUNDLE_KEY) else {
            return Ok(None);
        };
        let bundle_path = bundle_path
            .as_str()
            .context("expected the path of a file")?;
        let offered = std::path::absolute(base.join(bundle_path))?;
        let folder = offered.parent().context("expected the path of a file")?;
        let joined = Self::open(folder)?;
        Ok(Some((Self { offered, ..joined }, own_keys)))
    }

    /// Returns the folder that the service may write to.
    pub fn state(&self) -> &Path {
        self.node.state.as_deref().unwrap_or(&self.folder)
    }

    /// Returns the places of the member's files.
    pub fn paths(&self) -> Paths {
        paths(&self.folder, self.state(), self.node.kind)
    }

    /// Returns the path of the bundle that is in force.
    pub fn accepted_path(&self) -> PathBuf {
        self.paths().unpacked.join(ACCEPTED_FILE)
    }

    /// Returns the stamps of the two files that [`MemberFolder::refresh`] compares.
    pub(crate) fn stamps(&self) -> [Option<Stamp>; 2] {
        [&self.offered, &self.accepted_path()].map(|path| Some(stamp(&path.metadata().ok()?)))
    }

    /// Returns the configuration that a bundle gives this member, with its file's own keys applied.
    fn configuration(&self, bundle: &Bundle, own_keys: toml::Table) -> anyhow::Result<toml::Table> {
        let generator = Generator {
            bundle,
            member: bundle.member(&self.node.name, self.node.identity)?,
            paths: &self.paths(),
        };
        let mut generated = generator.configuration()?;
        overlay(&mut generated, own_keys);
        // Release 1.7.0 wrote `desk = true` into a recipient's profile, for the bundle's desk.
        if generated.get(DESK_KEY) == Some(&toml::Value::Boolean(true)) {
            generated.remove(DESK_KEY);
            let desk = generator.first_url(Kind::Desk);
            generated.extend(desk.map(|url| (DESK_KEY.to_owned(), url.into())));
        }
        Ok(generated)
    }

    fn verify(&self, text: &str) -> anyhow::Result<Bundle> {
        let key = self
            .node
            .organisation
            .context("run `bailiwick node join` first")?;
        Ok(accepted_bundle::verify(&self.paths().unpacked, key, text)?)
    }

    /// Reads the bundle that is in force.
    ///
    /// # Errors
    /// Fails if there is none, or it is damaged.
    pub fn accepted(&self) -> anyhow::Result<Bundle> {
        let path = self.accepted_path();
        self.verify(&read_document(&path)?)
            .with_context(|| format!("cannot use {}", path.display()))
    }

    /// Returns whether the member has joined, but its accepted bundle is gone.
    pub fn has_lost_bundle(&self) -> bool {
        self.node.organisation.is_some() && !self.accepted_path().exists()
    }

    /// Verifies a bundle, compares it with the accepted one, and unpacks it.
    ///
    /// # Errors
    /// Fails if the bundle was changed, is another organisation's, is older than the accepted one,
    /// undoes one of its changes, has a recovery for which this member still waits, does not list
    /// this member, or has TLS files that this member cannot use. The accepted bundle then stays.
    /// Also fails if the accepted bundle is missing or damaged, or a file cannot be written.
    pub fn install(&self, text: &str) -> anyhow::Result<Bundle> {
        self.install_after(text, true)
    }

    /// Works like [`MemberFolder::install`], but the member may lack an accepted bundle.
    ///
    /// # Security
    /// Nothing then shows that the bundle is current, or that it has the right other organisation.
    /// A person must have confirmed it.
    ///
    /// # Errors
    /// Fails as [`MemberFolder::install`] does.
    pub fn install_first(&self, text: &str) -> anyhow::Result<Bundle> {
        self.install_after(text, false)
    }

    fn install_after(&self, text: &str, needs_accepted: bool) -> anyhow::Result<Bundle> {
        let bundle = self.verify(text)?;
        bundle.check_content()?;
        let member = bundle.member(&self.node.name, self.node.identity)?;

        // An approver that was listed in another role could not consent to a recovery.
        anyhow::ensure!(
            member.card.kind == self.node.kind,
            "the bundle lists this {} as a {}",
            self.node.kind,
            member.card.kind
        );

        let paths = self.paths();
        let key = self
            .node
            .kind
            .has_encryption_key()
            .then(|| files::read_secret(&paths.encryption_key))
            .transpose()?
            .map(|seed| DecapsulationKey::from_bytes(&seed));
        let unpacked = bundle.unpack(member, key.as_ref())?;

        let unwritable = || format!("cannot write to {}", paths.unpacked.display());
        let root = OpenFolder::create(self.state())
            .and_then(|state| state.open_subfolder(UNPACKED_FOLDER))
            .with_context(unwritable)?;

        // The service and a command may both install a bundle at the same time.
        root.lock().with_context(unwritable)?;
        if needs_accepted || files::optional(self.accepted_path().symlink_metadata())?.is_some() {
            let accepted = self.accepted().context(
                "no bundle can be checked without the accepted one; delete accepted.bundle if it \
                 is damaged, and run `bailiwick node join` with the newest bundle (an approver \
                 that has lost its whole data folder has lost its keys too: see \
                 docs/operators/replace-an-approver.md)",
            )?;

            let now = bailiwick_calls::now();
            bundle.check_replaces(&accepted, now)?;
            self.check_waits(&root, &bundle, &accepted, now)?;
            accepted_bundle::keep_former(&root, &paths.unpacked, &accepted, &bundle)
                .with_context(unwritable)?;
        }

        self.check_usable(&bundle)?;
        write_bundle(&root, &unpacked, text).with_context(unwritable)?;
        Ok(bundle)
    }

    /// Installs the bundle in the member's folder if it is new, and returns it in that case.
    ///
    /// # Errors
    /// Fails as [`MemberFolder::install`] does. The accepted bundle then stays in force.
    pub fn refresh(&self) -> anyhow::Result<Option<Bundle>> {
        if !self.offered.exists() {
            return Ok(None);
        }
        let text = read_document(&self.offered)?;
        if read_document(&self.accepted_path())
            .is_ok_and(|accepted| accepted == text || is_superseded(&text, &accepted))
        {
            return Ok(None);
        }
        self.install(&text)
            .map(Some)
            .with_context(|| format!("bundle {} is not used", self.offered.display()))
    }

    /// Reads the bundle in the member's folder, or the accepted one if that has superseded it.
    ///
    /// # Errors
    /// Fails if the bundle in the member's folder cannot be read.
    pub fn newest_text(&self) -> anyhow::Result<String> {
        let copied = read_document(&self.offered)?;
        let accepted = read_document(&self.accepted_path()).ok();
        Ok(accepted
            .filter(|accepted| is_superseded(&copied, accepted))
            .unwrap_or(copied))
    }
}

/// Returns whether a copied bundle is just an earlier one of an organisation that publishes. A
/// service cannot replace that file when it fetches a bundle.
fn is_superseded(copied: &str, accepted: &str) -> bool {
    let digests = Some([copied, accepted].map(|text| sha256(text.as_bytes())));
    let mut known = lock(&SUPERSEDED);
    if *known == digests {
        return true;
    }

    let is_earlier = |accepted: Bundle| {
        accepted.has_published()
            && Bundle::verify(copied, None).is_ok_and(|copied| {
                accepted.own.signers().contains(&copied.own.key)
                    && copied.own.bundle_version() < accepted.own.bundle_version()
                    && copied.check_continues(&accepted).is_ok()
            })
    };
    if !Bundle::verify(accepted, None).is_ok_and(is_earlier) {
        return false;
    }

    *known = digests;
    true
}

/// Records why this process has refused the bundle in its folder, and logs a new reason.
pub(crate) fn set_bundle_fault(fault: Option<String>) {
    let mut recorded = lock(&FAULT);
    if let Some(line) = fault.as_ref().filter(|_| fault != *recorded) {
        tracing::error!("{line}");
    }
    *recorded = fault;
}

/// Returns the reason that this process has refused the bundle in its folder, if it has.
pub(crate) fn bundle_fault() -> Option<String> {
    lock(&FAULT).clone()
}

/// Returns the places of a member's files, given its two folders.
pub fn paths(folder: &Path, state: &Path, kind: Kind) -> Paths {
    let data = state.join("data");
    Paths {
        identity_key: if kind == Kind::Vault {
            data.join(NOTE_KEY)
        } else {
            folder.join("identity.key")
        },
        data,
        unpacked: state.join(UNPACKED_FOLDER),
        encryption_key: folder.join("encryption.key"),
        wrapping_key: folder.join("wrapping.key"),
        tls_key: folder.join("tls/key.pem"),
        own_certificate: folder.join("tls/certificate.pem"),
    }
}

/// Adds the generated keys to the text of a configuration or profile that has the key `bundle`. Any
/// other text is returned unchanged. `base` is the file's folder.
///
/// # Errors
/// Fails if the member has no usable bundle.
pub fn complete(text: &str, base: &Path) -> anyhow::Result<String> {
    let Some((joined, own_keys)) = MemberFolder::from_bundle_key(text, base)? else {
        return Ok(text.to_owned());
    };
    let refused = joined.refresh().err();
    // Wait for any installation in progress, so that the result is not older than the trust file.
    let _lock = File::open(joined.paths().unpacked)
        .and_then(|folder| folder.lock_shared().map(|()| folder));
    let bundle = joined
        .accepted()
        .map_err(|error| refused.unwrap_or(error))?;
    Ok(toml::to_string(&joined.configuration(&bundle, own_keys)?)?)
}

/// Reads a card, a roster, a bundle or another text of the set-up.
///
/// # Errors
/// Fails if the file cannot be read, is too large, or is neither UTF-8 nor UTF-16.
pub fn read_document(path: &Path) -> anyhow::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(DOCUMENT_BYTES as u64 + 1).read_to_end(&mut bytes))
        .with_context(|| format!("cannot read {}", path.display()))?;
    anyhow::ensure!(
        bytes.len() <= DOCUMENT_BYTES,
        "{} is larger than {DOCUMENT_BYTES} bytes",
        path.display()
    );
    files::decode_text(&bytes).with_context(|| format!("{} is not a text file", path.display()))
}

/// Writes a bundle's files and then the bundle itself, and deletes the keys and policies that it no
/// longer has.
fn write_bundle(root: &OpenFolder, unpacked: &[UnpackedFile], text: &str) -> std::io::Result<()> {
    root.open_subfolder("tls")?;
    let keys = root.open_subfolder("keys")?;
    let policies = root.open_subfolder("policies")?;

    for file in unpacked {
        let content = file.content.as_bytes();
        match file.path.split_once('/') {
            Some((folder, name)) => root.open_subfolder(folder)?.replace_file(name, content)?,
            None => root.replace_file(&file.path, content)?,
        }
    }

    root.replace_file(ACCEPTED_FILE, text.as_bytes())?;
    for (prefix, folder) in [("keys/", keys), ("policies/", policies)] {
        let wanted: Vec<&str> = unpacked
            .iter()
            .filter_map(|file| file.path.strip_prefix(prefix))
            .collect();
        folder.delete_all_except(&wanted)?;
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_that_windows_saved_as_utf_16_is_read() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let units = "\u{feff}# Zoë\r\n".encode_utf16();
        std::fs::write(&file, units.flat_map(u16::to_le_bytes).collect::<Vec<_>>())
            .expect("written");
        assert_eq!(read_document(file.path()).expect("read"), "# Zoë\r\n");
        std::fs::write(&file, b"\xff\x00").expect("written");
        assert!(read_document(file.path()).is_err());
    }
}
