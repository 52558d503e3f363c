//! Locates the objects of a PDF (ISO 32000-2, section 7.5) by reading its cross-reference tables
//! and streams, from the last to the first. Damaged files are rejected rather than repaired,
//! because different viewers may repair them differently.

use std::collections::{BTreeMap, BTreeSet};

use super::additions::Addition;
use super::revision::Revision;
use super::stream::{Container, UNPACKED, unpack};
use super::value::{Dictionary, Object, Reader, Value, entry_or_null};

/// The maximum number of cross-reference sections. A file gains one each time that it is saved.
const SECTIONS: usize = 128;

/// The location of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ObjectLocation {
    /// No object has this number.
    Free,
    /// The object starts at this byte offset in the file.
    At(usize),
    /// The object is at position `index` in the object stream `container`.
    Within { container: u32, index: usize },
}

/// A cross-reference table or stream, with its trailer.
#[derive(Debug)]
pub(super) struct Section {
    pub(super) places: BTreeMap<u32, ObjectLocation>,
    pub(super) trailer: Dictionary,
}

/// A PDF up to the end of one of its revisions.
#[derive(Debug)]
pub(super) struct Document<'a> {
    pub(super) file: &'a [u8],
    /// The offset of the last cross-reference section, according to `startxref`.
    pub(super) start: usize,
    /// The last trailer.
    pub(super) trailer: Dictionary,
    places: BTreeMap<u32, ObjectLocation>,
    pub(super) containers: BTreeMap<u32, Container>,
    /// The objects that hold the lengths of object streams.
    pub(super) lengths: BTreeSet<u32>,
    /// The byte offsets at which objects start, in ascending order.
    starts: Vec<usize>,
}

impl Section {
    fn read(file: &[u8], offset: usize) -> Option<Self> {
        let mut reader = Reader::new(file, offset);
        if reader.consume_word(b"xref") {
            return Self::parse_table(&mut reader);
        }
        let object = reader.read_object()?;
        let trailer = object.value.as_dictionary()?;
        let length = entry_or_null(trailer, b"Length").as_integer()?;
        let bytes = Reader::new(object.body?, 0).read_stream_data(length)?;
        Self::parse_stream(trailer, bytes)
    }

    /// Parses a cross-reference table. `reader` must be just after the keyword `xref`.
    pub(super) fn parse_table(reader: &mut Reader<'_>) -> Option<Self> {
        let mut places = BTreeMap::new();
        while !reader.consume_word(b"trailer") {
            let first = reader.read_integer()?;
            let count = reader.read_integer()?;
            for number in first..first.checked_add(count)? {
                let offset = reader.read_integer()?;
                let generation = reader.read_integer()?;
                let place = if reader.consume_word(b"f") {
                    ObjectLocation::Free
                } else if generation == 0 && reader.consume_word(b"n") {
                    ObjectLocation::At(offset)
                } else {
                    return None;
                };

                let number = u32::try_from(number).ok()?;
                if places.insert(number, place).is_some() {
                    return None;
                }
            }
        }

        match reader.read_value()? {
            Value::Dictionary(trailer) => Some(Self { places, trailer }),
            _ => None,
        }
    }

    /// Parses a cross-reference stream, whose dictionary also serves as the trailer.
    pub(super) fn parse_stream(trailer: &Dictionary, bytes: &[u8]) -> Option<Self> {
        let [kinds, offsets, indexes] = integer_array(entry_or_null(trailer, b"W"))?[..] else {
            return None;
        };

        let is_known = entry_or_null(trailer, b"Type").is_name(b"XRef")
            && offsets > 0
            && kinds.max(offsets).max(indexes) <= 8;
        if !is_known {
            return None;
        }

        let numbers = match entry_or_null(trailer, b"Index") {
            Value::Null => vec![0, entry_or_null(trailer, b"Size").as_integer()?],
            index => integer_array(index)?,
        };

        let unpacked = unpack(trailer, bytes, UNPACKED)?;
        let mut rows = unpacked.chunks_exact(kinds + offsets + indexes);
        let mut places = BTreeMap::new();
        for range in numbers.chunks(2) {
            let [first, count] = range else {
                return None;
            };

            for number in *first..first.checked_add(*count)? {
                let (kind, row) = rows.next()?.split_at(kinds);
                let (offset, index) = row.split_at(offsets);
                let offset = big_endian_integer(offset);
                let index = big_endian_integer(index);
                let place = match (kind.is_empty(), big_endian_integer(kind)) {
                    (false, 0) => ObjectLocation::Free,
                    (true, _) | (_, 1) if index == 0 => ObjectLocation::At(offset),
                    (false, 2) => ObjectLocation::Within {
                        container: u32::try_from(offset).ok()?,
                        index,
                    },
                    _ => return None,
                };

                let number = u32::try_from(number).ok()?;
                if places.insert(number, place).is_some() {
                    return None;
                }
            }
        }

        Some(Self {
            places,
            trailer: trailer.clone(),
        })
    }

    /// Moves offsets that point at the line end before an object to the object itself. Some tools
    /// write them so, and every viewer skips the line end.
    pub(super) fn skip_line_ends(&mut self, file: &[u8]) {
        for place in self.places.values_mut() {
            if let ObjectLocation::At(offset) = place {
                let bytes = file.iter().skip(*offset).take(2);
                *offset += bytes.take_while(|byte| b"\r\n ".contains(byte)).count();
            }
        }
    }

    /// Merges the cross-reference stream of a hybrid file into its table (section 7.5.8.4). Fails
    /// if the table has a different location for one of the objects, unless it marks that as free.
    fn add_hidden(&mut self, hidden: Self) -> Option<()> {
        for (number, place) in hidden.places {
            match self.places.insert(number, place) {
                None | Some(ObjectLocation::Free) => {}
                Some(other) if other == place => {}
                Some(_) => return None,
            }
        }
        Some(())
    }
}

