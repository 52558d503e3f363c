//! Tests the state machine of a release: the state after each event, and that no state remains for
//! an ended request.

use std::assert_matches;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::limits::SPOOL_LIFETIME;
use bailiwick_types::{Digest, HoldId, KeyId, Role};

use super::world::{Case, NOON, World, seat};
use crate::checks::{
    CheckpointRefusal, FrozenRefusal, PolicyRefusal, QuorumRefusal, ReleaseLoggedRefusal,
    RequestRefusal,
};
use crate::refusal::ReleaseRefusal;
use crate::release_state::{
    DestroyedSecret, LogSizes, ReleaseAction, ReleaseEvent, ReleaseNews, ReleaseState, RequestEnd,
    SEND_AGAIN, SealingRelease,
};
use crate::trust::Seat;

/// The fetched data is an `Arc`, so its reference count shows whether the state still holds it.
type State = ReleaseState<Option<Arc<()>>>;

/// Log sizes at which every leaf that the approver has read is cosigned.
const SIZES: LogSizes = LogSizes {
    folded: 10,
    cosigned: 10,
};
const REGISTER: Option<Digest> = Some(Digest([7; 32]));
const NEW_LEADER: ReleaseEvent = ReleaseEvent::LeaderChanged {
    is_over: false,
    is_doubtful: false,
};

fn wake_event(end: Option<RequestEnd>) -> ReleaseEvent {
    ReleaseEvent::Woken {
        end,
        at: Instant::now(),
        now: NOON,
    }
}

fn refusal_event(refusal: impl Into<ReleaseRefusal>, sizes: LogSizes) -> ReleaseEvent {
    ReleaseEvent::Refused {
        refusal: refusal.into(),
        sizes,
        is_released: false,
    }
}

fn over_budget() -> PolicyRefusal {
    PolicyRefusal::DayBudget {
        used: 3,
        count: 3,
        budget: 5,
    }
}

/// Unwraps the result of a transition that must keep the request, and returns the next state and
/// action.
fn expect_kept(next: (Option<State>, Option<ReleaseAction>)) -> (State, Option<ReleaseAction>) {
    (next.0.expect("it is kept"), next.1)
}

/// An approved request, and the approver that releases it.
struct Story {
    world: World,
    case: Case,
    seat: Seat,
}

impl Story {
    fn new() -> Self {
        let mut world = World::new();
        let case = world.approved_case();
        let seat = seat(Role::Workflow, 1);
        Self { world, case, seat }
    }

    fn passed_event(&mut self) -> ReleaseEvent {
        let approvable = self.world.approvable(&self.case, self.seat).unwrap();
        ReleaseEvent::Passed {
            approvable: Box::new(approvable),
            register: REGISTER,
        }
    }

    fn intended_state(&mut self) -> State {
        let (state, action) = expect_kept(State::default().apply_event(self.passed_event()));
        assert_matches!(action, Some(ReleaseAction::PostIntent));
        state
    }

    /// Logs the intent, repeats the final checks, and returns the resulting event.
    fn log_intent(&mut self, state: &State) -> ReleaseEvent {
        let approvable = state.approvable().unwrap();
        self.world
            .log_leaf(LeafContent::Release(*approvable.intent()));
        ReleaseEvent::Logged {
            logged: self.world.release_logged(approvable).unwrap(),
            sizes: SIZES,
        }
    }

    fn sealed_state(&mut self) -> State {
        let intended = self.intended_state();
        let logged = self.log_intent(&intended);
        let (state, action) = expect_kept(intended.apply_event(logged));
        let Some(ReleaseAction::Seal { order, count: 3 }) = action else {
            panic!("{action:?}");
        };

        let member = self
            .world
            .members
            .iter()
            .find(|member| member.seat == self.seat);
        let keys = &member.unwrap().keys;
        let rng = &mut self.world.rng;
        let sealed = order.seal(keys, rng, self.world.now).unwrap();
        let (state, action) =
            expect_kept(state.apply_event(ReleaseEvent::Sealed(Box::new(sealed))));
        assert_matches!(action, Some(ReleaseAction::Send));
        state
    }

