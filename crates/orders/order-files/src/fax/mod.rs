//! Draws the pages of a TIFF fax as PNG pictures, because browsers cannot show TIFF.
//!
//! It reads black-and-white pages that are uncompressed or coded as in ITU-T T.4 (Group 3) or T.6
//! (Group 4). A page that cannot be drawn keeps its place, so that no page goes missing unnoticed.

mod bitmap;
mod directory;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use hayro_ccitt::{DecodeSettings, Decoder, EncodingMode};
use serde::{Deserialize, Serialize};

use self::bitmap::Bitmap;
use self::directory::{Directory, Tag, Tiff};

/// The maximum number of directories that are read, including those of thumbnails.
const MAX_DIRECTORIES: usize = 1000;

/// The pages of a fax.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fax {
    /// The pages, in the file's order.
    pub pages: Vec<FaxPage>,
    /// Whether further pages were left out because of a limit.
    pub has_more: bool,
}

/// One page of a fax.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FaxPage {
    /// The page as a PNG picture.
    Whole(Vec<u8>),
    /// The page as a PNG picture in which some rows are missing or wrong.
    Damaged(Vec<u8>),
    /// The page is in colour, too large, cut off, or coded in another way.
    Unreadable,
}

bailiwick_types::debug_as!(Fax as fax: "Fax({} pages, redacted)", fax.pages.len());

impl FaxPage {
    /// Returns the PNG picture, if the page has one.
    pub fn picture(&self) -> Option<&[u8]> {
        match self {
            Self::Whole(picture) | Self::Damaged(picture) => Some(picture),
            Self::Unreadable => None,
        }
    }
}

impl Fax {
    /// The maximum size of all pictures of a fax. A page of text takes about 50 KiB.
    pub const MAX_BYTES: usize = 16 << 20;

    /// Returns whether a file begins like a TIFF file. It does not parse the file.
    pub fn is_tiff(file: &[u8]) -> bool {
        Tiff::new(file).is_some()
    }

    /// Draws at most `max_pages` pages of a TIFF file. Any other file has no pages.
    pub fn draw(file: &[u8], max_pages: usize) -> Self {
        let mut fax = Self::default();
        let Some(tiff) = Tiff::new(file) else {
            return fax;
        };

        let mut room = Self::MAX_BYTES;
        let mut visited = BTreeSet::new();
        let mut next = tiff.first_directory();
        while next != Some(0) {
            if fax.pages.len() == max_pages || visited.len() == MAX_DIRECTORIES {
                fax.has_more = true;
                break;
            }

            let unvisited = next.filter(|offset| visited.insert(*offset));
            let Some(directory) = unvisited.and_then(|offset| tiff.directory(offset)) else {
                fax.pages.push(FaxPage::Unreadable);
                break;
            };
            next = directory.next;

            let is_thumbnail = directory.number(Tag::NewSubfileType).unwrap_or(0) & 1 == 1;
            if is_thumbnail {
                continue;
            }

            let page = draw_page(file, &directory).unwrap_or(FaxPage::Unreadable);
            let Some(left) = room.checked_sub(page.picture().map_or(0, <[u8]>::len)) else {
                fax.has_more = true;
                break;
            };
            room = left;
            fax.pages.push(page);
        }

        fax
    }
}

