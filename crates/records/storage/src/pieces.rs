//! The names of the tables in a record store's redb file.
//!
//! In format version 2, a large table could consist of several redb tables, called pieces. This
//! program reads and updates such tables until it has converted them, but starts no new piece.
//!
//! ```text
//! 00026.0000000001      the first piece of the table of kind 26 and period 1
//! 00026.0000000001+3    a later piece; for equal keys, the row in the latest piece wins
//! ```
//! A deletion removes the key from every piece. Lists of pieces are always ordered latest first.

use std::collections::BTreeMap;

use bailiwick_types::store::Table;

use crate::damage::StoreFault;
use redb::TableHandle;

/// The name of the redb table that lists the segment files. A program that does not know a table
/// refuses to open the file, and prints the table's name.
pub(crate) const CATALOGUE: &str = "catalogue, which has format version 3";
/// The name of an empty redb table that says that the catalogue may list patches of indexes.
pub(crate) const PATCHES: &str = "patches, which has format version 4";

/// For each table, the numbers of the redb tables that store its rows, latest first.
pub(crate) type PieceNumbers = BTreeMap<Table, Vec<u32>>;

/// Returns the name of a table's piece.
pub(crate) fn name(table: Table, number: u32) -> String {
    match number {
        0 => table.to_string(),
        number => format!("{table}+{number}"),
    }
}

fn parse(text: &str) -> Option<(Table, u32)> {
    let (table, number) = text.split_once('+').unwrap_or((text, "0"));
    let (kind, period) = table.split_once('.')?;
    let table = Table::of_period(kind.parse().ok()?, period.parse().ok()?);
    let number = number.parse().ok()?;
    (name(table, number) == text).then_some((table, number))
}

/// Groups a file's redb tables by the logical table that they store, and returns their numbers.
pub(crate) fn piece_numbers_by_table(
    handles: impl Iterator<Item = impl TableHandle>,
) -> Result<PieceNumbers, StoreFault> {
    let mut numbers = PieceNumbers::new();
    for handle in handles.filter(|handle| ![CATALOGUE, PATCHES].contains(&handle.name())) {
        let name = handle.name();
        let (table, number) = parse(name)
            .ok_or_else(|| StoreFault::Failed(format!("this store has no table {name:?}")))?;
        numbers.entry(table).or_default().push(number);
    }
    for pieces in numbers.values_mut() {
        pieces.sort_unstable_by(|first, other| other.cmp(first));
    }
    Ok(numbers)
}
