//! Where a release stands at one member: one value for each request, from the first sign that it is approved until nobody
//! can want anything of it any more. [`ReleaseState::on`] is the only transition: an event in; out come the next state and
//! what the driver is to do.
//!
//! ```text
//! Foreseen -> Due --all checks hold--> Intended --approvals and own leaf under one cosigned checkpoint--> Sealing
//!     --on the disk, and sealed--> Sealed --the leader has every partial--> Delivered
//! Due, Intended, Sealing --a check fails for good--> Refused
//! ```
//! A state owns what belongs to it. Nothing that was fetched for the checks outlives them, and nothing at all stays of a
//! request that has ended.
//!
//! Not here: the checks. [`IntendedRelease`], [`ReleaseAction::Seal`] and [`Outbox`] hold what only the checks can make,
//! so that no order of events leads to a release that was not checked. Nor the disk and the network: they are the
//! driver's.

use std::time::{Duration, Instant};

use bailiwick_envelope::release::SealedPartial;
use bailiwick_types::{Digest, HoldId, KeyId, Timestamp};

use crate::checks::{ReleaseLogged, ReleaseLoggedRefusal};
use crate::facts::RequestHistory;
use crate::follower::LogFollower;
use crate::refusal::ReleaseRefusal;
use crate::release::{Approvable, ReleaseOrder};
use crate::sealed::SealedRelease;

/// After so many failed reads a request waits for the next leader: a damaged row stays damaged.
const FAILED_READS: u8 = 3;
/// Wait before a leader that did not take a partial is sent it again: it may know of a freeze before this member does, or
/// its spool is full.
pub const SEND_AGAIN: Duration = Duration::from_secs(1);

/// Where one release stands. `Fetched` is what the driver fetches for the checks; it is dropped with them.
#[derive(Debug)]
pub enum ReleaseState<Fetched> {
    /// The log has it approved, and the leader has not named it yet.
    Foreseen(Fetched),
    /// To be checked.
    Due(DueRelease<Fetched>),
    /// All checks held; the intent is to be logged.
    Intended(IntendedRelease),
    /// The values are being computed.
    Sealing(SealingRelease),
    /// On its way to the leader.
    Sealed(Outbox),
    /// With the leader, and kept for the next one.
    Delivered(Outbox),
    /// A check failed for good. It was said once.
    Refused,
}

/// A release that is to be checked.
#[derive(Debug, Default)]
pub struct DueRelease<Fetched> {
    /// What the driver has for the checks.
    pub fetched: Fetched,
    /// Leaves of the folded log under which it was checked last before others had cosigned them.
    pub checked_ahead: u64,
    /// What was said of why it waits.
    said: ReportedDelays,
    /// What the checks before the intent refused last.
    refused_early: ProvisionalRefusal,
    /// What those after it did. That the first ones pass again says nothing of these.
    refused_late: ProvisionalRefusal,
    failed_reads: u8,
}

/// The last refusal that did not count yet, with the leaves that were folded when it came first.
#[derive(Debug, Default)]
struct ProvisionalRefusal(Option<Box<(u64, ReleaseRefusal)>>);

/// What was said of why a release waits. Each is said once.
#[derive(Clone, Copy, Debug, Default)]
struct ReportedDelays {
    is_over_budget: bool,
    is_unsupplied: bool,
    is_disputed: bool,
}

/// A release whose intent is on its way into the log, or there.
#[derive(Debug)]
pub struct IntendedRelease {
    /// What all checks have passed.
    pub approvable: Box<Approvable>,
    /// The own register of authorities as it was when it was checked: another one may forbid to send anything.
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
    /// Its partials.
    pub sealed: Box<SealedRelease>,
    /// See [`IntendedRelease::register`].
    pub register: Option<Digest>,
    /// How many of them the leader has taken.
    pub taken: usize,
    /// When it did not take the next one.
    pub refused_at: Option<Instant>,
    /// Whether it has just taken one, and lacks others.
    is_under_way: bool,
}

/// What the log says of the end of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestEnd {
    /// It was recalled or withdrawn.
    Recalled,
    /// The recipient has opened it.
    Acknowledged,
}

/// How much of the log a refusal can rest on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogSizes {
    /// Leaves that this member has folded.
    pub folded: u64,
    /// Leaves of the last tree that others have cosigned.
    pub cosigned: u64,
}

