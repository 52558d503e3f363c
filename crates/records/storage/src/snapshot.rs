//! The snapshot file format: all rows of a record store, in chunks with checksums.
//!
//! Snapshots are sent to replicas that lag too far behind, and are the content of backups. They are
//! neither encrypted nor signed, so the checksums detect damage but not tampering. Replicas check
//! their state separately, by comparing digests. All integers are little-endian.
//!
//! ```text
//! file    = header chunk* trailer
//! header  = magic "BWKSNAP\n" | version u32 | metadata length u32 | metadata | crc u32
//! chunk   = 1 u8 | length u32 | crc u32 | length bytes of the row stream, at most 1 MiB
//! trailer = 2 u8 | 16 u32     | crc u32 | rows u64 | chunks u64
//! crc       header: CRC32C of all before it; else of the position u64, from 0, the kind and the bytes
//! stream  = row*, cut into chunks anywhere
//! row     = kind u16 | period u32 | key length u32 | value length u32 | key | value
//! ```

use std::io;
use std::ops::Bound;
use std::sync::Arc;

use bailiwick_types::store::{ReadStore, StoreError, Table};

use crate::disk::{Disk, DiskFile};
use crate::record_store::{FileEntry, FileList, RecordStore};

/// The format's version.
pub const SNAPSHOT_VERSION: u32 = 1;
/// The maximum number of bytes of row data in one chunk.
pub const MAXIMUM_CHUNK_BYTES: usize = 1 << 20;
/// The maximum size of a snapshot's metadata: 1 MiB, far more than a membership of a few dozen
/// nodes needs.
pub const MAXIMUM_METADATA_BYTES: usize = 1 << 20;
/// The maximum length of a row's key or value: 32 MiB, the same as a payload in the write-ahead
/// log.
pub const MAXIMUM_FIELD_BYTES: usize = 32 << 20;

const MAGIC: &[u8; 8] = b"BWKSNAP\n";
const CHUNK: u8 = 1;
const TRAILER: u8 = 2;
const FRAME_BYTES: usize = 9;
const ROW_HEADER_BYTES: usize = 14;
/// The number of rows read from the store at a time.
const PAGE_ROWS: usize = 256;

/// The size of a snapshot file, in rows, chunks and bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotInfo {
    /// The number of rows in all tables.
    pub rows: u64,
    /// The number of chunks, not counting the trailer.
    pub chunks: u64,
    /// The file's length in bytes.
    pub bytes: u64,
}

