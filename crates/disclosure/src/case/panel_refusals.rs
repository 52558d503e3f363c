//! Makes a refusal by the rights panel last: a later request about one of the same subjects goes to
//! the panel again, under any reference or authority (rule R25).
//!
//! The result follows from the audit log and from the requests that it names, so approvers agree.
//! An earlier request that an approver could not read stops the later one under R20.

use bailiwick_envelope::approval::Decision;
use bailiwick_policy::case::PanelRefusal;
use bailiwick_types::RequestId;

use super::CaseAssembly;
use super::earlier_requests::requests_logged_before;
use crate::follower::LogFollower;
use crate::subjects::SubjectsConfirmed;

impl CaseAssembly<'_> {
    /// Returns when the panel first refused an earlier request about one of these subjects.
    pub(super) fn panel_refusal(&self, subjects: &SubjectsConfirmed) -> Option<PanelRefusal> {
        let follower = self.sources.follower;
        let shares_subject = |id: RequestId| {
            let earlier = self.sources.earlier;
            let theirs = earlier.kept_subjects(follower, id, self.place.logged_at);
            !theirs.is_disjoint(subjects.all_names())
        };
        let refused = requests_logged_before(follower, self.place)
            .filter_map(|(id, _)| refusal_leaf(follower, id).filter(|_| shares_subject(id)))
            .min()?;
        let decisions = follower.facts().request(self.request.id())?.decisions();
        Some(match decisions.first() {
            Some(first) if first.place.index < refused => PanelRefusal::AfterReviewBegan,
            _ => PanelRefusal::BeforeReview,
        })
    }
}

/// Returns the index of the leaf that ended a request, if the panel refused it. The vaults log that
/// leaf directly after the signed vote that decided the matter.
///
/// # Security
/// The signer need not be in the trust file, because a refusal must outlast the members who made
/// it. A vault that invents a member only sends more requests to the real panel.
fn refusal_leaf(follower: &LogFollower, request: RequestId) -> Option<u64> {
    let (code, refusal) = follower.facts().request(request)?.refusal()?;
    let votes = follower.order_history().case(request)?.panel();
    let is_deciding = votes.iter().any(|(vote, place)| {
        place.index + 1 == refusal.index
            && vote.decision == Decision::Refuse(code)
            && vote.verify().is_ok()
    });
    is_deciding.then_some(refusal.index)
}

/// Returns the orders that were entered while the panel was deciding on `refused`, and that have
/// neither ended nor been released. They were assessed without its refusal, so the approver must
/// look at them again. The list is empty unless the panel refused that request.
pub fn entered_meanwhile(follower: &LogFollower, refused: RequestId) -> Vec<RequestId> {
    let entry = (follower.facts().request(refused)).and_then(|history| history.logged());
    let Some((entry, refusal)) = entry.zip(refusal_leaf(follower, refused)) else {
        return Vec::new();
    };
    let meanwhile = entry.index + 1..refusal;
    let open = follower.facts().requests().filter(|(id, history)| {
        history
            .logged()
            .is_some_and(|place| meanwhile.contains(&place.index))
            && history.refusal().is_none()
            && history.recall().is_none()
            && history.releases().is_empty()
            && follower.order_history().case(**id).is_some()
    });
    open.map(|(id, _)| *id).collect()
}
