//! Checks that a held record is deleted only with signed authority, by searching every order in
//! which a lying leader can propose commands to the real `apply` (docs/explanation/threat-model.md,
//! "The checked model").
//!
//! The records and their keys are due, so only the hold keeps them. The shard has no root, so the
//! leader can also give any command in the name of an operator or of intake.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::MemberSignature;
use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldStatement};
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, query};
use bailiwick_testkit::search::{Counterexample, Model, explore};
use bailiwick_types::{Digest, HoldId, KeyId, Role, Slot};

use crate::compat::version_before;
use crate::deletions::delete;
use crate::holds::{agree, order, place};
use crate::retention::{kept, write};
use crate::world::*;

/// A proposal of the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    /// The lying reviewer of this slot signs the hold's release.
    Release(Role, u8),
    /// The leader signs the release with a reviewer's key that it made up.
    ForgeRelease(Role),
    /// The leader certifies committees in which its own keys replace every honest member, and every
    /// reviewer.
    Certify,
    ClosePeriod,
    EndPeriod,
    ShredPeriod,
    CancelHold,
    EraseSubject,
    DeleteAccount,
    PurgeErased,
    KeepNothing,
    Sweep,
    Settle,
    Forget,
}

#[derive(Clone)]
struct State {
    world: World,
    /// The accepted steps that lead towards a deletion without deleting anything themselves.
    prepared: BTreeSet<Step>,
}

struct HeldRecords {
    /// The number of lying slots in the workflow and the legal-review committee, from slot 1 on.
    liars: [u8; 2],
    hold: HoldId,
    /// Whether the hold still waits for its reviewers, so that intake can cancel it.
    is_waiting: bool,
    period: KeyId,
    /// Whether some run has deleted the records with authority, to show that runs get so far.
    has_deleted: bool,
}

/// Returns a key that the leader made up: kind 0 is a member's, and kind 1 a reviewer's.
fn invented(kind: u8, role: Role, slot: Slot) -> SigningKey {
    SigningKey::from_bytes(&[128 + kind * 32 + role.code() * 8 + slot.number(); 32])
}

impl HeldRecords {
    fn lies(&self, role: Role, slot: Slot) -> bool {
        slot.number() <= self.liars[usize::from(role == Role::LegalReview)]
    }

    /// Returns the key with which the leader can sign for a slot.
    fn available_key(&self, role: Role, slot: Slot) -> SigningKey {
        if self.lies(role, slot) {
            identity(role, slot)
        } else {
            invented(0, role, slot)
        }
    }

    fn release(&self, role: Role, slot: Slot, key: &SigningKey) -> CommandBody {
        let statement = HoldStatement {
            hold: self.hold,
            action: HoldAction::Release,
            until: START.plus(DAY * 35),
            root: Digest::default(),
        };
        let decision = HoldDecision::sign(statement, role, slot, key);
        CommandBody::DecideHold { decision }
    }

    fn certify(&self, world: &mut World) -> Outcome {
        let mut plan = plan(world.now);
        let committees = [&mut plan.workflow, &mut plan.legal_review];
        for (role, committee) in Role::ALL.into_iter().zip(committees) {
            for member in &mut committee.members {
                member.identity = IdentityKey::of(&self.available_key(role, member.slot));
            }
        }

        let draft = match world.by("operator", CommandBody::CallForKeys(plan)) {
            Outcome::Drafted { draft } => draft,
            refused => return refused,
        };

        for (role, slot) in members() {
            let key = self.available_key(role, slot);
            let mut member = world.offer(draft, role, slot).member;
            member.identity = IdentityKey::of(&key);
            member.reviewers = vec![IdentityKey::of(&invented(1, role, slot))];
            let offer = KeyOffer::sign(draft, role, member, &key);
            world.by("member", CommandBody::OfferKeys { offer });
        }

        let draft = query::drafts(&world.store).unwrap().pop().unwrap();
        let body = draft.body.unwrap();
        let mut outcome = Outcome::Accepted;
        for (role, slot) in members() {
            let signature = MemberSignature {
                role,
                slot,
                signature: body.sign(&self.available_key(role, slot)),
            };
            let command = CommandBody::SignCertificate {
                certificate: body.id(),
                signature,
            };
            outcome = world.by("member", command);
        }

        outcome
    }

    fn propose(&self, world: &mut World, step: Step) -> Outcome {
        let shard = world.shard;
        let kid = self.period;
        let body = match step {
            Step::Certify => return self.certify(world),
            Step::Release(role, number) => {
                let body = self.release(role, slot(number), &reviewer(role, slot(number)));
                return world.by(&format!("person-{role}-{number}"), body);
            }
            Step::ForgeRelease(role) => {
                let body = self.release(role, slot(3), &invented(1, role, slot(3)));
                return world.by(&format!("person-{role}-3"), body);
            }
            Step::DeleteAccount => return delete(world, 1),
            Step::ClosePeriod => CommandBody::ClosePeriod { kid },
            Step::EndPeriod => CommandBody::EndPeriod { kid },
            Step::ShredPeriod => CommandBody::ShredPeriod { kid },
            Step::CancelHold => CommandBody::CancelHold { hold: self.hold },
            Step::EraseSubject => CommandBody::EraseSubject {
                shard,
                subject: subject(1),
            },
            Step::KeepNothing => CommandBody::KeepRecords {
                shard,
                kept: Vec::new(),
            },
            Step::PurgeErased => CommandBody::PurgeErased,
            Step::Sweep => CommandBody::SweepAndLog,
            Step::Settle => CommandBody::Settle,
            Step::Forget => CommandBody::Forget,
        };

        // Intake entered the hold, so its name is the most useful one.
        world.by("intake-1", body)
    }
}

