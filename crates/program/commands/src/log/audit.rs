//! `bailiwick log audit`: checks, over the whole history of an audit log, that the releases in the
//! approvers' own ledgers match the logged releases and the deliveries.

use std::path::{Path, PathBuf};

use bailiwick_casework::files;
use bailiwick_casework::profile::missing;
use bailiwick_client::certificates::{needed, read_certificates};
use bailiwick_client::now;
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile, chain};
use bailiwick_keyholder::parse_ledger;
use bailiwick_release_checks::accounting::{
    Accounts, HandedLedger, Ledger, MemberAccount, reconcile,
};
use bailiwick_release_checks::{JurisdictionTrust, TrustFile};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{CertificateId, Jurisdiction, Role};
use clap::Args;
use serde::Serialize;

use crate::caller::Caller;
use crate::output::{Output, listed};

/// `bailiwick log audit`.
#[derive(Clone, Debug, Args)]
pub struct AuditOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// An approver's ledger, `<its data folder>/<CODE>/issued`; may be repeated.
    #[arg(long, value_name = "FILE")]
    pub issued: Vec<PathBuf>,
    /// Continue without the ledgers of some approvers that have released something.
    #[arg(long)]
    pub partial: bool,
}

/// A table row with the number of records that one approver released, according to the audit log
/// and according to its ledger.
#[derive(Debug, Serialize)]
struct MemberLine {
    member: String,
    logged: u64,
    issued: Option<u64>,
}

/// The complete result, as printed in JSON output.
#[derive(Debug, Serialize)]
struct AuditDocument {
    members: Vec<MemberLine>,
    delivered: u64,
    differences: Vec<String>,
}

/// Reconciles the whole audit log with the approvers' ledgers. With `--partial`, some ledgers may
/// be missing. The key certificates determine how many approvers had to release their shares.
///
/// # Errors
/// [`Failure`] when a ledger is invalid or missing, or the numbers do not match.
pub(super) async fn run(caller: &Caller, options: &AuditOptions) -> Result<(), Failure> {
    let jurisdiction = options.code;
    let own = caller.profile.trust_file()?;
    let log = super::read_whole(caller, &own, jurisdiction).await?;
    let certificates = read_certificates(&caller.cluster, &own, jurisdiction, now())
        .await
        .or_fail(super::verification_failed_text(jurisdiction))?;

    let path = caller
        .profile
        .trust
        .as_ref()
        .ok_or_else(|| missing("trust", "a trust file"))?;
    let trust_file = files::parse(path, TrustFile::parse)?;
    let trust = trust_file.jurisdiction(jurisdiction).ok_or_else(|| {
        Failure::usage(
            "could not reconcile the log",
            format!("{} does not list {jurisdiction}", path.display()),
            "use a profile whose trust file lists it",
        )
    })?;

    let ledgers: Vec<HandedLedger> = options
        .issued
        .iter()
        .map(|file| read(file, trust))
        .collect::<Result<_, _>>()?;

    let needed = |id: CertificateId, role: Role| needed(&certificates, id, role);
    let accounts = reconcile(&log.leaves, trust, &ledgers, &needed);
    print(&accounts, caller.output);

    let alarms: Vec<String> = accounts
        .imbalances
        .iter()
        .filter(|imbalance| imbalance.is_alarm())
        .map(ToString::to_string)
        .collect();
    if !alarms.is_empty() {
        return Err(Failure::new(
            FailureKind::Refused,
            format!("{jurisdiction}: issued, logged and delivered records do not match"),
            alarms.join("; "),
            "freeze the jurisdiction, and ask the named members",
        ));
    }

    let missing = members_without_ledger(&accounts);
    if missing.is_empty() || options.partial {
        return Ok(());
    }

    Err(Failure::refused(
        format!("{jurisdiction}: the ledgers of some members are missing"),
        format!("no ledger was given for {}", missing.join(", ")),
        "ask these members for their ledgers, or continue without them with --partial",
    ))
}

/// Returns the approvers that have released shares but whose ledger was not supplied.
fn members_without_ledger(accounts: &Accounts) -> Vec<String> {
    accounts
        .members
        .iter()
        .filter(|member| member.logged > 0 && member.issued.is_none())
        .map(member_name)
        .collect()
}

fn member_name(member: &MemberAccount) -> String {
    let left = if member.has_left { " (left)" } else { "" };
    format!("{} {}{left}", member.seat.role, member.seat.slot)
}

fn read(file: &Path, trust: &JurisdictionTrust) -> Result<HandedLedger, Failure> {
    let text = std::fs::read_to_string(file)
        .for_file(file)
        .map_err(|mut failure| {
            failure.remedy +=
                ". An approver that has released nothing has no ledger, so leave it out";
            failure
        })?;
    let tampered = |why: String| {
        Failure::refused(
            format!("{} is damaged or was changed", file.display()),
            why,
            "ask the member for its ledger again, and find out what happened to this one",
        )
    };

    let entries = parse_ledger(&text).map_err(|error| tampered(chain(&*error)))?;
    Ledger::verify_handed_over(&entries, trust)
        .map_err(|error| tampered(chain(&error)))?
        .ok_or_else(|| {
            let why = format!("it has no entry for {}", trust.origin());
            Failure::usage(
                format!("cannot use {}", file.display()),
                why,
                "leave this ledger out",
            )
        })
}

fn print(accounts: &Accounts, output: Output) {
    let member = |account: &MemberAccount| MemberLine {
        member: member_name(account),
        logged: account.logged,
        issued: account.issued,
    };
    let document = AuditDocument {
        members: accounts.members.iter().map(member).collect(),
        delivered: accounts.delivered,
        differences: accounts
            .imbalances
            .iter()
            .map(ToString::to_string)
            .collect(),
    };
    if output.is_json() {
        output.document(&document, String::new);
        return;
    }

    output.list(
        &document.members,
        &[
            ("member", |line| line.member.clone()),
            ("logged", |line| line.logged.to_string()),
            ("issued", |line| listed(line.issued, "no ledger")),
        ],
    );

    output.say(&format!("{} records delivered", document.delivered));
    for difference in &document.differences {
        output.say(difference);
    }
}
