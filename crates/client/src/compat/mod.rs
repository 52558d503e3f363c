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
mod records;
pub(crate) mod refusals;
pub(crate) mod web;

pub use answers::{FreezeState, read_freeze, try_log_answer};
pub(crate) use answers::{
    find_record_page, read_doubtful_endings, read_number_ends, read_number_spans,
    read_pseudonym_keys, read_search_gaps, read_session_headers, read_thefts, read_whole_records,
};
pub(crate) use certificates::{list_certificates, newest_certificates};
pub use lookups::read_open_holds;
pub(crate) use lookups::{accounts_with_records, read_office_queue};
pub(crate) use orders::{read_file_part, submit_with_files};
pub use orders::{read_files, read_objection};
pub(crate) use records::{BlockBytes, append_block, is_unsupported, read_layout, read_retention};

use crate::cluster::{CallFailure, SendError};

/// Returns the reply, or an empty one if a vault is too old to have any such data.
fn empty_if_too_old<Reply: Default>(
    result: Result<Reply, SendError>,
) -> Result<Reply, CallFailure> {
    match result {
        Err(SendError::TooOld(_)) => Ok(Reply::default()),
        result => Ok(result?),
    }
}
