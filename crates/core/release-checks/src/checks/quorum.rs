//! Step 3 of a release: the request needs a quorum certificate (docs/explanation/cryptography.md
//! section 7). This consists of valid approvals of the same request and selection, under one
//! checkpoint, from at least t distinct slots of each role in every certificate involved.
//! [`crate::checks::ReleaseLogged`] later requires that a cosigned checkpoint covers both the
//! quorum and the release.
//!
//! An approval by passkey counts once it is confirmed or its wait is over
//! ([`crate::second_looks`]). Every member waits for each approval that it counts, because the
//! deceived reviewer's own approver might be one that does not wait.
//!
//! Only approvals in the member's own copy of the log count. They are checked against the roster
//! that was in force when the request was logged, so that all reviewers name the same one. Members
//! that have left do not count, and a successor counts only if the trust file lists it too.
//! Thresholds are always the certificate's. [`LaterReviewers`] says when a reviewer counts for a
//! certificate that does not name them.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{ApprovalStatement, Decision, RosterReference};
use bailiwick_envelope::certificate::{CertificateError, VerifiedCertificate};
use bailiwick_envelope::selection::Selection;
use bailiwick_types::limits::{LASTING_CERTIFICATES, LIVE_CERTIFICATES};
use bailiwick_types::{CertificateId, Name, RequestId, Role, SelectionId, Timestamp};

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::checks::later_reviewers::{
    Admission, LaterReviewers, day_old_certificate, newest_certificate,
};
use crate::checks::request::LoggedRequest;
use crate::facts::{LoggedDecision, RequestHistory};
use crate::follower::LogFollower;
use crate::second_looks::{LoggedLook, SecondLookEffect};
use crate::succession::SeenUpdates;
use crate::trust::{JurisdictionTrust, Seat};

/// An approval that counts towards the quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CountedDecision {
    /// The slot that the approval is for.
    pub seat: Seat,
    /// The reviewer, as named in the member's trust file.
    pub person: Name,
    /// The key that signed the approval.
    pub key: IdentityKey,
    /// The decision's leaf.
    pub leaf_index: u64,
}

/// Proof that one request and selection have enough approvals from both roles in every certificate
/// involved. Only [`QuorumCertificate::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct QuorumCertificate {
    request: RequestId,
    selection: Selection,
    certificates: BTreeMap<CertificateId, VerifiedCertificate>,
    decisions: Vec<CountedDecision>,
    objections: BTreeSet<Seat>,
    complete_at: u64,
    checkpoint: CheckpointReference,
}

/// The reason that a request has no quorum.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QuorumRefusal {
    /// The request was verified under another checkpoint.
    #[error("the request was verified under another checkpoint")]
    OtherCheckpoint,
    /// The selection is not logged for this request under the checkpoint.
    #[error("no such selection is logged for this request before leaf {size}")]
    SelectionNotLogged {
        /// The checkpoint's size.
        size: u64,
    },
    /// The number of key certificates involved is zero, or more than a shard can have.
    #[error("the records belong to {0} certificates: there must be at least one, and not too many")]
    Certificates(usize),
    /// The member's trust file does not accept a certificate.
    #[error("a certificate was refused")]
    Certificate(#[from] CertificateError),
    /// A certificate is of another jurisdiction.
    #[error("a certificate belongs to another jurisdiction")]
    CertificateJurisdiction,
    /// A certificate is not logged under the checkpoint.
    #[error("certificate {0} is not logged under the checkpoint")]
    CertificateNotLogged(CertificateId),
    /// Too few slots of a role approved this request and selection.
    #[error("{counted} {role} slots approved this request and selection, but {needed} are needed")]
    TooFew {
        /// The role.
        role: Role,
        /// The number of distinct slots that approved.
        counted: usize,
        /// The number required.
        needed: usize,
    },
    /// Too few approvals count so far, but an approval by passkey is still in its wait.
    #[error(
        "too few approvals count yet: one that was signed with a passkey can be taken back until \
         {until}"
    )]
    Waits {
        /// The time at which the next approval starts to count.
        until: Timestamp,
    },
    /// Too few approvals count so far, because this member has known for less than a day of the
    /// certificate that lets a later reviewer decide.
    #[error(
        "too few approvals count yet: one is by a reviewer who joined after the records were \
         stored, and this approver counts it from {until}"
    )]
    LaterReviewer {
        /// The time at which the next approval starts to count.
        until: Timestamp,
    },
    /// One person decided for two slots.
    #[error("one person decided for {} slot {} and for {} slot {}", first.role, first.slot, second.role, second.slot)]
    SamePerson {
        /// The slot counted first.
        first: Seat,
        /// The other slot.
        second: Seat,
    },
    /// The person who entered the request decided on it.
    #[error("the person who entered the request decided for {} slot {}", .0.role, .0.slot)]
    Requester(Seat),
}

