//! Builds a quarter's transparency report from the audit logs, for the command line and the intake
//! desk. `bailiwick-report` does the counting and the layout.

use bailiwick_client::auditor::read_log;
use bailiwick_client::checkpoint::VerifiedCheckpoint;
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_policy::Policy;
use bailiwick_report::tables::{Rules, hidden};
use bailiwick_report::{DisplayRule, Openings, OpeningsError, Part, Tables};
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::verification_failure;
use bailiwick_types::{Jurisdiction, Quarter};
use futures::future::BoxFuture;

/// The name of the report's subfolder with the audit log leaves whose content is published, so that
/// readers can recount the report.
pub const OPENINGS: &str = "openings";

/// Reads all leaves of a jurisdiction's audit log, with the checkpoint that verifies them.
///
/// # Errors
/// [`Failure`] when the log is invalid or unreachable.
pub async fn leaves(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
) -> Result<(VerifiedCheckpoint, Vec<OpenedLeaf>), Failure> {
    let what = format!("could not read the log of {jurisdiction}");
    let log = read_log(cluster, trust, jurisdiction, 0)
        .await
        .or_fail(what)?;
    Ok((
        log.checkpoint,
        log.leaves.into_iter().map(|(_, leaf)| leaf).collect(),
    ))
}

/// Collects the leaves whose content a quarter's report publishes, from the audit logs of the given
/// jurisdictions.
///
/// # Errors
/// [`Failure`] when a log is invalid or unreachable, or has no counts for that quarter.
pub fn open<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdictions: &'a [Jurisdiction],
    period: Quarter,
) -> BoxFuture<'a, Result<Vec<Openings>, Failure>> {
    Box::pin(async move {
        let mut openings = Vec::new();
        for jurisdiction in jurisdictions {
            let opened = opened_in(cluster, trust, *jurisdiction, period)
                .await?
                .or_refused(
                    format!("cannot report {period} for {jurisdiction}"),
                    "the cases of this quarter were not counted: counting starts with the first \
                     request after all nodes were upgraded",
                )?;
            openings.push(opened);
        }
        Ok(openings)
    })
}

/// Works like [`open`] for one jurisdiction. The inner error means that its log is valid, but has
/// no counts for the quarter.
///
/// # Errors
/// [`Failure`] when the log is invalid or unreachable.
pub async fn opened_in(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    period: Quarter,
) -> Result<Result<Openings, OpeningsError>, Failure> {
    let (checkpoint, log) = leaves(cluster, trust, jurisdiction).await?;
    let origin = trust
        .jurisdiction(jurisdiction)
        .map_or("", |known| known.origin.as_str());
    Ok(Openings::of_log(
        (jurisdiction, period),
        (origin, checkpoint.note()),
        &log,
    ))
}

/// Counts a quarter's leaves, and returns the report's tables and its files, each with its path.
/// `rule_of` gives a forum's rule for hiding small counts. A forum without one is shown exactly.
///
/// # Errors
/// [`Failure`] when the leaves do not verify, or `rule_of` fails.
pub fn assemble(
    period: Quarter,
    trust: &TrustFile,
    mut openings: Vec<Openings>,
    rule_of: impl Fn(Jurisdiction) -> Result<Option<DisplayRule>, Failure>,
) -> Result<(Tables, Vec<(String, String)>), Failure> {
    let parts = parts(trust, &openings)?;
    let mut rules = Rules::new();
    for class in parts.iter().flat_map(|part| part.counts.named_classes()) {
        if let Some(rule) = rule_of(class.forum)?.filter(|rule| rule.hides()) {
            rules.insert(class.forum, rule);
        }
    }

    let tables = Tables::of(period, &parts, &rules);
    let mut files = Vec::new();
    for (opened, part) in openings.iter_mut().zip(&parts) {
        opened.withhold(&hidden(&part.counts, &rules));
        let name = format!("{OPENINGS}/{}.jsonl", opened.heading.jurisdiction);
        files.push((name, opened.to_text()));
    }

    files.extend(
        tables
            .files()
            .into_iter()
            .map(|(name, text)| (name.to_owned(), text)),
    );
    Ok((tables, files))
}

/// Puts the first line of the provider's letterhead at the top of the page among a report's
/// `files`.
pub fn name_provider(files: &mut [(String, String)], tables: &Tables, letterhead: &[String]) {
    if let Some((_, page)) = files.iter_mut().find(|(name, _)| name == "index.html") {
        *page = tables.page(letterhead.first().map(String::as_str));
    }
}

/// Returns a policy's rule for hiding small counts.
pub fn display_rule(policy: &Policy) -> DisplayRule {
    policy
        .law()
        .map(|law| DisplayRule {
            band: law.report.band,
            suppress_below: law.report.suppress_below,
        })
        .unwrap_or_default()
}

/// Computes a report's counts from the audit log leaves that it publishes, after verifying them
/// with their checkpoint and the reader's own trust file.
///
/// # Errors
/// [`Failure`] when the leaves do not verify.
pub fn parts(trust: &TrustFile, openings: &[Openings]) -> Result<Vec<Part>, Failure> {
    let part = |opened: &Openings| {
        let jurisdiction = opened.heading.jurisdiction;
        let what = format!("could not verify the opened leaves of {jurisdiction}");
        let known = trust.jurisdiction(jurisdiction).ok_or_else(|| {
            let why = format!("the trust file does not list {jurisdiction}");
            Failure::usage(
                &what,
                why,
                "add it, with the keys that its members gave you in person",
            )
        })?;
        let checkpoint = VerifiedCheckpoint::verify_past(&opened.heading.checkpoint, known)
            .map_err(|error| verification_failure(&what, &error))?;
        let ((log_size, log_root), counts) = opened
            .tree(checkpoint.size(), &checkpoint.root())
            .and_then(|tree| Ok((tree, opened.counts()?)))
            .map_err(|error| verification_failure(&what, &error))?;

        Ok(Part {
            counts,
            log_size,
            log_root,
        })
    };

    openings.iter().map(part).collect()
}
