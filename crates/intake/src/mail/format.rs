//! Names the formats that arrive by e-mail and that Bailiwick cannot show, or not completely.

use super::{smime, tnef};

/// The leading bytes and the name of each format that is not encrypted.
const FORMATS: [(&[u8], &str); 11] = [
    (b"II*\0", "TIFF"),
    (b"MM\0*", "TIFF"),
    (tnef::SIGNATURE, "Outlook winmail.dat"),
    (
        b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1",
        "Microsoft Office, Outlook .msg",
    ),
    (b"PK\x03\x04", "ZIP, Office, OpenDocument, ASiC"),
    (b"7z\xbc\xaf\x27\x1c", "7-Zip"),
    (b"Rar!\x1a\x07", "RAR"),
    (b"\x1f\x8b", "gzip"),
    (b"{\\rtf", "RTF"),
    (b"begin 644 ", "uuencode"),
    (b"(This file must be converted with BinHex", "BinHex"),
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
            _ if file
                .trim_ascii_start()
                .starts_with(b"-----BEGIN PGP MESSAGE-----") =>
            {
                ("OpenPGP", true)
            }
            _ if matches!(
                file.get(4..12),
                Some(b"ftypheic" | b"ftypheix" | b"ftypmif1")
            ) =>
            {
                ("HEIC", false)
            }
            _ => (
                FORMATS.iter().find(|(start, _)| file.starts_with(start))?.1,
                false,
            ),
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
