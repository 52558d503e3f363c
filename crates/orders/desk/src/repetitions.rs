//! Finds the orders that may or must be entered again because a retraction has taken effect or was
//! undone. If the vaults do not answer, none is found.

use bailiwick_api::desk::RequestDetail;
use bailiwick_casework::losses::has_result;
use bailiwick_casework::retractions::{AnswerFacts, Retractions};
use bailiwick_client::intake::find_request;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::sha256;
use bailiwick_types::Digest;

use crate::Desk;

impl Desk {
    /// Returns the case of these files, if its authority has had its reply and may send the order
    /// again. The files then start a new case, which has its own deadline and its own answer.
    pub(crate) async fn case_to_repeat(&self, contents: &[Vec<u8>]) -> Option<Digest> {
        let files: Vec<Digest> = contents.iter().map(|file| sha256(file)).collect();
        let (id, case) = self.inbox.latest_with_files(&files)?;
        let requests: Vec<_> = case
            .current_entries()
            .map(|entry| (entry.jurisdiction, entry.request))
            .collect();
        if case.mail.versions.is_withdrawn()
            || requests.iter().any(|request| self.inbox.is_due(*request))
        {
            return None;
        }

        for (jurisdiction, request) in requests {
            let mut retractions = Retractions::default();
            retractions.add_others(&self.cluster, &[jurisdiction]).await;
            if let Some(changed_at) = retractions.changed_at()
                && let Ok(Some(view)) = find_request(&self.cluster, jurisdiction, request).await
                && view.logged_at <= changed_at
                && !view.state.is_open()
            {
                return Some(id);
            }
        }

        None
    }

    /// Marks a request as one to enter again if a retraction withholds its result.
    pub(crate) async fn mark_outdated(&self, view: &RequestView, detail: &mut RequestDetail) {
        if !has_result(view) || !self.awaits_reply(view, detail) {
            return;
        }

        let mut retractions = Retractions::default();
        let jurisdiction = view.request.jurisdiction;
        retractions.add_others(&self.cluster, &[jurisdiction]).await;
        if retractions
            .outdated_at(view, AnswerFacts::default())
            .is_some()
        {
            detail.wrongly_entered = Some(true);
        }
    }
}
