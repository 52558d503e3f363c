//! `bailiwick log monitor`: checks a published audit log from outside the cluster, once or
//! repeatedly. It reports problems through its exit code, one line of output per check, and
//! metrics:
//!
//! ```text
//! bailiwick_monitor_state{log, state}       1 for the present state: ok, forked, uncosigned, stale, ..
//! ```

use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_client::mirror::Mirrored;
use bailiwick_client::now;
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile};
use bailiwick_daemon::runtime::shutdown_signal;
use bailiwick_daemon::terminal::note;
use bailiwick_types::Timestamp;
use clap::Args;

use super::mirror::{CopyOptions, LogCopy, fields, invalid_signatures};
use crate::output::Output;

/// `bailiwick log monitor`.
#[derive(Clone, Debug, Args)]
pub struct MonitorOptions {
    /// What to watch, and whose signatures to trust.
    #[command(flatten)]
    pub copy: CopyOptions,
    /// Check again after this many seconds, until stopped. By default it checks once, and the exit
    /// code says what it found.
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    pub every: Option<u64>,
    /// Seconds after which a checkpoint that a quorum has cosigned is stale; defaults to two
    /// publication periods.
    #[arg(long, value_name = "SECONDS", default_value_t = 7200)]
    pub stale_after: u64,
    /// A file for the Prometheus textfile collector, replaced after every check.
    #[arg(long, value_name = "FILE")]
    pub metrics: Option<PathBuf>,
}

/// The possible states of a log, each with its label in the metric.
const STATES: [(Option<FailureKind>, &str); 7] = [
    (None, "ok"),
    (Some(FailureKind::Forked), "forked"),
    (Some(FailureKind::Uncosigned), "uncosigned"),
    (Some(FailureKind::Stale), "stale"),
    (Some(FailureKind::Unreachable), "unreachable"),
    (Some(FailureKind::Refused), "damaged"),
    (Some(FailureKind::Usage), "policy"),
];

/// Checks a log once, or repeatedly until the process is told to stop.
///
/// # Errors
/// Returns the [`Failure`] of the most recent check. Problems found by earlier checks are only
/// printed.
pub async fn run(options: &MonitorOptions, output: Output) -> Result<(), Failure> {
    let copy = LogCopy::open(&options.copy)?;

    // One listener serves all pauses, so that a signal during a check is not lost.
    let mut stop = std::pin::pin!(shutdown_signal(false));
    loop {
        let looked = check_log(&copy, options.stale_after).await;
        let origin = copy.origin();
        if let Some(path) = &options.metrics {
            write(path, &metrics(&origin, &looked))?;
        }

        print_outcome(&origin, &looked, output);
        let seen = match looked {
            Outcome::Good(_) => Ok(()),
            Outcome::Bad(failure, _) => Err(failure),
        };

        let Some(every) = options.every else {
            return seen;
        };
        if let Err(failure) = &seen {
            note(&failure.to_string());
        }

        tokio::select! {
            () = tokio::time::sleep(Duration::from_secs(every)) => {}
            () = &mut stop => return seen,
        }
    }
}

/// The result of one check of a published audit log.
enum Outcome {
    Good(Mirrored),
    /// The check found a problem. The second field is the result of updating the mirror, if that
    /// succeeded.
    Bad(Failure, Option<Mirrored>),
}

impl Outcome {
    fn kind(&self) -> Option<FailureKind> {
        match self {
            Self::Good(_) => None,
            Self::Bad(failure, _) => Some(failure.kind),
        }
    }

    fn state(&self) -> &'static str {
        STATES
            .iter()
            .find(|(kind, _)| *kind == self.kind())
            .map_or("unknown", |(_, word)| word)
    }
}

