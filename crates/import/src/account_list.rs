//! The service's own list of accounts. No pseudonym can be turned back, but whoever has the key computes those of all accounts,
//! and compares.
//!
//! ```text
//! one account a line, or a table (CSV) with a column `account`
//! ```
//! A list is read once, line by line, until everybody is found. It goes nowhere.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::SubjectPseudonym;
use bailiwick_types::account::{plain, spellings};
use csv::StringRecord;

use crate::cells::{CellForm, CellRows, SEPARATORS, first_row, line_ends};
use crate::columns::{Column, Field, Mapping};
use crate::fault::FileFault;
use crate::table::{check_value, first_lines, named_separator};
use crate::text::{self, Text};

/// Stands for a separator where a line is one account: UTF-8 does not have this byte.
const NONE: u8 = 0xff;

/// What became of a search in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Looked {
    /// Who was found.
    pub accounts: BTreeMap<SubjectPseudonym, String>,
    /// How many lines were read.
    pub lines: u64,
}

/// Looks for these people in a list.
///
/// # Errors
/// [`Failure`] (usage) when the file cannot be read, or names no accounts; it says in which line.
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

fn search(
    text: Text,
    form: ListForm,
    key: &PseudonymKey,
    mut asked: BTreeSet<SubjectPseudonym>,
) -> Result<Looked, FileFault> {
    let (mut looked, mut cells) = (Looked::default(), StringRecord::new());
    let mut rows = CellRows::below(form.heading, text, form.cells)
        .map_err(|error| FileFault::of_read(&error, form.heading))?;
    while !asked.is_empty()
        && let Some(line) = rows.read(&mut cells)?
    {
        looked.lines = line;
        let account = cells.get(form.column).unwrap_or_default();
        check_value(account, Field::Account, line)?;
        for spelling in stored_as(account) {
            let subject = pseudonym(key, &spelling);
            if asked.remove(&subject) {
                looked.accounts.insert(subject, spelling);
            }
        }
    }
    Ok(looked)
}

/// Under which spellings an account's records may be.
fn stored_as(account: &str) -> Vec<String> {
    // Most ids have one, and a list may have millions.
    match account.is_ascii() && plain(account).len() == account.len() {
        true => vec![account.to_owned()],
        false => spellings(account),
    }
}

/// How a list is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ListForm {
    cells: CellForm,
    /// Which column has the accounts.
    column: usize,
    /// The line on which the heading ends; 0 without one.
    heading: u64,
}

impl ListForm {
    /// The form of a list that begins so.
    fn find(head: &str) -> Result<Self, FileFault> {
        let Some((line, text)) = first_lines(head).next() else {
            let remedy = "export the service's accounts again, one per line";
            return Err(FileFault::new(1, "the file is empty", remedy));
        };
        let table = || {
            first_lines(head).find_map(|(line, text)| {
                SEPARATORS
                    .into_iter()
                    .chain(named_separator(head))
                    .find_map(|separator| Self::headed(line, text, separator))
            })
        };
        if let Some(form) = Self::headed(line, text, NONE).or_else(table) {
            return Ok(form);
        }
        let first = text.lines().next().unwrap_or_default();
        match first.contains(SEPARATORS.map(char::from)) {
            true => Err(FileFault::new(
                line,
                "there is no column `account`",
                "save it with one account per line below the heading `account`, or as CSV with a \
                 column `account`",
            )),
            false => Ok(Self {
                cells: first_row(text, NONE).0,
                column: 0,
                heading: 0,
            }),
        }
    }

    /// The form of a list whose heading is the first row of this text.
    fn headed(line: u64, text: &str, separator: u8) -> Option<Self> {
        let (form, cells) = first_row(text, separator);
        let is_account =
            |cell: &str| Mapping::default().column(cell) == Column::Holds(Field::Account);
        Some(Self {
            cells: form,
            column: cells.iter().position(is_account)?,
            heading: line + line_ends(&cells),
        })
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    /// Looks for `zoe` and `josé` in a list that says this.
    fn looked(text: &str) -> Result<Vec<String>, Failure> {
        let key = PseudonymKey::new(1, [1; 32]);
        let asked = ["zoe", "jos\u{e9}"].map(|one| pseudonym(&key, one));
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
        ] {
            assert_eq!(looked(list), Ok(both.to_vec()), "{list:?}");
        }
        assert_eq!(looked("alice\nbob\n"), Ok(Vec::new()));
    }

    /// Nobody must be told that an account is not known because of a mistaken file.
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
}
