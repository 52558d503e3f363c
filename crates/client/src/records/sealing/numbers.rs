//! Sends phone numbers to the lane for lasting periods, if the policy keeps them while they are in
//! use (docs/explanation/cryptography.md section 16). All other records go to the ordinary lanes.
//!
//! If a number cannot be sealed under a lasting period, it is not stored at all. Under an ordinary
//! period it would be lost with that period's keys.

use std::sync::Arc;

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::Rank;
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{Category, SubjectPseudonym};

use super::{AccountId, Appended, LaneState, Sealed, Sealing, SealingError, start_lanes};
use crate::normalise::ContentTag;

/// The records of one call. Each list has one entry for each record, in order.
pub(super) struct Batch {
    pub(super) records: Vec<RecordToSeal>,
    pub(super) contents: Vec<ContentTag>,
    pub(super) numbers: Vec<(NumberTag, Rank)>,
    pub(super) identifiers: Vec<Option<SubjectPseudonym>>,
    pub(super) accounts: Vec<Option<AccountId>>,
}

impl Batch {
    /// Moves the records whose entry in `taken` is true into a new batch.
    fn split_off(&mut self, taken: &[bool]) -> Self {
        fn take<T>(items: &mut Vec<T>, taken: &[bool]) -> Vec<T> {
            let mut taken = taken.iter();
            items
                .extract_if(.., |_| taken.next() == Some(&true))
                .collect()
        }
        Self {
            records: take(&mut self.records, taken),
            contents: take(&mut self.contents, taken),
            numbers: take(&mut self.numbers, taken),
            identifiers: take(&mut self.identifiers, taken),
            accounts: take(&mut self.accounts, taken),
        }
    }
}

impl Sealing {
    /// Stores each record of a batch through the lanes for its kind. If only one kind fails, its
    /// records are reported as [`Sealed::Unknown`], so that the caller sends them again.
    pub(super) async fn route(
        &self,
        mut batch: Batch,
        version: u16,
    ) -> Result<Vec<Appended>, SealingError> {
        let is_number: Vec<bool> = batch
            .records
            .iter()
            .map(|record| record.plaintext.category() == Category::Phone)
            .collect();
        if !is_number.contains(&true) {
            return self.enqueue(&self.jobs, batch, version).await;
        }
        let terms = self.retention.answer().await;
        if terms.is_some_and(|terms| terms.is_none_or(|terms| !terms.keeps_numbers_in_use)) {
            return self.enqueue(&self.jobs, batch, version).await;
        }
        let numbers = batch.split_off(&is_number);
        let numbers = async {
            if terms.is_none() {
                let reason = "no vault has said yet how long phone numbers are kept";
                return Err(SealingError::NoSession(reason.to_owned()));
            }
            let (jobs, _) = self.lasting.get_or_init(|| {
                let shared = Arc::new(self.shared.for_lasting_periods());
                (start_lanes(&shared, 1), shared)
            });
            self.enqueue(jobs, numbers, version).await
        };
        if batch.records.is_empty() {
            return numbers.await;
        }
        let addresses = self.enqueue(&self.jobs, batch, version);
        let mut results = match futures::future::join(addresses, numbers).await {
            (Err(error), Err(_)) => return Err(error),
            (addresses, numbers) => [addresses, numbers].map(|results| {
                results
                    .inspect_err(|error| tracing::warn!(shard = %self.shared.shard, %error, "one kind of record of a call was not stored"))
                    .unwrap_or_default()
                    .into_iter()
            }),
        };
        Ok(is_number
            .into_iter()
            .map(|is_number| {
                results[usize::from(is_number)]
                    .next()
                    .unwrap_or(Sealed::Unknown.into())
            })
            .collect())
    }
}

impl LaneState {
    /// Creates the state of the same shard's lane for lasting periods.
    fn for_lasting_periods(&self) -> Self {
        Self {
            is_lasting: true,
            frozen: self.frozen.clone(),
            ..Self::new(
                self.cluster.clone(),
                self.shard,
                self.identity.clone(),
                self.unconfirmed.clone(),
            )
        }
    }
}
