//! An approver's releases, driven from an approved request to sealed partials with the leader. Where each stands, and what
//! follows from what happens to it, [`ReleaseState`] says; here that is done.
//!
//! A lost leader sends what is intended and what is sealed through the post again: the leaf is idempotent, and the
//! spool drops what it has.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::evidence::{AppendRelease, MemberAnswer, MemberAnswered};
use bailiwick_disclosure::second_looks::next_to_count;
use bailiwick_disclosure::{
    Approvable, Destroyed, DueRelease, ReleaseAction, ReleaseEvent, ReleaseNews, ReleaseRefusal,
    ReleaseState, RequestEnd,
};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_service::clock;
use bailiwick_service::exposition::JurisdictionGauge;
use bailiwick_transport::Operation;
use bailiwick_types::RequestId;
use tokio::task::{JoinError, JoinSet};
use tokio::time::Instant;

use super::inputs::Inputs;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, JurisdictionFollower, tolerate_refusal};
use crate::follow::voters::PendingComparison;

/// Most releases under way or remembered at once; the busiest day has a few hundred requests.
const PENDING_RELEASES: usize = 16_384;

/// What this member fetches for the checks of one release.
#[derive(Default)]
pub(crate) struct Fetched {
    /// What the leader and the other voters show of it.
    pub(crate) inputs: Inputs,
    /// What voters say where one has frozen another list than is logged.
    pub(crate) comparison: Option<PendingComparison>,
    /// Since when the leader does not show what the log's indexes have.
    pub(crate) unindexed_since: Option<Instant>,
}

/// Where one release stands with this member.
pub(crate) type Release = ReleaseState<Fetched>;

/// One that is to be checked.
pub(crate) type Due = DueRelease<Fetched>;

/// Intents on their way to the leader, each with its request.
pub(crate) type PostedIntents = JoinSet<(RequestId, Result<MemberAnswered, LinkError>)>;

impl JurisdictionFollower {
    /// The leader names a request as approved. A hint only, and bounded: nobody has to believe a leader. It names one again
    /// whose recipient comes late: what is too old to be sent makes way for a new release, with all its checks.
    pub(crate) fn note_approved(&mut self, request: RequestId) {
        let is_too_old = |release: &Release| release.is_over(clock::now());
        if self.releases.get(&request).is_some_and(is_too_old) {
            self.releases.remove(&request);
        }
        if self.releases.len() < PENDING_RELEASES {
            self.releases.entry(request).or_default();
            self.tell(request, ReleaseEvent::Approved);
        }
    }

    /// Tells a release something after which nothing is to be done at once.
    fn tell(&mut self, request: RequestId, event: ReleaseEvent) {
        if let Some(release) = self.releases.remove(&request)
            && let (Some(release), _) = release.on(event)
        {
            self.releases.insert(request, release);
        }
    }

    /// Has what was released so far checked again, and released anew, where these leaves take a decision back.
    pub(crate) fn note_taken_back(&mut self, leaves: &[OpenedLeaf]) {
        for leaf in leaves {
            if let LeafContent::SecondLook(look) = &leaf.content
                && look.takes_back()
            {
                self.tell(look.statement.request, ReleaseEvent::TakenBack);
            }
        }
    }

    /// How long until a release that is due may have to wait for less, since all were looked at. Nothing on the log's
    /// stream says so.
    pub(crate) fn next_approval(&self) -> Option<Duration> {
        let (follower, wait) = (self.log.follower(), self.trust.second_look());
        let next = |request: &RequestId| next_to_count(follower, *request, wait, self.advanced_at);
        self.releases
            .iter()
            .filter(|(_, release)| matches!(release, Release::Due(_)))
            .filter_map(|(request, _)| next(request))
            .min()
            .map(|at| at.since(clock::now()))
    }

    /// Drops what must not outlive keys or capsules that are about to be destroyed: opened parts of sessions, and values
    /// that came of them. Their releases are checked again.
    pub(crate) fn drop_opened_parts(&mut self, destroyed: Destroyed) {
        self.releases = std::mem::take(&mut self.releases)
            .into_iter()
            .filter_map(|(request, release)| {
                let (release, _) = release.on(ReleaseEvent::Destroyed(destroyed));
                Some((request, release?))
            })
            .collect();
    }

