//! Lays out a letter or a form from plain text, so that a person can edit the text first.
//!
//! ```text
//! Example Messenger SAS     the first paragraph is the letterhead if a line of --- ends it
//! ---------------------
//! Your order                a line above a line of === is a heading
//! ==========
//! - a question              an item of a list
//! [x] a reason              a ticked box; [ ] is an empty one
//! ______________            a line to sign on
//! ```

use std::ops::Range;

use unicode_bidi::{Direction, get_base_direction};

use super::{BODY, Document, IndentedLines, PrintedPdf, WIDTH};

/// The marks that begin an item of a list, each with the sign that is printed for it.
const MARKS: [(&str, &str); 4] = [("- ", "–"), ("[x] ", "☒"), ("[X] ", "☒"), ("[ ] ", "☐")];
/// The space between the start of an item's sign and its text, in points.
const HANGING: f32 = 14.0;
/// The height of an empty line, in points.
const EMPTY_LINE: f32 = 9.0;
/// The room that a signature and the signatory's name need, in points.
const SIGNATURE: f32 = 80.0;
/// A paragraph starts on the next page unless it fits, or at least this many of its lines do.
const FIRST_LINES: usize = 4;
/// The most lines of a paragraph that move to the next page to stay with the signature.
const LAST_LINES: usize = 12;
/// The minimum length of a line to sign on. A blank that is filled in by hand is shorter.
const SIGNATURE_LINE: usize = 10;

/// Prints the text of a letter or a form. Its first heading is repeated at the foot of each page.
pub fn print_letter(text: &str) -> PrintedPdf {
    // Text that was pasted from a word processor has tabs and invisible hints for line breaks.
    let text = text
        .replace('\t', "    ")
        .replace(['\u{ad}', '\u{200b}', '\u{feff}'], "");
    let lines: Vec<&str> = text.trim_end().lines().map(str::trim_end).collect();
    let mut document = Document::new();

    let rule = lines
        .iter()
        .take_while(|line| !line.is_empty())
        .position(|line| is_rule(line, '-', 3));
    let (sender, body) = lines.split_at(rule.unwrap_or(0));
    let body = &body[usize::from(rule.is_some())..];
    let sender: Vec<String> = sender.iter().map(|line| (*line).to_owned()).collect();
    document.letterhead(&sender);

    let ending = closing_lines(body);
    let mut title = None;
    for (at, line) in body.iter().copied().enumerate() {
        if at == ending.start && !ending.is_empty() {
            let height: f32 = body[ending.clone()]
                .iter()
                .map(|line| document.height_of(line))
                .sum();
            document.keep_together(height + SIGNATURE);
        }

        if line.is_empty() {
            document.space(EMPTY_LINE);
        } else if body.get(at + 1).is_some_and(|next| is_rule(next, '=', 3)) {
            title.get_or_insert(line);
            document.heading(line);
        } else if is_rule(line, '_', SIGNATURE_LINE) {
            document.signature(&[]);
        } else if !is_rule(line, '=', 3) {
            document.letter_line(line);
        }
    }

    document.finish(title.unwrap_or_default())
}

fn is_rule(line: &str, sign: char, length: usize) -> bool {
    line.len() >= length && line.chars().all(|character| character == sign)
}

/// Returns the lines that stay on one page with the signature, so that it does not stand alone:
/// the last two that have text, with the start of their paragraph unless it is very long.
fn closing_lines(lines: &[&str]) -> Range<usize> {
    let signature = lines
        .iter()
        .rposition(|line| is_rule(line, '_', SIGNATURE_LINE))
        .unwrap_or(0);
    let start = (0..signature)
        .rev()
        .filter(|at| !lines[*at].is_empty())
        .nth(1)
        .unwrap_or(0);
    let before = lines[..start]
        .iter()
        .rev()
        .take(LAST_LINES)
        .position(|line| line.is_empty());
    start - before.unwrap_or(0)..signature
}

impl Document {
    /// Returns the height of one line of a letter's text, once it is broken to fit the page.
    fn height_of(&mut self, line: &str) -> f32 {
        self.lines(line, BODY, WIDTH).len() as f32 * BODY.leading()
    }

    /// Adds one line of a letter's text, broken to fit the page.
    fn letter_line(&mut self, line: &str) {
        let words = line.trim_start_matches(' ');
        let indent = ((line.len() - words.len()) as f32 * HANGING / 4.0).min(WIDTH / 2.0);
        let item = MARKS
            .iter()
            .find_map(|(mark, sign)| Some((*sign, words.strip_prefix(mark)?)));
        let (left, words) = item.map_or((indent, words), |(_, rest)| (indent + HANGING, rest));
        let lines = self.lines(words, BODY, WIDTH - left);

        // A line that ends with a colon stays with the start of what it introduces.
        let kept = lines.len().min(FIRST_LINES) + usize::from(words.ends_with(':'));
        self.keep_together(kept as f32 * BODY.leading());

        // A short line, such as a name in an address, stays with the lines around it.
        let is_flush_right = lines.len() > 1 && get_base_direction(words) == Direction::Rtl;
        let mut sign = item.map(|(sign, _)| (indent, self.lines(sign, BODY, HANGING)));
        for line in lines {
            let left = if is_flush_right {
                WIDTH - line.width() * BODY.size
            } else {
                left
            };

            let cells: Vec<IndentedLines> = sign
                .take()
                .into_iter()
                .chain([(left, vec![line])])
                .collect();
            self.row(&cells, BODY);
        }

        if item.is_some() {
            self.space(2.0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf::text_of;

    fn read(text: &str) -> String {
        let printed = print_letter(text);
        assert!(printed.escaped.is_empty(), "{:?}", printed.escaped);
        text_of(&printed.bytes).expect("a PDF of this crate")
    }

    #[test]
    fn marks_become_layout_and_pasted_text_is_tidied() {
        let text = "Sender\r\n---\r\n\r\nSubject\r\n===\r\n[x] An\u{ad}ord\tnung\r\n\r\n____________\r\nZoë\r\n";
        assert_eq!(
            read(text),
            "Sender\nSubject\n☒\nAnord    nung\nZoë\nSubject\n1 / 1\n"
        );
        for odd in ["", "---", "===\n===", "____________"] {
            assert!(read(odd).ends_with("1 / 1\n"), "{odd}");
        }
    }

    #[test]
    fn a_signature_never_stands_alone_on_a_page() {
        for lines in 44..56 {
            for ending in ["\nLast\n\nYours,\n\n\n", "Last\nYours,\n\n"] {
                let text = "Line\n".repeat(lines) + ending + "____________\nZoë\n";
                assert!(read(&text).contains("Last\nYours,\nZoë\n"), "{lines}");
            }
        }
    }
}
