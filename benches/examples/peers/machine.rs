//! Reads facts about this machine from Linux: its hardware, free ports, disk usage and memory.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use anyhow::ensure;

/// Returns the processor's model and the number of cores.
pub(crate) fn describe_processor() -> String {
    let field = |name| read_field("/proc/cpuinfo", name).unwrap_or_else(|| "unknown".to_owned());
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    format!(
        "{} (family {}, model {}), {cores} cores",
        field("model name"),
        field("cpu family"),
        field("model"),
    )
}

/// Describes the disk and the file system that hold `folder`.
pub(crate) fn describe_disk(folder: &Path) -> String {
    let mounts = fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let mount = mounts
        .lines()
        .map(|line| line.split(' ').collect::<Vec<_>>())
        .filter(|fields| fields.len() > 2 && folder.starts_with(fields[1]))
        .max_by_key(|fields| fields[1].len());
    let Some(mount) = mount else {
        return "unknown".to_owned();
    };

    let device = Path::new("/sys/class/block").join(mount[0].trim_start_matches("/dev/"));

    // A partition's folder lies in that of its disk. A virtual disk has only a driver, and no
    // model.
    let model = ["device", "../device"].into_iter().find_map(|folder| {
        let folder = device.join(folder);
        fs::read_to_string(folder.join("model")).ok().or_else(|| {
            let driver = fs::read_link(folder.join("driver")).ok()?;
            Some(driver.file_name()?.to_str()?.to_owned())
        })
    });
    let model = model.as_deref().map_or(mount[0], str::trim);
    format!("{model} with {}", mount[2])
}

/// Returns the bytes that the files under `path` occupy. Files that vanish meanwhile count as
/// empty.
pub(crate) fn disk_bytes(path: &Path) -> u64 {
    match fs::read_dir(path) {
        Ok(entries) => entries
            .flatten()
            .map(|entry| disk_bytes(&entry.path()))
            .sum(),
        Err(_) => fs::metadata(path).map_or(0, |file| file.blocks() * 512),
    }
}

/// Returns a memory figure of a process in megabytes, such as `VmRSS`.
pub(crate) fn memory_megabytes(process: u32, name: &str) -> f64 {
    read_field(&format!("/proc/{process}/status"), name)
        .and_then(|value| value.strip_suffix(" kB")?.parse::<f64>().ok())
        .map_or(0.0, |kibibytes| kibibytes * 1024.0 / 1e6)
}

/// Returns distinct loopback ports that are free now, below those of outgoing connections.
pub(crate) fn free_ports<const COUNT: usize>() -> anyhow::Result<[u16; COUNT]> {
    let ports: Vec<u16> = (rand::random_range(10_000..29_000_u16)..30_000)
        .filter(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok())
        .take(COUNT)
        .collect();
    ensure!(ports.len() == COUNT, "no free ports on the loopback");
    Ok(std::array::from_fn(|index| ports[index]))
}

/// Returns the value of the first line `name: value` in a file.
pub(crate) fn read_field(path: &str, name: &str) -> Option<String> {
    fs::read_to_string(path)
        .ok()?
        .lines()
        .filter_map(|line| line.split_once(':'))
        .find(|(key, _)| key.trim() == name)
        .map(|(_, value)| value.trim().to_owned())
}
