//! The state machine of one release at one member. A request has a state from the first sign of its
//! approval until its partials can no longer be needed. [`ReleaseState::apply_event`] is the only
//! transition: it takes an event, and returns the next state and an action for the driver.
//!
//! ```text
//! Foreseen -> Due --all checks hold--> Intended --approvals and own leaf under one cosigned checkpoint--> Sealing
//!     --on the disk, and sealed--> Sealed --the leader has every partial--> Delivered
//! Due --all checks of a denial hold--> Denying --own leaf is folded--> (forgotten)
//! Due, Intended, Sealing --a check fails for good--> Refused
//! ```
//! Each state owns its data. Data fetched for the checks is dropped after them, and nothing remains
//! of a request that has ended.
//!
//! This module makes no checks itself. [`IntendedRelease`], [`ReleaseAction::Seal`] and [`Outbox`]
//! hold values that only the checks can create, so no sequence of events leads to an unchecked
//! release. The driver handles the disk and the network.

use std::time::{Duration, Instant};

use bailiwick_envelope::release::SealedPartial;
use bailiwick_types::{Digest, HoldId, KeyId, Timestamp};

use crate::checks::{PolicyPassed, ReleaseLogged, ReleaseLoggedRefusal};
use crate::facts::RequestHistory;
use crate::follower::LogFollower;
use crate::refusal::ReleaseRefusal;
use crate::release::denial::ClearedDenial;
use crate::release::{ApprovableRelease, ReleaseOrder};
use crate::sealed::SealedRelease;

/// After this many failed reads, a request waits for the next leader, because a damaged row stays
/// damaged.
const FAILED_READS: u8 = 3;
/// How long to wait before resending a partial that the leader refused. The leader may know of a
/// freeze before this approver does, or its buffer of partials for recipients may be full.
pub const SEND_AGAIN: Duration = Duration::from_secs(1);

/// The state of one release. `Fetched` is the data that the driver fetches for the checks, and is
/// dropped after them.
#[derive(Debug)]
pub enum ReleaseState<Fetched> {
    /// The log shows that the request is approved, but the leader has not announced it yet.
    Foreseen(Fetched),
    /// The release is ready to be checked.
    Due(DueRelease<Fetched>),
    /// All checks passed, and the intent must be logged.
    Intended(IntendedRelease),
    /// The request has no records, and the intent that clears its denial must be logged.
    Denying(Box<ClearedDenial>),
    /// The values are being computed.
    Sealing(SealingRelease),
    /// The partials are being sent to the leader.
    Sealed(Outbox),
    /// The leader has all partials. They are kept in case the leader changes.
    Delivered(Outbox),
    /// A check failed for good, and this has been reported.
    Refused,
}

/// A release that is to be checked.
#[derive(Debug, Default)]
pub struct DueRelease<Fetched> {
    /// The data that the driver has fetched for the checks.
    pub fetched: Fetched,
    /// The number of leaves that the follower had folded when the request was last checked without
    /// waiting for other approvers to cosign them.
    pub checked_ahead: u64,
    /// The reasons for waiting that have already been reported.
    reported_delays: ReportedDelays,
    /// The last refusal from the checks that run before the approver logs its intent to release.
    refused_early: ProvisionalRefusal,
    /// The last refusal from the checks after the intent. It is kept even if the earlier checks
    /// pass again.
    refused_late: ProvisionalRefusal,
    failed_reads: u8,
}

/// The last refusal that is not final yet, with the size of the folded log when it first occurred.
#[derive(Debug, Default)]
struct ProvisionalRefusal(Option<Box<(u64, ReleaseRefusal)>>);

/// The reasons for waiting that have been reported. Each is reported only once.
#[derive(Clone, Copy, Debug, Default)]
struct ReportedDelays {
    is_over_budget: bool,
    is_unsupplied: bool,
    awaits_reviewer: bool,
    is_disputed: bool,
}

/// A release whose intent is being logged or has been logged.
#[derive(Debug)]
pub struct IntendedRelease {
    /// The release that passed all checks.
    pub approvable: Box<ApprovableRelease>,
    /// The digest of the member's register of authorities at the time of the checks. If the
    /// register changes, the release may no longer be allowed.
    pub register: Option<Digest>,
    is_over_budget: bool,
    refused_late: ProvisionalRefusal,
}

