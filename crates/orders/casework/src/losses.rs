//! Finds the losses that can affect a request, a letter or a lookup.
//!
//! The result depends on what was asked and when, and never on the records. Mentioning a loss
//! therefore does not reveal whether records exist.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_answer::cover::Period;
use bailiwick_answer::reply::is_unsearchable;
use bailiwick_client::{CallFailure, Cluster, calls, partitions};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::declared_loss::DeclaredLoss;
use bailiwick_envelope::loss::Loss;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_types::account::number_or_address;
use bailiwick_types::{Category, Jurisdiction, RequestState, ShardId, SubjectPseudonym, Timestamp};
use futures::future::{join_all, try_join_all};
use tokio::time::timeout;

/// How long a caller that can go on without the losses waits for them.
pub const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// The stored events on which a result depends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inquiry {
    /// The date of the earliest such event. A phone number lasts until it ends, so an event of any
    /// date can decide who has it.
    earliest: Timestamp,
    /// When the result was fixed.
    asked_at: Timestamp,
    /// The subjects whose partitions have the events, or `None` if any partition may have them.
    subjects: Option<Vec<SubjectPseudonym>>,
}

impl Inquiry {
    /// Describes a lookup that is made now. The subjects in `lines` are ignored.
    pub fn of_lookup(lines: &[ScopeLine]) -> Self {
        let earliest = |line: &ScopeLine| {
            if line.categories.contains(&Category::Phone) {
                Timestamp(0)
            } else {
                line.from.start()
            }
        };
        Self::since(lines.iter().map(earliest).min().unwrap_or_default())
    }

    /// Describes the selection of a request that was entered at `logged_at`.
    pub fn of_request(request: &DisclosureRequest, logged_at: Timestamp) -> Self {
        let subjects = request.scope.iter().map(|line| line.subject);
        Self {
            asked_at: logged_at,
            subjects: (request.purpose != Purpose::Search).then(|| subjects.collect()),
            ..Self::of_lookup(&request.scope)
        }
    }

    pub(crate) fn since(earliest: Timestamp) -> Self {
        Self {
            earliest,
            asked_at: bailiwick_client::now(),
            subjects: None,
        }
    }

    /// Adds the searches for the phone numbers and IP addresses among an order's `targets`. The
    /// order's period starts at `ordered_from`, if that is known.
    #[must_use]
    pub fn with_targets(self, targets: &[String], ordered_from: Option<Timestamp>) -> Self {
        targets
            .iter()
            .filter_map(|target| number_or_address(target))
            .fold(self, |inquiry, (kind, _)| {
                let from = if kind == Category::Ip {
                    ordered_from
                } else {
                    None
                };
                inquiry.with_search(from.unwrap_or_default())
            })
    }

    /// Adds a search among the events that are dated `from` or later.
    #[must_use]
    pub(crate) fn with_search(self, from: Timestamp) -> Self {
        Self {
            earliest: self.earliest.min(from.minute().start()),
            subjects: None,
            ..self
        }
    }

    /// Returns the times of storage whose data a jurisdiction may have lost, as far as they can
    /// affect the result.
    ///
    /// # Errors
    /// [`CallFailure`] when a partition does not answer.
    pub async fn losses(
        &self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
    ) -> Result<Vec<Period>, CallFailure> {
        let layout = partitions::layout(cluster, jurisdiction).await?;
        let asked: BTreeSet<u16> = match &self.subjects {
            Some(subjects) => subjects
                .iter()
                .flat_map(|subject| layout.of_subject(subject))
                .collect(),
            None => (0..layout.count()).collect(),
        };

        let mut reads = Vec::new();
        for partition in asked {
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            reads.push(read(cluster, shard));
        }

        let losses = try_join_all(reads).await?.concat();
        Ok(self.select(&losses, bailiwick_client::now()))
    }

