//! Chooses the trust file that a service uses. At startup the service reads the file on disk, and
//! adopts it if records can be sealed with it. Otherwise the service keeps using the previous file,
//! from a copy in its data folder, and reports the fault in its log and at `/readyz`. One wrong
//! line that is copied to every machine must not stop them all.
//!
//! ```text
//! <data>/trust-in-use/trust.toml       the trust file that was adopted last
//! <data>/trust-in-use/<digest>.toml    the policies that it pins
//! ```
//!
//! This module does not judge whom a trust file should list. A file that deliberately omits a
//! member is adopted.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use bailiwick_policy::Policy;
use bailiwick_types::Digest;

use crate::files;

/// The end of a fault's description, when the service has an earlier trust file.
pub(crate) const KEEPS_PREVIOUS: &str =
    "it is not used, and the previous trust file stays in force";

fn copy_folder(data: &Path) -> PathBuf {
    data.join("trust-in-use")
}

fn policy_copy(data: &Path, digest: Digest) -> PathBuf {
    copy_folder(data).join(format!("{digest}.toml"))
}

pub(crate) fn copy_path(data: &Path) -> PathBuf {
    copy_folder(data).join("trust.toml")
}

/// Saves the copy of the trust file that is adopted.
pub(crate) fn save(data: &Path, text: &str) -> anyhow::Result<()> {
    let copy = copy_path(data);
    files::create_private_folder(&copy_folder(data))
        .and_then(|()| files::replace(&copy, text.as_bytes()))
        .with_context(|| format!("cannot write {}", copy.display()))
}

pub(crate) fn describe_fault(path: &Path, fault: &anyhow::Error, follows: &str) -> String {
    format!("trust file {}: {fault:#}; {follows}", path.display())
}

