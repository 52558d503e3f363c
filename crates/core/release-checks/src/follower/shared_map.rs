//! A map whose clones share their unchanged entries. A follower's state may have a hundred thousand
//! requests, and must stay intact until the next state is persisted. With this map, the next state
//! costs only as much as the step changes.

use rpds::RedBlackTreeMapSync;

/// An ordered map that serialises like any other map.
pub(crate) type SharedMap<K, V> = RedBlackTreeMapSync<K, V>;

/// Returns the value for `key`, first inserting the result of `make` if there is none.
pub(crate) fn get_or_insert_with<K: Ord + Clone, V: Clone>(
    map: &mut SharedMap<K, V>,
    key: K,
    make: impl FnOnce() -> V,
) -> &mut V {
    if !map.contains_key(&key) {
        map.insert_mut(key.clone(), make());
    }
    map.get_mut(&key).expect("it is there by now")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use bailiwick_types::codec;

    use super::*;

    const COUNT: u32 = 5000;

    /// Approvers have stored state that was written from a `BTreeMap`, so the encodings must match.
    #[test]
    fn shared_map_is_serialised_like_a_btree_map() {
        let entries = || (0..COUNT).map(|index| (index.wrapping_mul(2_654_435_761), index));
        let map: SharedMap<u32, u32> = entries().collect();
        let expected: BTreeMap<u32, u32> = entries().collect();
        let bytes = codec::encode(&map).expect("encodes");
        assert_eq!(bytes, codec::encode(&expected).expect("encodes"));
        assert_eq!(codec::decode::<SharedMap<u32, u32>>(&bytes).ok(), Some(map));
    }

    /// A change copies only the path to the changed entry, and leaves the original map intact.
    #[test]
    fn a_copy_shares_what_it_does_not_change() {
        let before: SharedMap<u32, u32> = (0..COUNT).map(|index| (index, index)).collect();
        let mut after = before.clone();
        *get_or_insert_with(&mut after, 1, || 0) = 7;
        assert_eq!(
            [&before, &after].map(|map| map.get(&1)),
            [Some(&1), Some(&7)]
        );
        let copied = before
            .iter()
            .zip(after.iter())
            .filter(|((old, _), (new, _))| !std::ptr::eq(*old, *new));
        // The limit is twice the depth of a perfectly balanced tree.
        assert!((1..=26).contains(&copied.count()));
    }
}
