//! The overview for the head of the team. It counts the unanswered orders by next step and by
//! clerk, and lists the cases behind each number. It reads nothing but the desk's list of open
//! cases.

use std::collections::{BTreeMap, btree_map};
use std::time::Duration;

use askama::Template;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::response::Response;
use bailiwick_casework::tasks::{Duty, TodoList};
use bailiwick_daemon::clock;
use bailiwick_types::Timestamp;
use serde::Deserialize;

use super::ROWS;
use super::unanswered::{OrderRow, Step, UnansweredOrder, doubts};
use crate::page_error::PageError;
use crate::pages::cases::query;
use crate::pages::paging::Paging;
use crate::pages::{Shell, page};
use crate::visit::Visit;
use crate::words::{self, Text, cases, overview};

const DAY: Duration = Duration::from_hours(24);
/// Each column's value in a URL, and its heading. The last one is the sum of the others.
const COLUMNS: [(&str, Text); 4] = [
    ("overdue", overview::OVERDUE),
    ("day", overview::WITHIN_A_DAY),
    ("later", overview::LATER),
    ("all", overview::TOTAL),
];
const TOTAL: usize = COLUMNS.len() - 1;

/// The query parameters that select the cases behind one number. An empty one selects any order.
#[derive(Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(crate) struct Selection {
    step: String,
    clerk: String,
    due: String,
    /// The cursor of the list's page.
    after: String,
}

#[derive(Template)]
#[template(path = "desk/overview.html")]
struct OverviewPage {
    shell: Shell,
    /// Notices that some numbers are uncertain.
    notes: Vec<String>,
    columns: [&'static str; 4],
    tables: [Table; 2],
    /// The heading of the list of cases, if a number is selected.
    chosen: Option<String>,
    counts: String,
    orders: Vec<OrderRow>,
    paging: Paging,
}

struct Table {
    id: &'static str,
    title: &'static str,
    /// The heading of the column with the lines' names.
    heading: &'static str,
    lines: Vec<Line>,
}

struct Line {
    /// The CSS class, which sets the total and strangers' mail apart.
    class: &'static str,
    name: String,
    cells: [Cell; 4],
}

struct Cell {
    /// The number, unless it is zero.
    count: Option<String>,
    link: String,
    is_chosen: bool,
}

/// Returns the column of a deadline.
fn column(due: Timestamp, now: Timestamp) -> usize {
    usize::from(due > now) + usize::from(due > now.plus(DAY))
}

/// Builds the tables' lines for one visitor, at one moment.
struct Counter<'a> {
    visit: &'a Visit,
    asked: &'a Selection,
    now: Timestamp,
}

