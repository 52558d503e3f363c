//! Keeps holds and other requests out of the answer to a user who asks for their own data.
//!
//! A hold can keep a record that was erased or is past its retention. A request selects such a
//! record like any other, because approvers refuse an incomplete selection. The recipient therefore
//! removes it after opening.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::account::ReadKeptByPolicy;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::OpenedRecord;
use bailiwick_transport::Procedure;
use bailiwick_types::ShardId;
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::CallFailure;
use crate::partitions::history;
use crate::recipient::Recipient;

/// The maximum number of records in one call.
const PAGE: usize = 1024;

impl Recipient {
    /// Returns the indices, within the selection, of the records that would still be stored if no
    /// hold or request protected them from deletion. Call it before acknowledging the delivery of
    /// the request's records.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn kept_by_policy<'a>(
        &'a self,
        request: &'a DisclosureRequest,
        opened: &'a [OpenedRecord],
    ) -> BoxFuture<'a, Result<BTreeSet<u32>, CallFailure>> {
        Box::pin(async move {
            let history = history(&self.cluster, request.jurisdiction).await?;
            let mut by_partition = BTreeMap::<u16, Vec<&OpenedRecord>>::new();
            for record in opened {
                // A partition that does not have the record answers that it is not kept.
                let label = &record.label;
                for partition in history
                    .at_minute(label.minute)
                    .of_kinds(&label.subject, &[label.category])
                {
                    by_partition.entry(partition).or_default().push(record);
                }
            }

            let mut kept = BTreeSet::new();
            for (partition, records) in by_partition {
                let shard = ShardId {
                    jurisdiction: request.jurisdiction,
                    partition,
                };
                for page in records.chunks(PAGE) {
                    let places = page
                        .iter()
                        .map(|record| record.label.position(partition))
                        .collect();
                    let message = ReadKeptByPolicy::new(shard, request.clone(), places);
                    let answers: Vec<bool> = self
                        .cluster
                        .ask_shard(shard, calls::READ_KEPT_BY_POLICY, &message)
                        .await?;
                    if answers.len() != page.len() {
                        return Err(CallFailure::Malformed(Procedure::ReadKeptByPolicy));
                    }

                    kept.extend(
                        page.iter()
                            .zip(answers)
                            .filter(|(_, is_kept)| *is_kept)
                            .map(|(record, _)| record.index),
                    );
                }
            }

            Ok(kept)
        })
    }
}
