//! Fallbacks for lookups of accounts, of waiting requests and of holds.

use std::collections::BTreeSet;

use bailiwick_api::hold::HoldView;
use bailiwick_api::queue::{OfficePage, OfficeQueue, QUEUE_PAGE, ReviewQueue};
use bailiwick_api::request::LookUpAccounts;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Jurisdiction, ShardId};
use futures::future::{BoxFuture, join_all, try_join_all};

use crate::calls;
use crate::cluster::{CallFailure, Cluster, SendError};
use crate::holds::read_holds;
use crate::intake::Intake;
use crate::partitions::layout;

/// The number of accounts to look up concurrently on vaults of earlier releases.
const CONCURRENT_LOOKUPS: usize = 16;
/// The number of an account's records to list on vaults of earlier releases, if the order asks for
/// only one kind.
const LABELS: u32 = 1000;

/// Returns the indices of those accounts in `lines` that have records. Asks each partition once, or
/// once for each account if a vault is too old for that.
pub(crate) async fn accounts_with_records(
    intake: &Intake,
    jurisdiction: Jurisdiction,
    lines: &[ScopeLine],
    case: &str,
) -> Result<BTreeSet<usize>, CallFailure> {
    let cluster = &intake.cluster;
    let layout = layout(cluster, jurisdiction).await?;
    let call = if layout.has_grown() {
        calls::LOOK_UP_ACCOUNTS_PART
    } else {
        calls::LOOK_UP_ACCOUNTS
    };
    let partitions: BTreeSet<u16> = lines
        .iter()
        .flat_map(|line| layout.of_kinds(&line.subject, &line.categories))
        .collect();
    let lookups = partitions.into_iter().map(|partition| {
        let shard = ShardId {
            jurisdiction,
            partition,
        };
        let message = LookUpAccounts {
            shard,
            lines: lines.to_vec(),
            case: case.to_owned(),
        };
        cluster.send(shard, call, &message)
    });
    let replies = match try_join_all(lookups).await {
        Err(SendError::TooOld(_)) => return look_up_each(intake, jurisdiction, lines, case).await,
        replies => replies?,
    };
    Ok(replies
        .into_iter()
        .flat_map(|reply| reply.lines)
        .map(|index| index as usize)
        .filter(|index| *index < lines.len())
        .collect())
}

/// Looks up each account separately. The vaults log one leaf for each account.
async fn look_up_each(
    intake: &Intake,
    jurisdiction: Jurisdiction,
    lines: &[ScopeLine],
    case: &str,
) -> Result<BTreeSet<usize>, CallFailure> {
    let mut with_records = BTreeSet::new();
    for (first, chunk) in (0..)
        .step_by(CONCURRENT_LOOKUPS)
        .zip(lines.chunks(CONCURRENT_LOOKUPS))
    {
        let lookups = chunk.iter().map(|line| {
            let limit = if line.categories.len() == Category::ALL.len() {
                1
            } else {
                LABELS
            };
            let window = (line.from, line.to);
            intake.look_up(jurisdiction, line.subject, window, limit, Some(case))
        });
        for (index, list) in (first..).zip(join_all(lookups).await) {
            let list = list?;
            let kinds = &lines[index].categories;
            // If the list is truncated, the remaining records may be of the requested kind.
            let has_kind = list.labels.iter().any(|(kind, _, _)| kinds.contains(kind));
            if has_kind || list.more {
                with_records.insert(index);
            }
        }
    }
    Ok(with_records)
}

/// Reads a desk's view of one review queue. If a vault is too old for that, builds the view from
/// the first page of the general queue.
pub(crate) async fn read_office_queue(
    cluster: &Cluster,
    message: &OfficeQueue,
) -> Result<OfficePage, CallFailure> {
    let shard = message.shard;
    match cluster.send(shard, calls::OFFICE_QUEUE, message).await {
        Err(SendError::TooOld(_)) => {}
        page => return Ok(page?),
    }
    let message = ReviewQueue {
        shard,
        after: None,
        limit: QUEUE_PAGE,
        seat: None,
    };
    let page = cluster
        .ask_shard(shard, calls::REVIEW_QUEUE, &message)
        .await?;
    Ok(OfficePage {
        waiting: page.entries.iter().map(|entry| entry.id).collect(),
        entries: page.entries,
        more: page.more,
        more_panel: page.more,
    })
}

/// Reads the most urgent of the holds that are active or waiting for agreement. If a vault is too
/// old to select them, reads all holds.
///
/// # Errors
/// [`CallFailure`].
pub fn read_open_holds(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<HoldView>, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        match cluster.send(shard, calls::READ_OPEN_HOLDS, &shard).await {
            Err(SendError::TooOld(_)) => read_holds(cluster, jurisdiction).await,
            page => Ok(page?.holds),
        }
    })
}
