//! Keeps the digests that a group's other replicas have reported, and concludes from them whether
//! this node's replica may keep serving.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::Wal;
use bailiwick_types::{Digest, GroupId, NodeId};
use serde::{Deserialize, Serialize};
use tokio::task::AbortHandle;
use tokio::time::Instant;

use crate::consistency::agreement::{Agreement, Digests, Evidence, judge_at};
use crate::consistency::content_digest::{digest_contents, verify_files};
use crate::consistency::running_digest::{DigestPoint, Sums};
use crate::hosted_group::HostedGroup;
use crate::storage::group_machine::run_blocking;

/// How long another replica's last report stays valid.
const REPORT_LIFETIME: Duration = Duration::from_mins(1);
/// The minimum time between two comparisons of whole contents for the same reason.
const CONTENT_COMPARISON_INTERVAL: Duration = Duration::from_hours(1);
/// How long to wait for a lagging voter whose digest could decide which of two differing replicas
/// is right. After this, the replicas that differ stop serving.
const LAGGING_VOTER_TIMEOUT: Duration = Duration::from_secs(15);
/// How long a replica has to start hashing all its data at the Raft log entry that the leader chose
/// for a comparison. After this, it is assumed to have missed that entry.
const CONTENT_DIGEST_TIMEOUT: Duration = Duration::from_secs(20);

/// The digest of a replica's whole content at one Raft log index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Content {
    /// The index of the last entry that the digest covers.
    pub index: u64,
    /// The digest, or `None` while it is still being computed.
    pub digest: Option<Digest>,
}

/// A replica's report of its own digests, sent to the other members of its group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ReplicaReport {
    /// The replica's hashes of the Raft log entries that it applied after the requested index: one
    /// for the end of each run of 64 entries, and one for the last applied entry.
    pub(crate) points: Vec<DigestPoint>,
    pub(crate) agreement: Agreement,
    /// Whether the replica has hashed every Raft log entry that it applied since the group was
    /// created, or since the replicas last compared all their data.
    pub(crate) is_whole: bool,
    pub(crate) content: Option<Content>,
}

/// The result of comparing another replica of a group with this node's replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherReplica {
    /// The node that hosts the other replica.
    pub node: NodeId,
    /// The other replica's own verdict on whether it agrees with the group.
    pub agreement: Agreement,
    /// The first log index at which the other replica is known to differ from this node's.
    pub differs_at: Option<u64>,
    /// The last log index up to which the two replicas have been compared.
    pub compared: u64,
    /// The digest of the other replica's whole content, if one was requested.
    pub content: Option<Content>,
}

/// One node's view of whether the replicas of a group hold the same data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaComparison {
    /// The group whose replicas are compared.
    pub group: GroupId,
    /// Whether this node's replica agrees with the others.
    pub agreement: Agreement,
    /// Whether all of this replica's data has been compared, either as a whole or entry by entry
    /// since the group was created.
    pub is_whole: bool,
    /// The digest of this replica's whole content, if one was requested.
    pub content: Option<Content>,
    /// The other replicas that have reported recently.
    pub others: Vec<OtherReplica>,
}

/// A comparison of all data in a group's replicas, which this node has begun as the leader.
struct ContentComparison {
    at: Instant,
    /// The number of voters that were reachable when the comparison began.
    answering: usize,
    /// The log index at which the contents are compared.
    index: u64,
}

/// Whether a second voter confirms the leader's content, so that a damaged replica may copy it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Confirmation {
    Confirmed,
    /// The digests are being computed, or no other voter serves.
    Pending,
    /// The leader has to start a comparison.
    Due,
}

/// The most recent report from another replica, and when it arrived.
struct LastReport {
    heard: Instant,
    report: ReplicaReport,
}

impl LastReport {
    fn is_present(&self) -> bool {
        self.heard.elapsed() < REPORT_LIFETIME
    }
}

/// The result of comparing this replica's whole content with the others' at one log index.
enum ContentVerdict {
    /// Too few digests are available to decide.
    Undecided,
    /// A majority of voters has the same content as this replica.
    Same {
        /// The log index at which the contents were compared.
        upto: u64,
    },
    /// Other replicas have different content, and no majority matches this replica.
    Different(Agreement),
}

#[derive(Default)]
struct State {
    evidence: Evidence,
    others: BTreeMap<NodeId, LastReport>,
    content: Option<Content>,
    digesting: Option<AbortHandle>,
    begun: Option<ContentComparison>,
    /// When this replica began to wait for lagging voters, whose digests could decide which of the
    /// differing replicas is right.
    open_since: Option<Instant>,
    /// The number of times that a snapshot had replaced this replica's content at the last
    /// comparison.
    generation: u64,
}

