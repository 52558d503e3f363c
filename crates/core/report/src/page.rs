//! Renders the report as one page that takes a minute to read: a sentence, four numbers and three
//! charts. The page has no script and loads nothing. It is built from the tables alone, so
//! verifying the tables is enough to verify it.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use bailiwick_envelope::ticket::{DRILL, SUBJECT_ACCESS};
use bailiwick_envelope::total::CROWD;
use bailiwick_types::Quarter;

use crate::countries::name;
use crate::draw::{self, Bar, Share, escape_html};
use crate::earlier;
use crate::table::Cell;
use crate::tables::Tables;

/// The instructions for verifying the report.
pub(crate) const COMMAND: &str = "<p><code>bailiwick report verify . --trust trust.toml</code> in the folder of this report. \
    The file trust.toml says whose signatures you believe: ask the committees for theirs.</p>";
/// The label for `offence_not_covered`, which several rules give as their code.
pub(crate) const OFFENCE: &str = "offence does not justify it";
/// The name at the top of a page whose provider is not known.
const UNNAMED: &str = "Bailiwick";
/// The maximum length of a provider's name, in characters.
const PROVIDER_CHARS: usize = 100;
/// The start of the notes below the table of countries.
const NOTES: &str = "<p><small>A corrected order makes a second request, if its first version had been entered. \
    Countries that";
/// The note on orders with records in several jurisdictions. A page of the present design is
/// recognised by it.
const PARTS_NOTE: &str = "<p><small>An order counts as one request, wherever its records are kept. It can count again if \
    we had to enter it again, or in separate steps. Each country that hands over records gives its own answer, for each period that we divided \
    the order into, so a request can have several. The country that counts a request is not \
    told whether another has records, so this page cannot say how many requests found none. \
    The numbers of refused and open requests are only that country's. They leave out what another country has \
    refused or not yet decided, because that would show where the records are.</small></p>";
/// The number of countries that get their own bar in the report's chart of requests.
const BARS: usize = 15;
const MONTHS: [&str; 4] = [
    "January to March",
    "April to June",
    "July to September",
    "October to December",
];
/// The style sheet of all public pages, including those of the logs.
const STYLE: &str = concat!(
    include_str!("../assets/base.css"),
    include_str!("../assets/public.css")
);

/// A sum of cells; some of them may show no exact number.
#[derive(Clone, Copy, Debug, Default)]
struct Sum {
    count: u64,
    is_least: bool,
}

impl Sum {
    fn add(&mut self, cell: &Cell) {
        match cell.count() {
            Some(count) => self.count += count,
            None => self.is_least |= *cell != Cell::Nothing,
        }
    }

    fn plus(mut self, other: Self) -> Self {
        self.count += other.count;
        self.is_least |= other.is_least;
        self
    }
}

impl std::fmt::Display for Sum {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let more = if self.is_least { "+" } else { "" };
        write!(formatter, "{}{more}", self.count)
    }
}

/// The page's figures for one country, or for all countries.
#[derive(Clone, Copy, Debug, Default)]
struct Figures {
    asked: Sum,
    answered: Sum,
    refused: Sum,
    without_records: Sum,
    erased: Sum,
    open: Sum,
}

impl Figures {
    fn add(&mut self, tables: &Tables, row: &[Cell]) {
        for (sum, columns) in [
            (&mut self.asked, &["received"][..]),
            (&mut self.answered, &["disclosed_full", "disclosed_partial"]),
            (&mut self.refused, &["refused"]),
            (&mut self.without_records, &["no_data"]),
            (&mut self.erased, &["withdrawn", "lapsed"]),
            (&mut self.open, &["pending_end"]),
        ] {
            for column in columns {
                sum.add(tables.main.cell(row, column));
            }
        }
    }
}

/// The design of a page. A published page never changes, so it is verified against the design that
/// it was made with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PageDesign {
    /// The design of all new pages.
    Present,
    /// The design of the releases that counted each part of an order as a request.
    ByParts,
    /// The first design, which published reports may have.
    Earlier,
}

