//! The edge's metrics. Users rely on their names, which tests/metrics.txt lists.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bailiwick_api::edge::{CustodyBasis, FieldError, FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_daemon::exposition::{OfJurisdiction, WordLabel, measured, registered};
use bailiwick_types::{Name, Timestamp};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::{Registry, Unit};

use super::feeds::Feeds;
use super::refusals::{Refusals, Tally};

/// The histogram buckets for a call's duration, in seconds. They range from one disk sync to the
/// deadline.
const PUT_SECONDS: [f64; 10] = [0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0, 15.0];

fn by_status(status: RecordStatus) -> WordLabel {
    [("status", status.as_str())]
}

fn by_basis(basis: CustodyBasis) -> WordLabel {
    [("basis", basis.as_str())]
}

/// The age from which a phone number counts as backdated when it arrives.
const BACKDATED_AFTER: Duration = Duration::from_hours(7 * 24);

/// A report from a backend that can end or remove an account's stored records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AccountChange {
    Number,
    BackdatedNumber,
    Ending,
    Deletion,
}

impl AccountChange {
    const ALL: [Self; 4] = [
        Self::Number,
        Self::BackdatedNumber,
        Self::Ending,
        Self::Deletion,
    ];

    /// Classifies a phone number that arrives at `now`.
    pub(super) fn for_number(confirmed_at: Timestamp, now: Timestamp) -> Self {
        if confirmed_at.plus(BACKDATED_AFTER) < now {
            Self::BackdatedNumber
        } else {
            Self::Number
        }
    }

    fn label(self) -> WordLabel {
        let kind = match self {
            Self::Number => "number",
            Self::BackdatedNumber => "backdated-number",
            Self::Ending => "ending",
            Self::Deletion => "deletion",
        };
        [("kind", kind)]
    }
}

/// The changes that a call sends to the vaults, by their places in it. They are counted when this
/// is dropped, so that a backend cannot avoid the count by closing its connection.
pub(super) struct PendingChanges<'a> {
    metrics: &'a EdgeMetrics,
    changes: BTreeMap<usize, AccountChange>,
}

impl PendingChanges<'_> {
    pub(super) fn add(&mut self, place: usize, change: AccountChange) {
        self.changes.insert(place, change);
    }

    /// Takes out an event that is known to have changed nothing, such as a repetition.
    pub(super) fn remove(&mut self, place: usize) {
        self.changes.remove(&place);
    }
}

impl Drop for PendingChanges<'_> {
    fn drop(&mut self) {
        for change in self.changes.values() {
            self.metrics.account_change(*change);
        }
    }
}

/// All metrics of an edge.
pub(super) struct EdgeMetrics {
    records: Family<WordLabel, Counter>,
    custody: Family<WordLabel, Counter>,
    unplanned: Family<WordLabel, Counter>,
    account_changes: Family<WordLabel, Counter>,
    /// The number of batches of records that wait to be sealed.
    pub(super) queued: Family<OfJurisdiction, Gauge>,
    /// Whether there is a session to seal under.
    pub(super) sessions: Family<OfJurisdiction, Gauge>,
    /// Whether the jurisdiction is frozen.
    pub(super) frozen: Family<OfJurisdiction, Gauge>,
    /// Whether every group of the jurisdiction has a leader.
    pub(super) leaders: Family<OfJurisdiction, Gauge>,
    /// The number of times that a vault acknowledged data that no other voter had.
    pub(super) contradictions: Family<OfJurisdiction, Counter>,
    /// The number of seconds that the oldest acknowledged block has been waiting for a second voter
    /// to confirm it.
    pub(super) unconfirmed: Family<OfJurisdiction, Gauge>,
    /// The size of the entries that wait in the outbox.
    pub(super) outbox: Gauge,
    /// The time at which a damaged entry of the outbox was last skipped.
    pub(super) outbox_damage: Gauge,
    put: Histogram,
    /// Refused records by their reason.
    refusals: Refusals,
    /// The results of each backend.
    pub(super) feeds: Feeds,
    /// Calls refused because a queue was full.
    pub(super) overloaded: Counter,
    unusable_endings: Counter,
}

