//! `bailiwick report`: builds a quarter's transparency report, and verifies a report by recounting
//! it. A report is a folder with these files:
//!
//! ```text
//! FOLDER/index.html  report.csv  report.json  short.csv  openings/FR.jsonl ..
//! ```
//!
//! `bailiwick_casework::report` builds a report from the audit logs. This module reads and writes
//! its files, and verifies them against the trust file.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_casework::files;
use bailiwick_casework::profile::Profile;
use bailiwick_casework::report::{
    OPENINGS, assemble, display_rule, leaves, name_provider, open, parts,
};
use bailiwick_client::certificates::{needed, read_certificates};
use bailiwick_client::intake::find_request;
use bailiwick_client::mirror::LogFolder;
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_release_checks::accounting;
use bailiwick_report::verify::Files;
use bailiwick_report::{
    Cell, Checked, DisplayRule, Openings, OpeningsError, Tables, check, check_disclosures,
    check_totals,
};
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::verification_failure;
use bailiwick_tlog::tiles::TILE_WIDTH;
use bailiwick_tlog::{Hash, Tile, TileKind, leaf_hash};
use bailiwick_types::{CertificateId, Jurisdiction, Quarter, RequestId, Role};
use clap::{Args, Subcommand};
use futures::future::LocalBoxFuture;

use crate::caller::Caller;
use crate::options::GlobalOptions;
use crate::output::{Output, listed};

/// `bailiwick report`.
#[derive(Debug, Subcommand)]
pub enum ReportVerb {
    /// Build the report of a quarter from the logs: tables, a page, and the opened leaves.
    Build(BuildOptions),
    /// Recount a report from the opened leaves, and name the first cell that differs.
    Verify(VerifyOptions),
}

/// `bailiwick report build`.
#[derive(Clone, Debug, Args)]
pub struct BuildOptions {
    /// The quarter, such as 2026-Q4.
    #[arg(long, value_name = "QUARTER")]
    pub period: Quarter,
    /// A custody jurisdiction; may be repeated. Defaults to all in the trust file.
    #[arg(long = "jurisdiction", value_name = "CODE")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// The folder for the report; it must be new or empty.
    #[arg(long, value_name = "FOLDER")]
    pub out: PathBuf,
    /// Report on a quarter that is not over yet, for a drill. The report is marked as unfinished.
    #[arg(long)]
    pub unfinished: bool,
}

/// `bailiwick report verify`.
#[derive(Clone, Debug, Args)]
pub struct VerifyOptions {
    /// The folder of the report.
    #[arg(value_name = "FOLDER")]
    pub folder: PathBuf,
    /// The trust file; defaults to the one in the profile.
    #[arg(long, value_name = "FILE", conflicts_with = "log")]
    pub trust: Option<PathBuf>,
    /// Compare with the logs themselves, as an auditor. This also checks leaves that are not
    /// public.
    #[arg(long)]
    pub log: bool,
    /// Compare with your copy of a published log, from `log mirror`; may be repeated.
    #[arg(long = "mirror", value_name = "FOLDER")]
    pub mirrors: Vec<PathBuf>,
    /// Succeed even if something could not be checked, such as closed leaves or a missing log. It
    /// is still listed.
    #[arg(long)]
    pub partial: bool,
}

/// The file name of the report's web page.
pub const PAGE: &str = "index.html";

/// The privacy warning for quarters that began before the audit logs contained totals.
const USER_TAGS_WARNING: &str = "note: in this quarter the opened leaves identify users by tags. Anyone who \
                    knows one case of a user can find that user's other cases, even secret ones: \
                    publish the tables without the folder `openings`, and give that folder to \
                    auditors only";

/// Runs `bailiwick report`.
///
/// # Errors
/// [`Failure`] when a log is invalid or unreachable, or the report does not match it.
pub fn run(verb: &ReportVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        ReportVerb::Build(options) => {
            global.with_caller(async |caller| report_quarter(caller, options).await)
        }
        ReportVerb::Verify(options) if options.log => {
            global.with_caller(async |caller| verify_by_logs(caller, options).await)
        }
        ReportVerb::Verify(options) => {
            let trust = global.trust_file(options.trust.as_deref())?;
            let profile = options
                .trust
                .is_none()
                .then(|| global.profile())
                .transpose()?;
            verify(options, &trust, profile.as_ref(), output)
        }
    }
}

