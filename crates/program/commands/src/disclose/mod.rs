//! `bailiwick disclose`: the recipient collects the approvers' shares and decrypts the records.
//!
//! This is the only step at which the records appear in plain text. An approver whose shares differ
//! from those that opened a record is reported as contradicted. That does not prove that the
//! approver cheated, because a dishonest edge has the same effect.

mod access;
pub mod search;
pub mod serve;
mod served_search;
mod whole_order;

use std::path::{Path, PathBuf};

use bailiwick_casework::disclose::answer::{Answer, AnswerOptions, Kept};
use bailiwick_casework::disclose::doubts::add_doubts;
use bailiwick_casework::disclose::in_force::add_spans;
use bailiwick_casework::disclose::lapse::{patience, too_late};
use bailiwick_casework::disclose::opened::{
    DisclosedRecord, add_deletions, contradicted, disclosed_with_storage, keep_only, lines,
};
use bailiwick_casework::disclose::replacements::Replacements;
use bailiwick_casework::disclose::split_numbers::join_periods;
use bailiwick_casework::disclose::unreadable;
use bailiwick_casework::files::write_new;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::intake::read_request;
use bailiwick_client::named::RequestName;
use bailiwick_client::numbers::doubtful_endings;
use bailiwick_daemon::config::LogSection;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::runtime::shutdown_token;
use bailiwick_daemon::{lifecycle, telemetry, terminal};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::ticket::SUBJECT_ACCESS;
use bailiwick_release_checks::release::dispute::Dispute;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::disclosure_failure;
use bailiwick_threshold::Opening;
use bailiwick_types::{Digest, Jurisdiction};
use clap::{Args, Subcommand};

use crate::caller::Caller;
use crate::lookup::read_named;
use crate::options::GlobalOptions;
use crate::output::{self, Output};
use crate::{desk, dispute};
use search::SearchOptions;
use serve::ServeOptions;

/// `bailiwick disclose`.
#[derive(Debug, Subcommand)]
pub enum DiscloseVerb {
    /// Collect the approvers' parts, open the records, and acknowledge the delivery once a file has
    /// them. Once the request has lapsed, approvers release nothing.
    Open(OpenOptions),
    /// Find whose an order's phone numbers and IP addresses are, after `request search`. No record
    /// is opened.
    Search(SearchOptions),
    /// Write the package of an answer again, from records that were kept.
    Package(PackageOptions),
    /// Hand answers to the clerks of an intake desk, who take them in a browser: open a released
    /// request when one of them asks for it, and keep its package for some days.
    Serve(ServeOptions),
}

/// `bailiwick disclose open`.
#[derive(Clone, Debug, Args)]
pub struct OpenOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Write the records to a new file (NDJSON) that only its owner can read.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Write the answer to the authority into this folder: the records by account as CSV, JSON and
    /// PDF, with a letter and a manifest.
    #[arg(long, value_name = "FOLDER")]
    pub package: Option<PathBuf>,
    /// What the answer says beside its records.
    #[command(flatten)]
    pub answer: AnswerOptions,
    /// How many seconds to wait for the approvers.
    #[arg(long, default_value_t = 60)]
    pub wait_seconds: u64,
    /// Do not acknowledge the delivery.
    #[arg(long)]
    pub no_acknowledgement: bool,
    /// If some records still do not open once every reachable approver has released, go on with the
    /// others. The answer says how many could not be read.
    #[arg(long)]
    pub without_unreadable: bool,
}

impl OpenOptions {
    fn writes_file(&self) -> bool {
        self.out.is_some() || self.package.is_some()
    }

    /// Returns whether the delivery is acknowledged. The vaults then delete the approvers' shares,
    /// so records that no file has would be lost.
    fn acknowledges(&self) -> bool {
        self.writes_file() && !self.no_acknowledgement
    }
}

/// `bailiwick disclose package`.
#[derive(Clone, Debug, Args)]
pub struct PackageOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The records: a file of `disclose open --out`, or `records.json` of an earlier package.
    #[arg(long, value_name = "FILE")]
    pub records: PathBuf,
    /// The folder for the new package.
    #[arg(long, value_name = "FOLDER")]
    pub out: PathBuf,
    /// Also write the one letter that answers the whole order, from this file of
    /// `request letter --whole-order`. Each request's package then has a folder of its own.
    #[arg(long, value_name = "FILE", conflicts_with = "accounts")]
    pub outline: Option<PathBuf>,
    /// A further request of the order, and the file with its records; may be repeated.
    #[arg(long = "part", value_name = "REQUEST=FILE", requires = "outline", value_parser = whole_order::parse_part)]
    pub parts: Vec<(RequestName, PathBuf)>,
    /// What the answer says beside its records.
    #[command(flatten)]
    pub answer: AnswerOptions,
}

