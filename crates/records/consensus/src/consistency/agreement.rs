//! Decides which replicas of a group have diverged, by comparing their digests at equal Raft log
//! indexes. The module does no I/O.
//!
//! Only committed entries are compared, so a single difference proves divergence. The correct side
//! is the one with more than half of all voters, where silent voters count towards the total.
//! Without such a majority any side may be wrong, so none of them serves: a write that one side
//! acknowledged might be missing on another.

use std::collections::BTreeMap;

use bailiwick_types::NodeId;
use serde::{Deserialize, Serialize};

use crate::consistency::running_digest::{STRETCH, Sums};

/// The maximum number of log indexes for which digests are kept. It bounds memory when a replica is
/// silent for a long time.
const MAX_REMEMBERED_INDEXES: usize = 1024;

/// Whether a replica's data agrees with that of the other replicas of its group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Agreement {
    /// No other replica is known to differ, or this replica is on the majority's side.
    #[default]
    Agrees,
    /// A majority of voters has applied different entries than this replica, at or before `index`.
    Differs {
        /// The Raft log index at which the difference was detected.
        index: u64,
    },
    /// Replicas have applied different entries at or before `index`, and no side has a majority of
    /// voters.
    Disputed {
        /// The Raft log index at which the difference was detected.
        index: u64,
    },
    /// An operator has declared this replica correct, so all replicas that differ from it are
    /// wrong. This state ends when none differs any more.
    Chosen,
}

impl Agreement {
    /// Returns whether the replica may serve reads and writes for its group.
    pub fn serves(self) -> bool {
        self.differs_at().is_none()
    }

    /// Returns the log index at which the replica was found to differ, or `None` if it may serve.
    pub fn differs_at(self) -> Option<u64> {
        match self {
            Self::Agrees | Self::Chosen => None,
            Self::Differs { index } | Self::Disputed { index } => Some(index),
        }
    }
}

/// Each replica's digests at one log index.
pub(crate) type Digests = BTreeMap<NodeId, Sums>;

/// Decides from the digests at one log index whether the replica on node `own` agrees with the
/// majority. Returns `None` if no replica differs there, or if `own` has no digest.
pub(crate) fn judge_at(
    own: NodeId,
    voters: &[NodeId],
    index: u64,
    digests: &Digests,
) -> Option<Agreement> {
    let mine = digests.get(&own)?;
    if digests.values().all(|sums| sums.entries == mine.entries) {
        return None;
    }

    let is_majority = |sums: &Sums| {
        let has = |voter: &&NodeId| {
            let theirs = digests.get(voter);
            theirs.is_some_and(|theirs| theirs.entries == sums.entries)
        };
        2 * voters.iter().filter(has).count() > voters.len()
    };

    Some(if is_majority(mine) {
        Agreement::Agrees
    } else if digests.values().any(is_majority) {
        Agreement::Differs { index }
    } else {
        Agreement::Disputed { index }
    })
}

/// The digests that replicas have reported, kept for as long as they could reveal a difference.
#[derive(Debug, Default)]
pub(crate) struct Evidence {
    said: BTreeMap<u64, Digests>,
    /// The highest log index for which each replica has reported a digest.
    last: BTreeMap<NodeId, u64>,
}

impl Evidence {
    /// Returns the highest log index for which `node` has reported a digest, or 0.
    pub(crate) fn last(&self, node: NodeId) -> u64 {
        self.last.get(&node).copied().unwrap_or(0)
    }

    /// Records the digests that the replica on `node` has at a log index.
    pub(crate) fn record_digests(&mut self, node: NodeId, index: u64, sums: Sums) {
        self.said.entry(index).or_default().insert(node, sums);
        let last = self.last.entry(node).or_default();
        *last = index.max(*last);
        if self.said.len() > MAX_REMEMBERED_INDEXES {
            self.said.pop_first();
        }
    }

