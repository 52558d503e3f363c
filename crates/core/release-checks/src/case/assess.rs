//! An approver's assessment of a request before the reviewers decide
//! (docs/explanation/cryptography.md section 7).
//!
//! The approver evaluates the policies of the jurisdiction that keeps the records and of the state
//! that issued the order, and works out the deadlines that they set. It signs the result for its
//! own slot only. The vaults count these assessments and evaluate no rules themselves.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms, ReviewQuorum};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::{HashTag, Signature, hash};
use bailiwick_policy::arrival::EntryDelay;
use bailiwick_policy::vocabulary::Party;
use bailiwick_policy::{
    Deadlines, Disposition, Evaluation, InclusionFact, Outcome, RequestFacts, Stage,
};
use bailiwick_types::{Digest, Jurisdiction, RequestId, Role, Timestamp};

use crate::case::{CaseRefusal, CaseSources, KnownCase};
use crate::checks::PolicyRefusal;
use crate::checks::policy::{evaluate_both, panel_quorum, policy_pins};
use crate::keys::MemberKeys;
use crate::subjects::SubjectRefusal;
use crate::trust::Seat;

/// Evaluates every rule for a request that has not been reviewed yet. Returns the findings of the
/// custody jurisdiction's policy, followed by those of the issuing state's policy if that is a
/// different one.
///
/// # Errors
/// Returns [`PolicyRefusal`] if the approver lacks a copy of either policy, or the case belongs to
/// another request.
pub fn evaluate_case(
    case: &KnownCase,
    request: &DisclosureRequest,
    sources: &CaseSources<'_>,
    now: Timestamp,
) -> Result<Vec<(Jurisdiction, Evaluation)>, PolicyRefusal> {
    let id = request.id();
    if case.request() != id {
        return Err(PolicyRefusal::OtherRequest);
    }

    let (place, history) = sources
        .follower
        .facts()
        .request(id)
        .and_then(|history| Some((history.logged()?, history)))
        .ok_or(PolicyRefusal::OtherRequest)?;
    let selection = history.selection(case.selection());

    let recipients = sources.trust.recipient_facts();
    let facts = RequestFacts {
        request,
        stage: Stage::Intake,
        now: now.max(sources.follower.log_time()),
        selected: selection.map(|(selection, _)| selection.count),
        people: case.people(),
        repeated_subjects: case.repeated_subjects(),
        decisions: &[],
        roster: sources.trust.roster(),
        inclusion: Some(InclusionFact {
            request: id,
            leaf_index: place.index,
            size: sources.follower.size(),
        }),
        policies: Some(policy_pins(sources.policies, request)?),
        recipients: &recipients,
        received_at: Some(place.logged_at),
        case: case.facts(),
    };
    evaluate_both(sources.policies, &facts)
}

/// An approver's assessment of a request, before it is signed. It names no person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    request: RequestId,
    disposition: AssessedDisposition,
    findings: Digest,
    terms: CaseTerms,
    quorum: ReviewQuorum,
    notice: NoticeTerms,
}

impl Judgement {
    /// Assesses a request under the custody jurisdiction's policy and, if it differs, the issuing
    /// state's.
    ///
    /// # Errors
    /// Returns [`PolicyRefusal`] if the approver lacks a copy of either policy, or the case belongs
    /// to another request.
    pub fn evaluate(
        case: &KnownCase,
        request: &DisclosureRequest,
        sources: &CaseSources<'_>,
        now: Timestamp,
    ) -> Result<Self, PolicyRefusal> {
        let evaluations = evaluate_case(case, request, sources, now)?;
        // The stricter result applies, because one state's law cannot allow what the other's
        // forbids.
        let worst = evaluations
            .iter()
            .map(|(_, evaluation)| to_assessed_disposition(evaluation.disposition()))
            .min_by_key(|disposition| disposition_rank(*disposition));
        Ok(Self {
            request: request.id(),
            disposition: worst.ok_or(PolicyRefusal::OtherRequest)?,
            findings: findings_digest(&evaluations),
            terms: case_terms(case, request, sources),
            quorum: review_quorum(request, sources),
            notice: notice_terms(case, request, sources),
        })
    }

