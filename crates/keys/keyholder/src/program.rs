//! The command line of `bailiwick-keyholder`, and the start that it shares with
//! `bailiwick approver`.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, FailureKind, WithRemedy};
use bailiwick_daemon::runtime::{load_config, run_service, shutdown_token};
use bailiwick_sandbox_client::{Reader, set_reader};
use bailiwick_types::Role;
use futures::future::BoxFuture;
use tokio_util::sync::CancellationToken;

use crate::config::ApproverConfig;
use crate::wrapping::KeystoreError;
use crate::{ApproverOptions, reviewers, run_with};

const HELP: &str = "\
Runs an approver. This program has only the code that needs the approver's keys.

Usage: bailiwick-keyholder --config FILE [--role ROLE] [--sandbox FILE]

Options:
      --config FILE   The approver's configuration, as for `bailiwick approver`
      --role ROLE     The committee; must match the configuration
      --sandbox FILE  The program that reads signed files [default: bailiwick-sandbox beside this one]
  -h, --help          Print help
  -V, --version       Print version";

/// A function that runs an approver until it is told to stop.
pub type Runner = fn(
    ApproverConfig,
    ApproverOptions,
    CancellationToken,
) -> BoxFuture<'static, anyhow::Result<()>>;

/// What the command line asks for.
#[derive(Debug, PartialEq, Eq)]
enum Command {
    Print(&'static str),
    Serve {
        config: PathBuf,
        role: Option<Role>,
        sandbox: Option<PathBuf>,
        exit_with_parent: bool,
    },
}

/// Runs the program with the arguments that follow its name.
pub fn main_with(arguments: impl Iterator<Item = OsString>) -> ExitCode {
    let outcome = parse(arguments)
        .or_usage("invalid arguments", "see `bailiwick-keyholder --help`")
        .and_then(execute);
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            let _ = writeln!(io::stderr(), "{failure}");
            failure.exit_code()
        }
    }
}

fn parse(mut arguments: impl Iterator<Item = OsString>) -> Result<Command, String> {
    let mut config = None;
    let mut role = None;
    let mut sandbox = None;
    let mut exit_with_parent = false;
    while let Some(argument) = arguments.next() {
        let (name, attached) = match argument.to_str().and_then(|text| text.split_once('=')) {
            Some((name, value)) => (name.to_owned(), Some(OsString::from(value))),
            None => (argument.to_string_lossy().into_owned(), None),
        };

        let option: &mut Option<OsString> = match name.as_str() {
            "-h" | "--help" => return Ok(Command::Print(HELP)),
            "-V" | "--version" => {
                return Ok(Command::Print(concat!(
                    "bailiwick-keyholder ",
                    env!("CARGO_PKG_VERSION")
                )));
            }
            "--exit-with-parent" if attached.is_none() => {
                exit_with_parent = true;
                continue;
            }
            "--config" => &mut config,
            "--role" => &mut role,
            "--sandbox" => &mut sandbox,
            _ => return Err(format!("unknown argument {argument:?}")),
        };

        let value = attached
            .or_else(|| arguments.next())
            .ok_or_else(|| format!("{name} needs a value"))?;
        if option.replace(value).is_some() {
            return Err(format!("{name} is given twice"));
        }
    }

    Ok(Command::Serve {
        config: config.ok_or("--config is missing")?.into(),
        role: role
            .map(|role| role.to_string_lossy().parse::<Role>())
            .transpose()
            .map_err(|error| format!("--role: {error}"))?,
        sandbox: sandbox.map(PathBuf::from),
        exit_with_parent,
    })
}

fn execute(command: Command) -> Result<(), Failure> {
    match command {
        Command::Print(text) => {
            let _ = writeln!(io::stdout(), "{text}");
            Ok(())
        }
        Command::Serve {
            config,
            role,
            sandbox,
            exit_with_parent,
        } => {
            set_reader(Reader::Program(open_sandbox(sandbox)?));
            serve(&config, role, exit_with_parent, |config, options, stop| {
                run_with(config, options, reviewers::serve_questions, stop)
            })
        }
    }
}