impl Drop for State {
    fn drop(&mut self) {
        if let Some(digesting) = &self.digesting {
            digesting.abort();
        }
    }
}

/// The digests and reports that this node has collected from the replicas of one group.
#[derive(Default)]
pub(crate) struct Comparison(Mutex<State>);

impl Comparison {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }

    /// Locks the digests collected from the group's replicas. Discards them first if a snapshot has
    /// replaced this replica's data, which shows in a higher `generation` counter. The digest of
    /// the whole content stays if its entry is `start` or later, because it covers the new data.
    fn lock_digests(&self, generation: u64, start: u64) -> MutexGuard<'_, State> {
        let mut state = self.state();
        if state.generation < generation {
            let mut old = std::mem::take(&mut *state);
            state.generation = generation;
            if old.content.is_some_and(|content| content.index >= start) {
                state.content = old.content;
                state.digesting = old.digesting.take();
            }
        }
        state
    }

    /// Returns the highest log index for which `node` has reported a digest.
    pub(crate) fn last(&self, node: NodeId) -> u64 {
        self.state().evidence.last(node)
    }
}

/// Combines the previous verdict on whether a replica agrees with its group, `before`, with the
/// newly `found` one. A difference keeps the Raft log index at which it was first seen. `Differs`
/// is permanent until the replica's data is replaced or compared as a whole.
fn next_agreement(before: Agreement, found: Option<Agreement>) -> Agreement {
    use Agreement::{Chosen, Differs, Disputed};
    match (before, found) {
        (Differs { .. } | Chosen, _) | (_, None) | (Disputed { .. }, Some(Disputed { .. })) => {
            before
        }
        (Disputed { index }, Some(Differs { .. })) => Differs { index },
        (_, Some(found)) => found,
    }
}

impl State {
    /// Counts the voters that have reported recently, including this node.
    fn count_answering_voters(&self, own: NodeId, voters: &[NodeId]) -> usize {
        let answers = |voter: &&NodeId| {
            let known = self.others.get(voter);
            **voter == own || known.is_some_and(LastReport::is_present)
        };
        voters.iter().filter(answers).count()
    }

    /// Returns whether one of the `witnesses` had this replica's content at or after entry `since`.
    /// `applied` is the index of this replica's last applied entry.
    fn confirmation(&self, witnesses: &[NodeId], since: u64, applied: u64) -> Confirmation {
        let contents: Vec<Option<Content>> = witnesses
            .iter()
            .filter_map(|witness| self.others.get(witness))
            .filter(|known| known.is_present() && known.report.agreement.serves())
            .map(|known| known.report.content)
            .collect();
        if contents.is_empty() {
            return Confirmation::Pending;
        }
        let Some(begun) = self.begun.as_ref().filter(|begun| begun.index >= since) else {
            return Confirmation::Due;
        };

        let index = begun.index;
        let is_done = |content: Content| content.index == index && content.digest.is_some();
        if self.content.is_some_and(is_done) && contents.contains(&self.content) {
            return Confirmation::Confirmed;
        }

        let unfinished = Some(Content {
            index,
            digest: None,
        });
        let is_running =
            applied >= index && (self.content == unfinished || contents.contains(&unfinished));
        if is_running || begun.at.elapsed() < CONTENT_DIGEST_TIMEOUT {
            Confirmation::Pending
        } else {
            Confirmation::Due
        }
    }

    fn content_verdict(&self, own: NodeId, voters: &[NodeId]) -> ContentVerdict {
        let sums = |digest| Sums {
            entries: digest,
            effects: 0,
        };

        let Some(Content {
            index,
            digest: Some(mine),
        }) = self.content
        else {
            return ContentVerdict::Undecided;
        };

        let digests: Digests = self
            .others
            .iter()
            .filter_map(|(node, known)| {
                let content = known.report.content?;
                let digest = content.digest.filter(|_| content.index == index)?;
                Some((*node, sums(digest)))
            })
            .chain([(own, sums(mine))])
            .collect();
        let same = |voter: &&NodeId| digests.get(voter) == Some(&sums(mine));
        if 2 * voters.iter().filter(same).count() > voters.len() {
            return ContentVerdict::Same { upto: index };
        }

        judge_at(own, voters, index, &digests)
            .map_or(ContentVerdict::Undecided, ContentVerdict::Different)
    }

