//! A trust file's entries for approvers that have left their slots.
//!
//! Records sealed under a certificate that such an approver signed can still be opened by the
//! remaining approvers. Nothing new is sealed under that certificate, and the former approver and
//! its reviewers have no vote.
//!
//! ```text
//! [[jurisdictions.former]]
//! role = "workflow"  slot = 3  name = "w3"  organisation = "desk-3"  identity = "<hex>"
//! reviewers = [{ person = "eve", key = "<hex>" }]   departure = "removed-for-cause"
//! ```
//! If an entry has the name and identity of a current approver, only the listed reviewers have
//! left. Certificates that name them stay valid, but their decisions no longer count.
//!
//! If an entry omits a reviewer, the certificates that name that reviewer are refused.
//! [`unknown_members`] and [`members_without_reviewers`] help to find such mistakes.

use std::collections::BTreeSet;
use std::fmt;

use bailiwick_types::{Name, Role, Slot, SlotMask};
use serde::{Deserialize, Serialize};

use crate::certificate::{
    CertificateBody, Member, TrustRoster, TrustedMember, TrustedReviewer, VerifiedCertificate,
};
use crate::keys::IdentityKey;
use crate::roster::{Departure, EffectiveThreshold, EffectiveThresholds};

/// An approver that has left its slot, or the reviewers who have left a current approver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FormerMember {
    /// The approver's committee.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The approver's id.
    pub name: Name,
    /// The organisation that ran the approver.
    pub organisation: Name,
    /// The approver's identity key.
    pub identity: IdentityKey,
    /// The reviewers who decided for the approver.
    pub reviewers: Vec<TrustedReviewer>,
    /// The reason for the departure.
    pub departure: Departure,
}

impl FormerMember {
    /// Returns whether any entry in `former` says that this approver was stolen or removed for
    /// cause. An approver can have several entries, and those for reviewers who left earlier do not
    /// show what became of it afterwards.
    pub fn is_distrusted(&self, former: &[Self]) -> bool {
        former
            .iter()
            .any(|entry| entry.identity == self.identity && entry.departure.lowers_the_threshold())
    }

    /// Returns the entry that the approver had while it was trusted.
    fn to_trusted_member(&self) -> TrustedMember {
        TrustedMember {
            slot: self.slot,
            name: self.name.clone(),
            organisation: self.organisation.clone(),
            identity: self.identity,
            reviewers: self.reviewers.clone(),
        }
    }

    /// Returns whether a certificate's entry is for this approver, ignoring reviewers.
    fn matches_member(&self, role: Role, member: &Member) -> bool {
        role == self.role && self.to_trusted_member().matches_member(member)
    }

    /// Returns whether the approver itself has left, and not only some of its reviewers.
    pub fn has_left(&self, roster: &TrustRoster) -> bool {
        roster
            .committee(self.role)
            .member(self.slot)
            .is_none_or(|present| present.identity != self.identity)
    }
}

/// Returns whether the trust file lists a certificate's approver and all of its reviewers, either
/// as current or as former.
pub(crate) fn is_trusted_now_or_formerly(
    role: Role,
    member: &Member,
    trusted: Option<&TrustedMember>,
    former: &[FormerMember],
) -> bool {
    untrusted_part(role, member, trusted, former).is_none()
}

/// Returns the part of a certificate's entry that the trust file lacks, which is the approver
/// itself or some of its reviewers.
fn untrusted_part(
    role: Role,
    member: &Member,
    trusted: Option<&TrustedMember>,
    former: &[FormerMember],
) -> Option<UnknownMember> {
    let mut same: Vec<TrustedMember> = former
        .iter()
        .filter(|former| former.matches_member(role, member))
        .map(FormerMember::to_trusted_member)
        .collect();
    same.extend(
        trusted
            .filter(|trusted| trusted.matches_member(member))
            .cloned(),
    );

    let is_unknown = |key: &&IdentityKey| !same.iter().any(|trusted| trusted.has_reviewer(key));
    let reviewers: Vec<IdentityKey> = member
        .reviewers
        .iter()
        .filter(is_unknown)
        .copied()
        .collect();

    let is_member = !same.is_empty();
    (!is_member || !reviewers.is_empty()).then(|| UnknownMember {
        role,
        slot: member.slot,
        name: member.name.clone(),
        reviewers: if is_member { reviewers } else { Vec::new() },
    })
}

/// An approver, or some of its reviewers, that a certificate names but a trust file lists neither
/// as current nor as former. The file's owner accepts no record that was sealed under that
/// certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownMember {
    /// The approver's committee.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The approver's id.
    pub name: Name,
    /// The keys of the unknown reviewers. It is empty if the approver itself is unknown.
    pub reviewers: Vec<IdentityKey>,
}

impl fmt::Display for UnknownMember {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let role = self.role;
        let slot = self.slot;
        let name = &self.name;
        if self.reviewers.is_empty() {
            return write!(
                formatter,
                "{role} slot {slot}: {name}, by the key that the certificate has, is neither in the roster nor under \
                 `former`"
            );
        }

