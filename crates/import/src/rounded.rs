//! Long account ids that lost their last digits on the way into the file. Stored as they are, their records would be somebody
//! else's.
//!
//! ```text
//! 458304698827669537   as the service has it
//! 458304698827669000   as a spreadsheet leaves it, which keeps 15 digits
//! 458304698827669570   as jq before 1.7 and JavaScript leave it: the shortest text of the nearest floating-point number
//! ```
//! One id does not show it, but many do: few ids are such a text by chance.

use std::collections::BTreeSet;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_types::account::plain;

/// Digits that a spreadsheet keeps of a number.
const SPREADSHEET_DIGITS: usize = 15;
/// Most digits of a floating-point number of 64 bits.
const FLOAT_DIGITS: usize = 17;
/// Below 2^53, floating-point numbers have all digits of whole ones.
const FLOAT_EXACT: f64 = 9_007_199_254_740_992.0;
/// If a larger share of the long numbers ends in several zeros, a spreadsheet has rounded them.
const ZEROS_ONE_IN: u64 = 5;
/// So many different ids show that a script has rounded them. Fewer may be such texts by chance.
const FEWEST: usize = 10;

/// What has rounded the account ids of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rounding {
    /// A spreadsheet, in some of the rows: their ids end in several zeros.
    Spreadsheet,
    /// A script, which takes numbers for floating-point ones. It changes all long ids, and their ends do not always show it.
    Script,
}

impl Rounding {
    /// Whether it may have changed this id. A value that is marked as text was no number.
    pub(super) fn may_have_changed(self, account: &str) -> bool {
        let is_changed = match self {
            Self::Spreadsheet => ends_in_zeros(account),
            Self::Script => is_inexact(account),
        };
        is_changed && !account.starts_with(['\'', '='])
    }
}

/// The fault of a row whose account id was rounded.
pub(super) fn rounded() -> FieldError {
    let message = "a program seems to have rounded the long numbers in this column: export them \
                   as text (if they are correct, put ' before each)";
    FieldError::new("account", FieldErrorCode::Rounded, message)
}

/// The long ids of a file, by how they end.
#[derive(Default)]
pub(super) struct LongIds {
    /// Numbers that a spreadsheet cannot keep.
    long: u64,
    /// Those that end in zeros where it rounds.
    end_in_zeros: u64,
    /// Different ids that a script may have rounded, at most [`FEWEST`]. They have all digits that it keeps: ids that end in more
    /// zeros may have been made so.
    by_script: BTreeSet<String>,
    /// Whether there is one that no such script writes.
    has_exact: bool,
}

impl LongIds {
    /// Counts an id, if it is long.
    pub(super) fn add(&mut self, account: &str) {
        if has_more_digits(account, SPREADSHEET_DIGITS + 1) {
            self.long += 1;
            self.end_in_zeros += u64::from(Rounding::Spreadsheet.may_have_changed(account));
        }
        if !Rounding::Script.may_have_changed(account) {
            return;
        }
        let number = plain(account);
        let has_all_digits = number.trim_end_matches('0').len() == FLOAT_DIGITS;
        if !is_of_float(number) {
            self.has_exact = true;
        } else if has_all_digits && number.len() > FLOAT_DIGITS && self.by_script.len() < FEWEST {
            self.by_script.insert(number.to_owned());
        }
    }

    /// What has rounded them, if anything has.
    pub(super) fn rounding(&self) -> Option<Rounding> {
        if !self.has_exact && self.by_script.len() == FEWEST {
            return Some(Rounding::Script);
        }
        (self.end_in_zeros * ZEROS_ONE_IN > self.long).then_some(Rounding::Spreadsheet)
    }
}

