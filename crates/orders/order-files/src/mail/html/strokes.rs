//! Finds the rules of a style sheet that strike text out, and matches them against elements.
//!
//! A selector may have names, classes and ids, and may name an element's ancestors.

use super::tag::{Tag, declares};

/// The maximum number of selectors that are matched against each element.
const MAX_SELECTORS: usize = 16;
/// The maximum length of a selector.
const MAX_SELECTOR_BYTES: usize = 128;

/// For each selector, the number of its steps that an element and its ancestors match.
pub(super) type Progress = [u8; MAX_SELECTORS];

/// The selectors of a document's rules that strike text out.
#[derive(Default)]
pub(super) struct Strokes {
    /// The steps of each selector, from the outermost ancestor to the element.
    selectors: Vec<Vec<String>>,
    /// Whether a rule that strikes text out was not understood.
    pub(super) has_unread_rule: bool,
}

impl Strokes {
    /// Reads all `style` elements of a document in lower case. They also apply to earlier text.
    pub(super) fn read(html: &str) -> Self {
        let mut strokes = Self::default();
        for element in html.split("<style").skip(1) {
            let (_, sheet) = element.split_once('>').unwrap_or_default();
            let (sheet, _) = sheet.split_once("</style").unwrap_or((sheet, ""));
            for rule in without_comments(sheet).split('}') {
                if let Some((selectors, declarations)) = rule.rsplit_once('{')
                    && strikes_out(declarations)
                {
                    selectors
                        .split(',')
                        .for_each(|selector| strokes.add(selector));
                }
            }
        }
        strokes
    }

    fn add(&mut self, selector: &str) {
        let selector = selector.trim();
        let is_simple =
            |sign: char| sign.is_alphanumeric() || sign.is_whitespace() || "-_.#>".contains(sign);
        if selector.len() > MAX_SELECTOR_BYTES
            || !selector.chars().all(is_simple)
            || self.selectors.len() == MAX_SELECTORS
        {
            self.has_unread_rule = true;
            return;
        }

        // A browser supplies these elements if the document leaves them out.
        let steps: Vec<String> = selector
            .split(|sign: char| sign.is_whitespace() || sign == '>')
            .filter(|step| !["", "html", "body", "tbody"].contains(step))
            .map(str::to_owned)
            .collect();
        if steps.is_empty() {
            self.has_unread_rule = true;
        } else if !self.selectors.contains(&steps) {
            self.selectors.push(steps);
        }
    }

    /// Advances the `progress` of an element's parent to that of the element. Returns whether a
    /// selector then matches.
    pub(super) fn advance(&self, progress: &mut Progress, tag: &Tag<'_>) -> bool {
        if self.selectors.is_empty() {
            return false;
        }

        let [classes, id] = ["class", "id"].map(|name| tag.attribute(name).unwrap_or_default());
        let is_match = |step: &String| {
            let mut words = step.split(['.', '#']);
            let name = words.next().unwrap_or_default();
            (name.is_empty() || name == tag.name)
                && step.matches(['.', '#']).zip(words).all(|(sign, word)| {
                    let values = if sign == "." { classes } else { id };
                    values
                        .split_ascii_whitespace()
                        .any(|value| value.eq_ignore_ascii_case(word))
                })
        };

        let mut is_struck = false;
        for (steps, done) in self.selectors.iter().zip(progress) {
            if steps.get(usize::from(*done)).is_some_and(is_match) {
                *done += 1;
                is_struck |= usize::from(*done) == steps.len();
            }
        }
        is_struck
    }
}

/// Returns whether CSS declarations draw a line through the text.
pub(super) fn strikes_out(declarations: &str) -> bool {
    declares(declarations, "text-decoration", "line-through")
}

/// Removes CSS comments, and the marks of the HTML comment in which Outlook wraps a style sheet.
fn without_comments(sheet: &str) -> String {
    let mut text = String::new();
    let mut rest = sheet;
    while let Some((before, comment)) = rest.split_once("/*") {
        text += before;
        (_, rest) = comment.split_once("*/").unwrap_or_default();
    }
    (text + rest).replace("<!--", " ").replace("-->", " ")
}
