//! Parses an incremental update of a PDF (ISO 32000-2, section 7.5.6): the appended objects, and
//! the cross-reference section that lists them. Every byte must belong to one of the two, and the
//! section may list only these objects. Every viewer then still sees the earlier objects, unless
//! one of the new objects replaces them.
//!
//! ```text
//! 45 0 obj .. endobj  46 0 obj .. endobj  xref .. trailer << .. /Prev 9034 >> startxref 12817 %%EOF
//! ```

use std::collections::{BTreeMap, BTreeSet};

use super::document::{Document, ObjectLocation, Section};
use super::stream::{Container, UNPACKED, unpack};
use super::value::{Dictionary, Object, Reader, Value, entry_or_null};

const END_OF_STREAM: &[u8] = b"endstream";

/// One incremental update of a PDF.
#[derive(Debug)]
pub(super) struct Revision<'a> {
    /// The file from its start to the end of this revision.
    pub(super) file: &'a [u8],
    /// The offset of this revision's cross-reference section, according to `startxref`.
    pub(super) start: usize,
    pub(super) section: Section,
    pub(super) objects: BTreeMap<u32, Object<'a>>,
    /// The object numbers of the revision's cross-reference streams and object streams.
    pub(super) structure: BTreeSet<u32>,
    pub(super) containers: BTreeMap<u32, Container>,
}

impl<'a> Revision<'a> {
    /// Parses the revision that follows the document `before` in `file`.
    pub(super) fn read(file: &'a [u8], before: &Document<'_>) -> Option<Self> {
        let from = before.file.len();
        let mut reader = Reader::new(file, from);
        let mut added = AddedObjects::read(&mut reader)?;
        let written = added.objects.len();
        let streams = added.parse_sections()?;
        let containers = added.open_containers()?;

        let end_position = reader.position();
        let table = if reader.consume_word(b"xref") {
            Some(Section::parse_table(&mut reader)?)
        } else {
            None
        };

        let place = match (&table, streams.first_key_value()) {
            (Some(_), _) => ObjectLocation::At(end_position),
            (None, Some((number, _))) if streams.len() == 1 => *added.places.get(number)?,
            (None, _) => return None,
        };

        let (start, file) = parse_final_lines(reader, file)?;
        let mut reader_at_start = Reader::new(file, start);
        reader_at_start.skip_blank();

        let trailers = usize::from(table.is_some());
        if ObjectLocation::At(reader_at_start.position()) != place
            || has_hidden_objects(&file[from..], written, trailers)
        {
            return None;
        }

        let structure: BTreeSet<u32> = streams.keys().chain(containers.keys()).copied().collect();
        let mut sections = table.into_iter().chain(streams.into_values());
        let mut section = sections.next()?;
        section.skip_line_ends(file);

        let mut agree = added.agrees_with_section(&section, before);
        for mut other in sections {
            other.skip_line_ends(file);
            agree &= added.agrees_with_section(&other, before)
                && entry_or_null(&other.trailer, b"Root")
                    == entry_or_null(&section.trailer, b"Root");
            section.places.extend(other.places);
        }

        let all_named = added
            .objects
            .keys()
            .all(|number| section.places.contains_key(number) || structure.contains(number));
        if !agree || !all_named {
            return None;
        }

        added
            .objects
            .retain(|number, _| !structure.contains(number));
        Some(Self {
            file,
            start,
            section,
            objects: added.objects,
            structure,
            containers,
        })
    }
}

/// The objects that a revision adds, with their locations.
#[derive(Default)]
struct AddedObjects<'a> {
    objects: BTreeMap<u32, Object<'a>>,
    places: BTreeMap<u32, ObjectLocation>,
}

impl<'a> AddedObjects<'a> {
    fn read(reader: &mut Reader<'a>) -> Option<Self> {
        let mut added = Self::default();
        let mut unmeasured = Vec::new();
        loop {
            reader.skip_blank();
            if !reader.remaining_bytes().first()?.is_ascii_digit() {
                break;
            }

            let place = ObjectLocation::At(reader.position());
            let mut object = reader.read_object()?;
            if object.body.is_some() {
                match entry_or_null(object.value.as_dictionary()?, b"Length") {
                    // The length usually follows the stream, so it is checked afterwards.
                    Value::Reference(length) => {
                        let start = *reader;
                        let mut rest = reader.remaining_bytes().windows(END_OF_STREAM.len());
                        reader.read_stream_data(rest.position(|word| word == END_OF_STREAM)?)?;
                        unmeasured.push((object.number, *length, start, reader.position()));
                    }
                    length => object.body = Some(reader.read_stream_data(length.as_integer()?)?),
                }
            }

            added.add(object, place)?;
        }

        for (number, length, start, end) in unmeasured {
            added.resolve_stream_length(number, length, start, end)?;
        }

        Some(added)
    }

    /// Sets the data of a PDF stream whose length is stored in the separate object `length`. That
    /// object must be in the same update of the file. The length must make the stream end at `end`,
    /// the position found by scanning for `endstream`.
    fn resolve_stream_length(
        &mut self,
        number: u32,
        length: u32,
        mut start: Reader<'a>,
        end: usize,
    ) -> Option<()> {
        let length = self.objects.get(&length)?.value_unless_stream().clone();
        let object = self.objects.get_mut(&number)?;
        object.body = Some(start.read_stream_data(length.as_integer()?)?);
        // An object stream or cross-reference stream must not keep its length in a separate object.
        // A later update to the PDF could replace the length, and so change the stream's contents.
        let has_objects = object.is_stream(b"ObjStm") || object.is_stream(b"XRef");
        if let Value::Dictionary(entries) = &mut object.value {
            entries.insert(b"Length".to_vec(), length);
        }
        (start.position() == end && !has_objects).then_some(())
    }

