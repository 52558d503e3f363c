//! A request also selects the phone number that was in force when its window began. These tests
//! check that vaults cannot use this rule to release an older number.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::extensions::{CarryRules, RequestProperties};
use bailiwick_envelope::index::{
    BucketEntry, IndexedRecord, PeriodIndex, ShownRecord, ShownSubject, bucket_leaf,
};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
use bailiwick_types::{Category, Digest, Minute, Role};

use super::world::{Case, NOON, SecondVoter, World, name, seat, subject};
use crate::checks::{
    ConfirmationRefusal, DoubtfulRecords, IndexRefusal, LabelRefusal, ListComparison,
};
use crate::refusal::ReleaseRefusal;
use crate::subjects::SubjectRefusal;

/// The time of one of subject 1's records, in minutes before noon, as are the next three constants.
/// The request's window is the last 120 minutes.
const OLD_NUMBER: u32 = 9000;
const NUMBER_IN_FORCE: u32 = 5000;
const OLD_ADDRESS: u32 = 4000;
const NEW_NUMBER: u32 = 60;

fn minute_before_noon(before_noon: u32) -> Minute {
    Minute(NOON.minute().0 - before_noon)
}

fn world() -> World {
    let mut world = World::without_records();
    let records = [
        (0, OLD_NUMBER),
        (0, NUMBER_IN_FORCE),
        (1, OLD_ADDRESS),
        (0, NEW_NUMBER),
    ];
    world.write(&records.map(|(kind, before)| (1, kind, minute_before_noon(before).0)));
    // By now the records have reached every honest vault.
    world.now = NOON.plus(Duration::from_mins(2));
    world
}

fn case_listing_minutes(world: &World, minutes: &[u32]) -> Case {
    let is_listed = |label: &Label| {
        minutes
            .iter()
            .any(|listed| minute_before_noon(*listed) == label.minute)
    };
    world.case_selecting(&world.request(1), is_listed)
}

/// Logs a selection of the records at these times, and has both committees approve it.
fn approved_case(world: &mut World, minutes: &[u32]) -> Case {
    let case = case_listing_minutes(world, minutes);
    world.submit_case(&case);
    world.approve_by_quorums(&case);
    case
}

fn release_refusal(world: &mut World, case: &Case) -> Option<ReleaseRefusal> {
    world.run_checks(case, seat(Role::Workflow, 1)).err()
}

#[test]
fn the_number_in_force_is_released_but_no_other_record_from_before_the_window() {
    for (minutes, outside) in [
        (&[NUMBER_IN_FORCE, NEW_NUMBER][..], None),
        // Vaults of earlier releases froze lists like this one.
        (&[NEW_NUMBER], None),
        (&[OLD_NUMBER, NUMBER_IN_FORCE, NEW_NUMBER], Some(1)),
        (&[OLD_ADDRESS, NEW_NUMBER], Some(0)),
    ] {
        let mut world = world();
        let case = approved_case(&mut world, minutes);
        let expected = outside.map(|index| LabelRefusal::OutOfScope { index }.into());
        assert_eq!(release_refusal(&mut world, &case), expected, "{minutes:?}");
    }
}

#[test]
fn a_number_is_released_if_only_a_thief_may_have_replaced_it() {
    for (stolen, is_released) in [(Sender::Backend, true), (Sender::Edge, false)] {
        let mut world = world();
        let theft = Theft::new(stolen, name("stolen-1"), NOON);
        world
            .doubtful
            .add_thefts(vec![DeclaredTheft::new(theft, world.now)]);
        let case = approved_case(&mut world, &[OLD_NUMBER, NUMBER_IN_FORCE, NEW_NUMBER]);
        assert_eq!(release_refusal(&mut world, &case).is_none(), is_released);
    }
}

