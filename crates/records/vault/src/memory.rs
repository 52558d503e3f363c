//! Finds out how much memory this process may use, which limits the growth of its caches.

use std::path::Path;

use bailiwick_consensus::MemoryGrowth;

/// Returns how the caches of this vault grow with its groups.
pub(crate) fn growth(cache_mib: u16, mib_per_group: u16) -> MemoryGrowth {
    let available = available_bytes(Path::new("/"));
    if available.is_none() {
        tracing::warn!("cache_mib_per_group has no effect, because the memory's size is unknown");
    }

    growth_within(available.unwrap_or(0), cache_mib, mib_per_group)
}

/// The caches take at most a quarter of the memory, unless `cache_mib` alone is more.
fn growth_within(available_bytes: u64, cache_mib: u16, mib_per_group: u16) -> MemoryGrowth {
    let quarter = usize::try_from(available_bytes / 4).unwrap_or(usize::MAX);
    MemoryGrowth {
        bytes_per_group: usize::from(mib_per_group) << 20,
        most_bytes: quarter.saturating_sub(usize::from(cache_mib) << 20),
    }
}

/// Returns the machine's memory in bytes, or the lowest limit of this process's control groups if
/// that is less. Returns `None` if neither can be read. `root` is `/`, except in tests.
fn available_bytes(root: &Path) -> Option<u64> {
    let mut limits = Vec::from_iter(machine_bytes(root));

    // A line is `ID:CONTROLLERS:PATH`, and the unified hierarchy names no controllers.
    for line in read(&root.join("proc/self/cgroup")).lines() {
        let fields: Vec<&str> = line.splitn(3, ':').collect();
        let (folder, file, group) = match fields[..] {
            [_, "", group] => ("sys/fs/cgroup", "memory.max", group),
            [_, "memory", group] => ("sys/fs/cgroup/memory", "memory.limit_in_bytes", group),
            _ => continue,
        };

        // The limit of a parent applies too, and a container sees its own group as the top one.
        for group in Path::new(group.trim_start_matches('/')).ancestors() {
            let text = read(&root.join(folder).join(group).join(file));
            limits.extend(text.trim().parse::<u64>().ok());
        }
    }

    limits.into_iter().min()
}

fn machine_bytes(root: &Path) -> Option<u64> {
    if let Some(total) = total_bytes(&root.join("proc/meminfo")) {
        return Some(total);
    }

    // The systemd unit hides that file. The kernel has another for each bank of memory.
    let banks = std::fs::read_dir(root.join("sys/devices/system/node")).ok()?;
    banks
        .filter_map(|bank| total_bytes(&bank.ok()?.path().join("meminfo")))
        .reduce(u64::saturating_add)
}

fn total_bytes(meminfo: &Path) -> Option<u64> {
    let text = read(meminfo);
    let (_, rest) = text.split_once("MemTotal:")?;
    let kib: u64 = rest.split_whitespace().next()?.parse().ok()?;
    kib.checked_mul(1024)
}

/// Returns a file's text, which is empty if this machine lacks the file.
fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_caches_grow_with_the_groups_up_to_a_quarter_of_the_memory() {
        for (available_mib, groups, total_mib) in [
            (8192, 0, 64),
            (8192, 4, 88),
            (8192, 31, 304),
            (8192, 250, 2048),
            (1024, 31, 256),
            (128, 31, 64),
        ] {
            let added = growth_within(available_mib << 20, 64, 8).added_bytes(groups);
            assert_eq!(64 + (added >> 20), total_mib, "{available_mib} {groups}");
        }
    }

    #[test]
    fn the_lowest_limit_of_the_machine_and_its_control_groups_counts() -> std::io::Result<()> {
        let root = tempfile::tempdir()?;
        assert_eq!(available_bytes(root.path()), None);

        let bank = "Node 0 MemTotal:    5 kB\n";
        for (file, text, expected) in [
            ("sys/devices/system/node/node0/meminfo", bank, 5120),
            ("sys/devices/system/node/node1/meminfo", bank, 10240),
            ("proc/meminfo", "MemTotal:    8 kB\nMemFree: 1 kB\n", 8192),
            ("proc/self/cgroup", "4:memory:/pod\n0::/slice/unit\n", 8192),
            ("sys/fs/cgroup/slice/unit/memory.max", "max\n", 8192),
            ("sys/fs/cgroup/slice/memory.max", "5000\n", 5000),
            ("sys/fs/cgroup/other/memory.max", "1\n", 5000),
            ("sys/fs/cgroup/memory.max", "4000\n", 4000),
            ("sys/fs/cgroup/memory/memory.limit_in_bytes", "3000\n", 3000),
        ] {
            let path = root.path().join(file);
            std::fs::create_dir_all(path.parent().unwrap_or(root.path()))?;
            std::fs::write(path, text)?;
            assert_eq!(available_bytes(root.path()), Some(expected), "{file}");
        }
        Ok(())
    }
}
