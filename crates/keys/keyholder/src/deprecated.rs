//! The earlier names of renamed methods, for programs that were written against a release.

use crate::wrapping::MasterSource;

impl MasterSource {
    #[doc(hidden)]
    #[deprecated(note = "use `describe_protection`")]
    pub fn protects(&self) -> &'static str {
        self.describe_protection()
    }
}