/// Why a snapshot was not written or not accepted.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    /// The disk failed.
    #[error("{operation} {file} failed")]
    Io {
        /// The operation that failed, such as "reading".
        operation: &'static str,
        /// The file's path on the disk.
        file: String,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The file was damaged by the disk or by the sender.
    #[error("{file} is damaged at offset {offset}: {reason}")]
    Damaged {
        /// The file's path on the disk.
        file: String,
        /// The byte offset of the damage in the file.
        offset: u64,
        /// A description of the damage.
        reason: &'static str,
    },
    /// The file has a format version that this release cannot read. The sender or operator supplied
    /// the wrong file.
    #[error("{file} has format version {found}")]
    UnsupportedVersion {
        /// The file's path on the disk.
        file: String,
        /// The format version in the file's header.
        found: u32,
    },
    /// The caller passed more metadata than fits in a header.
    #[error("{length} bytes of metadata exceed the limit of 1 MiB")]
    MetadataTooLong {
        /// The metadata's length in bytes.
        length: usize,
    },
    /// Reading from or loading into the record store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

fn io_error(operation: &'static str, file: &str) -> impl FnOnce(io::Error) -> SnapshotError {
    move |source| SnapshotError::Io {
        operation,
        file: file.to_owned(),
        source,
    }
}

/// Writes a snapshot of all tables in `view`. The file appears at `path` only once it is complete
/// and durable.
///
/// # Errors
/// [`SnapshotError`] when the disk or the store fails, or the metadata is too long.
pub fn write_snapshot(
    disk: &dyn Disk,
    path: &str,
    metadata: &[u8],
    view: &dyn ReadStore,
) -> Result<SnapshotInfo, SnapshotError> {
    write_snapshot_of(disk, path, metadata, view, &view.tables()?)
}

/// Works like [`write_snapshot`], but includes only the given tables.
///
/// # Errors
/// As [`write_snapshot`].
pub fn write_snapshot_of(
    disk: &dyn Disk,
    path: &str,
    metadata: &[u8],
    view: &dyn ReadStore,
    tables: &[Table],
) -> Result<SnapshotInfo, SnapshotError> {
    let header = encode_header(metadata)?;
    let part = part_path(path);
    let file = disk.create(&part).map_err(io_error("creating", &part))?;
    let mut writer = Writer {
        file: &*file,
        end: 0,
        chunk: Vec::with_capacity(MAXIMUM_CHUNK_BYTES),
        info: SnapshotInfo {
            rows: 0,
            chunks: 0,
            bytes: 0,
        },
    };
    writer.put(&header).map_err(io_error("writing", &part))?;

    for table in tables {
        let mut after: Option<Vec<u8>> = None;
        loop {
            let from = after.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
            let rows = view.scan(*table, (from, Bound::Unbounded), PAGE_ROWS)?;
            for (key, value) in &rows {
                writer
                    .write_row(*table, key, value)
                    .map_err(io_error("writing", &part))?;
            }

            match rows.into_iter().next_back() {
                Some((key, _)) => after = Some(key),
                None => break,
            }
        }
    }

    let info = writer.finish().map_err(io_error("writing", &part))?;
    file.sync_data().map_err(io_error("syncing", &part))?;
    rename_durably(disk, &part, path)?;
    Ok(info)
}

fn part_path(path: &str) -> String {
    format!("{path}.part")
}

/// Durably renames a finished file from its temporary name to `path`.
fn rename_durably(disk: &dyn Disk, part: &str, path: &str) -> Result<(), SnapshotError> {
    let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
    disk.rename(part, path)
        .and_then(|()| disk.sync_directory(directory))
        .map_err(io_error("naming", path))
}

fn encode_header(metadata: &[u8]) -> Result<Vec<u8>, SnapshotError> {
    let length = metadata.len();
    if length > MAXIMUM_METADATA_BYTES {
        return Err(SnapshotError::MetadataTooLong { length });
    }
    let mut header = MAGIC.to_vec();
    header.extend_from_slice(&SNAPSHOT_VERSION.to_le_bytes());
    header.extend_from_slice(&(length as u32).to_le_bytes());
    header.extend_from_slice(metadata);
    header.extend_from_slice(&crc32c::crc32c(&header).to_le_bytes());
    Ok(header)
}

struct Writer<'a> {
    file: &'a dyn DiskFile,
    end: u64,
    chunk: Vec<u8>,
    info: SnapshotInfo,
}

impl Writer<'_> {
    fn put(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_at(self.end, bytes)?;
        self.end += bytes.len() as u64;
        Ok(())
    }

    fn write_row(&mut self, table: Table, key: &[u8], value: &[u8]) -> io::Result<()> {
        if key.len().max(value.len()) > MAXIMUM_FIELD_BYTES {
            return Err(io::Error::other(
                "a key or value of the store is longer than 32 MiB",
            ));
        }

        let key_length = key.len() as u32;
        let value_length = value.len() as u32;
        let mut header = [0; ROW_HEADER_BYTES];
        header[..2].copy_from_slice(&table.kind.to_le_bytes());
        header[2..6].copy_from_slice(&table.period.to_le_bytes());
        header[6..10].copy_from_slice(&key_length.to_le_bytes());
        header[10..].copy_from_slice(&value_length.to_le_bytes());

        for mut part in [&header[..], key, value] {
            while !part.is_empty() {
                let room = MAXIMUM_CHUNK_BYTES - self.chunk.len();
                let (now, later) = part.split_at(room.min(part.len()));
                self.chunk.extend_from_slice(now);
                part = later;
                if self.chunk.len() == MAXIMUM_CHUNK_BYTES {
                    self.flush()?;
                }
            }
        }

        self.info.rows += 1;
        Ok(())
    }

    fn flush(&mut self) -> io::Result<()> {
        let chunk = std::mem::take(&mut self.chunk);
        if !chunk.is_empty() {
            self.write_frame(CHUNK, &chunk)?;
            self.info.chunks += 1;
        }
        self.chunk = chunk;
        self.chunk.clear();
        Ok(())
    }

    fn write_frame(&mut self, kind: u8, bytes: &[u8]) -> io::Result<()> {
        let mut frame = Vec::with_capacity(FRAME_BYTES + bytes.len());
        frame.push(kind);
        frame.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
        frame.extend_from_slice(&frame_checksum(self.info.chunks, kind, bytes).to_le_bytes());
        frame.extend_from_slice(bytes);
        self.put(&frame)
    }

    fn finish(mut self) -> io::Result<SnapshotInfo> {
        self.flush()?;
        let mut trailer = self.info.rows.to_le_bytes().to_vec();
        trailer.extend_from_slice(&self.info.chunks.to_le_bytes());
        self.write_frame(TRAILER, &trailer)?;
        self.info.bytes = self.end;
        Ok(self.info)
    }
}

