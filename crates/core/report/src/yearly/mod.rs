//! The yearly sheet on member states' orders that the Digital Services Act requires (Article 15,
//! and Implementing Regulation (EU) 2024/2835, Annex II, 1.2).
//!
//! This module fills the columns about orders to provide information, and leaves those about orders
//! to act against content empty. It counts orders, where the quarterly report counts requests. Its
//! facts come from a desk, so a reader cannot verify them with the audit logs.

mod orders;
mod template;

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{Quarter, Timestamp};

pub use orders::RequestFacts;
use template::{CATEGORIES, CATEGORY_PREFIX, COLUMNS, KEYWORD_PREFIX, Placement};

use crate::table::Cell;

/// The code of the row, and of the scope, that has all orders.
const TOTAL: &str = "TOTAL";
const SECONDS_PER_TENTH_HOUR: u64 = 360;

/// The orders that member states sent in one calendar year, in UTC.
#[derive(Clone, Debug)]
pub struct YearlySheet {
    year: u32,
    orders: Vec<CountedOrder>,
}

#[derive(Clone, Debug)]
struct CountedOrder {
    scope: &'static str,
    placement: Placement,
    has_case_type: bool,
    time_to_inform: Option<Duration>,
    time_to_answer: Option<Duration>,
}

impl YearlySheet {
    /// Counts the orders that were received in `year`. `requests` must also have those of the years
    /// before and after, because an order's requests can be entered on both sides of New Year.
    pub fn new<'a>(year: u32, requests: impl IntoIterator<Item = &'a RequestFacts>) -> Self {
        let count = |order: &orders::Order<'_>| {
            Some(CountedOrder {
                scope: template::scope(order.issuing_state()?)?,
                placement: Placement::of(order.case_type()),
                has_case_type: order.case_type().is_some(),
                time_to_inform: order.time_to_inform(),
                time_to_answer: order.time_to_answer(),
            })
        };
        let orders = orders::group(requests)
            .iter()
            .filter(|order| Quarter::of(order.received_at()).year() == year)
            .filter_map(count)
            .collect();
        Self { year, orders }
    }

    /// Returns the number of orders.
    pub fn orders(&self) -> usize {
        self.orders.len()
    }

    /// Returns the number of orders that count as "not specified" only because their type of case
    /// is not known.
    pub fn orders_without_case_type(&self) -> usize {
        self.count(|order| !order.has_case_type)
    }

    /// Formats the sheet as CSV (RFC 4180), with the template's rows for the total and for each
    /// state that sent an order. The period ends at `now` if the year is not over. `reservations`
    /// are sentences that say which orders may be missing.
    pub fn csv(&self, service: &str, now: Timestamp, reservations: &[String]) -> String {
        let year = self.year;
        let period = if Quarter::of(now).year() == year {
            format!("{year}-01-01/{}", &now.to_string()[..10])
        } else {
            format!("{year}-01-01/{year}-12-31")
        };

        let states: BTreeSet<&str> = self.orders.iter().map(|order| order.scope).collect();
        let mut context = self.context(reservations);
        let mut text = line(COLUMNS);
        for scope in std::iter::once(TOTAL).chain(states) {
            for (category, keyword) in rows() {
                let orders: Vec<&CountedOrder> = self
                    .orders
                    .iter()
                    .filter(|order| scope == TOTAL || scope == order.scope)
                    .filter(|order| category.is_none_or(|code| code == order.placement.category))
                    .filter(|order| keyword.is_none_or(|code| code == order.placement.keyword))
                    .collect();

                let code = match (category, keyword) {
                    (_, Some(keyword)) => format!("{KEYWORD_PREFIX}{keyword}"),
                    (Some(category), None) => format!("{CATEGORY_PREFIX}{category}"),
                    (None, None) => TOTAL.to_owned(),
                };

                let description = keyword.map_or_else(String::new, |_| describe(&orders));
                let figures = [
                    orders.len().to_string(),
                    median(orders.iter().filter_map(|order| order.time_to_inform)).to_string(),
                    median(orders.iter().filter_map(|order| order.time_to_answer)).to_string(),
                ];

                // The explanations are needed only once, in the first row.
                let context = std::mem::take(&mut context);
                let keys = ["All", service, &period, &code, &description, scope];
                let about_content = [""; 4];
                let cells = keys
                    .into_iter()
                    .chain(about_content)
                    .chain(figures.iter().map(String::as_str))
                    .chain(about_content)
                    .chain(context.iter().map(String::as_str));
                text.push_str(&line(cells));
            }
        }

        text
    }

    /// Returns the texts of the columns R to T, which say what the three figures cover.
    fn context(&self, reservations: &[String]) -> [String; 3] {
        let mut number = vec![
            "Orders of member states' authorities for users' IP addresses or phone numbers, \
             including emergencies and orders that were refused, or withdrawn after their entry. \
             Each order counts once. Orders only to preserve data are not included."
                .to_owned(),
        ];

        let unknown = self.orders_without_case_type();
        if unknown > 0 {
            number.push(format!(
                "Orders that count as not specified because their category was not recorded: {unknown}."
            ));
        }

        number.extend_from_slice(reservations);
        [
            number.join(" "),
            format!(
                "Hours from receipt until the first recorded message to the authority. An automatic \
                 confirmation within one hour counts as zero. Orders for which both times are known: {}.",
                self.count(|order| order.time_to_inform.is_some())
            ),
            format!(
                "Hours from receipt until the last records were sent. Orders that are still open, or \
                 led to no records, are not included. Orders for which both times are known: {}.",
                self.count(|order| order.time_to_answer.is_some())
            ),
        ]
    }

    fn count(&self, is_wanted: impl Fn(&CountedOrder) -> bool) -> usize {
        self.orders.iter().filter(|order| is_wanted(order)).count()
    }
}

