//! Packs a kept package without its letter, for an archive that has the letter to the whole order.
//! The authority then gets one answer, whose annex certifies the same files.

use std::io::Error;
use std::path::Path;

use bailiwick_answer::archive::{Entry, archive};
use bailiwick_answer::package::{MANIFEST, Manifest};
use bailiwick_api::request::RequestView;
use bailiwick_client::Cluster;
use bailiwick_client::compat::try_log_answer;
use bailiwick_envelope::sha256;
use bailiwick_service::failure::{Failure, ForFile, OrFail};
use bailiwick_service::files::optional;

use crate::disclose::encryption::AuthorityCertificate;
use crate::disclose::kept_packages::ENCRYPTED;
use crate::whole_order::enclosures::{FINDINGS, Findings};

/// A package's data files, with a manifest that lists only those.
pub struct RecordsOnly {
    manifest: Vec<u8>,
    archive: Vec<u8>,
}

impl RecordsOnly {
    /// Packs the package in `kept`. Returns `None` if there is none, or if an earlier release wrote
    /// it. The letter to the whole order cannot enclose such a package, so it needs its own.
    ///
    /// # Errors
    /// Returns [`Failure`] if the package is damaged, or its certificate can no longer be used.
    pub fn read(kept: &Path) -> Result<Option<Self>, Failure> {
        let read = |name: &str| optional(std::fs::read(kept.join(name))).for_file(kept);
        let (Some(findings), Some(manifest)) = (read(FINDINGS)?, read(MANIFEST)?) else {
            return Ok(None);
        };
        let findings: Findings = serde_json::from_slice(&findings).for_file(kept)?;
        let mut listed: Manifest = serde_json::from_slice(&manifest).for_file(kept)?;
        listed
            .files
            .retain(|file| file.name.starts_with("records."));
        let mut manifest = serde_json::to_vec_pretty(&listed).for_file(kept)?;
        manifest.push(b'\n');

        let (folder, ending, enclosed_manifest) = match findings.certificate {
            Some(der) => {
                let certificate = AuthorityCertificate::of_order(&[der], bailiwick_client::now())?;
                let encrypted = certificate.encrypt(&manifest).for_file(kept)?;
                (kept.join(ENCRYPTED), ".p7m", encrypted)
            }
            None => (kept.to_owned(), "", manifest.clone()),
        };
        let mut files = Vec::new();
        for file in &listed.files {
            let name = format!("{}{ending}", file.name);
            files.push((std::fs::read(folder.join(&name)).for_file(kept)?, name));
        }
        files.push((enclosed_manifest, format!("{MANIFEST}{ending}")));
        let entries: Vec<Entry<'_>> = files
            .iter()
            .map(|(bytes, name)| Entry { name, bytes })
            .collect();
        let archive = archive(&entries).ok_or_else(|| Error::other("more than 4 GiB"));
        Ok(Some(Self {
            manifest,
            archive: archive.for_file(kept)?,
        }))
    }

    /// Records the manifest in the log, like that of every answer, and returns the ZIP archive.
    ///
    /// # Errors
    /// [`Failure`] when the vaults do not log the manifest.
    pub async fn log(self, cluster: &Cluster, view: &RequestView) -> Result<Vec<u8>, Failure> {
        let jurisdiction = view.request.jurisdiction;
        try_log_answer(cluster, jurisdiction, view.id, sha256(&self.manifest))
            .await
            .or_fail("could not log the answer")?;
        Ok(self.archive)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::SubjectPseudonym;

    use super::super::tests::profile;
    use super::super::{Answer, AnswerOptions, Kept};
    use super::*;

    #[test]
    fn the_records_of_a_whole_order_come_without_a_second_letter() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let file = folder.path();
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let answer =
            Answer::prepare(&profile(file), &view, &AnswerOptions::default()).expect("an answer");
        let text =
            r#"{"record":"0b1c","kind":"ip","value":"192.0.2.7","at":"2020-12-01T08:00:00Z"}"#;
        let package = answer.make(&Kept { file, text }).expect("a package");
        let kept = file.join("kept");
        package.write_served(&kept).expect("written");

        let records = RecordsOnly::read(&kept).expect("read").expect("records");
        let manifest: Manifest = serde_json::from_slice(&records.manifest)?;
        let names: Vec<&str> = manifest.files.iter().map(|file| &*file.name).collect();
        assert_eq!(names, ["records.csv", "records.json"]);
        let archive = String::from_utf8_lossy(&records.archive);
        assert!(archive.contains("192.0.2.7") && archive.contains(MANIFEST));
        assert!(!archive.contains("answer.pdf") && !archive.contains("%PDF"));

        std::fs::remove_file(kept.join(FINDINGS))?;
        assert!(RecordsOnly::read(&kept).expect("read").is_none());
        Ok(())
    }
}
