//! Logging. No identifier, hashed or not, enters a log line or a span; metrics are in `exposition`.

use std::io::IsTerminal;

use tracing::Dispatch;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::ParseError;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::util::SubscriberInitExt;

use super::targets::{StableTargets, translate_filter};
use crate::config::{LogFormat, LogSection};

/// Starts logging to standard error for the whole process; a second call does nothing.
///
/// # Errors
/// The filter's error when it does not parse.
pub fn start_logging(section: &LogSection) -> Result<(), ParseError> {
    let logger = logger(section, std::io::stderr, std::io::stderr().is_terminal())?;
    if logger.try_init().is_err() {
        tracing::debug!("logging has already been started");
    }
    Ok(())
}

fn logger<W>(section: &LogSection, writer: W, has_colours: bool) -> Result<Dispatch, ParseError>
where
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    // The Raft library tells of every restart and reconnection at length; what matters of that is
    // told by our own lines. Whoever names it in the filter gets what they ask for.
    let quiet = if section.filter.contains("openraft") {
        ""
    } else {
        ",openraft=error"
    };
    let filter = EnvFilter::try_new(translate_filter(&format!("{}{quiet}", section.filter)))?;
    let builder = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(has_colours)
        .with_writer(StableTargets(writer));
    Ok(match section.format {
        LogFormat::Json => builder.json().flatten_event(true).into(),
        LogFormat::Text => builder.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the log of one debug event from each of four modules.
    fn logged(filter: &str, format: LogFormat) -> String {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let section = LogSection {
            filter: filter.to_owned(),
            format,
        };
        let logger = logger(&section, file.reopen().expect("the file"), false).expect("a filter");
        tracing::dispatcher::with_default(&logger, || {
            tracing::debug!(target: "bailiwick_vault::cosigning::driver", "not bailiwick_vault");
            tracing::debug!(target: "bailiwick_approver::wrapping::pin", "a line");
            tracing::debug!(target: "bailiwick_gateway::desk", "a line");
            tracing::debug!(target: "bailiwick_commands::runtime", "a line");
        });
        std::fs::read_to_string(file.path()).expect("the log")
    }

    #[test]
    fn filters_and_lines_keep_the_targets_of_the_first_release() {
        let vault = "bailiwick_node::vault::cosigning::driver";
        let pin = "bailiwick_node::wrapping::pin";
        let desk = "bailiwick_node::desk";
        let runtime = "bailiwick_cli::runtime";
        for (filter, expected) in [
            ("info", &[][..]),
            ("debug", &[vault, pin, desk, runtime]),
            ("bailiwick_node=debug,info", &[vault, pin, desk]),
            ("bailiwick_cli", &[runtime]),
            ("bailiwick_node::vault::cosigning=debug,info", &[vault]),
            (
                "bailiwick_node::vault=off,bailiwick_node=debug",
                &[pin, desk],
            ),
            (
                "debug,bailiwick_node::approver=off",
                &[vault, pin, desk, runtime],
            ),
            ("bailiwick_vault=debug,info", &[vault]),
        ] {
            let targets: Vec<serde_json::Value> = logged(filter, LogFormat::Json)
                .lines()
                .map(|line| {
                    serde_json::from_str::<serde_json::Value>(line).expect("JSON")["target"].take()
                })
                .collect();
            assert_eq!(targets, expected, "{filter}");
        }
        let text = logged("debug", LogFormat::Text);
        assert!(
            text.contains(&format!("{vault}: not bailiwick_vault")),
            "{text}"
        );
    }
}