/// A release whose values are being computed.
#[derive(Debug, Default)]
pub struct SealingRelease {
    /// See [`IntendedRelease::register`].
    pub register: Option<Digest>,
    refused_late: ProvisionalRefusal,
}

/// A release that was carried out.
#[derive(Debug)]
pub struct Outbox {
    /// The sealed partials.
    pub sealed: Box<SealedRelease>,
    /// See [`IntendedRelease::register`].
    pub register: Option<Digest>,
    /// The number of partials that the leader has accepted.
    pub taken: usize,
    /// The time at which the leader refused the next partial.
    pub refused_at: Option<Instant>,
    /// Whether the leader has just accepted a partial and still lacks others.
    is_under_way: bool,
}

/// The way in which a request ended, according to the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestEnd {
    /// The request was recalled or withdrawn.
    Recalled,
    /// The recipient acknowledged delivery.
    Acknowledged,
}

/// The log sizes that decide whether a refusal is final.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogSizes {
    /// The number of leaves that this member has read from the log.
    pub folded: u64,
    /// The number of leaves in the last tree that other members have cosigned.
    pub cosigned: u64,
}

/// An event in a release. An event that belongs to an earlier state is ignored.
#[derive(Debug)]
pub enum ReleaseEvent {
    /// The leader announces that the request is approved. It announces a request again if it has
    /// lost its partials.
    Approved,
    /// The log has advanced, or something else happened that the release may be waiting for.
    Woken {
        /// Whether the request has ended.
        end: Option<RequestEnd>,
        /// The monotonic time, for short waits.
        at: Instant,
        /// The wall-clock time, for expiry.
        now: Timestamp,
    },
    /// The approver now follows another leader, which has none of the partials that were sent to
    /// the previous one.
    LeaderChanged {
        /// Whether the request has ended or lapsed.
        is_over: bool,
        /// Whether only the previous leader claimed that the request is approved.
        is_doubtful: bool,
    },
    /// The release lacks something that it needs. A later leaf of the audit log, or a vault's
    /// answer, will signal that it has arrived.
    NotYet,
    /// A partition or a voter has not answered, so the driver must try again.
    Unanswered,
    /// Sessions that were dealt to this member's predecessor have not been re-supplied yet.
    Unsupplied,
    /// The leader failed to return some of the request's data.
    Unreadable {
        /// Whether the leader says that the request does not exist.
        is_unknown: bool,
    },
    /// A check of the release failed against leaves that only one vault has signed and that the
    /// committees have not cosigned yet.
    RefusedAhead,
    /// A check failed.
    Refused {
        /// The check that failed, and the reason.
        refusal: ReleaseRefusal,
        /// The log sizes at the time of the check.
        sizes: LogSizes,
        /// Whether the member has already sent partials for this request.
        is_released: bool,
    },
    /// All checks passed.
    Passed {
        /// The proof that all checks passed.
        approvable: Box<ApprovableRelease>,
        /// See [`IntendedRelease::register`].
        register: Option<Digest>,
    },
    /// The request has no records, and all checks of its denial passed.
    Denied(Box<ClearedDenial>),
    /// The denial needs nothing more from this member: its intent is logged, or the request has
    /// ended.
    DenialSettled,
    /// The intent was posted.
    IntentPosted,
    /// The leader refused the intent, most likely because of a freeze.
    IntentRefused,
    /// The intent is logged under a cosigned checkpoint, and nothing forbids the release.
    Logged {
        /// The proof that the intent is logged.
        logged: ReleaseLogged,
        /// The log sizes at the time of the check.
        sizes: LogSizes,
    },
    /// The values are sealed, and everything that must be durable before sending them is on disk.
    Sealed(Box<SealedRelease>),
    /// The sealed partials may not be sent now.
    HeldBack(ReleaseRefusal),
    /// A partial was sent.
    Sent {
        /// The number of partials that the leader has.
        taken: usize,
        /// The time at which the leader refused the next partial.
        refused_at: Option<Instant>,
    },
    /// Keys or capsules are about to be destroyed.
    Destroyed(DestroyedSecret),
    /// A reviewer's decision was taken back. If the request is still approved, it is released again
    /// from the start.
    TakenBack,
    /// The connection or the disk failed.
    Interrupted,
}

