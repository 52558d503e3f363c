//! A cache for a result derived from an immutable value, so that a signature is verified only once
//! however often it is counted. The cache is stored beside the value and dropped with it.

use std::sync::OnceLock;

/// A result that is computed at most once. It is ignored in comparisons and is never serialised.
#[derive(Clone, Debug)]
pub(crate) struct Memo<T>(pub(crate) OnceLock<T>);

impl<T> Default for Memo<T> {
    fn default() -> Self {
        Self(OnceLock::new())
    }
}

impl<T> PartialEq for Memo<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Memo<T> {}
