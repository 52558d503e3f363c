//! The operator who changes a cluster. `cluster` and `jurisdiction` add their commands to it as methods.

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
