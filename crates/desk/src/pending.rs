//! Lists the holds, the notices to users and the changes of a register that may need a clerk or the rights panel.

use bailiwick_api::desk::{Nothing, Pending, PendingChange};
use bailiwick_casework::holds::cases::{self, Listing};
use bailiwick_client::register::read_register_page;
use bailiwick_service::access::Post;
use bailiwick_service::http::{Call, Problem};
use futures::future::join_all;

use super::Desk;
use super::authorities::change;

/// A jurisdiction that does not answer is listed in `missing`.
pub(super) async fn read(desk: Call<Desk>, _: Nothing) -> Result<Pending, Problem> {
    let as_clerk = desk.places(&desk.caller, Post::Clerk)?;
    let on_panel = desk.places(&desk.caller, Post::Panel)?;
    let mut pending = Pending::default();
    let urgent = cases::list(&desk.cluster, &as_clerk, Listing::Urgent, cases::case).await;
    pending.holds = urgent.holds;
    pending.missing = urgent.missing;
    pending.notices = desk.notice_tasks(&desk.reach(&desk.caller, Post::Clerk)?);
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