    /// Adds an object. Returns `None` if its number is already in use in this revision.
    fn add(&mut self, object: Object<'a>, place: ObjectLocation) -> Option<()> {
        let number = object.number;
        let is_new = self.places.insert(number, place).is_none();
        self.objects.insert(number, object);
        is_new.then_some(())
    }

    /// Returns the number, dictionary and bytes of each stream of type `kind`.
    fn streams_of_type(
        &self,
        kind: &'static [u8],
    ) -> impl Iterator<Item = (u32, &Dictionary, &'a [u8])> {
        self.objects
            .values()
            .filter(move |object| object.is_stream(kind))
            .filter_map(|object| Some((object.number, object.value.as_dictionary()?, object.body?)))
    }

    /// Parses the revision's cross-reference streams.
    fn parse_sections(&self) -> Option<BTreeMap<u32, Section>> {
        self.streams_of_type(b"XRef")
            .map(|(number, trailer, bytes)| Some((number, Section::parse_stream(trailer, bytes)?)))
            .collect()
    }

    /// Unpacks the revision's object streams, and adds the objects in them.
    fn open_containers(&mut self) -> Option<BTreeMap<u32, Container>> {
        let mut left = UNPACKED;
        let mut containers = BTreeMap::new();
        for (number, dictionary, bytes) in self.streams_of_type(b"ObjStm") {
            let container = Container::read(dictionary, unpack(dictionary, bytes, left)?)?;
            left -= container.len();
            containers.insert(number, container);
        }
        for (number, opened) in &containers {
            for (index, object) in opened.parse_objects().enumerate() {
                let container = *number;
                self.add(object?, ObjectLocation::Within { container, index })?;
            }
        }
        Some(containers)
    }

    /// Returns whether a cross-reference section continues from the document `before`, and lists
    /// only this revision's objects.
    fn agrees_with_section(&self, section: &Section, before: &Document<'_>) -> bool {
        let trailer = &section.trailer;
        let size = |trailer: &Dictionary| entry_or_null(trailer, b"Size").as_integer().unwrap_or(0);
        let is_section = |place: usize| {
            let mut streams = self.streams_of_type(b"XRef");
            streams.any(|(number, ..)| self.places.get(&number) == Some(&ObjectLocation::At(place)))
        };

        let goes_on = entry_or_null(trailer, b"Prev").as_integer() == Some(before.start)
            && *entry_or_null(trailer, b"Encrypt") == Value::Null
            && size(trailer) >= size(&before.trailer);

        let hides_none = match entry_or_null(trailer, b"XRefStm") {
            Value::Null => true,
            hidden => hidden.as_integer().is_some_and(is_section),
        };

        let is_free = |number: &u32| {
            let object = self.objects.get(number);
            before.lacks_object(*number) && object.is_none_or(|object| object.is_stream(b"XRef"))
        };
        let names_these = section.places.iter().all(|(number, place)| match place {
            ObjectLocation::Free => is_free(number),
            place => (*number as usize) < size(trailer) && self.places.get(number) == Some(place),
        });
        goes_on && hides_none && names_these
    }
}

/// Parses the revision's final lines. Returns the `startxref` offset, and the file up to the end of
/// `%%EOF`.
fn parse_final_lines<'a>(mut reader: Reader<'a>, file: &'a [u8]) -> Option<(usize, &'a [u8])> {
    if !reader.consume_word(b"startxref") {
        return None;
    }
    let start = reader.read_integer()?;
    let rest = reader
        .remaining_bytes()
        .trim_ascii_start()
        .strip_prefix(b"%%EOF")?;
    Some((start, &file[..file.len() - rest.len()]))
}

/// Returns whether extra objects or trailers are hidden in strings, streams or comments. A viewer
/// that repairs the file would find them.
fn has_hidden_objects(bytes: &[u8], objects: usize, trailers: usize) -> bool {
    let count = |word: &[u8]| {
        let windows = bytes.windows(word.len());
        windows.filter(|window| *window == word).count()
    };
    let headers = bytes
        .windows(3)
        .enumerate()
        .filter(|(offset, window)| *window == b"obj" && begins_object(&bytes[..*offset]))
        .count();
    headers != objects || count(b"trailer") != trailers || count(b"startxref") != 1
}

/// Returns whether any viewer could treat `obj` after these bytes as the start of an object.
fn begins_object(before: &[u8]) -> bool {
    let number = before.trim_ascii_end();
    let is_apart = number.len() < before.len() && number.last().is_some_and(u8::is_ascii_digit);
    is_apart || without_number(before).and_then(without_number).is_some()
}

/// Strips a trailing number from `bytes`, or returns `None` if there is none. The number may be
/// followed by bytes that some viewers treat as whitespace: control characters, the non-breaking
/// space, and `0xff`.
fn without_number(bytes: &[u8]) -> Option<&[u8]> {
    let is_blank = |byte: &u8| !byte.is_ascii_graphic() && !(0xa1..0xff).contains(byte);
    let last = bytes.iter().rposition(|byte| !is_blank(byte))?;
    let number = &bytes[..=last];
    let before = number.iter().rposition(|byte| !byte.is_ascii_digit());
    let before = &number[..before.map_or(0, |end| end + 1)];
    (before.len() < number.len()).then_some(before)
}
