//! The health checks, metrics and log lines that every service provides to its operators. Metrics
//! that only one kind of service has are defined with that service.

pub mod console_watch;
pub mod exposition;
pub mod health;
mod log_queue;
#[cfg(feature = "full")]
pub mod probe;
pub mod process;
pub mod reporting;
mod targets;
pub mod telemetry;
