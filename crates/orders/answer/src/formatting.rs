//! Formats the accounts, times and headings that letters and annexes share.

use bailiwick_types::Timestamp;

use crate::language::Language;
use crate::record::AccountName;
use crate::texts::annex as text;
use crate::texts::denial;

/// Formats an account for the letter. An unknown account is described in the letter's language.
pub(crate) fn format_account(account: &str, language: Language) -> String {
    let unknown = language.of(text::ACCOUNT_NOT_KNOWN);
    match AccountName::from_listed(account) {
        AccountName::Unknown(subject) => format!("{unknown} ({subject})"),
        AccountName::Known(account) => account,
    }
}

/// Returns the subject of a sentence which says that nothing was found. Records can be stored and
/// deleted at any time, so such a sentence is true only of one search.
pub(crate) fn name_search(searched_at: Option<Timestamp>, language: Language) -> String {
    match searched_at {
        Some(at) => denial::search_of(language, &format_minute(at.minute().start())),
        None => language.of(denial::SEARCH).to_owned(),
    }
}

/// Returns the heading with which a section goes on after a page break.
pub(crate) fn continued(heading: &str, language: Language) -> String {
    let remark = language.of(text::CONTINUED);
    format!("{heading} ({remark})")
}

/// Formats an RFC 3339 time in UTC for people, without the `T` and the `Z`.
pub(crate) fn format_instant(text: &str) -> String {
    text.trim_end_matches('Z').replacen('T', " ", 1)
}

/// Formats an RFC 3339 time in UTC for people, without its seconds if they are zero.
pub(crate) fn format_briefly(text: &str) -> String {
    let text = format_instant(text);
    text.trim_suffix(":00").to_owned()
}

/// Formats a time for people, without its seconds if they are zero.
pub(crate) fn format_minute(at: Timestamp) -> String {
    format_briefly(&at.to_string())
}
