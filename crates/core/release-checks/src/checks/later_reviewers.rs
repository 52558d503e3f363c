//! Decides whether a reviewer may decide on records that were stored before the reviewer joined
//! (docs/explanation/cryptography.md section 7, docs/decisions/0029-later-reviewers.md).
//!
//! The evidence is a later key certificate that names the reviewer for the same approver. An
//! approver signs a certificate only if its own trust file lists every reviewer in it, so the
//! certificate shows that both organisations have accepted the reviewer.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{TrustRoster, VerifiedCertificate};
use bailiwick_envelope::roster::ROSTER_DELAY;
use bailiwick_types::{CertificateId, Role, Timestamp};

use crate::facts::{LeafPlace, LogFacts};
use crate::trust::Seat;

/// The two key certificates that can let later reviewers decide on one request.
#[derive(Clone, Copy, Debug, Default)]
pub struct LaterReviewers<'a> {
    newest: Option<&'a VerifiedCertificate>,
    day_old: Option<&'a VerifiedCertificate>,
}

/// The reason that a reviewer may decide on the records under a key certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Admission {
    /// The certificate names the reviewer, or it is a lasting one and the newest certificate does.
    Immediate,
    /// The newest certificate names the reviewer, and so does this one, which is a day old.
    Delayed(CertificateId),
}

impl<'a> LaterReviewers<'a> {
    /// Takes the newest certificate that was logged before a request, and the newest that was
    /// logged at least [`ROSTER_DELAY`] before it. Both must have their successors in their slots.
    ///
    /// # Security
    /// A certificate is ignored unless a quorum of each of its committees is still in `trust`. A
    /// trust file also accepts certificates of former members, whose keys may be in any hands.
    pub fn new(
        newest: Option<&'a VerifiedCertificate>,
        day_old: Option<&'a VerifiedCertificate>,
        trust: &TrustRoster,
    ) -> Self {
        let counts = |certificate: &&VerifiedCertificate| has_signers_in_office(certificate, trust);
        Self {
            newest: newest.filter(counts),
            day_old: day_old.filter(counts),
        }
    }

    /// Returns why the reviewer with `key` may decide for a seat on the records under
    /// `certificate`, or `None` if the reviewer may not.
    pub(super) fn admission(
        &self,
        certificate: &VerifiedCertificate,
        Seat { role, slot }: Seat,
        key: &IdentityKey,
    ) -> Option<Admission> {
        let member = certificate.body().committee(role).member(slot)?;
        if member.reviewers.contains(key) {
            return Some(Admission::Immediate);
        }

        let names_key = |later: &&VerifiedCertificate| {
            later
                .body()
                .committee(role)
                .member(slot)
                .is_some_and(|listed| {
                    listed.identity == member.identity && listed.reviewers.contains(key)
                })
        };
        self.newest.filter(names_key)?;

        if certificate.body().is_lasting() {
            return Some(Admission::Immediate);
        }

        Some(Admission::Delayed(self.day_old.filter(names_key)?.id()))
    }
}

/// Returns the newest certificate that was logged before the leaf `index`.
pub(super) fn newest_certificate(facts: &LogFacts, index: u64) -> Option<CertificateId> {
    last_certificate(facts, |place| place.index < index)
}

/// Returns the newest certificate that was logged at least [`ROSTER_DELAY`] before `at`.
pub fn day_old_certificate(facts: &LogFacts, at: Timestamp) -> Option<CertificateId> {
    last_certificate(facts, |place| place.logged_at.plus(ROSTER_DELAY) <= at)
}

fn last_certificate(facts: &LogFacts, fits: impl Fn(LeafPlace) -> bool) -> Option<CertificateId> {
    facts
        .certificates()
        .filter_map(|id| Some((facts.certificate(id)?, id)))
        .filter(|(place, _)| fits(*place))
        .max_by_key(|(place, _)| place.index)
        .map(|(_, id)| id)
}

/// Returns whether a quorum of each committee that signed a certificate is still in its slots.
fn has_signers_in_office(certificate: &VerifiedCertificate, trust: &TrustRoster) -> bool {
    Role::ALL.into_iter().all(|role| {
        let signers = certificate.certificate().body.committee(role);
        let in_office = signers.members.iter().filter(|signer| {
            !certificate.was_absent(role, signer.slot)
                && trust
                    .committee(role)
                    .member(signer.slot)
                    .is_some_and(|member| member.identity == signer.identity)
        });
        in_office.count() >= usize::from(signers.threshold.needed())
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};

    use super::*;

    #[test]
    fn the_newest_certificate_is_the_last_one_before_the_leaf() {
        let [old, new] = [2, 1].map(|number| CertificateId([number; 32]));
        let mut facts = LogFacts::default();
        for (index, certificate) in [(1, old), (2, new)] {
            let content = LeafContent::Certificate { certificate };
            let leaf = OpenedLeaf::new(Timestamp::default(), content, &[0; 32], 0);
            facts.fold_leaf(index, &leaf);
        }

        let newest = [1, 2, 3].map(|index| newest_certificate(&facts, index));
        assert_eq!(newest, [None, Some(old), Some(new)]);
    }
}
