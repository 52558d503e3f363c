//! `bailiwick dispute`: when two approvers' shares for a record contradict each other, finds out
//! whether the reported approver lied or was framed.
//!
//! `disclose open` saves a file for each dispute. One of the two approvers turns it into a second
//! file for an auditor, who judges it. Both files hold canonical bytes in hexadecimal.

use std::path::{Path, PathBuf};

use bailiwick_casework::files::{self, write_new};
use bailiwick_casework::keys::RecipientCard;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::{revocations, runtime, terminal};
use bailiwick_envelope::Canonical;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::{read_disputed_header, reveal_disputed_key};
use bailiwick_release_checks::TrustFile;
use bailiwick_release_checks::release::dispute::{Dispute, Revelation};
use bailiwick_threshold::DecapsulationKey;
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::connect::DEADLINE;
use crate::options::GlobalOptions;
use crate::output::{self, Output};

/// `bailiwick dispute`.
#[derive(Debug, Subcommand)]
pub enum DisputeVerb {
    /// As one of the two approvers in a dispute, encrypt the disputed session key to an auditor.
    /// The approver must be stopped.
    Reveal(RevealOptions),
    /// As the auditor, show which of the two approvers gave a wrong value. Needs no cluster.
    Judge(JudgeOptions),
}

/// `bailiwick dispute reveal`.
#[derive(Clone, Debug, Args)]
pub struct RevealOptions {
    /// The dispute, as `disclose open` saved it.
    #[arg(value_name = "FILE")]
    pub dispute: PathBuf,
    /// The approver's configuration.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The auditor's card, from `key generate recipient`.
    #[arg(long, value_name = "FILE")]
    pub to: PathBuf,
    /// The new file for the auditor.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

/// `bailiwick dispute judge`.
#[derive(Clone, Debug, Args)]
pub struct JudgeOptions {
    /// The file that `dispute reveal` wrote.
    #[arg(value_name = "FILE")]
    pub revelation: PathBuf,
    /// The private key that belongs to the auditor's card.
    #[arg(long, value_name = "FILE")]
    pub key: PathBuf,
    /// The auditor's trust file.
    #[arg(long, value_name = "FILE")]
    pub trust: PathBuf,
}

/// An auditor's verdict on two approvers whose shares for one record contradict each other.
#[derive(Debug, Serialize)]
struct Verdict {
    request: String,
    record: u32,
    /// The approvers whose shares match the key that the edge committed to.
    cleared: Vec<String>,
    /// The approvers that signed a wrong share.
    lied: Vec<String>,
    /// The edge that sealed the record. It is named as a suspect only if the approver whose share
    /// the recipient reported as wrong turns out to be right.
    suspected_edge: Option<String>,
}

/// Runs a subcommand of `bailiwick dispute`.
///
/// # Errors
/// [`Failure`] when a file cannot be used, or the dispute is not genuine.
pub fn run(verb: &DisputeVerb, global: &GlobalOptions) -> Result<(), Failure> {
    match verb {
        DisputeVerb::Reveal(options) => reveal(options, global.output()),
        DisputeVerb::Judge(options) => judge(options, global.output()),
    }
}

/// Saves the evidence for each pair of contradictory shares in `folder`, and prints the paths. A
/// failure is only reported, so that it cannot keep the recipient from its records.
pub(crate) fn save(disputes: &[Dispute], folder: &Path) {
    for dispute in disputes {
        let [first, second] = dispute.seats();
        let request = dispute.selection.request.to_string();
        let path = folder.join(format!(
            "{}-{}-{}-{}.dispute",
            &request[..8],
            first.role,
            first.slot,
            second.slot
        ));

        // The evidence file may already exist if the request's records were opened before.
        let saved = if path.exists() {
            Ok(())
        } else {
            write(&path, dispute)
        };

        match saved {
            Ok(()) => terminal::note(&format!(
                "saved the evidence for `bailiwick dispute reveal` in {}; keep it as secret as the \
                 records",
                path.display()
            )),
            Err(failure) => output::print_failure(&failure),
        }
    }
}

fn reveal(options: &RevealOptions, output: Output) -> Result<(), Failure> {
    let dispute: Dispute = read(&options.dispute, "disclose open")?;
    let auditor = RecipientCard::load(&options.to)?;
    let config = ApproverConfig::load(&options.config).or_usage(
        format!("cannot use {}", options.config.display()),
        "give the configuration that the approver runs with",
    )?;
    let tls = revocations::load(&config.tls, &config.trust_domain, &config.data).or_usage(
        "invalid TLS files of the approver",
        "correct the [tls] section of its configuration",
    )?;
    let header = runtime::block_on(async {
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls,
            deadline: DEADLINE,
        });

        read_disputed_header(&cluster, &dispute).await.or_refused(
            "could not read the disputed session",
            "check the vaults with `bailiwick status`, and that the request has not been deleted",
        )
    })?;

    let revelation = keeping_owner(&config.data, || {
        reveal_disputed_key(&config, &dispute, header, &auditor.key).or_refused(
            "no key was revealed",
            "run this on one of the two approvers that the file's name gives, while it is stopped",
        )
    })?;
    write(&options.out, &revelation)?;
    output.fields(&[
        ("request", dispute.selection.request.to_string()),
        ("auditor", auditor.name.to_string()),
        ("fingerprint", auditor.key.recipient_hash().to_string()),
        ("file", options.out.display().to_string()),
    ]);

    Ok(())
}

