//! The model's honest member: the real `ReleaseState` and checks, with a driver that stands in for
//! the approver service's networking and disk.

use std::rc::Rc;
use std::time::Instant;

use bailiwick_envelope::release::{ReleaseIntent, SealedPartial};
use bailiwick_types::Role;

use super::protocol::Bug;
use crate::checks::{CosignedCheckpoint, ReleaseLogged};
use crate::follower::LogFollower;
use crate::refusal::ReleaseRefusal;
use crate::release::ApprovableRelease;
use crate::release_state::{
    LogSizes, ReleaseAction, ReleaseEvent, ReleaseState, RequestEnd, Transition,
};
use crate::tests::world::{Case, World, seat};
use crate::trust::Seat;

/// The number of actions after which a release that has not come to rest counts as a livelock.
const MAX_ACTIONS: usize = 32;

/// An event that can be produced again. A `ReleaseState` holds secrets and cannot be cloned, so the
/// search keeps the events that led to it.
type RecordedEvent = Rc<dyn Fn(&World) -> ReleaseEvent>;

/// Returns the seat of the observed member.
pub(super) fn observed_seat() -> Seat {
    seat(Role::Workflow, 1)
}

/// The variant of the member's `ReleaseState`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Phase {
    #[default]
    Due,
    Intended,
    Sealed,
    Delivered,
}

/// The observed member's state, apart from its copy of the log, which is in the `World`.
#[derive(Clone, Default)]
pub(super) struct Member {
    pub(super) phase: Phase,
    /// The intent that the member has handed to the leader.
    pub(super) posted: Option<ReleaseIntent>,
    /// The latest checkpoint whose cosignatures the member has accepted.
    pub(super) cosigned: Option<CosignedCheckpoint>,
    /// The events since the release was last due.
    events: Vec<RecordedEvent>,
    /// The log at the time of the last release order, for [`Bug::ResendsUnchecked`].
    ordered_under: Option<LogFollower>,
}

/// Applies an event. If the state machine then asks for the values, they are computed at once,
/// because the approver service folds no leaves in between.
fn apply(state: ReleaseState<()>, event: &RecordedEvent, world: &mut World) -> Transition<()> {
    match state.apply_event(event(world)) {
        (Some(sealing), Some(ReleaseAction::Seal { order, .. })) => {
            let keys = &world.members[0].keys;
            let sealed = order.seal(keys, &mut world.rng, world.now).unwrap();
            sealing.apply_event(ReleaseEvent::Sealed(Box::new(sealed)))
        }
        next => next,
    }
}

/// Returns the event for a failed check. The sizes keep the refusal from becoming final, which
/// would only remove runs from the search.
fn refusal_event(refusal: impl Into<ReleaseRefusal>) -> RecordedEvent {
    let refusal = refusal.into();
    Rc::new(move |_: &World| ReleaseEvent::Refused {
        refusal: refusal.clone(),
        sizes: LogSizes {
            folded: 1,
            cosigned: 0,
        },
        is_released: false,
    })
}

impl Member {
    /// Drops everything that the member keeps only in memory.
    pub(super) fn crash(&mut self) {
        self.events.clear();
        self.phase = Phase::Due;
    }

    /// Passes an event that needs no immediate action to the state machine.
    pub(super) fn pass_event(&mut self, world: &mut World, event: fn() -> ReleaseEvent) {
        let state = self.restore(world);
        self.apply_and_record(state, Rc::new(move |_: &World| event()), world);
    }

