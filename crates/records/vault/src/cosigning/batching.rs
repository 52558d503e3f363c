//! Decides when new leaves justify a round of cosigning. A round costs every approver a disk sync,
//! and no approver can act on, say, the first of four decisions. Leaves that enable no action are
//! therefore held back briefly, to be cosigned with the leaf that does.

use std::time::Duration;

use bailiwick_envelope::leaf::{LeafKind, OpenedLeaf};
use bailiwick_shard::query;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, RequestState, Timestamp};

/// The longest time for which cosigning is postponed for leaves that no approver can act on yet.
/// Nothing waits for their cosignatures.
pub(super) const BATCH_DELAY: Duration = Duration::from_millis(250);
/// With more new leaves than this, approvers are asked to cosign a checkpoint at once.
const MAX_BATCH_LEAVES: usize = 16;

/// Returns whether cosigning the new leaves can wait, because their requests still lack a quorum
/// and no approver can act on them yet.
pub(super) fn can_wait(
    store: &dyn ReadStore,
    new: &[OpenedLeaf],
    now: Timestamp,
) -> Result<bool, StoreError> {
    if new.len() > MAX_BATCH_LEAVES {
        return Ok(false);
    }
    let leaves = new
        .iter()
        .map(|leaf| &leaf.content)
        .map(|leaf| (leaf.kind(), leaf.request()));
    are_all_incomplete(leaves, |id| query::request_state(store, id, now))
}

/// Returns whether a leaf of this kind may give an approver a task: to assess an order, or to
/// release. A release leaf itself gives none.
pub(super) fn asks_members(kind: LeafKind) -> bool {
    !is_for_later(kind)
        && !matches!(
            kind,
            LeafKind::Request | LeafKind::Selection | LeafKind::Release | LeafKind::Padding
        )
}

/// Returns whether a leaf of this kind is only for later reading or for statistics, and so is never
/// urgent.
fn is_for_later(kind: LeafKind) -> bool {
    matches!(
        kind,
        LeafKind::Delivery
            | LeafKind::EnteredFor
            | LeafKind::Tally
            | LeafKind::Stored
            | LeafKind::PeriodIndex
            | LeafKind::Tombstones
            | LeafKind::Lookup
            | LeafKind::Answer
    )
}

/// Returns whether none of these leaves enables an action, given the states of their requests.
fn are_all_incomplete(
    leaves: impl Iterator<Item = (LeafKind, Option<RequestId>)>,
    state_of: impl Fn(RequestId) -> Result<Option<RequestState>, StoreError>,
) -> Result<bool, StoreError> {
    let mut last: Option<(RequestId, Option<RequestState>)> = None;
    for (kind, request) in leaves {
        let short: &[RequestState] = match kind {
            LeafKind::Request | LeafKind::Selection | LeafKind::Decision | LeafKind::Assessment => {
                &[RequestState::Triage, RequestState::InReview]
            }
            LeafKind::Release => &[RequestState::Releasing],
            kind if is_for_later(kind) => continue,
            _ => return Ok(false),
        };

        let Some(request) = request else {
            return Ok(false);
        };

        // Reuse the last lookup, because a command's leaves usually belong to one request.
        let state = match last {
            Some((known, state)) if known == request => state,
            _ => state_of(request)?,
        };
        if state.is_none_or(|state| !short.contains(&state)) {
            return Ok(false);
        }

        last = Some((request, state));
    }

    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::LeafKind::*;
    use super::RequestState as State;
    use super::*;

    fn wait(leaves: &[LeafKind], state: State) -> bool {
        let request = Some(RequestId([1; 32]));
        let leaves = leaves.iter().map(|kind| (*kind, request));
        are_all_incomplete(leaves, |_| Ok(Some(state))).expect("no disk")
    }

    /// Leaves are cosigned at once if they make approvers assess an order, release, compute shares,
    /// or stop for a recall or a freeze. The leaves that lead up to those wait.
    #[test]
    fn only_leaves_that_nobody_can_act_on_wait() {
        assert!(wait(&[Stored, Request, Selection, Tally], State::InReview));
        assert!(!wait(&[Request, Order, Selection, Tally], State::Triage));
        assert!(wait(&[Assessment], State::Triage));
        assert!(wait(&[Assessment, Tally], State::InReview));
        assert!(!wait(&[Assessment, Tally], State::HeldForAuthority));
        assert!(wait(&[Decision, Decision], State::InReview));
        assert!(!wait(&[Decision, Tally], State::Approved));
        assert!(wait(&[Release], State::Releasing));
        assert!(!wait(&[Release, Tally], State::Disclosed));
        assert!(wait(&[Answer, Delivery, Tally], State::Delivered));
        for kind in [Recall, Freeze, Unfreeze, Certificate, Roster, Statement] {
            assert!(!wait(&[Tally, kind], State::InReview), "{kind:?}");
        }
    }

    /// An approver is told at once about leaves that give it a task, but not about leaves that only
    /// record the work of others.
    #[test]
    fn release_leaf_gives_approvers_no_task() {
        for kind in [Order, Assessment, Statement, Panel, Decision, Unfreeze] {
            assert!(asks_members(kind), "{kind:?}");
        }
        for kind in [Request, Selection, Release, Tally, Delivery] {
            assert!(!asks_members(kind), "{kind:?}");
        }
    }

    /// Each request's state is looked up once, and is never reused for another request.
    #[test]
    fn state_of_each_request_is_looked_up_once() {
        let leaves = [(Decision, 1), (Decision, 1), (Decision, 2)]
            .map(|(kind, request)| (kind, Some(RequestId([request; 32]))));
        let asked = std::cell::RefCell::new(Vec::new());
        let state_of = |id: RequestId| {
            asked.borrow_mut().push(id.0[0]);
            Ok(Some(match id.0[0] {
                1 => State::InReview,
                _ => State::Approved,
            }))
        };
        let waits = are_all_incomplete(leaves.into_iter(), state_of).expect("no disk");
        assert!(!waits);
        assert_eq!(asked.into_inner(), [1, 2]);
    }
}
