//! Drives each of an approver's releases from the approved request to the delivery of sealed
//! partials to the leader. The state machine [`ReleaseState`] decides what to do next, and this
//! module carries out its actions.
//!
//! When the leader changes, intents and sealed partials are sent again. That is safe because the
//! release leaf is idempotent, and the leader's spool drops duplicates.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::evidence::{AppendRelease, MemberAnswer, MemberAnswered};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_release_checks::second_looks::next_to_count;
use bailiwick_release_checks::{
    DestroyedSecret, DueRelease, LogFollower, ReleaseAction, ReleaseEvent, ReleaseNews,
    ReleaseRefusal, ReleaseState, RequestEnd,
};
use bailiwick_types::{RequestId, Timestamp};
use tokio::task::{JoinError, JoinSet};
use tokio::time::Instant;

use super::comparison::PendingComparison;
use super::inputs::InputProgress;
use super::ledger::LedgerFile;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, tolerate_refusal};
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;
use crate::follow::partitions::PartitionLinks;
use crate::keys::certificates::Certificates;
use crate::orders::assessment::Orders;

/// The maximum number of releases that are in progress or remembered. The busiest day has a few
/// hundred requests.
const PENDING_RELEASES: usize = 16_384;

/// The data that this approver has fetched for the checks of one release.
#[derive(Default)]
pub(crate) struct FetchedData {
    /// The replies of the leader and the other voters about the request.
    pub(crate) inputs: InputProgress,
    /// The task that reads the voters' selections, if one of them differs from the logged
    /// selection.
    pub(crate) comparison: Option<PendingComparison>,
    /// The time at which the leader first refused to show an index of a key period.
    pub(crate) unindexed_since: Option<Instant>,
}

/// The state of one release at this approver.
pub(crate) type Release = ReleaseState<FetchedData>;

/// A release that is waiting to be checked.
pub(crate) type ReleaseToCheck = DueRelease<FetchedData>;

/// The tasks that are sending release intents to the leader. Each returns its request and the
/// leader's answer.
pub(crate) type PostedIntents = JoinSet<(RequestId, Result<MemberAnswered, LinkError>)>;

/// Checks and delivers the releases of one jurisdiction.
pub(crate) struct Releases {
    pub(super) member: Arc<Member>,
    /// The state of each release. Apart from the folded log, this is all that the follower keeps
    /// about a request.
    pub(super) states: BTreeMap<RequestId, Release>,
    /// The time at which all releases were last checked for progress.
    advanced_at: Timestamp,
    /// The ledger of the shares that this approver has released.
    pub(super) ledger: Arc<LedgerFile>,
    /// The connections to the leaders of the partitions other than the home group.
    pub(super) partitions: PartitionLinks,
    pub(super) is_waiting_for_peers: bool,
    /// The requests that are reported as waiting because of a clock.
    pub(super) waiting_for_clock: BTreeSet<RequestId>,
}

impl Releases {
    pub(crate) fn new(member: Arc<Member>, ledger: Arc<LedgerFile>) -> Self {
        Self {
            member,
            states: BTreeMap::new(),
            advanced_at: Timestamp::default(),
            ledger,
            partitions: PartitionLinks::default(),
            is_waiting_for_peers: false,
            waiting_for_clock: BTreeSet::new(),
        }
    }

    /// Returns whether any release is in such a state.
    pub(crate) fn any(&self, is_in_state: fn(&Release) -> bool) -> bool {
        self.states.values().any(is_in_state)
    }

    /// Returns whether a release must be retried, because a partition or a voter has not answered,
    /// or because a clock is wrong.
    pub(crate) fn waits_for_peers(&self) -> bool {
        self.is_waiting_for_peers
    }

    /// Ends that wait, just before the next attempt.
    pub(crate) fn end_wait_for_peers(&mut self) {
        self.is_waiting_for_peers = false;
    }

    /// Queues a request that the leader announces as approved. The queue is bounded, because the
    /// leader is not trusted.
    ///
    /// The leader announces a request again if its recipient comes late. Partials that are too old
    /// to send are then dropped, and a new release starts with all its checks.
    pub(crate) fn note_approved(&mut self, request: RequestId) {
        let is_too_old = |release: &Release| release.is_over(clock::now());
        if self.states.get(&request).is_some_and(is_too_old) {
            self.states.remove(&request);
        }
        if self.states.len() < PENDING_RELEASES {
            self.states.entry(request).or_default();
            self.pass_release_event(request, ReleaseEvent::Approved);
        }
    }