impl PageDesign {
    /// Detects the design of a published page.
    pub(crate) fn detect(page: &str) -> Self {
        if page.contains(earlier::STYLE) {
            Self::Earlier
        } else if page.contains(PARTS_NOTE) {
            Self::Present
        } else {
            Self::ByParts
        }
    }

    /// Returns the label of the number of disclosures.
    fn disclosures_label(self) -> &'static str {
        match self {
            Self::Earlier | Self::ByParts => "answered",
            Self::Present => "answers",
        }
    }

    /// Renders everything before the heading.
    fn render_head(self, period: Quarter, period_text: &str, provider_html: &str) -> String {
        match self {
            Self::Earlier => earlier::render_head(period, period_text),
            Self::Present | Self::ByParts => format!(
                "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
                 <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
                 <title>Transparency report {period}</title>\n<style>\n{STYLE}</style>\n</head>\n<body>\n\
                 <header class=\"bar\"><span class=\"home\">{provider_html}</span> <span>Transparency report, {period_text}</span></header>\n\
                 <main>\n"
            ),
        }
    }

    /// Returns everything after the last table.
    fn closing_html(self) -> &'static str {
        match self {
            Self::Earlier => "</body>\n</html>\n",
            Self::Present | Self::ByParts => "</main>\n</body>\n</html>\n",
        }
    }

    fn render_share_bar(self, title: &str, shares: &[Share]) -> String {
        match self {
            Self::Earlier => earlier::render_share_bar(title, shares),
            Self::Present | Self::ByParts => draw::render_share_bar(shares),
        }
    }

    fn render_bar_chart(self, title: &str, bars: &[Bar]) -> String {
        match self {
            Self::Earlier => earlier::render_bar_chart(title, bars),
            Self::Present | Self::ByParts => draw::render_bar_chart(title, bars),
        }
    }
}

/// Returns a provider's name as the page shows it.
pub(crate) fn provider_html(name: Option<&str>) -> String {
    let name: String = name
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .unwrap_or(UNNAMED)
        .chars()
        .take(PROVIDER_CHARS)
        .collect();
    escape_html(&name)
}

/// Returns the provider's name on a published page. No log has it, so any short text without markup
/// counts.
pub(crate) fn published_provider(page: &str) -> &str {
    // An escaped character takes up to six bytes.
    page.split_once("<span class=\"home\">")
        .and_then(|(_, rest)| rest.split('<').next())
        .filter(|name| name.len() <= 6 * PROVIDER_CHARS)
        .unwrap_or(UNNAMED)
}

/// Renders the whole page.
pub(crate) fn render_page(tables: &Tables, look: PageDesign, provider_html: &str) -> String {
    let mut all = Figures::default();
    let mut countries: BTreeMap<String, Figures> = BTreeMap::new();
    let mut drills = Sum::default();
    let mut own_data = Sum::default();
    for row in &tables.main.rows {
        // A drill is a practice request and affects no user, so it is counted separately.
        if has_instrument(tables, row, DRILL) {
            drills.add(tables.main.cell(row, "received"));
            continue;
        }
        if has_instrument(tables, row, SUBJECT_ACCESS) {
            own_data.add(tables.main.cell(row, "received"));
            continue;
        }

        all.add(tables, row);
        let forum = tables.main.cell(row, "forum").to_string();
        countries.entry(forum).or_default().add(tables, row);
    }

    let users = affected_users(tables);
    let period = tables.period;
    let period_text = format!(
        "{} {}",
        MONTHS[(period.of_year() - 1) as usize],
        period.year()
    );
    let mut html = look.render_head(period, &period_text, provider_html);
    html.push_str("<h1>Who asked about our users, and what they got</h1>\n");

    if !tables.closed {
        let uncounted = match users {
            Some(_) => "",
            None => " How many users are affected is counted when it is over.",
        };

        let _ = writeln!(
            html,
            "<p class=\"note\">These are the numbers so far: the quarter is not over, and they will \
             change.{uncounted}</p>",
        );
    }

    let requesting = countries
        .values()
        .filter(|figures| figures.asked.count > 0 || figures.asked.is_least)
        .count();
    render_summary(&mut html, &all, users, requesting, look);
    render_outcomes(&mut html, &all, look);
    render_requesting_countries(&mut html, &countries, look);
    render_refusal_reasons(&mut html, tables, look);
    every_country(&mut html, tables, &countries, look);
    if look == PageDesign::Present {
        let _ = writeln!(html, "{PARTS_NOTE}");
    }

    if drills.count > 0 || drills.is_least {
        let _ = writeln!(
            html,
            "<p><small>Besides, we tried the procedure {} about invented accounts. Those are not counted here.</small></p>",
            count_with_noun(drills, "time", "times"),
        );
    }

    if own_data.count > 0 || own_data.is_least {
        let _ = writeln!(
            html,
            "<p><small>Users asked for their own data {}. Those requests are not counted here.</small></p>",
            count_with_noun(own_data, "time", "times"),
        );
    }

    check(&mut html, tables);
    html.push_str(look.closing_html());
    html
}

