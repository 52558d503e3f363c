//! `bailiwick completions`: shell completions for every command.

use bailiwick_commands::output::print;
use bailiwick_daemon::failure::Failure;
use clap::CommandFactory;
use clap_complete::Shell;

use super::Arguments;

/// Prints the completion script for `shell`.
pub(super) fn run(shell: Shell) -> Result<(), Failure> {
    let mut text = Vec::new();
    clap_complete::generate(shell, &mut Arguments::command(), "bailiwick", &mut text);
    print(String::from_utf8_lossy(&text).trim_end());
    Ok(())
}
