//! Lays out tables. A table repeats its head on every page, and a row that runs over a page repeats
//! its first cell.

use std::collections::VecDeque;

use super::faces::Weight;
use super::font::Line;
use super::{Document, GUTTER, MARGIN, Style, WIDTH};

/// How much smaller the type of a table is than that of the text around it, in points.
const SMALLER: f32 = 1.0;
/// The space above and below the text of a row.
const PADDING: f32 = 2.0;
/// The space between two paragraphs of a cell.
const PARAGRAPH_GAP: f32 = 2.5;
/// The space above a bold paragraph, which starts a new subject.
const BOLD_GAP: f32 = 6.0;
/// A row up to this height moves to the next page as a whole. A taller one starts where it is.
const MAX_UNBROKEN_ROW: f32 = 160.0;
/// The room that a further tier of a row needs to start on the same page.
const MIN_TIER_START: f32 = 40.0;

/// One paragraph of a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Paragraph {
    Plain(String),
    Bold(String),
}

/// The paragraphs of a cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cell(pub(crate) Vec<Paragraph>);

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self(vec![Paragraph::Plain(text)])
    }
}

/// A line of a cell, with the space above it.
struct CellLine {
    gap: f32,
    line: Line,
    style: Style,
}

/// The lines of a cell that have yet to be drawn.
struct Column {
    left: f32,
    lines: VecDeque<CellLine>,
}

impl Column {
    fn height(&self) -> f32 {
        self.lines
            .iter()
            .map(|line| line.gap + line.style.leading())
            .sum()
    }
}

fn row_height(columns: &[Column]) -> f32 {
    columns.iter().map(Column::height).fold(0.0, f32::max) + 2.0 * PADDING
}

impl Document {
    /// Adds a table with columns of these widths.
    pub(crate) fn table<const N: usize>(
        &mut self,
        widths: [f32; N],
        heads: [&str; N],
        rows: impl Iterator<Item = [impl Into<Cell>; N]>,
    ) {
        self.table_before(
            0.0,
            widths,
            heads,
            rows.map(|row| vec![row.map(Into::into)]),
        );
    }

    /// Adds a table whose last row stays on one page with the `following` points of content. A row
    /// consists of tiers of cells, which stand below each other without a rule between them.
    pub(crate) fn table_before<const N: usize>(
        &mut self,
        following: f32,
        widths: [f32; N],
        heads: [&str; N],
        rows: impl Iterator<Item = Vec<[Cell; N]>>,
    ) {
        let heads = heads.map(|head| Cell(vec![Paragraph::Bold(head.to_owned())]));
        let head_height = row_height(&self.columns(&widths, &heads));
        let mut rows = rows.peekable();
        let mut needs_head = true;
        while let Some(row) = rows.next() {
            let tiers: Vec<_> = row
                .iter()
                .map(|cells| self.columns(&widths, cells))
                .collect();
            let height: f32 = tiers.iter().map(|tier| row_height(tier)).sum();
            let after = rows.peek().map_or(following, |_| 0.0);
            let needed = height.min(MAX_UNBROKEN_ROW) + after;
            if needs_head || self.top - needed < self.margin {
                self.keep_together(head_height + needed);
                self.add_head(&widths, &heads);
                needs_head = false;
            }

            for (number, mut columns) in tiers.into_iter().enumerate() {
                // A further tier does not start in the last lines of a page, which could split its
                // label.
                let start = row_height(&columns).min(MIN_TIER_START) - PADDING;
                if number == 0 || self.top - start >= self.margin {
                    self.draw_cells(&mut columns);
                }

                while columns.iter().any(|column| !column.lines.is_empty()) {
                    self.rule(WIDTH, 0.15);
                    self.new_page();
                    self.add_head(&widths, &heads);
                    if columns[0].lines.is_empty() {
                        self.repeat_first_cell(&mut columns, &widths, &row[0][0]);
                    }
                    self.draw_cells(&mut columns);
                }
            }

            self.rule(WIDTH, 0.15);
        }

        self.space(self.body.gap + 3.0);
    }

    fn add_head(&mut self, widths: &[f32], heads: &[Cell]) {
        let mut columns = self.columns(widths, heads);
        self.draw_cells(&mut columns);
        self.rule(WIDTH, 0.6);
    }

    /// Puts the first cell beside or above the rest of its row, unless it is too long to be
    /// repeated.
    fn repeat_first_cell(&mut self, columns: &mut [Column], widths: &[f32], cell: &Cell) {
        let own_room = widths[0] - GUTTER;
        let stands_above = widest_word(cell, self.body) > own_room;
        let first = self.column(cell, 0.0, if stands_above { WIDTH } else { own_room });
        if first.height() > MAX_UNBROKEN_ROW {
            return;
        }
        if stands_above {
            for line in columns
                .iter_mut()
                .filter_map(|column| column.lines.front_mut())
            {
                line.gap = first.height();
            }
        }
        columns[0] = first;
    }

