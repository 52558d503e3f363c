//! The desk's HTTP handler that builds the yearly sheet for the Digital Services Act.

use bailiwick_api::desk::Nothing;
use bailiwick_case::part::PAST_YEARS;
use bailiwick_casework::yearly_report::{WantedYear, YearlyReport};
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_report::yearly::YearlySheet;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Jurisdiction, Quarter, Timestamp};

use super::Desk;

const MAX_SERVICE_CHARS: usize = 200;

fn check(wanted: &WantedYear, now: Timestamp) -> Result<(), Problem> {
    let this_year = Quarter::of(now).year();
    let first_year = this_year - PAST_YEARS;
    if !(first_year..=this_year).contains(&wanted.year) {
        let reason = format!("expected a year from {first_year} to {this_year}");
        return Err(Problem::input("year", "range", &reason));
    }

    let service = wanted.service.trim();
    if !(1..=MAX_SERVICE_CHARS).contains(&service.chars().count())
        || service.contains(char::is_control)
    {
        let reason = "expected one line of 1 to 200 characters";
        return Err(Problem::input("service", "length", reason));
    }
    Ok(())
}

/// Returns the sentences that tell the sheet's readers which orders it may lack.
fn reservations(report: &YearlyReport) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some(day) = &report.complete_since {
        sentences.push(format!("Orders from before {day} may be missing."));
    }

    if !report.left_out.is_empty() {
        let codes: Vec<&str> = report.left_out.iter().map(Jurisdiction::as_str).collect();
        let codes = codes.join(", ");
        sentences.push(format!(
            "Orders for records that are kept in {codes} are not included."
        ));
    }

    if report.waiting > 0 {
        let count = report.waiting;
        sentences.push(format!(
            "Messages that may be further orders, and have not been processed yet: {count}."
        ));
    }

    sentences
}

pub(super) async fn build(
    desk: Call<Desk>,
    _: Nothing,
    wanted: WantedYear,
) -> Result<YearlyReport, Problem> {
    let now = clock::now();
    check(&wanted, now)?;
    let year = wanted.year;
    let year_of = |at: Timestamp| Quarter::of(at).year();
    let as_clerk = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;

    // A jurisdiction that has left the cluster has its orders only in the inbox.
    let served = desk.cluster.describe().await?.jurisdictions();
    let (reachable, mut left_out): (Vec<_>, Vec<_>) = served
        .into_iter()
        .partition(|jurisdiction| as_clerk.contains(jurisdiction));
    desk.refresh_book(&reachable).await?;

    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    let (sheet, left_out) = desk
        .in_inbox(move |inbox| {
            let requests = inbox.collect_parts(|_, part| part.facts.clone());
            let custodies = requests.iter().map(|facts| facts.custody);
            left_out.extend(custodies.filter(|jurisdiction| !reach.covers(*jurisdiction)));
            left_out.sort_unstable();
            left_out.dedup();

            let covered = requests
                .iter()
                .filter(|facts| !left_out.contains(&facts.custody));
            Ok((YearlySheet::new(year, covered), left_out))
        })
        .await?;

    let (waiting, _) = desk.inbox.measure(|case| {
        // A corrected order that waits to be entered again has been counted.
        case.is_waiting()
            && case.entries.is_empty()
            && !case.notes.preservation
            && year_of(case.received_at) == year
    });

    let began_at = desk.inbox.complete_since(now);
    let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    let mut report = YearlyReport {
        closed: year < year_of(now),
        orders: number(sheet.orders()),
        without_case_type: number(sheet.orders_without_case_type()),
        waiting: number(waiting),
        complete_since: (year <= year_of(began_at)).then(|| began_at.to_string()[..10].to_owned()),
        left_out,
        csv: String::new(),
    };
    report.csv = sheet.csv(wanted.service.trim(), now, &reservations(&report));

    Ok(report)
}
