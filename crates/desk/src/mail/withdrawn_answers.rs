//! Recalls the answered requests of a withdrawn order that the withdrawal itself does not reach.
//! Approvers would otherwise accept that order again after a retraction.

use bailiwick_case::RequestKey;
use bailiwick_casework::same_case::may_share_order;
use bailiwick_client::CallFailure;
use bailiwick_client::intake::{Intake, find_request, find_requests, read_request};
use bailiwick_envelope::case::{RecallReason, RequestView};
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::is_same_reference;
use bailiwick_types::{Name, RequestState};

use crate::Desk;
use crate::access::attributed;

impl Desk {
    /// Recalls the answered requests that `ended` has repeated. It cannot be recalled itself, and
    /// they belong to another case.
    pub(super) async fn recall_repeated(
        &self,
        ended: &RequestView,
        by: &Name,
    ) -> Result<(), CallFailure> {
        let jurisdiction = ended.request.jurisdiction;
        let subjects = ended
            .request
            .scope
            .iter()
            .map(|line| line.subject)
            .collect();
        let found = find_requests(&self.cluster, jurisdiction, subjects, None).await?;

        for summary in found.requests {
            // Records that have not left yet are the concern of their own case.
            if is_answered(summary.state) && !self.inbox.is_due((jurisdiction, summary.id)) {
                let earlier = read_request(&self.cluster, jurisdiction, summary.id).await?;
                if repeats(ended, &earlier) {
                    self.recall_as_withdrawn(&earlier, by).await?;
                }
            }
        }

        Ok(())
    }

    /// Recalls the answered requests of all withdrawn orders. Desks up to 1.6.0 left them standing.
    pub(super) async fn recall_withdrawn_answers(&self) -> Result<(), CallFailure> {
        let cases = self.inbox.collect(|_, case| {
            let versions = &case.mail.versions;
            let withdrawal = versions.withdrawal.as_ref()?;
            if !versions.has_answered_request || !versions.to_stop.is_empty() {
                return None;
            }

            let requests: Vec<RequestKey> = case
                .entries
                .iter()
                .map(|entry| (entry.jurisdiction, entry.request))
                .collect();
            Some((withdrawal.by.clone(), requests))
        });

        // A silent jurisdiction must not hold the others up.
        let mut outcome = Ok(());
        for (by, requests) in cases {
            for request in requests {
                outcome = outcome.and(self.recall_if_answered(request, &by).await);
            }
        }
        outcome
    }

    async fn recall_if_answered(&self, key: RequestKey, by: &Name) -> Result<(), CallFailure> {
        let (jurisdiction, request) = key;
        match find_request(&self.cluster, jurisdiction, request).await? {
            Some(view) if is_answered(view.state) => self.recall_as_withdrawn(&view, by).await,
            _ => Ok(()),
        }
    }

    async fn recall_as_withdrawn(&self, view: &RequestView, by: &Name) -> Result<(), CallFailure> {
        let reason = attributed(RecallReason::WITHDRAWN, by);
        Intake::new(self.cluster.clone())
            .recall(view.request.jurisdiction, view.id, &reason)
            .await?;
        Ok(())
    }
}

fn is_answered(state: RequestState) -> bool {
    matches!(state, RequestState::Delivered | RequestState::Closed)
}

/// Returns whether `later` asks for the same records under the same file number. Only a repetition
/// of the same order does that without being a duplicate.
fn repeats(later: &RequestView, earlier: &RequestView) -> bool {
    // A search for a number ends at its entry.
    let is_search = later.request.purpose == Purpose::Search;
    let is_repeated = |line: &ScopeLine| {
        later.request.scope.iter().any(|other| {
            (other.subject, &other.categories, other.from)
                == (line.subject, &line.categories, line.from)
                && (is_search || other.to == line.to)
        })
    };

    earlier.logged_at < later.logged_at
        && may_share_order(later, earlier)
        && earlier.request.authority == later.request.authority
        && is_same_reference(&earlier.request.reference, &later.request.reference)
        && earlier.request.scope.iter().all(is_repeated)
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Minute, SubjectPseudonym, Timestamp};

    use super::*;

    #[test]
    fn another_order_with_the_same_file_number_is_no_repetition() {
        let earlier = view_about(&[SubjectPseudonym([1; 16])]);
        let is_repetition = |change: fn(&mut RequestView)| {
            let mut later = earlier.clone();
            later.logged_at = Timestamp(earlier.logged_at.0 + 1);
            change(&mut later);
            repeats(&later, &earlier)
        };

        assert!(is_repetition(|_| {}));
        assert!(!is_repetition(|view| view.request.reference.push('2')));
        assert!(!is_repetition(
            |view| view.request.scope[0].subject.0 = [2; 16]
        ));
        assert!(!is_repetition(|view| {
            view.request.scope[0].from = Minute(30);
            view.request.scope[0].to = Minute(90);
        }));
    }
}