    /// Works like [`Self::evaluate`], but returns `None` for a refusal that does not hold at the
    /// log's time too. A refusal is final, so an approver whose clock is ahead must not call a
    /// valid order expired. It signs nothing until the two times agree about the order.
    ///
    /// # Errors
    /// Fails as [`Self::evaluate`] does.
    pub fn evaluate_to_sign(
        case: &KnownCase,
        request: &DisclosureRequest,
        sources: &CaseSources<'_>,
        now: Timestamp,
    ) -> Result<Option<Self>, PolicyRefusal> {
        let own = Self::evaluate(case, request, sources, now)?;
        if !matches!(own.disposition, AssessedDisposition::Refuse { .. }) {
            return Ok(Some(own));
        }
        let by_log = Self::evaluate(case, request, sources, sources.follower.log_time())?;
        Ok((by_log.disposition == own.disposition).then_some(own))
    }

    /// Creates a refusal that does not come from a policy's rule, for example when the approver
    /// cannot release the request. It has rule number 0.
    pub fn refused(request: RequestId, code: RefusalCode) -> Self {
        Self {
            request,
            disposition: AssessedDisposition::Refuse {
                rule: AssessedDisposition::NO_RULE,
                code,
            },
            findings: findings_digest(&[]),
            terms: CaseTerms::default(),
            quorum: ReviewQuorum::default(),
            notice: NoticeTerms::default(),
        }
    }

    /// Sets the time until which the order is secret.
    pub fn with_secrecy(self, secret_until: Option<Timestamp>) -> Self {
        let notice = NoticeTerms {
            secret_until: secret_until.unwrap_or_default(),
            ..self.notice
        };
        Self { notice, ..self }
    }

    /// Creates the refusal of a request whose subjects do not match its order.
    pub fn from_subject_refusal(request: RequestId, refusal: &SubjectRefusal) -> Self {
        Self::refused(request, refusal.code())
    }

    /// Creates the refusal of a request whose order does not match the request or its ticket.
    pub fn from_case_refusal(request: RequestId, refusal: &CaseRefusal) -> Self {
        Self::refused(request, refusal.code())
    }

    /// Creates the refusal of a request that needs a policy which this approver does not have. Such
    /// a request cannot be released.
    pub fn without_policy(request: RequestId) -> Self {
        Self::refused(request, RefusalCode::NotReachableUseMla)
    }

    /// Returns what should happen to the request next, such as review or refusal.
    pub fn disposition(&self) -> AssessedDisposition {
        self.disposition
    }

    /// Returns the case's deadlines and the rights panel's quorum.
    pub fn terms(&self) -> CaseTerms {
        self.terms
    }

    /// Returns the number of reviewers needed in each committee, where that is more than two.
    pub fn quorum(&self) -> ReviewQuorum {
        self.quorum
    }

    /// Returns who notifies the enforcing authority, who informs the subject, and until when the
    /// order is secret.
    pub fn notice(&self) -> NoticeTerms {
        self.notice
    }
}

impl MemberKeys {
    /// Signs this approver's assessment of a request, for its own slot.
    pub fn assess(&self, judgement: &Judgement, seat: Seat, now: Timestamp) -> Assessment {
        let unsigned = Assessment {
            request: judgement.request,
            role: seat.role,
            slot: seat.slot,
            disposition: judgement.disposition,
            findings: judgement.findings,
            terms: judgement.terms,
            quorum: judgement.quorum,
            notice: judgement.notice,
            at: now,
            signature: Signature([0; 64]),
        };
        Assessment::sign(unsigned, self.signing_key())
    }
}

fn to_assessed_disposition(disposition: Disposition) -> AssessedDisposition {
    match disposition {
        Disposition::Review => AssessedDisposition::Review,
        Disposition::Escalate { rule } => AssessedDisposition::Escalate { rule: rule as u8 },
        Disposition::HoldForAuthority => AssessedDisposition::HoldForAuthority,
        Disposition::Incomplete { rule } => AssessedDisposition::Incomplete { rule: rule as u8 },
        Disposition::Refuse { rule, code } => AssessedDisposition::Refuse {
            rule: rule as u8,
            code,
        },
        // The policy permits no request at all.
        Disposition::Deny => AssessedDisposition::Refuse {
            rule: AssessedDisposition::NO_RULE,
            code: RefusalCode::DeFactoImpossibility,
        },
    }
}

fn disposition_rank(disposition: AssessedDisposition) -> u8 {
    match disposition {
        AssessedDisposition::Refuse { .. } => 0,
        AssessedDisposition::Incomplete { .. } => 1,
        AssessedDisposition::HoldForAuthority => 2,
        AssessedDisposition::Escalate { .. } => 3,
        AssessedDisposition::Review => 4,
    }
}

