//! Builds a request's selection in a jurisdiction with several partitions. Each partition that has
//! a subject of the request fixes ("freezes") its own part, and the home group joins the parts
//! (docs/decisions/0008-partitions.md).

use std::collections::BTreeSet;

use bailiwick_envelope::extensions::{CarryRules, RequestExtensions};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::Selection;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, RequestId};
use serde::{Deserialize, Serialize};

use super::search_gaps::skipped_periods;
use super::selection::{SelectedRecords, find_records};
use crate::cases::{deletions, extensions};
use crate::compat::Feature;
use crate::keys::certificates::find_period;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::roots::{check_roots, load_root};
use crate::partitioning::{is_home_only, layout, layout_history};
use crate::payloads::{FrozenParts, PartClaim};
use crate::period_end;
use crate::rejection::{PartitionRejection, RequestRejection};
use crate::state::rows::{read, write};
use crate::state::tables::{PART_SEARCHES, PARTS, SELECTIONS, selection_key};

/// A partition's fixed part of a request's selection, with the index of its leaf in the partition's
/// log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PartRow {
    pub(crate) selection: Selection,
    pub(crate) leaf_index: u64,
    /// The numbers of the key periods of [`PartClaim::kids`], in ascending order.
    pub(crate) periods: Vec<u32>,
}

/// Reads this partition's part of a request's selection.
pub(crate) fn load_part(
    store: &dyn ReadStore,
    rd: &RequestId,
) -> Result<Option<PartRow>, StoreError> {
    read(store, PARTS, &rd.0)
}

/// Fixes and logs the list of this partition's records in a request's scope. Repeating the command
/// returns the same part. A partition other than the home group leaves out the key periods that the
/// home group lists as `spent`. The request comes with its `list` only if that has carry rules.
pub(crate) fn freeze(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
    spent: &[KeyId],
    list: Option<&RequestExtensions>,
) -> Result<Outcome, Stop> {
    let rd = request.id();
    if let Some(row) = load_part(machine.reader(), &rd)? {
        return Ok(part_outcome(row));
    }

    machine.check_not_frozen()?;
    check_part_request(machine, request)?;
    let rules = match list {
        Some(_) => extensions::check(machine, request, list)?,
        None => CarryRules::default(),
    };

    let spent = match machine.state.shard.partition {
        0 => period_end::find_spent_periods(machine, &request.scope)?,
        _ => period_end::spent_by_home(machine, spent)?,
    };

    let mut found = find_records(machine, &rd, request, &rules, &spent)?;
    if request.purpose == Purpose::Search && machine.has(Feature::PartitionedSearches)? {
        // A search's entries have no labels, so they can be read only together with its scope.
        write(machine.store, PART_SEARCHES, &rd.0, request)?;
        if found.selection.count == 0 {
            found.periods = skipped_periods(machine.reader(), request)?;
        }
    }

    store_entries(machine, &rd, &found)?;

    // The home group's lists of protected scopes have no carry rules, and retention needs them.
    extensions::keep(machine, &rd, list)?;
    let leaf_index = machine.log(LeafContent::Part(found.selection.clone()))?;
    let row = PartRow {
        selection: found.selection,
        leaf_index,
        periods: found.periods,
    };
    write(machine.store, PARTS, &rd.0, &row)?;
    deletions::part_frozen(machine, request)?;

    Ok(part_outcome(row))
}

fn part_outcome(row: PartRow) -> Outcome {
    Outcome::PartFrozen {
        selection: row.selection,
        leaf_index: row.leaf_index,
    }
}

fn check_part_request(machine: &Machine<'_>, request: &DisclosureRequest) -> Result<(), Stop> {
    let shard = machine.state.shard;
    if request.jurisdiction != shard.jurisdiction {
        return Err(RequestRejection::OtherJurisdiction.into());
    }

    let cap = request.cap;
    let limit = SELECTION_RECORDS;
    if cap == 0 || cap > limit {
        return Err(RequestRejection::Cap { cap, limit }.into());
    }

    let not_after = request.not_after;
    if not_after <= machine.stamp {
        return Err(RequestRejection::Lapsed { not_after }.into());
    }

    let layout = layout(machine.reader())?;
    if layout.count() == 1 || !layout.of_request(request).contains(&shard.partition) {
        let partition = shard.partition;
        return Err(PartitionRejection::Part { partition }.into());
    }

    Ok(())
}

/// Stores the list of records in a selection, or in this partition's part of one.
pub(crate) fn store_entries(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    found: &SelectedRecords,
) -> Result<(), StoreError> {
    for (index, entry) in found.entries.iter().enumerate() {
        // A selection has at most 100,000 records.
        let key = selection_key(rd, index as u32);
        machine.store.put(SELECTIONS, &key, &entry.to_row())?;
    }
    Ok(())
}

