//! Fetches from the vaults the inputs for checking an approved request. Fetching starts as soon as
//! the last approval appears in the log or the leader announces it, while that log is still being
//! stored and cosigned.
//!
//! The inputs are cached, and checked again whenever the log grows. That is safe because each is
//! authenticated by the request's digest, by the log, or by a signature.

use std::collections::{BTreeMap, BTreeSet};
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;

use bailiwick_api::evidence::{CompareReplica, OwnReplica, PAGE_RECORDS, ReadEvidence};
use bailiwick_api::order::ReadOrder;
use bailiwick_calls::calls;
use bailiwick_daemon::packed_evidence::READ_PACKED_EVIDENCE;
use bailiwick_envelope::approval::{Decision, RosterReference};
use bailiwick_envelope::case::OrderForMember;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_release_checks::LogFollower;
use bailiwick_release_checks::checks::VoterAnswer;
use bailiwick_types::{Name, RequestId, Role, SelectionId, ShardId};
use tokio::task::JoinError;
use tokio_util::task::AbortOnDropHandle;

use super::releases::{FetchedData, Release, ReleaseToCheck, Releases};
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;
use crate::keys::certificates::Certificates;
use crate::orders::assessment::Orders;

/// The maximum number of requests for which the data needed to check a release is cached or being
/// fetched at the same time.
const KEPT_INPUTS: usize = 64;

/// The data about a request that the leader and the other voters have sent.
pub(crate) struct ReleaseInputs {
    /// The request, with this approver's encrypted copy of its order.
    pub(super) order: OrderForMember,
    /// The first page of the home group's part of the selection.
    pub(super) evidence: Evidence,
    /// The selections that the other voters have fixed.
    pub(super) voter_answers: Vec<VoterAnswer>,
}

/// The raw replies about a request: the order, the first page of the selection, and each voter's
/// report on its own replica.
type InputReplies = (OrderForMember, Evidence, Vec<(Name, OwnReplica)>);

/// A request, with the result of the task that fetched its inputs.
type InputFetchResult = (
    RequestId,
    Result<Result<InputReplies, LinkError>, JoinError>,
);

/// The progress of fetching the data needed to check one release: the order, the selection and the
/// other voters' answers.
#[derive(Default)]
pub(crate) enum InputProgress {
    /// The vaults have not been asked yet for the data needed to check the release.
    #[default]
    Unasked,
    /// A task is fetching the data for the release's checks from the leader and the other voters.
    Asked(AbortOnDropHandle<Result<InputReplies, LinkError>>),
    /// The data needed to check the release has arrived.
    Here(Arc<ReleaseInputs>),
}

impl InputProgress {
    /// Returns whether the data needed to check the release is still being fetched from the vaults.
    pub(super) fn are_awaited(&self) -> bool {
        matches!(self, Self::Asked(asked) if !asked.is_finished())
    }
}

/// Waits for the next task that finishes fetching a release's inputs, or forever if none is
/// running. The caller must remove the finished task from its release before calling this again.
async fn next_inputs(releases: &mut BTreeMap<RequestId, Release>) -> InputFetchResult {
    poll_fn(|context| {
        for (request, release) in releases.iter_mut() {
            if let Some(FetchedData {
                inputs: InputProgress::Asked(fetch),
                ..
            }) = release.fetched_mut()
                && let Poll::Ready(answers) = Pin::new(fetch).poll(context)
            {
                return Poll::Ready((*request, answers));
            }
        }
        Poll::Pending
    })
    .await
}

pub(crate) fn first_page(shard: ShardId, request: RequestId) -> ReadEvidence {
    ReadEvidence {
        shard,
        request,
        from: 0,
        limit: PAGE_RECORDS,
    }
}

/// Fetches a page of the home group's part of a selection from the leader.
pub(super) async fn read_evidence(link: &Link, read: &ReadEvidence) -> Result<Evidence, LinkError> {
    let page = link.call(READ_PACKED_EVIDENCE, read).await?;
    Ok(page.into())
}

impl Releases {
    /// Waits for the next inputs, which the caller must pass to [`Self::handle_fetched_inputs`].
    pub(crate) async fn next_fetched_inputs(&mut self) -> InputFetchResult {
        next_inputs(&mut self.states).await
    }

    /// Starts fetching the data needed to check each pending release, without waiting for it.
    pub(crate) fn request_due_inputs(&mut self, connection: &LeaderConnection<'_>) {
        let due = self
            .states
            .iter()
            .filter(|(_, release)| matches!(release, Release::Due(_)))
            .map(|(request, _)| *request)
            .collect();
        self.request_inputs(connection, due);
    }