    fn delivered_state(&mut self) -> State {
        let sent = ReleaseEvent::Sent {
            taken: 1,
            refused_at: None,
        };
        let (state, action) = expect_kept(self.sealed_state().apply_event(sent));
        assert!(matches!(state, State::Delivered(_)) && action.is_none());
        state
    }

    /// Returns one state of each kind that can last between two steps of the approver service.
    fn all_lasting_states(&mut self) -> Vec<State> {
        vec![
            State::Foreseen(None),
            State::default(),
            self.intended_state(),
            self.sealed_state(),
            self.delivered_state(),
            State::Refused,
        ]
    }
}

/// Each event advances the release by one state, and the data fetched for the checks is dropped
/// once they pass.
#[test]
fn a_release_goes_from_its_approval_to_the_leaders_spool() {
    let mut story = Story::new();
    let fetched = Arc::new(());
    let foreseen = State::Foreseen(Some(fetched.clone()));
    let (due, action) = expect_kept(foreseen.apply_event(ReleaseEvent::Approved));
    assert!(action.is_none());

    let (due, action) = expect_kept(due.apply_event(wake_event(None)));
    assert_matches!(action, Some(ReleaseAction::Check));
    let (due, action) = expect_kept(due.apply_event(ReleaseEvent::NotYet));
    assert!(action.is_none());
    assert_eq!(Arc::strong_count(&fetched), 2, "it is not fetched twice");

    let (intended, _) = expect_kept(due.apply_event(story.passed_event()));
    assert_eq!(Arc::strong_count(&fetched), 1, "nobody needs it any more");
    let (intended, action) = expect_kept(intended.apply_event(ReleaseEvent::IntentPosted));
    assert_matches!(action, Some(ReleaseAction::FindLeaf));

    let (intended, action) = expect_kept(intended.apply_event(ReleaseEvent::NotYet));
    assert!(action.is_none());
    let logged = story.log_intent(&intended);
    let (sealing, action) = expect_kept(intended.apply_event(logged));
    assert_matches!(&sealing, State::Sealing(one) if one.register == REGISTER);
    assert_matches!(action, Some(ReleaseAction::Seal { .. }));

    let State::Sealed(outbox) = Story::new().sealed_state() else {
        panic!("it is sealed");
    };
    assert_eq!((outbox.register, outbox.taken), (REGISTER, 0));
    Story::new().delivered_state();
}

/// While encrypted shares wait to be sent, the approver's owner may suspend an authority in its
/// register, or remove the register. The release must then be checked again.
#[test]
fn changed_register_stops_sending_until_checked_again() {
    let mut story = Story::new();
    let State::Sealed(outbox) = story.sealed_state() else {
        panic!("it is sealed");
    };
    let follower = &story.world.follower;
    let now = story.world.now;
    let leaving = |register| outbox.partials(register, follower, now).map(<[_]>::len);
    assert_eq!(leaving(REGISTER), Ok(1));
    for other in [Some(Digest([8; 32])), None] {
        assert_eq!(leaving(other), Err(ReleaseLoggedRefusal::Outdated));
    }
}

/// The newest leaves are signed by only one vault, so a check that fails on them is repeated under
/// a cosigned checkpoint.
#[test]
fn failure_on_uncosigned_leaves_is_not_a_refusal() {
    let (state, action) = expect_kept(State::default().apply_event(ReleaseEvent::RefusedAhead));
    assert_matches!(state, State::Due(_));
    assert_matches!(action, Some(ReleaseAction::Check));
}

