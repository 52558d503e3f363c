//! An approver's own view of one jurisdiction's audit log.
//!
//! The follower *folds* every leaf: it applies the leaf to its state and recomputes the log's root.
//! The approver can therefore verify for itself that a leaf is included and that no recall exists.
//! It also acts as the log's witness, and cosigns only roots that it has recomputed.
//!
//! This module enforces one rule: a state is persisted *before* its checkpoint is cosigned.
//! Otherwise an approver that restarted could cosign a fork. Only [`PersistedFollower`] can cosign,
//! and only a successful write or load yields a [`PersistedFollower`].

pub mod continuation;
pub(crate) mod daily_releases;
pub(crate) mod ended_requests;
pub mod facts;
pub mod key_lifecycle;
pub mod logged_capsules;
pub mod logged_indexes;
pub(crate) mod memoized;
pub mod order_history;
pub mod partitions;
pub mod second_looks;
pub(crate) mod shared_map;

use std::collections::VecDeque;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::retraction::RetractionMarker;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_tlog::{
    Checkpoint, Hash, NoteSignature, SignError, SignedCheckpoint, cosign, empty_root, leaf_hash,
    node_hash,
};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::checks::CommitteesCheckpoint;
use crate::facts::{LeafPlace, LogFacts, RequestHistory};
use crate::follower::ended_requests::{EndedRequests, is_next_round};
use crate::key_lifecycle::KeyLifecycle;
use crate::keys::MemberKeys;
use crate::logged_indexes::LoggedIndexes;
use crate::order_history::{CaseBasis, CaseHistory, OrderHistory};
use crate::partitions::PartitionFacts;
use crate::second_looks::SecondLooks;
use crate::voucher::VouchedCheckpoint;

/// The maximum number of leaves that the follower folds in one call of `advance`. More leaves take
/// several calls.
pub const ADVANCE_LEAVES: usize = 4096;

/// The number of recent root hashes of the audit log that the follower keeps, because the log keeps
/// growing while a checkpoint is cosigned. At one new root a second, this covers more than a
/// checkpoint's maximum age. A release that waits longer is checked again.
pub const REMEMBERED_ROOTS: usize = 1024;

/// An approver's view of an audit log, built by reading every leaf in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogFollower {
    origin: String,
    size: u64,
    /// Roots of the complete subtrees that make up the tree, the largest first.
    frontier: Vec<Hash>,
    /// The log time of the last leaf, capped by this member's clock at the time it was folded.
    time: Timestamp,
    facts: LogFacts,
    /// The audit log's size and root hash after each recently folded batch of leaves, in ascending
    /// order of size.
    roots: VecDeque<(u64, Hash)>,
    /// The signed checkpoint that came with the last folded batch of leaves.
    last: Option<SignedCheckpoint>,
    /// Persisted separately, to keep the older serialised form: see
    /// [`LogFollower::with_partitions`].
    #[serde(skip)]
    partitions: PartitionFacts,
    /// Persisted separately: see [`LogFollower::with_order_history`].
    #[serde(skip)]
    order_history: OrderHistory,
    /// Persisted separately: see [`LogFollower::with_key_lifecycle`].
    #[serde(skip)]
    key_lifecycle: KeyLifecycle,
    /// Persisted separately: see [`LogFollower::with_agreed`].
    #[serde(skip)]
    agreed: Option<AgreedTree>,
    /// Persisted separately: see [`LogFollower::with_indexes`].
    #[serde(skip)]
    indexes: LoggedIndexes,
    /// Persisted separately: see [`LogFollower::with_second_looks`].
    #[serde(skip)]
    second_looks: SecondLooks,
    /// Persisted separately: see [`LogFollower::with_ended`].
    #[serde(skip)]
    ended: EndedRequests,
    /// Persisted separately: see [`LogFollower::with_theft_markers`].
    #[serde(skip)]
    theft_markers: Vec<Digest>,
    /// Persisted separately: see [`LogFollower::with_retraction_markers`].
    #[serde(skip)]
    retraction_markers: Vec<(u64, RetractionMarker)>,
    /// Whether this member has followed the log that this one continues, and has yet to fold the
    /// continuation. It is not persisted, but derived from the old log's follower at each start.
    #[serde(skip)]
    leaves_old_log: bool,
}

