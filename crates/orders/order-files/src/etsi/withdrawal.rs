//! Recognises an ETSI message that withdraws an earlier order. Such a message updates the status of
//! the order's authorisation, or of some of its tasks, to `Cancelled`.

use super::{TASKS, words};
use crate::element::Element;
use crate::error::ReadError;

const AUTHORISATION: &str = "auth:AuthorisationObject";
const STATUSES: [&str; 4] = [
    "auth:AuthorisationDesiredStatus",
    "auth:AuthorisationStatus",
    "task:DesiredStatus",
    "task:Status",
];

/// Returns an error that describes the withdrawal, if an ETSI message withdraws an earlier order. A
/// message that also demands data is more than a withdrawal, and a person must read it.
pub(super) fn find(requests: &Element) -> Option<ReadError> {
    let objects = |verb: &'static str| {
        requests
            .all("ActionRequest")
            .filter_map(move |action| action.child(verb)?.child("HI1Object"))
    };
    if objects("CREATE").any(is_task) {
        return None;
    }
    let authorisation =
        objects("UPDATE").find(|object| is_authorisation(object) && is_cancelled(object));
    let task = || objects("UPDATE").find(|object| is_task(object) && is_cancelled(object));
    Some(ReadError::Withdrawal {
        field: authorisation.or_else(task)?.path.clone(),
        is_whole: authorisation.is_some(),
    })
}

fn is_authorisation(object: &Element) -> bool {
    object.kind.as_deref() == Some(AUTHORISATION)
}

fn is_task(object: &Element) -> bool {
    TASKS.contains(&object.kind.as_deref().unwrap_or_default())
}

/// Returns whether an object is cancelled. The status that the sender wants takes precedence over
/// the one that it reports.
fn is_cancelled(object: &Element) -> bool {
    let status = STATUSES.iter().find_map(|name| object.child(name));
    status.is_some_and(|entry| words::word(entry, &["Cancelled"]).is_some())
}
