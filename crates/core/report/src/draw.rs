//! Draws the report's charts without scripts, fonts or external resources. Labels and numbers are
//! ordinary page text beside the bars, so a narrow window wraps them instead of cutting them off.
//! All lengths are integers, so the same figures always produce the same bytes.

use std::fmt::Write as _;

/// The length of a full-width bar, in SVG units.
const LENGTH: u64 = 1000;
/// The length of the shortest bar that is still visible.
const SHORTEST: u64 = 8;
/// The SVG attributes of every bar. Bars are hidden from screen readers, because the numbers beside
/// them say the same.
const DRAWING: &str = "viewBox=\"0 0 1000 1\" preserveAspectRatio=\"none\" aria-hidden=\"true\"";

/// One segment of a divided bar.
#[derive(Clone, Debug)]
pub(crate) struct Share {
    /// The segment's label.
    pub(crate) label: &'static str,
    /// The segment's value.
    pub(crate) count: u64,
    /// The CSS class of the segment's colour.
    pub(crate) colour: &'static str,
}

/// A bar with its label, its darker part, and the text after it.
#[derive(Clone, Debug)]
pub(crate) struct Bar {
    pub(crate) label: String,
    pub(crate) count: u64,
    pub(crate) part: u64,
    pub(crate) caption: String,
}

/// Escapes text for HTML and SVG.
pub(crate) fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

/// Draws one bar divided into coloured segments, with a legend below it. At least one segment
/// should be above zero.
pub(crate) fn render_share_bar(shares: &[Share]) -> String {
    let total: u64 = shares.iter().map(|share| share.count).sum();
    let mut bar = String::new();
    let mut legend = String::new();
    let mut before = 0;
    for share in shares.iter().filter(|share| share.count > 0) {
        let from = LENGTH * before / total;
        before += share.count;
        let width = LENGTH * before / total - from;
        let colour = share.colour;
        let count = share.count;
        let label = escape_html(share.label);

        let _ = write!(
            bar,
            "<rect class=\"{colour}\" x=\"{from}\" width=\"{width}\" height=\"1\"/>"
        );
        let _ = writeln!(
            legend,
            "<li><svg viewBox=\"0 0 1 1\" aria-hidden=\"true\"><rect class=\"{colour}\" width=\"1\" height=\"1\"/></svg> \
             <b>{count}</b> {label}</li>"
        );
    }

    format!("<svg class=\"shares\" {DRAWING}>{bar}</svg>\n<ul class=\"legend\">\n{legend}</ul>\n")
}

/// Draws a bar chart, scaled so that the longest bar fills the width.
pub(crate) fn render_bar_chart(title: &str, bars: &[Bar]) -> String {
    let largest = bars.iter().map(|bar| bar.count).max().unwrap_or(0).max(1);
    let length = |count: u64| LENGTH * count / largest;
    let mut table = format!(
        "<table class=\"bars\">\n<caption>{}</caption>\n",
        escape_html(title)
    );
    for bar in bars {
        let bar_length = length(bar.count).max(SHORTEST * u64::from(bar.count > 0));
        let _ = writeln!(
            table,
            "<tr><th scope=\"row\">{}</th><td><svg {DRAWING}><rect class=\"pale\" width=\"{bar_length}\" height=\"1\"/>\
             <rect class=\"full\" width=\"{}\" height=\"1\"/></svg></td><td>{}</td></tr>",
            escape_html(&bar.label),
            length(bar.part).min(bar_length),
            escape_html(&bar.caption),
        );
    }

    table.push_str("</table>\n");
    table
}
