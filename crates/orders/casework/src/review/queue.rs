//! The queue of requests that wait for reviewers.

use bailiwick_api::desk::{QueuePart, QueueReply};
use bailiwick_api::queue::{LegalCategory, QUEUE_PAGE, QueueEntry, Seat};
use bailiwick_client::Cluster;
use bailiwick_client::intake::read_request;
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_policy::Policy;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_service::http::Problem;
use bailiwick_types::Jurisdiction;
use futures::future::join_all;
use tokio::time::{Instant, timeout_at};

use crate::losses::READ_TIMEOUT;

/// The default number of rows in a page.
const PAGE: u32 = 100;
/// The number of requests that are read at once.
const PARALLEL_READS: usize = 32;

/// Returns the page size: `limit`, or the default. Fails if `limit` is out of range.
pub fn page_size(limit: Option<u32>) -> Result<u32, Problem> {
    match limit.unwrap_or(PAGE) {
        limit @ 1..=QUEUE_PAGE => Ok(limit),
        _ => Err(Problem::input("limit", "range", "outside 1 to 1,000")),
    }
}

/// Sets the legal category of a request in the review queue: identifying a user, or disclosing
/// their history. A request counts as history if its window is longer than the forum's policy
/// allows for identification.
pub fn categorise(entry: &mut QueueEntry, forum: Option<&Policy>) {
    let longest = forum.map_or(u32::MAX, Policy::identify_minutes);
    entry.category = LegalCategory::of(entry.purpose, entry.ip_minutes, longest);
}

/// Returns whether a policy counts the last address as traffic data.
pub fn is_last_address_traffic(forum: &Policy) -> bool {
    forum.limits().last_address == Some(DataCategory::Traffic)
}

/// Completes [`categorise`] for the entries whose forum counts the last address as traffic data,
/// which `is_traffic` says. The vaults list such a request like any other with a window of one
/// minute, so these requests are read. One that cannot be read gets the stricter category.
pub async fn categorise_last_addresses(
    cluster: &Cluster,
    entries: &mut [QueueEntry],
    is_traffic: impl Fn(&QueueEntry) -> bool,
) {
    let mut candidates: Vec<&mut QueueEntry> = entries
        .iter_mut()
        .filter(|entry| entry.ip_minutes == 1 && is_traffic(entry))
        .collect();

    let deadline = Instant::now() + READ_TIMEOUT;
    for chunk in candidates.chunks_mut(PARALLEL_READS) {
        let reads: Vec<_> = chunk
            .iter()
            .map(|entry| {
                timeout_at(
                    deadline,
                    read_request(cluster, entry.jurisdiction, entry.id),
                )
            })
            .collect();
        let views = join_all(reads).await;

        for (entry, view) in chunk.iter_mut().zip(views) {
            if !matches!(view, Ok(Ok(view)) if !view.request.asks_for_last_address()) {
                entry.category = LegalCategory::Traffic;
            }
        }
    }
}

/// Fetches a page of the review queue for the jurisdiction in `part`. If `part` names none, covers
/// the jurisdictions in `all`, or the whole cluster if `all` is empty.
pub async fn queue_page(
    cluster: &Cluster,
    part: QueuePart,
    all: &[Jurisdiction],
) -> Result<QueueReply, Problem> {
    let after = part
        .after
        .map(|text| text.parse())
        .transpose()
        .map_err(|_| {
            Problem::input(
                "after",
                "malformed",
                "expected the value of `next` from an earlier page",
            )
        })?;

    let seat = match (part.role, part.slot) {
        (Some(role), Some(slot)) => Some(Seat { role, slot }),
        (None, None) => None,
        _ => {
            let reason = "give both, or neither";
            return Err(Problem::input("role, slot", "incomplete", reason));
        }
    };

    let ask = QueueAsk {
        jurisdictions: part
            .jurisdiction
            .map_or_else(|| all.to_vec(), |jurisdiction| vec![jurisdiction]),
        after,
        limit: page_size(part.limit)?,
        seat,
    };
    let mut queue = review_queue(cluster, &ask).await?;

    // If the caller asked for a single jurisdiction and it failed, return that failure.
    if part.jurisdiction.is_some()
        && let Some((_, failure)) = queue.missing.pop()
    {
        return Err(failure.into());
    }

    Ok(QueueReply {
        open: queue.open,
        overdue: queue.overdue,
        next: queue.next.map(|next| next.to_string()),
        missing: queue
            .missing
            .into_iter()
            .map(|(jurisdiction, _)| jurisdiction)
            .collect(),
        requests: queue.entries,
    })
}