impl QuorumCertificate {
    /// Counts the logged approvals of a request and a selection that are valid at `now`.
    ///
    /// `certificates` must have every certificate under which the selection's records are sealed.
    /// Each is verified again against the member's trust file.
    ///
    /// `all_certificates` are all that the approver has, and `seen` has the times at which it first
    /// saw them. With these, the approvals of [`LaterReviewers`] count too.
    ///
    /// # Errors
    /// Returns [`QuorumRefusal`] for the first requirement that is not met.
    pub fn verify(
        checkpoint: &FoldedCheckpoint,
        follower: &LogFollower,
        request: &LoggedRequest,
        selection: SelectionId,
        (certificates, all_certificates, seen): (
            &[VerifiedCertificate],
            &BTreeMap<CertificateId, VerifiedCertificate>,
            &SeenUpdates,
        ),
        trust: &JurisdictionTrust,
        now: Timestamp,
    ) -> Result<Self, QuorumRefusal> {
        if request.checkpoint() != checkpoint.reference()
            || trust.jurisdiction() != checkpoint.reference().jurisdiction
            || follower.origin() != trust.origin()
        {
            return Err(QuorumRefusal::OtherCheckpoint);
        }

        let size = checkpoint.size();
        let missing = QuorumRefusal::SelectionNotLogged { size };
        let history = follower
            .facts()
            .request(request.id())
            .ok_or(missing.clone())?;
        let (logged, place) = history
            .selection(selection)
            .filter(|(_, place)| place.index < size)
            // The order of an empty request may have been repeated, so it must never get records.
            .filter(|(logged, _)| logged.count == 0 || !history.has_selected_nothing())
            .ok_or(missing)?;

        let logged_at = request.place().logged_at;
        let certificates =
            verify_involved_certificates(certificates, follower, trust, size, logged_at)?;
        let [newest, day_old] = [
            newest_certificate(follower.facts(), request.place().index),
            day_old_certificate(follower.facts(), logged_at),
        ]
        .map(|id| verify_later_certificate(id?, all_certificates, follower, trust, logged_at));
        let ballot = Ballot {
            later: LaterReviewers::new(newest.as_ref(), day_old.as_ref(), trust.roster()),
            seen,
            request,
            selection,
            certificates: &certificates,
            trust,
            size,
            now,
        };

        let looks = follower.second_looks().for_request(request.id());
        let DecisionCount {
            decisions,
            objections,
            next,
        } = ballot.count_decisions(history, looks)?;
        let complete_at = ballot
            .size_at_quorum(&decisions)
            .map_err(|refusal| next.map_or(refusal, |wait| wait.refusal))?;

        // If a reviewer takes a decision back in a second look, approvers must log their releases
        // again after that leaf.
        let taken_back = looks.iter().rfind(|logged| logged.look.takes_back());
        Ok(Self {
            request: request.id(),
            selection: logged.clone(),
            decisions,
            objections,
            complete_at: complete_at
                .max(taken_back.map_or(0, |logged| logged.place.index + 1))
                .max(place.index + 1)
                .max(request.place().index + 1),
            certificates,
            checkpoint: checkpoint.reference(),
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the selection as it was logged.
    pub fn selection(&self) -> &Selection {
        &self.selection
    }

    /// Returns the certificates involved. Each is verified against the member's trust file, and has
    /// the members that occupied its slots when the request was logged.
    pub fn certificates(&self) -> &BTreeMap<CertificateId, VerifiedCertificate> {
        &self.certificates
    }

    /// Returns the counted approvals, in the canonical order of their slots.
    pub fn decisions(&self) -> &[CountedDecision] {
        &self.decisions
    }

    /// Returns the slots whose reviewers refused, for any selection. None of these slots is
    /// counted.
    pub fn objections(&self) -> &BTreeSet<Seat> {
        &self.objections
    }

    /// Returns the smallest log size at which the quorum was complete. A release leaf must have
    /// this index or a later one.
    pub fn complete_at(&self) -> u64 {
        self.complete_at
    }

    /// Returns the checkpoint under which the check was made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checkpoint
    }
}

fn verify_involved_certificates(
    certificates: &[VerifiedCertificate],
    follower: &LogFollower,
    trust: &JurisdictionTrust,
    size: u64,
    at: Timestamp,
) -> Result<BTreeMap<CertificateId, VerifiedCertificate>, QuorumRefusal> {
    if certificates.is_empty() || certificates.len() > LIVE_CERTIFICATES + LASTING_CERTIFICATES {
        return Err(QuorumRefusal::Certificates(certificates.len()));
    }

    let mut involved = BTreeMap::new();
    for certificate in certificates {
        // The caller may have verified it against a different trust file.
        let certificate = trust.verify_certificate_again(certificate)?;
        if certificate.body().jurisdiction != trust.jurisdiction() {
            return Err(QuorumRefusal::CertificateJurisdiction);
        }

        let id = certificate.id();
        let is_logged = follower
            .facts()
            .certificate(id)
            .is_some_and(|place| place.index < size);
        if !is_logged {
            return Err(QuorumRefusal::CertificateNotLogged(id));
        }

        let seated = follower.key_lifecycle().seated_at(certificate, at);
        involved.insert(id, seated);
    }

    Ok(involved)
}

/// Returns a certificate with the members that occupied its slots at `at`. Returns `None` if it is
/// not in `all_certificates`, or the trust file does not accept it.
fn verify_later_certificate(
    id: CertificateId,
    all_certificates: &BTreeMap<CertificateId, VerifiedCertificate>,
    follower: &LogFollower,
    trust: &JurisdictionTrust,
    at: Timestamp,
) -> Option<VerifiedCertificate> {
    let certificate = all_certificates.get(&id).filter(|certificate| {
        certificate.id() == id && certificate.body().jurisdiction == trust.jurisdiction()
    })?;
    let certificate = trust.verify_certificate_again(certificate).ok()?;
    Some(follower.key_lifecycle().seated_at(certificate, at))
}

/// The request, selection and certificates for which decisions are counted.
struct Ballot<'a> {
    request: &'a LoggedRequest,
    selection: SelectionId,
    certificates: &'a BTreeMap<CertificateId, VerifiedCertificate>,
    later: LaterReviewers<'a>,
    seen: &'a SeenUpdates,
    trust: &'a JurisdictionTrust,
    size: u64,
    now: Timestamp,
}

/// The result of counting a request's decisions.
struct DecisionCount {
    /// The first valid approval of each slot.
    decisions: Vec<CountedDecision>,
    /// The slots that refused, and so do not count.
    objections: BTreeSet<Seat>,
    /// The waiting approval that starts to count next.
    next: Option<Wait>,
}

/// The wait before an approval counts.
struct Wait {
    until: Timestamp,
    /// The refusal that says why the approval waits.
    refusal: QuorumRefusal,
}

impl Ballot<'_> {
    fn count_decisions(
        &self,
        history: &RequestHistory,
        looks: &[LoggedLook],
    ) -> Result<DecisionCount, QuorumRefusal> {
        let second_looks = SecondLookEffect::verify(history, looks, self.trust, |seat, key| {
            self.key_owner(seat, key)
        });
        let mut counted: BTreeMap<Seat, CountedDecision> = BTreeMap::new();
        let mut refused: BTreeSet<Seat> = BTreeSet::new();
        let mut next: Option<Wait> = None;

        for decision in history.decisions() {
            let Some(person) = self.deciding_person(decision) else {
                continue;
            };

            let statement = &decision.approval.statement;
            let seat = Seat {
                role: statement.role,
                slot: statement.slot,
            };

            let Some(from) = second_looks.counts_from(person, decision) else {
                continue;
            };
            if *person == self.request.request().entered_by {
                return Err(QuorumRefusal::Requester(seat));
            }

            // A reviewer's refusal counts for any selection, whenever it was logged. An approval
            // counts only if it names exactly this selection and these key certificates, and the
            // checkpoint covers it.
            let is_asked = self.is_of_ballot(statement) && decision.place.index < self.size;

            let wait = match self.admitted_from(seat, &decision.approval.reviewer) {
                Some(until) if from < until => Wait {
                    until,
                    refusal: QuorumRefusal::LaterReviewer { until },
                },
                _ => Wait {
                    until: from,
                    refusal: QuorumRefusal::Waits { until: from },
                },
            };

            if statement.decision != Decision::Approve {
                refused.insert(seat);
            } else if is_asked && self.now < wait.until {
                next = next.into_iter().chain([wait]).min_by_key(|wait| wait.until);
            } else if is_asked {
                counted.entry(seat).or_insert_with(|| CountedDecision {
                    seat,
                    person: person.clone(),
                    key: decision.approval.reviewer,
                    leaf_index: decision.place.index,
                });
            }
        }

        counted.retain(|seat, _| !refused.contains(seat));
        let mut persons: BTreeMap<&Name, Seat> = BTreeMap::new();
        for decision in counted.values() {
            let second = decision.seat;
            if let Some(first) = persons.insert(&decision.person, second) {
                return Err(QuorumRefusal::SamePerson { first, second });
            }
        }

        Ok(DecisionCount {
            decisions: counted.into_values().collect(),
            objections: refused,
            next,
        })
    }

