//! `bailiwick receipt`: creates and verifies receipts. A receipt is a file that states which
//! disclosure was made, under which order and on whose approval. Anyone with a trust file can
//! verify it. `bailiwick_client::receipt` defines exactly what it proves.

use std::path::{Path, PathBuf};

use bailiwick_client::TrustFile;
use bailiwick_client::named::RequestName;
use bailiwick_client::receipt::{
    Proven, Receipt, ReceiptError, ReceiptForm, Step, WrongReceipt, make_receipt,
};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_service::failure::ToFailure;
use bailiwick_service::failure::calls::verification_failure;
use bailiwick_types::Jurisdiction;
use clap::{Args, Subcommand, ValueEnum};
use futures::future::LocalBoxFuture;

use crate::caller::Caller;
use crate::connect::check_reads_log;
use crate::lookup::locate;
use crate::options::GlobalOptions;
use crate::output::Output;

/// `bailiwick receipt`.
#[derive(Debug, Subcommand)]
pub enum ReceiptVerb {
    /// Write the receipt of a disclosure.
    Create(CreateOptions),
    /// Verify a receipt offline, with your own trust file.
    Verify {
        /// The receipt.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The trust file; defaults to the one in the profile.
        #[arg(long, value_name = "FILE")]
        trust: Option<PathBuf>,
    },
}

/// `bailiwick receipt create`.
#[derive(Clone, Debug, Args)]
pub struct CreateOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Who the receipt is for. A subject can get one only after notice-settled was stated with
    /// `request state`.
    #[arg(long = "for", value_enum, default_value = "auditor")]
    pub reader: ReceiptReader,
    /// The new file.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

/// Who reads a receipt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ReceiptReader {
    /// An auditor.
    Auditor,
    /// The authority whose order it was.
    Authority,
    /// The person whose records were disclosed.
    Subject,
}

/// Runs `bailiwick receipt`.
///
/// # Errors
/// Returns the [`Failure`] of [`create`] or [`verify`].
pub fn run(verb: &ReceiptVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        ReceiptVerb::Create(options) => {
            global.with_caller(async |caller| create(caller, options).await)
        }
        ReceiptVerb::Verify { file, trust } => {
            verify(file, &global.trust_file(trust.as_deref())?, output)
        }
    }
}

/// Writes the receipt of a disclosure, and verifies it.
///
/// # Errors
/// [`Failure`] when nothing was disclosed, the subject may not be informed yet, or the log is
/// invalid.
pub fn create<'a>(
    caller: &'a Caller,
    options: &'a CreateOptions,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        check_reads_log(&caller.profile, "could not create the receipt")?;
        let trust = caller.profile.trust_file()?;
        let out = options.out.as_path();

        let form = match options.reader {
            ReceiptReader::Auditor => ReceiptForm::Whole,
            ReceiptReader::Authority => ReceiptForm::Authority,
            ReceiptReader::Subject => ReceiptForm::Subject,
        };

        let which = locate(caller, &options.request, options.jurisdiction).await?;
        let receipt = make_receipt(&caller.cluster, &trust, which, form)
            .await
            .map_err(|error| receipt_failure(&error))?;
        let mut file = std::fs::File::create_new(out).for_file(out)?;
        std::io::Write::write_all(&mut file, receipt.to_text().as_bytes()).for_file(out)?;
        verify(out, &trust, caller.output)
    })
}

/// Verifies a receipt offline, and prints its content.
///
/// # Errors
/// Returns a [`Failure`] (refused) that says why the receipt is invalid.
pub fn verify(file: &Path, trust: &TrustFile, output: Output) -> Result<(), Failure> {
    let text = std::fs::read_to_string(file).for_file(file)?;
    let proven = Receipt::parse(&text)
        .and_then(|receipt| receipt.verify(trust))
        .map_err(|error| invalid_file("could not verify the receipt", &error))?;
    output.fields(&fields(&proven));
    Ok(())
}

