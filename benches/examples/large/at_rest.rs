//! Measures a large group that receives no records: its use of disk and memory, the comparison of
//! its replicas, and the time until an erased account's bytes have left the vaults' data folders.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_benches::processor::Reading;
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_tests::joiner::{done_as, operated};
use bailiwick_tests::{Running, files};

use crate::run_timed_step;

/// The vaults of the French group.
const VAULTS: [&str; 3] = ["vault-1", "vault-2", "vault-3"];
/// The time in which the vaults learn of each other's progress and purge their logs.
const SETTLING: Duration = Duration::from_secs(12);
const COMPARE_TIMEOUT: Duration = Duration::from_hours(2);
/// The promised time within which erased bytes are gone.
const ERASURE_DEADLINE: Duration = Duration::from_mins(15);
/// How often to search the data folders.
const SEARCH_PERIOD: Duration = Duration::from_secs(10);

/// Prints the size of each vault's data folder and of its memory.
pub(crate) async fn print_sizes(cluster: &Running, records: u64) -> anyhow::Result<()> {
    tokio::time::sleep(SETTLING).await;
    for vault in VAULTS {
        let data = data_folder(cluster, vault);
        let scrape = cluster.scrape(vault).await?;
        let memory = scrape.value("process_resident_memory_bytes", &[]);
        println!(
            "  {vault}: {} bytes a record on disk, of which {} in the log; {:.0} MB of memory",
            folder_bytes(&data) / records,
            folder_bytes(&data.join("wal")) / records,
            memory.context("the vault's memory")? / 1e6,
        );
    }
    Ok(())
}

/// Compares the replicas, and checks that they are the same.
pub(crate) async fn compare(cluster: &Running, binary: &str, records: u64) -> anyhow::Result<()> {
    let seconds = COMPARE_TIMEOUT.as_secs().to_string();
    let check = ["operator", "replicas", "check", "--jurisdiction", "FR"];
    let check = [&check[..], &["--wait-seconds", &seconds]].concat();
    let before = Reading::take();
    let compared = operated(cluster, binary, &check);
    let checked = run_timed_step("compare all replicas", COMPARE_TIMEOUT, compared).await?;
    ensure!(checked["same"] == true, "{checked}");
    Reading::take().print_since(&before, "comparison", (records as usize, "record"));
    Ok(())
}

/// Erases an account, and waits until no vault's files contain `id`, the id of one of its records.
/// Returns the number of erased records.
pub(crate) async fn erase(
    cluster: &Running,
    binary: &str,
    account: &str,
    id: [u8; 16],
) -> anyhow::Result<u64> {
    let has_id = |vault: &&str| contains(&data_folder(cluster, vault), &id);
    ensure!(VAULTS.iter().all(has_id), "the record is not on disk");
    let erase = ["erase", "request", "--subject", account];
    let erase = [&erase[..], &["--jurisdiction", "FR", "--yes"]].concat();
    let erasure = async {
        let receipts = done_as(cluster, binary, INTAKE, &erase).await?;
        while VAULTS.iter().any(has_id) {
            tokio::time::sleep(SEARCH_PERIOD).await;
        }
        receipts[0]["erased"].as_u64().context("a receipt")
    };
    run_timed_step("erase an account from the disks", ERASURE_DEADLINE, erasure).await
}

fn data_folder(cluster: &Running, vault: &str) -> PathBuf {
    cluster.root().join(vault).join("data")
}

/// Returns the total size of the files in a folder. Files may appear and disappear meanwhile.
pub(crate) fn folder_bytes(folder: &Path) -> u64 {
    files(folder)
        .unwrap_or_default()
        .iter()
        .filter_map(|file| Some(file.metadata().ok()?.len()))
        .sum()
}

/// Returns whether a file in the folder contains `id`. A file that disappears during the search may
/// have been renamed, and counts as containing it.
fn contains(folder: &Path, id: &[u8; 16]) -> bool {
    let has_id = |file: &PathBuf| {
        std::fs::read(file).map_or(true, |bytes| bytes.windows(id.len()).any(|part| part == id))
    };
    files(folder).map_or(true, |files| files.iter().any(has_id))
}
