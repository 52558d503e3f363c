//! Tests finding where two copies of a log differ, and classifying the change.

use bailiwick_tlog::{Change, Comparison, Hash, leaf_hash};
use proptest::prelude::*;

use crate::support::{MapLog, leaves};

const LIMIT: usize = 16;

fn changes(expected: &[Hash], found: &[Hash]) -> Vec<Change> {
    let expected = MapLog::from_leaves(expected);
    let found = MapLog::from_leaves(found);
    let expected = (&expected, expected.size);
    Comparison::of(expected, (&found, found.size), LIMIT)
        .unwrap()
        .changes()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]
    /// A single change anywhere, including at either end, is reported with its kind and index.
    #[test]
    fn every_change_of_one_leaf_is_found(size in 2..700_u64, pick: prop::sample::Index, other: prop::sample::Index) {
        let honest = leaves(size);
        let at = pick.index(honest.len());
        let index = at as u64;

        let mut edited = honest.clone();
        edited[at] = leaf_hash(b"another");
        prop_assert_eq!(changes(&honest, &edited), [Change::Edited { index }]);

        let mut cut = honest.clone();
        cut.truncate(at);
        prop_assert_eq!(changes(&honest, &cut), []);

        let mut removed = honest.clone();
        removed.remove(at);
        let expected: &[Change] = if at + 1 == honest.len() { &[] } else { &[Change::Removed { index }] };
        prop_assert_eq!(changes(&honest, &removed), expected);

        let mut inserted = honest.clone();
        inserted.insert(at, leaf_hash(b"another"));
        prop_assert_eq!(changes(&honest, &inserted), [Change::Inserted { index }]);

        let with = other.index(honest.len());
        if with != at {
            let mut exchanged = honest.clone();
            exchanged.swap(at, with);
            let first = at.min(with) as u64;
            let second = at.max(with) as u64;
            prop_assert_eq!(changes(&honest, &exchanged), [Change::Exchanged { first, second }]);
        }
        prop_assert_eq!(changes(&honest, &honest), []);
    }
}

#[test]
fn a_rewritten_log_is_named_by_its_first_other_leaf() {
    let honest = leaves(300);
    let mut rewritten = honest[..40].to_vec();
    rewritten.extend((0..260_u64).map(|number| leaf_hash(&[number as u8, 1])));
    assert_eq!(
        changes(&honest, &rewritten),
        [Change::Rewritten { from: 40 }]
    );
    let mut twice = honest.clone();
    twice[7] = leaf_hash(b"a");
    twice[200] = leaf_hash(b"b");
    let both = [Change::Edited { index: 7 }, Change::Edited { index: 200 }];
    assert_eq!(changes(&honest, &twice), both);
}
