//! Names the formats that arrive by e-mail and that Bailiwick cannot show, or not completely.

use super::{smime, tnef};

/// The leading bytes and the name of each format that is not encrypted.
const FORMATS: [(&[u8], &str); 18] = [
    (b"II*\0", "TIFF"),
    (b"MM\0*", "TIFF"),
    (b"II+\0", "BigTIFF"),
    (b"MM\0+", "BigTIFF"),
    (b"\0\0\0\x0cjP  ", "JPEG 2000"),
    (b"\x97JB2\r\n", "JBIG2"),
    (b"AT&TFORM", "DjVu"),
    (tnef::SIGNATURE, "Outlook winmail.dat"),
    (
        b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1",
        "Microsoft Office, Outlook .msg",
    ),
    (b"PK\x03\x04", "ZIP, Office, OpenDocument, ASiC"),
    (b"7z\xbc\xaf\x27\x1c", "7-Zip"),
    (b"Rar!\x1a\x07", "RAR"),
    (b"\x1f\x8b", "gzip"),
    (b"BZh9", "bzip2"),
    (b"\xfd7zXZ\0", "xz"),
    (b"{\\rtf", "RTF"),
    (b"begin 644 ", "uuencode"),
    (b"(This file must be converted with BinHex", "BinHex"),
];

/// The position, the bytes and the name of each format that is not recognised by its first bytes.
const LATER_MARKS: [(usize, &[u8], &str); 6] = [
    (4, b"ftypheic", "HEIC"),
    (4, b"ftypheix", "HEIC"),
    (4, b"ftypmif1", "HEIC"),
    (4, b"ftypavif", "AVIF"),
    (8, b"WEBPVP8", "WebP"),
    (257, b"ustar", "tar"),
];

/// The format of a file that a person must open with another program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnreadFormat {
    /// The format's name, which is the same in every language.
    pub name: &'static str,
    /// Whether the file can only be opened with the recipient's key.
    pub is_encrypted: bool,
}

impl UnreadFormat {
    /// Recognises a format by a file's first bytes. Returns `None` for any other file.
    pub fn of(file: &[u8]) -> Option<Self> {
        let (name, is_encrypted) = match smime::content_type(file) {
            Some(smime::ENVELOPED_DATA | smime::AUTH_ENVELOPED_DATA) => ("S/MIME", true),
            Some(smime::COMPRESSED_DATA) => ("S/MIME, zlib", false),
            Some(smime::SIGNED_DATA) => ("S/MIME, PKCS #7", false),
            _ if file
                .trim_ascii_start()
                .starts_with(b"-----BEGIN PGP MESSAGE-----") =>
            {
                ("OpenPGP", true)
            }
            _ => {
                let has = |at, mark| {
                    file.get(at..)
                        .is_some_and(|rest: &[u8]| rest.starts_with(mark))
                };
                let (.., name) = FORMATS
                    .into_iter()
                    .map(|(start, name)| (0, start, name))
                    .chain(LATER_MARKS)
                    .find(|(at, mark, _)| has(*at, *mark))?;
                (name, false)
            }
        };

        Some(Self { name, is_encrypted })
    }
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
}
