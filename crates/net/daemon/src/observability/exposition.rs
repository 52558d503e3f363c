//! Helpers for Prometheus metrics, including those that are read at scrape time, and the permitted
//! label types.
//!
//! A value that another component keeps, such as a group, the write-ahead log or a store, is read
//! when it is scraped. A group that has left the node therefore leaves no stale series.
//!
//! A label is a jurisdiction, a number or a string constant. No label is built from outside input,
//! so none can carry personal data. Users rely on the metrics' names, which tests/metrics.txt
//! lists.

use std::fmt::Error;

use bailiwick_types::Jurisdiction;
use prometheus_client::encoding::{
    DescriptorEncoder, EncodeLabelSet, EncodeLabelValue, LabelValueEncoder, MetricEncoder,
    NoLabelSet,
};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Metric, Registry, Unit};

/// Creates a metric, and registers it.
pub fn registered<M: Metric + Clone + Default>(
    registry: &mut Registry,
    name: &str,
    help: &str,
) -> M {
    let metric = M::default();
    registry.register(name, help, metric.clone());
    metric
}

/// Creates a metric with a unit, and registers it.
pub fn measured<M: Metric + Clone + Default>(
    registry: &mut Registry,
    name: &str,
    unit: Unit,
    help: &str,
) -> M {
    let metric = M::default();
    registry.register_with_unit(name, help, unit, metric.clone());
    metric
}

/// A jurisdiction as a label's value. `None` is written as `directory`, because the directory group
/// has no jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct JurisdictionLabel(pub Option<Jurisdiction>);

impl EncodeLabelValue for JurisdictionLabel {
    fn encode(&self, encoder: &mut LabelValueEncoder<'_>) -> Result<(), Error> {
        let word = self.0.as_ref().map_or("directory", Jurisdiction::as_str);
        EncodeLabelValue::encode(&word, encoder)
    }
}

/// A single label whose name and value are string constants.
pub type WordLabel = [(&'static str, &'static str); 1];

/// The label set of a metric that has one series for each jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
pub struct OfJurisdiction {
    /// The value of the label.
    pub jurisdiction: JurisdictionLabel,
}

impl From<Jurisdiction> for OfJurisdiction {
    fn from(jurisdiction: Jurisdiction) -> Self {
        let jurisdiction = JurisdictionLabel(Some(jurisdiction));
        Self { jurisdiction }
    }
}

/// A gauge with one value for each jurisdiction.
pub trait JurisdictionGauge {
    /// Sets a jurisdiction's value, which may be a number or a boolean.
    fn set(&self, jurisdiction: Jurisdiction, value: impl TryInto<i64>);
}

impl JurisdictionGauge for Family<OfJurisdiction, Gauge> {
    fn set(&self, jurisdiction: Jurisdiction, value: impl TryInto<i64>) {
        let value = value.try_into().unwrap_or(i64::MAX);
        self.get_or_create(&jurisdiction.into()).set(value);
    }
}

/// The empty label set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Unlabelled;

impl EncodeLabelSet for Unlabelled {
    fn encode(
        &self,
        _encoder: &mut prometheus_client::encoding::LabelSetEncoder<'_>,
    ) -> Result<(), Error> {
        Ok(())
    }
}

/// A histogram of durations, in seconds, that another component has counted.
#[derive(Clone, Debug, PartialEq)]
pub struct Distribution {
    sum: f64,
    count: u64,
    buckets: Vec<(f64, u64)>,
}

impl Distribution {
    /// Creates a histogram from each bucket's count and upper bound in microseconds. A bound of
    /// `u64::MAX` means infinity.
    pub fn from_micros(total_us: u64, bounds_us: &[u64], counts: &[u64]) -> Self {
        let bound = |us: &u64| match *us {
            u64::MAX => f64::INFINITY,
            us => us as f64 / 1e6,
        };
        Self {
            sum: total_us as f64 / 1e6,
            count: counts.iter().sum(),
            buckets: bounds_us
                .iter()
                .map(bound)
                .zip(counts.iter().copied())
                .collect(),
        }
    }
}