fn frame_checksum(position: u64, kind: u8, bytes: &[u8]) -> u32 {
    let crc = crc32c::crc32c_append(crc32c::crc32c(&position.to_le_bytes()), &[kind]);
    crc32c::crc32c_append(crc, bytes)
}

/// Reads a snapshot file with at most one chunk and one row in memory.
pub struct SnapshotReader {
    file: Box<dyn DiskFile>,
    path: String,
    length: u64,
    metadata: Vec<u8>,
    first_chunk_at: u64,
}

impl SnapshotReader {
    /// Opens a snapshot and verifies its header. The rows are not verified yet.
    ///
    /// # Errors
    /// [`SnapshotError::Damaged`] or [`SnapshotError::UnsupportedVersion`] when it is not a
    /// snapshot that this version reads, [`SnapshotError::Io`] when the disk fails.
    pub fn open(disk: &dyn Disk, path: &str) -> Result<Self, SnapshotError> {
        let file = disk.open(path).map_err(io_error("opening", path))?;
        Self::from_file(file, path)
    }

    /// Works like [`SnapshotReader::open`] on a file that is already open. `path` is used in
    /// errors.
    ///
    /// # Errors
    /// As [`SnapshotReader::open`].
    pub fn from_file(file: Box<dyn DiskFile>, path: &str) -> Result<Self, SnapshotError> {
        let length = file.length().map_err(io_error("reading", path))?;
        let mut reader = Self {
            file,
            path: path.to_owned(),
            length,
            metadata: Vec::new(),
            first_chunk_at: 0,
        };
        let start = reader.read_bytes(0, 16)?;
        if &start[..8] != MAGIC {
            return Err(reader.damage_error(0, "not a snapshot"));
        }

        let version = u32_at(&start, 8);
        if version != SNAPSHOT_VERSION {
            return Err(SnapshotError::UnsupportedVersion {
                file: path.to_owned(),
                found: version,
            });
        }

        let metadata_bytes = u32_at(&start, 12) as usize;
        if metadata_bytes > MAXIMUM_METADATA_BYTES {
            return Err(reader.damage_error(12, "more than 1 MiB of metadata"));
        }

        let header = reader.read_bytes(0, 16 + metadata_bytes + 4)?;
        let (content, crc) = header.split_at(16 + metadata_bytes);
        if crc32c::crc32c(content) != u32_at(crc, 0) {
            return Err(reader.damage_error(0, "wrong header checksum"));
        }

        reader.metadata = content[16..].to_vec();
        reader.first_chunk_at = header.len() as u64;
        Ok(reader)
    }

    /// Returns the metadata that was passed to [`write_snapshot`].
    pub fn metadata(&self) -> &[u8] {
        &self.metadata
    }

    /// Returns the file's length in bytes.
    pub fn length(&self) -> u64 {
        self.length
    }

