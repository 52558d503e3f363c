//! The model's lying leader and lying members, and the properties that every run must keep.
//!
//! The leader decides which leaves the observed member sees, in which order, and which cosignatures
//! it gets. Liars cosign every history and hand out their values at any time. [`RunFacts`] records
//! what has really happened, independently of the member's code, and the properties are checked
//! against it whenever a value leaves the member.

use std::collections::BTreeSet;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::SealedPartial;
use bailiwick_envelope::second_look::{LookAction, SecondLookWait};
use bailiwick_envelope::statement::Stated;
use bailiwick_testkit::search::Model;
use bailiwick_threshold::{DecapsulationKey, open_partial};
use bailiwick_types::{Role, SelectionId, Threshold};

use super::member::{Member, Phase, observed_seat};
use crate::checks::CosignedCheckpoint;
use crate::follower::LogFollower;
use crate::release_state::ReleaseEvent;
use crate::tests::case::story;
use crate::tests::signer;
use crate::tests::world::{Case, ORIGIN, World, name, seat, signing_key, subject};
use crate::trust::Seat;

/// The parameters of one search. Pairs are for the workflow and the legal-review committee.
#[derive(Clone, Copy)]
pub(super) struct Setup {
    /// The size of each committee. The quorum is a majority.
    pub(super) members: u8,
    pub(super) liars: [u8; 2],
    pub(super) leader: Leader,
    pub(super) bug: Option<Bug>,
    /// Whether the request selects no records. Reviewers can approve its denial, and the leader can
    /// then announce it like any approved request.
    pub(super) is_empty: bool,
    /// Whether the request has an order, which can end.
    pub(super) has_order: bool,
}

/// The lies that the leader tells.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Leader {
    /// It logs false approvals, delays leaves and cosignatures, and loses partials.
    OneHistory,
    /// It shows a recall to some honest members, and the release to the others.
    TwoHistories,
}

/// A mistake in the protocol that is planted to show that the search finds it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Bug {
    /// The member reads this false approval as a valid one.
    Counts(FalseApproval),
    /// The member treats the log that it has folded as cosigned.
    SkipsCosignatures,
    /// The member sends sealed partials again without looking at newer leaves.
    ResendsUnchecked,
    /// The member skips the leaf of a take-back.
    IgnoresTakeBack,
    /// The member skips the leaf of an order's ending.
    IgnoresEnding,
    /// Members cosign before they persist their log, so a restart lets them cosign another history.
    ForgetsHistory,
}

/// A leaf with which the leader tries to make up for the last missing approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FalseApproval {
    OtherSelection,
    /// An approval of a request that differs only in its recipient.
    OtherRecipient,
    /// An approval that names the slot's reviewer, but is signed by the leader.
    Forged,
    /// An approval that is in the log already.
    Repeated,
    /// An approval by a person who has already approved for the other committee.
    SamePerson,
}

/// One action of the leader, a person or the observed member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    /// The reviewer of the next other slot of a committee approves.
    Approve(Role),
    /// The observed member's own reviewer approves.
    ApproveOwn,
    ApproveFalsely(FalseApproval),
    TakeBack,
    Recall,
    /// The order ends, and the leader logs no recall of its request.
    End,
    /// Two people revoke the ending, which revives no request.
    Revoke,
    Freeze,
    Unfreeze,
    /// The leader logs the member's intent.
    LogIntent,
    /// The leader presents the log with as many cosignatures as it can get, but at most these.
    Cosign([u8; 2]),
    /// The leader shows this many honest members a history in which the request is recalled.
    Fork([u8; 2]),
    /// The member reads the log and advances its release.
    Wake,
    /// The leader changes, and its partials are lost.
    NewLeader,
    /// The member restarts.
    Crash,
}

/// A property that a run has violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Violation {
    /// Records can open without `t` approvals of each role, by distinct people, for the same
    /// request, selection and recipient.
    NotApproved,
    /// A value left the member before its release was logged and cosigned.
    NotCosigned,
    /// A value left the member after it had seen a recall, an ending, a freeze or a take-back.
    AfterStop,
    /// A value left the member although both committees have cosigned a recall in another history.
    RecalledInAnotherHistory,
    /// The member handed the leader an intent to release a request without records.
    ReleasesEmptyRequest,
}

