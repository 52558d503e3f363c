//! The stored rows of requests and holds, which records, retention and reports consult. The
//! commands that decide on them are in [`crate::requests`] and [`crate::holds`].

pub(crate) mod case_row;
pub(crate) mod deletions;
pub(crate) mod extensions;
pub(crate) mod held_index;
pub(crate) mod hold_rows;
pub(crate) mod order_files;
pub(crate) mod request_rows;
