//! `bailiwick roster`: replaces approvers that have left a committee, and shows which records their
//! keys can still help to open.
//!
//! Only the caller's own trust file determines which approvers have left.

pub mod succession;

use std::path::PathBuf;

use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{JurisdictionTrust, rosters};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::{runtime, terminal};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::departed_members::standing;
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::roster::{EffectiveThreshold, EffectiveThresholds, ROSTER_DELAY};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction, Role, Timestamp};
use clap::Subcommand;
use serde::Serialize;

use crate::caller::Caller;
use crate::confirmation::ConfirmOptions;
use crate::options::GlobalOptions;
use crate::output::yes_or_no;
use crate::trust_check::departures_elsewhere;
use succession::ProposeRoster;

/// `bailiwick roster`.
#[derive(Debug, Subcommand)]
pub enum RosterVerb {
    /// On the successor's machine, with its approver stopped: make keys for every certificate that
    /// still opens records, and write the public keys to a file.
    Offer {
        /// The successor's configuration.
        #[arg(long, value_name = "FILE")]
        config: PathBuf,
        /// The new file for the offers.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        /// Show how many certificates need keys, and make none.
        #[arg(long)]
        dry_run: bool,
    },
    /// Write a change of a slot's approver to a file, for the other approvers to sign. Nothing
    /// changes yet.
    Propose(ProposeRoster),
    /// On another approver's machine: sign the change, if that approver's own trust file agrees.
    Sign {
        /// The file that `roster propose` wrote; the signature is added to it.
        #[arg(value_name = "FILE")]
        change: PathBuf,
        /// The approver's configuration. The approver may be running.
        #[arg(long, value_name = "FILE")]
        config: PathBuf,
        /// Show whether it would be signed, and leave the file unchanged.
        #[arg(long)]
        dry_run: bool,
    },
    /// Submit a change that enough approvers have signed. It takes effect a day later.
    Apply {
        /// The file with the change.
        #[arg(value_name = "FILE")]
        change: PathBuf,
        /// The jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Show for each certificate who has left, who takes over and when, and how many keys still
    /// protect its records.
    Status {
        /// The jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
}

/// The warning for certificates whose records could be opened, or nearly opened, with the keys of
/// approvers that were removed for cause.
const EXPOSED_KEYS: &str = "Anyone who has the keys of the members that were removed for cause \
                            needs at most one more member's keys to open a committee's part of \
                            these records. Consider destroying the keys of these periods early, \
                            with `key destroy` on every member's machine; the records that were \
                            sealed to them are then lost.";

#[derive(Serialize)]
struct Row {
    certificate: String,
    keys_until: String,
    seals: bool,
    workflow: String,
    legal_review: String,
    left: Vec<String>,
    /// Updates of the certificate's roster, in order.
    changes: Vec<String>,
}

/// Runs a subcommand of `bailiwick roster`.
///
/// # Errors
/// [`Failure`] when the cluster does not answer or refuses, or its answer is not trusted.
pub fn run(verb: &RosterVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        RosterVerb::Offer {
            config,
            out,
            dry_run,
        } => runtime::block_on(succession::offer(config, out, *dry_run, output)),
        RosterVerb::Propose(options) => {
            global.with_caller(async |caller| Box::pin(succession::propose(caller, options)).await)
        }
        RosterVerb::Sign {
            change,
            config,
            dry_run,
        } => succession::sign(change, config, *dry_run, output),
        RosterVerb::Apply {
            change,
            jurisdiction,
            confirm,
        } => global.with_caller(async |caller| {
            let jurisdiction = caller.profile.jurisdiction_or(*jurisdiction)?;
            Box::pin(succession::apply(caller, (change, jurisdiction), *confirm)).await
        }),
        RosterVerb::Status { jurisdiction } => global.with_caller(async |caller| {
            let jurisdiction = caller.profile.jurisdiction_or(*jurisdiction)?;
            Box::pin(status(caller, jurisdiction)).await
        }),
    }
}

async fn status(caller: &Caller, jurisdiction: Jurisdiction) -> Result<(), Failure> {
    let trust_file = caller.profile.trust_file()?;
    let now = bailiwick_client::now();
    let what = format!("could not read the committees of {jurisdiction}");
    let certificates = read_certificates(&caller.cluster, &trust_file, jurisdiction, now)
        .await
        .or_fail(&what)?;

    let updates = rosters::read_updates(&caller.cluster, jurisdiction)
        .await
        .or_fail(&what)?;
    let trust = caller.profile.trust_of(jurisdiction)?;
    let shown: Vec<(Row, EffectiveThresholds)> = certificates
        .iter()
        .map(|certificate| row(certificate, &trust, &updates, now))
        .collect();
    let exposed = shown
        .iter()
        .any(|(_, standing)| standing.early_destruction_is_proposed());

    let rows: Vec<Row> = shown.into_iter().map(|(row, _)| row).collect();
    caller.output.list(
        &rows,
        &[
            ("certificate", |row| row.certificate.clone()),
            ("keys until", |row| row.keys_until.clone()),
            ("seals", |row| yes_or_no(row.seals)),
            ("workflow", |row| row.workflow.clone()),
            ("legal-review", |row| row.legal_review.clone()),
            ("left", |row| row.left.join(", ")),
            ("changes", |row| row.changes.join("; ")),
        ],
    );

    if let Some(others) = departures_elsewhere(&trust_file, jurisdiction) {
        terminal::note(&others);
    }
    if exposed {
        terminal::note(EXPOSED_KEYS);
    }

    Ok(())
}

fn row(
    certificate: &VerifiedCertificate,
    trust: &JurisdictionTrust,
    updates: &[LoggedUpdate],
    now: Timestamp,
) -> (Row, EffectiveThresholds) {
    let former = &trust.former;
    let body = certificate.body();
    let standing = standing(certificate, &trust.roster, former);
    let [workflow, legal_review] = standing.roles.each_ref().map(describe_committee);
    let left = Role::ALL.into_iter().flat_map(|role| {
        body.committee(role).members.iter().filter_map(|member| {
            let gone = former
                .iter()
                .filter(|departed| departed.has_left(&trust.roster))
                .find(|departed| departed.identity == member.identity)?;
            Some(format!("{} ({})", gone.name, gone.departure.as_str()))
        })
    });

    let row = Row {
        certificate: Digest(certificate.id().0).short(),
        keys_until: body.not_after.to_string(),
        seals: certificate.is_current() && certificate.period_at(now).is_some(),
        workflow,
        legal_review,
        left: left.collect(),
        changes: changes(certificate, updates, now),
    };
    (row, standing)
}

/// Formats a certificate's roster updates, for example as `workflow 3 lost, w3 since TIME`. An
/// update that is not yet in force has `from TIME`.
fn changes(
    certificate: &VerifiedCertificate,
    updates: &[LoggedUpdate],
    now: Timestamp,
) -> Vec<String> {
    let id = certificate.id();
    updates
        .iter()
        .filter(|update| update.signed.update.certificate == id)
        .map(|logged| {
            let update = &logged.signed.update;
            let in_force = logged.logged_at.plus(ROSTER_DELAY);
            let when = if in_force <= now { "since" } else { "from" };
            let successor = update
                .successor
                .as_ref()
                .map_or("nobody".to_owned(), |member| member.name.to_string());

            let role = update.role;
            let slot = update.slot;
            let why = update.departure.as_str();
            format!("{role} {slot} {why}, {successor} {when} {in_force}")
        })
        .collect()
}

/// Formats a committee's threshold as `2 of 3`. If exposed keys have lowered the effective
/// threshold, adds how many more keys would open the records.
pub(super) fn describe_committee(standing: &EffectiveThreshold) -> String {
    let needed = standing.threshold.needed();
    let members = standing.threshold.members();
    match standing.effective {
        effective if effective == needed => format!("{needed} of {members}"),
        effective => format!("{needed} of {members}, {effective} more keys open it"),
    }
}
