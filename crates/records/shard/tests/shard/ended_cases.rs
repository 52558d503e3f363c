//! Tests that the data of ended requests is deleted in steps of a limited size.

use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::store::{ReadStore, Table};

use crate::world::*;

const SELECTIONS: Table = Table::new(36);
const ROWS_PER_STEP: u32 = 4096;
const REQUESTS: u8 = 9;

/// A request counts as one row more than it has records. The first step therefore ends within the
/// last request if each has 500 records, and just before it if each has 511.
#[test]
fn a_deletion_that_exceeds_one_step_goes_on_in_the_next() {
    for (records, left) in [(500, 412), (511, 511)] {
        let mut world = World::ready();
        world.adopt();
        let mut session = world.open("edge-1", 1);
        let block = world.records_of(1, records);
        world.append(&mut session, block);

        let due = world.request(1, 1).kept_until().plus(DAY * 30);
        for salt in 1..=REQUESTS {
            world.submitted(1, salt);
        }

        let selected = |world: &World| {
            let rows = world.store.scan_prefix(SELECTIONS, &[], usize::MAX);
            rows.unwrap().len()
        };
        let forget = |world: &mut World| world.by("vault-1", CommandBody::Forget);
        let swept = |deleted, more| Outcome::Swept { deleted, more };

        world.now = due.minus(DAY / 24);
        assert_eq!(forget(&mut world), swept(0, false));
        assert_eq!(selected(&world), usize::from(REQUESTS) * records);

        world.now = due;
        assert_eq!(forget(&mut world), swept(ROWS_PER_STEP, true));
        assert_eq!(selected(&world), left as usize);
        assert!(query::must_forget(&world.store, world.now).unwrap());

        assert_eq!(forget(&mut world), swept(left + 1, false));
        assert_eq!(selected(&world), 0);
        assert!(!query::must_forget(&world.store, world.now).unwrap());
    }
}
