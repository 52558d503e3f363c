//! Builds small PDFs for tests. Each save appends an incremental update, as real tools do.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;

/// The number of hexadecimal digits reserved for a signature.
const DIGITS: usize = 8192;

/// Returns a signature dictionary with placeholders. Its numbers have a fixed width, so that they
/// can be filled in without moving any bytes.
pub(crate) fn placeholder_signature(kind: &str) -> String {
    let zero = 0;
    let digits = "0".repeat(DIGITS);
    format!("<< /Type /{kind} /ByteRange [0 {zero:09} {zero:09} {zero:09}] /Contents <{digits}> >>")
}

/// Returns an invisible signature field that refers to the object `signature`.
pub(crate) fn invisible_field(name: &str, signature: u32) -> String {
    let rectangle = "/Rect [0 0 0 0] /F 132 /P 3 0 R";
    format!(
        "<< /Type /Annot /Subtype /Widget /FT /Sig /T ({name}) {rectangle} /V {signature} 0 R >>"
    )
}

/// Returns a stream object that contains `bytes`.
pub(crate) fn stream_object(bytes: &[u8]) -> Vec<u8> {
    let start = format!("<< /Length {} >>\nstream\n", bytes.len());
    [start.as_bytes(), bytes, b"\nendstream"].concat()
}

/// A test PDF to which revisions can be appended.
#[derive(Clone)]
pub(crate) struct Sample {
    pub(crate) bytes: Vec<u8>,
    /// The offset of the last cross-reference section.
    pub(crate) start: usize,
    /// One more than the highest object number.
    size: u32,
}

impl Sample {
    /// Creates a PDF without any objects.
    pub(crate) fn new() -> Self {
        Self {
            bytes: b"%PDF-1.7\n".to_vec(),
            start: 0,
            size: 1,
        }
    }

    /// Appends a revision with these objects and a cross-reference table.
    pub(crate) fn save(mut self, objects: &[(u32, impl AsRef<[u8]>)]) -> Self {
        let mut table = "xref\n0 1\n0000000000 65535 f \n".to_owned();
        for (number, text) in objects {
            table += &format!("{number} 1\n{:010} 00000 n \n", self.bytes.len());
            self.add_object(*number, text.as_ref());
        }
        let start = self.bytes.len();
        table += &format!("trailer\n<< {} >>\n", self.trailer());
        self.finish_revision(start, table.as_bytes())
    }

    /// Appends a revision as newer tools do, with an object stream and a cross-reference stream.
    pub(crate) fn save_packed(mut self, objects: &[(u32, impl AsRef<[u8]>)]) -> Self {
        let container = objects
            .iter()
            .map(|(number, _)| number + 1)
            .fold(self.size, u32::max);
        let mut places = String::new();
        let mut contents = Vec::new();
        let mut rows = Vec::new();

        let row = |kind: u8, place: u32, index: u16| {
            let place = place.to_be_bytes();
            let index = index.to_be_bytes();
            [&[kind][..], &place[..], &index[..]].concat()
        };

        let mut count = 0;
        for (number, text) in objects {
            let text = text.as_ref();
            let offset = u32::try_from(self.bytes.len()).unwrap();
            if text.ends_with(b"endstream") {
                rows.push((*number, row(1, offset, 0)));
                self.add_object(*number, text);
            } else {
                rows.push((*number, row(2, container, count)));
                places += &format!("{number} {} ", contents.len());
                contents.extend([text, &b" "[..]].concat());
                count += 1;
            }
        }

        let first = places.len();
        let packed = pack(&[places.as_bytes(), &contents[..]].concat());
        let offset = u32::try_from(self.bytes.len()).unwrap();
        rows.push((container, row(1, offset, 0)));

        let head = format!("/Type /ObjStm /N {count} /First {first}");
        self.add_compressed_stream(container, &head, &packed);

        let start = self.bytes.len();
        let offset = u32::try_from(start).unwrap();
        rows.push((container + 1, row(1, offset, 0)));
        self.size = container + 2;

        let mut index = String::new();
        let mut table = Vec::new();
        let mut above = vec![0; 7];
        for (number, row) in rows {
            index += &format!("{number} 1 ");
            table.push(2);
            table.extend(
                row.iter()
                    .zip(&above)
                    .map(|(byte, up)| byte.wrapping_sub(*up)),
            );
            above = row;
        }

        let form = "/W [1 4 2] /DecodeParms << /Predictor 12 /Columns 7 >>";
        let head = format!("/Type /XRef {form} /Index [{index}] {}", self.trailer());
        self.add_compressed_stream(container + 1, &head, &pack(&table));
        self.finish_revision(start, b"")
    }

    /// Fills in the last signature placeholder, using `sign` to sign the bytes that it covers.
    #[cfg(feature = "tools")]
    pub(crate) fn sign(mut self, sign: impl FnOnce(&[u8]) -> Vec<u8>) -> Self {
        let last = |word: &[u8]| {
            let place = self
                .bytes
                .windows(word.len())
                .rposition(|window| window == word);
            place.unwrap() + word.len()
        };

        let range = last(b"/ByteRange [0 ");
        let open = last(b"/Contents <");
        let before = open - 1;
        let after = open + DIGITS + 1;
        let numbers = format!("{before:09} {after:09} {:09}", self.bytes.len() - after);
        self.bytes[range..range + numbers.len()].copy_from_slice(numbers.as_bytes());

        let message = sign(&[&self.bytes[..before], &self.bytes[after..]].concat());
        let digits = hex::encode(message);
        self.bytes[open..open + digits.len()].copy_from_slice(digits.as_bytes());
        self
    }

    /// Appends raw bytes.
    pub(crate) fn add(mut self, bytes: &[u8]) -> Self {
        self.bytes.extend(bytes);
        self
    }

    fn add_object(&mut self, number: u32, text: &[u8]) {
        self.size = self.size.max(number + 1);
        let start = format!("{number} 0 obj\n");
        self.bytes
            .extend([start.as_bytes(), text, b"\nendobj\n"].concat());
    }

    fn add_compressed_stream(&mut self, number: u32, head: &str, bytes: &[u8]) {
        let head = format!(
            "<< {head} /Filter /FlateDecode /Length {} >>\nstream\n",
            bytes.len()
        );
        self.add_object(number, &[head.as_bytes(), bytes, b"\nendstream"].concat());
    }

    fn trailer(&self) -> String {
        let earlier = match self.start {
            0 => String::new(),
            start => format!("/Prev {start}"),
        };
        format!("/Size {} /Root 1 0 R {earlier}", self.size)
    }

    fn finish_revision(mut self, start: usize, table: &[u8]) -> Self {
        let last = format!("startxref\n{start}\n%%EOF\n");
        self.bytes.extend([table, last.as_bytes()].concat());
        self.start = start;
        self
    }
}

fn pack(bytes: &[u8]) -> Vec<u8> {
    let mut packed = ZlibEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(bytes).unwrap();
    packed.finish().unwrap()
}
