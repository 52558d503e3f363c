//! The forms in which released programs read facts that their formats have no fields for. No other
//! module reads or writes them.

pub(crate) mod hashed_leaves;
pub(crate) mod key_grants;
pub(crate) mod salt_marks;
