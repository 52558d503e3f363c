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
const CURRENT_NUMBER_SLACK: Duration = Duration::from_mins(15);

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
        if deletions.is_empty() {
            return Ok(deletions);
        }

        let present = self.present_minutes(shard, &view).await?;
        let is_for_last_address = view.request.asks_for_last_address();
        deletions.retain(|(subject, minute)| {
            view.request
                .scope
                .iter()
                .filter(|line| line.subject == *subject)
                .any(|line| {
                    (is_for_last_address && *minute < line.to) || reveals(line, &present, *minute)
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

    /// Returns the minutes for which the requests of a case have asked for the current number.
    async fn present_minutes(
        self,
        shard: ShardId,
        view: &RequestView,
    ) -> Result<BTreeSet<Minute>, Refusal> {
        let reference = view.request.reference.clone();
        let entered_at = view.logged_at;
        let (namesakes, _) = self
            .0
            .query(shard, move |store| {
                query::requests_named(store, &reference, None, usize::MAX, entered_at)
            })
            .await?;

        Ok(namesakes
            .iter()
            .chain([view])
            .filter(|other| other.request.authority == view.request.authority)
            .flat_map(|other| {
                let lines = other.request.scope.iter();
                lines.filter_map(|line| present_minute(line, other.logged_at))
            })
            .collect())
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

fn is_number_of_one_minute(line: &ScopeLine) -> bool {
    line.categories == [Category::Phone] && line.from.end() == line.to.start()
}

/// Returns a line's minute if it asks for the current number. Vaults cannot read the order, so they
/// recognise that by the window.
fn present_minute(line: &ScopeLine, entered_at: Timestamp) -> Option<Minute> {
    let is_recent = entered_at.minus(CURRENT_NUMBER_SLACK).minute() <= line.from;
    (is_number_of_one_minute(line) && is_recent).then_some(line.from)
}

/// Returns whether a scope line lets its recipient learn of a deletion. `present` has the minutes
/// of all entries of its case, because a repetition after a retraction keeps the first one.
fn reveals(line: &ScopeLine, present: &BTreeSet<Minute>, deletion: Minute) -> bool {
    let is_current = is_number_of_one_minute(line) && present.contains(&line.from);
    (is_current || line.from <= deletion) && deletion < line.to
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(kind: Category, from: u32, to: u32) -> ScopeLine {
        ScopeLine {
            subject: SubjectPseudonym([1; 16]),
            categories: vec![kind],
            from: Minute(from),
            to: Minute(to),
        }
    }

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
            let line = line(kind, from, to);
            let present = BTreeSet::from_iter(present_minute(&line, Minute(1000).start()));
            assert_eq!(reveals(&line, &present, Minute(500)), expected, "{line:?}");
        }
    }

    #[test]
    fn a_repetition_reveals_an_earlier_deletion_only_for_the_minute_of_its_first_entry() {
        let first = line(Category::Phone, 700, 701);
        let entries = [700, 1000].map(|minute| present_minute(&first, Minute(minute).start()));
        let present = entries.into_iter().flatten().collect();

        for (kind, from, to, expected) in [
            (Category::Phone, 700, 701, true),
            (Category::Phone, 701, 702, false),
            (Category::Phone, 700, 702, false),
            (Category::Ip, 700, 701, false),
        ] {
            let line = line(kind, from, to);
            assert_eq!(reveals(&line, &present, Minute(500)), expected, "{line:?}");
        }
    }
}
