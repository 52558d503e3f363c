//! Lists the holds, the notices to users and the changes of a register that may need a clerk or the
//! rights panel.

use bailiwick_api::desk::{Nothing, NoticeStage, NoticeTask, Pending, PendingChange};
use bailiwick_casework::holds::cases::{self, Listing};
use bailiwick_casework::tasks::{CaseTasks, Duty};
use bailiwick_client::register::read_register_page;
use bailiwick_daemon::access::Post;
use bailiwick_service::http::{Call, Problem};
use futures::future::join_all;

use super::Desk;
use super::authorities::change;
use super::todo::Viewer;

/// The maximum number of notices in the list.
const MAX_NOTICES: usize = 200;

/// Returns a case's task about the notice to its users, if it has one.
fn notice_task(desk: &Desk, case: &CaseTasks) -> Option<NoticeTask> {
    let (stage, due) = case.tasks.iter().find_map(|task| match task.duty {
        Duty::TellUsers => Some((NoticeStage::Due, task.due?)),
        Duty::ChaseNotice => Some((NoticeStage::Confirmed, task.due?)),
        Duty::SettleNotice => Some((NoticeStage::Reported, task.due?)),
        _ => None,
    })?;

    let id = case.arrival?;
    let jurisdiction = desk.inbox.get(id)?.entries.first()?.jurisdiction;
    let mut task = NoticeTask::new(
        id,
        jurisdiction,
        case.authority.clone()?,
        case.reference.clone(),
        due,
    );
    task.stage = stage;
    task.assignee.clone_from(&case.assignee);

    Some(task)
}

/// A jurisdiction that does not answer is listed in `missing`.
pub(super) async fn read(desk: Call<Desk>, _: Nothing) -> Result<Pending, Problem> {
    let as_clerk = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;
    let on_panel = desk.jurisdictions_for(&desk.caller, Post::Panel)?;
    let mut pending = Pending::default();
    let urgent = cases::list(&desk.cluster, &as_clerk, Listing::Urgent, cases::case).await;
    pending.holds = urgent.holds;
    pending.missing = urgent.missing;
    desk.add_retractions(&as_clerk, &mut pending).await;

    let viewer = Viewer::clerk(desk.reach(&desk.caller, Post::Clerk)?);
    let open = desk.open_cases(&viewer, []).cases;
    pending.notices = open
        .iter()
        .filter_map(|case| notice_task(&desk, case))
        .collect();
    pending.notices.sort_by_key(|task| task.due);
    pending.notices.truncate(MAX_NOTICES);

    let reads: Vec<_> = on_panel
        .iter()
        .map(|jurisdiction| read_register_page(&desk.cluster, *jurisdiction, None))
        .collect();
    let pages = join_all(reads).await;
    for (jurisdiction, page) in on_panel.iter().zip(pages) {
        if page.is_err() && !pending.missing.contains(jurisdiction) {
            pending.missing.push(*jurisdiction);
        }

        pending.changes.extend(
            page.into_iter()
                .flat_map(|page| page.changes)
                .map(change)
                .filter(|change| change.authority.is_some() && change.confirmed_by.is_none())
                .map(|change| PendingChange::new(*jurisdiction, change)),
        );
    }

    pending.jurisdictions = [as_clerk, on_panel].concat();
    pending.jurisdictions.sort();
    pending.jurisdictions.dedup();
    Ok(pending)
}
