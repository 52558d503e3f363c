//! `bailiwick roster offer|propose|sign|apply`: the steps by which a new approver takes over a
//! slot.
//!
//! The steps run on the machines of four different people, so each writes a file for the next. A
//! file has one line per key certificate, with canonical bytes in hexadecimal.

use std::path::{Path, PathBuf};

use bailiwick_casework::profile::read_trust;
use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{Cluster, ClusterOptions, TrustFile, now, rosters};
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_daemon::{revocations, terminal};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::offer::{KeyOffer, ProposedUpdate};
use bailiwick_envelope::roster::{
    Departure, EffectiveThresholds, ROSTER_DELAY, Roster, SignedRosterUpdate,
};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::{offer_keys, sign_update};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction, KeyId, Role, Slot, Timestamp};
use clap::{Args, ValueEnum};
use serde::Serialize;

use super::{EXPOSED_KEYS, describe_committee};
use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::connect::DEADLINE;
use crate::output::Output;
use crate::setup::seat;
use crate::trust_check::departures_elsewhere;

/// `bailiwick roster propose`.
#[derive(Clone, Debug, Args)]
pub struct ProposeRoster {
    /// The jurisdiction; defaults to the one in the profile.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The committee.
    #[arg(long)]
    pub role: Role,
    /// The slot.
    #[arg(long, value_parser = seat)]
    pub slot: Slot,
    /// Why its approver leaves.
    #[arg(long, value_enum)]
    pub departure: Leaving,
    /// The file that `roster offer` wrote on the successor's machine.
    #[arg(long, value_name = "FILE")]
    pub offer: PathBuf,
    /// The new file for the change.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    /// Show the consequences, and write nothing.
    #[arg(long)]
    pub dry_run: bool,
}

/// Why a member leaves its slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Leaving {
    /// Its machine and keys are gone.
    Lost,
    /// It leaves, and is still trusted.
    Retired,
    /// It is no longer trusted.
    RemovedForCause,
    /// Somebody else has its keys.
    Stolen,
}

impl From<Leaving> for Departure {
    fn from(leaving: Leaving) -> Self {
        match leaving {
            Leaving::Lost => Self::Lost,
            Leaving::Retired => Self::Retired,
            Leaving::RemovedForCause => Self::RemovedForCause,
            Leaving::Stolen => Self::Stolen,
        }
    }
}

fn load(config: &Path) -> Result<ApproverConfig, Failure> {
    ApproverConfig::load(config).or_usage(
        format!("{} is not an approver's configuration", config.display()),
        "give the configuration that the approver runs with",
    )
}

/// Reads a file that an earlier step of replacing an approver wrote. Each line is one value in its
/// canonical binary encoding, in hexadecimal.
fn read<T: Canonical>(path: &Path) -> Result<Vec<T>, Failure> {
    std::fs::read_to_string(path)
        .for_file(path)?
        .lines()
        .map(|line| {
            let bytes = hex::decode(line.trim()).ok()?;
            T::from_bytes(&bytes).ok()
        })
        .collect::<Option<Vec<T>>>()
        .filter(|values| !values.is_empty())
        .ok_or_else(|| {
            Failure::usage(
                format!("cannot use {}", path.display()),
                "it was not written by the previous step",
                "run that step again, and use its file unchanged",
            )
        })
}

fn write<T: Canonical>(path: &Path, values: &[T]) -> Result<(), Failure> {
    let text: String = values
        .iter()
        .map(|value| hex::encode(value.to_bytes()))
        .map(|line| line + "\n")
        .collect();
    std::fs::write(path, text).for_file(path)
}

/// Returns a jurisdiction's key certificates that still have a period whose keys are not due for
/// destruction.
async fn live_certificates(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
) -> Result<Vec<VerifiedCertificate>, Failure> {
    let now = now();
    let mut certificates = read_certificates(cluster, trust, jurisdiction, now)
        .await
        .or_fail(format!("could not read the certificates of {jurisdiction}"))?;
    certificates.retain(|certificate| {
        certificate
            .body()
            .periods
            .iter()
            .any(|period| now < period.erase_by)
    });
    Ok(certificates)
}

/// Generates the successor's keys, and writes its public key offers to a file.
///
/// # Errors
/// [`Failure`] when the approver is running, or its trust file does not assign it the slot.
pub async fn offer(
    config: &Path,
    out: &Path,
    dry_run: bool,
    output: Output,
) -> Result<(), Failure> {
    let config = load(config)?;
    let tls = revocations::load(&config.tls, &config.trust_domain, &config.data).or_usage(
        "invalid TLS files of the approver",
        "correct the [tls] section of its configuration",
    )?;
    let cluster = Cluster::new(ClusterOptions {
        seeds: config.seeds.clone(),
        tls,
        deadline: DEADLINE,
    });

    let trust = read_trust(&config.trust)?;
    let mut certificates = Vec::new();
    for jurisdiction in &config.jurisdictions {
        certificates.extend(live_certificates(&cluster, &trust, *jurisdiction).await?);
    }

    if dry_run {
        let count = certificates.len();
        output.dry_run(&format!(
            "{count} certificates still open records; {} would get keys for those that it does \
             not belong to yet",
            config.name
        ));
        return Ok(());
    }

    let offers = keeping_owner(&config.data, || Ok(offer_keys(&config, &certificates)?))?;
    if offers.is_empty() {
        output.say("This member already has keys for every certificate. Nothing was written.");
        return Ok(());
    }

    write(out, &offers)?;
    output.fields(&[
        ("certificates", offers.len().to_string()),
        ("offers", out.display().to_string()),
        (
            "next",
            "give the file to an operator, for `roster propose`; the private keys stay here"
                .to_owned(),
        ),
    ]);

    Ok(())
}

