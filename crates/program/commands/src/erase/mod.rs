//! `bailiwick erase`: erases a subject's records at their request, and shows which keys are due for
//! destruction.

mod status;

use bailiwick_casework::custody::{self, custodies};
use bailiwick_casework::erasure::{self, CASE};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::scope_line;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_service::failure::OrFail;
use bailiwick_types::account::marked_spellings;
use bailiwick_types::{Category, Jurisdiction, SubjectPseudonym, Timestamp};
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::options::GlobalOptions;
use crate::output::{Output, secure_printed};

/// `bailiwick erase`.
#[derive(Debug, Subcommand)]
pub enum EraseVerb {
    /// Show which keys are due for destruction, who has destroyed theirs, and the evidence for it.
    Status {
        /// The jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Also show periods whose keys are not due yet.
        #[arg(long)]
        all: bool,
    },
    /// Erase a subject's records, except those that a hold or a legal duty preserves, and print the
    /// receipt.
    Request(RequestOptions),
}

/// `bailiwick erase request`.
#[derive(Clone, Debug, Args)]
pub struct RequestOptions {
    /// The subject's account id at the service; only its pseudonym leaves this device.
    #[arg(long)]
    pub subject: String,
    /// Treat the subject as an account id even if it looks like a phone number or an IP address.
    #[arg(long)]
    pub accounts_as_written: bool,
    /// A custody jurisdiction; may be repeated. By default you see where the subject has records,
    /// and they are erased everywhere once you confirm; with --yes, only in the profile's
    /// jurisdiction. Each jurisdiction logs the search for the records.
    #[arg(long = "jurisdiction", value_name = "JURISDICTION")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// The receipt of an erasure, for the subject. The audit log contains its digest.
#[derive(Serialize)]
struct Receipt {
    receipt: String,
    at: String,
    erased: u32,
    kept: u32,
    jurisdiction: Jurisdiction,
    reason: String,
    salt: String,
}

/// Runs `bailiwick erase`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the user does not confirm, or the cluster refuses or does
/// not answer.
pub fn run(verb: &EraseVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| match verb {
        EraseVerb::Status { jurisdiction, all } => {
            let jurisdiction = caller.profile.jurisdiction_or(*jurisdiction)?;
            Box::pin(status::show(caller, jurisdiction, *all)).await
        }
        EraseVerb::Request(options) => request(caller, options).await,
    })
}

/// Asks for confirmation, erases a subject's records in every jurisdiction that may have some, and
/// prints the receipts.
async fn request(caller: &Caller, options: &RequestOptions) -> Result<(), Failure> {
    let accounts = marked_spellings(&options.subject);
    let any = SubjectPseudonym([0; 16]);
    let always = (Timestamp(0), Timestamp(u64::MAX));
    let asked = AskedAccounts {
        accounts: &accounts,
        line: &scope_line(any, Category::ALL.to_vec(), always.0, always.1),
        case: CASE,
    };

    let named = &options.jurisdictions;
    if !options.accounts_as_written {
        custody::check_is_account(&caller.profile, &caller.cluster, &options.subject, asked)
            .await?;
    }

    let custodies = custodies(&caller.profile, &caller.cluster, named, asked, true).await?;
    for (name, value) in custodies.holdings.iter().flat_map(custody::fields) {
        note(&format!("{name} {value}"));
    }

    // Include the jurisdictions that could not be checked, if the profile has their pseudonym key.
    // If erasing fails there too, the user is not told that everything is done.
    let mut codes =
        custodies.all(|jurisdiction| pseudonym_key(&caller.profile, jurisdiction).is_ok());
    if named.is_empty() && options.confirm.yes {
        let home = caller.profile.jurisdiction_or(None)?;
        if let Some(others) = advice_on_other_jurisdictions(&codes, home) {
            note(&others);
        }
        codes = vec![home];
    }

    let consequences = format!(
        "every record of the subject in {} is deleted for good, except those that a hold, an open \
         request or the law preserves",
        custody::list(&codes)
    );
    if !confirm_or_fail(options.confirm, &consequences, caller.output)? {
        return Ok(());
    }

    let mut receipts = Vec::new();
    let mut outcomes = Vec::new();
    for jurisdiction in codes {
        // A failure in one jurisdiction does not stop the erasure in the others.
        outcomes.push((
            jurisdiction,
            erase(caller, jurisdiction, &options.subject, &mut receipts).await,
        ));
    }

    let erased = summarise(outcomes);

    // Print the receipts even after a failure, because they cannot be obtained anywhere else.
    if erased.is_ok() || !receipts.is_empty() {
        let receipts: Vec<Receipt> = receipts.iter().map(receipt).collect();
        let shown = show(&receipts, caller.output);
        return erased.and(shown);
    }

    erased
}

