//! Decides whether the report attributes a request's delay to the authority or to the provider.

use std::time::Duration;

use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::RuleId;
use bailiwick_policy::arrival::overdue_at_entry;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Role, Timestamp};

use crate::cases::case_row::CaseRow;
use crate::keys::certificates::first_period;

/// Returns whether an incomplete request goes back to the authority. It does not while it only
/// waits for the provider's staff to sign a transcription, make a call or add a finding.
pub(super) fn is_returned(order: &CaseRow) -> bool {
    if !order.counts_from_arrival {
        return true;
    }

    let is_called_back = order
        .statements
        .iter()
        .any(|known| matches!(known.statement.what, Stated::CalledBack { .. }));

    order
        .assessments
        .iter()
        // An earlier assessment does not take the latest statement into account.
        .filter(|said| said.turn == order.turn)
        .map(|said| said.assessment.disposition)
        .filter(|disposition| matches!(disposition, AssessedDisposition::Incomplete { .. }))
        .filter_map(RuleId::behind)
        .any(|rule| match rule {
            RuleId::R02 | RuleId::R06 => false,
            RuleId::R21 => is_called_back,
            _ => rule.finding().is_none(),
        })
}

/// Returns the latest deadline that an approver has stated for a request that was entered at
/// `logged_at`. One committee can refuse a request before both have agreed on its deadline.
/// [`was_entered_overdue`] covers deadlines before the entry.
pub(super) fn latest_stated_deadline(order: &CaseRow, logged_at: Timestamp) -> Option<Timestamp> {
    let seconds = order
        .assessments
        .iter()
        .map(|said| said.assessment.terms.decide_within_s.cast_signed())
        .max()?;
    (seconds > 0).then(|| logged_at.plus(Duration::from_secs(seconds.unsigned_abs().into())))
}

/// Returns whether a quorum of each committee states that the request was overdue when it was
/// entered. A request can end before its terms are agreed, and the approvers then state them
/// afterwards.
pub(super) fn was_entered_overdue(
    store: &dyn ReadStore,
    order: &CaseRow,
) -> Result<bool, StoreError> {
    let overdue: Vec<&Assessment> = order
        .assessments
        .iter()
        .map(|said| &said.assessment)
        .filter(|said| overdue_at_entry(&said.terms).is_some())
        .collect();
    if overdue.is_empty() || !order.counts_from_arrival {
        return Ok(false);
    }
    let committees = first_period(store, order.certificate)?;
    Ok(Role::ALL.into_iter().all(|role| {
        let count = overdue.iter().filter(|said| said.role == role).count();
        count >= usize::from(committees.threshold(role).needed())
    }))
}