/// Checks the partitions' parts of a request's selection, and joins them.
///
/// The home group checks that there is a part for exactly the partitions that the scope touches,
/// and that the parts' counts add up to the selection's. A single part must equal the selection.
/// Each part must be covered by a logged root of its partition, and the home group's own part must
/// match its stored one. Every approver recomputes the rest.
pub(crate) fn join(
    machine: &Machine<'_>,
    rd: &RequestId,
    request: &DisclosureRequest,
    parts: &FrozenParts,
) -> Result<SelectedRecords, Stop> {
    check_roots(machine, &parts.roots)?;
    check_parts(machine, rd, request, parts)?;
    let (unsearched, selecting): (Vec<_>, Vec<_>) = parts
        .parts
        .iter()
        .partition(|part| request.purpose == Purpose::Search && part.selection.count == 0);

    Ok(SelectedRecords {
        selection: parts.selection.clone(),
        entries: Vec::new(),
        periods: period_numbers(machine, request, &selecting)?,
        has_unsearchable_part: unsearched.iter().any(|part| !part.kids.is_empty()),
        empty: parts
            .parts
            .iter()
            .filter(|part| part.selection.count == 0)
            .map(|part| part.partition)
            .collect(),
    })
}

fn check_parts(
    machine: &Machine<'_>,
    rd: &RequestId,
    request: &DisclosureRequest,
    frozen: &FrozenParts,
) -> Result<(), Stop> {
    let history = layout_history(machine.reader())?;

    // Readers tell by a request's log time whether it follows a growth. The leader tries again.
    if history.at_time(machine.stamp) != history.latest() {
        return Err(PartitionRejection::Root { partition: 0 }.into());
    }

    let expected = history.latest().of_request(request);
    let got = frozen.parts.iter().map(|part| part.partition);
    if !got.eq(expected) {
        return Err(PartitionRejection::Touched.into());
    }

    let whole = &frozen.selection;
    let found = whole.count;
    let cap = request.cap;
    if found > cap {
        return Err(RequestRejection::OverCap { found, cap }.into());
    }

    let sum = |field: fn(&Selection) -> u32| -> u64 {
        frozen
            .parts
            .iter()
            .map(|part| u64::from(field(&part.selection)))
            .sum()
    };

    let adds_up = sum(|part| part.count) == u64::from(whole.count)
        && sum(|part| part.phones) == u64::from(whole.phones);
    let matches_single_part = match &frozen.parts[..] {
        [only] => only.selection == *whole,
        _ => true,
    };
    if whole.request != *rd || !adds_up || !matches_single_part {
        return Err(PartitionRejection::Whole.into());
    }

    for claim in &frozen.parts {
        check_claim(machine, rd, claim, &frozen.roots)?;
    }

    Ok(())
}

/// Checks that a partition's part of a selection belongs to this request. The home group's own part
/// must match its stored row. For another partition, the leaf that logs the part must be under a
/// root hash of that partition's log which the home group knows.
fn check_claim(
    machine: &Machine<'_>,
    rd: &RequestId,
    claim: &PartClaim,
    roots: &[bailiwick_envelope::partition::PartitionRoot],
) -> Result<(), Stop> {
    let partition = claim.partition;
    let rejection = PartitionRejection::Part { partition };
    if claim.selection.request != *rd {
        return Err(rejection.into());
    }

    if partition == 0 {
        let own = load_part(machine.reader(), rd)?;
        return if own.is_some_and(|own| own.selection == claim.selection) {
            Ok(())
        } else {
            Err(rejection.into())
        };
    }

    let logged = load_root(machine.reader(), partition)?.map_or(0, |row| row.size);
    let size = roots
        .iter()
        .find(|root| root.partition == partition)
        .map_or(0, |root| root.size)
        .max(logged);
    if claim.leaf_index < size {
        Ok(())
    } else {
        Err(PartitionRejection::Root { partition }.into())
    }
}

/// Returns the home group's numbers for the key periods of the parts, in ascending order.
fn period_numbers(
    machine: &Machine<'_>,
    request: &DisclosureRequest,
    parts: &[&PartClaim],
) -> Result<Vec<u32>, Stop> {
    let mut numbers = BTreeSet::new();
    for claim in parts {
        let partition = claim.partition;
        for kid in &claim.kids {
            let (number, period) = find_period(machine.reader(), kid)?
                .ok_or(PartitionRejection::Part { partition })?;

            // The partition may have selected its records long ago, when enough approvers could
            // still open this key period's records.
            if period_end::is_spent(machine, number, &period)? {
                // A period from before the first growth can have capsules.
                let has_capsules = is_home_only(machine.reader(), period.not_after)?
                    && period_end::find_spent_periods(machine, &request.scope)?
                        .get(&number)
                        .is_some_and(|openable| !openable.is_empty());
                if !has_capsules {
                    return Err(PartitionRejection::Spent { partition }.into());
                }
            }

            numbers.insert(number);
        }
    }

    Ok(numbers.into_iter().collect())
}