/// Combines the outcomes in several jurisdictions. If any failed, the result has the kind and the
/// remedy of the first failure, and states the outcome in every jurisdiction.
fn summarise(outcomes: Vec<(Jurisdiction, Result<(), Failure>)>) -> Result<(), Failure> {
    let failed: Vec<Jurisdiction> = outcomes
        .iter()
        .filter(|(_, outcome)| outcome.is_err())
        .map(|(jurisdiction, _)| *jurisdiction)
        .collect();

    let each: Vec<String> = outcomes
        .iter()
        .map(|(jurisdiction, outcome)| match outcome {
            Ok(()) => format!("{jurisdiction}: done, see its receipt"),
            Err(failure) => format!("{jurisdiction}: not reached: {}", failure.why),
        })
        .collect();

    outcomes
        .into_iter()
        .try_for_each(|(_, outcome)| outcome)
        .map_err(|first| match each.len() {
            1 => first,
            _ => Failure {
                what: format!(
                    "could not erase the subject's records in {}",
                    custody::list(&failed)
                ),
                why: each.join("; "),
                ..first
            },
        })
}

/// Returns advice on erasing records outside the profile's jurisdiction, `home`, if there may be
/// any.
///
/// With `--yes` the command erases only in `home`. Scripts may date from when that was always so,
/// and no person would review the permanent deletions elsewhere.
fn advice_on_other_jurisdictions(codes: &[Jurisdiction], home: Jurisdiction) -> Option<String> {
    let others: Vec<Jurisdiction> = codes
        .iter()
        .copied()
        .filter(|jurisdiction| *jurisdiction != home)
        .collect();
    let named = others
        .iter()
        .map(|jurisdiction| format!(" --jurisdiction {jurisdiction}"));
    (!others.is_empty()).then(|| {
        format!(
            "--yes erases records in {home} only. There may be more in {}: run it again with{}",
            custody::list(&others),
            named.collect::<String>()
        )
    })
}

/// Erases the records of one jurisdiction.
async fn erase(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    account: &str,
    receipts: &mut Vec<ErasureReceipt>,
) -> Result<(), Failure> {
    let key = pseudonym_key(&caller.profile, jurisdiction)?;
    erasure::erase(&caller.cluster, (jurisdiction, &key), account, receipts)
        .await
        .or_fail(format!(
            "could not erase the subject's records in {jurisdiction}"
        ))
}

/// Prints the receipts. If standard output does not take them, they go to standard error.
fn show(receipts: &[Receipt], output: Output) -> Result<(), Failure> {
    output.list(
        receipts,
        &[
            ("receipt", |receipt| receipt.receipt.clone()),
            ("at", |receipt| receipt.at.clone()),
            ("erased", |receipt| receipt.erased.to_string()),
            ("kept", |receipt| receipt.kept.to_string()),
            ("jurisdiction", |receipt| receipt.jurisdiction.to_string()),
            ("reason", |receipt| receipt.reason.clone()),
            ("salt", |receipt| receipt.salt.clone()),
        ],
    );

    let secured = secure_printed(
        "the records were erased, but their receipts were not saved",
        "keep the receipts that are shown above, because they cannot be obtained again",
    );
    if secured.is_err() {
        note(&serde_json::json!(receipts).to_string());
    }

    output.say("Ask the desk before you tell the subject about a hold: a gag order may forbid it.");
    secured
}

fn receipt(receipt: &ErasureReceipt) -> Receipt {
    let reasons: Vec<String> = [
        (receipt.held, "preserved by a hold or an open request"),
        (receipt.owed, "must be kept until a legal duty ends"),
    ]
    .into_iter()
    .filter(|(count, _)| *count > 0)
    .map(|(count, reason)| format!("{count}: {reason}"))
    .collect();

    Receipt {
        receipt: receipt.digest().to_string(),
        at: receipt.at.to_string(),
        erased: receipt.erased,
        kept: receipt.held + receipt.owed,
        jurisdiction: receipt.jurisdiction,
        reason: reasons.join("; "),
        salt: hex::encode(receipt.salt),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_erasure_names_the_outcome_in_every_jurisdiction() {
        let [de, fr, us]: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        let refused = |why: &str| Err(Failure::refused("could not erase", why, "try again"));
        let outcomes = vec![
            (de, refused("frozen")),
            (fr, Ok(())),
            (us, refused("no leader")),
        ];
        let failure = summarise(outcomes).expect_err("two have failed");
        assert_eq!(
            failure.what,
            "could not erase the subject's records in DE, US"
        );
        assert_eq!(
            failure.why,
            "DE: not reached: frozen; FR: done, see its receipt; US: not reached: no leader"
        );
        assert!(summarise(vec![(de, Ok(())), (fr, Ok(()))]).is_ok());
    }

    /// With `--yes`, scripts still erase only in the profile's jurisdiction, and are told about the
    /// others.
    #[test]
    fn yes_option_reports_skipped_jurisdictions() {
        let [de, fr, us]: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        assert_eq!(advice_on_other_jurisdictions(&[fr], fr), None);
        let told = advice_on_other_jurisdictions(&[de, fr, us], fr).expect("others");
        assert!(
            told.ends_with("in DE, US: run it again with --jurisdiction DE --jurisdiction US"),
            "{told}"
        );
    }
}
