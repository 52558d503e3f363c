//! A black-and-white page as a person should see it: upright, and with square pixels. It is written
//! as a PNG picture with one bit for each pixel.

use std::io::{self, Write};

use flate2::write::ZlibEncoder;
use flate2::{Compression, Crc};

use super::directory::{Directory, Tag};

/// The maximum width and height in pixels.
const MAX_SIDE: u32 = 20_000;
/// The maximum number of pixels. An A4 page at 600 dots per inch has 35 million.
const MAX_PIXELS: u32 = 40_000_000;
/// The maximum ratio between the two resolutions of a page that is corrected.
const MAX_STRETCH: f64 = 4.0;

/// A page that is being drawn.
pub(super) struct Bitmap {
    /// The page's width and height in the file.
    stored: (u32, u32),
    /// The number of columns and rows that each stored pixel covers. A standard fax has 204 dots
    /// per inch across, but only 98 down.
    stretch: (u32, u32),
    /// The value of TIFF's field `Orientation`, from 1 to 8.
    orientation: u32,
    /// The picture's width and height.
    size: (u32, u32),
    is_zero_black: bool,
    /// The picture's rows. Each begins with a zero byte, which tells PNG that it has no filter.
    rows: Vec<u8>,
}

impl Bitmap {
    /// Returns an empty page, or `None` if it has no pixels, too many, or a palette of colours.
    pub(super) fn for_page(directory: &Directory<'_>) -> Option<Self> {
        let stored = (
            directory.number(Tag::ImageWidth)?,
            directory.number(Tag::ImageLength)?,
        );
        let ratio = directory
            .fraction(Tag::XResolution)
            .zip(directory.fraction(Tag::YResolution))
            .map_or(1.0, |(across, down)| across / down);
        let factor = |ratio: f64| ratio.round().clamp(1.0, MAX_STRETCH) as u32;
        let stretch = (factor(ratio.recip()), factor(ratio));

        let side = |length: u32, factor| {
            let stretched = length.checked_mul(factor)?;
            (1..=MAX_SIDE).contains(&stretched).then_some(stretched)
        };
        let across = side(stored.0, stretch.0)?;
        let down = side(stored.1, stretch.1)?;

        let orientation = directory
            .number(Tag::Orientation)
            .filter(|orientation| (1..=8).contains(orientation))
            .unwrap_or(1);
        let size = match orientation {
            1..=4 => (across, down),
            _ => (down, across),
        };

        let colours = directory.number(Tag::PhotometricInterpretation);
        (across * down <= MAX_PIXELS && matches!(colours, None | Some(0 | 1))).then(|| Self {
            stored,
            stretch,
            orientation,
            size,
            is_zero_black: colours == Some(1),
            rows: vec![0; row_bytes(size.0) * size.1 as usize],
        })
    }

    /// Returns the page's width and height in the file.
    pub(super) fn stored_size(&self) -> (u32, u32) {
        self.stored
    }

    /// Draws a stored row, which must be on the page. Its bits start as zeros, and change at each
    /// of the columns in `changes`.
    pub(super) fn draw_row(&mut self, row: u32, changes: &[u32]) {
        let (columns, _) = self.stored;
        let (wide, high) = self.stretch;
        for run in changes.chunks(2) {
            let [from, to] = [run.first(), run.get(1)]
                .map(|column| column.map_or(columns, |column| columns.min(*column)) * wide);
            for down in row * high..(row + 1) * high {
                for across in from..to {
                    self.set(across, down);
                }
            }
        }
    }

    fn set(&mut self, across: u32, down: u32) {
        let (width, height) = self.size;
        let (x, y) = match self.orientation {
            1 => (across, down),
            2 => (width - 1 - across, down),
            3 => (width - 1 - across, height - 1 - down),
            4 => (across, height - 1 - down),
            5 => (down, across),
            6 => (width - 1 - down, across),
            7 => (width - 1 - down, height - 1 - across),
            _ => (down, height - 1 - across),
        };
        self.rows[y as usize * row_bytes(width) + 1 + x as usize / 8] |= 0x80 >> (x % 8);
    }

    /// Encodes the page as a PNG picture with a palette of two colours.
    pub(super) fn to_png(&self) -> io::Result<Vec<u8>> {
        let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&self.rows)?;
        let (width, height) = self.size;
        let depth_and_colour_type = [1, 3, 0, 0, 0];
        let header = [
            &width.to_be_bytes()[..],
            &height.to_be_bytes(),
            &depth_and_colour_type,
        ];

        let zero = if self.is_zero_black { 0 } else { u8::MAX };
        let mut png = b"\x89PNG\r\n\x1a\n".to_vec();
        for (name, contents) in [
            (b"IHDR", header.concat()),
            (b"PLTE", [[zero; 3], [!zero; 3]].concat()),
            (b"IDAT", encoder.finish()?),
            (b"IEND", Vec::new()),
        ] {
            let mut checksum = Crc::new();
            checksum.update(name);
            checksum.update(&contents);
            png.extend((contents.len() as u32).to_be_bytes());
            png.extend(name);
            png.extend(contents);
            png.extend(checksum.sum().to_be_bytes());
        }

        Ok(png)
    }
}

fn row_bytes(width: u32) -> usize {
    1 + width.div_ceil(8) as usize
}
