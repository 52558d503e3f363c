//! The program that end-to-end tests start as separate processes. It calls the same library as the
//! `bailiwick` binary, so that no test depends on a binary built earlier.
//!
//! If a vault's folder has a file named `build`, the vault simulates another release. With the
//! content `earlier` it has the commands and the protocol of release 1.7.0. With `later` it is this
//! release.
//!
//! If the variable `BAILIWICK_TEST_KEY_HOLDERS` is set, an approver runs as `bailiwick-keyholder`,
//! with this program as its sandbox.

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

use bailiwick_cli::commands::service;
use bailiwick_commands::output::print_failure;
use bailiwick_commands::serving::ServiceOptions;
use bailiwick_shard::CommandVersion;
use bailiwick_transport::Hello;
use bailiwick_vault::VaultOptions;

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    let has_key_holders = std::env::var_os("BAILIWICK_TEST_KEY_HOLDERS").is_some();
    if has_key_holders && arguments.get(1).is_some_and(|verb| verb == "approver") {
        let sandbox = OsString::from("--sandbox=/proc/self/exe");
        let arguments = arguments.into_iter().skip(2).chain([sandbox]);
        return bailiwick_keyholder::program::main_with(arguments);
    }
    let Some((options, build)) = other_build(&arguments) else {
        return bailiwick_cli::main_with(arguments);
    };

    match service::vault_with(&options, build) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            print_failure(&failure);
            failure.exit_code()
        }
    }
}

/// Returns the options of a vault that simulates another release, or `None` for any other process.
fn other_build(arguments: &[OsString]) -> Option<(ServiceOptions, VaultOptions)> {
    if arguments.get(1)? != "vault" {
        return None;
    }

    let mut config = arguments.iter().skip_while(|word| *word != "--config");
    let config = Path::new(config.nth(1)?);
    let build = std::fs::read_to_string(config.with_file_name("build")).ok()?;
    let build = match build.trim() {
        "earlier" => VaultOptions {
            commands: CommandVersion::OLDEST_SERVED,
            hello: Hello {
                protocol: 1,
                ..Hello::default()
            },
        },
        _ => VaultOptions::default(),
    };

    let options = ServiceOptions {
        config: config.to_owned(),
        exit_with_parent: true,
    };
    Some((options, build))
}
