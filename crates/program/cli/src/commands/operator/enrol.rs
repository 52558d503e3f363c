//! `bailiwick operator enrol`: registers an edge, an intake service, a recipient or a member of the
//! rights panel with a jurisdiction.

use std::path::PathBuf;

use bailiwick_commands::caller::Caller;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::setup::{recipient, seat};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name, Slot};
use clap::Subcommand;

/// `bailiwick operator enrol`.
#[derive(Debug, Subcommand)]
pub enum EnrolVerb {
    /// Enrol an edge, with the key that signs its headers.
    Edge {
        /// The jurisdiction.
        code: Jurisdiction,
        /// Its id.
        name: Name,
        /// Its public key: 64 hexadecimal digits.
        #[arg(long)]
        key: IdentityKey,
    },
    /// Enrol an intake service of the disclosure workflow.
    Intake {
        /// The jurisdiction.
        code: Jurisdiction,
        /// Its id.
        name: Name,
    },
    /// Enrol a recipient by its card.
    Recipient {
        /// The jurisdiction.
        code: Jurisdiction,
        /// Its card, as written by `bailiwick key generate recipient`.
        #[arg(long, value_name = "FILE")]
        card: PathBuf,
    },
    /// Enrol a member of the rights panel. Approvers follow their own trust files.
    Panel {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The person's id, as in the certificate.
        name: Name,
        /// The seat, 1 to 7.
        #[arg(long, value_parser = seat)]
        seat: Slot,
        /// The person's public key: 64 hexadecimal digits.
        #[arg(long, required_unless_present = "passkey", conflicts_with = "passkey")]
        key: Option<IdentityKey>,
        /// The identity of the person's passkey, as `bailiwick review enrol` prints it. The public
        /// key stays enrolled, too.
        #[arg(long, value_name = "IDENTITY")]
        passkey: Option<IdentityKey>,
    },
}

/// Runs `bailiwick operator enrol`.
///
/// # Errors
/// [`Failure`] when a file is wrong, or the cluster refuses or does not answer.
pub(super) fn run(verb: &EnrolVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| enrol(caller, verb).await)
}

async fn enrol(caller: &Caller, verb: &EnrolVerb) -> Result<(), Failure> {
    let (jurisdiction, who, kind) = match verb {
        EnrolVerb::Edge {
            code: jurisdiction,
            name,
            key,
        } => (
            *jurisdiction,
            Enrolment::Edge {
                name: name.clone(),
                key: *key,
            },
            "edge",
        ),
        EnrolVerb::Intake {
            code: jurisdiction,
            name,
        } => (
            *jurisdiction,
            Enrolment::Intake { name: name.clone() },
            "intake",
        ),
        EnrolVerb::Recipient {
            code: jurisdiction,
            card,
        } => (*jurisdiction, recipient(card)?, "recipient"),
        EnrolVerb::Panel {
            code: jurisdiction,
            name,
            seat,
            key,
            passkey,
        } => (
            *jurisdiction,
            panel(name.clone(), *seat, *key, *passkey)?,
            "rights panel",
        ),
    };

    let what = format!("could not enrol {} in {jurisdiction}", who.name());
    caller
        .operator()
        .enrol(jurisdiction, who)
        .await
        .or_fail(what)?;
    caller.output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("enrolled", kind.to_owned()),
    ]);

    Ok(())
}

/// Builds the enrolment of a rights panel member from a public key or a passkey. The argument
/// parser guarantees that one of the two is given.
fn panel(
    name: Name,
    seat: Slot,
    key: Option<IdentityKey>,
    passkey: Option<IdentityKey>,
) -> Result<Enrolment, Failure> {
    match (key, passkey) {
        (_, Some(key)) => Ok(Enrolment::PanelPasskey { name, seat, key }),
        (Some(key), None) => Ok(Enrolment::Panel { name, seat, key }),
        (None, None) => Err(Failure::usage(
            format!("{name} was not enrolled"),
            "there is no key to enrol",
            "give --key or --passkey",
        )),
    }
}
