//! Predicts which approvers could release records under a key certificate, by the rule with which
//! [`super::QuorumCertificate`] counts decisions. It informs operators, and no release depends on
//! it.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::{TrustRoster, VerifiedCertificate};
use bailiwick_types::{Name, Role};

use super::LaterReviewers;
use crate::trust::Seat;

/// Returns the approvers of a committee in `trust` that have the keys of a certificate and a
/// reviewer who may decide on its records, each with those reviewers.
///
/// `certificate` must have its successors in their slots.
pub fn approvers_in_office<'a>(
    certificate: &VerifiedCertificate,
    later: LaterReviewers<'_>,
    trust: &'a TrustRoster,
    role: Role,
) -> Vec<(&'a Name, BTreeSet<&'a Name>)> {
    let seated = certificate.body().committee(role);
    trust
        .committee(role)
        .members
        .iter()
        .filter(|approver| {
            seated
                .member(approver.slot)
                .is_some_and(|member| member.identity == approver.identity)
        })
        .map(|approver| {
            let slot = approver.slot;
            let seat = Seat { role, slot };
            let people: BTreeSet<&Name> = approver
                .reviewers
                .iter()
                .filter(|reviewer| later.admission(certificate, seat, &reviewer.key).is_some())
                .map(|reviewer| &reviewer.person)
                .collect();
            (&approver.name, people)
        })
        .filter(|(_, people)| !people.is_empty())
        .collect()
}
