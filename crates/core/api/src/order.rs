//! Messages about the order behind a request. Approvers read and assess the order, people sign
//! statements about it, and the rights panel decides on it (docs/reference/legal-process.md).
//! Vaults pass the encrypted order on, and cannot decrypt it.

use bailiwick_envelope::assessment::Assessment;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_types::{RequestId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::case::{
    Awaited, CaseView, OrderForMember, PendingStep, RequestProgress,
};
pub use bailiwick_envelope::order::{FilePart, SealedFile};

/// The arguments of `Procedure::ReadOrder`, by which an approver reads its own encrypted copy of an
/// order. The reply is [`OrderForMember`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadOrder {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
}

/// The arguments of `Procedure::ReadFiles`. The reply lists each [`SealedFile`] that came with the
/// order and is still kept.
pub type ReadFiles = ReadOrder;

/// The arguments of `Procedure::SubmitFilePart`, which uploads one part of a large file of an
/// order. The reply is empty.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SubmitFilePart {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The part of the file.
    pub part: FilePart,
}

impl SubmitFilePart {
    /// Creates the message that uploads `part` for this request's order.
    pub fn new(shard: ShardId, request: RequestId, part: FilePart) -> Self {
        Self {
            shard,
            request,
            part,
        }
    }
}

/// The arguments of `Procedure::ReadFilePart`, which downloads one part of a file of an order. The
/// reply is the part's bytes, or `None` past the file's last part.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadFilePart {
    /// The request whose order the file came with.
    pub order: ReadOrder,
    /// The file's index among the order's files.
    pub number: u8,
    /// The part's index within the file.
    pub part: u8,
}

impl ReadFilePart {
    /// Creates the message that asks for one part of one file.
    pub fn new(order: ReadOrder, number: u8, part: u8) -> Self {
        Self {
            order,
            number,
            part,
        }
    }
}

/// The arguments of `Procedure::Assess`, which submits an approver's assessment of an order. The
/// reply is [`crate::request::RequestView`]. An approver may assess again, and its latest
/// assessment counts.
///
/// An approver does not refuse an order that only lacks a person's statement. For example, if an
/// emergency order lacks only the call-back, the approver answers `Incomplete`, and is asked again
/// after the call.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Assess {
    /// The home shard.
    pub shard: ShardId,
    /// The signed assessment.
    pub assessment: Assessment,
    /// How many times approvers had been asked to assess the request when this approver read the
    /// order, copied from [`OrderForMember`]. The assessment does not cover statements made since
    /// then.
    pub turn: u32,
}

/// The arguments of `Procedure::StateCase`, which submits a person's signed statement about a case.
/// The reply is [`crate::request::RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StateCase {
    /// The home shard.
    pub shard: ShardId,
    /// The signed statement.
    pub statement: CaseStatement,
}

/// The arguments of `Procedure::EndOrder`, which submits an order's ending or its revocation. The
/// reply is the same whether or not the jurisdiction has a request for the order.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EndOrder {
    /// The home shard.
    pub shard: ShardId,
    /// The ending.
    pub ending: OrderEnding,
}

/// The arguments of `Procedure::DecidePanel`, which submits the decision of a member of the rights
/// panel. The reply is [`crate::request::RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DecidePanel {
    /// The home shard.
    pub shard: ShardId,
    /// The signed decision.
    pub decision: PanelDecision,
}
