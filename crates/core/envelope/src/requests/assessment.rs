//! An approver's signed assessment of a request, made after it has decrypted the order and
//! evaluated the policy's rules (docs/explanation/cryptography.md section 7). It says what should
//! happen next, and has a digest of every rule's finding.
//!
//! ```text
//! assessment = Sig(m, "assess", rd, R, m, disposition, rule, code, findings, terms, time)
//! terms      = E(panel, decide, correct, window, objection, validate)
//! ```
//! `panel` is the rights panel's quorum, and the other terms are in seconds. The reviewer quorums
//! for workflow and legal review are appended if a policy requires more than two reviewers, or if
//! notice terms follow. Notice terms are appended unless the provider informs all parties at once.

use bailiwick_types::{Digest, RequestId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::approval::RefusalCode;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::notice::NoticeTerms;
use crate::tags::SignatureTag;
use crate::{Field, canonical_fields, canonical_serde};

/// The number of the last policy rule, R30.
pub const RULES: u8 = 30;

/// The next step for a request, according to one approver's evaluation of the rules. Rules are
/// numbered from 1 to 30.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AssessedDisposition {
    /// The request goes to the reviewers.
    Review,
    /// The request goes to the rights panel first.
    Escalate {
        /// The first rule that requires the panel.
        rule: u8,
    },
    /// The request waits for the enforcing authority.
    HoldForAuthority,
    /// The request is returned to the authority for correction.
    Incomplete {
        /// The first rule that lacks a fact.
        rule: u8,
    },
    /// The request is refused.
    Refuse {
        /// The first rule that forbids the request, or 0 if the refusal comes from no rule, for
        /// example because the order cannot be read.
        rule: u8,
        /// The refusal code.
        code: RefusalCode,
    },
}

impl AssessedDisposition {
    /// The `rule` of a refusal that comes from no rule. Real rules are numbered from 1.
    pub const NO_RULE: u8 = 0;

    /// Returns the disposition's name, such as `review`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Review => "review",
            Self::Escalate { .. } => "escalate",
            Self::HoldForAuthority => "hold-for-authority",
            Self::Incomplete { .. } => "incomplete",
            Self::Refuse { .. } => "refuse",
        }
    }

    /// Returns the numbers that encode the disposition, the rule and the refusal code. A missing
    /// rule or code is 0.
    fn wire_codes(self) -> (u8, u8, u8) {
        match self {
            Self::Review => (1, 0, 0),
            Self::Escalate { rule } => (2, rule, 0),
            Self::HoldForAuthority => (3, 0, 0),
            Self::Incomplete { rule } => (4, rule, 0),
            Self::Refuse { rule, code } => (5, rule, code as u8),
        }
    }

    fn from_codes(codes: (u8, u8, u8)) -> Option<Self> {
        let is_known_rule = |rule: u8| (1..=RULES).contains(&rule);
        match codes {
            (1, 0, 0) => Some(Self::Review),
            (2, rule, 0) if is_known_rule(rule) => Some(Self::Escalate { rule }),
            (3, 0, 0) => Some(Self::HoldForAuthority),
            (4, rule, 0) if is_known_rule(rule) => Some(Self::Incomplete { rule }),
            (5, rule, code) if rule <= RULES => {
                let code = RefusalCode::from_code(code)?;
                Some(Self::Refuse { rule, code })
            }
            _ => None,
        }
    }
}

/// A request's deadlines and the rights panel's quorum, according to one approver's copies of the
/// policies. Vaults have no policy, so they adopt the terms on which a quorum of each committee
/// agrees.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CaseTerms {
    /// The number of rights panel members who must clear the request, or 0 if there is no panel.
    pub panel: u8,
    /// The seconds from the order's receipt until the decision is due.
    pub decide_within_s: u32,
    /// The seconds within which an incomplete request must be corrected before it lapses.
    pub correct_within_s: u32,
    /// The seconds for which the request waits after the enforcing authority was notified, or 0 if
    /// it does not wait.
    pub window_s: u32,
    /// The seconds for which the enforcing authority may object to an emergency order after its
    /// notification, or 0 if it may not.
    pub objection_s: u32,
    /// The seconds from receipt within which an unvalidated emergency order must be validated, or 0
    /// if it needs no validation.
    pub validate_within_s: u32,
}

canonical_fields!(
    CaseTerms as "terms":
    panel, decide_within_s, correct_within_s, window_s, objection_s, validate_within_s
);

/// The number of reviewers of each committee who must approve, according to an approver's copies of
/// the policies. It is 0 if the two that every committee needs are enough.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReviewQuorum {
    /// The number for the workflow committee.
    pub workflow: u8,
    /// The number for the legal-review committee.
    pub legal_review: u8,
}

