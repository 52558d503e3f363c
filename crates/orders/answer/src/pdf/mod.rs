//! Lays out text and tables on A4 pages and writes them as a PDF with embedded fonts.
//!
//! ```text
//! text -> escape: replace what cannot be printed -> font: break lines, order and shape glyphs -> pages -> embed the fonts
//! ```
//! The same calls give the same bytes, because the file contains no time and no random id.

mod embed;
mod escape;
mod extract;
mod faces;
mod font;
mod letter;
mod table;

use std::collections::BTreeSet;
use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};

use embed::UsedGlyphs;
use escape::escape;
pub use escape::warning;
pub use extract::text_of;
use faces::{Font, Weight};
use font::Line;
pub use letter::print_letter;
pub(crate) use table::{Cell, Paragraph};

// All lengths are in points.
const PAGE_WIDTH: f32 = 595.0;
const PAGE_HEIGHT: f32 = 842.0;
const MARGIN: f32 = 60.0;
/// The margin at the top and the bottom of an answer's pages.
const ANSWER_MARGIN: f32 = 50.0;
/// The width between the margins.
pub(crate) const WIDTH: f32 = PAGE_WIDTH - 2.0 * MARGIN;
/// The space between two columns.
const GUTTER: f32 = 8.0;
/// The width of the labels in [`Document::facts`].
const LABEL_WIDTH: f32 = 160.0;
/// The maximum number of lines of a heading that is repeated on a further page.
const CONTINUATION_LINES: usize = 12;

const BODY: Style = Style::new(Weight::Regular, 9.5);
const HEADING: Style = Style::new(Weight::Bold, 10.5);
const TITLE: Style = Style::new(Weight::Bold, 13.0);
const SMALL: Style = Style::new(Weight::Regular, 8.5);
/// The text of an annex.
const COMPACT: Style = Style::compact(Weight::Regular, 9.0);

/// A finished PDF.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PrintedPdf {
    /// The file.
    pub bytes: Vec<u8>,
    /// The characters that the PDF cannot show, and prints as Unicode code points instead; see
    /// [`warning`].
    pub escaped: BTreeSet<char>,
}

/// Prints plain text. Indented lines stay indented when they are broken.
pub fn print(text: &str, title: &str) -> PrintedPdf {
    let mut document = Document::new();
    document.text(text);
    document.finish(title)
}

/// Prints plain text as [`print()`] does, and returns only the file.
pub fn on_pages(text: &str, title: &str) -> Vec<u8> {
    print(text, title).bytes
}

#[derive(Clone, Copy)]
struct Style {
    weight: Weight,
    size: f32,
    /// The distance between lines, as a multiple of the size.
    spacing: f32,
    /// The space below a paragraph.
    gap: f32,
}

impl Style {
    const fn new(weight: Weight, size: f32) -> Self {
        Self {
            weight,
            size,
            spacing: 1.4,
            gap: 7.0,
        }
    }

    const fn compact(weight: Weight, size: f32) -> Self {
        Self {
            spacing: 1.2,
            gap: 3.0,
            ..Self::new(weight, size)
        }
    }

    fn leading(self) -> f32 {
        self.size * self.spacing
    }
}

/// A distance from the left margin, and the lines of text that start there.
type IndentedLines = (f32, Vec<Line>);

/// A PDF document under construction. Content is added from top to bottom, page by page.
pub(crate) struct Document {
    full_pages: Vec<Content>,
    page: Content,
    /// The height at which the next content is drawn, in points above the bottom of the page.
    top: f32,
    /// The glyphs of each font in use. Pages refer to a font by its position here.
    glyphs: Vec<UsedGlyphs>,
    escaped: BTreeSet<char>,
    /// The margin at the top and the bottom of each page.
    margin: f32,
    /// The style of running text.
    body: Style,
    /// The heading with which the current section goes on after a page break.
    continuation: Option<String>,
}

impl Document {
    pub(crate) fn new() -> Self {
        Self::with_margin(MARGIN)
    }

    /// Starts an answer, whose pages hold more than those of other letters.
    pub(crate) fn for_answer() -> Self {
        Self::with_margin(ANSWER_MARGIN)
    }

