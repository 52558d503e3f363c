//! Tests the checks on encrypted shares that are sent again hours after they were made, to a new
//! leader or after a freeze.

use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::change::AuthorityChange;
use bailiwick_envelope::erasure::EraseIntent;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::limits::SPOOL_LIFETIME;
use bailiwick_types::{Digest, RequestId, Role, Timestamp};

use super::world::{NOON, World, name, seat};
use crate::checks::{FrozenRefusal, ReleaseLoggedRefusal, RequestRefusal};
use crate::sealed::SealedRelease;
use crate::trust::Seat;

const DAY: Duration = Duration::from_hours(24);

/// A released request that expires after ten days.
struct Story {
    world: World,
    seat: Seat,
    request: RequestId,
    sealed: SealedRelease,
}

impl Story {
    fn new() -> Self {
        let mut world = World::new();
        let seat = seat(Role::Workflow, 1);
        let identity = world.member(seat).keys.identity();
        world.follower = world.follower.clone().with_member(identity);

        let mut request = world.request(1);
        request.not_after = NOON.plus(10 * DAY);
        let case = world.submit(&request);
        world.approve_by_quorums(&case);

        let approvable = world.approvable(&case, seat).unwrap();
        let order = world.release_order(approvable).unwrap();
        let member = world.members.iter().find(|m| m.seat == seat).unwrap();
        let sealed = order.seal(&member.keys, &mut world.rng, world.now);

        Self {
            seat,
            request: request.id(),
            sealed: sealed.unwrap(),
            world,
        }
    }

    /// Returns the number of partials that may be sent now.
    fn sendable_partials(&self) -> Result<usize, ReleaseLoggedRefusal> {
        let follower = &self.world.follower;
        let now = self.world.now;
        let partials = self.sealed.partials(follower, now)?;
        Ok(partials.len())
    }

    /// Logs a leaf, and returns the number of partials that may then be sent, and the leaf's index.
    fn sendable_after_logging(
        mut self,
        content: LeafContent,
    ) -> (Result<usize, ReleaseLoggedRefusal>, u64) {
        self.world.log_leaf(content);
        self.world.sync();
        (self.sendable_partials(), self.world.leaves.len() as u64 - 1)
    }

    fn sendable_at(mut self, now: Timestamp) -> Result<usize, ReleaseLoggedRefusal> {
        self.world.now = now;
        self.sendable_partials()
    }
}

/// An approver resends unacknowledged shares to each new leader, but stops when the request is
/// recalled, refused or expired.
#[test]
fn nothing_is_sent_again_for_a_request_that_has_ended() {
    let story = Story::new();
    let request = story.request;
    assert_eq!(story.sendable_partials(), Ok(1));

    let reason = "annulled".to_owned();
    let by = name("judge");
    let (sent, index) = story.sendable_after_logging(LeafContent::Recall {
        request,
        reason,
        by,
    });
    assert_eq!(sent, Err(RequestRefusal::Recalled { index }.into()));

    let code = RefusalCode::Overbroad;
    let (sent, index) = Story::new().sendable_after_logging(LeafContent::Refusal { request, code });
    assert_eq!(sent, Err(RequestRefusal::Refused { index }.into()));

    let lapsed = Story::new().sendable_at(NOON.plus(10 * DAY));
    assert_eq!(lapsed, Err(RequestRefusal::Expired.into()));
}

/// The checks must be made again if an authority is suspended, the approver destroys its keys, or a
/// day has passed.
#[test]
fn outdated_partials_are_checked_again_before_resending() {
    let story = Story::new();
    let kid = story.world.certificate.kid(0).unwrap();
    let member_seat = story.seat;
    let key = story.world.member(member_seat).keys.signing_key();
    let erased = EraseIntent::sign(kid, member_seat.role, member_seat.slot, NOON, key);
    assert!(story.sealed.uses_period_key(kid));

    let suspended = AuthorityChange {
        authority: name("tribunal-paris"),
        digest: Digest([1; 32]),
    };
    for content in [
        LeafContent::EraseIntent(erased),
        LeafContent::AuthorityChange(suspended),
    ] {
        let (sent, _) = Story::new().sendable_after_logging(content);
        assert_eq!(sent, Err(ReleaseLoggedRefusal::Outdated));
    }

    let last = NOON.plus(SPOOL_LIFETIME);
    assert_eq!(Story::new().sendable_at(last), Ok(1));
    let late = last.plus(Duration::from_secs(1));
    assert_eq!(
        Story::new().sendable_at(late),
        Err(ReleaseLoggedRefusal::Outdated)
    );
    assert!(story.sealed.is_over(late) && !story.sealed.is_over(last));
}

/// A freeze holds back the encrypted shares only while it lasts.
#[test]
fn partials_are_sent_after_a_freeze_ends() {
    let mut story = Story::new();
    let by = name("operator");
    let reason = "alarm".to_owned();
    let freeze = LeafContent::Freeze {
        reason,
        by: by.clone(),
    };
    story.world.log_leaf(freeze);
    story.world.sync();

    let index = story.world.leaves.len() as u64 - 1;
    assert_eq!(
        story.sendable_partials(),
        Err(FrozenRefusal::Frozen { index }.into())
    );

    let (sent, _) = story.sendable_after_logging(LeafContent::Unfreeze { by });
    assert_eq!(sent, Ok(1));
}