impl ReviewQuorum {
    /// Returns the number for the committee `role`.
    pub fn of(&self, role: Role) -> u8 {
        match role {
            Role::Workflow => self.workflow,
            Role::LegalReview => self.legal_review,
        }
    }
}

/// Appends the reviewer quorum and the notice terms, unless they have their defaults. Assessments
/// from before these fields existed therefore keep their encoding.
fn encode_additions(terms: &mut Encoder, quorum: ReviewQuorum, notice: NoticeTerms) {
    let has_notice = notice != NoticeTerms::default();
    if has_notice || quorum != ReviewQuorum::default() {
        terms.u8(quorum.workflow).u8(quorum.legal_review);
    }
    if has_notice {
        notice.encode(terms);
    }
}

fn decode_additions(terms: &mut Decoder<'_>) -> Result<(ReviewQuorum, NoticeTerms), DecodeError> {
    if terms.is_empty() {
        return Ok(Default::default());
    }

    let quorum = ReviewQuorum {
        workflow: terms.u8("terms.workflow")?,
        legal_review: terms.u8("terms.legal_review")?,
    };

    let left_out = |field| DecodeError::value(field, "zeros are left out");
    if terms.is_empty() {
        return if quorum == ReviewQuorum::default() {
            Err(left_out("terms.workflow"))
        } else {
            Ok((quorum, NoticeTerms::default()))
        };
    }

    match NoticeTerms::decode(terms)? {
        none if none == NoticeTerms::default() => Err(left_out("terms.notice")),
        notice => Ok((quorum, notice)),
    }
}

/// An approver's signed assessment of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assessment {
    /// The request.
    pub request: RequestId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The next step for the request, such as review or refusal.
    pub disposition: AssessedDisposition,
    /// The hash `H("findings", ..)` of every rule's outcome, under the policies of both the custody
    /// jurisdiction and the forum.
    pub findings: Digest,
    /// The deadlines and the rights panel's quorum, according to the approver's policies.
    pub terms: CaseTerms,
    /// The reviewers' quorum, according to the approver's policies.
    pub quorum: ReviewQuorum,
    /// The terms for notifying the enforcing authority and the subject, according to the approver's
    /// policies and the order.
    pub notice: NoticeTerms,
    /// The time of the assessment, by the approver's clock.
    pub at: Timestamp,
    /// The approver's signature, `Sig(m, "assess", ..)`.
    pub signature: Signature,
}

impl Assessment {
    /// Signs `unsigned`, overwriting its `signature`.
    pub fn sign(mut unsigned: Self, key: &SigningKey) -> Self {
        unsigned.signature = sign(key, SignatureTag::Assess, |e| unsigned.encode_fields(e));
        unsigned
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this assessment.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(
            SignatureTag::Assess,
            |e| self.encode_fields(e),
            &self.signature,
        )
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        let (disposition, rule, code) = self.disposition.wire_codes();
        encoder
            .bytes(&self.request.0)
            .u8(self.role.code())
            .u8(self.slot.number())
            .u8(disposition)
            .u8(rule)
            .u8(code)
            .digest(&self.findings)
            .list(|e| {
                self.terms.encode(e);
                encode_additions(e, self.quorum, self.notice);
            })
            .u64(self.at.0);
    }
}

impl Canonical for Assessment {
    fn encode(&self, encoder: &mut Encoder) {
        self.encode_fields(encoder);
        encoder.bytes(&self.signature.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let request = RequestId(decoder.array("assessment.request")?);
        let role = Field::take(decoder, "assessment.role")?;
        let slot = Field::take(decoder, "assessment.slot")?;
        let codes = (
            decoder.u8("assessment.disposition")?,
            decoder.u8("assessment.rule")?,
            decoder.u8("assessment.code")?,
        );
        let disposition = AssessedDisposition::from_codes(codes);
        let unknown = DecodeError::value("assessment.disposition", "unknown disposition");
        let disposition = disposition.ok_or(unknown)?;

        let findings = decoder.digest("assessment.findings")?;
        let mut terms_decoder = decoder.list("assessment.terms")?;
        let terms = CaseTerms::decode(&mut terms_decoder)?;
        let (quorum, notice) = decode_additions(&mut terms_decoder)?;
        terms_decoder.finish()?;

        Ok(Self {
            request,
            role,
            slot,
            disposition,
            findings,
            terms,
            quorum,
            notice,
            at: Timestamp(decoder.u64("assessment.at")?),
            signature: Signature(decoder.array("assessment.signature")?),
        })
    }
}

canonical_serde!(Assessment);