    fn with_margin(margin: f32) -> Self {
        Self {
            full_pages: Vec::new(),
            page: Content::new(),
            top: PAGE_HEIGHT - margin,
            margin,
            glyphs: Weight::ALL
                .map(|weight| UsedGlyphs::new(weight.font()))
                .into(),
            escaped: BTreeSet::new(),
            body: BODY,
            continuation: None,
        }
    }

    /// Sets the following text in the smaller type of an annex.
    pub(crate) fn use_compact_type(&mut self) {
        self.body = COMPACT;
    }

    /// Returns the height of the content that `add` adds, or that of a page if it needs more.
    pub(crate) fn measure(&self, add: impl FnOnce(&mut Self)) -> f32 {
        let mut trial = Self {
            body: self.body,
            ..Self::with_margin(self.margin)
        };
        add(&mut trial);
        let bottom = if trial.full_pages.is_empty() {
            trial.top
        } else {
            self.margin
        };
        PAGE_HEIGHT - self.margin - bottom
    }

    /// Adds content on one page, unless it is longer than that.
    pub(crate) fn together(&mut self, add: impl Fn(&mut Self)) {
        self.keep_together(self.measure(&add));
        add(self);
    }

    /// Adds content below a heading. Each further page that it needs starts with `continuation`.
    pub(crate) fn section(
        &mut self,
        heading: &str,
        continuation: &str,
        add: impl FnOnce(&mut Self),
    ) {
        self.keep_together(110.0);
        self.heading(heading);
        self.continued_as(continuation, add);
    }

    /// Adds content, and starts each further page that it needs with the heading `continuation`.
    pub(crate) fn continued_as(&mut self, continuation: &str, add: impl FnOnce(&mut Self)) {
        let outer = self.continuation.replace(continuation.to_owned());
        add(self);
        self.continuation = outer;
    }

    /// Adds the sender's name and address above a rule. Adds nothing if there are no lines.
    pub(crate) fn letterhead(&mut self, lines: &[String]) {
        let Some((name, address)) = lines.split_first() else {
            return;
        };
        self.block(name, TITLE, 0.0);
        for line in address {
            self.block(line, SMALL, 0.0);
        }
        self.space(4.0);
        self.rule(WIDTH, 0.8);
        self.space(18.0);
    }

    /// Adds the title of a part of the document.
    pub(crate) fn title(&mut self, text: &str) {
        self.keep_together(110.0);
        self.block(text, TITLE, 0.0);
        self.space(6.0);
    }

    /// Adds a heading, on the same page as the lines that follow it.
    pub(crate) fn heading(&mut self, text: &str) {
        self.keep_together(80.0);
        self.space(4.0);
        self.block(text, HEADING, 0.0);
        self.space(3.0);
    }

    /// Adds plain text, line by line.
    pub(crate) fn text(&mut self, text: &str) {
        for line in text.lines() {
            let words = line.trim_start_matches(' ');
            let indent = (line.len() - words.len()) as f32 * self.body.size / 3.0;
            self.block(words, self.body, indent.min(WIDTH / 2.0));
        }
    }

    /// Adds text with space below it.
    pub(crate) fn paragraph(&mut self, text: &str) {
        self.text(text);
        self.space(self.body.gap);
    }

    /// Adds labels with their values. Each value has its own writing direction.
    pub(crate) fn facts(&mut self, facts: &[(&str, String)]) {
        for (label, value) in facts {
            let widths = [LABEL_WIDTH, WIDTH - LABEL_WIDTH];
            let cells = self.cells(&widths, [*label, value.as_str()], self.body);
            self.row(&cells, self.body);
        }
        self.space(self.body.gap);
    }

    /// Adds room to sign, and a line with these texts below it.
    pub(crate) fn signature(&mut self, below: &[String]) {
        self.space(30.0);
        self.rule(220.0, 0.5);
        self.space(2.0);
        for line in below {
            self.block(line, self.body, 0.0);
        }
    }

    /// Leaves vertical space.
    pub(crate) fn space(&mut self, height: f32) {
        self.top -= height;
    }

    /// Starts a new page unless this one has at least `height` points left.
    pub(crate) fn keep_together(&mut self, height: f32) {
        if self.top - height < self.margin {
            self.new_page();
        }
    }

