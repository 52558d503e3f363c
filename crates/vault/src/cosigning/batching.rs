//! When new leaves are worth a round of cosigning. A round costs every approver a disk sync, and nobody can act on the
//! first of four decisions. So leaves that complete nothing wait for the one that does, but never for long.

use std::time::Duration;

use bailiwick_envelope::leaf::{LeafKind, OpenedLeaf};
use bailiwick_shard::query;
use bailiwick_shard::view::RequestState;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, Timestamp};

/// Longest wait of leaves that complete nothing. Nobody waits for their cosignatures.
pub(super) const BATCH_DELAY: Duration = Duration::from_millis(250);
/// With more new leaves than this, a round opens at once.
const MAX_BATCH_LEAVES: usize = 16;

/// Whether new leaves can wait: their requests still lack a quorum, so that nobody can act on them yet.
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

/// Whether a leaf of this kind may give a committee member something to do: to assess an order, or to
/// release. A release itself does not.
pub(super) fn asks_members(kind: LeafKind) -> bool {
    !is_for_later(kind)
        && !matches!(
            kind,
            LeafKind::Request | LeafKind::Selection | LeafKind::Release | LeafKind::Padding
        )
}

/// Whether a leaf of this kind is only read later, or counted.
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

/// Whether none of these leaves completes anything, given the states of their requests.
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
        // A command's leaves are of one request mostly.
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

    /// Members assess an order, release what is approved, compute when enough have logged it, and stop at a recall
    /// or a freeze: each of those is cosigned at once, and nothing before it.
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

    /// A member is told at once of whatever it has to do; of what others have done, never.
    #[test]
    fn a_release_asks_nothing_of_anybody() {
        for kind in [Order, Assessment, Statement, Panel, Decision, Unfreeze] {
            assert!(asks_members(kind), "{kind:?}");
        }
        for kind in [Request, Selection, Release, Tally, Delivery] {
            assert!(!asks_members(kind), "{kind:?}");
        }
    }

    /// A request's state is asked for once, and never taken for another's.
    #[test]
    fn every_request_is_looked_at() {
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
