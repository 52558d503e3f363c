//! Builds the report's tables from counts. The main table has one row for each custody, forum,
//! instrument, category and priority. The short table is for a service's users, and lists the
//! fulfilled requests and affected users for each country.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::tally::{CaseClass, CaseEvent};
use bailiwick_types::{Digest, Jurisdiction, Name, Quarter};

use crate::countries::name;
use crate::counts::{ClassCounts, Counts};
use crate::page::{self, PageDesign};
use crate::table::{Cell, DisplayRule, Table};

/// The number of leading text columns that identify a row.
pub(crate) const KEYS: usize = 6;
/// The names of the report's text columns, apart from the leading ones that identify a row.
pub(crate) const WORDS: [&str; 3] = ["refused_by_code", "value_kind", "log_root"];
/// The suffix of the period in a report that was made before the quarter ended.
const UNFINISHED: &str = "unfinished";

/// The columns of the whole report, in order. docs/auditors/reports.md says what each counts.
pub const COLUMNS: [&str; 38] = [
    "period",
    "custody",
    "forum",
    "instrument",
    "category",
    "priority",
    "received",
    "authenticated",
    "returned_incomplete",
    "pending_end",
    "approved",
    "approved_narrowed",
    "disclosed_full",
    "disclosed_partial",
    "no_data",
    "refused",
    "refused_by_code",
    "withdrawn",
    "lapsed",
    "recalled",
    "referred_to_mla",
    "escalated",
    "escalated_refused",
    "preservation_received",
    "preservation_active_end",
    "affected_users_sum",
    "affected_users_distinct",
    "records_disclosed",
    "median_hours_ack",
    "median_hours_decide",
    "p95_hours_decide",
    "deadline_missed",
    "gagged_end",
    "notices_sent",
    "fraud_detected",
    "value_kind",
    "log_size",
    "log_root",
];
/// The columns of `short.csv`, the report's summary for each country.
pub const SHORT: [&str; 4] = ["country", "period", "fulfilled_requests", "affected_users"];

/// One jurisdiction's counts, with the tree that they were counted from
/// ([`crate::Openings::tree`]).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The counts.
    pub counts: Counts,
    /// The number of leaves in the tree.
    pub log_size: u64,
    /// The tree's root.
    pub log_root: Digest,
}

/// For each forum, the rule by which the report rounds or suppresses its counts. A forum that is
/// not listed shows exact counts.
pub type Rules = BTreeMap<Jurisdiction, DisplayRule>;

/// All tables of a report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tables {
    /// The quarter.
    pub period: Quarter,
    /// Whether the quarter is over in every log.
    pub closed: bool,
    /// The display rules of the forums whose counts are not shown exactly.
    pub rules: Rules,
    /// The main table.
    pub main: Table,
    /// The short table, with one row for each country.
    pub short: Table,
}

impl Tables {
    /// Builds a quarter's tables from the counts of its jurisdictions.
    pub fn of(period: Quarter, parts: &[Part], rules: &Rules) -> Self {
        let closed = parts.iter().all(|part| part.counts.closed);
        let shown = shown_period(period, closed);
        let mut rows = Vec::new();
        for part in parts {
            for (class, counts) in with_zeros(&part.counts) {
                let rule = rules.get(&class.forum).copied().unwrap_or_default();
                rows.push(build_row(&shown, part, &class, &counts, rule));
            }
        }

        rows.sort();
        Self {
            period,
            closed,
            rules: rules.clone(),
            main: Table {
                columns: COLUMNS.to_vec(),
                rows,
            },
            short: short_table(&shown, parts, rules),
        }
    }

    /// Renders every file of the report, keyed by name. The same tables always give the same bytes.
    pub fn files(&self) -> BTreeMap<&'static str, String> {
        BTreeMap::from([
            ("report.csv", self.main.csv()),
            ("short.csv", self.short.csv()),
            ("report.json", self.to_json()),
            ("index.html", self.page(None)),
        ])
    }

    /// Renders `index.html` with the provider's name at its top.
    pub fn page(&self, provider: Option<&str>) -> String {
        page::render_page(self, PageDesign::Present, &page::provider_html(provider))
    }

    fn to_json(&self) -> String {
        let rules = serde_json::to_string(&self.rules).expect("numbers under texts are JSON");
        format!(
            "{{\"period\":\"{}\",\"closed\":{},\"shown\":{rules},\"rows\":[\n{}\n],\"short\":[\n{}\n]}}\n",
            self.period,
            self.closed,
            self.main.json_rows(),
            self.short.json_rows(),
        )
    }
}

/// Returns the classes of cases whose rows in the report hide exact numbers. Only auditors may see
/// their leaves.
pub fn hidden(counts: &Counts, rules: &Rules) -> BTreeSet<CaseClass> {
    let hides = |class: &&CaseClass| rules.get(&class.forum).is_some_and(|rule| rule.hides());
    counts.named_classes().filter(hides).cloned().collect()
}

fn shown_period(period: Quarter, closed: bool) -> String {
    if closed {
        period.to_string()
    } else {
        format!("{period}-{UNFINISHED}")
    }
}

/// Returns the counts by class, adding a row of zeros if the jurisdiction's own authorities made no
/// requests.
fn with_zeros(counts: &Counts) -> BTreeMap<CaseClass, ClassCounts> {
    let mut classes = counts.classes.clone();
    let is_domestic = |class: &CaseClass| class.forum == counts.jurisdiction;
    if !classes.keys().any(is_domestic) {
        let class = CaseClass {
            forum: counts.jurisdiction,
            instrument: None,
            category: None,
            priority: None,
        };
        classes.insert(class, ClassCounts::default());
    }
    classes
}

