//! The backup file format: a descriptive header, one snapshot, and a digest of both.
//!
//! The snapshot's own checksums locate damage, and the digest shows that no part of the file is
//! missing or replaced. Neither is a signature: anyone who can write the file can produce another
//! valid one. The caller encodes and checks the header's content. All integers are little-endian.
//!
//! ```text
//! file     = magic "BWKSAVE\n" | version u32 | header length u32 | header | snapshot length u64
//!            | snapshot | digest 32
//! snapshot   as drawn in `snapshot.rs`
//! digest     SHA-256 of everything before it
//! ```

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use sha2::{Digest, Sha256};

use crate::disk::DiskFile;
use crate::snapshot::{SnapshotError, SnapshotReader, u32_at};

/// The format's version.
pub const BACKUP_VERSION: u32 = 1;
/// The maximum header size in bytes. For comparison, a checkpoint cosigned by two committees of 15
/// takes 8 KiB.
pub const MAXIMUM_HEADER_BYTES: usize = 256 << 10;
/// The size in bytes of the digest at the end of the file.
pub const DIGEST_BYTES: usize = 32;

const MAGIC: &[u8; 8] = b"BWKSAVE\n";
/// The size in bytes of the fixed prefix: the magic, the version and the header's length.
const START_BYTES: usize = 16;
/// The size in bytes of the read buffer.
const READ_BYTES: usize = 1 << 20;

/// Why a backup file is not accepted.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// The file is missing, or reading it failed.
    #[error("cannot read {}", file.display())]
    Io {
        /// The path of the backup file.
        file: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The file is damaged, or is not a backup.
    #[error("{} is damaged: {reason}", file.display())]
    Damaged {
        /// The path of the backup file.
        file: PathBuf,
        /// A description of the damage.
        reason: &'static str,
    },
    /// The file has a format version that this program does not support. The operator needs a newer
    /// release to read it.
    #[error(
        "{} has backup format version {found}, this program reads up to {BACKUP_VERSION}",
        file.display()
    )]
    UnsupportedVersion {
        /// The path of the backup file.
        file: PathBuf,
        /// The format version that the file declares.
        found: u32,
    },
    /// The snapshot inside the backup is damaged.
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    /// The caller gave a header that is too long.
    #[error("a header of {length} bytes exceeds the limit of 256 KiB")]
    HeaderTooLong {
        /// The header's length in bytes.
        length: usize,
    },
}

/// Produces the bytes that go before and after a snapshot in a backup file, and computes the digest
/// as the snapshot streams through.
#[derive(Debug)]
pub struct BackupEncoder {
    digest: Sha256,
}

impl BackupEncoder {
    /// Starts a backup file, and returns the encoder with the file's first bytes. The caller must
    /// then give exactly `snapshot_bytes` bytes of snapshot to [`BackupEncoder::pass`].
    ///
    /// # Errors
    /// [`BackupError::HeaderTooLong`].
    pub fn begin(header: &[u8], snapshot_bytes: u64) -> Result<(Self, Vec<u8>), BackupError> {
        let length = header.len();
        if length > MAXIMUM_HEADER_BYTES {
            return Err(BackupError::HeaderTooLong { length });
        }
        let mut start = MAGIC.to_vec();
        start.extend_from_slice(&BACKUP_VERSION.to_le_bytes());
        start.extend_from_slice(&(length as u32).to_le_bytes());
        start.extend_from_slice(header);
        start.extend_from_slice(&snapshot_bytes.to_le_bytes());
        let digest = Sha256::new_with_prefix(&start);
        Ok((Self { digest }, start))
    }

    /// Adds the next bytes of the snapshot to the digest. The caller writes them to the file
    /// unchanged.
    pub fn pass(&mut self, bytes: &[u8]) {
        self.digest.update(bytes);
    }

    /// Returns the digest, which the caller writes as the file's last bytes.
    pub fn finish(self) -> [u8; DIGEST_BYTES] {
        self.digest.finalize().into()
    }
}

/// A backup file whose digest was checked.
#[derive(Debug)]
pub struct BackupFile {
    path: PathBuf,
    header: Vec<u8>,
    snapshot_at: u64,
    snapshot_bytes: u64,
    digest: [u8; DIGEST_BYTES],
}