impl<'a> Document<'a> {
    /// Parses a file that ends at the end of a revision.
    ///
    /// # Errors
    /// Fails if the file is damaged or encrypted.
    pub(super) fn read(file: &'a [u8]) -> Result<Self, Addition> {
        let mut document = Self::read_sections(file).ok_or(Addition::Unreadable)?;
        if *entry_or_null(&document.trailer, b"Encrypt") != Value::Null {
            return Err(Addition::Encrypted);
        }
        document.open_containers().ok_or(Addition::Unreadable)?;
        Ok(document)
    }

    fn read_sections(file: &'a [u8]) -> Option<Self> {
        if !file.starts_with(b"%PDF-") {
            return None;
        }

        let start = last_section(file)?;
        let mut places = BTreeMap::new();
        let mut trailer = None;
        let mut seen = BTreeSet::new();

        let mut next = Some(start);
        while let Some(offset) = next {
            if seen.len() == SECTIONS || !seen.insert(offset) {
                return None;
            }

            let mut section = Section::read(file, offset)?;
            match entry_or_null(&section.trailer, b"XRefStm") {
                Value::Null => {}
                hidden => {
                    let hidden = Section::read(file, hidden.as_integer()?)?;
                    section.add_hidden(hidden)?;
                }
            }

            next = match entry_or_null(&section.trailer, b"Prev") {
                Value::Null => None,
                earlier => Some(earlier.as_integer()?),
            };

            for (number, place) in section.places {
                places.entry(number).or_insert(place);
            }

            trailer = trailer.or(Some(section.trailer));
        }

        Some(Self {
            file,
            start,
            trailer: trailer?,
            starts: sorted_object_offsets(&places),
            places,
            containers: BTreeMap::new(),
            lengths: BTreeSet::new(),
        })
    }

    fn open_containers(&mut self) -> Option<()> {
        let numbers: BTreeSet<u32> = self
            .places
            .values()
            .filter_map(|place| match place {
                ObjectLocation::Within { container, .. } => Some(*container),
                _ => None,
            })
            .collect();

        let mut left = UNPACKED;
        for number in numbers {
            let object = self.parse_object(number)?;
            let dictionary = object.value.as_dictionary()?;
            let length = match entry_or_null(dictionary, b"Length") {
                Value::Reference(length) => {
                    self.lengths.insert(*length);
                    self.parse_object(*length)?.value.as_integer()?
                }
                length => length.as_integer()?,
            };

            let bytes = Reader::new(object.body?, 0).read_stream_data(length)?;
            let container = Container::read(dictionary, unpack(dictionary, bytes, left)?)?;
            left -= container.len();
            self.containers.insert(number, container);
        }

        Some(())
    }

    /// Parses the object with this number. A missing object has a null value, and a damaged one
    /// gives `None`.
    pub(super) fn parse_object(&self, number: u32) -> Option<Object<'a>> {
        let object = match self.places.get(&number) {
            None | Some(ObjectLocation::Free) => return Some(Object::null(number)),
            Some(ObjectLocation::At(start)) => {
                // An object must end before the next one starts.
                let next = self.starts.partition_point(|other| other <= start);
                let end = self.starts.get(next).copied().unwrap_or(self.file.len());
                let bytes = &self.file[..end.min(self.file.len())];
                Reader::new(bytes, *start).read_object()?
            }
            Some(ObjectLocation::Within { container, index }) => {
                self.containers.get(container)?.parse_object(*index)?
            }
        };
        (object.number == number).then_some(object)
    }

    /// Returns whether the document has no object with this number.
    pub(super) fn lacks_object(&self, number: u32) -> bool {
        matches!(self.places.get(&number), None | Some(ObjectLocation::Free))
    }

    /// Applies the next revision to the document.
    pub(super) fn apply_revision(&mut self, revision: Revision<'a>) {
        self.file = revision.file;
        self.start = revision.start;
        self.trailer = revision.section.trailer;
        self.places.extend(revision.section.places);
        self.containers.extend(revision.containers);
        self.starts = sorted_object_offsets(&self.places);
    }
}

/// Returns the offset of the last cross-reference section, from the file's final lines:
/// `startxref`, a number and `%%EOF`.
fn last_section(file: &[u8]) -> Option<usize> {
    const WORD: &[u8] = b"startxref";
    let file = file.trim_ascii_end().strip_suffix(b"%%EOF")?;
    let line = file.len().saturating_sub(64);
    let keyword_at = file[line..]
        .windows(WORD.len())
        .rposition(|window| window == WORD)?;
    let mut reader = Reader::new(file, line + keyword_at + WORD.len());
    let start = reader.read_integer()?;
    reader
        .remaining_bytes()
        .trim_ascii()
        .is_empty()
        .then_some(start)
}

fn sorted_object_offsets(places: &BTreeMap<u32, ObjectLocation>) -> Vec<usize> {
    let mut starts: Vec<usize> = places
        .values()
        .filter_map(|place| match place {
            ObjectLocation::At(start) => Some(*start),
            _ => None,
        })
        .collect();
    starts.sort_unstable();
    starts
}

fn integer_array(value: &Value) -> Option<Vec<usize>> {
    value
        .items_or_empty()?
        .iter()
        .map(Value::as_integer)
        .collect()
}

/// Decodes a big-endian integer of at most eight bytes.
fn big_endian_integer(bytes: &[u8]) -> usize {
    bytes
        .iter()
        .fold(0, |number, byte| (number << 8) | usize::from(*byte))
}
