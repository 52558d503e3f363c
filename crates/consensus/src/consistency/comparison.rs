//! What a node knows of the replicas of a group, and what follows from it for its own.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_types::{Digest, GroupId, NodeId};
use serde::{Deserialize, Serialize};
use tokio::task::AbortHandle;
use tokio::time::Instant;

use crate::consistency::agreement::{Agreement, Digests, Evidence, judge_at};
use crate::consistency::content_digest::digest_contents;
use crate::consistency::running_digest::{DigestPoint, Sums};
use crate::hosted_group::HostedGroup;
use crate::locks::lock;
use crate::storage::group_machine::blocking;

/// What a replica said last counts for so long.
const STALE: Duration = Duration::from_secs(60);
/// Whole contents are not compared twice for the same reason within this time.
const AGAIN: Duration = Duration::from_secs(60 * 60);
/// A voter that lags may decide a dispute for so long; then replicas that differ stop without it.
const LAGGING: Duration = Duration::from_secs(15);
/// A replica that has no digest of the entry that was asked for after this long has missed it.
const MISSED: Duration = Duration::from_secs(20);

/// The digest of all that a replica has at an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Content {
    /// Index of the last entry in it.
    pub index: u64,
    /// `None` while it is being made.
    pub digest: Option<Digest>,
}

/// What a replica says of itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ReplicaReport {
    /// Its running digest behind the index that was asked for: where stretches ended, and where it stands now.
    pub(crate) points: Vec<DigestPoint>,
    pub(crate) agreement: Agreement,
    /// Whether its running digest has missed nothing since the group was blank, or since whole contents were compared.
    pub(crate) is_whole: bool,
    pub(crate) content: Option<Content>,
}

/// Another replica of a group, as this node knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherReplica {
    /// Its node.
    pub node: NodeId,
    /// How it says that it stands.
    pub agreement: Agreement,
    /// The entry until which it is known to have applied something else than this node's replica.
    pub differs_at: Option<u64>,
    /// The last entry until which the two were compared.
    pub compared: u64,
    /// The digest of all that it has, if that was asked for.
    pub content: Option<Content>,
}

/// How the replicas of a group compare, as one of their nodes knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaComparison {
    /// The group.
    pub group: GroupId,
    /// How this node's replica stands.
    pub agreement: Agreement,
    /// Whether all that it has was compared: as a whole, or entry by entry since the group was blank.
    pub is_whole: bool,
    /// The digest of all that it has, if that was asked for.
    pub content: Option<Content>,
    /// The other replicas, as far as they answer.
    pub others: Vec<OtherReplica>,
}

/// A comparison of whole contents that this node has begun as the group's leader.
struct ContentComparison {
    at: Instant,
    /// Voters that could take part.
    answering: usize,
    /// The entry as of which contents are compared.
    index: u64,
}

/// What another replica said last.
struct LastReport {
    heard: Instant,
    report: ReplicaReport,
}

impl LastReport {
    fn is_present(&self) -> bool {
        self.heard.elapsed() < STALE
    }
}

/// What whole contents at one index say of a replica.
enum ContentVerdict {
    /// Nothing yet.
    Undecided,
    /// Most voters have the same.
    Same {
        /// The index.
        upto: u64,
    },
    /// Others have something else.
    Different(Agreement),
}

#[derive(Default)]
struct State {
    evidence: Evidence,
    others: BTreeMap<NodeId, LastReport>,
    content: Option<Content>,
    digesting: Option<AbortHandle>,
    begun: Option<ContentComparison>,
    /// Since when this replica would be in a dispute, were it not for voters that have yet to speak.
    open_since: Option<Instant>,
    /// How often this replica's content had been replaced when it was last compared.
    generation: u64,
}

impl Drop for State {
    fn drop(&mut self) {
        if let Some(digesting) = &self.digesting {
            digesting.abort();
        }
    }
}

/// What a node knows of the replicas of a group.
#[derive(Default)]
pub(crate) struct Comparison(Mutex<State>);

impl Comparison {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }

    /// The state for this generation of the replica's content: what was known of an earlier one is forgotten.
    fn state_of(&self, generation: u64) -> MutexGuard<'_, State> {
        let mut state = self.state();
        if state.generation < generation {
            *state = State::default();
            state.generation = generation;
        }
        state
    }

    /// The last index of which a replica has spoken.
    pub(crate) fn last(&self, node: NodeId) -> u64 {
        self.state().evidence.last(node)
    }
}

