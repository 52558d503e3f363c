//! Tells reviewers and recipients that an account id in a request has had an earlier, deleted
//! owner.
//!
//! A deletion is stored only under the pseudonyms and in the partitions that existed when it
//! arrived. A request names each account under its first pseudonym too, and the partition with that
//! pseudonym's numbers has every deletion.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::order::ReadOrder;
use bailiwick_client::calls;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_shard::query;
use bailiwick_types::{
    Category, Identity, Minute, Name, RequestId, ShardId, SubjectPseudonym, Timestamp,
};

use crate::Vault;

/// Approvers accept a request for the current number if its minute is at most this long before its
/// entry.
const CURRENT_NUMBER_SLACK: Duration = Duration::from_secs(15 * 60);

type Deletions = Vec<(SubjectPseudonym, Minute)>;

/// Answers the calls about deleted owners of a request's accounts.
#[derive(Clone, Copy)]
pub(crate) struct EarlierOwners<'a>(pub(crate) &'a Vault);

impl EarlierOwners<'_> {
    /// Returns whether any account of an open request was deleted before the request's entry. The
    /// reply names neither the account nor the time, because nothing has been approved yet.
    pub(crate) async fn has_earlier_owner(
        self,
        peer: &Identity,
        ReadOrder { shard, request }: ReadOrder,
    ) -> Result<bool, Refusal> {
        self.0.check_enrolled(peer, shard).await?;
        let view = self.request_about_accounts(shard, request).await?;
        if !view.state.is_open() {
            return Err(Refusal::NotFound(format!("open request {request}")));
        }
        Ok(!self.deletions_before_entry(shard, &view).await?.is_empty())
    }

    /// Returns the deletions of a released request's accounts up to its entry. If the request has a
    /// period, those outside that period are left out.
    pub(crate) async fn read_earlier_deletions(
        self,
        recipient: &Name,
        ReadOrder { shard, request }: ReadOrder,
    ) -> Result<Deletions, Refusal> {
        self.0.check_released(recipient, shard, request).await?;
        let view = self.request_about_accounts(shard, request).await?;
        let mut deletions = self.deletions_before_entry(shard, &view).await?;
        let is_for_last_address = view.request.asks_for_last_address();
        deletions.retain(|(subject, minute)| {
            view.request
                .scope
                .iter()
                .filter(|line| line.subject == *subject)
                .any(|line| {
                    (is_for_last_address && *minute < line.to)
                        || reveals(line, view.logged_at, *minute)
                })
        });
        Ok(deletions)
    }

    /// Tells the home group's leader about the deletions in this partition.
    pub(crate) async fn read_part_deletions(
        self,
        peer: &Identity,
        (shard, subjects): (ShardId, Vec<SubjectPseudonym>),
    ) -> Result<Deletions, Refusal> {
        self.0.check_home(peer, shard.jurisdiction)?;
        self.0
            .query(shard, move |store| {
                query::subject_deletions(store, &subjects)
            })
            .await
    }

    async fn request_about_accounts(
        self,
        shard: ShardId,
        request: RequestId,
    ) -> Result<RequestView, Refusal> {
        self.0
            .linearizable_request(shard, request)
            .await?
            .filter(|view| view.request.purpose != Purpose::Search)
            .ok_or_else(|| Refusal::NotFound(format!("request {request}")))
    }

    async fn deletions_before_entry(
        self,
        home: ShardId,
        view: &RequestView,
    ) -> Result<Deletions, Refusal> {
        let layout = self.0.layout(home).await?;
        let mut partitions = BTreeMap::<u16, BTreeSet<SubjectPseudonym>>::new();
        for line in &view.request.scope {
            let partition = layout.of_numbers(&line.subject);
            partitions
                .entry(partition)
                .or_default()
                .insert(line.subject);
        }

        let mut deletions = Vec::new();
        for (partition, subjects) in partitions {
            let shard = ShardId { partition, ..home };
            let subjects = Vec::from_iter(subjects);
            deletions.extend(if shard == home {
                self.0
                    .query(shard, move |store| {
                        query::subject_deletions(store, &subjects)
                    })
                    .await?
            } else {
                self.0
                    .call_group(shard, calls::READ_PART_DELETIONS, &(shard, subjects))
                    .await?
            });
        }

        deletions.retain(|(_, minute)| *minute <= view.logged_at.minute());
        Ok(deletions)
    }
}

/// Returns whether a scope line lets its recipient learn of a deletion. Vaults cannot read the
/// order, so they recognise one for the current number by its window.
fn reveals(line: &ScopeLine, entered_at: Timestamp, deletion: Minute) -> bool {
    let is_current = line.categories == [Category::Phone]
        && line.from.end() == line.to.start()
        && entered_at.minus(CURRENT_NUMBER_SLACK).minute() <= line.from;
    (is_current || line.from <= deletion) && deletion < line.to
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_request_for_the_current_number_reveals_a_deletion_before_its_window() {
        for (kind, from, to, expected) in [
            (Category::Phone, 985, 986, true),
            (Category::Phone, 984, 985, false),
            (Category::Phone, 999, 1001, false),
            (Category::Ip, 1000, 1001, false),
            (Category::Ip, 500, 600, true),
            (Category::Ip, 400, 501, true),
            (Category::Ip, 400, 500, false),
        ] {
            let line = ScopeLine {
                subject: SubjectPseudonym([1; 16]),
                categories: vec![kind],
                from: Minute(from),
                to: Minute(to),
            };
            assert_eq!(
                reveals(&line, Minute(1000).start(), Minute(500)),
                expected,
                "{line:?}"
            );
        }
    }
}
