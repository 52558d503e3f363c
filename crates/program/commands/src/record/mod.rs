//! `bailiwick record`: stores records through an edge, and lists the labels of a subject's records
//! without decrypting them.

pub mod import;

use bailiwick_api::edge::{
    FieldError, FieldErrorCode, IpInput, PhoneInput, RecordInput, RecordStatus,
};
use bailiwick_casework::custody;
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::profile::{Profile, pseudonym_key};
use bailiwick_client::case_hash::logged_case;
use bailiwick_client::intake::Intake;
use bailiwick_client::normalise::format_record_id;
use bailiwick_client::sealing::random_record_id;
use bailiwick_daemon::failure::{Failure, FailureKind, WithRemedy};
use bailiwick_daemon::{runtime, terminal};
use bailiwick_envelope::letter_case::all_spellings;
use bailiwick_import::edge_sink::EdgeSink;
use bailiwick_import::transfer::Sink;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Category, Jurisdiction, Minute, RecordId, Timestamp};
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::connect::{cluster, edge};
use crate::options::{GlobalOptions, instant};
use crate::output::Output;
use import::{IMPORT_HELP, ImportOptions};

/// `bailiwick record`.
#[derive(Debug, Subcommand)]
pub enum RecordVerb {
    /// Store one record through the edge.
    Put(PutOptions),
    /// Store a file of records through the edge. Importing the same file again stores nothing
    /// twice.
    #[command(after_long_help = IMPORT_HELP)]
    Import(ImportOptions),
    /// List the kind, day and id of a subject's records. Nothing is opened. The log records who
    /// asked, and for which case.
    List(ListOptions),
}

/// `bailiwick record put`.
#[derive(Debug, Args)]
pub struct PutOptions {
    /// The subject's account id at the service.
    #[arg(long)]
    pub account: String,
    /// The subject's declared or verified residence.
    #[arg(long)]
    pub residence: Option<String>,
    /// A phone number (E.164 with its plus).
    #[arg(long, conflicts_with = "address", required_unless_present = "address")]
    pub phone: Option<String>,
    /// An IP address.
    #[arg(long)]
    pub address: Option<String>,
    /// Its source port; leave it out if it is unknown.
    #[arg(long, requires = "address")]
    pub port: Option<u32>,
    /// `tcp`, `udp` or `unknown`.
    #[arg(long, requires = "address", default_value = "unknown")]
    pub transport: String,
    /// `login`, `session`, `message` or `unknown`.
    #[arg(long, requires = "address", default_value = "unknown")]
    pub event: String,
    /// When it was seen or confirmed (RFC 3339).
    #[arg(long)]
    pub at: String,
    /// The record's id (a lower-case UUID). Sending the same id again does not store the record
    /// twice. By default it is random.
    #[arg(long)]
    pub id: Option<String>,
}

/// `bailiwick record list`.
#[derive(Clone, Debug, Args)]
pub struct ListOptions {
    /// The subject's account id at the service.
    #[arg(long)]
    pub subject: String,
    /// The custody jurisdiction; defaults to the one in the profile.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Start of the time window (RFC 3339); by default there is no limit. Whole days (UTC) are
    /// listed.
    #[arg(long)]
    pub from: Option<String>,
    /// End of the time window (RFC 3339).
    #[arg(long)]
    pub to: Option<String>,
    /// The maximum number of records to show.
    #[arg(long, default_value_t = 1000)]
    pub limit: u32,
    /// The case that this is for. The audit log gets its salted hash.
    #[arg(long)]
    pub case: Option<String>,
}

/// Runs a subcommand of `bailiwick record`.
///
/// # Errors
/// [`Failure`] when an input is wrong, or the edge or the cluster refuses or does not answer.
pub fn run(verb: &RecordVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let profile = &global.profile()?;
    let output = global.output();
    runtime::block_on(async {
        match verb {
            RecordVerb::Put(options) => put(profile, options, output).await,
            RecordVerb::Import(options) => import::run(profile, options, output).await,
            RecordVerb::List(options) => list(profile, options, output).await,
        }
    })
}