/// Builds the failure for a file that does not verify. Anyone who handled the file could have
/// changed it, so the message does not blame the cluster.
pub(super) fn invalid_file(what: &str, error: &WrongReceipt) -> Failure {
    let (cause, remedy) = match error {
        WrongReceipt::NotTrusted(_) => (
            "either it is the wrong trust file, or the file to verify was changed",
            "give a trust file that lists the jurisdiction with --trust",
        ),
        WrongReceipt::Form(_) => (
            "the file was changed or damaged, or is another kind of file",
            "check the path, or ask for a new copy; even reformatting makes the file invalid",
        ),
        _ => (
            "the file was changed or damaged, or the trust file does not match it",
            "do not rely on this file: ask for a new copy, and verify it with the trust file from \
             the time when it was made",
        ),
    };

    Failure::refused(what, format!("{error}; {cause}"), remedy)
}

/// Builds the failure for a receipt that does not verify although it was just created from the
/// cluster's answers.
pub fn invalid_receipt(error: &WrongReceipt) -> Failure {
    verification_failure("could not verify the receipt", error)
}

/// Explains why a receipt could not be created.
pub fn receipt_failure(error: &ReceiptError) -> Failure {
    let what = "could not create the receipt";
    let remedy = match error {
        ReceiptError::Call(call) => return call.to_failure(what),
        ReceiptError::Audit(audit) => return audit.to_failure(what),
        ReceiptError::Certificates(certificates) => return certificates.to_failure(what),
        ReceiptError::Wrong(error) => return invalid_receipt(error),
        ReceiptError::UnknownCertificate(_) => {
            "run it again; if that does not help, ask an operator to check the vault nodes"
        }
        ReceiptError::NotDisclosed(_) => "run it again once the records are released",
        ReceiptError::NoNotice(_) => {
            "once the gag order has ended, run `bailiwick request state REQUEST notice-settled`"
        }
    };
    Failure::refused(what, error.to_string(), remedy)
}

fn steps(steps: &[Step]) -> String {
    let step = |step: &Step| format!("{} {} (leaf {})", step.role, step.slot, step.leaf_index);
    steps.iter().map(step).collect::<Vec<_>>().join(", ")
}

/// Describes what a valid receipt proves. This depends on the leaves that it contains rather than
/// on its declared form, because subjects' receipts from earlier versions also contain the release
/// leaves.
fn conclusion(proven: &Proven) -> &'static str {
    if !proven.approvals.is_empty() {
        "the request was logged, approved by both committees, and only then released"
    } else if !proven.releases.is_empty() {
        "the request was logged, and then released by enough members of both committees"
    } else if proven.delivered.is_some() {
        "when the request was logged, how many records were found, and when they were delivered"
    } else {
        "when the request was logged and how many records were found, but not their delivery"
    }
}

fn fields(proven: &Proven) -> Vec<(&'static str, String)> {
    let selection = &proven.selection;
    let mut fields = vec![
        ("state", "valid".to_owned()),
        ("proves", conclusion(proven).to_owned()),
        ("request", proven.id.to_string()),
        ("received at", proven.received_at.to_string()),
    ];
    if let Some(scope) = proven.scope {
        fields.push(("scope's digest", scope.to_string()));
    }
    if let Some(request) = &proven.request {
        fields.push(("forum's policy", request.forum_policy.to_string()));
        fields.push(("custody's policy", request.custody_policy.to_string()));
    }

    if let Some(order) = &proven.order {
        fields.push(("authority", format!("{}, {}", order.authority, order.forum)));
        fields.push(("instrument", order.instrument.to_string()));
        fields.push(("order", order.order.to_string()));
    }

    fields.push(("records", selection.count.to_string()));
    fields.push(("of them phone numbers", selection.phones.to_string()));
    fields.push(("records' root", selection.root.to_string()));

    if !proven.approvals.is_empty() {
        let certificates: Vec<String> = proven
            .certificates
            .iter()
            .map(|id| bailiwick_types::Digest(id.0))
            .map(|id| id.to_string())
            .collect();
        fields.push(("approved by", steps(&proven.approvals)));
        fields.push(("key certificates", certificates.join(" ")));
    }

    if !proven.releases.is_empty() {
        fields.push(("released by", steps(&proven.releases)));
    }
    if let Some((at, records)) = proven.delivered {
        fields.push(("delivered", format!("{records} records at {at}")));
    }

    let checkpoint = &proven.checkpoint;
    fields.push((
        "log",
        format!("{} leaves, root {}", checkpoint.size(), checkpoint.root()),
    ));
    fields.push(("cosigned at", checkpoint.cosigned_at().to_string()));
    fields
}