    /// Records this replica's digests (`mine`) and the other replicas' reports (`said`). Returns
    /// this replica's new verdict, and whether its whole content matches a majority of voters.
    fn record_digests(
        &mut self,
        own: NodeId,
        voters: &[NodeId],
        mine: Vec<DigestPoint>,
        said: BTreeMap<NodeId, ReplicaReport>,
        before: Agreement,
    ) -> (Agreement, bool) {
        for point in mine {
            self.evidence.record_digests(own, point.index, point.sums);
        }

        for (node, report) in said {
            let did_serve = self
                .others
                .get(&node)
                .is_none_or(|known| known.report.agreement.serves());
            if report.agreement.serves() && !did_serve {
                // The other replica serves again, so its old digests no longer apply.
                self.evidence.forget(node);
            } else {
                for point in &report.points {
                    self.evidence.record_digests(node, point.index, point.sums);
                }
            }

            let heard = Instant::now();
            self.others.insert(node, LastReport { heard, report });
        }

        if let Some(decided) = self.after_choice(own, voters, before) {
            return (decided, false);
        }

        let (before, found, is_whole) = match self.content_verdict(own, voters) {
            ContentVerdict::Same { upto } => {
                self.evidence.settle(upto);
                let is_settled = before.differs_at().is_some_and(|index| index <= upto);
                let before = if is_settled {
                    Agreement::Agrees
                } else {
                    before
                };
                (before, self.evidence.judge(own, voters), true)
            }
            ContentVerdict::Different(found) => (before, Some(found), false),
            ContentVerdict::Undecided => (before, self.evidence.judge(own, voters), false),
        };

        let after = next_agreement(before, found);
        let is_open = match after {
            Agreement::Disputed { index } => before.serves() && self.is_awaited(own, voters, index),
            _ => false,
        };
        (if is_open { before } else { after }, is_whole)
    }

    /// Returns this replica's verdict after an operator has chosen the correct replica, or `None`
    /// if no replica has been chosen.
    fn after_choice(&self, own: NodeId, voters: &[NodeId], before: Agreement) -> Option<Agreement> {
        let says = |node: &NodeId| Some(self.others.get(node)?.report.agreement);
        if before == Agreement::Chosen {
            let all_others_agree = voters
                .iter()
                .filter(|voter| **voter != own)
                .all(|voter| says(voter) == Some(Agreement::Agrees));
            return Some(if all_others_agree {
                Agreement::Agrees
            } else {
                before
            });
        }

        let chosen = self
            .others
            .keys()
            .find(|node| says(node) == Some(Agreement::Chosen))?;
        let content = self
            .others
            .get(chosen)
            .and_then(|known| known.report.content);
        let by_content = self
            .content
            .zip(content)
            .filter(|(mine, theirs)| {
                let is_done = mine.digest.is_some() && theirs.digest.is_some();
                is_done && mine.index == theirs.index && mine.digest != theirs.digest
            })
            .map(|(mine, _)| mine.index);

        let index = self.evidence.first_difference(own, *chosen).or(by_content);
        Some(match (index, before.differs_at()) {
            (Some(index), None) => Agreement::Differs { index },
            // This replica matches the chosen one at the disputed index, so it is correct too.
            (None, Some(at)) if self.evidence.is_same(own, *chosen, at) => Agreement::Agrees,
            (_, Some(index)) => Agreement::Differs { index },
            (None, None) => before,
        })
    }

    /// Returns whether to wait for a reachable voter that has not yet reported its digest at
    /// `index`, since that voter may resolve the dispute. A lagging voter gets at most
    /// `LAGGING_VOTER_TIMEOUT`.
    fn is_awaited(&mut self, own: NodeId, voters: &[NodeId], index: u64) -> bool {
        let open_since = *self.open_since.get_or_insert_with(Instant::now);
        let known = |voter: &NodeId| {
            let known = self.others.get(voter).filter(|_| *voter != own);
            known.filter(|known| known.is_present())
        };
        let is_awaited = voters
            .iter()
            .filter_map(|voter| Some((*voter, known(voter)?)))
            .any(|(voter, known)| {
                let lags = self.evidence.last(voter) < index
                    && open_since.elapsed() < LAGGING_VOTER_TIMEOUT;
                lags || known.report.content
                    == Some(Content {
                        index,
                        digest: None,
                    })
            });
        if !is_awaited {
            self.open_since = None;
        }

        is_awaited
    }
}