    /// Reads up to `limit` raw, unverified bytes from `offset`, for sending the file. Returns no
    /// bytes at the end of the file.
    ///
    /// # Errors
    /// [`SnapshotError::Io`] when the disk fails.
    pub fn read_raw(&self, offset: u64, limit: usize) -> Result<Vec<u8>, SnapshotError> {
        let left = usize::try_from(self.length.saturating_sub(offset)).unwrap_or(usize::MAX);
        self.read_bytes(offset, left.min(limit))
    }

    /// Reads the whole file, and verifies its checksums and structure.
    ///
    /// # Errors
    /// Returns [`SnapshotError::Damaged`] with the offset of any damage, or [`SnapshotError::Io`]
    /// if the disk fails.
    pub fn check(&self) -> Result<SnapshotInfo, SnapshotError> {
        self.read_rows(&mut |_, _, _| Ok(()))
    }

    /// Calls `take` for every row, in order of table and key, with at most one chunk and one row in
    /// memory. The rows can be trusted only if this returns `Ok`.
    ///
    /// # Errors
    /// Fails like [`SnapshotReader::check`], or with the error from `take`.
    pub fn for_each_row(
        &self,
        mut take: impl FnMut(Table, &[u8], &[u8]) -> Result<(), StoreError>,
    ) -> Result<SnapshotInfo, SnapshotError> {
        self.read_rows(&mut take)
    }

    /// Replaces all of the store's tables with the snapshot's, in one durable transaction. On an
    /// error, the store is unchanged.
    ///
    /// # Errors
    /// Returns [`SnapshotError::Damaged`] with the offset of any damage, and [`SnapshotError::Io`]
    /// or [`SnapshotError::Store`] if the disk fails.
    pub fn load_into(&self, store: &RecordStore) -> Result<SnapshotInfo, SnapshotError> {
        store.replace(&FileList::default(), FileEntry::id, |put| {
            self.read_rows(put)
        })
    }

    /// Calls `take` for every row in order. The rows can be trusted only if this returns `Ok`.
    fn read_rows(&self, take: &mut TakeRow<'_>) -> Result<SnapshotInfo, SnapshotError> {
        let mut offset = self.first_chunk_at;
        let mut stream = Vec::new();
        let mut rows = 0;
        let mut chunks = 0;
        loop {
            let (kind, bytes) = self.read_frame(offset, chunks)?;
            let frame_at = offset;
            offset += (FRAME_BYTES + bytes.len()) as u64;

            if kind == TRAILER {
                if bytes.len() != 16 || u64_at(&bytes, 0) != rows || u64_at(&bytes, 8) != chunks {
                    return Err(self.damage_error(frame_at, "counts do not match"));
                }
                if !stream.is_empty() {
                    return Err(self.damage_error(frame_at, "last row is cut off"));
                }
                if offset != self.length {
                    return Err(self.damage_error(offset, "there are bytes after the end"));
                }

                let bytes = offset;
                return Ok(SnapshotInfo {
                    rows,
                    chunks,
                    bytes,
                });
            }

            chunks += 1;
            stream.extend_from_slice(&bytes);
            rows += self.whole_rows(&mut stream, frame_at, take)?;
        }
    }

    /// Passes the complete rows at the front of `stream` to `take`, removes them, and returns their
    /// number.
    fn whole_rows(
        &self,
        stream: &mut Vec<u8>,
        frame_at: u64,
        take: &mut TakeRow<'_>,
    ) -> Result<u64, SnapshotError> {
        let mut start = 0;
        let mut rows = 0;
        while let Some(header) = stream.get(start..start + ROW_HEADER_BYTES) {
            let table = Table {
                kind: u16::from_le_bytes([header[0], header[1]]),
                period: u32_at(header, 2),
            };
            let key_bytes = u32_at(header, 6) as usize;
            let value_bytes = u32_at(header, 10) as usize;
            if key_bytes > MAXIMUM_FIELD_BYTES || value_bytes > MAXIMUM_FIELD_BYTES {
                return Err(self.damage_error(frame_at, "a row is longer than its limit"));
            }

            let key_at = start + ROW_HEADER_BYTES;
            let Some(fields) = stream.get(key_at..key_at + key_bytes + value_bytes) else {
                break;
            };

            let (key, value) = fields.split_at(key_bytes);
            take(table, key, value)?;
            start = key_at + key_bytes + value_bytes;
            rows += 1;
        }

        stream.drain(..start);
        Ok(rows)
    }

