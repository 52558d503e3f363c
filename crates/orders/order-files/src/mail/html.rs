//! Converts the HTML of an e-mail to plain text, in which cells and blocks stay apart, and which
//! keeps strokes, the numbers of lists, quotations and ticks.
//!
//! An IP address that runs into the next cell would read as a different address, and an account
//! without its stroke would read as ordered.

mod elements;
mod list;
mod strokes;
mod tag;

use mail_parser::decoders::html::add_html_token;

use self::elements::Elements;
use self::strokes::Strokes;
use self::tag::{Tag, declares, tag_length};
use crate::TextMark;

/// The elements that a browser puts on lines of their own, apart from tables.
const BLOCKS: &str = "address article aside blockquote body button caption center dd details dialog dir div dl dt \
                      fieldset figcaption figure footer form h1 h2 h3 h4 h5 h6 header hgroup hr legend li main \
                      menu nav ol option p pre section select summary textarea ul";
/// The elements whose contents a browser does not show.
const HIDDEN: [&str; 4] = ["script", "style", "template", "title"];
/// The length of the longest character reference, such as `&amp;`.
const MAX_REFERENCE_BYTES: usize = 34;
/// The maximum number of quotations and of lists by which a line is indented.
const MAX_INDENT: usize = 4;

/// Returns the text of an HTML document. Each row of a table is a line, with `|` between its cells.
/// A link's address follows its text, which may name another one.
pub(super) fn to_text(html: &str) -> String {
    let lower = html.to_ascii_lowercase();
    let after = |from: usize, end: &str| lower[from..].find(end).map(|at| from + at + end.len());
    let mut writer = Writer::new(Strokes::read(&lower));
    let mut at = 0;
    while let Some(inside) = after(at, "<") {
        writer.write(&html[at..inside - 1]);
        let rest = &lower[inside..];
        at = if rest.starts_with("!--") {
            after(inside, "-->").unwrap_or(html.len())
        } else if !rest
            .starts_with(|first: char| first.is_ascii_alphabetic() || "/!?".contains(first))
        {
            writer.write("<");
            inside
        } else if let Some(length) = tag_length(rest) {
            let tag = Tag::new(&html[inside..inside + length], &rest[..length]);
            if tag.opens && HIDDEN.contains(&tag.name) && !tag.text.ends_with('/') {
                after(inside, &format!("</{}", tag.name))
                    .and_then(|end| after(end, ">"))
                    .unwrap_or(html.len())
            } else {
                writer.tag(&tag);
                inside + length + 1
            }
        } else {
            at = inside - 1;
            break;
        };
    }

    writer.write(&html[at..]);
    writer.finish()
}

/// Builds the text. A separator is only written when more text follows it.
struct Writer<'a> {
    text: String,
    elements: Elements<'a>,
    separator: Option<char>,
    /// The mark that the text has begun, and not yet ended.
    mark: Option<TextMark>,
    /// The marker of a list item that has no text yet.
    marker: String,
    /// Whether the current row of a table has a cell.
    row_has_cell: bool,
    /// Whether the current cell has no text yet, so that a block in it needs no new line.
    is_cell_empty: bool,
    /// Whether whitespace is kept as it is.
    is_preformatted: bool,
    /// The position at which the text of the open link begins, and its address.
    link: Option<(usize, &'a str)>,
}

impl<'a> Writer<'a> {
    fn new(strokes: Strokes) -> Self {
        Self {
            text: String::new(),
            elements: Elements::new(strokes),
            separator: None,
            mark: None,
            marker: String::new(),
            row_has_cell: false,
            is_cell_empty: false,
            is_preformatted: false,
            link: None,
        }
    }

    fn finish(mut self) -> String {
        self.end_link();
        self.end_mark();
        if self.elements.has_lost_format {
            let line = format!("{}{}\n", TextMark::LostFormat.start(), TextMark::END);
            self.text.insert_str(0, &line);
        }
        self.text
    }

    /// Writes the address of the open link, unless that is the link's text.
    fn end_link(&mut self) {
        let Some((start, address)) = self.link.take() else {
            return;
        };
        let shown = self.text[start..].trim();
        if shown != address.trim_prefix("mailto:") {
            let separator = self.separator.take();
            self.write(&format!(" <{address}>"));
            self.separator = separator;
        }
    }

    fn end_mark(&mut self) {
        if self.mark.take().is_some() {
            self.text.push(TextMark::END);
        }
    }