impl HostedGroup {
    /// Locks the digests that belong to this replica's present data.
    fn lock_digests(&self) -> MutexGuard<'_, State> {
        let checks = self.machine.checks();
        let generation = checks.generation();
        self.comparison
            .lock_digests(generation, checks.generation_start())
    }

    /// Returns the group's voters and all its members, according to this node's Raft log.
    pub(crate) fn voters_and_members(&self) -> (Vec<NodeId>, Vec<NodeId>) {
        let members = self.status().members;
        let voters = members
            .iter()
            .filter(|member| member.voter)
            .map(|member| member.node)
            .collect();
        (voters, members.iter().map(|member| member.node).collect())
    }

    /// Builds this replica's report for a peer that already has its digests up to index `after`.
    pub(crate) fn replica_report(&self, after: u64) -> io::Result<ReplicaReport> {
        let checks = self.machine.checks();
        Ok(ReplicaReport {
            points: self.machine.points_after(after)?,
            agreement: self.machine.standing(),
            // The leader then starts the comparison that confirms the snapshot.
            is_whole: checks.covers_all_data() && !self.former_store.exists(),
            content: self.comparison.state().content,
        })
    }

    /// Returns the nodes that have reported the digest of this replica's whole content since its
    /// last snapshot. Each comes with whether its own content has been confirmed.
    pub(crate) fn replicas_with_same_content(&self) -> Vec<(NodeId, bool)> {
        let state = self.lock_digests();
        let own = state.content.filter(|content| content.digest.is_some());
        state
            .others
            .iter()
            .filter(|(_, known)| own.is_some() && known.report.content == own)
            .map(|(node, known)| (*node, known.report.is_whole))
            .collect()
    }

    /// Compares this replica with the other replicas' reports, and returns its new verdict.
    pub(crate) async fn compare(
        &self,
        own: NodeId,
        said: BTreeMap<NodeId, ReplicaReport>,
    ) -> io::Result<Agreement> {
        let (voters, members) = self.voters_and_members();
        let checks = self.machine.checks();
        let generation = checks.generation();
        let before = checks.agreement();
        let after = self.lock_digests().evidence.last(own);

        let machine = self.machine.clone();
        let mine = match machine.applied_index() > after {
            true => run_blocking(move || machine.points_after(after)).await?,
            // Nothing new was applied, so an idle group does not need a blocking thread.
            false => Vec::new(),
        };

        let (agreement, is_whole) = {
            let mut state = self.comparison.state();
            let taken = state.record_digests(own, &voters, mine, said, before);
            state.evidence.discard_old_digests(own, &members);
            taken
        };

        if checks.generation() != generation || self.machine.is_damaged() {
            // A snapshot has replaced the content meanwhile, or is going to.
            return Ok(checks.agreement());
        }
        if is_whole && !checks.covers_all_data() {
            self.mark_compared().await?;
        }

        Ok(agreement)
    }

    /// Records that the replica's whole content has been compared. Runs on the state machine's
    /// task, so that it cannot overlap with applying entries.
    async fn mark_compared(&self) -> io::Result<()> {
        self.raft
            .with_state_machine(|machine| {
                let machine = machine.clone();
                Box::pin(run_blocking(move || machine.mark_compared()))
            })
            .await
            .map_err(io::Error::other)?
    }

    /// Starts computing the digest of the whole content as of log index `index`. Fails with the
    /// applied index if the replica is already past that entry.
    pub(crate) fn digest_contents_at(self: &Arc<Self>, index: u64, wal: &Wal) -> Result<(), u64> {
        if self.machine.is_damaged() {
            return Ok(());
        }

        let view = self.machine.view_at(index)?;
        let store = self.machine.store().clone();
        let group = Arc::downgrade(self);
        let wal = wal.clone();
        let writes = move || wal.statistics().records;
        let work = async move {
            let digest = match view.await {
                Ok(view) => match digest_contents(view, &writes).await {
                    Ok(digest) => verify_files(&store, &writes).await.map(|()| Some(digest)),
                    Err(error) => Err(error),
                },
                // There is no view at exactly this index: a snapshot replaced the content, or the
                // entry was applied in one transaction with later ones.
                Err(_) => Ok(None),
            };

            let Some(group) = group.upgrade() else { return };
            let digest = digest
                .unwrap_or_else(|error| {
                    tracing::error!(group = %group.kind, %error, "computing the digest of the content failed");
                    None
                })
                .map(Some);
            group.comparison.state().content = digest.map(|digest| Content { index, digest });
        };

        let mut state = self.lock_digests();
        if let Some(digesting) = state.digesting.take() {
            digesting.abort();
        }

        state.content = Some(Content {
            index,
            digest: None,
        });
        state.digesting = Some(tokio::spawn(work).abort_handle());
        Ok(())
    }

    /// Returns this node's view of how the group's replicas compare.
    pub(crate) fn replica_comparison(&self, own: NodeId) -> ReplicaComparison {
        let state = self.comparison.state();
        let checks = self.machine.checks();
        let others = state
            .others
            .iter()
            .filter(|(_, known)| known.is_present())
            .map(|(node, known)| OtherReplica {
                node: *node,
                agreement: known.report.agreement,
                differs_at: state.evidence.first_difference(own, *node),
                compared: state.evidence.last(*node).min(state.evidence.last(own)),
                content: known.report.content,
            });

        ReplicaComparison {
            group: self.id,
            agreement: self.machine.standing(),
            is_whole: checks.covers_all_data(),
            content: state.content,
            others: others.collect(),
        }
    }

    /// Returns whether the leader should start a comparison of whole contents. One is needed if a
    /// replica has data that was never compared, if identical entries had different effects, or if
    /// there is a dispute. It is repeated only if more voters are reachable, if a replica missed
    /// the last one, or after `CONTENT_COMPARISON_INTERVAL`.
    pub(crate) fn wants_contents(&self, own: NodeId) -> bool {
        let (voters, _) = self.voters_and_members();
        let checks = self.machine.checks();
        let state = self.comparison.state();
        let reports = || {
            state
                .others
                .values()
                .filter(|known| known.is_present())
                .map(|known| &known.report)
        };

        let is_open = |agreement, is_whole: bool| match agreement {
            Agreement::Agrees => !is_whole,
            Agreement::Differs { .. } | Agreement::Chosen => false,
            Agreement::Disputed { .. } => true,
        };
        let is_unsure = is_open(checks.agreement(), checks.covers_all_data())
            || reports().any(|report| is_open(report.agreement, report.is_whole))
            || state.evidence.has_other_effects();

        let answering = state.count_answering_voters(own, &voters);
        if !is_unsure || 2 * answering <= voters.len() || answering < 2 {
            return false;
        }
        let Some(begun) = &state.begun else {
            return true;
        };

        let missed =
            |content: Option<Content>| content.is_none_or(|content| content.index != begun.index);
        let has_failed = missed(state.content) || reports().any(|report| missed(report.content));
        let elapsed = begun.at.elapsed();
        answering > begun.answering
            || elapsed > CONTENT_COMPARISON_INTERVAL
            || (has_failed && elapsed > CONTENT_DIGEST_TIMEOUT)
    }

    /// Returns whether a voter other than `asker` had this replica's content at or after entry
    /// `since`.
    pub(crate) fn confirmation(&self, asker: NodeId, since: u64) -> Confirmation {
        let (mut voters, _) = self.voters_and_members();
        voters.retain(|voter| *voter != asker);
        let applied = self.machine.applied_index();
        self.comparison
            .state()
            .confirmation(&voters, since, applied)
    }

    /// Records that the members have been asked to digest their whole contents at log index
    /// `index`.
    pub(crate) fn begin_contents(&self, own: NodeId, index: u64) {
        let (voters, _) = self.voters_and_members();
        let mut state = self.comparison.state();
        let at = Instant::now();
        let answering = state.count_answering_voters(own, &voters);
        state.begun = Some(ContentComparison {
            at,
            answering,
            index,
        });
    }

    /// Returns whether the digest of this replica's whole content is being computed.
    pub(crate) fn is_digesting(&self) -> bool {
        let content = self.comparison.state().content;
        content.is_some_and(|content| content.digest.is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VOTERS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

    fn point(index: u64, digest: u8) -> DigestPoint {
        let sums = Sums {
            entries: Digest([digest; 32]),
            effects: 0,
        };
        DigestPoint { index, sums }
    }

    fn content(index: u64, digest: Option<u8>) -> Option<Content> {
        let digest = digest.map(|digest| Digest([digest; 32]));
        Some(Content { index, digest })
    }

    fn report(points: &[DigestPoint], content: Option<Content>) -> ReplicaReport {
        ReplicaReport {
            points: points.to_vec(),
            agreement: Agreement::Agrees,
            is_whole: true,
            content,
        }
    }

    fn record_digests(
        state: &mut State,
        mine: &[DigestPoint],
        said: [(u64, ReplicaReport); 2],
        before: Agreement,
    ) -> (Agreement, bool) {
        let said = said.map(|(node, report)| (NodeId(node), report));
        state.record_digests(NodeId(1), &VOTERS, mine.to_vec(), said.into(), before)
    }

    /// Guards against a false alarm: the third voter is reachable, but has not yet applied the
    /// disputed entry.
    #[test]
    fn nobody_stops_while_a_voter_may_still_decide() {
        let mut state = State::default();
        let lags = report(&[point(63, 1)], None);
        let other = report(&[point(127, 2)], None);
        let mine = [point(63, 1), point(127, 1)];
        let said = [(2, lags), (3, other)];
        let (agreement, _) = record_digests(&mut state, &mine, said.clone(), Agreement::Agrees);
        assert_eq!(agreement, Agreement::Agrees);

        // The lagging voter does not catch up in time, so the two that differ stop serving.
        state.open_since = Instant::now().checked_sub(LAGGING_VOTER_TIMEOUT);
        let (agreement, _) = record_digests(&mut state, &[], said.clone(), Agreement::Agrees);
        assert_eq!(agreement, Agreement::Disputed { index: 127 });

        // The lagging voter catches up and resolves the dispute.
        let [(_, _), other] = said;
        let said = [(2, report(&[point(127, 1)], None)), other];
        let (agreement, _) = record_digests(&mut state, &[], said, agreement);
        assert_eq!(agreement, Agreement::Agrees);
    }

    #[test]
    fn only_a_recent_equal_digest_of_a_serving_voter_confirms_a_copy() {
        use Confirmation::{Confirmed, Due, Pending};

        let mut state = State::default();
        state.content = content(70, Some(1));
        state.begun = Some(ContentComparison {
            at: Instant::now(),
            answering: 3,
            index: 70,
        });

        let mut judge = |report: ReplicaReport, since| {
            let heard = Instant::now();
            state.others.insert(NodeId(2), LastReport { heard, report });
            state.confirmation(&[NodeId(1), NodeId(2)], since, 80)
        };

        let same = report(&[], content(70, Some(1)));
        assert_eq!(judge(same.clone(), 70), Confirmed);
        assert_eq!(judge(same.clone(), 71), Due, "from before the damage");
        assert_eq!(judge(report(&[], content(70, None)), 70), Pending);
        assert_eq!(judge(report(&[], content(70, Some(2))), 70), Pending);
        assert_eq!(judge(report(&[], content(60, Some(1))), 60), Pending);

        let agreement = Agreement::Differs { index: 75 };
        assert_eq!(judge(ReplicaReport { agreement, ..same }, 70), Pending);
    }

    /// A snapshot can arrive between the leader's request for a digest and the digest's entry.
    #[tokio::test]
    async fn a_snapshot_discards_only_a_digest_of_the_data_that_it_has_replaced() {
        let comparison = Comparison::default();
        let work = tokio::spawn(std::future::pending::<()>());
        {
            let mut state = comparison.state();
            state.content = content(70, None);
            state.digesting = Some(work.abort_handle());
        }

        assert_eq!(comparison.lock_digests(1, 70).content, content(70, None));
        tokio::task::yield_now().await;
        assert!(!work.is_finished());

        assert_eq!(comparison.lock_digests(2, 71).content, None);
        assert!(work.await.is_err_and(|error| error.is_cancelled()));
    }

    #[test]
    fn content_comparison_overrides_earlier_verdicts() {
        let differs = Agreement::Differs { index: 63 };
        let mut state = State::default();
        state.content = content(70, Some(1));

        let said = |second, third| {
            let other = point(63, 2);
            [
                (2, report(&[other], content(70, second))),
                (3, report(&[other], content(70, third))),
            ]
        };

        let mine = [point(63, 1)];

        // The other replicas are still computing their content digests.
        let (agreement, is_whole) =
            record_digests(&mut state, &mine, said(None, None), Agreement::Agrees);
        assert_eq!((agreement, is_whole), (differs, false), "other entries");

        let settled = record_digests(&mut state, &[], said(Some(1), Some(2)), differs);
        assert_eq!(settled, (Agreement::Agrees, true), "and yet the same rows");
        let against = record_digests(&mut state, &[], said(Some(2), Some(2)), Agreement::Agrees);
        assert_eq!(against, (Agreement::Differs { index: 70 }, false));
    }
}
