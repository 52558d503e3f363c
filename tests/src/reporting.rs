//! Builds and verifies a running cluster's quarterly transparency report, as an auditor does.

use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use bailiwick_casework::report::open;
use bailiwick_commands::report::{BuildOptions, build, checked, read_openings};
use bailiwick_devcluster::layout::AUDITOR;
use bailiwick_report::{Cell, Checked, Tables};
use bailiwick_types::{Jurisdiction, Quarter};

use crate::{Running, failed};

/// The time that a story may need from its start to its report.
const TIME_TO_REPORT: Duration = Duration::from_mins(10);

/// Waits until this story may run a cluster, and then for the next quarter if that is near. The
/// story's cases and its report then fall into the same quarter and year.
pub async fn avoid_end_of_quarter() {
    crate::places::take_one();
    let now = bailiwick_client::now();
    let left = Quarter::of(now).next().begin().since(now);
    if left < TIME_TO_REPORT {
        tokio::time::sleep(left).await;
    }
}

/// Builds the current quarter's report in the new folder `out`. `unfinished` confirms that a report
/// is wanted although the quarter has not ended.
///
/// # Errors
/// Returns the command's failure.
pub async fn report(
    cluster: &Running,
    codes: &[Jurisdiction],
    out: &Path,
    unfinished: bool,
) -> anyhow::Result<Tables> {
    let profile = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = profile.trust_file().map_err(failed)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let period = Quarter::of(bailiwick_client::now());
    let opened = open(&reach, &trust, codes, period).await.map_err(failed)?;
    let options = BuildOptions {
        period,
        jurisdictions: codes.to_vec(),
        out: out.to_owned(),
        unfinished,
    };
    build(&options, &profile, &trust, opened).map_err(failed)
}

/// Verifies a report against the opened leaves in its folder and the auditor's trust file.
///
/// # Errors
/// Returns the command's failure.
pub fn verified(cluster: &Running, folder: &Path) -> anyhow::Result<Checked> {
    let trust = cluster.trust(AUDITOR)?;
    let opened = read_openings(folder).map_err(failed)?;
    checked(folder, &trust, &opened).map_err(failed)
}

/// Returns the sum of one column over all rows of `forum`.
///
/// # Errors
/// Fails if the report has no such column.
pub fn counted(tables: &Tables, forum: &str, column: &str) -> anyhow::Result<u64> {
    tables
        .main
        .column(column)
        .with_context(|| format!("column {column}"))?;
    let of_forum = |row: &&Vec<Cell>| tables.main.cell(row, "forum").to_string() == forum;
    Ok(tables
        .main
        .rows
        .iter()
        .filter(of_forum)
        .filter_map(|row| tables.main.cell(row, column).count())
        .sum())
}
