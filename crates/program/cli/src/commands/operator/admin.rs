//! Defines `Admin`, the operator's handle for changing a cluster. The `cluster` and `jurisdiction`
//! modules implement their commands as methods on it.

use std::ops::Deref;

use bailiwick_commands::caller::Caller;

/// A caller who administers the cluster.
pub(super) struct Admin<'a>(pub(super) &'a Caller);

impl Deref for Admin<'_> {
    type Target = Caller;

    fn deref(&self) -> &Caller {
        self.0
    }
}