    fn read_frame(&self, offset: u64, position: u64) -> Result<(u8, Vec<u8>), SnapshotError> {
        let header = self.read_bytes(offset, FRAME_BYTES)?;
        let length = u32_at(&header, 1) as usize;
        if !matches!(header[0], CHUNK | TRAILER) || length > MAXIMUM_CHUNK_BYTES {
            return Err(self.damage_error(offset, "not a chunk"));
        }
        if offset + (FRAME_BYTES + length) as u64 > self.length {
            return Err(self.damage_error(offset, "cut off"));
        }
        let bytes = self.read_bytes(offset + FRAME_BYTES as u64, length)?;
        if frame_checksum(position, header[0], &bytes) != u32_at(&header, 5) {
            return Err(self.damage_error(offset, "wrong chunk checksum"));
        }
        Ok((header[0], bytes))
    }

    fn read_bytes(&self, offset: u64, length: usize) -> Result<Vec<u8>, SnapshotError> {
        if offset.saturating_add(length as u64) > self.length {
            return Err(self.damage_error(offset, "cut off"));
        }
        let mut bytes = vec![0; length];
        self.file
            .read_at(offset, &mut bytes)
            .map_err(io_error("reading", &self.path))?;
        Ok(bytes)
    }

    fn damage_error(&self, offset: u64, reason: &'static str) -> SnapshotError {
        SnapshotError::Damaged {
            file: self.path.clone(),
            offset,
            reason,
        }
    }
}

type TakeRow<'a> = dyn FnMut(Table, &[u8], &[u8]) -> Result<(), StoreError> + 'a;

pub(crate) fn u32_at(bytes: &[u8], offset: usize) -> u32 {
    let bytes = [
        bytes[offset],
        bytes[offset + 1],
        bytes[offset + 2],
        bytes[offset + 3],
    ];
    u32::from_le_bytes(bytes)
}

fn u64_at(bytes: &[u8], offset: usize) -> u64 {
    u64::from(u32_at(bytes, offset)) | u64::from(u32_at(bytes, offset + 4)) << 32
}

/// Writes an incoming snapshot to a temporary file. The file gets its final name only once it is
/// complete, verified and durable.
pub struct SnapshotReceiver {
    disk: Arc<dyn Disk>,
    file: Box<dyn DiskFile>,
    path: String,
    received: u64,
}

impl SnapshotReceiver {
    /// Starts receiving a snapshot for `path`, discarding any earlier partial transfer to that
    /// path.
    ///
    /// # Errors
    /// [`SnapshotError::Io`] when the disk fails.
    pub fn create(disk: Arc<dyn Disk>, path: &str) -> Result<Self, SnapshotError> {
        let file = disk
            .create(&part_path(path))
            .map_err(io_error("creating", path))?;
        Ok(Self {
            disk,
            file,
            path: path.to_owned(),
            received: 0,
        })
    }

    /// Returns the number of bytes received so far.
    pub fn received(&self) -> u64 {
        self.received
    }

    /// Appends the next bytes of the snapshot.
    ///
    /// # Errors
    /// [`SnapshotError::Io`] when the disk fails.
    pub fn write(&mut self, bytes: &[u8]) -> Result<(), SnapshotError> {
        self.file
            .write_at(self.received, bytes)
            .map_err(io_error("writing", &self.path))?;
        self.received += bytes.len() as u64;
        Ok(())
    }

    /// Verifies the received file, makes it durable, and renames it to its final path.
    ///
    /// # Errors
    /// Returns [`SnapshotError::Damaged`] if the snapshot is incomplete or damaged. Otherwise fails
    /// like [`write_snapshot`].
    pub fn finish(self) -> Result<SnapshotInfo, SnapshotError> {
        let part = part_path(&self.path);
        let info = SnapshotReader::open(&*self.disk, &part)?.check()?;
        self.file.sync_data().map_err(io_error("syncing", &part))?;
        rename_durably(&*self.disk, &part, &self.path)?;
        Ok(info)
    }
}
