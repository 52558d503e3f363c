//! The earlier names of renamed methods, for programs that were written against a release.

use crate::Document;

impl Document {
    #[doc(hidden)]
    #[deprecated(note = "use `detect`")]
    pub fn of(text: &str) -> Option<Self> {
        Self::detect(text)
    }
}