impl BackupFile {
    /// Opens a file and reads all of it once, to check its digest.
    ///
    /// # Errors
    /// [`BackupError`] names the file and what is wrong with it.
    pub fn open(path: &Path) -> Result<Self, BackupError> {
        let mut file = File::open(path).map_err(io_error_for(path))?;
        let length = file.metadata().map_err(io_error_for(path))?.len();
        let (header, snapshot_bytes, hash) = read_preamble(&mut file, path)?;
        let snapshot_at = (START_BYTES + header.len() + 8) as u64;
        let expected = snapshot_at.checked_add(snapshot_bytes);
        if expected.and_then(|end| end.checked_add(DIGEST_BYTES as u64)) != Some(length) {
            return Err(damaged_file_error(
                path,
                "the file was cut off, or is longer than its header says",
            ));
        }

        let (stored_digest, digest) = computed_and_stored_digests(&mut file, snapshot_bytes, hash)
            .map_err(io_error_for(path))?;
        if stored_digest != digest {
            return Err(damaged_file_error(path, "the digest does not match"));
        }

        Ok(Self {
            path: path.to_owned(),
            header,
            snapshot_at,
            snapshot_bytes,
            digest,
        })
    }

    /// Reads only the header of a backup file, as its writer encoded it. The rest is not verified,
    /// so the file may be damaged or incomplete.
    ///
    /// # Errors
    /// Returns a [`BackupError`] that names the file if it does not start like a backup.
    pub fn header_of(path: &Path) -> Result<Vec<u8>, BackupError> {
        let mut file = File::open(path).map_err(io_error_for(path))?;
        read_preamble(&mut file, path).map(|(header, ..)| header)
    }

    /// Returns the header as its writer encoded it.
    pub fn header(&self) -> &[u8] {
        &self.header
    }

    /// Returns the path of the file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the size in bytes of the snapshot inside the backup.
    pub fn snapshot_bytes(&self) -> u64 {
        self.snapshot_bytes
    }

    /// Returns the SHA-256 digest stored at the end of the file.
    pub fn digest(&self) -> [u8; DIGEST_BYTES] {
        self.digest
    }

    /// Opens the snapshot inside the backup. Its rows are verified only when they are read.
    ///
    /// # Errors
    /// [`BackupError`].
    pub fn snapshot(&self) -> Result<SnapshotReader, BackupError> {
        let part = Part {
            file: File::open(&self.path).map_err(io_error_for(&self.path))?,
            begin: self.snapshot_at,
            length: self.snapshot_bytes,
        };
        let name = self.path.display().to_string();
        Ok(SnapshotReader::from_file(Box::new(part), &name)?)
    }
}

fn io_error_for(path: &Path) -> impl FnOnce(io::Error) -> BackupError {
    move |source| BackupError::Io {
        file: path.to_owned(),
        source,
    }
}

fn damaged_file_error(path: &Path, reason: &'static str) -> BackupError {
    BackupError::Damaged {
        file: path.to_owned(),
        reason,
    }
}

/// Reads a backup up to the start of its snapshot. Returns the header, the snapshot's length, and
/// the hash state over the bytes read.
fn read_preamble(file: &mut File, path: &Path) -> Result<(Vec<u8>, u64, Sha256), BackupError> {
    let length = file.metadata().map_err(io_error_for(path))?.len();
    let mut start = [0; START_BYTES];
    if length < START_BYTES as u64 {
        return Err(damaged_file_error(path, "too short for a backup file"));
    }

    file.read_exact(&mut start).map_err(io_error_for(path))?;
    if &start[..8] != MAGIC {
        return Err(damaged_file_error(path, "not a backup file"));
    }

    let version = u32_at(&start, 8);
    if version != BACKUP_VERSION {
        return Err(BackupError::UnsupportedVersion {
            file: path.to_owned(),
            found: version,
        });
    }

    let header_bytes = u32_at(&start, 12) as usize;
    let snapshot_at = (START_BYTES + header_bytes + 8) as u64;
    if header_bytes > MAXIMUM_HEADER_BYTES || snapshot_at > length {
        return Err(damaged_file_error(path, "invalid header length"));
    }

    let mut header = vec![0; header_bytes];
    let mut snapshot_bytes = [0; 8];
    file.read_exact(&mut header).map_err(io_error_for(path))?;
    file.read_exact(&mut snapshot_bytes)
        .map_err(io_error_for(path))?;

    let hash = Sha256::new_with_prefix(start)
        .chain_update(&header)
        .chain_update(snapshot_bytes);
    Ok((header, u64::from_le_bytes(snapshot_bytes), hash))
}

