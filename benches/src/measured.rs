//! The shared `main` logic of the examples that measure real processes: it parses the count from
//! the command line, and reports errors.

use std::ffi::OsString;
use std::process::ExitCode;

use anyhow::Context;
use bailiwick_daemon::terminal;

/// Calls `measure` with the count given on the command line, or with `usual` if there is none.
///
/// If the first argument is not a number, this runs the `bailiwick` command line instead, because
/// the measured cluster's servers are subcommands of this same executable.
pub fn measured_with<Measurement: Future<Output = anyhow::Result<()>>>(
    usual: usize,
    measure: impl FnOnce(usize) -> Measurement,
) -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    let count = match arguments.get(1) {
        None => usual,
        Some(argument) => match argument.to_str().and_then(|argument| argument.parse().ok()) {
            Some(count) => count,
            None => return bailiwick_cli::main_with(arguments),
        },
    };
    measured(measure(count))
}

/// Runs a measurement, and prints its error if it fails.
pub fn measured(measurement: impl Future<Output = anyhow::Result<()>>) -> ExitCode {
    let measured = tokio::runtime::Runtime::new()
        .context("start the runtime")
        .and_then(|runtime| runtime.block_on(measurement));
    match measured {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            terminal::note(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}