/// Prints one line with the time of the check, the state of the log, and any problem.
fn print_outcome(origin: &str, seen: &Outcome, output: Output) {
    let time = now().to_string();
    let state = seen.state();
    let mut document = match seen {
        Outcome::Good(mirrored) => fields(mirrored),
        Outcome::Bad(failure, _) => vec![("log", origin.to_owned()), ("why", failure.why.clone())],
    };
    document.extend([("looked at", time.clone()), ("state", state.to_owned())]);
    if output.is_json() {
        return output.fields(&document);
    }

    let what = match seen {
        Outcome::Good(mirrored) => {
            let leaves = mirrored.checkpoint.checkpoint().size;
            let cosigned = mirrored
                .cosigned_at
                .map(Timestamp::from_seconds)
                .map_or(String::new(), |time| format!(", cosigned at {time}"));
            let missing = match mirrored.missing.as_slice() {
                [] => String::new(),
                missing => format!("; not cosigned by {}", missing.join(", ")),
            };
            format!("all is well: {leaves} leaves{cosigned}{missing}")
        }
        Outcome::Bad(failure, _) => format!("PROBLEM ({state}): {}", failure.why),
    };

    output.say(&format!("{time}  {origin}  {what}"));
}

async fn check_log(copy: &LogCopy, stale_after: u64) -> Outcome {
    let mirrored = match copy.update().await {
        Ok(mirrored) => mirrored,
        Err(failure) => return Outcome::Bad(failure, None),
    };
    if let Some(failure) = invalid_signatures(&mirrored) {
        return Outcome::Bad(failure, Some(mirrored));
    }
    let Some(time) = mirrored.cosigned_at else {
        return Outcome::Good(mirrored);
    };
    if now().seconds().saturating_sub(time) <= stale_after {
        return Outcome::Good(mirrored);
    }

    let cosigned = Timestamp::from_seconds(time);
    let failure = Failure::new(
        FailureKind::Stale,
        "the log's checkpoint is stale",
        format!("a quorum last cosigned it at {cosigned}, more than {stale_after} s ago"),
        "ask its operators whether the log has stopped: nothing can be disclosed until it \
         continues",
    );
    Outcome::Bad(failure, Some(mirrored))
}

/// Formats the metrics of one check in the Prometheus text format.
fn metrics(origin: &str, seen: &Outcome) -> String {
    let mirrored = match seen {
        Outcome::Good(mirrored) => Some(mirrored),
        Outcome::Bad(_, mirrored) => mirrored.as_ref(),
    };

    let log = origin.replace('\\', "\\\\").replace('"', "\\\"");
    let mut text = String::new();
    let mut family = |name: &str, help: &str, samples: Vec<(String, u64)>| {
        text += &format!("# HELP {name} {help}\n# TYPE {name} gauge\n");
        for (labels, value) in samples {
            text += &format!("{name}{{log=\"{log}\"{labels}}} {value}\n");
        }
    };

    let states = STATES
        .iter()
        .map(|(state, word)| {
            let present = u64::from(*state == seen.kind());
            (format!(",state=\"{word}\""), present)
        })
        .collect();

    let help = "1 for the state of the log at the last check";
    family("bailiwick_monitor_state", help, states);
    let single_sample = |value| vec![(String::new(), value)];
    let help = "Unix time of the last check";
    family(
        "bailiwick_monitor_look_timestamp_seconds",
        help,
        single_sample(now().seconds()),
    );

    let of = |read: fn(&Mirrored) -> u64| mirrored.map(|found| (String::new(), read(found)));
    let leaves = of(|found| found.checkpoint.checkpoint().size);
    let help = "Leaves of the published log";
    family(
        "bailiwick_monitor_leaves",
        help,
        leaves.into_iter().collect(),
    );

    let cosigned = of(|found| found.cosigned_at.unwrap_or_default());
    let help = "Unix time since which a whole quorum has cosigned the published checkpoint";
    let name = "bailiwick_monitor_cosigned_timestamp_seconds";
    family(name, help, cosigned.into_iter().collect());

    let missing = of(|found| found.missing.len() as u64);
    let help = "Witnesses of the policy that have not cosigned the published checkpoint";
    family(
        "bailiwick_monitor_missing_cosignatures",
        help,
        missing.into_iter().collect(),
    );

    text
}

/// Replaces a metrics file atomically, so that a collector never reads a partial file.
pub fn write(path: &Path, text: &str) -> Result<(), Failure> {
    let mut beside = path.as_os_str().to_owned();
    beside.push(".new");
    std::fs::write(&beside, text)
        .and_then(|()| std::fs::rename(&beside, path))
        .for_file(path)
}