/// Hashes the `bytes` bytes of the snapshot. Returns the digest stored in the file and the computed
/// one.
fn computed_and_stored_digests(
    file: &mut File,
    bytes: u64,
    mut hash: Sha256,
) -> io::Result<([u8; DIGEST_BYTES], [u8; DIGEST_BYTES])> {
    let mut left = bytes;
    let mut buffer = vec![0; READ_BYTES];
    while left > 0 {
        let now = usize::try_from(left).unwrap_or(READ_BYTES).min(READ_BYTES);
        file.read_exact(&mut buffer[..now])?;
        hash.update(&buffer[..now]);
        left -= now as u64;
    }
    let mut stored_digest = [0; DIGEST_BYTES];
    file.read_exact(&mut stored_digest)?;
    Ok((stored_digest, hash.finalize().into()))
}

/// A read-only byte range of a file. It is read-only because backups may be on media that cannot be
/// written.
struct Part {
    file: File,
    begin: u64,
    length: u64,
}

fn read_only() -> io::Error {
    io::Error::new(io::ErrorKind::ReadOnlyFilesystem, "backups are read-only")
}

impl DiskFile for Part {
    fn write_at(&self, _offset: u64, _bytes: &[u8]) -> io::Result<()> {
        Err(read_only())
    }

    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()> {
        let end = offset.checked_add(bytes.len() as u64);
        if end.is_none_or(|end| end > self.length) {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.file.read_exact_at(bytes, self.begin + offset)
    }

    fn sync_data(&self) -> io::Result<()> {
        Ok(())
    }

    fn length(&self) -> io::Result<u64> {
        Ok(self.length)
    }

    fn set_length(&self, _length: u64) -> io::Result<()> {
        Err(read_only())
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::sync::Arc;

    use bailiwick_types::store::Table;

    use super::*;
    use crate::disk::{Disk, OsDisk};
    use crate::record_store::{RecordStore, RecordStoreOptions};
    use crate::snapshot::write_snapshot;

    /// Writes a backup of a store with one row, and returns its folder and path.
    fn write_sample_backup() -> (tempfile::TempDir, PathBuf) {
        let folder = tempfile::tempdir().expect("a folder");
        let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder.path().to_owned()));
        let store =
            RecordStore::open(&disk, "s.redb", &RecordStoreOptions::default()).expect("opens");
        let table = Table::new(7);
        store
            .write(|rows| rows.put(table, b"key", b"value"))
            .expect("written");

        let view = store.read();
        write_snapshot(&*disk, "s.snapshot", b"meta", &view).expect("a snapshot");
        let snapshot = std::fs::read(folder.path().join("s.snapshot")).expect("read");
        let (mut encoder, mut bytes) =
            BackupEncoder::begin(b"{}", snapshot.len() as u64).expect("begins");
        encoder.pass(&snapshot);
        bytes.extend_from_slice(&snapshot);
        bytes.extend_from_slice(&encoder.finish());

        let path = folder.path().join("s.save");
        std::fs::write(&path, bytes).expect("written");
        (folder, path)
    }

    #[test]
    fn header_and_snapshot_come_back() {
        let (_folder, path) = write_sample_backup();
        let file = BackupFile::open(&path).expect("opens");
        assert_eq!(file.header(), b"{}");
        assert_eq!(BackupFile::header_of(&path).expect("begins"), b"{}");
        let snapshot = file.snapshot().expect("a snapshot");
        assert_eq!(snapshot.metadata(), b"meta");
        let mut rows = Vec::new();
        let info = snapshot.for_each_row(|table, key, value| {
            rows.push((table, key.to_vec(), value.to_vec()));
            Ok(())
        });
        assert_eq!(info.expect("whole").rows, 1);
        let row = (Table::new(7), b"key".to_vec(), b"value".to_vec());
        assert_eq!(rows, [row]);
    }

    #[test]
    fn every_changed_byte_and_every_cut_is_found() {
        let (_folder, path) = write_sample_backup();
        let whole = std::fs::read(&path).expect("read");
        for offset in 0..whole.len() {
            let mut damaged = whole.clone();
            damaged[offset] ^= 1;
            std::fs::write(&path, &damaged).expect("written");
            assert!(BackupFile::open(&path).is_err(), "byte {offset}");
        }
        for length in 0..whole.len() {
            std::fs::write(&path, &whole[..length]).expect("written");
            assert!(BackupFile::open(&path).is_err(), "length {length}");
        }
        std::fs::write(&path, [whole, vec![0]].concat()).expect("written");
        assert!(BackupFile::open(&path).is_err(), "a byte too many");
    }

    #[test]
    fn a_newer_format_says_so() {
        let (_folder, path) = write_sample_backup();
        let mut newer = std::fs::read(&path).expect("read");
        newer[8] = 2;
        std::fs::write(&path, &newer).expect("written");
        let error = BackupFile::open(&path).expect_err("refused");
        assert_matches!(
            error,
            BackupError::UnsupportedVersion { found: 2, .. },
            "{error}"
        );
    }
}
