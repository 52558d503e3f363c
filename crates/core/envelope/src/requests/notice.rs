//! The terms for notifying the enforcing authority and, at the end, the subject of a request. Each
//! approver derives them from its own policies and the order. Vaults have neither, so they adopt
//! the terms on which a quorum of each committee agrees.
//!
//! ```text
//! notice = E(notified_with_order, confirmations, authority_informs, secret_until)
//! ```
//! The terms are part of an [`Assessment`](crate::assessment::Assessment), unless they are the
//! default.

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::canonical_fields;

/// The terms that say who notifies the enforcing authority and the subject of a request, and when.
/// By default the provider does both, without delay.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NoticeTerms {
    /// Whether the issuing authority notified the enforcing authority when it sent the order. If
    /// so, the time to object runs from the order's receipt.
    pub notified_with_order: bool,
    /// The number of people who must state that the enforcing authority clears the request. 0 means
    /// one.
    pub confirmations: u8,
    /// Whether the issuing authority informs the subject, in which case the provider must not.
    pub authority_informs: bool,
    /// The first time at which the subject may be informed. It is 0 if the order is not secret, or
    /// the approver could not read it.
    pub secret_until: Timestamp,
}

impl NoticeTerms {
    /// The value of `secret_until` with which an approver says that an order is not secret, when it
    /// has read the order but refuses the request without evaluating it. It is the first instant
    /// after 0, because 0 can also mean that the approver could not read the order.
    pub const NEVER_SECRET: Timestamp = Timestamp(1);

    /// Returns whether the order forbids informing the subject at `now`.
    pub fn is_secret(&self, now: Timestamp) -> bool {
        now < self.secret_until
    }
}

canonical_fields!(
    NoticeTerms as "notice":
    notified_with_order, confirmations, authority_informs, secret_until
);