/// What happened to a release. An event that is about an earlier state changes nothing.
#[derive(Debug)]
pub enum ReleaseEvent {
    /// The leader says that it is approved. Of what it has taken it says so again where it has nothing of it any more.
    Approved,
    /// The log has moved, or something has come that it may have waited for.
    Woken {
        /// Whether the request has ended.
        end: Option<RequestEnd>,
        /// For what waits a moment.
        at: Instant,
        /// For what lapses.
        now: Timestamp,
    },
    /// Another leader is followed, whose spool is empty.
    LeaderChanged {
        /// Whether the request has ended or lapsed.
        is_over: bool,
        /// Whether only the leader of before said that it is approved.
        is_doubtful: bool,
    },
    /// Something is missing, and the log or an answer will say when it is there.
    NotYet,
    /// A partition or a voter has not answered, and nothing will say when it does.
    Unanswered,
    /// Sessions that were dealt before this member came are not re-supplied yet.
    Unsupplied,
    /// The leader does not show something of it.
    Unreadable {
        /// Whether it says that there is no such request.
        is_unknown: bool,
    },
    /// A check failed under a tree that this member alone has folded: one voter vouches for it, and nothing else.
    RefusedAhead,
    /// A check failed.
    Refused {
        /// Which, and how.
        refusal: ReleaseRefusal,
        /// What it can rest on.
        sizes: LogSizes,
        /// Whether partials of this request have left the member before.
        is_released: bool,
    },
    /// All checks hold.
    Passed {
        /// The proof.
        approvable: Box<Approvable>,
        /// See [`IntendedRelease::register`].
        register: Option<Digest>,
    },
    /// The intent was posted.
    IntentPosted,
    /// The leader refused the intent, because of a freeze most likely.
    IntentRefused,
    /// The intent is logged under a cosigned checkpoint, and nothing forbids the release.
    Logged {
        /// The proof.
        logged: ReleaseLogged,
        /// What a refusal could rest on.
        sizes: LogSizes,
    },
    /// The values are sealed, and on the disk is what must be there before any of them leaves.
    Sealed(Box<SealedRelease>),
    /// What is sealed may not leave now.
    HeldBack(ReleaseRefusal),
    /// A partial was sent.
    Sent {
        /// How many of all partials the leader has.
        taken: usize,
        /// When it did not take the next one.
        refused_at: Option<Instant>,
    },
    /// Keys or capsules are about to be destroyed.
    Destroyed(Destroyed),
    /// A reviewer's decision was taken back: whatever is approved all the same is released anew.
    TakenBack,
    /// The connection or the disk failed.
    Interrupted,
}

/// What is about to be destroyed. No opened part, and no value that came of it, may outlive it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Destroyed {
    /// A period's keys.
    Period(KeyId),
    /// A hold's capsules of a period's records.
    Capsules((HoldId, KeyId)),
    /// Nothing, but the log is forked: what was checked may rest on the fork.
    Log,
}

/// What the driver is to do. What becomes of it is the next event.
#[derive(Debug)]
pub enum ReleaseAction {
    /// Make the checks that come before the intent.
    Check,
    /// Post the intent.
    PostIntent,
    /// Look for the own leaf under a checkpoint that others have cosigned.
    FindLeaf,
    /// Write down what must be on the disk before anything leaves, and carry the order out.
    Seal {
        /// The order, which is spent by it.
        order: Box<ReleaseOrder>,
        /// Its records.
        count: u32,
    },
    /// Send the next partial that the leader lacks.
    Send,
    /// Wake it again in a moment.
    WakeSoon,
    /// Have the refusal logged, and say so.
    Refuse(ReleaseRefusal),
    /// Say something, once.
    Say(ReleaseNews),
}

/// What is worth a line in the member's own log.
#[derive(Debug)]
pub enum ReleaseNews {
    /// It waits: this day's budget has no room for it.
    OverBudget(ReleaseRefusal),
    /// It waits for sessions that others have to re-supply.
    Unsupplied,
    /// What was released before is not sent again.
    NotSentAgain(ReleaseRefusal),
    /// What is sealed for it will never be sent.
    Withheld(ReleaseRefusal),
}

