//! A member's refusal to release, which says which check failed and whether it may pass later.
//! [`SignedRefusal`] is the form in which it is signed and logged.

use bailiwick_envelope::Signature;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_types::{RequestId, Timestamp};

use crate::case::CaseRefusal;
use crate::checks::{
    CheckpointRefusal, ConfirmationRefusal, FrozenRefusal, IndexRefusal, LabelRefusal,
    OwnReviewerRefusal, PartitionRefusal, PolicyRefusal, QuorumRefusal, ReleaseLoggedRefusal,
    RequestRefusal, SelectionRefusal,
};
use crate::keys::MemberKeys;
use crate::release::{MismatchError, ReleaseError};
use crate::subjects::SubjectRefusal;
use crate::trust::Seat;

/// The reason that an approver does not release its shares. Each variant is the failure of one
/// check in docs/explanation/cryptography.md section 8.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[allow(
    missing_docs,
    reason = "each variant is the refusal of the check it is named after"
)]
pub enum ReleaseRefusal {
    #[error("checkpoint: {0}")]
    Checkpoint(#[from] CheckpointRefusal),
    #[error("request: {0}")]
    Request(#[from] RequestRefusal),
    #[error("quorum: {0}")]
    Quorum(#[from] QuorumRefusal),
    #[error("freeze: {0}")]
    Frozen(#[from] FrozenRefusal),
    #[error("own reviewer: {0}")]
    OwnReviewer(#[from] OwnReviewerRefusal),
    #[error("subjects: {0}")]
    Subjects(#[from] SubjectRefusal),
    #[error("case: {0}")]
    Case(#[from] CaseRefusal),
    #[error("policy: {0}")]
    Policy(#[from] PolicyRefusal),
    #[error("selection: {0}")]
    Selection(#[from] SelectionRefusal),
    #[error("completeness: {0}")]
    Confirmation(#[from] ConfirmationRefusal),
    #[error("index: {0}")]
    Index(#[from] IndexRefusal),
    #[error("partitions: {0}")]
    Partitions(#[from] PartitionRefusal),
    #[error("labels: {0}")]
    Labels(#[from] LabelRefusal),
    #[error("release leaf: {0}")]
    Logged(#[from] ReleaseLoggedRefusal),
    #[error("checks: {0}")]
    Mismatch(#[from] MismatchError),
    #[error("release: {0}")]
    Release(#[from] ReleaseError),
}

impl ReleaseRefusal {
    /// Returns the name of the failed check, for metrics and the signed refusal.
    pub fn check(&self) -> &'static str {
        match self {
            Self::Checkpoint(_) => "checkpoint",
            Self::Request(_) => "request",
            Self::Quorum(_) => "quorum",
            Self::Frozen(_) => "freeze",
            Self::OwnReviewer(_) => "own-reviewer",
            Self::Subjects(_) => "subjects",
            Self::Case(_) => "case",
            Self::Policy(_) => "policy",
            Self::Selection(_) => "selection",
            Self::Confirmation(_) => "completeness",
            Self::Index(_) => "index",
            Self::Partitions(_) => "partitions",
            Self::Labels(_) => "labels",
            Self::Logged(_) => "release-leaf",
            Self::Mismatch(_) => "mismatch",
            Self::Release(_) => "release",
        }
    }

    /// Returns the refusal code, if the fault lies with the order or the request.
    pub fn code(&self) -> Option<RefusalCode> {
        match self {
            Self::Subjects(refusal) => Some(refusal.code()),
            Self::Case(refusal) => Some(refusal.code()),
            Self::Policy(PolicyRefusal::Rule { code, .. }) => *code,
            _ => None,
        }
    }

    /// Returns whether the release exceeds one of the member's daily budgets. It may fit on another
    /// day.
    pub fn is_over_budget(&self) -> bool {
        matches!(
            self,
            Self::Policy(PolicyRefusal::DayBudget { .. } | PolicyRefusal::OrderBudget { .. })
                | Self::Logged(ReleaseLoggedRefusal::Budget(_))
        )
    }

    /// Returns whether the quorum lacks an approval by a later reviewer that does not count yet.
    pub(crate) fn awaits_reviewer(&self) -> bool {
        matches!(self, Self::Quorum(QuorumRefusal::LaterReviewer { .. }))
    }

    /// Returns whether the same checks may pass later in normal operation, for example once the log
    /// has advanced or more approvals have arrived. The driver then waits instead of refusing.
    pub fn may_pass_later(&self) -> bool {
        match self {
            // A leader can show any checkpoint, and the next one may pass.
            Self::Checkpoint(_)
            | Self::Request(RequestRefusal::NotIncluded { .. })
            | Self::Quorum(
                QuorumRefusal::TooFew { .. }
                | QuorumRefusal::Waits { .. }
                | QuorumRefusal::LaterReviewer { .. }
                | QuorumRefusal::SelectionNotLogged { .. }
                | QuorumRefusal::CertificateNotLogged(_)
                | QuorumRefusal::OtherCheckpoint,
            )
            | Self::Frozen(_)
            | Self::OwnReviewer(_)
            | Self::Partitions(_)
            | Self::Confirmation(
                ConfirmationRefusal::TooFew { .. } | ConfirmationRefusal::Contradicted { .. },
            )
            | Self::Policy(
                PolicyRefusal::TooFew { .. }
                | PolicyRefusal::Objection { .. }
                | PolicyRefusal::SecondLook { .. }
                | PolicyRefusal::EnforcingAuthority(_),
            )
            | Self::Logged(
                ReleaseLoggedRefusal::NotLogged { .. }
                | ReleaseLoggedRefusal::Checkpoint
                | ReleaseLoggedRefusal::OtherHistory { .. }
                | ReleaseLoggedRefusal::Outdated
                | ReleaseLoggedRefusal::Frozen(_),
            ) => true,
            _ if self.is_over_budget() => true,
            Self::Request(_)
            | Self::Quorum(_)
            | Self::Subjects(_)
            | Self::Case(_)
            | Self::Policy(_)
            | Self::Selection(_)
            | Self::Confirmation(_)
            | Self::Index(_)
            | Self::Labels(_)
            | Self::Logged(_)
            | Self::Mismatch(_)
            | Self::Release(_) => false,
        }
    }
}

impl MemberKeys {
    /// Signs this member's refusal to release a request.
    pub fn refuse(
        &self,
        request: RequestId,
        seat: Seat,
        refusal: &ReleaseRefusal,
        now: Timestamp,
    ) -> SignedRefusal {
        let unsigned = SignedRefusal {
            request,
            role: seat.role,
            slot: seat.slot,
            check: refusal.check().to_owned(),
            reason: refusal.to_string(),
            refused_at: now,
            signature: Signature([0; 64]),
        };
        unsigned.sign(self.signing_key())
    }
}
