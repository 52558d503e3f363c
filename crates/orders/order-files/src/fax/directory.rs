//! Reads the image file directories of a TIFF file (TIFF 6.0, section 2). Each describes one page.
//!
//! ```text
//! file       "II" or "MM", 42 (2 bytes), offset of the first directory (4)
//! directory  number of entries (2), the entries, offset of the next directory or 0 (4)
//! entry      tag (2), type (2), number of values (4), the values if they fit or their offset (4)
//! ```

const ENTRY_BYTES: usize = 12;

/// The fields that are needed to draw a fax, under the names that the specification gives them.
#[derive(Clone, Copy)]
pub(super) enum Tag {
    NewSubfileType = 254,
    ImageWidth = 256,
    ImageLength = 257,
    BitsPerSample = 258,
    Compression = 259,
    PhotometricInterpretation = 262,
    FillOrder = 266,
    StripOffsets = 273,
    Orientation = 274,
    SamplesPerPixel = 277,
    RowsPerStrip = 278,
    StripByteCounts = 279,
    XResolution = 282,
    YResolution = 283,
    T4Options = 292,
}

/// A TIFF file and its byte order.
#[derive(Clone, Copy)]
pub(super) struct Tiff<'a> {
    file: &'a [u8],
    is_big_endian: bool,
}

impl<'a> Tiff<'a> {
    /// Returns `None` if the file does not begin like a TIFF file.
    pub(super) fn new(file: &'a [u8]) -> Option<Self> {
        let is_big_endian = file.starts_with(b"MM\0*");
        (is_big_endian || file.starts_with(b"II*\0")).then_some(Self {
            file,
            is_big_endian,
        })
    }

    /// Returns the offset of the first directory, or `None` if the file is cut off.
    pub(super) fn first_directory(self) -> Option<u32> {
        Some(self.integer(self.file.get(4..8)?))
    }

    /// Returns the directory at an offset, or `None` if the file is cut off.
    pub(super) fn directory(self, offset: u32) -> Option<Directory<'a>> {
        let (count, rest) = self.file.get(offset as usize..)?.split_at_checked(2)?;
        let (entries, rest) = rest.split_at_checked(self.integer(count) as usize * ENTRY_BYTES)?;
        Some(Directory {
            tiff: self,
            entries,
            next: rest.get(..4).map(|next| self.integer(next)),
        })
    }

    /// Reads an integer of up to four bytes.
    fn integer(self, bytes: &[u8]) -> u32 {
        let append = |number: u32, byte: &u8| (number << 8) | u32::from(*byte);
        if self.is_big_endian {
            bytes.iter().fold(0, append)
        } else {
            bytes.iter().rev().fold(0, append)
        }
    }
}

/// The fields of one page.
pub(super) struct Directory<'a> {
    tiff: Tiff<'a>,
    entries: &'a [u8],
    /// The offset of the next directory, 0 after the last one, or `None` if the file is cut off.
    pub(super) next: Option<u32>,
}

impl Directory<'_> {
    /// Returns a field's integers. A fraction is its numerator followed by its denominator.
    pub(super) fn numbers(&self, tag: Tag) -> Option<impl Iterator<Item = u32>> {
        let tiff = self.tiff;
        let (entries, _) = self.entries.as_chunks::<ENTRY_BYTES>();
        let entry = entries
            .iter()
            .find(|entry| tiff.integer(&entry[..2]) == tag as u32)?;
        let (integer_bytes, value_bytes) = match tiff.integer(&entry[2..4]) {
            1 => (1, 1),
            3 => (2, 2),
            4 => (4, 4),
            5 => (4, 8),
            _ => return None,
        };

        let length = (tiff.integer(&entry[4..8]) as usize).checked_mul(value_bytes)?;
        let start = match length {
            0..=4 => &entry[8..],
            _ => tiff.file.get(tiff.integer(&entry[8..]) as usize..)?,
        };

        let integers = start.get(..length)?.chunks(integer_bytes);
        Some(integers.map(move |bytes| tiff.integer(bytes)))
    }

    /// Returns a field's first integer.
    pub(super) fn number(&self, tag: Tag) -> Option<u32> {
        self.numbers(tag)?.next()
    }

    /// Returns a field's first fraction, if it is positive.
    pub(super) fn fraction(&self, tag: Tag) -> Option<f64> {
        let mut numbers = self.numbers(tag)?.map(f64::from);
        Some(numbers.next()? / numbers.next()?).filter(|value| value.is_normal())
    }
}
