//! Finds a file's *twins*, which are rows without ids that differ only in their number or address.
//!
//! A derived id depends on only 16 bits of that value, so the edge takes one pair of twins in
//! 65,536 for a repetition, unless both are in one call. Twins can lie anywhere in a file. A large
//! file is therefore divided among temporary files until each part fits into memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, BufRead, BufReader, BufWriter, Seek, Write};
use std::path::PathBuf;

use bailiwick_api::edge::{BATCH_RECORDS, RecordInput};
use bailiwick_client::normalise::record_text::RecordText;
use bailiwick_client::normalise::{RangePolicy, Rules, Unplanned, Unserved};
use bailiwick_envelope::record::Plaintext;
use bailiwick_types::{Digest, Timestamp};
use serde::{Deserialize, Serialize};

use super::identity::record_id;
use super::source::Source;

/// The most rows that are in memory together. They take about 30 MB.
const ROWS_IN_MEMORY: usize = if cfg!(test) { 2_000 } else { 50_000 };
/// How many bits of the groups' hashes each division uses.
const BITS_PER_DIVISION: u32 = 4;

/// A valid row without an id.
#[derive(Serialize, Deserialize)]
struct Row {
    /// A hash of all that twins have in common.
    group: u64,
    /// A hash of the value and the residence.
    value: u64,
    /// The row's place among the file's records, from 1.
    position: u64,
    record: RecordInput,
}

impl Row {
    fn new(position: u64, record: RecordInput, rules: &Rules) -> Option<Self> {
        let text = RecordText::from(record.clone());
        let (None, normal) = text.validate(rules, Timestamp(u64::MAX / 2)).ok()? else {
            return None;
        };

        let account = normal.account.as_str();
        let residence = &record.residence;
        let (group, value) = match &normal.plaintext {
            Plaintext::Phone(phone) => (
                hash((account, phone.confirmed_at.0)),
                hash((&phone.digits, residence)),
            ),
            Plaintext::Ip(ip) => {
                let details = (ip.port, ip.transport as u8, ip.event as u8, ip.accuracy_ms);
                (
                    hash((account, ip.seen_at.0, details)),
                    hash((ip.address, residence)),
                )
            }
        };

        Some(Self {
            group,
            value,
            position,
            record,
        })
    }

    /// Returns the number of the call that has this row, if the import sends all rows.
    fn call(&self) -> u64 {
        (self.position - 1) / BATCH_RECORDS as u64
    }
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

type Rows = Box<dyn Iterator<Item = io::Result<Row>> + Send>;

/// The twins of a file that are still to be sent.
pub(crate) struct Twins {
    folder: PathBuf,
    /// The parts that are still to be read, each with the number of leading bits that its groups
    /// share.
    parts: Vec<(Rows, u32)>,
    calls: Vec<Vec<RecordInput>>,
    is_resumed: bool,
}

impl Twins {
    /// Starts at a file's first record. Unless the import `is_resumed`, it has sent each 1,000
    /// records together, so the twins that lie within one such call are left out.
    pub(crate) fn new(source: Source, is_resumed: bool) -> Self {
        // Only the edge knows its rules, and these accept every row that it does.
        let anywhere = "DE".parse().ok();
        let rules = Rules {
            ranges: RangePolicy {
                allow_documentation: true,
            },
            served: anywhere.into_iter().collect(),
            unknown: anywhere,
            unserved: Unserved::Unknown,
            unplanned: Unplanned::Unknown,
            ..Rules::default()
        };

        let folder = source.path().with_file_name(".");
        let rows = (1..)
            .zip(source)
            .filter_map(move |(position, line)| match line {
                Ok(line) => Row::new(position, line.record.ok()?, &rules).map(Ok),
                Err(fault) => Some(Err(io::Error::other(fault))),
            });

        Self {
            folder,
            parts: vec![(Box::new(rows), 0)],
            calls: Vec::new(),
            is_resumed,
        }
    }

    /// Returns the records of the next call, which has only whole groups. The rows of a group that
    /// is too large for one call get ids from their positions and the `salt` instead.
    pub(crate) fn next_call(
        &mut self,
        salt: impl Fn() -> io::Result<Digest>,
    ) -> io::Result<Option<Vec<RecordInput>>> {
        while self.calls.is_empty()
            && let Some((mut rest, bits)) = self.parts.pop()
        {
            let mut distinct = BTreeMap::new();
            while distinct.len() < ROWS_IN_MEMORY
                && let Some(row) = rest.next().transpose()?
            {
                distinct.entry((row.group, row.value)).or_insert(row);
            }

            let is_whole = distinct.len() < ROWS_IN_MEMORY;
            let is_one_group = bits == u64::BITS;
            let rows = distinct.into_values();
            if is_whole || is_one_group {
                self.add_calls(rows.collect(), is_one_group, &salt)?;
                self.parts.extend((!is_whole).then_some((rest, bits)));
            } else {
                self.divide(rows.map(Ok).chain(rest), bits)?;
            }
        }

        Ok(self.calls.pop())
    }

    fn add_calls(
        &mut self,
        mut rows: Vec<Row>,
        is_one_large_group: bool,
        salt: impl Fn() -> io::Result<Digest>,
    ) -> io::Result<()> {
        // The edge numbers twins in their order, which must therefore not depend on their values.
        rows.sort_unstable_by_key(|row| (row.group, row.position));
        for group in rows.chunk_by_mut(|a, b| a.group == b.group) {
            let first_call = group[0].call();
            let was_together = !self.is_resumed && group.iter().all(|row| row.call() == first_call);
            if is_one_large_group || group.len() > BATCH_RECORDS {
                let salt = salt()?;
                for row in &mut *group {
                    row.record.id = Some(record_id(&salt, row.position));
                }
            } else if group.len() == 1 || was_together {
                continue;
            }

            for part in group.chunks(BATCH_RECORDS) {
                let records = part.iter().map(|row| row.record.clone());
                match self.calls.last_mut() {
                    Some(call) if call.len() + part.len() <= BATCH_RECORDS => call.extend(records),
                    _ => self.calls.push(records.collect()),
                }
            }
        }

        Ok(())
    }

    /// Divides rows whose groups share their first `bits` by the following ones. The files have no
    /// name, so they vanish with the process.
    fn divide(&mut self, rows: impl Iterator<Item = io::Result<Row>>, bits: u32) -> io::Result<()> {
        let mut files: Vec<BufWriter<File>> = (0..1 << BITS_PER_DIVISION)
            .map(|_| tempfile::tempfile_in(&self.folder).map(BufWriter::new))
            .collect::<io::Result<_>>()?;
        for row in rows {
            let row = row?;
            let file =
                &mut files[((row.group << bits) >> (u64::BITS - BITS_PER_DIVISION)) as usize];
            serde_json::to_writer(&mut *file, &row)?;
            file.write_all(b"\n")?;
        }

        for file in files {
            let mut file = file.into_inner()?;
            file.rewind()?;
            let rows = BufReader::new(file)
                .lines()
                .map(|line| Ok(serde_json::from_str(&line?)?));
            self.parts.push((Box::new(rows), bits + BITS_PER_DIVISION));
        }

        Ok(())
    }
}
