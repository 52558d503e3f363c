//! The page on which a clerk checks and downloads the yearly sheet for the Digital Services Act.

use axum::extract::Query;
use axum::response::Response;
use bailiwick_casework::yearly_report::{WantedYear, YearlyReport};
use bailiwick_daemon::clock;
use bailiwick_types::Quarter;

use super::sheet::{Form, FormInput, NO_HINT, Part, Sheet, attachment};
use crate::page_error::PageError;
use crate::pages::case::facts::fact;
use crate::pages::join_jurisdictions;
use crate::visit::Visit;
use crate::words::office::report as w;

pub(super) const PATH: &str = "/report/yearly";
/// The number of years that the form offers.
const YEARS: u32 = 4;
const MAX_SERVICE_CHARS: usize = 200;
/// The hidden field that asks for the file. Its form appears only below the sheet's warnings.
const DOWNLOAD: &str = "download";

/// `GET /report/yearly`: shows the form and the chosen year's summary, or downloads its sheet.
pub(super) async fn show(
    visit: Visit,
    Query(query): Query<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let current = Quarter::of(clock::now()).year();
    let years: Vec<u32> = (0..YEARS).map(|back| current - back).collect();
    let is_submitted = !query.is_empty();
    let mut typed = FormInput::new(query);
    let wanted = if is_submitted {
        read(&mut typed, &years)
    } else {
        typed.set("year", years[1]);
        None
    };

    let mut sheet = Sheet::below(&visit, w::YEARLY, "/report");
    sheet.text(visit.say(w::YEARLY_INTRO));
    let options = years.iter().map(|year| (year, year));
    let fields = vec![
        typed.choice(&visit, "year", [w::YEAR, NO_HINT], options),
        typed.field(&visit, "service", [w::SERVICE, NO_HINT]),
    ];
    sheet.add(Part::Form(Form {
        method: "get",
        ..Form::new(&visit, PATH, fields, w::BUILD)
    }));

    if let Some(wanted) = wanted {
        let report: YearlyReport = visit.post("/v1/yearly-reports", &wanted).await?;
        if !typed.text(DOWNLOAD).is_empty() {
            let name = format!("3_member_states_orders_{}.csv", wanted.year);
            return Ok(attachment(
                &name,
                "text/csv; charset=utf-8",
                report.csv.into_bytes(),
            ));
        }

        add_summary(&visit, wanted, &report, &mut sheet);
    }

    Ok(sheet.show())
}

fn read(typed: &mut FormInput, years: &[u32]) -> Option<WantedYear> {
    let year = typed.check("year", w::YEAR_ERROR, |text| {
        text.parse().ok().filter(|year| years.contains(year))
    });
    let service = typed.check("service", w::SERVICE_ERROR, |text| {
        let fits = (1..=MAX_SERVICE_CHARS).contains(&text.chars().count());
        (fits && !text.contains(char::is_control)).then_some(text)
    });
    Some(WantedYear {
        year: year?,
        service: service?,
    })
}

fn add_summary(visit: &Visit, wanted: WantedYear, report: &YearlyReport, sheet: &mut Sheet) {
    sheet.subheading(wanted.year.to_string());
    if !report.closed {
        sheet.note(visit.say(w::YEAR_UNFINISHED));
    }

    let if_any = |count: u32| (count > 0).then(|| count.to_string());
    let left_out = (!report.left_out.is_empty()).then(|| join_jurisdictions(&report.left_out));
    let figures = [
        (w::ORDERS, Some(report.orders.to_string())),
        (w::WITHOUT_CASE_TYPE, if_any(report.without_case_type)),
        (w::WAITING, if_any(report.waiting)),
        (w::COMPLETE_SINCE, report.complete_since.clone()),
        (w::LEFT_OUT, left_out),
    ];
    let facts = figures
        .into_iter()
        .filter_map(|(label, value)| Some(fact(visit.say(label), value?)));
    sheet.add(Part::Facts(facts.collect()));
    sheet.note(visit.say(w::SMALL_NUMBERS));

    sheet.add(Part::Form(Form {
        method: "get",
        hidden: vec![
            ("year", wanted.year.to_string()),
            ("service", wanted.service),
            (DOWNLOAD, "csv".to_owned()),
        ],
        ..Form::new(visit, PATH, Vec::new(), w::DOWNLOAD_SHEET)
    }));
}
