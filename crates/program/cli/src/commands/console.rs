//! `bailiwick console`: runs the web server through which reviewers or clerks work, and invites
//! and removes its users.

use std::path::PathBuf;

use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::output::{Output, secure_printed};
use bailiwick_commands::serving::{self, ServiceOptions};
use bailiwick_console::ConsoleConfig;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_review_routes::console::{KeyHolder, router};
use bailiwick_types::Name;
use clap::{Args, Subcommand};

/// The advice that is printed when `bailiwick console` lacks access to the console's data folder.
const AS_CONSOLE: &str = "run it on the console's machine, as the console's user or as root";

/// `bailiwick console`.
#[derive(Clone, Debug, Args)]
pub struct ConsoleOptions {
    /// The console's configuration (TOML; see config/console.toml).
    #[arg(long, global = true, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Stop when standard input closes, for a process that must not outlive its parent.
    #[arg(long, hide = true)]
    pub exit_with_parent: bool,
    /// What to do instead of running the console.
    #[command(subcommand)]
    pub verb: Option<ConsoleVerb>,
}

/// What else can be done with a console's configuration.
#[derive(Clone, Debug, Subcommand)]
pub enum ConsoleVerb {
    /// Print a code with which a person can enrol their passkeys. It works once, within 24 hours.
    /// The person's earlier passkeys and codes stop working at once. Run it as the console's user,
    /// or as root.
    Invite {
        /// The person's id, as in the trust file.
        person: Name,
        /// Also create a passkey that signs statements and decisions. A reviewer who has none
        /// always creates one.
        #[arg(long)]
        signs: bool,
        /// Keep the person's earlier passkeys and codes, to add another device.
        #[arg(long)]
        keep_passkeys: bool,
    },
    /// Remove a person's passkeys and codes from this console, and sign the person out. Run it as
    /// the console's user, or as root.
    Remove {
        /// The person's id.
        person: Name,
    },
}

/// Runs the console, or the given subcommand instead.
///
/// # Errors
/// [`Failure`] when the configuration, the data folder or the console itself fails.
pub(super) fn run(options: &ConsoleOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let Some(file) = &options.config else {
        return Err(Failure::usage(
            "no configuration was given",
            "it says where the console listens, and which service it uses",
            "give --config FILE; config/console.toml is a commented sample",
        ));
    };

    let service = ServiceOptions {
        config: file.clone(),
        exit_with_parent: options.exit_with_parent,
    };
    let config = serving::load(&service, ConsoleConfig::load)?;
    match &options.verb {
        Some(ConsoleVerb::Invite {
            person,
            signs,
            keep_passkeys,
        }) => invite(&config, person, *signs, *keep_passkeys, global.output()),
        Some(ConsoleVerb::Remove { person }) => remove(&config, person, global.output()),
        None => keeping_owner(&config.data.clone(), || {
            serving::run("console", &service, |stop| {
                let routes = router(KeyHolder::Socket(config.socket.clone()));
                bailiwick_console::run_with(config, Some(routes), stop)
            })
        }),
    }
}

fn invite(
    config: &ConsoleConfig,
    person: &Name,
    signs: bool,
    keep_passkeys: bool,
    output: Output,
) -> Result<(), Failure> {
    let what = format!("{person} was not invited");
    let (replaced, _) = if keep_passkeys {
        (0, 0)
    } else {
        bailiwick_console::remove(&config.data, person).or_refused(&what, AS_CONSOLE)?
    };

    let code =
        bailiwick_console::invite(&config.data, person, signs).or_refused(what, AS_CONSOLE)?;
    output.fields(&[
        ("code", code),
        ("person", person.to_string()),
        ("page", format!("{}/enrol", config.origin)),
    ]);
    secure_printed(
        "the invitation's code was lost",
        "run the command again for a new code",
    )?;

    output.say(
        "The code works once, within 24 hours. Give it to this person yourself: whoever has it can enrol passkeys in their name.",
    );
    if replaced > 0 {
        output.say(&format!(
            "The earlier passkeys of {person} no longer work at this console. If one was lost or stolen, also remove it from every trust file."
        ));
    }

    Ok(())
}

fn remove(config: &ConsoleConfig, person: &Name, output: Output) -> Result<(), Failure> {
    let what = format!("{person} was not removed");
    let (passkeys, invitations) =
        bailiwick_console::remove(&config.data, person).or_refused(&what, AS_CONSOLE)?;
    if passkeys + invitations == 0 {
        let why = "this console has no passkey and no invitation under that id";
        let people = config.data.join("people.toml");
        let remedy = format!("look the id up in {}", people.display());
        return Err(Failure::refused(what, why, remedy));
    }

    output.fields(&[
        ("person", person.to_string()),
        ("passkeys", passkeys.to_string()),
        ("invitations", invitations.to_string()),
    ]);
    output.say(&format!(
        "{person} is signed out and cannot sign in again. Signatures of {person} count until you remove the person from every trust file."
    ));

    Ok(())
}

#[cfg(test)]
mod tests {
    use bailiwick_commands::output::OutputForm;
    use bailiwick_console::{EnrolledPasskey, EnrolledPerson, write_people};
    use bailiwick_envelope::passkey::{Credential, PasskeyKey};
    use clap::Parser;

    use super::super::{Arguments, Verb};
    use super::*;

    fn parsed(line: &str) -> ConsoleOptions {
        let arguments = Arguments::try_parse_from(line.split(' ')).expect("a command");
        match arguments.verb {
            Verb::Console(options) => options,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_new_invitation_revokes_the_earlier_passkeys() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("console.toml");
        std::fs::write(
            &path,
            "name = \"console\"\nserves = \"approver\"\nsocket = \"a.sock\"\ndata = \"people\"\n\
             origin = \"http://localhost:8443\"\nlisten = \"127.0.0.1:8443\"\n",
        )?;

        let config = ConsoleConfig::load(&path)?;
        let person: Name = "ada".parse()?;

        // The file is read again, so the key must be valid. This is the base point of Ed25519.
        let mut point = [0x66; 32];
        point[0] = 0x58;

        let key = PasskeyKey::EdDsa(point);
        let ada = EnrolledPerson {
            person: person.clone(),
            sign_in: vec![EnrolledPasskey {
                id: "stolen".to_owned(),
                credential: Credential::new("localhost", &config.origin, key)?,
            }],
            decide: Vec::new(),
        };
        write_people(&config.data, &[ada])?;

        for keep in [true, false] {
            assert!(invite(&config, &person, false, keep, Output::default()).is_ok());
            let people = std::fs::read_to_string(config.data.join("people.toml"))?;
            assert_eq!(people.contains("stolen"), keep);
        }

        for is_known in [true, false] {
            assert_eq!(
                remove(&config, &person, Output::default()).is_ok(),
                is_known
            );
        }

        Ok(())
    }

    #[test]
    fn config_option_is_accepted_before_or_after_the_subcommand() {
        for line in [
            "bailiwick console --config console.toml invite ada",
            "bailiwick console invite ada --config console.toml",
        ] {
            let options = parsed(line);
            assert_eq!(options.config, Some("console.toml".into()), "{line}");
            assert!(options.verb.is_some(), "{line}");
        }

        assert!(
            parsed("bailiwick console --config console.toml")
                .verb
                .is_none()
        );

        let options = parsed("bailiwick console");
        let global = GlobalOptions {
            profile: None,
            output: OutputForm::default(),
        };
        let failure = run(&options, &global).expect_err("no configuration");
        assert_eq!(failure.what, "no configuration was given");
    }
}
