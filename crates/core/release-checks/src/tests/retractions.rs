//! Tests that a missing record is excused only by the reviewers' signatures, the log and the edge's
//! signed time, whatever the vaults say.

use std::time::Duration;

use bailiwick_envelope::hold::HoldDecision;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::retraction::RetractionPhase::{Final, InEffect, Refused, Undone, Waiting};
use bailiwick_envelope::retraction::{
    AccountHash, RecordFilter, RetractedCount, Retraction, RetractionAction, RetractionPhase,
    RetractionState,
};
use bailiwick_types::{Category, Minute, Role, Timestamp};

use super::confirmed::trust_also;
use super::evidence::{EarlierChecks, approve_all};
use super::indexed::{honest_index, index_refusal, without_an_address};
use super::world::{NOON, SecondVoter, World, france, name, seat, subject};
use crate::checks::{ConfirmationRefusal, IndexRefusal};
use crate::refusal::ReleaseRefusal;

/// Returns a retraction of the records that were stored at noon, which both committees have signed
/// after `change`.
pub(super) fn agreed(world: &World, change: fn(&mut Retraction)) -> RetractionState {
    let filter = RecordFilter::new(NOON, NOON);
    let mut retraction = Retraction::new(france(), filter, "wrong".to_owned(), name("clerk"), NOON);
    change(&mut retraction);
    let statement = retraction.statement(RetractionAction::Agree);
    let mut state = RetractionState::new(retraction, RetractedCount::default());
    state.phase = InEffect;
    for role in Role::ALL {
        let member = world.member(seat(role, 1));
        let decision = HoldDecision::sign(statement, role, member.seat.slot, &member.reviewer);
        state
            .decisions
            .push((decision.into(), member.person.clone()));
    }
    state
}

/// What the vaults do about a retraction, around a selection that lacks one address.
#[derive(Clone, Copy)]
struct Story {
    signed: fn(&mut Retraction),
    shown: fn(&World, &mut RetractionState),
    logged_before: &'static [RetractionPhase],
    logged_after: &'static [RetractionPhase],
}

const HONEST: Story = Story {
    signed: |_| (),
    shown: |_, _| (),
    logged_before: &[Waiting, Waiting, InEffect],
    logged_after: &[],
};

impl Story {
    fn log(world: &mut World, phases: &[RetractionPhase]) {
        let id = world.retractions[0].retraction.id();
        for phase in phases {
            world.log_leaf(phase.leaf(id));
        }
    }

    fn begin(self) -> World {
        let mut world = World::new();
        let mut state = agreed(&world, self.signed);
        (self.shown)(&world, &mut state);
        world.retractions = vec![state];
        Self::log(&mut world, self.logged_before);
        world
    }

    /// Returns whether an approver accepts the selection although a logged index has the record.
    fn passes_the_index(self, forge: fn(&mut World)) -> bool {
        let mut world = self.begin();
        let (index, shown_subject) = honest_index(&world);
        world.log_leaf(LeafContent::PeriodIndex(index));
        world.indexed = vec![shown_subject];
        let lacking = without_an_address(&mut world);
        Self::log(&mut world, self.logged_after);
        forge(&mut world);
        match index_refusal(&mut world, &lacking) {
            None => true,
            Some(IndexRefusal::Omitted { .. }) => false,
            Some(other) => panic!("{other}"),
        }
    }

    /// Returns whether an approver accepts the selection although a third vault shows the record.
    fn passes_a_third_vault(self) -> bool {
        let mut world = self.begin();
        trust_also(&mut world, "vault-3", 33);
        world.now = NOON.plus(Duration::from_mins(2));
        let whole = world.find(&world.request(1));
        let lacking = without_an_address(&mut world);
        Self::log(&mut world, self.logged_after);
        world.second_voter = SecondVoter::Outvoted(whole.selection.id());
        world.second_vault_page = Some(whole.pages[0].clone());
        match world.run_checks(&lacking, seat(Role::Workflow, 1)) {
            Ok(_) => true,
            Err(ReleaseRefusal::Confirmation(ConfirmationRefusal::Omitted { .. })) => false,
            Err(other) => panic!("{other}"),
        }
    }
}

/// Makes the second decision that of another reviewer of the first committee.
fn sign_in_one_committee(world: &World, state: &mut RetractionState) {
    let member = world.member(seat(Role::Workflow, 2));
    let statement = state.retraction.statement(RetractionAction::Agree);
    let decision = HoldDecision::sign(
        statement,
        Role::Workflow,
        member.seat.slot,
        &member.reviewer,
    );
    state.decisions[1].0 = decision.into();
}

/// Makes the second decision one that a key of the vault's own has signed.
fn sign_as_vault(world: &World, state: &mut RetractionState) {
    let statement = state.retraction.statement(RetractionAction::Agree);
    let seat = seat(Role::LegalReview, 1);
    state.decisions[1].0 = HoldDecision::sign(statement, seat.role, seat.slot, &world.edge).into();
}

