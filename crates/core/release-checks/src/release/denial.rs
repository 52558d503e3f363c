//! Clears a denial, which is the answer that a request selects no records.
//!
//! "No data" also tells an authority something about a user. An approver therefore checks it like a
//! release, apart from the records, and logs a release of none. That leaf counts towards the daily
//! budgets of requests and subjects. No key is opened, and no partial is made.

use bailiwick_envelope::Signature;
use bailiwick_envelope::release::ReleaseIntent;

use crate::checks::{
    LoggedRequest, NotFrozen, OwnReviewerApproved, PolicyPassed, QuorumCertificate,
};
use crate::follower::LogFollower;
use crate::keys::MemberKeys;
use crate::release::MismatchError;

/// The results of the checks that must pass before a denial is logged.
#[derive(Clone, Copy, Debug)]
pub struct DenialChecks<'a> {
    /// The request is logged and still open.
    pub request: &'a LoggedRequest,
    /// Enough reviewers of both committees have approved, and their second look is over.
    pub quorum: &'a QuorumCertificate,
    /// The jurisdiction is not frozen.
    pub not_frozen: &'a NotFrozen,
    /// One of this approver's own reviewers has approved.
    pub own_reviewer: &'a OwnReviewerApproved,
    /// The order names the request's subjects, and the policies and budgets allow the answer.
    pub policy: &'a PolicyPassed,
}

/// A denial that has passed all checks, for one request and this member.
#[derive(Debug)]
pub struct ClearedDenial {
    intent: ReleaseIntent,
    policy: PolicyPassed,
    /// The log size at which the quorum was complete.
    complete_at: u64,
}

impl ClearedDenial {
    /// Signs the release of no records.
    ///
    /// # Errors
    /// Returns [`MismatchError`] if the selection has records, or if a check was made for something
    /// else.
    pub fn new(checks: DenialChecks<'_>, keys: &MemberKeys) -> Result<Self, MismatchError> {
        let DenialChecks {
            request,
            quorum,
            not_frozen,
            own_reviewer,
            policy,
        } = checks;
        let id = request.id();
        let selection = quorum.selection().id();
        let seat = own_reviewer.seat();
        let consistency_checks = [
            ("selection", quorum.selection().count == 0),
            (
                "quorum",
                (quorum.request(), quorum.checkpoint()) == (id, request.checkpoint()),
            ),
            ("freeze", not_frozen.checkpoint() == request.checkpoint()),
            (
                "own reviewer",
                (own_reviewer.request(), own_reviewer.selection()) == (id, selection),
            ),
            (
                "policy",
                (policy.request(), policy.selection(), policy.seat()) == (id, selection, seat),
            ),
        ];
        if let Some((check, _)) = consistency_checks.into_iter().find(|(_, holds)| !holds) {
            return Err(MismatchError { check });
        }

        let unsigned = ReleaseIntent {
            request: id,
            selection,
            role: seat.role,
            slot: seat.slot,
            count: 0,
            recipient: request.request().recipient.key.recipient_hash(),
            signature: Signature([0; 64]),
        };
        Ok(Self {
            intent: ReleaseIntent::sign(unsigned, keys.signing_key()),
            policy: policy.clone(),
            complete_at: quorum.complete_at(),
        })
    }

    /// Returns the signed intent to log.
    pub fn intent(&self) -> &ReleaseIntent {
        &self.intent
    }

    /// Returns whether the log has the intent, after the approvals on which it relies.
    pub fn is_logged(&self, follower: &LogFollower) -> bool {
        let history = follower.facts().request(self.intent.request);
        history.is_some_and(|history| {
            history.releases().iter().any(|release| {
                release.intent == self.intent && release.place.index >= self.complete_at
            })
        })
    }

    pub(crate) fn policy(&self) -> &PolicyPassed {
        &self.policy
    }
}