async fn report_quarter(caller: &Caller, options: &BuildOptions) -> Result<(), Failure> {
    let trust = caller.profile.trust_file()?;
    let codes = if options.jurisdictions.is_empty() {
        trust
            .jurisdictions
            .iter()
            .map(|known| known.jurisdiction)
            .collect()
    } else {
        options.jurisdictions.clone()
    };

    let openings = open(&caller.cluster, &trust, &codes, options.period).await?;
    let has_tags = openings.iter().any(Openings::has_tags);
    let tables = build(options, &caller.profile, &trust, openings)?;
    if has_tags {
        note(USER_TAGS_WARNING);
    }
    if !tables.closed {
        note(
            "do not publish this report: the quarter is not over, and the difference from a later \
             report can single out a case",
        );
    }

    caller.output.fields(&[
        ("period", tables.period.to_string()),
        ("closed", tables.closed.to_string()),
        ("rows", tables.main.rows.len().to_string()),
        ("page", options.out.join(PAGE).display().to_string()),
    ]);
    Ok(())
}

/// Checks a report against the complete audit logs, which requires an auditor's access.
///
/// # Errors
/// As [`verify`], and when a log is invalid or unreachable.
pub fn verify_by_logs<'a>(
    caller: &'a Caller,
    options: &'a VerifyOptions,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let trust = caller.profile.trust_file()?;
        let mut openings = read_openings(&options.folder)?;
        let mut unchecked = Vec::new();
        for opened in &mut openings {
            let jurisdiction = opened.heading.jurisdiction;
            let log = leaves(&caller.cluster, &trust, jurisdiction).await?.1;
            opened.compare(&log).map_err(|error| {
                verification_failure(
                    format!("could not verify the opened leaves of {jurisdiction}"),
                    &error,
                )
            })?;
            unchecked.extend(check_counted(&caller.cluster, &trust, opened, &log).await?);
        }

        conclude(
            options,
            &trust,
            Some(&caller.profile),
            &openings,
            unchecked,
            caller.output,
        )
    })
}

/// Checks that the counts in the audit log include every disclosure of the reported quarter. The
/// key certificates determine how many approvers' releases make up a disclosure. Returns a
/// description of anything that can no longer be checked.
async fn check_counted(
    cluster: &Cluster,
    trust: &TrustFile,
    opened: &Openings,
    log: &[OpenedLeaf],
) -> Result<Option<String>, Failure> {
    let heading = &opened.heading;
    let jurisdiction = heading.jurisdiction;
    let certificates = read_certificates(cluster, trust, jurisdiction, bailiwick_client::now())
        .await
        .or_fail(format!("could not read the certificates of {jurisdiction}"))?;
    let needed = |id: CertificateId, role: Role| needed(&certificates, id, role);

    let of_code = trust.jurisdiction(jurisdiction);
    let is_signed = |intent: &ReleaseIntent| {
        of_code.is_some_and(|trust| {
            trust
                .identities(intent.role, intent.slot)
                .any(|(identity, _)| intent.verify(identity).is_ok())
        })
    };

    let is_reviewers = |look: &SecondLook| {
        of_code.is_some_and(|trust| {
            let seat = (look.statement.role, look.statement.slot);
            let known = trust.reviewer_at(seat.0, seat.1, &look.reviewer);
            known.is_some() && look.verify_in(&trust.origin).is_ok()
        })
    };

    let quarter = heading.first..heading.first + heading.count;
    let what = || format!("the counts in the log of {jurisdiction} do not match its leaves");
    let before = usize::try_from(heading.first).unwrap_or(usize::MAX);
    let since = log.get(before..).unwrap_or_default();
    let (searches, deleted) = searches(cluster, jurisdiction, since).await?;
    let is_search = |request: &RequestId| searches.contains(request);
    check_disclosures(log, &quarter, needed, is_signed, is_reviewers, is_search)
        .map_err(|error| verification_failure(what(), &error))?;
    check_totals(since.iter().take(opened.leaves.len()))
        .map_err(|error| verification_failure(what(), &error))?;

    Ok((deleted > 0).then(|| {
        format!("{jurisdiction}: {deleted} deleted requests, which the log counts as searches")
    }))
}

/// Checks the requests that the audit log counts as searches. Returns those that did not turn out
/// to be something else, and the number that have been deleted and so cannot be checked. A
/// request's id is a hash of its content, so reading the request shows whether it really is a
/// search.
async fn searches(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    log: &[OpenedLeaf],
) -> Result<(BTreeSet<RequestId>, usize), Failure> {
    let mut searches = accounting::searches(log.iter().map(|leaf| &leaf.content));
    let mut deleted = 0;
    for id in searches.clone() {
        let view = find_request(cluster, jurisdiction, id)
            .await
            .or_fail(format!("could not read request {id}"))?;
        let Some(view) = view else {
            deleted += 1;
            continue;
        };

        let request = view.request;
        if request.id() != id || request.purpose != Purpose::Search {
            searches.remove(&id);
        }
    }

    Ok((searches, deleted))
}

