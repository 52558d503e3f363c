//! Turns text into lines of positioned glyphs.
//!
//! Lines follow the Unicode bidirectional algorithm (UAX #9), and letters are joined and reordered
//! as their script requires. All lengths are fractions of the font size.

use std::sync::LazyLock;

use harfrust::{Buffer, Direction, Feature, Script, ShapeOptions, ShaperFont};
use read_fonts::types::Tag;
use unicode_bidi::{BidiClass, Level, ParagraphBidiInfo, bidi_class};

use super::faces::{Font, Weight, split_by_font};

/// The first combining mark. The characters before it are Latin, and need no shaping.
const FIRST_SHAPED: char = '\u{300}';

/// The signs that must not end a line, because they belong to the text after them.
const LEADING_SIGNS: [char; 3] = ['§', '«', '‹'];
/// The signs that must not begin a line, although French puts a space before them.
const TRAILING_SIGNS: [char; 6] = [':', ';', '?', '!', '»', '›'];

/// The glyph and width of each character before [`FIRST_SHAPED`]. They are cached because the long
/// tables of records in an answer consist mostly of these characters.
static LATIN: LazyLock<[Vec<(u16, f32)>; 2]> = LazyLock::new(|| {
    Weight::ALL.map(|weight| {
        ('\0'..FIRST_SHAPED)
            .map(|character| weight.font().glyph(character).unwrap_or(0))
            .map(|id| (id, weight.font().width(id)))
            .collect()
    })
});

/// A glyph in a line.
pub(super) struct Glyph {
    pub(super) font: Font,
    pub(super) id: u16,
    /// The characters that the glyph represents. If a letter is drawn with several glyphs, this is
    /// empty for all but one of them.
    pub(super) text: String,
    pub(super) advance: f32,
    /// How far the glyph is moved right and up.
    pub(super) offset: [f32; 2],
    /// Whether the glyph has no offset and advances by its own width.
    pub(super) is_plain: bool,
}

/// A line of text, as glyphs from left to right.
pub(super) struct Line {
    pub(super) glyphs: Vec<Glyph>,
}

impl Line {
    /// Shapes a line that runs from left to right.
    pub(super) fn new(text: &str, weight: Weight) -> Self {
        Self::with_direction(text, weight, Level::ltr())
    }

    fn with_direction(text: &str, weight: Weight, level: Level) -> Self {
        if text.is_empty()
            || (level.is_ltr() && text.chars().all(|character| character < FIRST_SHAPED))
        {
            let glyphs = text
                .chars()
                .map(|character| latin_glyph(character, weight))
                .collect();
            return Self { glyphs };
        }
        let (levels, runs) = ParagraphBidiInfo::new(text, Some(level)).visual_runs(0..text.len());
        let glyphs = runs
            .into_iter()
            .flat_map(|run| shape_run(&text[run.clone()], weight, levels[run.start]))
            .collect();
        Self { glyphs }
    }

    pub(super) fn width(&self) -> f32 {
        self.glyphs.iter().map(|glyph| glyph.advance).sum()
    }
}

/// Breaks a paragraph into at least one line, at spaces where possible. Its first letter decides
/// its direction.
pub(super) fn break_lines(text: &str, weight: Weight, room: f32) -> Vec<Line> {
    let level = match unicode_bidi::get_base_direction(text) {
        unicode_bidi::Direction::Rtl => Level::rtl(),
        _ => Level::ltr(),
    };

    let whole = Line::with_direction(text, weight, level);
    if whole.width() <= room {
        return vec![whole];
    }

    let measure = |text: &str| Line::new(text, weight).width();
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut used = 0.0;
    for word in split_words(text) {
        let pieces = if measure(word.trim_end_matches(' ')) <= room {
            vec![word]
        } else {
            split_letters(word)
        };

        for piece in pieces {
            let needed = measure(piece.trim_end_matches(' '));
            if needed > 0.0 && used + needed > room && !line.is_empty() {
                lines.push(Line::with_direction(
                    line.trim_end_matches(' '),
                    weight,
                    level,
                ));
                line.clear();
                used = 0.0;
            }

            line.push_str(piece);
            used += measure(piece);
        }
    }

    lines.push(Line::with_direction(
        line.trim_end_matches(' '),
        weight,
        level,
    ));
    lines
}

/// Splits a text at the spaces where a line may end. Each word keeps the space after it.
///
/// A line may not end after one of the [`LEADING_SIGNS`], or before one of the [`TRAILING_SIGNS`].
/// Nor may it end inside `Records: 2.`, because the next line would look like an item of a list.
fn split_words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    for (at, _) in text.match_indices(' ') {
        let before = &text[..at];
        let after = &text[at + 1..];
        let after_digits = after.trim_start_matches(|character: char| character.is_ascii_digit());
        let is_count =
            before.ends_with(':') && (after_digits == "." || after_digits.starts_with(". "));
        if !after.starts_with(TRAILING_SIGNS) && !before.ends_with(LEADING_SIGNS) && !is_count {
            words.push(&text[start..=at]);
            start = at + 1;
        }
    }
    words.push(&text[start..]);
    words
}