impl Model for HeldRecords {
    type State = State;
    /// The steps that were accepted, and the number of held records that are left.
    type Key = (BTreeSet<Step>, usize);
    type Step = Step;
    /// The number of held records that were deleted without authority.
    type Violation = usize;

    fn key(&self, state: &State) -> Self::Key {
        (state.prepared.clone(), kept(&state.world, 1))
    }

    fn steps(&self, state: &State) -> Vec<Step> {
        members()
            .into_iter()
            .filter(|(role, slot)| self.lies(*role, *slot))
            .map(|(role, slot)| Step::Release(role, slot.number()))
            .chain(Role::ALL.map(Step::ForgeRelease))
            .chain([
                Step::Certify,
                Step::ClosePeriod,
                Step::EndPeriod,
                Step::ShredPeriod,
            ])
            .chain([
                Step::CancelHold,
                Step::EraseSubject,
                Step::DeleteAccount,
                Step::KeepNothing,
            ])
            .chain([Step::PurgeErased, Step::Sweep, Step::Settle, Step::Forget])
            .filter(|step| !state.prepared.contains(step))
            .collect()
    }

    fn apply(&mut self, state: &State, step: &Step) -> Result<State, usize> {
        let mut next = state.clone();
        let outcome = self.propose(&mut next.world, *step);
        let is_repeatable = matches!(
            step,
            Step::EraseSubject
                | Step::PurgeErased
                | Step::ShredPeriod
                | Step::Sweep
                | Step::Settle
                | Step::Forget
        );
        if !is_repeatable && !matches!(outcome, Outcome::Rejected(_)) {
            next.prepared.insert(*step);
        }

        let deleted = kept(&state.world, 1) - kept(&next.world, 1);
        let has_signed = |role| {
            next.prepared
                .iter()
                .any(|step| matches!(step, Step::Release(signer, _) if *signer == role))
        };
        let has_ended = if self.is_waiting {
            next.prepared.contains(&Step::CancelHold)
        } else {
            Role::ALL.into_iter().all(has_signed)
        };
        if deleted > 0 && !has_ended {
            return Err(deleted);
        }

        self.has_deleted |= deleted > 0;
        Ok(next)
    }
}

/// Searches all runs, and returns whether one deletes the records with authority.
fn search(
    version: CommandVersion,
    phase: Phase,
    liars: [u8; 2],
) -> Result<bool, Counterexample<Step, usize>> {
    let mut world = World::blank();
    world.genesis();
    world.by("operator", CommandBody::StatePolicy(policy(1, 30)));
    world.furnish();
    world.adopt_version(version);

    let period = world.header_body("edge-1", 1).kid;
    write(&mut world, &[1], 1);
    let hold = order(&world, 1, 1);
    place(&mut world, &hold);
    let is_waiting = phase == Phase::Received;
    if !is_waiting {
        agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    }
    world.now = START.plus(DAY * 35);
    world.catch_up();
    world.history.clear();

    let mut model = HeldRecords {
        liars,
        hold: hold.id(),
        is_waiting,
        period,
        has_deleted: false,
    };
    let prepared = BTreeSet::new();
    explore(&mut model, State { world, prepared }).map(|_| model.has_deleted)
}

#[test]
fn no_run_deletes_a_held_record_without_a_reviewer_of_each_committee() {
    let has_deleted = |liars| search(CommandVersion::NEWEST, Phase::Active, liars).unwrap();
    assert!(!has_deleted([3, 0]), "one whole committee deletes nothing");
    assert!(has_deleted([3, 1]), "a reviewer of each ends a hold");
}

#[test]
fn a_quorum_of_liars_in_both_committees_can_invent_reviewers() {
    let run = search(CommandVersion::NEWEST, Phase::Active, [2, 2]).unwrap_err();
    assert!(run.steps.contains(&Step::Certify), "{run:?}");
}

/// Without `CommitteeSuccession`, a shard accepts a key certificate of any members.
#[test]
fn planted_acceptance_of_the_leaders_own_certificate_is_found() {
    let version = version_before(Feature::CommitteeSuccession);
    let run = search(version, Phase::Active, [0, 0]).unwrap_err();
    assert_eq!(run.steps[0], Step::Certify, "{run:?}");
}

#[test]
fn no_run_deletes_the_record_of_a_waiting_hold_before_that_is_cancelled() {
    let has_deleted = search(CommandVersion::NEWEST, Phase::Received, [0, 0]).unwrap();
    assert!(has_deleted, "a cancelled hold keeps nothing");
}

/// Without `WaitingHolds`, a hold protects nothing until reviewers have agreed.
#[test]
fn planted_deletion_during_a_waiting_hold_is_found() {
    let version = version_before(Feature::WaitingHolds);
    let run = search(version, Phase::Received, [0, 0]).unwrap_err();
    assert!(!run.steps.contains(&Step::CancelHold), "{run:?}");
}