/// The size and root of a tree that both committees have cosigned.
pub type AgreedTree = (u64, Hash);

/// The reason that a member does not cosign.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CosignError {
    /// The log is being folded again after a fork, and has not reached the tree that both
    /// committees cosigned.
    #[error(
        "this member is recomputing the log after a fork: {folded} of {agreed} cosigned leaves \
         are done"
    )]
    FoldedAnew {
        /// The number of leaves processed so far.
        folded: u64,
        /// The number of leaves that both committees have cosigned.
        agreed: u64,
    },
    /// The origin is invalid, or the time is out of range.
    #[error(transparent)]
    Sign(#[from] SignError),
}

/// The reason that a follower rejects a batch of new leaves and its checkpoint. The audit log is at
/// fault, or the sender is impersonating the log's vaults.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FollowError {
    /// The checkpoint belongs to another log.
    #[error("the checkpoint belongs to log {offered:?}, not to {followed:?}")]
    OtherOrigin {
        /// The followed log's origin.
        followed: String,
        /// The checkpoint's origin.
        offered: String,
    },
    /// The checkpoint has fewer leaves than were already folded.
    #[error(
        "the checkpoint has only {offered} leaves, but this member has already followed {folded}"
    )]
    Smaller {
        /// The number of leaves already processed.
        folded: u64,
        /// The number of leaves in the checkpoint.
        offered: u64,
    },
    /// The leaves do not end where the checkpoint does.
    #[error("{leaves} leaves were sent, but the checkpoint needs {needed}")]
    Leaves {
        /// The number of leaves sent.
        leaves: u64,
        /// The number of leaves that the follower needs to reach the checkpoint.
        needed: u64,
    },
    /// The batch to fold has more than [`ADVANCE_LEAVES`] leaves.
    #[error("{0} leaves are too many for one step")]
    TooMany(usize),
    /// The first leaf does not name the log, or a later one claims to begin it.
    #[error("leaf {index}: the log does not begin with its own name, or begins twice")]
    Genesis {
        /// The leaf's index.
        index: u64,
    },
    /// The leaf that says which earlier audit log this one continues is missing or differs from the
    /// trust file, or the trust file names no earlier log.
    #[error(
        "leaf {index}: the log does not continue an earlier one in the way that the trust file \
         says"
    )]
    Continuation {
        /// The leaf's index.
        index: u64,
    },
    /// A leaf's log time is before its predecessor's.
    #[error("leaf {index}: the log's time runs backwards")]
    TimeRunsBack {
        /// The leaf's index.
        index: u64,
    },
    /// A partition's root does not extend its previous root, or the number of partitions did not
    /// rise. That partition's log is forked.
    #[error("leaf {index}: it contradicts what earlier leaves say about partitions")]
    Partitions {
        /// The leaf's index.
        index: u64,
    },
    /// The trust file does not list the vault that sent the checkpoint as a voter.
    #[error("the trust file does not list {sender} as a voter of this log")]
    UnknownVoter {
        /// The vault.
        sender: Name,
    },
    /// The voter that sent the checkpoint has not signed it.
    #[error("the checkpoint is not signed by {sender} with the key that the trust file lists")]
    NotSigned {
        /// The vault.
        sender: Name,
    },
    /// The log is forked: the leaves do not give the checkpoint's root, or the checkpoint has a
    /// different root for a size that was already folded. Both checkpoints are kept as evidence.
    #[error("the log is forked: the leaves do not match the checkpoint of {} leaves", offered.checkpoint().size)]
    Fork {
        /// The checkpoint offered.
        offered: Box<SignedCheckpoint>,
        /// The last checkpoint that was folded, if there was one.
        remembered: Option<Box<SignedCheckpoint>>,
    },
}

