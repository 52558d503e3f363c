//! Manages the answers that `bailiwick disclose serve` stores. Each package has its own folder,
//! which is deleted after a set time.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bailiwick_answer::archive::{Entry, archive};
use bailiwick_answer::package::{MANIFEST, Manifest};
use bailiwick_api::packages::PackageLine;
use bailiwick_types::{RequestId, Timestamp};

use serde::{Deserialize, Serialize};

use super::deliveries::{RECEIVED, has_package, paths};

/// The subfolder with a package's encrypted files, which [`zipped`] hands out. The unencrypted
/// files are kept, so that the answer can be encrypted again in another form.
pub(super) const ENCRYPTED: &str = "encrypted";
/// The name of the file that holds a package's [`PackageDetails`].
pub(super) const ABOUT: &str = "about.json";
/// The extension of a file with the result of a search. It is kept for as long as a package.
pub const FOUND: &str = "found";

/// Details of a package that are shown to the clerk.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct PackageDetails {
    pub(super) encrypted_to: Option<String>,
    pub(super) has_escapes: bool,
}

/// Summarises a package for a listing. Returns `None` if the package is incomplete, which shows in
/// a missing manifest because that is written last.
pub fn line(package: &Path, kept: Duration) -> Option<PackageLine> {
    let path = package.join(MANIFEST);
    let manifest: Manifest = serde_json::from_slice(&std::fs::read(&path).ok()?).ok()?;
    let made_at = timestamp(std::fs::metadata(&path).ok()?.modified().ok()?);

    // A stored package may lack this file.
    let about: PackageDetails = std::fs::read(package.join(ABOUT))
        .ok()
        .and_then(|bytes| serde_json::from_slice(&bytes).ok())
        .unwrap_or_default();

    Some(PackageLine {
        encrypted_to: about.encrypted_to,
        has_escapes: about.has_escapes.then_some(true),
        request: manifest.request.parse().ok()?,
        reference: manifest.reference,
        made_at: made_at.into(),
        kept_until: made_at.plus(kept).into(),
    })
}

fn timestamp(at: SystemTime) -> Timestamp {
    let since = at.duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_micros()).unwrap_or(u64::MAX))
}

/// Lists all complete packages with their folders, newest first.
pub fn packages(folder: &Path, kept: Duration) -> Vec<(PathBuf, PackageLine)> {
    let mut packages: Vec<(PathBuf, PackageLine)> = paths(folder)
        .filter_map(|path| line(&path, kept).map(|line| (path, line)))
        .collect();
    packages.sort_by_key(|(_, line)| std::cmp::Reverse(line.made_at));
    packages
}

/// Deletes the packages that have been kept for longer than `kept`. It goes by the folder's name
/// and the age of its manifest, so that a package with a damaged manifest is deleted too.
pub fn delete_old(folder: &Path, kept: Duration, now: Timestamp) {
    let is_old = |path: &PathBuf| {
        let name = path.file_name().and_then(OsStr::to_str);

        // A package without an unencrypted manifest is as old as its folder.
        let made_at = std::fs::metadata(path.join(MANIFEST))
            .or_else(|_| std::fs::metadata(path))
            .and_then(|metadata| metadata.modified());
        let is_package =
            name.is_some_and(|name| name.parse::<RequestId>().is_ok()) && path.is_dir();
        (is_package || path.extension().is_some_and(|end| end == FOUND))
            && made_at.is_ok_and(|at| timestamp(at).plus(kept) <= now)
    };

    for path in paths(folder).filter(is_old) {
        let deleted = if path.is_dir() {
            std::fs::remove_dir_all(&path)
        } else {
            std::fs::remove_file(&path)
        };
        if let Err(error) = deleted {
            tracing::error!(%error, path = %path.display(), "an old answer is not deleted");
        }
    }
}

/// Deletes the files that an interrupted attempt to build a package left behind, such as an order,
/// or records without a `manifest.json`. They identify people, and might otherwise stay forever if
/// the answer is never requested again.
///
/// These deliveries were not acknowledged, so their records can still be opened. Delivery markers
/// without a package are deleted too.
pub fn delete_unfinished(folder: &Path) {
    for path in paths(folder) {
        let stem = path.file_stem().and_then(OsStr::to_str);
        let Some(request) = stem.and_then(|stem| stem.parse::<RequestId>().ok()) else {
            continue;
        };
        let deleted = match path.extension().and_then(OsStr::to_str) {
            Some("order" | "accounts" | "certificate") => std::fs::remove_file(&path),
            Some(RECEIVED) if !has_package(folder, request) => std::fs::remove_file(&path),
            None if matches!(lacks_manifest(&path), Ok(true)) => std::fs::remove_dir_all(&path),
            _ => continue,
        };
        if let Err(error) = deleted {
            tracing::error!(%error, path = %path.display(), "an unfinished answer is not deleted");
        }
    }
}