/// Checks a report against the opened leaves in its folder, the reader's copies of the published
/// logs, and the profile's policies if there is a profile.
///
/// # Errors
/// Returns a [`Failure`] (refused) that names the first cell that differs or the leaves that are
/// not in the log. Without `--partial`, parts that could not be checked are also a failure.
pub fn verify(
    options: &VerifyOptions,
    trust: &TrustFile,
    profile: Option<&Profile>,
    output: Output,
) -> Result<(), Failure> {
    let openings = read_openings(&options.folder)?;
    conclude(options, trust, profile, &openings, Vec::new(), output)
}

fn conclude(
    options: &VerifyOptions,
    trust: &TrustFile,
    profile: Option<&Profile>,
    openings: &[Openings],
    mut unchecked: Vec<String>,
    output: Output,
) -> Result<(), Failure> {
    let checked = checked(&options.folder, trust, openings)?;
    for copy in &options.mirrors {
        compare_copy(copy, trust, openings)?;
    }

    unchecked.extend(checked.auditors_only.iter().cloned());
    unchecked.extend(compare_rules(profile, &checked.tables)?);
    let reported: BTreeSet<Jurisdiction> = openings
        .iter()
        .map(|opened| opened.heading.jurisdiction)
        .collect();
    let left_out: Vec<Jurisdiction> = trust
        .jurisdictions
        .iter()
        .map(|known| known.jurisdiction)
        .filter(|jurisdiction| !reported.contains(jurisdiction))
        .collect();
    unchecked.extend(
        left_out
            .iter()
            .map(|jurisdiction| format!("{jurisdiction}: left out")),
    );

    print_result(&checked, &left_out, output);
    if unchecked.is_empty() || options.partial {
        return Ok(());
    }

    Err(Failure::refused(
        "the report is correct as far as it was checked, but parts of it were not checked",
        unchecked.join("; "),
        "check closed leaves as an auditor with --log, and the policies' rules with a profile \
         that has the policies; accept the rest with --partial",
    ))
}

/// Compares the audit log leaves that a report publishes with the reader's own mirror of that log.
fn compare_copy(path: &Path, trust: &TrustFile, openings: &[Openings]) -> Result<(), Failure> {
    let copy = LogFolder::new(path);
    let checkpoint = copy.checkpoint().for_file(path)?.ok_or_else(|| {
        let what = format!("{} is not a copy of a log", path.display());
        Failure::usage(
            what,
            "it has no checkpoint",
            "make one with `bailiwick log mirror`",
        )
    })?;
    let origin = &checkpoint.checkpoint().origin;

    let size = checkpoint.checkpoint().size;
    let is_of = |opened: &&Openings| {
        let known = trust.jurisdiction(opened.heading.jurisdiction);
        known.is_some_and(|known| known.origin == *origin)
    };

    let what = format!("could not compare the report with {}", path.display());
    let opened = openings.iter().find(is_of).ok_or_else(|| {
        let why = format!("it is a copy of {origin}, which the report does not cover");
        Failure::usage(&what, why, "give the copy of another log")
    })?;
    let end = opened.heading.first + opened.heading.count;
    if size < end {
        let why = format!("it has {size} leaves, and the report covers {end}");
        let remedy = "update it with `bailiwick log mirror` once they are published";
        return Err(Failure::usage(what, why, remedy));
    }

    let mut tile: Option<(Tile, Vec<Hash>)> = None;
    for half in &opened.leaves {
        let kind = TileKind::Hashes { level: 0 };
        let wanted = Tile::of_tree(kind, half.leaf / TILE_WIDTH, size);
        if tile.as_ref().map(|(tile, _)| *tile) != wanted {
            tile = wanted
                .map(|wanted| copy.hashes(wanted).map(|hashes| (wanted, hashes)))
                .transpose()
                .for_file(path)?;
        }

        let copied = tile.as_ref().and_then(|(tile, hashes)| {
            let place = usize::try_from(half.leaf.checked_sub(tile.begin())?).ok()?;
            hashes.get(place)
        });
        if copied != Some(&leaf_hash(&half.commitments().data())) {
            let jurisdiction = opened.heading.jurisdiction;
            return Err(verification_failure(
                format!("the opened leaves of {jurisdiction} are not the published ones"),
                &OpeningsError::OtherLeaf(half.leaf),
            ));
        }
    }

    Ok(())
}