impl LogFollower {
    /// Creates a follower that has seen no leaves. `origin` comes from the member's trust file.
    pub fn new(origin: &str) -> Self {
        Self {
            origin: origin.to_owned(),
            size: 0,
            frontier: Vec::new(),
            time: Timestamp::default(),
            facts: LogFacts::default(),
            roots: VecDeque::from([(0, empty_root())]),
            last: None,
            partitions: PartitionFacts::default(),
            order_history: OrderHistory::default(),
            key_lifecycle: KeyLifecycle::default(),
            agreed: None,
            indexes: LoggedIndexes::default(),
            second_looks: SecondLooks::default(),
            ended: EndedRequests::default(),
            theft_markers: Vec::new(),
            retraction_markers: Vec::new(),
            leaves_old_log: false,
        }
    }

    /// Returns a follower that starts again from the log's first leaf, for use after a fork.
    ///
    /// The folded state may itself be the fork, because a dishonest leader can show each member a
    /// different leaf, and each member persists and cosigns its own history. The tree that both
    /// committees cosigned is common to all, so the new follower keeps it and requires the log to
    /// match it.
    #[must_use]
    pub fn restarted(&self) -> Self {
        Self {
            key_lifecycle: self.key_lifecycle.empty_for_same_member(),
            agreed: self.agreed.or(Some((0, empty_root()))),
            ..Self::new(&self.origin)
        }
    }

    /// Returns whether no leaf has been folded since [`LogFollower::restarted`].
    pub fn is_restarted(&self) -> bool {
        self.size == 0 && self.agreed.is_some()
    }

    /// Returns whether the follower is folding the log again and has not yet reached the tree that
    /// both committees cosigned. Until then, it lacks leaves that this member has already acted on.
    pub fn is_catching_up(&self) -> bool {
        self.is_restarted() || self.agreed.is_some_and(|(size, _)| size > self.size)
    }

    /// Returns an empty follower for the log that continues this one, with the state that carries
    /// over.
    pub(crate) fn for_continued_log(&self, origin: &str) -> Self {
        Self {
            facts: self.facts.for_continued_log(),
            order_history: self.order_history.for_continued_log(),
            key_lifecycle: self.key_lifecycle.for_continued_log(),
            ended: self.ended.for_continued_log(),
            leaves_old_log: self.size > 0,
            ..Self::new(origin)
        }
    }

    /// Restores the audit log's facts about partitions after loading, because they are not in the
    /// follower's serialised form. If that state [is not empty](PartitionFacts::is_empty), the
    /// approver service saves it beside the follower in the same write, and passes it back here.
    #[must_use]
    pub fn with_partitions(mut self, partitions: PartitionFacts) -> Self {
        self.partitions = partitions;
        self
    }

    /// Restores the history of orders after loading. The driver persists it beside the follower
    /// unless it [is empty](OrderHistory::is_empty).
    #[must_use]
    pub fn with_order_history(mut self, order_history: OrderHistory) -> Self {
        self.order_history = order_history;
        self
    }

    /// Restores the state of key periods, rosters and holds after loading.
    #[must_use]
    pub fn with_key_lifecycle(mut self, key_lifecycle: KeyLifecycle) -> Self {
        self.key_lifecycle = key_lifecycle.resume_at(None, self.size);
        self
    }

    /// Restores the last tree that this member knows both committees to have cosigned.
    #[must_use]
    pub fn with_agreed(mut self, agreed: Option<AgreedTree>) -> Self {
        self.agreed = agreed;
        self
    }

    /// Restores the logged period indexes after loading.
    #[must_use]
    pub fn with_indexes(mut self, indexes: LoggedIndexes) -> Self {
        self.indexes = indexes;
        self
    }

    /// Restores the logged second looks after loading.
    #[must_use]
    pub fn with_second_looks(mut self, second_looks: SecondLooks) -> Self {
        self.second_looks = second_looks;
        self
    }

    /// Restores the set of requests that ended long ago. Call this after restoring everything else.
    /// A saved state may still have such requests, so this also removes any state that remains
    /// about them.
    #[must_use]
    pub fn with_ended(mut self, ended: EndedRequests) -> Self {
        self.ended = ended;
        self.forget_requests(self.time);
        self
    }

    /// Restores the logged markers of thefts after loading.
    #[must_use]
    pub fn with_theft_markers(mut self, markers: Vec<Digest>) -> Self {
        self.theft_markers = markers;
        self
    }

