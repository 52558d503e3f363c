//! Notices a backend whose records are mostly refused, whose changes of accounts are refused, or
//! whose records have no id. It also counts each backend's records, so that an alert can notice
//! its silence. Many backends never read the edge's answers.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use bailiwick_daemon::exposition::{WordLabel, registered};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_types::Name;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::registry::Registry;

use super::refusals::Tally;

/// A backend is reported once it has had this many more refused than accepted records.
const REPORTED_EXCESS: u64 = 20;
/// The limit of that excess, so that fewer than 100 accepted records end a report.
const MAX_EXCESS: u64 = 100;
/// How long a backend is reported after its last refusal. A failed import is then forgotten.
const REPORTED_FOR: Duration = Duration::from_hours(1);
/// The maximum number of backends that are followed.
const BACKENDS: usize = 256;

/// The label of a backend. No label may hold text from outside, so it is a number that the name
/// determines.
type OfBackend = [(&'static str, u32); 1];

/// The recent results of each backend.
pub(super) struct Feeds {
    records: Family<(OfBackend, WordLabel), Counter>,
    // These two have no label for the backend, because an alert would miss the first event of a new
    // series.
    refused_changes: Counter,
    without_id: Counter,
    backends: Mutex<BTreeMap<Name, Feed>>,
}

struct Feed {
    accepted: Counter,
    refused: Counter,
    /// By how many records the refused ones have lately outnumbered the accepted ones.
    excess: u64,
    /// The time and the main reason of the last call with a refusal.
    last_refusal: Option<(Instant, String)>,
    /// The same for the last refused number, ending or deletion.
    last_refused_change: Option<(Instant, String)>,
    /// The time of the last record without an id.
    last_without_id: Option<Instant>,
}

impl Feeds {
    /// Registers the metrics.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let help = "Records of each backend that were accepted or refused";
        Self {
            records: registered(registry, "feed_records", help),
            refused_changes: registered(
                registry,
                "refused_changes",
                "Phone numbers, endings and deletions that were refused for a fault",
            ),
            without_id: registered(
                registry,
                "records_without_id",
                "Records that needed an id and had none",
            ),
            backends: Mutex::default(),
        }
    }

    /// Notes the final results of one call.
    pub(super) fn note(&self, backend: &Name, accepted: u64, refused: &Tally, now: Instant) {
        self.update(backend, |feed| {
            feed.accepted.inc_by(accepted);
            feed.refused.inc_by(refused.total());
            let excess = (feed.excess + refused.total()).saturating_sub(accepted);
            feed.excess = excess.min(MAX_EXCESS);
            if let Some((field, code)) = refused.main_reason() {
                feed.last_refusal = Some((now, format!("field {field}, code {code}")));
            }
        });
    }

    /// Notes refused numbers, endings and deletions. A single one can make an answer wrong.
    pub(super) fn note_changes(&self, backend: &Name, refused: &Tally) {
        let Some((field, code)) = refused.main_reason() else {
            return;
        };
        self.refused_changes.inc_by(refused.total());
        self.update(backend, |feed| {
            let reason = format!("field {field}, code {code}");
            let last = feed.last_refused_change.replace((Instant::now(), reason));
            if last.is_none_or(|(at, _)| at.elapsed() >= REPORTED_FOR) {
                tracing::warn!(%backend, %field, %code, "refused a number, an ending or a deletion");
            }
        });
    }

    /// Notes records without an id, which every retry stores again.
    pub(super) fn note_without_id(&self, backend: &Name, records: usize) {
        if records == 0 {
            return;
        }
        self.without_id.inc_by(records as u64);
        self.update(backend, |feed| {
            let last = feed.last_without_id.replace(Instant::now());
            if last.is_none_or(|at| at.elapsed() >= REPORTED_FOR) {
                tracing::warn!(%backend, "a record has no id");
            }
        });
    }

    fn update(&self, backend: &Name, change: impl FnOnce(&mut Feed)) {
        let mut backends = lock(&self.backends);
        if !backends.contains_key(backend) && backends.len() < BACKENDS {
            backends.insert(backend.clone(), self.new_feed(backend));
        }
        if let Some(feed) = backends.get_mut(backend) {
            change(feed);
        }
    }

    fn new_feed(&self, backend: &Name) -> Feed {
        let [first, second, third, fourth, ..] = sha256(backend.as_str().as_bytes()).0;
        let number = u32::from_be_bytes([first, second, third, fourth]);
        tracing::info!(%backend, number, "counting a backend's records");
        let counter = |status: &'static str| {
            let labels = ([("backend", number)], [("status", status)]);
            self.records.get_or_create(&labels).clone()
        };
        Feed {
            accepted: counter("accepted"),
            refused: counter("refused"),
            excess: 0,
            last_refusal: None,
            last_refused_change: None,
            last_without_id: None,
        }
    }

    /// Returns a line for each recent fault of each backend.
    pub(super) fn faults(&self, now: Instant) -> Vec<String> {
        let backends = lock(&self.backends);
        let is_recent = |at: &Instant| now.duration_since(*at) < REPORTED_FOR;
        let mut lines = Vec::new();
        for (backend, feed) in backends.iter() {
            if let Some((at, reason)) = &feed.last_refusal
                && is_recent(at)
                && feed.excess >= REPORTED_EXCESS
            {
                lines.push(format!(
                    "most recent records of {backend} are refused ({reason})"
                ));
            }

            if let Some((at, reason)) = &feed.last_refused_change
                && is_recent(at)
            {
                lines.push(format!(
                    "a number, an ending or a deletion of {backend} was refused ({reason})"
                ));
            }

            if feed.last_without_id.as_ref().is_some_and(is_recent) {
                lines.push(format!(
                    "{backend} sends records without an id, so a retry stores them again"
                ));
            }
        }

        lines
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::edge::FieldError;
    use bailiwick_testkit::parties::name;

    use super::*;

    fn refused(private: usize, cut_off: usize) -> Tally {
        let mut tally = Tally::default();
        for (count, field, code) in [
            (private, "ip.address", "private"),
            (cut_off, "record", "syntax"),
        ] {
            (0..count).for_each(|_| tally.add(&FieldError::new(field, code, "a reason")));
        }
        tally
    }

    #[test]
    fn one_refused_change_or_missing_id_is_reported_for_an_hour() {
        let feeds = Feeds::register(&mut Registry::default());
        let backend = name("backend-1");
        let mut tally = Tally::default();
        for code in ["erased", "past_retention", "over_budget"] {
            tally.add_change(&FieldError::new("account", code, "a reason"));
        }

        feeds.note_changes(&backend, &tally);
        feeds.note_without_id(&backend, 0);
        assert_eq!(feeds.faults(Instant::now()), [""; 0]);

        tally.add_change(&FieldError::new("deleted_at", "not_allowed", "a reason"));
        feeds.note_changes(&backend, &tally);
        feeds.note_without_id(&backend, 2);
        feeds.note(&backend, 1000, &Tally::default(), Instant::now());

        let lines = [
            "a number, an ending or a deletion of backend-1 was refused (field deleted_at, code not_allowed)",
            "backend-1 sends records without an id, so a retry stores them again",
        ];
        assert_eq!(feeds.faults(Instant::now()), lines);
        assert_eq!(
            (feeds.refused_changes.get(), feeds.without_id.get()),
            (1, 2)
        );
        assert_eq!(feeds.faults(Instant::now() + REPORTED_FOR), [""; 0]);
    }

    #[test]
    fn a_backend_is_reported_while_most_of_its_records_are_refused() {
        let feeds = Feeds::register(&mut Registry::default());
        let good = name("backend-1");
        let dead = name("shipper-1");
        let now = Instant::now();

        // A long good history must not hide that the feed has died.
        feeds.note(&dead, 1_000_000, &refused(0, 0), now);
        for call in 0..20 {
            assert_eq!(feeds.faults(now), [""; 0], "after {call} refusals");
            feeds.note(&good, 60, &refused(40, 0), now);
            feeds.note(&dead, 0, &refused(1, 0), now);
        }

        let line = "most recent records of shipper-1 are refused (field ip.address, code private)";
        assert_eq!(feeds.faults(now), [line]);
        feeds.note(&dead, 0, &refused(2000, 3), now);
        assert_eq!(feeds.faults(now), [line]);
        assert_eq!(feeds.faults(now + REPORTED_FOR), [""; 0]);

        feeds.note(&dead, 100, &refused(0, 0), now);
        assert_eq!(feeds.faults(now), [""; 0]);
    }
}
