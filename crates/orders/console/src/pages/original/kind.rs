//! Decides whether a browser may display an authority's file, and under which ending it is saved.

use std::borrow::Cow;

use bailiwick_order_files::UnreadFormat;
use encoding_rs::WINDOWS_1252;

const PDF_HEADER: &[u8] = b"%PDF-";
/// The number of leading bytes in which PDF readers look for the header.
const PDF_HEADER_BYTES: usize = 1024;
/// The leading bytes, media type and ending of each kind of file that browsers may display.
const DISPLAYED: [(&[u8], &str, &str); 4] = [
    (PDF_HEADER, Kind::PDF.media_type, Kind::PDF.ending),
    (b"\x89PNG\r\n\x1a\n", "image/png", "png"),
    (b"\xff\xd8\xff", "image/jpeg", "jpg"),
    (b"GIF8", "image/gif", "gif"),
];
const DOWNLOAD: &str = "application/octet-stream";
/// The endings that a download may keep from its original name. None of them denotes a program or a
/// web page.
const ENDINGS: &str = "pdf xps oxps doc docx odt rtf txt pages xls xlsx ods csv tsv numbers ppt pptx odp \
                       json eml msg ics vcf zip 7z rar gz tgz tar p7s p7m asice asics sce scs bdoc edoc \
                       pgp gpg asc sig jpg jpeg png gif tif tiff bmp heic heif webp avif jp2 \
                       mp3 m4a wav ogg opus mp4 mov webm";

/// How a file is served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Kind {
    pub(super) media_type: &'static str,
    pub(super) ending: &'static str,
}

impl Kind {
    pub(super) const PDF: Self = Self {
        media_type: "application/pdf",
        ending: "pdf",
    };
    pub(super) const MAIL: Self = Self {
        media_type: "message/rfc822",
        ending: "eml",
    };
    /// A signature with the document that it covers.
    pub(super) const SIGNED: Self = Self {
        media_type: DOWNLOAD,
        ending: "p7m",
    };

    /// Recognises a PDF or a picture by its first bytes.
    pub(super) fn displayed(contents: &[u8]) -> Option<Self> {
        let (_, media_type, ending) = DISPLAYED
            .into_iter()
            .find(|(start, ..)| contents.trim_ascii_start().starts_with(start))?;
        Some(Self { media_type, ending })
    }

    /// Returns the kind of a file that is neither an e-mail nor a signed document. Those can
    /// contain a PDF, which a browser would find and display in their place.
    pub(super) fn of(name: &str, contents: &[u8]) -> Self {
        if let Some(kind) = Self::displayed(contents) {
            return kind;
        }

        let by_contents = match UnreadFormat::of(contents) {
            Some(format) => format.ending,
            None if is_pdf_after_stray_bytes(contents) => return Self::PDF,
            None if as_text(contents).is_some() => "txt",
            None => "bin",
        };
        let (_, named) = name.trim().rsplit_once('.').unwrap_or_default();
        let ending = ENDINGS
            .split(' ')
            .find(|ending| ending.eq_ignore_ascii_case(named));
        Self {
            media_type: DOWNLOAD,
            ending: ending.unwrap_or(by_contents),
        }
    }

    pub(super) fn is_displayed(self) -> bool {
        DISPLAYED
            .iter()
            .any(|(_, media_type, _)| *media_type == self.media_type)
    }
}

/// Returns whether a PDF begins within a file's first bytes. A text that only quotes one does not
/// count.
fn is_pdf_after_stray_bytes(contents: &[u8]) -> bool {
    let mut starts = contents.windows(PDF_HEADER.len()).take(PDF_HEADER_BYTES);
    starts.any(|start| start == PDF_HEADER)
        && (contents.trim_ascii_end().ends_with(b"%%EOF") || as_text(contents).is_none())
}

/// Decodes a text file. One that is not UTF-8 and has no byte order mark is read as Windows-1252.
/// Returns `None` for a binary file.
pub(super) fn as_text(contents: &[u8]) -> Option<Cow<'_, str>> {
    if let Ok(text) = std::str::from_utf8(contents) {
        return (!text.contains('\0')).then_some(Cow::Borrowed(text));
    }
    let (text, _, has_errors) = WINDOWS_1252.decode(contents);
    let is_binary = has_errors
        || text.contains(|character: char| character.is_control() && !character.is_whitespace());
    (!is_binary).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_displayed_or_gets_an_ending_that_opens_it() {
        let too_late = [&[0; PDF_HEADER_BYTES][..], b"%PDF-1.7"].concat();
        for (name, contents, ending, is_displayed) in [
            ("a.doc", &b"\n%PDF-1.7"[..], "pdf", true),
            ("", b"DOCUfile\0\x01 %PDF-1.7", "pdf", true),
            ("", b"\xef\xbb\xbf%PDF-1.7\n%%EOF\n", "pdf", true),
            ("", b"Our files begin with %PDF-1.7.", "txt", false),
            ("", b"PK\x03\x04 %PDF-1.7\n%%EOF", "zip", false),
            ("Order.PDF", &too_late, "pdf", false),
            ("", &too_late, "bin", false),
            ("accounts.csv", b"ada;bob", "csv", false),
            ("", b"M\xe4rz", "txt", false),
            ("", b"{\\rtf1", "rtf", false),
            ("order.html", b"<p>", "txt", false),
            ("order.pdf.exe", b"MZ\0", "bin", false),
        ] {
            let kind = Kind::of(name, contents);
            assert_eq!(
                (kind.ending, kind.is_displayed()),
                (ending, is_displayed),
                "{contents:?}"
            );
        }
    }
}