/// The next state, and what the driver is to do. Without a state there is nothing to keep of the request.
pub type Next<Fetched> = (Option<ReleaseState<Fetched>>, Option<ReleaseAction>);

impl RequestEnd {
    /// What the log says of a request.
    pub fn of(history: Option<&RequestHistory>) -> Option<Self> {
        match history? {
            history if history.delivery().is_some() => Some(Self::Acknowledged),
            history if history.recall().is_some() => Some(Self::Recalled),
            _ => None,
        }
    }
}

impl<Fetched: Default> Default for ReleaseState<Fetched> {
    /// A release that is to be checked.
    fn default() -> Self {
        Self::Due(DueRelease::default())
    }
}

impl<Fetched: Default> ReleaseState<Fetched> {
    /// What follows from an event.
    pub fn on(self, event: ReleaseEvent) -> Next<Fetched> {
        match self {
            Self::Foreseen(fetched) => match event {
                ReleaseEvent::Approved => {
                    let due = DueRelease {
                        fetched,
                        ..DueRelease::default()
                    };
                    (Some(Self::Due(due)), None)
                }
                // The leader had the time to name it.
                ReleaseEvent::Woken { .. } | ReleaseEvent::LeaderChanged { .. } => (None, None),
                _ => (Some(Self::Foreseen(fetched)), None),
            },
            Self::Due(due) => due.on(event),
            Self::Intended(intended) => intended.on(event),
            Self::Sealing(sealing) => sealing.on(event),
            Self::Sealed(outbox) => outbox.on(event),
            Self::Delivered(outbox) => outbox.delivered(event),
            Self::Refused => match event {
                ReleaseEvent::LeaderChanged { is_over, .. } => {
                    ((!is_over).then(Self::default), None)
                }
                // It may have been refused because of that decision.
                ReleaseEvent::TakenBack => (Some(Self::default()), None),
                _ => (Some(Self::Refused), None),
            },
        }
    }

    /// What is fetched for the checks, while there are any to come.
    pub fn fetched(&self) -> Option<&Fetched> {
        match self {
            Self::Foreseen(fetched) => Some(fetched),
            Self::Due(due) => Some(&due.fetched),
            _ => None,
        }
    }

    /// The same, to add to it.
    pub fn fetched_mut(&mut self) -> Option<&mut Fetched> {
        match self {
            Self::Foreseen(fetched) => Some(fetched),
            Self::Due(due) => Some(&mut due.fetched),
            _ => None,
        }
    }

    /// What has passed all checks, while its intent is on its way.
    pub fn approvable(&self) -> Option<&Approvable> {
        match self {
            Self::Intended(intended) => Some(&intended.approvable),
            _ => None,
        }
    }

    /// Whether it waits until this day's budget has room.
    pub fn is_over_budget(&self) -> bool {
        match self {
            Self::Due(due) => due.said.is_over_budget,
            Self::Intended(intended) => intended.is_over_budget,
            _ => false,
        }
    }

    /// Whether it waits until old sessions are re-supplied.
    pub fn is_unsupplied(&self) -> bool {
        matches!(self, Self::Due(due) if due.said.is_unsupplied)
    }

    /// Whether the next of its partials is to be sent, once what has come of the log meanwhile is folded: a large release takes
    /// longer to leave than a recall to come.
    pub fn is_under_way(&self) -> bool {
        matches!(self, Self::Sealed(outbox) if outbox.is_under_way)
    }

    /// Whether what is sealed for it is too old to be sent again.
    pub fn is_over(&self, now: Timestamp) -> bool {
        match self {
            Self::Sealed(outbox) | Self::Delivered(outbox) => outbox.sealed.is_over(now),
            _ => false,
        }
    }

    /// Whether the leader did not take a partial of it.
    pub fn is_refused_by_leader(&self) -> bool {
        matches!(self, Self::Sealed(outbox) if outbox.refused_at.is_some())
    }
}

