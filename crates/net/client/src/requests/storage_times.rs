//! Finds out when the records that a recipient has opened were stored.
//!
//! A record's key is bound to its label, which names its session by the hash of the session's
//! header. The header says when the session began and when it expired, and the vaults accept its
//! records only between those times. A vault can therefore withhold a time of storage, but cannot
//! change it.

use std::collections::BTreeMap;

use bailiwick_api::evidence::{PAGE_RECORDS, ReadEvidence};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_threshold::SelectedRecord;
use bailiwick_types::limits::{HEADER_CLOCK_SKEW, SESSION_GRACE};
use bailiwick_types::{Minute, SessionId, ShardId, Timestamp};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::CallFailure;
use crate::partitions::history;
use crate::recipient::Recipient;

/// The whole minutes within which a record was stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoragePeriod {
    /// The first minute.
    pub from: Minute,
    /// The first minute after the period.
    pub until: Minute,
    /// Whether a stolen backend or edge may have sent the record. This is the word of one vault.
    pub is_suspect: bool,
}

/// For each session, the period in which its records were stored.
#[derive(Clone, Debug, Default)]
pub struct StorageTimes(BTreeMap<SessionId, StoragePeriod>);

impl StorageTimes {
    /// Returns when the record with this label was stored, if its session's header is known.
    pub fn period(&self, label: &Label) -> Option<StoragePeriod> {
        self.0.get(&label.sid).copied()
    }

    /// Adds the session of `header`, for records that had been stored by `now`.
    ///
    /// The session is marked if the thief in one of `thefts` may have used it.
    pub fn insert(&mut self, header: &SessionHeader, now: Timestamp, thefts: &[DeclaredTheft]) {
        let session = &header.body;
        let earliest = session.opened_at.minus(HEADER_CLOCK_SKEW);
        let latest = session
            .expires_at
            .plus(SESSION_GRACE)
            .min(now.max(session.opened_at).plus(HEADER_CLOCK_SKEW));
        let (from, until) = Minute::around(earliest, latest);

        let is_suspect = thefts
            .iter()
            .any(|theft| theft.may_have_stored(&session.edge, earliest, latest));
        self.0.insert(
            header.id(),
            StoragePeriod {
                from,
                until,
                is_suspect,
            },
        );
    }
}

impl Recipient {
    /// Reads when the records of a request were stored. `selected` is its whole selection, in
    /// order.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn storage_times<'a>(
        &'a self,
        view: &'a RequestView,
        selected: &'a [SelectedRecord],
    ) -> BoxFuture<'a, Result<StorageTimes, CallFailure>> {
        Box::pin(async move {
            let jurisdiction = view.request.jurisdiction;
            let layout = history(&self.cluster, jurisdiction)
                .await?
                .at_time(view.logged_at);

            let mut times = StorageTimes::default();
            for partition in layout.of_request(&view.request) {
                // The selection is ordered by partition, so this partition's records come first
                // among those that it may have and that no earlier partition had.
                let labels: Vec<&Label> = selected
                    .iter()
                    .map(|record| &record.label)
                    .filter(|label| {
                        let mut partitions = layout.of_kinds(&label.subject, &[label.category]);
                        times.period(label).is_none() && partitions.any(|found| found == partition)
                    })
                    .collect();
                if labels.is_empty() {
                    continue;
                }

                let shard = ShardId {
                    jurisdiction,
                    partition,
                };
                let thefts = self
                    .cluster
                    .ask_shard(shard, calls::READ_THEFTS, &shard)
                    .await?;
                for (from, label) in (0..).zip(labels) {
                    if times.period(label).is_some() {
                        continue;
                    }

                    let message = ReadEvidence {
                        shard,
                        request: view.id,
                        from,
                        limit: PAGE_RECORDS,
                    };
                    let call = calls::READ_SESSION_HEADERS;
                    for header in self.cluster.ask_shard(shard, call, &message).await? {
                        times.insert(&header, crate::now(), &thefts);
                    }

                    // The partition's records end here.
                    if times.period(label).is_none() {
                        break;
                    }
                }
            }

            Ok(times)
        })
    }
}
