//! Has the sandbox take an authority's file apart.

use axum::body::Bytes;
use bailiwick_order_files::{Attachment, Mail, superseded};

use super::kind::Kind;

/// An authority's file, taken apart.
pub(super) struct Unpacked {
    /// The e-mail without its attachments, if the file is one.
    pub(super) mail: Option<Mail>,
    /// The file itself, followed by the files embedded in it.
    pub(super) files: Vec<File>,
    /// Whether the sandbox failed, so that the file may have contents that are not listed.
    pub(super) has_failed: bool,
    /// Whether the file belongs to an earlier version of the order.
    pub(super) is_superseded: bool,
}

/// A file as it is served.
pub(super) struct File {
    /// The name that the sender gave it, which may be empty.
    pub(super) name: String,
    pub(super) contents: Bytes,
    pub(super) kind: Kind,
}

impl Unpacked {
    /// Takes a file apart. Blocks until the sandbox has ended.
    pub(super) fn new(contents: Vec<u8>) -> Self {
        let original = superseded::original(&contents);
        let is_superseded = original.is_some();
        let contents = original.unwrap_or(contents);
        let opened = bailiwick_sandbox::open_message(&contents);
        let has_failed = opened.is_none();
        let (mail, within) = opened.unwrap_or_default();
        let name = String::new();

        let mut files = Vec::new();
        let mut documents = Vec::new();
        for Attachment { name, contents } in
            [Attachment { name, contents }].into_iter().chain(within)
        {
            let kind = if let Some(kind) = Kind::displayed(&contents) {
                kind
            } else if files.is_empty() && mail.is_some() {
                Kind::MAIL
            } else if let Some(document) = bailiwick_sandbox::unpack(&contents) {
                // A browser cannot display a .p7m file, and its signatures cover only the document.
                let name = name.trim_end_matches(".p7m").to_owned();
                documents.push(File {
                    kind: Kind::of(&name, &document),
                    name,
                    contents: document.into(),
                });
                Kind::SIGNED
            } else {
                Kind::of(&name, &contents)
            };
            files.push(File {
                name,
                contents: contents.into(),
                kind,
            });
        }
        files.extend(documents);

        Self {
            mail,
            files,
            has_failed,
            is_superseded,
        }
    }

    /// Returns the number of bytes in the files and the text.
    pub(super) fn size(&self) -> usize {
        let text = self.mail.as_ref().map_or(0, |mail| mail.text.len());
        text + self
            .files
            .iter()
            .map(|file| file.contents.len())
            .sum::<usize>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_superseded_file_is_shown_as_it_was_sent_and_marked() {
        let scan = b"%PDF-1.7 \xff".to_vec();
        for (file, is_superseded) in [(superseded::wrap(&scan), true), (scan.clone(), false)] {
            let unpacked = Unpacked::new(file);
            assert!(unpacked.is_superseded == is_superseded && unpacked.files[0].contents == scan);
        }
    }

    #[test]
    fn an_e_mail_is_not_taken_for_the_pdf_in_it() {
        let mail = b"From: a@example.org\nContent-Type: application/pdf\n\n%PDF-1.7\n%%EOF\n";
        let kinds: Vec<Kind> = Unpacked::new(mail.to_vec())
            .files
            .iter()
            .map(|file| file.kind)
            .collect();
        assert_eq!(kinds, [Kind::MAIL, Kind::PDF]);
    }
}
