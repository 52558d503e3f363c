//! Calls that erase a subject's records on request, and that read how far the erasure of old key
//! periods has progressed.

use bailiwick_api::erasure::{ErasurePage, ReadErasures};
use bailiwick_api::hold::{EraseSubject, Erased};
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_types::{Jurisdiction, ShardId, SubjectPseudonym};
use futures::future::BoxFuture;

use super::fresh_key;
use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::partitions::layout;

/// Erases a subject's records at the subject's request. Returns one receipt for each step of at
/// most 4,096 records, in each of the subject's partitions.
///
/// # Errors
/// Returns [`CallFailure`]. The steps before the failure stay in effect, and are logged.
pub fn erase_subject(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    subject: SubjectPseudonym,
) -> BoxFuture<'_, Result<Vec<ErasureReceipt>, CallFailure>> {
    Box::pin(async move {
        let layout = layout(cluster, jurisdiction).await?;
        let call = || {
            if layout.has_grown() {
                calls::ERASE_SUBJECT_PART
            } else {
                calls::ERASE_SUBJECT
            }
        };

        let mut receipts = Vec::new();
        for partition in layout.of_subject(&subject) {
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            loop {
                let key = fresh_key();
                let message = EraseSubject {
                    key,
                    shard,
                    subject,
                };
                let erased: Erased = cluster
                    .ask_signed(shard, call(), message, Action::Erase(subject))
                    .await?;
                receipts.push(erased.receipt);

                if !erased.more {
                    break;
                }
            }
        }

        Ok(receipts)
    })
}

/// Reads every key period of a jurisdiction, oldest first, with the progress of its erasure.
///
/// # Errors
/// [`CallFailure`].
pub fn read_erasures(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<PeriodEnd>, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        let mut all = Vec::new();
        let mut after = 0;
        loop {
            let read = ReadErasures { shard, after };
            let mut page: ErasurePage = cluster
                .ask_shard(shard, calls::READ_ERASURES, &read)
                .await?;
            all.append(&mut page.periods);

            match page.next.filter(|next| *next > after) {
                Some(next) => after = next,
                None => return Ok(all),
            }
        }
    })
}