fn build_row(
    period: &str,
    part: &Part,
    class: &CaseClass,
    counts: &ClassCounts,
    rule: DisplayRule,
) -> Vec<Cell> {
    let mut row = vec![
        Cell::text(period),
        Cell::text(part.counts.jurisdiction),
        Cell::text(class.forum),
        Cell::text(class.instrument.as_ref().map_or("", Name::as_str)),
        Cell::text(class.category.map_or("", |category| category.as_str())),
        Cell::text(class.priority.map_or("", |priority| priority.as_str())),
    ];
    row.extend(numeric_cells(counts, rule));

    let kind = match rule.hides() {
        false => "exact",
        true if rule.band > 1 => "band",
        true => "suppressed",
    };
    row.push(Cell::text(kind));
    row.push(Cell::Count(part.log_size));
    row.push(Cell::text(part.log_root));

    row
}

/// Builds a row's numeric cells, which come between its key and its log columns.
fn numeric_cells(counts: &ClassCounts, rule: DisplayRule) -> Vec<Cell> {
    use CaseEvent as Event;

    let count = |event| rule.show(counts.of(event));
    let to_cell = |count: Option<u64>| count.map_or(Cell::Nothing, |count| rule.show(count));
    let full = counts.of(Event::Disclosed) - counts.of(Event::DisclosedPartial);

    // With few cases, their durations could identify them.
    let time = |minutes: &BTreeMap<u32, u64>, share| {
        if rule.hides() {
            Cell::Nothing
        } else {
            percentile_cell(minutes, share)
        }
    };

    vec![
        count(Event::Received),
        count(Event::Authenticated),
        count(Event::ReturnedIncomplete),
        rule.show(counts.open.pending.into()),
        count(Event::Approved),
        count(Event::ApprovedNarrowed),
        rule.show(full),
        count(Event::DisclosedPartial),
        count(Event::NoData),
        count(Event::Refused),
        refusal_codes_cell(counts, rule),
        count(Event::Withdrawn),
        count(Event::Lapsed),
        count(Event::Recalled),
        rule.show(counts.refused_with(RefusalCode::NotReachableUseMla)),
        count(Event::Escalated),
        count(Event::EscalatedRefused),
        count(Event::PreservationReceived),
        rule.show(counts.open.preserved.into()),
        to_cell(counts.users_sum),
        to_cell(counts.users.as_ref().map(|users| users.len() as u64)),
        to_cell(counts.records),
        time(&counts.believed_after, 50),
        time(&counts.decided_after, 50),
        time(&counts.decided_after, 95),
        count(Event::DeadlineMissed),
        rule.show(counts.open.untold.into()),
        count(Event::NoticeSent),
        rule.show(counts.refused_with(RefusalCode::Authenticity)),
    ]
}

/// Formats the refusals as in `authenticity:1 overbroad:2`, in the order of the codes.
fn refusal_codes_cell(counts: &ClassCounts, rule: DisplayRule) -> Cell {
    let format_pair =
        |(code, count): (&RefusalCode, &u64)| format!("{}:{}", code.as_str(), rule.show(*count));
    let codes: Vec<String> = counts.refusals.iter().map(format_pair).collect();
    Cell::Text(codes.join(" "))
}

/// Returns the `share`-th percentile of a histogram of minutes, in hours rounded down to a tenth.
fn percentile_cell(minutes: &BTreeMap<u32, u64>, share: u64) -> Cell {
    let cases: u64 = minutes.values().sum();
    let rank = (cases * share).div_ceil(100).max(1);
    let mut reached = 0;
    let bucket = minutes.iter().find(|(_, cases)| {
        reached += **cases;
        reached >= rank
    });
    match bucket {
        Some((minutes, _)) => Cell::Tenths(u64::from(*minutes) / 6),
        None => Cell::Nothing,
    }
}

/// Builds the short table, which sums each country's requests over all jurisdictions.
fn short_table(period: &str, parts: &[Part], rules: &Rules) -> Table {
    let mut fulfilled: BTreeMap<Jurisdiction, u64> = BTreeMap::new();
    for part in parts {
        for (class, counts) in with_zeros(&part.counts) {
            let fulfilled = fulfilled.entry(class.forum).or_default();
            // Practice requests (drills) and users' requests for their own data appear only in the
            // report's main table, and not in the summary by country.
            if class.is_of_authority() {
                *fulfilled += counts.of(CaseEvent::Disclosed);
            }
        }
    }

    let row = |(jurisdiction, fulfilled): (Jurisdiction, u64)| {
        let rule = rules.get(&jurisdiction).copied().unwrap_or_default();

        // Sum the jurisdictions' counts. Users cannot be matched across logs.
        let users: Option<u64> = parts
            .iter()
            .map(|part| part.counts.users_of(jurisdiction))
            .sum();

        vec![
            Cell::text(name(jurisdiction)),
            Cell::text(period),
            rule.show(fulfilled),
            users.map_or(Cell::Nothing, |users| rule.show(users)),
        ]
    };

    let mut rows: Vec<_> = fulfilled.into_iter().map(row).collect();
    rows.sort();
    Table {
        columns: SHORT.to_vec(),
        rows,
    }
}
