//! Reads and writes the record store's redb file.
//!
//! [`RedbSnapshot`] is a read-only snapshot of the file, and [`RedbWriter`] is a write transaction
//! on it. Both present a table's pieces ([`crate::pieces`]) as one table. Every table of the store
//! exists in this file, but one that has moved to segment files is empty here. Keys and values are
//! plain bytes, so they stay readable when redb changes its typed encodings.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, OnceLock};

use bailiwick_types::store::{ALL_KEYS, KeyRange, Row, Table};
use redb::{
    AccessGuard, Database, Durability, Range, ReadOnlyTable, ReadTransaction, ReadableDatabase,
    ReadableTable, ReadableTableMetadata, TableDefinition, TableError, WriteTransaction,
};

use crate::damage::StoreFault;
use crate::merge::{RowVersion, Source, Sources};
use crate::pieces::{self, CATALOGUE, PATCHES, PieceNumbers};
use crate::redb_backend::RedbFile;

type Bytes = &'static [u8];

/// A read-only snapshot of the redb file as of one commit.
pub(crate) struct RedbSnapshot {
    tables: BTreeMap<Table, Pieces>,
    transaction: ReadTransaction,
    /// Must be dropped last, because closing a redb database ends its snapshots.
    database: Arc<RedbFile>,
}

struct Pieces {
    numbers: Vec<u32>,
    /// The pieces that have rows. They stay open, because opening costs more than reading a row.
    open: OnceLock<Vec<ReadOnlyTable<Bytes, Bytes>>>,
}

impl RedbSnapshot {
    /// Takes a snapshot of the file's current state.
    pub(crate) fn take(database: &Arc<RedbFile>) -> Result<Self, StoreFault> {
        let transaction = database.begin_read().map_err(store_error)?;
        let tables =
            pieces::piece_numbers_by_table(transaction.list_tables().map_err(store_error)?)?
                .into_iter()
                .map(|(table, numbers)| {
                    let open = OnceLock::new();
                    (table, Pieces { numbers, open })
                })
                .collect();
        Ok(Self {
            tables,
            transaction,
            database: Arc::clone(database),
        })
    }

    /// Returns the database that this is a snapshot of.
    pub(crate) fn database(&self) -> &Arc<RedbFile> {
        &self.database
    }

    pub(crate) fn tables(&self) -> impl DoubleEndedIterator<Item = Table> {
        self.tables.keys().copied()
    }

    pub(crate) fn has_table(&self, table: Table) -> bool {
        self.tables.contains_key(&table)
    }

    pub(crate) fn has_rows(&self, table: Table) -> Result<bool, StoreFault> {
        Ok(!self.pieces(table)?.is_empty())
    }

    /// Returns a table's pieces that have rows.
    fn pieces(&self, table: Table) -> Result<&[ReadOnlyTable<Bytes, Bytes>], StoreFault> {
        let Some(pieces) = self.tables.get(&table) else {
            return Ok(&[]);
        };
        if let Some(open) = pieces.open.get() {
            return Ok(open);
        }

        let mut open = Vec::new();
        for number in &pieces.numbers {
            let name = pieces::name(table, *number);
            let piece = self
                .transaction
                .open_table(table_definition(&name))
                .map_err(store_error)?;
            if !piece.is_empty().map_err(store_error)? {
                open.push(piece);
            }
        }

        Ok(pieces.open.get_or_init(|| open).as_slice())
    }

    pub(crate) fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreFault> {
        for piece in self.pieces(table)? {
            if let Some(value) = piece.get(key).map_err(store_error)? {
                return Ok(Some(value.value().to_vec()));
            }
        }
        Ok(None)
    }

    /// Returns a table's rows in a key range, which must not be empty.
    pub(crate) fn row_sources(
        &self,
        table: Table,
        keys: KeyRange<'_>,
    ) -> Result<Sources<'_>, StoreFault> {
        let mut sources: Sources<'_> = Vec::new();
        for piece in self.pieces(table)? {
            sources.push(Box::new(PieceCursor::new(piece, keys)?));
        }
        Ok(sources)
    }

    pub(crate) fn greatest_key(&self, table: Table) -> Result<Option<Vec<u8>>, StoreFault> {
        let mut greatest = None;
        for piece in self.pieces(table)? {
            let last = piece.last().map_err(store_error)?;
            greatest = greatest.max(last.map(|(key, _)| key.value().to_vec()));
        }
        Ok(greatest)
    }

    /// Returns the rows of the catalogue of segment files, in order.
    pub(crate) fn catalogue_rows(&self) -> Result<Vec<Row>, StoreFault> {
        let table = match self.transaction.open_table(table_definition(CATALOGUE)) {
            Err(TableError::TableDoesNotExist(_)) => return Ok(Vec::new()),
            table => table.map_err(store_error)?,
        };
        let mut cursor = PieceCursor::new(&table, ALL_KEYS)?;
        let mut rows = Vec::new();
        while let Some((key, Some(value))) = cursor.row() {
            rows.push((key.to_vec(), value.to_vec()));
            cursor.advance()?;
        }
        Ok(rows)
    }
}

