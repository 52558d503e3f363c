//! Holds a case's records back until a clerk has said what each e-mail of its authority changes.
//!
//! The desk cannot read a scan, so an e-mail that does not match a case may still withdraw it. A No
//! releases every case. After a Yes, only a statement that covers the case releases it, whatever else
//! happens to the e-mail. The module `case::comparison` has the rule.

use std::cmp::Reverse;
use std::io;

use bailiwick_api::desk::OfRequest;
use bailiwick_casework::mail::UnreadMail;
use bailiwick_casework::mail::changes::ChangeStatement;
use bailiwick_casework::mail::messages::EarlierCase;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Name, Timestamp};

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
    /// Returns whether the records of the case `id` wait for a decision about an e-mail outside it.
    pub(super) fn waits_for_later_mail(&self, id: Digest) -> bool {
        self.get(id)
            .filter(|case| case.current_entries().next().is_some())
            .and_then(|case| case.standing_order(id))
            .is_some_and(|order| self.measure(|mail| mail.holds(&order)).0 > 0)
    }

    /// Returns the orders whose authority still waits.
    pub(crate) fn open_orders(&self) -> Vec<StandingOrder> {
        self.collect(|id, case| case.is_unanswered().then(|| case.standing_order(id))?)
    }

    /// Lists the cases within `reach` that the e-mail `id` could change. The open ones that it holds
    /// back come first, and among them those that it names.
    pub(super) fn earlier_cases(&self, id: Digest, reach: &Reach) -> Vec<EarlierCase> {
        let Some(mail) = self.get(id).filter(|mail| mail.comparison().is_some()) else {
            return Vec::new();
        };
        let has_note = mail.note().is_some();
        let mut cases = self.collect(|id, case| {
            let is_settled = mail.is_confirmed_for(id) && !case.is_unanswered() && !has_note;
            if !covers(reach, case) || is_settled {
                return None;
            }
            let order = case.standing_order(id)?;
            let orders = case.entered_orders().into_iter().filter(|_| has_note);
            mail.could_change(&order).then(|| EarlierCase {
                id,
                name: order
                    .references
                    .first()
                    .cloned()
                    .unwrap_or_else(|| case.subject().to_owned()),
                at: case.received_at,
                is_open: order.is_open,
                is_compared: !mail.is_later_mail(&order),
                is_named: has_note && mail.names(&order),
                orders: orders.map(str::to_owned).collect(),
                clearance: mail.clearance(&order),
            })
        });
        cases.sort_by_key(|case| {
            (
                !case.is_open,
                case.is_compared,
                !case.is_named,
                Reverse(case.at),
            )
        });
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
        self.mark(id, shown, changed, reach, now)
    }

    /// Records a clerk's statement about the changes in the e-mail `id`. It clears no case outside `reach`.
    pub(super) fn state(
        &self,
        id: Digest,
        mut statement: ChangeStatement,
        clerk: &Name,
        reach: &Reach,
        now: Timestamp,
    ) -> io::Result<Result<(), FilingError>> {
        let _state = lock(&self.state);
        if let ChangeStatement::Mark { changed, cleared } = &mut statement {
            if self.inbox.get(id).is_none_or(|mail| mail.note().is_none()) {
                return Ok(Err(FilingError::NotAsked));
            }
            if let Err(error) = self.mark(id, &[], changed, reach, now)? {
                return Ok(Err(error));
            }
            let listed = self.inbox.earlier_cases(id, reach);
            cleared.retain(|own| listed.iter().any(|case| case.clearance == Some(*own)));
        }
        let mut stated = Ok(());
        self.inbox
            .update(id, |mail| stated = mail.state(&statement, clerk, now))?;
        Ok(stated)
    }

    /// Does the work of [`Self::compare`] for a caller that has locked the state.
    fn mark(
        &self,
        id: Digest,
        shown: &[Digest],
        changed: &[Digest],
        reach: &Reach,
        now: Timestamp,
    ) -> io::Result<Result<(), FilingError>> {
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
