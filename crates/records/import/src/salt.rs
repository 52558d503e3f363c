//! Keeps the random salt from which an import derives its records' ids, in `<FILE>.salt`.
//!
//! The vaults recognise a repeated record only by its id. That id must not depend on the file's
//! content, not even through its digest, or it would test guesses.

use std::io::{Error, ErrorKind};
use std::path::Path;

use bailiwick_client::normalise::format_record_id;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::files::{optional, replace};
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, RecordId};
use serde::{Deserialize, Serialize};

use super::refused::beside;

/// The content of a salt's file.
#[derive(Serialize, Deserialize)]
struct SavedSalt {
    /// SHA-256 of the imported file.
    digest: Digest,
    /// The options that affect how the file is read.
    options: String,
    salt: Digest,
}

/// Computes the id of the record at `position` in a file.
pub(crate) fn record_id(salt: &Digest, position: u64) -> String {
    let hash = sha256(&[&salt.0[..], &position.to_be_bytes()].concat());
    format_record_id(&RecordId(std::array::from_fn(|byte| hash.0[byte])))
}

fn read(file: &Path) -> std::io::Result<Option<SavedSalt>> {
    let reason = "the salt of its earlier import is damaged";
    optional(std::fs::read(beside(file, ".salt")))?
        .map(|bytes| serde_json::from_slice(&bytes))
        .transpose()
        .map_err(|_| Error::new(ErrorKind::InvalidData, reason))
}

/// Returns whether an earlier import read other content under the name `file`. The new content gets
/// a new salt, because the old one would hide a changed record.
pub fn has_changed(file: &Path, digest: Digest) -> bool {
    matches!(read(file), Ok(Some(saved)) if saved.digest != digest)
}

/// Returns the salt of an earlier import of the same content, if there was one. It is an error if
/// that import had other options: its salt would hide a changed record, and a new one would repeat
/// the others.
fn load(file: &Path, digest: Digest, options: &str) -> std::io::Result<Option<Digest>> {
    let reason = match read(file)?.filter(|saved| saved.digest == digest) {
        None => return Ok(None),
        Some(saved) if saved.options == options => return Ok(Some(saved.salt)),
        Some(saved) if saved.options.is_empty() => {
            "an earlier import read it without options".to_owned()
        }
        Some(saved) => format!(
            "an earlier import read it with other options ({})",
            saved.options
        ),
    };
    Err(Error::new(ErrorKind::InvalidData, reason))
}

/// Checks that an import of `file` would not store the records of an earlier one again.
///
/// # Errors
/// Returns a usage [`Failure`] that says how to go on, if a saved salt does not fit or cannot be
/// read.
pub fn check(file: &Path, digest: Digest, options: &str) -> Result<(), Failure> {
    let name = file.display();
    match load(file, digest, options) {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == ErrorKind::InvalidData => Err(Failure::usage(
            format!("nothing of {name} was imported"),
            format!("{error}, so this one would store that import's records again"),
            format!(
                "finish the earlier import unchanged if it was interrupted, and then import only its refused rows \
                 from {name}.refused.csv or .ndjson, with the options that they need. To store every row as a \
                 new record, delete {name}.salt"
            ),
        )),
        Err(error) => Err(Failure::file(&beside(file, ".salt"), &error)),
    }
}

/// Checks that a `file` with phone numbers has not changed. An ending by id would miss their copies.
///
/// # Errors
/// Returns a usage [`Failure`] that says how to go on.
pub fn check_numbers(file: &Path, digest: Digest) -> Result<(), Failure> {
    if !has_changed(file, digest) {
        return Ok(());
    }
    let name = file.display();
    Err(Failure::usage(
        format!("nothing of {name} was imported"),
        "it has changed since an earlier import, whose phone numbers would be stored again, and an \
         ending by id would miss the copies",
        format!(
            "remove the rows that are already stored, and then delete {name}.salt. A file for \
             --numbers can be imported any number of times"
        ),
    ))
}

/// Deletes a salt with which nothing was stored, so that it does not stop a corrected import.
///
/// # Errors
/// Returns the I/O error if the salt cannot be deleted.
pub fn discard(file: &Path) -> std::io::Result<()> {
    std::fs::remove_file(beside(file, ".salt"))
}

