//! Converts the HTML of an e-mail to plain text, in which cells and blocks stay apart.
//!
//! An IP address that runs into the next cell would read as a different address.

use mail_parser::decoders::html::add_html_token;

/// The elements that a browser puts on lines of their own, apart from tables.
const BLOCKS: &str = "address article aside blockquote body button caption center dd details dialog dir div dl dt \
                      fieldset figcaption figure footer form h1 h2 h3 h4 h5 h6 header hgroup hr legend li main \
                      menu nav ol option p pre section select summary textarea ul";
/// The elements whose contents a browser does not show.
const HIDDEN: [&str; 4] = ["script", "style", "template", "title"];
/// The length of the longest character reference, such as `&amp;`.
const MAX_REFERENCE_BYTES: usize = 34;

/// Returns the text of an HTML document. Each row of a table is a line, with `|` between its cells.
/// A link's address follows its text, which may name another one.
pub(super) fn to_text(html: &str) -> String {
    let lower = html.to_ascii_lowercase();
    let after = |from: usize, end: &str| lower[from..].find(end).map(|at| from + at + end.len());
    let mut writer = Writer::default();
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
            let tag = &rest[..length];
            let mut words =
                tag.split(|character: char| character.is_ascii_whitespace() || character == '/');
            let name = words.find(|word| !word.is_empty()).unwrap_or_default();

            let opens = !tag.starts_with('/');
            if opens && HIDDEN.contains(&name) && !tag.ends_with('/') {
                after(inside, &format!("</{name}"))
                    .and_then(|end| after(end, ">"))
                    .unwrap_or(html.len())
            } else {
                if name == "a" {
                    writer.end_link();
                    let address = link_address(&html[inside..inside + length]).filter(|_| opens);
                    writer.link = address.map(|address| (writer.text.len(), address.to_owned()));
                }
                writer.tag(name, opens, is_styled_as_box(tag));
                inside + length + 1
            }
        } else {
            at = inside - 1;
            break;
        };
    }

    writer.write(&html[at..]);
    writer.end_link();
    writer.text
}

/// Returns the value of a tag's first `href`, unless it points into the document itself.
fn link_address(tag: &str) -> Option<&str> {
    let is_gap = |letter: char| letter.is_ascii_whitespace() || letter == '/';
    let mut rest = tag;
    while !rest.is_empty() {
        let name_end = rest.find(|letter| is_gap(letter) || letter == '=');
        let (name, after) = rest.split_at(name_end.unwrap_or(rest.len()));
        rest = after;

        if let Some(value) = after.trim_ascii_start().strip_prefix('=') {
            let value = value.trim_ascii_start();
            let (value, after) = match value.chars().next() {
                Some(quote @ ('"' | '\'')) => value[1..].split_once(quote)?,
                _ => value
                    .split_once(|letter: char| letter.is_ascii_whitespace())
                    .unwrap_or((value, "")),
            };

            if name.eq_ignore_ascii_case("href") {
                let address = value.trim();
                return (!address.is_empty() && !address.starts_with('#')).then_some(address);
            }

            rest = after;
        }

        rest = rest.trim_start_matches(is_gap);
    }

    None
}

/// Returns the position of the `>` that ends a tag. One in a quoted value does not.
fn tag_length(tag: &str) -> Option<usize> {
    let mut quote = None;
    let mut previous = b' ';
    tag.bytes().position(|byte| {
        if quote == Some(byte) {
            quote = None;
        } else if quote.is_none() && previous == b'=' && matches!(byte, b'"' | b'\'') {
            quote = Some(byte);
        }
        if !byte.is_ascii_whitespace() {
            previous = byte;
        }
        quote.is_none() && byte == b'>'
    })
}

/// Returns whether a tag's style sets its element apart from the text around it.
fn is_styled_as_box(tag: &str) -> bool {
    tag.split("display:").skip(1).any(|value| {
        let value = value.trim_start();
        ["block", "flex", "grid", "inline-", "list-item", "table"]
            .iter()
            .any(|kind| value.starts_with(kind))
    })
}

/// Builds the text. A separator is only written when more text follows it.
#[derive(Default)]
struct Writer {
    text: String,
    separator: Option<char>,
    /// Whether the current row of a table has a cell.
    row_has_cell: bool,
    /// Whether the current cell has no text yet, so that a block in it needs no new line.
    is_cell_empty: bool,
    /// Whether whitespace is kept as it is.
    is_preformatted: bool,
    /// The open `span` elements, with `true` for each that is styled as a box.
    spans: Vec<bool>,
    /// The position at which the text of the open link begins, and its address.
    link: Option<(usize, String)>,
}

impl Writer {
    /// Writes the address of the open link, unless that is the link's text.
    fn end_link(&mut self) {
        let Some((start, address)) = self.link.take() else {
            return;
        };
        let shown = self.text[start..].trim();
        if shown != address.strip_prefix("mailto:").unwrap_or(&address) {
            let separator = self.separator.take();
            self.write(&format!(" <{address}>"));
            self.separator = separator;
        }
    }

    fn tag(&mut self, name: &str, opens: bool, mut is_box: bool) {
        match name {
            "pre" => self.is_preformatted = opens,
            "span" if opens => self.spans.push(is_box),
            "span" => is_box = self.spans.pop().unwrap_or_default(),
            _ => {}
        }

        match name {
            "td" | "th" if opens => {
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
            "br" => self.text.push('\n'),
            // The number of a footnote must not become a digit of the value before it.
            "sup" if opens => self.write("^"),
            _ if self.is_cell_empty => {}
            _ if BLOCKS.split(' ').any(|block| block == name) => self.separator = Some('\n'),
            _ if is_box || name == "img" => self.separator = self.separator.or(Some(' ')),
            _ => {}
        }
    }

    /// Writes a separator, unless the text is already separated.
    fn separate(&mut self, separator: char) {
        if !self.text.is_empty() && !self.text.ends_with(['\n', separator]) {
            self.text.push(separator);
        }
    }

    fn write(&mut self, mut text: &str) {
        while let Some(first) = text.chars().next() {
            let mut length = first.len_utf8();
            if first.is_ascii_whitespace() && !self.is_preformatted {
                self.separator = self.separator.or(Some(' '));
            } else {
                if let Some(separator) = self.separator.take() {
                    self.separate(separator);
                }
                self.is_cell_empty = false;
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
}