async fn put(profile: &Profile, options: &PutOptions, output: Output) -> Result<(), Failure> {
    let draw = || format_record_id(&random_record_id());
    let id = options.id.clone().unwrap_or_else(draw);
    let record = record_of(options, id.clone())?;
    let retry = format!("repeat the same command with --id {id}");
    let advise = |failure: Failure| match failure.kind {
        FailureKind::Unknown => Failure::new(failure.kind, failure.what, failure.why, &retry),
        _ => failure,
    };

    let Some(result) = EdgeSink::new(edge(profile)?)
        .put(vec![record])
        .await
        .map_err(advise)?
        .into_iter()
        .next()
    else {
        let why = "the edge answered without a result";
        return Err(Failure::refused(
            "the record may or may not be stored",
            why,
            retry,
        ));
    };

    match result.status {
        RecordStatus::Stored | RecordStatus::Duplicate => {
            output.document(&result, || {
                let word = match result.status {
                    RecordStatus::Duplicate => "stored before",
                    _ => "stored",
                };

                let custody = result
                    .custody
                    .map(|jurisdiction| format!(" in {jurisdiction}"));
                let id = result.id.as_deref().unwrap_or("-");
                let territory = result
                    .territory
                    .map(|jurisdiction| format!(", {jurisdiction}"));
                let why = result
                    .basis
                    .map(|basis| format!(" (custody: {basis}{})", territory.unwrap_or_default()));

                let custody = custody.unwrap_or_default();
                let why = why.unwrap_or_default();
                format!("{word}{custody}: {id}{why}")
            });

            Ok(())
        }
        RecordStatus::Refused => {
            let remedy = remedy_for_refusal(result.error.as_ref());
            let why = result
                .error
                .map_or_else(|| "no reason given".to_owned(), |e| e.to_string());
            Err(Failure::refused("the record was refused", why, remedy))
        }
        RecordStatus::Unknown => {
            let lost = || "its jurisdiction's group lost its leader in the meantime".to_owned();

            Err(Failure::new(
                FailureKind::Unknown,
                "the record may be stored",
                result.error.map_or_else(lost, |error| error.to_string()),
                retry,
            ))
        }
    }
}

fn record_of(options: &PutOptions, id: String) -> Result<RecordInput, Failure> {
    let ip = match &options.address {
        None => None,
        Some(address) => Some(IpInput {
            address: address.clone(),
            port: options.port,
            transport: word("transport", &options.transport)?,
            event: word("event", &options.event)?,
            seen_at: options.at.clone(),
            accuracy_ms: 0,
        }),
    };

    let phone = options.phone.as_ref().map(|number| PhoneInput {
        number: number.clone(),
        confirmed_at: options.at.clone(),
    });
    let account = options.account.clone();

    Ok(RecordInput {
        id: Some(id),
        account,
        residence: options.residence.clone(),
        phone,
        ip,
    })
}

fn word<T: serde::de::DeserializeOwned>(option: &str, text: &str) -> Result<T, Failure> {
    serde_json::from_value(serde_json::Value::String(text.to_owned())).or_usage(
        format!("unknown value for --{option}: {text}"),
        "choose one that --help lists",
    )
}

const DAY_MINUTES: u32 = 24 * 60;

#[derive(Serialize)]
struct LabelRow {
    kind: &'static str,
    /// The record's day (UTC). The vaults reveal no more exact time.
    day: String,
    /// The record's day once more, for programs that read the `minute` field of the JSON output.
    minute: String,
    record: String,
}

impl LabelRow {
    /// Creates the table row for a record's label. The vaults give the record's time as the first
    /// minute of its day.
    fn new(&(kind, first, record): &(Category, Minute, RecordId)) -> Self {
        let day: String = first
            .to_string()
            .chars()
            .take_while(|c| *c != 'T')
            .collect();
        Self {
            kind: kind.as_str(),
            minute: day.clone(),
            day,
            record: record.to_string(),
        }
    }
}

