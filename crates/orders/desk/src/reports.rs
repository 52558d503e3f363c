//! The desk's HTTP handler that builds a quarter's transparency report for a clerk.

use axum::http::StatusCode;
use bailiwick_api::desk::{OfQuarter, QuarterReport, ReportFile};
use bailiwick_casework::report::{assemble, display_rule, name_provider, opened_in};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::Quarter;

use super::Desk;

pub(super) async fn build(desk: Call<Desk>, asked: OfQuarter) -> Result<QuarterReport, Problem> {
    let period: Quarter = asked.quarter.parse().map_err(|_| {
        Problem::input("quarter", "malformed", "expected a quarter such as 2026-Q4")
    })?;
    let as_clerk = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;
    let trust = &desk.trust;
    let mut report = QuarterReport::default();

    let mut openings = Vec::new();
    for known in &trust.jurisdictions {
        let jurisdiction = known.jurisdiction;
        let opened = if as_clerk.contains(&jurisdiction) {
            opened_in(&desk.cluster, trust, jurisdiction, period)
                .await
                .map_err(report_problem)?
                .ok()
        } else {
            None
        };

        match opened {
            Some(opened) => {
                report.jurisdictions.push(jurisdiction);
                openings.push(opened);
            }
            None => report.left_out.push(jurisdiction),
        }
    }

    if openings.is_empty() {
        return Ok(report);
    }

    report.has_tags = openings.iter().any(|opened| opened.has_tags());
    let rule_of = |forum| {
        Ok(desk
            .policies
            .get(&forum)
            .map(|file| display_rule(&file.policy)))
    };
    let (tables, mut files) = assemble(period, trust, openings, rule_of).map_err(report_problem)?;
    name_provider(&mut files, &tables, &desk.config.letterhead);
    report.closed = tables.closed;

    report.files = files
        .into_iter()
        .map(|(name, text)| ReportFile::new(name, text))
        .collect();
    Ok(report)
}

fn report_problem(failure: Failure) -> Problem {
    let reason = format!("{}: {}", failure.what, failure.why);
    Problem::new(
        StatusCode::SERVICE_UNAVAILABLE,
        "quarter",
        "not_built",
        &reason,
    )
}