/// Whether an id is a number of more digits than these.
fn has_more_digits(account: &str, digits: usize) -> bool {
    let account = plain(account);
    account.len() > digits && account.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether an id has digits up to where a spreadsheet rounds, and zeros after that. Of 16 digits, too many end in a zero by
/// themselves.
fn ends_in_zeros(account: &str) -> bool {
    has_more_digits(account, SPREADSHEET_DIGITS + 1)
        && plain(account)
            .bytes()
            .skip(SPREADSHEET_DIGITS)
            .all(|byte| byte == b'0')
}

/// Whether an id is a number of which a floating-point one may lack digits.
fn is_inexact(account: &str) -> bool {
    has_more_digits(account, SPREADSHEET_DIGITS)
        && plain(account)
            .parse::<f64>()
            .is_ok_and(|number| number >= FLOAT_EXACT)
}

/// Whether a number is the text that a floating-point one has.
fn is_of_float(number: &str) -> bool {
    number
        .parse::<f64>()
        .is_ok_and(|float| float.to_string() == number)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ids, and what jq 1.6 and JavaScript make of them.
    const IDS: [(&str, &str); 12] = [
        ("1341854399656548289", "1341854399656548400"),
        ("1397035323630449090", "1397035323630449200"),
        ("1329773694439291283", "1329773694439291400"),
        ("626957320173761665", "626957320173761700"),
        ("1762948516346539815", "1762948516346539800"),
        ("1672983092024224615", "1672983092024224500"),
        ("1213482708480493364", "1213482708480493300"),
        ("1344535041213488568", "1344535041213488600"),
        ("1798961623515497598", "1798961623515497500"),
        ("1736836384195315815", "1736836384195315700"),
        ("445648394885660342", "445648394885660350"),
        ("1682625169908955704", "1682625169908955600"),
    ];

    fn rounding(accounts: &[String]) -> Option<Rounding> {
        let mut ids = LongIds::default();
        for account in accounts {
            ids.add(account);
        }
        ids.rounding()
    }

    #[test]
    fn many_ids_show_what_has_rounded_them() {
        let script = IDS.map(|(_, rounded)| rounded.to_owned());
        assert_eq!(rounding(&script), Some(Rounding::Script));
        assert_eq!(rounding(&script[..9]), None, "too few to tell");
        let mut spreadsheet = IDS.map(|(id, _)| id.to_owned());
        for id in &mut spreadsheet[..4] {
            *id = format!("{}0000", &id[..15]);
        }
        assert_eq!(rounding(&spreadsheet), Some(Rounding::Spreadsheet));
    }

    /// Earlier releases have stored them.
    #[test]
    fn ids_that_are_right_are_not_taken_for_rounded_ones() {
        let ends_in = |id: &str, zeros: &str| format!("{}{zeros}", &id[..id.len() - zeros.len()]);
        for (accounts, what) in [
            (IDS.map(|(id, _)| id.to_owned()), "as the service has them"),
            (IDS.map(|(id, _)| ends_in(id, "0")), "all end in a zero"),
            (
                IDS.map(|(id, _)| ends_in(id, "000")),
                "nanoseconds of a clock that has microseconds",
            ),
            (IDS.map(|_| IDS[0].1.to_owned()), "one person, in many rows"),
            (
                IDS.map(|(_, rounded)| format!("'{rounded}")),
                "marked as text",
            ),
            (
                IDS.map(|(_, rounded)| rounded[..17].to_owned()),
                "17 digits, of which none is lost",
            ),
        ] {
            assert_eq!(rounding(&accounts), None, "{what}");
        }
        let mut one_is_exact = IDS.map(|(_, rounded)| rounded.to_owned()).to_vec();
        one_is_exact.push(IDS[0].0.to_owned());
        assert_eq!(rounding(&one_is_exact), None);
    }

    #[test]
    fn a_script_changes_all_long_numbers_and_no_others() {
        for (account, is_changed) in [
            ("458304698827669570", true),
            ("9007199254740992", true),
            ("99999999999999999999999", true),
            ("9007199254740991", false),
            ("4711", false),
            ("'458304698827669570", false),
            ("alice", false),
        ] {
            let found = Rounding::Script.may_have_changed(account);
            assert_eq!(found, is_changed, "{account}");
        }
    }
}