impl<Fetched: Default> DueRelease<Fetched> {
    fn on(mut self, event: ReleaseEvent) -> Next<Fetched> {
        let action = match event {
            ReleaseEvent::Woken {
                end: Some(RequestEnd::Acknowledged),
                ..
            } => return (None, None),
            ReleaseEvent::LeaderChanged {
                is_over,
                is_doubtful,
            } => {
                let is_kept = !is_over && !is_doubtful;
                return (is_kept.then(|| Self::again(self.said)), None);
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
            } => return self.refused(refusal, sizes, is_released),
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
                let was_said = std::mem::replace(&mut self.said.is_unsupplied, true);
                (!was_said).then_some(ReleaseAction::Say(ReleaseNews::Unsupplied))
            }
            _ => None,
        };
        (Some(ReleaseState::Due(self)), action)
    }

    /// The same release, to be checked from the beginning.
    fn again(said: ReportedDelays) -> ReleaseState<Fetched> {
        ReleaseState::Due(Self {
            said,
            ..Self::default()
        })
    }

    /// A check before the intent has failed.
    fn refused(
        mut self,
        refusal: ReleaseRefusal,
        sizes: LogSizes,
        is_released: bool,
    ) -> Next<Fetched> {
        let is_final = self.refused_early.is_final(&refusal, sizes);
        self.follow_refusal(refusal, is_final, is_released)
    }

    /// What is not final is waited for. What was released before has left: that it is not sent once more nobody has to be
    /// told.
    fn follow_refusal(
        mut self,
        refusal: ReleaseRefusal,
        is_final: bool,
        is_released: bool,
    ) -> Next<Fetched> {
        let was_over_budget = self.said.is_over_budget;
        self.said.is_over_budget = refusal.is_over_budget();
        if !is_final {
            let is_news = refusal.is_over_budget() && !was_over_budget;
            let news = is_news.then_some(ReleaseNews::OverBudget(refusal));
            return (Some(ReleaseState::Due(self)), news.map(ReleaseAction::Say));
        }
        let action = match is_released {
            true => ReleaseAction::Say(ReleaseNews::NotSentAgain(refusal)),
            false => ReleaseAction::Refuse(refusal),
        };
        (Some(ReleaseState::Refused), Some(action))
    }

    /// This day's budget has room for it after all.
    pub fn note_room(&mut self) {
        self.said.is_over_budget = false;
    }

    /// Whether voters have frozen different lists for it.
    pub fn is_disputed(&self) -> bool {
        self.said.is_disputed
    }

    /// Notes that they have; says whether that is new.
    pub fn note_dispute(&mut self) -> bool {
        !std::mem::replace(&mut self.said.is_disputed, true)
    }
}

impl ProvisionalRefusal {
    /// Whether a check that fails has failed for good: it cannot pass later, and its refusal rests on nothing but what others
    /// have cosigned. Checks also read what this member has folded since, such as a recall, and one voter alone could have it
    /// fold that. A log that grows all the time does not put the refusal off: while the same check fails, the first time counts.
    fn is_final(&mut self, refusal: &ReleaseRefusal, sizes: LogSizes) -> bool {
        if refusal.may_pass_later() {
            return false;
        }
        let first = match self.0.as_deref().filter(|(_, known)| known == refusal) {
            Some((first, _)) => *first,
            None => {
                self.0 = Some(Box::new((sizes.folded, refusal.clone())));
                sizes.folded
            }
        };
        first <= sizes.cosigned
    }

    /// A check has failed after the intent was posted. Nothing of this release has left yet.
    fn refuse_late<Fetched: Default>(
        mut self,
        said: ReportedDelays,
        refusal: ReleaseRefusal,
        sizes: LogSizes,
    ) -> Next<Fetched> {
        let is_final = self.is_final(&refusal, sizes);
        self.checked_again(said)
            .follow_refusal(refusal, is_final, false)
    }

    /// The same release, to be checked from the beginning.
    fn checked_again<Fetched: Default>(self, said: ReportedDelays) -> DueRelease<Fetched> {
        DueRelease {
            said,
            refused_late: self,
            ..DueRelease::default()
        }
    }
}