    /// Returns the losses of other jurisdictions than the request's. An order may have no request
    /// there only because of them. Also returns whether all of these have answered in time.
    pub(crate) async fn losses_abroad(
        &self,
        cluster: &Cluster,
        jurisdictions: &[Jurisdiction],
    ) -> (Vec<Period>, bool) {
        // Another jurisdiction has other pseudonyms.
        let inquiry = Self {
            subjects: None,
            ..self.clone()
        };
        let reads: Vec<_> = jurisdictions
            .iter()
            .map(|jurisdiction| timeout(READ_TIMEOUT, inquiry.losses(cluster, *jurisdiction)))
            .collect();
        let replies: Vec<Vec<Period>> = join_all(reads)
            .await
            .into_iter()
            .filter_map(|reply| reply.ok()?.ok())
            .collect();
        (replies.concat(), replies.len() == jurisdictions.len())
    }

    /// Returns whether a jurisdiction has a loss that can affect the result, or does not say in
    /// time that it has none.
    pub async fn is_doubtful(&self, cluster: &Cluster, jurisdiction: Jurisdiction) -> bool {
        let losses = timeout(READ_TIMEOUT, self.losses(cluster, jurisdiction)).await;
        !matches!(losses, Ok(Ok(losses)) if losses.is_empty())
    }

    /// Returns those of `jurisdictions` for which [`Self::is_doubtful`] holds.
    pub async fn doubtful_places(
        &self,
        cluster: &Cluster,
        jurisdictions: Vec<Jurisdiction>,
    ) -> Vec<Jurisdiction> {
        let mut checks = Vec::new();
        for jurisdiction in &jurisdictions {
            checks.push(self.is_doubtful(cluster, *jurisdiction));
        }
        let doubts = join_all(checks).await;
        jurisdictions
            .into_iter()
            .zip(doubts)
            .filter_map(|(jurisdiction, is_doubtful)| is_doubtful.then_some(jurisdiction))
            .collect()
    }

    /// Returns the losses that affect the result, each widened to whole minutes.
    fn select(&self, losses: &[Loss], now: Timestamp) -> Vec<Period> {
        let periods: BTreeSet<Period> = losses
            .iter()
            .filter(|loss| loss.affects(self.earliest, self.asked_at))
            .map(|loss| Period {
                from: loss.from.minute().start(),
                to: loss.until.unwrap_or(now).max(loss.from).minute().end(),
            })
            .collect();
        periods.into_iter().collect()
    }
}

/// Reads the losses that concern a group: its own, and that of an earlier cluster.
///
/// # Errors
/// [`CallFailure`] when the group does not answer.
pub async fn read(cluster: &Cluster, shard: ShardId) -> Result<Vec<Loss>, CallFailure> {
    let mut losses = cluster.send(shard, calls::READ_LOSSES, &shard).await?;

    // Only the home group lists the declared loss.
    if shard != ShardId::home(shard.jurisdiction) {
        losses.extend(read_declared(cluster, shard.jurisdiction).await?.in_effect);
    }
    Ok(losses)
}

/// Reads what operators have declared about the loss of an earlier cluster.
///
/// # Errors
/// [`CallFailure`] when the home group does not answer.
pub async fn read_declared(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> Result<DeclaredLoss, CallFailure> {
    let home = ShardId::home(jurisdiction);
    Ok(cluster.send(home, calls::READ_DECLARED_LOSS, &home).await?)
}

/// Returns whether a request has a result: its records, or the finding that there are none.
pub fn has_result(view: &RequestView) -> bool {
    view.state == RequestState::NoData || view.state.is_disclosed() || is_unsearchable(view)
}

/// Returns the losses that can affect a request's result. A request without a result has none.
///
/// # Errors
/// [`CallFailure`] when the vaults do not answer.
pub async fn of_result(cluster: &Cluster, view: &RequestView) -> Result<Vec<Period>, CallFailure> {
    if !has_result(view) {
        return Ok(Vec::new());
    }
    Inquiry::of_request(&view.request, view.logged_at)
        .losses(cluster, view.request.jurisdiction)
        .await
}

#[cfg(test)]
mod tests;
