//! Traces a bundle's key back to the key that a machine has pinned.
//!
//! A bundle proves by itself that the old key has named the new one. It cannot prove who the
//! approvers were that replaced a lost key, so the machine keeps the last bundle of each former
//! key.
//!
//! ```text
//! <state>/bundle/accepted.bundle        the bundle in force
//! <state>/bundle/former-<N>.bundle      the last accepted bundle of the key with rank N
//! ```

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Bundle, CeremonyError};
use bailiwick_envelope::IdentityKey;

use crate::files;
use crate::host::open_folder::OpenFolder;
use crate::joined::{ACCEPTED_FILE, read_document};

fn former_file(rank: u64) -> String {
    format!("former-{rank}.bundle")
}

/// Returns the names of the former keys' bundles in `folder`, oldest first.
fn former_files(folder: &Path) -> Vec<String> {
    let rank = |path: PathBuf| -> Option<u64> {
        let name = path.file_name()?.to_str()?;
        name.strip_prefix("former-")?
            .strip_suffix(".bundle")?
            .parse()
            .ok()
    };
    let paths = files::entries(folder).unwrap_or_default();
    let ranks: BTreeSet<u64> = paths.into_iter().filter_map(rank).collect();
    ranks.into_iter().map(former_file).collect()
}

/// Parses a bundle, and checks that its key is `pinned` or a rightful replacement of it. `folder`
/// has the machine's unpacked bundle.
///
/// # Errors
/// Fails if the file is not a bundle or was changed, or if its key cannot be traced back.
pub fn verify(folder: &Path, pinned: IdentityKey, text: &str) -> Result<Bundle, CeremonyError> {
    let refusal = match Bundle::verify(text, Some(pinned)) {
        Err(refusal @ CeremonyError::OtherSigner(_)) => refusal,
        outcome => return outcome,
    };

    let bundle = Bundle::verify(text, None)?;
    let trusted = former_files(folder)
        .into_iter()
        .chain([ACCEPTED_FILE.to_owned()])
        .filter_map(|name| read_document(&folder.join(name)).ok())
        .fold(None, |trusted: Option<Bundle>, text| {
            let next = match &trusted {
                None => Bundle::verify(&text, Some(pinned)).ok(),
                Some(trusted) => Bundle::verify(&text, None)
                    .ok()
                    .filter(|next| next.check_succeeds(trusted).is_ok()),
            };
            next.or(trusted)
        });
    bundle.check_succeeds(&trusted.ok_or(refusal)?)?;

    Ok(bundle)
}

/// Keeps the bundle in force, if `next` is about to replace it with a bundle of another key. `root`
/// is the open `folder`.
pub(crate) fn keep_former(
    root: &OpenFolder,
    folder: &Path,
    accepted: &Bundle,
    next: &Bundle,
) -> anyhow::Result<()> {
    if accepted.own.key != next.own.key {
        let text = read_document(&folder.join(ACCEPTED_FILE))?;
        root.replace_file(
            &former_file(accepted.own.bundle_version().generation),
            text.as_bytes(),
        )?;
    }
    Ok(())
}

/// Returns all keys that the organisation has had, oldest first and each with its rank, if
/// `folder` has an accepted bundle whose key is `pinned` or a rightful replacement of it.
pub(crate) fn signers(folder: &Path, pinned: IdentityKey) -> Option<Vec<(u64, IdentityKey)>> {
    // An installation writes the trust file before the bundle, so wait until it has ended.
    let _lock = std::fs::File::open(folder).and_then(|file| file.lock_shared().map(|()| file));
    let text = read_document(&folder.join(ACCEPTED_FILE)).ok()?;
    Some(verify(folder, pinned, &text).ok()?.own.ranked_signers())
}