/// The secrets that are about to be destroyed. No opened part, and no value derived from one, may
/// outlive them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DestroyedSecret {
    /// A period's keys.
    Period(KeyId),
    /// A hold's capsules of a period's records.
    Capsules((HoldId, KeyId)),
    /// No secret is destroyed, but the log is forked, and the checks may have relied on the fork.
    Log,
}

/// The action that the driver must take. Its result is the next event.
#[derive(Debug)]
pub enum ReleaseAction {
    /// Make the checks that come before the intent.
    Check,
    /// Post the intent.
    PostIntent,
    /// Look for the member's release leaf under a cosigned checkpoint.
    FindLeaf,
    /// Save everything that must be on disk before shares are sent, and then compute and encrypt
    /// the partials.
    Seal {
        /// The checked and logged release, which can be carried out only once.
        order: Box<ReleaseOrder>,
        /// The number of records in the release.
        count: u32,
    },
    /// Send the next partial that the leader lacks.
    Send,
    /// Wake the release again shortly.
    WakeSoon,
    /// Submit the refusal to the log, and report it.
    Refuse(ReleaseRefusal),
    /// Report an event in the diagnostic log, once.
    Say(ReleaseNews),
}

/// An event that the driver reports in the member's own diagnostic log.
#[derive(Debug)]
pub enum ReleaseNews {
    /// The release waits, because the day's budget has no room for it.
    OverBudget(ReleaseRefusal),
    /// The release waits until this member counts a reviewer who joined after the records.
    LaterReviewer(ReleaseRefusal),
    /// The release waits for other members to re-supply sessions.
    Unsupplied,
    /// Partials that were sent before will not be sent again.
    NotSentAgain(ReleaseRefusal),
    /// The sealed partials will never be sent.
    Withheld(ReleaseRefusal),
}

/// The next state and the driver's next action. If there is no state, the driver forgets the
/// request.
pub type Transition<Fetched> = (Option<ReleaseState<Fetched>>, Option<ReleaseAction>);

impl RequestEnd {
    /// Returns how a request ended according to its history, if it has ended.
    pub fn from_history(history: Option<&RequestHistory>) -> Option<Self> {
        match history? {
            history if history.delivery().is_some() => Some(Self::Acknowledged),
            history if history.recall().is_some() => Some(Self::Recalled),
            _ => None,
        }
    }
}

impl<Fetched: Default> Default for ReleaseState<Fetched> {
    /// Returns a release that is ready to be checked.
    fn default() -> Self {
        Self::Due(DueRelease::default())
    }
}

impl<Fetched: Default> ReleaseState<Fetched> {
    /// Applies an event, and returns the next state and action.
    pub fn apply_event(self, event: ReleaseEvent) -> Transition<Fetched> {
        match self {
            Self::Foreseen(fetched) => match event {
                ReleaseEvent::Approved => {
                    let due = DueRelease {
                        fetched,
                        ..DueRelease::default()
                    };
                    (Some(Self::Due(due)), None)
                }
                // The audit log showed the request as approved, but the leader has not announced it
                // although it has had time to. Forget the release.
                ReleaseEvent::Woken { .. } | ReleaseEvent::LeaderChanged { .. } => (None, None),
                _ => (Some(Self::Foreseen(fetched)), None),
            },
            Self::Due(due) => due.apply_event(event),
            Self::Intended(intended) => intended.apply_event(event),
            Self::Denying(denial) => match event {
                ReleaseEvent::Woken { end: None, .. } => {
                    (Some(Self::Denying(denial)), Some(ReleaseAction::FindLeaf))
                }
                ReleaseEvent::Woken { .. } | ReleaseEvent::DenialSettled => (None, None),
                ReleaseEvent::LeaderChanged { is_over, .. } => {
                    ((!is_over).then(Self::default), None)
                }
                ReleaseEvent::IntentRefused
                | ReleaseEvent::Interrupted
                | ReleaseEvent::TakenBack
                | ReleaseEvent::Destroyed(DestroyedSecret::Log) => (Some(Self::default()), None),
                _ => (Some(Self::Denying(denial)), None),
            },
            Self::Sealing(sealing) => sealing.apply_event(event),
            Self::Sealed(outbox) => outbox.apply_event(event),
            Self::Delivered(outbox) => outbox.apply_event_after_delivery(event),
            Self::Refused => match event {
                ReleaseEvent::LeaderChanged { is_over, .. } => {
                    ((!is_over).then(Self::default), None)
                }
                // The approver may have refused because of the reviewer's decision that was just
                // taken back, so check the request again.
                ReleaseEvent::TakenBack => (Some(Self::default()), None),
                _ => (Some(Self::Refused), None),
            },
        }
    }