    /// Passes an event to a release's state machine. Use it only for events that need no immediate
    /// action.
    fn pass_release_event(&mut self, request: RequestId, event: ReleaseEvent) {
        if let Some(release) = self.states.remove(&request)
            && let (Some(release), _) = release.apply_event(event)
        {
            self.states.insert(request, release);
        }
    }

    /// Restarts the checks and the release of every request for which these leaves take back a
    /// decision. A denial that this approver has logged is queued again, because that leaf no longer
    /// counts.
    pub(crate) fn note_taken_back(&mut self, follower: &LogFollower, leaves: &[OpenedLeaf]) {
        for leaf in leaves {
            if let LeafContent::SecondLook(look) = &leaf.content
                && look.takes_back()
            {
                let request = look.statement.request;
                self.pass_release_event(request, ReleaseEvent::TakenBack);
                let is_denied = follower.facts().request(request).is_some_and(|history| {
                    history.has_selected_nothing()
                        && history.releases_of(self.member.seat).next().is_some()
                });
                if is_denied {
                    self.note_approved(request);
                }
            }
        }
    }

    /// Returns the time until the next approval of a pending release starts to count, because its
    /// time for a second look ends. No event on the log's stream signals that moment.
    pub(crate) fn next_approval(&self, follower: &LogFollower) -> Option<Duration> {
        let wait = self.member.trust.second_look();
        let next = |request: &RequestId| next_to_count(follower, *request, wait, self.advanced_at);
        self.states
            .iter()
            .filter(|(_, release)| matches!(release, Release::Due(_)))
            .filter_map(|(request, _)| next(request))
            .min()
            .map(|time| time.since(clock::now()))
    }

    /// Drops the secrets in memory that must not outlive keys or capsules about to be destroyed:
    /// decrypted session parts, and the shares derived from them. The affected releases are checked
    /// again.
    pub(crate) fn drop_opened_parts(&mut self, destroyed: DestroyedSecret) {
        self.states = std::mem::take(&mut self.states)
            .into_iter()
            .filter_map(|(request, release)| {
                let (release, _) = release.apply_event(ReleaseEvent::Destroyed(destroyed));
                Some((request, release?))
            })
            .collect();
    }

    /// Prepares all releases for a new leader, which has none of the partials that the old leader
    /// kept for recipients. Those partials are sent again, unless the recipient has acknowledged
    /// them. Checks that relied on the old leader's data are repeated.
    pub(crate) fn hand_over_releases(
        &mut self,
        follower: &LogFollower,
        certificates: &Certificates,
        orders: &Orders,
    ) {
        let seat = self.member.seat;
        let now = clock::now();
        let size = follower.size();
        self.states = std::mem::take(&mut self.states)
            .into_iter()
            .filter_map(|(request, release)| {
                let end = RequestEnd::from_history(follower.facts().request(request));

                // Each leader announces the pending requests again. A request that an earlier
                // leader announced, but that the log does not show as approved, may be invented and
                // would occupy the queue forever. The exception is a log that is being folded again
                // after a fork, and so is still incomplete.
                let is_doubtful = matches!(release, Release::Due(_))
                    && !follower.is_catching_up()
                    && self
                        .own_approval(certificates, follower, request, size)
                        .is_none();
                let event = ReleaseEvent::LeaderChanged {
                    is_over: end.is_some() || orders.earlier().has_lapsed(request, follower, now),
                    is_doubtful,
                };
                Some((request, release.apply_event(event).0?))
            })
            .collect();

        // Queue this approver's logged releases whose partials are no longer in memory, because the
        // process restarted or they expired.
        let lost = follower.facts().requests().filter(|(request, history)| {
            history.is_undelivered(seat) && !orders.earlier().has_lapsed(**request, follower, now)
        });
        for (request, _) in lost {
            self.states.entry(*request).or_default();
        }
    }

    /// Advances every release as far as the latest cosigned checkpoint allows.
    pub(crate) async fn advance_releases(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
    ) -> Result<(), FollowerError> {
        self.advanced_at = clock::now();
        self.note_wrong_clock(connection, certificates);
        if !certificates.are_keys_active() {
            return Ok(());
        }

        let requests: Vec<RequestId> = self.states.keys().copied().collect();
        for request in requests {
            self.advance_release(connection, certificates, orders, request)
                .await?;
        }

        let metrics = &self.member.approver.metrics;
        let jurisdiction = self.member.shard.jurisdiction;
        let waiting = |is_waiting: fn(&Release) -> bool| {
            self.states
                .values()
                .filter(|release| is_waiting(release))
                .count()
        };

        let unsupplied = &metrics.unsupplied;
        let over_budget = &metrics.over_budget;
        unsupplied.set(jurisdiction, waiting(Release::is_unsupplied));
        over_budget.set(jurisdiction, waiting(Release::is_over_budget));
        self.member
            .approver
            .reasons
            .retain_waiting(jurisdiction, |request| {
                let release = self.states.get(request);
                release.is_some_and(Release::has_reported_delay)
                    || self.waiting_for_clock.contains(request)
            });

        Ok(())
    }