/// How a replica stands that stood as `before` and of which this was found. It goes on being named by the index that was
/// seen first, and a majority against it stays one until its content is replaced or compared as a whole.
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
    /// Voters that answer, this node included.
    fn answering(&self, own: NodeId, voters: &[NodeId]) -> usize {
        let answers = |voter: &&NodeId| {
            let known = self.others.get(voter);
            **voter == own || known.is_some_and(LastReport::is_present)
        };
        voters.iter().filter(answers).count()
    }

    fn whole(&self, own: NodeId, voters: &[NodeId]) -> ContentVerdict {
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

    /// Takes what others say, beside what this replica has. Returns how this one stands, and whether its whole content is
    /// that of most voters.
    fn take(
        &mut self,
        own: NodeId,
        voters: &[NodeId],
        mine: Vec<DigestPoint>,
        said: BTreeMap<NodeId, ReplicaReport>,
        before: Agreement,
    ) -> (Agreement, bool) {
        for point in mine {
            self.evidence.take(own, point.index, point.sums);
        }
        for (node, report) in said {
            let did_serve = self
                .others
                .get(&node)
                .is_none_or(|known| known.report.agreement.serves());
            if report.agreement.serves() && !did_serve {
                // It has got another content.
                self.evidence.forget(node);
            } else {
                for point in &report.points {
                    self.evidence.take(node, point.index, point.sums);
                }
            }
            let heard = Instant::now();
            self.others.insert(node, LastReport { heard, report });
        }
        if let Some(decided) = self.after_choice(own, voters, before) {
            return (decided, false);
        }
        let (before, found, is_whole) = match self.whole(own, voters) {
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

    /// How this replica stands after an operator has decided which one is right; `None` when nobody has.
    fn after_choice(&self, own: NodeId, voters: &[NodeId], before: Agreement) -> Option<Agreement> {
        let says = |node: &NodeId| Some(self.others.get(node)?.report.agreement);
        if before == Agreement::Chosen {
            let is_over = voters
                .iter()
                .filter(|voter| **voter != own)
                .all(|voter| says(voter) == Some(Agreement::Agrees));
            return Some(if is_over { Agreement::Agrees } else { before });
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
        let index = self.evidence.difference(own, *chosen).or(by_content);
        Some(match (index, before.differs_at()) {
            (Some(index), None) => Agreement::Differs { index },
            // Both have the same there: what was disputed is decided for this one, too.
            (None, Some(at)) if self.evidence.is_same(own, *chosen, at) => Agreement::Agrees,
            (_, Some(index)) => Agreement::Differs { index },
            (None, None) => before,
        })
    }

    /// Whether a voter that answers has yet to say what it has at an index: it may decide who is right. Nobody waits long
    /// for one that lags.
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
                let lags = self.evidence.last(voter) < index && open_since.elapsed() < LAGGING;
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
    /// The voters, and all members, as this node's log has them.
    pub(crate) fn voters_and_members(&self) -> (Vec<NodeId>, Vec<NodeId>) {
        let members = self.status().members;
        let voters = members
            .iter()
            .filter(|member| member.voter)
            .map(|member| member.node)
            .collect();
        (voters, members.iter().map(|member| member.node).collect())
    }

    /// What this replica says of itself to one that knows it until `after`.
    pub(crate) fn replica_report(&self, after: u64) -> io::Result<ReplicaReport> {
        let checks = self.machine.checks();
        Ok(ReplicaReport {
            points: self.machine.points_after(after)?,
            agreement: checks.agreement(),
            is_whole: checks.is_whole(),
            content: self.comparison.state().content,
        })
    }

    /// Compares this replica with what others say. Returns how it stands now.
    pub(crate) async fn compare(
        &self,
        own: NodeId,
        said: BTreeMap<NodeId, ReplicaReport>,
    ) -> io::Result<Agreement> {
        let (voters, members) = self.voters_and_members();
        let checks = self.machine.checks();
        let (generation, before) = (checks.generation(), checks.agreement());
        let after = self.comparison.state_of(generation).evidence.last(own);
        let machine = self.machine.clone();
        let mine = match machine.applied_index() > after {
            true => blocking(move || machine.points_after(after)).await?,
            // An idle group costs no other thread.
            false => Vec::new(),
        };
        let (agreement, is_whole) = {
            let mut state = self.comparison.state();
            let taken = state.take(own, &voters, mine, said, before);
            state.evidence.tidy(own, &members);
            taken
        };
        if checks.generation() != generation {
            // It was about what is no more.
            return Ok(checks.agreement());
        }
        if is_whole && !checks.is_whole() {
            self.mark_compared().await?;
        }
        Ok(agreement)
    }

    /// Notes, in turn with applying, that all that the replica has was compared.
    async fn mark_compared(&self) -> io::Result<()> {
        self.raft
            .with_state_machine(|machine| {
                let machine = machine.clone();
                Box::pin(blocking(move || machine.mark_compared()))
            })
            .await
            .map_err(io::Error::other)?
    }

    /// Has the whole content digested as of an entry; an error when more is applied already.
    pub(crate) fn digest_contents_at(self: &Arc<Self>, index: u64) -> Result<(), u64> {
        let view = self.machine.view_at(index)?;
        let group = Arc::downgrade(self);
        let work = async move {
            let digest = match view.await {
                Ok(view) => digest_contents(view).await.map(Some),
                // A snapshot came, or it was applied in one go with others.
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
        // Otherwise the first comparison after a snapshot would forget this digest too.
        let generation = self.machine.checks().generation();
        let mut state = self.comparison.state_of(generation);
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

    /// What this node knows of the group's replicas.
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
                differs_at: state.evidence.difference(own, *node),
                compared: state.evidence.last(*node).min(state.evidence.last(own)),
                content: known.report.content,
            });
        ReplicaComparison {
            group: self.id,
            agreement: checks.agreement(),
            is_whole: checks.is_whole(),
            content: state.content,
            others: others.collect(),
        }
    }

    /// Whether the group's leader is to have whole contents compared: somebody has entries that were never compared, equal
    /// entries had other effects, or it is open who is right. Not again without a reason.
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
        let is_unsure = is_open(checks.agreement(), checks.is_whole())
            || reports().any(|report| is_open(report.agreement, report.is_whole))
            || state.evidence.has_other_effects();
        let answering = state.answering(own, &voters);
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
        answering > begun.answering || elapsed > AGAIN || (has_failed && elapsed > MISSED)
    }

    /// Notes that the members were asked to digest their contents as of an entry.
    pub(crate) fn begin_contents(&self, own: NodeId, index: u64) {
        let (voters, _) = self.voters_and_members();
        let mut state = self.comparison.state();
        let (at, answering) = (Instant::now(), state.answering(own, &voters));
        state.begun = Some(ContentComparison {
            at,
            answering,
            index,
        });
    }

    /// Whether this replica is being digested as a whole.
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

    fn take(
        state: &mut State,
        mine: &[DigestPoint],
        said: [(u64, ReplicaReport); 2],
        before: Agreement,
    ) -> (Agreement, bool) {
        let said = said.map(|(node, report)| (NodeId(node), report));
        state.take(NodeId(1), &VOTERS, mine.to_vec(), said.into(), before)
    }

    /// False alarm: the third one answers, and has not come so far.
    #[test]
    fn nobody_stops_while_a_voter_may_still_decide() {
        let mut state = State::default();
        let (lags, other) = (
            report(&[point(63, 1)], None),
            report(&[point(127, 2)], None),
        );
        let mine = [point(63, 1), point(127, 1)];
        let said = [(2, lags), (3, other)];
        let (agreement, _) = take(&mut state, &mine, said.clone(), Agreement::Agrees);
        assert_eq!(agreement, Agreement::Agrees);
        // It does not come: the two stop without it.
        state.open_since = Instant::now().checked_sub(LAGGING);
        let (agreement, _) = take(&mut state, &[], said.clone(), Agreement::Agrees);
        assert_eq!(agreement, Agreement::Disputed { index: 127 });
        // It comes, and decides.
        let [(_, _), other] = said;
        let said = [(2, report(&[point(127, 1)], None)), other];
        let (agreement, _) = take(&mut state, &[], said, agreement);
        assert_eq!(agreement, Agreement::Agrees);
    }

    #[test]
    fn whole_contents_settle_what_was_before() {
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
        // Still being made.
        let (agreement, is_whole) = take(&mut state, &mine, said(None, None), Agreement::Agrees);
        assert_eq!((agreement, is_whole), (differs, false), "other entries");
        let settled = take(&mut state, &[], said(Some(1), Some(2)), differs);
        assert_eq!(settled, (Agreement::Agrees, true), "and yet the same rows");
        let against = take(&mut state, &[], said(Some(2), Some(2)), Agreement::Agrees);
        assert_eq!(against, (Agreement::Differs { index: 70 }, false));
    }
}
