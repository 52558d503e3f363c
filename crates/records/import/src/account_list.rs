//! Finds the accounts behind pseudonyms in the messenger's own list of accounts. A pseudonym cannot
//! be reversed, so this computes the pseudonym of each listed account with the key, and compares.
//!
//! ```text
//! one account a line, or a table (CSV) with a column `account`, `Konto`, `compte` or the like
//! ```
//!
//! The list is read once, line by line, until all subjects are found. It is not stored.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Cursor, Read};
use std::iter::once;
use std::path::Path;
use std::sync::Arc;

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::SubjectPseudonym;
use bailiwick_types::account::{plain, spellings};
use csv::StringRecord;
use flate2::bufread::MultiGzDecoder;

use crate::cells::{CellForm, CellRows, SEPARATORS, first_row, line_ends};
use crate::columns::{Column, Field, Mapping, folded};
use crate::fault::{FaultKind, FileFault};
use crate::table::{check_value, first_lines, named_separator};
use crate::text::{self, Text};

/// The separator for a list with one account per line. This byte never occurs in UTF-8, so no line
/// is split.
const NONE: u8 = 0xff;
/// The maximum size of an uploaded list after unpacking. It allows for three million UUIDs.
const UNPACKED_BYTES: u64 = 128 << 20;
/// The headings that are accepted if a table has no column `account`, the most specific first. They
/// are [`folded`]. A wrong column can miss an account, but cannot name a wrong one.
const OTHER_HEADINGS: [&str; 20] = [
    "accountid",
    "kontoid",
    "kontokennung",
    "idcompte",
    "idducompte",
    "identifiantducompte",
    "accounts",
    "konto",
    "konten",
    "benutzerkonto",
    "nutzerkonto",
    "compte",
    "comptes",
    "userid",
    "benutzerid",
    "nutzerid",
    "identifiant",
    "username",
    "benutzername",
    "nomdutilisateur",
];

/// A function that finds the column with the accounts in a row of headings.
type FindColumn = fn(&StringRecord) -> Option<usize>;

fn account_column(cells: &StringRecord) -> Option<usize> {
    cells
        .iter()
        .position(|cell| Mapping::default().column(cell) == Column::Holds(Field::Account))
}

/// Finds a column with one of the [`OTHER_HEADINGS`]. A single cell is not taken for a heading,
/// because it may be an account of that name.
fn other_column(cells: &StringRecord) -> Option<usize> {
    if cells.len() < 2 {
        return None;
    }
    let headings: Vec<String> = cells.iter().map(folded).collect();
    OTHER_HEADINGS
        .iter()
        .find_map(|known| headings.iter().position(|heading| heading == known))
}

/// The result of searching a list of accounts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Looked {
    /// The account id of each pseudonym that was found.
    pub accounts: BTreeMap<SubjectPseudonym, String>,
    /// How many lines were read.
    pub lines: u64,
}

/// Searches a list of accounts for those whose pseudonyms are in `asked`.
///
/// # Errors
/// Returns a usage [`Failure`], with the line number, if the file cannot be read or is not a list
/// of accounts.
pub fn look(
    file: &Path,
    key: &PseudonymKey,
    asked: BTreeSet<SubjectPseudonym>,
) -> Result<Looked, Failure> {
    let head = text::head(file, None).for_file(file)?;
    let text = text::open(file, None).for_file(file)?;
    ListForm::find(&head)
        .and_then(|form| search(text, form, key, asked))
        .map_err(|fault| {
            let what = format!("cannot use the accounts in {}", file.display());
            Failure::usage(what, fault.to_string(), fault.remedy)
        })
}

/// Searches an uploaded list, like [`look`].
///
/// # Errors
/// [`FileFault`] if `list` is not a list of accounts, or is larger than 128 MiB after unpacking.
pub fn look_in(
    list: Vec<u8>,
    key: &PseudonymKey,
    asked: BTreeSet<SubjectPseudonym>,
) -> Result<Looked, FileFault> {
    let list: Arc<[u8]> = decompress(list, UNPACKED_BYTES)?.into();
    let open = || Text::new(Box::new(Cursor::new(list.clone())), None);
    let fault = |error| FileFault::of_read(&error, 1);
    let head = open().and_then(text::head_of).map_err(fault)?;
    search(open().map_err(fault)?, ListForm::find(&head)?, key, asked)
}

