//! The end of the demonstration: builds the quarter's transparency report from the audit logs, and
//! recounts it from the published files alone.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use bailiwick_casework::report::open;
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_commands::report::{BuildOptions, PAGE, build, checked, read_openings};
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_report::{Openings, Table};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Quarter};

use super::timeline::{Timeline, expect};
use crate::layout::AUDITOR;
use crate::stage::Stage;

/// How long to wait for an idle audit log to begin the current reporting quarter. The group's
/// leader checks for a new quarter every 10 s.
const PATIENCE: Duration = Duration::from_secs(15);
/// The pause before the audit logs are read again.
const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// Returns the number of leaves in each audit log, according to the vault that has the most.
async fn log_sizes(stage: &Stage) -> Result<BTreeMap<Jurisdiction, u64>, Failure> {
    let groups = stage
        .operator()?
        .status()
        .await
        .or_fail("could not read the status")?
        .into_iter()
        .filter_map(|(_, status)| status.ok())
        .flat_map(|status| status.groups);

    let mut logged = BTreeMap::new();
    for group in groups {
        if let Some(shard) = group.shard.filter(|shard| shard.partition == 0) {
            let leaves = logged.entry(shard.jurisdiction).or_insert(0);
            *leaves = group.leaves.max(*leaves);
        }
    }

    Ok(logged)
}

/// Returns the leaves of the quarter `period`, with their content and salts, for every audit log.
/// Waits until each log has started that quarter, and all of its current leaves are cosigned.
async fn quarter_openings(
    stage: &Stage,
    cluster: &Cluster,
    trust: &TrustFile,
    codes: &[Jurisdiction],
    period: Quarter,
) -> Result<Vec<Openings>, Failure> {
    let until = Instant::now() + PATIENCE;
    let logged = log_sizes(stage).await?;
    let is_whole = |opened: &Openings| {
        let heading = &opened.heading;
        let logged = logged.get(&heading.jurisdiction).copied().unwrap_or(0);
        heading.closed || heading.first + heading.count >= logged
    };

    loop {
        let early = match open(cluster, trust, codes, period).await {
            Ok(opened) if opened.iter().all(is_whole) => return Ok(opened),
            Ok(_) => Failure::refused(
                "could not make the report",
                "the end of a log is not cosigned",
                "see the approvers' logs",
            ),
            Err(failure) if failure.kind == FailureKind::Refused => failure,
            Err(failure) => return Err(failure),
        };
        if Instant::now() >= until {
            return Err(early);
        }

        tokio::time::sleep(RETRY_PAUSE).await;
    }
}

/// Builds the report in `out`, or in a new temporary folder, and verifies it.
pub(super) async fn run(
    stage: &Stage,
    timeline: &Timeline,
    out: Option<PathBuf>,
) -> Result<(), Failure> {
    let begun = Instant::now();
    let profile = stage.profile(AUDITOR)?;
    let trust = profile.trust_file()?;
    let cluster = stage.cluster(AUDITOR)?;
    let period = Quarter::of(bailiwick_client::now());

    let codes: Vec<_> = trust
        .jurisdictions
        .iter()
        .map(|known| known.jurisdiction)
        .collect();

    let out = match out {
        Some(out) => out,
        None => tempfile::Builder::new()
            .prefix("bailiwick-report-")
            .tempdir()
            .map_err(|error| anyhow::anyhow!("a folder for the report: {error}"))?
            .keep(),
    };

    let options = BuildOptions {
        period,
        jurisdictions: codes.clone(),
        out: out.clone(),
        unfinished: true,
    };
    build(
        &options,
        &profile,
        &trust,
        quarter_openings(stage, &cluster, &trust, &codes, period).await?,
    )?;

    let checked = checked(&out, &trust, &read_openings(&out)?)?;
    let main = &checked.tables.main;
    let seen = ["received", "disclosed_full", "refused"].map(|column| total(main, column));
    expect(
        seen == [7, 4, 2],
        "7 requests in the report, 4 answered, 2 refused",
        || format!("{seen:?}"),
    )?;

    timeline.step(&format!(
        "the quarter's transparency report: 7 requests, 4 answered, 2 refused; {} cells \
         recounted from the opened leaves of the logs in {:.1} s",
        checked.cells,
        begun.elapsed().as_secs_f64(),
    ));
    timeline.detail(&format!("read it: {}", out.join(PAGE).display()));

    Ok(())
}

fn total(table: &Table, column: &str) -> u64 {
    table
        .rows
        .iter()
        .map(|row| table.cell(row, column))
        .filter_map(bailiwick_report::Cell::count)
        .sum()
}