    /// A new leader has an empty spool: what was delivered to the old one is to be sent again, unless the recipient has
    /// acknowledged it. Checks that rest on what the old one showed are made again.
    pub(crate) fn hand_over_releases(&mut self) {
        let follower = self.log.follower();
        let (seat, now, size) = (self.seat, clock::now(), follower.size());
        self.releases = std::mem::take(&mut self.releases)
            .into_iter()
            .filter_map(|(request, release)| {
                let end = RequestEnd::of(follower.facts().request(request));
                // Each leader names anew what waits for this member. What an earlier one has named and the log does not
                // have approved may be invented, and would take the place of others for good. After a fork the log has
                // nothing yet.
                let is_doubtful = matches!(release, Release::Due(_))
                    && !follower.is_catching_up()
                    && self.own_approval(follower, request, size).is_none();
                let event = ReleaseEvent::LeaderChanged {
                    is_over: end.is_some() || self.earlier.has_lapsed(request, follower, now),
                    is_doubtful,
                };
                Some((request, release.on(event).0?))
            })
            .collect();
        // Own releases that are logged but whose partials are not at hand: this process was restarted since, or has kept
        // them long enough.
        let lost = follower.facts().requests().filter(|(request, history)| {
            history.is_undelivered(seat) && !self.earlier.has_lapsed(**request, follower, now)
        });
        for (request, _) in lost {
            self.releases.entry(*request).or_default();
        }
    }

    /// Takes every release as far as it goes under the latest cosigned checkpoint.
    pub(crate) async fn advance_releases(&mut self, link: &Link) -> Result<(), FollowerError> {
        self.advanced_at = clock::now();
        if self.resting.is_some() {
            return Ok(());
        }
        let requests: Vec<RequestId> = self.releases.keys().copied().collect();
        for request in requests {
            self.advance_release(link, request).await?;
        }
        let (metrics, jurisdiction) = (&self.approver.metrics, self.shard.jurisdiction);
        let waiting = |is_waiting: fn(&Release) -> bool| {
            self.releases
                .values()
                .filter(|release| is_waiting(release))
                .count()
        };
        let (unsupplied, over_budget) = (&metrics.unsupplied, &metrics.over_budget);
        unsupplied.set(jurisdiction, waiting(Release::is_unsupplied));
        over_budget.set(jurisdiction, waiting(Release::is_over_budget));
        self.approver
            .reasons
            .retain_waiting(jurisdiction, |request| {
                let release = self.releases.get(request);
                release.is_some_and(|release| release.is_over_budget() || release.is_unsupplied())
            });
        Ok(())
    }

    /// Sends the next partial of each release that is leaving.
    pub(crate) async fn send_on(&mut self, link: &Link) -> Result<(), FollowerError> {
        let leaving: Vec<RequestId> = self
            .releases
            .iter()
            .filter(|(_, release)| release.is_under_way())
            .map(|(request, _)| *request)
            .collect();
        for request in leaving {
            self.advance_release(link, request).await?;
        }
        Ok(())
    }

    /// Takes a release as far as it goes now.
    pub(super) async fn advance_release(
        &mut self,
        link: &Link,
        request: RequestId,
    ) -> Result<(), FollowerError> {
        let Some(release) = self.releases.remove(&request) else {
            return Ok(());
        };
        let woken = ReleaseEvent::Woken {
            end: RequestEnd::of(self.log.follower().facts().request(request)),
            at: Instant::now().into_std(),
            now: clock::now(),
        };
        let (mut release, mut action) = release.on(woken);
        let mut result = Ok(());
        while let Some(next) = action.take() {
            let event = match self.act(link, request, &mut release, next).await {
                Ok(Some(event)) => event,
                Ok(None) => break,
                Err(error) => {
                    result = Err(error);
                    ReleaseEvent::Interrupted
                }
            };
            if let Some(before) = release.take() {
                (release, action) = before.on(event);
            }
        }
        self.releases
            .extend(release.map(|release| (request, release)));
        result
    }

