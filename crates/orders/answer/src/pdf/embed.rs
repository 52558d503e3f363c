//! Embeds the glyphs that a document uses as a composite font (ISO 32000-1, section 9.7), with a
//! map back to Unicode so that its text can be searched and copied.

use std::collections::BTreeMap;

use bailiwick_envelope::tags::sha256;
use pdf_writer::types::{CidFontType, FontFlags, SystemInfo, UnicodeCmap};
use pdf_writer::{Filter, Finish, Name, Pdf, Rect, Ref, Str};
use subsetter::GlyphRemapper;

use super::compress;
use super::faces::Font;
use super::font::Glyph;

const IDENTITY: SystemInfo<'static> = SystemInfo {
    registry: Str(b"Adobe"),
    ordering: Str(b"Identity"),
    supplement: 0,
};

/// The glyphs of one font that a document uses. Each pair of glyph and text has its own code,
/// because one glyph can stand for different characters.
pub(super) struct UsedGlyphs {
    pub(super) font: Font,
    /// The glyph and text of each code. Code 0 is the font's box for a missing character.
    entries: Vec<(u16, String)>,
    codes: BTreeMap<u16, BTreeMap<String, u16>>,
}

impl UsedGlyphs {
    pub(super) fn new(font: Font) -> Self {
        Self {
            font,
            entries: vec![(0, String::new())],
            codes: BTreeMap::new(),
        }
    }

    /// Returns the code by which pages show a glyph.
    pub(super) fn code(&mut self, glyph: &Glyph) -> u16 {
        let known = self.codes.entry(glyph.id).or_default();
        if let Some(code) = known.get(&glyph.text) {
            return *code;
        }
        // A PDF font has 65,536 character codes, and the text of an answer never needs that many.
        let Ok(code) = u16::try_from(self.entries.len()) else {
            return 0;
        };
        known.insert(glyph.text.clone(), code);
        self.entries.push((glyph.id, glyph.text.clone()));
        code
    }

    /// Writes the font as the object `id`, and takes the ids of its parts from `next`.
    pub(super) fn embed(&self, pdf: &mut Pdf, id: Ref, next: &mut Ref) {
        let [descendant, descriptor, file, glyph_map, unicode_map] = [(); 5].map(|()| next.bump());
        let mut kept = GlyphRemapper::new();
        let glyphs: Vec<u8> = self
            .entries
            .iter()
            .flat_map(|(glyph, _)| kept.remap(*glyph).to_be_bytes())
            .collect();

        let subset =
            subsetter::subset(self.font.file(), 0, &kept).expect("the built-in fonts are valid");
        let name = self.subset_name(&subset);
        let name = Name(name.as_bytes());

        pdf.type0_font(id)
            .base_font(name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(descendant)
            .to_unicode(unicode_map);

        let mut font = pdf.cid_font(descendant);
        font.subtype(CidFontType::Type2)
            .base_font(name)
            .system_info(IDENTITY)
            .font_descriptor(descriptor)
            .cid_to_gid_map_stream(glyph_map);

        let width = |(glyph, _): &(u16, String)| 1000.0 * self.font.width(*glyph);
        font.widths().consecutive(0, self.entries.iter().map(width));
        font.finish();
        self.describe(pdf, descriptor, name, file);

        pdf.stream(file, &compress(&subset))
            .filter(Filter::FlateDecode)
            .pair(Name(b"Length1"), subset.len() as i32);
        pdf.stream(glyph_map, &compress(&glyphs))
            .filter(Filter::FlateDecode);

        let mut texts = UnicodeCmap::<u16>::new(Name(b"Custom"), IDENTITY);
        for (code, (_, text)) in (0..=u16::MAX).zip(&self.entries) {
            if !text.is_empty() {
                texts.pair_with_multiple(code, text.chars());
            }
        }

        pdf.stream(unicode_map, &compress(&texts.finish()))
            .filter(Filter::FlateDecode);
    }

    /// Returns the PDF name of an embedded font subset. It begins with six capital letters that
    /// distinguish it from other subsets (ISO 32000-1, section 9.6.4).
    fn subset_name(&self, subset: &[u8]) -> String {
        let tag: String = sha256(subset).0[..6]
            .iter()
            .map(|byte| char::from(b'A' + byte % 26))
            .collect();
        format!("{tag}+{}", self.font.name())
    }

    fn describe(&self, pdf: &mut Pdf, id: Ref, name: Name<'_>, file: Ref) {
        let face = self.font.face();
        let scale = |units: i16| 1000.0 * self.font.scale(units.into());
        let bounds = &face.header;
        let [left, bottom, right, top] = [
            bounds.x_min(),
            bounds.y_min(),
            bounds.x_max(),
            bounds.y_max(),
        ]
        .map(scale);
        pdf.font_descriptor(id)
            .name(name)
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(left, bottom, right, top))
            .italic_angle(0.0)
            .ascent(scale(face.heights.ascender().to_i16()))
            .descent(scale(face.heights.descender().to_i16()))
            // A PDF font descriptor must state a cap height and a stem width, but viewers use them
            // only for fonts that are not embedded.
            .cap_height(730.0)
            .stem_v(80.0)
            .font_file2(file);
    }
}
