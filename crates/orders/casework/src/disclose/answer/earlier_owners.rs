//! Marks the records whose account id had an earlier, deleted owner.

use std::collections::BTreeMap;

use bailiwick_api::order::ReadOrder;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::loss::MINUTE_LEAD;
use bailiwick_types::{Minute, ShardId, Timestamp};

use super::Answer;
use crate::correspondence::accounts::unnamed;
use crate::disclose::opened::DisclosedRecord;

impl Answer {
    /// Gives each freshly opened record the latest deletion of its account id before it, under any
    /// pseudonym key. If the order has a period, a deletion before that period does not count. The
    /// records must already have their own accounts' deletions.
    ///
    /// # Errors
    /// [`CallFailure`] when the vaults do not answer.
    pub async fn add_earlier_owners(
        &self,
        cluster: &Cluster,
        view: &RequestView,
        records: &mut [DisclosedRecord],
    ) -> Result<(), CallFailure> {
        if records.is_empty() {
            return Ok(());
        }

        let shard = ShardId::home(view.request.jurisdiction);
        let read = ReadOrder {
            shard,
            request: view.id,
        };
        let deletions = cluster
            .send(shard, calls::READ_EARLIER_DELETIONS, &read)
            .await?;

        let mut by_account = BTreeMap::<String, Vec<Minute>>::new();
        for (subject, minute) in deletions {
            if self.cover.is_current || self.scope.iter().any(|line| line.from <= minute) {
                let account = self.account(&unnamed(&subject));
                by_account.entry(account).or_default().push(minute);
            }
        }

        for record in records {
            if let Some(deletions) = by_account.get(&self.account(&record.account)) {
                let latest =
                    latest_before(deletions, &record.at, record.account_deleted_at.as_deref());
                let stated = &mut record.earlier_account_deleted_at;
                *stated = stated.take().max(latest.map(|minute| minute.to_string()));
            }
        }

        Ok(())
    }
}

/// Returns the latest of an id's deletions before a record of the time `at`. `own` is the deletion
/// of the record's own account, so without it a deletion in the record's minute came first.
fn latest_before(deletions: &[Minute], at: &str, own: Option<&str>) -> Option<Minute> {
    let minute = Timestamp::parse_rfc3339(at).ok()?.minute();
    let own = own.map(Timestamp::parse_rfc3339).transpose().ok()?;
    // A deletion without a time also covers records that are dated a little ahead, so two
    // partitions can give it different minutes.
    let may_be_own =
        |deletion: Minute| own.is_some_and(|own| own <= deletion.start().plus(MINUTE_LEAD));
    deletions
        .iter()
        .copied()
        .filter(|deletion| *deletion <= minute && !may_be_own(*deletion))
        .max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_gets_the_latest_deletion_before_it_and_never_its_own() {
        let deletions = [200, 100].map(Minute);
        for (at, own, expected) in [
            (50, Some(100), None),
            (150, Some(200), Some(100)),
            (200, Some(200), Some(100)),
            (202, Some(202), Some(100)),
            (200, None, Some(200)),
            (900, None, Some(200)),
        ] {
            let own = own.map(|own| Minute(own).to_string());
            let latest = latest_before(&deletions, &Minute(at).to_string(), own.as_deref());
            assert_eq!(latest, expected.map(Minute), "{at}");
        }
    }
}
