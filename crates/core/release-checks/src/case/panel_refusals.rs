//! Makes a refusal by the rights panel last: a later request about one of the same subjects goes to
//! the panel again, under any reference or authority (rule R25).
//!
//! The result follows from the audit log and from the requests that it names, so approvers agree.
//! An earlier request that an approver could not read stops the later one under R20.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_policy::case::PanelRefusal;
use bailiwick_types::{RequestId, Role};

use super::assess::review_quorum;
use super::earlier_requests::requests_logged_before;
use super::{CaseAssembly, consenting_members};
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

        let quorum = |id: RequestId| {
            let forum = self.sources.earlier.forum(id);
            forum
                .into_iter()
                .chain([self.request.jurisdiction])
                .filter_map(|jurisdiction| self.sources.policies.get(jurisdiction))
                .filter_map(|policy| policy.quorum().rights_panel)
                .fold(2, u8::max)
        };

        let has_consent = |id: RequestId| {
            let case = follower.order_history().case(id);
            let votes = case
                .into_iter()
                .flat_map(|case| case.panel())
                .map(|(vote, _)| vote);
            consenting_members(self.sources.trust, votes).len() >= usize::from(quorum(id))
        };

        let refused = requests_logged_before(follower, self.place)
            .filter_map(|(id, _)| {
                let refusal = match self.deciding_vote(id, || quorum(id)) {
                    Some(vote) if !has_consent(id) => vote,
                    _ => refusal_leaf(follower, id, || has_consent(id))?,
                };
                shares_subject(id).then_some(refusal)
            })
            .min()?;

        if self.is_approved_before(refused) {
            Some(PanelRefusal::AfterApproval)
        } else {
            Some(PanelRefusal::BeforeApproval)
        }
    }

    /// Returns the index of the vote against a request after which too few seats remain for a
    /// consent. It counts without the leaf that ends the request, because a vault can withhold
    /// that.
    fn deciding_vote(&self, request: RequestId, quorum: impl Fn() -> u8) -> Option<u64> {
        let votes = self.sources.follower.order_history().case(request)?.panel();
        let members = self.sources.trust.panel();
        let mut against = BTreeSet::new();
        let (_, place) = votes
            .iter()
            .filter(|(vote, _)| is_against(vote))
            .find(|(vote, _)| {
                against.insert(vote.seat);
                let seats = members.iter().map(|member| member.seat);
                let remaining: BTreeSet<_> = seats.filter(|seat| !against.contains(seat)).collect();
                remaining.len() < usize::from(quorum())
            })?;
        Some(place.index)
    }

    /// Returns whether a quorum of each committee's reviewers approved before the leaf with this
    /// index.
    fn is_approved_before(&self, index: u64) -> bool {
        let trust = self.sources.trust;
        let history = self.sources.follower.facts().request(self.request.id());
        let seats: BTreeSet<_> = history
            .iter()
            .flat_map(|history| history.decisions())
            .filter(|logged| logged.place.index < index)
            .filter_map(|logged| {
                let approval = &logged.approval;
                let statement = &approval.statement;
                let roster = trust.roster();
                roster.reviewer(statement.role, statement.slot, &approval.reviewer)?;
                approval.verify_in(trust.origin()).ok()?;
                (statement.decision == Decision::Approve)
                    .then_some((statement.role, statement.slot))
            })
            .collect();

        let demanded = review_quorum(self.request, self.sources);
        Role::ALL.into_iter().all(|role| {
            let approvals = seats
                .iter()
                .filter(|(seat_role, _)| *seat_role == role)
                .count();
            approvals >= usize::from(trust.roster().committee(role).needed.max(demanded.of(role)))
        })
    }
}

/// Returns whether the log has a vote of the rights panel against a request.
pub(crate) fn has_vote_against(follower: &LogFollower, request: RequestId) -> bool {
    follower
        .order_history()
        .case(request)
        .is_some_and(|case| case.panel().iter().any(|(vote, _)| is_against(vote)))
}

/// Returns whether a vote is against its request, and is signed by the key that it names.
fn is_against(vote: &PanelDecision) -> bool {
    vote.decision != Decision::Approve && vote.verify().is_ok()
}

/// Returns the index of the leaf that ended a request, if the panel refused it. The vaults log that
/// leaf directly after the signed vote that decided the matter. A request that ends in another way
/// between a vote against it and the panel's consent counts too, or a clerk could withdraw it in
/// time. `has_consent` says whether the panel has given that consent.
///
/// # Security
/// The signer of a vote against need not be in the trust file, because a refusal must outlast the
/// members who made it. A vault that invents such a vote only sends more requests to the real
/// panel. A consent must come from listed members, or invented ones could cancel a real refusal.
fn refusal_leaf(
    follower: &LogFollower,
    request: RequestId,
    has_consent: impl FnOnce() -> bool,
) -> Option<u64> {
    let history = follower.facts().request(request)?;
    let refusal = history.refusal().map(|(_, place)| place);
    let end = refusal.or(history.recall())?.index;
    let against: Vec<u64> = follower
        .order_history()
        .case(request)?
        .panel()
        .iter()
        .filter(|(vote, _)| is_against(vote))
        .map(|(_, place)| place.index)
        .collect();
    let is_deciding = refusal.is_some() && against.iter().any(|index| index + 1 == end);
    (is_deciding || (!against.is_empty() && !has_consent())).then_some(end)
}

/// Returns the orders that were entered while the panel was deciding on `refused`, and that have
/// neither ended nor been released. They were assessed without its refusal, so the approver must
/// look at them again. The list is empty unless that request has ended after a vote against it.
pub fn entered_meanwhile(follower: &LogFollower, refused: RequestId) -> Vec<RequestId> {
    let entry = follower
        .facts()
        .request(refused)
        .and_then(|history| history.logged());
    let Some((entry, refusal)) = entry.zip(refusal_leaf(follower, refused, || false)) else {
        return Vec::new();
    };

    let meanwhile = entry.index + 1..refusal;
    let open = follower.facts().requests().filter(|(id, history)| {
        history
            .logged()
            .is_some_and(|place| meanwhile.contains(&place.index))
            && history.refusal().is_none()
            && history.recall().is_none()
            && !history.has_released_records()
            && follower.order_history().case(**id).is_some()
    });
    open.map(|(id, _)| *id).collect()
}
