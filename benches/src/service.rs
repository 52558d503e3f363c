//! Lets a benchmark executable run as one server of the benchmark cluster, as the `bailiwick`
//! program would. Separate processes keep the servers from sharing an allocator, runtime or cache.
//!
//! ```text
//! <bench binary> serve vault|approver|edge <configuration file>
//! ```
//! The only difference from `bailiwick vault` is that just the first three of the development
//! cluster's six vaults take part.

use std::path::Path;
use std::process::ExitCode;

use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime::{block_on, shutdown_token};
use bailiwick_edge::config::EdgeConfig;
use bailiwick_keyholder::ApproverOptions;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::program::check_exit;
use bailiwick_service::config::VaultConfig;
use bailiwick_vault::VaultOptions;

/// The number of vaults that take part. They are the first in the layout, and share one region.
pub const NODES: usize = 3;
/// The first argument that makes a benchmark executable run as a server.
pub const SERVE: &str = "serve";

/// Runs a server if the command line asks for one, and returns the exit code for `main`. Returns
/// `None` if the process should run the benchmark instead.
pub fn serve_if_asked() -> Option<ExitCode> {
    let mut arguments = std::env::args().skip(1);
    if arguments.next()? != SERVE {
        return None;
    }
    let verb = arguments.next()?;
    let path = arguments.next()?;
    Some(match serve(&verb, Path::new(&path)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            bailiwick_commands::output::print_failure(&failure);
            ExitCode::FAILURE
        }
    })
}

fn serve(verb: &str, path: &Path) -> Result<(), Failure> {
    let unfit = |error: &dyn std::error::Error| Failure::file(path, error);
    match verb {
        "vault" => {
            let mut config = VaultConfig::load(path).map_err(|error| unfit(&error))?;
            config.seeds.truncate(NODES);
            // Publish the audit logs hourly, as real clusters do, instead of the development
            // cluster's every ten seconds.
            if let Some(public) = &mut config.public {
                public.period_seconds = 60 * 60;
            }
            let build = VaultOptions::default();
            block_on(async {
                check_exit(
                    "vault",
                    bailiwick_vault::run(config, build, shutdown_token(true)).await,
                )
            })
        }
        "approver" => {
            let mut config = ApproverConfig::load(path).map_err(|error| unfit(&error))?;
            config.seeds.truncate(NODES);
            let options = ApproverOptions::default();
            block_on(async {
                let served = bailiwick_approver::run(config, options, shutdown_token(true));
                check_exit("approver", served.await)
            })
        }
        _ => {
            let mut config = EdgeConfig::load(path).map_err(|error| unfit(&error))?;
            config.seeds.truncate(NODES);
            block_on(async {
                check_exit(
                    "edge",
                    bailiwick_edge::run(config, shutdown_token(true)).await,
                )
            })
        }
    }
}