/// Unpacks a list if it is compressed, and refuses it if it grows beyond `limit` bytes.
fn decompress(list: Vec<u8>, limit: u64) -> Result<Vec<u8>, FileFault> {
    if !list.starts_with(&text::GZIP) {
        return Ok(list);
    }

    let mut bytes = Vec::new();
    MultiGzDecoder::new(list.as_slice())
        .take(limit + 1)
        .read_to_end(&mut bytes)
        .map_err(|error| FileFault::of_read(&error, 1))?;

    if bytes.len() as u64 > limit {
        let cause = format!("the unpacked list is larger than {} MiB", limit >> 20);
        return Err(FileFault::new(
            1,
            cause,
            "use a shorter list that has all of the request's people, or `bailiwick request accounts`",
        ));
    }

    Ok(bytes)
}

fn search(
    text: Text,
    form: ListForm,
    key: &PseudonymKey,
    mut asked: BTreeSet<SubjectPseudonym>,
) -> Result<Looked, FileFault> {
    let mut looked = Looked::default();
    let mut cells = StringRecord::new();
    let mut rows = CellRows::below(form.heading, text, form.cells)
        .map_err(|error| FileFault::of_read(&error, form.heading))?;
    while !asked.is_empty()
        && let Some(line) = rows.read(&mut cells)?
    {
        looked.lines = line;
        let account = cells.get(form.column).unwrap_or_default();
        check_value(account, Field::Account, line)?;

        // Some exports put an apostrophe before each id.
        let unmarked = account.strip_prefix('\'');
        for spelling in once(account).chain(unmarked).flat_map(stored_spellings) {
            let subject = pseudonym(key, &spelling);
            if asked.remove(&subject) {
                looked.accounts.insert(subject, spelling);
            }
        }
    }

    Ok(looked)
}

/// Returns the spellings of an account id under which its records may be stored.
fn stored_spellings(account: &str) -> Vec<String> {
    // Take a shortcut for plain ASCII ids, which have only one spelling, because a list may have
    // millions.
    if account.is_ascii() && plain(account).len() == account.len() {
        vec![account.to_owned()]
    } else {
        spellings(account)
    }
}

/// The format of a list of accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ListForm {
    cells: CellForm,
    /// The index of the column with the accounts.
    column: usize,
    /// The line on which the heading ends, or 0 if there is no heading.
    heading: u64,
}

impl ListForm {
    /// Detects a list's format from its first lines.
    fn find(head: &str) -> Result<Self, FileFault> {
        let Some((line, text)) = first_lines(head).next() else {
            let remedy = "export the service's accounts again, one per line";
            return Err(FileFault::new(1, "the file is empty", remedy));
        };

        let table = |column: FindColumn| {
            first_lines(head).find_map(|(line, text)| {
                SEPARATORS
                    .into_iter()
                    .chain(named_separator(head))
                    .find_map(|separator| Self::from_heading(line, text, separator, column))
            })
        };

        if let Some(form) = Self::from_heading(line, text, NONE, account_column)
            .or_else(|| table(account_column))
            .or_else(|| table(other_column))
        {
            return Ok(form);
        }

        let first = text.lines().next().unwrap_or_default();
        if first.contains(SEPARATORS.map(char::from)) {
            let fault = FileFault::new(
                line,
                "there is no column `account`",
                "save it with one account per line below the heading `account`, or as CSV with a \
                 column `account`",
            );
            let kind = FaultKind::NoAccountColumn;
            Err(FileFault { kind, ..fault })
        } else {
            Ok(Self {
                cells: first_row(text, NONE).0,
                column: 0,
                heading: 0,
            })
        }
    }

