//! Reads when the accounts of opened records were deleted, so that an answer can tell the users of
//! one account id apart. The times are only the vault's claim.

use std::collections::BTreeMap;

use bailiwick_api::account::{AccountDeletions, ReadAccountDeletions};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::OpenedRecord;
use bailiwick_types::ShardId;
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::CallFailure;
use crate::partitions::history;
use crate::recipient::Recipient;

/// The maximum number of records in one call.
const PAGE: usize = 1024;

impl Recipient {
    /// Returns the deletions around each record that has any, by its index within the selection.
    /// Call it before acknowledging the delivery of the request's records.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn account_deletions<'a>(
        &'a self,
        request: &'a DisclosureRequest,
        opened: &'a [OpenedRecord],
    ) -> BoxFuture<'a, Result<BTreeMap<u32, AccountDeletions>, CallFailure>> {
        Box::pin(async move {
            let history = history(&self.cluster, request.jurisdiction).await?;
            let mut by_partition = BTreeMap::<u16, Vec<&OpenedRecord>>::new();
            for record in opened {
                // A partition that does not have the record reports no deletion.
                let label = &record.label;
                let layout = history.at_minute(label.minute);
                for partition in layout.of_kinds(&label.subject, &[label.category]) {
                    by_partition.entry(partition).or_default().push(record);
                }
            }

            let mut found = BTreeMap::new();
            for (partition, records) in by_partition {
                let shard = ShardId {
                    jurisdiction: request.jurisdiction,
                    partition,
                };
                for page in records.chunks(PAGE) {
                    let places = page.iter().map(|record| record.label.position(partition));
                    let message =
                        ReadAccountDeletions::new(shard, request.clone(), places.collect());
                    let call = calls::READ_ACCOUNT_DELETIONS;
                    let replies = self.cluster.ask_shard(shard, call, &message).await?;

                    let indices = page.iter().map(|record| record.index);
                    let is_known = |(_, deletions): &(u32, AccountDeletions)| {
                        *deletions != AccountDeletions::default()
                    };
                    found.extend(indices.zip(replies).filter(is_known));
                }
            }

            Ok(found)
        })
    }
}
