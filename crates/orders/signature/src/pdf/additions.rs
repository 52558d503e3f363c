//! Checks the data that was appended to a PDF after it was signed. Only proof that its signatures
//! were valid is allowed, which archiving tools add (ETSI EN 319 142-1, levels B-LT and B-LTA).
//! Everything else is rejected, because a viewer could display it although it is unsigned.

use super::comparison::Comparison;
use super::document::Document;
use super::revision::Revision;
use super::stream::UNPACKED;
use super::visible::VisibleObjects;

/// The maximum number of revisions that may follow the signed part of a file.
const REVISIONS: usize = 64;

/// A forbidden change that was made to a PDF after it was signed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Addition {
    /// A page, or an object that a page displays, was changed.
    #[error("its pages were changed")]
    Pages,
    /// A form field or its value was added or changed.
    #[error("a form in it was changed or filled in")]
    Form,
    /// An annotation, such as a comment, stamp or link, was added or changed.
    #[error("a comment or another annotation on a page was added or changed")]
    Annotation,
    /// A visible signature was added. It could cover part of a page.
    #[error("a visible signature was added")]
    VisibleSignature,
    /// The named entry of the document's catalogue was changed, such as its outlines, attached
    /// files or layers.
    #[error("the entry {0} in its catalogue was changed")]
    Catalogue(String),
    /// The object with this number was added, and has no recognised purpose.
    #[error("object {0} was added, which no signature needs as its proof")]
    Object(u32),
    /// The document has a script or a scripted form, which could detect the addition and display
    /// different content.
    #[error("something was added, and a script in the document could now show something else")]
    Program,
    /// The file is encrypted, for example to restrict printing, so the addition cannot be read.
    #[error("something was added, and the file's encryption makes it impossible to tell what")]
    Encrypted,
    /// The addition cannot be parsed, so it could contain anything.
    #[error("something was added, but the file is damaged, too unusual or too large to tell what")]
    Unreadable,
}

/// The validation data that was appended to a signed PDF.
#[derive(Debug, Default)]
pub(crate) struct ValidationData {
    /// Certificates, in DER.
    pub(crate) certificates: Vec<Vec<u8>>,
    /// Lists of revoked certificates, in DER.
    pub(crate) lists: Vec<Vec<u8>>,
}

impl ValidationData {
    /// Returns how many more bytes of certificates and revocation lists may be decompressed from
    /// the PDF.
    pub(super) fn remaining_bytes(&self) -> usize {
        let all = self.certificates.iter().chain(&self.lists);
        UNPACKED.saturating_sub(all.map(Vec::len).sum())
    }
}

/// A checker for the data that follows the signed parts of a PDF.
#[derive(Debug)]
pub(crate) struct Additions<'a> {
    file: &'a [u8],
    /// The offset from which the rest of the PDF is known to contain only data for validating its
    /// signatures, or the forbidden addition that was found.
    checked_from: Result<usize, Addition>,
    proof: ValidationData,
}

impl<'a> Additions<'a> {
    pub(crate) fn new(file: &'a [u8]) -> Self {
        Self {
            file,
            checked_from: Ok(file.len()),
            proof: ValidationData::default(),
        }
    }

    /// Checks that only validation data, such as certificates and revocation lists, follows the
    /// first `signed` bytes of the PDF, and returns that data. Call this for the longest signed
    /// part first, because each call reuses the result of the previous one.
    ///
    /// # Errors
    /// Returns the first [`Addition`] that is not validation data.
    pub(crate) fn check_after(&mut self, signed: usize) -> Result<&ValidationData, Addition> {
        self.checked_from = match self.checked_from.clone() {
            Ok(checked_from) => self.check_revisions(signed, checked_from),
            refused => refused,
        };
        match &self.checked_from {
            Ok(_) => Ok(&self.proof),
            Err(addition) => Err(addition.clone()),
        }
    }

    fn check_revisions(&mut self, signed: usize, checked_from: usize) -> Result<usize, Addition> {
        let file = self.file;
        let is_judged = |end: usize| {
            let between = file.get(end..checked_from);
            between.is_some_and(|between| between.trim_ascii().is_empty())
        };
        if is_judged(signed) {
            return Ok(signed);
        }

        let mut document = Document::read(&file[..signed])?;
        for _ in 0..REVISIONS {
            let revision = Revision::read(file, &document).ok_or(Addition::Unreadable)?;
            let visible = VisibleObjects::read(&document)?;
            Comparison::new(&document, &revision, &visible).check_revision(&mut self.proof)?;
            document.apply_revision(revision);
            if is_judged(document.file.len()) {
                return Ok(signed);
            }
        }

        Err(Addition::Unreadable)
    }
}
