//! Tracks the open elements of an HTML document, and the formatting that text inherits from them.
//!
//! It follows a browser where end tags are left out or are in the wrong order.

use super::list::List;
use super::strokes::{Progress, Strokes, strikes_out};
use super::tag::{Tag, declares};
use crate::TextMark;

/// The maximum number of open elements, which bounds the work for each tag.
const MAX_DEPTH: usize = 256;
/// The elements that have no contents.
const VOID: [&str; 12] = [
    "area", "base", "br", "col", "embed", "hr", "img", "input", "link", "meta", "source", "wbr",
];
/// The elements that stay in effect until their own end tag, or until the end of their cell.
const FORMATTING: [&str; 12] = [
    "a", "b", "big", "code", "em", "font", "i", "s", "small", "strike", "strong", "u",
];
const TABLE_PARTS: [&str; 7] = ["table", "thead", "tbody", "tfoot", "tr", "td", "th"];

/// The formatting of an element's text.
#[derive(Clone, Copy, Default)]
pub(super) struct Format {
    pub(super) mark: Option<TextMark>,
    /// The number of quotations around the text.
    pub(super) quotes: usize,
    /// The number of lists around the text.
    pub(super) lists: usize,
    progress: Progress,
}

struct Element<'a> {
    name: &'a str,
    format: Format,
    /// The mark that the element has itself.
    mark: Option<TextMark>,
    /// Whether the element is set apart from the text that follows it.
    is_apart: bool,
    list: Option<List>,
}

/// The open elements, with the innermost last.
pub(super) struct Elements<'a> {
    open: Vec<Element<'a>>,
    strokes: Strokes,
    /// Whether the document has a stroke or a number that the text may lack.
    pub(super) has_lost_format: bool,
}

impl<'a> Elements<'a> {
    pub(super) fn new(strokes: Strokes) -> Self {
        Self {
            open: Vec::new(),
            has_lost_format: strokes.has_unread_rule,
            strokes,
        }
    }

    pub(super) fn format(&self) -> Format {
        self.open
            .last()
            .map(|element| element.format)
            .unwrap_or_default()
    }

    /// Opens an element. `is_block` says that it ends an open paragraph.
    pub(super) fn open(&mut self, tag: &Tag<'a>, is_block: bool, is_apart: bool) {
        match tag.name {
            "li" => self.close_within(&["li"], &["ol", "ul", "table"]),
            "dd" | "dt" => self.close_within(&["dd", "dt"], &["dl", "table"]),
            "td" | "th" => self.close_within(&["td", "th"], &["table"]),
            "tr" => self.close_within(&["tr"], &["table"]),
            _ => false,
        };
        if is_block {
            self.close_within(&["p"], &["table"]);
        }
        if VOID.contains(&tag.name) || !tag.name.starts_with(char::is_alphabetic) {
            return;
        }

        let mut format = self.format();
        let is_struck = self.strokes.advance(&mut format.progress, tag)
            || matches!(tag.name, "s" | "strike" | "del")
            || strikes_out(tag.style);
        let is_hidden = declares(tag.style, "display", "none")
            || declares(tag.style, "visibility", "hidden")
            || tag.attribute("hidden").is_some();
        let mark = if is_struck {
            Some(TextMark::StruckOut)
        } else {
            is_hidden.then_some(TextMark::Hidden)
        };
        let list = matches!(tag.name, "ol" | "ul").then(|| List::new(tag));

        if self.open.len() == MAX_DEPTH {
            self.has_lost_format |= mark.is_some() || list.is_some();
            return;
        }

        format.mark = format.mark.or(mark);
        format.quotes += usize::from(tag.name == "blockquote");
        format.lists += usize::from(list.is_some());
        self.open.push(Element {
            name: tag.name,
            format,
            mark,
            is_apart,
            list,
        });
    }

    /// Closes an element. Returns whether it is set apart from the text that follows it.
    pub(super) fn close(&mut self, name: &str) -> bool {
        self.close_within(&[name], &["table"])
    }

    /// Returns the marker of the list item that has just been opened.
    pub(super) fn next_marker(&mut self, item: &Tag<'_>) -> String {
        let list = self
            .open
            .iter_mut()
            .rev()
            .find_map(|element| element.list.as_mut());
        let marker = list.map_or(Some(String::new()), |list| list.next_marker(item));
        self.has_lost_format |= marker.is_none();
        marker.unwrap_or_default()
    }

    /// Closes the innermost element with one of `names`, unless one of `limits` lies within it.
    /// Returns whether it is set apart from the text that follows it.
    fn close_within(&mut self, names: &[&str], limits: &[&str]) -> bool {
        let is_found =
            |element: &Element<'_>| names.contains(&element.name) || limits.contains(&element.name);
        let Some(at) = self.open.iter().rposition(is_found) else {
            return false;
        };
        let Element { name, is_apart, .. } = self.open[at];
        if !names.contains(&name) {
            return false;
        }

        // The end of `<b>` in `<b><ol></b>` does not end the list, and that of `<p>` in
        // `<p><s></p>` does not end the stroke.
        let inner = self.open.split_off(at + 1);
        self.open.pop();
        for mut element in inner {
            let stays = FORMATTING.contains(&name)
                || (FORMATTING.contains(&element.name)
                    && element.mark.is_some()
                    && !TABLE_PARTS.contains(&name));
            if stays {
                let outer = self.format();
                element.format.mark = outer.mark.or(element.mark);
                element.format.quotes = outer.quotes + usize::from(element.name == "blockquote");
                element.format.lists = outer.lists + usize::from(element.list.is_some());
                self.open.push(element);
            }
        }
        is_apart
    }
}
