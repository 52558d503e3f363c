//! Reads a register of authorities from disk, and parses it again only when the file has changed.
//!
//! # Security
//! Every call looks at the file, so a suspension counts from the next check on.

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::{Context, anyhow};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_policy::Register;
use bailiwick_policy::register::REGISTER_BYTES;
use bailiwick_types::Digest;

/// The coarsest resolution of a file's times. Two writes within it can leave the same [`Stamp`].
pub(crate) const TIME_RESOLUTION: Duration = Duration::from_secs(2);

/// The files that this process has read. All jurisdictions usually share one.
static FILES: Mutex<BTreeMap<PathBuf, CachedFile>> = Mutex::new(BTreeMap::new());

/// A file's device, inode, length, and time of last change. No program can set that time.
pub(crate) type Stamp = (u64, u64, u64, i64, i64);

#[derive(Clone)]
struct CachedFile {
    stamp: Stamp,
    first_seen: Instant,
    /// Whether the file was read so long after its stamp appeared that any later write changes the
    /// stamp.
    is_settled: bool,
    digest: Digest,
    register: Result<Arc<Register>, String>,
}

/// Returns the register that the file has now. An unchanged file gives the same [`Arc`].
///
/// # Errors
/// Fails if the file cannot be read, or is not a valid register.
pub fn read(path: &Path) -> anyhow::Result<Arc<Register>> {
    load(path, Instant::now())
        .with_context(|| format!("cannot read {}", path.display()))?
        .register
        .map_err(|reason| anyhow!(reason).context(format!("cannot parse {}", path.display())))
}

/// Returns the SHA-256 of the file as it is now, or `None` if it cannot be read.
pub fn digest(path: &Path) -> Option<Digest> {
    load(path, Instant::now()).ok().map(|file| file.digest)
}

pub(crate) fn stamp(file: &Metadata) -> Stamp {
    let changed = (file.ctime(), file.ctime_nsec());
    (file.dev(), file.ino(), file.len(), changed.0, changed.1)
}

fn load(path: &Path, now: Instant) -> io::Result<CachedFile> {
    let mut files = lock(&FILES);
    let file = File::open(path)?;
    let stamp = stamp(&file.metadata()?);
    let cached = files.get(path);
    let first_seen = match cached.filter(|cached| cached.stamp == stamp) {
        Some(same) if same.is_settled => return Ok(same.clone()),
        Some(same) => same.first_seen,
        None => Instant::now(),
    };

    let mut bytes = Vec::new();
    file.take(REGISTER_BYTES as u64 + 1)
        .read_to_end(&mut bytes)?;

    let digest = sha256(&bytes);
    let register = match cached.filter(|cached| cached.digest == digest) {
        Some(same) => same.register.clone(),
        None => parse(&bytes),
    };

    let loaded = CachedFile {
        stamp,
        first_seen,
        is_settled: now > first_seen + TIME_RESOLUTION,
        digest,
        register,
    };
    files.retain(|other, _| other.exists());
    files.insert(path.to_owned(), loaded.clone());

    Ok(loaded)
}

fn parse(bytes: &[u8]) -> Result<Arc<Register>, String> {
    if bytes.len() > REGISTER_BYTES {
        return Err(format!("it has more than {REGISTER_BYTES} bytes"));
    }
    let text = str::from_utf8(bytes).map_err(|error| error.to_string())?;
    Register::parse(text)
        .map(Arc::new)
        .map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    #[test]
    fn a_register_is_parsed_again_exactly_when_it_has_changed() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("register.toml");
        let sample = include_str!("../../../../config/register.toml");
        std::fs::write(&path, sample).unwrap();

        let start = Instant::now();
        let [first, again] = [(); 2].map(|()| load(&path, start).unwrap().register.unwrap());
        assert!(Arc::ptr_eq(&first, &again));

        // The new text has the same length, and is written within one tick of a coarse clock.
        let other = sample.replace("tribunal-paris", "tribunal-lille");
        std::fs::write(&path, &other).unwrap();

        let changed = stamp(&path.metadata().unwrap());
        FILES.lock().unwrap().get_mut(&path).unwrap().stamp = changed;
        assert_eq!(*read(&path).unwrap(), Register::parse(&other).unwrap());

        let later = Instant::now() + TIME_RESOLUTION * 2;
        assert!(load(&path, later).unwrap().is_settled);
        std::fs::write(&path, "[[authorities]]").unwrap();
        assert!(format!("{:#}", read(&path).unwrap_err()).contains("missing field"));
        assert_eq!(digest(&path), Some(sha256(b"[[authorities]]")));

        std::fs::remove_file(&path).unwrap();
        assert!(read(&path).is_err() && digest(&path).is_none());
    }
}
