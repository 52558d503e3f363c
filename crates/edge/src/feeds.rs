//! Notices a backend whose records are mostly refused, and counts each backend's records so that an
//! alert can notice its silence. Many backends never read the edge's answers.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use bailiwick_daemon::exposition::{WordLabel, registered};
use bailiwick_envelope::sha256;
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
const REPORTED_FOR: Duration = Duration::from_secs(3600);
/// The maximum number of backends that are followed.
const BACKENDS: usize = 256;

/// The label of a backend. No label may hold text from outside, so it is a number that the name determines.
type OfBackend = [(&'static str, u32); 1];

/// The recent results of each backend.
pub(super) struct Feeds {
    records: Family<(OfBackend, WordLabel), Counter>,
    backends: Mutex<BTreeMap<Name, Feed>>,
}

struct Feed {
    accepted: Counter,
    refused: Counter,
    /// By how many records the refused ones have lately outnumbered the accepted ones.
    excess: u64,
    /// The time and the main reason of the last call with a refusal.
    last_refusal: Option<(Instant, String)>,
}

impl Feeds {
    /// Registers the metric.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let help = "Records of each backend that were accepted or refused";
        Self {
            records: registered(registry, "feed_records", help),
            backends: Mutex::default(),
        }
    }

    /// Notes the final results of one call.
    pub(super) fn note(&self, backend: &Name, accepted: u64, refused: &Tally, now: Instant) {
        let mut backends = self.backends.lock().unwrap_or_else(PoisonError::into_inner);
        if !backends.contains_key(backend) && backends.len() < BACKENDS {
            backends.insert(backend.clone(), self.new_feed(backend));
        }
        let Some(feed) = backends.get_mut(backend) else {
            return;
        };
        feed.accepted.inc_by(accepted);
        feed.refused.inc_by(refused.total());
        let excess = (feed.excess + refused.total()).saturating_sub(accepted);
        feed.excess = excess.min(MAX_EXCESS);
        if let Some((field, code)) = refused.main_reason() {
            feed.last_refusal = Some((now, format!("field {field}, code {code}")));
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
        }
    }

    /// Returns a line for each backend whose recent records are mostly refused.
    pub(super) fn faults(&self, now: Instant) -> Vec<String> {
        let backends = self.backends.lock().unwrap_or_else(PoisonError::into_inner);
        let fault = |(backend, feed): (&Name, &Feed)| {
            let (at, reason) = feed.last_refusal.as_ref()?;
            (feed.excess >= REPORTED_EXCESS && now.duration_since(*at) < REPORTED_FOR)
                .then(|| format!("most recent records of {backend} are refused ({reason})"))
        };
        backends.iter().filter_map(fault).collect()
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
    fn a_backend_is_reported_while_most_of_its_records_are_refused() {
        let feeds = Feeds::register(&mut Registry::default());
        let (good, dead, now) = (name("backend-1"), name("shipper-1"), Instant::now());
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