/// Runs `bailiwick disclose`.
///
/// # Errors
/// [`Failure`] when the request is not released to this recipient, too few members answered within
/// the wait, or the cluster does not answer.
pub fn run(verb: &DiscloseVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| match verb {
        DiscloseVerb::Open(options) => {
            let record = |view: &RequestView| access::record(&caller.profile, "open-answer", view);
            open(caller, options, None, record).await
        }
        DiscloseVerb::Search(options) => search::run(caller, options).await,
        DiscloseVerb::Package(options) => {
            if let Some(outline) = &options.outline {
                return Box::pin(whole_order::run(caller, options, outline)).await;
            }

            let jurisdiction = options.jurisdiction;
            let file = &options.records;
            let text = std::fs::read_to_string(file).for_file(file)?;
            let view = read_named(caller, &options.request, jurisdiction).await?;
            access::check_not_stopped(&caller.cluster, &view).await?;
            desk::check_mail(caller, &view).await?;
            access::record(&caller.profile, "write-answer", &view)?;

            let mut answer =
                Answer::load(&caller.profile, &caller.cluster, &view, &options.answer).await?;
            let kept = Kept { file, text: &text };
            answer.add_kept_accounts(&kept)?;
            write_package(caller, &view, &answer, &options.out, &kept).await
        }
        DiscloseVerb::Serve(options) => {
            telemetry::start_logging(&LogSection::default()).expect("the default filter is valid");
            let stop = shutdown_token(options.exit_with_parent);
            let profile = global.profile_path()?;
            let serving = serve::run_with_profile_file(caller, Some(&profile), options, stop);
            lifecycle::supervise(None, Box::pin(serving)).await
        }
    })
}

