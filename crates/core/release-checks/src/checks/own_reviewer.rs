//! Step 4 of a release: the quorum must include an approval from the member's own slot. A member
//! never releases on the approvals of other organisations alone.

use bailiwick_types::{RequestId, SelectionId};

use crate::checks::quorum::QuorumCertificate;
use crate::trust::Seat;

/// Proof that a reviewer of the member's own slot approved. Only [`OwnReviewerApproved::verify`]
/// creates this type.
#[derive(Clone, Debug)]
pub struct OwnReviewerApproved {
    seat: Seat,
    request: RequestId,
    selection: SelectionId,
}

/// No reviewer of the member's own slot approved, or the approval does not count yet: see
/// [`QuorumCertificate::verify`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("no reviewer of {} slot {} has validly approved this request and selection", .0.role, .0.slot)]
pub struct OwnReviewerRefusal(pub Seat);

impl OwnReviewerApproved {
    /// Checks that the counted approvals include one for `seat`.
    ///
    /// # Errors
    /// Returns [`OwnReviewerRefusal`] if they do not.
    pub fn verify(quorum: &QuorumCertificate, seat: Seat) -> Result<Self, OwnReviewerRefusal> {
        let has_own_approval = quorum
            .decisions()
            .iter()
            .any(|decision| decision.seat == seat);
        if !has_own_approval {
            return Err(OwnReviewerRefusal(seat));
        }
        Ok(Self {
            seat,
            request: quorum.request(),
            selection: quorum.selection().id(),
        })
    }

    /// Returns the member's seat.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the selection's id.
    pub fn selection(&self) -> SelectionId {
        self.selection
    }
}
