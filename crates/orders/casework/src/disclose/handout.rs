//! Prepares the files of an answer when they leave the recipient. It signs their list, and encrypts
//! them in the form that the register names at that time.

use std::io::Error;
use std::path::Path;

use bailiwick_answer::archive::{Entry, archive};
use bailiwick_answer::package::{MANIFEST, Manifest};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::optional;
use bailiwick_envelope::sha256;
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_types::{Digest, Name};

use super::encryption::AuthorityCertificate;
use super::file_list::{NamedFile, SIGNATURE};
use super::kept_packages::zipped;
use super::signer::AnswerSigner;
use crate::disclose::findings::{FINDINGS, Findings};
use crate::profile::Profile;

/// How answers to one authority are signed and encrypted.
pub struct Handout {
    signer: Option<AnswerSigner>,
    pub(super) form: EncryptionForm,
}

impl Default for Handout {
    /// Signs nothing, and encrypts in the default form.
    fn default() -> Self {
        Self {
            signer: None,
            form: EncryptionForm::Oaep,
        }
    }
}

/// A kept package as a ZIP archive.
pub struct PackageArchive {
    /// The archive.
    pub bytes: Vec<u8>,
    /// The SHA-256 of its manifest, if that is a new one, which has to be logged.
    pub new_manifest: Option<Digest>,
}

impl Handout {
    /// Reads a recipient's signing key, and the form that `authority` needs, if there is one.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if the profile's key or register cannot be read.
    pub fn new(profile: &Profile, authority: Option<&Name>) -> Result<Self, Failure> {
        let form = authority.map(|authority| profile.encryption(authority));
        Ok(Self {
            signer: AnswerSigner::from_profile(profile)?,
            form: form.transpose()?.unwrap_or(EncryptionForm::Oaep),
        })
    }

    /// Returns the fingerprint of the signer's certificate, unless the profile has no recipient's
    /// key.
    pub fn fingerprint(&self) -> Option<Digest> {
        self.signer.as_ref().map(AnswerSigner::fingerprint)
    }

    /// Returns the signature of a list of files, unless the profile has no recipient's key.
    pub(crate) fn signature(&self, list: &[u8]) -> Result<Option<Vec<u8>>, Failure> {
        let signature = self.signer.as_ref().map(|signer| signer.sign(list));
        signature.transpose().for_file(Path::new(SIGNATURE))
    }

    /// Adds their `list` and its signature to `files`, and encrypts each if there is a
    /// `certificate`.
    pub(crate) fn finish(
        &self,
        mut files: Vec<NamedFile>,
        list: Vec<u8>,
        certificate: Option<AuthorityCertificate>,
    ) -> Result<Vec<NamedFile>, Failure> {
        let signature = self.signature(&list)?;
        files.push((MANIFEST.to_owned(), list));
        files.extend(signature.map(|signature| (SIGNATURE.to_owned(), signature)));
        if let Some(certificate) = certificate.map(|read| read.in_form(self.form)) {
            for (name, bytes) in &mut files {
                *bytes = certificate.encrypt(bytes).for_file(Path::new(name))?;
                name.push_str(".p7m");
            }
        }
        Ok(files)
    }

    /// Packs the package in `kept`, or returns `None` if there is none. Without `has_letter`, the
    /// archive has only the data files, because the letter to the whole order certifies them.
    ///
    /// # Errors
    /// Returns [`Failure`] if the package is damaged.
    pub fn archive(
        &self,
        kept: &Path,
        has_letter: bool,
    ) -> Result<Option<PackageArchive>, Failure> {
        let read = |name: &str| optional(std::fs::read(kept.join(name))).for_file(kept);
        let Some(mut manifest) = read(MANIFEST)? else {
            return Ok(None);
        };

        // The whole order's letter cannot enclose a package of an early release, which stays as it
        // is.
        let Some(findings) = read(FINDINGS)? else {
            return Ok(Some(PackageArchive {
                bytes: zipped(kept).for_file(kept)?,
                new_manifest: None,
            }));
        };

        let findings: Findings = serde_json::from_slice(&findings).for_file(kept)?;
        let mut listed: Manifest = serde_json::from_slice(&manifest).for_file(kept)?;
        if !has_letter {
            listed
                .files
                .retain(|file| file.name.starts_with("records."));
            manifest = serde_json::to_vec_pretty(&listed).for_file(kept)?;
            manifest.push(b'\n');
        }

        let mut files = Vec::new();
        for file in listed.files {
            let path = kept.join(&file.name);
            let bytes = std::fs::read(&path).for_file(&path)?;
            if sha256(&bytes).to_string() != file.sha256 {
                return Err(Error::other("it differs from the package's manifest")).for_file(&path);
            }
            files.push((file.name, bytes));
        }

        let certificate = findings.certificate.map(|der| {
            AuthorityCertificate::of_package(&der)
                .ok_or_else(|| Error::other("its certificate is damaged"))
        });
        let new_manifest = (!has_letter).then(|| sha256(&manifest));
        let files = self.finish(files, manifest, certificate.transpose().for_file(kept)?)?;
        let entries: Vec<Entry<'_>> = files
            .iter()
            .map(|(name, bytes)| Entry { name, bytes })
            .collect();
        let bytes = archive(&entries).ok_or_else(|| Error::other("more than 4 GiB"));

        Ok(Some(PackageArchive {
            bytes: bytes.for_file(kept)?,
            new_manifest,
        }))
    }
}
