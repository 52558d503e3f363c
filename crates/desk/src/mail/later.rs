//! Holds a case's records back until a clerk has compared each later e-mail of its authority with it.
//!
//! The desk cannot read a scan, so an e-mail that does not match a case may still withdraw it. One
//! e-mail can also have several meanings. Only a statement that covers the case therefore releases it,
//! whatever else happens to the e-mail. An emergency does not wait.

use std::cmp::Reverse;
use std::io;

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::mail::UnreadMail;
use bailiwick_casework::mail::messages::EarlierCase;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Timestamp};

use super::{Mailroom, lock};
use crate::Desk;
use crate::access::Reach;
use crate::case::comparison::StandingOrder;
use crate::case::filing::FilingError;
use crate::inbox::Inbox;
use crate::order_case::covers;

/// The maximum number of cases on an e-mail's page. Further open ones appear once these are compared.
const MAX_LISTED: usize = 500;

impl Inbox {
    /// Returns whether the records of the case `id` wait for a decision about a later e-mail.
    pub(super) fn waits_for_later_mail(&self, id: Digest) -> bool {
        self.get(id)
            .filter(|case| case.current_entries().next().is_some() && !case.is_entered_emergency())
            .and_then(|case| case.standing_order(id))
            .is_some_and(|order| self.measure(|mail| mail.is_later_mail(&order)).0 > 0)
    }

    /// Returns the orders whose authority still waits.
    pub(crate) fn open_orders(&self) -> Vec<StandingOrder> {
        self.collect(|id, case| case.is_unanswered().then(|| case.standing_order(id))?)
    }

    /// Lists the cases within `reach` that the e-mail `id` could change. The open ones that it holds
    /// back come first.
    pub(super) fn earlier_cases(&self, id: Digest, reach: &Reach) -> Vec<EarlierCase> {
        let Some(mail) = self.get(id).filter(|mail| mail.comparison().is_some()) else {
            return Vec::new();
        };
        let mut cases = self.collect(|id, case| {
            if !covers(reach, case) || (mail.is_confirmed_for(id) && !case.is_unanswered()) {
                return None;
            }
            let order = case.standing_order(id)?;
            let mut references = case.references().filter(|text| !text.is_empty());
            mail.could_change(&order).then(|| EarlierCase {
                id,
                name: references
                    .next()
                    .unwrap_or_else(|| case.subject().to_owned()),
                at: case.received_at,
                is_open: order.is_open,
                is_compared: mail.is_compared_with(id),
            })
        });
        cases.sort_by_key(|case| (!case.is_open, case.is_compared, Reverse(case.at)));
        cases.truncate(MAX_LISTED);
        cases
    }

    /// Returns whether any message keeps the records of the case `id` from being opened or sent.
    pub(crate) fn is_held_by_mail(&self, id: Digest) -> bool {
        self.has_unread_message(id) || self.waits_for_later_mail(id)
    }
}

impl Mailroom {
    /// Makes the e-mail `id` unread in the `changed` cases, and records that it changes none of the
    /// others that a clerk was `shown`. An open case that the clerk did not see stays held back, and so
    /// does any case outside the clerk's `reach`.
    pub(super) fn compare(
        &self,
        id: Digest,
        shown: &[Digest],
        changed: &[Digest],
        reach: &Reach,
        now: Timestamp,
    ) -> io::Result<Result<(), FilingError>> {
        let _state = lock(&self.state);
        for case in changed {
            if *case == id || self.inbox.get(*case).is_none_or(|case| case.mail.is_aside) {
                return Ok(Err(FilingError::NoCase));
            }
        }
        for case in changed {
            self.stop_answers(*case, now)?;
        }
        let mail = self.inbox.get(id).ok_or(io::ErrorKind::NotFound)?;
        let unseen = self.inbox.collect(|id, case| {
            (!covers(reach, case) && mail.is_later_mail(&case.standing_order(id)?)).then_some(id)
        });
        let mut compared = [shown, changed].concat();
        compared.retain(|case| self.inbox.has(*case));
        self.inbox.update(id, |mail| {
            for case in changed {
                mail.keep_unread_in(*case);
            }
            if let Some(comparison) = &mut mail.mail.comparison {
                comparison.cases.extend(compared);
                comparison.is_confirmed = true;
                comparison.unseen = unseen.into_iter().collect();
            }
        })?;
        Ok(Ok(()))
    }
}

/// A request that was not entered from the inbox has no mail.
pub(crate) async fn read(desk: Call<Desk>, of: OfRequest) -> Result<UnreadMail, Problem> {
    let cases = desk.inbox.entered_from(of.request);
    Ok(UnreadMail {
        has_unread_mail: cases.into_iter().any(|id| desk.inbox.is_held_by_mail(id)),
    })
}