/// Opens the program that reads signed files. Without it, no sealed order could be released.
fn open_sandbox(path: Option<PathBuf>) -> Result<File, Failure> {
    let remedy = "install bailiwick-sandbox beside this program, or name it with --sandbox";
    let path = match path {
        Some(path) => path,
        None => std::env::current_exe()
            .or_usage("cannot find this program's folder", remedy)?
            .with_file_name("bailiwick-sandbox"),
    };

    File::open(&path)
        .and_then(|file| {
            let metadata = file.metadata()?;
            if !metadata.is_file() || metadata.permissions().mode() & 0o111 == 0 {
                return Err(io::Error::other("it is not a program"));
            }
            Ok(file)
        })
        .or_usage(format!("cannot use {}", path.display()), remedy)
}

/// Runs the approver whose configuration is at `path`, until it is told to stop.
///
/// # Errors
/// [`Failure`] when its configuration or the approver itself fails, or `role` contradicts it.
pub fn serve(
    path: &Path,
    role: Option<Role>,
    exit_with_parent: bool,
    run: Runner,
) -> Result<(), Failure> {
    let config = load_config(path, ApproverConfig::load)?;
    if let Some(role) = role.filter(|role| *role != config.role) {
        return Err(Failure::usage(
            format!("this is not a {role} approver"),
            format!(
                "{} is the configuration of a {} approver",
                path.display(),
                config.role
            ),
            "give the other file, or leave --role out",
        ));
    }

    keeping_owner(&config.data.clone(), || {
        run_service(path, async move {
            let stop = shutdown_token(exit_with_parent);
            check_exit(
                "approver",
                run(config, ApproverOptions::default(), stop).await,
            )
        })
    })
}

/// Converts the result of a service that has exited into a command's result.
///
/// # Errors
/// Returns the service's error in the standard three-line format.
pub fn check_exit<E: Into<anyhow::Error>>(
    what: &str,
    result: Result<(), E>,
) -> Result<(), Failure> {
    result.map_err(|error| {
        let error: anyhow::Error = error.into();
        let kind = if KeystoreError::concerns_pin(&error) {
            FailureKind::Pin
        } else {
            FailureKind::Refused
        };
        Failure::new(
            kind,
            format!("the {what} has stopped"),
            format!("{error:#}"),
            "read the log lines before this one; docs/operators/service-stops.md lists the causes",
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_line(line: &str) -> Result<Command, String> {
        parse(line.split_whitespace().map(OsString::from))
    }

    #[test]
    fn a_mistake_on_the_command_line_is_named() {
        let expected = Command::Serve {
            config: "a=b.toml".into(),
            role: Some(Role::LegalReview),
            sandbox: None,
            exit_with_parent: false,
        };
        assert_eq!(
            parse_line("--role legal-review --config=a=b.toml"),
            Ok(expected)
        );

        for (line, reason) in [
            ("", "--config is missing"),
            ("--config", "--config needs a value"),
            ("--config a --config b", "--config is given twice"),
            ("--config a --rule workflow", "unknown argument \"--rule\""),
            (
                "--config a --role judge",
                "--role: expected 'workflow' or 'legal-review'",
            ),
        ] {
            assert_eq!(parse_line(line), Err(reason.to_owned()));
        }
    }

    #[test]
    fn it_does_not_start_without_a_sandbox() -> io::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        for path in [file.path().to_owned(), file.path().with_extension("absent")] {
            let failure = open_sandbox(Some(path)).expect_err("no program");
            assert_eq!(failure.kind, FailureKind::Usage);
        }
        assert!(open_sandbox(Some(std::env::current_exe()?)).is_ok());
        Ok(())
    }
}
