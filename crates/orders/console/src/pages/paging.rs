//! Divides a long list into pages. The cursor is the number of rows on the earlier ones.

use std::ops::Range;

/// One page of a list. It is also the data for `templates/desk/paging.html`.
pub(super) struct Paging {
    /// The positions of the page's rows.
    pub(super) rows: Range<usize>,
    pub(super) previous: Option<String>,
    pub(super) next: Option<String>,
}

impl Paging {
    /// Selects `size` of `total` rows. A cursor that does not fit the list leads to the first page.
    /// `link` returns the URL for a cursor.
    pub(super) fn new(
        total: usize,
        size: usize,
        cursor: &str,
        link: impl Fn(&str) -> String,
    ) -> Self {
        let start = cursor.parse().ok().filter(|at| *at < total).unwrap_or(0);
        let end = total.min(start + size);
        Self {
            rows: start..end,
            previous: (start > 0).then(|| link(&start.saturating_sub(size).to_string())),
            next: (end < total).then(|| link(&end.to_string())),
        }
    }
}
