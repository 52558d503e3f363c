//! The inputs with which a cluster is set up: its nodes, policies and enrolments. The operator's
//! commands, other commands and the development cluster read them with the same functions.

use std::path::Path;

use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::profile::read_policy;
use bailiwick_client::TrustFile;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::schedule::Retention;
use bailiwick_policy::Policy;
use bailiwick_types::{CommandKey, Jurisdiction, Role, Slot, VaultNode};
use serde::Deserialize;

/// Returns whether a committee of `needed` of `size` approvers loses every record with two disks.
pub(crate) fn is_too_small(needed: u8, size: u8) -> bool {
    size.saturating_sub(needed) < 2
}

/// Fails if a trust file has a committee that is too small for a new cluster.
///
/// # Errors
/// Returns a refusal that names the committee.
pub fn ensure_committees_survive(trust: &TrustFile) -> Result<(), Failure> {
    for section in &trust.jurisdictions {
        for role in Role::ALL {
            let committee = section.roster.committee(role);
            let needed = committee.needed;
            let size = u8::try_from(committee.members.len()).unwrap_or(u8::MAX);
            if is_too_small(needed, size) {
                return Err(Failure::refused(
                    "could not initialise the cluster",
                    format!(
                        "the committee {role} needs {needed} of {size} approvers, so two lost \
                         disks lose every record; 4 of 6 survives that"
                    ),
                    "if both organisations intend this, add --accept small-committee",
                ));
            }
        }
    }
    Ok(())
}

/// Fails if a trust file lists no operator for one of its jurisdictions. Such a jurisdiction would
/// get no root, and so require no signatures on commands.
///
/// # Errors
/// Returns a refusal that names the jurisdiction.
pub fn ensure_commands_are_signed(trust: &TrustFile) -> Result<(), Failure> {
    match trust
        .jurisdictions
        .iter()
        .find(|section| section.operators.is_empty())
    {
        Some(section) => Err(Failure::refused(
            "could not initialise the cluster",
            format!(
                "the trust file has no operators for {}, so its leading vault could unfreeze, \
                 recall and erase on its own word",
                section.jurisdiction
            ),
            "list them under [[jurisdictions.operators]] in every trust file, as in config/trust.toml",
        )),
        None => Ok(()),
    }
}

/// The list of nodes that `operator init` reads.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodesFile {
    /// The vault nodes of the new cluster.
    pub nodes: Vec<VaultNode>,
}

impl NodesFile {
    /// Parses the text of a nodes file.
    ///
    /// # Errors
    /// Returns a one-line message that describes why the text is invalid.
    pub fn parse(text: &str) -> Result<Self, String> {
        toml::from_str(text).map_err(|error| chain(&error))
    }

    /// Reads and parses a nodes file.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that names the file and the problem.
    pub fn load(path: &Path) -> Result<Self, Failure> {
        let text = std::fs::read_to_string(path).for_file(path)?;
        Self::parse(&text).or_usage(
            format!("{} is not a list of nodes", path.display()),
            "compare it with config/nodes.toml",
        )
    }
}

/// Generates a random idempotency key, so that a retried command takes effect only once.
///
/// # Errors
/// When the operating system has no randomness.
pub fn command_key() -> Result<CommandKey, Failure> {
    let mut key = [0; 16];
    key.copy_from_slice(&bailiwick_random::bytes::<16>());
    Ok(CommandKey(key))
}

/// Checks that keys can be made for the policy's retention. Otherwise records would be refused once
/// the current keys end.
///
/// # Errors
/// Returns the reason why no keys can be made.
pub fn check_retention(policy: &Policy) -> Result<(), String> {
    let retention = policy
        .statement()
        .terms
        .retention
        .map(|terms| Retention::of_terms(&terms))
        .transpose();
    let why = |error| format!("retention: {error}, so no keys can be made for its records");
    retention.map(drop).map_err(why)
}

/// Works like [`check_retention`] for a policy that is not in force yet. It must state how long
/// records are kept, and whether phone numbers stay while they are in use.
///
/// # Errors
/// Returns the missing field with an example, or the reason why no keys can be made.
pub fn check_new_retention(policy: &Policy) -> Result<(), String> {
    let Some(retention) = policy.retention() else {
        return Err(
            "retention: missing, so every record would be lost with its keys. A new \
                    policy must have [retention], as in config/policies/minimal.toml"
                .to_owned(),
        );
    };
    if retention.phone_counts_from.is_none() {
        return Err(
            "retention.phone_counts_from: missing. Write \"end\" to keep a phone number \
                    while its account has it, or \"confirmation\" to delete it even then"
                .to_owned(),
        );
    }
    check_retention(policy)
}

/// Reads and checks a policy that is about to be put into force.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file and the problem.
pub fn read_new_policy(path: &Path, jurisdiction: Jurisdiction) -> Result<Policy, Failure> {
    let policy = read_policy(path, jurisdiction)?;
    check_new_retention(&policy).or_usage(
        format!("{} cannot be put into force", path.display()),
        "correct `retention`",
    )?;
    Ok(policy)
}

/// Parses the number of a seat on the rights panel. Seats start at 1.
pub fn seat(text: &str) -> Result<Slot, String> {
    let number: u8 = text.parse().map_err(|_| "not a number".to_owned())?;
    Slot::new(number).map_err(|error| error.to_string())
}

/// Builds a recipient's enrolment from its card file.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file and the problem.
pub fn recipient(card: &Path) -> Result<Enrolment, Failure> {
    let recipient = RecipientCard::load(card)?;
    let name = recipient.name;
    let key = recipient.key;
    let certificate = recipient.certificate;
    Ok(Enrolment::Recipient {
        name,
        key,
        certificate,
    })
}