/// Attack: a leader shows one approver a recall that no other approver sees, along with the
/// genuine, smaller cosigned tree. That approver must not make a final refusal.
#[test]
fn a_refusal_waits_until_all_that_it_rests_on_is_cosigned() {
    let recalled = |index| RequestRefusal::Recalled { index };
    let sizes = |folded, cosigned| LogSizes { folded, cosigned };
    let mut state = State::default();
    for (index, sizes, is_final) in [
        (9, sizes(10, 9), false),
        (9, sizes(11, 9), false),
        // A different refusal relies on other leaves, so the wait starts again.
        (11, sizes(12, 10), false),
        (11, sizes(13, 11), false),
        // The log has grown meanwhile, but that does not postpone the refusal.
        (11, sizes(14, 12), true),
    ] {
        let (next, action) = expect_kept(state.apply_event(refusal_event(recalled(index), sizes)));
        assert_eq!(matches!(next, State::Refused), is_final, "{sizes:?}");
        assert_eq!(matches!(action, Some(ReleaseAction::Refuse(_))), is_final);
        state = next;
    }

    // The refusal is not reported a second time.
    let (state, action) = expect_kept(state.apply_event(wake_event(None)));
    assert!(matches!(state, State::Refused) && action.is_none());
}

/// A check can also fail for good after the intent was posted, or while the shares are computed.
#[test]
fn a_late_refusal_is_final_too() {
    let mut story = Story::new();
    let recalled = || ReleaseLoggedRefusal::from(RequestRefusal::Recalled { index: 9 });
    let sealing = State::Sealing(SealingRelease::default());
    for state in [story.intended_state(), sealing] {
        let (state, action) = expect_kept(state.apply_event(refusal_event(recalled(), SIZES)));
        assert_matches!(state, State::Refused);
        assert_matches!(action, Some(ReleaseAction::Refuse(_)));
    }
}

/// A failure after the intent becomes final even if the earlier checks pass each time and the log
/// keeps growing.
#[test]
fn a_late_refusal_is_not_put_off_for_ever() {
    for is_sealing in [false, true] {
        let mut state = State::default();
        for (folded, is_final) in [(12, false), (13, false), (14, true)] {
            let mut story = Story::new();
            (state, _) = expect_kept(state.apply_event(story.passed_event()));
            if is_sealing {
                let logged = story.log_intent(&state);
                (state, _) = expect_kept(state.apply_event(logged));
            }

            let cosigned = folded - 2;
            let other = ReleaseLoggedRefusal::OtherRelease { index: 9 };
            let (next, action) =
                expect_kept(state.apply_event(refusal_event(other, LogSizes { folded, cosigned })));
            assert_eq!(matches!(next, State::Refused), is_final, "{folded}");
            assert_eq!(matches!(action, Some(ReleaseAction::Refuse(_))), is_final);
            state = next;
        }
    }
}

/// If a check fails after the shares were sent, they are not sent again, but no refusal is logged.
#[test]
fn failure_after_sending_logs_no_refusal() {
    let refused = ReleaseEvent::Refused {
        refusal: RequestRefusal::Expired.into(),
        sizes: SIZES,
        is_released: true,
    };
    let (state, action) = expect_kept(State::default().apply_event(refused));
    assert_matches!(state, State::Refused);
    let is_reported = matches!(
        action,
        Some(ReleaseAction::Say(ReleaseNews::NotSentAgain(_)))
    );
    assert!(is_reported);
}

/// An exhausted budget is reported once, whether before or after the intent. It is reported again
/// only if there was room in between.
#[test]
fn a_release_that_waits_for_room_in_the_budget_says_so_once() {
    let is_reported = |action: &Option<ReleaseAction>| {
        matches!(action, Some(ReleaseAction::Say(ReleaseNews::OverBudget(_))))
    };
    let late = || ReleaseLoggedRefusal::Budget(over_budget());
    let (state, first) =
        expect_kept(State::default().apply_event(refusal_event(over_budget(), SIZES)));
    let (mut state, second) = expect_kept(state.apply_event(refusal_event(over_budget(), SIZES)));
    assert!(is_reported(&first) && !is_reported(&second) && state.is_over_budget());

    if let State::Due(due) = &mut state {
        due.note_room();
    }

    let (_, again) = expect_kept(state.apply_event(refusal_event(over_budget(), SIZES)));
    assert!(is_reported(&again));

    let intended = Story::new().intended_state();
    assert!(!intended.is_over_budget());
    let (intended, first) = expect_kept(intended.apply_event(refusal_event(late(), SIZES)));
    let (intended, second) = expect_kept(intended.apply_event(refusal_event(late(), SIZES)));
    assert!(is_reported(&first) && !is_reported(&second) && intended.is_over_budget());
    assert_matches!(intended, State::Intended(_), "its leaf stands");

    let (due, _) = expect_kept(intended.apply_event(ReleaseEvent::IntentRefused));
    assert!(due.is_over_budget(), "it was said");
}