#[test]
fn a_signed_and_logged_retraction_excuses_a_missing_record() {
    let undone_later = Story {
        logged_after: &[Undone],
        ..HONEST
    };
    let undone_late = Story {
        logged_before: &[Waiting, InEffect, Final],
        ..undone_later
    };
    for story in [HONEST, undone_later, undone_late] {
        assert!(story.passes_the_index(|_| ()));
        assert!(story.passes_a_third_vault());
    }
}

/// Attack: the vaults omit a record, and claim that it is retracted.
#[test]
fn a_vaults_word_for_a_retraction_excuses_nothing() {
    let shown: [fn(&World, &mut RetractionState); 4] = [
        |_, state| state.decisions.truncate(1),
        |_, state| state.retraction.filter.stored_from = Timestamp(0),
        sign_in_one_committee,
        sign_as_vault,
    ];

    let signed: [fn(&mut Retraction); 5] = [
        |it| it.entered_by = name("person-workflow-1"),
        |it| it.filter = RecordFilter::new(Timestamp(0), Timestamp(NOON.0 - 1)),
        |it| it.filter.kinds = [Category::Phone].into(),
        |it| it.filter.from = NOON.minute(),
        |it| it.accounts = [AccountHash::of(&subject(2))].into(),
    ];

    let logs: [[&'static [RetractionPhase]; 2]; 6] = [
        [&[], &[]],
        [&[Waiting], &[InEffect]],
        [&[Waiting, InEffect, Undone], &[]],
        [&[Waiting, InEffect, Final, Undone], &[]],
        [&[Waiting, InEffect, Undone, InEffect], &[]],
        [&[Waiting, Refused, InEffect], &[]],
    ];

    let mut stories = Vec::from(shown.map(|shown| Story { shown, ..HONEST }));
    stories.extend(signed.map(|signed| Story { signed, ..HONEST }));
    stories.extend(logs.map(|[logged_before, logged_after]| Story {
        logged_before,
        logged_after,
        ..HONEST
    }));

    for (number, story) in stories.into_iter().enumerate() {
        assert!(!story.passes_the_index(|_| ()), "story {number}");
        assert!(!story.passes_a_third_vault(), "story {number}");
    }
}

/// Attack: the vaults move a block into the time of a genuine retraction.
#[test]
fn the_time_of_storing_is_the_edges() {
    let earlier = Story {
        signed: |it| it.filter = RecordFilter::new(Timestamp(0), Timestamp(1)),
        ..HONEST
    };
    assert!(!earlier.passes_the_index(|world| {
        for block in &mut world.blocks {
            block.manifest.edge_time = Timestamp(1);
        }
    }));
}

/// The approver does not ask when a record was stored if no time could excuse it.
#[test]
fn a_retraction_of_other_records_is_refused_without_further_evidence() {
    let changes: [fn(&mut Retraction); 2] = [
        |retraction| retraction.filter.kinds = [Category::Phone].into(),
        |retraction| retraction.accounts = [AccountHash::of(&subject(2))].into(),
    ];

    for signed in changes {
        let mut world = Story { signed, ..HONEST }.begin();
        let (index, shown_subject) = honest_index(&world);
        world.log_leaf(LeafContent::PeriodIndex(index));
        let lacking = without_an_address(&mut world);

        let mut verifier =
            EarlierChecks::new(&mut world, &lacking).index_verifier(&world, &lacking);
        let omitted = IndexRefusal::Omitted {
            kid: index.kid,
            minute: Minute(NOON.minute().0 - 55),
        };
        assert_eq!(verifier.verify_page(&[shown_subject]), Err(omitted));
    }
}

#[test]
fn retracted_records_may_be_proven_in_several_pages_if_each_proves_one() {
    let mut world = HONEST.begin();
    let (index, shown_subject) = honest_index(&world);
    world.log_leaf(LeafContent::PeriodIndex(index));

    let request = world.request(1);
    let case = world.case_selecting(&request, |label| {
        request.covers(label) && label.category == Category::Phone
    });
    approve_all(&mut world, &case);

    let mut verifier = EarlierChecks::new(&mut world, &case).index_verifier(&world, &case);
    verifier.verify_page(&[shown_subject]).unwrap();
    let missing = verifier.next_retracted();
    assert_eq!(missing.len(), 2);

    let [first, second] = [0, 1].map(|block| {
        let mut page = case.pages[0].clone();
        page.blocks.retain(|shown| shown.manifest.block == block);
        page
    });
    assert_eq!(verifier.verify_retracted(&first, &world.trust), Ok(()));
    assert_eq!(verifier.next_retracted(), missing[1..]);

    let omitted = IndexRefusal::Omitted {
        kid: index.kid,
        minute: missing[1].minute,
    };
    assert_eq!(
        verifier.verify_retracted(&first, &world.trust),
        Err(omitted)
    );

    assert_eq!(verifier.verify_retracted(&second, &world.trust), Ok(()));
    verifier.finish().unwrap();
}