/// A table row that describes the change to one certificate's roster, and its effect.
#[derive(Serialize)]
struct ProposalRow {
    certificate: String,
    update: u32,
    workflow: String,
    legal_review: String,
    /// The time until which the departing approver's keys could help to open records.
    exposed_until: Option<String>,
}

/// Writes one roster update for each key certificate, and prints the consequences.
///
/// # Errors
/// [`Failure`] when the offers do not come from the successor in the trust file, or a roster does
/// not accept the update.
pub async fn propose(caller: &Caller, options: &ProposeRoster) -> Result<(), Failure> {
    let jurisdiction = caller.profile.jurisdiction_or(options.jurisdiction)?;
    let trust = caller.profile.trust_file()?;
    let offers: Vec<KeyOffer> = read(&options.offer)?;
    let certificates = live_certificates(&caller.cluster, &trust, jurisdiction).await?;
    let updates = rosters::read_updates(&caller.cluster, jurisdiction)
        .await
        .or_fail("could not read the rosters")?;

    let of_code = caller.profile.trust_of(jurisdiction)?;
    let present = of_code.roster.committee(options.role).member(options.slot);
    let departure = Departure::from(options.departure);
    let mut changes = Vec::new();
    let mut shown = Vec::new();

    let mut exposed = false;
    for certificate in &certificates {
        let id = certificate.id();
        let Some(offer) = offers.iter().find(|offer| offer.draft.0 == id.0) else {
            continue;
        };

        let is_trusted = present.is_some_and(|present| {
            offer.role == options.role
                && present.is(&offer.member)
                && offer.verify(&present.identity).is_ok()
        });
        if !is_trusted {
            return Err(not_the_successor(options));
        }

        let roster = rosters::roster(certificate, &updates);
        let place = (options.role, options.slot);
        let update = roster
            .propose(place, departure, Some(offer.member.clone()))
            .or_refused(
                format!(
                    "certificate {} does not accept this change",
                    Digest(id.0).short()
                ),
                "check `roster status`; a successor needs keys that were never used before",
            )?;
        let (standing, periods) = roster.foresee(&update, now());
        exposed |= standing.early_destruction_is_proposed();

        shown.push(proposal_row(
            certificate,
            update.number,
            &standing,
            &periods,
        ));
        changes.push(ProposedUpdate::new(update, offer));
    }

    if changes.is_empty() {
        return Err(Failure::refused(
            "nothing was proposed",
            format!(
                "none of the offers is for a certificate of {jurisdiction} that still opens records"
            ),
            "run `roster offer` again on the successor's machine",
        ));
    }

    if !options.dry_run {
        write(&options.out, &changes)?;
    }

    show(&shown, caller.output);
    if let Some(others) = departures_elsewhere(&trust, jurisdiction) {
        terminal::note(&others);
    }

    say_consequences(departure, exposed, options.dry_run);
    Ok(())
}

fn not_the_successor(options: &ProposeRoster) -> Failure {
    let role = options.role;
    let slot = options.slot;
    Failure::refused(
        "nothing was proposed",
        format!(
            "the offers do not come from the member that the trust file lists at {role} slot \
             {slot}"
        ),
        "list the successor in the trust file, and the departed member under `former`; then run \
         it again",
    )
}

fn proposal_row(
    certificate: &VerifiedCertificate,
    update: u32,
    standing: &EffectiveThresholds,
    exposed: &[KeyId],
) -> ProposalRow {
    let [workflow, legal_review] = standing.roles.each_ref().map(describe_committee);
    let until = certificate
        .body()
        .periods
        .iter()
        .enumerate()
        .filter(|(at, _)| {
            let kid = certificate.kid(*at);
            kid.is_some_and(|kid| exposed.contains(&kid))
        })
        .map(|(_, period)| period.erase_by)
        .max();

    ProposalRow {
        certificate: Digest(certificate.id().0).short(),
        update,
        workflow,
        legal_review,
        exposed_until: until.map(|until| until.to_string()),
    }
}