    /// Returns the person who made a decision on this request. The decision must be validly signed
    /// by a key that belongs to its slot in every certificate and in the member's trust file.
    fn deciding_person(&self, decision: &LoggedDecision) -> Option<&Name> {
        let approval = &decision.approval;
        let statement = &approval.statement;
        let role = statement.role;
        let slot = statement.slot;
        let person = self.key_owner(Seat { role, slot }, &approval.reviewer)?;
        let is_same_request = statement.request == self.request.id();
        let is_signed = || approval.verify_in(self.trust.origin()).is_ok();
        (is_same_request && is_signed()).then_some(person)
    }

    /// Returns the owner of a key, if the key belongs to this slot in every certificate and in the
    /// member's trust file.
    fn key_owner(&self, seat: Seat, key: &IdentityKey) -> Option<&Name> {
        let person = self.trust.roster().reviewer(seat.role, seat.slot, key)?;
        let is_admitted = self
            .certificates
            .values()
            .all(|certificate| self.later.admission(certificate, seat, key).is_some());
        is_admitted.then_some(person)
    }

    /// Returns the time from which this member counts a later reviewer's approval, or `None` if no
    /// delay applies to the key. The member times the delay by its own clock too, because a leader
    /// can backdate a certificate's leaf in a quiet log.
    fn admitted_from(&self, seat: Seat, key: &IdentityKey) -> Option<Timestamp> {
        let delayed_until = |certificate| match self.later.admission(certificate, seat, key)? {
            Admission::Immediate => None,
            Admission::Delayed(id) => Some(self.seen.certificate_counts_from(id, self.now)),
        };
        self.certificates.values().find_map(delayed_until)
    }