    /// Does what a release asks for. Says what became of it, where that leads on at once.
    async fn act(
        &mut self,
        link: &Link,
        request: RequestId,
        release: &mut Option<Release>,
        action: ReleaseAction,
    ) -> Result<Option<ReleaseEvent>, FollowerError> {
        let event = match (action, release) {
            (ReleaseAction::Check, Some(Release::Due(due))) => {
                self.check(link, request, due).await?
            }
            (ReleaseAction::PostIntent, Some(Release::Intended(intended))) => {
                self.post_intent(link, &intended.approvable);
                ReleaseEvent::IntentPosted
            }
            (ReleaseAction::FindLeaf, Some(Release::Intended(intended))) => {
                self.find_leaf(link, &intended.approvable)?
            }
            (ReleaseAction::Seal { order, count }, _) => self.seal(request, *order, count).await?,
            (ReleaseAction::Send, Some(Release::Sealed(outbox))) => self.send(link, outbox).await?,
            (ReleaseAction::WakeSoon, _) => {
                self.behind = true;
                return Ok(None);
            }
            (ReleaseAction::Refuse(refusal), _) => {
                self.refuse(link, request, &refusal).await?;
                return Ok(None);
            }
            (ReleaseAction::Say(news), _) => {
                self.say(request, &news);
                return Ok(None);
            }
            // Each action comes with the state that it is about.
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

    fn say(&self, request: RequestId, news: &ReleaseNews) {
        let shard = self.shard;
        let waits = |reason| {
            self.approver
                .reasons
                .note_waiting(shard.jurisdiction, request, reason)
        };
        match news {
            ReleaseNews::OverBudget(refusal) => {
                // The refusal counts other requests, of which a recipient must not learn.
                waits("its budget for today has no room for this request".to_owned());
                tracing::warn!(%shard, %request, %refusal, "the request waits: it exceeds this member's budget for today");
            }
            ReleaseNews::Unsupplied => {
                waits("it has not yet received its keys for older records".to_owned());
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

    /// Says that this member refuses to release a request, and has that logged.
    async fn refuse(
        &self,
        link: &Link,
        request: RequestId,
        refusal: &ReleaseRefusal,
    ) -> Result<(), FollowerError> {
        tracing::warn!(shard = %self.shard, %request, %refusal, "this member refuses to release a request");
        self.approver.metrics.refused.inc();
        self.post_refusal(link, request, refusal).await?;
        match refusal.code() {
            Some(code) => self.refuse_order(link, request, code).await,
            None => Ok(()),
        }
    }

    /// Has the own refusal logged, signed; a vault of an earlier build gets its words alone.
    async fn post_refusal(
        &self,
        link: &Link,
        request: RequestId,
        refusal: &ReleaseRefusal,
    ) -> Result<(), FollowerError> {
        let keys = self.approver.keys.lock().await;
        let signed = keys.refuse(request, self.seat, refusal, clock::now());
        drop(keys);
        let plain = MemberAnswer::Refuse {
            request,
            role: signed.role,
            slot: signed.slot,
            reason: signed.reason.clone(),
        };
        let signed = MemberAnswer::RefuseSigned(Box::new(signed));
        let mut posted = self.answer(link, signed).await;
        if let Err(LinkError::Refused(Refusal::Malformed(_))) = posted {
            posted = self.answer(link, plain).await;
        }
        tolerate_refusal(self.shard, "a refusal", posted.map(|_| ()))
    }

    async fn answer(&self, link: &Link, answer: MemberAnswer) -> Result<MemberAnswered, LinkError> {
        let shard = self.shard;
        let message = AppendRelease { shard, answer };
        link.call(Operation::AppendRelease, &message).await
    }

    /// Posts the leaf that must come first, and waits for nothing: the log itself shows it, and the member cosigns it
    /// meanwhile. The same intent gives the same leaf again.
    fn post_intent(&mut self, link: &Link, approvable: &Approvable) {
        let (link, request) = (link.another(), approvable.request().id());
        let message = AppendRelease {
            shard: self.shard,
            answer: MemberAnswer::Release(*approvable.intent()),
        };
        self.posted.spawn(async move {
            let posted: Result<MemberAnswered, LinkError> =
                link.call(Operation::AppendRelease, &message).await;
            (request, posted)
        });
    }

    /// What became of a posted intent. When the shard refuses it, by a freeze most likely, everything is checked again
    /// when the log has moved.
    pub(crate) fn intent_posted(
        &mut self,
        posted: Result<(RequestId, Result<MemberAnswered, LinkError>), JoinError>,
    ) -> Result<(), FollowerError> {
        let (request, posted) = posted.map_err(|_| FollowerError::Ended)?;
        match posted {
            Ok(_) => Ok(()),
            Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
                tracing::warn!(shard = %self.shard, %request, %refusal, "the vault refused the release's entry in the log");
                self.tell(request, ReleaseEvent::IntentRefused);
                Ok(())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Begins a partial whose leaf is folded: while others cosign that there is time. One for each step of the log, the
    /// next of which is not to wait for many.
    pub(crate) fn begin_partial(&mut self) {
        let follower = self.log.follower();
        for release in self.releases.values_mut() {
            if let Release::Intended(intended) = release
                && intended
                    .approvable
                    .begin_partial(follower, &mut rand::rng())
            {
                return;
            }
        }
    }
}
