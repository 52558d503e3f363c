//! `bailiwick record import`: the options and the output of an import. `bailiwick-import` reads and
//! sends the file.

mod selection;

use std::iter::once;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_api::edge::CheckReply;
use bailiwick_casework::profile::Profile;
use bailiwick_client::edge_http::{EdgeClient, EdgeFailure};
use bailiwick_daemon::failure::{Failure, FailureKind, WithRemedy};
use bailiwick_daemon::terminal;
use bailiwick_import::columns::{Apostrophes, Mapping};
use bailiwick_import::dry_run::{Checked, check, check_endings};
use bailiwick_import::edge_sink::EdgeSink;
use bailiwick_import::fallback::Fallback;
use bailiwick_import::journal::{Journal, check_folder};
use bailiwick_import::refused::RefusedRows;
use bailiwick_import::rivals::Rivals;
use bailiwick_import::salt;
use bailiwick_import::source::{Reading, Source};
use bailiwick_import::survey::{Survey, survey};
use bailiwick_import::text::encoding;
use bailiwick_import::times::TimeOptions;
use bailiwick_import::transfer::{FIRST_PATIENCE, Pace, Summary, journal_failed, transfer};
use bailiwick_service::failure::calls::edge_failure;
use bailiwick_types::{Digest, Jurisdiction};
use clap::Args;
use indicatif::{ProgressBar, ProgressStyle};
use serde::Serialize;

use crate::connect::edge;
use crate::output::{self, Output};
use selection::{Selection, Start};

/// The description of the file formats in `bailiwick record import --help`.
pub(super) const IMPORT_HELP: &str = "\
A file is a table with a heading (CSV; separated by commas, semicolons, tabs or |, or by the character that a first line \
such as sep=^ names) or JSON (one object per line, or an array of objects), plain or gzipped. It is UTF-8, \
unless a byte order mark or --encoding says otherwise.

Columns, in any order; upper and lower case, spaces and underscores do not matter:
  account                        the account id at the service
  residence                      the declared or verified residence (ISO 3166-1 alpha-2), if known
  phone, confirmed_at            a phone number with its plus, and when it was confirmed
  address, port, seen_at         an IP address, its source port, and when it was seen
  transport, event, accuracy_ms  tcp or udp; login, session or message; the clock's error (unknown, unknown and 0 when absent)
  id                             the record's id (a UUID); by default it is drawn for the row's place in this file
A row with a phone number and an address is two records. A row that is already past its retention is refused.

With --numbers, each row states an account's phone number, and the row with the latest since wins:
  account, residence             as above, and both are required
  number, since                  the number, or an empty cell if the account no longer has one; and when that last changed
  former_custody                 the previous residence, after a move (optional)
Such a file needs no ids, and can be imported any number of times. Rows that give one account different numbers with the \
same since are all refused.

Times (confirmed_at, seen_at, since):
  2026-12-20T08:00:00Z, 2026-12-20 09:00+01, 2026-12-20 08:00 UTC, 2026/12/20 08:00
  20.12.2026 08:00, 20/12/2026 08:00:05, 20-DEC-2026 08:00, 12/20/2026 8:00 AM
  1797753600                     seconds since 1970, or milliseconds, microseconds or nanoseconds
A date such as 20/12/2026 shows that the day comes first in its column; if too few dates show the order, state it with \
--dates. Times without a UTC offset need --time-zone. A date without a time means midnight; an IP address needs the time \
of day. --dry-run shows the first times in UTC.

Nothing is sent if a column cannot be true as a whole: ids with an export's apostrophes, a twelve-hour clock without AM \
and PM, addresses that were shortened to end in zero, or an ignored column that shows failed logins or unconfirmed numbers. \
Say what the file means with --apostrophes or --only, or that the column is right with --skip-check.

Example:
  account,residence,phone,confirmed_at
  alice,FR,+33612345678,2026-11-24T08:00:00Z

  bailiwick record import users.csv --map 'User ID=account' --dry-run
  bailiwick record import users.csv --time-zone Europe/Berlin

