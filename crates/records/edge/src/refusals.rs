//! Counts and logs the records that the edge refuses. A log shipper discards the edge's answer, so
//! this is the only place where its operator learns of them.
//!
//! The log has a refusal's field and code, which are the API's own words. It leaves out the
//! message, because that may name an unknown key of the record.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_daemon::exposition::registered;
use bailiwick_locks::lock;
use prometheus_client::encoding::{EncodeLabelValue, LabelValueEncoder};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::registry::Registry;

/// The minimum time between two log lines about the same field and code.
const LOGGED_EVERY: Duration = Duration::from_secs(10);

/// A refusal's field and code.
type Reason = (String, String);

/// The number of a call's refused records for each reason.
#[derive(Default)]
pub(super) struct Tally(BTreeMap<Reason, u64>);

impl Tally {
    /// Counts the refused records among `results`.
    pub(super) fn from_results(results: &[RecordResult]) -> Self {
        let mut tally = Self::default();
        results
            .iter()
            .filter(|result| result.status == RecordStatus::Refused)
            .filter_map(|result| result.error.as_ref())
            .for_each(|error| tally.add(error));
        tally
    }

    /// Works like [`Self::add_change`] for each refusal among the `results` of changes.
    pub(super) fn from_changes<'a>(results: impl IntoIterator<Item = &'a RecordResult>) -> Self {
        let mut tally = Self::default();
        results
            .into_iter()
            .filter(|result| result.status == RecordStatus::Refused)
            .filter_map(|result| result.error.as_ref())
            .for_each(|error| tally.add_change(error));
        tally
    }

    /// Counts a refused number, ending or deletion, unless a correct backend gets this refusal too.
    pub(super) fn add_change(&mut self, error: &FieldError) {
        let expected = [
            FieldErrorCode::ERASED,
            FieldErrorCode::PAST_RETENTION,
            FieldErrorCode::OVER_BUDGET,
        ];
        if !expected.contains(&error.code.as_str()) {
            self.add(error);
        }
    }

    /// Counts one refused record.
    pub(super) fn add(&mut self, error: &FieldError) {
        let reason = (error.field.clone(), error.code.to_string());
        *self.0.entry(reason).or_default() += 1;
    }

    /// Returns the number of refused records.
    pub(super) fn total(&self) -> u64 {
        self.0.values().sum()
    }

    /// Returns the most frequent reason.
    pub(super) fn main_reason(&self) -> Option<&Reason> {
        let most = self.0.iter().max_by_key(|(_, records)| **records);
        most.map(|(reason, _)| reason)
    }

    /// Returns the number of records that were refused with `code`.
    pub(super) fn count(&self, code: &FieldErrorCode) -> u64 {
        let with_code = self.0.iter().filter(|((_, own), _)| own == code.as_str());
        with_code.map(|(_, records)| records).sum()
    }
}

/// Returns whether a refused text was meant as a number, an ending or a deletion. It may be invalid
/// JSON, so this only looks for one of their fields with a value.
pub(super) fn is_change(text: &[u8]) -> bool {
    let text = String::from_utf8_lossy(text);
    let has_value = |rest: &str| {
        let value = rest.trim_start().strip_prefix(':');
        value.is_some_and(|value| !value.trim_start().starts_with("null"))
    };
    [
        r#""phone""#,
        r#""since""#,
        r#""ended_at""#,
        r#""deleted_at""#,
    ]
    .into_iter()
    .any(|key| text.split(key).skip(1).any(has_value))
}

/// Returns whether a refused event is not at fault, because the vaults refused its whole block or
/// a daily budget is used up.
pub(super) fn is_temporary(error: &FieldError) -> bool {
    error.code == FieldErrorCode::ShardRefused || error.code.as_str() == FieldErrorCode::OVER_BUDGET
}

/// An error code as a metric's label. It is always one of the API's words, never a caller's text.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct CodeLabel(FieldErrorCode);

impl CodeLabel {
    fn new(code: &str) -> Self {
        let is_constant = [
            FieldErrorCode::PAST_RETENTION,
            FieldErrorCode::ERASED,
            FieldErrorCode::NO_NUMBER,
            FieldErrorCode::NOT_ALLOWED,
        ]
        .contains(&code);
        match FieldErrorCode::from(code) {
            FieldErrorCode::Other(_) if !is_constant => Self("other".into()),
            known => Self(known),
        }
    }
}

impl EncodeLabelValue for CodeLabel {
    fn encode(&self, encoder: &mut LabelValueEncoder<'_>) -> std::fmt::Result {
        EncodeLabelValue::encode(&self.0.as_str(), encoder)
    }
}

/// The edge's metric and log of refused records.
pub(super) struct Refusals {
    by_code: Family<[(&'static str, CodeLabel); 1], Counter>,
    logged_at: Mutex<BTreeMap<Reason, Instant>>,
}

impl Refusals {
    /// Registers the metric.
    pub(super) fn register(registry: &mut Registry) -> Self {
        let refusals = Self {
            by_code: registered(registry, "refusals", "Refused records by the error's code"),
            logged_at: Mutex::default(),
        };
        // Create the counters for a misconfigured log shipper's typical errors at zero, so that
        // Prometheus's `rate` sees the first error.
        for code in ["syntax", "missing", "unknown_field"] {
            refusals.count(code, 0);
        }
        refusals
    }

    fn count(&self, code: &str, records: u64) {
        self.by_code
            .get_or_create(&[("code", CodeLabel::new(code))])
            .inc_by(records);
    }

    /// Counts and logs the refusals of one call.
    pub(super) fn report(&self, tally: &Tally) {
        for (reason, records) in &tally.0 {
            let (field, code) = reason;
            self.count(code, *records);
            let mut logged_at = lock(&self.logged_at);
            if logged_at
                .get(reason)
                .is_none_or(|at| at.elapsed() >= LOGGED_EVERY)
            {
                logged_at.insert(reason.clone(), Instant::now());
                tracing::warn!(%field, %code, records = *records, "refused invalid records");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_recognised_even_if_it_is_cut_off() {
        for (text, expected) in [
            (r#"{"account":"a","phone" : {"number":"+49"#, true),
            (r#"{"account":"a","number":null,"since":1}"#, true),
            (r#"{"account":"a","ended_at":"soon"}"#, true),
            (r#"{"deleted_at":1,"host":"web-1"}"#, true),
            (r#"{"account":"phone","phone": null,"ip":{}}"#, false),
            ("[INFO] started", false),
        ] {
            assert_eq!(is_change(text.as_bytes()), expected, "{text}");
        }
    }
}