/// Opens a request's records. `record` writes the access log before any record is shown or saved.
async fn open(
    caller: &Caller,
    options: &OpenOptions,
    arrival: Option<Digest>,
    record: impl FnOnce(&RequestView) -> Result<(), Failure>,
) -> Result<(), Failure> {
    check_encryption(options, options.answer.encrypt_to.is_some())?;
    let recipient = caller.recipient()?;
    let view = read_named(caller, &options.request, options.jurisdiction).await?;
    if view.request.purpose == Purpose::Search {
        return Err(Failure::usage(
            "nothing was opened",
            "the request only finds whose a phone number or an IP address is",
            format!(
                "bailiwick disclose search {} --out found.json",
                &view.id.to_string()[..8]
            ),
        ));
    }

    // A served answer is opened for the desk's console, which has just asked the desk itself.
    if caller.profile.desk.is_some() || !options.answer.is_served {
        desk::check_mail(caller, &view).await?;
    }

    let wanted = AnswerOptions {
        // Only a package needs to be encrypted to the authority, because no other output of this
        // command is sent there.
        unencrypted: options.answer.unencrypted || options.package.is_none(),
        ..options.answer.clone()
    };
    let mut answer = Answer::load(&caller.profile, &caller.cluster, &view, &wanted).await?;
    if let Some(arrival) = arrival {
        answer.set_case(arrival);
    }

    // With a package, the warning comes when that is written.
    if options.package.is_none() {
        answer.warnings().for_each(terminal::note);
    }

    answer.expect_fresh_records();
    check_encryption(options, answer.only_for().is_some())?;

    let opening = recipient
        .open_with_inputs(
            view.request.jurisdiction,
            view.id,
            patience(&view, options.wait_seconds),
            false,
        )
        .await;

    let what = "nothing was opened";
    if let Err(error) = &opening {
        access::blame_freeze(&caller.cluster, &view, error, what).await?;
    }

    let (disclosure, inputs) = opening.map_err(|error| {
        let remedy = "the authority has to order the records under another file number";
        too_late(&view, &error, [what, remedy]).unwrap_or_else(|| disclosure_failure(&error))
    })?;

    record(&view)?;
    let opened = &disclosure.opening.records;
    let storage_times = recipient
        .storage_times(&disclosure.view, &inputs.records)
        .await
        .or_fail("could not read when the records were stored")?;
    let mut records = disclosed_with_storage(&disclosure.opening, &storage_times);
    let replacements = Replacements::find(&records);

    if is_subject_access(&view) {
        // The times at which a phone number began and ceased to be in use are left out of the
        // answer too, because they could come from a record that is under a hold.
        let kept = recipient
            .kept_by_policy(&view.request, opened)
            .await
            .or_fail("could not read which records belong in the user's answer")?;
        keep_only(&mut records, &kept);
    } else {
        let deletions = recipient
            .account_deletions(&view.request, opened)
            .await
            .or_fail("could not read whether the accounts have been deleted")?;
        add_deletions(&mut records, &deletions);
        answer
            .add_earlier_owners(&caller.cluster, &view, &mut records)
            .await
            .or_fail("could not read whether the account ids had earlier owners")?;

        let doubts = doubtful_endings(&caller.cluster, view.request.jurisdiction, view.id)
            .await
            .or_fail("could not read the doubtful endings of phone numbers")?;
        let spans = recipient
            .number_spans(
                &view.request,
                opened.iter().map(|record| &record.label).collect(),
            )
            .await
            .or_fail("could not read when the accounts had their phone numbers")?;
        add_spans(
            &mut records,
            (&view.request, opened),
            &spans,
            |subject, digits| answer.has_late_end(subject, digits),
        );

        add_doubts(&mut records, &view.request.scope, &doubts, |subject| {
            answer.is_found_by_number(subject)
        });
    }

    let key = pseudonym_key(&caller.profile, view.request.jurisdiction).ok();
    let sealed = answer.add_opened_accounts(&inputs.accounts, key.as_ref());
    if options.answer.needs_accounts && answer.needs_list() {
        // A served answer cannot be written again, so it must not be made without the accounts.
        return Err(Failure::refused(
            "no answer was written",
            "the records do not name every account that was found, because an earlier release stored them",
            "open the request's page, and name the accounts from a list",
        ));
    }

    join_periods(&mut records, |pseudonym| answer.account(pseudonym));
    for record in &mut records {
        record.subject = sealed
            .contains(&record.account)
            .then(|| record.account.clone());
        record.account = answer.account(&record.account);
    }

    if !is_subject_access(&view) {
        answer
            .add_later_confirmations(&caller.profile, &caller.cluster, &view, &mut records)
            .await;
        replacements.settle_starts(&mut records);
    }

    let unopened = disclosure.opening.unopened.len();

    // The count is saved with the records, so it needs at least one of them. A user must not learn
    // it, because it could include a record that only a hold keeps.
    let are_unreadable = unopened > 0 && !records.is_empty() && !is_subject_access(&view) && {
        let latest = read_request(&caller.cluster, view.request.jurisdiction, view.id)
            .await
            .or_fail("could not read which approvers have released")?;
        unreadable::are_unreadable(&disclosure, &latest, options.wait_seconds)
    };

    let file = options.out.as_deref();
    let mut text = lines(&records).for_file(file.unwrap_or(Path::new("records")))?;
    if are_unreadable {
        text = Kept::mark_unreadable(&text, unopened);
    } else if unopened > 0 {
        text = Kept::mark_incomplete(&text);
    }

    if let Some(file) = file {
        write_new(file, text.as_bytes())?;
    }

    if !options.writes_file() {
        print_records(&records, &text, caller.output);
        output::secure_printed(
            "the records were not saved, and the delivery was not acknowledged",
            "run it again before the request lapses, with --out FILE on a disk that has room",
        )?;
    }

    report(&disclosure.opening);
    let disputes = Dispute::find(
        &disclosure.view.selection,
        &inputs.records,
        &inputs.partials,
        &disclosure.opening.contradicted,
    );

    let beside = file.or(options.package.as_deref()).and_then(Path::parent);
    dispute::save(&disputes, beside.unwrap_or(Path::new("")));
    if let Some(unnamed) = answer.lacking_accounts(options.package.is_some()) {
        terminal::note(&unnamed);
    }
    if unopened > 0 && !(are_unreadable && options.without_unreadable) {
        return Err(unreadable::failure(unopened, are_unreadable));
    }
    if let Some(folder) = &options.package {
        let file = folder.as_path();
        let kept = Kept { file, text: &text };
        write_package(caller, &view, &answer, folder, &kept).await?;
    }

    if !options.writes_file() {
        terminal::note(
            "the records were only printed, so the delivery is still open: --package FOLDER or --out FILE completes it",
        );
    }

    // A service acknowledges later, but would then count every selected record as opened.
    if options.acknowledges() || (options.answer.is_served && are_unreadable) {
        recipient
            .acknowledge(&disclosure)
            .await
            .or_fail("could not acknowledge the delivery")?;
    }

    Ok(())
}

/// Returns whether a user asks for their own data with this request.
fn is_subject_access(view: &RequestView) -> bool {
    view.case
        .as_ref()
        .is_some_and(|case| case.ticket.instrument.as_str() == SUBJECT_ACCESS)
}

