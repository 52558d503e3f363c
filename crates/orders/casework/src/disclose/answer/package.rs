//! Writes the files of an answer into a folder, and encrypts them if the authority asks for that.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_answer::package::{File, MANIFEST};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{create_private_folder, sync_parent};
use bailiwick_envelope::sha256;
use bailiwick_types::Digest;

use crate::disclose::encryption::AuthorityCertificate;
use crate::disclose::file_list::{NamedFile, SIGNATURE};
use crate::disclose::findings::{FINDINGS, Findings};
use crate::disclose::handout::Handout;
use crate::disclose::kept_packages::{ABOUT, ENCRYPTED, PackageDetails};
use crate::files::write_new;

/// A package in memory that has not been written to disk yet.
pub struct Package<'a> {
    /// The number of records in the package.
    pub records: usize,
    pub(crate) files: Vec<File>,
    pub(crate) escaped: BTreeSet<char>,
    pub(crate) only_for: Option<&'a AuthorityCertificate>,
    pub(crate) findings: Findings,
}

impl Package<'_> {
    /// Returns the SHA-256 hash of the manifest, which lists the other files.
    pub fn manifest(&self) -> Digest {
        sha256(self.manifest_file())
    }

    fn manifest_file(&self) -> &[u8] {
        let manifest = self.files.iter().find(|file| file.name == MANIFEST);
        &manifest.expect("every package has one").bytes
    }

    /// Returns the files with the records, named as they are in `folder`.
    pub fn data_files(&self, folder: &str) -> Vec<NamedFile> {
        self.files
            .iter()
            .filter(|file| file.name.starts_with("records."))
            .map(|file| (format!("{folder}/{}", file.name), file.bytes.clone()))
            .collect()
    }

    /// Adds the manifest's signature. A kept package is signed when it is handed out instead.
    pub(super) fn sign(&mut self, handout: &Handout) -> Result<(), Failure> {
        let signature = handout.signature(self.manifest_file())?;
        self.files.extend(signature.map(|bytes| File {
            name: SIGNATURE,
            bytes,
        }));
        Ok(())
    }

    /// Writes the files into `folder`, creating it if necessary. The names of encrypted files end
    /// in `.p7m`. After a failure, the files that it has written are deleted, so that it can be
    /// repeated.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] if one of the files already exists, or cannot be written.
    pub fn write(&self, folder: &Path) -> Result<(), Failure> {
        create_private_folder(folder).for_file(folder)?;
        sync_parent(folder).for_file(folder)?;

        let mut written = Vec::new();
        for file in &self.files {
            match self.write_file(folder, file) {
                Ok(path) => written.push(path),
                Err(failure) => {
                    for path in written {
                        let _ = std::fs::remove_file(path);
                    }
                    return Err(failure);
                }
            }
        }
        Ok(())
    }

    fn write_file(&self, folder: &Path, file: &File) -> Result<PathBuf, Failure> {
        let Some(certificate) = self.only_for else {
            let path = folder.join(file.name);
            return write_new(&path, &file.bytes).map(|()| path);
        };
        let path = folder.join(format!("{}.p7m", file.name));
        write_new(&path, &certificate.encrypt(&file.bytes).for_file(&path)?)?;
        Ok(path)
    }

    /// Writes the files in the layout of [`crate::disclose::kept_packages`]. The unencrypted
    /// manifest is written last, because its presence marks the package as complete.
    pub(super) fn write_served(&self, folder: &Path) -> Result<(), Failure> {
        create_private_folder(folder).for_file(folder)?;
        sync_parent(folder).for_file(folder)?;
        if self.only_for.is_some() {
            self.write(&folder.join(ENCRYPTED))?;
        }

        let about = PackageDetails {
            encrypted_to: self
                .only_for
                .map(|to| format!("{} (SHA-256 {})", to.subject, to.fingerprint)),
            has_escapes: !self.escaped.is_empty(),
        };

        let path = folder.join(FINDINGS);
        write_new(&path, &serde_json::to_vec(&self.findings).for_file(&path)?)?;
        let path = folder.join(ABOUT);
        write_new(&path, &serde_json::to_vec(&about).for_file(&path)?)?;
        self.files
            .iter()
            .try_for_each(|file| write_new(&folder.join(file.name), &file.bytes))
    }
}
