//! Writes a package that `bailiwick disclose serve` keeps again, once a theft has been declared
//! that concerns its records. The new package is a subfolder of the first, and is deleted with it.

use std::path::{Path, PathBuf};

use bailiwick_answer::confirmations::separate;
use bailiwick_answer::package::{AnswerRecord, MANIFEST};
use bailiwick_answer::{Heading, Language};
use bailiwick_client::Cluster;
use bailiwick_client::recipient::log_answer;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::optional;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::sha256;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Timestamp};
use serde::{Deserialize, Serialize};

use super::Package;
use crate::declared_thefts::{may_have_hidden, read_declared};
use crate::disclose::encryption::AuthorityCertificate;
use crate::disclose::findings::{FINDINGS, Findings, RECORDS};
use crate::disclose::thefts::Thefts;
use crate::retractions::Retractions;

/// The further facts that are needed to write a kept package again.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(super) heading: Heading,
    pub(super) language: Language,
    pub(super) salt: Digest,
    /// A time by which the records had been opened.
    pub(super) opened_by: Timestamp,
    /// The thefts that the package takes into account.
    pub(super) thefts: Vec<DeclaredTheft>,
}

/// A kept package whose records or statements have changed because of a theft.
struct Revision {
    /// The folder of the new package. Its name depends on the thefts.
    folder: PathBuf,
    records: Vec<AnswerRecord>,
    findings: Findings,
    origin: Origin,
}

impl Revision {
    /// Reads the package in `kept`. Returns `None` if there is none, or if the thefts change
    /// nothing.
    fn read(
        kept: &Path,
        view: &RequestView,
        declared: Vec<DeclaredTheft>,
    ) -> Result<Option<Self>, Failure> {
        if declared.is_empty() {
            return Ok(None);
        }

        let read = |name: &str| optional(std::fs::read(kept.join(name))).for_file(kept);
        let (Some(_), Some(records)) = (read(MANIFEST)?, read(RECORDS)?) else {
            return Ok(None);
        };

        let mut records = separate(serde_json::from_slice(&records).for_file(kept)?);
        let findings: Option<Findings> = read(FINDINGS)?
            .map(|bytes| serde_json::from_slice(&bytes))
            .transpose()
            .for_file(kept)?;

        let may_lack_records = may_have_hidden(&declared, view.logged_at);
        let Some((Some(origin), mut findings)) =
            findings.map(|mut findings| (findings.origin.take(), findings))
        else {
            let thefts = Thefts::around(declared, view.logged_at);
            if !may_lack_records && !thefts.mark(&mut records, bailiwick_client::now()) {
                return Ok(None);
            }

            return Err(Failure::refused(
                "the answer is withheld",
                "an earlier release wrote it, and it does not take a declared theft into account",
                format!(
                    "have the recipient's operator run `bailiwick disclose package {} --records {} --out FOLDER`",
                    view.id,
                    kept.join(RECORDS).display()
                ),
            ));
        };

        let (earlier, later) = declared
            .into_iter()
            .partition(|theft| origin.thefts.contains(theft));
        let thefts = Thefts { earlier, later };
        let digest = sha256(&serde_json::to_vec(&thefts.later).for_file(kept)?);
        let has_new_doubt = thefts.mark_links(&mut findings.cover);
        let has_changed = thefts.mark(&mut records, origin.opened_by)
            || has_new_doubt
            || (may_lack_records && !findings.cover.may_lack_records);

        findings.cover.may_lack_records |= may_lack_records;
        Ok(has_changed.then(|| Self {
            folder: kept.join(format!("revised-{digest}")),
            records,
            findings,
            origin,
        }))
    }

    fn make<'a>(
        self,
        view: &RequestView,
        only_for: Option<&'a AuthorityCertificate>,
    ) -> Result<Package<'a>, Failure> {
        let heading = Heading {
            written_at: bailiwick_client::now(),
            ..self.origin.heading
        };
        let made = crate::gate::package(
            &heading,
            &self.findings.cover,
            self.origin.language,
            &view.id.to_string(),
            &self.origin.salt,
            self.records,
        )
        .for_file(&self.folder)?;

        Ok(Package {
            records: made.records,
            files: made.files,
            escaped: made.escaped,
            only_for,
            findings: self.findings,
        })
    }
}

