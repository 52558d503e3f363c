//! Finds the requests that a change of policy has voided. Approvers will release none of them,
//! but say so only when they next assess one.

use bailiwick_api::desk::RequestDetail;
use bailiwick_casework::reading::has_skipped_checks;
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_types::{Digest, Jurisdiction, RequestState};

use crate::Desk;

/// Returns whether a request whose records are unopened names an outdated policy, and nobody has
/// refused it. A new request would drop that refusal.
fn is_voided(view: &RequestView, current: impl Fn(Jurisdiction) -> Option<Digest>) -> bool {
    let request = &view.request;
    let differs = |jurisdiction, named| current(jurisdiction).is_some_and(|digest| digest != named);
    let reviews = view
        .decisions
        .iter()
        .map(|approval| approval.statement.decision);
    let votes = view.case.iter().flat_map(|case| &case.panel);
    let mut decisions = reviews.chain(votes.map(|vote| vote.decision));
    (view.state.is_open() || view.state == RequestState::Disclosed)
        && (differs(request.jurisdiction, request.custody_policy)
            || differs(request.forum, request.forum_policy))
        && !decisions.any(|decision| matches!(decision, Decision::Refuse(_)))
}

impl Desk {
    /// Marks a voided request, or one that has skipped its checks, as one to enter again.
    pub(crate) fn mark_voided(&self, view: &RequestView, detail: &mut RequestDetail) {
        let current = |jurisdiction| Some(self.policies.get(&jurisdiction)?.policy.digest());
        if (is_voided(view, current) || has_skipped_checks(view)) && self.awaits_reply(view, detail)
        {
            detail.wrongly_entered = Some(true);
        }
    }

    /// Returns whether a request's authority still waits for it. It does not if the request has
    /// expired, or its order was withdrawn or corrected.
    pub(crate) fn awaits_reply(&self, view: &RequestView, detail: &RequestDetail) -> bool {
        detail.unsent == Some(true)
            && clock::now() < view.request.not_after
            && self
                .inbox
                .of_request(detail.jurisdiction, view.id)
                .is_some_and(|(_, case, _)| {
                    let versions = &case.mail.versions;
                    !versions.is_withdrawn() && !versions.is_replaced(view.id)
                })
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    #[test]
    fn only_an_unfinished_request_under_another_policy_is_voided() {
        let old = Digest([1; 32]);
        let new = Digest([2; 32]);
        let mut view = in_review(request("DE"), Awaited::Recipient);
        for (state, policies, expected) in [
            (RequestState::InReview, (new, new), false),
            (RequestState::InReview, (old, new), true),
            (RequestState::Incomplete, (new, old), true),
            (RequestState::Approved, (old, old), true),
            (RequestState::Disclosed, (old, old), true),
            (RequestState::Withdrawn, (old, old), false),
            (RequestState::Recalled, (old, old), false),
            (RequestState::Refused, (old, old), false),
            (RequestState::Delivered, (old, old), false),
        ] {
            view.state = state;
            (view.request.forum_policy, view.request.custody_policy) = policies;
            assert_eq!(is_voided(&view, |_| Some(new)), expected, "{state}");
            assert!(!is_voided(&view, |_| None), "{state}");
        }
    }
}
