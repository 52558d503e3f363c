//! Tells a console who its approver is, and whose keys count for that approver's slot.

use std::collections::BTreeSet;

use bailiwick_api::console::{SeatDetail, SeatReviewer};
use bailiwick_daemon::http::Denial;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_release_checks::{JurisdictionTrust, Seat};
use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot};

use super::ReviewService;
use super::protocol::{Place, SeatFacts};
use crate::read_register;

impl ReviewService {
    /// Describes this approver to a person who is its reviewer in `places`.
    pub(super) fn seat_facts(&self, places: &[Jurisdiction]) -> SeatFacts {
        let config = &self.approver.config;
        let mut reviewers = Vec::new();
        for trust in self.served() {
            let own_member = trust.roster().committee(config.role).member(config.slot);
            for reviewer in own_member.into_iter().flat_map(|member| &member.reviewers) {
                reviewers.push(SeatReviewer {
                    jurisdiction: trust.jurisdiction(),
                    person: reviewer.person.clone(),
                    key: Digest(reviewer.key.0),
                });
            }
        }

        SeatFacts {
            detail: SeatDetail {
                name: config.name.clone(),
                organisation: config.organisation.clone(),
                role: config.role,
                slot: config.slot,
                jurisdictions: config.jurisdictions.clone(),
                reviewers,
            },
            trust_domain: config.trust_domain.clone(),
            places: places
                .iter()
                .filter_map(|jurisdiction| self.describe_place(*jurisdiction))
                .collect(),
        }
    }

    fn describe_place(&self, jurisdiction: Jurisdiction) -> Option<Place> {
        let trust = self.approver.jurisdiction_trust(jurisdiction).ok()?;
        let policies = &self.custodies.get(&jurisdiction)?.policies;
        let european = policies.get(jurisdiction).map(|own| &own.reach().european);
        let forums = trust
            .policies()
            .iter()
            .map(|reference| &reference.jurisdiction)
            .chain(european.into_iter().flatten())
            .filter_map(|forum| Some((*forum, policies.for_forum(*forum, jurisdiction)?)));

        Some(Place {
            jurisdiction,
            origin: trust.origin().to_owned(),
            roster: trust.roster().clone(),
            panel: trust
                .panel()
                .iter()
                .map(|member| (member.key, member.person.clone()))
                .collect(),
            last_address_as_traffic: forums
                .clone()
                .filter(|(_, policy)| policy.limits().last_address == Some(DataCategory::Traffic))
                .map(|(forum, _)| forum)
                .collect(),
            identify_minutes: forums
                .map(|(forum, policy)| (forum, policy.identify_minutes()))
                .collect(),
        })
    }

    /// Returns the id and the title of each authority in this approver's registers.
    pub(super) fn authority_titles(&self) -> Vec<(Name, String)> {
        let mut titles = Vec::new();
        let mut files = BTreeSet::new();
        for trust in self.served().filter(|trust| files.insert(trust.register())) {
            // If the register cannot be read, the pages show authorities by their ids.
            let register = read_register(&self.approver.config, trust).unwrap_or_default();
            for (authority, title) in register.titles().iter() {
                titles.push((authority.clone(), title.clone()));
            }
        }
        titles
    }

    fn served(&self) -> impl Iterator<Item = &JurisdictionTrust> {
        let approver = &self.approver;
        approver
            .config
            .jurisdictions
            .iter()
            .filter_map(move |jurisdiction| approver.jurisdiction_trust(*jurisdiction).ok())
    }
}

/// Checks that a statement is for this approver's committee and slot, and that its key belongs to
/// the signed-in reviewer.
///
/// # Errors
/// Returns a [`Denial`] that names the field.
pub fn check_author(
    member_seat: (Role, Slot),
    key: &IdentityKey,
    roster: &TrustRoster,
    seat: Seat,
    person: &Name,
) -> Result<(), Denial> {
    if member_seat != (seat.role, seat.slot) {
        let reason = "another member decides on this";
        return Err(Denial::input("signed.slot", "other_seat", reason));
    }
    if roster.reviewer(seat.role, seat.slot, key) != Some(person) {
        let reason =
            "this member's trust file does not have the key for the person who has signed in";
        return Err(Denial::input("signed.reviewer", "other_key", reason));
    }
    Ok(())
}
