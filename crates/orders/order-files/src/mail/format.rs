//! Names the formats that arrive by e-mail and that Bailiwick cannot show, or not completely.

use super::{smime, tnef};

const ZIP: &[u8] = b"PK\x03\x04";
const COMPOUND_FILE: &[u8] = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1";

/// The position and the bytes that mark each format that is not encrypted, its name and its ending.
const FORMATS: [(usize, &[u8], &str, &str); 25] = [
    (0, b"II*\0", "TIFF", "tif"),
    (0, b"MM\0*", "TIFF", "tif"),
    (0, b"II+\0", "BigTIFF", "tif"),
    (0, b"MM\0+", "BigTIFF", "tif"),
    (0, b"\0\0\0\x0cjP  ", "JPEG 2000", "jp2"),
    (0, b"\x97JB2\r\n", "JBIG2", "jb2"),
    (0, b"AT&TFORM", "DjVu", "djvu"),
    (0, tnef::SIGNATURE, "Outlook winmail.dat", "dat"),
    (0, COMPOUND_FILE, "Microsoft Office, Outlook .msg", "bin"),
    (0, ZIP, "ZIP, Office, OpenDocument, ASiC", "zip"),
    (0, b"7z\xbc\xaf\x27\x1c", "7-Zip", "7z"),
    (0, b"Rar!\x1a\x07", "RAR", "rar"),
    (0, b"\x1f\x8b", "gzip", "gz"),
    (0, b"BZh9", "bzip2", "bz2"),
    (0, b"\xfd7zXZ\0", "xz", "xz"),
    (0, b"{\\rtf", "RTF", "rtf"),
    (0, b"begin 644 ", "uuencode", "uue"),
    (
        0,
        b"(This file must be converted with BinHex",
        "BinHex",
        "hqx",
    ),
    (4, b"ftypheic", "HEIC", "heic"),
    (4, b"ftypheix", "HEIC", "heic"),
    (4, b"ftypmif1", "HEIC", "heic"),
    (4, b"ftypavif", "AVIF", "avif"),
    (8, b"WEBPVP8", "WebP", "webp"),
    (257, b"ustar", "tar", "tar"),
    (6, b"\0\0\0\0\x36\0\0\0\x28\0\0\0", "BMP", "bmp"),
];

/// The position of the first file's name in a ZIP archive.
const FIRST_NAME: usize = 30;
/// The ending of each format whose ZIP archive begins with its media type.
const MEDIA_TYPES: [(&[u8], &str); 5] = [
    (b"mimetypeapplication/vnd.oasis.opendocument.text", "odt"),
    (
        b"mimetypeapplication/vnd.oasis.opendocument.spreadsheet",
        "ods",
    ),
    (
        b"mimetypeapplication/vnd.oasis.opendocument.presentation",
        "odp",
    ),
    (b"mimetypeapplication/vnd.etsi.asic-e", "asice"),
    (b"mimetypeapplication/vnd.etsi.asic-s", "asics"),
];
/// The names with which the ZIP archive of a Microsoft Office document can begin.
const OFFICE_STARTS: [&[u8]; 6] = [
    b"[Content_Types]",
    b"_rels/",
    b"docProps/",
    b"word/",
    b"xl/",
    b"ppt/",
];
/// The main file of each kind of such a document, and the document's ending.
const OFFICE_FILES: [(&[u8], &str); 3] = [
    (b"word/document.xml", "docx"),
    (b"xl/workbook.xml", "xlsx"),
    (b"ppt/presentation.xml", "pptx"),
];
/// The start of a stream's name in UTF-16 for each kind of compound file, and the file's ending. A
/// message comes first, because it can contain the others.
const STREAMS: [(&[u8], &str); 4] = [
    (b"_\0_\0s\0u\0b\0s\0t\0g\0", "msg"),
    (b"W\0o\0r\0d\0D\0o\0c\0u\0", "doc"),
    (b"W\0o\0r\0k\0b\0o\0o\0k\0", "xls"),
    (b"P\0o\0w\0e\0r\0P\0o\0i\0", "ppt"),
];