/// Iterates over the rows of one scope, as category and keyword. `None` stands for all of them.
fn rows() -> impl Iterator<Item = (Option<&'static str>, Option<&'static str>)> {
    let categories = CATEGORIES.into_iter().flat_map(|(category, keywords)| {
        std::iter::once(None)
            .chain(keywords.iter().copied().map(Some))
            .map(move |keyword| (Some(category), keyword))
    });
    std::iter::once((None, None)).chain(categories)
}

/// Lists the types of case that a keyword's row has, if the keyword does not name them.
fn describe(orders: &[&CountedOrder]) -> String {
    let descriptions: BTreeSet<&str> = orders
        .iter()
        .map(|order| order.placement.description)
        .collect();
    Vec::from_iter(descriptions).join("; ")
}

/// Returns the median in hours, rounded to the nearest tenth. Without any time there is no median,
/// and a zero would claim an immediate reply.
fn median(times: impl Iterator<Item = Duration>) -> Cell {
    let mut times: Vec<Duration> = times.collect();
    times.sort_unstable();
    let Some(upper) = times.get(times.len() / 2) else {
        return Cell::Nothing;
    };
    let seconds = ((times[(times.len() - 1) / 2] + *upper) / 2).as_secs();
    Cell::Tenths((seconds + SECONDS_PER_TENTH_HOUR / 2) / SECONDS_PER_TENTH_HOUR)
}

fn line<'a>(cells: impl IntoIterator<Item = &'a str>) -> String {
    let cells: Vec<String> = cells.into_iter().map(escape).collect();
    cells.join(",") + "\r\n"
}

/// Quotes a cell if necessary, and puts an apostrophe before a text that a spreadsheet would
/// evaluate as a formula.
fn escape(text: &str) -> String {
    let is_formula = text.trim_start().starts_with(['=', '+', '-', '@']);
    let mark = if is_formula { "'" } else { "" };
    // Spreadsheets in many European languages also split at semicolons.
    if text.contains([',', ';', '"', '\t', '\r', '\n']) {
        format!("\"{mark}{}\"", text.replace('"', "\"\""))
    } else {
        format!("{mark}{text}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_the_service_stays_text() {
        for (service, cell) in [
            ("Example", "Example"),
            ("=1+1", "'=1+1"),
            (" @SUM(A1)", "' @SUM(A1)"),
            ("-\"a\",=b", "\"'-\"\"a\"\",=b\""),
        ] {
            let csv = YearlySheet::new(2026, []).csv(service, Timestamp(0), &[]);
            let start = format!("All,{cell},2026-01-01/2026-12-31,");
            assert_eq!(
                csv.lines().filter(|row| row.starts_with(&start)).count(),
                91,
                "{service}"
            );
        }
    }

    #[test]
    fn the_period_of_an_unfinished_year_ends_today() {
        let now = Timestamp::parse_rfc3339("2026-03-09T23:59:59Z").expect("a time");
        let csv = YearlySheet::new(2026, []).csv("Example", now, &[]);
        assert!(csv.contains("All,Example,2026-01-01/2026-03-09,TOTAL,,TOTAL,,,,,0,,,"));
    }
}
