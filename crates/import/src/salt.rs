//! Keeps the random salt from which an import derives the ids of IP addresses, in `<FILE>.salt`.
//!
//! An edge that conceals addresses recognises a repeated one only by its id. That id must not depend
//! on the file's content, not even through its digest, or it would test guesses.

use std::io::ErrorKind;
use std::path::Path;

use bailiwick_daemon::files::replace;
use bailiwick_types::Digest;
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

/// Returns the salt of an earlier import of `file`, or saves and returns `fresh`. A file with another
/// `digest` or other `options` gets a new salt, because a reused id would hide a changed record.
///
/// # Errors
/// Returns the I/O error if the salt cannot be read or saved.
pub fn load_or_save(
    file: &Path,
    digest: Digest,
    options: String,
    fresh: Digest,
) -> std::io::Result<Digest> {
    let path = beside(file, ".salt");
    let saved = match std::fs::read(&path) {
        Ok(bytes) => serde_json::from_slice::<SavedSalt>(&bytes).ok(),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    if let Some(saved) = saved.filter(|saved| saved.digest == digest && saved.options == options) {
        return Ok(saved.salt);
    }
    let saved = SavedSalt {
        digest,
        options,
        salt: fresh,
    };
    replace(&path, &serde_json::to_vec(&saved)?)?;
    Ok(fresh)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::collections::BTreeSet;

    use super::*;
    use crate::source::Source;

    #[test]
    fn a_salt_lasts_until_the_file_or_its_options_change() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("logins.csv");
        let runs = [(1, ""), (1, ""), (2, ""), (2, "+01:00"), (2, "+01:00")];
        let salts = (1..).zip(runs).map(|(run, (content, options))| {
            let [digest, fresh] = [content, run].map(|byte| Digest([byte; 32]));
            load_or_save(&file, digest, options.to_owned(), fresh)
                .unwrap()
                .0[0]
        });
        assert_eq!(Vec::from_iter(salts), [1, 1, 3, 4, 4]);
    }

    #[test]
    fn the_id_of_an_address_depends_only_on_its_place_and_the_salt() {
        const OWN: &str = "0bd4f521-4813-8952-712e-9584ef9db8e5";
        let ids = |address: &str, salt: u8| {
            let ip =
                format!(r#""account":"a","ip":{{"address":"{address}","seen_at":1795503600}}"#);
            let phone =
                r#""account":"a","phone":{"number":"+33612345678","confirmed_at":1795503600}"#;
            // All records are on one line.
            let text = format!(r#"[{{{ip}}},{{{ip}}},{{{phone}}},{{"id":"{OWN}",{ip}}}]"#);
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(file.path(), text).unwrap();
            let source = Source::open(file.path())
                .unwrap()
                .with_salt(Digest([salt; 32]));
            Vec::from_iter(source.map(|line| line.unwrap().record.unwrap().id))
        };
        let first = ids("192.0.2.7", 1);
        assert_eq!(first[2..], [None, Some(OWN.to_owned())]);
        assert_eq!(first, ids("192.0.2.8", 1));
        let other_salt = ids("192.0.2.7", 2);
        let distinct: BTreeSet<_> = first[..2]
            .iter()
            .chain(&other_salt[..2])
            .flatten()
            .collect();
        assert_eq!(distinct.len(), 4);
    }
}
