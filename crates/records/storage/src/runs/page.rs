//! The encoding of rows in a segment's page.
//!
//! A row omits the start of its key that it shares with the row before, and also its lengths if
//! they are the same as in that row. In a table with rows of one size, a row thus needs one byte
//! besides its data. Varints are LEB128.
//!
//! ```text
//! page  = row+
//! row   = shared u8 below 255                                     | rest of key | value
//!       | 255 | shared u8 | key length varint | value code varint | rest of key | value
//! value code   0 for a deleted row, which has no value; otherwise the value's length plus 1
//! ```

use crate::key::common_prefix_length;
use crate::merge::RowVersion;

/// The first byte of a row that states its lengths.
const WITH_LENGTHS: u8 = 255;

/// A row's key length and value code.
type Shape = (usize, usize);

/// Appends rows with ascending keys to pages.
#[derive(Default)]
pub(super) struct Encoder {
    /// The last key that was written.
    pub(super) key: Vec<u8>,
    /// The shape of the previous row in the page, or `None` at the start of a page.
    shape: Option<Shape>,
}

impl Encoder {
    pub(super) fn begin_page(&mut self) {
        self.shape = None;
    }

    #[inline]
    pub(super) fn push(&mut self, page: &mut Vec<u8>, (key, value): RowVersion<'_>) {
        let shape = (key.len(), value.map_or(0, |value| value.len() + 1));
        let most = self.shape.map_or(0, |_| usize::from(WITH_LENGTHS) - 1);
        let shared = common_prefix_length(&self.key, key).min(most);
        if self.shape == Some(shape) {
            page.push(shared as u8);
        } else {
            page.extend_from_slice(&[WITH_LENGTHS, shared as u8]);
            write_varint(page, shape.0);
            write_varint(page, shape.1);
            self.shape = Some(shape);
        }
        page.extend_from_slice(&key[shared..]);
        page.extend_from_slice(value.unwrap_or_default());
        key.clone_into(&mut self.key);
    }
}

/// Reads the rows of a page that lies in a larger buffer.
#[derive(Default)]
pub(super) struct Decoder {
    /// The offset of the next row in the buffer, which is also the end of the current value.
    at: usize,
    end: usize,
    key: Vec<u8>,
    shape: Shape,
}

impl Decoder {
    /// Moves to before the first row of the page at these offsets.
    pub(super) fn begin_page(&mut self, start: usize, end: usize) {
        self.at = start;
        self.end = end;
        self.key.clear();
        self.shape = (0, 0);
    }

    /// Returns whether the page has no further row.
    pub(super) fn is_at_end(&self) -> bool {
        self.at >= self.end
    }

    /// Moves to the next row. Returns `None` if it is malformed.
    #[inline]
    pub(super) fn advance(&mut self, buffer: &[u8]) -> Option<()> {
        let mut rest = buffer.get(self.at..self.end)?;
        let mut shared = *rest.split_off_first()?;
        if shared == WITH_LENGTHS {
            shared = *rest.split_off_first()?;
            self.shape = (read_varint(&mut rest)?, read_varint(&mut rest)?);
        }

        let shared = usize::from(shared);
        let (suffix, rest) = rest.split_at_checked(self.shape.0.checked_sub(shared)?)?;
        let left = rest.len().checked_sub(self.shape.1.saturating_sub(1))?;
        if shared > self.key.len() {
            return None;
        }

        self.key.truncate(shared);
        self.key.extend_from_slice(suffix);
        self.at = self.end - left;
        Some(())
    }

    /// Returns the row to which the last successful [`Decoder::advance`] moved.
    #[inline]
    pub(super) fn row<'row>(&'row self, buffer: &'row [u8]) -> RowVersion<'row> {
        let length = self.shape.1.checked_sub(1);
        let value = length.map(|length| &buffer[self.at - length..self.at]);
        (&self.key, value)
    }
}

fn write_varint(bytes: &mut Vec<u8>, mut number: usize) {
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

fn read_varint(bytes: &mut &[u8]) -> Option<usize> {
    let mut number = 0;
    for shift in (0..32).step_by(7) {
        let byte = *bytes.split_off_first()?;
        number |= usize::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::overlay::Change;

    fn decode(page: &[u8]) -> Option<Vec<Change>> {
        let mut decoder = Decoder::default();
        decoder.begin_page(0, page.len());
        let mut rows = Vec::new();
        while !decoder.is_at_end() {
            decoder.advance(page)?;
            let (key, value) = decoder.row(page);
            rows.push((key.to_vec(), value.map(<[u8]>::to_vec)));
        }
        Some(rows)
    }

    proptest! {
        /// The keys share up to 300 bytes, which is more than a row can omit. A damaged page must
        /// not cause a panic.
        #[test]
        fn rows_come_back(
            rows in prop::collection::btree_map(
                (0..2_usize, prop::collection::vec(0..3_u8, 0..3)),
                prop::option::of(prop::sample::select(vec![0_usize, 1, 127, 200])),
                0..20,
            ),
            damage in any::<(prop::sample::Index, u8)>(),
        ) {
            let rows: Vec<Change> = rows
                .into_iter()
                .map(|((long, end), value)| {
                    let key = [vec![9; 300 * long], end].concat();
                    (key, value.map(|length| vec![255; length]))
                })
                .collect();
            let mut encoder = Encoder::default();
            let mut page = Vec::new();
            for (key, value) in &rows {
                encoder.push(&mut page, (key, value.as_deref()));
            }
            prop_assert_eq!(decode(&page), Some(rows));
            if !page.is_empty() {
                *damage.0.get_mut(&mut page) = damage.1;
                decode(&page);
            }
        }
    }
}