    /// Returns the data fetched for the checks, if the checks are still to come.
    pub fn fetched(&self) -> Option<&Fetched> {
        match self {
            Self::Foreseen(fetched) => Some(fetched),
            Self::Due(due) => Some(&due.fetched),
            _ => None,
        }
    }

    /// Returns the data fetched for the checks, so that the driver can add to it.
    pub fn fetched_mut(&mut self) -> Option<&mut Fetched> {
        match self {
            Self::Foreseen(fetched) => Some(fetched),
            Self::Due(due) => Some(&mut due.fetched),
            _ => None,
        }
    }

    /// Returns the checked release while its intent is being logged.
    pub fn approvable(&self) -> Option<&ApprovableRelease> {
        match self {
            Self::Intended(intended) => Some(&intended.approvable),
            _ => None,
        }
    }

    /// Returns the share of the budgets that a release or a denial takes while its intent is being
    /// logged: the passed check, and the number of records.
    pub fn posted(&self) -> Option<(&PolicyPassed, u32)> {
        match self {
            Self::Denying(denial) => Some((denial.policy(), 0)),
            _ => self
                .approvable()
                .map(|release| (release.policy(), release.intent().count)),
        }
    }

    /// Returns whether the release is waiting for the end of a later reviewer's delay.
    pub fn awaits_reviewer(&self) -> bool {
        matches!(self, Self::Due(due) if due.reported_delays.awaits_reviewer)
    }

    /// Returns whether the release is waiting for room in the day's budget.
    pub fn is_over_budget(&self) -> bool {
        match self {
            Self::Due(due) => due.reported_delays.is_over_budget,
            Self::Intended(intended) => intended.is_over_budget,
            _ => false,
        }
    }

    /// Returns whether the release is waiting for old sessions to be re-supplied.
    pub fn is_unsupplied(&self) -> bool {
        matches!(self, Self::Due(due) if due.reported_delays.is_unsupplied)
    }

    /// Returns whether the next partial is ready to be sent. The driver should fold any new leaves
    /// first, because a recall can arrive while a large release is being sent.
    pub fn is_under_way(&self) -> bool {
        matches!(self, Self::Sealed(outbox) if outbox.is_under_way)
    }

    /// Returns whether the sealed partials are too old to be sent again.
    pub fn is_over(&self, now: Timestamp) -> bool {
        match self {
            Self::Sealed(outbox) | Self::Delivered(outbox) => outbox.sealed.is_over(now),
            _ => false,
        }
    }

    /// Returns whether the release waits for a reason that its state machine has reported.
    pub fn has_reported_delay(&self) -> bool {
        self.is_over_budget() || self.is_unsupplied() || self.awaits_reviewer()
    }

    /// Returns whether the leader refused one of the partials.
    pub fn is_refused_by_leader(&self) -> bool {
        matches!(self, Self::Sealed(outbox) if outbox.refused_at.is_some())
    }
}