async fn list(profile: &Profile, options: &ListOptions, output: Output) -> Result<(), Failure> {
    let jurisdiction = profile.jurisdiction_or(options.jurisdiction)?;
    let key = pseudonym_key(profile, jurisdiction)?;
    let from = match &options.from {
        Some(text) => instant("from", text)?.minute(),
        None => Minute(0),
    };

    let to = match &options.to {
        Some(text) => Timestamp(instant("to", text)?.0.saturating_sub(1)).minute(),
        None => Minute(u32::MAX - 1),
    };

    let cluster = cluster(profile)?;
    bailiwick_client::pseudonym_keys::check_current(&cluster, jurisdiction, &key)
        .await
        .or_fail("could not list the records")?;

    let intake = Intake::new(cluster.clone());
    let case = options.case.as_deref().map(|case| logged_case(&key, case));
    let mut labels = Vec::new();
    let mut more = false;
    let subjects: Vec<_> = all_spellings(&options.subject)
        .iter()
        .flat_map(|account| key.all_pseudonyms(pseudonym(&key, account)))
        .collect();

    for subject in subjects {
        let window = (from, Minute(to.0 + 1));
        let page = intake
            .look_up(
                jurisdiction,
                subject,
                window,
                options.limit,
                case.as_deref(),
            )
            .await
            .or_fail("could not list the records")?;
        labels.extend(page.labels);
        more |= page.more;
    }

    // Vaults return whole days, which can exceed the requested limit.
    let limit = options.limit.max(1) as usize;
    more |= labels.len() > limit;
    labels.truncate(limit);

    let rows: Vec<_> = labels.iter().map(LabelRow::new).collect();
    output.list(
        &rows,
        &[
            ("kind", |row| row.kind.to_owned()),
            ("day", |row| row.day.clone()),
            ("record", |row| row.record.clone()),
        ],
    );

    if rows.is_empty() {
        let mut note = format!(
            "no records were found in {jurisdiction}, and no other jurisdiction was checked"
        );
        let others: Vec<Jurisdiction> = profile
            .keyed_jurisdictions()
            .filter(|other| *other != jurisdiction)
            .collect();

        if !others.is_empty() {
            note.push_str(&format!(
                ": add --jurisdiction to look in {}",
                custody::list(&others)
            ));
        }

        terminal::note(&note);
    }

    // The list includes phone numbers, which a loss at any time can affect.
    let inquiry = Inquiry::of_lookup(&[]);
    if inquiry.is_doubtful(&cluster, jurisdiction).await {
        terminal::note(&format!(
            "the list may be incomplete: {jurisdiction} may have lost records; see `bailiwick status`"
        ));
    }

    let cuts_start = !from.0.is_multiple_of(DAY_MINUTES);
    let cuts_end = options.to.is_some() && !(to.0 + 1).is_multiple_of(DAY_MINUTES);
    if cuts_start || cuts_end {
        terminal::note(
            "the list covers whole days (UTC), so it may have records from before --from or after --to",
        );
    }
    if more {
        terminal::note(
            "there are more records: raise --limit, or narrow the time window with --from and --to",
        );
    }

    Ok(())
}

fn remedy_for_refusal(error: Option<&FieldError>) -> &'static str {
    match error {
        Some(error) if error.code.as_str() == FieldErrorCode::ERASED => {
            "do not send it again, because the account's records from that time have been erased"
        }
        _ => "correct the named field and send the record again",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deleted_accounts_record_needs_no_correction() {
        let remedy = |code: &str| remedy_for_refusal(Some(&FieldError::new("account", code, "")));
        assert!(remedy(FieldErrorCode::ERASED).starts_with("do not send"));
        assert!(remedy("invalid").starts_with("correct"));
    }

    #[test]
    fn a_listed_record_has_a_day_and_no_time() {
        let row = LabelRow::new(&(Category::Ip, Minute(DAY_MINUTES), RecordId([1; 16])));
        let json = serde_json::to_value(&row).expect("JSON");
        assert_eq!(json["day"], "1970-01-02");
        assert_eq!(json["minute"], "1970-01-02");
    }
}
