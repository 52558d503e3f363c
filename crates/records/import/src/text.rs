//! Reads a file, which may be gzipped, as text with `\n` line ends.
//!
//! The text is UTF-8, unless a byte order mark or the caller names another encoding. Nothing is
//! guessed: bytes that are invalid in that encoding refuse the file, with their line number.

use std::fs::File;
use std::io::{BufRead, BufReader, Cursor, Read};
use std::path::Path;

use bailiwick_daemon::failure::Failure;
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8};
use flate2::bufread::MultiGzDecoder;

use super::fault::FileFault;

/// How many bytes are decoded at once.
const PIECE: usize = 1 << 16;
/// How much of a text is read to recognise its format.
const HEAD: u64 = 1 << 16;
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

/// Text that is decoded as it is read. Its last line always has a line end.
pub struct Text {
    bytes: Box<dyn BufRead + Send>,
    decoder: Decoder,
    is_plain_utf8: bool,
    /// The text that is decoded, but not yet read.
    piece: Cursor<String>,
    /// The number of the line in which `piece` ends.
    line: u64,
    /// The last character that was decoded.
    last: char,
    is_over: bool,
}

impl Text {
    pub(crate) fn new(
        mut bytes: Box<dyn BufRead + Send>,
        named: Option<&'static Encoding>,
    ) -> std::io::Result<Self> {
        let head = bytes.fill_buf()?;
        if NO_TEXT.iter().any(|begin| head.starts_with(begin)) {
            let cause = "this is a spreadsheet, an archive or a database, not a text file";
            let remedy = "unpack it, or save it as CSV (UTF-8), and import that file";
            return Err(FileFault::new(1, cause, remedy).into());
        }

        let encoding = named.unwrap_or(UTF_8);
        Ok(Self {
            is_plain_utf8: encoding == UTF_8 && Encoding::for_bom(head).is_none(),
            bytes,
            decoder: encoding.new_decoder(),
            piece: Cursor::default(),
            line: 1,
            last: '\n',
            is_over: false,
        })
    }

    /// Returns whether the file is UTF-8 without a byte order mark.
    pub fn is_plain_utf8(&self) -> bool {
        self.is_plain_utf8
    }

    /// Decodes the next piece of the file.
    fn refill(&mut self) -> std::io::Result<()> {
        let bytes = self.bytes.fill_buf()?;
        self.is_over = bytes.is_empty();

        // A byte becomes at most three, and the decoder may have kept a few of the last piece.
        let mut decoded = String::with_capacity(3 * PIECE + 16);
        let (result, read) = self.decoder.decode_to_string_without_replacement(
            &bytes[..bytes.len().min(PIECE)],
            &mut decoded,
            self.is_over,
        );
        self.bytes.consume(read);

        let mut text = with_plain_lines(self.last, &decoded);
        self.last = decoded.chars().next_back().unwrap_or(self.last);

        // Zero bytes are valid UTF-8, but no heading has them.
        if self.line == 1 && text.lines().next().is_some_and(|line| line.contains('\0')) {
            let cause = "the text has zero bytes, as UTF-16 without a byte order mark does";
            let remedy =
                "save the file as UTF-8, or import it with --encoding utf-16le or utf-16be";
            return Err(FileFault::new(1, cause, remedy).into());
        }

        self.line += text.bytes().filter(|byte| *byte == b'\n').count() as u64;
        if let DecoderResult::Malformed(..) = result {
            let name = self.decoder.encoding().name();
            let cause = format!("some characters are not valid {name}");
            let remedy = "save the file as UTF-8, or import it with the name of its encoding, \
                          such as --encoding windows-1252 or --encoding macintosh";
            return Err(FileFault::new(self.line, cause, remedy).into());
        }

        if self.is_over && !matches!(self.last, '\n' | '\r') {
            text.push('\n');
        }
        self.piece = Cursor::new(text);
        Ok(())
    }
}

/// Converts the line ends of Windows and old Macs to `\n`, and removes the byte order marks that
/// concatenated files have at the start of a line. `before` is the character before `text`.
fn with_plain_lines(before: char, text: &str) -> String {
    let mut text = format!("{before}{text}");
    if text.contains('\r') {
        text = text.replace("\r\n", "\n").replace('\r', "\n");
    }
    if text.contains('\u{feff}') {
        text = text.replace("\n\u{feff}", "\n");
    }
    text.remove(0);
    text
}

impl Read for Text {
    fn read(&mut self, into: &mut [u8]) -> std::io::Result<usize> {
        while self.piece.fill_buf()?.is_empty() && !self.is_over {
            self.refill()?;
        }
        self.piece.read(into)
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
            ("gzipped", gzipped(expected)),
            (
                "gzipped in two parts",
                [gzipped("account\n"), gzipped("jos\u{e9}\n")].concat(),
            ),
        ] {
            assert_eq!(read(&bytes, None).as_deref(), Ok(expected), "{form}");
        }
    }

    #[test]
    fn a_named_encoding_is_obeyed_unless_a_mark_names_another() {
        let text = "account\njos\u{e9}\n";
        for (bytes, named) in [
            (b"account\njos\xe9\n".to_vec(), "windows-1252"),
            (b"account\rjos\x8e\r".to_vec(), "macintosh"),
            (utf16(text, u16::to_le_bytes), "utf-16le"),
            (utf16(text, u16::to_be_bytes), "utf-16be"),
            (format!("\u{feff}{text}").into(), "windows-1252"),
        ] {
            assert_eq!(read(&bytes, Some(named)).as_deref(), Ok(text), "{named}");
        }
    }

    #[test]
    fn no_other_encoding_is_guessed() {
        let text = "account\njos\u{e9}\n";
        for (bytes, line, cause) in [
            (b"account\r\njos\xe9\r\n".to_vec(), 2, "not valid UTF-8"),
            (b"account\rjos\x8e\r".to_vec(), 2, "not valid UTF-8"),
            (b"account\njos\xc3".to_vec(), 2, "not valid UTF-8"),
            (utf16(text, u16::to_le_bytes), 1, "UTF-16 without"),
            (utf16("account\nzoe", u16::to_be_bytes), 1, "UTF-16 without"),
        ] {
            let fault = read(&bytes, None).unwrap_err();
            assert!(fault.line == line && fault.cause.contains(cause), "{fault}");
            assert!(fault.remedy.contains("--encoding"), "{}", fault.remedy);
        }
    }

    #[test]
    fn a_piece_may_end_at_any_byte() {
        let bytes = "\u{feff}a\r\n\u{feff}\u{e9}\r\r\n\u{feff}b\rc".as_bytes();
        for size in 1..bytes.len() {
            let pieces = Box::new(BufReader::with_capacity(size, bytes));
            let text = std::io::read_to_string(Text::new(pieces, None).unwrap()).unwrap();
            assert_eq!(text, "a\n\u{e9}\n\nb\nc\n", "{size}");
        }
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
