//! Renders the page in its first design. Do not change the output: reports stay on the web for
//! years, and verifying one renders it again and compares the bytes.

use std::fmt::Write as _;

use bailiwick_types::Quarter;

use crate::draw::{Bar, Share, escape_html};

/// The verification command printed on the earliest public reports. It works only for a user who
/// has a profile.
pub(crate) const COMMAND: &str = "<p><code>bailiwick report verify FOLDER</code></p>";
/// The label that earlier reports have for `offence_not_covered`. It sorts among the other labels
/// as the present one does, so their bars are in the same order.
pub(crate) const OFFENCE: &str = "offence not serious enough";
/// The start of the notes on pages that do not mention corrected orders.
pub(crate) const NOTES: &str = "<p><small>Countries that";
/// The style sheet of the report pages that the first versions of Bailiwick made. Such a page is
/// recognised by it.
pub(crate) const STYLE: &str = "\
:root{--ink:#17202a;--soft:#5b6672;--line:#dfe4ea;--back:#fff;--full:#1f5fa8;--pale:#b9d2ee;\
--no:#c0562f;--none:#8b95a1;--gone:#c9ced6;--open:#e3b341}\
@media(prefers-color-scheme:dark){:root{--ink:#e8ecf1;--soft:#a3adb9;--line:#333b45;--back:#14181d;\
--full:#5b9be0;--pale:#2c4a6b;--no:#e08660;--none:#77818d;--gone:#4a525c;--open:#c99a2c}}\
body{font:17px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--back);max-width:760px;\
margin:0 auto;padding:32px 20px 64px}\
h1{font-size:34px;line-height:1.2;margin:4px 0 12px}h2{font-size:21px;margin:44px 0 14px}\
.soft,small{color:var(--soft)}.lead{font-size:21px}\
.tiles{display:grid;grid-template-columns:repeat(auto-fit,minmax(150px,1fr));gap:12px;margin:28px 0}\
.tiles div{border:1px solid var(--line);border-radius:10px;padding:14px 16px}\
.tiles b{display:block;font-size:36px;line-height:1.1}\
svg{width:100%;height:auto;display:block}svg text{font-size:15px;fill:var(--ink)}.label{text-anchor:end}\
.strong{font-weight:700}.full{fill:var(--full)}.pale{fill:var(--pale)}.no{fill:var(--no)}\
.none{fill:var(--none)}.gone{fill:var(--gone)}.open{fill:var(--open)}\
table{border-collapse:collapse;width:100%;font-size:15px}td,th{padding:7px 6px;text-align:right;\
border-bottom:1px solid var(--line)}td:first-child,th:first-child{text-align:left}\
code{font-size:14px;overflow-wrap:anywhere}.note{border-left:4px solid var(--open);padding:2px 14px}";

/// Width of a chart.
const WIDTH: u64 = 720;
/// The x coordinate at which bars start, to the right of their labels.
const LEFT: u64 = 250;
/// The space for the numbers after the longest bar.
const RIGHT: u64 = 150;
/// Height of a bar with its space.
const STEP: u64 = 30;

/// Renders the start of a page, up to its heading.
pub(crate) fn render_head(period: Quarter, period_text: &str) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n<title>Transparency report {period}</title>\n\
         <style>{STYLE}</style>\n</head>\n<body>\n<p class=\"soft\">Transparency report, {period_text}</p>\n"
    )
}

fn begin(title: &str, height: u64) -> String {
    format!(
        "<svg viewBox=\"0 0 {WIDTH} {height}\" role=\"img\" aria-label=\"{}\">\n",
        escape_html(title)
    )
}

/// Draws one bar divided into coloured segments, with a legend below it.
pub(crate) fn render_share_bar(title: &str, shares: &[Share]) -> String {
    let total: u64 = shares.iter().map(|share| share.count).sum();
    let shares: Vec<&Share> = shares.iter().filter(|share| share.count > 0).collect();
    let mut svg = begin(title, 46 + 24 * shares.len() as u64);
    let mut before = 0;
    for (index, share) in shares.iter().enumerate() {
        let from = WIDTH * before / total;
        before += share.count;
        let width = WIDTH * before / total - from;
        let y = 58 + 24 * index as u64;
        let label = escape_html(share.label);
        let colour = share.colour;
        let _ = writeln!(
            svg,
            "<rect class=\"{colour}\" x=\"{from}\" y=\"0\" width=\"{width}\" height=\"34\"/>\
             <rect class=\"{colour}\" x=\"0\" y=\"{}\" width=\"14\" height=\"14\"/>\
             <text x=\"24\" y=\"{y}\"><tspan class=\"strong\">{}</tspan> {label}</text>",
            y - 12,
            share.count,
        );
    }

    svg.push_str("</svg>\n");
    svg
}

/// Draws a bar chart, scaled so that the longest bar fills the width.
pub(crate) fn render_bar_chart(title: &str, bars: &[Bar]) -> String {
    let largest = bars.iter().map(|bar| bar.count).max().unwrap_or(0).max(1);
    let mut svg = begin(title, STEP * bars.len() as u64);
    let length = |count: u64| (WIDTH - LEFT - RIGHT) * count / largest;
    for (index, bar) in bars.iter().enumerate() {
        let y = STEP * index as u64;

        // Keep every count above zero visible, however small it is.
        let bar_length = length(bar.count).max(2 * u64::from(bar.count > 0));
        let _ = writeln!(
            svg,
            "<text class=\"label\" x=\"{}\" y=\"{}\">{}</text>\
             <rect class=\"pale\" x=\"{LEFT}\" y=\"{}\" width=\"{bar_length}\" height=\"20\"/>\
             <rect class=\"full\" x=\"{LEFT}\" y=\"{}\" width=\"{}\" height=\"20\"/>\
             <text x=\"{}\" y=\"{}\">{}</text>",
            LEFT - 12,
            y + 19,
            escape_html(&bar.label),
            y + 4,
            y + 4,
            length(bar.part).min(bar_length),
            LEFT + bar_length + 8,
            y + 19,
            escape_html(&bar.caption),
        );
    }

    svg.push_str("</svg>\n");
    svg
}
