//! Prints the demonstration's output: one line per step, with the seconds since the start.

use std::path::Path;
use std::time::Instant;

use bailiwick_commands::output;
use bailiwick_daemon::failure::Failure;

/// A printer that prefixes each line with the seconds since the demonstration began.
pub(super) struct Timeline {
    begun: Instant,
}

impl Timeline {
    /// Starts the clock.
    pub(super) fn start() -> Self {
        let timeline = Self {
            begun: Instant::now(),
        };
        timeline.note(
            "Starting a whole installation on this machine. All people and data are invented.",
        );
        timeline
    }

    /// Prints an event.
    pub(super) fn note(&self, text: &str) {
        output::print(&format!(
            "{:6.1} s  {text}",
            self.begun.elapsed().as_secs_f64()
        ));
    }

    /// Prints a step that succeeded.
    pub(super) fn step(&self, text: &str) {
        self.note(&format!("\u{2713} {text}"));
    }

    /// Prints details of the step above.
    pub(super) fn detail(&self, text: &str) {
        for line in text.lines() {
            output::print(&format!("            {line}"));
        }
    }

    /// Prints the closing line, and the cluster's folder if it is kept.
    pub(super) fn end(&self, kept: Option<&Path>) {
        self.note("all checks passed");
        if let Some(folder) = kept {
            self.detail(&format!(
                "the cluster's folder is kept: {}",
                folder.display()
            ));
        }
    }
}

/// Checks a condition of the demonstration.
///
/// # Errors
/// Returns a [`Failure`] with the expected and the actual result unless `holds` is true.
pub(super) fn expect(
    holds: bool,
    expected: &str,
    seen: impl FnOnce() -> String,
) -> Result<(), Failure> {
    if holds {
        return Ok(());
    }
    Err(Failure::refused(
        format!("expected: {expected}"),
        format!("seen: {}", seen()),
        "this is a bug: run again with --keep and send the folder's logs",
    ))
}