/// Hashes the findings as `H("findings", [E(policy, [E(rule, outcome, code, reason, evidence)])])`.
fn findings_digest(evaluations: &[(Jurisdiction, Evaluation)]) -> Digest {
    hash(HashTag::Findings, |e| {
        for (_, evaluation) in evaluations {
            e.digest(&evaluation.policy()).list(|list| {
                for (rule, finding) in evaluation.findings() {
                    let (outcome, code, reason) = match &finding.outcome {
                        Outcome::Pass => (1, 0, ""),
                        Outcome::Fail { code, reason } => (2, *code as u8, reason.as_str()),
                        Outcome::NeedsHuman { reason } => (3, 0, reason.as_str()),
                        Outcome::NotApplicable => (4, 0, ""),
                    };
                    list.u8(*rule as u8).u8(outcome).u8(code);
                    list.text(reason).text(&finding.evidence);
                }
            });
        }
    })
}

/// Returns the deadlines of the issuing state's policy, and the larger of the two policies' quorums
/// for the rights panel. These depend only on the request, its log time, the order and the
/// policies, so approvers that agree sign identical terms.
fn case_terms(
    case: &KnownCase,
    request: &DisclosureRequest,
    sources: &CaseSources<'_>,
) -> CaseTerms {
    let panel = panel_quorum(sources.policies, request);
    let deadlines = deadline_terms(case, request, sources).unwrap_or_default();
    CaseTerms { panel, ..deadlines }
}

/// Returns the larger of the two policies' reviewer quorums for each committee. Every committee
/// needs two reviewers anyway, so a quorum of two or fewer is stated as 0.
pub(super) fn review_quorum(
    request: &DisclosureRequest,
    sources: &CaseSources<'_>,
) -> ReviewQuorum {
    let largest_quorum = |role| {
        let most = sources
            .policies
            .for_request(request)
            .map(|policy| policy.quorum().of(role))
            .max();
        most.filter(|most| *most > 2).unwrap_or(0)
    };
    ReviewQuorum {
        workflow: largest_quorum(Role::Workflow),
        legal_review: largest_quorum(Role::LegalReview),
    }
}

/// Returns who notifies the enforcing authority and who informs the subject. Like the deadlines,
/// this depends only on the issuing state's law and the order.
fn notice_terms(
    case: &KnownCase,
    request: &DisclosureRequest,
    sources: &CaseSources<'_>,
) -> NoticeTerms {
    let Some(order) = case.facts().map(|facts| &facts.order) else {
        return NoticeTerms::default();
    };

    let secret_until = order.gag_until.unwrap_or_default();
    let Some((law, terms)) = sources.law_and_terms(request, order) else {
        return NoticeTerms {
            secret_until,
            ..NoticeTerms::default()
        };
    };

    let by_authority = |party| party == Party::IssuingAuthority;
    let confirmations = terms.notify.map_or(0, |notify| notify.confirmations());
    NoticeTerms {
        notified_with_order: terms.notify.is_some_and(|notify| by_authority(notify.by)),
        // Vaults always require one person to confirm the enforcing authority's consent, so the
        // assessment states the number of people only if it is larger.
        confirmations: if confirmations > 1 { confirmations } else { 0 },
        authority_informs: by_authority(law.informs(&order.instrument)),
        secret_until,
    }
}

fn deadline_terms(
    case: &KnownCase,
    request: &DisclosureRequest,
    sources: &CaseSources<'_>,
) -> Option<CaseTerms> {
    let facts = case.facts()?;
    let order = &facts.order;
    let (law, terms) = sources.law_and_terms(request, order)?;
    let validated = terms.issuers.contains(&order.issuer) || order.validator.is_some();
    let history = sources.follower.facts().request(request.id())?;
    let entered_at = history.logged()?.logged_at;
    let expires = order.valid_until;
    let priority = order.priority;
    let mut deadlines =
        Deadlines::new(&law.intake, terms, priority, validated, entered_at, expires).ok()?;

    // An earlier entry of the order may have started the time for its validation.
    deadlines.validate_by = deadlines
        .validate_by
        .map(|own| facts.validate_by.unwrap_or(own));
    Some(EntryDelay::of(facts, entered_at).shorten(deadlines.terms(entered_at, 0), terms.notify))
}
