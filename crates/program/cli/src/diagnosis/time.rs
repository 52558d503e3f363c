//! Checks the local clock. It matters because a vault refuses its Raft leader's timestamps if they
//! are more than ten seconds ahead of its own clock, and because the clock determines when keys are
//! destroyed and certificates expire.

use std::path::Path;
use std::process::Command;
use std::time::{Duration, SystemTime};

use super::Finding;
use super::service::ServiceFile;

/// How far a file's modification time may be in the future, since file systems round timestamps.
const ROUNDING: Duration = Duration::from_secs(2);
/// The maximum number of files to inspect in the data folder.
const MAX_INSPECTED_FILES: usize = 10_000;

/// Checks that the clock has not gone backwards and follows a time server.
pub(super) fn check(service: &ServiceFile) -> Vec<Finding> {
    vec![not_behind(service.data()), synchronised()]
}

/// Checks that the clock is not behind the newest file in the data folder.
fn not_behind(data: &Path) -> Finding {
    let now = SystemTime::now();
    let Some(newest) = newest(data) else {
        return Finding::ok("clock", format!("{}", bailiwick_client::now()));
    };
    match newest.duration_since(now) {
        Ok(ahead) if ahead > ROUNDING => {
            let found = format!("it is {ahead:.0?} behind the newest file of the data folder");
            let remedy = "correct the clock before the service starts; a dead battery or a \
                          restored machine may be the cause";
            Finding::fail("clock", found, remedy)
        }
        _ => Finding::ok("clock", format!("{}", bailiwick_client::now())),
    }
}

fn newest(data: &Path) -> Option<SystemTime> {
    let mut folders = vec![data.to_owned()];
    let mut newest = None;
    let mut seen = 0;
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
            seen += 1;
            if seen > MAX_INSPECTED_FILES {
                return newest;
            }
            let Ok(metadata) = entry.metadata() else {
                continue;
            };

            if metadata.is_dir() {
                folders.push(entry.path());
            } else {
                newest = newest.max(metadata.modified().ok());
            }
        }
    }

    newest
}

/// Checks whether the operating system reports its clock as synchronised.
fn synchronised() -> Finding {
    let asked = Command::new("timedatectl")
        .args(["show", "--property=NTPSynchronized", "--value"])
        .output();
    match asked
        .ok()
        .filter(|asked| asked.status.success())
        .map(|asked| String::from_utf8_lossy(&asked.stdout).trim().to_owned())
        .as_deref()
    {
        Some("yes") => Finding::ok("clock", "it follows a time server"),
        Some(_) => {
            let remedy = "start chrony or systemd-timesyncd; nodes refuse timestamps that are 10 \
                          s ahead of their own clocks";

            // This is only a warning, because a virtual machine may get its time from the host
            // without reporting it.
            Finding::warn(
                "clock",
                "according to the system, it does not follow a time server",
                remedy,
            )
        }
        None => {
            let found = "the system does not say whether the clock follows a time server";
            Finding::warn("clock", found, "check with `chronyc tracking`")
        }
    }
}
