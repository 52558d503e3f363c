//! `bailiwick key`: manages the keys to which records are encrypted, from certification to
//! destruction.
//!
//! Some subcommands request keys from the approvers or show key certificates. The others work on
//! local key files and need no cluster.

pub mod at_rest;
pub mod certify;
pub mod generate;
pub mod lasting;
mod policy_terms;
pub mod rescue;
pub(crate) mod reserves;
pub mod rotation;
pub(crate) mod sealing_keys;

use std::path::PathBuf;

use bailiwick_api::session::Certificates;
use bailiwick_client::certificates::{live_certificate, read_certificates};
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction};
use clap::Subcommand;
use serde::Serialize;

use crate::caller::Caller;
use crate::options::GlobalOptions;
use crate::output::Output;
use at_rest::{DestroyKey, WrapOptions};
use certify::{CertifyOptions, progress};
use generate::GenerateOptions;
use rescue::RescueOptions;
use rotation::RotateOptions;

/// `bailiwick key`.
#[derive(Debug, Subcommand)]
pub enum KeyVerb {
    /// Ask the committees for keys for the coming days, and wait until all have signed.
    ///
    /// New keys are only for records that are stored from now on. They do not bring back the older
    /// keys of an approver that has lost its disk: replace that approver.
    Certify(CertifyOptions),
    /// Show how long the keys of each jurisdiction last, and whose signatures are missing.
    List,
    /// Renew all keys that end soon; meant to be run by a timer every day.
    Rotate(RotateOptions),
    /// Show a jurisdiction's key certificates and their periods.
    Show {
        /// The jurisdiction.
        code: Jurisdiction,
    },
    /// Verify a jurisdiction's certificates against this profile's own trust file.
    Verify {
        /// The jurisdiction.
        code: Jurisdiction,
    },
    /// Generate a key pair; the private key is written to a new file that only its owner can read.
    Generate(GenerateOptions),
    /// Show how the private keys in an approver's data folder are protected. Opens no key and needs
    /// no cluster.
    Audit {
        /// The approver's data folder.
        #[arg(long, value_name = "FOLDER")]
        data: PathBuf,
    },
    /// Destroy an approver's private key of a period early. The approver must be stopped.
    Destroy(DestroyKey),
    /// Encrypt an approver's private keys, or change their master key. The approver must be
    /// stopped.
    Wrap(WrapOptions),
    /// Give a running approver a new master key after its own was lost. Only root can do this.
    Rescue(RescueOptions),
}

/// The number of seconds in a day.
pub const DAY: u64 = 86_400;

/// Runs a subcommand of `bailiwick key`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the cluster refuses, or a key cannot be used.
pub fn run(verb: &KeyVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        KeyVerb::Certify(options) => {
            global.with_caller(async |caller| Box::pin(certify::run(caller, options)).await)
        }
        KeyVerb::List => global.with_caller(async |caller| Box::pin(rotation::list(caller)).await),
        KeyVerb::Rotate(options) => {
            global.with_caller(async |caller| Box::pin(rotation::rotate(caller, options)).await)
        }
        KeyVerb::Show { code: jurisdiction } => global.with_caller(async |caller| {
            let certificates = caller
                .operator()
                .all_certificates(*jurisdiction)
                .await
                .or_fail(format!("could not read the certificates of {jurisdiction}"))?;
            show(&certificates, caller.output);
            Ok(())
        }),
        KeyVerb::Verify { code: jurisdiction } => {
            global.with_caller(async |caller| verify(caller, *jurisdiction).await)
        }
        KeyVerb::Generate(options) => generate::run(options, output),
        KeyVerb::Audit { data } => at_rest::audit(data, output),
        KeyVerb::Destroy(options) => at_rest::destroy(options, output),
        KeyVerb::Wrap(options) => at_rest::wrap(options, output),
        KeyVerb::Rescue(options) => rescue::run(options, output),
    }
}

#[derive(Serialize)]
struct PeriodRow {
    certificate: String,
    state: String,
    period: usize,
    from: String,
    until: String,
    erase_by: String,
}

fn show(certificates: &Certificates, output: Output) {
    let now = bailiwick_client::now();
    let mut rows = Vec::new();
    for logged in &certificates.valid {
        let body = &logged.certificate.body;
        for (number, period) in body.periods.iter().enumerate() {
            let state = match now {
                now if period.is_lasting() && now < period.not_before => "coming, for numbers",
                now if period.is_lasting() && now < period.not_after => "sealing numbers",
                _ if period.is_lasting() => "kept while it has numbers",
                now if now < period.not_before => "coming",
                now if now < period.not_after => "sealing",
                now if now < period.erase_by => "readable",
                _ => "to be erased",
            };

            rows.push(PeriodRow {
                certificate: Digest(body.id().0).short(),
                state: state.to_owned(),
                period: number,
                from: period.not_before.to_string(),
                until: period.not_after.to_string(),
                erase_by: period.erase_by.to_string(),
            });
        }
    }

    output.list(
        &rows,
        &[
            ("certificate", |row| row.certificate.clone()),
            ("period", |row| row.period.to_string()),
            ("state", |row| row.state.clone()),
            ("from", |row| row.from.clone()),
            ("until", |row| row.until.clone()),
            ("erase by", |row| row.erase_by.clone()),
        ],
    );

    for draft in &certificates.drafts {
        output.say(&format!(
            "draft {}: {}",
            draft.draft.short(),
            progress(draft)
        ));
    }
}

async fn verify(caller: &Caller, jurisdiction: Jurisdiction) -> Result<(), Failure> {
    let trust = caller.profile.trust_file()?;
    let now = bailiwick_client::now();
    let what = format!("could not verify the keys of {jurisdiction}");
    let held = read_certificates(&caller.cluster, &trust, jurisdiction, now)
        .await
        .or_fail(&what)?;

    let live = live_certificate(&caller.cluster, &trust, jurisdiction, now)
        .await
        .or_fail(&what)?;
    let period = &live.certificate.body().periods[live.period];
    caller.output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("certificates that hold", held.len().to_string()),
        ("current certificate", live.certificate.id().to_string()),
        ("current period", live.period.to_string()),
        ("seals until", period.not_after.to_string()),
        ("keys destroyed by", period.erase_by.to_string()),
    ]);

    Ok(())
}
