//! The tasks of a case that are done elsewhere: on another part, or on a page of their own.

use bailiwick_api::desk::{OfRequest, Pending, RequestDetail};
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty};

use super::parts::part_name;
use crate::pages::desk::sheet::{Link, link};
use crate::pages::desk::tasks::task_link;
use crate::pages::standing::{NextStep, Reader};
use crate::visit::Visit;
use crate::words::office::retractions::TO_CORRECT;

/// Returns a link for each task that the visitor can do, and for which the page has no form. `part`
/// is the request whose forms the page shows. Without one, it shows the order's form.
pub(super) fn links(visit: &Visit, case: &CaseTasks, part: Option<OfRequest>) -> Vec<Link> {
    let reader = Reader::new(visit, None);
    let is_elsewhere = |task: &&CaseTask| match task.duty {
        Duty::ReadMessage | Duty::CheckRestored | Duty::SortMail | Duty::GivePassphrase => false,
        Duty::Enter | Duty::Preserve => part.is_some(),
        // One answer settles all parts.
        duty => {
            task.request.is_none() || (part.is_some() && task.request != part && !duty.is_reply())
        }
    };

    let link = |task: &CaseTask| {
        let id = task.request.map(|request_ref| request_ref.request);
        let request = case.requests.iter().find(|detail| Some(detail.id) == id);
        let step = NextStep::new(&reader, task, request);
        step.can_take.then(|| Link {
            url: match task.duty {
                Duty::MailFailed => visit.console.address("/mail"),
                _ => task_link(visit, case, task),
            },
            text: match request {
                Some(detail) => format!("{} ({})", step.name, part_name(visit, detail)),
                None => step.name.to_owned(),
            },
        })
    };

    case.tasks
        .iter()
        .filter(is_elsewhere)
        .filter_map(link)
        .collect()
}

/// Returns the link to the letter which says that the answer to `requests` may be wrong, if that is
/// on the visitor's to-do list.
pub(super) async fn correction(visit: &Visit, requests: &[RequestDetail]) -> Option<Link> {
    if !visit.is_clerk() || requests.iter().all(|detail| detail.unsent != Some(false)) {
        return None;
    }

    let pending: Pending = visit.optional(visit.get("/v1/pending").await)?;
    let task = pending
        .corrections
        .iter()
        .find(|task| requests.iter().any(|detail| detail.id == task.request))?;
    let path = format!("/corrections/{}/{}", task.jurisdiction, task.request);
    Some(link(visit, &path, visit.say(TO_CORRECT)))
}
