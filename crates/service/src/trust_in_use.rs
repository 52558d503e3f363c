//! The trust file that a service goes by. It is read when the service starts, and taken over if records can be sealed by
//! it. Else the service goes on with the one that it had, of which its data folder has a copy, and says so in its log and
//! at `/readyz`: one wrong line, copied to every machine, must not stop all of them.
//!
//! ```text
//! <data>/trust-in-use/trust.toml       the trust file that was taken over last
//! <data>/trust-in-use/<digest>.toml    the policies that it pins
//! ```
//! Not here: whom a trust file should name. One that leaves somebody out on purpose is taken over.

use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_policy::Policy;
use bailiwick_types::Digest;

use crate::files;

fn folder(data: &Path) -> PathBuf {
    data.join("trust-in-use")
}

fn policy_copy(data: &Path, digest: Digest) -> PathBuf {
    folder(data).join(format!("{digest}.toml"))
}

fn read(path: &Path) -> anyhow::Result<String> {
    std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

/// What a service believes.
#[derive(Debug)]
pub struct TrustInUse<T> {
    /// What the trust file says.
    pub trust: T,
    /// What is wrong with the file as it is on disk now, if something is.
    pub fault: Option<String>,
}

impl<T> TrustInUse<T> {
    /// Reads a service's trust file. `parse` makes something of its text, `obstacles` says why nothing could be sealed
    /// by it.
    ///
    /// # Errors
    /// When it cannot be used and there is no copy of an earlier one, or the disk does not take a copy.
    pub fn read(
        path: &Path,
        data: &Path,
        parse: impl Fn(&str) -> anyhow::Result<T>,
        obstacles: impl Fn(&T) -> Vec<String>,
    ) -> anyhow::Result<Self> {
        let copy = folder(data).join("trust.toml");
        let parse =
            |text: &str| parse(text).with_context(|| format!("cannot parse {}", path.display()));
        let parsed = read(path).and_then(|text| Ok((parse(&text)?, text)));
        let (found, trust) = match parsed {
            Ok((trust, text)) => match obstacles(&trust) {
                none if none.is_empty() => {
                    files::create_private_folder(&folder(data))
                        .and_then(|()| files::replace(&copy, text.as_bytes()))
                        .with_context(|| format!("cannot write {}", copy.display()))?;
                    tracing::info!(path = %path.display(), "trust file loaded");
                    return Ok(Self { trust, fault: None });
                }
                some => (anyhow::anyhow!(some.join("; ")), Some(trust)),
            },
            Err(error) => (error, None),
        };
        let before = read(&copy)
            .and_then(|text| parse(&text))
            .ok()
            .filter(|before| obstacles(before).is_empty());
        let (trust, follows) = match (before, trust) {
            (Some(before), _) => (
                before,
                "it is not used, and the previous trust file stays in force",
            ),
            (None, Some(trust)) => (trust, "there is no previous trust file to use instead"),
            (None, None) => return Err(found),
        };
        let fault = format!("trust file {}: {found:#}; {follows}", path.display());
        tracing::error!("{fault}");
        let fault = Some(fault);
        Ok(Self { trust, fault })
    }
}

/// Reads a policy that a trust file pins. While the policy's file is another one, the copy of the pinned one serves.
///
/// # Errors
/// When there is neither, or it is no policy.
pub fn read_policy(path: &Path, data: &Path, pinned: Digest) -> anyhow::Result<Policy> {
    let parse = |path: &Path| {
        let text = read(path)?;
        Policy::parse(&text).with_context(|| format!("cannot parse {}", path.display()))
    };
    let is_pinned = |policy: &Policy| policy.digest() == pinned;
    let found = parse(path);
    if found.as_ref().is_ok_and(is_pinned) {
        return found;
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
        None => found,
    }
}

/// Keeps copies of the policies that a trust file pins, and of no others.
///
/// # Errors
/// When the disk does not take them.
pub fn keep_policies(data: &Path, pinned: &[(PathBuf, Digest)]) -> anyhow::Result<()> {
    let folder = folder(data);
    let copies: Vec<PathBuf> = pinned
        .iter()
        .map(|(_, digest)| policy_copy(data, *digest))
        .collect();
    for ((path, digest), copy) in pinned.iter().zip(&copies) {
        let text = read(path).unwrap_or_default();
        // Whoever uses another one, or none, is told.
        if Policy::parse(&text).is_ok_and(|policy| policy.digest() == *digest) {
            files::replace(copy, text.as_bytes())
                .with_context(|| format!("cannot write {}", copy.display()))?;
        }
    }
    let left =
        std::fs::read_dir(&folder).with_context(|| format!("cannot read {}", folder.display()))?;
    for entry in left {
        let path = entry?.path();
        if !copies.contains(&path) && !path.ends_with("trust.toml") {
            std::fs::remove_file(&path)
                .with_context(|| format!("cannot remove {}", path.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Texts are numbers here, and nothing can be sealed by 0.
    fn take(folder: &Path, text: &str) -> anyhow::Result<TrustInUse<u32>> {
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
    fn a_file_that_would_stop_sealing_is_not_taken_over() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let folder = folder.path();
        assert!(take(folder, "x").is_err(), "there is nothing to go on with");
        let first = take(folder, "0")?;
        let fault = first.fault.context("a fault")?;
        assert!(
            first.trust == 0 && fault.contains("nobody is trusted"),
            "{fault}"
        );

        let good = take(folder, "7")?;
        assert_eq!((good.trust, good.fault), (7, None));
        for bad in ["0", "x", "-1"] {
            let taken = take(folder, bad)?;
            let fault = taken.fault.context("a fault")?;
            assert_eq!(taken.trust, 7, "{bad}");
            assert!(fault.contains("stays in force"), "{fault}");
        }
        assert_eq!(take(folder, "8")?.trust, 8);
        assert_eq!(take(folder, "0")?.trust, 8, "the latest good one");
        Ok(())
    }

    #[test]
    fn the_pinned_policy_outlives_its_file() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let (path, data) = (folder.path().join("FR.toml"), folder.path().join("data"));
        let first = include_str!("../../../config/policies/minimal.toml");
        let second = format!("{first}\n# another one\n");
        let (before, after) = (
            Policy::parse(first)?.digest(),
            Policy::parse(&second)?.digest(),
        );
        std::fs::write(&path, first)?;
        std::fs::create_dir_all(super::folder(&data))?;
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
