//! Collects and verifies the logged *second looks*, in which reviewers confirm or take back a
//! decision that they signed with a passkey (docs/explanation/cryptography.md section 7).
//!
//! An approval by passkey counts after a wait, or as soon as the reviewer confirms it with a key
//! file. A decision that was taken back no longer counts.
//!
//! The same wait follows statements and panel decisions signed with a passkey. A person who did not
//! intend one of those withdraws the request.
//!
//! [`crate::checks::QuorumCertificate`] makes all other checks of a decision.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::second_look::{SecondLook, SecondLookWait};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::emergency::called_contact;
use bailiwick_types::{Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::facts::{LeafPlace, LoggedDecision, RequestHistory};
use crate::follower::LogFollower;
use crate::follower::shared_map::{SharedMap, get_or_insert_with};
use crate::order_history::CaseHistory;
use crate::trust::{JurisdictionTrust, Seat};

/// A logged second look.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedLook {
    /// The look as it was logged; not yet verified.
    pub look: SecondLook,
    /// The second look's leaf.
    pub place: LeafPlace,
}

/// All logged second looks. Cloning takes constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondLooks(SharedMap<RequestId, Arc<Vec<LoggedLook>>>);

impl SecondLooks {
    /// Returns whether there are no second looks.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the second looks at a request's decisions, in log order.
    pub fn for_request(&self, request: RequestId) -> &[LoggedLook] {
        self.0
            .get(&request)
            .map(|looks| looks.as_slice())
            .unwrap_or_default()
    }

    /// Returns whether a logged second look takes this decision back. It does not check who signed
    /// that look; [`SecondLookEffect`] does.
    pub fn is_taken_back(&self, decision: &Approval) -> bool {
        self.for_request(decision.statement.request)
            .iter()
            .any(|logged| logged.look.takes_back() && logged.look.is_about(decision))
    }

    /// Forgets the second looks at a request's decisions.
    pub(crate) fn forget_request(&mut self, request: RequestId) {
        self.0.remove_mut(&request);
    }

    /// Records a leaf if it is a second look.
    pub(crate) fn fold_leaf(&mut self, place: LeafPlace, content: &LeafContent) {
        if let LeafContent::SecondLook(look) = content {
            let looks = get_or_insert_with(&mut self.0, look.statement.request, Arc::default);
            let look = SecondLook::clone(look);
            Arc::make_mut(looks).push(LoggedLook { look, place });
        }
    }
}

/// Returns the first time after `after` at which the time for a second look ends for this request.
/// Such a wait follows each approval, statement or rights panel decision that was signed with a
/// passkey.
pub fn next_to_count(
    follower: &LogFollower,
    request: RequestId,
    wait: SecondLookWait,
    after: Timestamp,
) -> Option<Timestamp> {
    let history = follower.facts().request(request)?;
    let case = follower.order_history().case(request);
    history
        .decisions()
        .iter()
        .filter(|decision| needs_waiting_period(&decision.approval))
        .map(|decision| decision.place.logged_at.plus(wait.duration()))
        .chain(case.and_then(|case| open_until(case, wait)))
        .filter(|from| after < *from)
        .min()
}

/// Returns when the time for a second look ends for a case's statements and rights panel decisions
/// that were signed with a passkey. A statement that an authority validated the order needs no
/// wait if it carries that authority's own signature, which a web page cannot obtain.
pub(crate) fn open_until(case: &CaseHistory, wait: SecondLookWait) -> Option<Timestamp> {
    let is_open = |statement: &CaseStatement| {
        statement.is_by_passkey()
            && !matches!(&statement.what, Stated::Validated(validation) if called_contact(validation).is_none())
    };
    let statement_times = case
        .statements()
        .iter()
        .filter(|(statement, _)| is_open(statement))
        .map(|(_, place)| place.logged_at);
    let decision_times = case
        .panel()
        .iter()
        .filter(|(decision, _)| decision.is_by_passkey())
        .map(|(_, place)| place.logged_at);

    let latest = statement_times.chain(decision_times).max()?;
    let wait = wait.duration();
    (!wait.is_zero()).then(|| latest.plus(wait))
}

/// Returns whether a decision counts only after a wait, unless it is confirmed.
fn needs_waiting_period(decision: &Approval) -> bool {
    decision.is_by_passkey() && decision.statement.decision == Decision::Approve
}

/// The verified effect of the second looks at one request's decisions.
#[derive(Clone, Debug, Default)]
pub struct SecondLookEffect {
    /// The people who have taken back a decision by passkey, each with whether it was an approval.
    taken_back: BTreeSet<(Name, bool)>,
    /// The leaf indices of approvals that were confirmed.
    confirmed: BTreeSet<u64>,
    wait: SecondLookWait,
}

impl SecondLookEffect {
    /// Verifies the logged second looks. One counts only if it is signed by the person who made the
    /// decision. `person` maps a seat and a reviewer's key to that person.
    pub fn verify<'a>(
        history: &RequestHistory,
        looks: &[LoggedLook],
        trust: &JurisdictionTrust,
        person: impl Fn(Seat, &IdentityKey) -> Option<&'a Name>,
    ) -> Self {
        let mut effect = Self {
            wait: trust.second_look(),
            ..Self::default()
        };
        for LoggedLook { look, .. } in looks {
            let role = look.statement.role;
            let slot = look.statement.slot;
            let person_with_key = |key: &IdentityKey| person(Seat { role, slot }, key);
            let Some(owner) = person_with_key(&look.reviewer) else {
                continue;
            };

            // Another person of the slot may have signed the same statement.
            let is_own = |decision: &&LoggedDecision| {
                let approval = &decision.approval;
                look.is_about(approval)
                    && look.is_allowed_for(approval)
                    && person_with_key(&approval.reviewer) == Some(owner)
            };
            let mut own_decisions = history.decisions().iter().filter(is_own).peekable();
            if own_decisions.peek().is_none() || look.verify_in(trust.origin()).is_err() {
                continue;
            }

            for decision in own_decisions {
                if look.takes_back() {
                    let approves = decision.approval.statement.decision == Decision::Approve;
                    effect.taken_back.insert((owner.clone(), approves));
                } else {
                    effect.confirmed.insert(decision.place.index);
                }
            }
        }

        effect
    }

    /// Returns whether a person has taken back an approval by passkey or, if `approves` is false, a
    /// refusal. Their other decisions with the same effect then do not count either, whenever they
    /// were logged, because a page that obtained one signature may have obtained more.
    pub fn is_taken_back(&self, person: &Name, approves: bool) -> bool {
        self.taken_back.contains(&(person.clone(), approves))
    }

    /// Returns the time from which a person's decision counts, or `None` if it was taken back.
    pub fn counts_from(&self, person: &Name, decision: &LoggedDecision) -> Option<Timestamp> {
        let approval = &decision.approval;
        let approves = approval.statement.decision == Decision::Approve;
        if approval.is_by_passkey() && self.is_taken_back(person, approves) {
            return None;
        }

        let wait = self.wait.duration();
        let is_open = needs_waiting_period(approval)
            && !wait.is_zero()
            && !self.confirmed.contains(&decision.place.index);
        Some(if is_open {
            decision.place.logged_at.plus(wait)
        } else {
            Timestamp::default()
        })
    }
}
