//! The command line `bailiwick`: arguments, output, progress, the development cluster and the
//! demonstration.
//!
//! It is a library so that tests run exactly this program ([`main_with`]) without a binary that was
//! built earlier. What services do is in `bailiwick-node`, and what clients do in
//! `bailiwick-client`; this crate has only what people see of it.

pub mod caller;
pub mod commands;
pub mod connect;
pub mod demo;
pub mod dev;
pub mod diagnosis;
mod failed_calls;
pub mod failure;
pub mod files;
pub mod keys;
pub mod output;
mod probe;
pub mod profile;
pub mod runtime;
mod terminal;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use commands::Arguments;
use failure::FailureKind;

/// Runs the program with these arguments, the first of which is its name.
pub fn main_with<I>(arguments: I) -> ExitCode
where
    I: IntoIterator,
    I::Item: Into<OsString> + Clone,
{
    let arguments = match Arguments::try_parse_from(arguments) {
        Ok(arguments) => arguments,
        Err(error) => {
            let fine = error.print().is_ok() && !error.use_stderr();
            return ExitCode::from(if fine { 0 } else { FailureKind::Usage as u8 });
        }
    };
    match commands::run(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            output::print_failure(&failure);
            failure.exit_code()
        }
    }
}