impl<Fetched: Default> DueRelease<Fetched> {
    fn apply_event(mut self, event: ReleaseEvent) -> Transition<Fetched> {
        let action = match event {
            ReleaseEvent::Woken {
                end: Some(RequestEnd::Acknowledged),
                ..
            }
            | ReleaseEvent::DenialSettled => return (None, None),
            ReleaseEvent::Denied(denial) => {
                let state = ReleaseState::Denying(denial);
                return (Some(state), Some(ReleaseAction::PostIntent));
            }
            ReleaseEvent::LeaderChanged {
                is_over,
                is_doubtful,
            } => {
                let is_kept = !is_over && !is_doubtful;
                return (
                    is_kept.then(|| Self::restart_checks(self.reported_delays)),
                    None,
                );
            }
            ReleaseEvent::Passed {
                approvable,
                register,
            } => {
                let intended = IntendedRelease {
                    approvable,
                    register,
                    is_over_budget: false,
                    refused_late: self.refused_late,
                };
                let state = ReleaseState::Intended(intended);
                return (Some(state), Some(ReleaseAction::PostIntent));
            }
            ReleaseEvent::Refused {
                refusal,
                sizes,
                is_released,
            } => return self.handle_refusal(refusal, sizes, is_released),
            ReleaseEvent::Unreadable { is_unknown } => {
                self.failed_reads += 1;
                if is_unknown || self.failed_reads >= FAILED_READS {
                    return (None, None);
                }
                Some(ReleaseAction::WakeSoon)
            }
            ReleaseEvent::Woken { .. } | ReleaseEvent::RefusedAhead => Some(ReleaseAction::Check),
            ReleaseEvent::Unanswered => Some(ReleaseAction::WakeSoon),
            ReleaseEvent::Unsupplied => {
                let was_reported = std::mem::replace(&mut self.reported_delays.is_unsupplied, true);
                (!was_reported).then_some(ReleaseAction::Say(ReleaseNews::Unsupplied))
            }
            _ => None,
        };

        (Some(ReleaseState::Due(self)), action)
    }

    /// Restarts the release's checks from the beginning.
    fn restart_checks(reported: ReportedDelays) -> ReleaseState<Fetched> {
        ReleaseState::Due(Self {
            reported_delays: reported,
            ..Self::default()
        })
    }

    /// Handles a check that failed before the intent.
    fn handle_refusal(
        mut self,
        refusal: ReleaseRefusal,
        sizes: LogSizes,
        is_released: bool,
    ) -> Transition<Fetched> {
        let is_final = self.refused_early.is_final(&refusal, sizes);
        self.follow_refusal(refusal, is_final, is_released)
    }

    /// Waits if the refusal is not final, and otherwise refuses. If partials were already sent, no
    /// refusal is logged, and they are just not sent again.
    fn follow_refusal(
        mut self,
        refusal: ReleaseRefusal,
        is_final: bool,
        is_released: bool,
    ) -> Transition<Fetched> {
        let was_over_budget = self.reported_delays.is_over_budget;
        self.reported_delays.is_over_budget = refusal.is_over_budget();
        let awaits_reviewer = refusal.awaits_reviewer();
        let was_awaiting =
            std::mem::replace(&mut self.reported_delays.awaits_reviewer, awaits_reviewer);
        if !is_final {
            let news = if awaits_reviewer {
                (!was_awaiting).then_some(ReleaseNews::LaterReviewer(refusal))
            } else {
                let is_news = refusal.is_over_budget() && !was_over_budget;
                is_news.then_some(ReleaseNews::OverBudget(refusal))
            };
            return (Some(ReleaseState::Due(self)), news.map(ReleaseAction::Say));
        }

        let action = if is_released {
            ReleaseAction::Say(ReleaseNews::NotSentAgain(refusal))
        } else {
            ReleaseAction::Refuse(refusal)
        };
        (Some(ReleaseState::Refused), Some(action))
    }

    /// Records that the day's budget has room for the release after all.
    pub fn note_room(&mut self) {
        self.reported_delays.is_over_budget = false;
    }

    /// Returns whether the voting vaults disagree on the request's selection.
    pub fn is_disputed(&self) -> bool {
        self.reported_delays.is_disputed
    }

    /// Records that the voting vaults disagree on the request's selection, and returns whether this
    /// is new.
    pub fn note_dispute(&mut self) -> bool {
        !std::mem::replace(&mut self.reported_delays.is_disputed, true)
    }
}

impl ProvisionalRefusal {
    /// Returns whether a refusal is final: the check cannot pass later, and all leaves that it
    /// relied on are cosigned.
    ///
    /// Checks also read leaves that are not cosigned yet, such as a recall, and a single voter
    /// could forge those. While the same check keeps failing, the log size at its first failure
    /// counts, so a log that keeps growing does not postpone the refusal.
    fn is_final(&mut self, refusal: &ReleaseRefusal, sizes: LogSizes) -> bool {
        if refusal.may_pass_later() {
            return false;
        }

        let first = match self
            .0
            .as_deref()
            .filter(|(_, previous)| previous == refusal)
        {
            Some((first, _)) => *first,
            None => {
                self.0 = Some(Box::new((sizes.folded, refusal.clone())));
                sizes.folded
            }
        };
        first <= sizes.cosigned
    }

