//! What every service tells those who run it: health, metrics and log lines. What only one kind of service counts is in
//! its own folder.

pub mod exposition;
pub mod health;
mod log_queue;
pub mod probe;
pub mod process;
pub mod reporting;
mod targets;
pub mod telemetry;
