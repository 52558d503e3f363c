//! Presents a view of a store as a snapshot file that takes no space on the disk.
//!
//! The bytes are encoded again for each pass over the file, so reading backwards is expensive. The
//! first pass notes their length and digest. A later pass that gives other bytes fails before its
//! end, so what one pass has verified is what another one completes.

use std::io::{self, ErrorKind};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};

use aws_lc_rs::digest::{Context, Digest, SHA256};
use bailiwick_locks::lock;
use bailiwick_storage::{Disk, DiskFile, StoreView};
use bytes::Bytes;

use crate::consistency::replica_checks::write_content;

/// Says whether the file is still needed.
pub(super) type IsWanted = Box<dyn Fn() -> bool + Send + Sync>;

pub(super) struct ViewFile {
    view: Arc<StoreView>,
    metadata: Bytes,
    is_wanted: IsWanted,
    length: u64,
    digest: Digest,
    pass: Mutex<Option<Pass>>,
}

impl ViewFile {
    /// Makes the first pass. Blocks the thread.
    pub(super) fn measure(
        view: Arc<StoreView>,
        metadata: Bytes,
        is_wanted: IsWanted,
    ) -> io::Result<Self> {
        let mut pass = Pass::start(view.clone(), metadata.clone())?;
        while pass.advance(&is_wanted)? {}
        Ok(Self {
            view,
            metadata,
            is_wanted,
            length: pass.end(),
            digest: pass.digest.finish(),
            pass: Mutex::default(),
        })
    }
}

impl DiskFile for ViewFile {
    fn read_at(&self, mut offset: u64, mut bytes: &mut [u8]) -> io::Result<()> {
        let mut current = lock(&self.pass);
        let mut pass = match current.take().filter(|pass| pass.start <= offset) {
            Some(pass) => pass,
            None => Pass::start(self.view.clone(), self.metadata.clone())?,
        };

        while !bytes.is_empty() {
            if offset < pass.end() {
                // Writing to a slice shortens it to the part that is not filled yet.
                let rest = &pass.piece[(offset - pass.start) as usize..];
                offset += io::Write::write(&mut bytes, rest)? as u64;
            } else if !pass.advance(&self.is_wanted)? {
                return Err(ErrorKind::UnexpectedEof.into());
            }
        }

        if pass.end() >= self.length
            && pass.digest.clone().finish().as_ref() != self.digest.as_ref()
        {
            return Err(io::Error::other(
                "the store gave other rows when it was read again",
            ));
        }

        *current = Some(pass);
        Ok(())
    }

    fn length(&self) -> io::Result<u64> {
        Ok(self.length)
    }

    fn write_at(&self, _: u64, _: &[u8]) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }

    fn set_length(&self, _: u64) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }

    fn sync_data(&self) -> io::Result<()> {
        Ok(())
    }
}

/// One pass over the file, which a thread encodes a few pieces ahead of the reader.
struct Pass {
    /// It is dropped before `encoder`, which makes that thread end.
    pieces: Receiver<Vec<u8>>,
    encoder: Encoder,
    piece: Vec<u8>,
    /// The offset of `piece` in the file.
    start: u64,
    /// The digest of the file up to the end of `piece`.
    digest: Context,
}

impl Pass {
    fn start(view: Arc<StoreView>, metadata: Bytes) -> io::Result<Self> {
        let (sender, pieces) = sync_channel(1);
        let encode = move || write_content(&Pipe(sender), "view", &metadata, &*view);
        Ok(Self {
            pieces,
            encoder: Encoder(Some(thread::Builder::new().spawn(encode)?)),
            piece: Vec::new(),
            start: 0,
            digest: Context::new(&SHA256),
        })
    }

    fn end(&self) -> u64 {
        self.start + self.piece.len() as u64
    }

    /// Moves to the next piece. Returns `false` at the end of the file.
    fn advance(&mut self, is_wanted: &IsWanted) -> io::Result<bool> {
        if !is_wanted() {
            return Err(io::Error::other("the snapshot was abandoned"));
        }
        let Ok(next) = self.pieces.recv() else {
            return self.encoder.join().map(|()| false);
        };
        self.digest.update(&next);
        (self.start, self.piece) = (self.end(), next);
        Ok(true)
    }
}

/// The thread that encodes the file. Once this is dropped, the thread no longer holds the view.
struct Encoder(Option<JoinHandle<io::Result<()>>>);

impl Encoder {
    fn join(&mut self) -> io::Result<()> {
        let ended = self.0.take().and_then(|thread| thread.join().ok());
        ended.unwrap_or_else(|| Err(io::Error::other("the encoding of the snapshot has stopped")))
    }
}

impl Drop for Encoder {
    fn drop(&mut self) {
        // An unfinished pass always ends with an error, because its reader is gone.
        let _ = self.join();
    }
}

/// A disk, and its only file, that passes on the bytes which are appended to it.
#[derive(Clone)]
struct Pipe(SyncSender<Vec<u8>>);

impl DiskFile for Pipe {
    fn write_at(&self, _: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.send(bytes.to_vec()).map_err(io::Error::other)
    }

    fn sync_data(&self) -> io::Result<()> {
        Ok(())
    }

    fn read_at(&self, _: u64, _: &mut [u8]) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }

    fn length(&self) -> io::Result<u64> {
        Err(ErrorKind::Unsupported.into())
    }

    fn set_length(&self, _: u64) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }
}

impl Disk for Pipe {
    fn create(&self, _: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(Box::new(self.clone()))
    }

    fn rename(&self, _: &str, _: &str) -> io::Result<()> {
        Ok(())
    }

    fn sync_directory(&self, _: &str) -> io::Result<()> {
        Ok(())
    }

    fn open(&self, _: &str) -> io::Result<Box<dyn DiskFile>> {
        Err(ErrorKind::Unsupported.into())
    }

    fn list(&self, _: &str) -> io::Result<Vec<String>> {
        Err(ErrorKind::Unsupported.into())
    }

    fn remove(&self, _: &str) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }

    fn exists(&self, _: &str) -> io::Result<bool> {
        Err(ErrorKind::Unsupported.into())
    }

    fn create_directory(&self, _: &str) -> io::Result<()> {
        Err(ErrorKind::Unsupported.into())
    }
}