impl EdgeMetrics {
    /// Registers all metrics.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let own = registry.sub_registry_with_prefix("bailiwick_edge");
        let metrics = Self {
            records: registered(own, "records", "Records by result"),
            custody: registered(own, "custody", "Records by what determined their custody"),
            unplanned: registered(
                own,
                "unplanned_numbers",
                "Phone numbers whose range is in no numbering plan, by result",
            ),
            account_changes: registered(
                own,
                "account_changes",
                "New phone numbers, new endings and deletions that backends have sent, by kind",
            ),
            queued: registered(
                own,
                "queued_jobs",
                "Batches of records that wait to be sealed",
            ),
            sessions: registered(
                own,
                "session_ready",
                "1 while there is a confirmed session to seal records under",
            ),
            frozen: registered(
                own,
                "frozen",
                "1 while the jurisdiction refuses records because it is frozen",
            ),
            leaders: registered(
                own,
                "has_leader",
                "1 while the leaders of all groups of the jurisdiction answer this edge",
            ),
            contradictions: registered(
                own,
                "contradictions",
                "How often no other voter had the records that a vault had acknowledged",
            ),
            unconfirmed: measured(
                own,
                "unconfirmed",
                Unit::Seconds,
                "How long the oldest acknowledged block has waited for another voter's \
                 confirmation",
            ),
            overloaded: registered(own, "overloaded", "Calls refused because a queue was full"),
            outbox: measured(
                own,
                "outbox",
                Unit::Bytes,
                "Endings of phone numbers that wait on the edge's disk",
            ),
            outbox_damage: measured(
                own,
                "outbox_damage_timestamp",
                Unit::Seconds,
                "When the edge last skipped a damaged entry of its outbox, or 0",
            ),
            unusable_endings: registered(
                own,
                "unusable_endings",
                "Endings that name a number only by its digits, and so only put it in doubt",
            ),
            refusals: Refusals::register(own),
            feeds: Feeds::register(own),
            put: Histogram::new(PUT_SECONDS),
        };
        own.register_with_unit(
            "put",
            "From a call's parsed records to their results",
            Unit::Seconds,
            metrics.put.clone(),
        );

        // Create every series at zero. If a series first appears with an event, `rate` misses that
        // event.
        for status in RecordStatus::ALL {
            drop(metrics.records.get_or_create(&by_status(status)));
        }

        for basis in CustodyBasis::ALL {
            drop(metrics.custody.get_or_create(&by_basis(basis)));
        }

        for status in [RecordStatus::Stored, RecordStatus::Refused] {
            drop(metrics.unplanned.get_or_create(&by_status(status)));
        }

        for change in AccountChange::ALL {
            drop(metrics.account_changes.get_or_create(&change.label()));
        }

