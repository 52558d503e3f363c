//! The errors of the write-ahead log, each with its cause: the disk, the operator or the caller.

use std::io;
use std::sync::Arc;

use bailiwick_types::{GroupId, NodeId};

/// Why the log refused to open, to write or to read.
#[derive(Clone, Debug, thiserror::Error)]
pub enum WalError {
    /// The disk failed, which closes the log for good. It is unknown what the failed call left on
    /// disk, and a retry would only hide that.
    #[error("{operation} {file} failed")]
    Io {
        /// The operation that failed, such as "syncing".
        operation: &'static str,
        /// The file's path on the disk.
        file: String,
        /// The underlying I/O error.
        source: Arc<io::Error>,
    },
    /// The bytes on disk are not those that were written. The node may have acknowledged data that
    /// is now unreadable, so it must ask the other voters before it takes part in its groups again.
    #[error("{file} is damaged at offset {offset}: {reason}")]
    Damaged {
        /// The segment's path on the disk.
        file: String,
        /// The byte offset of the damaged record in the file.
        offset: u64,
        /// The kind of damage.
        reason: Damage,
    },
    /// A segment file is missing, because the disk lost it or it was deleted by hand.
    #[error("segment {file} is missing")]
    MissingSegment {
        /// The path at which the segment should be.
        file: String,
    },
    /// The segments belong to another node, which is an operator's mistake.
    #[error("{file} belongs to node {found}, not to node {expected}")]
    WrongNode {
        /// The segment's path on the disk.
        file: String,
        /// The node that is opening the log.
        expected: NodeId,
        /// The node that wrote the segment.
        found: NodeId,
    },
    /// The segments have a format version that this release cannot read. The operator started the
    /// wrong release.
    #[error("{file} has format version {found}, this version reads {supported}")]
    UnsupportedVersion {
        /// The segment's path on the disk.
        file: String,
        /// The format version in the segment's header.
        found: u32,
        /// The version that is supported.
        supported: u32,
    },
    /// The caller's entries would leave a gap or overwrite existing entries. Nothing was changed.
    #[error("group {group}: expected index {expected}, got {found}")]
    NotConsecutive {
        /// The group that the entries were for.
        group: GroupId,
        /// The index that the next entry must have.
        expected: u64,
        /// The index that was given.
        found: u64,
    },
    /// A payload exceeds the maximum size of a record. Nothing was written.
    #[error("a payload of group {group} has {length} bytes (limit {limit})")]
    TooLarge {
        /// The group that the payload was for.
        group: GroupId,
        /// The payload's length in bytes.
        length: usize,
        /// The maximum length in bytes.
        limit: usize,
    },
    /// The log was closed by its owner.
    #[error("the write-ahead log is closed")]
    Closed,
    /// The writer thread panicked, which is a bug in this crate.
    #[error("the write-ahead log's writer stopped")]
    WriterStopped,
}

/// The kind of damage found in a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Damage {
    /// The file's header has a wrong checksum or wrong magic bytes.
    #[error("not a segment header")]
    Header,
    /// The header's sequence number is not that of the file name.
    #[error("the header's sequence number does not match the file's name")]
    Sequence,
    /// A record has a wrong checksum, is cut off, or is of an unknown kind.
    #[error("the record is cut off or has a wrong checksum")]
    Record,
    /// A [`Damage::Record`] in the last segment is followed by valid records, so it is not a torn
    /// write.
    #[error("the record is damaged, and valid records follow it")]
    FollowedByRecords,
    /// A batch's number does not follow that of the previous batch.
    #[error("the batch is not the next one")]
    Batch,
    /// A group's entries are not consecutive.
    #[error("the entry is not the next one of its group")]
    Gap,
}

impl WalError {
    pub(super) fn io(operation: &'static str, file: &str, source: io::Error) -> Self {
        Self::Io {
            operation,
            file: file.to_owned(),
            source: Arc::new(source),
        }
    }
}
