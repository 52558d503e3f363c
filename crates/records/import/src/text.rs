//! Reads a file as UTF-8 text with `\n` line ends. It handles gzip, UTF-16, byte order marks, and
//! the line ends of Windows and old Macs.
//!
//! A legacy code page cannot be detected from the bytes. Text that is not Unicode is therefore
//! refused, with its line number, unless the caller names the encoding.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use bailiwick_daemon::failure::Failure;
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8, UTF_16BE, UTF_16LE};
use flate2::bufread::MultiGzDecoder;

use super::fault::FileFault;

/// How many bytes are decoded at once.
const PIECE: usize = 1 << 16;
/// How much of a text is read to recognise its format.
const HEAD: u64 = 1 << 16;
/// A byte order mark in UTF-8. Concatenated files can have one in the middle.
const MARK: [u8; 3] = [0xef, 0xbb, 0xbf];
/// The magic bytes of gzip.
pub(crate) const GZIP: [u8; 2] = [0x1f, 0x8b];
/// The magic bytes of binary formats: spreadsheets, ZIP, zstd, bzip2, xz, Parquet, Avro and SQLite.
const NO_TEXT: [&[u8]; 8] = [
    b"\xd0\xcf\x11\xe0",
    b"PK\x03\x04",
    b"\x28\xb5\x2f\xfd",
    b"BZh",
    b"\xfd7zXZ",
    b"PAR1\x15",
    b"Obj\x01",
    b"SQLite format 3",
];

/// Looks up an encoding by a label such as `windows-1252`.
///
/// # Errors
/// [`Failure`] (usage) for an unknown one.
pub fn encoding(label: &str) -> Result<&'static Encoding, Failure> {
    Encoding::for_label(label.as_bytes()).ok_or_else(|| {
        let what = format!("--encoding {label} is unknown");
        let why = "the WHATWG Encoding Standard has no encoding of that name";
        Failure::usage(what, why, "use a name such as windows-1252 or utf-16le")
    })
}

/// An encoding that can be detected from a file's bytes, without an `--encoding` option.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlainEncoding {
    /// UTF-8.
    #[default]
    Utf8,
    /// UTF-8 with a byte order mark. Without the mark, spreadsheets assume a legacy code page.
    MarkedUtf8,
    /// Little-endian UTF-16 with a byte order mark.
    Utf16Le,
    /// Big-endian UTF-16 with a byte order mark.
    Utf16Be,
}

impl PlainEncoding {
    /// Returns the detectable encoding that is closest to a file's own. `head` is the file's first
    /// bytes.
    fn closest(encoding: &'static Encoding, head: &[u8]) -> Self {
        match head {
            [0xef, 0xbb, 0xbf, ..] => Self::MarkedUtf8,
            [0xff, 0xfe, ..] => Self::Utf16Le,
            [0xfe, 0xff, ..] => Self::Utf16Be,
            _ if encoding == UTF_8 => Self::Utf8,
            _ if encoding == UTF_16LE => Self::Utf16Le,
            _ if encoding == UTF_16BE => Self::Utf16Be,
            // A legacy code page cannot be detected from the bytes, so use UTF-8 with a mark
            // instead.
            _ => Self::MarkedUtf8,
        }
    }

    /// Returns the byte order mark with which a text in this encoding begins, or an empty string.
    pub fn mark(self) -> &'static str {
        match self {
            Self::Utf8 => "",
            Self::MarkedUtf8 | Self::Utf16Le | Self::Utf16Be => "\u{feff}",
        }
    }

    /// Encodes a text.
    pub fn encode(self, text: &str) -> Vec<u8> {
        match self {
            Self::Utf8 | Self::MarkedUtf8 => text.as_bytes().to_vec(),
            Self::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Self::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        }
    }
}

/// Opens a file as text. A byte order mark takes precedence over the encoding `named`.
///
/// # Errors
/// Returns an I/O error, which may wrap a [`FileFault`].
pub fn open(path: &Path, named: Option<&'static Encoding>) -> std::io::Result<Text> {
    let mut file = BufReader::with_capacity(PIECE, File::open(path)?);
    let is_gzipped = file.fill_buf()?.starts_with(&GZIP);
    let bytes: Box<dyn BufRead + Send> = if is_gzipped {
        Box::new(BufReader::with_capacity(PIECE, MultiGzDecoder::new(file)))
    } else {
        Box::new(file)
    };
    Text::new(bytes, named)
}

/// Reads the first lines of a file's text. The result ends with a complete line, unless the first
/// line is longer than the limit.
///
/// # Errors
/// As [`open`].
pub fn head(path: &Path, named: Option<&'static Encoding>) -> std::io::Result<String> {
    head_of(open(path, named)?)
}

