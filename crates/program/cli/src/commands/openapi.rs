//! `bailiwick openapi`: prints the OpenAPI document of a service's HTTP API.

use bailiwick_commands::output::{Output, OutputForm};
use bailiwick_daemon::failure::Failure;
use clap::ValueEnum;

/// A service with an HTTP API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum HttpService {
    /// The edge, which takes records.
    Edge,
    /// The intake desk, which takes orders.
    Desk,
}

/// Prints the OpenAPI document as JSON, regardless of `--output`.
pub(super) fn run(service: HttpService) -> Result<(), Failure> {
    let document = match service {
        HttpService::Edge => bailiwick_edge::openapi(),
        HttpService::Desk => bailiwick_desk::openapi(),
    };
    Output::new(OutputForm::Json).document(&document, String::new);
    Ok(())
}
