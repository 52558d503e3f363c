//! Step 6 of a release, and the end of step 7: the verified records must be exactly the selection
//! in the audit log, and their number must be within the request's cap.

use bailiwick_envelope::selection::Selection;
use bailiwick_types::{RequestId, SelectionId};

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::checks::confirmed::ConfirmedSelection;
use crate::checks::indexed::IndexedSelection;
use crate::checks::labels::VerifiedLabels;
use crate::checks::request::LoggedRequest;
use crate::follower::LogFollower;

/// Proof that the logged selection consists of exactly the verified records, that a second vault
/// has frozen the same list, and that it lacks no record from the logged indexes. Only
/// [`VerifiedSelection::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct VerifiedSelection {
    request: RequestId,
    id: SelectionId,
    count: u32,
    checkpoint: CheckpointReference,
}

/// The reason that a selection is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SelectionRefusal {
    /// The labels or the request were verified for another request or checkpoint.
    #[error("the labels, or what they were compared with, belong to another request or checkpoint")]
    OtherRequest,
    /// The selection has no records, so there is nothing to release.
    #[error("the selection is empty")]
    Empty,
    /// The selection has more records than the request's cap allows.
    #[error("{count} records are more than the cap of {cap}")]
    OverCap {
        /// The number of records in the selection.
        count: u32,
        /// The request's limit on the number of records.
        cap: u32,
    },
    /// The records do not match a selection that is logged under the checkpoint.
    #[error("this list is not a selection that was logged before leaf {size}")]
    NotLogged {
        /// The checkpoint's size.
        size: u64,
    },
}

impl VerifiedSelection {
    /// Recomputes the selection from the verified labels, and checks that it is in the audit log.
    ///
    /// # Errors
    /// [`SelectionRefusal`] names the first check that fails.
    pub fn verify(
        checkpoint: &FoldedCheckpoint,
        follower: &LogFollower,
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        (confirmed, indexed): (&ConfirmedSelection, &IndexedSelection),
    ) -> Result<Self, SelectionRefusal> {
        let reference = checkpoint.reference();
        let belong_together = labels.request() == request.id()
            && confirmed.matches_labels(labels)
            && indexed.matches_labels(labels);
        if !belong_together || request.checkpoint() != reference {
            return Err(SelectionRefusal::OtherRequest);
        }

        let selection = Selection::of(request.id(), labels.inputs());
        let count = selection.count;
        let cap = request.request().cap;
        if count == 0 {
            return Err(SelectionRefusal::Empty);
        }
        if count > cap {
            return Err(SelectionRefusal::OverCap { count, cap });
        }

        let id = selection.id();
        let size = checkpoint.size();
        let is_logged = follower
            .facts()
            .request(request.id())
            .and_then(|history| history.selection(id))
            .is_some_and(|(_, place)| place.index < size);
        if !is_logged {
            return Err(SelectionRefusal::NotLogged { size });
        }

        Ok(Self {
            request: request.id(),
            id,
            count,
            checkpoint: reference,
        })
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the selection's id.
    pub fn id(&self) -> SelectionId {
        self.id
    }

    /// Returns the number of selected records, which is at least 1.
    pub fn count(&self) -> u32 {
        self.count
    }

    /// Returns the checkpoint under which the check was made.
    pub fn checkpoint(&self) -> CheckpointReference {
        self.checkpoint
    }
}