    fn tag(&mut self, tag: &Tag<'a>) {
        let Tag { name, opens, .. } = *tag;
        if name == "a" {
            self.end_link();
            self.link = tag
                .attribute("href")
                .filter(|address| opens && !address.is_empty() && !address.starts_with('#'))
                .map(|address| (self.text.len(), address));
        }

        // The number of a footnote must not become a digit of the value before or after it.
        let is_shifted =
            |element, word| name == element || declares(tag.style, "vertical-align", word);
        let shift = [("sup", "super", "^"), ("sub", "sub", "↓")]
            .into_iter()
            .find(|(element, word, _)| opens && is_shifted(*element, *word));
        let is_block = BLOCKS.split(' ').any(|block| block == name);
        let is_apart = if opens {
            let is_box = tag.is_box();
            self.elements.open(tag, is_block, is_box || shift.is_some());
            is_box
        } else {
            self.elements.close(name)
        };

        match name {
            "td" | "th" if opens => {
                self.end_mark();
                if self.row_has_cell {
                    self.text.push_str(" | ");
                } else {
                    self.separate('\n');
                }
                (self.separator, self.row_has_cell, self.is_cell_empty) = (None, true, true);
            }
            "td" | "th" | "tr" | "table" => {
                self.row_has_cell &= matches!(name, "td" | "th");
                (self.separator, self.is_cell_empty) = (Some('\n'), false);
            }
            "br" => {
                self.end_mark();
                self.text.push('\n');
            }
            _ if self.is_cell_empty => {}
            _ if is_block => self.separator = Some('\n'),
            _ if is_apart || name == "img" => self.separator = self.separator.or(Some(' ')),
            _ => {}
        }

        match name {
            "pre" => self.is_preformatted = opens,
            "li" if opens => self.marker = self.elements.next_marker(tag),
            "li" | "ol" | "ul" => self.marker.clear(),
            "input" if opens => self.write_input(tag),
            _ => {}
        }
        if let Some((.., sign)) = shift {
            self.write(sign);
        }
    }

    /// Writes whether a form's box is ticked, or the text in its field.
    fn write_input(&mut self, tag: &Tag<'_>) {
        let kind = tag.attribute("type").unwrap_or_default();
        let shown = match kind.to_ascii_lowercase().as_str() {
            "checkbox" | "radio" if tag.attribute("checked").is_some() => "☒",
            "checkbox" | "radio" => "☐",
            "hidden" | "password" => return,
            _ => tag.attribute("value").unwrap_or_default(),
        };
        self.write(&format!(" {shown} "));
    }

    /// Writes a separator, unless the text is already separated.
    fn separate(&mut self, separator: char) {
        if !self.text.is_empty() && !self.text.ends_with(['\n', separator]) {
            self.text.push(separator);
        }
    }

    /// Writes what must stand before the next character: a separator, the start of a line, and a
    /// change of the mark.
    fn prepare(&mut self) {
        let format = self.elements.format();
        if self.mark != format.mark || self.separator == Some('\n') || !self.marker.is_empty() {
            self.end_mark();
        }
        if let Some(separator) = self.separator.take() {
            self.separate(separator);
        }

        if self.text.is_empty() || self.text.ends_with('\n') {
            self.text += &"> ".repeat(format.quotes.min(MAX_INDENT));
            self.text += &"  ".repeat(format.lists.saturating_sub(1).min(MAX_INDENT));
        }
        self.text += &std::mem::take(&mut self.marker);
        if let (None, Some(mark)) = (self.mark, format.mark) {
            self.text += mark.start();
            self.mark = Some(mark);
        }
        self.is_cell_empty = false;
    }

    fn write(&mut self, mut text: &str) {
        while let Some(first) = text.chars().next() {
            let mut length = first.len_utf8();
            if first.is_ascii_whitespace() && !self.is_preformatted {
                self.separator = self.separator.or(Some(' '));
            } else if matches!(first, '\r' | '\n') {
                self.end_mark();
                self.text.push(first);
            } else {
                self.prepare();
                length = reference_length(text).unwrap_or(length);
                add_html_token(&mut self.text, &text.as_bytes()[..length], false);
            }
            text = &text[length..];
        }
    }
}