        let keys = self
            .reviewers
            .iter()
            .map(IdentityKey::to_string)
            .collect::<Vec<String>>()
            .join(", ");

        write!(
            formatter,
            "{role} slot {slot}: `reviewers` of {name}, in the roster or under `former`, lacks who has the key {keys}"
        )
    }
}

/// Returns the approvers and reviewers in a certificate that a trust file lists neither as current
/// nor as former.
pub fn unknown_members(
    body: &CertificateBody,
    roster: &TrustRoster,
    former: &[FormerMember],
) -> Vec<UnknownMember> {
    body.members()
        .filter_map(|(role, member)| {
            let trusted = roster.committee(role).member(member.slot);
            untrusted_part(role, member, trusted, former)
        })
        .collect()
}

/// Returns a warning for each current or former approver that a trust file lists without reviewers.
/// Every certificate names reviewers for each approver, so such an entry matches no certificate.
pub fn members_without_reviewers(roster: &TrustRoster, former: &[FormerMember]) -> Vec<String> {
    let members = Role::ALL.into_iter().flat_map(|role| {
        roster
            .committee(role)
            .members
            .iter()
            .map(move |member| ("roster", role, member.slot, &member.name, &member.reviewers))
    });

    let left = former.iter().map(|former| {
        (
            "former",
            former.role,
            former.slot,
            &former.name,
            &former.reviewers,
        )
    });

    members
        .chain(left)
        .filter(|(.., reviewers)| reviewers.is_empty())
        .map(|(list, role, slot, name, _)| {
            format!(
                "{list}, {role} slot {slot}: `reviewers` of {name} is empty; without everybody who decides, or decided, for \
                 {name}, the certificates that name them are not believed"
            )
        })
        .collect()
}

/// Checks that no former approver or reviewer is still listed as current. Only the successor of a
/// lost or retired approver may reuse its name and its reviewers.
///
/// # Errors
/// Returns a description of the mistake, for the trust file's author.
pub fn check_former(roster: &TrustRoster, former: &[FormerMember]) -> Result<(), &'static str> {
    let members = || {
        Role::ALL
            .into_iter()
            .flat_map(|role| &roster.committee(role).members)
    };
    let names: BTreeSet<&Name> = members().map(|member| &member.name).collect();

    let reviewers: BTreeSet<IdentityKey> = members()
        .flat_map(|member| &member.reviewers)
        .map(|reviewer| reviewer.key)
        .collect();

    let identities: BTreeSet<IdentityKey> = members().map(|member| member.identity).collect();
    for former in former {
        let barred = former.departure.lowers_the_threshold();
        let decides = |reviewer: &TrustedReviewer| {
            reviewers.contains(&reviewer.key) || identities.contains(&reviewer.key)
        };
        if !former.has_left(roster) {
            let present = roster.committee(former.role).member(former.slot);
            let same = |present: &TrustedMember| {
                present.name == former.name && present.organisation == former.organisation
            };
            if !present.is_some_and(same) || former.reviewers.is_empty() {
                return Err("a former member's key is still in the roster");
            }
            if former.reviewers.iter().any(decides) {
                return Err("a former reviewer still decides");
            }

            continue;
        }

        if identities.contains(&former.identity) || reviewers.contains(&former.identity) {
            return Err("a former member's key is still in the roster");
        }
        if barred && names.contains(&former.name) {
            return Err("the name of a member that is no longer trusted is still in the roster");
        }
        if barred && former.reviewers.iter().any(decides) {
            return Err("a reviewer of a member that is no longer trusted still decides");
        }
    }

    Ok(())
}

/// Computes a certificate's effective thresholds after the departures in a trust file. An approver
/// that was stolen or removed for cause still has its keys for all records under the certificate,
/// so it lowers the threshold.
pub fn standing(
    certificate: &VerifiedCertificate,
    roster: &TrustRoster,
    former: &[FormerMember],
) -> EffectiveThresholds {
    let roles = Role::ALL.map(|role| {
        let committee = certificate.body().committee(role);
        let left = |member: &Member| {
            former
                .iter()
                .filter(|former| former.matches_member(role, member))
                .filter(|former| former.has_left(roster))
                .map(|former| former.departure)
                .max_by_key(|departure| departure.lowers_the_threshold())
        };

        let members = || committee.members.iter();
        let vacant = members().filter(|member| left(member).is_some());
        let lost_slots: SlotMask = members()
            .filter(|member| left(member).is_some_and(Departure::lowers_the_threshold))
            .map(|member| member.slot)
            .collect();

        EffectiveThreshold {
            role,
            threshold: committee.threshold,
            against: lost_slots,
            vacant: vacant.map(|member| member.slot).collect(),
            effective: committee
                .threshold
                .needed()
                .saturating_sub(lost_slots.count()),
        }
    });
    EffectiveThresholds { roles }
}
