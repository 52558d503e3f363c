//! `bailiwick operator revoke`: ends the enrolment of an edge, intake service, recipient or panel
//! member, after describing the consequences.

use bailiwick_api::cluster::EnrolmentKind;
use bailiwick_commands::confirmation::{ConfirmOptions, confirm_or_stop};
use bailiwick_commands::options::GlobalOptions;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name};
use clap::{Args, Subcommand};

/// `bailiwick operator revoke`: whose enrolment ends.
#[derive(Debug, Subcommand)]
pub enum RevokeVerb {
    /// Revoke an edge: it can no longer open sessions or store records.
    Edge(Revoked),
    /// Revoke an intake service: it can no longer enter, read or recall requests.
    Intake(Revoked),
    /// Revoke a recipient: it can no longer open records, and new requests cannot name it.
    Recipient(Revoked),
    /// Revoke a member of the rights panel: their decisions no longer count.
    Panel(Revoked),
}

/// Who it is.
#[derive(Clone, Debug, Args)]
pub struct Revoked {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// Its id.
    pub name: Name,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

impl RevokeVerb {
    /// Returns the kind of enrolment to revoke, and the options that identify it.
    pub fn who(&self) -> (EnrolmentKind, &Revoked) {
        match self {
            Self::Edge(who) => (EnrolmentKind::Edge, who),
            Self::Intake(who) => (EnrolmentKind::Intake, who),
            Self::Recipient(who) => (EnrolmentKind::Recipient, who),
            Self::Panel(who) => (EnrolmentKind::Panel, who),
        }
    }
}

/// Asks for confirmation, then revokes the enrolment. This also works in a frozen jurisdiction,
/// because revoking only removes access.
///
/// # Errors
/// [`Failure`] when the confirmation prompt cannot be answered, or the cluster refuses or does not
/// answer.
pub(super) fn run(verb: &RevokeVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let (kind, who) = verb.who();
        let jurisdiction = who.code;
        let name = &who.name;
        let (word, consequence) = match kind {
            EnrolmentKind::Edge => (
                "edge",
                format!(
                    "{name} can no longer open sessions or store records in {jurisdiction}; what it \
                     stored stays"
                ),
            ),
            EnrolmentKind::Intake => (
                "intake",
                format!(
                    "{name} can no longer enter, read or recall requests in {jurisdiction}; its open \
                     requests continue"
                ),
            ),
            EnrolmentKind::Recipient => (
                "recipient",
                format!(
                    "new requests in {jurisdiction} can no longer name {name}, and it can no longer \
                     open the requests that already do; they open again only if it is enrolled again"
                ),
            ),
            EnrolmentKind::Panel => (
                "panel",
                format!(
                    "{name} can no longer decide in {jurisdiction}; approvers follow their own trust files"
                ),
            ),
        };

        if !confirm_or_stop(who.confirm, &[consequence], caller.output)? {
            return Ok(());
        }

        caller
            .operator()
            .revoke(jurisdiction, kind, name.clone())
            .await
            .or_fail(format!("could not revoke {name} in {jurisdiction}"))?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("revoked", word.to_owned()),
            ("name", name.to_string()),
        ]);

        Ok(())
    })
}
