//! Serves the review queue, which lists the open requests with their deadlines and the people that
//! each is waiting for.

use bailiwick_api::queue::{
    LegalCategory, Needed, OfficePage, OfficeQueue, QUEUE_PAGE, QueueEntry, QueuePage, ReviewQueue,
    Seat,
};
use bailiwick_api::{Refusal, compat};
use bailiwick_daemon::clock;
use bailiwick_envelope::case::{Awaited, PendingStep};
use bailiwick_policy::next_step;
use bailiwick_shard::office_queue::{OfficeQuery, office_queue};
use bailiwick_shard::query;
use bailiwick_shard::queue::{self, QueuePlace, QueueQuery};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Identity, Jurisdiction, Timestamp};

use crate::Vault;

impl Vault {
    pub(crate) async fn review_queue(
        &self,
        peer: &Identity,
        ask: ReviewQueue,
    ) -> Result<QueuePage, Refusal> {
        self.check_enrolled(peer, ask.shard).await?;
        let now = clock::now();
        let query = QueueQuery {
            after: ask
                .after
                .map(|(due, number)| QueuePlace { due: due.0, number }),
            limit: ask.limit.min(QUEUE_PAGE) as usize,
            seat: ask.seat.map(|seat| (seat.role, seat.slot)),
        };

        let custody = ask.shard.jurisdiction;
        self.query(ask.shard, move |store| {
            let page = queue::review_queue(store, query, now)?;
            Ok(QueuePage {
                entries: queue_entries(store, page.entries, custody, now)?,
                more: page.more,
                open: page.open,
                overdue: page.overdue,
            })
        })
        .await
    }

    pub(crate) async fn office_queue(
        &self,
        peer: &Identity,
        ask: OfficeQueue,
    ) -> Result<OfficePage, Refusal> {
        self.check_enrolled(peer, ask.shard).await?;
        let now = clock::now();
        let query = OfficeQuery {
            limit: ask.limit.min(QUEUE_PAGE) as usize,
            entered: ask.entered.into_iter().collect(),
        };

        let custody = ask.shard.jurisdiction;
        self.query(ask.shard, move |store| {
            let page = office_queue(store, &query, now)?;
            Ok(OfficePage {
                entries: queue_entries(store, page.entries, custody, now)?,
                more: page.more,
                more_panel: page.more_panel,
                waiting: page.waiting,
            })
        })
        .await
    }
}

fn queue_entries(
    store: &dyn ReadStore,
    found: Vec<queue::QueueEntry>,
    custody: Jurisdiction,
    now: Timestamp,
) -> Result<Vec<QueueEntry>, StoreError> {
    found
        .into_iter()
        .map(|found| {
            let steps = pending_steps(store, &found, now)?;
            Ok(queue_entry(found, &steps, custody, now))
        })
        .collect()
}

/// Returns the steps that a request is waiting for. For an incomplete order, the missing
/// items are taken from the approvers' assessments.
fn pending_steps(
    store: &dyn ReadStore,
    found: &queue::QueueEntry,
    now: Timestamp,
) -> Result<Vec<PendingStep>, StoreError> {
    // The request came without a ticket, so reading it would add nothing to its queue row. A page
    // may have hundreds of these.
    if found.priority.is_none() {
        return Ok(next_step::unsigned_steps(&found.awaited));
    }

    let is_incomplete = |item: &Awaited| matches!(item, Awaited::Correction(_));
    if found.awaited.iter().any(is_incomplete)
        && let Some(view) = query::request(store, found.id, now)?
    {
        return Ok(next_step::progress(&view).steps);
    }

    Ok(found
        .awaited
        .iter()
        .copied()
        .map(PendingStep::from)
        .collect())
}

fn queue_entry(
    found: queue::QueueEntry,
    steps: &[PendingStep],
    custody: Jurisdiction,
    now: Timestamp,
) -> QueueEntry {
    let needed = found
        .awaited
        .iter()
        .filter_map(|item| match item {
            Awaited::Approvals(role, approvals) => Some(Needed {
                role: *role,
                approvals: *approvals,
            }),
            _ => None,
        })
        .collect();

    QueueEntry {
        id: found.id,
        jurisdiction: custody,
        number: found.place.number,
        state: found.state,
        forum: found.forum,
        authority: found.authority,
        reference: found.reference,
        purpose: found.purpose,
        // The vault has no policy file, so the reader must refine this category with the forum's
        // policy.
        category: LegalCategory::of(found.purpose, found.ip_minutes, u32::MAX),
        ip_minutes: found.ip_minutes,
        count: found.count,
        received_at: found.logged_at.into(),
        due: found.place.due.into(),
        lapses: found.lapses.into(),
        overdue: found.place.due <= now,
        priority: found.priority,
        waits_for: compat::waits_for(steps),
        needed,
        undecided: found
            .undecided
            .into_iter()
            .map(|(role, slot)| Seat { role, slot })
            .collect(),
    }
}