    /// Starts fetching the inputs of these requests. It skips requests whose selection has not been
    /// folded yet, because the voters' logs are compared at that point in the log.
    pub(crate) fn request_inputs(
        &mut self,
        connection: &LeaderConnection<'_>,
        requests: Vec<RequestId>,
    ) {
        let facts = connection.log().facts();
        let is_listed = |request: &RequestId| {
            facts
                .request(*request)
                .is_some_and(|history| !history.selections().is_empty())
        };

        let is_unasked = |request: &RequestId| match self.states.get(request) {
            Some(release) => release
                .fetched()
                .is_some_and(|fetched| matches!(fetched.inputs, InputProgress::Unasked)),
            None => true,
        };
        let unasked: Vec<RequestId> = requests
            .into_iter()
            .filter(|request| is_unasked(request) && is_listed(request))
            .take(KEPT_INPUTS.saturating_sub(self.kept_inputs()))
            .collect();

        for request in unasked {
            let inputs = InputProgress::Asked(self.spawn_input_fetch(connection, request));
            let foreseen = || Release::Foreseen(FetchedData::default());
            let release = self.states.entry(request).or_insert_with(foreseen);
            if let Some(fetched) = release.fetched_mut() {
                fetched.inputs = inputs;
            }
        }
    }

    /// Counts the releases for which the data needed for the checks is cached or being fetched.
    fn kept_inputs(&self) -> usize {
        self.states
            .values()
            .filter_map(Release::fetched)
            .filter(|fetched| !matches!(fetched.inputs, InputProgress::Unasked))
            .count()
    }

    /// Spawns a task that fetches a request's inputs from the leader and the other voters
    /// concurrently.
    fn spawn_input_fetch(
        &self,
        connection: &LeaderConnection<'_>,
        request: RequestId,
    ) -> AbortOnDropHandle<Result<InputReplies, LinkError>> {
        let shard = self.member.shard;
        let link = connection.link.clone_without_stream();
        let approver = self.member.approver.clone();
        let voters = self.member.voters.clone();
        let trust = self.member.trust.clone();

        let compared = CompareReplica {
            shard,
            request: Some(request),
            size: self.comparable_size(connection.log(), request),
        };

        AbortOnDropHandle::new(tokio::spawn(async move {
            let order = ReadOrder { shard, request };
            let page = first_page(shard, request);
            let replicas = voters.ask_replicas(&approver, &trust, link.node_name(), &compared);
            tokio::try_join!(
                link.call(calls::READ_ORDER, &order),
                read_evidence(&link, &page),
                async { Ok(replicas.await) },
            )
        }))
    }

    /// Returns the inputs of a request, from the cache or else by fetching them.
    ///
    /// # Errors
    /// [`LinkError`] if the leader does not provide them.
    pub(super) async fn cached_or_fetched_inputs(
        &self,
        connection: &LeaderConnection<'_>,
        request: RequestId,
        due: &mut ReleaseToCheck,
    ) -> Result<Arc<ReleaseInputs>, LinkError> {
        let fetch = match std::mem::take(&mut due.fetched.inputs) {
            InputProgress::Here(inputs) => {
                due.fetched.inputs = InputProgress::Here(inputs.clone());
                return Ok(inputs);
            }
            InputProgress::Asked(fetch) => fetch,
            InputProgress::Unasked => self.spawn_input_fetch(connection, request),
        };

        let answers = fetch
            .await
            .map_err(|error| LinkError::Connection(error.to_string()))?;
        let inputs = self.read_answers(connection.log(), answers?);
        if self.kept_inputs() < KEPT_INPUTS {
            due.fetched.inputs = InputProgress::Here(inputs.clone());
        }

        Ok(inputs)
    }

    /// Stores the inputs that have arrived for a request, and advances its release.
    pub(crate) async fn handle_fetched_inputs(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
        (request, answers): InputFetchResult,
    ) -> Result<(), FollowerError> {
        let inputs = match answers {
            Ok(Ok(answers)) => InputProgress::Here(self.read_answers(connection.log(), answers)),
            _ => {
                // No event on the log's stream signals when to ask again, so retry on a timer.
                self.is_waiting_for_peers = true;
                InputProgress::Unasked
            }
        };

        let Some(release) = self.states.get_mut(&request) else {
            return Ok(());
        };
        if let Some(fetched) = release.fetched_mut() {
            fetched.inputs = inputs;
        }

        let is_due = matches!(release, Release::Due(_));
        if is_due && certificates.are_keys_active() {
            self.advance_release(connection, certificates, orders, request)
                .await?;
        }

        Ok(())
    }

