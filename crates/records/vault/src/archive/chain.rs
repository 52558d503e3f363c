//! The end of the chain to which a leader adds its increments, and when a new leader may continue
//! it.

use bailiwick_consensus::OtherReplica;
use bailiwick_types::NodeId;

use super::name::{ObjectName, Route};

/// The end of the chain to which this vault adds. Times are Unix times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Chain {
    pub(super) id: u64,
    /// The term in which this vault leads. After another term, the target must be listed again.
    pub(super) term: u64,
    pub(super) index: u64,
    pub(super) time: u64,
    /// The time of the chain's newest base, or `None` if it has none that can be restored.
    pub(super) base_time: Option<u64>,
    /// Whether an earlier leader wrote a part of the chain.
    pub(super) is_inherited: bool,
}

impl Chain {
    /// Returns whether the chain may have come from a replica that has turned out to be wrong. Its
    /// leader wrote the objects before the replicas were compared.
    pub(super) fn is_suspect(&self, others: &[OtherReplica]) -> bool {
        let differs =
            |other: &OtherReplica| other.differs_at.is_some() || !other.agreement.serves();
        self.is_inherited && others.iter().any(differs)
    }

    /// Returns whether both are the same chain, in the same term of this vault's leadership.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        (self.id, self.term) == (other.id, other.term)
    }
}

/// Returns the chain that a new leader in `term` may continue after `route`.
///
/// A restored or recovered group uses terms and indexes again for other entries. The route's end
/// must therefore come from a vault that is still a member, and this replica must have applied it.
/// If the group's `objects` show that a leader has begun another chain since, this one has ended.
pub(super) fn continuable(
    route: &Route,
    objects: &[ObjectName],
    members: &[NodeId],
    has_applied: impl FnOnce(ObjectName) -> bool,
    term: u64,
) -> Option<Chain> {
    let end = route.end();
    let has_ended = objects
        .iter()
        .any(|other| other.chain != end.chain && other.time >= end.time);
    (!has_ended && members.contains(&end.node) && has_applied(end)).then_some(Chain {
        id: end.chain,
        term,
        index: end.index,
        time: end.time,
        base_time: Some(route.base.time),
        is_inherited: true,
    })
}