#[test]
fn a_release_that_waits_for_a_later_reviewer_says_so_once() {
    let waits = || refusal_event(QuorumRefusal::LaterReviewer { until: NOON }, SIZES);
    let (state, first) = expect_kept(State::default().apply_event(waits()));
    assert_matches!(
        first,
        Some(ReleaseAction::Say(ReleaseNews::LaterReviewer(_)))
    );
    let (state, second) = expect_kept(state.apply_event(waits()));
    assert!(state.awaits_reviewer() && second.is_none());
    let (state, _) = expect_kept(state.apply_event(refusal_event(over_budget(), SIZES)));
    assert!(!state.awaits_reviewer());
}

/// Sessions that are not re-supplied, and vaults that disagree, are each reported once, even if the
/// leader changes.
#[test]
fn other_delays_are_reported_once() {
    let (state, action) = expect_kept(State::default().apply_event(ReleaseEvent::Unsupplied));
    let is_reported = matches!(action, Some(ReleaseAction::Say(ReleaseNews::Unsupplied)));
    assert!(is_reported);
    let (mut state, action) = expect_kept(state.apply_event(ReleaseEvent::Unsupplied));
    assert!(state.is_unsupplied() && action.is_none());
    for is_new in [true, false] {
        let State::Due(due) = &mut state else {
            panic!("it waits");
        };
        assert_eq!(due.note_dispute(), is_new);
        state = expect_kept(state.apply_event(NEW_LEADER)).0;
    }
    assert!(state.is_unsupplied());
}

/// The log does not signal when a partition becomes available, so the release retries on a timer.
/// It gives up on data that stays unreadable.
#[test]
fn unreadable_request_is_retried_and_then_dropped() {
    let unreadable = |is_unknown| ReleaseEvent::Unreadable { is_unknown };
    let (state, action) = expect_kept(State::default().apply_event(ReleaseEvent::Unanswered));
    assert_matches!(action, Some(ReleaseAction::WakeSoon));
    let (state, action) = expect_kept(state.apply_event(unreadable(false)));
    assert_matches!(action, Some(ReleaseAction::WakeSoon));
    let (state, _) = expect_kept(state.apply_event(unreadable(false)));
    assert_matches!(state.apply_event(unreadable(false)), (None, None));
    assert_matches!(State::default().apply_event(unreadable(true)), (None, None));
}

/// If the case changes or a key is destroyed between the checks and the leaf, all checks are made
/// again.
#[test]
fn outdated_checks_are_made_again() {
    let mut story = Story::new();
    let outdated = || ReleaseLoggedRefusal::Outdated;
    let other = ReleaseLoggedRefusal::OtherHistory { size: 4 };
    let held_back = ReleaseEvent::HeldBack(outdated().into());
    for next in [
        story
            .intended_state()
            .apply_event(refusal_event(outdated(), SIZES)),
        story
            .intended_state()
            .apply_event(refusal_event(other, SIZES)),
        story.sealed_state().apply_event(held_back),
    ] {
        let (state, action) = expect_kept(next);
        assert_matches!(state, State::Due(_));
        assert_matches!(action, Some(ReleaseAction::Check));
    }

    // An unusable checkpoint, or an intent that the leader refuses, does not make the release fail.
    let stale = CheckpointRefusal::OtherOrigin;
    let (state, action) = expect_kept(
        story
            .intended_state()
            .apply_event(refusal_event(stale, SIZES)),
    );
    assert!(matches!(state, State::Intended(_)) && action.is_none());

    for event in [ReleaseEvent::IntentRefused, ReleaseEvent::Interrupted] {
        let (state, action) = expect_kept(story.intended_state().apply_event(event));
        assert!(matches!(state, State::Due(_)) && action.is_none());
    }
}