    fn read_answers(
        &self,
        follower: &LogFollower,
        (order, evidence, replicas): InputReplies,
    ) -> Arc<ReleaseInputs> {
        Arc::new(ReleaseInputs {
            order,
            evidence,
            voter_answers: self.extract_fixed_selections(follower, replicas, 0),
        })
    }

    /// Returns the requests that `leaves`, which `follower` has just folded, make ready for this
    /// approver to release. The leader announces the same requests a moment later.
    pub(crate) fn newly_approved_requests(
        &self,
        certificates: &Certificates,
        follower: &LogFollower,
        leaves: &[OpenedLeaf],
    ) -> Vec<RequestId> {
        let decided: BTreeSet<RequestId> = leaves
            .iter()
            .filter_map(|leaf| match &leaf.content {
                LeafContent::Decision(decision) => Some(decision.statement.request),
                _ => None,
            })
            .collect();

        let is_due = |request: &RequestId| {
            // An approver that catches up after an absence folds many requests that are already
            // finished.
            let is_new = follower
                .facts()
                .request(*request)
                .is_some_and(|history| history.releases().is_empty());

            let size = follower.size();
            is_new
                && self
                    .own_approval(certificates, follower, *request, size)
                    .is_some()
        };

        decided.into_iter().filter(is_due).collect()
    }

    /// Returns the selection and the rosters that this approver's reviewer approved, according to
    /// the followed log. Returns `None` until the first `size` leaves contain that approval, and as
    /// many approvals from each committee as the certificates require. Their validity is checked
    /// later, with the quorum.
    pub(super) fn own_approval(
        &self,
        certificates: &Certificates,
        follower: &LogFollower,
        request: RequestId,
        size: u64,
    ) -> Option<(SelectionId, Vec<RosterReference>)> {
        let history = follower.facts().request(request)?;
        let looks = follower.second_looks();
        let approvals: Vec<_> = history
            .decisions()
            .iter()
            .filter(|decision| {
                decision.place.index < size && !looks.is_taken_back(&decision.approval)
            })
            .map(|decision| &decision.approval.statement)
            .filter(|statement| statement.decision == Decision::Approve)
            .collect();

        let seat = (self.member.seat.role, self.member.seat.slot);
        let own_approval = approvals
            .iter()
            .find(|approval| (approval.role, approval.slot) == seat)?;

        // Old certificates may have a lower threshold than the trust file has now.
        let needed = |role: Role| {
            own_approval
                .rosters
                .iter()
                .filter_map(|roster| certificates.verified().get(&roster.certificate))
                .map(|certificate| certificate.body().committee(role).threshold.needed())
                .max()
                .unwrap_or(0)
                .max(2)
        };

        let has_quorum = |role: Role| {
            let slots: BTreeSet<_> = approvals
                .iter()
                .filter(|approval| approval.role == role)
                .map(|approval| approval.slot)
                .collect();
            slots.len() >= usize::from(needed(role))
        };

        let is_approved = Role::ALL.into_iter().all(has_quorum);
        is_approved.then(|| (own_approval.selection, own_approval.rosters.clone()))
    }

    /// Returns the log size at which to compare the voters' logs before a release. It is the size
    /// at which the request's selection was logged, or slightly less if not all voters can be
    /// expected to have reached it.
    fn comparable_size(&self, follower: &LogFollower, request: RequestId) -> u64 {
        follower
            .facts()
            .request(request)
            .and_then(|history| history.selections().last())
            .map_or(0, |(_, place)| {
                follower.smallest_size_containing(place.index)
            })
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::time::Duration;

    use super::*;

    /// A silent voter delays only the request that it was asked about.
    #[tokio::test]
    async fn answers_are_taken_as_they_come() {
        let ask = |patience| {
            let fetch = tokio::spawn(async move {
                tokio::time::sleep(patience).await;
                Err(LinkError::Malformed)
            });

            Release::Foreseen(FetchedData {
                inputs: InputProgress::Asked(AbortOnDropHandle::new(fetch)),
                ..FetchedData::default()
            })
        };

        let [silent, quick] = [1, 2].map(|number| RequestId([number; 32]));
        let mut releases = BTreeMap::from([
            (silent, ask(Duration::from_mins(10))),
            (quick, ask(Duration::ZERO)),
        ]);
        let (request, answers) = next_inputs(&mut releases).await;
        assert_eq!(request, quick);
        assert_matches!(answers, Ok(Err(LinkError::Malformed)));

        releases.remove(&quick);
        let moment = Duration::from_millis(10);
        let later = tokio::time::timeout(moment, next_inputs(&mut releases)).await;
        assert!(later.is_err(), "nobody else has answered");
    }
}
