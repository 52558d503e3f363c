//! Key certificates: how one is created, which members occupy its slots after changes, and which of
//! its key periods are still live. [`crate::period_end`] handles the end of a period.

pub(crate) mod certificate_pages;
pub(crate) mod certificates;
pub(crate) mod compat;
pub(crate) mod erasures;
pub(crate) mod live_periods;
pub(crate) mod reserves;
pub mod rosters;
pub(crate) mod succession;
