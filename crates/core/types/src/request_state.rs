//! The states of a request. `bailiwick_policy::lifecycle` defines the transitions between them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::worded_enum;

worded_enum! {
    /// The state of a request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum RequestState {
        /// The request is waiting for reviewers to decide.
        InReview => "in-review",
        /// Both quorums of reviewers have approved, and the approvers are making their final
        /// checks.
        Approved => "approved",
        /// At least one approver has logged its release, but not yet enough.
        Releasing => "releasing",
        /// A quorum of each committee has logged its release, so the recipient can open the
        /// records.
        Disclosed => "disclosed",
        /// The recipient has acknowledged the delivery.
        Delivered => "delivered",
        /// No records are in the request's scope.
        NoData => "no-data",
        /// The request was refused. This is final.
        Refused => "refused",
        /// The request was recalled, or replaced by a later generation.
        Recalled => "recalled",
        /// The order expired, or was not corrected or validated in time, before anything was
        /// disclosed.
        Lapsed => "lapsed",
        /// The approvers are reading the order and checking the policy's rules.
        Triage => "triage",
        /// The request was returned to the authority for correction.
        Incomplete => "incomplete",
        /// The request is waiting for the enforcing authority.
        HeldForAuthority => "held-for-authority",
        /// The request is waiting for the rights panel to decide.
        Escalated => "escalated",
        /// The intake service or the authority withdrew the request before anything was disclosed.
        Withdrawn => "withdrawn",
        /// The records were delivered, and the subject has been informed or may now be.
        Closed => "closed",
        /// So many approvers have refused that no quorum can release the request. An approver that
        /// refused may check again later, and release the same selection to the same recipient.
        Failed => "failed",
    }
}

impl RequestState {
    /// The states in which nothing has been disclosed yet but disclosure is still possible.
    pub const OPEN: [Self; 8] = [
        Self::Triage,
        Self::Incomplete,
        Self::HeldForAuthority,
        Self::Escalated,
        Self::InReview,
        Self::Approved,
        Self::Releasing,
        Self::Failed,
    ];

    /// Returns whether the request is not yet approved but still could be.
    pub fn is_pending(self) -> bool {
        matches!(
            self,
            Self::Triage
                | Self::Incomplete
                | Self::HeldForAuthority
                | Self::InReview
                | Self::Escalated
        )
    }

    /// Returns whether nothing has been disclosed yet but disclosure is still possible.
    pub fn is_open(self) -> bool {
        Self::OPEN.contains(&self)
    }

    /// Returns whether records were disclosed. From then on, the request can only be recalled, not
    /// refused or withdrawn.
    pub fn is_disclosed(self) -> bool {
        matches!(self, Self::Disclosed | Self::Delivered | Self::Closed)
    }

    /// Returns whether the request has ended and has no further transitions.
    pub fn is_end(self) -> bool {
        !self.is_open() && !self.is_disclosed()
    }

    /// Returns whether an approver may log a release in this state.
    pub fn may_release(self) -> bool {
        matches!(
            self,
            Self::Approved | Self::Releasing | Self::Failed | Self::Disclosed
        )
    }
}

impl fmt::Display for RequestState {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}