/// Returns the number of affected users, or `None` if it is not yet known for some country.
fn affected_users(tables: &Tables) -> Option<Sum> {
    let mut users = Sum::default();
    for row in &tables.short.rows {
        match tables.short.cell(row, "affected_users") {
            Cell::Nothing => return None,
            cell => users.add(cell),
        }
    }
    Some(users)
}

fn has_instrument(tables: &Tables, row: &[Cell], instrument: &str) -> bool {
    tables.main.cell(row, "instrument").to_string() == instrument
}

fn count_with_noun(sum: Sum, singular: &str, plural: &str) -> String {
    match (sum.count, sum.is_least) {
        (1, false) => format!("1 {singular}"),
        _ => format!("{sum} {plural}"),
    }
}

/// Renders the opening sentence and the four numbers.
fn render_summary(
    html: &mut String,
    all: &Figures,
    users: Option<Sum>,
    countries: usize,
    look: PageDesign,
) {
    let has_answers = all.answered.count > 0 || all.answered.is_least;
    let from = match countries {
        0 if has_answers && look == PageDesign::Present => "No new request was counted.".to_owned(),
        0 => "No authority asked us for anything.".to_owned(),
        1 => format!(
            "Authorities of one country made {}.",
            count_with_noun(all.asked, "request", "requests")
        ),
        _ => format!(
            "Authorities of {countries} countries made {all_asked} requests.",
            all_asked = all.asked
        ),
    };

    let answered = match (all.answered.count, all.answered.is_least) {
        (0, false) => "We handed over nothing.".to_owned(),
        _ => {
            let affected = users.map_or_else(
                || "some users".to_owned(),
                |users| count_with_noun(users, "user", "users"),
            );
            let answered = if look == PageDesign::Present {
                format!(
                    "We gave {}",
                    count_with_noun(all.answered, "answer", "answers")
                )
            } else {
                format!("{} answered", count_with_noun(all.answered, "was", "were"))
            };
            format!("{answered}, with the phone number or IP addresses of {affected}.")
        }
    };

    let users = users.map_or_else(|| "–".to_owned(), |users| users.to_string());
    let is_one_answer = all.answered.count == 1 && !all.answered.is_least;
    let answers_label = match look {
        PageDesign::Present if is_one_answer => "answer",
        _ => look.disclosures_label(),
    };
    let _ = writeln!(
        html,
        "<p class=\"lead\">{from} {answered} Nothing but phone numbers and IP addresses can be \
         asked for here.</p>\n<div class=\"tiles\"><div><b>{}</b>requests</div><div><b>{}</b>{}</div>\
         <div><b>{}</b>refused</div><div><b>{users}</b>users affected</div></div>",
        all.asked, all.answered, answers_label, all.refused,
    );
}