        metrics
    }

    /// Starts to collect the changes of one call.
    pub(super) fn pending_changes(&self) -> PendingChanges<'_> {
        PendingChanges {
            metrics: self,
            changes: BTreeMap::new(),
        }
    }

    /// Counts a change to an account.
    pub(super) fn account_change(&self, change: AccountChange) {
        self.account_changes.get_or_create(&change.label()).inc();
    }

    /// Counts and logs endings that name a number only by its digits. It stays on record, with a
    /// doubtful end.
    pub(super) fn unusable_endings(&self, backend: Option<&Name>, endings: usize) {
        if endings > 0 {
            self.unusable_endings.inc_by(endings as u64);
            let backend = backend.map(Name::as_str);
            tracing::warn!(
                backend,
                endings,
                "endings without an id name a number's digits, and only put it in doubt"
            );
        }
    }

    /// Counts a call's records by their status.
    pub(super) fn records(&self, results: &[RecordResult]) {
        for run in results.chunk_by(|result, next| result.status == next.status) {
            self.records
                .get_or_create(&by_status(run[0].status))
                .inc_by(run.len() as u64);
        }
    }

    /// Counts and logs the final results of a backend's call.
    pub(super) fn answered(&self, backend: &Name, accepted: u64, refused: &Tally) {
        self.refusals.report(refused);
        self.feeds.note(backend, accepted, refused, Instant::now());
    }

    /// Works like [`Self::answered`], for a call that has a result for each record.
    pub(super) fn answered_each(&self, backend: &Name, results: &[RecordResult]) {
        let is_accepted = |result: &&RecordResult| {
            matches!(
                result.status,
                RecordStatus::Stored | RecordStatus::Duplicate
            )
        };
        let accepted = results.iter().filter(is_accepted).count() as u64;
        self.answered(backend, accepted, &Tally::from_results(results));
    }

    /// Counts the refusals among the results of numbers, endings or deletions.
    pub(super) fn changes_answered<'a>(
        &self,
        backend: &Name,
        results: impl IntoIterator<Item = &'a RecordResult>,
    ) {
        self.feeds
            .note_changes(backend, &Tally::from_changes(results));
    }

    /// Counts a whole call with numbers, endings or deletions as one refused change.
    pub(super) fn change_refused(&self, backend: &Name, error: &FieldError) {
        let mut tally = Tally::default();
        tally.add_change(error);
        self.feeds.note_changes(backend, &tally);
    }

    /// Counts a call whose body cannot be read as one refused record.
    pub(super) fn unreadable(&self, backend: &Name, error: &FieldError) {
        let mut tally = Tally::default();
        tally.add(error);
        self.answered(backend, 0, &tally);
    }

    /// Counts the records that were refused while a shipper's call was read.
    pub(super) fn invalid(&self, tally: &Tally) {
        let refused = by_status(RecordStatus::Refused);
        self.records.get_or_create(&refused).inc_by(tally.total());
        let unplanned = tally.count(&FieldErrorCode::Unplanned);
        self.unplanned.get_or_create(&refused).inc_by(unplanned);
    }

    /// Counts a call's accepted records, labelled with how their jurisdiction was chosen, such as
    /// by the user's residence.
    pub(super) fn custody(&self, results: &[RecordResult]) {
        for run in results.chunk_by(|result, next| result.basis == next.basis) {
            if let Some(basis) = run[0].basis {
                self.custody
                    .get_or_create(&by_basis(basis))
                    .inc_by(run.len() as u64);
            }
        }
    }

    /// Counts a phone number that is in no numbering plan, by whether it was accepted or refused.
    pub(super) fn unplanned(&self, status: RecordStatus) {
        self.unplanned.get_or_create(&by_status(status)).inc();
    }

    /// Records the duration of a call.
    pub(super) fn put(&self, took: Duration) {
        self.put.observe(took.as_secs_f64());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_is_over_a_week_old_is_counted_as_backdated() {
        let mut registry = Registry::default();
        let metrics = EdgeMetrics::register(&mut registry);
        let now = Timestamp::from_seconds(1_800_000_000);
        let mut changes = metrics.pending_changes();
        for (place, hours) in [0, 168, 169, 170].into_iter().enumerate() {
            let confirmed_at = now.minus(Duration::from_secs(hours * 3600));
            changes.add(place, AccountChange::for_number(confirmed_at, now));
        }

        // The last one is a repetition, and the call ends before the others have an answer.
        changes.remove(3);
        drop(changes);

        let mut page = String::new();
        prometheus_client::encoding::text::encode(&mut page, &registry).expect("a page");
        for (kind, count) in [("number", 2), ("backdated-number", 1), ("deletion", 0)] {
            let line = format!("bailiwick_edge_account_changes_total{{kind=\"{kind}\"}} {count}");
            assert!(page.contains(&line), "{line} is missing in {page}");
        }
    }
}