Refused rows are kept beside the file, each with the reason. Correct them there and import that file. An apostrophe before \
=, +, - or @ keeps a spreadsheet from evaluating a cell, and is not imported as long as the file has its column refused. A file that you \
have changed is never replaced: later refusals go to a new one. The checksum beside it (.sha256) tells the next import \
whether you have changed the file; delete both when you are done.

Stored records are never changed. Rows without an id are recognised by their places in the file and by FILE.salt, so move \
that with the file. An unchanged file is refused with other options. A changed one is refused if it has phone numbers, and is \
otherwise stored whole.

With an intake profile, `bailiwick record list --subject ACCOUNT` shows what was stored.";

/// `bailiwick record import`.
#[derive(Debug, Args)]
pub struct ImportOptions {
    /// The file: CSV or JSON, plain or gzipped.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Show the first rows as they would be stored, and how many would be refused and why. Nothing
    /// is stored.
    #[arg(long)]
    pub dry_run: bool,
    /// State accounts' phone numbers. The file has the columns account, residence, number and
    /// since, and may have former_custody. An empty number ends the one that the account had.
    #[arg(long, conflicts_with = "endings")]
    pub numbers: bool,
    /// End phone numbers instead of storing records. The file has the columns account, residence
    /// and ended_at. With the id of a record, a row ends only that number. With a phone and no id,
    /// it only puts the account's number in doubt.
    #[arg(long)]
    pub endings: bool,
    /// What a column with another heading contains; leave the right side empty to ignore the
    /// column. May be repeated.
    #[arg(long, value_name = "HEADING=FIELD")]
    pub map: Vec<String>,
    /// Ignore all columns that are not fields of a record.
    #[arg(long)]
    pub ignore_unknown: bool,
    /// Import only the rows that have this value in this column, such as type=LOGIN. May be
    /// repeated: a row needs one of the values for each column.
    #[arg(long, value_name = "HEADING=VALUE")]
    pub only: Vec<String>,
    /// Remove the apostrophe that the export has put before all texts, or only before those that
    /// begin with =, +, - or @.
    #[arg(long, value_name = "TEXTS")]
    pub apostrophes: Option<Apostrophes>,
    /// Import the file although this column looks wrong as a whole. May be repeated.
    #[arg(long, value_name = "COLUMN")]
    pub skip_check: Vec<String>,
    /// The encoding of a file that is not UTF-8 and has no byte order mark, such as windows-1252 or
    /// utf-16le.
    #[arg(long, value_name = "NAME")]
    pub encoding: Option<String>,
    /// What its times mean.
    #[command(flatten)]
    pub times: TimeOptions,
    /// How many batches of 1,000 records to send at once.
    #[arg(long, default_value_t = 4, value_parser = clap::value_parser!(u8).range(1..=32))]
    pub in_flight: u8,
    /// How long to wait for an edge that has stopped accepting records, as during a freeze or a
    /// restore.
    #[arg(long, default_value_t = 3600, value_name = "SECONDS")]
    pub patience: u64,
}