    /// Returns whether a reviewer's decision names this selection, and exactly these key
    /// certificates with their current members.
    fn is_of_ballot(&self, statement: &ApprovalStatement) -> bool {
        let rosters = self.certificates.values().map(|seated| RosterReference {
            certificate: seated.id(),
            roster: seated.roster(),
        });
        statement.selection == self.selection && statement.rosters.iter().copied().eq(rosters)
    }

    /// Returns the smallest log size at which both roles had their quorum.
    fn size_at_quorum(&self, decisions: &[CountedDecision]) -> Result<u64, QuorumRefusal> {
        let mut size = 0;
        for role in Role::ALL {
            let needed = self.approvals_needed(role);
            let mut leaves: Vec<u64> = decisions
                .iter()
                .filter(|decision| decision.seat.role == role)
                .map(|decision| decision.leaf_index)
                .collect();
            leaves.sort_unstable();

            let last = needed
                .checked_sub(1)
                .and_then(|last| leaves.get(last))
                .ok_or(QuorumRefusal::TooFew {
                    role,
                    counted: leaves.len(),
                    needed,
                })?;
            size = size.max(last + 1);
        }

        Ok(size)
    }

    /// Returns a role's highest threshold among the certificates, and at least two. The trust
    /// file's threshold is not used. It was checked when each certificate was signed and may have
    /// grown since, but old records have only the members of their own certificate.
    fn approvals_needed(&self, role: Role) -> usize {
        let threshold_in = |certificate: &VerifiedCertificate| {
            certificate.body().committee(role).threshold.needed()
        };
        let highest = self
            .certificates
            .values()
            .map(threshold_in)
            .max()
            .unwrap_or(u8::MAX);
        usize::from(highest.max(2))
    }
}
