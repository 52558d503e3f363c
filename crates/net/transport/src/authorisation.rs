//! Decides which roles may call which operation. [`crate::operation`] lists the allowed roles for
//! each, and all others are denied.
//!
//! This is only a coarse check, which the server makes before a handler runs. It knows nothing
//! about jurisdictions, enrolment, slots or whether a request is lawful. The state machines check
//! those, and every approver checks them again independently.

use bailiwick_types::PeerRole;

use crate::operation::Procedure;

use PeerRole::{
    ApproverLegalReview, ApproverWorkflow, Auditor, Edge, Intake, Operator, Recipient, Reviewer,
    Vault, Witness,
};

pub(crate) const VAULTS: &[PeerRole] = &[Vault];
pub(crate) const OPERATORS: &[PeerRole] = &[Operator];
pub(crate) const EDGES: &[PeerRole] = &[Edge];
pub(crate) const APPROVERS: &[PeerRole] = &[ApproverWorkflow, ApproverLegalReview];
/// All roles except backends, which may not call vaults at all.
pub(crate) const VAULT_CLIENTS: &[PeerRole] = &[
    Vault,
    Edge,
    Intake,
    ApproverWorkflow,
    ApproverLegalReview,
    Reviewer,
    Recipient,
    Operator,
    Auditor,
    Witness,
];
pub(crate) const REQUEST_READERS: &[PeerRole] = &[
    Intake,
    ApproverWorkflow,
    ApproverLegalReview,
    Reviewer,
    Recipient,
    Operator,
    Auditor,
];
/// The roles that may read rosters: the approvers whose slots and keys they list, and the operators
/// and auditors who oversee them.
pub(crate) const ROSTER_READERS: &[PeerRole] =
    &[ApproverWorkflow, ApproverLegalReview, Operator, Auditor];
/// The roles that take part in deciding on a request, and the operators and auditors who oversee
/// them.
pub(crate) const DESKS: &[PeerRole] = &[
    Intake,
    ApproverWorkflow,
    ApproverLegalReview,
    Reviewer,
    Operator,
    Auditor,
];
/// The roles that submit reviewers' decisions and show reviewers related requests: reviewers, the
/// intake desk, and approvers on behalf of their own reviewers.
pub(crate) const REVIEWERS: &[PeerRole] =
    &[Intake, ApproverWorkflow, ApproverLegalReview, Reviewer];
pub(crate) const LOG_READERS: &[PeerRole] = &[
    Intake,
    ApproverWorkflow,
    ApproverLegalReview,
    Reviewer,
    Recipient,
    Operator,
    Auditor,
    Witness,
];

/// Returns whether a peer with this role may call this operation.
pub fn allowed(role: PeerRole, operation: Procedure) -> bool {
    operation.callers().contains(&role)
}
