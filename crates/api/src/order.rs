//! The order behind a request: what members read and assess, what people state, what the rights panel
//! decides (docs/legal-process.md). A vault passes all of it on and opens none of it.

use bailiwick_envelope::assessment::Assessment;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_types::{RequestId, ShardId};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::case::{Awaited, CaseView, OrderForMember};
pub use bailiwick_envelope::order::{FilePart, SealedFile};

/// `Operation::ReadOrder`; answers [`OrderForMember`]: an approver reads its own copy.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadOrder {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
}

/// `Operation::ReadFiles`; answers a list of each [`SealedFile`] that came with the order and is kept.
pub type ReadFiles = ReadOrder;

/// `Operation::SubmitFilePart`; answers nothing. Nodes of earlier releases do not serve it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SubmitFilePart {
    /// The home shard.
    pub shard: ShardId,
    /// The request.
    pub request: RequestId,
    /// The part.
    pub part: FilePart,
}

impl SubmitFilePart {
    /// A part of a file of this request's order.
    pub fn new(shard: ShardId, request: RequestId, part: FilePart) -> Self {
        Self {
            shard,
            request,
            part,
        }
    }
}

/// `Operation::ReadFilePart`; answers the part's bytes, or `None` behind the last part of a file.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReadFilePart {
    /// The request whose order the file came with.
    pub order: ReadOrder,
    /// The file's place among the order's files.
    pub number: u8,
    /// The part's place in the file.
    pub part: u8,
}

impl ReadFilePart {
    /// Asks for one part of one file.
    pub fn new(order: ReadOrder, number: u8, part: u8) -> Self {
        Self {
            order,
            number,
            part,
        }
    }
}

/// `Operation::Assess`; answers [`crate::request::RequestView`]. A member may assess again; its
/// latest assessment counts.
///
/// What waits for a person who has not spoken yet is no refusal: a member whose only objection to an
/// emergency is the missing call-back says `Incomplete`, and is asked again when somebody rang.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Assess {
    /// The home shard.
    pub shard: ShardId,
    /// The signed assessment.
    pub assessment: Assessment,
    /// The turn of [`OrderForMember`]: what was stated since is not in the assessment.
    pub turn: u32,
}

/// `Operation::StateCase`; answers [`crate::request::RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StateCase {
    /// The home shard.
    pub shard: ShardId,
    /// The signed statement.
    pub statement: CaseStatement,
}

/// `Operation::DecidePanel`; answers [`crate::request::RequestView`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DecidePanel {
    /// The home shard.
    pub shard: ShardId,
    /// The signed decision.
    pub decision: PanelDecision,
}