    /// Returns the markers of the thefts that the log has announced.
    pub fn theft_markers(&self) -> &[Digest] {
        &self.theft_markers
    }

    /// Returns whether the log has announced a theft that is not among those which a vault has
    /// `shown`.
    pub fn has_hidden_theft(&self, shown: &[DeclaredTheft]) -> bool {
        let is_shown = |marker: &Digest| shown.iter().any(|theft| theft.marker() == *marker);
        !self.theft_markers.iter().all(is_shown)
    }

    /// Restores the logged steps of retractions after loading.
    #[must_use]
    pub fn with_retraction_markers(mut self, markers: Vec<(u64, RetractionMarker)>) -> Self {
        self.retraction_markers = markers;
        self
    }

    /// Returns the logged steps of retractions, with the indices of their leaves.
    pub fn retraction_markers(&self) -> &[(u64, RetractionMarker)] {
        &self.retraction_markers
    }

    /// Sets the member's identity key, by which the follower recognises the member's own erasure
    /// leaves.
    #[must_use]
    pub fn with_member(mut self, member: IdentityKey) -> Self {
        self.key_lifecycle = self.key_lifecycle.resume_at(Some(member), self.size);
        self
    }

    /// Returns a new follower that has also folded `leaves`, which must end exactly at the
    /// checkpoint. A leaf that is dated ahead of the member's clock, `now`, counts as logged now.
    ///
    /// `self` is unchanged, so a step that cannot be persisted has no effect. The two followers
    /// share all state that the step does not change.
    ///
    /// # Errors
    /// Returns [`FollowError`]. The member must not cosign the checkpoint then.
    pub fn advance(
        &self,
        leaves: &[OpenedLeaf],
        checkpoint: &VouchedCheckpoint,
        now: Timestamp,
    ) -> Result<Self, FollowError> {
        let beginning = checkpoint.beginning();
        let checkpoint = checkpoint.signed();
        self.compare(leaves, checkpoint)?;

        let mut next = self.clone();
        for leaf in leaves {
            let index = next.size;
            if !beginning.allows_leaf(index, leaf, next.leaves_old_log) {
                return Err(FollowError::Continuation { index });
            }
            next.fold_leaf(leaf, now)?;
            next.check_agreed(checkpoint)?;
        }

        // A stored follower with the first leaf alone would no longer know that it is leaving the
        // old log. Vaults log that leaf and the continuation together.
        if next.leaves_old_log && next.size > 0 {
            return Err(FollowError::Continuation { index: 1 });
        }

        next.finish_at_checkpoint(checkpoint)?;
        Ok(next)
    }

    /// Folds again a batch of leaves that the approver has read back from its own disk.
    ///
    /// # Errors
    /// Returns [`FollowError`] if the leaves do not follow from this state, which means that the
    /// disk is damaged.
    ///
    /// # Security
    /// Use this only for leaves from the approver's own disk. It does not check who signed the
    /// checkpoint, because that was checked against the trust file when they were first folded.
    pub fn replay(
        mut self,
        leaves: &[OpenedLeaf],
        checkpoint: &SignedCheckpoint,
        now: Timestamp,
    ) -> Result<Self, FollowError> {
        self.compare(leaves, checkpoint)?;
        for leaf in leaves {
            self.fold_leaf(leaf, now)?;
            self.check_agreed(checkpoint)?;
        }
        self.finish_at_checkpoint(checkpoint)?;
        Ok(self)
    }

    /// Checks that a checkpoint belongs to the followed log, and that `leaves` has exactly as many
    /// leaves as the follower needs to reach it.
    fn compare(
        &self,
        leaves: &[OpenedLeaf],
        checkpoint: &SignedCheckpoint,
    ) -> Result<(), FollowError> {
        let offered = checkpoint.checkpoint();
        if offered.origin != self.origin {
            return Err(FollowError::OtherOrigin {
                followed: self.origin.clone(),
                offered: offered.origin.clone(),
            });
        }

        let folded = self.size;
        let size = offered.size;
        if self
            .root_at(size)
            .is_some_and(|own_root| own_root != offered.root)
        {
            return Err(self.fork_error(checkpoint));
        }

        let needed = size.checked_sub(folded).ok_or(FollowError::Smaller {
            folded,
            offered: size,
        })?;
        if leaves.len() > ADVANCE_LEAVES {
            return Err(FollowError::TooMany(leaves.len()));
        }

        let sent = leaves.len() as u64;
        if sent != needed {
            return Err(FollowError::Leaves {
                leaves: sent,
                needed,
            });
        }

        Ok(())
    }

