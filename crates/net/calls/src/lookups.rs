//! Looks up whether accounts have records in one jurisdiction. A lookup opens no record, and the
//! audit log has an entry for it.

use std::collections::BTreeSet;

use bailiwick_api::request::{ListLabels, LookUp, LookUpAccounts};
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Jurisdiction, Minute, RejectionCode, ShardId, SubjectPseudonym};
use futures::future::try_join_all;

use crate::calls;
use crate::case_hash::logged_case;
use crate::cluster::{CallFailure, Cluster};
use crate::partitions::layout;
use crate::pseudonym_keys::check_current;

/// The refusal of a look-up whose jurisdiction has grown since its layout was read.
const HAS_GROWN: Option<&RejectionCode> = Some(&RejectionCode::UpgradeFirst);

/// Returns the indices of those accounts in `lines` that have records. Asks each partition once.
pub async fn accounts_with_records(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    lines: &[ScopeLine],
    case: &str,
) -> Result<BTreeSet<usize>, CallFailure> {
    match look_up_once(cluster, jurisdiction, lines, case).await {
        Err(failure) if failure.rejection_code() == HAS_GROWN => {
            look_up_once(cluster, jurisdiction, lines, case).await
        }
        found => found,
    }
}

async fn look_up_once(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    lines: &[ScopeLine],
    case: &str,
) -> Result<BTreeSet<usize>, CallFailure> {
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
        cluster.ask_shard(shard, call, &message)
    });

    let replies = try_join_all(lookups).await?;

    Ok(replies
        .into_iter()
        .flat_map(|reply| reply.lines)
        .map(|index| index as usize)
        .filter(|index| *index < lines.len())
        .collect())
}

/// Works like [`accounts_with_records`], but also looks under the later keys in `key`, and sends
/// only [a hash](crate::case_hash) of the case.
pub async fn accounts_with_records_under(
    cluster: &Cluster,
    (jurisdiction, key): (Jurisdiction, &PseudonymKey),
    lines: &[ScopeLine],
    case: &str,
) -> Result<BTreeSet<usize>, CallFailure> {
    check_current(cluster, jurisdiction, key).await?;
    let keys = key.needed_for(lines);
    let all: Vec<ScopeLine> = lines
        .chunks(1)
        .flat_map(|line| key.lines_under(keys, line))
        .collect();
    let case = logged_case(key, case);
    let found = accounts_with_records(cluster, jurisdiction, &all, &case).await?;
    Ok(found.iter().map(|at| at / usize::from(keys)).collect())
}

/// Lists the labels of a subject's records within `window`.
pub async fn list_labels(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    subject: SubjectPseudonym,
    window: (Minute, Minute),
    limit: u32,
    case: Option<&str>,
) -> Result<LabelList, CallFailure> {
    match list_once(cluster, jurisdiction, subject, window, limit, case).await {
        Err(failure) if failure.rejection_code() == HAS_GROWN => {
            list_once(cluster, jurisdiction, subject, window, limit, case).await
        }
        listed => listed,
    }
}

async fn list_once(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    subject: SubjectPseudonym,
    window: (Minute, Minute),
    limit: u32,
    case: Option<&str>,
) -> Result<LabelList, CallFailure> {
    let layout = layout(cluster, jurisdiction).await?;
    let (from, to) = window;
    let list_in = |partition| ListLabels {
        shard: ShardId {
            jurisdiction,
            partition,
        },
        subject,
        from,
        to,
        limit,
    };

    if layout.has_grown() {
        let mut pages = Vec::new();
        for partition in layout.of_subject(&subject) {
            let message = LookUp {
                list: list_in(partition),
                case: case.unwrap_or_default().to_owned(),
            };
            pages.push(
                cluster
                    .ask_shard(message.list.shard, calls::LOOK_UP_PART, &message)
                    .await?,
            );
        }

        return Ok(merge_pages(pages));
    }

    let list = list_in(layout.of_numbers(&subject));
    let shard = list.shard;
    let Some(case) = case else {
        return cluster.ask_shard(shard, calls::LIST_LABELS, &list).await;
    };

    let case = case.to_owned();
    let message = LookUp { list, case };
    cluster.ask_shard(shard, calls::LOOK_UP, &message).await
}

/// Joins the pages of a subject's partitions, up to the last day that all of them cover.
fn merge_pages(pages: Vec<LabelList>) -> LabelList {
    let last_day = pages
        .iter()
        .filter(|page| page.more)
        .filter_map(|page| page.labels.last().map(|(_, day, _)| *day))
        .min();
    let more = pages.iter().any(|page| page.more);
    let mut labels: Vec<_> = pages
        .into_iter()
        .flat_map(|page| page.labels)
        .filter(|(_, day, _)| last_day.is_none_or(|last| *day <= last))
        .collect();
    labels.sort_by_key(|(_, day, id)| (*day, *id));
    LabelList { labels, more }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Category, RecordId};

    use super::*;

    #[test]
    fn a_merged_page_ends_where_a_partitions_page_was_cut() {
        let page = |days: &[u32], more| LabelList {
            labels: days
                .iter()
                .map(|day| (Category::Ip, Minute(day * 1440), RecordId([0; 16])))
                .collect(),
            more,
        };
        for (is_cut, days) in [(true, &[1, 2, 3, 3][..]), (false, &[1, 2, 3, 3, 9])] {
            let merged = merge_pages(vec![page(&[1, 3, 9], false), page(&[2, 3], is_cut)]);
            assert_eq!(
                (merged.labels, merged.more),
                (page(days, is_cut).labels, is_cut)
            );
        }
    }
}
