//! Finds a file's *rivals*, which are rows that give one account different numbers with the same
//! `since`. The vaults would keep the first and take the others for its repetitions, and the edge
//! sees only the rivals that are in one call.
//!
//! Rivals can lie anywhere in a file. Hashes of the rows are therefore divided among temporary
//! files, each of which fits into memory. Their key is random, and is never saved.

use std::collections::BTreeSet;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, BufWriter, Read, Seek, Write};

use bailiwick_api::edge::RecordInput;
use bailiwick_client::normalise::written_value::bare_number;
use bailiwick_client::normalise::{parse_instant, parse_phone};
use bailiwick_types::account::stored;

use super::source::Source;

/// The rows of one temporary file take about 24 MB, unless that would need too many files.
const ROWS_IN_A_PART: u64 = if cfg!(test) { 100 } else { 1_000_000 };
/// The most temporary files, which are all open at once.
const MAX_PARTS: u64 = 256;

/// A hash of an account and a time. It is long enough that no two of a file collide.
type Instant = [u64; 2];

/// The accounts and times for which a file has different numbers.
#[derive(Default)]
pub struct Rivals {
    hasher: RandomState,
    instants: BTreeSet<Instant>,
}

impl Rivals {
    /// Reads a file that has this many `rows`.
    ///
    /// # Errors
    /// Returns an error if the file cannot be read, or if there is no room for the hashes.
    pub fn find(source: Source, rows: u64) -> io::Result<Self> {
        let mut rivals = Self::default();
        let count = rows.div_ceil(ROWS_IN_A_PART).clamp(1, MAX_PARTS);
        let mut parts: Vec<BufWriter<File>> = (0..count)
            .map(|_| tempfile::tempfile().map(BufWriter::new))
            .collect::<io::Result<_>>()?;
        for line in source {
            if let Ok(row) = line.map_err(io::Error::other)?.record
                && let Some(([first, second], number)) = rivals.hashes(&row)
            {
                let entry = [first, second, number].map(u64::to_be_bytes);
                parts[(first % count) as usize].write_all(entry.as_flattened())?;
            }
        }

        for part in parts {
            let mut file = part.into_inner()?;
            let mut bytes = Vec::new();
            file.rewind()?;
            file.read_to_end(&mut bytes)?;

            let (hashes, _) = bytes.as_chunks_mut::<8>();
            let (entries, _) = hashes.as_chunks_mut::<3>();
            entries.sort_unstable();
            for [[first, second, number], next] in entries.array_windows() {
                if [first, second] == [&next[0], &next[1]] && *number != next[2] {
                    rivals
                        .instants
                        .insert([*first, *second].map(u64::from_be_bytes));
                }
            }
        }

        Ok(rivals)
    }

    /// Returns whether a row is one of the rivals.
    pub(crate) fn contains(&self, row: &RecordInput) -> bool {
        let is_known = |(instant, _)| self.instants.contains(&instant);
        !self.instants.is_empty() && self.hashes(row).is_some_and(is_known)
    }

    /// Hashes a row's account and time, and its number. Returns `None` if the row is invalid.
    fn hashes(&self, row: &RecordInput) -> Option<(Instant, u64)> {
        let phone = row.phone.as_ref()?;
        let number = parse_phone("number", bare_number(&phone.number)).ok()?;
        let since = parse_instant(&phone.confirmed_at).ok()?;
        let account = stored(&row.account).ok()?;
        let instant = [0_u8, 1].map(|half| self.hasher.hash_one((half, &account, since.0)));
        Some((instant, self.hasher.hash_one(number.digits.as_str())))
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write;

    use bailiwick_api::number_rows::rival_numbers;

    use super::*;
    use crate::columns::Mapping;
    use crate::source::Reading;

    #[test]
    fn rivals_are_refused_however_far_apart_they_are() -> anyhow::Result<()> {
        const AT: &str = "2026-12-21T08:00:00Z";
        let mut text = "account,residence,number,since\n".to_owned();
        for index in 0..2500 {
            writeln!(text, "a{index},FR,+33612{index:06},{AT}")?;
        }
        for (account, number, since) in [
            ("a0", "+33798765432", "2026-12-21T09:00:00+01:00"),
            ("a1", "+33 6 12 00 00 01", AT),
            ("a2", "+33798765432", "2026-12-21T08:00:01Z"),
            ("a3", "", AT),
            ("a4", "12", AT),
        ] {
            writeln!(text, "{account},FR,{number},{since}")?;
        }

        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(file.path(), text)?;
        let reading = Reading {
            mapping: Mapping::default().with_numbers(true),
            ..Reading::default()
        };
        let open = || Source::open_as(file.path(), &reading).expect("a table");

        let refused: Vec<_> = open()
            .without_rivals(Rivals::find(open(), 2505)?)
            .flatten()
            .filter_map(|line| Some((line.number, line.record.err()?)))
            .collect();
        assert_eq!(
            refused,
            [2, 2502].map(|line| (line, rival_numbers("number")))
        );
        Ok(())
    }
}