/// Draws the page that a directory describes. Missing fields have the defaults of TIFF 6.0.
fn draw_page(file: &[u8], directory: &Directory<'_>) -> Option<FaxPage> {
    let number = |tag, default| directory.number(tag).unwrap_or(default);
    let compression = number(Tag::Compression, 1);
    let encoding = match compression {
        1 => None,
        3 if number(Tag::T4Options, 0) & 1 == 1 => Some(EncodingMode::Group3_2D),
        2 | 3 => Some(EncodingMode::Group3_1D),
        4 => Some(EncodingMode::Group4),
        _ => return None,
    };

    let rows_per_strip = number(Tag::RowsPerStrip, u32::MAX);
    let has_one_bit = number(Tag::BitsPerSample, 1) == 1 && number(Tag::SamplesPerPixel, 1) == 1;
    if !has_one_bit || rows_per_strip == 0 {
        return None;
    }

    let is_reversed = number(Tag::FillOrder, 1) == 2;
    let mut bitmap = Bitmap::for_page(directory)?;
    let (columns, height) = bitmap.stored_size();
    let mut strips = directory
        .numbers(Tag::StripOffsets)?
        .zip(directory.numbers(Tag::StripByteCounts)?);

    // Strips that overlap would make a small file cost any amount of time.
    let mut unread = file.len();
    let mut is_whole = true;
    for top in (0..height).step_by(rows_per_strip as usize) {
        let (offset, length) = strips.next().unwrap_or((u32::MAX, 0));
        let rest = file.get(offset as usize..).unwrap_or_default();

        // Some scanners write zero as the length of a page's only strip.
        let strip_bytes = rest.get(..length as usize).filter(|_| length > 0);
        let mut bytes = strip_bytes.unwrap_or(rest).to_vec();
        unread = unread.checked_sub(bytes.len())?;
        if is_reversed {
            for byte in &mut bytes {
                *byte = byte.reverse_bits();
            }
        }

        let rows = rows_per_strip.min(height - top);
        let mut strip = Strip {
            bitmap: &mut bitmap,
            top,
            rows,
            drawn: 0,
        };
        is_whole &= match encoding {
            None => strip.copy(&bytes),
            Some(encoding) => strip.decode(
                &bytes,
                DecodeSettings {
                    columns,
                    rows,
                    // The number of rows ends a strip, so that no stray mark hides later rows.
                    end_of_block: false,
                    end_of_line: false,
                    rows_are_byte_aligned: compression == 2,
                    encoding,
                    strict: true,
                    cancel: None,
                },
            ),
        };
    }

    let picture = bitmap.to_png().ok()?;
    Some(if is_whole {
        FaxPage::Whole(picture)
    } else {
        FaxPage::Damaged(picture)
    })
}

/// Consecutive rows of a page, which are coded independently of the other rows.
struct Strip<'a> {
    bitmap: &'a mut Bitmap,
    top: u32,
    rows: u32,
    /// The number of rows that have been drawn.
    drawn: u32,
}

impl Strip<'_> {
    /// Draws uncompressed rows. Returns whether all of them were present.
    fn copy(&mut self, bytes: &[u8]) -> bool {
        let (columns, _) = self.bitmap.stored_size();
        let rows = bytes.chunks_exact(columns.div_ceil(8) as usize);
        for row in rows.take(self.rows as usize) {
            let is_set = |column: u32| row[column as usize / 8] & (0x80 >> (column % 8)) != 0;
            let changes: Vec<u32> = (0..columns)
                .filter(|column| is_set(*column) != column.checked_sub(1).is_some_and(is_set))
                .collect();
            self.push_row(&changes);
        }
        self.drawn == self.rows
    }

    /// Draws coded rows. Returns whether all of them were present and valid.
    fn decode(&mut self, bytes: &[u8], mut settings: DecodeSettings) -> bool {
        if hayro_ccitt::decode(bytes, self, &settings).is_ok() {
            return self.drawn == self.rows;
        }
        // Noise on the line spoils single rows, and Group 3 lets the decoder go on after them.
        // It needs the marks between rows for that, even if the first row has none before it.
        (self.drawn, settings.strict) = (0, false);
        settings.end_of_line = !settings.rows_are_byte_aligned;
        hayro_ccitt::decode(bytes, self, &settings).ok();
        false
    }
}

impl Decoder for Strip<'_> {
    fn push_row(&mut self, changes: &[u32]) {
        if self.drawn < self.rows {
            self.bitmap.draw_row(self.top + self.drawn, changes);
            self.drawn += 1;
        }
    }
}
