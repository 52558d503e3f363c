//! Produces the bytes of a snapshot file piece by piece, for a stream, a folder or a backup.

use std::io;

use bailiwick_consensus::SavedSnapshot;
use bailiwick_storage::BackupEncoder;
use bytes::Bytes;

use crate::backup::SnapshotHeader;

/// The size of a piece that is written to a disk.
pub(crate) const PIECE_BYTES: usize = 1 << 20;

/// An iterator over the consecutive pieces of a snapshot file. It blocks the thread.
pub(crate) struct FilePieces {
    saved: SavedSnapshot,
    piece_bytes: usize,
    offset: u64,
    /// The bytes before the snapshot, until they have been returned.
    start: Option<Vec<u8>>,
    /// The encoder, until its digest has been returned.
    encoder: Option<BackupEncoder>,
}

impl FilePieces {
    pub(crate) fn new(
        saved: SavedSnapshot,
        header: &SnapshotHeader,
        piece_bytes: usize,
    ) -> anyhow::Result<Self> {
        let mut text = serde_json::to_vec_pretty(header)?;
        text.push(b'\n');
        let (encoder, start) = BackupEncoder::begin(&text, saved.length())?;
        Ok(Self {
            saved,
            piece_bytes,
            offset: 0,
            start: Some(start),
            encoder: Some(encoder),
        })
    }
}

impl Iterator for FilePieces {
    type Item = io::Result<Bytes>;

    fn next(&mut self) -> Option<Self::Item> {
        if let Some(start) = self.start.take() {
            return Some(Ok(start.into()));
        }
        let mut encoder = self.encoder.take()?;
        let piece = self.saved.read(self.offset, self.piece_bytes);
        Some(piece.map(|bytes| {
            if bytes.is_empty() {
                return encoder.finish().to_vec().into();
            }
            self.offset += bytes.len() as u64;
            encoder.pass(&bytes);
            self.encoder = Some(encoder);
            bytes.into()
        }))
    }
}
