//! Tests that the audit log's published size grows in the same way whether or not there was a
//! disclosure.

use std::time::Duration;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_shard::{CommandBody, Outcome, PADDING_STEP, query};
use bailiwick_types::Timestamp;

use crate::orders::stocked;
use crate::tally::{answered, counting, entered, leaves};
use crate::world::*;

const HOUR: Duration = Duration::from_hours(1);
/// The padding step that vaults use by default.
const STEP: u16 = 64;

fn pad(world: &mut World, end: Timestamp, step: u16) -> u64 {
    let padded = world.by("vault-1", CommandBody::Pad { end, step });
    assert_eq!(padded, Outcome::Accepted);
    query::shard_info(&world.store).unwrap().unwrap().leaves
}

/// Returns the hourly published sizes of a quiet jurisdiction's log over two days. If `has_case` is
/// true, one hour has a whole case from order to disclosure.
fn sizes(has_case: bool) -> Vec<u64> {
    let mut world = stocked();
    world.adopt();
    let mut world = counting(world);
    let begin = world.now;
    let sizes = (1..=48).map(|hour| {
        if has_case && hour == 5 {
            let case = entered(&mut world, "secret");
            world.wait(600);
            answered(&mut world, case);
        }
        let end = begin.plus(HOUR * hour);
        world.now = end;
        pad(&mut world, end, STEP)
    });
    sizes.collect()
}

#[test]
fn a_day_with_a_disclosure_looks_like_any_other() {
    let quiet = sizes(false);
    assert_eq!(sizes(true), quiet);
    let growth = quiet.windows(2).map(|pair| pair[1] - pair[0]);
    assert!(growth.into_iter().all(|grown| grown == u64::from(STEP)));
}

/// A new leader may propose the padding again, and a leader's clock may be ahead. A period must
/// still be padded only once, and not before it has ended.
#[test]
fn a_period_is_padded_once_and_when_it_is_over() {
    let mut world = World::ready();
    let before = leaves(&world).len() as u64;
    let end = world.now;
    let size = pad(&mut world, end, 50);
    assert_eq!(size, (before / 50 + 1) * 50);

    let is_padding = |leaf: &_| matches!(leaf, LeafContent::Padding);
    let padding = leaves(&world)
        .into_iter()
        .filter(|leaf| is_padding(&leaf.content));
    assert_eq!(padding.count() as u64, size - before);

    world.wait(60);
    assert_eq!(pad(&mut world, end, 50), size, "again");
    let ahead = world.now.plus(DAY);
    assert_eq!(pad(&mut world, ahead, 50), size, "not over yet");

    let end = world.now;
    assert_eq!(pad(&mut world, end, 50), size + 50, "nothing else happened");
    assert_eq!(
        query::padded(&world.store).unwrap().unwrap().size,
        size + 50
    );

    world.wait(60);
    let end = world.now;
    let padded = pad(&mut world, end, u16::MAX);
    assert_eq!(padded, u64::from(PADDING_STEP), "no command appends more");
}