/// Checks that a transparency report hides small counts as the reader's copies of the policies
/// require. Returns the forums for which the reader has no policy.
fn compare_rules(profile: Option<&Profile>, tables: &Tables) -> Result<Vec<String>, Failure> {
    let forum = |row: &Vec<Cell>| -> Option<Jurisdiction> {
        tables.main.cell(row, "forum").to_string().parse().ok()
    };
    let forums: BTreeSet<Jurisdiction> = tables
        .main
        .rows
        .iter()
        .filter_map(forum)
        .chain(tables.rules.keys().copied())
        .collect();

    let mut unknown = Vec::new();
    for forum in forums {
        let stated = tables.rules.get(&forum).copied().unwrap_or_default();
        let Some(own) = profile
            .map(|profile| rule_of(profile, forum))
            .transpose()?
            .flatten()
        else {
            if stated.hides() {
                unknown.push(format!(
                    "{forum}: you have no copy of the policy that hides small numbers"
                ));
            }
            continue;
        };

        if own != stated && (own.hides() || stated.hides()) {
            let words = |rule: DisplayRule| {
                format!(
                    "bands of {}, nothing below {}",
                    rule.band, rule.suppress_below
                )
            };
            return Err(Failure::refused(
                format!("the numbers of {forum} do not follow its policy"),
                format!(
                    "the report uses {}; your copy of the policy says {}",
                    words(stated),
                    words(own)
                ),
                "compare the policy's version with that of the report's quarter",
            ));
        }
    }

    Ok(unknown)
}

/// Builds a transparency report from a quarter's audit log leaves, and writes it to the output
/// folder.
///
/// # Errors
/// [`Failure`] when the quarter is not over, or the folder cannot be written.
pub fn build(
    options: &BuildOptions,
    profile: &Profile,
    trust: &TrustFile,
    openings: Vec<Openings>,
) -> Result<Tables, Failure> {
    let period = options.period;
    let out = options.out.as_path();
    let open = openings.iter().find(|opened| !opened.heading.closed);
    if let (Some(open), false) = (open, options.unfinished) {
        return Err(Failure::refused(
            format!("cannot report {period} yet"),
            format!(
                "the quarter is not over yet in {}",
                open.heading.jurisdiction
            ),
            format!(
                "wait until {}, or build a preliminary report with --unfinished",
                period.end()
            ),
        ));
    }

    let (tables, mut files) = assemble(period, trust, openings, |forum| rule_of(profile, forum))?;
    name_provider(&mut files, &tables, &profile.letterhead);
    std::fs::create_dir_all(out).for_file(out)?;
    if std::fs::read_dir(out).for_file(out)?.next().is_some() {
        let what = format!("{} is not empty", out.display());
        let why = "a report needs an empty folder";
        return Err(Failure::usage(what, why, "choose a new folder"));
    }

    std::fs::create_dir(out.join(OPENINGS)).for_file(out)?;
    for (name, text) in files {
        std::fs::write(out.join(name), text).for_file(out)?;
    }

    Ok(tables)
}

/// Returns the rule for hiding small numbers from the reader's copy of a forum's policy, or `None`
/// if the reader has no copy.
fn rule_of(profile: &Profile, forum: Jurisdiction) -> Result<Option<DisplayRule>, Failure> {
    let has_policy = profile
        .policies
        .as_ref()
        .is_some_and(|folder| folder.join(format!("{forum}.toml")).exists());
    if !has_policy {
        return Ok(None);
    }
    Ok(Some(display_rule(&profile.policy(forum, None)?)))
}

/// Reads the audit log leaves that are published in a report's folder, with one entry for each
/// jurisdiction.
///
/// # Errors
/// Returns a [`Failure`] that names the invalid file and its first wrong line.
pub fn read_openings(folder: &Path) -> Result<Vec<Openings>, Failure> {
    let folder = folder.join(OPENINGS);
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(&folder).for_file(&folder)? {
        paths.push(entry.for_file(&folder)?.path());
    }
    paths.sort();
    paths
        .iter()
        .map(|path| files::parse(path, Openings::parse))
        .collect()
}

/// Recounts the audit log leaves that a report publishes, and compares the result with the report's
/// tables.
///
/// # Errors
/// Returns a [`Failure`] (refused) that names the first cell that differs, or the leaves that are
/// not in the log.
pub fn checked(
    folder: &Path,
    trust: &TrustFile,
    openings: &[Openings],
) -> Result<Checked, Failure> {
    let parts = parts(trust, openings)?;
    let mut files = Files::new();
    for name in ["report.csv", "report.json", "short.csv", PAGE] {
        let path = folder.join(name);
        let text = std::fs::read_to_string(&path).for_file(&path)?;
        files.insert(name.to_owned(), text);
    }
    check(&files, &parts).or_refused(
        "the report does not match the logs",
        "ask whoever made the report to correct it; the logs are authoritative",
    )
}

fn print_result(checked: &Checked, left_out: &[Jurisdiction], output: Output) {
    let mut logs: Vec<String> = Vec::new();
    for row in &checked.tables.main.rows {
        logs.push(checked.tables.main.cell(row, "custody").to_string());
    }
    logs.dedup();
    output.fields(&[
        ("period", checked.tables.period.to_string()),
        ("closed", checked.tables.closed.to_string()),
        ("logs", logs.join(" ")),
        ("logs left out", listed(left_out, "none")),
        ("cells", format!("{} recounted, all equal", checked.cells)),
        ("for auditors only", listed(&checked.auditors_only, "none")),
    ]);
}
