//! The page on which a clerk builds and downloads a quarter's transparency report.

use axum::extract::Query;
use axum::response::Response;
use bailiwick_answer::archive::{Entry, archive};
use bailiwick_api::desk::QuarterReport;
use bailiwick_daemon::clock;
use bailiwick_types::Quarter;

use super::sheet::{Form, FormInput, Link, NO_HINT, Part, Row, Sheet, attachment, link};
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, fact};
use crate::pages::join_jurisdictions;
use crate::visit::{PathParameters, Visit};
use crate::words::office::report as w;

/// The number of quarters that the form offers.
const QUARTERS: u32 = 12;
/// The report's file with one line for each country.
const SUMMARY: &str = "short.csv";

async fn build(visit: &Visit, quarter: Quarter) -> Result<QuarterReport, PageError> {
    visit.get(&format!("/v1/reports/{quarter}")).await
}

/// `GET /report`: shows the form, and the report if a quarter is chosen.
pub(super) async fn show(
    visit: Visit,
    Query(query): Query<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let current = Quarter::of(clock::now()).number();
    let quarters: Vec<Quarter> = (0..QUARTERS)
        .filter_map(|back| Quarter::from_number(current - back))
        .collect();
    let is_submitted = !query.is_empty();

    let mut typed = FormInput::new(query);
    let chosen: Option<Quarter> = if is_submitted {
        typed.check("quarter", w::QUARTER_ERROR, |text| text.parse().ok())
    } else {
        typed.set("quarter", quarters[1]);
        None
    };

    let mut sheet = Sheet::new(&visit, w::TITLE);
    sheet.text(visit.say(w::INTRO));
    let field = typed.choice(
        &visit,
        "quarter",
        [w::QUARTER, NO_HINT],
        quarters.iter().map(|quarter| (quarter, quarter)),
    );
    sheet.add(Part::Form(Form {
        method: "get",
        ..Form::new(&visit, "/report", vec![field], w::BUILD)
    }));

    if let Some(quarter) = chosen {
        add_report(&visit, quarter, &build(&visit, quarter).await?, &mut sheet);
    }

    let yearly = link(&visit, super::yearly_report::PATH, visit.say(w::YEARLY));
    sheet.add(Part::Links(vec![yearly]));
    Ok(sheet.show())
}

fn add_report(visit: &Visit, quarter: Quarter, report: &QuarterReport, sheet: &mut Sheet) {
    sheet.subheading(quarter.to_string());
    let Some(summary) = report
        .files
        .iter()
        .find(|file| file.name.ends_with(SUMMARY))
    else {
        sheet.note(visit.say(w::NO_COUNTS));
        return;
    };

    for (is_so, warning) in [
        (!report.closed, w::UNFINISHED),
        (report.has_tags, w::HAS_TAGS),
    ] {
        if is_so {
            sheet.note(visit.say(warning));
        }
    }

    let mut facts = vec![fact(
        visit.say(w::COVERS),
        join_jurisdictions(&report.jurisdictions),
    )];
    if !report.left_out.is_empty() {
        facts.push(fact(
            visit.say(w::LEFT_OUT),
            join_jurisdictions(&report.left_out),
        ));
    }

    sheet.add(Part::Facts(facts));
    let figure = |cell: &str| -> Value {
        match cell {
            "" => visit.say(w::NOT_COUNTED).into(),
            cell => cell.into(),
        }
    };

    // Only a country's name can contain a comma.
    let row = |line: &str| match line.rsplitn(4, ',').collect::<Vec<_>>()[..] {
        [users, requests, _period, country] => Some(Row {
            first: Link::plain(country.trim_matches('"')),
            values: vec![figure(requests), figure(users)],
        }),
        _ => None,
    };

    let rows: Vec<Row> = summary.text.lines().skip(1).filter_map(row).collect();
    if rows.is_empty() {
        sheet.text(visit.say(w::NO_ROWS));
    } else {
        sheet.table(visit, &[w::COUNTRY, w::FULFILLED, w::USERS], rows);
    }

    sheet.text(visit.say(w::DOWNLOAD_HINT));
    sheet.add(Part::Links(vec![link(
        visit,
        &format!("/report/{quarter}"),
        visit.say(w::DOWNLOAD),
    )]));
}

/// `GET /report/{quarter}`: downloads the report's files as a ZIP file.
pub(super) async fn download(
    visit: Visit,
    PathParameters(quarter): PathParameters<Quarter>,
) -> Result<Response, PageError> {
    let report = build(&visit, quarter).await?;
    if report.files.is_empty() {
        return Err(PageError::NotFound);
    }

    let entries: Vec<Entry<'_>> = report
        .files
        .iter()
        .map(|file| Entry {
            name: &file.name,
            bytes: file.text.as_bytes(),
        })
        .collect();
    let zip = archive(&entries).ok_or(PageError::TooLarge)?;

    Ok(attachment(
        &format!("report-{quarter}.zip"),
        "application/zip",
        zip,
    ))
}
