//! Lets a benchmark executable run as one server of the benchmark cluster, as the `bailiwick`
//! program would. Separate processes keep the servers from sharing an allocator, runtime or cache.
//!
//! The servers take that program's arguments, so a benchmark can also run an installed `bailiwick`.

use std::path::Path;
use std::process::ExitCode;

use bailiwick_tests::{files, rewrite};

/// The number of vaults that take part. They are the first in the layout, and share one region.
pub const NODES: usize = 3;

/// Runs a server if the command line asks for one, and returns the exit code for `main`. Returns
/// `None` if the process should run the benchmark instead.
pub fn serve_if_asked() -> Option<ExitCode> {
    let verb = std::env::args().nth(1)?;
    matches!(verb.as_str(), "vault" | "approver" | "edge")
        .then(|| bailiwick_cli::main_with(std::env::args_os()))
}

/// Limits a development cluster's configurations to [`NODES`] vaults, which publish their audit
/// logs hourly, as real clusters do.
///
/// # Errors
/// Fails if a file cannot be read or written.
pub fn configure(root: &Path) -> anyhow::Result<()> {
    bailiwick_tests::set_roster_regions(root, "US", &["eu"])?;
    for path in files(root)? {
        if path.extension().is_some_and(|suffix| suffix == "toml") {
            rewrite(&path, |config| {
                if let Some(toml::Value::Array(seeds)) = config.get_mut("seeds") {
                    seeds.truncate(NODES);
                }
                if let Some(toml::Value::Table(public)) = config.get_mut("public") {
                    public.insert("period_seconds".to_owned(), 3600.into());
                }
                Ok(())
            })?;
        }
    }
    Ok(())
}