    /// Discards all digests from `node`, because its replica's content has been replaced.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.last.remove(&node);
        for digests in self.said.values_mut() {
            digests.remove(&node);
        }
    }

    /// Discards all digests up to log index `upto`, because a comparison of whole contents has
    /// superseded them.
    pub(crate) fn settle(&mut self, upto: u64) {
        self.said.retain(|index, _| *index > upto);
    }

    /// Discards replicas' digests that can no longer reveal a difference. That is the case at Raft
    /// log indexes where all replicas agree, and at undisputed indexes in the middle of a finished
    /// stretch (a run of 64 entries that are hashed together).
    pub(crate) fn discard_old_digests(&mut self, own: NodeId, members: &[NodeId]) {
        let under_way = self.last(own) / STRETCH * STRETCH;
        self.said.retain(|index, digests| {
            let mut sums = digests.values();
            let first = sums.next();
            let are_same = sums.all(|sums| Some(sums) == first);
            let is_complete = members.iter().all(|member| digests.contains_key(member));
            let is_end = (index + 1).is_multiple_of(STRETCH);
            !are_same || (!is_complete && (is_end || *index >= under_way))
        });
    }

    /// Decides from all recorded digests whether the replica on node `own` agrees with the majority
    /// of voters. Returns `None` if no replica differs. If no side had a majority at one Raft log
    /// index, a majority for this replica at a later index settles the matter. A majority against
    /// it at any index is final.
    pub(crate) fn judge(&self, own: NodeId, voters: &[NodeId]) -> Option<Agreement> {
        let mut standing = None;
        for (index, digests) in &self.said {
            match (standing, judge_at(own, voters, *index, digests)) {
                (_, differs @ Some(Agreement::Differs { .. })) => return differs,
                (_, None)
                | (Some(Agreement::Disputed { .. }), Some(Agreement::Disputed { .. })) => {}
                (_, found) => standing = found,
            }
        }
        standing
    }

    /// Returns the first log index at which the two replicas' digests of entries differ.
    pub(crate) fn first_difference(&self, first: NodeId, other: NodeId) -> Option<u64> {
        self.said
            .iter()
            .find(|(_, digests)| {
                digests
                    .get(&first)
                    .zip(digests.get(&other))
                    .is_some_and(|(first, other)| first.entries != other.entries)
            })
            .map(|(index, _)| *index)
    }

    /// Returns whether two replicas have equal digests at the first index, from `index` on, that
    /// both have reported.
    pub(crate) fn is_same(&self, first: NodeId, other: NodeId, index: u64) -> bool {
        self.said
            .range(index..)
            .find_map(|(_, digests)| digests.get(&first).zip(digests.get(&other)))
            .is_some_and(|(first, other)| first.entries == other.entries)
    }

    /// Returns whether identical entries had different effects on two replicas. Only a comparison
    /// of whole contents can show whether that matters.
    pub(crate) fn has_other_effects(&self) -> bool {
        self.said.values().any(|digests| {
            digests
                .values()
                .zip(digests.values().skip(1))
                .any(|(point, next)| point.entries == next.entries && point.effects != next.effects)
        })
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Digest;

    use super::*;

    fn sums(digest: u8) -> Sums {
        Sums {
            entries: Digest([digest; 32]),
            effects: 0,
        }
    }

    /// Builds evidence from rows of a log index and the digests of nodes 1, 2 and so on. A digest
    /// of 0 means that the node reported nothing.
    fn evidence(rows: &[(u64, &[u8])]) -> Evidence {
        let mut evidence = Evidence::default();
        for (index, digests) in rows {
            for (node, digest) in (1..).map(NodeId).zip(digests.iter()) {
                if *digest > 0 {
                    evidence.record_digests(node, *index, sums(*digest));
                }
            }
        }
        evidence
    }

    /// Returns the verdict on each node's replica, where the first `voters` nodes are voters.
    fn standings(voters: u64, rows: &[(u64, &[u8])]) -> Vec<Option<Agreement>> {
        let voters: Vec<NodeId> = (1..=voters).map(NodeId).collect();
        let evidence = evidence(rows);
        (1..)
            .map(NodeId)
            .take(rows[0].1.len())
            .map(|node| evidence.judge(node, &voters))
            .collect()
    }

    #[test]
    fn the_majority_at_the_same_index_decides() {
        let fine = Some(Agreement::Agrees);
        let differs = Some(Agreement::Differs { index: 63 });
        assert_eq!(standings(3, &[(63, &[1, 1, 1])]), [None; 3]);
        let one_of_three = standings(3, &[(63, &[1, 2, 2]), (127, &[3, 3, 3])]);
        assert_eq!(one_of_three, [differs, fine, fine]);
        // A learner does not count towards the majority, but can be found to differ.
        let learner = standings(3, &[(63, &[1, 1, 1, 2])]);
        assert_eq!(learner, [fine, fine, fine, differs]);
    }

    #[test]
    fn without_a_majority_every_side_is_disputed() {
        let disputed = Some(Agreement::Disputed { index: 63 });
        assert_eq!(standings(2, &[(63, &[1, 2])]), [disputed; 2]);
        assert_eq!(standings(3, &[(63, &[1, 2, 3])]), [disputed; 3]);
        // The third voter is silent, so it could be on either side. Its next report decides.
        let silent = standings(3, &[(63, &[1, 2, 0])]);
        assert_eq!(silent, [disputed, disputed, None]);
        let later = standings(3, &[(63, &[1, 2, 0]), (127, &[1, 2, 2])]);
        let differs = Some(Agreement::Differs { index: 127 });
        assert_eq!(later[..2], [differs, Some(Agreement::Agrees)]);
        // A new difference without a majority is a dispute, even after an earlier majority.
        let anew = standings(3, &[(63, &[1, 1, 2]), (127, &[1, 2, 0])]);
        assert_eq!(anew[0], Some(Agreement::Disputed { index: 127 }));
    }

    #[test]
    fn only_what_may_show_a_difference_is_remembered() {
        let [first, second, third] = [1, 2, 3].map(NodeId);
        let rows: &[(u64, &[u8])] = &[(63, &[1, 1, 0]), (70, &[1, 0, 0]), (127, &[1, 1, 0])];
        let mut evidence = evidence(rows);
        evidence.record_digests(first, 130, sums(1));
        evidence.discard_old_digests(first, &[first, second, third]);
        let left: Vec<u64> = evidence.said.keys().copied().collect();
        assert_eq!(left, [63, 127, 130], "the third has not spoken");
        evidence.record_digests(third, 63, sums(1));
        evidence.record_digests(third, 127, sums(2));
        evidence.discard_old_digests(first, &[first, second, third]);
        assert_eq!(evidence.first_difference(first, third), Some(127));
        assert_eq!(evidence.first_difference(first, second), None);
        evidence.forget(third);
        let judged = evidence.judge(first, &[first, second]);
        assert_eq!((judged, evidence.last(third)), (None, 0));
    }

    #[test]
    fn different_effects_trigger_a_content_comparison() {
        let mut evidence = evidence(&[(63, &[1, 1])]);
        assert!(!evidence.has_other_effects());
        let effects = 7;
        evidence.record_digests(NodeId(2), 63, Sums { effects, ..sums(1) });
        assert!(evidence.has_other_effects());
        assert_eq!(evidence.judge(NodeId(1), &[1, 2].map(NodeId)), None);
    }
}
