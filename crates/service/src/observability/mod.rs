//! What every service tells those who run it: health, metrics and log lines. What only one kind of service counts is in
//! its own folder.

pub mod exposition;
pub mod health;
pub mod probe;
pub mod process;
mod targets;
pub mod telemetry;
