//! Seals the records of some jobs as one block, and lists the values that travel beside it.

use std::sync::atomic::Ordering;

use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::rank::Rank;
use bailiwick_envelope::search::late_identifiers;
use bailiwick_threshold::{BlockRecord, SealError};
use bailiwick_types::{Category, Timestamp};

use super::PreparedRecord;
use super::job::Job;
use super::opening::{LaneState, Session};
use crate::records::blocks::BlockBytes;
use crate::records::unconfirmed::SentBlock;

/// The bytes that stand for a record without a content tag.
const NO_CONTENT_TAG: [u8; 4] = [0; 4];

/// Returns the padding of a block's account ids, or `None` if its records get no details.
pub(super) async fn account_padding(state: &LaneState, jobs: &[Job]) -> Option<AccountPadding> {
    let needed = jobs
        .iter()
        .flat_map(|job| &job.records)
        .filter_map(|record| Some(AccountPadding::fitting(record.account.as_ref()?)))
        .max()?;
    if !state.has_tokens() || !state.details.is_supported().await {
        return None;
    }
    let is_long = needed == AccountPadding::Long;
    let was_long = state.has_long_accounts.fetch_or(is_long, Ordering::Relaxed);
    Some(if was_long {
        AccountPadding::Long
    } else {
        needed
    })
}

/// Seals the jobs' records as the session's next block.
pub(super) fn seal(
    session: &mut Session,
    jobs: &[Job],
    padding: Option<AccountPadding>,
    now: Timestamp,
) -> Result<SentBlock, SealError> {
    let prepared: Vec<&PreparedRecord> = jobs.iter().flat_map(|job| &job.records).collect();
    let mut records: Vec<BlockRecord<'_>> = prepared
        .iter()
        .map(|prepared| BlockRecord {
            record: &prepared.record,
            identifier: prepared.identifier.filter(|_| session.has_tokens),
            account: padding.and(prepared.account.as_deref().map(String::as_str)),
        })
        .collect();
    mark_late_addresses(&mut records, session.opened_at);

    let version = jobs.first().map_or(0, Job::pseudonym_version);
    let padding = padding.unwrap_or(AccountPadding::Short);
    let sealer = &mut session.sealer;
    let block = sealer.seal_to_wire(&records, padding, version, now)?;
    let bytes = BlockBytes {
        wire: block.bytes.into(),
        // A tag of a record's content or number would test a guess, so no record has one.
        contents: NO_CONTENT_TAG.repeat(prepared.len()).into(),
        numbers: Vec::new(),
        ranks: all_or_none(prepared.iter().map(|record| record.rank), Rank::NONE),
    };
    Ok(SentBlock::new(&block.manifest, bytes))
}

/// Makes the search token of each address that was seen before the session's first minute depend on
/// the hour in which it was seen.
fn mark_late_addresses(records: &mut [BlockRecord<'_>], opened_at: Timestamp) {
    let mut places = Vec::new();
    let mut inputs = Vec::new();
    for record in records {
        let plaintext = &record.record.plaintext;
        let seen = plaintext.observed_at().minute();
        let is_late = plaintext.category() == Category::Ip && seen < opened_at.minute();
        if is_late && let Some(identifier) = &mut record.identifier {
            inputs.push((*identifier, seen));
            places.push(identifier);
        }
    }
    for (place, late) in places.into_iter().zip(late_identifiers(&inputs)) {
        *place = late;
    }
}

/// Collects the values, unless each is the placeholder `none`.
fn all_or_none<T: PartialEq>(values: impl Iterator<Item = T> + Clone, none: T) -> Vec<T> {
    if values.clone().all(|value| value == none) {
        Vec::new()
    } else {
        values.collect()
    }
}