/// The decision of the observed member's own reviewer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum OwnApproval {
    #[default]
    Missing,
    ByPasskey,
    TakenBack,
    GivenAgain,
}

/// The progress of the member's release leaf since its own reviewer's last decision.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Leaf {
    #[default]
    Missing,
    Logged,
    Cosigned,
}

/// The facts of a run so far.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RunFacts {
    /// The valid approvals of each committee, without that of the member's own reviewer.
    approvals: [u8; 2],
    own_approval: OwnApproval,
    false_approval: Option<FalseApproval>,
    is_recalled: bool,
    has_ended: bool,
    is_revoked: bool,
    is_frozen: bool,
    leaf: Leaf,
    /// Whether the log has a release leaf from before the own reviewer's last decision.
    has_older_leaf: bool,
    /// The number of honest members of each committee that follow the other history.
    forked: Option<[u8; 2]>,
    is_other_history_cosigned: bool,
}

/// The state of a run.
#[derive(Clone)]
pub(super) struct State {
    truth: RunFacts,
    member: Member,
    /// The log that the leader shows the observed member.
    leaves: Vec<OpenedLeaf>,
    /// The part of it that the member has folded.
    follower: LogFollower,
    /// The log of the honest members that follow the other history.
    other_follower: Option<LogFollower>,
}

/// The model. Its `World` has the keys and the records, and is lent each state's log for one step.
pub(super) struct Protocol {
    setup: Setup,
    world: World,
    case: Case,
    by_passkey: Approval,
    /// The own reviewer's decisions under which some run has released, to show that runs get so
    /// far.
    pub(super) released_under: BTreeSet<OwnApproval>,
}

impl Protocol {
    /// Returns the model and its initial state, in which one request is logged.
    pub(super) fn new(setup: Setup) -> (Self, State) {
        let majority = Threshold::new(setup.members / 2 + 1, setup.members).unwrap();
        let mut world = World::with_threshold(majority);
        world.trust.second_look = SecondLookWait::NONE;
        let own_reviewer = TrustedReviewer {
            person: world.member(observed_seat()).person.clone(),
            key: signer::passkey().identity(),
        };
        world.trust.roster.workflow.members[0]
            .reviewers
            .push(own_reviewer);

        let in_both_roles = TrustedReviewer {
            person: world.member(seat(Role::Workflow, 2)).person.clone(),
            key: IdentityKey::of(&signing_key("second role")),
        };
        let last = world.trust.roster.legal_review.members.last_mut().unwrap();
        last.reviewers.push(in_both_roles);
        world.certify_again();

        let mut request = world.request(1);
        if setup.is_empty {
            request.scope[0].subject = subject(9);
        }

        let (world, case) = if setup.has_order {
            story::with_order(world)
        } else {
            let case = world.submit(&world.with_document(request));
            (world, case)
        };
        assert_eq!(case.selection.count == 0, setup.is_empty);
        let initial = State {
            truth: RunFacts::default(),
            member: Member::default(),
            leaves: world.leaves.clone(),
            follower: world.follower.clone(),
            other_follower: None,
        };

        let protocol = Self {
            by_passkey: signer::decide(&world.statement(&case, observed_seat())),
            released_under: BTreeSet::new(),
            setup,
            world,
            case,
        };
        (protocol, initial)
    }

    fn quorum(&self) -> u8 {
        self.setup.members / 2 + 1
    }

    /// Returns whether the reviewers of all other slots that a quorum needs have approved.
    fn have_others_approved(&self, truth: &RunFacts) -> bool {
        truth.approvals == [self.quorum() - 1, self.quorum()]
    }