#[test]
fn a_number_is_released_if_it_was_replaced_only_after_the_order() {
    let mut world = world();
    let case = approved_case(&mut world, &[NUMBER_IN_FORCE]);
    world.sync();

    let (subjects, _) = world.assemble_case(&case, seat(Role::Workflow, 1)).unwrap();
    let stated = |issued_at, has_findings| {
        let mut rules = CarryRules::default();
        (rules.ended_late, rules.issued_at) = (vec![subject(1)], issued_at);
        let mut properties = RequestProperties::under_keys(1);
        properties.has_findings = has_findings;
        let mut request = case.request.clone();
        let list = properties.bind_with_rules(&mut request, [1; 32], &rules);
        DoubtfulRecords::verify(&subjects, &request, list.as_ref())
    };

    assert_eq!(
        stated(NOON, false).err(),
        Some(SubjectRefusal::FindingsNotStated)
    );

    // The records were sealed at noon.
    for (issued_at, is_released) in [(NOON.minus(Duration::from_secs(1)), true), (NOON, false)] {
        let mut world = self::world();
        world.doubtful = stated(issued_at, true).unwrap();
        let case = approved_case(&mut world, &[OLD_NUMBER, NUMBER_IN_FORCE, NEW_NUMBER]);
        assert_eq!(release_refusal(&mut world, &case).is_none(), is_released);
    }
}

/// Attack: the leader selects the number before the one in force. Each label is valid by itself.
#[test]
fn a_voter_that_shows_the_later_number_stops_the_release_of_the_earlier_one() {
    let mut world = world();
    let honest = case_listing_minutes(&world, &[NUMBER_IN_FORCE, NEW_NUMBER]);
    let logged = approved_case(&mut world, &[OLD_NUMBER, NEW_NUMBER]);

    world.second_voter = SecondVoter::Silent;
    let alone = release_refusal(&mut world, &logged);
    assert_matches!(
        alone,
        Some(ReleaseRefusal::Confirmation(
            ConfirmationRefusal::TooFew { .. }
        ))
    );

    world.second_voter = SecondVoter::Outvoted(honest.selection.id());
    world.second_vault_page = Some(honest.pages[0].clone());
    let omitted = ConfirmationRefusal::Omitted {
        voter: name("vault-2"),
        partition: 0,
    };
    assert_eq!(
        release_refusal(&mut world, &logged),
        Some(ReleaseRefusal::Confirmation(omitted))
    );
}

/// Attack: one vault shows the earlier number as omitted, to block the release of the correct one.
#[test]
fn an_earlier_number_is_not_missing_from_the_list() {
    let mut world = world();
    let logged = approved_case(&mut world, &[NUMBER_IN_FORCE, NEW_NUMBER]);
    let lie = case_listing_minutes(&world, &[OLD_NUMBER, NEW_NUMBER]);
    let compared = world
        .listed_records(&logged)
        .compare(Some(&lie.pages[0]), Duration::ZERO);
    assert_eq!(compared, ListComparison::Unfinished);
}

/// Attack: all vaults select the earlier number. The logged index has the number that replaced it.
#[test]
fn the_index_shows_that_the_listed_number_had_ended() {
    for (carried, is_refused) in [(OLD_NUMBER, true), (NUMBER_IN_FORCE, false)] {
        let mut world = world();
        let indexed = |label: &Label| IndexedRecord {
            minute: label.minute,
            sid: label.sid,
            block: label.block,
            index: label.index,
        };
        let records: Vec<_> = case_listing_minutes(&world, &[OLD_NUMBER, NUMBER_IN_FORCE]).pages[0]
            .records
            .iter()
            .map(|record| indexed(&record.label))
            .collect();

        let mut index = PeriodIndex {
            kid: world.header.body.kid,
            category: Category::Phone,
            from: Minute(0),
            to: minute_before_noon(1000),
            until: NOON.plus(Duration::from_hours(24)),
            records: 2,
            depth: 0,
            root: Digest::default(),
        };

        let entries: Vec<_> = records.iter().map(IndexedRecord::entry).collect();
        let bucket = vec![BucketEntry::new(
            index.subject(subject(1)).owner(),
            &entries,
        )];
        index.root = Digest(bucket_leaf(&bucket));
        world.log_leaf(LeafContent::PeriodIndex(index));
        world.indexed = vec![ShownSubject {
            bucket,
            proof: Vec::new(),
            records: records.into_iter().map(ShownRecord::Kept).collect(),
            erasures: Vec::new(),
        }];

        let logged = approved_case(&mut world, &[carried, NEW_NUMBER]);
        let omitted = ReleaseRefusal::Index(IndexRefusal::Omitted {
            kid: index.kid,
            minute: minute_before_noon(NUMBER_IN_FORCE),
        });
        assert_eq!(
            release_refusal(&mut world, &logged),
            is_refused.then_some(omitted)
        );
    }
}
