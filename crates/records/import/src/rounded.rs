//! Detects long numeric account ids that lost their last digits during an export. If such ids were
//! stored, their records would be attributed to other users.
//!
//! ```text
//! 458304698827669537   the real id
//! 458304698827669000   after a spreadsheet, which keeps 15 digits
//! 458304698827669570   after JavaScript or jq before 1.7: the shortest text of the nearest f64
//! ```
//!
//! A single id does not reveal the damage, but many ids do, because few real ids look rounded by
//! chance.

use std::collections::BTreeSet;

use bailiwick_api::edge::{FieldError, FieldErrorCode};
use bailiwick_types::account::plain;

/// The number of significant digits that a spreadsheet keeps.
const SPREADSHEET_DIGITS: usize = 15;
/// The maximum number of significant digits in the text of an `f64`.
const FLOAT_DIGITS: usize = 17;
/// The value 2^53. An `f64` represents every smaller whole number exactly.
const FLOAT_EXACT: f64 = 9_007_199_254_740_992.0;
/// If more than one in this many long ids ends in several zeros, a spreadsheet has rounded them.
const ZEROS_ONE_IN: u64 = 5;
/// The number of distinct ids needed to conclude that a script has rounded them. Fewer could look
/// rounded by chance.
const MIN_ROUNDED_IDS: usize = 10;

/// The kind of program that has rounded a file's account ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rounding {
    /// A spreadsheet has rounded some of the rows, whose ids now end in several zeros.
    Spreadsheet,
    /// A script has parsed the ids as floating-point numbers. This affects all long ids, and does
    /// not always show in their last digits.
    Script,
}

impl Rounding {
    /// Returns whether this kind of rounding may have changed `account`. A value that is marked as
    /// text was never treated as a number.
    pub(super) fn may_have_changed(self, account: &str) -> bool {
        let is_changed = match self {
            Self::Spreadsheet => ends_in_zeros(account),
            Self::Script => is_inexact(account),
        };
        is_changed && !account.starts_with(['\'', '='])
    }
}

/// Builds the error for a row whose account id was rounded.
pub(super) fn rounded() -> FieldError {
    let message = "a program seems to have rounded the long numbers in this column: export them \
                   as text (if they are correct, put ' before each)";
    FieldError::new("account", FieldErrorCode::Rounded, message)
}

/// Statistics on the last digits of a file's long account ids.
#[derive(Default)]
pub(super) struct LongIds {
    /// The number of ids that are too long for a spreadsheet to keep exactly.
    long: u64,
    /// The number of long numeric account ids that have only zeros after the 15 digits that a
    /// spreadsheet keeps.
    end_in_zeros: u64,
    /// Up to [`MIN_ROUNDED_IDS`] distinct ids that a script may have rounded. Only ids with all 17
    /// significant digits count, because ids with more trailing zeros may have been generated that
    /// way.
    by_script: BTreeSet<String>,
    /// Whether the file has a long id that a floating-point conversion could not have produced.
    has_exact: bool,
}

impl LongIds {
    /// Adds an id to the statistics, if it is a long number.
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
        if !survives_float(number) {
            self.has_exact = true;
        } else if has_all_digits
            && number.len() > FLOAT_DIGITS
            && self.by_script.len() < MIN_ROUNDED_IDS
        {
            self.by_script.insert(number.to_owned());
        }
    }

    /// Returns the kind of program that has cut digits off the long numeric account ids, as
    /// spreadsheets and JavaScript do, or `None` if the ids look intact.
    pub(super) fn rounding(&self) -> Option<Rounding> {
        if !self.has_exact && self.by_script.len() == MIN_ROUNDED_IDS {
            return Some(Rounding::Script);
        }
        (self.end_in_zeros * ZEROS_ONE_IN > self.long).then_some(Rounding::Spreadsheet)
    }
}

/// Returns whether an id is a number with more than `digits` digits.
fn has_more_digits(account: &str, digits: usize) -> bool {
    let account = plain(account);
    account.len() > digits && account.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether an id has only zeros after the digits that a spreadsheet keeps. Ids of 16 digits
/// are excluded, because too many of them end in a zero by chance.
fn ends_in_zeros(account: &str) -> bool {
    has_more_digits(account, SPREADSHEET_DIGITS + 1)
        && plain(account)
            .bytes()
            .skip(SPREADSHEET_DIGITS)
            .all(|byte| byte == b'0')
}

/// Returns whether an id is a number that an `f64` may not represent exactly.
fn is_inexact(account: &str) -> bool {
    has_more_digits(account, SPREADSHEET_DIGITS)
        && plain(account)
            .parse::<f64>()
            .is_ok_and(|number| number >= FLOAT_EXACT)
}

/// Returns whether a number's text is unchanged by a round trip through `f64`.
fn survives_float(number: &str) -> bool {
    number
        .parse::<f64>()
        .is_ok_and(|float| float.to_string() == number)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Pairs of a real id and its value after rounding by jq 1.6 or JavaScript.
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

    /// These long numeric account ids were not rounded, and earlier versions imported them, so they
    /// must not be refused now.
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
