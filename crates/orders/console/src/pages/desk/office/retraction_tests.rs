//! Tests of what the pages say about retractions, against mock services.

use std::sync::Arc;

use bailiwick_api::desk::{Pending, RetractionCase};
use bailiwick_daemon::clock;
use bailiwick_envelope::retraction::{
    RecordFilter, RetractedCount, Retraction, RetractionPhase, RetractionState,
};
use bailiwick_envelope::retraction_review::{Amount, Protection, RetractionSize};
use bailiwick_envelope::schedule::DAY;

use crate::testing::{World, name};
use crate::words::office::retractions as words;

/// Describes a retraction that took effect this many days ago, and that offers no decision.
fn in_effect(days: u32) -> RetractionCase {
    let at = clock::now().minus(DAY * days);
    let filter = RecordFilter::new(at, at);
    let germany = "DE".parse().expect("a state");
    let retraction = Retraction::new(germany, filter, "a join".to_owned(), name("mila"), at);

    let mut state = RetractionState::new(retraction, RetractedCount::default());
    state.phase = RetractionPhase::InEffect;
    state.effective_at = Some(at);
    RetractionCase::new(&state, clock::now())
}

async fn page(world: &World, case: &RetractionCase) -> String {
    let path = format!("/retractions/DE/{}", case.id);
    world.office.answer(&format!("/v1{path}"), case);
    world.get(&path, &world.cookie()).await.text
}

async fn start_page(world: &World, case: RetractionCase) -> String {
    let mut pending = Pending::default();
    pending.retractions = vec![case];
    world.office.answer("/v1/pending", &pending);
    world.get("/", &world.cookie()).await.text
}

#[tokio::test]
async fn every_reviewers_start_page_has_a_retraction_for_seven_days() {
    let reviewer = World::new();
    let clerk = World::at(&Arc::default());
    for (world, days, is_listed) in [
        (&reviewer, 6, true),
        (&reviewer, 7, false),
        (&clerk, 6, false),
    ] {
        let page = start_page(world, in_effect(days)).await;
        assert_eq!(page.contains(words::TO_NOTICE[0]), is_listed, "{page}");
        assert_eq!(page.contains("/retractions/DE/"), is_listed, "{page}");
    }
}

#[tokio::test]
async fn a_reviewer_sees_an_upper_limit_and_never_a_lower_one() {
    let world = World::new();
    let mut case = in_effect(1);
    case.records = 4711;
    case.has_more = true;
    let shown = page(&world, &case).await;
    assert!(shown.contains(words::NOT_KNOWN[0]), "{shown}");
    assert!(
        !shown.contains(">4711<") && !shown.contains(" 4711"),
        "{shown}"
    );

    case.set_size(RetractionSize::new(
        Amount::AtMost(900_000),
        Amount::Exactly(4712),
    ));
    let shown = page(&world, &case).await;
    assert!(
        shown.contains("at most 900000") && shown.contains(">4712<"),
        "{shown}"
    );
}

#[tokio::test]
async fn a_page_says_that_no_hold_covers_the_records_only_after_a_whole_check() {
    let world = World::new();
    let texts = [
        words::BY_HOLD,
        words::BY_REQUEST,
        words::UNCHECKED,
        words::UNPROTECTED,
    ];
    let mut held = Protection::default();
    held.by_hold = true;
    let mut requested = Protection::default();
    requested.by_request = true;

    for (protection, expected) in [
        (Some(held), [true, false, false, false]),
        (Some(requested), [false, true, false, false]),
        (Some(Protection::UNCHECKED), [false, false, true, false]),
        (Some(Protection::default()), [false, false, false, true]),
        (None, [false; 4]),
    ] {
        let mut case = in_effect(1);
        case.protection = protection.map(Into::into);
        let shown = page(&world, &case).await;
        assert_eq!(texts.map(|text| shown.contains(text[0])), expected);
    }
}

#[tokio::test]
async fn a_clerk_is_told_from_when_the_corrections_are_complete() {
    let world = World::at(&Arc::default());
    let warning = "is complete only from";

    for (effective_days, restored_days, is_on_start_page) in
        [(1, 30, true), (30, 1, true), (8, 9, false)]
    {
        let mut case = in_effect(effective_days);
        assert!(!page(&world, &case).await.contains(warning));

        case.corrections_complete_from = Some(clock::now().minus(DAY * restored_days).into());
        assert!(page(&world, &case).await.contains(warning));
        let start = start_page(&world, case).await;
        assert_eq!(start.contains(warning), is_on_start_page, "{start}");
    }
}