    /// Handles a check that failed after the intent was posted. No partial has been sent yet.
    fn refuse_late<Fetched: Default>(
        mut self,
        reported: ReportedDelays,
        refusal: ReleaseRefusal,
        sizes: LogSizes,
    ) -> Transition<Fetched> {
        let is_final = self.is_final(&refusal, sizes);
        self.restart_checks(reported)
            .follow_refusal(refusal, is_final, false)
    }

    /// Restarts the release's checks from the beginning, keeping this refusal.
    fn restart_checks<Fetched: Default>(self, reported: ReportedDelays) -> DueRelease<Fetched> {
        DueRelease {
            reported_delays: reported,
            refused_late: self,
            ..DueRelease::default()
        }
    }
}

impl IntendedRelease {
    fn apply_event<Fetched: Default>(mut self, event: ReleaseEvent) -> Transition<Fetched> {
        let reported = ReportedDelays {
            is_over_budget: self.is_over_budget,
            ..ReportedDelays::default()
        };
        let due = |refused: ProvisionalRefusal| ReleaseState::Due(refused.restart_checks(reported));
        match event {
            ReleaseEvent::Woken { .. } | ReleaseEvent::IntentPosted => (
                Some(ReleaseState::Intended(self)),
                Some(ReleaseAction::FindLeaf),
            ),
            ReleaseEvent::Logged { logged, sizes } => {
                // The cast is safe, because a selection's size is limited.
                let count = self.approvable.labels().len() as u32;
                match ReleaseOrder::new(*self.approvable, logged) {
                    Ok(order) => {
                        let order = Box::new(order);
                        let sealing = SealingRelease {
                            register: self.register,
                            refused_late: self.refused_late,
                        };
                        let state = ReleaseState::Sealing(sealing);
                        (Some(state), Some(ReleaseAction::Seal { order, count }))
                    }
                    Err(mismatch) => {
                        self.refused_late
                            .refuse_late(reported, mismatch.into(), sizes)
                    }
                }
            }
            ReleaseEvent::Refused { refusal, sizes, .. } => match refusal {
                ReleaseRefusal::Logged(
                    ReleaseLoggedRefusal::OtherHistory { .. } | ReleaseLoggedRefusal::Outdated,
                ) => (Some(due(self.refused_late)), Some(ReleaseAction::Check)),
                refusal if refusal.may_pass_later() => {
                    let is_news = refusal.is_over_budget() && !self.is_over_budget;
                    self.is_over_budget = refusal.is_over_budget();
                    let news = is_news.then_some(ReleaseNews::OverBudget(refusal));
                    (
                        Some(ReleaseState::Intended(self)),
                        news.map(ReleaseAction::Say),
                    )
                }
                refusal => self.refused_late.refuse_late(reported, refusal, sizes),
            },
            ReleaseEvent::IntentRefused | ReleaseEvent::Interrupted => {
                (Some(due(self.refused_late)), None)
            }
            // The earlier refusal may have depended on state that no longer exists.
            ReleaseEvent::LeaderChanged { is_over, .. } => {
                ((!is_over).then(|| due(ProvisionalRefusal::default())), None)
            }
            ReleaseEvent::Destroyed(_) | ReleaseEvent::TakenBack => {
                (Some(due(ProvisionalRefusal::default())), None)
            }
            _ => (Some(ReleaseState::Intended(self)), None),
        }
    }
}

impl SealingRelease {
    fn apply_event<Fetched: Default>(self, event: ReleaseEvent) -> Transition<Fetched> {
        match event {
            ReleaseEvent::Sealed(sealed) => {
                let outbox = Outbox {
                    sealed,
                    register: self.register,
                    taken: 0,
                    refused_at: None,
                    is_under_way: false,
                };

                (
                    Some(ReleaseState::Sealed(outbox)),
                    Some(ReleaseAction::Send),
                )
            }
            ReleaseEvent::Refused { refusal, sizes, .. } => {
                self.refused_late
                    .refuse_late(ReportedDelays::default(), refusal, sizes)
            }
            // The `ReleaseOrder` has been consumed without producing partials, so check the request
            // again from the start.
            _ => (Some(ReleaseState::default()), None),
        }
    }
}