    /// Starts a new page unless this one is empty.
    pub(crate) fn new_page(&mut self) {
        if self.top < PAGE_HEIGHT - self.margin {
            let full = std::mem::replace(&mut self.page, Content::new());
            self.full_pages.push(full);
            self.top = PAGE_HEIGHT - self.margin;
            if let Some(heading) = self.continuation.take() {
                // A heading of any length must leave room for the content.
                let mut lines = self.lines(&heading, HEADING, WIDTH);
                lines.truncate(CONTINUATION_LINES);
                self.row(&[(0.0, lines)], HEADING);
                self.space(3.0);
                self.continuation = Some(heading);
            }
        }
    }

    /// Returns the unprintable characters that have been replaced with their Unicode code points so
    /// far.
    pub(crate) fn escaped(&self) -> &BTreeSet<char> {
        &self.escaped
    }

    /// Writes the file. The foot of every page has the title and the page's number.
    pub(crate) fn finish(mut self, title: &str) -> PrintedPdf {
        let mut pages = std::mem::take(&mut self.full_pages);
        pages.push(std::mem::replace(&mut self.page, Content::new()));
        let count = pages.len();
        let foot = self.lines(title, SMALL, WIDTH - 80.0);
        let mut pdf = Pdf::new();
        let mut next = Ref::new(1);
        let [catalog, tree, info] = [(); 3].map(|()| next.bump());

        // Every page lists all fonts, including those that only the foot uses.
        for glyph in &foot[0].glyphs {
            self.font_index(glyph.font);
        }

        let fonts: Vec<Ref> = self.glyphs.iter().map(|_| next.bump()).collect();
        let names: Vec<String> = (0..fonts.len()).map(font_resource_name).collect();
        let mut ids = Vec::new();
        for (number, page) in (1..).zip(pages) {
            self.page = page;
            let baseline = MARGIN - 24.0;
            self.draw(&foot[0], SMALL, MARGIN, baseline);

            let counter = Line::new(&format!("{number} / {count}"), SMALL.weight);
            let left = MARGIN + WIDTH - counter.width() * SMALL.size;
            self.draw(&counter, SMALL, left, baseline);

            let [id, content] = [(); 2].map(|()| next.bump());
            let mut written = pdf.page(id);
            written.media_box(Rect::new(0.0, 0.0, PAGE_WIDTH, PAGE_HEIGHT));
            written.parent(tree).contents(content);

            let named = names.iter().map(|name| Name(name.as_bytes()));
            written
                .resources()
                .fonts()
                .pairs(named.zip(fonts.iter().copied()));
            written.finish();

            let drawn = std::mem::replace(&mut self.page, Content::new()).finish();
            pdf.stream(content, &compress(&drawn))
                .filter(Filter::FlateDecode);
            ids.push(id);
        }

        for (glyphs, id) in self.glyphs.iter().zip(fonts) {
            glyphs.embed(&mut pdf, id, &mut next);
        }

        pdf.pages(tree).count(count as i32).kids(ids);
        pdf.catalog(catalog).pages(tree);
        pdf.document_info(info).title(TextStr(title));
        PrintedPdf {
            bytes: pdf.finish(),
            escaped: self.escaped,
        }
    }

    fn block(&mut self, text: &str, style: Style, indent: f32) {
        let lines = self.lines(text, style, WIDTH - indent);
        self.row(&[(indent, lines)], style);
    }

    /// Breaks a text into at least one line.
    fn lines(&mut self, text: &str, style: Style, width: f32) -> Vec<Line> {
        let text = escape(text, &mut self.escaped);
        font::break_lines(&text, style.weight, width / style.size)
    }

    fn cells<const N: usize>(
        &mut self,
        widths: &[f32; N],
        texts: [&str; N],
        style: Style,
    ) -> Vec<IndentedLines> {
        let mut left = 0.0;
        let mut cells = Vec::new();
        for (width, text) in widths.iter().zip(texts) {
            cells.push((left, self.lines(text, style, width - GUTTER)));
            left += width;
        }
        cells
    }

    /// Draws cells side by side, and continues on the next page if necessary.
    fn row(&mut self, cells: &[IndentedLines], style: Style) {
        for number in 0..line_count(cells) {
            self.keep_together(style.leading());
            for (left, lines) in cells {
                if let Some(line) = lines.get(number) {
                    self.draw(line, style, MARGIN + left, self.top - style.size);
                }
            }
            self.space(style.leading());
        }
    }

