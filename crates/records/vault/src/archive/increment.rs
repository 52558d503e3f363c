//! The content of an increment: Raft log entries, and the header of the snapshot that they lead to.
//! A restore checks its replay against that header.
//!
//! ```text
//! increment = field(header as JSON) | field(entry) | field(entry) ..
//! field     = length u32 (big-endian) | bytes
//! ```

use std::io;

use bytes::{Buf, Bytes};

use crate::backup::SnapshotHeader;

pub(super) struct Increment {
    pub(super) header: SnapshotHeader,
    /// The entries, encoded as in the write-ahead log.
    pub(super) entries: Vec<Bytes>,
}

/// Returns an increment's encoding in pieces. The entries are read only as needed, and are not
/// copied.
pub(super) fn encode<E: Iterator<Item = io::Result<Bytes>>>(
    header: &SnapshotHeader,
    entries: E,
) -> io::Result<impl Iterator<Item = io::Result<Bytes>> + use<E>> {
    let header = Bytes::from(serde_json::to_vec(header)?);
    // The length fits, because a command has at most 8 MiB.
    let length = |field: &Bytes| Bytes::copy_from_slice(&(field.len() as u32).to_be_bytes());
    Ok(std::iter::once(Ok(header))
        .chain(entries)
        .flat_map(move |field| {
            field
                .as_ref()
                .ok()
                .map(length)
                .map(Ok)
                .into_iter()
                .chain([field])
        }))
}

impl Increment {
    pub(super) fn decode(mut bytes: Bytes) -> Option<Self> {
        let mut fields = Vec::new();
        while !bytes.is_empty() {
            let length = bytes.try_get_u32().ok()? as usize;
            fields.push((length <= bytes.len()).then(|| bytes.split_to(length))?);
        }
        let (header, entries) = fields.split_first()?;
        Some(Self {
            header: serde_json::from_slice(header).ok()?,
            entries: entries.to_vec(),
        })
    }
}