fn show(proposed: &[ProposalRow], output: Output) {
    output.list(
        proposed,
        &[
            ("certificate", |row| row.certificate.clone()),
            ("update", |row| row.update.to_string()),
            ("workflow", |row| row.workflow.clone()),
            ("legal-review", |row| row.legal_review.clone()),
            ("old keys matter until", |row| {
                row.exposed_until.clone().unwrap_or_default()
            }),
        ],
    );
}

fn say_consequences(departure: Departure, exposed: bool, dry_run: bool) {
    let hours = ROSTER_DELAY.as_secs() / 3600;
    terminal::note(&format!(
        "Thresholds stay the same. The change needs the signatures of a quorum of each committee, \
         without this slot, and takes effect {hours} hours after `roster apply`. Requests that \
         are logged before then follow the old roster."
    ));

    if departure.lowers_the_threshold() {
        terminal::note(
            "Anyone who has the departed member's keys can still use them. They count towards the \
             threshold for everything that was sealed to that member, until the keys of those \
             periods are destroyed.",
        );
    }

    if exposed {
        terminal::note(EXPOSED_KEYS);
    }
    if dry_run {
        terminal::note("Dry run: nothing was written.");
    }
}

/// Adds an approver's signature to every roster update in the file that `roster propose` wrote.
///
/// # Errors
/// Returns a [`Failure`] that says why the approver refuses to sign. The file is then unchanged.
pub fn sign(change: &Path, config: &Path, dry_run: bool, output: Output) -> Result<(), Failure> {
    let config = load(config)?;
    let mut updates: Vec<ProposedUpdate> = read(change)?;
    for proposed in &mut updates {
        sign_update(&config, proposed).or_refused(
            format!("{} refuses to sign this change", config.name),
            "compare the change with this member's own trust file: who left, why, and who takes \
             over",
        )?;
    }

    if !dry_run {
        write(change, &updates)?;
    }

    let signatures = updates
        .first()
        .map_or(0, |first| first.signed.signatures.len());
    output.fields(&[
        ("member", config.name.to_string()),
        ("certificates", updates.len().to_string()),
        ("signatures so far", signatures.to_string()),
        (
            "state",
            if dry_run { "would be signed" } else { "signed" }.to_owned(),
        ),
    ]);

    Ok(())
}

/// Submits every signed roster update in the file that `roster propose` wrote.
///
/// # Errors
/// [`Failure`] when signatures are missing, the user does not confirm, or the cluster refuses or
/// does not answer.
pub async fn apply(
    caller: &Caller,
    (change, jurisdiction): (&Path, Jurisdiction),
    confirm: ConfirmOptions,
) -> Result<(), Failure> {
    let proposed: Vec<ProposedUpdate> = read(change)?;
    let trust = caller.profile.trust_file()?;
    let certificates = live_certificates(&caller.cluster, &trust, jurisdiction).await?;
    let logged = rosters::read_updates(&caller.cluster, jurisdiction)
        .await
        .or_fail("could not read the rosters")?;

    let mut fresh = Vec::new();
    for update in proposed.into_iter().map(|proposed| proposed.signed) {
        // An earlier, interrupted run may have submitted this roster update already.
        if logged
            .iter()
            .any(|known| known.signed.update == update.update)
        {
            continue;
        }

        let id = update.update.certificate;
        let roster = certificates
            .iter()
            .find(|known| known.id() == id)
            .map(|certificate| rosters::roster(certificate, &logged));
        check(roster, &update, now())?;
        fresh.push(update);
    }

    let consequences = format!(
        "in {} certificates of {jurisdiction} the successor takes over the slot in {} hours",
        fresh.len(),
        ROSTER_DELAY.as_secs() / 3600
    );
    if let Some(others) = departures_elsewhere(&trust, jurisdiction) {
        terminal::note(&others);
    }
    if !confirm_or_fail(confirm, &consequences, caller.output)? {
        return Ok(());
    }

    let mut in_force = None;
    for update in fresh {
        let at = rosters::change_roster(&caller.cluster, jurisdiction, update)
            .await
            .or_fail("not every certificate was changed")?;
        in_force = in_force.max(Some(at));
    }

    let in_force = in_force.map_or("already submitted".to_owned(), |at| at.to_string());
    caller.output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("in force", in_force),
        (
            "next",
            "`roster status` shows it; keep the successor's approver running".to_owned(),
        ),
    ]);

    Ok(())
}

fn check(
    roster: Option<Roster>,
    signed: &SignedRosterUpdate,
    now: Timestamp,
) -> Result<(), Failure> {
    let id = Digest(signed.update.certificate.0).short();
    let Some(mut roster) = roster else {
        return Err(Failure::refused(
            "the change was not submitted",
            format!("certificate {id} no longer opens records, or belongs to another jurisdiction"),
            "propose the change again",
        ));
    };

    roster
        .admit(signed.clone(), now)
        .map(drop)
        .map_err(|error| {
            Failure::refused(
                "the change was not submitted",
                format!("certificate {id}: {}", chain(&error)),
                "if signatures are missing, have more members run `roster sign` on the file, then \
                 run this again",
            )
        })
}
