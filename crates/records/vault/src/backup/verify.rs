//! Verifies a snapshot file against its own header. It checks the digest, every row, the audit
//! log's root and the checkpoint, and needs no cluster and no key.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use bailiwick_consensus::snapshot_log_id;
use bailiwick_shard::audit::{AuditError, ShardAudit};
use bailiwick_shard::directory;
use bailiwick_storage::{BackupError, BackupFile, SnapshotError, SnapshotReader};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_topology::ClusterView;
use bailiwick_types::Digest;
use bailiwick_types::store::{MemoryStore, StoreError, WriteStore};

use super::header::SnapshotHeader;

/// The maximum size of a directory snapshot in bytes. With 64 vaults and 250 jurisdictions it takes
/// under 1 MiB.
const DIRECTORY_BYTES: u64 = 64 << 20;

/// The reason why a snapshot file failed verification.
#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    /// The file is missing, damaged or in another format.
    #[error(transparent)]
    File(#[from] BackupError),
    /// The snapshot inside the file is damaged.
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    /// The file's header cannot be parsed.
    #[error("{}: malformed header: {reason}", path.display())]
    Header {
        /// The file.
        path: PathBuf,
        /// A description of the defect and its position.
        reason: String,
    },
    /// The file's rows are incomplete or inconsistent.
    #[error("{}: {reason}", path.display())]
    Rows {
        /// The file.
        path: PathBuf,
        /// The defect that the audit of the rows found.
        reason: AuditError,
    },
    /// The file's rows contradict its header.
    #[error("{}: {field} is {found}, but its header says {stated}", path.display())]
    Contradiction {
        /// The file.
        path: PathBuf,
        /// The name of the header's field.
        field: &'static str,
        /// The value in the header.
        stated: String,
        /// The value computed from the rows.
        found: String,
    },
    /// The header describes a snapshot of the directory, but the rows are not one.
    #[error("{}: the file does not contain a cluster's directory", path.display())]
    NoDirectory {
        /// The file.
        path: PathBuf,
    },
}

/// A snapshot file that has been read completely and matches its header.
#[derive(Debug)]
pub struct VerifiedSnapshot {
    /// The file's header.
    pub header: SnapshotHeader,
    /// The file.
    pub file: BackupFile,
    /// The origin of the audit log in the snapshot, or `None` for the directory.
    pub origin: Option<String>,
    /// The directory in the snapshot, or `None` for a shard.
    pub directory: Option<ClusterView>,
    /// The number of rows in all tables.
    pub rows: u64,
    /// The number of approvers in the newest key certificate, or 0 if there is none.
    pub approvers: usize,
}

impl VerifiedSnapshot {
    /// Returns the root of the snapshot's audit log at `size`. Returns `None` if the log is
    /// shorter, or the snapshot is of the directory.
    ///
    /// # Errors
    /// [`VerifyError`] when the file cannot be read again.
    pub fn root_at(&self, size: u64) -> Result<Option<Digest>, VerifyError> {
        if self.directory.is_some() {
            return Ok(None);
        }
        let facts = audit(self.file.path(), &self.file.snapshot()?, size)?.0;
        Ok(facts.root_then.map(Digest))
    }

    /// Loads the rows of a directory snapshot into memory.
    ///
    /// # Errors
    /// [`VerifyError`] when the file cannot be read again.
    pub fn directory_rows(&self) -> Result<MemoryStore, VerifyError> {
        directory_rows(self.file.path(), &self.file.snapshot()?)
    }
}

/// The facts about a snapshot that only its rows give.
pub(crate) struct Contents {
    origin: Option<String>,
    directory: Option<ClusterView>,
    rows: u64,
    approvers: usize,
}

/// Reads a whole snapshot file, and checks it against its header.
///
/// # Errors
/// [`VerifyError`], which names the file and its defect.
pub fn verify(path: &Path) -> Result<VerifiedSnapshot, VerifyError> {
    let file = BackupFile::open(path)?;
    let header: SnapshotHeader =
        serde_json::from_slice(file.header()).map_err(|error| malformed(path, &error))?;
    let contents = verify_rows(path, &header, &file.snapshot()?)?;
    Ok(VerifiedSnapshot {
        header,
        file,
        origin: contents.origin,
        directory: contents.directory,
        rows: contents.rows,
        approvers: contents.approvers,
    })
}

/// Checks a snapshot's rows against a header. `path` is used only in errors.
pub(crate) fn verify_rows(
    path: &Path,
    header: &SnapshotHeader,
    snapshot: &SnapshotReader,
) -> Result<Contents, VerifyError> {
    let found = snapshot_log_id(snapshot).map_err(|error| malformed(path, &error))?;
    check_same(path, "term", header.term, found.0)?;
    check_same(path, "index", header.index, found.1)?;
    match header.shard() {
        Some(_) => verify_shard(path, header, snapshot),
        None => verify_directory(path, header, snapshot),
    }
}

