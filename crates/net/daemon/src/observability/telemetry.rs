//! Sets up a service's logging. No identifier of a user, hashed or not, may enter a log line or a
//! span. Metrics are in `exposition`.

use std::io::IsTerminal;
use std::sync::{Mutex, OnceLock};
use std::time::{Duration, Instant};

use bailiwick_locks::lock;
use tracing::Dispatch;
use tracing_subscriber::filter::ParseError;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, Registry, fmt, reload};

use super::log_queue::LogQueue;
use super::targets::{StableTargets, translate_filter};
use crate::config::{LogFormat, LogSection};

/// A process that ends waits at most this long for its last lines to be written.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
/// How long the health report keeps mentioning dropped log lines.
const DROPS_REPORTED: Duration = Duration::from_mins(10);

type FilterHandle = reload::Handle<EnvFilter, Registry>;

struct Log {
    queue: LogQueue,
    filter: FilterHandle,
    /// The count of dropped lines, and when that count was first seen.
    last_drop: Mutex<(u64, Instant)>,
}

static LOG: OnceLock<Log> = OnceLock::new();

/// Starts logging to standard error for the whole process; a second call does nothing.
///
/// # Errors
/// The filter's error when it does not parse.
pub fn start_logging(section: &LogSection) -> Result<(), ParseError> {
    let filter = build_filter(section)?;
    LOG.get_or_init(|| {
        let queue = LogQueue::new(std::io::stderr());
        let writer = queue.clone();
        let has_colours = std::io::stderr().is_terminal();
        let (logger, filter) =
            build_logger(filter, section.format, move || writer.clone(), has_colours);
        if logger.try_init().is_err() {
            tracing::debug!("logging has already been started");
        }

        Log {
            queue,
            filter,
            last_drop: Mutex::new((0, Instant::now())),
        }
    });

    Ok(())
}

fn build_filter(section: &LogSection) -> Result<EnvFilter, ParseError> {
    // The Raft library logs every restart and reconnection at length, and Bailiwick's own lines
    // cover the important events. Quieten it unless the filter names it.
    let quiet = if section.filter.contains("openraft") {
        ""
    } else {
        ",openraft=error"
    };
    EnvFilter::try_new(translate_filter(&format!("{}{quiet}", section.filter)))
}

fn build_logger<W>(
    filter: EnvFilter,
    format: LogFormat,
    writer: W,
    has_colours: bool,
) -> (Dispatch, FilterHandle)
where
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    let (filter, handle) = reload::Layer::new(filter);
    let lines = fmt::layer()
        .with_ansi(has_colours)
        .with_writer(StableTargets(writer));
    let lines = match format {
        LogFormat::Json => lines.json().flatten_event(true).boxed(),
        LogFormat::Text => lines.boxed(),
    };
    (Registry::default().with(filter).with(lines).into(), handle)
}

/// Replaces the filter. The format stays as it is.
pub(crate) fn set_filter(section: &LogSection) -> anyhow::Result<()> {
    let filter = build_filter(section)?;
    if let Some(log) = LOG.get() {
        log.filter.reload(filter)?;
    }
    Ok(())
}

/// Returns whether [`start_logging`] has run.
pub(crate) fn is_logging() -> bool {
    LOG.get().is_some()
}

/// Waits briefly for queued lines to be written, before the process ends.
pub(crate) fn flush_log() {
    if let Some(log) = LOG.get() {
        log.queue.drain(FLUSH_TIMEOUT);
    }
}

/// Returns the number of lines that were dropped since the process started.
pub(crate) fn dropped_lines() -> u64 {
    LOG.get().map_or(0, |log| log.queue.dropped_lines())
}

/// Returns a line for the health report if log lines were dropped recently.
pub(crate) fn log_fault() -> Option<String> {
    let dropped = dropped_lines();
    let mut last = lock(&LOG.get()?.last_drop);
    if last.0 != dropped {
        *last = (dropped, Instant::now());
    }
    (dropped > 0 && last.1.elapsed() < DROPS_REPORTED).then(|| {
        format!("log lines were dropped ({dropped} so far): check the log's disk or reader")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the log of one debug event from each of four modules.
    fn sample_log_output(filter: &str, format: LogFormat) -> String {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let section = LogSection {
            filter: filter.to_owned(),
            format,
        };

        // The logger starts with another filter, so that every case also covers a reload.
        let (logger, handle) = build_logger(
            EnvFilter::new("error"),
            format,
            file.reopen().expect("the file"),
            false,
        );
        tracing::dispatcher::with_default(&logger, || {
            handle
                .reload(super::build_filter(&section).expect("a filter"))
                .expect("reloads");
            tracing::debug!(target: "bailiwick_vault::cosigning::driver", "not bailiwick_vault");
            tracing::debug!(target: "bailiwick_keyholder::wrapping::pin", "a line");
            tracing::debug!(target: "bailiwick_desk::orders", "a line");
            tracing::debug!(target: "bailiwick_commands::status", "a line");
        });

        std::fs::read_to_string(file.path()).expect("the log")
    }

    #[test]
    fn filters_and_lines_keep_the_targets_of_the_first_release() {
        let vault = "bailiwick_node::vault::cosigning::driver";
        let pin = "bailiwick_node::wrapping::pin";
        let desk = "bailiwick_node::desk::orders";
        let status = "bailiwick_cli::commands::status";
        for (filter, expected) in [
            ("info", &[][..]),
            ("debug", &[vault, pin, desk, status]),
            ("bailiwick_node=debug,info", &[vault, pin, desk]),
            ("bailiwick_cli", &[status]),
            ("bailiwick_node::vault::cosigning=debug,info", &[vault]),
            (
                "bailiwick_node::vault=off,bailiwick_node=debug",
                &[pin, desk],
            ),
            (
                "debug,bailiwick_node::approver=off",
                &[vault, pin, desk, status],
            ),
            ("bailiwick_vault=debug,info", &[vault]),
            ("bailiwick_node::desk=debug,info", &[desk]),
        ] {
            let targets: Vec<serde_json::Value> = sample_log_output(filter, LogFormat::Json)
                .lines()
                .map(|line| {
                    serde_json::from_str::<serde_json::Value>(line).expect("JSON")["target"].take()
                })
                .collect();
            assert_eq!(targets, expected, "{filter}");
        }

        let text = sample_log_output("debug", LogFormat::Text);
        assert!(
            text.contains(&format!("{vault}: not bailiwick_vault")),
            "{text}"
        );
    }
}
