//! Decides which reservations apply to one record. The letter prints each of them once, beside the
//! first result that it affects. Those about a whole result are in `order::notes`.

use std::ops::Range;

use bailiwick_types::{Minute, Timestamp};

use crate::cover::Cover;
use crate::language::Language;
use crate::letter::SHARED_ADDRESS;
use crate::record::AnswerRecord;
use crate::texts::reservations as text;

/// Returns the reservations about a record, each as whole sentences.
pub(crate) fn of_record(record: &AnswerRecord, cover: &Cover, language: Language) -> Vec<String> {
    // A login that links an account to the order's address has the reservations of that link.
    let is_link = cover.addresses.iter().any(|search| {
        search.accounts.contains(&record.account) && search.is_login_of(&record.account, record)
    });
    let fixed = [
        (record.suspect && !is_link, text::MAY_BE_FORGED),
        (record.may_be_shared() && !is_link, SHARED_ADDRESS),
    ];
    fixed
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, texts)| language.of(texts).to_owned())
        .chain(record.doubt.iter().map(|end| end.reservation(language)))
        .chain(crate::elsewhere::reservations(record, language))
        .collect()
}

/// Returns the reservations about all phone numbers of one user. An account has one number at a
/// time, but two records can have the same instant, such as a wrong one and its correction.
pub(crate) fn of_numbers(numbers: &[&AnswerRecord], language: Language) -> Vec<String> {
    let periods: Vec<(&str, Range<Minute>)> = numbers
        .iter()
        .filter_map(|number| Some((number.value.as_str(), certain_period(number)?)))
        .collect();

    for (index, (value, period)) in periods.iter().enumerate() {
        for (other_value, other) in &periods[..index] {
            let has_overlap = period.start.max(other.start) < period.end.min(other.end);
            if has_overlap && value != other_value {
                return vec![language.of(text::SIMULTANEOUS_NUMBERS).to_owned()];
            }
        }
    }
    Vec::new()
}

/// Returns the minutes for which the answer says that a number was on record.
fn certain_period(number: &AnswerRecord) -> Option<Range<Minute>> {
    let minute = |instant: &str| Some(Timestamp::parse_rfc3339(instant).ok()?.minute());
    let end = match number.until.as_ref().or(number.at_least_until.as_ref()) {
        Some(end) => minute(end)?,
        None => Minute(u32::MAX),
    };
    Some(minute(number.from.as_ref()?)?..end)
}
