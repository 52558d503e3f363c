//! Shared setup for the benchmarks: an in-memory shard with its committees, a cluster of three
//! vault processes, generated records, and the goals with which a run is compared.
//!
//! The measurements themselves are in `construction.rs`, `shard.rs` and `cluster.rs` next to this
//! folder, and in `examples`. docs/explanation/benchmarks.md explains them.

pub mod blocks;
pub mod cluster;
pub mod committee;
pub mod goal;
pub mod measured;
pub mod processor;
pub mod records;
pub mod service;
pub mod world;

use std::time::Duration;

use criterion::Criterion;

/// Returns a Criterion configuration for short runs. The whole suite should take a few minutes on
/// two busy cores, where the median of ten samples is as informative as a longer run.
pub fn criterion() -> Criterion {
    Criterion::default()
        .sample_size(10)
        .warm_up_time(Duration::from_millis(500))
        .measurement_time(Duration::from_secs(2))
        .configure_from_args()
}
