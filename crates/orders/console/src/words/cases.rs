//! The translated texts for finding cases, and for a case's summary, next steps and timeline.

use bailiwick_answer::Language;
use bailiwick_types::Category;

pub(crate) use crate::texts::cases::*;

/// Formats a whole number with separators between the thousands.
pub(crate) fn number(language: Language, count: u32) -> String {
    match count {
        0..1000 => count.to_string(),
        _ => {
            let separator = language.of(THOUSANDS_SEPARATOR);
            let thousands = number(language, count / 1000);
            format!("{thousands}{separator}{:03}", count % 1000)
        }
    }
}

/// Says which of `total` cases a page shows.
pub(crate) fn page_range(language: Language, offset: u32, count: u32, total: u32) -> String {
    if total == 1 {
        return language.of(ONE_CASE).to_owned();
    }
    let [first, last] = [1, count].map(|at| number(language, offset.saturating_add(at)));
    range_of_cases(language, &first, &last, &number(language, total))
}

/// Formats the reason for a refusal as a sentence.
pub(crate) fn refusal_reason(language: Language, reason: &str) -> String {
    let label = language.of(REASON);
    format!("{label} {reason}.")
}

/// Says that a person refused a request.
pub(crate) fn refused_by(language: Language, reason: &str) -> String {
    let refused = language.of(REFUSED);
    format!("{refused} {reason}")
}

/// Names a number of approvers as the subject of a sentence, with its auxiliary verb.
fn members(language: Language, count: usize) -> String {
    let words = language.of(match count {
        1 => ONE_MEMBER,
        _ => SEVERAL_MEMBERS,
    });
    format!("{count} {words}")
}

/// Says that `count` approvers have assessed an order.
pub(crate) fn assessed_by(language: Language, count: usize) -> String {
    let checked = language.of(ASSESSED);
    format!("{} {checked}", members(language, count))
}

/// Says that `count` approvers have released their shares.
pub(crate) fn released_by(language: Language, count: usize) -> String {
    let released = language.of(match count {
        1 => RELEASED_ITS_SHARE,
        _ => RELEASED_BY_OTHER,
    });
    format!("{} {released}", members(language, count))
}

/// Says that `count` approvers have cleared a denial.
pub(crate) fn denied_by(language: Language, count: usize) -> String {
    format!(
        "{} {}",
        members(language, count),
        language.of(DENIAL_CLEARED)
    )
}

/// Lists the first few of `total` subjects, and says how many more there are.
pub(crate) fn some_of(language: Language, named: &[&str], total: usize) -> String {
    match total.saturating_sub(named.len()) {
        0 => named.join(", "),
        more => and_more(language, &named.join(", "), more),
    }
}

/// Says which kinds of record an authority asks for, and about whom. `needs_search` means
/// that the order names a phone number or an IP address in place of an account.
pub(crate) fn demand(
    language: Language,
    authority: &str,
    kinds: &[Category],
    subjects: &str,
    needs_search: bool,
) -> String {
    let data = language.of(match kinds {
        [Category::Phone] => DEMAND_PHONES,
        [Category::Ip] => DEMAND_ADDRESSES,
        _ => DEMAND_BOTH,
    });
    if needs_search {
        demand_with_search(language, authority, data, subjects)
    } else {
        demand_for_accounts(language, authority, data, subjects)
    }
}