fn judge(options: &JudgeOptions, output: Output) -> Result<(), Failure> {
    const NOT_JUDGED: &str = "the dispute was not judged";
    let revelation: Revelation = read(&options.revelation, "dispute reveal")?;
    let dispute = &revelation.dispute;
    let secret = read_secret(&options.key).for_file(&options.key)?;
    let trust_file = files::parse(&options.trust, TrustFile::parse)?;
    let jurisdiction = dispute.label.jurisdiction;
    let trust = trust_file.jurisdiction(jurisdiction).ok_or_else(|| {
        Failure::usage(
            NOT_JUDGED,
            format!("{} does not list {jurisdiction}", options.trust.display()),
            "give a trust file that lists it",
        )
    })?;

    let findings = revelation
        .judge(trust, &DecapsulationKey::from_bytes(&secret))
        .or_refused(
            NOT_JUDGED,
            "check your key and trust file, or ask the other approver to reveal the key",
        )?;
    let members = |wanted: bool| -> Vec<String> {
        findings
            .iter()
            .filter(|(_, is_right)| *is_right == wanted)
            .map(|(seat, _)| format!("{} {}", seat.role, seat.slot))
            .collect()
    };

    let (_, is_framed) = findings[0];
    let verdict = Verdict {
        request: dispute.selection.request.to_string(),
        record: dispute.index,
        cleared: members(true),
        lied: members(false),
        suspected_edge: is_framed.then(|| dispute.label.edge.to_string()),
    };
    output.document(&verdict, || {
        let mut text = format!(
            "Record {} of request {}\nGave a wrong value: {}\nGave the right value: {}",
            verdict.record,
            verdict.request,
            verdict.lied.join(", "),
            output::listed(&verdict.cleared, "neither")
        );

        if let Some(edge) = &verdict.suspected_edge {
            text.push_str(&format!(
                "\nThe contradicted member was right. Unless another dispute shows that it lied, \
                 edge {edge} sealed the record under a key that it had not committed to."
            ));
        }

        text
    });

    Ok(())
}

/// Reads a file that the command `writer` wrote.
fn read<T: Canonical>(path: &Path, writer: &str) -> Result<T, Failure> {
    hex::decode(std::fs::read(path).for_file(path)?.trim_ascii())
        .ok()
        .and_then(|bytes| T::from_bytes(&bytes).ok())
        .ok_or_else(|| {
            Failure::usage(
                format!("cannot use {}", path.display()),
                format!("it is damaged, or was not written by `bailiwick {writer}`"),
                "use that command's file unchanged",
            )
        })
}

fn write(path: &Path, value: &impl Canonical) -> Result<(), Failure> {
    write_new(path, (hex::encode(value.to_bytes()) + "\n").as_bytes())
}
