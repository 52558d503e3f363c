//! The first pass over a file, before anything is sent: whether all of it can be read, how many
//! rows it has, what has rounded its account ids, whether its ids are records' ids, and
//! what its times mean.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use bailiwick_api::edge::FieldErrorCode;
use bailiwick_client::normalise::parse_record_id;
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_types::Digest;
use bailiwick_types::account::plain;
use sha2::{Digest as _, Sha256};

use super::fault::FileFault;
use super::rounded::{LongIds, Rounding};
use super::source::{Reading, Source};
use super::times::{TimeForms, TimeOptions, Times};

/// What the first pass has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Survey {
    /// SHA-256 of its content.
    pub digest: Digest,
    /// Its rows.
    pub rows: u64,
    /// What has rounded its account ids.
    pub rounding: Option<Rounding>,
    /// How its times are read.
    pub times: Times,
}

/// Reads a file to its end. `reading` does not know yet how its times are read.
///
/// # Errors
/// [`Failure`] (usage) names the line that is ambiguous.
pub fn survey(path: &Path, reading: &Reading, options: &TimeOptions) -> Result<Survey, Failure> {
    check_is_file(path)?;
    let digest = digest(path).for_file(path)?;
    let (mut rows, mut foreign_ids, mut first_line) = (0, 0, None);
    let mut accounts = LongIds::default();
    let mut forms = TimeForms::default();
    for line in Source::open_as(path, reading)? {
        let mut line = line.map_err(|fault| fault.of(path))?;
        rows += 1;
        first_line.get_or_insert(line.number);
        if let Ok(record) = &mut line.record {
            forms.add(line.number, record);
            accounts.add(&record.account);
            foreign_ids += u64::from(record.id.as_deref().is_some_and(is_foreign));
        }
    }
    if let Some(line) = first_line
        && foreign_ids == rows
    {
        let cause = "none of the file's ids is a record id: record ids are UUIDs";
        let remedy = "leave the ids out, for example with --map 'id=': the records then get ids \
                      derived from their content";
        return Err(FileFault::new(line, cause, remedy).of(path));
    }
    Ok(Survey {
        digest,
        rows,
        rounding: accounts.rounding(),
        times: forms.settle(options).map_err(|fault| fault.of(path))?,
    })
}

/// Refuses what can be read only once. Why a folder cannot be read at all, the system says.
fn check_is_file(path: &Path) -> Result<(), Failure> {
    let kind = path.metadata().for_file(path)?.file_type();
    match kind.is_file() || kind.is_dir() {
        true => Ok(()),
        false => Err(Failure::usage(
            format!("could not import {}: nothing was sent", path.display()),
            "this is a pipe or a device, and an import has to read its file twice",
            "save the data as a file, and import that",
        )),
    }
}

/// Whether an id is of something else than a record, such as a database's number of the row.
fn is_foreign(id: &str) -> bool {
    parse_record_id(plain(id)).is_err_and(|error| error.code == FieldErrorCode::Form)
}

/// SHA-256 of a file's content.
///
/// # Errors
/// The disk's error.
pub fn digest(path: &Path) -> std::io::Result<Digest> {
    let mut file = File::open(path)?;
    let mut hasher = Sha256::new();
    let mut piece = vec![0; 1 << 16];
    loop {
        match file.read(&mut piece)? {
            0 => return Ok(Digest(hasher.finalize().into())),
            read => hasher.update(&piece[..read]),
        }
    }
}