impl IntendedRelease {
    fn on<Fetched: Default>(mut self, event: ReleaseEvent) -> Next<Fetched> {
        let said = ReportedDelays {
            is_over_budget: self.is_over_budget,
            ..ReportedDelays::default()
        };
        let due = |refused: ProvisionalRefusal| ReleaseState::Due(refused.checked_again(said));
        match event {
            ReleaseEvent::Woken { .. } | ReleaseEvent::IntentPosted => (
                Some(ReleaseState::Intended(self)),
                Some(ReleaseAction::FindLeaf),
            ),
            ReleaseEvent::Logged { logged, sizes } => {
                // At most as many as a selection has.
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
                    Err(mismatch) => self.refused_late.refuse_late(said, mismatch.into(), sizes),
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
                refusal => self.refused_late.refuse_late(said, refusal, sizes),
            },
            ReleaseEvent::IntentRefused | ReleaseEvent::Interrupted => {
                (Some(due(self.refused_late)), None)
            }
            // What was refused may rest on what is no more.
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
    fn on<Fetched: Default>(self, event: ReleaseEvent) -> Next<Fetched> {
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
            // The order is spent.
            _ => (Some(ReleaseState::default()), None),
        }
    }
}

impl Outbox {
    /// Its partials, if they may leave now. `register` is the current digest of this member's register of authorities.
    ///
    /// # Errors
    /// What the log says against it; or [`ReleaseLoggedRefusal::Outdated`] if people have changed the register, so that
    /// everything is checked anew.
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

    fn on<Fetched: Default>(mut self, event: ReleaseEvent) -> Next<Fetched> {
        let action = match event {
            ReleaseEvent::Woken { end: Some(_), .. } => return (None, None),
            ReleaseEvent::Woken { at, .. } => {
                let rests = |refused| at.saturating_duration_since(refused) < SEND_AGAIN;
                let rests = self.refused_at.is_some_and(rests);
                (!rests).then_some(ReleaseAction::Send)
            }
            ReleaseEvent::HeldBack(refusal) => {
                if let ReleaseRefusal::Logged(ReleaseLoggedRefusal::Outdated) = refusal {
                    return (Some(ReleaseState::default()), Some(ReleaseAction::Check));
                }
                if !refusal.may_pass_later() {
                    let news = ReleaseNews::Withheld(refusal);
                    return (None, Some(ReleaseAction::Say(news)));
                }
                // The log will say when.
                (self.refused_at, self.is_under_way) = (None, false);
                None
            }
            ReleaseEvent::Sent { taken, refused_at } => {
                (self.taken, self.refused_at) = (taken, refused_at);
                self.is_under_way = refused_at.is_none() && taken < self.sealed.count();
                if refused_at.is_none() && !self.is_under_way {
                    return (Some(ReleaseState::Delivered(self)), None);
                }
                None
            }
            ReleaseEvent::LeaderChanged { is_over, .. } => return self.handed_over(is_over),
            ReleaseEvent::Destroyed(what) if self.rests_on(what) => {
                return (Some(ReleaseState::default()), None);
            }
            ReleaseEvent::TakenBack => return (Some(ReleaseState::default()), None),
            _ => None,
        };
        (Some(ReleaseState::Sealed(self)), action)
    }

    /// What is delivered is kept for the next leader, until the request has ended or its time is over.
    fn delivered<Fetched: Default>(self, event: ReleaseEvent) -> Next<Fetched> {
        let state = match event {
            ReleaseEvent::Woken { end, now, .. } if end.is_some() || self.sealed.is_over(now) => {
                return (None, None);
            }
            ReleaseEvent::LeaderChanged { is_over, .. } => return self.handed_over(is_over),
            ReleaseEvent::Approved => return self.handed_over(false),
            ReleaseEvent::Destroyed(what) if self.rests_on(what) => ReleaseState::default(),
            ReleaseEvent::TakenBack => ReleaseState::default(),
            _ => ReleaseState::Delivered(self),
        };
        (Some(state), None)
    }

    /// A new leader's spool is empty, as is one whose clock was ahead: everything is sent again.
    fn handed_over<Fetched>(self, is_over: bool) -> Next<Fetched> {
        let all = Self {
            taken: 0,
            refused_at: None,
            is_under_way: false,
            ..self
        };
        ((!is_over).then_some(ReleaseState::Sealed(all)), None)
    }

    fn rests_on(&self, what: Destroyed) -> bool {
        match what {
            Destroyed::Period(kid) => self.sealed.rests_on(kid),
            Destroyed::Capsules(place) => self.sealed.rests_on_capsules(place),
            Destroyed::Log => false,
        }
    }
}
