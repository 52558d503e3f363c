//! The program `bailiwick`: its arguments, the start of each service, and the commands for
//! operators.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! It is a library so that tests run exactly this program ([`main_with`]) without a binary that was
//! built earlier. The other commands are in `bailiwick-commands`, and `bailiwick dev` is in
//! `bailiwick-devcluster`.

mod approver_checkpoint;
pub mod commands;
pub mod diagnosis;
mod help;
#[cfg(test)]
mod reference;

use std::ffi::OsString;
use std::process::ExitCode;

use bailiwick_commands::output;
use bailiwick_daemon::failure::FailureKind;
use clap::FromArgMatches;

use commands::Arguments;

pub use approver_checkpoint::read_approver_checkpoint;

/// Runs the program with these arguments, the first of which is its name.
pub fn main_with<I>(arguments: I) -> ExitCode
where
    I: IntoIterator,
    I::Item: Into<OsString> + Clone,
{
    bailiwick_sandbox::serve_if_asked();
    let mut command = help::command();
    let parsed = command
        .try_get_matches_from_mut(arguments)
        .and_then(|mut matches| {
            Arguments::from_arg_matches_mut(&mut matches)
                .map_err(|error| error.format(&mut command))
        });

    let arguments = match parsed {
        Ok(arguments) => arguments,
        Err(error) => {
            let fine = error.print().is_ok() && !error.use_stderr();
            return ExitCode::from(if fine { 0 } else { FailureKind::Usage as u8 });
        }
    };

    match commands::run(&arguments).and_then(|()| output::check_printed()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            output::print_failure(&failure);
            failure.exit_code()
        }
    }
}