struct PieceCursor<'piece> {
    current: Option<(AccessGuard<'piece, Bytes>, AccessGuard<'piece, Bytes>)>,
    rest: Range<'piece, Bytes, Bytes>,
}

impl<'piece> PieceCursor<'piece> {
    fn new(
        piece: &'piece impl ReadableTable<Bytes, Bytes>,
        keys: KeyRange<'_>,
    ) -> Result<Self, StoreFault> {
        let mut cursor = Self {
            current: None,
            rest: piece.range(keys).map_err(store_error)?,
        };
        cursor.advance()?;
        Ok(cursor)
    }
}

impl Source for PieceCursor<'_> {
    fn row(&self) -> Option<RowVersion<'_>> {
        let (key, value) = self.current.as_ref()?;
        Some((key.value(), Some(value.value())))
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        self.current = self.rest.next().transpose().map_err(store_error)?;
        Ok(())
    }
}

/// Begins a durable write transaction. Dropping it without a commit aborts it.
pub(crate) fn begin(database: &Database) -> Result<WriteTransaction, StoreFault> {
    let mut transaction = database.begin_write().map_err(store_error)?;
    transaction
        .set_durability(Durability::Immediate)
        .map_err(store_error)?;
    // Save the list of free pages, so that opening after a crash does not have to scan the file.
    transaction.set_quick_repair(true);
    Ok(transaction)
}

/// Opens and drops the tables of a write transaction.
pub(crate) struct RedbWriter<'transaction> {
    transaction: &'transaction WriteTransaction,
    piece_numbers: PieceNumbers,
}

impl<'transaction> RedbWriter<'transaction> {
    pub(crate) fn new(transaction: &'transaction WriteTransaction) -> Result<Self, StoreFault> {
        Ok(Self {
            transaction,
            piece_numbers: pieces::piece_numbers_by_table(
                transaction.list_tables().map_err(store_error)?,
            )?,
        })
    }

    /// Opens a table, and creates it if it does not exist. It must not be open already.
    pub(crate) fn open(&mut self, table: Table) -> Result<OpenTable<'transaction>, StoreFault> {
        let transaction = self.transaction;
        let mut open = Vec::new();
        for number in self
            .piece_numbers
            .entry(table)
            .or_insert_with(|| vec![0])
            .iter()
        {
            let name = pieces::name(table, *number);
            open.push(
                transaction
                    .open_table(table_definition(&name))
                    .map_err(store_error)?,
            );
        }

        Ok(OpenTable(open))
    }

    /// Opens the catalogue of segment files, and creates it if it does not exist.
    pub(crate) fn open_catalogue(&self) -> Result<OpenTable<'transaction>, StoreFault> {
        let table = self.transaction.open_table(table_definition(CATALOGUE));
        Ok(OpenTable(vec![table.map_err(store_error)?]))
    }

    /// Makes the releases that cannot read a patched index refuse the file.
    pub(crate) fn mark_patches(&self) -> Result<(), StoreFault> {
        let table = self.transaction.open_table(table_definition(PATCHES));
        table.map(drop).map_err(store_error)
    }

    /// Removes a table, which must not be open.
    pub(crate) fn drop_table(&mut self, table: Table) -> Result<(), StoreFault> {
        for number in self.piece_numbers.remove(&table).unwrap_or_default() {
            let name = pieces::name(table, number);
            let deleted = self.transaction.delete_table(table_definition(&name));
            deleted.map_err(store_error)?;
        }
        Ok(())
    }

    pub(crate) fn tables(&self) -> Vec<Table> {
        self.piece_numbers.keys().copied().collect()
    }
}

/// The pieces of a table that is open for writing. There is at least one.
pub(crate) struct OpenTable<'transaction>(Vec<redb::Table<'transaction, Bytes, Bytes>>);

impl OpenTable<'_> {
    /// Writes or deletes a row.
    pub(crate) fn apply(&mut self, (key, value): RowVersion<'_>) -> Result<(), StoreFault> {
        match value {
            Some(value) => self.0[0].insert(key, value).map(drop).map_err(store_error),
            None => self
                .0
                .iter_mut()
                .try_for_each(|piece| piece.remove(key).map(drop).map_err(store_error)),
        }
    }
}

fn table_definition(name: &str) -> TableDefinition<'_, Bytes, Bytes> {
    TableDefinition::new(name)
}

pub(crate) fn store_error(error: impl fmt::Display) -> StoreFault {
    StoreFault::Failed(error.to_string())
}