    /// Sends the next partial of each release that is being delivered.
    pub(crate) async fn send_next_partials(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
    ) -> Result<(), FollowerError> {
        let leaving: Vec<RequestId> = self
            .states
            .iter()
            .filter(|(_, release)| release.is_under_way())
            .map(|(request, _)| *request)
            .collect();
        for request in leaving {
            self.advance_release(connection, certificates, orders, request)
                .await?;
        }
        Ok(())
    }

    /// Advances one release as far as is possible now.
    pub(super) async fn advance_release(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
        request: RequestId,
    ) -> Result<(), FollowerError> {
        let Some(release) = self.states.remove(&request) else {
            return Ok(());
        };

        let woken = ReleaseEvent::Woken {
            end: RequestEnd::from_history(connection.log().facts().request(request)),
            at: Instant::now().into_std(),
            now: clock::now(),
        };
        let (mut release, mut action) = release.apply_event(woken);

        let mut result = Ok(());
        while let Some(next) = action.take() {
            let event = match self
                .perform_release_action(
                    connection,
                    certificates,
                    orders,
                    request,
                    &mut release,
                    next,
                )
                .await
            {
                Ok(Some(event)) => event,
                Ok(None) => break,
                Err(error) => {
                    result = Err(error);
                    ReleaseEvent::Interrupted
                }
            };

            if let Some(before) = release.take() {
                (release, action) = before.apply_event(event);
            }
        }

        self.states
            .extend(release.map(|release| (request, release)));
        result
    }

    /// Carries out an action of a release's state machine. Returns the resulting event, or `None`
    /// if the release must now wait.
    async fn perform_release_action(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
        orders: &mut Orders,
        request: RequestId,
        release: &mut Option<Release>,
        action: ReleaseAction,
    ) -> Result<Option<ReleaseEvent>, FollowerError> {
        let event = match (action, release) {
            (ReleaseAction::Check, Some(Release::Due(due))) => {
                self.check(connection, certificates, orders, request, due)
                    .await?
            }
            (ReleaseAction::PostIntent, Some(Release::Intended(intended))) => {
                self.post_intent(connection, *intended.approvable.intent());
                ReleaseEvent::IntentPosted
            }
            (ReleaseAction::PostIntent, Some(Release::Denying(denial))) => {
                self.post_intent(connection, *denial.intent());
                ReleaseEvent::IntentPosted
            }
            (ReleaseAction::FindLeaf, Some(Release::Denying(denial)))
                if denial.is_logged(connection.log()) =>
            {
                ReleaseEvent::DenialSettled
            }
            (ReleaseAction::FindLeaf, Some(Release::Intended(intended))) => {
                self.find_leaf(connection, &intended.approvable)?
            }
            (ReleaseAction::Seal { order, count }, _) => {
                self.seal(connection, request, *order, count).await?
            }
            (ReleaseAction::Send, Some(Release::Sealed(outbox))) => {
                self.send(connection, outbox).await?
            }
            (ReleaseAction::WakeSoon, _) => {
                self.is_waiting_for_peers = true;
                return Ok(None);
            }
            (ReleaseAction::Refuse(refusal), _) => {
                self.refuse_release(&connection.link, orders, request, &refusal)
                    .await?;
                return Ok(None);
            }
            (ReleaseAction::Say(news), _) => {
                self.report_release_news(request, &news);
                return Ok(None);
            }
            // A denial waits for its leaf. The others cannot occur, because the state machine
            // returns each action only with the matching state.
            (
                ReleaseAction::Check
                | ReleaseAction::PostIntent
                | ReleaseAction::FindLeaf
                | ReleaseAction::Send,
                _,
            ) => return Ok(None),
        };

        Ok(Some(event))
    }