impl Outbox {
    /// Returns the partials if they may be sent now. `register` is the current digest of this
    /// member's register of authorities.
    ///
    /// # Errors
    /// Returns the refusal if the log forbids the release. Returns
    /// [`ReleaseLoggedRefusal::Outdated`] if the register has changed, in which case everything
    /// must be checked again.
    pub fn partials(
        &self,
        register: Option<Digest>,
        follower: &LogFollower,
        now: Timestamp,
    ) -> Result<&[SealedPartial], ReleaseLoggedRefusal> {
        if self.register != register {
            return Err(ReleaseLoggedRefusal::Outdated);
        }
        self.sealed.partials(follower, now)
    }

    fn apply_event<Fetched: Default>(mut self, event: ReleaseEvent) -> Transition<Fetched> {
        let action = match event {
            ReleaseEvent::Woken { end: Some(_), .. } => return (None, None),
            ReleaseEvent::Woken { at, .. } => {
                let is_recent = |refused| at.saturating_duration_since(refused) < SEND_AGAIN;
                let is_too_soon = self.refused_at.is_some_and(is_recent);
                (!is_too_soon).then_some(ReleaseAction::Send)
            }
            ReleaseEvent::HeldBack(refusal) => {
                if let ReleaseRefusal::Logged(ReleaseLoggedRefusal::Outdated) = refusal {
                    return (Some(ReleaseState::default()), Some(ReleaseAction::Check));
                }
                if !refusal.may_pass_later() {
                    let news = ReleaseNews::Withheld(refusal);
                    return (None, Some(ReleaseAction::Say(news)));
                }

                // Wait for the log to advance.
                self.refused_at = None;
                self.is_under_way = false;
                None
            }
            ReleaseEvent::Sent { taken, refused_at } => {
                self.taken = taken;
                self.refused_at = refused_at;
                self.is_under_way = refused_at.is_none() && taken < self.sealed.partial_count();
                if refused_at.is_none() && !self.is_under_way {
                    return (Some(ReleaseState::Delivered(self)), None);
                }
                None
            }
            ReleaseEvent::LeaderChanged { is_over, .. } => return self.resend_all(is_over),
            ReleaseEvent::Destroyed(destroyed) if self.depends_on(destroyed) => {
                return (Some(ReleaseState::default()), None);
            }
            ReleaseEvent::TakenBack => return (Some(ReleaseState::default()), None),
            _ => None,
        };

        (Some(ReleaseState::Sealed(self)), action)
    }

    /// Handles an event after delivery. The partials are kept for the next leader until the request
    /// ends or they expire.
    fn apply_event_after_delivery<Fetched: Default>(
        self,
        event: ReleaseEvent,
    ) -> Transition<Fetched> {
        let state = match event {
            ReleaseEvent::Woken { end, now, .. } if end.is_some() || self.sealed.is_over(now) => {
                return (None, None);
            }
            ReleaseEvent::LeaderChanged { is_over, .. } => return self.resend_all(is_over),
            ReleaseEvent::Approved => return self.resend_all(false),
            ReleaseEvent::Destroyed(destroyed) if self.depends_on(destroyed) => {
                ReleaseState::default()
            }
            ReleaseEvent::TakenBack => ReleaseState::default(),
            _ => ReleaseState::Delivered(self),
        };
        (Some(state), None)
    }

    /// Starts sending all partials again. A new leader has none of them, and a leader whose clock
    /// was ahead has discarded them as expired.
    fn resend_all<Fetched>(self, is_over: bool) -> Transition<Fetched> {
        let all = Self {
            taken: 0,
            refused_at: None,
            is_under_way: false,
            ..self
        };
        ((!is_over).then_some(ReleaseState::Sealed(all)), None)
    }

    fn depends_on(&self, destroyed: DestroyedSecret) -> bool {
        match destroyed {
            DestroyedSecret::Period(kid) => self.sealed.uses_period_key(kid),
            DestroyedSecret::Capsules(place) => self.sealed.uses_capsules(place),
            DestroyedSecret::Log => false,
        }
    }
}