impl Counter<'_> {
    /// Counts `orders`, which are all those of a `step`, of a `clerk`, or of the team.
    fn line(&self, name: String, step: &str, clerk: &str, orders: &[&UnansweredOrder<'_>]) -> Line {
        let mut counts = [0; COLUMNS.len()];
        for order in orders {
            counts[column(order.due, self.now)] += 1;
            counts[TOTAL] += 1;
        }

        let address = self.visit.console.address("/overview");
        let cell = |at: usize| {
            let (due, _) = COLUMNS[at];
            let fields = query(&[("step", step), ("clerk", clerk), ("due", due)]);
            Cell {
                count: (counts[at] > 0).then(|| cases::number(self.visit.language, counts[at])),
                link: format!("{address}{fields}#cases"),
                is_chosen: self.asked.step == step
                    && self.asked.clerk == clerk
                    && self.asked.due == due,
            }
        };

        Line {
            class: "",
            name,
            cells: std::array::from_fn(cell),
        }
    }

    fn tables(&self, all: &[UnansweredOrder<'_>]) -> [Table; 2] {
        let visit = self.visit;
        let (mail, orders): (Vec<_>, Vec<_>) = all.iter().partition(|order| order.is_unsorted());
        let total = || Line {
            class: "total",
            ..self.line(visit.say(overview::ALL).to_owned(), "", "", &orders)
        };

        let unsorted = Line {
            class: "apart",
            ..self.line(
                visit.say(overview::UNSORTED).to_owned(),
                &Step::Task(Duty::SortMail).word(),
                "",
                &mail,
            )
        };

        let steps = grouped(&orders, |order| order.step).map(|(step, orders)| {
            self.line(step.name(visit).to_owned(), &step.word(), "", &orders)
        });
        let clerks = grouped(&orders, |order| order.clerk)
            .map(|(clerk, orders)| self.line(clerk.name(visit), "", clerk.word(), &orders));

        [
            Table {
                id: "by-step",
                title: visit.say(overview::BY_STEP),
                heading: visit.say(cases::NEXT_STEP),
                lines: steps.chain([total(), unsorted]).collect(),
            },
            Table {
                id: "by-clerk",
                title: visit.say(overview::BY_CLERK),
                heading: visit.say(cases::IN_CHARGE),
                lines: clerks.chain([total()]).collect(),
            },
        ]
    }

    /// Returns whether an order is behind the selected number.
    fn selects(&self, order: &UnansweredOrder<'_>) -> bool {
        let Selection {
            step, clerk, due, ..
        } = self.asked;
        let has_step = if step.is_empty() {
            !order.is_unsorted()
        } else {
            *step == order.step.word()
        };
        let columns = [column(order.due, self.now), TOTAL];
        has_step
            && (clerk.is_empty() || clerk == order.clerk.word())
            && (due.is_empty() || columns.iter().any(|at| COLUMNS[*at].0 == due))
    }
}

fn grouped<'a, 'c, K: Ord>(
    orders: &[&'a UnansweredOrder<'c>],
    key: impl Fn(&UnansweredOrder<'c>) -> K,
) -> btree_map::IntoIter<K, Vec<&'a UnansweredOrder<'c>>> {
    let mut groups: BTreeMap<K, Vec<_>> = BTreeMap::new();
    for order in orders {
        groups.entry(key(order)).or_default().push(*order);
    }
    groups.into_iter()
}

/// Names the selected number by its line and its column. A line goes when its last order does.
fn chosen_name(visit: &Visit, tables: &[Table]) -> String {
    let named = |line: &Line| {
        let at = line.cells.iter().position(|cell| cell.is_chosen)?;
        Some(format!("{} · {}", line.name, visit.say(COLUMNS[at].1)))
    };
    tables
        .iter()
        .flat_map(|table| &table.lines)
        .find_map(named)
        .unwrap_or_else(|| visit.say(overview::CHOSEN).to_owned())
}

/// `GET /overview`: shows the numbers, and the cases behind the selected one.
pub(crate) async fn show(
    visit: Visit,
    asked: Result<Query<Selection>, QueryRejection>,
) -> Result<Response, PageError> {
    let Query(asked) = asked.map_err(|_| PageError::Malformed)?;
    let list: TodoList = visit.get("/v1/todo").await?;
    let all = UnansweredOrder::all_of(&list);
    let counter = Counter {
        visit: &visit,
        asked: &asked,
        now: clock::now(),
    };
    let tables = counter.tables(&all);

    let has_list = asked != Selection::default();
    let mut chosen: Vec<_> = all
        .iter()
        .filter(|order| has_list && counter.selects(order))
        .collect();
    chosen.sort_by_key(|order| order.due);

    let link = |after: &str| {
        let fields = query(&[
            ("step", &asked.step),
            ("clerk", &asked.clerk),
            ("due", &asked.due),
            ("after", after),
        ]);
        format!("{}{fields}#cases", visit.console.address("/overview"))
    };
    let paging = Paging::new(chosen.len(), ROWS, &asked.after, link);
    let shown = &chosen[paging.rows.clone()];

    Ok(page(&OverviewPage {
        shell: Shell::for_visit(&visit, visit.say(overview::TITLE)),
        notes: doubts(&visit, &list),
        columns: COLUMNS.map(|(_, heading)| visit.say(heading)),
        chosen: has_list.then(|| chosen_name(&visit, &tables)),
        tables,
        counts: cases::page_range(
            visit.language,
            paging.rows.start as u32,
            shown.len() as u32,
            chosen.len() as u32,
        ),
        orders: shown.iter().map(|order| order.row(&visit)).collect(),
        paging,
    }))
}
