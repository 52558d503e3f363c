//! The fallbacks for vaults of earlier releases, which clients meet during a rolling upgrade.
//!
//! Each function tries the current call first, and falls back only on [`crate::SendError::TooOld`].
//! A missing item or any other failure is returned to the caller.
//!
//! The module also has the texts in which released error types carry facts that they have no field
//! for.

mod answers;
mod certificates;
mod lookups;
mod orders;
mod put;
mod records;
pub(crate) mod web;

pub use answers::{FreezeState, read_freeze, try_log_answer};
pub(crate) use answers::{
    find_record_page, read_doubtful_endings, read_number_ends, read_number_links,
    read_number_spans, read_search_gaps, read_session_headers, read_thefts, read_whole_records,
};
pub use bailiwick_calls::orders::{read_files, read_objection};
pub(crate) use certificates::{list_certificates, newest_certificates};
pub(crate) use lookups::read_office_queue;
pub use lookups::read_open_holds;
pub(crate) use orders::submit_with_files;
pub(crate) use records::{BlockBytes, append_block, append_blocks, is_unsupported, read_retention};

use bailiwick_calls::compat::empty_if_too_old;