    fn rule(&mut self, width: f32, thickness: f32) {
        self.page
            .set_line_width(thickness)
            .move_to(MARGIN, self.top)
            .line_to(MARGIN + width, self.top)
            .stroke();
    }

    /// Returns the position of a font among those in use, and adds the font if it is new.
    fn font_index(&mut self, font: Font) -> usize {
        let known = self.glyphs.iter().position(|used| used.font == font);
        known.unwrap_or_else(|| {
            self.glyphs.push(UsedGlyphs::new(font));
            self.glyphs.len() - 1
        })
    }

    /// Draws the following text in `font`, and returns its position among the fonts in use.
    fn set_font(&mut self, font: Font, size: f32) -> usize {
        let place = self.font_index(font);
        self.page
            .set_font(Name(font_resource_name(place).as_bytes()), size);
        place
    }

    fn draw(&mut self, line: &Line, style: Style, left: f32, baseline: f32) {
        self.page.begin_text();
        let mut place = self.set_font(style.weight.font(), style.size);
        let mut pen = 0.0;
        for run in line
            .glyphs
            .chunk_by(|a, b| a.is_plain && b.is_plain && a.font == b.font)
        {
            if self.glyphs[place].font != run[0].font {
                place = self.set_font(run[0].font, style.size);
            }

            let used = &mut self.glyphs[place];
            let x = left + (pen + run[0].offset[0]) * style.size;
            let y = baseline + run[0].offset[1] * style.size;
            let codes: Vec<u8> = run
                .iter()
                .flat_map(|glyph| used.code(glyph).to_be_bytes())
                .collect();
            self.page
                .set_text_matrix([1.0, 0.0, 0.0, 1.0, x, y])
                .show(Str(&codes));
            pen += run.iter().map(|glyph| glyph.advance).sum::<f32>();
        }

        self.page.end_text();
    }
}

/// Returns the name by which pages refer to the font at this position.
fn font_resource_name(place: usize) -> String {
    format!("F{place}")
}

fn line_count(cells: &[IndentedLines]) -> usize {
    let counts = cells.iter().map(|(_, lines)| lines.len());
    counts.max().unwrap_or(0)
}

fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
    encoder
        .write_all(bytes)
        .and_then(|()| encoder.finish())
        .expect("writing to memory does not fail")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> String {
        text_of(&on_pages(text, "title")).expect("a PDF of this crate")
    }

    #[test]
    fn latin_greek_and_cyrillic_text_is_read_back_as_given() {
        for text in [
            "Łukasz Żółć, Nguyễn, İğdır – 5 €",
            "ΑΒΜ Δ26/4711",
            "Иван, Петр, Їжак",
            "e\u{301} (office) \\ <script>",
        ] {
            assert_eq!(read(text), format!("{text}\ntitle\n1 / 1\n"));
        }
    }

    #[test]
    fn asian_and_african_scripts_are_read_back_as_given() {
        let text = "王伟 さくら 김민준 दिल्ली ঢাকা ਪੰਜਾਬ ગુજરાત ଓଡ଼ିଶା சென்னை తెలుగు ಕನ್ನಡ\n\
                    കേരളം කොළඹ กรุงเทพ ភ្នំពេញ ရန်ကုန် ལྷ་ས አዲስ";
        assert_eq!(read(text), format!("{text}\ntitle\n1 / 1\n"));
        assert!(print("ہائی کورٹ މާލެ", "王").escaped.is_empty());
    }

    #[test]
    fn missing_characters_become_distinct_escapes() {
        let printed = print("𓀀 𓀁", "title");
        assert_eq!(printed.escaped, BTreeSet::from(['𓀀', '𓀁']));
        let text = text_of(&printed.bytes).expect("a PDF of this crate");
        assert!(text.starts_with("[U+13000] [U+13001]\n"), "{text}");
    }

    #[test]
    fn long_text_continues_on_the_next_page_without_loss() {
        let text = read(&"Zustellung an die Behörde ".repeat(400));
        assert_eq!(text.matches("Behörde").count(), 400);
        assert!(text.contains("\n2 / 3\n"), "{text}");
    }

    #[test]
    fn only_the_glyphs_in_use_are_embedded() {
        assert!(on_pages("Иван 王", "title").len() < 30_000);
    }
}
