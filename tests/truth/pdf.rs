//! Reads the text and the tables of a letter from its PDF, by where each line is drawn.

use std::collections::BTreeMap;
use std::io::Read;

use anyhow::{Context, Result};
use flate2::read::ZlibDecoder;

/// Text below this height is the foot of the page.
const FOOT: f32 = 50.0;
/// Tables have smaller type than this, and all other text has larger type.
const TABLE_TYPE: f32 = 9.0;

#[derive(Clone, Debug)]
pub(crate) enum Block {
    Heading(String),
    /// One line of a paragraph, or a label and its value.
    Line(String),
    /// A row of a table, or a further tier of that row. Each cell has the head of its column.
    Row(Vec<(String, String)>),
}

/// A line of text with its position.
#[derive(Clone, Debug, Default)]
struct Run {
    x: i32,
    y: f32,
    size: f32,
    is_bold: bool,
    text: String,
}

#[derive(Default)]
struct Layout {
    blocks: Vec<Block>,
    heads: BTreeMap<i32, String>,
    /// The lines of the table row that is being drawn.
    row: Vec<Run>,
    baseline: f32,
    /// The last first cell, which a new page repeats if its row goes on.
    owner: String,
    is_below_head: bool,
}

impl Layout {
    fn add(&mut self, run: Run) {
        if run.y < FOOT || run.text.is_empty() {
            return;
        }

        if run.size < TABLE_TYPE {
            if self.row.last().is_some_and(|last| run.x < last.x) {
                self.end_row();
            }
            return self.row.push(run);
        }

        let baseline = std::mem::replace(&mut self.baseline, run.y);
        match self.blocks.last_mut() {
            Some(Block::Heading(start)) if run.is_bold && start.contains("(continued) –") => {
                *start += &format!(" {}", run.text);
            }
            _ if run.is_bold => self.blocks.push(Block::Heading(run.text)),
            Some(Block::Line(line)) if baseline == run.y => *line += &format!(" {}", run.text),
            _ => self.blocks.push(Block::Line(run.text)),
        }
    }

    /// A rule ends a row, and a return to an earlier column ends a tier.
    fn end_row(&mut self) {
        let runs = std::mem::take(&mut self.row);
        let mut cells = BTreeMap::<i32, String>::new();
        for run in &runs {
            let cell = cells.entry(run.x).or_default();
            *cell = format!("{cell} {}", run.text).trim().to_owned();
        }

        if runs.first().is_some_and(|run| run.is_bold) {
            (self.heads, self.is_below_head) = (cells, true);
        } else if cells.len() > 1 {
            let mut row: Vec<(String, String)> = self
                .heads
                .iter()
                .map(|(x, head)| (head.clone(), cells.remove(x).unwrap_or_default()))
                .collect();

            let is_below_head = std::mem::take(&mut self.is_below_head);
            if let [(_, first), _, _] = &mut row[..]
                && !first.is_empty()
            {
                let owner = std::mem::replace(&mut self.owner, first.clone());
                if is_below_head && owner == *first {
                    first.clear();
                }
            }

            match (self.blocks.last_mut(), &row[..]) {
                // A row that runs over a page repeats only its first cell.
                (Some(Block::Row(start)), [_, (_, second), (_, rest)]) if second.is_empty() => {
                    start[2].1 += &format!(" {rest}");
                }
                _ => self.blocks.push(Block::Row(row)),
            }
        }
    }
}

pub(crate) fn read(pdf: &[u8]) -> Result<Vec<Block>> {
    let streams: Vec<String> = (0..pdf.len())
        .filter_map(|at| pdf[at..].strip_prefix(b"\nstream\n"))
        .filter_map(|compressed| {
            let mut text = String::new();
            ZlibDecoder::new(compressed)
                .read_to_string(&mut text)
                .ok()
                .map(|_| text)
        })
        .collect();
    let (fonts, pages): (Vec<&String>, Vec<&String>) = streams
        .iter()
        .partition(|stream| stream.contains("begincmap"));
    let fonts: Vec<BTreeMap<u16, String>> = fonts
        .iter()
        .map(|font| font.lines().filter_map(parse_mapping).collect())
        .collect();

    let mut layout = Layout::default();
    let mut run = Run::default();
    let mut font = 0;
    for line in pages.iter().flat_map(|page| page.lines()) {
        match line.split(' ').collect::<Vec<_>>()[..] {
            [name, size, "Tf"] => {
                font = name.trim_start_matches("/F").parse()?;
                (run.size, run.is_bold) = (size.parse()?, run.is_bold || font == 1);
            }
            [.., x, y, "Tm"] if run.text.is_empty() => {
                (run.x, run.y) = (x.parse::<f32>()?.round() as i32, y.parse()?)
            }
            [.., "Tj"] => {
                for code in
                    parse_codes(&line[..line.len() - 3]).context("malformed text in the PDF")?
                {
                    run.text += fonts
                        .get(font)
                        .and_then(|font| font.get(&code))
                        .context("unknown glyph in the PDF")?;
                }
            }
            ["ET"] => layout.add(std::mem::take(&mut run)),
            ["S"] => layout.end_row(),
            _ => {}
        }
    }

    Ok(layout.blocks)
}

/// Parses a line of a font's Unicode map, such as `<0001> <0041>`.
fn parse_mapping(line: &str) -> Option<(u16, String)> {
    let (code, text) = line.split_once(' ')?;
    Some((
        *parse_codes(code)?.first()?,
        String::from_utf16(&parse_codes(text)?).ok()?,
    ))
}

/// Parses a hexadecimal or a literal string of two-byte codes (ISO 32000-1, section 7.3.4).
fn parse_codes(string: &str) -> Option<Vec<u16>> {
    if let Some(digits) = string
        .strip_prefix('<')
        .and_then(|rest| rest.strip_suffix('>'))
    {
        return (0..digits.len())
            .step_by(4)
            .map(|at| u16::from_str_radix(digits.get(at..at + 4)?, 16).ok())
            .collect();
    }

    let mut rest = string.strip_prefix('(')?.strip_suffix(')')?.bytes();
    let mut bytes = Vec::new();
    while let Some(byte) = rest.next() {
        bytes.push(match if byte == b'\\' { rest.next() } else { None } {
            None => byte,
            Some(b'n') => b'\n',
            Some(b'r') => b'\r',
            Some(b't') => b'\t',
            Some(b'b') => 8,
            Some(b'f') => 12,
            Some(digit @ b'0'..=b'3') => {
                (digit - b'0') * 64 + (rest.next()? - b'0') * 8 + (rest.next()? - b'0')
            }
            Some(other) => other,
        });
    }

    Some(
        bytes
            .as_chunks()
            .0
            .iter()
            .copied()
            .map(u16::from_be_bytes)
            .collect(),
    )
}
