//! Compares a jurisdiction's key certificates with the people in office, by the approvers' own rule
//! for who may decide on older records.

use bailiwick_envelope::certificate::{TrustRoster, VerifiedCertificate};
use bailiwick_envelope::roster::{ROSTER_DELAY, Roster};
use bailiwick_release_checks::checks::{LaterReviewers, approvers_in_office};
use bailiwick_types::{Role, Timestamp};

use crate::staffing::{Reviewers, Staffing};

/// A jurisdiction's key certificates as they stand at one time, oldest first.
pub struct KeyHistory {
    now: Timestamp,
    certificates: Vec<SeatedCertificate>,
}

/// A key certificate with its successors in their slots.
struct SeatedCertificate {
    certificate: VerifiedCertificate,
    /// The time from which its reviewers may decide on older records.
    admits_from: Timestamp,
}

impl KeyHistory {
    /// Creates an empty history.
    pub fn new(now: Timestamp) -> Self {
        Self {
            now,
            certificates: Vec::new(),
        }
    }

    /// Adds the next certificate, which was logged at `logged_at`, with its roster updates.
    pub fn add(&mut self, roster: &Roster, logged_at: Timestamp) {
        self.certificates.push(SeatedCertificate {
            certificate: roster.seated_at(self.now),
            admits_from: logged_at.plus(ROSTER_DELAY),
        });
    }

    /// Returns the newest certificate.
    pub fn newest(&self) -> Option<&VerifiedCertificate> {
        self.certificates.last().map(|last| &last.certificate)
    }

    /// Returns the next time at which a certificate begins, or admits its reviewers.
    pub fn next_change(&self) -> Option<Timestamp> {
        self.certificates
            .iter()
            .flat_map(|seated| [seated.admits_from, seated.certificate.body().not_before])
            .filter(|at| self.now < *at)
            .min()
    }

    /// Returns both committees under each certificate that has begun. `admits_later` says whether
    /// the vaults let later reviewers decide on older records.
    pub fn staffing(&self, in_office: &TrustRoster, admits_later: bool) -> Vec<Staffing> {
        let admitting: &[SeatedCertificate] = if admits_later {
            &self.certificates
        } else {
            &[]
        };
        let (older, younger): (Vec<_>, Vec<_>) = admitting
            .iter()
            .partition(|seated| seated.admits_from <= self.now);
        let day_old = older.last().map(|seated| &seated.certificate);

        let mut staffing = Vec::new();
        for SeatedCertificate { certificate, .. } in &self.certificates {
            let body = certificate.body();
            if self.now < body.not_before {
                continue;
            }

            let approvers = |role, day_old: Option<&VerifiedCertificate>| -> Reviewers {
                let later = LaterReviewers::new(self.newest(), day_old, in_office);
                approvers_in_office(certificate, later, in_office, role)
                    .into_iter()
                    .map(|(name, people)| (name.clone(), people.into_iter().cloned().collect()))
                    .collect()
            };

            staffing.extend(Role::ALL.map(|role| {
                Staffing {
                    certificate: certificate.id(),
                    role,
                    from: body.not_before,
                    needed: body.committee(role).threshold.needed().into(),
                    approvers: approvers(role, day_old),
                    coming: younger
                        .iter()
                        .map(|later| (later.admits_from, approvers(role, Some(&later.certificate))))
                        .collect(),
                }
            }));
        }

        staffing
    }
}
