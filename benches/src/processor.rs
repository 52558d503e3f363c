//! Measures processor time by kind of process. This gives the cost of a record or a disclosure
//! regardless of other load on the machine.
//!
//! The times of this process and its children come from Linux's `/proc`. On other systems nothing
//! is printed. For a profile, use `perf` as described in docs/explanation/benchmarks.md.
#![allow(clippy::print_stdout, reason = "the line is what a reading is for")]

use std::collections::BTreeMap;
use std::fs;

/// Clock ticks per second in `/proc/<pid>/stat`. Linux's interface fixes this value.
const TICKS: f64 = 100.0;

/// The processor seconds used so far, by kind of process. The kind `client` is this process.
#[derive(Clone, Debug, Default)]
pub struct Reading(BTreeMap<String, f64>);

impl Reading {
    /// Takes a reading now. It is empty on systems without `/proc`.
    pub fn take() -> Self {
        let own_id = std::process::id();
        let mut kinds = BTreeMap::new();
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        for entry in entries {
            let Some(pid) = entry
                .file_name()
                .to_str()
                .and_then(|name| name.parse::<u32>().ok())
            else {
                continue;
            };

            let Some(ProcessTimes {
                parent, seconds, ..
            }) = read_process_times(pid)
            else {
                continue;
            };

            if pid == own_id {
                *kinds.entry("client".to_owned()).or_default() += seconds;
            } else if parent == own_id {
                *kinds.entry(process_kind(pid)).or_default() += seconds;
            }
        }

        Self(kinds)
    }

    /// Returns the microseconds that processes of `kind` have used since `earlier`, divided by
    /// `count`.
    pub fn since(&self, earlier: &Self, kind: &str, count: usize) -> f64 {
        let seconds = |reading: &Self| reading.0.get(kind).copied().unwrap_or_default();
        (seconds(self) - seconds(earlier)) * 1e6 / count as f64
    }

    /// Prints the processor time per item since `earlier`. `each` names the item, such as `record`.
    pub fn print_since(&self, earlier: &Self, label: &str, (count, each): (usize, &str)) {
        let by_kind: Vec<(&String, f64)> = self
            .0
            .keys()
            .map(|kind| (kind, self.since(earlier, kind, count)))
            .collect();
        let all: f64 = by_kind.iter().map(|(_, micros)| micros).sum();
        if count == 0 || all == 0.0 {
            return;
        }

        let parts: Vec<String> = by_kind
            .iter()
            .map(|(kind, micros)| format!("{kind} {micros:.1}"))
            .collect();
        println!(
            "cost: {label}: {all:.1} us of processor a {each} ({})",
            parts.join(", ")
        );
    }
}

/// Returns the processor seconds of this process, and of its children that have ended.
pub fn own_seconds() -> f64 {
    read_process_times(std::process::id())
        .map_or(0.0, |stat| stat.seconds + stat.ended_children_seconds)
}

/// Returns the processor seconds of a process and all its descendants, whether running or ended.
pub fn seconds_with_descendants(pid: u32) -> f64 {
    let children = fs::read_to_string(format!("/proc/{pid}/task/{pid}/children"));
    let running: f64 = children
        .unwrap_or_default()
        .split_whitespace()
        .filter_map(|child| child.parse().ok())
        .map(seconds_with_descendants)
        .sum();
    running + read_process_times(pid).map_or(0.0, |stat| stat.seconds + stat.ended_children_seconds)
}

/// A process's parent, and its user and system time.
struct ProcessTimes {
    parent: u32,
    seconds: f64,
    ended_children_seconds: f64,
}

fn read_process_times(pid: u32) -> Option<ProcessTimes> {
    let text = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The program's name is in parentheses and may contain any character.
    let fields: Vec<&str> = text.rsplit_once(')')?.1.split_ascii_whitespace().collect();
    let ticks = |position: usize| fields.get(position)?.parse::<f64>().ok();
    Some(ProcessTimes {
        parent: fields.get(1)?.parse().ok()?,
        seconds: (ticks(11)? + ticks(12)?) / TICKS,
        ended_children_seconds: (ticks(13)? + ticks(14)?) / TICKS,
    })
}

/// Returns a child's kind, which is the plural of the subcommand that it was started with.
fn process_kind(pid: u32) -> String {
    fs::read(format!("/proc/{pid}/cmdline"))
        .unwrap_or_default()
        .split(|byte| *byte == 0)
        .nth(1)
        .filter(|verb| !verb.is_empty())
        .map_or("others".to_owned(), |verb| {
            format!("{}s", String::from_utf8_lossy(verb))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_process_is_read() {
        let before = Reading::take();
        let started_at = std::time::Instant::now();
        while started_at.elapsed().as_millis() < 60 {
            std::hint::spin_loop();
        }
        let after = Reading::take();
        if cfg!(target_os = "linux") {
            assert!(after.0["client"] > before.0["client"]);
        }
    }
}