    /// Returns the list's format if the first row of `text` is a heading with an account column.
    fn from_heading(line: u64, text: &str, separator: u8, column: FindColumn) -> Option<Self> {
        let (form, cells) = first_row(text, separator);
        Some(Self {
            cells: form,
            column: column(&cells)?,
            heading: line + line_ends(&cells),
        })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    /// Searches for `zoe` and `josé` in a list with this content.
    fn looked(text: &str) -> Result<Vec<String>, Failure> {
        let key = PseudonymKey::new(1, [1; 32]);
        let asked = ["zoe", "jos\u{e9}"].map(|account| pseudonym(&key, account));
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), text).unwrap();
        let mut found: Vec<String> = look(file.path(), &key, asked.into())?
            .accounts
            .into_values()
            .collect();
        found.sort();
        Ok(found)
    }

    #[test]
    fn people_are_found_in_every_form_of_a_list() {
        let both = ["jos\u{e9}", "zoe"].map(str::to_owned);
        for list in [
            "alice\nzoe\njos\u{e9}\nbob",
            "\u{feff}Account\r\n\r\n\"zoe\"\r\njose\u{301}\r\n",
            "id;account;name\n1;zoe;Zoe\n2;\"jos\u{e9}\";\"a \"\"name\"\"; and more\"\n3\n",
            "name,account\n\"Berlin, Zoe\",zoe\n5\" pipe,jos\u{e9}\n",
            "Users\n\nname,account\n\"Zoe\nBerlin\", \"zoe\"\n,jos\u{e9}\n",
            "'account';'name'\n'jos\u{e9}';'O''Hara; Jos\u{e9}'\n'zoe';\n",
            "user_id,name\n\"'zoe\",\"'Z\"\n\"'jos\u{e9}\",\"'J\"\n",
            "Konto;Name\r\nzoe;Zoe\r\njos\u{e9};J\r\n",
            "Export\nBenutzername;Konto-ID\nZ;zoe\nJ;jos\u{e9}\n",
            "Nom,Identifiant du compte\nZ,zoe\nJ,jos\u{e9}\n",
            "Konto,account\n1,zoe\n2,jos\u{e9}\n",
            "Unsere Kundschaft\nzoe\njos\u{e9}\n",
            "zoe\nkonto\njos\u{e9}\n",
        ] {
            assert_eq!(looked(list), Ok(both.to_vec()), "{list:?}");
        }

        assert_eq!(looked("alice\nbob\n"), Ok(Vec::new()));
    }

    #[test]
    fn an_uploaded_list_may_be_packed_or_have_a_byte_order_mark() {
        use std::io::Write;

        let key = PseudonymKey::new(1, [1; 32]);
        let text = "account;name\r\nalice;Alice\r\njos\u{e9};Jos\u{e9}\r\n";
        let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        packed.write_all(text.as_bytes()).unwrap();

        let packed = packed.finish().unwrap();
        for list in [
            text.as_bytes().to_vec(),
            packed.clone(),
            format!("\u{feff}{text}")
                .encode_utf16()
                .flat_map(u16::to_le_bytes)
                .collect(),
        ] {
            let looked = look_in(list, &key, [pseudonym(&key, "jos\u{e9}")].into()).unwrap();
            assert!(looked.accounts.values().eq(["jos\u{e9}"]));
        }

        let western = b"account\nalice\njos\xe9\n".to_vec();
        let fault = look_in(western, &key, BTreeSet::new()).unwrap_err();
        assert_eq!(
            fault.to_string(),
            "line 3: some characters are not valid UTF-8"
        );

        let length = text.len() as u64;
        assert!(decompress(packed.clone(), length).is_ok());
        assert!(decompress(packed, length - 1).is_err());
    }

    /// A file in the wrong format must cause an error, and not a report that the account is
    /// unknown.
    #[test]
    fn a_list_that_names_no_accounts_is_refused_with_its_line() {
        let long = format!("alice\n{}", "a".repeat(9 << 20));
        for (list, why) in [
            ("", "line 1: the file is empty"),
            ("id,name\n1,zoe\n", "line 1: there is no column `account`"),
            (
                "alice\n\"zoe\n",
                "line 2: a quoted value begins here and never ends",
            ),
            (&long[..], "line 2: the row is longer than 8 MiB"),
        ] {
            let refused = looked(list).unwrap_err();
            assert!(refused.why.starts_with(why), "{refused}");
        }
    }

    #[test]
    fn a_missing_column_is_told_apart_from_other_faults() {
        let key = PseudonymKey::new(1, [1; 32]);
        for (list, kind) in [
            ("id,name\n1,zoe\n", FaultKind::NoAccountColumn),
            ("", FaultKind::Other),
        ] {
            let fault = look_in(list.into(), &key, BTreeSet::new()).unwrap_err();
            assert_eq!(fault.kind, kind);
        }
    }
}
