//! Stores a base or an increment as encrypted parts, and reads it back.
//!
//! The last part is stored under the object's own name, after all others and the receipt. An object
//! that is listed is therefore complete, and a target needs no streaming and no multipart upload.
//!
//! ```text
//! stored part = its number u32 (big-endian) | the sealed part, as in `backup_key`
//! ```

use std::io::{self, Write};
use std::sync::Arc;

use bailiwick_service::backup_key::{BackupKey, PART_HEAD_BYTES, PartPlace, WriterKey};
use bailiwick_service::config::BackupSection;
use bailiwick_types::Region;
use bytes::Bytes;
use tokio::sync::Semaphore;

use super::name::{ObjectName, part_name};
use super::receipt::{RECEIPT_CONTENT, Receipt, digest};
use super::target::Target;

/// A part of a base ends once it has this many bytes. The last piece adds at most one command of 8
/// MiB, so a part stays below a target's limit of 17 MiB.
pub(super) const PART_BYTES: usize = 8 << 20;
/// The same for an increment. Several groups write theirs at the same time.
pub(super) const INCREMENT_PART_BYTES: usize = 4 << 20;
/// The memory for the parts of all increments that are being written.
const INCREMENT_MEMORY_BYTES: usize = 2 * INCREMENT_PART_BYTES;
/// The room in a part's buffer for the piece that ends it, which is usually at most a full block.
const LAST_PIECE_BYTES: usize = 1280 << 10;
/// The room in a part's buffer for an object's header and framing.
const FRAMING_BYTES: usize = 64 << 10;

/// A target, with the key and the settings for writing to it.
pub(super) struct Uploader {
    pub(super) section: BackupSection,
    pub(super) target: Target,
    pub(super) key: Arc<WriterKey>,
    /// The free bytes of [`INCREMENT_MEMORY_BYTES`].
    pub(super) increment_memory: Semaphore,
}

impl Uploader {
    /// Reads the key and prepares the target. Blocks the thread.
    pub(super) fn open(section: BackupSection) -> anyhow::Result<Self> {
        Ok(Self {
            key: Arc::new(WriterKey::read(&section.key)?),
            target: Target::open(&section)?,
            section,
            increment_memory: Semaphore::new(INCREMENT_MEMORY_BYTES),
        })
    }

    /// Checks that the key is not another region's, with which no restore would accept the backup.
    pub(super) fn check_key(&self, region: &Region) -> anyhow::Result<()> {
        match self.key.region() {
            Some(other) if other != region => anyhow::bail!(
                "{} is the key of the region {other}, but this vault's backups are in {region}",
                self.section.key.display()
            ),
            _ => Ok(()),
        }
    }

    /// Stores an object of about `bytes` bytes. If that fails, a folder keeps none of its parts.
    pub(super) async fn upload(
        &self,
        name: ObjectName,
        bytes: u64,
        pieces: impl Iterator<Item = io::Result<Bytes>> + Send + 'static,
    ) -> anyhow::Result<()> {
        let object = name.text(&self.key);
        let mut stored = Vec::new();
        let is_increment = name.after.is_some();
        let result = self
            .put_parts(&object, bytes, is_increment, pieces, &mut stored)
            .await;
        if result.is_err() && self.section.folder.is_some() {
            for part in &stored {
                // A part that stays here expires with the other files.
                let _ = self.target.delete(part).await;
            }
        }
        result
    }

