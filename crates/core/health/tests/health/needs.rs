//! Tests what a jurisdiction needs to store records: keys, an edge, and groups that accept them.

use std::time::Duration;

use bailiwick_api::cluster::RefusingGroup;
use bailiwick_types::ShardId;

use crate::members::judge;
use crate::samples::{NOW, france};

const FEW_KEYS: &str = "FR has keys for less than 5 days: run `bailiwick key rotate`";

#[test]
fn keys_are_a_problem_in_their_last_five_days_and_store_records_until_they_end() {
    for (left, days, problems, stores) in [
        (Duration::from_hours(5 * 24), 5, &[][..], true),
        (Duration::from_secs(431_999), 4, &[FEW_KEYS], true),
        (Duration::from_hours(24), 1, &[FEW_KEYS], true),
        (Duration::from_secs(86_399), 0, &[FEW_KEYS], true),
        (Duration::from_micros(1), 0, &[FEW_KEYS], true),
        (Duration::ZERO, 0, &[FEW_KEYS], false),
    ] {
        let health = judge(|all| all.needs.keys_until = NOW.plus(left));

        assert_eq!(
            (health.key_days_left, health.stores_records),
            (days, stores),
            "{left:?}"
        );
        assert_eq!(health.problems, problems, "{left:?}");
        assert!(health.answers_orders);
    }
}

#[test]
fn a_jurisdiction_needs_an_edge_and_keys_unless_it_is_retired() {
    let without_edge = judge(|all| all.needs.edges.clear());
    assert_eq!(without_edge.problems, ["FR has no enrolled edge"]);
    assert!(!without_edge.stores_records && without_edge.answers_orders);

    let retired = judge(|all| {
        all.needs.edges.clear();
        all.needs.keys_until = NOW;
        all.needs.retired = true;
    });
    assert!(retired.stores_records && retired.answers_orders && retired.problems.is_empty());
}

#[test]
fn a_group_that_refuses_records_stops_orders_only_if_it_refuses_them_too() {
    for refuses_orders in [false, true] {
        let group = RefusingGroup::new(ShardId::home(france()), refuses_orders);
        let health = judge(|all| all.refusing.push(group));

        assert_eq!(
            (health.stores_records, health.answers_orders),
            (false, !refuses_orders)
        );
    }
}
