//! The marks with which an e-mail's text keeps formatting that changes its meaning. They have no
//! words, so that a page can explain them in its reader's language.

/// Formatting that plain text cannot show. A marked text is the mark's [start](Self::start), the
/// text and [`Self::END`], and never goes beyond its line or its cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextMark {
    /// The text is struck out.
    StruckOut,
    /// A mail program does not show the text.
    Hidden,
    /// The e-mail has strokes or numbers that the text may lack. This mark encloses no text.
    LostFormat,
}

impl TextMark {
    /// All marks.
    pub const ALL: [Self; 3] = [Self::StruckOut, Self::Hidden, Self::LostFormat];
    /// The bracket with which every mark begins.
    pub const BEGIN: char = '⟦';
    /// The bracket that ends a marked text.
    pub const END: char = '⟧';

    /// Returns the signs before a marked text.
    pub fn start(self) -> &'static str {
        match self {
            Self::StruckOut => "⟦✗ ",
            Self::Hidden => "⟦∅ ",
            Self::LostFormat => "⟦?",
        }
    }
}