impl ImportOptions {
    /// Returns a string of the options that affect which records are read from the file, or an
    /// empty string if none is set. An interrupted import resumes only if this string is unchanged.
    fn reading(&self) -> String {
        let maps = self.map.iter().map(|map| format!("--map {map}"));
        let encoding = self
            .encoding
            .iter()
            .map(|name| format!("--encoding {name}"));
        let only = self.only.iter().map(|only| format!("--only {only}"));
        let apostrophes = self.apostrophes.map(|texts| match texts {
            Apostrophes::All => "--apostrophes all".to_owned(),
            Apostrophes::Formulas => "--apostrophes formulas".to_owned(),
        });
        once(self.times.text())
            .chain(maps)
            .chain(encoding)
            .chain(only)
            .chain(apostrophes)
            .chain(self.endings.then(|| "--endings".to_owned()))
            .chain(self.numbers.then(|| "--numbers".to_owned()))
            .filter(|text| !text.is_empty())
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// The number of reasons for refused rows that an import prints. The JSON output has all of them.
const SHOWN_REASONS: usize = 5;

/// How often progress is printed when standard error is not a terminal.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

pub(super) async fn run(
    profile: &Profile,
    options: &ImportOptions,
    output: Output,
) -> Result<(), Failure> {
    let file = &options.file;
    let mut reading = Reading {
        mapping: Mapping::new(&options.map, options.ignore_unknown)?
            .with_endings(options.endings)
            .with_numbers(options.numbers)
            .with_apostrophes(options.apostrophes)
            .with_skipped_checks(&options.skip_check)
            .with_only(&options.only)?,
        encoding: options.encoding.as_deref().map(encoding).transpose()?,
        ..Reading::default()
    };
    let survey = survey(file, &reading, &options.times)?;

    for said in reading.mapping.without_effect() {
        terminal::note(&format!(
            "--map {said} has no effect: no column of the file has this heading"
        ));
    }

    reading.rounding = survey.rounding;
    reading.times = Some(survey.times);
    let edge = edge(profile)?;
    let described = describe(&edge).await.map_err(nothing_sent)?;
    let mut source = Source::open_as(file, &reading)?;
    let disk = |error| Failure::file(file, &error);
    let mut journal = Journal::open(file, survey.digest, described.cluster.clone())
        .map_err(disk)?
        .with_options(options.reading());

    for warning in warnings(&survey, &reading) {
        terminal::note(&warning);
    }

    if !options.endings {
        note_unsearchable(&survey, &described);
    }

    if options.numbers {
        let rivals = Rivals::find(Source::open_as(file, &reading)?, survey.rows);
        source = source.without_rivals(rivals.or_usage(
            format!("nothing of {} was imported", file.display()),
            "make room for 24 bytes for each row in the folder for temporary files (TMPDIR)",
        )?);
    }

    let needs_salt = !options.endings && !options.numbers && survey.without_id > 0;
    if needs_salt {
        check_earlier_import(options, &survey)?;
    }

    if options.dry_run {
        let mut checked = if options.endings {
            terminal::note(
                "a dry run does not check that the accounts have a number, or the daily budget",
            );
            check_endings(&edge, &mut source).await?
        } else {
            check(&edge, &mut source).await?
        };
        checked.dates.extend(survey.times.shown());
        output.document(&checked, || check_text(&checked));
        if survey.without_number > 0 {
            terminal::note(&format!(
                "{} of {} rows have no number, and would end their account's number",
                survey.without_number, survey.rows
            ));
        }
        note_fallback(&checked.refused.fallback, "would go");

        return refused_rows(
            &checked.refused,
            survey.rows,
            "correct these rows in the file",
        );
    }

    check_folder(file)?;
    let mut has_new_salt = false;
    if needs_salt {
        let fresh = Digest(bailiwick_random::bytes());
        let salt =
            salt::load_or_save(file, survey.digest, options.reading(), fresh).map_err(disk)?;
        has_new_salt = salt == fresh;
        source = source.with_salt(salt);
    }

    let mut refused = RefusedRows::begin(file, source.table(), &reading.mapping).map_err(disk)?;
    note_changed(&refused);
    for shown in survey.times.shown() {
        terminal::note(&format!("{shown}; --dates can say otherwise"));
    }

    let start = Start::save(&described, &survey, &mut journal).map_err(disk)?;
    let begun = Instant::now();
    let mut progress = Progress::new(survey.rows);
    let pace = Pace {
        in_flight: usize::from(options.in_flight),
        first_patience: FIRST_PATIENCE.min(Duration::from_secs(options.patience)),
        patience: Duration::from_secs(options.patience),
    };

    let watch = |summary: &Summary| progress.update(summary);
    let sink = Arc::new(
        EdgeSink::new(edge.clone())
            .with_endings(options.endings)
            .with_numbers(options.numbers),
    );

    let kept = (&mut journal, &mut refused);
    let moved = transfer(sink, source, kept, pace, watch).await;
    progress.end();

    let elapsed = begun.elapsed();
    let summary = moved?;
    let selection = start.finish(&edge, &summary, &journal).await;
    let without_number = options.numbers.then_some(survey.without_number);
    let document = ImportSummary {
        without_number,
        selection: selection.as_ref(),
        ..ImportSummary::new(&summary, elapsed)
    };
    output.document(&document, || summary_text(&summary, without_number));
    if let Some(selection) = &selection
        && !output.is_json()
    {
        terminal::note(&selection.advice());
    }

    note_fallback(&summary.fallback, "went");
    if summary.unknown > 0 {
        return Err(Failure::new(
            FailureKind::Unknown,
            format!(
                "{} records of {} may or may not be stored",
                summary.unknown,
                file.display()
            ),
            "the edge gave no definite answer in the time that --patience allows",
            "run the same import again: it continues, and nothing is stored twice",
        ));
    }

    journal.end().map_err(|error| journal_failed(&error))?;
    if has_new_salt && summary.stored + summary.duplicate == 0 {
        salt::discard(file).map_err(disk)?;
    }

    let remedy = if summary.erased < summary.refused {
        let path = refused.path().display();
        format!("correct the refused rows in {path} and import that file")
    } else {
        "no row needs a correction; remove the rows of deleted accounts from your export".to_owned()
    };
    refused_rows(&summary, survey.rows, &remedy)
}

/// Refuses a file whose records an earlier import has stored under other ids, or warns if their
/// copies are harmless.
fn check_earlier_import(options: &ImportOptions, survey: &Survey) -> Result<(), Failure> {
    let file = &options.file;
    let mut checked = salt::check(file, survey.digest, &options.reading());
    if survey.has_numbers {
        checked = checked.and_then(|()| salt::check_numbers(file, survey.digest));
    } else if salt::has_changed(file, survey.digest) {
        terminal::note(&format!(
            "{} has changed since an earlier import. Addresses that both versions have are stored twice, \
             unless their rows have an id",
            file.display()
        ));
    }

    match checked {
        Err(failure) if options.dry_run => {
            terminal::note(&format!(
                "an import would refuse this file: {}",
                failure.why
            ));
            Ok(())
        }
        checked => checked,
    }
}

/// Lists the warnings that the user should see before an import stores any record.
fn warnings(survey: &Survey, reading: &Reading) -> Vec<String> {
    let mut warnings = Vec::new();
    let ignored = reading.mapping.ignored();
    if !ignored.is_empty() {
        warnings.push(format!(
            "--ignore-unknown leaves out: {}. Use --map 'HEADING=FIELD' for any of them that belongs to a record",
            ignored.join(", ")
        ));
    }

    if survey.left_out > 0 {
        warnings.push(format!("rows that --only leaves out: {}", survey.left_out));
    }

    if survey.guessable_accounts > 0 {
        warnings.push(format!(
            "account ids that are phone numbers or IP addresses: {}. Anyone with the pseudonym key can guess \
             them, and an order must name them as account(ID)",
            survey.guessable_accounts
        ));
    }

    warnings
}

/// Warns if the edge would store some of the file's records so that no search can find them.
fn note_unsearchable(survey: &Survey, edge: &CheckReply) {
    for (kind, is_in_file, places) in [
        (
            "phone numbers",
            survey.has_numbers,
            &edge.unsearchable_numbers,
        ),
        (
            "IP addresses",
            survey.has_addresses,
            &edge.unsearchable_addresses,
        ),
    ] {
        if is_in_file && !places.is_empty() {
            let places: Vec<&str> = places.iter().map(Jurisdiction::as_str).collect();
            terminal::note(&format!(
                "searches for {kind} are off in {}. No search will ever find those that are stored there now, \
                 even if you import them again. If orders may name {kind}, turn searches on first",
                places.join(", ")
            ));
        }
    }
}

/// Tells the user how many records go to the fallback jurisdiction, and why.
fn note_fallback(fallback: &Fallback, go: &str) {
    for (records, reason) in fallback.reasons() {
        terminal::note(&format!(
            "{records} of the records {go} to the edge's fallback jurisdiction, because {reason}"
        ));
    }
}

/// Turns a refusal that occurs before the first record is sent into a usage failure. The exit code
/// of a refusal would wrongly mean that most rows were stored.
fn nothing_sent(failure: Failure) -> Failure {
    match failure.kind {
        FailureKind::Refused => Failure {
            kind: FailureKind::Usage,
            ..failure
        },
        _ => failure,
    }
}

/// Tells the user about files of refused rows from earlier imports that were edited, and are
/// therefore kept.
fn note_changed(refused: &RefusedRows) {
    for path in refused.changed() {
        let path = path.display();
        terminal::note(&format!(
            "{path} has your corrections from an earlier import, and is kept. Import it too, or \
             delete it"
        ));
    }
}

/// Asks an edge for its cluster and its settings. Fails if the edge does not support the call,
/// because it then runs an earlier release that would store a repeated record twice.
async fn describe(edge: &EdgeClient) -> Result<CheckReply, Failure> {
    let until = Instant::now() + FIRST_PATIENCE;
    loop {
        match edge.describe().await {
            Ok(described) => return Ok(described),
            Err(EdgeFailure::Refused { status: 404, .. }) => {
                return Err(Failure::refused(
                    "nothing was imported",
                    "the edge runs an earlier release, which would store a repeated record twice",
                    "upgrade the edge first",
                ));
            }
            Err(error) if error.is_transient() && Instant::now() < until => {
                tokio::time::sleep(Duration::from_millis(500)).await;
            }
            Err(error) => return Err(edge_failure(&error)),
        }
    }
}

/// Returns a failure that summarises the reasons if any rows were refused. The other rows are
/// unaffected.
fn refused_rows(summary: &Summary, rows: u64, remedy: &str) -> Result<(), Failure> {
    if summary.refused == 0 {
        return Ok(());
    }

    let reasons: Vec<String> = summary
        .reasons
        .iter()
        .map(|reason| {
            let rows = match reason.rows {
                1 => String::new(),
                rows => format!(" ({rows} rows)"),
            };
            format!("line {}, {}{rows}", reason.first_line, reason.error)
        })
        .take(SHOWN_REASONS)
        .collect();

    let more = summary.reasons.len().saturating_sub(SHOWN_REASONS);
    let more = if more > 0 {
        format!("; and {more} other reasons")
    } else {
        String::new()
    };

    let what = format!("{} of {rows} rows refused", summary.refused);
    Err(Failure::refused(what, reasons.join("; ") + &more, remedy))
}

#[derive(Serialize)]
struct ImportSummary<'a> {
    #[serde(flatten)]
    summary: &'a Summary,
    seconds: f64,
    records_per_second: u64,
    /// With `--numbers`, how many of the file's rows end an account's number.
    #[serde(skip_serializing_if = "Option::is_none")]
    without_number: Option<u64>,
    #[serde(flatten)]
    selection: Option<&'a Selection>,
}

impl<'a> ImportSummary<'a> {
    fn new(summary: &'a Summary, elapsed: Duration) -> Self {
        let seconds = elapsed.as_secs_f64();
        Self {
            summary,
            seconds,
            without_number: None,
            selection: None,
            records_per_second: (summary.stored as f64 / seconds.max(0.001)) as u64,
        }
    }
}

/// Formats the number of rows that were refused as past their retention, or returns an empty string
/// if there are none.
fn past_retention(summary: &Summary) -> String {
    match summary.past_retention {
        0 => String::new(),
        rows => format!(" ({rows} past retention)"),
    }
}

/// `without_number` is given if the rows state numbers.
fn summary_text(summary: &Summary, without_number: Option<u64>) -> String {
    // The edge does not say whether it already had a row that states a number.
    let mut words = if without_number.is_some() {
        format!("accepted {}", summary.stored)
    } else {
        format!(
            "stored {}, already there {}",
            summary.stored, summary.duplicate
        )
    };
    words += &format!(", refused {}", summary.refused);
    words += &past_retention(summary);
    if summary.erased > 0 {
        words += &format!(" ({} of deleted accounts)", summary.erased);
    }

    for (count, word) in [
        (summary.unknown, "unknown"),
        (summary.skipped, "done by the interrupted import"),
    ] {
        if count > 0 {
            words += &format!(", {word} {count}");
        }
    }

    if summary.stored + summary.duplicate > 0 {
        words += &format!("; in {}", summary.places);
    }
    if let Some(rows) = without_number {
        words += &format!("; rows without a number: {rows}");
    }

    words
}

fn check_text(checked: &Checked) -> String {
    let mut lines: Vec<String> = checked
        .first
        .iter()
        .map(|shown| {
            if let Some((ending, custody)) = shown.ending.as_ref().zip(shown.checked.custody) {
                let number = ending
                    .number
                    .as_ref()
                    .map_or_else(String::new, |number| format!(" {number}"));
                return format!(
                    "line {}: {}: number{number} ends at {}; in {custody}",
                    shown.line, ending.account, ending.ended_at
                );
            }

            let Some(record) = &shown.checked.record else {
                let error = shown.checked.error.as_ref();
                return format!(
                    "line {}: refused: {}",
                    shown.line,
                    error.map_or_else(String::new, ToString::to_string)
                );
            };

            let what = match (&record.phone, &record.ip) {
                (Some(phone), _) => format!("{} confirmed at {}", phone.number, phone.confirmed_at),
                (_, Some(ip)) => {
                    let port = ip
                        .port
                        .map_or_else(|| "port unknown".to_owned(), |port| format!("port {port}"));
                    format!("{}, {port}, seen at {}", ip.address, ip.seen_at)
                }
                _ => String::new(),
            };

            let custody = shown
                .checked
                .custody
                .map_or_else(String::new, |jurisdiction| jurisdiction.to_string());
            let basis = shown
                .checked
                .basis
                .map(|basis| format!(" ({basis})"))
                .unwrap_or_default();

            format!(
                "line {}: {}: {what}; in {custody}{basis}",
                shown.line, record.account
            )
        })
        .collect();
    lines.extend(checked.dates.iter().map(ToString::to_string));

    let places = match checked.records {
        0 => String::new(),
        _ => format!(" ({})", checked.places),
    };

    let records = checked.records;
    let refused = checked.refused.refused;
    lines.push(format!(
        "would be stored: {records}{places}; would be refused: {refused}{}",
        past_retention(&checked.refused)
    ));
    lines.join("\n")
}

/// Reports an import's progress, as a bar on a terminal and otherwise as one line per second.
struct Progress {
    bar: Option<ProgressBar>,
    told: Instant,
    begun: Instant,
}

impl Progress {
    fn new(rows: u64) -> Self {
        let bar = output::is_terminal().then(|| {
            let bar = ProgressBar::new(rows);
            let template = "{bar:40} {pos}/{len} rows, {per_sec}, {eta} left";
            if let Ok(style) = ProgressStyle::with_template(template) {
                bar.set_style(style);
            }
            bar
        });
        Self {
            bar,
            told: Instant::now(),
            begun: Instant::now(),
        }
    }

