//! Works out which decisions a reviewer can make on a request now, so that the console offers only
//! those and no signature is wasted. This is only advice: the vaults and the approvers check each
//! decision independently.

use bailiwick_api::console::Possible;
use bailiwick_calls::orders::read_request;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::case::{Awaited, CaseView, RequestView};
use bailiwick_locks::lock;
use bailiwick_release_checks::checks::day_old_certificate;
use bailiwick_release_checks::{JurisdictionTrust, Seat, SecondLookEffect};
use bailiwick_types::{CertificateId, Jurisdiction, Name, RequestId, RequestState, Slot};

use super::protocol::Fault;
use super::second_look::second_look_effect;
use super::{ReviewService, Reviewer};

/// Whether a reviewer has a passkey that is valid for a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PasskeyStatus {
    /// The trust file lists no passkey for this reviewer.
    Missing,
    /// The passkey was enrolled after some of the records were sealed, and was not certified a day
    /// before the request was logged.
    TooNew,
    /// The passkey may decide on all of the request's records.
    Enrolled,
}

impl ReviewService {
    /// Fetches a request, and returns the decisions that a reviewer can make on it now.
    pub(super) async fn read_possible(
        &self,
        reviewer: &Reviewer<'_>,
        request: RequestId,
    ) -> Result<Possible, Fault> {
        let trust = reviewer.trust;
        let view = read_request(&self.cluster, trust.jurisdiction(), request).await?;
        let log = self.followed_log(trust.jurisdiction());
        let reconsidered = second_look_effect(log.as_deref(), trust, request);
        Ok(self.possible_decisions(trust, &view, reviewer.person, &reconsidered))
    }

    /// Returns the decisions that `person` can make on a request now.
    pub(super) fn possible_decisions(
        &self,
        trust: &JurisdictionTrust,
        view: &RequestView,
        person: &Name,
        reconsidered: &SecondLookEffect,
    ) -> Possible {
        let passkey = self.passkey_status(trust, view, person);
        let seat = self.seat();
        possible_decisions(view, trust, seat, person, passkey, reconsidered)
    }

    fn passkey_status(
        &self,
        trust: &JurisdictionTrust,
        view: &RequestView,
        person: &Name,
    ) -> PasskeyStatus {
        let seat = self.seat();
        let trust_file = &self.approver.trust_file;
        let passkeys: Vec<&IdentityKey> = trust
            .roster()
            .committee(seat.role)
            .member(seat.slot)
            .into_iter()
            .flat_map(|own_member| &own_member.reviewers)
            .filter(|reviewer| reviewer.person == *person && trust_file.is_passkey(&reviewer.key))
            .map(|reviewer| &reviewer.key)
            .collect();
        if passkeys.is_empty() {
            return PasskeyStatus::Missing;
        }

        let jurisdiction = trust.jurisdiction();

        // Without a log to consult, the check is left to the vaults.
        let Some(log) = self.followed_log(jurisdiction) else {
            return PasskeyStatus::Enrolled;
        };

        let day_old = day_old_certificate(log.facts(), view.logged_at);
        let is_named = |key: &IdentityKey| {
            let names_key = |certificate| self.is_certified(jurisdiction, certificate, key);
            view.rosters
                .iter()
                .all(|roster| names_key(roster.certificate))
                || day_old.is_some_and(names_key)
        };

        if passkeys.into_iter().any(is_named) {
            PasskeyStatus::Enrolled
        } else {
            PasskeyStatus::TooNew
        }
    }

    /// Returns whether a key certificate lists `key` as a reviewer for this approver's slot.
    /// Returns `true`, leaving the check to the vaults, in three cases: the certificate is not
    /// stored here, it is for a lasting key period, or it names this approver's predecessor in the
    /// slot.
    fn is_certified(
        &self,
        jurisdiction: Jurisdiction,
        id: CertificateId,
        key: &IdentityKey,
    ) -> bool {
        let mut certified = lock(&self.certified);
        if !certified.contains_key(&id)
            && let Ok(Some(certificate)) = self.approver.keystore.read_certificate(jurisdiction, id)
            && !certificate.body.is_lasting()
        {
            let seat = self.seat();
            let name = &self.approver.config.name;
            let own_member = certificate.body.committee(seat.role).member(seat.slot);
            if let Some(own_member) = own_member.filter(|own_member| own_member.name == *name) {
                certified.insert(id, own_member.reviewers.clone());
            }
        }

        certified.get(&id).is_none_or(|keys| keys.contains(key))
    }
}

pub(super) fn possible_decisions(
    view: &RequestView,
    trust: &JurisdictionTrust,
    seat: Seat,
    person: &Name,
    passkey: PasskeyStatus,
    reconsidered: &SecondLookEffect,
) -> Possible {
    let has_decided = |slot: Slot| {
        view.decisions
            .iter()
            .map(|approval| &approval.statement)
            .any(|statement| (statement.role, statement.slot) == (seat.role, slot))
    };

    let is_open = view.state == RequestState::InReview;

    // An approver releases only if its own reviewer has approved, so an approval is still useful
    // after a quorum has been reached.
    let takes_approvals =
        is_open || view.state.may_release() || view.state == RequestState::HeldForAuthority;
    let obstacle = if has_decided(seat.slot) {
        Some("decided")
    } else if !takes_approvals {
        Some("not-in-review")
    } else if view.request.entered_by == *person {
        Some("own-request")
    } else {
        match passkey {
            PasskeyStatus::Missing => Some("no-key"),
            PasskeyStatus::TooNew => Some("key-too-new"),
            PasskeyStatus::Enrolled => None,
        }
    };

    let needed = view.awaited.iter().find_map(|awaited| match awaited {
        Awaited::Approvals(role, more) if *role == seat.role => Some(*more),
        _ => None,
    });
    let others = trust
        .roster()
        .committee(seat.role)
        .members
        .iter()
        .filter(|member| member.slot != seat.slot && !has_decided(member.slot));

    // A decision that was taken back cannot be signed again with a passkey.
    let approve = obstacle.is_none() && !reconsidered.is_taken_back(person, true);
    let refuse = obstacle.is_none() && is_open && !reconsidered.is_taken_back(person, false);
    let is_stuck = !approve && !refuse;
    let obstacle = obstacle.or(is_stuck.then_some("taken-back"));

    Possible {
        approve,
        refuse,
        panel: view.case.as_ref().is_some_and(CaseView::has_panel),
        needed: needed.unwrap_or(0),
        left: u8::try_from(others.count()).unwrap_or(u8::MAX),
        obstacle: obstacle.map(str::to_owned),
    }
}