    /// Folds all leaves that the leader has shown, and advances the release as far as it goes.
    /// Returns the partial that leaves the member, if any.
    pub(super) fn wake(
        &mut self,
        world: &mut World,
        case: &Case,
        bug: Option<Bug>,
    ) -> Option<SealedPartial> {
        world.folded_checkpoint();
        if bug == Some(Bug::SkipsCosignatures) {
            self.cosigned = Some(world.checkpoint());
        }

        let end = RequestEnd::from_history(world.follower.facts().request(case.request.id()));
        let mut event: RecordedEvent = Rc::new(move |world: &World| ReleaseEvent::Woken {
            end,
            at: Instant::now(),
            now: world.now,
        });

        let mut state = self.restore(world);
        let mut sent = None;
        for _ in 0..MAX_ACTIONS {
            let (Some(next), Some(action)) = self.apply_and_record(state, event, world) else {
                return sent;
            };

            event = match (action, &next) {
                (ReleaseAction::Check, _) => check(world, case),
                (ReleaseAction::PostIntent, ReleaseState::Intended(intended)) => {
                    self.posted = Some(*intended.approvable.intent());
                    Rc::new(|_: &World| ReleaseEvent::IntentPosted)
                }
                (ReleaseAction::FindLeaf, ReleaseState::Intended(intended)) => {
                    self.find_leaf(world, &intended.approvable)
                }
                (ReleaseAction::Send, ReleaseState::Sealed(outbox)) => {
                    let follower = match &self.ordered_under {
                        Some(earlier) if bug == Some(Bug::ResendsUnchecked) => earlier,
                        _ => &world.follower,
                    };

                    match outbox.partials(None, follower, world.now) {
                        Ok(partials) => {
                            sent = partials.first().cloned();
                            Rc::new(|_: &World| ReleaseEvent::Sent {
                                taken: 1,
                                refused_at: None,
                            })
                        }
                        Err(refusal) => {
                            Rc::new(move |_: &World| ReleaseEvent::HeldBack(refusal.clone().into()))
                        }
                    }
                }
                (action, _) => panic!("the model's driver does not expect {action:?}"),
            };
            state = next;
        }

        panic!("the release does not come to rest");
    }

    fn find_leaf(&mut self, world: &World, approvable: &ApprovableRelease) -> RecordedEvent {
        let Some(cosigned) = &self.cosigned else {
            return Rc::new(|_: &World| ReleaseEvent::NotYet);
        };

        let follower = &world.follower;
        let sizes = LogSizes {
            folded: follower.size(),
            cosigned: cosigned.size(),
        };
        match ReleaseLogged::verify(approvable, cosigned, follower, &world.trust, world.now) {
            Ok(logged) => {
                self.ordered_under = Some(follower.clone());
                Rc::new(move |_: &World| ReleaseEvent::Logged {
                    logged: logged.clone(),
                    sizes,
                })
            }
            Err(refusal) => refusal_event(refusal),
        }
    }

    /// Rebuilds the state machine from the recorded events.
    fn restore(&self, world: &mut World) -> ReleaseState<()> {
        self.events
            .iter()
            .fold(ReleaseState::default(), |state, event| {
                apply(state, event, world).0.unwrap()
            })
    }

    /// Applies an event, and records it. A release that the member has forgotten is due again,
    /// because a lying leader can announce any request at any time.
    fn apply_and_record(
        &mut self,
        state: ReleaseState<()>,
        event: RecordedEvent,
        world: &mut World,
    ) -> Transition<()> {
        let next = apply(state, &event, world);
        self.events.push(event);
        match &next.0 {
            None | Some(ReleaseState::Due(_)) => self.crash(),
            Some(ReleaseState::Intended(_)) => self.phase = Phase::Intended,
            Some(ReleaseState::Sealed(_)) => self.phase = Phase::Sealed,
            Some(ReleaseState::Delivered(_)) => self.phase = Phase::Delivered,
            Some(other) => panic!("the model's driver does not expect {other:?}"),
        }
        next
    }
}

/// Runs all checks that come before the intent.
fn check(world: &mut World, case: &Case) -> RecordedEvent {
    match world.run_checks(case, observed_seat()) {
        Ok(checks) => Rc::new(move |world: &World| {
            let keys = &world.member(observed_seat()).keys;
            ReleaseEvent::Passed {
                approvable: Box::new(ApprovableRelease::new(checks.clone(), keys).unwrap()),
                register: None,
            }
        }),
        Err(refusal) => refusal_event(refusal),
    }
}