/// A freeze delays sending the encrypted shares, and a recall stops it for good.
#[test]
fn freeze_delays_and_recall_withholds_partials() {
    let mut story = Story::new();
    let frozen = ReleaseLoggedRefusal::from(FrozenRefusal::Frozen { index: 9 });
    let (state, action) = expect_kept(
        story
            .sealed_state()
            .apply_event(ReleaseEvent::HeldBack(frozen.into())),
    );
    assert!(matches!(state, State::Sealed(_)) && action.is_none());
    let recalled = ReleaseLoggedRefusal::from(RequestRefusal::Recalled { index: 9 });
    let (state, action) = state.apply_event(ReleaseEvent::HeldBack(recalled.into()));
    assert!(state.is_none());
    let is_reported = matches!(action, Some(ReleaseAction::Say(ReleaseNews::Withheld(_))));
    assert!(is_reported);
}

/// The log may forbid a large release while it is being sent, so the approver checks again between
/// partials.
#[test]
fn log_is_checked_before_each_partial() {
    let sent = ReleaseEvent::Sent {
        taken: 0,
        refused_at: None,
    };
    let (state, action) = expect_kept(Story::new().sealed_state().apply_event(sent));
    assert!(state.is_under_way() && action.is_none());
    let (state, action) = expect_kept(state.apply_event(wake_event(None)));
    assert_matches!(action, Some(ReleaseAction::Send));
    let frozen = ReleaseLoggedRefusal::from(FrozenRefusal::Frozen { index: 9 });
    let (state, action) = expect_kept(state.apply_event(ReleaseEvent::HeldBack(frozen.into())));
    assert!(!state.is_under_way() && action.is_none());
    let (state, _) = state.apply_event(wake_event(Some(RequestEnd::Recalled)));
    assert!(state.is_none());
}

/// If the leader refuses a partial, it is sent again after a delay.
#[test]
fn a_partial_that_was_not_taken_is_sent_again() {
    let at = Instant::now();
    let wake = |after: Duration| ReleaseEvent::Woken {
        end: None,
        at: at + after,
        now: NOON,
    };

    let sent = ReleaseEvent::Sent {
        taken: 0,
        refused_at: Some(at),
    };
    let (state, action) = expect_kept(Story::new().sealed_state().apply_event(sent));
    assert!(state.is_refused_by_leader() && action.is_none());

    let (state, action) = expect_kept(state.apply_event(wake(Duration::ZERO)));
    assert!(action.is_none());
    let (_, action) = expect_kept(state.apply_event(wake(SEND_AGAIN)));
    assert_matches!(action, Some(ReleaseAction::Send));
}

/// A new leader has none of the partials, and announces the waiting requests again. A request that
/// only the previous leader announced may be invented, and is dropped.
#[test]
fn a_new_leader_gets_everything_again() {
    let mut story = Story::new();
    for (state, is_sealed) in [
        (State::default(), false),
        (story.intended_state(), false),
        (State::Refused, false),
        (story.sealed_state(), true),
        (story.delivered_state(), true),
    ] {
        let (state, action) = expect_kept(state.apply_event(NEW_LEADER));
        assert!(action.is_none());
        match state {
            State::Sealed(outbox) => assert!(is_sealed && outbox.taken == 0),
            State::Due(_) => assert!(!is_sealed),
            other => panic!("{other:?}"),
        }
    }

    let doubtful = ReleaseEvent::LeaderChanged {
        is_over: false,
        is_doubtful: true,
    };
    assert_matches!(State::default().apply_event(doubtful), (None, None));
}