/// Returns the length of the character reference with which a text begins.
fn reference_length(text: &str) -> Option<usize> {
    let mut name = text.strip_prefix('&')?.bytes().take(MAX_REFERENCE_BYTES);
    let end = name.position(|byte| !byte.is_ascii_alphanumeric() && byte != b'#')? + 1;
    text[end..].starts_with(';').then_some(end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_and_blocks_stay_apart() {
        for (html, expected) in [
            (
                "Who?<table><tr><th>IP</th><th>Port</th></tr><tr><td>203.0.113.6</td><td>43210</td></tr></table>1",
                "Who?\nIP | Port\n203.0.113.6 | 43210\n1",
            ),
            (
                "<TR><TD a='>'>\n<p>1</p></TD>\n<TD></TD><TD><p>2</p><tr><td>3",
                "1 |  | 2\n3",
            ),
            (
                "1<div class=a>2</div>3<p>4<li>5<h1>6</h1>7<br clear=all>8<hr/>9",
                "1\n2\n3\n4\n5\n6\n7\n8\n9",
            ),
            (
                "1<span style='display: block'><span>2</span>3</span>4<img src=a>5",
                "1 23 4 5",
            ),
            ("203.0.113.6<sup>1</sup>", "203.0.113.6^1"),
            ("<pre>1  2\n3</pre>4 \n 5", "1  2\n3\n4 5"),
        ] {
            assert_eq!(to_text(html), expected);
        }
    }

    #[test]
    fn markup_within_a_value_does_not_split_it() {
        assert_eq!(
            to_text("203.<b>0</b>.<span lang=de>113</span><!-- > -->.6"),
            "203.0.113.6"
        );
    }

    #[test]
    fn a_link_shows_where_it_leads() {
        for (html, expected) in [
            (
                "See <A HREF='https://thief.example/A?b&amp;c'>https://court.example</a>.",
                "See https://court.example <https://thief.example/A?b&c>.",
            ),
            (
                "<a title='href=//court.example' data-href=x href = //thief.example>Order",
                "Order <//thief.example>",
            ),
            ("<a href=1>a <a href=2>b</a>", "a <1> b <2>"),
            (
                "<a href=\"mailto:a@b.example\">a@b.example</a> <a href=#top>up</a><a href>!</a>",
                "a@b.example up!",
            ),
        ] {
            assert_eq!(to_text(html), expected);
        }
    }

    #[test]
    fn only_the_text_is_shown() {
        let html = "<!doctype html><style type=a>p>b{}</style>M&uuml;ller &#38; ä < b &c; &ü <a";
        assert_eq!(to_text(html), "Müller & ä < b &c; &ü <a");
    }

    #[test]
    fn a_stroke_is_kept_in_every_form() {
        for html in [
            "a <s>b</s> c",
            "a <STRIKE>b</STRIKE> c",
            "a <del><b>b</b></del> c",
            "a <span style='color: red; TEXT-DECORATION : underline line-through'>b</span> c",
            "a <font style=text-decoration-line:line-through!important><span>b</span></font> c",
            "<style><!-- /* } */ span.msoDel\n{text-decoration:line-through} --></style>\
             <span>a</span> <span class='x msoDel'>b</span> <i class=msoDel>c</i>",
            "<i>a</i> <u id=old><i>b</i></u> c<style>p, #old > i {text-decoration: line-through}</style>",
            "a <b><s></b>b</s> c",
        ] {
            assert_eq!(to_text(html), "a ⟦✗ b⟧ c", "{html}");
        }
    }

    #[test]
    fn a_mark_covers_each_line_of_its_element_and_no_other() {
        let struck = "style='text-decoration:line-through'";
        for (html, expected) in [
            (
                "anton-<del>17</del><ins>18</ins>".to_owned(),
                "anton-⟦✗ 17⟧18",
            ),
            ("<s>a b<br>c</s>".to_owned(), "⟦✗ a b⟧\n⟦✗ c⟧"),
            ("<p><s>a</p><p>b</s> c".to_owned(), "⟦✗ a⟧\n⟦✗ b⟧ c"),
            ("<pre><s>a\nb</s></pre>".to_owned(), "⟦✗ a⟧\n⟦✗ b⟧"),
            (format!("<p {struck}>a<p>b"), "⟦✗ a⟧\nb"),
            (format!("<ol><li {struck}>a<li>b</ol>"), "1. ⟦✗ a⟧\n2. b"),
            (
                format!("<table><tr {struck}><td>a<td>b<tr><td><s>c<td>d"),
                "⟦✗ a⟧ | ⟦✗ b⟧\n⟦✗ c⟧ | d",
            ),
            (
                "a<div style='display: none'>b</div><p hidden>c</p>d".to_owned(),
                "a\n⟦∅ b⟧\n⟦∅ c⟧\nd",
            ),
            (
                "<i title='text-decoration:line-through'>a</i>".to_owned(),
                "a",
            ),
        ] {
            assert_eq!(to_text(&html), expected, "{html}");
        }
    }

    #[test]
    fn lists_quotations_and_ticks_keep_their_signs() {
        for (html, expected) in [
            (
                "<ol start=3><li><p>a<li value=7>b<li></li><li>c</ol>d",
                "3. a\n7. b\n9. c\nd",
            ),
            (
                "<ol type=I><li>x<ol type=a start=26><li>y<li>z</ol><li>w</ol>",
                "I. x\n  z. y\n  aa. z\nII. w",
            ),
            (
                "<ol start=14 reversed style='list-style-type: lower-roman'><li>a<li>b",
                "xiv. a\nxiii. b",
            ),
            (
                "<ul><li>a</ul><ul style='list-style:none'><li>b</ul>",
                "• a\nb",
            ),
            ("No.<blockquote>a<br>b</blockquote>c", "No.\n> a\n> b\nc"),
            (
                "<input type=checkbox checked>a<input type=radio>b<input value=7>",
                "☒ a ☐ b 7",
            ),
            ("<sup>1</sup>203.0.113.6<sub>2</sub>", "^1 203.0.113.6↓2"),
            ("6<span style='vertical-align:super'>1</span>", "6^1"),
        ] {
            assert_eq!(to_text(html), expected, "{html}");
        }
    }

    #[test]
    fn the_text_says_if_it_may_lack_a_stroke_or_a_number() {
        for html in [
            "<style>li:nth-child(2) {text-decoration: line-through}</style>a".to_owned(),
            "<ol reversed><li>a</ol>".to_owned(),
            format!("{}<s>a", "<div>".repeat(1000)),
        ] {
            assert_eq!(to_text(&html), "⟦?⟧\na", "{html}");
        }
    }
}