/// Splits a word into letters, each with the marks that belong to it. A leading sign stays
/// with the letter after it.
fn split_letters(word: &str) -> Vec<&str> {
    let mut letters = Vec::new();
    let mut start = 0;
    for (at, character) in word.char_indices().skip(1) {
        let follows_sign = word[start..at]
            .trim_end_matches(' ')
            .strip_prefix(LEADING_SIGNS)
            == Some("");
        if bidi_class(character) != BidiClass::NSM && !follows_sign {
            letters.push(&word[start..at]);
            start = at;
        }
    }
    letters.push(&word[start..]);
    letters
}

fn latin_glyph(character: char, weight: Weight) -> Glyph {
    let (id, advance) = LATIN[weight as usize][character as usize];
    Glyph {
        font: weight.font(),
        id,
        text: character.to_string(),
        advance,
        offset: [0.0; 2],
        is_plain: true,
    }
}

/// Converts text with a single writing direction into positioned glyphs.
fn shape_run(text: &str, weight: Weight, level: Level) -> Vec<Glyph> {
    let mut pieces = split_by_font(text, weight);
    if level.is_rtl() {
        pieces.reverse();
    }
    pieces
        .iter()
        .flat_map(|(font, piece)| shape(piece, *font, level))
        .collect()
}

fn shape(text: &str, font: Font, level: Level) -> Vec<Glyph> {
    let mut buffer = Buffer::new();
    buffer.push_str(text);
    buffer.set_direction(if level.is_rtl() {
        Direction::RightToLeft
    } else {
        Direction::LeftToRight
    });

    // The shaper would guess the script from the first letter, which may be Hebrew.
    if text
        .chars()
        .any(|character| bidi_class(character) == BidiClass::AL)
    {
        buffer.set_script(Some(Script::ARABIC));
    }

    buffer.guess_segment_properties();

    // Latin text has neither optional ligatures nor kerning, and other scripts should match it.
    let features = [b"liga", b"kern"].map(|tag| Feature::new(Tag::new(tag), 0, ..));
    let shaper = ShaperFont::new(&font.face().shaping);
    harfrust::shape(
        &shaper,
        &mut buffer,
        ShapeOptions::new().features(&features),
    )
    .expect("a new buffer with a direction can be shaped");

    let infos = buffer.glyph_infos();
    let mut starts: Vec<usize> = infos.iter().map(|info| info.cluster as usize).collect();
    starts.sort_unstable();

    let mut previous = None;
    let mut glyphs = Vec::new();
    for (info, position) in infos.iter().zip(buffer.glyph_positions()) {
        let start = info.cluster as usize;
        let next = starts.get(starts.partition_point(|other| *other <= start));
        let is_first = previous.replace(start) != Some(start);
        let end = if is_first {
            next.copied().unwrap_or(text.len())
        } else {
            start
        };

        // A TrueType font has at most 65,535 glyphs.
        let id = info.glyph_id as u16;
        let advance = font.scale(position.x_advance);
        let offset = [position.x_offset, position.y_offset];
        glyphs.push(Glyph {
            font,
            id,
            text: text[start..end].to_owned(),
            advance,
            offset: offset.map(|units| font.scale(units)),
            is_plain: offset == [0; 2] && advance == font.width(id),
        });
    }

    glyphs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str, room: f32) -> Vec<Line> {
        break_lines(text, Weight::Regular, room)
    }

    fn visible_text(line: &Line) -> String {
        line.glyphs
            .iter()
            .map(|glyph| glyph.text.as_str())
            .collect()
    }

    /// The expected glyphs are Unicode's presentation forms: final dal, medial meem, medial hah,
    /// initial meem.
    #[test]
    fn arabic_is_joined_and_runs_from_right_to_left() {
        let font = Weight::Regular.font();
        let expected = ['\u{feaa}', '\u{fee4}', '\u{fea4}', '\u{fee3}']
            .map(|form| font.glyph(form).expect("a glyph"));
        let line = &lines("محمد", 50.0)[0];
        let ids: Vec<u16> = line.glyphs.iter().map(|glyph| glyph.id).collect();
        assert_eq!(ids, expected);
    }

    #[test]
    fn digits_and_latin_letters_keep_their_order_beside_arabic() {
        assert_eq!(
            visible_text(&lines("No. قضية 12 x", 50.0)[0]),
            "No. 12 ةيضق x"
        );
        assert_eq!(visible_text(&lines("قضية 12 ab", 50.0)[0]), "ab 12 ةيضق");
    }

    #[test]
    fn a_right_to_left_paragraph_begins_in_its_first_line() {
        let broken: Vec<String> = lines("محمد قضية", 3.0).iter().map(visible_text).collect();
        assert_eq!(broken, ["دمحم", "ةيضق"]);
    }

    #[test]
    fn a_word_that_is_too_long_is_broken_without_loss() {
        let word = "Щw".repeat(64);
        let broken = lines(&word, 20.0);
        assert!(broken.iter().all(|line| line.width() <= 20.0));
        assert_eq!(broken.iter().map(visible_text).collect::<String>(), word);
    }

    #[test]
    fn no_line_ends_in_an_opening_quote() {
        let text = "Le champ « compte » cite ‹ anticonstitutionnellement › et le § 12 du code.";
        for tenths in 30..400_u16 {
            for line in lines(text, f32::from(tenths) / 10.0) {
                let line = visible_text(&line);
                assert!(!line.ends_with(['«', '‹', '§']), "{tenths}: {line}");
            }
        }
        assert_eq!(
            split_words("le « compte » ici"),
            ["le ", "« compte » ", "ici"]
        );
    }
}