/// The format of a file that a person must open with another program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnreadFormat {
    /// The format's name, which is the same in every language.
    pub name: &'static str,
    /// The ending of a file name under which that program opens the file.
    pub ending: &'static str,
    /// Whether the file can only be opened with the recipient's key.
    pub is_encrypted: bool,
}

impl UnreadFormat {
    /// Recognises a format by a file's first bytes. Returns `None` for any other file.
    pub fn of(file: &[u8]) -> Option<Self> {
        let (name, ending, is_encrypted) = match smime::content_type(file) {
            Some(smime::ENVELOPED_DATA | smime::AUTH_ENVELOPED_DATA) => ("S/MIME", "p7m", true),
            Some(smime::COMPRESSED_DATA) => ("S/MIME, zlib", "p7z", false),
            Some(smime::SIGNED_DATA) => ("S/MIME, PKCS #7", "p7s", false),
            _ if file
                .trim_ascii_start()
                .starts_with(b"-----BEGIN PGP MESSAGE-----") =>
            {
                ("OpenPGP", "asc", true)
            }
            _ => {
                let (.., name, ending) = FORMATS
                    .into_iter()
                    .find(|(at, mark, ..)| has_at(file, *at, mark))?;
                (name, document_ending(file).unwrap_or(ending), false)
            }
        };

        Some(Self {
            name,
            ending,
            is_encrypted,
        })
    }
}

/// Returns the ending of a document that is a ZIP archive or a compound file.
fn document_ending(file: &[u8]) -> Option<&'static str> {
    let contains = |(mark, _): &(&[u8], &str)| file.windows(mark.len()).any(|bytes| bytes == *mark);
    let (_, ending) = if file.starts_with(COMPOUND_FILE) {
        STREAMS.into_iter().find(contains)?
    } else if !file.starts_with(ZIP) {
        return None;
    } else if OFFICE_STARTS
        .iter()
        .any(|name| has_at(file, FIRST_NAME, name))
    {
        OFFICE_FILES.into_iter().find(contains)?
    } else {
        MEDIA_TYPES
            .into_iter()
            .find(|(mark, _)| has_at(file, FIRST_NAME, mark))?
    };
    Some(ending)
}

fn has_at(file: &[u8], at: usize, mark: &[u8]) -> bool {
    file.get(at..).is_some_and(|rest| rest.starts_with(mark))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_that_are_not_read_are_named() {
        let encrypted = [b"\x30\x80\x06\x09", smime::ENVELOPED_DATA].concat();
        for (file, expected) in [
            (&encrypted[..], Some(("S/MIME", true))),
            (b"\n-----BEGIN PGP MESSAGE-----\n", Some(("OpenPGP", true))),
            (b"II*\0\x08", Some(("TIFF", false))),
            (b"\0\0\0\x18ftypheic", Some(("HEIC", false))),
            (b"RIFF\x24\0\0\0WEBPVP8 ", Some(("WebP", false))),
            (
                &smime::tests::streamed(b""),
                Some(("S/MIME, PKCS #7", false)),
            ),
            (b"%PDF-1.7", None),
            (b"", None),
        ] {
            let format = UnreadFormat::of(file);
            assert_eq!(
                format.map(|format| (format.name, format.is_encrypted)),
                expected
            );
        }
    }

    #[test]
    fn a_document_gets_the_ending_of_its_program() {
        let zip = |names: &str| [ZIP, &[0; 26], names.as_bytes()].concat();
        let compound = |names: &str| {
            let names = names.encode_utf16().flat_map(u16::to_le_bytes);
            COMPOUND_FILE.iter().copied().chain(names).collect()
        };
        for (file, expected) in [
            (zip("[Content_Types].xml word/document.xml"), "docx"),
            (zip("_rels/.rels xl/workbook.xml"), "xlsx"),
            (zip("order.docx word/document.xml"), "zip"),
            (
                zip("mimetypeapplication/vnd.oasis.opendocument.text"),
                "odt",
            ),
            (compound("WordDocument"), "doc"),
            (compound("WordDocument __substg1.0_0037001F"), "msg"),
            (b"{\\rtf1".to_vec(), "rtf"),
        ] {
            assert_eq!(
                UnreadFormat::of(&file).map(|format| format.ending),
                Some(expected)
            );
        }
    }
}