/// Reads the first lines of a text, like [`head`].
pub(crate) fn head_of(text: Text) -> std::io::Result<String> {
    let mut bytes = Vec::new();
    text.take(HEAD).read_to_end(&mut bytes)?;
    if let Some(end) = bytes.iter().rposition(|byte| *byte == b'\n') {
        bytes.truncate(end + 1);
    }
    Ok(String::from_utf8_lossy_owned(bytes))
}

/// Text that is decoded as it is read.
pub struct Text {
    bytes: Box<dyn BufRead + Send>,
    encoding: PlainEncoding,
    decoder: Decoder,
    /// A buffer of decoded text, whose line ends are not converted yet.
    decoded: Box<[u8]>,
    from: usize,
    to: usize,
    line: u64,
    /// Whether the next decoded byte starts a line.
    begins_line: bool,
    after_return: bool,
    ends_in_line_end: bool,
    is_over: bool,
}

impl Text {
    pub(crate) fn new(
        mut bytes: Box<dyn BufRead + Send>,
        named: Option<&'static Encoding>,
    ) -> std::io::Result<Self> {
        let head = bytes.fill_buf()?;
        let encoding = match head {
            _ if NO_TEXT.iter().any(|begin| head.starts_with(begin)) => {
                let cause = "this is a spreadsheet, an archive or a database, not a text file";
                let remedy = "unpack it, or save it as CSV (UTF-8), and import that file";
                return Err(FileFault::new(1, cause, remedy).into());
            }
            // Detect UTF-16 without a byte order mark by its zero bytes, because a heading is
            // ASCII.
            [0, first, ..] if first.is_ascii_graphic() => UTF_16BE,
            [first, 0, ..] if first.is_ascii_graphic() => UTF_16LE,
            _ => named.unwrap_or(UTF_8),
        };

        let plain = PlainEncoding::closest(encoding, head);
        Ok(Self {
            bytes,
            encoding: plain,
            // A byte order mark takes precedence over the given encoding.
            decoder: encoding.new_decoder(),
            decoded: vec![0; 3 * PIECE + 16].into(),
            from: 0,
            to: 0,
            line: 1,
            begins_line: true,
            after_return: false,
            ends_in_line_end: true,
            is_over: false,
        })
    }

    /// Returns the encoding in which to write this file's refused rows.
    pub fn encoding(&self) -> PlainEncoding {
        self.encoding
    }

    /// Builds the fault for invalid input that follows `decoded` valid bytes of the current chunk.
    fn malformed_input_fault(&self, decoded: usize) -> FileFault {
        let before = &self.decoded[..decoded];
        let count = |end| before.iter().filter(|byte| **byte == end).count() as u64;
        let feeds = count(b'\n');
        let returns = count(b'\r');
        let remedy = match feeds {
            // Lone carriage returns suggest an old Mac, which also has its own encoding.
            0 if returns > 0 => {
                "name the file's encoding, such as --encoding macintosh, or save it as UTF-8"
            }
            _ => "name the file's encoding, such as --encoding windows-1252, or save it as UTF-8",
        };
        let name = self.decoder.encoding().name();
        let cause = format!("some characters are not valid {name}");
        FileFault::new(self.line + feeds.max(returns), cause, remedy)
    }

    /// Decodes the next chunk.
    fn refill(&mut self) -> std::io::Result<()> {
        (self.from, self.to) = (0, 0);
        while self.to == 0 && !self.is_over {
            let piece = self.bytes.fill_buf()?;
            self.is_over = piece.is_empty();
            let (result, read, written) = self.decoder.decode_to_utf8_without_replacement(
                piece,
                &mut self.decoded,
                self.is_over,
            );
            self.bytes.consume(read);

            if let DecoderResult::Malformed(..) = result {
                return Err(self.malformed_input_fault(written).into());
            }

            let decoded = &mut self.decoded[..written];
            self.to = if decoded.contains(&MARK[0]) {
                without_marks(decoded, self.begins_line)
            } else {
                written
            };
            if let Some(last) = self.decoded[..self.to].last() {
                self.begins_line = matches!(last, b'\n' | b'\r');
            }

            // The output buffer can fill up, because each input byte can become up to three.
            if result == DecoderResult::OutputFull {
                self.is_over = false;
            }
        }

        Ok(())
    }
}

/// Removes byte order marks at the start of lines, in place, and returns the new length.
fn without_marks(text: &mut [u8], mut begins_line: bool) -> usize {
    let mut from = 0;
    let mut to = 0;
    while from < text.len() {
        if begins_line && text[from..].starts_with(&MARK) {
            from += MARK.len();
            continue;
        }
        begins_line = matches!(text[from], b'\n' | b'\r');
        text[to] = text[from];
        (from, to) = (from + 1, to + 1);
    }
    to
}

