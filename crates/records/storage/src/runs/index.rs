//! The index of a segment file, which has the place, checksum and first key of each page. All
//! integers are little-endian.
//!
//! ```text
//! index   = pages u32 | retired u32 | (extent | end of its key u32) per page | extent per retired | keys
//! extent  = offset u32 | length u32 | CRC32C u32
//! retired   the parts of the file that an erasure has replaced, and that must become zeros
//! ```

use serde::{Deserialize, Serialize};

use crate::key::compare;

/// A part of a file, with the checksum of its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Extent {
    pub(crate) offset: u32,
    pub(crate) length: u32,
    pub(crate) checksum: u32,
}

impl Extent {
    /// Returns the extent that these bytes have at `offset`. They must be fewer than 4 GiB.
    pub(super) fn of(offset: u32, bytes: &[u8]) -> Self {
        Self {
            offset,
            length: bytes.len() as u32,
            checksum: crc32c::crc32c(bytes),
        }
    }

    pub(super) fn start(self) -> u64 {
        self.offset.into()
    }

    pub(super) fn end(self) -> u64 {
        self.start() + u64::from(self.length)
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self {
            offset: read_u32(bytes)?,
            length: read_u32(bytes)?,
            checksum: read_u32(bytes)?,
        })
    }

    fn write(self, bytes: &mut Vec<u8>) {
        for number in [self.offset, self.length, self.checksum] {
            bytes.extend_from_slice(&number.to_le_bytes());
        }
    }
}

/// The pages of a segment, in the order of their keys.
#[derive(Default)]
pub(super) struct Index {
    pub(super) pages: Vec<Extent>,
    pub(super) retired: Vec<Extent>,
    /// For each page, the start and end of its first key in `keys`.
    key_places: Vec<(u32, u32)>,
    keys: Vec<u8>,
}

impl Index {
    pub(super) fn push(&mut self, page: Extent, first_key: &[u8]) {
        let start = self.keys.len() as u32;
        self.keys.extend_from_slice(first_key);
        self.key_places.push((start, self.keys.len() as u32));
        self.pages.push(page);
    }

    fn key(&self, (start, end): (u32, u32)) -> &[u8] {
        &self.keys[start as usize..end as usize]
    }

    pub(super) fn first_key(&self, page: usize) -> &[u8] {
        self.key(self.key_places[page])
    }

    /// Returns whether both indexes have as many pages, with the same first keys.
    pub(super) fn has_same_keys(&self, other: &Self) -> bool {
        self.key_places == other.key_places && self.keys == other.keys
    }

    /// Returns the number of the only page that can have a key.
    pub(super) fn page_for_key(&self, key: &[u8]) -> usize {
        self.key_places
            .partition_point(|place| compare(self.key(*place), key).is_le())
            .saturating_sub(1)
    }

    /// Returns the approximate memory that the index uses, in bytes.
    pub(super) fn memory_bytes(&self) -> usize {
        self.pages.len() * (size_of::<Extent>() + 8) + self.keys.len()
    }

    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.memory_bytes());
        for count in [self.pages.len(), self.retired.len()] {
            bytes.extend_from_slice(&(count as u32).to_le_bytes());
        }
        for (page, (_, key_end)) in self.pages.iter().zip(&self.key_places) {
            page.write(&mut bytes);
            bytes.extend_from_slice(&key_end.to_le_bytes());
        }
        for extent in &self.retired {
            extent.write(&mut bytes);
        }
        bytes.extend_from_slice(&self.keys);
        bytes
    }

    /// Decodes an index. Returns `None` if it is malformed, or has no page.
    pub(super) fn from_bytes(mut bytes: &[u8]) -> Option<Self> {
        let pages = read_u32(&mut bytes)? as usize;
        let retired = read_u32(&mut bytes)?;
        let mut index = Self::default();
        index.pages.reserve_exact(pages.min(bytes.len()));
        index.key_places.reserve_exact(pages.min(bytes.len()));

        let mut start = 0;
        for _ in 0..pages {
            index.pages.push(Extent::read(&mut bytes)?);
            let end = read_u32(&mut bytes).filter(|end| *end >= start)?;
            index.key_places.push((start, end));
            start = end;
        }

        for _ in 0..retired {
            index.retired.push(Extent::read(&mut bytes)?);
        }

        index.keys = bytes.to_vec();
        (pages > 0 && start as usize == bytes.len()).then_some(index)
    }
}

fn read_u32(bytes: &mut &[u8]) -> Option<u32> {
    let (number, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(u32::from_le_bytes(*number))
}
