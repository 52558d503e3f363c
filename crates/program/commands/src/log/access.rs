//! `bailiwick log access`: shows who read orders and answers, from a service's access log or a copy
//! of it, and checks the log's chain of digests.

use std::path::PathBuf;

use bailiwick_api::moment::Moment;
use bailiwick_daemon::access::{AccessEntry, AccessLog};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal;
use bailiwick_types::{Digest, Timestamp};
use clap::Args;

use crate::output::{Output, counted, printable};

/// `bailiwick log access`.
#[derive(Clone, Debug, Args)]
pub struct AccessOptions {
    /// The folder `access-log` of an approver, a desk or a recipient, or a copy of it.
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// Show only this person's entries.
    #[arg(long, value_name = "NAME")]
    pub person: Option<String>,
    /// Show only the entries about this request, arrival or hold: its id, or the first digits of
    /// it.
    #[arg(long, value_name = "ID")]
    pub request: Option<String>,
    /// Show only the entries from this time on (RFC 3339).
    #[arg(long, value_name = "TIME", value_parser = Timestamp::parse_rfc3339)]
    pub from: Option<Timestamp>,
    /// Fail unless the log has the entry with this digest, such as the last one of an earlier
    /// audit.
    #[arg(long, value_name = "DIGEST")]
    pub contains: Option<Digest>,
}

impl AccessOptions {
    fn selects(&self, entry: &AccessEntry) -> bool {
        let access = &entry.access;
        let is_about = |id: &String| {
            let id = id.to_lowercase();
            let object = access.object.to_lowercase();
            object
                .split('/')
                .any(|part| part.len() > 2 && part.starts_with(&id))
        };
        self.person
            .as_ref()
            .is_none_or(|person| *person == access.person)
            && self.request.as_ref().is_none_or(is_about)
            && self.from.is_none_or(|from| Moment(from) <= entry.at)
    }
}

/// Prints the selected entries, one on each line.
///
/// # Errors
/// [`Failure`] when the folder has no log, or the log was changed.
pub(super) fn run(options: &AccessOptions, output: Output) -> Result<(), Failure> {
    let mut is_contained = options.contains.is_none();
    let report = AccessLog::new(options.folder.clone())
        .read(|entry, digest| {
            is_contained |= options.contains == Some(digest);
            if options.selects(&entry) {
                output.line(&entry, || describe(&entry));
            }
        })
        .for_file(&options.folder)?;

    let Some(last) = report.last else {
        return Err(Failure::usage(
            format!("{} has no access log", options.folder.display()),
            "it contains no entry in a file such as 2026-12.ndjson",
            "give the folder access-log from the service's data folder",
        ));
    };

    let missing = (!is_contained).then(|| "no entry has the digest of --contains".to_owned());
    if let Some(fault) = report.fault.or(missing) {
        return Err(Failure::refused(
            "the access log was changed or is incomplete",
            fault,
            "ask for a complete copy, and compare it with the `access` lines of the service's own log",
        ));
    }

    if report.lacks_start {
        terminal::note("the log continues from earlier files that are not in this folder");
    }

    let entries = counted(report.entries, "entry", "entries");
    terminal::note(&format!(
        "the chain of {entries} is unbroken, and ends with {last}"
    ));
    Ok(())
}

fn describe(entry: &AccessEntry) -> String {
    let access = &entry.access;
    printable(&format!(
        "{}  {:16}  {:12}  {:15}  {}",
        Timestamp::from_seconds(entry.at.0.seconds()),
        access.person,
        access.role,
        access.action,
        access.object
    ))
}

#[cfg(test)]
mod tests {
    use bailiwick_daemon::access::Access;

    use super::*;

    #[test]
    fn a_shortened_log_lacks_the_digest_of_an_earlier_audit() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let mut options = AccessOptions {
            folder: folder.path().to_owned(),
            person: Some("ada".to_owned()),
            request: Some("DE01".to_owned()),
            from: None,
            contains: None,
        };
        assert!(run(&options, Output::default()).is_err(), "it is empty");

        let log = AccessLog::new(options.folder.clone());
        for (person, object) in [("ada", "FR/de0123"), ("ben", "FR/de0123"), ("ada", "DE/ab")] {
            log.record(Access::new(person, "clerk", "read-order", object))?;
        }

        let mut selected = Vec::new();
        options.contains = log
            .read(|entry, _| selected.push(options.selects(&entry)))?
            .last;
        assert_eq!(selected, [true, false, false]);
        assert!(run(&options, Output::default()).is_ok());

        for path in bailiwick_daemon::files::entries(folder.path())? {
            let text = std::fs::read_to_string(&path)?;
            std::fs::write(
                &path,
                text.split_inclusive('\n').take(2).collect::<String>(),
            )?;
        }

        assert!(run(&options, Output::default()).is_err());
        Ok(())
    }
}