    /// Checks that the log matches the tree that both committees cosigned, once it reaches that
    /// size.
    fn check_agreed(&self, offered: &SignedCheckpoint) -> Result<(), FollowError> {
        match self.agreed {
            Some((size, root)) if size == self.size && root != self.root() => {
                Err(self.fork_error(offered))
            }
            _ => Ok(()),
        }
    }

    /// Finishes folding a batch of leaves, checking that the checkpoint has the recomputed root
    /// hash.
    fn finish_at_checkpoint(&mut self, checkpoint: &SignedCheckpoint) -> Result<(), FollowError> {
        if self.root() != checkpoint.checkpoint().root {
            return Err(self.fork_error(checkpoint));
        }
        self.remember_root(checkpoint);
        Ok(())
    }

    fn fork_error(&self, offered: &SignedCheckpoint) -> FollowError {
        FollowError::Fork {
            offered: Box::new(offered.clone()),
            remembered: self.last.clone().map(Box::new),
        }
    }

    fn fold_leaf(&mut self, leaf: &OpenedLeaf, now: Timestamp) -> Result<(), FollowError> {
        let index = self.size;
        let genesis = match &leaf.content {
            LeafContent::Genesis { origin } => Some(origin),
            _ => None,
        };

        let names_this_log = genesis.is_some_and(|origin| *origin == self.origin);
        if (index == 0) != genesis.is_some() || (index == 0 && !names_this_log) {
            return Err(FollowError::Genesis { index });
        }
        if leaf.logged_at < self.time {
            return Err(FollowError::TimeRunsBack { index });
        }

        self.append(leaf_hash(&leaf.data()));
        self.leaves_old_log &= index == 0;

        // A dishonest leader or wrong clocks may have dated the leaf ahead. The member then treats
        // it as logged now. A false date therefore cannot expire a request, destroy a key, end a
        // delay or start a new day's budget, and it does not stop the member either.
        let logged_at = leaf.logged_at.min(now.plus(STAMP_LEAD).max(self.time));
        let dated_anew = (logged_at < leaf.logged_at).then(|| OpenedLeaf {
            logged_at,
            ..leaf.clone()
        });
        self.fold_content(index, dated_anew.as_ref().unwrap_or(leaf))?;
        self.time = logged_at;

        Ok(())
    }

    /// Applies a leaf's content to the folded state.
    fn fold_content(&mut self, index: u64, leaf: &OpenedLeaf) -> Result<(), FollowError> {
        let content = &leaf.content;
        let logged_at = leaf.logged_at;
        if is_next_round(self.time, logged_at) {
            self.forget_requests(logged_at);
        }

        if let LeafContent::OrderEnding(ending) = content {
            self.recall_ended(index, leaf, ending);
        }

        // Logging a request again does not revive it if it ended long ago.
        let request = content.request();
        if !request.is_some_and(|request| self.ended.has(request)) {
            self.partitions
                .fold_leaf(index, content)
                .map_err(|_| FollowError::Partitions { index })?;
            self.facts.fold_leaf(index, leaf);
            let place = LeafPlace { index, logged_at };
            self.order_history.fold_leaf(place, content);
            self.second_looks.fold_leaf(place, content);
        }

        match content {
            LeafContent::Roster(signed) if self.facts.certificates().next().is_none() => {
                self.key_lifecycle.fold_repeated_update(signed, logged_at);
            }
            _ => self.key_lifecycle.fold(leaf),
        }

        self.indexes.fold_leaf(index, leaf);
        self.theft_markers.extend(content.theft_marker());
        self.retraction_markers
            .extend(content.retraction_marker().map(|marker| (index, marker)));
        Ok(())
    }

