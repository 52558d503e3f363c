//! Describes the effect of an irreversible action, and asks the user to confirm it.

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use clap::Args;

use crate::output::{Output, confirm};

/// Options of commands that ask for confirmation.
#[derive(Clone, Copy, Debug, Args)]
pub struct ConfirmOptions {
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// Show what would happen, and change nothing.
    #[arg(long)]
    pub dry_run: bool,
}

/// Shows the consequences and asks for confirmation. Returns `true` to proceed, and `false` for a
/// dry run.
///
/// # Errors
/// [`Failure`] when the prompt cannot be answered, or the answer is not yes.
pub fn confirm_or_fail(
    options: ConfirmOptions,
    consequences: &str,
    output: Output,
) -> Result<bool, Failure> {
    if options.dry_run {
        output.dry_run(consequences);
        return Ok(false);
    }
    ensure_yes(
        options.yes,
        &format!("This will happen: {consequences}."),
        "nothing was changed",
        "see what would happen with --dry-run, then run it again",
    )
    .map(|()| true)
}

/// Asks the user `question`, unless `yes` is set. `what` and `remedy` form the error message if the
/// user declines.
///
/// # Errors
/// [`Failure`] when the prompt cannot be answered, or the answer is not yes.
pub fn ensure_yes(yes: bool, question: &str, what: &str, remedy: &str) -> Result<(), Failure> {
    if yes || confirm(question)? {
        Ok(())
    } else {
        Err(Failure::refused(what, "you did not answer yes", remedy))
    }
}

/// Shows the consequences and asks for confirmation. Returns `false` for a dry run or if the user
/// declines.
///
/// # Errors
/// [`Failure`] when the prompt cannot be answered.
pub fn confirm_or_stop(
    options: ConfirmOptions,
    consequences: &[String],
    output: Output,
) -> Result<bool, Failure> {
    for line in consequences {
        note(line);
    }
    if options.dry_run {
        if output.is_json() {
            output.dry_run(&consequences.join(" "));
        }
        note("Dry run: nothing was changed.");
        return Ok(false);
    }
    if options.yes || confirm("Continue?")? {
        return Ok(true);
    }
    note("Nothing was changed.");
    Ok(false)
}
