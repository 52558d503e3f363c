//! Builds the package of an answer: the disclosed records, sorted by account, in machine-readable
//! and printable form, with a letter and a manifest.
//!
//! ```text
//! records.csv     a line for each record
//! records.json    the same, with everything that is known of each
//! answer.pdf      the letter, the records as tables, and a certificate of authenticity
//! manifest.json   the sender, recipient, time and means of delivery, and the other files with their
//!                 sizes and SHA-256 hashes
//! ```
//! The same heading, records and salt always give identical files.

use std::collections::BTreeSet;

use bailiwick_envelope::tags::sha256;
use bailiwick_types::Digest;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::compat::NOT_KNOWN;
use crate::confirmations;
use crate::cover::{Cover, Period};
use crate::elsewhere;
use crate::heading::Heading;
use crate::language::Language;
use crate::order::print_package;
pub use crate::readable::ListedFile;
pub use crate::record::{AccountName, AnswerRecord};
use crate::{repetitions, users};

/// The identifier of the package format that this version writes.
pub const FORMAT: &str = "bailiwick-answer-1";
/// The name of the manifest, which lists the other files.
pub const MANIFEST: &str = "manifest.json";
/// The means of delivery that a manifest states if the provider names none.
const DELIVERY: &str = "electronic files, sent by the provider to the authority";

/// A record as `records.json` lists it.
#[derive(Serialize)]
struct ListedRecord<'a> {
    #[serde(flatten)]
    record: &'a AnswerRecord,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    period_uncertain: bool,
    /// Every row has this, so that an answer that is written again from the file states it too.
    #[serde(skip_serializing_if = "Option::is_none")]
    unreadable_records: Option<usize>,
}

/// A time of storage whose data may be lost, as the manifest lists it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedLoss {
    /// The start, in UTC.
    pub stored_from: String,
    /// The end, in UTC.
    pub stored_until: String,
}

/// A file of the package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// The file's name.
    pub name: &'static str,
    /// The file's contents.
    pub bytes: Vec<u8>,
}

/// The contents of a package's `manifest.json`, which lists the package's other files with their
/// hashes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The package format, always [`FORMAT`].
    pub format: String,
    /// The request that was answered.
    pub request: String,
    /// The authority's file number.
    pub reference: String,
    /// The provider's name and address, line by line. This and the next three fields may be empty
    /// in a stored manifest.
    #[serde(default)]
    pub sender: Vec<String>,
    /// The authority's name and address, line by line.
    #[serde(default)]
    pub recipient: Vec<String>,
    /// When the package was made and became available for delivery, in UTC.
    #[serde(default)]
    pub available_from: String,
    /// The means by which the package is delivered.
    #[serde(default)]
    pub delivery: String,
    /// A salt of 64 hexadecimal digits, known only to the sender and the authority. The audit log
    /// contains the manifest's hash. Without the salt, a reader of the log could try every phone
    /// number until the hash matches.
    pub salt: String,
    /// The package's files, except for the manifest itself.
    pub files: Vec<ListedFile>,
    /// The losses because of which the records may be incomplete or out of date.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub possible_losses: Vec<ListedLoss>,
}

