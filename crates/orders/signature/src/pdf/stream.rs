//! Decodes the streams of a PDF (ISO 32000-2, section 7.4), including object streams (7.5.7). Only
//! the encodings that tools commonly write are supported: none, or `FlateDecode` with an optional
//! PNG "Up" predictor.

use std::io::Read;
use std::ops::Range;

use flate2::bufread::ZlibDecoder;

use super::value::{Dictionary, Object, Reader, Value, entry_or_null};

/// The limit in bytes for the total decompressed size of a PDF's object streams, and separately for
/// the certificates and revocation lists appended to it. Those for some countries' signature cards
/// are that large.
pub(super) const UNPACKED: usize = 64 << 20;

/// An unpacked object stream.
#[derive(Clone, Debug)]
pub(super) struct Container {
    bytes: Vec<u8>,
    /// The number and byte range of each object in the stream.
    objects: Vec<(u32, Range<usize>)>,
}

impl Container {
    /// Parses the index of an unpacked object stream.
    pub(super) fn read(dictionary: &Dictionary, bytes: Vec<u8>) -> Option<Self> {
        if !entry_or_null(dictionary, b"Type").is_name(b"ObjStm") {
            return None;
        }

        let first = entry_or_null(dictionary, b"First").as_integer()?;
        let mut reader = Reader::new(&bytes, 0);
        let mut starts = Vec::new();
        for _ in 0..entry_or_null(dictionary, b"N").as_integer()? {
            let number = u32::try_from(reader.read_integer()?).ok()?;
            starts.push((number, first.checked_add(reader.read_integer()?)?));
        }

        let ends = starts.iter().skip(1).map(|(_, start)| *start);
        let objects: Vec<_> = starts
            .iter()
            .zip(ends.chain([bytes.len()]))
            .map(|((number, start), end)| (*number, *start..end))
            .collect();

        // The ranges must not overlap, so that no bytes are parsed twice.
        let are_apart = objects.iter().all(|(_, range)| range.start < range.end);
        are_apart.then_some(Self { bytes, objects })
    }

    /// Returns the unpacked size in bytes.
    pub(super) fn len(&self) -> usize {
        self.bytes.len()
    }

    /// Parses the object at position `index`.
    pub(super) fn parse_object(&self, index: usize) -> Option<Object<'static>> {
        let (number, range) = self.objects.get(index)?;
        let mut reader = Reader::new(self.bytes.get(..range.end)?, range.start);
        let value = reader.read_value()?;
        reader.skip_blank();
        let number = *number;
        let body = None;
        reader.remaining_bytes().is_empty().then_some(Object {
            number,
            value,
            body,
        })
    }

    /// Parses all objects, in order.
    pub(super) fn parse_objects(&self) -> impl Iterator<Item = Option<Object<'static>>> {
        (0..self.objects.len()).map(|index| self.parse_object(index))
    }
}

/// Decodes a stream. Returns `None` if its encoding is unsupported, or the result exceeds `limit`
/// bytes.
pub(super) fn unpack(dictionary: &Dictionary, bytes: &[u8], limit: usize) -> Option<Vec<u8>> {
    let filter = single_value(entry_or_null(dictionary, b"Filter"))?;
    if *filter == Value::Null {
        return (bytes.len() <= limit).then(|| bytes.to_vec());
    }
    if !filter.is_name(b"FlateDecode") {
        return None;
    }

    let mut unpacked = Vec::new();
    let longest = u64::try_from(limit).ok()?.saturating_add(1);
    ZlibDecoder::new(bytes)
        .take(longest)
        .read_to_end(&mut unpacked)
        .ok()?;
    if unpacked.len() > limit {
        return None;
    }

    let parameters = match single_value(entry_or_null(dictionary, b"DecodeParms"))? {
        Value::Null => return Some(unpacked),
        parameters => parameters.as_dictionary()?,
    };

    let parameter = |key: &[u8], default| match entry_or_null(parameters, key) {
        Value::Null => Some(default),
        value => value.as_integer(),
    };
    let pixel = (parameter(b"Colors", 1)?, parameter(b"BitsPerComponent", 8)?);
    match (parameter(b"Predictor", 1)?, pixel) {
        (1, _) => Some(unpacked),
        (10..=15, (1, 8)) => undo_png_predictor(&unpacked, parameter(b"Columns", 1)?),
        _ => None,
    }
}

/// Returns a single value, unwrapping an array with one element. Returns `None` for any other
/// array.
fn single_value(value: &Value) -> Option<&Value> {
    match value {
        Value::Array(items) => match &items[..] {
            [item] => Some(item),
            _ => None,
        },
        other => Some(other),
    }
}

/// Reverses the PNG predictor. Each row starts with a filter byte, which says whether it is stored
/// as it is (0) or as the difference from the row above (2).
fn undo_png_predictor(written: &[u8], columns: usize) -> Option<Vec<u8>> {
    let mut above = vec![0; columns.min(written.len())];
    let mut table = Vec::new();
    for row in written.chunks(columns.checked_add(1)?) {
        let (kind, row) = row.split_first()?;
        if row.len() != columns {
            return None;
        }

        match kind {
            0 => above.copy_from_slice(row),
            2 => above
                .iter_mut()
                .zip(row)
                .for_each(|(byte, added)| *byte = byte.wrapping_add(*added)),
            _ => return None,
        }

        table.extend_from_slice(&above);
    }

    Some(table)
}
