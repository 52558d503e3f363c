//! Detects account ids that still have the apostrophe with which an export keeps a spreadsheet from
//! evaluating a cell. No order would find their records.

use bailiwick_types::account::plain;

use super::Doubt;
use crate::written_value::needs_text_mark;

/// Statistics on the apostrophes before a file's account ids.
#[derive(Default)]
pub(super) struct MarkedIds {
    rows: u64,
    /// The number of rows whose id begins with an apostrophe.
    marked: u64,
    /// The first line whose id would be stored with its apostrophe. The edge removes one before
    /// digits.
    first_kept: Option<u64>,
    /// The first id that has an apostrophe before a formula's sign, with its line.
    marked_formula: Option<(u64, String)>,
    /// Whether there is a second, different one.
    has_marked_formulas: bool,
    /// Whether an id begins with a formula's sign, which shows that the export marks none.
    has_bare_formula: bool,
}

impl MarkedIds {
    pub(super) fn add(&mut self, line: u64, account: &str) {
        self.rows += 1;
        self.marked += u64::from(account.starts_with('\''));

        let is_kept = plain(account).starts_with('\'');
        if is_kept {
            self.first_kept.get_or_insert(line);
        }

        if is_kept && needs_text_mark(account) {
            let (_, first) = self
                .marked_formula
                .get_or_insert_with(|| (line, account.to_owned()));
            self.has_marked_formulas |= first != account;
        }
        self.has_bare_formula |= needs_text_mark(account) && !account.starts_with('\'');
    }

    pub(super) fn doubt(&self) -> Option<Doubt> {
        // A few rows may have been added by hand.
        if self.marked * 10 >= self.rows * 9 {
            return Some(Doubt {
                line: self.first_kept?,
                cause: "has an apostrophe before all or nearly all ids, as some exports add one to \
                        every text. No order would find these accounts",
                remedy: "remove the apostrophes with --apostrophes all",
            });
        }

        let (line, _) = self.marked_formula.as_ref()?;
        (self.has_marked_formulas && !self.has_bare_formula).then_some(Doubt {
            line: *line,
            cause: "has an apostrophe before every id that begins with =, +, - or @, as some \
                    exports add one to such texts. No order would find these accounts",
            remedy: "remove the apostrophes with --apostrophes formulas",
        })
    }
}