/// An error while building a package.
#[derive(Debug, thiserror::Error)]
pub enum PackageError {
    /// The records could not be written as CSV.
    #[error("records.csv: {0}")]
    Csv(#[from] csv::Error),
    /// The records or the manifest could not be written as JSON.
    #[error("records.json: {0}")]
    Json(#[from] serde_json::Error),
}

/// The files of an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Package {
    /// The files, with the manifest last.
    pub files: Vec<File>,
    /// The number of records in the package.
    pub records: usize,
    /// The characters that `answer.pdf` shows as escapes; see [`crate::pdf::warning`].
    pub escaped: BTreeSet<char>,
}

/// Builds the package of an answer. The records are sorted by account, user, kind and time.
///
/// # Errors
/// Returns [`PackageError`] if a file cannot be serialised.
#[deprecated(note = "only `bailiwick_casework::gate` writes to an authority")]
pub fn package(
    heading: &Heading,
    cover: &Cover,
    language: Language,
    request: &str,
    salt: &Digest,
    records: Vec<AnswerRecord>,
) -> Result<Package, PackageError> {
    let mut records = confirmations::separate(records);
    records.sort_by_cached_key(|record| {
        (
            record.account.clone(),
            record.account_deleted_at.is_none(),
            record.account_deleted_at.clone(),
            record.kind.clone(),
            // Without its zone, a whole second sorts before its fractions.
            record.at.trim_end_matches('Z').to_owned(),
        )
    });

    users::share_deletions(&mut records);
    let records = repetitions::merge(confirmations::merge(records));
    let listed: Vec<ListedRecord<'_>> = records
        .iter()
        .map(|record| ListedRecord {
            record,
            period_uncertain: record.has_uncertain_period(cover),
            unreadable_records: Some(cover.unreadable_records).filter(|count| *count > 0),
        })
        .collect();

    let file = |name, bytes| File { name, bytes };
    let mut files = vec![
        file("records.csv", to_csv(&records, cover)?),
        file("records.json", to_json(&listed)?),
    ];
    let certified: Vec<ListedFile> = files.iter().map(manifest_entry).collect();
    let printed = print_package(heading, cover, language, request, &records, &certified);
    files.push(file("answer.pdf", printed.bytes));

    let manifest = Manifest {
        format: FORMAT.to_owned(),
        request: request.to_owned(),
        reference: heading.reference.clone(),
        sender: heading.sender.clone(),
        recipient: heading.authority.lines().map(str::to_owned).collect(),
        available_from: heading.written_at.to_string(),
        delivery: cover
            .delivery
            .clone()
            .unwrap_or_else(|| DELIVERY.to_owned()),
        salt: salt.to_string(),
        files: files.iter().map(manifest_entry).collect(),
        possible_losses: cover.losses.iter().map(listed_loss).collect(),
    };
    files.push(file(MANIFEST, to_json(&manifest)?));

    Ok(Package {
        files,
        records: records.len(),
        escaped: printed.escaped,
    })
}

fn listed_loss(loss: &Period) -> ListedLoss {
    ListedLoss {
        stored_from: loss.from.to_string(),
        stored_until: loss.to.to_string(),
    }
}

fn manifest_entry(file: &File) -> ListedFile {
    ListedFile {
        name: file.name.to_owned(),
        bytes: file.bytes.len() as u64,
        sha256: sha256(&file.bytes).to_string(),
    }
}

fn to_json<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, serde_json::Error> {
    let mut bytes = serde_json::to_vec_pretty(value)?;
    bytes.push(b'\n');
    Ok(bytes)
}

/// Escapes a CSV cell with an apostrophe if a spreadsheet would otherwise treat it as a formula. A
/// text that begins with an apostrophe gets one too, or `'@eve` and `@eve` would look the same.
fn escape_cell(text: &str) -> String {
    if text.starts_with(['=', '+', '-', '@', '\t', '\r', '\'']) {
        format!("'{text}")
    } else {
        text.to_owned()
    }
}

/// The head of a column, and the function that returns a record's cell in it.
type Column = (&'static str, fn(&AnswerRecord) -> Option<String>);

/// The last columns of `records.csv`. Each is there only if a record has a value for it.
const LATER_COLUMNS: &[Column] = &[
    ("last_confirmed_at", |record| {
        Some(record.last_confirmation.clone()?.at)
    }),
    ("last_record", |record| {
        Some(record.last_confirmation.clone()?.record)
    }),
    ("last_stored_from", |record| {
        record.last_confirmation.clone()?.stored_from
    }),
    ("last_stored_until", |record| {
        record.last_confirmation.clone()?.stored_until
    }),
    ("account_deleted_at", |record| {
        record.account_deleted_at.clone()
    }),
    ("earlier_account_deleted_at", |record| {
        record.earlier_account_deleted_at.clone()
    }),
    ("doubtful_end", |record| {
        Some(record.doubt.clone()?.doubtful_end)
    }),
    ("doubtful_because", |record| {
        Some(record.doubt.as_ref()?.doubtful_because.as_str().to_owned())
    }),
    ("ended_by", |record| record.doubt.clone()?.ended_by),
];

fn to_csv(records: &[AnswerRecord], cover: &Cover) -> Result<Vec<u8>, PackageError> {
    let mut writer = csv::Writer::from_writer(Vec::new());

    // Optional columns come last, so that the other columns have the same position in every answer.
    let is_found = records.iter().any(|record| record.found_by.is_some());
    let heads = [
        "account",
        "kind",
        "value",
        "port",
        "transport",
        "event",
        "at",
        "accuracy_ms",
        "record",
    ];

    let has_periods = records.iter().any(|record| record.from.is_some());
    let periods = has_periods.then_some(["from", "until", "at_least_until"]);
    let has_storage = records.iter().any(|record| record.stored_from.is_some());
    let storage = has_storage.then_some(["stored_from", "stored_until"]);
    let has_suspects = records.iter().any(|record| record.suspect);
    let is_uncertain = |record: &AnswerRecord| record.has_uncertain_period(cover);
    let has_uncertain = records.iter().any(is_uncertain);
    let looked_up = elsewhere::columns(records);

    let later_columns: Vec<_> = LATER_COLUMNS
        .iter()
        .filter(|(_, cell)| records.iter().any(|record| cell(record).is_some()))
        .collect();
    let optional = is_found
        .then_some("found_by")
        .into_iter()
        .chain(periods.into_iter().flatten())
        .chain(storage.into_iter().flatten())
        .chain(has_suspects.then_some("suspect"))
        .chain(has_uncertain.then_some("period_uncertain"))
        .chain(looked_up.iter().map(|(name, _)| *name))
        .chain(later_columns.iter().map(|(head, _)| *head));
    writer.write_record(heads.into_iter().chain(optional))?;

    for record in records {
        let or_empty = |text: &Option<String>| text.clone().unwrap_or_default();
        let cells = [
            escape_cell(&record.account),
            record.kind.clone(),
            escape_cell(&record.value),
            record.port.map(|port| port.to_string()).unwrap_or_default(),
            or_empty(&record.transport),
            or_empty(&record.event),
            record.at.clone(),
            record
                .accuracy_ms
                .map(|ms| ms.to_string())
                .unwrap_or_default(),
            record.record.clone(),
        ];

        let found_by = is_found.then(|| escape_cell(&or_empty(&record.found_by)));
        let period = has_periods
            .then(|| [&record.from, &record.until, &record.at_least_until].map(or_empty));
        let stored = has_storage.then(|| [&record.stored_from, &record.stored_until].map(or_empty));
        let optional = found_by
            .into_iter()
            .chain(period.into_iter().flatten())
            .chain(stored.into_iter().flatten())
            .chain(has_suspects.then(|| record.suspect.to_string()))
            .chain(has_uncertain.then(|| is_uncertain(record).to_string()))
            .chain(looked_up.iter().map(|(_, cell)| cell(&record.elsewhere)))
            .chain(
                later_columns
                    .iter()
                    .map(|(_, cell)| cell(record).unwrap_or_default()),
            );
        writer.write_record(cells.into_iter().chain(optional))?;
    }

    writer
        .into_inner()
        .map_err(|error| csv::Error::from(error.into_error()).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_accounts_never_share_a_cell() {
        let cells = ["eve", "@eve", "'@eve", "''@eve"].map(escape_cell);
        assert_eq!(cells, ["eve", "'@eve", "''@eve", "'''@eve"]);
    }
}