/// No decrypted session part and no share outlives the key or capsules that it came from.
#[test]
fn state_derived_from_a_destroyed_key_is_dropped() {
    let mut story = Story::new();
    let kid = story.world.certificate.kid(0).unwrap();
    let other = KeyId([9; 32]);
    for (destroyed, is_dropped) in [
        (DestroyedSecret::Period(kid), true),
        (DestroyedSecret::Period(other), false),
        (DestroyedSecret::Capsules((HoldId([9; 32]), kid)), false),
        (DestroyedSecret::Log, false),
    ] {
        let (state, _) = expect_kept(
            story
                .intended_state()
                .apply_event(ReleaseEvent::Destroyed(destroyed)),
        );
        assert_matches!(state, State::Due(_), "its parts are open");

        for state in [story.sealed_state(), story.delivered_state()] {
            let (state, action) =
                expect_kept(state.apply_event(ReleaseEvent::Destroyed(destroyed)));
            assert_eq!(matches!(state, State::Due(_)), is_dropped, "{destroyed:?}");
            assert!(action.is_none());
        }
    }
}

/// If the leader has dropped the partials before the recipient fetched them, they are sent again,
/// or made again if they are too old.
#[test]
fn partials_that_the_leader_lost_are_sent_again() {
    let delivered = Story::new().delivered_state();
    assert!(!delivered.is_over(NOON));
    assert!(delivered.is_over(NOON.plus(SPOOL_LIFETIME + Duration::from_secs(1))));
    let (state, action) = expect_kept(delivered.apply_event(ReleaseEvent::Approved));
    assert!(matches!(&state, State::Sealed(outbox) if outbox.taken == 0) && action.is_none());
    let (_, action) = expect_kept(state.apply_event(wake_event(None)));
    assert_matches!(action, Some(ReleaseAction::Send));
}

/// When a reviewer takes back a decision, the release starts again, even if its partials were
/// already sent.
#[test]
fn after_a_decision_is_taken_back_all_is_checked_anew() {
    let mut story = Story::new();
    for state in [
        State::default(),
        story.intended_state(),
        story.sealed_state(),
        story.delivered_state(),
        State::Refused,
    ] {
        let (state, action) = expect_kept(state.apply_event(ReleaseEvent::TakenBack));
        assert!(matches!(state, State::Due(_)) && action.is_none());
    }
}

/// In every state, an ended request is dropped and nothing more is sent.
#[test]
fn nothing_of_an_ended_request_stays() {
    let mut story = Story::new();
    let over = || ReleaseEvent::LeaderChanged {
        is_over: true,
        is_doubtful: false,
    };
    for state in story.all_lasting_states() {
        let name = format!("{state:?}");
        assert_matches!(state.apply_event(over()), (None, None), "{name}");
    }

    let fetched = Arc::new(());
    let state = State::Foreseen(Some(fetched.clone()));
    let (due, _) = expect_kept(state.apply_event(ReleaseEvent::Approved));
    let acknowledged = Some(RequestEnd::Acknowledged);
    assert_matches!(due.apply_event(wake_event(acknowledged)), (None, None));
    assert_eq!(Arc::strong_count(&fetched), 1);

    for end in [RequestEnd::Recalled, RequestEnd::Acknowledged] {
        for state in [
            story.sealed_state(),
            story.delivered_state(),
            State::Foreseen(None),
        ] {
            assert_matches!(state.apply_event(wake_event(Some(end))), (None, None));
        }
    }

    // Partials are dropped once they are older than any vault would keep them.
    let late = ReleaseEvent::Woken {
        end: None,
        at: Instant::now(),
        now: NOON.plus(SPOOL_LIFETIME + Duration::from_secs(1)),
    };
    assert_matches!(story.delivered_state().apply_event(late), (None, None));
}

/// A recalled request that is still to be checked goes through the checks, so that the refusal is
/// logged.
#[test]
fn a_recall_is_answered_by_the_checks() {
    let mut story = Story::new();
    let recalled = || wake_event(Some(RequestEnd::Recalled));
    let (_, action) = expect_kept(State::default().apply_event(recalled()));
    assert_matches!(action, Some(ReleaseAction::Check));
    let (_, action) = expect_kept(story.intended_state().apply_event(recalled()));
    assert_matches!(action, Some(ReleaseAction::FindLeaf));
    let (_, action) = expect_kept(State::Refused.apply_event(recalled()));
    assert!(action.is_none());
}
