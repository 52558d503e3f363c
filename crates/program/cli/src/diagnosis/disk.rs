//! Checks the disk that holds a service's data folder: its free space, and how long a durable write
//! takes.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use bailiwick_daemon::disk_space::disk_space;

use super::Finding;
use super::service::ServiceFile;

/// The fractions of free space below which the check warns (`WARN_SHARE`) and fails (`FAIL_SHARE`).
const WARN_SHARE: f64 = 0.3;
const FAIL_SHARE: f64 = 0.1;
/// The duration above which a durable write is reported as slow, because it delays Raft elections
/// and writes.
const SLOW_SYNC: Duration = Duration::from_millis(50);
/// The number of test writes with which the disk's latency is measured. The median is reported.
const PROBES: usize = 9;

/// Checks the free space and the write latency of the data folder's disk.
pub(super) fn check(service: &ServiceFile) -> Vec<Finding> {
    let folder = nearest_existing_folder(service.data());
    vec![space(&folder), sync_time(&folder)]
}

/// Returns `path` if it is an existing folder, and otherwise its nearest existing ancestor.
fn nearest_existing_folder(path: &Path) -> PathBuf {
    path.ancestors()
        .find(|path| path.is_dir())
        .unwrap_or(Path::new("/"))
        .to_owned()
}

fn space(folder: &Path) -> Finding {
    let disk = match disk_space(folder) {
        Ok(disk) => disk,
        Err(error) => {
            let found = format!("{}: {error}", folder.display());
            return Finding::fail("disk", found, "check the mount");
        }
    };

    let share = disk.free as f64 / disk.size.max(1) as f64;
    let gib = |bytes: u64| bytes as f64 / f64::from(1 << 30);
    let free = gib(disk.free);
    let size = gib(disk.size);
    let found = format!("{free:.1} of {size:.1} GiB free ({:.0} %)", share * 100.0);

    let remedy = "enlarge the disk; never delete files from the data folder";
    match share {
        share if share < FAIL_SHARE => Finding::fail("disk", found, remedy),
        share if share < WARN_SHARE => Finding::warn("disk", found, remedy),
        _ => Finding::ok("disk", found),
    }
}

fn sync_time(folder: &Path) -> Finding {
    let probe = folder.join(format!(".diagnose-{}", std::process::id()));
    let timed = time_syncs(&probe);

    // Remove the probe file whether or not the measurement succeeded.
    let _ = std::fs::remove_file(&probe);
    match timed {
        Ok(took) if took > SLOW_SYNC => {
            let found = format!("a durable write takes {took:.1?}");
            let remedy = "use a separate disk with power-loss protection";
            Finding::warn("disk", found, remedy)
        }
        Ok(took) => Finding::ok("disk", format!("a durable write takes {took:.1?}")),
        Err(error) => {
            let found = format!("{} is not writable: {error}", folder.display());
            let remedy = "run this as the service's user, which must own the folder";
            Finding::fail("disk", found, remedy)
        }
    }
}

fn time_syncs(probe: &Path) -> std::io::Result<Duration> {
    let mut file = std::fs::File::create_new(probe)?;
    let mut times = Vec::with_capacity(PROBES);
    for _ in 0..PROBES {
        let begun = Instant::now();
        file.write_all(&[0; 4096])?;
        file.sync_data()?;
        times.push(begun.elapsed());
    }
    times.sort_unstable();
    Ok(times[PROBES / 2])
}