    /// Treats the ending in `leaf` as the recall of its order's undelivered requests, because a
    /// vault could leave their own recalls out.
    fn recall_ended(&mut self, index: u64, leaf: &OpenedLeaf, ending: &OrderEnding) {
        let statement = &ending.statement;
        if !statement.what.ends_order() || self.order_history.has_ending(ending) {
            return;
        }

        let may_leave = |history: &RequestHistory| {
            history.recall().is_none()
                && history.refusal().is_none()
                && history.delivery().is_none()
        };
        for request in self.order_history.requests_for(ending.order()) {
            if self.facts.request(request).is_some_and(may_leave) {
                let recall = OpenedLeaf {
                    content: LeafContent::Recall {
                        request,
                        reason: statement.what.as_str().to_owned(),
                        by: statement.by.clone(),
                    },
                    ..*leaf
                };
                self.facts.fold_leaf(index, &recall);
            }
        }
    }

    /// Forgets the requests that are over for good at log time `now`.
    fn forget_requests(&mut self, now: Timestamp) {
        let facts = &self.facts;
        let orders = &self.order_history;

        // If this audit log continues an earlier one, only the order's ticket remains of some of
        // the earlier log's requests.
        let empty_history = RequestHistory::default();
        let ordered = orders
            .requests()
            .filter(|id| facts.request(**id).is_none())
            .map(|id| (id, &empty_history));
        let ended: Vec<(RequestId, bool)> = facts
            .requests()
            .chain(ordered)
            .filter_map(|(id, history)| {
                let order = orders.case(*id).and_then(CaseHistory::order);
                let is_answered =
                    history.was_answered_if_ended(order.map(|(_, place)| place), now)?;
                Some((*id, is_answered))
            })
            .collect();

        for (request, _) in &ended {
            self.facts.forget_request(*request);
            self.order_history.forget_request(*request);
            self.second_looks.forget_request(*request);
            self.partitions.forget_request(*request);
        }

        self.ended.add(ended);
    }

    /// Appends a leaf hash to the frontier, merging complete subtrees like the carries of a binary
    /// counter.
    fn append(&mut self, leaf: Hash) {
        let mut hash = leaf;
        for _ in 0..self.size.trailing_ones() {
            if let Some(left) = self.frontier.pop() {
                hash = node_hash(&left, &hash);
            }
        }
        self.frontier.push(hash);
        self.size += 1;
    }

    fn remember_root(&mut self, checkpoint: &SignedCheckpoint) {
        let root = self.root();
        if self.roots.back().is_none_or(|(size, _)| *size < self.size) {
            self.roots.push_back((self.size, root));
        }
        while self.roots.len() > REMEMBERED_ROOTS {
            self.roots.pop_front();
        }
        self.last = Some(checkpoint.clone());
    }

    /// Returns the log's origin.
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Returns the number of leaves folded.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns the root recomputed from the folded leaves.
    pub fn root(&self) -> Hash {
        let mut subtrees = self.frontier.iter().rev();
        let Some(smallest) = subtrees.next() else {
            return empty_root();
        };
        subtrees.fold(*smallest, |right, left| node_hash(left, &right))
    }

    /// Returns the recomputed root at an earlier size, if it is still remembered.
    pub fn root_at(&self, size: u64) -> Option<Hash> {
        let index = self.roots.binary_search_by_key(&size, |(size, _)| *size);
        index.ok().map(|index| self.roots[index].1)
    }

    /// Returns the size of the smallest remembered tree that contains leaf `index`. If only the
    /// newest tree does, this returns the one before it, because replicas learn of the latest
    /// commit a moment later. Returns 0 if no tree is remembered.
    pub fn smallest_size_containing(&self, index: u64) -> u64 {
        let first = self.roots.partition_point(|(size, _)| *size <= index);
        let settled = self.roots.len().saturating_sub(2);
        self.roots
            .get(first.min(settled))
            .map_or(0, |(size, _)| *size)
    }