    fn report_release_news(&self, request: RequestId, news: &ReleaseNews) {
        let shard = self.member.shard;
        let note_waiting = |reason| {
            self.member
                .approver
                .reasons
                .note_waiting(shard.jurisdiction, request, reason)
        };

        match news {
            ReleaseNews::OverBudget(refusal) => {
                // Report a generic reason, because the refusal counts other requests, which a
                // recipient must not learn about.
                let reason = "its budget for today has no room for this request; its \
                              organisation's administrator can raise it";
                note_waiting(reason.to_owned());
                tracing::warn!(%shard, %request, %refusal, "the request waits: it exceeds this member's budget for today");
            }
            ReleaseNews::LaterReviewer(refusal) => {
                note_waiting(refusal.to_string());
                tracing::warn!(%shard, %request, %refusal, "the request waits for a new reviewer's delay");
            }
            ReleaseNews::Unsupplied => {
                note_waiting("it has not yet received its keys for older records".to_owned());
                tracing::warn!(
                    %shard,
                    %request,
                    "the request waits: this member has not yet received its parts of older \
                     sessions"
                );
            }
            ReleaseNews::NotSentAgain(refusal) => {
                tracing::info!(%shard, %request, %refusal, "the released records will not be sent again");
            }
            ReleaseNews::Withheld(refusal) => {
                tracing::info!(%shard, %request, %refusal, "the sealed records for the request will no longer be sent");
            }
        }
    }

    /// Reports that this approver refuses to release a request, and has the refusal written to the
    /// audit log.
    async fn refuse_release(
        &self,
        link: &Link,
        orders: &Orders,
        request: RequestId,
        refusal: &ReleaseRefusal,
    ) -> Result<(), FollowerError> {
        tracing::warn!(shard = %self.member.shard, %request, %refusal, "this member refuses to release a request");
        self.member.approver.metrics.refused.inc();
        self.post_refusal(link, request, refusal).await?;
        match refusal.code() {
            Some(code) => orders.refuse_order(link, request, code).await,
            None => Ok(()),
        }
    }

    /// Sends a signed refusal to be logged.
    async fn post_refusal(
        &self,
        link: &Link,
        request: RequestId,
        refusal: &ReleaseRefusal,
    ) -> Result<(), FollowerError> {
        let keys = self.member.approver.keys.lock().await;
        let signed = keys.refuse(request, self.member.seat, refusal, clock::now());
        drop(keys);
        let signed = MemberAnswer::RefuseSigned(Box::new(signed));
        let posted = self.send_member_answer(link, signed).await;
        tolerate_refusal(self.member.shard, "a refusal", posted.map(|_| ()))
    }

    async fn send_member_answer(
        &self,
        link: &Link,
        answer: MemberAnswer,
    ) -> Result<MemberAnswered, LinkError> {
        let shard = self.member.shard;
        let message = AppendRelease { shard, answer };
        link.call(calls::APPEND_RELEASE, &message).await
    }

    /// Posts the release leaf, which must be logged before any share is sent. It does not wait for
    /// the answer, because the leaf arrives through the log, which the approver must keep
    /// cosigning. Posting the same intent again gives the same leaf.
    fn post_intent(&self, connection: &mut LeaderConnection<'_>, intent: ReleaseIntent) {
        let link = connection.link.clone_without_stream();
        let request = intent.request;
        let message = AppendRelease {
            shard: self.member.shard,
            answer: MemberAnswer::Release(intent),
        };
        connection.posted.spawn(async move {
            let posted: Result<MemberAnswered, LinkError> =
                link.call(calls::APPEND_RELEASE, &message).await;
            (request, posted)
        });
    }

    /// Handles the leader's answer to a posted intent. If the leader refused it, most likely
    /// because of a freeze, all checks are repeated once the log has grown.
    pub(crate) fn handle_posted_intent(
        &mut self,
        posted: Result<(RequestId, Result<MemberAnswered, LinkError>), JoinError>,
    ) -> Result<(), FollowerError> {
        let (request, posted) = posted.map_err(|_| FollowerError::Ended)?;
        match posted {
            Ok(_) => Ok(()),
            Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
                tracing::warn!(shard = %self.member.shard, %request, %refusal, "the vault refused the release's entry in the log");
                self.pass_release_event(request, ReleaseEvent::IntentRefused);
                Ok(())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Starts preparing a partial whose release leaf has been folded, using the time while others
    /// cosign it. Only one partial is started per checkpoint, so that the next checkpoint is not
    /// delayed much.
    pub(crate) fn begin_partial(&mut self, follower: &LogFollower) {
        for release in self.states.values_mut() {
            if let Release::Intended(intended) = release
                && intended
                    .approvable
                    .begin_partial(follower, &mut bailiwick_random::rng())
            {
                return;
            }
        }
    }
}