fn render_outcomes(html: &mut String, all: &Figures, look: PageDesign) {
    let share = |label, sum: Sum, colour| Share {
        label,
        count: sum.count,
        colour,
    };
    // A request without records may have been answered by another jurisdiction.
    let (answered, without_records) = match look {
        PageDesign::Present => ("answered with records", Sum::default()),
        PageDesign::ByParts | PageDesign::Earlier => ("answered", all.without_records),
    };
    let parts = [
        share(answered, all.answered, "full"),
        share("refused", all.refused, "no"),
        share("asked for what we do not have", without_records, "none"),
        share("taken back, or out of time", all.erased, "gone"),
        share("not decided yet", all.open, "open"),
    ];
    if parts.iter().any(|part| part.count > 0) {
        html.push_str("<h2>What became of the requests</h2>\n");
        html.push_str(&look.render_share_bar("What became of the requests", &parts));
    }
}

fn render_requesting_countries(
    html: &mut String,
    countries: &BTreeMap<String, Figures>,
    look: PageDesign,
) {
    let mut requesting: Vec<_> = countries
        .iter()
        .filter(|(_, figures)| figures.asked.count > 0)
        .collect();
    if requesting.is_empty() {
        return;
    }

    requesting
        .sort_by_key(|(code, figures)| (std::cmp::Reverse(figures.asked.count), (*code).clone()));
    let bar = |label: String, figures: &Figures| Bar {
        label,
        count: figures.asked.count,
        part: figures.answered.count,
        caption: if look == PageDesign::Present {
            let answers = count_with_noun(figures.answered, "answer", "answers");
            format!("{} asked, {answers}", figures.asked)
        } else {
            format!("{} asked, {} answered", figures.asked, figures.answered)
        },
    };
    let mut bars: Vec<Bar> = requesting
        .iter()
        .take(BARS)
        .map(|(code, figures)| bar(country_name(code), figures))
        .collect();

    if requesting.len() > BARS {
        let mut others = Figures::default();
        for (_, figures) in &requesting[BARS..] {
            others.asked = others.asked.plus(figures.asked);
            others.answered = others.answered.plus(figures.answered);
        }
        bars.push(bar(format!("{} others", requesting.len() - BARS), &others));
    }

    html.push_str("<h2>Who asked</h2>\n");
    html.push_str(
        &look.render_bar_chart("Requests by country; the darker part was answered", &bars),
    );
}

fn country_name(code: &str) -> String {
    code.parse().map_or_else(
        |_| code.to_owned(),
        |jurisdiction| name(jurisdiction).to_owned(),
    )
}

fn render_refusal_reasons(html: &mut String, tables: &Tables, look: PageDesign) {
    let mut reasons: BTreeMap<String, Sum> = BTreeMap::new();
    let request_rows = tables.main.rows.iter().filter(|row| {
        !has_instrument(tables, row, DRILL) && !has_instrument(tables, row, SUBJECT_ACCESS)
    });
    for row in request_rows {
        let codes = tables.main.cell(row, "refused_by_code").to_string();
        for (code, count) in codes.split(' ').filter_map(|pair| pair.split_once(':')) {
            reasons
                .entry(describe_refusal_code(code).to_owned())
                .or_default()
                .add(&Cell::parse_number(count));
        }
    }

    if reasons.is_empty() {
        return;
    }

    let mut reasons: Vec<_> = reasons.into_iter().collect();
    reasons.sort_by_key(|(reason, sum)| (std::cmp::Reverse(sum.count), reason.clone()));
    let bar = |(label, sum): (String, Sum)| Bar {
        label,
        count: sum.count,
        part: 0,
        caption: sum.to_string(),
    };
    let bars: Vec<Bar> = reasons.into_iter().map(bar).collect();
    html.push_str("<h2>Why we refused</h2>\n");
    html.push_str(&look.render_bar_chart("Refusals by reason", &bars));
}

/// Replaces the earlier wording on a published page with the present one, so that the page still
/// verifies.
pub(crate) fn with_present_wording(published: &str) -> String {
    published
        .replacen(earlier::COMMAND, COMMAND, 1)
        .replacen(earlier::OFFENCE, OFFENCE, 1)
        .replacen(earlier::NOTES, NOTES, 1)
}

