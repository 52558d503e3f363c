//! Looks up an international phone number in the numbering plans, to find its country and check its
//! length.
//!
//! The plans are libphonenumber's. `numbering_plans.py` writes them into a table, because the Rust
//! crates with this data lag months behind it. A dialling library would also treat a leading 8 or 0
//! as a prefix, and so read +7 812.. as a different number. This module matches the unchanged
//! number against the full patterns of all plans that share its calling code.

use std::sync::OnceLock;

use bailiwick_types::Jurisdiction;
use regex::{Regex, RegexBuilder};

/// The table of telephone numbering plans. It has one country's plan on each line, after comments
/// that describe the columns.
const PLANS: &str = include_str!("numbering_plans.tsv");

/// Returns the release of libphonenumber that the numbering plans come from, and its date.
pub fn numbering_plans() -> (&'static str, &'static str) {
    let mut words = PLANS.split_whitespace().skip(1);
    (
        words.next().unwrap_or_default(),
        words.next().unwrap_or_default(),
    )
}

/// Returns a country's calling code and its trunk prefix, which may be empty.
pub(super) fn dialling_rules(country: Jurisdiction) -> Option<(&'static str, &'static str)> {
    PLANS.lines().find_map(|line| {
        let mut cells = line.split('\t');
        let calling_code = cells.next()?;
        let region = cells.next()?;
        let trunk_prefix = cells.next()?;
        (region == country.as_str()).then_some((calling_code, trunk_prefix))
    })
}

/// The result of looking up a number in the numbering plans.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Plan {
    /// No plan has this calling code.
    NoSuchCode,
    /// The number has a trunk prefix, which is dialled only within the country.
    TrunkPrefix,
    /// No number with this calling code has this many digits.
    ImpossibleLength,
    /// A number that may exist.
    Number {
        /// The country, if the calling code or the number's first digits identify one.
        country: Option<Jurisdiction>,
        /// Whether the phone number is in a range that some numbering plan lists. This is false for
        /// a range that was allocated after the built-in plans were published.
        is_planned: bool,
    },
}

/// Looks up a number, given as its digits without the plus sign.
pub(super) fn plan_of(digits: &str) -> Plan {
    // No calling code is a prefix of another, so the first match is the only one.
    let calling_code = (1..=3).find_map(|length| {
        let (code, national) = digits.split_at_checked(length)?;
        Some((CallingCode::look_up(code.parse().ok()?)?, national))
    });
    let Some((code, national)) = calling_code else {
        return Plan::NoSuchCode;
    };
    if code.trunk_zero && national.starts_with('0') {
        return Plan::TrunkPrefix;
    }

    if !code
        .countries
        .iter()
        .any(|country| country.has_length(national))
    {
        return Plan::ImpossibleLength;
    }

    code.place(national)
}

/// The numbering plans of all countries that share a telephone calling code, with the main country
/// first.
struct CallingCode {
    countries: Vec<Country>,
    /// Whether a 0 is dialled before the number within the country, but never after the calling
    /// code.
    trunk_zero: bool,
}

impl CallingCode {
    /// Returns the plans of a calling code. They are compiled on first use.
    fn look_up(code: u16) -> Option<&'static Self> {
        static CODES: [OnceLock<Option<CallingCode>>; 1000] = [const { OnceLock::new() }; 1000];
        let compile = || {
            let start = format!("{code}\t");
            let countries: Vec<Country> = PLANS
                .lines()
                .filter_map(|line| Country::parse(line.strip_prefix(&start)?))
                .collect();
            Some(Self {
                trunk_zero: countries.first()?.has_trunk_zero,
                countries,
            })
        };
        CODES.get(usize::from(code))?.get_or_init(compile).as_ref()
    }

    fn place(&self, national: &str) -> Plan {
        let led = self
            .countries
            .iter()
            .find(|country| country.leads(national));
        let planned = || {
            self.countries
                .iter()
                .find(|country| country.has_range(national))
        };

        if let Some(country) = led.or_else(planned) {
            return Plan::Number {
                country: country.jurisdiction,
                is_planned: country.has_range(national),
            };
        }

        let only = match self.countries.as_slice() {
            [only] => only.jurisdiction,
            _ => None,
        };

        Plan::Number {
            country: only,
            is_planned: false,
        }
    }
}

/// One country's telephone numbering plan.
struct Country {
    /// The country. It is `None` for international networks, and for places without their own ISO
    /// code.
    jurisdiction: Option<Jurisdiction>,
    /// The leading digits that distinguish this country from the others that share its calling
    /// code.
    leading: Option<Regex>,
    has_trunk_zero: bool,
    ranges: Vec<Range>,
}

/// The valid lengths and the digit pattern of one kind of phone number in a country, such as
/// landlines or mobiles.
struct Range {
    lengths: Vec<u16>,
    pattern: Regex,
}

impl Country {
    /// Parses one country's line of the table of numbering plans. The caller has already removed
    /// the calling code.
    fn parse(line: &str) -> Option<Self> {
        let mut cells = line.split('\t');
        Some(Self {
            jurisdiction: cells.next()?.parse().ok(),
            has_trunk_zero: cells.next()? == "0",
            leading: match cells.next()? {
                "" => None,
                digits => Some(compile(&format!("^(?:{digits})"))?),
            },
            ranges: cells.map(Range::parse).collect::<Option<_>>()?,
        })
    }

    fn leads(&self, national: &str) -> bool {
        self.leading
            .as_ref()
            .is_some_and(|leading| leading.is_match(national))
    }

    fn has_length(&self, national: &str) -> bool {
        self.ranges.iter().any(|range| range.has_length(national))
    }

    fn has_range(&self, national: &str) -> bool {
        self.ranges
            .iter()
            .any(|range| range.has_length(national) && range.pattern.is_match(national))
    }
}

impl Range {
    fn parse(cell: &str) -> Option<Self> {
        let (lengths, pattern) = cell.split_once(' ')?;
        Some(Self {
            lengths: lengths
                .split(',')
                .map(|length| length.parse().ok())
                .collect::<Option<_>>()?,
            pattern: compile(&format!("^(?:{pattern})$"))?,
        })
    }

    fn has_length(&self, national: &str) -> bool {
        self.lengths
            .iter()
            .any(|length| usize::from(*length) == national.len())
    }
}

/// Compiles a plan's pattern. A test checks that all of them compile.
fn compile(pattern: &str) -> Option<Regex> {
    RegexBuilder::new(pattern).unicode(false).build().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_plan_compiles_whole() {
        let plans: Vec<&str> = PLANS
            .lines()
            .filter(|line| !line.starts_with('#'))
            .collect();
        assert!(plans.len() > 240, "{} plans", plans.len());
        for line in plans {
            let (_, plan) = line.split_once('\t').expect(line);
            assert!(
                !Country::parse(plan).expect(line).ranges.is_empty(),
                "{line}"
            );
        }
    }
}
