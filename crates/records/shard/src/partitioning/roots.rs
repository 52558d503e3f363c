//! The roots of the other partitions' logs, which the home group logs.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::{PARTITIONS, PartitionRoot};
use bailiwick_types::Digest;
use bailiwick_types::store::{ReadStore, Row, StoreError};
use serde::{Deserialize, Serialize};

use super::count;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::PartitionRejection;
use crate::state::rows::{array, parse, read, write};
use crate::state::tables::PARTITION_ROOTS;

/// The size and root of a partition's log, as the home group last logged them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RootRow {
    pub(crate) size: u64,
    pub(crate) root: Digest,
}

/// Returns the size of each other partition's log, as last recorded in the home group's log.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn sizes(store: &dyn ReadStore) -> Result<BTreeMap<u16, u64>, StoreError> {
    let rows = store.scan_prefix(PARTITION_ROOTS, &[], usize::from(PARTITIONS))?;
    let size = |(key, value): &Row| -> Result<_, StoreError> {
        let partition = u16::from_be_bytes(array(PARTITION_ROOTS, key)?);
        Ok((partition, parse::<RootRow>(PARTITION_ROOTS, value)?.size))
    };
    rows.iter().map(size).collect()
}

/// Logs the new roots of other partitions. A root that is no larger than the last one is ignored.
/// If any root does not extend its predecessor, the whole command is rejected.
pub(crate) fn record_roots(
    machine: &mut Machine<'_>,
    roots: Vec<PartitionRoot>,
) -> Result<Outcome, Stop> {
    check_roots(machine, &roots)?;
    log_roots(machine, roots)?;
    Ok(Outcome::Accepted)
}

/// Checks that each new root extends the last logged root of its partition.
pub(crate) fn check_roots(machine: &Machine<'_>, roots: &[PartitionRoot]) -> Result<(), Stop> {
    machine.check_home()?;
    let count = count(machine.reader())?;
    let mut seen = BTreeSet::new();
    for root in roots {
        let partition = root.partition;
        let refused = PartitionRejection::Root { partition };
        if !(1..count).contains(&partition) || !seen.insert(partition) {
            return Err(refused.into());
        }

        let before = load_root(machine.reader(), partition)?;
        if before.is_some_and(|before| root.size <= before.size) {
            continue;
        }

        let before = before.map(|before| (before.size, before.root));
        root.follows(before).map_err(|_| refused)?;
    }

    Ok(())
}

/// Logs roots that [`check_roots`] has passed.
pub(crate) fn log_roots(
    machine: &mut Machine<'_>,
    roots: Vec<PartitionRoot>,
) -> Result<(), StoreError> {
    for root in roots {
        let before = load_root(machine.reader(), root.partition)?;
        if before.is_some_and(|before| root.size <= before.size) {
            continue;
        }
        let row = RootRow {
            size: root.size,
            root: root.root,
        };
        let key = root.partition.to_be_bytes();
        write(machine.store, PARTITION_ROOTS, &key, &row)?;
        machine.log(LeafContent::PartitionRoot(root))?;
    }
    Ok(())
}

pub(crate) fn load_root(
    store: &dyn ReadStore,
    partition: u16,
) -> Result<Option<RootRow>, StoreError> {
    read(store, PARTITION_ROOTS, &partition.to_be_bytes())
}