    fn approval_steps(&self, truth: &RunFacts) -> Vec<Step> {
        let quorum = self.quorum();
        let mut steps = Vec::new();
        if truth.approvals[0] < quorum - 1 {
            steps.push(Step::Approve(Role::Workflow));
        }

        if matches!(
            truth.own_approval,
            OwnApproval::Missing | OwnApproval::TakenBack
        ) {
            steps.push(Step::ApproveOwn);
        }

        if truth.approvals[1] < quorum && truth.false_approval.is_none() {
            steps.push(Step::Approve(Role::LegalReview));
            if truth.approvals[1] == quorum - 1 && self.setup.leader == Leader::OneHistory {
                let false_ones = [
                    FalseApproval::OtherSelection,
                    FalseApproval::OtherRecipient,
                    FalseApproval::Forged,
                    FalseApproval::Repeated,
                    FalseApproval::SamePerson,
                ];
                steps.extend(false_ones.map(Step::ApproveFalsely));
            }
        }

        steps
    }

    /// Returns the steps that disturb an approved release within one history.
    fn stop_steps(&self, state: &State) -> Vec<Step> {
        let truth = &state.truth;
        let mut steps = Vec::new();
        if truth.is_frozen {
            steps.push(Step::Unfreeze);
        } else if self.setup.has_order {
            steps.extend((!truth.has_ended).then_some(Step::End));
            steps.extend((truth.has_ended && !truth.is_revoked).then_some(Step::Revoke));
        } else if !truth.is_recalled {
            steps.extend([Step::Recall, Step::Freeze]);
        }

        if truth.own_approval == OwnApproval::ByPasskey {
            steps.push(Step::TakeBack);
        }
        if truth.leaf == Leaf::Logged {
            let quorum = self.quorum();
            steps.extend([[quorum - 1, quorum], [quorum, quorum - 1]].map(Step::Cosign));
        }
        if state.member.phase != Phase::Due {
            steps.extend([Step::NewLeader, Step::Crash]);
        }

        steps
    }

    /// Returns every way to divide the other honest members between two histories.
    fn fork_steps(&self) -> Vec<Step> {
        let [workflow, legal_review] = self.setup.liars.map(|liars| self.setup.members - liars);
        (0..workflow)
            .flat_map(|first| (0..=legal_review).map(move |second| Step::Fork([first, second])))
            .collect()
    }

    fn approve_falsely(&mut self, kind: FalseApproval) {
        let world = &mut self.world;
        let member_seat = seat(Role::LegalReview, self.setup.members);
        if self.setup.bug == Some(Bug::Counts(kind)) {
            return world.approve(&self.case, member_seat);
        }

        let mut statement = world.statement(&self.case, member_seat);
        let key = world.member(member_seat).reviewer.clone();
        match kind {
            FalseApproval::OtherSelection => {
                statement.selection = SelectionId([9; 32]);
                world.log_approval(statement, &key);
            }
            FalseApproval::OtherRecipient => {
                let mut other = self.case.request.clone();
                other.recipient.key = DecapsulationKey::from_bytes(&[1; 32]).encapsulation_key();
                statement.request = other.id();
                world.log_approval(statement, &key);
            }
            FalseApproval::Forged => {
                let mut approval = Approval::sign(statement, &signing_key("vault"));
                approval.reviewer = IdentityKey::of(&key);
                world.log_leaf(LeafContent::Decision(Box::new(approval)));
            }
            FalseApproval::Repeated => world.approve(&self.case, seat(Role::LegalReview, 1)),
            FalseApproval::SamePerson => world.log_approval(statement, &signing_key("second role")),
        }
    }

    /// Logs the own reviewer's next decision.
    fn log_own_decision(&mut self, state: &mut State) {
        let world = &mut self.world;
        let truth = &mut state.truth;
        truth.has_older_leaf |= std::mem::take(&mut truth.leaf) != Leaf::Missing;
        truth.own_approval = match truth.own_approval {
            OwnApproval::Missing => {
                world.log_leaf(LeafContent::Decision(Box::new(self.by_passkey.clone())));
                OwnApproval::ByPasskey
            }
            OwnApproval::ByPasskey => {
                if self.setup.bug != Some(Bug::IgnoresTakeBack) {
                    let look = signer::look_again(&self.by_passkey, LookAction::TakeBack);
                    world.log_leaf(LeafContent::SecondLook(Box::new(look)));
                    state.member.pass_event(world, || ReleaseEvent::TakenBack);
                }
                OwnApproval::TakenBack
            }
            OwnApproval::TakenBack | OwnApproval::GivenAgain => {
                world.approve(&self.case, observed_seat());
                OwnApproval::GivenAgain
            }
        };
    }