/// Returns the salt of an earlier import of the same content, or saves and returns `fresh`.
///
/// # Errors
/// Returns an error if the salt cannot be read or saved, or is for other `options`.
pub fn load_or_save(
    file: &Path,
    digest: Digest,
    options: String,
    fresh: Digest,
) -> std::io::Result<Digest> {
    if let Some(salt) = load(file, digest, &options)? {
        return Ok(salt);
    }
    let saved = SavedSalt {
        digest,
        options,
        salt: fresh,
    };
    replace(&beside(file, ".salt"), &serde_json::to_vec(&saved)?)?;
    Ok(fresh)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::collections::BTreeSet;

    use super::*;
    use crate::source::Source;

    #[test]
    fn new_content_gets_a_new_salt_but_other_options_stop_the_import() {
        const ZONE: &str = "UTC";
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("logins.csv");
        let salt = |content, options: &str, fresh| {
            let [digest, fresh] = [content, fresh].map(|byte| Digest([byte; 32]));
            let is_allowed = check(&file, digest, options).is_ok();
            let salt = load_or_save(&file, digest, options.to_owned(), fresh).ok();
            assert_eq!(is_allowed, salt.is_some());
            salt.map(|salt| salt.0[0])
        };

        let why = |content, options| {
            check(&file, Digest([content; 32]), options)
                .unwrap_err()
                .why
        };
        assert!(!has_changed(&file, Digest([1; 32])));

        let runs = [salt(1, "", 1), salt(1, ZONE, 2), salt(1, "", 3)];
        assert_eq!(runs, [Some(1), None, Some(1)]);
        assert!(why(1, ZONE).contains("without options"));

        let changed = [1, 2].map(|content| has_changed(&file, Digest([content; 32])));
        assert_eq!(changed, [false, true]);
        let accepted = [1, 2].map(|content| check_numbers(&file, Digest([content; 32])).is_ok());
        assert_eq!(accepted, [true, false]);

        let nights = [salt(2, "", 4), salt(2, "", 5), salt(3, ZONE, 6)];
        assert_eq!(nights, [Some(4), Some(4), Some(6)]);

        discard(&file).unwrap();
        assert_eq!(salt(1, ZONE, 5), Some(5));
        assert!(why(1, "").contains("with other options (UTC)"));

        std::fs::write(beside(&file, ".salt"), "{").unwrap();
        assert!(why(1, ZONE).contains("damaged"));
    }

    /// The salts of finished imports must give the same ids again.
    #[test]
    fn ids_are_those_of_earlier_releases() {
        let id = record_id(&Digest([1; 32]), 7);
        assert_eq!(id, "0bd4f521-4813-8952-712e-9584ef9db8e5");
    }

    #[test]
    fn an_id_depends_only_on_its_place_and_the_salt() {
        const OWN: &str = "0bd4f521-4813-8952-712e-9584ef9db8e5";
        let ids = |last: u8, salt: u8| {
            let ip = format!(
                r#""account":"a","ip":{{"address":"192.0.2.{last}","seen_at":1795503600}}"#
            );
            let phone = format!(
                r#""account":"a","phone":{{"number":"+3361234567{last}","confirmed_at":1795503600}}"#
            );

            // All records are on one line.
            let text = format!(r#"[{{{ip}}},{{{ip}}},{{{phone}}},{{"id":"{OWN}",{ip}}}]"#);
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(file.path(), text).unwrap();

            let source = Source::open(file.path())
                .unwrap()
                .with_salt(Digest([salt; 32]));
            Vec::from_iter(source.map(|line| line.unwrap().record.unwrap().id))
        };

        let both = ids(7, 1);
        assert_eq!(both[3].as_deref(), Some(OWN));
        assert_eq!(both, ids(8, 1));

        let other_salt = ids(7, 2);
        let distinct: BTreeSet<_> = both[..3].iter().chain(&other_salt[..3]).flatten().collect();
        assert_eq!(distinct.len(), 6);
    }
}
