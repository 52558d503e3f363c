//! Adds the recipient's records to the letter that answers a whole order.

use std::path::Path;

use bailiwick_answer::order::{Enclosure, Outline, Part};
use bailiwick_answer::package::{MANIFEST, Manifest};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::optional;
use bailiwick_envelope::sha256;
use bailiwick_policy::is_same_reference;

use crate::disclose::answer::Package;
use crate::disclose::encryption::AuthorityCertificate;
use crate::disclose::file_list::{FileList, NamedFile};
use crate::disclose::findings::{FINDINGS, Findings, RECORDS};
use crate::disclose::handout::Handout;
use crate::gate::{ANSWER, Statement};

/// The name of the letter, unless it is encrypted.
pub const LETTER: &str = ANSWER;

/// The letter that answers a whole order, while its enclosures are collected.
pub struct OrderLetter<'a> {
    outline: &'a Outline,
    enclosures: Vec<Enclosure>,
    certificate: Option<Vec<u8>>,
}

impl<'a> OrderLetter<'a> {
    /// Starts a letter without enclosures.
    pub fn new(outline: &'a Outline) -> Self {
        Self {
            outline,
            enclosures: Vec::new(),
            certificate: None,
        }
    }

    /// Encloses a package that `bailiwick disclose serve` keeps. Nothing is enclosed if the package
    /// has been deleted, or if an earlier release wrote it.
    ///
    /// # Errors
    /// Returns [`Failure`] if the package is damaged, or does not fit the letter.
    pub fn enclose_kept(&mut self, package: &Path) -> Result<(), Failure> {
        let read = |name: &str| optional(std::fs::read(package.join(name))).for_file(package);
        let (Some(findings), Some(manifest), Some(records)) =
            (read(FINDINGS)?, read(MANIFEST)?, read(RECORDS)?)
        else {
            return Ok(());
        };
        let findings = serde_json::from_slice(&findings).for_file(package)?;
        self.add(package, findings, &manifest, &records)
    }

    /// Encloses a package that was made from the records in `file`.
    ///
    /// # Errors
    /// Returns [`Failure`] if the package does not fit the letter.
    pub fn enclose(&mut self, package: &Package<'_>, file: &Path) -> Result<(), Failure> {
        let contents = |name: &str| {
            package
                .files
                .iter()
                .find(|entry| entry.name == name)
                .map_or(&[][..], |entry| entry.bytes.as_slice())
        };
        self.add(
            file,
            package.findings.clone(),
            contents(MANIFEST),
            contents(RECORDS),
        )
    }

    fn add(
        &mut self,
        source: &Path,
        findings: Findings,
        manifest: &[u8],
        records: &[u8],
    ) -> Result<(), Failure> {
        let refuse = |why: &str, remedy: &str| {
            let what = format!("cannot enclose {} in the letter", source.display());
            Err(Failure::refused(what, why, remedy))
        };
        let mut manifest: Manifest = serde_json::from_slice(manifest).for_file(source)?;
        let is_for_package = |part: &&Part| part.request.to_string() == manifest.request;
        let part = self.outline.opened().find(is_for_package);

        let is_same_case = is_same_reference(&manifest.reference, &self.outline.heading.reference);
        let request = match part {
            Some(part) if is_same_case => part.request,
            _ => {
                return refuse(
                    "the outline does not list its request as opened for this order",
                    "have the outline written again after the records have been opened",
                );
            }
        };

        let digest = sha256(records).to_string();
        if !manifest.files.iter().any(|file| file.sha256 == digest) {
            return refuse(
                "its records are not those that its manifest lists",
                "tell the recipient's operator that the package was changed",
            );
        }

        // Otherwise a clerk could add a certificate of their own to one part, and read the others.
        if let Some(certificate) = findings.certificate
            && *self.certificate.get_or_insert_with(|| certificate.clone()) != certificate
        {
            return refuse(
                "the order's packages are encrypted to different certificates",
                "send each request's own package",
            );
        }

        manifest
            .files
            .retain(|file| file.name.starts_with("records."));

        let enclosure = Enclosure {
            request,
            cover: findings.cover,
            records: serde_json::from_slice(records).for_file(source)?,
            files: manifest.files,
        };
        if !self.outline.lists(&enclosure) {
            return refuse(
                "it has records of somebody whom the order does not name",
                "recall its request, which was entered for another text of the order, and write the letter again",
            );
        }

        self.enclosures.push(enclosure);
        Ok(())
    }

    /// Prints the letter, and returns it with whether it is encrypted. It is if one of its
    /// enclosures is.
    ///
    /// # Errors
    /// Returns [`Failure`] if the authority's certificate can no longer be used.
    pub fn finish(self) -> Result<(Vec<u8>, bool), Failure> {
        let (name, letter) = self.files(&Handout::default(), &[])?.swap_remove(0);
        Ok((letter, name != LETTER))
    }

    /// Returns the letter, followed by the list that names it and the files `beside` it, and by the
    /// list's signature. All three are encrypted if one of the letter's enclosures is.
    ///
    /// # Errors
    /// As [`Self::finish`].
    pub fn files(self, handout: &Handout, beside: &[NamedFile]) -> Result<Vec<NamedFile>, Failure> {
        let files = Statement::from_outline(self.outline, &self.enclosures).into_files();
        let list = FileList::new(&self.outline.heading.reference, files.iter().chain(beside));
        let list = serde_json::to_vec_pretty(&list).for_file(Path::new(MANIFEST))?;
        let certificate = self
            .certificate
            .map(|der| AuthorityCertificate::of_order(&[der], bailiwick_client::now()));
        handout.finish(files, list, certificate.transpose()?)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::pdf::text_of;
    use bailiwick_testkit::views::view_about;
    use bailiwick_threshold::PseudonymKey;

    use super::*;
    use crate::correspondence::OrderSaid;
    use crate::correspondence::coverage::pseudonyms;
    use crate::disclose::encryption::is_enveloped;
    use crate::whole_order::tests::{outline, request};

    #[test]
    fn the_letter_is_encrypted_if_its_enclosures_have_a_certificate() {
        let key = PseudonymKey::new(1, [1; 32]);
        let order = OrderSaid {
            targets: vec!["ada".to_owned()],
            ..OrderSaid::default()
        };
        let requests = [request(view_about(&pseudonyms(&key, "ada")), &key)];
        let outline = outline(&order, &requests, &[]);
        let finish = |certificate| {
            let letter = OrderLetter {
                certificate,
                ..OrderLetter::new(&outline)
            };
            letter.finish()
        };

        let (letter, is_encrypted) = finish(None).expect("a letter");
        assert!(!is_encrypted);
        assert!(text_of(&letter).expect("a PDF").contains("2026/4711"));

        let court = rcgen::generate_simple_self_signed(["court.example".to_owned()]);
        let certificate = court.expect("a certificate").cert.der().to_vec();
        let (letter, is_encrypted) = finish(Some(certificate)).expect("a letter");
        assert!(is_encrypted && is_enveloped(&letter));

        assert!(finish(Some(b"damaged".to_vec())).is_err());
    }
}
