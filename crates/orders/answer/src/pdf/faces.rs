//! The built-in fonts, and the choice of a font for each character. DejaVu Sans draws most text,
//! and the other fonts add the scripts that it lacks. The files and their licences are in `fonts/`.

use std::sync::OnceLock;

use read_fonts::tables::{cmap::Cmap, head::Head, hhea::Hhea, hmtx::Hmtx};
use read_fonts::types::GlyphId;
use read_fonts::{FontRef, ReadError, TableProvider};

/// Pairs the name of a font with the contents of its file.
macro_rules! font {
    ($name:literal) => {
        font!($name, ".ttf")
    };
    ($name:literal, $ending:literal) => {
        (
            $name,
            include_bytes!(concat!("../../fonts/", $name, $ending)),
        )
    };
}

const COUNT: usize = 20;

/// The fonts of the two weights, followed by the fallback fonts in order of preference.
static FILES: [(&str, &[u8]); COUNT] = [
    font!("DejaVuSans"),
    font!("DejaVuSans-Bold"),
    font!("NotoSansArabic-Regular"),
    font!("NotoSansBengali-Regular"),
    font!("NotoSansDevanagari-Regular"),
    font!("NotoSansEthiopic-Regular"),
    font!("NotoSansGujarati-Regular"),
    font!("NotoSansGurmukhi-Regular"),
    font!("NotoSansKannada-Regular"),
    font!("NotoSansKhmer-Regular"),
    font!("NotoSansMalayalam-Regular"),
    font!("NotoSansMyanmar-Regular"),
    font!("NotoSansOriya-Regular"),
    font!("NotoSansSinhala-Regular"),
    font!("NotoSansTamil-Regular"),
    font!("NotoSansTelugu-Regular"),
    font!("NotoSansThaana-Regular"),
    font!("NotoSansThai-Regular"),
    font!("NotoSerifTibetan-Regular"),
    // Chinese, Japanese and Korean.
    font!("wqy-microhei", ".ttc"),
];

static FACES: [OnceLock<Face>; COUNT] = [const { OnceLock::new() }; COUNT];

/// The first Arabic character. DejaVu Sans draws all the scripts before it.
const FIRST_FALLBACK: char = '\u{600}';

/// The tables of a font.
pub(super) struct Face {
    pub(super) shaping: harfrust::Font,
    characters: Cmap<'static>,
    widths: Hmtx<'static>,
    pub(super) header: Head<'static>,
    pub(super) heights: Hhea<'static>,
}

impl Face {
    fn read(file: &'static [u8]) -> Result<Self, ReadError> {
        let font = FontRef::from_index(file, 0)?;
        Ok(Self {
            shaping: harfrust::Font::new(file, 0).ok_or(ReadError::InvalidCollectionIndex(0))?,
            characters: font.cmap()?,
            widths: font.hmtx()?,
            header: font.head()?,
            heights: font.hhea()?,
        })
    }
}

/// The choice between regular and bold text. The fallback fonts have only the regular weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Weight {
    Regular,
    Bold,
}

impl Weight {
    pub(super) const ALL: [Self; 2] = [Self::Regular, Self::Bold];

    /// Returns DejaVu Sans in this weight.
    pub(super) fn font(self) -> Font {
        Font(self as usize)
    }
}

/// One of the built-in fonts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Font(usize);

impl Font {
    pub(super) fn name(self) -> &'static str {
        FILES[self.0].0
    }

    pub(super) fn file(self) -> &'static [u8] {
        FILES[self.0].1
    }

    pub(super) fn face(self) -> &'static Face {
        FACES[self.0].get_or_init(|| Face::read(self.file()).expect("the built-in fonts are valid"))
    }

    pub(super) fn glyph(self, character: char) -> Option<u16> {
        let id = self.face().characters.map_codepoint(character)?.to_u32();
        u16::try_from(id).ok().filter(|id| *id != 0)
    }

    /// Returns the width of a glyph before any kerning.
    pub(super) fn width(self, id: u16) -> f32 {
        let units = self.face().widths.advance(GlyphId::from(id)).unwrap_or(0);
        self.scale(units.into())
    }

    /// Converts a length from the font's own units to a fraction of the font size.
    pub(super) fn scale(self, units: i32) -> f32 {
        units as f32 / f32::from(self.face().header.units_per_em())
    }
}

fn is_in_dejavu(character: char) -> bool {
    Weight::ALL
        .iter()
        .all(|weight| weight.font().glyph(character).is_some())
}

fn fallback_font(character: char) -> Option<Font> {
    (Weight::ALL.len()..COUNT)
        .map(Font)
        .find(|font| character >= FIRST_FALLBACK && font.glyph(character).is_some())
}

/// Returns whether a character can be drawn in both weights.
pub(super) fn has_glyph(character: char) -> bool {
    is_in_dejavu(character) || fallback_font(character).is_some()
}

/// Splits a text into pieces that each have one font.
///
/// A fallback font that the text needs also draws the characters that it shares with DejaVu Sans.
/// Letters only join within a font, and DejaVu Sans has just part of the Urdu alphabet.
pub(super) fn split_by_font(text: &str, weight: Weight) -> Vec<(Font, String)> {
    let mut needed: Vec<Font> = Vec::new();
    for character in text.chars().filter(|character| !is_in_dejavu(*character)) {
        if needed.iter().all(|font| font.glyph(character).is_none()) {
            needed.extend(fallback_font(character));
        }
    }

    let mut pieces: Vec<(Font, String)> = Vec::new();
    for character in text.chars() {
        let previous = pieces.last().map(|(font, _)| *font);
        let font = previous
            .filter(|font| needed.contains(font))
            .into_iter()
            .chain(needed.iter().copied())
            .find(|font| character >= FIRST_FALLBACK && font.glyph(character).is_some())
            .unwrap_or(weight.font());

        match pieces.last_mut() {
            Some((last, piece)) if *last == font => piece.push(character),
            _ => pieces.push((font, character.to_string())),
        }
    }

    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_urdu_word_is_drawn_in_one_font() {
        let pieces = split_by_font("ہائی کورٹ", Weight::Regular);
        let fonts: Vec<&str> = pieces.iter().map(|(font, _)| font.name()).collect();
        let arabic = "NotoSansArabic-Regular";
        assert_eq!(fonts, [arabic, "DejaVuSans", arabic]);
    }
}