    /// Returns the log time of the last leaf, capped by this member's clock at the time it was
    /// folded.
    pub fn log_time(&self) -> Timestamp {
        self.time
    }

    /// Returns the logged facts about requests, certificates and freezes.
    pub fn facts(&self) -> &LogFacts {
        &self.facts
    }

    /// Returns the logged facts about partitions.
    pub fn partitions(&self) -> &PartitionFacts {
        &self.partitions
    }

    /// Returns the logged facts about the orders behind requests.
    pub fn order_history(&self) -> &OrderHistory {
        &self.order_history
    }

    /// Returns the logged facts about key periods, rosters and holds.
    pub fn key_lifecycle(&self) -> &KeyLifecycle {
        &self.key_lifecycle
    }

    /// Returns the logged indexes of key periods.
    pub fn indexes(&self) -> &LoggedIndexes {
        &self.indexes
    }

    /// Returns the logged second looks.
    pub fn second_looks(&self) -> &SecondLooks {
        &self.second_looks
    }

    /// Returns the requests that ended long ago and are otherwise forgotten.
    pub fn ended(&self) -> &EndedRequests {
        &self.ended
    }

    /// Returns a summary of the logged state on which the policy's rules are evaluated for a
    /// request. The evaluation is valid `until` the request's next deadline.
    pub(crate) fn case_basis(&self, request: RequestId, until: Option<Timestamp>) -> CaseBasis {
        let looks = self.second_looks.for_request(request).len();
        self.order_history.case_basis(request, looks, until)
    }

    /// Returns the signed checkpoint that came with the last folded batch of leaves.
    pub fn last_checkpoint(&self) -> Option<&SignedCheckpoint> {
        self.last.as_ref()
    }

    /// Returns the last tree that this member knows both committees to have cosigned.
    pub fn agreed(&self) -> Option<AgreedTree> {
        self.agreed
    }

    /// Persists this state by calling `write`, which must return only once the state is synced to
    /// disk. Only the returned value can cosign.
    ///
    /// # Errors
    /// Returns the error from `write`. The state then cannot be used to cosign.
    pub fn persist_with<E>(
        self,
        write: impl FnOnce(&Self) -> Result<(), E>,
    ) -> Result<PersistedFollower, E> {
        write(&self)?;
        Ok(PersistedFollower(self))
    }
}

/// A follower whose state is durable. Only this type can cosign.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PersistedFollower(LogFollower);

impl PersistedFollower {
    /// Loads a follower by calling `read`, which must read it from the driver's disk.
    ///
    /// # Errors
    /// Returns the error from `read`.
    pub fn load<E>(read: impl FnOnce() -> Result<LogFollower, E>) -> Result<Self, E> {
        read().map(Self)
    }

    /// Returns the persisted state.
    pub fn follower(&self) -> &LogFollower {
        &self.0
    }

    /// Records a size and root hash of the audit log that both committees have cosigned. They
    /// become durable when the follower is next saved, even without new leaves. That must happen
    /// before the approver sends any shares that rely on this checkpoint.
    pub fn agree(&mut self, checkpoint: &CommitteesCheckpoint) {
        let tree = checkpoint.reference();
        let is_later = self.0.agreed.is_none_or(|(size, _)| size < tree.size);
        if is_later && self.0.root_at(tree.size) == Some(tree.root) {
            self.0.agreed = Some((tree.size, tree.root));
        }
    }

    /// Cosigns the log at the persisted size under the member's name.
    ///
    /// # Errors
    /// Returns [`CosignError`] while the log is being folded again after a fork, or if signing
    /// fails.
    pub fn cosign(&self, keys: &MemberKeys, now: Timestamp) -> Result<NoteSignature, CosignError> {
        let folded = self.0.size;
        let agreed = self.0.agreed.map_or(0, |(size, _)| size);
        if folded < agreed {
            return Err(CosignError::FoldedAnew { folded, agreed });
        }
        let checkpoint =
            Checkpoint::new(&self.0.origin, folded, self.0.root()).map_err(SignError::from)?;
        let name = keys.name().as_str();
        let key = keys.signing_key();
        Ok(cosign(name, key, &checkpoint, now.seconds())?)
    }
}