/// Translates a refusal code into plain words.
fn describe_refusal_code(code: &str) -> &str {
    match code {
        "authenticity" => "forged, or not verifiable",
        "invalid_issuing_authority" => "not theirs to order",
        "incomplete" | "insufficient_information" => "incomplete or too vague",
        "manifest_errors" => "contradicts itself",
        "service_not_covered" => "not ours to give",
        "offence_not_covered" => OFFENCE,
        "overbroad" => "asked for too much",
        "not_reachable_use_mla" => "must come through other courts",
        "conflict_of_law" => "another law forbids it",
        "immunity_or_privilege" => "immunity or privilege",
        "press_or_expression" => "freedom of press and speech",
        "political_offence" => "a political offence",
        "fundamental_rights" => "against fundamental rights",
        "ne_bis_in_idem" => "judged already",
        "not_suspect" => "not about a suspect",
        "data_not_held" => "nothing of the kind here",
        "expired" => "expired",
        "de_facto_impossibility" => "impossible",
        "enforcing_authority" => "another authority objected",
        "duplicate" => "asked before",
        other => other,
    }
}

fn every_country(
    html: &mut String,
    tables: &Tables,
    countries: &BTreeMap<String, Figures>,
    look: PageDesign,
) {
    let _ = writeln!(
        html,
        "<h2>Every country</h2>\n<table>\n<tr><th>country</th><th>asked</th><th>{}</th><th>refused</th>\
         <th>open</th><th>users</th></tr>",
        look.disclosures_label(),
    );

    let users: BTreeMap<String, &Cell> = tables
        .short
        .rows
        .iter()
        .map(|row| {
            let cell = |name| tables.short.cell(row, name);
            (cell("country").to_string(), cell("affected_users"))
        })
        .collect();

    for (code, figures) in countries {
        let country = country_name(code);
        let users = users
            .get(&country)
            .map_or_else(String::new, |users| users.to_string());
        let _ = writeln!(
            html,
            "<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>",
            escape_html(&country),
            figures.asked,
            figures.answered,
            figures.refused,
            figures.open,
            escape_html(&users),
        );
    }

    let _ = write!(
        html,
        "</table>\n{NOTES} are not listed asked for nothing of what is kept in the places named \
         below. A number with a plus is the least that it can be: for that country, small numbers are not shown.",
    );

    let mut rows = tables.main.rows.iter();
    let column = "affected_users_distinct";
    if rows.any(|row| *tables.main.cell(row, column) == Cell::Nothing) {
        let _ = write!(
            html,
            " Where a country got records of fewer than {CROWD} users, somebody who was concerned twice counts \
             twice."
        );
    }

    html.push_str("</small></p>\n");
}

fn check(html: &mut String, tables: &Tables) {
    let _ = write!(
        html,
        "<h2>Do not take our word for it</h2>\n<p>Every request is written to a log before anything can be \
         opened. Two committees of independent organisations sign that nothing in it was changed or left \
         out, and the numbers above are counted from it. Anyone can count again:</p>\n{COMMAND}\n\
         <table>\n<tr><th>records kept in</th><th>entries</th><th>fingerprint of the log</th></tr>\n",
    );

    let mut logs: BTreeMap<String, (String, String)> = BTreeMap::new();
    for row in &tables.main.rows {
        let cell = |name| tables.main.cell(row, name).to_string();
        logs.insert(cell("custody"), (cell("log_size"), cell("log_root")));
    }

    for (code, (size, root)) in logs {
        let _ = writeln!(
            html,
            "<tr><td>{}</td><td>{size}</td><td><code>{}</code></td></tr>",
            escape_html(&country_name(&code)),
            escape_html(root.get(..16).unwrap_or(&root)),
        );
    }

    html.push_str("</table>\n");
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::approval::RefusalCode;

    use super::*;

    /// Bars of equal length are sorted by label, so both labels must have the same place.
    #[test]
    fn a_page_with_the_earlier_label_for_the_offence_still_verifies() {
        let present = describe_refusal_code("offence_not_covered");
        assert!(!present.contains("serious"), "{present}");
        assert_eq!(
            with_present_wording("<th>offence not serious enough</th>"),
            format!("<th>{present}</th>")
        );
        for other in RefusalCode::ALL.map(|code| describe_refusal_code(code.as_str())) {
            assert!(other == present || (other < present) == (other < earlier::OFFENCE));
        }
    }
}