/// Returns the folder with the version of the package in `kept` that may be handed out now. It logs
/// and writes a new version if a theft requires one, so calls for one package must not overlap.
///
/// # Errors
/// [`Failure`] when the vaults do not answer, or a new version is needed and cannot be written.
pub async fn current_package(
    cluster: &Cluster,
    view: &RequestView,
    kept: &Path,
) -> Result<PathBuf, Failure> {
    let findings = optional(std::fs::read(kept.join(FINDINGS)))
        .for_file(kept)?
        .and_then(|bytes| serde_json::from_slice::<Findings>(&bytes).ok());
    let follows_search = findings.is_some_and(|found| !found.cover.links.records.is_empty());
    Retractions::for_answer(cluster, view, follows_search).await?;

    let declared = read_declared(cluster, view).await?;
    let Some(revision) = Revision::read(kept, view, declared)? else {
        return Ok(kept.to_owned());
    };

    let folder = revision.folder.clone();
    if folder.join(MANIFEST).try_exists().for_file(&folder)? {
        return Ok(folder);
    }

    // An interrupted attempt may have left some files.
    optional(std::fs::remove_dir_all(&folder)).for_file(&folder)?;
    let certificate = match revision.findings.certificate.clone() {
        Some(der) => Some(AuthorityCertificate::of_order(
            &[der],
            bailiwick_client::now(),
        )?),
        None => None,
    };

    let package = revision.make(view, certificate.as_ref())?;
    let jurisdiction = view.request.jurisdiction;
    log_answer(cluster, jurisdiction, view.id, package.manifest())
        .await
        .or_fail("could not log the answer")?;
    package.write_served(&folder)?;
    Ok(folder)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::theft::{Sender, Theft};
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::SubjectPseudonym;

    use super::super::tests::profile;
    use super::super::{Answer, AnswerOptions, Kept};
    use super::*;

    const SAVED: &str = r#"{"record":"0b1c","kind":"ip","value":"192.0.2.7","at":"2020-12-01T08:00:00Z","stored_from":"2020-12-01T07:59:00Z","stored_until":"2020-12-01T08:12:00Z"}"#;

    fn is_marked(package: &Package<'_>) -> bool {
        let file = package.files.iter().find(|file| file.name == RECORDS);
        let records: Vec<AnswerRecord> =
            serde_json::from_slice(&file.expect("the records").bytes).expect("JSON");
        records[0].suspect
    }

    #[test]
    fn an_answer_made_after_a_declaration_marks_records_opened_before_it() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let file = folder.path();
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let since = Timestamp::parse_rfc3339("2020-12-01T08:05:00Z")?;
        let theft = Theft::new(Sender::Backend, name("backend-1"), since);
        let declared = vec![DeclaredTheft::new(theft, view.logged_at)];
        let mut answer =
            Answer::prepare(&profile(file), &view, &AnswerOptions::default()).expect("an answer");

        let saved = Kept { file, text: SAVED };
        let serve = |answer: &Answer, folder: &str| {
            let package = answer.make(&saved).expect("a package");
            package.write_served(&file.join(folder)).expect("written");
            is_marked(&package)
        };

        let revision = |folder: &str| Revision::read(&file.join(folder), &view, declared.clone());

        // A package that is kept for the console is written again.
        assert!(!serve(&answer, "before"));
        let revised = revision("before").expect("read").expect("a revision");
        assert!(is_marked(&revised.make(&view, None).expect("a package")));

        // The command line writes it from the saved records, and that package needs no revision.
        answer.set_thefts(declared.clone(), &view);
        assert!(serve(&answer, "after"));
        assert!(revision("after").expect("read").is_none());

        // A package of an earlier release cannot be written again, so it is withheld.
        std::fs::remove_file(file.join("before").join(FINDINGS))?;
        assert!(revision("before").is_err());
        Ok(())
    }

    #[test]
    fn an_empty_answer_from_the_time_of_a_theft_has_a_reservation() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let file = folder.path();
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let theft = Theft::new(Sender::Backend, name("backend-1"), Timestamp(0));
        let declared = vec![DeclaredTheft::new(theft, view.logged_at)];
        let mut answer =
            Answer::prepare(&profile(file), &view, &AnswerOptions::default()).expect("an answer");
        let nothing = Kept { file, text: "" };

        let kept = file.join("kept");
        let package = answer.make(&nothing).expect("a package");
        assert!(!package.findings.cover.may_lack_records);

        package.write_served(&kept).expect("written");
        let revised = Revision::read(&kept, &view, declared.clone()).expect("read");
        assert!(revised.expect("a revision").findings.cover.may_lack_records);

        // Opening the records after the declaration does not change the selection.
        answer.set_thefts(declared, &view);
        answer.expect_fresh_records();
        assert!(answer.theft_warning().is_some());

        let package = answer.make(&nothing).expect("a package");
        assert!(package.findings.cover.may_lack_records);
        Ok(())
    }
}