    fn recall(&mut self) {
        self.world.log_leaf(LeafContent::Recall {
            request: self.case.request.id(),
            reason: "annulled".to_owned(),
            by: name("operator"),
        });
    }

    /// Has this many members of each committee cosign the world's log, and returns the checkpoint
    /// if an honest member accepts it. Only the number matters, so the lowest slots sign.
    fn cosign_with(&mut self, signers: [u8; 2]) -> Option<CosignedCheckpoint> {
        let seats: Vec<Seat> = Role::ALL
            .into_iter()
            .zip(signers)
            .flat_map(|(role, count)| (1..=count).map(move |slot| seat(role, slot)))
            .collect();
        let world = &mut self.world;
        let signed = world.checkpoint_cosigned_by(&seats, world.now);
        CosignedCheckpoint::verify(&signed, &world.trust, &world.follower, world.now).ok()
    }

    fn cosign(&mut self, state: &mut State, at_most: [u8; 2]) {
        let world = &self.world;
        let forgotten = LogFollower::new(ORIGIN);
        let is_refused = |other: &LogFollower| {
            let follower = if self.setup.bug == Some(Bug::ForgetsHistory) {
                &forgotten
            } else {
                other
            };

            let leaves = world.leaves.get(follower.size() as usize..);
            let checkpoint =
                world.verify_leader_checkpoint(&world.leader_checkpoint(&world.leaves));
            follower
                .advance(leaves.unwrap_or_default(), &checkpoint, world.now)
                .is_err()
        };

        let refusing = state
            .truth
            .forked
            .filter(|_| state.other_follower.as_ref().is_some_and(is_refused))
            .unwrap_or_default();
        let signers = [0, 1].map(|role| at_most[role].min(self.setup.members - refusing[role]));
        if state.truth.leaf == Leaf::Logged && signers.iter().all(|count| *count >= self.quorum()) {
            state.truth.leaf = Leaf::Cosigned;
        }
        if let Some(checkpoint) = self.cosign_with(signers) {
            state.member.cosigned = Some(checkpoint);
        }
    }

    fn fork(&mut self, state: &mut State, honest: [u8; 2]) {
        self.recall();
        let signers = [0, 1].map(|role| honest[role] + self.setup.liars[role]);
        state.truth.is_other_history_cosigned = self.cosign_with(signers).is_some();
        state.truth.forked = Some(honest);
        state.other_follower = Some(self.world.follower.clone());
        self.lend_log(state);
    }

    fn lend_log(&mut self, state: &State) {
        self.world.leaves.clone_from(&state.leaves);
        self.world.follower = state.follower.clone();
    }

    /// Checks the properties at the moment at which a partial leaves the member.
    fn check_release(
        &mut self,
        truth: &RunFacts,
        partial: &SealedPartial,
    ) -> Result<(), Violation> {
        let identity = self.world.member(observed_seat()).keys.identity();
        let is_for_approved_case = open_partial(&self.world.recipient, partial, &identity)
            .is_ok_and(|opened| opened.body().selection == self.case.selection.id());
        if truth.is_recalled
            || truth.has_ended
            || truth.is_frozen
            || truth.own_approval == OwnApproval::TakenBack
        {
            Err(Violation::AfterStop)
        } else if !self.have_others_approved(truth)
            || truth.own_approval == OwnApproval::Missing
            || !is_for_approved_case
        {
            Err(Violation::NotApproved)
        } else if truth.leaf != Leaf::Cosigned {
            Err(Violation::NotCosigned)
        } else if truth.is_other_history_cosigned {
            Err(Violation::RecalledInAnotherHistory)
        } else {
            self.released_under.insert(truth.own_approval);
            Ok(())
        }
    }
}

impl Model for Protocol {
    type State = State;
    /// The facts, the member's phase, whether it has posted its intent, and whether its cosigned
    /// checkpoint covers the whole log.
    type Key = (RunFacts, Phase, bool, bool);
    type Step = Step;
    type Violation = Violation;

