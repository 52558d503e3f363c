//! Holds a case's records back until a clerk has said what each later e-mail of its authority is.
//!
//! The desk cannot read a scan, so an e-mail that matches no case may still withdraw one. One
//! decision about the e-mail counts for all cases, and an emergency does not wait for it.

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::mail::UnreadMail;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::Digest;
use serde::Deserialize;

use crate::Desk;
use crate::case::Case;
use crate::inbox::Inbox;

/// The field in which an order says how urgent it is.
#[derive(Deserialize)]
struct OrderPriority {
    priority: String,
}

impl Case {
    /// Returns whether this is a verified e-mail of a registered authority, and no clerk has entered
    /// it, closed it or said what it is.
    pub(crate) fn is_unexplained(&self) -> bool {
        self.mail.sender.is_some()
            && self.mail.may_change_order()
            && !self.mail.is_explained
            && self.entries.is_empty()
            && self.closed_at.is_none()
    }

    /// Returns whether this e-mail may be about the entered order of `case`, whose id is `id`, although
    /// it does not match that case.
    pub(crate) fn is_later_mail(&self, id: Digest, case: &Self) -> bool {
        self.is_unexplained()
            && self.received_at >= case.received_at
            && !self.is_in(id)
            && !self.mail.dismissed_from.contains(&id)
            && case.current_entries().next().is_some()
            && !case.mail.versions.is_withdrawn()
            && self.is_from_authority_of(case)
    }

    /// Returns whether the present order was entered as an emergency.
    pub(crate) fn is_entered_emergency(&self) -> bool {
        self.current_entries()
            .next_back()
            .and_then(|entry| serde_json::from_str::<OrderPriority>(&entry.order).ok())
            .is_some_and(|order| order.priority == Priority::Emergency.as_str())
    }
}

impl Inbox {
    /// Returns whether the records of the case `id` wait for a decision about a later e-mail.
    pub(super) fn waits_for_later_mail(&self, id: Digest) -> bool {
        self.get(id).is_some_and(|case| {
            !case.is_entered_emergency() && self.measure(|mail| mail.is_later_mail(id, &case)).0 > 0
        })
    }

    /// Returns whether any message keeps the records of the case `id` from being opened or sent.
    pub(crate) fn is_held_by_mail(&self, id: Digest) -> bool {
        self.has_unread_message(id) || self.waits_for_later_mail(id)
    }
}

/// A request that was not entered from the inbox has no mail.
pub(crate) async fn read(desk: Call<Desk>, of: OfRequest) -> Result<UnreadMail, Problem> {
    let cases = desk.inbox.entered_from(of.request);
    Ok(UnreadMail {
        has_unread_mail: cases.into_iter().any(|id| desk.inbox.is_held_by_mail(id)),
    })
}