    /// Breaks the cells of a row into lines. An address or an account must not be broken, so a
    /// first cell with a word that is too wide for its column stands above the other cells.
    fn columns(&mut self, widths: &[f32], cells: &[Cell]) -> Vec<Column> {
        let mut columns = Vec::new();
        let mut left = 0.0;
        let mut drop = 0.0;
        for (width, cell) in widths.iter().zip(cells) {
            let is_last = columns.len() + 1 == widths.len();
            let own_room = if is_last { *width } else { width - GUTTER };
            let stands_above = columns.is_empty() && widest_word(cell, self.body) > own_room;
            let room = if stands_above { WIDTH } else { own_room };
            let mut column = self.column(cell, left, room);
            if stands_above {
                drop = column.height().min(MAX_UNBROKEN_ROW / 2.0);
            } else if let Some(first) = column.lines.front_mut() {
                first.gap = drop;
            }

            columns.push(column);
            left += width;
        }

        columns
    }

    fn column(&mut self, cell: &Cell, left: f32, room: f32) -> Column {
        let mut lines = VecDeque::new();
        for paragraph in &cell.0 {
            let (text, style) = paragraph.styled(self.body);
            let mut gap = match paragraph {
                _ if lines.is_empty() => 0.0,
                Paragraph::Plain(_) => PARAGRAPH_GAP,
                Paragraph::Bold(_) => BOLD_GAP,
            };
            for line in self.lines(text, style, room) {
                let gap = std::mem::take(&mut gap);
                lines.push_back(CellLine { gap, line, style });
            }
        }
        Column { left, lines }
    }

    /// Draws as much of a tier as fits on this page, cell by cell.
    fn draw_cells(&mut self, columns: &mut [Column]) {
        let start = self.top - PADDING;
        let mut lowest = start;
        for column in columns {
            let mut top = start;

            // The rule may lie in the margin, so rounding never leaves a measured row unfinished.
            while let Some(next) = column.lines.front()
                && top - next.gap - next.style.leading() >= self.margin
            {
                top -= next.gap;
                let baseline = top - next.style.size;
                self.draw(&next.line, next.style, MARGIN + column.left, baseline);
                top -= next.style.leading();
                column.lines.pop_front();
            }

            lowest = lowest.min(top);
        }

        self.top = lowest - PADDING;
    }
}

impl Paragraph {
    /// Returns the text, and its style in a document whose running text has the style `body`.
    fn styled(&self, body: Style) -> (&str, Style) {
        let (text, weight) = match self {
            Self::Plain(text) => (text, Weight::Regular),
            Self::Bold(text) => (text, Weight::Bold),
        };
        (text.as_str(), Style::compact(weight, body.size - SMALLER))
    }
}

fn widest_word(cell: &Cell, body: Style) -> f32 {
    let mut widest: f32 = 0.0;
    for paragraph in &cell.0 {
        let (text, style) = paragraph.styled(body);
        for word in text.split(' ') {
            widest = widest.max(Line::new(word, style.weight).width() * style.size);
        }
    }
    widest
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf::text_of;

    fn read(document: Document) -> String {
        text_of(&document.finish("title").bytes).expect("a PDF of this crate")
    }

    #[test]
    fn a_table_repeats_its_head_and_its_owner_on_every_page() {
        let mut document = Document::new();
        document.section("ada", "ada (continued)", |document| {
            let rows = (0..100).map(|number| [format!("row {number}")]);
            document.table([WIDTH], ["Head"], rows);
        });
        document.new_page();
        document.text("end");
        let text = read(document);
        assert_eq!(text.matches("row ").count(), 100);
        assert_eq!(text.matches("ada (continued)\nHead\nrow ").count(), 2);
        assert!(text.ends_with("3 / 4\nend\ntitle\n4 / 4\n"), "{text}");
    }

    #[test]
    fn a_row_that_runs_over_a_page_repeats_its_first_cell() {
        let mut document = Document::new();
        let long = (0..100).map(|number| Paragraph::Plain(format!("line {number}")));
        let row = [Cell::from("ada".to_owned()), Cell(long.collect())];
        document.table([100.0, 375.0], ["Who", "What"], [row].into_iter());
        let text = read(document);
        assert_eq!(text.matches("line ").count(), 100);
        assert_eq!(text.matches("Who\nWhat\nada\nline ").count(), 2, "{text}");
    }

    #[test]
    fn a_row_of_several_tiers_has_its_first_cell_once_on_each_page() {
        let mut document = Document::new();
        let mut row = vec![[Cell::default(), "tier".to_owned().into()]; 70];
        row[0][0] = "ada".to_owned().into();
        document.table_before(0.0, [100.0, 375.0], ["Who", "What"], [row].into_iter());
        let text = read(document);
        let counts = ["tier", "ada", "What\nada\ntier"].map(|words| text.matches(words).count());
        assert_eq!(counts, [70, 2, 2], "{text}");
    }

    #[test]
    fn an_address_that_is_repeated_on_the_next_page_is_not_broken() {
        let address = "2001:db8:1:5::a1b2:beef";
        let mut document = Document::new();
        let mut row = vec![[Cell::default(), "tier".to_owned().into()]; 70];
        row[0][0] = address.to_owned().into();
        document.table_before(0.0, [80.0, 395.0], ["Who", "What"], [row].into_iter());
        let text = read(document);
        assert_eq!(text.matches(address).count(), 2, "{text}");
    }

    #[test]
    fn a_long_word_in_the_first_cell_is_not_broken() {
        let address = "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff";
        let mut document = Document::new();
        let row = [address.to_owned(), "now".to_owned()];
        document.table([100.0, 375.0], ["Who", "When"], [row].into_iter());
        assert!(read(document).contains(&format!("\n{address}\nnow\n")));
    }
}