/// Checks that an encrypted answer has a package folder, and that the records stay available.
/// Records can be opened only once, and only the authority can decrypt the package, so they would
/// be lost if the authority failed to read it.
fn check_encryption(options: &OpenOptions, is_encrypted: bool) -> Result<(), Failure> {
    let is_kept = options.out.is_some() || options.no_acknowledgement;
    match (is_encrypted, &options.package) {
        (true, None) => Err(Failure::usage(
            "nothing would be encrypted",
            "--encrypt-to encrypts the files of a package",
            "name a folder for them with --package",
        )),
        (true, Some(_)) if !is_kept => Err(Failure::usage(
            "the records could be lost",
            "they open only once, and the package is encrypted so that only the authority can read it",
            "keep them with --out FILE until the authority has confirmed that it can read its answer",
        )),
        _ => Ok(()),
    }
}

/// Writes the answer package for saved records into `folder`, after recording the answer in the
/// audit log.
async fn write_package(
    caller: &Caller,
    view: &RequestView,
    answer: &Answer,
    folder: &Path,
    kept: &Kept<'_>,
) -> Result<(), Failure> {
    let written = answer
        .write_logged(&caller.cluster, view, kept, folder)
        .await?;
    if let Some(warning) = &written.warning {
        terminal::note(warning);
    }

    answer.warnings().for_each(terminal::note);
    let mut fields = vec![
        ("package", folder.display().to_string()),
        ("records", written.records.to_string()),
    ];
    if let Some(certificate) = answer.only_for() {
        fields.push(("encrypted to", certificate.subject.clone()));
        fields.push(("fingerprint", certificate.fingerprint.to_string()));
    }

    match answer.handout().fingerprint() {
        Some(fingerprint) => fields.push(("signed with", fingerprint.to_string())),
        None => {
            terminal::note("the list of files is not signed: the profile has no `recipient_key`")
        }
    }

    caller.output.fields(&fields);
    Ok(())
}

/// Prints the records as a table, or as their JSON `lines`.
fn print_records(records: &[DisclosedRecord], lines: &str, output: Output) {
    if output.is_json() {
        lines.lines().for_each(output::print);
        return;
    }

    output.list(
        records,
        &[
            ("no", |record| record.index.to_string()),
            ("kind", |record| record.kind.to_owned()),
            ("value", |record| record.value.clone()),
            ("port", |record| {
                match (record.port, &record.circumstances) {
                    (Some(port), _) => port.to_string(),
                    (None, Some(_)) => "unknown".to_owned(),
                    (None, None) => String::new(),
                }
            }),
            ("at", |record| record.at.clone()),
            ("record", |record| record.record.clone()),
            ("account", |record| record.account.clone()),
            ("in force", DisclosedRecord::describe_span),
            ("stored", |record| {
                let storage = record.storage.as_ref();
                storage.map_or_else(|| "unknown".to_owned(), ToString::to_string)
            }),
        ],
    );
}

/// Prints warnings to standard error about unknown ports, unopened records, contradicted approvers
/// and ignored shares.
fn report(opening: &Opening) {
    let shared = opening.records.iter().filter(|record| {
        matches!(&record.plaintext, Plaintext::Ip(ip) if ip.port.is_none() && ip.address.is_ipv4())
    }).count();
    if shared > 0 {
        terminal::note(&format!(
            "IPv4 addresses without a known port: {shared}; other people may have used the same \
             address at the same time"
        ));
    }

    for unopened in &opening.unopened {
        terminal::note(&format!("not opened: {}", unopened.error));
    }

    for (role, slot, count) in contradicted(opening) {
        terminal::note(&format!(
            "contradicted: {role} {slot} gave different values for {count} records. Its signed \
             answers are evidence: an auditor can tell whether the member or the edge lied"
        ));
    }

    for unfit in &opening.unfit {
        let place = &unfit.signed.body.place;
        terminal::note(&format!(
            "ignored: {} {}: {}",
            place.role, place.slot, unfit.reason
        ));
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        open: OpenOptions,
    }

    #[test]
    fn only_records_that_a_file_has_are_acknowledged() {
        for (options, acknowledges) in [
            ("", false),
            ("--package answer", true),
            ("--out records", true),
            ("--out records --no-acknowledgement", false),
        ] {
            let line = format!("open 2026/4711 {options}");
            let line = Line::try_parse_from(line.split_whitespace()).expect("a command");
            assert_eq!(line.open.acknowledges(), acknowledges, "{options}");
        }
    }
}
