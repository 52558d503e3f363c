//! The first pass over a file, which runs before anything is sent. It checks that the whole file
//! can be read and that its ids are record ids, counts the rows, detects rounded account ids and
//! columns that cannot be true, and works out how to interpret the times.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use bailiwick_api::edge::FieldErrorCode;
use bailiwick_client::normalise::parse_record_id;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_types::Digest;
use bailiwick_types::account::{number_or_address, plain};
use sha2::{Digest as _, Sha256};

use super::fault::FileFault;
use super::rounded::{LongIds, Rounding};
use super::soundness::Soundness;
use super::source::{Reading, Source};
use super::times::{TimeForms, TimeOptions, Times};

/// The results of the first pass over a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Survey {
    /// SHA-256 of the file's content.
    pub digest: Digest,
    /// The number of rows.
    pub rows: u64,
    /// The number of further rows that `--only` leaves out.
    pub left_out: u64,
    /// The kind of program that has rounded the file's account ids, if any has.
    pub rounding: Option<Rounding>,
    /// The rules for interpreting the file's times.
    pub times: Times,
    /// The number of records that have no id.
    pub without_id: u64,
    /// The number of records whose account id is a phone number or an IP address.
    pub guessable_accounts: u64,
    /// Whether a record has a phone number.
    pub has_numbers: bool,
    /// Whether a record has an IP address.
    pub has_addresses: bool,
    /// The number of rows which state that an account has no phone number.
    pub without_number: u64,
}

/// Runs the first pass over a whole file. `reading.times` is not set yet, because this pass
/// determines it.
///
/// # Errors
/// Returns a usage [`Failure`] that names the ambiguous line.
pub fn survey(path: &Path, reading: &Reading, options: &TimeOptions) -> Result<Survey, Failure> {
    check_is_file(path)?;
    let digest = digest(path).for_file(path)?;
    let mut rows = 0;
    let mut foreign_ids = 0;
    let mut without_id = 0;
    let mut without_number = 0;
    let mut guessable_accounts = 0;
    let mut has_numbers = false;
    let mut has_addresses = false;

    let mut first_line = None;
    let mut accounts = LongIds::default();
    let mut forms = TimeForms::default();
    let mut soundness = Soundness::default();
    let mut source = Source::open_as(path, reading)?;
    for line in &mut source {
        let mut line = line.map_err(|fault| fault.of(path))?;
        rows += 1;
        first_line.get_or_insert(line.number);
        soundness.add(&line);

        if let Ok(record) = &mut line.record {
            forms.add(line.number, record);
            accounts.add(&record.account);
            has_numbers |= record.phone.is_some();
            has_addresses |= record.ip.is_some();
            if reading.mapping.has_numbers() {
                let phone = record.phone.as_ref();
                without_number += u64::from(phone.is_some_and(|phone| phone.number.is_empty()));
            }
            without_id += u64::from(record.id.is_none());
            guessable_accounts += u64::from(number_or_address(&record.account).is_some());
            foreign_ids += u64::from(record.id.as_deref().is_some_and(is_foreign));
        }
    }

    let left_out = source.left_out();
    if rows == 0 && left_out > 0 {
        let cause = "no row has the values that --only names";
        return Err(FileFault::new(1, cause, "correct the heading or the value").of(path));
    }

    let has_refused_rows = source.table().is_some_and(|table| table.has_refused_rows);
    soundness
        .check(&reading.mapping, has_refused_rows)
        .map_err(|fault| fault.of(path))?;

    if let Some(line) = first_line
        && foreign_ids == rows
        && !reading.mapping.has_numbers()
    {
        let cause = "none of the file's ids is a record id: record ids are UUIDs";
        let remedy = "leave the ids out, for example with --map 'id=': the records then get \
                      random ones";
        return Err(FileFault::new(line, cause, remedy).of(path));
    }

    Ok(Survey {
        digest,
        rows,
        left_out,
        without_id,
        guessable_accounts,
        has_numbers,
        has_addresses,
        without_number,
        rounding: accounts.rounding(),
        times: forms
            .settle(options, reading.mapping.phone_time())
            .map_err(|fault| fault.of(path))?,
    })
}

/// Refuses a pipe or device, which can be read only once. A folder passes this check, so that the
/// operating system reports that error.
fn check_is_file(path: &Path) -> Result<(), Failure> {
    let kind = path.metadata().for_file(path)?.file_type();
    if kind.is_file() || kind.is_dir() {
        Ok(())
    } else {
        Err(Failure::usage(
            format!("could not import {}: nothing was sent", path.display()),
            "this is a pipe or a device, and an import has to read its file twice",
            "save the data as a file, and import that",
        ))
    }
}

/// Returns whether an id is not a record id at all, such as a database's row number.
fn is_foreign(id: &str) -> bool {
    parse_record_id(plain(id)).is_err_and(|error| error.code == FieldErrorCode::Form)
}

/// Computes the SHA-256 of a file's content.
///
/// # Errors
/// Returns the I/O error if the file cannot be read.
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
