//! The orders behind requests: the member's own copy is opened and assessed before anybody decides, and its people can
//! read it.

mod assessment;
mod found;
pub(super) mod order_read;
pub(super) mod own_copy;
pub(super) mod reading;
