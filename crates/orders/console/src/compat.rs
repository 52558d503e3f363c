//! Reads what a desk sends only as part of a title.

use bailiwick_api::desk::ArrivalDetail;
use bailiwick_casework::tasks::CaseTasks;

/// Returns an arrival's title without what the page shows beside it: the case number, and a
/// verified sender's address.
pub(crate) fn short_title(arrival: &ArrivalDetail) -> String {
    let number = format!("[{}] ", arrival.arrival.short());
    let title = arrival
        .title
        .strip_prefix(&number)
        .unwrap_or(&arrival.title);
    let (sender, subject) = title.split_once(">: ").unwrap_or_default();
    match sender.rsplit_once(" <") {
        Some((name, _)) if arrival.sender.is_some() => format!("{name}: {subject}"),
        _ => title.to_owned(),
    }
}

/// Returns a listed case's title without its number, and without a verified sender.
pub(crate) fn subject(case: &CaseTasks) -> &str {
    let number = format!("[{}] ", case.number);
    let title = case.title.trim_prefix(&number);
    match title.split_once(">: ") {
        Some((_, subject)) if case.sender.is_some() => subject,
        _ => title,
    }
}