    fn update(&mut self, summary: &Summary) {
        if let Some(bar) = &self.bar {
            bar.set_position(summary.skipped + summary.answered());
        } else if self.told.elapsed() >= PROGRESS_INTERVAL {
            self.told = Instant::now();
            let seconds = self.begun.elapsed().as_secs_f64();
            let rate = (summary.answered() as f64 / seconds) as u64;
            terminal::note(&format!(
                "{} rows done, {rate} per second",
                summary.answered()
            ));
        }
    }

    fn end(&self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::ImportOptions;

    #[derive(Parser)]
    struct Typed {
        #[command(flatten)]
        options: ImportOptions,
    }

    /// If an import resumed after the user corrected a column mapping, it would skip the rows that
    /// were already sent with the wrong mapping.
    #[test]
    fn import_resumes_only_with_the_same_reading_options() {
        let reading = |options: &[&str]| {
            let words = ["import", "users.csv"].iter().chain(options);
            Typed::parse_from(words).options.reading()
        };
        assert_eq!(
            reading(&["--ignore-unknown", "--skip-check", "address"]),
            ""
        );
        assert_eq!(
            reading(&["--apostrophes", "all", "--only", "type=LOGIN"]),
            "--only type=LOGIN --apostrophes all"
        );
        let user = reading(&["--map", "User=account"]);
        assert_ne!(user, reading(&["--map", "Name=account"]));
        assert_ne!(
            user,
            reading(&["--map", "User=account", "--encoding", "macintosh"])
        );
    }
}
