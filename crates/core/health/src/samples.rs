//! Turns an assessment into the series that a leader exports.

use crate::assessment::Assessment;

const STORES_RECORDS: &str = "bailiwick_jurisdiction_stores_records";
const ANSWERS_ORDERS: &str = "bailiwick_jurisdiction_answers_orders";
const MEMBER_STATE: &str = "bailiwick_member_state";
const CLOCK_OFFSET: &str = "bailiwick_member_clock_offset_seconds";
const KEY_MARGIN: &str = "bailiwick_key_margin";

/// The name and the help text of each gauge.
pub const METRICS: [(&str, &str); 5] = [
    (STORES_RECORDS, "1 while the jurisdiction can store records"),
    (ANSWERS_ORDERS, "1 while the jurisdiction can answer orders"),
    (MEMBER_STATE, "1 for the state of each expected member"),
    (
        CLOCK_OFFSET,
        "How far the member's clock is ahead of the median of the members' clocks",
    ),
    (
        KEY_MARGIN,
        "Approvers that the committee can lose before some stored record cannot be opened",
    ),
];

/// One series with its value.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// One of the names in [`METRICS`].
    pub metric: &'static str,
    /// The labels. Their values are names and fixed words, which need no escaping.
    pub labels: Vec<(&'static str, String)>,
    /// The value.
    pub value: f64,
}

impl Assessment {
    /// Returns all series of the jurisdiction.
    pub fn samples(&self) -> Vec<Sample> {
        let mut samples = Vec::new();
        let mut add = |metric, more: &[(&'static str, &str)], value: f64| {
            let mut labels = vec![("jurisdiction", self.jurisdiction.to_string())];
            labels.extend(more.iter().map(|(name, text)| (*name, (*text).to_owned())));
            samples.push(Sample {
                metric,
                labels,
                value,
            });
        };
        add(STORES_RECORDS, &[], u8::from(self.stores_records).into());
        add(ANSWERS_ORDERS, &[], u8::from(self.answers_orders).into());

        for member in &self.members {
            let role = ("role", member.role.as_str());
            let name = ("member", member.name.as_str());
            let state = ("state", member.state.as_str());
            add(MEMBER_STATE, &[role, name, state], 1.0);
            if let Some(offset_ms) = member.clock_offset_ms {
                add(CLOCK_OFFSET, &[role, name], offset_ms as f64 / 1000.0);
            }
        }

        for margin in &self.key_margins {
            let role = ("role", margin.role.as_str());
            for (bound, value) in [("least", margin.least), ("most", margin.most)] {
                add(KEY_MARGIN, &[role, ("bound", bound)], value.into());
            }
        }

        samples
    }
}