    async fn put_parts(
        &self,
        object: &str,
        mut bytes: u64,
        is_increment: bool,
        mut pieces: impl Iterator<Item = io::Result<Bytes>> + Send + 'static,
        stored: &mut Vec<String>,
    ) -> anyhow::Result<()> {
        let mut sizes = Vec::new();
        let mut digests = Vec::new();
        loop {
            // A vault writes only one base at a time. Increments take turns part by part, so that a
            // long one does not hold up the others.
            let (part_bytes, reserved) = if is_increment {
                (INCREMENT_PART_BYTES, bytes.min(INCREMENT_PART_BYTES as u64))
            } else {
                (PART_BYTES, 0)
            };

            let _memory = self.increment_memory.acquire_many(reserved as u32).await?;
            self.target.check_room(bytes).await?;
            let key = self.key.clone();
            let name = object.to_owned();
            let number = sizes.len() as u32;
            let capacity =
                FRAMING_BYTES + bytes.min((part_bytes + LAST_PIECE_BYTES) as u64) as usize;
            let sealing = tokio::task::spawn_blocking(move || {
                let buffer = Vec::with_capacity(capacity);
                let (part, is_last) =
                    seal_next(&key, &name, number, part_bytes, buffer, &mut pieces)?;
                anyhow::Ok((digest(&part), part, is_last, pieces))
            });

            let (part_digest, part, is_last);
            (part_digest, part, is_last, pieces) = sealing.await??;
            sizes.push(part.len() as u64);
            digests.push(part_digest);

            if is_last {
                let receipt = Receipt::new(&self.key, object, &sizes, &digests).name(object);
                self.put(&receipt, Bytes::from_static(RECEIPT_CONTENT), is_increment)
                    .await?;
                stored.push(receipt);
                return self.put(object, part, is_increment).await;
            }

            bytes = bytes.saturating_sub(part.len() as u64);
            let name = part_name(object, number);
            self.put(&name, part, is_increment).await?;
            stored.push(name);
        }
    }

    /// Stores a file. An increment fails soon, because that is how a failing target gets reported.
    async fn put(&self, name: &str, bytes: Bytes, is_increment: bool) -> anyhow::Result<()> {
        if is_increment {
            self.target.put(name, bytes).await
        } else {
            self.target.put_for_base(name, bytes).await
        }
    }
}

/// Seals the next part of an object in the empty `buffer`, and returns it with whether it is the
/// last.
fn seal_next(
    key: &WriterKey,
    object: &str,
    number: u32,
    part_bytes: usize,
    mut buffer: Vec<u8>,
    pieces: &mut dyn Iterator<Item = io::Result<Bytes>>,
) -> anyhow::Result<(Bytes, bool)> {
    buffer.extend_from_slice(&number.to_be_bytes());
    let start = buffer.len();
    buffer.resize(start + PART_HEAD_BYTES, 0);

    let end = buffer.len() + part_bytes;
    while buffer.len() < end
        && let Some(piece) = pieces.next()
    {
        buffer.extend_from_slice(&piece?);
    }

    let is_last = buffer.len() < end;
    let place = PartPlace {
        object,
        number,
        is_last,
    };
    key.seal_in_place(place, &mut buffer, start)?;

    Ok((buffer.into(), is_last))
}

/// Decrypts an object into `output`. Returns `false` if a part is missing or damaged, in which case
/// the output is incomplete. An error means that the target or the output has failed.
pub(super) async fn download(
    target: &Target,
    key: &BackupKey,
    name: ObjectName,
    output: &mut impl Write,
) -> anyhow::Result<bool> {
    let object = &name.text(key.writer());
    let open = |stored: Option<Bytes>, is_last| {
        let stored = stored?;
        let (number, sealed) = stored.split_first_chunk()?;
        let number = u32::from_be_bytes(*number);
        let place = PartPlace {
            object,
            number,
            is_last,
        };
        Some((number, key.open(place, sealed)?))
    };

    let Some((count, last)) = open(target.get_for_restore(object).await?, true) else {
        return Ok(false);
    };

    for expected in 0..count {
        match open(
            target.get_for_restore(&part_name(object, expected)).await?,
            false,
        ) {
            Some((number, data)) if number == expected => output.write_all(&data)?,
            _ => return Ok(false),
        }
    }

    output.write_all(&last)?;
    Ok(true)
}