impl Read for Text {
    fn read(&mut self, into: &mut [u8]) -> std::io::Result<usize> {
        let mut written = 0;
        while written == 0 && !into.is_empty() {
            if self.from == self.to {
                self.refill()?;
            }

            if self.from == self.to {
                // Add a line end to the last line if it has none, which simplifies counting lines.
                if self.ends_in_line_end {
                    return Ok(0);
                }
                self.ends_in_line_end = true;
                into[0] = b'\n';
                return Ok(1);
            }

            let piece = &self.decoded[self.from..self.to];
            let piece = &piece[..piece.len().min(into.len())];
            if !self.after_return && !piece.contains(&b'\r') {
                into[..piece.len()].copy_from_slice(piece);
                self.line += piece.iter().filter(|byte| **byte == b'\n').count() as u64;
                self.from += piece.len();
                written = piece.len();
            }

            while written < into.len() && self.from < self.to {
                let byte = self.decoded[self.from];
                self.from += 1;
                let after_return = std::mem::replace(&mut self.after_return, byte == b'\r');
                if byte == b'\n' && after_return {
                    continue;
                }

                into[written] = if byte == b'\r' { b'\n' } else { byte };
                self.line += u64::from(into[written] == b'\n');
                written += 1;
            }

            if written > 0 {
                self.ends_in_line_end = into[written - 1] == b'\n';
            }
        }

        Ok(written)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::io::Write;

    use super::*;

    fn read(bytes: &[u8], named: Option<&str>) -> Result<String, FileFault> {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(bytes).unwrap();
        let mut text = String::new();
        let opened = open(file.path(), named.map(|label| encoding(label).unwrap()));
        opened
            .and_then(|mut opened| opened.read_to_string(&mut text))
            .map(|_| text)
            .map_err(|error| FileFault::of_read(&error, 0))
    }

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn every_form_is_the_same_text() {
        let expected = "account\njos\u{e9}\n";
        for (form, bytes) in [
            ("as it is", expected.as_bytes().to_vec()),
            ("no last line end", "account\njos\u{e9}".into()),
            ("Windows", "account\r\njos\u{e9}\r\n".into()),
            ("old Macs", "account\rjos\u{e9}\r".into()),
            ("a byte order mark", "\u{feff}account\njos\u{e9}\n".into()),
            (
                "two files with byte order marks",
                "\u{feff}account\r\n\u{feff}jos\u{e9}\r\n".into(),
            ),
            (
                "UTF-16, little end first",
                utf16("\u{feff}account\r\njos\u{e9}", u16::to_le_bytes),
            ),
            (
                "UTF-16, big end first",
                utf16("\u{feff}account\njos\u{e9}", u16::to_be_bytes),
            ),
            (
                "UTF-16 without a mark",
                utf16("account\njos\u{e9}", u16::to_le_bytes),
            ),
            ("gzipped", gzipped(expected)),
            (
                "gzipped in two parts",
                [gzipped("account\n"), gzipped("jos\u{e9}\n")].concat(),
            ),
        ] {
            assert_eq!(read(&bytes, None).as_deref(), Ok(expected), "{form}");
        }

        let western = b"account\njos\xe9\n";
        assert_eq!(read(western, Some("windows-1252")).as_deref(), Ok(expected));
        assert_eq!(read(western, None).unwrap_err().line, 2);

        let mac = read(b"account\rjos\x8e\r", None).unwrap_err();
        assert!(mac.line == 2 && mac.remedy.contains("macintosh"));

        // The file of refused rows must be readable without naming an encoding.
        let named = encoding("windows-1252").unwrap();
        let beside = PlainEncoding::closest(named, western);
        assert_eq!(beside, PlainEncoding::MarkedUtf8);
    }

    fn gzipped(text: &str) -> Vec<u8> {
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        gzip.write_all(text.as_bytes()).unwrap();
        gzip.finish().unwrap()
    }

    #[test]
    fn long_texts_stay_whole() {
        let lines: String = (0..50_000)
            .map(|number| format!("{number},jos\u{e9}\r\n"))
            .collect();
        let expected = lines.replace('\r', "");
        assert!(read(lines.as_bytes(), None).unwrap() == expected);
        assert!(
            read(&utf16(&format!("\u{feff}{lines}"), u16::to_le_bytes), None).unwrap() == expected
        );
    }

    #[test]
    fn a_spreadsheet_is_no_text() {
        let fault = read(b"PK\x03\x04....", None).unwrap_err();
        assert!(fault.remedy.contains("CSV"));
    }
}