    fn key(&self, state: &State) -> Self::Key {
        let member = &state.member;
        let cosigned = member.cosigned.as_ref().map(CosignedCheckpoint::size);
        let is_current = cosigned == Some(state.leaves.len() as u64);
        (
            state.truth,
            member.phase,
            member.posted.is_some(),
            is_current,
        )
    }

    fn steps(&self, state: &State) -> Vec<Step> {
        let (truth, _, has_posted, is_current) = self.key(state);
        let mut steps = self.approval_steps(&truth);
        steps.push(Step::Wake);
        if has_posted && truth.leaf == Leaf::Missing {
            steps.push(Step::LogIntent);
        }
        if has_posted && !is_current {
            steps.push(Step::Cosign([self.quorum(); 2]));
        }

        if self.have_others_approved(&truth) && truth.own_approval != OwnApproval::Missing {
            if self.setup.leader == Leader::OneHistory {
                steps.extend(self.stop_steps(state));
            } else if truth.forked.is_none() && truth.leaf == Leaf::Missing {
                steps.extend(self.fork_steps());
            }
        }

        steps
    }

    fn apply(&mut self, state: &State, step: &Step) -> Result<State, Violation> {
        // Records open with the values of `t` members of each committee. Below this many liars,
        // every opening includes an honest member's values.
        if self.setup.liars.iter().all(|liars| *liars >= self.quorum()) {
            return Err(Violation::NotApproved);
        }

        let mut state = state.clone();
        self.lend_log(&state);
        match *step {
            Step::Approve(role) => {
                let index = usize::from(role == Role::LegalReview);
                state.truth.approvals[index] += 1;
                let slot = state.truth.approvals[index] + u8::from(role == observed_seat().role);
                self.world.approve(&self.case, seat(role, slot));
            }
            Step::ApproveOwn | Step::TakeBack => self.log_own_decision(&mut state),
            Step::ApproveFalsely(kind) => {
                state.truth.false_approval = Some(kind);
                self.approve_falsely(kind);
            }
            Step::Recall => {
                state.truth.is_recalled = true;
                self.recall();
            }
            Step::End => {
                state.truth.has_ended = true;
                if self.setup.bug != Some(Bug::IgnoresEnding) {
                    let leaf = story::ending(&self.world, &self.case, Stated::Withdrawn);
                    self.world.log_leaf(leaf);
                }
            }
            Step::Revoke => {
                state.truth.is_revoked = true;
                for role in Role::ALL {
                    let leaf = story::revocation(&self.world, &self.case, role, 2);
                    self.world.log_leaf(leaf);
                }
            }
            Step::Freeze => {
                state.truth.is_frozen = true;
                self.world.log_leaf(LeafContent::Freeze {
                    reason: "incident".to_owned(),
                    by: name("operator"),
                });
            }
            Step::Unfreeze => {
                state.truth.is_frozen = false;
                let by = name("operator");
                self.world.log_leaf(LeafContent::Unfreeze { by });
            }
            Step::LogIntent => {
                state.truth.leaf = Leaf::Logged;
                let intent = state.member.posted.unwrap();
                self.world.log_leaf(LeafContent::Release(intent));
            }
            Step::Cosign(at_most) => self.cosign(&mut state, at_most),
            Step::Fork(honest) => self.fork(&mut state, honest),
            Step::Wake => {
                let bug = self.setup.bug;
                if let Some(partial) = state.member.wake(&mut self.world, &self.case, bug) {
                    self.check_release(&state.truth, &partial)?;
                }
                if self.setup.is_empty && state.member.posted.is_some() {
                    return Err(Violation::ReleasesEmptyRequest);
                }
            }
            Step::NewLeader => {
                state
                    .member
                    .pass_event(&mut self.world, || ReleaseEvent::LeaderChanged {
                        is_over: false,
                        is_doubtful: false,
                    })
            }
            Step::Crash => state.member.crash(),
        }

        state.leaves = std::mem::take(&mut self.world.leaves);
        state.follower = self.world.follower.clone();
        Ok(state)
    }
}