fn malformed(path: &Path, reason: &dyn Display) -> VerifyError {
    VerifyError::Header {
        path: path.to_owned(),
        reason: reason.to_string(),
    }
}

fn check_same<T: PartialEq + ToString>(
    path: &Path,
    field: &'static str,
    stated: T,
    found: T,
) -> Result<(), VerifyError> {
    if stated == found {
        return Ok(());
    }
    Err(VerifyError::Contradiction {
        path: path.to_owned(),
        field,
        stated: stated.to_string(),
        found: found.to_string(),
    })
}

fn verify_shard(
    path: &Path,
    header: &SnapshotHeader,
    snapshot: &SnapshotReader,
) -> Result<Contents, VerifyError> {
    let checkpoint = header
        .checkpoint
        .as_deref()
        .map(SignedCheckpoint::parse)
        .transpose()
        .map_err(|error| malformed(path, &format!("checkpoint: {error}")))?;
    let cosigned = checkpoint.as_ref().map(|signed| signed.checkpoint());
    let (facts, rows) = audit(path, snapshot, cosigned.map_or(0, |cosigned| cosigned.size))?;
    check_same(path, "cluster", header.cluster, facts.cluster)?;

    let stated = header
        .shard()
        .map(|shard| shard.to_string())
        .unwrap_or_default();
    check_same(path, "shard", stated, facts.shard.to_string())?;

    // The header's number of records is only a counter, which leaves out late records. The file's
    // digest shows that no row is missing.
    check_same(path, "leaves", header.leaves, facts.leaves)?;
    check_same(path, "root", header.root, Digest(facts.root))?;

    if let Some(cosigned) = cosigned {
        check_same(path, "checkpoint", &cosigned.origin, &facts.origin)?;
        let then = facts
            .root_then
            .map(Digest)
            .map_or("a shorter log".to_owned(), |root| root.to_string());
        check_same(path, "checkpoint", Digest(cosigned.root).to_string(), then)?;
    }

    Ok(Contents {
        origin: Some(facts.origin),
        approvers: facts.approvers,
        directory: None,
        rows,
    })
}

fn audit(
    path: &Path,
    snapshot: &SnapshotReader,
    size: u64,
) -> Result<(bailiwick_shard::audit::ShardFacts, u64), VerifyError> {
    let mut audit = ShardAudit::new(size);
    let mut wrong = None;
    let read = snapshot.for_each_row(|table, key, value| {
        audit.take(table, key, value).map_err(|error| {
            wrong = Some(error);
            // This error only stops the reading. The caller is given `wrong` instead.
            StoreError("not whole".to_owned())
        })
    });

    let rows = |reason| VerifyError::Rows {
        path: path.to_owned(),
        reason,
    };
    match (read, wrong) {
        (_, Some(error)) => Err(rows(error)),
        (Err(error), None) => Err(error.into()),
        (Ok(info), None) => Ok((audit.finish().map_err(rows)?, info.rows)),
    }
}

fn verify_directory(
    path: &Path,
    header: &SnapshotHeader,
    snapshot: &SnapshotReader,
) -> Result<Contents, VerifyError> {
    let rows = directory_rows(path, snapshot)?;
    let view = directory::description(&rows)
        .ok()
        .flatten()
        .ok_or_else(|| VerifyError::NoDirectory {
            path: path.to_owned(),
        })?;
    check_same(path, "cluster", header.cluster, view.cluster)?;

    let stated = &header.trust_domain;
    let found = &view.trust_domain;
    check_same(path, "trust_domain", stated, found)?;

    let rows = snapshot.check()?.rows;
    Ok(Contents {
        origin: None,
        approvers: 0,
        directory: Some(view),
        rows,
    })
}

fn directory_rows(path: &Path, snapshot: &SnapshotReader) -> Result<MemoryStore, VerifyError> {
    if snapshot.length() > DIRECTORY_BYTES {
        return Err(VerifyError::NoDirectory {
            path: path.to_owned(),
        });
    }
    let mut rows = MemoryStore::default();
    snapshot.for_each_row(|table, key, value| rows.put(table, key, value))?;
    Ok(rows)
}

#[cfg(test)]
mod tests {
    use bailiwick_storage::BackupEncoder;

    use super::*;

    #[test]
    fn an_intact_file_with_a_foreign_header_is_refused_by_name() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let file = folder.path().join("FR.snapshot");
        let (encoder, mut bytes) = BackupEncoder::begin(b"{}", 0)?;
        bytes.extend(encoder.finish());
        std::fs::write(&file, bytes)?;

        let refused = verify(&file).expect_err("the header has no fields");
        let VerifyError::Header { path, reason } = refused else {
            anyhow::bail!("{refused}");
        };
        assert_eq!(path, file);
        assert!(reason.starts_with("missing field"), "{reason}");
        Ok(())
    }
}