/// Writes the metric families of one scrape in turn. Labels must be `Copy + 'static`, which rules
/// out text from outside.
pub struct Exposition<'a>(pub DescriptorEncoder<'a>);

impl Exposition<'_> {
    /// Writes a gauge.
    pub fn gauge<L: EncodeLabelSet + Copy + 'static>(
        &mut self,
        name: &str,
        unit: Option<Unit>,
        help: &str,
        samples: impl IntoIterator<Item = (L, f64)>,
    ) -> Result<(), Error> {
        self.write_family(
            name,
            unit,
            help,
            MetricType::Gauge,
            samples,
            |sample, value| sample.encode_gauge(&value),
        )
    }

    /// Writes a counter. `_total` is appended to its name.
    pub fn counter<L: EncodeLabelSet + Copy + 'static>(
        &mut self,
        name: &str,
        unit: Option<Unit>,
        help: &str,
        samples: impl IntoIterator<Item = (L, f64)>,
    ) -> Result<(), Error> {
        self.write_family(
            name,
            unit,
            help,
            MetricType::Counter,
            samples,
            |sample, value| sample.encode_counter::<NoLabelSet, _, f64>(&value, None),
        )
    }

    /// Writes a histogram of durations in seconds.
    pub fn seconds<L: EncodeLabelSet + Copy + 'static>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl IntoIterator<Item = (L, Distribution)>,
    ) -> Result<(), Error> {
        self.write_family(
            name,
            Some(Unit::Seconds),
            help,
            MetricType::Histogram,
            samples,
            |sample, counted| {
                let sum = counted.sum;
                let count = counted.count;
                sample.encode_histogram::<NoLabelSet>(sum, count, &counted.buckets, None)
            },
        )
    }

    fn write_family<L: EncodeLabelSet + Copy + 'static, Value>(
        &mut self,
        name: &str,
        unit: Option<Unit>,
        help: &str,
        kind: MetricType,
        samples: impl IntoIterator<Item = (L, Value)>,
        write: impl Fn(&mut MetricEncoder<'_>, Value) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut family = self.0.encode_descriptor(name, help, unit.as_ref(), kind)?;
        for (labels, value) in samples {
            write_labelled_sample(&mut family, &labels, |sample| write(sample, value))?;
        }
        Ok(())
    }
}

/// Writes one sample of a family. An empty label set is written without braces.
fn write_labelled_sample<L: EncodeLabelSet>(
    family: &mut MetricEncoder<'_>,
    labels: &L,
    write: impl FnOnce(&mut MetricEncoder<'_>) -> Result<(), Error>,
) -> Result<(), Error> {
    if size_of::<L>() == 0 {
        write(family)
    } else {
        write(&mut family.encode_family(labels)?)
    }
}

#[cfg(test)]
mod tests {
    use prometheus_client::collector::Collector;
    use prometheus_client::encoding::text::encode;

    use super::*;

    #[derive(Debug)]
    struct Times;

    impl Collector for Times {
        fn encode(&self, encoder: DescriptorEncoder<'_>) -> Result<(), Error> {
            let counted = Distribution::from_micros(3_000_000, &[500, u64::MAX], &[1, 2]);
            let mut exposition = Exposition(encoder);
            let france: Jurisdiction = "FR".parse().expect("a code");
            let labels = OfJurisdiction::from(france);
            exposition.seconds("took", "Times", [(labels, counted)])?;
            exposition.counter("done", None, "Done", [(Unlabelled, 3.0)])
        }
    }

    #[test]
    fn a_scrape_is_the_text_that_prometheus_reads() {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(Times));
        let mut text = String::new();
        encode(&mut text, &registry).expect("encodes");
        for line in [
            "# TYPE took_seconds histogram",
            "took_seconds_sum{jurisdiction=\"FR\"} 3.0",
            "took_seconds_count{jurisdiction=\"FR\"} 3",
            "took_seconds_bucket{le=\"0.0005\",jurisdiction=\"FR\"} 1",
            "took_seconds_bucket{le=\"+Inf\",jurisdiction=\"FR\"} 3",
            "done_total 3.0",
        ] {
            assert!(text.lines().any(|found| found == line), "{line}\n{text}");
        }
    }
}
