//! The options that all commands have, and parsers for values that several commands take.

use std::path::{Path, PathBuf};

use bailiwick_casework::profile::{Profile, read_trust};
use bailiwick_client::TrustFile;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::runtime;
use bailiwick_types::{ParseTimeError, Timestamp};
use clap::Args;

use crate::caller::Caller;
use crate::output::{Output, OutputForm};

const HEADING: &str = "Global options";

/// Options of all commands.
#[derive(Clone, Debug, Args)]
pub struct GlobalOptions {
    /// The profile: who you are, and where the cluster is (TOML; by default
    /// ~/.config/bailiwick/profile.toml).
    #[arg(long, global = true, env = "BAILIWICK_PROFILE", value_name = "FILE", help_heading = HEADING)]
    pub profile: Option<PathBuf>,
    /// The output format.
    #[arg(long, global = true, value_enum, default_value_t, help_heading = HEADING)]
    pub output: OutputForm,
}

impl GlobalOptions {
    /// Returns the output settings that `--output` selects.
    pub fn output(&self) -> Output {
        Output::new(self.output)
    }

    /// Loads the profile that `--profile` names.
    ///
    /// # Errors
    /// [`Failure`] (usage) when no profile was given, or it is invalid.
    pub fn profile(&self) -> Result<Profile, Failure> {
        Profile::load(&self.profile_path()?)
    }

    /// Returns the path that `--profile` names, or else that of the user's own profile.
    ///
    /// # Errors
    /// [`Failure`] (usage) when there is neither.
    pub fn profile_path(&self) -> Result<PathBuf, Failure> {
        let own = || Some(personal_folder()?.join("profile.toml")).filter(|path| path.exists());
        self.profile.clone().or_else(own).ok_or_else(|| {
            Failure::usage(
                "no profile was given",
                "the profile says who you are, and where the cluster is",
                "give --profile FILE or set BAILIWICK_PROFILE; see config/profile-*.toml",
            )
        })
    }

    /// Loads the trust file `named`, or the profile's trust file if none is named.
    ///
    /// # Errors
    /// [`Failure`] (usage) when there is none, or it is invalid.
    pub fn trust_file(&self, named: Option<&Path>) -> Result<TrustFile, Failure> {
        match named {
            Some(path) => read_trust(path),
            None => self.profile()?.trust_file(),
        }
    }

    /// Runs an async command with a `Caller` for the profile's cluster.
    ///
    /// # Errors
    /// Returns the command's own error, or a usage [`Failure`] when the profile cannot be used.
    pub fn with_caller(
        &self,
        command: impl AsyncFnOnce(&Caller) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let profile = crate::published_bundle::load_profile(&self.profile_path()?)?;
        runtime::block_on(async { command(&Caller::new(profile, self.output())?).await })
    }
}

/// Returns the folder in which `bailiwick node` keeps a person's keys and profile.
pub(crate) fn personal_folder() -> Option<PathBuf> {
    let named = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let base = named("XDG_CONFIG_HOME")
        .map(PathBuf::from)
        .or_else(|| Some(Path::new(&named("HOME")?).join(".config")))?;
    Some(base.join("bailiwick"))
}

/// Parses an RFC 3339 time given for the command line option `option`.
///
/// # Errors
/// Returns a usage [`Failure`] that names the option and suggests a correct spelling.
pub fn instant(option: &str, text: &str) -> Result<Timestamp, Failure> {
    Timestamp::parse_rfc3339(text).map_err(|error| {
        let what = format!("invalid time for --{option}: {text}");
        match error {
            ParseTimeError::NoOffset(local) => Failure::usage(
                what,
                "it has no UTC offset, so the exact time is unknown",
                format!("write {local}Z for UTC, or add the offset: {local}+01:00"),
            ),
            other => Failure::usage(
                what,
                other.to_string(),
                "write it like this: 2026-11-24T08:00:00Z",
            ),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_without_offset_gets_a_valid_suggestion() {
        let refused = instant("from", "22.12.2026 09:03").expect_err("it has no offset");
        assert!(refused.why.contains("no UTC offset"), "{refused}");
        let (_, example) = refused.remedy.rsplit_once(' ').expect("an example");
        assert!(instant("from", example).is_ok(), "{refused}");
        assert!(refused.remedy.contains("2026-12-22T09:03:00Z"), "{refused}");
    }
}