pub(crate) fn read(path: &Path) -> anyhow::Result<String> {
    std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

/// The trust file that a service is using, with any fault of the file on disk.
#[derive(Debug)]
pub struct TrustInUse<T> {
    /// The parsed content of the trust file in use.
    pub trust: T,
    /// The problem with the trust file on disk, if there is one.
    pub fault: Option<String>,
}

impl<T> TrustInUse<T> {
    /// Reads a service's trust file, and falls back to the saved copy if the file is unusable.
    /// `parse` parses the text, and `obstacles` lists the problems that would prevent sealing with
    /// it.
    ///
    /// # Errors
    /// Returns an error if the file cannot be used and there is no copy of an earlier one, or if a
    /// copy cannot be saved.
    pub fn read(
        path: &Path,
        data: &Path,
        parse: impl Fn(&str) -> anyhow::Result<T>,
        obstacles: impl Fn(&T) -> Vec<String>,
    ) -> anyhow::Result<Self> {
        Self::choose_file_or_copy(read(path).map(Arc::from), path, data, parse, obstacles)
    }

    /// Works like [`TrustInUse::read`], given the outcome of reading the file at `path`.
    pub(crate) fn choose_file_or_copy(
        text: anyhow::Result<Arc<str>>,
        path: &Path,
        data: &Path,
        parse: impl Fn(&str) -> anyhow::Result<T>,
        obstacles: impl Fn(&T) -> Vec<String>,
    ) -> anyhow::Result<Self> {
        let parse =
            |text: &str| parse(text).with_context(|| format!("cannot parse {}", path.display()));
        let parsed = text.and_then(|text| Ok((parse(&text)?, text)));
        let (fault, trust) = match parsed {
            Ok((trust, text)) => match obstacles(&trust) {
                none if none.is_empty() => {
                    save(data, &text)?;
                    tracing::info!(path = %path.display(), "trust file loaded");
                    return Ok(Self { trust, fault: None });
                }
                problems => (anyhow::anyhow!(problems.join("; ")), Some(trust)),
            },
            Err(error) => (error, None),
        };

        let before = read(&copy_path(data))
            .and_then(|text| parse(&text))
            .ok()
            .filter(|before| obstacles(before).is_empty());
        let (trust, follows) = match (before, trust) {
            (Some(before), _) => (before, KEEPS_PREVIOUS),
            (None, Some(trust)) => (trust, "there is no previous trust file to use instead"),
            (None, None) => return Err(fault),
        };

        let fault = describe_fault(path, &fault, follows);
        tracing::error!("{fault}");
        let fault = Some(fault);
        Ok(Self { trust, fault })
    }
}

/// Reads a policy that a trust file pins by its digest. If the file at `path` is not that policy,
/// the saved copy of the pinned policy is used instead.
///
/// # Errors
/// Returns an error if there is no such copy, and the file cannot be read or parsed.
pub fn read_policy(path: &Path, data: &Path, pinned: Digest) -> anyhow::Result<Policy> {
    let parse = |path: &Path| {
        let text = read(path)?;
        Policy::parse(&text).with_context(|| format!("cannot parse {}", path.display()))
    };
    let is_pinned = |policy: &Policy| policy.digest() == pinned;
    let parsed = parse(path);
    if parsed.as_ref().is_ok_and(is_pinned) {
        return parsed;
    }

    match parse(&policy_copy(data, pinned)).ok().filter(is_pinned) {
        Some(before) => {
            tracing::error!(
                path = %path.display(),
                %pinned,
                "this is not the policy that the trust file names by its digest: that policy \
                 stays in force"
            );
            Ok(before)
        }
        None => parsed,
    }
}

/// Saves copies of the policies that a trust file pins, and deletes all other copies.
///
/// # Errors
/// Returns an error if the copies cannot be written or deleted.
pub fn keep_policies(data: &Path, pinned: &[(PathBuf, Digest)]) -> anyhow::Result<()> {
    let folder = copy_folder(data);
    let copies: Vec<PathBuf> = pinned
        .iter()
        .map(|(_, digest)| policy_copy(data, *digest))
        .collect();
    for ((path, digest), copy) in pinned.iter().zip(&copies) {
        let text = read(path).unwrap_or_default();
        // Skip a file that is missing or is not the pinned policy. That problem is reported where
        // the policy is loaded.
        if Policy::parse(&text).is_ok_and(|policy| policy.digest() == *digest) {
            files::replace(copy, text.as_bytes())
                .with_context(|| format!("cannot write {}", copy.display()))?;
        }
    }

    let left =
        std::fs::read_dir(&folder).with_context(|| format!("cannot read {}", folder.display()))?;
    for entry in left {
        let path = entry?.path();
        if !copies.contains(&path) && !path.ends_with("trust.toml") && !path.is_dir() {
            std::fs::remove_file(&path)
                .with_context(|| format!("cannot remove {}", path.display()))?;
        }
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Loads `text` as a mock trust file. A valid file is a number, and 0 stands for a file that
    /// prevents sealing.
    fn load_mock_trust(folder: &Path, text: &str) -> anyhow::Result<TrustInUse<u32>> {
        let path = folder.join("trust.toml");
        std::fs::write(&path, text)?;
        let obstacles = |trust: &u32| match trust {
            0 => vec!["nobody is trusted".to_owned()],
            _ => Vec::new(),
        };
        TrustInUse::read(
            &path,
            &folder.join("data"),
            |text| Ok(text.parse()?),
            obstacles,
        )
    }

    #[test]
    fn a_file_that_would_stop_sealing_is_not_adopted() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let folder = folder.path();
        assert!(
            load_mock_trust(folder, "x").is_err(),
            "there is nothing to go on with"
        );

        let first = load_mock_trust(folder, "0")?;
        let fault = first.fault.context("a fault")?;
        assert!(
            first.trust == 0 && fault.contains("nobody is trusted"),
            "{fault}"
        );

        let good = load_mock_trust(folder, "7")?;
        assert_eq!((good.trust, good.fault), (7, None));
        for bad in ["0", "x", "-1"] {
            let taken = load_mock_trust(folder, bad)?;
            let fault = taken.fault.context("a fault")?;
            assert_eq!(taken.trust, 7, "{bad}");
            assert!(fault.contains("stays in force"), "{fault}");
        }

        assert_eq!(load_mock_trust(folder, "8")?.trust, 8);
        assert_eq!(
            load_mock_trust(folder, "0")?.trust,
            8,
            "the latest good one"
        );
        Ok(())
    }

    #[test]
    fn the_pinned_policy_outlives_its_file() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("FR.toml");
        let data = folder.path().join("data");
        let first = include_str!("../../../../config/policies/minimal.toml");
        let second = format!("{first}\n# another one\n");
        let before = Policy::parse(first)?.digest();
        let after = Policy::parse(&second)?.digest();
        std::fs::write(&path, first)?;
        // A stray folder among the copies is no obstacle.
        std::fs::create_dir_all(super::copy_folder(&data).join("stray"))?;
        keep_policies(&data, &[(path.clone(), before)])?;

        std::fs::write(&path, &second)?;
        assert_eq!(read_policy(&path, &data, before)?.digest(), before);
        assert_eq!(read_policy(&path, &data, after)?.digest(), after);

        keep_policies(&data, &[(path.clone(), after)])?;
        assert_eq!(
            read_policy(&path, &data, before)?.digest(),
            after,
            "no copy is left"
        );
        Ok(())
    }
}