/// Returns whether a folder has neither an unencrypted nor an encrypted manifest.
fn lacks_manifest(package: &Path) -> std::io::Result<bool> {
    for entry in std::fs::read_dir(package)? {
        let name = entry?.file_name();
        if name.as_encoded_bytes().starts_with(MANIFEST.as_bytes()) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns a package as a ZIP archive. If the package has encrypted files, only those are included.
pub fn zipped(package: &Path) -> std::io::Result<Vec<u8>> {
    let manifest: Manifest = serde_json::from_slice(&std::fs::read(package.join(MANIFEST))?)?;
    let encrypted = package.join(ENCRYPTED);
    let (folder, ending) = if encrypted.try_exists()? {
        (encrypted.as_path(), ".p7m")
    } else {
        (package, "")
    };

    let files = manifest
        .files
        .iter()
        .map(|file| file.name.as_str())
        .chain([MANIFEST])
        .map(|name| format!("{name}{ending}"))
        .map(|name| Ok((std::fs::read(folder.join(&name))?, name)))
        .collect::<std::io::Result<Vec<(Vec<u8>, String)>>>()?;
    let entries: Vec<Entry<'_>> = files
        .iter()
        .map(|(bytes, name)| Entry { name, bytes })
        .collect();
    archive(&entries).ok_or_else(|| std::io::Error::other("more than 4 GiB"))
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::cover::Cover;
    use bailiwick_answer::{Heading, Language};
    use bailiwick_daemon::files::create_private_folder;
    use bailiwick_types::Digest;

    use super::*;

    const DAY: Duration = Duration::from_hours(24);

    fn written(folder: &Path, request: RequestId) -> anyhow::Result<PathBuf> {
        let heading = Heading {
            sender: Vec::new(),
            signatory: Vec::new(),
            authority: "amtsgericht-berlin".to_owned(),
            reference: "2026/4711".to_owned(),
            case: "0101".to_owned(),
            received_at: Timestamp(0),
            written_at: Timestamp(0),
        };

        let salt = Digest([1; 32]);
        let id = request.to_string();
        let path = folder.join(&id);
        create_private_folder(&path)?;

        for file in crate::gate::package(
            &heading,
            &Cover::default(),
            Language::English,
            &id,
            &salt,
            Vec::new(),
        )?
        .files
        {
            std::fs::write(path.join(file.name), file.bytes)?;
        }

        Ok(path)
    }

    #[test]
    fn a_package_with_a_damaged_manifest_is_deleted_when_it_is_old() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = written(folder.path(), RequestId([1; 32]))?;
        std::fs::write(path.join(MANIFEST), "{\"request\": ")?;
        let others = folder.path().join("notes");
        std::fs::create_dir(&others)?;
        let now = bailiwick_client::now();
        delete_old(folder.path(), DAY, now);
        assert!(path.exists());
        delete_old(folder.path(), DAY, now.plus(DAY));
        assert!(!path.exists() && others.exists());
        Ok(())
    }

    #[test]
    fn a_whole_package_is_listed_until_it_is_old() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let [whole, broken] = [1, 2].map(|byte| RequestId([byte; 32]));
        let path = written(folder.path(), whole)?;

        // An attempt that was interrupted before it wrote the manifest has not acknowledged the
        // delivery.
        let unfinished = written(folder.path(), broken)?;
        std::fs::remove_file(unfinished.join(MANIFEST))?;

        let people =
            ["order", "accounts"].map(|ending| folder.path().join(format!("{broken}.{ending}")));
        for file in &people {
            std::fs::write(file, "whom it is about")?;
        }

        let received =
            [whole, broken].map(|request| folder.path().join(format!("{request}.{RECEIVED}")));
        for note in &received {
            std::fs::write(note, "FR")?;
        }

        let listed = || -> Vec<RequestId> {
            packages(folder.path(), DAY)
                .into_iter()
                .map(|(_, line)| line.request)
                .collect()
        };
        assert_eq!(listed(), [whole]);

        let others = folder.path().join("notes");
        std::fs::create_dir(&others)?;
        delete_unfinished(folder.path());
        assert!(!unfinished.exists() && !people.iter().any(|file| file.exists()));
        assert!(path.exists() && others.exists());
        assert_eq!(received.map(|note| note.exists()), [true, false]);

        let zip = zipped(&path)?;
        for name in ["records.csv", "answer.pdf", MANIFEST] {
            assert!(zip.windows(name.len()).any(|part| part == name.as_bytes()));
        }

        let now = bailiwick_client::now();
        delete_old(folder.path(), DAY, now);
        assert_eq!(listed(), [whole]);

        delete_old(folder.path(), DAY, now.plus(DAY));
        assert!(listed().is_empty() && !path.exists());
        Ok(())
    }
}
